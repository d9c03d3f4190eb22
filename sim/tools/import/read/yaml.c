/* Converts YAML to JSON values as Kubernetes does. An alias shares the value of its anchor, but counts against the
 * limits as if it were expanded. If a key occurs twice, the later one wins. */
#include <stdio.h>
#include <stdlib.h>
#include <yaml.h>

#include "protocol/base/quantity.h"
#include "sim/tools/import/read/items.h"

#define DEPTH_MAX      100
#define SOURCE_BYTES   256
#define RESOLVED_TAGS  YAML_INT_TAG " " YAML_FLOAT_TAG " " YAML_BOOL_TAG " " YAML_NULL_TAG
#define NO_BREAK_SPACE "\xC2\xA0"
#define BAD_INDENT     "the indentation has %s; indent with plain spaces"

/* A recent line whose indentation has a character that looks like a space. */
struct odd_indent {
    size_t line;
    const char *name;
};

struct yaml_reader {
    struct import_reader *items;
    struct import_input *input;
    yaml_parser_t parser;
    yaml_event_t event; /* owned; the current event */
    json_t *anchors;    /* owned; name -> [value, text bytes, value count, nesting depth] */
    struct import_item_size anchored; /* the size of all anchored values of the document */
    size_t fed_line;                  /* the line that the parser gets next */
    size_t fed_bytes;                 /* the bytes passed to libyaml since the current item began */
    size_t deepest;                   /* the maximum nesting depth within the current value */
    size_t braces_line; /* the last line with "{{" (a sign of a Helm template), or 0 */
    struct odd_indent odd_indents[8]; /* by line number, modulo the length */
    int last_byte;
    bool is_list, has_content, has_comment;
    char source[SOURCE_BYTES]; /* the path in the last "# Source:" comment */
    size_t source_line;        /* the line of that comment */
};

static struct import_file_location current_event_location(const struct yaml_reader *reader)
{
    return (struct import_file_location){reader->input->place.file,
                                         reader->event.start_mark.line + 1};
}

/* Keeps the path if the line is the comment with which Helm names a template. The path has only harmless characters. */
static void note_source(struct yaml_reader *reader, const unsigned char *line, size_t length_bytes)
{
    char text[SOURCE_BYTES];
    if (length_bytes > 0 && length_bytes < sizeof text && line[0] == '#') {
        memcpy(text, line, length_bytes);
        text[length_bytes] = '\0';
        if (sscanf(text, "# Source: %255[A-Za-z0-9_./-]", reader->source) == 1) {
            reader->source_line = reader->fed_line - 1;
        }
    }
}

/* Returns the name of the character at `text` if it looks like a space but cannot indent YAML, or else NULL. */
static const char *odd_space_name(const char *text)
{
    if (import_starts_with(text, NO_BREAK_SPACE)) {
        return "a no-break space (U+00A0)";
    }
    return *text == '\t' ? "a tab" : NULL;
}

static struct odd_indent *odd_indent_slot(struct yaml_reader *reader, size_t line)
{
    return &reader->odd_indents[line % (sizeof reader->odd_indents / sizeof *reader->odd_indents)];
}

/* Inspects the line that is fed next. A tab is valid in a block scalar, so it is reported only with a syntax error. */
static void note_odd_indent(struct yaml_reader *reader)
{
    const char *text = import_input_peek_text(reader->input);
    const size_t line = reader->input->place.line;
    *odd_indent_slot(reader, line) =
        (struct odd_indent){line, odd_space_name(text + strspn(text, " -"))};
}

/* Fails the job and returns true if the indentation of this line has an odd character. */
static bool fail_if_oddly_indented(struct yaml_reader *reader, size_t line)
{
    const struct odd_indent *indent = odd_indent_slot(reader, line);
    const struct import_file_location place = {reader->input->place.file, line};
    return indent->line == line && indent->name != NULL &&
           !import_fail(reader->items->job, place, "not valid YAML: " BAD_INDENT, indent->name);
}

/* Feeds libyaml one line per call, so that `braces_line` (the last line with "{{") stays close to the line that is
 * being parsed. */
static int feed_yaml_parser(void *context, unsigned char *buffer, size_t room_bytes,
                            size_t *length_out)
{
    struct yaml_reader *reader = context;
    size_t length = 0;
    /* Empty lines stand in for dropped logs, so that the parser's line numbers stay right. */
    for (; reader->fed_line < reader->input->place.line && length < room_bytes; length += 1) {
        buffer[length] = '\n';
        reader->fed_line += 1;
    }
    if (reader->last_byte == '\n' || reader->last_byte == 0) {
        note_odd_indent(reader);
    }
    for (int byte = 0; length < room_bytes && byte != '\n';) {
        byte = import_input_next_byte(reader->input);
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
    note_source(reader, buffer, length);
    *length_out = length;
    reader->fed_bytes += length;
    return reader->fed_bytes <= IMPORT_ITEM_BYTES_MAX ||
           import_fail(reader->items->job, reader->items->place, IMPORT_ITEM_TOO_LARGE);
}

static bool fail_syntax(struct yaml_reader *reader, struct import_file_location place,
                        const char *cause)
{
    if (reader->braces_line != 0 && reader->braces_line + 1 >= place.line) {
        place.line = reader->braces_line < place.line ? reader->braces_line : place.line;
        return import_fail_for_helm(reader->items->job, place);
    }
    return import_fail(reader->items->job, place, "not valid YAML: %s", cause);
}

static bool parse_next_event(struct yaml_reader *reader)
{
    yaml_event_delete(&reader->event);
    if (yaml_parser_parse(&reader->parser, &reader->event)) {
        return true;
    }
    if (reader->parser.error == YAML_MEMORY_ERROR) {
        sim_out_of_memory();
    }
    struct import_file_location place = reader->input->place;
    if (reader->parser.error == YAML_READER_ERROR) {
        place.line -= reader->last_byte == '\n';
        return import_fail(reader->items->job, place, "not JSON or YAML text: %s",
                           reader->parser.problem);
    }
    place.line = reader->parser.problem_mark.line + 1;
    if (fail_if_oddly_indented(reader, place.line) ||
        (reader->parser.error == YAML_SCANNER_ERROR && reader->parser.context != NULL &&
         strstr(reader->parser.context, "simple key") != NULL &&
         fail_if_oddly_indented(reader, reader->parser.context_mark.line + 1))) {
        return false;
    }
    return fail_syntax(reader, place, reader->parser.problem);
}

static void begin_item(struct yaml_reader *reader)
{
    json_decref(reader->items->lines);
    reader->items->lines = json_object();
    reader->items->size = (struct import_item_size){0, 0};
    reader->fed_bytes = 0;
    reader->items->place = current_event_location(reader);
}

/* Adds `bytes` and `values` to `size`. Fails the job if the total exceeds the size limit for one object. */
static bool add_size_within_limit(struct yaml_reader *reader, struct import_item_size *size,
                                  size_t bytes, size_t values)
{
    size->text_bytes += bytes;
    size->value_count += values;
    return !import_is_item_too_large(*size) ||
           import_fail(reader->items->job, reader->items->place,
                       IMPORT_ITEM_TOO_LARGE ", with its aliases expanded");
}

/* Records the depth of nesting, and fails the job if it exceeds the limit. */
static bool check_nesting_depth(struct yaml_reader *reader, size_t depth)
{
    reader->deepest = depth > reader->deepest ? depth : reader->deepest;
    return depth <= DEPTH_MAX || import_fail(reader->items->job, current_event_location(reader),
                                             "nested more than %d levels deep", DEPTH_MAX);
}

/* ---- Values: the caller owns each result, which is NULL if the job has failed ---------------- */

/* Returns NULL if the text is not a finite number. Underscores are ignored after the first character. */
static json_t *parse_plain_number(const char *text)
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
    if (rp_quantity_parse_go_integer(rp_view_text(digits), &integer) == 0) {
        return json_integer(integer);
    }
    double number = strtod(digits, &end);
    bool is_decimal = *end == '\0' && strspn(digits, "+-.0123456789eE") == length;
    return is_decimal ? import_new_json_number(number) : NULL;
}

/* Follows YAML 1.1 as far as kubectl does: dates and numbers such as 1:30 stay strings. */
static json_t *parse_plain_scalar(const char *text)
{
    if (*text == '\0' || import_is_in_word_list(text, "~ null Null NULL")) {
        return json_null();
    }
    if (import_is_in_word_list(text, "y Y yes Yes YES on On ON true True TRUE")) {
        return json_true();
    }
    if (import_is_in_word_list(text, "n N no No NO off Off OFF false False FALSE")) {
        return json_false();
    }
    json_t *number = parse_plain_number(text);
    return number != NULL ? number : json_string_nocheck(text);
}

static json_t *read_scalar(struct yaml_reader *reader)
{
    const char *text = (const char *)reader->event.data.scalar.value;
    const char *tag = (const char *)reader->event.data.scalar.tag;
    if (!add_size_within_limit(reader, &reader->items->size, reader->event.data.scalar.length, 0)) {
        return NULL;
    }
    bool is_plain = tag == NULL ? reader->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE
                                : import_is_in_word_list(tag, RESOLVED_TAGS);
    return is_plain ? parse_plain_scalar(text) : json_string_nocheck(text);
}

static size_t anchor_size_field(const json_t *anchor, size_t index)
{
    return (size_t)json_integer_value(json_array_get(anchor, index));
}

static json_t *read_alias(struct yaml_reader *reader, size_t depth)
{
    const char *name = (const char *)reader->event.data.alias.anchor;
    const json_t *anchor = json_object_get(reader->anchors, name);
    if (anchor == NULL) {
        (void)fail_syntax(reader, current_event_location(reader),
                          "an alias refers to an anchor that is undefined or incomplete");
        return NULL;
    }
    bool fits = add_size_within_limit(reader, &reader->items->size, anchor_size_field(anchor, 1),
                                      anchor_size_field(anchor, 2)) &&
                check_nesting_depth(reader, depth + anchor_size_field(anchor, 3));
    return fits ? json_incref(json_array_get(anchor, 0)) : NULL;
}

static json_t *read_value(struct yaml_reader *reader, size_t depth);

/* Reads the elements of a sequence into `array`. If that is NULL, it delivers each element as an item instead. */
static bool read_elements(struct yaml_reader *reader, json_t *array, size_t depth)
{
    bool is_read = true;
    reader->is_list |= array == NULL;
    while (is_read && parse_next_event(reader) && reader->event.type != YAML_SEQUENCE_END_EVENT) {
        if (array == NULL) {
            begin_item(reader);
        }
        json_t *element = read_value(reader, depth + 1);
        is_read = element != NULL && (array == NULL ? import_deliver_item(reader->items, element)
                                                    : json_array_append(array, element) == 0);
        json_decref(element);
    }
    return is_read && reader->event.type == YAML_SEQUENCE_END_EVENT;
}

/* Applies a YAML merge key (`<<`). As in kubectl, and unlike the YAML specification, merged keys override the keys that
 * precede `<<`. Among several merged mappings, the first one wins. */
static bool apply_merge_key(struct yaml_reader *reader, json_t *object, json_t *source)
{
    size_t count = json_is_array(source) ? json_array_size(source) : 1;
    for (size_t index = count; index > 0; index -= 1) {
        json_t *mapping = json_is_array(source) ? json_array_get(source, index - 1) : source;
        if (!json_is_object(mapping)) {
            return fail_syntax(reader, current_event_location(reader), "`<<` merges mappings only");
        }
        (void)json_object_update(object, mapping);
    }
    return true;
}

static bool read_member(struct yaml_reader *reader, json_t *object, const char *key, size_t depth)
{
    const bool is_merge = reader->event.type == YAML_SCALAR_EVENT && strcmp(key, "<<") == 0 &&
                          reader->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
    import_record_key_line(reader->items->lines, object, key, current_event_location(reader).line);
    if (!add_size_within_limit(reader, &reader->items->size, strlen(key), 0) ||
        !parse_next_event(reader)) {
        return false;
    }
    if (depth == 0 && strcmp(key, "items") == 0 &&
        reader->event.type == YAML_SEQUENCE_START_EVENT) {
        reader->items->list = object;
        return read_elements(reader, NULL, 0);
    }
    json_t *value = read_value(reader, depth + 1);
    const bool is_read =
        value != NULL && (is_merge ? apply_merge_key(reader, object, value)
                                   : json_object_set_nocheck(object, key, value) == 0);
    json_decref(value);
    return is_read;
}

/* Returns the text of the current mapping key: a scalar, which may have an anchor, or an alias of a string. Returns
 * NULL for any other kind of key. */
static const char *mapping_key_text(struct yaml_reader *reader)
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

static bool read_members(struct yaml_reader *reader, json_t *object, size_t depth)
{
    while (parse_next_event(reader) && reader->event.type != YAML_MAPPING_END_EVENT) {
        const char *text = mapping_key_text(reader);
        if (text == NULL) {
            return fail_syntax(reader, current_event_location(reader), "a key is not a string");
        }
        /* YAML reads no-break spaces as a part of the key, which then belongs to another mapping. */
        if (import_starts_with(text, NO_BREAK_SPACE) && reader->event.type == YAML_SCALAR_EVENT &&
            reader->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE) {
            return import_fail(reader->items->job, current_event_location(reader), BAD_INDENT,
                               odd_space_name(text));
        }
        char *key = sim_copy_text(text);
        bool is_read = read_member(reader, object, key, depth);
        free(key);
        if (!is_read) {
            return false;
        }
    }
    return reader->event.type == YAML_MAPPING_END_EVENT;
}

static json_t *read_value_content(struct yaml_reader *reader, size_t depth)
{
    if (reader->event.type == YAML_ALIAS_EVENT) {
        return read_alias(reader, depth);
    }
    if (reader->event.type == YAML_SCALAR_EVENT) {
        return read_scalar(reader);
    }
    bool is_mapping = reader->event.type == YAML_MAPPING_START_EVENT;
    json_t *value = is_mapping ? json_object() : json_array();
    bool is_read =
        is_mapping ? read_members(reader, value, depth) : read_elements(reader, value, depth);
    if (depth == 0) {
        is_read = import_end_list(reader->items) && is_read;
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

static json_t *read_anchored_value(struct yaml_reader *reader, size_t depth)
{
    char *name = sim_copy_text(anchor_name(&reader->event));
    const struct import_item_size before = reader->items->size;
    size_t deepest = reader->deepest;
    reader->deepest = depth;
    json_t *value = read_value_content(reader, depth);
    const size_t bytes = reader->items->size.text_bytes - before.text_bytes + strlen(name);
    const size_t values = reader->items->size.value_count - before.value_count + 1;
    const json_int_t height = (json_int_t)(reader->deepest - depth);
    if (value != NULL && add_size_within_limit(reader, &reader->anchored, bytes, values)) {
        json_t *anchor = json_pack("[OIII]", value, (json_int_t)bytes, (json_int_t)values, height);
        (void)json_object_set_new_nocheck(reader->anchors, name, anchor);
    } else {
        json_decref(value);
        value = NULL;
    }
    reader->deepest = deepest > reader->deepest ? deepest : reader->deepest;
    free(name);
    return value;
}

static json_t *read_value(struct yaml_reader *reader, size_t depth)
{
    if (!check_nesting_depth(reader, depth) ||
        !add_size_within_limit(reader, &reader->items->size, 0, 1)) {
        return NULL;
    }
    /* No alias can refer to the outermost value, so its anchor is ignored. */
    bool is_anchored = depth > 0 && anchor_name(&reader->event) != NULL;
    return is_anchored ? read_anchored_value(reader, depth) : read_value_content(reader, depth);
}

/* ---- Documents ------------------------------------------------------------------------------- */

static bool read_document(struct yaml_reader *reader)
{
    const size_t previous_line = reader->items->place.line;
    (void)json_object_clear(reader->anchors);
    reader->anchored = (struct import_item_size){0, 0};
    reader->is_list = false;
    if (!parse_next_event(reader)) {
        return false;
    }
    begin_item(reader);
    /* The parser may reach the next document's comment before this one is delivered. */
    char source[SOURCE_BYTES];
    memcpy(source, reader->source, sizeof source);
    const bool has_source =
        reader->source_line >= previous_line && reader->source_line < reader->items->place.line;
    if (reader->event.type == YAML_SEQUENCE_START_EVENT) {
        reader->has_content = true;
        return read_elements(reader, NULL, 0);
    }
    json_t *value = read_value(reader, 0);
    bool is_empty = json_is_null(value); /* Helm prints empty documents. */
    reader->items->template = has_source ? source : NULL;
    bool is_read =
        value != NULL && (is_empty || reader->is_list || import_deliver_item(reader->items, value));
    reader->items->template = NULL;
    reader->has_content = reader->has_content || !is_empty;
    json_decref(value);
    return is_read;
}

void import_read_yaml(struct import_reader *items)
{
    struct yaml_reader reader = {
        .items = items, .input = items->input, .anchors = json_object(), .fed_line = 1};
    if (!yaml_parser_initialize(&reader.parser)) {
        sim_out_of_memory();
    }
    yaml_parser_set_input(&reader.parser, feed_yaml_parser, &reader);
    yaml_parser_set_encoding(&reader.parser, YAML_UTF8_ENCODING);
    while (parse_next_event(&reader) && reader.event.type != YAML_STREAM_END_EVENT) {
        if (reader.event.type == YAML_DOCUMENT_START_EVENT && !read_document(&reader)) {
            break;
        }
    }
    /* A manifest file that has only comments is not an error, because kubectl accepts it. */
    if (!reader.has_content && !(items->consumer.source == NULL && reader.has_comment)) {
        (void)import_fail(items->job, (struct import_file_location){items->place.file, 0},
                          "the file is empty");
    }
    yaml_event_delete(&reader.event);
    yaml_parser_delete(&reader.parser);
    json_decref(reader.anchors);
    json_decref(items->lines);
}
