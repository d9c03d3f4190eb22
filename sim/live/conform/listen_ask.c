#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/manifest/command.h"
#include "sim/live/conform/listen_internal.h"

#define ANSWER_PATIENCE_NS (20 * RP_NS_PER_S)

/* ---- A request and its answer -------------------------------------------------------------------- */

struct request {
    struct rp_message message;
    struct sim_request_builder builder;
    /* Interprets an authentic answer. Returns 0 or an error. */
    int (*read_answer)(struct listener *listener, const struct rp_message *answer);
    bool is_over;
    int error;
};

/* The state of a link is a pointer to the request that is waited for, or NULL. */
static struct request *awaited_request(const struct listen_link *link)
{
    return link->state == NULL ? NULL : *(struct request **)link->state;
}

static void end_request(struct listen_link *link)
{
    struct request *request = awaited_request(link);
    if (request != NULL) {
        request->is_over = true;
        link->listener->spec.stop(link->listener->spec.loop);
    }
    listen_link_close(link);
}

static void on_connected(struct listen_link *link)
{
    listen_link_send(link, rp_buffer_view(&link->output));
}

static void on_received(struct listen_link *link, struct rp_chunk chunk)
{
    struct listener *listener = link->listener;
    struct request *request = awaited_request(link);
    struct rp_message answer;
    if (!listen_link_read_message(link, chunk, &answer)) {
        return;
    }
    if (request != NULL &&
        (rp_message_proof(&answer) == NULL ||
         rp_auth_is_answer_right(listener->signer.auth,
                                 rp_view_make(request->builder.texts.nonce, RP_NONCE_HEX),
                                 listen_unix_time_s(listener), &answer))) {
        request->error = request->read_answer(listener, &answer);
    }
    end_request(link);
}

/* Signs the request, and sends it. The listener does not announce second MACs (wire.md 8.7), so it needs none. */
static struct listen_link *send_request(struct listener *listener, struct request *request)
{
    static const struct listen_link_type ASK = {on_connected, on_received, end_request, end_request,
                                                NULL};
    request->builder =
        (struct sim_request_builder){.choices = &listener->nonce_source,
                                     .signer = &listener->signer,
                                     .timestamp_unix_s = listen_unix_time_s(listener)};
    sim_request_authenticate(&request->builder, SIM_FLAW_NO_SECOND_MAC, &request->message);
    struct listen_link *link = listen_link_dial(listener, &ASK, NULL);
    sim_must_succeed(rp_message_encode(listener->traits, &request->message, &link->output));
    listen_arm(listener, &link->timer, ANSWER_PATIENCE_NS);
    return link;
}

/* Returns the result of `read_answer`, or RP_ERR_TIMEOUT if no authentic answer arrives. */
static int send_and_wait(struct listener *listener, struct request *request)
{
    const rp_time_ns began_ns = listen_now(listener);
    struct request **state = sim_calloc(1, sizeof(struct request *));
    *state = request;
    request->error = RP_ERR_TIMEOUT;
    listener->status.note[0] = '\0';
    send_request(listener, request)->state = (void *)state;
    while (!request->is_over) {
        listener->spec.run(listener->spec.loop);
    }
    if (request->error != RP_ERR_TIMEOUT) {
        listen_record_lag(listener, began_ns);
    }
    return request->error;
}

static int note_error(struct listener *listener, int error, struct rp_view text)
{
    conform_copy_printable(text, listener->status.note, sizeof listener->status.note);
    return error;
}

/* ---- Membership ---------------------------------------------------------------------------------- */

static int read_join_answer(struct listener *listener, const struct rp_message *answer)
{
    if (answer->type == RP_MSG_LEADER_INFO) {
        struct rp_view leader = answer->as.leader_info.leader_coord_addr;
        return note_error(listener, leader.length_bytes > 0 ? RP_ERR_NOT_LEADER : RP_ERR_NO_LEADER,
                          leader);
    }
    if (answer->type != RP_MSG_JOIN_RESPONSE) {
        return RP_ERR_TIMEOUT;
    }
    if (!answer->as.join_response.is_success) {
        return note_error(listener, RP_ERR_AUTH, answer->as.join_response.error);
    }
    struct rp_view id = answer->as.join_response.leader_id;
    listener->peer_id_bytes =
        id.length_bytes < sizeof listener->peer_id ? id.length_bytes : sizeof listener->peer_id;
    rp_view_copy(listener->peer_id, rp_view_make(id.bytes, listener->peer_id_bytes));
    listener->heartbeat_ns = 0;
    return 0;
}

int listen_join(struct listener *listener)
{
    struct request request = {.message.type = RP_MSG_JOIN_REQUEST, .read_answer = read_join_answer};
    struct rp_join_request *join = &request.message.as.join_request;
    join->node_id = join->node_name = rp_view_text(CONFORM_NODE_ID);
    join->role = rp_view_text("compactor"); /* this role may register files */
    join->cluster_name = listener->spec.node->cluster;
    join->raft_addr = join->api_addr = join->coord_addr = listener->spec.own_address;
    join->version = rp_view_text("replisim");
    join->core_count = 1;
    return send_and_wait(listener, &request);
}

void listen_send_heartbeat(struct listener *listener)
{
    struct request request = {.message.type = RP_MSG_HEARTBEAT};
    struct rp_heartbeat *heartbeat = &request.message.as.heartbeat;
    heartbeat->node_id = rp_view_text(CONFORM_NODE_ID);
    heartbeat->state = rp_view_text("healthy");
    heartbeat->timestamp.unix_s = listen_unix_time_s(listener);
    (void)send_request(listener, &request);
}

/* ---- Commands ------------------------------------------------------------------------------------ */

static int read_command_answer(struct listener *listener, const struct rp_message *answer)
{
    if (answer->type != RP_MSG_FORWARD_APPLY_ACK) {
        return RP_ERR_TIMEOUT;
    }
    return rp_view_is(answer->as.forward_apply_ack.status, "ok")
               ? 0
               : note_error(listener, RP_ERR_AUTH, answer->as.forward_apply_ack.error);
}

static int forward_command(struct listener *listener, struct rp_view command)
{
    struct request request = {.message.type = RP_MSG_FORWARD_APPLY,
                              .read_answer = read_command_answer};
    struct rp_forward_apply *forward = &request.message.as.forward_apply;
    forward->command_json = (struct rp_bytes){command, true};
    forward->node_id = rp_view_text(CONFORM_NODE_ID);
    return send_and_wait(listener, &request);
}

/* Returns the deletion of a withdrawn file, or the registration of an offered one. */
static struct rp_batch_operation file_operation(const struct listen_probe *probe,
                                                struct rp_arena *arena)
{
    if (probe->stage == LISTEN_WITHDRAWN) {
        return (struct rp_batch_operation){.type = RP_CMD_DELETE_FILE,
                                           .delete_path = rp_view_text(probe->path),
                                           .delete_reason = rp_view_text("conform")};
    }
    const struct rp_wall_time now = {.unix_s = listen_unix_time_s(probe->listener)};
    struct rp_file_record *file = sim_must(rp_arena_allocate(arena, sizeof *file));
    *file = (struct rp_file_record){
        .path = rp_view_text(probe->path),
        .sha256 = rp_view_make(probe->sha256, RP_SHA256_HEX),
        .size_bytes = (int64_t)probe->test.size_bytes,
        .database = rp_view_text("replisim_conform"),
        .measurement = rp_view_text("puller"),
        .partition_time = now,
        .origin_node_id = rp_view_text(CONFORM_NODE_ID),
        .tier = rp_view_text("hot"),
        .created_at = now,
    };
    return (struct rp_batch_operation){.type = RP_CMD_REGISTER_FILE, .file = file};
}

/* Leaves `command` empty if there is nothing to commit. */
static void encode_pending_operations(struct listener *listener, struct rp_buffer *command)
{
    SIM_ARRAY(struct rp_batch_operation) operations = {0};
    rp_arena_reset(&listener->arena);
    for (const struct listen_probe *probe = listener->probes; probe != NULL; probe = probe->next) {
        if (probe->stage != LISTEN_REGISTERED) {
            *SIM_APPEND(operations) = file_operation(probe, &listener->arena);
        }
    }
    if (operations.count > 0) {
        sim_must_succeed(rp_command_encode_batch(command, operations.items, operations.count));
    }
    free(operations.items);
}

int listen_commit(struct listener *listener)
{
    struct rp_buffer command;
    rp_buffer_init(&command, sim_libc_alloc(), RP_FRAME_LENGTH_MAX);
    encode_pending_operations(listener, &command);
    int error = command.length_bytes == 0 ? 0 : forward_command(listener, rp_buffer_view(&command));
    rp_buffer_clear(&command);
    for (struct listen_probe *probe = listener->probes, *next; probe != NULL; probe = next) {
        next = probe->next;
        if (probe->stage == LISTEN_WITHDRAWN && error == 0) {
            listen_probe_free(probe);
        } else if (probe->stage == LISTEN_OFFERED) {
            probe->stage = LISTEN_REGISTERED; /* A command that failed may still take effect. */
            listen_probe_await_node(probe);
        }
    }
    return error;
}
