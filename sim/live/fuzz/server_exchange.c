/* Sends a case to the peer, and compares its answers with the model's. Error texts are not compared. */
#include <errno.h>

#include "sim/live/fuzz/server_internal.h"

/* wire.md does not require a peer to close after its answer, so the wait for surplus bytes is short. */
#define SURPLUS_PATIENCE_NS (50 * RP_NS_PER_MS)

struct exchange {
    struct conform_session *session;
    const struct conform_port *port;
    struct fuzz_model model;
    rp_time_ns began_ns;
    struct fuzz_outcome outcome;
};

static rp_time_ns now_ns(const struct exchange *exchange)
{
    return exchange->port->now_ns(exchange->port->state);
}

/* Returns false, so that a check can end with it. */
static bool fail(struct exchange *exchange, enum live_fuzz_kind kind, const char *observed)
{
    exchange->outcome.is_wrong = true;
    exchange->outcome.kind = kind;
    (void)snprintf(exchange->outcome.observed, sizeof exchange->outcome.observed, "%s", observed);
    return false;
}

/* ---- Comparing --------------------------------------------------------------------------------- */

/* Returns a status or a code if wire.md 7 lists it. The peer's own words could be a secret, and are never shown. */
static const char *known_word(struct rp_view word)
{
    static const char *const WORDS[] = {"ok",
                                        "error",
                                        "auth",
                                        "invalid_path",
                                        "raft",
                                        "manifest",
                                        "backend",
                                        "not_found",
                                        "bad_offset",
                                        "not_leader",
                                        "invalid_command",
                                        "apply_failed",
                                        "raft_unavailable"};
    for (size_t row = 0; row < ROWS(WORDS); row++) {
        if (rp_view_is(word, WORDS[row])) {
            return WORDS[row];
        }
    }
    return word.length_bytes == 0 ? "(none)" : "(unknown)";
}

/* Two answers agree if their descriptions are equal. */
static void describe_answer(const struct rp_message *answer, char text_out[FUZZ_PHRASE_BYTES])
{
    const char *name = rp_message_type_name((uint8_t)answer->type);
    const struct rp_fetch_file_ack *fetch = &answer->as.fetch_file_ack;
    const struct rp_forward_apply_ack *forward = &answer->as.forward_apply_ack;
    const bool is_fetch = answer->type == RP_MSG_FETCH_FILE_ACK;
    if (is_fetch && rp_view_is(fetch->status, "ok")) {
        (void)snprintf(text_out, FUZZ_PHRASE_BYTES, "%s with the status ok", name);
    } else if (is_fetch || answer->type == RP_MSG_FORWARD_APPLY_ACK) {
        (void)snprintf(text_out, FUZZ_PHRASE_BYTES, "%s with the status %s and the code %s", name,
                       known_word(is_fetch ? fetch->status : forward->status),
                       known_word(is_fetch ? session_refusal_code(fetch) : forward->code));
    } else if (answer->type == RP_MSG_JOIN_RESPONSE) {
        (void)snprintf(text_out, FUZZ_PHRASE_BYTES, "%s that %s the join", name,
                       answer->as.join_response.is_success ? "accepts" : "refuses");
    } else {
        (void)snprintf(text_out, FUZZ_PHRASE_BYTES, "%s", name);
    }
}

static bool is_served(const struct rp_message *answer)
{
    return answer->type == RP_MSG_FETCH_FILE_ACK &&
           rp_view_is(answer->as.fetch_file_ack.status, "ok");
}

/* Reads the next answer or the close, and compares its description with `outcome.expected`. */
static bool check_reaction(struct exchange *exchange, const struct fuzz_prediction *prediction)
{
    struct conform_session *session = exchange->session;
    char observed[FUZZ_PHRASE_BYTES];
    session_read_answer(session);
    exchange->outcome.wait_ns = now_ns(exchange) - exchange->began_ns;
    switch (session->heard) {
    case HEARD_SILENCE: return fail(exchange, LIVE_FUZZ_HANG, "no answer and no close within 5 s");
    case HEARD_CLOSE:
        return prediction->reaction == FUZZ_CLOSES ||
               fail(exchange, LIVE_FUZZ_DIFFERS, "a close without an answer");
    case HEARD_MESSAGE: break;
    default: return fail(exchange, LIVE_FUZZ_DIFFERS, "bytes that are not a whole message");
    }
    describe_answer(&session->answer, observed);
    return strcmp(observed, exchange->outcome.expected) == 0 ||
           fail(exchange, is_served(&session->answer) ? LIVE_FUZZ_BYTES : LIVE_FUZZ_DIFFERS,
                observed);
}

static bool check_fields(struct exchange *exchange, const struct fuzz_prediction *prediction)
{
    struct rp_message *answer = &exchange->session->answer;
    if (rp_message_proof(answer) != NULL) {
        return rp_auth_is_answer_right(exchange->session->signer.auth, prediction->nonce,
                                       exchange->model.now_unix_s, answer) ||
               fail(exchange, LIVE_FUZZ_DIFFERS, "that answer with a wrong MAC");
    }
    if (answer->type != RP_MSG_FETCH_FILE_ACK) {
        return true;
    }
    const struct rp_fetch_file_ack *ack = &answer->as.fetch_file_ack;
    const struct rp_fetch_file_ack *model = &prediction->answer.as.fetch_file_ack;
    if (!is_served(answer)) {
        return !rp_view_is(ack->code, "auth") ||
               (ack->size_bytes == 0 && ack->sha256.length_bytes == 0) ||
               fail(exchange, LIVE_FUZZ_BYTES, "that answer with the size or the hash of a file");
    }
    const char *problem =
        ack->size_bytes != model->size_bytes         ? "that answer with a wrong size_bytes"
        : ack->byte_offset != model->byte_offset     ? "that answer with a wrong byte_offset"
        : !rp_view_equal(ack->sha256, model->sha256) ? "that answer with a wrong sha256"
                                                     : NULL;
    return problem == NULL || fail(exchange, LIVE_FUZZ_DIFFERS, problem);
}

/* A close with unread bytes resets a TCP connection, which discards the end of the body. `may_be_reset` allows that. */
static bool check_body(struct exchange *exchange, struct rp_view body, bool may_be_reset)
{
    struct rp_view *received = &exchange->session->rest;
    const rp_time_ns until_ns = now_ns(exchange) + FUZZ_BODY_PATIENCE_NS;
    while (body.length_bytes > 0) {
        const enum conform_received result =
            received->length_bytes > 0
                ? CONFORM_RECEIVED
                : session_receive(exchange->session, now_ns(exchange) + SESSION_PATIENCE_NS);
        if (result == CONFORM_SILENT || now_ns(exchange) > until_ns) {
            return fail(exchange, LIVE_FUZZ_HANG,
                        "that answer, and a body that stalls for 5 s or takes 60 s");
        }
        if (result == CONFORM_ENDED) {
            return may_be_reset ||
                   fail(exchange, LIVE_FUZZ_DIFFERS, "that answer, and a body that is too short");
        }
        const size_t length =
            received->length_bytes < body.length_bytes ? received->length_bytes : body.length_bytes;
        if (memcmp(received->bytes, body.bytes, length) != 0) {
            return fail(exchange, LIVE_FUZZ_BYTES, "that answer, and a body with wrong content");
        }
        body = rp_view_make(body.bytes + length, body.length_bytes - length);
        *received = rp_view_make(received->bytes + length, received->length_bytes - length);
    }
    return true;
}

static void check_no_more_bytes(struct exchange *exchange, rp_time_ns patience_ns)
{
    if (exchange->session->rest.length_bytes > 0 ||
        session_receive(exchange->session, now_ns(exchange) + patience_ns) == CONFORM_RECEIVED) {
        (void)fail(exchange, LIVE_FUZZ_BYTES, "surplus bytes");
    }
}

static void expect(struct exchange *exchange, const char *expected)
{
    (void)snprintf(exchange->outcome.expected, FUZZ_PHRASE_BYTES, "%s", expected);
}

/* Checks the reaction to the next frame of `input`. Returns true if the peer reads a further frame. */
static bool check_frame(struct exchange *exchange, const struct fuzz_connection *connection,
                        struct rp_view *input)
{
    const bool is_first = input->length_bytes == connection->bytes.length_bytes;
    exchange->outcome.request_count += input->length_bytes > 0 ? 1 : 0;
    const struct fuzz_prediction prediction = fuzz_model_predict(&exchange->model, input, is_first);
    switch (prediction.reaction) {
    case FUZZ_UNSPECIFIED: session_read_answer(exchange->session); return false;
    case FUZZ_WAITS:
        /* An answer would be early, but a close is not: the peer may have seen the type (wire.md 1.2). */
        expect(exchange, "no bytes before a frame is complete");
        check_no_more_bytes(exchange, RP_NS_PER_MS / 2);
        return false;
    case FUZZ_CLOSES:
        expect(exchange, "a close without an answer");
        (void)check_reaction(exchange, &prediction);
        return false;
    case FUZZ_ANSWERS: describe_answer(&prediction.answer, exchange->outcome.expected); break;
    }
    if (!check_reaction(exchange, &prediction) || !check_fields(exchange, &prediction) ||
        connection->is_abandoned) {
        return false;
    }
    if (prediction.answer.type == RP_MSG_FORWARD_APPLY_ACK) {
        return true; /* wire.md 1.3 */
    }
    if (check_body(exchange, prediction.body, input->length_bytes > 0)) {
        check_no_more_bytes(exchange, SURPLUS_PATIENCE_NS);
    }
    return false;
}

/* ---- Sending ----------------------------------------------------------------------------------- */

/* Ignores a failed send: a peer that closes early may already have answered. */
static void send_with_pauses(struct exchange *exchange, const struct fuzz_connection *connection)
{
    const struct conform_port *port = exchange->port;
    const struct sim_builder *bytes = &connection->bytes;
    size_t sent = 0;
    for (size_t index = 0; index <= connection->pauses.count; index++) {
        const struct fuzz_pause pause = index < connection->pauses.count
                                            ? connection->pauses.items[index]
                                            : (struct fuzz_pause){SIZE_MAX, 0};
        const size_t end =
            pause.offset_bytes < bytes->length_bytes ? pause.offset_bytes : bytes->length_bytes;
        if (end > sent) {
            (void)port->send(port->state, exchange->session->connection,
                             rp_view_make(bytes->bytes + sent, end - sent));
            sent = end;
        }
        if (pause.span_ns > 0) {
            port->pause(port->state, pause.span_ns);
        }
    }
}

static void run_connection(struct exchange *exchange, const struct fuzz_connection *connection)
{
    struct rp_view input = sim_builder_view(&connection->bytes);
    /* Arc would attach the sender of this type to its stream of the write-ahead log. */
    if (input.length_bytes >= FRAME_HEAD_BYTES &&
        input.bytes[FRAME_HEAD_BYTES - 1] == RP_MSG_REPLICATE_SYNC) {
        return;
    }
    if (!session_dial(exchange->session)) {
        const int reason = errno;
        exchange->outcome.is_unreachable = reason != ECONNREFUSED && reason != ECONNRESET &&
                                           reason != ETIMEDOUT && reason != EPROTO;
        expect(exchange, "the peer accepts connections");
        exchange->outcome.wait_ns = now_ns(exchange) - exchange->began_ns;
        (void)fail(exchange, reason == ECONNREFUSED ? LIVE_FUZZ_DIED : LIVE_FUZZ_HANG,
                   strerror(reason));
        return;
    }
    send_with_pauses(exchange, connection);
    while (check_frame(exchange, connection, &input)) {
    }
    session_disconnect(exchange->session);
}

struct fuzz_outcome fuzz_exchange(const struct fuzz_peer *peer, const struct fuzz_case *built)
{
    struct exchange exchange = {.session = peer->session, .port = peer->spec->port};
    exchange.began_ns = now_ns(&exchange);
    fuzz_model_init(&exchange.model, peer, built->now_unix_s);
    for (size_t index = 0; index < built->connections.count && !exchange.outcome.is_wrong;
         index++) {
        run_connection(&exchange, &built->connections.items[index]);
    }
    exchange.outcome.nonce_lifetime_s = exchange.model.nonce_lifetime_s;
    fuzz_model_clear(&exchange.model);
    return exchange.outcome;
}
