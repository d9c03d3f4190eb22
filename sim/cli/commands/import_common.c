#include "sim/cli/commands/import_common.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "protocol/base/table.h"
#include "protocol/release_version.h"
#include "sim/base/json_value.h"
#include "sim/base/text.h"

#define SKIPPED_BYTES_MAX ((size_t)256 << 20)

void cli_import_choice_finish(struct cli_import_choice *choice)
{
    choice->options.selections = choice->selections.items;
    choice->options.selection_count = choice->selections.count;
    choice->options.roles = choice->roles.items;
    choice->options.role_count = choice->roles.count;
}

bool cli_check_role_rule(const char *value)
{
    return import_is_role_rule(value) ||
           cli_refuse("--role %s: expected NAME=writer, NAME=reader or NAME=compactor", value);
}

/* Does not warn if the release is only approximated, because the import prints that warning. */
bool cli_check_release(const char *value)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    return rp_release_resolve(rp_view_text(value), &release, note) ||
           cli_take_release(value, &release);
}

static const char *advise_rendering(const struct cli_inputs *inputs, const char *what,
                                    const char *command)
{
    const bool needs_option = inputs->is_option && strcmp(cli_command_name, "lag") != 0;
    return cli_keep(sim_format("is %s; render it first: %s | replisim %s %s-", what, command,
                               cli_command_name, needs_option ? "SCENARIO --manifests " : ""));
}

static bool has_manifest_ending(const char *path)
{
    return cli_has_ending(path, ".yaml") || cli_has_ending(path, ".yml") ||
           cli_has_ending(path, ".json");
}

/* Appends the manifests of a directory as `kubectl apply -f DIRECTORY` finds them: sorted, and without empty files and
 * subdirectories. Returns NULL, or an error message. */
static const char *list_directory(const char *directory, struct cli_inputs *inputs)
{
    struct path_list entries, *paths = &inputs->paths;
    const size_t count_before = paths->count;
    bool has_subdirectory = false;
    const char *error = path_list_folder(directory, &entries) ? NULL : strerror(errno);
    for (size_t index = 0; index < entries.count && error == NULL; index += 1) {
        const char *path = entries.items[index], *name = path_name(path);
        struct stat about;
        if (strcmp(name, "Chart.yaml") == 0) {
            error = advise_rendering(inputs, "a Helm chart", "helm template NAME CHART");
        } else if (strcmp(name, "kustomization.yaml") == 0 ||
                   strcmp(name, "kustomization.yml") == 0) {
            error = advise_rendering(inputs, "a kustomization", "kubectl kustomize DIRECTORY");
        } else if (has_manifest_ending(path) &&
                   (stat(path, &about) != 0 || (!S_ISDIR(about.st_mode) && about.st_size > 0))) {
            path_list_add(paths, path);
        } else if (name[0] != '.' && path_is_folder(path)) {
            has_subdirectory = true;
        }
    }
    if (has_subdirectory && error == NULL && paths->count > count_before) {
        (void)cli_error("warning: %s: its subdirectories are not read; name them too", directory);
    }
    path_list_clear(&entries);
    return error != NULL || paths->count > count_before
               ? error
               : "has no file that ends in .yaml, .yml or .json; subdirectories are not read";
}

/* Returns NULL, or the reason why the file cannot be used. */
static const char *open_file(struct import_file *file, bool is_option, const char *output_option,
                             const char *output)
{
    static bool is_stdin_taken;
    if (strcmp(file->name, "-") == 0) {
        if (is_stdin_taken) {
            return "standard input can be only one of the files";
        }
        is_stdin_taken = !is_option;
        *file = (struct import_file){"standard input", stdin};
        return NULL;
    }
    if (path_is_folder(file->name)) {
        return "is a directory; --events and --pods take one file each";
    }
    if (cli_is_same_file(file->name, output)) {
        return cli_keep(sim_format("%s would overwrite it", output_option));
    }
    file->stream = fopen(file->name, "rb");
    return file->stream == NULL ? strerror(errno) : NULL;
}

bool cli_inputs_open(struct cli_inputs *inputs, const struct cli_words *manifests,
                     const char *output_option, const char *output)
{
    const char *name = NULL, *cause = NULL;
    for (size_t index = 0; index < manifests->count && cause == NULL; index += 1) {
        name = manifests->items[index];
        if (strcmp(name, "-") != 0 && path_is_folder(name)) {
            cause = list_directory(name, inputs);
        } else {
            path_list_add(&inputs->paths, name);
        }
    }
    inputs->files = sim_calloc(inputs->paths.count + 1, sizeof *inputs->files);
    for (size_t index = 0; index < inputs->paths.count && cause == NULL; index += 1) {
        name = inputs->files[index].name = inputs->paths.items[index];
        cause = open_file(&inputs->files[index], inputs->is_option, output_option, output);
    }
    if (cause != NULL) {
        (void)cli_error("%s: %s", name, cause);
    }
    return cause == NULL;
}

/* Returns true if the set `seen` lacked the file, by whichever path it is reached, and adds it. */
static bool visit(json_t *seen, const char *path)
{
    struct stat about;
    if (path == NULL || stat(path, &about) != 0) {
        return false;
    }
    char key[48];
    (void)snprintf(key, sizeof key, "%ju %ju", (uintmax_t)about.st_dev, (uintmax_t)about.st_ino);
    return json_object_get(seen, key) == NULL && json_object_set_new(seen, key, json_true()) == 0;
}

/* Returns a hash of the unseen manifests at or below a path, or 0 if there are none. What cannot be read counts by its
 * name. */
static uint64_t hash_unseen(const char *path, json_t *seen)
{
    if (path_name(path)[0] == '.' || !visit(seen, path)) {
        return 0;
    }
    const uint64_t name_hash = rp_table_hash(rp_view_text(path_name(path)));
    struct path_list entries = {0};
    struct sim_text text;
    uint64_t hash = 0;
    if (path_is_folder(path)) {
        hash = path_list_folder(path, &entries) ? 0 : name_hash;
    } else if (has_manifest_ending(path) && path_is_file(path)) {
        const bool is_read = sim_text_read_any(path, SKIPPED_BYTES_MAX, &text) == 0;
        hash = is_read ? rp_table_hash(rp_view_make(text.bytes, text.length_bytes)) : name_hash;
        sim_text_clear(&text);
    }
    for (size_t index = 0; index < entries.count; index += 1) {
        hash += hash_unseen(entries.items[index], seen);
    }
    path_list_clear(&entries);
    return hash;
}

json_t *cli_list_skipped_folders(const struct cli_words *manifests, const char *output)
{
    json_t *skipped = json_array(), *seen = json_object();
    (void)visit(seen, output);
    for (size_t index = 0; index < manifests->count; index += 1) {
        (void)visit(seen, manifests->items[index]);
    }
    for (size_t index = 0; index < manifests->count; index += 1) {
        struct path_list entries;
        (void)path_list_folder(manifests->items[index], &entries);
        for (size_t at = 0; at < entries.count; at += 1) {
            const char *path = entries.items[at];
            const uint64_t hash = path_is_folder(path) ? hash_unseen(path, seen) : 0;
            if (hash != 0) {
                (void)json_array_append_new(skipped, json_pack("{so sI}", "name",
                                                               sim_json_text(path_name(path)),
                                                               "content", (json_int_t)(hash >> 1)));
            }
        }
        path_list_clear(&entries);
    }
    json_decref(seen);
    return skipped;
}

void cli_inputs_close(struct cli_inputs *inputs)
{
    for (size_t index = 0; inputs->files != NULL && index < inputs->paths.count; index += 1) {
        FILE *stream = inputs->files[index].stream;
        if (stream != NULL && stream != stdin) {
            (void)fclose(stream);
        }
    }
    path_list_clear(&inputs->paths);
    free(inputs->files);
    *inputs = (struct cli_inputs){.files = NULL};
}
