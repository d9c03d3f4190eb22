/* Finds the container that is the node, and resolves its environment and its mounted files as the kubelet does, from
 * the ConfigMaps and Secrets of the input. */
#include <stdlib.h>

#include "sim/import/workload/setup.h"

#define KEEP_ALL_BYTES_MAX ((size_t)16 << 20)
#define EXPANDED_BYTES_MAX 65536
#define ENTRY_BYTES        128 /* the cost of a key in a JSON object, besides its text */
#define MOUNTS_MAX         200 /* bounds the time that matching mounts with volumes takes */

/* ---- The node's container -------------------------------------------------------------------- */

int import_db_container_likelihood(const struct import_job *job, const char *name,
                                   const char *workload)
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

static bool has_arc_cluster_env_var(const json_t *container)
{
    const json_t *variables = import_json_at_path(container, "env");
    for (size_t index = 0; index < json_array_size(variables); index += 1) {
        if (import_starts_with(import_json_string(json_array_get(variables, index), "name"),
                               "ARC_CLUSTER_")) {
            return true;
        }
    }
    return false;
}

json_t *import_main_container(const struct import_job *job, const json_t *pod, const char *workload)
{
    const json_t *containers = import_json_at_path(pod, "spec.containers");
    if (job->options->container != NULL) {
        return import_json_find_element(containers, "name", job->options->container);
    }
    const char *default_name =
        json_string_value(json_object_get(import_json_at_path(pod, "metadata.annotations"),
                                          "kubectl.kubernetes.io/default-container"));
    json_t *best = NULL;
    int best_score = 0;
    for (size_t index = 0; index < json_array_size(containers); index += 1) {
        json_t *container = json_array_get(containers, index);
        const char *name = import_json_string(container, "name");
        int score =
            import_db_container_likelihood(job, name, workload) +
            (default_name != NULL && strcmp(default_name, name) == 0 ? 4 : 0) +
            (has_arc_cluster_env_var(container) ? 8 : 0) +
            (import_program_of_image(import_json_string(container, "image")) != IMPORT_OTHER_PROGRAM
                 ? 16
                 : 0);
        if (json_is_object(container) && (best == NULL || score > best_score)) {
            best = container;
            best_score = score;
        }
    }
    return best;
}

/* ---- ConfigMaps and Secrets ------------------------------------------------------------------ */

static void set_json_string(struct import_job *job, json_t *object, const char *key,
                            const char *text)
{
    (void)json_object_set_new_nocheck(object, key, json_string_nocheck(text));
    job->kept_bytes += ENTRY_BYTES + strlen(key) + strlen(text);
}

/* Returns a JSON string, number or boolean as text, and "" for any other value. */
static const char *scalar_text(struct import_job *job, const json_t *value)
{
    if (json_is_number(value)) {
        return import_format(job, "%.15g", json_number_value(value));
    }
    if (json_is_boolean(value)) {
        return json_is_true(value) ? "true" : "false";
    }
    return json_is_string(value) ? json_string_value(value) : "";
}

/* Decodes in place. Returns IMPORT_MARK_UNKNOWN for invalid base64, such as an encrypted or redacted value. */
static const char *decode_base64(char *text)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    uint32_t bits = 0, bit_count = 0;
    char *end = text;
    for (const char *encoded = text; *encoded != '\0' && *encoded != '='; encoded += 1) {
        const char *digit = strchr(digits, *encoded);
        if (digit == NULL && *encoded != '\n') {
            return IMPORT_MARK_UNKNOWN;
        }
        if (digit != NULL) {
            bits = (bits & 0xff) << 6 | (uint32_t)(digit - digits);
            bit_count += 6;
        }
        if (bit_count >= 8) {
            bit_count -= 8;
            *end++ = (char)(bits >> bit_count);
        }
    }
    *end = '\0';
    return *text == '\0' && end > text ? IMPORT_MARK_UNKNOWN : text;
}

bool import_has_arc_variable(json_t *data)
{
    for (void *pair = json_object_iter(data); pair != NULL;
         pair = json_object_iter_next(data, pair)) {
        if (import_starts_with(json_object_iter_key(pair), "ARC_")) {
            return true;
        }
    }
    return false;
}

static void copy_data_entries(struct import_job *job, json_t *source, json_t *entries,
                              bool is_base64)
{
    for (void *pair = json_object_iter(entries); pair != NULL;
         pair = json_object_iter_next(entries, pair)) {
        char *text = sim_copy_text(scalar_text(job, json_object_iter_value(pair)));
        set_json_string(job, source, json_object_iter_key(pair),
                        is_base64 ? decode_base64(text) : text);
        free(text);
    }
}

/* job->sources maps "KIND/NAME" to a namespace, and that to the keys of the object. It also has a key
 * "used KIND/NAME" for each object that a container refers to. */
bool import_keep_configmap_or_secret(struct import_job *job, const json_t *object)
{
    const char *kind = import_json_string(object, "kind");
    const bool is_secret = strcmp(kind, "Secret") == 0;
    if (!is_secret && strcmp(kind, "ConfigMap") != 0) {
        return false;
    }
    const char *name =
        import_format(job, "%s/%s", kind, import_json_printable(job, object, "metadata.name"));
    json_t *data = import_json_at_path(object, "data");
    if (json_object_get(job->sources, name) == NULL) {
        /* The dump of a whole cluster would fill the memory. Above a limit, an object is kept only if it looks like
         * Arc's, and otherwise counts as absent. */
        if (job->kept_bytes >= KEEP_ALL_BYTES_MAX && !import_has_arc_variable(data) &&
            json_object_get(data, "arc.toml") == NULL) {
            return true;
        }
        (void)json_object_set_new_nocheck(job->sources, name, json_object());
    }
    json_t *source = json_object();
    (void)json_object_set_new_nocheck(json_object_get(job->sources, name),
                                      import_json_printable(job, object, "metadata.namespace"),
                                      source);
    job->kept_bytes += (size_t)4 * ENTRY_BYTES;
    copy_data_entries(job, source, data, is_secret);
    copy_data_entries(job, source,
                      import_json_at_path(object, is_secret ? "stringData" : "binaryData"),
                      !is_secret);
    return true;
}

bool import_is_config_source_kept(struct import_job *job, const char *kind, const char *name)
{
    return json_object_get(job->sources, import_format(job, "%s/%s", kind, name)) != NULL;
}

bool import_is_config_source_used(struct import_job *job, const char *kind, const char *name)
{
    return json_object_get(job->sources, import_format(job, "used %s/%s", kind, name)) != NULL;
}

/* One use of a ConfigMap or Secret by a pod. */
struct config_source_ref {
    const json_t *spec;
    const char *name; /* such as "ConfigMap settings" */
    const char *mark; /* the prefix of each value: IMPORT_MARK_SECRET for a Secret, else "" */
    json_t *entries;  /* NULL if the input lacks the object */
};

/* Looks up the ConfigMap or Secret that `holder` references under `config_map_key` or `secret_key`. The result's `spec`
 * is NULL if `holder` has neither key. */
static struct config_source_ref resolve_config_source_ref(const struct import_workload_setup *setup,
                                                          const json_t *holder,
                                                          const char *config_map_key,
                                                          const char *secret_key)
{
    struct import_job *job = setup->job;
    const bool is_secret = import_json_has_path(holder, secret_key);
    const json_t *spec = import_json_at_path(holder, is_secret ? secret_key : config_map_key);
    if (spec == NULL) {
        return (struct config_source_ref){NULL, "", "", NULL};
    }
    const char *kind = is_secret ? "Secret" : "ConfigMap", *space = setup->workload->namespace_name;
    const char *name = import_json_printable(
        job, spec, import_json_has_path(spec, "secretName") ? "secretName" : "name");
    json_t *by_namespace = json_object_get(job->sources, import_format(job, "%s/%s", kind, name));
    json_t *entries = json_object_get(by_namespace, space);
    if (entries == NULL) {
        entries = *space != '\0' ? json_object_get(by_namespace, "")
                                 : json_object_iter_value(json_object_iter(by_namespace));
    }
    set_json_string(job, job->sources, import_format(job, "used %s/%s", kind, name), "");
    if (entries == NULL) {
        setup_add_summary_note(setup, IMPORT_ASSUMED,
                               "the pods start, although %s %s is not in the input", kind, name);
    }
    return (struct config_source_ref){spec, import_format(job, "%s %s", kind, name),
                                      is_secret ? IMPORT_MARK_SECRET : "", entries};
}

/* Returns the key's value in the referenced ConfigMap or Secret. Returns NULL if the input has that object but the
 * object lacks the key. */
static const char *config_source_value(const struct import_workload_setup *setup,
                                       const struct config_source_ref *reference, const char *key,
                                       bool is_required)
{
    const char *text = reference->entries == NULL
                           ? IMPORT_MARK_UNKNOWN
                           : json_string_value(json_object_get(reference->entries, key));
    if (text == NULL && is_required &&
        !json_is_true(import_json_at_path(reference->spec, "optional"))) {
        setup_add_problem(setup, IMPORT_REMEDY("Add the key, or correct the reference to it."),
                          "the pods would not start, because %s has no key %s.", reference->name,
                          import_intern_printable(setup->job, key));
    }
    return text == NULL ? NULL : import_format(setup->job, "%s%s", reference->mark, text);
}

/* ---- Variables ------------------------------------------------------------------------------- */

/* Expands $(NAME) as the kubelet does: "$$" is "$", and a reference to a variable not yet defined stays as it is. */
static const char *expand_env_references(struct import_job *job, const char *text,
                                         const json_t *variables)
{
    if (strchr(text, '$') == NULL) {
        return text;
    }
    uint8_t expanded[EXPANDED_BYTES_MAX], *end = expanded;
    while (*text != '\0') {
        const size_t name_bytes = import_starts_with(text, "$(") ? strcspn(text + 2, "$)") : 0;
        const bool is_reference = name_bytes > 0 && text[2 + name_bytes] == ')';
        const char *value =
            is_reference ? json_string_value(json_object_getn(variables, text + 2, name_bytes))
                         : NULL;
        const struct rp_view piece = value != NULL ? rp_view_text(value) : rp_view_make(text, 1);
        if (piece.length_bytes >= sizeof expanded - (size_t)(end - expanded)) {
            return IMPORT_MARK_UNKNOWN;
        }
        (void)rp_view_place(&end, piece);
        text += value != NULL ? name_bytes + 3 : 1U + import_starts_with(text, "$$");
    }
    return import_copy_prefix(job, expanded, (size_t)(end - expanded));
}

/* Resolves a `fieldPath` of the downward API. */
static const char *resolve_downward_api_field(const struct import_workload_setup *setup,
                                              const char *path)
{
    if (strcmp(path, "metadata.name") == 0 || strstr(path, "kubernetes.io/pod-") != NULL) {
        return IMPORT_MARK_POD;
    }
    if (strcmp(path, "metadata.namespace") == 0) {
        return *setup->workload->namespace_name == '\0' ? "default"
                                                        : setup->workload->namespace_name;
    }
    const char *map =
        import_starts_with(path, "metadata.labels") ? "metadata.labels" : "metadata.annotations";
    const char *key = import_starts_with(path, map) ? strchr(path, '\'') : NULL;
    const json_t *value = key == NULL ? NULL
                                      : json_object_getn(import_json_at_path(setup->pod, map),
                                                         key + 1, strcspn(key + 1, "'"));
    return value == NULL ? IMPORT_MARK_UNKNOWN : scalar_text(setup->job, value);
}

/* Returns NULL if the entry of `env` sets nothing. */
static const char *resolve_env_value(const struct import_workload_setup *setup, const json_t *entry,
                                     const json_t *variables)
{
    const json_t *from = import_json_at_path(entry, "valueFrom");
    if (from == NULL) {
        return expand_env_references(
            setup->job, scalar_text(setup->job, import_json_at_path(entry, "value")), variables);
    }
    const struct config_source_ref reference =
        resolve_config_source_ref(setup, from, "configMapKeyRef", "secretKeyRef");
    return reference.spec == NULL
               ? resolve_downward_api_field(setup, import_json_string(from, "fieldRef.fieldPath"))
               : config_source_value(setup, &reference, import_json_string(reference.spec, "key"),
                                     true);
}

static void read_env_from(struct import_workload_setup *setup, const json_t *entry,
                          json_t *variables)
{
    struct import_job *job = setup->job;
    const struct config_source_ref reference =
        resolve_config_source_ref(setup, entry, "configMapRef", "secretRef");
    if (reference.spec != NULL && reference.entries == NULL) {
        setup->has_unread_source = true;
        setup_add_summary_note(
            setup, IMPORT_WARNING,
            "the variables of %s are unknown, and may change the verdict. Add it to the input.",
            reference.name);
    }
    for (void *pair = json_object_iter(reference.entries);
         pair != NULL && import_check_memory(job, setup->place);
         pair = json_object_iter_next(reference.entries, pair)) {
        const char *key = json_object_iter_key(pair);
        set_json_string(job, variables,
                        import_format(job, "%s%s", import_json_string(entry, "prefix"), key),
                        config_source_value(setup, &reference, key, false));
    }
}

json_t *setup_resolve_env(struct import_workload_setup *setup)
{
    struct import_job *job = setup->job;
    const json_t *sources = import_json_at_path(setup->container, "envFrom");
    const json_t *entries = import_json_at_path(setup->container, "env");
    json_t *variables = import_own_json(job, json_object());
    for (size_t index = 0; index < json_array_size(sources); index += 1) {
        read_env_from(setup, json_array_get(sources, index), variables);
    }
    for (size_t index = 0;
         index < json_array_size(entries) && import_check_memory(job, setup->place); index += 1) {
        const json_t *entry = json_array_get(entries, index);
        const char *text = resolve_env_value(setup, entry, variables);
        if (text != NULL) {
            set_json_string(job, variables, import_json_string(entry, "name"), text);
        }
    }
    return variables;
}

const char *setup_command_line(const struct import_workload_setup *setup)
{
    struct import_job *job = setup->job;
    const json_t *const lists[] = {import_json_at_path(setup->container, "command"),
                                   import_json_at_path(setup->container, "args")};
    import_texts words = {0};
    for (size_t list = 0; list < IMPORT_ROWS(lists); list += 1) {
        for (size_t index = 0; index < json_array_size(lists[list]); index += 1) {
            const char *word = scalar_text(job, json_array_get(lists[list], index));
            *IMPORT_APPEND(job, words) = import_format(job, "%s\n", word);
        }
    }
    return import_join(job, &words, SIZE_MAX);
}

/* ---- Files ----------------------------------------------------------------------------------- */

const char *import_clean_path(struct import_job *job, const char *directory, const char *path)
{
    char *clean = import_format(job, "/%s/%s", *path == '/' ? "" : directory, path), *end = clean;
    for (const char *at = clean; *(at += strspn(at, "/")) != '\0';) {
        const size_t length = strcspn(at, "/");
        if (length == 2 && import_starts_with(at, "..")) {
            while (end > clean && *--end != '/') {
            }
        } else if (length > 1 || *at != '.') {
            *end++ = '/';
            end = (char *)memmove(end, at, length) + length;
        }
        at += length;
    }
    *end = '\0';
    return clean;
}

static const char *mount_path(struct import_job *job, const json_t *mount)
{
    return import_clean_path(job, "", import_json_printable(job, mount, "mountPath"));
}

json_t *setup_find_volume_mount(const struct import_workload_setup *setup, const char *path)
{
    const json_t *mounts = import_json_at_path(setup->container, "volumeMounts");
    json_t *deepest = NULL;
    size_t deepest_length = 0;
    for (size_t index = 0; index < json_array_size(mounts) && index < MOUNTS_MAX; index += 1) {
        const char *directory = mount_path(setup->job, json_array_get(mounts, index));
        const size_t length = strlen(directory);
        if (length > deepest_length && import_starts_with(path, directory) &&
            (path[length] == '/' || path[length] == '\0')) {
            deepest = json_array_get(mounts, index);
            deepest_length = length;
        }
    }
    return deepest;
}

const char *setup_mount_field(const struct import_workload_setup *setup, const json_t *mount,
                              const char *key)
{
    const json_t *mounts = import_json_at_path(setup->container, "volumeMounts");
    size_t index = 0;
    while (index < json_array_size(mounts) && json_array_get(mounts, index) != mount) {
        index += 1;
    }
    return import_format(setup->job, "volumeMounts.%zu.%s", index + 1, key);
}

static json_t *pod_volume(const struct import_workload_setup *setup, const json_t *mount)
{
    return import_json_find_element(import_json_at_path(setup->pod, "spec.volumes"), "name",
                                    import_json_string(mount, "name"));
}

/* Reads a file from `source`, a volume or one source of a projected volume. `path` is absolute within the volume. */
static const char *read_volume_source_file(const struct import_workload_setup *setup,
                                           const json_t *source, const char *path)
{
    const struct config_source_ref reference =
        resolve_config_source_ref(setup, source, "configMap", "secret");
    const json_t *items = import_json_at_path(reference.spec, "items");
    for (size_t index = 0; index < json_array_size(items) && index < MOUNTS_MAX; index += 1) {
        const json_t *item = json_array_get(items, index);
        if (strcmp(import_clean_path(setup->job, "", import_json_string(item, "path")), path) ==
            0) {
            return config_source_value(setup, &reference, import_json_string(item, "key"), true);
        }
    }
    const bool has_all_keys = reference.spec != NULL && json_array_size(items) == 0;
    return has_all_keys && *path != '\0' ? config_source_value(setup, &reference, path + 1, false)
                                         : NULL;
}

const char *setup_read_mounted_file(const struct import_workload_setup *setup, const char *path)
{
    struct import_job *job = setup->job;
    const json_t *mount = setup_find_volume_mount(setup, path), *volume = pod_volume(setup, mount);
    const json_t *sources = import_json_at_path(volume, "projected.sources");
    if (mount == NULL) {
        return NULL;
    }
    if (sources == NULL && !import_json_has_path(volume, "configMap") &&
        !import_json_has_path(volume, "secret")) {
        return IMPORT_MARK_UNKNOWN;
    }
    const char *rest = path + strlen(mount_path(job, mount));
    const char *inner =
        import_clean_path(job, import_json_string(mount, "subPath"), rest + (*rest == '/'));
    const char *text = read_volume_source_file(setup, volume, inner);
    for (size_t index = 0; index < json_array_size(sources) && index < MOUNTS_MAX; index += 1) {
        /* Prefer a ConfigMap or Secret that is in the input over a missing one that might hold the file. */
        const char *other = read_volume_source_file(setup, json_array_get(sources, index), inner);
        if (other != NULL && (text == NULL || strstr(other, IMPORT_MARK_UNKNOWN) == NULL)) {
            text = other;
        }
    }
    return import_json_has_path(mount, "subPathExpr") ? IMPORT_MARK_UNKNOWN : text;
}

/* Scores how likely a mount is the data volume. PVCs score highest, "data" in the name adds 1, and 0 rules it out. */
static int data_volume_likelihood(const struct import_workload_setup *setup, const json_t *claims,
                                  const json_t *mount)
{
    const json_t *volume = pod_volume(setup, mount);
    const char *name = import_json_string(mount, "name");
    bool is_named = strstr(name, "data") != NULL || strstr(name, "storage") != NULL ||
                    strstr(import_json_string(mount, "mountPath"), "/data") != NULL;
    if (json_is_true(import_json_at_path(mount, "readOnly"))) {
        return 0;
    }
    if (import_json_find_element(claims, "metadata.name", name) != NULL ||
        import_json_has_path(volume, "persistentVolumeClaim")) {
        return 3 + is_named;
    }
    if (import_json_has_path(volume, "hostPath")) {
        return is_named ? 2 : 0; /* Other host paths are sockets, logs or the time zone. */
    }
    return json_object_get(volume, "emptyDir") != NULL || import_json_has_path(volume, "ephemeral")
               ? 1 + is_named
               : 0;
}

json_t *setup_guess_data_mount(const struct import_workload_setup *setup, const json_t *claims)
{
    const json_t *mounts = import_json_at_path(setup->container, "volumeMounts");
    json_t *best = NULL;
    int best_score = 0;
    for (size_t index = 0; index < json_array_size(mounts) && index < MOUNTS_MAX; index += 1) {
        const int score = data_volume_likelihood(setup, claims, json_array_get(mounts, index));
        if (score > best_score) {
            best = json_array_get(mounts, index);
            best_score = score;
        }
    }
    return best;
}

json_t *setup_find_data_volume(const struct import_workload_setup *setup, const json_t *claims,
                               json_t **mount_out)
{
    *mount_out = setup_knows_data_directory(setup)
                     ? setup_find_volume_mount(setup, setup_data_directory(setup))
                     : setup_guess_data_mount(setup, claims);
    json_t *claim =
        import_json_find_element(claims, "metadata.name", import_json_string(*mount_out, "name"));
    return *mount_out == NULL ? NULL : claim != NULL ? claim : pod_volume(setup, *mount_out);
}
