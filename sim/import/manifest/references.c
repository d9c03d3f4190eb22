/* Finds references that lead nowhere: selectors, volumeMounts and advertised addresses. */
#include "sim/import/manifest/manifest.h"

#define MOUNTS_MAX 200 /* bounds the time that matching mounts with volumes takes */

/* ---- Services -------------------------------------------------------------------------------- */

/* Returns the number of the selector's labels that the workload's pods have, with the same value or with any. */
static size_t count_labels(const struct manifest_document *workload, json_t *selector,
                           bool needs_value)
{
    const json_t *labels =
        import_json_at_path(workload->item.value, "spec.template.metadata.labels");
    size_t count = 0;
    for (void *pair = json_object_iter(selector); pair != NULL;
         pair = json_object_iter_next(selector, pair)) {
        const json_t *label = json_object_get(labels, json_object_iter_key(pair));
        /* A StatefulSet adds the name and the index of each pod as labels. */
        count += strstr(json_object_iter_key(pair), "kubernetes.io/pod-") != NULL ||
                 (needs_value ? json_equal(label, json_object_iter_value(pair)) : label != NULL);
    }
    return count;
}

static bool selects_any_pod(const struct manifests *manifests, json_t *selector)
{
    bool is_found = false;
    for (size_t index = 0; index < manifests->documents.count && !is_found; index += 1) {
        is_found = count_labels(manifests->documents.items[index], selector, true) ==
                   json_object_size(selector);
    }
    return is_found;
}

/* A Service is meant for a workload if it has its name or its serviceName, and probably if one name extends the other. */
static void check_service(const struct manifests *manifests,
                          const struct manifest_controller *controller,
                          const struct manifest_document *service)
{
    const char *name = controller->base.name;
    json_t *selector = import_json_at_path(service->item.value, "spec.selector");
    const size_t equal_count = count_labels(controller->document, selector, true);
    const bool is_governing =
        import_json_string_equals(controller->spec->value, "serviceName", service->name);
    if (equal_count == json_object_size(selector) ||
        !(is_governing ||
          ((import_starts_with(name, service->name) || import_starts_with(service->name, name)) &&
           !selects_any_pod(manifests, selector)))) {
        return;
    }
    /* An operator may add a label, such as that of a leader, to running pods. */
    const bool may_get_label =
        equal_count > 0 && equal_count == count_labels(controller->document, selector, false);
    setup_add_problem(
        controller->setup,
        IMPORT_REMEDY("Give the Service's selector the labels of the pod template.",
                      .field = "spec.selector", .object_number = service->object_number,
                      .is_doubtful = may_get_label || !(is_governing || service->name == name)),
        "Service %s selects none of the pods, so its name does not lead to them." IMPORT_ANYWAY,
        service->name);
}

static const struct manifest_document *find_service(const struct manifests *manifests,
                                                    const struct manifest_controller *controller,
                                                    const char *name)
{
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        const struct manifest_document *document = manifests->documents.items[index];
        if (strcmp(document->name, name) == 0 &&
            manifest_is_kind_in_namespace(document, "Service", controller)) {
            return document;
        }
    }
    return NULL;
}

/* ---- Advertised addresses -------------------------------------------------------------------- */

/* Returns why peers cannot reach a pod at the address, or NULL. The result does not quote the address, which may be secret. */
static const char *address_mistake(const struct manifests *manifests,
                                   const struct manifest_controller *controller,
                                   const char *address, bool *is_doubtful_out)
{
    struct import_job *job = controller->job;
    const char *domain = address + strcspn(address, ".:");
    if (strchr(address, '$') != NULL) {
        return "has a variable that is not expanded. Kubernetes expands only $(NAME), only in "
               "`env`, and only if NAME is defined earlier";
    }
    if (strpbrk(address, IMPORT_MARK_POD IMPORT_MARK_UNKNOWN) == NULL) {
        *is_doubtful_out |= domain == address;
        return controller->replicas > 1
                   ? "is the same for all pods, so peers cannot reach a particular one"
                   : NULL;
    }
    if (*domain != '.' || strstr(address, IMPORT_MARK_UNKNOWN) != NULL ||
        strstr(domain, IMPORT_MARK_POD) != NULL ||
        find_service(manifests, controller, import_format(job, "%s-0", controller->base.name)) !=
            NULL) {
        return NULL; /* The address is not of the form POD.SERVICE, or each pod has a Service of its own. */
    }
    const char *label = import_copy_prefix(job, domain + 1, strcspn(domain + 1, ".:")),
               *rest = domain + 1 + strlen(label);
    const struct manifest_document *service = find_service(manifests, controller, label);
    if (!import_json_string_equals(controller->spec->value, "serviceName", label)) {
        /* Any other domain may be served by a DNS server outside the cluster. */
        *is_doubtful_out |= service == NULL && (controller->headless_service == NULL ||
                                                (*rest == '.' && strstr(rest + 1, ".svc") == NULL));
        return "is not the pod's DNS name. A pod has one only under the serviceName of its "
               "StatefulSet";
    }
    *is_doubtful_out =
        true; /* Kubernetes requires a headless Service, but CoreDNS also answers for others. */
    return service != NULL &&
                   !import_json_string_equals(service->item.value, "spec.clusterIP", "None")
               ? "names a Service that is not headless, so the pod may have no DNS name"
               : NULL;
}

/* Reports only the first wrong address, because both usually have the same mistake. */
static void check_addresses(const struct manifests *manifests,
                            const struct manifest_controller *controller)
{
    static const char *const variables[] = {"ARC_CLUSTER_ADVERTISE_ADDR",
                                            "ARC_CLUSTER_RAFT_ADVERTISE_ADDR"};
    const struct import_workload_setup *setup = controller->setup;
    struct import_problem problem = {
        .is_doubtful = true,
        .remedy = controller->base.kind == IMPORT_STATEFULSET
                      ? "Write both advertised addresses in `env` as $(POD_NAME).SERVICE:PORT, "
                        "where SERVICE is the serviceName and an earlier entry sets POD_NAME from "
                        "metadata.name."
                      : "Write both advertised addresses in `env` as $(POD_IP):PORT, where an "
                        "earlier entry sets POD_IP from status.podIP."};
    for (size_t index = 0; index < IMPORT_ROWS(variables) && problem.is_doubtful; index += 1) {
        const struct import_setting *address = setup_nonempty_setting(setup, variables[index]);
        bool is_doubtful = address != NULL && (address->is_in_command || setup_may_differ(setup));
        const char *mistake =
            address == NULL ? NULL
                            : address_mistake(manifests, controller, address->text, &is_doubtful);
        if (mistake != NULL) {
            problem.is_doubtful = is_doubtful;
            setup_add_problem(setup, problem, "%s %s." IMPORT_ANYWAY, variables[index], mistake);
        }
    }
}

/* ---- Volumes --------------------------------------------------------------------------------- */

static void check_mount_names(const struct manifest_controller *controller, const json_t *claims,
                              const char *list)
{
    const json_t *containers = import_json_at_path(controller->pod_spec->value, list),
                 *volumes = import_json_at_path(controller->pod_spec->value, "volumes");
    for (size_t number = 0; number < json_array_size(containers) && number < MOUNTS_MAX;
         number += 1) {
        const json_t *mounts =
            import_json_at_path(json_array_get(containers, number), "volumeMounts");
        for (size_t index = 0; index < json_array_size(mounts) && index < MOUNTS_MAX; index += 1) {
            const char *name = import_json_string(json_array_get(mounts, index), "name");
            if (import_json_find_element(volumes, "name", name) == NULL &&
                import_json_find_element(claims, "metadata.name", name) == NULL) {
                setup_add_problem(
                    controller->setup,
                    IMPORT_REMEDY(
                        "Give the volumeMount the name of an entry of volumes or "
                        "volumeClaimTemplates.",
                        .field = import_format(controller->job,
                                               "spec.template.spec.%s.%zu.volumeMounts.%zu.name",
                                               list, number + 1, index + 1)),
                    "the volumeMount %s names no volume, so Kubernetes refuses the pods.",
                    import_intern_printable(controller->job, name));
                return;
            }
        }
    }
}

/* Reports a mounted claim if the files are on no volume. The claim may have another purpose if the configuration mentions its path. */
static void check_claim_is_used(const struct manifest_controller *controller, const json_t *claims)
{
    struct import_workload_setup *setup = controller->setup;
    const json_t *mount = setup_guess_data_mount(setup, claims);
    const char *name = import_json_string(mount, "name"),
               *path = import_clean_path(setup->job, "", import_json_string(mount, "mountPath"));
    const json_t *volume =
        import_json_find_element(import_json_at_path(setup->pod, "spec.volumes"), "name", name);
    if (!setup_knows_data_directory(setup) ||
        setup_find_volume_mount(setup, setup_data_directory(setup)) != NULL ||
        (import_json_find_element(claims, "metadata.name", name) == NULL &&
         !import_json_has_path(volume, "persistentVolumeClaim"))) {
        return;
    }
    const char *file = setup_read_mounted_file(setup, setup_absolute_path(setup, "arc.toml"));
    const char *quoted = import_format(setup->job, "\"%s", path);
    bool is_mentioned = strstr(setup_command_line(setup), path) != NULL ||
                        (file != NULL && strstr(file, quoted) != NULL);
    json_t *variables = setup_resolve_env(setup);
    for (void *pair = json_object_iter(variables); pair != NULL;
         pair = json_object_iter_next(variables, pair)) {
        is_mentioned |= import_starts_with(json_string_value(json_object_iter_value(pair)), path);
    }
    setup_add_problem(
        setup,
        IMPORT_REMEDY(
            "Mount the claim at storage.local_path, or set that to a directory on the claim.",
            .field = setup_mount_field(setup, mount, "mountPath"),
            .is_doubtful = is_mentioned || setup_may_differ(setup)),
        "the claim %s is mounted at %s, which does not contain storage.local_path, so it holds "
        "none of the files.",
        import_intern_printable(setup->job, name), import_intern_printable(setup->job, path));
}

void manifest_check_references(const struct manifests *manifests,
                               const struct manifest_controller *controller)
{
    const json_t *selector = import_json_at_path(controller->spec->value, "selector");
    const json_t *claims =
        controller->base.kind == IMPORT_STATEFULSET
            ? import_json_at_path(controller->spec->value, "volumeClaimTemplates")
            : NULL;
    const bool has_labels = selector == NULL || manifest_selector_matches(selector, controller);
    if (!has_labels) {
        setup_add_problem(controller->setup,
                          IMPORT_REMEDY("Give the pod template the labels of the selector.",
                                        .field = "spec.template.metadata.labels"),
                          "the selector does not match the labels of the pod template, so "
                          "Kubernetes refuses the %s.",
                          controller->document->kind);
    }
    for (size_t index = 0; has_labels && index < manifests->documents.count; index += 1) {
        if (manifest_is_kind_in_namespace(manifests->documents.items[index], "Service",
                                          controller)) {
            check_service(manifests, controller, manifests->documents.items[index]);
        }
    }
    if (!controller->setup->is_standalone) {
        check_addresses(manifests, controller);
    }
    check_mount_names(controller, claims, "initContainers");
    check_mount_names(controller, claims, "containers");
    check_claim_is_used(controller, claims);
}
