/* A simulated node has one volume. This file reads the one that is the most likely to hold its files. */
#include "sim/import/manifest/manifest.h"

static void put_claim(struct manifest_controller *controller, const char *size, bool is_pinned)
{
    const bool is_stateful = controller->base.kind == IMPORT_STATEFULSET;
    import_texts pairs = {0};
    import_lua_put(controller->job, &pairs, "storage", size);
    import_lua_put(controller->job, &pairs, "pinned", is_pinned ? "true" : NULL);
    import_lua_put(controller->job, &controller->pairs,
                   is_stateful ? "volumeClaimTemplates" : "persistentVolumeClaim",
                   import_lua_table(controller->job, &pairs, "{}"));
}

/* `claim` is a PersistentVolumeClaim or a template of one. */
static void read_claim(struct manifest_controller *controller, const struct manifest_field *claim)
{
    const struct manifest_field *modes = manifest_at(claim, "spec.accessModes");
    const char *mode = json_string_value(json_array_get(modes->value, 0));
    bool is_pinned = controller->base.kind == IMPORT_STATEFULSET &&
                     strstr(import_text(claim->value, "spec.storageClassName"), "local") != NULL;
    if (is_pinned) {
        manifest_use(manifest_at(claim, "spec.storageClassName"));
        import_note(
            controller->job, IMPORT_ASSUMED,
            "%s: by its name the storage class has local volumes, which tie pods to machines",
            controller->base.name);
    }
    if (manifest_length(modes) == 1 && mode != NULL && import_begins(mode, "ReadWriteOnce")) {
        manifest_use(modes);
    }
    manifest_use(manifest_at(claim, "apiVersion"));
    manifest_use(manifest_at(claim, "kind"));
    manifest_use(manifest_at(claim, "metadata.name"));
    put_claim(controller, manifest_size(manifest_at(claim, "spec.resources.requests.storage")),
              is_pinned);
}

static void read_named_claim(const struct manifests *manifests,
                             struct manifest_controller *controller,
                             const struct manifest_field *name)
{
    const char *wanted = import_name(controller->job, json_string_value(name->value));
    manifest_use(name);
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        struct manifest_document *document = manifests->documents.items[index];
        if (document->name == wanted &&
            manifest_is_near(document, "PersistentVolumeClaim", controller)) {
            read_claim(controller, manifest_root(document));
            return;
        }
    }
    import_note(controller->job, IMPORT_ASSUMED,
                "%s: the claim %s is not among the manifests, and has the default size",
                controller->base.name, wanted);
    put_claim(controller, NULL, false);
}

/* Whether files survive on volumes that are deleted with their pods depends on how long copying them takes. */
static void warn_of_load(const struct manifest_controller *controller)
{
    import_note(controller->job, IMPORT_WARNING,
                "%s: the files are deleted with each pod, so the verdict holds only for this "
                "amount of data. Give yours with --set files=, bytes= and every=.",
                controller->base.name);
}

static void read_empty_dir(struct manifest_controller *controller,
                           const struct manifest_field *size)
{
    import_texts pairs = {0};
    warn_of_load(controller);
    import_lua_put(controller->job, &pairs, "sizeLimit", manifest_size(size));
    import_lua_put(controller->job, &controller->pairs, "emptyDir",
                   import_lua_table(controller->job, &pairs, "{}"));
}

/* Returns false if the entry of `volumes` cannot be simulated. One that has only a name is an emptyDir. */
static bool read_entry(const struct manifests *manifests, struct manifest_controller *controller,
                       const struct manifest_field *volume)
{
    const struct manifest_field *claim = manifest_at(volume, "persistentVolumeClaim.claimName");
    const struct manifest_field *host_path = manifest_at(volume, "hostPath");
    if (claim->value != NULL && controller->replicas == 1) {
        read_named_claim(manifests, controller, claim);
    } else if (host_path->value != NULL && controller->base.kind == IMPORT_STATEFULSET) {
        manifest_use(host_path);
        import_note(controller->job, IMPORT_ASSUMED, "%s: the hostPath is a local volume",
                    controller->base.name);
        put_claim(controller, NULL, true);
    } else if (import_has(volume->value, "ephemeral")) {
        const struct manifest_field *spec =
            manifest_at(volume, "ephemeral.volumeClaimTemplate.spec");
        read_empty_dir(controller, manifest_at(spec, "resources.requests.storage"));
    } else if (json_object_get(volume->value, "emptyDir") != NULL ||
               json_object_size(volume->value) == 1) {
        read_empty_dir(controller, manifest_at(volume, "emptyDir.sizeLimit"));
    } else {
        return false;
    }
    manifest_use(manifest_at(volume, "name"));
    return true;
}

void manifest_read_volume(const struct manifests *manifests, struct manifest_controller *controller)
{
    const struct manifest_field *claims = manifest_at(controller->spec, "volumeClaimTemplates");
    const struct manifest_field *volumes = manifest_at(controller->pod_spec, "volumes");
    const bool has_claims =
        controller->base.kind == IMPORT_STATEFULSET && manifest_length(claims) > 0;
    json_t *mount = NULL;
    const json_t *volume =
        setup_files_volume(controller->setup, has_claims ? claims->value : NULL, &mount);
    const struct manifest_field *claim = manifest_find(claims, volume);
    const bool is_arc = controller->setup->program == IMPORT_ARC;
    if (has_claims && (claim->value != NULL || (volume == NULL && !is_arc))) {
        read_claim(controller, volume == NULL ? manifest_element(claims, 0) : claim);
    } else if (volume == NULL) {
        import_note(controller->job, IMPORT_ASSUMED,
                    "%s: it mounts no volume for files, so they go with the pod",
                    controller->base.name);
        warn_of_load(controller);
    } else if (!read_entry(manifests, controller, manifest_find(volumes, volume))) {
        import_note(
            controller->job, IMPORT_SEVERE,
            "%s: the volume of the files is shared or of a type that is not simulated. Each "
            "pod gets an emptyDir instead, which may lose files that the volume keeps.",
            controller->base.name);
        return;
    }
    if (mount != NULL) {
        manifest_use(manifest_find(manifest_at(controller->container, "volumeMounts"), mount));
    }
}
