/* Reports the time from the acknowledgement of a write until a node could return it (docs/reference/results.md). The ledger
 * (sim/truth/ledger.h) supplies the samples. The members of result.json have the shapes of those of lag. */
#ifndef REPLISIM_SIM_LAG_VISIBLE_H
#define REPLISIM_SIM_LAG_VISIBLE_H

#include <stdio.h>

#include "sim/lag/lag.h"

struct sim_lag_copies;

/* One write on one node. */
struct sim_visible_sample {
    /* Both are borrowed. They are empty if no node acknowledged the write, or if it is in no file. */
    struct rp_view writer, path;
    rp_time_ns acknowledged_ns;
    rp_time_ns wait_ns; /* RP_TIME_NEVER unless `end` is ARRIVED or AFTER_STORY */
    rp_time_ns stages_ns[SIM_VISIBLE_STAGE_COUNT];
    enum sim_lag_end end;
    bool is_cut_short; /* the wait ended because the node or the rows were removed */
};

/* Supplies the samples of each node in the order of their acknowledgements. */
struct sim_visible_source {
    void *context;
    const struct rp_view *nodes; /* their labels */
    size_t node_count;
    /* Returns false after the node's last sample. `*cursor` starts at 0. */
    bool (*next)(void *context, size_t node, size_t *cursor, struct sim_visible_sample *sample_out);
};

/* A zeroed struct is the report of a run that did not measure this. */
struct sim_visible_report {
    bool is_measured, counts_ready_replicas;
    struct sim_lag_statistics all;
    uint64_t cut_short_count;
    rp_time_ns slowest_ns; /* 0 without samples */
    rp_time_ns hidden_ns;  /* the longest wait that ended, less the time that its node was down */
    struct json_t *parts, *stages, *course, *slowest; /* owned; `slowest` is NULL without samples */
};

/* `copies` supplies the scenario's beginning and its windows. */
void sim_visible_report(const struct sim_lag_copies *copies,
                        const struct sim_visible_source *source,
                        struct sim_visible_report *report_out);
void sim_visible_report_clear(struct sim_visible_report *report);
/* Returns an object with the keys `visible_seconds`, `visible_parts`, `visible_stages` and `slowest_write`, which the
 * caller releases. */
struct json_t *sim_visible_report_json(const struct sim_visible_report *report);
/* Errors: RP_ERR_IO. */
RP_MUST_USE int sim_visible_write_csv(const struct sim_lag_copies *copies,
                                      const struct sim_visible_source *source, FILE *file);

#endif
