/* Calls the Lua modules of the search, and provides the functions that native.lua declares. */
#define _DEFAULT_SOURCE /* for MAP_ANONYMOUS */
#include "sim/tools/search/shrink/shrink.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/times.h>
#include <unistd.h>

#include "protocol/base/quantity.h"
#include "protocol/base/table.h"
#include "protocol/release.h"
#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "sim/base/process/pool.h"
#include "sim/base/process/temporary.h"
#include "sim/base/text.h"
#include "sim/script/api.h"
#include "sim/script/script.h"
#include "sim/script/values/script_literal.h"
#include "sim/tools/search/shrink/trial.h"

static const struct shrink_request *request_of(lua_State *lua)
{
    return shrink_system_of(lua)->request;
}

/* ---- The texts of scenarios ------------------------------------------------------------------- */

static struct rp_view text_argument(lua_State *lua)
{
    size_t length_bytes = 0;
    const char *bytes = luaL_checklstring(lua, 1, &length_bytes);
    return rp_view_make(bytes, length_bytes);
}

static int call_kind(lua_State *lua)
{
    struct rp_view name = text_argument(lua);
    lua_pushstring(
        lua, script_call_text(script_call_named((const char *)name.bytes, name.length_bytes)));
    return 1;
}

static int duration(lua_State *lua)
{
    int64_t duration_ns = 0;
    int error = script_literal_duration(text_argument(lua), SCRIPT_SIGNED, &duration_ns);
    lua_pushinteger(lua, duration_ns);
    return error == 0;
}

static void push_clamped_count(lua_State *lua, uint64_t count)
{
    lua_pushinteger(lua, count > LUA_MAXINTEGER ? LUA_MAXINTEGER : (lua_Integer)count);
}

static int size(lua_State *lua)
{
    uint64_t size_bytes = 0;
    int error = rp_quantity_size(text_argument(lua), 1, &size_bytes);
    push_clamped_count(lua, size_bytes);
    return error == 0;
}

static int range(lua_State *lua)
{
    static const char *const names[] = {"duration", "size", NULL};
    static const enum script_range_kind kinds[] = {SCRIPT_RANGE_DURATION, SCRIPT_RANGE_SIZE};
    struct sim_range parsed = {0};
    enum script_range_kind kind = kinds[luaL_checkoption(lua, 2, NULL, names)];
    int error = script_literal_range(text_argument(lua), kind, &parsed);
    push_clamped_count(lua, parsed.low);
    push_clamped_count(lua, parsed.high);
    return error == 0 ? 2 : 0;
}

static int is_arc_release(lua_State *lua)
{
    enum rp_release release = RP_RELEASE_CURRENT;
    lua_pushboolean(lua, rp_release_parse(text_argument(lua), &release) &&
                             release != RP_RELEASE_CURRENT);
    return 1;
}

static int read_source(lua_State *lua)
{
    struct sim_text text;
    bool is_read = sim_text_read(luaL_checkstring(lua, 1), &text) == 0 &&
                   strlen(text.bytes) == text.length_bytes;
    lua_pushstring(lua, is_read ? text.bytes : NULL);
    sim_text_clear(&text);
    return 1;
}

/* ---- Processes. The first value on the stack is a shrink.Pool, and a job points to its number. - */

static void push_method(lua_State *lua, const char *name, const void *job)
{
    (void)lua_getfield(lua, 1, name);
    lua_pushinteger(lua, job != NULL ? *(const lua_Integer *)job : 0);
}

static bool ask(lua_State *lua, const char *name, const void *job)
{
    push_method(lua, name, job);
    lua_call(lua, 1, 1);
    const bool answer = lua_toboolean(lua, -1);
    lua_pop(lua, 1);
    return answer;
}

/* The worker has a copy of the Lua state. An error must not unwind into the code of its parent. */
static int work(void *lua, void *job, int result_file)
{
    shrink_system_of(lua)->course = &shrink_system_of(lua)->courses[*(lua_Integer *)job];
    push_method(lua, "work", job);
    if (lua_pcall(lua, 1, 1, 0) != LUA_OK) {
        rp_panic(__FILE__, __LINE__, lua_tostring(lua, -1));
    }
    process_report(result_file, lua_tostring(lua, -1), lua_rawlen(lua, -1));
    return 0;
}

static bool on_ended(void *lua, const struct process_ended *ended)
{
    const bool is_killed = ended->is_signalled && ended->signal == SIGKILL;
    push_method(lua, "ended", ended->job);
    lua_pushlstring(lua, ended->output, ended->output_bytes);
    lua_pushstring(lua, ended->is_killed      ? "timed out"
                        : is_killed           ? "killed by another process"
                        : ended->is_signalled ? strsignal(ended->signal)
                                              : "the program exited");
    lua_pushinteger(lua, ended->signal);
    lua_pushboolean(lua, is_killed);
    lua_pushinteger(lua, (lua_Integer)shrink_system_of(lua)->courses[*(lua_Integer *)ended->job]);
    lua_pushstring(lua, ended->noise);
    lua_call(lua, 7, 0);
    return true;
}

static bool is_dropped(void *lua, const void *job)
{
    return ask(lua, "is_dropped", job);
}

static int run_pool(lua_State *lua)
{
    const lua_Integer count = luaL_checkinteger(lua, 2);
    const struct process_pool_spec spec = {.jobs = request_of(lua)->jobs,
                                           .kill_after_s = luaL_checknumber(lua, 3),
                                           .now = request_of(lua)->now,
                                           .work = work,
                                           .ended = on_ended,
                                           .context = lua};
    lua_Integer *jobs = lua_newuserdatauv(lua, (size_t)count * sizeof *jobs, 0), next = 0;
    const size_t courses_bytes = ((size_t)count + 1) * sizeof(uint64_t);
    void *courses =
        mmap(NULL, courses_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sim_must_succeed(courses == MAP_FAILED ? RP_ERR_NOMEM : 0);
    shrink_system_of(lua)->courses = courses;
    struct process_pool *pool = process_pool_new(&spec);
    char note[PROCESS_NOTE_BYTES] = "";
    for (;;) {
        for (; next < count && process_pool_has_room(pool); next += 1) {
            jobs[next] = next + 1;
            if (ask(lua, "is_needed", &jobs[next]) &&
                process_pool_start(pool, &jobs[next], note) != 0) {
                lua_pushstring(lua, note);
                lua_setfield(lua, 1, "start_error");
            }
        }
        if (process_pool_running(pool) == 0 || ask(lua, "is_stopped", NULL)) {
            break;
        }
        (void)process_pool_wait(pool, 0.2);
        process_pool_drop(pool, is_dropped);
    }
    lua_pushboolean(lua, process_pool_running(pool) == 0);
    process_pool_free(pool);
    (void)munmap(courses, courses_bytes);
    return 1;
}

/* ---- Other callbacks -------------------------------------------------------------------------- */

static int simulate(lua_State *lua)
{
    shrink_simulate(lua, NULL);
    return 1;
}

static int run_other_program(lua_State *lua)
{
    char *ending = shrink_run_other_program(shrink_system_of(lua), lua_tostring(lua, 1));
    lua_pushstring(lua, ending);
    free(ending);
    return 1;
}

static int open_record(lua_State *lua)
{
    struct shrink_system *system = shrink_system_of(lua);
    system->record = tmpfile();
    lua_pushstring(lua, system->record == NULL ? strerror(errno) : NULL);
    return 1;
}

static int close_record(lua_State *lua)
{
    struct shrink_system *system = shrink_system_of(lua);
    luaL_Buffer text;
    char block[4096];
    luaL_buffinit(lua, &text);
    rewind(system->record);
    for (size_t count = 0; (count = fread(block, 1, sizeof block, system->record)) > 0;) {
        luaL_addlstring(&text, block, count);
    }
    (void)fclose(system->record);
    system->record = NULL;
    luaL_pushresult(&text);
    return 1;
}

static int hash(lua_State *lua)
{
    lua_pushinteger(lua, (lua_Integer)rp_table_hash(rp_view_text(luaL_checkstring(lua, 1))));
    return 1;
}

static int now(lua_State *lua)
{
    lua_pushnumber(lua, request_of(lua)->now());
    return 1;
}

static int cpu_s(lua_State *lua)
{
    struct tms used;
    (void)times(&used);
    const clock_t ticks = used.tms_utime + used.tms_stime + used.tms_cutime + used.tms_cstime;
    lua_pushnumber(lua, (double)ticks / (double)sysconf(_SC_CLK_TCK));
    return 1;
}

static int is_interrupted(lua_State *lua)
{
    lua_pushboolean(lua, request_of(lua)->is_interrupted());
    return 1;
}

static int show_progress(lua_State *lua)
{
    const struct shrink_progress progress = {.phase = luaL_checkstring(lua, 1),
                                             .fault_count = (size_t)luaL_checkinteger(lua, 2),
                                             .run_count = (uint64_t)luaL_checkinteger(lua, 3),
                                             .run_s = luaL_checknumber(lua, 4)};
    request_of(lua)->on_progress(&progress);
    return 0;
}

/* ---- Calling Lua ------------------------------------------------------------------------------ */

void shrink_open_native(lua_State *lua, struct shrink_system *system)
{
    const luaL_Reg functions[] = {
        {"call_kind", call_kind},
        {"duration", duration},
        {"size", size},
        {"range", range},
        {"is_arc_release", is_arc_release},
        {"read_source", read_source},
        {"run_pool", run_pool},
        {"simulate", simulate},
        {"run_other_program", run_other_program},
        {"tables", script_push_tables},
        {"witness", system->witness},
        {"open_record", open_record},
        {"close_record", close_record},
        {"hash", hash},
        {"now", now},
        {"cpu_s", cpu_s},
        {"is_interrupted", is_interrupted},
        {"show_progress", show_progress},
        {NULL, NULL},
    };
    lua_getglobal(lua, "require");
    lua_pushliteral(lua, "sim.tools.search.shrink.native");
    lua_call(lua, 1, 1);
    lua_pushlightuserdata(lua, system);
    luaL_setfuncs(lua, functions, 1);
    lua_pop(lua, 1);
}

struct call {
    struct shrink_system system;
    const char *module, *function;
    json_t *argument, *result;
};

static void call_function(lua_State *lua, void *context)
{
    struct call *call = context;
    shrink_open_native(lua, &call->system);
    sim_lua_push_function(lua, call->module, call->function);
    sim_lua_push_json(lua, call->argument);
    lua_call(lua, 1, 1);
    call->result = sim_lua_to_json(lua);
}

json_t *shrink_call(struct shrink_system system, const char *module, const char *function,
                    json_t *argument)
{
    struct call call = {system, module, function, argument, NULL};
    struct sim_builder error = {0};
    if (sim_lua_run(call_function, &call, &error) != 0) {
        rp_panic(__FILE__, __LINE__, error.bytes);
    }
    return call.result;
}

/* ---- The search ------------------------------------------------------------------------------- */

struct script_options shrink_script_options(const struct shrink_request *request,
                                            const char *small_path)
{
    struct script_options options = {.path = small_path,
                                     .manifests = request->manifests,
                                     .seed = request->seed,
                                     .withouts = request->withouts,
                                     .without_count = request->without_count};
    if (small_path == NULL) {
        options.path = request->path;
        options.sets = request->sets;
        options.set_count = request->set_count;
        options.is_no_loss = request->is_no_loss;
    }
    return options;
}

json_t *shrink_arguments(const struct shrink_request *request, const char *small_path)
{
    const struct script_options options = shrink_script_options(request, small_path);
    return script_arguments(&options);
}

json_t *shrink_make_small(const struct shrink_request *request)
{
    json_t *document = json_pack(
        "{so so so ss? sb sb sf sf so so?}", "path", json_string_nocheck(request->path), "seed",
        json_sprintf("%" PRIu64, request->seed), "arguments", shrink_arguments(request, NULL),
        "property", request->property, "is_faults_only", request->is_faults_only, "is_no_loss",
        request->is_no_loss, "timeout_s", request->timeout_s, "budget_s", request->budget_s,
        "tries_max", sim_json_count(request->tries_max), "passes_with",
        json_string_nocheck(request->passes_with));
    json_object_update_new(document,
                           json_pack("{sb sf si sb}", "is_verbose", request->is_verbose,
                                     "cpu_max_s", request->cpu_max_s, "jobs", (int)request->jobs,
                                     "has_manifests", request->manifests != NULL));
    char *folder = sim_format("%s/replisim-other-XXXXXX", process_temporary_root());
    const bool has_folder = request->passes_with != NULL && process_temporary_folder(folder);
    json_t *small = shrink_call(
        (struct shrink_system){.request = request, .folder = has_folder ? folder : NULL},
        "sim.tools.search.shrink.main", "run", document);
    if (has_folder) {
        process_temporary_remove(folder);
    }
    free(folder);
    json_decref(document);
    return small;
}

json_t *shrink_render(const char *function, json_t *written)
{
    return shrink_call((struct shrink_system){0}, "sim.tools.search.shrink.file", function,
                       written);
}
