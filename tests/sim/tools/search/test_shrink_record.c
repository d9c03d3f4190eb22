/* What is recorded of a run can be told again: every call that acts is known, recorded and accepted, and
 * the story told from the record is the same run. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/script/api.h"
#include "sim/script/script.h"
#include "sim/tools/search/explain/explain.h"
#include "tests/lib/test.h"
#include "tests/sim/tools/search/shrink_lua.h"

#define STORY REPLISIM_SOURCE_DIR "/tests/sim/stories/every_call.lua"

static void run(const char *text, FILE *record, struct script_outcome *outcome)
{
    struct script_options options = {.path = STORY, .text = text, .seed = 7, .record = record};
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
    const struct sim_result *result = outcome->result;
    bool has_violation = result != NULL && result->violation_count > 0;
    char told[3500];
    (void)snprintf(told, sizeof told, "%s", text == NULL ? "" : text);
    ck_assert_msg(outcome->end != SCRIPT_END_ERROR && outcome->end != SCRIPT_END_BROKEN, "%s\n%s",
                  outcome->error, told);
    ck_assert_msg(!has_violation || text == NULL, "%s: %s\n%s",
                  has_violation ? result->violations[0].property : "",
                  has_violation ? result->violations[0].detail : "", told);
}

/* A call without a row would be dropped from every small scenario without a word. */
TEST(every_call_is_known)
{
    const struct script_call *call = NULL;
    for (size_t index = 0; (call = script_call_at(index)) != NULL; index += 1) {
        const char *method = script_call_method(call);
        ck_assert_msg(script_call_named(method, strlen(method)) != SCRIPT_CALL_UNKNOWN,
                      "%s has no kind", call->name);
    }
    ck_assert_int_eq(script_call_named("nonsense", 8), SCRIPT_CALL_UNKNOWN);
    ck_assert_int_eq(script_call_named("flush", 5), SCRIPT_CALL_WORK);
    ck_assert_int_eq(script_call_named("stop", 4), SCRIPT_CALL_FAULT);
}

static char *retell(const char *record, bool is_absolute)
{
    return shrink_evaluate(record,
                           "return retell.scenario(recording.read(text), { is_absolute = %s })",
                           is_absolute ? "true" : "false");
}

static bool is_recorded(const char *record, const char *object, const char *method)
{
    char words[64];
    (void)snprintf(words, sizeof words, ":%s", method);
    size_t length = strlen(words);
    char *calls = shrink_evaluate(record, "local sources = {} "
                                          "for _, call in ipairs(recording.read(text).calls) do "
                                          "  sources[#sources + 1] = call.task and call.source "
                                          "end "
                                          "return table.concat(sources, '\\n')");
    bool is_found = false;
    for (const char *lua = strtok(calls, "\n"); lua != NULL; lua = strtok(NULL, "\n")) {
        const char *at = strstr(lua, words);
        bool is_whole = at != NULL && strchr("({", at[length]) != NULL;
        bool is_net = strstr(lua, ".net:") != NULL;
        bool is_node = strstr(lua, ":node(") != NULL;
        bool is_attacker = strncmp(lua, "attacker_", 9) == 0;
        bool is_object = strcmp(object, "c.net") == 0 ? is_net
                         : strcmp(object, "n") == 0   ? is_node
                         : strcmp(object, "a") == 0   ? is_attacker
                                                      : !is_net && !is_node && !is_attacker;
        is_found = is_found || (is_whole && is_object);
    }
    free(calls);
    return is_found;
}

static void check_recorded(const char *story)
{
    const struct script_call *call = NULL;
    for (size_t index = 0; (call = script_call_at(index)) != NULL; index += 1) {
        bool is_acting = call->kind == SCRIPT_CALL_FAULT || call->kind == SCRIPT_CALL_WORK ||
                         call->kind == SCRIPT_CALL_WAIT;
        ck_assert_msg(!is_acting ||
                          is_recorded(story, script_call_variable(call), script_call_method(call)),
                      "%s was not recorded", call->name);
    }
}

/* Recording changes nothing, and what is told again comes to the same end with the same files. */
TEST(what_is_told_again_is_the_same_run)
{
    struct script_outcome plain, recorded, told;
    FILE *record = tmpfile();
    ck_assert_ptr_nonnull(record);
    run(NULL, NULL, &plain);
    run(NULL, record, &recorded);
    ck_assert_uint_eq(plain.result->fingerprint.low, recorded.result->fingerprint.low);
    char *story = shrink_take_record(record);
    check_recorded(story);
    char *text = retell(story, false);
    run(text, NULL, &told);
    ck_assert_uint_eq(told.result->files, plain.result->files);
    ck_assert_uint_eq(told.result->nodes, plain.result->nodes);
    double apart_s = told.result->virtual_seconds - plain.result->virtual_seconds;
    ck_assert_msg(apart_s > -1 && apart_s < 1, "%f s apart", apart_s);
    free(text);
    free(story);
    script_outcome_clear(&plain);
    script_outcome_clear(&recorded);
    script_outcome_clear(&told);
}

/* ---- With a part left out ---------------------------------------------------------------------- */

struct gap_row {
    const char *name, *story;
};

/* In each, something that a fault or a delay brought about is used later. */
static const struct gap_row gaps[] = {
    {"a file made beside the story, deleted behind a restart",
     "local made c:at(3, function() made = c:flush{ bytes = '1KiB' } end) "
     "c:node('reader-1'):restart{ down = '5s' } c:delete(made[1])"},
    {"a file that comes to a reader during a restart",
     "local made = c:flush{ files = 2, bytes = '1KiB' } c:node('reader-2'):restart{ down = '5s' } "
     "c:node('reader-1'):remove(made[2])"},
    {"a killed node is started",
     "c:node('reader-1'):kill() c:sleep('1s') c:node('reader-1'):start()"},
    {"a node that took the place of another",
     "local new = c:node('reader-1'):replace{ identity = 'new' } c:settle() "
     "for _, n in ipairs(c:readers()) do n:pause('1s') end"},
    {"an attacker and what it captured",
     "local a = c:attacker{ on_path = { 'writer-1', 'reader-1' } } "
     "local seen = a:capture{} a:replay(seen) a:stop()"},
};

static char *record_of(const char *text)
{
    struct script_outcome outcome;
    FILE *record = tmpfile();
    ck_assert_ptr_nonnull(record);
    run(text, record, &outcome);
    script_outcome_clear(&outcome);
    return shrink_take_record(record);
}

static void check_runs(const char *name, const char *text)
{
    struct script_outcome outcome;
    struct script_options options = {.path = STORY, .text = text, .seed = 7};
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.end != SCRIPT_END_ERROR && outcome.end != SCRIPT_END_BROKEN, "%s: %s\n%s",
                  name, outcome.error, text);
    script_outcome_clear(&outcome);
}

/* Any fault may be left out of a told story: what then cannot be done is passed over. */
TEST(a_story_goes_on_without_any_of_its_faults, .end = ROWS(gaps))
{
    char text[2000];
    (void)snprintf(text, sizeof text,
                   "return { name = 'gap', about = 'A gap.', closing = 'short', "
                   "cluster = { readers = 2 }, run = function(c) %s end }",
                   gaps[_i].story);
    char *story = record_of(text);
    for (int is_absolute = 0; is_absolute < 2; is_absolute += 1) {
        char *told = retell(story, is_absolute != 0);
        char *fault_count = shrink_evaluate(told, "return #units.faults(tree)");
        size_t count = strtoul(fault_count, NULL, 10);
        ck_assert_msg(count > 0, "%s: no fault is told:\n%s", gaps[_i].name, told);
        for (size_t row = 0; row < count; row += 1) {
            char *without = shrink_evaluate(
                told, "return edit.apply(text, { units.faults(tree)[%zu] })", row + 1);
            check_runs(gaps[_i].name, without);
            free(without);
        }
        free(fault_count);
        free(told);
    }
    free(story);
}

/* Sixty lines of flushes and sleeps are one loop, and not one event is another. */
TEST(a_folded_story_is_the_same_run)
{
    static const char text[] =
        "return { name = 'load', about = 'Load and deletes.', closing = 'short', "
        "cluster = { writers = 2 }, run = function(c) local made = {} "
        "for i = 1, 12 do made[i] = c:flush{ files = 2, bytes = '1KiB..8KiB' } c:sleep('2s') end "
        "for i = 3, 8 do c:delete(made[i][1]) end c:at(30, function() c:delete(made[12][2]) end) "
        "for i = 1, 9 do c:at(30.1 + 0.7 * i, function() c:node('reader-1'):pause('90ms') end) end "
        "c:sleep('10s') end }";
    struct script_outcome plain, folded;
    char *story = record_of(text);
    for (int is_absolute = 0; is_absolute < 2; is_absolute += 1) {
        char *told = retell(story, is_absolute != 0);
        char *loops = shrink_evaluate(told, "return fold.loops(text)");
        size_t lines = 0;
        for (const char *at = loops; (at = strchr(at, '\n')) != NULL; at += 1) {
            lines += 1;
        }
        ck_assert_msg(lines < 35, "%zu lines:\n%s", lines, loops);
        run(told, NULL, &plain);
        run(loops, NULL, &folded);
        ck_assert_msg(plain.result->fingerprint.low == folded.result->fingerprint.low &&
                          plain.result->fingerprint.high == folded.result->fingerprint.high,
                      "another run:\n%s", loops);
        script_outcome_clear(&plain);
        script_outcome_clear(&folded);
        free(loops);
        free(told);
    }
    free(story);
}

static double no_time(void)
{
    return 0;
}

static bool never(void)
{
    return false;
}

static void ignore_progress(const struct shrink_progress *progress)
{
    (void)progress;
}

/* The recorder of `explain` follows the log entries of the failure, so it raises a Lua error if they are absent. */
TEST(an_error_in_the_recorder_of_events_is_reported)
{
    const struct shrink_request request = {.path = REPLISIM_SOURCE_DIR
                                           "/scenarios/reference/empty_file.lua",
                                           .sets = (const char *[]){"release=arc"},
                                           .set_count = 1,
                                           .jobs = 1,
                                           .tries_max = 1,
                                           .is_faults_only = true,
                                           .now = no_time,
                                           .is_interrupted = never,
                                           .on_progress = ignore_progress};
    json_t *small = shrink_make_small(&request);
    json_t *subjects = json_object_get(json_object_get(small, "last"), "subjects");
    ck_assert_int_eq(json_object_del(subjects, "log_entries"), 0);
    explain_failure(&request, small);
    const char *error = sim_json_get_text(small, "error");
    ck_assert_msg(strstr(error, "internal error") != NULL && strstr(error, "a nil value") != NULL,
                  "\"%s\"", error);
    ck_assert_uint_eq(sim_json_get_count(small, "exit_code"), SCRIPT_END_BROKEN);
    json_decref(small);
}
