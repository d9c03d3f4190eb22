#include "sim/search/explain/explain.h"

#include "sim/base/lua/host.h"
#include "sim/result/property.h"
#include "sim/search/explain/witness.h"
#include "sim/search/shrink/passes.h"

#define TIMEOUT_DEFAULT_S 3600

struct explanation {
    const struct shrink_small *small;
    struct shrink_trials trials;
};

static void push_json_and_release(lua_State *lua, json_t *value)
{
    sim_lua_push_json(lua, value);
    json_decref(value);
}

/* The next three functions are Lua callbacks; explain.lua documents them as explain.Trials. */

static int run_scenario_trial(lua_State *lua)
{
    const struct explanation *explanation = shrink_lua_context(lua);
    struct shrink_report report;
    (void)shrink_trial_run(&explanation->trials,
                           (struct shrink_job){.text = luaL_checkstring(lua, 1)}, &report);
    push_json_and_release(lua, shrink_report_json(&report));
    return 1;
}

static int run_with_event_recorder(lua_State *lua)
{
    const struct explanation *explanation = shrink_lua_context(lua);
    struct shrink_report report;
    witness_run(lua, &explanation->trials, explanation->small, &report);
    push_json_and_release(lua, shrink_report_json(&report));
    return 2;
}

static int is_interrupted(lua_State *lua)
{
    const struct explanation *explanation = shrink_lua_context(lua);
    lua_pushboolean(lua, explanation->trials.request->is_interrupted());
    return 1;
}

json_t *explain_failure(const struct shrink_request *request, const struct shrink_small *small)
{
    static const luaL_Reg functions[] = {{"run", run_scenario_trial},
                                         {"witness", run_with_event_recorder},
                                         {"is_interrupted", is_interrupted},
                                         {NULL, NULL}};
    RP_ASSERT(small->text != NULL);
    struct explanation explanation = {
        .small = small,
        .trials = {.request = request,
                   .is_interruptible = true,
                   .target = small->failure,
                   .timeout_s = request->timeout_s > 0 ? request->timeout_s : TIMEOUT_DEFAULT_S},
    };
    json_t *document = shrink_small_json(request, small);
    enum sim_property property;
    if (sim_property_parse(rp_view_text(small->failure.property), &property)) {
        (void)json_object_set_new(document, "rule",
                                  json_pack("{ss ss}", "about", sim_property_about(property),
                                            "judged", sim_property_judged(property)));
    }
    json_t *found = shrink_lua_call("sim.search.explain.explain", "run", json_incref(document),
                                    &(struct shrink_callbacks){functions, &explanation});
    (void)json_object_update_new(document, found);
    return document;
}
