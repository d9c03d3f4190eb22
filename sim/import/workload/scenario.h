/* Writes the parts that all imported scenarios share, and Lua literals. */
#ifndef REPLISIM_SIM_IMPORT_WORKLOAD_SCENARIO_H
#define REPLISIM_SIM_IMPORT_WORKLOAD_SCENARIO_H

#include "sim/import/workload/setup.h"

/* Users edit these scenarios, so unlike sim/base/literal.h these functions keep UTF-8 and write "1m30s". */

/* Returns a quoted string. The text must come from import_intern_printable. */
const char *import_lua_string(struct import_job *job, const char *text);
/* Returns a duration such as 1h2m3.5s, without quotation marks. */
const char *import_lua_duration(struct import_job *job, int64_t duration_ms);
/* Adds "key = value", unless the value is NULL. */
void import_lua_add_pair(struct import_job *job, import_texts *pairs, const char *key,
                         const char *lua);
/* Returns "{ a = 1, b = 2 }", or `empty` if there are no pairs. */
const char *import_lua_table(struct import_job *job, const import_texts *pairs, const char *empty);
/* Returns "{ "a", "b" }", or NULL if there are no texts. */
const char *import_lua_strings(struct import_job *job, const import_texts *texts);

/* The cluster with which a scenario begins. */
struct import_cluster {
    import_setups setups;
    size_t node_counts[IMPORT_ROLE_COUNT];
    import_texts keys;    /* further keys of `cluster`, each "key = value" */
    import_texts configs; /* assignments to the local table `configs` */
};

/* Returns "key = value" in Lua for a setting that is simulated. */
const char *import_setting_as_lua_pair(struct import_job *job,
                                       const struct import_setting *setting);
/* Derives `keys` and `configs` from the setups: release, configuration, seeds and bootstrap. Adds notes, and fails the
 * job if the workloads would reject each other. */
void import_combine_setups(struct import_job *job, struct import_cluster *cluster);

struct import_scenario_header {
    const char *application, *purpose; /* the two parts of the scenario's name */
    const char *about;
    const char
        *more_params; /* extra entries of the scenario's `params`, each preceded by a comma */
    int64_t span_s;   /* roughly how long the scenario takes */
};

/* Writes the start of the Lua scenario: from `return {` through the first statements of its `run` function, which
 * report the warnings and write the initial files. */
void import_begin_scenario(struct import_job *job, const struct import_cluster *cluster,
                           const struct import_scenario_header *heading);
#define IMPORT_SCENARIO_END "  end,\n}\n"

#endif
