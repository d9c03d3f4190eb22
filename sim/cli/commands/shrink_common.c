#include "sim/cli/commands/shrink_common.h"

#include <stdlib.h>

#include "sim/result/property.h"

#define TRIES_DEFAULT 3000

/* ---- Options ---------------------------------------------------------------------------------- */

struct cli_small cli_small = {.request = {.seed = 1, .tries_max = TRIES_DEFAULT}};

bool cli_small_take_property(const char *value)
{
    enum sim_property property;
    if (!sim_property_parse(rp_view_text(value), &property)) {
        return cli_refuse("--property %s: no property of that name; see replisim list properties",
                          value);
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
    request->path = cli_scenario_locate(word, cli_small.located);
    return cli_scenario_check(request->path);
}

/* ---- Progress --------------------------------------------------------------------------------- */

static bool is_told(const struct cli_small *small)
{
    return !small->is_quiet && cli_has_terminal();
}

void cli_small_end_line(struct cli_small *small)
{
    if (small->is_line_open) {
        (void)fputc('\n', stderr);
        small->is_line_open = false;
    }
}

/* What most searches take. */
#define RUNS_OF_EXPLAIN 20
#define RUNS_OF_SHRINK  150

static void tell_length(struct cli_small *small, const struct shrink_trials *trials)
{
    char run[32], all[32];
    unsigned runs = small->request.is_faults_only ? RUNS_OF_EXPLAIN : RUNS_OF_SHRINK;
    small->is_length_told = true;
    cli_format_seconds(trials->run_s, run);
    cli_format_seconds(trials->run_s * runs / trials->jobs, all);
    (void)fprintf(
        stderr,
        "One run takes %s. Some %u runs are usual, %u at a time: about %s in all. Ctrl-C ends "
        "the search and keeps what it found.\n",
        run, runs, trials->jobs, all);
}

/* One line that is written over. */
static void on_progress(void *context, const char *what, const struct shrink_trials *trials,
                        size_t fault_count)
{
    struct cli_small *small = context;
    if (!is_told(small)) {
        return;
    }
    if (!small->is_length_told && trials->run_s > 0) {
        tell_length(small, trials);
    }
    (void)fprintf(stderr, "\r\x1b[K%s (faults left: %zu, runs: %llu)", what, fault_count,
                  (unsigned long long)trials->run_count);
    small->is_line_open = true;
}

/* ---- All -------------------------------------------------------------------------------------- */

bool cli_small_begin(struct cli_small *small, const char *plan)
{
    small->command = cli_command_name();
    small->request.jobs =
        small->request.jobs != 0 ? small->request.jobs : cli_default_jobs(SHRINK_JOBS_MAX);
    small->request.now = cli_watch_now;
    small->request.is_interrupted = cli_watch_is_interrupted;
    small->request.context = small;
    small->request.tell = on_progress;
    if (small->request.path == NULL) {
        return cli_refuse("no scenario named; see replisim %s --help", small->command);
    }
    if (!cli_sets_resolve(&small->sets, &small->request.path, 1)) {
        return false;
    }
    small->request.sets = small->sets.list;
    small->request.set_count = small->sets.count;
    if (is_told(small)) {
        (void)fprintf(stderr, "%s\n", plan);
    }
    return true;
}

int cli_small_refuse(struct cli_small *small, const struct shrink_small *found)
{
    const char *path = small->request.path;
    unsigned long long seed = (unsigned long long)small->request.seed;
    cli_small_end_line(small);
    if (cli_watch_is_interrupted()) {
        return CLI_EXIT_INTERRUPTED;
    }
    if (found->end == SHRINK_PASSES) {
        return cli_error(
            "%s: passes with seed %llu: there is no failure to %s%s", path, seed, small->command,
            found->first.lost_count > 0 ? ", but files are lost: --no-loss makes that one" : "");
    }
    if (found->end == SHRINK_ERROR) {
        return cli_error("%s", found->error);
    }
    cli_error("%s: %s at %s with seed %llu: %s", path, found->failure.property,
              found->failure.place, seed, found->error);
    return CLI_EXIT_BROKEN;
}

int cli_small_print_json(const json_t *object, size_t flags)
{
    char *text = json_dumps(object, JSON_COMPACT | JSON_ENSURE_ASCII | flags);
    if (text == NULL) {
        return CLI_EXIT_BROKEN;
    }
    (void)puts(text);
    free(text);
    return CLI_EXIT_PASS;
}
