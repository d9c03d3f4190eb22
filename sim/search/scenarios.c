#include "sim/search/scenarios.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>

#include "protocol/base/nearest.h"
#include "sim/base/failure.h"
#include "sim/base/memory.h"
#include "sim/script/script.h"

/* Ends a walk through circular links. Nobody nests folders this deep. */
#define DEPTH_MAX 16
#define LIBRARY   "scenarios"

/* ---- Folders --------------------------------------------------------------------------------- */

bool search_has_ending(const char *path, const char *ending)
{
    size_t length = strlen(path), ending_length = strlen(ending);
    return length > ending_length && strcmp(path + length - ending_length, ending) == 0;
}

bool search_is_missing(const char *path)
{
    struct stat about;
    return lstat(path, &about) != 0 && (errno == ENOENT || errno == ENOTDIR);
}

static bool walk(struct path_list *scenarios, const char *folder, int depth,
                 struct sim_builder *error_out)
{
    struct path_list entries;
    bool is_good = path_list_folder(folder, &entries) || error_out == NULL ||
                   sim_fail(error_out, "%s: %s", folder, strerror(errno));
    for (size_t i = 0; is_good && i < entries.count; i++) {
        const char *path = entries.items[i], *name = path_name(path);
        const bool is_visible = name[0] != '.' && name[0] != '_';
        if (is_visible && search_has_ending(name, ".lua") && path_is_file(path)) {
            path_list_add(scenarios, path);
        } else if (is_visible && depth < DEPTH_MAX && path_is_folder(path)) {
            is_good = walk(scenarios, path, depth + 1, error_out);
        }
    }
    path_list_clear(&entries);
    return is_good;
}

bool search_scenarios_add_folder(struct path_list *scenarios, const char *folder,
                                 struct sim_builder *error_out)
{
    const size_t before = scenarios->count;
    const bool is_good = walk(scenarios, folder, 0, error_out);
    path_list_sort(scenarios, before);
    return is_good;
}

/* ---- Libraries ------------------------------------------------------------------------------- */

#define LIBRARY_COUNT 2 /* the local one, then the bundled one */

struct library {
    struct path_list files;
    struct path_list names; /* one for each file; "" if it cannot be read */
    size_t root_length;     /* of the folder and its slash, in every path */
};

static void library_read(struct library *library, const char *root)
{
    *library = (struct library){.root_length = strlen(root) + 1};
    (void)search_scenarios_add_folder(&library->files, root, NULL);
    for (size_t i = 0; i < library->files.count; i++) {
        struct script_about about;
        bool has_name =
            script_read_about(library->files.items[i], &about) == 0 && about.name != NULL;
        path_list_add(&library->names, has_name ? about.name : "");
        script_about_clear(&about);
    }
}

static void library_clear(struct library *library)
{
    path_list_clear(&library->files);
    path_list_clear(&library->names);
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
static void match_names(const char *root, const char *word, struct path_list *matches)
{
    struct library library;
    library_read(&library, root);
    for (int is_by_file = 0; is_by_file < 2 && matches->count == 0; is_by_file++) {
        for (size_t i = 0; i < library.names.count; i++) {
            const char *path = library.files.items[i] + library.root_length;
            bool is_match = is_by_file ? is_stem_of(word, path_name(path)) ||
                                             is_stem_of(within_library(word), path)
                                       : strcmp(word, library.names.items[i]) == 0;
            if (is_match) {
                path_list_add(matches, library.files.items[i]);
            }
        }
    }
    library_clear(&library);
}

static void match_path(const char *root, const char *word, struct path_list *matches)
{
    char path[PATH_MAX];
    const char *rest = within_library(word);
    int length = snprintf(path, sizeof path, "%s%s%s", root, rest[0] == '\0' ? "" : "/", rest);
    if (length < (int)sizeof path && !search_is_missing(path)) {
        path_list_add(matches, path);
    }
}

/* Adds what `word` stands for in the first library that knows it. A path with "." or ".." in it, an
 * absolute path and a bare "x.lua" mean the user's own file: if that is missing, a bundled scenario
 * must not pass in its place. */
void search_scenarios_match(const char *word, const char *bundled, struct path_list *matches)
{
    bool is_file = search_has_ending(word, ".lua");
    if (word[0] == '\0' || word[0] == '/' || word[0] == '.' || strstr(word, "/.") != NULL ||
        (is_file && strchr(word, '/') == NULL)) {
        return;
    }
    for (int kind = 0; kind < LIBRARY_COUNT && matches->count == 0; kind++) {
        if (!is_file) {
            match_names(kind == 0 ? LIBRARY : bundled, word, matches);
        }
        if (matches->count == 0) {
            match_path(kind == 0 ? LIBRARY : bundled, word, matches);
        }
    }
}

char *search_scenarios_nearest(const char *word, const char *bundled)
{
    struct library libraries[LIBRARY_COUNT];
    struct rp_nearest nearest;
    const char *base = path_name(word), *meant = NULL;
    bool is_file = search_has_ending(word, ".lua"), is_exact = false;
    rp_nearest_init(&nearest, base);
    for (int kind = 0; kind < LIBRARY_COUNT; kind++) {
        const struct library *library = &libraries[kind];
        library_read(&libraries[kind], kind == 0 ? LIBRARY : bundled);
        for (size_t i = 0; i < library->names.count && !is_exact; i++) {
            const char *path = library->files.items[i] + library->root_length;
            const char *candidate = is_file ? path_name(path) : library->names.items[i];
            rp_nearest_try(&nearest, candidate);
            is_exact = candidate[0] != '\0' && strcmp(candidate, base) == 0;
            if (is_exact || nearest.best == candidate) {
                meant = is_file ? path : candidate;
            }
        }
    }
    char *copy = meant == NULL ? NULL : sim_format("%s%s", is_file ? LIBRARY "/" : "", meant);
    for (int kind = 0; kind < LIBRARY_COUNT; kind++) {
        library_clear(&libraries[kind]);
    }
    return copy;
}
