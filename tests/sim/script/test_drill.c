/* Tests drills, which are scenarios compiled to a list of timed steps before a node starts: the
 * resulting steps, and which scenarios are refused. */
#include "sim/script/script_drill.h"
#include "tests/lib/scratch.h"
#include "tests/lib/test.h"

/* ---- Helpers ----------------------------------------------------------------------------------- */

static int compile_drill_scenario(const char *story, uint64_t seed, struct script_drill *drill_out,
                                  char error_out[SCRIPT_TEXT_MAX])
{
    struct scratch scratch;
    char path[256];
    scratch_make(&scratch);
    (void)snprintf(path, sizeof path, "%s/drill.lua", scratch.folder);
    FILE *file = fopen(path, "w");
    ck_assert_ptr_nonnull(file);
    (void)fprintf(
        file, "return { name = \"drill\", run = function(c)\nlocal n = c:node()\n%s\nend }", story);
    ck_assert_int_eq(fclose(file), 0);
    int error = script_drill_read(path, seed, NULL, drill_out, error_out);
    scratch_remove(&scratch);
    return error;
}

/* Writes one line per step, such as "1.5 disk slow = 50ms (drill.lua:3)", and then the end. */
static void format_drill_steps(const struct script_drill *drill, char text_out[2000])
{
    size_t length = 0;
    for (size_t index = 0; index < drill->step_count; index += 1) {
        const struct script_drill_step *step = &drill->steps[index];
        length += (size_t)snprintf(text_out + length, 2000 - length, "%g %s%s%s%s\n",
                                   (double)step->at_ns / 1e9, step->node == NULL ? "" : step->node,
                                   step->node == NULL ? "" : ": ", step->is_right ? "right: " : "",
                                   step->text);
        ck_assert_uint_lt(length, 2000);
    }
    (void)snprintf(text_out + length, 2000 - length, "%g end\n", (double)drill->end_ns / 1e9);
}

/* ---- Tables ------------------------------------------------------------------------------------ */

static const struct {
    const char *name, *story, *steps;
} stories[] = {
    {"one after the other", "c:sleep('1s') n:disk{ write_error = 0.1 } c:sleep(2) n:disk{}",
     "1 disk write_error = 0.1 (drill.lua:3)\n3 right: disk (drill.lua:3)\n3 end\n"},
    {"a fault a step",
     "n:disk{ full = true, slow = '50ms', free = '1KiB', stat_error = false } c:sleep(1)",
     "0 disk full (drill.lua:3)\n0 disk free = 1024 (drill.lua:3)\n0 disk slow = 50ms "
     "(drill.lua:3)\n0 disk stat_error (drill.lua:3)\n1 end\n"},
    {"beside the story in order of time",
     "c:at('3s', function() n:disk{ full = true } end)\n"
     "c:go(function() c:sleep('2s') n:clock{ skew = '-5s', jump = 1, drift_ppm = -3 } end)\n"
     "c:sleep('1s') n:hostile{ kind = 'stall', for_ = '1s' } c:sleep('9s')",
     "1 hostile stall (drill.lua:5)\n2 clock skew = -5s jump = 1s drift_ppm = -3 (drill.lua:4)\n"
     "3 disk full (drill.lua:3)\n10 end\n"},
    {"again and again until the end",
     "c:every('2s', function() n:disk{ stuck = '1s' } c:sleep('3s') end) c:sleep('9s')",
     "2 disk stuck = 1s (drill.lua:3)\n6 disk stuck = 1s (drill.lua:3)\n9 end\n"},
    {"repeated when it ends",
     "c:every('2s', function() n:disk{ full = true } end) c:sleep(3) c:sleep(1)",
     "2 disk full (drill.lua:3)\n4 disk full (drill.lua:3)\n4 end\n"},
    {"of several nodes", "c:node('reader-1'):clock{} n:hostile() print(c:now(), c.rng:int(1, 1))",
     "0 reader-1: right: clock (drill.lua:3)\n0 right: hostile (drill.lua:3)\n0 end\n"},
};

static const struct {
    const char *name, *story, *error;
} refusals[] = {
    {"what a kill leaves", "n:disk{ torn = 0.5 }",
     "drill.lua:3: n:disk: torn: works only on a simulated disk"},
    {"a fault in an unlikely branch", "c:sleep('1d')\nn:disk{ lie_about_sync = true }",
     "drill.lua:4: n:disk: lie_about_sync: works only on a simulated disk"},
    {"a duration", "n:disk{ full = true, for_ = 1 }",
     "drill.lua:3: n:disk: for_: in a drill, end this fault with a second call"},
    {"a misspelt fault", "n:disk{ ful = true }", "drill.lua:3: n:disk.ful: unknown key"},
    {"a call of nodes", "n:kill()", "drill.lua:3: n:kill: is not available on a real node"},
    {"a call of clusters", "c:settle()", "drill.lua:3: c:settle: is not available on a real node"},
    {"a call of the network", "c.net:isolate(n)",
     "drill.lua:3: c.net:isolate: is not available on a real node"},
    {"a pattern", "n:hostile{ kind = 'stall', paths = 'a' }", "paths: a drill takes a list"},
    {"never called", "\nc:at('5s', function() end)",
     "drill.lua:4: this would happen after `run` returns"},
    {"cut off", "c:go(function()\nc:sleep('5s') end) c:sleep(1)",
     "drill.lua:4: this would happen after `run` returns"},
    {"a disk fault at the end", "c:sleep('5s')\nn:disk{ full = true }",
     "drill.lua:4: disk full: `run` returns here, which ends all faults; add a c:sleep"},
    {"a clock fault at the end", "n:clock{ jump = '5s' }",
     "drill.lua:3: clock jump = 5s: `run` returns"},
    {"a misdeed at the end", "n:hostile{ kind = 'stall' } n:disk{}",
     "drill.lua:3: hostile stall: `run` returns here"},
    {"without an end", "while true do c:sleep('1s') end", "run: a drill must end"},
    {"without sleep", "while true do end", "drill.lua:3: the script was stopped"},
    {"too many at once", "while true do c:at('1s', print) end", "more than 10000 functions are"},
    {"beyond all time", "while true do c:sleep('10000d') end",
     "c:sleep: the time is too far in the future"},
};

/* ---- Tests ------------------------------------------------------------------------------------- */

TEST(story_becomes_steps, .end = ROWS(stories))
{
    struct script_drill drill;
    char error[SCRIPT_TEXT_MAX] = "", text[2000];
    ck_assert_msg(compile_drill_scenario(stories[_i].story, 1, &drill, error) == 0, "%s: %s",
                  stories[_i].name, error);
    format_drill_steps(&drill, text);
    ck_assert_msg(strcmp(text, stories[_i].steps) == 0, "%s:\n%s", stories[_i].name, text);
    script_drill_clear(&drill);
}

TEST(what_no_real_node_can_do_is_refused, .end = ROWS(refusals))
{
    struct script_drill drill;
    char error[SCRIPT_TEXT_MAX] = "";
    ck_assert_msg(compile_drill_scenario(refusals[_i].story, 1, &drill, error) != 0, "%s",
                  refusals[_i].name);
    ck_assert_msg(strstr(error, refusals[_i].error) != NULL, "%s: %s", refusals[_i].name, error);
    ck_assert_uint_eq(drill.step_count, 0);
}

/* A value given as a range is drawn using the random seed, so the seed in the log reproduces the drill's steps. */
TEST(seed_decides_what_is_drawn)
{
    struct script_drill drills[3];
    char error[SCRIPT_TEXT_MAX];
    const uint64_t seeds[3] = {7, 7, 8};
    for (int row = 0; row < 3; row += 1) {
        ck_assert_int_eq(
            compile_drill_scenario("c:sleep('1s..5s')", seeds[row], &drills[row], error), 0);
    }
    ck_assert_uint_eq(drills[0].end_ns, drills[1].end_ns);
    ck_assert_uint_ne(drills[0].end_ns, drills[2].end_ns);
}

TEST(paths_are_kept)
{
    struct script_drill drill;
    char error[SCRIPT_TEXT_MAX];
    ck_assert_int_eq(
        compile_drill_scenario("n:hostile{ kind = 'stall', paths = { 'a', 'b' } } c:sleep(1)", 1,
                               &drill, error),
        0);
    ck_assert_uint_eq(drill.steps[0].path_count, 2);
    ck_assert_str_eq(drill.steps[0].paths[1], "b");
    script_drill_clear(&drill);
}
