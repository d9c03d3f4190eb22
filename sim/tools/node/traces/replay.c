/* Reconstructs which version each node held at each time, and from that which copies it was missing. */
#include "sim/tools/node/traces/replay.h"

#include <stdlib.h>

#include "protocol/release.h"
#include "sim/base/builder.h"
#include "sim/lag/copies.h"
#include "sim/lag/faults.h"
#include "sim/lag/staleness.h"
#include "sim/lag/transfers.h"

/* A file copy still in flight when the traces of real nodes end counts as missing only if it is older than this. */
#define GRACE_NS (10 * RP_NS_PER_S)

struct replay_node {
    /* the node's name in results: "reader-1", or "green/reader-1" outside the first cluster */
    struct rp_view label;
    struct rp_view id; /* the label without its cluster prefix */
    uint64_t number, incarnation;
    rp_time_ns first_start_ns, ended_ns;
    bool is_up, is_ready, is_frozen, is_gone;
    enum sim_serving serving;
};

/* A path in one cluster. Its versions are numbered from 1, in the order in which they first appear. */
struct replay_file {
    struct rp_view key; /* the cluster prefix, a zero byte, and the path */
    struct rp_view scope, path;
    uint32_t number;
    SIM_ARRAY(uint64_t) versions; /* the rp_table_hash of each SHA-256 */
    uint32_t current;             /* the committed version, or 0 before the first commit */
    bool is_registered;
    const struct sim_lag_version *committed; /* borrowed */
    rp_time_ns commit_ns;
    /* The Raft index of the last command about the file, and the node and process that reported it. A restarted node
     * applies the log again, and so repeats the command. */
    uint64_t index, reporter, reporter_incarnation;
    uint32_t *held; /* owned; the version on each node's disk by node number, or 0 */
    size_t held_max;
};

/* A file that has vanished from a node's disk. The trace lists the files lost in a crash before the crash itself. */
struct replay_lost_copy {
    struct replay_node *node;
    struct replay_file *file;
};

struct sim_replay {
    struct rp_arena arena;             /* owns the records of the tables, and `names` */
    const struct trace_survey *survey; /* borrowed; only for real nodes */
    bool is_real;
    uint32_t releases; /* one bit for each Arc release that the trace names */
    struct sim_paths paths;
    struct sim_lag_copies *copies;
    struct sim_staleness *staleness;
    struct sim_transfers *transfers;
    struct sim_faults *faults;
    struct rp_table nodes, files, codes;
    struct sim_builder key; /* scratch space for the key of a file */
    SIM_ARRAY(struct replay_lost_copy) losses;
    struct rp_view *names; /* labels by node number; set at the end */
    rp_time_ns zero_ns, now_ns, over_ns;
    uint64_t bytes;
    bool is_begun, is_over, is_closed;
};

struct sim_replay *sim_replay_new(const struct trace_survey *survey)
{
    const struct rp_alloc *alloc = sim_libc_alloc();
    struct sim_replay *replay = sim_calloc(1, sizeof *replay);
    replay->survey = survey;
    replay->is_real = survey != NULL;
    rp_arena_init(&replay->arena, alloc);
    rp_table_init(&replay->nodes, alloc);
    rp_table_init(&replay->files, alloc);
    rp_table_init(&replay->codes, alloc);
    sim_paths_init(&replay->paths, alloc);
    replay->copies = sim_lag_copies_new(alloc, &replay->paths);
    replay->staleness = sim_staleness_new(alloc);
    sim_staleness_keep_history(replay->staleness);
    replay->transfers = sim_transfers_new(alloc, &replay->paths);
    replay->faults = sim_faults_new(alloc);
    return replay;
}

void sim_replay_free(struct sim_replay *replay)
{
    if (replay == NULL) {
        return;
    }
    size_t cursor = 0;
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        free(file->versions.items);
        free(file->held);
    }
    sim_lag_copies_free(replay->copies);
    sim_staleness_free(replay->staleness);
    sim_transfers_free(replay->transfers);
    sim_faults_free(replay->faults);
    sim_paths_clear(&replay->paths);
    rp_table_clear(&replay->nodes);
    rp_table_clear(&replay->files);
    rp_table_clear(&replay->codes);
    rp_arena_clear(&replay->arena);
    sim_builder_clear(&replay->key);
    free(replay->losses.items);
    free(replay);
}

/* ---- Nodes, files and versions ---------------------------------------------------------------- */

/* Returns the time since the scenario began. */
static rp_time_ns elapsed_ns(const struct sim_replay *replay)
{
    return replay->is_begun && replay->now_ns > replay->zero_ns ? replay->now_ns - replay->zero_ns
                                                                : 0;
}

/* Returns the node with this label and creates it if needed. Returns NULL for an empty label. */
static struct replay_node *find_or_add_node(struct sim_replay *replay, struct rp_view label)
{
    struct replay_node *node = rp_table_get(&replay->nodes, label);
    if (node != NULL || label.length_bytes == 0) {
        return node;
    }
    size_t number = rp_table_count(&replay->nodes);
    size_t scope_bytes = replay->is_real ? 0 : label.length_bytes;
    while (scope_bytes > 0 && label.bytes[scope_bytes - 1] != '/') {
        scope_bytes -= 1;
    }
    node = sim_arena_record(&replay->arena, &replay->nodes, label, sizeof *node);
    node->id = rp_view_make(node->label.bytes + scope_bytes, label.length_bytes - scope_bytes);
    node->number = number;
    return node;
}

static struct rp_view cluster_prefix_of(const struct replay_node *node)
{
    return rp_view_make(node->label.bytes, node->label.length_bytes - node->id.length_bytes);
}

static struct replay_file *find_or_add_file(struct sim_replay *replay,
                                            const struct replay_node *node, struct rp_view path)
{
    struct rp_view scope = cluster_prefix_of(node);
    size_t count = rp_table_count(&replay->files);
    sim_builder_truncate(&replay->key, 0);
    sim_builder_append(&replay->key, scope);
    sim_builder_append(&replay->key, rp_view_make("", 1));
    sim_builder_append(&replay->key, path);
    struct replay_file *file = sim_arena_record(&replay->arena, &replay->files,
                                                sim_builder_view(&replay->key), sizeof *file);
    if (rp_table_count(&replay->files) > count) {
        file->scope = rp_view_make(file->key.bytes, scope.length_bytes);
        file->path = rp_view_make(file->key.bytes + scope.length_bytes + 1, path.length_bytes);
        file->number = (uint32_t)count;
    }
    return file;
}

static uint32_t find_or_add_version(struct replay_file *file, struct rp_view sha256)
{
    uint64_t hash = rp_table_hash(sha256);
    for (size_t number = file->versions.count; number > 0; number -= 1) {
        if (file->versions.items[number - 1] == hash) {
            return (uint32_t)number;
        }
    }
    *SIM_APPEND(file->versions) = hash;
    return (uint32_t)file->versions.count;
}

static uint32_t version_on_disk(const struct replay_file *file, const struct replay_node *node)
{
    return node->number < file->held_max ? file->held[node->number] : 0;
}

static void set_version_on_disk(struct replay_file *file, const struct replay_node *node,
                                uint32_t version)
{
    file->held = sim_dense_reserve(sim_libc_alloc(), file->held, &file->held_max, node->number + 1,
                                   sizeof file->held[0]);
    file->held[node->number] = version;
}

/* Iterates over the nodes of the file's cluster. `*cursor` must start at 0. */
static struct replay_node *next_node_in_cluster(const struct sim_replay *replay,
                                                const struct replay_file *file, size_t *cursor)
{
    struct replay_node *node = rp_table_next(&replay->nodes, cursor);
    while (node != NULL && !rp_view_equal(cluster_prefix_of(node), file->scope)) {
        node = rp_table_next(&replay->nodes, cursor);
    }
    return node;
}

/* ---- Copies ----------------------------------------------------------------------------------- */

static bool has_committed_version(const struct replay_file *file, const struct replay_node *node)
{
    return file->is_registered && version_on_disk(file, node) == file->current;
}

/* Updates the node's staleness, and returns true if it is missing the file. A newer, uncommitted version counts as
 * present. */
static bool update_staleness(struct sim_replay *replay, const struct replay_file *file,
                             const struct replay_node *node)
{
    bool is_lacking = file->is_registered && version_on_disk(file, node) < file->current;
    sim_staleness_lacks(replay->staleness, node->number, file->number, is_lacking,
                        elapsed_ns(replay));
    return is_lacking;
}

/* Updates lag and staleness after the node's version of the file has changed, or has become known. */
static void update_copy_lag(struct sim_replay *replay, const struct replay_file *file,
                            const struct replay_node *node)
{
    if (update_staleness(replay, file, node)) {
        sim_lag_lacks(replay->copies, file->committed, node->number, replay->now_ns);
    } else if (has_committed_version(file, node)) {
        sim_lag_arrives(replay->copies, file->path, node->number, replay->now_ns);
    }
}

static void record_copy_lost(struct sim_replay *replay, struct replay_file *file,
                             const struct replay_node *node)
{
    if (version_on_disk(file, node) != 0) {
        set_version_on_disk(file, node, 0);
        update_copy_lag(replay, file, node);
    }
}

static void apply_queued_copy_losses(struct sim_replay *replay)
{
    for (size_t row = 0; row < replay->losses.count; row += 1) {
        record_copy_lost(replay, replay->losses.items[row].file, replay->losses.items[row].node);
    }
    replay->losses.count = 0;
}

/* ---- Processes ------------------------------------------------------------------------------- */

/* Must be called after anything that may change the node's readiness. */
static void update_node_readiness(struct sim_replay *replay, const struct replay_node *node)
{
    bool is_ready =
        node->serving == SIM_SERVING_IF_READY ? node->is_ready : node->serving == SIM_SERVING_YES;
    enum sim_node_says state = !node->is_up                   ? SIM_NODE_DOWN
                               : is_ready && !node->is_frozen ? SIM_NODE_READY
                                                              : SIM_NODE_NOT_READY;
    sim_staleness_says(replay->staleness, node->number, state, elapsed_ns(replay));
}

static enum sim_disk first_check(const struct sim_replay *replay, const struct replay_file *file,
                                 const struct replay_node *node, uint64_t incarnation)
{
    return !replay->is_real || file->current == 0
               ? SIM_DISK_UNKNOWN
               : trace_survey_first_check(replay->survey, node->label, incarnation, file->path,
                                          file->versions.items[file->current - 1]);
}

static void on_node_process_ended(struct sim_replay *replay, struct replay_node *node)
{
    size_t cursor = 0;
    /* The last lines of a killed node may be lost. A file found after its restart must have arrived before the kill. */
    for (struct replay_file *file;
         replay->is_real && (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        if (file->is_registered && !has_committed_version(file, node) &&
            first_check(replay, file, node, node->incarnation + 1) == SIM_DISK_HAD) {
            set_version_on_disk(file, node, file->current);
            update_copy_lag(replay, file, node);
        }
    }
    node->is_up = node->is_ready = node->is_frozen = false;
    node->ended_ns = replay->now_ns;
    sim_lag_life_ends(replay->copies, node->number, replay->now_ns);
    apply_queued_copy_losses(replay);
    update_node_readiness(replay, node);
}

/* Handles the start of a node's process. For a real node, its missing files are derived from the disk checks of the new
 * process. A simulated node has already traced which files it lost. */
static void on_node_process_started(struct sim_replay *replay, struct replay_node *node)
{
    size_t cursor = 0;
    if (node->is_up) {
        on_node_process_ended(replay, node);
    }
    node->first_start_ns = node->incarnation == 0 ? replay->now_ns : node->first_start_ns;
    node->incarnation += 1;
    node->is_up = true;
    bool is_lacking =
        sim_lag_life_begins(replay->copies, node->number, node->label, node->id, replay->now_ns);
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        enum sim_disk disk = first_check(replay, file, node, node->incarnation);
        if (!rp_view_equal(file->scope, cluster_prefix_of(node))) {
            continue;
        }
        if (disk != SIM_DISK_UNKNOWN) {
            set_version_on_disk(file, node, disk == SIM_DISK_HAD ? file->current : 0);
        }
        if (is_lacking || replay->is_real) {
            update_copy_lag(replay, file, node);
        }
    }
    update_node_readiness(replay, node);
}

static void swap_disks(struct sim_replay *replay, struct replay_node *left,
                       struct replay_node *right)
{
    size_t cursor = 0;
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        uint32_t kept = version_on_disk(file, left);
        if (rp_view_equal(file->scope, cluster_prefix_of(left)) &&
            kept != version_on_disk(file, right)) {
            set_version_on_disk(file, left, version_on_disk(file, right));
            set_version_on_disk(file, right, kept);
            update_copy_lag(replay, file, left);
            update_copy_lag(replay, file, right);
        }
    }
}

/* ---- Files ------------------------------------------------------------------------------------ */

/* Returns true for the first node that reports a command about the file, and false for all that repeat it. */
static bool is_first_report_of_command(struct replay_file *file, const struct replay_node *node,
                                       uint64_t index)
{
    bool is_from =
        file->reporter == node->number && file->reporter_incarnation == node->incarnation;
    if (index < file->index || (index == file->index && file->index != 0 && !is_from)) {
        return false;
    }
    file->index = index;
    file->reporter = node->number;
    file->reporter_incarnation = node->incarnation;
    return true;
}

/* Returns true if a real node already had the file before the traces began. */
static bool had_file_before_traces(struct sim_replay *replay, struct replay_file *file,
                                   const struct replay_node *node, bool is_origin)
{
    if (!replay->is_real || version_on_disk(file, node) != 0) {
        return false;
    }
    enum sim_disk disk = first_check(replay, file, node, node->incarnation);
    bool had = disk == SIM_DISK_HAD || (is_origin && disk == SIM_DISK_UNKNOWN);
    if (had) {
        set_version_on_disk(file, node, file->current);
    }
    return had;
}

static void on_registered(struct sim_replay *replay, const struct replay_node *reporter,
                          const struct rp_observation *seen)
{
    struct replay_file *file = find_or_add_file(replay, reporter, seen->path);
    uint32_t version = find_or_add_version(file, seen->sha256);
    if (!is_first_report_of_command(file, reporter, seen->value) ||
        (file->is_registered && file->current == version)) {
        return;
    }
    size_t cursor = 0;
    file->is_registered = true;
    file->current = version;
    file->commit_ns = replay->now_ns;
    file->committed =
        sim_lag_commits(replay->copies, file->path, seen->size_bytes, seen->value, replay->now_ns);
    for (struct replay_node *node; (node = next_node_in_cluster(replay, file, &cursor)) != NULL;) {
        bool is_origin = rp_view_equal(node->id, seen->peer_id);
        sim_lag_lapses(replay->copies, file->path, node->number, SIM_LAG_SUPERSEDED,
                       replay->now_ns);
        if (!had_file_before_traces(replay, file, node, is_origin) && !is_origin) {
            sim_lag_owes(replay->copies, file->committed, node->number, replay->now_ns);
        }
        (void)update_staleness(replay, file, node);
        if (has_committed_version(file, node)) {
            sim_lag_arrives(replay->copies, file->path, node->number, replay->now_ns);
        }
    }
}

static void on_deleted(struct sim_replay *replay, const struct replay_node *reporter,
                       const struct rp_observation *seen)
{
    struct replay_file *file = find_or_add_file(replay, reporter, seen->path);
    if (!is_first_report_of_command(file, reporter, seen->value) || !file->is_registered) {
        return;
    }
    size_t cursor = 0;
    file->is_registered = false;
    for (struct replay_node *node; (node = next_node_in_cluster(replay, file, &cursor)) != NULL;) {
        sim_lag_lapses(replay->copies, file->path, node->number, SIM_LAG_DELETED, replay->now_ns);
        (void)update_staleness(replay, file, node);
    }
}

/* Handles a node's report that a file version is not on its disk. A node that replays its Raft log also checks old
 * versions, and their absence says nothing about the version that it has. */
static void on_file_absent(struct sim_replay *replay, const struct replay_node *node,
                           const struct rp_observation *seen)
{
    struct replay_file *file = find_or_add_file(replay, node, seen->path);
    uint32_t version = version_on_disk(file, node);
    if (version != 0 && (seen->sha256.length_bytes == 0 ||
                         file->versions.items[version - 1] == rp_table_hash(seen->sha256))) {
        record_copy_lost(replay, file, node);
    }
}

static void replay_file_observation(struct sim_replay *replay, const struct replay_node *node,
                                    const struct rp_observation *seen)
{
    bool is_real = replay->is_real;
    if (seen->kind == RP_SEE_FILE_REGISTERED) {
        on_registered(replay, node, seen);
    } else if (seen->kind == RP_SEE_FILE_DELETED) {
        on_deleted(replay, node, seen);
    } else if ((seen->kind == RP_SEE_PUBLISHED && seen->error == 0) ||
               (is_real && seen->kind == RP_SEE_PRESENT)) {
        /* Replacing the committed version with a newer one does not count as a lost copy. */
        struct replay_file *file = find_or_add_file(replay, node, seen->path);
        set_version_on_disk(file, node, find_or_add_version(file, seen->sha256));
        update_copy_lag(replay, file, node);
    } else if (is_real && seen->kind == RP_SEE_ABSENT) {
        on_file_absent(replay, node, seen);
    } else if (is_real && seen->kind == RP_SEE_REMOVED) {
        record_copy_lost(replay, find_or_add_file(replay, node, seen->path), node);
    }
}

/* ---- Lines ------------------------------------------------------------------------------------ */

static void replay_transfer_observation(struct sim_replay *replay, const struct replay_node *node,
                                        const struct rp_observation *seen)
{
    replay->bytes += seen->kind == RP_SEE_FETCH_END ? seen->value2 : 0;
    sim_transfers_see(replay->transfers, node->number, node->label, seen);
}

static void replay_observation(struct sim_replay *replay, struct replay_node *node,
                               const struct sim_trace_entry *entry)
{
    struct rp_observation seen = entry->seen;
    /* Intern the error code, because the metrics keep the last one. */
    if (seen.code.length_bytes != 0) {
        seen.code = sim_arena_intern(&replay->arena, &replay->codes, seen.code);
    }
    if (replay->is_real && !node->is_up) {
        on_node_process_started(replay, node); /* The node was running before its trace began. */
    }
    replay_file_observation(replay, node, &seen);
    if (seen.kind == RP_SEE_READY) {
        node->is_ready = seen.value != 0;
        update_node_readiness(replay, node);
    }
    sim_lag_sees(replay->copies, node->number, &seen, replay->now_ns);
    replay_transfer_observation(replay, node, &seen);
}

static void replay_process_start_or_end(struct sim_replay *replay,
                                        const struct sim_trace_entry *entry)
{
    bool is_begin = rp_view_is(entry->note, "life-begins");
    bool is_end = rp_view_is(entry->note, "life-killed") || rp_view_is(entry->note, "life-stopped");
    struct replay_node *node = is_begin || is_end ? find_or_add_node(replay, entry->text) : NULL;
    if (node != NULL && is_begin) {
        on_node_process_started(replay, node);
    } else if (node != NULL && node->is_up) {
        on_node_process_ended(replay, node);
    }
}

void sim_replay_begin(struct sim_replay *replay, rp_time_ns now_ns)
{
    if (!replay->is_begun) {
        replay->is_begun = true;
        replay->zero_ns = replay->now_ns = now_ns;
        sim_lag_story_begins(replay->copies, now_ns);
    }
}

static void end_scenario(struct sim_replay *replay)
{
    if (replay->is_begun && !replay->is_over) {
        replay->is_over = true;
        replay->over_ns = replay->now_ns;
        sim_lag_story_ends(replay->copies, replay->now_ns);
        sim_staleness_end(replay->staleness, elapsed_ns(replay));
        sim_faults_end(replay->faults, elapsed_ns(replay));
    }
}

static void replay_node_mark(struct sim_replay *replay, struct replay_node *node,
                             const struct sim_trace_entry *entry)
{
    if (rp_view_is(entry->mark, "process")) {
        on_node_process_started(replay, node);
    } else if (entry->mark.length_bytes > 5 && memcmp(entry->mark.bytes, "gone-", 5) == 0) {
        /* The loss is applied when time advances or a process ends. */
        *SIM_APPEND(replay->losses) =
            (struct replay_lost_copy){node, find_or_add_file(replay, node, entry->text)};
    } else if (rp_view_is(entry->mark, "volume-taken") && entry->text.length_bytes != 0) {
        swap_disks(replay, node, find_or_add_node(replay, entry->text));
    } else if (rp_view_is(entry->mark, "replaced") && !node->is_up) {
        node->is_gone = true;
        sim_lag_retires(replay->copies, node->number);
    } else if (entry->is_fault && entry->fault.kind == SIM_FAULT_PAUSE) {
        node->is_frozen = node->is_up && !entry->fault.is_end;
        update_node_readiness(replay, node);
    } else if (rp_view_is(entry->mark, "serving")) {
        node->serving = rp_view_is(entry->text, "yes")  ? SIM_SERVING_YES
                        : rp_view_is(entry->text, "no") ? SIM_SERVING_NO
                                                        : SIM_SERVING_IF_READY;
        update_node_readiness(replay, node);
    }
}

static void replay_trace_mark(struct sim_replay *replay, const struct sim_trace_entry *entry)
{
    enum rp_release release;
    if (entry->is_fault) {
        sim_faults_record(replay->faults, &entry->fault, elapsed_ns(replay));
    }
    if (rp_view_is(entry->mark, "phase") && rp_view_is(entry->text, "story")) {
        sim_replay_begin(replay, replay->now_ns);
    } else if (rp_view_is(entry->mark, "phase")) {
        end_scenario(replay);
    } else if (rp_view_is(entry->mark, "release") && rp_release_parse(entry->text, &release)) {
        replay->releases |= 1U << release;
    } else if (rp_view_is(entry->mark, "rest")) {
        (void)sim_replay_finish(replay, replay->now_ns);
    } else if (rp_view_is(entry->mark, "window") && replay->is_begun && !replay->is_over) {
        char window[256];
        snprintf(window, sizeof window, "%.*s", (int)entry->text.length_bytes, entry->text.bytes);
        sim_lag_window_begins(replay->copies, window, replay->now_ns);
    } else if (entry->node.length_bytes != 0) {
        replay_node_mark(replay, find_or_add_node(replay, entry->node), entry);
    }
}

void sim_replay_process_entry(struct sim_replay *replay, const struct sim_trace_entry *entry,
                              rp_time_ns now_ns)
{
    RP_ASSERT(now_ns >= replay->now_ns);
    if (replay->is_closed) {
        /* After the scenario has ended, only file transfers are still counted, such as those after restarts in the
         * final checks. */
        if (entry->is_observation) {
            replay_transfer_observation(replay, find_or_add_node(replay, entry->node),
                                        &entry->seen);
        }
        return;
    }
    if (now_ns > replay->now_ns) {
        apply_queued_copy_losses(replay);
    }
    replay->now_ns = now_ns;
    if (entry->mark.length_bytes != 0) {
        replay_trace_mark(replay, entry);
    } else if (entry->note.length_bytes != 0) {
        replay_process_start_or_end(replay, entry);
    } else if (entry->is_observation) {
        replay_observation(replay, find_or_add_node(replay, entry->node), entry);
    }
}

void sim_replay_add_preexisting_file(struct sim_replay *replay, const struct rp_observation *seen)
{
    static const struct replay_node nobody = {.number = UINT64_MAX};
    on_registered(replay, &nobody, seen);
}

void sim_replay_end_node_process(struct sim_replay *replay, struct rp_view label, rp_time_ns now_ns)
{
    struct replay_node *node = find_or_add_node(replay, label);
    if (node->is_up && !replay->is_closed) {
        replay->now_ns = now_ns > replay->now_ns ? now_ns : replay->now_ns;
        on_node_process_ended(replay, node);
    }
}

/* ---- The end ---------------------------------------------------------------------------------- */

/* Drops the copies that were still under way when the traces ended, because their outcome is unknown. */
static void drop_in_flight_copies(struct sim_replay *replay)
{
    size_t file_cursor = 0;
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &file_cursor)) != NULL;) {
        size_t cursor = 0;
        for (struct replay_node *node;
             (node = next_node_in_cluster(replay, file, &cursor)) != NULL;) {
            rp_time_ns from_ns =
                file->commit_ns > node->first_start_ns ? file->commit_ns : node->first_start_ns;
            if (file->is_registered && replay->now_ns - from_ns < GRACE_NS) {
                sim_lag_lapses(replay->copies, file->path, node->number, SIM_LAG_RETIRED,
                               replay->now_ns);
            }
        }
    }
}

/* A node that is down at the end of the scenario counts as permanently stopped, unless it restarts before the cluster
 * becomes idle. */
static void retire_node_if_stopped(struct sim_replay *replay, struct replay_node *node)
{
    if (node->incarnation != 0 && !node->is_up && node->ended_ns <= replay->over_ns) {
        if (!node->is_gone) {
            sim_lag_retires(replay->copies, node->number);
        }
        sim_staleness_retire_node(replay->staleness, node->number);
    }
}

bool sim_replay_finish(struct sim_replay *replay, rp_time_ns now_ns)
{
    size_t cursor = 0, count = 0;
    if (replay->is_closed || !replay->is_begun) {
        return replay->is_closed;
    }
    replay->now_ns = now_ns > replay->now_ns ? now_ns : replay->now_ns;
    apply_queued_copy_losses(replay);
    end_scenario(replay);
    replay->names = sim_arena_allocate(&replay->arena, (rp_table_count(&replay->nodes) + 1) *
                                                           sizeof replay->names[0]);
    for (struct replay_node *node; (node = rp_table_next(&replay->nodes, &cursor)) != NULL;) {
        retire_node_if_stopped(replay, node);
        replay->names[count++] = node->label;
    }
    if (replay->is_real) {
        drop_in_flight_copies(replay);
    }
    sim_lag_closes(replay->copies, replay->now_ns);
    replay->is_closed = true;
    return true;
}

void sim_replay_report(struct sim_replay *replay, struct sim_lag_report *report,
                       struct sim_replay_totals *totals_out)
{
    RP_ASSERT(replay->is_closed);
    *report = (struct sim_lag_report){0};
    sim_lag_copies_report(replay->copies, report);
    sim_staleness_report(replay->staleness, replay->names, report);
    sim_transfers_report(replay->transfers, report);
    *totals_out = (struct sim_replay_totals){
        .releases = replay->releases,
        .nodes = rp_table_count(&replay->nodes),
        .files = rp_table_count(&replay->files),
        .bytes = replay->bytes,
        .seconds = (double)(replay->over_ns - replay->zero_ns) / 1e9,
    };
}

const char *sim_replay_table_name(size_t table)
{
    static const char *const names[SIM_REPLAY_TABLES] = {"lag.csv", "staleness.csv", "lanes.csv",
                                                         "faults.csv"};
    return names[table];
}

int sim_replay_write_table(const struct sim_replay *replay, size_t table, FILE *file)
{
    switch (table) {
    case 0: return sim_lag_write_csv(replay->copies, file);
    case 1: return sim_staleness_write_curves(replay->staleness, replay->names, file);
    case 2: return sim_staleness_write_timelines(replay->staleness, replay->names, file);
    default: return sim_faults_write_csv(replay->faults, file);
    }
}
