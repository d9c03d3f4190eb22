/* replisim import-k8s: events or manifests of Kubernetes become a scenario. */
#include "sim/cli/commands/import_common.h"

struct import_request {
    struct cli_import_choice choice;
    const char *events, *pods, *out; /* NULL if not given */
    struct cli_words manifests, replicas;
    bool needs_events;        /* An option was given that applies only to events. */
    struct cli_inputs inputs; /* the manifests, or the events and then the pods */
};

static struct import_request given;

static bool require_valid_option(bool is_valid, const char *option, const char *value,
                                 const char *expected)
{
    return is_valid || cli_refuse("%s %s: expected %s", option, value, expected);
}

static bool parse_time_option(const char *option, const char *value, int64_t *unix_s_out)
{
    return require_valid_option(import_parse_time(value, unix_s_out) && *unix_s_out > 0, option,
                                value, "a time such as 2026-03-14T09:30:00Z");
}

static bool parse_since_option(const char *value)
{
    return parse_time_option("--since", value, &given.choice.options.since_unix_s);
}

static bool parse_until_option(const char *value)
{
    return parse_time_option("--until", value, &given.choice.options.until_unix_s);
}

static bool parse_now_option(const char *value)
{
    return parse_time_option("--now", value, &given.choice.options.now_unix_s);
}

static bool parse_replicas_option(const char *value)
{
    return require_valid_option(import_is_replicas_rule(value), "--replicas", value,
                                "N or NAME=N, with N from 1 to 1000");
}

static bool parse_volume_option(const char *value)
{
    bool is_kept = strcmp(value, "keep") == 0;
    given.choice.options.volume = is_kept ? IMPORT_VOLUME_KEPT : IMPORT_VOLUME_LOST;
    return require_valid_option(is_kept || strcmp(value, "lost") == 0, "--volume", value,
                                "keep or lost");
}

/* Returns a message if the options conflict, or NULL. */
static const char *find_option_conflict(const struct import_request *request)
{
    if (request->events != NULL) {
        return request->manifests.count > 0 ? "it takes either manifests or --events" : NULL;
    }
    if (request->needs_events) {
        return "--pods, --replicas, --volume, --since, --until and --now need --events";
    }
    return request->manifests.count == 0 ? "name a manifest, or give --events FILE" : NULL;
}

/* Returns false after printing an error. */
static bool validate_and_fill_request(struct import_request *request)
{
    if (find_option_conflict(request) != NULL) {
        return cli_refuse("%s; see replisim import-k8s --help", find_option_conflict(request));
    }
    if (request->out != NULL && strcmp(request->out, "-") == 0) {
        request->out = NULL;
    }
    cli_import_choice_finish(&request->choice);
    request->choice.options.replicas = request->replicas.items;
    request->choice.options.replicas_count = request->replicas.count;
    return true;
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* Returns false after printing an error. */
static bool open_files(struct import_request *request)
{
    const char *const incident[] = {request->events, request->pods, NULL};
    for (const char *const *name = incident; *name != NULL; name += 1) {
        *SIM_APPEND(request->inputs.paths) = sim_copy_text(*name);
    }
    return cli_inputs_open(&request->inputs, &request->manifests, "--out", request->out);
}

/* Returns false after printing an error. */
static bool write_scenario(const char *scenario, const char *path)
{
    if (path == NULL) {
        (void)fputs(scenario, stdout);
        (void)fflush(stdout); /* flush before the summary; main reports a write error */
        return true;
    }
    struct atomic_file output;
    if (!cli_file_open(&output, path)) {
        return false;
    }
    (void)fputs(scenario, output.file);
    return cli_file_commit(&output);
}

/* Prints the path quoted for a shell. */
static void print_shell_quoted_path(const char *path)
{
    static const char plain[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_+=:,./-";
    const char *quote = path[strspn(path, plain)] == '\0' ? "" : "'";
    (void)fprintf(stderr, "%s%s", quote, path[0] == '-' ? "./" : "");
    for (; *path != '\0'; path += 1) {
        (void)fprintf(stderr, *path == '\'' ? "%c\\''" : "%c", *path);
    }
    (void)fprintf(stderr, "%s\n", quote);
}

static int import_and_write_scenario(const struct import_request *request)
{
    const struct import_file *files = request->inputs.files;
    const char *out = request->out;
    struct import_result result;
    bool is_imported =
        request->events == NULL
            ? import_manifests(files, request->inputs.paths.count, &request->choice.options,
                               &result)
            : import_incident(&files[0], request->inputs.paths.count > 1 ? &files[1] : NULL,
                              &request->choice.options, &result);
    if (!is_imported) {
        return cli_error("%s", result.error);
    }
    bool is_written = write_scenario(result.scenario, out);
    if (is_written) {
        (void)fprintf(stderr, "%s\nNext%s:\n  replisim run ", result.summary,
                      out == NULL ? ", with the scenario saved (--out scenario.lua)" : "");
        print_shell_quoted_path(out == NULL ? "scenario.lua" : out);
    }
    import_result_clear(&result);
    return is_written ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

static int import_command(void)
{
    bool is_ready = validate_and_fill_request(&given) && open_files(&given);
    int code = is_ready ? import_and_write_scenario(&given) : CLI_EXIT_WRONG;
    cli_inputs_close(&given.inputs);
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_HEADING("what is read:"),
    {"--events", "FILE", .file = &given.events,
     .help = "what `kubectl get events -o json` prints, also with --watch; a table\n"
             "of events; a log of an event exporter; or `kubectl cluster-info dump`"},
    {"--pods", "FILE", .file = &given.pods, .flag = &given.needs_events,
     .help = "what `kubectl get pods -o json` prints: adds pods without events, volumes,\n"
             "roles, configuration, crashes and readiness; may hold ConfigMaps"},
    CLI_IMPORT_OPTIONS(&given.choice),
    CLI_HEADING("with --events:"),
    {"--replicas", "N", .list = &given.replicas, .take = parse_replicas_option,
     .flag = &given.needs_events,
     .help = "how many pods a StatefulSet has, where there is no --pods; NAME=N for one\n"
             "of several. Default: up to the highest ordinal that has events"},
    {"--volume", "WHAT", .take = parse_volume_option, .flag = &given.needs_events,
     .suggestions = "keep lost",
     .help = "keep or lost; what becomes of the files of a pod that is replaced"},
    {"--since", "TIME", .take = parse_since_option, .flag = &given.needs_events,
     .help = "ignores what is earlier, such as 2026-03-14T09:30:00Z"},
    {"--until", "TIME", .take = parse_until_option, .flag = &given.needs_events,
     .help = "ignores what is later"},
    {"--now", "TIME", .take = parse_now_option, .flag = &given.needs_events,
     .help = "when a table of events was printed; its ages count back from this time"},
    CLI_HEADING("results:"),
    {"--out", "FILE", .alias = "-o", .file = &given.out,
     .help = "writes the scenario there, whole or not at all; default: standard output"},
    {"--verbose", .alias = "-v", .flag = &given.choice.options.is_verbose,
     .help = "also lists ignored fields that cannot change the verdict, such as labels"},
    {0},
};

const struct cli_command cli_import_k8s_command = {
    .name = "import-k8s",
    .summary = "writes a scenario from the events or the manifests of Kubernetes",
    .usage = "--events FILE [--pods FILE] [OPTION...]\n"
             "MANIFEST.yaml|DIRECTORY... [OPTION...]",
    .prose =
        "Writes a scenario that you can read, edit and run. "
        "To replay an incident with its times, save\n"
        "it within the hour for which Kubernetes keeps events:\n\n"
        "  kubectl get events --all-namespaces -o json >events.json\n"
        "  kubectl get pods -o json >pods.json\n"
        "  replisim import-k8s --events events.json --pods pods.json --out incident.lua\n"
        "  replisim run incident.lua\n\n"
        "Pods are stopped, killed, started and cut off when they were. "
        "Whether they are ready is compared\n"
        "with what Kubernetes saw. Times that Kubernetes has folded into a count are estimated.\n\n"
        "From manifests it makes the same StatefulSets and Deployments, "
        "with their sizes, probes and\n"
        "disruption budgets, and rolls all of them out together under load:\n\n"
        "  helm template db ./chart | replisim import-k8s - --out rollout.lua\n\n"
        "The image tag selects the release. "
        "The configuration is read as Arc reads it: its defaults, a\n"
        "mounted arc.toml, then the variables. Include the ConfigMaps that the pods refer to.\n\n"
        "Files are JSON or YAML; - is standard input, "
        "and a directory stands for its manifests. A summary\n"
        "on standard error lists warnings, assumptions and what was ignored. "
        "Warnings also appear in every\n"
        "verdict of the scenario. No secret is copied.\n",
    .options = option_rows,
    .epilogue = "exit codes: 0 the scenario is written; "
                "2 an option or a file is wrong, or the deployment cannot be\n"
                "simulated: shared object storage, Arc before 26.05.1, or no pod to replace\n",
    .words = &given.manifests,
    .complete = cli_complete_files,
    .refuses_repeats = true,
    .run = import_command,
};
