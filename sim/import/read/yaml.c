/* The events of libyaml become Jansson's values, as Kubernetes makes JSON of YAML. An alias shares the value of its
 * anchor, but counts against the limits as if it were written out. Of two equal keys the later one counts. */
#include <stdlib.h>
#include <yaml.h>

#include "protocol/base/panic.h"
#include "protocol/base/quantity.h"
#include "sim/import/read/items.h"

#define DEPTH_MAX 100

struct size {
    size_t text_bytes, value_count;
};

struct reader {
    struct import_input *input;
    const struct import_taker *taker;
    yaml_parser_t parser;
    yaml_event_t event; /* owned; the one that is being read */
    json_t *anchors;    /* owned; of the document, by name: [value, bytes, values, height] */
    json_t *lines;      /* owned; of the item */
    struct size item, anchored; /* of the item so far; of the values that anchors keep */
    struct import_typed_list list;
    struct import_place item_place;
    size_t fed_line;    /* that the parser gets next */
    size_t fed_bytes;   /* since the item began */
    size_t deepest;     /* level that was reached within the value that is being read */
    size_t braces_line; /* the last one with "{{"; 0: none */
    int last_byte;
    bool is_list, has_content, has_comment;
};

static struct import_place here(const struct reader *reader)
{
    return (struct import_place){reader->input->place.file, reader->event.start_mark.line + 1};
}

/* A line a call, so that `braces_line` is not far ahead of the parser. */
static int feed(void *context, unsigned char *buffer, size_t room_bytes, size_t *length_out)
{
    struct reader *reader = context;
    size_t length = 0;
    /* Empty lines stand in for dropped logs, so that the parser's line numbers stay right. */
    for (; reader->fed_line < reader->input->place.line && length < room_bytes; length += 1) {
        buffer[length] = '\n';
        reader->fed_line += 1;
    }
    for (int byte = 0; length < room_bytes && byte != '\n';) {
        byte = import_input_take(reader->input);
        if (byte == IMPORT_END) {
            break;
        }
        if (byte == '{' && reader->last_byte == '{') {
            reader->braces_line = reader->input->place.line;
        }
        reader->has_comment = reader->has_comment || byte == '#';
        reader->last_byte = byte;
        reader->fed_line += byte == '\n';
        buffer[length++] = (unsigned char)byte;
    }
    *length_out = length;
    reader->fed_bytes += length;
    return reader->fed_bytes <= IMPORT_ITEM_BYTES_MAX ||
           import_fail(reader->input->job, reader->item_place, IMPORT_ITEM_TOO_LARGE);
}

static bool fail_syntax(struct reader *reader, struct import_place place, const char *cause)
{
    if (reader->braces_line != 0 && reader->braces_line + 1 >= place.line) {
        place.line = reader->braces_line < place.line ? reader->braces_line : place.line;
        return import_fail(reader->input->job, place, IMPORT_HELM_ADVICE);
    }
    return import_fail(reader->input->job, place, "not valid YAML: %s", cause);
}

static bool advance(struct reader *reader)
{
    yaml_event_delete(&reader->event);
    if (yaml_parser_parse(&reader->parser, &reader->event)) {
        return true;
    }
    RP_ASSERT(reader->parser.error != YAML_MEMORY_ERROR);
    struct import_place place = reader->input->place;
    if (reader->parser.error == YAML_READER_ERROR) {
        place.line -= reader->last_byte == '\n';
        return import_fail(reader->input->job, place, "no text of JSON or YAML: %s",
                           reader->parser.problem);
    }
    place.line = reader->parser.problem_mark.line + 1;
    return fail_syntax(reader, place, reader->parser.problem);
}

static void begin_item(struct reader *reader)
{
    json_decref(reader->lines);
    reader->lines = json_object();
    RP_ASSERT(reader->lines != NULL);
    reader->item = (struct size){0, 0};
    reader->fed_bytes = 0;
    reader->item_place = here(reader);
}

static bool grow(struct reader *reader, struct size *size, struct size more)
{
    size->text_bytes += more.text_bytes;
    size->value_count += more.value_count;
    return (size->text_bytes <= IMPORT_ITEM_BYTES_MAX &&
            size->value_count <= IMPORT_ITEM_VALUES_MAX) ||
           import_fail(reader->input->job, reader->item_place,
                       IMPORT_ITEM_TOO_LARGE ", with its aliases written out");
}

static bool reach(struct reader *reader, size_t depth)
{
    reader->deepest = depth > reader->deepest ? depth : reader->deepest;
    return depth <= DEPTH_MAX || import_fail(reader->input->job, here(reader),
                                             "nested more than %d levels deep", DEPTH_MAX);
}

/* ---- Values: each is the caller's, and NULL when the job has failed -------------------------- */

/* Each word of `words` has a blank on both sides. */
static bool is_one_of(const char *text, const char *words)
{
    char word[8];
    return strchr(text, ' ') == NULL &&
           snprintf(word, sizeof word, " %s ", text) < (int)sizeof word &&
           strstr(words, word) != NULL;
}

/* Returns NULL if the text is not a number. Underscores are ignored after the first character. */
static json_t *plain_number(const char *text)
{
    char digits[128] = "", *end = NULL;
    size_t length = 0;
    if (strspn(text, "+-.0123456789") == 0 || strlen(text) >= sizeof digits) {
        return NULL;
    }
    for (; *text != '\0'; text += 1) {
        digits[length] = *text;
        length += *text != '_';
    }
    digits[length] = '\0';
    int64_t integer = 0;
    if (rp_quantity_go_integer(rp_view_text(digits), &integer) == 0) {
        return json_integer(integer);
    }
    double number = strtod(digits, &end);
    bool is_decimal = *end == '\0' && strspn(digits, "+-.0123456789eE") == length;
    return is_decimal ? import_number(number) : NULL; /* which is NULL for infinity */
}

/* Follows YAML 1.1 as far as kubectl does: dates and numbers such as 1:30 stay strings. */
static json_t *plain_scalar(const char *text)
{
    if (*text == '\0' || is_one_of(text, " ~ null Null NULL ")) {
        return json_null();
    }
    if (is_one_of(text, " y Y yes Yes YES on On ON true True TRUE ")) {
        return json_true();
    }
    if (is_one_of(text, " n N no No NO off Off OFF false False FALSE ")) {
        return json_false();
    }
    json_t *number = plain_number(text);
    return number != NULL ? number : json_string_nocheck(text);
}

static bool is_resolved_tag(const char *tag)
{
    return strcmp(tag, YAML_INT_TAG) == 0 || strcmp(tag, YAML_FLOAT_TAG) == 0 ||
           strcmp(tag, YAML_BOOL_TAG) == 0 || strcmp(tag, YAML_NULL_TAG) == 0;
}

static json_t *read_scalar(struct reader *reader)
{
    const char *text = (const char *)reader->event.data.scalar.value;
    const char *tag = (const char *)reader->event.data.scalar.tag;
    if (!grow(reader, &reader->item, (struct size){reader->event.data.scalar.length, 0})) {
        return NULL;
    }
    bool is_plain = tag == NULL ? reader->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE
                                : is_resolved_tag(tag);
    json_t *value = is_plain ? plain_scalar(text) : json_string_nocheck(text);
    RP_ASSERT(value != NULL);
    return value;
}

static size_t anchor_figure(const json_t *anchor, size_t index)
{
    return (size_t)json_integer_value(json_array_get(anchor, index));
}

static json_t *read_alias(struct reader *reader, size_t depth)
{
    const char *name = (const char *)reader->event.data.alias.anchor;
    const json_t *anchor = json_object_get(reader->anchors, name);
    if (anchor == NULL) {
        (void)fail_syntax(reader, here(reader), "an alias without a finished anchor before it");
        return NULL;
    }
    struct size size = {anchor_figure(anchor, 1), anchor_figure(anchor, 2)};
    bool fits =
        grow(reader, &reader->item, size) && reach(reader, depth + anchor_figure(anchor, 3));
    return fits ? json_incref(json_array_get(anchor, 0)) : NULL;
}

static json_t *read_value(struct reader *reader, size_t depth);

static bool read_elements(struct reader *reader, json_t *array, size_t depth)
{
    while (advance(reader) && reader->event.type != YAML_SEQUENCE_END_EVENT) {
        json_t *element = read_value(reader, depth + 1);
        if (element == NULL) {
            return false;
        }
        RP_ASSERT(json_array_append_new(array, element) == 0);
    }
    return reader->event.type == YAML_SEQUENCE_END_EVENT;
}

static bool deliver(struct reader *reader, json_t *value)
{
    const struct import_item item = {
        .value = value,
        .lines = reader->lines,
        .place = reader->item_place,
        .memory_bytes = import_item_memory(reader->item.text_bytes, reader->item.value_count),
    };
    return import_deliver_element(reader->input->job, reader->taker, &reader->list, &item);
}

/* A sequence whose elements are items. */
static bool read_list(struct reader *reader)
{
    while (advance(reader) && reader->event.type != YAML_SEQUENCE_END_EVENT) {
        begin_item(reader);
        json_t *value = read_value(reader, 1);
        bool is_taken = value != NULL && deliver(reader, value);
        json_decref(value);
        if (!is_taken) {
            return false;
        }
    }
    reader->is_list = true;
    return reader->event.type == YAML_SEQUENCE_END_EVENT;
}

/* In kubectl, `<<` overrides the keys that stand before it, though YAML says otherwise. Of several merged mappings the
 * first one counts. */
static bool merge(struct reader *reader, json_t *object, json_t *source)
{
    size_t count = json_is_array(source) ? json_array_size(source) : 1;
    for (size_t index = count; index > 0; index -= 1) {
        json_t *mapping = json_is_array(source) ? json_array_get(source, index - 1) : source;
        if (!json_is_object(mapping)) {
            return fail_syntax(reader, here(reader), "`<<` merges mappings only");
        }
        RP_ASSERT(json_object_update(object, mapping) == 0);
    }
    return true;
}

static bool read_member(struct reader *reader, json_t *object, const char *key, size_t depth)
{
    const bool is_merge = reader->event.type == YAML_SCALAR_EVENT && strcmp(key, "<<") == 0 &&
                          reader->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
    import_note_line(reader->lines, object, key, here(reader).line);
    if (!grow(reader, &reader->item, (struct size){strlen(key), 0}) || !advance(reader)) {
        return false;
    }
    if (depth == 0 && strcmp(key, "items") == 0 &&
        reader->event.type == YAML_SEQUENCE_START_EVENT) {
        reader->list.head = object;
        return read_list(reader);
    }
    json_t *value = read_value(reader, depth + 1);
    bool is_read = value != NULL;
    if (is_read && is_merge) {
        is_read = merge(reader, object, value);
    } else if (is_read) {
        RP_ASSERT(json_object_set_nocheck(object, key, value) == 0);
    }
    json_decref(value);
    return is_read;
}

/* A key may have an anchor, or be an alias of a string. Returns NULL for any other key. */
static const char *key_text(struct reader *reader)
{
    if (reader->event.type == YAML_ALIAS_EVENT) {
        const char *name = (const char *)reader->event.data.alias.anchor;
        return json_string_value(json_array_get(json_object_get(reader->anchors, name), 0));
    }
    if (reader->event.type != YAML_SCALAR_EVENT) {
        return NULL;
    }
    if (reader->event.data.scalar.anchor != NULL) {
        json_decref(read_value(reader, 1));
    }
    return (const char *)reader->event.data.scalar.value;
}

static bool read_members(struct reader *reader, json_t *object, size_t depth)
{
    while (advance(reader) && reader->event.type != YAML_MAPPING_END_EVENT) {
        const char *text = key_text(reader);
        if (text == NULL) {
            return fail_syntax(reader, here(reader), "a key that is no text");
        }
        char *key = strdup(text);
        RP_ASSERT(key != NULL);
        bool is_read = read_member(reader, object, key, depth);
        free(key);
        if (!is_read) {
            return false;
        }
    }
    return reader->event.type == YAML_MAPPING_END_EVENT;
}

static json_t *read_content(struct reader *reader, size_t depth)
{
    if (reader->event.type == YAML_ALIAS_EVENT) {
        return read_alias(reader, depth);
    }
    if (reader->event.type == YAML_SCALAR_EVENT) {
        return read_scalar(reader);
    }
    bool is_mapping = reader->event.type == YAML_MAPPING_START_EVENT;
    json_t *value = is_mapping ? json_object() : json_array();
    RP_ASSERT(value != NULL);
    bool is_read =
        is_mapping ? read_members(reader, value, depth) : read_elements(reader, value, depth);
    if (depth == 0) {
        is_read = import_end_list(reader->input->job, reader->taker, &reader->list) && is_read;
    }
    if (is_read) {
        return value;
    }
    json_decref(value);
    return NULL;
}

static const char *anchor_name(const yaml_event_t *event)
{
    switch (event->type) {
    case YAML_SCALAR_EVENT: return (const char *)event->data.scalar.anchor;
    case YAML_SEQUENCE_START_EVENT: return (const char *)event->data.sequence_start.anchor;
    case YAML_MAPPING_START_EVENT: return (const char *)event->data.mapping_start.anchor;
    default: return NULL;
    }
}

static json_t *read_anchored(struct reader *reader, size_t depth)
{
    char *name = strdup(anchor_name(&reader->event));
    RP_ASSERT(name != NULL);
    const struct size before = reader->item;
    size_t deepest = reader->deepest;
    reader->deepest = depth;
    json_t *value = read_content(reader, depth);
    struct size size = {reader->item.text_bytes - before.text_bytes + strlen(name),
                        reader->item.value_count - before.value_count + 1};
    if (value != NULL && grow(reader, &reader->anchored, size)) {
        json_t *anchor =
            json_pack("[OIII]", value, (json_int_t)size.text_bytes, (json_int_t)size.value_count,
                      (json_int_t)(reader->deepest - depth));
        RP_ASSERT(json_object_set_new_nocheck(reader->anchors, name, anchor) == 0);
    } else {
        json_decref(value);
        value = NULL;
    }
    reader->deepest = deepest > reader->deepest ? deepest : reader->deepest;
    free(name);
    return value;
}

static json_t *read_value(struct reader *reader, size_t depth)
{
    if (!reach(reader, depth) || !grow(reader, &reader->item, (struct size){0, 1})) {
        return NULL;
    }
    /* Nothing follows the outermost value that could name it. */
    bool is_anchored = depth > 0 && anchor_name(&reader->event) != NULL;
    return is_anchored ? read_anchored(reader, depth) : read_content(reader, depth);
}

/* ---- Documents ------------------------------------------------------------------------------- */

static bool read_document(struct reader *reader)
{
    (void)json_object_clear(reader->anchors);
    reader->anchored = (struct size){0, 0};
    reader->is_list = false;
    if (!advance(reader)) {
        return false;
    }
    begin_item(reader);
    if (reader->event.type == YAML_SEQUENCE_START_EVENT) {
        reader->has_content = true;
        return read_list(reader);
    }
    json_t *value = read_value(reader, 0);
    bool is_empty = json_is_null(value); /* Helm prints such documents */
    bool is_read = value != NULL && (is_empty || reader->is_list || deliver(reader, value));
    reader->has_content = reader->has_content || !is_empty;
    json_decref(value);
    return is_read;
}

static bool read_documents(struct reader *reader)
{
    while (advance(reader) && reader->event.type != YAML_STREAM_END_EVENT) {
        if (reader->event.type == YAML_DOCUMENT_START_EVENT && !read_document(reader)) {
            return false;
        }
    }
    const struct import_place file = {reader->input->place.file, 0};
    /* kubectl accepts a manifest that is commented out. */
    const bool is_commented_out = reader->taker->source == NULL && reader->has_comment;
    return reader->has_content || is_commented_out ||
           import_fail(reader->input->job, file, "the file is empty");
}

bool import_read_yaml(struct import_input *input, const struct import_taker *taker)
{
    struct reader reader = {
        .input = input,
        .taker = taker,
        .anchors = json_object(),
        .item_place = input->place,
        .fed_line = input->place.line,
    };
    RP_ASSERT(reader.anchors != NULL);
    RP_ASSERT(yaml_parser_initialize(&reader.parser));
    yaml_parser_set_input(&reader.parser, feed, &reader);
    yaml_parser_set_encoding(&reader.parser, YAML_UTF8_ENCODING);
    bool is_read = read_documents(&reader);
    yaml_event_delete(&reader.event);
    yaml_parser_delete(&reader.parser);
    json_decref(reader.anchors);
    json_decref(reader.lines);
    return is_read;
}
