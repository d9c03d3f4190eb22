/* A lean run has the same value as a full one in everything but the properties that it skips. */
#include "sim/base/json_value.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

#define WRITES "c:clients{ rate = '5/s' } c:sleep('10s') "

static const struct {
    const char *name, *release, *keys, *steps;
    bool stays_full;
    const char *harm; /* occurs in the members that a gate reads */
} CASES[] = {
    {"lost writes", "arc-26.09", "expect = { judge = 'clients', at_most = { lost = 0 } },",
     WRITES
     "c:clients{}:write() c:node('writer-1'):kill() c:sleep('5s') c:node('writer-1'):start()",
     .harm = "expect/lost-"},
    {"avoidable loss", "arc-26.09", "expect = { at_most = { avoidable_loss = 0 } },",
     "c:node('reader-1'):stop() " WRITES "c:node('writer-1'):replace{ volume = 'lost' }",
     .harm = "\"kept\""},
    {"wrong rows", "arc-26.09", "expect = { at_most = { wrong_rows = '0s' } },",
     WRITES "c:node('reader-1'):corrupt(c:manifest()[1].path) c:sleep('1m')",
     .harm = "expect/at-most-wrong_rows"},
    {"broken guarantee", "arc", "breaks = { arc = 'converges' },",
     "c:node('reader-1'):remove(c:manifest()[1].path)", .harm = "\"broken\""},
    {"failed check and wait", "arc-26.09", "",
     WRITES "c:check(false, 'no') c:wait(function() return false end, '1s', 'never')",
     .harm = "story/check"},
    {"expected violation", "arc", "expect = { violates = 'converges' },",
     "c:node('reader-1'):remove(c:manifest()[1].path)", .stays_full = true, .harm = "\"broken\""},
    {"current", "current", "", WRITES, .stays_full = true, .harm = "\"held\""},
};

/* Returns the result without what only the checkers decide. The caller frees the text. */
static char *describe_for_gate(const struct sim_result *result)
{
    static const char *const IGNORED[] = {"reach",    "reason",         "wall_seconds", "lean",
                                          "warnings", "warnings_first", "warning_parts"};
    json_t *members = sim_result_members(result), *own = json_array();
    for (size_t row = 0; row < ROWS(IGNORED); row += 1) {
        (void)json_object_del(members, IGNORED[row]);
    }
    for (size_t row = 0; row < result->violation_count; row += 1) {
        const struct sim_violation *each = &result->violations[row];
        if (strncmp(each->place, "story/", 6) == 0 || strncmp(each->place, "expect/", 7) == 0) {
            json_array_append_new(own, json_pack("[ss]", each->place, each->detail));
        }
    }
    json_object_set_new(members, "violations", own);
    char *text = json_dumps(members, JSON_SORT_KEYS);
    json_decref(members);
    return text;
}

TEST(lean_run_has_the_rows_of_a_full_one, .end = ROWS(CASES))
{
    char *scenario = sim_format(
        "return { name = 'lean', closing = 'short', shortcuts = true, %s\n"
        "  cluster = { writers = 1, readers = 1, release = '%s', files = { count = 3 } },\n"
        "  run = function(c) %s end }",
        CASES[_i].keys, CASES[_i].release, CASES[_i].steps);
    char *texts[2];
    for (int is_lean = 0; is_lean < 2; is_lean += 1) {
        const struct script_options options = {
            .path = "lean.lua", .text = scenario, .seed = 1, .is_lean = is_lean};
        struct script_outcome outcome;
        ck_assert_int_eq(script_run_file(&options, &outcome), 0);
        ck_assert_msg(outcome.end <= SCRIPT_END_FAIL, "%s: %s", CASES[_i].name, outcome.error);
        ck_assert(outcome.result->is_lean == (is_lean && !CASES[_i].stays_full));
        texts[is_lean] = describe_for_gate(outcome.result);
        script_outcome_clear(&outcome);
    }
    ck_assert_msg(strstr(texts[0], CASES[_i].harm) != NULL, "%s has no effect", CASES[_i].name);
    ck_assert_msg(strcmp(texts[0], texts[1]) == 0, "%s: the runs differ", CASES[_i].name);
    free(texts[0]);
    free(texts[1]);
    free(scenario);
}
