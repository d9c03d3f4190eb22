/* Finds the known defects of Arc that cause a violation, by repeating the run without them (protocol/release_defects.h).
 *
 * Only the defects that can cause harm of the violation's rank are tried, the most common first. The evidence is one
 * run: a removal also changes the timing, so a harm that needs a rare order of events can vanish by chance. */
#ifndef REPLISIM_SIM_SEARCH_KNOWN_DEFECT_H
#define REPLISIM_SIM_SEARCH_KNOWN_DEFECT_H

#include <jansson.h>

#include "sim/script/script.h"

/* The budget is CPU time, so that a busy host gives the same answer. */
struct search_budget {
    double (*now)(void); /* seconds of a monotonic clock */
    bool (*is_interrupted)(void);
    double (*spent_s)(void);         /* the CPU time of all child processes that have ended */
    void (*end_after)(double cpu_s); /* Ends the calling process after this much CPU time. */
    double limit_s;                  /* of `spent_s` */
};

/* Examines a violation that fails the run of `script`. The violation is an object with `property`, `place` and perhaps
 * `known_in`; `releases` has the names of the run's releases. Each rerun has its own process.
 *
 * Returns NULL if nothing can be tried, and otherwise an object that the caller releases. It may have one of these:
 *   defects       the names of the defects without which the violation disappears; each of them is needed
 *   is_unrelated  the violation is known, and it also occurs if no peer turns hostile
 *   is_unfinished the time ran out */
json_t *search_known_defects(const struct script_options *script, const json_t *violation,
                             const json_t *releases, const struct search_budget *budget);

#endif
