/* Reads the documents, chooses the controllers, and takes the fields that they have themselves. */
#include "sim/import/manifest/manifest.h"

#include "sim/base/alloc.h"

#define NAME_BYTES_MAX 63
#define START_S        60 /* for a pod to start and catch up, beside what its fields say */

/* ---- Documents ------------------------------------------------------------------------------- */

static bool is_imported(const char *kind)
{
    static const char *const kinds[] = {"StatefulSet", "Deployment", "Service",
                                        "PodDisruptionBudget", "PersistentVolumeClaim"};
    bool is_among = false;
    for (size_t index = 0; index < IMPORT_ROWS(kinds); index += 1) {
        is_among = is_among || strcmp(kind, kinds[index]) == 0;
    }
    return is_among;
}

/* A ReplicaSet belongs to a Deployment, and a Job is not a member of the cluster. */
static bool is_unsupported_workload(const char *kind, const json_t *value)
{
    return !is_imported(kind) && strcmp(kind, "ReplicaSet") != 0 && strcmp(kind, "Job") != 0 &&
           import_has_node_image(import_get(value, "spec.template"));
}

static bool take_document(void *context, const struct import_item *item)
{
    struct manifests *manifests = context;
    struct import_job *job = manifests->job;
    if (*import_text(item->value, "kind") == '\0') {
        return import_fail(job, item->place,
                           "this is no manifest: it has no `kind`. Of a chart and its values, "
                           "`helm template` prints the manifests");
    }
    struct manifest_document *document = import_allocate(job, sizeof *document);
    *document = (struct manifest_document){
        .job = job,
        .kind = import_name(job, import_text(item->value, "kind")),
        .name = import_name(job, import_text(item->value, "metadata.name")),
        .namespace_name = import_name(job, import_text(item->value, "metadata.namespace")),
        .item = {.place = item->place},
    };
    rp_table_init(&document->marks, sim_libc_alloc());
    import_append(job, &manifests->documents, document);
    if (is_unsupported_workload(document->kind, item->value)) {
        import_note(job, IMPORT_WARNING,
                    "%s %s runs nodes, but only StatefulSets and Deployments are simulated.",
                    document->kind, document->name);
    }
    if (!import_keep_source(job, item) && is_imported(document->kind)) {
        document->item.value = json_incref(item->value);
        document->item.lines = json_incref(item->lines);
        job->kept_bytes += item->memory_bytes;
        struct rp_view key = rp_view_text(import_format(job, "%s\n%s\n%s", document->kind,
                                                        document->namespace_name, document->name));
        struct manifest_document *earlier = rp_table_get(&manifests->by_name, key);
        if (earlier != NULL) {
            earlier->is_replaced = true;
        }
        import_put(&manifests->by_name, key, document);
    }
    return true;
}

static bool read_files(struct manifests *manifests, const struct import_file *files, size_t count)
{
    const struct import_taker taker = {manifests, take_document, NULL};
    struct import_list names = {NULL, 0, 0};
    for (size_t index = 0; index < count; index += 1) {
        import_append_text(manifests->job, &names, import_name(manifests->job, files[index].name));
        if (!import_read_items(manifests->job, &files[index], &taker)) {
            return false;
        }
    }
    manifests->file_names = import_join(manifests->job, &names, 3);
    return true;
}

static void clear_documents(struct manifests *manifests)
{
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        struct manifest_document *document = manifests->documents.items[index];
        json_decref(document->item.value);
        json_decref(document->item.lines);
        rp_table_clear(&document->marks);
    }
    rp_table_clear(&manifests->by_name);
}

/* ---- Controllers ----------------------------------------------------------------------------- */

static void add_controller(struct manifests *manifests, struct manifest_document *document)
{
    struct import_job *job = manifests->job;
    const json_t *value = document->item.value;
    struct manifest_controller *controller = import_allocate(job, sizeof *controller);
    controller->document = document;
    controller->pod = import_get(value, "spec.template");
    controller->base = (struct import_workload){
        .name = document->name,
        .namespace_name = document->namespace_name,
        .kind = strcmp(document->kind, "StatefulSet") == 0 ? IMPORT_STATEFULSET : IMPORT_DEPLOYMENT,
        .has_selected_label =
            import_has_selected_label(job, import_get(value, "metadata.labels")) ||
            import_has_selected_label(job, import_get(controller->pod, "metadata.labels")),
        .has_node_image = import_has_node_image(controller->pod),
    };
    import_append(job, &manifests->controllers, controller);
}

static bool find_controllers(struct manifests *manifests)
{
    bool has_events = false, has_pods = false;
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        struct manifest_document *document = manifests->documents.items[index];
        has_events = has_events || strcmp(document->kind, "Event") == 0;
        has_pods = has_pods || strcmp(document->kind, "Pod") == 0;
        if (!document->is_replaced && (strcmp(document->kind, "StatefulSet") == 0 ||
                                       strcmp(document->kind, "Deployment") == 0)) {
            add_controller(manifests, document);
        }
    }
    if (manifests->controllers.count == 0) {
        return import_fail(
            manifests->job, (struct import_place){manifests->file_names, 0},
            "has no StatefulSet and no Deployment%s",
            has_events ? "; its events are read with --events"
            : has_pods ? "; its pods are read with --pods, beside the --events of an incident"
                       : "");
    }
    return import_select(manifests->job, &manifests->controllers, manifests->file_names);
}

static bool is_zero(const char *amount)
{
    return amount != NULL && (strcmp(amount, "0") == 0 || strcmp(amount, "\"0%\"") == 0);
}

static const char *import_rolling_update(const struct manifest_field *field, bool is_of_set)
{
    struct import_job *job = field->document->job;
    const struct manifest_field *unavailable = manifest_at(field, "maxUnavailable");
    const char *surge = is_of_set ? NULL : manifest_lua_amount(manifest_at(field, "maxSurge"));
    if (is_zero(manifest_lua_amount(unavailable)) && (is_of_set || is_zero(surge))) {
        manifest_refuse(unavailable, is_of_set ? "cannot be 0" : "cannot be 0 when maxSurge is 0");
    }
    struct import_list pairs = {NULL, 0, 0};
    import_lua_put(job, &pairs, "maxSurge", surge);
    import_lua_put(job, &pairs, "maxUnavailable", manifest_lua_amount(unavailable));
    import_lua_put(job, &pairs, "partition",
                   is_of_set ? manifest_lua_number(manifest_at(field, "partition")) : NULL);
    return pairs.count == 0 && field->value != NULL ? "{}" : import_lua_table(job, &pairs);
}

static void import_strategy(struct manifest_controller *controller,
                            const struct manifest_field *spec)
{
    struct import_job *job = controller->document->job;
    bool is_of_set = controller->base.kind == IMPORT_STATEFULSET;
    const struct manifest_field *strategy =
        manifest_at(spec, is_of_set ? "updateStrategy" : "strategy");
    const char *type = manifest_lua_word(manifest_at(strategy, "type"), "RollingUpdate",
                                         is_of_set ? "OnDelete" : "Recreate");
    bool is_rolling = type == NULL || strcmp(type, "\"RollingUpdate\"") == 0;
    struct import_list pairs = {NULL, 0, 0};
    import_lua_put(job, &pairs, "type", type);
    if (is_rolling) {
        import_lua_put(job, &pairs, "rollingUpdate",
                       import_rolling_update(manifest_at(strategy, "rollingUpdate"), is_of_set));
    }
    controller->is_on_delete = is_of_set && !is_rolling;
    if (is_of_set && is_rolling) {
        controller->is_held = manifest_number(manifest_at(strategy, "rollingUpdate.partition"),
                                              0) >= controller->replicas;
    } else if (!is_of_set) {
        const struct manifest_field *paused = manifest_at(spec, "paused");
        controller->is_held = json_is_true(paused->value) || controller->replicas == 0;
        manifest_take(paused);
    }
    import_lua_put(job, &controller->fields, strategy->key, import_lua_table(job, &pairs));
}

static void import_own_fields(struct manifest_controller *controller,
                              const struct manifest_field *spec)
{
    struct import_job *job = controller->document->job;
    struct import_list *fields = &controller->fields, retention = {NULL, 0, 0};
    const struct manifest_field *min_ready = manifest_at(spec, "minReadySeconds");
    manifest_take(manifest_at(spec, "selector"));
    import_strategy(controller, spec);
    import_lua_put(job, fields, min_ready->key, manifest_lua_number(min_ready));
    controller->turn_s = START_S + manifest_number(min_ready, 0);
    if (controller->base.kind == IMPORT_DEPLOYMENT) {
        const struct manifest_field *deadline = manifest_at(spec, "progressDeadlineSeconds");
        import_lua_put(job, fields, deadline->key, manifest_lua_number(deadline));
        return;
    }
    const struct manifest_field *policy = manifest_at(spec, "podManagementPolicy");
    const struct manifest_field *scaled =
        manifest_at(spec, "persistentVolumeClaimRetentionPolicy.whenScaled");
    import_lua_put(job, fields, policy->key, manifest_lua_word(policy, "OrderedReady", "Parallel"));
    import_lua_put(job, &retention, scaled->key, manifest_lua_word(scaled, "Retain", "Delete"));
    import_lua_put(job, fields, scaled->parent->key, import_lua_table(job, &retention));
}

static void check_name(const struct manifests *manifests,
                       const struct manifest_controller *controller)
{
    static const char signs[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.";
    const struct manifest_field *field =
        manifest_at(manifest_root(controller->document), "metadata.name");
    size_t length = strspn(controller->base.name, signs);
    if (length == 0 || length > NAME_BYTES_MAX || controller->base.name[length] != '\0') {
        manifest_refuse(field, "is no name of 1 to 63 letters, digits, - and .");
    }
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        const struct manifest_controller *other = manifests->controllers.items[index];
        if (other->base.name == controller->base.name) {
            manifest_refuse(field, "is that of another controller, too");
        }
    }
}

static void refuse_containers(struct import_job *job, const struct manifest_field *containers)
{
    struct import_list names = {NULL, 0, 0};
    for (size_t index = 0; index < manifest_length(containers); index += 1) {
        import_append_text(
            job, &names,
            import_name(job, import_text(json_array_get(containers->value, index), "name")));
    }
    manifest_refuse(containers,
                    job->options->container == NULL || names.count == 0
                        ? "has no container"
                        : import_format(job, "has not the container of --container, but: %s",
                                        import_join(job, &names, 10)));
}

static void import_controller(struct manifests *manifests, struct manifest_controller *controller,
                              int64_t *pod_count)
{
    struct import_job *job = manifests->job;
    const struct manifest_field *spec = manifest_at(manifest_root(controller->document), "spec");
    const struct manifest_field *replicas = manifest_at(spec, "replicas");
    const struct manifest_field *containers = manifest_at(spec, "template.spec.containers");
    check_name(manifests, controller);
    controller->replicas = manifest_number(replicas, 1);
    *pod_count += controller->replicas;
    if (*pod_count > IMPORT_NODES_MAX || manifests->controllers.count >= IMPORT_NODES_MAX) {
        manifest_refuse(replicas, import_format(job, "makes more than %d pods", IMPORT_NODES_MAX));
    }
    controller->container = import_main_container(job, controller->pod, controller->base.name);
    if (controller->container == NULL) {
        refuse_containers(job, containers);
    }
    if (!import_has_failed(job)) {
        controller->setup =
            import_read_setup(job, &controller->base, controller->pod, controller->container,
                              controller->document->item.place);
        import_own_fields(controller, spec);
        manifest_import_volume(manifests, controller);
        manifest_import_pod(manifests, controller);
        manifest_import_related(manifests, controller);
        import_append(job, &manifests->controllers, controller);
    }
}

static bool import_controllers(struct manifests *manifests)
{
    const struct import_list all = manifests->controllers;
    int64_t pod_count = 0;
    bool has_step = false;
    manifests->controllers = (struct import_list){NULL, 0, 0};
    for (size_t index = 0; index < all.count && !import_has_failed(manifests->job); index += 1) {
        struct manifest_controller *controller = all.items[index];
        if (controller->base.is_selected) {
            import_controller(manifests, controller, &pod_count);
            (void)import_check_memory(manifests->job, controller->document->item.place);
            has_step = has_step || (controller->replicas > 0 && !controller->is_held);
        }
    }
    if (pod_count == 0) {
        return import_fail(manifests->job, (struct import_place){manifests->file_names, 0},
                           "has no pods: `replicas` is 0");
    }
    if (!has_step) {
        return import_fail(manifests->job, (struct import_place){manifests->file_names, 0},
                           "a rollout would replace no pod, because of `partition` or `paused`");
    }
    return !import_has_failed(manifests->job);
}

bool import_manifests(const struct import_file *files, size_t file_count,
                      const struct import_options *options, struct import_result *result_out)
{
    struct import_job job;
    import_job_begin(&job, options, result_out);
    struct manifests manifests = {.job = &job};
    rp_table_init(&manifests.by_name, sim_libc_alloc());
    if (read_files(&manifests, files, file_count) && find_controllers(&manifests) &&
        import_controllers(&manifests) && manifest_give_roles(&manifests)) {
        manifest_list_ignored(&manifests);
        manifest_write(&manifests);
    }
    clear_documents(&manifests);
    return import_job_end(&job);
}
