#include "sim/base/lua/host.h"

#include <lauxlib.h>
#include <lualib.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/observe.h"
#include "sim/base/json_value.h"
#include "sim/base/figure.h"
#include "sim/base/lua/modules_internal.h"
#include "sim/base/memory.h"
#include "sim/base/printable.h"
#include "sim/base/release_facts.h"
#include "sim/base/verdict_table.h"

struct protected_call {
    void (*body)(lua_State *lua, void *context);
    void *context;
};

static void *realloc_or_exit_for_lua(void *state, void *block, size_t old_bytes, size_t new_bytes)
{
    (void)state;
    (void)old_bytes;
    if (new_bytes == 0) {
        free(block);
        return NULL;
    }
    return sim_must(realloc(block, new_bytes));
}

static int one_line(lua_State *lua)
{
    char *line = sim_escape_to_one_line(luaL_checkstring(lua, 1));
    lua_pushstring(lua, line);
    free(line);
    return 1;
}

static int release_facts(lua_State *lua)
{
    json_t *facts = sim_release_facts();
    sim_lua_push_json(lua, facts);
    json_decref(facts);
    return 1;
}

static int figures(lua_State *lua)
{
    json_t *rows = sim_figures_json();
    sim_lua_push_json(lua, rows);
    json_decref(rows);
    return 1;
}

#define VERDICT_NAME(name, code) name,
static int verdict_ranks(lua_State *lua)
{
    static const char *const names[] = {SIM_VERDICT_TABLE(VERDICT_NAME)};
    lua_newtable(lua);
    for (size_t rank = 0; rank < sizeof names / sizeof names[0]; rank += 1) {
        lua_pushinteger(lua, (lua_Integer)rank);
        lua_setfield(lua, -2, names[rank]);
    }
    return 1;
}

static int push_facts_of_version(lua_State *lua, json_t *(*facts_of)(struct rp_view text))
{
    json_t *facts = facts_of(rp_view_text(luaL_checkstring(lua, 1)));
    luaL_argcheck(lua, facts != NULL, 1, "not a release or a version");
    sim_lua_push_json(lua, facts);
    json_decref(facts);
    return 1;
}

static int ingest_facts(lua_State *lua)
{
    return push_facts_of_version(lua, sim_release_ingest_facts);
}

static int history(lua_State *lua)
{
    return push_facts_of_version(lua, sim_release_history);
}

static int defects(lua_State *lua)
{
    return push_facts_of_version(lua, sim_release_defects);
}

void sim_lua_load_module(lua_State *lua, const char *name)
{
    const struct sim_lua_module *module = sim_lua_modules;
    while (module->name != NULL && strcmp(module->name, name) != 0) {
        module += 1;
    }
    if (module->name == NULL) {
        (void)luaL_error(lua, "no embedded module %s", name);
    }
    if (luaL_loadbufferx(lua, module->chunk, module->length_bytes, module->chunk_name, "bt") !=
        LUA_OK) {
        (void)lua_error(lua);
    }
}

static int load_module(lua_State *lua)
{
    static const luaL_Reg native[] = {{"one_line", one_line},
                                      {"release_facts", release_facts},
                                      {"ingest_facts", ingest_facts},
                                      {"defects", defects},
                                      {"history", history},
                                      {"figures", figures},
                                      {"verdict_ranks", verdict_ranks},
                                      {NULL, NULL}};
    sim_lua_load_module(lua, lua_tostring(lua, 1));
    luaL_newlib(lua, native);
    lua_call(lua, 1, 1);
    return 1;
}

static int require(lua_State *lua)
{
    luaL_requiref(lua, luaL_checkstring(lua, 1), load_module, false);
    return 1;
}

void sim_lua_push_function(lua_State *lua, const char *module, const char *function)
{
    luaL_requiref(lua, module, load_module, false);
    if (lua_getfield(lua, -1, function) != LUA_TFUNCTION) {
        (void)luaL_error(lua, "module %s has no function %s", module, function);
    }
    lua_remove(lua, -2);
}

/* The metatable of an object lists its keys in document order (json.lua). */
static void push_object(lua_State *lua, json_t *object)
{
    const int count = (int)json_object_size(object);
    lua_createtable(lua, 0, count);
    lua_createtable(lua, count, 0);
    lua_Integer index = 0;
    for (void *member = json_object_iter(object); member != NULL;
         member = json_object_iter_next(object, member)) {
        lua_pushlstring(lua, json_object_iter_key(member), json_object_iter_key_len(member));
        if (!json_is_null(json_object_iter_value(member))) {
            lua_pushvalue(lua, -1);
            sim_lua_push_json(lua, json_object_iter_value(member));
            lua_rawset(lua, -5);
        }
        lua_rawseti(lua, -2, ++index);
    }
    lua_setmetatable(lua, -2);
}

void sim_lua_push_json(lua_State *lua, json_t *value)
{
    luaL_checkstack(lua, 5, "the document is nested too deeply");
    const json_type type = value == NULL ? JSON_NULL : json_typeof(value);
    switch (type) {
    case JSON_OBJECT: push_object(lua, value); break;
    case JSON_ARRAY:
        lua_createtable(lua, (int)json_array_size(value), 0);
        for (size_t index = 0; index < json_array_size(value); index++) {
            sim_lua_push_json(lua, json_array_get(value, index));
            lua_rawseti(lua, -2, (lua_Integer)index + 1);
        }
        break;
    case JSON_STRING:
        lua_pushlstring(lua, json_string_value(value), json_string_length(value));
        break;
    case JSON_INTEGER: lua_pushinteger(lua, json_integer_value(value)); break;
    case JSON_REAL: lua_pushnumber(lua, json_real_value(value)); break;
    case JSON_TRUE: lua_pushboolean(lua, true); break;
    case JSON_FALSE:
    case JSON_NULL: lua_pushboolean(lua, false); break;
    }
}

void sim_lua_push_observation(lua_State *lua, const struct rp_observation *observation)
{
    struct rp_field_value values[RP_OBSERVATION_FIELD_MAX];
    const size_t count = rp_observation_values(observation, values);
    lua_createtable(lua, 0, (int)count + 1);
    lua_pushstring(lua, rp_observation_name(observation->kind));
    lua_setfield(lua, -2, "kind");
    for (const struct rp_field_value *value = values; value < values + count; value++) {
        if (value->text.length_bytes > 0) {
            lua_pushlstring(lua, (const char *)value->text.bytes, value->text.length_bytes);
        } else if (value->field->type == RP_FIELD_FLAG) {
            lua_pushboolean(lua, value->number != 0);
        } else {
            lua_pushinteger(lua, (lua_Integer)value->number);
        }
        lua_setfield(lua, -2, value->field->name);
    }
}

/* Converts the table on top of the stack, and leaves it there. */
static json_t *table_to_json(lua_State *lua)
{
    const int table = lua_gettop(lua);
    sim_lua_push_function(lua, "sim.base.lua.json", "keys");
    lua_pushvalue(lua, table);
    lua_call(lua, 1, 1);
    const bool is_object = lua_rawgeti(lua, -1, 1) == LUA_TSTRING || lua_getmetatable(lua, table);
    json_t *converted = is_object ? json_object() : json_array();
    for (lua_Integer index = 1; lua_rawgeti(lua, table + 1, index) != LUA_TNIL; index++) {
        const char *key = is_object ? lua_tostring(lua, -1) : NULL;
        (void)lua_rawget(lua, table);
        json_t *value = sim_lua_to_json(lua);
        (void)(is_object ? json_object_set_new_nocheck(converted, key, value)
                         : json_array_append_new(converted, value));
    }
    lua_settop(lua, table);
    return converted;
}

json_t *sim_lua_to_json(lua_State *lua)
{
    luaL_checkstack(lua, 8, "the value is nested too deeply");
    json_t *value = NULL;
    switch (lua_type(lua, -1)) {
    case LUA_TTABLE: value = table_to_json(lua); break;
    case LUA_TSTRING:
        value = json_stringn_nocheck(lua_tostring(lua, -1), lua_rawlen(lua, -1));
        break;
    case LUA_TBOOLEAN: value = json_boolean(lua_toboolean(lua, -1)); break;
    case LUA_TNUMBER:
        value = lua_isinteger(lua, -1) ? json_integer(lua_tointeger(lua, -1))
                                       : sim_json_real(lua_tonumber(lua, -1));
        break;
    default: value = json_null(); break;
    }
    lua_pop(lua, 1);
    return value;
}

static int open_libraries_and_run_body(lua_State *lua)
{
    static const luaL_Reg libraries[] = {
        {LUA_GNAME, luaopen_base},        {LUA_COLIBNAME, luaopen_coroutine},
        {LUA_STRLIBNAME, luaopen_string}, {LUA_TABLIBNAME, luaopen_table},
        {LUA_MATHLIBNAME, luaopen_math},  {LUA_UTF8LIBNAME, luaopen_utf8}};
    static const char *const removed[] = {"dofile", "loadfile", "print", "warn"};
    void *state = NULL;
    (void)lua_getallocf(lua, &state);
    const struct protected_call *host = state;

    for (size_t index = 0; index < sizeof libraries / sizeof libraries[0]; index++) {
        luaL_requiref(lua, libraries[index].name, libraries[index].func, true);
    }
    for (size_t index = 0; index < sizeof removed / sizeof removed[0]; index++) {
        lua_pushnil(lua);
        lua_setglobal(lua, removed[index]);
    }
    lua_register(lua, "require", require);
    sim_lua_push_function(lua, "sim.base.lua.json", "pairs");
    lua_setglobal(lua, "pairs");
    lua_settop(lua, 0);
    host->body(lua, host->context);
    return 0;
}

int sim_lua_run(void (*body)(lua_State *lua, void *context), void *context,
                struct sim_builder *error_out)
{
    RP_ASSERT(body != NULL && error_out != NULL);
    struct protected_call host = {.body = body, .context = context};
    lua_State *lua = sim_must(lua_newstate(realloc_or_exit_for_lua, &host));
    lua_pushcfunction(lua, open_libraries_and_run_body);
    const int status = lua_pcall(lua, 0, 0, 0);
    if (status != LUA_OK) {
        const bool has_message = lua_type(lua, -1) == LUA_TSTRING;
        sim_builder_text(error_out,
                         has_message ? lua_tostring(lua, -1) : "error without a message");
    }
    lua_close(lua);
    return status == LUA_OK ? RP_OK : RP_ERR_INVALID;
}

struct render_request {
    const char *module, *function;
    json_t *document;
    struct sim_builder *text;
};

static void call_render_function(lua_State *lua, void *context)
{
    const struct render_request *rendering = context;
    sim_lua_push_function(lua, rendering->module, rendering->function);
    sim_lua_push_json(lua, rendering->document);
    lua_call(lua, 1, 1);
    size_t length_bytes = 0;
    const char *text = lua_tolstring(lua, -1, &length_bytes);
    if (text == NULL) {
        (void)luaL_error(lua, "%s.%s returned no string", rendering->module, rendering->function);
        return;
    }
    sim_builder_append(rendering->text, rp_view_make(text, length_bytes));
}

int sim_lua_render(const char *module, const char *function, json_t *document,
                   struct sim_builder *text_out)
{
    struct render_request rendering = {module, function, document, text_out};
    return sim_lua_run(call_render_function, &rendering, text_out);
}

char *sim_lua_text(const char *module, const char *function, json_t *document)
{
    struct sim_builder text = {0};
    if (sim_lua_render(module, function, document, &text) != 0) {
        rp_panic(__FILE__, __LINE__, text.bytes);
    }
    json_decref(document);
    return sim_builder_take(&text);
}
