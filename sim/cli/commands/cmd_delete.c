/* `replisim delete`: removes files from a running cluster. */
#include "protocol/wire/json.h"
#include "protocol/wire/path.h"
#include "sim/cli/commands/signed_common.h"

#define RETRY_S      3 /* how long to retry; short, because the node also waits for an election */
#define EMPTY_SHA256 "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

static int run_delete_command(void)
{
    if (!cli_signed_load_options("path")) {
        return CLI_EXIT_WRONG;
    }
    int code = CLI_EXIT_PASS;
    for (size_t i = 0; i < cli_signed.words.count; i++) {
        const struct rp_view path = rp_view_text(cli_signed.words.items[i]);
        if (rp_path_admit(rp_release_traits(RP_RELEASE_CURRENT), path) != RP_PATH_OK ||
            !rp_utf8_is_valid(path)) {
            code = cli_error("replisim delete: '%s' is not a valid path; give it as flush prints "
                             "it, such as default/cpu/2026/04/11/16/a.parquet",
                             cli_signed.words.items[i]);
        }
    }
    for (size_t i = 0; i < cli_signed.words.count && code <= CLI_EXIT_FAIL; i++) {
        const struct live_signed_request request = {.subject = cli_signed.words.items[i],
                                                    .path = cli_signed.words.items[i],
                                                    .body_fd = -1,
                                                    .body_sha256 = EMPTY_SHA256,
                                                    .retry_s = RETRY_S};
        switch (cli_signed_send(request)) {
        case LIVE_SIGNED_NOT_FOUND: code = CLI_EXIT_FAIL; break;
        case LIVE_SIGNED_FAILED: code = CLI_EXIT_BROKEN; break;
        default: printf("%s\n", request.path); (void)fflush(stdout);
        }
    }
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_SIGNED_OPTIONS,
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
             "below DATA/files on any ready node.\n\n" CLI_SIGNED_PROSE,
    .options = option_rows,
    .epilogue = "exit codes:\n"
                "  0  all files were deleted\n"
                "  1  a path is not in the file manifest; the others were deleted\n"
                "  2  invalid argument; nothing was sent\n"
                "  3  the node refused the request or did not answer\n\n"
                "examples:\n"
                "  replisim delete --node 127.0.0.1:9301 default/cpu/2026/04/11/16/a.parquet\n"
                "  (cd a/files && find default/cpu/2025 -type f) | xargs -r replisim delete\n",
    .words = &cli_signed.words,
    .complete = cli_complete_files,
    .run = run_delete_command,
};
