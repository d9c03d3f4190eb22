#include "sim/tools/search/fuzz.h"

#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "sim/base/arguments.h"
#include "sim/base/failure.h"
#include "sim/base/json_value.h"
#include "sim/base/process/spawn.h"
#include "sim/base/process/atomic_file.h"

#define LINE_BYTES_MAX 4096
#define POLL_MS        200
#define MINIMISE_S     4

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

/* Keeps a line such as "    #2 0x55d0 in refuse protocol/replication/fetch_server.c:252:5", or the title of a further
 * stack. The frames of libFuzzer and libc say nothing. */
static void parse_stack_line(struct fuzz_run *run, const char *line)
{
    static const char *const ignored[] = {"fuzzer::",    "__sanitizer_", "libc.so",    "sysdeps/",
                                          "libc-start",  "nptl/",        " in abort ", " in main ",
                                          " in _start ", " in __GI_"};
    const char *name = strstr(line, " in "), *text = line + strspn(line, " ");
    bool is_kept = strncmp(line, "    #", strlen("    #")) == 0 || strstr(line, " here:") != NULL;
    for (size_t i = 0; i < sizeof ignored / sizeof ignored[0]; i++) {
        is_kept = is_kept && strstr(line, ignored[i]) == NULL;
    }
    if (is_kept && run->stack_count < FUZZ_STACK_LINES) {
        /* The symbolizer puts the build's folder before a source's path, as in "build/./protocol/node.c". */
        text = name != NULL ? name + strlen(" in ") : text;
        const char *source = strstr(text, "/./");
        (void)snprintf(run->stack[run->stack_count++], sizeof run->stack[0], "%.*s%.120s",
                       source != NULL ? (int)strcspn(text, " ") + 1 : 255, text,
                       source != NULL ? source + strlen("/./") : "");
    }
}

/* Keeps the beginning and the end of a long exchange. */
static void add_exchange_line(struct fuzz_report *report, const char *text)
{
    const size_t cut = FUZZ_EXCHANGE_LINES / 3, size = sizeof report->exchange[0];
    if (report->exchange_count == FUZZ_EXCHANGE_LINES) {
        report->exchange_count -= 1;
        memmove(report->exchange[cut], report->exchange[cut + 1],
                (report->exchange_count - cut) * size);
        (void)snprintf(report->exchange[cut], size, "(steps skipped)");
    }
    (void)snprintf(report->exchange[report->exchange_count++], size, "%.383s", text);
}

static void parse_libfuzzer_line(struct fuzz_run *run, const char *line)
{
    static const char *const causes[] = {
        "assertion failed:", "runtime error:", "ERROR: AddressSanitizer:", "ERROR: LeakSanitizer:",
        "ERROR: libFuzzer:"};
    static const char written[] = "Test unit written to ";
    if (strncmp(line, "exchange: ", strlen("exchange: ")) == 0) {
        add_exchange_line(&run->report, line + strlen("exchange: "));
        return;
    }
    (void)sscanf(line, "expected: %255[^\n]", run->report.expected);
    (void)sscanf(line, "observed: %255[^\n]", run->report.observed);
    if (line[0] == '#' && line[1] >= '0' && line[1] <= '9' && strstr(line, "cov: ") != NULL) {
        parse_number_after_label(line, "#", &run->executions);
        parse_number_after_label(line, "cov: ", &run->edges);
        parse_number_after_label(line, "ft: ", &run->features);
        parse_number_after_label(line, "corp: ", &run->inputs);
        parse_number_after_label(line, "exec/s: ", &run->per_second);
    }
    parse_stack_line(run, line);
    run->has_finished |= strstr(line, "stat::number_of_executed_units:") != NULL;
    (void)sscanf(line, "Base64: %511s", run->input);
    parse_number_after_label(line, "stat::number_of_executed_units:", &run->executions);
    parse_number_after_label(line, "stat::average_exec_per_sec:", &run->per_second);
    run->corpus_executions = run->has_run_corpus ? run->corpus_executions : run->executions;
    run->has_run_corpus |= strstr(line, "\tINITED ") != NULL;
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
        if (child->on_line != NULL && run->on_progress != NULL) {
            run->on_progress(run);
        }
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
    child->spec.dies_with_parent = true;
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

/* Formats a string that lives as long as the run. */
#define FORMAT(run, ...) keep(run, sim_format(__VA_ARGS__))

static const char *keep(struct fuzz_run *run, char *text)
{
    return *SIM_APPEND(run->texts) = text;
}

static bool is_installed(struct fuzz_run *run, const char *program)
{
    for (const char *at = getenv("PATH"); at != NULL && *at != '\0';) {
        const size_t length = strcspn(at, ":");
        if (access(FORMAT(run, "%.*s/%s", (int)length, at, program), X_OK) == 0) {
            return true;
        }
        at += length + (at[length] == ':');
    }
    return sim_fail(&run->error,
                    "%s is not installed; the targets need cmake and clang-22 with "
                    "libFuzzer (Debian: ninja-build clang-22 libclang-rt-22-dev)",
                    program);
}

static bool has_file(struct fuzz_run *run, const char *name)
{
    return access(FORMAT(run, "%s/%s", run->data, name), R_OK) == 0;
}

static enum fuzz_result run_build_command(struct fuzz_run *run, const char *const *arguments,
                                          const char *what)
{
    struct child_process child = {.spec = {.arguments = arguments, .folder = run->data},
                                  .on_line = run->on_build_line};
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
static enum fuzz_result build_fuzz_target(struct fuzz_run *run)
{
    const char *name = FORMAT(run, "fuzz_%s", run->target),
               *file = FORMAT(run, "tests/fuzz/%s.c", name);
    const char *const configure[] = {"cmake", "--preset", "fuzz", NULL};
    const char *const compile[] = {"cmake", "--build", "--preset", "fuzz", "--target", name, NULL};
    if (!has_file(run, "CMakePresets.json") || !has_file(run, file)) {
        sim_fail(
            &run->error,
            "%s does not contain the sources (%s is missing); name their folder with --source DIR",
            run->data, file);
        return FUZZ_NOT_BUILT;
    }
    if (!is_installed(run, "clang-22") || !is_installed(run, "cmake")) {
        return FUZZ_NOT_INSTALLED;
    }
    if (run->is_configured) {
        return run_build_command(run, compile, "the build");
    }
    run->on_build(NULL, FORMAT(run, "%s/build/fuzz", run->data), access(run->binary, F_OK) != 0);
    const enum fuzz_result result = run_build_command(run, configure, "cmake --preset fuzz");
    return result == FUZZ_DONE ? run_build_command(run, compile, "the build") : result;
}

/* Without --source, the build folder of the running program is reused, because it is nearly up to date. */
enum fuzz_result fuzz_build_program(struct fuzz_run *run, const char *source, const char **path_out)
{
    static const char suffix[] = "/sim/cli/replisim";
    const char *own = keep(run, process_own_program());
    const char *folder = FORMAT(run, "%.*s", (int)strlen(own) - (int)strlen(suffix), own);
    const bool is_own = source == NULL && path_is_file(FORMAT(run, "%s/CMakeCache.txt", folder));
    folder = is_own ? folder : FORMAT(run, "%s/build/release", run->data);
    const char *const configure[] = {"cmake", "--preset", "release", NULL};
    const char *const compile[] = {"cmake", "--build", folder, "--target", "replisim", NULL};
    *path_out = FORMAT(run, "%s%s", folder, suffix);
    run->on_build("the nodes", folder, !path_is_file(*path_out));
    const enum fuzz_result result =
        is_own ? FUZZ_DONE : run_build_command(run, configure, "cmake --preset release");
    return result == FUZZ_DONE ? run_build_command(run, compile, "the build") : result;
}

/* Uses `fallback` if the user named no corpus. */
static enum fuzz_result create_corpus_folder(struct fuzz_run *run, const char *fallback)
{
    run->line_count = 0; /* An error must not be followed by the output of the build. */
    run->corpus = run->corpus != NULL ? run->corpus : fallback;
    const bool is_made =
        run->corpus != NULL
            ? atomic_folder_make(run->corpus, NULL, &run->error)
            : sim_fail(&run->error, "HOME is not set; name a folder with --corpus DIR");
    return is_made ? FUZZ_DONE : FUZZ_NOT_BUILT;
}

/* Runs a command. Returns true if it ends with exit code 0. */
static bool succeeds(struct fuzz_run *run, const char *const *arguments)
{
    struct child_process child = {.spec = {.arguments = arguments}};
    return run_child_to_exit(run, &child) && child.code == 0 && !child.is_interrupted;
}

enum fuzz_result fuzz_search(struct fuzz_run *run)
{
    struct fuzz_run before = *run;
    enum fuzz_result result = fuzz_run(run);
    const char *const replay[] = {run->binary, "-timeout=25", run->written, NULL};
    const char *const copy[] = {"cp", "--", run->written, run->corpus, NULL};
    /* libFuzzer measures wall time, so a suspended process looks like a hang. */
    if (strstr(path_name(run->written), "-timeout-") != NULL && succeeds(run, replay)) {
        (void)unlink(run->written);
        before.texts = run->texts;
        *run = before;
        result = fuzz_run(run);
    }
    if (run->keeps_finding && run->written[0] != '\0' && !succeeds(run, copy)) {
        fprintf(stderr, "cannot copy %s to the corpus %s\n", run->written, run->corpus);
    }
    return result;
}

/* An installation may be read-only, so its corpus is in the user's cache. Returns NULL if there is none. */
static const char *cache_corpus_folder(struct fuzz_run *run)
{
    const char *cache = getenv("XDG_CACHE_HOME"), *home = getenv("HOME");
    if (cache != NULL && cache[0] == '/') {
        return FORMAT(run, "%s/replisim/corpus/%s", cache, run->target);
    }
    return home != NULL && home[0] != '\0'
               ? FORMAT(run, "%s/.cache/replisim/corpus/%s", home, run->target)
               : NULL;
}

bool fuzz_find_checkout(struct fuzz_run *run, const char *installed, const char *data,
                        const char *source)
{
    char here[PATH_MAX];
    /* The paths are printed for later use, so they are absolute. */
    const bool is_relative =
        source != NULL && source[0] != '/' && getcwd(here, sizeof here) != NULL;
    run->data = is_relative ? FORMAT(run, "%s/%s", here, source) : source != NULL ? source : data;
    return source != NULL || (access(installed, F_OK) != 0 && has_file(run, "CMakePresets.json"));
}

enum fuzz_result fuzz_prepare(struct fuzz_run *run, const char *installed, const char *data,
                              const char *source, const char *corpus)
{
    run->corpus = corpus;
    run->keeps_finding = corpus != NULL;
    if (fuzz_find_checkout(run, installed, data, source)) {
        run->binary = FORMAT(run, "%s/build/fuzz/tests/fuzz/fuzz_%s", run->data, run->target);
        const char *fallback = FORMAT(run, "%s/build/fuzz/corpus/%s", run->data, run->target);
        const enum fuzz_result result = build_fuzz_target(run);
        return result == FUZZ_DONE ? create_corpus_folder(run, fallback) : result;
    }
    if (access(installed, F_OK) == 0) {
        run->binary = installed;
        return create_corpus_folder(run, cache_corpus_folder(run));
    }
    sim_fail(&run->error,
             "replisim was installed without the fuzz targets (%s is missing).\n"
             "They are built from a checkout, with clang. To install them, run there:\n"
             "  cmake --preset package && cmake --build build/package\n"
             "  cmake --install build/package --prefix PREFIX\n"
             "The packages of sim/package/make.sh contain them. To fuzz without installing, add "
             "--source CHECKOUT.\n"
             "To fuzz a running node instead, use --peer HOST:PORT.",
             installed);
    return FUZZ_NOT_INSTALLED;
}

/* Returns the sanitizer option that selects an installed symbolizer, or "". Debian's sanitizers try only the path of
 * their own version. */
static const char *symbolizer_option(struct fuzz_run *run)
{
    const char *path = getenv("PATH"), *option = "";
    const char *at = FORMAT(run, "%s:/usr/bin", path != NULL ? path : "");
    for (; *at != '\0' && *option == '\0'; at += strspn(at, ":")) {
        const int length = (int)strcspn(at, ":");
        glob_t found = {0};
        (void)glob(FORMAT(run, "%.*s/llvm-symbolizer*", length, at), 0, NULL, &found);
        (void)glob(FORMAT(run, "%.*s/addr2line", length, at), GLOB_APPEND, NULL, &found);
        for (size_t i = 0; i < found.gl_pathc && *option == '\0'; i++) {
            if (path_is_file(found.gl_pathv[i]) && access(found.gl_pathv[i], X_OK) == 0) {
                option = FORMAT(run, "external_symbolizer_path=\"%s\"", found.gl_pathv[i]);
            }
        }
        globfree(&found);
        at += length;
    }
    return option;
}

/* Adds options to the user's UBSAN_OPTIONS. AddressSanitizer reads that variable too. */
static const char *sanitizer_variable(struct fuzz_run *run, const char *options)
{
    const char *own = getenv("UBSAN_OPTIONS");
    return FORMAT(run, "UBSAN_OPTIONS=%s:print_stacktrace=1:%s", own != NULL ? own : "", options);
}

/* Runs the target once more, and returns whether it fails. `trial` gets what it prints. */
static bool fails_with(const char *const *arguments, const char *variable, struct fuzz_run *trial)
{
    const char *const environment[] = {variable, NULL};
    struct child_process child = {.spec = {.arguments = arguments, .environment = environment},
                                  .on_line = parse_libfuzzer_line};
    *trial = (struct fuzz_run){0};
    trial->has_finished = run_child_to_exit(trial, &child) && !child.is_interrupted;
    sim_builder_clear(&trial->error);
    return trial->has_finished && trial->cause[0] != '\0';
}

/* Compares two error lines without the process ID, and up to the first value or address. */
static bool is_same_cause(const char *first, const char *second)
{
    first += strspn(first, "=0123456789");
    second += strspn(second, "=0123456789");
    size_t length = 0;
    while (first[length] != '\0' &&
           (first[length] != ' ' || strchr("(-0123456789", first[length + 1]) == NULL)) {
        length++;
    }
    return strncmp(first, second, length) == 0;
}

/* Replaces the failing input by ever shorter ones that, run alone, fail with the same cause and stack. libFuzzer's own
 * loop over these steps would pass our paths to a shell without quotes. */
static void minimise(struct fuzz_run *run)
{
    struct fuzz_run original, shorter, trial;
    const char *candidate = FORMAT(run, "%s.tmp", run->written);
    const char *const step[] = {
        run->binary,         "-minimize_crash_internal_step=1",
        "-max_total_time=1", "-timeout=5",
        "-runs=20000",       FORMAT(run, "-exact_artifact_path=%s", candidate),
        run->written,        NULL};
    const char *const check[] = {run->binary, "-timeout=5", candidate, NULL};
    const char *const replay[] = {run->binary, "-timeout=5", run->written, NULL};
    /* Offsets in the binary identify a stack, and are much faster to print than names. */
    const char *offsets = sanitizer_variable(run, "symbolize=0:stack_trace_format='    #%n %o'");
    const char *names =
        sanitizer_variable(run, FORMAT(run, "malloc_context_size=8:%s", symbolizer_option(run)));
    const time_t until_s = time(NULL) + MINIMISE_S;
    const bool recurs =
        fails_with(replay, offsets, &original) && is_same_cause(run->cause, original.cause);
    run->passes_alone = original.has_finished && !recurs;
    while (recurs && time(NULL) < until_s && fails_with(step, offsets, &shorter)) {
        if (fails_with(check, offsets, &trial) && is_same_cause(run->cause, trial.cause) &&
            memcmp(original.stack, trial.stack, sizeof trial.stack) == 0 &&
            rename(candidate, run->written) == 0) {
            memcpy(run->input, shorter.input, sizeof run->input);
        }
    }
    (void)unlink(candidate);
    if (recurs && fails_with(replay, names, &trial)) {
        memcpy(run->cause, trial.cause, sizeof run->cause);
        memcpy(run->stack, trial.stack, sizeof run->stack);
        run->stack_count = trial.stack_count;
        run->report = trial.report;
    }
}

enum fuzz_result fuzz_run(struct fuzz_run *run)
{
    const char *seconds =
        FORMAT(run, "-max_total_time=%.0f", run->seconds < 1 ? 1.0 : run->seconds);
    const char *prefix =
        FORMAT(run, "-artifact_prefix=%s%sfuzz-%s-", run->out != NULL ? run->out : "",
               run->out != NULL ? "/" : "", run->target);
    const char *dictionary = FORMAT(run, "%s/tests/fuzz/%s.dict", run->data, run->target);
    const char *seeds = FORMAT(run, "%s/tests/fuzz/corpus/%s", run->data, run->target);
    /* An input that needs more time or memory than this is a finding. */
    const char *arguments[13] = {run->binary,
                                 seconds,
                                 prefix,
                                 "-print_final_stats=1",
                                 "-print_funcs=0",
                                 "-timeout=25",
                                 "-malloc_limit_mb=1024",
                                 "-rss_limit_mb=2048"};
    size_t count = 8;
    arguments[count++] = FORMAT(run, "-seed=%u", (unsigned)run->seed);
    if (access(dictionary, R_OK) == 0) {
        arguments[count++] = FORMAT(run, "-dict=%s", dictionary);
    }
    arguments[count++] = run->corpus;
    arguments[count] = path_is_folder(seeds) ? seeds : NULL;
    const char *const environment[] = {sanitizer_variable(run, symbolizer_option(run)), NULL};
    struct child_process child = {.spec = {.arguments = arguments, .environment = environment},
                                  .on_line = parse_libfuzzer_line};
    if (!run_child_to_exit(run, &child)) {
        return FUZZ_NOT_RUN;
    }
    if (run->cause[0] == '\0' && (child.code != 0 || !run->has_finished) && !child.is_interrupted) {
        sim_builder_format(&run->error, "%s exited early, with code %d:", run->binary, child.code);
        return FUZZ_NOT_RUN;
    }
    /* Timeouts and leaks would take too long. */
    if (strstr(path_name(run->written), "-crash-") != NULL) {
        minimise(run);
    }
    return child.is_interrupted ? FUZZ_INTERRUPTED : FUZZ_DONE;
}

json_t *fuzz_finding_json(const struct fuzz_run *run)
{
    if (run->cause[0] == '\0') {
        return NULL;
    }
    const struct fuzz_report *report = &run->report;
    json_t *stack = json_array(), *exchange = json_array();
    for (size_t i = 0; i < report->exchange_count; i++) {
        json_array_append_new(exchange, sim_json_text(report->exchange[i]));
    }
    for (size_t i = 0; i < run->stack_count; i++) {
        json_array_append_new(stack, sim_json_text(run->stack[i]));
    }
    struct sim_builder line = {0};
    sim_shell_quote(&line, rp_view_text(run->binary));
    sim_builder_text(&line, " ");
    sim_shell_quote(&line, rp_view_text(run->written));
    const bool is_written = run->written[0] != '\0';
    json_t *finding =
        json_pack("{sb so so so so so so so so}", "passes_alone", run->passes_alone, "cause",
                  sim_json_text(run->cause), "stack", stack, "input_base64",
                  sim_json_text(run->input[0] != '\0' ? run->input : NULL), "file",
                  sim_json_text(is_written ? run->written : NULL), "replay",
                  sim_json_text(is_written ? line.bytes : NULL), "exchange", exchange, "expected",
                  sim_json_text(report->expected[0] != '\0' ? report->expected : NULL), "observed",
                  sim_json_text(report->observed[0] != '\0' ? report->observed : NULL));
    sim_builder_clear(&line);
    return finding;
}
