/* Tests the conformance suite itself (sim/live/conform/), on virtual time and against misbehaving peers. */
#include <stdio.h>
#include <stdlib.h>

#include "sim/live/conform/conform.h"
#include "sim/base/alloc.h"
#include "tests/lib/test.h"

/* A peer that sends the start of its answer at once, and then one byte per second for an hour. */
struct slow_peer {
    uint8_t answer[512];
    size_t answer_bytes, given_bytes;
    rp_time_ns now_ns;
};

static int dial(void *state)
{
    ((struct slow_peer *)state)->given_bytes = 0;
    return 1;
}

static void hang_up(void *state, int connection)
{
    (void)state;
    (void)connection;
}

static bool discard_sent_bytes(void *state, int connection, struct rp_view bytes)
{
    (void)state;
    (void)connection;
    (void)bytes;
    return true;
}

static enum conform_received trickle_answer_bytes(void *state, int connection,
                                                  rp_time_ns patience_ns, uint8_t *room,
                                                  size_t room_bytes, size_t *length_out)
{
    struct slow_peer *peer = state;
    (void)connection;
    *length_out = 0;
    if (peer->given_bytes == 0) {
        ck_assert_uint_ge(room_bytes, peer->answer_bytes);
        memcpy(room, peer->answer, peer->answer_bytes);
        *length_out = peer->given_bytes = peer->answer_bytes;
        return CONFORM_RECEIVED;
    }
    peer->now_ns += patience_ns < RP_NS_PER_S ? patience_ns : RP_NS_PER_S;
    if (patience_ns < RP_NS_PER_S) {
        return CONFORM_SILENT;
    }
    if (peer->now_ns > 3600 * RP_NS_PER_S) {
        return CONFORM_ENDED;
    }
    room[0] = ' ';
    *length_out = 1;
    return CONFORM_RECEIVED;
}

static void advance_virtual_time(void *state, rp_time_ns span_ns)
{
    ((struct slow_peer *)state)->now_ns += span_ns;
}

static rp_time_ns now_ns(void *state)
{
    return ((struct slow_peer *)state)->now_ns;
}

static int64_t wall_unix_s(void *state)
{
    (void)state;
    return 1800000000;
}

static void fill_fixed_random_bytes(void *state, enum rp_random_purpose purpose, uint8_t *bytes,
                                    size_t length_bytes)
{
    (void)state;
    (void)purpose;
    memset(bytes, 7, length_bytes);
}

/* `length_bytes` is the length that the frame declares. */
static void set_answer_frame(struct slow_peer *peer, uint8_t type, const char *json,
                             size_t length_bytes)
{
    const uint8_t head[] = {(uint8_t)(length_bytes >> 24), (uint8_t)(length_bytes >> 16),
                            (uint8_t)(length_bytes >> 8), (uint8_t)length_bytes, type};
    memcpy(peer->answer, head, sizeof head);
    memcpy(peer->answer + sizeof head, json, strlen(json) + 1);
    peer->answer_bytes = sizeof head + strlen(json);
}

static void run_conformance_check(struct slow_peer *peer, const char *name,
                                  struct conform_result *result)
{
    const struct conform_port port = {peer,
                                      dial,
                                      hang_up,
                                      discard_sent_bytes,
                                      trickle_answer_bytes,
                                      advance_virtual_time,
                                      now_ns,
                                      wall_unix_s,
                                      {NULL, fill_fixed_random_bytes}};
    const struct conform_spec spec = {.port = &port,
                                      .release = RP_RELEASE_CURRENT,
                                      .secret = rp_view_text("secret"),
                                      .cluster = rp_view_text("cluster"),
                                      .file = {"db/a.parquet", NULL, -1}};
    struct conform_session *session = conform_session_new(&spec);
    size_t index = 0;
    while (strcmp(conform_item_at(index)->name, name) != 0) {
        index += 1;
    }
    ck_assert_int_eq(conform_run_item(session, index, result), 0);
    conform_session_free(session);
}

/* The conformance suite abandons a very slow answer after 5 s, instead of waiting hours for a frame of 1 MiB. */
TEST(a_trickling_answer_is_given_up)
{
    struct slow_peer peer = {.now_ns = 0};
    struct conform_result result;
    set_answer_frame(&peer, 0x05, "{", 1048576);
    run_conformance_check(&peer, "heartbeat", &result);
    ck_assert_int_eq(result.verdict, CONFORM_FAILED);
    ck_assert_uint_le(result.took_ns, 6 * RP_NS_PER_S);
}

/* A body that trickles in is abandoned within the time that a puller allows for the whole body. */
TEST(a_trickling_body_is_given_up)
{
    struct slow_peer peer = {.now_ns = 0};
    struct conform_result result;
    char json[256];
    (void)snprintf(json, sizeof json,
                   "{\"status\":\"ok\",\"size_bytes\":1000000,\"sha256\":\"%064d\"}", 0);
    set_answer_frame(&peer, 0x21, json, strlen(json) + 1);
    run_conformance_check(&peer, "fetch-body", &result);
    ck_assert_int_eq(result.verdict, CONFORM_FAILED);
    ck_assert_ptr_nonnull(strstr(result.note, "fewer bytes came within 60 s"));
    ck_assert_uint_le(result.took_ns, 61 * RP_NS_PER_S);
}
