#include "reports/run/stages.h"

#include "sim/base/lag_format.h"

static json_t *list_stages(const struct sim_lag_stage_names *stages, size_t count)
{
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(list,
                              json_pack("{ss ss ss}", "key", stages[i].key, "label",
                                        stages[i].label, "description", stages[i].description));
    }
    return list;
}

json_t *report_stages(void)
{
    return json_pack("{so so}", "visible", list_stages(sim_visible_stages, SIM_VISIBLE_STAGE_COUNT),
                     "lag", list_stages(sim_lag_stages, SIM_LAG_STAGE_COUNT));
}
