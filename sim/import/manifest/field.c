/* Navigates and validates the fields of a document, and marks those that are used. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/import/manifest/manifest.h"

#define PODS_MAX          2000 /* the most pods that a scenario may have */
#define SURGE_PERCENT_MAX 999

void manifest_reject_field(const struct manifest_field *field, const char *cause)
{
    const struct manifest_document *document = field->document;
    const struct manifest_field *keyed =
        field; /* the nearest field or ancestor whose key appears in the file */
    while (keyed->parent != NULL && (keyed->key == NULL || keyed->value == NULL)) {
        keyed = keyed->parent;
    }
    struct import_file_location place =
        keyed->parent == NULL
            ? document->item.place
            : import_key_location(&document->item, keyed->parent->value, keyed->key);
    if (json_is_string(field->value) && strstr(json_string_value(field->value), "{{") != NULL) {
        (void)import_fail(document->job, place, IMPORT_HELM_ADVICE);
    }
    (void)import_fail(document->job, place, "%s %s: %s %s", document->kind, document->name,
                      field->path, cause);
}

/* ---- Navigation ------------------------------------------------------------------------------ */

const struct manifest_field *manifest_root_field(struct manifest_document *document)
{
    const struct manifest_field root = {document, NULL, NULL, "", document->item.value};
    return IMPORT_COPY(document->job, root);
}

static const struct manifest_field *new_child_field(const struct manifest_field *parent,
                                                    const char *key, const char *path,
                                                    json_t *value)
{
    const struct manifest_field child = {parent->document, parent, key, path,
                                         json_is_null(value) ? NULL : value};
    return IMPORT_COPY(parent->document->job, child);
}

const struct manifest_field *manifest_child_field(const struct manifest_field *object,
                                                  const char *key)
{
    struct import_job *job = object->document->job;
    if (object->value != NULL && !json_is_object(object->value)) {
        manifest_reject_field(object, "is not a mapping");
    }
    const char *name = import_intern_printable(job, key);
    const char *path =
        object->parent == NULL ? name : import_format(job, "%s.%s", object->path, name);
    return new_child_field(object, name, path, json_object_get(object->value, key));
}

const struct manifest_field *manifest_field_at_path(const struct manifest_field *from,
                                                    const char *path)
{
    while (*path != '\0') {
        const size_t length = strcspn(path, ".");
        from = manifest_child_field(from, import_copy_prefix(from->document->job, path, length));
        path += length + (path[length] == '.');
    }
    return from;
}

size_t manifest_list_length(const struct manifest_field *list)
{
    if (list->value != NULL && !json_is_array(list->value)) {
        manifest_reject_field(list, "is not a list");
    }
    return json_array_size(list->value);
}

const struct manifest_field *manifest_list_element(const struct manifest_field *list, size_t index)
{
    struct import_job *job = list->document->job;
    json_t *value = json_array_get(list->value, index);
    const char *name = import_json_printable(job, value, "name");
    name = *name == '\0' ? import_json_printable(job, value, "metadata.name") : name;
    name = *name == '\0' ? import_format(job, "%zu", index) : name;
    return new_child_field(list, NULL, import_format(job, "%s[%s]", list->path, name), value);
}

const struct manifest_field *manifest_find_element(const struct manifest_field *list,
                                                   const json_t *value)
{
    size_t index = 0, count = manifest_list_length(list);
    while (index < count && json_array_get(list->value, index) != value) {
        index += 1;
    }
    return manifest_list_element(list, index);
}

/* ---- Marks ----------------------------------------------------------------------------------- */

enum manifest_mark manifest_field_usage(const struct manifest_field *field)
{
    const enum manifest_mark *mark =
        rp_table_get(&field->document->marks, rp_view_text(field->path));
    return mark == NULL ? MANIFEST_UNUSED : *mark;
}

void manifest_mark_used(const struct manifest_field *field)
{
    struct manifest_document *document = field->document;
    enum manifest_mark mark = field->value == NULL ? MANIFEST_UNUSED : MANIFEST_USED;
    for (; field != NULL && manifest_field_usage(field) < mark; field = field->parent) {
        sim_table_put(&document->marks, rp_view_text(field->path),
                      IMPORT_COPY(document->job, mark));
        mark = MANIFEST_PARTLY_USED;
    }
}

/* ---- Values ---------------------------------------------------------------------------------- */

static void mark_used_and_add_lua_pair(const struct manifest_field *field, import_texts *pairs,
                                       const char *lua)
{
    manifest_mark_used(field);
    if (pairs != NULL) {
        import_lua_add_pair(field->document->job, pairs, field->key, lua);
    }
}

int64_t manifest_number(const struct manifest_field *field, int64_t missing, import_texts *pairs)
{
    const int64_t number = json_integer_value(field->value);
    if (json_is_integer(field->value) && number >= 0 && number <= INT32_MAX) {
        mark_used_and_add_lua_pair(field, pairs,
                                   import_format(field->document->job, "%" PRId64, number));
        return number;
    }
    if (field->value != NULL) {
        manifest_reject_field(field, "is not a whole number from 0 to 2147483647");
    }
    return missing;
}

int64_t manifest_read_int_or_percent(const struct manifest_field *field, import_texts *pairs)
{
    struct import_job *job = field->document->job;
    const char *text = json_string_value(field->value);
    if (text == NULL) {
        const int64_t count = import_min(manifest_number(field, -1, NULL), PODS_MAX);
        mark_used_and_add_lua_pair(field, pairs,
                                   count < 0 ? NULL : import_format(job, "%" PRId64, count));
        return count;
    }
    size_t length = strspn(text, IMPORT_DIGITS);
    long percent = length == 0 || length > 3 ? -1 : strtol(text, NULL, 10);
    const long percent_max = strcmp(field->key, "maxSurge") == 0 ? SURGE_PERCENT_MAX : 100;
    if (percent < 0 || percent > percent_max || strcmp(text + length, "%") != 0) {
        manifest_reject_field(
            field, import_format(job, "is neither a number nor a percentage from 0%% to %ld%%",
                                 percent_max));
    }
    mark_used_and_add_lua_pair(field, pairs, import_format(job, "\"%ld%%\"", percent));
    return percent;
}

bool manifest_read_choice(const struct manifest_field *field, const char *first, const char *second,
                          import_texts *pairs)
{
    struct import_job *job = field->document->job;
    const char *word = json_string_value(field->value);
    if (word != NULL && (strcmp(word, first) == 0 || strcmp(word, second) == 0)) {
        mark_used_and_add_lua_pair(field, pairs, import_lua_string(job, word));
    } else if (field->value != NULL && (word == NULL || *word != '\0')) {
        manifest_reject_field(field, import_format(job, "is neither %s nor %s", first, second));
    }
    return word != NULL && strcmp(word, second) == 0;
}

/* Formats the size as a Lua string, in the largest unit that divides it. */
static const char *format_lua_size(struct import_job *job, uint64_t size_bytes)
{
    static const struct {
        const char *name;
        uint64_t bytes;
    } units[] = {
        {"Ti", UINT64_C(1) << 40}, {"T", 1000000000000}, {"Gi", 1 << 30}, {"G", 1000000000},
        {"Mi", 1 << 20},           {"M", 1000000},       {"Ki", 1 << 10}, {"", 1}};
    size_t index = 0;
    while (size_bytes % units[index].bytes != 0) {
        index += 1;
    }
    return import_format(job, "\"%" PRIu64 "%s\"", size_bytes / units[index].bytes,
                         units[index].name);
}

const char *manifest_read_size(const struct manifest_field *field, uint64_t *size_bytes_out)
{
    struct import_job *job = field->document->job;
    const char *text = json_is_number(field->value)
                           ? import_format(job, "%.0f", json_number_value(field->value))
                           : json_string_value(field->value);
    uint64_t size_bytes = 0;
    if (field->value != NULL && (text == NULL || !import_parse_quantity(text, &size_bytes))) {
        manifest_reject_field(field,
                              "is not a Kubernetes quantity below 8Ei, such as 10Gi or 500M");
    } else if (size_bytes == 1 && strchr(text, 'm') != NULL) {
        manifest_reject_field(field, "is at most one byte: m means thousandths, M millions");
    }
    manifest_mark_used(field);
    *size_bytes_out = size_bytes;
    return size_bytes == 0 ? NULL : format_lua_size(job, size_bytes);
}
