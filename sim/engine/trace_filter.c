#include "sim/engine/trace_filter.h"

#define KNOWN_NODES_BYTES_MAX 200

static bool contains(struct rp_view text, struct rp_view part)
{
    if (part.length_bytes == 0) { /* An empty text may have no bytes to point into. */
        return true;
    }
    for (size_t at = 0; at + part.length_bytes <= text.length_bytes; at += 1) {
        if (rp_view_equal(rp_view_make(text.bytes + at, part.length_bytes), part)) {
            return true;
        }
    }
    return false;
}

static bool is_node_selected(struct sim_trace_filter *filter, struct rp_view name)
{
    bool is_selected = filter->nodes.count == 0 || name.length_bytes == 0;
    for (size_t index = 0; index < filter->nodes.count; index += 1) {
        if (rp_view_is(name, filter->nodes.items[index].name)) {
            is_selected = filter->nodes.items[index].is_found = true;
        }
    }
    return is_selected;
}

static bool is_path_selected(struct sim_trace_filter *filter, struct rp_view path)
{
    const bool is_selected = contains(path, rp_view_text(filter->path));
    filter->is_path_found |= is_selected;
    return is_selected;
}

enum sim_trace_choice sim_trace_filter_choose(struct sim_trace_filter *filter,
                                              const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    struct rp_view node = record->node_id;
    bool is_selected = true;
    if (record->sort == SIM_TRACE_OBSERVATION) {
        is_selected =
            (is_path_selected(filter, seen->path) || is_path_selected(filter, seen->successor)) &&
            (!filter->has_kinds || filter->kinds[seen->kind]);
    } else if (record->sort == SIM_TRACE_MARK) {
        /* A lost volume has one such mark for each of its files. */
        is_selected =
            strncmp(record->name, "gone-", 5) != 0 || is_path_selected(filter, record->data);
    } else if (record->sort == SIM_TRACE_NOTE && strncmp(record->name, "life-", 5) == 0) {
        node = record->data;
        if (filter->known_nodes.length_bytes < KNOWN_NODES_BYTES_MAX &&
            !contains(sim_builder_view(&filter->known_nodes), node)) {
            sim_builder_text(&filter->known_nodes, " ");
            sim_builder_append(&filter->known_nodes, node);
        }
    } else if (record->sort == SIM_TRACE_EVENT || strcmp(record->name, "violation") != 0) {
        is_selected = filter->nodes.count == 0 && filter->path == NULL && !filter->has_kinds;
    }
    if (!is_node_selected(filter, node)) {
        return SIM_TRACE_OTHER_NODE;
    }
    filter->is_event_found |= is_selected && record->sort == SIM_TRACE_OBSERVATION &&
                              sim_trace_filter_period(filter, record) == SIM_TRACE_WITHIN;
    return is_selected ? SIM_TRACE_SELECTED : SIM_TRACE_OTHER_SUBJECT;
}

enum sim_trace_period sim_trace_filter_period(const struct sim_trace_filter *filter,
                                              const struct sim_trace_record *record)
{
    /* A live run sets `zero_ns` only when its set-up has ended. */
    const bool is_setup = record->zero_ns == 0 || record->time_ns < record->zero_ns;
    const rp_time_ns time_ns = record->time_ns - record->zero_ns;
    return filter->has_from && (is_setup || time_ns < filter->from_ns) ? SIM_TRACE_BEFORE
           : filter->has_to && !is_setup && time_ns > filter->to_ns    ? SIM_TRACE_AFTER
                                                                       : SIM_TRACE_WITHIN;
}
