#include "protocol/manifest/command.h"
#include "sim/live/conform/listen_internal.h"

#define ANSWER_PATIENCE_NS (20 * RP_NS_PER_S)

/* ---- A message and its answer -------------------------------------------------------------------- */

struct pending_request {
    listen_answered *answered; /* NULL after the callback was called, or if no answer is awaited */
    char nonce[RP_NONCE_HEX];  /* the request's nonce, which a signed answer repeats */
};

static void invoke_answer_callback(struct listen_link *link, const struct rp_message *message)
{
    struct pending_request *ask = link->state;
    listen_answered *answered = ask->answered;
    ask->answered = NULL;
    if (answered != NULL) {
        answered(link->listener, message);
    }
}

static void on_connected(struct listen_link *link)
{
    listen_link_send(link, rp_buffer_view(&link->output));
}

static void on_received(struct listen_link *link, struct rp_chunk chunk)
{
    struct conform_listener *listener = link->listener;
    struct pending_request *ask = link->state;
    struct rp_message message;
    if (!listen_link_read_message(link, chunk, &message)) {
        return;
    }
    bool is_right = rp_message_proof(&message) == NULL ||
                    rp_auth_is_answer_right(listener->auth, rp_view_make(ask->nonce, RP_NONCE_HEX),
                                            listen_unix_time_s(listener), &message);
    invoke_answer_callback(link, is_right ? &message : NULL);
    listen_link_close(link);
}

/* Handles a connection that the node closed, or a timeout. */
static void on_closed_or_timed_out(struct listen_link *link)
{
    invoke_answer_callback(link, NULL);
    listen_link_close(link);
}

static const struct listen_link_type ASK = {on_connected, on_received, on_closed_or_timed_out,
                                            on_closed_or_timed_out, NULL};

/* The authentication fields of a request. */
struct request_signature {
    char nonce[RP_NONCE_HEX], mac[RP_SHA256_HEX];
    int64_t timestamp;
};

static void send_message(struct conform_listener *listener, const struct rp_message *message,
                         const struct request_signature *proof, listen_answered *answered)
{
    struct pending_request *ask = sim_calloc(1, sizeof *ask);
    ask->answered = answered;
    memcpy(ask->nonce, proof->nonce, RP_NONCE_HEX);
    struct listen_link *link = listen_link_dial(listener, &ASK, ask);
    sim_must_succeed(rp_message_encode(listener->traits, message, &link->output));
    listen_link_arm_timer(link, ANSWER_PATIENCE_NS);
}

/* ---- Signed messages ----------------------------------------------------------------------------- */

/* Signs a request. The caller sets the request's kind and content in `tuple`, and this function adds the remaining
 * signed fields. On an error, ends the run and returns false. */
static bool sign_request(struct conform_listener *listener, struct rp_auth_tuple tuple,
                         struct request_signature *proof)
{
    tuple.nonce = conform_generate_nonce(&listener->spec.random, proof->nonce);
    tuple.node_id = rp_view_text(CONFORM_NODE_ID);
    tuple.cluster = listener->spec.cluster;
    tuple.timestamp = proof->timestamp;
    int error = rp_auth_sign(listener->auth, &tuple, proof->mac);
    if (error != 0) {
        listen_end_run(listener, error);
    }
    return error == 0;
}

void listen_send_join(struct conform_listener *listener, listen_answered *answered)
{
    struct rp_message message = {.type = RP_MSG_JOIN_REQUEST};
    struct rp_join_request *request = &message.as.join_request;
    struct request_signature proof = {.timestamp = listen_unix_time_s(listener)};
    request->node_id = request->node_name = rp_view_text(CONFORM_NODE_ID);
    request->role = rp_view_text("compactor"); /* this role may register files */
    request->cluster_name = listener->spec.cluster;
    request->raft_addr = request->api_addr = request->coord_addr = listener->spec.own_address;
    request->version = rp_view_text("replisim");
    request->core_count = 1;
    sign_request(listener, (struct rp_auth_tuple){RP_AUTH_JOIN, .message = &message}, &proof);
    request->auth_nonce = rp_view_make(proof.nonce, RP_NONCE_HEX);
    request->auth_timestamp = proof.timestamp;
    request->auth_hmac = rp_view_make(proof.mac, RP_SHA256_HEX);
    send_message(listener, &message, &proof, answered);
}

void listen_send_heartbeat(struct conform_listener *listener)
{
    struct rp_message message = {.type = RP_MSG_HEARTBEAT};
    struct rp_heartbeat *heartbeat = &message.as.heartbeat;
    struct request_signature proof = {.timestamp = listen_unix_time_s(listener)};
    heartbeat->node_id = rp_view_text(CONFORM_NODE_ID);
    heartbeat->state = rp_view_text("healthy");
    heartbeat->timestamp.unix_s = proof.timestamp;
    if (listener->traits->heartbeat_auth == RP_HEARTBEAT_SIGNED) {
        sign_request(listener, (struct rp_auth_tuple){RP_AUTH_HEARTBEAT, .message = &message},
                     &proof);
        heartbeat->auth_nonce = rp_view_make(proof.nonce, RP_NONCE_HEX);
        heartbeat->auth_timestamp = proof.timestamp;
        heartbeat->auth_hmac = rp_view_make(proof.mac, RP_SHA256_HEX);
    }
    send_message(listener, &message, &proof, NULL);
}

/* ---- Commands ------------------------------------------------------------------------------------ */

static void send_forwarded_command(struct conform_listener *listener, struct rp_view command,
                                   listen_answered *answered)
{
    struct rp_message message = {.type = RP_MSG_FORWARD_APPLY};
    struct rp_forward_apply *request = &message.as.forward_apply;
    struct request_signature proof = {.timestamp = listen_unix_time_s(listener)};
    request->command_json = (struct rp_bytes){command, true};
    request->node_id = rp_view_text(CONFORM_NODE_ID);
    request->nonce = rp_view_make(proof.nonce, RP_NONCE_HEX);
    request->timestamp = proof.timestamp;
    request->hmac = rp_view_make(proof.mac, RP_SHA256_HEX);
    if (sign_request(listener, (struct rp_auth_tuple){RP_AUTH_FORWARD, .command = command},
                     &proof)) {
        send_message(listener, &message, &proof, answered);
    }
}

void listen_send_file_command(struct conform_listener *listener, bool is_deletion,
                              listen_answered *answered)
{
    struct rp_file_record files[CONFORM_LISTEN_MAX];
    struct rp_batch_operation operations[CONFORM_LISTEN_MAX];
    struct rp_wall_time now = {.unix_s = listen_unix_time_s(listener)};
    struct rp_buffer command;
    size_t count = 0;
    for (size_t i = 0; i < conform_listen_item_count(); i++) {
        const struct listen_probe *probe = &listener->probes[i];
        if (!probe->is_offered || probe->is_judged != is_deletion) {
            continue;
        }
        files[count] = (struct rp_file_record){
            .path = rp_view_text(probe->path),
            .sha256 = rp_view_make(probe->sha256, RP_SHA256_HEX),
            .size_bytes = LISTEN_FILE_SIZE,
            .database = rp_view_text("replisim_conform"),
            .measurement = rp_view_text("puller"),
            .partition_time = now,
            .origin_node_id = rp_view_text(CONFORM_NODE_ID),
            .tier = rp_view_text("hot"),
            .created_at = now,
        };
        operations[count] =
            is_deletion
                ? (struct rp_batch_operation){.type = RP_CMD_DELETE_FILE,
                                              .delete_path = files[count].path,
                                              .delete_reason = rp_view_text("conform")}
                : (struct rp_batch_operation){.type = RP_CMD_REGISTER_FILE, .file = &files[count]};
        count += 1;
    }
    rp_buffer_init(&command, sim_libc_alloc(), RP_FRAME_LENGTH_MAX);
    sim_must_succeed(rp_command_encode_batch(&command, operations, count));
    send_forwarded_command(listener, rp_buffer_view(&command), answered);
    rp_buffer_clear(&command);
}
