/* replisim merge: result databases of many shards become one. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/cli/commands/commands.h"
#include "sim/tools/search/sweep/db.h"

static struct cli_words paths; /* The first one is the new database. */
static bool is_forced;

static int merge(void)
{
    if (paths.count < 2) {
        return cli_error("replisim merge: name the new database and at least one IN.db; "
                         "see replisim merge --help");
    }
    if (!cli_file_make_folder(paths.items[0])) {
        return CLI_EXIT_BROKEN;
    }
    char note[SWEEP_NOTE_BYTES];
    struct sweep_merge_counts counts;
    cli_watch_exit_on_interrupt();
    int status =
        sweep_db_merge(paths.items[0], paths.items + 1, paths.count - 1, is_forced, &counts, note);
    for (size_t index = 0; index < counts.unfinished.count; index += 1) {
        cli_refuse("warning: %s: its sweep has not finished", counts.unfinished.items[index]);
    }
    free((void *)counts.unfinished.items);
    if (status == SWEEP_OK) {
        printf("%s: %" PRIu64 " run%s of %zu database%s", paths.items[0], counts.runs,
               counts.runs == 1 ? "" : "s", paths.count - 1, paths.count == 2 ? "" : "s");
        if (counts.duplicates > 0) {
            printf("; %" PRIu64 " were duplicates", counts.duplicates);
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
     .help = "also merges results of different versions, parameters or scenarios"},
    {0},
};

const struct cli_command cli_merge_command = {
    .name = "merge",
    .summary = "merges the result databases of a sharded sweep",
    .usage = "OUT.db IN.db... [--force]",
    .prose = "Merges databases of `replisim sweep --db`, typically those of its shards, into a new "
             "one. A run that is in several databases counts once; if its results differ, nothing "
             "is merged. OUT.db must not exist, and is created only if the whole merge succeeds. "
             "If a sweep was interrupted, copy its IN.db-wal along with IN.db.\n",
    .examples = "example, which also prints the summary and verdict of the whole sweep:\n"
                "  replisim merge all.db shard-*.db\n"
                "  replisim sweep scenarios --seeds 1..1000 --resume --budget 0 --db all.db\n",
    .options = option_rows,
    .common_options = "--force",
    .epilogue = "exit codes:\n"
                "  0    the databases were merged\n"
                "  2    a database is unreadable or belongs to another sweep\n"
                "  3    OUT.db could not be written\n"
                "  130  interrupted\n",
    .words = &paths,
    .complete = cli_complete_files,
    .run = merge,
};
