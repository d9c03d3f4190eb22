#include "sim/cli/views/summary.h"

#include "reports/run/remarks.h"
#include "reports/run/stages.h"
#include "sim/base/json_value.h"
#include "sim/cli/common/cli.h"
#include "sim/nemesis/nemesis.h"
#include "sim/result/expect.h"

static void annotate_violations(const struct sim_result *result, json_t *violations)
{
    for (size_t index = 0; index < result->violation_count; index++) {
        const struct sim_violation *violation = &result->violations[index];
        enum sim_property property;
        const bool has_rule = sim_property_parse(rp_view_text(violation->property), &property);
        json_object_update_new(json_array_get(violations, index),
                               json_pack("{sb ss?}", "is_loss", sim_is_loss(violation->place),
                                         "rule", has_rule ? sim_property_about(property) : NULL));
    }
}

/* Returns the number of random faults by kind, or NULL if the run drew none. */
static json_t *random_faults(const struct sim_result *result)
{
    uint64_t counts[SIM_TROUBLE_COUNT];
    sim_nemesis_count(result->decisions, result->decision_count, counts);
    json_t *kinds = result->decision_count > 0 ? json_object() : NULL;
    for (enum sim_trouble kind = 0; kinds != NULL && kind < SIM_TROUBLE_COUNT; kind++) {
        json_object_set_new(kinds, sim_trouble_name(kind), sim_json_count(counts[kind]));
    }
    return kinds;
}

void cli_summary_print(const struct sim_result *result, const struct cli_summary *summary)
{
    /* The view reads none of these tables, and they grow with the cluster and the run. */
    struct sim_result brief = *result;
    brief.counters_count = brief.metric_count = brief.decision_count = 0;
    brief.lag.parts = brief.lag.transfers = brief.lag.slow_copies = NULL;
    json_t *document = sim_result_members(&brief);
    annotate_violations(result, json_object_get(document, "violations"));

    char fingerprint[33];
    sim_fingerprint_text(result->fingerprint, fingerprint);
    struct report_remarks remarks = {0};
    report_remarks_add(&remarks, "", document);
    const struct sim_hash_check *hashes = summary->hashes;
    const struct sim_json_member members[] = {
        {"scenario", sim_json_text(result->scenario)},
        {"seed", sim_json_seed(result->seed)},
        {"verdict", json_string(sim_verdict_name(result))},
        {"fingerprint", json_string(fingerprint)},
        {"program", json_string(cli_version())},
        {"arguments", json_incref(result->arguments)},
        {"remarks", report_remarks_document(&remarks)},
        {"stage_names", report_stages()},
        {"random_faults", random_faults(result)},
        {"path", json_string_nocheck(summary->path)},
        {"report", json_string_nocheck(summary->report)},
        {"is_verbose", json_boolean(summary->is_verbose)},
        {"is_repeated", json_boolean(summary->is_repeated)},
        {"hashes_compared", hashes->is_on ? sim_json_count(hashes->compared_count) : NULL},
        {"hashes_wrong", sim_json_count(hashes->differing_count)},
        {0},
    };
    report_remarks_clear(&remarks);
    cli_view(stdout, summary->is_quiet ? "run.quiet" : "run.summary",
             sim_json_set(document, members));
}
