/* replisim import-k8s: events or manifests of Kubernetes become a scenario. */
#include "sim/cli/common/cli.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "protocol/release_version.h"
#include "protocol/base/panic.h"
#include "sim/cli/commands/directory.h"
#include "sim/import/import.h"

const char cli_help_import_k8s[] =
    "usage: replisim import-k8s --events FILE [--pods FILE] [OPTION...]\n"
    "       replisim import-k8s MANIFEST.yaml|DIRECTORY... [OPTION...]\n"
    "\n"
    "Writes a scenario that you can read, edit and run. To replay an incident with its times, "
    "save\n"
    "it within the hour for which Kubernetes keeps events:\n"
    "\n"
    "  kubectl get events --all-namespaces -o json >events.json\n"
    "  kubectl get pods -o json >pods.json\n"
    "  replisim import-k8s --events events.json --pods pods.json --out incident.lua\n"
    "  replisim run incident.lua\n"
    "\n"
    "Pods are stopped, killed, started and cut off when they were. Whether they are ready is "
    "compared\n"
    "with what Kubernetes saw. Times that Kubernetes has folded into a count are estimated.\n"
    "\n"
    "From manifests it makes the same StatefulSets and Deployments, with their sizes, probes and\n"
    "disruption budgets, and rolls all of them out together under load:\n"
    "\n"
    "  helm template db ./chart | replisim import-k8s - --out rollout.lua\n"
    "\n"
    "The image tag selects the release. The configuration is read as Arc reads it: its defaults, "
    "a\n"
    "mounted arc.toml, then the variables. Include the ConfigMaps that the pods refer to.\n"
    "\n"
    "Files are JSON or YAML; - is standard input, and a directory stands for its manifests. A "
    "summary\n"
    "on standard error lists warnings, assumptions and what was ignored. Warnings also appear in "
    "every\n"
    "verdict of the scenario. No secret is copied.\n"
    "\n"
    "what is read:\n"
    "  --events FILE        what `kubectl get events -o json` prints, also with --watch; a table\n"
    "                       of events; a log of an event exporter; or `kubectl cluster-info dump`\n"
    "  --pods FILE          what `kubectl get pods -o json` prints: adds pods without events, "
    "volumes,\n"
    "                       roles, configuration, crashes and readiness; may hold ConfigMaps\n"
    "  --select NAME        the controllers that are the cluster: a name, a pattern such as "
    "'arc-*',\n"
    "                       or LABEL=VALUE; may be given again. Default: all that run Arc,\n"
    "                       else the only application\n"
    "  --namespace NAME, -n NAME  only controllers of this namespace\n"
    "  --container NAME     the container that is the node; default: the one that is no sidecar\n"
    "  --role NAME=ROLE     gives a controller or a pod, or all that match a pattern, the role "
    "writer,\n"
    "                       reader or compactor; may be given again\n"
    "  --release RELEASE    overrides the image tag: a release, or a version of Arc such as "
    "26.09.4\n"
    "\n"
    "with --events:\n"
    "  --replicas N         how many pods a StatefulSet has, where there is no --pods; NAME=N for "
    "one\n"
    "                       of several. Default: up to the highest ordinal that has events\n"
    "  --volume WHAT        keep or lost; what becomes of the files of a pod that is replaced\n"
    "  --since TIME         ignores what is earlier, such as 2026-03-14T09:30:00Z\n"
    "  --until TIME         ignores what is later\n"
    "  --now TIME           when a table of events was printed; its ages count back from this "
    "time\n"
    "\n"
    "results:\n"
    "  --out FILE, -o FILE  writes the scenario there, whole or not at all; default: standard "
    "output\n"
    "  --verbose, -v        also lists ignored fields that cannot change the verdict, such as "
    "labels\n"
    "  --help\n"
    "\n"
    "exit codes: 0 the scenario is written; 2 an option or a file is wrong, or the deployment "
    "cannot be\n"
    "simulated: shared object storage, Arc before 26.05.1, or no pod to replace\n";

enum option {
    EVENTS,
    PODS,
    SELECT,
    NAMESPACE,
    CONTAINER,
    ROLE,
    REPLICAS,
    VOLUME,
    SINCE,
    UNTIL,
    NOW,
    RELEASE,
    VERBOSE,
    OUT
};

static const struct cli_option known_options[] = {
    [EVENTS] = {"--events", NULL, true},       [PODS] = {"--pods", NULL, true},
    [SELECT] = {"--select", NULL, true},       [NAMESPACE] = {"--namespace", "-n", true},
    [CONTAINER] = {"--container", NULL, true}, [ROLE] = {"--role", NULL, true},
    [VOLUME] = {"--volume", NULL, true},       [SINCE] = {"--since", NULL, true},
    [UNTIL] = {"--until", NULL, true},         [OUT] = {"--out", "-o", true},
    [REPLICAS] = {"--replicas", NULL, true},   [NOW] = {"--now", NULL, true},
    [RELEASE] = {"--release", NULL, true},     [VERBOSE] = {"--verbose", "-v", false},
};

struct request {
    struct import_options options;
    const char *values[OUT + 1]; /* of each option; NULL: not given */
    const char **selections, **roles,
        **replicas;            /* owned; as `files`, with room for all arguments */
    struct import_file *files; /* owned: the manifests, or events and pods */
    size_t file_count;
    char **listed; /* owned; the paths that directories stand for */
    size_t listed_count;
};

static bool refuse(enum option option, const char *value, const char *expected)
{
    (void)cli_error("replisim import-k8s: %s %s: expected %s", known_options[option].name, value,
                    expected);
    return false;
}

static bool take_time(enum option option, const char *value, int64_t *unix_s_out)
{
    return (import_parse_time(value, unix_s_out) && *unix_s_out > 0) ||
           refuse(option, value, "a time such as 2026-03-14T09:30:00Z");
}

/* Returns false after printing an error. The import itself warns of an approximation. */
static bool is_release(const char *value)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    return rp_release_resolve(rp_view_text(value), &release, note) ||
           cli_take_release("import-k8s", value, &release);
}

static bool take_option(void *context, size_t index, const char *value)
{
    struct request *request = context;
    struct import_options *options = &request->options;
    enum option option = (enum option)index;
    if (request->values[option] != NULL && option != SELECT && option != ROLE &&
        option != REPLICAS) {
        (void)cli_error("replisim import-k8s: %s is given twice", known_options[option].name);
        return false;
    }
    request->values[option] = value;
    switch (option) {
    case SELECT: request->selections[options->selection_count++] = value; return true;
    case ROLE:
        request->roles[options->role_count++] = value;
        return import_is_role_rule(value) ||
               refuse(option, value, "NAME=writer, NAME=reader or NAME=compactor");
    case REPLICAS:
        request->replicas[options->replicas_count++] = value;
        return import_is_replicas_rule(value) ||
               refuse(option, value, "N or NAME=N, with N from 1 to 1000");
    case VOLUME:
        options->volume = strcmp(value, "keep") == 0 ? IMPORT_VOLUME_KEPT : IMPORT_VOLUME_LOST;
        return strcmp(value, "keep") == 0 || strcmp(value, "lost") == 0 ||
               refuse(option, value, "keep or lost");
    case SINCE: return take_time(option, value, &options->since_unix_s);
    case UNTIL: return take_time(option, value, &options->until_unix_s);
    case NOW: return take_time(option, value, &options->now_unix_s);
    case RELEASE: options->release = value; return is_release(value);
    case VERBOSE: options->is_verbose = true; return true;
    default: return true;
    }
}

static bool take_word(void *context, const char *word)
{
    struct request *request = context;
    request->files[request->file_count++].name = word;
    return true;
}

/* NULL: the arguments go together. */
static const char *find_conflict(const struct request *request)
{
    const char *const *values = request->values;
    if (values[EVENTS] != NULL) {
        return request->file_count > 0 ? "it takes either manifests or --events" : NULL;
    }
    if (values[PODS] != NULL || values[REPLICAS] != NULL || values[VOLUME] != NULL ||
        values[SINCE] != NULL || values[UNTIL] != NULL || values[NOW] != NULL) {
        return "--pods, --replicas, --volume, --since, --until and --now need --events";
    }
    return request->file_count == 0 ? "name a manifest, or give --events FILE" : NULL;
}

/* Returns false after printing an error. */
static bool read_request(struct request *request, int argc, char **argv)
{
    const struct cli_reader reader = {
        .command = "import-k8s",
        .options = known_options,
        .option_count = sizeof known_options / sizeof known_options[0],
        .context = request,
        .take_option = take_option,
        .take_word = take_word,
    };
    if (!cli_read(&reader, argc, argv)) {
        return false;
    }
    if (find_conflict(request) != NULL) {
        (void)cli_error("replisim import-k8s: %s; see replisim import-k8s --help",
                        find_conflict(request));
        return false;
    }
    for (enum option option = EVENTS; option <= PODS && request->values[option] != NULL;
         option += 1) {
        (void)take_word(request, request->values[option]);
    }
    if (request->values[OUT] != NULL && strcmp(request->values[OUT], "-") == 0) {
        request->values[OUT] = NULL;
    }
    request->options.selections = request->selections;
    request->options.roles = request->roles;
    request->options.replicas = request->replicas;
    request->options.namespace_name = request->values[NAMESPACE];
    request->options.container = request->values[CONTAINER];
    return true;
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* Replaces each directory of manifests by its files. Returns false after printing an error. */
static bool expand_directories(struct request *request)
{
    for (size_t index = request->file_count; index > 0 && request->values[EVENTS] == NULL;
         index -= 1) {
        const char *name = request->files[index - 1].name;
        struct stat about;
        char **paths = NULL;
        size_t count = 0;
        if (strcmp(name, "-") == 0 || stat(name, &about) != 0 || !S_ISDIR(about.st_mode)) {
            continue;
        }
        if (!cli_import_list_directory(name, &paths, &count)) {
            return false;
        }
        struct import_file *files =
            realloc(request->files, (request->file_count + count) * sizeof *files);
        char **listed = realloc(request->listed, (request->listed_count + count) * sizeof *listed);
        RP_ASSERT(files != NULL && listed != NULL);
        memmove(files + index - 1 + count, files + index,
                (request->file_count - index) * sizeof *files);
        for (size_t row = 0; row < count; row += 1) {
            files[index - 1 + row] = (struct import_file){paths[row], NULL};
            listed[request->listed_count++] = paths[row];
        }
        free(paths);
        request->files = files;
        request->listed = listed;
        request->file_count += count - 1;
    }
    return true;
}

/* NULL: it is open. */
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
static bool open_files(const struct request *request)
{
    bool has_input = false;
    for (size_t index = 0; index < request->file_count; index += 1) {
        const char *cause = open_file(&request->files[index], request->values[OUT], &has_input);
        if (cause != NULL) {
            (void)cli_error("%s: %s", request->files[index].name, cause);
            return false;
        }
    }
    return true;
}

static void close_files(const struct request *request)
{
    for (size_t index = 0; index < request->file_count; index += 1) {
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
        (void)fflush(stdout); /* before the summary; main sees a failure */
        return true;
    }
    struct cli_file output;
    if (!cli_file_open(&output, path)) {
        return false;
    }
    (void)fputs(scenario, output.file);
    return cli_file_commit(&output);
}

/* As a shell takes it. */
static void print_path(const char *path)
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

static int import(const struct request *request)
{
    const struct import_file *files = request->files;
    const char *out = request->values[OUT];
    struct import_result result;
    bool is_imported =
        request->values[EVENTS] == NULL
            ? import_manifests(files, request->file_count, &request->options, &result)
            : import_incident(&files[0], request->file_count > 1 ? &files[1] : NULL,
                              &request->options, &result);
    if (!is_imported) {
        return cli_error("%s", result.error);
    }
    bool is_written = write_scenario(result.scenario, out);
    if (is_written) {
        (void)fprintf(stderr, "%s\nNext%s:\n  replisim run ", result.summary,
                      out == NULL ? ", with the scenario saved (--out scenario.lua)" : "");
        print_path(out == NULL ? "scenario.lua" : out);
    }
    import_result_clear(&result);
    return is_written ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

int cli_import_k8s(int argc, char **argv)
{
    struct request request = {
        .selections = calloc((size_t)argc, sizeof *request.selections),
        .roles = calloc((size_t)argc, sizeof *request.roles),
        .replicas = calloc((size_t)argc, sizeof *request.replicas),
        .files = calloc((size_t)argc, sizeof *request.files),
    };
    int code = CLI_EXIT_WRONG;
    if (request.selections == NULL || request.roles == NULL || request.replicas == NULL ||
        request.files == NULL) {
        (void)cli_error("replisim import-k8s: out of memory");
        code = CLI_EXIT_BROKEN;
    } else if (read_request(&request, argc, argv) && expand_directories(&request) &&
               open_files(&request)) {
        code = import(&request);
    }
    close_files(&request);
    free(request.selections);
    free(request.roles);
    free(request.replicas);
    free(request.files);
    for (size_t index = 0; index < request.listed_count; index += 1) {
        free(request.listed[index]);
    }
    free(request.listed);
    return code;
}
