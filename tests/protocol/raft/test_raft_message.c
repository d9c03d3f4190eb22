/* Tests protocol/raft/message.c and message_guard.c: the encoding of consensus messages, and which
 * are accepted. */
#include "protocol/raft/message.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/raft/id_rows.h"
#include "protocol/raft/message_guard.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

static struct test_alloc memory;
static struct rp_raft_signer *signer;

static void set_up(void)
{
    test_alloc_init(&memory);
    ck_assert_int_eq(rp_raft_signer_new(&memory.alloc, rp_view_text("s3cret"), &signer), 0);
}

static void tear_down(void)
{
    rp_raft_signer_free(signer);
    ck_assert_uint_eq(memory.live_count, 0);
}

static void init_sample_message(struct rp_raft_message *message, enum rp_raft_kind kind)
{
    rp_raft_message_init(message, kind);
    for (size_t field = 0; field < rp_raft_field_count(message); field += 1) {
        rp_raft_field_set(message, field, rp_raft_field_is_flag(message, field) ? 1 : 100 + field);
    }
    message->source_address = rp_view_text("[::1]:9200");
    message->cluster_name = rp_view_text("prod");
}

static void encode_and_sign_message(const struct rp_raft_message *message, struct rp_buffer *bytes)
{
    rp_buffer_init(bytes, &memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_raft_message_encode(message, bytes), 0);
    const size_t head_bytes = bytes->length_bytes - RP_SHA256_HEX;
    rp_raft_message_seal(bytes->bytes, head_bytes, rp_view_text(""), 9, signer,
                         (char *)bytes->bytes + head_bytes);
    ck_assert(rp_raft_is_authentic(signer, rp_buffer_view(bytes)));
}

/* Decoded log entries share one batch allocation, which is the form that libraft frees. */
TEST(entries_share_one_batch)
{
    struct raft_entry entries[] = {{7, RAFT_COMMAND, {(char[]){"one"}, 3}, NULL},
                                   {8, RAFT_BARRIER, {(char[]){""}, 0}, NULL},
                                   {8, RAFT_COMMAND, {(char[]){"three"}, 5}, NULL}};
    struct rp_raft_message message;
    struct rp_raft_message back;
    struct rp_buffer bytes;
    init_sample_message(&message, RP_RAFT_APPEND);
    message.body.append_entries.entries = entries;
    message.body.append_entries.n_entries = 3;
    encode_and_sign_message(&message, &bytes);
    ck_assert_int_eq(rp_raft_message_decode(rp_buffer_view(&bytes), &back), 0);
    const struct raft_append_entries *request = &back.body.append_entries;
    ck_assert_uint_eq(request->n_entries, 3);
    ck_assert_uint_eq(back.session, 9);
    ck_assert_uint_eq(request->prev_log_index, message.body.append_entries.prev_log_index);
    for (unsigned at = 0; at < 3; at += 1) {
        ck_assert_uint_eq(request->entries[at].term, entries[at].term);
        ck_assert_int_eq((int)request->entries[at].type, (int)entries[at].type);
        ck_assert_ptr_eq(request->entries[at].batch, request->entries[0].batch);
        ck_assert(
            rp_view_equal(rp_view_make(request->entries[at].buf.base, request->entries[at].buf.len),
                          rp_view_make(entries[at].buf.base, entries[at].buf.len)));
    }
    rp_raft_message_clear(&back);
    rp_buffer_clear(&bytes);
}

/* A decoded snapshot keeps its members, its state, and the strings of the envelope. */
TEST(snapshot_brings_its_members)
{
    struct rp_raft_message message;
    struct rp_raft_message back;
    struct rp_buffer bytes;
    init_sample_message(&message, RP_RAFT_SNAPSHOT);
    struct raft_install_snapshot *snapshot = &message.body.install_snapshot;
    raft_configuration_init(&snapshot->conf);
    ck_assert_int_eq(raft_configuration_add(&snapshot->conf, 5, "here", RAFT_VOTER), 0);
    ck_assert_int_eq(raft_configuration_add(&snapshot->conf, 6, "there", RAFT_SPARE), 0);
    message.data = rp_view_text("state");
    encode_and_sign_message(&message, &bytes);
    ck_assert_int_eq(rp_raft_message_decode(rp_buffer_view(&bytes), &back), 0);
    ck_assert_uint_eq(back.body.install_snapshot.conf.n, 2);
    ck_assert_str_eq(back.body.install_snapshot.conf.servers[1].address, "there");
    ck_assert(rp_view_equal(back.data, rp_view_text("state")));
    ck_assert(rp_view_equal(back.source_address, rp_view_text("[::1]:9200")));
    ck_assert(rp_view_equal(back.cluster_name, rp_view_text("prod")));
    rp_raft_message_clear(&back);
    raft_configuration_close(&snapshot->conf);
    rp_buffer_clear(&bytes);
}

/* An element count too large for the message is refused before any allocation. In this message the
 * count is the last eight bytes before the MAC. */
TEST(false_count_asks_for_no_memory)
{
    struct rp_raft_message message;
    struct rp_buffer bytes;
    init_sample_message(&message, RP_RAFT_APPEND);
    encode_and_sign_message(&message, &bytes);
    memset(bytes.bytes + bytes.length_bytes - RP_SHA256_HEX - 8, 0x7f, 8);
    ck_assert_int_eq(rp_raft_message_decode(rp_buffer_view(&bytes), &message), RP_ERR_INVALID);
    rp_buffer_clear(&bytes);
}

/* The rows are messages in order of arrival, each with its sender's session and its sequence
 * number. */
static const struct {
    const char *name;
    uint64_t session, number;
    bool is_taken;
} arrivals[] = {
    {"the first", 4, 1, true},
    {"the same again", 4, 1, false},
    {"one that overtook", 4, 3, true},
    {"one that was overtaken", 4, 2, true},
    {"that one again", 4, 2, false},
    {"one far ahead", 4, 3 + RP_RAFT_GUARD_WINDOW, true},
    {"one too late to tell", 4, 3, false},
    {"one just not too late", 4, 4, true},
    {"its double", 4, 4, false},
    {"a new life counts from 1", 6, 1, true},
    {"the old life is over", 4, 5000, false},
    {"and the new one goes on", 6, 2, true},
    {"far beyond all that was seen", 6, UINT64_C(1) << 60, true},
    {"and its double", 6, UINT64_C(1) << 60, false},
};

TEST(number_is_taken_once)
{
    struct rp_raft_guard guard = {.alloc = &memory.alloc};
    for (size_t row = 0; row < sizeof arrivals / sizeof arrivals[0]; row += 1) {
        struct rp_raft_message message = {.kind = RP_RAFT_VOTE,
                                          .source = 1,
                                          .source_session = arrivals[row].session,
                                          .number = arrivals[row].number};
        ck_assert_msg(rp_raft_guard_take(&guard, &message) == arrivals[row].is_taken, "%s",
                      arrivals[row].name);
        message.source = 1000 + row; /* each sender has its own sequence */
        ck_assert(rp_raft_guard_take(&guard, &message));
    }
    ck_assert_uint_eq(rp_raft_guard_next(&guard, 77, RP_RAFT_VOTE), 1);
    ck_assert_uint_eq(rp_raft_guard_next(&guard, 77, RP_RAFT_APPEND), 2);
    ck_assert_uint_eq(rp_raft_guard_next(&guard, 78, RP_RAFT_VOTE), 1);
    rp_raft_guard_clear(&guard);
}

/* Thousands of heartbeats overtake a large snapshot in flight. The snapshot is accepted exactly
 * once. */
TEST(snapshot_may_be_overtaken)
{
    struct rp_raft_guard guard = {.alloc = &memory.alloc};
    struct rp_raft_message message = {.source = 1, .source_session = 1};
    message.kind = RP_RAFT_SNAPSHOT;
    const uint64_t snapshot_number = rp_raft_guard_next(&guard, 1, message.kind);
    message.kind = RP_RAFT_APPEND;
    for (unsigned sent = 0; sent < 3 * RP_RAFT_GUARD_WINDOW; sent += 1) {
        message.number = rp_raft_guard_next(&guard, 1, message.kind);
        ck_assert(rp_raft_guard_take(&guard, &message));
    }
    message.kind = RP_RAFT_SNAPSHOT;
    message.number = snapshot_number;
    ck_assert(rp_raft_guard_take(&guard, &message));
    ck_assert(!rp_raft_guard_take(&guard, &message));
    rp_raft_guard_clear(&guard);
}

/* The cluster name, member id and session must all match the receiver's. */
TEST(message_for_others_is_not_meant)
{
    const struct rp_raft_guard guard = {
        .raft_id = 5, .session = 9, .cluster_name = rp_view_text("prod")};
    struct rp_raft_message message = {
        .target = 5, .session = 9, .cluster_name = rp_view_text("prod")};
    ck_assert(rp_raft_guard_is_meant(&guard, &message));
    message.session = 8;
    ck_assert(!rp_raft_guard_is_meant(&guard, &message));
    message.session = 9;
    message.target = 6;
    ck_assert(!rp_raft_guard_is_meant(&guard, &message));
    message.target = 5;
    message.cluster_name = rp_view_text("test");
    ck_assert(!rp_raft_guard_is_meant(&guard, &message));
}

/* Looking up a raft id gives the same table row whichever row is passed as a hint, even one that is out of range. */
TEST(row_is_found_whatever_the_guess)
{
    static const uint64_t ROWS[][2] = {{2, 4}, {4, 8}, {6, 2}, {8, 6}, {10, 1}};
    for (size_t count = 0; count <= 5; count += 1) {
        for (uint64_t raft_id = 1; raft_id <= 11; raft_id += 1) {
            size_t place = 0;
            while (place < count && ROWS[place][0] < raft_id) {
                place += 1;
            }
            for (size_t guess = 0; guess <= 6; guess += 1) {
                ck_assert_uint_eq(rp_id_rows_place(ROWS, sizeof ROWS[0], count, raft_id, guess),
                                  place);
            }
        }
    }
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)
