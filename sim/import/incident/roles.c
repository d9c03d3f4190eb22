/* Decides which members run when the scenario begins, which role each has, and what becomes of its volume. */
#include "sim/import/incident/incident.h"

static bool has_step(const struct incident_member *member, enum incident_type type)
{
    for (size_t index = 0; index < member->steps.count; index += 1) {
        if (member->steps.items[index]->type == type) {
            return true;
        }
    }
    return false;
}

/* Returns true if the steps show a pod that had been running before the incident. */
static bool has_pod_before_incident(const struct incident *incident,
                                    const struct incident_member *member)
{
    for (size_t index = 0; index < member->steps.count; index += 1) {
        const struct incident_step *step = member->steps.items[index];
        int64_t born_s = step->object->born_s;
        bool is_new = born_s >= incident->since_s && born_s <= step->time_s;
        if (step->type == INCIDENT_SCHEDULED || step->type == INCIDENT_STARTED) {
            return step->object->rank > 0 || (step->type == INCIDENT_STARTED && !is_new);
        }
        if (step->type != INCIDENT_CONTEXT && !is_new) {
            return true;
        }
    }
    return false;
}

/* Returns true if the member's Pod object, or events before the incident, show that it has been running all along. */
static bool was_running_all_along(const struct incident *incident,
                                  const struct incident_member *member)
{
    if (member->pods.count == 0) {
        return true;
    }
    const struct incident_object *pod = member->pods.items[0];
    const bool is_waiting = has_step(member, INCIDENT_CONTEXT);
    if (pod->born_s >= incident->since_s || has_step(member, INCIDENT_SCHEDULED)) {
        return false;
    }
    return pod->facts != NULL
               ? !pod->facts->is_finished && (member->ordinal >= 0 || !is_waiting)
               : !is_waiting && (member->ordinal >= 0 || pod->first_s >= incident->since_s);
}

/* Marks the members that run at the start. Goes down from the highest ordinal, because a StatefulSet has no gaps. */
static void mark_initial_members(const struct incident *incident,
                                 const struct incident_workload *workload)
{
    bool has_higher = false;
    for (size_t index = workload->members.count; index > 0; index -= 1) {
        struct incident_member *member = workload->members.items[index - 1];
        struct import_node *node = &member->node;
        incident_sort_steps(&member->steps);
        node->is_initial = has_higher || has_pod_before_incident(incident, member) ||
                           was_running_all_along(incident, member);
        node->is_simulated = node->is_initial || has_step(member, INCIDENT_STARTED);
        has_higher = node->is_initial && member->ordinal >= 0;
    }
}

static void choose_storage(struct import_job *job, struct incident_workload *workload)
{
    static const char *const effects[] = {
        [INCIDENT_CLAIM] = "keep their volume: it is a claim",
        [INCIDENT_HOST_PATH] = "keep their volume while they stay on their Node: it is a hostPath",
        [INCIDENT_EPHEMERAL] = "lose their volume: it is not a claim",
    };
    if (job->options->volume != IMPORT_VOLUME_UNKNOWN) {
        workload->storage =
            job->options->volume == IMPORT_VOLUME_KEPT ? INCIDENT_CLAIM : INCIDENT_EPHEMERAL;
    } else if (workload->setup->pod != NULL) {
        json_t *mount = NULL;
        const json_t *volume = setup_find_data_volume(workload->setup, NULL, &mount);
        workload->storage = import_json_has_path(volume, "persistentVolumeClaim") ? INCIDENT_CLAIM
                            : import_json_has_path(volume, "hostPath") ? INCIDENT_HOST_PATH
                                                                       : INCIDENT_EPHEMERAL;
        import_note(job, IMPORT_ASSUMED, "pods of %s %s (--volume)", workload->base.name,
                    effects[workload->storage]);
    } else {
        const bool is_kept = workload->base.kind == IMPORT_STATEFULSET;
        workload->storage = is_kept ? INCIDENT_CLAIM : INCIDENT_EPHEMERAL;
        import_note(job, IMPORT_ASSUMED,
                    "pods of %s %s their volume, and have %d s to stop (--pods, --volume)",
                    workload->base.name, is_kept ? "keep" : "lose", INCIDENT_GRACE_S);
    }
}

static enum import_role stated_role(const struct import_job *job,
                                    const struct incident_member *member)
{
    const struct incident_workload *workload = member->workload;
    const struct incident_pod_facts *facts =
        member->pods.count == 0 ? NULL : member->pods.items[member->pods.count - 1]->facts;
    facts = facts != NULL ? facts : workload->facts;
    return import_choose_role(job, member->node.name, workload->base.name,
                              facts == NULL ? IMPORT_NO_ROLE : facts->role, workload->setup->role);
}

bool incident_assign_roles(struct incident *incident)
{
    struct import_job *job = incident->job;
    import_nodes nodes = {0};
    import_texts names = {0};
    for (size_t index = 0; index < incident->workloads.count; index += 1) {
        struct incident_workload *workload = incident->workloads.items[index];
        mark_initial_members(incident, workload);
        choose_storage(job, workload);
        *IMPORT_APPEND(job, names) = workload->base.name;
        for (size_t row = 0; row < workload->members.count; row += 1) {
            struct incident_member *member = workload->members.items[row];
            member->node.role = stated_role(job, member);
            *IMPORT_APPEND(job, nodes) = &member->node;
            *IMPORT_APPEND(job, names) = member->node.name;
        }
    }
    if (!import_assign_default_roles(job, &nodes)) {
        incident->cluster.node_counts[IMPORT_WRITER] = 1;
        import_note(job, IMPORT_ASSUMED,
                    "no pod is a writer when the events begin, so a writer-1 is added that keeps "
                    "running (--role)");
    }
    return import_check_role_options(job, &names);
}
