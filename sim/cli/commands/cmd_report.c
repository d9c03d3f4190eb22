/* replisim report: summarizes the replication lag of many runs, and compares it with earlier results. */
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/report.h"
#include "reports/run/render.h"
#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "sim/base/process/temporary.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/common/verdict.h"
#include "sim/tools/search/rerun.h"
#include "sim/tools/search/sweep/load/load.h"

#define GATES_MAX 32

static struct {
    struct cli_words arguments, paths, against, accepts;
    json_t *gates, *limits;        /* arrays, or NULL if the option was not given */
    const char *window, *by, *out; /* may be NULL */
    const char *form;              /* NULL for the terminal */
    const char *sweep_verdict;     /* NULL unless a sweep writes its pages */
    json_t *additions;             /* NULL, or further members of the request */
    double fresh_s;
    bool is_unpaired, is_verbose;
} given = {.fresh_s = 1};

/* ---- Options ----------------------------------------------------------------------------------- */

/* Takes ownership of `gate`, which is NULL if `note` says why it is invalid. */
static bool add_gate(json_t **gates, json_t *gate, const char *note)
{
    *gates = *gates != NULL ? *gates : json_array();
    if (json_array_append_new(*gates, gate) != 0) {
        return cli_refuse("%s", note);
    }
    return json_array_size(*gates) <= GATES_MAX ||
           cli_refuse("more than %d gates or limits", GATES_MAX);
}

/* Warns about a gate without a unit. "lag.p99=5" means 5 seconds, but most users mean 5 %, and the gate would never
 * fail. */
bool cli_take_gate(const char *value, json_t **gates)
{
    char note[REPORT_NOTE_BYTES];
    json_t *gate = many_gate_parse(value, note);
    if (!add_gate(gates, gate, note)) {
        return false;
    }
    const char *limit = strchr(value, '=') != NULL ? strchr(value, '=') + 1 : value;
    if (limit[strspn(limit, "0123456789.")] == '\0' &&
        json_real_value(json_object_get(gate, "amount")) > 0 &&
        strcmp(sim_json_get_text(gate, "unit"), "count") != 0) {
        char *amount = sim_lua_text("reports.lag.words", "gate", json_incref(gate));
        (void)cli_refuse("warning: --gate %s allows a regression of %s; for %s %% write %s%%",
                         value, amount, limit, value);
        free(amount);
    }
    return true;
}

static bool parse_gate_option(const char *value)
{
    return cli_take_gate(value, &given.gates);
}

static bool parse_at_most_option(const char *value)
{
    char note[REPORT_NOTE_BYTES];
    return add_gate(&given.limits, many_limit_parse(value, note), note);
}

static bool parse_output_format_option(const char *option)
{
    const char *form = option + strlen("--");
    const bool is_only = given.form == NULL || strcmp(given.form, form) == 0;
    given.form = form;
    return is_only || cli_refuse("give only one of --markdown, --csv, --openmetrics and --json");
}

/* Keeps the arguments, since an undecided gate prints them in its next command. */
static bool parse_arguments(const struct cli_command *command, int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        *SIM_APPEND(given.arguments) = argv[i];
    }
    return cli_parse(command, argc, argv);
}

static bool check_options(void)
{
    if (given.paths.count == 0) {
        return cli_refuse("no results given; create them with `replisim sweep --db results.db`, "
                          "then run `replisim report results.db`");
    }
    if (given.against.count == 0 && (given.gates != NULL || given.is_unpaired)) {
        return cli_refuse("--gate and --unpaired need results to compare with: --against FILE; for "
                          "an absolute limit, use --at-most");
    }
    if (given.accepts.count > 0 && given.gates == NULL) {
        return cli_refuse("--accept needs a gate, such as --gate all");
    }
    return given.out == NULL || cli_folder_check(given.out, CLI_NAMES_REPORT);
}

/* ---- Progress ---------------------------------------------------------------------------------- */

#define PROGRESS_FIRST_S 1.0
#define PROGRESS_EVERY_S 0.2

static double began_s, shown_s;

/* Shows the progress of reading traces, because those of real clusters may be large. */
static void show_progress(double share)
{
    double now_s = cli_watch_now();
    if (now_s > began_s + PROGRESS_FIRST_S && now_s > shown_s + PROGRESS_EVERY_S) {
        shown_s = now_s;
        (void)fprintf(stderr, "\r\x1b[Kreading traces: %.0f %%", 100 * share);
    }
}

/* ---- Reporting --------------------------------------------------------------------------------- */

static struct sweep_db *open_results; /* NULL unless results are being read */

static void close_results(void)
{
    char ignored[SWEEP_NOTE_BYTES];
    (void)sweep_db_close(open_results, ignored);
    open_results = NULL;
}

/* A report opens a database again for each of its windows. */
static void suggest_conversion(const char *path)
{
    static json_t *noted_paths;
    noted_paths = noted_paths != NULL ? noted_paths : json_object();
    if (json_object_get(noted_paths, path) != NULL) {
        return;
    }
    json_object_set_new_nocheck(noted_paths, path, json_true());
    struct sim_builder source = {};
    sim_builder_text(&source, path[0] == '-' ? "./" : "");
    sim_shell_quote(&source, rp_view_text(path));
    cli_error("note: this database has an older format, which is slow to read. Report on a "
              "converted copy instead: replisim merge %s.new %s",
              source.bytes, source.bytes);
    sim_builder_clear(&source);
}

static int open_next_results(const char *path, struct many_database *database_out,
                             char note_out[REPORT_NOTE_BYTES])
{
    close_results();
    const int error =
        sweep_load(path, cli_has_terminal() ? show_progress : NULL, &open_results, note_out);
    if (error != SWEEP_OK) {
        return error == SWEEP_ERR_READ ? REPORT_ERR_READ : REPORT_ERR_WRITE;
    }
    if (sweep_db_is_converted_copy(open_results)) {
        suggest_conversion(path);
    }
    *database_out =
        (struct many_database){sweep_db_handle(open_results), sweep_load_is_traces(path)};
    return REPORT_OK;
}

static json_t *paths_to_json(const struct cli_words *paths)
{
    json_t *array = json_array();
    for (size_t i = 0; i < paths->count; i++) {
        json_array_append_new(array, json_string_nocheck(paths->items[i]));
    }
    return array;
}

/* Returns the lag.Request of reports/lag/report.lua. */
static json_t *request_to_json(const char *form)
{
    const bool has_window = given.window != NULL && given.window[0] != '\0';
    return json_pack(
        "{so so so so so so? so? sf sb ss sb sb so ss?}", "paths", paths_to_json(&given.paths),
        "accepts", paths_to_json(&given.accepts), "against", paths_to_json(&given.against), "gates",
        given.gates != NULL ? json_incref(given.gates) : json_array(), "limits",
        given.limits != NULL ? json_incref(given.limits) : json_array(), "window",
        json_string_nocheck(has_window ? given.window : NULL), "by", json_string_nocheck(given.by),
        "fresh_s", given.fresh_s, "is_unpaired", given.is_unpaired, "form", form, "has_pages",
        given.out != NULL, "is_verbose", given.is_verbose, "arguments",
        paths_to_json(&given.arguments), "sweep_verdict", given.sweep_verdict);
}

/* Returns false after printing an error. */
static bool write_pages(json_t *document, const char *plots)
{
    struct atomic_folder folder;
    char note[REPORT_NOTE_BYTES] = "";
    if (!cli_folder_open(&folder, given.out)) {
        return false;
    }
    const int status = report_render("reports.lag.pages", "write", json_incref(document),
                                     folder.temporary, plots, note);
    if (cli_watch_is_interrupted()) { /* The signal may have ended gnuplot. */
        atomic_folder_drop(&folder);
        return false;
    }
    if (status != REPORT_OK) {
        atomic_folder_drop(&folder);
        return cli_refuse(
            "%s: %s%s", given.out, note,
            status == REPORT_ERR_READ ? "; the share folder of the installation is needed" : "");
    }
    if (note[0] != '\0') {
        cli_error("warning: %s", note);
    }
    if (cli_folder_has_foreign(given.out, "report.md")) {
        cli_error("warning: %s/report.md was not written by replisim or was edited, and is kept; "
                  "move it to get "
                  "the report as Markdown",
                  given.out);
        (void)remove(cli_keep(sim_format("%s/report.md", folder.temporary)));
    }
    return cli_folder_commit(&folder, CLI_NAMES_REPORT, NULL);
}

static bool has_written_pages;

/* Writes the report's pages and plots to the --out folder. Returns false after an error or an interrupt. */
static bool write_report_folder(json_t *document)
{
    struct search_reruns reruns = {cli_default_jobs(64), .now = cli_watch_now,
                                   .is_interrupted = cli_watch_is_interrupted,
                                   .run = cli_run_without_page, .locate = cli_scenario_locate};
    struct sim_builder error = {0};
    cli_watch_begin(0);
    if (!search_reruns_run(&reruns, json_object_get(document, "scenarios"), &error)) {
        return cli_refuse_with(&error);
    }
    has_written_pages =
        !cli_watch_is_interrupted() && write_pages(document, cli_data_path("reports/plots"));
    process_temporary_remove(reruns.folder);
    return has_written_pages;
}

static void print_report(json_t *document, const char *form)
{
    json_object_set_new(document, "colours",
                        json_pack("{ss ss ss ss}", "plain", cli_colour(stdout, CLI_PLAIN), "good",
                                  cli_colour(stdout, CLI_GREEN), "bad", cli_colour(stdout, CLI_RED),
                                  "warn", cli_colour(stdout, CLI_YELLOW)));
    char *module = sim_format("reports.lag.%s", form);
    char *text = sim_lua_text(module, "render", json_incref(document));
    (void)fputs(text, stdout);
    free(text);
    free(module);
}

/* Prints the report, writes its pages if asked, and returns the exit code. */
static int write_report(const json_t *outcome, const char *form)
{
    json_t *document = json_object_get(outcome, "document");
    const json_t *shown = json_object_get(outcome, "json");
    if (shown != NULL) {
        (void)json_dumpf(shown, stdout, JSON_COMPACT | JSON_REAL_PRECISION(12));
        (void)putchar('\n');
    } else {
        print_report(document, form);
    }
    if (given.out != NULL && !write_report_folder(document)) {
        return cli_watch_is_interrupted() ? CLI_EXIT_INTERRUPTED : CLI_EXIT_BROKEN;
    }
    if (given.out != NULL && given.form == NULL) {
        printf("report: %s/index.html\n", given.out);
    }
    return cli_verdict_exit_code(sim_json_get_text(document, "verdict"),
                                 !json_is_true(json_object_get(document, "has_broken_run")));
}

int cli_report_make(json_t *request, json_t **outcome_out, struct sim_builder *error_out)
{
    began_s = cli_watch_now();
    const int status = many_report_make(request, open_next_results, outcome_out, error_out);
    close_results();
    return status;
}

/* Reads the results. Returns an exit code, and on success an outcome that the caller owns. */
static int make_report(const char *form, json_t **outcome_out)
{
    json_t *request = request_to_json(form);
    struct sim_builder error = {0};
    (void)json_object_update(request, given.additions);
    const int status = cli_report_make(request, outcome_out, &error);
    json_decref(request);
    (void)fputs(shown_s > 0 ? "\r\x1b[K" : "", stderr);
    if (status != REPORT_OK) {
        cli_refuse_with(&error);
        return status == REPORT_ERR_READ ? CLI_EXIT_WRONG : CLI_EXIT_BROKEN;
    }
    return CLI_EXIT_PASS;
}

int cli_report_write_pages(const char *database, const char *folder, const char *verdict,
                           bool is_quiet)
{
    json_t *outcome = NULL;
    *SIM_APPEND(given.paths) = database;
    given.out = folder;
    given.sweep_verdict = verdict;
    int code = make_report("terminal", &outcome);
    if (code == CLI_EXIT_PASS && !is_quiet) {
        (void)fputs(cli_keep(sim_lua_text("reports.lag.terminal", "answer",
                                          json_incref(json_object_get(outcome, "document")))),
                    stdout);
        (void)fflush(stdout);
    }
    if (code == CLI_EXIT_PASS && !write_report_folder(json_object_get(outcome, "document"))) {
        code = CLI_EXIT_BROKEN;
    }
    json_decref(outcome);
    return code;
}

static int open_given_results(const char *path, struct many_database *database_out,
                              char note_out[REPORT_NOTE_BYTES])
{
    (void)path;
    note_out[0] = '\0';
    *database_out = (struct many_database){sweep_db_handle(open_results), false};
    return REPORT_OK;
}

json_t *cli_report_of_db(struct sweep_db *db)
{
    json_t *request = request_to_json("terminal"), *outcome = NULL, *table = NULL;
    struct sim_builder ignored = {0};
    (void)json_object_set_new(request, "paths", json_pack("[s]", "the results"));
    open_results = db;
    if (many_report_make(request, open_given_results, &outcome, &ignored) == REPORT_OK) {
        table = json_incref(json_object_get(outcome, "document"));
    }
    (void)sqlite3_exec(sweep_db_handle(db), "ROLLBACK", NULL, NULL, NULL);
    open_results = NULL;
    sim_builder_clear(&ignored);
    json_decref(outcome);
    json_decref(request);
    return table;
}

static int report_command(void)
{
    const char *form = given.form != NULL ? given.form : "terminal";
    json_t *outcome = NULL;
    int code = check_options() ? make_report(form, &outcome) : CLI_EXIT_WRONG;
    code = code == CLI_EXIT_PASS ? write_report(outcome, form) : code;
    json_decref(outcome);
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_HEADING("what to report:"),
    {"--window", "NAME", .text = &given.window,
     .help = "reports only the files committed in this window of the scenario (c:window)"},
    {"--by", "NAME", .text = &given.by,
     .help = "prints a column for each value of a parameter, a configuration key or release. `--by "
             "label` prints one for each sweep, named by its --label or version"},
    {"--fresh", "TIME", .seconds = &given.fresh_s,
     .help = "staleness up to which a node still counts as complete; default 1s"},
    CLI_HEADING("comparisons and limits:"),
    {"--against", "FILE", .list = &given.against, .complete = cli_complete_files,
     .help = "compares with these baseline results, seed by seed; repeatable"},
    {"--gate", "WHAT=LIMIT", .take = parse_gate_option, .complete = cli_complete_limits,
     .help = "`--gate all` fails if any metric of the outcome is worse. Another gate sets by how "
             "much WHAT may rise, as in lag.p99=5% or no_writer=5s; repeatable. Needs --against"},
    {"--accept", "SCENARIO/ROW", .list = &given.accepts,
     .help = "accepts a row that fails its gate, as in rollout/no_writer; repeatable, or separated "
             "by commas. A failed gate prints the names"},
    {"--at-most", "WHAT=LIMIT", .take = parse_at_most_option, .complete = cli_complete_limits,
     .help = "fails if WHAT exceeds LIMIT in any run, as in lag.p99=10s; repeatable. A limit on "
             "visible also applies to each window. It also fails "
             "on failed runs, and on lost or never visible writes that no limit allows"},
    {"--unpaired", .flag = &given.is_unpaired,
     .help = "allows the two sides to have different seeds"},
    {.prose =
         "\n"
         "WHAT is " CLI_METRICS ". A limit is refused if the results cannot have its metric; older "
         "databases, traces and live runs lack visible. A gate on checks, or on a count of the "
         "outcome other "
         "than lost, can also be a percentage, as in refused=5%.\n\n"
         "Runs are paired by scenario, seed and the values of `sweep --vary`. A metric is worse if "
         "its mean rose by more than its allowance, and chance is excluded. A gate on a count, "
         "such as lost=3, compares the sums of all runs, and needs no proof. Without `all`, a gate "
         "also fails if more copies are missing than before, and a gate on visible if more writes "
         "never became visible; `--gate missing=N` allows N more of each.\n\n"
         "The report also lists what else differs: program, release, configuration or parameters. "
         "Traces have no seeds, so a folder of traces is compared unpaired with the scenario of "
         "its name. A limit is undecided if some run has no samples for it, ended during a wait or "
         "an outage, or has a reservation such as less data than was stated.\n\n"
         "results:\n"},
    {CLI_OUT_FOLDER, .folder = &given.out,
     .help = "writes DIR/index.html with plots and tables, and DIR/report.md with its pictures; "
             "both work offline. The plots rerun the "
             "worst run of each scenario, and with --against the baseline's run with that seed, so "
             "use the folder in which the sweep ran"},
    {CLI_VERBOSE, .flag = &given.is_verbose,
     .help = "also prints the details: failures, lag by node, hardware and settings"},
    CLI_HEADING("formats that replace the summary on standard output:"),
    {"--markdown", .take = parse_output_format_option,
     .help = "Markdown that fits into a GitHub comment"},
    {"--csv", .take = parse_output_format_option,
     .help = "one row for each scenario, node and statistic"},
    {"--openmetrics", .take = parse_output_format_option, .help = "metrics for Prometheus"},
    {"--json", .take = parse_output_format_option, .help = "all data of the report"},
    {0},
};

const struct cli_command cli_report_command = {
    .name = "report",
    .summary = "summarizes the replication lag of many runs, and detects regressions",
    .usage = "FILE... [OPTION...]",
    .prose =
        "Summarizes the replication lag of simulated or real runs. FILE is a database of `replisim "
        "sweep --db`, a folder of `replisim run --out`, a trace of `replisim run --trace "
        "FILE.jsonl`, or a folder with one `replisim node --trace` file for each node. A folder of "
        "such folders counts as several runs.\n\n"
        "For a sweep with --vary, the table has a column for each value. If the values change the "
        "load, the answer is the highest one that is sustained. Otherwise each value is compared "
        "with the first.\n",
    .examples =
        "examples:\n"
        "  replisim sweep model-rollout --seeds 1..20 --db main.db\n"
        "  replisim report main.db --out out/lag\n"
        "  replisim report main.db --at-most visible.max=10s\n"
        "  replisim sweep model-rollout --seeds 1..20 --config replication_pull_workers=1 --db "
        "new.db\n"
        "  replisim report new.db --against main.db --gate all --markdown\n",
    .options = option_rows,
    .common_options = "--against --gate --accept --at-most --by --out --markdown",
    .epilogue =
        "exit codes:\n"
        "  0  PASS; or MEASURED, as always without a gate or a limit\n"
        "  1  FAIL: a gate failed, a limit was exceeded, or with a limit a run failed\n"
        "  2  invalid option or file, or a gate or limit lacks a run whose scenario is wrong\n"
        "  3  INCOMPLETE or UNDECIDED; a run crashed or timed out; the report could not be "
        "written\n",
    .parse = parse_arguments,
    .words = &given.paths,
    .complete = cli_complete_files,
    .run = report_command,
};

int cli_report_measured(int argc, char **argv, json_t *additions, bool *has_pages_out)
{
    given.additions = additions;
    const int code = cli_execute_inner(&cli_report_command, argc, argv);
    *has_pages_out = has_written_pages;
    return code;
}
