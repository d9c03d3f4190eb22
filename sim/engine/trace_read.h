/* Reads lines of a trace (docs/results.md, Traces): what sim_trace_line_set wrote, of a simulated run or of a real node. */
#ifndef REPLISIM_SIM_ENGINE_TRACE_READ_H
#define REPLISIM_SIM_ENGINE_TRACE_READ_H

#include "protocol/base/buffer.h"
#include "protocol/observe.h"
#include "sim/engine/fault_record.h"

/* Texts are borrowed from the line, or live in the arena; those that the line lacks are empty. */
struct sim_trace_entry {
    rp_time_ns time_ns;
    struct rp_view node;
    struct rp_view mark, note; /* names; of an observation neither */
    struct rp_view text;       /* of a mark or a note */
    bool
        is_observation; /* `seen` is one. False, and neither mark nor note: nothing that a reader knows */
    struct rp_observation seen;
    bool is_fault; /* the mark derives from `fault`, whose sides are not stored */
    struct sim_fault_record fault;
    int64_t stamp_unix_ns; /* of a registration, by its origin's wall clock; 0: none */
};

/* Errors: RP_ERR_SYNTAX: no whole JSON object; RP_ERR_TYPE: one, and no line of a trace; RP_ERR_NOMEM. */
RP_MUST_USE int sim_trace_line_read(struct rp_view line, struct rp_arena *arena,
                                    struct sim_trace_entry *entry_out);

#endif
