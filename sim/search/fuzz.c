#include "sim/search/fuzz.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/failure.h"
#include "sim/base/process/spawn.h"
#include "sim/search/scenarios.h"

#define LINE_BYTES_MAX 4096
#define POLL_MS        200

const struct fuzz_target fuzz_targets[] = {
    {"api", "random valid and invalid calls of the scenario API, on small clusters"},
    {"auth", "authentication of requests: MACs, timestamps, replays"},
    {"cluster", "a whole small cluster, with random events"},
    {"command", "log entries applied to a manifest, in every release"},
    {"config", "configuration files: read, written, and read again"},
    {"fetch_client", "a node that fetches a file from a server with arbitrary responses"},
    {"fetch_server", "a node that serves files to clients with arbitrary requests"},
    {"forward", "commands forwarded to the leader, with an unauthenticated peer on the connection"},
    {"frame", "frames, received in pieces of any size"},
    {"http", "unauthenticated requests to the control endpoint of a real node"},
    {"json", "JSON in messages: read, written, and compared with Jansson"},
    {"message", "every type of message in every release, read and written"},
    {"path", "file paths: accepted ones must be safe to use"},
    {"raft_message", "messages between the members of the consensus group"},
    {"snapshot", "snapshots of the file manifest, read from arbitrary bytes"},
    {NULL, NULL},
};

/* ---- Output of libFuzzer --------------------------------------------------------------------- */

/* Reads the number that follows `label`, if the line has both. */
static void parse_number_after_label(const char *line, const char *label,
                                     unsigned long long *number_out)
{
    const char *at = strstr(line, label);
    char *end = NULL;
    unsigned long long number = at == NULL ? 0 : strtoull(at + strlen(label), &end, 10);
    if (at != NULL && end != at + strlen(label)) {
        *number_out = number;
    }
}

static void parse_libfuzzer_line(struct fuzz_run *run, const char *line)
{
    static const char *const causes[] = {
        "assertion failed:", "runtime error:", "ERROR: AddressSanitizer:", "ERROR: LeakSanitizer:",
        "ERROR: libFuzzer:"};
    static const char written[] = "Test unit written to ";
    if (line[0] == '#' && line[1] >= '0' && line[1] <= '9' && strstr(line, "cov: ") != NULL) {
        parse_number_after_label(line, "#", &run->executions);
        parse_number_after_label(line, "cov: ", &run->edges);
        parse_number_after_label(line, "ft: ", &run->features);
        parse_number_after_label(line, "corp: ", &run->inputs);
        parse_number_after_label(line, "exec/s: ", &run->per_second);
    }
    parse_number_after_label(line, "stat::number_of_executed_units:", &run->executions);
    parse_number_after_label(line, "stat::average_exec_per_sec:", &run->per_second);
    /* The first error is the cause, and later ones are its consequences. */
    for (size_t i = 0; i < sizeof causes / sizeof causes[0] && run->cause[0] == '\0'; i++) {
        if (strstr(line, causes[i]) != NULL) {
            (void)snprintf(run->cause, sizeof run->cause, "%.511s", line);
        }
    }
    const char *path = strstr(line, written);
    if (path != NULL) {
        (void)snprintf(run->written, sizeof run->written, "%.511s", path + sizeof written - 1);
    }
    run->on_progress(run);
}

/* ---- Child processes ------------------------------------------------------------------------- */

struct child_process {
    struct process_spec spec;
    void (*on_line)(struct fuzz_run *run, const char *line); /* may be NULL */
    pid_t process;
    sigset_t stop_signals; /* blocked while the child runs */
    bool is_interrupted;
    int code; /* the exit code, or -1 after a signal */
};

static void forward_interrupt(struct child_process *child)
{
    while (sigtimedwait(&child->stop_signals, NULL, &(struct timespec){0}) > 0) {
        if (!child->is_interrupted && child->process > 0) {
            (void)kill(child->process, SIGTERM);
        }
        child->is_interrupted = true;
    }
}

static void handle_output_line(struct fuzz_run *run, const struct child_process *child, char *line,
                               size_t length)
{
    line[length] = '\0';
    (void)snprintf(run->tail[run->line_count++ % FUZZ_TAIL_LINES], sizeof run->tail[0], "%.255s",
                   line);
    if (child->on_line != NULL) {
        child->on_line(run, line);
    }
}

/* Reads until the child closes its output. A long line is split. */
static void read_output(struct fuzz_run *run, struct child_process *child, int output)
{
    char piece[LINE_BYTES_MAX], line[LINE_BYTES_MAX];
    size_t length = 0;
    for (bool is_open = true; is_open;) {
        forward_interrupt(child);
        if (poll(&(struct pollfd){.fd = output, .events = POLLIN}, 1, POLL_MS) <= 0) {
            continue;
        }
        ssize_t count = read(output, piece, sizeof piece);
        is_open = count > 0 || (count < 0 && errno == EINTR);
        for (ssize_t i = 0; i < count; i++) {
            line[length] = piece[i];
            length += piece[i] != '\n';
            if (piece[i] == '\n' || length == sizeof line - 1) {
                handle_output_line(run, child, line, length);
                length = 0;
            }
        }
    }
    if (length > 0) {
        handle_output_line(run, child, line, length);
    }
}

/* Runs the child to its end. Returns false if it could not be started. */
static bool run_child_to_exit(struct fuzz_run *run, struct child_process *child)
{
    int ends[2], status = 0;
    run->line_count = 0;
    if (!process_create_pipe(ends)) {
        return sim_fail(&run->error, "the target cannot be started: %s", strerror(errno));
    }
    (void)sigemptyset(&child->stop_signals);
    (void)sigaddset(&child->stop_signals, SIGINT);
    (void)sigaddset(&child->stop_signals, SIGTERM);
    (void)sigprocmask(SIG_BLOCK, &child->stop_signals, NULL);
    child->spec.output = child->spec.errors = ends[1];
    child->process = process_spawn(&child->spec);
    bool is_started = child->process > 0 || sim_fail(&run->error, "cannot start %s: %s",
                                                     child->spec.arguments[0], strerror(errno));
    (void)close(ends[1]);
    read_output(run, child, ends[0]);
    (void)close(ends[0]);
    while (is_started && waitpid(child->process, &status, 0) < 0 && errno == EINTR) {
    }
    child->process = 0;
    child->code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    forward_interrupt(child); /* A signal that is still pending must not end this process. */
    (void)sigprocmask(SIG_UNBLOCK, &child->stop_signals, NULL);
    return is_started;
}

/* ---- Building and running -------------------------------------------------------------------- */

static bool is_program_in_path_env(const char *program)
{
    const char *at = getenv("PATH");
    while (at != NULL && *at != '\0') {
        char path[FUZZ_PATH_BYTES];
        size_t length = strcspn(at, ":");
        (void)snprintf(path, sizeof path, "%.*s/%s", (int)length, at, program);
        if (access(path, X_OK) == 0) {
            return true;
        }
        at += length + (at[length] == ':');
    }
    return false;
}

static bool has_file(const char *folder, const char *name)
{
    char path[FUZZ_PATH_BYTES];
    int length = snprintf(path, sizeof path, "%s/%s", folder, name);
    return (size_t)length < sizeof path && access(path, R_OK) == 0;
}

static bool has_sources_and_build_tools(struct fuzz_run *run, const char *source)
{
    char file[128];
    (void)snprintf(file, sizeof file, "tests/fuzz/fuzz_%s.c", run->target);
    if (!has_file(source, "CMakePresets.json") || !has_file(source, file)) {
        return sim_fail(
            &run->error,
            "%s does not contain the sources (%s is missing); name their folder with --source DIR",
            source, file);
    }
    return (is_program_in_path_env("clang") && is_program_in_path_env("cmake")) ||
           sim_fail(&run->error,
                    "%s is not installed; the targets need cmake and clang with "
                    "libFuzzer (Debian: cmake ninja-build clang libclang-rt-14-dev)",
                    is_program_in_path_env("clang") ? "cmake" : "clang");
}

static enum fuzz_result run_build_command(struct fuzz_run *run, const char *source,
                                          const char *const *arguments, const char *what)
{
    struct child_process child = {.spec = {.arguments = arguments, .folder = source}};
    if (!run_child_to_exit(run, &child)) {
        return FUZZ_NOT_RUN;
    }
    if (child.code != 0 && !child.is_interrupted) {
        sim_builder_format(&run->error, "%s failed:", what);
        return FUZZ_NOT_BUILT;
    }
    return child.is_interrupted ? FUZZ_INTERRUPTED : FUZZ_DONE;
}

/* Builds the target in a checkout. This is quick if the build is up to date. */
static enum fuzz_result build_fuzz_target(struct fuzz_run *run, const char *source)
{
    char name[64];
    (void)snprintf(name, sizeof name, "fuzz_%s", run->target);
    const char *const configure[] = {"cmake", "--preset", "fuzz", NULL};
    const char *const compile[] = {"cmake", "--build", "--preset", "fuzz", "--target", name, NULL};
    enum fuzz_result result = has_sources_and_build_tools(run, source)
                                  ? run_build_command(run, source, configure, "cmake --preset fuzz")
                                  : FUZZ_NOT_BUILT;
    return result == FUZZ_DONE ? run_build_command(run, source, compile, "the build") : result;
}

static bool create_corpus_folder(struct fuzz_run *run)
{
    char part[FUZZ_PATH_BYTES];
    for (size_t length = 1; length <= strlen(run->corpus); length++) {
        (void)snprintf(part, sizeof part, "%.*s", (int)length, run->corpus);
        bool is_folder = run->corpus[length] == '/' || run->corpus[length] == '\0';
        if (is_folder && mkdir(part, 0777) != 0 && errno != EEXIST) {
            run->line_count = 0;
            return sim_fail(&run->error, "cannot create %s: %s", part, strerror(errno));
        }
    }
    return true;
}

/* Concatenates three strings into `path_out`. Returns false if the path is too long. */
static bool concat_path_parts(struct fuzz_run *run, char path_out[FUZZ_PATH_BYTES],
                              const char *folder, const char *middle, const char *name)
{
    return snprintf(path_out, FUZZ_PATH_BYTES, "%s%s%s", folder, middle, name) < FUZZ_PATH_BYTES ||
           sim_fail(&run->error, "the name of a folder is too long");
}

/* `folder` is a checkout or the installed data, which have the same layout. */
static bool find_seeds_and_dictionary(struct fuzz_run *run, const char *folder)
{
    char dictionary[64];
    (void)snprintf(dictionary, sizeof dictionary, "%s.dict", run->target);
    if (!concat_path_parts(run, run->seeds, folder, "/tests/fuzz/corpus/", run->target) ||
        !concat_path_parts(run, run->dictionary, folder, "/tests/fuzz/", dictionary)) {
        return false;
    }
    if (!search_is_folder(run->seeds)) {
        run->seeds[0] = '\0';
    }
    if (access(run->dictionary, R_OK) != 0) {
        run->dictionary[0] = '\0';
    }
    return true;
}

/* An installation may be read-only, so the corpus is in the user's cache. */
static bool choose_cache_corpus_folder(struct fuzz_run *run)
{
    const char *cache = getenv("XDG_CACHE_HOME"), *home = getenv("HOME");
    if (cache != NULL && cache[0] == '/') {
        return concat_path_parts(run, run->corpus, cache, "/replisim/corpus/", run->target);
    }
    return home != NULL && home[0] != '\0'
               ? concat_path_parts(run, run->corpus, home, "/.cache/replisim/corpus/", run->target)
               : sim_fail(&run->error, "HOME is not set; name a folder with --corpus DIR");
}

static enum fuzz_result prepare_from_sources(struct fuzz_run *run, const char *source)
{
    char here[FUZZ_PATH_BYTES] = "", folder[FUZZ_PATH_BYTES];
    bool is_ready =
        (source[0] == '/' || getcwd(here, sizeof here) != NULL ||
         sim_fail(&run->error, "the name of a folder is too long")) &&
        concat_path_parts(run, folder, here, source[0] == '/' ? "" : "/", source) &&
        find_seeds_and_dictionary(run, folder) &&
        concat_path_parts(run, run->binary, folder, "/build/fuzz/tests/fuzz/fuzz_", run->target) &&
        (run->corpus[0] != '\0' ||
         concat_path_parts(run, run->corpus, folder, "/build/fuzz/corpus/", run->target));
    enum fuzz_result result = is_ready ? build_fuzz_target(run, source) : FUZZ_NOT_BUILT;
    return result == FUZZ_DONE && !create_corpus_folder(run) ? FUZZ_NOT_BUILT : result;
}

enum fuzz_result fuzz_prepare(struct fuzz_run *run, const char *installed, const char *data,
                              const char *source, const char *corpus)
{
    if (corpus != NULL &&
        !(corpus[0] != '\0' ? concat_path_parts(run, run->corpus, corpus, "", "")
                            : sim_fail(&run->error, "--corpus takes the name of a folder"))) {
        return FUZZ_NOT_BUILT;
    }
    if (source == NULL && access(installed, F_OK) == 0) {
        bool is_ready = concat_path_parts(run, run->binary, installed, "", "") &&
                        find_seeds_and_dictionary(run, data) &&
                        (corpus != NULL || choose_cache_corpus_folder(run)) &&
                        create_corpus_folder(run);
        return is_ready ? FUZZ_DONE : FUZZ_NOT_BUILT;
    }
    if (source != NULL || has_file(data, "CMakePresets.json")) {
        return prepare_from_sources(run, source != NULL ? source : data);
    }
    sim_fail(&run->error,
             "replisim was installed without the fuzz targets (%s is missing).\n"
             "They are built from a checkout, with clang. To install them, run there:\n"
             "  cmake --preset package && cmake --build build/package\n"
             "  cmake --install build/package --prefix PREFIX\n"
             "The packages of sim/package/make.sh contain them. To fuzz without installing:\n"
             "  replisim fuzz %s --source CHECKOUT",
             installed, run->target);
    return FUZZ_NOT_BUILT;
}

enum fuzz_result fuzz_run(struct fuzz_run *run)
{
    char seconds[48], prefix[128], dictionary[FUZZ_PATH_BYTES + 16];
    (void)snprintf(seconds, sizeof seconds, "-max_total_time=%.0f",
                   run->seconds < 1 ? 1.0 : run->seconds);
    (void)snprintf(prefix, sizeof prefix, "-artifact_prefix=fuzz-%s-", run->target);
    (void)snprintf(dictionary, sizeof dictionary, "-dict=%s", run->dictionary);
    /* An input that needs more time or memory than this is a finding. */
    const char *arguments[11] = {run->binary,
                                 seconds,
                                 prefix,
                                 "-print_final_stats=1",
                                 "-timeout=25",
                                 "-malloc_limit_mb=1024",
                                 "-rss_limit_mb=2048"};
    size_t count = 7;
    if (run->dictionary[0] != '\0') {
        arguments[count++] = dictionary;
    }
    arguments[count++] = run->corpus;
    arguments[count] = run->seeds[0] != '\0' ? run->seeds : NULL;
    struct child_process child = {.spec = {.arguments = arguments},
                                  .on_line = parse_libfuzzer_line};
    if (!run_child_to_exit(run, &child)) {
        return FUZZ_NOT_RUN;
    }
    if (run->cause[0] == '\0' && child.code != 0 && !child.is_interrupted) {
        sim_builder_format(&run->error, "%s exited with code %d:", run->binary, child.code);
        return FUZZ_NOT_RUN;
    }
    return child.is_interrupted ? FUZZ_INTERRUPTED : FUZZ_DONE;
}
