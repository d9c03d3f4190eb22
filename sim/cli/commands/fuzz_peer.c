#include "sim/cli/commands/fuzz_peer.h"

#include <inttypes.h>

#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/cli/views/view.h"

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
    const char *const pairs[][2] = {
        {"--secret-file", cli_peer.secret_file},
        {"--cluster", cli_peer.cluster},
        {"--release",
         cli_peer.release == RP_RELEASE_CURRENT ? NULL : rp_release_name(cli_peer.release)},
        {"--listen", cli_peer.listen},
        {"--voters", cli_peer.voters},
        {"--file", cli_peer.file},
        {"--sha256", cli_peer.sha256},
        {"--size", cli_peer.size},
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
                                 tested_side(), "release", rp_release_name(cli_peer.release));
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

static void print_progress(json_t *progress)
{
    const uint64_t elapsed_s = sim_json_get_count(progress, "seconds");
    if (cli_has_terminal() || elapsed_s % 60 == 0) {
        fprintf(stderr, "%" PRIu64 " requests in %" PRIu64 " s, %" PRIu64 " findings%s",
                sim_json_get_count(progress, "requests"), elapsed_s,
                sim_json_get_count(progress, "findings"), cli_has_terminal() ? "\x1b[K\r" : "\n");
    }
}

/* `code` is the exit code of the run. Returns that of the command. */
static int print_summary(const struct cli_fuzz_peer_options *options, json_t *run, int code)
{
    const char *verdict = code == CLI_EXIT_PASS          ? "pass"
                          : code == CLI_EXIT_FAIL        ? "fail"
                          : code == CLI_EXIT_INTERRUPTED ? "interrupted"
                                                         : "incomplete";
    json_t *report =
        json_pack("{ss so ss ss so}", "verdict", verdict, "peer", sim_json_text(cli_peer.address),
                  "side", tested_side(), "release", rp_release_name(cli_peer.release), "seed",
                  sim_json_seed(options->seed));
    json_object_update(report, run);
    if (options->is_json) {
        return cli_print_json(report, JSON_INDENT(2)) == CLI_EXIT_PASS ? code : CLI_EXIT_BROKEN;
    }
    cli_view(stdout, "fuzz.summary", report);
    return code;
}

static int fuzz_and_report(const struct cli_fuzz_peer_options *options, json_t *replay)
{
    json_t *limits = json_pack(
        "{sI sf so sb sO? so?}", "seed", (json_int_t)options->seed, "seconds", options->seconds,
        "cases_max", sim_json_count(options->case_count_max), "keeps_going", options->keeps_going,
        "replay", replay, "unregistered", json_string_nocheck(options->unregistered));
    cli_watch_begin(0);
    json_t *result = cli_peer_call(cli_peer.listen != NULL ? "fuzz.puller" : "fuzz.server", "run",
                                   limits, print_progress);
    json_t *run = json_object_get(result, "report"), *findings = json_object_get(run, "findings");
    int code = cli_peer_exit_code(result);
    fputs(cli_has_terminal() ? "\x1b[K" : "", stderr);
    for (size_t index = 0; index < json_array_size(findings); index++) {
        save_finding(options, json_array_get(findings, index));
        code = CLI_EXIT_FAIL;
    }
    code = code == CLI_EXIT_WRONG ? code : print_summary(options, run, code);
    json_decref(result);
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
