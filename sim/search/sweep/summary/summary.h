/* What a sweep came to, told from its database: a sweep that was resumed says the same as one that was
 * not, and so does one with other --jobs. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_SUMMARY_H
#define REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_SUMMARY_H

#include "reports/run/remarks.h"
#include "sim/result/reach.h"
#include "sim/search/sweep/coverage.h"
#include "sim/search/sweep/db.h"
#include "sim/search/sweep/group.h"
#include "sim/search/sweep/summary/junit.h"
#include "sim/search/sweep/summary/lags.h"
#include "sim/search/sweep/summary/loss.h"
#include "sim/search/sweep/runner.h"

/* Names of c:sometimes that are kept of one scenario; names made at run time might have no end. */
#define SWEEP_NAMES_MAX 1000

struct sweep_scenario_sum {
    uint64_t runs;
    uint64_t wrong_runs; /* of those, ended by an error of the scenario */
    json_t *names;       /* owned; maps each name of c:sometimes to whether a run reached it */
};

struct sweep_summary {
    const struct sweep_plan *plan;        /* borrowed */
    uint64_t runs, ends[SWEEP_END_COUNT]; /* all, and by how they ended */
    uint64_t vacuous;                     /* random trouble that did nothing */
    uint64_t violating_runs;  /* failed other than by the scenario's own checks and limits */
    uint64_t tolerating_runs; /* passed in spite of violations */
    uint64_t events, bytes_replicated;
    double virtual_s;                     /* the sum over the runs */
    struct sweep_scenario_sum *scenarios; /* owned; as in the plan */
    struct sim_reach reach;               /* the sum over the runs */
    struct sweep_seen *seen;              /* owned; states, and faults by state */
    struct sweep_groups *groups;          /* owned; failures by cause */
    struct sweep_lags lags;               /* how late copies were */
    struct sweep_losses losses;           /* files that runs lost */
    struct sweep_ranges missing;          /* runs that were not reached */
    struct report_remarks remarks;        /* releases and warnings */
    struct sweep_reason reason;
};

/* Reads every run of the plan from the database, and gives it to `junit` too (or NULL). Errors: NOMEM, READ.
 * Cleared by the caller whatever is returned. */
SWEEP_MUST_USE int sweep_summary_build(const struct sweep_plan *plan,
                                       const struct sweep_source *sources, struct sweep_db *db,
                                       struct sweep_junit *junit, struct sweep_summary *summary_out,
                                       char note_out[SWEEP_NOTE_BYTES]);
void sweep_summary_clear(struct sweep_summary *summary);

/* The gravest of the runs: 3, then 1, then 2; also 3 when there is none and there should be. */
int sweep_summary_code(const struct sweep_summary *summary);
/* Counts the rows of reach that are below their floor. */
size_t sweep_summary_short_count(const struct sweep_summary *summary);

/* The last line of `sweep --json`, without the keys that `driven` and the command line know. */
json_t *sweep_summary_json(const struct sweep_summary *summary);

#endif
