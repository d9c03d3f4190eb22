/* Tests a second accepted secret in full simulations (wire.md 8.10): which nodes are admitted, and
 * what checkers report. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/world.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

static void disable_consensus_auth(void *context, struct sim_world *world)
{
    (void)context;
    sim_world_trust_consensus(world);
}

/* All nodes sign with 'a' and accept 'b' too. `n` is reader-2. */
static void run_two_secret_scenario(const char *release, const char *story, bool is_trusting,
                                    struct script_outcome *outcome)
{
    /* A reader of Arc that is cut off goes on answering queries, without the new file. */
    const char *limits = strcmp(release, "arc") == 0 ? "never_visible = 1" : "";
    char text[2048];
    (void)snprintf(text, sizeof text,
                   "return { name = 'x', about = 'x', closing = 'short',\n"
                   "expect = { accept = { 'arc' }, at_most = { %s } },\n"
                   "cluster = { writers = 2, readers = 2, release = '%s',\n"
                   "  config = { shared_secret = 'a', second_shared_secret = 'b' } },\n"
                   "run = function(c) local n = c:node('reader-2')\n"
                   "local function sign(own, second) n:restart{ config = { shared_secret = own,\n"
                   "  second_shared_secret = second } } end\n%s\nend }",
                   limits, release, story);
    const struct script_options options = {.path = "x.lua",
                                           .text = text,
                                           .seed = 1,
                                           .world_begins =
                                               is_trusting ? disable_consensus_auth : NULL};
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
    ck_assert_msg(outcome->result != NULL, "%s", outcome->error);
}

static void assert_passes(const struct script_outcome *outcome, const char *name)
{
    const struct sim_result *result = outcome->result;
    ck_assert_msg(outcome->end == SCRIPT_END_PASS, "%s: %s %s", name, outcome->error,
                  result->violation_count > 0 ? result->violations[0].detail : "");
}

static const struct {
    const char *name, *release, *own, *second;
    bool is_let_in;
} members[] = {
    {"swapped", "current", "b", "a", true},
    {"no second one yet", "current", "a", "", true},
    {"neither", "current", "c", "a", false},
    {"accepted, and accepts nobody", "current", "b", "", false},
    {"a release with one secret", "arc", "b", "a", false},
};

/* An admitted node gets files and has no request refused. For any other node, the result gives the
 * reason. */
TEST(two_nodes_must_accept_each_other, .end = ROWS(members))
{
    struct script_outcome outcome;
    char story[512];
    (void)snprintf(story, sizeof story,
                   "sign('%s', '%s') c:sleep('20s') local paths = c:flush{} c:sleep('20s')\n"
                   "assert(n:has(paths[1]) == %s)",
                   members[_i].own, members[_i].second, members[_i].is_let_in ? "true" : "false");
    run_two_secret_scenario(members[_i].release, story, false, &outcome);
    assert_passes(&outcome, members[_i].name);
    ck_assert_msg((outcome.result->cut_off_count == 0) == members[_i].is_let_in, "%s",
                  members[_i].name);
    for (size_t row = 0; row < outcome.result->cut_off_count; row += 1) {
        ck_assert_int_eq(outcome.result->cut_offs[row].cause, SIM_CUT_OFF_SECRET);
    }
    script_outcome_clear(&outcome);
}

TEST(request_of_the_second_secret_counts_once)
{
    struct script_outcome outcome;
    run_two_secret_scenario(
        "current",
        "sign('b', 'a') c:settle('1m')\n"
        "local w, cap = c:node('writer-1') local a = c:attacker{ on_path = { w, n } }\n"
        "c:go(function() cap = a:capture{ type = 'FetchFile', from = n, to = w } end)\n"
        "w:flush{} c:settle('1m')\n"
        "local reply = a:replay(cap, { to = w }) assert(reply.body_bytes == 0)",
        false, &outcome);
    assert_passes(&outcome, "replay");
    script_outcome_clear(&outcome);
}

/* With consensus authentication disabled, the checker still reports messages signed with an unknown
 * third secret, but not those signed with the accepted second one. */
TEST(consensus_with_a_third_secret_is_found_out, .end = 2)
{
    struct script_outcome outcome;
    bool is_seen = false;
    run_two_secret_scenario(
        "current", _i == 0 ? "sign('b', 'a') c:sleep('20s')" : "sign('c', 'a') c:sleep('20s')",
        true, &outcome);
    for (size_t row = 0; row < outcome.result->violation_count; row += 1) {
        is_seen = is_seen || strstr(outcome.result->violations[row].detail,
                                    "a secret that the node does not have") != NULL;
    }
    ck_assert(is_seen == (_i == 1));
    script_outcome_clear(&outcome);
}
