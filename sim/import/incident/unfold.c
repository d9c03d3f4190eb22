/* Kubernetes folds an event that repeats into a count, a first and a last time. --watch prints each version of it,
 * and so tells the times between, too. */
#include "sim/import/incident/unfold.h"

#include <inttypes.h>

#define SPAN_MAX_H    24
#define STEPS_MAX     20000
#define UNFOLDED_MAX  1000000
#define SAME_MOMENT_S 2 /* an event and the status of its pod differ by so much */

static struct import_place place_of(const struct incident *incident,
                                    const struct incident_record *record)
{
    return (struct import_place){record->is_of_pods ? incident->pods_file : incident->events_file,
                                 record->line};
}

static bool fail_too_long(struct incident *incident)
{
    return import_fail(incident->job, (struct import_place){incident->events_file, 0},
                       "the scenario would have more than %d events; take a part with --since, "
                       "--until or --select",
                       STEPS_MAX);
}

void incident_mark(struct incident *incident, struct incident_step step)
{
    if (step.time_s >= incident->since_s && step.time_s <= incident->until_s &&
        (incident->steps.count < STEPS_MAX || fail_too_long(incident))) {
        (void)incident_add_step(incident, step);
    }
}

bool incident_afford(struct incident *incident, const struct incident_record *record, int64_t count)
{
    incident->unfolded_count += count;
    return incident->unfolded_count <= UNFOLDED_MAX ||
           import_fail(incident->job, place_of(incident, record),
                       "%s has the count %" PRId64 "; all events together may have %d",
                       record->reason, record->count, UNFOLDED_MAX);
}

/* ---- The time that the incident takes -------------------------------------------------------- */

struct span {
    const struct incident_record *earliest; /* of the events; NULL: none */
    int64_t last_s;
};

static bool is_replayed(const struct incident_object *object, const struct incident_record *record)
{
    return record->what != INCIDENT_UNKNOWN &&
           (object->member == NULL || incident_is_of_node(object, record));
}

static void widen(const struct incident *incident, const struct incident_object *object,
                  struct span *span)
{
    for (size_t index = 0; index < object->records.count; index += 1) {
        const struct incident_record *record = object->records.items[index];
        if (!is_replayed(object, record)) {
            continue;
        }
        if (record->last_s < record->first_s) {
            (void)import_fail(incident->job, place_of(incident, record),
                              "the last time of %s is before its first", record->reason);
        }
        if (record->last_s < incident->since_s || record->first_s > incident->until_s) {
            continue;
        }
        if (!record->is_of_pods &&
            (span->earliest == NULL || record->first_s < span->earliest->first_s)) {
            span->earliest = record;
        }
        span->last_s = record->last_s > span->last_s ? record->last_s : span->last_s;
    }
}

static struct span find_span(const struct incident *incident)
{
    struct span span = {NULL, 0};
    for (size_t index = 0; index < incident->members.count; index += 1) {
        const struct incident_member *member = incident->members.items[index];
        for (size_t rank = 0; rank < member->pods.count; rank += 1) {
            widen(incident, member->pods.items[rank], &span);
        }
    }
    for (size_t index = 0; index < incident->machines.count; index += 1) {
        widen(incident, incident->machines.items[index], &span);
    }
    return span;
}

static bool set_window(struct incident *incident)
{
    struct import_job *job = incident->job;
    incident->since_s = job->options->since_unix_s;
    incident->until_s = job->options->until_unix_s == 0 ? INT64_MAX : job->options->until_unix_s;
    struct span span = find_span(incident);
    if (span.earliest == NULL) {
        bool is_narrowed = incident->since_s != 0 || incident->until_s != INT64_MAX;
        return import_fail(
            job, (struct import_place){incident->events_file, 0},
            "nothing happens to the nodes of %s%s",
            ((struct incident_member *)incident->members.items[0])->workload->base.name,
            is_narrowed ? " between --since and --until"
                        : "; --select and --container choose others");
    }
    /* The file of pods tells of times long ago. Of those, the crash that the first event follows belongs here. */
    int64_t first_s = span.earliest->first_s, since_s = first_s - INCIDENT_BACK_OFF_MAX_S;
    incident->since_s = since_s > incident->since_s ? since_s : incident->since_s;
    incident->until_s = span.last_s < incident->until_s ? span.last_s : incident->until_s;
    int64_t span_s =
        incident->until_s - (first_s > incident->since_s ? first_s : incident->since_s);
    if (span_s > INT64_C(3600) * SPAN_MAX_H) {
        return import_fail(job, place_of(incident, span.earliest),
                           "%s at %s is more than %d hours before the last event; the last hour is "
                           "--since %s",
                           span.earliest->reason, import_time_text(job, first_s), SPAN_MAX_H,
                           import_time_text(job, incident->until_s - 3600));
    }
    return !import_has_failed(job);
}

/* ---- Records --------------------------------------------------------------------------------- */

/* A record, or what it adds to the version before it. */
struct stretch {
    const struct incident_record *record;
    int64_t from_s, added_count; /* behind `from_s`, up to the record's last time */
};

static int compare_records(const void *left_item, const void *right_item)
{
    const struct incident_record *left = *(void *const *)left_item;
    const struct incident_record *right = *(void *const *)right_item;
    int order = import_order(left->first_s, right->first_s);
    order = order != 0 ? order : import_order(left->what, right->what);
    order = order != 0 ? order : import_order(left->is_of_pods, right->is_of_pods);
    order = order != 0 ? order : (left->series > right->series) - (left->series < right->series);
    order = order != 0 ? order : import_order(left->count, right->count);
    return order != 0 ? order : import_order((int64_t)left->line, (int64_t)right->line);
}

static bool is_version_of(const struct incident_record *record,
                          const struct incident_record *before)
{
    return before != NULL && before->first_s == record->first_s && before->what == record->what &&
           before->is_of_pods == record->is_of_pods && before->series == record->series;
}

static struct incident_step step_of(const struct incident_object *object,
                                    const struct incident_record *record, int64_t time_s)
{
    return (struct incident_step){.time_s = time_s,
                                  .what = record->what,
                                  .reason = record->reason,
                                  .object = object,
                                  .is_of_pods = record->is_of_pods};
}

static void add_point(struct incident *incident, struct import_list *points,
                      struct incident_point point)
{
    if (points->count < STEPS_MAX || fail_too_long(incident)) {
        struct incident_point *copy = import_allocate(incident->job, sizeof *copy);
        *copy = point;
        import_append(incident->job, points, copy);
    }
}

static void mark_known(struct incident *incident, struct incident_history *history,
                       struct incident_point point)
{
    enum incident_what what = point.record->what;
    if (what == INCIDENT_STARTED) {
        add_point(incident, &history->starts, point);
        return;
    }
    if (incident_is_exit(what)) {
        add_point(incident, &history->exits, point);
    }
    struct incident_step step = step_of(history->pod, point.record, point.time_s);
    step.is_late = incident_is_late(&point);
    incident_mark(incident, step);
}

static int64_t period_of(const struct incident_object *object, enum incident_what what)
{
    if (what != INCIDENT_NOT_READY && what != INCIDENT_NOT_ALIVE) {
        return 1;
    }
    const struct incident_facts *facts = object->member->workload->facts;
    int64_t period_s = facts == NULL                ? 0
                       : what == INCIDENT_NOT_READY ? facts->readiness_period_s
                                                    : facts->liveness_period_s;
    return period_s > 0 ? period_s : INCIDENT_PROBE_PERIOD_S;
}

/* Evenly, and on the beat of the probe when there is room for that. */
static void mark_between(struct incident *incident, const struct incident_object *object,
                         struct stretch stretch)
{
    const struct incident_record *record = stretch.record;
    int64_t span_s = record->last_s - stretch.from_s, period_s = period_of(object, record->what);
    period_s = span_s / period_s >= stretch.added_count ? period_s : 1;
    if (record->last_s < incident->since_s ||
        !incident_afford(incident, record, stretch.added_count)) {
        return;
    }
    for (int64_t index = 1; index < stretch.added_count; index += 1) {
        int64_t beats = span_s / period_s * index / stretch.added_count;
        struct incident_step step = step_of(object, record, stretch.from_s + beats * period_s);
        step.is_estimated = true;
        incident_mark(incident, step);
    }
}

static void unfold_stretch(struct incident *incident, struct incident_history *history,
                           struct stretch stretch)
{
    const struct incident_record *record = stretch.record;
    if (stretch.added_count == 0 || record->last_s < stretch.from_s) {
        return;
    }
    /* A deletion that is tried again is no new one, and neither is a reason for waiting. */
    bool is_repeated = record->what != INCIDENT_TOLD && record->what != INCIDENT_STARTED &&
                       !incident_is_exit(record->what) &&
                       (record->what != INCIDENT_STOPPED || history->pod->uid[0] == '\0');
    if (is_repeated) {
        mark_between(incident, history->pod, stretch);
    }
    mark_known(incident, history,
               (struct incident_point){record->last_s, stretch.added_count - 1, record});
}

/* The status of a pod repeats what its events say. `records` are sorted. */
static bool is_told_by_event(const struct import_list *records, const struct incident_object *pod,
                             const struct incident_record *fact)
{
    if (!fact->is_of_pods || (fact->what != INCIDENT_STARTED && fact->what != INCIDENT_SCHEDULED)) {
        return false;
    }
    for (size_t index = 0; index < records->count && index < STEPS_MAX; index += 1) {
        const struct incident_record *event = records->items[index];
        if (!event->is_of_pods && event->what == fact->what && is_replayed(pod, event) &&
            (imaxabs(event->first_s - fact->first_s) <= SAME_MOMENT_S ||
             imaxabs(event->last_s - fact->first_s) <= SAME_MOMENT_S)) {
            return true;
        }
    }
    return false;
}

static void note_loop(struct incident *incident, struct incident_history *history,
                      struct incident_record *record, bool is_version)
{
    struct import_list *loops = &history->loops;
    if (incident_is_exit(record->what) && record->count > 1) {
        loops->count -=
            is_version && loops->count > 0 && is_version_of(record, loops->items[loops->count - 1]);
        import_append(incident->job, loops, record);
    }
}

static void unfold_object(struct incident *incident, struct incident_object *object)
{
    struct incident_history history = {.pod = object};
    const struct incident_record *before = NULL;
    import_sort(&object->records, compare_records);
    for (size_t index = 0; index < object->records.count && !import_has_failed(incident->job);
         index += 1) {
        struct incident_record *record = object->records.items[index];
        bool is_version = is_version_of(record, before);
        if (!is_replayed(object, record) ||
            (!is_version && is_told_by_event(&object->records, object, record))) {
            continue;
        }
        struct stretch stretch = {record, record->first_s, record->count - 1};
        if (is_version) {
            stretch = (struct stretch){record, before->last_s, record->count - before->count};
        } else {
            mark_known(incident, &history, (struct incident_point){record->first_s, -1, record});
        }
        unfold_stretch(incident, &history, stretch);
        note_loop(incident, &history, record, is_version);
        before = record;
    }
    incident_mark_restarts(incident, &history);
}

/* What happens to a machine happens to the pods on it. */
static void pass_on(struct incident *incident, const struct incident_object *pod, size_t step_count)
{
    for (size_t index = 0; index < step_count; index += 1) {
        struct incident_step step = *(struct incident_step *)incident->steps.items[index];
        if (step.object->name == pod->machine && step.what != INCIDENT_TOLD &&
            step.time_s >= pod->born_s) {
            step.object = pod;
            incident_mark(incident, step);
        }
    }
}

bool incident_unfold(struct incident *incident)
{
    if (!set_window(incident)) {
        return false;
    }
    for (size_t index = 0; index < incident->machines.count; index += 1) {
        unfold_object(incident, incident->machines.items[index]);
    }
    size_t of_machines = incident->steps.count;
    for (size_t index = 0; index < incident->members.count; index += 1) {
        const struct incident_member *member = incident->members.items[index];
        for (size_t rank = 0; rank < member->pods.count && !import_has_failed(incident->job);
             rank += 1) {
            unfold_object(incident, member->pods.items[rank]);
            pass_on(incident, member->pods.items[rank], of_machines);
        }
    }
    return !import_has_failed(incident->job);
}
