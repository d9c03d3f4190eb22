#include <math.h>
#include <stdlib.h>

#include "sim/lag/copies_internal.h"

/* ---- Birth and death -------------------------------------------------------------------------- */

static char *copy_text(const struct rp_alloc *alloc, struct rp_view text)
{
    char *copy = rp_allocate(alloc, text.length_bytes + 1);
    RP_ASSERT(copy != NULL);
    if (text.length_bytes != 0) {
        memcpy(copy, text.bytes, text.length_bytes);
    }
    copy[text.length_bytes] = '\0';
    return copy;
}

static void add_window(struct sim_lag_copies *copies, const char *name, rp_time_ns now_ns)
{
    copies->windows = rp_resize(copies->alloc, copies->windows,
                                (copies->window_count + 1) * sizeof copies->windows[0]);
    RP_ASSERT(copies->windows != NULL);
    copies->windows[copies->window_count++] =
        (struct lag_window){copy_text(copies->alloc, rp_view_text(name)), now_ns};
}

int sim_lag_copies_new(const struct rp_alloc *alloc, struct sim_paths *paths,
                       struct sim_lag_copies **copies_out)
{
    struct sim_lag_copies *copies = rp_allocate_zeroed(alloc, sizeof *copies);
    if (copies == NULL) {
        return RP_ERR_NOMEM;
    }
    copies->alloc = alloc;
    copies->paths = paths;
    copies->over_ns = RP_TIME_NEVER;
    rp_table_init(&copies->servers, alloc);
    *copies_out = copies;
    return 0;
}

static void free_table(struct rp_table *table, const struct rp_alloc *alloc)
{
    size_t cursor = 0;
    for (void *value; (value = rp_table_next(table, &cursor)) != NULL;) {
        rp_release(alloc, value);
    }
    rp_table_clear(table);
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
    for (struct sim_lag_version *next, *version = copies->versions; version != NULL;
         version = next) {
        next = version->next;
        rp_release(alloc, version);
    }
    for (size_t row = 0; row < copies->window_count; row += 1) {
        rp_release(alloc, copies->windows[row].name);
    }
    free_table(&copies->servers, alloc);
    rp_release(alloc, copies->windows);
    sim_dense_release_all(alloc, &copies->nodes);
    rp_release(alloc, copies->ended);
    rp_release(alloc, copies);
}

/* ---- The story -------------------------------------------------------------------------------- */

void sim_lag_story_begins(struct sim_lag_copies *copies, rp_time_ns now_ns)
{
    RP_ASSERT(!copies->is_begun);
    copies->is_begun = true;
    copies->zero_ns = now_ns;
    add_window(copies, "", now_ns);
}

void sim_lag_window_begins(struct sim_lag_copies *copies, const char *name, rp_time_ns now_ns)
{
    RP_ASSERT(copies->is_begun && copies->over_ns == RP_TIME_NEVER);
    add_window(copies, name, now_ns);
}

void sim_lag_story_ends(struct sim_lag_copies *copies, rp_time_ns now_ns)
{
    copies->over_ns = now_ns;
}

size_t lag_window_of(const struct sim_lag_copies *copies, rp_time_ns from_ns)
{
    size_t window = copies->window_count - 1;
    while (window > 0 && copies->windows[window].from_ns > from_ns) {
        window -= 1;
    }
    return window;
}

double lag_seconds(rp_time_ns span_ns)
{
    return span_ns == RP_TIME_NEVER ? INFINITY : (double)span_ns / 1e9;
}

double lag_moment(const struct sim_lag_copies *copies, rp_time_ns time_ns)
{
    return time_ns >= copies->zero_ns ? lag_seconds(time_ns - copies->zero_ns)
                                      : -lag_seconds(copies->zero_ns - time_ns);
}

/* ---- Nodes ------------------------------------------------------------------------------------ */

static struct lag_node *node_of(struct sim_lag_copies *copies, uint64_t number)
{
    struct lag_node *node = sim_dense_get(&copies->nodes, number);
    if (node == NULL) {
        node = rp_allocate_zeroed(copies->alloc, sizeof *node);
        RP_ASSERT(node != NULL);
        sim_dense_put(copies->alloc, &copies->nodes, number, node);
    }
    return node;
}

bool sim_lag_life_begins(struct sim_lag_copies *copies, uint64_t number, struct rp_view label,
                         struct rp_view id, rp_time_ns now_ns)
{
    struct lag_node *node = node_of(copies, number);
    RP_ASSERT(!node->is_up);
    bool is_first = node->label.length_bytes == 0;
    bool is_lacking = is_first || node->has_lost;
    if (is_first) {
        node->label = label;
        node->scope_bytes = label.length_bytes - id.length_bytes;
        node->born_ns = now_ns;
    }
    node->is_up = true;
    node->has_lost = false;
    node->changed_ns = now_ns;
    return is_lacking;
}

void sim_lag_life_ends(struct sim_lag_copies *copies, uint64_t number, rp_time_ns now_ns)
{
    struct lag_node *node = node_of(copies, number);
    if (node->is_up) { /* else its start failed */
        node->ran_ns = lag_running_time(node, now_ns);
        node->is_up = false;
        node->changed_ns = now_ns;
    }
}

/* ---- Ends ------------------------------------------------------------------------------------- */

/* Gives the new record, which is valid until the next one. */
static struct lag_ended *add_ended(struct sim_lag_copies *copies, const struct lag_node *node,
                                   const struct lag_open *open, enum sim_lag_end end)
{
    if (copies->ended_count == copies->ended_max) {
        copies->ended_max = copies->ended_max == 0 ? 256 : copies->ended_max * 2;
        copies->ended =
            rp_resize(copies->alloc, copies->ended, copies->ended_max * sizeof copies->ended[0]);
        RP_ASSERT(copies->ended != NULL);
    }
    struct lag_ended *ended = &copies->ended[copies->ended_count++];
    *ended = (struct lag_ended){
        .version = open->version,
        .from_ns = open->from_ns,
        .lag_ns = RP_TIME_NEVER,
        .node = node,
        .kind = (uint8_t)open->kind,
        .end = (uint8_t)end,
    };
    return ended;
}

/* Refills have lags of their own, and no share in what is said of all copies. */
static void note_slow(struct sim_lag_copies *copies, const struct lag_open *open,
                      const struct lag_ended *ended, const rp_time_ns *stages_ns)
{
    struct lag_slow slow = {
        .version = open->version,
        .node = ended->node,
        .lag_ns = ended->lag_ns,
        .attempts = open->attempts,
    };
    memcpy(slow.stages_ns, stages_ns, sizeof slow.stages_ns);
    if (open->kind != SIM_LAG_REFILL) {
        lag_note_slow(copies, &slow);
    }
}

void sim_lag_arrives(struct sim_lag_copies *copies, struct rp_view path, uint64_t number,
                     rp_time_ns now_ns)
{
    struct lag_node *node = node_of(copies, number);
    struct lag_open *open = sim_dense_take(&node->open, sim_paths_get(copies->paths, path)->number);
    if (open == NULL) {
        return;
    }
    struct lag_ended *ended = add_ended(
        copies, node, open, now_ns > copies->over_ns ? SIM_LAG_AFTER_STORY : SIM_LAG_ARRIVED);
    ended->lag_ns = now_ns - open->from_ns;
    lag_stages(node, open, now_ns, ended->stages_ns);
    note_slow(copies, open, ended, ended->stages_ns);
    rp_release(copies->alloc, open);
}

void sim_lag_lapses(struct sim_lag_copies *copies, struct rp_view path, uint64_t number,
                    enum sim_lag_end end)
{
    struct lag_node *node = node_of(copies, number);
    struct lag_open *open = sim_dense_take(&node->open, sim_paths_get(copies->paths, path)->number);
    if (open != NULL) {
        (void)add_ended(copies, node, open, end);
        rp_release(copies->alloc, open);
    }
}

/* What was committed after its end is nobody's loss. */
void sim_lag_retires(struct sim_lag_copies *copies, uint64_t number)
{
    struct lag_node *node = node_of(copies, number);
    size_t cursor = 0;
    RP_ASSERT(!node->is_up);
    node->is_retired = true;
    for (struct lag_open *open; (open = sim_dense_next(&node->open, &cursor)) != NULL;) {
        if (open->from_ns < node->changed_ns) {
            (void)add_ended(copies, node, open, SIM_LAG_RETIRED);
        }
    }
    sim_dense_release_all(copies->alloc, &node->open);
}

/* ---- Files ------------------------------------------------------------------------------------ */

const struct sim_lag_version *sim_lag_commits(struct sim_lag_copies *copies, struct rp_view path,
                                              uint64_t index, rp_time_ns now_ns)
{
    struct sim_lag_version *version = rp_allocate(copies->alloc, sizeof *version);
    RP_ASSERT(version != NULL);
    *version = (struct sim_lag_version){
        .next = copies->versions,
        .path = sim_paths_get(copies->paths, path),
        .commit_ns = now_ns,
        .number = copies->version_count++,
        .index = index,
    };
    copies->versions = version;
    return version;
}

static void open_copy(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                      struct lag_node *node, enum sim_lag_kind kind, rp_time_ns now_ns)
{
    if (!copies->is_begun || copies->is_closed || node->is_retired ||
        sim_dense_get(&node->open, version->path->number) != NULL) {
        return;
    }
    struct lag_open *open = rp_allocate(copies->alloc, sizeof *open);
    RP_ASSERT(open != NULL);
    *open = (struct lag_open){
        .version = version,
        .from_ns = now_ns,
        .kind = kind,
        .marks = {lag_running_time(node, now_ns), RP_TIME_NEVER, RP_TIME_NEVER, RP_TIME_NEVER,
                  RP_TIME_NEVER},
    };
    sim_dense_put(copies->alloc, &node->open, version->path->number, open);
}

/* A node that is not born yet will lack it. */
void sim_lag_owes(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                  uint64_t number, rp_time_ns now_ns)
{
    struct lag_node *node = node_of(copies, number);
    if (node->label.length_bytes != 0) {
        open_copy(copies, version, node, SIM_LAG_ORDINARY, now_ns);
    }
}

void sim_lag_lacks(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                   uint64_t number, rp_time_ns now_ns)
{
    struct lag_node *node = node_of(copies, number);
    if (!node->is_up) {
        node->has_lost = true;
        return;
    }
    open_copy(copies, version, node, now_ns == node->born_ns ? SIM_LAG_FILL : SIM_LAG_REFILL,
              now_ns);
}

/* ---- The end ---------------------------------------------------------------------------------- */

int lag_order(const struct sim_lag_version *left, const struct lag_node *left_node,
              const struct sim_lag_version *right, const struct lag_node *right_node)
{
    if (left->commit_ns != right->commit_ns) {
        return left->commit_ns < right->commit_ns ? -1 : 1;
    }
    int order = rp_view_compare(left_node->label, right_node->label);
    order = order != 0 ? order : rp_view_compare(left->path->text, right->path->text);
    return order != 0 ? order : (left->number > right->number) - (left->number < right->number);
}

static int order_of_labels(const void *left_pointer, const void *right_pointer)
{
    const struct lag_node *const *left = left_pointer, *const *right = right_pointer;
    return rp_view_compare((*left)->label, (*right)->label);
}

static void rank_nodes(struct sim_lag_copies *copies)
{
    struct lag_node **nodes =
        (struct lag_node **)lag_report_rows(copies->nodes.max, sizeof(struct lag_node *));
    size_t cursor = 0;
    uint32_t count = 0;
    while ((nodes[count] = sim_dense_next(&copies->nodes, &cursor)) != NULL) {
        count += 1;
    }
    qsort((void *)nodes, count, sizeof(struct lag_node *), order_of_labels);
    for (uint32_t rank = 0; rank < count; rank += 1) {
        nodes[rank]->rank = rank;
    }
    free((void *)nodes);
}

static void close_node(struct sim_lag_copies *copies, struct lag_node *node, rp_time_ns now_ns)
{
    size_t cursor = 0;
    for (struct lag_open *open; (open = sim_dense_next(&node->open, &cursor)) != NULL;) {
        rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT];
        lag_stages(node, open, now_ns, stages_ns);
        note_slow(copies, open, add_ended(copies, node, open, SIM_LAG_MISSING), stages_ns);
    }
    sim_dense_release_all(copies->alloc, &node->open);
}

void sim_lag_closes(struct sim_lag_copies *copies, rp_time_ns now_ns)
{
    size_t cursor = 0;
    for (struct lag_node *node; (node = sim_dense_next(&copies->nodes, &cursor)) != NULL;) {
        close_node(copies, node, now_ns);
    }
    copies->is_closed = true;
    rank_nodes(copies);
}
