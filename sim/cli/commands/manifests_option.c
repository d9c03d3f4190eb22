#define _GNU_SOURCE /* memfd_create */
#include "sim/cli/commands/manifests_option.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "sim/base/json_value.h"
#include "sim/tools/import/job.h"
#include "sim/tools/search/sweep/plan.h"

/* Makes standard input a file in memory that has the bytes of `source`. The import and the processes that this one
 * starts can then read them again, and they reach no disk. Returns NULL, or an error. */
static const char *keep_as_standard_input(int source)
{
    const int copy = memfd_create("manifests", 0);
    /* Other processes may share the offset of a file, so it must not move. */
    const bool is_file = lseek(source, 0, SEEK_CUR) >= 0;
    char block[16384];
    ssize_t count = copy < 0 ? -1 : 1;
    off_t size_bytes = 0;
    for (; count > 0 && size_bytes >> 20 < IMPORT_MANIFESTS_MIB_MAX; size_bytes += count) {
        count = is_file ? pread(source, block, sizeof block, size_bytes)
                        : read(source, block, sizeof block);
        count = count > 0 && write(copy, block, (size_t)count) != count ? -1 : count;
    }
    const char *error = count > 0 ? "is too large; the limit is 256 MiB"
                        : count < 0 || dup2(copy, STDIN_FILENO) < 0 ? strerror(errno)
                                                                    : NULL;
    if (copy > STDIN_FILENO) {
        (void)close(copy);
    }
    return error;
}

/* Keeps the one input that can be read only once, such as a pipe, and calls it "-" from then on. */
static bool keep_stream(struct cli_words *paths, const char *output)
{
    bool has_stream = false;
    for (size_t index = 0; index < paths->count; index += 1) {
        const char *path = paths->items[index];
        const bool is_stdin = strcmp(path, "-") == 0;
        if (!is_stdin && (cli_is_missing(path) || path_is_file(path) || path_is_folder(path))) {
            continue;
        }
        if (is_stdin && cli_is_same_file("/dev/stdin", output)) {
            return cli_refuse("--manifests -: --out would overwrite this input");
        }
        const int source = is_stdin ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC);
        const char *error = source < 0       ? strerror(errno)
                            : has_stream     ? "only one input can be a pipe or standard input"
                            : isatty(source) ? "pipe the manifests into this command"
                                             : keep_as_standard_input(source);
        if (source > STDIN_FILENO) {
            (void)close(source);
        }
        if (error != NULL) {
            return cli_refuse("--manifests %s: %s", path, error);
        }
        paths->items[index] = "-";
        has_stream = true;
    }
    return true;
}

static void add_options(json_t *options, const char *name, const char *const *values, size_t count)
{
    for (size_t index = 0; index < count && values[index] != NULL; index += 1) {
        (void)json_array_append_new(options,
                                    json_pack("[so]", name, json_string_nocheck(values[index])));
    }
}

json_t *cli_manifests_list_options(const struct cli_manifests *manifests)
{
    const struct import_options *given = &manifests->choice.options;
    json_t *options = json_array();
    add_options(options, "--manifests", manifests->paths.items, manifests->paths.count);
    add_options(options, "--select", given->selections, given->selection_count);
    add_options(options, "--namespace", &given->namespace_name, 1);
    add_options(options, "--container", &given->container, 1);
    add_options(options, "--role", given->roles, given->role_count);
    for (size_t index = 0; index < given->config_count; index += 1) {
        add_options(options, "--config", &given->configs[index].file, 1);
    }
    add_options(options, "--settings", &(const char *){cli_settings_file_override()}, 1);
    return options;
}

static void rewind_inputs(const struct cli_inputs *inputs)
{
    for (size_t index = 0; index < inputs->paths.count; index += 1) {
        (void)fseek(inputs->files[index].stream, 0, SEEK_SET);
    }
}

/* Returns the supply for these sets and a combination's `own`, or NULL after printing an error. A load gets the
 * model of the same manifests. */
static json_t *import_for_sets(const struct cli_manifests *manifests,
                               const struct cli_inputs *inputs, const struct cli_sets *sets,
                               json_t *own)
{
    struct import_options options = manifests->choice.options;
    struct import_result result;
    json_t *texts = json_array();
    for (size_t index = 0; index < sets->count; index += 1) {
        (void)json_array_append_new(texts, json_string_nocheck(sets->list[index]));
    }
    (void)json_array_extend(texts, own);
    options.sets = texts;
    rewind_inputs(inputs);
    json_t *supply = import_supply(inputs->files, inputs->paths.count, &options, &result);
    if (supply != NULL && manifests->load.request != NULL) {
        rewind_inputs(inputs);
        json_t *model =
            import_model_of_files(inputs->files, inputs->paths.count, &options, &result);
        if (json_array_append_new(json_object_get(manifests->load.request, "models"), model) != 0) {
            json_decref(supply);
            supply = NULL;
        }
    }
    json_decref(texts);
    if (supply == NULL) {
        (void)cli_error("%s", result.error);
    }
    (void)json_object_set_new(supply, "options", cli_manifests_list_options(manifests));
    return supply;
}

static bool import_combinations(struct cli_manifests *manifests, const struct cli_inputs *inputs,
                                struct cli_sets *sets, const json_t *combinations)
{
    bool is_imported = true;
    sets->variants = json_object();
    for (size_t index = 0; is_imported && (index == 0 || index < json_array_size(combinations));
         index += 1) {
        json_t *own = json_array_get(combinations, index);
        sets->manifests = import_for_sets(manifests, inputs, sets, own);
        const char *digest =
            sim_json_get_text(json_object_get(sets->manifests, "record"), "digest");
        manifests->digest = 31 * manifests->digest + strtoull(digest, NULL, 16);
        is_imported =
            json_object_set_new(sets->variants, cli_keep(sweep_key("", own)), sets->manifests) == 0;
    }
    return is_imported;
}

static bool resolve_sets(struct cli_manifests *manifests, struct cli_sets *sets,
                         const char *const *paths, size_t path_count, const json_t *combinations)
{
    struct import_options *options = &manifests->choice.options;
    cli_import_choice_finish(&manifests->choice);
    if (manifests->paths.count == 0) {
        const bool has_selection = options->selection_count + options->role_count > 0 ||
                                   options->namespace_name != NULL || options->container != NULL;
        return has_selection
                   ? cli_refuse("--select, --namespace, --container and --role need --manifests")
                   : cli_sets_resolve(sets, paths, path_count);
    }
    for (size_t index = 0; index < path_count; index += 1) {
        if (cli_has_ending(paths[index], ".yaml") || cli_has_ending(paths[index], ".yml")) {
            return cli_refuse("%s is not a scenario; repeat --manifests for each file",
                              paths[index]);
        }
    }
    struct cli_inputs inputs = {.is_option = true};
    options->is_strict = true;
    options->command = cli_command_name;
    const bool is_imported =
        cli_sets_resolve_for_import(sets, options) &&
        keep_stream(&manifests->paths, manifests->output) &&
        cli_inputs_open(&inputs, &manifests->paths, "--out", manifests->output) &&
        import_combinations(manifests, &inputs, sets, combinations);
    cli_inputs_close(&inputs);
    return is_imported;
}

bool cli_manifests_resolve(struct cli_manifests *manifests, struct cli_sets *sets,
                           const char *const *paths, size_t path_count, const json_t *combinations)
{
    const bool has_manifests = manifests->paths.count > 0;
    const bool reads_file = has_manifests || cli_settings_file_is_in_use();
    if ((reads_file && !cli_settings_file_take(has_manifests ? CLI_SETTINGS_MANIFESTS : 0)) ||
        !cli_load_begin(&manifests->load, paths, path_count, sets, combinations, reads_file) ||
        !resolve_sets(manifests, sets, paths, path_count, combinations) ||
        !cli_load_plan(&manifests->load)) {
        return false;
    }
    const json_t *load_sets = json_object_get(cli_load_of(&manifests->load, 0, 0), "sets");
    for (size_t index = 0; combinations == NULL && index < json_array_size(load_sets); index += 1) {
        *SIM_APPEND_IN(sim_libc_alloc(), sets->list, sets->count, sets->capacity) =
            json_string_value(json_array_get(load_sets, index));
    }
    return true;
}
