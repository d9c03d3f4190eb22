/* `replisim flush` and `replisim delete`: change the files of a running cluster with signed requests. */
#include <inttypes.h>
#include <string.h>

#include "protocol/uv/control/request.h"
#include "protocol/wire/path.h"
#include "sim/cli/commands/commands.h"
#include "sim/tools/node/signed.h"

#define FLUSH_RETRY_S  30
#define DELETE_RETRY_S 3 /* short, because the node also waits for an election */
#define EMPTY_SHA256   "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

static struct {
    const char *node, *database, *measurement;
    struct live_settings settings;
    struct cli_words words;
    struct rp_config config;
} given = {.node = LIVE_CONTROL_ADDRESS, .database = "default", .measurement = "files"};

/* clang-format off */
#define SIGNED_OPTIONS \
    CLI_NODE_OPTION(.text = &given.node), \
    {"--config", "FILE", .settings = &given.settings, \
     .help = "reads the cluster's secret and name from the node's configuration file; " \
             "also accepts KEY=VALUE"}
#define SIGNED_PROSE \
    "Requests are signed with the cluster's secret, from ARC_CLUSTER_SHARED_SECRET or --config. " \
    "To read the secret from a file, use `--config shared_secret_file=FILE`.\n"
/* clang-format on */

/* Checks the options and reads the secret. `noun` names one argument. Returns false after printing an error. */
static bool load_options(const char *noun)
{
    if (given.words.count == 0) {
        return cli_refuse("name at least one %s; see replisim %s --help", noun, cli_command_name);
    }
    if (!live_control_is_address(given.node)) {
        return cli_refuse("--node: %s is not an address such as " LIVE_CONTROL_ADDRESS, given.node);
    }
    sim_must_succeed(rp_config_init(&given.config, sim_libc_alloc()));
    return cli_settings_apply(&given.settings, &given.config) &&
           (given.config.shared_secret[0] != '\0' ||
            cli_refuse("the cluster's secret is missing; set ARC_CLUSTER_SHARED_SECRET, or give "
                       "the node's configuration with --config arc.toml"));
}

static void print_retry(const struct live_signed_request *request, const char *reason)
{
    cli_refuse("%s: %s; retrying for %u s", request->subject, reason, request->retry_s);
}

/* Sends the request to the route of the running command, and prints an error if it fails. */
static enum live_signed_result send_signed(struct live_signed_request request)
{
    char reason[LIVE_REASON_BYTES];
    request.node = given.node;
    request.config = &given.config;
    request.route = cli_command_name;
    request.on_retry = print_retry;
    enum live_signed_result result = live_signed_send(&request, reason);
    if (result == LIVE_SIGNED_NOT_FOUND || result == LIVE_SIGNED_FAILED) {
        cli_refuse("%s: %s", request.subject, reason);
    }
    return result;
}

/* ---- flush ------------------------------------------------------------------------------------- */

/* Returns true if `reason` is NULL. Otherwise prints it as the file's error and returns false. */
static bool print_file_error_if_any(const struct live_file *file, const char *reason)
{
    return reason == NULL || cli_refuse("%s: %s", file->name, reason);
}

/* Sends one file to the node. Only the first file needs a Raft barrier, after which the node knows all files that
 * earlier commands registered. */
static int send_file(const struct live_file *file, bool is_first)
{
    const struct live_signed_request request = {.subject = file->name,
                                                .path = file->path,
                                                .body_fd = file->fd,
                                                .body_bytes = file->size_bytes,
                                                .body_sha256 = file->sha256,
                                                .skips_barrier = !is_first,
                                                .retry_s = FLUSH_RETRY_S};
    enum live_signed_result result = send_signed(request);
    if (result == LIVE_SIGNED_REPLACED) {
        cli_refuse("%s replaced the earlier file at %s", file->name, file->path);
    } else if (result != LIVE_SIGNED_DONE) {
        return CLI_EXIT_BROKEN;
    }
    printf("%s  %s  %" PRIu64 "\n", file->path, file->sha256, file->size_bytes);
    (void)fflush(stdout);
    return CLI_EXIT_PASS;
}

/* Checks `name` as the first folder of an otherwise valid path. */
static bool is_folder_name(const char *option, const char *name)
{
    char path[LIVE_PATH_BYTES];
    (void)snprintf(path, sizeof path, "%s/cpu/2026/04/11/16/a.parquet", name);
    const char *problem = name[0] == '\0'             ? "the name is empty"
                          : strchr(name, '/') != NULL ? "a name must not contain a slash"
                                                      : real_request_check_path(rp_view_text(path));
    return problem == NULL || cli_refuse("%s: %s", option, problem);
}

/* Returns false if another file has the same base name: both would get one path, and the second would replace the
 * first. Listing the same file twice is allowed. */
static bool has_unique_name(json_t *owners, const struct live_file *file)
{
    const char *name = strrchr(file->path, '/') + 1;
    const char *owner = json_string_value(json_object_get(owners, name));
    if (owner != NULL && strcmp(owner, file->name) != 0) {
        return cli_refuse("%s and %s would get the same path in the cluster: rename one, "
                          "or flush it with another --measurement",
                          owner, file->name);
    }
    json_object_set_new_nocheck(owners, name, json_string_nocheck(file->name));
    return true;
}

/* Prints an error for every file that cannot be flushed. Returns true if there is none. */
static bool check_files(void)
{
    json_t *owners = json_object(); /* maps a base name to the first file that has it */
    bool is_valid = true;
    for (size_t i = 0; i < given.words.count; i++) {
        struct live_file file = {.name = given.words.items[i]};
        is_valid &= print_file_error_if_any(
                        &file, live_file_open(&file, given.database, given.measurement)) &&
                    has_unique_name(owners, &file);
        live_file_close(&file);
    }
    json_decref(owners);
    return is_valid;
}

static int run_flush_command(void)
{
    bool is_valid = load_options("file") && is_folder_name("--database", given.database) &&
                    is_folder_name("--measurement", given.measurement) && check_files();
    int code = is_valid ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
    for (size_t i = 0; i < given.words.count && code == CLI_EXIT_PASS; i++) {
        struct live_file file = {.name = given.words.items[i]};
        bool is_ready = print_file_error_if_any(
                            &file, live_file_open(&file, given.database, given.measurement)) &&
                        print_file_error_if_any(&file, live_file_hash(&file));
        code = is_ready ? send_file(&file, i == 0) : CLI_EXIT_WRONG;
        live_file_close(&file);
    }
    return code;
}

static const struct cli_option flush_options[] = {
    SIGNED_OPTIONS,
    {"--database", "NAME", .text = &given.database,
     .help = "first part of the path; default: default"},
    {"--measurement", "NAME", .text = &given.measurement,
     .help = "second part of the path; default: files"},
    {0},
};

const struct cli_command cli_flush_command = {
    .name = "flush",
    .summary = "writes files to a running writer, as the database would",
    .usage = "[OPTION...] FILE...",
    .prose = "Uploads files to a running writer, which stores and registers them; the other nodes "
             "then fetch them. Prints the path, SHA-256 and size of each file once it is durable "
             "on that writer. While the node answers 503, the command retries for 30 s.\n\n"
             "The path is DATABASE/MEASUREMENT/YEAR/MONTH/DAY/HOUR/NAME, with the current hour in "
             "UTC. A file therefore replaces one that was flushed with the same name in the same "
             "hour, with a notice on standard error. Each part is UTF-8, has at most 255 bytes and "
             "no colon, and does not begin with a dot or an underscore. NAME ends in .parquet, and "
             "must be unique within the command.\n\n" SIGNED_PROSE,
    .examples = "example:\n"
                "  replisim flush --node 127.0.0.1:9301 --measurement cpu a.parquet b.parquet\n",
    .options = flush_options,
    .common_options = "--node --config --database --measurement",
    .epilogue = "exit codes:\n"
                "  0  the node stored all files\n"
                "  2  invalid file or option\n"
                "  3  the node refused a file or did not answer\n",
    .words = &given.words,
    .complete = cli_complete_files,
    .run = run_flush_command,
};

/* ---- delete ------------------------------------------------------------------------------------ */

static int run_delete_command(void)
{
    if (!load_options("path")) {
        return CLI_EXIT_WRONG;
    }
    int code = CLI_EXIT_PASS;
    for (size_t i = 0; i < given.words.count; i++) {
        const struct rp_view path = rp_view_text(given.words.items[i]);
        if (rp_path_admit(rp_release_traits(RP_RELEASE_CURRENT), path) != RP_PATH_OK ||
            !rp_utf8_is_valid(path)) {
            code = cli_error("replisim delete: '%s' is not a valid path; give it as flush prints "
                             "it, such as default/cpu/2026/04/11/16/a.parquet",
                             given.words.items[i]);
        }
    }
    for (size_t i = 0; i < given.words.count && code <= CLI_EXIT_FAIL; i++) {
        const struct live_signed_request request = {.subject = given.words.items[i],
                                                    .path = given.words.items[i],
                                                    .body_fd = -1,
                                                    .body_sha256 = EMPTY_SHA256,
                                                    .retry_s = DELETE_RETRY_S};
        switch (send_signed(request)) {
        case LIVE_SIGNED_NOT_FOUND: code = CLI_EXIT_FAIL; break;
        case LIVE_SIGNED_FAILED: code = CLI_EXIT_BROKEN; break;
        default: printf("%s\n", request.path); (void)fflush(stdout);
        }
    }
    return code;
}

static const struct cli_option delete_options[] = {
    SIGNED_OPTIONS,
    {0},
};

const struct cli_command cli_delete_command = {
    .name = "delete",
    .summary = "deletes files from a running cluster",
    .usage = "[OPTION...] PATH...",
    .prose = "Deletes files from a running cluster through a writer, and prints each path when its "
             "deletion is committed. Every node then removes its copy; a node that is down does so "
             "when it returns. A deletion cannot be undone. Without a leader, the command retries "
             "for 3 s.\n\n"
             "PATH is the first column that `replisim flush` prints. It is also the file's name "
             "below DATA/files on any ready node.\n\n" SIGNED_PROSE,
    .examples = "example:\n"
                "  replisim delete --node 127.0.0.1:9301 default/cpu/2026/04/11/16/a.parquet\n",
    .options = delete_options,
    .common_options = "--node --config",
    .epilogue = "exit codes:\n"
                "  0  all files were deleted\n"
                "  1  a path is not in the file manifest; the others were deleted\n"
                "  2  invalid argument; nothing was sent\n"
                "  3  the node refused the request or did not answer\n",
    .words = &given.words,
    .complete = cli_complete_files,
    .run = run_delete_command,
};
