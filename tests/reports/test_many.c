/* Tests reports over many runs. many.lua and rule.lua have the tests of the Lua modules, and
 * this file makes their databases. */
#include <lauxlib.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/report.h"
#include "sim/base/lua/host.h"
#include "tests/lib/test.h"
#include "tests/sim/tools/search/sweep_files.h"

#define FOLDER REPLISIM_SOURCE_DIR "/tests/reports/"

static struct sweep_db *current_db;

static void close_database(void)
{
    char ignored[SWEEP_NOTE_BYTES];
    (void)sweep_db_close(current_db, ignored);
    current_db = NULL;
}

static int open_database(const char *path, struct many_database *database_out,
                         char note_out[REPORT_NOTE_BYTES])
{
    close_database();
    if (sweep_db_skim(path, &current_db, note_out) != SWEEP_OK) {
        return REPORT_ERR_READ;
    }
    *database_out = (struct many_database){sweep_db_handle(current_db), false};
    return REPORT_OK;
}

static int parse_gate(lua_State *lua)
{
    json_t *gate = many_gate_parse(luaL_checkstring(lua, 1), note);
    ck_assert_msg(gate != NULL, "%s", note);
    sim_lua_push_json(lua, gate);
    json_decref(gate);
    return 1;
}

struct lua_test {
    const char *path, *name;
};

static void load_file(lua_State *lua, const char *path)
{
    if (luaL_loadfile(lua, path) != LUA_OK) {
        (void)lua_error(lua);
    }
}

static void call_test(lua_State *lua, void *context)
{
    const struct lua_test *test = context;
    load_file(lua, test->path);
    lua_pushcfunction(lua, parse_gate);
    load_file(lua, FOLDER "draws.lua");
    lua_call(lua, 0, 1);
    lua_call(lua, 2, 1);
    (void)lua_getfield(lua, -1, test->name);
    lua_call(lua, 0, 0);
}

static void run_lua_test_of(const char *path, const char *name)
{
    struct sim_builder error = {0};
    const int status =
        many_run_lua(open_database, call_test, &(struct lua_test){path, name}, &error);
    close_database();
    ck_assert_msg(status == REPORT_OK, "%s", error.bytes);
}

static void run_lua_test(const char *name)
{
    run_lua_test_of(FOLDER "many.lua", name);
}

#define RULE_TEST(name)                                                                            \
    TEST(name)                                                                                     \
    {                                                                                              \
        run_lua_test_of(FOLDER "rule.lua", #name);                                                 \
    }

#define LUA_TEST(name)                                                                             \
    TEST(name)                                                                                     \
    {                                                                                              \
        run_lua_test(#name);                                                                       \
    }

/* ---- Statistics -------------------------------------------------------------------------------- */

LUA_TEST(only_a_real_change_is_reported)
LUA_TEST(other_seeds_of_one_program_are_not_slower)
LUA_TEST(a_limit_decides)
LUA_TEST(worse_or_unknown_values_never_look_fine)
LUA_TEST(an_undecided_gate_uses_a_lower_percentile)
LUA_TEST(suggested_seeds_are_enough)
LUA_TEST(a_missing_copy_fails_any_gate)
LUA_TEST(unrelated_results_are_not_compared)
LUA_TEST(other_settings_are_compared_and_named)
LUA_TEST(a_negligible_difference_is_none)
LUA_TEST(a_tiny_baseline_has_no_percentage)
LUA_TEST(no_run_may_be_above_a_limit)
LUA_TEST(p_values_are_those_of_the_tables)
LUA_TEST(an_interval_has_its_confidence)
LUA_TEST(an_interval_over_copies_allows_for_runs)

/* ---- The rule for comparisons ------------------------------------------------------------------ */

RULE_TEST(a_smaller_allowance_never_passes_more)
RULE_TEST(more_harm_never_improves_a_verdict)
RULE_TEST(two_sweeps_are_never_both_worse)
RULE_TEST(a_sweep_is_the_same_as_itself)
RULE_TEST(a_new_loss_never_passes)
RULE_TEST(only_few_seeds_or_a_new_loss_are_undecided)
RULE_TEST(rare_harm_and_never_are_not_overlooked)
RULE_TEST(the_headline_names_the_greatest_ratio)
RULE_TEST(noise_passes)
RULE_TEST(a_longer_time_fails_beside_noise)
RULE_TEST(a_new_loss_fails_beside_noise)
RULE_TEST(rare_harm_on_both_sides_seldom_fails)
RULE_TEST(further_seeds_seldom_fail_without_a_change)
RULE_TEST(further_seeds_find_a_rare_new_loss)
RULE_TEST(further_seeds_seldom_fail_equal_rare_harm)
RULE_TEST(further_seeds_find_a_rise_of_rare_harm)
RULE_TEST(further_seeds_seldom_fail_twelve_rows_of_equal_harm)

/* ---- Options ----------------------------------------------------------------------------------- */

static const struct {
    const char *text, *word; /* `word` is part of the expected error, or NULL for a valid gate */
} gates[] = {{"lag.p99=5%", NULL},
             {"stale.max=1m30s", NULL},
             {"bytes=10MiB", NULL},
             {"missing=3", NULL},
             {"missing=3%", "not a whole number"},
             {"lag.p98=5%", "one of lag.p50, lag.p90"},
             {"lag.p99", "WHAT=LIMIT"},
             {"lag.p99=", "neither a percentage"},
             {"lag.p99=-5%", "neither a percentage"},
             {"lag.p99=5%%", "neither a percentage"},
             {"bytes=5s", "nor a size"}};

TEST(an_invalid_gate_is_refused, .end = ROWS(gates))
{
    json_t *gate = many_gate_parse(gates[_i].text, note);
    ck_assert_msg((gate != NULL) == (gates[_i].word == NULL), "%s", gates[_i].text);
    ck_assert_msg(gate != NULL || strstr(note, gates[_i].word) != NULL, "%s", note);
    json_decref(gate);
}

TEST(a_limit_takes_no_percentage)
{
    json_t *limit = many_limit_parse("lag.max=2s", note);
    ck_assert_double_eq(json_real_value(json_object_get(limit, "amount")), 2);
    json_decref(limit);
    ck_assert_ptr_null(many_limit_parse("lag.max=5%", note));
    ck_assert_str_eq(note, "--at-most lag.max=5%: the limit is not a duration such as 200ms");
}

/* ---- Reading ----------------------------------------------------------------------------------- */

static void execute_sql(const char *path, const char *sql)
{
    char answer[200];
    query(path, sql, answer);
}

TEST(a_database_is_read_as_it_is_written)
{
    fill("a.db", 1, 8);
    run_lua_test("a_database_is_read_as_it_is_written");
}

/* Older versions of replisim left copies that never arrived out of their percentiles. The report includes them. */
TEST(older_results_count_what_is_missing)
{
    fill("a.db", 1, 1);
    execute_sql("a.db", "DELETE FROM lag_part");
    execute_sql("a.db",
                "UPDATE run SET lag_count = 100, lag_unbounded = 5, lag_p90 = 0.2, lag_p99 = 0.3,"
                " lag_max = 0.4");
    run_lua_test("older_results_count_what_is_missing");
}

/* Two files may contain the same run, as overlapping shards do, but not two different results for it. */
TEST(a_run_counts_once)
{
    fill("a.db", 1, 8);
    fill("b.db", 5, 12);
    fill("c.db", 5, 12);
    execute_sql("c.db", "UPDATE run SET fingerprint = 'another' WHERE seed = 6");
    run_lua_test("a_run_counts_once");
}

/* Makes a report of b.db in all formats, or expects it to be refused as bad input. */
static void report_in_all_formats(void)
{
    static const char *const modules[] = {"reports.lag.terminal", "reports.lag.markdown",
                                          "reports.lag.csv", "reports.lag.openmetrics"};
    json_t *request =
        json_pack("{s[s] s[] s[] s[] s[] si ss sb}", "paths", "b.db", "accepts", "against", "gates",
                  "limits", "fresh_s", 1, "form", "json", "has_pages", true);
    json_t *outcome = NULL;
    struct sim_builder error = {0};
    const int status = many_report_make(request, open_database, &outcome, &error);
    close_database();
    ck_assert_msg(status == REPORT_OK || status == REPORT_ERR_READ, "%s", error.bytes);
    for (int i = 0; status == REPORT_OK && i < ROWS(modules); i++) {
        json_t *document = json_incref(json_object_get(outcome, "document"));
        json_object_set_new(
            document, "colours",
            json_pack("{ss ss ss ss}", "plain", "", "good", "", "bad", "", "warn", ""));
        free(sim_lua_text(modules[i], "render", document));
    }
    sim_builder_clear(&error);
    json_decref(outcome);
    json_decref(request);
}

/* A corrupt database must not crash the reader: the file is untrusted, and its pages are not validated in advance. */
TEST(changed_bytes_never_crash)
{
    size_t size_bytes;
    uint32_t state = 7;
    fill("a.db", 1, 6);
    char *bytes = slurp("a.db", &size_bytes);
    for (int round = 0; round < 150; round++) {
        size_t at = draw(&state) % size_bytes;
        char byte = bytes[at];
        bytes[at] = (char)draw(&state);
        spill("b.db", bytes, size_bytes);
        bytes[at] = byte;
        report_in_all_formats();
    }
    free(bytes);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
