/* Jansson reads whole values only. So the outermost object and its `items` are taken apart here, and Jansson gets what
 * is in them. */
#include <stdlib.h>

#include "protocol/base/panic.h"
#include "sim/import/read/items.h"
#include "sim/import/value.h"

struct reader {
    struct import_input *input;
    const struct import_taker *taker;
    struct import_typed_list list;
    struct import_place item_place;
    size_t text_bytes, value_count; /* of the item so far */
    bool is_word;                   /* the value is a number, true, false or null */
    bool is_cut;                    /* the file ended within it */
};

static void begin_item(struct reader *reader)
{
    reader->item_place = reader->input->place;
    reader->text_bytes = reader->value_count = 0;
}

static bool is_too_large(const struct reader *reader)
{
    return reader->text_bytes > IMPORT_ITEM_BYTES_MAX ||
           reader->value_count > IMPORT_ITEM_VALUES_MAX;
}

static bool is_blank(int byte)
{
    return byte == ' ' || byte == '\n' || byte == '\t';
}

static int next_sign(struct reader *reader)
{
    while (is_blank(import_input_peek(reader->input))) {
        (void)import_input_take(reader->input);
    }
    return import_input_peek(reader->input);
}

static bool accept(struct reader *reader, int sign)
{
    return next_sign(reader) == sign && import_input_take(reader->input) == sign;
}

static bool fail_syntax(struct reader *reader, const char *cause, int cause_length)
{
    struct import_job *job = reader->input->job;
    if (is_too_large(reader)) {
        return import_fail(job, reader->item_place, IMPORT_ITEM_TOO_LARGE);
    }
    if (reader->is_cut) {
        return import_fail(job, reader->input->place,
                           "the file ends in the middle of its JSON: it was cut off");
    }
    return import_fail(job, reader->input->place, "not valid JSON: %.*s", cause_length, cause);
}

static bool fail_expected(struct reader *reader, const char *cause)
{
    reader->is_cut = next_sign(reader) == IMPORT_END;
    return fail_syntax(reader, cause, (int)strlen(cause));
}

/* One byte a call, since Jansson would not give back what it has read ahead. It looks behind a word for its end, so
 * there the text ends for it. */
static size_t feed(void *buffer, size_t room_bytes, void *context)
{
    struct reader *reader = context;
    (void)room_bytes;
    if (reader->is_word) {
        int next = import_input_peek(reader->input);
        if (next == ',' || next == '}' || next == ']' || is_blank(next)) {
            return 0;
        }
    }
    int byte = import_input_take(reader->input);
    reader->is_cut = byte == IMPORT_END;
    reader->text_bytes += 1;
    reader->value_count += byte == ',' || byte == '{' || byte == '[';
    *(char *)buffer = (char)byte;
    return reader->is_cut || is_too_large(reader) ? 0 : 1;
}

/* Jansson reads all numbers as reals, so that none is too large. This restores the whole ones. */
static void restore_integers(json_t *value)
{
    for (size_t index = 0; index < json_array_size(value); index += 1) {
        json_t *element = json_array_get(value, index);
        restore_integers(element);
        RP_ASSERT(!json_is_real(element) ||
                  json_array_set_new(value, index, import_number(json_real_value(element))) == 0);
    }
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        json_t *member = json_object_iter_value(at);
        restore_integers(member);
        RP_ASSERT(!json_is_real(member) ||
                  json_object_iter_set_new(value, at, import_number(json_real_value(member))) == 0);
    }
}

/* The caller's. NULL: the job has failed. */
static json_t *read_value(struct reader *reader)
{
    int first = next_sign(reader);
    reader->is_word = first != '{' && first != '[' && first != '"';
    reader->value_count += 1;
    json_error_t error;
    json_t *value = json_load_callback(feed, reader,
                                       JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK | JSON_ALLOW_NUL |
                                           JSON_DECODE_INT_AS_REAL,
                                       &error);
    if (value == NULL) {
        /* What follows is a piece of the file, which may be a secret. */
        const char *near = strstr(error.text, " near ");
        size_t length = near == NULL ? strlen(error.text) : (size_t)(near - error.text);
        (void)fail_syntax(reader, error.text, (int)length);
    }
    return value;
}

static bool deliver(struct reader *reader, json_t *value)
{
    const struct import_item item = {
        .value = value,
        .place = reader->item_place,
        .memory_bytes = import_item_memory(reader->text_bytes, reader->value_count),
    };
    restore_integers(value);
    return import_deliver_element(reader->input->job, reader->taker, &reader->list, &item);
}

/* Behind the opening bracket. */
static bool read_list(struct reader *reader)
{
    if (accept(reader, ']')) {
        return true;
    }
    do {
        (void)next_sign(reader);
        begin_item(reader);
        json_t *value = read_value(reader);
        bool is_taken = value != NULL && deliver(reader, value);
        json_decref(value);
        if (!is_taken) {
            return false;
        }
    } while (accept(reader, ','));
    return accept(reader, ']') || fail_expected(reader, "',' or ']' expected");
}

static bool read_member_value(struct reader *reader, json_t *object, const char *key,
                              bool *is_list_out)
{
    if (!accept(reader, ':')) {
        return fail_expected(reader, "':' expected");
    }
    if (strcmp(key, "items") == 0) {
        *is_list_out = true;
        if (accept(reader, '[')) {
            reader->list.head = object;
            return read_list(reader);
        }
        if (next_sign(reader) != 'n') {
            return fail_expected(reader, "the list of `items` expected");
        }
    }
    json_t *value = read_value(reader);
    RP_ASSERT(value == NULL || json_object_set_new(object, key, value) == 0);
    return value != NULL;
}

/* Behind the opening brace. */
static bool read_members(struct reader *reader, json_t *object, bool *is_list_out)
{
    if (accept(reader, '}')) {
        return true;
    }
    do {
        if (next_sign(reader) != '"') {
            return fail_expected(reader, "a key in quotation marks expected");
        }
        json_t *key = read_value(reader);
        bool is_read =
            key != NULL && read_member_value(reader, object, json_string_value(key), is_list_out);
        json_decref(key);
        if (!is_read) {
            return false;
        }
    } while (accept(reader, ','));
    return accept(reader, '}') || fail_expected(reader, "',' or '}' expected");
}

static bool read_outermost(struct reader *reader)
{
    begin_item(reader);
    if (accept(reader, '[')) {
        return read_list(reader);
    }
    if (!accept(reader, '{')) {
        return fail_expected(reader, "'{' or the end of the file expected");
    }
    json_t *object = json_object();
    RP_ASSERT(object != NULL);
    bool is_list = false;
    bool is_read = read_members(reader, object, &is_list) && (is_list || deliver(reader, object));
    is_read = import_end_list(reader->input->job, reader->taker, &reader->list) && is_read;
    json_decref(object);
    return is_read;
}

/* In a log, skips a line of text, or the prefix of a line with an event. Returns false at the beginning of JSON. */
static bool skip_log_text(struct reader *reader)
{
    static const char blanks[] = " \t\r\n";
    struct import_input *input = reader->input;
    const char *text = import_input_ahead(input);
    if (*text == '{' || *text == '[') {
        char second = text[1 + strspn(text + 1, blanks)];
        if (second == '\0' || strchr(*text == '{' ? "\"}" : "{]", second) != NULL) {
            return false;
        }
    }
    char *line = strndup(text, strcspn(text, "\r\n"));
    RP_ASSERT(line != NULL);
    const bool has_event =
        strstr(line, "\"involvedObject\"") != NULL || strstr(line, "\"regarding\"") != NULL;
    const char *brace = strstr(line, "{\"");
    const size_t prefix_bytes = brace == NULL ? 0 : (size_t)(brace - line);
    /* A piece of JSON and an error of kubectl show that events are missing. */
    const bool is_fatal = (has_event && brace == NULL) || strchr("\",]}", *line) != NULL ||
                          import_begins(line, "Error from server");
    free(line);
    if (is_fatal) {
        return false;
    }
    if (!has_event) {
        import_skip(reader->taker, input->place.line);
    }
    for (size_t count = 0; !has_event || count < prefix_bytes; count += 1) {
        int byte = import_input_take(input);
        if (byte == '\n' || byte == IMPORT_END) {
            break;
        }
    }
    return true;
}

bool import_read_json(struct import_input *input, const struct import_taker *taker)
{
    struct reader reader = {.input = input, .taker = taker};
    while (next_sign(&reader) != IMPORT_END) {
        if ((taker->source == NULL || !skip_log_text(&reader)) && !read_outermost(&reader)) {
            return false;
        }
    }
    return true;
}
