/* Writes the scenario of manifests, and its summary. */
#include <inttypes.h>

#include "sim/import/manifest/manifest.h"

#define TIMEOUT_MIN_S   600
#define TIMEOUT_MAX_S   86400
#define NODES_SHOWN_MAX 6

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

static const struct manifest_controller *controller_at(const struct manifests *manifests,
                                                       size_t index)
{
    return manifests->controllers.items[index];
}

static struct import_list ids_of(const struct import_setup *setup)
{
    struct import_list ids = {NULL, 0, 0};
    for (size_t index = 0; index < setup->nodes.count; index += 1) {
        const struct import_node *node = setup->nodes.items[index];
        import_append_text(setup->container.job, &ids, node->id);
    }
    return ids;
}

static void name_nodes(const struct manifest_controller *controller, size_t *counts)
{
    struct import_job *job = controller->document->job;
    for (int ordinal = 0; ordinal < controller->replicas; ordinal += 1) {
        const enum import_role role = controller->roles[ordinal];
        counts[role] += 1;
        import_add_node(controller->setup,
                        import_format(job, "%s-%zu", import_role_name(role), counts[role]),
                        import_format(job, "%s-%d", controller->base.name, ordinal), role);
    }
    const struct import_list ids = ids_of(controller->setup);
    import_note(job, IMPORT_SIMULATED, "%s %s, %zu pod%s%s%s", controller->document->kind,
                controller->base.name, ids.count, import_plural(ids.count),
                ids.count > 0 ? ": " : "", import_join(job, &ids, NODES_SHOWN_MAX));
    if (controller->is_held && ids.count > 0) {
        import_container_note(&controller->setup->container, IMPORT_WARNING,
                              "the rollout replaces no pod, because of `partition` or `paused`.");
    }
}

static int64_t timeout_of(const struct manifest_controller *controller)
{
    int64_t timeout_s = (controller->replicas * controller->turn_s + 59) / 60 * 60;
    timeout_s = timeout_s < TIMEOUT_MIN_S ? TIMEOUT_MIN_S : timeout_s;
    return timeout_s < TIMEOUT_MAX_S ? timeout_s : TIMEOUT_MAX_S;
}

static void write_controller(const struct manifest_controller *controller)
{
    struct import_job *job = controller->document->job;
    const struct import_list ids = ids_of(controller->setup);
    FILE *lua = job->scenario;
    import_print(lua, "\n    c:%s{\n      name = \"%s\",\n      replicas = %" PRId64 ",\n",
                 controller->base.kind == IMPORT_STATEFULSET ? "statefulset" : "deployment",
                 controller->base.name, controller->replicas);
    if (ids.count > 0) {
        import_print(lua, "      nodes = %s,\n", import_lua_strings(job, &ids));
    }
    import_print(lua, "      role = \"%s\", -- of new pods\n",
                 import_role_name(controller->roles[controller->replicas]));
    for (size_t field = 0; field < controller->fields.count; field += 1) {
        import_print(lua, "      %s,\n", (char *)controller->fields.items[field]);
    }
    if (controller->setup->lua_config != NULL) {
        import_print(lua, "      config = %s,\n", controller->setup->lua_config);
    }
    import_print(lua, "    }\n");
}

static const char *lua_timeout(const struct manifest_controller *controller)
{
    return import_lua_duration(controller->document->job, timeout_of(controller) * 1000);
}

static void begin_rollout(const struct manifest_controller *controller)
{
    FILE *lua = controller->document->job->scenario;
    import_print(lua, "    c:controller(\"%s\"):rollout{ wait = false }\n", controller->base.name);
    if (controller->is_on_delete) {
        import_print(lua,
                     "    c:go(function() -- With OnDelete an operator deletes the pods.\n"
                     "      local set = c:controller(\"%s\")\n"
                     "      for ordinal = %" PRId64 ", 0, -1 do\n"
                     "        set:pod(ordinal):delete_pod()\n"
                     "        c:wait(function() return is_updated(set, %" PRId64 " - ordinal) end, "
                     "\"%s\", \"the pod is replaced\")\n"
                     "      end\n"
                     "    end)\n",
                     controller->base.name, controller->replicas - 1, controller->replicas,
                     lua_timeout(controller));
    }
}

static void await_rollout(const struct manifest_controller *controller)
{
    FILE *lua = controller->document->job->scenario;
    if (controller->is_on_delete) {
        import_print(lua,
                     "    c:wait(function() return is_updated(c:controller(\"%s\"), %" PRId64
                     ") end, \"%s\", \"all pods are replaced\")\n",
                     controller->base.name, controller->replicas, lua_timeout(controller));
    } else {
        import_print(lua, "    c:controller(\"%s\"):wait(\"%s\")\n", controller->base.name,
                     lua_timeout(controller));
    }
}

static void write_rollouts(const struct manifests *manifests)
{
    FILE *lua = manifests->job->scenario;
    bool has_on_delete = false;
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        has_on_delete = has_on_delete || controller_at(manifests, index)->is_on_delete;
    }
    if (has_on_delete) {
        import_print(lua, "\n    local function is_updated(set, count)\n"
                          "      local status = set:status()\n"
                          "      return status.updatedReplicas >= count and "
                          "status.availableReplicas == status.replicas\n"
                          "    end\n");
    }
    import_print(lua,
                 "\n    -- All workloads roll out together, as with `helm upgrade`. Edit these "
                 "steps as you like.\n    c:sleep(\"30s..35s\")\n");
    void (*const steps[])(const struct manifest_controller *) = {begin_rollout, await_rollout};
    for (size_t step = 0; step < IMPORT_ROWS(steps); step += 1) {
        for (size_t index = 0; index < manifests->controllers.count; index += 1) {
            if (!controller_at(manifests, index)->is_held) {
                steps[step](controller_at(manifests, index));
            }
        }
    }
}

/* c:settle excuses a node that does not replicate, but its queries still miss the files of the others. */
static void write_final_checks(const struct manifests *manifests)
{
    struct import_job *job = manifests->job;
    struct import_list names = {NULL, 0, 0};
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        const struct manifest_controller *controller = controller_at(manifests, index);
        if (import_is_off(controller->setup, "ARC_CLUSTER_REPLICATION_ENABLED") &&
            controller->roles[controller->replicas] != IMPORT_COMPACTOR) {
            import_append_text(job, &names, controller->base.name);
        }
    }
    if (names.count == 0) {
        import_print(job->scenario, "    c:settle(\"5m\")\n");
        return;
    }
    import_print(
        job->scenario,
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

/* All pods of a workload have one template, so a node id without the pod's name in it is not unique. */
static void check_node_id(const struct manifest_controller *controller)
{
    const struct import_setup *setup = controller->setup;
    if (controller->replicas > 1 && !setup->is_standalone &&
        import_setting_text(setup, "ARC_CLUSTER_NODE_ID", NULL) != NULL) {
        import_container_note(
            &setup->container, IMPORT_FIRST_WARNING,
            "all pods have the same ARC_CLUSTER_NODE_ID, so the cluster would take "
            "them for one node. The simulation gives each its own id.");
    }
}

void manifest_write(const struct manifests *manifests)
{
    struct import_job *job = manifests->job;
    const char *application = import_application(job, controller_at(manifests, 0)->base.name);
    struct import_declaration declaration = {
        .subject = application,
        .sort = "rollout",
        .about = import_format(job, "The pods of %s are replaced under load.", application),
        .node_counts = {[IMPORT_WRITER] = manifests->has_own_writer},
        .params_more = "",
    };
    struct import_list setups = {NULL, 0, 0};
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        const struct manifest_controller *controller = controller_at(manifests, index);
        name_nodes(controller, declaration.node_counts);
        check_node_id(controller);
        import_append(job, &setups, controller->setup);
        declaration.span_s += timeout_of(controller);
    }
    import_write_setups(job, &setups, &declaration);
    import_print(job->summary, "%s: %zu object%s\n", manifests->file_names,
                 manifests->documents.count, import_plural(manifests->documents.count));
    import_write_notes(job, job->summary);
    import_print(job->scenario, "-- Written by `replisim import-k8s` from %s.\n",
                 manifests->file_names);
    import_write_notes(job, job->scenario);
    import_print(job->scenario, "\n");
    import_lua_begin(job, &declaration);
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        write_controller(controller_at(manifests, index));
    }
    import_print(job->scenario, "%s", CLIENT);
    write_rollouts(manifests);
    write_final_checks(manifests);
    import_lua_end(job);
}
