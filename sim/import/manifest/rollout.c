/* Writes a scenario that rolls out all controllers of the model under load, and its summary. */
#include <inttypes.h>

#include "sim/import/manifest/manifest.h"

#define TIMEOUT_MIN_S 600
#define TIMEOUT_MAX_S 86400

static const char CLIENT[] =
    "\n"
    "    -- The client reaches a writer whose pod is ready, and keeps that connection while the "
    "pod terminates.\n"
    "    local writer\n"
    "    local function serves(node)\n"
    "      local pod = node:pod()\n"
    "      if not (pod and node:up()) then return node:up() end\n"
    "      return pod.state == \"Terminating\" and node == writer or pod.state == \"Running\" and "
    "pod.ready\n"
    "    end\n"
    "    c:every(c.params.every, function()\n"
    "      for _, node in ipairs(c:writers()) do\n"
    "        if not (writer and serves(writer)) then writer = serves(node) and node or nil end\n"
    "      end\n"
    "      if writer then writer:flush{ bytes = c.params.bytes } end\n"
    "    end)\n";

static const char IS_UPDATED[] =
    "\n"
    "    local function is_updated(set, count)\n"
    "      local status = set:status()\n"
    "      return status.updatedReplicas >= count and status.availableReplicas == status.replicas\n"
    "    end\n";

/* Returns how long it may take to replace all pods one after another, rounded up to whole minutes. */
static int64_t rollout_timeout_s(const struct manifest_controller *controller)
{
    const int64_t timeout_s = (controller->replicas * controller->replacement_s + 59) / 60 * 60;
    return import_min(import_max(timeout_s, TIMEOUT_MIN_S), TIMEOUT_MAX_S);
}

static void write_controller(const struct manifest_controller *controller)
{
    struct sim_builder *lua = &controller->job->scenario;
    sim_builder_format(lua, "\n    c:%s{\n      name = \"%s\",\n      replicas = %" PRId64 ",\n",
                       controller->base.kind == IMPORT_STATEFULSET ? "statefulset" : "deployment",
                       controller->base.name, controller->replicas);
    if (controller->replicas > 0) {
        sim_builder_format(lua, "      nodes = %s,\n",
                           import_lua_strings(controller->job, &controller->node_ids));
    }
    sim_builder_format(lua, "      role = \"%s\", -- of new pods\n",
                       import_role_name(controller->new_pod.role));
    for (size_t index = 0; index < controller->pairs.count; index += 1) {
        sim_builder_format(lua, "      %s,\n", controller->pairs.items[index]);
    }
    if (controller->setup->lua_config != NULL) {
        sim_builder_format(lua, "      config = %s,\n", controller->setup->lua_config);
    }
    sim_builder_text(lua, "    }\n");
}

/* Writes the step that begins the rollout into the scenario, and the step that waits for it into `waits`. */
static void write_rollout(const struct manifest_controller *controller, struct sim_builder *waits)
{
    struct sim_builder *lua = &controller->job->scenario;
    const char *name = controller->base.name;
    const char *timeout =
        import_lua_duration(controller->job, rollout_timeout_s(controller) * 1000);
    sim_builder_format(lua, "    c:controller(\"%s\"):rollout{ wait = false }\n", name);
    if (!controller->is_on_delete) {
        sim_builder_format(waits, "    c:controller(\"%s\"):wait(\"%s\")\n", name, timeout);
        return;
    }
    sim_builder_format(lua,
                       "    c:go(function() -- With OnDelete an operator deletes the pods.\n"
                       "      local set = c:controller(\"%s\")\n"
                       "      for ordinal = %" PRId64 ", 0, -1 do\n"
                       "        set:pod(ordinal):delete_pod()\n"
                       "        c:wait(function() return is_updated(set, %" PRId64
                       " - ordinal) end, "
                       "\"%s\", \"the pod is replaced\")\n"
                       "      end\n"
                       "    end)\n",
                       name, controller->replicas - 1, controller->replicas, timeout);
    sim_builder_format(waits,
                       "    c:wait(function() return is_updated(c:controller(\"%s\"), %" PRId64
                       ") end, \"%s\", \"all pods are replaced\")\n",
                       name, controller->replicas, timeout);
}

static void write_steps(const struct manifests *manifests)
{
    struct sim_builder *lua = &manifests->job->scenario, waits = {0};
    bool has_on_delete = false;
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        write_controller(manifests->controllers.items[index]);
        has_on_delete |= manifests->controllers.items[index]->is_on_delete;
    }
    sim_builder_format(
        lua,
        "%s%s\n    -- All workloads roll out together, as with `helm upgrade`. Edit these "
        "steps as you like.\n    c:sleep(\"30s..35s\")\n",
        CLIENT, has_on_delete ? IS_UPDATED : "");
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        if (!manifests->controllers.items[index]->is_held) {
            write_rollout(manifests->controllers.items[index], &waits);
        }
    }
    sim_builder_append(lua, sim_builder_view(&waits));
    sim_builder_clear(&waits);
}

/* c:settle ignores a node with replication off, so add a check: queries on that node miss the other nodes' files. */
static void write_final_checks(const struct manifests *manifests)
{
    struct import_job *job = manifests->job;
    import_texts names = {0};
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        const struct manifest_controller *controller = manifests->controllers.items[index];
        if (setup_flag_is_off(controller->setup, "ARC_CLUSTER_REPLICATION_ENABLED") &&
            controller->new_pod.role != IMPORT_COMPACTOR) {
            *IMPORT_APPEND(job, names) = controller->base.name;
        }
    }
    if (names.count == 0) {
        sim_builder_text(&job->scenario, "    c:settle(\"5m\")\n");
        return;
    }
    sim_builder_format(
        &job->scenario,
        "    local files = c:manifest()\n"
        "    c:settle(\"5m\")\n"
        "    for _, name in ipairs%s do\n"
        "      for _, n in ipairs(c:controller(name):pods()) do\n"
        "        local has_all = true\n"
        "        for _, file in ipairs(files) do has_all = has_all and n:has(file.path) end\n"
        "        c:check(has_all, \"replication is off, so queries on \" .. n.id .. \" miss "
        "files\")\n"
        "      end\n"
        "    end\n",
        import_lua_strings(job, &names));
}

static void write_scenario(const struct manifests *manifests)
{
    struct import_job *job = manifests->job;
    const char *application =
        import_application_name(job, manifests->controllers.items[0]->base.name);
    struct import_scenario_header heading = {
        .application = application,
        .purpose = "rollout",
        .about = import_format(job, "The pods of %s are replaced under load.", application),
        .more_params = "",
    };
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        heading.span_s += rollout_timeout_s(manifests->controllers.items[index]);
    }
    sim_builder_format(&job->summary, "%s: %s\n", job->input_name,
                       import_format_count(job, manifests->documents.count, "object"));
    import_write_notes(job, &job->summary);
    sim_builder_format(&job->scenario, "-- Written by `replisim import-k8s` from %s.\n",
                       job->input_name);
    import_write_notes(job, &job->scenario);
    import_begin_scenario(job, &manifests->cluster, &heading);
    write_steps(manifests);
    write_final_checks(manifests);
    sim_builder_text(&job->scenario, IMPORT_SCENARIO_END);
}

static bool check_rollout_replaces_pods(const struct manifests *manifests)
{
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        const struct manifest_controller *controller = manifests->controllers.items[index];
        if (controller->replicas > 0 && !controller->is_held) {
            return true;
        }
    }
    return IMPORT_REFUSE(manifests->job,
                         "a rollout would replace no pod, because of `partition` or `paused`");
}

bool import_manifests(const struct import_file *files, size_t file_count,
                      const struct import_options *options, struct import_result *result_out)
{
    struct import_job job;
    import_job_begin(&job, options, result_out);
    struct manifests manifests = {.job = &job};
    if (manifest_read(&manifests, files, file_count) && check_rollout_replaces_pods(&manifests) &&
        manifest_finish_cluster_model(&manifests)) {
        write_scenario(&manifests);
    }
    return import_job_end(&job);
}
