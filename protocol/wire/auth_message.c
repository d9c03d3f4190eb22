/* Lists the signed fields of a fully signed message (wire.md 8.9): a label, the nonce, its content, and finally the
 * time of signing. */
#include "protocol/base/digits.h"
#include "protocol/base/panic.h"
#include "protocol/wire/auth_internal.h"

struct signed_field_sink {
    void (*take)(void *context, struct rp_view field);
    void *context;
};

static void emit_field(const struct signed_field_sink *list, struct rp_view field)
{
    list->take(list->context, field);
}

static void emit_text_field(const struct signed_field_sink *list, const char *text)
{
    emit_field(list, rp_view_text(text));
}

static void emit_int_field(const struct signed_field_sink *list, int64_t value)
{
    char text[RP_DECIMAL_MAX];
    emit_field(list, rp_decimal_signed(value, text));
}

static void emit_bool_field(const struct signed_field_sink *list, bool value)
{
    emit_text_field(list, value ? "true" : "false");
}

/* Returns nanoseconds since 1970 modulo 2^64, as Arc counts them. */
static int64_t wall_time_to_unix_ns(struct rp_wall_time time)
{
    return (int64_t)((uint64_t)time.unix_s * RP_NS_PER_S + (uint64_t)time.nsec);
}

static void emit_join_request_fields(const struct signed_field_sink *list,
                                     const struct rp_auth_tuple *tuple)
{
    const struct rp_join_request *said = &tuple->message->as.join_request;
    emit_field(list, tuple->node_id);
    emit_field(list, said->node_name);
    emit_field(list, said->role);
    emit_field(list, tuple->cluster);
    emit_field(list, said->raft_addr);
    emit_field(list, said->api_addr);
    emit_field(list, said->coord_addr);
    emit_field(list, said->version);
    emit_int_field(list, said->core_count);
}

static void emit_heartbeat_fields(const struct signed_field_sink *list,
                                  const struct rp_auth_tuple *tuple)
{
    const struct rp_heartbeat *said = &tuple->message->as.heartbeat;
    emit_field(list, tuple->node_id);
    emit_field(list, tuple->cluster);
    emit_field(list, said->state);
    emit_bool_field(list, said->is_leader);
    emit_int_field(list, wall_time_to_unix_ns(said->timestamp));
}

static void emit_leave_notice_fields(const struct signed_field_sink *list,
                                     const struct rp_auth_tuple *tuple)
{
    emit_field(list, tuple->node_id);
    emit_field(list, tuple->cluster);
    emit_field(list, tuple->message->as.leave_notify.reason);
}

static void emit_node_info_fields(const struct signed_field_sink *list,
                                  const struct rp_node_info *node)
{
    emit_field(list, node->id);
    emit_field(list, node->name);
    emit_field(list, node->role);
    emit_field(list, node->state);
    emit_field(list, node->raft_addr);
    emit_field(list, node->api_addr);
    emit_field(list, node->coord_addr);
    emit_int_field(list, node->core_count);
}

static void emit_join_response_fields(const struct signed_field_sink *list,
                                      const struct rp_auth_tuple *tuple)
{
    const struct rp_join_response *said = &tuple->message->as.join_response;
    emit_bool_field(list, said->is_success);
    emit_field(list, said->leader_id);
    emit_field(list, said->leader_addr);
    emit_field(list, said->raft_leader);
    emit_field(list, said->error);
    emit_int_field(list, (int64_t)said->node_count);
    for (size_t row = 0; row < said->node_count; row += 1) {
        emit_node_info_fields(list, &said->nodes[row]);
    }
}

static void emit_leader_info_fields(const struct signed_field_sink *list,
                                    const struct rp_auth_tuple *tuple)
{
    const struct rp_leader_info *said = &tuple->message->as.leader_info;
    emit_field(list, said->leader_id);
    emit_field(list, said->leader_coord_addr);
    emit_field(list, said->leader_raft_addr);
}

static void emit_forward_ack_fields(const struct signed_field_sink *list,
                                    const struct rp_auth_tuple *tuple)
{
    const struct rp_forward_apply_ack *said = &tuple->message->as.forward_apply_ack;
    emit_field(list, said->status);
    emit_field(list, said->code);
    emit_field(list, said->error);
}

static const struct {
    enum rp_message_type type;
    const char *label;
    void (*put)(const struct signed_field_sink *list, const struct rp_auth_tuple *tuple);
} KINDS[] = {
    {RP_MSG_JOIN_REQUEST, "join", emit_join_request_fields},
    {RP_MSG_HEARTBEAT, "heartbeat", emit_heartbeat_fields},
    {RP_MSG_LEAVE_NOTIFY, "leave", emit_leave_notice_fields},
    {RP_MSG_JOIN_RESPONSE, "join-resp", emit_join_response_fields},
    {RP_MSG_LEADER_INFO, "leader-info", emit_leader_info_fields},
    {RP_MSG_FORWARD_APPLY_ACK, "forward-ack", emit_forward_ack_fields},
};

void rp_auth_list_message(const struct rp_auth_tuple *tuple,
                          void (*take)(void *context, struct rp_view field), void *context)
{
    const struct signed_field_sink list = {take, context};
    size_t row = 0;
    RP_ASSERT(tuple->message != NULL);
    while (KINDS[row].type != tuple->message->type) {
        row += 1;
        RP_ASSERT(row < sizeof KINDS / sizeof KINDS[0]);
    }
    emit_text_field(&list, KINDS[row].label);
    emit_field(&list, tuple->nonce);
    KINDS[row].put(&list, tuple);
    emit_int_field(&list, tuple->timestamp);
}
