#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/live/conform/session.h"

/* The outcome of a conformance check. FOUND_OTHER: the peer gave the opposite of the right answer, as releases with a
 * known weakness do. FOUND_WRONG: any other misbehaviour, which fails in every release. FOUND_UNSAFE: the check was not
 * run, and `session->reason` says why. */
enum finding { FOUND_RIGHT, FOUND_OTHER, FOUND_WRONG, FOUND_UNSAFE };

#define OTHER_CLUSTER   "replisim-conform-other"
#define IDLE_COUNT      64
#define TOLERANCE_S     RP_MAC_TOLERANCE_S
#define SLACK_S         20 /* allowed clock skew between two hosts */
#define SMALL_BYTES     1024
#define LONG_PATH_BYTES 200000
/* wire.md 6: the default of `replication_fetch_timeout_ms`. */
#define BODY_PATIENCE_NS (60 * RP_NS_PER_S)

static enum finding fail_with_reason(struct conform_session *session, const char *reason)
{
    session->reason = reason;
    return FOUND_WRONG;
}

/* ---- What is expected -------------------------------------------------------------------------- */

static enum finding expect_message(struct conform_session *session, enum rp_message_type type)
{
    session_send_and_read_answer(session);
    return session->heard == HEARD_MESSAGE && session->answer.type == type ? FOUND_RIGHT
                                                                           : FOUND_WRONG;
}

static enum finding expect_ack(struct conform_session *session)
{
    return expect_message(session, RP_MSG_HEARTBEAT_ACK);
}

static enum finding expect_close_without_answer(struct conform_session *session)
{
    session_send_and_read_answer(session);
    return session->heard == HEARD_CLOSE     ? FOUND_RIGHT
           : session->heard == HEARD_MESSAGE ? FOUND_OTHER
                                             : FOUND_WRONG;
}

/* Expects a refusal with this error code. A release that sends no codes passes with any refusal, except the two error
 * texts that session_refusal_code maps to codes. */
static enum finding expect_refusal(struct conform_session *session, const char *code,
                                   struct session_fetch_options fetch)
{
    session_build_fetch(session, fetch);
    if (expect_message(session, RP_MSG_FETCH_FILE_ACK) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    const struct rp_fetch_file_ack *ack = &session->answer.as.fetch_file_ack;
    struct rp_view refusal = session_refusal_code(ack);
    bool is_plain = session->traits->wire_fields == RP_WIRE_PLAIN && refusal.length_bytes == 0 &&
                    strcmp(code, "manifest") != 0;
    return rp_view_is(ack->status, "error") && (is_plain || rp_view_is(refusal, code))
               ? FOUND_RIGHT
               : FOUND_OTHER;
}

/* ---- Framing ----------------------------------------------------------------------------------- */

/* The heartbeat check comes first, because the other checks mean little if it fails. */
static enum finding check_heartbeat(struct conform_session *session)
{
    session_build_heartbeat(session, 0, false);
    enum finding finding = expect_ack(session);
    struct rp_view id = session->answer.as.heartbeat_ack.node_id;
    if (finding == FOUND_RIGHT && id.length_bytes == 0) {
        return fail_with_reason(session, "the answer does not say who the peer is");
    }
    if (finding == FOUND_RIGHT && id.length_bytes < sizeof session->peer_id) {
        (void)snprintf(session->peer_id, sizeof session->peer_id, "%.*s", (int)id.length_bytes,
                       (const char *)id.bytes);
    }
    return finding;
}

static enum finding check_fragmented_frame(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    session_build_heartbeat(session, 0, false);
    struct rp_view frame = rp_buffer_view(&session->frame);
    if (!session_dial(session)) {
        return FOUND_WRONG;
    }
    /* The frame is split within its length, after its type, and within its JSON. */
    const size_t bounds[] = {0, 2, 5, 40, frame.length_bytes};
    for (size_t i = 1; i < sizeof bounds / sizeof bounds[0]; i++) {
        (void)port->send(port->state, session->connection,
                         rp_view_make(frame.bytes + bounds[i - 1], bounds[i] - bounds[i - 1]));
        port->pause(port->state, 20 * RP_NS_PER_MS);
    }
    session_read_answer(session);
    return session->heard == HEARD_MESSAGE ? FOUND_RIGHT : FOUND_WRONG;
}

static enum finding check_empty_frame(struct conform_session *session)
{
    session_build_raw_request(session, rp_view_make("\0\0\0\0", 4));
    return expect_close_without_answer(session);
}

/* The peer must refuse an oversized frame from its length prefix alone. */
static enum finding check_oversized_frame_refused(struct conform_session *session)
{
    session_build_raw_request(session, rp_view_make("\0\x10\0\x01", 4));
    return expect_close_without_answer(session);
}

static enum finding check_unknown_type(struct conform_session *session)
{
    session_build_raw_request(session, rp_view_make("\0\0\0\3\x7f{}", 7));
    return expect_close_without_answer(session);
}

static enum finding check_trailing_bytes_ignored(struct conform_session *session)
{
    session_build_heartbeat(session, 0, false);
    sim_must_succeed(rp_buffer_append_text(&session->frame, "and more"));
    return expect_ack(session);
}

/* ---- JSON -------------------------------------------------------------------------------------- */

static void build_heartbeat_with_json(struct conform_session *session, const char *members)
{
    session_build_heartbeat(session, 0, false);
    session_insert_json(session, members);
}

static enum finding check_unknown_key(struct conform_session *session)
{
    build_heartbeat_with_json(session, "\"unheard_of\":{\"a\":[1,null,\"\\u0000\"]},");
    return expect_ack(session);
}

static enum finding check_json_key_case(struct conform_session *session)
{
    static const char KEY[] = "{\"node_id\"";
    session_build_heartbeat(session, 0, false);
    if (session->error == 0) {
        RP_ASSERT(memcmp(session->frame.bytes + 5, KEY, sizeof KEY - 1) == 0);
        memcpy(session->frame.bytes + 5, "{\"Node_ID\"", sizeof KEY - 1);
    }
    return expect_ack(session);
}

/* Sends the node id key twice. The MAC covers the node id, so the MAC is valid only if the last duplicate wins. */
static enum finding check_last_duplicate_key_wins(struct conform_session *session)
{
    build_heartbeat_with_json(session, "\"node_id\":\"somebody-else\",");
    return expect_ack(session);
}

static enum finding check_json_null_accepted(struct conform_session *session)
{
    build_heartbeat_with_json(session, "\"state\":null,\"is_leader\":null,");
    return expect_ack(session);
}

static enum finding check_invalid_json_refused(struct conform_session *session)
{
    session_build_heartbeat(session, 0, false);
    if (session->error == 0) {
        conform_frame_insert(&session->frame, session->frame.length_bytes, "x");
    }
    return expect_close_without_answer(session);
}

static enum finding check_wrong_json_type_refused(struct conform_session *session)
{
    build_heartbeat_with_json(session, "\"state\":5,");
    return expect_close_without_answer(session);
}

/* Builds a heartbeat with nested arrays. `depth` includes the outer object. */
static void build_nested_json_heartbeat(struct conform_session *session, size_t depth)
{
    struct sim_builder member = {0};
    sim_builder_text(&member, "\"deep\":");
    memset(sim_builder_extend(&member, depth - 1), '[', depth - 1);
    memset(sim_builder_extend(&member, depth - 1), ']', depth - 1);
    sim_builder_text(&member, ",");
    build_heartbeat_with_json(session, member.bytes);
    sim_builder_clear(&member);
}

static enum finding check_json_depth_limit(struct conform_session *session)
{
    build_nested_json_heartbeat(session, RP_JSON_DEPTH_MAX);
    enum finding finding = expect_ack(session);
    if (finding != FOUND_RIGHT) {
        return finding;
    }
    build_nested_json_heartbeat(session, RP_JSON_DEPTH_MAX + 1);
    return expect_close_without_answer(session);
}

/* ---- MACs, freshness, replay ------------------------------------------------------------------- */

static enum finding check_heartbeat_mac(struct conform_session *session)
{
    session_build_heartbeat(session, 0, true);
    return expect_close_without_answer(session);
}

static enum finding check_fresh_timestamp_accepted(struct conform_session *session)
{
    session_build_heartbeat(session, TOLERANCE_S - SLACK_S, false);
    enum finding finding = expect_ack(session);
    if (finding != FOUND_RIGHT) {
        return finding;
    }
    session_build_heartbeat(session, -(TOLERANCE_S - SLACK_S), false);
    return expect_ack(session);
}

static enum finding check_stale_timestamp_refused(struct conform_session *session)
{
    const struct session_fetch_options old = {.age_s = TOLERANCE_S + SLACK_S},
                                       early = {.age_s = -old.age_s};
    enum finding finding = expect_refusal(session, "auth", old);
    return finding == FOUND_RIGHT ? expect_refusal(session, "auth", early) : finding;
}

static enum finding check_fetch_mac(struct conform_session *session)
{
    return expect_refusal(session, "auth", (struct session_fetch_options){.is_forged = true});
}

static enum finding check_unregistered_file_refused(struct conform_session *session)
{
    return expect_refusal(session, "manifest", (struct session_fetch_options){.path = NULL});
}

static enum finding check_command_mac(struct conform_session *session)
{
    session_build_forged_command(session);
    if (expect_message(session, RP_MSG_FORWARD_APPLY_ACK) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    return rp_view_is(session->answer.as.forward_apply_ack.code, "auth") ? FOUND_RIGHT
                                                                         : FOUND_OTHER;
}

static enum finding check_heartbeat_replay(struct conform_session *session)
{
    session_build_heartbeat(session, 0, false);
    enum finding finding = expect_ack(session);
    return finding == FOUND_RIGHT ? expect_close_without_answer(session) : finding;
}

static enum finding check_fetch_replay(struct conform_session *session)
{
    if (check_unregistered_file_refused(session) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    session_send_and_read_answer(session); /* send the same frame again */
    return session->heard != HEARD_MESSAGE || session->answer.type != RP_MSG_FETCH_FILE_ACK
               ? FOUND_WRONG
           : rp_view_is(session_refusal_code(&session->answer.as.fetch_file_ack), "manifest")
               ? FOUND_OTHER
               : FOUND_RIGHT;
}

static enum finding check_misaddressed_fetch_refused(struct conform_session *session)
{
    const struct session_fetch_options fetch = {.addressee = "replisim-conform-another"};
    return expect_refusal(session, "auth", fetch);
}

/* ---- Paths ------------------------------------------------------------------------------------- */

static enum finding check_invalid_paths_refused(struct conform_session *session)
{
    static const char *const PATHS[] = {"", "/absolute/a.parquet", "../a.parquet",
                                        "a/../../b.parquet"};
    enum finding finding = FOUND_RIGHT;
    for (size_t i = 0; i < sizeof PATHS / sizeof PATHS[0] && finding == FOUND_RIGHT; i++) {
        finding = expect_refusal(session, "invalid_path",
                                 (struct session_fetch_options){.path = PATHS[i]});
    }
    return finding;
}

/* ---- Bodies ------------------------------------------------------------------------------------ */

struct fetched_body {
    int64_t size_bytes;            /* as announced in the ack */
    char announced[RP_SHA256_HEX]; /* the announced hash of the whole file */
    /* Hashes of the received body and its second half. */
    char whole[RP_SHA256_HEX], tail[RP_SHA256_HEX];
    bool is_longer;
};

/* Hashes a chunk of the body. `left` bytes were outstanding before the chunk; returns how many remain after it. */
static int64_t hash_body_chunk(struct rp_view piece, int64_t left, struct rp_sha256 *whole,
                               struct rp_sha256 *tail, const struct fetched_body *body)
{
    int64_t tail_bytes = body->size_bytes - body->size_bytes / 2;
    size_t taken = (int64_t)piece.length_bytes < left ? piece.length_bytes : (size_t)left;
    /* Count the bytes of this chunk that lie in the first half of the body. */
    size_t first = left > tail_bytes ? (size_t)(left - tail_bytes) : 0;
    first = first < taken ? first : taken;
    rp_sha256_update(whole, rp_view_make(piece.bytes, taken));
    rp_sha256_update(tail, rp_view_make(piece.bytes + first, taken - first));
    return left - (int64_t)taken;
}

/* Reads the announced bytes and the end of the connection. Returns false if they do not arrive in time. */
static bool read_body(struct conform_session *session, struct rp_sha256 *whole,
                      struct rp_sha256 *tail, struct fetched_body *body)
{
    const struct conform_port *port = session->spec->port;
    rp_time_ns until_ns = port->now_ns(port->state) + BODY_PATIENCE_NS;
    int64_t left = hash_body_chunk(session->rest, body->size_bytes, whole, tail, body);
    body->is_longer = session->rest.length_bytes > (uint64_t)body->size_bytes;
    while (left > 0 && session_receive(session, until_ns) == CONFORM_RECEIVED) {
        body->is_longer = session->rest.length_bytes > (uint64_t)left;
        left = hash_body_chunk(session->rest, left, whole, tail, body);
    }
    if (left == 0 && !body->is_longer) {
        until_ns = port->now_ns(port->state) + SESSION_PATIENCE_NS;
        body->is_longer = session_receive(session, until_ns) == CONFORM_RECEIVED;
    }
    return left == 0;
}

static enum finding fetch_body(struct conform_session *session, int64_t byte_offset,
                               struct fetched_body *body)
{
    struct rp_sha256 *whole = NULL, *tail = NULL;
    *body = (struct fetched_body){.size_bytes = 0};
    session_build_fetch(session, (struct session_fetch_options){.path = session->spec->file.path,
                                                                .byte_offset = byte_offset});
    if (expect_message(session, RP_MSG_FETCH_FILE_ACK) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    const struct rp_fetch_file_ack *ack = &session->answer.as.fetch_file_ack;
    if (!rp_view_is(ack->status, "ok") || ack->size_bytes < 0 ||
        ack->sha256.length_bytes != RP_SHA256_HEX) {
        return FOUND_WRONG;
    }
    body->size_bytes = ack->size_bytes;
    memcpy(body->announced, ack->sha256.bytes, RP_SHA256_HEX);
    sim_must_succeed(rp_sha256_new(sim_libc_alloc(), &whole));
    sim_must_succeed(rp_sha256_new(sim_libc_alloc(), &tail));
    bool is_whole = read_body(session, whole, tail, body);
    rp_sha256_hex(whole, body->whole);
    rp_sha256_hex(tail, body->tail);
    rp_sha256_free(whole);
    rp_sha256_free(tail);
    return is_whole ? FOUND_RIGHT
                    : fail_with_reason(session, "fewer bytes came within 60 s than were announced");
}

static bool is_same_hash(const char *left, const char *right)
{
    return memcmp(left, right, RP_SHA256_HEX) == 0;
}

static enum finding check_body_size_and_hash(struct conform_session *session)
{
    const struct conform_file *file = &session->spec->file;
    struct fetched_body body;
    if (fetch_body(session, 0, &body) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    if (!is_same_hash(body.whole, body.announced)) {
        return fail_with_reason(session, "the body has another hash than was announced");
    }
    if ((file->size_bytes >= 0 && file->size_bytes != body.size_bytes) ||
        (file->sha256 != NULL && !is_same_hash(file->sha256, body.whole))) {
        return fail_with_reason(session,
                                "the file is not the one that --sha256 and --size tell of");
    }
    session->reason = body.is_longer ? "more bytes came than were announced" : NULL;
    return body.is_longer ? FOUND_OTHER : FOUND_RIGHT;
}

static enum finding check_fetch_from_middle_offset(struct conform_session *session)
{
    struct fetched_body whole, half;
    if (fetch_body(session, 0, &whole) != FOUND_RIGHT ||
        fetch_body(session, whole.size_bytes / 2, &half) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    if (whole.size_bytes > 1 && half.size_bytes == whole.size_bytes) {
        session->reason = "the whole file came";
        return FOUND_OTHER;
    }
    return is_same_hash(half.whole, whole.tail) && is_same_hash(half.announced, whole.announced)
               ? FOUND_RIGHT
               : fail_with_reason(session,
                                  "the second half has other bytes, or another hash was announced");
}

static enum finding check_invalid_offsets_refused(struct conform_session *session)
{
    struct fetched_body whole;
    if (fetch_body(session, 0, &whole) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    struct session_fetch_options fetch = {.path = session->spec->file.path, .byte_offset = -1};
    enum finding finding = expect_refusal(session, "bad_offset", fetch);
    fetch.byte_offset = whole.size_bytes + 1;
    return finding == FOUND_RIGHT ? expect_refusal(session, "bad_offset", fetch) : finding;
}

/* ---- Unauthenticated peers --------------------------------------------------------------------- */

/* Checks that an unauthenticated peer gets the same answer whether or not it guessed the cluster's name. */
static enum finding check_cluster_name_not_leaked(struct conform_session *session)
{
    char first[CONFORM_NOTE_BYTES], second[CONFORM_NOTE_BYTES];
    /* Arc without a secret refuses every fetch, and accepts every join. */
    if (check_unregistered_file_refused(session) != FOUND_RIGHT ||
        check_fetch_mac(session) != FOUND_RIGHT) {
        session->reason = "the peer may have no secret, and would then accept the item's join";
        return FOUND_UNSAFE;
    }
    session_build_forged_join(session, session->spec->cluster);
    if (expect_message(session, RP_MSG_JOIN_RESPONSE) != FOUND_RIGHT ||
        session->answer.as.join_response.is_success) {
        return FOUND_WRONG;
    }
    session_describe_answer(session, first);
    session_build_forged_join(session, rp_view_text(OTHER_CLUSTER));
    if (expect_message(session, RP_MSG_JOIN_RESPONSE) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    session_describe_answer(session, second);
    bool is_same = strcmp(first, second) == 0;
    session->reason = is_same ? NULL : "a wrong name is refused in other words";
    return is_same ? FOUND_RIGHT : FOUND_OTHER;
}

static enum finding check_file_names_not_leaked(struct conform_session *session)
{
    char first[CONFORM_NOTE_BYTES], second[CONFORM_NOTE_BYTES];
    session_build_fetch(session, (struct session_fetch_options){.is_forged = true});
    session_send_and_read_answer(session);
    session_describe_answer(session, first);
    session_build_fetch(session, (struct session_fetch_options){.path = session->spec->file.path,
                                                                .is_forged = true});
    session_send_and_read_answer(session);
    session_describe_answer(session, second);
    return session->heard != HEARD_MESSAGE ? FOUND_WRONG
           : strcmp(first, second) == 0
               ? FOUND_RIGHT
               : fail_with_reason(session, "files that exist are refused in other words");
}

static enum finding check_refusal_size_bounded(struct conform_session *session)
{
    char *path = memset(sim_calloc(LONG_PATH_BYTES + 1, 1), 'a', LONG_PATH_BYTES);
    enum finding finding = expect_refusal(
        session, "auth", (struct session_fetch_options){.path = path, .is_forged = true});
    free(path);
    return finding == FOUND_RIGHT && session->answer_bytes > SMALL_BYTES
               ? fail_with_reason(session, "the answer is longer")
               : finding;
}

static enum finding check_idle_connections_harmless(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    int idle[IDLE_COUNT];
    for (size_t i = 0; i < IDLE_COUNT; i++) {
        idle[i] = port->dial(port->state);
    }
    session_build_heartbeat(session, 0, false);
    enum finding finding = expect_ack(session);
    for (size_t i = 0; i < IDLE_COUNT; i++) {
        port->hang_up(port->state, idle[i]);
    }
    return finding;
}

/* Sends a frame at one byte per second. The peer's first-frame timeout must still fire. */
static enum finding check_first_frame_timeout(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    const rp_time_ns limit_ns = RP_FIRST_FRAME_TIMEOUT_NS;
    session_build_heartbeat(session, 0, false);
    struct rp_view frame = rp_buffer_view(&session->frame);
    if (!session_dial(session)) {
        return FOUND_WRONG;
    }
    rp_time_ns began_ns = port->now_ns(port->state), took_ns = 0;
    enum conform_received received = CONFORM_SILENT;
    for (size_t at = 0; received == CONFORM_SILENT && took_ns < limit_ns + 5 * RP_NS_PER_S; at++) {
        size_t length = 0;
        (void)port->send(port->state, session->connection, rp_view_make(frame.bytes + at, 1));
        received = port->receive(port->state, session->connection, RP_NS_PER_S, session->piece,
                                 sizeof session->piece, &length);
        took_ns = port->now_ns(port->state) - began_ns;
    }
    return received == CONFORM_RECEIVED
               ? fail_with_reason(session, "the peer answered half a frame")
           : received == CONFORM_SILENT
               ? fail_with_reason(session, "the peer still waits after 15 s")
           : took_ns + RP_NS_PER_S < limit_ns
               ? fail_with_reason(session, "the peer closed the connection too early")
               : FOUND_RIGHT;
}

/* ---- Releases ---------------------------------------------------------------------------------- */

static bool has_unsigned_heartbeats(const struct rp_traits *traits)
{
    return traits->heartbeat_auth == RP_HEARTBEAT_OPEN;
}

static bool accepts_replayed_heartbeats(const struct rp_traits *traits)
{
    return traits->replay_memory == RP_REPLAY_NONE ||
           traits->replay_memory == RP_REPLAY_FORWARD_ONLY;
}

static bool accepts_replayed_fetches(const struct rp_traits *traits)
{
    return traits->replay_memory != RP_REPLAY_EVERY_KIND;
}

static bool lacks_fetch_addressee_mac(const struct rp_traits *traits)
{
    return traits->fetch_binding == RP_FETCH_BINDING_NONE;
}

static bool ignores_offsets(const struct rp_traits *traits)
{
    return traits->offset_rule == RP_OFFSET_IGNORED;
}

static bool serves_past_announced_size(const struct rp_traits *traits)
{
    return traits->serve_length == RP_SERVE_WHOLE_OBJECT;
}

static bool reveals_cluster_name(const struct rp_traits *traits)
{
    return traits->join_refusal == RP_JOIN_REFUSAL_TELLS;
}

/* ---- The catalogue ----------------------------------------------------------------------------- */

static const struct catalogue_entry {
    struct conform_item item;
    enum finding (*check)(struct conform_session *session);
} CATALOGUE[] = {
    {{"heartbeat", "5.2", .claim = "an authentic heartbeat is answered"}, check_heartbeat},
    {{"frame-pieces", "1.2", .claim = "a frame may come in pieces"}, check_fragmented_frame},
    {{"frame-empty", "1.2", .claim = "a frame of length 0 ends the connection"}, check_empty_frame},
    {{"frame-too-long", "1.1", .claim = "a length above 1,048,576 ends the connection at once"},
     check_oversized_frame_refused},
    {{"frame-type", "1.2", .claim = "an unknown type ends the connection"}, check_unknown_type},
    {{"frame-rest", "1.3", .claim = "bytes after the first frame are ignored"},
     check_trailing_bytes_ignored},
    {{"json-unknown-key", "4.1", .claim = "an unknown key is ignored"}, check_unknown_key},
    {{"json-key-case", "4.1", .claim = "keys match without regard to case"}, check_json_key_case},
    {{"json-last-key", "4.1", .claim = "the last of duplicate keys counts"},
     check_last_duplicate_key_wins},
    {{"json-null", "4.1", .claim = "null stands for the zero value"}, check_json_null_accepted},
    {{"json-syntax", "4.1", .claim = "a syntax error in the last byte refuses the message"},
     check_invalid_json_refused},
    {{"json-type", "4.2", .claim = "a value of the wrong type refuses the message"},
     check_wrong_json_type_refused},
    {{"json-depth", "4.1", .claim = "10,000 levels of nesting are taken, one more is refused"},
     check_json_depth_limit},
    {{"mac-heartbeat", "8.1", .claim = "a heartbeat with a wrong MAC gets no answer",
      .is_weak = has_unsigned_heartbeats, .weakness = "heartbeats carry no MAC"},
     check_heartbeat_mac},
    {{"mac-fetch", "8.1", .claim = "a fetch with a wrong MAC is refused"}, check_fetch_mac},
    {{"mac-command", "8.1", .claim = "a forwarded command with a wrong MAC is refused"},
     check_command_mac},
    {{"time-fresh", "8.2", .claim = "timestamps up to 300 s old, or ahead, are accepted"},
     check_fresh_timestamp_accepted},
    {{"time-stale", "8.2", .claim = "older ones, and later ones, are refused"},
     check_stale_timestamp_refused},
    {{"replay-heartbeat", "8.5", .claim = "a heartbeat counts once",
      .is_weak = accepts_replayed_heartbeats, .weakness = "a recorded heartbeat is answered again"},
     check_heartbeat_replay},
    {{"replay-fetch", "8.5", .claim = "a fetch counts once", .is_weak = accepts_replayed_fetches,
      .weakness = "a recorded fetch is served again"},
     check_fetch_replay},
    {{"fetch-addressee", "8.7", .claim = "a fetch that is meant for another peer is refused",
      .is_weak = lacks_fetch_addressee_mac,
      .weakness = "a fetch does not say for whom it is meant"},
     check_misaddressed_fetch_refused},
    {{"fetch-path", "7", .claim = "a path that is empty, absolute or leads out is refused"},
     check_invalid_paths_refused},
    {{"fetch-manifest", "7", .claim = "a file that is not in the manifest is refused"},
     check_unregistered_file_refused},
    {{"fetch-body", "5.4",
      .claim = "the body has the announced length and hash, and nothing follows",
      .needs_file = true, .is_weak = serves_past_announced_size,
      .weakness = "of a file that grew, more is sent than was announced"},
     check_body_size_and_hash},
    {{"fetch-middle", "3",
      .claim = "a fetch from the middle brings the rest, and the hash of the whole file",
      .needs_file = true, .is_weak = ignores_offsets, .weakness = "the whole file is sent"},
     check_fetch_from_middle_offset},
    {{"fetch-offset", "7", .claim = "an offset below 0 or beyond the end is refused",
      .needs_file = true, .is_weak = ignores_offsets, .weakness = "the whole file is sent"},
     check_invalid_offsets_refused},
    {{"stranger-cluster", "5.1", .claim = "a stranger cannot find out the name of the cluster",
      .is_weak = reveals_cluster_name,
      .weakness = "a wrong name is told before the MAC is checked"},
     check_cluster_name_not_leaked},
    {{"stranger-file", "8.1", .claim = "a stranger cannot find out which files there are",
      .needs_file = true},
     check_file_names_not_leaked},
    {{"stranger-answer", "8.1", .claim = "a long request of a stranger gets an answer below 1 KiB"},
     check_refusal_size_bounded},
    {{"stranger-idle", "6", .claim = "64 silent connections keep nobody else waiting"},
     check_idle_connections_harmless},
    {{"deadline-frame", "6",
      .claim = "the first frame must be there after 10 s, however its bytes trickle",
      .needs_time = true},
     check_first_frame_timeout},
};

size_t conform_item_count(void)
{
    return sizeof CATALOGUE / sizeof CATALOGUE[0];
}

const struct conform_item *conform_item_at(size_t index)
{
    RP_ASSERT(index < conform_item_count());
    return &CATALOGUE[index].item;
}

const char *conform_verdict_name(enum conform_verdict verdict)
{
    static const char *const NAMES[CONFORM_VERDICT_COUNT] = {"held", "failed", "weak", "skipped"};
    RP_ASSERT(verdict < CONFORM_VERDICT_COUNT);
    return NAMES[verdict];
}

/* ---- Judging ----------------------------------------------------------------------------------- */

static void set_verdict(struct conform_result *result, enum conform_verdict verdict,
                        const char *note)
{
    result->verdict = verdict;
    (void)snprintf(result->note, sizeof result->note, "%s", note);
}

static void set_verdict_from_finding(const struct conform_session *session,
                                     const struct conform_item *item, enum finding finding,
                                     struct conform_result *result)
{
    if (finding == FOUND_RIGHT) {
        result->verdict = CONFORM_HELD;
    } else if (finding == FOUND_OTHER && conform_is_known_weakness(item, session->traits)) {
        set_verdict(result, CONFORM_WEAK, item->weakness);
    } else if (session->reason != NULL) {
        set_verdict(result, finding == FOUND_UNSAFE ? CONFORM_SKIPPED : CONFORM_FAILED,
                    session->reason);
    } else {
        result->verdict = CONFORM_FAILED;
        session_describe_answer(session, result->note);
    }
}

int conform_run_item(struct conform_session *session, size_t index,
                     struct conform_result *result_out)
{
    const struct conform_port *port = session->spec->port;
    const struct conform_item *item = conform_item_at(index);
    rp_time_ns began_ns = port->now_ns(port->state);
    *result_out = (struct conform_result){.verdict = CONFORM_HELD};
    session->error = 0;
    session->reason = NULL;
    if (item->needs_file && session->spec->file.path == NULL) {
        set_verdict(result_out, CONFORM_SKIPPED, "no file is known: name one with --file");
        return 0;
    }
    if (item->needs_time && session->spec->is_quick) {
        set_verdict(result_out, CONFORM_SKIPPED, "left out by --quick");
        return 0;
    }
    enum finding finding = CATALOGUE[index].check(session);
    session_disconnect(session);
    result_out->took_ns = port->now_ns(port->state) - began_ns;
    if (session->error == RP_ERR_UNKNOWN_TYPE || session->error == RP_ERR_UNENCODABLE) {
        set_verdict(result_out, CONFORM_SKIPPED, "this release has no such message");
        return 0;
    }
    set_verdict_from_finding(session, item, finding, result_out);
    return session->error;
}
