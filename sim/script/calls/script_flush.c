/* Flushes as a story asks for them: their options, the real files they may come from, and the list of
 * paths that comes back (docs/reference/calls.md, n:flush). */
#define _XOPEN_SOURCE 700

#include <dirent.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "protocol/node/node.h"
#include "sim/cluster/report.h"
#include "sim/cluster/world_state.h"
#include "sim/result/reservations.h"
#include "sim/script/calls/calls.h"
#include "sim/script/sandbox/script_reads.h"
#include "sim/workload/open_loop.h"

struct flush_end {
    const struct sim_flush_result *result;
    int error;
};

/* The list of paths; and why the node refused the rest, if it did. */
static int list_paths(lua_State *lua)
{
    const struct flush_end *end = lua_touserdata(lua, 1);
    lua_createtable(lua, (int)end->result->path_count, 0);
    for (size_t index = 0; index < end->result->path_count; index += 1) {
        script_push_view(lua, end->result->paths[index]);
        lua_rawseti(lua, -2, (lua_Integer)index + 1);
    }
    if (end->error != RP_ERR_NO_LEADER && end->error != RP_ERR_TIMEOUT) {
        return 1;
    }
    lua_pushstring(lua, rp_strerror(end->error));
    return 2;
}

/* Load falls short if it achieves less than this share of its rate, and ends at least this late. */
#define SLOW_LOAD_PERCENT 90
#define SLOW_LOAD_LATE_NS RP_NS_PER_S

/* Warns once in a run. Random intervals that happened to be long are not a shortfall. The text gives a range of ten
 * percent, since a sweep lists each distinct text. */
static void warn_if_slow(struct script *script, const struct sim_flush_result *result)
{
    const struct sim_flush_pace *pace = &result->pace;
    const rp_time_ns drawn_ns = pace->gap_count == 0 ? 0 : pace->gap_sum_ns / pace->gap_count;
    const rp_time_ns gap_ns = drawn_ns > pace->mean_ns ? drawn_ns : pace->mean_ns;
    const rp_time_ns elapsed_ns = sim_world_true_now(script->world) - pace->start_ns;
    const uint64_t count = result->path_count > 0 ? result->path_count : 1;
    if (pace->mean_ns == 0 || elapsed_ns / 100 * SLOW_LOAD_PERCENT / count <= gap_ns ||
        elapsed_ns - count * gap_ns < SLOW_LOAD_LATE_NS) {
        return;
    }
    if (!pace->is_open_loop) {
        (void)sim_result_reserve(sim_world_result(script->world), SIM_RESERVATION_SLOWED_LOAD,
                                 "The cluster slowed the load down, so give the flush a `rate`.");
    }
    if (script->has_slow_load) {
        return;
    }
    const int percent = (int)(result->path_count * pace->mean_ns / (elapsed_ns / 10)) * 10;
    char *text = sim_format(
        "The load fell short: a flush asked for a rate of %g files a minute, and achieved %d to "
        "%d %% of it. %s",
        60e9 / (double)pace->mean_ns, percent, percent + 10,
        pace->is_open_loop ? "The writer was too slow, or unavailable."
                           : "Slow flushes and outages delay `every`; `rate` keeps its schedule.");
    script->has_slow_load = true;
    sim_world_warn(script->world, text);
    free(text);
}

/* Warns that the scenario's checks over the returned paths cover fewer files than it may assume. The text has no count,
 * so that a sweep folds it. Load that runs concurrently with a nemesis is expected to be interrupted. */
static void warn_of_short_list(const struct script_task *task, int error)
{
    struct sim_run *run = task->script->world->run;
    if (task->thread == NULL || (!task->is_main && run->nemesis_count > 0)) {
        return;
    }
    char place[128];
    script_write_place(task->thread, place, sizeof place);
    char *before = sim_format("%sa flush stored fewer files than it was asked to: ", place);
    sim_warnings_add_named(&run->result.warnings, before, rp_strerror(error), ".", false);
    free(before);
}

/* An error of the disk shows as a shorter list and a warning. */
static void flush_done(void *context, int error, const struct sim_flush_result *result)
{
    struct script_task *task = context;
    struct script *script = task->script;
    warn_if_slow(script, result);
    if (script_story_is_dropped(script)) {
        return;
    }
    if (error != 0) {
        warn_of_short_list(task, error);
    }
    if (error == RP_ERR_INVALID) { /* odd names may be tried, and are easily a mistake */
        script_say(script, "flush: refused by the node: a path must be relative and canonical, and "
                           "include a folder");
    } else if (error == RP_ERR_TIMEOUT) {
        char text[128];
        (void)snprintf(text, sizeof text, "flush: gave up after %zu acknowledged files: timed out",
                       result->path_count);
        script_say(script, text);
    }
    script_task_complete(task, list_paths, &(struct flush_end){result, error});
}

/* Leaves Lua memory that holds the names on the stack. */
static void read_folder(const struct script_value *value)
{
    lua_State *lua = value->lua;
    struct sim_flush_spec *spec = value->target;
    const char *folder = script_take_text(lua, -1, value->what);
    char *resolved = script_resolve(script_of(lua), folder);
    struct dirent **entries = NULL;
    script_reads_add_folder(script_of(lua), folder);
    int count = resolved == NULL ? -1 : script_list_folder(resolved, &entries);
    if (count < 0) {
        free(resolved);
        luaL_error(lua, "flush: from: '%s' is not a folder within the scenario's folder", folder);
    }
    lua_newtable(lua);
    const char **names = lua_newuserdatauv(lua, 2 * (size_t)(count + 1) * sizeof *names, 0);
    int kept = lua_gettop(lua) - 1;
    size_t file_count = 0;
    for (int index = 0; index < count; index += 1) {
        struct stat status;
        const char *path = lua_pushfstring(lua, "%s/%s", resolved, entries[index]->d_name);
        const char *name = lua_pushstring(lua, entries[index]->d_name);
        free(entries[index]);
        lua_rawseti(lua, kept, 2 * index + 2);
        lua_rawseti(lua, kept, 2 * index + 1);
        if (stat(path, &status) == 0 && S_ISREG(status.st_mode)) {
            names[file_count] = path;
            names[count + 1 + (int)file_count] = name;
            file_count += 1;
        }
    }
    free(entries);
    free(resolved);
    if (file_count == 0) {
        luaL_error(lua, "flush: from: no files in '%s'", folder);
    }
    spec->from_paths = names;
    spec->from_names = names + count + 1;
    spec->from_count = file_count;
}

static void read_path(const struct script_value *value)
{
    const struct sim_open_loop_spec *load = value->table->target;
    script_read_value(value);
    if (load->files.file_count != 1) {
        luaL_error(value->lua, "flush: path names one file, but files is above 1");
    }
}

static void read_request_id(const struct script_value *value)
{
    const struct sim_open_loop_spec *load = value->table->target;
    script_read_value(value);
    if (load->files.path.length_bytes == 0) {
        luaL_error(value->lua, "flush: request_id needs a path");
    }
}

static void read_rate(const struct script_value *value)
{
    const struct sim_open_loop_spec *load = value->table->target;
    script_read_value(value);
    if (load->files.every_ns.high > 0) {
        luaL_error(value->lua, "flush: every and rate exclude each other");
    }
}

static void read_arrivals(const struct script_value *value)
{
    const struct sim_open_loop_spec *load = value->table->target;
    script_read_value(value);
    if (load->interval_ns == 0) {
        luaL_error(value->lua, "flush: arrivals needs a rate");
    }
}

#define LOAD(member)  SCRIPT_MEMBER(struct sim_open_loop_spec, member)
#define FLUSH(member) LOAD(files.member)
static const struct script_option flush_options[] = {
    {"files", SCRIPT_DRAWN_COUNT, .to = FLUSH(file_count), .by_default = "1"},
    {"bytes", SCRIPT_FILE_SIZE, .to = FLUSH(size_bytes), .by_default = "64KiB",
     .summary = "size of each file"},
    {"every", SCRIPT_DURATION_RANGE, .to = FLUSH(every_ns),
     .summary = "pause after each file is stored, so a slow cluster gets less load"},
    {"rate", SCRIPT_FREQUENCY, .to = LOAD(interval_ns), .read = read_rate,
     .summary = "files start on this schedule, without waiting for earlier ones"},
    {"arrivals", SCRIPT_WORD, .to = LOAD(arrivals), .read = read_arrivals,
     .words = SCRIPT_WORDS("even", "poisson"), .by_default = "even",
     .summary = "how `rate` spaces the files"},
    {"database", SCRIPT_TEXT, .to = FLUSH(database), .by_default = "db"},
    {"measurement", SCRIPT_TEXT, .to = FLUSH(measurement), .by_default = "cpu"},
    {"from", SCRIPT_TEXT, .to = LOAD(files), .read = read_folder, .pass = 2,
     .summary = "flushes the files of this folder beside the scenario"},
    {"path", SCRIPT_PATH, .to = FLUSH(path), .read = read_path,
     .summary = "the whole path of a single file"},
    {"sparse", SCRIPT_FLAG, .to = FLUSH(is_sparse), .pass = 1, .by_default = "false",
     .summary = "the content repeats one piece of 256 KiB"},
    {"request_id", SCRIPT_COUNT, .to = FLUSH(request_id), .read = read_request_id, .max = INT64_MAX,
     .summary = "with `path`, identifies a signed request: flushes with equal id and size have "
                "equal contents, and `current` registers only the first"},
    {0},
};

#define PROCESS_WAIT_NS (300 * RP_NS_PER_S)
#define PROCESS_POLL_NS (20 * RP_NS_PER_MS)

static int flush_on(lua_State *lua, struct sim_pod *pod, bool is_any_writer)
{
    struct script *script = script_of(lua);
    struct script_task *task = script_running_task(lua);
    struct sim_open_loop_spec load = {
        .files = {
            .file_count = 1, .size_bytes = {65536, 65536}, .database = "db", .measurement = "cpu"}};
    struct sim_flush_spec *spec = &load.files;
    char note[160] = "";
    script_read_options(lua, &load);
    /* With a pace it is load, which goes on after an outage; at once it is one act, which an outage ends.
     * A reader that led may lead no more when it is back, and then its files would never be registered. */
    if ((spec->every_ns.high > 0 || load.interval_ns > 0) &&
        !rp_view_is(sim_pod_role(pod), "reader")) {
        spec->patience_ns = task->is_main ? PROCESS_WAIT_NS : RP_TIME_NEVER;
    }
    spec->is_for_any_writer = spec->patience_ns > 0 && is_any_writer;
    uint64_t file_count = spec->from_count > 0 ? spec->from_count : spec->file_count;
    if (file_count > SCRIPT_FILE_COUNT_MAX ||
        script->file_count + file_count > SCRIPT_FILE_COUNT_MAX) {
        return luaL_error(lua, "flush: more than a million files in one run");
    }
    script->file_count += file_count;
    struct sim_flush_wait wait = {flush_done, task};
    int error = load.interval_ns > 0 ? sim_open_loop_start(pod, &load, &wait, note)
                                     : sim_workload_flush(pod, spec, &wait, note);
    if (error != 0) {
        return luaL_error(lua, "flush: %s", note[0] == '\0' ? rp_strerror(error) : note);
    }
    return script_yield(lua, 0, NULL);
}

static bool has_writer(struct sim_world *world, bool may_be_gone)
{
    for (size_t index = 0; index < sim_world_pod_count(world); index += 1) {
        const struct sim_pod *pod = sim_world_pod_at(world, index);
        if ((may_be_gone || !sim_pod_is_gone(pod)) && rp_view_is(sim_pod_role(pod), "writer")) {
            return true;
        }
    }
    return false;
}

/* Replaces the nil of script_prevented, because a flush always returns a list. */
static int with_empty_list(lua_State *lua, int result_count)
{
    lua_newtable(lua);
    lua_replace(lua, -1 - result_count);
    return result_count;
}

static int flush_on_primary(lua_State *lua, int status, lua_KContext since)
{
    struct sim_pod *pod = sim_world_primary_writer(script_world(lua));
    (void)status;
    if (pod != NULL) {
        return flush_on(lua, pod, true);
    }
    if (!has_writer(script_world(lua), false)) {
        const bool is_mistake = !has_writer(script_world(lua), true);
        return with_empty_list(lua, script_prevented(lua, is_mistake, "the cluster has no writer"));
    }
    return script_wait_for_process(lua, "no writer is up", since, flush_on_primary);
}

static int cluster_flush(lua_State *lua)
{
    (void)script_open_options(lua, NULL); /* Misspelt keys are refused before any wait. */
    script_check_sleep(lua);
    return flush_on_primary(lua, LUA_OK, 0);
}

int script_refuse_reader(lua_State *lua, struct sim_pod *pod)
{
    if (!rp_view_is(sim_pod_role(pod), "reader") || sim_world_leader(sim_pod_world(pod)) == pod) {
        return 0;
    }
    return script_prevented(
        lua, !pod->has_led,
        "%s is a reader, whose files the leader does not register; %s on a writer",
        sim_pod_display_name(pod), script_call_method(script_running_call(lua)));
}

/* A real process is taken to accept files for as long as it says that it is ready. */
static bool is_delaying_stop(struct sim_pod *pod)
{
    const struct sim_report *report = sim_pod_report(pod);
    return sim_pod_node(pod) != NULL ? rp_node_is_delaying_stop(sim_pod_node(pod))
                                     : report != NULL && report->is_ready;
}

static int flush_on_self(lua_State *lua, int status, lua_KContext since)
{
    struct sim_pod *pod = script_self(lua);
    (void)status;
    if (sim_pod_is_gone(pod) && since != 0) { /* it died first, and nothing was stored */
        warn_of_short_list(script_running_task(lua), RP_ERR_STOPPED);
        lua_newtable(lua);
        return 1;
    }
    if (sim_pod_is_gone(pod)) {
        return with_empty_list(lua, script_prevented_by_replacement(lua, pod, "the node"));
    }
    if (!sim_pod_is_up(pod) || script_awaits_predecessor(lua, 1) ||
        (sim_pod_state(pod) == SIM_POD_STOPPING && !is_delaying_stop(pod))) {
        return script_wait_for_process(lua, "the node is down", since, flush_on_self);
    }
    const int result_count = script_refuse_reader(lua, pod);
    return result_count != 0 ? with_empty_list(lua, result_count) : flush_on(lua, pod, false);
}

static int node_flush(lua_State *lua)
{
    (void)script_self_node(lua);
    (void)script_open_options(lua, NULL);
    script_check_sleep(lua);
    return flush_on_self(lua, LUA_OK, 0);
}

const struct script_call script_flush_calls[] = {
    SCRIPT_CALL("c:flush", cluster_flush, WORK, READS, "Stores new files on the primary writer.",
                .options = flush_options, .label = "flush", .result = "string[], string?",
                .details = "See `n:flush`. With `every` or `rate` it moves to the new primary when "
                           "its writer fails or is demoted."),
    SCRIPT_CALL(
        "n:flush", node_flush, WORK, UNGUARDED, "Stores new files and returns their paths.",
        .options = flush_options, .label = "flush", .result = "string[], string?",
        .details =
            "The call returns when the registrations are queued. The list has only the files that "
            "were stored, and the second result says why a node refused. The run warns of a short "
            "list, except in a concurrent function under a nemesis. A reader can flush only "
            "while it leads.\nThe call waits five minutes for a node that is down, as `n:rewrite`, "
            "`c:delete` and `c:compact` do; in a concurrent function it waits until `run` returns. "
            "It ends at the first file that cannot be stored, unless `every` or `rate` is set. "
            "With `rate`, such files are stored as soon as possible, in addition to those that are "
            "due, and at most 1024 are in progress. The run warns if load achieves less than 90 % "
            "of its rate and ends at least a second late.\nGenerated "
            "files above 4 KiB differ only in their last 32 bytes, so a run hashes their common "
            "beginning once. Rewrites, damaged copies, widely varying sizes, `sparse`, "
            "`request_id` and `from` need more hashing: about a second of CPU time for each GiB."),
    {0},
};

/* ---- What follows a flush -------------------------------------------------------------------------- */

#define REGISTERED_WAIT_NS (60 * RP_NS_PER_S)

bool script_has_waited(lua_State *lua, lua_KContext *since, rp_time_ns limit_ns)
{
    const lua_KContext now = (lua_KContext)script_now(lua) + 1; /* 0 means: not yet */
    *since = *since == 0 ? now : *since;
    return (rp_time_ns)(now - *since) >= limit_ns;
}

bool script_awaits_registration(lua_State *lua, struct rp_view path, lua_KContext *since)
{
    return !script_has_waited(lua, since, REGISTERED_WAIT_NS) &&
           sim_workload_is_on_its_way(script_world(lua), path);
}

int script_wait_for_process(lua_State *lua, const char *reason, lua_KContext since,
                            lua_KFunction again)
{
    /* Load beside the story may wait out an outage of any length. */
    if (script_has_waited(lua, &since, PROCESS_WAIT_NS) && script_running_task(lua)->is_main) {
        json_t *fields = sim_failure_of_wait(SIM_WAIT_CALL, script_call_name(lua));
        sim_failure_add_missing(fields, "%s", reason);
        script_story_timed_out(script_of(lua), "story/wait", fields);
        return script_yield(lua, since, again); /* for good: the story is over */
    }
    return script_sleep(lua, PROCESS_POLL_NS, since, again);
}
