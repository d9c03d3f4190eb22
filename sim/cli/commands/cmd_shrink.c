/* replisim shrink: the small scenario, with a heading, checked by a process of its own.
 * replisim explain: the necessary faults of a failing run, each left out in turn; what came last; the rule. */
#include <stdlib.h>

#include "reports/run/read.h"
#include "reports/run/stages.h"
#include "sim/base/json_value.h"
#include "sim/cli/commands/manifests_option.h"
#include "sim/cli/views/diagnosis.h"
#include "sim/tools/search/explain/explain.h"

#define TRIES_DEFAULT 3000

/* ---- Options ---------------------------------------------------------------------------------- */

static struct {
    struct shrink_request request;
    struct cli_sets sets;
    struct cli_manifests manifests;
    struct cli_properties withouts;
    const char *out; /* NULL: standard output */
    bool is_json, is_quiet;
} given = {.request = {.seed = 1,
                       .tries_max = TRIES_DEFAULT,
                       .now = cli_watch_now,
                       .is_interrupted = cli_watch_is_interrupted}};

/* clang-format off */
#define SEARCH_OPTIONS \
    CLI_HEADING("the failing run, with the same options as for `replisim run`:"), \
    CLI_SEED_OPTION(.number = &given.request.seed), \
    CLI_SCENARIO_OPTIONS(&given.sets), \
    CLI_WITHOUT_OPTION(.properties = &given.withouts), \
    {"--at-most", "WHAT=LIMIT", .limits = &given.sets, .help = "sets a limit; repeatable"}, \
    {"--no-loss", .flag = &given.request.is_no_loss, \
     .help = "treats a lost file as a failure"}, \
    CLI_MANIFESTS_OPTIONS(&given.manifests), \
    CLI_HEADING("the search:"), \
    {"--property", "NAME", .take = take_property, .complete = cli_complete_properties, \
     .help = "selects the first violation of this property, or of the limit on this metric; " \
             "default: the violation that the run gives as its reason"}, \
    {"--passes-with", "PROGRAM", .file = &given.request.passes_with, \
     .help = "accepts only scenarios that pass with this replisim, which lacks the bug"}, \
    {"--jobs", "N", .alias = "-j", .count = &given.request.jobs, .min = 1, \
     .max = SHRINK_JOBS_MAX, \
     .help = "runs N simulations in parallel, with the same result; default: the number of " \
             "CPUs, and for `explain` at most 4"}, \
    {"--tries", "N", .number = &given.request.tries_max, .min = 1, \
     .help = "stops after N runs; default 3000"}, \
    {CLI_BUDGET, .seconds = &given.request.budget_s, \
     .help = "stops after this much real time, such as 10m; the result then depends on the host"}, \
    {CLI_TIMEOUT, .seconds = &given.request.timeout_s, \
     .help = "limits the real time of each run"}, \
    CLI_HEADING("results:"), \
    {"-q", .alias = "--quiet", .flag = &given.is_quiet, .help = "prints no progress"}
/* clang-format on */

static bool take_property(const char *value)
{
    enum sim_property property;
    for (enum sim_measure measure = 0; measure < SIM_MEASURE_COUNT; measure += 1) {
        if (strcmp(value, sim_measure_name(measure)) == 0) {
            given.request.property = value;
            return true;
        }
    }
    if (!sim_property_parse(rp_view_text(value), &property)) {
        return cli_refuse("--property %s: unknown property; see replisim list properties", value);
    }
    given.request.property = sim_property_name(property);
    return true;
}

static bool take_scenario(const char *word)
{
    struct shrink_request *request = &given.request;
    if (request->path != NULL) {
        return cli_refuse("one scenario at a time: %s or %s?", request->path, word);
    }
    request->path = cli_scenario_locate(word);
    return cli_scenario_check(request->path);
}

/* ---- Progress --------------------------------------------------------------------------------- */

static bool is_line_open, is_length_told;

static bool is_told(void)
{
    return !given.is_quiet && cli_has_terminal();
}

static void end_line(void)
{
    if (is_line_open) {
        (void)fputc('\n', stderr);
        is_line_open = false;
    }
}

/* What most searches take. */
#define RUNS_OF_EXPLAIN 20
#define RUNS_OF_SHRINK  150

static void tell_length(const struct shrink_progress *progress)
{
    char run[32], all[32];
    unsigned runs = given.request.is_faults_only ? RUNS_OF_EXPLAIN : RUNS_OF_SHRINK;
    is_length_told = true;
    (void)fprintf(stderr,
                  "One run takes %s. A search typically needs %u runs, %u in parallel: about %s in "
                  "total. Ctrl-C stops it and keeps the result so far.\n",
                  cli_format_seconds(progress->run_s, run), runs, given.request.jobs,
                  cli_format_seconds(progress->run_s * runs / given.request.jobs, all));
}

/* One line that is written over. */
static void on_progress(const struct shrink_progress *progress)
{
    if (!is_told()) {
        return;
    }
    if (!is_length_told && progress->run_s > 0) {
        tell_length(progress);
    }
    (void)fprintf(stderr, "\r\x1b[K%s (faults left: %zu, runs: %llu)", progress->phase,
                  progress->fault_count, (unsigned long long)progress->run_count);
    is_line_open = true;
}

/* ---- The search ------------------------------------------------------------------------------- */

/* Completes the request after parsing, and announces `plan` on a terminal. Returns false after printing an error. */
static bool prepare(const char *plan)
{
    struct shrink_request *request = &given.request;
    if (request->path == NULL) {
        return cli_refuse("no scenario given; see replisim %s --help", cli_command_name);
    }
    given.manifests.output = given.out;
    if (!cli_manifests_resolve(&given.manifests, &given.sets, &request->path, 1, NULL)) {
        return false;
    }
    request->sets = given.sets.list;
    request->set_count = given.sets.count;
    request->manifests = given.sets.manifests;
    request->withouts = given.withouts.items;
    request->without_count = given.withouts.count;
    request->jobs = request->jobs != 0 ? request->jobs : cli_default_jobs(SHRINK_JOBS_MAX);
    request->on_progress = on_progress;
    if (is_told()) {
        (void)fprintf(stderr, "%s\n", plan);
    }
    return true;
}

/* Searches, and passes the small scenario to `finish`, or prints why there is none. Returns the exit code. */
static int search(int (*finish)(json_t *small))
{
    int code = CLI_EXIT_INTERRUPTED;
    cli_watch_begin(0);
    json_t *small = shrink_make_small(&given.request);
    if (json_object_get(small, "text") != NULL) {
        code = finish(small);
    } else {
        end_line();
        if (!cli_watch_is_interrupted()) {
            cli_error("%s", sim_json_get_text(small, "error"));
            code = (int)sim_json_get_count(small, "exit_code");
        }
    }
    cli_watch_end();
    json_decref(small);
    return code;
}

/* ---- shrink ----------------------------------------------------------------------------------- */

static int refuse_file(void)
{
    cli_error("%s: a minimal scenario was found, but it does not fail when run from its file%s",
              given.request.path,
              given.out == NULL
                  ? ""
                  : "; if it flushes files from a folder, save it next to that folder");
    return CLI_EXIT_BROKEN;
}

static int write_file(const json_t *failure, const char *text)
{
    struct atomic_file file = {.file = NULL};
    if (!cli_file_open(&file, given.out)) {
        return CLI_EXIT_WRONG;
    }
    (void)fputs(text, file.file);
    (void)fflush(file.file);
    if (!shrink_fails_alone(&given.request, file.temporary, failure)) {
        atomic_file_drop(&file);
        return refuse_file();
    }
    return cli_file_commit(&file) ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

static int write_output(const json_t *failure, const char *text)
{
    if (!shrink_text_fails_alone(&given.request, text, failure)) {
        return refuse_file();
    }
    cli_print_lua(text);
    return CLI_EXIT_PASS;
}

static int write_result(json_t *document)
{
    const bool is_cut = cli_watch_is_interrupted();
    const json_t *failure = json_object_get(document, "failure");
    const char *path = given.out == NULL ? "FILE" : given.out;
    (void)json_object_update_new(document, json_pack("{so so?}", "own_arguments",
                                                     shrink_arguments(&given.request, path), "out",
                                                     json_string_nocheck(given.out)));
    json_t *text = shrink_render("text", document);
    int code = given.out == NULL ? write_output(failure, json_string_value(text))
                                 : write_file(failure, json_string_value(text));
    end_line();
    if (code == CLI_EXIT_PASS && given.is_json) {
        code = cli_print_json(shrink_render("summary", document),
                              JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(6));
    } else if (code == CLI_EXIT_PASS && (!given.is_quiet || given.out != NULL)) {
        cli_view(given.out == NULL ? stderr : stdout, "explain.shrunk", json_incref(document));
    }
    json_decref(text);
    return code == CLI_EXIT_PASS && is_cut ? CLI_EXIT_INTERRUPTED : code;
}

static int shrink_command(void)
{
    static const char plan[] =
        "Shrinking the failing run, by removing parts of it as long as it fails in the same way.";
    bool is_ready = prepare(plan) &&
                    (!given.is_json || given.out != NULL || cli_refuse("--json needs --out FILE"));
    if (is_ready && cli_is_same_file(given.request.path, given.out)) {
        is_ready =
            cli_refuse("--out %s would overwrite the scenario; choose another name", given.out);
    }
    return is_ready ? search(write_result) : CLI_EXIT_WRONG;
}

static const struct cli_option shrink_options[] = {
    SEARCH_OPTIONS,
    {CLI_OUT_FILE, .file = &given.out,
     .help = "writes the minimal scenario to FILE; default: standard output"},
    {"--json", .flag = &given.is_json, .help = "prints a summary as JSON; needs --out"},
    {0},
};

const struct cli_command cli_shrink_command = {
    .name = "shrink",
    .summary = "reduces a failing run to a minimal scenario that still fails",
    .usage = "FILE.lua --seed N [OPTION...]",
    .prose =
        "Reduces a failing run to a minimal, self-contained scenario, which you can read or keep "
        "as a test. It reruns the scenario, typically 150 times, with fewer faults, nodes, files "
        "and settings. A smaller run must violate the same property at the same place and in the "
        "same way, and show no other failure that the original did not have. Ctrl-C and --budget "
        "stop the search, and write the smallest scenario so far.\n\n"
        "The scenario never becomes harsher: the end of a fault, a wait, a timeout or a release is "
        "removed only if the events of the run stay the same. The result can still fail for "
        "another reason, which --passes-with rules out. A scenario that flushes files with `from` "
        "must stay next to that folder, and cannot use that option. With --manifests, the cluster "
        "stays as it is, and the result needs the same manifests.\n",
    .examples =
        "examples:\n"
        "  replisim shrink model-replay --release arc-26.09\n"
        "  replisim shrink pod-rotation --at-most lag.max=1ms\n"
        "  replisim shrink scenarios/nemesis/storm.lua --seed 7 --release arc --out small.lua\n",
    .options = shrink_options,
    .common_options = "--seed --release --manifests --no-loss --at-most --budget --out",
    .epilogue = "exit codes:\n"
                "  0  the scenario was written\n"
                "  2  the run passes, or fails with PROGRAM too; or invalid option or scenario\n"
                "  3  replisim itself failed\n"
                "  130  interrupted\n",
    .take_word = take_scenario,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = shrink_command,
};

/* ---- explain ---------------------------------------------------------------------------------- */

/* These keep `explain` within 30 s of CPU time. Further jobs would mostly run candidates that are not needed. */
#define EXPLAIN_CPU_MAX_S 27
#define EXPLAIN_JOBS_MAX  4

static bool write_page(json_t *explanation, FILE *page)
{
    char note[REPORT_NOTE_BYTES] = "";
    size_t length_bytes = 0;
    char *template = report_read_text(cli_data_path("reports/page.html.in"), &length_bytes, note);
    if (template == NULL) {
        cli_error("%s", note);
        return false;
    }
    (void)json_object_set_new(explanation, "template", json_string_nocheck(template));
    free(template);
    return cli_view(page, "explain.page", json_incref(explanation));
}

static int write_folder(const char *out, json_t *explanation)
{
    struct atomic_folder folder;
    if (!cli_folder_open(&folder, out)) {
        return CLI_EXIT_WRONG;
    }
    FILE *page = fopen(cli_keep(sim_format("%s/index.html", folder.temporary)), "w");
    bool is_written = page != NULL && write_page(explanation, page) && !ferror(page);
    is_written = page != NULL && fclose(page) == 0 && is_written;
    if (!is_written) {
        atomic_folder_drop(&folder);
        return cli_error("%s: the page cannot be written", out);
    }
    return cli_folder_commit(&folder, "index.html", NULL) ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

/* Returns the known defects behind the violation of the original run, or NULL. */
static json_t *diagnose(const json_t *explanation)
{
    const json_t *first = json_object_get(explanation, "first");
    const json_t *run = json_object_get(first, "members");
    const json_t *violation = json_array_get(json_object_get(run, "violations"),
                                             sim_json_get_count(first, "violation_index"));
    const struct script_options script = shrink_script_options(&given.request, NULL);
    return violation != NULL ? cli_diagnose(&script, run, violation) : NULL;
}

static int explain(json_t *explanation)
{
    explain_failure(&given.request, explanation);
    /* This comes last, so that its reruns do not use up the CPU time of the search. */
    explain_conclude(explanation, diagnose(explanation));
    (void)json_object_set_new(explanation, "stages", report_stages());
    end_line();
    int code = CLI_EXIT_PASS;
    if (given.out != NULL) {
        (void)json_object_set_new(explanation, "out", json_string_nocheck(given.out));
        code = write_folder(given.out, explanation);
    }
    if (code == CLI_EXIT_PASS && given.is_json) {
        code = cli_print_json(json_incref(json_object_get(explanation, "json")),
                              JSON_COMPACT | JSON_ENSURE_ASCII);
    } else if (code == CLI_EXIT_PASS) {
        cli_view(stdout, "explain.summary", json_incref(explanation));
    }
    if (json_object_get(explanation, "error") != NULL) {
        cli_refuse("%s", sim_json_get_text(explanation, "error"));
        code = code != CLI_EXIT_PASS ? code : (int)sim_json_get_count(explanation, "exit_code");
    }
    return cli_watch_is_interrupted() ? CLI_EXIT_INTERRUPTED : code;
}

static int explain_command(void)
{
    static const char plan[] = "Searching for the faults that cause the failure, by rerunning the "
                               "scenario without some of them.";
    given.request.is_faults_only = true;
    given.request.cpu_max_s = given.request.budget_s > 0 ? 0 : EXPLAIN_CPU_MAX_S;
    given.request.jobs =
        given.request.jobs != 0 ? given.request.jobs : cli_default_jobs(EXPLAIN_JOBS_MAX);
    bool is_ready =
        prepare(plan) && (given.out == NULL || cli_folder_check(given.out, "index.html"));
    return is_ready ? search(explain) : CLI_EXIT_WRONG;
}

static const struct cli_option explain_options[] = {
    SEARCH_OPTIONS,
    {CLI_OUT_FOLDER, .folder = &given.out,
     .help = "also writes DIR/index.html, with a diagram of the messages and faults before the "
             "failure"},
    {"--json", .flag = &given.is_json, .help = "prints the explanation as JSON"},
    {CLI_VERBOSE, .flag = &given.request.is_verbose,
     .help = "names the function of protocol/ that decided each step, also for a model of Arc"},
    {0},
};

const struct cli_command cli_explain_command = {
    .name = "explain",
    .group = "Investigate a failure",
    .summary = "finds the faults that cause a failure, and shows the events before it",
    .usage = "FILE.lua --seed N [OPTION...]",
    .prose = "Explains why a run fails, in 40 lines. It reruns the scenario with fewer and fewer "
             "faults, typically 20 times, and prints those that cause the failure, and whether the "
             "original run passes without each. Then it follows the file, the nodes and the log "
             "entry of the violation up to the failure. For a model of Arc, it names the known "
             "defect, with its place in Arc's source. For `current`, each step names the function "
             "of protocol/ that decided it.\n\n"
             "Without --budget, the search stops before it has taken 30 s of CPU time. Ctrl-C "
             "stops it too, and prints the result so far. Naming a defect takes further reruns, "
             "as in `replisim run`.\n",
    .examples =
        "examples:\n"
        "  replisim explain model-replay --release arc-26.09\n"
        "  replisim explain pod-rotation --at-most lag.max=1ms\n"
        "  replisim explain scenarios/nemesis/storm.lua --seed 7 --release arc --out cause\n",
    .options = explain_options,
    .common_options = "--seed --release --manifests --no-loss --at-most --budget --out",
    .epilogue = "exit codes:\n"
                "  0  the failure was explained\n"
                "  2  the run passes, or invalid option or scenario\n"
                "  3  replisim itself failed\n"
                "  130  interrupted\n",
    .take_word = take_scenario,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = explain_command,
};
