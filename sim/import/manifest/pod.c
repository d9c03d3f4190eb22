/* Imports the pod template: probes, the time to stop, and where pods may run. */
#include <inttypes.h>

#include "sim/import/manifest/manifest.h"

#define GRACE_S         30
#define PROBE_PERIOD_S  10
#define NO_END_S        31536000 /* a year */
#define TOLERATIONS_MAX 100

struct importer {
    struct import_job *job;
    struct manifest_controller *controller;
    const struct manifest_field *spec, *container;
};

static void put(const struct importer *importer, const char *key, const char *lua)
{
    import_lua_put(importer->job, &importer->controller->fields, key, lua);
}

/* ---- Probes ---------------------------------------------------------------------------------- */

static const char *probe_path(const struct importer *importer, const struct manifest_field *probe)
{
    static const char *const handlers[] = {"httpGet", "exec", "tcpSocket", "grpc"};
    const struct manifest_field *handler = NULL;
    for (size_t index = 0; index < IMPORT_ROWS(handlers); index += 1) {
        const struct manifest_field *field = manifest_at(probe, handlers[index]);
        handler = handler == NULL && field->value != NULL ? field : handler;
    }
    if (handler == NULL) {
        manifest_refuse(probe, "has none of httpGet, exec, tcpSocket and grpc");
        return "";
    }
    manifest_take(handler);
    return import_probe_path(importer->controller->setup, probe->key);
}

static void import_probe(const struct importer *importer, const char *key)
{
    static const char *const numbers[] = {"initialDelaySeconds", "periodSeconds", "timeoutSeconds",
                                          "successThreshold", "failureThreshold"};
    struct import_job *job = importer->job;
    const struct manifest_field *probe = manifest_at(importer->container, key);
    if (probe->value == NULL) {
        return;
    }
    struct import_list pairs = {NULL, 0, 0};
    import_lua_put(job, &pairs, "path", import_lua_string(job, probe_path(importer, probe)));
    for (size_t index = 0; index < IMPORT_ROWS(numbers); index += 1) {
        const struct manifest_field *field = manifest_at(probe, numbers[index]);
        if (manifest_number(field, 0) > 0) { /* 0 stands for the default */
            import_lua_put(job, &pairs, numbers[index], manifest_lua_number(field));
        }
    }
    const struct manifest_field *successes = manifest_at(probe, "successThreshold");
    if (manifest_number(successes, 1) > 1 && strcmp(key, "readinessProbe") != 0) {
        manifest_refuse(successes, "must be 1");
    }
    int64_t period_s = manifest_number(manifest_at(probe, "periodSeconds"), PROBE_PERIOD_S);
    int64_t succeeded_s = period_s * manifest_number(successes, 1);
    importer->controller->turn_s += manifest_number(manifest_at(probe, "initialDelaySeconds"), 0) +
                                    (succeeded_s < NO_END_S ? succeeded_s : NO_END_S);
    put(importer, key, import_lua_table(job, &pairs));
}

/* ---- The end of a pod ------------------------------------------------------------------------ */

static void import_stop(const struct importer *importer)
{
    const struct manifest_field *grace =
        manifest_at(importer->spec, "terminationGracePeriodSeconds");
    const struct manifest_field *hook = manifest_at(importer->container, "lifecycle.preStop");
    put(importer, grace->key, manifest_lua_number(grace));
    importer->controller->turn_s += manifest_number(grace, GRACE_S);
    const int64_t sleep_s =
        manifest_number(manifest_at(hook, "sleep.seconds"),
                        import_pre_stop_s(importer->job, importer->container->value));
    if (sleep_s >= 0) {
        manifest_take(hook);
        put(importer, "preStop", import_format(importer->job, "\"%" PRId64 "s\"", sleep_s));
    }
}

/* ---- Machines -------------------------------------------------------------------------------- */

static void import_anti_affinity(const struct importer *importer)
{
    const struct manifest_field *terms = manifest_at(
        importer->spec, "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution");
    for (size_t index = 0; index < manifest_length(terms); index += 1) {
        const json_t *term = json_array_get(terms->value, index);
        if (strcmp(import_text(term, "topologyKey"), "kubernetes.io/hostname") == 0 &&
            manifest_selects(import_get(term, "labelSelector"), importer->controller)) {
            manifest_take(manifest_element(terms, index));
            put(importer, "podAntiAffinity", "true");
            return;
        }
    }
}

/* A simulated machine is either unreachable or well, so that taint decides. */
static void import_toleration(const struct importer *importer)
{
    const struct manifest_field *list = manifest_at(importer->spec, "tolerations");
    for (size_t index = 0; index < manifest_length(list) && index < TOLERATIONS_MAX; index += 1) {
        const struct manifest_field *toleration = manifest_element(list, index);
        const char *key = import_text(toleration->value, "key");
        const char *effect = import_text(toleration->value, "effect");
        bool is_for_all =
            *key == '\0' && strcmp(import_text(toleration->value, "operator"), "Exists") == 0;
        if ((is_for_all || strcmp(key, "node.kubernetes.io/unreachable") == 0) &&
            (*effect == '\0' || strcmp(effect, "NoExecute") == 0)) {
            const char *seconds = manifest_lua_number(manifest_at(toleration, "tolerationSeconds"));
            put(importer, "tolerationSeconds", seconds == NULL ? "\"365d\"" : seconds);
            manifest_take(toleration);
            return;
        }
    }
}

/* ---- The whole ------------------------------------------------------------------------------- */

/* setup.c reads these, and lists the settings that it ignores. */
static void take_setup_fields(const struct importer *importer)
{
    static const char *const lists[] = {"env", "envFrom"};
    for (size_t index = 0; index < IMPORT_ROWS(lists); index += 1) {
        const struct manifest_field *list = manifest_at(importer->container, lists[index]);
        (void)manifest_length(list); /* refuses anything but a list */
        manifest_take(list);
    }
    manifest_take(manifest_at(importer->container, "image"));
    manifest_take(manifest_at(importer->container, "workingDir"));
}

void manifest_import_pod(const struct manifests *manifests, struct manifest_controller *controller)
{
    const struct manifest_field *template =
        manifest_at(manifest_root(controller->document), "spec.template");
    const struct manifest_field *containers = manifest_at(template, "spec.containers");
    const struct importer importer = {manifests->job, controller, containers->parent,
                                      manifest_find(containers, controller->container)};
    manifest_take(manifest_at(template, "metadata.labels"));
    manifest_take(manifest_at(importer.container, "name"));
    if (manifest_length(containers) > 1 && manifests->job->options->container == NULL) {
        import_note(manifests->job, IMPORT_ASSUMED,
                    "%s: the node is the container %s (--container)", controller->base.name,
                    import_name(manifests->job, import_text(controller->container, "name")));
    }
    import_stop(&importer);
    import_probe(&importer, "startupProbe");
    import_probe(&importer, "readinessProbe");
    import_probe(&importer, "livenessProbe");
    import_anti_affinity(&importer);
    import_toleration(&importer);
    take_setup_fields(&importer);
}
