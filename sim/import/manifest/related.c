/* Reads the PodDisruptionBudgets and Services that select a controller's pods. */
#include "sim/import/manifest/manifest.h"

bool manifest_is_kind_in_namespace(const struct manifest_document *document, const char *kind,
                                   const struct manifest_controller *controller)
{
    return !document->is_replaced && strcmp(document->kind, kind) == 0 &&
           import_namespaces_may_match(controller->base.namespace_name, document->namespace_name);
}

static bool has_labels(const struct manifest_controller *controller, json_t *wanted)
{
    const json_t *labels = import_json_at_path(controller->setup->pod, "metadata.labels");
    void *pair = json_object_iter(wanted);
    while (pair != NULL && json_equal(json_object_get(labels, json_object_iter_key(pair)),
                                      json_object_iter_value(pair))) {
        pair = json_object_iter_next(wanted, pair);
    }
    return pair == NULL;
}

static bool matches_expression(const struct manifest_controller *controller,
                               const json_t *expression)
{
    const json_t *labels = import_json_at_path(controller->setup->pod, "metadata.labels");
    const json_t *label = json_object_get(labels, import_json_string(expression, "key"));
    const json_t *values = import_json_at_path(expression, "values");
    bool is_in = false;
    for (size_t index = 0; index < json_array_size(values); index += 1) {
        is_in = is_in || json_equal(label, json_array_get(values, index));
    }
    return import_json_string_equals(expression, "operator", is_in ? "In" : "NotIn") ||
           import_json_string_equals(expression, "operator",
                                     label != NULL ? "Exists" : "DoesNotExist");
}

bool manifest_selector_matches(const json_t *selector, const struct manifest_controller *controller)
{
    const json_t *expressions = import_json_at_path(selector, "matchExpressions");
    bool is_selected = json_is_object(selector) &&
                       has_labels(controller, import_json_at_path(selector, "matchLabels"));
    for (size_t index = 0; is_selected && index < json_array_size(expressions); index += 1) {
        is_selected = matches_expression(controller, json_array_get(expressions, index));
    }
    return is_selected;
}

/* Appends the budget as a Lua table, unless it sets no limit. */
static void read_disruption_budget(struct manifest_controller *controller,
                                   struct manifest_document *document, import_texts *budgets)
{
    struct import_job *job = document->job;
    const struct manifest_field *spec =
        manifest_field_at_path(manifest_root_field(document), "spec");
    const struct manifest_field *selector = manifest_field_at_path(spec, "selector");
    import_texts pairs = {0};
    (void)manifest_read_int_or_percent(manifest_field_at_path(spec, "minAvailable"), &pairs);
    (void)manifest_read_int_or_percent(manifest_field_at_path(spec, "maxUnavailable"), &pairs);
    if (pairs.count > 1) {
        manifest_reject_field(spec, "has both minAvailable and maxUnavailable");
    }
    if (pairs.count == 0) {
        return;
    }
    if (manifest_field_usage(selector) == MANIFEST_USED) {
        import_note(job, IMPORT_ASSUMED,
                    "%s: it shares the budget %s with another controller; the simulation gives "
                    "each its own",
                    controller->base.name, document->name);
    }
    manifest_mark_used(selector);
    (void)manifest_read_choice(manifest_field_at_path(spec, "unhealthyPodEvictionPolicy"),
                               "IfHealthyBudget", "AlwaysAllow", &pairs);
    *IMPORT_APPEND(job, controller->budgets) = document;
    *IMPORT_APPEND(job, *budgets) = import_lua_table(job, &pairs, NULL);
}

static void read_headless_service(struct manifest_controller *controller,
                                  struct manifest_document *document)
{
    const struct manifest_field *spec =
        manifest_field_at_path(manifest_root_field(document), "spec");
    const struct manifest_field *publishes =
        manifest_field_at_path(spec, "publishNotReadyAddresses");
    if (publishes->value != NULL && !json_is_boolean(publishes->value)) {
        manifest_reject_field(publishes, "is neither true nor false");
    }
    controller->headless_service = document;
    manifest_mark_used(publishes);
    manifest_mark_used(manifest_field_at_path(spec, "clusterIP"));
    manifest_mark_used(manifest_field_at_path(spec, "selector"));
    import_lua_add_pair(document->job, &controller->pairs, publishes->key,
                        json_is_true(publishes->value) ? "true" : "false");
}

void manifest_read_pdbs_and_services(const struct manifests *manifests,
                                     struct manifest_controller *controller)
{
    struct import_job *job = manifests->job;
    const char *service_name = import_json_printable(job, controller->spec->value, "serviceName");
    struct manifest_document *headless = NULL;
    import_texts budgets = {0};
    if (*service_name != '\0') {
        *IMPORT_APPEND(job, controller->setup->services) = service_name;
    }
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        struct manifest_document *document = manifests->documents.items[index];
        json_t *selector = import_json_at_path(document->item.value, "spec.selector");
        if (manifest_is_kind_in_namespace(document, "PodDisruptionBudget", controller) &&
            manifest_selector_matches(selector, controller)) {
            read_disruption_budget(controller, document, &budgets);
        } else if (manifest_is_kind_in_namespace(document, "Service", controller) &&
                   json_object_size(selector) > 0 && has_labels(controller, selector)) {
            *IMPORT_APPEND(job, controller->setup->services) = document->name;
            if (import_json_string_equals(document->item.value, "spec.clusterIP", "None")) {
                headless = headless == NULL || document->name == service_name ? document : headless;
            } else if (json_is_true(import_json_at_path(document->item.value,
                                                        "spec.publishNotReadyAddresses"))) {
                setup_add_summary_note(controller->setup, IMPORT_WARNING,
                                       "Service %s publishes pods that are not ready. Its clients "
                                       "can get incomplete results that the simulation does not "
                                       "count.",
                                       document->name);
            }
        }
    }
    if (budgets.count > 1) {
        setup_add_summary_note(
            controller->setup, IMPORT_WARNING,
            "%zu PodDisruptionBudgets select the pods, so Kubernetes refuses every eviction.",
            budgets.count);
    }
    import_lua_add_pair(job, &controller->pairs, "podDisruptionBudget",
                        budgets.count == 1 ? budgets.items[0]
                                           : import_lua_table(job, &budgets, NULL));
    if (headless != NULL) {
        read_headless_service(controller, headless);
    }
    if (headless != NULL && headless->name == service_name) {
        manifest_mark_used(manifest_field_at_path(controller->spec, "serviceName"));
    }
}
