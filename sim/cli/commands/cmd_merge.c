/* replisim merge: result databases of many shards become one. */
#include "sim/cli/common/cli.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/search/sweep/db.h"

const char cli_help_merge[] =
    "usage: replisim merge OUT.db IN.db... [--force]\n"
    "\n"
    "Joins databases of `replisim sweep --db` into a new one, as if one sweep had made all the "
    "runs.\n"
    "Use it for the parts of a sweep that ran with --shard, on one machine or on many. Then\n"
    "\n"
    "  replisim sweep PATH... --seeds A..B --resume --budget 0 --db OUT.db\n"
    "\n"
    "prints the summary of them all, and its exit code is their verdict. A run that several "
    "databases\n"
    "have counts once; if its results differ, nothing is joined. OUT.db must not exist yet, and is "
    "made\n"
    "only when everything could be joined. Copy the IN.db-wal of an interrupted sweep along with "
    "IN.db.\n"
    "\n"
    "options:\n"
    "  --force              join results of different versions, parameters or scenarios as well\n"
    "  --help\n"
    "\n"
    "exit codes: 0 joined; 2 a database cannot be read, or does not belong to the others; 3 OUT.db "
    "could\n"
    "not be written\n"
    "\n"
    "example:\n"
    "  replisim merge all.db shard-*.db\n";

struct merge_options {
    const char **paths; /* owned; the first is the target */
    size_t path_count;
    bool is_forced;
};

static bool take_option(void *context, size_t option, const char *value)
{
    struct merge_options *options = context;
    (void)option; /* there is one */
    (void)value;
    options->is_forced = true;
    return true;
}

static bool take_word(void *context, const char *word)
{
    struct merge_options *options = context;
    options->paths[options->path_count++] = word;
    return true;
}

/* False: told. */
static bool read_options(struct merge_options *options, int argc, char **argv)
{
    static const struct cli_option known[] = {{"--force", NULL, false}};
    const struct cli_reader reader = {
        .command = "merge",
        .options = known,
        .option_count = 1,
        .context = options,
        .take_option = take_option,
        .take_word = take_word,
    };
    if (!cli_read(&reader, argc, argv)) {
        return false;
    }
    if (options->path_count < 2) {
        cli_error("replisim merge: name the new database and at least one IN.db; see replisim "
                  "merge --help");
    }
    return options->path_count >= 2;
}

static int merge(const struct merge_options *options)
{
    char note[SWEEP_NOTE_BYTES];
    struct sweep_merge_counts counts;
    int status = sweep_db_merge(options->paths[0], options->paths + 1, options->path_count - 1,
                                options->is_forced, &counts, note);
    if (status == SWEEP_OK) {
        printf("%s: %" PRIu64 " run%s of %zu database%s", options->paths[0], counts.runs,
               counts.runs == 1 ? "" : "s", options->path_count - 1,
               options->path_count == 2 ? "" : "s");
        if (counts.duplicates > 0) {
            printf("; %" PRIu64 " were in more than one", counts.duplicates);
        }
        printf("\n");
        return CLI_EXIT_PASS;
    }
    cli_error("replisim merge: %s", note);
    return status == SWEEP_ERR_WRITE || status == SWEEP_ERR_NOMEM ? CLI_EXIT_BROKEN
                                                                  : CLI_EXIT_WRONG;
}

int cli_merge(int argc, char **argv)
{
    struct merge_options options = {.paths = calloc((size_t)argc + 1, sizeof(const char *))};
    if (options.paths == NULL) {
        cli_error("replisim merge: out of memory");
        return CLI_EXIT_BROKEN;
    }
    int code = read_options(&options, argc, argv) ? merge(&options) : CLI_EXIT_WRONG;
    free(options.paths);
    return code;
}
