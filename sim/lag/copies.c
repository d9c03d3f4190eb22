#include <math.h>
#include <stdlib.h>

#include "sim/lag/copies_internal.h"

struct sim_lag_copies *sim_lag_copies_new(const struct rp_alloc *alloc, struct sim_paths *paths)
{
    struct sim_lag_copies *copies = sim_allocate(alloc, sizeof *copies);
    copies->alloc = alloc;
    copies->paths = paths;
    copies->over_ns = RP_TIME_NEVER;
    rp_arena_init(&copies->arena, alloc);
    rp_table_init(&copies->servers, alloc);
    return copies;
}

void sim_lag_copies_free(struct sim_lag_copies *copies)
{
    if (copies == NULL) {
        return;
    }
    const struct rp_alloc *alloc = copies->alloc;
    size_t cursor = 0;
    for (struct lag_node *node; (node = sim_dense_next(&copies->nodes, &cursor)) != NULL;) {
        sim_dense_release_all(alloc, &node->open);
    }
    rp_table_clear(&copies->servers);
    rp_arena_clear(&copies->arena);
    rp_release(alloc, (void *)copies->nodes.items);
    free(copies->windows.items);
    free(copies->ended.items);
    rp_release(alloc, copies);
}

void sim_lag_omit_stages(struct sim_lag_copies *copies)
{
    copies->omits_stages = true;
}

/* ---- The scenario ---------------------------------------------------------------------------- */

void sim_lag_story_begins(struct sim_lag_copies *copies, rp_time_ns now_ns)
{
    RP_ASSERT(!copies->is_begun);
    copies->is_begun = true;
    copies->zero_ns = now_ns;
    sim_lag_window_begins(copies, "", now_ns);
}

void sim_lag_window_begins(struct sim_lag_copies *copies, const char *name, rp_time_ns now_ns)
{
    RP_ASSERT(copies->is_begun && copies->over_ns == RP_TIME_NEVER);
    *SIM_APPEND(copies->windows) =
        (struct lag_window){sim_arena_copy(&copies->arena, rp_view_text(name)), now_ns};
}

void sim_lag_story_ends(struct sim_lag_copies *copies, rp_time_ns now_ns)
{
    copies->over_ns = now_ns;
}

size_t lag_window_index_at(const struct sim_lag_copies *copies, rp_time_ns from_ns)
{
    size_t window = copies->windows.count - 1;
    while (window > 0 && copies->windows.items[window].from_ns > from_ns) {
        window -= 1;
    }
    return window;
}

double lag_seconds(rp_time_ns span_ns)
{
    return span_ns == RP_TIME_NEVER ? INFINITY : (double)span_ns / 1e9;
}

double lag_scenario_time_s(const struct sim_lag_copies *copies, rp_time_ns time_ns)
{
    return time_ns >= copies->zero_ns ? lag_seconds(time_ns - copies->zero_ns)
                                      : -lag_seconds(copies->zero_ns - time_ns);
}

/* ---- Nodes ------------------------------------------------------------------------------------ */

static struct lag_node *get_or_create_node(struct sim_lag_copies *copies, uint64_t number)
{
    struct lag_node *node = sim_dense_get(&copies->nodes, number);
    if (node == NULL) {
        node = sim_arena_allocate(&copies->arena, sizeof *node);
        sim_dense_put(copies->alloc, &copies->nodes, number, node);
    }
    return node;
}

bool sim_lag_life_begins(struct sim_lag_copies *copies, uint64_t number, struct rp_view label,
                         struct rp_view id, rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    RP_ASSERT(!node->is_up);
    bool is_first = node->label.length_bytes == 0;
    bool is_lacking = is_first || node->has_lost;
    if (is_first) {
        node->label = label;
        node->scope_bytes = label.length_bytes - id.length_bytes;
        node->first_start_ns = now_ns;
    }
    node->is_up = true;
    node->has_lost = false;
    node->changed_ns = now_ns;
    return is_lacking;
}

void sim_lag_life_ends(struct sim_lag_copies *copies, uint64_t number, rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    if (node->is_up) { /* After a failed start the node is already down. */
        node->uptime_ns = lag_uptime(node, now_ns);
        node->is_up = false;
        node->changed_ns = now_ns;
    }
}

/* ---- Ends ------------------------------------------------------------------------------------- */

/* Appends a record of a finished file copy and returns it. The pointer is valid until the next call. */
static struct lag_ended_copy *append_finished_copy(struct sim_lag_copies *copies,
                                                   const struct lag_node *node,
                                                   const struct lag_pending_copy *open,
                                                   enum sim_lag_end end)
{
    struct lag_ended_copy *ended = SIM_APPEND(copies->ended);
    *ended = (struct lag_ended_copy){
        .version = open->version,
        .from_ns = open->from_ns,
        .lag_ns = RP_TIME_NEVER,
        .node = node,
        .kind = (uint8_t)open->kind,
        .end = (uint8_t)end,
    };
    return ended;
}

/* Refills (copies of files that a node lost) are reported separately, so they never count among the slowest copies. */
static void record_if_among_slowest(struct sim_lag_copies *copies,
                                    const struct lag_pending_copy *open,
                                    const struct lag_ended_copy *ended, const rp_time_ns *stages_ns)
{
    struct lag_slow_copy slow = {
        .version = open->version,
        .node = ended->node,
        .lag_ns = ended->lag_ns,
        .attempts = open->attempts,
    };
    memcpy(slow.stages_ns, stages_ns, sizeof slow.stages_ns);
    if (open->kind != SIM_LAG_REFILL) {
        lag_keep_if_slowest(copies, &slow);
    }
}

void sim_lag_arrives(struct sim_lag_copies *copies, struct rp_view path, uint64_t number,
                     rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    struct lag_pending_copy *open =
        sim_dense_take(&node->open, sim_paths_get(copies->paths, path)->number);
    if (open == NULL) {
        return;
    }
    struct lag_ended_copy *ended = append_finished_copy(
        copies, node, open, now_ns > copies->over_ns ? SIM_LAG_AFTER_STORY : SIM_LAG_ARRIVED);
    ended->lag_ns = now_ns - open->from_ns;
    if (!copies->omits_stages) {
        lag_split_into_stages(node, open, now_ns, ended->stages_ns);
    }
    record_if_among_slowest(copies, open, ended, ended->stages_ns);
    rp_release(copies->alloc, open);
}

void sim_lag_lapses(struct sim_lag_copies *copies, struct rp_view path, uint64_t number,
                    enum sim_lag_end end)
{
    struct lag_node *node = get_or_create_node(copies, number);
    struct lag_pending_copy *open =
        sim_dense_take(&node->open, sim_paths_get(copies->paths, path)->number);
    if (open != NULL) {
        (void)append_finished_copy(copies, node, open, end);
        rp_release(copies->alloc, open);
    }
}

/* The node is not expected to have files that were committed after its last stop, so they are not counted. */
void sim_lag_retires(struct sim_lag_copies *copies, uint64_t number)
{
    struct lag_node *node = get_or_create_node(copies, number);
    size_t cursor = 0;
    RP_ASSERT(!node->is_up);
    node->is_retired = true;
    for (struct lag_pending_copy *open; (open = sim_dense_next(&node->open, &cursor)) != NULL;) {
        if (open->from_ns < node->changed_ns) {
            (void)append_finished_copy(copies, node, open, SIM_LAG_RETIRED);
        }
    }
    sim_dense_release_all(copies->alloc, &node->open);
}

/* ---- Files ------------------------------------------------------------------------------------ */

const struct sim_lag_version *sim_lag_commits(struct sim_lag_copies *copies, struct rp_view path,
                                              uint64_t index, rp_time_ns now_ns)
{
    struct sim_lag_version *version = sim_arena_allocate(&copies->arena, sizeof *version);
    *version = (struct sim_lag_version){
        .path = sim_paths_get(copies->paths, path),
        .commit_ns = now_ns,
        .number = copies->version_count++,
        .index = index,
    };
    return version;
}

static void start_tracking_copy(struct sim_lag_copies *copies,
                                const struct sim_lag_version *version, struct lag_node *node,
                                enum sim_lag_kind kind, rp_time_ns now_ns)
{
    if (!copies->is_begun || copies->is_closed || node->is_retired ||
        sim_dense_get(&node->open, version->path->number) != NULL) {
        return;
    }
    struct lag_pending_copy *open = sim_must(rp_allocate(copies->alloc, sizeof *open));
    *open = (struct lag_pending_copy){
        .version = version,
        .from_ns = now_ns,
        .kind = kind,
        .milestones = {lag_uptime(node, now_ns), RP_TIME_NEVER, RP_TIME_NEVER, RP_TIME_NEVER,
                       RP_TIME_NEVER},
    };
    sim_dense_put(copies->alloc, &node->open, version->path->number, open);
}

/* Skips a node that has never started: sim_lag_lacks begins to track its missing files at its first start. */
void sim_lag_owes(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                  uint64_t number, rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    if (node->label.length_bytes != 0) {
        start_tracking_copy(copies, version, node, SIM_LAG_ORDINARY, now_ns);
    }
}

void sim_lag_lacks(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                   uint64_t number, rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    if (!node->is_up) {
        node->has_lost = true;
        return;
    }
    start_tracking_copy(copies, version, node,
                        now_ns == node->first_start_ns ? SIM_LAG_FILL : SIM_LAG_REFILL, now_ns);
}

/* ---- The end ---------------------------------------------------------------------------------- */

int lag_compare_copies(const struct sim_lag_version *left, const struct lag_node *left_node,
                       const struct sim_lag_version *right, const struct lag_node *right_node)
{
    if (left->commit_ns != right->commit_ns) {
        return left->commit_ns < right->commit_ns ? -1 : 1;
    }
    int order = rp_view_compare(left_node->label, right_node->label);
    order = order != 0 ? order : rp_view_compare(left->path->text, right->path->text);
    return order != 0 ? order : (left->number > right->number) - (left->number < right->number);
}

static int compare_labels(const void *left_pointer, const void *right_pointer)
{
    const struct lag_node *const *left = left_pointer, *const *right = right_pointer;
    return rp_view_compare((*left)->label, (*right)->label);
}

static void rank_nodes_by_label(struct sim_lag_copies *copies)
{
    struct lag_node **nodes =
        (struct lag_node **)sim_calloc(copies->nodes.max + 1, sizeof(struct lag_node *));
    size_t cursor = 0;
    uint32_t count = 0;
    while ((nodes[count] = sim_dense_next(&copies->nodes, &cursor)) != NULL) {
        count += 1;
    }
    qsort((void *)nodes, count, sizeof(struct lag_node *), compare_labels);
    for (uint32_t rank = 0; rank < count; rank += 1) {
        nodes[rank]->rank = rank;
    }
    free((void *)nodes);
}

static void mark_pending_copies_missing(struct sim_lag_copies *copies, struct lag_node *node,
                                        rp_time_ns now_ns)
{
    size_t cursor = 0;
    for (struct lag_pending_copy *open; (open = sim_dense_next(&node->open, &cursor)) != NULL;) {
        rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT] = {0};
        if (!copies->omits_stages) {
            lag_split_into_stages(node, open, now_ns, stages_ns);
        }
        record_if_among_slowest(
            copies, open, append_finished_copy(copies, node, open, SIM_LAG_MISSING), stages_ns);
    }
    sim_dense_release_all(copies->alloc, &node->open);
}

void sim_lag_closes(struct sim_lag_copies *copies, rp_time_ns now_ns)
{
    size_t cursor = 0;
    for (struct lag_node *node; (node = sim_dense_next(&copies->nodes, &cursor)) != NULL;) {
        mark_pending_copies_missing(copies, node, now_ns);
    }
    copies->is_closed = true;
    rank_nodes_by_label(copies);
}
