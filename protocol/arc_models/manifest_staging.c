#include "protocol/arc_models/manifest_staging.h"

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/manifest/manifest_state.h"

int rp_staged_name(struct rp_buffer *name_out, struct rp_view path, struct rp_view sha256)
{
    int error = rp_buffer_set(name_out, rp_view_text(RP_STAGED_PREFIX));
    error = error != 0 ? error : rp_buffer_append(name_out, sha256);
    error = error != 0 ? error : rp_buffer_append_text(name_out, "/");
    return error != 0 ? error : rp_buffer_append(name_out, path);
}

struct rp_file_record rp_staged_output(struct rp_view name)
{
    const struct rp_view prefix = rp_view_text(RP_STAGED_PREFIX);
    const size_t path_at = prefix.length_bytes + RP_SHA256_HEX + 1;
    if (name.length_bytes <= path_at || !rp_view_starts_with(name, prefix)) {
        return (struct rp_file_record){0};
    }
    return (struct rp_file_record){
        .path = rp_view_skip(name, path_at),
        .sha256 = rp_view_make(name.bytes + prefix.length_bytes, RP_SHA256_HEX)};
}

/* Only a few outputs are staged at a time. */
const struct rp_file_entry *rp_staging_find(const struct rp_state *state, struct rp_view path,
                                            struct rp_view sha256)
{
    for (size_t index = 0; index < rp_tree_count(state->staged); index += 1) {
        const struct rp_file_entry *staged = rp_tree_at(state->staged, index);
        if (rp_view_equal(rp_staged_output(staged->path).path, path) &&
            rp_view_equal(staged->sha256, sha256)) {
            return staged;
        }
    }
    return NULL;
}

struct rp_view rp_staged_holder(const struct rp_file_entry *staged, size_t index)
{
    const struct rp_view list = staged->tier;
    for (size_t start = 0, end = 0; start < list.length_bytes; end += 1) {
        if (end == list.length_bytes || list.bytes[end] == '\n') {
            if (index-- == 0) {
                return rp_view_make(list.bytes + start, end - start);
            }
            start = end + 1;
        }
    }
    return rp_view_make(NULL, 0);
}

/* Returns the index that the node has among the holders, or would have. */
static size_t holder_index(const struct rp_file_entry *staged, struct rp_view node_id)
{
    size_t index = 0;
    while (rp_staged_holder(staged, index).length_bytes != 0 &&
           rp_view_compare(rp_staged_holder(staged, index), node_id) < 0) {
        index += 1;
    }
    return index;
}

bool rp_staged_is_held_by(const struct rp_file_entry *staged, struct rp_view node_id)
{
    return rp_view_equal(rp_staged_holder(staged, holder_index(staged, node_id)), node_id);
}

static int append_line(struct rp_buffer *list, struct rp_view text)
{
    const int error = rp_buffer_append(list, text);
    return error != 0 || text.length_bytes == 0 ? error : rp_buffer_append_text(list, "\n");
}

/* Stores the entry with the node added to its holders, or removed from them. */
static int put_holder(struct rp_state *state, const struct rp_file_entry *staged,
                      struct rp_view node_id, bool is_holder)
{
    struct rp_buffer list;
    rp_buffer_init(&list, state->alloc, RP_FRAME_LENGTH_MAX);
    const size_t place = is_holder ? holder_index(staged, node_id) : SIZE_MAX;
    struct rp_view other;
    size_t index = 0;
    int error = 0;
    do {
        other = rp_staged_holder(staged, index);
        error = index++ == place ? append_line(&list, node_id) : 0;
        error = error != 0 || rp_view_equal(other, node_id) ? error : append_line(&list, other);
    } while (error == 0 && other.length_bytes != 0);
    struct rp_file_record record = rp_file_entry_record(staged);
    const struct rp_file_entry *entry = NULL;
    record.tier = rp_buffer_view(&list);
    error = error != 0 ? error : rp_file_entry_new(state->alloc, &record, staged->lsn, &entry);
    if (error == 0) {
        error =
            rp_tree_put(&(struct rp_tree){state->alloc, RP_TREE_BY_PATH}, &state->staged, entry);
    }
    rp_file_entry_release(entry);
    rp_buffer_clear(&list);
    return error;
}

static int drop(struct rp_state *state, const struct rp_file_entry *staged)
{
    return rp_tree_remove(&(struct rp_tree){state->alloc, RP_TREE_BY_PATH}, &state->staged, staged);
}

static int stage(struct rp_state *state, const struct rp_file_entry *entry)
{
    const struct rp_view path = rp_staged_output(entry->path).path;
    if (path.length_bytes == 0 || rp_tree_find(state->files, path) != NULL) {
        return RP_ERR_INVALID;
    }
    return rp_tree_find(state->staged, entry->path) != NULL
               ? 0
               : put_holder(state, entry, entry->tier, true);
}

static int commit(struct rp_state *state, const struct rp_command *command)
{
    const struct rp_file_entry *output =
        command->operation_count == 0 ? NULL : command->operations[0].entry;
    const struct rp_file_entry *staged =
        output == NULL ? NULL : rp_staging_find(state, output->path, output->sha256);
    if (staged == NULL || staged->tier.length_bytes == 0 ||
        rp_tree_find(state->files, output->path) != NULL) {
        return RP_ERR_NOT_FOUND;
    }
    for (size_t index = 1; index < command->operation_count; index += 1) {
        const struct rp_command_operation *deletion = &command->operations[index];
        const struct rp_file_entry *input = rp_tree_find(state->files, deletion->path);
        if (input == NULL || !rp_view_equal(input->sha256, deletion->sha256)) {
            return RP_ERR_NOT_FOUND;
        }
    }
    return drop(state, staged);
}

int rp_staging_apply(struct rp_state *state, const struct rp_command *command)
{
    if (!state->is_staging) {
        return RP_ERR_INVALID;
    }
    if (command->type == RP_CMD_COMMIT_OUTPUT) {
        return commit(state, command);
    }
    const struct rp_command_operation *only = command->operations;
    if (command->type == RP_CMD_STAGE_OUTPUT) {
        return stage(state, only->entry);
    }
    const struct rp_file_entry *staged = rp_tree_find(state->staged, only->entry->path);
    if (command->type == RP_CMD_ABORT_OUTPUT) {
        return staged == NULL ? 0 : drop(state, staged);
    }
    return staged == NULL || rp_state_node(state, only->entry->tier) == NULL
               ? RP_ERR_NOT_FOUND
               : put_holder(state, staged, only->entry->tier, true);
}

int rp_staging_remove_node(struct rp_state *state, struct rp_view node_id)
{
    int error = 0;
    for (size_t index = rp_tree_count(state->staged); error == 0 && index > 0; index -= 1) {
        const struct rp_file_entry *staged = rp_tree_at(state->staged, index - 1);
        if (rp_view_equal(staged->origin_node_id, node_id)) {
            error = drop(state, staged);
        } else if (rp_staged_is_held_by(staged, node_id)) {
            error = put_holder(state, staged, node_id, false);
        }
    }
    return error;
}
