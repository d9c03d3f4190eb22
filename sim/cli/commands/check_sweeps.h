/* The sweeps of `check --scenarios`, and the report on them. sim/tools/check/scenarios.lua decides which runs there are,
 * and declares the records that these functions take and return. The caller owns each returned record. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_CHECK_SWEEPS_H
#define REPLISIM_SIM_CLI_COMMANDS_CHECK_SWEEPS_H

#include "sim/cli/commands/manifests_option.h"
#include "sim/tools/check/native.h"

#define CLI_NAMES_CHECK_DATABASES "@(old|new).db"

struct cli_check_sweeps {
    const char *folder, *cache_folder; /* those of --scenarios and --cache-dir, or NULL */
    const struct cli_sets *sets;       /* borrowed; those of --config */
    json_t *supplies;                  /* owned; an import.Supply for "model", and for "target" */
    struct path_list paths;            /* of the scenarios */
    uint64_t shared_digest;            /* of the other files in `folder` */
    const char *work_folder;           /* has old.db and new.db */
};

/* Finds and reads the scenarios, and creates the folders. `out` is that of --out, or NULL. Returns a
 * preflight.ScenarioFile for each, or NULL after printing an error. */
json_t *cli_check_sweeps_begin(struct cli_check_sweeps *sweeps, const char *out);

/* Adds the manifests of `model` under the name `key`. `manifests` has their paths, and `release` (may be NULL) is the
 * --release with which `run` reads them likewise. Returns their digest, or NULL after printing an error. */
json_t *cli_check_sweeps_import(struct cli_check_sweeps *sweeps, const char *key,
                                const json_t *model, const struct cli_manifests *manifests,
                                const char *release);

/* These implement the functions of sim/tools/check/model/native.lua. The host's `sweeps` is a struct cli_check_sweeps. */
json_t *cli_check_sweeps_run(const struct preflight_host *host, const json_t *sweep);
json_t *cli_check_sweeps_examine(const struct preflight_host *host, const json_t *sweep);
json_t *cli_check_sweeps_report(const struct preflight_host *host, const json_t *options);

/* Copies the databases into a folder. Returns false after printing an error. */
bool cli_check_sweeps_save(const struct cli_check_sweeps *sweeps, const char *folder);

#endif
