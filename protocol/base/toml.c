#include "protocol/base/toml.h"

#include <inttypes.h>
#include <openssl/crypto.h>
#include <stdio.h>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/quantity.h"

#define NOTE_BYTES   160
#define NUMBER_BYTES 32
#define END          (-1)

/* ---- Characters -------------------------------------------------------------------------------- */

static int peek_char_at(const struct rp_toml_parser *toml, size_t ahead)
{
    return ahead < toml->text.length_bytes - toml->at ? toml->text.bytes[toml->at + ahead] : END;
}

static int peek_char(const struct rp_toml_parser *toml)
{
    return peek_char_at(toml, 0);
}

static bool is_line_end(int byte)
{
    return byte == '\n' || byte == '\r';
}

static bool is_bare_key_char(int byte)
{
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') ||
           (byte >= '0' && byte <= '9') || byte == '_' || byte == '-';
}

/* Records an error, unless there is an earlier one. */
static bool record_syntax_error(struct rp_toml_parser *toml, const char *cause)
{
    toml->cause = toml->cause == NULL ? cause : toml->cause;
    return false;
}

static bool consume_char(struct rp_toml_parser *toml, int byte)
{
    bool is_there = peek_char(toml) == byte;
    toml->at += is_there ? 1 : 0;
    return is_there;
}

static bool is_at_triple_quote(const struct rp_toml_parser *toml, int quote)
{
    return peek_char(toml) == quote && peek_char_at(toml, 1) == quote &&
           peek_char_at(toml, 2) == quote;
}

/* Consumes a line end. "\r\n" counts as one. */
static bool consume_line_end(struct rp_toml_parser *toml)
{
    bool is_there = is_line_end(peek_char(toml));
    if (is_there) {
        toml->at += peek_char(toml) == '\r' && peek_char_at(toml, 1) == '\n' ? 2 : 1;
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

static void skip_comment(struct rp_toml_parser *toml)
{
    bool is_comment = peek_char(toml) == '#';
    while (is_comment && peek_char(toml) != END && !is_line_end(peek_char(toml))) {
        toml->at += 1;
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
    if (!is_line_end(peek_char(toml))) {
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
    if (peek_char(toml) == END || (is_line_end(peek_char(toml)) && !has_lines)) {
        return record_syntax_error(toml, "a string has no closing quote");
    }
    if (consume_line_end(toml)) {
        append_value_byte(toml, '\n');
        return true;
    }
    if (quote == '"' && consume_char(toml, '\\')) {
        return parse_escape_sequence(toml, has_lines);
    }
    append_value_byte(toml, (uint8_t)peek_char(toml));
    toml->at += 1;
    return true;
}

/* Reads a multi-line string. Up to two quotes may precede the closing three. */
static bool parse_multiline_string(struct rp_toml_parser *toml, int quote)
{
    toml->at += 3;
    (void)consume_line_end(toml);
    while (!is_at_triple_quote(toml, quote) || peek_char_at(toml, 3) == quote) {
        if (!parse_string_char(toml, quote, true)) {
            return false;
        }
    }
    toml->at += 3;
    return true;
}

static bool parse_string(struct rp_toml_parser *toml)
{
    int quote = peek_char(toml);
    if (is_at_triple_quote(toml, quote)) {
        return parse_multiline_string(toml, quote);
    }
    toml->at += 1;
    while (!consume_char(toml, quote)) {
        if (!parse_string_char(toml, quote, false)) {
            return false;
        }
    }
    return true;
}

/* ---- Numbers and booleans ---------------------------------------------------------------------- */

/* Rewrites 0x1f, 0o17 or 0b11, which was put at `begin`, in decimal digits. */
static bool rewrite_integer_as_decimal(struct rp_toml_parser *toml, size_t begin)
{
    int64_t number = 0;
    char *word = (char *)toml->value + begin;
    if (rp_quantity_parse_go_integer(rp_view_text(word), &number) != 0) {
        return record_syntax_error(toml, "invalid or out-of-range number");
    }
    toml->value_bytes = begin + (size_t)snprintf(word, NUMBER_BYTES, "%" PRId64, number);
    return true;
}

/* Returns true for "inf", "nan" or a decimal number with at most one point and one exponent. */
static bool is_number(const char *word)
{
    const char *at = word + (*word == '+' || *word == '-');
    size_t whole = strspn(at, "0123456789"), part = 0;
    if (strcmp(at, "inf") == 0 || strcmp(at, "nan") == 0) {
        return true;
    }
    at += whole;
    if (*at == '.') {
        part = strspn(at + 1, "0123456789");
        at += part + 1;
        whole = part == 0 ? 0 : whole;
    }
    if (whole > 0 && (*at == 'e' || *at == 'E')) {
        at += at[1] == '+' || at[1] == '-' ? 2 : 1;
        part = strspn(at, "0123456789");
        at += part;
        whole = part;
    }
    return whole > 0 && *at == '\0';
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

static bool parse_unquoted_value(struct rp_toml_parser *toml, enum rp_toml_kind *kind_out)
{
    const size_t begin = toml->value_bytes;
    const bool is_date =
        matches_digit_pattern(toml, "0000-00-00") || matches_digit_pattern(toml, "00:00:00");
    (void)consume_char(toml, '+');
    while (is_bare_key_char(peek_char(toml)) || peek_char(toml) == '.' || peek_char(toml) == '+' ||
           peek_char(toml) == ':' || (is_date && matches_digit_pattern(toml, " 00:"))) {
        if (peek_char(toml) != '_') {
            append_value_byte(toml, (uint8_t)peek_char(toml));
        }
        toml->at += 1;
    }
    toml->value[toml->value_bytes] = '\0';
    const char *word = (const char *)toml->value + begin;
    bool is_boolean = strcmp(word, "true") == 0 || strcmp(word, "false") == 0;
    *kind_out = is_date ? RP_TOML_DATE : is_boolean ? RP_TOML_BOOLEAN : RP_TOML_NUMBER;
    if (word[0] == '0' && (word[1] == 'x' || word[1] == 'o' || word[1] == 'b')) {
        return rewrite_integer_as_decimal(toml, begin);
    }
    return is_date || is_boolean || is_number(word) ||
           record_syntax_error(toml,
                               "expected a value: a string in quotes, a number, true or false");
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
    if (is_at_triple_quote(toml, quote) || !parse_string(toml)) {
        return record_syntax_error(toml, "invalid key");
    }
    for (size_t row = 0; row < toml->value_bytes; row += 1) {
        append_key_byte(toml, toml->value[row]);
    }
    return true;
}

/* Reads a dotted key such as a.b."c" and appends it to the table's name. */
static bool parse_dotted_key(struct rp_toml_parser *toml)
{
    bool is_first = true;
    do {
        if (!is_first || toml->key_bytes > 0) {
            append_key_byte(toml, '.');
        }
        is_first = false;
        skip_blanks(toml);
        if (!parse_key_segment(toml)) {
            return false;
        }
        skip_blanks(toml);
    } while (consume_char(toml, '.'));
    return true;
}

/* Reads "key =". */
static bool parse_key_and_equals(struct rp_toml_parser *toml)
{
    bool is_taken =
        parse_dotted_key(toml) &&
        (consume_char(toml, '=') || record_syntax_error(toml, "expected = after the key"));
    skip_blanks(toml);
    toml->value_bytes = 0;
    return is_taken;
}

/* ---- Values ------------------------------------------------------------------------------------ */

#define TOO_DEEP "arrays and inline tables are nested more than 64 levels deep"

/* Reads what follows an element: a comma, which is optional before the closing bracket. */
static bool consume_element_separator(struct rp_toml_parser *toml, int closing)
{
    skip_blanks_and_comments(toml);
    bool has_comma = consume_char(toml, ',');
    skip_blanks_and_comments(toml);
    return has_comma || peek_char(toml) == closing ||
           record_syntax_error(
               toml, closing == ']'
                         ? "a list has no closing ], or no comma between two elements"
                         : "an inline table has no closing }, or no comma between two keys");
}

/* Parses a value. An inline table gets here only inside an array; its keys are then validated and discarded. */
static bool parse_value(struct rp_toml_parser *toml, size_t depth, enum rp_toml_kind *kind_out)
{
    if (peek_char(toml) == '"' || peek_char(toml) == '\'') {
        *kind_out = RP_TOML_STRING;
        return parse_string(toml);
    }
    if (peek_char(toml) != '[' && peek_char(toml) != '{') {
        return parse_unquoted_value(toml, kind_out);
    }
    if (depth == RP_TOML_DEPTH_MAX) {
        return record_syntax_error(toml, TOO_DEEP);
    }
    const int closing = peek_char(toml) == '[' ? ']' : '}';
    const size_t key_bytes = toml->key_bytes;
    *kind_out = RP_TOML_ARRAY;
    toml->at += 1;
    skip_blanks_and_comments(toml);
    while (!consume_char(toml, closing)) {
        enum rp_toml_kind kind = RP_TOML_STRING;
        if ((closing == '}' && !parse_key_and_equals(toml)) ||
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
    if (!parse_dotted_key(toml) || !consume_char(toml, ']') ||
        (is_array && !consume_char(toml, ']'))) {
        return record_syntax_error(toml, "a table's name has no closing ]");
    }
    if (is_array) {
        append_key_byte(toml, '[');
        append_key_byte(toml, ']');
    }
    toml->table_bytes = toml->key_bytes;
    return consume_statement_end(toml);
}

/* Parses "key = value". Returns false after an error, and also when the value opens an inline table. */
static bool parse_assignment(struct rp_toml_parser *toml, struct rp_toml_entry *entry)
{
    toml->key_bytes =
        toml->inline_count == 0 ? toml->table_bytes : toml->inline_bytes[toml->inline_count - 1];
    entry->line = toml->line;
    if (!parse_key_and_equals(toml)) {
        return false;
    }
    if (consume_char(toml, '{')) {
        if (toml->inline_count == RP_TOML_DEPTH_MAX) {
            return record_syntax_error(toml, TOO_DEEP);
        }
        toml->inline_bytes[toml->inline_count++] = toml->key_bytes;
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
                 {"\xe2\x80\x9c", "a typographic quote (U+201C)"},
                 {"\xe2\x80\x9d", "a typographic quote (U+201D)"},
                 {"\xe2\x80\x98", "a typographic quote (U+2018)"},
                 {"\xe2\x80\x99", "a typographic quote (U+2019)"}};
    struct rp_view rest = rp_view_skip(toml->text, toml->at);
    const char *met = NULL;
    for (size_t row = 0; row < sizeof signs / sizeof signs[0]; row += 1) {
        if (rp_view_starts_with(rest, rp_view_text(signs[row].bytes))) {
            met = signs[row].name;
        }
    }
    (void)snprintf(note, NOTE_BYTES, "%s%s%s", toml->cause, met == NULL ? "" : "; found ",
                   met == NULL ? "" : met);
}

int rp_toml_next_entry(struct rp_toml_parser *toml, struct rp_toml_entry *entry_out,
                       bool *has_entry_out, char note_out[NOTE_BYTES])
{
    *has_entry_out = false;
    while (toml->cause == NULL && !*has_entry_out) {
        skip_blanks_and_comments(toml);
        if (peek_char(toml) == END && toml->inline_count == 0) {
            return 0;
        }
        if (peek_char(toml) == END) {
            (void)record_syntax_error(toml, "an inline table has no closing }");
        } else if (toml->inline_count > 0 && consume_char(toml, '}')) {
            toml->inline_count -= 1;
            (void)consume_statement_end(toml);
        } else if (toml->inline_count == 0 && peek_char(toml) == '[') {
            (void)parse_table_header(toml);
        } else {
            *has_entry_out = parse_assignment(toml, entry_out);
        }
    }
    if (*has_entry_out) {
        return 0;
    }
    format_syntax_error(toml, note_out);
    return RP_ERR_SYNTAX;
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
    bool has_mark = rp_view_starts_with(text, rp_view_text("\xef\xbb\xbf"));
    *toml =
        (struct rp_toml_parser){.alloc = alloc, .text = text, .at = has_mark ? 3 : 0, .line = 1};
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
    rp_release(toml->alloc, toml->key);
    rp_release(toml->alloc, toml->value);
    toml->key = NULL;
    toml->value = NULL;
}
