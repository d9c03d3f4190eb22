/* Lists the signed fields of a fully signed message (wire.md 8.9): a label, the nonce, its content, and finally the
 * time of signing. */
#include "protocol/base/digits.h"
#include "protocol/base/panic.h"
#include "protocol/wire/auth_internal.h"

struct list {
    void (*take)(void *context, struct rp_view field);
    void *context;
};

static void put(const struct list *list, struct rp_view field)
{
    list->take(list->context, field);
}

static void put_text(const struct list *list, const char *text)
{
    put(list, rp_view_text(text));
}

static void put_int(const struct list *list, int64_t value)
{
    char text[RP_DECIMAL_MAX];
    put(list, rp_decimal_signed(value, text));
}

static void put_bool(const struct list *list, bool value)
{
    put_text(list, value ? "true" : "false");
}

/* Returns nanoseconds since 1970 modulo 2^64, as Arc counts them. */
static int64_t nanoseconds_of(struct rp_wall_time time)
{
    return (int64_t)((uint64_t)time.unix_s * RP_NS_PER_S + (uint64_t)time.nsec);
}

static void put_join_request(const struct list *list, const struct rp_auth_tuple *tuple)
{
    const struct rp_join_request *said = &tuple->message->as.join_request;
    put(list, tuple->node_id);
    put(list, said->node_name);
    put(list, said->role);
    put(list, tuple->cluster);
    put(list, said->raft_addr);
    put(list, said->api_addr);
    put(list, said->coord_addr);
    put(list, said->version);
    put_int(list, said->core_count);
}

static void put_heartbeat(const struct list *list, const struct rp_auth_tuple *tuple)
{
    const struct rp_heartbeat *said = &tuple->message->as.heartbeat;
    put(list, tuple->node_id);
    put(list, tuple->cluster);
    put(list, said->state);
    put_bool(list, said->is_leader);
    put_int(list, nanoseconds_of(said->timestamp));
}

static void put_leave(const struct list *list, const struct rp_auth_tuple *tuple)
{
    put(list, tuple->node_id);
    put(list, tuple->cluster);
    put(list, tuple->message->as.leave_notify.reason);
}

static void put_node(const struct list *list, const struct rp_node_info *node)
{
    put(list, node->id);
    put(list, node->name);
    put(list, node->role);
    put(list, node->state);
    put(list, node->raft_addr);
    put(list, node->api_addr);
    put(list, node->coord_addr);
    put_int(list, node->core_count);
}

static void put_join_response(const struct list *list, const struct rp_auth_tuple *tuple)
{
    const struct rp_join_response *said = &tuple->message->as.join_response;
    put_bool(list, said->is_success);
    put(list, said->leader_id);
    put(list, said->leader_addr);
    put(list, said->raft_leader);
    put(list, said->error);
    put_int(list, (int64_t)said->node_count);
    for (size_t row = 0; row < said->node_count; row += 1) {
        put_node(list, &said->nodes[row]);
    }
}

static void put_leader_info(const struct list *list, const struct rp_auth_tuple *tuple)
{
    const struct rp_leader_info *said = &tuple->message->as.leader_info;
    put(list, said->leader_id);
    put(list, said->leader_coord_addr);
    put(list, said->leader_raft_addr);
}

static void put_forward_ack(const struct list *list, const struct rp_auth_tuple *tuple)
{
    const struct rp_forward_apply_ack *said = &tuple->message->as.forward_apply_ack;
    put(list, said->status);
    put(list, said->code);
    put(list, said->error);
}

static const struct {
    enum rp_message_type type;
    const char *label;
    void (*put)(const struct list *list, const struct rp_auth_tuple *tuple);
} KINDS[] = {
    {RP_MSG_JOIN_REQUEST, "join", put_join_request},
    {RP_MSG_HEARTBEAT, "heartbeat", put_heartbeat},
    {RP_MSG_LEAVE_NOTIFY, "leave", put_leave},
    {RP_MSG_JOIN_RESPONSE, "join-resp", put_join_response},
    {RP_MSG_LEADER_INFO, "leader-info", put_leader_info},
    {RP_MSG_FORWARD_APPLY_ACK, "forward-ack", put_forward_ack},
};

void rp_auth_list_message(const struct rp_auth_tuple *tuple,
                          void (*take)(void *context, struct rp_view field), void *context)
{
    const struct list list = {take, context};
    size_t row = 0;
    RP_ASSERT(tuple->message != NULL);
    while (KINDS[row].type != tuple->message->type) {
        row += 1;
        RP_ASSERT(row < sizeof KINDS / sizeof KINDS[0]);
    }
    put_text(&list, KINDS[row].label);
    put(&list, tuple->nonce);
    KINDS[row].put(&list, tuple);
    put_int(&list, tuple->timestamp);
}
