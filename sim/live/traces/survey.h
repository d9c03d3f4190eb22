/* What a first reading of the traces of real nodes learns, so that a second one can tell it at its moment: what each node
 * had on its disk when it started, which files are older than the traces, and who ran without a trace. */
#ifndef REPLISIM_SIM_LIVE_TRACES_SURVEY_H
#define REPLISIM_SIM_LIVE_TRACES_SURVEY_H

#include "protocol/base/table.h"
#include "sim/live/traces/replay.h"

/* A registration that was made before its node's trace began. */
struct lag_former {
    uint64_t index;
    int64_t stamp_unix_ns;
    struct rp_view path, sha256, origin; /* owned with it */
};

struct lag_survey {
    const struct rp_alloc *alloc; /* borrowed */
    uint64_t *looks; /* owned; an open hash set; the lowest bit says what was found, 0 is free */
    size_t look_count, look_max;
    struct rp_table formers; /* owned lag_former, by path and index */
    struct rp_table names;   /* owned texts: nodes that answered others */
    uint64_t lost_lines;     /* for which a disk had no room */
};

void lag_survey_init(struct lag_survey *survey, const struct rp_alloc *alloc);
void lag_survey_clear(struct lag_survey *survey);

/* A line of a node in its `life`th life, whose trace began at `first_ns`. Out of memory is a panic. */
void lag_survey_see(struct lag_survey *survey, const struct sim_trace_entry *entry, uint64_t life,
                    rp_time_ns first_ns);

/* For struct sim_replay_disks; `context` is the survey. */
enum sim_disk lag_survey_look(const void *context, struct rp_view node, uint64_t life,
                              struct rp_view path, uint64_t version);

/* Those that were made before all traces, in the order of the log; the array is the caller's to free(). `is_before` knows the
 * clocks. A file whose flush is in a trace is none of them, whatever its stamp says. */
const struct lag_former **lag_survey_formers(const struct lag_survey *survey,
                                             bool (*is_before)(const void *context,
                                                               const struct lag_former *former),
                                             const void *context, size_t *count_out);

#endif
