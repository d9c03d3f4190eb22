/* Absolute limits (--at-most), which no run may exceed. They need no results to compare with. */
#ifndef REPLISIM_REPORTS_LAG_LIMITS_H
#define REPLISIM_REPORTS_LAG_LIMITS_H

#include "reports/lag/compare.h"

/* Parses a limit such as "lag.p99=10s" or "missing=0". Percentages are rejected. On failure, returns false with the
 * cause in `note_out`. */
bool many_limit_parse(const char *text, struct many_regression_gate *limit_out,
                      char note_out[REPORT_NOTE_BYTES]);

/* The outcome of one limit in one group. */
struct many_limit_result {
    const struct many_run_group *group; /* borrowed */
    struct many_regression_gate limit;
    const struct many_run *worst; /* borrowed; NULL if there was nothing to replicate */
    bool is_exceeded;
};

struct many_limit_results {
    struct many_limit_result *list; /* owned; ordered by limit, then by group */
    size_t count, exceeded;
};

/* The caller clears `limits_out` even after an error. Errors: REPORT_ERR_READ if the results lack a measure. */
RP_MUST_USE int many_limits_check(const struct many_result_set *set,
                                  const struct many_regression_gate *limits, size_t limit_count,
                                  struct many_limit_results *limits_out,
                                  char note_out[REPORT_NOTE_BYTES]);
void many_limits_clear(struct many_limit_results *limits);

#endif
