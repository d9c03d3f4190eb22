/* Opens any results that a user can name as a database, so that reports read them all in one way.
 *
 * Traces (`replisim node --trace`, `replisim run --trace`) are converted to results like those of simulated runs. A
 * folder of files is one run, with a file for each node. A folder of folders has a run in each. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_LOAD_LOAD_H
#define REPLISIM_SIM_SEARCH_SWEEP_LOAD_LOAD_H

#include "sim/tools/node/traces/traces.h"
#include "sim/tools/search/sweep/db.h"

/* Returns whether the path is a trace, or a folder without result.json. */
bool sweep_load_is_traces(const char *path);

/* Opens a database of `sweep --db`, a folder of `run --out` or its result.json, or traces. All but the first
 * go into a temporary database. `progress` may be NULL. The caller closes `db_out` even after an error.
 * Errors: SWEEP_ERR_READ for a bad input; any other is a failure of the temporary database. */
SWEEP_MUST_USE int sweep_load(const char *path, sim_traces_progress *progress,
                              struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES]);

/* Writes the result files of one run's traces into `folder`, as `run --out` does. Returns false on any error. */
bool sweep_traces_write(const char *path, const char *folder);

#endif
