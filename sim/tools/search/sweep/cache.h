/* Keeps the runs of one scenario for later sweeps, in a database whose name is a digest of their inputs.
 *
 * A cache has only runs that ended with a result, so a later sweep repeats the others. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_CACHE_H
#define REPLISIM_SIM_SEARCH_SWEEP_CACHE_H

#include "sim/tools/search/sweep/runner.h"

/* Opens the database for `inputs`, a text that names everything on which a run depends apart from its seed. A file that
 * is damaged or has other inputs is replaced. The caller closes it with sweep_db_close. Errors: those of sweep_db_open. */
SWEEP_MUST_USE int sweep_cache_open(const char *folder, const char *inputs,
                                    struct sweep_db **cache_out, char note_out[SWEEP_NOTE_BYTES]);

/* Stores a run, unless it has no result. Errors: those of sweep_db_add. */
SWEEP_MUST_USE int sweep_cache_add(struct sweep_db *cache, const struct sweep_run *run,
                                   char note_out[SWEEP_NOTE_BYTES]);

/* Copies the cached runs of a plan with one scenario into the database of `spec`. Their commands get the paths of
 * `spec`. Errors: those of sweep_db_each and sweep_db_add. */
SWEEP_MUST_USE int sweep_cache_restore(struct sweep_db *cache, const struct sweep_drive_spec *spec,
                                       char note_out[SWEEP_NOTE_BYTES]);

/* Returns a digest of the files at or below `path`. It omits hidden files, and the paths in `omitted`. */
uint64_t sweep_cache_digest_files(const char *path, const struct path_list *omitted);

#endif
