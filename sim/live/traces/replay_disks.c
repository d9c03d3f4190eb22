#include "sim/live/traces/replay_internal.h"

/* Reconstructs which version each node held at each time, and from that which copies it was missing. */

/* ---- Nodes, files and versions ---------------------------------------------------------------- */

uint64_t sim_replay_version(struct rp_view sha256)
{
    return rp_table_hash(sha256);
}

rp_time_ns replay_elapsed(const struct sim_replay *replay)
{
    return replay->is_begun && replay->now_ns > replay->zero_ns ? replay->now_ns - replay->zero_ns
                                                                : 0;
}

struct replay_node *replay_node_of(struct sim_replay *replay, struct rp_view label)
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

static struct rp_view scope_of(const struct replay_node *node)
{
    return rp_view_make(node->label.bytes, node->label.length_bytes - node->id.length_bytes);
}

static struct replay_file *file_of(struct sim_replay *replay, const struct replay_node *node,
                                   struct rp_view path)
{
    struct rp_view scope = scope_of(node);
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

static uint32_t version_of(struct replay_file *file, struct rp_view sha256)
{
    uint64_t hash = sim_replay_version(sha256);
    for (size_t number = file->versions.count; number > 0; number -= 1) {
        if (file->versions.items[number - 1] == hash) {
            return (uint32_t)number;
        }
    }
    *SIM_APPEND(file->versions) = hash;
    return (uint32_t)file->versions.count;
}

static uint32_t held(const struct replay_file *file, const struct replay_node *node)
{
    return node->number < file->held_max ? file->held[node->number] : 0;
}

static void set_held(struct replay_file *file, const struct replay_node *node, uint32_t version)
{
    file->held = sim_dense_reserve(sim_libc_alloc(), file->held, &file->held_max, node->number + 1,
                                   sizeof file->held[0]);
    file->held[node->number] = version;
}

struct replay_node *replay_next_node(const struct sim_replay *replay,
                                     const struct replay_file *file, size_t *cursor)
{
    struct replay_node *node = rp_table_next(&replay->nodes, cursor);
    while (node != NULL && !rp_view_equal(scope_of(node), file->scope)) {
        node = rp_table_next(&replay->nodes, cursor);
    }
    return node;
}

/* ---- Copies ----------------------------------------------------------------------------------- */

static bool holds(const struct replay_file *file, const struct replay_node *node)
{
    return file->is_registered && held(file, node) == file->current;
}

/* Updates the node's staleness, and returns true if it is missing the file. A newer, uncommitted version counts as
 * present. */
static bool update_staleness(struct sim_replay *replay, const struct replay_file *file,
                             const struct replay_node *node)
{
    bool is_lacking = file->is_registered && held(file, node) < file->current;
    sim_staleness_lacks(replay->staleness, node->number, file->number, is_lacking,
                        replay_elapsed(replay));
    return is_lacking;
}

/* Updates the recorders after the node's version of the file has changed, or has become known. */
static void update_copy(struct sim_replay *replay, const struct replay_file *file,
                        const struct replay_node *node)
{
    if (update_staleness(replay, file, node)) {
        sim_lag_lacks(replay->copies, file->committed, node->number, replay->now_ns);
    } else if (holds(file, node)) {
        sim_lag_arrives(replay->copies, file->path, node->number, replay->now_ns);
    }
}

static void lose(struct sim_replay *replay, struct replay_file *file,
                 const struct replay_node *node)
{
    if (held(file, node) != 0) {
        set_held(file, node, 0);
        update_copy(replay, file, node);
    }
}

void replay_take_losses(struct sim_replay *replay)
{
    for (size_t row = 0; row < replay->losses.count; row += 1) {
        lose(replay, replay->losses.items[row].file, replay->losses.items[row].node);
    }
    replay->losses.count = 0;
}

void replay_add_loss(struct sim_replay *replay, struct replay_node *node, struct rp_view path)
{
    *SIM_APPEND(replay->losses) = (struct replay_loss){node, file_of(replay, node, path)};
}

/* ---- Processes ------------------------------------------------------------------------------- */

void replay_update_state(struct sim_replay *replay, const struct replay_node *node)
{
    bool is_ready =
        node->serving == SIM_SERVING_IF_READY ? node->is_ready : node->serving == SIM_SERVING_YES;
    enum sim_node_says state = !node->is_up                   ? SIM_NODE_DOWN
                               : is_ready && !node->is_frozen ? SIM_NODE_READY
                                                              : SIM_NODE_NOT_READY;
    sim_staleness_says(replay->staleness, node->number, state, replay_elapsed(replay));
}

static enum sim_disk first_probe(const struct sim_replay *replay, const struct replay_file *file,
                                 const struct replay_node *node, uint64_t incarnation)
{
    return !replay->is_real || file->current == 0
               ? SIM_DISK_UNKNOWN
               : replay->disks.first_probe(replay->disks.context, node->label, incarnation,
                                           file->path, file->versions.items[file->current - 1]);
}

void replay_end_process(struct sim_replay *replay, struct replay_node *node)
{
    size_t cursor = 0;
    /* The last lines of a killed node may be lost. A file that its next process finds must have arrived in this one. */
    for (struct replay_file *file;
         replay->is_real && (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        if (file->is_registered && !holds(file, node) &&
            first_probe(replay, file, node, node->incarnation + 1) == SIM_DISK_HAD) {
            set_held(file, node, file->current);
            update_copy(replay, file, node);
        }
    }
    node->is_up = node->is_ready = node->is_frozen = false;
    node->ended_ns = replay->now_ns;
    sim_lag_life_ends(replay->copies, node->number, replay->now_ns);
    replay_take_losses(replay);
    replay_update_state(replay, node);
}

/* For real nodes, the missing files follow from what the new process finds. Simulated nodes have reported their
 * losses. */
void replay_begin_process(struct sim_replay *replay, struct replay_node *node)
{
    size_t cursor = 0;
    if (node->is_up) {
        replay_end_process(replay, node);
    }
    node->first_start_ns = node->incarnation == 0 ? replay->now_ns : node->first_start_ns;
    node->incarnation += 1;
    node->is_up = true;
    bool is_lacking =
        sim_lag_life_begins(replay->copies, node->number, node->label, node->id, replay->now_ns);
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        enum sim_disk disk = first_probe(replay, file, node, node->incarnation);
        if (!rp_view_equal(file->scope, scope_of(node))) {
            continue;
        }
        if (disk != SIM_DISK_UNKNOWN) {
            set_held(file, node, disk == SIM_DISK_HAD ? file->current : 0);
        }
        if (is_lacking || replay->is_real) {
            update_copy(replay, file, node);
        }
    }
    replay_update_state(replay, node);
}

void replay_swap_disks(struct sim_replay *replay, struct replay_node *left,
                       struct replay_node *right)
{
    size_t cursor = 0;
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        uint32_t kept = held(file, left);
        if (rp_view_equal(file->scope, scope_of(left)) && kept != held(file, right)) {
            set_held(file, left, held(file, right));
            set_held(file, right, kept);
            update_copy(replay, file, left);
            update_copy(replay, file, right);
        }
    }
}

/* ---- Files ------------------------------------------------------------------------------------ */

/* Returns true for the first node that reports a command about the file, and false for all that repeat it. */
static bool is_first_report(struct replay_file *file, const struct replay_node *node,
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
static bool had_before(struct sim_replay *replay, struct replay_file *file,
                       const struct replay_node *node, bool is_origin)
{
    if (!replay->is_real || held(file, node) != 0) {
        return false;
    }
    enum sim_disk disk = first_probe(replay, file, node, node->incarnation);
    bool had = disk == SIM_DISK_HAD || (is_origin && disk == SIM_DISK_UNKNOWN);
    if (had) {
        set_held(file, node, file->current);
    }
    return had;
}

static void on_registered(struct sim_replay *replay, const struct replay_node *reporter,
                          const struct rp_observation *seen)
{
    struct replay_file *file = file_of(replay, reporter, seen->path);
    uint32_t version = version_of(file, seen->sha256);
    if (!is_first_report(file, reporter, seen->value) ||
        (file->is_registered && file->current == version)) {
        return;
    }
    size_t cursor = 0;
    file->is_registered = true;
    file->current = version;
    file->commit_ns = replay->now_ns;
    file->committed = sim_lag_commits(replay->copies, file->path, seen->value, replay->now_ns);
    for (struct replay_node *node; (node = replay_next_node(replay, file, &cursor)) != NULL;) {
        bool is_origin = rp_view_equal(node->id, seen->peer_id);
        sim_lag_lapses(replay->copies, file->path, node->number, SIM_LAG_SUPERSEDED);
        if (!had_before(replay, file, node, is_origin) && !is_origin) {
            sim_lag_owes(replay->copies, file->committed, node->number, replay->now_ns);
        }
        (void)update_staleness(replay, file, node);
        if (holds(file, node)) {
            sim_lag_arrives(replay->copies, file->path, node->number, replay->now_ns);
        }
    }
}

static void on_deleted(struct sim_replay *replay, const struct replay_node *reporter,
                       const struct rp_observation *seen)
{
    struct replay_file *file = file_of(replay, reporter, seen->path);
    if (!is_first_report(file, reporter, seen->value) || !file->is_registered) {
        return;
    }
    size_t cursor = 0;
    file->is_registered = false;
    for (struct replay_node *node; (node = replay_next_node(replay, file, &cursor)) != NULL;) {
        sim_lag_lapses(replay->copies, file->path, node->number, SIM_LAG_DELETED);
        (void)update_staleness(replay, file, node);
    }
}

/* A node that publishes a newer version of its own has not lost its copy. */
static void on_published(struct sim_replay *replay, const struct replay_node *node,
                         const struct rp_observation *seen)
{
    struct replay_file *file = file_of(replay, node, seen->path);
    set_held(file, node, version_of(file, seen->sha256));
    update_copy(replay, file, node);
}

/* A node that replays its log looks for old versions too. That one of them is absent says nothing
 * about the version on its disk. */
static void on_absent(struct sim_replay *replay, const struct replay_node *node,
                      const struct rp_observation *seen)
{
    struct replay_file *file = file_of(replay, node, seen->path);
    uint32_t version = held(file, node);
    if (version != 0 && (seen->sha256.length_bytes == 0 ||
                         file->versions.items[version - 1] == sim_replay_version(seen->sha256))) {
        lose(replay, file, node);
    }
}

void replay_see_file(struct sim_replay *replay, const struct replay_node *node,
                     const struct rp_observation *seen)
{
    bool is_real = replay->is_real;
    if (seen->kind == RP_SEE_FILE_REGISTERED) {
        on_registered(replay, node, seen);
    } else if (seen->kind == RP_SEE_FILE_DELETED) {
        on_deleted(replay, node, seen);
    } else if ((seen->kind == RP_SEE_PUBLISHED && seen->error == 0) ||
               (is_real && seen->kind == RP_SEE_PRESENT)) {
        on_published(replay, node, seen);
    } else if (is_real && seen->kind == RP_SEE_ABSENT) {
        on_absent(replay, node, seen);
    } else if (is_real && seen->kind == RP_SEE_REMOVED) {
        lose(replay, file_of(replay, node, seen->path), node);
    }
}
