/* Tests of sim/script: what is wrong with a scenario is told before anything runs, with its place. */
#include "sim/base/arguments.h"
#include "sim/script/script.h"

#include <stdlib.h>
#include <unistd.h>

#include "protocol/base/error.h"
#include "tests/lib/case_folder.h"
#include "tests/lib/test.h"

/* ---- Helpers ------------------------------------------------------------------------------------ */

static struct case_folder cases;

static void write_file(const char *name, const char *text)
{
    case_folder_write(&cases, name, "%s", text);
}

static void set_up(void)
{
    case_folder_make(&cases);
}

static void tear_down(void)
{
    case_folder_remove(&cases);
}

static void run_text(const char *text, const char *const *sets, size_t set_count,
                     struct script_outcome *outcome)
{
    struct script_options options;
    memset(&options, 0, sizeof options);
    options.path = cases.path;
    options.sets = sets;
    options.set_count = set_count;
    options.seed = 7;
    write_file("case.lua", text);
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
}

/* ---- Table --------------------------------------------------------------------------------------- */

struct wrong_row {
    const char *name, *text;
    const char *expected; /* after the folder */
};

#define RUN ", run = function(c) end}"

static const struct wrong_row wrongs[] = {
    {"syntax", "return {\n name = = 1}", "case.lua:2: unexpected symbol"},
    {"error at load", "\nerror('told')", "case.lua:2: told"},
    {"no table", "return 1", "case.lua: the file returns no table"},
    {"no name", "return {run = function() end}", "case.lua: name: is missing"},
    {"bad name", "return {name = 'Not Good'" RUN, "case.lua: name: 'Not Good'"},
    {"no run", "return {name = 'x'}", "case.lua: run: expected a function"},
    {"unknown key", "return {name = 'x', clutser = {}" RUN, "case.lua: scenario.clutser: unknown"},
    {"unknown key of a section", "return {name = 'x', cluster = {redaers = 3}" RUN,
     "case.lua: cluster.redaers: unknown key"},
    {"first unknown key in order", "return {name = 'x', network = {b = 1, a = 1, c = 1}" RUN,
     "case.lua: network.a: unknown key"},
    {"no cluster name", "return {name = 'x', cluster = {name = ''}" RUN,
     "case.lua: cluster.name: a name must have 1 to 100 bytes; this one has 0"},
    {"a cluster name too long", "return {name = 'x', cluster = {name = ('n'):rep(101)}" RUN,
     "case.lua: cluster.name: a name must have 1 to 100 bytes; this one has 101"},
    {"a cluster name that is no address", "return {name = 'x', cluster = {name = 'a,b:1'}" RUN,
     "case.lua: cluster.name: 'a,b:1': letters, digits"},
    {"negative count", "return {name = 'x', cluster = {readers = -1}" RUN,
     "case.lua: cluster.readers: '-1'"},
    {"fractional count", "return {name = 'x', cluster = {readers = 2.5}" RUN,
     "case.lua: cluster.readers: '2.5'"},
    {"NaN count", "return {name = 'x', cluster = {readers = 0/0}" RUN,
     "case.lua: cluster.readers: '"},
    {"too many nodes", "return {name = 'x', cluster = {readers = 2000}" RUN, "case.lua: cluster: "},
    {"bad duration", "return {name = 'x', network = {latency = '5 parsecs'}" RUN,
     "case.lua: network.latency: '5 parsecs'"},
    {"bad rate", "return {name = 'x', storage = {read = '2GiB'}" RUN,
     "case.lua: storage.read: '2GiB'"},
    {"bad chance", "return {name = 'x', network = {loss = 1.5}" RUN,
     "case.lua: network.loss: '1.5'"},
    {"bad limit", "return {name = 'x', limit = '-5s'" RUN, "case.lua: limit: '-5s'"},
    {"bad closing", "return {name = 'x', closing = 'half'" RUN, "case.lua: closing: 'half'"},
    {"bad release", "return {name = 'x', cluster = {release = 'arcane'}" RUN,
     "case.lua: cluster.release: 'arcane'"},
    {"bad release of a node", "return {name = 'x', cluster = {releases = {['reader-1'] = 1}}" RUN,
     "case.lua: cluster.releases.reader-1: '1'"},
    {"bad property", "return {name = 'x', expect = {violates = 'honour'}" RUN,
     "case.lua: expect.violates: 'honour'"},
    {"unknown configuration key", "return {name = 'x', cluster = {config = {no_such = 1}}" RUN,
     "case.lua: cluster.config.no_such: unknown key"},
    {"bad consensus", "return {name = 'x', cluster = {consensus = 'paxos'}" RUN,
     "case.lua: cluster.consensus: 'paxos'"},
    {"unknown leader", "return {name = 'x', cluster = {leader = 'writer-2'}" RUN,
     "case.lua: cluster.leader: there is no node 'writer-2'; known names: writer-1, reader-1 to "
     "reader-3"},
    {"an ordinal of Kubernetes", "return {name = 'x', cluster = {leader = 'writer-0'}" RUN,
     "case.lua: cluster.leader: there is no node 'writer-0'; known names: writer-1, reader-1 to "
     "reader-3 (node ids count from 1, StatefulSet ordinals from 0)"},
    {"a name of Kubernetes", "return {name = 'x', cluster = {replicas = 3}" RUN,
     "case.lua: cluster.replicas: unknown key (use 'writers', 'readers' and 'compactors'"},
    {"one without a counterpart", "return {name = 'x', resources = {limits = {cpu = '500m'}}" RUN,
     "case.lua: scenario.resources: unknown key (not supported: CPU and memory"},
    {"a size that may be two", "return {name = 'x', storage = {capacity = '100m'}" RUN,
     "case.lua: storage.capacity: '100m' is not a size such as \"64KiB\", \"100M\" (10^8 bytes) "
     "or "},
    {"leader with a tail", "return {name = 'x', cluster = {leader = 'writer-1x'}" RUN,
     "case.lua: cluster.leader: there is no node 'writer-1x'"},
    {"release of an unknown node",
     "return {name = 'x', cluster = {releases = {['raeder-1'] = 'arc'}}" RUN,
     "case.lua: cluster.releases: there is no node 'raeder-1'"},
    {"configuration of a node too many",
     "return {name = 'x', cluster = {readers = 2, configs = {['reader-3'] = {}}}" RUN,
     "case.lua: cluster.configs: there is no node 'reader-3'"},
    {"zone of a node with a zero in front",
     "return {name = 'x', cluster = {zones = {['reader-01'] = 'b'}}" RUN,
     "case.lua: cluster.zones: there is no node 'reader-01'"},
    {"error in a function of parameters",
     "return {name = 'x',\n cluster = function(p) return p.none.at_all end" RUN, "case.lua:2: "},
    {"bad parameter", "return {name = 'x', params = {list = {}}" RUN, "case.lua: params.list: "},
    {"helpers do not use the scenario's libraries",
     "string.match, string.find, ipairs, getmetatable('').__index = nil\n"
     "return {name = 'x', cluster = {leader = 'reader-9'}" RUN,
     "case.lua: cluster.leader: there is no node 'reader-9'; known names: writer-1, reader-1 to"},
    {"helpers cannot be required", "require 'sim.script.declare.settings'", "case.lua:1: require"},
    {"require from elsewhere", "require '../lib'\nreturn {name = 'x'" RUN, "case.lua:1: require"},
};

/* ---- Tests ---------------------------------------------------------------------------------------- */

/* cli, exit code 2: told with file and line, or file and key; nothing has run. */
TEST(wrong_files_are_told_with_their_place, .end = ROWS(wrongs))
{
    const struct wrong_row *row = &wrongs[_i];
    struct script_outcome outcome;
    run_text(row->text, NULL, 0, &outcome);
    ck_assert_msg(outcome.end == SCRIPT_END_ERROR, "%s: end %d", row->name, outcome.end);
    ck_assert_msg(!outcome.is_run, "%s: something ran", row->name);
    ck_assert_msg(strncmp(outcome.error, cases.folder, strlen(cases.folder)) == 0, "%s: '%s'",
                  row->name, outcome.error);
    ck_assert_msg(strncmp(outcome.error + strlen(cases.folder) + 1, row->expected,
                          strlen(row->expected)) == 0,
                  "%s: '%s'", row->name, outcome.error);
    script_outcome_clear(&outcome);
}

/* Lua keeps no lines for the values of a table: the text tells where a key got its value. */
TEST(wrong_value_is_told_with_the_line_of_its_key, .end = 6)
{
    static const struct wrong_row rows[] = {
        {"beside comments and strings",
         "-- latency = 1\nlocal s = [[\nlatency = 2]] .. 'latency = 3'\nreturn {name = 'x',\n"
         "network = {\n  loss = 0,\n  latency = '1M'}" RUN,
         "case.lua: network.latency: '1M' is not a duration such as \"200ms\", \"5s\" or \"1m30s\" "
         "(m: minutes), or a range such as \"1ms..5ms\" (line 7)"},
        {"a key of several tables",
         "return {name = 'x', network = {\nlatency = 1},\nstorage = {\nlatency = '1M'}" RUN,
         "(line 4)"},
        {"in a table above the returned one",
         "local net = {\n  latency = '1M'}\nreturn {name = 'x',\nnetwork = net" RUN, "(line 2)"},
        {"a key with a dot, in a function",
         "return {name = 'x', cluster = function(p)\nlocal n = 2\nreturn { readers = n, config = "
         "{\n"
         "['reconciliation.enabled'] = 'maybe' } }\nend" RUN,
         "case.lua: cluster.config.reconciliation.enabled: 'maybe' is not true or false (line 4)"},
        {"an unknown key", "return {name = 'x',\nclutser = {}" RUN,
         "case.lua: scenario.clutser: unknown key (did you mean 'cluster'?) (line 2)"},
        {"no key in the text", "local t = {} t['na' .. 'me'] = 'A' return t",
         "case.lua: name: 'A' may contain only a-z, 0-9 and -"},
    };
    struct script_outcome outcome;
    run_text(rows[_i].text, NULL, 0, &outcome);
    size_t length = strlen(outcome.error), expected = strlen(rows[_i].expected);
    ck_assert_msg(length >= expected &&
                      strcmp(outcome.error + length - expected, rows[_i].expected) == 0,
                  "%s: '%s'", rows[_i].name, outcome.error);
    script_outcome_clear(&outcome);
}

struct set_row {
    const char *set, *expected; /* NULL: accepted, up to the missing `run` */
    const char *params_json;
};
static const struct set_row sets[] = {
    {"files=1000", NULL, "{\"files\":1000,\"kind\":\"a\",\"p\":0.1,\"slow\":false}"},
    {"kind=b\"c", NULL, "{\"files\":10,\"kind\":\"b\\\"c\",\"p\":0.1,\"slow\":false}"},
    {"slow=true", NULL, "{\"files\":10,\"kind\":\"a\",\"p\":0.1,\"slow\":true}"},
    {"release=current", NULL, "{\"files\":10,\"kind\":\"a\",\"p\":0.1,\"slow\":false}"},
    {"release=arc", NULL, "{\"files\":10,\"kind\":\"a\",\"p\":0.1,\"slow\":false}"},
    {"release=phase2", NULL, "{\"files\":10,\"kind\":\"a\",\"p\":0.1,\"slow\":false}"},
    {"files=64Ki", NULL, "{\"files\":65536,\"kind\":\"a\",\"p\":0.1,\"slow\":false}"},
    {"files=100G", NULL, "{\"files\":100000000000,\"kind\":\"a\",\"p\":0.1,\"slow\":false}"},
    {"files=2s", NULL, "{\"files\":2,\"kind\":\"a\",\"p\":0.1,\"slow\":false}"},
    {"files=1m30s", NULL, "{\"files\":90,\"kind\":\"a\",\"p\":0.1,\"slow\":false}"},
    {"p=500ms", NULL, "{\"files\":10,\"kind\":\"a\",\"p\":0.5,\"slow\":false}"},
    {"p=25%", NULL, "{\"files\":10,\"kind\":\"a\",\"p\":0.25,\"slow\":false}"},
    {"files=1Mbit/s", NULL, "{\"files\":125000,\"kind\":\"a\",\"p\":0.1,\"slow\":false}"},
    {"kind=64", NULL, "{\"files\":10,\"kind\":\"64\",\"p\":0.1,\"slow\":false}"},
    {"slow=True", NULL, "{\"files\":10,\"kind\":\"a\",\"p\":0.1,\"slow\":true}"},
    {"slow=1", NULL, "{\"files\":10,\"kind\":\"a\",\"p\":0.1,\"slow\":true}"},
    {"files=5m", "'m' alone may be minutes (write min), thousandths or millions", NULL},
    {"files=many", "--set files=many: the parameter is a number", NULL},
    {"slow=maybe", "--set slow=maybe: the parameter is a boolean", NULL},
    {"flies=1", "--set flies=1: the scenario has no parameter 'flies' (did you mean 'files'?)",
     NULL},
    {"nodes=1", "has no parameter 'nodes'; the choices are release, files, kind, p and slow", NULL},
    {"replicas=1", "has no parameter 'replicas' (use 'writers', 'readers' and ", NULL},
    {"files", "--set files: expected key=value", NULL},
    {"release=arcane", "--set release=arcane: the releases are", NULL},
};

/* cli, --set: the same type is required, and an unknown parameter is an error. */
TEST(parameters_keep_their_type, .end = ROWS(sets))
{
    const struct set_row *row = &sets[_i];
    struct script_outcome outcome;
    run_text("return {name = 'x', params = {files = 10, kind = 'a', slow = false, p = 0.1}}",
             &row->set, 1, &outcome);
    ck_assert_int_eq(outcome.end, SCRIPT_END_ERROR);
    const char *expected = row->expected == NULL ? "run: expected a function" : row->expected;
    ck_assert_msg(strstr(outcome.error, expected) != NULL, "%s: '%s'", row->set, outcome.error);
    ck_assert_msg(row->params_json == NULL || strcmp(outcome.params_json, row->params_json) == 0,
                  "%s: %s", row->set, outcome.params_json);
    script_outcome_clear(&outcome);
}

/* cli, repeat: every --set, quoted for a shell. */
TEST(repeat_line_carries_every_set)
{
    static const char *const two[] = {"files=3", "kind=it's"};
    struct script_outcome outcome;
    char expected[256];
    run_text("return 1", two, 2, &outcome);
    (void)snprintf(expected, sizeof expected,
                   "replisim run %s --seed 7 --set files=3 --set 'kind=it'\\''s'", cases.path);
    char *repeat = sim_arguments_line(outcome.arguments);
    ck_assert_str_eq(repeat, expected);
    free(repeat);
    script_outcome_clear(&outcome);
}

/* A link that leads out of the scenario's folder is not followed by `require`. */
TEST(require_stays_in_the_folder)
{
    struct script_outcome outcome;
    write_file("_lib.lua", "return {name = 'from-lib'}");
    run_text("return require '_lib'", NULL, 0, &outcome);
    ck_assert_str_eq(outcome.scenario, "from-lib");
    script_outcome_clear(&outcome);
    ck_assert_int_eq(symlink(REPLISIM_SOURCE_DIR "/scenarios/catchup/happy_path.lua",
                             case_folder_file(&cases, "out.lua")),
                     0);
    run_text("return require 'out'", NULL, 0, &outcome);
    ck_assert_int_eq(outcome.end, SCRIPT_END_ERROR);
    ck_assert_ptr_nonnull(strstr(outcome.error, "outside the scenario's folder"));
    script_outcome_clear(&outcome);
}

/* `list scenarios` reads what a file says about itself without a run. */
TEST(about_is_read_without_a_run)
{
    struct script_about about;
    write_file("case.lua", "return {name = 'x-1', about = 'Why.', phase = 3, params = {b = 2}}");
    ck_assert_int_eq(script_read_about(cases.path, &about), 0);
    ck_assert_str_eq(about.name, "x-1");
    ck_assert_str_eq(about.about, "Why.");
    ck_assert_int_eq(about.phase, 3);
    ck_assert_str_eq(about.params_json, "{\"b\":2}");
    script_about_clear(&about);
    write_file("case.lua", "return {");
    ck_assert_int_eq(script_read_about(cases.path, &about), RP_ERR_INVALID);
    ck_assert_ptr_nonnull(strstr(about.error, "case.lua:1:"));
    script_about_clear(&about);
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)
