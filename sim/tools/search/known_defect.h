/* Finds the known defects of Arc that cause a violation, by repeating the run without them (protocol/release_defects.h).
 *
 * Reruns of the same seed find the suspects: if removing many defects helps, they are narrowed down, first among those
 * with a released fix. A removal also changes the timing, so each suspect must then make the harm significantly rarer in
 * the seeds that follow. A harm that occurs in few seeds therefore gets no name. */
#ifndef REPLISIM_SIM_SEARCH_KNOWN_DEFECT_H
#define REPLISIM_SIM_SEARCH_KNOWN_DEFECT_H

#include <jansson.h>

#include "sim/script/script.h"

/* The budget counts events, so that every host gives the same answer. */
struct search_budget {
    double (*now)(void); /* seconds of a monotonic clock */
    bool (*is_interrupted)(void);
    uint64_t event_count; /* what remains; each rerun subtracts its events */
};

/* Examines a violation that fails the run of `script`. `run` has the members `releases`, `events`, `lost`, `lag_seconds`
 * and `violations` of its result. The violation has `property`, `place` and perhaps `line`. Each rerun has its own process.
 *
 * Returns NULL if nothing can be tried, and otherwise an object that the caller releases. It has one of these:
 *   defects       the names of the defects that the further seeds have confirmed, and `is_partial` if their removal
 *                 leaves other violations of the same property or check
 *   is_unfinished true if the search was cut short or confirmed no suspect, and false if no named defect explains the violation */
json_t *search_known_defects(const struct script_options *script, const json_t *run,
                             const json_t *violation, struct search_budget *budget);

#endif
