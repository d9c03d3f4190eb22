#include "sim/search/sweep_inputs.h"

#include <inttypes.h>
#include <jansson.h>
#include <sys/stat.h>

#include "sim/base/failure.h"
#include "sim/cluster/world.h"

/* Records the file. Returns false if it was recorded before. */
static bool is_new_file(struct sweep_inputs *inputs, const char *path)
{
    struct stat about;
    if (stat(path, &about) != 0) {
        return true;
    }
    for (size_t i = 0; i < inputs->files.count; i++) {
        const struct sweep_file_id *other = &inputs->files.items[i];
        if (other->device == about.st_dev && other->inode == about.st_ino) {
            return false;
        }
    }
    *SIM_APPEND(inputs->files) = (struct sweep_file_id){about.st_dev, about.st_ino};
    return true;
}

bool sweep_inputs_add(struct sweep_inputs *inputs, struct script_options options,
                      struct sim_builder *error_out)
{
    struct script_about about;
    struct sim_world_spec spec;
    if (!is_new_file(inputs, options.path)) {
        return true;
    }
    struct sweep_source *source = SIM_APPEND(inputs->sources);
    sweep_source_read(options.path, source);
    options.text = source->text;
    const bool is_read = script_read_about(options.path, &about) == 0;
    *SIM_APPEND(inputs->scenarios) = (struct sweep_scenario){
        source->path, sim_copy_text(is_read && about.name != NULL ? about.name : options.path),
        sim_copy_text(source->digest), 1};
    const bool is_valid = is_read && script_read_spec(&options, &spec, about.error) == 0;
    if (is_valid) {
        inputs->valid_count += 1;
        sim_world_spec_clear(&spec);
    } else {
        sim_builder_text(error_out, about.error);
    }
    script_about_clear(&about);
    return is_valid;
}

bool sweep_inputs_check_names(const struct sweep_inputs *inputs, struct sim_builder *error_out)
{
    const struct sweep_scenario *scenarios = inputs->scenarios.items;
    for (size_t i = 0; i < inputs->scenarios.count; i++) {
        for (size_t k = 0; k < i; k++) {
            if (strcmp(scenarios[i].name, scenarios[k].name) == 0) {
                return sim_fail(error_out, "two scenarios are named %s: %s and %s",
                                scenarios[i].name, scenarios[k].path, scenarios[i].path);
            }
        }
    }
    return true;
}

static char *dump_json_and_release(json_t *list)
{
    char *text = json_dumps(list, JSON_COMPACT);
    json_decref(list);
    return text;
}

char *sweep_scenarios_json(const struct sweep_plan *plan)
{
    json_t *list = json_array();
    for (size_t i = 0; i < plan->scenario_count; i++) {
        const struct sweep_scenario *scenario = &plan->scenarios[i];
        json_array_append_new(list, json_pack("{ss ss ss si}", "path", scenario->path, "name",
                                              scenario->name, "digest", scenario->digest, "weight",
                                              (int)scenario->weight));
    }
    return dump_json_and_release(list);
}

char *sweep_params_json(const struct script_options *options, uint64_t memory_mib)
{
    json_t *list = json_array();
    for (size_t i = 0; i < options->set_count; i++) {
        json_array_append_new(list, json_string(options->sets[i]));
    }
    for (size_t i = 0; i < options->without_count; i++) {
        json_array_append_new(
            list, json_sprintf("--without %s", sim_property_name(options->withouts[i])));
    }
    if (options->is_no_loss) {
        json_array_append_new(list, json_string("--no-loss"));
    }
    if (options->driver != NULL) {
        json_array_append_new(list, json_sprintf("--live %s%s", options->driver,
                                                 options->is_compared ? " --compare" : ""));
    }
    if (memory_mib > 0) {
        json_array_append_new(list, json_sprintf("--memory %" PRIu64, memory_mib));
    }
    return dump_json_and_release(list);
}
