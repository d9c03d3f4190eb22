/* Follows each member through its steps, and decides what they do to its node. Events have gaps: a container that
 * starts while it seems to run has ended unseen, and that end becomes an estimated step. */
#include "sim/import/incident/incident.h"
#include "sim/import/workload/scenario.h"

#define ORDER_MS    100 /* between two calls on one node that have the same second */
#define GRACE_MIN_S 2   /* that the kubelet grants after a preStop hook */
#define RESTART_S   1 /* from a first crash to the next start, for which the kubelet does not wait */

struct follower {
    struct incident *incident;
    struct incident_member *member;
    size_t index, count;                  /* of the step, among those that events gave */
    const struct incident_object *pod;    /* that the node stands for now */
    const struct incident_object *ran_in; /* the pod of its last start */
    struct incident_step *isolation;      /* that has no end yet */
    struct incident_step *deletion;       /* of `pod`; NULL: it lives */
    int64_t stopped_s;                    /* when the grace of the last stop ends */
    int64_t last_ms;                      /* of the last call */
    bool is_node, is_running, is_stopping, is_new_pod;
};

static void act(struct follower *follower, struct incident_step *step, enum incident_action action)
{
    int64_t earliest_ms = follower->last_ms + ORDER_MS;
    step->action = action;
    step->delay_ms = earliest_ms > step->time_s * 1000 ? earliest_ms - step->time_s * 1000 : 0;
    follower->last_ms = step->time_s * 1000 + step->delay_ms;
}

static struct incident_step *imply(struct follower *follower, enum incident_what what,
                                   const char *reason, int64_t time_s)
{
    int64_t last_s = follower->last_ms / 1000;
    return incident_add_step(follower->incident,
                             (struct incident_step){.time_s = time_s > last_s ? time_s : last_s,
                                                    .what = what,
                                                    .reason = reason,
                                                    .object = follower->pod,
                                                    .is_estimated = true});
}

static void end_isolation(struct follower *follower, int64_t time_s)
{
    if (follower->isolation != NULL) {
        int64_t span_s = time_s - follower->isolation->time_s;
        follower->isolation->span_s = span_s > 0 ? span_s : 1;
        follower->isolation = NULL;
    }
}

/* The next step that starts or ends the container. NULL: none. */
static struct incident_step *next_turn(const struct follower *follower)
{
    for (size_t index = follower->index + 1; index < follower->count; index += 1) {
        struct incident_step *step = follower->member->steps.items[index];
        if (step->what == INCIDENT_STARTED || incident_is_exit(step->what)) {
            return step;
        }
    }
    return NULL;
}

/* ---- Ends ------------------------------------------------------------------------------------ */

/* Returns when the preStop hook that begins with the step ends, or -1 if the next process starts before that. */
static int64_t hook_end_of(const struct follower *follower, const struct incident_step *step,
                           int64_t hook_s)
{
    for (size_t index = follower->index + 1; index < follower->count; index += 1) {
        const struct incident_step *next = follower->member->steps.items[index];
        if (next->time_s >= step->time_s + hook_s) {
            break;
        }
        if (next->what == INCIDENT_STARTED) {
            return next->is_estimated ? step->time_s : -1;
        }
        if (next->object == step->object && !next->is_estimated &&
            (next->what == INCIDENT_EXITED || strcmp(next->reason, INCIDENT_HOOK_FAILED) == 0)) {
            return next->time_s;
        }
    }
    return step->time_s + hook_s;
}

static int64_t rest_of_grace(int64_t grace_s, int64_t hook_s)
{
    return grace_s - hook_s < GRACE_MIN_S ? GRACE_MIN_S : grace_s - hook_s;
}

/* `Killing` begins the preStop hook. SIGTERM follows it, with the rest of the grace. Returns the step that stops the
 * node. */
static struct incident_step *stop(struct follower *follower, struct incident_step *step)
{
    struct import_job *job = follower->incident->job;
    const struct incident_workload *workload = follower->member->workload;
    const struct incident_facts *facts =
        step->object->facts != NULL ? step->object->facts : workload->facts;
    int64_t grace_s = facts == NULL ? INCIDENT_GRACE_S : facts->grace_s;
    grace_s = step->what == INCIDENT_EVICTED ? 0 : grace_s;
    /* An implied stop is placed at its latest time already. */
    const bool has_hook = facts != NULL && facts->has_pre_stop && follower->is_running &&
                          step == follower->member->steps.items[follower->index];
    const int64_t hook_s = !has_hook                     ? 0
                           : facts->pre_stop_s < grace_s ? facts->pre_stop_s
                                                         : grace_s;
    follower->is_running = false;
    follower->is_stopping = true;
    if (has_hook && facts->pre_stop_s < 0) {
        import_note_about(job, IMPORT_ASSUMED, workload->base.name,
                          "the preStop hook takes no time; it does something other than sleep");
    }
    const int64_t signal_s = hook_s > 0 ? hook_end_of(follower, step, hook_s) : step->time_s;
    if (signal_s < 0) {
        step->remark = import_format(
            job,
            ", no SIGTERM: it would follow preStop at %.8s with %s of grace, after the next start",
            strchr(import_time_text(job, step->time_s + hook_s), 'T') + 1,
            import_lua_duration(job, rest_of_grace(grace_s, hook_s) * 1000));
        import_note_about(job, IMPORT_ASSUMED, follower->member->name,
                          "a process is killed without SIGTERM, since the next one starts before "
                          "its preStop hook ends");
        return step;
    }
    if (signal_s > step->time_s) {
        const bool is_estimated = step->is_estimated;
        grace_s = rest_of_grace(grace_s, signal_s - step->time_s);
        step = imply(follower, step->what, "SIGTERM after preStop", signal_s);
        step->is_estimated = is_estimated;
    }
    step->span_s = grace_s;
    follower->stopped_s = signal_s + grace_s;
    act(follower, step, INCIDENT_DO_STOP);
    return step;
}

static void delete_pod(struct follower *follower, struct incident_step *step)
{
    if (follower->deletion != NULL || !follower->is_node || follower->is_new_pod) {
        return;
    }
    follower->deletion = step;
    bool is_for_good =
        follower->member->ordinal < 0 && follower->member->workload->storage != INCIDENT_CLAIM;
    if (follower->is_running || is_for_good) {
        follower->deletion = stop(follower, step);
    }
}

/* Of two steps that tell of one end, is the second the one to replay? A BackOff does not say why it ended. */
static bool is_known_better(const struct incident_step *step, const struct incident_step *next)
{
    return next != NULL && incident_is_exit(next->what) && !next->is_estimated && !next->is_late &&
           (step->what != INCIDENT_PROBE_KILLED || next->what != INCIDENT_BACK_OFF);
}

static void exit_container(struct follower *follower, struct incident_step *step)
{
    const struct incident_step *next = next_turn(follower);
    next = next != NULL && next->object == step->object ? next : NULL;
    bool is_killing_overdue = step->what == INCIDENT_BACK_OFF && next != NULL &&
                              next->is_estimated && next->what == INCIDENT_PROBE_KILLED;
    if (step->is_estimated && (!follower->is_running || is_known_better(step, next))) {
        step->action = INCIDENT_DO_OMIT;
    } else if (follower->is_running && is_killing_overdue) {
        (void)stop(follower, imply(follower, next->what, next->reason, step->time_s));
    } else if (follower->is_running && step->what == INCIDENT_PROBE_KILLED) {
        (void)stop(follower, step);
    } else if (follower->is_running) {
        step->is_estimated = step->is_estimated || step->is_late;
        act(follower, step, INCIDENT_DO_CRASH);
        follower->is_running = false;
    }
}

/* ---- Starts ---------------------------------------------------------------------------------- */

/* A pod that is cut off runs on until its successor starts. */
static void begin_pod(struct follower *follower, const struct incident_step *step)
{
    if (follower->is_running && follower->isolation == NULL) {
        (void)stop(follower, imply(follower, INCIDENT_STOPPED, "deleted", step->time_s));
    }
    follower->pod = step->object;
    follower->deletion = NULL;
    follower->is_new_pod = true;
}

static bool is_volume_lost(const struct follower *follower)
{
    enum incident_storage storage = follower->member->workload->storage;
    const char *from = follower->ran_in->machine, *to = follower->pod->machine;
    return storage == INCIDENT_OF_POD ||
           (storage == INCIDENT_HOST_PATH && from != NULL && to != NULL && from != to);
}

static void run_again(struct follower *follower, struct incident_step *step)
{
    if (!follower->is_node) {
        act(follower, step, INCIDENT_DO_ADD);
    } else if (follower->is_new_pod) {
        step->is_volume_lost = is_volume_lost(follower);
        act(follower, step, INCIDENT_DO_REPLACE);
    } else {
        act(follower, step, follower->is_stopping ? INCIDENT_DO_RESTART : INCIDENT_DO_START);
    }
    end_isolation(follower, step->time_s);
    follower->is_node = follower->is_running = true;
    follower->is_stopping = follower->is_new_pod = false;
    follower->deletion = NULL;
    follower->ran_in = follower->pod;
}

static void start(struct follower *follower, struct incident_step *step)
{
    bool is_other = step->object != follower->pod ||
                    (follower->deletion != NULL && step->object->uid[0] == '\0');
    if (is_other) {
        begin_pod(follower, step);
    }
    if (follower->is_running && !follower->is_new_pod) {
        act(follower, imply(follower, INCIDENT_EXITED, "exited", step->time_s - RESTART_S),
            INCIDENT_DO_CRASH);
    }
    run_again(follower, step);
}

/* ---- Machines -------------------------------------------------------------------------------- */

/* That it rebooted tells afterwards why it was silent. */
static void reboot(struct follower *follower, struct incident_step *step)
{
    if (follower->isolation != NULL) {
        follower->isolation->action = INCIDENT_DO_POWER_OFF;
        follower->isolation = NULL;
    } else {
        step->is_estimated = true;
        act(follower, step, INCIDENT_DO_POWER_OFF);
    }
    follower->is_running = false;
}

static void follow_machine(struct follower *follower, struct incident_step *step)
{
    step->action = INCIDENT_DO_OMIT; /* the machine has a line of its own */
    if (step->object != follower->pod || follower->is_new_pod) {
        return;
    }
    if (step->what == INCIDENT_MACHINE_BACK) {
        end_isolation(follower, step->time_s);
    } else if (follower->is_running && step->what == INCIDENT_REBOOTED) {
        reboot(follower, step);
    } else if (follower->is_running && follower->isolation == NULL) {
        act(follower, step, INCIDENT_DO_ISOLATE);
        follower->isolation = step;
    }
}

/* ---- Members --------------------------------------------------------------------------------- */

static void follow_own(struct follower *follower, struct incident_step *step)
{
    if (incident_is_exit(step->what)) {
        exit_container(follower, step);
    } else if (step->what == INCIDENT_STOPPED || step->what == INCIDENT_EVICTED) {
        delete_pod(follower, step);
    } else if (step->what != INCIDENT_TOLD && follower->is_node) {
        step->action = INCIDENT_DO_COMPARE;
        if (step->what == INCIDENT_READY) { /* only its kubelet can have said so */
            end_isolation(follower, step->time_s);
        }
    }
}

static void follow(struct follower *follower, struct incident_step *step)
{
    bool is_of_old_pod = step->object->rank < follower->pod->rank;
    if (incident_is_of_machine(step->what)) {
        follow_machine(follower, step);
    } else if (step->what == INCIDENT_SCHEDULED && !is_of_old_pod) {
        begin_pod(follower, step);
    } else if (step->what == INCIDENT_STARTED && !is_of_old_pod) {
        start(follower, step);
    } else if (step->object == follower->pod) {
        follow_own(follower, step);
    }
}

/* Within a second an exit comes before a start, unless there was nothing to end. */
static void put_start_first(const struct follower *follower)
{
    void **steps = follower->member->steps.items + follower->index;
    const struct incident_step *step = steps[0];
    for (size_t ahead = 1; follower->index + ahead < follower->count; ahead += 1) {
        struct incident_step *next = steps[ahead];
        if (follower->is_running || step->what != INCIDENT_EXITED || step->is_estimated ||
            follower->is_stopping || next->time_s != step->time_s) {
            return;
        }
        if (next->what == INCIDENT_STARTED) {
            steps[ahead] = steps[0];
            steps[0] = next;
            return;
        }
    }
}

/* A pod that is down when the events end comes back, so that the run shows whether the cluster recovers. One that was
 * deleted stays away, unless its StatefulSet still has its ordinal. Gives whether it is there in the end. */
static bool finish(struct follower *follower, bool has_higher)
{
    const struct incident_member *member = follower->member;
    bool has_successor = follower->pod->rank + 1 < member->pods.count;
    bool is_wanted = follower->deletion == NULL || has_successor || member->ordinal == 0 ||
                     (member->ordinal > 0 && has_higher);
    if (follower->deletion != NULL && follower->deletion->action == INCIDENT_DO_STOP &&
        !is_wanted && member->workload->storage != INCIDENT_CLAIM) {
        follower->deletion->action = INCIDENT_DO_RETIRE;
    }
    if (follower->is_node && !follower->is_running && is_wanted) {
        follower->is_new_pod = follower->is_new_pod || follower->deletion != NULL;
        /* A stop gets all its grace, so that no kill is invented. */
        int64_t back_s = follower->incident->end_s + INCIDENT_BACK_OFF_S;
        back_s =
            follower->is_stopping && follower->stopped_s > back_s ? follower->stopped_s : back_s;
        run_again(follower, imply(follower, INCIDENT_MENDED, "comes back", back_s));
    }
    return follower->is_node && is_wanted;
}

static bool follow_member(struct incident *incident, struct incident_member *member,
                          bool has_higher)
{
    if (member->pods.count == 0) {
        return true;
    }
    struct follower follower = {
        .incident = incident,
        .member = member,
        .count = member->steps.count,
        .pod = member->pods.items[0],
        .is_node = member->is_initial,
        .is_running = member->is_initial,
    };
    /* Pods that were replaced before the incident are of no account. */
    for (size_t rank = 1; rank < member->pods.count; rank += 1) {
        const struct incident_object *pod = member->pods.items[rank];
        follower.pod = pod->first_s < incident->since_s ? pod : follower.pod;
    }
    follower.ran_in = follower.pod;
    for (; follower.index < follower.count; follower.index += 1) {
        put_start_first(&follower);
        follow(&follower, member->steps.items[follower.index]);
    }
    return finish(&follower, has_higher);
}

/* ---- All steps ------------------------------------------------------------------------------- */

static int compare_times(const void *left_item, const void *right_item)
{
    const struct incident_step *left = *(void *const *)left_item;
    const struct incident_step *right = *(void *const *)right_item;
    int order = import_order(incident_step_ms(left), incident_step_ms(right));
    order = order != 0 ? order
                       : import_order(left->object->member != NULL, right->object->member != NULL);
    order = order != 0 ? order : strcmp(left->object->name, right->object->name);
    order = order != 0 ? order
                       : import_order((int64_t)left->object->rank, (int64_t)right->object->rank);
    order = order != 0 ? order : import_order(left->what, right->what);
    return order != 0 ? order : import_order((int64_t)left->number, (int64_t)right->number);
}

static bool has_started_since(const struct incident_member *member,
                              const struct incident_step *stop)
{
    for (size_t index = 0; index < member->steps.count; index += 1) {
        const struct incident_step *step = member->steps.items[index];
        if (step->what == INCIDENT_STARTED && incident_step_ms(step) > incident_step_ms(stop)) {
            return true;
        }
    }
    return false;
}

/* The pods of a Deployment that has a claim hand it on. */
static void hand_on_claims(struct incident *incident)
{
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        const struct incident_step *step = incident->steps.items[index];
        struct incident_member *member = step->object->member;
        if (member == NULL || member->ordinal >= 0 || member->workload->storage != INCIDENT_CLAIM) {
            continue;
        }
        struct incident_workload *workload = member->workload;
        if (step->action == INCIDENT_DO_STOP && step->what != INCIDENT_PROBE_KILLED &&
            !has_started_since(member, step)) {
            workload->claim_holder = member;
        } else if (step->action == INCIDENT_DO_ADD && workload->claim_holder != NULL &&
                   workload->claim_holder->role == member->role) {
            struct incident_step *start = incident->steps.items[index];
            start->action = INCIDENT_DO_SUCCEED;
            start->predecessor = workload->claim_holder;
            workload->claim_holder = NULL;
        }
    }
}

static void name_node(struct incident *incident, struct incident_member *member, size_t *counts)
{
    counts[member->role] += 1;
    member->node_id = import_format(incident->job, "%s-%zu", import_role_name(member->role),
                                    counts[member->role]);
    import_append(incident->job, &incident->nodes, member);
}

/* As the simulator does: by role, in the order in which they come. */
static void name_nodes(struct incident *incident)
{
    size_t counts[IMPORT_ROLE_COUNT] = {[IMPORT_WRITER] = incident->has_own_writer};
    for (size_t index = 0; index < incident->members.count; index += 1) {
        struct incident_member *member = incident->members.items[index];
        if (member->is_initial) {
            name_node(incident, member, counts);
        }
    }
    memcpy(incident->initial_counts, counts, sizeof counts);
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        const struct incident_step *step = incident->steps.items[index];
        if (step->action == INCIDENT_DO_ADD || step->action == INCIDENT_DO_SUCCEED) {
            name_node(incident, step->object->member, counts);
        }
    }
}

void incident_decide(struct incident *incident)
{
    incident->begin_s = incident->until_s;
    incident->end_s = incident->since_s;
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        int64_t time_s = ((struct incident_step *)incident->steps.items[index])->time_s;
        incident->begin_s = time_s < incident->begin_s ? time_s : incident->begin_s;
        incident->end_s = time_s > incident->end_s ? time_s : incident->end_s;
    }
    incident->end_s = incident->steps.count == 0 ? incident->until_s : incident->end_s;
    incident->begin_s -= INCIDENT_LEAD_S;
    const struct incident_workload *workload = NULL;
    bool has_higher = false;
    for (size_t index = incident->members.count; index > 0; index -= 1) {
        struct incident_member *member = incident->members.items[index - 1];
        has_higher = has_higher && member->workload == workload;
        has_higher = follow_member(incident, member, has_higher) || has_higher;
        workload = member->workload;
    }
    import_sort(&incident->steps, compare_times);
    hand_on_claims(incident);
    name_nodes(incident);
}
