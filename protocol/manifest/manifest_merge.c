#include "protocol/manifest/manifest_merge.h"

#include "protocol/base/error.h"

bool rp_merge_is_known(const struct rp_traits *traits)
{
    return traits->merges == RP_MERGES_AS_A_WHOLE;
}

static const struct rp_file_entry *find_merge_entry(const struct rp_state *state,
                                                    struct rp_view path)
{
    if (state->merging == NULL) {
        return NULL;
    }
    struct rp_tree tree = rp_state_tree(state, RP_TREE_BY_PATH);
    struct rp_tree_key key = {.path = path};
    return rp_tree_find(&tree, state->merging, key);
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
    const struct rp_file_entry *entry = find_merge_entry(state, path);
    return entry != NULL && is_merge_output(entry);
}

struct rp_view rp_merge_successor(const struct rp_state *state, struct rp_view path)
{
    const struct rp_file_entry *entry = find_merge_entry(state, path);
    return entry == NULL ? rp_view_make(NULL, 0) : entry->origin_node_id;
}

const struct rp_file_entry *rp_merge_next(const struct rp_state *state, struct rp_view cursor)
{
    struct rp_tree tree = rp_state_tree(state, RP_TREE_BY_PATH);
    struct rp_tree_key key = {.path = cursor};
    struct rp_tree_walk walk;
    rp_tree_walk_after(&walk, &tree, state->merging, key);
    const struct rp_file_entry *entry = rp_tree_walk_next(&walk);
    while (entry != NULL && !is_merge_output(entry)) {
        entry = rp_tree_walk_next(&walk);
    }
    return entry;
}

static void replace_merge_tree_root(struct rp_state *state, const struct rp_tree_node *root)
{
    struct rp_tree tree = rp_state_tree(state, RP_TREE_BY_PATH);
    rp_tree_release(&tree, state->merging);
    state->merging = root;
}

int rp_merge_restore(struct rp_state *state, const struct rp_file_record *record, uint64_t index)
{
    struct rp_tree tree = rp_state_tree(state, RP_TREE_BY_PATH);
    const struct rp_tree_node *root;
    const struct rp_file_entry *entry;
    const struct rp_file_entry *before;
    int error = rp_file_entry_new(state->alloc, record, index, &entry);
    if (error != 0) {
        return error;
    }
    error = rp_tree_put(&tree, state->merging, entry, &root, &before);
    rp_file_entry_release(entry);
    if (error == 0) {
        replace_merge_tree_root(state, root);
    }
    return error;
}

int rp_merge_begin(struct rp_state *state, struct rp_view path, uint64_t file_count, uint64_t index)
{
    int64_t size = file_count > INT64_MAX ? INT64_MAX : (int64_t)file_count;
    struct rp_file_record record = {.path = path, .size_bytes = size};
    return rp_merge_restore(state, &record, index);
}

int rp_merge_add_source(struct rp_state *state, struct rp_view path, struct rp_view successor,
                        uint64_t index)
{
    struct rp_file_record record = {.path = path, .origin_node_id = successor};
    return rp_merge_restore(state, &record, index);
}

static int remove_merge_entry(struct rp_state *state, struct rp_view path)
{
    struct rp_tree tree = rp_state_tree(state, RP_TREE_BY_PATH);
    struct rp_tree_key key = {.path = path};
    const struct rp_tree_node *root;
    const struct rp_file_entry *removed;
    int error = rp_tree_remove(&tree, state->merging, key, &root, &removed);
    if (error == 0) {
        replace_merge_tree_root(state, root);
    }
    return error;
}

/* Iterates over the old entries, which stay valid as long as the old root is held. */
static int remove_sources_of_output(struct rp_state *state, struct rp_view output)
{
    struct rp_tree tree = rp_state_tree(state, RP_TREE_BY_PATH);
    const struct rp_tree_node *before = rp_tree_retain(state->merging);
    struct rp_tree_walk walk;
    int error = 0;
    rp_tree_walk_first(&walk, before);
    const struct rp_file_entry *entry = rp_tree_walk_next(&walk);
    for (; error == 0 && entry != NULL; entry = rp_tree_walk_next(&walk)) {
        error = is_source_of_output(entry, output) ? remove_merge_entry(state, entry->path) : 0;
    }
    rp_tree_release(&tree, before);
    return error;
}

int rp_merge_remove_path(struct rp_state *state, struct rp_view path)
{
    const struct rp_file_entry *entry = find_merge_entry(state, path);
    if (entry == NULL) {
        return 0;
    }
    int error = is_merge_output(entry) ? remove_sources_of_output(state, path) : 0;
    return error == 0 ? remove_merge_entry(state, path) : error;
}

bool rp_merge_is_complete(const struct rp_state *state, struct rp_view path)
{
    const struct rp_file_entry *output = find_merge_entry(state, path);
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
