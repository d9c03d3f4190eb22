/* One real process: its start and end, the calls of driver functions, and its reports. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "protocol/base/list.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/cluster/report.h"
#include "sim/cluster/world_state.h"
#include "sim/tools/live/driver/driver_internal.h"
#include "sim/tools/live/driver/http_internal.h"

/* Time limits of a whole call. Time during which the process is paused does not count. */
#define CALL_TIMEOUT_NS    (60 * RP_NS_PER_S)
#define REPORT_TIMEOUT_NS  (10 * RP_NS_PER_S)
#define REFRESH_TIMEOUT_NS (2 * RP_NS_PER_S)

/* Once the whole cluster has been idle for QUIET_NS, a process is polled less often. */
#define QUIET_NS         RP_NS_PER_S
#define IDLE_INTERVAL_NS (4 * SIM_REPORT_INTERVAL_NS)

#define START_MAX_NS                                                                               \
    (2 * RP_NS_PER_S) /* the longest delay of SIGTERM for a process that is starting */

/* Large manifests take long to read. Polls are spaced so that all processes' together take 1/4 of the CPU time. */
#define POLL_COST_FACTOR 4

/* The first result of a step in runtime.lua. */
enum step_outcome { STEP_REQUEST = 1, STEP_RETURNED, STEP_FAILED, STEP_DRIVER_ERROR };

/* A running function of the driver. It is over when it has no exchange. */
struct call {
    struct live_process *process;
    int step; /* a Lua reference to the function that resumes it */
    struct http_exchange *exchange;
    rp_time_ns asked_ns;    /* true time */
    rp_time_ns deadline_ns; /* by uv_hrtime */
    int result;             /* a Lua reference, or LUA_NOREF */
    char *error;            /* owned */
    void (*done)(void *context, json_t *result, const char *error);
    void *context;
    struct call *previous, *next;
};

struct live_process {
    struct live_driver *driver;
    struct sim_pod *pod;
    struct supervisor supervisor;
    char *control_address; /* owned */
    int state;             /* a Lua reference to the process's table in runtime.lua */
    uv_timer_t timer;
    uv_poll_t exit_watch;
    int closing_count; /* the handles that live_process_free is still closing */
    bool is_stop_wanted;
    rp_time_ns started_ns;   /* by uv_hrtime */
    bool is_terminated;      /* SIGTERM was sent */
    rp_time_ns paused_ns;    /* when the pause began, by uv_hrtime; 0 if it is not paused */
    rp_time_ns polled_ns;    /* by uv_hrtime */
    rp_time_ns poll_cost_ns; /* the CPU time that Lua has spent on the latest poll */
    int64_t clock_offset_ns;
    struct call *calls, *last_call;
    struct call *report_call; /* one of `calls`, or NULL */
    struct sim_report report;
    int report_table; /* a Lua reference, which keeps the strings of `report` alive */
    struct sim_reported_file *files;
    struct sim_reported_member *members;
};

static lua_State *push_state(const struct live_process *process)
{
    (void)lua_rawgeti(process->driver->lua, LUA_REGISTRYINDEX, process->state);
    return process->driver->lua;
}

/* ---- Reports ----------------------------------------------------------------------------------- */

/* These functions read a field of the table on top of the stack. A view is valid as long as the table. */
static struct rp_view get_view(lua_State *lua, const char *key)
{
    size_t length = 0;
    (void)lua_getfield(lua, -1, key);
    const char *text = luaL_optlstring(lua, -1, "", &length);
    lua_pop(lua, 1);
    return rp_view_make(text, length);
}

static lua_Integer get_integer(lua_State *lua, const char *key)
{
    const int type = lua_getfield(lua, -1, key);
    const lua_Integer value =
        type == LUA_TBOOLEAN ? lua_toboolean(lua, -1) : lua_tointeger(lua, -1);
    lua_pop(lua, 1);
    return value;
}

static json_t *get_counters(lua_State *lua, const char *key)
{
    json_t *object = lua_getfield(lua, -1, key) == LUA_TTABLE ? json_object() : NULL;
    for (lua_pushnil(lua); object != NULL && lua_next(lua, -2) != 0;) {
        const char *name = lua_tostring(lua, -2);
        (void)json_object_set_new_nocheck(object, name, sim_lua_to_json(lua));
    }
    lua_pop(lua, object != NULL ? 1 : 2);
    return object;
}

static void read_files(struct live_process *process, lua_State *lua)
{
    (void)lua_getfield(lua, -1, "files");
    const size_t count = lua_rawlen(lua, -1);
    free(process->files);
    process->files = sim_calloc(count + 1, sizeof *process->files);
    for (size_t index = 0; index < count; index += 1) {
        (void)lua_rawgeti(lua, -1, (lua_Integer)index + 1);
        process->files[index] = (struct sim_reported_file){
            get_view(lua, "path"), get_view(lua, "sha256"), get_view(lua, "origin_node_id"),
            get_integer(lua, "size_bytes"), (uint64_t)get_integer(lua, "lsn")};
        lua_pop(lua, 1);
    }
    lua_pop(lua, 1);
    process->report.files = process->files;
    process->report.file_count = count;
}

static void read_members(struct live_process *process, lua_State *lua)
{
    SIM_ARRAY(struct sim_reported_member) members = {0};
    const bool is_known = lua_getfield(lua, -1, "members") == LUA_TTABLE;
    for (lua_Integer index = 1; is_known && index <= luaL_len(lua, -1); index += 1) {
        (void)lua_rawgeti(lua, -1, index);
        *SIM_APPEND(members) =
            (struct sim_reported_member){get_view(lua, "id"), get_view(lua, "state")};
        lua_pop(lua, 1);
    }
    lua_pop(lua, 1);
    free(process->members);
    process->report.members = process->members = members.items;
    process->report.member_count = members.count;
}

static void read_report(struct live_process *process, lua_State *lua)
{
    struct sim_report *report = &process->report;
    report->is_ready = get_integer(lua, "ready") != 0;
    report->is_query_gated = get_integer(lua, "query_gated") != 0;
    report->is_busy = get_integer(lua, "busy") != 0;
    report->has_registrations = get_integer(lua, "has_registrations") != 0;
    report->is_leader = get_integer(lua, "is_leader") != 0;
    report->term = (uint64_t)get_integer(lua, "term");
    report->applied_index = (uint64_t)get_integer(lua, "applied_index");
    report->leader_id = get_view(lua, "leader_id");
    report->primary_id = get_view(lua, "primary_id");
    report->alias = get_view(lua, "alias");
    json_decref(report->status);
    json_decref(report->stats);
    report->status = get_counters(lua, "status");
    report->stats = get_counters(lua, "stats");
    read_members(process, lua);
    const uint64_t files_version = (uint64_t)get_integer(lua, "files_version");
    if (files_version != report->files_version) {
        report->files_version = files_version;
        read_files(process, lua);
    }
}

/* ---- Calls ------------------------------------------------------------------------------------- */

static void on_exchange_done(void *context);

static rp_time_ns cpu_time_ns(void)
{
    struct timespec time = {0};
    (void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return (rp_time_ns)time.tv_sec * RP_NS_PER_S + (rp_time_ns)time.tv_nsec;
}

/* Runs the function until it needs a response or is over. It gets the result of its exchange, if it has one. */
static void resume_call(struct call *call)
{
    struct live_driver *driver = call->process->driver;
    lua_State *lua = driver->lua;
    const struct http_exchange *exchange = call->exchange;
    (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, call->step);
    lua_pushstring(lua, exchange != NULL ? exchange->error : NULL);
    lua_pushlstring(lua, exchange != NULL ? exchange->response.bytes : "",
                    exchange != NULL ? exchange->response.length_bytes : 0);
    http_free(call->exchange);
    call->exchange = NULL;
    const rp_time_ns began_ns = cpu_time_ns();
    lua_call(lua, 2, 2);
    if (call == call->process->report_call) {
        call->process->poll_cost_ns += cpu_time_ns() - began_ns;
    }
    const enum step_outcome outcome = (enum step_outcome)lua_tointeger(lua, -2);
    if (outcome == STEP_REQUEST) {
        const struct rp_view request = rp_view_make(lua_tostring(lua, -1), lua_rawlen(lua, -1));
        call->exchange = http_begin(driver->loop, call->process->control_address, request,
                                    on_exchange_done, call);
    } else if (outcome == STEP_RETURNED) {
        call->result = luaL_ref(lua, LUA_REGISTRYINDEX);
    } else {
        call->error = sim_copy_text(lua_tostring(lua, -1));
    }
    if (outcome == STEP_DRIVER_ERROR) {
        driver_fail(driver, call->error);
    }
    lua_settop(lua, LOADED_INDEX);
}

static struct call *begin_call(struct live_process *process, const char *function,
                               json_t *arguments, rp_time_ns timeout_ns)
{
    lua_State *lua = push_state(process);
    lua_pushstring(lua, function);
    sim_lua_push_json(lua, arguments);
    driver_call_runtime(process->driver, "call", 1);
    struct call *call = sim_calloc(1, sizeof *call);
    *call = (struct call){
        .process = process,
        .step = luaL_ref(lua, LUA_REGISTRYINDEX),
        .asked_ns = sim_world_true_now(process->pod->world),
        .deadline_ns = (process->paused_ns != 0 ? process->paused_ns : uv_hrtime()) + timeout_ns,
        .result = LUA_NOREF};
    RP_QUEUE_APPEND(process->calls, process->last_call, call);
    resume_call(call);
    return call;
}

/* Releases all that the call holds in Lua and in the loop. */
static void release_call(struct call *call)
{
    luaL_unref(call->process->driver->lua, LUA_REGISTRYINDEX, call->step);
    luaL_unref(call->process->driver->lua, LUA_REGISTRYINDEX, call->result);
    http_free(call->exchange);
    call->exchange = NULL;
    if (call->process->report_call == call) {
        call->process->report_call = NULL;
    }
}

static void complete_call(struct live_process *process, struct call *call, json_t *result,
                          const char *error)
{
    RP_QUEUE_REMOVE(process->calls, process->last_call, call);
    RP_ASSERT(process->calls != call);
    if (call->done != NULL) {
        call->done(call->context, result, error);
    }
    json_decref(result);
    free(call->error);
    free(call);
}

static void cancel_report(struct live_process *process)
{
    struct call *call = process->report_call;
    if (call != NULL) {
        release_call(call);
        complete_call(process, call, NULL, NULL);
    }
}

static void deliver_report(struct live_process *process, struct call *call)
{
    struct live_driver *driver = process->driver;
    const bool is_first = process->report_table == LUA_NOREF;
    (void)lua_rawgeti(driver->lua, LUA_REGISTRYINDEX, process->report_table);
    (void)lua_rawgeti(driver->lua, LUA_REGISTRYINDEX, call->result);
    if (!lua_rawequal(driver->lua, -1, -2)) {
        read_report(process, driver->lua);
        luaL_unref(driver->lua, LUA_REGISTRYINDEX, process->report_table);
        process->report_table = luaL_ref(driver->lua, LUA_REGISTRYINDEX);
        driver->active_ns = uv_hrtime();
    }
    lua_settop(driver->lua, LOADED_INDEX);
    process->report.asked_ns = call->asked_ns;
    process->report.answered_ns = sim_world_true_now(process->pod->world);
    cancel_report(process);
    /* The check must wait for the first answer, since a wrapper may not have started the real program before. */
    if (is_first) {
        lua_pushinteger(push_state(process), process->supervisor.program);
        driver_call_runtime(driver, "check_clock", 1);
        driver_fail(driver, lua_tostring(driver->lua, -1));
        lua_settop(driver->lua, LOADED_INDEX);
    }
    sim_pod_reported(process->pod, &process->report);
}

/* Delivers the result of a call that is over. This may free the process. */
static void finish_call(struct call *call)
{
    lua_State *lua = call->process->driver->lua;
    json_t *result = NULL;
    if (call->error == NULL && call == call->process->report_call) {
        deliver_report(call->process, call);
        return;
    }
    if (call->error == NULL) {
        (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, call->result);
        result = sim_lua_to_json(lua);
    }
    release_call(call);
    complete_call(call->process, call, result, call->error);
}

static void on_exchange_done(void *context)
{
    struct call *call = context;
    if (call->exchange != NULL) {
        resume_call(call);
    }
    if (call->exchange == NULL) {
        finish_call(call);
    }
}

void live_process_call(struct live_process *process, const char *function, json_t *arguments,
                       void (*done)(void *context, json_t *result, const char *error),
                       void *context)
{
    struct call *call = begin_call(process, function, arguments, CALL_TIMEOUT_NS);
    process->driver->active_ns = uv_hrtime();
    call->done = done;
    call->context = context;
    json_decref(arguments);
}

static bool can_answer(const struct live_process *process)
{
    return process->supervisor.id != 0 && process->paused_ns == 0 && process->driver->error == NULL;
}

void live_process_refresh(struct live_process *process)
{
    if (!can_answer(process)) {
        return;
    }
    cancel_report(process);
    process->poll_cost_ns = 0;
    struct call *call = begin_call(process, "report", NULL, REFRESH_TIMEOUT_NS);
    process->report_call = call;
    while (call->exchange != NULL) {
        http_wait(call->exchange, call->deadline_ns);
        resume_call(call);
    }
    finish_call(call);
}

/* Returns a call that no socket will wake: it is over, could not connect, or has timed out. */
static struct call *find_stalled_call(const struct live_process *process)
{
    for (struct call *call = process->calls; call != NULL; call = call->next) {
        /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): complete_call unlinks a call before it frees it. */
        if (call->exchange != NULL && process->paused_ns == 0 && uv_hrtime() > call->deadline_ns) {
            call->exchange->error = "timed out";
        }
        if (call->exchange == NULL || call->exchange->error != NULL) {
            return call;
        }
    }
    return NULL;
}

static bool is_report_due(const struct live_process *process)
{
    const rp_time_ns now_ns = uv_hrtime();
    const bool is_idle = process->report.is_ready && !process->report.is_busy &&
                         now_ns > process->driver->active_ns + QUIET_NS;
    const rp_time_ns pause_ns =
        is_idle ? IDLE_INTERVAL_NS - SIM_REPORT_INTERVAL_NS / 2
                : process->poll_cost_ns * POLL_COST_FACTOR * process->driver->process_count;
    return process->report_call == NULL && can_answer(process) &&
           now_ns > process->polled_ns + pause_ns;
}

/* A program that has just been executed has no signal handler yet, so SIGTERM waits for its first answer. */
static void terminate_if_started(struct live_process *process)
{
    const bool has_started =
        process->report_table != LUA_NOREF || uv_hrtime() > process->started_ns + START_MAX_NS;
    if (process->is_stop_wanted && has_started && !process->is_terminated &&
        process->supervisor.id != 0) {
        process->is_terminated = true;
        (void)kill(process->supervisor.program, SIGTERM);
    }
}

static void on_timer(uv_timer_t *timer)
{
    struct live_process *process = timer->data;
    char note[160];
    if (!live_process_set_clock(process, note)) { /* A drifting clock changes all the time. */
        driver_fail(process->driver, note);
    }
    terminate_if_started(process);
    if (is_report_due(process)) {
        process->polled_ns = uv_hrtime();
        process->poll_cost_ns = 0;
        process->report_call = begin_call(process, "report", NULL, REPORT_TIMEOUT_NS);
    }
    for (struct call *call;
         process->closing_count == 0 && (call = find_stalled_call(process)) != NULL;) {
        on_exchange_done(call);
    }
}

/* ---- Start, signals and end -------------------------------------------------------------------- */

static void on_program_ended(uv_poll_t *watch, int error, int events)
{
    struct live_process *process = watch->data;
    struct sim_pod *pod = process->pod;
    char reason[320];
    (void)error;
    (void)events;
    (void)uv_poll_stop(watch);
    const int code = supervisor_stop(&process->supervisor);
    cancel_report(process);
    lua_State *lua = push_state(process);
    lua_pushinteger(lua, code);
    driver_call_runtime(process->driver, "describe_exit", 2);
    (void)snprintf(reason, sizeof reason, "%s", lua_tostring(lua, -2));
    driver_fail(process->driver, lua_tostring(lua, -1));
    lua_settop(lua, LOADED_INDEX);
    const bool is_our_signal = process->is_terminated && code == 128 + SIGTERM;
    /* A Go program that panics exits with code 2. Before a process is ready, it may refuse to run. */
    const bool has_crashed =
        code > 128 ? !is_our_signal : process->report.is_ready && !process->is_stop_wanted;
    if (has_crashed && pod->world->check->crashed != NULL) {
        pod->world->check->crashed(pod->checked, rp_view_text(reason));
    }
    /* SIGTERM may end a starting program before it has installed its handler, or done any work. */
    const bool is_clean = code == 0 || (is_our_signal && process->report_table == LUA_NOREF);
    sim_pod_exited(pod, is_clean ? NULL : reason);
}

/* Returns the strings of a Lua list as a NULL-terminated array, which the caller frees. */
static const char **borrow_strings(lua_State *lua, int list)
{
    const size_t count = lua_rawlen(lua, list);
    const char **strings = sim_calloc(count + 1, sizeof *strings);
    for (size_t index = 0; index < count; index += 1) {
        (void)lua_rawgeti(lua, list, (lua_Integer)index + 1);
        strings[index] = lua_tostring(lua, -1);
        lua_pop(lua, 1);
    }
    return strings;
}

/* Expects the results of runtime.start on the stack. */
static bool spawn_program(struct live_driver *driver, const char *scratch,
                          struct supervisor *supervisor_out, char note_out[160])
{
    const char **arguments = borrow_strings(driver->lua, LOADED_INDEX + 2);
    const char **environment = borrow_strings(driver->lua, LOADED_INDEX + 3);
    char *log_path = sim_format("%s/" LIVE_LOG_NAME, scratch);
    const int log = open(log_path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    const struct process_spec spec = {
        .arguments = arguments, .environment = environment, .folder = scratch, .output = log};
    const bool is_started = log >= 0 && supervisor_start(supervisor_out, &driver->folder, spec);
    if (!is_started) {
        (void)snprintf(note_out, 160, "cannot start %s: %s", arguments[0], strerror(errno));
        driver_fail(driver, note_out);
    }
    (void)close(log);
    free(log_path);
    free((void *)environment);
    free((void *)arguments);
    return is_started;
}

static void watch_process(struct live_process *process)
{
    const uint64_t interval_ms = SIM_REPORT_INTERVAL_NS / RP_NS_PER_MS;
    (void)uv_timer_init(process->driver->loop, &process->timer);
    RP_ASSERT(
        uv_poll_init(process->driver->loop, &process->exit_watch, process->supervisor.socket) == 0);
    process->timer.data = process->exit_watch.data = process;
    /* The timers of all processes fire together, which saves wake-ups. */
    process->started_ns = uv_hrtime();
    (void)uv_timer_start(&process->timer, on_timer,
                         interval_ms - uv_now(process->driver->loop) % interval_ms, interval_ms);
    (void)uv_poll_start(&process->exit_watch, UV_READABLE, on_program_ended);
}

struct live_process *live_process_start(struct live_driver *driver, struct sim_pod *pod,
                                        const struct live_addresses *addresses, const char *volume,
                                        const char *scratch, char note_out[160])
{
    RP_ASSERT(driver->folder.path != NULL);
    lua_State *lua = driver->lua;
    struct supervisor supervisor;
    struct live_process *process = NULL;
    json_t *node = driver_describe_node(driver, pod, addresses, note_out);
    if (node == NULL) {
        driver_fail(driver, note_out);
        return NULL;
    }
    sim_lua_push_json(lua, node);
    json_decref(node);
    lua_pushstring(lua, volume);
    lua_pushstring(lua, scratch);
    lua_pushstring(lua, driver->faketime_library);
    lua_pushinteger(lua, sim_clock_off(pod->clock));
    driver_call_runtime(driver, "start", 3);
    if (lua_isnil(lua, LOADED_INDEX + 1)) {
        driver_fail(driver, lua_tostring(lua, -2));
        (void)snprintf(note_out, 160, "%s", lua_tostring(lua, -2));
    } else if (spawn_program(driver, scratch, &supervisor, note_out)) {
        lua_settop(lua, LOADED_INDEX + 1);
        process = sim_calloc(1, sizeof *process);
        *process = (struct live_process){.driver = driver,
                                         .pod = pod,
                                         .supervisor = supervisor,
                                         .control_address = sim_copy_text(addresses->control),
                                         .state = luaL_ref(lua, LUA_REGISTRYINDEX),
                                         .clock_offset_ns = sim_clock_off(pod->clock),
                                         .report_table = LUA_NOREF};
        driver->process_count += 1;
        watch_process(process);
    }
    lua_settop(lua, LOADED_INDEX);
    return process;
}

pid_t live_process_id(const struct live_process *process)
{
    return process->supervisor.program;
}

void live_process_signal(struct live_process *process, enum sim_live_signal signal)
{
    if (process->supervisor.id == 0) {
        return;
    }
    process->driver->active_ns = uv_hrtime();
    if (signal == SIM_LIVE_TERMINATE) {
        process->is_stop_wanted = true;
        terminate_if_started(process);
    } else if (signal == SIM_LIVE_PAUSE && process->paused_ns == 0) {
        supervisor_pause(&process->supervisor);
        process->paused_ns = uv_hrtime();
        cancel_report(process);
    } else if (signal == SIM_LIVE_RESUME && process->paused_ns != 0) {
        supervisor_resume(&process->supervisor);
        for (struct call *call = process->calls; call != NULL; call = call->next) {
            call->deadline_ns += uv_hrtime() - process->paused_ns;
        }
        process->paused_ns = 0;
    }
}

bool live_process_set_clock(struct live_process *process, char note_out[160])
{
    const int64_t offset_ns = sim_clock_off(process->pod->clock);
    if (offset_ns / (int64_t)RP_NS_PER_MS == process->clock_offset_ns / (int64_t)RP_NS_PER_MS) {
        return true;
    }
    process->clock_offset_ns = offset_ns;
    lua_State *lua = push_state(process);
    lua_pushinteger(lua, offset_ns);
    driver_call_runtime(process->driver, "set_clock", 1);
    const bool is_set = lua_isnil(lua, -1);
    if (!is_set) {
        (void)snprintf(note_out, 160, "%s", lua_tostring(lua, -1));
    }
    lua_settop(lua, LOADED_INDEX);
    return is_set;
}

static void on_handle_closed(uv_handle_t *handle)
{
    struct live_process *process = handle->data;
    process->closing_count -= 1;
    if (process->closing_count > 0) {
        return;
    }
    while (process->calls != NULL) {
        complete_call(process, process->calls, NULL, LIVE_NO_ANSWER ": the process has ended");
    }
    json_decref(process->report.status);
    json_decref(process->report.stats);
    free(process->members);
    free(process->files);
    free(process->control_address);
    free(process);
}

void live_process_free(struct live_process *process)
{
    if (process == NULL) {
        return;
    }
    cancel_report(process);
    for (struct call *call = process->calls; call != NULL; call = call->next) {
        release_call(call);
    }
    luaL_unref(process->driver->lua, LUA_REGISTRYINDEX, process->state);
    luaL_unref(process->driver->lua, LUA_REGISTRYINDEX, process->report_table);
    process->closing_count = 2;
    process->driver->process_count -= 1;
    process->driver->active_ns = uv_hrtime();
    uv_close((uv_handle_t *)&process->timer, on_handle_closed);
    uv_close((uv_handle_t *)&process->exit_watch, on_handle_closed);
    if (process->supervisor.id != 0) {
        (void)supervisor_stop(&process->supervisor);
    }
    (void)close(process->supervisor.socket);
}
