#include "sim/result/cut_off.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/limits.h"
#include "sim/base/builder.h"

/* A longer list of nodes is cut after this many names. */
#define NAMES_SHOWN 4

void sim_cut_off_list_clear(struct sim_cut_off_list *list)
{
    for (size_t row = 0; row < list->count; row += 1) {
        free(list->rows[row].colon.node);
        free(list->rows[row].nul.node);
    }
    free(list->rows);
    *list = (struct sim_cut_off_list){0};
}

/* ---- Text ------------------------------------------------------------------------------------ */

/* Appends a duration such as "90 s", "6 min", "2.5 h" or "12 days". */
static void append_duration(struct sim_builder *text, double seconds)
{
    static const struct {
        double seconds;
        const char *name;
    } units[] = {{86400, "days"}, {3600, "h"}, {60, "min"}, {1, "s"}};
    size_t row = 0;
    while (row < 3 && seconds < 2 * units[row].seconds) {
        row += 1;
    }
    sim_builder_format(text, "%.3g %s", seconds / units[row].seconds, units[row].name);
}

static bool is_clock_accurate(double off_s)
{
    return fabs(off_s) < 1;
}

static void append_clock_offset(struct sim_builder *text, double off_s)
{
    append_duration(text, fabs(off_s));
    sim_builder_text(text, off_s < 0 ? " behind" : " ahead");
}

/* ---- Groups ---------------------------------------------------------------------------------- */

/* Returns the node whose communication failed. unreachable_peer_of returns the node that it could not talk to. */
static const struct sim_cut_off_side *affected_node_of(const struct sim_cut_off *row)
{
    return row->colon.is_odd ? &row->colon : &row->nul;
}

static const struct sim_cut_off_side *unreachable_peer_of(const struct sim_cut_off *row)
{
    return row->colon.is_odd ? &row->nul : &row->colon;
}

static bool is_isolated_node(const struct sim_cut_off *row)
{
    return row->nul.node == NULL;
}

static bool has_same_node_and_cause(const struct sim_cut_off *left, const struct sim_cut_off *right)
{
    const struct sim_cut_off_side *subject = affected_node_of(left),
                                  *other = affected_node_of(right);
    if (left->cause != right->cause) {
        return false;
    }
    return is_isolated_node(left) ? strcmp(left->note, right->note) == 0
                                  : strcmp(subject->node, other->node) == 0 &&
                                        strcmp(subject->release, other->release) == 0;
}

static bool is_first_row_of_cause_group(const struct sim_cut_off *rows, size_t index)
{
    size_t row = 0;
    while (row < index && !has_same_node_and_cause(&rows[row], &rows[index])) {
        row += 1;
    }
    return row == index;
}

/* The records of failed communication that share a node and a cause. One sentence of the report explains them all. */
struct cause_group {
    const struct sim_cut_off *rows;
    size_t count, first;
    const struct sim_cut_off *worst; /* the row with the largest clock error */
    uint64_t refused_count;
};

static double clock_error(const struct sim_cut_off *row)
{
    return fabs(affected_node_of(row)->clock_off_s);
}

static struct cause_group collect_cause_group(const struct sim_cut_off *rows, size_t count,
                                              size_t first)
{
    struct cause_group group = {rows, count, first, &rows[first], 0};
    for (size_t row = first; row < count; row += 1) {
        if (has_same_node_and_cause(&rows[first], &rows[row])) {
            group.refused_count += rows[row].refused_count;
            group.worst =
                clock_error(&rows[row]) > clock_error(group.worst) ? &rows[row] : group.worst;
        }
    }
    return group;
}

struct node_name_list {
    const char *names[NAMES_SHOWN];
    size_t count;
    bool has_more;
};

static void add_unique_name(struct node_name_list *names, const char *name)
{
    size_t row = 0;
    while (row < names->count && strcmp(names->names[row], name) != 0) {
        row += 1;
    }
    if (row == NAMES_SHOWN) {
        names->has_more = true;
    } else if (row == names->count) {
        names->names[names->count++] = name;
    }
}

/* Appends the names of the peers that the affected node could not talk to. For a group of isolated nodes, appends the
 * names of those nodes instead. */
static void append_peer_names(struct sim_builder *text, const struct cause_group *group)
{
    struct node_name_list names = {.count = 0};
    for (size_t row = group->first; row < group->count && !names.has_more; row += 1) {
        const struct sim_cut_off *each = &group->rows[row];
        if (has_same_node_and_cause(&group->rows[group->first], each)) {
            add_unique_name(&names, is_isolated_node(each) ? each->colon.node
                                                           : unreachable_peer_of(each)->node);
        }
    }
    for (size_t row = 0; row < names.count; row += 1) {
        bool is_last = row + 1 == names.count && !names.has_more;
        sim_builder_format(text, "%s%s",
                           row == 0  ? ""
                           : is_last ? " and "
                                     : ", ",
                           names.names[row]);
    }
    sim_builder_text(text, names.has_more ? " and others" : "");
}

/* ---- Sentences ------------------------------------------------------------------------------- */

static void explain_clock_skew(struct sim_builder *text, const struct cause_group *group)
{
    const struct sim_cut_off_side *subject = affected_node_of(group->worst);
    const struct sim_cut_off_side *other = unreachable_peer_of(group->worst);
    sim_builder_format(text, "the clock of %s was ", subject->node);
    append_clock_offset(text, subject->clock_off_s);
    if (!is_clock_accurate(other->clock_off_s)) {
        sim_builder_format(text, " and that of %s ", other->node);
        append_clock_offset(text, other->clock_off_s);
    }
    sim_builder_format(text, ", and %s accepts a difference of ", subject->release);
    append_duration(text, RP_MAC_TOLERANCE_S);
}

static void explain_config_mismatch(struct sim_builder *text, const struct cause_group *group,
                                    const char *key)
{
    sim_builder_format(text, "%s had a different %s from ", affected_node_of(group->worst)->node,
                       key);
    append_peer_names(text, group);
}

/* wire.md 8.1: Arc releases use different separator bytes between signed fields, so their MACs do not match. */
static void explain_release_mismatch(struct sim_builder *text, const struct cause_group *group)
{
    sim_builder_format(text, "%s ran %s, which signs requests differently from %s on ",
                       affected_node_of(group->worst)->node,
                       affected_node_of(group->worst)->release,
                       unreachable_peer_of(group->worst)->release);
    append_peer_names(text, group);
}

static void explain_cause(struct sim_builder *text, const struct cause_group *group)
{
    switch (group->rows[group->first].cause) {
    case SIM_CUT_OFF_RELEASE: explain_release_mismatch(text, group); break;
    case SIM_CUT_OFF_SECRET: explain_config_mismatch(text, group, "shared_secret"); break;
    case SIM_CUT_OFF_NAME: explain_config_mismatch(text, group, "cluster_name"); break;
    case SIM_CUT_OFF_CLOCK: explain_clock_skew(text, group); break;
    case SIM_CUT_OFF_UNKNOWN:
        sim_builder_format(text, "%s was missing from the member list of ",
                           affected_node_of(group->worst)->node);
        append_peer_names(text, group);
        break;
    case SIM_CUT_OFF_STANDALONE:
    case SIM_CUT_OFF_NOT_STARTED:
        append_peer_names(text, group);
        sim_builder_format(text, ": %s", group->rows[group->first].note);
        break;
    }
}

bool sim_cut_off_next_text(const struct sim_cut_off *rows, size_t count, size_t *cursor,
                           char text_out[SIM_CUT_OFF_TEXT_MAX])
{
    struct sim_builder text = {0};
    size_t first = *cursor;
    text_out[0] = '\0';
    while (first < count && !is_first_row_of_cause_group(rows, first)) {
        first += 1;
    }
    *cursor = first + 1;
    if (first >= count) {
        return false;
    }
    struct cause_group group = collect_cause_group(rows, count, first);
    explain_cause(&text, &group);
    if (!is_isolated_node(&rows[first])) {
        sim_builder_format(&text, ": %" PRIu64 " request%s refused", group.refused_count,
                           group.refused_count == 1 ? " was" : "s were");
    }
    (void)snprintf(text_out, SIM_CUT_OFF_TEXT_MAX, "%s", text.bytes);
    sim_builder_clear(&text);
    return true;
}
