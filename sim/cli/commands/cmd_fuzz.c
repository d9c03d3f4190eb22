/* replisim fuzz: finds the target and its corpus, installed or in a checkout, and prints what sim/tools/search/fuzz.c found.
 * With --peer, it fuzzes a running node (sim/tools/peer/fuzz), and writes each finding to a file.
 * With neither, fuzz_suite.c runs both. */
#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>
#include <sys/resource.h>

#include "protocol/base/nearest.h"
#include "protocol/base/table.h"
#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/base/printable.h"
#include "sim/cli/commands/fuzz_suite.h"
#include "sim/cli/commands/peer_common.h"
#include "sim/cli/common/verdict.h"
#include "sim/tools/node/test_node.h"

#define DEFAULT_SECONDS        60.0
#define DEFAULT_LISTEN_SECONDS 120.0 /* The test of a puller's time limits takes this long. */
#define OPEN_FILES_MIN         1024  /* With fewer, a node may rightly close connections. */
#define JOBS_MAX               256

static struct {
    /* These are NULL or 0 if not given. */
    const char *target, *source, *corpus, *replay, *out, *unregistered, *junit, *baseline;
    struct cli_words replays; /* all files of --replay */
    double seconds;
    uint64_t seed, case_count_max;
    uint32_t jobs;
    char **arguments;
    bool is_list, is_steps, keeps_going, is_strict, is_json;
} given = {.seed = 1, .case_count_max = UINT64_MAX};

/* ---- A target -------------------------------------------------------------------------------- */

static double began_s;

static void print_building(const char *what, const char *folder, bool is_first)
{
    what = what != NULL ? what : given.target;
    cli_refuse("building %s in %s%s", what != NULL ? what : "the targets", folder,
               is_first ? "; the first build takes a few minutes" : "");
}

/* Shows Ninja's progress, such as "[12/340] Building ...". A log gets a line every 10 s. */
static void print_build_line(struct fuzz_run *run, const char *line)
{
    static double due_s;
    (void)run;
    if (line[0] == '[' && (cli_has_terminal() || cli_watch_now() >= due_s)) {
        due_s = cli_watch_now() + 10;
        fprintf(stderr, "%.79s%s", line, cli_has_terminal() ? "\x1b[K\r" : "\n");
    }
}

/* A log gets a line after a second, every 10 s in the first minute, and then every minute. libFuzzer reports its count
 * of executions less often than that. */
static void print_progress(const struct fuzz_run *run)
{
    static uint64_t due_s = 1;
    const uint64_t elapsed_s = (uint64_t)(cli_watch_now() - began_s);
    const uint64_t interval_s = cli_has_terminal() ? 1 : elapsed_s < 60 ? 10 : 60;
    if (elapsed_s >= due_s && (double)elapsed_s <= run->seconds) {
        due_s = (elapsed_s / interval_s + 1) * interval_s;
        fprintf(stderr, "%" PRIu64 " of %.0f s: at least %llu executions, %llu edges%s", elapsed_s,
                run->seconds, run->executions, run->edges, cli_has_terminal() ? "\x1b[K\r" : "\n");
    }
}

static const char *target_verdict(const struct fuzz_run *run, enum fuzz_result result)
{
    return run->cause[0] != '\0'        ? "fail"
           : result == FUZZ_DONE        ? "pass"
           : result == FUZZ_INTERRUPTED ? "interrupted"
                                        : "incomplete";
}

static void print_outcome(const struct fuzz_run *run)
{
    printf("executions  %llu in %.0f s, %llu a second; %llu were random\n", run->executions,
           cli_watch_now() - began_s, run->per_second, run->executions - run->corpus_executions);
    printf("coverage    %llu edges, %llu features\n", run->edges, run->features);
    printf("corpus      %llu inputs; new ones are kept in %s\n", run->inputs, run->corpus);
    if (run->cause[0] != '\0') {
        printf("\n");
        cli_view(stdout, "fuzz.target_finding", fuzz_finding_json(run));
    }
}

static int fuzz(struct fuzz_run *run)
{
    began_s = cli_watch_now();
    run->on_progress = print_progress;
    enum fuzz_result result = fuzz_search(run);
    fputs(cli_has_terminal() ? "\x1b[K" : "", stderr);
    const char *verdict = target_verdict(run, result);
    cli_view(stdout, "fuzz.target", json_pack("{ss ss}", "verdict", verdict, "name", run->target));
    if (result != FUZZ_NOT_RUN) {
        print_outcome(run);
    } else {
        (void)cli_fuzz_exit_code(run, result); /* This prints the error. */
    }
    return cli_verdict_exit_code(verdict, false);
}

/* ---- A running node -------------------------------------------------------------------------- */

/* The version of the format of a finding's file. */
#define FINDING_FORMAT 1

/* Returns the side of the node that is tested. It decides what the steps of a case mean. */
static const char *tested_side(void)
{
    return cli_peer.is_client ? "client" : cli_peer.listen != NULL ? "puller" : "server";
}

/* Returns how to test the side of a finding or a baseline, which is not the side that is tested now. */
static const char *side_advice(json_t *document)
{
    const char *side = sim_json_get_text(document, "side");
    return strcmp(side, "client") == 0 ? "with --client"
           : cli_peer.is_client        ? "without --client"
           : cli_peer.listen != NULL   ? "without --listen"
                                       : "with --listen";
}

/* Returns an option that was used to find the finding and is absent now, or NULL. Without it the steps would test
 * something else, and the replay could pass although the defect remains. */
static const char *missing_option(json_t *finding)
{
    if (cli_peer.file == NULL && json_is_true(json_object_get(finding, "needs_file"))) {
        return "--file";
    }
    if (cli_peer.sha256 == NULL && json_is_true(json_object_get(finding, "needs_sha256"))) {
        return "--sha256";
    }
    if (cli_peer.size == NULL && json_is_true(json_object_get(finding, "needs_size"))) {
        return "--size";
    }
    const bool is_leak = strcmp(sim_json_get_text(finding, "kind"), "leak") == 0;
    if (is_leak && cli_peer.pid == 0 && cli_peer.command.count == 0) {
        return "--pid or `-- COMMAND`";
    }
    const double timeout_s = json_number_value(json_object_get(finding, "fetch_timeout_s"));
    if (cli_peer.fetch_timeout == NULL && timeout_s > 0) {
        return cli_keep(sim_format("--fetch-timeout %g", timeout_s));
    }
    const bool is_needed = json_is_true(json_object_get(finding, "needs_unregistered"));
    return given.unregistered == NULL && is_needed ? "--unregistered" : NULL;
}

/* Returns the finding in the file, or NULL after printing an error. */
static json_t *read_finding(const char *path)
{
    json_error_t error;
    json_t *finding = json_load_file(path, 0, &error);
    /* The corpus may have findings of another server, which do not need its file on replisim's own node. */
    if (cli_peer.guard != NULL && given.replay == NULL) {
        (void)json_object_del(finding, "needs_file");
        (void)json_object_del(finding, "needs_size");
    }
    if (finding == NULL && error.line < 0) {
        cli_refuse("--replay: %s", error.text);
    } else if (finding == NULL) {
        cli_refuse("%s:%d: %s", path, error.line, error.text);
    } else if (sim_json_get_count(finding, "replisim_fuzz") != FINDING_FORMAT ||
               json_array_size(json_object_get(finding, "steps")) == 0) {
        cli_refuse("%s: not a finding of `replisim fuzz --peer`; the smallest is "
                   "{\"replisim_fuzz\": 1, \"side\": \"server\", \"steps\": [\"fetch\"]}",
                   path);
    } else if (strcmp(sim_json_get_text(finding, "side"), tested_side()) != 0) {
        cli_refuse("%s: replay this finding %s", path, side_advice(finding));
    } else if (missing_option(finding) != NULL) {
        cli_refuse("%s: this finding was found with %s, so the replay needs that option too", path,
                   missing_option(finding));
    } else {
        json_object_set_new(finding, "file", sim_json_text(path));
        return finding;
    }
    json_decref(finding);
    return NULL;
}

/* Returns the side of the finding in the file, or an empty string. */
static const char *read_side(const char *path)
{
    json_t *finding = json_load_file(path, 0, NULL);
    const char *side = cli_keep(sim_copy_text(sim_json_get_text(finding, "side")));
    json_decref(finding);
    return side;
}

/* Returns the findings of --replay, or else those kept in --corpus. Returns NULL after printing an error. */
static json_t *read_findings(void)
{
    json_t *findings = json_array();
    struct path_list paths = {0};
    bool is_valid = true;
    for (size_t index = 0; index < given.replays.count && is_valid; index++) {
        const char *path = given.replays.items[index];
        /* Each of replisim's own nodes replays the files of its side. */
        if (cli_peer.guard == NULL || strcmp(read_side(path), tested_side()) == 0) {
            is_valid = json_array_append_new(findings, read_finding(path)) == 0;
        }
    }
    if (given.corpus != NULL && given.replay == NULL) {
        const char *folder = cli_keep(sim_format("%s/%s", given.corpus, tested_side()));
        if (!cli_folder_make(folder) || !path_list_folder(folder, &paths)) {
            exit(cli_error("replisim fuzz: --corpus: cannot use %s", folder));
        }
    }
    for (size_t index = 0; index < paths.count && is_valid; index++) {
        is_valid = fnmatch("*.json", paths.items[index], 0) != 0 ||
                   json_array_append_new(findings, read_finding(paths.items[index])) == 0;
    }
    path_list_clear(&paths);
    if (!is_valid) {
        json_decref(findings);
    }
    return is_valid ? findings : NULL;
}

/* Adds the ids of a list of findings, or the texts of a list, to a set. Returns false if one is missing. */
static bool add_names(json_t *set, json_t *list)
{
    for (size_t index = 0; index < json_array_size(list); index++) {
        json_t *item = json_array_get(list, index);
        const char *name =
            json_string_value(json_is_object(item) ? json_object_get(item, "id") : item);
        if (name == NULL) {
            return false;
        }
        json_object_set_new(set, name, json_true());
    }
    return true;
}

/* Returns the sets `ids` and `skipped` of an earlier run, or NULL after printing an error. */
static json_t *read_baseline(const char *path)
{
    json_error_t error;
    json_t *run = json_load_file(path, 0, &error), *ids = json_object(), *skipped = json_object();
    json_t *baseline = json_pack("{so so}", "ids", ids, "skipped", skipped);
    bool is_valid = false;
    if (run == NULL && error.line < 0) {
        cli_refuse("--baseline: %s", error.text);
    } else if (run == NULL) {
        cli_refuse("--baseline %s:%d: %s; expected the output of replisim fuzz --json", path,
                   error.line, error.text);
    } else if (!json_is_array(json_object_get(run, "findings")) ||
               sim_json_get_text(run, "side")[0] == '\0' ||
               !add_names(ids, json_object_get(run, "findings")) ||
               !add_names(ids, json_object_get(run, "known")) ||
               !add_names(ids, json_object_get(run, "differences")) ||
               !add_names(skipped, json_object_get(run, "skipped"))) {
        cli_refuse("--baseline %s: expected the output of replisim fuzz --json, with an id "
                   "for each finding",
                   path);
    } else {
        is_valid = strcmp(sim_json_get_text(run, "side"), tested_side()) == 0 ||
                   cli_refuse("--baseline %s: use this baseline %s", path, side_advice(run));
    }
    json_decref(run);
    if (!is_valid) {
        json_decref(baseline);
    }
    return is_valid ? baseline : NULL;
}

/* Returns a command line that reaches the same node, and ends with the options in `last`. */
static json_t *command_line(const char *last[][2], size_t last_count)
{
    const char *const pairs[][2] = {
        {"--secret-file", cli_peer.secret_file},
        {"--cluster", cli_peer.cluster},
        {"--release",
         cli_peer.release == RP_RELEASE_CURRENT ? NULL : rp_release_name(cli_peer.release)},
        {"--node-id", cli_peer.node_id},
        {"--listen", cli_peer.listen},
        {"--voters", cli_peer.voters},
        {"--file", cli_peer.file},
        {"--sha256", cli_peer.sha256},
        {"--size", cli_peer.size},
        {"--unregistered", given.unregistered},
        {"--corpus", given.corpus},
        {"--pid", cli_peer.pid != 0 ? cli_keep(sim_format("%" PRIu32, cli_peer.pid)) : NULL},
        {"--start-timeout", cli_peer.start_timeout},
        {"--fetch-timeout", cli_peer.fetch_timeout},
        {"--tls-ca", cli_peer.tls_files.ca_file},
        {"--tls-cert", cli_peer.tls_files.cert_file},
        {"--tls-key", cli_peer.tls_files.key_file},
    };
    json_t *arguments = cli_peer.is_client ? json_pack("{ss s[] ss}", "command", "fuzz", "options",
                                                       "text", "--client")
                                           : sim_arguments_new("fuzz --peer", cli_peer.address);
    for (size_t row = 0; row < sizeof pairs / sizeof pairs[0]; row++) {
        if (pairs[row][1] != NULL) {
            sim_arguments_add(arguments, pairs[row][0], pairs[row][1]);
        }
    }
    if (cli_peer.is_tls) {
        sim_arguments_add(arguments, "--tls", NULL);
    }
    if (given.is_strict) {
        sim_arguments_add(arguments, "--strict", NULL);
    }
    if (cli_peer.is_own) {
        sim_arguments_add(arguments, "--i-own-this-peer", NULL);
    }
    for (size_t row = 0; row < last_count; row++) {
        sim_arguments_add(arguments, last[row][0], last[row][1]);
    }
    struct sim_builder line = {0};
    sim_builder_text(&line, cli_keep(sim_arguments_line(arguments)));
    cli_peer_append_command(&line);
    json_decref(arguments);
    return sim_json_text(cli_keep(sim_builder_take(&line)));
}

/* Returns the command that replays findings of replisim's own node, or without a path repeats the whole search. */
static json_t *own_command_line(const char *const *paths, size_t path_count)
{
    struct sim_builder line = {0};
    for (size_t index = 0; index < path_count; index++) {
        sim_builder_text(&line, index == 0 ? "replisim fuzz --replay " : " ");
        sim_shell_quote(&line, rp_view_text(paths[index]));
    }
    if (path_count == 0) {
        sim_builder_format(&line, "replisim fuzz --seed %" PRIu64 " --budget %g", given.seed,
                           given.seconds);
    }
    return sim_json_text(cli_keep(sim_builder_take(&line)));
}

/* Fails before a long run rather than after it. Returns false after printing an error. */
static bool make_output_folder(const char *folder, const char *side)
{
    const char *names =
        cli_keep(sim_format("fuzz-%s-%" PRIu64 "-+([0-9-]).json", side, given.seed));
    return cli_folder_check(folder != NULL ? folder : ".", names) &&
           (folder == NULL || cli_folder_make(folder));
}

static bool write_finding(const char *path, json_t *finding, json_t *needs)
{
    struct atomic_file output;
    if (!cli_file_open(&output, path)) {
        return false;
    }
    json_t *document =
        json_pack("{si ss ss sb sb}", "replisim_fuzz", FINDING_FORMAT, "side", tested_side(),
                  "release", rp_release_name(cli_peer.release), "needs_file", cli_peer.file != NULL,
                  "needs_unregistered", given.unregistered != NULL);
    if (cli_peer.fetch_timeout != NULL) {
        json_object_set_new(document, "fetch_timeout_s", json_real(cli_peer.fetch_timeout_s));
    }
    (void)json_object_update(document, needs);
    json_object_update(document, finding);
    (void)json_dumpf(document, output.file, JSON_INDENT(2));
    (void)fputc('\n', output.file);
    json_decref(document);
    return cli_file_commit(&output);
}

/* Writes a finding to its file, and adds the commands that reproduce it. `needs` may be NULL. */
static void save_finding(json_t *findings, size_t index, json_t *needs)
{
    json_t *finding = json_array_get(findings, index);
    const char *suffix = ""; /* Several findings may have the same number of cases. */
    for (size_t other = 0; other < index; other++) {
        if (sim_json_get_count(json_array_get(findings, other), "case") ==
            sim_json_get_count(finding, "case")) {
            suffix = cli_keep(sim_format("-%zu", index + 1));
        }
    }
    const char *seed = cli_keep(sim_format("%" PRIu64, given.seed));
    const char *number = cli_keep(sim_format("%" PRIu64, sim_json_get_count(finding, "case")));
    const char *path = cli_keep(sim_copy_text(sim_json_get_text(finding, "file")));
    if (given.replay == NULL) {
        path = cli_keep(sim_format("%s%sfuzz-%s-%s-%s%s.json", given.out ? given.out : "",
                                   given.out ? "/" : "", tested_side(), seed, number, suffix));
    }
    if (given.replay == NULL && given.corpus != NULL) {
        /* The name depends on the steps, so a finding that recurs is kept once. */
        const char *steps = cli_keep(json_dumps(json_object_get(finding, "steps"), 0));
        (void)write_finding(cli_keep(sim_format("%s/%s/%016" PRIx64 ".json", given.corpus,
                                                tested_side(), rp_table_hash(rp_view_text(steps)))),
                            finding, needs);
    }
    if (given.replay != NULL ? path[0] != '\0' : write_finding(path, finding, needs)) {
        const char *replay[][2] = {{"--replay", path}};
        json_object_set_new(finding, "file", sim_json_text(path));
        json_object_set_new(finding, "replay",
                            cli_peer.guard != NULL ? own_command_line(&path, 1)
                                                   : command_line(replay, 1));
    }
    if (given.replay == NULL) {
        const char *rerun[][2] = {{"--seed", seed}, {"--cases", number}, {"--keep-going", NULL}};
        const bool keeps_going = given.keeps_going || given.baseline != NULL;
        json_object_set_new(finding, "rerun",
                            cli_peer.guard != NULL ? own_command_line(NULL, 0)
                                                   : command_line(rerun, keeps_going ? 3 : 2));
    }
}

static void print_peer_progress(json_t *progress)
{
    const uint64_t elapsed_s = sim_json_get_count(progress, "seconds");
    if (cli_peer.guard == NULL && (cli_has_terminal() || elapsed_s % 60 == 0)) {
        fprintf(stderr, "%" PRIu64 " requests in %" PRIu64 " s, %" PRIu64 " findings%s",
                sim_json_get_count(progress, "requests"), elapsed_s,
                sim_json_get_count(progress, "findings"), cli_has_terminal() ? "\x1b[K\r" : "\n");
    }
}

/* Returns a report, which the caller releases, or NULL if the options were wrong. */
static json_t *fuzz_node(json_t *replays, json_t *baseline)
{
    json_t *limits = json_pack("{sI sf so sb sO so?}", "seed", (json_int_t)given.seed, "seconds",
                               given.seconds, "cases_max", sim_json_count(given.case_count_max),
                               "keeps_going", given.keeps_going, "replays", replays, "unregistered",
                               json_string_nocheck(given.unregistered));
    json_object_update_new(limits,
                           json_pack("{sb sO* sb so*}", "is_strict", given.is_strict, "baseline",
                                     baseline, "is_replay", given.replay != NULL, "pid",
                                     cli_peer.pid != 0 ? json_integer(cli_peer.pid) : NULL));
    cli_watch_begin(0);
    json_t *result =
        cli_peer_call(cli_peer.listen != NULL || cli_peer.is_client ? "fuzz.puller" : "fuzz.server",
                      "run", limits, print_peer_progress);
    json_t *run = json_object_get(result, "report"), *findings = json_object_get(run, "findings");
    if (cli_peer.guard == NULL && cli_peer.listen != NULL) {
        json_array_append_new(
            json_object_get(run, "notes"),
            json_string("Leaks were not watched, which is possible only in a test of the server."));
    }
    fputs(cli_has_terminal() ? "\x1b[K" : "", stderr);
    for (size_t index = 0; index < json_array_size(findings); index++) {
        save_finding(findings, index, json_object_get(result, "needs"));
    }
    json_t *report = NULL;
    if (cli_peer_verdict(result) != NULL) {
        report = json_pack("{ss so ss ss so}", "verdict", cli_peer_verdict(result), "peer",
                           sim_json_text(cli_peer.address), "side", tested_side(), "release",
                           rp_release_name(cli_peer.release), "seed", sim_json_seed(given.seed));
        json_object_update(report, run);
    }
    json_decref(result);
    return report;
}

static int fuzz_peer(void)
{
    const bool has_word =
        given.target != NULL || (given.replays.count > 1 && cli_peer.command.count == 0);
    if (cli_peer.is_client && (has_word || given.unregistered != NULL)) {
        return cli_error("replisim fuzz: --client takes %s",
                         has_word ? "its command after `--`" : "no --unregistered");
    }
    if (given.target != NULL || given.is_list || given.source != NULL) {
        return cli_error("replisim fuzz: %s takes no target, --list or --source",
                         cli_peer.is_client ? "--client" : "--peer");
    }
    if (cli_peer.file != NULL && given.unregistered != NULL &&
        strcmp(cli_peer.file, given.unregistered) == 0) {
        return cli_error("replisim fuzz: --file and --unregistered name the same file");
    }
    const bool is_limited_by_cases = given.case_count_max != UINT64_MAX;
    if (given.seconds <= 0 && !is_limited_by_cases) {
        given.seconds = cli_peer.listen != NULL ? DEFAULT_LISTEN_SECONDS : DEFAULT_SECONDS;
    }
    json_t *baseline = given.baseline != NULL ? read_baseline(given.baseline) : NULL;
    if (given.baseline != NULL && baseline == NULL) {
        return CLI_EXIT_WRONG;
    }
    const bool has_folder = given.replay != NULL || make_output_folder(given.out, tested_side());
    json_t *replays = has_folder ? read_findings() : NULL;
    if (replays == NULL) {
        json_decref(baseline);
        return CLI_EXIT_WRONG;
    }
    int code = cli_peer_open();
    if (code == CLI_EXIT_PASS) {
        json_t *report = fuzz_node(replays, baseline);
        const char *view = given.is_json ? NULL : "fuzz.summary";
        code = report != NULL ? cli_peer_print_report(report, view, NULL, NULL) : CLI_EXIT_WRONG;
    }
    json_decref(baseline);
    json_decref(replays);
    return cli_peer_close(code);
}

/* ---- The whole protocol ---------------------------------------------------------------------- */

/* Fails a report with a finding that no single case has caused. */
static json_t *add_failure(json_t *report, const char *cause)
{
    json_t *replay = own_command_line(given.replays.items, given.replays.count);
    json_object_update_new(report, json_pack("{ss s[{ss s[] so}]}", "verdict", "fail", "findings",
                                             "cause", cause, "stack", "replay", replay));
    return report;
}

/* Returns what is wrong with a node that has passed its cases, or an empty string. */
static const char *audit_node(const struct live_test_node *node)
{
    const long used_count = live_test_node_await(node, "slots_used", 0);
    if (used_count < 0) {
        return "The node no longer answers on its control port.";
    }
    if (used_count > 0) {
        return cli_keep(sim_format(
            "The node leaks slots: %ld are in use, although all connections were closed.",
            used_count));
    }
    json_t *options = cli_peer.listen != NULL
                          ? json_pack("{ss+}", "emptied_folder", node->folder, "/files")
                          : json_object();
    json_t *result = cli_peer_call("process", "audit", options, NULL);
    const char *cause = cli_keep(sim_copy_text(sim_json_get_text(result, "cause")));
    json_decref(result);
    return cause;
}

/* Returns the report on a node that has started, or NULL after printing an error. */
static json_t *fuzz_started_node(struct live_test_node *node)
{
    struct sim_builder error = {0};
    if (cli_peer.listen == NULL) {
        if (!live_test_node_store_files(node, &error)) {
            cli_refuse_with(&error);
            return NULL;
        }
        cli_peer.file = node->file.path;
        cli_peer.sha256 = node->file.sha256;
        given.unregistered = LIVE_TEST_UNREGISTERED;
    }
    json_t *replays = read_findings();
    if (replays == NULL && given.replay == NULL) {
        return NULL;
    }
    json_t *report = replays != NULL ? fuzz_node(replays, NULL) : NULL;
    if (report == NULL) {
        return given.replay != NULL
                   ? json_pack("{sb}", "is_refused", true)
                   : add_failure(json_object(), "The node cannot complete a valid fetch.");
    }
    const bool has_ended =
        cli_fuzz_has_verdict(report, "pass") || cli_fuzz_has_verdict(report, "undecided");
    const char *cause = has_ended ? audit_node(node) : "";
    return cause[0] != '\0' ? add_failure(report, cause) : report;
}

/* Runs in its own process, so it can set the options as if the user had given them. */
static json_t *fuzz_own_node(const char *side, const struct folder_guard *guard)
{
    static struct live_test_node node;
    struct sim_builder error = {0};
    const bool is_pulling = strcmp(side, "puller") == 0;
    if (!live_test_node_prepare(&node, cli_keep(sim_format("%s/%s", guard->path, side)), is_pulling,
                                &error)) {
        cli_refuse_with(&error);
        return NULL;
    }
    for (size_t index = 0; index < node.command.count; index++) {
        *SIM_APPEND(cli_peer.command) = node.command.items[index];
    }
    cli_peer.guard = guard;
    cli_peer.address = node.address;
    if (is_pulling) {
        cli_peer.listen = "127.0.0.1:0";
        cli_peer.fetch_timeout = cli_keep(sim_format("%d", LIVE_TEST_FETCH_TIMEOUT_S));
        cli_peer.fetch_timeout_s = LIVE_TEST_FETCH_TIMEOUT_S;
    }
    given.is_strict = true;
    const int code = cli_peer_open();
    const bool is_ready = live_test_node_await(&node, "ready", 1) == 1;
    json_t *report = code == CLI_EXIT_PASS ? fuzz_started_node(&node) : NULL;
    if (code == CLI_EXIT_WRONG && is_ready) {
        report = add_failure(json_object(), "The node does not accept a valid request.");
    }
    (void)cli_peer_close(report != NULL ? CLI_EXIT_PASS : CLI_EXIT_BROKEN);
    return report;
}

/* Returns the sides of the findings to replay, separated by spaces, or NULL after printing an error. */
static const char *replayed_sides(void)
{
    const char *sides = "";
    for (size_t index = 0; index < given.replays.count; index++) {
        const char *side = read_side(given.replays.items[index]);
        if (strcmp(side, "server") != 0 && strcmp(side, "puller") != 0) {
            json_decref(read_finding(given.replays.items[index]));
            fputs("--replay takes the JSON file of a node's finding. For a target's input, use the "
                  "command that was printed with it.\n",
                  stderr);
            return NULL;
        }
        sides = strstr(sides, side) != NULL ? sides : cli_keep(sim_format("%s %s", sides, side));
    }
    return sides;
}

/* Returns false after printing an error if the run could not succeed. */
static bool check_resources(void)
{
    struct rlimit files;
    struct atomic_file report;
    if (getrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_cur < OPEN_FILES_MIN) {
        return cli_refuse("the limit on open files is too low; raise it with: ulimit -n %d",
                          OPEN_FILES_MIN);
    }
    if (given.junit != NULL) {
        if (!cli_file_open(&report, given.junit)) {
            return false;
        }
        atomic_file_drop(&report);
    }
    return true;
}

static int fuzz_protocol(void)
{
    if (!check_resources()) {
        return CLI_EXIT_WRONG;
    }
    given.seconds = given.seconds > 0 ? given.seconds : DEFAULT_SECONDS;
    const struct cli_fuzz_suite suite = {
        .target = {.out = given.out,
                   .seconds = given.seconds,
                   .seed = (uint32_t)(given.seed % INT32_MAX) + 1,
                   .on_build = print_building,
                   .on_build_line = print_build_line},
        .arguments = given.arguments,
        .source = given.source,
        .corpus = given.corpus,
        .only_sides = given.replay != NULL ? replayed_sides() : NULL,
        .jobs = given.jobs > 0 ? given.jobs : cli_default_jobs(JOBS_MAX),
        .keeps_going = given.keeps_going,
        .test_node = fuzz_own_node};
    if (given.replay != NULL ? suite.only_sides == NULL
                             : !make_output_folder(given.out, "@(server|puller)")) {
        return CLI_EXIT_WRONG;
    }
    json_t *parts = NULL;
    const int code = cli_fuzz_suite_run(&suite, &parts);
    if (parts == NULL) {
        return code;
    }
    for (size_t index = 0; index < json_array_size(parts); index++) {
        if (json_is_true(json_object_get(json_array_get(parts, index), "is_refused"))) {
            sim_lines_write("", sim_json_get_text(json_array_get(parts, index), "error"), stderr);
            json_decref(parts);
            return CLI_EXIT_WRONG;
        }
    }
    json_t *report = json_pack("{ss so so}", "verdict", cli_fuzz_suite_verdict(parts), "seed",
                               sim_json_seed(given.seed), "parts", parts);
    return cli_peer_print_report(report, given.is_json ? NULL : "fuzz.protocol", given.junit,
                                 "junit.fuzz");
}

/* ---- The command ----------------------------------------------------------------------------- */

static void complete_targets(void)
{
    for (const struct fuzz_target *target = fuzz_targets; target->name != NULL; target++) {
        printf("%s\t%s\n", target->name, target->about);
    }
}

static bool check_target(const char *name)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, name);
    for (const struct fuzz_target *target = fuzz_targets; target->name != NULL; target++) {
        if (strcmp(name, target->name) == 0) {
            return true;
        }
        rp_nearest_try(&nearest, target->name);
    }
    return nearest.best != NULL
               ? cli_refuse("no target \"%s\"; did you mean %s?", name, nearest.best)
               : cli_refuse("no target \"%s\"; replisim fuzz --list lists them", name);
}

/* A word after --replay is a further file, and any other word is the target. */
static bool take_word(const char *word)
{
    if (given.replay != NULL) {
        *SIM_APPEND(given.replays) = word;
        return cli_path_claim("--replay", word, false);
    }
    if (given.target != NULL) {
        return cli_refuse("takes one target, not two (%s and %s)", given.target, word);
    }
    given.target = word;
    return true;
}

/* Returns false after printing an error if an option of --peer is given without it. */
static bool parse_arguments(const struct cli_command *command, int argc, char **argv)
{
    given.arguments = argv - 1; /* `argv` is that of main, without the program. */
    if (!cli_parse(command, argc, argv)) {
        return false;
    }
    given.keeps_going |= given.replays.count > 1; /* Each file gets a verdict. */
    const bool has_peer = cli_peer.address != NULL || cli_peer.is_client;
    if ((has_peer || given.target != NULL) && (given.jobs > 0 || given.junit != NULL)) {
        return cli_refuse("--jobs and --junit cannot be used with a target, --peer or --client");
    }
    const struct cli_option *first =
        cli_option_find(command, rp_view_text(given.target != NULL ? "--seed" : "--peer"));
    for (int index = 1; index < argc && !has_peer; index++) {
        const struct rp_view name = rp_view_make(argv[index], strcspn(argv[index], "="));
        const struct cli_option *row = cli_option_find(command, name);
        if (row != NULL && row >= first && row->flag != &given.is_steps) {
            return cli_refuse("%s needs --peer HOST:PORT or --client", row->name);
        }
    }
    return true;
}

static int fuzz_command(void)
{
    struct fuzz_run run = {.target = given.target,
                           .out = given.out,
                           .seconds = given.seconds > 0 ? given.seconds : DEFAULT_SECONDS,
                           .on_build = print_building,
                           .on_build_line = print_build_line};
    if (!cli_check_wire(cli_peer.release)) {
        return CLI_EXIT_WRONG;
    }
    if (given.is_steps) {
        cli_view(stdout, "fuzz.steps",
                 cli_peer_call("fuzz.run", "list_steps", json_object(), NULL));
        return CLI_EXIT_PASS;
    }
    if (cli_peer.address != NULL || cli_peer.is_client) {
        return fuzz_peer();
    }
    if (given.is_list) {
        for (const struct fuzz_target *target = fuzz_targets; target->name != NULL; target++) {
            printf("%-14s %s\n", target->name, target->about);
        }
        return CLI_EXIT_PASS;
    }
    if (run.target == NULL) {
        return fuzz_protocol();
    }
    if (!check_target(run.target) || (run.out != NULL && !cli_folder_make(run.out))) {
        return CLI_EXIT_WRONG;
    }
    const char *installed = cli_helper_path(cli_keep(sim_format("fuzz_%s", run.target)));
    enum fuzz_result result =
        fuzz_prepare(&run, installed, cli_data_path("."), given.source, given.corpus);
    const int code = result == FUZZ_DONE ? fuzz(&run) : cli_fuzz_exit_code(&run, result);
    path_list_clear(&run.texts);
    return code;
}

static const struct cli_option option_rows[] = {
    {"--list", .flag = &given.is_list, .help = "lists the targets"},
    {CLI_BUDGET, .seconds = &given.seconds,
     .help = "searches for this much real time; default 60s, or 120s with --listen. The cases in "
             "progress, the fixed cases "
             "and the confirmation of a suspicion may take 40 s more, or 120 s with --listen or "
             "for a leak (docs/reference/fuzzer.md)"},
    {CLI_OUT_FOLDER, .folder = &given.out,
     .help = "folder for the files of findings; default: the current folder"},
    {"--corpus", "DIR", .folder = &given.corpus,
     .help = "folder of the corpus; default: ~/.cache/replisim/corpus/TARGET (or below "
             "XDG_CACHE_HOME), and in a checkout build/fuzz/corpus/TARGET. Without a target, each "
             "gets a folder in DIR. Findings are kept in DIR, and later runs replay them first; "
             "those of a node or a client do not count towards --budget"},
    {"--source", "DIR", .folder = &given.source,
     .help = "builds the target and the nodes from this checkout"},
    CLI_HEADING("the whole protocol:"),
    {"--jobs", "N", .alias = "-j", .count = &given.jobs, .min = 1, .max = JOBS_MAX,
     .help =
         "targets that run at a time, in addition to the two nodes; default: the number of CPUs"},
    {CLI_JUNIT, .file = &given.junit,
     .help = "also writes JUnit XML, with a test case for each part"},
    CLI_HEADING("the whole protocol, a running node, or a client:"),
    CLI_SEED_OPTION(.number = &given.seed),
    {"--keep-going", .flag = &given.keeps_going,
     .help = "continues after a finding, as long as the node answers"},
    {"--replay", "FILE", .file = &given.replay, .list = &given.replays,
     .help = "tries only the case of this finding; more files may follow"},
    {"--json", .flag = &given.is_json, .help = "prints the summary as one JSON object"},
    CLI_HEADING("a running node, or a client:"),
    {"--steps", .flag = &given.is_steps,
     .help = "lists the steps that the file of a finding may contain"},
    {"--peer", "HOST:PORT", .text = &cli_peer.address, .help = "the node's peer address"},
    CLI_PEER_OPTIONS,
    {"--pid", "PID", .count = &cli_peer.pid, .min = 1, .max = INT32_MAX,
     .help = "watches this local process and its children for leaks of descriptors, threads and "
             "memory; COMMAND is watched without it. Confirming a leak takes about 15 s"},
    {"--unregistered", "PATH", .text = &given.unregistered,
     .help = "a file in the node's storage that is not in the manifest, and that "
             "the node must therefore refuse"},
    {"--cases", "N", .number = &given.case_count_max, .min = 1,
     .help = "stops after N cases, apart from slow ones that end meanwhile; then --budget has no "
             "default"},
    {"--strict", .flag = &given.is_strict,
     .help = "also fails on differences, and on messages that the node does not answer"},
    {"--baseline", "FILE", .file = &given.baseline,
     .help = "accepts the findings and skipped messages of an earlier run, by their ids. FILE is "
             "the output of that run with --keep-going --json"},
    {0},
};

const struct cli_command cli_fuzz_command = {
    .name = "fuzz",
    .group = "Test an implementation of the protocol",
    .summary = "feeds random input to the fetch protocol, or to a running node",
    .usage = "[TARGET] [OPTION...]\n"
             "--peer HOST:PORT --secret-file FILE --file PATH [OPTION...] [-- COMMAND...]\n"
             "--client [OPTION...] -- COMMAND...\n"
             "--list",
    .prose =
        "Without a target, tests replisim's whole fetch protocol: seven targets, and the server "
        "and the puller of two temporary nodes on loopback. It stops at the first finding.\n\n"
        "A target feeds random input to one layer, and reports crashes, failed "
        "assertions, hangs and memory errors.\n\n"
        "The packages include the targets, as does an installation of the CMake preset `package`. "
        "In a checkout, or with --source, the targets and the nodes are first built, which needs "
        "clang. Inputs that reach new code are saved in the corpus, even after Ctrl-C, and the "
        "next run continues from them. A failing input is written to fuzz-TARGET-... in the "
        "folder of --out.\n\n"
        "With --peer it tests a running node of any implementation (docs/reference/fuzzer.md). "
        "With "
        "--listen it tests how that node fetches; it then joins the cluster and registers files, "
        "as `replisim conform --listen` does.\n\n" CLI_PEER_COMMAND_HELP
        "Only fetches are required; other messages that the node does not answer are skipped. A "
        "violation breaks a rule of docs/internals/wire.md. It is reduced to a small file for "
        "--replay, and "
        "has "
        "one of these ranks:\n"
        "  wrong results  a wrong or short body, or a wrong size, hash or offset; a client that "
        "publishes an unverified file\n"
        "  unavailable  a crash, a leak, a valid request that is refused, or a hang: silence for "
        "30 s, "
        "or for 5 s while the node answers others promptly. With --listen, a hang is disconnecting "
        "5 s late, or taking 15 s to fetch or to serve a file\n"
        "  security  an accepted forgery, replay or stale timestamp, a file that is not in the "
        "manifest, or information for an unauthenticated peer\n"
        "  protocol hygiene  a wrong code, or surplus bytes after a refusal; a client that skips a "
        "check, but ends with the right file\n\n"
        "A difference is a reaction that wire.md allows, but that is not that of the model of "
        "--release. It is listed once, and fails only with --strict. Without a command, a crash is "
        "reduced only if a supervisor restarts the node within 3 s (with --listen, 10 s).\n\n"
        "With --json, the lists `findings`, `known` (accepted by --baseline) and `differences` "
        "have the "
        "`id`, `rule`, `section`, `rank` and `kind` (died, hang, leak, bytes or differs) of each, "
        "worst "
        "first. "
        "`skipped` lists messages, and `resolved` the ids of the baseline that did not appear.\n",
    .examples =
        "examples:\n"
        "  replisim fuzz --budget 10\n"
        "  replisim fuzz fetch_client --budget 10m\n"
        "  replisim fuzz --peer 127.0.0.1:9101 --secret-file secret.txt --file db/a.parquet\n",
    .options = option_rows,
    .common_options = "--budget --out --replay --peer --secret-file --file --release --client",
    .epilogue = "exit codes:\n"
                "  0  PASS: no finding\n"
                "  1  FAIL: a finding, or with --strict a skipped message\n"
                "  2  an option or the secret is wrong, or the target cannot be built\n"
                "  3  INCOMPLETE: no file was fetched, as without --file, a target did not run, or "
                "a case was not judged. UNDECIDED: a replay does not prove a fix. Also if the node "
                "cannot be reached\n"
                "  130  interrupted before a finding\n",
    .take_word = take_word,
    .claim_trailing = cli_peer_claim_command,
    .complete_first = complete_targets,
    .parse = parse_arguments,
    .run = fuzz_command,
};
