/* replisim shrink: the small scenario, with a heading, checked by a process of its own. */
#define _XOPEN_SOURCE 700 /* P_tmpdir */

#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/cli/commands/shrink_common.h"
#include "sim/result/failure_message.h"
#include "sim/search/shrink/text.h"

/* ---- The text --------------------------------------------------------------------------------- */

/* A comment goes to the end of its line. */
static void put_comment(struct shrink_text *text, const char *words)
{
    size_t length = strlen(words);
    shrink_say(text, "-- ");
    for (size_t at = 0; at < length && at < 400; at += 1) {
        bool is_plain = (unsigned char)words[at] >= 0x20 && words[at] != 0x7F;
        shrink_put(text, is_plain ? &words[at] : " ", 1);
    }
    shrink_say(text, "%s\n", length > 400 ? "..." : "");
}

/* Lua reads the escapes of a printable text, \xNN, as the bytes that they stand for. */
static void put_warning(struct shrink_text *text, const struct report_warning *warning)
{
    shrink_say(text, "\n    c:warn(\"");
    for (const char *at = warning->text; *at != '\0'; at += 1) {
        bool is_escape = at[0] == '\\' && at[1] == 'x' && strspn(at + 2, "0123456789abcdef") >= 2;
        shrink_say(text, "%s%c", *at == '"' || (*at == '\\' && !is_escape) ? "\\" : "", *at);
    }
    shrink_say(text, "\"%s)", warning->is_first ? ", { first = true }" : "");
}

/* Returns calls of c:warn for the warnings that the small scenario has lost, or NULL. The caller frees them. */
static char *make_warnings(const struct shrink_small *found)
{
    struct shrink_text calls = {.bytes = NULL};
    struct report_remarks first, last;
    cli_small_remarks(&found->first, &first);
    cli_small_remarks(&found->last, &last);
    for (size_t row = 0; row < first.warning_count; row += 1) {
        size_t kept = 0;
        while (kept < last.warning_count &&
               strcmp(last.warnings[kept].text, first.warnings[row].text) != 0) {
            kept += 1;
        }
        if (kept == last.warning_count) {
            put_warning(&calls, &first.warnings[row]);
        }
    }
    report_remarks_clear(&first);
    report_remarks_clear(&last);
    return calls.bytes;
}

/* Shrinking removes c:warn, on which no failure depends. The warnings return at the top of `run`, or in a wrapper if
 * that function is written in another way. */
static void put_scenario(struct shrink_text *text, const struct shrink_small *found)
{
    static const char opening[] = "\n  run = function(c)";
    char *warnings = make_warnings(found);
    const char *run = strstr(found->text, opening);
    if (warnings == NULL) {
        shrink_say(text, "%s", found->text);
    } else if (run != NULL && strstr(run + 1, opening) == NULL) {
        run += strlen(opening);
        shrink_say(text, "%.*s%s%s", (int)(run - found->text), found->text, warnings, run);
    } else {
        shrink_say(text,
                   "local small = (function()\n%s\nend)()\n\nlocal run = small.run\n"
                   "function small.run(c, ...)%s\n    return run(c, ...)\nend\nreturn small\n",
                   found->text, warnings);
    }
    free(warnings);
}

static char *make_text(const struct cli_small *small, const struct shrink_small *found)
{
    struct shrink_text text = {.bytes = NULL}, line = {.bytes = NULL};
    char *repeat = cli_small_repeat(small, small->request.path, true);
    char *own_repeat = cli_small_repeat(small, small->out == NULL ? "FILE" : small->out, false);
    if (found->failure.is_crash) {
        shrink_say(&line, "The program crashes: %s", found->last.error);
    } else {
        shrink_say(&line, "%s is violated at %s", found->failure.property, found->failure.place);
    }
    put_comment(&text, line.bytes);
    free(shrink_take(&line));
    if (found->last.detail[0] != '\0') {
        shrink_say(&line, "%s%s%s", found->last.node, found->last.node[0] == '\0' ? "" : ": ",
                   sim_judgement_said(found->failure.place, found->last.detail));
        put_comment(&text, line.bytes);
        free(shrink_take(&line));
    }
    shrink_say(&line, "made small from: %s", repeat);
    put_comment(&text, line.bytes);
    free(shrink_take(&line));
    shrink_say(&line, "faults left: %zu of %zu%s", found->kept_count, found->fault_count,
               found->end == SHRINK_CUT_SHORT
                   ? "; the search was cut short, perhaps fewer are enough"
                   : "");
    put_comment(&text, line.bytes);
    free(shrink_take(&line));
    shrink_say(&line, "repeat: %s", own_repeat);
    put_comment(&text, line.bytes);
    free(shrink_take(&line));
    put_scenario(&text, found);
    free(repeat);
    free(own_repeat);
    return shrink_take(&text);
}

/* ---- The check -------------------------------------------------------------------------------- */

static bool is_violation_alike(const json_t *violation, const struct shrink_failure *failure)
{
    const char *property = json_string_value(json_object_get(violation, "property"));
    const char *place = json_string_value(json_object_get(violation, "place"));
    const char *detail = json_string_value(json_object_get(violation, "detail"));
    char what[SHRINK_NAME_MAX];
    if (property == NULL || place == NULL || detail == NULL ||
        json_is_true(json_object_get(violation, "tolerated"))) {
        return false;
    }
    shrink_take_what(place, detail, what);
    return strcmp(property, failure->property) == 0 && strcmp(place, failure->place) == 0 &&
           strcmp(what, failure->what) == 0;
}

static bool is_in_result(const char *line, const struct shrink_failure *failure)
{
    json_t *result = json_loads(line, JSON_DECODE_INT_AS_REAL, NULL);
    const json_t *violations = json_object_get(result, "violations");
    bool is_there = false;
    for (size_t row = 0; row < json_array_size(violations); row += 1) {
        is_there = is_there || is_violation_alike(json_array_get(violations, row), failure);
    }
    json_decref(result);
    return is_there;
}

static void run_fresh(const char *path, uint64_t seed, int file)
{
    char words[32], run[] = "run", json[] = "--json", option[] = "--seed", name[] = "replisim";
    char rest[] = "--"; /* the path may begin with a dash */
    (void)snprintf(words, sizeof words, "%llu", (unsigned long long)seed);
    char *copy = shrink_copy(path, strlen(path));
    char *arguments[] = {name, run, option, words, json, rest, copy, NULL};
    int nowhere = open("/dev/null", O_WRONLY);
    (void)dup2(file, STDOUT_FILENO);
    (void)dup2(nowhere, STDERR_FILENO);
    (void)execv("/proc/self/exe", arguments);
    _exit(127);
}

/* A process that knows nothing of this one runs the file, and fails alike. */
static bool is_failing_alike(const char *path, const struct cli_small *small,
                             const struct shrink_failure *failure)
{
    FILE *output = tmpfile();
    int status = 0;
    if (output == NULL) {
        return false;
    }
    (void)fflush(NULL);
    pid_t process = fork();
    if (process == 0) {
        run_fresh(path, small->request.seed, fileno(output));
    }
    while (process > 0 && waitpid(process, &status, 0) < 0 && errno == EINTR) {
    }
    char *line = NULL;
    size_t max = 0;
    rewind(output);
    bool has_line = getline(&line, &max, output) > 0;
    bool is_alike = false;
    if (failure->is_crash) {
        is_alike = failure->signal != 0 ? WIFSIGNALED(status) && WTERMSIG(status) == failure->signal
                                        : WIFEXITED(status) && WEXITSTATUS(status) > CLI_EXIT_WRONG;
    } else {
        is_alike = has_line && WIFEXITED(status) && WEXITSTATUS(status) == CLI_EXIT_FAIL &&
                   is_in_result(line, failure);
    }
    free(line);
    (void)fclose(output);
    return process > 0 && is_alike;
}

static int refuse_file(const struct cli_small *small)
{
    cli_error("%s: the small scenario was found, but does not fail as a file of its own%s",
              small->request.path,
              small->out == NULL ? "" : "; if it flushes files of a folder, write it beside them");
    return CLI_EXIT_BROKEN;
}

/* ---- Output ----------------------------------------------------------------------------------- */

static int write_file(const struct cli_small *small, const struct shrink_small *found,
                      const char *text)
{
    struct cli_file file = {.file = NULL};
    if (!cli_file_open(&file, small->out)) {
        return CLI_EXIT_WRONG;
    }
    (void)fputs(text, file.file);
    (void)fflush(file.file);
    if (!is_failing_alike(file.temporary, small, &found->failure)) {
        cli_file_drop(&file);
        return refuse_file(small);
    }
    return cli_file_commit(&file) ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

static int write_output(const struct cli_small *small, const struct shrink_small *found,
                        const char *text)
{
    const char *folder = getenv("TMPDIR");
    struct shrink_text name = {.bytes = NULL};
    shrink_say(&name, "%s/replisim-small-XXXXXX",
               folder == NULL || folder[0] == '\0' ? P_tmpdir : folder);
    char *path = shrink_take(&name);
    int handle = mkstemp(path);
    size_t length = strlen(text);
    bool is_written = handle >= 0 && write(handle, text, length) == (ssize_t)length;
    if (handle >= 0) {
        (void)close(handle);
    }
    bool is_alike = is_written && is_failing_alike(path, small, &found->failure);
    (void)unlink(path);
    free(path);
    if (!is_alike) {
        return refuse_file(small);
    }
    (void)fputs(text, stdout);
    return CLI_EXIT_PASS;
}

static void print_summary(const struct cli_small *small, const struct shrink_small *found)
{
    FILE *file = small->out == NULL ? stderr : stdout;
    char took[32];
    cli_format_seconds(found->wall_s, took);
    if (found->failure.is_crash) {
        (void)fprintf(file, "the program crashes: %s\n", found->last.error);
    } else {
        (void)fprintf(file, "%s at %s\n", found->failure.property, found->failure.place);
    }
    cli_small_remarks_print(found, file);
    (void)fprintf(file, "faults left: %zu of %zu, after %s and %llu runs%s\n", found->kept_count,
                  found->fault_count, took, (unsigned long long)found->run_count,
                  found->end == SHRINK_CUT_SHORT ? "; the search was cut short" : "");
    if (small->out != NULL) {
        char *repeat = cli_small_repeat(small, small->out, false);
        char *next = cli_small_command(small, "explain", small->out, false, " --out cause");
        cli_line(file, "repeat: %s", repeat);
        cli_line(file, "next: %s", next);
        free(next);
        free(repeat);
    }
}

static bool print_json(const struct cli_small *small, const struct shrink_small *found)
{
    char *repeat = cli_small_repeat(small, small->out, false);
    json_t *object =
        json_pack("{ss ss sb sI sI sI sI sf sb ss ss}", "property", found->failure.property,
                  "place", found->failure.place, "crash", (int)found->failure.is_crash, "decisions",
                  (json_int_t)found->fault_count, "kept", (json_int_t)found->kept_count, "trials",
                  (json_int_t)found->try_count, "runs", (json_int_t)found->run_count,
                  "wall_seconds", found->wall_s, "cut_short", (int)(found->end == SHRINK_CUT_SHORT),
                  "out", small->out, "repeat", repeat);
    cli_small_remarks_json(found, object);
    char *text =
        object == NULL
            ? NULL
            : json_dumps(object, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(6));
    if (text != NULL) {
        (void)puts(text);
    }
    json_decref(object);
    free(repeat);
    free(text);
    return text != NULL;
}

static int tell(struct cli_small *small, const struct shrink_small *found)
{
    bool is_cut = cli_watch_is_interrupted();
    if (found->text == NULL || (found->end != SHRINK_DONE && found->end != SHRINK_CUT_SHORT)) {
        return cli_small_refuse(small, found);
    }
    char *text = make_text(small, found);
    int code =
        small->out == NULL ? write_output(small, found, text) : write_file(small, found, text);
    free(text);
    cli_small_end_line(small);
    if (code == CLI_EXIT_PASS && small->is_json) {
        code = print_json(small, found) ? code : CLI_EXIT_BROKEN;
    } else if (code == CLI_EXIT_PASS && (!small->is_quiet || small->out != NULL)) {
        print_summary(small, found);
    }
    return code == CLI_EXIT_PASS && is_cut ? CLI_EXIT_INTERRUPTED : code;
}

static int shrink_command(void)
{
    static const char plan[] = "Makes the failing run smaller: repeats it with less in it, as long "
                               "as it fails in the same way.";
    struct shrink_small found;
    int code = CLI_EXIT_WRONG;
    if (cli_small_begin(&cli_small, plan)) {
        if (cli_small.is_json && cli_small.out == NULL) {
            code = cli_error("replisim shrink: --json goes with --out FILE");
        } else {
            cli_watch_begin(0);
            shrink_make_small(&cli_small.request, &found);
            code = tell(&cli_small, &found);
            cli_watch_end();
            shrink_small_clear(&found);
        }
    }
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_FAILING_RUN_OPTIONS,
    {"--at-most", "WHAT=LIMIT", .limits = &cli_small.sets,
     .help = "a limit of the failing run; may be given again"},
    {"--no-loss", .flag = &cli_small.request.is_no_loss,
     .help = "keep a loss of files, also when the run passes"},
    {"--property", "NAME", .take = cli_small_take_property, .complete = cli_complete_properties,
     .help = "keep the first violation of this property; default: the first of the run"},
    {"--out", "FILE", .alias = "-o", .file = &cli_small.out,
     .help = "where to write the small scenario; default: standard output"},
    {"--jobs", "N", .alias = "-j", .count = &cli_small.request.jobs, .min = 1,
     .max = SHRINK_JOBS_MAX,
     .help = "runs at the same time; default: as many as processors. The result is\n"
             "the same"},
    {"--tries", "N", .number = &cli_small.request.tries_max, .min = 1,
     .help = "at most N runs; default 3000"},
    {"--budget", "TIME", .seconds = &cli_small.request.budget_s,
     .help = "stop searching after so long, such as 10m; the result then depends on\n"
             "the machine"},
    {"--timeout", "TIME", .seconds = &cli_small.request.timeout_s,
     .help = "stop a single run after so long"},
    {"--json", .flag = &cli_small.is_json,
     .help = "a summary as one JSON object on standard output; needs --out"},
    {"-q", .alias = "--quiet", .flag = &cli_small.is_quiet, .help = "no progress"},
    {0},
};

const struct cli_command cli_shrink_command = {
    .name = "shrink",
    .summary = "turns a failing run into the smallest scenario that still fails",
    .usage = "FILE.lua --seed N [OPTION...]",
    .prose =
        "Makes a failing scenario small. The run is repeated with fewer faults, nodes, files and\n"
        "parameters, and with shorter times, as long as the same property fails at the same place.\n"
        "What is left is written as a scenario that needs no other file: keep it as a test, or read\n"
        "it to see the cause. This takes some 150 runs. Ctrl-C ends the search and writes the\n"
        "smallest so far.\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 written; 2 the run does not fail, or the command or the scenario is wrong;\n"
        "3 the program itself failed; 130 interrupted\n\n"
        "example:\n"
        "  replisim shrink scenarios/nemesis/storm.lua --seed 7 --set release=arc --out small.lua\n",
    .take_word = cli_small_take_scenario,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = shrink_command,
};
