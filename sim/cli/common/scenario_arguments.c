/* Resolves the arguments that name scenarios, and explains those that name none. */
#include <errno.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>

#include "protocol/base/nearest.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/cli/common/cli.h"
#include "sim/script/script.h"

#define RESULT_USE "; to read the result of the run in it, use replisim report"

/* Ends a walk through circular links. Nobody nests folders this deep. */
#define DEPTH_MAX 16
#define LIBRARY   "scenarios"

/* ---- Folders --------------------------------------------------------------------------------- */

bool cli_has_ending(const char *path, const char *ending)
{
    size_t length = strlen(path), ending_length = strlen(ending);
    return length > ending_length && strcmp(path + length - ending_length, ending) == 0;
}

bool cli_is_missing(const char *path)
{
    struct stat about;
    return lstat(path, &about) != 0 && (errno == ENOENT || errno == ENOTDIR);
}

bool cli_is_same_file(const char *left, const char *right)
{
    struct stat first, second;
    return right != NULL && stat(left, &first) == 0 && stat(right, &second) == 0 &&
           first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

/* Returns why an entry of a folder, which may be or hold a scenario, cannot be used. Returns NULL if it can. */
static const char *find_obstacle(const char *path, int depth)
{
    struct stat about;
    const bool is_scenario = cli_has_ending(path, ".lua");
    if (stat(path, &about) != 0) {
        const char *cause = errno == ENOENT ? "is a broken link" : strerror(errno);
        return is_scenario || strchr(path_name(path), '.') == NULL ? cause : NULL;
    }
    if (S_ISDIR(about.st_mode)) {
        return depth >= DEPTH_MAX ? "is nested too deeply; do its links form a loop?" : NULL;
    }
    return is_scenario && !S_ISREG(about.st_mode) ? "is not a regular file" : NULL;
}

/* Adds all *.lua below a folder, except names that start with "_" or ".". What cannot be read is an error if
 * `is_strict`, and is otherwise skipped. */
static bool walk(struct path_list *scenarios, const char *folder, int depth, bool is_strict)
{
    struct path_list entries;
    bool is_good = path_list_folder(folder, &entries) || !is_strict;
    if (!is_good) {
        cli_error("%s: %s", folder, strerror(errno));
    }
    for (size_t i = 0; is_good && i < entries.count; i++) {
        const char *path = entries.items[i], *name = path_name(path);
        if (name[0] == '.' || name[0] == '_') {
            continue;
        }
        const char *obstacle = find_obstacle(path, depth);
        if (obstacle != NULL && is_strict) {
            is_good = false;
            cli_error("%s: %s", path, obstacle);
        } else if (obstacle == NULL && path_is_folder(path)) {
            is_good = walk(scenarios, path, depth + 1, is_strict);
        } else if (obstacle == NULL && cli_has_ending(name, ".lua")) {
            path_list_add(scenarios, path);
        }
    }
    path_list_clear(&entries);
    return is_good;
}

/* ---- Libraries ------------------------------------------------------------------------------- */

#define LIBRARY_COUNT 2 /* the local one, then the bundled one */

struct library {
    struct path_list files;
    size_t root_length; /* of the folder and its slash, in every path */
    bool is_bundled;    /* In a checkout, the local library is the bundled one. */
};

static const char *library_root(int kind)
{
    return kind == 0 ? LIBRARY : cli_data_path(LIBRARY);
}

/* Lists the files of a library when it is first needed. */
static const struct library *library_at(int kind)
{
    static struct library libraries[LIBRARY_COUNT];
    struct library *library = &libraries[kind];
    if (library->root_length == 0) {
        library->root_length = strlen(library_root(kind)) + 1;
        library->is_bundled = cli_is_same_file(library_root(kind), cli_data_path(LIBRARY));
        (void)walk(&library->files, library_root(kind), 0, false);
        if (library->is_bundled) {
            (void)walk(&library->files,
                       cli_keep(sim_format("%s/" CLI_TEMPLATES, library_root(kind))), 0, false);
        }
        path_list_sort(&library->files, 0);
    }
    return library;
}

/* Loads a scenario, and returns its name, or "" if it cannot be read. */
static const char *load_name(const char *path)
{
    struct script_about about;
    const bool is_read = script_read_about(path, &about) == 0;
    const char *name = is_read && about.name != NULL ? cli_keep(sim_copy_text(about.name)) : "";
    script_about_clear(&about);
    return name;
}

/* Returns true if the file's only `return {` at the start of a line continues with `name = "OTHER",`. Reading the text
 * takes a fraction of the time to load it. */
static bool spells_other_name(const char *path, const char *word)
{
    static const char opening[] = "\nreturn {";
    struct sim_text text;
    if (sim_text_read_any(path, SIM_TEXT_BYTES_MAX, &text) != 0) {
        return false;
    }
    const bool is_first_line = strstr(text.bytes, opening + 1) == text.bytes;
    const char *table = is_first_line ? text.bytes : strstr(text.bytes, opening);
    const bool is_only = table != NULL && strstr(table + 1, opening) == NULL;
    char name[128], end[2];
    const bool is_spelled =
        is_only && sscanf(table, " return { name = \"%127[^\"\\]\" %1[,;}]", name, end) == 2;
    sim_text_clear(&text);
    return is_spelled && strcmp(name, word) != 0;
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

/* Returns true if `word` ends with the name of the file without ".lua". */
static bool ends_with_stem(const char *word, const char *file_name)
{
    const size_t length = strlen(word), stem_length = strlen(file_name) - strlen(".lua");
    return length >= stem_length && is_stem_of(word + length - stem_length, file_name);
}

/* The ways to find a scenario. Each is tried only if those before it found none. */
enum search {
    /* Bundled names are unique, and end with the name of their file. So most files need not be opened. */
    SEARCH_BUNDLED_NAME,
    SEARCH_NAME,
    SEARCH_FILE_NAME,
    SEARCH_COUNT
};

static bool is_match(const struct library *library, const char *path, const char *word,
                     enum search search)
{
    if (search == SEARCH_FILE_NAME) {
        return is_stem_of(word, path_name(path)) ||
               is_stem_of(within_library(word), path + library->root_length);
    }
    const bool is_candidate = search == SEARCH_BUNDLED_NAME
                                  ? library->is_bundled && ends_with_stem(word, path_name(path))
                                  : !spells_other_name(path, word);
    return is_candidate && strcmp(load_name(path), word) == 0;
}

/* Adds the files whose scenario is named `word`, or else those that have this name without ".lua". */
static void match_names(const struct library *library, const char *word, struct path_list *matches)
{
    for (enum search search = 0; search < SEARCH_COUNT && matches->count == 0; search++) {
        for (size_t i = 0; i < library->files.count; i++) {
            if (is_match(library, library->files.items[i], word, search)) {
                path_list_add(matches, library->files.items[i]);
            }
        }
    }
}

/* A path with "." or ".." in it, an absolute path and a bare "x.lua" mean the user's own file: if that is missing, a
 * bundled scenario must not pass in its place. */
const struct path_list *cli_scenarios_match(const char *word)
{
    static struct path_list matches;
    const char *rest = within_library(word);
    const bool is_file = cli_has_ending(word, ".lua");
    const bool is_own = word[0] == '\0' || word[0] == '/' || word[0] == '.' ||
                        strstr(word, "/.") != NULL || (is_file && strchr(word, '/') == NULL);
    path_list_clear(&matches);
    for (int kind = 0; kind < LIBRARY_COUNT && !is_own && matches.count == 0; kind++) {
        const char *path =
            cli_keep(sim_format("%s%s%s", library_root(kind), rest[0] == '\0' ? "" : "/", rest));
        if (!is_file) {
            match_names(library_at(kind), word, &matches);
        }
        if (matches.count == 0 && strlen(path) < PATH_MAX && !cli_is_missing(path)) {
            path_list_add(&matches, path);
        }
    }
    return &matches;
}

const char *cli_scenario_nearest(const char *word)
{
    struct rp_nearest nearest;
    const char *base = path_name(word), *meant = NULL;
    bool is_file = cli_has_ending(word, ".lua"), is_exact = false;
    rp_nearest_init(&nearest, base);
    for (int kind = 0; kind < LIBRARY_COUNT; kind++) {
        const struct library *library = library_at(kind);
        for (size_t i = 0; i < library->files.count && !is_exact; i++) {
            const char *path = library->files.items[i] + library->root_length;
            const char *candidate = is_file ? path_name(path) : load_name(library->files.items[i]);
            rp_nearest_try(&nearest, candidate);
            is_exact = candidate[0] != '\0' && strcmp(candidate, base) == 0;
            if (is_exact || nearest.best == candidate) {
                meant = is_file ? cli_keep(sim_format(LIBRARY "/%s", path)) : candidate;
            }
        }
    }
    return meant;
}

/* ---- Arguments ------------------------------------------------------------------------------- */

/* Returns true for a folder that `run --out` wrote. */
static bool is_run_output_folder(const char *folder)
{
    return !cli_is_missing(cli_keep(sim_format("%s/result.json", folder)));
}

/* Returns the path of the scenario that `word` matches if there is exactly one, or else `word` itself. */
static const char *resolve_unique_scenario(const char *word)
{
    const struct path_list *matches = cli_scenarios_match(word);
    return matches->count == 1 ? cli_keep(sim_copy_text(matches->items[0])) : word;
}

const char *cli_scenario_locate(const char *word)
{
    if (!path_is_folder(word)) {
        return cli_scenarios_locate(word);
    }
    /* `run NAME --out NAME` leaves a folder of that name, which the next run must not take for the scenario. */
    const char *path = resolve_unique_scenario(word);
    return path_is_folder(path) ? word : path;
}

const char *cli_scenarios_locate(const char *word)
{
    return cli_is_missing(word) ? resolve_unique_scenario(word) : word;
}

const char *cli_scenario_typed_path(const char *word, const char *path)
{
    return strcmp(word, path) != 0 && strcmp(cli_scenario_locate(word), path) == 0 ? word : NULL;
}

bool cli_is_library_folder(const char *word)
{
    const bool is_name = word[0] != '\0' && word[0] != '.' && strchr(word, '/') == NULL;
    for (int kind = 0; kind < LIBRARY_COUNT && is_name && cli_is_missing(word); kind++) {
        if (path_is_folder(cli_keep(sim_format("%s/%s", library_root(kind), word)))) {
            return true;
        }
    }
    return false;
}

bool cli_scenario_check(const char *path)
{
    if (!cli_is_missing(path)) {
        return true;
    }
    const struct path_list *matches = cli_scenarios_match(path);
    const char *meant = cli_scenario_nearest(path);
    if (matches->count > 1) {
        cli_error("%s: %zu scenarios have this name; give the path of one:", path, matches->count);
        for (size_t i = 0; i < matches->count; i++) {
            cli_error("  %s", matches->items[i]);
        }
    } else if (meant != NULL) {
        cli_error("%s: No such file or scenario; did you mean %s?", path, meant);
    } else {
        cli_error("%s: No such file or scenario; replisim list scenarios lists the names", path);
    }
    return false;
}

void cli_scenario_error(const char *path, const char *error)
{
    const char *hint =
        is_run_output_folder(path) ? RESULT_USE : "; replisim sweep runs the scenarios of a folder";
    if (cli_scenario_check(path)) {
        cli_error("%s%s", error, path_is_folder(path) ? hint : "");
    }
}

/* Prints a notice if `word`, which was taken for `path`, names both a scenario and a folder. */
static void print_choice(const char *word, const char *path)
{
    if (strchr(word, '/') != NULL) {
        return;
    }
    if (path_is_folder(word)) {
        const char *file = cli_scenario_locate(word);
        if (file != word) {
            cli_error("%s: using this folder; for the scenario of that name, give %s", word, file);
        }
    } else if (!path_is_folder(path) && cli_is_library_folder(word)) {
        cli_error("%s: using the file %s; for the folder of that name, give %s/", word, path, word);
    }
}

bool cli_scenarios_find(struct path_list *scenarios, const char *word)
{
    struct stat about;
    size_t before = scenarios->count;
    const char *path = cli_scenarios_locate(word);
    if (!cli_scenario_check(path)) {
        return false;
    }
    if (stat(path, &about) != 0) {
        cli_error("%s: %s", path, strerror(errno));
        return false;
    }
    if (!S_ISDIR(about.st_mode)) {
        path_list_add(scenarios, path);
        print_choice(word, path);
        return true;
    }
    if (path != word) {
        /* Print a notice, so that a CI job in the wrong directory shows that it did not test the user's files. */
        cli_error("%s: no such folder here; using %s", word, path);
    }
    if (!walk(scenarios, path, 0, true)) {
        return false;
    }
    path_list_sort(scenarios, before);
    if (scenarios->count == before) {
        path = cli_scenario_locate(word);
        if (!path_is_folder(path)) {
            path_list_add(scenarios, path);
            return true;
        }
        cli_error("%s: contains no scenario (*.lua)%s", path,
                  is_run_output_folder(path) ? RESULT_USE : "");
        return false;
    }
    print_choice(word, path);
    return true;
}
