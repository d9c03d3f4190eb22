#include "tests/sim/tools/search/shrink_lua.h"

#include <check.h>
#include <stdlib.h>

#include "sim/base/lua/host.h"
#include "sim/tools/search/shrink/trial.h"

static const char prelude[] = "local text = ... "
                              "setmetatable(_G, { __index = function(_, name) "
                              "return require('sim.tools.search.shrink.' .. name) end }) "
                              "local tree = units.analyze(text) ";

struct lua_evaluation {
    const char *text;
    struct sim_builder chunk, result;
};

static void run_lua_chunk(lua_State *lua, void *context)
{
    struct lua_evaluation *evaluation = context;
    static struct shrink_system system;
    shrink_open_native(lua, &system);
    if (luaL_loadstring(lua, evaluation->chunk.bytes) != LUA_OK) {
        (void)lua_error(lua);
    }
    lua_pushstring(lua, evaluation->text);
    lua_call(lua, 1, 1);
    sim_builder_text(&evaluation->result, luaL_tolstring(lua, -1, NULL));
}

char *shrink_evaluate(const char *text, const char *chunk_format, ...)
{
    struct lua_evaluation evaluation = {.text = text};
    va_list arguments;
    sim_builder_text(&evaluation.chunk, prelude);
    va_start(arguments, chunk_format);
    sim_builder_vformat(&evaluation.chunk, chunk_format, arguments);
    va_end(arguments);
    int error = sim_lua_run(run_lua_chunk, &evaluation, &evaluation.result);
    ck_assert_msg(error == 0, "%s", evaluation.result.bytes);
    sim_builder_clear(&evaluation.chunk);
    return sim_builder_take(&evaluation.result);
}

void shrink_expect(const char *text, const char *chunk, const char *expected)
{
    char *result = shrink_evaluate(text, "%s", chunk);
    ck_assert_msg(strcmp(result, expected) == 0, "%s\ngave \"%.900s\" instead of \"%s\" for %.900s",
                  chunk, result, expected, text);
    free(result);
}

char *shrink_take_record(FILE *record)
{
    struct sim_builder text = {0};
    RP_ASSERT(fseek(record, 0, SEEK_SET) == 0);
    for (int byte = 0; (byte = fgetc(record)) != EOF;) {
        sim_builder_format(&text, "%c", byte);
    }
    ck_assert_int_eq(fclose(record), 0);
    return sim_builder_take(&text);
}
