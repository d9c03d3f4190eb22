/* replisim report: summarizes the replication lag of many runs, and compares it with earlier results. */
#include <stdlib.h>
#include <string.h>

#include "reports/lag/report.h"
#include "sim/cli/commands/commands.h"
#include "sim/search/rerun.h"
#include "sim/search/sweep/load/load.h"

#define GATES_MAX 32

static struct {
    struct cli_words paths, against;
    struct many_regression_gate gates[GATES_MAX];
    size_t gate_count;
    struct many_regression_gate limits[GATES_MAX]; /* the values of --at-most */
    size_t limit_count;
    struct many_query query;
    const char *out; /* may be NULL */
    enum many_form form;
    bool is_unpaired;
} given = {.query = {.fresh_s = 1}};

/* ---- Options ----------------------------------------------------------------------------------- */

static bool add_gate(const char *value, struct many_regression_gate *gates, size_t *count,
                     bool (*read)(const char *text, struct many_regression_gate *gate_out,
                                  char note_out[REPORT_NOTE_BYTES]))
{
    char note[REPORT_NOTE_BYTES];
    if (*count == GATES_MAX) {
        return cli_refuse("more than %d gates or limits", GATES_MAX);
    }
    if (!read(value, &gates[*count], note)) {
        return cli_refuse("%s", note);
    }
    *count += 1;
    return true;
}

/* Warns about a gate without a unit. "lag.p99=5" means 5 seconds, but most users mean 5 %, and the gate would never
 * fail. */
static bool warn_if_gate_lacks_unit(const char *value, const struct many_regression_gate *gate)
{
    bool has_unit = strspn(strchr(value, '=') + 1, "0123456789.") < strlen(strchr(value, '=') + 1);
    if (!has_unit && gate->amount > 0 && sim_measure_unit(gate->measure) != SIM_UNIT_COUNT) {
        char *amount = many_gate_text(gate);
        cli_error(
            "replisim report: warning: --gate %s allows a regression of %s; for %s %% write %s%%",
            value, amount, strchr(value, '=') + 1, value);
        free(amount);
    }
    return true;
}

static bool parse_gate_option(const char *value)
{
    return add_gate(value, given.gates, &given.gate_count, many_gate_parse) &&
           warn_if_gate_lacks_unit(value, &given.gates[given.gate_count - 1]);
}

static bool parse_at_most_option(const char *value)
{
    return add_gate(value, given.limits, &given.limit_count, many_limit_parse);
}

static bool parse_output_format_option(const char *option)
{
    static const char *const options[] = {"", "--markdown", "--csv", "--openmetrics", "--json"};
    enum many_form form = MANY_MARKDOWN;
    while (form < MANY_JSON && strcmp(options[form], option) != 0) {
        form++;
    }
    bool is_only = given.form == MANY_TERMINAL || given.form == form;
    given.form = form;
    return is_only || cli_refuse("give only one of --markdown, --csv, --openmetrics and --json");
}

static bool check_options(void)
{
    if (given.paths.count == 0) {
        return cli_refuse("no results given; create them with `replisim sweep --db results.db`, "
                          "then run `replisim report results.db`");
    }
    if (given.against.count == 0 && (given.gate_count > 0 || given.is_unpaired)) {
        return cli_refuse("--gate and --unpaired need results to compare with: --against FILE; for "
                          "an absolute limit, use --at-most");
    }
    return given.out == NULL || cli_folder_check(given.out);
}

/* ---- Progress ---------------------------------------------------------------------------------- */

#define PROGRESS_FIRST_S 1.0
#define PROGRESS_EVERY_S 0.2

static double began_s, shown_s;

/* Shows the progress of reading traces, because those of real clusters may be large. */
static void show_progress(void *context, double share)
{
    (void)context;
    double now_s = cli_watch_now();
    if (now_s > began_s + PROGRESS_FIRST_S && now_s > shown_s + PROGRESS_EVERY_S) {
        shown_s = now_s;
        (void)fprintf(stderr, "\r\x1b[Kreading traces: %.0f %%", 100 * share);
    }
}

/* ---- Reporting --------------------------------------------------------------------------------- */

static int print_error(int status, const char *note)
{
    cli_error("replisim report: %s", note);
    return status == REPORT_ERR_READ ? CLI_EXIT_WRONG : CLI_EXIT_BROKEN;
}

/* Reads all named results into `set`, which the caller clears even after an error. */
static int read_results(const struct cli_words *paths, struct many_result_set *set,
                        char note_out[REPORT_NOTE_BYTES])
{
    static const struct sim_traces_progress progress = {NULL, show_progress};
    int status = REPORT_OK;
    for (size_t i = 0; i < paths->count && status == REPORT_OK; i++) {
        char ignored[SWEEP_NOTE_BYTES];
        struct sweep_db *db = NULL;
        const char *path = paths->items[i];
        const int error = sweep_load(path, cli_has_terminal() ? &progress : NULL, &db, note_out);
        if (error == SWEEP_OK) {
            const struct many_results_database source = {sweep_db_handle(db), path,
                                                         sweep_load_is_traces(path)};
            status = many_read_database(set, &source, &given.query, note_out);
        } else {
            status = error == SWEEP_ERR_READ ? REPORT_ERR_READ : REPORT_ERR_WRITE;
        }
        (void)sweep_db_close(db, ignored);
    }
    return status == REPORT_OK ? many_sort_and_validate(set, &given.query, note_out) : status;
}

/* Returns false after printing an error. */
static bool write_pages(const struct many_report *report, const struct search_reruns *reruns)
{
    struct atomic_folder folder;
    char note[REPORT_NOTE_BYTES] = "";
    if (!cli_folder_open(&folder, given.out)) {
        return false;
    }
    int status =
        many_report_write_pages(report, reruns->runs, folder.temporary, reruns->plots, note);
    if (status != REPORT_OK) {
        atomic_folder_drop(&folder);
        return cli_refuse(
            "%s: %s%s", given.out, note,
            status == REPORT_ERR_READ ? "; the share folder of the installation is needed" : "");
    }
    if (note[0] != '\0') {
        cli_error("warning: %s", note);
    }
    return cli_folder_commit(&folder);
}

/* Writes the report's pages and plots to the --out folder. Returns an exit code. */
static int write_report_folder(const struct many_report *report)
{
    struct search_reruns reruns = {cli_data_path("reports/plots"), cli_default_jobs(64),
                                   .now = cli_watch_now, .run = cli_run_for_staleness};
    struct sim_builder error = {0};
    if (!search_reruns_run(&reruns, report, &error)) {
        cli_refuse_with(&error);
        return CLI_EXIT_BROKEN;
    }
    const bool is_written = write_pages(report, &reruns);
    if (is_written && given.form == MANY_TERMINAL) {
        printf("\nreport: %s/index.html\n", given.out);
    }
    search_reruns_clear(&reruns);
    return is_written ? CLI_EXIT_PASS : CLI_EXIT_BROKEN;
}

/* Prints the report, writes its pages if asked, and returns the exit code. */
static int write_report(const struct many_result_set *set, const struct many_comparison *comparison)
{
    struct many_report report;
    struct many_limit_results limits = {.list = NULL};
    char note[REPORT_NOTE_BYTES] = "";
    int status = REPORT_OK;
    many_report_init(&report, set, &given.query);
    report.comparison = comparison;
    if (given.limit_count > 0) {
        status = many_limits_check(set, given.limits, given.limit_count, &limits, note);
        report.limits = &limits;
    }
    if (status == REPORT_OK) {
        const struct many_terminal_colours colours = {
            cli_colour(stdout, CLI_PLAIN), cli_colour(stdout, CLI_GREEN),
            cli_colour(stdout, CLI_RED), cli_colour(stdout, CLI_YELLOW)};
        many_report_print(&report, given.form, &colours, stdout);
    }
    int code = status != REPORT_OK ? print_error(status, note)
               : given.out != NULL ? write_report_folder(&report)
                                   : CLI_EXIT_PASS;
    bool has_failed = limits.exceeded > 0 || (comparison != NULL && comparison->failed_gates > 0);
    many_report_clear(&report);
    many_limits_clear(&limits);
    return code == CLI_EXIT_PASS && has_failed ? CLI_EXIT_FAIL : code;
}

static int compare_and_report(const struct many_result_set *set)
{
    struct many_result_set old = {0};
    struct many_comparison comparison = {.changes = NULL};
    char note[REPORT_NOTE_BYTES] = "";
    int status = read_results(&given.against, &old, note);
    if (status == REPORT_OK) {
        status = many_compare(&old, set, given.gates, given.gate_count, given.is_unpaired,
                              &comparison, note);
    }
    size_t needed = status == REPORT_OK && given.gate_count > 0
                        ? many_comparison_seeds_required(&comparison)
                        : 0;
    if (needed > 0) {
        cli_refuse(
            "warning: there are too few seeds to detect a slowdown, so only missing copies can "
            "fail a gate; run at least %zu seeds",
            needed);
    }
    int code = status == REPORT_OK ? write_report(set, &comparison) : print_error(status, note);
    many_comparison_clear(&comparison);
    many_clear(&old);
    return code;
}

static int report_command(void)
{
    struct many_result_set set = {0};
    char note[REPORT_NOTE_BYTES] = "";
    began_s = cli_watch_now();
    if (given.query.window != NULL && given.query.window[0] == '\0') {
        given.query.window = NULL;
    }
    if (!check_options()) {
        return CLI_EXIT_WRONG;
    }
    int status = read_results(&given.paths, &set, note);
    (void)fputs(shown_s > 0 ? "\r\x1b[K" : "", stderr);
    int code = status != REPORT_OK        ? print_error(status, note)
               : given.against.count == 0 ? write_report(&set, NULL)
                                          : compare_and_report(&set);
    many_clear(&set);
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_HEADING("what to report:"),
    {"--window", "NAME", .text = &given.query.window,
     .help = "reports only the files committed in this window of the scenario (c:window)"},
    {"--by", "NAME", .text = &given.query.by,
     .help = "prints a column for each value of a parameter, a configuration key or release. `--by "
             "label` prints one for each sweep, named by its --label or version"},
    {"--fresh", "TIME", .seconds = &given.query.fresh_s,
     .help = "staleness up to which a node still counts as complete; default 1s"},
    CLI_HEADING("comparisons and limits:"),
    {"--against", "FILE", .list = &given.against, .complete = cli_complete_files,
     .help = "compares with these baseline results, seed by seed; repeatable"},
    {"--gate", "WHAT=LIMIT", .take = parse_gate_option, .complete = cli_complete_limits,
     .help = "fails if WHAT regressed by more than LIMIT, as in lag.p99=5%, stale.max=200ms or "
             "missing=0; repeatable. Needs --against"},
    {"--at-most", "WHAT=LIMIT", .take = parse_at_most_option, .complete = cli_complete_limits,
     .help = "fails if WHAT exceeds LIMIT in any run, as in lag.p99=10s; repeatable"},
    {"--unpaired", .flag = &given.is_unpaired,
     .help = "allows the two sides to have different seeds"},
    {.prose =
         "\n"
         "WHAT is lag.p50, lag.p90, lag.p99, lag.max, stale.max, behind, bytes, missing or lost; "
         "`replisim describe stale.max` explains one.\n\n"
         "Runs are paired by scenario and seed, and the report first lists what else differs: "
         "program, release, configuration or parameters. Traces have no seeds, so a folder of "
         "traces is compared unpaired with the scenario of its name. The verdict is \"slower\", "
         "\"faster\" or \"same\" if the data proves it, and otherwise \"cannot tell\", with an "
         "estimate of the seeds needed. Differences below 1 ms or 1 KiB count as \"same\". A gate "
         "fails on \"slower\", or if more copies are missing than before.\n\n"
         "results:\n"},
    {"--out", "DIR", .alias = "-o", .folder = &given.out,
     .help = "writes DIR/index.html with plots and tables; it works offline. The plots rerun the "
             "worst run of each scenario, so use the folder in which the sweep ran"},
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
        "The report first says whether a ready node was ever behind, then how long replication "
        "took, and why. In \"p99 9.1 s (8.8..9.5)\", 99 % of all copies arrived within 9.1 s, and "
        "the range is the 95 % confidence interval. A copy that never arrived has infinite lag.\n",
    .options = option_rows,
    .epilogue = "exit codes:\n"
                "  0  success\n"
                "  1  a gate failed, or a limit was exceeded\n"
                "  2  invalid option or file\n"
                "  3  the report could not be written\n\n"
                "examples:\n"
                "  replisim sweep scenarios/rotation/rolling.lua --seeds 1..50 --db new.db\n"
                "  replisim report new.db\n"
                "  replisim report w1.db w2.db --by replication_pull_workers --out out/workers\n"
                "  replisim report new.db --against old.db --gate lag.p99=5% --markdown\n"
                "  replisim report new.db --at-most stale.max=10s --at-most missing=0\n"
                "  replisim report traces/ new.db --out out/both\n",
    .words = &given.paths,
    .complete = cli_complete_files,
    .run = report_command,
};
