#include "protocol/manifest/command.h"
#include "sim/base/memory.h"
#include "sim/live/conform/listen_internal.h"

#define ANSWER_PATIENCE_NS (20 * RP_NS_PER_S)

/* ---- A message and its answer -------------------------------------------------------------------- */

struct ask {
    listen_answered *answered; /* NULL after it was called, or if no answer is awaited */
    struct rp_buffer frame;
    char nonce[RP_NONCE_HEX]; /* the request's nonce, which a signed answer repeats */
};

static void answer(struct listen_link *link, const struct rp_message *message)
{
    struct ask *ask = link->state;
    listen_answered *answered = ask->answered;
    ask->answered = NULL;
    if (answered != NULL) {
        answered(link->listener, message);
    }
}

static void on_connected(struct listen_link *link)
{
    struct ask *ask = link->state;
    (void)listen_link_send(link, rp_buffer_view(&ask->frame));
}

static void on_received(struct listen_link *link, struct rp_chunk chunk)
{
    struct conform_listener *listener = link->listener;
    struct ask *ask = link->state;
    struct rp_message message;
    if (!listen_link_read(link, chunk, &message)) {
        return;
    }
    bool is_right = rp_message_proof(&message) == NULL ||
                    rp_auth_is_answer_right(listener->auth, rp_view_make(ask->nonce, RP_NONCE_HEX),
                                            listen_wall_s(listener), &message);
    answer(link, is_right ? &message : NULL);
    listen_link_close(link);
}

/* Handles a connection that the node closed, or a timeout. */
static void on_given_up(struct listen_link *link)
{
    answer(link, NULL);
    listen_link_close(link);
}

static void destroy(struct listen_link *link)
{
    struct ask *ask = link->state;
    rp_buffer_clear(&ask->frame);
    rp_release(link->listener->spec.alloc, ask);
}

static const struct listen_link_type ASK = {on_connected, on_received, on_given_up, on_given_up,
                                            destroy};

/* Sends a message that is already signed with `nonce`. */
static void send_message(struct conform_listener *listener, const struct rp_message *message,
                         const char nonce[RP_NONCE_HEX], listen_answered *answered)
{
    struct ask *ask = sim_allocate(listener->spec.alloc, sizeof *ask);
    ask->answered = answered;
    memcpy(ask->nonce, nonce, RP_NONCE_HEX);
    rp_buffer_init(&ask->frame, listener->spec.alloc, RP_FRAME_LENGTH_MAX + 4);
    sim_must_succeed(rp_message_encode(listener->traits, message, &ask->frame));
    listen_link_arm(listen_link_dial(listener, &ASK, ask), ANSWER_PATIENCE_NS);
}

/* ---- Signed messages ----------------------------------------------------------------------------- */

/* The authentication fields of joins and heartbeats. */
struct proof {
    char nonce[RP_NONCE_HEX], mac[RP_SHA256_HEX];
    int64_t timestamp;
};

static void sign(struct conform_listener *listener, enum rp_auth_kind kind,
                 struct rp_message *message, struct proof *proof)
{
    listen_nonce(listener, proof->nonce);
    const struct rp_auth_tuple tuple = {
        .kind = kind,
        .nonce = rp_view_make(proof->nonce, RP_NONCE_HEX),
        .node_id = rp_view_text(CONFORM_NODE_ID),
        .cluster = listener->spec.cluster,
        .timestamp = proof->timestamp,
        .message = message,
    };
    int error = rp_auth_sign(listener->auth, &tuple, proof->mac);
    if (error != 0) {
        listen_end(listener, error);
    }
}

void listen_join(struct conform_listener *listener, listen_answered *answered)
{
    struct rp_message message = {.type = RP_MSG_JOIN_REQUEST};
    struct rp_join_request *request = &message.as.join_request;
    struct proof proof = {.timestamp = listen_wall_s(listener)};
    request->node_id = request->node_name = rp_view_text(CONFORM_NODE_ID);
    request->role = rp_view_text("compactor"); /* this role may register files */
    request->cluster_name = listener->spec.cluster;
    request->raft_addr = request->api_addr = request->coord_addr = listener->spec.own_address;
    request->version = rp_view_text("replisim");
    request->core_count = 1;
    sign(listener, RP_AUTH_JOIN, &message, &proof);
    request->auth_nonce = rp_view_make(proof.nonce, RP_NONCE_HEX);
    request->auth_timestamp = proof.timestamp;
    request->auth_hmac = rp_view_make(proof.mac, RP_SHA256_HEX);
    send_message(listener, &message, proof.nonce, answered);
}

void listen_heartbeat(struct conform_listener *listener)
{
    struct rp_message message = {.type = RP_MSG_HEARTBEAT};
    struct rp_heartbeat *heartbeat = &message.as.heartbeat;
    struct proof proof = {.timestamp = listen_wall_s(listener)};
    heartbeat->node_id = rp_view_text(CONFORM_NODE_ID);
    heartbeat->state = rp_view_text("healthy");
    heartbeat->timestamp.unix_s = proof.timestamp;
    if (listener->traits->heartbeat_auth == RP_HEARTBEAT_SIGNED) {
        sign(listener, RP_AUTH_HEARTBEAT, &message, &proof);
        heartbeat->auth_nonce = rp_view_make(proof.nonce, RP_NONCE_HEX);
        heartbeat->auth_timestamp = proof.timestamp;
        heartbeat->auth_hmac = rp_view_make(proof.mac, RP_SHA256_HEX);
    }
    send_message(listener, &message, proof.nonce, NULL);
}

/* ---- Commands ------------------------------------------------------------------------------------ */

static void forward(struct conform_listener *listener, struct rp_view command,
                    listen_answered *answered)
{
    struct rp_message message = {.type = RP_MSG_FORWARD_APPLY};
    struct rp_forward_apply *request = &message.as.forward_apply;
    char nonce[RP_NONCE_HEX], mac[RP_SHA256_HEX];
    listen_nonce(listener, nonce);
    request->command_json = (struct rp_bytes){command, true};
    request->node_id = rp_view_text(CONFORM_NODE_ID);
    request->nonce = rp_view_make(nonce, RP_NONCE_HEX);
    request->timestamp = listen_wall_s(listener);
    const struct rp_auth_tuple tuple = {
        .kind = RP_AUTH_FORWARD,
        .nonce = request->nonce,
        .node_id = request->node_id,
        .cluster = listener->spec.cluster,
        .timestamp = request->timestamp,
        .command = command,
    };
    int error = rp_auth_sign(listener->auth, &tuple, mac);
    if (error != 0) {
        listen_end(listener, error);
        return;
    }
    request->hmac = rp_view_make(mac, RP_SHA256_HEX);
    send_message(listener, &message, nonce, answered);
}

void listen_command(struct conform_listener *listener, bool is_deletion, listen_answered *answered)
{
    struct rp_file_record files[CONFORM_LISTEN_MAX];
    struct rp_batch_operation operations[CONFORM_LISTEN_MAX];
    struct rp_wall_time now = {.unix_s = listen_wall_s(listener)};
    struct rp_buffer command;
    size_t count = 0;
    for (size_t i = 0; i < conform_listen_count(); i++) {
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
    rp_buffer_init(&command, listener->spec.alloc, RP_FRAME_LENGTH_MAX);
    sim_must_succeed(rp_command_encode_batch(&command, operations, count));
    forward(listener, rp_buffer_view(&command), answered);
    rp_buffer_clear(&command);
}
