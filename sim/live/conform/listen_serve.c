#include "protocol/base/panic.h"
#include "sim/live/conform/listen_internal.h"

/* Answers the heartbeats and fetches of the node under test.
 *
 * Each conformance check chooses the bytes of the answer, their timing, and how the connection ends: either the
 * listener closes or resets it, or the node must close it within a time limit. */

/* how long a node may take to disconnect after an invalid answer */
#define HANG_UP_NS (5 * RP_NS_PER_S)
#define SLACK_NS   (5 * RP_NS_PER_S) /* tolerance added to the timeouts of wire.md 6 */
#define RESET_NS   (100 * RP_NS_PER_MS)
/* wire.md 6: the default of `replication_fetch_timeout_ms`. */
#define FETCH_LIMIT_NS (60 * RP_NS_PER_S)

enum ending { END_CLOSE, END_RESET, END_HANG_UP };

struct fetch_response {
    struct listen_probe *probe; /* NULL if the requested path is not a test file */
    size_t sent_bytes;
    size_t first_bytes;  /* bytes sent at once; the rest follows in chunks */
    size_t piece_bytes;  /* chunk size; 0 means that the amount sent doubles each time */
    rp_time_ns pause_ns; /* delay between chunks */
    rp_time_ns until_ns; /* deadline for the node to disconnect */
    enum ending ending;
    bool is_right;
};

/* ---- Answers ------------------------------------------------------------------------------------- */

static void append_ack(struct listen_link *link, struct rp_fetch_file_ack ack)
{
    const struct rp_message message = {.type = RP_MSG_FETCH_FILE_ACK, .as.fetch_file_ack = ack};
    sim_must_succeed(rp_message_encode(link->listener->traits, &message, &link->output));
}

/* Changes the key "status" to "STATUS". */
static void uppercase_status_key(struct rp_buffer *frame)
{
    static const char KEY[] = "{\"status\"";
    RP_ASSERT(memcmp(frame->bytes + 5, KEY, sizeof KEY - 1) == 0);
    memcpy(frame->bytes + 5, "{\"STATUS\"", sizeof KEY - 1);
}

static void write_refusal(struct listen_link *link, const char *code, const char *error)
{
    append_ack(link, (struct rp_fetch_file_ack){.status = rp_view_text("error"),
                                                .code = rp_view_text(code),
                                                .error = rp_view_text(error)});
}

/* Writes an ack and the body from `offset`, with the flaw that `answer` selects. */
static void write_ack_and_body(struct listen_link *link, enum listen_answer answer, size_t offset)
{
    static const char OTHER_HASH[] =
        "00000000000000000000000000000000000000000000000000000000000000ff";
    const struct fetch_response *serving = link->state;
    struct rp_buffer *output = &link->output;
    struct rp_fetch_file_ack ack = {.status = rp_view_text("ok"),
                                    .size_bytes = (int64_t)(LISTEN_FILE_SIZE - offset),
                                    .byte_offset = (int64_t)offset,
                                    .sha256 = rp_view_make(serving->probe->sha256, RP_SHA256_HEX)};
    size_t end = LISTEN_FILE_SIZE;
    switch (answer) {
    case LISTEN_OTHER_SIZE: ack.size_bytes += 1; break;
    case LISTEN_NEGATIVE_SIZE: ack.size_bytes = -1; break;
    case LISTEN_OTHER_HASH: ack.sha256 = rp_view_text(OTHER_HASH); break;
    case LISTEN_OTHER_OFFSET: ack.byte_offset += 1; break;
    case LISTEN_HALF:
    case LISTEN_HALF_RESET: end = offset + (LISTEN_FILE_SIZE - offset) / 2; break;
    default: break;
    }
    if (serving->ending == END_HANG_UP && answer != LISTEN_BODY_TRICKLES) {
        end = offset; /* Send no body: the ack alone must make the node disconnect. */
    }
    serving->probe->half_bytes = end;
    append_ack(link, ack);
    switch (answer) {
    case LISTEN_UNKNOWN_KEY:
        conform_frame_insert(output, CONFORM_FIRST_MEMBER, "\"unheard_of\":{\"a\":[1,null]},");
        break;
    case LISTEN_KEY_CASE: uppercase_status_key(output); break;
    case LISTEN_OTHER_TYPE: output->bytes[4] = RP_MSG_HEARTBEAT_ACK; break;
    case LISTEN_SYNTAX: conform_frame_insert(output, output->length_bytes, "x"); break;
    default: break;
    }
    for (size_t at = offset; at < end; at++) {
        uint8_t byte =
            listen_probe_file_byte_at(serving->probe, at) ^ (answer == LISTEN_OTHER_BODY);
        sim_must_succeed(rp_buffer_append_byte(output, byte));
    }
    if (answer == LISTEN_MORE_BYTES) {
        sim_must_succeed(rp_buffer_append_text(output, "and more"));
    }
}

static void write_answer(struct listen_link *link, enum listen_answer answer, size_t offset)
{
    switch (answer) {
    case LISTEN_SILENCE: break;
    case LISTEN_NOT_FOUND:
        write_refusal(link, "not_found", "file not found on local backend");
        break;
    case LISTEN_NOT_IN_MANIFEST: write_refusal(link, "manifest", "file not in manifest"); break;
    case LISTEN_REFUSED: write_refusal(link, "backend", "the disk is away"); break;
    case LISTEN_BAD_OFFSET: write_refusal(link, "bad_offset", "no such offset"); break;
    case LISTEN_GARBAGE:
        sim_must_succeed(rp_buffer_append_text(&link->output, "HTTP/1.1 400 Bad Request\r\n\r\n"));
        break;
    case LISTEN_LONG_FRAME:
        sim_must_succeed(rp_buffer_append(&link->output, rp_view_make("\0\x10\0\x01!", 5)));
        break;
    case LISTEN_OTHER_TYPE:
    case LISTEN_SYNTAX: write_ack_and_body(link, answer, 0); break;
    default: write_ack_and_body(link, answer, offset); break;
    }
}

/* Sets the chunk size and pauses of the answer, and the node's deadline for disconnecting. */
static void plan_response_timing(const struct listen_link *link, enum listen_answer answer)
{
    const struct conform_listener *listener = link->listener;
    struct fetch_response *serving = link->state;
    bool is_ack_late = answer == LISTEN_SILENCE || answer == LISTEN_ACK_TRICKLES;
    bool is_ack_limited = listener->traits->ack_wait == RP_ACK_WAIT_LIMITED;
    rp_time_ns limit_ns = HANG_UP_NS;
    if (is_ack_late || answer == LISTEN_BODY_TRICKLES) {
        limit_ns =
            SLACK_NS + (is_ack_late && is_ack_limited ? RP_FETCH_ACK_TIMEOUT_NS : FETCH_LIMIT_NS);
    }
    serving->until_ns = listen_now(listener) + limit_ns;
    serving->first_bytes = link->output.length_bytes;
    serving->piece_bytes = 1;
    if (answer == LISTEN_IN_PIECES) {
        serving->first_bytes = 2;
        serving->piece_bytes = 0;
        serving->pause_ns = 10 * RP_NS_PER_MS;
    } else if (answer == LISTEN_ACK_TRICKLES || answer == LISTEN_BODY_TRICKLES) {
        serving->first_bytes = answer == LISTEN_ACK_TRICKLES ? 1 : LISTEN_FILE_SIZE / 2;
        serving->pause_ns = 500 * RP_NS_PER_MS;
    }
}

/* ---- Sending ------------------------------------------------------------------------------------- */

/* Sends the next chunk of the answer. After the last one, closes the connection or waits for the node to close it. */
static void send_next_chunk(struct listen_link *link)
{
    struct fetch_response *serving = link->state;
    struct listen_probe *probe = serving->probe;
    size_t left = link->output.length_bytes - serving->sent_bytes;
    rp_time_ns now_ns = listen_now(link->listener);
    if (serving->ending == END_RESET && left == 0) {
        listen_link_abort(link);
        listen_probe_on_invalid_answer(probe);
        return;
    }
    if (left > 0) {
        size_t piece = serving->sent_bytes == 0    ? serving->first_bytes
                       : serving->piece_bytes == 0 ? serving->sent_bytes
                                                   : serving->piece_bytes;
        piece = piece < left ? piece : left;
        listen_link_send(link, rp_view_make(link->output.bytes + serving->sent_bytes, piece));
        serving->sent_bytes += piece;
        left -= piece;
    }
    if (serving->ending == END_HANG_UP && now_ns >= serving->until_ns) {
        listen_probe_fail(probe, "the node did not hang up in time", true);
        listen_probe_arm_timeout(probe, LISTEN_PATIENCE_NS);
        listen_link_close(link);
    } else if (left > 0) {
        listen_link_arm_timer(link, serving->pause_ns);
    } else if (serving->ending == END_HANG_UP) {
        listen_link_arm_timer(link, serving->until_ns - now_ns);
    } else if (serving->ending == END_RESET) {
        listen_link_arm_timer(link, RESET_NS);
    } else {
        bool is_right = serving->is_right;
        listen_link_close(link);
        if (probe != NULL) {
            (is_right ? listen_probe_on_valid_answer : listen_probe_on_invalid_answer)(probe);
        }
    }
}

static void on_node_disconnected(struct listen_link *link)
{
    const struct fetch_response *serving = link->state;
    if (serving != NULL && serving->probe != NULL) {
        if (serving->is_right) {
            listen_probe_fail(serving->probe, "the node hung up during a right answer", false);
        }
        listen_probe_arm_timeout(serving->probe, LISTEN_PATIENCE_NS);
    }
    listen_link_close(link);
}

/* ---- Requests ------------------------------------------------------------------------------------ */

static bool is_nonce_used(const struct listen_request_findings *requests, struct rp_view nonce)
{
    size_t known = requests->count < LISTEN_NONCE_MAX ? requests->count : LISTEN_NONCE_MAX;
    for (size_t i = 0; i < known; i++) {
        if (memcmp(requests->nonces[i], nonce.bytes, RP_NONCE_HEX) == 0) {
            return true;
        }
    }
    return false;
}

static void check_and_record_nonce(struct listen_request_findings *requests, struct rp_view nonce)
{
    bool is_hex = nonce.length_bytes == RP_NONCE_HEX;
    for (size_t i = 0; is_hex && i < RP_NONCE_HEX; i++) {
        uint8_t digit = nonce.bytes[i];
        is_hex = (digit >= '0' && digit <= '9') || (digit >= 'a' && digit <= 'f');
    }
    if (!is_hex || is_nonce_used(requests, nonce)) {
        requests->has_wrong_nonce = true;
    } else {
        memcpy(requests->nonces[requests->count % LISTEN_NONCE_MAX], nonce.bytes, RP_NONCE_HEX);
    }
}

static void record_request_auth_findings(struct conform_listener *listener,
                                         const struct rp_fetch_file *request)
{
    struct listen_request_findings *requests = &listener->requests;
    struct rp_auth_tuple tuple = {.kind = RP_AUTH_FETCH,
                                  .nonce = request->nonce,
                                  .node_id = request->node_id,
                                  .cluster = listener->spec.cluster,
                                  .timestamp = request->timestamp,
                                  .path = request->path,
                                  .addressee = rp_view_text(CONFORM_NODE_ID),
                                  .byte_offset = request->byte_offset};
    int64_t now_unix_s = listen_unix_time_s(listener);
    enum rp_auth_verdict verdict =
        rp_auth_check(listener->auth, &tuple, request->hmac, now_unix_s, RP_MAC_TOLERANCE_S);
    requests->has_stale_time |= verdict == RP_AUTH_EXPIRED;
    requests->has_wrong_mac |= verdict == RP_AUTH_MISMATCH;
    tuple.kind = RP_AUTH_BOUND_FETCH;
    if (request->bound_hmac.length_bytes == 0) {
        requests->has_no_binding = true;
    } else if (rp_auth_check(listener->auth, &tuple, request->bound_hmac, now_unix_s,
                             RP_MAC_TOLERANCE_S) == RP_AUTH_MISMATCH) {
        requests->has_wrong_binding = true;
    }
    check_and_record_nonce(requests, request->nonce);
    requests->count += 1;
}

static struct listen_probe *find_probe_by_file_path(struct conform_listener *listener,
                                                    const struct rp_fetch_file *request)
{
    for (size_t i = 0; i < conform_listen_item_count(); i++) {
        struct listen_probe *probe = &listener->probes[i];
        if (probe->is_offered && rp_view_is(request->path, probe->path)) {
            return probe;
        }
    }
    return NULL;
}

/* wire.md 5.4: a node may report a checksum mismatch with a fetch whose offset equals the file's size. */
static bool is_checksum_mismatch_report(const struct listen_probe *probe,
                                        const struct rp_fetch_file *request)
{
    bool was_wrong = false;
    for (size_t i = 0; i < probe->asked_count && probe->item->answers[i] != LISTEN_RIGHT; i++) {
        was_wrong = was_wrong || probe->item->answers[i] == LISTEN_OTHER_BODY;
    }
    return was_wrong && request->byte_offset == LISTEN_FILE_SIZE;
}

/* Serves a fetch, but only to the node under test. If other members got the test file, that node could fetch it from
 * them and bypass the check. */
static void serve_fetch_request(struct listen_link *link, const struct rp_fetch_file *request)
{
    struct conform_listener *listener = link->listener;
    bool is_tested = rp_view_equal(request->node_id, listen_peer_id(listener));
    struct fetch_response *serving = sim_calloc(1, sizeof *serving);
    enum listen_answer answer = LISTEN_NOT_FOUND;
    bool is_offset = request->byte_offset > 0 && request->byte_offset <= LISTEN_FILE_SIZE;
    link->state = serving;
    if (is_tested) {
        record_request_auth_findings(listener, request);
        serving->probe = find_probe_by_file_path(listener, request);
    }
    if (serving->probe != NULL && is_checksum_mismatch_report(serving->probe, request)) {
        serving->probe = NULL;
        answer = LISTEN_BAD_OFFSET;
    } else if (serving->probe != NULL) {
        answer = listen_probe_choose_answer(serving->probe, request->byte_offset);
    }
    serving->is_right = answer < LISTEN_OTHER_BODY;
    serving->ending = answer == LISTEN_HALF_RESET   ? END_RESET
                      : answer >= LISTEN_OTHER_SIZE ? END_HANG_UP
                                                    : END_CLOSE;
    write_answer(link, answer, is_offset ? (size_t)request->byte_offset : 0);
    plan_response_timing(link, answer);
    if (serving->ending == END_HANG_UP) {
        listen_probe_arm_timeout(serving->probe, FETCH_LIMIT_NS + LISTEN_PATIENCE_NS);
    }
    send_next_chunk(link);
}

static void answer_heartbeat(struct listen_link *link)
{
    struct conform_listener *listener = link->listener;
    const struct rp_message message = {
        .type = RP_MSG_HEARTBEAT_ACK,
        .as.heartbeat_ack = {.node_id = rp_view_text(CONFORM_NODE_ID),
                             .timestamp = {.unix_s = listen_unix_time_s(listener)}}};
    if (rp_message_encode(listener->traits, &message, &link->output) == 0) {
        listen_link_send(link, rp_buffer_view(&link->output));
    }
    listen_link_close(link);
}

static void on_received(struct listen_link *link, struct rp_chunk chunk)
{
    struct rp_message message;
    if (link->state != NULL || !listen_link_read_message(link, chunk, &message)) {
        return; /* wire.md 1.3: one request per connection */
    }
    switch (message.type) {
    case RP_MSG_FETCH_FILE: serve_fetch_request(link, &message.as.fetch_file); break;
    case RP_MSG_HEARTBEAT: answer_heartbeat(link); break;
    default: listen_link_close(link); break;
    }
}

static void on_link_timer(struct listen_link *link)
{
    if (link->state == NULL) {
        listen_link_close(link); /* no request came */
    } else {
        send_next_chunk(link);
    }
}

const struct listen_link_type LISTEN_SERVER = {
    .received = on_received, .timed = on_link_timer, .ended = on_node_disconnected};
