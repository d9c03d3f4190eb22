/* Lists the objects and fields that were not imported, by key and name but without values. Those that cannot change
 * the verdict are details; any other, including a field that replisim does not know, is always shown. */
#include "sim/import/manifest/manifest.h"

#define OBJECTS_SHOWN_MAX 200

/* Keys and kinds that cannot change the verdict. Each name stands between spaces. */
static const char HARMLESS_KEYS[] =
    " metadata labels annotations creationTimestamp status ports imagePullPolicy imagePullSecrets "
    "securityContext serviceAccount serviceAccountName automountServiceAccountToken "
    "enableServiceLinks terminationMessagePath terminationMessagePolicy dnsPolicy restartPolicy "
    "schedulerName revisionHistoryLimit serviceName volumes volumeMounts volumeMode "
    "storageClassName type clusterIPs ipFamilies ipFamilyPolicy internalTrafficPolicy "
    "sessionAffinity whenDeleted persistentVolumeClaimRetentionPolicy ";
static const char HARMLESS_KINDS[] =
    " Namespace Service Ingress ConfigMap Secret ServiceAccount Role RoleBinding ClusterRole "
    "ClusterRoleBinding ServiceMonitor PodMonitor PrometheusRule ";

static bool is_listed(struct import_job *job, const char *names, const char *name)
{
    return strstr(names, import_format(job, " %s ", name)) != NULL;
}

static bool is_empty(const json_t *value)
{
    return value == NULL || (json_is_object(value) && json_object_size(value) == 0) ||
           (json_is_array(value) && json_array_size(value) == 0) ||
           (json_is_string(value) && json_string_length(value) == 0);
}

/* One pass over one document. */
struct listing {
    enum import_section section; /* IMPORT_LEFT_OUT or IMPORT_DETAIL */
    bool has_title;
};

struct level {
    struct import_list names;  /* of the children of which nothing was imported */
    struct import_list opened; /* the children of which a part was imported */
};

static enum import_section section_of(const struct manifest_field *field)
{
    for (; field != NULL; field = field->parent) {
        if (field->key != NULL && is_listed(field->document->job, HARMLESS_KEYS, field->key)) {
            return IMPORT_DETAIL;
        }
    }
    return IMPORT_LEFT_OUT;
}

static void sort_child(const struct listing *listing, struct level *level,
                       const struct manifest_field *child)
{
    struct import_job *job = child->document->job;
    const enum manifest_mark mark = manifest_mark_of(child);
    if (mark == MANIFEST_OPENED) {
        struct manifest_field *copy = import_allocate(job, sizeof *copy);
        *copy = *child;
        import_append(job, &level->opened, copy);
    } else if (mark == MANIFEST_UNTOUCHED && !is_empty(child->value) &&
               section_of(child) == listing->section) {
        const char *element = child->path + strlen(child->parent->path);
        import_append_text(job, &level->names, child->key != NULL ? child->key : element);
    }
}

static void list_fields(struct listing *listing, const struct manifest_field *field)
{
    const struct manifest_document *document = field->document;
    struct import_job *job = document->job;
    struct level level = {{NULL, 0, 0}, {NULL, 0, 0}};
    for (void *pair = json_object_iter(field->value);
         pair != NULL && import_check_memory(job, document->item.place);
         pair = json_object_iter_next(field->value, pair)) {
        sort_child(listing, &level, manifest_member(field, json_object_iter_key(pair)));
    }
    for (size_t index = 0;
         index < json_array_size(field->value) && import_check_memory(job, document->item.place);
         index += 1) {
        sort_child(listing, &level, manifest_element(field, index));
    }
    if (level.names.count > 0 && !listing->has_title) {
        import_note(job, listing->section, "of %s %s", document->kind, document->name);
        listing->has_title = true;
    }
    if (level.names.count > 0) {
        import_note(job, listing->section, "  %s%s%s", field->path,
                    field->parent == NULL ? "" : ": ", import_join(job, &level.names, SIZE_MAX));
    }
    for (size_t index = 0; index < level.opened.count; index += 1) {
        list_fields(listing, level.opened.items[index]);
    }
}

static void list_section(const struct manifests *manifests, enum import_section section)
{
    static const char *const identity[] = {"apiVersion", "kind", "metadata.name",
                                           "metadata.namespace"};
    struct import_job *job = manifests->job;
    struct import_list objects = {NULL, 0, 0};
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        struct manifest_document *document = manifests->documents.items[index];
        if (rp_table_count(&document->marks) > 0) {
            const struct manifest_field *root = manifest_root(document);
            for (size_t row = 0; row < IMPORT_ROWS(identity); row += 1) {
                manifest_take(manifest_at(root, identity[row]));
            }
            list_fields(&(struct listing){section, false}, root);
        } else if (!import_is_source_used(job, document->kind, document->name) &&
                   is_listed(job, HARMLESS_KINDS, document->kind) == (section == IMPORT_DETAIL)) {
            import_append(job, &objects,
                          import_format(job, "%s/%s%s", document->kind, document->name,
                                        document->is_replaced ? " (a later one replaces it)" : ""));
        }
    }
    if (objects.count > 0) {
        import_note(job, section, "whole objects: %s",
                    import_join(job, &objects, OBJECTS_SHOWN_MAX));
    }
}

void manifest_list_ignored(const struct manifests *manifests)
{
    list_section(manifests, IMPORT_LEFT_OUT);
    list_section(manifests, IMPORT_DETAIL);
}
