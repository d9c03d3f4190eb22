/* replisim import-k8s: events or manifests of Kubernetes become a scenario. */
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "protocol/release_version.h"
#include "sim/cli/commands/commands.h"
#include "sim/import/directory.h"
#include "sim/import/import.h"

struct import_request {
    struct import_options options;
    const char *events, *pods, *out; /* NULL if not given */
    struct cli_words manifests, selections, roles, replicas;
    bool needs_events;         /* An option was given that applies only to events. */
    import_paths paths;        /* the manifests, or the events and then the pods */
    struct import_file *files; /* owned; one for each path */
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
    return parse_time_option("--since", value, &given.options.since_unix_s);
}

static bool parse_until_option(const char *value)
{
    return parse_time_option("--until", value, &given.options.until_unix_s);
}

static bool parse_now_option(const char *value)
{
    return parse_time_option("--now", value, &given.options.now_unix_s);
}

static bool parse_role_option(const char *value)
{
    return require_valid_option(import_is_role_rule(value), "--role", value,
                                "NAME=writer, NAME=reader or NAME=compactor");
}

static bool parse_replicas_option(const char *value)
{
    return require_valid_option(import_is_replicas_rule(value), "--replicas", value,
                                "N or NAME=N, with N from 1 to 1000");
}

static bool parse_volume_option(const char *value)
{
    bool is_kept = strcmp(value, "keep") == 0;
    given.options.volume = is_kept ? IMPORT_VOLUME_KEPT : IMPORT_VOLUME_LOST;
    return require_valid_option(is_kept || strcmp(value, "lost") == 0, "--volume", value,
                                "keep or lost");
}

/* Parses the release option. Does not warn if the release is only approximated, because the import prints that
 * warning. */
static bool parse_release_option(const char *value)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    return rp_release_resolve(rp_view_text(value), &release, note) ||
           cli_take_release(value, &release);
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
    request->options.selections = request->selections.items;
    request->options.selection_count = request->selections.count;
    request->options.roles = request->roles.items;
    request->options.role_count = request->roles.count;
    request->options.replicas = request->replicas.items;
    request->options.replicas_count = request->replicas.count;
    return true;
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* Collects the input paths, replacing each directory with its files. Returns false after printing an error. */
static bool collect_input_paths(struct import_request *request)
{
    const char *const incident[] = {request->events, request->pods, NULL};
    const char *error = NULL, *directory = NULL;
    for (const char *const *name = incident; *name != NULL; name += 1) {
        *SIM_APPEND(request->paths) = sim_copy_text(*name);
    }
    for (size_t index = 0; index < request->manifests.count; index += 1) {
        const char *name = request->manifests.items[index];
        struct stat about;
        if (strcmp(name, "-") == 0 || stat(name, &about) != 0 || !S_ISDIR(about.st_mode)) {
            *SIM_APPEND(request->paths) = sim_copy_text(name);
            continue;
        }
        const char *cause = import_list_directory(name, &request->paths);
        error = cause != NULL ? cause : error;
        directory = cause != NULL ? name : directory;
    }
    if (error != NULL) {
        (void)cli_error("%s: %s", directory, error);
    }
    return error == NULL;
}

/* Returns NULL, or the reason why the file cannot be used. */
static const char *open_file(struct import_file *file, const char *out, bool *has_input_in_out)
{
    if (strcmp(file->name, "-") == 0) {
        if (*has_input_in_out) {
            return "standard input can be only one of the files";
        }
        *has_input_in_out = true;
        *file = (struct import_file){"standard input", stdin};
        return NULL;
    }
    struct stat about, target;
    file->stream = fopen(file->name, "rb");
    if (file->stream == NULL || fstat(fileno(file->stream), &about) != 0) {
        return strerror(errno);
    }
    if (S_ISDIR(about.st_mode)) {
        return "is a directory; --events and --pods take one file each";
    }
    bool is_out = out != NULL && stat(out, &target) == 0 && target.st_dev == about.st_dev &&
                  target.st_ino == about.st_ino;
    return is_out ? "--out would overwrite it" : NULL;
}

/* Returns false after printing an error. */
static bool open_files(struct import_request *request)
{
    bool has_input = false;
    request->files = sim_calloc(request->paths.count, sizeof *request->files);
    for (size_t index = 0; index < request->paths.count; index += 1) {
        request->files[index].name = request->paths.items[index];
        const char *cause = open_file(&request->files[index], request->out, &has_input);
        if (cause != NULL) {
            (void)cli_error("%s: %s", request->files[index].name, cause);
            return false;
        }
    }
    return true;
}

static void close_files(const struct import_request *request)
{
    for (size_t index = 0; request->files != NULL && index < request->paths.count; index += 1) {
        FILE *stream = request->files[index].stream;
        if (stream != NULL && stream != stdin) {
            (void)fclose(stream);
        }
    }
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
    const struct import_file *files = request->files;
    const char *out = request->out;
    struct import_result result;
    bool is_imported =
        request->events == NULL
            ? import_manifests(files, request->paths.count, &request->options, &result)
            : import_incident(&files[0], request->paths.count > 1 ? &files[1] : NULL,
                              &request->options, &result);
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
    bool is_ready =
        validate_and_fill_request(&given) && collect_input_paths(&given) && open_files(&given);
    int code = is_ready ? import_and_write_scenario(&given) : CLI_EXIT_WRONG;
    close_files(&given);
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
    {"--select", "NAME", .list = &given.selections,
     .help = "the controllers that are the cluster: a name, a pattern such as 'arc-*',\n"
             "or LABEL=VALUE; may be given again. Default: all that run Arc,\n"
             "else the only application"},
    {"--namespace", "NAME", .alias = "-n", .text = &given.options.namespace_name,
     .help = "only controllers of this namespace"},
    {"--container", "NAME", .text = &given.options.container,
     .help = "the container that is the node; default: the one that is no sidecar"},
    {"--role", "NAME=ROLE", .list = &given.roles, .take = parse_role_option,
     .help = "gives a controller or a pod, or all that match a pattern, the role writer,\n"
             "reader or compactor; may be given again"},
    {"--release", "RELEASE", .text = &given.options.release, .take = parse_release_option,
     .complete = cli_complete_releases,
     .help = "overrides the image tag: a release, or a version of Arc such as 26.09.4"},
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
    {"--verbose", .alias = "-v", .flag = &given.options.is_verbose,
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
