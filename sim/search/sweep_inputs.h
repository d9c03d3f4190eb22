/* The scenarios of a sweep, read and checked before its first run, and their description for the database. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_INPUTS_H
#define REPLISIM_SIM_SEARCH_SWEEP_INPUTS_H

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/script/script.h"
#include "sim/search/sweep/plan.h"
#include "sim/search/sweep/scenario_file.h"

struct sweep_file_id {
    uint64_t device, inode;
};

/* `sources` and `scenarios` have one item for each scenario. All arrays are kept until the process ends. */
struct sweep_inputs {
    SIM_ARRAY(struct sweep_source) sources;
    SIM_ARRAY(struct sweep_scenario) scenarios;
    SIM_ARRAY(struct sweep_file_id) files;
    size_t valid_count;
};

/* Adds the scenario file named in `options`, unless the same file was already added, even by another path. Returns
 * false if the scenario is invalid or rejects the parameters. It is added even then, so that its runs count as
 * errors. */
bool sweep_inputs_add(struct sweep_inputs *inputs, struct script_options options,
                      struct sim_builder *error_out);
/* Returns false if two scenarios have the same name. */
bool sweep_inputs_check_names(const struct sweep_inputs *inputs, struct sim_builder *error_out);

/* These functions return the members of struct sweep_identity, which the caller frees. */
char *sweep_scenarios_json(const struct sweep_plan *plan);
char *sweep_params_json(const struct script_options *options, uint64_t memory_mib);

#endif
