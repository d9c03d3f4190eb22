/* Writes a JSON object whose meaning is known, in any spelling that RFC 8259 and wire.md 4.1 allow: with white space,
 * escapes, capitals in keys, and unknown members. Mutated bytes rarely reach these cases, and have no known meaning. */
#ifndef REPLISIM_TESTS_FUZZ_VALID_JSON_H
#define REPLISIM_TESTS_FUZZ_VALID_JSON_H

#include <ctype.h>
#include <stdio.h>

#include "tests/fuzz/input.h"

struct valid_json {
    struct fuzz_input *input; /* borrowed; makes all choices */
    char text[8192];
    size_t length_bytes;
};

static inline void valid_json_add(struct valid_json *json, const char *text)
{
    const size_t length_bytes = strlen(text);
    RP_ASSERT(length_bytes < sizeof json->text - json->length_bytes);
    memcpy(json->text + json->length_bytes, text, length_bytes + 1);
    json->length_bytes += length_bytes;
}

#define VALID_JSON_PICK(json, ...)                                                                 \
    do {                                                                                           \
        static const char *const CHOICES[] = {__VA_ARGS__};                                        \
        valid_json_add(json,                                                                       \
                       CHOICES[fuzz_below((json)->input, sizeof CHOICES / sizeof CHOICES[0])]);    \
    } while (0)

static inline void valid_json_token(struct valid_json *json, const char *token)
{
    static const char *const SPACES[] = {"", "", "", " ", "\t", "\r", "\n  "};
    const uint8_t choice = fuzz_byte(json->input);
    valid_json_add(json, SPACES[choice % 7]);
    valid_json_add(json, token);
    valid_json_add(json, SPACES[choice / 7 % 7]);
}

static inline void valid_json_any_scalar(struct valid_json *json)
{
    const size_t kind = fuzz_below(json->input, 3);
    if (kind == 0) {
        VALID_JSON_PICK(json, "null", "true", "false");
    } else if (kind == 1) {
        VALID_JSON_PICK(json, "0", "-0", "9", "-10", "12345678901234567890123");
        VALID_JSON_PICK(json, "", ".0", ".095");
        VALID_JSON_PICK(json, "", "e0", "E9", "e+05", "E+1", "e-10", "E-999");
    } else {
        valid_json_add(json, "\"");
        for (size_t count = fuzz_below(json->input, 4); count > 0; count -= 1) {
            VALID_JSON_PICK(json, "a", " }],:{[\x7f", "\\\"", "\\\\", "\\/\\b\\f\\n\\r\\t",
                            "\\u0000", "\\uFfaA", "\\ud83d\\uDE00", "\xc3\xa9", "\xe2\x82\xac",
                            "\xf4\x8f\xbf\xbf");
        }
        valid_json_add(json, "\"");
    }
}

/* `text` is ASCII without quotes and backslashes. */
static inline void valid_json_string(struct valid_json *json, const char *text, bool is_key)
{
    const size_t escaped = fuzz_below(json->input, 31);
    const size_t capital = is_key ? fuzz_below(json->input, 29) : 0;
    valid_json_add(json, "\"");
    for (size_t position = 1; text[position - 1] != '\0'; position += 1) {
        const int letter = position == capital ? toupper(text[position - 1]) : text[position - 1];
        char piece[16] = {(char)letter};
        if (position == escaped) {
            (void)snprintf(piece, sizeof piece, "\\u%04x", (unsigned)letter);
        }
        valid_json_add(json, piece);
    }
    valid_json_add(json, "\"");
}

/* Nested objects repeat the known `key`, which has no meaning there. */
static inline void valid_json_any_value(struct valid_json *json, const char *key, int depth)
{
    const size_t kind = depth < 3 ? fuzz_below(json->input, 5) : 0;
    if (kind < 3) {
        valid_json_any_scalar(json);
        return;
    }
    const bool is_object = kind == 3;
    valid_json_token(json, is_object ? "{" : "[");
    for (size_t count = fuzz_below(json->input, 3); count > 0; count -= 1) {
        if (is_object) {
            valid_json_string(json, key, true);
            valid_json_token(json, ":");
        }
        valid_json_any_value(json, key, depth + 1);
        valid_json_token(json, count > 1 ? "," : "");
    }
    valid_json_token(json, is_object ? "}" : "]");
}

static inline void valid_json_key(struct valid_json *json, const char *key)
{
    valid_json_token(json, json->length_bytes == 0 ? "{" : ",");
    valid_json_string(json, key, true);
    valid_json_token(json, ":");
}

/* Sometimes adds a member whose key is `key` with one character more, fewer or changed. */
static inline void valid_json_unknown_member(struct valid_json *json, const char *key)
{
    char other[32] = "";
    const size_t length = (size_t)snprintf(other, sizeof other, "%s", key);
    switch (fuzz_below(json->input, 5)) {
    case 1: other[length] = 's'; break;
    case 2: other[length - 1] = '\0'; break;
    case 3: other[fuzz_below(json->input, length)] = '\x7f'; break;
    default: return;
    }
    valid_json_key(json, other);
    valid_json_any_value(json, key, 0);
}

static inline void valid_json_text_member(struct valid_json *json, const char *key,
                                          const char *text)
{
    valid_json_key(json, key);
    valid_json_string(json, text, false);
    valid_json_unknown_member(json, key);
}

static inline void valid_json_number_member(struct valid_json *json, const char *key,
                                            int64_t number)
{
    char digits[24];
    (void)snprintf(digits, sizeof digits, "%lld", (long long)number);
    valid_json_key(json, key);
    valid_json_add(json, digits);
    valid_json_unknown_member(json, key);
}

/* The result borrows from `json`. */
static inline struct rp_view valid_json_end(struct valid_json *json)
{
    valid_json_token(json, "}");
    return rp_view_make(json->text, json->length_bytes);
}

#endif
