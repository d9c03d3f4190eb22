#include "sim/result/guarantee.h"

#include "sim/base/json_value.h"
#include "sim/result/caveat.h"
#include "sim/result/result.h"

static_assert(SIM_PROP_KEPT == 0 && (int)SIM_PROP_AVAILABLE == (int)SIM_AVAILABLE,
              "the guarantees are the first properties");

static const struct {
    const char *code, *text;
} REASONS[] = {
#define REASON_ROW(name, code, text) [SIM_UNJUDGED_##name] = {code, text},
    SIM_UNJUDGED_TABLE(REASON_ROW)
#undef REASON_ROW
};

const struct sim_violation *sim_guarantee_violation(const struct sim_result *result,
                                                    enum sim_guarantee guarantee)
{
    const struct sim_violation *found = NULL;
    for (size_t row = 0; row < result->violation_count; row += 1) {
        const struct sim_violation *each = &result->violations[row];
        if (strcmp(each->property, sim_property_name(sim_guarantee_property(guarantee))) == 0 &&
            (found == NULL || (found->is_tolerated && !each->is_tolerated))) {
            found = each;
        }
    }
    return found;
}

static enum sim_unjudged reason_of(const struct sim_result *result, enum sim_guarantee guarantee)
{
    if (result->is_judged_from_outside) {
        return SIM_UNJUDGED_OUTSIDE;
    }
    if (!sim_result_judges(result, sim_guarantee_property(guarantee))) {
        return result->is_measure_only ? SIM_UNJUDGED_MEASURE_ONLY : SIM_UNJUDGED_DISABLED;
    }
    const struct sim_guarantee_report *report = &result->guarantees;
    if (!report->is_complete) {
        return SIM_UNJUDGED_UNFINISHED;
    }
    const bool lacks_room = guarantee == SIM_AVAILABLE && report->exemptions.has_no_room;
    return report->reason == SIM_JUDGED && lacks_room ? SIM_UNJUDGED_NO_ROOM : report->reason;
}

static json_t *make_guarantee(const struct sim_result *result, enum sim_guarantee guarantee)
{
    const char *name = sim_property_name(sim_guarantee_property(guarantee));
    const struct sim_violation *violation = sim_guarantee_violation(result, guarantee);
    const enum sim_unjudged reason = reason_of(result, guarantee);
    const char *unmet = result->guarantees.unmet[guarantee];
    if (violation != NULL) {
        return json_pack("{ss ss sb}", "name", name, "status", "broken", "tolerated",
                         violation->is_tolerated || violation->is_awaited);
    }
    if (reason == SIM_JUDGED) {
        json_t *item = json_pack("{ss ss}", "name", name, "status", "held");
        sim_caveat_add(result, guarantee, item);
        return item;
    }
    return json_pack("{ss ss ss ss so* so*}", "name", name, "status", "not-judged", "cause",
                     REASONS[reason].code, "reason", REASONS[reason].text, "left_model_s",
                     reason >= SIM_UNJUDGED_LOGS ? sim_json_real(result->guarantees.left_s) : NULL,
                     "unmet", unmet != NULL ? sim_json_text(unmet) : NULL);
}

json_t *sim_guarantees_json(const struct sim_result *result)
{
    json_t *list = json_array();
    for (enum sim_guarantee guarantee = 0; guarantee < SIM_GUARANTEE_COUNT; guarantee += 1) {
        json_array_append_new(list, make_guarantee(result, guarantee));
    }
    const uint64_t *starts = result->guarantees.start_counts;
    if (!result->is_judged_from_outside && sim_result_judges(result, SIM_PROP_READABLE)) {
        json_object_set_new(
            json_array_get(list, SIM_READABLE), "starts",
            json_pack("{so so so}", "judged",
                      sim_json_count(starts[SIM_START_JUDGED] + starts[SIM_START_EXCUSED]),
                      "excused", sim_json_count(starts[SIM_START_EXCUSED]), "not_judged",
                      sim_json_count(starts[SIM_START_UNJUDGED])));
    }
    return list;
}
