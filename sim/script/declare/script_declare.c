/* The table that a scenario returns. Lua keeps no lines for its values, so errors name the key, and the
 * line where the text gives it its value. */
#include "sim/script/declare/script_declare.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "sim/script/declare/key_line.h"
#include "sim/script/record/script_record.h"
#include "sim/script/scheduler/script_story.h"
#include "sim/base/text.h"

/* What one protected reading is about; passed as light userdata. */
struct reading {
    struct script *script;
    struct script_declaration *declaration;
    const char *const *sets;
    size_t set_count;
};

char *script_copy_text(lua_State *lua, const char *text)
{
    size_t size_bytes = strlen(text) + 1;
    char *copy = malloc(size_bytes);
    if (copy == NULL) {
        luaL_error(lua, "out of memory");
        return NULL;
    }
    memcpy(copy, text, size_bytes);
    return copy;
}

void script_declaration_clear(struct script_declaration *declaration)
{
    free(declaration->name);
    free(declaration->about);
    free(declaration->params_json);
    memset(declaration, 0, sizeof *declaration);
}

/* ---- The file ------------------------------------------------------------------------------------ */

static int open_protected(lua_State *lua)
{
    struct script *script = script_of(lua);
    const char *slash = strrchr(script->path, '/');
    const char *name = slash == NULL ? script->path : slash + 1;
    bool is_loaded = script->text == NULL ? script_load(lua, script, name)
                                          : script_load_text(lua, name, rp_view_text(script->text));
    if (!is_loaded) {
        return lua_error(lua);
    }
    lua_call(lua, 0, 1);
    if (!lua_istable(lua, -1)) {
        return luaL_error(lua,
                          "the file returns no table; its last statement must be: return { ... }");
    }
    return 1;
}

bool script_open_file(struct script *script)
{
    lua_pushcfunction(script->lua, open_protected);
    return script_call(script, 0, 1);
}

/* ---- Places of errors ---------------------------------------------------------------------------- */

void script_add_key_line(struct script *script)
{
    size_t path_length = strlen(script->path);
    const char *message = script->error + path_length + 2;
    if (strncmp(script->error, script->path, path_length) != 0 ||
        strncmp(script->error + path_length, ": ", 2) != 0) {
        return;
    }
    size_t key_length = strcspn(message, ": ");
    if (strncmp(message + key_length, ": ", 2) != 0 ||
        strcmp(message + key_length, ": is missing") == 0) {
        return;
    }
    struct rp_view key = rp_view_make(message, key_length);
    if (script_is_section_key(script->lua, key)) {
        size_t end = strlen(script->error);
        (void)snprintf(script->error + end, sizeof script->error - end, " (of --set)");
        return;
    }
    static const char top[] = "scenario.";
    if (strncmp(message, top, sizeof top - 1) == 0) {
        key = rp_view_make(message + sizeof top - 1, key_length - (sizeof top - 1));
    }
    struct sim_text file = {.bytes = NULL};
    struct rp_view source = rp_view_text(script->text == NULL ? "" : script->text);
    if (script->text == NULL && sim_text_read(script->path, &file) == 0) {
        source = rp_view_make(file.bytes, file.length_bytes);
    }
    size_t line = script_key_line(source, key);
    sim_text_clear(&file);
    size_t used = strlen(script->error);
    if (line > 0) {
        (void)snprintf(script->error + used, sizeof script->error - used, " (line %zu)", line);
    }
}

static bool call_reading(struct script *script, int argument_count, int result_count)
{
    bool is_ok = script_call(script, argument_count, result_count);
    if (!is_ok) {
        script_add_key_line(script);
    }
    return is_ok;
}

/* ---- Name, parameters ---------------------------------------------------------------------------- */

static void check_name(lua_State *lua, const char *name)
{
    if (name[0] == '\0' || strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-") != strlen(name)) {
        luaL_error(lua, "name: '%s' is not of a-z, 0-9 and -", name);
    }
}

/* The name on top of the stack. */
static enum sim_property take_property(lua_State *lua, const char *what)
{
    enum sim_property property = SIM_PROPERTY_COUNT;
    const char *name = script_take_text(lua, -1, what);
    if (!sim_property_parse(rp_view_text(name), &property)) {
        struct rp_nearest nearest;
        rp_nearest_init(&nearest, name);
        for (int row = 0; row < SIM_PROPERTY_COUNT; row += 1) {
            rp_nearest_try(&nearest, sim_property_name((enum sim_property)row));
        }
        luaL_error(lua, "%s: '%s' is no property%s; see: replisim list properties", what, name,
                   script_nearest_text(lua, &nearest));
    }
    return property;
}

/* `breaks`: releases to property names, both known; the key `current` would be a contradiction. */
static void declare_breaks(lua_State *lua, struct script_breaks *breaks)
{
    int base = lua_gettop(lua);
    if (!script_get(lua, 2, "breaks")) {
        lua_settop(lua, base);
        return;
    }
    const char *keys[RP_RELEASE_COUNT];
    for (int release = 0; release < RP_RELEASE_CURRENT; release += 1) {
        keys[release] = rp_release_name((enum rp_release)release);
    }
    keys[RP_RELEASE_CURRENT] = NULL;
    script_check_keys(lua, base + 1, "breaks", keys);
    for (int release = 0; release < RP_RELEASE_CURRENT; release += 1) {
        if (!script_get(lua, base + 1, keys[release])) {
            lua_pop(lua, 1);
            continue;
        }
        char what[64];
        (void)snprintf(what, sizeof what, "breaks.%s", keys[release]);
        breaks->properties[release] = take_property(lua, what);
        breaks->has[release] = breaks->is_declared = true;
        lua_pop(lua, 1);
    }
    if (!breaks->is_declared) {
        luaL_error(lua, "breaks: names no release");
    }
    lua_settop(lua, base);
}

/* `what` precedes the limit in an error. */
static void declare_limit(lua_State *lua, const char *what, const char *text,
                          struct sim_expect *expect)
{
    struct sim_limit limit;
    char note[SIM_LIMIT_NOTE_BYTES];
    if (!sim_limit_parse(text, &limit, note)) {
        luaL_error(lua, "%s%s: %s", what, text, note);
    }
    sim_expect_limit(expect, &limit);
}

static void declare_command_limits(lua_State *lua, const char *const *sets, size_t set_count,
                                   struct sim_expect *expect)
{
    for (size_t index = 0; index < set_count; index += 1) {
        if (strncmp(sets[index], SCRIPT_SET_LIMIT, strlen(SCRIPT_SET_LIMIT)) == 0) {
            declare_limit(lua, SCRIPT_SET_LIMIT, sets[index] + strlen(SCRIPT_SET_LIMIT), expect);
        }
    }
}

/* Stack: reading, table. Leaves the parameters. */
static int declare_head(lua_State *lua)
{
    static const char *const keys[] = {"name",    "about",   "phase",   "params", "cluster",
                                       "network", "storage", "closing", "limit",  "expect",
                                       "breaks",  "run",     NULL};
    struct reading *reading = lua_touserdata(lua, 1);
    struct script_declaration *declaration = reading->declaration;
    const char *release = NULL;
    script_check_keys(lua, 2, "scenario", keys);
    if (!script_get(lua, 2, "name")) {
        return luaL_error(lua, "name: is missing");
    }
    check_name(lua, script_take_text(lua, -1, "name"));
    declaration->name = script_copy_text(lua, lua_tostring(lua, -1));
    script_record_section(lua, "name");
    if (script_get(lua, 2, "about")) {
        declaration->about = script_copy_text(lua, script_take_text(lua, -1, "about"));
        script_record_section(lua, "about");
    }
    if (script_get(lua, 2, "phase")) {
        declaration->phase = (int64_t)script_take_count(lua, -1, "phase", 100);
    }
    declare_breaks(lua, &declaration->breaks);
    declare_command_limits(lua, reading->sets, reading->set_count, &declaration->expect);
    (void)script_get(lua, 2, "params");
    script_push_params(lua, lua_gettop(lua), reading->sets, reading->set_count, &release);
    int params = lua_gettop(lua);
    script_record_section(lua, "params");
    declaration->params_json = script_copy_text(lua, script_push_params_json(lua, params));
    if (release != NULL) {
        lua_pushstring(lua, release);
        lua_setfield(lua, LUA_REGISTRYINDEX, "script.release");
    }
    lua_pushvalue(lua, params);
    return 1;
}

bool script_declare_head(struct script *script, const char *const *sets, size_t set_count,
                         struct script_declaration *declaration)
{
    struct reading reading = {script, declaration, sets, set_count};
    lua_State *lua = script->lua;
    lua_pushcfunction(lua, declare_head);
    lua_pushlightuserdata(lua, &reading);
    lua_pushvalue(lua, -3);
    return call_reading(script, 2, 1);
}

/* ---- Network, storage, closing, limit, expect ----------------------------------------------------- */

/* Pushes table[key]; a function is called with the parameters. Stack: 1 reading, 2 table, 3 params. */
static bool get_section(lua_State *lua, const char *key)
{
    if (script_get(lua, 2, key) && lua_isfunction(lua, -1)) {
        lua_pushvalue(lua, 3);
        lua_call(lua, 1, 1);
    }
    script_join_section(lua, key, 3);
    script_record_section(lua, key);
    return !lua_isnil(lua, -1);
}

static void declare_network(lua_State *lua, struct sim_network_spec *network)
{
    static const char *const keys[] = {"latency", "bandwidth", "loss", "redial", NULL};
    int base = lua_gettop(lua);
    if (get_section(lua, "network")) {
        int table = lua_gettop(lua);
        script_check_keys(lua, table, "network", keys);
        if (script_get(lua, table, "latency")) {
            network->latency_ns = script_take_duration_range(lua, -1, "network.latency");
        }
        if (script_get(lua, table, "bandwidth")) {
            network->bandwidth_bytes_per_s = script_take_rate(lua, -1, "network.bandwidth");
        }
        if (script_get(lua, table, "loss")) {
            network->loss = script_take_chance(lua, -1, "network.loss");
        }
        if (script_get(lua, table, "redial")) {
            script_of(lua)->redial_ns = script_draw_duration(lua, -1, "network.redial");
        }
    }
    lua_settop(lua, base);
}

/* A size or a rate: "2GiB/s" is what the page writes, "2GiB" would be a mistake. */
static void declare_storage(lua_State *lua, struct sim_storage_spec *storage)
{
    static const char *const keys[] = {"read", "write",    "latency", "sync",
                                       "hash", "capacity", NULL};
    int base = lua_gettop(lua);
    if (get_section(lua, "storage")) {
        int table = lua_gettop(lua);
        script_check_keys(lua, table, "storage", keys);
        if (script_get(lua, table, "read")) {
            storage->read_bytes_per_s = script_take_rate(lua, -1, "storage.read");
        }
        if (script_get(lua, table, "write")) {
            storage->write_bytes_per_s = script_take_rate(lua, -1, "storage.write");
        }
        if (script_get(lua, table, "latency")) {
            storage->latency_ns = script_take_duration_range(lua, -1, "storage.latency");
        }
        if (script_get(lua, table, "sync")) {
            storage->sync_ns = script_take_duration_range(lua, -1, "storage.sync");
        }
        if (script_get(lua, table, "hash")) {
            storage->hash_bytes_per_s = script_take_rate(lua, -1, "storage.hash");
        }
        if (script_get(lua, table, "capacity")) {
            storage->capacity_bytes = script_draw_size(lua, -1, "storage.capacity");
        }
    }
    lua_settop(lua, base);
}

static void declare_closing(lua_State *lua, struct sim_world_spec *spec)
{
    if (get_section(lua, "closing")) {
        const char *closing = script_take_text(lua, -1, "closing");
        if (strcmp(closing, "full") != 0 && strcmp(closing, "short") != 0) {
            luaL_error(lua, "closing: '%s' is neither \"full\" nor \"short\"", closing);
        }
        spec->closing = closing[0] == 's' ? SIM_CLOSING_SHORT : SIM_CLOSING_FULL;
    }
    if (get_section(lua, "limit")) {
        spec->limit_ns = script_draw_duration(lua, -1, "limit");
        if (spec->limit_ns == 0) {
            luaL_error(lua,
                       "limit: must be more than 0; it is the virtual time that `run` may take");
        }
    }
    lua_settop(lua, 3);
}

/* The table `expect.at_most` is on top of the stack. */
static void declare_at_most(lua_State *lua, struct sim_expect *expect)
{
    const char *names[SIM_MEASURE_COUNT + 1] = {NULL};
    int table = lua_gettop(lua);
    for (int measure = 0; measure < SIM_MEASURE_COUNT; measure += 1) {
        names[measure] = sim_measure_name((enum sim_measure)measure);
    }
    script_check_keys(lua, table, "expect.at_most", names);
    for (int measure = 0; measure < SIM_MEASURE_COUNT; measure += 1) {
        if (script_get(lua, table, names[measure])) {
            const char *value =
                lua_isstring(lua, -1) ? lua_tostring(lua, -1) : luaL_typename(lua, -1);
            declare_limit(lua,
                          "expect.at_most: ", lua_pushfstring(lua, "%s=%s", names[measure], value),
                          expect);
        }
        lua_settop(lua, table);
    }
}

static void declare_expect(lua_State *lua, struct sim_expect *expect)
{
    static const char *const keys[] = {"violates", "accept", "lost", "at_most", NULL};
    if (get_section(lua, "expect")) {
        int table = lua_gettop(lua);
        script_check_keys(lua, table, "expect", keys);
        if (script_get(lua, table, "violates")) {
            expect->violates = take_property(lua, "expect.violates");
            expect->has_violates = true;
        }
        if (script_get(lua, table, "lost")) {
            uint64_t count = script_take_count(lua, -1, "expect.lost", SCRIPT_FILE_COUNT_MAX);
            declare_limit(lua, "expect.", lua_pushfstring(lua, "lost=%d", (int)count), expect);
        }
        if (script_get(lua, table, "at_most")) {
            declare_at_most(lua, expect);
        }
        if (script_get(lua, table, "accept")) {
            int list = lua_gettop(lua);
            if (!lua_istable(lua, list)) {
                luaL_error(lua, "expect.accept: expected a list of releases");
            }
            expect->is_accepting = true;
            lua_Integer count = luaL_len(lua, list);
            for (lua_Integer index = 1; index <= count; index += 1) {
                lua_rawgeti(lua, list, index);
                expect->accepts[script_take_release(lua, -1, "expect.accept")] = true;
                lua_pop(lua, 1);
            }
        }
    }
    lua_settop(lua, 3);
}

/* By the command line: then the cluster is told of even if the file says nothing of it. */
static bool is_cluster_given(lua_State *lua)
{
    bool has_config = script_push_command_config(lua);
    bool has_release = lua_getfield(lua, LUA_REGISTRYINDEX, "script.release") != LUA_TNIL;
    lua_pop(lua, 2);
    return has_config || has_release;
}

static void declare_cluster(lua_State *lua, struct sim_cluster_spec *cluster)
{
    int base = lua_gettop(lua);
    if (!get_section(lua, "cluster")) {
        lua_settop(lua, base);
        lua_newtable(lua);
        if (is_cluster_given(lua)) {
            script_record_section(lua, "cluster");
        }
    }
    script_declare_cluster(lua, lua_gettop(lua), 3, false, cluster);
    lua_settop(lua, base);
}

/* Refuses values with which set-up could only time out, since that error would not name the key. */
static void check_can_form(lua_State *lua, const struct sim_world_spec *spec)
{
    static const char no_room[] = "a volume of 0 bytes cannot hold the consensus log";
    const struct sim_cluster_spec *cluster = &spec->cluster;
    if (spec->network.loss >= SIM_CHANCE_ALWAYS && sim_cluster_node_count(cluster) > 1) {
        luaL_error(lua, "network.loss: the cluster cannot form if all packets are lost");
    }
    if (cluster->consensus != SIM_CONSENSUS_RAFT) {
        return;
    }
    if (spec->storage.capacity_bytes == 0) {
        luaL_error(lua, "storage.capacity: %s", no_room);
    }
    for (size_t row = 0; row < cluster->exception_count; row += 1) {
        const struct sim_node_spec *node = &cluster->exceptions[row];
        if (node->has_capacity && node->capacity_bytes == 0) {
            luaL_error(lua, "cluster.capacities.%s: %s", node->id, no_room);
        }
    }
}

/* Stack: 1 reading, 2 table, 3 params. */
static int declare_world(lua_State *lua)
{
    struct reading *reading = lua_touserdata(lua, 1);
    struct script *script = reading->script;
    declare_cluster(lua, &script->spec.cluster);
    declare_network(lua, &script->spec.network);
    declare_storage(lua, &script->spec.storage);
    check_can_form(lua, &script->spec);
    declare_closing(lua, &script->spec);
    declare_expect(lua, &reading->declaration->expect);
    if (!script_get(lua, 2, "run") || !lua_isfunction(lua, -1)) {
        return luaL_error(lua, "run: expected a function, got %s", luaL_typename(lua, -1));
    }
    lua_pushvalue(lua, 3);
    script_push_cluster(lua, NULL);
    lua_insert(lua, -2);
    script_story_set(script);
    return 0;
}

bool script_declare_world(struct script *script, struct script_declaration *declaration)
{
    struct reading reading = {script, declaration, NULL, 0};
    lua_State *lua = script->lua;
    lua_pushcfunction(lua, declare_world);
    lua_pushlightuserdata(lua, &reading);
    lua_pushvalue(lua, -4);
    lua_pushvalue(lua, -4);
    return call_reading(script, 3, 0);
}
