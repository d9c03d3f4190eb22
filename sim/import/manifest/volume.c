/* A node has one volume: the one that most likely holds its files. */
#include "sim/import/manifest/manifest.h"

struct importer {
    const struct manifests *manifests;
    struct import_job *job;
    struct manifest_controller *controller;
};

static void put_claim(const struct importer *importer, const char *size, bool is_pinned)
{
    struct import_list pairs = {NULL, 0, 0};
    import_lua_put(importer->job, &pairs, "storage", size);
    import_lua_put(importer->job, &pairs, "pinned", is_pinned ? "true" : NULL);
    bool is_of_set = importer->controller->base.kind == IMPORT_STATEFULSET;
    import_lua_put(importer->job, &importer->controller->fields,
                   is_of_set ? "volumeClaimTemplates" : "persistentVolumeClaim",
                   pairs.count == 0 ? "{}" : import_lua_table(importer->job, &pairs));
}

/* `claim` is a PersistentVolumeClaim or a template of one. */
static void import_claim(const struct importer *importer, const struct manifest_field *claim)
{
    const struct manifest_field *class_name = manifest_at(claim, "spec.storageClassName");
    const struct manifest_field *modes = manifest_at(claim, "spec.accessModes");
    const char *mode = json_string_value(json_array_get(modes->value, 0));
    bool is_pinned = importer->controller->base.kind == IMPORT_STATEFULSET &&
                     strstr(import_text(claim->value, "spec.storageClassName"), "local") != NULL;
    if (is_pinned) {
        manifest_take(class_name);
        import_note(
            importer->job, IMPORT_ASSUMED,
            "%s: by its name the storage class has local volumes, which tie pods to machines",
            importer->controller->base.name);
    }
    if (manifest_length(modes) == 1 && mode != NULL && import_begins(mode, "ReadWriteOnce")) {
        manifest_take(modes);
    }
    manifest_take(manifest_at(claim, "apiVersion"));
    manifest_take(manifest_at(claim, "kind"));
    manifest_take(manifest_at(claim, "metadata.name"));
    put_claim(importer, manifest_lua_size(manifest_at(claim, "spec.resources.requests.storage")),
              is_pinned);
}

static void import_named_claim(const struct importer *importer, const struct manifest_field *name)
{
    const struct import_list *documents = &importer->manifests->documents;
    const char *wanted = import_name(importer->job, json_string_value(name->value));
    manifest_take(name);
    for (size_t index = 0; index < documents->count; index += 1) {
        struct manifest_document *document = documents->items[index];
        if (document->name == wanted &&
            manifest_is_near(document, "PersistentVolumeClaim", importer->controller)) {
            import_claim(importer, manifest_root(document));
            return;
        }
    }
    import_note(importer->job, IMPORT_ASSUMED,
                "%s: the claim %s is not among the manifests, and has the default size",
                importer->controller->base.name, wanted);
    put_claim(importer, NULL, false);
}

/* Whether such files survive depends on how long copying them takes. */
static void warn_of_load(const struct importer *importer)
{
    import_note(importer->job, IMPORT_WARNING,
                "%s: the files are deleted with each pod, so the verdict holds only for this "
                "amount of data. Give yours with --set files=, bytes= and every=.",
                importer->controller->base.name);
}

static void put_empty_dir(const struct importer *importer, const struct manifest_field *size)
{
    struct import_list pairs = {NULL, 0, 0};
    warn_of_load(importer);
    import_lua_put(importer->job, &pairs, "sizeLimit", manifest_lua_size(size));
    import_lua_put(importer->job, &importer->controller->fields, "emptyDir",
                   pairs.count == 0 ? "{}" : import_lua_table(importer->job, &pairs));
}

/* Returns false if the volume cannot be simulated. One that has only a name is an emptyDir. */
static bool import_entry(const struct importer *importer, const struct manifest_field *volume)
{
    const struct manifest_controller *controller = importer->controller;
    const struct manifest_field *claim = manifest_at(volume, "persistentVolumeClaim.claimName");
    const struct manifest_field *host_path = manifest_at(volume, "hostPath");
    if (claim->value != NULL && controller->replicas == 1) {
        import_named_claim(importer, claim);
    } else if (host_path->value != NULL && controller->base.kind == IMPORT_STATEFULSET) {
        manifest_take(host_path);
        import_note(importer->job, IMPORT_ASSUMED, "%s: the hostPath is a local volume",
                    controller->base.name);
        put_claim(importer, NULL, true);
    } else if (import_get(volume->value, "ephemeral") != NULL) {
        put_empty_dir(
            importer,
            manifest_at(volume, "ephemeral.volumeClaimTemplate.spec.resources.requests.storage"));
    } else if (json_object_get(volume->value, "emptyDir") != NULL ||
               json_object_size(volume->value) == 1) {
        put_empty_dir(importer, manifest_at(volume, "emptyDir.sizeLimit"));
    } else {
        return false;
    }
    manifest_take(manifest_at(volume, "name"));
    return true;
}

void manifest_import_volume(const struct manifests *manifests,
                            struct manifest_controller *controller)
{
    const struct importer importer = {manifests, manifests->job, controller};
    const struct manifest_field *spec = manifest_at(manifest_root(controller->document), "spec");
    const struct manifest_field *claims = manifest_at(spec, "volumeClaimTemplates");
    const struct manifest_field *container =
        manifest_find(manifest_at(spec, "template.spec.containers"), controller->container);
    bool has_claims = controller->base.kind == IMPORT_STATEFULSET && manifest_length(claims) > 0;
    json_t *mount = NULL;
    const json_t *volume =
        import_files_volume(controller->setup, has_claims ? claims->value : NULL, &mount);
    const struct manifest_field *claim = manifest_find(claims, volume);
    const bool is_arc = controller->setup->program == IMPORT_ARC;
    if (has_claims && (claim->value != NULL || (volume == NULL && !is_arc))) {
        import_claim(&importer, volume == NULL ? manifest_element(claims, 0) : claim);
    } else if (volume == NULL) {
        import_note(importer.job, IMPORT_ASSUMED,
                    "%s: it mounts no volume for files, so they go with the pod",
                    controller->base.name);
        warn_of_load(&importer);
    } else if (!import_entry(&importer,
                             manifest_find(manifest_at(spec, "template.spec.volumes"), volume))) {
        import_note(
            importer.job, IMPORT_FIRST_WARNING,
            "%s: the volume of the files is shared or of a type that is not simulated. "
            "Each pod gets an emptyDir instead, which may lose files that the volume keeps.",
            controller->base.name);
        return;
    }
    if (mount != NULL) {
        manifest_take(manifest_find(manifest_at(container, "volumeMounts"), mount));
    }
}
