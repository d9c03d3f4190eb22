/* What is recorded of a run can be told again: every call that acts is known, recorded and accepted, and
 * the story told from the record is the same run. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/script/script.h"
#include "sim/script/script_call_kinds.h"
#include "sim/script/scheduler/script_story.h"
#include "sim/search/shrink/fold.h"
#include "sim/search/shrink/retell.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/shrink/text.h"
#include "tests/lib/test.h"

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
    for (const struct script_method_table *table = script_method_tables; table->object != NULL;
         table += 1) {
        for (const luaL_Reg *method = table->methods; method->name != NULL; method += 1) {
            ck_assert_msg(script_call_of(table->object, method->name) != SCRIPT_CALL_UNKNOWN,
                          "%s:%s is not in sim/script/script_call_kinds.c", table->object,
                          method->name);
        }
    }
    ck_assert_int_eq(script_call_of("c", "nonsense"), SCRIPT_CALL_UNKNOWN);
    ck_assert_int_eq(script_call_named("flush", 5), SCRIPT_CALL_WORK);
    ck_assert_int_eq(script_call_named("stop", 4), SCRIPT_CALL_FAULT);
}

static bool is_recorded(const struct shrink_story *story, const char *object, const char *method)
{
    char words[64];
    (void)snprintf(words, sizeof words, ":%s", method);
    size_t length = strlen(words);
    for (size_t row = 0; row < story->call_count; row += 1) {
        const char *lua = story->calls[row].lua;
        const char *at = strstr(lua, words);
        bool is_whole = at != NULL && strchr("({", at[length]) != NULL;
        bool is_net = strstr(lua, ".net:") != NULL;
        bool is_node = strstr(lua, ":node(") != NULL;
        bool is_attacker = strncmp(lua, "attacker_", 9) == 0;
        bool is_object = strcmp(object, "c.net") == 0 ? is_net
                         : strcmp(object, "n") == 0   ? is_node
                         : strcmp(object, "a") == 0   ? is_attacker
                                                      : !is_net && !is_node && !is_attacker;
        if (is_whole && is_object && !story->calls[row].is_decision) {
            return true;
        }
    }
    return false;
}

static void check_recorded(const struct shrink_story *story)
{
    for (const struct script_method_table *table = script_method_tables; table->object != NULL;
         table += 1) {
        for (const luaL_Reg *method = table->methods; method->name != NULL; method += 1) {
            enum script_call call = script_call_of(table->object, method->name);
            bool is_acting =
                call == SCRIPT_CALL_FAULT || call == SCRIPT_CALL_WORK || call == SCRIPT_CALL_WAIT;
            ck_assert_msg(!is_acting || is_recorded(story, table->object, method->name),
                          "%s:%s was not recorded", table->object, method->name);
        }
    }
}

/* Recording changes nothing, and what is told again comes to the same end with the same files. */
TEST(what_is_told_again_is_the_same_run)
{
    struct script_outcome plain, recorded, told;
    struct shrink_story story;
    FILE *record = tmpfile();
    ck_assert_ptr_nonnull(record);
    run(NULL, NULL, &plain);
    run(NULL, record, &recorded);
    ck_assert_uint_eq(plain.result->fingerprint.low, recorded.result->fingerprint.low);
    rewind(record);
    shrink_story_read(&story, record, "", "");
    ck_assert_int_eq(fclose(record), 0);
    check_recorded(&story);
    const struct shrink_telling telling = {.cut_ns = UINT64_MAX};
    char *text = shrink_story_tell(&story, &telling);
    run(text, NULL, &told);
    ck_assert_uint_eq(told.result->files, plain.result->files);
    ck_assert_uint_eq(told.result->nodes, plain.result->nodes);
    double apart_s = told.result->virtual_seconds - plain.result->virtual_seconds;
    ck_assert_msg(apart_s > -1 && apart_s < 1, "%f s apart", apart_s);
    free(text);
    shrink_story_clear(&story);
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

static struct shrink_story record_of(const char *text)
{
    struct script_outcome outcome;
    struct shrink_story story;
    FILE *record = tmpfile();
    ck_assert_ptr_nonnull(record);
    run(text, record, &outcome);
    script_outcome_clear(&outcome);
    rewind(record);
    shrink_story_read(&story, record, "", "");
    ck_assert_int_eq(fclose(record), 0);
    return story;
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
    struct shrink_story story = record_of(text);
    for (int is_absolute = 0; is_absolute < 2; is_absolute += 1) {
        const struct shrink_telling telling = {.is_absolute = is_absolute != 0,
                                               .cut_ns = UINT64_MAX};
        char *told = shrink_story_tell(&story, &telling);
        size_t count = 0;
        struct shrink_span *spans = shrink_fault_spans(told, &count);
        ck_assert_msg(count > 0, "%s: no fault is told:\n%s", gaps[_i].name, told);
        for (size_t row = 0; row < count; row += 1) {
            bool kept[64];
            ck_assert_uint_le(count, sizeof kept);
            memset(kept, true, sizeof kept);
            kept[row] = false;
            char *without = shrink_without(told, spans, kept, count);
            check_runs(gaps[_i].name, without);
            free(without);
        }
        free(spans);
        free(told);
    }
    shrink_story_clear(&story);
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
    struct shrink_story story = record_of(text);
    for (int is_absolute = 0; is_absolute < 2; is_absolute += 1) {
        const struct shrink_telling telling = {.is_absolute = is_absolute != 0,
                                               .cut_ns = UINT64_MAX};
        char *told = shrink_story_tell(&story, &telling);
        char *loops = shrink_fold(told);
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
    shrink_story_clear(&story);
}

TEST_DEFAULTS(.timeout_s = 120)
