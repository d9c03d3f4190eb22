/* The sweeps of a check's scenarios, and the report on them. scenarios.lua decides which runs there are, and declares
 * the records that these functions take and return. The caller owns each returned record. */
#ifndef REPLISIM_SIM_PREFLIGHT_SWEEPS_H
#define REPLISIM_SIM_PREFLIGHT_SWEEPS_H

#include "sim/tools/check/native.h"

/* These implement the functions of model/native.lua. */
json_t *preflight_sweep(const struct preflight_host *host, const json_t *sweep);
json_t *preflight_add_manifests(const struct preflight_host *host, const json_t *manifests);
json_t *preflight_examine(const struct preflight_host *host, const json_t *sweep);
json_t *preflight_report(const struct preflight_host *host, const json_t *options);

/* Returns the import.Supply of a model's objects with the sets of the sweeps, or NULL with an error. */
json_t *preflight_import_supply(const struct preflight_sweeps *sweeps, const json_t *objects,
                                const struct import_options *given,
                                struct import_result *result_out);

/* Copies the databases old.db and new.db into a directory, if they exist. Errors: those of sweep_db_copy. */
SWEEP_MUST_USE int preflight_save_sweeps(const struct preflight_sweeps *sweeps, const char *folder,
                                         char note_out[SWEEP_NOTE_BYTES]);

#endif
