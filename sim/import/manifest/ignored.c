/* Lists the objects and fields that were not imported, by key and name but without values. Those that cannot change
 * the verdict are details; any other, including a field that replisim does not know, is always shown. */
#include "sim/import/manifest/manifest.h"

#define OBJECTS_SHOWN_MAX 200

/* These keys and kinds cannot change the verdict. */
static const char HARMLESS_KEYS[] =
    "metadata labels annotations creationTimestamp status ports imagePullPolicy imagePullSecrets "
    "securityContext serviceAccount serviceAccountName automountServiceAccountToken "
    "enableServiceLinks terminationMessagePath terminationMessagePolicy dnsPolicy restartPolicy "
    "schedulerName revisionHistoryLimit serviceName volumes volumeMounts volumeMode "
    "storageClassName type clusterIPs ipFamilies ipFamilyPolicy internalTrafficPolicy "
    "sessionAffinity whenDeleted persistentVolumeClaimRetentionPolicy";
static const char HARMLESS_KINDS[] =
    "Namespace Service Ingress ConfigMap Secret ServiceAccount Role RoleBinding ClusterRole "
    "ClusterRoleBinding ServiceMonitor PodMonitor PrometheusRule";

static bool is_empty(const json_t *value)
{
    return value == NULL || (json_is_object(value) && json_object_size(value) == 0) ||
           (json_is_array(value) && json_array_size(value) == 0) ||
           (json_is_string(value) && json_string_length(value) == 0);
}

static enum import_section summary_section_of_field(const struct manifest_field *field)
{
    while (field != NULL &&
           (field->key == NULL || !import_is_in_word_list(field->key, HARMLESS_KEYS))) {
        field = field->parent;
    }
    return field != NULL ? IMPORT_DETAIL : IMPORT_IGNORED;
}

/* Lists the field's unused children on one summary line, and then descends into the partly used children. */
static void list_unused_fields(const struct manifest_field *field, enum import_section section,
                               bool *has_title)
{
    const struct manifest_document *document = field->document;
    struct import_job *job = document->job;
    import_texts unused = {0};
    SIM_ARRAY(const struct manifest_field *) partly_used = {0};
    const size_t count = json_object_size(field->value) + json_array_size(field->value);
    void *pair = json_object_iter(field->value);
    for (size_t index = 0; index < count && import_check_memory(job, document->item.place);
         index += 1) {
        const struct manifest_field *child =
            pair != NULL ? manifest_child_field(field, json_object_iter_key(pair))
                         : manifest_list_element(field, index);
        const enum manifest_mark mark = manifest_field_usage(child);
        if (mark == MANIFEST_PARTLY_USED) {
            *IMPORT_APPEND(job, partly_used) = child;
        } else if (mark == MANIFEST_UNUSED && !is_empty(child->value) &&
                   summary_section_of_field(child) == section) {
            *IMPORT_APPEND(job, unused) =
                pair != NULL ? child->key : child->path + strlen(field->path);
        }
        pair = json_object_iter_next(field->value, pair);
    }
    if (unused.count > 0) {
        if (!*has_title) {
            import_note(job, section, "of %s %s", document->kind, document->name);
        }
        *has_title = true;
        import_note(job, section, "  %s%s%s", field->path, field->parent == NULL ? "" : ": ",
                    import_join(job, &unused, SIZE_MAX));
    }
    for (size_t index = 0; index < partly_used.count; index += 1) {
        list_unused_fields(partly_used.items[index], section, has_title);
    }
}

void manifest_report_ignored_fields(const struct manifests *manifests, enum import_section section)
{
    static const char *const identity[] = {"apiVersion", "kind", "metadata.name",
                                           "metadata.namespace"};
    struct import_job *job = manifests->job;
    import_texts objects = {0};
    for (size_t index = 0; index < manifests->documents.count; index += 1) {
        struct manifest_document *document = manifests->documents.items[index];
        if (rp_table_count(&document->marks) > 0) {
            const struct manifest_field *root = manifest_root_field(document);
            for (size_t row = 0; row < IMPORT_ROWS(identity); row += 1) {
                manifest_mark_used(manifest_field_at_path(root, identity[row]));
            }
            list_unused_fields(root, section, &(bool){false});
        } else if (!import_is_config_source_used(job, document->kind, document->name) &&
                   import_is_in_word_list(document->kind, HARMLESS_KINDS) ==
                       (section == IMPORT_DETAIL)) {
            const char *remark = document->is_replaced ? " (a later one replaces it)" : "";
            *IMPORT_APPEND(job, objects) =
                import_format(job, "%s/%s%s", document->kind, document->name, remark);
        }
    }
    if (objects.count > 0) {
        import_note(job, section, "whole objects: %s",
                    import_join(job, &objects, OBJECTS_SHOWN_MAX));
    }
}
