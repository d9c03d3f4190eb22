#include "sim/cli/commands/sweep_folder.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "sim/cli/commands/commands.h"

static const char *path_in(const char *folder, const char *name)
{
    return cli_keep(sim_format("%s%s%s", folder, cli_has_ending(folder, "/") ? "" : "/", name));
}

bool cli_sweep_folder_open(const char *folder, const char **db_path,
                           const struct sweep_identity *identity, enum sweep_db_mode mode,
                           struct sweep_db **db_out)
{
    char note[SWEEP_NOTE_BYTES];
    const bool is_replaced = *db_path == NULL && mode == SWEEP_DB_NEW;
    *db_path = *db_path != NULL ? *db_path : path_in(folder, "results.db");
    if (!cli_folder_make(folder)) {
        return false;
    }
    int status = sweep_db_open(*db_path, identity, mode, db_out, note);
    if (status == SWEEP_ERR_OTHER && is_replaced) {
        /* The earlier runs are kept, since they may have taken hours and --resume is easy to forget. */
        const char *previous = path_in(folder, "previous.db");
        if (rename(*db_path, previous) != 0) {
            return cli_refuse("%s: cannot be written: %s", previous, strerror(errno));
        }
        status = sweep_db_open(*db_path, identity, mode, db_out, note);
    }
    if (status != SWEEP_OK) {
        return cli_refuse("%s", note);
    }
    /* The verdict of an earlier sweep must not remain if this one writes no page. */
    (void)unlink(path_in(folder, "index.html"));
    (void)unlink(path_in(folder, "report.md"));
    return true;
}

bool cli_sweep_folder_finish(const char *folder, const char *db_path, bool is_quiet)
{
    const bool is_written = cli_report_write_pages(db_path, folder, is_quiet) == CLI_EXIT_PASS;
    if (is_written && !is_quiet) {
        cli_line(stdout, "report: %s", path_in(folder, "index.html"));
    }
    return is_written;
}
