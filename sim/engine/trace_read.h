/* Parses the lines that sim_trace_line_set wrote for a simulated run or a real node (docs/reference/results.md, Traces). */
#ifndef REPLISIM_SIM_ENGINE_TRACE_READ_H
#define REPLISIM_SIM_ENGINE_TRACE_READ_H

#include "protocol/base/buffer.h"
#include "protocol/observe.h"
#include "sim/engine/fault_record.h"

/* A parsed line. Its texts point into the line or the arena. Missing ones are empty. */
struct sim_trace_entry {
    rp_time_ns time_ns;
    struct rp_view node;
    struct rp_view mark, note; /* the name of a mark or note; both are empty for an observation */
    struct rp_view text;       /* the text of a mark or note */
    bool
        is_observation; /* `seen` is valid; if false and without mark or note, the line type is unknown */
    struct rp_observation seen;
    bool is_fault; /* `fault` is valid, except for a partition's sides, which traces omit */
    struct sim_fault_record fault;
    int64_t stamp_unix_ns; /* when a file was registered, by the origin node's clock, or 0 */
};

/* Errors: RP_ERR_SYNTAX (not a complete JSON object), RP_ERR_TYPE (not a trace line), RP_ERR_NOMEM (the arena). */
RP_MUST_USE int sim_trace_line_read(struct rp_view line, struct rp_arena *arena,
                                    struct sim_trace_entry *entry_out);

#endif
