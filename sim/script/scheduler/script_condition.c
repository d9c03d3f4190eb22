/* What a story waits for, and what must hold always or in time: looked at after each instant, or each event. */
#include <stdlib.h>

#include "sim/run/run.h"
#include "sim/script/scheduler/script_story_internal.h"
#include "sim/workload/settle.h"

#define DEFAULT_TIMEOUT_NS (300 * RP_NS_PER_S)

/* ---- Conditions -------------------------------------------------------------------------------- */

struct script_condition *script_condition_add(lua_State *lua, enum script_condition_kind kind,
                                              const char *what, rp_time_ns timeout_ns)
{
    struct script *script = script_of(lua);
    struct script_story *story = script->story;
    struct script_condition *condition = calloc(1, sizeof *condition);
    size_t what_bytes = strlen(what) + 1;
    if (condition != NULL) {
        condition->what = malloc(what_bytes);
    }
    if (condition == NULL || condition->what == NULL) {
        free(condition);
        luaL_error(lua, "out of memory");
        return NULL;
    }
    memcpy(condition->what, what, what_bytes);
    condition->kind = kind;
    condition->function_reference = LUA_NOREF;
    rp_time_ns now_ns = sim_world_now(script->world);
    condition->due_ns = timeout_ns == RP_TIME_NEVER ? RP_TIME_NEVER : now_ns + timeout_ns;
    *story->last = condition;
    story->last = &condition->next;
    return condition;
}

void script_condition_end(struct script *script, struct script_condition *condition)
{
    if (condition->is_over) {
        return;
    }
    condition->is_over = true;
    if (condition->kind == SCRIPT_CONDITION_ALWAYS && condition->every_ns.high == 0) {
        script->story->every_event_count -= 1;
    }
    luaL_unref(script->lua, LUA_REGISTRYINDEX, condition->function_reference);
    condition->function_reference = LUA_NOREF;
    if (condition->let_go != NULL) {
        condition->let_go(condition->context);
        condition->let_go = NULL;
    }
}

/* Every function counts as true: a call without its brackets would hold for ever. */
static int refuse_function(lua_State *lua)
{
    lua_Debug about;
    lua_pushvalue(lua, 2); /* the condition */
    (void)lua_getinfo(lua, ">S", &about);
    return luaL_error(lua, "%s:%d: %s: its result is a function: call it, as in n:ready()",
                      about.short_src, about.linedefined, lua_tostring(lua, 1));
}

/* False also when the script is over by an error in it. */
static bool condition_holds(struct script *script, struct script_condition *condition)
{
    if (condition->holds != NULL) {
        return condition->holds(condition->context, script);
    }
    lua_State *lua = script->lua;
    lua_rawgeti(lua, LUA_REGISTRYINDEX, condition->function_reference);
    script_rest(script);
    script->is_condition = true;
    bool is_ok = script_call(script, 0, 1);
    script->is_condition = false;
    if (!is_ok) {
        script_story_fail(script);
        return false;
    }
    if (lua_isfunction(lua, -1)) {
        lua_pop(lua, 1);
        lua_pushcfunction(lua, refuse_function);
        lua_pushstring(lua, condition->what);
        lua_rawgeti(lua, LUA_REGISTRYINDEX, condition->function_reference);
        (void)script_call(script, 2, 0);
        script_story_fail(script);
        return false;
    }
    bool holds = lua_toboolean(lua, -1) != 0;
    lua_pop(lua, 1);
    return holds;
}

static void fail_condition(struct script *script, struct script_condition *condition)
{
    char detail[768];
    (void)snprintf(detail, sizeof detail, "%s", condition->what);
    if (condition->describe != NULL) {
        size_t used = strlen(detail);
        (void)snprintf(detail + used, sizeof detail - used, ": ");
        used = strlen(detail);
        condition->describe(condition->context, script, detail + used, sizeof detail - used);
    }
    enum script_condition_kind kind = condition->kind;
    script_condition_end(script, condition);
    switch (kind) {
    case SCRIPT_CONDITION_WAIT: script_story_timed_out(script, "story/wait", detail); break;
    case SCRIPT_CONDITION_EVENTUALLY:
        sim_world_fail_liveness(script->world, "story/eventually", detail);
        script_story_end_if_complete(script);
        break;
    case SCRIPT_CONDITION_ALWAYS:
        sim_world_fail(script->world, "scenario-check", rp_view_text(""), "story/always", detail);
        break;
    }
}

static void look_at(struct script *script, struct script_condition *condition)
{
    condition->was_looked_at = true;
    bool holds = condition_holds(script, condition);
    if (script->story->is_dropped || condition->is_over) {
        return;
    }
    if (condition->kind == SCRIPT_CONDITION_ALWAYS) {
        if (!holds) {
            fail_condition(script, condition);
        }
        return;
    }
    if (holds) {
        struct script_task *task = condition->task;
        bool is_wait = condition->kind == SCRIPT_CONDITION_WAIT;
        script_condition_end(script, condition);
        if (is_wait) {
            lua_pushboolean(script->lua, 1);
            script_task_wake(task, true);
        } else {
            script_story_end_if_complete(script);
        }
    }
}

static void sweep_conditions(struct script_story *story)
{
    struct script_condition **link = &story->first;
    while (*link != NULL) {
        struct script_condition *condition = *link;
        if (condition->is_over) {
            *link = condition->next;
            free(condition->what);
            free(condition);
        } else {
            link = &condition->next;
        }
    }
    story->last = link;
}

/* After the last event of an instant. */
void script_conditions_after_instant(void *context)
{
    struct script *script = context;
    struct script_story *story = script->story;
    if (story->first == NULL) {
        return;
    }
    struct script_condition *condition = story->first;
    for (; condition != NULL && !story->is_dropped; condition = condition->next) {
        if (!condition->is_over && condition->kind != SCRIPT_CONDITION_ALWAYS) {
            look_at(script, condition);
        }
    }
    condition = story->first;
    rp_time_ns now_ns = sim_world_now(script->world);
    for (; condition != NULL && !story->is_dropped; condition = condition->next) {
        if (!condition->is_over && condition->due_ns <= now_ns) {
            fail_condition(script, condition);
        }
    }
    sweep_conditions(story);
}

void script_conditions_after_event(void *context)
{
    struct script *script = context;
    struct script_story *story = script->story;
    if (story->every_event_count == 0) {
        return;
    }
    struct script_condition *condition = story->first;
    for (; condition != NULL && !story->is_dropped; condition = condition->next) {
        if (!condition->is_over && condition->kind == SCRIPT_CONDITION_ALWAYS &&
            condition->every_ns.high == 0) {
            look_at(script, condition);
        }
    }
}

/* The story returned, and the world lets go of it before this event is over: who is asked after each
 * event is asked now, and who is asked now and then has been asked once. What must hold eventually
 * keeps the story, and then all goes on as before. */
void script_conditions_at_return(struct script *script)
{
    struct script_story *story = script->story;
    struct script_condition *condition = script_story_has_eventually(story) ? NULL : story->first;
    for (; condition != NULL && !story->is_dropped; condition = condition->next) {
        bool is_due = condition->every_ns.high == 0 || !condition->was_looked_at;
        if (!condition->is_over && condition->kind == SCRIPT_CONDITION_ALWAYS && is_due) {
            look_at(script, condition);
        }
    }
}

/* An instant of its own, so that a time that is up is noticed then. */
static void touch_instant(void *context, uint64_t argument)
{
    (void)context;
    (void)argument;
}

static void arm_due(struct script *script, const struct script_condition *condition)
{
    if (condition->due_ns != RP_TIME_NEVER) {
        (void)sim_world_at(script->world, condition->due_ns, touch_instant, script, 0);
    }
}

void script_condition_arm(lua_State *lua, struct script_condition *condition)
{
    arm_due(script_of(lua), condition);
}

static void look_again(void *context, uint64_t number)
{
    struct script *script = context;
    struct script_condition *condition = script->story->first;
    for (; condition != NULL; condition = condition->next) {
        if (!condition->is_over && condition->number == number) {
            break;
        }
    }
    if (condition == NULL || script->story->is_dropped) {
        return;
    }
    (void)sim_world_at(script->world,
                       sim_world_now(script->world) +
                           script_draw_interval(script, condition->every_ns),
                       look_again, script, number);
    look_at(script, condition);
}

void script_conditions_free(struct script_story *story)
{
    for (struct script_condition *condition = story->first; condition != NULL;) {
        struct script_condition *next = condition->next;
        if (condition->let_go != NULL) {
            condition->let_go(condition->context);
        }
        free(condition->what);
        free(condition);
        condition = next;
    }
}

/* ---- wait, settle, always, eventually ----------------------------------------------------------- */

static int return_result(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    return lua_gettop(lua) == 0 ? 0 : 1;
}

static uint64_t option_timeout(lua_State *lua, int index, const char *what)
{
    return lua_isnoneornil(lua, index) ? DEFAULT_TIMEOUT_NS
                                       : script_draw_duration(lua, index, what);
}

static int call_wait(lua_State *lua)
{
    struct script *script = script_of(lua);
    struct script_task *task = script_running_task(lua, "c:wait");
    script_take_function(lua, 2, "c:wait");
    uint64_t timeout_ns = option_timeout(lua, 3, "c:wait: timeout");
    const char *what = lua_isnoneornil(lua, 4) ? "a wait timed out" : script_tostring(lua, 4, NULL);
    struct script_condition *condition =
        script_condition_add(lua, SCRIPT_CONDITION_WAIT, what, timeout_ns);
    condition->task = task;
    lua_pushvalue(lua, 2);
    condition->function_reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    arm_due(script, condition);
    lua_settop(lua, 0);
    return script_yield(lua, task, 0, return_result);
}

static bool is_settled(void *context, struct script *script)
{
    (void)script;
    return sim_settling_is_over(context);
}

static void let_go_settling(void *context)
{
    sim_settling_free(context);
}

static void describe_unsettled(void *context, struct script *script, char *text_out,
                               size_t text_bytes)
{
    (void)script;
    sim_settling_text(context, text_out, text_bytes);
}

static int call_settle(lua_State *lua)
{
    struct script *script = script_of(lua);
    struct script_task *task = script_running_task(lua, "c:settle");
    uint64_t timeout_ns = option_timeout(lua, 2, "c:settle: timeout");
    struct script_condition *condition =
        script_condition_add(lua, SCRIPT_CONDITION_WAIT, "settle timed out", timeout_ns);
    struct sim_settling *settling = sim_settling_new(script_world(lua));
    condition->task = task;
    condition->holds = is_settled;
    condition->context = settling;
    condition->let_go = let_go_settling;
    condition->describe = describe_unsettled;
    arm_due(script, condition);
    lua_settop(lua, 0);
    return script_yield(lua, task, 0, return_result);
}

static int call_eventually(lua_State *lua)
{
    script_check_change(lua, "c:eventually");
    const char *name = script_take_text(lua, 2, "c:eventually: name");
    script_take_function(lua, 3, "c:eventually");
    uint64_t within_ns = script_draw_duration(lua, 4, "c:eventually: within");
    struct script_condition *condition =
        script_condition_add(lua, SCRIPT_CONDITION_EVENTUALLY, name, within_ns);
    lua_pushvalue(lua, 3);
    condition->function_reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    arm_due(script_of(lua), condition);
    return 0;
}

static int call_always(lua_State *lua)
{
    static const char *const keys[] = {"every", NULL};
    script_check_change(lua, "c:always");
    struct script *script = script_of(lua);
    struct script_story *story = script->story;
    const char *name = script_take_text(lua, 2, "c:always: name");
    script_take_function(lua, 3, "c:always");
    struct sim_range every_ns = {0, 0};
    if (!lua_isnoneornil(lua, 4)) {
        script_check_keys(lua, 4, "c:always", keys);
        if (script_get(lua, 4, "every")) {
            every_ns = script_take_interval(lua, -1, "c:always: every");
        }
        lua_pop(lua, 1);
    }
    struct script_condition *condition =
        script_condition_add(lua, SCRIPT_CONDITION_ALWAYS, name, RP_TIME_NEVER);
    condition->every_ns = every_ns;
    lua_pushvalue(lua, 3);
    condition->function_reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    if (every_ns.high == 0) {
        story->every_event_count += 1;
        return 0;
    }
    condition->number = ++story->task_number;
    (void)sim_world_at(script->world, sim_world_now(script->world), look_again, script,
                       condition->number);
    return 0;
}

const luaL_Reg script_condition_methods[] = {
    {"wait", call_wait},
    {"settle", call_settle},
    {"always", call_always},
    {"eventually", call_eventually},
    {NULL, NULL},
};
