/* Tests the summary of a sweep: failures by cause, lag, losses and the JUnit report. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "reports/run/read.h"
#include "sim/result/failure.h"
#include "sim/tools/search/sweep/cause.h"
#include "sim/tools/search/sweep/summary/summary.h"
#include "tests/lib/test.h"
#include "tests/lib/view.h"
#include "tests/sim/tools/search/sweep_runs.h"

/* ---- Fixture ----------------------------------------------------------------------------------- */

static struct sweep_db *db;

/* Stores the run in a temporary database, and clears it. */
static void store(struct made_run *made)
{
    static const struct sweep_identity identity = {
        .program = "1", .scenarios_json = "[]", .params_json = "[]", .shard_count = 1};
    char note[SWEEP_NOTE_BYTES];
    ck_assert(db != NULL || sweep_db_open(NULL, &identity, SWEEP_DB_NEW, &db, note) == SWEEP_OK);
    run_refresh(made);
    ck_assert_msg(sweep_db_add(db, &made->run, note) == SWEEP_OK, "%s", note);
    run_clear(made);
}

/* Stores a run in which one member of the result is replaced. */
static void store_with(const char *name, uint64_t seed, const char *key, const char *json)
{
    struct made_run made;
    run_make(&made, name, seed, SWEEP_END_PASS);
    json_object_set_new(made.result, key, json_loads(json, JSON_DECODE_ANY, NULL));
    store(&made);
}

/* Returns a member of the summary of the scenarios a to e, and closes the database. */
static json_t *summarize(const char *key, uint64_t seed_first, uint64_t seed_last)
{
    static const struct sweep_scenario scenarios[] = {{"scenarios/a.lua", "a", 1, NULL},
                                                      {"scenarios/b.lua", "b", 1, NULL},
                                                      {"scenarios/c.lua", "c", 1, NULL},
                                                      {"scenarios/d.lua", "d", 1, NULL},
                                                      {"scenarios/e.lua", "e", 1, NULL}};
    static const struct sweep_source sources[ROWS(scenarios)];
    const struct sweep_plan plan = {.scenarios = scenarios,
                                    .scenario_count = ROWS(scenarios),
                                    .seed_first = seed_first,
                                    .seed_last = seed_last,
                                    .shard_count = 1};
    char note[SWEEP_NOTE_BYTES];
    json_t *summary = sweep_summarize(&plan, sources, db, note);
    ck_assert_msg(summary != NULL, "%s", note);
    ck_assert_int_eq(sweep_db_close(db, note), SWEEP_OK);
    db = NULL;
    json_t *member = json_object_get(summary, key);
    member = json_incref(
        member != NULL ? member : json_object_get(json_object_get(summary, "document"), key));
    json_decref(summary);
    return member;
}

/* Compares members of each row with `expected`, which has one line for each row. Releases the rows. */
static void expect_rows(json_t *rows, const char *const *keys, const char *expected)
{
    struct sim_builder text = {0};
    for (size_t index = 0; index < json_array_size(rows); index++) {
        for (const char *const *key = keys; *key != NULL; key++) {
            const json_t *value = json_object_get(json_array_get(rows, index), *key);
            char *dump = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT);
            sim_builder_format(&text, "%s%c",
                               json_is_string(value) ? json_string_value(value) : dump,
                               key[1] != NULL ? '|' : '\n');
            free(dump);
        }
    }
    ck_assert_str_eq(text.bytes, expected);
    sim_builder_clear(&text);
    json_decref(rows);
}
#define KEYS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* ---- Groups ------------------------------------------------------------------------------------ */

static void add(const char *name, uint64_t seed, enum sweep_end end, const char *text)
{
    struct made_run made;
    run_make(&made, name, seed, end);
    if (end == SWEEP_END_FAIL && text != NULL) {
        json_array_clear(json_object_get(made.result, "violations"));
        run_set_violation(&made, text, "reader/idle", "second one");
    } else if (text != NULL) {
        run_set_error(&made, text);
    }
    store(&made);
}

static const struct {
    const char *name;
    uint64_t seed;
    enum sweep_end end;
    const char *text;
} story[] = {
    {"b", 7, SWEEP_END_FAIL, NULL},
    {"a", 307, SWEEP_END_FAIL, NULL},
    {"a", 105, SWEEP_END_FAIL, NULL},
    {"a", 5, SWEEP_END_FAIL, NULL},
    {"a", 6, SWEEP_END_PASS, NULL},
    {"c", 1, SWEEP_END_FAIL, "no-loss"},
    {"c", 2, SWEEP_END_CRASH, "ended by signal 11 at 0x55aa12"},
    {"c", 3, SWEEP_END_CRASH, "ended by signal 6 at 0x7f00"},
    {"d", 4, SWEEP_END_ERROR, "d.lua:12: attempt to index a nil value"},
    {"d", 9, SWEEP_END_ERROR, "d.lua:12: attempt to index a nil value\nstack traceback: 7"},
    {"e", 1, SWEEP_END_TIMEOUT, NULL},
};

static const char told[] =
    "fail|query-complete|reader/walk-done/pull-failed|4|4|[\"a\",\"b\"]|scenarios/a.lua|"
    "replisim run scenarios/a.lua --seed 105|reader-2|lacks a file\n"
    "fail|no-loss|reader/idle|1|1|[\"c\"]|scenarios/c.lua|replisim run scenarios/c.lua --seed "
    "1|reader-2|"
    "second one\n"
    "crash||ended by signal # at #|2|2|[\"c\"]|scenarios/c.lua|replisim run scenarios/c.lua --seed "
    "2||"
    "ended by signal 11 at 0x55aa12\n"
    "timeout||ended by signal # at #|1|1|[\"e\"]|scenarios/e.lua|replisim run scenarios/e.lua "
    "--seed 1||"
    "ended by signal 11 at 0x55aa1234\n"
    "error||d.lua:#: attempt to index a nil value|2|2|[\"d\"]|scenarios/d.lua|"
    "replisim run scenarios/d.lua --seed 4||d.lua:12: attempt to index a nil value\n";

/* Runs arrive in the order in which workers end, which is no two times the same. The example has the fewest
 * events: seeds 5 and 105 have as many, and 105 spends less virtual time. */
TEST(groups_do_not_depend_on_the_order_of_runs, .end = ROWS(story) + 1)
{
    for (int i = 0; i < ROWS(story); i++) {
        int row = (_i < ROWS(story) ? i + _i : 2 * ROWS(story) - 1 - i) % ROWS(story);
        add(story[row].name, story[row].seed, story[row].end, story[row].text);
    }
    expect_rows(summarize("groups", 1, 307),
                KEYS("end", "property", "place", "first", "runs", "scenarios", "path", "repeat",
                     "node", "detail"),
                told);
}

/* A second defect of a run has its group, too, but no run begins with it; a cause that shows thrice counts
 * once, and what is tolerated not at all. */
TEST(a_run_belongs_to_each_of_its_causes)
{
    struct made_run made;
    run_make(&made, "a", 1, SWEEP_END_FAIL);
    run_set_violation(&made, "no-loss", "reader/idle", "x");
    run_set_violation(&made, "query-complete", "reader/walk-done/pull-failed", "again");
    run_set_violation(&made, "no-loss", "reader/idle", "y");
    run_set_violation(&made, "spared", "reader/idle", "accepted");
    json_t *list = json_object_get(made.result, "violations");
    json_object_set_new(json_array_get(list, 4), "tolerated", json_true());
    store(&made);
    expect_rows(summarize("groups", 1, 1), KEYS("property", "first", "runs", "detail"),
                "query-complete|1|1|lacks a file\nno-loss|0|1|x\n");
}

/* All checks of all scenarios have one place. The scenario and the message part them, not nodes, numbers and
 * places in the file. */
static const struct {
    const char *name, *place, *detail;
} judged[] = {
    {"a", "story/check", "a.lua:9: reader-1 lacks 3 files"},
    {"a", "story/check", "a.lua:12: reader-2 lacks 14 files"},
    {"a", "story/check", "a.lua:9: reader-1 restarted too fast"},
    {"b", "story/check", "b.lua:9: reader-1 lacks 3 files"},
    {"b", "story/wait", "settle timed out: reader-1 lacks 3 files; failing properties: converges"},
    {"b", "story/wait", "settle timed out: reader-2 is not ready; failing properties: converges"},
    {"b", "story/wait",
     "settle timed out: reader-2 is not ready; failing properties: becomes-ready"},
};

TEST(judgements_are_parted_by_scenario_and_message)
{
    for (int i = 0; i < ROWS(judged); i++) {
        struct made_run made;
        run_make(&made, judged[i].name, (uint64_t)i, SWEEP_END_FAIL);
        json_array_clear(json_object_get(made.result, "violations"));
        run_set_violation(&made, "scenario-check", judged[i].place, judged[i].detail);
        store(&made);
    }
    expect_rows(summarize("groups", 0, ROWS(judged)), KEYS("scenario", "message", "runs"),
                "a|a node lacks # files|2\n"
                "b|settle timed out; failing properties: converges|2\n"
                "b|a node lacks # files|1\n"
                "a|a node restarted too fast|1\n"
                "b|settle timed out; failing properties: becomes-ready|1\n");
}

/* Details of results that have no fields, and the cause that is recovered from each. */
static const struct {
    const char *name, *place, *detail, *message;
} stored[] = {
    {"a check", "story/check", "a/b.lua:10: reader-2 came too late", "reader-2 came too late"},
    {"a colon of its own", "story/check", "b.lua:9: 30 s: refused", "30 s: refused"},
    {"a colon in the file's name", "story/check", "a:b.lua:9: late", "late"},
    {"a check without a place", "story/check", "late", "late"},
    {"always", "story/always", "b:9: holds", "b:9: holds"},
    {"a settle", "story/wait",
     "settle timed out: reader-1 lacks 3 files; failing properties: converges",
     "settle timed out; failing properties: converges"},
    {"another settle", "story/wait",
     "settle timed out: reader-1 is not ready; failing properties: becomes-ready, registers-all; "
     "no leader",
     "settle timed out; failing properties: becomes-ready, registers-all"},
    {"a wait", "story/wait", "reader-1: no file; failing properties: converges",
     "reader-1: no file; failing properties: converges"},
    {"a rollout", "story/wait", "the rollout of db timed out: of 3 replicas; pod db-1 is Pending",
     "the rollout of db timed out"},
    {"a deadline", "story/wait", "the rollout of db exceeded its progress deadline: of 3 replicas",
     "the rollout of db exceeded its progress deadline: of 3 replicas"},
    {"a call", "story/wait", "n:flush timed out: the node is down", "n:flush timed out"},
    {"a wait without a text", "story/wait", "a wait timed out; not held: converges",
     "a wait timed out; failing properties: converges"},
    {"a text like that of a call", "story/wait", "loading timed out: twice",
     "loading timed out: twice"},
    {"an empty text", "story/eventually", "", ""},
    {"none of the script's", "reader/idle", "b.lua:9: late", ""},
};

TEST(fields_are_recovered_from_a_stored_detail, .end = ROWS(stored))
{
    json_t *result = json_pack("{s[{ss ss}]}", "violations", "place", stored[_i].place, "detail",
                               stored[_i].detail);
    report_legacy_upgrade(result);
    const json_t *violation = json_array_get(json_object_get(result, "violations"), 0);
    char *cause = sim_failure_cause(violation);
    struct sim_builder message = {0};
    sim_builder_text(&message, cause);
    sim_failure_append_failing(violation, &message);
    ck_assert_msg(strcmp(message.bytes, stored[_i].message) == 0, "%s: \"%s\"", stored[_i].name,
                  message.bytes);
    free(cause);
    sim_builder_clear(&message);
    json_decref(result);
}

/* Pairs of details with one cause, as an earlier version of replisim worded it and as this one does. */
static const char *const reworded[][2] = {
    {"settle timed out: reader-1 lacks 3 files; not held: converges",
     "settle timed out: reader-2 is not ready; failing properties: converges"},
    {"it is ready; not held: becomes-ready; no leader",
     "it is ready; failing properties: becomes-ready"},
    {"the story did not return within its limit of 60 s of virtual time (`limit` in its file)",
     "the scenario did not finish within its `limit` of 60 s of virtual time"},
};

TEST(runs_of_an_earlier_version_join_the_same_group, .end = ROWS(reworded))
{
    for (uint64_t seed = 0; seed < 2; seed++) {
        struct made_run made;
        run_make(&made, "a", seed, SWEEP_END_FAIL);
        json_array_clear(json_object_get(made.result, "violations"));
        run_set_violation(&made, "liveness", "story/wait", reworded[_i][seed]);
        store(&made);
    }
    expect_rows(summarize("groups", 0, 1), KEYS("runs"), "2\n");
}

static const struct {
    const char *error, *kind;
} kinds[] = {
    {"pod.lua:12: bad argument #1", "pod.lua:#: bad argument ##"},
    {"==4711==ERROR: AddressSanitizer: heap-use-after-free on 0x602000000010\n#0 in f",
     "==#==ERROR: AddressSanitizer: heap-use-after-free on #"},
    {"fingerprint 9f2c77aab1 differs", "fingerprint # differs"},
    {"defaced facade", "defaced facade"},
    {"reader-2 and reader-13\r\n", "reader-# and reader-#"},
    {"", ""},
};

TEST(numbers_do_not_part_errors, .end = ROWS(kinds))
{
    char kind[SWEEP_CAUSE_BYTES];
    sweep_error_kind(kinds[_i].error, kind);
    ck_assert_str_eq(kind, kinds[_i].kind);
}

/* A long line is cut, and not within a character. */
TEST(long_errors_are_cut_between_characters, .end = 2)
{
    char error[600], kind[SWEEP_CAUSE_BYTES];
    for (size_t i = 0; i + 2 < sizeof error; i += 2) {
        memcpy(error + i, "\xC3\xA9", 3);
    }
    sweep_error_kind(error + _i, kind);
    ck_assert_uint_lt(strlen(kind), SWEEP_CAUSE_BYTES);
    json_t *text = json_string(kind + _i);
    ck_assert_ptr_nonnull(text);
    json_decref(text);
}

/* ---- Lag and losses ---------------------------------------------------------------------------- */

/* A run that replicated no file is ignored, and so is one whose nodes were stopped permanently. */
TEST(the_median_run_stands_for_all)
{
    const char *lag = "lag_seconds";
    store_with("a", 1, lag, "{\"count\":9,\"unbounded\":0,\"p50\":5.0,\"p99\":50,\"max\":60}");
    store_with("a", 2, lag, "{\"count\":9,\"unbounded\":0,\"p50\":1.0,\"p99\":10,\"max\":20}");
    store_with("a", 3, lag, "{\"count\":0,\"unbounded\":0,\"p50\":null,\"p99\":null,\"max\":null}");
    store_with("a", 4, lag, "{\"count\":9,\"unbounded\":0,\"p50\":2.0,\"p99\":20,\"max\":60}");
    store_with("b", 1, lag, "{\"count\":9,\"unbounded\":1,\"p50\":2.0,\"p99\":null,\"max\":null}");
    store_with("b", 2, lag, "{\"count\":9,\"unbounded\":2,\"p50\":2.0,\"p99\":null,\"max\":null}");
    store_with("c", 1, lag, "{\"count\":0}");
    store_with("c", 2, lag, "null");
    store_with("c", 3, lag,
               "{\"count\":3,\"unbounded\":0,\"p50\":null,\"p99\":null,\"max\":null,\"arrived\":0,"
               "\"after_story\":0,\"missing\":0,\"retired\":3}");
    expect_rows(summarize("lag", 1, 4), KEYS("runs", "p50", "p99", "max", "missing", "worst"),
                "3|2.0|20.0|60.0|0|replisim run scenarios/a.lua --seed 1\n"
                "2|2.0|null|null|3|replisim run scenarios/b.lua --seed 1\n");
}

TEST(many_runs_are_summed_up)
{
    for (int seed = 1; seed <= 201; seed += 1) {
        char *lag = sim_format("{\"count\":1,\"p50\":%d,\"p99\":%d,\"max\":%d}", seed, seed, seed);
        store_with("a", (uint64_t)seed, "lag_seconds", lag);
        free(lag);
    }
    expect_rows(summarize("lag", 1, 201), KEYS("p50", "worst_seed"), "101.0|201\n");
}

/* Runs from a version that did not record losses count as having lost nothing. Eight seeds are listed. */
TEST(losses_add_up_by_scenario)
{
    store_with("a", UINT64_MAX, "lost", "{\"count\":0,\"bytes\":0,\"files\":[]}");
    add("a", UINT64_MAX - 1, SWEEP_END_PASS, NULL);
    for (uint64_t back = 0; back < 10; back += 1) {
        store_with(
            "b", UINT64_MAX - back, "lost",
            "{\"count\":2,\"bytes\":2048,\"files\":[{\"path\":\"db/a\",\"reason\":\"it went\"},"
            "{\"path\":\"db/b\"}]}");
    }
    store_with("c", UINT64_MAX, "lost", "{\"count\":1,\"bytes\":1024}");
    json_t *lost = summarize("lost", UINT64_MAX - 9, UINT64_MAX);
    json_t *rows = json_object_get(lost, "scenarios");
    const json_t *seeds = json_object_get(json_array_get(rows, 0), "seeds");
    ck_assert_uint_eq(json_array_size(seeds), 8);
    ck_assert_str_eq(json_string_value(json_array_get(seeds, 0)), "18446744073709551606");
    expect_rows(json_incref(rows), KEYS("scenario", "runs", "example", "repeat"),
                "b|10|db/a: it went|replisim run scenarios/b.lua --seed 18446744073709551606\n"
                "c|1|: |replisim run scenarios/c.lua --seed 18446744073709551615\n");
    expect_rows(json_pack("[o]", lost), KEYS("runs", "files", "bytes"), "11|21|21504\n");
}

/* A result is untrusted input, and may contain anything. */
TEST(odd_results_are_no_loss, .end = 5)
{
    static const char *const texts[] = {"null", "4", "[]", "{\"count\": -1}", "{\"count\": \"x\"}"};
    static const char *const keys[] = {"lost",   "lag_seconds", "reached",
                                       "missed", "violations",  "arguments"};
    for (int row = 0; row < ROWS(keys); row++) {
        store_with("a", (uint64_t)row, keys[row], texts[_i]);
    }
    expect_rows(json_pack("[o]", summarize("lost", 0, ROWS(keys))), KEYS("runs", "scenarios"),
                "0|[]\n");
}

/* ---- JUnit ------------------------------------------------------------------------------------- */

/* Writes the document, has xmllint check it, and gives it as text. */
static char *write_valid(json_t *junit)
{
    char path[] = "junit.XXXXXX", command[1024];
    json_object_set_new(junit, "verdict", json_string("fail")); /* The command adds this. */
    char *text = render_view("junit.sweep", junit);
    const size_t size_bytes = strlen(text);
    int handle = mkstemp(path);
    ck_assert_int_ge(handle, 0);
    ck_assert_int_eq(write(handle, text, size_bytes), (ssize_t)size_bytes);
    close(handle);
    snprintf(command, sizeof command,
             "xmllint --noout --schema " REPLISIM_SOURCE_DIR "/tests/data/junit.xsd %s 2>/dev/null",
             path);
    int code = system(command); /* NOLINT: the command is ours */
    unlink(path);
    ck_assert_msg(code == 0, "xmllint: %d\n%s", code, text);
    return text;
}

/* A sweep with each kind of case: held, failed, without a verdict, not run. */
TEST(junit_tells_each_scenario)
{
    add("a", 1, SWEEP_END_PASS, NULL);
    add("a", 2, SWEEP_END_PASS, NULL);
    add("b", 1, SWEEP_END_FAIL, NULL);
    add("b", 4, SWEEP_END_FAIL, NULL);
    add("b", 3, SWEEP_END_PASS, NULL);
    add("c", 1, SWEEP_END_FAIL, NULL);
    add("c", 2, SWEEP_END_CRASH, NULL);
    char *text = write_valid(summarize("junit", 1, 5));
    static const char *const parts[] = {
        "<testsuites name=\"replisim\" tests=\"5\" failures=\"1\" errors=\"1\" time=\"0.875\">",
        "<property name=\"verdict\" value=\"fail\"/>",
        "<testcase name=\"a\" classname=\"scenarios.a\" time=\"0.250\">\n"
        "      <system-out>2 runs, 2 passed, 3 not run\nrelease not recorded</system-out>",
        "<failure message=\"lacks a file (b, seed 1); 2 of 3 runs failed\" "
        "type=\"query-complete\">seed 1: "
        "query-complete at reader/walk-done/pull-failed: reader-2: lacks a file\n"
        "  reproduce: replisim run scenarios/b.lua --seed 1\nseed 4: ",
        "--seed 4\n</failure>",
        "3 runs, 1 passed, 2 not run",
        "(c, seed 1); 2 of 2 runs failed, 1 of them without a verdict\" type=\"crash\">",
        "reproduce: replisim run scenarios/c.lua --seed 2",
        "<skipped message=\"none of its 5 runs finished\"/>",
        "skipped=\"2\"",
    };
    for (int i = 0; i < ROWS(parts); i++) {
        ck_assert_msg(strstr(text, parts[i]) != NULL, "no %s in\n%s", parts[i], text);
    }
    free(text);
}

TEST(junit_prints_the_largest_seed)
{
    add("a", UINT64_MAX, SWEEP_END_FAIL, NULL);
    char *text = write_valid(summarize("junit", UINT64_MAX, UINT64_MAX));
    ck_assert_ptr_nonnull(strstr(text, "\">seed 18446744073709551615: "));
    ck_assert_ptr_nonnull(strstr(text, "--seed 18446744073709551615\n</failure>"));
    free(text);
}

static const struct {
    const char *name, *bytes, *shown;
} nasty[] = {
    {"end of a section", "a]]>b", "a]]&gt;b"},
    {"markup", "<&\"'>", "&lt;&amp;&quot;'&gt;"},
    {"control characters", "a\x01\x1F\x7F z", "a\\x01\\x1f\x7F z"},
    {"no UTF-8", "a\xFF\xC3(\xED\xA0\x80z", "a\\xff\\xc3(\\xed\\xa0\\x80z"},
    {"cut in a character", "a\xF0\x9F\x98", "a\\xf0\\x9f\\x98"},
    {"overlong", "\xC0\x80\xE0\x80\x80z", "\\xc0\\x80\\xe0\\x80\\x80z"},
    {"no character", "\xEF\xBF\xBFz", "\\xef\\xbf\\xbfz"},
    {"far planes", "\xF0\x9F\x98\x80", "\xF0\x9F\x98\x80"},
    {"lines", "a\r\nb\tc", "a&#13;\nb\tc"},
    {"a comment", "<!-- -- -->", "&lt;!-- -- --&gt;"},
};

/* Details come from file names and from the wire: whatever bytes they hold, readers can parse the file. */
TEST(junit_is_valid_whatever_the_bytes, .end = ROWS(nasty))
{
    add("a", 1, SWEEP_END_FAIL, NULL);
    json_t *junit = summarize("junit", 1, 1), *bytes = json_string_nocheck(nasty[_i].bytes);
    json_t *test_case = json_array_get(json_object_get(junit, "cases"), 0);
    const json_t *run = json_array_get(json_object_get(test_case, "failures"), 0);
    json_object_set(json_array_get(json_object_get(run, "causes"), 0), "detail", bytes);
    json_object_set(test_case, "scenario", bytes);
    json_object_set(test_case, "path", bytes);
    json_object_set(test_case, "reason", bytes);
    json_object_set_new(junit, "name", bytes);
    char *text = write_valid(junit);
    ck_assert_msg(strstr(text, nasty[_i].shown) != NULL, "%s: %s", nasty[_i].name, text);
    free(text);
}

/* Thousands of failing seeds are not told one by one. */
TEST(junit_counts_what_it_does_not_tell)
{
    for (uint64_t seed = 0; seed < 207; seed++) {
        add("a", seed, SWEEP_END_FAIL, NULL);
    }
    char *text = write_valid(summarize("junit", 0, 206));
    ck_assert_ptr_nonnull(strstr(text, "seed 199: "));
    ck_assert_ptr_null(strstr(text, "seed 200: "));
    ck_assert_ptr_nonnull(strstr(text, "and 7 more\n"));
    free(text);
}
