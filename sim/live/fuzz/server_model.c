/* Predicts a peer's answers with the frame reader, the decoder and the fetch server of our own node. The model's
 * manifest and store hold one file. Requests other than fetches are never authentic, so their answers are constant. */
#include "protocol/replication/fetch_server.h"
#include "sim/live/fuzz/server_internal.h"

/* A refusal may quote the request with escapes, and is not sent if it exceeds a frame (wire.md 1.1). */
#define QUOTABLE_BYTES_MAX (RP_FRAME_LENGTH_MAX / 8)

void fuzz_model_init(struct fuzz_model *model, const struct fuzz_peer *peer, int64_t now_unix_s)
{
    *model = (struct fuzz_model){.peer = peer, .now_unix_s = now_unix_s};
    sim_must_succeed(rp_nonce_cache_new(peer->session->traits, sim_libc_alloc(), RP_NONCE_COUNT_MAX,
                                        &model->nonces));
    rp_arena_init(&model->arena, sim_libc_alloc());
}

void fuzz_model_clear(struct fuzz_model *model)
{
    rp_nonce_cache_free(model->nonces);
    rp_arena_clear(&model->arena);
}

/* ---- Fetches ----------------------------------------------------------------------------------- */

/* The peer is the only member whose name is known, and its record says whether it signs second MACs. */
static bool is_bound_sender(void *context, struct rp_view node_id)
{
    const struct fuzz_model *model = context;
    return rp_view_is(node_id, model->peer->session->peer_id);
}

static bool remember_nonce(void *context, struct rp_view node_id, struct rp_view nonce,
                           int64_t timestamp_unix_s)
{
    struct fuzz_model *model = context;
    model->nonce_lifetime_s += timestamp_unix_s + RP_MAC_TOLERANCE_S - model->now_unix_s;
    return rp_nonce_cache_track(model->nonces, RP_AUTH_FETCH, node_id, nonce, timestamp_unix_s, 0,
                                model->now_unix_s) == RP_NONCE_FRESH;
}

static const struct rp_file_entry *find_entry(void *context, struct rp_view path)
{
    const struct rp_file_entry *file = &((const struct fuzz_model *)context)->peer->file;
    return path.length_bytes > 0 && rp_view_equal(path, file->path) ? file : NULL;
}

/* Runs the fetch server until it sends its ack, and decodes that. */
static void serve_fetch(struct fuzz_model *model, const struct rp_fetch_file *request,
                        struct rp_message *ack_out)
{
    const struct fuzz_peer *peer = model->peer;
    const struct rp_traits *traits = peer->session->traits;
    struct rp_auth *auth = NULL;
    struct rp_fetch_server *server = NULL;
    sim_must_succeed(rp_auth_new(traits, peer->spec->secret, sim_libc_alloc(), &auth));
    sim_must_succeed(rp_fetch_server_new(traits, sim_libc_alloc(), &server));
    const struct rp_serve_facts facts = {
        .auth = auth,
        .self_id = rp_view_text(peer->session->peer_id),
        .cluster = peer->spec->cluster,
        .wall_unix_s = model->now_unix_s,
        .has_consensus = true,
        .has_fsm = true,
        .has_backend = true,
        .context = model,
        .is_bound_sender = is_bound_sender,
        .remember_nonce = remember_nonce,
        .find_entry = find_entry,
    };
    struct rp_serve_event event = {.kind = RP_SERVE_EV_START,
                                   .message = request,
                                   .facts = &facts,
                                   .is_present = true,
                                   .size_bytes = (uint64_t)peer->file.size_bytes};
    struct rp_serve_action action;
    rp_fetch_server_step(server, &event);
    while (rp_fetch_server_next(server, &action) && action.kind != RP_SERVE_DO_SEND) {
        if (action.kind == RP_SERVE_DO_STAT || action.kind == RP_SERVE_DO_OPEN) {
            event.kind = action.kind == RP_SERVE_DO_STAT ? RP_SERVE_EV_STATED : RP_SERVE_EV_OPENED;
            rp_fetch_server_step(server, &event);
        }
    }
    RP_ASSERT(action.kind == RP_SERVE_DO_SEND);
    struct rp_view json;
    sim_must_succeed(rp_arena_copy(&model->arena, rp_chunk_view(action.chunk), &json));
    json = rp_view_make(json.bytes + FRAME_HEAD_BYTES, json.length_bytes - FRAME_HEAD_BYTES);
    sim_must_succeed(
        rp_message_decode(traits, RP_MSG_FETCH_FILE_ACK, json, &model->arena, ack_out));
    rp_fetch_server_free(server);
    rp_auth_free(auth);
}

static bool has_uppercase_hex(struct rp_view mac)
{
    for (size_t index = 0; index < mac.length_bytes; index++) {
        if (mac.bytes[index] >= 'A' && mac.bytes[index] <= 'F') {
            return true;
        }
    }
    return false;
}

static void predict_fetch(struct fuzz_model *model, const struct rp_fetch_file *request,
                          struct fuzz_prediction *prediction)
{
    const struct sim_builder *content = &model->peer->content;
    /* wire.md 8.1 does not say whether a MAC in uppercase is refused. */
    if (request->path.length_bytes > QUOTABLE_BYTES_MAX || has_uppercase_hex(request->hmac) ||
        has_uppercase_hex(request->bound_hmac)) {
        prediction->reaction = FUZZ_UNSPECIFIED;
        return;
    }
    serve_fetch(model, request, &prediction->answer);
    const size_t body_bytes = (size_t)prediction->answer.as.fetch_file_ack.size_bytes;
    if (body_bytes > 0) {
        prediction->body =
            rp_view_make(content->bytes + content->length_bytes - body_bytes, body_bytes);
    }
}

/* ---- Frames ------------------------------------------------------------------------------------ */

static void predict_answer(struct fuzz_model *model, const struct rp_message *request,
                           struct fuzz_prediction *prediction)
{
    const bool has_open_heartbeats =
        model->peer->session->traits->heartbeat_auth == RP_HEARTBEAT_OPEN;
    prediction->reaction = FUZZ_ANSWERS;
    if (request->type == RP_MSG_FETCH_FILE) {
        predict_fetch(model, &request->as.fetch_file, prediction);
    } else if (request->type == RP_MSG_FORWARD_APPLY) {
        prediction->answer.type = RP_MSG_FORWARD_APPLY_ACK;
        prediction->answer.as.forward_apply_ack = (struct rp_forward_apply_ack){
            .status = rp_view_text("error"), .code = rp_view_text("auth")};
        prediction->nonce = request->as.forward_apply.nonce;
    } else if (request->type == RP_MSG_JOIN_REQUEST) {
        prediction->answer.type = RP_MSG_JOIN_RESPONSE;
        prediction->answer.as.join_response = (struct rp_join_response){.is_success = false};
        prediction->nonce = request->as.join_request.auth_nonce;
        if (request->as.join_request.cluster_name.length_bytes > QUOTABLE_BYTES_MAX) {
            prediction->reaction = FUZZ_UNSPECIFIED;
        }
    } else if (request->type == RP_MSG_HEARTBEAT && has_open_heartbeats) {
        prediction->answer.type = RP_MSG_HEARTBEAT_ACK;
    } else {
        prediction->reaction = FUZZ_CLOSES;
    }
}

struct fuzz_prediction fuzz_model_predict(struct fuzz_model *model, struct rp_view *input,
                                          bool is_first)
{
    struct fuzz_prediction prediction = {.reaction = FUZZ_CLOSES};
    struct rp_frame_reader reader;
    struct rp_frame frame;
    struct rp_message request;
    bool is_out_of_memory = false;
    rp_frame_reader_init(&reader, sim_libc_alloc());
    /* The reader lends a whole frame in place, so the request can outlive it. */
    const enum rp_frame_progress progress =
        rp_frame_reader_take(&reader, input, &frame, &is_out_of_memory);
    rp_frame_reader_clear(&reader);
    sim_must_succeed(is_out_of_memory ? RP_ERR_NOMEM : 0);
    if (progress == RP_FRAME_NEED_MORE) {
        prediction.reaction = FUZZ_WAITS;
    } else if (progress == RP_FRAME_READY && (is_first || frame.type == RP_MSG_FORWARD_APPLY) &&
               rp_message_decode(model->peer->session->traits, frame.type, frame.payload,
                                 &model->arena, &request) == 0) {
        predict_answer(model, &request, &prediction);
    }
    return prediction;
}
