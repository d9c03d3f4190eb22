/* Reads the pod template: probes, the time to stop, and where pods may run. */
#include <inttypes.h>

#include "sim/import/manifest/manifest.h"

#define GRACE_S         30
#define PROBE_PERIOD_S  10
#define YEAR_S          31536000
#define TOLERATIONS_MAX 100

static void put(struct manifest_controller *controller, const char *key, const char *lua)
{
    import_lua_put(controller->job, &controller->pairs, key, lua);
}

static void use_handler(const struct manifest_field *probe)
{
    static const char *const handlers[] = {"httpGet", "exec", "tcpSocket", "grpc"};
    for (size_t index = 0; index < IMPORT_ROWS(handlers); index += 1) {
        const struct manifest_field *handler = manifest_at(probe, handlers[index]);
        if (handler->value != NULL) {
            manifest_use(handler);
            return;
        }
    }
    manifest_refuse(probe, "has none of httpGet, exec, tcpSocket and grpc");
}

/* Reads a numeric probe field. Zero means the default, so zero is not written into the scenario. */
static int64_t probe_number(const struct manifest_field *probe, const char *key, int64_t missing,
                            import_texts *pairs)
{
    const struct manifest_field *field = manifest_at(probe, key);
    return manifest_number(field, missing, json_integer_value(field->value) > 0 ? pairs : NULL);
}

static void read_probe(struct manifest_controller *controller, const char *key)
{
    struct import_job *job = controller->job;
    const struct manifest_field *probe = manifest_at(controller->container, key);
    import_texts pairs = {0};
    if (probe->value == NULL) {
        return;
    }
    use_handler(probe);
    import_lua_put(job, &pairs, "path",
                   import_lua_string(job, setup_probe_path(controller->setup, key)));
    const int64_t delay_s = probe_number(probe, "initialDelaySeconds", 0, &pairs);
    const int64_t period_s = probe_number(probe, "periodSeconds", PROBE_PERIOD_S, &pairs);
    (void)probe_number(probe, "timeoutSeconds", 0, &pairs);
    const int64_t success_count = probe_number(probe, "successThreshold", 1, &pairs);
    (void)probe_number(probe, "failureThreshold", 0, &pairs);
    if (success_count > 1 && strcmp(key, "readinessProbe") != 0) {
        manifest_refuse(manifest_at(probe, "successThreshold"), "must be 1");
    }
    controller->replacement_s += delay_s + import_min(period_s * success_count, YEAR_S);
    put(controller, key, import_lua_table(job, &pairs, NULL));
}

static void read_termination(struct manifest_controller *controller)
{
    const struct manifest_field *grace =
        manifest_at(controller->pod_spec, "terminationGracePeriodSeconds");
    const struct manifest_field *hook = manifest_at(controller->container, "lifecycle.preStop");
    const int64_t command_s = import_pre_stop_s(controller->job, controller->container->value);
    controller->replacement_s += manifest_number(grace, GRACE_S, &controller->pairs);
    const int64_t sleep_s = manifest_number(manifest_at(hook, "sleep.seconds"), command_s, NULL);
    if (sleep_s >= 0) {
        manifest_use(hook);
        put(controller, "preStop", import_format(controller->job, "\"%" PRId64 "s\"", sleep_s));
    }
}

static void read_anti_affinity(struct manifest_controller *controller)
{
    const struct manifest_field *terms =
        manifest_at(controller->pod_spec,
                    "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution");
    for (size_t index = 0; index < manifest_length(terms); index += 1) {
        const json_t *term = json_array_get(terms->value, index);
        if (import_text_is(term, "topologyKey", "kubernetes.io/hostname") &&
            manifest_selects(import_get(term, "labelSelector"), controller)) {
            manifest_use(manifest_element(terms, index));
            put(controller, "podAntiAffinity", "true");
            return;
        }
    }
}

/* A simulated Node is either healthy or unreachable, so only the toleration of that taint matters. */
static void read_toleration(struct manifest_controller *controller)
{
    const struct manifest_field *list = manifest_at(controller->pod_spec, "tolerations");
    for (size_t index = 0; index < manifest_length(list) && index < TOLERATIONS_MAX; index += 1) {
        const struct manifest_field *toleration = manifest_element(list, index);
        const json_t *value = toleration->value;
        bool is_for_all =
            import_text_is(value, "key", "") && import_text_is(value, "operator", "Exists");
        if ((is_for_all || import_text_is(value, "key", "node.kubernetes.io/unreachable")) &&
            (import_text_is(value, "effect", "") || import_text_is(value, "effect", "NoExecute"))) {
            if (manifest_number(manifest_at(toleration, "tolerationSeconds"), -1,
                                &controller->pairs) < 0) {
                put(controller, "tolerationSeconds", "\"365d\"");
            }
            manifest_use(toleration);
            return;
        }
    }
}

static void use_list(const struct manifest_field *list)
{
    (void)manifest_length(list); /* Fails the job if the field is not a list. */
    manifest_use(list);
}

void manifest_read_pod(struct manifest_controller *controller)
{
    struct import_job *job = controller->job;
    const struct manifest_field *container = controller->container;
    manifest_use(manifest_at(controller->pod_spec->parent, "metadata.labels"));
    manifest_use(manifest_at(container, "name"));
    if (manifest_length(container->parent) > 1 && job->options->container == NULL) {
        import_note(job, IMPORT_ASSUMED, "%s: the node is the container %s (--container)",
                    controller->base.name, import_name_at(job, container->value, "name"));
    }
    read_termination(controller);
    read_probe(controller, "startupProbe");
    read_probe(controller, "readinessProbe");
    read_probe(controller, "livenessProbe");
    read_anti_affinity(controller);
    read_toleration(controller);
    /* setup_read has read these fields, and lists the settings that it ignores. */
    use_list(manifest_at(container, "env"));
    use_list(manifest_at(container, "envFrom"));
    manifest_use(manifest_at(container, "image"));
    manifest_use(manifest_at(container, "workingDir"));
}
