#include "reports/lag/native.h"

#include <lauxlib.h>
#include <math.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/config.h"
#include "protocol/config_arc.h"
#include "reports/run/remarks.h"
#include "reports/run/stages.h"
#include "sim/base/arguments.h"
#include "sim/base/lag_format.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/base/printable.h"

struct reader {
    many_open_fn *open;
    void (*body)(lua_State *lua, void *context);
    void *context;
    struct many_database database;
    char path[200]; /* names the database in errors */
    int status;     /* the result if a Lua error is raised */
};

static struct reader *reader_of(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

/* Raises an error. Its second argument says that replisim or its host is at fault, and not the input. */
static int refuse(lua_State *lua)
{
    reader_of(lua)->status = lua_toboolean(lua, 2) ? REPORT_ERR_WRITE : REPORT_ERR_READ;
    lua_settop(lua, 1);
    return lua_error(lua);
}

static int push_and_release(lua_State *lua, json_t *value)
{
    sim_lua_push_json(lua, value);
    json_decref(value);
    return 1;
}

/* ---- Databases --------------------------------------------------------------------------------- */

static int open_database(lua_State *lua)
{
    struct reader *reader = reader_of(lua);
    const char *path = luaL_checkstring(lua, 1);
    char note[REPORT_NOTE_BYTES];
    const int status = reader->open(path, &reader->database, note);
    if (status != REPORT_OK) {
        reader->status = status;
        lua_pushstring(lua, note);
        return lua_error(lua);
    }
    (void)snprintf(reader->path, sizeof reader->path, "%s", path);
    /* All queries share one transaction, because a running sweep may be writing to the database. */
    (void)sqlite3_exec(reader->database.handle, "BEGIN", NULL, NULL, NULL);
    lua_pushboolean(lua, reader->database.is_traced);
    return 1;
}

static int refuse_query(lua_State *lua, int code)
{
    struct reader *reader = reader_of(lua);
    if (code == SQLITE_NOMEM) {
        sim_out_of_memory();
    }
    lua_pushfstring(lua, "%s: %s", reader->path, sqlite3_errmsg(reader->database.handle));
    reader->status = REPORT_ERR_READ;
    return lua_error(lua);
}

static const char *text_of(sqlite3_value *value)
{
    const char *text = (const char *)sqlite3_value_text(value);
    return text != NULL ? text : "";
}

static void push_column(lua_State *lua, char type, sqlite3_value *value)
{
    if ((type == 'n' || type == 's') && sqlite3_value_type(value) == SQLITE_NULL) {
        lua_pushnil(lua);
    } else if (type == 'n') {
        lua_pushnumber(lua, sqlite3_value_double(value));
    } else if (type == 'i' || type == 'c') {
        const lua_Integer number = sqlite3_value_int64(value);
        lua_pushinteger(lua, type == 'c' && number < 0 ? 0 : number);
    } else if (type == 'u') {
        lua_pushinteger(lua, (lua_Integer)strtoull(text_of(value), NULL, 10));
    } else {
        lua_pushstring(lua, text_of(value));
    }
}

/* The upvalues are the reader and the column types. The argument is the statement. */
static int next_row(lua_State *lua)
{
    sqlite3_stmt *row = *(sqlite3_stmt **)lua_touserdata(lua, 1);
    const char *types = lua_tostring(lua, lua_upvalueindex(2));
    const int code = sqlite3_step(row), count = sqlite3_column_count(row);
    if (code != SQLITE_ROW) {
        return code == SQLITE_DONE ? 0 : refuse_query(lua, code);
    }
    RP_ASSERT(strlen(types) == (size_t)count);
    luaL_checkstack(lua, count, "columns");
    for (int column = 0; column < count; column++) {
        push_column(lua, types[column], sqlite3_column_value(row, column));
    }
    return count;
}

static int finalize_statement(lua_State *lua)
{
    (void)sqlite3_finalize(*(sqlite3_stmt **)lua_touserdata(lua, 1));
    return 0;
}

/* Returns the four values of a generic `for`, which finalizes the statement however the loop ends. */
static int rows(lua_State *lua)
{
    const char *sql = luaL_checkstring(lua, 2), *parameter = lua_tostring(lua, 3);
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_pushvalue(lua, 1);
    lua_pushcclosure(lua, next_row, 2);
    sqlite3_stmt **row = (sqlite3_stmt **)lua_newuserdatauv(lua, sizeof(sqlite3_stmt *), 0);
    const int code = sqlite3_prepare_v2(reader_of(lua)->database.handle, sql, -1, row, NULL);
    if (code != SQLITE_OK) {
        return refuse_query(lua, code);
    }
    /* Binding fails harmlessly if the query has no parameter. */
    (void)sqlite3_bind_text(*row, 1, parameter, -1, SQLITE_TRANSIENT);
    lua_newtable(lua);
    lua_pushcfunction(lua, finalize_statement);
    lua_setfield(lua, -2, "__close");
    lua_setmetatable(lua, -2);
    lua_pushnil(lua);
    lua_pushvalue(lua, -2);
    return 4;
}

/* ---- Values ------------------------------------------------------------------------------------ */

void many_add_to_bucket(lua_State *lua, int table, double bound_s, uint64_t count)
{
    const lua_Integer bucket = (lua_Integer)sim_lag_nearest_merged_bucket(bound_s);
    (void)lua_geti(lua, table, bucket);
    const uint64_t sum = (uint64_t)lua_tointeger(lua, -1) + count;
    lua_pushinteger(lua, (lua_Integer)sum);
    lua_seti(lua, table, bucket);
    lua_pop(lua, 1);
}

/* Stops at the first text that is not a pair of numbers. */
static int add_buckets(lua_State *lua)
{
    const int last = lua_gettop(lua);
    const char *at = strchr(luaL_checkstring(lua, 1), '[');
    for (at = at != NULL ? strchr(at + 1, '[') : NULL; at != NULL; at = strchr(at, '[')) {
        char *end = NULL;
        const double bound_s = strtod(at + 1, &end);
        if (end == at + 1 || *end != ',') {
            break;
        }
        const uint64_t count = strtoull(end + 1, &end, 10);
        for (int table = 2; count > 0 && table <= last; table++) {
            many_add_to_bucket(lua, table, bound_s, count);
        }
        at = end;
    }
    return 0;
}

static int bucket_bound_s(lua_State *lua)
{
    lua_pushnumber(lua, sim_lag_merged_bound_s((size_t)luaL_checkinteger(lua, 1)));
    return 1;
}

static int error_function_complement(lua_State *lua)
{
    lua_pushnumber(lua, erfc(luaL_checknumber(lua, 1)));
    return 1;
}

static int subset_sum_probability(lua_State *lua)
{
    const lua_Integer size_count = luaL_len(lua, 1), limit = luaL_checkinteger(lua, 2);
    RP_ASSERT(limit >= 0);
    double *ways = sim_calloc((size_t)limit + 1, sizeof *ways), way_count = 0;
    ways[0] = 1;
    for (lua_Integer index = 1; index <= size_count; index++) {
        (void)lua_geti(lua, 1, index);
        const lua_Integer size = lua_tointeger(lua, -1);
        lua_pop(lua, 1);
        RP_ASSERT(size >= 0);
        for (lua_Integer sum = limit; sum >= size; sum--) {
            ways[sum] += ways[sum - size];
        }
    }
    for (lua_Integer sum = 0; sum <= limit; sum++) {
        way_count += ways[sum];
    }
    free(ways);
    lua_pushnumber(lua, ldexp(way_count, (int)-size_count));
    return 1;
}

static int printable(lua_State *lua)
{
    if (!lua_isnil(lua, 1)) {
        char *text = sim_printable_copy(luaL_checkstring(lua, 1));
        for (char *at = strpbrk(text, "\n\t"); at != NULL; at = strpbrk(at, "\n\t")) {
            *at = ' ';
        }
        char *line = sim_escape_to_one_line(text);
        lua_pushstring(lua, line);
        free(line);
        free(text);
    }
    return 1;
}

static int parse_command(lua_State *lua)
{
    return push_and_release(lua, sim_arguments_parse(lua_tostring(lua, 1)));
}

/* Pushes and returns a member of the table at stack index 2, or returns NULL. */
static const char *push_member(lua_State *lua, const char *key)
{
    (void)lua_getfield(lua, 2, key);
    return lua_tostring(lua, -1);
}

static int collect_remarks(lua_State *lua)
{
    struct report_remarks remarks = {.run_count = 0};
    for (lua_Integer i = 1; lua_geti(lua, 1, i) != LUA_TNIL; i++) {
        (void)lua_getfield(lua, 2, "first");
        const json_int_t first_count = lua_tointeger(lua, -1);
        json_t *result = json_pack(
            "{so* ss* so* sI so*}", "releases", json_loads(push_member(lua, "releases"), 0, NULL),
            "release", push_member(lua, "release"), "warnings",
            json_loads(push_member(lua, "warnings"), 0, NULL), "warnings_first", first_count,
            "warning_parts", json_loads(push_member(lua, "parts"), 0, NULL));
        report_remarks_add(&remarks, push_member(lua, "scenario"), result);
        json_decref(result);
        lua_settop(lua, 1);
    }
    json_t *document = report_remarks_document(&remarks);
    report_remarks_clear(&remarks);
    return push_and_release(lua, document);
}

/* ---- The module -------------------------------------------------------------------------------- */

static json_t *constants(void)
{
    json_t *measures = json_array(), *ends = json_array(), *defaults = json_object();
    json_t *is_of_service = json_object(), *units = json_object(), *image = json_object();
    for (enum sim_measure i = 0; i < SIM_MEASURE_COUNT; i++) {
        json_array_append_new(measures, json_string(sim_measure_name(i)));
        json_object_set_new(units, sim_measure_name(i), json_string(sim_measure_unit_name(i)));
        if (sim_measure_source(i) != SIM_SOURCE_OWN) {
            json_object_set_new(is_of_service, sim_measure_name(i), json_true());
        }
    }
    for (size_t i = 0; i < SIM_LAG_END_COUNT; i++) {
        json_array_append_new(ends, json_string(sim_lag_end_keys[i]));
    }
    for (size_t i = 0; i < rp_config_key_count(); i++) {
        const struct rp_config_key *key = rp_config_key_at(i);
        json_object_set_new(defaults, key->name, json_string(key->default_text));
        json_object_set_new(image, key->name, json_string(rp_arc_image_value(key->name)));
    }
    return json_pack("{so so so so so so so si}", "measures", measures, "units", units,
                     "is_of_service", is_of_service, "stages", report_stages(), "ends", ends,
                     "config_defaults", defaults, "image_config", image, "BUCKET_COUNT",
                     SIM_LAG_MERGED_BUCKET_COUNT);
}

static void install_module_and_call_body(lua_State *lua, void *context)
{
    static const luaL_Reg functions[] = {{"refuse", refuse},
                                         {"open", open_database},
                                         {"rows", rows},
                                         {"add_buckets", add_buckets},
                                         {"bound_s", bucket_bound_s},
                                         {"erfc", error_function_complement},
                                         {"subset_sum_probability", subset_sum_probability},
                                         {"printable", printable},
                                         {"parse_command", parse_command},
                                         {"remarks", collect_remarks},
                                         {NULL, NULL}};
    struct reader *reader = context;
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, LUA_LOADED_TABLE);
    (void)push_and_release(lua, constants());
    lua_pushlightuserdata(lua, reader);
    luaL_setfuncs(lua, functions, 1);
    lua_setfield(lua, -2, "reports.lag.native");
    reader->body(lua, reader->context);
}

int many_run_lua(many_open_fn *open, void (*body)(lua_State *lua, void *context), void *context,
                 struct sim_builder *error_out)
{
    struct reader reader = {open, body, context, .status = REPORT_ERR_WRITE};
    return sim_lua_run(install_module_and_call_body, &reader, error_out) == 0 ? REPORT_OK
                                                                              : reader.status;
}
