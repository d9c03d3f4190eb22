#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/error.h"
#include "protocol/base/quantity.h"
#include "reports/run/report.h"
#include "sim/cli/commands/manifests_option.h"
#include "sim/cli/commands/run_junit.h"
#include "sim/cli/commands/trace_limits.h"
#include "sim/cli/common/verdict.h"
#include "sim/cli/views/diagnosis.h"
#include "sim/cli/views/summary.h"
#include "sim/engine/trace.h"
#include "sim/tools/live/run/run.h"
#include "sim/nemesis/nemesis.h"
#include "sim/result/result.h"
#include "sim/run/run.h"
#include "sim/run/state.h"
#include "sim/script/script.h"
#include "sim/tools/search/decision_file.h"
#include "sim/tools/search/first_difference.h"
#include "sim/ports/store/body.h"

static struct {
    struct script_options script;
    struct cli_sets sets;
    struct cli_manifests manifests;
    struct cli_properties withouts;    /* checkers that are off */
    const char *out, *trace, *junit;   /* NULL: not asked for */
    struct search_decisions decisions; /* of --decisions */
    enum sim_trace_format trace_format;
    double timeout_s; /* 0: none */
    bool is_json, is_quiet, is_verbose, is_determinism_checked, are_hashes_checked;
    struct {
        rp_time_ns *items;
        size_t count, capacity;
    } times_ns; /* of --at, in ascending order */
} given = {.script = {.seed = 1}};

/* One run of the script, and the sink of its trace. */
struct run {
    struct script_outcome outcome;
    FILE *sink; /* borrowed; NULL: no trace */
    bool is_record_failed;
    bool is_repeated;               /* a second run was the same */
    int sink_errno;                 /* why the trace could not be written, or 0 */
    struct search_parting *parting; /* borrowed; NULL without --check-determinism */
    struct sim_hash_check hashes;   /* as it was when the world ended */
};

/* ---- Options --------------------------------------------------------------------------------- */

static bool take_trace(const char *value)
{
    bool is_chrome = cli_has_ending(value, ".json");
    given.trace_format = is_chrome ? SIM_TRACE_CHROME : SIM_TRACE_LINES;
    return is_chrome || cli_has_ending(value, ".jsonl") ||
           cli_refuse("--trace %s: the name must end in .json (for ui.perfetto.dev) or .jsonl (one "
                      "event per line)",
                      value);
}

static bool take_time(const char *value)
{
    int64_t time_ns = 0;
    if (rp_quantity_duration(rp_view_text(value), RP_NS_PER_S, &time_ns) != 0 || time_ns < 0) {
        return cli_refuse("--at %s: expected a virtual time from 0 on, such as 12.5s or 1m30s",
                          value);
    }
    *SIM_APPEND(given.times_ns) = 0;
    size_t index = given.times_ns.count - 1;
    for (; index > 0 && given.times_ns.items[index - 1] > (rp_time_ns)time_ns; index -= 1) {
        given.times_ns.items[index] = given.times_ns.items[index - 1];
    }
    given.times_ns.items[index] = (rp_time_ns)time_ns;
    return true;
}

static bool take_scenario(const char *word)
{
    if (given.script.path != NULL && strchr(word, '=') != NULL) {
        return cli_refuse("%s: did you mean --set %s?", word, word);
    }
    if (given.script.path != NULL) {
        return cli_refuse("one scenario at a time, not %s and %s; replisim sweep runs several",
                          given.script.path, word);
    }
    given.script.path = cli_scenario_locate(word);
    given.script.typed_path = cli_scenario_typed_path(word, given.script.path);
    return true;
}

/* ---- One run --------------------------------------------------------------------------------- */

static void world_begins(void *context, struct sim_world *world)
{
    struct run *run = context;
    sim_world_hash_check(world)->is_on = given.are_hashes_checked;
    sim_world_describe_at(world, given.times_ns.items, given.times_ns.count);
    if (given.out != NULL) {
        sim_world_keep_staleness_history(world);
    }
    if (run->sink != NULL) {
        sim_trace_sink(sim_world_trace(world), run->sink, given.trace_format, cli_trace_filter());
    }
    if (given.script.decisions_path != NULL) {
        sim_nemesis_replay(world, given.decisions.rows, given.decisions.count);
    }
    if (run->parting != NULL) {
        search_parting_attach(run->parting, world);
    }
    if (!given.is_quiet) {
        cli_run_progress_watch(world);
    }
    cli_watch_world(world);
}

static void world_ends(void *context, struct sim_world *world)
{
    struct run *run = context;
    cli_watch_world(NULL);
    run->hashes = *sim_world_hash_check(world);
    if (run->sink != NULL) {
        errno = 0; /* the trace may have come to grief long ago */
        if (sim_trace_sink_end(sim_world_trace(world)) != 0) {
            run->sink_errno = errno != 0 ? errno : EIO;
        }
    }
    struct sim_builder error = {0};
    bool is_complete = !cli_watch_is_timed_out() && !cli_watch_is_interrupted();
    run->is_record_failed =
        run->parting != NULL &&
        !(search_parting_detach(run->parting, is_complete, &error) || cli_fail_with(&error));
}

static struct script_options given_script(void)
{
    struct script_options script = given.script;
    script.sets = given.sets.list;
    script.set_count = given.sets.count;
    script.manifests = given.sets.manifests;
    script.load = cli_load_of(&given.manifests.load, 0, 0);
    script.has_release_option = cli_has_option("--release");
    script.withouts = given.withouts.items;
    script.without_count = given.withouts.count;
    return script;
}

/* The sinks of `run` are set, everything else in it is zero. The caller clears the outcome. */
static void run_once(struct run *run, FILE *log)
{
    struct script_options script = given_script();
    script.log = log;
    script.watch_context = run;
    script.world_begins = world_begins;
    script.world_ends = world_ends;
    double began_s = cli_watch_now();
    cli_watch_script(given.script.path);
    sim_must_succeed(live_or_simulated_run(&script, &run->outcome));
    double wall_s = cli_watch_now() - began_s;
    cli_watch_world(NULL);
    cli_run_progress_hide();
    if (run->outcome.result != NULL) {
        run->outcome.result->seed = given.script.seed;
        run->outcome.result->wall_seconds = (double)(uint64_t)(wall_s * 1e6) / 1e6;
    }
}

/* ---- Determinism ----------------------------------------------------------------------------- */

static bool is_same(const struct run *left, const struct run *right)
{
    const struct sim_result *a = left->outcome.result, *b = right->outcome.result;
    if (a == NULL || b == NULL) {
        return a == b && left->outcome.end == right->outcome.end;
    }
    return a->fingerprint.low == b->fingerprint.low && a->fingerprint.high == b->fingerprint.high &&
           a->events == b->events && a->verdict == b->verdict;
}

/* Once more, compared with the record of the first run as it goes. True: it was the same. */
static bool check_determinism(const struct run *first)
{
    struct run second = {.parting = first->parting};
    if (first->is_record_failed) {
        return false;
    }
    run_once(&second, NULL);
    bool is_parted = search_parting_is_found(first->parting);
    bool is_cut = cli_watch_is_timed_out() || cli_watch_is_interrupted();
    bool is_equal = !is_parted && (is_cut || is_same(first, &second));
    script_outcome_clear(&second.outcome);
    if (is_parted) {
        const char *what = cli_keep(sim_format(
            "%s: not deterministic: two runs with the same inputs differ", given.script.path));
        cli_view(stderr, "diff.first",
                 search_parting_json(first->parting, what, "first run", "second run"));
    } else if (!is_equal) {
        cli_error("%s: not deterministic: two runs with the same events had different results",
                  given.script.path);
    }
    return is_equal;
}

/* ---- Output ---------------------------------------------------------------------------------- */

static int write_result(struct sim_world *world, FILE *file)
{
    return sim_result_write_json(sim_world_result(world), file);
}

static bool write_result_files(const struct atomic_folder *folder, const struct run *run)
{
    static const struct {
        const char *name;
        int (*write)(struct sim_world *world, FILE *file);
    } files[] = {
        {"result.json", write_result},
        {"lag.csv", sim_world_write_lag_csv},
        {"visible.csv", sim_world_write_visible_csv},
        {"staleness.csv", sim_world_write_staleness_csv},
        {"lanes.csv", sim_world_write_lanes_csv},
        {"faults.csv", sim_world_write_faults_csv},
        {"usage.csv", sim_world_write_usage_csv},
    };
    for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
        FILE *file = fopen(cli_keep(sim_format("%s/%s", folder->temporary, files[i].name)), "w");
        int status = file == NULL ? RP_ERR_IO : files[i].write(run->outcome.world, file);
        if (file != NULL && fclose(file) != 0 && status == 0) {
            status = RP_ERR_IO;
        }
        if (status != 0) {
            cli_error("%s/%s: %s", folder->path, files[i].name, rp_strerror(status));
            return false;
        }
    }
    return true;
}

static bool write_logs(const struct atomic_folder *folder, json_t *logs)
{
    const char *name = NULL;
    json_t *text = NULL;
    json_object_foreach(logs, name, text)
    {
        const size_t length = json_string_length(text);
        FILE *file = fopen(cli_keep(sim_format("%s/%s", folder->temporary, name)), "w");
        const bool is_written =
            file != NULL && fwrite(json_string_value(text), 1, length, file) == length;
        if (file == NULL || fclose(file) != 0 || !is_written) {
            return cli_refuse("%s/%s: %s", folder->path, name, strerror(errno));
        }
    }
    return true;
}

static bool write_folder(const struct run *run, bool *has_page_out)
{
    struct atomic_folder folder;
    char note[REPORT_NOTE_BYTES] = "";
    if (!cli_folder_open(&folder, given.out)) {
        return false;
    }
    const bool has_result = run->outcome.is_run;
    if ((has_result && !write_result_files(&folder, run)) ||
        !write_logs(&folder, run->outcome.logs)) {
        atomic_folder_drop(&folder);
        return false;
    }
    if (!has_result || given.script.is_for_plots) {
        return cli_folder_commit(&folder, CLI_NAMES_RUN, given.script.decisions_path);
    }
    int error = report_run_write(folder.temporary, cli_data_path("reports/plots"), note);
    *has_page_out = error == 0;
    if (error == REPORT_ERR_READ) {
        cli_error("warning: %s: no index.html: %s; the share folder of the installation is needed",
                  given.out, note);
    } else if (error != 0) {
        cli_error("%s: the report could not be written: %s", given.out, note);
        atomic_folder_drop(&folder);
        return false;
    } else if (note[0] != '\0') {
        cli_error("warning: %s", note);
    }
    return cli_folder_commit(&folder, CLI_NAMES_RUN, given.script.decisions_path);
}

/* With --json even a scenario that never ran gives an object. */
static int print_json(struct script_outcome *outcome)
{
    if (outcome->result != NULL) {
        return sim_result_write_json(outcome->result, stdout);
    }
    struct sim_result result = {
        .scenario = outcome->scenario,
        .seed = given.script.seed,
        .verdict = SIM_VERDICT_ERROR,
        .error = outcome->error,
        .params_json = outcome->params_json,
        .arguments = outcome->arguments,
    };
    return sim_result_write_json(&result, stdout);
}

/* A run that ends in an error of the scenario has no summary, which would list its violations. */
static void print_earlier_violation(const struct sim_result *result)
{
    for (size_t row = 0; row < result->violation_count; row++) {
        const struct sim_violation *violation = &result->violations[row];
        if (!violation->is_tolerated) {
            cli_error("before this error, %s was violated at %.3f s%s%s: %s", violation->property,
                      (double)violation->time_ns / 1e9, violation->node[0] != '\0' ? " on " : "",
                      violation->node, violation->detail);
            return;
        }
    }
}

/* `out`: where the report lies; NULL: there is none. */
static void print_outcome(struct run *run, const char *out)
{
    struct script_outcome *outcome = &run->outcome;
    bool is_wrong = outcome->end == SCRIPT_END_ERROR;
    if (is_wrong || outcome->end == SCRIPT_END_BROKEN) {
        cli_scenario_error(given.script.path, outcome->error);
    }
    if (is_wrong && outcome->result != NULL) { /* A call that returned nil may be the cause. */
        print_earlier_violation(outcome->result);
        for (size_t index = 0; index < outcome->result->warnings.count; index++) {
            cli_error("warning: %s", outcome->result->warnings.texts[index]);
        }
    }
    if (given.is_json) {
        if (print_json(outcome) != 0) {
            cli_error("%s: the result could not be printed", given.script.path);
        }
    } else if (!is_wrong && outcome->result != NULL) { /* A wrong scenario was not judged. */
        const struct cli_summary summary = {.path = given.script.path,
                                            .report = out,
                                            .is_quiet = given.is_quiet,
                                            .is_verbose = given.is_verbose,
                                            .is_repeated = run->is_repeated,
                                            .hashes = &run->hashes};
        cli_summary_print(outcome->result, &summary);
    }
    if (!given.is_quiet) {
        cli_view(given.is_json || is_wrong ? stderr : stdout, "context.rows",
                 cli_load_lines(&given.manifests.load));
    }
    if (!given.is_json && outcome->result != NULL && outcome->result->states != NULL) {
        cli_view(stdout, "states.all", json_incref(outcome->result->states));
    }
}

/* The program has failed, as `outcome->error` says, whatever held until then. */
static void note_broken(struct script_outcome *outcome)
{
    outcome->end = SCRIPT_END_BROKEN;
    if (outcome->result != NULL) {
        outcome->result->verdict = SIM_VERDICT_ERROR;
        free(outcome->result->error);
        outcome->result->error = sim_copy_text(outcome->error);
    }
}

static void note_timeout(struct script_outcome *outcome)
{
    snprintf(outcome->error, sizeof outcome->error,
             "%s: stopped by --timeout after %g s of real time", given.script.path,
             given.timeout_s);
    note_broken(outcome);
}

static void note_nondeterminism(struct script_outcome *outcome)
{
    snprintf(outcome->error, sizeof outcome->error,
             "%s: --check-determinism: the two runs were not the same", given.script.path);
    note_broken(outcome);
}

static void note_wrong_hashes(struct run *run)
{
    const struct sim_hash_check *check = &run->hashes;
    snprintf(run->outcome.error, sizeof run->outcome.error,
             "%s: --check-hashes: %" PRIu64 " of %" PRIu64
             " cached hashes are wrong, which is a bug in replisim. The first, of %" PRIu64
             " bytes, is %.64s, but the bytes give %.64s",
             given.script.path, check->differing_count, check->compared_count,
             check->first.length_bytes, check->first.given, check->first.computed);
    note_broken(&run->outcome);
}

/* False: told. */
static bool write_trace(const struct run *run, struct atomic_file *trace)
{
    if (run->sink_errno != 0) {
        cli_error("%s: cannot be written: %s", given.trace, strerror(run->sink_errno));
        return false;
    }
    return trace->file == NULL || (cli_file_commit(trace) && cli_trace_limits_check());
}

/* What it did until then is what one wants to see. */
static int leave_interrupted(const struct run *run, struct atomic_file *trace)
{
    if (run->outcome.is_run) {
        (void)write_trace(run, trace);
    }
    return CLI_EXIT_INTERRUPTED;
}

static int write_and_print(struct run *run, struct atomic_file *trace)
{
    const int code = cli_verdict_exit_code(script_verdict_name(&run->outcome),
                                           run->outcome.end == SCRIPT_END_ERROR);
    bool is_written = true, has_page = false;
    /* The logs of real processes also explain why a run never began. */
    if (run->outcome.logs != NULL || run->outcome.is_run) {
        is_written = write_trace(run, trace);
        if (run->outcome.end == SCRIPT_END_FAIL && !given.is_quiet &&
            !given.script.is_measure_only) {
            const struct script_options script = given_script();
            cli_diagnose_run(run->outcome.result, &script);
        }
        is_written = (given.out == NULL || write_folder(run, &has_page)) && is_written;
    }
    print_outcome(run, has_page ? given.out : NULL);
    /* A property that failed is graver than a file that could not be written. */
    return code == CLI_EXIT_PASS && !is_written ? CLI_EXIT_WRONG : code;
}

static int run_and_tell(struct run *run, struct atomic_file *trace)
{
    FILE *log = given.is_quiet ? NULL : cli_run_progress_log();
    run->sink = trace->file;
    run_once(run, log);
    if (cli_watch_is_interrupted()) {
        return leave_interrupted(run, trace);
    }
    if (cli_watch_is_timed_out()) {
        note_timeout(&run->outcome);
    }
    if (run->hashes.differing_count > 0) {
        note_wrong_hashes(run);
    }
    if (run->outcome.end < SCRIPT_END_BROKEN && run->outcome.is_run &&
        given.is_determinism_checked) {
        const bool is_equal = check_determinism(run);
        if (cli_watch_is_interrupted()) {
            return leave_interrupted(run, trace);
        }
        run->is_repeated = is_equal && !cli_watch_is_timed_out();
        if (!is_equal) {
            note_nondeterminism(&run->outcome);
        } else if (run->outcome.end == SCRIPT_END_PASS && !run->is_repeated) {
            note_timeout(&run->outcome); /* of the second run */
        }
    }
    return write_and_print(run, trace);
}

/* ---- Where it goes --------------------------------------------------------------------------- */

/* Finds problems with the outputs before the run. Returns false after printing an error. */
static bool open_outputs(struct atomic_file *trace, struct atomic_file *junit)
{
    const char *names =
        given.script.driver != NULL ? "@(" CLI_NAMES_RUN "|" CLI_NAMES_LOGS ")" : CLI_NAMES_RUN;
    return (given.out == NULL || cli_folder_check(given.out, names)) &&
           (given.trace == NULL || cli_file_open(trace, given.trace)) &&
           (given.junit == NULL || cli_file_open(junit, given.junit));
}

static int run_command(void)
{
    if (given.script.path == NULL) {
        return cli_error("replisim run: no scenario given; use `replisim run FILE.lua`, or choose "
                         "one from `replisim list scenarios`");
    }
    if (given.script.is_compared && given.script.driver == NULL) {
        return cli_error(CLI_COMPARE_NEEDS_LIVE);
    }
    if (given.script.driver != NULL && given.script.is_measure_only) {
        return cli_error(CLI_MEASURE_ONLY_NOT_LIVE);
    }
    if (given.script.driver != NULL && given.manifests.paths.count > 0) {
        return cli_error("--manifests cannot be combined with --live");
    }
    if (given.script.driver != NULL && given.is_determinism_checked) {
        return cli_error("--check-determinism cannot be combined with --live: real processes are "
                         "not deterministic");
    }
    if (given.script.driver != NULL && given.times_ns.count > 0) {
        return cli_error("--at cannot be combined with --live: real processes do not report their "
                         "internal state");
    }
    if (given.trace == NULL && cli_trace_filter() != NULL) {
        return cli_error("%s: needs --trace FILE", cli_trace_filter()->description.bytes);
    }
    struct atomic_file trace = {.file = NULL}, junit = {.file = NULL};
    struct run run = {.sink = NULL};
    struct sim_builder error = {0};
    int code = CLI_EXIT_WRONG;
    bool is_ready =
        cli_manifests_resolve(&given.manifests, &given.sets, &given.script.path, 1, NULL) &&
        (given.script.decisions_path == NULL ||
         search_decisions_read(&given.decisions, given.script.decisions_path, &error) ||
         cli_fail_with(&error)) &&
        open_outputs(&trace, &junit);
    if (is_ready && given.is_determinism_checked) {
        run.parting = search_parting_new(&error);
        is_ready = run.parting != NULL || cli_fail_with(&error);
        code = is_ready ? code : CLI_EXIT_BROKEN;
    }
    if (is_ready) {
        cli_watch_begin(given.timeout_s);
        code = run_and_tell(&run, &trace);
        cli_watch_end();
        if (given.junit != NULL &&
            !cli_run_junit_write(&junit, &given.script, &run.outcome,
                                 code == CLI_EXIT_INTERRUPTED) &&
            code == CLI_EXIT_PASS) {
            code = CLI_EXIT_WRONG;
        }
        script_outcome_clear(&run.outcome);
    }
    search_parting_free(run.parting);
    atomic_file_drop(&trace);
    atomic_file_drop(&junit);
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_HEADING("what to run:"),
    CLI_SEED_OPTION(.number = &given.script.seed),
    CLI_SCENARIO_RELEASE_OPTION(&given.sets),
    {"--set", "KEY=VALUE", .parameters = &given.sets,
     .help = "sets a parameter of the scenario; repeatable. Every scenario also accepts "
             "keys of its cluster, network and storage, such as storage.write=300MiB/s"},
    {"--set", "FILE", .help = "sets all keys of a TOML file, such as that of `replisim calibrate`"},
    {"--config", "KEY=VALUE", .config = &given.sets,
     .help = "sets a key of `replisim list config` on every node, except secrets; repeatable, and "
             "the last value wins. It overrides the scenario, except for its per-node `configs`"},
    {"--config", "FILE",
     .help = "sets the keys of an arc.toml: [cluster], [reconciliation], [ingest], [wal] and "
             "server.shutdown_timeout, without per-node keys such as addresses. The pods' "
             "environment variables override it. For Arc releases it is parsed as Arc does, with a "
             "warning where that surprises: \"10m\" is 0"},
    {"--decisions", "FILE", .file = &given.script.decisions_path,
     .help = "replays the random faults in FILE (a result.json, or its `decisions`) instead of "
             "drawing new ones"},
    CLI_WITHOUT_OPTION(.properties = &given.withouts),
    CLI_MEASURE_ONLY_OPTION(.flag = &given.script.is_measure_only),
    {"--no-loss", .flag = &given.script.is_no_loss,
     .help = "fails if a write is lost, even if the scenario allows that"},
    {"--at-most", "WHAT=LIMIT", .limits = &given.sets,
     .help = "fails if WHAT exceeds LIMIT, as in stale.max=10s; repeatable, and the stricter limit "
             "wins. WHAT is " CLI_METRICS},
    {"--check-determinism", .flag = &given.is_determinism_checked,
     .help = "runs twice, and prints the first event that differs"},
    {"--check-hashes", .flag = &given.are_hashes_checked,
     .help = "recomputes the SHA-256 of every copy, and compares it with the simulator's cached "
             "value. The run is slower but otherwise identical"},
    CLI_TIME_LIMIT_OPTION(.seconds = &given.timeout_s),
    CLI_MANIFESTS_OPTIONS(&given.manifests),
    CLI_LIVE_OPTIONS(&given.script.driver, &given.script.is_compared),
    CLI_HEADING("results:"),
    {CLI_OUT_FOLDER, .folder = &given.out,
     .help = "writes result.json, CSV files and a report, DIR/index.html"},
    {CLI_JUNIT, .file = &given.junit, .help = "writes a JUnit report with one test case"},
    {"--json", .flag = &given.is_json, .help = "prints the result as JSON instead of the summary"},
    {"--at", "TIME", .take = take_time,
     .help = "prints what each node believes and holds at that virtual time, such as 12.5s: role, "
             "leader, votes, log position, readiness, queues, missing files and pending work; "
             "repeatable. The time may be in the final checks. The run stays the same"},
    {"--trace", "FILE", .file = &given.trace, .is_output = true, .take = take_trace,
     .mark = "{\"@(time_ns|displayTimeUnit)\":*",
     .help = "records all events. FILE.json opens in ui.perfetto.dev, and FILE.jsonl has one event "
             "per line"},
    {"--trace-nodes", "NAME,...", .take = cli_take_trace_nodes,
     .suggestions = "writer-1 writer-2 writer-3 reader-1 reader-2 compactor-1",
     .help = "limits the trace to these nodes; repeatable. An event must meet all limits, but "
             "faults, violations and the starts and ends of processes stay in for any path and "
             "kind. `report` and `diff` refuse a limited trace"},
    {"--trace-path", "TEXT", .take = cli_take_trace_path,
     .help = "limits the trace to the files whose path contains TEXT"},
    {"--trace-kinds", "KIND,...", .take = cli_take_trace_kinds,
     .complete = cli_complete_observations,
     .help = "limits the trace to these kinds of `replisim list observations`; repeatable"},
    {"--trace-time", "FROM..TO", .take = cli_take_trace_time,
     .help = "limits the trace to this range of virtual time, such as 5s..1m30s; either end may be "
             "omitted"},
    {CLI_VERBOSE, .flag = &given.is_verbose,
     .help = "prints every violation, warning and measurement instead of one screen"},
    {"-q", .alias = "--quiet", .flag = &given.is_quiet,
     .help = "prints only warnings, violations and lost files"},
    {0},
};

const struct cli_command cli_run_command = {
    .name = "run",
    .summary = "runs one scenario with one seed and checks every property",
    .usage = "FILE.lua|NAME [OPTION...]",
    .prose = "Runs one scenario, checks every property (`replisim list properties`), and prints "
             "a verdict. A lost or never visible write fails the run, unless a limit allows it. A "
             "failure comes with its reason, and with the commands that reproduce, "
             "explain and shrink it. The same program, scenario, parameters and seed give the same "
             "run on every host.\n\n"
             "All commands find a scenario by its path or its name: first in ./scenarios, then "
             "among the bundled ones (`replisim list scenarios`). A path such as x.lua, ./x or /x "
             "always means your own file, never a bundled one.\n",
    .examples = "examples:\n"
                "  replisim run pod-rotation --out out/rotation\n"
                "  replisim run pod-rotation --seed 42 --set files=100\n"
                "  replisim run model-k8s-rollout --manifests arc.yaml\n"
                "  replisim run pod-rotation --live replisim --compare\n",
    .options = option_rows,
    .common_options = "--seed --release --set --config --manifests --at-most --out",
    .epilogue = "exit codes:\n"
                "  0  PASS, or MEASURED with --measure-only\n"
                "  1  FAIL: a property was violated, or a limit exceeded\n"
                "  2  invalid option or scenario\n"
                "  3  UNDECIDED: a limit or a fault was not tested; ERROR: replisim itself failed\n"
                "  130  interrupted\n",
    .take_word = take_scenario,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = run_command,
};

int cli_run_without_page(int argc, char **argv)
{
    given.script.is_for_plots = true;
    cli_settings_file_forget();
    return cli_execute(cli_command_find("run"), argc, argv);
}
