#include "protocol/base/toml.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <openssl/crypto.h>
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/bytes.h"
#include "protocol/base/calendar.h"
#include "protocol/base/error.h"
#include "protocol/base/utf8.h"

#define NOTE_BYTES   160
#define NUMBER_BYTES 32
#define END          (-1)
#define ROOT_TABLE   0

/* ---- Characters -------------------------------------------------------------------------------- */

static int peek_char_at(const struct rp_toml_parser *toml, size_t ahead)
{
    return ahead < toml->text.length_bytes - toml->at ? toml->text.bytes[toml->at + ahead] : END;
}

static int peek_char(const struct rp_toml_parser *toml)
{
    return peek_char_at(toml, 0);
}

static bool is_at_line_end(const struct rp_toml_parser *toml)
{
    return peek_char_at(toml, peek_char(toml) == '\r') == '\n';
}

static bool is_bare_key_char(int byte)
{
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') ||
           (byte >= '0' && byte <= '9') || byte == '_' || byte == '-';
}

/* Records an error, unless there is an earlier one. */
static bool record_syntax_error(struct rp_toml_parser *toml, const char *cause)
{
    if (toml->error == 0) {
        toml->error = RP_ERR_SYNTAX;
        (void)snprintf(toml->cause, sizeof toml->cause, "%s", cause);
    }
    return false;
}

static bool consume_char(struct rp_toml_parser *toml, int byte)
{
    bool is_there = peek_char(toml) == byte;
    toml->at += is_there ? 1 : 0;
    return is_there;
}

static bool is_at(const struct rp_toml_parser *toml, const char *text)
{
    return rp_view_starts_with(rp_view_skip(toml->text, toml->at), rp_view_text(text));
}

static bool consume_text(struct rp_toml_parser *toml, const char *text)
{
    bool is_there = is_at(toml, text);
    toml->at += is_there ? strlen(text) : 0;
    return is_there;
}

/* Consumes a line end. "\r\n" counts as one. */
static bool consume_line_end(struct rp_toml_parser *toml)
{
    bool is_there = is_at_line_end(toml);
    if (is_there) {
        toml->at += peek_char(toml) == '\r' ? 2 : 1;
        toml->line += 1;
    }
    return is_there;
}

static void skip_blanks(struct rp_toml_parser *toml)
{
    while (peek_char(toml) == ' ' || peek_char(toml) == '\t') {
        toml->at += 1;
    }
}

/* Consumes one character of a string or a comment. */
static bool consume_text_char(struct rp_toml_parser *toml)
{
    const uint8_t *at = toml->text.bytes + toml->at;
    if ((*at < ' ' && *at != '\t') || *at == 0x7f) {
        return record_syntax_error(toml, "a string or a comment has a control character");
    }
    const size_t length = rp_utf8_length(at, toml->text.bytes + toml->text.length_bytes);
    toml->at += length;
    return length > 0 || record_syntax_error(toml, "the text is not valid UTF-8");
}

static void skip_comment(struct rp_toml_parser *toml)
{
    bool is_comment = peek_char(toml) == '#';
    while (is_comment && peek_char(toml) != END && !is_at_line_end(toml)) {
        is_comment = consume_text_char(toml);
    }
}

/* Skips blanks, comments and empty lines. */
static void skip_blanks_and_comments(struct rp_toml_parser *toml)
{
    do {
        skip_blanks(toml);
        skip_comment(toml);
    } while (consume_line_end(toml));
}

static void append_value_byte(struct rp_toml_parser *toml, uint8_t byte)
{
    toml->value[toml->value_bytes] = byte;
    toml->value_bytes += 1;
}

/* ---- Strings ----------------------------------------------------------------------------------- */

static bool parse_unicode_escape(struct rp_toml_parser *toml, int digits)
{
    uint32_t code = 0;
    for (int row = 0; row < digits; row += 1) {
        uint8_t digit = rp_hex_value((uint8_t)peek_char(toml));
        if (digit > 15) {
            return record_syntax_error(toml, "\\u needs four hexadecimal digits, and \\U eight");
        }
        code = code << 4 | digit;
        toml->at += 1;
    }
    if (code > 0x10ffff || (code >= 0xd800 && code < 0xe000)) {
        return record_syntax_error(toml, "\\u or \\U does not name a Unicode character");
    }
    toml->value_bytes += rp_utf8_encode(code, toml->value + toml->value_bytes);
    return true;
}

/* Consumes a backslash at the end of a line within """, which joins the lines. */
static bool consume_line_continuation(struct rp_toml_parser *toml)
{
    size_t at = toml->at;
    skip_blanks(toml);
    if (!is_at_line_end(toml)) {
        toml->at = at;
        return false;
    }
    while (consume_line_end(toml)) {
        skip_blanks(toml);
    }
    return true;
}

/* Reads the part of an escape sequence that follows the backslash. */
static bool parse_escape_sequence(struct rp_toml_parser *toml, bool has_lines)
{
    static const char NAMES[] = "btnfre\"\\", BYTES[] = "\b\t\n\f\r\033\"\\";
    if (has_lines && consume_line_continuation(toml)) {
        return true;
    }
    int name = peek_char(toml);
    const char *row = name <= 0 ? NULL : strchr(NAMES, name);
    if (row == NULL && name != 'u' && name != 'U') {
        return record_syntax_error(toml,
                                   "invalid escape sequence; use '...' for a literal backslash");
    }
    toml->at += 1;
    if (row == NULL) {
        return parse_unicode_escape(toml, name == 'u' ? 4 : 8);
    }
    append_value_byte(toml, (uint8_t)BYTES[row - NAMES]);
    return true;
}

/* Reads one character of a string, or one line break. */
static bool parse_string_char(struct rp_toml_parser *toml, int quote, bool has_lines)
{
    if (peek_char(toml) == END || (is_at_line_end(toml) && !has_lines)) {
        return record_syntax_error(toml, "a string has no closing quote");
    }
    if (consume_line_end(toml)) {
        append_value_byte(toml, '\n');
        return true;
    }
    if (quote == '"' && consume_char(toml, '\\')) {
        return parse_escape_sequence(toml, has_lines);
    }
    size_t at = toml->at;
    const bool is_valid = consume_text_char(toml);
    for (; at < toml->at; at += 1) {
        append_value_byte(toml, toml->text.bytes[at]);
    }
    return is_valid;
}

/* Reads the rest of a multi-line string. Up to two quotes may precede the closing three. */
static bool parse_multiline_string(struct rp_toml_parser *toml, const char *quotes)
{
    (void)consume_line_end(toml);
    while (!consume_text(toml, quotes)) {
        if (!parse_string_char(toml, quotes[0], true)) {
            return false;
        }
    }
    for (int count = 0; count < 2 && consume_char(toml, quotes[0]); count += 1) {
        append_value_byte(toml, (uint8_t)quotes[0]);
    }
    return true;
}

static bool parse_string(struct rp_toml_parser *toml, bool may_have_lines)
{
    const int quote = peek_char(toml);
    const char *quotes = quote == '"' ? "\"\"\"" : "'''";
    if (may_have_lines && consume_text(toml, quotes)) {
        return parse_multiline_string(toml, quotes);
    }
    toml->at += 1;
    while (!consume_char(toml, quote)) {
        if (!parse_string_char(toml, quote, false)) {
            return false;
        }
    }
    return true;
}

/* ---- Numbers, dates and booleans --------------------------------------------------------------- */

static bool is_digit_at(const struct rp_toml_parser *toml, size_t ahead, int base)
{
    return rp_hex_value((uint8_t)peek_char_at(toml, ahead)) < base;
}

/* Consumes at least one digit. Single underscores may separate digits. */
static bool consume_digits(struct rp_toml_parser *toml, int base)
{
    const bool has_digit = is_digit_at(toml, 0, base);
    while (is_digit_at(toml, 0, base)) {
        toml->at += peek_char_at(toml, 1) == '_' && is_digit_at(toml, 2, base) ? 2 : 1;
    }
    return has_digit;
}

static bool consume_sign(struct rp_toml_parser *toml)
{
    return consume_char(toml, '+') || consume_char(toml, '-');
}

static bool consume_decimal(struct rp_toml_parser *toml)
{
    (void)consume_sign(toml);
    if (consume_text(toml, "inf") || consume_text(toml, "nan")) {
        return true;
    }
    if (!(consume_char(toml, '0') || consume_digits(toml, 10)) ||
        (consume_char(toml, '.') && !consume_digits(toml, 10))) {
        return false;
    }
    if (!consume_char(toml, 'e') && !consume_char(toml, 'E')) {
        return true;
    }
    (void)consume_sign(toml);
    return consume_digits(toml, 10);
}

/* Consumes `prefix` and two digits. Returns their value, or -1 if they are missing or above `max`. */
static int consume_field(struct rp_toml_parser *toml, const char *prefix, int64_t max)
{
    if (!consume_text(toml, prefix) || !is_digit_at(toml, 0, 10) || !is_digit_at(toml, 1, 10)) {
        return -1;
    }
    const int field = 10 * (peek_char(toml) - '0') + peek_char_at(toml, 1) - '0';
    toml->at += 2;
    return field <= max ? field : -1;
}

static bool consume_hour_and_minute(struct rp_toml_parser *toml)
{
    return consume_field(toml, "", 23) >= 0 && consume_field(toml, ":", 59) >= 0;
}

static bool consume_time(struct rp_toml_parser *toml)
{
    if (!consume_hour_and_minute(toml) || consume_field(toml, ":", 60) < 0) {
        return false;
    }
    if (is_digit_at(toml, 1, 10) && consume_char(toml, '.')) {
        while (is_digit_at(toml, 0, 10)) {
            toml->at += 1;
        }
    }
    return true;
}

/* Consumes a date, which a time and then an offset may follow. */
static bool consume_date(struct rp_toml_parser *toml)
{
    const int century = consume_field(toml, "", 99), year = consume_field(toml, "", 99);
    const int month = consume_field(toml, "-", 12);
    if (month < 1 || consume_field(toml, "-", rp_days_in_month(100 * century + year, month)) < 1) {
        return false;
    }
    if (!is_digit_at(toml, 1, 10) ||
        !(consume_char(toml, 'T') || consume_char(toml, 't') || consume_char(toml, ' '))) {
        return true;
    }
    return consume_time(toml) && (consume_char(toml, 'Z') || consume_char(toml, 'z') ||
                                  !consume_sign(toml) || consume_hour_and_minute(toml));
}

/* Matches the input against a pattern in which "0" stands for any digit. */
static bool matches_digit_pattern(const struct rp_toml_parser *toml, const char *shape)
{
    for (size_t ahead = 0; shape[ahead] != '\0'; ahead += 1) {
        int byte = peek_char_at(toml, ahead);
        if (shape[ahead] == '0' ? rp_hex_value((uint8_t)byte) > 9 : byte != shape[ahead]) {
            return false;
        }
    }
    return true;
}

/* Appends the text that was consumed since `begin`, without underscores. Returns it with a final NUL. */
static char *append_word(struct rp_toml_parser *toml, size_t begin)
{
    char *word = (char *)toml->value + toml->value_bytes;
    for (size_t at = begin + (toml->text.bytes[begin] == '+'); at < toml->at; at += 1) {
        if (toml->text.bytes[at] != '_') {
            append_value_byte(toml, toml->text.bytes[at]);
        }
    }
    toml->value[toml->value_bytes] = '\0';
    return word;
}

/* Checks that the last word of the value fits in 64 bits, and rewrites an integer in decimal digits. */
static bool normalize_number(struct rp_toml_parser *toml, char *word, int base)
{
    if (base == 10 && strpbrk(word, ".eEn") != NULL) {
        return strchr(word, 'n') != NULL || isfinite(strtod(word, NULL));
    }
    errno = 0;
    const long long integer = strtoll(base == 10 ? word : word + 2, NULL, base);
    const bool is_in_range = errno == 0;
    toml->value_bytes -= strlen(word);
    toml->value_bytes += (size_t)snprintf(word, NUMBER_BYTES, "%lld", integer);
    return is_in_range;
}

static bool parse_unquoted_value(struct rp_toml_parser *toml, enum rp_toml_kind *kind_out)
{
    const size_t begin = toml->at;
    const bool is_date = matches_digit_pattern(toml, "0000-00-00");
    int base = 10;
    bool is_valid = true;
    if (is_date || matches_digit_pattern(toml, "00:00")) {
        *kind_out = RP_TOML_DATE;
        is_valid = (is_date ? consume_date(toml) : consume_time(toml)) ||
                   record_syntax_error(toml, "invalid date or time");
    } else if (consume_text(toml, "true") || consume_text(toml, "false")) {
        *kind_out = RP_TOML_BOOLEAN;
    } else {
        *kind_out = RP_TOML_NUMBER;
        base = consume_text(toml, "0x")   ? 16
               : consume_text(toml, "0o") ? 8
               : consume_text(toml, "0b") ? 2
                                          : 10;
        is_valid = base == 10 ? consume_decimal(toml) : consume_digits(toml, base);
    }
    if (!is_valid || is_bare_key_char(peek_char(toml)) || is_at(toml, ".") || is_at(toml, ":")) {
        return record_syntax_error(
            toml, is_digit_at(toml, 0, 10) && base == 10 && *kind_out == RP_TOML_NUMBER
                      ? "a number has a leading zero"
                      : "expected a value: a string in quotes, a number, true or false");
    }
    char *word = append_word(toml, begin);
    return *kind_out != RP_TOML_NUMBER || normalize_number(toml, word, base) ||
           record_syntax_error(toml, "a number does not fit in 64 bits");
}

/* ---- Keys -------------------------------------------------------------------------------------- */

static void append_key_byte(struct rp_toml_parser *toml, uint8_t byte)
{
    toml->key[toml->key_bytes] = byte;
    toml->key_bytes += 1;
}

static bool parse_key_segment(struct rp_toml_parser *toml)
{
    size_t begin = toml->key_bytes;
    int quote = peek_char(toml);
    if (quote != '"' && quote != '\'') {
        for (; is_bare_key_char(peek_char(toml)); toml->at += 1) {
            append_key_byte(toml, (uint8_t)peek_char(toml));
        }
        return toml->key_bytes > begin ||
               record_syntax_error(toml, "expected a name: [table] or key = value");
    }
    toml->value_bytes = 0;
    if (!parse_string(toml, false)) {
        return false;
    }
    for (size_t row = 0; row < toml->value_bytes; row += 1) {
        append_key_byte(toml, toml->value[row]);
    }
    return true;
}

/* Defines the part of the key that starts at `begin`; see rp_toml_keys_define. */
static bool define_key(struct rp_toml_parser *toml, size_t *table, size_t begin,
                       enum rp_toml_use use)
{
    const struct rp_view name = rp_view_make(toml->key + begin, toml->key_bytes - begin);
    uint32_t line = toml->line;
    toml->error = rp_toml_keys_define(&toml->keys, table, name, use, &line);
    if (toml->error == RP_ERR_SYNTAX) {
        for (size_t at = 0; at < toml->key_bytes; at += 1) {
            toml->key[at] = toml->key[at] < ' ' || toml->key[at] > '~' ? '?' : toml->key[at];
        }
        (void)snprintf(toml->cause, sizeof toml->cause, "%.*s is already defined in line %" PRIu32,
                       toml->key_bytes < 64 ? (int)toml->key_bytes : 64, (const char *)toml->key,
                       line);
    }
    return toml->error == 0;
}

/* Reads a dotted key such as a.b."c", appends it to the table's name, and defines it in the table number `*table`. That
 * becomes the number of the key's own table. */
static bool parse_dotted_key(struct rp_toml_parser *toml, size_t *table, enum rp_toml_use use)
{
    const enum rp_toml_use prefix_use =
        use == RP_TOML_USE_VALUE ? RP_TOML_USE_DOTTED : RP_TOML_USE_PARENT;
    do {
        if (*table != ROOT_TABLE) {
            append_key_byte(toml, '.');
        }
        const size_t begin = toml->key_bytes;
        skip_blanks(toml);
        if (!parse_key_segment(toml)) {
            return false;
        }
        skip_blanks(toml);
        if (!define_key(toml, table, begin, is_at(toml, ".") ? prefix_use : use)) {
            return false;
        }
    } while (consume_char(toml, '.'));
    return true;
}

/* Reads "key =". */
static bool parse_key_and_equals(struct rp_toml_parser *toml, size_t *table)
{
    bool is_taken =
        parse_dotted_key(toml, table, RP_TOML_USE_VALUE) &&
        (consume_char(toml, '=') || record_syntax_error(toml, "expected = after the key"));
    skip_blanks(toml);
    toml->value_bytes = 0;
    return is_taken;
}

/* ---- Values ------------------------------------------------------------------------------------ */

#define TOO_DEEP "arrays and inline tables are nested more than 64 levels deep"

/* Skips the space between the elements of an array or an inline table. Only an array may span lines. */
static void skip_element_space(struct rp_toml_parser *toml, int closing)
{
    (closing == ']' ? skip_blanks_and_comments : skip_blanks)(toml);
}

/* Reads what follows an element: a comma, or nothing before the closing bracket. */
static bool consume_element_separator(struct rp_toml_parser *toml, int closing)
{
    skip_element_space(toml, closing);
    bool has_comma = consume_char(toml, ',');
    skip_element_space(toml, closing);
    if (closing == '}' && has_comma && is_at(toml, "}")) {
        return record_syntax_error(toml, "an inline table cannot end with a comma");
    }
    return has_comma || peek_char(toml) == closing ||
           record_syntax_error(
               toml,
               closing == ']'
                   ? "a list has no closing ], or no comma between two elements"
                   : "an inline table has no closing } in its line, or no comma between two keys");
}

/* Parses a value. An inline table gets here only inside an array; its keys are then validated and discarded. */
static bool parse_value(struct rp_toml_parser *toml, size_t depth, enum rp_toml_kind *kind_out)
{
    if (peek_char(toml) == '"' || peek_char(toml) == '\'') {
        *kind_out = RP_TOML_STRING;
        return parse_string(toml, true);
    }
    if (peek_char(toml) != '[' && peek_char(toml) != '{') {
        return parse_unquoted_value(toml, kind_out);
    }
    if (depth == RP_TOML_DEPTH_MAX) {
        return record_syntax_error(toml, TOO_DEEP);
    }
    const int closing = peek_char(toml) == '[' ? ']' : '}';
    const size_t key_bytes = toml->key_bytes, table = ++toml->keys.table_count;
    *kind_out = RP_TOML_ARRAY;
    toml->at += 1;
    skip_element_space(toml, closing);
    while (!consume_char(toml, closing)) {
        enum rp_toml_kind kind = RP_TOML_STRING;
        if ((closing == '}' && !parse_key_and_equals(toml, &(size_t){table})) ||
            !parse_value(toml, depth + 1, &kind) || !consume_element_separator(toml, closing)) {
            return false;
        }
        toml->key_bytes = key_bytes;
        *kind_out = kind == RP_TOML_ARRAY || kind == RP_TOML_NESTED ? RP_TOML_NESTED : *kind_out;
        if (peek_char(toml) != closing) {
            append_value_byte(toml, ',');
        }
    }
    return true;
}

/* ---- Lines ------------------------------------------------------------------------------------- */

/* Reads what follows a value or a table's name. */
static bool consume_statement_end(struct rp_toml_parser *toml)
{
    if (toml->inline_count > 0) {
        return consume_element_separator(toml, '}');
    }
    skip_blanks(toml);
    skip_comment(toml);
    return peek_char(toml) == END || consume_line_end(toml) ||
           record_syntax_error(toml, "unexpected text at the end of the line");
}

static bool parse_table_header(struct rp_toml_parser *toml)
{
    toml->at += 1;
    bool is_array = consume_char(toml, '[');
    toml->key_bytes = 0;
    toml->scopes[0].table = ROOT_TABLE;
    if (!parse_dotted_key(toml, &toml->scopes[0].table,
                          is_array ? RP_TOML_USE_ELEMENT : RP_TOML_USE_TABLE) ||
        !consume_text(toml, is_array ? "]]" : "]")) {
        return record_syntax_error(toml, "a table's name has no closing ]");
    }
    if (is_array) {
        append_key_byte(toml, '[');
        append_key_byte(toml, ']');
    }
    toml->scopes[0].key_bytes = toml->key_bytes;
    return consume_statement_end(toml);
}

/* Parses "key = value". Returns false after an error, and also when the value opens an inline table. */
static bool parse_assignment(struct rp_toml_parser *toml, struct rp_toml_entry *entry)
{
    size_t table = toml->scopes[toml->inline_count].table;
    toml->key_bytes = toml->scopes[toml->inline_count].key_bytes;
    entry->line = toml->line;
    if (!parse_key_and_equals(toml, &table)) {
        return false;
    }
    if (consume_char(toml, '{')) {
        if (toml->inline_count == RP_TOML_DEPTH_MAX) {
            return record_syntax_error(toml, TOO_DEEP);
        }
        toml->scopes[++toml->inline_count] = (struct rp_toml_scope){table, toml->key_bytes};
        return false;
    }
    if (!parse_value(toml, 0, &entry->kind) || !consume_statement_end(toml)) {
        toml->line =
            peek_char(toml) == END ? entry->line : toml->line; /* report the value's first line */
        return false;
    }
    entry->key = rp_view_make(toml->key, toml->key_bytes);
    entry->value = rp_view_make(toml->value, entry->kind == RP_TOML_NESTED ? 0 : toml->value_bytes);
    return true;
}

/* Formats the error. Typographic characters such as curly quotes are reported by number, because they look correct. */
static void format_syntax_error(const struct rp_toml_parser *toml, char note[NOTE_BYTES])
{
    static const struct {
        const char *bytes, *name;
    } signs[] = {{"\xc2\xa0", "a no-break space (U+00A0)"},
                 {"\xef\xbb\xbf", "a byte-order mark (U+FEFF)"},
                 {"\xe2\x80\x9c", "a typographic quote (U+201C)"},
                 {"\xe2\x80\x9d", "a typographic quote (U+201D)"},
                 {"\xe2\x80\x98", "a typographic quote (U+2018)"},
                 {"\xe2\x80\x99", "a typographic quote (U+2019)"}};
    const char *met = NULL;
    for (size_t row = 0; row < sizeof signs / sizeof signs[0]; row += 1) {
        if (is_at(toml, signs[row].bytes)) {
            met = signs[row].name;
        }
    }
    (void)snprintf(note, NOTE_BYTES, "%s%s%s",
                   toml->error == RP_ERR_NOMEM ? "out of memory" : toml->cause,
                   met == NULL ? "" : "; found ", met == NULL ? "" : met);
}

int rp_toml_next_entry(struct rp_toml_parser *toml, struct rp_toml_entry *entry_out,
                       bool *has_entry_out, char note_out[NOTE_BYTES])
{
    *has_entry_out = false;
    while (toml->error == 0 && !*has_entry_out) {
        skip_element_space(toml, toml->inline_count > 0 ? '}' : ']');
        if (toml->error != 0 || (peek_char(toml) == END && toml->inline_count == 0)) {
            break;
        }
        if (peek_char(toml) == END || is_at_line_end(toml) || is_at(toml, "#")) {
            (void)record_syntax_error(toml, "an inline table has no closing } in its line");
        } else if (toml->inline_count > 0 && consume_char(toml, '}')) {
            toml->inline_count -= 1;
            (void)consume_statement_end(toml);
        } else if (toml->inline_count == 0 && peek_char(toml) == '[') {
            (void)parse_table_header(toml);
        } else {
            *has_entry_out = parse_assignment(toml, entry_out);
        }
    }
    if (toml->error != 0) {
        format_syntax_error(toml, note_out);
    }
    return toml->error;
}

int rp_toml_read(struct rp_view text, const struct rp_alloc *alloc, rp_toml_take take_entry,
                 void *context, char note_out[RP_TOML_NOTE_BYTES])
{
    struct rp_toml_parser toml;
    struct rp_toml_entry entry;
    char note[NOTE_BYTES] = "out of memory";
    int error = rp_toml_init(&toml, alloc, text);
    uint32_t line = 1;
    for (bool has_entry = true; has_entry && error == 0;) {
        error = rp_toml_next_entry(&toml, &entry, &has_entry, note);
        line = has_entry ? entry.line : toml.line;
        error = has_entry ? take_entry(context, &entry, note) : error;
    }
    (void)snprintf(note_out, RP_TOML_NOTE_BYTES, "%" PRIu32 ": %s", line, note);
    rp_toml_clear(&toml);
    return error;
}

/* ---- Creation and reading ---------------------------------------------------------------------- */

int rp_toml_init(struct rp_toml_parser *toml, const struct rp_alloc *alloc, struct rp_view text)
{
    *toml = (struct rp_toml_parser){.alloc = alloc, .text = text, .line = 1};
    rp_table_init(&toml->keys.definitions, alloc);
    /* A number in another base may have more digits in decimal, at most twice as many. */
    toml->key = rp_allocate(alloc, text.length_bytes + 2);
    toml->value = rp_allocate(alloc, 2 * text.length_bytes + NUMBER_BYTES);
    if (toml->key == NULL || toml->value == NULL) {
        rp_toml_clear(toml);
        return RP_ERR_NOMEM;
    }
    return 0;
}

void rp_toml_clear(struct rp_toml_parser *toml)
{
    if (toml->value != NULL) {
        OPENSSL_cleanse(toml->value, 2 * toml->text.length_bytes + NUMBER_BYTES);
    }
    rp_toml_keys_clear(&toml->keys);
    rp_release(toml->alloc, toml->key);
    rp_release(toml->alloc, toml->value);
    toml->key = NULL;
    toml->value = NULL;
}
