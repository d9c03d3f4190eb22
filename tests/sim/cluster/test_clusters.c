/* Tests of c:cluster: each handle sees its own cluster only, and all live in one world. */
#include "sim/script/script.h"

#include <stdlib.h>

#include "tests/lib/case_folder.h"
#include "tests/lib/test.h"

/* ---- Helpers ------------------------------------------------------------------------------------ */

static struct case_folder cases;

static void set_up(void)
{
    case_folder_make(&cases);
}

static void tear_down(void)
{
    case_folder_remove(&cases);
}

/* The story begins on line 2 of the file. */
static void run_story(const char *story, struct script_outcome *outcome)
{
    struct script_options options;
    memset(&options, 0, sizeof options);
    options.path = cases.path;
    options.seed = 11;
    case_folder_write(&cases, "case.lua",
                      "return {name='x', closing='short', params={p=3}, "
                      "cluster={name='prod', readers=2}, run=function(c)\n%s\nend}\n",
                      story);
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
}

static const char *first_detail(const struct script_outcome *outcome)
{
    bool has_any = outcome->result != NULL && outcome->result->violation_count > 0;
    return has_any ? outcome->result->violations[0].detail : "";
}

/* ---- What holds ----------------------------------------------------------------------------------- */

struct story_row {
    const char *name, *story;
};

#define OTHER "local o = c:cluster{name='other', readers=1} "

static const struct story_row holding[] = {
    {"nodes", OTHER "c:check(#c:nodes() == 3 and #o:nodes() == 2, 'nodes') "
                    "c:check(#c:readers() == 2 and #o:readers() == 1, 'readers') "
                    "c:check(not pcall(o.node, o, 'reader-2'), 'no third node in the other')"},
    {"ready when it returns", OTHER "for _, n in ipairs(o:nodes()) do "
                                    "c:check(n:ready(), n.id) end "
                                    "c:check(o:leader() == o:node('writer-1'), 'writer-1 leads')"},
    {"equal ids are different nodes",
     OTHER "local a, b = c:node('reader-1'), o:node('reader-1') "
           "c:check(a ~= b and a.id == b.id and a.addr ~= b.addr, 'reader-1') "
           "b:kill() c:check(a:up() and not b:up(), 'one of them is killed')"},
    {"files", OTHER "local ours, theirs = c:flush{files=3}, o:flush{files=2} "
                    "c:settle('1m') o:settle('1m') "
                    "c:check(#c:manifest() == 3 and #o:manifest() == 2, 'manifests') "
                    "c:check(c:node('reader-1'):has(ours[1]), 'ours is here') "
                    "c:check(not o:node('reader-1'):has(ours[1]), 'ours is not there') "
                    "c:check(not c:node('reader-1'):has(theirs[1]), 'theirs is not here')"},
    {"a delete and a compaction",
     OTHER "local ours = c:flush{files=4, path=nil} o:flush{files=4} c:settle('1m') o:settle('1m') "
           "o:delete(ours[1]) c:check(#c:manifest() == 4, 'a delete there deletes nothing here') "
           "o:compact{inputs=2} o:settle('1m') "
           "c:check(#c:manifest() == 4 and #o:manifest() == 3, 'compacted there only')"},
    {"one name in both",
     OTHER "c:flush{path='db/m/same.parquet'} o:flush{path='db/m/same.parquet'} "
           "c:settle('1m') o:settle('1m') "
           "c:check(c:manifest()[1].sha256 ~= o:manifest()[1].sha256, 'two bodies')"},
    {"a rotation", OTHER "local before = c:node('reader-1').addr "
                         "local there = o:node('reader-1').addr o:rotate{} "
                         "c:check(c:node('reader-1').addr == before, 'not rotated') "
                         "c:check(o:node('reader-1').addr ~= there, 'rotated')"},
    {"a new node", OTHER "local n = o:add{role='reader'} c:check(n.id == 'reader-2', n.id) "
                         "c:wait(function() return n:ready() end, '1m', 'ready') "
                         "c:check(#c:nodes() == 3 and #o:nodes() == 3, 'added there')"},
    {"leadership", "local o = c:cluster{name='other', writers=2, readers=1} "
                   "o:transfer_leader(o:node('writer-2')) "
                   "c:check(o:leader() == o:node('writer-2'), 'moved there') "
                   "c:check(c:leader() == c:node('writer-1'), 'and not here') "
                   "c:flush{files=2} o:flush{files=1} c:settle('1m') o:settle('1m') "
                   "o:truncate_log() o:snapshot(o:leader()) o:force_election()"},
    {"a network of its own ids",
     "local o = c:cluster{name='other', readers=1, voters=1} o.net:isolate('reader-1') "
     "c:flush{files=1} o:flush{files=1} c:settle('1m') c:check(c:node('reader-1'):holds_all(), "
     "'here it is not isolated') c:check(not o:node('reader-1'):holds_all(), 'there it is') "
     "c.net:heal() "
     "o:settle('2m')"},
    {"faults between two clusters",
     OTHER "c.net:partition(c:node('reader-1'), o:node('reader-1'), {for_='1s'}) "
           "c.net:link('reader-1', 'other/reader-1', {loss=0.5}) "
           "c.net:partition('all', o:nodes(), {for_='1s'})"},
    {"what is shared",
     OTHER "c:check(o.params.p == 3 and o.seed == c.seed, 'parameters and seed') "
           "c:check(o:now() == c:now(), 'time') "
           "local at = c:now() o:sleep('2s') c:check(math.abs(c:now() - at - 2) < 1e-9, 'time')"},
    {"three of them", OTHER "local third = o:cluster{name='third', readers=0} "
                            "third:flush{files=2} third:settle('1m') "
                            "c:check(#third:nodes() == 1 and #third:manifest() == 2, 'third') "
                            "c:check(#o:manifest() == 0 and #c:manifest() == 0, 'nothing else')"},
    {"every key",
     "local o = c:cluster{name='other', writers=1, readers='1..2', "
     "compactors=1, consensus={kind='ideal', delay='1ms'}, voters=1, "
     "config=function(p) return {replication_pull_workers=p.p} end, release='arc', "
     "releases={['reader-1']='current'}, configs={['reader-1']={replication_pull_workers=2}}, "
     "zones={['reader-1']='b'}, tls=true, license={clustering=true}, "
     "leader='writer-1', share_secret=false} "
     "c:check(#o:nodes{zone='b'} == 1 and #o:nodes{release='current'} == 1, 'keys')"},
    {"who votes",
     "local o = c:cluster{name='other', readers=2, voters=2} "
     "local old = c:cluster{name='old', readers=2, voters=2, release='arc-26.09'} "
     "local function ids(nodes) local t = {} for _, n in ipairs(nodes) do t[#t+1] = n.id end "
     "return table.concat(t, ' ') end "
     "c:check(ids(o:nodes{votes=true}) == 'reader-1 writer-1', 'voters') "
     "c:check(ids(o:nodes{votes=false}) == 'reader-2', 'others') "
     "c:check(ids(old:nodes{votes=true}) == 'writer-1', 'writers only')"},
    {"a cluster without a license stands alone",
     "local o = c:cluster{name='other', readers=1, license={clustering=false}} "
     "c:check(o:node('reader-1'):up(), 'up')"},
};

/* The calls of a handle work on its own cluster; the other one does not notice. */
TEST(calls_see_their_own_cluster_only, .end = ROWS(holding))
{
    struct script_outcome outcome;
    run_story(holding[_i].story, &outcome);
    ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s: %s%s", holding[_i].name, outcome.error,
                  first_detail(&outcome));
    script_outcome_clear(&outcome);
}

/* ---- What is refused -------------------------------------------------------------------------------- */

struct refused_row {
    const char *name, *story, *expected;
};

static const struct refused_row refusals[] = {
    {"no name", "c:cluster{readers=1}", "case.lua:2: c:cluster: name: is missing"},
    {"no table", "c:cluster()", "case.lua:2: c:cluster: name: is missing"},
    {"the name of the first", "c:cluster{name='prod'}",
     "case.lua:2: c:cluster: a cluster or node named 'prod' already exists"},
    {"a name twice", OTHER "\nc:cluster{name='other'}",
     "case.lua:3: c:cluster: a cluster or node named 'other' already exists"},
    {"an empty name", "c:cluster{name=''}",
     "case.lua:2: cluster.name: a name must have 1 to 100 bytes"},
    {"an id too long", "c:add{id=('n'):rep(101)}",
     "case.lua:2: c:add: id: a name must have 1 to 100 bytes; this one has 101"},
    {"unknown key", "c:cluster{name='other', redaers=1}",
     "case.lua:2: c:cluster.redaers: unknown key"},
    {"unknown node", "c:cluster{name='other', readers=1, zones={['reader-2']='b'}}",
     "case.lua:2: cluster.zones: there is no node 'reader-2'"},
    {"bad flag", "c:cluster{name='other', share_secret='yes'}",
     "case.lua:2: c:cluster: share_secret: 'yes'"},
    {"too many nodes", "c:cluster{name='other', readers=1998}",
     "case.lua:2: c:cluster: more than 2000 nodes in all clusters"},
    {"too many nodes, added",
     "c:go(function() c:cluster{name='other', readers=1996} end) c:sleep('1ms')\nc:add{}",
     "case.lua:3: c:add: more than 2000 nodes"},
    {"in a condition", "c:wait(function() return c:cluster{name='o'} end, '1s', 'x')",
     "case.lua:2: c:cluster: a condition may not sleep"},
    {"a node of another cluster", OTHER "c:transfer_leader(o:node('writer-1'))",
     "case.lua:2: c:transfer_leader: node 'other/writer-1' belongs to another cluster"},
    {"a label of another cluster", OTHER "c:node('other/writer-1')",
     "case.lua:2: c:node: node 'other/writer-1' belongs to another cluster"},
    {"an id that reads like a label", OTHER "c:add{id='other/reader-1'}",
     "case.lua:2: c:add: the id is taken"},
    {"an id that reads like a label to come", OTHER "c:add{id='other/reader-2'}",
     "case.lua:2: c:add: the id is taken"},
    {"a name that reads like a part of an id", "c:add{id='other/a'} c:cluster{name='other'}",
     "case.lua:2: c:cluster: a cluster or node named 'other' already exists"},
};

/* What is wrong with the call ends the run as every error of a script does. */
TEST(wrong_calls_are_told_with_their_line, .end = ROWS(refusals))
{
    const struct refused_row *row = &refusals[_i];
    struct script_outcome outcome;
    run_story(row->story, &outcome);
    ck_assert_msg(outcome.end == SCRIPT_END_ERROR, "%s: end %d", row->name, outcome.end);
    const char *text = outcome.error + strlen(cases.folder) + 1;
    ck_assert_msg(strncmp(text, row->expected, strlen(row->expected)) == 0, "%s: '%s'", row->name,
                  outcome.error);
    script_outcome_clear(&outcome);
}

/* ---- Results ----------------------------------------------------------------------------------------- */

/* Equal ids in two clusters: the result names the further cluster's nodes behind its name. */
TEST(results_name_the_cluster_of_a_node)
{
    struct script_outcome outcome;
    run_story("local o = c:cluster{name='other', readers=1, release='phase2'} o:flush{files=3} "
              "o:settle('1m') o:rotate{}",
              &outcome);
    ck_assert_int_eq(outcome.end, SCRIPT_END_FAIL);
    const struct sim_result *result = outcome.result;
    ck_assert_uint_gt(result->violation_count, 0);
    for (size_t row = 0; row < result->violation_count; row += 1) {
        ck_assert_str_eq(strncmp(result->violations[row].node, "other/", 6) == 0 ? "" : "prod", "");
    }
    ck_assert_uint_eq(result->nodes, 5);
    ck_assert_uint_eq(result->files, 3);
    ck_assert_uint_eq(result->counters_count, 5);
    ck_assert_str_eq(result->counters[0].node, "writer-1");
    ck_assert_str_eq(result->counters[3].node, "other/writer-1");
    script_outcome_clear(&outcome);
}

/* A cluster that never comes up fails `liveness`, and names who is missing. */
TEST(cluster_that_does_not_come_up_fails_liveness)
{
    struct script_outcome outcome;
    run_story(
        "c:go(function() c:sleep('1s') c.net:partition('other/writer-1', 'other/reader-1') end) "
        "c:cluster{name='other', readers=1}",
        &outcome);
    ck_assert_int_eq(outcome.end, SCRIPT_END_FAIL);
    ck_assert_str_eq(outcome.result->violations[0].property, "liveness");
    ck_assert_ptr_nonnull(strstr(first_detail(&outcome), "other/reader-1 was not ready"));
    script_outcome_clear(&outcome);
}

/* Each cluster without a leader that could be is told, by its name. */
TEST(what_two_clusters_lost_is_told_of_each)
{
    struct script_outcome outcome;
    run_story(OTHER "for _, cluster in ipairs{c, o} do for _, n in ipairs(cluster:nodes()) do "
                    "n:kill() end end",
              &outcome);
    const struct sim_result *result = outcome.result;
    ck_assert_uint_eq(result->unrecoverable_count, 2);
    ck_assert_str_eq(result->unrecoverable[0].what, "leader");
    ck_assert_str_eq(result->unrecoverable[0].cluster, "");
    ck_assert_str_eq(result->unrecoverable[1].what, "leader");
    ck_assert_str_eq(result->unrecoverable[1].cluster, "other");
    script_outcome_clear(&outcome);
}

/* Traces and fingerprints hold both clusters: a story that differs in the other one only differs. */
TEST(fingerprint_holds_both_clusters)
{
    static const char *const stories[] = {OTHER "o:flush{files=1} c:sleep('5s')",
                                          OTHER "o:flush{files=1} c:sleep('5s')",
                                          OTHER "o:flush{files=2} c:sleep('5s')"};
    struct sim_fingerprint prints[3];
    for (size_t row = 0; row < 3; row += 1) {
        struct script_outcome outcome;
        run_story(stories[row], &outcome);
        ck_assert_int_eq(outcome.end, SCRIPT_END_PASS);
        prints[row] = outcome.result->fingerprint;
        script_outcome_clear(&outcome);
    }
    ck_assert_uint_eq(prints[0].low, prints[1].low);
    ck_assert_uint_ne(prints[0].low, prints[2].low);
}

/* Nodes that start together ask a name that mostly leads to others as new as they are: each hears of
 * the leader before set-up ends all the same. These seeds left one out when the pause between two
 * tries grew with every such answer. */
static const struct {
    const char *name;
    uint64_t seed;
    int readers;
} crowds[] = {
    {"40, seed 2", 2, 38}, {"40, seed 6", 6, 38}, {"40, seed 12", 12, 38}, {"100", 1, 98}};

TEST(crowd_that_starts_at_once_comes_up, .end = ROWS(crowds))
{
    struct script_options options = {.path = cases.path, .seed = crowds[_i].seed};
    struct script_outcome outcome;
    case_folder_write(&cases, "case.lua",
                      "return {name='x', closing='short', cluster={writers=2, readers=%d, "
                      "consensus={kind='ideal', delay='5ms..50ms'}}, run=function(c)\n"
                      "for _, n in ipairs(c:nodes()) do c:check(n:ready(), n.id) end\nend}\n",
                      crowds[_i].readers);
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s: ended as %d: %s", crowds[_i].name,
                  (int)outcome.end, first_detail(&outcome));
    script_outcome_clear(&outcome);
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)
