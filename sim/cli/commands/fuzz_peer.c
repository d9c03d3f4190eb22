#include "sim/cli/commands/fuzz_peer.h"

#include <inttypes.h>

#include "protocol/base/error.h"
#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/cli/views/view.h"
#include "sim/live/fuzz/puller.h"
#include "sim/live/fuzz/server.h"

/* The version of the format of a finding's file. */
#define FINDING_FORMAT 1

/* Returns the side of the node that is tested. It decides what the steps of a case mean. */
static const char *tested_side(void)
{
    return cli_peer.listen != NULL ? "puller" : "server";
}

/* ---- Files of findings ------------------------------------------------------------------------- */

/* Returns the finding in the file, or NULL after printing an error. */
static json_t *read_finding(const char *path)
{
    json_error_t error;
    json_t *finding = json_load_file(path, 0, &error);
    if (finding == NULL && error.line < 0) {
        cli_refuse("--replay: %s", error.text);
    } else if (finding == NULL) {
        cli_refuse("%s:%d: %s", path, error.line, error.text);
    } else if (sim_json_get_count(finding, "replisim_fuzz") != FINDING_FORMAT ||
               json_array_size(json_object_get(finding, "steps")) == 0) {
        cli_refuse("%s: not a finding of `replisim fuzz --peer`", path);
    } else if (strcmp(sim_json_get_text(finding, "side"), tested_side()) != 0) {
        cli_refuse("%s: replay this finding %s --listen", path,
                   cli_peer.listen != NULL ? "without" : "with");
    } else {
        return finding;
    }
    json_decref(finding);
    return NULL;
}

/* Returns a command line that reaches the same node, and ends with the options in `last`. */
static json_t *command_line(const struct cli_fuzz_peer_options *options, const char *last[][2],
                            size_t last_count)
{
    const struct conform_spec *spec = &cli_peer.spec;
    const bool has_default_cluster = rp_view_is(spec->cluster, "arc-cluster");
    const char *const pairs[][2] = {
        {"--secret-file", cli_peer.secret_file},
        {"--cluster", has_default_cluster ? NULL : (const char *)spec->cluster.bytes},
        {"--release", spec->release == RP_RELEASE_CURRENT ? NULL : rp_release_name(spec->release)},
        {"--listen", cli_peer.listen},
        {"--voters", cli_peer.voters},
        {"--file", spec->file.path},
        {"--sha256", spec->file.sha256},
        {"--size", spec->file.size_bytes < 0
                       ? NULL
                       : cli_keep(sim_format("%" PRId64, spec->file.size_bytes))},
        {"--unregistered", options->unregistered},
        {"--tls-ca", cli_peer.tls_files.ca_file},
        {"--tls-cert", cli_peer.tls_files.cert_file},
        {"--tls-key", cli_peer.tls_files.key_file},
    };
    json_t *arguments = sim_arguments_new("fuzz --peer", cli_peer.address);
    for (size_t row = 0; row < sizeof pairs / sizeof pairs[0]; row++) {
        if (pairs[row][1] != NULL) {
            sim_arguments_add(arguments, pairs[row][0], pairs[row][1]);
        }
    }
    if (cli_peer.is_tls) {
        sim_arguments_add(arguments, "--tls", NULL);
    }
    if (cli_peer.is_own) {
        sim_arguments_add(arguments, "--i-own-this-peer", NULL);
    }
    for (size_t row = 0; row < last_count; row++) {
        sim_arguments_add(arguments, last[row][0], last[row][1]);
    }
    json_t *line = sim_json_text(cli_keep(sim_arguments_line(arguments)));
    json_decref(arguments);
    return line;
}

/* Fails before a long run rather than after it. Returns false after printing an error. */
static bool make_output_folder(const char *folder)
{
    struct sim_builder error = {0};
    size_t existing_bytes = 0;
    return cli_folder_check(folder != NULL ? folder : ".") &&
           (folder == NULL || atomic_folder_make(folder, &existing_bytes, &error) ||
            cli_refuse_with(&error));
}

static bool write_finding(const char *path, json_t *finding)
{
    struct atomic_file output;
    if (!cli_file_open(&output, path)) {
        return false;
    }
    json_t *document = json_pack("{si ss ss}", "replisim_fuzz", FINDING_FORMAT, "side",
                                 tested_side(), "release", rp_release_name(cli_peer.spec.release));
    json_object_update(document, finding);
    (void)json_dumpf(document, output.file, JSON_INDENT(2));
    (void)fputc('\n', output.file);
    json_decref(document);
    return cli_file_commit(&output);
}

/* Writes a finding to its file, and adds the commands that reproduce it. */
static void save_finding(const struct cli_fuzz_peer_options *options, json_t *finding)
{
    const char *seed = cli_keep(sim_format("%" PRIu64, options->seed));
    const char *number = cli_keep(sim_format("%" PRIu64, sim_json_get_count(finding, "case")));
    const char *path = options->replay;
    if (path == NULL) {
        path = cli_keep(sim_format("%s%sfuzz-%s-%s-%s.json", options->out ? options->out : "",
                                   options->out ? "/" : "", tested_side(), seed, number));
    }
    if (options->replay != NULL || write_finding(path, finding)) {
        const char *replay[][2] = {{"--replay", path}};
        json_object_set_new(finding, "file", sim_json_text(path));
        json_object_set_new(finding, "replay", command_line(options, replay, 1));
    }
    if (options->replay == NULL) {
        const char *rerun[][2] = {{"--seed", seed}, {"--cases", number}, {"--keep-going", NULL}};
        json_object_set_new(finding, "rerun",
                            command_line(options, rerun, options->keeps_going ? 3 : 2));
    }
}

/* ---- Running ----------------------------------------------------------------------------------- */

static void print_progress(const struct live_fuzz_run *run)
{
    const uint64_t elapsed_s = run->elapsed_ns / RP_NS_PER_S;
    if (cli_has_terminal() || elapsed_s % 60 == 0) {
        fprintf(stderr, "%" PRIu64 " requests in %" PRIu64 " s, %zu findings%s", run->request_count,
                elapsed_s, json_array_size(run->findings), cli_has_terminal() ? "\x1b[K\r" : "\n");
    }
}

/* `code` is the exit code that the run would have without findings. Returns the exit code. */
static int print_summary(const struct cli_fuzz_peer_options *options,
                         const struct live_fuzz_run *run, int code)
{
    for (size_t index = 0; index < json_array_size(run->findings); index++) {
        save_finding(options, json_array_get(run->findings, index));
        code = CLI_EXIT_FAIL;
    }
    const char *verdict = code == CLI_EXIT_PASS          ? "pass"
                          : code == CLI_EXIT_FAIL        ? "fail"
                          : code == CLI_EXIT_INTERRUPTED ? "interrupted"
                                                         : "incomplete";
    json_t *report = json_pack(
        "{ss so ss ss so sf so so so sO sO}", "verdict", verdict, "peer",
        sim_json_text(cli_peer.address), "side", tested_side(), "release",
        rp_release_name(cli_peer.spec.release), "seed", sim_json_seed(run->seed), "seconds",
        (double)run->elapsed_ns / (double)RP_NS_PER_S, "cases", sim_json_count(run->case_count),
        "requests", sim_json_count(run->request_count), "unconfirmed",
        sim_json_count(run->unconfirmed_count), "notes", run->notes, "findings", run->findings);
    if (options->is_json) {
        return cli_print_json(report, JSON_INDENT(2)) == CLI_EXIT_PASS ? code : CLI_EXIT_BROKEN;
    }
    cli_view(stdout, "fuzz.summary", report);
    return code;
}

static int fuzz_puller(struct live_fuzz_run *run)
{
    const int error = live_fuzz_puller(run, &cli_peer.spec, &cli_peer.listen_options);
    if (run->error.length_bytes > 0) {
        return error == RP_ERR_INVALID ? CLI_EXIT_WRONG : CLI_EXIT_BROKEN;
    }
    return error == 0 ? CLI_EXIT_PASS : cli_peer_exit_code(error);
}

/* Returns the exit code that the run would have without findings. */
static int fuzz_tested_side(const struct cli_fuzz_peer_options *options, struct live_fuzz_run *run)
{
    if (cli_peer.listen != NULL) {
        return fuzz_puller(run);
    }
    int error = live_fuzz_server(&cli_peer.spec, options->unregistered, run);
    return error == 0 ? CLI_EXIT_PASS : error == RP_ERR_INVALID ? CLI_EXIT_WRONG : CLI_EXIT_BROKEN;
}

static int fuzz_and_report(const struct cli_fuzz_peer_options *options, const json_t *replay)
{
    const struct conform_port *port = cli_peer.spec.port;
    struct live_fuzz_run run = {
        .seed = options->seed,
        .duration_ns = options->seconds > 0 ? (rp_time_ns)(options->seconds * (double)RP_NS_PER_S)
                                            : RP_TIME_NEVER,
        .case_count_max = options->case_count_max,
        .keeps_going = options->keeps_going,
        .replay = replay,
        .is_interrupted = cli_watch_is_interrupted,
        .on_progress = print_progress,
    };
    cli_watch_begin(0);
    live_fuzz_begin(&run, port->now_ns(port->state));
    int code = fuzz_tested_side(options, &run);
    fputs(cli_has_terminal() ? "\x1b[K" : "", stderr);
    if (run.error.length_bytes > 0) {
        cli_refuse_with(&run.error);
    }
    if (code != CLI_EXIT_WRONG || json_array_size(run.findings) > 0) {
        code = print_summary(options, &run, run.is_interrupted() ? CLI_EXIT_INTERRUPTED : code);
    }
    live_fuzz_clear(&run);
    return code;
}

int cli_fuzz_peer(const struct cli_fuzz_peer_options *options)
{
    json_t *finding = options->replay != NULL ? read_finding(options->replay) : NULL;
    if (options->replay != NULL ? finding == NULL : !make_output_folder(options->out)) {
        return CLI_EXIT_WRONG;
    }
    int code = cli_peer_open();
    if (code == CLI_EXIT_PASS) {
        code = fuzz_and_report(options, json_object_get(finding, "steps"));
    }
    json_decref(finding);
    return code;
}
