/* replisim matrix: runs scenarios as Arc's releases (sim/tools/search/matrix.h), and prints a table. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/cli/commands/commands.h"
#include "sim/tools/search/matrix.h"

#define TIMEOUT_DEFAULT_S 600
#define JOBS_MAX          64

static struct matrix given = {
    .seed = 1, .jobs = 1, .timeout_s = TIMEOUT_DEFAULT_S, .now = cli_watch_now};
static struct path_list scenarios;
static bool is_json;

static bool take_path(const char *word)
{
    return cli_scenarios_find(&scenarios, word);
}

/* Returns false after printing an error. */
static bool add_rows(void)
{
    const char *folder = cli_find_folder(given.has_release ? "scenarios" : "scenarios/reference");
    bool is_read = scenarios.count > 0 || take_path(folder);
    for (size_t i = 0; is_read && i < scenarios.count; i++) {
        struct script_about about;
        cli_watch_alarm(given.timeout_s);
        cli_watch_script(scenarios.items[i]);
        is_read = script_read_about(scenarios.items[i], &about) == 0;
        cli_watch_end();
        if (is_read) {
            matrix_add(&given, scenarios.items[i], &about);
        } else {
            cli_error("%s", about.error);
        }
        script_about_clear(&about);
    }
    return is_read &&
           (given.rows.count > 0 || cli_refuse("none of these scenarios declares a property that "
                                               "an Arc release violates (`breaks`)"));
}

/* Returns false after printing an error. The seed is added as text, because Jansson's integers are signed. */
static bool print(void)
{
    char seed[24];
    (void)snprintf(seed, sizeof seed, "%" PRIu64, given.seed);
    json_t *document = matrix_json(&given, !is_json);
    if (!is_json) {
        json_object_set_new(document, "seed", json_string(seed));
        return cli_view(stdout, given.has_release ? "matrix.release" : "matrix.declared", document);
    }
    char *text = json_dumps(document, JSON_COMPACT | JSON_ENSURE_ASCII);
    json_decref(document);
    if (text == NULL) {
        return cli_refuse("the table could not be printed");
    }
    printf("{\"seed\":%s,%s\n", seed, text + 1);
    free(text);
    return true;
}

static int matrix_command(void)
{
    struct sim_builder error = {0};
    if (!add_rows()) {
        return CLI_EXIT_WRONG;
    }
    if (!(matrix_run(&given, &error) || cli_refuse_with(&error)) || !print()) {
        return CLI_EXIT_BROKEN;
    }
    return !given.has_surprise ? CLI_EXIT_PASS
           : given.has_release ? CLI_EXIT_BROKEN
                               : CLI_EXIT_FAIL;
}

static const struct cli_option option_rows[] = {
    {CLI_RELEASE, .release = &given.release, .text = &given.release_text,
     .flag = &given.has_release,
     .help = "runs every scenario as this release or version of Arc (replisim list releases)"},
    CLI_SEED_OPTION(.number = &given.seed),
    {"--jobs", "N", .alias = "-j", .count = &given.jobs, .min = 1, .max = JOBS_MAX,
     .help = "runs N simulations in parallel; default 1"},
    CLI_RUN_TIMEOUT_OPTION(.seconds = &given.timeout_s),
    {"--json", .flag = &is_json, .help = "prints the result as JSON"},
    {0},
};

const struct cli_command cli_matrix_command = {
    .name = "matrix",
    .summary = "checks which properties the models of Arc's releases violate",
    .usage = "[PATH...] [OPTION...]",
    .prose = "Checks that scenarios reproduce the known defects of Arc's releases. A scenario with "
             "`breaks = { arc = \"query-complete\" }` must violate that property as release `arc`, "
             "and pass as release `current`. Each run is one row of the table.\n\n"
             "With --release, every scenario runs as that release, whatever it declares. The table "
             "shows the violated properties, or why the scenario cannot run as that release.\n\n"
             "PATH is a scenario, or a folder that is searched for *.lua. The default is the "
             "bundled folder reference/, or all bundled scenarios with --release.\n",
    .examples = "examples:\n"
                "  replisim matrix\n"
                "  replisim matrix scenarios/reference/empty_file.lua\n"
                "  replisim matrix scenarios --release arc-26.09 --jobs 4\n",
    .options = option_rows,
    .common_options = "--release --seed --jobs",
    .epilogue = "exit codes:\n"
                "  0  every run ended as declared; with --release, violations do not count\n"
                "  1  a run did not end as declared\n"
                "  2  invalid option or scenario\n"
                "  3  a run crashed or timed out, or replisim itself failed\n",
    .take_word = take_path,
    .complete = cli_complete_files,
    .is_simulation = true,
    .run = matrix_command,
};
