#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "sim/base/memory.h"
#include "sim/live/conform/session.h"

/* The outcome of an item. OTHER means that the peer gave the opposite answer, as releases with a known weakness do.
 * Any other misbehaviour is WRONG in every release. UNSAFE means that the item was not tried, for the session's
 * `reason`. */
enum finding { FOUND_RIGHT, FOUND_OTHER, FOUND_WRONG, FOUND_UNSAFE };

#define OTHER_CLUSTER   "replisim-conform-other"
#define IDLE_COUNT      64
#define TOLERANCE_S     RP_MAC_TOLERANCE_S
#define SLACK_S         20 /* allowed clock skew between two hosts */
#define SMALL_BYTES     1024
#define LONG_PATH_BYTES 200000
/* wire.md 6: the default of `replication_fetch_timeout_ms`. */
#define BODY_PATIENCE_NS (60 * RP_NS_PER_S)
#define NOTHING          rp_view_make(NULL, 0)

static enum finding wrong(struct conform_session *session, const char *reason)
{
    session->reason = reason;
    return FOUND_WRONG;
}

/* ---- What is expected -------------------------------------------------------------------------- */

static enum finding expect_message(struct conform_session *session, enum rp_message_type type)
{
    session_ask(session);
    return session->heard == HEARD_MESSAGE && session->answer.type == type ? FOUND_RIGHT
                                                                           : FOUND_WRONG;
}

static enum finding expect_ack(struct conform_session *session)
{
    return expect_message(session, RP_MSG_HEARTBEAT_ACK);
}

static enum finding expect_nothing(struct conform_session *session)
{
    session_ask(session);
    return session->heard == HEARD_CLOSE     ? FOUND_RIGHT
           : session->heard == HEARD_MESSAGE ? FOUND_OTHER
                                             : FOUND_WRONG;
}

/* Expects a refusal with this code. For releases without codes, any refusal but the two known texts passes. */
static enum finding expect_refusal(struct conform_session *session,
                                   const struct session_fetch *fetch, const char *code)
{
    session_fetch(session, fetch);
    if (expect_message(session, RP_MSG_FETCH_FILE_ACK) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    const struct rp_fetch_file_ack *ack = &session->answer.as.fetch_file_ack;
    struct rp_view told = session_refusal(ack);
    bool is_plain = session->traits->wire_fields == RP_WIRE_PLAIN && told.length_bytes == 0 &&
                    strcmp(code, "manifest") != 0;
    return rp_view_equal(ack->status, rp_view_text("error")) &&
                   (is_plain || rp_view_equal(told, rp_view_text(code)))
               ? FOUND_RIGHT
               : FOUND_OTHER;
}

/* ---- Framing ----------------------------------------------------------------------------------- */

/* This item comes first, because the others mean little if it fails. */
static enum finding check_heartbeat(struct conform_session *session)
{
    session_heartbeat(session, 0, false);
    enum finding finding = expect_ack(session);
    struct rp_view id = session->answer.as.heartbeat_ack.node_id;
    if (finding == FOUND_RIGHT && id.length_bytes == 0) {
        return wrong(session, "the answer does not say who the peer is");
    }
    if (finding == FOUND_RIGHT && id.length_bytes < sizeof session->peer_id) {
        (void)snprintf(session->peer_id, sizeof session->peer_id, "%.*s", (int)id.length_bytes,
                       (const char *)id.bytes);
    }
    return finding;
}

static enum finding check_pieces(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    session_heartbeat(session, 0, false);
    struct rp_view frame = rp_buffer_view(&session->frame);
    if (!session_dial(session)) {
        return FOUND_WRONG;
    }
    static const size_t ENDS[] = {2, 5,
                                  40}; /* within the length, after the type, within the JSON */
    size_t at = 0;
    for (size_t i = 0; i <= sizeof ENDS / sizeof ENDS[0]; i++) {
        size_t end = i < sizeof ENDS / sizeof ENDS[0] ? ENDS[i] : frame.length_bytes;
        (void)port->send(port->state, session->connection,
                         rp_view_make(frame.bytes + at, end - at));
        port->pause(port->state, 20 * RP_NS_PER_MS);
        at = end;
    }
    session_listen(session);
    return session->heard == HEARD_MESSAGE ? FOUND_RIGHT : FOUND_WRONG;
}

static enum finding check_empty_frame(struct conform_session *session)
{
    session_bytes(session, rp_view_make("\0\0\0\0", 4));
    return expect_nothing(session);
}

/* The peer must refuse the frame from its length alone. */
static enum finding check_long_frame(struct conform_session *session)
{
    session_bytes(session, rp_view_make("\0\x10\0\x01", 4));
    return expect_nothing(session);
}

static enum finding check_unknown_type(struct conform_session *session)
{
    session_raw(session, 0x7f, rp_view_text("{}"));
    return expect_nothing(session);
}

static enum finding check_rest(struct conform_session *session)
{
    session_heartbeat(session, 0, false);
    if (session->error == 0) {
        session->error = rp_buffer_append_text(&session->frame, "and more");
    }
    return expect_ack(session);
}

/* ---- JSON -------------------------------------------------------------------------------------- */

static void modified_heartbeat(struct conform_session *session, const char *inside,
                               const char *behind)
{
    session_heartbeat(session, 0, false);
    session_insert_json(session, rp_view_text(inside), rp_view_text(behind));
}

static enum finding check_unknown_key(struct conform_session *session)
{
    modified_heartbeat(session, "\"unheard_of\":{\"a\":[1,null,\"\\u0000\"]},", "");
    return expect_ack(session);
}

static enum finding check_key_case(struct conform_session *session)
{
    static const char KEY[] = "{\"node_id\"";
    session_heartbeat(session, 0, false);
    if (session->error == 0) {
        RP_ASSERT(memcmp(session->frame.bytes + 5, KEY, sizeof KEY - 1) == 0);
        memcpy(session->frame.bytes + 5, "{\"Node_ID\"", sizeof KEY - 1);
    }
    return expect_ack(session);
}

/* The MAC covers the node id, so it is valid only if the last duplicate key wins. */
static enum finding check_last_key(struct conform_session *session)
{
    modified_heartbeat(session, "\"node_id\":\"somebody-else\",", "");
    return expect_ack(session);
}

static enum finding check_null(struct conform_session *session)
{
    modified_heartbeat(session, "\"state\":null,\"is_leader\":null,", "");
    return expect_ack(session);
}

static enum finding check_syntax(struct conform_session *session)
{
    modified_heartbeat(session, "", "x");
    return expect_nothing(session);
}

static enum finding check_value_type(struct conform_session *session)
{
    modified_heartbeat(session, "\"state\":5,", "");
    return expect_nothing(session);
}

/* Builds a heartbeat with nested arrays. `depth` includes the outer object. */
static void deep_heartbeat(struct conform_session *session, size_t depth)
{
    static const char KEY[] = "\"deep\":";
    session_heartbeat(session, 0, false);
    size_t lists = depth - 1, length = sizeof KEY - 1 + 2 * lists + 1;
    uint8_t *text = sim_must(rp_arena_allocate(&session->arena, length));
    memcpy(text, KEY, sizeof KEY - 1);
    memset(text + sizeof KEY - 1, '[', lists);
    memset(text + sizeof KEY - 1 + lists, ']', lists);
    text[length - 1] = ',';
    session_insert_json(session, rp_view_make(text, length), NOTHING);
}

static enum finding check_depth(struct conform_session *session)
{
    deep_heartbeat(session, RP_JSON_DEPTH_MAX);
    enum finding finding = expect_ack(session);
    if (finding != FOUND_RIGHT) {
        return finding;
    }
    deep_heartbeat(session, RP_JSON_DEPTH_MAX + 1);
    return expect_nothing(session);
}

/* ---- MACs, freshness, replay ------------------------------------------------------------------- */

static enum finding check_heartbeat_mac(struct conform_session *session)
{
    session_heartbeat(session, 0, true);
    return expect_nothing(session);
}

static enum finding check_fresh(struct conform_session *session)
{
    session_heartbeat(session, TOLERANCE_S - SLACK_S, false);
    enum finding finding = expect_ack(session);
    if (finding != FOUND_RIGHT) {
        return finding;
    }
    session_heartbeat(session, -(TOLERANCE_S - SLACK_S), false);
    return expect_ack(session);
}

static enum finding check_stale(struct conform_session *session)
{
    const int64_t ages_s[] = {TOLERANCE_S + SLACK_S, -(TOLERANCE_S + SLACK_S)};
    enum finding finding = FOUND_RIGHT;
    for (size_t i = 0; i < 2 && finding == FOUND_RIGHT; i++) {
        const struct session_fetch fetch = {.path = rp_view_text(SESSION_ABSENT_PATH),
                                            .age_s = ages_s[i]};
        finding = expect_refusal(session, &fetch, "auth");
    }
    return finding;
}

static enum finding check_fetch_mac(struct conform_session *session)
{
    const struct session_fetch fetch = {.path = rp_view_text(SESSION_ABSENT_PATH),
                                        .is_forged = true};
    return expect_refusal(session, &fetch, "auth");
}

static enum finding check_command_mac(struct conform_session *session)
{
    session_forged_command(session);
    if (expect_message(session, RP_MSG_FORWARD_APPLY_ACK) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    return rp_view_equal(session->answer.as.forward_apply_ack.code, rp_view_text("auth"))
               ? FOUND_RIGHT
               : FOUND_OTHER;
}

static enum finding check_heartbeat_replay(struct conform_session *session)
{
    session_heartbeat(session, 0, false);
    enum finding finding = expect_ack(session);
    return finding == FOUND_RIGHT ? expect_nothing(session) : finding;
}

static enum finding check_fetch_replay(struct conform_session *session)
{
    const struct session_fetch fetch = {.path = rp_view_text(SESSION_ABSENT_PATH)};
    enum finding finding = expect_refusal(session, &fetch, "manifest");
    if (finding != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    session_ask(session); /* send the same frame again */
    return session->heard != HEARD_MESSAGE || session->answer.type != RP_MSG_FETCH_FILE_ACK
               ? FOUND_WRONG
           : rp_view_equal(session_refusal(&session->answer.as.fetch_file_ack),
                           rp_view_text("manifest"))
               ? FOUND_OTHER
               : FOUND_RIGHT;
}

static enum finding check_addressee(struct conform_session *session)
{
    const struct session_fetch fetch = {.path = rp_view_text(SESSION_ABSENT_PATH),
                                        .addressee = "replisim-conform-another"};
    return expect_refusal(session, &fetch, "auth");
}

/* ---- Paths and the manifest -------------------------------------------------------------------- */

static enum finding check_paths(struct conform_session *session)
{
    static const char *const PATHS[] = {"", "/absolute/a.parquet", "../a.parquet",
                                        "a/../../b.parquet"};
    enum finding finding = FOUND_RIGHT;
    for (size_t i = 0; i < sizeof PATHS / sizeof PATHS[0] && finding == FOUND_RIGHT; i++) {
        const struct session_fetch fetch = {.path = rp_view_text(PATHS[i])};
        finding = expect_refusal(session, &fetch, "invalid_path");
    }
    return finding;
}

static enum finding check_manifest(struct conform_session *session)
{
    const struct session_fetch fetch = {.path = rp_view_text(SESSION_ABSENT_PATH)};
    return expect_refusal(session, &fetch, "manifest");
}

/* ---- Bodies ------------------------------------------------------------------------------------ */

struct body {
    int64_t size_bytes;            /* as announced */
    char announced[RP_SHA256_HEX]; /* the announced hash of the whole file */
    /* Hashes of the received body and its second half. */
    char whole[RP_SHA256_HEX], tail[RP_SHA256_HEX];
    bool is_longer;
};

/* Hashes a piece of the body, of which `left` bytes were still due. Returns how many are due afterwards. */
static int64_t hash_piece(struct rp_view piece, int64_t left, struct rp_sha256 *whole,
                          struct rp_sha256 *tail, const struct body *body)
{
    int64_t tail_bytes = body->size_bytes - body->size_bytes / 2;
    size_t taken = (int64_t)piece.length_bytes < left ? piece.length_bytes : (size_t)left;
    /* Bytes in the first half. */
    size_t first = left > tail_bytes ? (size_t)(left - tail_bytes) : 0;
    first = first < taken ? first : taken;
    rp_sha256_update(whole, rp_view_make(piece.bytes, taken));
    rp_sha256_update(tail, rp_view_make(piece.bytes + first, taken - first));
    return left - (int64_t)taken;
}

/* Reads the announced bytes and the end of the connection. Returns false if they do not arrive in time. */
static bool read_body(struct conform_session *session, struct rp_sha256 *whole,
                      struct rp_sha256 *tail, struct body *body)
{
    const struct conform_port *port = session->spec->port;
    rp_time_ns until_ns = port->now_ns(port->state) + BODY_PATIENCE_NS;
    int64_t left = hash_piece(session->rest, body->size_bytes, whole, tail, body);
    body->is_longer = session->rest.length_bytes > (uint64_t)body->size_bytes;
    while (left > 0 && session_receive(session, until_ns) == CONFORM_RECEIVED) {
        body->is_longer = session->rest.length_bytes > (uint64_t)left;
        left = hash_piece(session->rest, left, whole, tail, body);
    }
    if (left == 0 && !body->is_longer) {
        until_ns = port->now_ns(port->state) + SESSION_PATIENCE_NS;
        body->is_longer = session_receive(session, until_ns) == CONFORM_RECEIVED;
    }
    return left == 0;
}

static enum finding fetch_body(struct conform_session *session, int64_t byte_offset,
                               struct body *body)
{
    struct rp_sha256 *whole = NULL, *tail = NULL;
    const struct session_fetch fetch = {.path = rp_view_text(session->spec->file.path),
                                        .byte_offset = byte_offset};
    *body = (struct body){.size_bytes = 0};
    session_fetch(session, &fetch);
    if (expect_message(session, RP_MSG_FETCH_FILE_ACK) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    const struct rp_fetch_file_ack *ack = &session->answer.as.fetch_file_ack;
    if (!rp_view_equal(ack->status, rp_view_text("ok")) || ack->size_bytes < 0 ||
        ack->sha256.length_bytes != RP_SHA256_HEX) {
        return FOUND_WRONG;
    }
    body->size_bytes = ack->size_bytes;
    memcpy(body->announced, ack->sha256.bytes, RP_SHA256_HEX);
    sim_must_succeed(rp_sha256_new(session->spec->alloc, &whole));
    sim_must_succeed(rp_sha256_new(session->spec->alloc, &tail));
    rp_sha256_begin(whole);
    rp_sha256_begin(tail);
    bool is_whole = read_body(session, whole, tail, body);
    rp_sha256_hex(whole, body->whole);
    rp_sha256_hex(tail, body->tail);
    rp_sha256_free(whole);
    rp_sha256_free(tail);
    return is_whole ? FOUND_RIGHT
                    : wrong(session, "fewer bytes came within 60 s than were announced");
}

static bool is_same_hash(const char *left, const char *right)
{
    return memcmp(left, right, RP_SHA256_HEX) == 0;
}

static enum finding check_body(struct conform_session *session)
{
    const struct conform_file *file = &session->spec->file;
    struct body body;
    if (fetch_body(session, 0, &body) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    if (!is_same_hash(body.whole, body.announced)) {
        return wrong(session, "the body has another hash than was announced");
    }
    if ((file->size_bytes >= 0 && file->size_bytes != body.size_bytes) ||
        (file->sha256 != NULL && !is_same_hash(file->sha256, body.whole))) {
        return wrong(session, "the file is not the one that --sha256 and --size tell of");
    }
    session->reason = body.is_longer ? "more bytes came than were announced" : NULL;
    return body.is_longer ? FOUND_OTHER : FOUND_RIGHT;
}

static enum finding check_middle(struct conform_session *session)
{
    struct body whole, half;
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
               : wrong(session, "the second half has other bytes, or another hash was announced");
}

static enum finding check_offsets(struct conform_session *session)
{
    struct body whole;
    if (fetch_body(session, 0, &whole) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    const int64_t offsets[] = {-1, whole.size_bytes + 1};
    enum finding finding = FOUND_RIGHT;
    for (size_t i = 0; i < 2 && finding == FOUND_RIGHT; i++) {
        const struct session_fetch fetch = {.path = rp_view_text(session->spec->file.path),
                                            .byte_offset = offsets[i]};
        finding = expect_refusal(session, &fetch, "bad_offset");
    }
    return finding;
}

/* ---- Strangers --------------------------------------------------------------------------------- */

/* Arc without a secret refuses every fetch, and accepts every join. */
static bool checks_macs(struct conform_session *session)
{
    struct session_fetch fetch = {.path = rp_view_text(SESSION_ABSENT_PATH)};
    if (expect_refusal(session, &fetch, "manifest") != FOUND_RIGHT) {
        return false;
    }
    fetch.is_forged = true;
    return expect_refusal(session, &fetch, "auth") == FOUND_RIGHT;
}

/* Checks that an unauthenticated peer gets the same answer whether or not it guessed the cluster's name. */
static enum finding check_cluster_name(struct conform_session *session)
{
    char first[CONFORM_NOTE_BYTES], second[CONFORM_NOTE_BYTES];
    if (!checks_macs(session)) {
        session->reason = "the peer may have no secret, and would then accept the item's join";
        return FOUND_UNSAFE;
    }
    session_forged_join(session, session->spec->cluster);
    if (expect_message(session, RP_MSG_JOIN_RESPONSE) != FOUND_RIGHT ||
        session->answer.as.join_response.is_success) {
        return FOUND_WRONG;
    }
    session_describe(session, first);
    session_forged_join(session, rp_view_text(OTHER_CLUSTER));
    if (expect_message(session, RP_MSG_JOIN_RESPONSE) != FOUND_RIGHT) {
        return FOUND_WRONG;
    }
    session_describe(session, second);
    bool is_same = strcmp(first, second) == 0;
    session->reason = is_same ? NULL : "a wrong name is refused in other words";
    return is_same ? FOUND_RIGHT : FOUND_OTHER;
}

static enum finding check_file_names(struct conform_session *session)
{
    const struct session_fetch absent = {.path = rp_view_text(SESSION_ABSENT_PATH),
                                         .is_forged = true};
    const struct session_fetch present = {.path = rp_view_text(session->spec->file.path),
                                          .is_forged = true};
    char first[CONFORM_NOTE_BYTES], second[CONFORM_NOTE_BYTES];
    session_fetch(session, &absent);
    session_ask(session);
    session_describe(session, first);
    session_fetch(session, &present);
    session_ask(session);
    session_describe(session, second);
    return session->heard != HEARD_MESSAGE ? FOUND_WRONG
           : strcmp(first, second) == 0
               ? FOUND_RIGHT
               : wrong(session, "files that exist are refused in other words");
}

static enum finding check_small_answer(struct conform_session *session)
{
    uint8_t *path = sim_must(rp_arena_allocate(&session->arena, LONG_PATH_BYTES));
    memset(path, 'a', LONG_PATH_BYTES);
    const struct session_fetch fetch = {.path = rp_view_make(path, LONG_PATH_BYTES),
                                        .is_forged = true};
    enum finding finding = expect_refusal(session, &fetch, "auth");
    return finding == FOUND_RIGHT && session->answer_bytes > SMALL_BYTES
               ? wrong(session, "the answer is longer")
               : finding;
}

static enum finding check_idle(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    int idle[IDLE_COUNT];
    for (size_t i = 0; i < IDLE_COUNT; i++) {
        idle[i] = port->dial(port->state);
    }
    session_heartbeat(session, 0, false);
    enum finding finding = expect_ack(session);
    for (size_t i = 0; i < IDLE_COUNT; i++) {
        port->hang_up(port->state, idle[i]);
    }
    return finding;
}

/* Sends one byte a second. The peer must still time out. */
static enum finding check_first_frame(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    const rp_time_ns limit_ns = RP_FIRST_FRAME_TIMEOUT_NS;
    session_heartbeat(session, 0, false);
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
    return received == CONFORM_RECEIVED ? wrong(session, "the peer answered half a frame")
           : received == CONFORM_SILENT ? wrong(session, "the peer still waits after 15 s")
           : took_ns + RP_NS_PER_S < limit_ns
               ? wrong(session, "the peer closed the connection too early")
               : FOUND_RIGHT;
}

/* ---- Releases ---------------------------------------------------------------------------------- */

static bool has_open_heartbeats(const struct rp_traits *traits)
{
    return traits->heartbeat_auth == RP_HEARTBEAT_OPEN;
}

static bool forgets_heartbeats(const struct rp_traits *traits)
{
    return traits->replay_memory == RP_REPLAY_NONE ||
           traits->replay_memory == RP_REPLAY_FORWARD_ONLY;
}

static bool forgets_fetches(const struct rp_traits *traits)
{
    return traits->replay_memory != RP_REPLAY_EVERY_KIND;
}

static bool binds_nothing(const struct rp_traits *traits)
{
    return traits->fetch_binding == RP_FETCH_BINDING_NONE;
}

static bool ignores_offsets(const struct rp_traits *traits)
{
    return traits->offset_rule == RP_OFFSET_IGNORED;
}

static bool serves_whole_objects(const struct rp_traits *traits)
{
    return traits->serve_length == RP_SERVE_WHOLE_OBJECT;
}

static bool reveals_cluster_name(const struct rp_traits *traits)
{
    return traits->join_refusal == RP_JOIN_REFUSAL_TELLS;
}

/* ---- The catalogue ----------------------------------------------------------------------------- */

static const struct entry {
    struct conform_item item;
    enum finding (*check)(struct conform_session *session);
} CATALOGUE[] = {
    {{.name = "heartbeat", .section = "5.2", .claim = "an authentic heartbeat is answered"},
     check_heartbeat},
    {{.name = "frame-pieces", .section = "1.2", .claim = "a frame may come in pieces"},
     check_pieces},
    {{.name = "frame-empty", .section = "1.2", .claim = "a frame of length 0 ends the connection"},
     check_empty_frame},
    {{.name = "frame-too-long",
      .section = "1.1",
      .claim = "a length above 1,048,576 ends the connection at once"},
     check_long_frame},
    {{.name = "frame-type", .section = "1.2", .claim = "an unknown type ends the connection"},
     check_unknown_type},
    {{.name = "frame-rest", .section = "1.3", .claim = "bytes after the first frame are ignored"},
     check_rest},
    {{.name = "json-unknown-key", .section = "4.1", .claim = "an unknown key is ignored"},
     check_unknown_key},
    {{.name = "json-key-case", .section = "4.1", .claim = "keys match without regard to case"},
     check_key_case},
    {{.name = "json-last-key", .section = "4.1", .claim = "the last of duplicate keys counts"},
     check_last_key},
    {{.name = "json-null", .section = "4.1", .claim = "null stands for the zero value"},
     check_null},
    {{.name = "json-syntax",
      .section = "4.1",
      .claim = "a syntax error in the last byte refuses the message"},
     check_syntax},
    {{.name = "json-type",
      .section = "4.2",
      .claim = "a value of the wrong type refuses the message"},
     check_value_type},
    {{.name = "json-depth",
      .section = "4.1",
      .claim = "10,000 levels of nesting are taken, one more is refused"},
     check_depth},
    {{.name = "mac-heartbeat",
      .section = "8.1",
      .claim = "a heartbeat with a wrong MAC gets no answer",
      .is_weak = has_open_heartbeats,
      .weakness = "heartbeats carry no MAC"},
     check_heartbeat_mac},
    {{.name = "mac-fetch", .section = "8.1", .claim = "a fetch with a wrong MAC is refused"},
     check_fetch_mac},
    {{.name = "mac-command",
      .section = "8.1",
      .claim = "a forwarded command with a wrong MAC is refused"},
     check_command_mac},
    {{.name = "time-fresh",
      .section = "8.2",
      .claim = "timestamps up to 300 s old, or ahead, are accepted"},
     check_fresh},
    {{.name = "time-stale", .section = "8.2", .claim = "older ones, and later ones, are refused"},
     check_stale},
    {{.name = "replay-heartbeat",
      .section = "8.5",
      .claim = "a heartbeat counts once",
      .is_weak = forgets_heartbeats,
      .weakness = "a recorded heartbeat is answered again"},
     check_heartbeat_replay},
    {{.name = "replay-fetch",
      .section = "8.5",
      .claim = "a fetch counts once",
      .is_weak = forgets_fetches,
      .weakness = "a recorded fetch is served again"},
     check_fetch_replay},
    {{.name = "fetch-addressee",
      .section = "8.7",
      .claim = "a fetch that is meant for another peer is refused",
      .is_weak = binds_nothing,
      .weakness = "a fetch does not say for whom it is meant"},
     check_addressee},
    {{.name = "fetch-path",
      .section = "7",
      .claim = "a path that is empty, absolute or leads out is refused"},
     check_paths},
    {{.name = "fetch-manifest",
      .section = "7",
      .claim = "a file that is not in the manifest is refused"},
     check_manifest},
    {{.name = "fetch-body",
      .section = "5.4",
      .claim = "the body has the announced length and hash, and nothing follows",
      .needs_file = true,
      .is_weak = serves_whole_objects,
      .weakness = "of a file that grew, more is sent than was announced"},
     check_body},
    {{.name = "fetch-middle",
      .section = "3",
      .claim = "a fetch from the middle brings the rest, and the hash of the whole file",
      .needs_file = true,
      .is_weak = ignores_offsets,
      .weakness = "the whole file is sent"},
     check_middle},
    {{.name = "fetch-offset",
      .section = "7",
      .claim = "an offset below 0 or beyond the end is refused",
      .needs_file = true,
      .is_weak = ignores_offsets,
      .weakness = "the whole file is sent"},
     check_offsets},
    {{.name = "stranger-cluster",
      .section = "5.1",
      .claim = "a stranger cannot find out the name of the cluster",
      .is_weak = reveals_cluster_name,
      .weakness = "a wrong name is told before the MAC is checked"},
     check_cluster_name},
    {{.name = "stranger-file",
      .section = "8.1",
      .claim = "a stranger cannot find out which files there are",
      .needs_file = true},
     check_file_names},
    {{.name = "stranger-answer",
      .section = "8.1",
      .claim = "a long request of a stranger gets an answer below 1 KiB"},
     check_small_answer},
    {{.name = "stranger-idle",
      .section = "6",
      .claim = "64 silent connections keep nobody else waiting"},
     check_idle},
    {{.name = "deadline-frame",
      .section = "6",
      .claim = "the first frame must be there after 10 s, however its bytes trickle",
      .needs_time = true},
     check_first_frame},
};

size_t conform_count(void)
{
    return sizeof CATALOGUE / sizeof CATALOGUE[0];
}

const struct conform_item *conform_at(size_t index)
{
    RP_ASSERT(index < conform_count());
    return &CATALOGUE[index].item;
}

const char *conform_verdict_name(enum conform_verdict verdict)
{
    static const char *const NAMES[CONFORM_VERDICT_COUNT] = {"held", "failed", "weak", "skipped"};
    RP_ASSERT(verdict < CONFORM_VERDICT_COUNT);
    return NAMES[verdict];
}

/* ---- Judging ----------------------------------------------------------------------------------- */

static void skip(struct conform_result *result, const char *why)
{
    result->verdict = CONFORM_SKIPPED;
    (void)snprintf(result->note, sizeof result->note, "%s", why);
}

static void judge(const struct conform_session *session, const struct conform_item *item,
                  enum finding finding, struct conform_result *result)
{
    bool is_known = item->is_weak != NULL && item->is_weak(session->traits);
    if (finding == FOUND_RIGHT) {
        result->verdict = CONFORM_HELD;
    } else if (finding == FOUND_UNSAFE) {
        skip(result, session->reason);
    } else if (finding == FOUND_OTHER && is_known) {
        result->verdict = CONFORM_WEAK;
        (void)snprintf(result->note, sizeof result->note, "%s", item->weakness);
    } else {
        result->verdict = CONFORM_FAILED;
        session_describe(session, result->note);
        if (session->reason != NULL) {
            (void)snprintf(result->note, sizeof result->note, "%s", session->reason);
        }
    }
}

int conform_check(struct conform_session *session, size_t index, struct conform_result *result_out)
{
    const struct conform_port *port = session->spec->port;
    const struct conform_item *item = conform_at(index);
    rp_time_ns began_ns = port->now_ns(port->state);
    *result_out = (struct conform_result){.verdict = CONFORM_HELD};
    session->error = 0;
    session->reason = NULL;
    if (item->needs_file && session->spec->file.path == NULL) {
        skip(result_out, "no file is known: name one with --file");
        return 0;
    }
    if (item->needs_time && session->spec->is_quick) {
        skip(result_out, "left out by --quick");
        return 0;
    }
    enum finding finding = CATALOGUE[index].check(session);
    session_hang_up(session);
    result_out->took_ns = port->now_ns(port->state) - began_ns;
    if (session->error == RP_ERR_UNKNOWN_TYPE || session->error == RP_ERR_UNENCODABLE) {
        skip(result_out, "this release has no such message");
        return 0;
    }
    judge(session, item, finding, result_out);
    return session->error;
}
