#include "protocol/arc_models/node_sweep.h"

#include "protocol/arc_models/node_copies.h"
#include "protocol/node/files/node_files.h"
#include "protocol/arc_models/node_barrier.h"

#define REMOVAL_COUNT_MAX 10000 /* in one pass */
#define BREAKER_COUNT_MIN 1000  /* fewer copies are removed whatever their share is */

struct candidate {
    struct candidate *next;
    rp_time_ns found_ns; /* when a pass first found it unlisted */
    struct rp_view path; /* in `text` */
    uint8_t text[];
};

struct node_sweep {
    struct rp_node *node;
    struct rp_timer timer;
    struct node_barrier barrier;
    struct node_call call;
    rp_time_ns scanned_ns;
    struct candidate *candidates, **end; /* owned; in the order of their paths */
    struct candidate *former;            /* owned, during a scan: the rest of the previous list */
    const struct candidate *cursor;      /* the next one to consider for removal */
    size_t confirmed_count, removed_count;
    bool awaits_barrier;
};

static bool is_enabled(const struct rp_node *node)
{
    return node_copies_are_swept(node) && node->config.is_stale_local_sweep;
}

/* The absence of a path means nothing until the node has applied its registration. */
static bool is_stale(const struct rp_node *node, struct rp_view path, uint64_t lsn)
{
    return lsn != 0 && lsn <= rp_manifest_applied_index(node->manifest) &&
           rp_manifest_file(node->manifest, path) == NULL &&
           !node->file_facts[NODE_FILE_IS_FLUSHED](node, path) &&
           !node->file_facts[NODE_FILE_IS_OUTPUT](node, path);
}

struct search {
    const struct rp_node *node;
    bool is_found;
};

static void search_stale(void *context, struct rp_view path, uint64_t lsn)
{
    struct search *search = context;
    search->is_found = search->is_found || is_stale(search->node, path, lsn);
}

bool rp_node_awaits_sweep(const struct rp_node *node)
{
    struct search search = {node, false};
    if (node->phase == NODE_RUNNING && is_enabled(node)) {
        (void)node->ports.copies.each(node->ports.copies.state, search_stale, &search);
    }
    return search.is_found;
}

/* Frees the candidates at the head of the list, up to and including `last`, or all of them if that is NULL. */
static void drop(struct rp_node *node, struct candidate **list, const struct rp_view *last)
{
    while (*list != NULL && (last == NULL || rp_view_compare((*list)->path, *last) <= 0)) {
        struct candidate *first = *list;
        *list = first->next;
        rp_release(node->ports.alloc, first);
    }
}

static bool is_confirmed(const struct node_sweep *sweep, const struct candidate *candidate)
{
    return sweep->scanned_ns - candidate->found_ns >= RP_SWEEP_CONFIRM_NS;
}

/* Out of memory, a later pass finds the copy anew. */
static void add_if_stale(void *context, struct rp_view path, uint64_t lsn)
{
    struct node_sweep *sweep = context;
    struct candidate *candidate =
        is_stale(sweep->node, path, lsn)
            ? rp_allocate_zeroed(sweep->node->ports.alloc, sizeof *candidate + path.length_bytes)
            : NULL;
    if (candidate == NULL) {
        return;
    }
    const struct candidate *known = sweep->former;
    while (known != NULL && rp_view_compare(known->path, path) < 0) {
        known = known->next;
    }
    uint8_t *text = candidate->text;
    candidate->path = rp_view_place(&text, path);
    candidate->found_ns =
        known != NULL && rp_view_equal(known->path, path) ? known->found_ns : sweep->scanned_ns;
    drop(sweep->node, &sweep->former, &path);
    sweep->confirmed_count += is_confirmed(sweep, candidate);
    *sweep->end = candidate;
    sweep->end = &candidate->next;
}

/* After a failure the copy stays, and the next pass finds it again. */
static void remove_next(void *owner, int error)
{
    (void)error;
    struct node_sweep *sweep = owner;
    struct rp_node *node = sweep->node;
    while (!node->is_dead && sweep->cursor != NULL && sweep->removed_count < REMOVAL_COUNT_MAX) {
        const struct candidate *candidate = sweep->cursor;
        const struct rp_view path = candidate->path;
        sweep->cursor = candidate->next;
        if (is_confirmed(sweep, candidate) && !node->file_facts[NODE_FILE_IS_PULLED](node, path) &&
            is_stale(node, path, node->ports.copies.find(node->ports.copies.state, path).lsn)) {
            sweep->removed_count += 1;
            node_file_remove(&sweep->call, remove_next, path, "deleted");
            return;
        }
    }
}

/* A manifest that a recovery has rolled back lacks many files, so a pass that would remove too many removes none. */
static void scan(struct node_sweep *sweep)
{
    struct rp_node *node = sweep->node;
    sweep->former = sweep->candidates;
    sweep->candidates = NULL;
    sweep->end = &sweep->candidates;
    sweep->scanned_ns = node_now(node);
    sweep->confirmed_count = sweep->removed_count = 0;
    const uint64_t tracked_count =
        node->ports.copies.each(node->ports.copies.state, add_if_stale, sweep);
    drop(node, &sweep->former, NULL);
    const bool is_refused = !node->traits->sweeps_without_journal &&
                            sweep->confirmed_count >= BREAKER_COUNT_MIN &&
                            sweep->confirmed_count * UINT64_C(1000000) >
                                tracked_count * node->config.stale_local_sweep_max_ppm;
    if (is_refused) {
        node_log(node, RP_LOG_ERROR,
                 "the sweep removes nothing: the copies of deleted files exceed "
                 "stale_local_sweep_max_fraction");
    }
    sweep->cursor = is_refused ? NULL : sweep->candidates;
    remove_next(sweep, 0);
}

/* The ten minutes begin again after a pass that was skipped. */
static void skip(struct node_sweep *sweep)
{
    drop(sweep->node, &sweep->candidates, NULL);
}

static void on_barrier(void *owner, int error)
{
    struct node_sweep *sweep = owner;
    sweep->awaits_barrier = false;
    if (error != 0) {
        skip(sweep);
    } else {
        scan(sweep);
    }
}

static void on_timer(void *context)
{
    struct node_sweep *sweep = context;
    struct rp_node *node = sweep->node;
    node_arm_after(node, &sweep->timer, RP_SWEEP_INTERVAL_NS);
    if (!node_sweep_is_idle(node)) {
        return;
    }
    if (!rp_node_awaits_sweep(node)) {
        skip(sweep);
        return;
    }
    if (node->traits->sweeps_without_journal) { /* The release may lack the barrier's command. */
        scan(sweep);
        return;
    }
    sweep->awaits_barrier = true;
    node_barrier_begin(&sweep->barrier, rp_config_barrier_timeout(&node->config, node->traits));
}

void node_sweep_start(struct rp_node *node)
{
    if (is_enabled(node)) {
        node_arm_after(node, &node->sweep->timer, RP_SWEEP_INTERVAL_NS);
    }
}

void node_sweep_stop(struct rp_node *node)
{
    node_disarm(node, &node->sweep->timer);
    node_barrier_cancel(&node->sweep->barrier);
    node->sweep->awaits_barrier = false;
    node->sweep->cursor = NULL;
}

bool node_sweep_is_idle(const struct rp_node *node)
{
    return !node->sweep->call.is_in_flight && !node->sweep->awaits_barrier;
}

static int init_part(struct rp_node *node, void *state)
{
    struct node_sweep *sweep = state;
    node->sweep = sweep;
    sweep->node = node;
    node_timer_init(&sweep->timer, on_timer, sweep);
    node_barrier_init(&sweep->barrier, node, on_barrier, sweep);
    node_call_init(&sweep->call, node, sweep);
    return 0;
}

static void clear_part(struct rp_node *node)
{
    node_barrier_clear(&node->sweep->barrier);
    drop(node, &node->sweep->candidates, NULL);
}

const struct node_part NODE_SWEEP_PART = {sizeof(struct node_sweep), init_part, clear_part};
