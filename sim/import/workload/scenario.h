/* Pieces of the Lua that an import writes. Texts live as long as the job. */
#ifndef REPLISIM_SIM_IMPORT_WORKLOAD_SCENARIO_H
#define REPLISIM_SIM_IMPORT_WORKLOAD_SCENARIO_H

#include "sim/import/workload/workload.h"

/* A string literal, with its quotation marks, of a text that has passed import_name. */
const char *import_lua_string(struct import_job *job, const char *text);
/* 1h2m3.5s, without quotation marks. */
const char *import_lua_duration(struct import_job *job, int64_t duration_ms);
/* Adds "key = value", unless the value is NULL. */
void import_lua_put(struct import_job *job, struct import_list *pairs, const char *key,
                    const char *lua);
/* These return "{ a = 1, b = 2 }" and "{ "a", "b" }", or NULL for an empty list. */
const char *import_lua_table(struct import_job *job, const struct import_list *pairs);
const char *import_lua_strings(struct import_job *job, const struct import_list *texts);

struct import_declaration {
    const char *subject, *sort; /* they make its name */
    const char *about;
    size_t node_counts[IMPORT_ROLE_COUNT];
    struct import_list cluster_keys; /* further keys of `cluster`, each "key = value" */
    struct import_list configs;      /* assignments to the local table `configs` */
    const char *params_more;         /* further parameters, each after a comma */
    int64_t span_s;                  /* about how long the story takes */
};
/* Writes everything from `return {` to the warnings and the first files at the beginning of `run`. */
void import_lua_begin(struct import_job *job, const struct import_declaration *declaration);
void import_lua_end(struct import_job *job);

#endif
