#include "sim/tools/check/native.h"

#include <lauxlib.h>
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/panic.h"
#include "protocol/base/quantity.h"
#include "sim/base/walk_cost.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/tools/check/sweeps.h"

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
enum { TAKE_INDEX = 1, FINISH_INDEX, TASKS_INDEX };

/* A task that has started. It borrows its strings from the Lua task. */
struct job {
    struct sweep_task task;
    lua_Integer number; /* its position in the table at TASKS_INDEX */
};

/* One call of native.run. */
struct batch {
    const struct preflight_host *host; /* borrowed */
    lua_State *lua;                    /* borrowed */
    SIM_ARRAY(struct job *) jobs;      /* owned, as is each element */
    char note[PROCESS_NOTE_BYTES];     /* empty, or the error that ended the batch */
};

static int run_in_worker(void *context, void *job, int result_file)
{
    const struct batch *batch = context;
    return sweep_worker_run(&((struct job *)job)->task, batch->host->clockwork, result_file);
}

static const char *stop_reason(const struct preflight_host *host)
{
    if (host->clockwork->is_interrupted()) {
        return "signal";
    }
    return host->clockwork->now() >= host->deadline_s ? "budget" : NULL;
}

/* Calls a Lua function, and leaves one value on the stack. Returns true if it has returned a true value. */
static bool call_back(struct batch *batch, int argument_count)
{
    if (lua_pcall(batch->lua, argument_count, 1, 0) != LUA_OK) {
        (void)snprintf(batch->note, sizeof batch->note, "%s", luaL_tolstring(batch->lua, -1, NULL));
        return false;
    }
    return lua_toboolean(batch->lua, -1);
}

/* Passes a result to Lua, and clears `gathered`. Returns false if the batch must end. */
static bool deliver(struct batch *batch, const struct job *job, struct sweep_gathered *gathered)
{
    lua_settop(batch->lua, TASKS_INDEX);
    lua_pushvalue(batch->lua, FINISH_INDEX);
    lua_rawgeti(batch->lua, TASKS_INDEX, job->number);
    sim_lua_push_json(batch->lua, gathered->result);
    sweep_gathered_clear(gathered);
    return call_back(batch, 2);
}

static bool pass_result(void *context, const struct process_ended *ended)
{
    struct batch *batch = context;
    const struct job *job = ended->job;
    if (stop_reason(batch->host) != NULL) { /* The same signal may have killed the worker. */
        return false;
    }
    struct sweep_gathered gathered;
    sweep_gather(ended, &job->task, &gathered);
    sweep_cache_add(batch->host->cache, &job->task, ended, &gathered);
    return deliver(batch, job, &gathered);
}

/* Returns false if the batch must end. */
static bool start_job(struct batch *batch, struct process_pool *pool, struct job *job)
{
    struct sweep_gathered cached;
    return sweep_cache_find(batch->host->cache, &job->task, &cached)
               ? deliver(batch, job, &cached)
               : process_pool_start(pool, job, batch->note) == 0;
}

/* Pops a task from the stack, and returns its job. */
static struct job *add_job(struct batch *batch)
{
    lua_State *lua = batch->lua;
    struct job *job = sim_calloc(1, sizeof *job);
    *SIM_APPEND(batch->jobs) = job;
    job->number = (lua_Integer)batch->jobs.count;
    RP_ASSERT(lua_istable(lua, -1));
    RP_ASSERT(lua_getfield(lua, -1, "name") == LUA_TSTRING);
    RP_ASSERT(lua_getfield(lua, -2, "text") == LUA_TSTRING);
    RP_ASSERT(lua_getfield(lua, -3, "seed") == LUA_TNUMBER);
    job->task = (struct sweep_task){.script = {.path = lua_tostring(lua, -3),
                                               .text = lua_tostring(lua, -2),
                                               .seed = (uint64_t)lua_tointeger(lua, -1)},
                                    .scenario = lua_tostring(lua, -3),
                                    .timeout_s = batch->host->timeout_s,
                                    .is_reduced = true,
                                    .records_reads = batch->host->cache != NULL};
    static const enum sim_property GUARANTEES[SIM_GUARANTEE_COUNT] = {
        SIM_PROP_KEPT, SIM_PROP_READABLE, SIM_PROP_NOTHING_ELSE, SIM_PROP_AVAILABLE};
    (void)lua_getfield(lua, -4, "skips_guarantees");
    job->task.script.has_no_default_limits = true;
    job->task.script.withouts = GUARANTEES;
    job->task.script.without_count = lua_toboolean(lua, -1) ? SIM_GUARANTEE_COUNT : 0;
    (void)lua_getfield(lua, -5, "is_lean");
    job->task.script.is_lean = lua_toboolean(lua, -1);
    lua_pop(lua, 5);
    lua_rawseti(lua, TASKS_INDEX, job->number);
    return job;
}

static void run_batch(struct batch *batch)
{
    const struct preflight_host *host = batch->host;
    const struct process_pool_spec spec = {.jobs = host->jobs,
                                           .kill_after_s = host->timeout_s + KILL_GRACE_S,
                                           .now = host->clockwork->now,
                                           .work = run_in_worker,
                                           .ended = pass_result,
                                           .context = batch};
    struct process_pool *pool = process_pool_new(&spec);
    bool goes_on = true;
    while (goes_on && stop_reason(host) == NULL) {
        lua_settop(batch->lua, TASKS_INDEX);
        lua_pushvalue(batch->lua, TAKE_INDEX);
        if (process_pool_has_room(pool) && call_back(batch, 0)) {
            goes_on = start_job(batch, pool, add_job(batch));
        } else {
            goes_on = batch->note[0] == '\0' && process_pool_running(pool) > 0 &&
                      process_pool_wait(pool, TICK_S);
        }
    }
    process_pool_free(pool);
}

static int run(lua_State *lua)
{
    lua_settop(lua, FINISH_INDEX);
    lua_newtable(lua);
    struct batch batch = {.host = host_of(lua), .lua = lua};
    run_batch(&batch);
    for (size_t index = 0; index < batch.jobs.count; index += 1) {
        free(batch.jobs.items[index]);
    }
    free(batch.jobs.items);
    lua_pushstring(lua, stop_reason(batch.host));
    return batch.note[0] == '\0' ? 1 : luaL_error(lua, "%s", batch.note);
}

static int show_progress(lua_State *lua)
{
    host_of(lua)->show_progress(luaL_checkstring(lua, 1), (uint64_t)luaL_checkinteger(lua, 2),
                                luaL_checknumber(lua, 3));
    return 0;
}

static int print_line(lua_State *lua)
{
    host_of(lua)->print_line(luaL_checkstring(lua, 1));
    return 0;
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
    struct rp_traits traits = *rp_release_traits(release);
    rp_version_limit_traits(rp_version_parse(rp_view_text(lua_tostring(lua, 1))), &traits);
    const struct rp_walk_cost cost =
        sim_walk_cost(traits.walk_sorts, assumed, 0, (uint64_t)luaL_checkinteger(lua, 4));
    lua_pushnumber(lua, (double)cost.duration_ns / 1e9);
    return 1;
}

static int check_folder(lua_State *lua)
{
    lua_pushboolean(lua, host_of(lua)->check_folder(luaL_checkstring(lua, 1)));
    return 1;
}

static int make_folder(lua_State *lua)
{
    lua_pushstring(lua, host_of(lua)->make_folder());
    return 1;
}

/* Passes the record on the stack to a function of sweeps.h, and pushes its answer. */
static int ask_host(lua_State *lua, json_t *(*ask)(const struct preflight_host *, const json_t *))
{
    json_t *question = sim_lua_to_json(lua);
    json_t *answer = ask(host_of(lua), question);
    sim_lua_push_json(lua, answer);
    json_decref(answer);
    json_decref(question);
    return 1;
}

static int sweep(lua_State *lua)
{
    return ask_host(lua, preflight_sweep);
}

static int add_manifests(lua_State *lua)
{
    return ask_host(lua, preflight_add_manifests);
}

static int examine(lua_State *lua)
{
    return ask_host(lua, preflight_examine);
}

static int report(lua_State *lua)
{
    return ask_host(lua, preflight_report);
}

struct main_call {
    const char *module, *function;
    struct preflight_host *host;
    json_t *request, *response;
};

static void call_main(lua_State *lua, void *context)
{
    static const luaL_Reg functions[] = {{"import_objects", import_objects},
                                         {"run", run},
                                         {"parse_quantity", parse_quantity},
                                         {"walk_seconds", walk_seconds},
                                         {"show_progress", show_progress},
                                         {"print_line", print_line},
                                         {"check_folder", check_folder},
                                         {"make_folder", make_folder},
                                         {"sweep", sweep},
                                         {"add_manifests", add_manifests},
                                         {"examine", examine},
                                         {"report", report},
                                         {NULL, NULL}};
    struct main_call *call = context;
    lua_getglobal(lua, "require");
    lua_pushliteral(lua, "sim.tools.check.model.native");
    lua_call(lua, 1, 1);
    lua_pushlightuserdata(lua, call->host);
    luaL_setfuncs(lua, functions, 1);
    sim_lua_push_function(lua, call->module, call->function);
    sim_lua_push_json(lua, call->request);
    lua_call(lua, 1, 1);
    call->response = sim_lua_to_json(lua);
}

json_t *preflight_check(json_t *request, struct preflight_host *host, struct sim_builder *error_out)
{
    struct main_call call = {"sim.tools.check.main", "check", host, request, NULL};
    return sim_lua_run(call_main, &call, error_out) == 0 ? call.response : NULL;
}

json_t *preflight_run_load(const char *function, json_t *request)
{
    struct main_call call = {"sim.tools.check.model.run_load", function, NULL, request, NULL};
    struct sim_builder error = {0};
    if (sim_lua_run(call_main, &call, &error) != 0) {
        rp_panic(__FILE__, __LINE__, error.bytes);
    }
    json_decref(request);
    return call.response;
}
