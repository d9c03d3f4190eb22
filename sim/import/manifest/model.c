/* Converts the model to the JSON document that sim/search/preflight/native.lua describes. */
#include "sim/base/json_value.h"
#include "sim/import/manifest/manifest.h"

/* These settings are not simulated, but their values are no credentials and help to explain a finding. */
static const char PUBLIC_SETTINGS[] =
    "ARC_CLUSTER_ENABLED ARC_CLUSTER_ROLE ARC_CLUSTER_SEEDS ARC_CLUSTER_RAFT_BOOTSTRAP "
    "ARC_CLUSTER_COORDINATOR_ADDR ARC_CLUSTER_ADVERTISE_ADDR ARC_STORAGE_LOCAL_PATH "
    "ARC_SERVER_PORT ARC_CLUSTER_CONTROL_ADDR";

static json_t *texts_json(const import_texts *texts)
{
    json_t *list = json_array();
    for (size_t index = 0; index < texts->count; index += 1) {
        (void)json_array_append_new(list, sim_json_text(texts->items[index]));
    }
    return list;
}

/* Adds the line of each key below `value` to `lines`. A list element has the line of its first key. */
static void add_lines(const struct manifest_document *document, json_t *value, const char *path,
                      json_t *lines)
{
    struct import_job *job = document->job;
    for (size_t index = 0;
         index < json_array_size(value) && import_check_memory(job, document->item.place);
         index += 1) {
        json_t *element = json_array_get(value, index);
        const char *first_key = json_object_iter_key(json_object_iter(element));
        if (first_key != NULL) {
            const size_t line = import_key_location(&document->item, element, first_key).line;
            (void)json_object_set_new_nocheck(lines, import_format(job, "%s%zu", path, index + 1),
                                              sim_json_count(line));
            add_lines(document, element, import_format(job, "%s%zu.", path, index + 1), lines);
        }
    }
    for (void *pair = json_object_iter(value);
         pair != NULL && import_check_memory(job, document->item.place);
         pair = json_object_iter_next(value, pair)) {
        const char *key = json_object_iter_key(pair);
        const size_t line = import_key_location(&document->item, value, key).line;
        (void)json_object_set_new_nocheck(lines, import_format(job, "%s%s", path, key),
                                          sim_json_count(line));
        add_lines(document, json_object_iter_value(pair), import_format(job, "%s%s.", path, key),
                  lines);
    }
}

/* Returns and numbers the objects that a second import needs. */
static json_t *objects_json(const struct manifests *manifests)
{
    json_t *objects = json_array();
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        struct manifest_document *document = manifests->documents.items[index];
        const struct import_parsed_object *item = &document->item;
        if (item->value == NULL || document->is_replaced ||
            (import_is_in_word_list(document->kind, "ConfigMap Secret") &&
             !import_is_config_source_used(manifests->job, document->kind, document->name))) {
            continue;
        }
        json_t *lines = json_object();
        add_lines(document, item->value, "", lines);
        (void)json_array_append_new(objects,
                                    json_pack("{sO so so so}", "value", item->value, "file",
                                              sim_json_text(item->place.file), "line",
                                              sim_json_count(item->place.line), "lines", lines));
        document->object_number = json_array_size(objects);
    }
    return objects;
}

static json_t *settings_json(const struct import_workload_setup *setup)
{
    json_t *settings = json_object();
    for (size_t index = 0; index < setup->settings.count; index += 1) {
        const struct import_setting *setting = &setup->settings.items[index];
        const bool is_simulated = setting->key != NULL && setting->text[0] != '\0';
        const bool is_public =
            !setting->is_secret &&
            (is_simulated || import_is_in_word_list(setting->variable, PUBLIC_SETTINGS));
        const char *value = setup_setting_value(setup, setting->variable, NULL);
        (void)json_object_set_new(
            settings, setting->variable,
            json_pack("{so ss? sb sb}", is_public ? "value" : "private_value", sim_json_text(value),
                      "pair", is_simulated ? import_setting_as_lua_pair(setup->job, setting) : NULL,
                      "is_variable", setting->is_variable, "is_in_command",
                      setting->is_in_command || setting->is_option));
    }
    return settings;
}

static json_t *volume_json(const struct manifest_controller *controller)
{
    const struct manifest_volume *volume = &controller->volume;
    const struct import_workload_setup *setup = controller->setup;
    const struct import_setting *path = setup_find_setting(setup, "ARC_STORAGE_LOCAL_PATH");
    const bool is_public = setup_knows_data_directory(setup) && (path == NULL || !path->is_secret);
    return json_pack("{ss so so* sb so}", "kind", volume->kind != NULL ? volume->kind : "none",
                     "name", sim_json_text(volume->name), "bytes",
                     volume->size_bytes > 0 ? sim_json_count(volume->size_bytes) : NULL,
                     "is_pinned", volume->is_pinned, "directory",
                     sim_json_text(is_public ? setup_data_directory(setup) : NULL));
}

static json_t *workload_json(const struct manifest_controller *controller)
{
    const struct import_workload_setup *setup = controller->setup;
    const struct manifest_document *service = controller->headless_service;
    json_t *pods = json_array(), *budgets = json_array();
    for (size_t index = 0; index < setup->nodes.count; index += 1) {
        const struct import_node *node = setup->nodes.items[index];
        (void)json_array_append_new(pods,
                                    json_pack("{ss ss ss}", "name", node->name, "id", node->id,
                                              "role", import_role_name(node->role)));
    }
    for (size_t index = 0; index < controller->budgets.count; index += 1) {
        (void)json_array_append_new(
            budgets, sim_json_count(controller->budgets.items[index]->object_number));
    }
    size_t container_index = 0;
    while (json_array_get(controller->container->parent->value, container_index) !=
           setup->container) {
        container_index += 1;
    }
    const struct sim_json_member members[] = {
        {"kind", sim_json_text(controller->document->kind)},
        {"name", sim_json_text(controller->base.name)},
        {"namespace", sim_json_text(controller->base.namespace_name)},
        {"object", sim_json_count(controller->document->object_number)},
        {"container", sim_json_text(import_json_string(setup->container, "name"))},
        {"container_index", sim_json_count(container_index + 1)},
        {"image", sim_json_text(import_json_string(setup->container, "image"))},
        {"release", json_string(rp_release_name(setup->release))},
        {"version", sim_json_text(setup->version)},
        {"replicas", json_integer(controller->replicas)},
        {"role", json_string(import_role_name(controller->new_pod.role))},
        {"pods", pods},
        {"node_ids", texts_json(&controller->node_ids)},
        {"pairs", texts_json(&controller->pairs)},
        {"config", sim_json_text(setup->lua_config)},
        {"is_on_delete", json_boolean(controller->is_on_delete)},
        {"replacement_s", json_integer(controller->replacement_s)},
        {"volume", volume_json(controller)},
        {"headless_service", service != NULL ? sim_json_count(service->object_number) : NULL},
        {"budgets", budgets},
        {"settings", settings_json(setup)},
        {0},
    };
    return sim_json_set(json_object(), members);
}

static json_t *notes_json(const struct import_job *job)
{
    static const char *const names[] = {[IMPORT_SEVERE] = "severe",
                                        [IMPORT_WARNING] = "warning",
                                        [IMPORT_SIMULATED] = "simulated",
                                        [IMPORT_ASSUMED] = "assumed",
                                        [IMPORT_IGNORED] = "ignored"};
    json_t *sections = json_object();
    for (size_t section = 0; section < IMPORT_ROWS(names); section += 1) {
        json_t *notes = json_array();
        for (size_t index = 0; index < job->notes[section].count; index += 1) {
            const struct import_note *note = job->notes[section].items[index];
            (void)json_array_append_new(notes,
                                        json_pack("{so so}", "text", sim_json_text(note->text),
                                                  "workloads", texts_json(&note->subjects)));
        }
        (void)json_object_set_new(sections, names[section], notes);
    }
    return sections;
}

static json_t *problems_json(const struct import_job *job)
{
    json_t *list = json_array();
    for (size_t index = 0; index < job->problems.count; index += 1) {
        const struct import_problem *problem = &job->problems.items[index];
        (void)json_array_append_new(
            list,
            json_pack("{so so ss* ss* ss* so*}", "text", sim_json_text(problem->text), "remedy",
                      sim_json_text(problem->remedy), "workload", problem->workload, "field",
                      problem->field, "value", problem->value, "object",
                      problem->object_number > 0 ? sim_json_count(problem->object_number) : NULL));
    }
    return list;
}

/* Ends the job. Takes over `objects`, which may be NULL. */
static json_t *finish_model(struct manifests *manifests, json_t *objects)
{
    struct import_job *job = manifests->job;
    const size_t *counts = manifests->cluster.node_counts;
    json_t *model = NULL;
    (void)import_own_json(job, objects);
    if (!import_has_failed(job) && manifest_finish_cluster_model(manifests)) {
        json_t *workloads = json_array();
        for (size_t index = 0; index < manifests->controllers.count; index += 1) {
            (void)json_array_append_new(workloads,
                                        workload_json(manifests->controllers.items[index]));
        }
        const struct sim_json_member members[] = {
            {"objects", json_incref(objects)},
            {"application", sim_json_text(import_application_name(
                                job, manifests->controllers.items[0]->base.name))},
            {"counts",
             json_pack("{si si si}", "writers", (int)counts[IMPORT_WRITER], "readers",
                       (int)counts[IMPORT_READER], "compactors", (int)counts[IMPORT_COMPACTOR])},
            {"configs", texts_json(&manifests->cluster.configs)},
            {"cluster_keys", texts_json(&manifests->cluster.keys)},
            {"notes", notes_json(job)},
            {"problems", problems_json(job)},
            {"workloads", workloads},
            {0},
        };
        model = sim_json_set(json_object(), members);
    }
    (void)import_job_end(job);
    import_result_clear(job->result);
    return model;
}

json_t *import_model_of_files(const struct import_file *files, size_t file_count,
                              const struct import_options *options,
                              struct import_result *result_out)
{
    struct import_job job;
    import_job_begin(&job, options, result_out);
    struct manifests manifests = {.job = &job, .keeps_config_sources = true};
    return finish_model(
        &manifests, manifest_read(&manifests, files, file_count) ? objects_json(&manifests) : NULL);
}

json_t *import_model_of_objects(const json_t *objects, const struct import_options *options,
                                struct import_result *result_out)
{
    struct import_job job;
    import_job_begin(&job, options, result_out);
    struct manifests manifests = {.job = &job};
    (void)manifest_read_objects(&manifests, objects);
    return finish_model(&manifests, NULL);
}
