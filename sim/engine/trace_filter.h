/* Selects the records that a trace file gets. A record must meet every limit. Marks, violations, and the starts and ends
 * of processes are context, so only the nodes and the time range apply to them. The simulator's own events and other
 * notes belong to no node, so only a trace that is limited by time alone keeps them. */
#ifndef REPLISIM_SIM_ENGINE_TRACE_FILTER_H
#define REPLISIM_SIM_ENGINE_TRACE_FILTER_H

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/engine/trace.h"

/* The name of the mark that begins a limited trace. Its text is the filter's description. */
#define SIM_TRACE_LIMITED_MARK "limited"
#define SIM_TRACE_LIMITED_ERROR                                                                    \
    "is a limited trace, but all events are needed; record it again without --trace-nodes, "       \
    "--trace-path, --trace-kinds and --trace-time"

/* A zeroed member sets no limit. Its owner releases the array and the builders. */
struct sim_trace_filter {
    SIM_ARRAY(struct sim_trace_node {
        const char *name; /* borrowed */
        bool is_found;    /* Set by a record of this node, even if it is not selected. */
    })
    nodes;
    const char *path; /* borrowed; a part of the selected paths, or NULL */
    bool is_path_found;
    bool is_event_found; /* Set by a protocol event that meets every limit. */
    bool has_kinds, kinds[RP_OBSERVATION_KIND_COUNT];
    bool has_from, has_to;
    rp_time_ns from_ns, to_ns;      /* inclusive, since the start of the scenario */
    struct sim_builder description; /* of the limits; must not be empty */
    struct sim_builder known_nodes; /* the first few nodes of the run, each after a space */
};

enum sim_trace_choice { SIM_TRACE_SELECTED, SIM_TRACE_OTHER_NODE, SIM_TRACE_OTHER_SUBJECT };
/* Applies all limits except the time range. */
enum sim_trace_choice sim_trace_filter_choose(struct sim_trace_filter *filter,
                                              const struct sim_trace_record *record);

enum sim_trace_period { SIM_TRACE_BEFORE, SIM_TRACE_WITHIN, SIM_TRACE_AFTER };
enum sim_trace_period sim_trace_filter_period(const struct sim_trace_filter *filter,
                                              const struct sim_trace_record *record);

#endif
