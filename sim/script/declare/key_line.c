#include "sim/script/declare/key_line.h"

#include "sim/base/text.h"

/* Scans Lua source for the assignments NAME = and ["NAME"] = . Invalid Lua at worst yields no line. */
struct lua_source_scanner {
    struct rp_view text;
    size_t at, line;
    size_t depth;       /* the number of open braces */
    struct rp_view key; /* the key that was found last */
    size_t key_line, key_depth;
};

static uint8_t byte_at(const struct lua_source_scanner *reader, size_t offset)
{
    size_t at = reader->at + offset;
    return at < reader->text.length_bytes ? reader->text.bytes[at] : 0;
}

static void skip_bytes(struct lua_source_scanner *reader, size_t count)
{
    for (; count > 0 && reader->at < reader->text.length_bytes; count -= 1) {
        reader->line += reader->text.bytes[reader->at] == '\n';
        reader->at += 1;
    }
}

static bool is_name_byte(uint8_t byte)
{
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') ||
           (byte >= '0' && byte <= '9') || byte == '_';
}

/* Skips the string or comment that begins here. Returns false if there is none. */
static bool skip_literal(struct lua_source_scanner *reader)
{
    const char *at = (const char *)reader->text.bytes + reader->at;
    const char *end = (const char *)reader->text.bytes + reader->text.length_bytes;
    size_t length = (size_t)(sim_text_skip_string_or_comment(at, end) - at);
    skip_bytes(reader, length);
    return length > 0;
}

static void skip_blanks(struct lua_source_scanner *reader)
{
    for (;;) {
        uint8_t byte = byte_at(reader, 0);
        if (byte == '-' && byte_at(reader, 1) == '-') {
            (void)skip_literal(reader);
        } else if (byte == ' ' || (byte >= '\t' && byte <= '\r')) {
            skip_bytes(reader, 1);
        } else {
            return;
        }
    }
}

/* Reads a string literal, and returns it without its quotes. */
static struct rp_view read_quoted(struct lua_source_scanner *reader)
{
    size_t begin = reader->at + 1;
    (void)skip_literal(reader);
    size_t end = reader->at > begin ? reader->at - 1 : begin;
    return rp_view_make(reader->text.bytes + begin, end - begin);
}

static struct rp_view read_name(struct lua_source_scanner *reader)
{
    const uint8_t *begin = reader->text.bytes + reader->at;
    size_t length = 0;
    for (; is_name_byte(byte_at(reader, 0)); length += 1) {
        skip_bytes(reader, 1);
    }
    return rp_view_make(begin, length);
}

/* Advances past the next key. Returns false at the end of the text. */
static bool find_next_key(struct lua_source_scanner *reader)
{
    while (reader->at < reader->text.length_bytes) {
        struct rp_view name = rp_view_make(NULL, 0);
        skip_blanks(reader);
        size_t line = reader->line;
        uint8_t byte = byte_at(reader, 0);
        if (is_name_byte(byte)) {
            name = read_name(reader);
        } else if (byte == '"' || byte == '\'') {
            name = read_quoted(reader);
            skip_blanks(reader);
            if (byte_at(reader, 0) != ']') {
                continue;
            }
            skip_bytes(reader, 1);
        } else if (!skip_literal(reader)) {
            reader->depth += byte == '{';
            reader->depth -= byte == '}' && reader->depth > 0;
            skip_bytes(reader, 1);
        }
        skip_blanks(reader);
        if (name.length_bytes > 0 && byte_at(reader, 0) == '=' && byte_at(reader, 1) != '=') {
            reader->key = name;
            reader->key_line = line;
            reader->key_depth = reader->depth;
            return true;
        }
    }
    return false;
}

static struct lua_source_scanner new_scanner(struct rp_view text)
{
    return (struct lua_source_scanner){.text = text, .line = 1};
}

/* Returns the line of a key that occurs exactly once, and 0 otherwise. */
static size_t find_unique_key_line(struct rp_view text, struct rp_view key)
{
    struct lua_source_scanner reader = new_scanner(text);
    size_t line = 0, count = 0;
    while (find_next_key(&reader)) {
        if (rp_view_equal(reader.key, key)) {
            line = reader.key_line;
            count += 1;
        }
    }
    return count == 1 ? line : 0;
}

static struct rp_view first_path_segment(struct rp_view path)
{
    size_t length = 0;
    while (length < path.length_bytes && path.bytes[length] != '.') {
        length += 1;
    }
    return rp_view_make(path.bytes, length);
}

/* Follows the parts of a path through nested tables. The last key may contain dots itself. */
static size_t find_nested_key_line(struct rp_view text, struct rp_view path)
{
    struct lua_source_scanner reader = new_scanner(text);
    size_t depth = 0;
    while (find_next_key(&reader)) {
        struct rp_view part = first_path_segment(path);
        if (reader.key_depth < depth) {
            return 0; /* The table of the previous part has ended. */
        }
        if (rp_view_equal(reader.key, path)) {
            return reader.key_line;
        }
        if (rp_view_equal(reader.key, part)) {
            path = rp_view_make(path.bytes + part.length_bytes + 1,
                                path.length_bytes - part.length_bytes - 1);
            depth = reader.key_depth;
        }
    }
    return 0;
}

size_t script_key_line(struct rp_view text, struct rp_view path)
{
    struct rp_view last = path;
    while (first_path_segment(last).length_bytes < last.length_bytes) {
        size_t length = first_path_segment(last).length_bytes + 1;
        last = rp_view_make(last.bytes + length, last.length_bytes - length);
    }
    size_t line = find_nested_key_line(text, path);
    return line > 0 ? line : find_unique_key_line(text, last);
}
