#define _GNU_SOURCE /* needed for memmem and sigabbrev_np */
#include "sim/tools/peer/process.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocol/base/error.h"
#include "sim/base/lua/host.h"
#include "sim/base/printable.h"
#include "sim/tools/peer/native_internal.h"

#define OUTPUT_LINES_MAX 40
#define STOP_GRACE_MS    1000
/* A crashing process closes its sockets a moment before its supervisor reports the exit. */
#define EXIT_DELAY_MS 100
/* Any part of the secret with this length is hidden, since a log may cut the secret or escape some of its bytes. */
#define SECRET_PART_BYTES 8

/* ---- Output ------------------------------------------------------------------------------------ */

/* Moves the content of the pipe to the ring. The caller holds the lock. Returns false at the end of the stream. */
static bool drain_output(struct peer_process *process)
{
    char piece[65536];
    const ssize_t length = read(process->output_pipe, piece, sizeof piece);
    for (ssize_t index = 0; index < length; index++) {
        process->output[process->output_total_bytes++ % PEER_OUTPUT_BYTES] = piece[index];
    }
    return length != 0;
}

static void *read_output(void *context)
{
    struct peer_process *process = context;
    for (bool is_open = true; is_open;) {
        (void)poll(&(struct pollfd){process->output_pipe, POLLIN, 0}, 1, -1);
        (void)poll(NULL, 0, 1); /* Collect several lines for each wake-up. */
        (void)pthread_mutex_lock(&process->output_lock);
        is_open = drain_output(process);
        (void)pthread_mutex_unlock(&process->output_lock);
    }
    return NULL;
}

/* Appends the text from `start` on, without the secret. */
static void append_redacted(struct sim_builder *redacted, struct rp_view text, size_t start,
                            struct rp_view secret)
{
    const size_t part_bytes =
        secret.length_bytes < SECRET_PART_BYTES ? secret.length_bytes : SECRET_PART_BYTES;
    for (size_t at = 0, hidden_end = 0; at < text.length_bytes; at++) {
        if (at + part_bytes <= text.length_bytes &&
            memmem(secret.bytes, secret.length_bytes, text.bytes + at, part_bytes) != NULL) {
            sim_builder_text(redacted,
                             at >= hidden_end && at + part_bytes > start ? "[secret]" : "");
            hidden_end = at + part_bytes;
        }
        if (at >= hidden_end && at >= start) {
            sim_builder_append(redacted, rp_view_make(text.bytes + at, 1));
        }
    }
}

static int redact(lua_State *lua)
{
    struct sim_builder redacted = {0};
    append_redacted(&redacted, peer_check_view(lua, 1), 0, peer_host(lua)->spec->secret);
    peer_push_view(lua, sim_builder_view(&redacted));
    sim_builder_clear(&redacted);
    return 1;
}

/* Returns the end of a text, without its final line end. */
static struct rp_view last_lines(const char *text)
{
    size_t end = strlen(text);
    end -= end > 0 && text[end - 1] == '\n';
    size_t start = end;
    for (int count = 0; start > 0 && (count += text[start - 1] == '\n') < OUTPUT_LINES_MAX;) {
        start -= 1;
    }
    return rp_view_make(text + start, end - start);
}

/* Pushes the last output, without the first `start_bytes` of the stream. */
static int push_output(lua_State *lua, struct peer_process *process, size_t start_bytes)
{
    const struct peer_spec *spec = peer_host(lua)->spec;
    if (process == NULL || process->supervisor.program == 0) {
        return 0;
    }
    char text[PEER_OUTPUT_BYTES];
    (void)pthread_mutex_lock(&process->output_lock);
    (void)(process->supervisor.id != 0 && drain_output(process));
    const size_t total = process->output_total_bytes;
    const size_t length = total < sizeof text ? total : sizeof text;
    for (size_t index = 0; index < length; index++) {
        text[index] = process->output[(total - length + index) % sizeof text];
    }
    (void)pthread_mutex_unlock(&process->output_lock);
    struct sim_builder redacted = {0};
    const size_t lost = total - length, cut = lost > 0 ? SECRET_PART_BYTES : 0;
    append_redacted(&redacted, rp_view_make(text, length),
                    start_bytes > lost + cut ? start_bytes - lost : cut, spec->secret);
    char *printable = sim_printable_view(sim_builder_view(&redacted));
    peer_push_view(lua, last_lines(printable));
    free(printable);
    sim_builder_clear(&redacted);
    return length > 0;
}

static int get_output(lua_State *lua)
{
    return push_output(lua, peer_host(lua)->spec->process, (size_t)luaL_optinteger(lua, 1, 0));
}

static int get_output_bytes(lua_State *lua)
{
    struct peer_process *process = peer_host(lua)->spec->process;
    size_t total = 0;
    if (process != NULL && process->supervisor.id != 0) {
        (void)pthread_mutex_lock(&process->output_lock);
        (void)drain_output(process);
        total = process->output_total_bytes;
        (void)pthread_mutex_unlock(&process->output_lock);
    }
    return peer_push_integer(lua, total);
}

/* ---- Start and end ----------------------------------------------------------------------------- */

static bool await_end(const struct peer_process *process, int timeout_ms)
{
    return poll(&(struct pollfd){process->supervisor.socket, POLLIN, 0}, 1, timeout_ms) > 0;
}

static void reap(struct peer_process *process)
{
    process->exit_code = supervisor_stop(&process->supervisor);
    (void)(process->has_reader ? pthread_join(process->reader, NULL) : drain_output(process));
    (void)close(process->supervisor.socket);
    (void)close(process->output_pipe);
}

void peer_process_stop(struct peer_process *process)
{
    if (process->supervisor.id == 0) {
        return;
    }
    if (!await_end(process, 0)) {
        (void)kill(-process->supervisor.program, SIGTERM); /* `docker run` passes it on. */
        (void)await_end(process, STOP_GRACE_MS);
    }
    reap(process);
}

static int stop(lua_State *lua)
{
    peer_process_stop(peer_host(lua)->spec->process);
    return 0;
}

static int terminate(lua_State *lua)
{
    struct peer_process *process = peer_host(lua)->spec->process;
    if (process->supervisor.id != 0) {
        (void)kill(-process->supervisor.program, SIGTERM);
        (void)await_end(process, (int)luaL_checkinteger(lua, 1));
        reap(process);
        process->has_exited = true;
    }
    lua_pushboolean(lua, process->exit_code == 0);
    return 1;
}

/* Returns NULL, or why the process cannot be started. `guard` may be NULL. */
static const char *spawn(struct peer_process *process, const struct folder_guard *guard,
                         struct process_spec spec)
{
    int ends[2] = {-1, -1};
    *process = (struct peer_process){.command = process->command,
                                     .output_lock = PTHREAD_MUTEX_INITIALIZER};
    const bool has_pipe = process_create_pipe(ends) && fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0;
    process->output_pipe = ends[0];
    spec.output = ends[1];
    const char *failure =
        has_pipe && supervisor_start(&process->supervisor, guard, spec) ? NULL : strerror(errno);
    (void)close(ends[1]);
    if (failure != NULL) {
        process->supervisor = (struct supervisor){0};
        (void)close(ends[0]);
    }
    return failure;
}

static int start(lua_State *lua)
{
    struct peer_process *process = peer_host(lua)->spec->process;
    RP_ASSERT(process->command != NULL && process->supervisor.id == 0);
    const char *failure =
        spawn(process, process->guard, (struct process_spec){.arguments = process->command});
    lua_pushstring(lua, failure);
    if (failure != NULL) {
        return 1;
    }
    sigset_t all, former; /* Only the main thread may receive signals. */
    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_SETMASK, &all, &former);
    process->has_reader = true;
    sim_must_succeed(
        pthread_create(&process->reader, NULL, read_output, process) == 0 ? 0 : RP_ERR_NOMEM);
    (void)pthread_sigmask(SIG_SETMASK, &former, NULL);
    return 1;
}

static int restart(lua_State *lua)
{
    sim_lua_push_function(lua, "sim.tools.peer.process", "restart");
    lua_call(lua, 0, 1);
    return 1;
}

static int push_exit(lua_State *lua, int code)
{
    const char *name = code > 128 ? sigabbrev_np(code - 128) : NULL;
    (void)(name != NULL ? lua_pushfstring(lua, "was killed by SIG%s", name)
                        : lua_pushfstring(lua, "exited with code %d", code));
    return 1;
}

static int get_exit(lua_State *lua)
{
    struct peer_process *process = peer_host(lua)->spec->process;
    if (process != NULL && process->supervisor.id != 0 &&
        await_end(process, (int)luaL_optinteger(lua, 1, EXIT_DELAY_MS))) {
        reap(process);
        process->has_exited = true;
    }
    return process != NULL && process->has_exited ? push_exit(lua, process->exit_code) : 0;
}

/* ---- Use of resources -------------------------------------------------------------------------- */

struct usage {
    json_int_t descriptors, threads, memory_bytes, committed_bytes;
};

/* Returns the beginning of a file as a string, which is empty if the file cannot be read. */
static char *read_text(const char *path, char *text_out, size_t size_bytes)
{
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    const ssize_t length = file < 0 ? 0 : read(file, text_out, size_bytes - 1);
    (void)close(file);
    text_out[length < 0 ? 0 : length] = '\0';
    return text_out;
}

static json_int_t status_bytes(const char *status, const char *label)
{
    const char *at = strstr(status, label);
    return at == NULL ? 0 : 1024 * strtoll(at + strlen(label), NULL, 10);
}

/* Returns the next numeric name in a folder of /proc, or -1 after closing the folder, which may be NULL. */
static long next_number(DIR *folder)
{
    for (struct dirent *entry; folder != NULL && (entry = readdir(folder)) != NULL;) {
        if (entry->d_name[0] != '.') {
            return strtol(entry->d_name, NULL, 10);
        }
    }
    (void)(folder != NULL && closedir(folder));
    return -1;
}

/* Adds a process and its descendants. A child that has exited and was never reaped counts as a thread. */
static void add_usage(long id, struct usage *usage)
{
    char path[80], text[4096];
    (void)snprintf(path, sizeof path, "/proc/%ld/status", id);
    (void)read_text(path, text, sizeof text);
    usage->memory_bytes += status_bytes(text, "\nRssAnon:") + status_bytes(text, "\nVmSwap:");
    usage->committed_bytes += status_bytes(text, "\nVmData:");
    (void)snprintf(path, sizeof path, "/proc/%ld/fd", id);
    for (DIR *folder = opendir(path); next_number(folder) >= 0;) {
        usage->descriptors += 1;
    }
    (void)snprintf(path, sizeof path, "/proc/%ld/task", id);
    DIR *tasks = opendir(path);
    for (long task; (task = next_number(tasks)) >= 0; usage->threads += 1) {
        (void)snprintf(path, sizeof path, "/proc/%ld/task/%ld/children", id, task);
        for (char *at = read_text(path, text, sizeof text); strchr(at, ' ') != NULL; at += 1) {
            add_usage(strtol(at, &at, 10), usage);
        }
    }
}

static int get_usage(lua_State *lua)
{
    const struct peer_process *process = peer_host(lua)->spec->process;
    struct usage usage = {0};
    if (process != NULL) { /* The supervisor adopts the orphans of the command. */
        add_usage(process->command != NULL ? process->supervisor.id : process->watched_id, &usage);
    }
    json_t *table =
        json_pack("{sI sI sI sI}", "descriptors", usage.descriptors, "threads", usage.threads,
                  "memory_bytes", usage.memory_bytes, "committed_bytes", usage.committed_bytes);
    sim_lua_push_json(lua, table);
    json_decref(table);
    return usage.descriptors > 0;
}

/* ---- The processes of --client ----------------------------------------------------------------- */

static int kill_client(lua_State *lua)
{
    struct peer_process *process = luaL_checkudata(lua, 1, "client");
    if (process->supervisor.id != 0) {
        reap(process);
    }
    return 0;
}

/* Returns the strings of `first`, those of the list at `index`, and NULL. The caller frees only the array. */
static const char **join_strings(lua_State *lua, const char *const *first, int index)
{
    SIM_ARRAY(const char *) strings = {0};
    for (; *first != NULL; first++) {
        *SIM_APPEND(strings) = *first;
    }
    for (size_t at = 1; at <= lua_rawlen(lua, index) + 1; at++) {
        (void)lua_rawgeti(lua, index, (lua_Integer)at);
        *SIM_APPEND(strings) = lua_tostring(lua, -1);
        lua_pop(lua, 1);
    }
    return strings.items;
}

static int start_client(lua_State *lua)
{
    const struct peer_host *host = peer_host(lua);
    const char *folder = luaL_checkstring(lua, 1);
    struct peer_process *process = peer_new_object(lua, sizeof *process, "client", kill_client);
    char *secret =
        sim_format("ARC_CLUSTER_SHARED_SECRET=%s", (const char *)host->spec->secret.bytes);
    char *cluster =
        sim_format("ARC_CLUSTER_CLUSTER_NAME=%s", (const char *)host->spec->cluster.bytes);
    const char **arguments = join_strings(lua, host->spec->process->command, 2);
    const char **variables = join_strings(lua, (const char *[]){secret, cluster, NULL}, 3);
    const struct process_spec spec = {.arguments = arguments, .environment = variables};
    const char *failure = mkdir(folder, 0777) != 0 && errno != EEXIST
                              ? strerror(errno)
                              : spawn(process, &host->workspace.guard, spec);
    if (failure != NULL) {
        host->spec->warn("cannot start the client: %s", failure);
    }
    free((void *)variables);
    free((void *)arguments);
    free(cluster);
    free(secret);
    return failure == NULL;
}

static int poll_client(lua_State *lua)
{
    struct peer_process *process = luaL_checkudata(lua, 1, "client");
    (void)(process->supervisor.id != 0 && drain_output(process));
    lua_pushboolean(lua, process->supervisor.id == 0 || await_end(process, 0));
    return 1;
}

static int stop_client(lua_State *lua)
{
    struct peer_process *process = luaL_checkudata(lua, 1, "client");
    (void)kill_client(lua);
    lua_pushinteger(lua, process->exit_code);
    (void)push_exit(lua, process->exit_code);
    if (push_output(lua, process, 0) == 0) {
        lua_settop(lua, 3);
    }
    return lua_gettop(lua) - 1;
}

static int get_client_memory(lua_State *lua)
{
    const struct peer_process *process = luaL_checkudata(lua, 1, "client");
    struct usage usage = {0};
    add_usage(process->supervisor.program, &usage);
    return peer_push_integer(lua, (uint64_t)usage.memory_bytes);
}

/* clang-format off */
const luaL_Reg PEER_PROCESS_FUNCTIONS[] = {
    {"start_peer", start}, {"stop_peer", stop}, {"terminate_peer", terminate}, {"restart_peer", restart}, {"peer_exit", get_exit},
    {"peer_output", get_output}, {"peer_output_bytes", get_output_bytes}, {"peer_usage", get_usage}, {"redact", redact},
    {"start_client", start_client}, {"poll_client", poll_client}, {"stop_client", stop_client},
    {"client_memory", get_client_memory}, {NULL, NULL}};
/* clang-format on */
