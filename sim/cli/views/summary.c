#include "sim/cli/views/summary.h"

#include <stdlib.h>

#include "reports/run/format.h"
#include "reports/run/remarks.h"
#include "sim/base/arguments.h"
#include "sim/base/builder.h"
#include "sim/base/json_value.h"
#include "sim/base/printable.h"
#include "sim/cli/common/cli.h"
#include "sim/cli/views/view.h"
#include "sim/nemesis/nemesis.h"
#include "sim/result/cut_off.h"
#include "sim/result/expect.h"

void cli_format_seconds(double seconds, char text_out[32])
{
    report_format_seconds(seconds, text_out);
}

void cli_line(FILE *file, const char *format, ...)
{
    struct sim_builder text = {0};
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(&text, format, arguments);
    va_end(arguments);
    char *line = sim_builder_take(&text);
    sim_one_line_write(line, file);
    (void)fputc('\n', file);
    free(line);
}

static void annotate_violations(const struct sim_result *result, json_t *violations)
{
    for (size_t index = 0; index < result->violation_count; index++) {
        const struct sim_violation *violation = &result->violations[index];
        enum sim_property property;
        const bool has_rule = sim_property_parse(rp_view_text(violation->property), &property);
        json_object_update_new(json_array_get(violations, index),
                               json_pack("{sb sb ss?}", "is_expected", violation->is_awaited,
                                         "is_loss", sim_is_loss(violation->place), "rule",
                                         has_rule ? sim_property_about(property) : NULL));
    }
}

static json_t *cut_off_sentences(const struct sim_result *result)
{
    json_t *sentences = json_array();
    char text[SIM_CUT_OFF_TEXT_MAX];
    size_t cursor = 0;
    while (sim_cut_off_next_text(result->cut_offs, result->cut_off_count, &cursor, text)) {
        json_array_append_new(sentences, json_string_nocheck(text));
    }
    return sentences;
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
    brief.lag.part_count = brief.lag.transfer_count = brief.lag.slow_copy_count = 0;
    json_t *document = sim_result_members(&brief);
    annotate_violations(result, json_object_get(document, "violations"));

    char fingerprint[33], version[128];
    sim_fingerprint_text(result->fingerprint, fingerprint);
    cli_version(version);
    struct report_remarks remarks = {0};
    report_remarks_add(&remarks, "", document);
    json_object_update_new(
        document,
        json_pack("{so so ss ss ss so so so so? so so? so? sb s{sb sI sI}}", "scenario",
                  sim_json_text(result->scenario), "seed", sim_json_seed(result->seed), "verdict",
                  sim_verdict_name(result->verdict), "fingerprint", fingerprint, "program", version,
                  "arguments", sim_arguments_of(document), "remarks",
                  report_remarks_document(&remarks), "cut_off_sentences", cut_off_sentences(result),
                  "random_faults", random_faults(result), "path",
                  json_string_nocheck(summary->path), "params_text",
                  json_string_nocheck(result->params_json), "report",
                  json_string_nocheck(summary->report), "is_repeated", summary->is_repeated,
                  "hashes", "is_on", summary->hashes->is_on, "compared",
                  (json_int_t)summary->hashes->compared_count, "wrong",
                  (json_int_t)summary->hashes->differing_count));
    report_remarks_clear(&remarks);
    cli_view(stdout, summary->is_quiet ? "run.quiet" : "run.summary", document);
}
