/* Events of core/v1 and events.k8s.io/v1, and pods, become records. Messages are only looked at: one may hold whatever
 * a probe printed. */
#include <stdlib.h>

#include "sim/import/incident/incident.h"

#define FACTS_MAX  2000
#define IMAGES_MAX 50 /* of one pod */

struct rule {
    const char *kind; /* NULL: any */
    const char *reason;
    const char *words; /* that the message has; NULL: any */
    enum incident_what what;
    const char *shown; /* NULL: the reason */
};

/* The first one that fits counts. */
static const struct rule rules[] = {
    {"Pod", "Scheduled", NULL, INCIDENT_SCHEDULED, NULL},
    {"Pod", "Started", NULL, INCIDENT_STARTED, NULL},
    {"Pod", "Killing", "failed liveness probe", INCIDENT_PROBE_KILLED, "Killing (liveness probe)"},
    {"Pod", "Killing", "failed startup probe", INCIDENT_PROBE_KILLED, "Killing (startup probe)"},
    {"Pod", "Killing", "will be restarted", INCIDENT_PROBE_KILLED, "Killing (to restart)"},
    {"Pod", "Killing", NULL, INCIDENT_STOPPED, NULL},
    {"Pod", "BackOff", "pulling image", INCIDENT_TOLD, "BackOff (image)"},
    {"Pod", "BackOff", NULL, INCIDENT_BACK_OFF, NULL},
    {"Pod", "Unhealthy", "Liveness probe", INCIDENT_NOT_ALIVE, "Unhealthy (liveness)"},
    {"Pod", "Unhealthy", "Startup probe", INCIDENT_NOT_ALIVE, "Unhealthy (startup)"},
    {"Pod", "Unhealthy", NULL, INCIDENT_NOT_READY, "Unhealthy (readiness)"},
    {"Pod", "Evicted", "resource: memory", INCIDENT_EVICTED, "Evicted (memory)"},
    {"Pod", "Evicted", "ephemeral", INCIDENT_EVICTED, "Evicted (disk)"},
    {"Pod", "Evicted", NULL, INCIDENT_EVICTED, NULL},
    {"Pod", "NodeNotReady", NULL, INCIDENT_MACHINE_LOST, NULL},
    {"Pod", "TaintManagerEviction", "Cancelling", INCIDENT_QUIET, NULL},
    {"Pod", "TaintManagerEviction", NULL, INCIDENT_TOLD, NULL},
    {"Pod", "Preempted", NULL, INCIDENT_TOLD, NULL},
    {"Pod", "FailedScheduling", NULL, INCIDENT_TOLD, NULL},
    {"Pod", "FailedAttachVolume", NULL, INCIDENT_TOLD, NULL},
    {"Pod", "FailedMount", NULL, INCIDENT_TOLD, NULL},
    {"Pod", "Failed", NULL, INCIDENT_TOLD, NULL},
    {"Pod", INCIDENT_HOOK_FAILED, NULL, INCIDENT_TOLD, NULL},
    {"Pod", "SandboxChanged", NULL, INCIDENT_TOLD, NULL},
    {"Pod", "Pulling", NULL, INCIDENT_QUIET, NULL},
    {"Pod", "Pulled", NULL, INCIDENT_QUIET, NULL},
    {"Pod", "Created", NULL, INCIDENT_QUIET, NULL},
    {"Pod", "SuccessfulAttachVolume", NULL, INCIDENT_QUIET, NULL},
    {"Node", "NodeNotReady", NULL, INCIDENT_MACHINE_LOST, NULL},
    {"Node", "NodeReady", NULL, INCIDENT_MACHINE_BACK, NULL},
    {"Node", "Rebooted", NULL, INCIDENT_REBOOTED, NULL},
    {"Node", "NodeNotSchedulable", NULL, INCIDENT_TOLD, NULL},
    {"Node", "NodeSchedulable", NULL, INCIDENT_TOLD, NULL},
    {"Node", "NodeHasDiskPressure", NULL, INCIDENT_TOLD, NULL},
    {"Node", "NodeHasInsufficientMemory", NULL, INCIDENT_TOLD, NULL},
    {"Node", "EvictionThresholdMet", NULL, INCIDENT_TOLD, NULL},
    {"Node", "NodeHasNoDiskPressure", NULL, INCIDENT_QUIET, NULL},
    {"Node", "NodeHasSufficientMemory", NULL, INCIDENT_QUIET, NULL},
    {"Node", "NodeHasSufficientPID", NULL, INCIDENT_QUIET, NULL},
    {"Node", "NodeAllocatableEnforced", NULL, INCIDENT_QUIET, NULL},
    {"Node", "RegisteredNode", NULL, INCIDENT_QUIET, NULL},
    {"Node", "Starting", NULL, INCIDENT_QUIET, NULL},
    /* The events of their pods tell what controllers did. */
    {NULL, "SuccessfulCreate", NULL, INCIDENT_QUIET, NULL},
    {NULL, "SuccessfulDelete", NULL, INCIDENT_QUIET, NULL},
    {NULL, "ScalingReplicaSet", NULL, INCIDENT_QUIET, NULL},
};

struct reading {
    struct incident *incident;
    struct import_job *job;
    const struct import_item *item;
    const json_t *value; /* the event or the pod */
};

static struct incident_object *find_object(struct incident *incident, const char *kind,
                                           const json_t *reference)
{
    struct import_job *job = incident->job;
    bool is_pod = strcmp(kind, "Pod") == 0; /* the uid of a machine differs with who reports */
    const char *const key[] = {
        import_name(job, kind),
        import_name(job, strcmp(kind, "Node") == 0 ? "" : import_text(reference, "namespace")),
        import_name(job, import_text(reference, "name")),
        import_name(job, is_pod ? import_text(reference, "uid") : ""),
    };
    struct incident_object *object =
        rp_table_get(&incident->objects, rp_view_make(key, sizeof key));
    if (object == NULL) {
        object = import_allocate(job, sizeof *object);
        *object = (struct incident_object){.kind = key[0],
                                           .namespace_name = key[1],
                                           .name = key[2],
                                           .uid = key[3],
                                           .number = rp_table_count(&incident->objects)};
        void *kept = memcpy(import_allocate(job, sizeof key), key, sizeof key);
        import_put(&incident->objects, rp_view_make(kept, sizeof key), object);
    }
    return object;
}

static void note_existence(struct incident_object *object, int64_t time_s)
{
    if (time_s != 0 && (object->first_s == 0 || time_s < object->first_s)) {
        object->first_s = time_s;
    }
}

static void add_record(struct import_job *job, struct incident_object *object,
                       struct incident_record record)
{
    struct incident_record *copy = import_allocate(job, sizeof *copy);
    *copy = record;
    import_append(job, &object->records, copy);
}

/* ---- Fields ---------------------------------------------------------------------------------- */

/* 0: it is absent, or the time that Go has for none. */
static int64_t read_time(const struct reading *reading, const json_t *object, const char *path)
{
    const json_t *value = import_get(object, path);
    int64_t unix_s = 0;
    if (value != NULL && !import_parse_time(import_text(object, path), &unix_s)) {
        (void)import_fail(reading->job, reading->item->place,
                          "%s is no time such as 2026-03-14T09:30:00Z", path);
    }
    return unix_s > 0 ? unix_s : 0;
}

static int64_t read_number(const struct reading *reading, const json_t *object, const char *path,
                           int64_t absent)
{
    const json_t *value = import_get(object, path);
    json_int_t number = json_integer_value(value);
    if (value != NULL && (!json_is_integer(value) || number < 0 || number > INT32_MAX)) {
        (void)import_fail(reading->job, reading->item->place, "%s is no whole number from 0 to %d",
                          path, INT32_MAX);
        return absent;
    }
    return value == NULL ? absent : number;
}

static int64_t first_time_of(const struct reading *reading, const char *const *paths)
{
    int64_t time_s = 0;
    for (; *paths != NULL && time_s == 0; paths += 1) {
        time_s = read_time(reading, reading->value, *paths);
    }
    return time_s;
}

static const char *first_text_of(const json_t *object, const char *const *paths)
{
    while (paths[1] != NULL && *import_text(object, *paths) == '\0') {
        paths += 1;
    }
    return import_text(object, *paths);
}

#define PATHS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* ---- Events ---------------------------------------------------------------------------------- */

static bool read_series(const struct reading *reading, struct incident_record *record)
{
    record->first_s = first_time_of(
        reading, PATHS("firstTimestamp", "deprecatedFirstTimestamp", "eventTime", "lastTimestamp",
                       "deprecatedLastTimestamp", "metadata.creationTimestamp"));
    record->last_s = first_time_of(
        reading, PATHS("series.lastObservedTime", "lastTimestamp", "deprecatedLastTimestamp"));
    record->last_s = record->last_s == 0 ? record->first_s : record->last_s;
    record->count = record->last_s > record->first_s ? 2 : 1;
    for (const char *const *path = PATHS("series.count", "count", "deprecatedCount"); *path != NULL;
         path += 1) {
        int64_t count = read_number(reading, reading->value, *path, 0);
        record->count = count > record->count ? count : record->count;
    }
    if (record->first_s == 0) {
        (void)import_fail(reading->job, reading->item->place,
                          "the event has no time: neither firstTimestamp nor eventTime");
    }
    return !import_has_failed(reading->job);
}

static void classify(struct import_job *job, const char *kind, const char *reason,
                     const char *message, struct incident_record *record)
{
    const struct rule *rule = rules;
    while (rule < rules + IMPORT_ROWS(rules) &&
           (strcmp(rule->reason, reason) != 0 ||
            (rule->kind != NULL && strcmp(rule->kind, kind) != 0) ||
            (rule->words != NULL && strstr(message, rule->words) == NULL))) {
        rule += 1;
    }
    bool is_known = rule < rules + IMPORT_ROWS(rules);
    record->what = is_known ? rule->what : INCIDENT_UNKNOWN;
    record->reason = import_name(job, is_known && rule->shown != NULL ? rule->shown : reason);
}

/* What follows `before` in the text, up to one of the signs. NULL: nothing does. */
static const char *word_behind(struct import_job *job, const char *text, const char *before,
                               const char *signs)
{
    const char *at = strstr(text, before);
    char word[256] = "";
    if (at != NULL) {
        at += strlen(before);
        (void)snprintf(word, sizeof word, "%.*s", (int)strcspn(at, signs), at);
    }
    return word[0] == '\0' ? NULL : import_name(job, word);
}

static void find_container(struct import_job *job, const char *field, const char *message,
                           struct incident_record *record)
{
    static const char *const phrases[] = {"Started container ",
                                          "Started container: ", "Stopping container ",
                                          "restarting failed container "};
    record->is_of_init = import_begins(field, "spec.initContainers") ||
                         import_begins(field, "spec.ephemeralContainers");
    record->container = word_behind(job, field, "{", "}");
    for (size_t index = 0; index < IMPORT_ROWS(phrases) && record->container == NULL; index += 1) {
        record->container = word_behind(job, message, phrases[index], " ");
    }
    if (record->container == NULL && record->what == INCIDENT_PROBE_KILLED) {
        record->container = word_behind(job, message, "Container ", " ");
    }
}

static void find_machine(const struct reading *reading, struct incident_object *pod,
                         enum incident_what what, const char *message)
{
    const json_t *event = reading->value;
    const char *reporter =
        first_text_of(event, PATHS("source.component", "deprecatedSource.component",
                                   "reportingComponent", "reportingController"));
    const char *host =
        first_text_of(event, PATHS("source.host", "deprecatedSource.host", "reportingInstance"));
    if (pod->machine == NULL && what == INCIDENT_SCHEDULED) {
        pod->machine = word_behind(reading->job, message, " to ", " ");
    } else if (pod->machine == NULL && strcmp(reporter, "kubelet") == 0 && *host != '\0') {
        pod->machine = import_name(reading->job, host);
    }
}

static void add_image(struct import_job *job, struct incident_object *pod,
                      struct incident_image image)
{
    for (size_t index = 0; index < pod->images.count; index += 1) {
        struct incident_image *known = pod->images.items[index];
        if (known->name == image.name && known->container == image.container) {
            known->time_s = image.time_s > known->time_s ? image.time_s : known->time_s;
            return;
        }
    }
    if (image.name != NULL && *image.name != '\0' && pod->images.count < IMAGES_MAX) {
        import_append(job, &pod->images,
                      memcpy(import_allocate(job, sizeof image), &image, sizeof image));
    }
}

static bool read_event(const struct reading *reading)
{
    const json_t *event = reading->value;
    const json_t *reference = import_get(event, "involvedObject");
    reference = reference == NULL ? import_get(event, "regarding") : reference;
    if (!json_is_object(reference)) {
        return import_fail(reading->job, reading->item->place,
                           "this is no event: it has neither involvedObject nor regarding");
    }
    struct incident_record record = {.line = reading->item->place.line};
    if (!read_series(reading, &record)) {
        return false;
    }
    const char *kind = import_text(reference, "kind");
    const char *message = first_text_of(event, PATHS("message", "note"));
    classify(reading->job, kind, import_text(event, "reason"), message, &record);
    struct incident_object *object = find_object(reading->incident, kind, reference);
    reading->incident->event_count += 1;
    note_existence(object, record.first_s);
    find_machine(reading, object, record.what, message);
    find_container(reading->job, import_text(reference, "fieldPath"), message, &record);
    if (strcmp(record.reason, "Pulled") == 0 && !record.is_of_init) {
        add_image(reading->job, object,
                  (struct incident_image){word_behind(reading->job, message, "image \"", "\""),
                                          record.container, record.last_s, record.line});
    }
    if (record.what == INCIDENT_QUIET) {
        object->quiet_count += 1;
        return true;
    }
    if (record.what == INCIDENT_SCHEDULED && object->born_s == 0) {
        object->born_s = record.first_s;
    }
    record.series = rp_table_hash(rp_view_text(import_text(event, "metadata.name")));
    add_record(reading->job, object, record);
    return true;
}

/* ---- Pods ------------------------------------------------------------------------------------ */

/* Exact times do not fit the rounded ones of a table: one start would seem to be two. */
static bool has_table(const struct reading *reading)
{
    return reading->incident->source.table.now_s != 0;
}

/* With --watch each version of a pod repeats most of the one before it. */
static bool has_fact(const struct incident_object *pod, enum incident_what what, int64_t time_s)
{
    for (size_t back = 1, seen = 0; seen < pod->fact_count; back += 1) {
        const struct incident_record *fact = pod->records.items[pod->records.count - back];
        seen += fact->is_of_pods;
        if (fact->is_of_pods && fact->what == what && fact->first_s == time_s) {
            return true;
        }
    }
    return false;
}

static void add_fact(const struct reading *reading, struct incident_object *pod,
                     enum incident_what what, const char *reason, int64_t time_s)
{
    if (pod->fact_count == FACTS_MAX) {
        (void)import_fail(reading->job, reading->item->place,
                          "the status of %s tells more than %d times", pod->name, FACTS_MAX);
    } else if (time_s > 0 && !has_table(reading) && !has_fact(pod, what, time_s)) {
        pod->fact_count += 1;
        note_existence(pod, time_s);
        add_record(reading->job, pod,
                   (struct incident_record){.what = what,
                                            .reason = import_name(reading->job, reason),
                                            .is_of_pods = true,
                                            .first_s = time_s,
                                            .last_s = time_s,
                                            .count = 1});
    }
}

static void read_container_state(const struct reading *reading, struct incident_object *pod,
                                 const json_t *state)
{
    const char *reason = import_text(state, "terminated.reason");
    add_fact(reading, pod, INCIDENT_STARTED, "Started",
             read_time(reading, state, "running.startedAt"));
    add_fact(reading, pod, INCIDENT_STARTED, "Started",
             read_time(reading, state, "terminated.startedAt"));
    add_fact(reading, pod, INCIDENT_EXITED,
             strcmp(reason, "OOMKilled") == 0 ? "OOMKilled" : "exited",
             read_time(reading, state, "terminated.finishedAt"));
}

static void read_status(const struct reading *reading, struct incident_object *pod,
                        const char *container)
{
    const json_t *status =
        import_named(import_get(reading->value, "status.containerStatuses"), container);
    const json_t *conditions = import_get(reading->value, "status.conditions");
    pod->facts->restart_count = read_number(reading, status, "restartCount", 0);
    read_container_state(reading, pod, import_get(status, "lastState"));
    read_container_state(reading, pod, import_get(status, "state"));
    for (size_t index = 0; index < json_array_size(conditions); index += 1) {
        const json_t *condition = json_array_get(conditions, index);
        const char *type = import_text(condition, "type");
        bool is_true = strcmp(import_text(condition, "status"), "True") == 0;
        int64_t time_s = read_time(reading, condition, "lastTransitionTime");
        if (strcmp(type, "Ready") == 0) {
            add_fact(reading, pod, is_true ? INCIDENT_READY : INCIDENT_NOT_READY,
                     is_true ? "Ready" : "not Ready", time_s);
        } else if (strcmp(type, "PodScheduled") == 0 && is_true) {
            add_fact(reading, pod, INCIDENT_SCHEDULED, "Scheduled", time_s);
        }
    }
}

/* Text takes far less memory than Jansson's values, and few of the pods will be needed. */
static const char *keep_pod(struct import_job *job, const json_t *pod)
{
    json_t *kept = json_pack(
        "{s:{s:O?, s:O?}, s:O?}", "metadata", "labels", import_get(pod, "metadata.labels"),
        "annotations", import_get(pod, "metadata.annotations"), "spec", import_get(pod, "spec"));
    char *text = json_dumps(kept, JSON_COMPACT);
    const char *copy = import_format(job, "%s", text == NULL ? "{}" : text);
    free(text);
    json_decref(kept);
    return copy;
}

static void read_facts(const struct reading *reading, struct incident_object *pod,
                       int64_t created_s)
{
    enum import_kind kind = IMPORT_OTHER_KIND;
    int64_t ordinal = 0;
    const json_t *value = reading->value;
    const json_t *container = import_main_container(
        reading->job, value, incident_workload_name(reading->job, pod->name, &kind, &ordinal));
    const char *phase = import_text(value, "status.phase");
    pod->facts = import_allocate(reading->job, sizeof *pod->facts);
    *pod->facts = (struct incident_facts){
        .container =
            container == NULL ? NULL : import_name(reading->job, import_text(container, "name")),
        .role = import_role_by_pod(value, container),
        .json = keep_pod(reading->job, value),
        .place = reading->item->place,
        .created_s = created_s,
        .pre_stop_s = import_pre_stop_s(reading->job, container),
        .has_pre_stop = import_get(container, "lifecycle.preStop") != NULL,
        .grace_s =
            read_number(reading, value, "spec.terminationGracePeriodSeconds", INCIDENT_GRACE_S),
        .readiness_period_s = read_number(reading, container, "readinessProbe.periodSeconds",
                                          INCIDENT_PROBE_PERIOD_S),
        .liveness_period_s =
            read_number(reading, container, "livenessProbe.periodSeconds", INCIDENT_PROBE_PERIOD_S),
        .has_selected_label =
            import_has_selected_label(reading->job, import_get(value, "metadata.labels")),
        .is_finished = strcmp(phase, "Failed") == 0 || strcmp(phase, "Succeeded") == 0,
    };
    add_image(reading->job, pod,
              (struct incident_image){import_name(reading->job, import_text(container, "image")),
                                      pod->facts->container, created_s, 0});
    read_status(reading, pod, import_text(container, "name"));
}

static bool read_pod(const struct reading *reading)
{
    const json_t *value = reading->value;
    if (*import_text(value, "metadata.name") == '\0') {
        return import_fail(reading->job, reading->item->place, "the pod has no metadata.name");
    }
    struct incident_object *pod =
        find_object(reading->incident, "Pod", import_get(value, "metadata"));
    int64_t created_s = read_time(reading, value, "metadata.creationTimestamp");
    if (created_s != 0 && !has_table(reading)) {
        pod->born_s = created_s;
        note_existence(pod, created_s);
    }
    if (*import_text(value, "spec.nodeName") != '\0') {
        pod->machine = import_name(reading->job, import_text(value, "spec.nodeName"));
    }
    read_facts(reading, pod, created_s);
    return !import_has_failed(reading->job);
}

/* ---- Files ----------------------------------------------------------------------------------- */

struct file_reader {
    struct incident *incident;
    struct import_taker taker;
    const char *wanted; /* "Event" or "Pod" */
    size_t wanted_count;
    const char *other_kind; /* of the first object that is not wanted; NULL: none */
    struct import_place other_place;
};

static bool is_event(const json_t *value)
{
    return import_get(value, "involvedObject") != NULL || import_get(value, "regarding") != NULL;
}

/* --output-watch-events and log shippers wrap each object. Returns `value` itself if nothing is wrapped. */
static json_t *unwrap(json_t *value, size_t depth_max)
{
    if (json_is_object(import_get(value, "object"))) {
        return import_get(value, "object");
    }
    if (is_event(value) || *import_text(value, "kind") != '\0' || depth_max == 0) {
        return value;
    }
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        json_t *inner = unwrap(json_object_iter_value(at), depth_max - 1);
        if (is_event(inner)) {
            return inner;
        }
    }
    return value;
}

/* The file of events may also hold the pods, as a dump does. Both files may hold ConfigMaps and Secrets. */
static bool take_item(void *context, const struct import_item *item)
{
    struct file_reader *reader = context;
    struct incident *incident = reader->incident;
    const struct reading reading = {incident, incident->job, item, unwrap(item->value, 3)};
    const bool wants_events = strcmp(reader->wanted, "Event") == 0;
    const char *kind = import_text(reading.value, "kind");
    kind = *kind != '\0' ? kind : is_event(reading.value) ? "Event" : wants_events ? "" : "Pod";
    if (strcmp(kind, reader->wanted) == 0) {
        reader->wanted_count += 1;
        return wants_events ? read_event(&reading) : read_pod(&reading);
    }
    if (reader->other_kind == NULL && *kind != '\0') {
        reader->other_kind = import_name(incident->job, kind);
        reader->other_place = item->place;
    }
    if (strcmp(kind, "Pod") == 0) {
        incident->pods_file =
            incident->pods_file == NULL ? incident->events_file : incident->pods_file;
        return read_pod(&reading);
    }
    if (!import_keep_source(incident->job, item)) {
        import_skip(&reader->taker, item->place.line);
    }
    return true;
}

static bool read_file(struct incident *incident, const struct import_file *file, const char *wanted,
                      struct import_source *source)
{
    struct file_reader reader = {.incident = incident, .wanted = wanted};
    reader.taker = (struct import_taker){&reader, take_item, source};
    if (!import_read_items(incident->job, file, &reader.taker)) {
        return false;
    }
    if (reader.wanted_count > 0 || (reader.other_kind == NULL && source->skipped_count == 0)) {
        return true;
    }
    const struct import_place skipped = {import_name(incident->job, file->name),
                                         source->first_skipped_line};
    const char *cause =
        reader.other_kind != NULL
            ? import_format(incident->job, "this object is of the kind %s", reader.other_kind)
            : import_format(incident->job, "neither this nor a later line is of the kind %s",
                            wanted);
    return import_fail(incident->job, reader.other_kind != NULL ? reader.other_place : skipped,
                       "%s; --events takes what `kubectl get events -o json` prints, and --pods "
                       "what `kubectl get pods -o json` prints",
                       cause);
}

/* Returns false if --since or --until cannot be applied. */
static bool note_table(const struct incident *incident)
{
    struct import_job *job = incident->job;
    const struct import_table *table = &incident->source.table;
    if (!table->is_dated && (job->options->since_unix_s != 0 || job->options->until_unix_s != 0)) {
        return import_fail(job, (struct import_place){incident->events_file, 0},
                           "a table has ages instead of times, so --since and --until need --now");
    }
    import_note(job, IMPORT_WARNING,
                "The events come from a table, so their times are estimated%s, and repeated "
                "events may be missing. `kubectl get events -o json` has the exact ones.",
                table->has_coarse_times ? ", some only to the minute or the hour" : "");
    import_note(job, IMPORT_ASSUMED, "the table was printed at %s%s",
                import_time_text(job, table->now_s),
                table->is_dated ? "" : ", a made-up time (--now)");
    if (incident->pods_file != NULL) {
        import_note(job, IMPORT_LEFT_OUT,
                    "the times in the status of pods, since the events "
                    "have no exact ones to match them with");
    }
    return true;
}

bool incident_read(struct incident *incident, const struct import_file *events,
                   const struct import_file *pods)
{
    struct import_source of_pods = {.skipped_count = 0};
    return read_file(incident, events, "Event", &incident->source) &&
           (pods == NULL || read_file(incident, pods, "Pod", &of_pods)) &&
           (incident->source.table.now_s == 0 || note_table(incident));
}
