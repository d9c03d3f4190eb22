/* Coroutines of the story. Each resume is an event of the world's queue, so it is in the fingerprint;
 * between two waits of a coroutine the virtual clock stands still. */
#include "sim/run/run.h"
#include "sim/script/scheduler/script_story_internal.h"
#include "sim/workload/workload.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "sim/cluster/pod.h"
#include "sim/script/record/script_record.h"

/* What a coroutine costs of the instructions that a script has between sleeps. */
#define TASK_WORK 500u
/* Sleeps that may begin at one moment. */
#define TURNS_MAX 200000u

/* ---- Ends ------------------------------------------------------------------------------------- */

void script_story_fail(struct script *script)
{
    struct script_story *story = script->story;
    if (!story->is_dropped) {
        story->is_dropped = true;
        sim_world_story_error(script->world, script->error);
    }
}

void script_story_timed_out(struct script *script, const char *place, const char *detail)
{
    struct script_story *story = script->story;
    if (story->is_dropped) {
        return;
    }
    sim_world_fail_liveness(script->world, place, detail);
    story->is_dropped = true;
    sim_world_story_done(script->world);
}

bool script_story_has_eventually(const struct script_story *story)
{
    const struct script_condition *condition = story->first;
    for (; condition != NULL; condition = condition->next) {
        if (condition->kind == SCRIPT_CONDITION_EVENTUALLY && !condition->is_over) {
            return true;
        }
    }
    return false;
}

/* The story returned. What must hold eventually is waited for: else it would never be judged. */
void script_story_end_if_complete(struct script *script)
{
    struct script_story *story = script->story;
    if (story->is_done && !story->is_dropped && !script_story_has_eventually(story)) {
        story->is_dropped = true;
        sim_world_story_done(script->world);
    }
}

uint64_t script_story_task(const struct script *script)
{
    const struct script_task *task = script->story == NULL ? NULL : script->story->running;
    return task == NULL || task->is_main ? 0 : task->number;
}

bool script_story_is_dropped(const struct script *script)
{
    return script->story->is_dropped;
}

/* ---- Tasks ------------------------------------------------------------------------------------ */

static void free_task(struct script_task *task)
{
    lua_State *lua = task->script->lua;
    luaL_unref(lua, LUA_REGISTRYINDEX, task->thread_reference);
    luaL_unref(lua, LUA_REGISTRYINDEX, task->result_reference);
    task->thread_reference = LUA_NOREF;
    task->result_reference = LUA_NOREF;
    task->thread = NULL;
    task->next_idle = task->script->story->idle;
    task->script->story->idle = task;
}

static void run_task(struct script_task *task, int argument_count)
{
    struct script *script = task->script;
    struct script_story *story = script->story;
    int result_count = 0;
    script_rest(script);
    story->running = task;
    int status = lua_resume(task->thread, script->lua, argument_count, &result_count);
    story->running = NULL;
    script_record_rest(script);
    if (status == LUA_YIELD && !script->is_over) {
        lua_pop(task->thread, result_count);
        return;
    }
    if (status == LUA_ERRMEM) {
        script_out_of_memory(script, task->thread);
    }
    if (status != LUA_OK || script->is_over) {
        script_take_error(script, task->thread);
        script_story_fail(script);
        return;
    }
    bool is_main = task->is_main;
    free_task(task);
    if (is_main) {
        story->is_done = true;
        script_conditions_at_return(script);
        script_story_end_if_complete(script);
    }
}

static void resume_event(void *context, uint64_t number)
{
    struct script_task *task = context;
    struct script *script = task->script;
    if (script->story->is_dropped || task->thread == NULL || task->number != number) {
        return;
    }
    task->is_waiting = false;
    task->call = NULL;
    int argument_count = 0;
    if (task->result_reference != LUA_NOREF) {
        lua_rawgeti(task->thread, LUA_REGISTRYINDEX, task->result_reference);
        luaL_unref(script->lua, LUA_REGISTRYINDEX, task->result_reference);
        task->result_reference = LUA_NOREF;
        argument_count = 1;
    }
    run_task(task, argument_count);
}

void script_task_wake(struct script_task *task, bool has_result)
{
    struct script *script = task->script;
    if (has_result) {
        /* Out of memory here has no protection above it: then there is no result. */
        task->result_reference = luaL_ref(script->lua, LUA_REGISTRYINDEX);
    }
    (void)sim_world_at(script->world, sim_world_now(script->world), resume_event, task,
                       task->number);
}

static void wake_by_wait(void *context, int error)
{
    struct script_task *task = context;
    (void)error; /* a node that died first has stopped as well */
    if (!task->script->story->is_dropped) {
        script_task_wake(task, false);
    }
}

struct sim_wait script_task_wait(struct script_task *task)
{
    struct sim_wait wait = {wake_by_wait, task};
    return wait;
}

struct script_task *script_running_task(lua_State *lua, const char *call)
{
    script_check_sleep(lua, call);
    struct script_story *story = script_of(lua)->story;
    if (story == NULL || story->running == NULL || story->running->thread != lua) {
        luaL_error(lua, "%s: only the story may sleep", call);
        return NULL;
    }
    story->running->call = call;
    return story->running;
}

int script_yield(lua_State *lua, struct script_task *task, lua_KContext context, lua_KFunction next)
{
    task->is_waiting = true;
    return lua_yieldk(lua, 0, context, next);
}

/* Who sleeps for no time stays at one moment for ever. */
static void check_turns(lua_State *lua, struct script_story *story, rp_time_ns now_ns)
{
    if (story->turn_ns != now_ns) {
        story->turn_ns = now_ns;
        story->turn_count = 0;
    }
    story->turn_count += 1;
    if (story->turn_count > TURNS_MAX) {
        script_spend(lua, UINT64_MAX);
    }
}

int script_sleep(lua_State *lua, struct script_task *task, rp_time_ns duration_ns,
                 lua_KContext context, lua_KFunction next)
{
    struct sim_world *world = task->script->world;
    check_turns(lua, task->script->story, sim_world_now(world));
    (void)sim_world_at(world, sim_world_now(world) + duration_ns, resume_event, task, task->number);
    return script_yield(lua, task, context, next);
}

static struct script_task *find_free_task(struct script *script)
{
    struct script_task *task = script->story->idle;
    if (task != NULL) {
        script->story->idle = task->next_idle;
    } else {
        task = calloc(1, sizeof *task);
        if (task == NULL) {
            return NULL;
        }
        task->script = script;
        task->thread_reference = task->result_reference = LUA_NOREF;
        task->next = script->story->tasks;
        script->story->tasks = task;
    }
    return task;
}

/* A coroutine of the function on top of the stack, which is taken. Raises out of memory. */
static struct script_task *new_task(lua_State *lua)
{
    struct script *script = script_of(lua);
    script_spend(lua, TASK_WORK);
    lua_State *thread = lua_newthread(lua);
    struct script_task *task = find_free_task(script);
    if (task == NULL) {
        luaL_error(lua, "out of memory");
        return NULL;
    }
    task->thread_reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    lua_xmove(lua, thread, 1);
    task->thread = thread;
    task->number = ++script->story->task_number;
    task->is_main = task->is_endless = task->is_waiting = false;
    task->call = NULL;
    return task;
}

/* ---- The world's side -------------------------------------------------------------------------- */

static int begin_protected(lua_State *lua)
{
    struct script_story *story = script_of(lua)->story;
    lua_rawgeti(lua, LUA_REGISTRYINDEX, story->run_reference);
    struct script_task *task = new_task(lua);
    task->is_main = true;
    lua_rawgeti(lua, LUA_REGISTRYINDEX, story->cluster_reference);
    lua_xmove(lua, task->thread, 1);
    lua_pushlightuserdata(lua, task);
    return 1;
}

static void begin(void *context)
{
    struct script *script = context;
    lua_pushcfunction(script->lua, begin_protected);
    if (!script_call(script, 0, 1)) {
        script_story_fail(script);
        return;
    }
    struct script_task *task = lua_touserdata(script->lua, -1);
    lua_pop(script->lua, 1);
    run_task(task, 1);
}

/* ---- What the end of the story cuts off -------------------------------------------------------- */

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

/* What c:every repeats has no end, and a message to capture may never come. */
static bool is_unfinished(const struct script_task *task)
{
    char progress[64];
    bool is_beside = task->thread != NULL && !task->is_main && !task->is_endless;
    bool is_capture = task->call != NULL && strcmp(task->call, "a:capture") == 0;
    return is_beside && !is_capture && write_progress(task, progress, sizeof progress);
}

static void write_hint(const struct script_task *task, FILE *log)
{
    char place[128], progress[64];
    script_write_place(task->thread, place, sizeof place);
    (void)write_progress(task, progress, sizeof progress);
    if (task->call == NULL) {
        lua_Debug function;
        lua_pushvalue(task->thread, 1);
        (void)lua_getinfo(task->thread, ">S", &function);
        (void)fprintf(
            log, "hint: %s:%d: this function was never called: the story ended before its time\n",
            function.short_src, function.linedefined);
        return;
    }
    (void)fprintf(
        log,
        "hint: %s%s beside the story was cut off%s when the story ended; wait for it with "
        "c:wait, or repeat with c:every what has no end\n",
        place, task->call, progress);
}

/* Work that c:go or c:at began and that is not done when the story has returned: a hint in the script's log names the
 * first such call, since the run may pass without the load that it was written for. */
static void hint_at_unfinished(struct script *script)
{
    const struct script_task *first = NULL;
    for (struct script_task *task = script->story->tasks; task != NULL; task = task->next) {
        if ((first == NULL || task->number < first->number) && is_unfinished(task)) {
            first = task;
        }
    }
    if (first != NULL && script->log != NULL) {
        write_hint(first, script->log);
    }
}

static void drop(void *context)
{
    struct script *script = context;
    if (script->story->is_done) {
        hint_at_unfinished(script);
    }
    script->story->is_dropped = true;
    script_record_end(script);
    struct script_condition *condition = script->story->first;
    for (; condition != NULL; condition = condition->next) {
        script_condition_end(script, condition);
    }
    script_attackers_end(script);
}

int script_story_new(struct script *script)
{
    struct script_story *story = calloc(1, sizeof *story);
    if (story == NULL) {
        return RP_ERR_NOMEM;
    }
    story->face.context = script;
    story->face.begin = begin;
    story->face.instant = script_conditions_after_instant;
    story->face.event = script_conditions_after_event;
    story->face.dropped = drop;
    story->last = &story->first;
    story->run_reference = story->cluster_reference = LUA_NOREF;
    script->story = story;
    return 0;
}

void script_story_free(struct script_story *story)
{
    if (story == NULL) {
        return;
    }
    script_conditions_free(story);
    for (struct script_task *task = story->tasks; task != NULL;) {
        struct script_task *next = task->next;
        free(task);
        task = next;
    }
    free(story);
}

const struct sim_story *script_story_face(struct script *script)
{
    return &script->story->face;
}

void script_story_set(struct script *script)
{
    script->story->run_reference = luaL_ref(script->lua, LUA_REGISTRYINDEX);
    script->story->cluster_reference = luaL_ref(script->lua, LUA_REGISTRYINDEX);
}

/* ---- sleep, now, go, at, every ------------------------------------------------------------------ */

static int return_nothing(lua_State *lua, int status, lua_KContext context)
{
    (void)lua;
    (void)status;
    (void)context;
    return 0;
}

static int call_sleep(lua_State *lua)
{
    struct script_task *task = script_running_task(lua, "c:sleep");
    uint64_t duration_ns = script_draw_duration(lua, 2, "c:sleep");
    return script_sleep(lua, task, duration_ns, 0, return_nothing);
}

static int call_now(lua_State *lua)
{
    script_check_self(lua, "c:now");
    rp_time_ns now_ns = sim_world_now(script_of(lua)->world);
    lua_pushnumber(lua, (lua_Number)now_ns / (lua_Number)RP_NS_PER_S);
    return 1;
}

static int call_go(lua_State *lua)
{
    script_check_change(lua, "c:go");
    script_take_function(lua, 2, "c:go");
    lua_settop(lua, 2);
    script_task_wake(new_task(lua), false);
    return 0;
}

static int call_at(lua_State *lua)
{
    script_check_change(lua, "c:at");
    struct script *script = script_of(lua);
    uint64_t at_ns = script_draw_duration(lua, 2, "c:at");
    script_take_function(lua, 3, "c:at");
    lua_settop(lua, 3);
    struct script_task *task = new_task(lua);
    rp_time_ns now_ns = sim_world_now(script->world);
    (void)sim_world_at(script->world, at_ns < now_ns ? now_ns : at_ns, resume_event, task,
                       task->number);
    return 0;
}

/* Of `every`, which may be a range. */
rp_time_ns script_draw_interval(struct script *script, struct sim_range every_ns)
{
    rp_time_ns drawn_ns = sim_rng_range(&script->draw_rng, every_ns);
    return drawn_ns == 0 ? 1 : drawn_ns;
}

rp_time_ns script_next_tick(struct script *script, struct sim_range every_ns, rp_time_ns due_ns,
                            rp_time_ns now_ns)
{
    if (due_ns > now_ns) {
        return due_ns;
    }
    return every_ns.low == every_ns.high
               ? due_ns + ((now_ns - due_ns) / every_ns.low + 1) * every_ns.low
               : now_ns + script_draw_interval(script, every_ns);
}

struct sim_range script_take_interval(lua_State *lua, int index, const char *what)
{
    struct sim_range every_ns = script_take_duration_range(lua, index, what);
    if (every_ns.high == 0) {
        luaL_error(lua, "%s: the interval is zero", what);
    }
    return every_ns;
}

/* The coroutine of `every`: upvalues are the ends of the interval, and the function. */
static int tick_slept(lua_State *lua, int status, lua_KContext next_ns);

static int tick_returned(lua_State *lua, int status, lua_KContext next_ns)
{
    struct script *script = script_of(lua);
    struct sim_range every_ns = {(uint64_t)lua_tointeger(lua, lua_upvalueindex(1)),
                                 (uint64_t)lua_tointeger(lua, lua_upvalueindex(2))};
    rp_time_ns now_ns = sim_world_now(script->world);
    rp_time_ns due_ns = script_next_tick(script, every_ns, (rp_time_ns)next_ns, now_ns);
    (void)status;
    script_rest(script);
    return script_sleep(lua, script->story->running, due_ns - now_ns, (lua_KContext)due_ns,
                        tick_slept);
}

static int tick_slept(lua_State *lua, int status, lua_KContext next_ns)
{
    (void)status;
    lua_settop(lua, 0);
    lua_pushvalue(lua, lua_upvalueindex(3));
    lua_callk(lua, 0, 0, next_ns, tick_returned);
    return tick_returned(lua, LUA_OK, next_ns);
}

static int tick(lua_State *lua)
{
    rp_time_ns now_ns = sim_world_now(script_of(lua)->world);
    return tick_returned(lua, LUA_OK, (lua_KContext)now_ns);
}

static int call_every(lua_State *lua)
{
    script_check_change(lua, "c:every");
    struct sim_range every_ns = script_take_interval(lua, 2, "c:every");
    script_take_function(lua, 3, "c:every");
    lua_settop(lua, 3);
    lua_pushinteger(lua, (lua_Integer)every_ns.low);
    lua_pushinteger(lua, (lua_Integer)every_ns.high);
    lua_rotate(lua, 3, -1);
    lua_pushcclosure(lua, tick, 3);
    struct script_task *task = new_task(lua);
    task->is_endless = true;
    script_task_wake(task, false);
    return 0;
}

const luaL_Reg script_story_methods[] = {
    {"sleep", call_sleep}, {"now", call_now},     {"go", call_go},
    {"at", call_at},       {"every", call_every}, {NULL, NULL},
};
