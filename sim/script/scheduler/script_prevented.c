#include "sim/script/scheduler/script_prevented.h"

#include "sim/cluster/world_state.h"
#include "sim/script/scheduler/script_effects.h"
#include "sim/script/values/options.h"

#define WARNED_KEY                                                                                 \
    "script.prevented" /* the set of calls with their lines that the run has warned of */

static bool has_had_fault(lua_State *lua)
{
    const struct script *script = script_of(lua);
    const struct sim_run *run = script->world->run;
    const uint64_t own_count = script_running_call(lua)->kind == SCRIPT_CALL_FAULT;
    bool has_fault = script->fault_call_count > own_count || run->nemesis_count > 0;
    for (size_t row = 0; row < SIM_REACH_FAULT_MAX; row += 1) {
        has_fault = has_fault || run->result.reach.faults[row] > 0;
    }
    return has_fault;
}

int script_prevented(lua_State *lua, bool is_mistake, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const char *reason = lua_pushvfstring(lua, format, arguments);
    va_end(arguments);
    if (is_mistake || script_is_protected(lua) || !has_had_fault(lua)) {
        return luaL_error(lua, "%s: %s", script_call_name(lua), reason);
    }
    char place[128];
    script_write_place(lua, place, sizeof place);
    const char *call = lua_pushfstring(lua, "%s%s had no effect: ", place, script_call_name(lua));
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, WARNED_KEY);
    if (sim_effects_has_kind(script_call_method(script_running_call(lua))) &&
        script_effects_enter(lua)) {
        sim_effect_explain(script_expect_effect(lua, NULL, NULL), reason, true);
    } else if (lua_getfield(lua, -1, call) == LUA_TNIL) {
        lua_pushboolean(lua, true);
        lua_setfield(lua, -3, call);
        sim_warnings_add_named(&script_of(lua)->world->run->result.warnings, call, reason, ".",
                               false);
    }
    lua_pushnil(lua);
    lua_pushstring(lua, reason);
    return 2;
}

void script_note_replacement(lua_State *lua, const struct sim_pod *pod)
{
    lua_pushinteger(lua, (lua_Integer)script_of(lua)->task_number);
    lua_rawsetp(lua, LUA_REGISTRYINDEX,
                &pod->is_gone); /* The pod's own address may be a key already. */
}

int script_prevented_by_replacement(lua_State *lua, const struct sim_pod *pod, const char *subject)
{
    const bool is_own = lua_rawgetp(lua, LUA_REGISTRYINDEX, &pod->is_gone) == LUA_TNUMBER &&
                        (uint64_t)lua_tointeger(lua, -1) == script_of(lua)->task_number;
    return script_prevented(lua, is_own, "%s was replaced by a pod with another name", subject);
}

bool script_controls_alone(const struct sim_pod *pod)
{
    return pod->world->run->nemesis_count == 0 && !sim_pod_is_kept(pod);
}

int script_resume_succeeded(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    return script_succeeded(lua);
}
