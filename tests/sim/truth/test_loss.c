/* sim/truth/loss.c: which files a run has lost, and why. Each row runs a case of
 * tests/sim/stories/loss.lua. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/script/script.h"
#include "tests/lib/test.h"

static void run_loss_scenario(const char *story, const char *set, struct script_outcome *outcome)
{
    char word[64];
    const char *sets[2] = {word, set};
    struct script_options options;
    memset(&options, 0, sizeof options);
    (void)snprintf(word, sizeof word, "story=%s", story);
    options.path = REPLISIM_SOURCE_DIR "/tests/sim/stories/loss.lua";
    options.sets = sets;
    options.set_count = set == NULL ? 1 : 2;
    options.seed = 1;
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
    ck_assert_msg(outcome->result != NULL, "%s: %s", story, outcome->error);
}

static const struct {
    const char *story, *set;
    uint64_t count;
    const char *cause, *node, *reason; /* for the first lost file */
} rows[] = {
    {"volume", NULL, 1, "volume", "writer-1", "writer-1 was killed and lost its volume"},
    {"volume", NULL, 1, "volume", "writer-1", "after the commit; it was never replicated"},
    {"volume_late", NULL, 1, "volume", "writer-1", "volume 1 s after the commit"},
    {"removed", NULL, 1, "removed", "writer-1",
     "the scenario removed it from the disk of writer-1"},
    {"removed", NULL, 1, "removed", "writer-1", "that was the last copy"},
    {"damaged", NULL, 1, "damaged", "writer-1", "it was damaged on the disk of writer-1"},
    {"power", "release=phase2", 1, "power", "writer-1", "in a crash, before it was synced"},
    {"absent", "release=arc", 1, "absent", "writer-1", "no disk had it when it was committed"},
    {"then_deleted", NULL, 1, "removed", "writer-1",
     "the scenario removed it from the disk of writer-1"},
    {"elsewhere", NULL, 2, "removed", "writer-1",
     "the scenario removed it from the disk of writer-1"},
    {"unregistered", "voters=3", 1, "unregistered", "writer-1",
     "the scenario removed it from the disk of writer-1 before the file was registered"},
    {"merged_alone", NULL, 1, "volume", "writer-1", "that was the last copy"},
    {"unacknowledged_overwrite", "voters=3", 1, "volume", "writer-1", "lost its volume"},
    {"unacknowledged_rewrite", "voters=3", 1, "volume", "writer-1", "lost its volume"},
    {"acknowledged_duplicate", NULL, 1, "removed", "writer-1", "that was the last copy"},
    {"unacknowledged", "voters=3", 0, NULL, NULL, NULL},
    {"only_down", NULL, 0, NULL, NULL, NULL},
    {"comes_back", NULL, 0, NULL, NULL, NULL},
    {"volume_moves", NULL, 0, NULL, NULL, NULL},
    {"deleted_before", NULL, 0, NULL, NULL, NULL},
    {"compacted", NULL, 0, NULL, NULL, NULL},
    {"merged_from_these", "voters=3", 0, NULL, NULL, NULL},
    {"never_made", NULL, 0, NULL, NULL, NULL},
};

TEST(loss_is_known_with_its_reason, .end = ROWS(rows))
{
    struct script_outcome outcome;
    run_loss_scenario(rows[_i].story, rows[_i].set, &outcome);
    const struct sim_result *result = outcome.result;
    ck_assert_msg(result->lost_count == rows[_i].count, "%s: %llu lost", rows[_i].story,
                  (unsigned long long)result->lost_count);
    ck_assert_uint_eq(result->lost_listed_count, rows[_i].count);
    if (rows[_i].count != 0) {
        const struct sim_lost *lost = &result->lost[0];
        ck_assert_msg(strcmp(lost->cause, rows[_i].cause) == 0, "%s: %s", rows[_i].story,
                      lost->cause);
        ck_assert_str_eq(lost->node, rows[_i].node);
        ck_assert_msg(strstr(lost->reason, rows[_i].reason) != NULL, "%s: %s", rows[_i].story,
                      lost->reason);
        ck_assert_uint_eq(result->lost_bytes, rows[_i].count * lost->size_bytes);
        ck_assert(isnan(lost->committed_s) || lost->time_s >= lost->committed_s);
    }
    script_outcome_clear(&outcome);
}

/* A file lost in an additional cluster is reported with that cluster's name. */
TEST(loss_names_its_cluster)
{
    struct script_outcome outcome;
    run_loss_scenario("elsewhere", NULL, &outcome);
    ck_assert_uint_eq(outcome.result->lost_count, 2);
    ck_assert_str_eq(outcome.result->lost[0].cluster, "");
    ck_assert_str_eq(outcome.result->lost[1].cluster, "staging");
    ck_assert_str_eq(outcome.result->lost[1].node, "staging/writer-1");
    script_outcome_clear(&outcome);
}

static const struct {
    const char *story, *set;
    enum sim_verdict verdict;
} settle_rows[] = {
    {"settles", "voters=1", SIM_VERDICT_PASS},
    {"waits_for_the_stopped", "voters=3", SIM_VERDICT_FAIL},
};

/* c:settle does not wait for a file with no copies left, but does wait for one that a stopped node
 * has. */
TEST(settle_leaves_out_what_is_lost, .end = ROWS(settle_rows))
{
    struct script_outcome outcome;
    run_loss_scenario(settle_rows[_i].story, settle_rows[_i].set, &outcome);
    ck_assert_msg(
        outcome.result->verdict == settle_rows[_i].verdict, "%s: %s", settle_rows[_i].story,
        outcome.result->violation_count == 0 ? "passes" : outcome.result->violations[0].detail);
    script_outcome_clear(&outcome);
}
