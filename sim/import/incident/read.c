/* Turns events of core/v1 and events.k8s.io/v1, and pods, into records. Messages are searched but never copied, since
 * one may hold whatever a probe printed. */
#include <stdlib.h>

#include "sim/import/incident/incident.h"

#define STATUS_RECORDS_MAX 2000 /* the most records kept from one pod's status */
#define IMAGES_MAX         50   /* the most images kept for one pod */

/* The first rule that matches an event applies. */
static const struct event_classification_rule {
    const char *kind;    /* NULL matches any kind */
    const char *reasons; /* separated by spaces */
    const char *phrase;  /* must occur in the message */
    enum incident_type type;
    const char *shown; /* the reason to display instead of the event's own, or NULL */
} RULES[] = {
    {"Pod", "Scheduled", "", INCIDENT_SCHEDULED, NULL},
    {"Pod", "Started", "", INCIDENT_STARTED, NULL},
    {"Pod", "Killing", "failed liveness probe", INCIDENT_PROBE_KILLED, "Killing (liveness probe)"},
    {"Pod", "Killing", "failed startup probe", INCIDENT_PROBE_KILLED, "Killing (startup probe)"},
    {"Pod", "Killing", "will be restarted", INCIDENT_PROBE_KILLED, "Killing (to restart)"},
    {"Pod", "Killing", "", INCIDENT_STOPPED, NULL},
    {"Pod", "BackOff", "pulling image", INCIDENT_CONTEXT, "BackOff (image)"},
    {"Pod", "BackOff", "", INCIDENT_BACK_OFF, NULL},
    {"Pod", "Unhealthy", "Liveness probe", INCIDENT_NOT_ALIVE, "Unhealthy (liveness)"},
    {"Pod", "Unhealthy", "Startup probe", INCIDENT_NOT_ALIVE, "Unhealthy (startup)"},
    {"Pod", "Unhealthy", "", INCIDENT_NOT_READY, "Unhealthy (readiness)"},
    {"Pod", "Evicted", "resource: memory", INCIDENT_EVICTED, "Evicted (memory)"},
    {"Pod", "Evicted", "ephemeral", INCIDENT_EVICTED, "Evicted (disk)"},
    {"Pod", "Evicted", "", INCIDENT_EVICTED, NULL},
    {"Pod", "NodeNotReady", "", INCIDENT_HOST_LOST, NULL},
    {"Pod", "TaintManagerEviction", "Cancelling", INCIDENT_ROUTINE, NULL},
    {"Pod", "TaintManagerEviction Preempted SandboxChanged", "", INCIDENT_CONTEXT, NULL},
    {"Pod", "Failed FailedScheduling FailedAttachVolume FailedMount", "", INCIDENT_CONTEXT, NULL},
    {"Pod", INCIDENT_HOOK_FAILED, "", INCIDENT_CONTEXT, NULL},
    {"Pod", "Pulling Pulled Created SuccessfulAttachVolume", "", INCIDENT_ROUTINE, NULL},
    {"Node", "NodeNotReady", "", INCIDENT_HOST_LOST, NULL},
    {"Node", "NodeReady", "", INCIDENT_HOST_BACK, NULL},
    {"Node", "Rebooted", "", INCIDENT_REBOOTED, NULL},
    {"Node", "NodeNotSchedulable NodeSchedulable EvictionThresholdMet", "", INCIDENT_CONTEXT, NULL},
    {"Node", "NodeHasDiskPressure NodeHasInsufficientMemory", "", INCIDENT_CONTEXT, NULL},
    {"Node", "NodeHasNoDiskPressure NodeHasSufficientMemory", "", INCIDENT_ROUTINE, NULL},
    {"Node", "NodeHasSufficientPID NodeAllocatableEnforced", "", INCIDENT_ROUTINE, NULL},
    {"Node", "RegisteredNode Starting", "", INCIDENT_ROUTINE, NULL},
    /* Events of controllers are only counted, because the events of their pods show what they did. */
    {NULL, "SuccessfulCreate SuccessfulDelete ScalingReplicaSet", "", INCIDENT_ROUTINE, NULL},
};

struct event_file_reader {
    struct incident *incident;
    struct import_job *job;
    struct import_event_file_info *source;
    const char *wanted_kind; /* "Event" or "Pod" */
    size_t wanted_count;
    const char *other_kind; /* the kind of the first object that is not wanted, or NULL */
    struct import_file_location other_place;
    struct import_file_location place; /* where the current event or pod begins */
    const json_t *value;               /* the current event or pod */
};

static struct incident_object *find_or_add_object(const struct event_file_reader *reader,
                                                  const char *kind, const json_t *reference)
{
    struct import_job *job = reader->job;
    struct rp_table *objects = &reader->incident->objects;
    /* Only pods are keyed by uid, because the uid of a Node depends on which component reports the event. */
    const char *const key[] = {
        import_intern_printable(job, kind),
        import_intern_printable(
            job, strcmp(kind, "Node") == 0 ? "" : import_json_string(reference, "namespace")),
        import_json_printable(job, reference, "name"),
        import_intern_printable(job, strcmp(kind, "Pod") == 0 ? import_json_string(reference, "uid")
                                                              : ""),
    };
    struct incident_object *object = rp_table_get(objects, rp_view_make(key, sizeof key));
    if (object == NULL) {
        object = import_allocate(job, sizeof *object);
        *object = (struct incident_object){key[0],
                                           key[1],
                                           key[2],
                                           key[3],
                                           .is_ambiguous = *key[3] == '\0',
                                           .number = rp_table_count(objects)};
        sim_table_put(objects, rp_view_make(object, sizeof key), object);
    }
    return object;
}

/* ---- Fields ---------------------------------------------------------------------------------- */

/* Returns 0 if the time is absent, or is the zero time of Go. */
static int64_t read_time(const struct event_file_reader *reader, const json_t *object,
                         const char *path)
{
    int64_t unix_s = 0;
    if (import_json_has_path(object, path) &&
        !import_parse_time(import_json_string(object, path), &unix_s)) {
        (void)import_fail(reader->job, reader->place,
                          "%s is not a time such as 2026-03-14T09:30:00Z", path);
    }
    return import_max(unix_s, 0);
}

static int64_t read_number(const struct event_file_reader *reader, const json_t *object,
                           const char *path, int64_t absent)
{
    const json_t *value = import_json_at_path(object, path);
    json_int_t number = json_integer_value(value);
    if (value != NULL && (!json_is_integer(value) || number < 0 || number > INT32_MAX)) {
        (void)import_fail(reader->job, reader->place, "%s is not a whole number from 0 to %d", path,
                          INT32_MAX);
        return absent;
    }
    return value == NULL ? absent : number;
}

/* Lists alternative JSON paths, because Event API versions and components put the same value in different fields. */
#define PATHS(...) ((const char *const[]){__VA_ARGS__, NULL})

static int64_t first_present_time(const struct event_file_reader *reader, const char *const *paths)
{
    int64_t time_s = 0;
    for (; *paths != NULL && time_s == 0; paths += 1) {
        time_s = read_time(reader, reader->value, *paths);
    }
    return time_s;
}

static const char *first_present_text(const struct event_file_reader *reader,
                                      const char *const *paths)
{
    while (paths[1] != NULL && import_json_string_equals(reader->value, *paths, "")) {
        paths += 1;
    }
    return import_json_string(reader->value, *paths);
}

/* ---- Events ---------------------------------------------------------------------------------- */

static void read_event_times_and_count(const struct event_file_reader *reader,
                                       struct incident_event_record *record)
{
    record->series =
        rp_table_hash(rp_view_text(import_json_string(reader->value, "metadata.name")));
    record->first_s = first_present_time(
        reader, PATHS("firstTimestamp", "deprecatedFirstTimestamp", "eventTime", "lastTimestamp",
                      "deprecatedLastTimestamp", "metadata.creationTimestamp"));
    record->last_s = first_present_time(
        reader, PATHS("series.lastObservedTime", "lastTimestamp", "deprecatedLastTimestamp"));
    record->last_s = record->last_s == 0 ? record->first_s : record->last_s;
    record->count = record->last_s > record->first_s ? 2 : 1;
    for (const char *const *path = PATHS("series.count", "count", "deprecatedCount"); *path != NULL;
         path += 1) {
        record->count = import_max(record->count, read_number(reader, reader->value, *path, 0));
    }
    if (record->first_s == 0) {
        (void)import_fail(reader->job, reader->place,
                          "the event has no time: neither firstTimestamp nor eventTime");
    }
}

static void classify_event(struct import_job *job, const char *kind, const char *reason,
                           const char *message, struct incident_event_record *record)
{
    record->type = INCIDENT_UNKNOWN;
    for (const struct event_classification_rule *rule = RULES; rule < RULES + IMPORT_ROWS(RULES);
         rule += 1) {
        if ((rule->kind == NULL || strcmp(rule->kind, kind) == 0) &&
            import_is_in_word_list(reason, rule->reasons) &&
            strstr(message, rule->phrase) != NULL) {
            record->type = rule->type;
            reason = rule->shown != NULL ? rule->shown : reason;
            break;
        }
    }
    record->reason = import_intern_printable(job, reason);
}

/* Returns what follows `before` in the text, up to one of the `delimiters`. Returns NULL if nothing does. */
static const char *word_after(struct import_job *job, const char *text, const char *before,
                              const char *delimiters)
{
    const char *at = strstr(text, before);
    char word[256] = "";
    if (at != NULL) {
        at += strlen(before);
        (void)snprintf(word, sizeof word, "%.*s", (int)strcspn(at, delimiters), at);
    }
    return word[0] == '\0' ? NULL : import_intern_printable(job, word);
}

static void find_container(struct import_job *job, const char *field, const char *message,
                           struct incident_event_record *record)
{
    static const char *const phrases[] = {"Started container ",
                                          "Started container: ", "Stopping container ",
                                          "restarting failed container "};
    record->is_init_container = import_starts_with(field, "spec.initContainers") ||
                                import_starts_with(field, "spec.ephemeralContainers");
    record->container = word_after(job, field, "{", "}");
    for (size_t index = 0; index < IMPORT_ROWS(phrases) && record->container == NULL; index += 1) {
        record->container = word_after(job, message, phrases[index], " ");
    }
    if (record->container == NULL && record->type == INCIDENT_PROBE_KILLED) {
        record->container = word_after(job, message, "Container ", " ");
    }
}

/* Returns NULL if the event does not show where its pod runs. */
static const char *find_host(const struct event_file_reader *reader, enum incident_type type,
                             const char *message)
{
    const char *reporter =
        first_present_text(reader, PATHS("source.component", "deprecatedSource.component",
                                         "reportingComponent", "reportingController"));
    const char *host = first_present_text(
        reader, PATHS("source.host", "deprecatedSource.host", "reportingInstance"));
    if (type == INCIDENT_SCHEDULED) {
        return word_after(reader->job, message, " to ", " ");
    }
    return strcmp(reporter, "kubelet") == 0 && *host != '\0'
               ? import_intern_printable(reader->job, host)
               : NULL;
}

static void add_image(struct import_job *job, struct incident_object *pod,
                      struct incident_image image)
{
    for (size_t index = 0; index < pod->images.count; index += 1) {
        struct incident_image *known = pod->images.items[index];
        if (known->name == image.name && known->container == image.container) {
            known->time_s = import_max(known->time_s, image.time_s);
            return;
        }
    }
    if (image.name != NULL && *image.name != '\0' && pod->images.count < IMAGES_MAX) {
        *IMPORT_APPEND(job, pod->images) = IMPORT_COPY(job, image);
    }
}

static void read_event(const struct event_file_reader *reader)
{
    struct import_job *job = reader->job;
    const json_t *event = reader->value;
    const json_t *reference = import_json_at_path(
        event, import_json_has_path(event, "involvedObject") ? "involvedObject" : "regarding");
    if (!json_is_object(reference)) {
        (void)import_fail(job, reader->place,
                          "not an event: it has neither involvedObject nor regarding");
        return;
    }
    const char *kind = import_json_string(reference, "kind");
    const char *message = first_present_text(reader, PATHS("message", "note"));
    struct incident_object *object = find_or_add_object(reader, kind, reference);
    struct incident_event_record record = {.line = reader->place.line};
    read_event_times_and_count(reader, &record);
    classify_event(job, kind, import_json_string(event, "reason"), message, &record);
    find_container(job, import_json_string(reference, "fieldPath"), message, &record);
    reader->incident->event_count += 1;
    incident_update_first_seen(object, record.first_s);
    object->host = object->host != NULL ? object->host : find_host(reader, record.type, message);
    if (strcmp(record.reason, "Pulled") == 0 && !record.is_init_container) {
        const char *image = word_after(job, message, "image \"", "\"");
        add_image(job, object,
                  (struct incident_image){image, record.container, record.last_s, record.line});
    }
    if (record.type == INCIDENT_SCHEDULED && object->born_s == 0) {
        object->born_s = record.first_s;
    }
    if (record.type == INCIDENT_ROUTINE) {
        object->routine_event_count += 1;
    } else {
        *IMPORT_APPEND(job, object->records) = IMPORT_COPY(job, record);
    }
}

/* ---- Pods ------------------------------------------------------------------------------------ */

/* Detects duplicate records: with --watch, each update of a pod repeats most of its previous status. */
static bool has_status_record(const struct incident_object *pod, enum incident_type type,
                              int64_t time_s)
{
    for (size_t back = 1, seen = 0; seen < pod->status_record_count; back += 1) {
        const struct incident_event_record *record = pod->records.items[pod->records.count - back];
        seen += record->is_from_status;
        if (record->is_from_status && record->type == type && record->first_s == time_s) {
            return true;
        }
    }
    return false;
}

/* Adds a record from the pod's status, unless the events come from a kubectl table. A table's rounded times would not
 * match the exact status times, so a container start would count twice. */
static void add_status_record(const struct event_file_reader *reader, struct incident_object *pod,
                              enum incident_type type, const char *reason, int64_t time_s)
{
    const struct incident_event_record record = {type,
                                                 .is_from_status = true,
                                                 .reason =
                                                     import_intern_printable(reader->job, reason),
                                                 .first_s = time_s,
                                                 .last_s = time_s,
                                                 .count = 1};
    if (pod->status_record_count == STATUS_RECORDS_MAX) {
        (void)import_fail(reader->job, reader->place,
                          "the status of %s has more than %d timestamps", pod->name,
                          STATUS_RECORDS_MAX);
    } else if (time_s > 0 && reader->incident->source.printed_s == 0 &&
               !has_status_record(pod, type, time_s)) {
        pod->status_record_count += 1;
        incident_update_first_seen(pod, time_s);
        *IMPORT_APPEND(reader->job, pod->records) = IMPORT_COPY(reader->job, record);
    }
}

static void read_container_state(const struct event_file_reader *reader,
                                 struct incident_object *pod, const json_t *state)
{
    const bool is_oom = import_json_string_equals(state, "terminated.reason", "OOMKilled");
    add_status_record(reader, pod, INCIDENT_STARTED, "Started",
                      read_time(reader, state, "running.startedAt"));
    add_status_record(reader, pod, INCIDENT_STARTED, "Started",
                      read_time(reader, state, "terminated.startedAt"));
    add_status_record(reader, pod, INCIDENT_EXITED, is_oom ? "OOMKilled" : "exited",
                      read_time(reader, state, "terminated.finishedAt"));
}

static void read_status(const struct event_file_reader *reader, struct incident_object *pod,
                        const char *container)
{
    const json_t *status = import_json_find_element(
        import_json_at_path(reader->value, "status.containerStatuses"), "name", container);
    const json_t *conditions = import_json_at_path(reader->value, "status.conditions");
    pod->facts->restart_count = read_number(reader, status, "restartCount", 0);
    read_container_state(reader, pod, import_json_at_path(status, "lastState"));
    read_container_state(reader, pod, import_json_at_path(status, "state"));
    for (size_t index = 0; index < json_array_size(conditions); index += 1) {
        const json_t *condition = json_array_get(conditions, index);
        const bool is_true = import_json_string_equals(condition, "status", "True");
        const int64_t time_s = read_time(reader, condition, "lastTransitionTime");
        if (import_json_string_equals(condition, "type", "Ready")) {
            add_status_record(reader, pod, is_true ? INCIDENT_READY : INCIDENT_NOT_READY,
                              is_true ? "Ready" : "not Ready", time_s);
        } else if (import_json_string_equals(condition, "type", "PodScheduled") && is_true) {
            add_status_record(reader, pod, INCIDENT_SCHEDULED, "Scheduled", time_s);
        }
    }
}

/* Stores the pod as JSON text, which takes far less memory than a Jansson tree. Few pods need parsing again. */
static const char *serialize_pod(struct import_job *job, const json_t *pod)
{
    json_t *kept = json_pack("{s:{s:O?, s:O?}, s:O?}", "metadata", "labels",
                             import_json_at_path(pod, "metadata.labels"), "annotations",
                             import_json_at_path(pod, "metadata.annotations"), "spec",
                             import_json_at_path(pod, "spec"));
    char *text = json_dumps(kept, JSON_COMPACT);
    const char *copy = import_format(job, "%s", text == NULL ? "{}" : text);
    free(text);
    json_decref(kept);
    return copy;
}

static void read_pod(const struct event_file_reader *reader)
{
    struct import_job *job = reader->job;
    const json_t *value = reader->value;
    if (import_json_string_equals(value, "metadata.name", "")) {
        (void)import_fail(job, reader->place, "the pod has no metadata.name");
        return;
    }
    struct incident_object *pod =
        find_or_add_object(reader, "Pod", import_json_at_path(value, "metadata"));
    const json_t *container =
        import_main_container(job, value, incident_owner_from_pod_name(job, pod->name).name);
    struct incident_pod_facts facts = {
        .container = container == NULL ? NULL : import_json_printable(job, container, "name"),
        .role = import_role_from_pod(value, container),
        .json = serialize_pod(job, value),
        .place = reader->place,
        .created_s = read_time(reader, value, "metadata.creationTimestamp"),
        .pre_stop_s = import_pre_stop_sleep_s(job, container),
        .has_pre_stop = import_json_has_path(container, "lifecycle.preStop"),
        .has_selected_label = import_has_selected_label(job, value),
        .is_finished =
            import_is_in_word_list(import_json_string(value, "status.phase"), "Failed Succeeded"),
    };
    facts.grace_s =
        read_number(reader, value, "spec.terminationGracePeriodSeconds", INCIDENT_GRACE_S);
    facts.readiness_period_s = read_number(reader, container, "readinessProbe.periodSeconds", 0);
    facts.liveness_period_s = read_number(reader, container, "livenessProbe.periodSeconds", 0);
    pod->facts = IMPORT_COPY(job, facts);
    if (facts.created_s != 0 && reader->incident->source.printed_s == 0) {
        pod->born_s = facts.created_s;
        incident_update_first_seen(pod, facts.created_s);
    }
    if (!import_json_string_equals(value, "spec.nodeName", "")) {
        pod->host = import_json_printable(job, value, "spec.nodeName");
    }
    add_image(job, pod,
              (struct incident_image){import_json_printable(job, container, "image"),
                                      facts.container, facts.created_s, 0});
    read_status(reader, pod, import_json_string(container, "name"));
}

/* ---- Files ----------------------------------------------------------------------------------- */

static bool is_event(const json_t *value)
{
    return import_json_has_path(value, "involvedObject") ||
           import_json_has_path(value, "regarding");
}

/* --output-watch-events and log shippers wrap each object. Returns `value` itself if nothing is wrapped. */
static json_t *unwrap_watch_or_log_object(json_t *value, size_t depth_max)
{
    if (json_is_object(import_json_at_path(value, "object"))) {
        return import_json_at_path(value, "object");
    }
    if (is_event(value) || !import_json_string_equals(value, "kind", "") || depth_max == 0) {
        return value;
    }
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        json_t *inner = unwrap_watch_or_log_object(json_object_iter_value(at), depth_max - 1);
        if (is_event(inner)) {
            return inner;
        }
    }
    return value;
}

/* The file of events may also hold the pods, as a dump does. Both files may hold ConfigMaps and Secrets. */
static void read_item(void *context, const struct import_parsed_object *item)
{
    struct event_file_reader *reader = context;
    struct incident *incident = reader->incident;
    const bool wants_events = strcmp(reader->wanted_kind, "Event") == 0;
    reader->place = item->place;
    reader->value = unwrap_watch_or_log_object(item->value, 3);
    const char *kind = import_json_string(reader->value, "kind");
    kind = *kind != '\0' ? kind : is_event(reader->value) ? "Event" : wants_events ? "" : "Pod";
    if (strcmp(kind, reader->wanted_kind) == 0) {
        reader->wanted_count += 1;
    } else if (reader->other_kind == NULL && *kind != '\0') {
        reader->other_kind = import_intern_printable(reader->job, kind);
        reader->other_place = item->place;
    }
    if (wants_events && strcmp(kind, "Event") == 0) {
        read_event(reader);
    } else if (strcmp(kind, "Pod") == 0) {
        incident->pods_file = incident->pods_file != NULL ? incident->pods_file : item->place.file;
        read_pod(reader);
    } else if (!import_keep_configmap_or_secret(reader->job, item->value)) {
        import_count_skipped_line(reader->source, item->place.line);
    }
}

static bool read_file(struct incident *incident, const struct import_file *file, const char *kind,
                      struct import_event_file_info *source)
{
    static const char advice[] = "--events takes the output of `kubectl get events -o json`, and "
                                 "--pods that of `kubectl get pods -o json`";
    struct import_job *job = incident->job;
    struct event_file_reader reader = {incident, job, source, .wanted_kind = kind};
    if (!import_read_items(job, file, (struct import_item_consumer){&reader, read_item, source})) {
        return false;
    }
    if (reader.wanted_count == 0 && reader.other_kind != NULL) {
        return import_fail(job, reader.other_place, "this object has the kind %s; %s",
                           reader.other_kind, advice);
    }
    const struct import_file_location skipped = {import_intern_printable(job, file->name),
                                                 source->first_skipped_line};
    return reader.wanted_count > 0 || source->skipped_count == 0 ||
           import_fail(job, skipped, "neither this nor a later line has the kind %s; %s", kind,
                       advice);
}

/* Warns that times from a kubectl table are estimates. Returns false if --since or --until cannot be applied. */
static bool warn_if_times_from_table(const struct incident *incident)
{
    struct import_job *job = incident->job;
    const struct import_event_file_info *table = &incident->source;
    if (!table->is_dated && (job->options->since_unix_s != 0 || job->options->until_unix_s != 0)) {
        return IMPORT_REFUSE(
            job, "a table has ages instead of times, so --since and --until need --now");
    }
    import_note(job, IMPORT_WARNING,
                "The events come from a table, so their times are estimated%s, and repeated "
                "events may be missing. `kubectl get events -o json` has the exact ones.",
                table->has_coarse_times ? ", some only to the minute or the hour" : "");
    import_note(job, IMPORT_ASSUMED, "the table was printed at %s%s",
                import_format_timestamp(job, table->printed_s),
                table->is_dated ? "" : ", an arbitrary time (--now)");
    if (incident->pods_file != NULL) {
        import_note(job, IMPORT_IGNORED,
                    "the times in the status of pods, since the events have no exact ones to "
                    "match them with");
    }
    return true;
}

bool incident_read(struct incident *incident, const struct import_file *events,
                   const struct import_file *pods)
{
    struct import_event_file_info pods_source = {.skipped_count = 0};
    incident->pods_file = pods == NULL ? NULL : import_intern_printable(incident->job, pods->name);
    return read_file(incident, events, "Event", &incident->source) &&
           (pods == NULL || read_file(incident, pods, "Pod", &pods_source)) &&
           (incident->source.printed_s == 0 || warn_if_times_from_table(incident));
}
