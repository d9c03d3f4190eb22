/* Values of scenarios read from the Lua stack, with errors that name the key or the call.
 *
 * Each raises a Lua error, so it is called in protected mode only. `what` names the value for the
 * user: "cluster.readers", "flush: bytes". */
#ifndef REPLISIM_SIM_SCRIPT_VALUES_SCRIPT_FIELDS_H
#define REPLISIM_SIM_SCRIPT_VALUES_SCRIPT_FIELDS_H

#include "protocol/base/buffer.h"
#include "protocol/base/nearest.h"
#include "sim/script/sandbox/helper.h"
#include "sim/script/sandbox/script_state.h"
#include "sim/script/values/script_literal.h"

/* Returns the length of the list at `index`. Raises an error that shows `example` if it is not a plain list. */
size_t script_take_list(lua_State *lua, int index, const char *what, const char *example);
/* Refuses what is no table, and any key that is not in the NULL-terminated list, the first in order. */
void script_check_keys(lua_State *lua, int index, const char *what, const char *const *keys);
/* Pushes table[key] (nil when `table` is no table) and says whether it is there. */
bool script_get(lua_State *lua, int table, const char *key);
/* Replaces the function on top by its result for the parameters at `params` and the result of `draw`. */
void script_compute(lua_State *lua, int params);
/* Works like script_get, but applies script_compute to a function. */
bool script_get_computed(lua_State *lua, int table, const char *key, int params);

bool script_is_text(lua_State *lua, int index, const char *text);

/* As a single one, or drawn from a range of them: at this use. */
uint64_t script_draw_duration(lua_State *lua, int index, const char *what);
struct sim_range script_take_duration_range(lua_State *lua, int index, const char *what);
/* A duration or a range of them that is not always zero. */
struct sim_range script_take_interval(lua_State *lua, int index, const char *what);
struct sim_range script_take_size_range(lua_State *lua, int index, const char *what);
/* Of a file that a node makes: with a bound, since its bytes are really hashed. */
struct sim_range script_take_body_range(lua_State *lua, int index, const char *what);
uint64_t script_take_rate(lua_State *lua, int index, const char *what);
/* Reads a frequency such as "600/min", and returns the mean interval. */
rp_time_ns script_take_frequency(lua_State *lua, int index, const char *what);
uint64_t script_take_count(lua_State *lua, int index, const char *what, uint64_t max);
sim_chance script_take_chance(lua_State *lua, int index, const char *what);
bool script_take_bool(lua_State *lua, int index, const char *what);
void script_take_table(lua_State *lua, int index, const char *what);
void script_take_function(lua_State *lua, int index, const char *call);
const char *script_take_text(lua_State *lua, int index, const char *what);
/* A text of 1 to SCRIPT_NAME_BYTES_MAX bytes. */
const char *script_take_name(lua_State *lua, int index, const char *what);
/* A path: any bytes, NUL included. Borrowed from the stack. */
struct rp_view script_take_path(lua_State *lua, int index, const char *what);
/* From a range too; negative ends as well. */
int64_t script_draw_signed_duration(lua_State *lua, int index, const char *what);
uint64_t script_draw_size(lua_State *lua, int index, const char *what);
/* As script_take_count, but also from a range. */
uint64_t script_draw_count(lua_State *lua, int index, const char *what, uint64_t max);
/* Draws from a range that was read at `index`, and reports the value to the recorder. */
uint64_t script_draw(lua_State *lua, int index, struct sim_range range, bool is_duration);
/* A release by name. */
enum rp_release script_take_release(lua_State *lua, int index, const char *what);
/* Pushes and returns the names of all releases, followed by `suffix`. */
const char *script_push_release_names(lua_State *lua, const char *suffix);
#define SCRIPT_OR_A_VERSION ", or a version of Arc such as 26.09.4"

/* ---- Values for Lua ---------------------------------------------------------------------------- */

/* Pushes a string and returns Lua's NUL-terminated copy. */
const char *script_push_view(lua_State *lua, struct rp_view view);
/* These functions set a field of the table on top of the stack. */
void script_set_view(lua_State *lua, const char *key, struct rp_view view);
void script_set_text(lua_State *lua, const char *key, const char *text);
void script_set_integer(lua_State *lua, const char *key, uint64_t number);
void script_set_seconds(lua_State *lua, const char *key, rp_time_ns time_ns);
void script_set_flag(lua_State *lua, const char *key, bool flag);
/* Pushes a new table with the fields of `base`, overridden by those of `changes`. Ignores what is not a table. */
void script_push_merged(lua_State *lua, int base, int changes);
int script_native_merged(lua_State *lua); /* the same for helpers: merged(base, changes) */
/* Pushes a zeroed userdata with two user values. `finalize` is its __gc, and may be NULL. */
void *script_push_block(lua_State *lua, size_t size_bytes, lua_CFunction finalize);
/* Pushes an empty buffer that Lua's collector frees, so that an error cannot leak it. */
struct rp_buffer *script_push_buffer(lua_State *lua, size_t max_bytes);
/* Replaces the buffer on top of the stack by a string of its bytes. */
void script_finish_buffer(lua_State *lua, struct rp_buffer *buffer);

/* ---- Configuration keys (script_config.c) ------------------------------------------------------ */

/* Sets the keys of the table at `index` in `config`, in their order. */
void script_take_config(lua_State *lua, int index, const char *what, struct rp_config *config);
/* Returns the cluster's configuration with the keys of the table on top applied. It is valid until the next call. */
const struct rp_config *script_take_scratch_config(lua_State *lua, const char *what);
/* Pushes a member of the command line's settings (declare/settings.lua). Pushes nil and returns false if it is absent.
 * The member "config" has the keys of --config, with their values as strings. */
bool script_push_setting(lua_State *lua, const char *member);
#define SCRIPT_SETTINGS_KEY "script.settings" /* The registry keeps them under this name. */
/* Applies the keys of --config to `config`. */
void script_take_command_config(lua_State *lua, struct rp_config *config);
/* Returns why a scenario cannot set this key, or NULL if it can. */
const char *script_config_key_refusal(const char *name);
/* Returns a configuration key without its optional prefix "cluster.". */
struct rp_view script_plain_config_key(struct rp_view key);

/* ---- Misspelt words (script_nearest.c) --------------------------------------------------------- */

/* " (did you mean 'x'?)", or what a name from Kubernetes is called here; kept by the stack; or "". */
const char *script_nearest_text(lua_State *lua, const struct rp_nearest *nearest);
/* Returns the hint for a field from Kubernetes or for a kubectl verb, which the stack keeps, or NULL. */
const char *script_kubernetes_hint(lua_State *lua, const char *name, bool is_call);
extern const struct script_helper script_node_names; /* node_names.lua */
/* Works like script_nearest_text for a NULL-terminated list of words, and shows the list if none is near. */
const char *script_known_text(lua_State *lua, const char *word, const char *const *words);
/* Returns the index of a word in a NULL-terminated list, or else that of the NULL. */
size_t script_find_word(const char *const *words, const char *word);
/* The place of the text at `index` in a NULL-terminated list; raises script_refuse_word's error. */
size_t script_take_word(lua_State *lua, int index, const char *what, const char *const *words);
/* Raises "WHAT: 'WORD' is unknown", with the nearest word and the whole list. */
int script_refuse_word(lua_State *lua, const char *what, const char *word,
                       const char *const *words);

#endif
