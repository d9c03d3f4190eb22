/* Applies commands to the nodes and roles of the model (behaviour.md 1.1). */
#include "sim/base/memory.h"
#include "sim/checkers/model/model.h"

#include <string.h>

struct model_node model_node_of(const struct rp_node_record *record)
{
    const int64_t numbers[] = {record->core_count, record->joined_unix_s, record->is_bound_fetch};
    const struct rp_view texts[] = {record->name,        record->role,    record->cluster_name,
                                    record->address,     record->version, record->api_address,
                                    record->raft_address};
    uint64_t hash = model_hash(rp_view_make(numbers, sizeof numbers));
    for (size_t row = 0; row < sizeof texts / sizeof texts[0]; row += 1) {
        hash = model_hash_on(hash, texts[row]);
    }
    return (struct model_node){.id = record->id,
                               .state = model_hash(record->state),
                               .writer_state = model_hash(record->writer_state),
                               .other_fields = hash,
                               .raft_id = record->raft_id,
                               .index = record->index,
                               .born_index = record->born_index};
}

/* Updates a known node in place, so that primary_writer and active_compactor keep pointing to it. */
void model_store_node(struct model *model, const struct rp_node_record *record)
{
    struct model_node *node = rp_table_get(&model->nodes.by_id, record->id);
    RP_ASSERT(record->id.length_bytes != 0);
    if (node == NULL) {
        node = sim_allocate(model->alloc, sizeof *node + record->id.length_bytes);
        memcpy(node + 1, record->id.bytes, record->id.length_bytes);
        node->id = rp_view_make(node + 1, record->id.length_bytes);
        sim_table_put(&model->nodes.by_id, node->id, node);
    }
    const struct rp_view id = node->id;
    *node = model_node_of(record);
    node->id = id;
}

static bool apply_add_or_update_node(struct model *model, struct rp_view bytes)
{
    struct rp_node_payload payload;
    struct rp_node_record *record = &payload.node;
    if (!model_decode_payload(model, &RP_NODE_PAYLOAD_SHAPE, bytes, &payload) ||
        record->id.length_bytes == 0) {
        return false;
    }
    const struct model_node *known = rp_table_get(&model->nodes.by_id, record->id);
    bool is_same_member = known != NULL && known->raft_id != 0 && known->raft_id == record->raft_id;
    record->index = model->command.index;
    record->born_index = is_same_member ? known->born_index : record->index;
    model_store_node(model, record);
    return true;
}

/* ---- Commands that name a node ---------------------------------------------------------------- */

static void clear_role_if_held(const struct model_node **role, const struct model_node *node)
{
    *role = *role == node ? NULL : *role;
}

static void set_writer_state(struct model_node *node, const char *state)
{
    if (node != NULL) {
        node->writer_state = model_hash(rp_view_text(state));
    }
}

/* Applies a command to the node that it names. Only the assignment of a compactor may name none. */
static void change_node(struct model_nodes *nodes, struct model_node *node, uint8_t type,
                        const struct rp_node_id_payload *payload)
{
    switch (type) {
    case RP_CMD_REMOVE_NODE:
        clear_role_if_held(&nodes->primary_writer, node);
        clear_role_if_held(&nodes->active_compactor, node);
        rp_release(nodes->by_id.alloc, rp_table_remove(&nodes->by_id, payload->node_id));
        break;
    case RP_CMD_UPDATE_NODE_STATE: node->state = model_hash(payload->new_state); break;
    case RP_CMD_PROMOTE_WRITER:
        set_writer_state(rp_table_get(&nodes->by_id, payload->old_primary_id), "standby");
        set_writer_state(node, "primary");
        nodes->primary_writer = node;
        break;
    case RP_CMD_DEMOTE_WRITER:
        set_writer_state(node, "standby");
        clear_role_if_held(&nodes->primary_writer, node);
        break;
    default: nodes->active_compactor = node; break;
    }
}

bool model_apply_to_nodes(struct model *model, const struct rp_command_envelope *command)
{
    const struct rp_json_shape *shape = NULL;
    model->nodes.changed_index = model->command.index;
    switch (command->type) {
    case RP_CMD_ADD_NODE:
    case RP_CMD_UPDATE_NODE: return apply_add_or_update_node(model, command->payload.view);
    case RP_CMD_REMOVE_NODE:
    case RP_CMD_DEMOTE_WRITER: shape = &RP_NODE_ID_SHAPE; break;
    case RP_CMD_UPDATE_NODE_STATE: shape = &RP_NODE_STATE_SHAPE; break;
    case RP_CMD_PROMOTE_WRITER: shape = &RP_PROMOTE_SHAPE; break;
    case RP_CMD_ASSIGN_COMPACTOR: shape = &RP_ASSIGN_SHAPE; break;
    default: return false;
    }
    struct rp_node_id_payload payload = {0};
    if (!model_decode_payload(model, shape, command->payload.view, &payload)) {
        return false;
    }
    struct model_node *node = rp_table_get(&model->nodes.by_id, payload.node_id);
    /* An empty id vacates the compactor's role. */
    if (node != NULL ||
        (command->type == RP_CMD_ASSIGN_COMPACTOR && payload.node_id.length_bytes == 0)) {
        change_node(&model->nodes, node, command->type, &payload);
        return true;
    }
    return command->type == RP_CMD_REMOVE_NODE;
}
