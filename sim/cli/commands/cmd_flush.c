/* `replisim flush`: gives files to a running node. */
#include <inttypes.h>
#include <jansson.h>
#include <string.h>

#include "protocol/uv/control/request.h"
#include "sim/cli/commands/signed_common.h"

#define RETRY_S 30

static const char *database = "default", *measurement = "files";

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
                                                .retry_s = RETRY_S};
    enum live_signed_result result = cli_signed_send(request);
    if (result == LIVE_SIGNED_REPLACED) {
        cli_refuse("%s replaced the earlier file at %s", file->name, file->path);
    } else if (result != LIVE_SIGNED_DONE) {
        return CLI_EXIT_BROKEN;
    }
    printf("%s  %s  %" PRIu64 "\n", file->path, file->sha256, file->size_bytes);
    (void)fflush(stdout);
    return CLI_EXIT_PASS;
}

/* ---- Checks before the first request ----------------------------------------------------------- */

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
    for (size_t i = 0; i < cli_signed.words.count; i++) {
        struct live_file file = {.name = cli_signed.words.items[i]};
        is_valid &= print_file_error_if_any(&file, live_file_open(&file, database, measurement)) &&
                    has_unique_name(owners, &file);
        live_file_close(&file);
    }
    json_decref(owners);
    return is_valid;
}

static int run_flush_command(void)
{
    bool is_valid = cli_signed_load_options("file") && is_folder_name("--database", database) &&
                    is_folder_name("--measurement", measurement) && check_files();
    int code = is_valid ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
    for (size_t i = 0; i < cli_signed.words.count && code == CLI_EXIT_PASS; i++) {
        struct live_file file = {.name = cli_signed.words.items[i]};
        bool is_ready =
            print_file_error_if_any(&file, live_file_open(&file, database, measurement)) &&
            print_file_error_if_any(&file, live_file_hash(&file));
        code = is_ready ? send_file(&file, i == 0) : CLI_EXIT_WRONG;
        live_file_close(&file);
    }
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_SIGNED_OPTIONS,
    {"--database", "NAME", .text = &database, .help = "first part of the path; default: default"},
    {"--measurement", "NAME", .text = &measurement,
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
             "must be unique within the command.\n\n" CLI_SIGNED_PROSE,
    .options = option_rows,
    .epilogue = "exit codes:\n"
                "  0  the node stored all files\n"
                "  2  invalid file or option\n"
                "  3  the node refused a file or did not answer\n\n"
                "example:\n"
                "  replisim flush --node 127.0.0.1:9301 --measurement cpu a.parquet b.parquet\n",
    .words = &cli_signed.words,
    .complete = cli_complete_files,
    .run = run_flush_command,
};
