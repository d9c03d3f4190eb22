/* Finds the scenario files that a word of the command line stands for. */
#include "sim/cli/common/cli.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "protocol/base/nearest.h"
#include "sim/script/script.h"

/* Ends a walk through circular links. Nobody nests folders this deep. */
#define DEPTH_MAX  16
#define LIBRARY    "scenarios"
#define RESULT_USE "; replisim report reads the result of a run that is in it"

/* ---- Folders --------------------------------------------------------------------------------- */

static bool add_path(struct cli_scenarios *scenarios, const char *path)
{
    char *copy = strdup(path);
    char **paths =
        copy == NULL ? NULL : realloc(scenarios->paths, (scenarios->count + 1) * sizeof *paths);
    if (paths == NULL) {
        free(copy);
        cli_error("out of memory");
        return false;
    }
    scenarios->paths = paths;
    paths[scenarios->count++] = copy;
    return true;
}

static bool is_folder(const char *path)
{
    struct stat about;
    return stat(path, &about) == 0 && S_ISDIR(about.st_mode);
}

static bool is_missing(const char *path)
{
    struct stat about;
    return lstat(path, &about) != 0 && (errno == ENOENT || errno == ENOTDIR);
}

static bool is_scenario_name(const char *name)
{
    return name[0] != '_' && cli_has_ending(name, ".lua");
}

/* A folder that cannot be read is an error, unless `is_lenient`. */
static bool walk(struct cli_scenarios *scenarios, const char *folder, int depth, bool is_lenient)
{
    DIR *listing = opendir(folder);
    if (listing == NULL) {
        if (!is_lenient) {
            cli_error("%s: %s", folder, strerror(errno));
        }
        return is_lenient;
    }
    bool is_good = true;
    struct dirent *entry;
    while (is_good && (entry = readdir(listing)) != NULL) {
        char path[CLI_PATH_MAX];
        struct stat about;
        int length = snprintf(path, sizeof path, "%s/%s", folder, entry->d_name);
        if (entry->d_name[0] == '.' || length >= (int)sizeof path || stat(path, &about) != 0) {
            continue;
        }
        if (S_ISDIR(about.st_mode) && depth < DEPTH_MAX && entry->d_name[0] != '_') {
            is_good = walk(scenarios, path, depth + 1, is_lenient);
        } else if (S_ISREG(about.st_mode) && is_scenario_name(entry->d_name)) {
            is_good = add_path(scenarios, path);
        }
    }
    closedir(listing);
    return is_good;
}

static int order_of_paths(const void *left, const void *right)
{
    return strcmp(*(char *const *)left, *(char *const *)right);
}

static bool add_folder(struct cli_scenarios *scenarios, const char *folder, bool is_lenient)
{
    size_t before = scenarios->count;
    bool is_good = walk(scenarios, folder, 0, is_lenient);
    if (scenarios->count > before) {
        qsort(scenarios->paths + before, scenarios->count - before, sizeof *scenarios->paths,
              order_of_paths);
    }
    return is_good;
}

/* Returns true for a folder that `run --out` wrote. */
static bool has_result(const char *folder)
{
    char path[CLI_PATH_MAX + 16];
    (void)snprintf(path, sizeof path, "%.4095s/result.json", folder);
    return !is_missing(path);
}

const char *cli_folder_use(const char *path)
{
    return has_result(path) ? RESULT_USE : "; replisim sweep runs the scenarios of a folder";
}

/* ---- Libraries ------------------------------------------------------------------------------- */

/* The libraries in the order in which they are searched. */
enum library_kind { LIBRARY_LOCAL, LIBRARY_BUNDLED, LIBRARY_COUNT };

struct library {
    struct cli_scenarios files;
    struct cli_scenarios names; /* one for each file; "" if it cannot be read */
    size_t root_length;         /* of the folder and its slash, in every path */
};

static void library_root(enum library_kind kind, char root_out[CLI_PATH_MAX])
{
    if (kind == LIBRARY_LOCAL) {
        (void)snprintf(root_out, CLI_PATH_MAX, LIBRARY);
    } else {
        cli_data_path(LIBRARY, root_out);
    }
}

static void library_read(struct library *library, enum library_kind kind)
{
    char root[CLI_PATH_MAX];
    library_root(kind, root);
    *library = (struct library){.root_length = strlen(root) + 1};
    bool is_good = add_folder(&library->files, root, true);
    for (size_t i = 0; is_good && i < library->files.count; i++) {
        struct script_about about;
        bool has_name =
            script_read_about(library->files.paths[i], &about) == 0 && about.name != NULL;
        is_good = add_path(&library->names, has_name ? about.name : "");
        script_about_clear(&about);
    }
}

static void library_clear(struct library *library)
{
    cli_scenarios_clear(&library->files);
    cli_scenarios_clear(&library->names);
}

static const char *base_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash == NULL ? path : slash + 1;
}

/* Returns "clock" for both "scenarios/clock" and "clock". */
static const char *within_library(const char *word)
{
    size_t length = strlen(LIBRARY);
    if (strncmp(word, LIBRARY, length) != 0 || (word[length] != '/' && word[length] != '\0')) {
        return word;
    }
    return word + length + strspn(word + length, "/");
}

/* Names have dashes where files have underscores, so either is accepted. */
static bool is_stem_of(const char *stem, const char *path)
{
    while (*stem != '\0' && (*stem == *path || (*stem == '-' && *path == '_'))) {
        stem++;
        path++;
    }
    return *stem == '\0' && strcmp(path, ".lua") == 0;
}

/* Adds the files whose scenario is named `word`, or else those that have this name without ".lua". */
static void match_names(enum library_kind kind, const char *word, struct cli_scenarios *matches)
{
    struct library library;
    library_read(&library, kind);
    for (int is_by_file = 0; is_by_file < 2 && matches->count == 0; is_by_file++) {
        for (size_t i = 0; i < library.names.count; i++) {
            const char *path = library.files.paths[i] + library.root_length;
            bool is_match = is_by_file ? is_stem_of(word, base_name(path)) ||
                                             is_stem_of(within_library(word), path)
                                       : strcmp(word, library.names.paths[i]) == 0;
            if (is_match) {
                (void)add_path(matches, library.files.paths[i]);
            }
        }
    }
    library_clear(&library);
}

static void match_path(enum library_kind kind, const char *word, struct cli_scenarios *matches)
{
    char root[CLI_PATH_MAX], path[CLI_PATH_MAX];
    const char *rest = within_library(word);
    library_root(kind, root);
    int length = snprintf(path, sizeof path, "%s%s%s", root, rest[0] == '\0' ? "" : "/", rest);
    if (length < (int)sizeof path && !is_missing(path)) {
        (void)add_path(matches, path);
    }
}

/* Adds what `word` stands for in the first library that knows it. A path with "." or ".." in it, an
 * absolute path and a bare "x.lua" mean the user's own file: if that is missing, a bundled scenario
 * must not pass in its place. */
static void match(const char *word, struct cli_scenarios *matches)
{
    bool is_file = cli_has_ending(word, ".lua");
    if (word[0] == '\0' || word[0] == '/' || word[0] == '.' || strstr(word, "/.") != NULL ||
        (is_file && strchr(word, '/') == NULL)) {
        return;
    }
    for (enum library_kind kind = 0; kind < LIBRARY_COUNT && matches->count == 0; kind++) {
        if (!is_file) {
            match_names(kind, word, matches);
        }
        if (matches->count == 0) {
            match_path(kind, word, matches);
        }
    }
}

/* Returns the one match of `word`, or else `word`. */
static const char *only_match(const char *word, char path_out[CLI_PATH_MAX])
{
    struct cli_scenarios matches = {NULL, 0};
    match(word, &matches);
    if (matches.count == 1) {
        (void)snprintf(path_out, CLI_PATH_MAX, "%s", matches.paths[0]);
        word = path_out;
    }
    cli_scenarios_clear(&matches);
    return word;
}

const char *cli_scenario_locate(const char *word, char path_out[CLI_PATH_MAX])
{
    if (!is_folder(word)) {
        return cli_scenarios_locate(word, path_out);
    }
    /* `run NAME --out NAME` leaves a folder, which is not the scenario of the next run. */
    const char *path = only_match(word, path_out);
    return is_folder(path) ? word : path;
}

const char *cli_scenarios_locate(const char *word, char path_out[CLI_PATH_MAX])
{
    return is_missing(word) ? only_match(word, path_out) : word;
}

/* ---- Errors ---------------------------------------------------------------------------------- */

bool cli_scenario_nearest(const char *word, char meant_out[CLI_PATH_MAX])
{
    struct library libraries[LIBRARY_COUNT];
    struct rp_nearest nearest;
    const char *base = base_name(word), *meant = NULL;
    bool is_file = cli_has_ending(word, ".lua"), is_exact = false;
    rp_nearest_init(&nearest, base);
    for (enum library_kind kind = 0; kind < LIBRARY_COUNT; kind++) {
        const struct library *library = &libraries[kind];
        library_read(&libraries[kind], kind);
        for (size_t i = 0; i < library->names.count && !is_exact; i++) {
            const char *path = library->files.paths[i] + library->root_length;
            const char *candidate = is_file ? base_name(path) : library->names.paths[i];
            rp_nearest_try(&nearest, candidate);
            is_exact = candidate[0] != '\0' && strcmp(candidate, base) == 0;
            if (is_exact || nearest.best == candidate) {
                meant = is_file ? path : candidate;
            }
        }
    }
    if (meant != NULL) {
        (void)snprintf(meant_out, CLI_PATH_MAX, "%s%s", is_file ? LIBRARY "/" : "", meant);
    }
    for (enum library_kind kind = 0; kind < LIBRARY_COUNT; kind++) {
        library_clear(&libraries[kind]);
    }
    return meant != NULL;
}

bool cli_scenario_is_ambiguous(const char *word)
{
    struct cli_scenarios matches = {NULL, 0};
    match(word, &matches);
    bool is_ambiguous = matches.count > 1;
    cli_scenarios_clear(&matches);
    return is_ambiguous;
}

bool cli_scenario_check(const char *path)
{
    struct cli_scenarios matches = {NULL, 0};
    char meant[CLI_PATH_MAX];
    if (!is_missing(path)) {
        return true;
    }
    match(path, &matches);
    if (matches.count > 1) {
        cli_error("%s: %zu scenarios have this name; give the path of one:", path, matches.count);
        for (size_t i = 0; i < matches.count; i++) {
            cli_error("  %s", matches.paths[i]);
        }
    } else if (cli_scenario_nearest(path, meant)) {
        cli_error("%s: No such file or scenario; did you mean %s?", path, meant);
    } else {
        cli_error("%s: No such file or scenario; replisim list scenarios lists the names", path);
    }
    cli_scenarios_clear(&matches);
    return false;
}

void cli_scenario_error(const char *path, const char *error)
{
    if (cli_scenario_check(path)) {
        cli_error("%s%s", error, is_folder(path) ? cli_folder_use(path) : "");
    }
}

/* ---- Lists ----------------------------------------------------------------------------------- */

bool cli_scenarios_find(struct cli_scenarios *scenarios, const char *word)
{
    char located[CLI_PATH_MAX];
    struct stat about;
    size_t before = scenarios->count;
    const char *path = cli_scenarios_locate(word, located);
    if (!cli_scenario_check(path)) {
        return false;
    }
    if (stat(path, &about) != 0) {
        cli_error("%s: %s", path, strerror(errno));
        return false;
    }
    if (!S_ISDIR(about.st_mode)) {
        return add_path(scenarios, path);
    }
    if (path != word) {
        /* A job that runs in the wrong folder must show that it did not test the user's files. */
        cli_error("%s: no such folder here; using %s", word, path);
    }
    if (!add_folder(scenarios, path, false)) {
        return false;
    }
    if (scenarios->count == before) {
        path = cli_scenario_locate(word, located);
        if (!is_folder(path)) {
            return add_path(scenarios, path);
        }
        cli_error("%s: no scenario (*.lua) in it%s", path, has_result(path) ? RESULT_USE : "");
        return false;
    }
    return true;
}

void cli_scenarios_clear(struct cli_scenarios *scenarios)
{
    for (size_t i = 0; i < scenarios->count; i++) {
        free(scenarios->paths[i]);
    }
    free(scenarios->paths);
    memset(scenarios, 0, sizeof *scenarios);
}
