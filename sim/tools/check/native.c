#include "sim/tools/check/native.h"

#include <lauxlib.h>
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/quantity.h"
#include "sim/base/walk_cost.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"

#define KILL_GRACE_S 2.0 /* the time that a worker gets to stop by itself after its time-out */
#define TICK_S       0.1

static const struct preflight_host *host_of(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

static int import_objects(lua_State *lua)
{
    struct import_result result;
    struct import_options options = *host_of(lua)->import_options;
    if (lua_toboolean(lua, 2)) {
        options.release_images = options.target_release_images;
    }
    lua_pushvalue(lua, 1);
    json_t *objects = sim_lua_to_json(lua);
    json_t *model = import_model_of_objects(objects, &options, &result);
    sim_lua_push_json(lua, model);
    json_decref(model);
    json_decref(objects);
    return 1;
}

/* The stack of native.run. */
enum { TASKS_INDEX = 1, TITLE_INDEX, CALLBACK_INDEX, RESULTS_INDEX };

/* A task that has started. It borrows its strings from the Lua task. */
struct job {
    struct sweep_task task;
    lua_Integer number; /* the task's position in Lua */
};

/* One call of native.run. */
struct batch {
    const struct preflight_host *host; /* borrowed */
    lua_State *lua;                    /* borrowed */
    SIM_ARRAY(struct job *) jobs;      /* owned, as is each element */
    struct sweep_state state;
    char note[PROCESS_NOTE_BYTES]; /* why the batch did not end */
};

static int run_in_worker(void *context, void *job, int result_file)
{
    const struct batch *batch = context;
    return sweep_worker_run(&((struct job *)job)->task, batch->host->clockwork, result_file);
}

/* Passes a result to the callback of native.run. Returns false after noting the callback's error. */
static bool report_result(struct batch *batch, const struct job *job)
{
    lua_State *lua = batch->lua;
    lua_pushvalue(lua, CALLBACK_INDEX);
    lua_rawgeti(lua, TASKS_INDEX, job->number);
    lua_rawgeti(lua, RESULTS_INDEX, job->number);
    lua_pushinteger(lua, (lua_Integer)batch->jobs.count);
    if (lua_pcall(lua, 3, 0, 0) != LUA_OK) {
        (void)snprintf(batch->note, sizeof batch->note, "%s", luaL_tolstring(lua, -1, NULL));
        return false;
    }
    batch->state.planned = lua_rawlen(lua, TASKS_INDEX);
    return true;
}

static bool store_result(void *context, const struct process_ended *ended)
{
    struct batch *batch = context;
    const struct job *job = ended->job;
    struct sweep_gathered gathered;
    sweep_gather(ended, &job->task, &gathered);
    sim_lua_push_json(batch->lua, gathered.result);
    lua_rawseti(batch->lua, RESULTS_INDEX, job->number);
    sweep_gathered_clear(&gathered);
    batch->state.ran += 1;
    return lua_isnil(batch->lua, CALLBACK_INDEX) || report_result(batch, job);
}

/* Returns the job of the first task that has not started. */
static struct job *add_job(struct batch *batch)
{
    lua_State *lua = batch->lua;
    struct job *job = sim_calloc(1, sizeof *job);
    *SIM_APPEND(batch->jobs) = job;
    job->number = (lua_Integer)batch->jobs.count;
    RP_ASSERT(lua_rawgeti(lua, TASKS_INDEX, job->number) == LUA_TTABLE);
    RP_ASSERT(lua_getfield(lua, -1, "name") == LUA_TSTRING);
    RP_ASSERT(lua_getfield(lua, -2, "text") == LUA_TSTRING);
    RP_ASSERT(lua_getfield(lua, -3, "seed") == LUA_TNUMBER);
    job->task = (struct sweep_task){.script = {.path = lua_tostring(lua, -3),
                                               .text = lua_tostring(lua, -2),
                                               .seed = (uint64_t)lua_tointeger(lua, -1)},
                                    .scenario = lua_tostring(lua, -3),
                                    .timeout_s = batch->host->timeout_s,
                                    .is_reduced = true};
    static const enum sim_property GUARANTEES[SIM_GUARANTEE_COUNT] = {
        SIM_PROP_KEPT, SIM_PROP_READABLE, SIM_PROP_NOTHING_ELSE, SIM_PROP_AVAILABLE};
    (void)lua_getfield(lua, -4, "skips_guarantees");
    job->task.script.withouts = GUARANTEES;
    job->task.script.without_count = lua_toboolean(lua, -1) ? SIM_GUARANTEE_COUNT : 0;
    lua_pop(lua, 5);
    return job;
}

/* Returns false if the batch did not end. */
static bool run_batch(struct batch *batch, const char *title)
{
    const struct preflight_host *host = batch->host;
    const struct process_pool_spec spec = {.jobs = host->jobs,
                                           .kill_after_s = host->timeout_s + KILL_GRACE_S,
                                           .now = host->clockwork->now,
                                           .work = run_in_worker,
                                           .ended = store_result,
                                           .context = batch};
    struct process_pool *pool = process_pool_new(&spec);
    const double began_s = spec.now();
    bool is_ok = true;
    while (batch->state.ran < batch->state.planned && is_ok && !host->clockwork->is_interrupted()) {
        if (batch->jobs.count < batch->state.planned && process_pool_has_room(pool)) {
            is_ok = process_pool_start(pool, add_job(batch), batch->note) == 0;
        } else {
            batch->state.elapsed_s = spec.now() - began_s;
            host->show_progress(title, &batch->state);
            is_ok = process_pool_wait(pool, TICK_S);
        }
    }
    process_pool_free(pool);
    host->show_progress(title, NULL);
    return is_ok && !host->clockwork->is_interrupted();
}

static int run(lua_State *lua)
{
    luaL_checktype(lua, TASKS_INDEX, LUA_TTABLE);
    const char *title = luaL_checkstring(lua, TITLE_INDEX);
    lua_settop(lua, CALLBACK_INDEX);
    lua_newtable(lua);
    struct batch batch = {.host = host_of(lua),
                          .lua = lua,
                          .state = {.planned = lua_rawlen(lua, TASKS_INDEX)},
                          .note = "interrupted"};
    const bool is_complete = run_batch(&batch, title);
    for (size_t index = 0; index < batch.jobs.count; index += 1) {
        free(batch.jobs.items[index]);
    }
    free(batch.jobs.items);
    return is_complete ? 1 : luaL_error(lua, "%s", batch.note);
}

static int parse_quantity(lua_State *lua)
{
    static const char *const kinds[] = {"size", "rate", "duration", NULL};
    const int kind = luaL_checkoption(lua, 1, NULL, kinds);
    const struct rp_view text = rp_view_text(luaL_checkstring(lua, 2));
    uint64_t bytes = 0;
    int64_t duration_ns = 0;
    const int error = kind == 0   ? rp_quantity_size(text, 1, &bytes)
                      : kind == 1 ? rp_quantity_rate(text, &bytes)
                                  : rp_quantity_duration(text, RP_NS_PER_S, &duration_ns);
    lua_pushinteger(lua, kind == 2                ? duration_ns
                         : bytes > LUA_MAXINTEGER ? LUA_MAXINTEGER
                                                  : (lua_Integer)bytes);
    return error == 0;
}

static int walk_seconds(lua_State *lua)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    RP_ASSERT(rp_release_resolve(rp_view_text(luaL_checkstring(lua, 1)), &release, note));
    const struct sim_assumed_files assumed = {(uint64_t)luaL_checkinteger(lua, 2),
                                              (rp_time_ns)(1e9 / luaL_checknumber(lua, 3))};
    const struct rp_walk_cost cost = sim_walk_cost(rp_release_traits(release)->walk_sorts, assumed,
                                                   0, (uint64_t)luaL_checkinteger(lua, 4));
    lua_pushnumber(lua, (double)cost.duration_ns / 1e9);
    return 1;
}

static int make_folder(lua_State *lua)
{
    lua_pushstring(lua, host_of(lua)->make_folder());
    return 1;
}

struct main_call {
    struct preflight_host *host;
    json_t *request, *response;
};

static void call_main(lua_State *lua, void *context)
{
    static const luaL_Reg functions[] = {
        {"import_objects", import_objects}, {"run", run},
        {"parse_quantity", parse_quantity}, {"walk_seconds", walk_seconds},
        {"make_folder", make_folder},       {NULL, NULL}};
    struct main_call *call = context;
    lua_getglobal(lua, "require");
    lua_pushliteral(lua, "sim.tools.check.model.native");
    lua_call(lua, 1, 1);
    lua_pushlightuserdata(lua, call->host);
    luaL_setfuncs(lua, functions, 1);
    sim_lua_push_function(lua, "sim.tools.check.main", "check");
    sim_lua_push_json(lua, call->request);
    lua_call(lua, 1, 1);
    call->response = sim_lua_to_json(lua);
}

json_t *preflight_check(json_t *request, struct preflight_host *host, struct sim_builder *error_out)
{
    struct main_call call = {host, request, NULL};
    return sim_lua_run(call_main, &call, error_out) == 0 ? call.response : NULL;
}
