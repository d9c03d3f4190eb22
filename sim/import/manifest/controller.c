/* Reads the fields that a StatefulSet or Deployment has outside its pod template. */
#include "sim/import/manifest/manifest.h"

#define START_S 60 /* the time for a pod to start and catch up, on top of its configured delays */

static const char *read_rolling_update(struct manifest_controller *controller,
                                       const struct manifest_field *field)
{
    const bool is_stateful = controller->base.kind == IMPORT_STATEFULSET;
    const struct manifest_field *unavailable = manifest_field_at_path(field, "maxUnavailable");
    import_texts pairs = {0};
    const int64_t surge =
        is_stateful
            ? 0
            : manifest_read_int_or_percent(manifest_field_at_path(field, "maxSurge"), &pairs);
    if (manifest_read_int_or_percent(unavailable, &pairs) == 0 && surge == 0) {
        manifest_reject_field(unavailable,
                              is_stateful ? "cannot be 0" : "cannot be 0 when maxSurge is 0");
    }
    if (is_stateful) {
        controller->is_held = manifest_number(manifest_field_at_path(field, "partition"), 0,
                                              &pairs) >= controller->replicas;
    }
    return import_lua_table(controller->job, &pairs, field->value != NULL ? "{}" : NULL);
}

static void read_strategy(struct manifest_controller *controller, const char *key,
                          const char *other_type)
{
    struct import_job *job = controller->job;
    const struct manifest_field *strategy = manifest_field_at_path(controller->spec, key);
    import_texts pairs = {0};
    if (manifest_read_choice(manifest_field_at_path(strategy, "type"), "RollingUpdate", other_type,
                             &pairs)) {
        controller->is_on_delete = controller->base.kind == IMPORT_STATEFULSET;
    } else {
        import_lua_add_pair(
            job, &pairs, "rollingUpdate",
            read_rolling_update(controller, manifest_field_at_path(strategy, "rollingUpdate")));
    }
    import_lua_add_pair(job, &controller->pairs, key, import_lua_table(job, &pairs, NULL));
}

void manifest_read_controller(struct manifest_controller *controller)
{
    const struct manifest_field *spec = controller->spec;
    const bool is_stateful = controller->base.kind == IMPORT_STATEFULSET;
    import_texts *pairs = &controller->pairs, retention = {0};
    manifest_mark_used(manifest_field_at_path(spec, "selector"));
    read_strategy(controller, is_stateful ? "updateStrategy" : "strategy",
                  is_stateful ? "OnDelete" : "Recreate");
    controller->replacement_s =
        START_S + manifest_number(manifest_field_at_path(spec, "minReadySeconds"), 0, pairs);
    if (!is_stateful) {
        const struct manifest_field *paused = manifest_field_at_path(spec, "paused");
        controller->is_held = json_is_true(paused->value) || controller->replicas == 0;
        manifest_mark_used(paused);
        (void)manifest_number(manifest_field_at_path(spec, "progressDeadlineSeconds"), 0, pairs);
        return;
    }
    const struct manifest_field *scaled =
        manifest_field_at_path(spec, "persistentVolumeClaimRetentionPolicy.whenScaled");
    (void)manifest_read_choice(manifest_field_at_path(spec, "podManagementPolicy"), "OrderedReady",
                               "Parallel", pairs);
    (void)manifest_read_choice(scaled, "Retain", "Delete", &retention);
    import_lua_add_pair(controller->job, pairs, scaled->parent->key,
                        import_lua_table(controller->job, &retention, NULL));
}
