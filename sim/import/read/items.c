#include "sim/import/read/items.h"

#include "protocol/base/panic.h"
#include "sim/import/value.h"

#define LINE_KEY_BYTES 96
#define VALUE_BYTES    256 /* what Jansson takes for a value and its line, at most */

static bool is_message(const char *line)
{
    static const char *const beginnings[] = {"Warning: ",         "WARNING: ",
                                             "error: ",           "Error: ",
                                             "Error from server", "No resources found",
                                             "Unable to connect", "The connection to the server"};
    for (size_t index = 0; index < IMPORT_ROWS(beginnings); index += 1) {
        if (import_begins(line, beginnings[index])) {
            return true;
        }
    }
    /* A line of its log begins with the level and the day, as in "E0314 ". */
    return strspn(line, "IWEF") == 1 && strspn(line + 1, "0123456789") == 4 && line[5] == ' ';
}

/* What a terminal shows beside the objects is easily saved with them. NULL: the text does not begin with that. */
static const char *find_stray_line(const char *text, size_t *line_out)
{
    for (*line_out = 1; *text == ' ' || *text == '\r' || *text == '\n'; text += 1) {
        *line_out += *text == '\n';
    }
    if (is_message(text)) {
        return "this is a message of kubectl or Helm, and no object; remove it, or save the output "
               "without 2>&1";
    }
    const char *json = strstr(text, "\n{"), *marker = strstr(text, "---");
    bool is_stray = strspn(text, "{[#") == 0 && json != NULL && strspn(json + 2, "\"\r\n") > 0 &&
                    (marker == NULL || marker > json);
    return is_stray ? "this text stands before the JSON; remove it" : NULL;
}

static bool has_line(const char *text, const char *beginning)
{
    for (; *text != '\0'; text += strspn(text, "\r\n")) {
        if (import_begins(text, beginning)) {
            return true;
        }
        text += strcspn(text, "\r\n");
    }
    return false;
}

static bool is_yaml(const char *text)
{
    return has_line(text, "apiVersion:") || has_line(text, "kind:") || has_line(text, "items:") ||
           has_line(text, "- ") || has_line(text, "involvedObject:") ||
           has_line(text, "regarding:");
}

#define OBJECT_COMMANDS                                                                            \
    "use `kubectl get statefulsets,deployments,pdb,services,configmaps -o yaml` for a rollout, "   \
    "or "                                                                                          \
    "`kubectl get events -o json` with --events and `kubectl get pods -o json` with --pods for "   \
    "an "                                                                                          \
    "incident"

/* Recognizes the output of kubectl that is meant for people. Returns NULL for any other text. */
static const char *find_other_format(const char *text, const struct import_taker *taker)
{
    if (has_line(text, "Name:  ") &&
        (has_line(text, "Namespace:  ") || has_line(text, "Labels:  "))) {
        return "this is the output of `kubectl describe`, which lacks exact times and "
               "fields; " OBJECT_COMMANDS;
    }
    if (import_has_table_row(text)) {
        return taker->source != NULL ? NULL : "this is a table of events; read it with --events";
    }
    if (has_line(text, "NAME  ") || has_line(text, "NAMESPACE  ") ||
        has_line(text, "LAST SEEN  ")) {
        return "this is a table of `kubectl get` that cannot be read; " OBJECT_COMMANDS;
    }
    return NULL;
}

enum format { FORMAT_YAML, FORMAT_JSON, FORMAT_TABLE, FORMAT_OTHER };

/* Fails the job for FORMAT_OTHER. */
static enum format find_format(struct import_input *input, const struct import_taker *taker)
{
    if (import_input_is_json(input)) {
        return FORMAT_JSON;
    }
    const char *text = import_input_ahead(input);
    if (is_yaml(text)) {
        return FORMAT_YAML;
    }
    const char *other = find_other_format(text, taker);
    if (other != NULL) {
        (void)import_fail(input->job, (struct import_place){input->place.file, 0}, "%s", other);
        return FORMAT_OTHER;
    }
    bool is_log = taker->source != NULL && (has_line(text, "{") || strstr(text, "{\"") != NULL);
    return import_has_table_row(text) ? FORMAT_TABLE : is_log ? FORMAT_JSON : FORMAT_YAML;
}

bool import_read_items(struct import_job *job, const struct import_file *file,
                       const struct import_taker *taker)
{
    struct import_input *input = import_input_new(job, file);
    struct import_place place = input->place;
    const char *stray = find_stray_line(import_input_ahead(input), &place.line);
    const enum format format = find_format(input, taker);
    bool is_read = (format == FORMAT_YAML && import_read_yaml(input, taker)) ||
                   (format == FORMAT_JSON && import_read_json(input, taker)) ||
                   (format == FORMAT_TABLE && import_read_table(input, taker));
    /* A message may pass for a key of YAML, and do no harm. */
    if (stray != NULL && format == FORMAT_YAML && import_has_failed(job)) {
        job->result->error[0] = '\0';
        return import_fail(job, place, "%s", stray);
    }
    if (input->has_dumped_logs && taker->source == NULL) {
        job->result->error[0] = '\0';
        return import_fail(job, (struct import_place){place.file, 0},
                           "this is the output of `kubectl cluster-info dump`, which has no "
                           "StatefulSets; read its incident with --events, or " OBJECT_COMMANDS);
    }
    return is_read && !import_has_failed(job);
}

void import_skip(const struct import_taker *taker, size_t line)
{
    if (taker->source->skipped_count++ == 0) {
        taker->source->first_skipped_line = line;
    }
}

/* ---- Lists ----------------------------------------------------------------------------------- */

static bool is_list_kind(const char *kind)
{
    size_t length = strlen(kind);
    return length >= 4 && strcmp(kind + length - 4, "List") == 0;
}

/* Returns false if the item still has no kind. Events and pods are known by their fields, since their lists may be too
 * long to be held back. */
static bool find_kind(json_t *item, const json_t *head)
{
    const char *kind = import_text(head, "kind");
    size_t length = is_list_kind(kind) ? strlen(kind) - 4 : 0;
    if (!json_is_object(item) || *import_text(item, "kind") != '\0') {
        return true;
    }
    if (length == 0) {
        return import_get(item, "involvedObject") != NULL ||
               import_get(item, "regarding") != NULL || import_get(item, "spec.containers") != NULL;
    }
    RP_ASSERT(json_object_set_new(item, "kind", json_stringn_nocheck(kind, length)) == 0);
    if (import_get(item, "apiVersion") == NULL && import_get(head, "apiVersion") != NULL) {
        RP_ASSERT(json_object_set(item, "apiVersion", import_get(head, "apiVersion")) == 0);
    }
    return true;
}

bool import_deliver(struct import_job *job, const struct import_taker *taker,
                    const struct import_item *item)
{
    if (!json_is_object(item->value)) {
        return import_fail(job, item->place,
                           "this is not a Kubernetes object; kubectl prints those with -o json or "
                           "-o yaml");
    }
    const json_t *elements = json_object_get(item->value, "items");
    if (elements == NULL || !is_list_kind(import_text(item->value, "kind"))) {
        return taker->take(taker->context, item) && import_check_memory(job, item->place);
    }
    /* The readers take the outermost list apart. This one is empty, an alias, or inside another. */
    for (size_t index = 0; index < json_array_size(elements); index += 1) {
        struct import_item element = *item;
        element.value = json_array_get(elements, index);
        element.memory_bytes /= json_array_size(elements);
        (void)find_kind(element.value, item->value);
        if (!import_deliver(job, taker, &element)) {
            return false;
        }
    }
    return true;
}

bool import_deliver_element(struct import_job *job, const struct import_taker *taker,
                            struct import_typed_list *list, const struct import_item *item)
{
    if (find_kind(item->value, list->head) || list->head == NULL) {
        return import_deliver(job, taker, item);
    }
    struct import_item *copy = import_allocate(job, sizeof *copy);
    *copy = *item;
    json_incref(copy->value);
    json_incref(copy->lines);
    job->kept_bytes += copy->memory_bytes;
    import_append(job, &list->held, copy);
    return import_check_memory(job, item->place);
}

bool import_end_list(struct import_job *job, const struct import_taker *taker,
                     struct import_typed_list *list)
{
    for (size_t index = 0; index < list->held.count; index += 1) {
        struct import_item *item = list->held.items[index];
        job->kept_bytes -= item->memory_bytes;
        if (!import_has_failed(job)) {
            (void)find_kind(item->value, list->head);
            (void)import_deliver(job, taker, item);
        }
        json_decref(item->value);
        json_decref(item->lines);
    }
    *list = (struct import_typed_list){.head = NULL};
    return !import_has_failed(job);
}

/* ---- Values ---------------------------------------------------------------------------------- */

json_t *import_number(double number)
{
    bool is_whole = number > -9e18 && number < 9e18 && number == (double)(json_int_t)number;
    return is_whole ? json_integer((json_int_t)number) : json_real(number);
}

size_t import_item_memory(size_t text_bytes, size_t value_count)
{
    return text_bytes + value_count * VALUE_BYTES;
}

/* Jansson's values have no room for a line. Their addresses only find it, and decide no order. */
static void line_key(const json_t *object, const char *key, char key_out[LINE_KEY_BYTES])
{
    (void)snprintf(key_out, LINE_KEY_BYTES, "%p %.64s", (const void *)object, key);
}

void import_note_line(json_t *lines, const json_t *object, const char *key, size_t line)
{
    char name[LINE_KEY_BYTES];
    line_key(object, key, name);
    RP_ASSERT(json_object_set_new_nocheck(lines, name, json_integer((json_int_t)line)) == 0);
}

struct import_place import_item_place(const struct import_item *item, const json_t *object,
                                      const char *key)
{
    char name[LINE_KEY_BYTES];
    line_key(object, key, name);
    const json_t *line = json_object_get(item->lines, name);
    return line == NULL ? item->place
                        : (struct import_place){item->place.file, (size_t)json_integer_value(line)};
}
