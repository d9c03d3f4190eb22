/* Tests two pods with the same node id: how they are named and distinguished, and how nodes treat
 * them (behaviour.md 16). */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"
#include "tests/sim/tools/search/shrink_lua.h"

/* ---- Helpers ------------------------------------------------------------------------------------ */

static void run_scenario_text(const char *text, FILE *record, struct script_outcome *outcome)
{
    struct script_options options = {.path = "case.lua", .text = text, .seed = 3, .record = record};
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
}

static void run_twin_scenario(const char *cluster, const char *story, FILE *record,
                              struct script_outcome *outcome)
{
    char text[3000];
    (void)snprintf(text, sizeof text,
                   "local function twin(c, id) local n = c:add{ id = id } "
                   "c:wait(function() return n:ready() end, '2m', 'ready') return n end "
                   "return { name = 'x', closing = 'short', cluster = { readers = 2, %s }, "
                   "run = function(c) %s end }",
                   cluster, story);
    run_scenario_text(text, record, outcome);
}

static void expect_pass(const char *name, const struct script_outcome *outcome)
{
    bool has_any = outcome->result != NULL && outcome->result->violation_count > 0;
    ck_assert_msg(outcome->end == SCRIPT_END_PASS, "%s: %s", name,
                  has_any ? outcome->result->violations[0].detail : outcome->error);
}

/* ---- Tables ------------------------------------------------------------------------------------- */

struct twin_scenario_row {
    const char *name, *cluster, *story;
};

#define NEVER_LEAVING                                                                              \
    "c:always('the name stays', function() "                                                       \
    "return c:node('reader-1'):members()['reader-2'] ~= 'leaving' end) "

static const struct twin_scenario_row holding[] = {
    {"names", "",
     "local old = c:node('reader-2') c:check(c:node('reader-2#1') == old, 'without a twin') "
     "local new = c:add{ id = 'reader-2', zone = 'b' } "
     "c:check(new ~= old and new.id == old.id and new.addr ~= old.addr, 'two pods') "
     "c:check(new.zone == 'b' and #new:files() == 0, 'elsewhere') "
     "c:check(c:node('reader-2') == new and c:node('reader-2#2') == new, 'the second') "
     "c:check(c:node('reader-2#1') == old and tostring(old) == 'reader-2#1', 'the first') "
     "c:add{ id = 'reader-10' } local all = c:readers() "
     "c:check(all[2] == old and all[3] == new and all[4].id == 'reader-10', 'order')"},
    {"the id names the newest pod that is not gone", "",
     "local old = c:node('reader-2') twin(c, 'reader-2'):replace{ identity = 'new' } "
     "c:sleep('20s') "
     "c:check(c:node('reader-2') == old, 'the first')"},
    {"a twin in a further cluster", "",
     "local o = c:cluster{ name = 'other' } local new = twin(o, 'reader-2') "
     "c.net:isolate('other/reader-2#2', { for_ = '1s' }) c:check(o:node('reader-2#2') == new, "
     "'there') "
     "c:check(not pcall(c.node, c, 'reader-2#2'), 'not here')"},
    {"the goodbye of one that knows nothing yet", "",
     "local old = c:node('reader-2') c.net:partition(old, 'writer-1') twin(c, 'reader-2') "
     "c:sleep('12s') c:check(old.goes_by == 'reader-2', 'no alias') " NEVER_LEAVING
     "old:stop() c:sleep('15s')"},
    {"the goodbye of one that was never cut off", "",
     "local old = c:node('reader-2') twin(c, 'reader-2') " NEVER_LEAVING
     "old:stop() c:sleep('15s')"},
    {"three of a name", "",
     "local a, b, d = c:node('reader-2'), twin(c, 'reader-2'), twin(c, 'reader-2') c:sleep('20s') "
     "c:check(d.goes_by == 'reader-2' and a.goes_by ~= b.goes_by and b.goes_by ~= d.goes_by, "
     "'names') "
     "c:flush{ files = 2 } c:settle('1m')"},
    {"an alias outlasts a restart and the log", "",
     "local old, new = c:node('reader-2'), twin(c, 'reader-2') c:sleep('20s') local alias = "
     "old.goes_by "
     "c:truncate_log() for _, n in ipairs{ c:node('writer-1'), old } do n:restart() c:sleep('20s') "
     "end "
     "c:check(old.goes_by == alias and new.goes_by == 'reader-2', old.goes_by .. ' ' .. "
     "new.goes_by)"},
    {"the name is free again at a start after the other has gone", "",
     "local old, new = c:node('reader-2'), twin(c, 'reader-2') c:sleep('20s') new:stop() "
     "c:sleep('2m') "
     "old:restart() c:sleep('20s') c:check(old.goes_by == 'reader-2' and old:ready(), "
     "old.goes_by)"},
    {"a pod that lost its volume needs no alias", "",
     "local n = c:node('reader-2') n:replace{ identity = 'stable', volume = 'lost', grace = '0s', "
     "start_delay = '0s' } "
     "c:sleep('30s') c:check(n.goes_by == 'reader-2' and n:ready(), n.goes_by)"},
    {"the only other voter", "voters = 2",
     "local old = c:leader() local new = twin(c, old.id) old:flush{} new:flush{} c:settle('1m') "
     "c:check(#c:manifest() == 2, 'both register')"},
    {"a compactor merges under its alias", "compactors = 1",
     "c:flush{ files = 4 } c:settle('1m') local new = twin(c, 'compactor-1') c:sleep('20s') "
     "new:stop() c:sleep('30s') c:compact{ inputs = 4 } c:settle('2m') local files = c:manifest() "
     "c:check(#files == 1 and files[1].origin_node_id == c:node('compactor-1#1').goes_by, "
     "'merged')"},
    {"ideal consensus, in which nobody loses its leader", "consensus = 'ideal'",
     "local old = c:node('reader-2') twin(c, 'reader-2') c:flush{} c:settle('1m') c:sleep('10s') "
     "c:check(old.goes_by ~= 'reader-2', 'an alias')"},
};

struct refused_call_row {
    const char *story, *expected;
};

static const struct refused_call_row refusals[] = {
    {"c:add{ id = 'reader-2', role = 'writer' }", "c:add: the id is taken by a reader"},
    {"c:add{ id = 'reader-2' } c:add{ id = 'reader-2#1' }", "c:add: the id is taken"},
    {"c:add{ id = 'reader-2#2' } c:add{ id = 'reader-2' }", "c:add: the id is taken"},
    {"c:add{ id = 'reader-2#1' } c:add{ id = 'reader-2' }", "c:add: the id is taken"},
    {"c:node('reader-2'):replace{ identity = 'new' } c:sleep('20s') c:add{ id = 'reader-2' }",
     "c:add: the id is taken"},
    {"c:add{ id = 'reader-2' } c:node('reader-2#3')", "reader-2#1, reader-2#2"},
};

/* ---- Tests -------------------------------------------------------------------------------------- */

TEST(story_with_twins_holds, .end = ROWS(holding))
{
    struct script_outcome outcome;
    run_twin_scenario(holding[_i].cluster, holding[_i].story, NULL, &outcome);
    expect_pass(holding[_i].name, &outcome);
    script_outcome_clear(&outcome);
}

TEST(wrong_call_is_refused, .end = ROWS(refusals))
{
    struct script_outcome outcome;
    run_twin_scenario("", refusals[_i].story, NULL, &outcome);
    ck_assert_msg(outcome.end == SCRIPT_END_ERROR && strstr(outcome.error, refusals[_i].expected),
                  "%s: '%s'", refusals[_i].story, outcome.error);
    script_outcome_clear(&outcome);
}

static uint64_t count_files_served(const struct sim_result *result, const char *server,
                                   const char *puller)
{
    for (size_t row = 0; row < json_array_size(result->lag.transfers); row += 1) {
        const json_t *transfer = json_array_get(result->lag.transfers, row);
        if (strcmp(sim_json_get_text(transfer, "server"), server) == 0 &&
            strcmp(sim_json_get_text(transfer, "puller"), puller) == 0) {
            return sim_json_get_count(transfer, "files");
        }
    }
    return 0;
}

/* Of two pods with one node id, the second serves files under that id, and the first under its alias. */
TEST(results_tell_twins_by_their_labels)
{
    struct script_outcome outcome;
    run_twin_scenario("",
                      "local old, new = c:node('writer-1'), twin(c, 'writer-1') c:sleep('10s') "
                      "old:flush{ files = 2 } new:flush{ files = 3 } c:settle('1m')",
                      NULL, &outcome);
    expect_pass("labels", &outcome);
    ck_assert_str_eq(outcome.result->counters[3].node, "writer-1#2");
    ck_assert_uint_eq(count_files_served(outcome.result, "writer-1", "writer-1#2"), 2);
    ck_assert_uint_eq(count_files_served(outcome.result, "writer-1#2", "writer-1"), 3);
    ck_assert_uint_eq(count_files_served(outcome.result, "writer-1#2", "reader-1"), 3);
    script_outcome_clear(&outcome);
}

static bool was_nemesis_target(const struct sim_result *result, const char *name)
{
    for (size_t row = 0; row < result->decision_count; row += 1) {
        const struct sim_decision *decision = &result->decisions[row];
        if (decision->node_count == 1 && strcmp(decision->nodes[0], name) == 0) {
            return true;
        }
    }
    return false;
}

TEST(random_trouble_names_either_twin)
{
    struct script_outcome outcome;
    run_twin_scenario(
        "",
        "twin(c, 'reader-2') c:sleep('10s') "
        "c:nemesis{ faults = { 'pause' }, every = '1s', heal = '100ms' } c:sleep('1m')",
        NULL, &outcome);
    expect_pass("nemesis", &outcome);
    ck_assert(was_nemesis_target(outcome.result, "reader-2#1"));
    ck_assert(was_nemesis_target(outcome.result, "reader-2#2"));
    ck_assert(!was_nemesis_target(outcome.result, "reader-2"));
    script_outcome_clear(&outcome);
}

TEST(recording_names_either_twin)
{
    struct script_outcome outcome;
    FILE *record = tmpfile();
    ck_assert_ptr_nonnull(record);
    run_twin_scenario("",
                      "local old, new = c:node('reader-2'), twin(c, 'reader-2') "
                      "old:pause('1s') c.net:isolate(new, { for_ = '1s' }) c:sleep('5s')",
                      record, &outcome);
    script_outcome_clear(&outcome);
    char *calls = shrink_take_record(record);
    char *text = shrink_evaluate(calls, "return retell.scenario(recording.read(text), {})");
    ck_assert_msg(strstr(text, "c:node(\"reader-2#1\"):pause") != NULL, "%s", text);
    ck_assert_msg(strstr(text, "isolate(\"reader-2#2\"") != NULL, "%s", text);
    run_scenario_text(text, NULL, &outcome);
    expect_pass("told again", &outcome);
    free(text);
    free(calls);
    script_outcome_clear(&outcome);
}

/* An Arc release lets both pods keep the same name. */
TEST(shared_name_breaks_lists_members)
{
    struct script_outcome outcome;
    run_twin_scenario("release = 'arc-26.09'", "c:add{ id = 'reader-2' } c:sleep('30s')", NULL,
                      &outcome);
    bool is_found = false;
    for (size_t row = 0; row < outcome.result->violation_count; row += 1) {
        const struct sim_violation *violation = &outcome.result->violations[row];
        is_found = is_found || (strcmp(violation->property, "lists-members") == 0 &&
                                strstr(violation->place, "namesake") != NULL);
    }
    ck_assert(is_found);
    script_outcome_clear(&outcome);
}
