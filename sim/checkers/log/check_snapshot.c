/* Checks that a snapshot of the manifest taken now would restore the same state (apply-deterministic), and would notify a
 * lagging node of every difference (callback-order). Nodes rarely take one in a state that lasts for a few commands, such
 * as a merge. So the checker takes its own, and restores each over the previous one.
 *
 * A snapshot costs time for each entry. Each command pays for a few entries, so larger manifests are checked less often,
 * and the largest only at quiescence. */
#include <xxhash.h>

#include "protocol/manifest/manifest_merge.h"
#include "sim/checkers/log/log.h"
#include "sim/checkers/model/model.h"

#define ENTRIES_PER_COMMAND       16u
#define ENTRIES_PER_MERGE_COMMAND 128u
#define ENTRY_COUNT_MAX           512u

/* A manifest that only restores snapshots. It has a pool of its own, so it shares nothing with a node. */
struct replica {
    struct rp_entry_pool *pool;
    struct rp_manifest *manifest;
    const struct rp_state *before; /* a copy of its state while it restores */
    uint64_t notified_sum;         /* sum_state, as the callbacks imply it */
};

/* State for the cluster. The replica's memory is released with the cluster. */
struct sampler {
    struct replica replica;
    uint64_t last_index; /* of the last command that has paid */
    uint64_t paid_count; /* entries that were paid for since the last snapshot */
};

/* ---- States ----------------------------------------------------------------------------------- */

static bool has_same_nodes(const struct rp_node_table *left, const struct rp_node_table *right)
{
    size_t count = left == NULL ? 0 : left->count;
    bool is_same = count == (right == NULL ? 0 : right->count);
    for (size_t row = 0; is_same && row < count; row += 1) {
        is_same = rp_node_record_equal(left->records[row], right->records[row]) &&
                  rp_view_equal(left->by_raft_id[row]->id, right->by_raft_id[row]->id);
    }
    return is_same;
}

/* Returns the name of a part in which the states differ, or NULL. index-consistent covers the index by database. */
static const char *find_difference(const struct rp_state *left, const struct rp_state *right)
{
#define SAME_TREES(tree, index)                                                                    \
    (rp_tree_equal(left->tree, right->tree) && rp_tree_equal(left->index, right->index))
#define SAME_ROLE(role) rp_view_equal(role(left->nodes), role(right->nodes))
    const struct {
        const char *name;
        bool is_same;
    } parts[] = {
        {"files", rp_tree_equal(left->files, right->files)},
        {"nodes", has_same_nodes(left->nodes, right->nodes)},
        {"roles",
         SAME_ROLE(rp_node_table_primary_writer) && SAME_ROLE(rp_node_table_active_compactor)},
        {"deletions",
         SAME_TREES(deleted, deleted_by_age) && left->forgotten_index == right->forgotten_index},
        {"former registrations", SAME_TREES(former, former_by_age)},
        {"receipts", SAME_TREES(receipts, receipts_by_identity)},
        {"request ids", SAME_TREES(requests, requests_by_age)},
        {"merges", SAME_TREES(merging, staged) && left->is_staging == right->is_staging},
    };
    for (size_t row = 0; row < sizeof parts / sizeof parts[0]; row += 1) {
        if (!parts[row].is_same) {
            return parts[row].name;
        }
    }
    return NULL;
}

static size_t count_entries(const struct rp_state *state)
{
    return rp_tree_count(state->files) + rp_tree_count(state->deleted) +
           rp_tree_count(state->former) + rp_tree_count(state->requests) +
           rp_tree_count(state->receipts) + (state->nodes == NULL ? 0 : state->nodes->count);
}

/* Adds up the digests of all that callbacks report: files, which of them wait, and nodes. */
static uint64_t sum_state(const struct rp_state *state)
{
    uint64_t sum = rp_tree_digest(state->files).low;
    const struct rp_file_entry *output = rp_merge_next(state, rp_view_make(NULL, 0));
    for (; output != NULL; output = rp_merge_next(state, output->path)) {
        sum += model_hash(output->path);
    }
    for (size_t row = 0; state->nodes != NULL && row < state->nodes->count; row += 1) {
        sum += state->nodes->records[row]->digest.low;
    }
    return sum;
}

/* ---- The replica ------------------------------------------------------------------------------ */

static void on_file_deleted(void *context, const struct rp_file_entry *removed,
                            struct rp_view reason)
{
    (void)reason;
    struct replica *replica = context;
    if (removed != NULL) {
        bool was_waiting = rp_merge_is_waiting(replica->before, removed->path);
        replica->notified_sum -=
            removed->digest.low + (was_waiting ? model_hash(removed->path) : 0);
    }
}

static void on_file_registered(void *context, const struct rp_file_entry *entry,
                               const struct rp_file_entry *replaced)
{
    on_file_deleted(context, replaced, rp_view_make(NULL, 0));
    ((struct replica *)context)->notified_sum += entry->digest.low;
}

static void on_file_waits(void *context, const struct rp_file_entry *entry,
                          const struct rp_file_entry *replaced)
{
    on_file_registered(context, entry, replaced);
    ((struct replica *)context)->notified_sum += model_hash(entry->path);
}

static void on_node_changed(void *context, const struct rp_node_record *record,
                            const struct rp_node_record *replaced)
{
    ((struct replica *)context)->notified_sum +=
        (record == NULL ? 0 : record->digest.low) - (replaced == NULL ? 0 : replaced->digest.low);
}

static void on_node_removed(void *context, const struct rp_node_record *removed)
{
    on_node_changed(context, NULL, removed);
}

static void replica_init(struct replica *replica, const struct check_pod *pod)
{
    const struct rp_manifest_events events = {.context = replica,
                                              .file_registered = on_file_registered,
                                              .file_waits = on_file_waits,
                                              .file_deleted = on_file_deleted,
                                              .node_changed = on_node_changed,
                                              .node_removed = on_node_removed};
    sim_must_succeed(rp_entry_pool_new(pod->checks->alloc, &replica->pool));
    sim_must_succeed(rp_manifest_new(check_traits(pod), pod->checks->alloc, replica->pool, &events,
                                     &replica->manifest));
}

/* Writes a snapshot, and restores it on the replica unless that is NULL. Returns a hash of its bytes. */
static uint64_t take_snapshot(struct check_pod *pod, const struct rp_manifest *manifest,
                              struct replica *replica)
{
    struct rp_block *snapshot = NULL;
    /* The node's own allocator may be made to fail, and counts against its budget. */
    sim_must_succeed(rp_snapshot_write(rp_manifest_state(manifest), check_traits(pod),
                                       rp_manifest_applied_index(manifest), pod->checks->alloc,
                                       &snapshot));
    const uint64_t hash = XXH3_64bits(snapshot->bytes, snapshot->length_bytes);
    if (replica != NULL) {
        struct rp_state *before = NULL;
        sim_must_succeed(rp_state_copy(rp_manifest_state(replica->manifest), &before));
        replica->before = before;
        replica->notified_sum = sum_state(before);
        /* A snapshot that is refused leaves the replica different. */
        rp_ignore(rp_manifest_restore(replica->manifest,
                                      rp_view_make(snapshot->bytes, snapshot->length_bytes), 0));
        rp_state_release(before);
    }
    rp_block_release(snapshot);
    return hash;
}

/* ---- Checks ----------------------------------------------------------------------------------- */

/* Compares the restored state with the original. For Arc's releases, it compares only the digest. */
static void check_restored(struct check_pod *pod, const struct replica *replica, const char *what)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    const struct rp_state *state = rp_manifest_state(replica->manifest);
    const uint64_t index = rp_manifest_applied_index(manifest);
    const char *part =
        check_is_current(pod) ? find_difference(rp_manifest_state(manifest), state) : NULL;
    if (part == NULL &&
        (rp_manifest_applied_index(replica->manifest) != index ||
         !check_is_same_digest(rp_manifest_digest(manifest), rp_state_digest(state)))) {
        part = "contents";
    }
    check_require(pod, SIM_PROP_APPLY_DETERMINISTIC, part == NULL, what,
                  "a snapshot at log entry %llu does not restore the manifest's %s",
                  (unsigned long long)index, part);
    if (check_is_current(pod) && replica->notified_sum != sum_state(state)) {
        check_violate(pod, SIM_PROP_CALLBACK_ORDER, what,
                      "restoring a snapshot at log entry %llu does not report every change once",
                      (unsigned long long)index);
    }
}

void check_snapshot_whole(struct check_pod *pod)
{
    struct replica replica = {0};
    replica_init(&replica, pod);
    const uint64_t hash = take_snapshot(pod, check_manifest_of(pod), &replica);
    check_restored(pod, &replica, "rest/snapshot");
    if (take_snapshot(pod, replica.manifest, NULL) != hash) {
        check_violate(pod, SIM_PROP_APPLY_DETERMINISTIC, "rest/snapshot",
                      "a restored manifest writes a snapshot that differs from the original");
    }
    rp_manifest_free(replica.manifest);
    rp_entry_pool_free(replica.pool);
}

/* The first node that applies a command stands for all. */
static void on_applied(struct check_pod *pod, const struct rp_observation *seen)
{
    struct sampler *sampler = pod->checks->state[CHECK_SNAPSHOT];
    if (seen->value <= sampler->last_index || !check_is_current(pod) ||
        check_manifest_of(pod) == NULL) {
        return;
    }
    const struct rp_state *state = rp_manifest_state(check_manifest_of(pod));
    const size_t entry_count = count_entries(state);
    sampler->last_index = seen->value;
    sampler->paid_count += state->merging != NULL ? ENTRIES_PER_MERGE_COMMAND : ENTRIES_PER_COMMAND;
    if (entry_count <= sampler->paid_count && entry_count <= ENTRY_COUNT_MAX) {
        sampler->paid_count = 0;
        if (sampler->replica.manifest == NULL) {
            replica_init(&sampler->replica, pod);
        }
        (void)take_snapshot(pod, check_manifest_of(pod), &sampler->replica);
        check_restored(pod, &sampler->replica, "applied/snapshot");
    }
}

/* A restored cluster uses its indexes again. */
static void on_history_changed(struct check_pod *pod, const struct rp_manifest *manifest)
{
    (void)manifest;
    ((struct sampler *)pod->checks->state[CHECK_SNAPSHOT])->last_index = 0;
}

const struct checker checker_snapshot = {
    .cluster_bytes = sizeof(struct sampler),
    .on[RP_SEE_APPLIED] = on_applied,
    .history_changed = on_history_changed,
};
