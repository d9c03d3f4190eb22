/* Reports `visible`, the time from the acknowledgement of a write until queries return it (docs/reference/results.md).
 * sim/run/run_writes.c supplies one sample for each write. The members of result.json have the shapes of those of lag. */
#ifndef REPLISIM_SIM_LAG_VISIBLE_H
#define REPLISIM_SIM_LAG_VISIBLE_H

#include <stdio.h>

#include "sim/lag/lag.h"

struct sim_lag_copies;

struct sim_visible_sample {
    struct rp_view node; /* borrowed; the label of the node that ended the wait, or failed to */
    uint64_t node_number;
    /* Both are borrowed. They are empty if no node acknowledged the write, or if it is in no file. */
    struct rp_view writer, path;
    rp_time_ns acknowledged_ns;
    rp_time_ns wait_ns; /* RP_TIME_NEVER unless `end` is ARRIVED or AFTER_STORY */
    rp_time_ns stages_ns[SIM_VISIBLE_STAGE_COUNT];
    enum sim_lag_end end;
    bool is_cut_short;     /* the wait ended because the rows were removed */
    bool is_ended_by_copy; /* the wait ended when the node first had the rows */
};

/* Supplies the samples in the order of their acknowledgements. */
struct sim_visible_source {
    void *context;
    rp_time_ns tolerance_ns; /* a longer wait is late */
    /* Returns false after the last sample. `*cursor` starts at 0. */
    bool (*next)(void *context, size_t *cursor, struct sim_visible_sample *sample_out);
};

struct sim_visible_counts {
    uint64_t unacknowledged_count, cut_short_count;
    /* The other members describe the waits that ended. */
    uint64_t late_count, maybe_late_count; /* over the tolerance; lower bounds below it */
    bool has_lower_bound;
    struct sim_visible_sample longest; /* zeroed if there is none */
};

/* A zeroed struct is the report of a run that did not measure this. */
struct sim_visible_report {
    bool is_measured;
    struct sim_lag_statistics all;
    struct sim_lag_statistics *windows; /* owned; one for each of the lag report's `windows` */
    struct sim_visible_counts counts;
    rp_time_ns tolerance_ns;
    rp_time_ns slowest_ns;                            /* 0 without samples */
    struct json_t *parts, *stages, *course, *slowest; /* owned; `slowest` is NULL without samples */
};

/* `copies` supplies the scenario's beginning and its windows. */
void sim_visible_report(const struct sim_lag_copies *copies,
                        const struct sim_visible_source *source,
                        struct sim_visible_report *report_out);
void sim_visible_report_clear(struct sim_visible_report *report);
/* Returns an object with the members of result.json that describe `visible`, which the caller releases. */
struct json_t *sim_visible_report_json(const struct sim_visible_report *report);
/* Errors: RP_ERR_IO. */
RP_MUST_USE int sim_visible_write_csv(const struct sim_lag_copies *copies,
                                      const struct sim_visible_source *source, FILE *file);

#endif
