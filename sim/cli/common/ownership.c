#define _GNU_SOURCE /* needed for FNM_EXTMATCH */
#include "sim/cli/common/ownership.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

#include "sim/base/text.h"
#include "sim/cli/common/cli.h"

/* The list has a line "NAME<tab>DIGEST" for each file, after an empty line. Version 0.2.0 wrote only the names. */
#define LIST_NAME      ".replisim-files"
#define MARK_BYTES_MAX (1u << 20)
#define MARK_PAGE      "<!DOCTYPE html>*var(--ground); color: var(--ink); font: 15px/1.5*"
#define MARK_IMPORT    "-- @(Written|An incident, written) by `replisim import-k8s` from *"
#define CHECKSUM_START " (checksum "

/* How to recognise a file without its digest. Its `companions` must be recognised too. If the list lacks the file, it must
 * also lack them, which shows that the whole output was written without a list. */
static const struct known_file {
    const char *names, *mark, *companions[2];
    bool is_editable; /* Users edit such files, so a digest in the list must match. */
} KNOWN_FILES[] = {
    {"index.html", .mark = MARK_PAGE},
    {"result.json", .mark = "{\"scenario\":*\"verdict\":*\"fingerprint\":*"},
    {CLI_NAMES_RUN_CSV, "*,*_s,*", .companions = {"result.json"}},
    {CLI_NAMES_RUN_PLOTS ".svg", "*GNUPLOT*", .companions = {"result.json"}},
    {CLI_NAMES_RUN_PLOTS ".png", "?PNG*", .companions = {"result.json"}},
    {CLI_NAMES_LOGS, "*", .companions = {"result.json"}},
    {"report.csv", .mark = "scenario,node,statistic,value,*"},
    {"report.md", .mark = "*<!-- replisim -->\n", .is_editable = true},
    {"scenario-*.html", MARK_PAGE, .companions = {"report.csv"}},
    {"@(over-time|percentiles).svg", "*GNUPLOT*", .companions = {"report.csv"}},
    {"check?(-failed|-failed-2).json", .mark = "{*\"assumed\":*\"replisim check*"},
    {CLI_NAMES_FIXES, "*", .companions = {"check.json", "index.html"}, .is_editable = true},
    {"@(rolling-restart|pod-crash|node-drain|@(node|zone)-loss|partition|scale|delete-all|"
     "upgrade?(-fault|-pause)|rollback?(-midway|-late))?(-fixed)?(-small).lua",
     "--*`replisim check`*", .companions = {"check.json", "index.html"}, .is_editable = true},
    {"fuzz-*.json", .mark = "{*\"replisim_fuzz\":*"},
    {0},
};

struct claim {
    const char *option, *path;
    bool is_output;
};
static SIM_ARRAY(struct claim) claims;

static const char *join(const char *folder, const char *name)
{
    return cli_keep(sim_format("%s%s%s", folder, cli_has_ending(folder, "/") ? "" : "/", name));
}

static const char *parent_of(const char *path)
{
    return cli_keep(sim_format("%.*s.", (int)(path_name(path) - path), path));
}

static bool has_name(const char *path, const char *names)
{
    return fnmatch(names, path_name(path), FNM_EXTMATCH) == 0;
}

/* ---- Who owns a file ------------------------------------------------------------------------- */

/* Returns -1 for anything but a regular file, including a symbolic link. */
static off_t size_of(const char *path)
{
    struct stat about;
    return lstat(path, &about) == 0 && S_ISREG(about.st_mode) ? about.st_size : -1;
}

static bool has_mark(const char *path, const char *mark)
{
    FILE *file = size_of(path) > 0 ? fopen(path, "rb") : NULL;
    if (file == NULL) {
        return false;
    }
    char *text = sim_calloc(MARK_BYTES_MAX + 1, 1);
    const bool is_match =
        fread(text, 1, MARK_BYTES_MAX, file) > 0 && fnmatch(mark, text, FNM_EXTMATCH) == 0;
    (void)fclose(file);
    free(text);
    return is_match;
}

/* Returns the line that the list has for a file with this name and content. */
static const char *list_line(const char *path)
{
    char piece[1 << 16];
    uint64_t digest = 0;
    FILE *file = fopen(path, "rb");
    if (file != NULL) {
        for (size_t length;
             !feof(file) && !ferror(file) && (length = fread(piece, 1, sizeof piece, file)) > 0;) {
            digest = XXH64(piece, length, digest);
        }
        (void)fclose(file);
    }
    return cli_keep(sim_format("%s\t%016" PRIx64, path_name(path), digest));
}

static const char *read_list(const char *folder)
{
    struct sim_text list;
    const char *path = join(folder, LIST_NAME);
    const bool is_read =
        size_of(path) > 0 && sim_text_read_any(path, SIM_TEXT_BYTES_MAX, &list) == 0;
    return is_read ? cli_keep(list.bytes) : "";
}

static bool is_listed(const char *list, const char *start, const char *ending)
{
    return strstr(list, cli_keep(sim_format("\n%s%s", start, ending))) != NULL;
}

static bool is_ours(const char *list, const char *path)
{
    const struct known_file *known = KNOWN_FILES;
    while (known->names != NULL && !has_name(path, known->names)) {
        known += 1;
    }
    const bool has_digest = is_listed(list, path_name(path), "\t");
    if (has_digest && size_of(path) >= 0 && is_listed(list, list_line(path), "\n")) {
        return true;
    }
    if (is_listed(list, path_name(path), "\n")) {
        return has_mark(path, known->names != NULL ? known->mark : "*");
    }
    bool is_known =
        known->names != NULL && !(has_digest && known->is_editable) && has_mark(path, known->mark);
    for (size_t index = 0; is_known && index < 2 && known->companions[index] != NULL; index += 1) {
        const char *name = known->companions[index];
        is_known = (has_digest || !is_listed(list, name, "")) &&
                   is_ours(list, join(parent_of(path), name));
    }
    return is_known;
}

static bool is_foreign(const char *list, const char *path)
{
    return !cli_is_missing(path) && size_of(path) != 0 && !is_ours(list, path);
}

bool cli_folder_has_foreign(const char *path, const char *name)
{
    return is_foreign(read_list(path), join(path, name));
}

/* ---- Single files ---------------------------------------------------------------------------- */

/* The files need not exist. */
static bool is_same_place(const char *left, const char *right)
{
    return cli_is_same_file(left, right) || (strcmp(path_name(left), path_name(right)) == 0 &&
                                             cli_is_same_file(parent_of(left), parent_of(right)));
}

bool cli_path_claim(const char *option, const char *path, bool is_output)
{
    for (size_t index = 0; index < claims.count; index += 1) {
        const struct claim *other = &claims.items[index];
        if ((is_output || other->is_output) && is_same_place(path, other->path)) {
            return cli_refuse("%s %s: %s would overwrite it", other->option, other->path, option);
        }
    }
    *SIM_APPEND(claims) = (struct claim){option, path, is_output};
    return true;
}

bool cli_report_check(const char *option, const char *path, const char *mark)
{
    if (cli_has_ending(path, ".lua") && !cli_is_missing(path)) {
        return cli_refuse("%s %s would overwrite the scenario; give the report its own name",
                          option, path);
    }
    return mark == NULL || !path_is_file(path) || size_of(path) == 0 || has_mark(path, mark) ||
           cli_refuse("%s: %s would overwrite it, but did not write it; move it or choose another "
                      "name",
                      path, option);
}

const char *cli_import_add_checksum(const char *scenario)
{
    const int length = (int)strcspn(scenario, "\n");
    return cli_keep(sim_format("%.*s" CHECKSUM_START "%016" PRIx64 ")%s", length, scenario,
                               XXH64(scenario, strlen(scenario), 0), scenario + length));
}

static bool is_unedited_import(const char *path)
{
    struct sim_text text;
    if (!has_mark(path, MARK_IMPORT) || sim_text_read_any(path, SIM_TEXT_BYTES_MAX, &text) != 0) {
        return false;
    }
    const char *whole = cli_keep(text.bytes), *rest = whole + strcspn(whole, "\n");
    const char *checksum = strstr(whole, CHECKSUM_START);
    if (checksum == NULL) {
        return true; /* Earlier releases wrote none. */
    }
    const char *scenario = cli_keep(sim_format("%.*s%s", (int)(checksum - whole), whole, rest));
    return strcmp(cli_import_add_checksum(scenario), whole) == 0;
}

bool cli_import_check(const char *path)
{
    return !path_is_file(path) || size_of(path) == 0 || is_unedited_import(path) ||
           cli_refuse("%s: was not written by import-k8s, or was edited since; move it or choose "
                      "another name for --out",
                      path);
}

/* ---- Folders --------------------------------------------------------------------------------- */

static bool check_replaceable(const char *list, const char *path)
{
    return !is_foreign(list, path) ||
           cli_refuse("%s: was not written by replisim, or was edited since; move it or choose "
                      "another folder for --out",
                      path);
}

/* Keeps other commands from changing the folder's files and its list, until the returned descriptor is closed. A folder
 * that is missing or cannot be locked stays unlocked. */
static int lock_folder(const char *path)
{
    const int lock = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    (void)flock(lock, LOCK_EX);
    return lock;
}

bool cli_folder_check(const char *path, const char *names)
{
    struct sim_builder error = {0};
    struct path_list files = {0};
    bool is_free = atomic_folder_check(path, &error) || cli_fail_with(&error);
    for (size_t index = 0; is_free && index < claims.count; index += 1) {
        const struct claim other = claims.items[index];
        if (other.is_output && has_name(other.path, names)) {
            is_free = cli_path_claim("--out", join(path, path_name(other.path)), false);
        }
    }
    const int lock = lock_folder(path);
    const char *list = read_list(path);
    (void)path_list_folder(path, &files);
    for (size_t index = 0; is_free && index < files.count; index += 1) {
        is_free =
            !has_name(files.items[index], names) || check_replaceable(list, files.items[index]);
    }
    (void)close(lock);
    path_list_clear(&files);
    return is_free;
}

/* Writes the new list, which is moved into the folder first. It therefore names the earlier files too, in case the
 * process is killed before it has replaced them. Adds those that are not written again to `stale`. */
static bool write_list(const struct atomic_folder *folder, struct path_list *stale)
{
    struct path_list files = {0};
    struct sim_builder lines = {0};
    const char *list = read_list(folder->path);
    bool is_free = true;
    sim_builder_text(&lines, "\n");
    (void)path_list_folder(folder->temporary, &files);
    for (size_t index = 0; is_free && index < files.count; index += 1) {
        is_free = check_replaceable(list, join(folder->path, path_name(files.items[index])));
        sim_builder_format(&lines, "%s\n", list_line(files.items[index]));
    }
    path_list_clear(&files);
    (void)path_list_folder(folder->path, &files);
    for (size_t index = 0; index < files.count; index += 1) {
        const char *path = files.items[index];
        if (is_ours(list, path)) {
            sim_builder_format(&lines, "%s\n", list_line(path));
            if (cli_is_missing(join(folder->temporary, path_name(path)))) {
                path_list_add(stale, path);
            }
        }
    }
    path_list_clear(&files);
    const char *text = cli_keep(sim_builder_take(&lines));
    return is_free && cli_file_write(join(folder->temporary, LIST_NAME), text);
}

bool cli_folder_commit(struct atomic_folder *folder, const char *names, const char *kept)
{
    struct sim_builder error = {0};
    struct path_list stale = {0};
    const int lock = lock_folder(folder->path);
    bool is_done = write_list(folder, &stale) &&
                   (atomic_folder_commit(folder, &error) || cli_fail_with(&error));
    for (size_t index = 0; is_done && index < stale.count; index += 1) {
        const char *path = stale.items[index];
        if (has_name(path, names) && !cli_is_same_file(path, kept) && unlink(path) != 0) {
            is_done = cli_refuse("%s: cannot be removed: %s", path, strerror(errno));
        }
    }
    (void)close(lock);
    atomic_folder_drop(folder);
    path_list_clear(&stale);
    return is_done;
}
