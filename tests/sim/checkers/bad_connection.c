/* Event sequences that violate the properties of the bytes on fetch connections, and of a node's
 * counters. */
#include "protocol/base/error.h"
#include "protocol/replication/fetch_server.h"
#include "tests/lib/chunk_of.h"
#include "tests/sim/checkers/bad_story.h"

#include <stdio.h>

#define CONN            1
#define FRAME_BYTES_MAX 256

static struct rp_view encode_ack_frame(const char *json, uint8_t frame_out[FRAME_BYTES_MAX])
{
    int length = snprintf((char *)frame_out + 5, FRAME_BYTES_MAX - 5, "%s", json);
    ck_assert_int_lt(length, FRAME_BYTES_MAX - 5);
    memset(frame_out, 0, 3);
    frame_out[3] = (uint8_t)(length + 1);
    frame_out[4] = RP_MSG_FETCH_FILE_ACK;
    return rp_view_make(frame_out, (size_t)length + 5);
}

static void deliver_bytes_to_reader(struct sim_world *world, struct rp_view bytes)
{
    SIM_CHECK_PORT.call_begins(world->pods[READER].checked, CONN, CHUNK_OF(bytes));
    SIM_CHECK_PORT.call_ends(world->pods[READER].checked);
}

/* ---- The puller's side ------------------------------------------------------------------------ */

static const struct fake_file *flush_file_and_dial(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_dial(world, READER, file, CONN);
    return file;
}

/* Delivers the ack `json` in two pieces, then ends the fetch with `outcome`. */
static void end_fetch_after_ack(struct sim_world *world, const struct fake_file *file,
                                const char *json, enum rp_fetch_outcome outcome)
{
    uint8_t bytes[FRAME_BYTES_MAX];
    struct rp_view frame = encode_ack_frame(json, bytes);
    bool is_ok = outcome == RP_FETCH_OK;
    deliver_bytes_to_reader(world, rp_view_make(frame.bytes, 3));
    deliver_bytes_to_reader(world, rp_view_make(frame.bytes + 3, frame.length_bytes - 3));
    story_ack(world, READER, file, "", is_ok);
    story_fetch_end(world, READER, file, outcome, is_ok ? FAKE_LENGTH_BYTES : 0);
}

static void similar_error_read_as_not_found(struct sim_world *world)
{
    end_fetch_after_ack(world, flush_file_and_dial(world),
                        "{\"status\":\"error\",\"error\":\"file not in manifest.\"}",
                        RP_FETCH_NOT_ON_PEER);
}

static void not_found_read_as_failure(struct sim_world *world)
{
    end_fetch_after_ack(world, flush_file_and_dial(world),
                        "{\"status\":\"error\",\"error\":\"file not in manifest\"}",
                        RP_FETCH_FAILED);
}

static void ack_with_wrong_offset_accepted(struct sim_world *world)
{
    char json[FRAME_BYTES_MAX];
    const struct fake_file *file = flush_file_and_dial(world);
    SIM_CHECK_PORT.turns_hostile(world->pods[WRITER].checked);
    (void)snprintf(json, sizeof json,
                   "{\"status\":\"ok\",\"size_bytes\":5000,\"sha256\":\"%.64s\",\"byte_offset\":7}",
                   file->sha256);
    end_fetch_after_ack(world, file, json, RP_FETCH_OK);
}

static void body_kept_in_memory(struct sim_world *world)
{
    (void)flush_file_and_dial(world);
    for (int piece = 0; piece < 4; piece += 1) {
        story_receive(world, READER, CONN, RP_FRAME_LENGTH_MAX);
    }
}

static void dial_timeout_exceeded(struct sim_world *world)
{
    struct rp_observation seen = {.kind = RP_SEE_FETCH_END,
                                  .path = flush_file_and_dial(world)->version.path,
                                  .code = rp_view_text("dial"),
                                  .value = RP_FETCH_FAILED};
    fake_pass(world, 11 * RP_NS_PER_S);
    fake_see(world, READER, &seen);
}

static void ack_timeout_exceeded(struct sim_world *world)
{
    const struct fake_file *file = flush_file_and_dial(world);
    struct rp_observation seen = {.kind = RP_SEE_SIGNED,
                                  .code = rp_view_text("fetch"),
                                  .path = file->version.path,
                                  .peer_id = rp_view_text("writer-1")};
    fake_see(world, READER, &seen);
    fake_pass(world, 16 * RP_NS_PER_S);
    story_ack(world, READER, file, "", true);
}

static void resume_fetch_at_offset(struct sim_world *world, const struct fake_file *file,
                                   uint64_t attempt)
{
    struct rp_observation seen = {.kind = RP_SEE_DIAL,
                                  .path = file->version.path,
                                  .peer_id = rp_view_text("writer-1"),
                                  .value = attempt,
                                  .value2 = 1000};
    story_attempt(world, READER, file, attempt);
    fake_see(world, READER, &seen);
}

static void resumed_from_another_version(struct sim_world *world)
{
    story_stage(world, READER, story_flushed(world, "db/cpu/a"), 1000);
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_announce(world, READER, file);
    story_pull_begin(world, READER, file);
    resume_fetch_at_offset(world, file, 1);
}

static void refused_offset_requested_again(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_stage(world, READER, file, 1000);
    story_announce(world, READER, file);
    story_pull_begin(world, READER, file);
    resume_fetch_at_offset(world, file, 1);
    story_ack(world, READER, file, "bad_offset", false);
    story_fetch_end(world, READER, file, RP_FETCH_BAD_OFFSET, 0);
    fake_pass(world, RP_BACKOFF_FIRST_NS);
    resume_fetch_at_offset(world, file, 2);
}

static void resumed_at_another_peer(struct sim_world *world)
{
    const struct fake_file *file = flush_file_and_dial(world);
    struct rp_observation ack = {.kind = RP_SEE_ACK,
                                 .path = file->version.path,
                                 .peer_id = rp_view_text("reader-2"),
                                 .value = FAKE_LENGTH_BYTES,
                                 .value2 = 1};
    fake_see(world, READER, &ack);
    story_stage(world, READER, file, 1000);
    story_fetch_end(world, READER, file, RP_FETCH_FAILED, 1000);
    fake_pass(world, RP_BACKOFF_FIRST_NS);
    resume_fetch_at_offset(world, file, 2);
}

static void intact_body_fails_checksum(struct sim_world *world)
{
    const struct fake_file *file = flush_file_and_dial(world);
    story_stage(world, READER, file, FAKE_LENGTH_BYTES);
    story_fetch_end(world, READER, file, RP_FETCH_CHECKSUM_MISMATCH, FAKE_LENGTH_BYTES);
}

/* ---- The server's side ------------------------------------------------------------------------ */

static const struct fake_file *accept_fetch(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_message(world, WRITER, CONN, RP_MSG_FETCH_FILE);
    fake_see_request(world, WRITER, "fetch", 'a', FAKE_WALL_S);
    SIM_CHECK_PORT.call_ends(world->pods[WRITER].checked);
    return file;
}

static void send_ack(struct sim_world *world, const char *json)
{
    uint8_t bytes[FRAME_BYTES_MAX];
    SIM_CHECK_PORT.conn_sent(world->pods[WRITER].checked, CONN,
                             CHUNK_OF(encode_ack_frame(json, bytes)));
}

/* The server accepts a fetch that resumes at byte 1000, and sends the given byte range after its ack. */
static void send_body_range(struct sim_world *world, uint64_t offset_bytes, size_t length_bytes)
{
    const struct fake_file *file = accept_fetch(world);
    struct rp_chunk chunk;
    fake_see_file(world, WRITER, RP_SEE_SERVE_BEGIN, file, 1000, 1);
    send_ack(world, "{\"status\":\"ok\",\"size_bytes\":4000,\"sha256\":\"\"}");
    ck_assert_int_eq(
        sim_body_chunk(world->bodies, file->version.key, offset_bytes, length_bytes, &chunk), 0);
    SIM_CHECK_PORT.conn_sent(world->pods[WRITER].checked, CONN, chunk);
    rp_block_release(chunk.block);
}

static void body_sent_from_wrong_offset(struct sim_world *world)
{
    send_body_range(world, 0, 100);
}

static void sent_a_byte_beyond_the_end(struct sim_world *world)
{
    send_body_range(world, 1000, FAKE_LENGTH_BYTES - 1000 + 1);
}

static void send_part(struct sim_world *world, const struct fake_file *file, uint64_t conn,
                      uint64_t offset_bytes)
{
    struct rp_chunk chunk;
    ck_assert_int_eq(sim_body_chunk(world->bodies, file->version.key, offset_bytes, 100, &chunk),
                     0);
    SIM_CHECK_PORT.conn_sent(world->pods[WRITER].checked, conn, chunk);
    rp_block_release(chunk.block);
}

/* A stopping writer sends its only copy of a file on two connections. The second resumes at byte 500, so it stays ahead. */
static void handover_sends_a_file_twice(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    uint8_t ack[FRAME_BYTES_MAX];
    fake_see_value(world, WRITER, RP_SEE_HANDOVER_BEGIN, RP_SHUTDOWN_TIMEOUT_NS, 0);
    for (uint64_t row = 0; row < 2; row += 1) {
        story_message(world, WRITER, CONN + row, RP_MSG_FETCH_FILE);
        fake_see_request(world, WRITER, "fetch", (char)('a' + row), FAKE_WALL_S);
        SIM_CHECK_PORT.call_ends(world->pods[WRITER].checked);
        fake_see_file(world, WRITER, RP_SEE_SERVE_BEGIN, file, 500 * row, 1 + row);
        SIM_CHECK_PORT.conn_sent(
            world->pods[WRITER].checked, CONN + row,
            CHUNK_OF(
                encode_ack_frame("{\"status\":\"ok\",\"size_bytes\":5000,\"sha256\":\"\"}", ack)));
    }
    for (uint64_t offset_bytes = 0; offset_bytes < 2000; offset_bytes += 100) {
        send_part(world, file, CONN, offset_bytes);
        send_part(world, file, CONN + 1, offset_bytes + 500);
        fake_pass(world, 250 * RP_NS_PER_MS);
    }
}

static void sent_after_a_rewrite(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_serve(world, WRITER, file, 1);
    (void)story_flushed(world, "db/cpu/a");
    fake_see_file(world, WRITER, RP_SEE_SERVE_BYTES, file, 100, 1);
}

static void fetch_granted_at_end_of_file(struct sim_world *world)
{
    fake_see_file(world, WRITER, RP_SEE_SERVE_BEGIN, accept_fetch(world), FAKE_LENGTH_BYTES, 1);
}

static void refused_with_wrong_ack_code(struct sim_world *world)
{
    (void)accept_fetch(world);
    story_refused(world, WRITER, "fetch", RP_SERVE_REFUSED_MANIFEST);
    send_ack(world, "{\"status\":\"error\",\"code\":\"backend\",\"size_bytes\":0,\"sha256\":\"\"}");
}

static void request_without_an_answer(struct sim_world *world)
{
    (void)accept_fetch(world);
    fake_pass(world, 11 * RP_NS_PER_S);
    SIM_CHECK_PORT.conn_closed(world->pods[WRITER].checked, CONN, false);
}

/* ---- Counts ----------------------------------------------------------------------------------- */

static void go_idle_with_counters(struct sim_world *world, struct rp_node_tally tally)
{
    story_all_ready(world);
    world->pods[READER].node.has_tally = true;
    world->pods[READER].node.tally = tally;
    story_rest(world);
}

static void open_connection_not_counted(struct sim_world *world)
{
    SIM_CHECK_PORT.conn_opened(world->pods[READER].checked, CONN, false);
    go_idle_with_counters(world, (struct rp_node_tally){0});
}

static void leaked_inbound_slot(struct sim_world *world)
{
    go_idle_with_counters(world, (struct rp_node_tally){.inbound_count = 1});
}

static void leaked_serve_count(struct sim_world *world)
{
    go_idle_with_counters(world, (struct rp_node_tally){.serve_count = 1});
}

static void leaked_greeting_count(struct sim_world *world)
{
    go_idle_with_counters(world, (struct rp_node_tally){.greeting_count = 1});
}

static void leaked_file_removal_count(struct sim_world *world)
{
    go_idle_with_counters(world, (struct rp_node_tally){.freeing_count = 1});
}

static void leaked_partial_file_count(struct sim_world *world)
{
    go_idle_with_counters(world, (struct rp_node_tally){.kept_count = 1});
}

static void request_counted_after_the_stop(struct sim_world *world)
{
    world->pods[READER].node.has_tally = true;
    world->pods[READER].node.tally.exchange_count = 1;
    story_stop(world, READER, RP_NS_PER_S);
}

static void inbound_count_above_limit(struct sim_world *world)
{
    world->pods[READER].node.has_tally = true;
    world->pods[READER].node.tally.inbound_count = RP_INBOUND_COUNT_MAX + 1;
    fake_see_value(world, READER, RP_SEE_HEARTBEAT, 0, 0);
}

static void connection_closed_twice(struct sim_world *world)
{
    SIM_CHECK_PORT.conn_opened(world->pods[READER].checked, CONN, true);
    SIM_CHECK_PORT.conn_closed(world->pods[READER].checked, CONN, true);
    SIM_CHECK_PORT.conn_closed(world->pods[READER].checked, CONN, true);
}

static void peer_without_node_record(struct sim_world *world)
{
    world->pods[READER].node.inspection.peer_count = 2;
    go_idle_with_counters(world, (struct rp_node_tally){0});
}

static void leaked_memory(struct sim_world *world)
{
    SIM_CHECK_PORT.memory(world->checks, 1);
}

const struct bad_story bad_of_connections[] = {
    {"near miss taken for absence", SIM_PROP_ACK_CODE_FIXED, similar_error_read_as_not_found},
    {"absence taken for a failure", SIM_PROP_ACK_CODE_FIXED, not_found_read_as_failure},
    {"body after another offset", SIM_PROP_EXACT_STREAM, ack_with_wrong_offset_accepted},
    {"body kept in memory", SIM_PROP_BOUNDED_STATE, body_kept_in_memory},
    {"dial awaited too long", SIM_PROP_EVERY_WAIT_BOUNDED, dial_timeout_exceeded},
    {"ack awaited too long", SIM_PROP_EVERY_WAIT_BOUNDED, ack_timeout_exceeded},
    {"resumed from another version", SIM_PROP_STAGING_DISCIPLINE, resumed_from_another_version},
    {"refused offset asked again", SIM_PROP_RETRY_BUDGET, refused_offset_requested_again},
    {"resumed at another peer", SIM_PROP_STAGING_DISCIPLINE, resumed_at_another_peer},
    {"intact bytes count as wrong", SIM_PROP_OUTCOME_ACCOUNTING, intact_body_fails_checksum},
    {"sent from another place", SIM_PROP_EXACT_STREAM, body_sent_from_wrong_offset},
    {"sent a byte beyond the end", SIM_PROP_EXACT_STREAM, sent_a_byte_beyond_the_end},
    {"handover sends a file twice", SIM_PROP_FIRST_COPY_FIRST, handover_sends_a_file_twice},
    {"sent after a rewrite", SIM_PROP_SERVE_MANIFEST_ONLY, sent_after_a_rewrite},
    {"granted from the end on", SIM_PROP_EXACT_STREAM, fetch_granted_at_end_of_file},
    {"refused with another code", SIM_PROP_ACK_CODE_FIXED, refused_with_wrong_ack_code},
    {"request without an answer", SIM_PROP_EVERY_WAIT_BOUNDED, request_without_an_answer},
    {"connection that is not counted", SIM_PROP_NO_LEAKS, open_connection_not_counted},
    {"slot without a connection", SIM_PROP_NO_LEAKS, leaked_inbound_slot},
    {"serve without a connection", SIM_PROP_NO_LEAKS, leaked_serve_count},
    {"greeting without a request", SIM_PROP_NO_LEAKS, leaked_greeting_count},
    {"removal without a call", SIM_PROP_NO_LEAKS, leaked_file_removal_count},
    {"place without a partial file", SIM_PROP_NO_LEAKS, leaked_partial_file_count},
    {"request counted after the stop", SIM_PROP_NO_LEAKS, request_counted_after_the_stop},
    {"more slots than there are", SIM_PROP_BOUNDED_STATE, inbound_count_above_limit},
    {"peer without a record", SIM_PROP_NO_LEAKS, peer_without_node_record},
    {"memory of nobody", SIM_PROP_NO_LEAKS, leaked_memory},
    {"closed twice", SIM_PROP_NO_LEAKS, connection_closed_twice},
};
const size_t bad_of_connections_count = sizeof bad_of_connections / sizeof bad_of_connections[0];
