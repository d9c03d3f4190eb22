/* Converts traces (`replisim node --trace`, `replisim run --trace`) to results like those of simulated runs.
 *
 * A folder of files is one run, with a file for each node. A folder of folders has a run in each. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_LOAD_TRACES_H
#define REPLISIM_SIM_SEARCH_SWEEP_LOAD_TRACES_H

#include "sim/live/traces/traces.h"
#include "sim/search/sweep/db.h"

/* Works like sweep_load, for traces. */
SWEEP_MUST_USE int sweep_traces_load(const char *path, const struct sim_traces_progress *progress,
                                     struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES]);

/* Writes the result files of one run into `folder`, as `run --out` does. Returns false on any error. */
bool sweep_traces_write(const char *path, const char *folder);

#endif
