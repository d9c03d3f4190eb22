/* Groups pods into members and workloads, and selects those of the cluster. It uses pod names, because the events
 * of a deleted pod do not name its owner. */
#include <stdlib.h>

#include "sim/import/incident/incident.h"

#define ORDINAL_DIGITS_MAX 4
#define SUFFIX_LENGTH      5
#define HASH_LENGTH_MIN    4
#define HASH_LENGTH_MAX    10
#define NAME_LENGTH_MAX    63 /* the limit for generated names */
#define SILENT_ORDINAL_MAX                                                                         \
    100 /* a higher pod name suffix is more likely a port or a year than an ordinal */

/* Returns the length of the last word of name[0, length) if it consists of these characters and follows another word.
 * Returns 0 otherwise. */
static size_t name_suffix_length(const char *name, size_t length, const char *characters)
{
    size_t count = 0;
    while (count < length && strchr(characters, name[length - count - 1]) != NULL) {
        count += 1;
    }
    return count + 1 < length && name[length - count - 1] == '-' ? count : 0;
}

/* A ReplicaSet's pod-template-hash has no vowels, and usually contains a digit. */
static bool is_replica_set_hash(const char *word, size_t length)
{
    return length >= HASH_LENGTH_MIN && length <= HASH_LENGTH_MAX &&
           (strcspn(word, IMPORT_DIGITS) < length || strspn(word, "bcdf") == length);
}

/* Kubernetes cuts "DEPLOYMENT-HASH-" to 58 characters before it appends the random suffix. Returns the length of what
 * is left of the Deployment's name, or 0 if the name was not cut. */
static size_t truncated_owner_name_length(const char *pod_name)
{
    size_t length = NAME_LENGTH_MAX - SUFFIX_LENGTH;
    if (strlen(pod_name) != NAME_LENGTH_MAX ||
        strspn(pod_name + length, "bcdfghjklmnpqrstvwxz2456789") != SUFFIX_LENGTH) {
        return 0;
    }
    size_t hash = name_suffix_length(pod_name, length, "456789bcdf");
    return hash > 0 || pod_name[length - 1] == '-' ? length - hash - 1 : length;
}

/* Completes a Deployment name that Kubernetes truncated in a pod name. Only --select can supply the missing part. */
static const char *complete_truncated_name(const struct import_job *job, const char *name)
{
    for (size_t index = 0; index < job->options->selection_count; index += 1) {
        const char *selection = job->options->selections[index];
        if (import_starts_with(selection, name) && strpbrk(selection, "*?[=") == NULL &&
            strlen(selection) >= NAME_LENGTH_MAX - SUFFIX_LENGTH) {
            return selection;
        }
    }
    return name;
}

struct incident_pod_owner incident_owner_from_pod_name(struct import_job *job, const char *pod_name)
{
    static const char alphanumerics[] = IMPORT_DIGITS "abcdefghijklmnopqrstuvwxyz";
    struct incident_pod_owner owner = {.kind = IMPORT_OTHER_KIND, .ordinal = -1};
    size_t length = strlen(pod_name), digits = name_suffix_length(pod_name, length, IMPORT_DIGITS);
    if (digits > 0 && digits <= ORDINAL_DIGITS_MAX) {
        owner.kind = IMPORT_STATEFULSET;
        owner.ordinal = strtol(pod_name + length - digits, NULL, 10);
        length -= digits + 1;
    } else if (name_suffix_length(pod_name, length, alphanumerics) == SUFFIX_LENGTH) {
        length -= SUFFIX_LENGTH + 1;
        size_t hash = name_suffix_length(pod_name, length, alphanumerics);
        if (is_replica_set_hash(pod_name + length - hash, hash)) {
            owner.kind = IMPORT_DEPLOYMENT;
            length -= hash + 1;
        }
    }
    const char *name = import_copy_prefix(job, pod_name, length);
    if (owner.kind == IMPORT_OTHER_KIND && truncated_owner_name_length(pod_name) > 0) {
        owner.kind = IMPORT_DEPLOYMENT;
        name = complete_truncated_name(
            job, import_copy_prefix(job, pod_name, truncated_owner_name_length(pod_name)));
    }
    owner.name = import_intern_printable(job, name);
    return owner;
}

/* ---- Grouping -------------------------------------------------------------------------------- */

static void add_pod(struct import_job *job, struct incident_member *member,
                    struct incident_object *pod)
{
    struct incident_workload *workload = member->workload;
    pod->member = member;
    pod->rank = member->pods.count;
    *IMPORT_APPEND(job, member->pods) = pod;
    if (pod->facts != NULL) {
        bool is_newer =
            workload->facts == NULL || pod->facts->created_s >= workload->facts->created_s;
        workload->facts = is_newer ? pod->facts : workload->facts;
        workload->base.has_selected_label |= pod->facts->has_selected_label;
    }
    for (size_t index = 0; index < pod->images.count; index += 1) {
        workload->base.has_node_image |=
            import_program_of_image(pod->images.items[index]->name) != IMPORT_OTHER_PROGRAM;
    }
}

/* Returns which of the same-named pods existed at the record's time, or `unknown` if the record predates them all. */
static struct incident_object *pod_at_time_of_record(const struct incident_event_record *record,
                                                     struct incident_object **pods, size_t count,
                                                     struct incident_object *unknown)
{
    /* An exit in the same second as a new pod's creation is attributed to the previous pod. */
    const bool is_beginning =
        record->type == INCIDENT_SCHEDULED || record->type == INCIDENT_STARTED;
    struct incident_object *owner = unknown;
    for (size_t index = 0; index < count; index += 1) {
        struct incident_object *pod = pods[index];
        const bool exists = pod->first_s != 0 && pod->first_s < record->first_s + is_beginning;
        if (pod != unknown && (exists || (owner == unknown && pod->born_s == 0))) {
            owner = pod;
        }
    }
    return owner;
}

/* Moves each event without a uid from the placeholder `unknown` to the pod that existed at the event's time. Events
 * that remain in `unknown` belong to earlier pods. */
static void assign_events_without_uid(struct import_job *job, struct incident_object *unknown,
                                      struct incident_object **pods, size_t count)
{
    struct incident_object *first = pods[0] == unknown ? pods[1] : pods[0];
    struct incident_object *last = pods[count - 1] == unknown ? pods[count - 2] : pods[count - 1];
    const incident_records records = unknown->records;
    unknown->records = (incident_records){0};
    for (size_t index = 0; index < records.count; index += 1) {
        struct incident_event_record *record = records.items[index];
        struct incident_object *owner = pod_at_time_of_record(record, pods, count, unknown);
        *IMPORT_APPEND(job, owner->records) = record;
        owner->host = owner->host == NULL ? unknown->host : owner->host;
        /* Later events without a uid may belong to the deleted pod's successor; only their order shows that. */
        owner->is_ambiguous |= record->type == INCIDENT_STOPPED;
    }
    for (size_t index = 0; index < unknown->images.count; index += 1) {
        *IMPORT_APPEND(job, last->images) = unknown->images.items[index];
    }
    last->facts = last->facts == NULL ? unknown->facts : last->facts;
    if (unknown->records.count == 0) {
        first->born_s = first->born_s == 0 && first == last ? unknown->born_s : first->born_s;
        incident_update_first_seen(first, unknown->first_s);
        first->routine_event_count += unknown->routine_event_count;
        unknown->routine_event_count = 0;
    } else if (unknown->born_s >= first->born_s) {
        unknown->born_s = 0; /* This creation time belongs to a later pod. */
    }
}

static struct incident_member *add_member(struct import_job *job,
                                          struct incident_workload *workload, const char *name,
                                          int64_t ordinal)
{
    const struct incident_member member = {.node = {.name = name, .workload = &workload->base},
                                           .workload = workload,
                                           .ordinal = ordinal};
    return *IMPORT_APPEND(job, workload->members) = IMPORT_COPY(job, member);
}

/* Groups pods that have the same name, sorted by age, into one member of their workload. A new workload is added to
 * both `table` and `workloads`. */
static void group_pods_into_member(struct import_job *job, struct incident_object **pods,
                                   size_t count, struct rp_table *table,
                                   import_workloads *workloads)
{
    const struct incident_pod_owner owner = incident_owner_from_pod_name(job, pods[0]->name);
    const uintptr_t key[] = {owner.kind, (uintptr_t)pods[0]->namespace_name, (uintptr_t)owner.name};
    struct incident_workload *workload =
        import_table_get_or_create(job, table, rp_view_make(key, sizeof key), sizeof *workload);
    if (workload->members.count == 0) {
        workload->base =
            (struct import_workload){owner.name, pods[0]->namespace_name, .kind = owner.kind};
        *IMPORT_APPEND(job, *workloads) = &workload->base;
    }
    struct incident_member *member = add_member(job, workload, pods[0]->name, owner.ordinal);
    struct incident_object *unknown = NULL;
    for (size_t index = 0; index < count && count > 1; index += 1) {
        unknown = pods[index]->uid[0] == '\0' ? pods[index] : unknown;
    }
    if (unknown != NULL) {
        assign_events_without_uid(job, unknown, pods, count);
    }
    if (unknown != NULL && unknown->records.count > 0) {
        add_pod(job, member, unknown);
    }
    for (size_t index = 0; index < count; index += 1) {
        if (pods[index] != unknown) {
            add_pod(job, member, pods[index]);
        }
    }
}

static int compare_pods(const void *left_item, const void *right_item)
{
    const struct incident_object *left = *(struct incident_object *const *)left_item;
    const struct incident_object *right = *(struct incident_object *const *)right_item;
    int order = strcmp(left->namespace_name, right->namespace_name);
    order = order != 0 ? order : strcmp(left->name, right->name);
    order = order != 0 ? order : import_compare_int64(left->first_s == 0, right->first_s == 0);
    order = order != 0 ? order : import_compare_int64(left->first_s, right->first_s);
    order = order != 0 ? order : import_compare_int64(left->born_s, right->born_s);
    return order != 0 ? order : import_compare_int64((int64_t)left->number, (int64_t)right->number);
}

/* Returns the incident's workloads. Each pointer is to the `base` member of a struct incident_workload. */
static import_workloads find_workloads(const struct incident *incident)
{
    struct rp_table table = import_new_table(incident->job);
    import_workloads workloads = {0};
    incident_objects pods = {0};
    struct incident_object *object = NULL;
    for (size_t cursor = 0; (object = rp_table_next(&incident->objects, &cursor)) != NULL;) {
        if (strcmp(object->kind, "Pod") == 0 && object->name[0] != '\0') {
            *IMPORT_APPEND(incident->job, pods) = object;
        }
    }
    import_sort(pods.items, pods.count, compare_pods);
    for (size_t begin = 0, end = 1; begin < pods.count; end += 1) {
        if (end == pods.count || pods.items[end]->name != pods.items[begin]->name ||
            pods.items[end]->namespace_name != pods.items[begin]->namespace_name) {
            group_pods_into_member(incident->job, pods.items + begin, end - begin, &table,
                                   &workloads);
            begin = end;
        }
    }
    return workloads;
}

/* Copies has_node_image between workloads of one application, such as `arc` and `arc-reader`, because events name no
 * image for pods that were not restarted. */
static void propagate_has_node_image(struct import_job *job, const import_workloads *workloads)
{
    struct rp_table applications = import_new_table(job);
    for (size_t pass = 0; pass < 2; pass += 1) {
        for (size_t index = 0; index < workloads->count; index += 1) {
            struct incident_workload *workload =
                (struct incident_workload *)workloads->items[index];
            struct rp_view key = rp_view_text(import_application_name(job, workload->base.name));
            if (workload->base.has_node_image) {
                sim_table_put(&applications, key, workload);
            } else if (workload->facts == NULL) {
                workload->base.has_node_image = rp_table_get(&applications, key) != NULL;
            }
        }
    }
}

/* ---- The selected workloads ------------------------------------------------------------------ */

/* Returns the container in the events that is the most likely to be the node, or NULL. Lists the first few in `names`. */
static const char *likeliest_node_container(struct import_job *job,
                                            const struct incident_workload *workload,
                                            import_texts *names)
{
    const char *best = NULL;
    int best_score = 0;
    for (size_t index = 0; index < workload->pods.count; index += 1) {
        const incident_records *records = &workload->pods.items[index]->records;
        for (size_t row = 0; row < records->count; row += 1) {
            const char *name = records->items[row]->container;
            if (name == NULL || name == best || records->items[row]->is_init_container) {
                continue;
            }
            const int score = import_db_container_likelihood(job, name, workload->base.name);
            import_append_unique(job, names, name, IMPORT_NAMES_SHOWN_MAX);
            if (best == NULL || score > best_score ||
                (score == best_score && strcmp(name, best) < 0)) {
                best = name;
                best_score = score;
            }
        }
    }
    return best;
}

static void choose_container(struct import_job *job, struct incident_workload *workload)
{
    import_texts names = {0};
    const char *best = likeliest_node_container(job, workload, &names),
               *wanted = job->options->container;
    if (workload->facts != NULL && workload->facts->container != NULL) {
        workload->container = workload->facts->container;
    } else if (best != NULL && import_db_container_likelihood(job, best, workload->base.name) > 0) {
        workload->container = best;
    }
    if (wanted != NULL && workload->container == NULL && best != NULL) {
        (void)IMPORT_REFUSE(
            job, "--container %s: the pods of %s have no such container; their events name: %s",
            import_intern_printable(job, wanted), workload->base.name,
            import_join(job, &names, SIZE_MAX));
    } else if (wanted == NULL && workload->container != NULL &&
               (names.count > 1 || best != workload->container)) {
        import_note(job, IMPORT_ASSUMED, "%s: the node is the container %s (--container)",
                    workload->base.name, workload->container);
    }
}

static int compare_members(const void *left_item, const void *right_item)
{
    const struct incident_member *left = *(struct incident_member *const *)left_item;
    const struct incident_member *right = *(struct incident_member *const *)right_item;
    int order = import_compare_int64(left->ordinal, right->ordinal);
    return order != 0 ? order : strcmp(left->node.name, right->node.name);
}

/* A StatefulSet has all ordinals below its highest and below `replicas`, including those without events. */
static void add_members_without_events(struct import_job *job, struct incident_workload *workload,
                                       int64_t replicas)
{
    import_texts names = {0};
    int64_t ordinal = 0;
    for (size_t index = 0, count = workload->members.count; index <= count; index += 1) {
        const int64_t end = index < count ? workload->members.items[index]->ordinal : replicas;
        for (; ordinal < end && (replicas > 0 || end <= SILENT_ORDINAL_MAX); ordinal += 1) {
            const char *name = import_format(job, "%s-%d", workload->base.name, (int)ordinal);
            *IMPORT_APPEND(job, names) = add_member(job, workload, name, ordinal)->node.name;
        }
        ordinal = end + 1;
    }
    if (names.count > 0) {
        import_note(job, IMPORT_ASSUMED,
                    "these pods have no events, and run throughout (--pods): %s",
                    import_join(job, &names, IMPORT_NAMES_SHOWN_MAX));
        import_sort(workload->members.items, workload->members.count, compare_members);
    }
}

/* Returns 0 if the rule of --replicas does not apply to the workload. */
static int64_t replicas_from_rule(const char *rule, const struct import_workload *workload)
{
    const bool is_stateful = workload->is_selected && workload->kind == IMPORT_STATEFULSET;
    return is_stateful ? import_replicas_from_option(rule, workload->name) : 0;
}

/* Adds the members that have no events. Fails the job if --replicas is too low. */
static void add_missing_members(struct import_job *job, struct incident_workload *workload)
{
    const char *name = workload->base.name;
    import_sort(workload->members.items, workload->members.count, compare_members);
    const struct incident_member *highest = workload->members.items[workload->members.count - 1];
    int64_t replicas = 0;
    for (size_t index = job->options->replicas_count; index > 0 && replicas == 0; index -= 1) {
        replicas = replicas_from_rule(job->options->replicas[index - 1], &workload->base);
    }
    if (replicas > 0 && highest->ordinal >= replicas) {
        (void)IMPORT_REFUSE(
            job, "--replicas %d: there is a pod %s; give the largest number of pods that %s had",
            (int)replicas, highest->node.name, name);
    } else if (replicas > 0) {
        add_members_without_events(job, workload, replicas);
    } else if (workload->facts == NULL && workload->base.kind == IMPORT_STATEFULSET) {
        add_members_without_events(job, workload, 0);
        import_note(job, IMPORT_ASSUMED,
                    "%s has %s: no higher ordinal has events (--replicas, --pods)", name,
                    import_format_count(job, workload->members.count, "pod"));
    } else if (workload->facts == NULL) {
        import_note(job, IMPORT_ASSUMED, "%s has only the pods that have events (--pods)", name);
    }
}

static void add_workload(struct incident *incident, struct incident_workload *workload)
{
    struct import_job *job = incident->job;
    add_missing_members(job, workload);
    *IMPORT_APPEND(job, incident->workloads) = workload;
    for (size_t index = 0; index < workload->members.count; index += 1) {
        struct incident_member *member = workload->members.items[index];
        *IMPORT_APPEND(job, incident->members) = member;
        for (size_t rank = 0; rank < member->pods.count; rank += 1) {
            *IMPORT_APPEND(job, workload->pods) = member->pods.items[rank];
            *IMPORT_APPEND(job, incident->pods) = member->pods.items[rank];
        }
    }
    if (incident->members.count > IMPORT_NODES_MAX) {
        (void)IMPORT_REFUSE(job, "more than %d pods; choose fewer with --select", IMPORT_NODES_MAX);
    }
    choose_container(job, workload);
}

static void check_replicas_option(struct import_job *job, const import_workloads *workloads)
{
    for (size_t rule = 0; rule < job->options->replicas_count; rule += 1) {
        bool is_used = false;
        for (size_t index = 0; index < workloads->count && !is_used; index += 1) {
            is_used = replicas_from_rule(job->options->replicas[rule], workloads->items[index]) > 0;
        }
        if (!is_used) {
            (void)IMPORT_REFUSE(job,
                                "--replicas %s matches no StatefulSet of the cluster; the pods of "
                                "other controllers need --pods",
                                import_intern_printable(job, job->options->replicas[rule]));
        }
    }
}

static void find_hosts(struct incident *incident)
{
    struct rp_table used = import_new_table(incident->job);
    struct incident_object *object = NULL;
    for (size_t index = 0; index < incident->pods.count; index += 1) {
        if (incident->pods.items[index]->host != NULL) {
            sim_table_put(&used, rp_view_text(incident->pods.items[index]->host), incident);
        }
    }
    for (size_t cursor = 0; (object = rp_table_next(&incident->objects, &cursor)) != NULL;) {
        if (strcmp(object->kind, "Node") == 0 &&
            rp_table_get(&used, rp_view_text(object->name)) != NULL) {
            object->is_used = true;
            *IMPORT_APPEND(incident->job, incident->hosts) = object;
        }
    }
}

bool incident_find_members(struct incident *incident)
{
    struct import_job *job = incident->job;
    const import_workloads workloads = find_workloads(incident);
    if (workloads.count == 0 || incident->event_count == 0) {
        return IMPORT_REFUSE(job, "has no pod events; Kubernetes keeps them for an hour, and "
                                  "kubectl shows only those of one namespace");
    }
    for (size_t index = 0; index < job->options->selection_count; index += 1) {
        const char *selection = job->options->selections[index];
        if (incident->pods_file == NULL && strchr(selection, '=') != NULL) {
            return IMPORT_REFUSE(
                job, "--select %s: events have no labels, so this needs --pods; or select by name",
                import_intern_printable(job, selection));
        }
    }
    propagate_has_node_image(job, &workloads);
    (void)import_select_workloads(job, &workloads);
    check_replicas_option(job, &workloads);
    for (size_t index = 0; index < workloads.count && !import_has_failed(job); index += 1) {
        if (workloads.items[index]->is_selected) {
            add_workload(incident, (struct incident_workload *)workloads.items[index]);
        }
    }
    find_hosts(incident);
    return !import_has_failed(job);
}
