#include "sim/cli/commands/sweep_folder.h"

#include <string.h>

#include "sim/base/json_value.h"
#include "sim/cli/commands/commands.h"

static const char *path_in(const char *folder, const char *name)
{
    return cli_keep(sim_format("%s%s%s", folder, cli_has_ending(folder, "/") ? "" : "/", name));
}

static bool note_result(void *has_result, const struct sweep_run *run)
{
    const char *verdict = sim_json_get_text(run->result, "verdict");
    *(bool *)has_result = strcmp(verdict, "error") != 0 && strcmp(verdict, "inconclusive") != 0;
    return !*(bool *)has_result;
}

/* Returns true if all runs in the database have ended with an error. */
static bool has_only_errors(const char *path)
{
    char note[SWEEP_NOTE_BYTES];
    struct sweep_db *db;
    bool has_result = false;
    if (sweep_db_read(path, &db, note) != SWEEP_OK) {
        return false;
    }
    const int status = sweep_db_each(db, note_result, &has_result, note);
    (void)sweep_db_close(db, note);
    return status == SWEEP_OK && !has_result;
}

/* Returns false after printing an error if the path names something other than a sweep's database. */
static bool check_previous(const char *path)
{
    char note[SWEEP_NOTE_BYTES];
    struct sweep_db *db;
    return cli_is_missing(path) ||
           (sweep_db_read(path, &db, note) == SWEEP_OK && sweep_db_close(db, note) == SWEEP_OK) ||
           cli_refuse(
               "%s: is not the database of a sweep; move it or choose another folder for --out",
               path);
}

bool cli_sweep_folder_check(const char *folder, bool has_own_db)
{
    return cli_folder_check(folder, CLI_NAMES_REPORT) &&
           cli_path_claim("--out", path_in(folder, "report.md"), false) &&
           (!has_own_db || (cli_path_claim("--out", path_in(folder, "results.db"), false) &&
                            cli_path_claim("--out", path_in(folder, "previous.db"), false)));
}

/* Sets the earlier runs aside, since they may have taken hours and --resume is easy to forget. */
static bool retire_database(const char *folder)
{
    char note[SWEEP_NOTE_BYTES];
    const char *path = path_in(folder, "results.db"), *previous = path_in(folder, "previous.db");
    return check_previous(previous) &&
           (sweep_db_move(path, previous,
                          has_only_errors(path) ? SWEEP_DB_DISCARD : SWEEP_DB_REPLACE,
                          note) == SWEEP_OK ||
            cli_refuse("%s", note));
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
        if (!retire_database(folder)) {
            return false;
        }
        status = sweep_db_open(*db_path, identity, mode, db_out, note);
    }
    if (status != SWEEP_OK) {
        return cli_refuse("%s", note);
    }
    /* The verdict of an earlier sweep must not remain if this one writes no page. */
    struct atomic_folder empty;
    if (!cli_folder_open(&empty, folder) ||
        !cli_folder_commit(&empty, "@(report.md|" CLI_NAMES_REPORT ")", NULL)) {
        (void)sweep_db_close(*db_out, note);
        return false;
    }
    return true;
}

bool cli_sweep_folder_check_databases(const char *folder)
{
    const char *path = path_in(folder, "results.db");
    return cli_is_missing(path) ||
           (check_previous(path) && check_previous(path_in(folder, "previous.db")));
}

bool cli_sweep_folder_adopt(const char *folder, const char *db_path)
{
    char note[SWEEP_NOTE_BYTES];
    const char *path = path_in(folder, "results.db");
    return (cli_is_missing(path) || retire_database(folder)) &&
           (sweep_db_move(db_path, path, SWEEP_DB_REPLACE, note) == SWEEP_OK ||
            cli_refuse("%s", note));
}

bool cli_sweep_folder_finish(const char *folder, const char *db_path, const char *verdict,
                             bool is_quiet)
{
    const bool is_written =
        cli_report_write_pages(db_path, folder, verdict, is_quiet) == CLI_EXIT_PASS;
    if (is_written && !is_quiet) {
        cli_line(stdout, "report: %s", path_in(folder, "index.html"));
    }
    return is_written;
}
