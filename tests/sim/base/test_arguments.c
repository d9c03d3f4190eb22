/* Tests the arguments of a run, and parsing the `repeat` line (the command that reproduces a run)
 * of earlier versions. */
#include "sim/base/arguments.h"

#include <stdlib.h>

#include "tests/lib/test.h"

static const struct {
    const char *path, *value, *line;
} printed[] = {
    {"a.lua", "k=1", "replisim run a.lua --set k=1 --no-loss --seed 7"},
    {"a b.lua", "k=it's", "replisim run 'a b.lua' --set 'k=it'\\''s' --no-loss --seed 7"},
    {"-a b.lua", "", "replisim run ./'-a b.lua' --set '' --no-loss --seed 7"},
    {"\xFF.lua", "k= --without x",
     "replisim run '\xFF.lua' --set 'k= --without x' --no-loss --seed 7"},
};

TEST(printed_line_is_read_back, .end = ROWS(printed))
{
    json_t *arguments = sim_arguments_new("run", printed[_i].path);
    sim_arguments_add(arguments, "--set", printed[_i].value);
    sim_arguments_add(arguments, "--no-loss", NULL);
    sim_arguments_add(arguments, "--seed", "7");
    char *line = sim_arguments_line(arguments);
    ck_assert_str_eq(line, printed[_i].line);
    json_t *parsed = sim_arguments_parse(line);
    ck_assert(json_equal(parsed, arguments));
    json_decref(parsed);
    json_decref(arguments);
    free(line);
}

static const char *const unsafe[] = {
    "",
    "ls -l x",
    "replisim ",
    "replisim run",
    "replisim $x a.lua",
    "replisim run a.lua; ls",
    "replisim run 'a.lua",
    "replisim run a.lua $x 1",
    "replisim run a.lua --set `x`",
};

TEST(line_that_needs_a_shell_has_no_path, .end = ROWS(unsafe))
{
    json_t *parsed = sim_arguments_parse(unsafe[_i]);
    ck_assert_ptr_null(json_object_get(parsed, "path"));
    ck_assert_ptr_null(json_object_get(parsed, "options"));
    json_decref(parsed);
}

TEST(stored_arguments_override_the_line)
{
    json_t *result = json_pack("{ss}", "repeat", "replisim run old.lua");
    json_t *arguments = sim_arguments_of(result);
    ck_assert_str_eq(json_string_value(json_object_get(arguments, "path")), "old.lua");
    json_decref(arguments);
    json_object_set_new(result, "arguments", sim_arguments_new("run", "new.lua"));
    arguments = sim_arguments_of(result);
    ck_assert_str_eq(json_string_value(json_object_get(arguments, "path")), "new.lua");
    json_decref(arguments);
    json_decref(result);
}

static const char *const malformed[] = {
    "[]",
    "{\"command\":\"run\",\"path\":\"x\",\"options\":[],\"text\":1}",
    "{\"command\":\"run\",\"path\":\"x\",\"options\":{},\"text\":\"x\"}",
    "{\"command\":\"run\",\"path\":\"x\",\"options\":[[]],\"text\":\"x\"}",
    "{\"command\":\"run\",\"path\":\"x\",\"options\":[[\"--seed\",1]],\"text\":\"x\"}",
};

TEST(malformed_arguments_are_ignored, .end = ROWS(malformed))
{
    json_t *result = json_pack("{ss so}", "repeat", "replisim run old.lua", "arguments",
                               json_loads(malformed[_i], 0, NULL));
    json_t *arguments = sim_arguments_of(result);
    ck_assert_str_eq(json_string_value(json_object_get(arguments, "path")), "old.lua");
    json_decref(arguments);
    json_decref(result);
}

TEST(stored_arguments_are_valid_json)
{
    json_t *arguments = sim_arguments_new("run", "\xFF.lua"), *result = json_object();
    sim_arguments_add(arguments, "--set", "k=\xFE");
    sim_arguments_store(arguments, result);
    char *text = json_dumps(result, JSON_COMPACT);
    ck_assert_ptr_nonnull(text);
    ck_assert_ptr_nonnull(strstr(text, "[[\"--set\",\"k=\\\\xfe\"]]"));
    free(text);
    json_decref(arguments);
    json_decref(result);
}
