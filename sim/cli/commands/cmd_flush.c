/* `replisim flush`: gives files to a running node. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <jansson.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "protocol/uv/control/request.h"
#include "protocol/wire/auth.h"
#include "sim/cli/commands/signed_common.h"

#define RETRY_S    30
#define PATH_BYTES 4096

static const char *database = "default", *measurement = "files";

struct file {
    const char *name;
    bool is_first; /* the first file of the command */
    int fd;
    uint64_t size_bytes;
    char path[PATH_BYTES]; /* in the cluster */
    char sha256[RP_SHA256_HEX + 1];
};

/* ---- One file ---------------------------------------------------------------------------------- */

/* Prints the error and returns false. */
static bool fail(const struct file *file, const char *why)
{
    return cli_refuse("%s: %s", file->name, why);
}

static bool hash(struct file *file)
{
    static char piece[262144];
    struct rp_sha256 *sha256 = NULL;
    sim_must_succeed(rp_sha256_new(sim_libc_alloc(), &sha256));
    rp_sha256_begin(sha256);
    ssize_t length = read(file->fd, piece, sizeof piece);
    for (; length > 0; length = read(file->fd, piece, sizeof piece)) {
        rp_sha256_update(sha256, rp_view_make(piece, (size_t)length));
        file->size_bytes += (uint64_t)length;
    }
    bool is_read = length == 0 || fail(file, strerror(errno));
    rp_sha256_hex(sha256, file->sha256);
    rp_sha256_free(sha256);
    return is_read;
}

/* Without O_NONBLOCK, opening a named pipe would wait for a writer. */
static bool open_file(struct file *file)
{
    struct stat stat;
    file->fd = open(file->name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file->fd < 0 || fstat(file->fd, &stat) != 0) {
        return fail(file, strerror(errno));
    }
    return S_ISREG(stat.st_mode) || fail(file, "is not a regular file");
}

static void close_file(const struct file *file)
{
    if (file->fd >= 0) {
        (void)close(file->fd);
    }
}

static const char *base_of(const char *name)
{
    const char *slash = strrchr(name, '/');
    return slash == NULL ? name : slash + 1;
}

/* Sets the path to database/measurement/year/month/day/hour/name, with the current hour, as a database would. */
static bool choose_path(struct file *file)
{
    char hour[32];
    struct tm parts;
    time_t now = time(NULL);
    if (gmtime_r(&now, &parts) == NULL || strftime(hour, sizeof hour, "%Y/%m/%d/%H", &parts) == 0) {
        return fail(file, "the clock cannot be read");
    }
    (void)snprintf(file->path, sizeof file->path, "%s/%s/%s/%s", database, measurement, hour,
                   base_of(file->name));
    const char *problem = real_request_check_path(rp_view_text(file->path));
    return problem == NULL || fail(file, problem);
}

/* After the barrier of the first file, the node knows all files of earlier commands. */
static int send_file(const struct file *file)
{
    const struct live_signed_request request = {.subject = file->name,
                                                .path = file->path,
                                                .body_fd = file->fd,
                                                .body_bytes = file->size_bytes,
                                                .body_sha256 = file->sha256,
                                                .skips_barrier = !file->is_first,
                                                .retry_s = RETRY_S};
    enum live_signed_result result = cli_signed_send(request);
    if (result == LIVE_SIGNED_REPLACED) {
        cli_error("replisim flush: %s replaced the earlier file at %s", file->name, file->path);
    } else if (result != LIVE_SIGNED_DONE) {
        return CLI_EXIT_BROKEN;
    }
    printf("%s  %s  %" PRIu64 "\n", file->path, file->sha256, file->size_bytes);
    (void)fflush(stdout);
    return CLI_EXIT_PASS;
}

static int flush_file(size_t index)
{
    struct file file = {.name = cli_signed.words.items[index], .is_first = index == 0, .fd = -1};
    bool is_ready = open_file(&file) && hash(&file) && choose_path(&file);
    int code = is_ready ? send_file(&file) : CLI_EXIT_WRONG;
    close_file(&file);
    return code;
}

/* ---- Checks before the first request ----------------------------------------------------------- */

/* Checks `name` as the first folder of an otherwise valid path. */
static bool is_folder_name(const char *option, const char *name)
{
    char path[PATH_BYTES];
    (void)snprintf(path, sizeof path, "%s/cpu/2026/04/11/16/a.parquet", name);
    const char *problem = name[0] == '\0'             ? "the name is empty"
                          : strchr(name, '/') != NULL ? "a name must not contain a slash"
                                                      : real_request_check_path(rp_view_text(path));
    return problem == NULL || cli_refuse("%s: %s", option, problem);
}

/* Two files with one name would get one path, where the second replaces the first. One file may be named twice. */
static bool has_unique_name(json_t *owners, const struct file *file)
{
    const char *name = base_of(file->name);
    const char *owner = json_string_value(json_object_get(owners, name));
    if (owner != NULL && strcmp(owner, file->name) != 0) {
        return cli_refuse("%s and %s would get the same path in the cluster: rename one, "
                          "or flush it with another --measurement",
                          owner, file->name);
    }
    json_object_set_new_nocheck(owners, name, json_string_nocheck(file->name));
    return true;
}

/* Reports every file that is wrong. */
static bool check_files(void)
{
    json_t *owners = json_object(); /* maps a base name to the first file that has it */
    bool is_valid = true;
    for (size_t i = 0; i < cli_signed.words.count; i++) {
        struct file file = {.name = cli_signed.words.items[i], .fd = -1};
        if (!open_file(&file) || !choose_path(&file) || !has_unique_name(owners, &file)) {
            is_valid = false;
        }
        close_file(&file);
    }
    json_decref(owners);
    return is_valid;
}

static int flush_all(void)
{
    bool is_valid = cli_signed_begin("file") && is_folder_name("--database", database) &&
                    is_folder_name("--measurement", measurement) && check_files();
    int code = is_valid ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
    for (size_t i = 0; i < cli_signed.words.count && code == CLI_EXIT_PASS; i++) {
        code = flush_file(i);
    }
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_SIGNED_OPTIONS,
    {"--database", "NAME", .text = &database, .help = "default: default"},
    {"--measurement", "NAME", .text = &measurement, .help = "default: files"},
    {0},
};

const struct cli_command cli_flush_command = {
    .name = "flush",
    .summary = "gives files to a running node, as a database does",
    .usage = "[OPTION...] FILE...",
    .prose =
        "Gives files to a running writer, as a database does that has just written them: the node stores\n"
        "and registers each, and the other nodes fetch it. Prints the path, the SHA-256 and the size of\n"
        "each. The path is DATABASE/MEASUREMENT/YEAR/MONTH/DAY/HOUR/NAME, so a file replaces one that was\n"
        "flushed with the same name in the same hour; standard error says so.\n\n"
        "Names are UTF-8, end in .parquet, contain no colon, and do not begin with a dot or an\n"
        "underscore. Different files of one command need different names.\n\n"
        "  replisim flush --node 127.0.0.1:9301 --measurement cpu a.parquet b.parquet\n\n" CLI_SIGNED_PROSE,
    .options = option_rows,
    .epilogue =
        "exit codes: 0 the node has all files; 2 a file or option is wrong; 3 the node refused one, or\n"
        "did not answer\n",
    .words = &cli_signed.words,
    .complete = cli_complete_files,
    .run = flush_all,
};
