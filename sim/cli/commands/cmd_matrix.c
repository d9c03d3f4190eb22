/* replisim matrix: each scenario that says which releases it breaks, run as `current` and as each of
 * them; or every scenario as one release. A row is a run in a process of its own, so that a crash is that
 * row's result alone. */
#include "sim/cli/commands/matrix.h"
#include "sim/base/arguments.h"
#include "sim/cli/views/view.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/process/pool.h"
#include "sim/cli/commands/commands.h"
#include "sim/result/result.h"

#define TIMEOUT_DEFAULT_S 600
#define JOBS_MAX          64

/* ---- Options ---------------------------------------------------------------------------------- */

static bool find_default(struct matrix *matrix)
{
    char path[CLI_PATH_MAX];
    cli_find_folder(matrix->has_release ? "scenarios" : "scenarios/reference", path);
    return cli_scenarios_find(&matrix->scenarios, path);
}

static struct matrix given = {.seed = 1, .jobs = 1, .timeout_s = TIMEOUT_DEFAULT_S};

static bool take_path(const char *word)
{
    given.has_path = true;
    return cli_scenarios_find(&given.scenarios, word);
}

/* ---- Rows ------------------------------------------------------------------------------------- */

static bool add_row(struct matrix *matrix, const char *path, const char *scenario,
                    enum rp_release release, const enum sim_property *property)
{
    if (matrix->row_count == matrix->row_capacity) {
        size_t capacity = matrix->row_capacity == 0 ? 64 : matrix->row_capacity * 2;
        struct matrix_row *rows = realloc(matrix->rows, capacity * sizeof *rows);
        if (rows == NULL) {
            return false;
        }
        matrix->rows = rows;
        matrix->row_capacity = capacity;
    }
    struct matrix_row *row = &matrix->rows[matrix->row_count];
    memset(row, 0, sizeof *row);
    row->path = path;
    row->scenario = strdup(scenario);
    row->release = release;
    row->has_property = property != NULL;
    row->property = property != NULL ? *property : SIM_PROPERTY_COUNT;
    matrix->row_count += row->scenario != NULL;
    return row->scenario != NULL;
}

/* `current` first, then the releases that must fail, in the order in which they came out. */
static bool add_declared(struct matrix *matrix, const char *path, const struct script_about *about)
{
    const struct script_breaks *breaks = &about->breaks;
    bool is_good =
        !breaks->is_declared || add_row(matrix, path, about->name, RP_RELEASE_CURRENT, NULL);
    for (int release = 0; release < RP_RELEASE_COUNT && is_good; release += 1) {
        if (breaks->has[release]) {
            is_good = add_row(matrix, path, about->name, (enum rp_release)release,
                              &breaks->properties[release]);
        }
    }
    return is_good;
}

static bool add_scenario(struct matrix *matrix, const char *path)
{
    struct script_about about;
    cli_watch_alarm(matrix->timeout_s);
    cli_watch_script(path);
    int error = script_read_about(path, &about);
    cli_watch_end();
    if (error != 0) {
        cli_error("%s", about.error);
        script_about_clear(&about);
        return false;
    }
    bool is_good = matrix->has_release ? add_row(matrix, path, about.name, matrix->release, NULL)
                                       : add_declared(matrix, path, &about);
    if (!is_good) {
        cli_error("out of memory");
    }
    script_about_clear(&about);
    return is_good;
}

static bool add_scenarios(struct matrix *matrix)
{
    for (size_t i = 0; i < matrix->scenarios.count; i++) {
        if (!add_scenario(matrix, matrix->scenarios.paths[i])) {
            return false;
        }
    }
    if (matrix->row_count == 0) {
        cli_error(
            "replisim matrix: none of these scenarios declares what an older release violates "
            "(`breaks`)");
        return false;
    }
    return true;
}

/* ---- One run, in its child ---------------------------------------------------------------------- */

static void count_violations(const struct matrix *matrix, const struct sim_result *result,
                             struct matrix_report *report)
{
    for (size_t i = 0; i < result->violation_count; i++) {
        enum sim_property property;
        const struct sim_violation *violation = &result->violations[i];
        bool is_counted = matrix->has_release ? matrix_release_is_breach(matrix->release, violation)
                                              : !violation->is_tolerated;
        if (is_counted && sim_property_parse(rp_view_text(violation->property), &property)) {
            report->counts[property] += 1;
        }
    }
}

static int run_row(void *context, void *its_row, int result_file)
{
    const struct matrix *matrix = context;
    const struct matrix_row *row = its_row;
    char set[32];
    const char *sets[1] = {set};
    struct matrix_report report;
    struct script_outcome outcome;
    memset(&report, 0, sizeof report);
    (void)snprintf(set, sizeof set, "release=%s", rp_release_name(row->release));
    struct script_options options = {
        .path = row->path,
        .sets = sets,
        .set_count = 1,
        .seed = matrix->seed,
    };
    if (script_run_file(&options, &outcome) != 0) {
        return CLI_EXIT_BROKEN; /* out of memory */
    }
    report.is_complete = true;
    report.end = outcome.end;
    (void)snprintf(report.error, sizeof report.error, "%s", outcome.error);
    if (outcome.result != NULL) {
        count_violations(matrix, outcome.result, &report);
        report.lost_count = outcome.result->lost_count;
    }
    script_outcome_clear(&outcome);
    process_report(result_file, &report, sizeof report);
    return 0;
}

/* ---- Judging ------------------------------------------------------------------------------------ */

static void judge(struct matrix_row *row)
{
    const struct matrix_report *report = &row->report;
    if (row->has_property) {
        row->is_declared_so = report->is_complete && report->end == SCRIPT_END_FAIL &&
                              report->counts[row->property] > 0;
    } else {
        row->is_declared_so = report->is_complete && report->end == SCRIPT_END_PASS;
    }
}

static bool end_row(void *context, const struct process_ended *ended)
{
    struct matrix_row *row = ended->job;
    char *error = row->report.error;
    const struct matrix *matrix = context;
    row->is_late = ended->is_killed;
    if (!process_take_report(ended, &row->report, sizeof row->report)) {
        if (ended->is_killed) {
            (void)snprintf(error, sizeof row->report.error, "stopped after %g s of real time",
                           matrix->timeout_s);
        } else if (ended->is_signalled) {
            (void)snprintf(error, sizeof row->report.error, "crashed: %s",
                           strsignal(ended->signal));
        } else {
            (void)snprintf(error, sizeof row->report.error, "crashed: exit code %d", ended->code);
        }
    }
    judge(row);
    return true;
}

static bool run_rows(struct matrix *matrix)
{
    const struct process_pool_spec spec = {
        .jobs = (uint32_t)matrix->jobs,
        .kill_after_s = matrix->timeout_s,
        .now = cli_watch_now,
        .work = run_row,
        .ended = end_row,
        .context = matrix,
    };
    struct process_pool *pool = process_pool_new(&spec);
    char note[PROCESS_NOTE_BYTES];
    size_t started = 0;
    int status = 0;
    while (status == 0 && (started < matrix->row_count || process_pool_running(pool) > 0)) {
        if (started < matrix->row_count && process_pool_has_room(pool)) {
            status = process_pool_start(pool, &matrix->rows[started], note);
            started += 1;
        } else {
            (void)process_pool_wait(pool, 60);
        }
    }
    process_pool_free(pool);
    if (status != 0) {
        cli_error("replisim matrix: %s", note);
    }
    return status == 0;
}

/* ---- Telling ------------------------------------------------------------------------------------ */

void matrix_print_seen(const struct matrix_row *row)
{
    const struct matrix_report *report = &row->report;
    bool is_first = true;
    if (report->error[0] != '\0') {
        cli_line(stdout, "%s", report->error);
        return;
    }
    for (int property = 0; property < SIM_PROPERTY_COUNT; property += 1) {
        if (report->counts[property] > 0) {
            printf("%s%s x%llu", is_first ? "" : ", ",
                   sim_property_name((enum sim_property)property),
                   (unsigned long long)report->counts[property]);
            is_first = false;
        }
    }
    printf("%s", is_first ? "nothing" : "");
    if (report->lost_count > 0) {
        printf(", %llu file%s lost", (unsigned long long)report->lost_count,
               report->lost_count == 1 ? "" : "s");
    }
    putchar('\n');
}

void matrix_print_repeat(const struct matrix *matrix, const struct matrix_row *row)
{
    char set[64];
    const char *sets[] = {set};
    (void)snprintf(set, sizeof set, "release=%s", rp_release_name(row->release));
    char *repeat = script_repeat(&(struct script_options){
        .path = row->path, .seed = matrix->seed, .sets = sets, .set_count = 1});
    printf("repeat: %s\n", repeat == NULL ? "" : repeat);
    if (repeat != NULL && row->report.end == SCRIPT_END_FAIL) {
        cli_view(stdout, "verdict.next_commands",
                 json_pack("{so}", "arguments", sim_arguments_parse(repeat)));
    }
    free(repeat);
}

int matrix_name_width(const struct matrix *matrix)
{
    int width = 8;
    for (size_t i = 0; i < matrix->row_count; i++) {
        int length = (int)strlen(matrix->rows[i].scenario);
        width = length > width ? length : width;
    }
    return width;
}

static void print_table(const struct matrix *matrix)
{
    int width = matrix_name_width(matrix);
    size_t wrong = 0;
    printf("%s%-*s  %-8s %-22s %-8s %s%s\n", cli_colour(stdout, CLI_BOLD), width, "scenario",
           "release", "must violate", "result", "violated", cli_colour(stdout, CLI_PLAIN));
    for (size_t i = 0; i < matrix->row_count; i++) {
        const struct matrix_row *row = &matrix->rows[i];
        bool is_first = i == 0 || row->path != matrix->rows[i - 1].path;
        printf("%-*s  %-8s %-22s %s%-8s%s ", width, is_first ? row->scenario : "",
               rp_release_name(row->release),
               row->has_property ? sim_property_name(row->property) : "nothing",
               cli_colour(stdout, row->is_declared_so ? CLI_GREEN : CLI_RED),
               row->is_declared_so ? "ok" : "WRONG", cli_colour(stdout, CLI_PLAIN));
        matrix_print_seen(row);
        wrong += !row->is_declared_so;
    }
    printf("\n%zu runs with seed %llu: %zu ended as their scenarios declare, %zu did not\n",
           matrix->row_count, (unsigned long long)matrix->seed, matrix->row_count - wrong, wrong);
    for (size_t i = 0; i < matrix->row_count; i++) {
        const struct matrix_row *row = &matrix->rows[i];
        if (!row->is_declared_so) {
            matrix_print_repeat(matrix, row);
        }
    }
}

json_t *matrix_make_seen(const struct matrix_row *row)
{
    json_t *seen = json_object();
    for (int property = 0; property < SIM_PROPERTY_COUNT; property += 1) {
        if (row->report.counts[property] > 0) {
            json_object_set_new(seen, sim_property_name((enum sim_property)property),
                                json_integer((json_int_t)row->report.counts[property]));
        }
    }
    return seen;
}

static json_t *make_row(const struct matrix_row *row)
{
    return json_pack("{ss ss ss ss? sb so sI ss?}", "scenario", row->scenario, "file", row->path,
                     "release", rp_release_name(row->release), "property",
                     row->has_property ? sim_property_name(row->property) : NULL, "as_declared",
                     (int)row->is_declared_so, "seen", matrix_make_seen(row), "lost",
                     (json_int_t)row->report.lost_count, "error",
                     row->report.error[0] == '\0' ? NULL : row->report.error);
}

/* Jansson's integers are signed, a seed is any unsigned number: it is put in front by hand. */
bool matrix_print_object(const struct matrix *matrix, json_t *object)
{
    char *text = object == NULL ? NULL : json_dumps(object, JSON_COMPACT | JSON_ENSURE_ASCII);
    if (text != NULL) {
        printf("{\"seed\":%llu,%s\n", (unsigned long long)matrix->seed, text + 1);
    }
    json_decref(object);
    free(text);
    return text != NULL;
}

static bool print_json(const struct matrix *matrix, bool is_as_declared)
{
    json_t *rows = json_array();
    for (size_t i = 0; i < matrix->row_count; i++) {
        if (json_array_append_new(rows, make_row(&matrix->rows[i])) != 0) {
            json_decref(rows);
            return false;
        }
    }
    return matrix_print_object(
        matrix, json_pack("{sb so}", "as_declared", (int)is_as_declared, "rows", rows));
}

static int tell(const struct matrix *matrix)
{
    bool is_as_declared = true;
    for (size_t i = 0; i < matrix->row_count; i++) {
        is_as_declared = is_as_declared && matrix->rows[i].is_declared_so;
    }
    if (!matrix->is_json) {
        print_table(matrix);
    } else if (!print_json(matrix, is_as_declared)) {
        cli_error("replisim matrix: the table could not be printed");
        return CLI_EXIT_BROKEN;
    }
    return is_as_declared ? CLI_EXIT_PASS : CLI_EXIT_FAIL;
}

static int matrix_command(void)
{
    int code = CLI_EXIT_WRONG;
    if ((given.has_path || find_default(&given)) && add_scenarios(&given)) {
        if (!run_rows(&given)) {
            code = CLI_EXIT_BROKEN;
        } else {
            code = given.has_release ? matrix_release_tell(&given) : tell(&given);
        }
    }
    for (size_t i = 0; i < given.row_count; i++) {
        free(given.rows[i].scenario);
    }
    free(given.rows);
    cli_scenarios_clear(&given.scenarios);
    return code;
}

static const struct cli_option option_rows[] = {
    {"--release", "NAME", .release = &given.release, .flag = &given.has_release,
     .help = "runs every scenario as this release (replisim list releases)"},
    CLI_SEED_OPTION(.number = &given.seed),
    {"--jobs", "N", .alias = "-j", .number = &given.jobs, .min = 1, .max = JOBS_MAX,
     .help = "runs N at a time; default 1"},
    CLI_RUN_TIMEOUT_OPTION(.seconds = &given.timeout_s),
    {"--json", .flag = &given.is_json, .help = "prints one JSON object instead of the table"},
    {0},
};

const struct cli_command cli_matrix_command = {
    .name = "matrix",
    .summary = "checks which properties the models of Arc's releases violate",
    .usage = "[PATH...] [OPTION...]",
    .prose =
        "Checks that scenarios show the known defects of older releases. A scenario declares them with\n"
        "breaks = { arc = \"query-complete\" }: run as release arc it must violate that property, and as\n"
        "release `current` it must pass. Each such run is one row of the table:\n\n"
        "  replisim matrix scenarios/reference/empty_file.lua\n\n"
        "With --release, every scenario is run as that release, whatever it declares. The table tells\n"
        "which properties each violates, or why its story cannot be played in that release:\n\n"
        "  replisim matrix scenarios --release arc-26.09\n\n"
        "PATH is a scenario file, or a folder that is searched for *.lua; default: the scenarios in\n"
        "reference/ that come with the program, with --release all that do.\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 every run ended as its scenario declares; 1 some did not; 2 the command or a\n"
        "scenario is wrong; 3 the program itself failed. With --release: 0 whatever is violated,\n"
        "3 when a run crashed or took too long\n\n"
        "examples:\n"
        "  replisim matrix scenarios/reference/empty_file.lua\n"
        "  replisim matrix --jobs 4 --seed 7\n",
    .take_word = take_path,
    .complete = cli_complete_files,
    .is_simulation = true,
    .run = matrix_command,
};
