/* sim/ports/consensus/raft_wire.c: consensus messages as attackers see them. */
#include "sim/ports/consensus/raft_wire.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "sim/ports/consensus/consensus_raft_internal.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define SECRET rp_view_text("s3cret")

static struct test_alloc memory;

static void set_up(void)
{
    test_alloc_init(&memory);
}

static void tear_down(void)
{
    ck_assert_uint_eq(memory.live_count, 0);
}

static struct sim_raft_message *sample(enum rp_raft_kind kind)
{
    static const struct sim_raft_entry_view entries[] = {{7, 1, {(const uint8_t *)"one", 3}},
                                                         {8, 2, {(const uint8_t *)"", 0}}};
    struct sim_raft_message *message =
        sim_raft_message_forge(&memory.alloc, kind, UINT64_MAX, 2, "10.0.0.1:9200", "prod");
    for (size_t field = 0; field < rp_raft_field_count(&message->wire); field += 1) {
        bool is_flag = rp_raft_field_is_flag(&message->wire, field);
        rp_raft_field_set(&message->wire, field, is_flag ? 1 : 100 + field);
    }
    if (kind == RP_RAFT_APPEND) {
        sim_raft_entries_set(message, entries, 2);
    } else if (kind == RP_RAFT_SNAPSHOT) {
        ck_assert_int_eq(
            raft_configuration_add(&message->snapshot_configuration, 5, "here", RAFT_VOTER), 0);
        sim_raft_message_set_data(message, rp_view_text("state"));
    }
    return message;
}

static void encode(const struct sim_raft_message *message, struct rp_buffer *bytes)
{
    rp_buffer_init(bytes, &memory.alloc, 1 << 20);
    sim_raft_message_encode(message, 3, SECRET, bytes);
}

static int decode(struct rp_view bytes, struct rp_view secret, struct sim_raft_message **message,
                  bool *is_authentic)
{
    *message = NULL;
    const struct sim_raft_receiver receiver = {.secret = secret, .secrets = {9, 0}};
    return sim_raft_message_decode(&memory.alloc, bytes, &receiver, message, is_authentic);
}

/* What comes out of the bytes is what went in, and its MAC verifies with the secret alone. */
TEST(bytes_bring_back_the_message, .first = RP_RAFT_APPEND, .end = RP_RAFT_LEAVE + 1)
{
    struct sim_raft_message *message = sample((enum rp_raft_kind)_i), *back, *other;
    struct rp_buffer bytes, again;
    bool is_authentic = false;
    encode(message, &bytes);
    ck_assert_int_eq(decode(rp_buffer_view(&bytes), SECRET, &back, &is_authentic), 0);
    ck_assert(is_authentic);
    ck_assert_uint_eq(back->secrets.own, 9);
    ck_assert_int_eq(sim_raft_message_kind(back), _i);
    ck_assert_str_eq((const char *)back->wire.cluster_name.bytes, "prod");
    encode(back, &again);
    ck_assert(rp_view_equal(rp_buffer_view(&bytes), rp_buffer_view(&again)));
    ck_assert_int_eq(decode(rp_buffer_view(&bytes), rp_view_text("other"), &other, &is_authentic),
                     0);
    ck_assert(!is_authentic);
    ck_assert_uint_eq(other->secrets.own, 0);
    sim_raft_message_release(message);
    sim_raft_message_release(back);
    sim_raft_message_release(other);
    rp_buffer_clear(&bytes);
    rp_buffer_clear(&again);
}

/* Bytes cut short are refused at any length; with a bit flipped they are refused or do not verify. */
TEST(damaged_bytes_never_verify, .first = RP_RAFT_APPEND, .end = RP_RAFT_LEAVE + 1)
{
    struct sim_raft_message *message = sample((enum rp_raft_kind)_i), *back;
    struct rp_buffer bytes;
    bool is_authentic = false;
    encode(message, &bytes);
    for (size_t length = 0; length < bytes.length_bytes; length += 1) {
        int error = decode(rp_view_make(bytes.bytes, length), SECRET, &back, &is_authentic);
        ck_assert(error != 0 || !is_authentic);
        sim_raft_message_release(back);
    }
    for (size_t at = 0; at < bytes.length_bytes; at += 1) {
        bytes.bytes[at] ^= (uint8_t)(1u << at % 8);
        int error = decode(rp_buffer_view(&bytes), SECRET, &back, &is_authentic);
        ck_assert_msg(error != 0 || !is_authentic, "bit of byte %zu", at);
        sim_raft_message_release(back);
        bytes.bytes[at] ^= (uint8_t)(1u << at % 8);
    }
    sim_raft_message_release(message);
    rp_buffer_clear(&bytes);
}

/* Names lead back to their kind. */
TEST(name_parses_to_its_kind, .first = RP_RAFT_APPEND, .end = RP_RAFT_LEAVE + 1)
{
    enum rp_raft_kind kind = RP_RAFT_AUX;
    ck_assert(rp_raft_kind_parse(rp_raft_kind_name((enum rp_raft_kind)_i), &kind));
    ck_assert_int_eq((int)kind, _i);
    ck_assert(!rp_raft_kind_parse("AppendEntry", &kind));
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)
