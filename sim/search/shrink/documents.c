/* Converts the results of a shrink search to JSON for the Lua code, with the fields that native.lua declares. */
#include <inttypes.h>
#include <stdlib.h>

#include "reports/run/remarks.h"
#include "sim/base/json_value.h"
#include "sim/result/failure_message.h"
#include "sim/script/script.h"
#include "sim/search/shrink/shrink.h"

static json_t *failure_json(const struct shrink_failure *failure)
{
    return json_pack("{sb si ss ss so so sb ss?}", "is_crash", failure->is_crash, "signal",
                     failure->signal, "property", failure->property, "place", failure->place,
                     "check", json_string_nocheck(failure->what), "file",
                     json_string_nocheck(failure->file), "is_loss", sim_is_loss(failure->place),
                     "limit", sim_limit_at(failure->place));
}

static json_t *remarks_json(const struct shrink_report *report)
{
    struct report_remarks remarks = {0};
    json_t *stored = json_loads(report->remarks, 0, NULL);
    if (stored != NULL) {
        report_remarks_add(&remarks, "", stored);
    }
    json_t *document = report_remarks_document(&remarks);
    report_remarks_clear(&remarks);
    json_decref(stored);
    return document;
}

json_t *shrink_report_json(const struct shrink_report *report)
{
    return json_pack(
        "{sb sb sb so? sf so so so so sf so so so so so so sb so?}", "is_complete",
        report->is_complete, "is_script_error", report->end == SCRIPT_END_ERROR, "has_target",
        report->has_target, "failure", report->has_failure ? failure_json(&report->failure) : NULL,
        "time_s", report->time_s, "node", json_string_nocheck(report->node), "detail",
        json_string_nocheck(report->detail), "message",
        json_string_nocheck(sim_judgement_said(report->failure.place, report->detail)),
        "lost_count", sim_json_count(report->lost_count), "lost_s", report->lost_s, "lost",
        json_string_nocheck(report->lost), "no_leader", json_string_nocheck(report->no_leader),
        "error", json_string_nocheck(report->error), "at_most",
        json_string_nocheck(report->at_most), "remarks", remarks_json(report), "pod",
        json_string_nocheck(report->pod), "final_checks", report->is_in_final_checks, "config",
        json_loads(report->config, 0, NULL));
}

json_t *shrink_arguments(const struct shrink_request *request, const char *small_path)
{
    struct script_options options = {.path = small_path, .seed = request->seed};
    if (small_path == NULL) {
        options.path = request->path;
        options.sets = request->sets;
        options.set_count = request->set_count;
        options.is_no_loss = request->is_no_loss;
    }
    return script_arguments(&options);
}

json_t *shrink_small_json(const struct shrink_request *request, const struct shrink_small *small)
{
    return json_pack(
        "{so so so ss? sb so so so so? so so so so sb sO*}", "path",
        json_string_nocheck(request->path), "seed", json_sprintf("%" PRIu64, request->seed),
        "arguments", shrink_arguments(request, NULL), "property", request->property,
        "is_faults_only", request->is_faults_only, "failure", failure_json(&small->failure),
        "first", shrink_report_json(&small->first), "record", json_string_nocheck(small->record),
        "text", json_string_nocheck(small->text), "last", shrink_report_json(&small->last),
        "message",
        json_string_nocheck(sim_judgement_said(small->failure.place, small->last.detail)),
        "fault_count", sim_json_count(small->fault_count), "kept_count",
        sim_json_count(small->kept_count), "is_cut_short", small->end == SHRINK_CUT_SHORT, "replay",
        small->replay);
}
