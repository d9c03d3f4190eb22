/* Tests per-volume capacity (sim/checkers/common/room.h): whether it survives replacing a pod, and how a
 * run reports a volume that is too small. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/script/script.h"
#include "tests/lib/test.h"

/* Runs a scenario in which reader-1 (`n` in Lua) has disk space for two of the three flushed files. */
static void run_small_volume_scenario(const char *story, struct script_outcome *outcome)
{
    char text[2048];
    (void)snprintf(text, sizeof text,
                   "return { name = 'x', about = 'x', closing = 'short', limit = '3h',\n"
                   "cluster = { readers = 2, capacities = { ['reader-1'] = 25000 },\n"
                   "  consensus = 'ideal' }, run = function(c)\n"
                   "local n = c:node('reader-1')\n"
                   "local function held(node) c:sleep('2m') return #node:files() end\n"
                   "c:flush{ files = 3, bytes = 10000 } c:sleep('1s')\n%s\nend }",
                   story);
    const struct script_options options = {.path = "x.lua", .text = text, .seed = 1};
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
}

static const struct {
    const char *name, *story;
    int held_count;
} sizes[] = {
    {"declared", "", 2},
    {"of one node only", "n:resize('1MB') n = c:node('reader-2')", 3},
    {"grown", "n:resize(30100)", 3},
    {"shrunk, it loses nothing", "n:resize(1)", 2},
    {"kept volume", "n:resize(1) n = n:replace{ identity = 'new', volume = 'keep' }", 2},
    {"lost volume", "n:resize(15000) n = n:replace{ identity = 'stable' }", 1},
    {"lost volume, new name", "n = n:replace{ volume = 'lost', identity = 'new' }", 2},
    {"given to the successor", "n = n:replace{ identity = 'new', volume = 'keep' } n:resize(31000)",
     3},
    {"given to the pod that stops",
     "local old = n n = n:replace{ identity = 'new', volume = 'keep' } old:resize(31000)", 3},
    {"added", "n:resize('1MB') n = c:add{ capacity = 15000 }", 1},
    {"the fault `free` stays", "n:disk{ free = 100 } n:resize('1MB')", 2},
};

TEST(a_node_holds_what_fits_its_volume, .end = ROWS(sizes))
{
    struct script_outcome outcome;
    char story[512];
    (void)snprintf(story, sizeof story,
                   "%s\nlocal count = held(n) assert(count == %d, count) n:resize('1MB')",
                   sizes[_i].story, sizes[_i].held_count);
    run_small_volume_scenario(story, &outcome);
    ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s: %s", sizes[_i].name, outcome.error);
    script_outcome_clear(&outcome);
}

/* The node's marker takes 13 bytes. */
#define TOO_SMALL                                                                                  \
    "the volume of reader-1 is too small: 4987 of 25000 bytes are free, and the files that it "    \
    "lacks need 10000"

static const struct {
    const char *story, *property;
    bool is_told;
} failures[] = {
    {"", "converges", true},
    {"c:settle('1m')", "liveness", true},
    {"c:sleep('1h')", "stays-complete", true},
    {"n:disk{ full = true } n:resize('1MB') c:settle('1m')", "liveness", false},
};

TEST(a_violation_names_the_volume_that_is_too_small, .end = ROWS(failures))
{
    struct script_outcome outcome;
    run_small_volume_scenario(failures[_i].story, &outcome);
    ck_assert_msg(outcome.result != NULL && outcome.result->violation_count > 0, "row %d: %s", _i,
                  outcome.error);
    const struct sim_violation *first = &outcome.result->violations[0];
    ck_assert_str_eq(first->property, failures[_i].property);
    ck_assert_msg((strstr(first->detail, failures[_i].is_told ? TOO_SMALL : "too small") != NULL) ==
                      failures[_i].is_told,
                  "row %d: %s", _i, first->detail);
    script_outcome_clear(&outcome);
}
