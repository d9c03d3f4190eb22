/* Reads the pod template: probes, termination settings, anti-affinity and tolerations. */
#include <inttypes.h>

#include "sim/import/manifest/manifest.h"

#define GRACE_S         30
#define PROBE_PERIOD_S  10
#define YEAR_S          31536000
#define TOLERATIONS_MAX 100

static void add_controller_argument(struct manifest_controller *controller, const char *key,
                                    const char *lua)
{
    import_lua_add_pair(controller->job, &controller->pairs, key, lua);
}

static void mark_probe_handler_used(const struct manifest_field *probe)
{
    static const char *const handlers[] = {"httpGet", "exec", "tcpSocket", "grpc"};
    for (size_t index = 0; index < IMPORT_ROWS(handlers); index += 1) {
        const struct manifest_field *handler = manifest_field_at_path(probe, handlers[index]);
        if (handler->value != NULL) {
            manifest_mark_used(handler);
            return;
        }
    }
    manifest_reject_field(probe, "has none of httpGet, exec, tcpSocket and grpc");
}

/* Reads a numeric probe field. Zero means the default, so zero is not written into the scenario. */
static int64_t read_probe_number(const struct manifest_field *probe, const char *key,
                                 int64_t missing, import_texts *pairs)
{
    const struct manifest_field *field = manifest_field_at_path(probe, key);
    return manifest_number(field, missing, json_integer_value(field->value) > 0 ? pairs : NULL);
}

static void read_probe(struct manifest_controller *controller, const char *key)
{
    struct import_job *job = controller->job;
    const struct manifest_field *probe = manifest_field_at_path(controller->container, key);
    import_texts pairs = {0};
    if (probe->value == NULL) {
        return;
    }
    mark_probe_handler_used(probe);
    import_lua_add_pair(job, &pairs, "path",
                        import_lua_string(job, setup_probe_path(controller->setup, key)));
    const int64_t delay_s = read_probe_number(probe, "initialDelaySeconds", 0, &pairs);
    const int64_t period_s = read_probe_number(probe, "periodSeconds", PROBE_PERIOD_S, &pairs);
    (void)read_probe_number(probe, "timeoutSeconds", 0, &pairs);
    const int64_t success_count = read_probe_number(probe, "successThreshold", 1, &pairs);
    (void)read_probe_number(probe, "failureThreshold", 0, &pairs);
    if (success_count > 1 && strcmp(key, "readinessProbe") != 0) {
        manifest_reject_field(manifest_field_at_path(probe, "successThreshold"), "must be 1");
    }
    controller->replacement_s += delay_s + import_min(period_s * success_count, YEAR_S);
    add_controller_argument(controller, key, import_lua_table(job, &pairs, NULL));
}

static void read_termination_settings(struct manifest_controller *controller)
{
    const struct manifest_field *grace =
        manifest_field_at_path(controller->pod_spec, "terminationGracePeriodSeconds");
    const struct manifest_field *hook =
        manifest_field_at_path(controller->container, "lifecycle.preStop");
    const int64_t command_s =
        import_pre_stop_sleep_s(controller->job, controller->container->value);
    controller->replacement_s += manifest_number(grace, GRACE_S, &controller->pairs);
    const int64_t sleep_s =
        manifest_number(manifest_field_at_path(hook, "sleep.seconds"), command_s, NULL);
    if (sleep_s >= 0) {
        manifest_mark_used(hook);
        add_controller_argument(controller, "preStop",
                                import_format(controller->job, "\"%" PRId64 "s\"", sleep_s));
    }
}

static void read_anti_affinity(struct manifest_controller *controller)
{
    const struct manifest_field *terms = manifest_field_at_path(
        controller->pod_spec,
        "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution");
    for (size_t index = 0; index < manifest_list_length(terms); index += 1) {
        const json_t *term = json_array_get(terms->value, index);
        if (import_json_string_equals(term, "topologyKey", "kubernetes.io/hostname") &&
            manifest_selector_matches(import_json_at_path(term, "labelSelector"), controller)) {
            manifest_mark_used(manifest_list_element(terms, index));
            add_controller_argument(controller, "podAntiAffinity", "true");
            return;
        }
    }
}

/* A simulated Node is either healthy or unreachable, so only the toleration of that taint matters. */
static void read_toleration(struct manifest_controller *controller)
{
    const struct manifest_field *list = manifest_field_at_path(controller->pod_spec, "tolerations");
    for (size_t index = 0; index < manifest_list_length(list) && index < TOLERATIONS_MAX;
         index += 1) {
        const struct manifest_field *toleration = manifest_list_element(list, index);
        const json_t *value = toleration->value;
        bool is_for_all = import_json_string_equals(value, "key", "") &&
                          import_json_string_equals(value, "operator", "Exists");
        if ((is_for_all ||
             import_json_string_equals(value, "key", "node.kubernetes.io/unreachable")) &&
            (import_json_string_equals(value, "effect", "") ||
             import_json_string_equals(value, "effect", "NoExecute"))) {
            if (manifest_number(manifest_field_at_path(toleration, "tolerationSeconds"), -1,
                                &controller->pairs) < 0) {
                add_controller_argument(controller, "tolerationSeconds", "\"365d\"");
            }
            manifest_mark_used(toleration);
            return;
        }
    }
}

static void mark_list_used(const struct manifest_field *list)
{
    (void)manifest_list_length(list); /* Fails the job if the field is not a list. */
    manifest_mark_used(list);
}

void manifest_read_pod(struct manifest_controller *controller)
{
    struct import_job *job = controller->job;
    const struct manifest_field *container = controller->container;
    manifest_mark_used(manifest_field_at_path(controller->pod_spec->parent, "metadata.labels"));
    manifest_mark_used(manifest_field_at_path(container, "name"));
    if (manifest_list_length(container->parent) > 1 && job->options->container == NULL) {
        import_note(job, IMPORT_ASSUMED, "%s: the node is the container %s (--container)",
                    controller->base.name, import_json_printable(job, container->value, "name"));
    }
    read_termination_settings(controller);
    read_probe(controller, "startupProbe");
    read_probe(controller, "readinessProbe");
    read_probe(controller, "livenessProbe");
    read_anti_affinity(controller);
    read_toleration(controller);
    /* setup_read_workload has already read these fields, and reports the settings that it ignores. */
    mark_list_used(manifest_field_at_path(container, "env"));
    mark_list_used(manifest_field_at_path(container, "envFrom"));
    manifest_mark_used(manifest_field_at_path(container, "image"));
    manifest_mark_used(manifest_field_at_path(container, "workingDir"));
}
