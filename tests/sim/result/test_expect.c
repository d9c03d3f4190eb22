/* Tests of sim/expect: which violations fail a run, and what an expectation changes. */
#include "sim/result/expect.h"

#include <stdio.h>
#include <stdlib.h>

#include "sim/result/result.h"
#include "sim/script/sandbox/constants.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

/* ---- Helpers ----------------------------------------------------------------------------------- */

/* The node "old" runs the reference, every other one `current`. */
static enum rp_release release_of(void *context, const char *node)
{
    (void)context;
    return strcmp(node, "old") == 0 ? RP_RELEASE_ARC : RP_RELEASE_CURRENT;
}

static char *copy_text(const char *text)
{
    char *copy = malloc(strlen(text) + 1);
    ck_assert_ptr_nonnull(copy);
    memcpy(copy, text, strlen(text) + 1);
    return copy;
}

static void add_violation(struct sim_result *result, const char *property, const char *node)
{
    size_t size_bytes = (result->violation_count + 1) * sizeof *result->violations;
    result->violations = realloc(result->violations, size_bytes);
    ck_assert_ptr_nonnull(result->violations);
    struct sim_violation *violation = &result->violations[result->violation_count++];
    memset(violation, 0, sizeof *violation);
    violation->property = copy_text(property);
    violation->node = copy_text(node);
    violation->place = copy_text("test");
    violation->detail = copy_text("");
}

static void free_violations(struct sim_result *result)
{
    for (size_t index = 0; index < result->violation_count; index += 1) {
        free(result->violations[index].property);
        free(result->violations[index].node);
        free(result->violations[index].place);
        free(result->violations[index].detail);
        sim_subjects_clear(&result->violations[index].subjects);
    }
    free(result->violations);
    json_decref(result->limits);
    json_decref(result->at_most);
    json_decref(result->default_limits);
    json_decref(result->reservations);
}

/* ---- Table -------------------------------------------------------------------------------------- */

struct row {
    const char *name;
    const char *violates; /* or NULL */
    bool accepts_arc;
    const char *property, *node; /* of the only violation; NULL: none */
    enum sim_verdict verdict;
    bool is_tolerated;
};

static const struct row rows[] = {
    {"nothing happened", NULL, false, NULL, NULL, SIM_VERDICT_PASS, false},
    {"any violation fails", NULL, false, "query-complete", "old", SIM_VERDICT_FAIL, false},
    {"accepted on the release", NULL, true, "query-complete", "old", SIM_VERDICT_PASS, true},
    {"not accepted on current", NULL, true, "query-complete", "new", SIM_VERDICT_FAIL, false},
    {"not an exception", NULL, true, "manifest-agreement", "old", SIM_VERDICT_FAIL, false},
    {"a check is never tolerated", NULL, true, "scenario-check", "old", SIM_VERDICT_FAIL, false},
    {"without a node", NULL, true, "query-complete", "", SIM_VERDICT_FAIL, false},
    {"awaited and seen", "query-complete", false, "query-complete", "old", SIM_VERDICT_PASS, false},
    {"awaited on current", "query-complete", false, "query-complete", "new", SIM_VERDICT_PASS,
     false},
    {"awaited, not seen", "query-complete", false, NULL, NULL, SIM_VERDICT_FAIL, false},
    {"another one seen", "query-complete", false, "converges", "old", SIM_VERDICT_FAIL, true},
    {"awaited check", "scenario-check", false, "scenario-check", "", SIM_VERDICT_PASS, false},
};

/* ---- Tests -------------------------------------------------------------------------------------- */

/* invariants, Releases: each line of the table is a sentence of that paragraph. */
TEST(verdict_follows_the_expectation, .end = ROWS(rows))
{
    const struct row *row = &rows[_i];
    struct sim_expect expect;
    struct sim_result result;
    memset(&expect, 0, sizeof expect);
    memset(&result, 0, sizeof result);
    expect.accepts[RP_RELEASE_ARC] = row->accepts_arc;
    if (row->violates != NULL) {
        expect.has_violates = sim_property_parse(rp_view_text(row->violates), &expect.violates);
        ck_assert(expect.has_violates);
    }
    if (row->property != NULL) {
        add_violation(&result, row->property, row->node);
    }
    sim_expect_apply(&expect, &result, NULL, release_of);
    ck_assert_msg(result.verdict == row->verdict, "%s: verdict %d", row->name, result.verdict);
    ck_assert_msg(row->property == NULL || result.violations[0].is_tolerated == row->is_tolerated,
                  "%s: tolerated %d", row->name, result.violations[0].is_tolerated);
    free_violations(&result);
}

/* A wait in vain that names these, on nodes of the release. */
static void add_wait(struct sim_result *result, enum sim_property first, enum sim_property second,
                     enum rp_release release)
{
    add_violation(result, "liveness", "");
    struct sim_unmet *unmet = result->violations[result->violation_count - 1].unmet;
    unmet[0] = (struct sim_unmet){first, 1u << release};
    unmet[1] = (struct sim_unmet){second, 1u << release};
}

struct wait_row {
    const char *name;
    bool has_violates, accepts_arc;
    enum sim_property violates, first, second;
    enum rp_release release;
    bool is_tolerated;
};

#define OLD RP_RELEASE_ARC
#define NEW RP_RELEASE_CURRENT
static const struct wait_row wait_rows[] = {
    {"nothing expected", false, false, 0, SIM_PROP_CONVERGES, SIM_PROP_CONVERGES, OLD, false},
    {"accepted", false, true, 0, SIM_PROP_CONVERGES, SIM_PROP_BECOMES_READY, OLD, false},
    {"accepted of others", false, true, 0, SIM_PROP_CONVERGES, SIM_PROP_CONVERGES, NEW, false},
    {"exceptions", true, false, SIM_PROP_NO_REPLAY, SIM_PROP_CONVERGES, SIM_PROP_REGISTERS_ALL, OLD,
     true},
    {"awaited on current", true, false, SIM_PROP_CONVERGES, SIM_PROP_CONVERGES, SIM_PROP_CONVERGES,
     NEW, true},
    {"one of two", true, false, SIM_PROP_CONVERGES, SIM_PROP_CONVERGES, SIM_PROP_REGISTERS_ALL, NEW,
     false},
};

/* A wait that ended in vain is excused by all that it names, or not at all. */
TEST(wait_is_judged_by_what_it_names, .end = ROWS(wait_rows))
{
    const struct wait_row *row = &wait_rows[_i];
    struct sim_expect expect;
    struct sim_result result;
    memset(&expect, 0, sizeof expect);
    memset(&result, 0, sizeof result);
    expect.has_violates = row->has_violates;
    expect.violates = row->violates;
    expect.accepts[RP_RELEASE_ARC] = row->accepts_arc;
    add_wait(&result, row->first, row->second, row->release);
    add_violation(&result, "liveness", ""); /* names nothing */
    sim_expect_apply(&expect, &result, NULL, release_of);
    ck_assert_msg(result.violations[0].is_tolerated == row->is_tolerated, "%s", row->name);
    ck_assert_msg(!result.violations[1].is_tolerated, "%s: without a name", row->name);
    free_violations(&result);
}

/* A crash that the closing's own restart caused is not the story's. */
TEST(crash_is_excused_in_the_closing_alone)
{
    struct sim_expect expect;
    struct sim_result result;
    memset(&expect, 0, sizeof expect);
    memset(&result, 0, sizeof result);
    expect.has_violates = true;
    expect.violates = SIM_PROP_CONVERGES;
    for (int row = 0; row < 4; row += 1) {
        add_violation(&result, "memory-safe", "old");
        result.violations[row].has_release = true;
        result.violations[row].release = row < 2 ? RP_RELEASE_PHASE3 : RP_RELEASE_CURRENT;
        result.violations[row].is_of_closing = row % 2 == 0;
    }
    sim_expect_apply(&expect, &result, NULL, release_of);
    for (int row = 0; row < 4; row += 1) {
        ck_assert_int_eq(result.violations[row].is_tolerated, row == 0);
    }
    free_violations(&result);
}

/* A run that lacks its awaited violation says so in the list that people read. */
TEST(unseen_violation_is_listed)
{
    struct sim_expect expect;
    struct sim_result result;
    memset(&expect, 0, sizeof expect);
    memset(&result, 0, sizeof result);
    expect.has_violates = true;
    expect.violates = SIM_PROP_QUERY_COMPLETE;
    sim_expect_apply(&expect, &result, NULL, release_of);
    ck_assert_uint_eq(result.violation_count, 1);
    ck_assert_str_eq(result.violations[0].property, "scenario-check");
    ck_assert_str_eq(result.violations[0].place, "expect/not-seen");
    ck_assert_ptr_nonnull(strstr(result.violations[0].detail, "query-complete"));
    free_violations(&result);
}

/* A script error stays one, whatever was expected. */
TEST(error_stays_an_error)
{
    struct sim_expect expect;
    struct sim_result result;
    memset(&expect, 0, sizeof expect);
    memset(&result, 0, sizeof result);
    result.verdict = SIM_VERDICT_ERROR;
    expect.has_violates = true;
    expect.violates = SIM_PROP_CONVERGES;
    sim_expect_apply(&expect, &result, NULL, release_of);
    ck_assert_int_eq(result.verdict, SIM_VERDICT_ERROR);
    ck_assert_uint_eq(result.violation_count, 0);
    free_violations(&result);
}

static const struct {
    bool has_max;
    uint64_t max, lost;
    enum sim_verdict verdict;
    const char *said; /* NULL: nothing */
} loss_rows[] = {
    {false, 0, 0, SIM_VERDICT_PASS, NULL},
    {false, 0, 3, SIM_VERDICT_FAIL, "(3 writes lost, none allowed)"},
    {true, 0, 0, SIM_VERDICT_PASS, NULL},
    {true, 0, 1, SIM_VERDICT_FAIL, "(1 write lost, none allowed)"},
    {true, 2, 2, SIM_VERDICT_PASS, NULL},
    {true, 2, 3, SIM_VERDICT_FAIL, "(3 writes lost, at most 2 allowed)"},
};

/* A loss fails the run only where it may not be, and says which, why, when and by whose disk. */
TEST(lost_files_fail_as_expected, .end = ROWS(loss_rows))
{
    struct sim_lost lost = {.path = (char[]){"db/a"},
                            .cluster = (char[]){""},
                            .time_s = 0.519274313,
                            .node = (char[]){"writer-1"},
                            .cause = "volume",
                            .reason = (char[]){"it went"}};
    struct sim_result result;
    memset(&result, 0, sizeof result);
    result.lost_write_count = loss_rows[_i].lost;
    result.lost_count = loss_rows[_i].lost > 0; /* One file holds them all. */
    result.lost_listed_count = 1;
    result.lost = &lost;
    struct sim_expect expect = {.has_violates = false};
    if (loss_rows[_i].has_max) {
        const struct sim_limit limit = {SIM_MEASURE_LOST, (double)loss_rows[_i].max, "n"};
        sim_expect_limit(&expect, &limit);
    }
    sim_expect_apply(&expect, &result, NULL, release_of);
    ck_assert_int_eq(result.verdict, loss_rows[_i].verdict);
    ck_assert_uint_eq(result.violation_count, loss_rows[_i].said != NULL);
    if (loss_rows[_i].said != NULL) {
        const struct sim_violation *violation = &result.violations[0];
        ck_assert_str_eq(violation->property, "scenario-check");
        ck_assert_str_eq(violation->place, "expect/lost-volume");
        ck_assert_str_eq(violation->node, "writer-1");
        ck_assert_uint_eq(violation->time_ns, 519274313);
        ck_assert_ptr_nonnull(strstr(violation->detail, "db/a is lost: it went"));
        ck_assert_ptr_nonnull(strstr(violation->detail, loss_rows[_i].said));
    }
    free_violations(&result);
}

/* A scenario that sets a limit still passes when one of Arc's releases loses its majority. `current` fails it. */
TEST(limit_tolerates_a_majority_lost_by_arc, .end = 2)
{
    struct sim_expect expect = {0};
    struct sim_result result = {0};
    struct sim_limit limit;
    char note[SIM_LIMIT_NOTE_BYTES];
    ck_assert(sim_limit_parse("lost=0", &limit, note));
    sim_expect_limit(&expect, &limit);
    add_violation(&result, "keeps-majority", _i == 0 ? "old" : "new");
    sim_expect_apply(&expect, &result, NULL, release_of);
    ck_assert_int_eq(result.verdict, _i == 0 ? SIM_VERDICT_PASS : SIM_VERDICT_FAIL);
    free_violations(&result);
}

static const struct {
    const char *name, *property, *node;
    bool has_arc;
    enum sim_verdict verdict;
} judge_rows[] = {
    {"any violation of Arc", "retry-budget", "old", true, SIM_VERDICT_PASS},
    {"an effect on current", "converges", "new", true, SIM_VERDICT_PASS},
    {"an effect on the cluster", "last-copy", "", true, SIM_VERDICT_PASS},
    {"an action of current", "atomic-publish", "new", true, SIM_VERDICT_FAIL},
    {"a check of current's own readiness", "query-complete", "new", true, SIM_VERDICT_FAIL},
    {"a check of the scenario", "scenario-check", "old", true, SIM_VERDICT_FAIL},
    {"a wait that names no property", "liveness", "", true, SIM_VERDICT_FAIL},
    {"Arc never ran", "converges", "new", false, SIM_VERDICT_FAIL},
};

/* The scenario has `expect = { judge = "current" }`. */
TEST(judging_current_tolerates_only_what_arc_may_cause, .end = ROWS(judge_rows))
{
    const struct sim_expect expect = {.judge = SIM_JUDGE_CURRENT};
    struct sim_result result = {.releases = 1U << RP_RELEASE_CURRENT};
    result.releases |= judge_rows[_i].has_arc ? 1U << RP_RELEASE_ARC : 0;
    add_violation(&result, judge_rows[_i].property, judge_rows[_i].node);
    sim_expect_apply(&expect, &result, NULL, release_of);
    ck_assert_msg(result.verdict == judge_rows[_i].verdict, "%s", judge_rows[_i].name);
    free_violations(&result);
}

#define ARC     (1U << RP_RELEASE_ARC)
#define CURRENT (1U << RP_RELEASE_CURRENT)
static const struct {
    const char *name, *property, *node;
    uint32_t releases;
    enum sim_measure limit; /* `lost` is met, and `attacks` is untested. */
    enum sim_verdict verdict;
} client_rows[] = {
    {"a property on Arc", "atomic-publish", "old", ARC, SIM_MEASURE_LOST, SIM_VERDICT_PASS},
    {"a guarantee on Arc", "readable", "old", ARC, SIM_MEASURE_LOST, SIM_VERDICT_PASS},
    {"Arc's cluster", "last-copy", "", ARC, SIM_MEASURE_LOST, SIM_VERDICT_PASS},
    {"a crash", "memory-safe", "old", ARC, SIM_MEASURE_LOST, SIM_VERDICT_FAIL},
    {"a timeout", "liveness", "", ARC, SIM_MEASURE_LOST, SIM_VERDICT_FAIL},
    {"a check", "scenario-check", "", ARC, SIM_MEASURE_LOST, SIM_VERDICT_FAIL},
    {"an untested limit", "readable", "old", ARC, SIM_MEASURE_ATTACKS, SIM_VERDICT_FAIL},
    {"current", "no-leaks", "new", CURRENT, SIM_MEASURE_LOST, SIM_VERDICT_FAIL},
    {"mixed, on Arc", "converges", "old", ARC | CURRENT, SIM_MEASURE_LOST, SIM_VERDICT_PASS},
    {"mixed, on current", "readable", "new", ARC | CURRENT, SIM_MEASURE_LOST, SIM_VERDICT_FAIL},
    {"mixed, on no node", "last-copy", "", ARC | CURRENT, SIM_MEASURE_LOST, SIM_VERDICT_FAIL},
};

/* The scenario has `expect = { judge = "clients" }` and one limit. */
TEST(judging_clients_tolerates_only_properties_on_arc, .end = ROWS(client_rows))
{
    struct sim_expect expect = {.judge = SIM_JUDGE_CLIENTS};
    sim_expect_limit(&expect, &(struct sim_limit){client_rows[_i].limit, 0, "0"});
    struct sim_result result = {.releases = client_rows[_i].releases};
    add_violation(&result, client_rows[_i].property, client_rows[_i].node);
    result.violations[0].has_release = client_rows[_i].node[0] != '\0';
    result.violations[0].release = release_of(NULL, client_rows[_i].node);
    sim_expect_apply(&expect, &result, NULL, release_of);
    ck_assert_msg(result.verdict == client_rows[_i].verdict, "%s", client_rows[_i].name);
    sim_warnings_clear(&result.warnings);
    free_violations(&result);
}

/* `current` has no exceptions at all. */
TEST(current_has_no_exceptions, .end = SIM_PROPERTY_COUNT)
{
    ck_assert_ptr_null(sim_property_exception(RP_RELEASE_CURRENT, (enum sim_property)_i));
}

/* A guarantee breaks on a node of `current`, together with at most one other violation, on the node "old". */
static const struct {
    const char *cause;
    bool accepts_arc, is_tolerated;
} causes[] = {
    {NULL, true, false},
    {"registers-all", true, true},
    {"registers-all", false, false},
    {"no-leaks", true, false}, /* This is tolerated, but cannot harm a client. */
};

TEST(guarantee_is_tolerated_only_with_a_tolerated_cause, .end = ROWS(causes))
{
    struct sim_result result = {0};
    struct sim_expect expect = {0};
    expect.accepts[RP_RELEASE_ARC] = causes[_i].accepts_arc;
    add_violation(&result, "readable", "new");
    if (causes[_i].cause != NULL) {
        add_violation(&result, causes[_i].cause, "old");
    }
    sim_expect_apply(&expect, &result, NULL, release_of);
    ck_assert(result.violations[0].is_tolerated == causes[_i].is_tolerated);
    ck_assert((result.verdict == SIM_VERDICT_PASS) == causes[_i].is_tolerated);
    free_violations(&result);
}

/* ---- Default limits ----------------------------------------------------------------------------- */

#define SET_MAX 4
/* A write is lost after it was visible, or before. Another one is stranded: never visible, but not lost. */
#define LOST           "loses=visible"
#define LOST_INVISIBLE "loses=invisible"
#define STRANDED       "strands=true"
/* The leader is gone too, so the stranded write is not registered. */
#define UNREGISTERED STRANDED, "leader=reader-1"

#define OPTION(limit)            (SCRIPT_SET_LIMIT limit)
#define SCENARIO(measure, limit) ("measure=" measure), ("limit=" limit)

struct default_row {
    const char *sets[SET_MAX];
    const char *verdict;
    const char *exceeded; /* the default limits that fail the run */
};

static const struct default_row default_rows[] = {
    {{NULL}, "pass", ""},
    {{LOST}, "fail", "lost "},
    {{LOST_INVISIBLE}, "fail", "lost "},
    {{STRANDED}, "fail", "never_visible "},
    {{LOST, STRANDED}, "fail", "lost never_visible "},

    /* An allowed loss may also be invisible, but it hides no other invisible write. */
    {{LOST, OPTION("lost=1")}, "pass", ""},
    {{LOST_INVISIBLE, OPTION("lost=1")}, "pass", ""},
    {{LOST_INVISIBLE, OPTION("lost_files=1")}, "pass", ""},
    {{LOST_INVISIBLE, SCENARIO("lost", "1")}, "pass", ""},
    {{LOST_INVISIBLE, SCENARIO("lost_files", "1")}, "pass", ""},
    {{LOST_INVISIBLE, SCENARIO("lost", "any")}, "pass", ""},
    {{STRANDED, OPTION("lost=1")}, "fail", "never_visible "},
    {{LOST, STRANDED, OPTION("lost=1")}, "fail", "never_visible "},
    {{LOST_INVISIBLE, STRANDED, OPTION("lost=1")}, "fail", "never_visible "},
    {{LOST, STRANDED, SCENARIO("lost", "any")}, "fail", "never_visible "},

    /* A limit on never_visible counts lost writes too, but does not allow their loss. */
    {{STRANDED, OPTION("never_visible=1")}, "pass", ""},
    {{STRANDED, SCENARIO("never_visible", "1")}, "pass", ""},
    {{STRANDED, SCENARIO("never_visible", "any")}, "pass", ""},
    {{LOST_INVISIBLE, OPTION("never_visible=1")}, "fail", "lost "},
    {{LOST, SCENARIO("never_visible", "any")}, "fail", "lost "},
    {{LOST, STRANDED, OPTION("lost=1"), OPTION("never_visible=1")}, "pass", ""},
    {{LOST_INVISIBLE, STRANDED, OPTION("lost=1"), OPTION("never_visible=1")}, "fail", ""},

    /* These two replace a default only in a scenario. */
    {{LOST, SCENARIO("avoidable_loss", "1")}, "pass", ""},
    {{LOST, OPTION("avoidable_loss=1")}, "fail", "lost "},
    {{STRANDED, SCENARIO("avoidable_loss", "1")}, "fail", "never_visible "},
    {{UNREGISTERED, SCENARIO("unregistered", "1")}, "pass", ""},
    {{UNREGISTERED, OPTION("unregistered=1")}, "fail", "never_visible "},
    {{STRANDED, SCENARIO("unregistered", "0")}, "fail", "never_visible "},
    {{STRANDED, SCENARIO("unregistered", "1")}, "fail", "never_visible "},
    {{LOST, SCENARIO("unregistered", "1")}, "fail", "lost "},

    /* Other limits replace nothing, and the command line can forbid what the scenario allows. */
    {{LOST, OPTION("no_writer=1h")}, "fail", "lost "},
    {{STRANDED, SCENARIO("no_writer", "1h")}, "fail", "never_visible "},
    {{LOST, SCENARIO("lost", "any"), OPTION("lost=0")}, "fail", ""},

    /* A failure outranks an untested limit. */
    {{OPTION("attacks=0")}, "undecided", ""},
    {{LOST, OPTION("attacks=0")}, "fail", "lost "},
};

static void check_default_row(const struct default_row *row, bool is_measure_only)
{
    struct script_options options = {
        .path = REPLISIM_SOURCE_DIR "/tests/sim/stories/default_limits.lua",
        .sets = row->sets,
        .seed = 1,
        .is_measure_only = is_measure_only,
    };
    while (options.set_count < SET_MAX && row->sets[options.set_count] != NULL) {
        options.set_count += 1;
    }
    struct script_outcome outcome;
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.end <= SCRIPT_END_FAIL, "%s", outcome.error);
    char exceeded[64] = "";
    for (size_t index = 0; index < outcome.result->violation_count; index += 1) {
        const struct sim_violation *violation = &outcome.result->violations[index];
        const size_t length = strlen(exceeded);
        if (violation->is_default) {
            (void)snprintf(exceeded + length, sizeof exceeded - length, "%s ",
                           sim_is_loss(violation->place) ? "lost" : sim_limit_at(violation->place));
        }
    }
    ck_assert_str_eq(script_verdict_name(&outcome), row->verdict);
    ck_assert_str_eq(exceeded, row->exceeded);
    script_outcome_clear(&outcome);
}

/* invariants.md, "Lost and invisible writes". */
TEST(limit_replaces_only_its_own_default, .end = ROWS(default_rows))
{
    check_default_row(&default_rows[_i], false);
}

static const struct default_row measured_rows[] = {
    {{LOST, STRANDED}, "measured", ""},
    {{LOST, STRANDED, SCENARIO("lost", "any")}, "measured", ""},
    {{OPTION("no_writer=1h")}, "measured", ""},
    {{LOST, OPTION("no_writer=1h")}, "fail", "lost "},
    {{STRANDED, SCENARIO("no_writer", "1h")}, "fail", "never_visible "},
    {{LOST, OPTION("lost=1")}, "measured", ""},
    {{LOST, STRANDED, OPTION("lost=1")}, "fail", "never_visible "},
};

TEST(measuring_applies_the_defaults_only_with_a_limit, .end = ROWS(measured_rows))
{
    check_default_row(&measured_rows[_i], true);
}
