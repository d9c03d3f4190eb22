/* Limits that hold by themselves, without results to compare with: no run may be above. */
#ifndef REPLISIM_REPORTS_LAG_LIMITS_H
#define REPLISIM_REPORTS_LAG_LIMITS_H

#include "reports/lag/compare.h"

/* "lag.p99=10s", "missing=0"; never a percentage. False: `note_out` says what is wrong. */
bool many_limit_read(const char *text, struct many_gate *limit_out, char note_out[MANY_NOTE_BYTES]);

/* One limit and one group. */
struct many_limit {
    const struct many_group *group; /* borrowed */
    struct many_gate limit;
    const struct many_run *worst; /* borrowed; NULL: nothing was to be replicated */
    bool is_exceeded;
};

struct many_limits {
    struct many_limit *list; /* owned; limit by limit, group by group */
    size_t count, exceeded;
};

/* Errors: NOMEM; READ: the results do not say that figure. To be cleared in any case. */
MANY_MUST_USE int many_limits_check(const struct many_set *set, const struct many_gate *limits,
                                    size_t limit_count, struct many_limits *limits_out,
                                    char note_out[MANY_NOTE_BYTES]);
void many_limits_clear(struct many_limits *limits);

#endif
