/* Traces of clusters (`replisim node --trace`, `replisim run --trace`) as results of runs, so that all else reads them as it
 * reads those of simulated ones.
 *
 * A folder with files is one run: it has a file a node. One with folders has a run in each. */
#ifndef REPLISIM_REPORTS_LAG_TRACES_H
#define REPLISIM_REPORTS_LAG_TRACES_H

#include "reports/lag/many.h"

struct sim_traces_progress;
struct sweep_db;

/* Is it a trace, or a folder that is none of `run --out`? */
bool many_traces_are(const char *path);

/* A database with their runs; `progress` may be NULL. Errors: NOMEM; READ: `note_out` names the file. */
MANY_MUST_USE int many_traces_open(const char *path, const struct sim_traces_progress *progress,
                                   struct sweep_db **db_out, char note_out[MANY_NOTE_BYTES]);

/* How exactly lags are known: `clocks_within_s` of a result, in words. */
void many_traces_clocks_text(double within_s, char text_out[160]);

/* One run, as the files of `run --out` without its page. Errors: NOMEM, READ, WRITE. */
MANY_MUST_USE int many_traces_write(const char *path, const char *folder,
                                    char note_out[MANY_NOTE_BYTES]);

#endif
