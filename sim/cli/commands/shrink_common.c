#include "sim/cli/commands/shrink_common.h"

#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/result/property.h"

#define TRIES_DEFAULT 3000

/* ---- Options ---------------------------------------------------------------------------------- */

struct cli_small cli_small = {.request = {.seed = 1, .tries_max = TRIES_DEFAULT}};

bool cli_small_take_property(const char *value)
{
    enum sim_property property;
    if (!sim_property_parse(rp_view_text(value), &property)) {
        return cli_refuse("--property %s: unknown property; see replisim list properties", value);
    }
    cli_small.request.property = sim_property_name(property);
    return true;
}

bool cli_small_take_scenario(const char *word)
{
    struct shrink_request *request = &cli_small.request;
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
    return !cli_small.is_quiet && cli_has_terminal();
}

void cli_small_end_line(void)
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
    unsigned runs = cli_small.request.is_faults_only ? RUNS_OF_EXPLAIN : RUNS_OF_SHRINK;
    is_length_told = true;
    cli_format_seconds(progress->run_s, run);
    cli_format_seconds(progress->run_s * runs / cli_small.request.jobs, all);
    (void)fprintf(stderr,
                  "One run takes %s. A search typically needs %u runs, %u in parallel: about %s in "
                  "total. Ctrl-C stops it and keeps the result so far.\n",
                  run, runs, cli_small.request.jobs, all);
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

/* ---- All -------------------------------------------------------------------------------------- */

bool cli_small_begin(const char *plan)
{
    cli_small.request.jobs =
        cli_small.request.jobs != 0 ? cli_small.request.jobs : cli_default_jobs(SHRINK_JOBS_MAX);
    cli_small.request.now = cli_watch_now;
    cli_small.request.is_interrupted = cli_watch_is_interrupted;
    cli_small.request.on_progress = on_progress;
    if (cli_small.request.path == NULL) {
        return cli_refuse("no scenario given; see replisim %s --help", cli_command_name());
    }
    if (!cli_sets_resolve(&cli_small.sets, &cli_small.request.path, 1)) {
        return false;
    }
    cli_small.request.sets = cli_small.sets.list;
    cli_small.request.set_count = cli_small.sets.count;
    if (is_told()) {
        (void)fprintf(stderr, "%s\n", plan);
    }
    return true;
}

/* Prints why there is no small scenario, and returns the exit code. */
static int refuse(const json_t *failed)
{
    cli_small_end_line();
    if (cli_watch_is_interrupted()) {
        return CLI_EXIT_INTERRUPTED;
    }
    cli_error("%s", sim_json_get_text(failed, "error"));
    return (int)sim_json_get_count(failed, "exit_code");
}

int cli_small_search(int (*finish)(json_t *small))
{
    cli_watch_begin(0);
    json_t *small = shrink_make_small(&cli_small.request);
    int code = json_object_get(small, "text") != NULL ? finish(small) : refuse(small);
    cli_watch_end();
    json_decref(small);
    return code;
}
