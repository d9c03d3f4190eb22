/* The returned table of a scenario: read, checked and turned into the spec of a world. */
#ifndef REPLISIM_SIM_SCRIPT_DECLARE_SCRIPT_DECLARE_H
#define REPLISIM_SIM_SCRIPT_DECLARE_SCRIPT_DECLARE_H

#include "sim/script/script.h"
#include "sim/script/sandbox/script_state.h"

/* What the table says besides the world's spec. */
struct script_declaration {
    char *name, *about; /* owned */
    int64_t phase;
    char *params_json; /* owned */
    struct sim_expect expect;
    struct script_breaks breaks;
};
void script_declaration_clear(struct script_declaration *declaration);

/* Loads and runs the file; leaves its table on the stack. False: `script->error` tells. */
bool script_open_file(struct script *script);
/* Reads name, about, phase, breaks and params with the `sets` over them; leaves the parameters' table above
 * the returned one on the stack. `--set release=` of a scenario without that parameter is kept for
 * script_declare. False: `script->error`. */
bool script_declare_head(struct script *script, const char *const *sets, size_t set_count,
                         struct script_declaration *declaration);
/* All the rest, into script->spec, and `run` to the story. False: `script->error`. */
bool script_declare_world(struct script *script, struct script_declaration *declaration);

/* The `cluster` table at `table` of the stack over what is in `cluster`; its functions are called with
 * the parameters at `params`. `is_further`: of c:cluster, with that one's keys. Raises. */
void script_declare_cluster(lua_State *lua, int table, int params, bool is_further,
                            struct sim_cluster_spec *cluster);
/* Owned by the caller (free). Raises out of memory. */
char *script_copy_text(lua_State *lua, const char *text);

/* For script_params.c. Stack: the defaults; pushes the parameters. Raises. `release_out` gets the
 * text of a `release` that is no parameter. */
void script_push_params(lua_State *lua, int defaults, const char *const *sets, size_t set_count,
                        const char **release_out);
/* One JSON object in key order, on the stack: the parameters, keys of --config as "config.KEY", and those of
 * sections. Raises. */
const char *script_push_params_json(lua_State *lua, int params);
/* Likewise of a table with texts as keys, and no tables as values. */
const char *script_push_json(lua_State *lua, int table);

/* For script_sections.c. Keeps a key such as "storage.write" that the command line sets; false: it is in no such section. */
bool script_keep_section_key(lua_State *lua, const char *key, const char *value);
bool script_is_section_key(lua_State *lua, struct rp_view key); /* was it kept? */
/* Appends the line of the key to an error of the form "scenario.lua: network.latency: ...". */
void script_add_key_line(struct script *script);
/* Sets all that were kept, by their whole names, in the table at `target`. */
void script_add_section_keys(lua_State *lua, int target);
/* Applies the kept keys of this section to the scenario's table, or nil, on top of the stack. Functions
 * in place of inner tables are called with the parameters at `params`. */
void script_join_section(lua_State *lua, const char *section, int params);

/* For script_config.c. Keeps a set of SCRIPT_SET_CONFIG for all clusters; false: it is none. Raises. */
bool script_keep_command_config(lua_State *lua, const char *set);
/* Those keys over what is in `config`. Raises when one is wrong. */
void script_take_command_config(lua_State *lua, struct rp_config *config);
/* Notes for the result what all nodes are given: the scenario's keys (`table`; 0: none), and over them those of the command
 * line. Raises. */
void script_note_config(lua_State *lua, int table);

#endif
