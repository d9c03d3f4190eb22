#include "sim/import/workload/container.h"

#include <stdarg.h>
#include <stdlib.h>

#include "protocol/base/panic.h"

#define KEEP_ALL_BYTES_MAX ((size_t)16 << 20)
#define EXPANDED_BYTES_MAX 65536
#define ENTRY_BYTES        128 /* what a key costs in a JSON object, besides its text */
#define NOTE_BYTES         800
#define MOUNTS_MAX         200

void import_container_note(const struct import_container *container, enum import_section section,
                           const char *format, ...)
{
    char text[NOTE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    import_note_about(container->job, section, container->workload->name, text);
}

static void put_text(struct import_job *job, json_t *object, const char *key, const char *text)
{
    RP_ASSERT(json_object_set_new_nocheck(object, key, json_string_nocheck(text)) == 0);
    job->kept_bytes += ENTRY_BYTES + strlen(key) + strlen(text);
}

/* ---- ConfigMaps and Secrets ------------------------------------------------------------------ */

/* Accepts an unquoted number or boolean too. Returns "" for anything else. */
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

/* Returns IMPORT_MARK_UNKNOWN for invalid base64, such as an encrypted or redacted value. */
static const char *decode_base64(char *text, const char *encoded)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    uint32_t bits = 0, bit_count = 0;
    char *end = text;
    for (; *encoded != '\0' && *encoded != '='; encoded += 1) {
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

/* The dump of a whole cluster would fill the memory. From a limit on, an object is kept only if it looks like Arc's,
 * and otherwise counts as absent. */
static bool is_worth_keeping(const struct import_job *job, json_t *data)
{
    bool is_kept = job->kept_bytes < KEEP_ALL_BYTES_MAX;
    for (void *pair = json_object_iter(data); pair != NULL && !is_kept;
         pair = json_object_iter_next(data, pair)) {
        const char *key = json_object_iter_key(pair);
        is_kept = import_begins(key, "ARC_") || strcmp(key, "arc.toml") == 0;
    }
    return is_kept;
}

static void keep_entries(struct import_job *job, json_t *source, json_t *entries, bool is_base64)
{
    for (void *pair = json_object_iter(entries); pair != NULL;
         pair = json_object_iter_next(entries, pair)) {
        const char *key = json_object_iter_key(pair);
        const char *text = scalar_text(job, json_object_iter_value(pair));
        char *decoded = is_base64 ? malloc(strlen(text) + 1) : NULL;
        RP_ASSERT(decoded != NULL || !is_base64);
        text = is_base64 ? decode_base64(decoded, text) : text;
        put_text(job, source, key, text);
        free(decoded);
    }
}

/* job->sources maps "KIND/NAME" to a namespace, and that to the keys of the object. It also has a key
 * "used KIND/NAME" for each object that a container refers to. */
bool import_keep_source(struct import_job *job, const struct import_item *item)
{
    const char *kind = import_text(item->value, "kind");
    const bool is_secret = strcmp(kind, "Secret") == 0;
    if (!is_secret && strcmp(kind, "ConfigMap") != 0) {
        return false;
    }
    const char *name = import_format(job, "%s/%s", kind,
                                     import_name(job, import_text(item->value, "metadata.name")));
    if (json_object_get(job->sources, name) == NULL &&
        !is_worth_keeping(job, import_get(item->value, "data"))) {
        return true;
    }
    if (json_object_get(job->sources, name) == NULL) {
        RP_ASSERT(json_object_set_new_nocheck(job->sources, name, json_object()) == 0);
    }
    json_t *source = json_object();
    RP_ASSERT(json_object_set_new_nocheck(
                  json_object_get(job->sources, name),
                  import_name(job, import_text(item->value, "metadata.namespace")), source) == 0);
    job->kept_bytes += (size_t)4 * ENTRY_BYTES;
    keep_entries(job, source, import_get(item->value, "data"), is_secret);
    keep_entries(job, source, import_get(item->value, is_secret ? "stringData" : "binaryData"),
                 !is_secret);
    return true;
}

bool import_is_source_used(struct import_job *job, const char *kind, const char *name)
{
    return json_object_get(job->sources, import_format(job, "used %s/%s", kind, name)) != NULL;
}

/* One use of a ConfigMap or Secret by a pod. */
struct reference {
    const json_t *spec;
    const char *name; /* "ConfigMap settings" */
    const char *mark; /* precedes each value */
    json_t *entries;  /* NULL if the input lacks the object */
};

/* `holder` has the reference under one of the two keys. The result has no `spec` if it has neither. */
static struct reference follow(const struct import_container *container, const json_t *holder,
                               const char *config_map_key, const char *secret_key)
{
    struct import_job *job = container->job;
    const bool is_secret = import_get(holder, secret_key) != NULL;
    const json_t *spec = import_get(holder, is_secret ? secret_key : config_map_key);
    if (spec == NULL) {
        return (struct reference){NULL, "", "", NULL};
    }
    const char *kind = is_secret ? "Secret" : "ConfigMap";
    const char *name = import_name(
        job, import_text(spec, import_get(spec, "secretName") != NULL ? "secretName" : "name"));
    const char *space = container->workload->namespace_name;
    json_t *by_namespace = json_object_get(job->sources, import_format(job, "%s/%s", kind, name));
    json_t *entries = json_object_get(by_namespace, space);
    if (entries == NULL) {
        entries = *space != '\0' ? json_object_get(by_namespace, "")
                                 : json_object_iter_value(json_object_iter(by_namespace));
    }
    put_text(job, job->sources, import_format(job, "used %s/%s", kind, name), "");
    if (entries == NULL) {
        import_container_note(container, IMPORT_ASSUMED,
                              "the pods start, although %s %s is not in the input", kind, name);
    }
    return (struct reference){spec, import_format(job, "%s %s", kind, name),
                              is_secret ? IMPORT_MARK_SECRET : "", entries};
}

/* Returns NULL if the object is in the input and lacks the key. */
static const char *entry_of(const struct import_container *container,
                            const struct reference *reference, const char *key, bool is_required)
{
    const char *text = reference->entries == NULL
                           ? IMPORT_MARK_UNKNOWN
                           : json_string_value(json_object_get(reference->entries, key));
    if (text == NULL && is_required && !json_is_true(import_get(reference->spec, "optional"))) {
        import_container_note(container, IMPORT_FIRST_WARNING,
                              "the pods would not start, because %s has no key %s.",
                              reference->name, import_name(container->job, key));
    }
    return text == NULL ? NULL : import_format(container->job, "%s%s", reference->mark, text);
}

/* ---- Variables ------------------------------------------------------------------------------- */

/* As in the kubelet, "$$" is "$", and a reference to a variable that is not yet defined stays as it is. */
static const char *expand(struct import_job *job, const char *text, const json_t *variables)
{
    if (strchr(text, '$') == NULL) {
        return text;
    }
    char expanded[EXPANDED_BYTES_MAX];
    size_t used = 0;
    while (*text != '\0') {
        const size_t name_bytes = import_begins(text, "$(") ? strcspn(text + 2, "$)") : 0;
        const char *value =
            name_bytes > 0 && text[2 + name_bytes] == ')'
                ? json_string_value(json_object_getn(variables, text + 2, name_bytes))
                : NULL;
        const size_t length = value != NULL ? strlen(value) : 1;
        if (used + length >= sizeof expanded) {
            return IMPORT_MARK_UNKNOWN;
        }
        (void)snprintf(expanded + used, length + 1, "%.*s", (int)length,
                       value != NULL ? value : text);
        used += length;
        text += value != NULL ? name_bytes + 3 : 1U + import_begins(text, "$$");
    }
    return import_format(job, "%.*s", (int)used, expanded);
}

static const char *field_text(const struct import_container *container, const char *path)
{
    static const char *const maps[] = {"metadata.labels", "metadata.annotations"};
    if (strcmp(path, "metadata.name") == 0 || strstr(path, "kubernetes.io/pod-") != NULL) {
        return IMPORT_MARK_POD;
    }
    if (strcmp(path, "metadata.namespace") == 0) {
        const char *space = container->workload->namespace_name;
        return *space == '\0' ? "default" : space;
    }
    for (size_t index = 0; index < IMPORT_ROWS(maps); index += 1) {
        const char *key = import_begins(path, maps[index]) ? strchr(path, '\'') : NULL;
        const json_t *value = key == NULL
                                  ? NULL
                                  : json_object_getn(import_get(container->pod, maps[index]),
                                                     key + 1, strcspn(key + 1, "'"));
        if (value != NULL) {
            return scalar_text(container->job, value);
        }
    }
    return IMPORT_MARK_UNKNOWN;
}

/* Returns NULL if the entry of `env` sets nothing. */
static const char *variable_text(const struct import_container *container, const json_t *entry,
                                 const json_t *variables)
{
    const json_t *from = import_get(entry, "valueFrom");
    if (from == NULL) {
        return expand(container->job, scalar_text(container->job, import_get(entry, "value")),
                      variables);
    }
    const struct reference reference = follow(container, from, "configMapKeyRef", "secretKeyRef");
    return reference.spec == NULL
               ? field_text(container, import_text(from, "fieldRef.fieldPath"))
               : entry_of(container, &reference, import_text(reference.spec, "key"), true);
}

static void read_env_from(struct import_container *container, const json_t *entry,
                          json_t *variables)
{
    struct import_job *job = container->job;
    const struct reference reference = follow(container, entry, "configMapRef", "secretRef");
    if (reference.spec != NULL && reference.entries == NULL) {
        container->has_unread_source = true;
        import_container_note(container, IMPORT_WARNING,
                              "the variables of %s are unknown, and may change the verdict. Add "
                              "it to the input.",
                              reference.name);
    }
    for (void *pair = json_object_iter(reference.entries);
         pair != NULL && import_check_memory(job, container->place);
         pair = json_object_iter_next(reference.entries, pair)) {
        const char *key = json_object_iter_key(pair);
        put_text(job, variables, import_format(job, "%s%s", import_text(entry, "prefix"), key),
                 entry_of(container, &reference, key, false));
    }
}

struct import_list import_container_variables(struct import_container *container)
{
    struct import_job *job = container->job;
    const json_t *sources = import_get(container->spec, "envFrom");
    const json_t *entries = import_get(container->spec, "env");
    json_t *variables = json_object();
    RP_ASSERT(variables != NULL);
    for (size_t index = 0; index < json_array_size(sources); index += 1) {
        read_env_from(container, json_array_get(sources, index), variables);
    }
    for (size_t index = 0;
         index < json_array_size(entries) && import_check_memory(job, container->place);
         index += 1) {
        const json_t *entry = json_array_get(entries, index);
        const char *text = variable_text(container, entry, variables);
        if (text != NULL) {
            put_text(job, variables, import_text(entry, "name"), text);
        }
    }
    struct import_list list = {NULL, 0, 0};
    for (void *pair = json_object_iter(variables); pair != NULL;
         pair = json_object_iter_next(variables, pair)) {
        struct import_variable *variable = import_allocate(job, sizeof *variable);
        variable->name = import_name(job, json_object_iter_key(pair));
        variable->text = import_format(job, "%s", json_string_value(json_object_iter_value(pair)));
        import_append(job, &list, variable);
    }
    json_decref(variables);
    return list;
}

const char *import_container_command(const struct import_container *container)
{
    static const char *const keys[] = {"command", "args"};
    struct import_list words = {NULL, 0, 0};
    for (size_t key = 0; key < IMPORT_ROWS(keys); key += 1) {
        const json_t *list = import_get(container->spec, keys[key]);
        for (size_t index = 0; index < json_array_size(list); index += 1) {
            import_append(container->job, &words,
                          import_format(container->job, "%s\n",
                                        scalar_text(container->job, json_array_get(list, index))));
        }
    }
    return import_join(container->job, &words, SIZE_MAX);
}

/* ---- Files ----------------------------------------------------------------------------------- */

const char *import_clean_path(struct import_job *job, const char *directory, const char *path)
{
    char *clean = import_format(job, "/%s/%s", *path == '/' ? "" : directory, path), *end = clean;
    for (const char *at = clean; *(at += strspn(at, "/")) != '\0';) {
        const size_t length = strcspn(at, "/");
        if (length == 2 && import_begins(at, "..")) {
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

static const char *mount_path(const struct import_container *container, const json_t *mount)
{
    return import_clean_path(container->job, "",
                             import_name(container->job, import_text(mount, "mountPath")));
}

json_t *import_container_mount(const struct import_container *container, const char *path)
{
    const json_t *mounts = import_get(container->spec, "volumeMounts");
    json_t *deepest = NULL;
    size_t deepest_length = 0;
    for (size_t index = 0; index < json_array_size(mounts) && index < MOUNTS_MAX; index += 1) {
        const char *directory = mount_path(container, json_array_get(mounts, index));
        const size_t length = strlen(directory);
        if (length > deepest_length && import_begins(path, directory) &&
            (path[length] == '/' || path[length] == '\0')) {
            deepest = json_array_get(mounts, index);
            deepest_length = length;
        }
    }
    return deepest;
}

/* `source` is a volume or one source of a projected volume. `path` is absolute within it. */
static const char *source_file(const struct import_container *container, const json_t *source,
                               const char *path)
{
    const struct reference reference = follow(container, source, "configMap", "secret");
    const json_t *items = import_get(reference.spec, "items");
    for (size_t index = 0; index < json_array_size(items) && index < MOUNTS_MAX; index += 1) {
        const json_t *item = json_array_get(items, index);
        if (strcmp(import_clean_path(container->job, "", import_text(item, "path")), path) == 0) {
            return entry_of(container, &reference, import_text(item, "key"), true);
        }
    }
    const bool has_all_keys = reference.spec != NULL && json_array_size(items) == 0;
    return has_all_keys && *path != '\0' ? entry_of(container, &reference, path + 1, false) : NULL;
}

const char *import_container_file(const struct import_container *container, const char *path)
{
    const json_t *mount = import_container_mount(container, path);
    if (mount == NULL) {
        return NULL;
    }
    const json_t *volume =
        import_named(import_get(container->pod, "spec.volumes"), import_text(mount, "name"));
    const json_t *sources = import_get(volume, "projected.sources");
    if (sources == NULL && import_get(volume, "configMap") == NULL &&
        import_get(volume, "secret") == NULL) {
        return IMPORT_MARK_UNKNOWN;
    }
    const char *inner =
        import_clean_path(container->job, "",
                          import_format(container->job, "%s/%s", import_text(mount, "subPath"),
                                        path + strlen(mount_path(container, mount))));
    const char *text = source_file(container, volume, inner);
    for (size_t index = 0; index < json_array_size(sources) && index < MOUNTS_MAX; index += 1) {
        /* A source that is in the input wins over one that only might have the file. */
        const char *other = source_file(container, json_array_get(sources, index), inner);
        if (other != NULL && (text == NULL || strstr(other, IMPORT_MARK_UNKNOWN) == NULL)) {
            text = other;
        }
    }
    return import_get(mount, "subPathExpr") != NULL ? IMPORT_MARK_UNKNOWN : text;
}
