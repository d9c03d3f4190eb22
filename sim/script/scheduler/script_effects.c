#include "sim/script/scheduler/script_effects.h"

#define NEMESIS_SOURCE "@sim/nemesis/"

bool script_effects_enter(lua_State *lua)
{
    struct script *script = script_of(lua);
    lua_Debug caller = {.what = "C"};
    for (int level = 1; strcmp(caller.what, "C") == 0 && lua_getstack(lua, level, &caller) != 0;
         level += 1) {
        (void)lua_getinfo(lua, "Sl", &caller);
    }
    /* Embedded modules have no line numbers, except those of the nemesis. */
    const bool is_scenario = script->world != NULL && caller.currentline > 0 &&
                             strncmp(caller.source, NEMESIS_SOURCE, strlen(NEMESIS_SOURCE)) != 0;
    script->effects.call = is_scenario && !script->is_condition ? script_call_name(lua) : NULL;
    script->effects.line = caller.currentline;
    (void)snprintf(script->effects.file, sizeof script->effects.file, "%s", caller.short_src);
    return is_scenario;
}

struct json_t *script_expect_effect(lua_State *lua, const char *kind, const struct sim_pod *pod)
{
    (void)script_effects_enter(lua); /* The call may have slept. */
    return sim_effects_expect(sim_world_reach(script_of(lua)->world),
                              kind != NULL ? kind : script_call_method(script_running_call(lua)),
                              pod != NULL ? sim_pod_label(pod) : rp_view_text(""));
}
