#include "sim/cli/commands/check_scenarios.h"

#include "sim/base/json_value.h"
#include "sim/cli/common/ownership.h"
#include "sim/script/script.h"

/* Returns the preflight.ScenarioFile of a path, or NULL after printing an error. */
static json_t *read_scenario(const char *path)
{
    struct script_about about;
    json_t *file = NULL;
    cli_watch_script(path);
    const bool is_read = script_read_about(path, &about) == 0;
    cli_watch_end();
    if (is_read) {
        file =
            json_pack("{so so so?}", "name", sim_json_text(about.name), "path",
                      json_string_nocheck(path), "params", json_loads(about.params_json, 0, NULL));
    } else {
        (void)cli_error("%s", about.error);
    }
    script_about_clear(&about);
    return file;
}

/* Returns false after printing an error. */
static bool add_scenario(const char *path, json_t *files)
{
    json_t *file = read_scenario(path);
    const char *name = sim_json_get_text(file, "name");
    bool is_good = file != NULL;
    for (size_t index = 0; is_good && index < json_array_size(files); index += 1) {
        const json_t *other = json_array_get(files, index);
        is_good = strcmp(sim_json_get_text(other, "name"), name) != 0 ||
                  cli_refuse("two scenarios are named %s: %s and %s", name,
                             sim_json_get_text(other, "path"), path);
    }
    (void)json_array_append_new(files, file);
    return is_good;
}

/* Skips the scenarios that a check wrote into --out, and refuses any other there. */
bool cli_check_find_scenarios(const char *folder, const char *out, json_t *files)
{
    /* A gate must not run the bundled scenarios in place of a missing folder, as `sweep` does. */
    if (!path_is_folder(folder)) {
        return cli_refuse("--scenarios %s: is not a directory", folder);
    }
    struct path_list found = {0};
    bool is_good = cli_scenarios_find(&found, folder);
    for (size_t index = 0; is_good && index < found.count; index += 1) {
        const char *path = found.items[index], *name = path_name(path);
        if (!cli_is_same_file(cli_keep(sim_format("%.*s.", (int)(name - path), path)), out)) {
            is_good = add_scenario(path, files);
        } else if (cli_folder_has_foreign(out, name)) {
            is_good =
                cli_refuse("--out %s: holds the scenario %s; choose another directory", out, path);
        }
    }
    path_list_clear(&found);
    return is_good && ((json_array_size(files) > 0 && !cli_is_same_file(folder, out)) ||
                       cli_refuse("--out %s: holds the scenarios; choose another directory", out));
}

bool cli_check_find_built_in(json_t *files)
{
    static const struct {
        const char *name, *template;
    } BUILT_IN[] = {
        {"steady", "scenarios/" CLI_TEMPLATES "/steady.lua"},
        {"lost-volume", "scenarios/" CLI_TEMPLATES "/lost_volume.lua"},
    };
    for (size_t row = 0; row < sizeof BUILT_IN / sizeof BUILT_IN[0]; row += 1) {
        json_t *file = read_scenario(cli_data_path(BUILT_IN[row].template));
        if (file == NULL) {
            return cli_refuse("--from needs the share folder of the installation");
        }
        /* The commands name the template, so that they work on any host. */
        (void)json_object_set(file, "source", json_object_get(file, "path"));
        (void)json_object_set(file, "path", json_object_get(file, "name"));
        (void)json_object_set_new(file, "name", json_string(BUILT_IN[row].name));
        (void)json_array_append_new(files, file);
    }
    return true;
}

json_t *cli_check_import_supply(const json_t *model, const struct cli_manifests *manifests,
                                const struct preflight_sweeps *sweeps, const char *release)
{
    struct import_result result;
    json_t *supply = preflight_import_supply(sweeps, json_object_get(model, "objects"),
                                             &manifests->choice.options, &result);
    if (supply == NULL) {
        (void)cli_error("%s", result.error);
        return NULL;
    }
    json_t *run_options = cli_manifests_list_options(manifests);
    if (release != NULL) {
        (void)json_array_append_new(run_options, json_pack("[ss]", "--release", release));
    }
    (void)json_object_set_new(supply, "options", run_options);
    return supply;
}
