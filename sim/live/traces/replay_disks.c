#include "protocol/base/panic.h"
#include "sim/live/traces/replay_internal.h"

/* What each node had when, and with that which copies it lacked. */

/* ---- Nodes, files and versions ---------------------------------------------------------------- */

uint64_t sim_replay_version(struct rp_view sha256)
{
    return rp_table_hash(sha256);
}

/* Since the beginning of the story. */
rp_time_ns replay_story_time(const struct sim_replay *replay)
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
    node = rp_allocate_zeroed(replay->alloc, sizeof *node + label.length_bytes);
    RP_ASSERT(node != NULL);
    memcpy(node->text, label.bytes, label.length_bytes);
    size_t scope_bytes = replay->is_real ? 0 : label.length_bytes;
    while (scope_bytes > 0 && node->text[scope_bytes - 1] != '/') {
        scope_bytes -= 1;
    }
    node->label = rp_view_make(node->text, label.length_bytes);
    node->id = rp_view_make(node->text + scope_bytes, label.length_bytes - scope_bytes);
    node->number = rp_table_count(&replay->nodes);
    RP_ASSERT(rp_table_put(&replay->nodes, node->label, node, NULL) == 0);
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
    size_t key_bytes = scope.length_bytes + 1 + path.length_bytes;
    struct replay_file *file = rp_allocate_zeroed(replay->alloc, sizeof *file + key_bytes);
    RP_ASSERT(file != NULL);
    if (scope.length_bytes != 0) {
        memcpy(file->text, scope.bytes, scope.length_bytes);
    }
    if (path.length_bytes != 0) {
        memcpy(file->text + scope.length_bytes + 1, path.bytes, path.length_bytes);
    }
    struct rp_view key = rp_view_make(file->text, key_bytes);
    struct replay_file *known = rp_table_get(&replay->files, key);
    if (known != NULL) {
        rp_release(replay->alloc, file);
        return known;
    }
    file->scope = rp_view_make(file->text, scope.length_bytes);
    file->path = rp_view_make(file->text + scope.length_bytes + 1, path.length_bytes);
    file->number = (uint32_t)rp_table_count(&replay->files);
    RP_ASSERT(rp_table_put(&replay->files, key, file, NULL) == 0);
    return file;
}

static uint32_t version_of(struct sim_replay *replay, struct replay_file *file,
                           struct rp_view sha256)
{
    uint64_t name = sim_replay_version(sha256);
    for (uint32_t place = file->version_count; place > 0; place -= 1) {
        if (file->versions[place - 1] == name) {
            return place;
        }
    }
    file->versions = rp_resize(replay->alloc, file->versions,
                               (file->version_count + 1) * sizeof file->versions[0]);
    RP_ASSERT(file->versions != NULL);
    file->versions[file->version_count++] = name;
    return file->version_count;
}

static uint32_t held(const struct replay_file *file, const struct replay_node *node)
{
    return node->number < file->held_count ? file->held[node->number] : 0;
}

static void set_held(struct sim_replay *replay, struct replay_file *file,
                     const struct replay_node *node, uint32_t version)
{
    if (node->number >= file->held_count) {
        size_t count = rp_table_count(&replay->nodes);
        file->held = rp_resize(replay->alloc, file->held, count * sizeof file->held[0]);
        RP_ASSERT(file->held != NULL);
        memset(file->held + file->held_count, 0, (count - file->held_count) * sizeof file->held[0]);
        file->held_count = count;
    }
    file->held[node->number] = version;
}

/* The next node of the cluster that has this file. */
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

/* A version that was made after the committed one, and is not committed yet, is no worse. */
static bool note_lacking(struct sim_replay *replay, const struct replay_file *file,
                         const struct replay_node *node)
{
    bool is_lacking = file->is_registered && held(file, node) < file->current;
    sim_staleness_lacks(replay->staleness, node->number, file->number, is_lacking,
                        replay_story_time(replay));
    return is_lacking;
}

/* After a change of what the node has, or of what it is known to have. */
static void note_copy(struct sim_replay *replay, const struct replay_file *file,
                      const struct replay_node *node)
{
    if (note_lacking(replay, file, node)) {
        sim_lag_lacks(replay->copies, file->committed, node->number, replay->now_ns);
    } else if (holds(file, node)) {
        sim_lag_arrives(replay->copies, file->path, node->number, replay->now_ns);
    }
}

static void lose(struct sim_replay *replay, struct replay_file *file,
                 const struct replay_node *node)
{
    if (held(file, node) != 0) {
        set_held(replay, file, node, 0);
        note_copy(replay, file, node);
    }
}

void replay_take_losses(struct sim_replay *replay)
{
    for (size_t row = 0; row < replay->loss_count; row += 1) {
        lose(replay, replay->losses[row].file, replay->losses[row].node);
    }
    replay->loss_count = 0;
}

void replay_add_loss(struct sim_replay *replay, struct replay_node *node, struct rp_view path)
{
    if (replay->loss_count == replay->loss_max) {
        replay->loss_max = replay->loss_max * 2 + 64;
        replay->losses =
            rp_resize(replay->alloc, replay->losses, replay->loss_max * sizeof replay->losses[0]);
        RP_ASSERT(replay->losses != NULL);
    }
    replay->losses[replay->loss_count++] = (struct replay_loss){node, file_of(replay, node, path)};
}

/* ---- Lives ------------------------------------------------------------------------------------ */

void replay_note_state(struct sim_replay *replay, const struct replay_node *node)
{
    bool is_ready =
        node->serving == SIM_SERVING_IF_READY ? node->is_ready : node->serving == SIM_SERVING_YES;
    enum sim_node_says says = !node->is_up                   ? SIM_NODE_DOWN
                              : is_ready && !node->is_frozen ? SIM_NODE_READY
                                                             : SIM_NODE_NOT_READY;
    sim_staleness_says(replay->staleness, node->number, says, replay_story_time(replay));
}

static enum sim_disk look(const struct sim_replay *replay, const struct replay_file *file,
                          const struct replay_node *node, uint64_t life)
{
    return !replay->is_real || file->current == 0
               ? SIM_DISK_UNKNOWN
               : replay->disks.look(replay->disks.context, node->label, life, file->path,
                                    file->versions[file->current - 1]);
}

void replay_end_life(struct sim_replay *replay, struct replay_node *node)
{
    size_t cursor = 0;
    /* The last lines of a killed node may be lost: what it has in its next life came in this one. */
    for (struct replay_file *file;
         replay->is_real && (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        if (file->is_registered && !holds(file, node) &&
            look(replay, file, node, node->life + 1) == SIM_DISK_HAD) {
            set_held(replay, file, node, file->current);
            note_copy(replay, file, node);
        }
    }
    node->is_up = node->is_ready = node->is_frozen = false;
    node->ended_ns = replay->now_ns;
    sim_lag_life_ends(replay->copies, node->number, replay->now_ns);
    replay_take_losses(replay);
    replay_note_state(replay, node);
}

/* Whether real nodes lack anything is known from what they found; simulated ones said what they lost. */
void replay_begin_life(struct sim_replay *replay, struct replay_node *node)
{
    size_t cursor = 0;
    if (node->is_up) {
        replay_end_life(replay, node);
    }
    node->born_ns = node->life == 0 ? replay->now_ns : node->born_ns;
    node->life += 1;
    node->is_up = true;
    bool is_lacking =
        sim_lag_life_begins(replay->copies, node->number, node->label, node->id, replay->now_ns);
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        enum sim_disk disk = look(replay, file, node, node->life);
        if (!rp_view_equal(file->scope, scope_of(node))) {
            continue;
        }
        if (disk != SIM_DISK_UNKNOWN) {
            set_held(replay, file, node, disk == SIM_DISK_HAD ? file->current : 0);
        }
        if (is_lacking || replay->is_real) {
            note_copy(replay, file, node);
        }
    }
    replay_note_state(replay, node);
}

/* The disks of two nodes change places. */
void replay_swap_disks(struct sim_replay *replay, struct replay_node *left,
                       struct replay_node *right)
{
    size_t cursor = 0;
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        uint32_t kept = held(file, left);
        if (rp_view_equal(file->scope, scope_of(left)) && kept != held(file, right)) {
            set_held(replay, file, left, held(file, right));
            set_held(replay, file, right, kept);
            note_copy(replay, file, left);
            note_copy(replay, file, right);
        }
    }
}

/* ---- Files ------------------------------------------------------------------------------------ */

/* Of each command about a file, what the first node that applies it says. */
static bool is_news(struct replay_file *file, const struct replay_node *node, uint64_t index)
{
    bool is_from = file->teller == node->number && file->teller_life == node->life;
    if (index < file->index || (index == file->index && file->index != 0 && !is_from)) {
        return false;
    }
    file->index = index;
    file->teller = node->number;
    file->teller_life = node->life;
    return true;
}

/* A real node may have had it before anybody's trace began. */
static bool had_before(struct sim_replay *replay, struct replay_file *file,
                       const struct replay_node *node, bool is_maker)
{
    if (!replay->is_real || held(file, node) != 0) {
        return false;
    }
    enum sim_disk disk = look(replay, file, node, node->life);
    bool had = disk == SIM_DISK_HAD || (is_maker && disk == SIM_DISK_UNKNOWN);
    if (had) {
        set_held(replay, file, node, file->current);
    }
    return had;
}

static void on_registered(struct sim_replay *replay, const struct replay_node *teller,
                          const struct rp_observation *seen)
{
    struct replay_file *file = file_of(replay, teller, seen->path);
    uint32_t version = version_of(replay, file, seen->sha256);
    if (!is_news(file, teller, seen->value) || (file->is_registered && file->current == version)) {
        return;
    }
    size_t cursor = 0;
    file->is_registered = true;
    file->current = version;
    file->commit_ns = replay->now_ns;
    file->committed = sim_lag_commits(replay->copies, file->path, seen->value, replay->now_ns);
    for (struct replay_node *node; (node = replay_next_node(replay, file, &cursor)) != NULL;) {
        bool is_maker = rp_view_equal(node->id, seen->peer_id);
        sim_lag_lapses(replay->copies, file->path, node->number, SIM_LAG_SUPERSEDED);
        if (!had_before(replay, file, node, is_maker) && !is_maker) {
            sim_lag_owes(replay->copies, file->committed, node->number, replay->now_ns);
        }
        (void)note_lacking(replay, file, node);
        if (holds(file, node)) {
            sim_lag_arrives(replay->copies, file->path, node->number, replay->now_ns);
        }
    }
}

static void on_deleted(struct sim_replay *replay, const struct replay_node *teller,
                       const struct rp_observation *seen)
{
    struct replay_file *file = file_of(replay, teller, seen->path);
    if (!is_news(file, teller, seen->value) || !file->is_registered) {
        return;
    }
    size_t cursor = 0;
    file->is_registered = false;
    for (struct replay_node *node; (node = replay_next_node(replay, file, &cursor)) != NULL;) {
        sim_lag_lapses(replay->copies, file->path, node->number, SIM_LAG_DELETED);
        (void)note_lacking(replay, file, node);
    }
}

/* Who publishes a newer version of its own (value 1) has lost nothing by that. */
static void on_published(struct sim_replay *replay, const struct replay_node *node,
                         const struct rp_observation *seen)
{
    struct replay_file *file = file_of(replay, node, seen->path);
    set_held(replay, file, node, version_of(replay, file, seen->sha256));
    note_copy(replay, file, node);
}

/* A node that replays its log looks for old versions too. That one of them is absent says nothing
 * about the version on its disk. */
static void on_absent(struct sim_replay *replay, const struct replay_node *node,
                      const struct rp_observation *seen)
{
    struct replay_file *file = file_of(replay, node, seen->path);
    uint32_t version = held(file, node);
    if (version != 0 && (seen->sha256.length_bytes == 0 ||
                         file->versions[version - 1] == sim_replay_version(seen->sha256))) {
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
