/* Expands event records into steps. Kubernetes merges a repeated event into a count, a first and a last time. --watch
 * prints each version of the event, and so also gives the times in between. */
#include "sim/import/incident/unfold.h"

#include <inttypes.h>

#define SPAN_MAX_H   24
#define STEPS_MAX    20000
#define UNFOLDED_MAX 1000000
#define SAME_MOMENT_S                                                                              \
    2 /* the most by which an event's time and the time in its pod's status differ */

static struct import_file_location record_input_location(const struct incident *incident,
                                                         const struct incident_event_record *record)
{
    return (struct import_file_location){
        record->is_from_status ? incident->pods_file : incident->job->input_name, record->line};
}

static bool fail_too_many_steps(struct incident *incident)
{
    return IMPORT_REFUSE(
        incident->job,
        "the scenario would have more than %d events; narrow it with --since, --until or --select",
        STEPS_MAX);
}

void incident_add_step_in_window(struct incident *incident, struct incident_step step)
{
    if (step.time_s >= incident->since_s && step.time_s <= incident->until_s &&
        (incident->steps.count < STEPS_MAX || fail_too_many_steps(incident))) {
        (void)incident_add_step(incident, step);
    }
}

bool incident_check_repeat_limit(struct incident *incident,
                                 const struct incident_event_record *record, int64_t count)
{
    incident->unfolded_count += count;
    return incident->unfolded_count <= UNFOLDED_MAX ||
           import_fail(incident->job, record_input_location(incident, record),
                       "%s has the count %" PRId64 "; the limit for all events together is %d",
                       record->reason, record->count, UNFOLDED_MAX);
}

/* ---- The time that the incident takes -------------------------------------------------------- */

struct incident_time_span {
    const struct incident_event_record *earliest; /* the earliest event, or NULL */
    int64_t last_s;
};

static bool should_replay_record(const struct incident_object *object,
                                 const struct incident_event_record *record)
{
    return record->type != INCIDENT_UNKNOWN &&
           (object->member == NULL || incident_is_about_db_container(object, record));
}

/* Extends the span to the records of the object. */
static void extend_span_to_records(const struct incident *incident,
                                   const struct incident_object *object,
                                   struct incident_time_span *span)
{
    for (size_t index = 0; index < object->records.count; index += 1) {
        const struct incident_event_record *record = object->records.items[index];
        if (!should_replay_record(object, record)) {
            continue;
        }
        if (record->last_s < record->first_s) {
            (void)import_fail(incident->job, record_input_location(incident, record),
                              "the last time of %s is before its first", record->reason);
        }
        if (record->last_s < incident->since_s || record->first_s > incident->until_s) {
            continue;
        }
        if (!record->is_from_status &&
            (span->earliest == NULL || record->first_s < span->earliest->first_s)) {
            span->earliest = record;
        }
        span->last_s = import_max(span->last_s, record->last_s);
    }
}

static bool set_incident_time_window(struct incident *incident)
{
    struct import_job *job = incident->job;
    incident->since_s = job->options->since_unix_s;
    incident->until_s = job->options->until_unix_s == 0 ? INT64_MAX : job->options->until_unix_s;
    struct incident_time_span span = {NULL, 0};
    for (size_t index = 0; index < incident->pods.count; index += 1) {
        extend_span_to_records(incident, incident->pods.items[index], &span);
    }
    for (size_t index = 0; index < incident->hosts.count; index += 1) {
        extend_span_to_records(incident, incident->hosts.items[index], &span);
    }
    if (span.earliest == NULL) {
        bool is_narrowed = incident->since_s != 0 || incident->until_s != INT64_MAX;
        return IMPORT_REFUSE(job, "nothing happens to the nodes of %s%s",
                             incident->workloads.items[0]->base.name,
                             is_narrowed ? " between --since and --until"
                                         : "; choose other pods with --select or --container");
    }
    /* A pod's status may hold very old times. Begin the window one maximum back-off before the first event, so that it
     * includes only the crash that led to that event. */
    const int64_t first_s = span.earliest->first_s;
    incident->since_s = import_max(incident->since_s, first_s - INCIDENT_BACK_OFF_MAX_S);
    incident->until_s = import_min(incident->until_s, span.last_s);
    if (incident->until_s - import_max(first_s, incident->since_s) > INT64_C(3600) * SPAN_MAX_H) {
        return import_fail(job, record_input_location(incident, span.earliest),
                           "%s at %s is more than %d hours before the last event; the last hour is "
                           "--since %s",
                           span.earliest->reason, import_format_timestamp(job, first_s), SPAN_MAX_H,
                           import_format_timestamp(job, incident->until_s - 3600));
    }
    return !import_has_failed(job);
}

/* ---- Records --------------------------------------------------------------------------------- */

static int compare_records(const void *left_item, const void *right_item)
{
    const struct incident_event_record *left = *(struct incident_event_record *const *)left_item;
    const struct incident_event_record *right = *(struct incident_event_record *const *)right_item;
    int order = import_compare_int64(left->first_s, right->first_s);
    order = order != 0 ? order : import_compare_int64(left->type, right->type);
    order = order != 0 ? order : import_compare_int64(left->is_from_status, right->is_from_status);
    order = order != 0 ? order : (left->series > right->series) - (left->series < right->series);
    order = order != 0 ? order : import_compare_int64(left->count, right->count);
    return order != 0 ? order : import_compare_int64((int64_t)left->line, (int64_t)right->line);
}

static bool is_update_of_same_event(const struct incident_event_record *record,
                                    const struct incident_event_record *before)
{
    return before != NULL && before->first_s == record->first_s && before->type == record->type &&
           before->is_from_status == record->is_from_status && before->series == record->series;
}

static struct incident_step step_from_record(const struct incident_object *object,
                                             const struct incident_event_record *record,
                                             int64_t time_s)
{
    return (struct incident_step){time_s, record->type, record->reason, object,
                                  .is_from_status = record->is_from_status};
}

/* Adds one occurrence of an event, whose time is known. Container starts become steps later, in
 * incident_add_restarts. */
static void add_timed_occurrence(struct incident *incident,
                                 struct incident_container_history *history,
                                 struct incident_start_or_exit point)
{
    const enum incident_type type = point.record->type;
    incident_points *points = type == INCIDENT_STARTED ? &history->starts : &history->exits;
    if ((type == INCIDENT_STARTED || incident_is_container_exit(type)) &&
        (points->count < STEPS_MAX || fail_too_many_steps(incident))) {
        *IMPORT_APPEND(incident->job, *points) = IMPORT_COPY(incident->job, point);
    }
    if (type != INCIDENT_STARTED) {
        struct incident_step step = step_from_record(history->pod, point.record, point.time_s);
        step.is_late = incident_is_repeated_back_off(&point);
        incident_add_step_in_window(incident, step);
    }
}

/* Returns the period of the probe that causes events of this type, or 1 if no probe does. */
static int64_t probe_period_s(const struct incident_object *object, enum incident_type type)
{
    if (type != INCIDENT_NOT_READY && type != INCIDENT_NOT_ALIVE) {
        return 1;
    }
    const struct incident_pod_facts *facts = object->member->workload->facts;
    int64_t period_s = facts == NULL                ? 0
                       : type == INCIDENT_NOT_READY ? facts->readiness_period_s
                                                    : facts->liveness_period_s;
    return period_s > 0 ? period_s : INCIDENT_PROBE_PERIOD_S;
}

/* Adds the `count` occurrences that lie after `from_s`, up to the record's last time. All but the last are spread evenly,
 * and at multiples of the probe's period if there is room for that. */
static void add_repeated_event_steps(struct incident *incident,
                                     struct incident_container_history *history,
                                     const struct incident_event_record *record, int64_t from_s,
                                     int64_t count)
{
    const int64_t span_s = record->last_s - from_s;
    if (count == 0 || span_s < 0) {
        return;
    }
    /* restarts.c estimates starts and exits. A retried deletion or a repeated waiting reason adds no step. */
    const bool is_spread = record->type != INCIDENT_CONTEXT && record->type != INCIDENT_STARTED &&
                           !incident_is_container_exit(record->type) &&
                           (record->type != INCIDENT_STOPPED || history->pod->is_ambiguous);
    if (is_spread && record->last_s >= incident->since_s &&
        incident_check_repeat_limit(incident, record, count)) {
        int64_t period_s = probe_period_s(history->pod, record->type);
        period_s = span_s / period_s >= count ? period_s : 1;
        for (int64_t index = 1; index < count; index += 1) {
            const int64_t periods = span_s / period_s * index / count;
            struct incident_step step =
                step_from_record(history->pod, record, from_s + periods * period_s);
            step.is_estimated = true;
            incident_add_step_in_window(incident, step);
        }
    }
    add_timed_occurrence(incident, history,
                         (struct incident_start_or_exit){record->last_s, count - 1, record});
}

/* Returns true if a record from the pod's status only repeats one of its events. */
static bool status_duplicates_event(const struct incident_object *pod,
                                    const struct incident_event_record *fact)
{
    if (!fact->is_from_status ||
        (fact->type != INCIDENT_STARTED && fact->type != INCIDENT_SCHEDULED)) {
        return false;
    }
    for (size_t index = 0; index < pod->records.count && index < STEPS_MAX; index += 1) {
        const struct incident_event_record *event = pod->records.items[index];
        if (!event->is_from_status && event->type == fact->type &&
            should_replay_record(pod, event) &&
            (imaxabs(event->first_s - fact->first_s) <= SAME_MOMENT_S ||
             imaxabs(event->last_s - fact->first_s) <= SAME_MOMENT_S)) {
            return true;
        }
    }
    return false;
}

/* Records a repeated container exit. A later version of the same event replaces the earlier one. */
static void record_crash_loop(struct incident *incident, struct incident_container_history *history,
                              struct incident_event_record *record, bool is_version)
{
    incident_records *loops = &history->loops;
    if (incident_is_container_exit(record->type) && record->count > 1) {
        loops->count -= is_version && loops->count > 0 &&
                        is_update_of_same_event(record, loops->items[loops->count - 1]);
        *IMPORT_APPEND(incident->job, *loops) = record;
    }
}

static void expand_records_to_steps(struct incident *incident, struct incident_object *object)
{
    struct incident_container_history history = {.pod = object};
    const struct incident_event_record *before = NULL;
    import_sort(object->records.items, object->records.count, compare_records);
    for (size_t index = 0; index < object->records.count && !import_has_failed(incident->job);
         index += 1) {
        struct incident_event_record *record = object->records.items[index];
        bool is_version = is_update_of_same_event(record, before);
        if (!should_replay_record(object, record) ||
            (!is_version && status_duplicates_event(object, record))) {
            continue;
        }
        if (is_version) {
            add_repeated_event_steps(incident, &history, record, before->last_s,
                                     record->count - before->count);
        } else {
            add_timed_occurrence(incident, &history,
                                 (struct incident_start_or_exit){record->first_s, -1, record});
            add_repeated_event_steps(incident, &history, record, record->first_s,
                                     record->count - 1);
        }
        record_crash_loop(incident, &history, record, is_version);
        before = record;
    }
    incident_add_restarts(incident, &history);
}

/* Copies the steps of the pod's host to the pod, which they also affect. The incident's first `step_count` steps are
 * the hosts' steps. */
static void copy_host_steps(struct incident *incident, const struct incident_object *pod,
                            size_t step_count)
{
    for (size_t index = 0; index < step_count; index += 1) {
        struct incident_step step = *incident->steps.items[index];
        if (step.object->name == pod->host && step.type != INCIDENT_CONTEXT &&
            step.time_s >= pod->born_s) {
            step.object = pod;
            incident_add_step_in_window(incident, step);
        }
    }
}

bool incident_expand_to_steps(struct incident *incident)
{
    if (!set_incident_time_window(incident)) {
        return false;
    }
    for (size_t index = 0; index < incident->hosts.count; index += 1) {
        expand_records_to_steps(incident, incident->hosts.items[index]);
    }
    const size_t host_step_count = incident->steps.count;
    for (size_t index = 0; index < incident->pods.count && !import_has_failed(incident->job);
         index += 1) {
        expand_records_to_steps(incident, incident->pods.items[index]);
        copy_host_steps(incident, incident->pods.items[index], host_step_count);
    }
    return !import_has_failed(incident->job);
}
