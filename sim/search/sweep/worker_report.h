/* The second line of a worker: what a sweep wants of a run and `run --json` does not print (run.h). */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_WORKER_REPORT_H
#define REPLISIM_SIM_SEARCH_SWEEP_WORKER_REPORT_H

#include <stdio.h>

#include "sim/result/novelty.h"
#include "sim/script/script.h"
#include "sim/search/sweep/coverage.h"
#include "sim/search/sweep/sweep.h"

/* One line, ended; `novelty` NULL: nothing is known of its states. States that `seen` (may be NULL) has are
 * left out: whoever reads the line knows them. Errors: WRITE. */
SWEEP_MUST_USE int sweep_extra_write(const struct script_outcome *outcome,
                                     const struct sim_novelty *novelty,
                                     const struct sweep_seen *seen, FILE *file);

#endif
