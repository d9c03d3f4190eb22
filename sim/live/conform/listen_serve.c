/* Answers the heartbeats and fetches of the node under test. */
#include "sim/live/conform/listen_internal.h"

/* The node may disconnect this much later than the model. */
#define SLACK_NS (5 * RP_NS_PER_S)
/* The node's timeouts are configurable, but none should end an answer this soon. */
#define PROMPT_NS (2 * RP_NS_PER_S)

/* An answer in progress. */
struct serving {
    const struct listen_answer *answer;
    struct rp_block *bytes; /* owned */
    size_t offset;          /* of the fetch */
    size_t sent_bytes;
    int64_t write_count;
    struct listen_fetch model;
    rp_time_ns until_ns; /* when the node must have disconnected */
};

/* ---- The model ----------------------------------------------------------------------------------- */

static void step_model(struct listen_link *link, struct rp_fetch_event event)
{
    struct listen_probe *probe = link->probe;
    struct serving *serving = link->state;
    const struct listen_fetch *model = &serving->model;
    if (model->is_over) {
        return;
    }
    listen_fetch_step(&serving->model, event);
    if (model->end_bytes > probe->staged_bytes_max) {
        probe->staged_bytes_max = model->end_bytes;
    }
    if (model->clean_bytes < probe->clean_bytes_min) {
        probe->clean_bytes_min = model->clean_bytes;
    }
    if (!model->is_over) {
        const rp_time_ns deadline_ns = rp_fetch_client_deadline(model->client);
        serving->until_ns =
            SLACK_NS +
            (deadline_ns == RP_TIME_NEVER ? model->began_ns + LISTEN_FETCH_LIMIT_NS : deadline_ns);
        return;
    }
    serving->until_ns = listen_now(link->listener) + SLACK_NS;
    const bool is_accepted = model->class == RP_FETCH_CLASS_OK;
    probe->may_have_file |= is_accepted;
    if (serving->answer->ending != LISTEN_RESET) {
        probe->must_have_file |= is_accepted && serving->offset <= probe->clean_bytes_min;
        probe->must_restart =
            model->class == RP_FETCH_CLASS_CHECKSUM || model->class == RP_FETCH_CLASS_BAD_OFFSET;
    }
}

/* ---- Sending ------------------------------------------------------------------------------------- */

static struct rp_chunk unsent_bytes(const struct serving *serving)
{
    return rp_chunk_slice(rp_chunk_of(serving->bytes), serving->sent_bytes,
                          serving->bytes->length_bytes - serving->sent_bytes);
}

static void end_answer(struct listen_link *link, void (*end_link)(struct listen_link *link))
{
    struct listen_probe *probe = link->probe;
    end_link(link);
    probe->outcome.open_count -= 1;
    listen_probe_await_node(probe);
}

/* Sends as much of the next piece as the connection takes. */
static void send_piece(struct listen_link *link)
{
    struct serving *serving = link->state;
    const struct listen_answer *answer = serving->answer;
    const struct rp_net_port *net = &link->listener->spec.net;
    const int64_t index = serving->write_count++ + (answer->first_bytes == 0);
    const int64_t wanted_bytes = index == 0                     ? answer->first_bytes
                                 : index <= answer->piece_count ? answer->piece_bytes
                                                                : 0;
    struct rp_chunk piece = unsent_bytes(serving);
    if (wanted_bytes > 0 && (uint64_t)wanted_bytes < piece.length_bytes) {
        piece.length_bytes = (size_t)wanted_bytes;
    }
    piece.length_bytes = net->send(net->state, link->conn, piece);
    serving->sent_bytes += piece.length_bytes;
    link->probe->outcome.active_ns = listen_now(link->listener);
    step_model(link, (struct rp_fetch_event){.kind = RP_FETCH_EV_RECEIVED, .chunk = piece});
}

/* Returns true if the release would wait forever for the rest of the body, and that weakness is excused. */
static bool is_wait_excused(const struct listen_link *link)
{
    const struct serving *serving = link->state;
    return link->probe->test.excuses_weaknesses && !serving->model.is_over &&
           rp_fetch_client_deadline(serving->model.client) == RP_TIME_NEVER;
}

/* Sends the next piece of the answer. After the last one, ends the connection or waits for the node to close it. */
static void continue_answer(struct listen_link *link)
{
    struct serving *serving = link->state;
    const enum listen_ending ending = serving->answer->ending;
    const bool was_complete = unsent_bytes(serving).length_bytes == 0;
    if (!was_complete) {
        send_piece(link);
    }
    const bool is_complete = unsent_bytes(serving).length_bytes == 0;
    const rp_time_ns now_ns = listen_now(link->listener);
    const bool is_closing =
        ending == LISTEN_CLOSE || (ending == LISTEN_HOLD && !serving->model.is_over);
    const bool is_late = now_ns >= serving->until_ns;
    if ((is_complete && is_closing) ||
        ((ending == LISTEN_STALL || is_late) && is_wait_excused(link))) {
        end_answer(link, listen_link_close);
    } else if (was_complete && ending == LISTEN_RESET) {
        end_answer(link, listen_link_abort);
    } else if (is_late) {
        listen_probe_fail(link->probe, LISTEN_NO_HANG_UP);
        end_answer(link, listen_link_close);
    } else if (!is_complete || ending == LISTEN_RESET) {
        const rp_time_ns pause_ns = (rp_time_ns)serving->answer->pause_ms * RP_NS_PER_MS;
        listen_arm(link->listener, &link->timer, pause_ns > 0 ? pause_ns : RP_NS_PER_MS);
    } else {
        listen_arm(link->listener, &link->timer, serving->until_ns - now_ns);
    }
}

static void on_node_disconnected(struct listen_link *link)
{
    struct serving *serving = link->state;
    if (serving == NULL) {
        listen_link_close(link);
        return;
    }
    struct listen_fetch *model = &serving->model;
    if (!model->is_over && listen_now(link->listener) < model->began_ns + PROMPT_NS) {
        listen_fetch_step(model, (struct rp_fetch_event){.kind = RP_FETCH_EV_RECEIVED,
                                                         .chunk = unsent_bytes(serving)});
        if (model->is_over && model->class == RP_FETCH_CLASS_OK) {
            listen_probe_fail(link->probe, LISTEN_HUNG_UP);
        }
    }
    end_answer(link, listen_link_close);
}

static void begin_answer(struct listen_link *link, struct listen_probe *probe, int64_t byte_offset)
{
    struct serving *serving = sim_calloc(1, sizeof *serving);
    link->state = serving;
    link->probe = probe;
    serving->answer = listen_probe_on_fetch(probe, byte_offset);
    serving->offset = (uint64_t)byte_offset <= probe->test.size_bytes ? (size_t)byte_offset : 0;
    serving->bytes = listen_build_answer(probe, serving->answer, serving->offset);
    listen_fetch_init(&serving->model, probe, serving->offset);
    step_model(link, (struct rp_fetch_event){.kind = RP_FETCH_EV_CONNECTED});
    continue_answer(link);
}

/* ---- Requests ------------------------------------------------------------------------------------ */

/* Remembers a nonce. Returns false if it is malformed or was used before. */
static bool record_nonce(struct listener *listener, struct rp_view nonce)
{
    bool is_valid = nonce.length_bytes == RP_NONCE_HEX;
    for (size_t i = 0; is_valid && i < RP_NONCE_HEX; i++) {
        uint8_t digit = nonce.bytes[i];
        is_valid = (digit >= '0' && digit <= '9') || (digit >= 'a' && digit <= 'f');
    }
    for (size_t i = 0; is_valid && i < LISTEN_NONCE_MAX; i++) {
        is_valid = memcmp(listener->nonces[i], nonce.bytes, RP_NONCE_HEX) != 0;
    }
    if (is_valid) {
        rp_view_copy(listener->nonces[listener->status.request_count % LISTEN_NONCE_MAX], nonce);
    }
    return is_valid;
}

static void check_authentication(struct listener *listener, const struct rp_fetch_file *request)
{
    struct listen_status *status = &listener->status;
    struct rp_auth_tuple tuple = {.kind = RP_AUTH_FETCH,
                                  .nonce = request->nonce,
                                  .node_id = request->node_id,
                                  .cluster = listener->spec.node->cluster,
                                  .timestamp = request->timestamp,
                                  .path = request->path,
                                  .addressee = rp_view_text(CONFORM_NODE_ID),
                                  .byte_offset = request->byte_offset};
    int64_t now_unix_s = listen_unix_time_s(listener);
    enum rp_auth_verdict verdict =
        rp_auth_check(listener->signer.auth, &tuple, request->hmac, now_unix_s, RP_MAC_TOLERANCE_S);
    status->has_stale_time |= verdict == RP_AUTH_EXPIRED;
    status->has_wrong_mac |= verdict == RP_AUTH_MISMATCH;
    tuple.kind = RP_AUTH_BOUND_FETCH;
    if (request->bound_hmac.length_bytes == 0) {
        status->has_no_binding = true;
    } else if (rp_auth_check(listener->signer.auth, &tuple, request->bound_hmac, now_unix_s,
                             RP_MAC_TOLERANCE_S) == RP_AUTH_MISMATCH) {
        status->has_wrong_binding = true;
    }
    status->has_wrong_nonce |= !record_nonce(listener, request->nonce);
    status->request_count += 1;
}

static void reply(struct listen_link *link, const struct rp_message *message)
{
    sim_must_succeed(rp_message_encode(link->listener->traits, message, &link->output));
    listen_link_send(link, rp_buffer_view(&link->output));
    listen_link_close(link);
}

static void refuse_fetch(struct listen_link *link, const char *code, const char *error)
{
    reply(link, &(struct rp_message){.type = RP_MSG_FETCH_FILE_ACK,
                                     .as.fetch_file_ack = {.status = rp_view_text("error"),
                                                           .code = rp_view_text(code),
                                                           .error = rp_view_text(error)}});
}

/* Serves a fetch, but only to the node under test. If other members got the test file, that node could fetch it from
 * them and bypass the case. */
static void serve_fetch_request(struct listen_link *link, const struct rp_fetch_file *request)
{
    struct listener *listener = link->listener;
    struct listen_probe *probe = NULL;
    if (rp_view_equal(request->node_id, listen_peer_id(listener))) {
        check_authentication(listener, request);
        probe = listener->probes;
    }
    while (probe != NULL && !rp_view_is(request->path, probe->path)) {
        probe = probe->next;
    }
    if (probe == NULL || probe->stage == LISTEN_WITHDRAWN) {
        refuse_fetch(link, "not_found", "file not found on local backend");
    } else if (probe->clean_bytes_min != SIZE_MAX &&
               request->byte_offset == (int64_t)probe->test.size_bytes) {
        refuse_fetch(link, "bad_offset",
                     "no such offset"); /* wire.md 5.4: a report of wrong bytes */
    } else {
        begin_answer(link, probe, request->byte_offset);
    }
}

static void answer_heartbeat(struct listen_link *link)
{
    const struct rp_wall_time now = {.unix_s = listen_unix_time_s(link->listener)};
    reply(link, &(struct rp_message){.type = RP_MSG_HEARTBEAT_ACK,
                                     .as.heartbeat_ack = {.node_id = rp_view_text(CONFORM_NODE_ID),
                                                          .timestamp = now}});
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
        continue_answer(link);
    }
}

static void clear_serving(void *state)
{
    struct serving *serving = state;
    listen_fetch_clear(&serving->model);
    rp_block_release(serving->bytes);
}

const struct listen_link_type LISTEN_SERVER = {.received = on_received,
                                               .timed = on_link_timer,
                                               .ended = on_node_disconnected,
                                               .clear = clear_serving};
