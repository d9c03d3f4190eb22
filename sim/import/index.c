/* Reads events of core/v1 and events.k8s.io/v1, and pods. A message is only searched and never kept, since it may hold
 * whatever a probe printed. */
#include "sim/import/index.h"

#include <stdlib.h>

#include "sim/import/value.h"

#define STATUS_TIMES_MAX 2000 /* for one pod */
#define IMAGES_MAX       50   /* for one pod */
#define WRAPPERS_MAX     3
#define DEFAULT_GRACE_S  30

#define PATHS(...) ((const char *const[]){__VA_ARGS__, NULL})

struct rule {
    const char *kind; /* NULL matches any kind */
    const char *reason;
    const char *words; /* must occur in the message, unless NULL */
    const char *type;  /* see incident/model.lua */
    const char *shown; /* replaces the reason, unless NULL */
};

/* The first matching rule classifies an event. */
static const struct rule RULES[] = {
    {"Pod", "Scheduled", NULL, "scheduled", NULL},
    {"Pod", "Started", NULL, "started", NULL},
    {"Pod", "Killing", "failed liveness probe", "probe_killed", "Killing (liveness probe)"},
    {"Pod", "Killing", "failed startup probe", "probe_killed", "Killing (startup probe)"},
    {"Pod", "Killing", "will be restarted", "probe_killed", "Killing (to restart)"},
    {"Pod", "Killing", NULL, "stopped", NULL},
    {"Pod", "BackOff", "pulling image", "context", "BackOff (image)"},
    {"Pod", "BackOff", NULL, "back_off", NULL},
    {"Pod", "Unhealthy", "Liveness probe", "not_alive", "Unhealthy (liveness)"},
    {"Pod", "Unhealthy", "Startup probe", "not_alive", "Unhealthy (startup)"},
    {"Pod", "Unhealthy", NULL, "not_ready", "Unhealthy (readiness)"},
    {"Pod", "Evicted", "resource: memory", "evicted", "Evicted (memory)"},
    {"Pod", "Evicted", "ephemeral", "evicted", "Evicted (disk)"},
    {"Pod", "Evicted", NULL, "evicted", NULL},
    {"Pod", "NodeNotReady", NULL, "host_lost", NULL},
    {"Pod", "TaintManagerEviction", "Cancelling", "routine", NULL},
    {"Pod", "TaintManagerEviction", NULL, "context", NULL},
    {"Pod", "Preempted", NULL, "context", NULL},
    {"Pod", "FailedScheduling", NULL, "context", NULL},
    {"Pod", "FailedAttachVolume", NULL, "context", NULL},
    {"Pod", "FailedMount", NULL, "context", NULL},
    {"Pod", "Failed", NULL, "context", NULL},
    {"Pod", "FailedPreStopHook", NULL, "context", NULL},
    {"Pod", "SandboxChanged", NULL, "context", NULL},
    {"Pod", "Pulling", NULL, "routine", NULL},
    {"Pod", "Pulled", NULL, "routine", NULL},
    {"Pod", "Created", NULL, "routine", NULL},
    {"Pod", "SuccessfulAttachVolume", NULL, "routine", NULL},
    {"Node", "NodeNotReady", NULL, "host_lost", NULL},
    {"Node", "NodeReady", NULL, "host_back", NULL},
    {"Node", "Rebooted", NULL, "rebooted", NULL},
    {"Node", "NodeNotSchedulable", NULL, "context", NULL},
    {"Node", "NodeSchedulable", NULL, "context", NULL},
    {"Node", "NodeHasDiskPressure", NULL, "context", NULL},
    {"Node", "NodeHasInsufficientMemory", NULL, "context", NULL},
    {"Node", "EvictionThresholdMet", NULL, "context", NULL},
    {"Node", "NodeHasNoDiskPressure", NULL, "routine", NULL},
    {"Node", "NodeHasSufficientMemory", NULL, "routine", NULL},
    {"Node", "NodeHasSufficientPID", NULL, "routine", NULL},
    {"Node", "NodeAllocatableEnforced", NULL, "routine", NULL},
    {"Node", "RegisteredNode", NULL, "routine", NULL},
    {"Node", "Starting", NULL, "routine", NULL},
    /* The events of pods already show what their controllers did. */
    {NULL, "SuccessfulCreate", NULL, "routine", NULL},
    {NULL, "SuccessfulDelete", NULL, "routine", NULL},
    {NULL, "ScalingReplicaSet", NULL, "routine", NULL},
};

/* The event or pod that is being read. */
struct reading {
    struct import_index *index;
    struct import_job *job;
    struct import_place place;
    const json_t *value;
};

/* ---- Objects --------------------------------------------------------------------------------- */

void import_index_init(struct import_index *index, struct import_job *job)
{
    *index = (struct import_index){.job = job};
    rp_table_init(&index->by_key, sim_libc_alloc());
}

void import_index_clear(struct import_index *index)
{
    rp_table_clear(&index->by_key);
    free((void *)index->objects.items);
}

/* Only pods are told apart by their uid. That of a Node differs from one reporter to the next. */
static struct import_object *find_object(struct import_index *index, const char *kind,
                                         const json_t *reference)
{
    struct import_job *job = index->job;
    const struct import_object_key key = {
        import_name(job, kind),
        import_name(job, strcmp(kind, "Node") == 0 ? "" : import_text(reference, "namespace")),
        import_name(job, import_text(reference, "name")),
        import_name(job, strcmp(kind, "Pod") == 0 ? import_text(reference, "uid") : ""),
    };
    struct import_object *object = rp_table_get(&index->by_key, rp_view_make(&key, sizeof key));
    if (object == NULL) {
        object = import_copy(job, &(struct import_object){.key = key}, sizeof *object);
        sim_table_put(&index->by_key, rp_view_make(&object->key, sizeof key), object);
        *SIM_APPEND(index->objects) = object;
        job->kept_bytes += IMPORT_TABLE_PAIR_BYTES;
    }
    return object;
}

static void note_existence(struct import_object *object, int64_t time_s)
{
    if (time_s != 0 && (object->first_s == 0 || time_s < object->first_s)) {
        object->first_s = time_s;
    }
}

static void add_record(struct import_job *job, struct import_object *object,
                       struct import_record record)
{
    record.previous = object->last_record;
    object->last_record = import_copy(job, &record, sizeof record);
}

static void add_image(struct import_job *job, struct import_object *pod, struct import_image image)
{
    struct import_image **link = &pod->images;
    size_t count = 0;
    for (; *link != NULL; link = &(*link)->next, count += 1) {
        if ((*link)->name == image.name && (*link)->container == image.container) {
            (*link)->time_s = image.time_s > (*link)->time_s ? image.time_s : (*link)->time_s;
            return;
        }
    }
    if (image.name != NULL && *image.name != '\0' && count < IMAGES_MAX) {
        *link = import_copy(job, &image, sizeof image);
    }
}

static bool has_event_fields(const json_t *value)
{
    return import_get(value, "involvedObject") != NULL || import_get(value, "regarding") != NULL;
}

const char *import_kind_of(const json_t *value)
{
    const char *kind = import_text(value, "kind");
    return *kind == '\0' && has_event_fields(value) ? "Event" : kind;
}

static json_t *unwrap(json_t *value, size_t depth_max)
{
    if (json_is_object(import_get(value, "object"))) {
        return import_get(value, "object");
    }
    if (*import_kind_of(value) != '\0' || depth_max == 0) {
        return value;
    }
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        json_t *inner = unwrap(json_object_iter_value(at), depth_max - 1);
        if (has_event_fields(inner)) {
            return inner;
        }
    }
    return value;
}

json_t *import_unwrap(json_t *value)
{
    return unwrap(value, WRAPPERS_MAX);
}

/* ---- Fields ---------------------------------------------------------------------------------- */

/* Returns 0 if the field is absent or holds Go's zero time. */
static int64_t read_time(const struct reading *reading, const json_t *object, const char *path)
{
    int64_t unix_s = 0;
    if (import_get(object, path) != NULL &&
        !import_parse_time(import_text(object, path), &unix_s)) {
        (void)import_fail(reading->job, reading->place,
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
        (void)import_fail(reading->job, reading->place, "%s is no whole number from 0 to %d", path,
                          INT32_MAX);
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

/* ---- Events ---------------------------------------------------------------------------------- */

static void read_series(const struct reading *reading, struct import_record *record)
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
    record->series = rp_table_hash(rp_view_text(import_text(reading->value, "metadata.name")));
    if (record->first_s == 0) {
        (void)import_fail(reading->job, reading->place,
                          "the event has no time: neither firstTimestamp nor eventTime");
    }
}

static void classify(struct import_job *job, const char *kind, const char *reason,
                     const char *message, struct import_record *record)
{
    const struct rule *rule = RULES;
    while (rule < RULES + IMPORT_ROWS(RULES) &&
           (strcmp(rule->reason, reason) != 0 ||
            (rule->kind != NULL && strcmp(rule->kind, kind) != 0) ||
            (rule->words != NULL && strstr(message, rule->words) == NULL))) {
        rule += 1;
    }
    bool is_known = rule < RULES + IMPORT_ROWS(RULES);
    record->type = is_known ? rule->type : "unknown";
    record->reason = import_name(job, is_known && rule->shown != NULL ? rule->shown : reason);
}

/* Returns the text between `prefix` and the first of the delimiters, or NULL if there is none. */
static const char *word_after(struct import_job *job, const char *text, const char *prefix,
                              const char *delimiters)
{
    const char *at = strstr(text, prefix);
    char word[IMPORT_NAME_BYTES_MAX + 1] = "";
    if (at != NULL) {
        at += strlen(prefix);
        (void)snprintf(word, sizeof word, "%.*s", (int)strcspn(at, delimiters), at);
    }
    return word[0] == '\0' ? NULL : import_name(job, word);
}

static void find_container(struct import_job *job, const char *field, const char *message,
                           struct import_record *record)
{
    static const char *const phrases[] = {"Started container ",
                                          "Started container: ", "Stopping container ",
                                          "restarting failed container "};
    record->is_of_init_container = import_begins(field, "spec.initContainers") ||
                                   import_begins(field, "spec.ephemeralContainers");
    record->container = word_after(job, field, "{", "}");
    for (size_t index = 0; index < IMPORT_ROWS(phrases) && record->container == NULL; index += 1) {
        record->container = word_after(job, message, phrases[index], " ");
    }
    if (record->container == NULL && strcmp(record->type, "probe_killed") == 0) {
        record->container = word_after(job, message, "Container ", " ");
    }
}

/* Returns the Node on which the kubelet reported the event, or NULL. */
static const char *reporting_host(struct import_job *job, const json_t *event)
{
    const char *reporter =
        first_text_of(event, PATHS("source.component", "deprecatedSource.component",
                                   "reportingComponent", "reportingController"));
    const char *host =
        first_text_of(event, PATHS("source.host", "deprecatedSource.host", "reportingInstance"));
    return strcmp(reporter, "kubelet") == 0 && *host != '\0' ? import_name(job, host) : NULL;
}

void import_index_event(struct import_index *index, struct import_place place, const json_t *event)
{
    struct import_job *job = index->job;
    const json_t *reference = import_get(event, "involvedObject");
    reference = reference == NULL ? import_get(event, "regarding") : reference;
    if (!json_is_object(reference)) {
        (void)import_fail(job, place,
                          "this is no event: it has neither involvedObject nor regarding");
        return;
    }
    const char *kind = import_text(reference, "kind");
    const char *message = first_text_of(event, PATHS("message", "note"));
    struct import_record record = {.line = place.line};
    read_series(&(struct reading){index, job, place, event}, &record);
    classify(job, kind, import_text(event, "reason"), message, &record);
    find_container(job, import_text(reference, "fieldPath"), message, &record);

    struct import_object *object = find_object(index, kind, reference);
    const bool is_scheduled = strcmp(record.type, "scheduled") == 0;
    index->event_count += 1;
    object->event_count += 1;
    note_existence(object, record.first_s);
    if (object->host == NULL) {
        object->host =
            is_scheduled ? word_after(job, message, " to ", " ") : reporting_host(job, event);
    }
    if (is_scheduled && object->born_s == 0) {
        object->born_s = record.first_s;
    }
    if (strcmp(record.reason, "Pulled") == 0 && !record.is_of_init_container) {
        const char *image = word_after(job, message, "image \"", "\"");
        add_image(job, object,
                  (struct import_image){NULL, image, record.container, record.last_s, record.line});
    }
    if (strcmp(record.type, "routine") == 0) {
        object->routine_count += 1;
    } else {
        add_record(job, object, record);
    }
}

/* ---- Pods ------------------------------------------------------------------------------------ */

/* With --watch, each version of a pod repeats most times of the previous one. */
static bool has_status_time(const struct import_object *pod, const char *type, int64_t time_s)
{
    const struct import_record *record = pod->last_record;
    for (size_t seen = 0; seen < pod->status_count; record = record->previous) {
        RP_ASSERT(record != NULL);
        seen += record->is_from_status;
        if (record->is_from_status && record->first_s == time_s &&
            strcmp(record->type, type) == 0) {
            return true;
        }
    }
    return false;
}

static void add_status_time(const struct reading *reading, struct import_object *pod,
                            const char *type, const char *reason, int64_t time_s)
{
    if (pod->status_count == STATUS_TIMES_MAX) {
        (void)import_fail(reading->job, reading->place, "the status of %s tells more than %d times",
                          pod->key.name, STATUS_TIMES_MAX);
    } else if (time_s > 0 && !reading->index->ignores_status_times &&
               !has_status_time(pod, type, time_s)) {
        pod->status_count += 1;
        note_existence(pod, time_s);
        add_record(reading->job, pod,
                   (struct import_record){.type = type,
                                          .reason = reason,
                                          .is_from_status = true,
                                          .first_s = time_s,
                                          .last_s = time_s,
                                          .count = 1});
    }
}

static void read_container_state(const struct reading *reading, struct import_object *pod,
                                 const json_t *state)
{
    const bool is_oom = strcmp(import_text(state, "terminated.reason"), "OOMKilled") == 0;
    add_status_time(reading, pod, "started", "Started",
                    read_time(reading, state, "running.startedAt"));
    add_status_time(reading, pod, "started", "Started",
                    read_time(reading, state, "terminated.startedAt"));
    add_status_time(reading, pod, "exited", is_oom ? "OOMKilled" : "exited",
                    read_time(reading, state, "terminated.finishedAt"));
}

static void read_status(const struct reading *reading, struct import_object *object,
                        const char *container)
{
    const json_t *status =
        import_named(import_get(reading->value, "status.containerStatuses"), container);
    const json_t *conditions = import_get(reading->value, "status.conditions");
    const char *phase = import_text(reading->value, "status.phase");
    object->pod->is_finished = strcmp(phase, "Failed") == 0 || strcmp(phase, "Succeeded") == 0;
    object->pod->restart_count = read_number(reading, status, "restartCount", 0);
    read_container_state(reading, object, import_get(status, "lastState"));
    read_container_state(reading, object, import_get(status, "state"));
    for (size_t index = 0; index < json_array_size(conditions); index += 1) {
        const json_t *condition = json_array_get(conditions, index);
        const char *type = import_text(condition, "type");
        bool is_true = strcmp(import_text(condition, "status"), "True") == 0;
        int64_t time_s = read_time(reading, condition, "lastTransitionTime");
        if (strcmp(type, "Ready") == 0) {
            add_status_time(reading, object, is_true ? "ready" : "not_ready",
                            is_true ? "Ready" : "not Ready", time_s);
        } else if (strcmp(type, "PodScheduled") == 0 && is_true) {
            add_status_time(reading, object, "scheduled", "Scheduled", time_s);
        }
    }
}

static const char *encode_pod(struct import_job *job, const json_t *pod)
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

void import_index_pod(struct import_index *index, struct import_place place, const json_t *pod,
                      const json_t *container, bool has_selected_label)
{
    struct import_job *job = index->job;
    const struct reading reading = {index, job, place, pod};
    if (*import_text(pod, "metadata.name") == '\0') {
        (void)import_fail(job, place, "the pod has no metadata.name");
        return;
    }
    struct import_pod summary = {
        .json = encode_pod(job, pod), .place = place, .has_selected_label = has_selected_label};
    summary.created_s = read_time(&reading, pod, "metadata.creationTimestamp");
    summary.grace_s =
        read_number(&reading, pod, "spec.terminationGracePeriodSeconds", DEFAULT_GRACE_S);
    summary.readiness_period_s =
        read_number(&reading, container, "readinessProbe.periodSeconds", 0);
    summary.liveness_period_s = read_number(&reading, container, "livenessProbe.periodSeconds", 0);

    struct import_object *object = find_object(index, "Pod", import_get(pod, "metadata"));
    object->pod = import_copy(job, &summary, sizeof summary);
    if (summary.created_s != 0 && !index->ignores_status_times) {
        object->born_s = summary.created_s;
        note_existence(object, summary.created_s);
    }
    if (*import_text(pod, "spec.nodeName") != '\0') {
        object->host = import_name(job, import_text(pod, "spec.nodeName"));
    }
    const char *container_name = import_text(container, "name");
    add_image(job, object,
              (struct import_image){NULL, import_name(job, import_text(container, "image")),
                                    import_name(job, container_name), summary.created_s, 0});
    read_status(&reading, object, container_name);
}
