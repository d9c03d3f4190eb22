#include "protocol/base/toml.h"

#include <inttypes.h>
#include <openssl/crypto.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/base/quantity.h"

#define NOTE_BYTES   160
#define NUMBER_BYTES 32
#define END          (-1)

/* ---- Characters -------------------------------------------------------------------------------- */

static int sign_at(const struct rp_toml *toml, size_t ahead)
{
    return ahead < toml->text.length_bytes - toml->at ? toml->text.bytes[toml->at + ahead] : END;
}

static int sign(const struct rp_toml *toml)
{
    return sign_at(toml, 0);
}

static bool is_line_end(int byte)
{
    return byte == '\n' || byte == '\r';
}

static bool is_word_sign(int byte)
{
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') ||
           (byte >= '0' && byte <= '9') || byte == '_' || byte == '-';
}

/* Records an error, unless there is an earlier one. */
static bool refuse(struct rp_toml *toml, const char *cause)
{
    toml->cause = toml->cause == NULL ? cause : toml->cause;
    return false;
}

static bool take(struct rp_toml *toml, int byte)
{
    bool is_there = sign(toml) == byte;
    toml->at += is_there ? 1 : 0;
    return is_there;
}

static bool is_triple(const struct rp_toml *toml, int quote)
{
    return sign(toml) == quote && sign_at(toml, 1) == quote && sign_at(toml, 2) == quote;
}

/* Consumes a line end. "\r\n" counts as one. */
static bool take_line_end(struct rp_toml *toml)
{
    bool is_there = is_line_end(sign(toml));
    if (is_there) {
        toml->at += sign(toml) == '\r' && sign_at(toml, 1) == '\n' ? 2 : 1;
        toml->line += 1;
    }
    return is_there;
}

static void skip_blanks(struct rp_toml *toml)
{
    while (sign(toml) == ' ' || sign(toml) == '\t') {
        toml->at += 1;
    }
}

static void skip_comment(struct rp_toml *toml)
{
    bool is_comment = sign(toml) == '#';
    while (is_comment && sign(toml) != END && !is_line_end(sign(toml))) {
        toml->at += 1;
    }
}

/* Skips blanks, comments and empty lines. */
static void skip_lines(struct rp_toml *toml)
{
    do {
        skip_blanks(toml);
        skip_comment(toml);
    } while (take_line_end(toml));
}

static void put(struct rp_toml *toml, uint8_t byte)
{
    toml->value[toml->value_bytes] = byte;
    toml->value_bytes += 1;
}

/* ---- Strings ----------------------------------------------------------------------------------- */

static void put_code_point(struct rp_toml *toml, uint32_t code)
{
    if (code < 0x80) {
        put(toml, (uint8_t)code);
    } else if (code < 0x800) {
        put(toml, (uint8_t)(0xc0 | code >> 6));
        put(toml, (uint8_t)(0x80 | (code & 0x3f)));
    } else if (code < 0x10000) {
        put(toml, (uint8_t)(0xe0 | code >> 12));
        put(toml, (uint8_t)(0x80 | (code >> 6 & 0x3f)));
        put(toml, (uint8_t)(0x80 | (code & 0x3f)));
    } else {
        put(toml, (uint8_t)(0xf0 | code >> 18));
        put(toml, (uint8_t)(0x80 | (code >> 12 & 0x3f)));
        put(toml, (uint8_t)(0x80 | (code >> 6 & 0x3f)));
        put(toml, (uint8_t)(0x80 | (code & 0x3f)));
    }
}

static int digit_of(int byte)
{
    int lower = byte | 0x20;
    return byte >= '0' && byte <= '9'     ? byte - '0'
           : lower >= 'a' && lower <= 'f' ? lower - 'a' + 10
                                          : 99;
}

static bool take_code_point(struct rp_toml *toml, int digits)
{
    uint32_t code = 0;
    for (int row = 0; row < digits; row += 1) {
        int digit = digit_of(sign(toml));
        if (digit > 15) {
            return refuse(toml, "\\u needs four digits from 0 to f, and \\U eight");
        }
        code = code << 4 | (uint32_t)digit;
        toml->at += 1;
    }
    if (code > 0x10ffff || (code >= 0xd800 && code < 0xe000)) {
        return refuse(toml, "\\u and \\U name no character");
    }
    put_code_point(toml, code);
    return true;
}

/* Consumes a backslash at the end of a line within """, which joins the lines. */
static bool take_continuation(struct rp_toml *toml)
{
    size_t at = toml->at;
    skip_blanks(toml);
    if (!is_line_end(sign(toml))) {
        toml->at = at;
        return false;
    }
    while (take_line_end(toml)) {
        skip_blanks(toml);
    }
    return true;
}

/* Reads the part of an escape sequence that follows the backslash. */
static bool take_escape(struct rp_toml *toml, bool has_lines)
{
    static const char NAMES[] = "btnfre\"\\", BYTES[] = "\b\t\n\f\r\033\"\\";
    if (has_lines && take_continuation(toml)) {
        return true;
    }
    int name = sign(toml);
    const char *row = name <= 0 ? NULL : strchr(NAMES, name);
    if (row == NULL && name != 'u' && name != 'U') {
        return refuse(toml,
                      "a backslash with nothing that it could mean; in '...' it stands for itself");
    }
    toml->at += 1;
    if (row == NULL) {
        return take_code_point(toml, name == 'u' ? 4 : 8);
    }
    put(toml, (uint8_t)BYTES[row - NAMES]);
    return true;
}

/* Reads one character of a string, or one line break. */
static bool take_string_sign(struct rp_toml *toml, int quote, bool has_lines)
{
    if (sign(toml) == END || (is_line_end(sign(toml)) && !has_lines)) {
        return refuse(toml, "a string has no closing quote");
    }
    if (take_line_end(toml)) {
        put(toml, '\n');
        return true;
    }
    if (quote == '"' && take(toml, '\\')) {
        return take_escape(toml, has_lines);
    }
    put(toml, (uint8_t)sign(toml));
    toml->at += 1;
    return true;
}

/* Reads a multi-line string. Up to two quotes may precede the closing three. */
static bool take_long_string(struct rp_toml *toml, int quote)
{
    toml->at += 3;
    (void)take_line_end(toml);
    while (!is_triple(toml, quote) || sign_at(toml, 3) == quote) {
        if (!take_string_sign(toml, quote, true)) {
            return false;
        }
    }
    toml->at += 3;
    return true;
}

static bool take_string(struct rp_toml *toml)
{
    int quote = sign(toml);
    if (is_triple(toml, quote)) {
        return take_long_string(toml, quote);
    }
    toml->at += 1;
    while (!take(toml, quote)) {
        if (!take_string_sign(toml, quote, false)) {
            return false;
        }
    }
    return true;
}

/* ---- Numbers and booleans ---------------------------------------------------------------------- */

/* Rewrites 0x1f, 0o17 or 0b11, which was put at `begin`, in decimal digits. */
static bool put_decimal(struct rp_toml *toml, size_t begin)
{
    int64_t number = 0;
    char *word = (char *)toml->value + begin;
    if (rp_quantity_go_integer(rp_view_text(word), &number) != 0) {
        return refuse(toml, "a number that cannot be read, or too large");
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
static bool has_shape(const struct rp_toml *toml, const char *shape)
{
    for (size_t ahead = 0; shape[ahead] != '\0'; ahead += 1) {
        int byte = sign_at(toml, ahead);
        if (shape[ahead] == '0' ? digit_of(byte) > 9 : byte != shape[ahead]) {
            return false;
        }
    }
    return true;
}

static bool take_plain(struct rp_toml *toml, enum rp_toml_kind *kind_out)
{
    const size_t begin = toml->value_bytes;
    const bool is_date = has_shape(toml, "0000-00-00") || has_shape(toml, "00:00:00");
    (void)take(toml, '+');
    while (is_word_sign(sign(toml)) || sign(toml) == '.' || sign(toml) == '+' ||
           sign(toml) == ':' || (is_date && has_shape(toml, " 00:"))) {
        if (sign(toml) != '_') {
            put(toml, (uint8_t)sign(toml));
        }
        toml->at += 1;
    }
    toml->value[toml->value_bytes] = '\0';
    const char *word = (const char *)toml->value + begin;
    bool is_boolean = strcmp(word, "true") == 0 || strcmp(word, "false") == 0;
    *kind_out = is_date ? RP_TOML_DATE : is_boolean ? RP_TOML_BOOLEAN : RP_TOML_NUMBER;
    if (word[0] == '0' && (word[1] == 'x' || word[1] == 'o' || word[1] == 'b')) {
        return put_decimal(toml, begin);
    }
    return is_date || is_boolean || is_number(word) ||
           refuse(toml, "expected a value: a string in quotes, a number, true or false");
}

/* ---- Keys -------------------------------------------------------------------------------------- */

static void put_key(struct rp_toml *toml, uint8_t byte)
{
    toml->key[toml->key_bytes] = byte;
    toml->key_bytes += 1;
}

static bool take_key_part(struct rp_toml *toml)
{
    size_t begin = toml->key_bytes;
    int quote = sign(toml);
    if (quote != '"' && quote != '\'') {
        for (; is_word_sign(sign(toml)); toml->at += 1) {
            put_key(toml, (uint8_t)sign(toml));
        }
        return toml->key_bytes > begin || refuse(toml, "expected a name: [table] or key = value");
    }
    toml->value_bytes = 0;
    if (is_triple(toml, quote) || !take_string(toml)) {
        return refuse(toml, "a key cannot be read");
    }
    for (size_t row = 0; row < toml->value_bytes; row += 1) {
        put_key(toml, toml->value[row]);
    }
    return true;
}

/* Reads a dotted key such as a.b."c" and appends it to the table's name. */
static bool take_key(struct rp_toml *toml)
{
    bool is_first = true;
    do {
        if (!is_first || toml->key_bytes > 0) {
            put_key(toml, '.');
        }
        is_first = false;
        skip_blanks(toml);
        if (!take_key_part(toml)) {
            return false;
        }
        skip_blanks(toml);
    } while (take(toml, '.'));
    return true;
}

/* Reads "key =". */
static bool take_key_and_equals(struct rp_toml *toml)
{
    bool is_taken =
        take_key(toml) && (take(toml, '=') || refuse(toml, "expected = behind the key"));
    skip_blanks(toml);
    toml->value_bytes = 0;
    return is_taken;
}

/* ---- Values ------------------------------------------------------------------------------------ */

#define TOO_DEEP "arrays and inline tables are nested more than 64 levels deep"

/* Reads what follows an element: a comma, which is optional before the closing bracket. */
static bool take_separator(struct rp_toml *toml, int closing)
{
    skip_lines(toml);
    bool has_comma = take(toml, ',');
    skip_lines(toml);
    return has_comma || sign(toml) == closing ||
           refuse(toml, closing == ']'
                            ? "a list has no closing ], or no comma between two elements"
                            : "an inline table has no closing }, or no comma between two keys");
}

/* Parses a value. An inline table gets here only inside an array; its keys are then validated and discarded. */
static bool take_value(struct rp_toml *toml, size_t depth, enum rp_toml_kind *kind_out)
{
    if (sign(toml) == '"' || sign(toml) == '\'') {
        *kind_out = RP_TOML_STRING;
        return take_string(toml);
    }
    if (sign(toml) != '[' && sign(toml) != '{') {
        return take_plain(toml, kind_out);
    }
    if (depth == RP_TOML_DEPTH_MAX) {
        return refuse(toml, TOO_DEEP);
    }
    const int closing = sign(toml) == '[' ? ']' : '}';
    const size_t key_bytes = toml->key_bytes;
    *kind_out = RP_TOML_ARRAY;
    toml->at += 1;
    skip_lines(toml);
    while (!take(toml, closing)) {
        enum rp_toml_kind kind = RP_TOML_STRING;
        if ((closing == '}' && !take_key_and_equals(toml)) || !take_value(toml, depth + 1, &kind) ||
            !take_separator(toml, closing)) {
            return false;
        }
        toml->key_bytes = key_bytes;
        *kind_out = kind == RP_TOML_ARRAY || kind == RP_TOML_NESTED ? RP_TOML_NESTED : *kind_out;
        if (sign(toml) != closing) {
            put(toml, ',');
        }
    }
    return true;
}

/* ---- Lines ------------------------------------------------------------------------------------- */

/* Reads what follows a value or a table's name. */
static bool take_end(struct rp_toml *toml)
{
    if (toml->inline_count > 0) {
        return take_separator(toml, '}');
    }
    skip_blanks(toml);
    skip_comment(toml);
    return sign(toml) == END || take_line_end(toml) ||
           refuse(toml, "something follows that is no comment");
}

static bool take_table(struct rp_toml *toml)
{
    toml->at += 1;
    bool is_array = take(toml, '[');
    toml->key_bytes = 0;
    if (!take_key(toml) || !take(toml, ']') || (is_array && !take(toml, ']'))) {
        return refuse(toml, "a table's name has no closing ]");
    }
    if (is_array) {
        put_key(toml, '[');
        put_key(toml, ']');
    }
    toml->table_bytes = toml->key_bytes;
    return take_end(toml);
}

/* Parses "key = value". Returns false after an error, and also when the value opens an inline table. */
static bool take_assignment(struct rp_toml *toml, struct rp_toml_entry *entry)
{
    toml->key_bytes =
        toml->inline_count == 0 ? toml->table_bytes : toml->inline_bytes[toml->inline_count - 1];
    entry->line = toml->line;
    if (!take_key_and_equals(toml)) {
        return false;
    }
    if (take(toml, '{')) {
        if (toml->inline_count == RP_TOML_DEPTH_MAX) {
            return refuse(toml, TOO_DEEP);
        }
        toml->inline_bytes[toml->inline_count++] = toml->key_bytes;
        return false;
    }
    if (!take_value(toml, 0, &entry->kind) || !take_end(toml)) {
        toml->line =
            sign(toml) == END ? entry->line : toml->line; /* report the value's first line */
        return false;
    }
    entry->key = rp_view_make(toml->key, toml->key_bytes);
    entry->value = rp_view_make(toml->value, entry->kind == RP_TOML_NESTED ? 0 : toml->value_bytes);
    return true;
}

/* Characters that word processors substitute for plain ones are reported by number, because they look correct. */
static void write_note(const struct rp_toml *toml, char note[NOTE_BYTES])
{
    static const struct {
        const char *bytes, *name;
    } signs[] = {{"\xc2\xa0", "a no-break space (U+00A0)"},
                 {"\xe2\x80\x9c", "a typographic quote (U+201C)"},
                 {"\xe2\x80\x9d", "a typographic quote (U+201D)"},
                 {"\xe2\x80\x98", "a typographic quote (U+2018)"},
                 {"\xe2\x80\x99", "a typographic quote (U+2019)"}};
    struct rp_view rest =
        rp_view_make(toml->text.bytes + toml->at, toml->text.length_bytes - toml->at);
    const char *met = NULL;
    for (size_t row = 0; row < sizeof signs / sizeof signs[0]; row += 1) {
        size_t length = strlen(signs[row].bytes);
        if (rest.length_bytes >= length && memcmp(rest.bytes, signs[row].bytes, length) == 0) {
            met = signs[row].name;
        }
    }
    (void)snprintf(note, NOTE_BYTES, "%s%s%s", toml->cause, met == NULL ? "" : "; there is ",
                   met == NULL ? "" : met);
}

int rp_toml_next(struct rp_toml *toml, struct rp_toml_entry *entry_out, bool *has_entry_out,
                 char note_out[NOTE_BYTES])
{
    *has_entry_out = false;
    while (toml->cause == NULL && !*has_entry_out) {
        skip_lines(toml);
        if (sign(toml) == END && toml->inline_count == 0) {
            return 0;
        }
        if (sign(toml) == END) {
            (void)refuse(toml, "an inline table has no closing }");
        } else if (toml->inline_count > 0 && take(toml, '}')) {
            toml->inline_count -= 1;
            (void)take_end(toml);
        } else if (toml->inline_count == 0 && sign(toml) == '[') {
            (void)take_table(toml);
        } else {
            *has_entry_out = take_assignment(toml, entry_out);
        }
    }
    if (*has_entry_out) {
        return 0;
    }
    write_note(toml, note_out);
    return RP_ERR_SYNTAX;
}

int rp_toml_read(struct rp_view text, const struct rp_alloc *alloc, rp_toml_take take_entry,
                 void *context, char note_out[RP_TOML_NOTE_BYTES])
{
    struct rp_toml toml;
    struct rp_toml_entry entry;
    char note[NOTE_BYTES] = "out of memory";
    int error = rp_toml_init(&toml, alloc, text);
    uint32_t line = 1;
    for (bool has_entry = true; has_entry && error == 0;) {
        error = rp_toml_next(&toml, &entry, &has_entry, note);
        line = has_entry ? entry.line : toml.line;
        error = has_entry ? take_entry(context, &entry, note) : error;
    }
    (void)snprintf(note_out, RP_TOML_NOTE_BYTES, "%" PRIu32 ": %s", line, note);
    rp_toml_clear(&toml);
    return error;
}

/* ---- Creation and reading ---------------------------------------------------------------------- */

int rp_toml_init(struct rp_toml *toml, const struct rp_alloc *alloc, struct rp_view text)
{
    static const char MARK[] = "\xef\xbb\xbf";
    bool has_mark = text.length_bytes >= 3 && memcmp(text.bytes, MARK, 3) == 0;
    *toml = (struct rp_toml){.alloc = alloc, .text = text, .at = has_mark ? 3 : 0, .line = 1};
    /* A number in another base may have more digits in decimal, at most twice as many. */
    toml->key = rp_allocate(alloc, text.length_bytes + 2);
    toml->value = rp_allocate(alloc, 2 * text.length_bytes + NUMBER_BYTES);
    if (toml->key == NULL || toml->value == NULL) {
        rp_toml_clear(toml);
        return RP_ERR_NOMEM;
    }
    return 0;
}

void rp_toml_clear(struct rp_toml *toml)
{
    if (toml->value != NULL) {
        OPENSSL_cleanse(toml->value, 2 * toml->text.length_bytes + NUMBER_BYTES);
    }
    rp_release(toml->alloc, toml->key);
    rp_release(toml->alloc, toml->value);
    toml->key = NULL;
    toml->value = NULL;
}
