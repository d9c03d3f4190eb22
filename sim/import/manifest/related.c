/* The objects that belong to a controller because they select its pods. */
#include "sim/import/manifest/manifest.h"

bool manifest_is_near(const struct manifest_document *document, const char *kind,
                      const struct manifest_controller *controller)
{
    const char *own = controller->base.namespace_name, *other = document->namespace_name;
    return !document->is_replaced && strcmp(document->kind, kind) == 0 &&
           (own == other || *own == '\0' || *other == '\0');
}

static bool has_labels(const json_t *labels, json_t *wanted)
{
    for (void *pair = json_object_iter(wanted); pair != NULL;
         pair = json_object_iter_next(wanted, pair)) {
        if (!json_equal(json_object_get(labels, json_object_iter_key(pair)),
                        json_object_iter_value(pair))) {
            return false;
        }
    }
    return true;
}

static bool holds(const json_t *labels, const json_t *expression)
{
    const json_t *label = json_object_get(labels, import_text(expression, "key"));
    const json_t *values = import_get(expression, "values");
    const char *relation = import_text(expression, "operator");
    bool is_in = false;
    for (size_t index = 0; index < json_array_size(values); index += 1) {
        is_in = is_in || json_equal(label, json_array_get(values, index));
    }
    return strcmp(relation, is_in ? "In" : "NotIn") == 0 ||
           strcmp(relation, label != NULL ? "Exists" : "DoesNotExist") == 0;
}

bool manifest_selects(const json_t *selector, const struct manifest_controller *controller)
{
    const json_t *labels = import_get(controller->pod, "metadata.labels");
    const json_t *expressions = import_get(selector, "matchExpressions");
    bool is_selected =
        json_is_object(selector) && has_labels(labels, import_get(selector, "matchLabels"));
    for (size_t index = 0; is_selected && index < json_array_size(expressions); index += 1) {
        is_selected = holds(labels, json_array_get(expressions, index));
    }
    return is_selected;
}

/* Returns the budget as a Lua table, or NULL if it sets no limit. */
static const char *import_budget(struct manifest_controller *controller,
                                 struct manifest_document *document)
{
    struct import_job *job = document->job;
    const struct manifest_field *spec = manifest_at(manifest_root(document), "spec");
    const struct manifest_field *selector = manifest_at(spec, "selector");
    struct import_list pairs = {NULL, 0, 0};
    import_lua_put(job, &pairs, "minAvailable",
                   manifest_lua_amount(manifest_at(spec, "minAvailable")));
    import_lua_put(job, &pairs, "maxUnavailable",
                   manifest_lua_amount(manifest_at(spec, "maxUnavailable")));
    if (pairs.count > 1) {
        manifest_refuse(spec, "has both minAvailable and maxUnavailable");
    }
    if (pairs.count == 0) {
        return NULL;
    }
    if (manifest_mark_of(selector) == MANIFEST_TAKEN) {
        import_note(
            job, IMPORT_ASSUMED,
            "%s: it shares the budget %s with another controller; here each has one of its own",
            controller->base.name, document->name);
    }
    manifest_take(selector);
    const struct manifest_field *policy = manifest_at(spec, "unhealthyPodEvictionPolicy");
    import_lua_put(job, &pairs, policy->key,
                   manifest_lua_word(policy, "IfHealthyBudget", "AlwaysAllow"));
    return import_lua_table(job, &pairs);
}

static void import_service(struct manifest_controller *controller,
                           struct manifest_document *document)
{
    const struct manifest_field *spec = manifest_at(manifest_root(document), "spec");
    const struct manifest_field *publishes = manifest_at(spec, "publishNotReadyAddresses");
    if (publishes->value != NULL && !json_is_boolean(publishes->value)) {
        manifest_refuse(publishes, "is neither true nor false");
    }
    manifest_take(publishes);
    manifest_take(manifest_at(spec, "clusterIP"));
    manifest_take(manifest_at(spec, "selector"));
    import_lua_put(document->job, &controller->fields, publishes->key,
                   json_is_true(publishes->value) ? "true" : "false");
}

static bool is_service_for(const struct manifest_document *document,
                           const struct manifest_controller *controller)
{
    json_t *selector = import_get(document->item.value, "spec.selector");
    return manifest_is_near(document, "Service", controller) && json_object_size(selector) > 0 &&
           has_labels(import_get(controller->pod, "metadata.labels"), selector);
}

void manifest_import_related(const struct manifests *manifests,
                             struct manifest_controller *controller)
{
    const struct manifest_field *named =
        manifest_at(manifest_root(controller->document), "spec.serviceName");
    const char *name = import_name(manifests->job, json_string_value(named->value));
    struct import_job *job = manifests->job;
    struct manifest_document *service = NULL;
    struct import_list budgets = {NULL, 0, 0};
    if (*name != '\0') {
        import_append_text(job, &controller->setup->services, name);
    }
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        struct manifest_document *document = manifests->documents.items[index];
        const json_t *value = document->item.value;
        const char *budget =
            manifest_is_near(document, "PodDisruptionBudget", controller) &&
                    manifest_selects(import_get(value, "spec.selector"), controller)
                ? import_budget(controller, document)
                : NULL;
        if (budget != NULL) {
            import_append_text(job, &budgets, budget);
        }
        if (!is_service_for(document, controller)) {
            continue;
        }
        import_append_text(job, &controller->setup->services, document->name);
        if ((service == NULL || document->name == name) &&
            strcmp(import_text(value, "spec.clusterIP"), "None") == 0) {
            service = document;
        }
    }
    if (budgets.count > 1) {
        import_container_note(
            &controller->setup->container, IMPORT_WARNING,
            "%zu PodDisruptionBudgets select the pods, so Kubernetes refuses every "
            "eviction.",
            budgets.count);
    }
    import_lua_put(job, &controller->fields, "podDisruptionBudget",
                   budgets.count == 1 ? budgets.items[0] : import_lua_table(job, &budgets));
    if (service != NULL) {
        import_service(controller, service);
    }
    if (service != NULL && service->name == name) {
        manifest_take(named);
    }
}
