#include "sim/import/workload/workload.h"

#include <fnmatch.h>
#include <stdlib.h>

#include "sim/import/workload/setup.h"

#define PATTERN_BYTES  256
#define NAMES_TOLD_MAX 10
#define MOUNTS_MAX     200 /* that are looked at: each is sought among all volumes */

/* ---- Roles ----------------------------------------------------------------------------------- */

const char *import_role_name(enum import_role role)
{
    static const char *const names[IMPORT_ROLE_COUNT] = {"", "writer", "compactor", "reader"};
    return names[role];
}

/* Also in the plural. */
static enum import_role role_of_word(const char *word, size_t length)
{
    length -= length > 0 && word[length - 1] == 's';
    for (enum import_role role = IMPORT_WRITER; role < IMPORT_ROLE_COUNT; role += 1) {
        if (rp_view_equal(rp_view_make(word, length), rp_view_text(import_role_name(role)))) {
            return role;
        }
    }
    return IMPORT_NO_ROLE;
}

/* The first word of a name that is a role; its end when there is none. */
static const char *find_role_word(const char *name)
{
    while (*name != '\0' && role_of_word(name, strcspn(name, "-")) == IMPORT_NO_ROLE) {
        name += strcspn(name, "-");
        name += *name == '-';
    }
    return name;
}

enum import_role import_role_by_name(const char *name)
{
    const char *word = find_role_word(name);
    return role_of_word(word, strcspn(word, "-"));
}

const char *import_application(struct import_job *job, const char *name)
{
    const char *word = find_role_word(name);
    if (word == name) {
        return import_name(job, "cluster");
    }
    int length = (int)(word - name) - (*word != '\0');
    return import_name(job, import_format(job, "%.*s", length, name));
}

static enum import_role role_of_rule(const char *rule)
{
    const char *equals = strrchr(rule, '=');
    bool has_pattern = equals != NULL && equals > rule && equals - rule < PATTERN_BYTES;
    return has_pattern ? role_of_word(equals + 1, strlen(equals + 1)) : IMPORT_NO_ROLE;
}

bool import_is_role_rule(const char *text)
{
    return role_of_rule(text) != IMPORT_NO_ROLE;
}

static bool rule_matches(const char *rule, const char *name)
{
    char pattern[PATTERN_BYTES];
    (void)snprintf(pattern, sizeof pattern, "%.*s", (int)(strrchr(rule, '=') - rule), rule);
    return fnmatch(pattern, name, 0) == 0;
}

enum import_role import_role_by_option(const struct import_job *job, const char *name)
{
    for (size_t index = job->options->role_count; index > 0; index -= 1) {
        if (rule_matches(job->options->roles[index - 1], name)) {
            return role_of_rule(job->options->roles[index - 1]);
        }
    }
    return IMPORT_NO_ROLE;
}

bool import_check_roles(struct import_job *job, const struct import_list *names, const char *file)
{
    for (size_t rule = 0; rule < job->options->role_count; rule += 1) {
        bool is_used = false;
        for (size_t index = 0; index < names->count && !is_used; index += 1) {
            is_used = rule_matches(job->options->roles[rule], names->items[index]);
        }
        if (!is_used) {
            return import_fail(job, (struct import_place){file, 0}, "--role %s matches none of %s",
                               import_name(job, job->options->roles[rule]),
                               import_join(job, names, NAMES_TOLD_MAX));
        }
    }
    return true;
}

enum import_role import_role_by_pod(const json_t *pod, const json_t *container)
{
    const json_t *labels = import_get(pod, "metadata.labels");
    const char *const words[] = {
        import_text(import_named(import_get(container, "env"), "ARC_CLUSTER_ROLE"), "value"),
        json_string_value(json_object_get(labels, "role")),
        json_string_value(json_object_get(labels, "app.kubernetes.io/component")),
    };
    enum import_role role = IMPORT_NO_ROLE;
    for (size_t index = 0; index < IMPORT_ROWS(words) && role == IMPORT_NO_ROLE; index += 1) {
        role = words[index] == NULL ? role : role_of_word(words[index], strlen(words[index]));
    }
    return role;
}

/* ---- Replicas -------------------------------------------------------------------------------- */

/* 0: it is no such rule. */
static int64_t replicas_of_rule(const char *rule)
{
    const char *equals = strrchr(rule, '='), *digits = equals == NULL ? rule : equals + 1;
    if (equals == rule || digits - rule > PATTERN_BYTES ||
        digits[strspn(digits, "0123456789")] != '\0') {
        return 0;
    }
    int64_t count = strtol(digits, NULL, 10);
    return count <= IMPORT_NODES_MAX ? count : 0;
}

bool import_is_replicas_rule(const char *text)
{
    return replicas_of_rule(text) > 0;
}

int64_t import_replicas_by_rule(const char *rule, const char *name)
{
    return strchr(rule, '=') == NULL || rule_matches(rule, name) ? replicas_of_rule(rule) : 0;
}

/* ---- Selection ------------------------------------------------------------------------------- */

bool import_has_selected_label(const struct import_job *job, const json_t *labels)
{
    for (size_t index = 0; index < job->options->selection_count; index += 1) {
        const char *selection = job->options->selections[index];
        size_t length = strcspn(selection, "=");
        const char *value = json_string_value(json_object_getn(labels, selection, length));
        if (selection[length] == '=' && value != NULL &&
            strcmp(value, selection + length + 1) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_asked_for(const struct import_options *options,
                         const struct import_workload *workload)
{
    if (options->namespace_name != NULL && workload->namespace_name[0] != '\0' &&
        strcmp(options->namespace_name, workload->namespace_name) != 0) {
        return false;
    }
    bool is_asked = options->selection_count == 0 || workload->has_selected_label;
    for (size_t index = 0; index < options->selection_count; index += 1) {
        is_asked = is_asked || fnmatch(options->selections[index], workload->name, 0) == 0;
    }
    return is_asked;
}

/* Of those that are selected, or of the others. */
static const char *tell_names(struct import_job *job, const struct import_list *workloads,
                              bool is_selected)
{
    struct import_list names = {NULL, 0, 0};
    for (size_t index = 0; index < workloads->count; index += 1) {
        const struct import_workload *workload = workloads->items[index];
        const char *space = workload->namespace_name;
        if (workload->is_selected == is_selected) {
            import_append(job, &names,
                          import_format(job, "%s%s%s%s", workload->name, *space == '\0' ? "" : " (",
                                        space, *space == '\0' ? "" : ")"));
        }
    }
    return import_join(job, &names, NAMES_TOLD_MAX);
}

/* The first selected one of the kind that most likely keeps files. NULL: none is selected. */
static const struct import_workload *find_leading(const struct import_list *workloads)
{
    const struct import_workload *leading = NULL;
    for (size_t index = 0; index < workloads->count; index += 1) {
        const struct import_workload *workload = workloads->items[index];
        if (workload->is_selected && (leading == NULL || workload->kind < leading->kind)) {
            leading = workload;
        }
    }
    return leading;
}

static bool is_of_one_cluster(struct import_job *job, const struct import_workload *left,
                              const struct import_workload *right)
{
    bool is_near = left->namespace_name == right->namespace_name ||
                   left->namespace_name[0] == '\0' || right->namespace_name[0] == '\0';
    return is_near &&
           (job->options->selection_count > 0 || (left->has_node_image && right->has_node_image) ||
            import_application(job, left->name) == import_application(job, right->name));
}

/* Keeps the application of the leading one. False: another one is as likely. */
static bool narrow(struct import_job *job, const struct import_list *workloads,
                   const struct import_workload *leading)
{
    for (size_t index = 0; index < workloads->count; index += 1) {
        const struct import_workload *workload = workloads->items[index];
        if (workload->is_selected && workload->kind == leading->kind &&
            !is_of_one_cluster(job, workload, leading)) {
            return false;
        }
    }
    for (size_t index = 0; index < workloads->count; index += 1) {
        struct import_workload *workload = workloads->items[index];
        workload->is_selected = workload->is_selected && is_of_one_cluster(job, workload, leading);
    }
    return true;
}

/* A workload with another image may still be a node, such as a custom build of Arc for one role. */
static bool is_kept_with_nodes(const struct import_job *job, const struct import_workload *workload)
{
    return job->options->selection_count > 0 ||
           import_role_by_name(workload->name) != IMPORT_NO_ROLE;
}

bool import_select(struct import_job *job, const struct import_list *workloads, const char *file)
{
    const struct import_place place = {file, 0};
    bool has_node_image = false;
    for (size_t index = 0; index < workloads->count; index += 1) {
        struct import_workload *workload = workloads->items[index];
        workload->is_selected = is_asked_for(job->options, workload);
        has_node_image = has_node_image || (workload->is_selected && workload->has_node_image);
    }
    for (size_t index = 0; index < workloads->count; index += 1) {
        struct import_workload *workload = workloads->items[index];
        if (has_node_image && !workload->has_node_image && !is_kept_with_nodes(job, workload)) {
            workload->is_selected = false;
        }
    }
    const struct import_workload *leading = find_leading(workloads);
    if (leading == NULL) {
        return import_fail(job, place, "--select and --namespace match none of %s",
                           tell_names(job, workloads, false));
    }
    if (!narrow(job, workloads, leading)) {
        return import_fail(job, place,
                           "say which of these are the cluster, with --select NAME and "
                           "--namespace NAME: %s",
                           tell_names(job, workloads, true));
    }
    const char *others = tell_names(job, workloads, false);
    if (*others != '\0') {
        import_note(job, IMPORT_LEFT_OUT, "other applications (--select): %s", others);
    }
    return true;
}

/* ---- Containers and volumes ------------------------------------------------------------------ */

int import_container_score(const struct import_job *job, const char *name, const char *workload)
{
    static const char *const sidecar_words[] = {"sidecar", "proxy",    "envoy",  "exporter",
                                                "metrics", "reloader", "fluent", "agent"};
    if (job->options->container != NULL) {
        return strcmp(name, job->options->container) == 0 ? 1 : -1;
    }
    if (name[0] != '\0' && strstr(workload, name) != NULL) {
        return 2;
    }
    for (size_t index = 0; index < IMPORT_ROWS(sidecar_words); index += 1) {
        if (strstr(name, sidecar_words[index]) != NULL) {
            return -1;
        }
    }
    return 1;
}

static bool has_node_variable(const json_t *container)
{
    const json_t *variables = import_get(container, "env");
    for (size_t index = 0; index < json_array_size(variables); index += 1) {
        if (import_begins(import_text(json_array_get(variables, index), "name"), "ARC_CLUSTER_")) {
            return true;
        }
    }
    return false;
}

json_t *import_main_container(const struct import_job *job, const json_t *pod, const char *workload)
{
    const json_t *containers = import_get(pod, "spec.containers");
    if (job->options->container != NULL) {
        return import_named(containers, job->options->container);
    }
    const char *usual = json_string_value(json_object_get(
        import_get(pod, "metadata.annotations"), "kubectl.kubernetes.io/default-container"));
    json_t *best = NULL;
    int best_score = 0;
    for (size_t index = 0; index < json_array_size(containers); index += 1) {
        json_t *container = json_array_get(containers, index);
        const char *name = import_text(container, "name");
        int score =
            import_container_score(job, name, workload) +
            (usual != NULL && strcmp(usual, name) == 0 ? 4 : 0) +
            (has_node_variable(container) ? 8 : 0) +
            (import_program_of(import_text(container, "image")) != IMPORT_OTHER_PROGRAM ? 16 : 0);
        if (json_is_object(container) && (best == NULL || score > best_score)) {
            best = container;
            best_score = score;
        }
    }
    return best;
}

static json_t *find_claim(const json_t *claims, const char *name)
{
    for (size_t index = 0; index < json_array_size(claims); index += 1) {
        if (strcmp(import_text(json_array_get(claims, index), "metadata.name"), name) == 0) {
            return json_array_get(claims, index);
        }
    }
    return NULL;
}

json_t *import_mounted_volume(const json_t *pod, const json_t *claims, const json_t *mount)
{
    json_t *claim = find_claim(claims, import_text(mount, "name"));
    return claim != NULL
               ? claim
               : import_named(import_get(pod, "spec.volumes"), import_text(mount, "name"));
}

/* Claims score highest, and a name that mentions data adds a point. Returns 0 if the volume holds no files. */
static int volume_score(const json_t *volume, const json_t *mount, bool is_claim)
{
    if (json_is_true(import_get(mount, "readOnly"))) {
        return 0;
    }
    const char *name = import_text(mount, "name");
    bool is_named = strstr(name, "data") != NULL || strstr(name, "storage") != NULL ||
                    strstr(import_text(mount, "mountPath"), "/data") != NULL;
    if (is_claim || import_get(volume, "persistentVolumeClaim") != NULL) {
        return 3 + is_named;
    }
    if (import_get(volume, "hostPath") != NULL) {
        return is_named ? 2 : 0; /* else it is a socket, a log or the time zone */
    }
    bool is_own =
        json_object_get(volume, "emptyDir") != NULL || import_get(volume, "ephemeral") != NULL;
    return is_own ? 1 + is_named : 0;
}

json_t *import_data_volume(const json_t *pod, const json_t *container, const json_t *claims,
                           json_t **mount_out)
{
    const json_t *mounts = import_get(container, "volumeMounts");
    json_t *best = NULL;
    int best_score = 0;
    for (size_t index = 0; index < json_array_size(mounts) && index < MOUNTS_MAX; index += 1) {
        json_t *mount = json_array_get(mounts, index);
        json_t *volume = import_mounted_volume(pod, claims, mount);
        int score =
            volume_score(volume, mount, find_claim(claims, import_text(mount, "name")) != NULL);
        if (score > best_score) {
            best = volume;
            best_score = score;
            *mount_out = mount;
        }
    }
    return best;
}
