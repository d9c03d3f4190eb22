/* Tests the strategic merge patches of `replisim check`, and the YAML in which it writes them. */
#include <lauxlib.h>
#include <string.h>

#include "sim/base/lua/host.h"
#include "tests/lib/test.h"

/* `object` is JSON, and `result` a Lua expression in which `object` is that document. */
static const struct row {
    const char *name, *object, *result, *yaml;
} CASES[] = {
    {"fields keep their order", "{\"b\": 1, \"a\": {\"x\": 2}}",
     "patch.merge(object, { a = { z = 3 }, b = 4, c = true })",
     "b: 4\na:\n  x: 2\n  z: 3\nc: true\n"},
    {"the original is not modified", "{\"env\": [{\"name\": \"A\", \"value\": \"a\"}]}",
     "patch.merge(object, { env = { { name = 'A', value = 'b' }, { name = 'B' } } }) and object",
     "env:\n  - name: A\n    value: a\n"},
    {"variables merge by name", "{\"env\": [{\"name\": \"A\", \"valueFrom\": {\"x\": 1}}]}",
     "patch.merge(object, { env = { { name = 'B' }, "
     "{ name = 'A', value = 'a', valueFrom = patch.NULL } } })",
     "env:\n  - name: B\n  - name: A\n    value: a\n"},
    {"variables keep the order of the patch",
     "{\"env\": [{\"name\": \"A\"}, {\"name\": \"B\"}, {\"name\": \"C\"}]}",
     "patch.merge(object, { env = { { name = 'B' }, { name = 'A', value = '$(B)' } } })",
     "env:\n  - name: B\n  - name: A\n    value: \"$(B)\"\n  - name: C\n"},
    {"other lists are replaced", "{\"args\": [\"a\", \"b\"]}",
     "patch.merge(object, { args = { 'c' } })", "args:\n  - c\n"},
    {"an element is deleted, and an empty map stays a map",
     "{\"volumes\": [{\"name\": \"a\"}, {\"name\": \"b\", \"emptyDir\": {}}]}",
     "patch.merge(object, { volumes = { { name = 'a', ['$patch'] = 'delete' } } })",
     "volumes:\n  - name: b\n    emptyDir: {}\n"},
    {"a field that was null is set once", "{\"env\": null}",
     "patch.merge(object, { env = { { name = 'A' } } })", "env:\n  - name: A\n"},
    {"two patches combine with their directives", "{}",
     "patch.merge({ a = patch.NULL }, { volumes = { { name = 'v', ['$patch'] = 'delete' } } }, "
     "true)",
     "a: null\nvolumes:\n  - name: v\n    \"$patch\": delete\n"},
    {"strings stay strings", "[\"true\", \"No\", \"10\", \"\", \"a: #b\", \"\\\"\\\\\\n\\u2028\"]",
     "object",
     "- \"true\"\n- \"No\"\n- \"10\"\n- \"\"\n- \"a: #b\"\n- \"\\\"\\\\\\n\\U00002028\"\n"},
};

static void check_row(lua_State *lua, void *context)
{
    const struct row *row = &CASES[*(const int *)context];
    json_t *object = json_loads(row->object, 0, NULL);
    const char *chunk = lua_pushfstring(
        lua,
        "local object, patch = ..., require 'sim.tools.check.model.patch' return patch.yaml(%s)",
        row->result);
    ck_assert_int_eq(luaL_loadstring(lua, chunk), LUA_OK);
    sim_lua_push_json(lua, object);
    json_decref(object);
    lua_call(lua, 1, 1);
    ck_assert_msg(strcmp(lua_tostring(lua, -1), row->yaml) == 0, "%s:\n%s", row->name,
                  lua_tostring(lua, -1));
}

TEST(a_patch_gives_the_expected_yaml, .end = ROWS(CASES))
{
    struct sim_builder error = {0};
    ck_assert_msg(sim_lua_run(check_row, &_i, &error) == 0, "%s: %s", CASES[_i].name, error.bytes);
}
