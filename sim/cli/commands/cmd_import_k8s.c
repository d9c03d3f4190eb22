/* replisim import-k8s: events or manifests of Kubernetes become a scenario. */
#include "sim/cli/commands/import_common.h"

static struct {
    struct cli_import_choice choice;
    const char *events, *pods, *out; /* NULL if not given */
    struct cli_words manifests, replicas;
    bool needs_events;        /* An option was given that applies only to events. */
    struct cli_inputs inputs; /* the manifests, or the events and then the pods */
} given;

static bool parse_time_option(const char *option, const char *value, int64_t *unix_s_out)
{
    return (import_parse_time(value, unix_s_out) && *unix_s_out > 0) ||
           cli_refuse("%s %s: expected a time such as 2026-03-14T09:30:00Z", option, value);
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
    return import_is_replicas_rule(value) ||
           cli_refuse("--replicas %s: expected N or NAME=N, with N from 1 to 1000", value);
}

static bool parse_volume_option(const char *value)
{
    bool is_kept = strcmp(value, "keep") == 0;
    given.choice.options.volume = is_kept ? IMPORT_VOLUME_KEPT : IMPORT_VOLUME_LOST;
    return is_kept || strcmp(value, "lost") == 0 ||
           cli_refuse("--volume %s: expected keep or lost", value);
}

/* Returns false after printing an error. */
static bool validate_and_fill_request(void)
{
    if ((given.events == NULL) == (given.manifests.count == 0)) {
        return cli_refuse("give either manifests or --events FILE; see replisim import-k8s --help");
    }
    if (given.events == NULL && given.needs_events) {
        return cli_refuse("--pods, --replicas, --volume, --since, --until and --now need --events");
    }
    if (given.out != NULL && strcmp(given.out, "-") == 0) {
        given.out = NULL;
    }
    cli_import_choice_finish(&given.choice);
    given.choice.options.replicas = given.replicas.items;
    given.choice.options.replicas_count = given.replicas.count;
    return true;
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* Returns false after printing an error. */
static bool open_files(void)
{
    const char *const incident[] = {given.events, given.pods, NULL};
    for (const char *const *name = incident; *name != NULL; name += 1) {
        path_list_add(&given.inputs.paths, *name);
    }
    return cli_inputs_open(&given.inputs, &given.manifests, "--out", given.out);
}

/* Returns false after printing an error. */
static bool write_scenario(const char *scenario, const char *path)
{
    if (path == NULL) {
        cli_print_lua(scenario);
        (void)fflush(stdout); /* flush before the summary; main reports a write error */
        return true;
    }
    return cli_import_check(path) && cli_file_write(path, scenario);
}

static int import_and_write_scenario(void)
{
    const struct import_file *files = given.inputs.files;
    const char *out = given.out;
    struct import_result result;
    bool is_imported =
        given.events == NULL
            ? import_manifests(files, given.inputs.paths.count, &given.choice.options, &result)
            : import_incident(&files[0], given.inputs.paths.count > 1 ? &files[1] : NULL,
                              &given.choice.options, &result);
    if (!is_imported) {
        return cli_error("%s", result.error);
    }
    bool is_written = write_scenario(cli_import_add_checksum(result.scenario), out);
    if (is_written) {
        (void)fprintf(stderr, "%s\nNext%s:\n  %s\n", result.summary,
                      out == NULL ? ", after saving the scenario (--out scenario.lua)" : "",
                      cli_run_line(out == NULL ? "scenario.lua" : out));
    }
    import_result_clear(&result);
    return is_written ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

static int import_command(void)
{
    bool is_ready = validate_and_fill_request() && open_files();
    int code = is_ready ? import_and_write_scenario() : CLI_EXIT_WRONG;
    cli_inputs_close(&given.inputs);
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_HEADING("input:"),
    {"--events", "FILE", .file = &given.events,
     .help = "the output of `kubectl get events -o json`, with or without --watch. An event "
             "exporter's log and `kubectl cluster-info dump` also work. So does a table of events, "
             "but its times are only estimates. `kubectl describe` is refused"},
    {"--pods", "FILE", .file = &given.pods, .flag = &given.needs_events,
     .help = "the output of `kubectl get pods -o json`, which may include ConfigMaps. It adds pods "
             "without events, volumes, roles, configuration, crashes and readiness"},
    CLI_IMPORT_OPTIONS(&given.choice),
    CLI_HEADING("with --events:"),
    {"--replicas", "N", .list = &given.replicas, .take = parse_replicas_option,
     .flag = &given.needs_events,
     .help = "size of a StatefulSet if --pods is not given; NAME=N for one of several. Default: up "
             "to the highest ordinal that has events"},
    {"--volume", "WHAT", .take = parse_volume_option, .flag = &given.needs_events,
     .suggestions = "keep lost",
     .help = "whether a replaced pod keeps its files: keep or lost. Default: as --pods shows; "
             "without it, keep for a StatefulSet and lost for a Deployment"},
    {"--since", "TIME", .take = parse_since_option, .flag = &given.needs_events,
     .help = "ignores earlier events; TIME is like 2026-03-14T09:30:00Z"},
    {"--until", "TIME", .take = parse_until_option, .flag = &given.needs_events,
     .help = "ignores later events"},
    {"--now", "TIME", .take = parse_now_option, .flag = &given.needs_events,
     .help = "the time at which a table of events was printed; its ages are relative to this"},
    CLI_HEADING("results:"),
    {CLI_OUT_FILE, .file = &given.out,
     .help = "writes the scenario to FILE, atomically; default: standard output. It replaces only "
             "an imported scenario that you have not edited"},
    {CLI_VERBOSE, .flag = &given.choice.options.is_verbose,
     .help = "also lists ignored fields that cannot change the verdict, such as labels"},
    {0},
};

const struct cli_command cli_import_k8s_command = {
    .name = "import-k8s",
    .summary = "converts Kubernetes events or manifests into a scenario",
    .usage = "--events FILE [--pods FILE] [OPTION...]\n"
             "MANIFEST.yaml|DIRECTORY... [OPTION...]",
    .prose =
        "Writes a scenario that you can read, edit and run. A summary on standard error lists "
        "warnings, assumptions and ignored fields. The warnings also appear in every verdict of "
        "the scenario. Secrets are never copied.\n\n"
        "With --events, the scenario replays an incident: it stops, kills, starts and isolates "
        "pods at the recorded times, and compares their readiness with what Kubernetes saw. The "
        "times of aggregated events are estimated. Kubernetes keeps events for only an hour, so "
        "save them promptly.\n\n"
        "With manifests, the scenario creates the same StatefulSets and Deployments, with their "
        "sizes, probes and disruption budgets, and rolls them all out together under load. Include "
        "the ConfigMaps that the pods refer to. The image tag selects the release.\n\n"
        "The load is synthetic. Change it with `replisim run --set` and the parameters files, "
        "every and bytes, as in every=10m or bytes=1KiB..1MiB. A rollout also has pieces and "
        "patience (docs/reference/simulation.md, Operations). In an incident, the parameter after "
        "is how "
        "long the replay continues after the last event.\n\n"
        "The input is JSON or YAML in UTF-8 or UTF-16, a directory of such files (without its "
        "subdirectories), or - for standard input. The limits are 8 MiB per object, 256 MiB of "
        "memory for manifests and 2 GiB for events, 1,000 pods, and 24 h and 20,000 lines per "
        "incident.\n",
    .examples = "examples:\n"
                "  replisim check --example | replisim import-k8s -\n"
                "  helm template db ./chart | replisim import-k8s - --out rollout.lua\n"
                "  kubectl get events --all-namespaces -o json >events.json\n"
                "  kubectl get pods -o json >pods.json\n"
                "  replisim import-k8s --events events.json --pods pods.json --out incident.lua\n",
    .options = option_rows,
    .common_options = "--events --pods --select --release --out",
    .epilogue = "exit codes:\n"
                "  0  the scenario was written\n"
                "  2  invalid option or file, or the deployment cannot be simulated: shared object "
                "storage, Arc before 26.05.1, or no pod to replace\n",
    .words = &given.manifests,
    .complete = cli_complete_files,
    .refuses_repeats = true,
    .run = import_command,
};
