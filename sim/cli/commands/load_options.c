#include "sim/cli/commands/load_options.h"

#include <string.h>

#include "sim/base/json_value.h"
#include "sim/cli/commands/settings_file.h"
#include "sim/script/script.h"
#include "sim/tools/check/native.h"

bool cli_is_load_option(const char *name)
{
    static const struct cli_option ROWS[] = {CLI_SCENARIO_LOAD_OPTIONS, {0}};
    return cli_option_find(&(struct cli_command){.options = ROWS}, rp_view_text(name)) != NULL;
}

json_t *cli_load_options(void)
{
    const struct cli_given *given = cli_given_options();
    json_t *options = json_object();
    for (size_t index = 0; index < given->count; index++) {
        const char *name = given->items[index].name;
        if (cli_is_load_option(name)) {
            const char *key = strcmp(name, "--file-size") == 0 ? "file_size" : name + strlen("--");
            (void)json_object_set_new(options, key, sim_json_text(given->items[index].value));
        }
    }
    return options;
}

/* Returns a run_load.Scenario. One that cannot be read has no `params`, and its run reports the error. */
static json_t *read_scenario(const char *path)
{
    struct script_about about;
    cli_watch_script(path);
    const bool is_read = script_read_about(path, &about) == 0;
    cli_watch_end();
    json_t *scenario = json_pack("{so so*}", "name",
                                 sim_json_text(is_read && about.name != NULL ? about.name : path),
                                 "params", is_read ? json_loads(about.params_json, 0, NULL) : NULL);
    script_about_clear(&about);
    return scenario;
}

/* Calls a function of run_load.lua with the options so far. Returns its answer, or NULL after printing its refusal. */
static json_t *ask(const char *function, json_t *request)
{
    (void)json_object_set_new(request, "options", cli_load_options());
    json_t *answer = preflight_run_load(function, json_incref(request));
    const char *refusal = json_string_value(json_object_get(answer, "refusal"));
    if (refusal != NULL) {
        (void)cli_refuse("%s", refusal);
        json_decref(answer);
    }
    return refusal == NULL ? answer : NULL;
}

bool cli_load_begin(struct cli_load *load, const char *const *paths, size_t path_count,
                    const struct cli_sets *sets, const json_t *combinations, bool reads_file)
{
    json_t *typed = cli_load_options();
    const bool may_have_load =
        reads_file || json_object_size(typed) > 0 || cli_has_option("--vary");
    json_decref(typed);
    if (!may_have_load) {
        return true;
    }
    json_t *scenarios = json_array();
    for (size_t index = 0; index < path_count; index++) {
        (void)json_array_append_new(scenarios, read_scenario(paths[index]));
    }
    json_t *request =
        json_pack("{so so* s[]}", "scenarios", scenarios, "combinations",
                  cli_has_option("--vary") ? json_deep_copy(combinations) : NULL, "models");
    json_t *texts = json_array();
    for (size_t index = 0; index < sets->count; index++) {
        (void)json_array_append_new(texts, json_string_nocheck(sets->list[index]));
    }
    (void)json_object_set_new(request, "sets", texts);
    json_t *survey = ask("survey", request);
    const bool takes_load = json_is_true(json_object_get(survey, "takes_load"));
    const bool is_valid =
        survey != NULL && (!takes_load || !reads_file || cli_settings_file_take(CLI_SETTINGS_LOAD));
    json_t *options = cli_load_options();
    if (json_object_size(options) > 0 || json_is_true(json_object_get(survey, "needs_load"))) {
        load->request = json_incref(request);
    }
    json_decref(options);
    json_decref(survey);
    json_decref(request);
    return is_valid;
}

bool cli_load_plan(struct cli_load *load)
{
    if (load->request == NULL) {
        return true;
    }
    load->plan = ask("plan", load->request);
    (void)json_object_del(load->request, "models");
    return load->plan != NULL;
}

json_t *cli_load_of(const struct cli_load *load, size_t path_index, size_t combination_index)
{
    return json_array_get(json_array_get(json_object_get(load->plan, "runs"), path_index),
                          combination_index);
}

json_t *cli_load_lines(const struct cli_load *load)
{
    json_t *lines = json_array(), *settings = cli_settings_file_lines();
    (void)json_array_extend(lines, json_object_get(load->plan, "lines"));
    (void)json_array_extend(lines, settings);
    json_decref(settings);
    return lines;
}
