/* replisim merge: result databases of many shards become one. */
#include <inttypes.h>

#include "sim/cli/commands/commands.h"
#include "sim/search/sweep/db.h"

static struct cli_words paths; /* The first one is the new database. */
static bool is_forced;

static int merge(void)
{
    if (paths.count < 2) {
        return cli_error("replisim merge: name the new database and at least one IN.db; "
                         "see replisim merge --help");
    }
    char note[SWEEP_NOTE_BYTES];
    struct sweep_merge_counts counts;
    int status =
        sweep_db_merge(paths.items[0], paths.items + 1, paths.count - 1, is_forced, &counts, note);
    if (status == SWEEP_OK) {
        printf("%s: %" PRIu64 " run%s of %zu database%s", paths.items[0], counts.runs,
               counts.runs == 1 ? "" : "s", paths.count - 1, paths.count == 2 ? "" : "s");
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

static const struct cli_option option_rows[] = {
    {"--force", .flag = &is_forced,
     .help = "join results of different versions, parameters or scenarios as well"},
    {0},
};

const struct cli_command cli_merge_command = {
    .name = "merge",
    .summary = "joins the result databases of a sweep that ran on several machines",
    .usage = "OUT.db IN.db... [--force]",
    .prose =
        "Joins databases of `replisim sweep --db` into a new one, "
        "as if one sweep had made all the runs.\n"
        "Use it for the parts of a sweep that ran with --shard, on one machine or on many. Then\n\n"
        "  replisim sweep PATH... --seeds A..B --resume --budget 0 --db OUT.db\n\n"
        "prints the summary of them all, and its exit code is their verdict. "
        "A run that several databases\n"
        "have counts once; if its results differ, nothing is joined. "
        "OUT.db must not exist yet, and is made\n"
        "only when everything could be joined. "
        "Copy the IN.db-wal of an interrupted sweep along with IN.db.\n",
    .options = option_rows,
    .epilogue = "exit codes: 0 joined; 2 a database cannot be read, "
                "or does not belong to the others; 3 OUT.db could\n"
                "not be written\n\n"
                "example:\n"
                "  replisim merge all.db shard-*.db\n",
    .words = &paths,
    .complete = cli_complete_files,
    .run = merge,
};
