/* Pods are grouped by their names, since events of a pod that is gone say nothing of its owner. */
#include <stdlib.h>

#include "sim/import/incident/incident.h"

#define ORDINAL_DIGITS_MAX 4
#define SUFFIX_LENGTH      5
#define HASH_LENGTH_MIN    4
#define HASH_LENGTH_MAX    10
#define NAME_LENGTH_MAX    63 /* of a generated name */
#define NAMES_TOLD_MAX     10
#define SILENT_ORDINAL_MAX 100 /* a higher number is rather a port or a year */

/* The length of the last word of name[0, length), if it has only these signs and a word stands before it; else 0. */
static size_t last_word(const char *name, size_t length, const char *signs)
{
    size_t count = 0;
    while (count < length && strchr(signs, name[length - count - 1]) != NULL) {
        count += 1;
    }
    return count + 1 < length && name[length - count - 1] == '-' ? count : 0;
}

/* That of a ReplicaSet has no vowels, and mostly a digit. */
static bool is_hash(const char *word, size_t length)
{
    return length >= HASH_LENGTH_MIN && length <= HASH_LENGTH_MAX &&
           (strcspn(word, "0123456789") < length || strspn(word, "bcdf") == length);
}

/* Kubernetes cuts "DEPLOYMENT-HASH-" to 58 characters before it appends the random suffix. Returns the length of what
 * is left of the Deployment's name, or 0 if the name was not cut. */
static size_t cut_name_length(const char *pod_name)
{
    size_t length = NAME_LENGTH_MAX - SUFFIX_LENGTH;
    if (strlen(pod_name) != NAME_LENGTH_MAX ||
        strspn(pod_name + length, "bcdfghjklmnpqrstvwxz2456789") != SUFFIX_LENGTH) {
        return 0;
    }
    size_t hash = last_word(pod_name, length, "456789bcdf");
    return hash > 0 || pod_name[length - 1] == '-' ? length - hash - 1 : length;
}

/* Only --select can know the rest of a Deployment's name that was cut itself. */
static const char *complete_name(const struct import_job *job, const char *name)
{
    for (size_t index = 0; index < job->options->selection_count; index += 1) {
        const char *selection = job->options->selections[index];
        if (import_begins(selection, name) && strpbrk(selection, "*?[=") == NULL &&
            strlen(selection) >= NAME_LENGTH_MAX - SUFFIX_LENGTH) {
            return selection;
        }
    }
    return name;
}

const char *incident_workload_name(struct import_job *job, const char *pod_name,
                                   enum import_kind *kind_out, int64_t *ordinal_out)
{
    static const char random_signs[] = "0123456789abcdefghijklmnopqrstuvwxyz";
    size_t length = strlen(pod_name), digits = last_word(pod_name, length, "0123456789");
    *kind_out = IMPORT_OTHER_KIND;
    *ordinal_out = -1;
    if (digits > 0 && digits <= ORDINAL_DIGITS_MAX) {
        *kind_out = IMPORT_STATEFULSET;
        *ordinal_out = strtol(pod_name + length - digits, NULL, 10);
        length -= digits + 1;
    } else if (last_word(pod_name, length, random_signs) == SUFFIX_LENGTH) {
        length -= SUFFIX_LENGTH + 1;
        size_t hash = last_word(pod_name, length, random_signs);
        if (is_hash(pod_name + length - hash, hash)) {
            *kind_out = IMPORT_DEPLOYMENT;
            length -= hash + 1;
        }
    }
    if (*kind_out == IMPORT_OTHER_KIND && cut_name_length(pod_name) > 0) {
        *kind_out = IMPORT_DEPLOYMENT;
        const char *name = import_format(job, "%.*s", (int)cut_name_length(pod_name), pod_name);
        return import_name(job, complete_name(job, name));
    }
    return import_name(job, import_format(job, "%.*s", (int)length, pod_name));
}

static bool is_pod(const struct incident_object *object)
{
    return strcmp(object->kind, "Pod") == 0 && object->name[0] != '\0';
}

static int compare_names(const void *left_item, const void *right_item)
{
    const struct incident_object *left = *(void *const *)left_item;
    const struct incident_object *right = *(void *const *)right_item;
    int order = strcmp(left->namespace_name, right->namespace_name);
    order = order != 0 ? order : strcmp(left->name, right->name);
    order = order != 0 ? order : import_order(left->first_s == 0, right->first_s == 0);
    order = order != 0 ? order : import_order(left->first_s, right->first_s);
    order = order != 0 ? order : import_order(left->born_s, right->born_s);
    return order != 0 ? order : import_order((int64_t)left->number, (int64_t)right->number);
}

static struct incident_workload *find_workload(struct incident *incident, struct rp_table *table,
                                               const struct incident_object *pod,
                                               int64_t *ordinal_out)
{
    struct import_job *job = incident->job;
    enum import_kind kind = IMPORT_OTHER_KIND;
    const char *name = incident_workload_name(job, pod->name, &kind, ordinal_out);
    const char *key = import_format(job, "%d %s\n%s", (int)kind, pod->namespace_name, name);
    struct incident_workload *workload = rp_table_get(table, rp_view_text(key));
    if (workload == NULL) {
        workload = import_allocate(job, sizeof *workload);
        workload->base = (struct import_workload){
            .name = name, .namespace_name = pod->namespace_name, .kind = kind};
        import_put(table, rp_view_text(key), workload);
        import_append(job, &incident->workloads, workload);
    }
    return workload;
}

static void join(struct import_job *job, struct incident_member *member,
                 struct incident_object *pod)
{
    pod->member = member;
    pod->rank = member->pods.count;
    import_append(job, &member->pods, pod);
    struct incident_workload *workload = member->workload;
    if (pod->facts != NULL) {
        bool is_newer =
            workload->facts == NULL || pod->facts->created_s >= workload->facts->created_s;
        workload->facts = is_newer ? pod->facts : workload->facts;
        workload->base.has_selected_label |= pod->facts->has_selected_label;
    }
    for (size_t index = 0; index < pod->images.count; index += 1) {
        const struct incident_image *image = pod->images.items[index];
        workload->base.has_node_image |= import_program_of(image->name) != IMPORT_OTHER_PROGRAM;
    }
}

/* Returns the pod that had the name at the time of the record, or `unknown` if that was before all others. */
static struct incident_object *owner_of(const struct incident_record *record, void **pods,
                                        size_t count, struct incident_object *unknown)
{
    /* In the second in which a pod appears, an end is still that of the pod before it. */
    const bool is_beginning =
        record->what == INCIDENT_SCHEDULED || record->what == INCIDENT_STARTED;
    struct incident_object *owner = unknown;
    for (size_t index = 0; index < count; index += 1) {
        struct incident_object *pod = pods[index];
        const bool is_there = pod->first_s != 0 && pod->first_s < record->first_s + is_beginning;
        if (pod != unknown && (is_there || (owner == unknown && pod->born_s == 0))) {
            owner = pod;
        }
    }
    return owner;
}

/* Gives each event without a uid to the pod of its time. Those that are left belong to earlier pods. */
static void distribute(struct import_job *job, struct incident_object *unknown, void **pods,
                       size_t count)
{
    struct incident_object *last = pods[count - 1] == unknown ? pods[count - 2] : pods[count - 1];
    const struct import_list records = unknown->records;
    unknown->records = (struct import_list){NULL, 0, 0};
    for (size_t index = 0; index < records.count; index += 1) {
        struct incident_record *record = records.items[index];
        struct incident_object *owner = owner_of(record, pods, count, unknown);
        import_append(job, &owner->records, record);
        owner->machine = owner->machine == NULL ? unknown->machine : owner->machine;
        /* The events may go on with a successor, which only the order of its events shows. */
        owner->uid = record->what == INCIDENT_STOPPED ? unknown->uid : owner->uid;
    }
    for (size_t index = 0; index < unknown->images.count; index += 1) {
        import_append(job, &last->images, unknown->images.items[index]);
    }
    last->facts = last->facts == NULL ? unknown->facts : last->facts;
    struct incident_object *first = pods[0] == unknown ? pods[1] : pods[0];
    if (unknown->records.count > 0 && unknown->born_s >= first->born_s) {
        unknown->born_s = 0; /* that was the birth of a later pod */
    }
    if (unknown->records.count == 0) {
        first->born_s = first->born_s == 0 && first == last ? unknown->born_s : first->born_s;
        first->first_s =
            first->first_s == 0 || (unknown->first_s != 0 && unknown->first_s < first->first_s)
                ? unknown->first_s
                : first->first_s;
        first->quiet_count += unknown->quiet_count;
        unknown->quiet_count = 0;
    }
}

/* `pods` have one name, and are in the order of their age. */
static void add_member(struct incident *incident, struct rp_table *workloads, void **pods,
                       size_t count)
{
    struct import_job *job = incident->job;
    struct incident_member *member = import_allocate(job, sizeof *member);
    struct incident_object *first = pods[0], *unknown = NULL;
    member->name = first->name;
    member->workload = find_workload(incident, workloads, first, &member->ordinal);
    import_append(job, &member->workload->members, member);
    for (size_t index = 0; index < count && count > 1; index += 1) {
        unknown = ((struct incident_object *)pods[index])->uid[0] == '\0' ? pods[index] : unknown;
    }
    if (unknown != NULL) {
        distribute(job, unknown, pods, count);
    }
    if (unknown != NULL && unknown->records.count > 0) {
        join(job, member, unknown);
    }
    for (size_t index = 0; index < count; index += 1) {
        if (pods[index] != unknown) {
            join(job, member, pods[index]);
        }
    }
}

static void group(struct incident *incident)
{
    struct import_list pods = {NULL, 0, 0};
    size_t cursor = 0;
    for (struct incident_object *object;
         (object = rp_table_next(&incident->objects, &cursor)) != NULL;) {
        if (is_pod(object)) {
            import_append(incident->job, &pods, object);
        }
    }
    import_sort(&pods, compare_names);
    struct rp_table workloads;
    rp_table_init(&workloads, incident->objects.alloc);
    for (size_t begin = 0, end = 1; begin < pods.count; end += 1) {
        const struct incident_object *first = pods.items[begin];
        const struct incident_object *next = pods.items[end < pods.count ? end : begin];
        if (end == pods.count || next->name != first->name ||
            next->namespace_name != first->namespace_name) {
            add_member(incident, &workloads, pods.items + begin, end - begin);
            begin = end;
        }
    }
    rp_table_clear(&workloads);
}

/* ---- The node's container -------------------------------------------------------------------- */

struct choice {
    const char *name;
    int score;
    struct import_list names; /* of all that were seen, as far as they are told */
};

static void note_name(struct import_job *job, struct import_list *names, const char *name)
{
    size_t index = 0;
    while (index < names->count && strcmp(names->items[index], name) != 0) {
        index += 1;
    }
    if (index == names->count && index < NAMES_TOLD_MAX) {
        import_append_text(job, names, name);
    }
}

static void consider(struct import_job *job, const struct incident_object *pod,
                     struct choice *choice)
{
    for (size_t index = 0; index < pod->records.count; index += 1) {
        const struct incident_record *record = pod->records.items[index];
        if (record->container == NULL || record->is_of_init || record->container == choice->name) {
            continue;
        }
        int score =
            import_container_score(job, record->container, pod->member->workload->base.name);
        note_name(job, &choice->names, record->container);
        if (choice->name == NULL || score > choice->score ||
            (score == choice->score && strcmp(record->container, choice->name) < 0)) {
            choice->name = record->container;
            choice->score = score;
        }
    }
}

static bool choose_container(struct incident *incident, struct incident_workload *workload)
{
    struct import_job *job = incident->job;
    struct choice choice = {.name = NULL};
    for (size_t index = 0; index < workload->members.count; index += 1) {
        const struct incident_member *member = workload->members.items[index];
        for (size_t rank = 0; rank < member->pods.count; rank += 1) {
            consider(job, member->pods.items[rank], &choice);
        }
    }
    workload->container = choice.score > 0 ? choice.name : NULL;
    if (workload->facts != NULL && workload->facts->container != NULL) {
        workload->container = workload->facts->container;
    }
    if (job->options->container != NULL) {
        return workload->container != NULL || choice.name == NULL ||
               import_fail(
                   job, (struct import_place){incident->events_file, 0},
                   "--container %s: the pods of %s have no such container; their events name: %s",
                   import_name(job, job->options->container), workload->base.name,
                   import_join(job, &choice.names, NAMES_TOLD_MAX));
    }
    if (workload->container != NULL &&
        (choice.names.count > 1 || choice.name != workload->container)) {
        import_note(job, IMPORT_ASSUMED, "%s: the node is the container %s (--container)",
                    workload->base.name, workload->container);
    }
    return true;
}

/* ---- Members --------------------------------------------------------------------------------- */

static int compare_members(const void *left_item, const void *right_item)
{
    const struct incident_member *left = *(void *const *)left_item;
    const struct incident_member *right = *(void *const *)right_item;
    int order = import_order(left->ordinal, right->ordinal);
    return order != 0 ? order : strcmp(left->name, right->name);
}

static void add_silent_range(struct import_job *job, struct incident_workload *workload,
                             int64_t ordinal, int64_t end, struct import_list *names)
{
    for (; ordinal < end; ordinal += 1) {
        struct incident_member *member = import_allocate(job, sizeof *member);
        char *name = import_format(job, "%s-%d", workload->base.name, (int)ordinal);
        *member = (struct incident_member){.workload = workload, .name = name, .ordinal = ordinal};
        import_append(job, &workload->members, member);
        import_append(job, names, name);
    }
}

/* A StatefulSet has all ordinals below its highest and below `replicas`, also when nothing happened to them. */
static void add_silent_members(struct import_job *job, struct incident_workload *workload,
                               int64_t replicas)
{
    struct import_list names = {NULL, 0, 0};
    int64_t ordinal = 0;
    for (size_t index = 0, count = workload->members.count; index < count; index += 1) {
        const struct incident_member *seen = workload->members.items[index];
        if (replicas > 0 || seen->ordinal <= SILENT_ORDINAL_MAX) {
            add_silent_range(job, workload, ordinal, seen->ordinal, &names);
        }
        ordinal = seen->ordinal + 1;
    }
    add_silent_range(job, workload, ordinal, replicas, &names);
    if (names.count > 0) {
        import_note(job, IMPORT_ASSUMED, "these have no events, and run all the time (--pods): %s",
                    import_join(job, &names, NAMES_TOLD_MAX));
        import_sort(&workload->members, compare_members);
    }
}

/* 0: the rule is not for it. */
static int64_t replicas_by(const char *rule, const struct incident_workload *workload)
{
    bool is_set = workload->base.is_selected && workload->base.kind == IMPORT_STATEFULSET;
    return is_set ? import_replicas_by_rule(rule, workload->base.name) : 0;
}

/* Events say nothing of pods to which nothing happened. False: --replicas is too low. */
static bool complete_members(struct incident *incident, struct incident_workload *workload)
{
    struct import_job *job = incident->job;
    const struct incident_member *highest = workload->members.items[workload->members.count - 1];
    int64_t replicas = 0;
    for (size_t index = job->options->replicas_count; index > 0 && replicas == 0; index -= 1) {
        replicas = replicas_by(job->options->replicas[index - 1], workload);
    }
    if (replicas > 0 && highest->ordinal >= replicas) {
        return import_fail(job, (struct import_place){incident->events_file, 0},
                           "--replicas %d: there is a pod %s; give the most pods that %s had",
                           (int)replicas, highest->name, workload->base.name);
    }
    if (replicas > 0 || workload->facts == NULL) {
        add_silent_members(job, workload, replicas);
    }
    if (replicas > 0 || workload->facts != NULL) {
        return true;
    }
    if (workload->base.kind == IMPORT_STATEFULSET) {
        import_note(job, IMPORT_ASSUMED,
                    "%s has %zu pod%s: no higher ordinal has events (--replicas, --pods)",
                    workload->base.name, workload->members.count,
                    import_plural(workload->members.count));
    } else {
        import_note(job, IMPORT_ASSUMED, "%s has only the pods that have events (--pods)",
                    workload->base.name);
    }
    return true;
}

static bool check_replicas(const struct incident *incident)
{
    struct import_job *job = incident->job;
    for (size_t rule = 0; rule < job->options->replicas_count; rule += 1) {
        bool is_used = false;
        for (size_t index = 0; index < incident->workloads.count && !is_used; index += 1) {
            is_used =
                replicas_by(job->options->replicas[rule], incident->workloads.items[index]) > 0;
        }
        if (!is_used) {
            return import_fail(job, (struct import_place){incident->events_file, 0},
                               "--replicas %s matches no StatefulSet of the cluster; the pods of "
                               "other controllers need --pods",
                               import_name(job, job->options->replicas[rule]));
        }
    }
    return true;
}

static bool check_labels(const struct incident *incident)
{
    struct import_job *job = incident->job;
    for (size_t index = 0; index < job->options->selection_count; index += 1) {
        const char *selection = job->options->selections[index];
        if (incident->pods_file == NULL && strchr(selection, '=') != NULL) {
            return import_fail(
                job, (struct import_place){incident->events_file, 0},
                "--select %s: events have no labels, so this needs --pods; or select by name",
                import_name(job, selection));
        }
    }
    return true;
}

static void find_machines(struct incident *incident)
{
    struct rp_table used;
    rp_table_init(&used, incident->objects.alloc);
    size_t cursor = 0;
    struct incident_object *object = NULL;
    while ((object = rp_table_next(&incident->objects, &cursor)) != NULL) {
        if (object->member != NULL && object->member->workload->base.is_selected &&
            object->machine != NULL) {
            import_put(&used, rp_view_text(object->machine), object);
        }
    }
    for (cursor = 0; (object = rp_table_next(&incident->objects, &cursor)) != NULL;) {
        if (strcmp(object->kind, "Node") == 0 &&
            rp_table_get(&used, rp_view_text(object->name)) != NULL) {
            object->is_used = true;
            import_append(incident->job, &incident->machines, object);
        }
    }
    rp_table_clear(&used);
}

static bool take_members(struct incident *incident, struct incident_workload *workload)
{
    import_sort(&workload->members, compare_members);
    if (!complete_members(incident, workload)) {
        return false;
    }
    for (size_t index = 0; index < workload->members.count; index += 1) {
        import_append(incident->job, &incident->members, workload->members.items[index]);
    }
    if (incident->members.count > IMPORT_NODES_MAX) {
        return import_fail(incident->job, (struct import_place){incident->events_file, 0},
                           "more than %d pods; --select takes fewer", IMPORT_NODES_MAX);
    }
    return choose_container(incident, workload);
}

/* Events name no image for pods that were not restarted, which must not separate `arc` from `arc-reader`. */
static void share_node_image(struct incident *incident)
{
    struct import_job *job = incident->job;
    struct rp_table applications;
    rp_table_init(&applications, incident->objects.alloc);
    for (size_t pass = 0; pass < 2; pass += 1) {
        for (size_t index = 0; index < incident->workloads.count; index += 1) {
            struct incident_workload *workload = incident->workloads.items[index];
            struct rp_view key = rp_view_text(import_application(job, workload->base.name));
            if (workload->base.has_node_image) {
                import_put(&applications, key, workload);
            } else if (workload->facts == NULL) {
                workload->base.has_node_image = rp_table_get(&applications, key) != NULL;
            }
        }
    }
    rp_table_clear(&applications);
}

bool incident_find_members(struct incident *incident)
{
    group(incident);
    share_node_image(incident);
    if (incident->workloads.count == 0 || incident->event_count == 0) {
        return import_fail(incident->job, (struct import_place){incident->events_file, 0},
                           "has no events of pods; Kubernetes keeps them for an hour, and kubectl "
                           "shows those of one namespace");
    }
    if (!check_labels(incident) ||
        !import_select(incident->job, &incident->workloads, incident->events_file) ||
        !check_replicas(incident)) {
        return false;
    }
    for (size_t index = 0; index < incident->workloads.count; index += 1) {
        struct incident_workload *workload = incident->workloads.items[index];
        if (workload->base.is_selected && !take_members(incident, workload)) {
            return false;
        }
    }
    find_machines(incident);
    return true;
}
