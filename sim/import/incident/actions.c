/* Follows each member through its steps, and decides what they do to its node. Events have gaps: a container that
 * starts while it seems to be running must have exited, and that exit becomes an estimated step. */
#include "sim/import/incident/incident.h"

#define ORDER_MS    100 /* the gap between two scenario calls on one node within the same second */
#define GRACE_MIN_S 2   /* the minimum grace period that the kubelet grants after a preStop hook */
#define RESTART_S   1   /* the time to restart after a first crash, which has no back-off */

/* The state of one member's node at the current step. */
struct node_state_tracker {
    struct incident *incident;
    struct incident_member *member;
    size_t index, count; /* the current step's index, and the number of steps from events */
    const struct incident_object *pod;    /* the Kubernetes pod that the node currently simulates */
    const struct incident_object *ran_in; /* the pod in which the node last started */
    struct incident_step *isolation;      /* an isolation that has not ended, or NULL */
    struct incident_step *deletion;       /* the deletion of `pod`, or NULL */
    int64_t stopped_s;                    /* when the grace period of the last stop ends */
    int64_t last_ms;                      /* the time of the last scenario call on this node */
    bool is_node, is_running, is_stopping, is_new_pod;
};

static void set_step_action(struct node_state_tracker *tracker, struct incident_step *step,
                            enum incident_action action)
{
    step->action = action;
    step->delay_ms = import_max(0, tracker->last_ms + ORDER_MS - step->time_s * 1000);
    tracker->last_ms = incident_step_time_ms(step);
}

static struct incident_step *add_inferred_step(struct node_state_tracker *tracker,
                                               enum incident_type type, const char *reason,
                                               int64_t time_s)
{
    const struct incident_step step = {import_max(time_s, tracker->last_ms / 1000), type, reason,
                                       tracker->pod, .is_estimated = true};
    return incident_add_step(tracker->incident, step);
}

static void end_isolation(struct node_state_tracker *tracker, int64_t time_s)
{
    if (tracker->isolation != NULL) {
        tracker->isolation->span_s = import_max(1, time_s - tracker->isolation->time_s);
        tracker->isolation = NULL;
    }
}

/* Returns NULL if no later step starts or ends the container. */
static struct incident_step *next_start_or_exit(const struct node_state_tracker *tracker)
{
    for (size_t index = tracker->index + 1; index < tracker->count; index += 1) {
        struct incident_step *step = tracker->member->steps.items[index];
        if (step->type == INCIDENT_STARTED || incident_is_container_exit(step->type)) {
            return step;
        }
    }
    return NULL;
}

/* ---- Ends ------------------------------------------------------------------------------------ */

/* Returns when the preStop hook that begins with the step ends, or -1 if the next process starts before that. */
static int64_t pre_stop_hook_end_s(const struct node_state_tracker *tracker,
                                   const struct incident_step *step, int64_t hook_s)
{
    for (size_t index = tracker->index + 1; index < tracker->count; index += 1) {
        const struct incident_step *next = tracker->member->steps.items[index];
        if (next->time_s >= step->time_s + hook_s) {
            break;
        }
        if (next->type == INCIDENT_STARTED) {
            return next->is_estimated ? step->time_s : -1;
        }
        if (next->object == step->object && !next->is_estimated &&
            (next->type == INCIDENT_EXITED || strcmp(next->reason, INCIDENT_HOOK_FAILED) == 0)) {
            return next->time_s;
        }
    }
    return step->time_s + hook_s;
}

/* A `Killing` event starts the preStop hook. SIGTERM follows the hook, with the remaining grace period. Returns the
 * step that stops the node. */
static struct incident_step *stop_node_gracefully(struct node_state_tracker *tracker,
                                                  struct incident_step *step)
{
    struct import_job *job = tracker->incident->job;
    const struct incident_workload *workload = tracker->member->workload;
    const struct incident_pod_facts *facts =
        step->object->facts != NULL ? step->object->facts : workload->facts;
    int64_t grace_s = facts == NULL ? INCIDENT_GRACE_S : facts->grace_s;
    grace_s = step->type == INCIDENT_EVICTED ? 0 : grace_s;
    /* An inferred stop already has its latest possible time, so no preStop delay is added to it. */
    const bool has_hook = facts != NULL && facts->has_pre_stop && tracker->is_running &&
                          step == tracker->member->steps.items[tracker->index];
    const int64_t hook_s = has_hook ? import_min(facts->pre_stop_s, grace_s) : 0;
    tracker->is_running = false;
    tracker->is_stopping = true;
    if (has_hook && facts->pre_stop_s < 0) {
        import_note_with_subject(job, IMPORT_ASSUMED, workload->base.name,
                                 "the preStop hook is not a sleep, and is assumed to take no time");
    }
    const int64_t signal_s = hook_s > 0 ? pre_stop_hook_end_s(tracker, step, hook_s) : step->time_s;
    if (signal_s < 0) {
        step->remark = import_format(
            job,
            ", no SIGTERM: it would come after preStop at %.8s with %s of grace, which is after "
            "the next start",
            strchr(import_format_timestamp(job, step->time_s + hook_s), 'T') + 1,
            import_lua_duration(job, import_max(GRACE_MIN_S, grace_s - hook_s) * 1000));
        import_note_with_subject(
            job, IMPORT_ASSUMED, tracker->member->node.name,
            "a process is killed without SIGTERM, since the next one starts before "
            "its preStop hook ends");
        return step;
    }
    if (signal_s > step->time_s) {
        const bool is_estimated = step->is_estimated;
        grace_s = import_max(GRACE_MIN_S, grace_s - (signal_s - step->time_s));
        step = add_inferred_step(tracker, step->type, "SIGTERM after preStop", signal_s);
        step->is_estimated = is_estimated;
    }
    step->span_s = grace_s;
    tracker->stopped_s = signal_s + grace_s;
    set_step_action(tracker, step, INCIDENT_DO_STOP);
    return step;
}

static void delete_pod(struct node_state_tracker *tracker, struct incident_step *step)
{
    if (tracker->deletion != NULL || !tracker->is_node || tracker->is_new_pod) {
        return;
    }
    tracker->deletion = step;
    bool is_permanent =
        tracker->member->ordinal < 0 && tracker->member->workload->storage != INCIDENT_CLAIM;
    if (tracker->is_running || is_permanent) {
        tracker->deletion = stop_node_gracefully(tracker, step);
    }
}

/* When `step` and `next` report the same container exit, returns true if `next` should be replayed instead of `step`. A
 * BackOff event never replaces a Killing event, because it does not give the cause of the exit. */
static bool should_prefer_next_exit(const struct incident_step *step,
                                    const struct incident_step *next)
{
    return next != NULL && incident_is_container_exit(next->type) && !next->is_estimated &&
           !next->is_late &&
           (step->type != INCIDENT_PROBE_KILLED || next->type != INCIDENT_BACK_OFF);
}

static void handle_container_exit(struct node_state_tracker *tracker, struct incident_step *step)
{
    const struct incident_step *next = next_start_or_exit(tracker);
    next = next != NULL && next->object == step->object ? next : NULL;
    bool is_killing_overdue = step->type == INCIDENT_BACK_OFF && next != NULL &&
                              next->is_estimated && next->type == INCIDENT_PROBE_KILLED;
    if (step->is_estimated && (!tracker->is_running || should_prefer_next_exit(step, next))) {
        step->action = INCIDENT_DO_OMIT;
    } else if (tracker->is_running && is_killing_overdue) {
        (void)stop_node_gracefully(
            tracker, add_inferred_step(tracker, next->type, next->reason, step->time_s));
    } else if (tracker->is_running && step->type == INCIDENT_PROBE_KILLED) {
        (void)stop_node_gracefully(tracker, step);
    } else if (tracker->is_running) {
        step->is_estimated = step->is_estimated || step->is_late;
        set_step_action(tracker, step, INCIDENT_DO_CRASH);
        tracker->is_running = false;
    }
}

/* ---- Starts ---------------------------------------------------------------------------------- */

/* Moves the node to the step's pod. If the old pod was isolated, it keeps running until the new pod starts. */
static void switch_to_new_pod(struct node_state_tracker *tracker, const struct incident_step *step)
{
    if (tracker->is_running && tracker->isolation == NULL) {
        (void)stop_node_gracefully(
            tracker, add_inferred_step(tracker, INCIDENT_STOPPED, "deleted", step->time_s));
    }
    tracker->pod = step->object;
    tracker->deletion = NULL;
    tracker->is_new_pod = true;
}

static bool is_volume_lost(const struct node_state_tracker *tracker)
{
    enum incident_storage storage = tracker->member->workload->storage;
    const char *from = tracker->ran_in->host, *to = tracker->pod->host;
    return storage == INCIDENT_EPHEMERAL ||
           (storage == INCIDENT_HOST_PATH && from != NULL && to != NULL && from != to);
}

static void start_or_replace_node(struct node_state_tracker *tracker, struct incident_step *step)
{
    if (!tracker->is_node) {
        set_step_action(tracker, step, INCIDENT_DO_ADD);
    } else if (tracker->is_new_pod) {
        set_step_action(tracker, step,
                        is_volume_lost(tracker) ? INCIDENT_DO_REPLACE_EMPTY : INCIDENT_DO_REPLACE);
    } else {
        set_step_action(tracker, step,
                        tracker->is_stopping ? INCIDENT_DO_RESTART : INCIDENT_DO_START);
    }
    end_isolation(tracker, step->time_s);
    tracker->is_node = tracker->is_running = true;
    tracker->is_stopping = tracker->is_new_pod = false;
    tracker->deletion = NULL;
    tracker->ran_in = tracker->pod;
}

static void handle_container_start(struct node_state_tracker *tracker, struct incident_step *step)
{
    bool is_other =
        step->object != tracker->pod || (tracker->deletion != NULL && step->object->is_ambiguous);
    if (is_other) {
        switch_to_new_pod(tracker, step);
    }
    if (tracker->is_running && !tracker->is_new_pod) {
        set_step_action(
            tracker,
            add_inferred_step(tracker, INCIDENT_EXITED, "exited", step->time_s - RESTART_S),
            INCIDENT_DO_CRASH);
    }
    start_or_replace_node(tracker, step);
}

/* ---- Hosts ----------------------------------------------------------------------------------- */

/* A reboot shows in hindsight that an unreachable host was powered off. */
static void handle_host_reboot(struct node_state_tracker *tracker, struct incident_step *step)
{
    if (tracker->isolation != NULL) {
        tracker->isolation->action = INCIDENT_DO_POWER_OFF;
        tracker->isolation = NULL;
    } else {
        step->is_estimated = true;
        set_step_action(tracker, step, INCIDENT_DO_POWER_OFF);
    }
    tracker->is_running = false;
}

static void handle_host_step(struct node_state_tracker *tracker, struct incident_step *step)
{
    step->action = INCIDENT_DO_OMIT; /* The host's own step already reports this event. */
    if (step->object != tracker->pod || tracker->is_new_pod) {
        return;
    }
    if (step->type == INCIDENT_HOST_BACK) {
        end_isolation(tracker, step->time_s);
    } else if (tracker->is_running && step->type == INCIDENT_REBOOTED) {
        handle_host_reboot(tracker, step);
    } else if (tracker->is_running && tracker->isolation == NULL) {
        set_step_action(tracker, step, INCIDENT_DO_ISOLATE);
        tracker->isolation = step;
    }
}

/* ---- Members --------------------------------------------------------------------------------- */

static void handle_current_pod_step(struct node_state_tracker *tracker, struct incident_step *step)
{
    if (incident_is_container_exit(step->type)) {
        handle_container_exit(tracker, step);
    } else if (step->type == INCIDENT_STOPPED || step->type == INCIDENT_EVICTED) {
        delete_pod(tracker, step);
    } else if (step->type != INCIDENT_CONTEXT && tracker->is_node) {
        step->action = INCIDENT_DO_COMPARE;
        if (step->type == INCIDENT_READY) { /* Only the host's kubelet can report this. */
            end_isolation(tracker, step->time_s);
        }
    }
}

static void decide_step_action(struct node_state_tracker *tracker, struct incident_step *step)
{
    bool is_old_pod = step->object->rank < tracker->pod->rank;
    if (step->type == INCIDENT_HOST_LOST || step->type == INCIDENT_REBOOTED ||
        step->type == INCIDENT_HOST_BACK) {
        handle_host_step(tracker, step);
    } else if (step->type == INCIDENT_SCHEDULED && !is_old_pod) {
        switch_to_new_pod(tracker, step);
    } else if (step->type == INCIDENT_STARTED && !is_old_pod) {
        handle_container_start(tracker, step);
    } else if (step->object == tracker->pod) {
        handle_current_pod_step(tracker, step);
    }
}

/* Within one second a container's exit sorts before its start. Swaps them if the container was not running. */
static void move_start_before_exit(const struct node_state_tracker *tracker)
{
    struct incident_step **steps = tracker->member->steps.items + tracker->index;
    const struct incident_step *step = steps[0];
    for (size_t ahead = 1; tracker->index + ahead < tracker->count; ahead += 1) {
        struct incident_step *next = steps[ahead];
        if (tracker->is_running || step->type != INCIDENT_EXITED || step->is_estimated ||
            tracker->is_stopping || next->time_s != step->time_s) {
            return;
        }
        if (next->type == INCIDENT_STARTED) {
            steps[ahead] = steps[0];
            steps[0] = next;
            return;
        }
    }
}

/* A pod that is down when the events end comes back, so that the run shows whether the cluster recovers. One that was
 * deleted stays away, unless its StatefulSet still has its ordinal. Returns true if the node exists in the end. */
static bool decide_final_node_state(struct node_state_tracker *tracker, bool has_higher)
{
    const struct incident_member *member = tracker->member;
    bool has_successor = tracker->pod->rank + 1 < member->pods.count;
    bool is_wanted = tracker->deletion == NULL || has_successor || member->ordinal == 0 ||
                     (member->ordinal > 0 && has_higher);
    if (tracker->deletion != NULL && tracker->deletion->action == INCIDENT_DO_STOP && !is_wanted &&
        member->workload->storage != INCIDENT_CLAIM) {
        tracker->deletion->action = INCIDENT_DO_RETIRE;
    }
    if (tracker->is_node && !tracker->is_running && is_wanted) {
        tracker->is_new_pod = tracker->is_new_pod || tracker->deletion != NULL;
        /* Restart only after the stop's whole grace period, so that the scenario does not invent a kill. */
        int64_t back_s = tracker->incident->end_s + INCIDENT_BACK_OFF_S;
        back_s = tracker->is_stopping ? import_max(back_s, tracker->stopped_s) : back_s;
        start_or_replace_node(tracker,
                              add_inferred_step(tracker, INCIDENT_RECOVERED, "returns", back_s));
    }
    return tracker->is_node && is_wanted;
}

static bool decide_member_actions(struct incident *incident, struct incident_member *member,
                                  bool has_higher)
{
    if (member->pods.count == 0) {
        return true;
    }
    struct node_state_tracker tracker = {
        .incident = incident,
        .member = member,
        .count = member->steps.count,
        .pod = member->pods.items[0],
        .is_node = member->node.is_initial,
        .is_running = member->node.is_initial,
    };
    /* Pods that were replaced before the incident do not matter. */
    for (size_t rank = 1; rank < member->pods.count; rank += 1) {
        const struct incident_object *pod = member->pods.items[rank];
        tracker.pod = pod->first_s < incident->since_s ? pod : tracker.pod;
    }
    tracker.ran_in = tracker.pod;
    for (; tracker.index < tracker.count; tracker.index += 1) {
        move_start_before_exit(&tracker);
        decide_step_action(&tracker, member->steps.items[tracker.index]);
    }
    return decide_final_node_state(&tracker, has_higher);
}

/* ---- All steps ------------------------------------------------------------------------------- */

static bool has_started_since(const struct incident_member *member,
                              const struct incident_step *stop)
{
    for (size_t index = 0; index < member->steps.count; index += 1) {
        const struct incident_step *step = member->steps.items[index];
        if (step->type == INCIDENT_STARTED &&
            incident_step_time_ms(step) > incident_step_time_ms(stop)) {
            return true;
        }
    }
    return false;
}

/* If a Deployment has a PersistentVolumeClaim, each new pod takes it over from a deleted pod. */
static void hand_over_volume_claims(struct incident *incident)
{
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        struct incident_step *step = incident->steps.items[index];
        struct incident_member *member = step->object->member;
        if (member == NULL || member->ordinal >= 0 || member->workload->storage != INCIDENT_CLAIM) {
            continue;
        }
        struct incident_workload *workload = member->workload;
        if (step->action == INCIDENT_DO_STOP && step->type != INCIDENT_PROBE_KILLED &&
            !has_started_since(member, step)) {
            workload->claim_holder = member;
        } else if (step->action == INCIDENT_DO_ADD && workload->claim_holder != NULL &&
                   workload->claim_holder->node.role == member->node.role) {
            step->action = INCIDENT_DO_SUCCEED;
            step->predecessor = workload->claim_holder;
            workload->claim_holder = NULL;
        }
    }
}

/* Numbers the nodes as the simulator does: by role, in the order in which they start. */
static void assign_node_ids(struct incident *incident)
{
    struct import_job *job = incident->job;
    for (size_t index = 0; index < incident->members.count; index += 1) {
        struct incident_member *member = incident->members.items[index];
        if (member->node.is_initial) {
            import_assign_node_id(job, &member->node, incident->cluster.node_counts);
            *IMPORT_APPEND(job, incident->nodes) = member;
            *IMPORT_APPEND(job, member->workload->setup->nodes) = &member->node;
        }
    }
    size_t counts[IMPORT_ROLE_COUNT];
    memcpy(counts, incident->cluster.node_counts, sizeof counts);
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        const struct incident_step *step = incident->steps.items[index];
        if (step->action == INCIDENT_DO_ADD || step->action == INCIDENT_DO_SUCCEED) {
            import_assign_node_id(job, &step->object->member->node, counts);
            *IMPORT_APPEND(job, incident->nodes) = step->object->member;
        }
    }
}

void incident_decide_actions(struct incident *incident)
{
    incident->begin_s = incident->until_s;
    incident->end_s = incident->steps.count == 0 ? incident->until_s : incident->since_s;
    for (size_t index = 0; index < incident->steps.count; index += 1) {
        incident->begin_s = import_min(incident->begin_s, incident->steps.items[index]->time_s);
        incident->end_s = import_max(incident->end_s, incident->steps.items[index]->time_s);
    }
    incident->begin_s -= INCIDENT_LEAD_S;
    for (size_t index = incident->workloads.count; index > 0; index -= 1) {
        const incident_members *members = &incident->workloads.items[index - 1]->members;
        bool has_higher =
            false; /* a member with a higher ordinal still exists after the incident */
        for (size_t row = members->count; row > 0; row -= 1) {
            has_higher |= decide_member_actions(incident, members->items[row - 1], has_higher);
        }
    }
    incident_sort_steps(&incident->steps);
    hand_over_volume_claims(incident);
    assign_node_ids(incident);
}
