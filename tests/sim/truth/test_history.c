/* Tests sim/truth/history.c, volume_snapshot.c and their node-side code: the outcome of a run
 * that forces a new cluster or restores volumes. Each row runs a case of
 * tests/sim/stories/history.lua. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/script/script.h"
#include "tests/lib/test.h"

struct history_case {
    const char *name;
    const char *sets[2]; /* unused entries are NULL */
};

static void run_history_case(const struct history_case *story, struct script_outcome *outcome)
{
    char word[64];
    const char *sets[3] = {word, story->sets[0], story->sets[1]};
    (void)snprintf(word, sizeof word, "story=%s", story->name);
    const struct script_options options = {
        .path = REPLISIM_SOURCE_DIR "/tests/sim/stories/history.lua",
        .sets = sets,
        .set_count = 1U + (sets[1] != NULL) + (sets[2] != NULL),
        .seed = 1,
    };
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
}

/* ---- What is lost ------------------------------------------------------------------------------ */

static const struct {
    struct history_case story;
    const char *cause, *reason; /* for the one lost file, or NULL if none is lost */
} passes[] = {
    {{"unknown_file", {"with=writer-1"}}, NULL, NULL},
    {{"unknown_file", {"with=reader-1"}}, "undone", "a disk still has the file"},
    {{"unknown_file", {"with=nobody"}}, "undone", "from the log of writer-2"},
    {{"unknown_rewrite", {NULL}}, "undone", "no disk has it any more"},
    {{"unknown_odd_file", {NULL}}, "undone", "a disk still has the file"},
    {{"unknown_rewritten_file", {NULL}}, NULL, NULL},
    {{"unknown_version_deleted", {NULL}}, "undone", "no disk has it any more"},
    {{"unknown_merge", {"with=reader-1"}}, NULL, NULL},
    {{"unknown_merge", {"with=writer-1"}}, NULL, NULL},
    {{"all_restored_at_once", {"voters=1"}}, NULL, NULL},
    {{"uncommitted_deletion", {NULL}}, NULL, NULL},
    {{"superseded_majority", {NULL}}, NULL, NULL},
    {{"superseded_only_voter", {"voters=1"}}, NULL, NULL},
    {{"beside_a_leader", {NULL}}, NULL, NULL},
    {{"last_generation", {NULL}}, NULL, NULL},
    {{"one_restored", {"voters=1"}}, NULL, NULL},
    {{"one_restored", {"consensus=ideal"}}, NULL, NULL},
    {{"last_copy_restored", {"voters=1"}}, "restored", "of writer-1 was restored from a snapshot"},
    {{"majority_restored", {"with=force"}}, NULL, NULL},
    {{"all_restored", {NULL}}, "restored", "that was the last copy"},
    {{"unsynced", {"release=arc"}}, NULL, NULL},
};

TEST(run_passes_and_tells_what_is_lost, .end = ROWS(passes))
{
    struct script_outcome outcome;
    const char *name = passes[_i].story.name;
    run_history_case(&passes[_i].story, &outcome);
    const struct sim_result *result = outcome.result;
    ck_assert_msg(result != NULL, "%s: %s", name, outcome.error);
    ck_assert_msg(result->violation_count == 0, "%s: %s", name,
                  result->violation_count == 0 ? "" : result->violations[0].detail);
    ck_assert_int_eq(outcome.end, SCRIPT_END_PASS);
    ck_assert_uint_eq(result->lost_count, passes[_i].cause != NULL);
    if (passes[_i].cause != NULL) {
        ck_assert_str_eq(result->lost[0].cause, passes[_i].cause);
        ck_assert_msg(strstr(result->lost[0].reason, passes[_i].reason) != NULL, "%s: %s", name,
                      result->lost[0].reason);
    }
    script_outcome_clear(&outcome);
}

/* The manual tells the operator to remove the output of an undone merge. A run in which nobody does must say so. */
TEST(undone_merge_that_is_registered_again_gives_a_warning)
{
    struct script_outcome outcome;
    run_history_case(&(struct history_case){"unknown_merge", {"with=writer-1"}}, &outcome);
    ck_assert_msg(outcome.result != NULL, "%s", outcome.error);
    const struct sim_warnings *warnings = &outcome.result->warnings;
    size_t row = 0;
    while (row < warnings->count && strstr(warnings->texts[row], "read rows twice") == NULL) {
        row += 1;
    }
    ck_assert_uint_lt(row, warnings->count);
    script_outcome_clear(&outcome);
}

/* No protocol can keep entries that are on no volume, so the run continues from the leader's log and says so. */
TEST(restore_that_erases_the_last_copy_of_entries_gives_a_warning)
{
    struct script_outcome outcome;
    run_history_case(&(struct history_case){"restored_and_lost", {NULL}}, &outcome);
    ck_assert_msg(outcome.result != NULL, "%s", outcome.error);
    ck_assert_int_eq(outcome.end, SCRIPT_END_PASS);
    ck_assert_uint_eq(outcome.result->lost_count, 3);
    ck_assert_uint_eq(outcome.result->warnings.count, 1);
    ck_assert_ptr_nonnull(strstr(outcome.result->warnings.texts[0], "were undone"));
    script_outcome_clear(&outcome);
}

/* ---- What stays a violation -------------------------------------------------------------------- */

static const struct {
    struct history_case story;
    const char *property, *detail;
} violations[] = {
    {{"two_clusters", {NULL}}, "consensus-safe", "split brain"},
    {{"majority_restored", {NULL}}, "consensus-safe", "the log of the leader"},
    {{"majority_restored", {NULL}}, "manifest-agreement", "different manifests"},
    {{"one_restored", {"release=arc", "with=truncated"}}, "no-resurrection", "still on disk"},
    {{"majority_lost", {NULL}}, "liveness", "restart a survivor with force_new_cluster = true"},
};

static bool has_violation(const struct sim_result *result, const char *property, const char *detail)
{
    size_t row = 0;
    while (row < result->violation_count &&
           (strcmp(result->violations[row].property, property) != 0 ||
            strstr(result->violations[row].detail, detail) == NULL)) {
        row += 1;
    }
    return row < result->violation_count;
}

TEST(checkers_still_fire, .end = ROWS(violations))
{
    struct script_outcome outcome;
    run_history_case(&violations[_i].story, &outcome);
    ck_assert_msg(outcome.result != NULL, "%s", outcome.error);
    ck_assert_msg(has_violation(outcome.result, violations[_i].property, violations[_i].detail),
                  "%s: no %s", violations[_i].story.name, violations[_i].property);
    script_outcome_clear(&outcome);
}

static const struct history_case splits[] = {{"two_clusters", {NULL}}, {"rivals", {NULL}}};

/* A split cluster is a violation, even though it is repaired. */
TEST(two_clusters_become_one, .end = ROWS(splits))
{
    struct script_outcome outcome;
    run_history_case(&splits[_i], &outcome);
    ck_assert_msg(outcome.result != NULL, "%s", outcome.error);
    ck_assert(has_violation(outcome.result, "consensus-safe", ""));
    ck_assert(!has_violation(outcome.result, "converges", ""));
    ck_assert(!has_violation(outcome.result, "liveness", ""));
    script_outcome_clear(&outcome);
}

/* ---- Mistakes of a scenario -------------------------------------------------------------------- */

static const struct {
    struct history_case story;
    const char *error;
} mistakes[] = {
    {{"mistake", {"with=up"}}, "n:restore_volume: reader-1 is running"},
    {{"mistake", {"with=of_another"}}, "reader-1 has no snapshot 'writer-1@1'"},
    {{"mistake", {"with=twice"}}, "already has a snapshot 'a'"},
    {{"mistake", {"with=no_name"}}, "expected the name of a snapshot"},
    {{"mistake", {"with=running"}}, "the node is up: use n:restart"},
    {{"mistake", {"with=generation"}}, "a generation from 2 to 10"},
    {{"mistake", {"with=empty"}}, "this node has no log"},
    {{"mistake", {"with=force", "release=arc"}}, "this release cannot force"},
    {{"mistake", {"with=force", "consensus=ideal"}}, "ideal consensus"},
};

TEST(mistake_is_named, .end = ROWS(mistakes))
{
    struct script_outcome outcome;
    run_history_case(&mistakes[_i].story, &outcome);
    ck_assert_msg(strstr(outcome.error, mistakes[_i].error) != NULL, "%s: %s",
                  mistakes[_i].story.sets[0], outcome.error);
    script_outcome_clear(&outcome);
}
