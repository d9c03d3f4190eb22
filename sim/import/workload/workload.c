#include "sim/import/workload/workload.h"

#include <fnmatch.h>
#include <stdlib.h>

#define PATTERN_BYTES 256

/* ---- Roles ----------------------------------------------------------------------------------- */

const char *import_role_name(enum import_role role)
{
    static const char *const names[IMPORT_ROLE_COUNT] = {"", "writer", "compactor", "reader"};
    return names[role];
}

/* Parses a role, in the singular or the plural, that ends with the text or at one of the `separators`. */
static enum import_role parse_role(const char *text, const char *separators)
{
    size_t length = text == NULL ? 0 : strcspn(text, separators);
    length -= length > 0 && text[length - 1] == 's';
    for (enum import_role role = IMPORT_WRITER; role < IMPORT_ROLE_COUNT; role += 1) {
        if (rp_view_equal(rp_view_make(text, length), rp_view_text(import_role_name(role)))) {
            return role;
        }
    }
    return IMPORT_NO_ROLE;
}

/* Returns a pointer to the first word in `name` that names a role, or to the terminating NUL if none does. */
static const char *find_role_word(const char *name)
{
    while (*name != '\0' && parse_role(name, "-") == IMPORT_NO_ROLE) {
        name += strcspn(name, "-");
        name += *name == '-';
    }
    return name;
}

const char *import_application_name(struct import_job *job, const char *name)
{
    const char *word = find_role_word(name);
    return import_intern_printable(
        job, word == name ? "cluster"
                          : import_copy_prefix(job, name, (size_t)(word - name) - (*word != '\0')));
}

bool import_is_role_rule(const char *text)
{
    const char *equals = strrchr(text, '=');
    return equals != NULL && equals > text && equals - text < PATTERN_BYTES &&
           parse_role(equals + 1, "") != IMPORT_NO_ROLE;
}

/* Returns true if the name matches the glob of `rule`, an option's argument of the form PATTERN=VALUE. */
static bool rule_matches(const char *rule, const char *name)
{
    char pattern[PATTERN_BYTES];
    (void)snprintf(pattern, sizeof pattern, "%.*s", (int)(strrchr(rule, '=') - rule), rule);
    return fnmatch(pattern, name, 0) == 0;
}

/* The last --role that matches the name wins. */
static enum import_role role_from_cli_option(const struct import_options *options, const char *name)
{
    for (size_t index = options->role_count; index > 0; index -= 1) {
        if (rule_matches(options->roles[index - 1], name)) {
            return parse_role(strrchr(options->roles[index - 1], '=') + 1, "");
        }
    }
    return IMPORT_NO_ROLE;
}

static enum import_role first_set_role(const enum import_role *roles, size_t count)
{
    return count == 1 || *roles != IMPORT_NO_ROLE ? *roles : first_set_role(roles + 1, count - 1);
}

enum import_role import_role_from_pod(const json_t *pod, const json_t *container)
{
    const json_t *labels = import_json_at_path(pod, "metadata.labels");
    const json_t *variable =
        import_json_find_element(import_json_at_path(container, "env"), "name", "ARC_CLUSTER_ROLE");
    const enum import_role roles[] = {
        parse_role(import_json_string(variable, "value"), ""),
        parse_role(import_json_string(labels, "role"), ""),
        parse_role(json_string_value(json_object_get(labels, "app.kubernetes.io/component")), ""),
    };
    return first_set_role(roles, IMPORT_ROWS(roles));
}

enum import_role import_choose_role(const struct import_job *job, const char *pod_name,
                                    const char *workload_name, enum import_role first,
                                    enum import_role second)
{
    const enum import_role roles[] = {role_from_cli_option(job->options, pod_name),
                                      role_from_cli_option(job->options, workload_name), first,
                                      second, parse_role(find_role_word(workload_name), "-")};
    return first_set_role(roles, IMPORT_ROWS(roles));
}

/* Returns the first simulated node with the role, or NULL. A node that runs at the beginning is preferred. */
static struct import_node *find_node_with_role(const import_nodes *nodes, enum import_role role)
{
    struct import_node *found = NULL;
    for (size_t index = 0; index < nodes->count; index += 1) {
        struct import_node *node = nodes->items[index];
        if (node->is_simulated && node->role == role &&
            (found == NULL || (node->is_initial && !found->is_initial))) {
            found = node;
        }
    }
    return found;
}

/* Gives the role to all nodes that have none, or only to those of `workload` if it is not NULL. */
static void assign_role_where_unset(const import_nodes *nodes,
                                    const struct import_workload *workload, enum import_role role)
{
    for (size_t index = 0; index < nodes->count; index += 1) {
        struct import_node *node = nodes->items[index];
        if (node->role == IMPORT_NO_ROLE && (workload == NULL || node->workload == workload)) {
            node->role = role;
        }
    }
}

bool import_assign_default_roles(struct import_job *job, const import_nodes *nodes)
{
    struct import_node *writer = find_node_with_role(nodes, IMPORT_WRITER) == NULL
                                     ? find_node_with_role(nodes, IMPORT_NO_ROLE)
                                     : NULL;
    if (writer != NULL && writer->workload->kind == IMPORT_STATEFULSET) {
        writer->role = IMPORT_WRITER;
        import_note(job, IMPORT_ASSUMED, "%s is a writer (--role)", writer->name);
    } else if (writer != NULL) {
        /* A Deployment's replacement pod cannot inherit a role by name, so make all its pods writers. */
        assign_role_where_unset(nodes, writer->workload, IMPORT_WRITER);
        import_note(job, IMPORT_ASSUMED, "each pod of %s is a writer (--role)",
                    writer->workload->name);
    }
    if (find_node_with_role(nodes, IMPORT_NO_ROLE) != NULL) {
        import_note(job, IMPORT_ASSUMED, "pods without a role are readers (--role)");
    }
    assign_role_where_unset(nodes, NULL, IMPORT_READER);
    writer = find_node_with_role(nodes, IMPORT_WRITER);
    return writer != NULL && writer->is_initial;
}

bool import_check_role_options(struct import_job *job, const import_texts *names)
{
    for (size_t rule = 0; rule < job->options->role_count; rule += 1) {
        bool is_used = false;
        for (size_t index = 0; index < names->count && !is_used; index += 1) {
            is_used = rule_matches(job->options->roles[rule], names->items[index]);
        }
        if (!is_used) {
            return IMPORT_REFUSE(job, "--role %s matches none of %s",
                                 import_intern_printable(job, job->options->roles[rule]),
                                 import_join(job, names, IMPORT_NAMES_SHOWN_MAX));
        }
    }
    return true;
}

void import_assign_node_id(struct import_job *job, struct import_node *node,
                           size_t counts[IMPORT_ROLE_COUNT])
{
    RP_ASSERT(node->role != IMPORT_NO_ROLE);
    counts[node->role] += 1;
    node->id = import_format(job, "%s-%zu", import_role_name(node->role), counts[node->role]);
}

/* ---- Replicas -------------------------------------------------------------------------------- */

/* Returns the N of "N" or "PATTERN=N", or 0 if the rule is invalid. */
static int64_t parse_replicas_option_count(const char *rule)
{
    const char *equals = strrchr(rule, '='), *digits = equals == NULL ? rule : equals + 1;
    if (equals == rule || digits - rule > PATTERN_BYTES ||
        digits[strspn(digits, IMPORT_DIGITS)] != '\0') {
        return 0;
    }
    int64_t count = strtol(digits, NULL, 10);
    return count <= IMPORT_NODES_MAX ? count : 0;
}

bool import_is_replicas_rule(const char *text)
{
    return parse_replicas_option_count(text) > 0;
}

int64_t import_replicas_from_option(const char *rule, const char *name)
{
    return strchr(rule, '=') == NULL || rule_matches(rule, name) ? parse_replicas_option_count(rule)
                                                                 : 0;
}

/* ---- Selection ------------------------------------------------------------------------------- */

bool import_has_selected_label(const struct import_job *job, const json_t *object)
{
    const json_t *labels = import_json_at_path(object, "metadata.labels");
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

bool import_namespaces_may_match(const char *left, const char *right)
{
    return left == right || *left == '\0' || *right == '\0';
}

static bool matches_select_options(const struct import_options *options,
                                   const struct import_workload *workload)
{
    bool is_asked = options->selection_count == 0 || workload->has_selected_label;
    for (size_t index = 0; index < options->selection_count; index += 1) {
        is_asked = is_asked || fnmatch(options->selections[index], workload->name, 0) == 0;
    }
    return is_asked && (options->namespace_name == NULL || workload->namespace_name[0] == '\0' ||
                        strcmp(options->namespace_name, workload->namespace_name) == 0);
}

/* Lists either the selected workloads or the others. */
static const char *join_workload_names(struct import_job *job, const import_workloads *workloads,
                                       bool is_selected)
{
    import_texts names = {0};
    for (size_t index = 0; index < workloads->count; index += 1) {
        const struct import_workload *workload = workloads->items[index];
        const char *name = workload->name, *space = workload->namespace_name;
        if (workload->is_selected == is_selected) {
            *IMPORT_APPEND(job, names) =
                *space == '\0' ? name : import_format(job, "%s (%s)", name, space);
        }
    }
    return import_join(job, &names, IMPORT_NAMES_SHOWN_MAX);
}

/* Selects the workloads that match the options and may run database nodes. Returns the first selected workload of the
 * kind that most likely stores files (StatefulSet before Deployment), or NULL. */
static const struct import_workload *select_candidates(const struct import_options *options,
                                                       const import_workloads *workloads)
{
    const struct import_workload *leading = NULL;
    bool needs_image = false;
    for (size_t index = 0; index < workloads->count && options->selection_count == 0; index += 1) {
        const struct import_workload *workload = workloads->items[index];
        needs_image |= workload->has_node_image && matches_select_options(options, workload);
    }
    for (size_t index = 0; index < workloads->count; index += 1) {
        struct import_workload *workload = workloads->items[index];
        /* A workload with another image may still be a node, such as a custom build of Arc for one role. */
        workload->is_selected =
            matches_select_options(options, workload) &&
            (!needs_image || workload->has_node_image || *find_role_word(workload->name) != '\0');
        if (workload->is_selected && (leading == NULL || workload->kind < leading->kind)) {
            leading = workload;
        }
    }
    return leading;
}

static bool is_same_cluster(struct import_job *job, const struct import_workload *left,
                            const struct import_workload *right)
{
    return import_namespaces_may_match(left->namespace_name, right->namespace_name) &&
           (job->options->selection_count > 0 || (left->has_node_image && right->has_node_image) ||
            import_application_name(job, left->name) == import_application_name(job, right->name));
}

bool import_select_workloads(struct import_job *job, const import_workloads *workloads)
{
    const struct import_workload *leading = select_candidates(job->options, workloads);
    if (leading == NULL) {
        return IMPORT_REFUSE(job, "--select and --namespace match none of %s",
                             join_workload_names(job, workloads, false));
    }
    const char *candidates = join_workload_names(job, workloads, true);
    for (size_t index = 0; index < workloads->count; index += 1) {
        struct import_workload *workload = workloads->items[index];
        if (workload->is_selected && !is_same_cluster(job, workload, leading)) {
            if (workload->kind == leading->kind) {
                return IMPORT_REFUSE(job,
                                     "choose which of these form the cluster, with --select NAME "
                                     "and --namespace NAME: %s",
                                     candidates);
            }
            workload->is_selected = false;
        }
    }
    const char *others = join_workload_names(job, workloads, false);
    if (*others != '\0') {
        import_note(job, IMPORT_IGNORED, "other applications (--select): %s", others);
    }
    return true;
}
