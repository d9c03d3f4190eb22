/* Coroutines of the story. Each resume is an event of the clock, so it is in the fingerprint;
 * between two waits of a coroutine the virtual clock stands still. */
#include "sim/base/json_value.h"
#include "sim/run/run.h"
#include "sim/script/scheduler/script_story_internal.h"

#include <stdlib.h>

#include "sim/script/record/script_record.h"
#include "sim/script/scheduler/script_effects.h"
#include "sim/truth/ledger.h"
#include "sim/workload/workload.h"

/* What a coroutine costs of the instructions that a script has between sleeps. */
#define TASK_WORK    500u
#define NEVER_CALLED "its function was never called before `run` ended"
#define ONLY_WAITED  "its function only waited until `run` ended"

/* ---- Ends ------------------------------------------------------------------------------------- */

static void end_story(struct script_story *story, const char *error)
{
    const bool is_reported = story->is_dropped || story->clock.end == NULL;
    story->is_dropped = true;
    if (!is_reported) {
        story->clock.end(story->clock.context, error);
    }
}

void script_story_fail(struct script *script)
{
    end_story(script->story, script->error);
}

void script_story_timed_out(struct script *script, const char *place, json_t *fields)
{
    if (script->story->is_dropped) {
        json_decref(fields);
        return;
    }
    sim_world_fail_liveness(script->world, place, fields);
    end_story(script->story, NULL);
}

/* The story returned. What must hold eventually is waited for: else it would never be judged. */
void script_story_end_if_complete(struct script *script)
{
    if (script->story->is_done && !script_story_has_eventually(script->story)) {
        end_story(script->story, NULL);
    }
}

bool script_story_is_dropped(const struct script *script)
{
    return script->story->is_dropped;
}

bool script_story_has_returned(const struct script *script)
{
    return script->story->is_done;
}

/* ---- Tasks ------------------------------------------------------------------------------------ */

rp_time_ns script_now(lua_State *lua)
{
    const struct script_clock *clock = &script_of(lua)->story->clock;
    return clock->now(clock->context);
}

struct script_task *script_running_task(lua_State *lua)
{
    return script_of(lua)->story->running;
}

static void count_task_effect(struct script_task *task)
{
    sim_effect_add(task->effect);
    task->effect = NULL;
}

void script_story_note_call(lua_State *lua, enum script_call_kind kind)
{
    struct script *script = script_of(lua);
    script->effects.call = NULL;
    if (kind == SCRIPT_CALL_FAULT) {
        (void)script_effects_enter(lua);
    }
    if ((kind == SCRIPT_CALL_FAULT || kind == SCRIPT_CALL_WORK) && script->story->running != NULL) {
        count_task_effect(script->story->running);
    }
}

static void run_task(struct script_task *task, int argument_count)
{
    struct script *script = task->script;
    struct script_story *story = script->story;
    int result_count = 0;
    script_rest(script);
    if (script->world != NULL) {
        sim_ledger_catch_up(script->world);
    }
    story->running = task;
    script->task_number = task->is_main ? 0 : task->number;
    int status = lua_resume(task->thread, script->lua, argument_count, &result_count);
    story->running = NULL;
    script->task_number = 0;
    script_record_rest(script);
    script->effects.call = NULL;
    if (status == LUA_YIELD && !script->is_over) {
        RP_ASSERT(result_count == 0 && task->call != NULL);
        return;
    }
    count_task_effect(task);
    if (status != LUA_OK || script->is_over) {
        script_take_error(script, task->thread, status);
        script_story_fail(script);
        return;
    }
    luaL_unref(script->lua, LUA_REGISTRYINDEX, task->thread_reference);
    task->thread = NULL;
    task->next_idle = story->idle;
    story->idle = task;
    story->task_count -= 1;
    if (task->is_main) {
        story->is_done = true;
        script_conditions_at_return(script);
        script_story_end_if_complete(script);
    }
}

static void resume_event(void *context, uint64_t number)
{
    struct script_task *task = context;
    if (task->script->story->is_dropped || task->thread == NULL || task->number != number) {
        return;
    }
    const int argument_count = task->result_count;
    for (int row = 0; row < argument_count; row += 1) {
        lua_rawgeti(task->thread, LUA_REGISTRYINDEX, task->result_references[row]);
        luaL_unref(task->script->lua, LUA_REGISTRYINDEX, task->result_references[row]);
    }
    if (task->call != NULL) {
        count_task_effect(task);
    }
    task->result_count = 0;
    task->call = NULL;
    run_task(task, argument_count);
}

static void do_nothing(void *context, uint64_t argument)
{
    (void)context;
    (void)argument;
}

void script_story_touch(struct script_story *story, rp_time_ns at_ns, uint64_t argument)
{
    story->clock.schedule(story->clock.context, at_ns, do_nothing, NULL, argument);
}

void script_task_resume_now(struct script_task *task)
{
    struct script_story *story = task->script->story;
    RP_ASSERT(story->running == NULL);
    if (!story->is_dropped) {
        script_story_touch(story, 0, task->number);
        resume_event(task, task->number);
    }
}

/* A time that has passed stands for now. */
static void resume_at(struct script_task *task, rp_time_ns at_ns)
{
    struct script_story *story = task->script->story;
    const rp_time_ns now_ns = script_now(task->script->lua);
    task->due_ns = at_ns < now_ns ? now_ns : at_ns;
    task->sequence = ++story->sequence;
    story->clock.schedule(story->clock.context, task->due_ns, resume_event, task, task->number);
}

void script_task_complete(struct script_task *task, lua_CFunction push, const void *data)
{
    struct script *script = task->script;
    const int base = lua_gettop(script->lua);
    if (script->story->is_dropped) {
        return;
    }
    if (push != NULL && !script_pcall_with(script, push, data, LUA_MULTRET)) {
        script_story_fail(script);
        return;
    }
    task->result_count = lua_gettop(script->lua) - base;
    RP_ASSERT(task->result_count <= 2);
    for (int row = task->result_count; row > 0; row -= 1) {
        task->result_references[row - 1] = luaL_ref(script->lua, LUA_REGISTRYINDEX);
    }
    resume_at(task, 0);
}

static void wake_by_wait(void *context, uint64_t argument)
{
    (void)argument;
    script_task_complete(context, NULL, NULL);
}

struct sim_wait script_task_wait(lua_State *lua)
{
    return (struct sim_wait){wake_by_wait, script_running_task(lua)};
}

void script_check_change(lua_State *lua)
{
    if (script_of(lua)->is_condition) {
        luaL_error(lua, "%s: a condition may not change the simulation", script_call_name(lua));
    }
}

void script_check_sleep(lua_State *lua)
{
    const char *call = script_call_name(lua);
    struct script_task *task = script_running_task(lua);
    if (script_of(lua)->is_condition) {
        luaL_error(lua, "%s: a condition may not sleep", call);
    } else if (!lua_isyieldable(lua)) {
        luaL_error(lua, "%s: cannot sleep here (inside a sort, an iterator or a metamethod)", call);
    } else {
        RP_ASSERT(task != NULL && task->thread == lua); /* Scenarios cannot create coroutines. */
        task->call = call;
    }
}

int script_yield(lua_State *lua, lua_KContext context, lua_KFunction next)
{
    struct script_task *task = script_running_task(lua);
    task->call = task->call != NULL ? task->call : script_call_name(lua);
    return lua_yieldk(lua, 0, context, next);
}

int script_sleep(lua_State *lua, rp_time_ns duration_ns, lua_KContext context, lua_KFunction next)
{
    struct script_story *story = script_of(lua)->story;
    const rp_time_ns now_ns = script_now(lua);
    if (duration_ns >= RP_TIME_NEVER - now_ns) {
        return luaL_error(lua, "%s: the time is too far in the future", script_call_name(lua));
    }
    /* Detect a loop of zero-length sleeps, which would never advance virtual time. */
    story->turn_count = story->turn_ns == now_ns ? story->turn_count + 1 : 1;
    story->turn_ns = now_ns;
    if (story->turn_count > story->clock.instant_sleeps_max) {
        script_spend(lua, UINT64_MAX);
    }
    resume_at(story->running, now_ns + duration_ns);
    return script_yield(lua, context, next);
}

/* A coroutine of the function on top of the stack, which is taken. */
static struct script_task *new_task(lua_State *lua)
{
    struct script *script = script_of(lua);
    struct script_story *story = script->story;
    if (story->task_count == story->clock.task_count_max) {
        luaL_error(lua, "more than %d functions are scheduled", (int)story->task_count);
    }
    script_spend(lua, TASK_WORK);
    lua_State *thread = lua_newthread(lua);
    const int reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    lua_xmove(lua, thread, 1);
    struct script_task *task = story->idle;
    if (task != NULL) {
        story->idle = task->next_idle;
    } else {
        task = sim_calloc(1, sizeof *task);
        task->next = story->tasks;
        story->tasks = task;
    }
    story->task_count += 1;
    *task =
        (struct script_task){script, thread, reference, ++story->task_number, .next = task->next};
    return task;
}

/* Makes the coroutine of c:go, c:at or c:every. */
static struct script_task *new_scheduled_task(lua_State *lua)
{
    struct script_task *task = new_task(lua);
    task->effect = script_effects_enter(lua) ? script_expect_effect(lua, "trigger", NULL) : NULL;
    sim_effect_explain(task->effect, NEVER_CALLED, false);
    return task;
}

static int begin_protected(lua_State *lua)
{
    struct script_story *story = script_of(lua)->story;
    lua_rawgeti(lua, LUA_REGISTRYINDEX, story->run_reference);
    struct script_task *task = new_task(lua);
    task->is_main = true;
    lua_rawgeti(lua, LUA_REGISTRYINDEX, story->cluster_reference);
    lua_xmove(lua, task->thread, 1);
    return 0;
}

void script_story_begin(void *context)
{
    struct script *script = context;
    RP_ASSERT(script->story->tasks == NULL);
    if (script_pcall_with(script, begin_protected, NULL, 0)) {
        run_task(script->story->tasks, 1);
    } else {
        script_story_fail(script);
    }
}

/* ---- What the end of the story cuts off -------------------------------------------------------- */

const struct script_task *script_story_next_task(const struct script *script)
{
    const struct script_task *next = NULL;
    for (const struct script_task *task = script->story->tasks; task != NULL; task = task->next) {
        const bool is_earlier = next == NULL || task->due_ns < next->due_ns ||
                                (task->due_ns == next->due_ns && task->sequence < next->sequence);
        next = task->thread != NULL && !task->is_endless && is_earlier ? task : next;
    }
    return next;
}

void script_task_place(const struct script_task *task, char *text_out, size_t text_bytes)
{
    lua_Debug function;
    if (task->call != NULL) {
        script_write_place(task->thread, text_out, text_bytes);
        return;
    }
    lua_pushvalue(task->thread, 1);
    (void)lua_getinfo(task->thread, ">S", &function);
    (void)snprintf(text_out, text_bytes, "%s:%d: ", function.short_src, function.linedefined);
}

/* " at 6 of 1000 files" for a flush that has a node; else "". False: no file is left to flush. */
static bool write_progress(const struct script_task *task, char *text_out, size_t text_bytes)
{
    uint64_t taken_count = 0, wanted_count = 0;
    text_out[0] = '\0';
    if (!sim_workload_progress(task->script->world, task, &taken_count, &wanted_count)) {
        return true;
    }
    (void)snprintf(text_out, text_bytes, " at %llu of %llu files", (unsigned long long)taken_count,
                   (unsigned long long)wanted_count);
    return taken_count < wanted_count;
}

/* A function of c:every has no end, and a message to capture or a protocol event may never come. */
static bool is_unfinished(const struct script_task *task)
{
    char progress[64];
    bool is_beside = task->thread != NULL && !task->is_main && !task->is_endless;
    bool is_listening = task->call != NULL && (strcmp(task->call, "a:capture") == 0 ||
                                               strcmp(task->call, "c:wait_event") == 0);
    return is_beside && !is_listening && write_progress(task, progress, sizeof progress);
}

static void write_hint(const struct script_task *task, FILE *log)
{
    char place[128], progress[64];
    script_task_place(task, place, sizeof place);
    (void)write_progress(task, progress, sizeof progress);
    if (task->call == NULL) {
        (void)fprintf(log,
                      "hint: %sthis function was never called: `run` returned before it was due\n",
                      place);
        return;
    }
    (void)fprintf(log,
                  "hint: %sa concurrent %s was interrupted%s when `run` returned; wait for it with "
                  "c:wait, or use c:every for endless work\n",
                  place, task->call, progress);
}

/* Work that c:go or c:at began and that is not done when the story has returned: a hint in the script's log names the
 * first such call that gets no warning, since the run may pass without the load that it was written for. */
static void hint_at_unfinished(struct script *script)
{
    const struct script_task *first = NULL;
    for (struct script_task *task = script->story->tasks; task != NULL; task = task->next) {
        if (task->effect != NULL && sim_json_get_count(task->effect, "count") == 0) {
            const bool has_begun = task->call != NULL && !task->is_endless;
            sim_effect_explain(task->effect, has_begun ? ONLY_WAITED : NEVER_CALLED, false);
        } else if ((first == NULL || task->number < first->number) && is_unfinished(task)) {
            first = task;
        }
    }
    if (first != NULL && script->log != NULL) {
        write_hint(first, script->log);
    }
}

void script_story_drop(struct script *script)
{
    if (script->story->is_done) {
        hint_at_unfinished(script);
    }
    script->story->is_dropped = true;
    script_record_end(script);
    script_conditions_end(script);
    if (script->story->events.is_watching) {
        sim_protocol_events_watch(script->world, (struct sim_protocol_watch){0});
    }
}

void script_story_new(struct script *script, const struct script_clock *clock)
{
    script->story = sim_calloc(1, sizeof *script->story);
    script->story->clock = *clock;
    script->story->last = &script->story->first;
}

void script_story_free(struct script *script)
{
    struct script_story *story = script->story;
    script_conditions_free(script);
    script_events_clear(&story->events);
    for (struct script_task *task = story->tasks; task != NULL;) {
        struct script_task *next = task->next;
        free(task);
        task = next;
    }
    free(story);
}

void script_story_set(lua_State *lua, int table)
{
    if (!script_get(lua, table, "run") || !lua_isfunction(lua, -1)) {
        luaL_error(lua, "run: expected a function, got %s", luaL_typename(lua, -1));
    }
    script_of(lua)->story->run_reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    script_of(lua)->story->cluster_reference = luaL_ref(lua, LUA_REGISTRYINDEX);
}

/* ---- sleep, now, go, at, every ------------------------------------------------------------------ */

static int call_sleep(lua_State *lua)
{
    return script_sleep(lua, script_draw_duration(lua, 2, "c:sleep"), 0, NULL);
}

static int call_now(lua_State *lua)
{
    lua_pushnumber(lua, (lua_Number)script_now(lua) / (lua_Number)RP_NS_PER_S);
    return 1;
}

static int call_go(lua_State *lua)
{
    script_take_function(lua, 2, "c:go");
    lua_settop(lua, 2);
    resume_at(new_scheduled_task(lua), 0);
    return 0;
}

static int call_at(lua_State *lua)
{
    uint64_t at_ns = script_draw_duration(lua, 2, "c:at");
    script_take_function(lua, 3, "c:at");
    lua_settop(lua, 3);
    resume_at(new_scheduled_task(lua), at_ns);
    return 0;
}

rp_time_ns script_draw_interval(struct script *script, struct sim_range every_ns)
{
    rp_time_ns drawn_ns = sim_rng_range(&script->draw_rng, every_ns);
    return drawn_ns == 0 ? 1 : drawn_ns;
}

/* The upvalues of the coroutine of c:every are the binding, the ends of the interval, and the function. */
static int tick_slept(lua_State *lua, int status, lua_KContext due_ns);

/* Sleeps until the next tick. Ticks count from the first one, and those that have passed are skipped. */
static int tick_returned(lua_State *lua, int status, lua_KContext last_ns)
{
    const struct sim_range every_ns = {(uint64_t)lua_tointeger(lua, lua_upvalueindex(2)),
                                       (uint64_t)lua_tointeger(lua, lua_upvalueindex(3))};
    const rp_time_ns now_ns = script_now(lua);
    const rp_time_ns wait_ns = every_ns.low == every_ns.high
                                   ? every_ns.low - (now_ns - (rp_time_ns)last_ns) % every_ns.low
                                   : script_draw_interval(script_of(lua), every_ns);
    (void)status;
    script_rest(script_of(lua));
    return script_sleep(lua, wait_ns, (lua_KContext)(now_ns + wait_ns), tick_slept);
}

static int tick_slept(lua_State *lua, int status, lua_KContext due_ns)
{
    (void)status;
    lua_settop(lua, 0);
    lua_pushvalue(lua, lua_upvalueindex(4));
    lua_callk(lua, 0, 0, due_ns, tick_returned);
    return tick_returned(lua, LUA_OK, due_ns);
}

static int tick(lua_State *lua)
{
    return tick_returned(lua, LUA_OK, (lua_KContext)script_now(lua));
}

static int call_every(lua_State *lua)
{
    struct sim_range every_ns = script_take_interval(lua, 2, "c:every");
    script_take_function(lua, 3, "c:every");
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_pushinteger(lua, (lua_Integer)every_ns.low);
    lua_pushinteger(lua, (lua_Integer)every_ns.high);
    lua_pushvalue(lua, 3);
    lua_pushcclosure(lua, tick, 4);
    struct script_task *task = new_scheduled_task(lua);
    task->is_endless = true;
    resume_at(task, 0);
    return 0;
}

const struct script_call script_time_calls[] = {
    SCRIPT_CALL("c:sleep", call_sleep, TIME, SLEEPS, "Lets virtual time pass.",
                SCRIPT_PARAMETERS({"duration", SCRIPT_DURATION}), .works_in_drills = true),
    SCRIPT_CALL("c:now", call_now, LOOK, READS, "Returns the virtual time in seconds.",
                .result = "number", .works_in_drills = true),
    SCRIPT_CALL("c:go", call_go, TIME, CHANGES, "Runs a function concurrently.",
                SCRIPT_PARAMETERS({"fn", SCRIPT_FUNCTION}), .works_in_drills = true),
    SCRIPT_CALL("c:at", call_at, TIME, CHANGES, "Runs a function concurrently at a virtual time.",
                SCRIPT_PARAMETERS({"time", SCRIPT_DURATION}, {"fn", SCRIPT_FUNCTION}),
                .works_in_drills = true),
    SCRIPT_CALL("c:every", call_every, TIME, CHANGES, "Runs a function at an interval.",
                SCRIPT_PARAMETERS({"interval", SCRIPT_INTERVAL}, {"fn", SCRIPT_FUNCTION}),
                .works_in_drills = true),
    {0},
};
