/* Counts the judgements of the final checks. The linker redirects the calls to this file (--wrap). */
#include "sim/guarantees/guarantees.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

static size_t judgement_count, probe_count;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
bool __real_sim_guarantees_judge(const struct sim_probed_cluster *cluster,
                                 struct sim_breaches *breaches, struct sim_exemptions *exemptions);
bool __wrap_sim_guarantees_judge(const struct sim_probed_cluster *cluster,
                                 struct sim_breaches *breaches, struct sim_exemptions *exemptions);
bool __real_sim_guarantees_update_inputs(const struct sim_probed_cluster *cluster,
                                         struct sim_judgement_inputs *inputs);
bool __wrap_sim_guarantees_update_inputs(const struct sim_probed_cluster *cluster,
                                         struct sim_judgement_inputs *inputs);

bool __wrap_sim_guarantees_judge(const struct sim_probed_cluster *cluster,
                                 struct sim_breaches *breaches, struct sim_exemptions *exemptions)
{
    judgement_count += 1;
    return __real_sim_guarantees_judge(cluster, breaches, exemptions);
}

bool __wrap_sim_guarantees_update_inputs(const struct sim_probed_cluster *cluster,
                                         struct sim_judgement_inputs *inputs)
{
    probe_count += 1;
    return __real_sim_guarantees_update_inputs(cluster, inputs);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

/* This release never restores the removed file, so the final checks wait until T has passed. */
TEST(unchanged_cluster_is_not_judged_again)
{
    const struct script_options options = {
        .path = "unchanged.lua",
        .text =
            "return { name = 'unchanged', closing = 'short', shortcuts = true,\n"
            "  cluster = { writers = 1, readers = 1, release = 'arc', files = { count = 3 } },\n"
            "  run = function(c) c:node('reader-1'):remove(c:manifest()[1].path) end }",
        .seed = 1,
    };
    struct script_outcome outcome;
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.end != SCRIPT_END_ERROR, "%s", outcome.error);
    ck_assert_uint_le(judgement_count, 3);
    ck_assert_uint_ge(probe_count, 15);
    script_outcome_clear(&outcome);
}
