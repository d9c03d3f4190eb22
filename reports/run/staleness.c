#include "reports/run/staleness.h"

#include <stdlib.h>
#include <string.h>

#include "reports/run/gnuplot.h"

/* A lane is cut into so many pieces, and a piece shows the most remarkable state in it. */
#define SLOT_COUNT 1000

struct node {
    const char *name;
    size_t number; /* place in the files */
    double behind_s, max_s;
    size_t first_corner, corner_count;
    size_t curve; /* from 1; 0: none */
    size_t lane;
};

struct nodes {
    struct node *rows; /* owned */
    size_t count;
    json_t *places; /* owned; by name */
};

/* ---- Nodes ----------------------------------------------------------------------------------- */

/* Rows of one node follow each other, so it is mostly the one before. */
static struct node *node_of(struct nodes *nodes, struct node *last, const char *name)
{
    if (last != NULL && strcmp(last->name, name) == 0) {
        return last;
    }
    const json_t *place = json_object_get(nodes->places, name);
    if (place != NULL) {
        return &nodes->rows[json_integer_value(place)];
    }
    struct node *node = &nodes->rows[nodes->count];
    *node = (struct node){.name = name, .number = nodes->count};
    (void)json_object_set_new_nocheck(nodes->places, name, json_integer((json_int_t)nodes->count));
    nodes->count += 1;
    return node;
}

static int collect_nodes(const struct report_run *run, struct nodes *nodes)
{
    size_t name_count = 1;
    for (size_t row = 1; row < run->lane_count; row += 1) {
        name_count += strcmp(run->lanes[row].node, run->lanes[row - 1].node) != 0;
    }
    for (size_t row = 1; row < run->corner_count; row += 1) {
        name_count += strcmp(run->corners[row].node, run->corners[row - 1].node) != 0;
    }
    nodes->rows = calloc(name_count + 1, sizeof *nodes->rows);
    nodes->places = json_object();
    if (nodes->rows == NULL || nodes->places == NULL) {
        return REPORT_ERR_NOMEM;
    }
    struct node *node = NULL;
    for (size_t row = 0; row < run->lane_count; row += 1) {
        const struct report_lane *lane = &run->lanes[row];
        node = node_of(nodes, node, lane->node);
        node->behind_s += lane->state == REPORT_BEHIND ? lane->to_s - lane->from_s : 0;
    }
    node = NULL;
    for (size_t row = 0; row < run->corner_count; row += 1) {
        const struct report_corner *corner = &run->corners[row];
        node = node_of(nodes, node, corner->node);
        node->first_corner = node->corner_count == 0 ? row : node->first_corner;
        node->corner_count += 1;
        node->max_s = corner->staleness_s > node->max_s ? corner->staleness_s : node->max_s;
    }
    return 0;
}

static int order_by_rank(const void *left_pointer, const void *right_pointer)
{
    const struct node *left = left_pointer, *right = right_pointer;
    if (left->behind_s != right->behind_s) {
        return left->behind_s > right->behind_s ? -1 : 1;
    }
    if (left->max_s != right->max_s) {
        return left->max_s > right->max_s ? -1 : 1;
    }
    return (left->number > right->number) - (left->number < right->number);
}

static int order_by_number(const void *left_pointer, const void *right_pointer)
{
    const struct node *left = left_pointer, *right = right_pointer;
    return (left->number > right->number) - (left->number < right->number);
}

/* Gives each node its curve and lane; the count of lanes. */
static size_t place_nodes(struct nodes *nodes, struct report_coloured *coloured)
{
    qsort(nodes->rows, nodes->count, sizeof *nodes->rows, order_by_rank);
    size_t own_count = nodes->count > REPORT_LANES_MAX ? REPORT_CURVES_MAX : nodes->count;
    for (size_t rank = 0; rank < nodes->count && rank < REPORT_CURVES_MAX; rank += 1) {
        coloured->nodes[rank] = nodes->rows[rank].name;
        nodes->rows[rank].curve = nodes->rows[rank].max_s > 0 ? rank + 1 : 0;
    }
    qsort(nodes->rows, own_count, sizeof *nodes->rows, order_by_number);
    for (size_t row = 0; row < nodes->count; row += 1) {
        nodes->rows[row].lane = row < own_count ? row : own_count;
    }
    return own_count + (own_count < nodes->count);
}

/* ---- Lanes ----------------------------------------------------------------------------------- */

static size_t slot_of(double time_s, double end_s)
{
    double slot = time_s / end_s * SLOT_COUNT;
    return slot >= SLOT_COUNT ? SLOT_COUNT : (size_t)slot;
}

/* What lasts for less than a slot still fills one. */
static void fill_slots(double from_s, double to_s, double end_s, enum report_state state,
                       unsigned char *slots)
{
    size_t from = slot_of(from_s, end_s), to = slot_of(to_s, end_s);
    for (size_t slot = from; slot < SLOT_COUNT && (slot < to || slot == from); slot += 1) {
        slots[slot] = slots[slot] > state ? slots[slot] : (unsigned char)state;
    }
}

/* Equal slots side by side are one row: from, to, `lane`, state. */
static void write_slots(const unsigned char *slots, double end, size_t lane, FILE *script)
{
    for (size_t from = 0, to = 0; from < SLOT_COUNT; from = to) {
        for (to = from; to < SLOT_COUNT && slots[to] == slots[from]; to += 1) {
        }
        if (slots[from] != REPORT_ABSENT) {
            (void)fprintf(script, "%.6g %.6g %zu %d\n", (double)from / SLOT_COUNT * end,
                          (double)to / SLOT_COUNT * end, lane, slots[from]);
        }
    }
}

/* From, to, 0, state; never without a row. */
static void write_band(const char *name, const unsigned char *slots, double end, FILE *script)
{
    (void)fprintf(script, "$%s << EOD\n0 0 0 0\n", name);
    write_slots(slots, end, 0, script);
    (void)fputs("EOD\n", script);
}

#define FAULTS_TEXT_BYTES 32

/* "disk of reader-1" for faults of one kind and node, else "disk, clock"; "a fault" where that is too long. */
static void name_faults(const struct report_run *run, char text_out[FAULTS_TEXT_BYTES])
{
    const struct report_fault *first = run->faults;
    char kinds[FAULTS_TEXT_BYTES] = "";
    size_t used = 0;
    bool is_one = run->fault_count > 0 && first->node[0] != '\0';
    for (size_t row = 0; row < run->fault_count && used < sizeof kinds; row += 1) {
        const struct report_fault *fault = &run->faults[row];
        is_one = is_one && strcmp(fault->kind, first->kind) == 0 &&
                 strcmp(fault->node, first->node) == 0;
        if (strstr(kinds, fault->kind) == NULL) {
            used += (size_t)snprintf(kinds + used, sizeof kinds - used, "%s%s",
                                     used == 0 ? "" : ", ", fault->kind);
        }
    }
    if (is_one) {
        used = (size_t)snprintf(kinds, sizeof kinds, "%s of %s", first->kind, first->node);
    }
    (void)snprintf(text_out, FAULTS_TEXT_BYTES, "%s",
                   used > 0 && used < sizeof kinds ? kinds : "a fault");
}

/* `end` is `end_s` in the unit of the axis. */
static int write_lanes(const struct report_run *run, struct nodes *nodes, size_t lane_count,
                       double end_s, double end, FILE *script)
{
    unsigned char *slots = calloc(lane_count + 2, SLOT_COUNT);
    if (slots == NULL) {
        return REPORT_ERR_NOMEM;
    }
    unsigned char *down = slots + lane_count * SLOT_COUNT; /* of any node */
    unsigned char *faulty = down + SLOT_COUNT;
    size_t lane = 0;
    bool is_any_down = false;
    char faults[FAULTS_TEXT_BYTES];
    for (size_t row = 0; row < run->lane_count; row += 1) {
        const struct report_lane *part = &run->lanes[row];
        const char *name = part->node;
        if (row == 0 || strcmp(name, run->lanes[row - 1].node) != 0) {
            lane = (size_t)json_integer_value(json_object_get(nodes->places, name));
        }
        fill_slots(part->from_s, part->to_s, end_s, part->state, slots + lane * SLOT_COUNT);
        if (part->state == REPORT_DOWN) {
            fill_slots(part->from_s, part->to_s, end_s, REPORT_DOWN, down);
            is_any_down = true;
        }
    }
    for (size_t row = 0; row < run->fault_count; row += 1) {
        fill_slots(run->faults[row].from_s, run->faults[row].to_s, end_s, REPORT_DOWN, faulty);
    }
    (void)fputs("$lanes << EOD\n", script);
    for (lane = 0; lane < lane_count; lane += 1) {
        write_slots(slots + lane * SLOT_COUNT, end, lane, script);
    }
    (void)fputs("EOD\n", script);
    write_band("down", down, end, script);
    write_band("faults", faulty, end, script);
    name_faults(run, faults);
    (void)fprintf(script, "is_any_down = %d\nfault_count = %zu\nfaults_text = ", is_any_down,
                  run->fault_count);
    report_gnuplot_write_text(faults, script);
    (void)fputc('\n', script);
    free(slots);
    return 0;
}

/* ---- Curves ---------------------------------------------------------------------------------- */

/* Within a slot of time the first, the highest, the lowest and the last corner are kept. */
static void write_curve(const struct report_corner *corners, size_t count, double end_s,
                        double time_scale, double stale_scale, FILE *script)
{
    for (size_t from = 0, to = 0; from < count; from = to) {
        size_t high = from, low = from;
        size_t slot = slot_of(corners[from].time_s, end_s);
        for (to = from; to < count && slot_of(corners[to].time_s, end_s) == slot; to += 1) {
            high = corners[to].staleness_s > corners[high].staleness_s ? to : high;
            low = corners[to].staleness_s < corners[low].staleness_s ? to : low;
        }
        const size_t kept[] = {from, high < low ? high : low, high < low ? low : high, to - 1};
        for (size_t row = 0; row < 4; row += 1) {
            if (row == 0 || kept[row] != kept[row - 1]) {
                (void)fprintf(script, "%.9g %.9g\n", corners[kept[row]].time_s / time_scale,
                              corners[kept[row]].staleness_s / stale_scale);
            }
        }
    }
}

static void write_curves(const struct report_run *run, const struct nodes *nodes, double end_s,
                         const struct report_unit *time, const struct report_unit *stale,
                         FILE *script)
{
    size_t curve_count = 0;
    (void)fputs("$curves << EOD\n", script);
    for (size_t curve = 1; curve <= REPORT_CURVES_MAX; curve += 1) {
        for (size_t row = 0; row < nodes->count; row += 1) {
            const struct node *node = &nodes->rows[row];
            if (node->curve == curve) {
                write_curve(run->corners + node->first_corner, node->corner_count, end_s,
                            time->seconds, stale->seconds, script);
                (void)fputs("\n\n", script);
                curve_count = curve;
            }
        }
    }
    (void)fprintf(script, "EOD\ncurve_count = %zu\n", curve_count);
}

static void write_names(const struct nodes *nodes, size_t lane_count, FILE *script)
{
    (void)fprintf(script, "lane_count = %zu\narray lane_names[%zu]\narray lane_curves[%zu]\n",
                  lane_count, lane_count, lane_count);
    for (size_t row = 0; row < nodes->count && row < lane_count; row += 1) {
        char others[64];
        bool is_shared = row + 1 == lane_count && lane_count < nodes->count;
        (void)snprintf(others, sizeof others, "%zu other nodes", nodes->count - row);
        (void)fprintf(script, "lane_names[%zu] = ", row + 1);
        report_gnuplot_write_text(is_shared ? others : nodes->rows[row].name, script);
        (void)fprintf(script, "\nlane_curves[%zu] = %zu\n", row + 1,
                      is_shared ? 0 : nodes->rows[row].curve);
    }
}

/* ---- The whole ------------------------------------------------------------------------------- */

static int write_data(const struct report_run *run, struct nodes *nodes, FILE *script,
                      size_t *lane_count_out, struct report_coloured *coloured)
{
    double end_s = 0, highest_s = 0;
    for (size_t row = 0; row < run->lane_count; row += 1) {
        end_s = run->lanes[row].to_s > end_s ? run->lanes[row].to_s : end_s;
    }
    int status = collect_nodes(run, nodes);
    if (status != 0 || nodes->count == 0 || end_s <= 0) {
        return status;
    }
    size_t lane_count = place_nodes(nodes, coloured);
    for (size_t row = 0; row < nodes->count; row += 1) {
        const struct node *node = &nodes->rows[row];
        highest_s = node->max_s > highest_s ? node->max_s : highest_s;
        (void)json_object_set_new_nocheck(nodes->places, node->name,
                                          json_integer((json_int_t)node->lane));
    }
    const struct report_unit *time = report_gnuplot_unit(end_s);
    const struct report_unit *stale = report_gnuplot_unit(highest_s);
    (void)fprintf(script, "end = %.9g\nend_unit = '%s'\nhighest = %.9g\nhighest_unit = '%s'\n",
                  end_s / time->seconds, time->name, highest_s / stale->seconds, stale->name);
    write_names(nodes, lane_count, script);
    write_curves(run, nodes, end_s, time, stale, script);
    *lane_count_out = lane_count;
    return write_lanes(run, nodes, lane_count, end_s, end_s / time->seconds, script);
}

int report_staleness_write_data(const struct report_run *run, FILE *script, size_t *lane_count_out,
                                struct report_coloured *coloured_out)
{
    struct nodes nodes = {.count = 0};
    *lane_count_out = 0;
    *coloured_out = (struct report_coloured){{NULL}};
    int status = write_data(run, &nodes, script, lane_count_out, coloured_out);
    free(nodes.rows);
    json_decref(nodes.places);
    return status;
}
