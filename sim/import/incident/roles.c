/* Which members run when the story begins, which role each has, and what becomes of its volume. */
#include "sim/import/incident/incident.h"

static int compare_steps(const void *left_item, const void *right_item)
{
    const struct incident_step *left = *(void *const *)left_item;
    const struct incident_step *right = *(void *const *)right_item;
    int order = import_order(left->time_s, right->time_s);
    order = order != 0 ? order
                       : import_order((int64_t)left->object->rank, (int64_t)right->object->rank);
    order = order != 0 ? order : import_order(left->what, right->what);
    return order != 0 ? order : import_order((int64_t)left->number, (int64_t)right->number);
}

static bool has_step(const struct incident_member *member, enum incident_what what)
{
    for (size_t index = 0; index < member->steps.count; index += 1) {
        if (((struct incident_step *)member->steps.items[index])->what == what) {
            return true;
        }
    }
    return false;
}

/* Do the steps show a pod that had run before the incident? */
static bool shows_old_pod(const struct incident *incident, const struct incident_member *member)
{
    for (size_t index = 0; index < member->steps.count; index += 1) {
        const struct incident_step *step = member->steps.items[index];
        int64_t born_s = step->object->born_s;
        bool is_newborn = born_s >= incident->since_s && born_s <= step->time_s;
        if (step->what == INCIDENT_SCHEDULED || step->what == INCIDENT_STARTED) {
            return step->object->rank > 0 || (step->what == INCIDENT_STARTED && !is_newborn);
        }
        if (step->what != INCIDENT_TOLD && !is_newborn) {
            return true;
        }
    }
    return false;
}

/* Has it been there all along, by the file of pods or by events before the incident? */
static bool is_bystander(const struct incident *incident, const struct incident_member *member)
{
    if (member->pods.count == 0) {
        return true;
    }
    const struct incident_object *pod = member->pods.items[0];
    if (pod->facts != NULL) {
        return !pod->facts->is_finished && pod->born_s < incident->since_s &&
               (member->ordinal >= 0 || !has_step(member, INCIDENT_TOLD));
    }
    bool is_waiting = has_step(member, INCIDENT_TOLD) || has_step(member, INCIDENT_SCHEDULED);
    bool is_known_to_stay = member->ordinal >= 0 || pod->first_s >= incident->since_s;
    return !is_waiting && is_known_to_stay && pod->born_s < incident->since_s;
}

/* From the highest ordinal down: a StatefulSet has no gaps. */
static void find_initial(const struct incident *incident, const struct incident_workload *workload)
{
    bool has_higher = false;
    for (size_t index = workload->members.count; index > 0; index -= 1) {
        struct incident_member *member = workload->members.items[index - 1];
        import_sort(&member->steps, compare_steps);
        bool is_started = has_step(member, INCIDENT_STARTED);
        member->is_initial =
            has_higher || shows_old_pod(incident, member) ||
            (!has_step(member, INCIDENT_SCHEDULED) && is_bystander(incident, member));
        member->is_cast = member->is_initial || is_started;
        has_higher = member->is_initial && member->ordinal >= 0;
    }
}

/* ---- Roles ----------------------------------------------------------------------------------- */

static enum import_role stated_role(const struct import_job *job,
                                    const struct incident_member *member)
{
    const struct incident_workload *workload = member->workload;
    const struct incident_object *newest =
        member->pods.count == 0 ? NULL : member->pods.items[member->pods.count - 1];
    const struct incident_facts *facts =
        newest != NULL && newest->facts != NULL ? newest->facts : workload->facts;
    const enum import_role roles[] = {
        import_role_by_option(job, member->name),
        import_role_by_option(job, workload->base.name),
        facts == NULL ? IMPORT_NO_ROLE : facts->role,
        workload->setup->role,
        import_role_by_name(workload->base.name),
    };
    size_t index = 0;
    while (index + 1 < IMPORT_ROWS(roles) && roles[index] == IMPORT_NO_ROLE) {
        index += 1;
    }
    return roles[index];
}

/* The first member that has the role, and runs at first if one does. NULL: none has it. */
static struct incident_member *first_with(const struct incident *incident, enum import_role role)
{
    struct incident_member *first = NULL;
    for (size_t index = 0; index < incident->members.count; index += 1) {
        struct incident_member *member = incident->members.items[index];
        if (member->is_cast && member->role == role &&
            (first == NULL || (member->is_initial && !first->is_initial))) {
            first = member;
        }
    }
    return first;
}

/* A pod of a Deployment has no successor that could inherit its role, so all of them write. */
static void assume_writer(struct incident *incident, struct incident_member *writer)
{
    const struct incident_workload *workload = writer->workload;
    for (size_t index = 0; index < workload->members.count && writer->ordinal < 0; index += 1) {
        struct incident_member *member = workload->members.items[index];
        member->role = member->role == IMPORT_NO_ROLE ? IMPORT_WRITER : member->role;
    }
    writer->role = IMPORT_WRITER;
    import_note(incident->job, IMPORT_ASSUMED, "%s%s writes (--role)",
                writer->ordinal < 0 ? "each pod of " : "",
                writer->ordinal < 0 ? workload->base.name : writer->name);
}

static bool check_roles(struct incident *incident)
{
    struct import_list names = {NULL, 0, 0};
    const struct incident_workload *before = NULL;
    for (size_t index = 0; index < incident->members.count; index += 1) {
        const struct incident_member *member = incident->members.items[index];
        if (member->workload != before) {
            before = member->workload;
            import_append_text(incident->job, &names, before->base.name);
        }
        import_append_text(incident->job, &names, member->name);
    }
    return import_check_roles(incident->job, &names, incident->events_file);
}

static void give_roles(struct incident *incident)
{
    for (size_t index = 0; index < incident->members.count; index += 1) {
        struct incident_member *member = incident->members.items[index];
        member->role = stated_role(incident->job, member);
    }
    struct incident_member *free_member = first_with(incident, IMPORT_NO_ROLE);
    if (first_with(incident, IMPORT_WRITER) == NULL && free_member != NULL) {
        assume_writer(incident, free_member);
    }
    if (first_with(incident, IMPORT_NO_ROLE) != NULL) {
        import_note(incident->job, IMPORT_ASSUMED, "pods that name no role are readers (--role)");
    }
    for (size_t index = 0; index < incident->members.count; index += 1) {
        struct incident_member *member = incident->members.items[index];
        member->role = member->role == IMPORT_NO_ROLE ? IMPORT_READER : member->role;
    }
    const struct incident_member *writer = first_with(incident, IMPORT_WRITER);
    if (writer == NULL || !writer->is_initial) {
        incident->has_own_writer = true;
        import_note(incident->job, IMPORT_ASSUMED,
                    "no pod is a writer when the events begin, so writer-1 is added, and nothing "
                    "happens to it (--role)");
    }
}

/* ---- Volumes --------------------------------------------------------------------------------- */

static enum incident_storage storage_of(const struct import_setup *setup)
{
    json_t *mount = NULL;
    const json_t *volume = import_files_volume(setup, NULL, &mount);
    if (import_get(volume, "persistentVolumeClaim") != NULL) {
        return INCIDENT_CLAIM;
    }
    return import_get(volume, "hostPath") != NULL ? INCIDENT_HOST_PATH : INCIDENT_OF_POD;
}

static void choose_storage(struct incident *incident, struct incident_workload *workload)
{
    static const char *const facts[] = {
        [INCIDENT_CLAIM] = "keep their volume: it is a claim",
        [INCIDENT_HOST_PATH] =
            "keep their volume while they stay on their machine: it is a hostPath",
        [INCIDENT_OF_POD] = "lose their volume: it is no claim",
    };
    struct import_job *job = incident->job;
    if (job->options->volume != IMPORT_VOLUME_UNKNOWN) {
        workload->storage =
            job->options->volume == IMPORT_VOLUME_KEPT ? INCIDENT_CLAIM : INCIDENT_OF_POD;
        return;
    }
    if (workload->setup->container.pod != NULL) {
        workload->storage = storage_of(workload->setup);
        import_note(job, IMPORT_ASSUMED, "pods of %s %s (--volume)", workload->base.name,
                    facts[workload->storage]);
        return;
    }
    bool is_kept = workload->base.kind == IMPORT_STATEFULSET;
    workload->storage = is_kept ? INCIDENT_CLAIM : INCIDENT_OF_POD;
    import_note(job, IMPORT_ASSUMED,
                "pods of %s %s their volume, and have %d s to stop (--pods, --volume)",
                workload->base.name, is_kept ? "keep" : "lose", INCIDENT_GRACE_S);
}

bool incident_cast(struct incident *incident)
{
    for (size_t index = 0; index < incident->workloads.count; index += 1) {
        struct incident_workload *workload = incident->workloads.items[index];
        if (workload->base.is_selected) {
            find_initial(incident, workload);
            choose_storage(incident, workload);
        }
    }
    give_roles(incident);
    return check_roles(incident);
}
