#include "protocol/manifest/manifest_merge.h"

bool rp_merge_is_known(const struct rp_traits *traits)
{
    return traits->merges == RP_MERGES_AS_A_WHOLE;
}

static bool is_merge_output(const struct rp_file_entry *entry)
{
    return entry->origin_node_id.length_bytes == 0;
}

static bool is_source_of_output(const struct rp_file_entry *entry, struct rp_view output)
{
    return !is_merge_output(entry) && rp_view_equal(entry->origin_node_id, output);
}

bool rp_merge_is_waiting(const struct rp_state *state, struct rp_view path)
{
    const struct rp_file_entry *entry = rp_tree_find(state->merging, path);
    return entry != NULL && is_merge_output(entry);
}

struct rp_view rp_merge_successor(const struct rp_state *state, struct rp_view path)
{
    const struct rp_file_entry *entry = rp_tree_find(state->merging, path);
    return entry == NULL ? rp_view_make(NULL, 0) : entry->origin_node_id;
}

const struct rp_file_entry *rp_merge_next(const struct rp_state *state, struct rp_view cursor)
{
    struct rp_tree_walk walk;
    rp_tree_walk_after(&walk, RP_TREE_BY_PATH, state->merging,
                       (struct rp_tree_key){.path = cursor});
    const struct rp_file_entry *entry = rp_tree_walk_next(&walk);
    while (entry != NULL && !is_merge_output(entry)) {
        entry = rp_tree_walk_next(&walk);
    }
    return entry;
}

int rp_merge_put(struct rp_state *state, const struct rp_file_record *record, uint64_t index)
{
    const struct rp_tree tree = {state->alloc, RP_TREE_BY_PATH};
    const struct rp_file_entry *entry;
    int error = rp_file_entry_new(state->alloc, record, index, &entry);
    if (error == 0) {
        error = rp_tree_put(&tree, &state->merging, entry);
        rp_file_entry_release(entry);
    }
    return error;
}

/* Iterates over the old entries, which stay valid as long as the old root is held. */
int rp_merge_remove_path(struct rp_state *state, struct rp_view path)
{
    const struct rp_file_entry *removed = rp_tree_find(state->merging, path);
    if (removed == NULL) {
        return 0;
    }
    const struct rp_tree tree = {state->alloc, RP_TREE_BY_PATH};
    const struct rp_tree_node *before = rp_tree_retain(state->merging);
    struct rp_tree_walk walk;
    int error = 0;
    rp_tree_walk_first(&walk, is_merge_output(removed) ? before : NULL);
    const struct rp_file_entry *entry = rp_tree_walk_next(&walk);
    for (; error == 0 && entry != NULL; entry = rp_tree_walk_next(&walk)) {
        error =
            is_source_of_output(entry, path) ? rp_tree_remove(&tree, &state->merging, entry) : 0;
    }
    error = error != 0 ? error : rp_tree_remove(&tree, &state->merging, removed);
    rp_tree_release(state->alloc, before);
    return error;
}

bool rp_merge_is_complete(const struct rp_state *state, struct rp_view path)
{
    const struct rp_file_entry *output = rp_tree_find(state->merging, path);
    if (output == NULL || !is_merge_output(output)) {
        return false;
    }
    int64_t named_count = 0;
    struct rp_tree_walk walk;
    rp_tree_walk_first(&walk, state->merging);
    const struct rp_file_entry *entry = rp_tree_walk_next(&walk);
    for (; entry != NULL; entry = rp_tree_walk_next(&walk)) {
        named_count += is_source_of_output(entry, path);
    }
    return named_count >= output->size_bytes;
}
