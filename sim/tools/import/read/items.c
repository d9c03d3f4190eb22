#include "sim/tools/import/read/items.h"

#include <stdlib.h>

#define LINE_KEY_BYTES (sizeof(uintptr_t) + 64)
#define VALUE_BYTES    256 /* the most that a value and its line number take in memory */

#define OBJECT_COMMANDS                                                                            \
    "use `kubectl get statefulsets,deployments,pdb,services,configmaps -o yaml` for a rollout, "   \
    "or `kubectl get events -o json` with --events and `kubectl get pods -o json` with --pods "    \
    "for an incident"

static bool is_kubectl_diagnostic(const char *line)
{
    static const char *const beginnings[] = {"Warning: ",
                                             "WARNING: ",
                                             "error: ",
                                             "Error: ",
                                             "Error from server",
                                             "No resources found",
                                             "Unable to connect",
                                             "The connection to the server",
                                             NULL};
    for (size_t index = 0; beginnings[index] != NULL; index += 1) {
        if (import_starts_with(line, beginnings[index])) {
            return true;
        }
    }
    /* A line of kubectl's log begins with the level and the day, as in "E0314 ". */
    return strspn(line, "IWEF") == 1 && strspn(line + 1, IMPORT_DIGITS) == 4 && line[5] == ' ';
}

/* Returns advice if the text begins with terminal output that was saved along with the objects, or else NULL. */
static const char *diagnose_stray_output(const char *text, size_t *line_out)
{
    for (*line_out = 1; *text == ' ' || *text == '\r' || *text == '\n'; text += 1) {
        *line_out += *text == '\n';
    }
    if (is_kubectl_diagnostic(text)) {
        return "this is a message from kubectl or Helm, not an object; remove it, or save the "
               "output without 2>&1";
    }
    const char *json = strstr(text, "\n{"), *marker = strstr(text, "---");
    bool is_stray = strspn(text, "{[#") == 0 && json != NULL && strspn(json + 2, "\"\r\n") > 0 &&
                    (marker == NULL || marker > json);
    return is_stray ? "this text precedes the JSON; remove it" : NULL;
}

static bool has_line_starting_with(const char *text, const char *beginning)
{
    for (; *text != '\0'; text += strspn(text, "\r\n")) {
        if (import_starts_with(text, beginning)) {
            return true;
        }
        text += strcspn(text, "\r\n");
    }
    return false;
}

static bool is_yaml(const char *text)
{
    return has_line_starting_with(text, "apiVersion:") || has_line_starting_with(text, "kind:") ||
           has_line_starting_with(text, "items:") || has_line_starting_with(text, "- ") ||
           has_line_starting_with(text, "involvedObject:") ||
           has_line_starting_with(text, "regarding:");
}

/* Recognizes the output of kubectl that is meant for people. Returns advice, or NULL for any other text. */
static const char *diagnose_unsupported_format(const char *text, bool is_incident)
{
    if (has_line_starting_with(text, "Name:  ") && (has_line_starting_with(text, "Namespace:  ") ||
                                                    has_line_starting_with(text, "Labels:  "))) {
        return "this is the output of `kubectl describe`, which lacks exact times and "
               "fields; " OBJECT_COMMANDS;
    }
    if (import_has_event_table_row(text)) {
        return is_incident ? NULL : "this is a table of events; read it with --events";
    }
    if (has_line_starting_with(text, "NAME  ") || has_line_starting_with(text, "NAMESPACE  ") ||
        has_line_starting_with(text, "LAST SEEN  ")) {
        return "this is a table of `kubectl get` that cannot be read; " OBJECT_COMMANDS;
    }
    return NULL;
}

/* Reads YAML. A kubectl warning or error at the top of the file is reported only if parsing fails, since such a line
 * may parse as a harmless key. */
static void read_yaml(struct import_reader *reader)
{
    struct import_file_location place = reader->place;
    const char *stray = diagnose_stray_output(import_input_peek_text(reader->input), &place.line);
    import_read_yaml(reader);
    if (stray != NULL && import_has_failed(reader->job)) {
        reader->job->result->error[0] = '\0';
        (void)import_fail(reader->job, place, "%s", stray);
        reader->input->has_dumped_logs = false; /* The stray line is the error to report. */
    }
}

bool import_read_items(struct import_job *job, const struct import_file *file,
                       struct import_item_consumer consumer)
{
    const struct import_file_location whole = {file->name, 0};
    struct import_input input = {.job = job, .stream = file->stream, .place = {whole.file, 1}};
    struct import_reader reader = {
        .job = job, .consumer = consumer, .input = &input, .place = input.place};
    const bool is_json = import_input_is_json(&input), is_incident = consumer.source != NULL;
    const char *text = import_input_peek_text(&input);
    const bool is_other = !is_json && !is_yaml(text);
    const char *advice = is_other ? diagnose_unsupported_format(text, is_incident) : NULL;
    const bool is_log = is_other && is_incident &&
                        (has_line_starting_with(text, "{") || strstr(text, "{\"") != NULL);
    if (advice != NULL) {
        (void)import_fail(job, whole, "%s%s", advice, import_events_hint(job));
    } else if (is_other && import_has_event_table_row(text)) {
        import_read_event_table(&reader);
    } else if (is_json || is_log) {
        import_read_json(&reader);
    } else {
        read_yaml(&reader);
    }
    if (input.has_dumped_logs && !is_incident) {
        job->result->error[0] = '\0';
        return import_fail(job, whole,
                           "this is the output of `kubectl cluster-info dump`, which has no "
                           "StatefulSets; read its incident with --events, or %s%s",
                           OBJECT_COMMANDS, import_events_hint(job));
    }
    return !import_has_failed(job);
}

void import_count_skipped_line(struct import_event_file_info *source, size_t line)
{
    if (source->skipped_count++ == 0) {
        source->first_skipped_line = line;
    }
}

/* ---- Lists ----------------------------------------------------------------------------------- */

static bool is_list_kind(const char *kind)
{
    size_t length = strlen(kind);
    return length >= 4 && strcmp(kind + length - 4, "List") == 0;
}

/* Sets an item's missing `kind` from its typed list, such as a StatefulSetList. Returns false if the list's kind has
 * not been read yet. Events and pods are recognized by their fields, since their lists may be too long to buffer. */
static bool inherit_kind_from_list(json_t *item, const json_t *list)
{
    const char *kind = import_json_string(list, "kind");
    size_t length = is_list_kind(kind) ? strlen(kind) - 4 : 0;
    if (!json_is_object(item) || *import_json_string(item, "kind") != '\0') {
        return true;
    }
    if (length == 0) {
        return import_json_at_path(item, "involvedObject") != NULL ||
               import_json_at_path(item, "regarding") != NULL ||
               import_json_at_path(item, "spec.containers") != NULL;
    }
    (void)json_object_set_new(item, "kind", json_stringn_nocheck(kind, length));
    if (import_json_at_path(item, "apiVersion") == NULL &&
        import_json_at_path(list, "apiVersion") != NULL) {
        (void)json_object_set(item, "apiVersion", import_json_at_path(list, "apiVersion"));
    }
    return true;
}

static void pass_item_to_consumer(struct import_reader *reader,
                                  const struct import_parsed_object *item, const json_t *list)
{
    const json_t *elements = json_object_get(item->value, "items");
    if (import_has_failed(reader->job)) {
        return;
    }
    (void)inherit_kind_from_list(item->value, list);
    if (!json_is_object(item->value)) {
        (void)import_fail(reader->job, item->place,
                          "this is not a Kubernetes object; kubectl prints those with -o json or "
                          "-o yaml");
    } else if (elements == NULL || !is_list_kind(import_json_string(item->value, "kind"))) {
        reader->consumer.consume(reader->consumer.context, *item);
        (void)import_check_memory(reader->job, item->place);
    } else {
        /* The parsers split the top-level list themselves, so this list is empty, a YAML alias, or nested. */
        for (size_t index = 0; index < json_array_size(elements); index += 1) {
            struct import_parsed_object element = *item;
            element.value = json_array_get(elements, index);
            pass_item_to_consumer(reader, &element, item->value);
        }
    }
}

bool import_deliver_item(struct import_reader *reader, json_t *value)
{
    const struct import_parsed_object item = {
        value, reader->lines, reader->place,
        reader->size.text_bytes + reader->size.value_count * VALUE_BYTES, reader->template};
    if (reader->list == NULL || inherit_kind_from_list(value, reader->list)) {
        pass_item_to_consumer(reader, &item, NULL);
    } else {
        *SIM_APPEND(reader->held) = item;
        json_incref(item.value);
        json_incref(item.lines);
        reader->job->kept_bytes += item.memory_bytes;
    }
    return import_check_memory(reader->job, item.place);
}

bool import_end_list(struct import_reader *reader)
{
    for (size_t index = 0; index < reader->held.count; index += 1) {
        const struct import_parsed_object *item = &reader->held.items[index];
        reader->job->kept_bytes -= item->memory_bytes;
        pass_item_to_consumer(reader, item, reader->list);
        json_decref(item->value);
        json_decref(item->lines);
    }
    free(reader->held.items);
    memset(&reader->held, 0, sizeof reader->held);
    reader->list = NULL;
    return !import_has_failed(reader->job);
}

/* ---- Values ---------------------------------------------------------------------------------- */

json_t *import_new_json_number(double number)
{
    bool is_whole = number > -9e18 && number < 9e18 && number == (double)(json_int_t)number;
    return is_whole ? json_integer((json_int_t)number) : json_real(number);
}

/* Builds the key under which a field's line number is stored. Jansson values cannot hold a line number, so the key uses
 * the object's address. No ordering depends on these addresses. */
static size_t make_line_lookup_key(const json_t *object, const char *key,
                                   char key_out[LINE_KEY_BYTES])
{
    const uintptr_t address = (uintptr_t)object;
    const size_t length = strnlen(key, LINE_KEY_BYTES - sizeof address);
    memcpy(key_out, &address, sizeof address);
    memcpy(key_out + sizeof address, key, length);
    return sizeof address + length;
}

void import_record_key_line(json_t *lines, const json_t *object, const char *key, size_t line)
{
    char name[LINE_KEY_BYTES];
    const size_t length = make_line_lookup_key(object, key, name);
    (void)json_object_setn_new_nocheck(lines, name, length, json_integer((json_int_t)line));
}

struct import_file_location import_key_location(const struct import_parsed_object *item,
                                                const json_t *object, const char *key)
{
    char name[LINE_KEY_BYTES];
    const json_t *line =
        json_object_getn(item->lines, name, make_line_lookup_key(object, key, name));
    return line == NULL
               ? item->place
               : (struct import_file_location){item->place.file, (size_t)json_integer_value(line)};
}
