#include "sim/lag/staleness.h"

#include <math.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "sim/base/csv.h"
#include "sim/base/dense.h"

/* Files that a node has lacked since the same moment. */
struct batch {
    rp_time_ns since_ns;
    uint64_t file_count; /* that it lacks still */
};

/* From this moment to the next one. */
struct moment {
    rp_time_ns at_ns;
    rp_time_ns since_ns; /* of the oldest batch; NEVER: nothing is lacking */
    rp_time_ns ready_ns; /* ready since then; only where it says so */
    enum sim_node_says says;
};

struct node {
    uint32_t *batch_of; /* owned; by file: 1 + number of its batch, 0: it is not lacking */
    size_t file_max;
    struct batch *batches; /* owned; oldest first; those before `first` are empty */
    size_t first, batch_count, batch_max;
    uint32_t number;        /* of batches[0] */
    struct moment *moments; /* owned */
    size_t moment_count, moment_max;
};

struct sim_staleness {
    const struct rp_alloc *alloc; /* borrowed */
    struct node *nodes;           /* owned */
    size_t node_count, node_max;  /* those that were told of, and room */
    bool is_over;
    rp_time_ns end_ns;
};

int sim_staleness_new(const struct rp_alloc *alloc, struct sim_staleness **stale_out)
{
    *stale_out = rp_allocate_zeroed(alloc, sizeof **stale_out);
    if (*stale_out == NULL) {
        return RP_ERR_NOMEM;
    }
    (*stale_out)->alloc = alloc;
    return 0;
}

void sim_staleness_free(struct sim_staleness *stale)
{
    if (stale == NULL) {
        return;
    }
    for (size_t number = 0; number < stale->node_count; number += 1) {
        rp_release(stale->alloc, stale->nodes[number].batch_of);
        rp_release(stale->alloc, stale->nodes[number].batches);
        rp_release(stale->alloc, stale->nodes[number].moments);
    }
    rp_release(stale->alloc, stale->nodes);
    rp_release(stale->alloc, stale);
}

/* ---- Recording --------------------------------------------------------------------------------- */

static struct node *node_of(struct sim_staleness *stale, uint64_t number)
{
    stale->nodes = sim_dense_reserve(stale->alloc, stale->nodes, &stale->node_max, number + 1,
                                     sizeof *stale->nodes);
    stale->node_count = stale->node_count > number ? stale->node_count : number + 1;
    return &stale->nodes[number];
}

static enum sim_node_says says_of(const struct node *node)
{
    return node->moment_count == 0 ? SIM_NODE_ABSENT : node->moments[node->moment_count - 1].says;
}

static rp_time_ns oldest_of(const struct node *node)
{
    return node->first == node->batch_count ? RP_TIME_NEVER : node->batches[node->first].since_ns;
}

/* What lasts for no time is not kept. */
static void note(const struct sim_staleness *stale, struct node *node, enum sim_node_says says,
                 rp_time_ns now_ns)
{
    struct moment moment = {now_ns, oldest_of(node), now_ns, says};
    if (node->moment_count != 0 && node->moments[node->moment_count - 1].at_ns == now_ns) {
        node->moment_count -= 1;
    }
    const struct moment *last =
        node->moment_count == 0 ? NULL : &node->moments[node->moment_count - 1];
    if (last != NULL && last->since_ns == moment.since_ns && last->says == says) {
        return;
    }
    if (last != NULL && last->says == says) {
        moment.ready_ns = last->ready_ns;
    }
    node->moments = sim_dense_reserve(stale->alloc, node->moments, &node->moment_max,
                                      node->moment_count + 1, sizeof *node->moments);
    node->moments[node->moment_count++] = moment;
}

/* Batches that are empty now make room for later ones. */
static void drop_empty(struct node *node)
{
    while (node->first < node->batch_count && node->batches[node->first].file_count == 0) {
        node->first += 1;
    }
    if (node->first * 2 > node->batch_count) {
        node->batch_count -= node->first;
        node->number += (uint32_t)node->first;
        memmove(node->batches, node->batches + node->first,
                node->batch_count * sizeof *node->batches);
        node->first = 0;
    }
}

static void add_lacking(const struct sim_staleness *stale, struct node *node, uint32_t file,
                        rp_time_ns now_ns)
{
    if (node->batch_count == node->first ||
        node->batches[node->batch_count - 1].since_ns != now_ns) {
        node->batches = sim_dense_reserve(stale->alloc, node->batches, &node->batch_max,
                                          node->batch_count + 1, sizeof *node->batches);
        node->batches[node->batch_count++] = (struct batch){now_ns, 0};
    }
    node->batches[node->batch_count - 1].file_count += 1;
    node->batch_of = sim_dense_reserve(stale->alloc, node->batch_of, &node->file_max,
                                       (size_t)file + 1, sizeof *node->batch_of);
    node->batch_of[file] = node->number + (uint32_t)node->batch_count;
}

void sim_staleness_lacks(struct sim_staleness *stale, uint64_t number, uint32_t file,
                         bool is_lacking, rp_time_ns now_ns)
{
    if (stale->is_over) {
        return;
    }
    struct node *node = node_of(stale, number);
    if ((file < node->file_max && node->batch_of[file] != 0) == is_lacking) {
        return;
    }
    if (is_lacking) {
        add_lacking(stale, node, file, now_ns);
    } else {
        node->batches[node->batch_of[file] - 1 - node->number].file_count -= 1;
        node->batch_of[file] = 0;
        drop_empty(node);
    }
    note(stale, node, says_of(node), now_ns);
}

void sim_staleness_says(struct sim_staleness *stale, uint64_t number, enum sim_node_says says,
                        rp_time_ns now_ns)
{
    if (stale->is_over) {
        return;
    }
    struct node *node = node_of(stale, number);
    for (size_t row = node->first; row < node->batch_count && says_of(node) == SIM_NODE_ABSENT;
         row += 1) {
        node->batches[row].since_ns = now_ns; /* nobody lacks anything before birth */
    }
    note(stale, node, says, now_ns);
}

void sim_staleness_retire(struct sim_staleness *stale, uint64_t number)
{
    struct node *node = node_of(stale, number);
    while (node->moment_count > 1 && says_of(node) == SIM_NODE_DOWN &&
           node->moments[node->moment_count - 2].says == SIM_NODE_DOWN) {
        node->moment_count -= 1;
    }
    if (says_of(node) == SIM_NODE_DOWN) {
        node->moments[node->moment_count - 1].says = SIM_NODE_ABSENT;
    }
}

void sim_staleness_end(struct sim_staleness *stale, rp_time_ns now_ns)
{
    stale->is_over = true;
    stale->end_ns = now_ns;
}

/* ---- Reading ----------------------------------------------------------------------------------- */

/* A stretch of time in which nothing changed but the age of what is lacking. */
struct stretch {
    rp_time_ns from_ns, to_ns, since_ns;
    rp_time_ns ready_since_ns; /* since then it has been ready and lacked that file */
    enum sim_node_says says;
};

static struct stretch stretch_at(const struct sim_staleness *stale, const struct node *node,
                                 size_t row)
{
    const struct moment *moment = &node->moments[row];
    bool is_last = row + 1 == node->moment_count;
    return (struct stretch){
        .from_ns = moment->at_ns,
        .to_ns = is_last ? stale->end_ns : moment[1].at_ns,
        .since_ns = moment->since_ns,
        .ready_since_ns = moment->since_ns > moment->ready_ns ? moment->since_ns : moment->ready_ns,
        .says = moment->says,
    };
}

/* From when on the node is behind in it; its end: never. */
static rp_time_ns behind_from(const struct stretch *stretch)
{
    rp_time_ns stale_ns = rp_time_add(stretch->ready_since_ns, SIM_STALENESS_FRESH_NS);
    if (stretch->says != SIM_NODE_READY || stale_ns >= stretch->to_ns) {
        return stretch->to_ns;
    }
    return stale_ns > stretch->from_ns ? stale_ns : stretch->from_ns;
}

static double staleness_s(rp_time_ns since_ns, rp_time_ns at_ns)
{
    return since_ns >= at_ns ? 0 : (double)(at_ns - since_ns) / 1e9;
}

static bool is_born(const struct node *node)
{
    size_t row = 0;
    while (row < node->moment_count && node->moments[row].says == SIM_NODE_ABSENT) {
        row += 1;
    }
    return row < node->moment_count;
}

static void sum_up(const struct sim_staleness *stale, const struct node *node,
                   struct sim_lag_staleness *sums)
{
    rp_time_ns behind_ns = 0, not_ready_ns = 0, down_ns = 0;
    for (size_t row = 0; row < node->moment_count; row += 1) {
        struct stretch stretch = stretch_at(stale, node, row);
        rp_time_ns length_ns = stretch.to_ns - stretch.from_ns;
        double oldest_s = staleness_s(stretch.since_ns, stretch.to_ns);
        if (stretch.says != SIM_NODE_ABSENT && oldest_s > sums->max_s) {
            sums->max_s = oldest_s;
            sums->max_at_s = (double)stretch.to_ns / 1e9;
        }
        double ready_s = staleness_s(stretch.ready_since_ns, stretch.to_ns);
        if (stretch.says == SIM_NODE_READY &&
            !(ready_s <= sums->ready_max_s)) { /* NaN: the first */
            sums->ready_max_s = ready_s;
        }
        behind_ns += stretch.to_ns - behind_from(&stretch);
        not_ready_ns += stretch.says == SIM_NODE_NOT_READY ? length_ns : 0;
        down_ns += stretch.says == SIM_NODE_DOWN ? length_ns : 0;
    }
    sums->behind_s = (double)behind_ns / 1e9;
    sums->not_ready_s = (double)not_ready_ns / 1e9;
    sums->down_s = (double)down_ns / 1e9;
}

static char *copy_name(struct rp_view name)
{
    char *copy = malloc(name.length_bytes + 1);
    RP_ASSERT(copy != NULL);
    memcpy(copy, name.bytes, name.length_bytes);
    copy[name.length_bytes] = '\0';
    return copy;
}

void sim_staleness_report(const struct sim_staleness *stale, const struct rp_view *names,
                          struct sim_lag_report *report)
{
    report->staleness = calloc(stale->node_count + 1, sizeof *report->staleness);
    RP_ASSERT(report->staleness != NULL);
    for (size_t number = 0; number < stale->node_count; number += 1) {
        if (is_born(&stale->nodes[number])) {
            struct sim_lag_staleness *row = &report->staleness[report->staleness_count++];
            row->node = copy_name(names[number]);
            row->max_at_s = row->ready_max_s = NAN;
            sum_up(stale, &stale->nodes[number], row);
        }
    }
}

/* ---- Files --------------------------------------------------------------------------------------- */

static int draw_corner(rp_time_ns at_ns, rp_time_ns since_ns, struct rp_view name, FILE *file)
{
    sim_csv_name(name, file);
    (void)fprintf(file, ",%.9f,%.9f\n", (double)at_ns / 1e9, staleness_s(since_ns, at_ns));
    return 0;
}

/* Both ends of each straight line; where one ends as high as the next one begins, that corner once. */
static int write_curve(const struct sim_staleness *stale, const struct node *node,
                       struct rp_view name, FILE *file)
{
    int error = 0;
    bool is_joined = false;
    for (size_t row = 0; row < node->moment_count && error == 0;) {
        struct stretch line = stretch_at(stale, node, row);
        row += 1;
        if (line.says == SIM_NODE_ABSENT) {
            is_joined = false;
            continue;
        }
        while (row < node->moment_count && node->moments[row].since_ns == line.since_ns &&
               node->moments[row].says != SIM_NODE_ABSENT) {
            line.to_ns = stretch_at(stale, node, row).to_ns;
            row += 1;
        }
        error = is_joined ? 0 : draw_corner(line.from_ns, line.since_ns, name, file);
        error = error == 0 ? draw_corner(line.to_ns, line.since_ns, name, file) : error;
        is_joined =
            row < node->moment_count && staleness_s(line.since_ns, line.to_ns) ==
                                            staleness_s(node->moments[row].since_ns, line.to_ns);
    }
    return error;
}

int sim_staleness_write_curves(const struct sim_staleness *stale, const struct rp_view *names,
                               FILE *file)
{
    (void)fputs("node,time_s,staleness_s\n", file);
    int error = 0;
    for (size_t number = 0; number < stale->node_count && error == 0; number += 1) {
        error = write_curve(stale, &stale->nodes[number], names[number], file);
    }
    return error != 0 ? error : ferror(file) ? RP_ERR_IO : 0;
}

/* A lane is written when another state follows. */
struct lane {
    const char *state; /* NULL: none is begun */
    rp_time_ns from_ns, to_ns;
};

static int end_lane(struct lane *lane, struct rp_view name, FILE *file)
{
    int error = 0;
    if (lane->state != NULL && lane->from_ns < lane->to_ns) {
        sim_csv_name(name, file);
        (void)fprintf(file, ",%.9f,%.9f,%s\n", (double)lane->from_ns / 1e9,
                      (double)lane->to_ns / 1e9, lane->state);
    }
    lane->state = NULL;
    return error;
}

static int draw_lane(struct lane *lane, const char *state, rp_time_ns from_ns, rp_time_ns to_ns,
                     struct rp_view name, FILE *file)
{
    int error = 0;
    if (from_ns == to_ns) {
        return 0;
    }
    if (lane->state != state) {
        error = end_lane(lane, name, file);
        *lane = (struct lane){state, from_ns, to_ns};
    }
    lane->to_ns = to_ns;
    return error;
}

static int write_lanes(const struct sim_staleness *stale, const struct node *node,
                       struct rp_view name, FILE *file)
{
    static const char *const states[] = {NULL, "down", "not-ready", "ready"};
    static const char behind[] = "behind";
    struct lane lane = {.state = NULL};
    int error = 0;
    for (size_t row = 0; row < node->moment_count && error == 0; row += 1) {
        struct stretch stretch = stretch_at(stale, node, row);
        rp_time_ns behind_ns = behind_from(&stretch);
        error = draw_lane(&lane, states[stretch.says], stretch.from_ns, behind_ns, name, file);
        if (error == 0) {
            error = draw_lane(&lane, behind, behind_ns, stretch.to_ns, name, file);
        }
    }
    return error == 0 ? end_lane(&lane, name, file) : error;
}

int sim_staleness_write_lanes(const struct sim_staleness *stale, const struct rp_view *names,
                              FILE *file)
{
    (void)fputs("node,from_s,to_s,state\n", file);
    int error = 0;
    for (size_t number = 0; number < stale->node_count && error == 0; number += 1) {
        error = write_lanes(stale, &stale->nodes[number], names[number], file);
    }
    return error != 0 ? error : ferror(file) ? RP_ERR_IO : 0;
}
