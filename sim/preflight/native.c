#include "sim/preflight/native.h"

#include <lauxlib.h>
#include <stdlib.h>

#include "protocol/base/quantity.h"
#include "sim/base/json_value.h"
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
    lua_pushvalue(lua, 1);
    json_t *objects = sim_lua_to_json(lua);
    json_t *model = import_model_of_objects(objects, host_of(lua)->import_options, &result);
    sim_lua_push_json(lua, model);
    json_decref(model);
    json_decref(objects);
    return 1;
}

/* One call of native.run. */
struct batch {
    const struct preflight_host *host; /* borrowed */
    struct sweep_task *tasks;          /* owned */
    json_t *results;                   /* owned; an array in the order of the tasks */
    struct sweep_state state;
};

static int run_in_worker(void *context, void *task, int result_file)
{
    const struct batch *batch = context;
    return sweep_worker_run(task, batch->host->clockwork, result_file);
}

static bool store_result(void *context, const struct process_ended *ended)
{
    struct batch *batch = context;
    const struct sweep_task *task = ended->job;
    struct sweep_gathered gathered;
    sweep_gather(ended, task, &gathered);
    (void)json_array_set(batch->results, (size_t)(task - batch->tasks), gathered.result);
    sweep_gathered_clear(&gathered);
    batch->state.ran += 1;
    return true;
}

/* Returns false with the cause in `note_out` if the batch did not end. */
static bool run_batch(struct batch *batch, const char *title, char note_out[PROCESS_NOTE_BYTES])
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
    size_t started_count = 0;
    int error = 0;
    while (batch->state.ran < batch->state.planned && error == 0 &&
           !host->clockwork->is_interrupted()) {
        if (started_count < batch->state.planned && process_pool_has_room(pool)) {
            error = process_pool_start(pool, &batch->tasks[started_count++], note_out);
        } else {
            batch->state.elapsed_s = spec.now() - began_s;
            host->show_progress(title, &batch->state);
            (void)process_pool_wait(pool, TICK_S);
        }
    }
    process_pool_free(pool);
    host->show_progress(title, NULL);
    return error == 0 && !host->clockwork->is_interrupted();
}

static int run(lua_State *lua)
{
    const char *title = luaL_checkstring(lua, 2);
    char note[PROCESS_NOTE_BYTES] = "interrupted";
    lua_pushvalue(lua, 1);
    json_t *tasks = sim_lua_to_json(lua);
    const size_t count = json_array_size(tasks);
    struct batch batch = {
        host_of(lua), sim_calloc(count + 1, sizeof *batch.tasks), json_array(), {.planned = count}};
    for (size_t index = 0; index < count; index += 1) {
        const json_t *task = json_array_get(tasks, index);
        const char *name = sim_json_get_text(task, "name");
        batch.tasks[index] =
            (struct sweep_task){.script = {.path = name,
                                           .text = sim_json_get_text(task, "text"),
                                           .seed = sim_json_get_count(task, "seed")},
                                .scenario = name,
                                .timeout_s = batch.host->timeout_s,
                                .is_reduced = true};
        (void)json_array_append_new(batch.results, json_null());
    }
    const bool is_complete = run_batch(&batch, title, note);
    sim_lua_push_json(lua, batch.results);
    json_decref(batch.results);
    json_decref(tasks);
    free(batch.tasks);
    return is_complete ? 1 : luaL_error(lua, "%s", note);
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

static int show_table(lua_State *lua)
{
    json_t *document = sim_lua_to_json(lua);
    host_of(lua)->show_table(document);
    json_decref(document);
    return 0;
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
        {"parse_quantity", parse_quantity}, {"show_table", show_table},
        {"make_folder", make_folder},       {NULL, NULL}};
    struct main_call *call = context;
    lua_getglobal(lua, "require");
    lua_pushliteral(lua, "sim.preflight.native");
    lua_call(lua, 1, 1);
    lua_pushlightuserdata(lua, call->host);
    luaL_setfuncs(lua, functions, 1);
    sim_lua_push_function(lua, "sim.preflight.main", "check");
    sim_lua_push_json(lua, call->request);
    lua_call(lua, 1, 1);
    call->response = sim_lua_to_json(lua);
}

json_t *preflight_check(json_t *request, struct preflight_host *host, struct sim_builder *error_out)
{
    struct main_call call = {host, request, NULL};
    return sim_lua_run(call_main, &call, error_out) == 0 ? call.response : NULL;
}
