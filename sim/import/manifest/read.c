/* Reads the documents, chooses the controllers of the cluster, and gives their pods roles and ids. */
#include "sim/import/manifest/manifest.h"

#define NAME_BYTES_MAX  63
#define FILES_SHOWN_MAX 3
#define NODES_SHOWN_MAX 6

/* ---- Documents ------------------------------------------------------------------------------- */

static void keep_value(struct manifest_document *document, const struct import_parsed_object *item,
                       struct rp_table *by_name)
{
    struct import_job *job = document->job;
    document->item.value = import_own_json(job, json_incref(item->value));
    document->item.lines = import_own_json(job, json_incref(item->lines));
    job->kept_bytes += item->memory_bytes;
    const struct rp_view key = rp_view_text(
        import_format(job, "%s\n%s\n%s", document->kind, document->namespace_name, document->name));
    struct manifest_document *earlier = rp_table_get(by_name, key);
    if (earlier != NULL) {
        earlier->is_replaced = true;
    }
    sim_table_put(by_name, key, document);
}

static void add_document(void *context, const struct import_parsed_object *item)
{
    struct manifests *manifests = context;
    struct import_job *job = manifests->job;
    const struct manifest_document read = {
        .job = job,
        .kind = import_json_printable(job, item->value, "kind"),
        .name = import_json_printable(job, item->value, "metadata.name"),
        .namespace_name = import_json_printable(job, item->value, "metadata.namespace"),
        .item = {.place = item->place},
        .marks = import_new_table(job),
    };
    struct manifest_document *document = IMPORT_COPY(job, read);
    *IMPORT_APPEND(job, manifests->documents) = document;
    if (*read.kind == '\0') {
        (void)import_fail(job, item->place,
                          "not a manifest: it has no `kind`. If this is a chart or its values, "
                          "render it with `helm template`");
    } else if (import_is_in_word_list(
                   read.kind,
                   "StatefulSet Deployment Service PodDisruptionBudget PersistentVolumeClaim")) {
        keep_value(document, item, &manifests->by_name);
    } else if (!import_is_in_word_list(read.kind, "ReplicaSet Job") &&
               import_has_database_image(import_json_at_path(item->value, "spec.template"))) {
        /* A ReplicaSet belongs to a Deployment, and a Job is not a member of the cluster. */
        import_note(job, IMPORT_WARNING,
                    "%s %s runs nodes, but only StatefulSets and Deployments are simulated.",
                    read.kind, read.name);
    }
    /* The objects of a model include its ConfigMaps and Secrets, so that they can be imported again. */
    if (import_keep_configmap_or_secret(job, item->value) && manifests->keeps_config_sources &&
        import_is_config_source_kept(job, read.kind, read.name)) {
        keep_value(document, item, &manifests->by_name);
    }
}

/* ---- Controllers ----------------------------------------------------------------------------- */

static struct import_workload *new_controller(struct manifest_document *document)
{
    struct import_job *job = document->job;
    const json_t *value = document->item.value, *pod = import_json_at_path(value, "spec.template");
    const struct manifest_controller controller = {
        .base.name = document->name,
        .base.namespace_name = document->namespace_name,
        .base.kind =
            strcmp(document->kind, "Deployment") == 0 ? IMPORT_DEPLOYMENT : IMPORT_STATEFULSET,
        .base.has_selected_label =
            import_has_selected_label(job, value) || import_has_selected_label(job, pod),
        .base.has_node_image = import_has_database_image(pod),
        .job = job,
        .document = document,
    };
    return IMPORT_COPY(job, controller);
}

/* Returns the `base` member of each StatefulSet and Deployment in the input. Fails the job if there is none. */
static import_workloads find_controllers(const struct manifests *manifests)
{
    import_workloads workloads = {0};
    bool has_events = false, has_pods = false;
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        struct manifest_document *document = manifests->documents.items[index];
        has_events = has_events || strcmp(document->kind, "Event") == 0;
        has_pods = has_pods || strcmp(document->kind, "Pod") == 0;
        if (!document->is_replaced &&
            import_is_in_word_list(document->kind, "StatefulSet Deployment")) {
            *IMPORT_APPEND(manifests->job, workloads) = new_controller(document);
        }
    }
    if (workloads.count == 0) {
        (void)IMPORT_REFUSE(
            manifests->job, "has no StatefulSet and no Deployment%s",
            has_events ? "; read its events with --events"
            : has_pods ? "; read its pods with --pods, together with the --events of an incident"
                       : "");
    }
    return workloads;
}

static void check_controller_name(const struct manifests *manifests,
                                  const struct manifest_controller *controller)
{
    static const char valid[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.";
    const struct manifest_field *field =
        manifest_field_at_path(controller->spec->parent, "metadata.name");
    size_t length = strspn(controller->base.name, valid);
    if (length == 0 || length > NAME_BYTES_MAX || controller->base.name[length] != '\0') {
        manifest_reject_field(field, "is not a name of 1 to 63 letters, digits, - and .");
    }
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        if (manifests->controllers.items[index]->base.name == controller->base.name) {
            manifest_reject_field(field, "is also the name of another controller");
        }
    }
}

static void fail_container_not_found(struct import_job *job,
                                     const struct manifest_field *containers)
{
    import_texts names = {0};
    for (size_t index = 0; index < manifest_list_length(containers); index += 1) {
        const json_t *container = json_array_get(containers->value, index);
        *IMPORT_APPEND(job, names) = import_json_printable(job, container, "name");
    }
    manifest_reject_field(
        containers,
        job->options->container == NULL || names.count == 0
            ? "has no container"
            : import_format(job, "has no container with the name of --container, only: %s",
                            import_join(job, &names, IMPORT_NAMES_SHOWN_MAX)));
}

static void add_controller(struct manifests *manifests, struct manifest_controller *controller,
                           int64_t *pod_count)
{
    struct import_job *job = manifests->job;
    const struct import_file_location place = controller->document->item.place;
    controller->spec = manifest_field_at_path(manifest_root_field(controller->document), "spec");
    const struct manifest_field *replicas = manifest_field_at_path(controller->spec, "replicas");
    controller->pod_spec = manifest_field_at_path(controller->spec, "template.spec");
    const struct manifest_field *containers =
        manifest_field_at_path(controller->pod_spec, "containers");
    const json_t *pod = controller->pod_spec->parent->value;
    const json_t *container = import_main_container(job, pod, controller->base.name);
    check_controller_name(manifests, controller);
    controller->replicas = manifest_number(replicas, 1, NULL);
    *pod_count += controller->replicas;
    if (*pod_count > IMPORT_NODES_MAX || manifests->controllers.count >= IMPORT_NODES_MAX) {
        manifest_reject_field(
            replicas, import_format(job, "gives more than %d pods in total", IMPORT_NODES_MAX));
    }
    if (container == NULL) {
        fail_container_not_found(job, containers);
    }
    if (!import_has_failed(job)) {
        controller->container = manifest_find_element(containers, container);
        controller->setup = setup_read_workload(job, &controller->base, pod, container, place);
        manifest_read_controller(controller);
        manifest_read_volume(manifests, controller);
        manifest_read_pod(controller);
        manifest_read_pdbs_and_services(manifests, controller);
        *IMPORT_APPEND(job, manifests->controllers) = controller;
        (void)import_check_memory(job, place);
    }
}

static bool read_controllers(struct manifests *manifests, const import_texts *file_names)
{
    struct import_job *job = manifests->job;
    job->input_name = import_join(job, file_names, FILES_SHOWN_MAX);
    const import_workloads workloads = find_controllers(manifests);
    int64_t pod_count = 0;
    (void)import_select_workloads(job, &workloads);
    for (size_t index = 0; index < workloads.count && !import_has_failed(job); index += 1) {
        if (workloads.items[index]->is_selected) {
            add_controller(manifests, (struct manifest_controller *)workloads.items[index],
                           &pod_count);
        }
    }
    return pod_count == 0 ? IMPORT_REFUSE(job, "has no pods: `replicas` is 0")
                          : !import_has_failed(job);
}

bool manifest_read(struct manifests *manifests, const struct import_file *files, size_t count)
{
    struct import_job *job = manifests->job;
    import_texts names = {0};
    manifests->by_name = import_new_table(job);
    for (size_t index = 0; index < count; index += 1) {
        *IMPORT_APPEND(job, names) = import_intern_printable(job, files[index].name);
        if (!import_read_items(job, &files[index],
                               (struct import_item_consumer){manifests, add_document, NULL})) {
            return false;
        }
    }
    return read_controllers(manifests, &names);
}

bool manifest_read_objects(struct manifests *manifests, const json_t *objects)
{
    struct import_job *job = manifests->job;
    import_texts names = {0};
    manifests->by_name = import_new_table(job);
    for (size_t index = 0; index < json_array_size(objects); index += 1) {
        const json_t *object = json_array_get(objects, index);
        const struct import_parsed_object item = {
            .value = json_object_get(object, "value"),
            .place = {import_json_printable(job, object, "file"),
                      (size_t)json_integer_value(json_object_get(object, "line"))}};
        import_append_unique(job, &names, item.place.file, SIZE_MAX);
        add_document(manifests, &item);
        manifests->documents.items[index]->object_number = index + 1;
    }
    return read_controllers(manifests, &names);
}

/* ---- Nodes ----------------------------------------------------------------------------------- */

/* Adds the controller's pods to `nodes`, and the names that --role may match to `names`. */
static void add_nodes(struct manifest_controller *controller, import_nodes *nodes,
                      import_texts *names)
{
    struct import_job *job = controller->job;
    struct import_workload_setup *setup = controller->setup;
    const char *name = controller->base.name;
    const enum import_role role = import_choose_role(
        job, name, name, setup->role, import_role_from_pod(setup->pod, setup->container));
    controller->new_pod = (struct import_node){.workload = &controller->base, .role = role};
    *IMPORT_APPEND(job, *nodes) = &controller->new_pod;
    *IMPORT_APPEND(job, *names) = name;
    for (int ordinal = 0; ordinal < controller->replicas; ordinal += 1) {
        struct import_node *node = IMPORT_COPY(job, controller->new_pod);
        node->name = import_format(job, "%s-%d", name, ordinal);
        node->is_simulated = node->is_initial = true;
        if (controller->base.kind == IMPORT_STATEFULSET) {
            node->role = import_choose_role(job, node->name, name, role, role);
            *IMPORT_APPEND(job, *names) = node->name;
        }
        *IMPORT_APPEND(job, setup->nodes) = node;
        *IMPORT_APPEND(job, *nodes) = node;
    }
}

static void assign_node_ids(struct manifest_controller *controller, size_t *counts)
{
    struct import_job *job = controller->job;
    const struct import_workload_setup *setup = controller->setup;
    import_texts *ids = &controller->node_ids;
    for (size_t index = 0; index < setup->nodes.count; index += 1) {
        import_assign_node_id(job, setup->nodes.items[index], counts);
        *IMPORT_APPEND(job, *ids) = setup->nodes.items[index]->id;
    }
    import_note(job, IMPORT_SIMULATED, "%s %s, %s%s%s", controller->document->kind,
                controller->base.name, import_format_count(job, ids->count, "pod"),
                ids->count > 0 ? ": " : "", import_join(job, ids, NODES_SHOWN_MAX));
    if (controller->is_held && ids->count > 0) {
        setup_add_summary_note(setup, IMPORT_WARNING,
                               "the rollout replaces no pod, because of `partition` or `paused`.");
    }
    /* All pods have one template, so a node id that does not contain the pod's name is not unique. */
    if (ids->count > 1 && !setup->is_standalone &&
        setup_setting_value(setup, "ARC_CLUSTER_NODE_ID", NULL) != NULL) {
        setup_add_problem(
            setup,
            IMPORT_REMEDY(
                "Set ARC_CLUSTER_NODE_ID from the pod's metadata.name, with valueFrom.fieldRef."),
            "all pods have the same ARC_CLUSTER_NODE_ID, so the cluster would treat them as one "
            "node. The simulation gives each its own id.");
    }
}

bool manifest_finish_cluster_model(struct manifests *manifests)
{
    struct import_job *job = manifests->job;
    struct import_cluster *cluster = &manifests->cluster;
    import_nodes nodes = {0};
    import_texts names = {0};
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        add_nodes(manifests->controllers.items[index], &nodes, &names);
    }
    (void)import_check_role_options(job, &names);
    if (!import_assign_default_roles(job, &nodes)) {
        if (job->options->is_strict) {
            return IMPORT_REFUSE(job, "no pod is a writer. Add the writers' manifests, or name "
                                      "them with --select or --role NAME=writer");
        }
        cluster->node_counts[IMPORT_WRITER] = 1;
        import_note(job, IMPORT_ASSUMED,
                    "no pod is a writer, so writer-1 is added, without a controller (--role)");
    }
    manifest_report_ignored_fields(manifests, IMPORT_IGNORED);
    manifest_report_ignored_fields(manifests, IMPORT_DETAIL);
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        manifest_check_references(manifests, manifests->controllers.items[index]);
        assign_node_ids(manifests->controllers.items[index], cluster->node_counts);
        *IMPORT_APPEND(job, cluster->setups) = manifests->controllers.items[index]->setup;
    }
    import_combine_setups(job, cluster);
    return !import_has_failed(job);
}
