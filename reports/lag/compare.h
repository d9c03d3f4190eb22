/* Compares two sets of results. Runs of the same scenario and seed form a pair, so that they differ only by the change
 * under test: another program, release, configuration or parameter. */
#ifndef REPLISIM_REPORTS_LAG_COMPARE_H
#define REPLISIM_REPORTS_LAG_COMPARE_H

#include "reports/lag/settings.h"
#include "reports/lag/statistics.h"

enum many_verdict { MANY_SLOWER, MANY_FASTER, MANY_SAME, MANY_CANNOT_TELL, MANY_VERDICT_COUNT };
/* For bytes and counts, "slower" and "faster" become "more" and "less". */
const char *many_verdict_name(enum many_verdict verdict, enum sim_measure measure);

/* Limits how much worse a measure may get: by a factor (1.05 is 5 %), or by an amount in the measure's unit. */
struct many_regression_gate {
    enum sim_measure measure;
    double factor; /* the allowed ratio new / old; if 0, `amount` is the limit */
    double amount;
};
/* Parses "lag.p99=5%", "stale.max=200ms", "bytes=1MiB" or "missing=0". Returns false with the cause in `note_out`. */
bool many_gate_parse(const char *text, struct many_regression_gate *gate_out,
                     char note_out[REPORT_NOTE_BYTES]);

/* The change of one measure in one scenario. */
struct many_metric_change {
    const struct many_run_group *old, *new; /* borrowed */
    struct many_regression_gate gate;
    struct many_interval before, now; /* medians over the runs; sums for counts */
    struct many_interval change;      /* new / old if the gate has a factor, else new - old */
    size_t pairs; /* the number of run pairs; if unpaired, the run count of the smaller side */
    double probability; /* the p-value, corrected for the number of changes */
    enum many_verdict verdict;
    size_t
        seeds_needed; /* estimated random seeds for a verdict; 0 if the change is too near the limit */
    bool fails_gate;
};

struct many_comparison {
    struct many_metric_change *changes; /* owned; ordered by group, then by gate */
    size_t count;
    size_t verdicts[MANY_VERDICT_COUNT];
    size_t failed_gates;
    bool is_unpaired;          /* --unpaired was given, or a side has traces and so no seeds. */
    bool is_old_unfinished;    /* A sweep of the old side has not ended. */
    size_t only_new, only_old; /* groups that the other side lacks */
    struct many_setting_difference differences[MANY_DIFFERENCES_MAX]; /* from all compared groups */
    size_t difference_count;
    /* The mean wall-clock time of a run, old and new. It is not judged, since it depends on the host and its load. */
    double wall_before_s, wall_now_s;
};

/* Without gates, compares p50 and p99 with a limit of 5 %, and fails nothing. With gates, adds one that allows no more
 * missing copies than before. The caller clears the comparison even after an error.
 * Errors: REPORT_ERR_READ if no two runs can be compared. */
RP_MUST_USE int many_compare(const struct many_result_set *old, const struct many_result_set *new,
                             const struct many_regression_gate *gates, size_t gate_count,
                             bool is_unpaired, struct many_comparison *comparison_out,
                             char note_out[REPORT_NOTE_BYTES]);
void many_comparison_clear(struct many_comparison *comparison);
/* Returns the least number of random seeds with which a change in time or bytes can be significant, or 0 if some
 * scenario already has that many. */
size_t many_comparison_seeds_required(const struct many_comparison *comparison);

#endif
