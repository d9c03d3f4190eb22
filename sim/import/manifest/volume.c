/* A simulated node has one volume. This file reads the one that is the most likely to hold its files. */
#include "sim/import/manifest/manifest.h"

static void add_volume_claim_argument(struct manifest_controller *controller, const char *size,
                                      bool is_pinned)
{
    const bool is_stateful = controller->base.kind == IMPORT_STATEFULSET;
    import_texts pairs = {0};
    controller->volume.is_pinned = is_pinned;
    import_lua_add_pair(controller->job, &pairs, "storage", size);
    import_lua_add_pair(controller->job, &pairs, "pinned", is_pinned ? "true" : NULL);
    import_lua_add_pair(controller->job, &controller->pairs,
                        is_stateful ? "volumeClaimTemplates" : "persistentVolumeClaim",
                        import_lua_table(controller->job, &pairs, "{}"));
}

/* `claim` is a PersistentVolumeClaim or a template of one. */
static void read_claim(struct manifest_controller *controller, const struct manifest_field *claim)
{
    const struct manifest_field *modes = manifest_field_at_path(claim, "spec.accessModes");
    const char *mode = json_string_value(json_array_get(modes->value, 0));
    bool is_pinned =
        controller->base.kind == IMPORT_STATEFULSET &&
        strstr(import_json_string(claim->value, "spec.storageClassName"), "local") != NULL;
    if (is_pinned) {
        manifest_mark_used(manifest_field_at_path(claim, "spec.storageClassName"));
        import_note(
            controller->job, IMPORT_ASSUMED,
            "%s: the name of the storage class suggests local volumes, which tie pods to Nodes",
            controller->base.name);
    }
    if (manifest_list_length(modes) == 1 && mode != NULL &&
        import_starts_with(mode, "ReadWriteOnce")) {
        manifest_mark_used(modes);
    }
    manifest_mark_used(manifest_field_at_path(claim, "apiVersion"));
    manifest_mark_used(manifest_field_at_path(claim, "kind"));
    manifest_mark_used(manifest_field_at_path(claim, "metadata.name"));
    add_volume_claim_argument(
        controller,
        manifest_read_size(manifest_field_at_path(claim, "spec.resources.requests.storage"),
                           &controller->volume.size_bytes),
        is_pinned);
}

static void read_named_claim(const struct manifests *manifests,
                             struct manifest_controller *controller,
                             const struct manifest_field *name)
{
    const char *wanted = import_intern_printable(controller->job, json_string_value(name->value));
    manifest_mark_used(name);
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        struct manifest_document *document = manifests->documents.items[index];
        if (document->name == wanted &&
            manifest_is_kind_in_namespace(document, "PersistentVolumeClaim", controller)) {
            read_claim(controller, manifest_root_field(document));
            return;
        }
    }
    import_note(controller->job, IMPORT_ASSUMED,
                "%s: the claim %s is not among the manifests, and has the default size",
                controller->base.name, wanted);
    add_volume_claim_argument(controller, NULL, false);
}

/* Warns about volumes that are deleted with their pods: their files survive only if replication copies them in time. */
static void warn_of_ephemeral_volume(const struct manifest_controller *controller)
{
    if (controller->job->options->is_strict) {
        return; /* A strict import is simulated with the user's amount of data. */
    }
    import_note(controller->job, IMPORT_WARNING,
                "%s: the files are deleted with each pod, so the verdict holds only for this "
                "amount of data. Give yours with --set files=, bytes= and every=.",
                controller->base.name);
}

static void read_empty_dir(struct manifest_controller *controller,
                           const struct manifest_field *size)
{
    import_texts pairs = {0};
    warn_of_ephemeral_volume(controller);
    import_lua_add_pair(controller->job, &pairs, "sizeLimit",
                        manifest_read_size(size, &controller->volume.size_bytes));
    import_lua_add_pair(controller->job, &controller->pairs, "emptyDir",
                        import_lua_table(controller->job, &pairs, "{}"));
}

/* Returns false if the entry of `volumes` cannot be simulated. One that has only a name is an emptyDir. */
static bool read_volume_entry(const struct manifests *manifests,
                              struct manifest_controller *controller,
                              const struct manifest_field *volume)
{
    const struct manifest_field *claim =
        manifest_field_at_path(volume, "persistentVolumeClaim.claimName");
    const struct manifest_field *host_path = manifest_field_at_path(volume, "hostPath");
    if (claim->value != NULL && controller->replicas == 1) {
        controller->volume.kind = "persistentVolumeClaim";
        read_named_claim(manifests, controller, claim);
    } else if (host_path->value != NULL && controller->base.kind == IMPORT_STATEFULSET) {
        controller->volume.kind = "hostPath";
        manifest_mark_used(host_path);
        import_note(controller->job, IMPORT_ASSUMED, "%s: the hostPath is a local volume",
                    controller->base.name);
        add_volume_claim_argument(controller, NULL, true);
    } else if (import_json_has_path(volume->value, "ephemeral")) {
        const struct manifest_field *spec =
            manifest_field_at_path(volume, "ephemeral.volumeClaimTemplate.spec");
        controller->volume.kind = "ephemeral";
        read_empty_dir(controller, manifest_field_at_path(spec, "resources.requests.storage"));
    } else if (json_object_get(volume->value, "emptyDir") != NULL ||
               json_object_size(volume->value) == 1) {
        controller->volume.kind = "emptyDir";
        read_empty_dir(controller, manifest_field_at_path(volume, "emptyDir.sizeLimit"));
    } else {
        return false;
    }
    controller->volume.name = import_json_printable(controller->job, volume->value, "name");
    manifest_mark_used(manifest_field_at_path(volume, "name"));
    return true;
}

void manifest_read_volume(const struct manifests *manifests, struct manifest_controller *controller)
{
    const struct manifest_field *claims =
        manifest_field_at_path(controller->spec, "volumeClaimTemplates");
    const struct manifest_field *volumes = manifest_field_at_path(controller->pod_spec, "volumes");
    const bool has_claims =
        controller->base.kind == IMPORT_STATEFULSET && manifest_list_length(claims) > 0;
    json_t *mount = NULL;
    const json_t *volume =
        setup_find_data_volume(controller->setup, has_claims ? claims->value : NULL, &mount);
    const struct manifest_field *claim = manifest_find_element(claims, volume);
    const bool may_use_any_claim =
        controller->setup->program != IMPORT_ARC && !setup_knows_data_directory(controller->setup);
    if (has_claims && (claim->value != NULL || (volume == NULL && may_use_any_claim))) {
        claim = volume == NULL ? manifest_list_element(claims, 0) : claim;
        controller->volume.kind = "volumeClaimTemplate";
        controller->volume.name =
            import_json_printable(controller->job, claim->value, "metadata.name");
        read_claim(controller, claim);
    } else if (volume == NULL) {
        import_note(controller->job, IMPORT_ASSUMED,
                    "%s: it mounts no volume for files, so they are deleted with the pod",
                    controller->base.name);
        warn_of_ephemeral_volume(controller);
    } else if (!read_volume_entry(manifests, controller, manifest_find_element(volumes, volume))) {
        if (controller->job->options->is_strict && controller->replicas > 0) {
            manifest_reject_field(
                manifest_find_element(volumes, volume),
                "holds the files, and is shared between pods or of a type that is not simulated. "
                "Replication needs a volume for each pod, such as one of volumeClaimTemplates");
        }
        import_note(
            controller->job, IMPORT_SEVERE,
            "%s: the volume of the files is shared or of a type that is not simulated. Each "
            "pod gets an emptyDir instead, which may lose files that the volume keeps.",
            controller->base.name);
        return;
    }
    if (mount != NULL) {
        manifest_mark_used(manifest_find_element(
            manifest_field_at_path(controller->container, "volumeMounts"), mount));
    }
}
