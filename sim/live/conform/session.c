#include "sim/live/conform/session.h"

#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/digits.h"
#include "protocol/base/error.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"

#define FRAME_HEAD_BYTES 5 /* length and type */
#define ABSENT_PATH      "replisim-conform/no/such/file.parquet"

/* ---- Sessions ---------------------------------------------------------------------------------- */

struct conform_session *conform_session_new(const struct conform_spec *spec)
{
    const struct rp_alloc *alloc = sim_libc_alloc();
    struct conform_session *session = sim_calloc(1, sizeof *session);
    session->spec = spec;
    session->traits = rp_release_traits(spec->release);
    session->connection = -1;
    rp_arena_init(&session->arena, alloc);
    rp_frame_reader_init(&session->reader, alloc);
    /* Some test requests deliberately exceed the maximum frame length. */
    rp_buffer_init(&session->frame, alloc, (size_t)4 * RP_FRAME_LENGTH_MAX);
    sim_signer_init(&session->signer, spec->release, spec->secret, spec->cluster);
    /* Nonces must differ between runs, since the peer remembers them. */
    uint8_t key[32];
    spec->port->random.fill(spec->port->random.state, RP_RANDOM_NONCE, key, sizeof key);
    sim_rng_init(&session->nonces, 0, "nonces", rp_view_make(key, sizeof key), 0);
    session->builder.choices = &session->nonces;
    session->builder.signer = &session->signer;
    return session;
}

void conform_session_free(struct conform_session *session)
{
    if (session != NULL) {
        session_disconnect(session);
        sim_signer_clear(&session->signer);
        rp_arena_clear(&session->arena);
        rp_frame_reader_clear(&session->reader);
        rp_buffer_clear(&session->frame);
        free(session);
    }
}

/* ---- Requests ---------------------------------------------------------------------------------- */

static void encode_request_frame(struct conform_session *session, const struct rp_message *message)
{
    rp_buffer_reset(&session->frame);
    if (session->error == 0) {
        session->error = rp_message_encode(session->traits, message, &session->frame);
    }
}

/* Returns a request of the suite, and prepares the builder to sign it with a timestamp that is `age_s` old. */
static struct rp_message begin_request(struct conform_session *session, enum rp_message_type type,
                                       int64_t age_s)
{
    const struct conform_port *port = session->spec->port;
    const int64_t now_unix_s = port->wall_unix_s(port->state);
    session->builder.addressee = rp_view_text(session->peer_id);
    session->builder.timestamp_unix_s = now_unix_s - age_s;
    return sim_request_harmless(type, rp_view_text(CONFORM_NODE_ID), session->spec->cluster,
                                now_unix_s);
}

static void finish_request(struct conform_session *session, enum sim_request_flaw flaw,
                           struct rp_message *request)
{
    sim_request_authenticate(&session->builder, flaw, request);
    encode_request_frame(session, request);
}

void session_build_heartbeat(struct conform_session *session, int64_t age_s, bool is_forged)
{
    struct rp_message request = begin_request(session, RP_MSG_HEARTBEAT, age_s);
    finish_request(session, is_forged ? SIM_FLAW_WRONG_MAC : SIM_FLAW_NONE, &request);
}

/* Adds the second MAC of `current` to the fetch in `frame`. The peer's release does not know the key (wire.md 8.7). */
static void insert_unknown_second_mac(struct conform_session *session, struct rp_message *request)
{
    struct sim_signer signer;
    struct sim_proof_texts texts;
    sim_signer_init(&signer, RP_RELEASE_CURRENT, session->spec->secret, session->spec->cluster);
    sim_signer_sign(&signer, session->builder.addressee, request, &texts);
    sim_signer_clear(&signer);
    char *member = sim_format("\"bound_hmac\":\"%.*s\",", RP_SHA256_HEX, texts.bound_hmac);
    session_insert_json(session, member);
    free(member);
}

void session_build_fetch(struct conform_session *session, struct session_fetch_options fetch)
{
    struct rp_message message = begin_request(session, RP_MSG_FETCH_FILE, fetch.age_s);
    struct rp_fetch_file *request = &message.as.fetch_file;
    request->path = rp_view_text(fetch.path != NULL ? fetch.path : ABSENT_PATH);
    request->byte_offset = fetch.byte_offset;
    if (fetch.addressee != NULL) {
        session->builder.addressee = rp_view_text(fetch.addressee);
    }
    sim_request_authenticate(&session->builder,
                             fetch.is_unbound ? SIM_FLAW_NO_SECOND_MAC : SIM_FLAW_NONE, &message);
    if (fetch.is_forged) {
        /* The second MAC stays valid, so that the first is the only reason to refuse the fetch. */
        request->hmac = request->nonce;
    }
    encode_request_frame(session, &message);
    if (fetch.addressee != NULL && request->bound_hmac.length_bytes == 0) {
        insert_unknown_second_mac(session, &message);
    }
}

void session_build_leave_notice(struct conform_session *session)
{
    struct rp_message request = begin_request(session, RP_MSG_LEAVE_NOTIFY, 0);
    finish_request(session, SIM_FLAW_NONE, &request);
}

void session_build_forged_join(struct conform_session *session, struct rp_view cluster)
{
    struct rp_message request = begin_request(session, RP_MSG_JOIN_REQUEST, 0);
    request.as.join_request.cluster_name = cluster;
    finish_request(session, SIM_FLAW_WRONG_MAC, &request);
}

void session_build_forged_command(struct conform_session *session)
{
    struct rp_message request = begin_request(session, RP_MSG_FORWARD_APPLY, 0);
    request.as.forward_apply.node_id = rp_view_text(session->peer_id);
    finish_request(session, SIM_FLAW_WRONG_MAC, &request);
}

void session_build_raw_request(struct conform_session *session, struct rp_view bytes)
{
    rp_buffer_reset(&session->frame);
    sim_must_succeed(rp_buffer_append(&session->frame, bytes));
}

void conform_frame_insert(struct rp_buffer *frame, size_t offset, const char *text)
{
    RP_ASSERT(offset >= FRAME_HEAD_BYTES && offset <= frame->length_bytes);
    const struct rp_view inserted = rp_view_text(text);
    const size_t moved_bytes = frame->length_bytes - offset;
    sim_must_succeed(rp_buffer_append(frame, inserted));
    memmove(frame->bytes + offset + inserted.length_bytes, frame->bytes + offset, moved_bytes);
    rp_view_copy(frame->bytes + offset, inserted);
    for (int i = 0; i < 4; i++) {
        frame->bytes[i] = (uint8_t)((frame->length_bytes - 4) >> (24 - 8 * i));
    }
}

void session_insert_json(struct conform_session *session, const char *members)
{
    if (session->error == 0) {
        conform_frame_insert(&session->frame, CONFORM_FIRST_MEMBER, members);
    }
}

/* ---- Asking ------------------------------------------------------------------------------------ */

void session_disconnect(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    port->hang_up(port->state, session->connection);
    session->connection = -1;
}

bool session_dial(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    session_disconnect(session);
    rp_arena_reset(&session->arena);
    rp_frame_reader_clear(&session->reader);
    rp_frame_reader_init(&session->reader, sim_libc_alloc());
    session->heard = HEARD_NO_PEER;
    session->rest = rp_view_make(NULL, 0);
    session->connection = session->error == 0 ? port->dial(port->state) : -1;
    return session->connection >= 0;
}

static enum session_response decode_answer_frame(struct conform_session *session,
                                                 const struct rp_frame *frame)
{
    session->answer_bytes = FRAME_HEAD_BYTES + frame->payload.length_bytes;
    return rp_message_decode(session->traits, frame->type, frame->payload, &session->arena,
                             &session->answer) == 0
               ? HEARD_MESSAGE
               : HEARD_MALFORMED;
}

enum conform_received session_receive(struct conform_session *session, rp_time_ns until_ns)
{
    const struct conform_port *port = session->spec->port;
    rp_time_ns now_ns = port->now_ns(port->state);
    size_t length = 0;
    enum conform_received received = CONFORM_SILENT;
    if (now_ns < until_ns) {
        received = port->receive(port->state, session->connection, until_ns - now_ns,
                                 session->piece, sizeof session->piece, &length);
    }
    session->rest = rp_view_make(session->piece, length);
    return received;
}

void session_read_answer(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    rp_time_ns until_ns = port->now_ns(port->state) + SESSION_PATIENCE_NS;
    enum rp_frame_progress progress = RP_FRAME_NEED_MORE;
    struct rp_frame frame;
    bool is_out_of_memory = false, is_begun = false;
    while (progress == RP_FRAME_NEED_MORE) {
        enum conform_received received =
            session->rest.length_bytes > 0 ? CONFORM_RECEIVED : session_receive(session, until_ns);
        if (received != CONFORM_RECEIVED) {
            session->heard = is_begun                     ? HEARD_MALFORMED
                             : received == CONFORM_SILENT ? HEARD_SILENCE
                                                          : HEARD_CLOSE;
            return;
        }
        is_begun = true;
        progress =
            rp_frame_reader_take(&session->reader, &session->rest, &frame, &is_out_of_memory);
    }
    session->error = is_out_of_memory ? RP_ERR_NOMEM : session->error;
    session->heard =
        progress == RP_FRAME_READY ? decode_answer_frame(session, &frame) : HEARD_MALFORMED;
}

void session_send_and_read_answer(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    if (session_dial(session)) {
        /* Ignore a failed send: a peer that closes early may already have answered. */
        (void)port->send(port->state, session->connection, rp_buffer_view(&session->frame));
        session_read_answer(session);
    }
}

/* ---- Answers ----------------------------------------------------------------------------------- */

/* wire.md 7: if the ack has no error code, the code is derived from its error text, for two known texts. */
struct rp_view session_refusal_code(const struct rp_fetch_file_ack *ack)
{
    if (ack->code.length_bytes > 0) {
        return ack->code;
    }
    return rp_view_is(ack->error, "file not in manifest")              ? rp_view_text("manifest")
           : rp_view_is(ack->error, "file not found on local backend") ? rp_view_text("not_found")
                                                                       : rp_view_make(NULL, 0);
}

void conform_copy_printable(struct rp_view text, char *copy_out, size_t copy_bytes)
{
    size_t length = text.length_bytes < copy_bytes ? text.length_bytes : copy_bytes - 1;
    for (size_t i = 0; i < length; i++) {
        copy_out[i] = (char)(text.bytes[i] >= ' ' && text.bytes[i] < 127 ? text.bytes[i] : '?');
    }
    copy_out[length] = '\0';
}

static void describe_message(const struct rp_message *message, char text_out[CONFORM_NOTE_BYTES])
{
    struct rp_view code = {NULL, 0}, error = {NULL, 0};
    char code_text[80], error_text[80];
    if (message->type == RP_MSG_FETCH_FILE_ACK) {
        code = message->as.fetch_file_ack.code;
        error = message->as.fetch_file_ack.error;
    } else if (message->type == RP_MSG_FORWARD_APPLY_ACK) {
        code = message->as.forward_apply_ack.code;
        error = message->as.forward_apply_ack.error;
    } else if (message->type == RP_MSG_JOIN_RESPONSE) {
        error = message->as.join_response.error;
    }
    conform_copy_printable(code, code_text, sizeof code_text);
    conform_copy_printable(error, error_text, sizeof error_text);
    (void)snprintf(text_out, CONFORM_NOTE_BYTES, "the peer answered with %s%s%s%s%s",
                   rp_message_type_name((uint8_t)message->type), code_text[0] == '\0' ? "" : " ",
                   code_text, error_text[0] == '\0' ? "" : ": ", error_text);
}

void session_describe_answer(const struct conform_session *session,
                             char text_out[CONFORM_NOTE_BYTES])
{
    static const char *const TEXTS[] = {
        [HEARD_CLOSE] = "the peer closed the connection without a word",
        [HEARD_SILENCE] = "the peer neither answered nor closed the connection within 5 s",
        [HEARD_MALFORMED] = "no whole message came from the peer",
        [HEARD_NO_PEER] = "the peer takes no connection",
    };
    if (session->heard == HEARD_MESSAGE) {
        describe_message(&session->answer, text_out);
    } else {
        (void)snprintf(text_out, CONFORM_NOTE_BYTES, "%s", TEXTS[session->heard]);
    }
}
