#include <inttypes.h>
#include <stdlib.h>

#include "sim/import/manifest/manifest.h"

#define PODS_MAX          2000 /* the limit of scenarios */
#define SURGE_PERCENT_MAX 999

static struct import_job *job_of(const struct manifest_field *field)
{
    return field->document->job;
}

void manifest_refuse(const struct manifest_field *field, const char *cause)
{
    const struct manifest_document *document = field->document;
    const struct manifest_field *keyed = field;
    while (keyed->parent != NULL && (keyed->key == NULL || keyed->value == NULL)) {
        keyed = keyed->parent;
    }
    struct import_place place =
        keyed->parent == NULL
            ? document->item.place
            : import_item_place(&document->item, keyed->parent->value, keyed->key);
    if (json_is_string(field->value) && strstr(json_string_value(field->value), "{{") != NULL) {
        (void)import_fail(document->job, place, IMPORT_HELM_ADVICE);
    }
    (void)import_fail(document->job, place, "%s %s: %s %s", document->kind, document->name,
                      field->path, cause);
}

/* ---- Places ---------------------------------------------------------------------------------- */

static const struct manifest_field *keep(struct manifest_field field)
{
    struct manifest_field *copy = import_allocate(field.document->job, sizeof *copy);
    *copy = field;
    copy->value = json_is_null(field.value) ? NULL : field.value;
    return copy;
}

const struct manifest_field *manifest_root(struct manifest_document *document)
{
    return keep((struct manifest_field){document, NULL, NULL, "", document->item.value});
}

const struct manifest_field *manifest_member(const struct manifest_field *object, const char *key)
{
    struct import_job *job = job_of(object);
    if (object->value != NULL && !json_is_object(object->value)) {
        manifest_refuse(object, "is no mapping");
    }
    const char *name = import_name(job, key);
    const char *path =
        object->parent == NULL ? name : import_format(job, "%s.%s", object->path, name);
    return keep((struct manifest_field){object->document, object, name, path,
                                        json_object_get(object->value, key)});
}

const struct manifest_field *manifest_at(const struct manifest_field *from, const char *path)
{
    while (*path != '\0') {
        int length = (int)strcspn(path, ".");
        from = manifest_member(from, import_format(job_of(from), "%.*s", length, path));
        path += length + (path[length] == '.');
    }
    return from;
}

size_t manifest_length(const struct manifest_field *list)
{
    if (list->value != NULL && !json_is_array(list->value)) {
        manifest_refuse(list, "is no list");
    }
    return json_array_size(list->value);
}

const struct manifest_field *manifest_element(const struct manifest_field *list, size_t index)
{
    struct import_job *job = job_of(list);
    json_t *value = json_array_get(list->value, index);
    const char *name = import_text(value, "name");
    name = *name == '\0' ? import_text(value, "metadata.name") : name;
    const char *path = *name == '\0'
                           ? import_format(job, "%s[%zu]", list->path, index)
                           : import_format(job, "%s[%s]", list->path, import_name(job, name));
    return keep((struct manifest_field){list->document, list, NULL, path, value});
}

const struct manifest_field *manifest_find(const struct manifest_field *list, const json_t *value)
{
    size_t index = 0, count = manifest_length(list);
    while (index < count && json_array_get(list->value, index) != value) {
        index += 1;
    }
    return manifest_element(list, index);
}

/* ---- Marks ----------------------------------------------------------------------------------- */

enum manifest_mark manifest_mark_of(const struct manifest_field *field)
{
    const enum manifest_mark *mark =
        rp_table_get(&field->document->marks, rp_view_text(field->path));
    return mark == NULL ? MANIFEST_UNTOUCHED : *mark;
}

void manifest_take(const struct manifest_field *field)
{
    if (field->value == NULL) {
        return;
    }
    for (enum manifest_mark mark = MANIFEST_TAKEN; field != NULL && manifest_mark_of(field) < mark;
         field = field->parent, mark = MANIFEST_OPENED) {
        enum manifest_mark *kept = import_allocate(job_of(field), sizeof *kept);
        *kept = mark;
        import_put(&field->document->marks, rp_view_text(field->path), kept);
    }
}

/* ---- Values ---------------------------------------------------------------------------------- */

int64_t manifest_number(const struct manifest_field *field, int64_t missing)
{
    json_int_t number = json_integer_value(field->value);
    if (field->value == NULL) {
        return missing;
    }
    if (!json_is_integer(field->value) || number < 0 || number > INT32_MAX) {
        manifest_refuse(field, "is no whole number from 0 to 2147483647");
        return missing;
    }
    manifest_take(field);
    return number;
}

const char *manifest_lua_number(const struct manifest_field *field)
{
    int64_t number = manifest_number(field, -1);
    return number < 0 ? NULL : import_format(job_of(field), "%" PRId64, number);
}

const char *manifest_lua_amount(const struct manifest_field *field)
{
    const char *text = json_string_value(field->value);
    if (text == NULL) {
        int64_t count = manifest_number(field, -1);
        return count < 0
                   ? NULL
                   : import_format(job_of(field), "%" PRId64, count < PODS_MAX ? count : PODS_MAX);
    }
    size_t length = strspn(text, "0123456789");
    long percent = length == 0 || length > 3 ? -1 : strtol(text, NULL, 10);
    const long percent_max = strcmp(field->key, "maxSurge") == 0 ? SURGE_PERCENT_MAX : 100;
    if (percent < 0 || percent > percent_max || strcmp(text + length, "%") != 0) {
        manifest_refuse(field,
                        import_format(job_of(field),
                                      "is neither a number nor a percentage from 0%% to %ld%%",
                                      percent_max));
        return NULL;
    }
    manifest_take(field);
    return import_format(job_of(field), "\"%ld%%\"", percent);
}

/* In the largest unit that it is a whole number of. */
static const char *size_text(struct import_job *job, uint64_t size_bytes)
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

const char *manifest_lua_size(const struct manifest_field *field)
{
    struct import_job *job = job_of(field);
    if (field->value == NULL) {
        return NULL;
    }
    const char *text = json_is_number(field->value)
                           ? import_format(job, "%.0f", json_number_value(field->value))
                           : json_string_value(field->value);
    uint64_t size_bytes = 0;
    if (text == NULL || !import_parse_quantity(text, &size_bytes)) {
        manifest_refuse(field, "is no quantity of Kubernetes below 8Ei, such as 10Gi or 500M");
        return NULL;
    }
    if (size_bytes == 1 && strchr(text, 'm') != NULL) {
        manifest_refuse(field, "is no more than a byte: m means thousandths, M millions");
    }
    manifest_take(field);
    return size_bytes == 0 ? NULL : size_text(job, size_bytes);
}

const char *manifest_lua_word(const struct manifest_field *field, const char *first,
                              const char *second)
{
    const char *word = json_string_value(field->value);
    if (field->value == NULL || (word != NULL && *word == '\0')) {
        return NULL;
    }
    if (word == NULL || (strcmp(word, first) != 0 && strcmp(word, second) != 0)) {
        manifest_refuse(field, import_format(job_of(field), "is neither %s nor %s", first, second));
        return NULL;
    }
    manifest_take(field);
    return import_lua_string(job_of(field), word);
}
