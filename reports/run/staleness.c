#include "reports/run/staleness.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/memory.h"

/* Up to this many nodes get their own lane (timeline row). With more, the nodes without a colour share one lane. */
#define LANES_MAX 12
/* A node's timeline has this many time slots. Each slot shows the node's worst state during that time. */
#define SLOT_COUNT 1000

struct node {
    const char *name;
    size_t number; /* the node's position by first appearance in the result files */
    double behind_s, max_s;
    size_t first_corner, corner_count;
    int curve; /* number of the node's curve, from 1; 0 if it has none */
};

struct nodes {
    SIM_ARRAY(struct node) list;
    json_t *indices; /* owned; maps a name to its index in `list` */
};

/* ---- Nodes ----------------------------------------------------------------------------------- */

static size_t find_or_add_node_index(struct nodes *nodes, const char *name)
{
    const json_t *known = json_object_get(nodes->indices, name);
    if (known != NULL) {
        RP_ASSERT(nodes->list.items != NULL);
        return (size_t)json_integer_value(known);
    }
    const size_t index = nodes->list.count;
    *SIM_APPEND(nodes->list) = (struct node){.name = name, .number = index};
    json_object_set_new_nocheck(nodes->indices, name, json_integer((json_int_t)index));
    return index;
}

static void collect_nodes(const struct report_run *run, struct nodes *nodes)
{
    for (size_t row = 0; row < run->lane_count; row += 1) {
        const struct report_lane *lane = &run->lanes[row];
        const size_t index = find_or_add_node_index(nodes, lane->node);
        nodes->list.items[index].behind_s +=
            lane->state == REPORT_BEHIND ? lane->to_s - lane->from_s : 0;
    }
    for (size_t row = 0; row < run->corner_count; row += 1) {
        const size_t index = find_or_add_node_index(nodes, run->corners[row].node);
        struct node *node = &nodes->list.items[index];
        node->first_corner = node->corner_count == 0 ? row : node->first_corner;
        node->corner_count += 1;
        node->max_s = fmax(node->max_s, run->corners[row].staleness_s);
    }
}

static int compare_by_first_appearance(const void *left_pointer, const void *right_pointer)
{
    const struct node *left = left_pointer, *right = right_pointer;
    return (left->number > right->number) - (left->number < right->number);
}

static int compare_most_behind_first(const void *left_pointer, const void *right_pointer)
{
    const struct node *left = left_pointer, *right = right_pointer;
    if (left->behind_s != right->behind_s) {
        return left->behind_s > right->behind_s ? -1 : 1;
    }
    if (left->max_s != right->max_s) {
        return left->max_s > right->max_s ? -1 : 1;
    }
    return compare_by_first_appearance(left, right);
}

/* ---- Curves ---------------------------------------------------------------------------------- */

static size_t time_to_slot_index(double time_s, double end_s)
{
    double slot = time_s / end_s * SLOT_COUNT;
    return slot >= SLOT_COUNT ? SLOT_COUNT : (size_t)slot;
}

/* Downsamples a curve: keeps the first, highest, lowest and last point of each time slot. */
static json_t *downsample_curve_points(const struct report_corner *corners, size_t count,
                                       double end_s)
{
    json_t *points = json_array();
    for (size_t from = 0, to = 0; from < count; from = to) {
        size_t high = from, low = from;
        size_t slot = time_to_slot_index(corners[from].time_s, end_s);
        for (to = from; to < count && time_to_slot_index(corners[to].time_s, end_s) == slot;
             to += 1) {
            high = corners[to].staleness_s > corners[high].staleness_s ? to : high;
            low = corners[to].staleness_s < corners[low].staleness_s ? to : low;
        }
        const size_t kept[] = {from, high < low ? high : low, high < low ? low : high, to - 1};
        for (size_t row = 0; row < 4; row += 1) {
            if (row == 0 || kept[row] != kept[row - 1]) {
                json_array_append_new(points, json_pack("[ff]", corners[kept[row]].time_s,
                                                        corners[kept[row]].staleness_s));
            }
        }
    }
    return points;
}

/* Sorts the nodes, most behind first, and gives the first ones a colour and a curve. */
static void add_staleness_curves(const struct report_run *run, struct nodes *nodes, double end_s,
                                 struct report_coloured *coloured, json_t *plot)
{
    json_t *curves = json_array();
    double highest_s = 0;
    qsort(nodes->list.items, nodes->list.count, sizeof(struct node), compare_most_behind_first);
    for (size_t rank = 0; rank < nodes->list.count; rank += 1) {
        struct node *node = &nodes->list.items[rank];
        highest_s = fmax(highest_s, node->max_s);
        if (rank < REPORT_CURVES_MAX) {
            coloured->nodes[rank] = node->name;
            node->curve = node->max_s > 0 ? (int)rank + 1 : 0;
        }
        if (node->curve > 0) {
            json_t *points = downsample_curve_points(run->corners + node->first_corner,
                                                     node->corner_count, end_s);
            json_array_append_new(curves,
                                  json_pack("{si so}", "number", node->curve, "points", points));
        }
    }
    json_object_update_new(plot, json_pack("{so sf}", "curves", curves, "highest_s", highest_s));
}

/* ---- Lanes ----------------------------------------------------------------------------------- */

/* Marks the state in each time slot from `from_s` to `to_s`. A state shorter than a slot still fills one slot. */
static void mark_state_in_time_slots(double from_s, double to_s, double end_s,
                                     enum report_state state, char *slots)
{
    const char digit = (char)('0' + state);
    size_t from = time_to_slot_index(from_s, end_s), to = time_to_slot_index(to_s, end_s);
    for (size_t slot = from; slot < SLOT_COUNT && (slot < to || slot == from); slot += 1) {
        slots[slot] = (char)(slots[slot] > digit ? slots[slot] : digit);
    }
}

/* Adds the lanes (timeline rows) that show node states. `nodes` must be sorted most behind first. The nodes that get
 * their own lane are re-sorted into the order of the result files. */
static void add_node_state_lanes(const struct report_run *run, struct nodes *nodes, double end_s,
                                 json_t *plot)
{
    char slots[LANES_MAX + 2][SLOT_COUNT];
    char *down = slots[LANES_MAX], *faults = slots[LANES_MAX + 1];
    const size_t count = nodes->list.count;
    const size_t own_count = count > LANES_MAX ? REPORT_CURVES_MAX : count;
    bool is_any_down = false;
    memset(slots, '0' + REPORT_ABSENT, sizeof slots);
    qsort(nodes->list.items, own_count, sizeof(struct node), compare_by_first_appearance);
    for (size_t index = 0; index < count; index += 1) {
        json_integer_set(json_object_get(nodes->indices, nodes->list.items[index].name),
                         (json_int_t)index);
    }
    for (size_t row = 0; row < run->lane_count; row += 1) {
        const struct report_lane *part = &run->lanes[row];
        const size_t index = find_or_add_node_index(nodes, part->node);
        mark_state_in_time_slots(part->from_s, part->to_s, end_s, part->state,
                                 slots[index < own_count ? index : own_count]);
        if (part->state == REPORT_DOWN) {
            mark_state_in_time_slots(part->from_s, part->to_s, end_s, REPORT_DOWN, down);
            is_any_down = true;
        }
    }
    for (size_t row = 0; row < run->fault_count; row += 1) {
        mark_state_in_time_slots(run->faults[row].from_s, run->faults[row].to_s, end_s, REPORT_DOWN,
                                 faults);
    }
    json_t *lanes = json_array();
    for (size_t lane = 0; lane <= own_count && lane < count; lane += 1) {
        const struct node *node = lane < own_count ? &nodes->list.items[lane] : &(struct node){0};
        json_array_append_new(lanes,
                              json_pack("{so? si ss#}", "node", json_string_nocheck(node->name),
                                        "curve", node->curve, "slots", slots[lane], SLOT_COUNT));
    }
    json_object_update_new(plot,
                           json_pack("{so ss# ss# sb}", "lanes", lanes, "down", down, SLOT_COUNT,
                                     "faults", faults, SLOT_COUNT, "is_any_down", is_any_down));
}

json_t *report_staleness_reduce(const struct report_run *run, struct report_coloured *coloured_out)
{
    double end_s = 0;
    for (size_t row = 0; row < run->lane_count; row += 1) {
        end_s = fmax(end_s, run->lanes[row].to_s);
    }
    *coloured_out = (struct report_coloured){{NULL}};
    if (end_s <= 0) {
        return NULL;
    }
    struct nodes nodes = {.indices = json_object()};
    collect_nodes(run, &nodes);
    RP_ASSERT(nodes.list.count > 0);
    json_t *plot = json_pack("{sf sI}", "end_s", end_s, "node_count", (json_int_t)nodes.list.count);
    add_staleness_curves(run, &nodes, end_s, coloured_out, plot);
    add_node_state_lanes(run, &nodes, end_s, plot);
    free(nodes.list.items);
    json_decref(nodes.indices);
    return plot;
}
