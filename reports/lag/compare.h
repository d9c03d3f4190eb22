/* Did it change? Two sets of results, run against run: pairs are runs of the same scenario and seed, so that they differ by
 * the change alone. The change may be another program, release, configuration or parameter. */
#ifndef REPLISIM_REPORTS_LAG_COMPARE_H
#define REPLISIM_REPORTS_LAG_COMPARE_H

#include "reports/lag/settings.h"
#include "reports/lag/statistics.h"

/* X(id, name, name of bytes and copies) */
#define MANY_VERDICT_TABLE(X)                                                                      \
    X(MANY_SLOWER, "slower", "more")                                                               \
    X(MANY_FASTER, "faster", "less")                                                               \
    X(MANY_SAME, "same", "same")                                                                   \
    X(MANY_CANNOT_TELL, "cannot tell", "cannot tell")

#define MANY_VERDICT_ENUM(id, name, amount) id,
enum many_verdict { MANY_VERDICT_TABLE(MANY_VERDICT_ENUM) MANY_VERDICT_COUNT };
#undef MANY_VERDICT_ENUM
const char *many_verdict_name(enum many_verdict verdict, enum sim_measure what);

/* How much worse it may get: by a factor (1.05: 5 %), or by so many seconds, bytes or copies. */
struct many_gate {
    enum sim_measure what;
    double factor; /* 0: `amount` counts */
    double amount;
};
/* "lag.p99=5%", "stale.max=200ms", "bytes=1MiB", "missing=0". False: `note_out` says what is wrong. */
bool many_gate_read(const char *text, struct many_gate *gate_out, char note_out[MANY_NOTE_BYTES]);

struct many_change {
    const struct many_group *old, *new; /* borrowed */
    struct many_gate gate;
    struct many_interval before, now; /* median runs; of missing copies: the sums */
    /* As the gate has it: new by old, or new less old. */
    struct many_interval change;
    size_t pairs; /* or, of runs that are no pairs, those of the smaller side */
    double
        probability; /* that a change like this, or a greater one, is chance; corrected for the number of changes */
    enum many_verdict verdict;
    size_t
        seeds_needed; /* that would probably tell; 0: no number would, the change is about as large as the limit */
    bool is_closed; /* the gate */
};

struct many_comparison {
    struct many_change *changes; /* owned; group by group, gate by gate */
    size_t count;
    size_t verdicts[MANY_VERDICT_COUNT];
    size_t closed;
    bool is_unpaired;          /* asked for, or a side is of traces, which have no seeds */
    size_t unfinished_old;     /* files behind --against whose sweep has not ended */
    size_t only_new, only_old; /* groups that the other side lacks */
    struct many_difference differences[MANY_DIFFERENCES_MAX]; /* of any two groups */
    size_t difference_count;
    /* Real time of a run, the mean of all: without a verdict, since it depends on the machine and on what else it does. */
    double wall_before_s, wall_now_s;
};

/* Without gates p50 and p99 are compared, with a limit of 5 %, and none closes. With any, one for missing copies is added: no
 * more than before.
 * Errors: NOMEM; READ: no two runs belong together (the note says why). To be cleared in any case. */
MANY_MUST_USE int many_compare(const struct many_set *old, const struct many_set *new,
                               const struct many_gate *gates, size_t gate_count, bool is_unpaired,
                               struct many_comparison *comparison_out,
                               char note_out[MANY_NOTE_BYTES]);
void many_comparison_clear(struct many_comparison *comparison);
/* How many seeds a change of time needs to be proven, if no scenario has as many; else 0. */
size_t many_comparison_lacks_seeds(const struct many_comparison *comparison);

#endif
