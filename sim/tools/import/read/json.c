/* Reads JSON. Jansson parses only whole values, so this file splits the outermost object and its `items`, and passes
 * their members to Jansson one at a time. */
#include <stdlib.h>

#include "sim/tools/import/read/items.h"

struct json_reader {
    struct import_reader *items;
    struct import_input *input;
    bool is_word;      /* the current value is a number, true, false or null */
    bool is_truncated; /* the file ended within the current value */
};

static void begin_item(struct json_reader *reader)
{
    reader->items->place = reader->input->place;
    reader->items->size = (struct import_item_size){0, 0};
}

static bool is_blank(int byte)
{
    return byte == ' ' || byte == '\n' || byte == '\t';
}

static int peek_token(struct json_reader *reader)
{
    while (is_blank(import_input_peek(reader->input))) {
        (void)import_input_next_byte(reader->input);
    }
    return import_input_peek(reader->input);
}

static bool consume_token_if(struct json_reader *reader, int token)
{
    return peek_token(reader) == token && import_input_next_byte(reader->input) == token;
}

static bool fail_syntax(struct json_reader *reader, const char *cause)
{
    struct import_job *job = reader->items->job;
    if (import_is_item_too_large(reader->items->size)) {
        return import_fail(job, reader->items->place, IMPORT_ITEM_TOO_LARGE);
    }
    if (reader->is_truncated) {
        return import_fail(job, reader->input->place,
                           "the JSON is incomplete: the file is truncated");
    }
    return import_fail(job, reader->input->place, "not valid JSON: %s", cause);
}

static bool fail_expected(struct json_reader *reader, const char *cause)
{
    reader->is_truncated = peek_token(reader) == IMPORT_END;
    return fail_syntax(reader, cause);
}

/* Feeds Jansson in pieces within which no value can end, because Jansson discards bytes that it has read ahead.
 * Jansson would read past a number or keyword to find its end, so this function reports end of input there. */
static size_t feed_json_parser(void *buffer, size_t room_bytes, void *context)
{
    struct json_reader *reader = context;
    struct import_item_size *size = &reader->items->size;
    const int next = reader->is_word ? import_input_peek(reader->input) : 0;
    if (next == ',' || next == '}' || next == ']' || is_blank(next)) {
        return 0;
    }
    size_t length =
        reader->is_word ? 0 : import_input_next_plain_text(reader->input, buffer, room_bytes);
    if (length == 0) {
        const int byte = import_input_next_byte(reader->input);
        reader->is_truncated = byte == IMPORT_END;
        size->value_count += byte == ',' || byte == '{' || byte == '[';
        *(char *)buffer = (char)byte;
        length = 1;
    }
    size->text_bytes += length;
    return reader->is_truncated || import_is_item_too_large(*size) ? 0 : length;
}

/* Jansson reads all numbers as reals, so that none is too large. This turns whole numbers back into integers. */
static void restore_integers(json_t *value)
{
    for (size_t index = 0; index < json_array_size(value); index += 1) {
        json_t *element = json_array_get(value, index);
        restore_integers(element);
        if (json_is_real(element)) {
            (void)json_array_set_new(value, index,
                                     import_new_json_number(json_real_value(element)));
        }
    }
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        json_t *member = json_object_iter_value(at);
        restore_integers(member);
        if (json_is_real(member)) {
            (void)json_object_iter_set_new(value, at,
                                           import_new_json_number(json_real_value(member)));
        }
    }
}

/* Returns a value that the caller owns, or NULL after failing the job. */
static json_t *read_value(struct json_reader *reader)
{
    int first = peek_token(reader);
    reader->is_word = first != '{' && first != '[' && first != '"';
    reader->items->size.value_count += 1;
    json_error_t error;
    json_t *value = json_load_callback(feed_json_parser, reader,
                                       JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK | JSON_ALLOW_NUL |
                                           JSON_DECODE_INT_AS_REAL,
                                       &error);
    if (value == NULL) {
        /* The rest of the message quotes the file, which may hold a secret. */
        char *quotation = strstr(error.text, " near ");
        *(quotation != NULL ? quotation : strchr(error.text, '\0')) = '\0';
        (void)fail_syntax(reader, error.text);
    }
    return value;
}

static bool deliver_json_item(struct json_reader *reader, json_t *value)
{
    restore_integers(value);
    return import_deliver_item(reader->items, value);
}

/* Reads a list whose opening bracket has been consumed. */
static bool read_list(struct json_reader *reader)
{
    if (consume_token_if(reader, ']')) {
        return true;
    }
    do {
        (void)peek_token(reader);
        begin_item(reader);
        json_t *value = read_value(reader);
        bool is_delivered = value != NULL && deliver_json_item(reader, value);
        json_decref(value);
        if (!is_delivered) {
            return false;
        }
    } while (consume_token_if(reader, ','));
    return consume_token_if(reader, ']') || fail_expected(reader, "',' or ']' expected");
}

static bool read_member_value(struct json_reader *reader, json_t *object, const char *key,
                              bool *is_list_out)
{
    if (!consume_token_if(reader, ':')) {
        return fail_expected(reader, "':' expected");
    }
    if (strcmp(key, "items") == 0) {
        *is_list_out = true;
        if (consume_token_if(reader, '[')) {
            reader->items->list = object;
            return read_list(reader);
        }
        if (peek_token(reader) != 'n') {
            return fail_expected(reader, "the list of `items` expected");
        }
    }
    json_t *value = read_value(reader);
    return value != NULL && json_object_set_new_nocheck(object, key, value) == 0;
}

/* Reads an object whose opening brace has been consumed. */
static bool read_members(struct json_reader *reader, json_t *object, bool *is_list_out)
{
    if (consume_token_if(reader, '}')) {
        return true;
    }
    do {
        if (peek_token(reader) != '"') {
            return fail_expected(reader, "a key in quotation marks expected");
        }
        json_t *key = read_value(reader);
        bool is_read =
            key != NULL && read_member_value(reader, object, json_string_value(key), is_list_out);
        json_decref(key);
        if (!is_read) {
            return false;
        }
    } while (consume_token_if(reader, ','));
    return consume_token_if(reader, '}') || fail_expected(reader, "',' or '}' expected");
}

static bool read_top_level_value(struct json_reader *reader)
{
    begin_item(reader);
    if (consume_token_if(reader, '[')) {
        return read_list(reader);
    }
    if (!consume_token_if(reader, '{')) {
        return fail_expected(reader, "'{' or the end of the file expected");
    }
    json_t *object = json_object();
    bool is_list = false;
    bool is_read =
        read_members(reader, object, &is_list) && (is_list || deliver_json_item(reader, object));
    is_read = import_end_list(reader->items) && is_read;
    json_decref(object);
    return is_read;
}

/* In a log file, skips a plain-text line, or the text before a JSON event on its line. Returns false if JSON comes
 * next. */
static bool skip_log_text(struct json_reader *reader)
{
    static const char blanks[] = " \t\r\n";
    struct import_input *input = reader->input;
    const char *text = import_input_peek_text(input);
    if (*text == '{' || *text == '[') {
        char second = text[1 + strspn(text + 1, blanks)];
        if (second == '\0' || strchr(*text == '{' ? "\"}" : "{]", second) != NULL) {
            return false;
        }
    }
    char *line = sim_copy_view(rp_view_make(text, strcspn(text, "\r\n")));
    const bool has_event =
        strstr(line, "\"involvedObject\"") != NULL || strstr(line, "\"regarding\"") != NULL;
    const char *brace = strstr(line, "{\"");
    const size_t prefix_bytes = brace == NULL ? 0 : (size_t)(brace - line);
    /* Do not skip a JSON fragment or a kubectl error: either means that events are missing. */
    const bool is_fatal = (has_event && brace == NULL) || strchr("\",]}", *line) != NULL ||
                          import_starts_with(line, "Error from server");
    free(line);
    if (is_fatal) {
        return false;
    }
    if (!has_event) {
        import_count_skipped_line(reader->items->consumer.source, input->place.line);
    }
    for (size_t count = 0; !has_event || count < prefix_bytes; count += 1) {
        int byte = import_input_next_byte(input);
        if (byte == '\n' || byte == IMPORT_END) {
            break;
        }
    }
    return true;
}

void import_read_json(struct import_reader *items)
{
    struct json_reader reader = {.items = items, .input = items->input};
    for (bool is_valid = true; is_valid && peek_token(&reader) != IMPORT_END;) {
        is_valid = (items->consumer.source != NULL && skip_log_text(&reader)) ||
                   read_top_level_value(&reader);
    }
}
