#include "sim/base/text.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "protocol/base/error.h"
#include "protocol/wire/json.h"
#include "sim/base/memory.h"

/* ---- Encodings ------------------------------------------------------------------------------- */

static char *put_utf8(char *to, uint32_t code)
{
    if (code < 0x80) {
        *to++ = (char)code;
        return to;
    }
    unsigned more = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    static const unsigned char first[] = {0, 0xC0, 0xE0, 0xF0};
    *to++ = (char)(first[more] | code >> (6 * more));
    while (more-- > 0) {
        *to++ = (char)(0x80 | (code >> (6 * more) & 0x3F));
    }
    return to;
}

/* Detects UTF-16 from the first two bytes. Scenarios and JSON start with an ASCII character, so even without a
 * byte-order mark, UTF-16 has a zero byte there, whose position gives the byte order. */
void sim_text_decoder_init(struct sim_text_decoder *decoder, struct rp_view beginning)
{
    *decoder = (struct sim_text_decoder){.is_utf16 = false};
    const uint8_t *bytes = beginning.bytes;
    if (beginning.length_bytes < 2) {
        return;
    }
    bool is_little = (bytes[0] == 0xFF && bytes[1] == 0xFE) || (bytes[0] != 0 && bytes[1] == 0);
    bool is_big = (bytes[0] == 0xFE && bytes[1] == 0xFF) || (bytes[0] == 0 && bytes[1] != 0);
    decoder->is_utf16 = is_little || is_big;
    decoder->is_big_endian = is_big;
}

/* An unpaired surrogate becomes U+FFFD. A final odd byte, such as a newline that another program appended, is kept. */
size_t sim_text_decode(struct sim_text_decoder *decoder, struct rp_view piece, char *decoded_out)
{
    const uint8_t *from = piece.bytes;
    if (!decoder->is_utf16) {
        memcpy(decoded_out, from, piece.length_bytes);
        return piece.length_bytes;
    }
    char *to = decoded_out;
    bool is_big_endian = decoder->is_big_endian;
    uint32_t high = decoder->high;
    for (size_t index = 0; index < piece.length_bytes / 2; index += 1) {
        uint32_t unit =
            (uint32_t)from[2 * index + !is_big_endian] << 8 | from[2 * index + is_big_endian];
        bool is_low = unit >= 0xDC00 && unit < 0xE000;
        if (high != 0) {
            to =
                put_utf8(to, is_low ? 0x10000 + ((high - 0xD800) << 10) + (unit - 0xDC00) : 0xFFFD);
        }
        bool is_pair = high != 0 && is_low;
        high = unit >= 0xD800 && unit < 0xDC00 ? unit : 0;
        if (!is_pair && high == 0) {
            to = put_utf8(to, is_low ? 0xFFFD : unit);
        }
    }
    decoder->high = high;
    if (piece.length_bytes % 2 != 0) {
        *to++ = (char)from[piece.length_bytes - 1];
    }
    return (size_t)(to - decoded_out);
}

static void convert_utf16_to_utf8(struct sim_text *text)
{
    struct rp_view whole = rp_view_make(text->bytes, text->length_bytes);
    struct sim_text_decoder decoder;
    sim_text_decoder_init(&decoder, whole);
    if (!decoder.is_utf16) {
        return;
    }
    char *decoded = sim_must(malloc(text->length_bytes * 2 + 1));
    text->length_bytes = sim_text_decode(&decoder, whole, decoded);
    decoded[text->length_bytes] = '\0';
    free(text->bytes);
    text->bytes = decoded;
}

/* Removes the byte-order mark and converts all line ends to "\n", as Lua does. Works in place. */
static void normalize_bom_and_newlines(struct sim_text *text)
{
    const char *at = text->bytes, *end = at + text->length_bytes;
    char *to = text->bytes;
    if (text->length_bytes >= 3 && memcmp(at, "\xEF\xBB\xBF", 3) == 0) {
        at += 3;
    }
    for (; at < end; at += 1) {
        bool is_end = *at == '\n' || *at == '\r';
        at += is_end && at + 1 < end && at[0] + at[1] == '\n' + '\r';
        *to++ = (char)(is_end ? '\n' : *at);
    }
    *to = '\0';
    text->length_bytes = (size_t)(to - text->bytes);
}

/* ---- Strings and comments -------------------------------------------------------------------- */

/* Skips `[==[ ... ]==]`. Returns the end of the text if it is not closed, and `at` if no long bracket starts there. */
static const char *skip_lua_long_bracket(const char *at, const char *end)
{
    const char *open = at + 1;
    if (at == end || *at != '[') {
        return at;
    }
    while (open < end && *open == '=') {
        open += 1;
    }
    if (open == end || *open != '[') {
        return at;
    }
    size_t level = (size_t)(open - at) - 1;
    for (const char *close = open + 1; (size_t)(end - close) >= level + 2; close += 1) {
        if (close[0] == ']' && close[level + 1] == ']' && memcmp(close + 1, at + 1, level) == 0) {
            return close + level + 2;
        }
    }
    return end;
}

/* Skips a quoted string. An unfinished one ends with its line, as in Lua. */
static const char *skip_quoted(const char *at, const char *end)
{
    char quote = *at++;
    while (at < end && *at != quote && *at != '\n') {
        bool is_escape = *at == '\\' && at + 1 < end;
        at += is_escape ? 2 : 1;
        if (is_escape && at[-1] == 'z') {
            while (at < end && *at != '\0' && strchr(" \t\v\f\n", *at) != NULL) {
                at += 1;
            }
        }
    }
    return at < end && *at == quote ? at + 1 : at;
}

const char *sim_text_skip_string_or_comment(const char *at, const char *end)
{
    if (*at == '"' || *at == '\'') {
        return skip_quoted(at, end);
    }
    if (end - at < 2 || at[0] != '-' || at[1] != '-') {
        return skip_lua_long_bracket(at, end);
    }
    const char *behind = skip_lua_long_bracket(at + 2, end);
    if (behind == at + 2) {
        const char *line_end = memchr(behind, '\n', (size_t)(end - behind));
        behind = line_end == NULL ? end : line_end;
    }
    return behind;
}

/* ---- Code outside strings and comments ------------------------------------------------------- */

enum sign { SIGN_PLAIN, SIGN_SPACE, SIGN_INVISIBLE, SIGN_QUOTE, SIGN_OTHER };

/* Classifies the character at `at` by its appearance. A whole string or comment counts as one plain character. A byte
 * that is not valid UTF-8 is read as Windows-1252. */
static enum sign classify_next(const char *at, const char *end, size_t *length_out,
                               uint32_t *code_out)
{
    *length_out = (size_t)(sim_text_skip_string_or_comment(at, end) - at);
    if (*length_out != 0) {
        return SIGN_PLAIN;
    }
    size_t length = rp_utf8_length((const uint8_t *)at, (const uint8_t *)end);
    uint32_t code = (uint8_t)*at & (length < 2 ? 0xFFu : 0x7Fu >> length);
    for (size_t index = 1; index < length; index += 1) {
        code = code << 6 | ((uint8_t)at[index] & 0x3Fu);
    }
    *length_out = length == 0 ? 1 : length;
    *code_out = code;
    if (length == 1) {
        bool is_control = code == 0x7F || (code < 0x20 && strchr(" \t\n\v\f", (int)code) == NULL);
        return code == 0 || is_control ? SIGN_OTHER : SIGN_PLAIN;
    }
    if (code == 0xA0 || code == 0x1680 || (code >= 0x2000 && code <= 0x200A) || code == 0x202F ||
        code == 0x205F || code == 0x3000) {
        return SIGN_SPACE;
    }
    if ((code >= 0x200B && code <= 0x200F) || code == 0x2060 || code == 0xFEFF || code == 0xAD) {
        return SIGN_INVISIBLE;
    }
    bool is_quote = (code >= 0x2018 && code <= 0x201F) || code == 0xAB || code == 0xBB ||
                    (length == 0 && code >= 0x91 && code <= 0x94);
    return is_quote ? SIGN_QUOTE : SIGN_OTHER;
}

/* Replaces Unicode characters that look like ASCII ones, such as no-break spaces, in place. No replacement makes the
 * text longer. */
static void replace_lookalike_characters(struct sim_text *text)
{
    const char *at = text->bytes, *end = at + text->length_bytes;
    char *to = text->bytes;
    if (at < end && *at == '#') { /* skip a shebang line, but keep its newline */
        at = memchr(at, '\n', (size_t)(end - at));
        at = at == NULL ? end : at;
    }
    while (at < end) {
        size_t length = 0;
        uint32_t code = 0;
        const enum sign sign = classify_next(at, end, &length, &code);
        if (sign == SIGN_SPACE) {
            *to++ = ' ';
        } else if (sign != SIGN_INVISIBLE) {
            memmove(to, at, length);
            to += length;
        }
        at += length;
    }
    *to = '\0';
    text->length_bytes = (size_t)(to - text->bytes);
}

/* ---- Files ----------------------------------------------------------------------------------- */

static int read_bytes(FILE *file, size_t bytes_max, struct sim_text *text)
{
    size_t room = 1 << 14;
    for (;;) {
        text->bytes = sim_must(realloc(text->bytes, room + 1));
        text->length_bytes +=
            fread(text->bytes + text->length_bytes, 1, room - text->length_bytes, file);
        if (text->length_bytes < room) {
            return ferror(file) ? RP_ERR_IO : 0;
        }
        if (room >= bytes_max) {
            return RP_ERR_TOO_LARGE;
        }
        room = room * 2 < bytes_max ? room * 2 : bytes_max;
    }
}

int sim_text_read_any(const char *path, size_t bytes_max, struct sim_text *text_out)
{
    *text_out = (struct sim_text){.bytes = NULL};
    FILE *file = fopen(path, "rb");
    if (file == NULL) {
        return RP_ERR_IO;
    }
    int error = read_bytes(file, bytes_max, text_out);
    int cause = errno;
    (void)fclose(file);
    if (error != 0) {
        sim_text_clear(text_out);
        errno = cause;
        return error;
    }
    convert_utf16_to_utf8(text_out);
    normalize_bom_and_newlines(text_out);
    return 0;
}

int sim_text_read(const char *path, struct sim_text *text_out)
{
    int error = sim_text_read_any(path, SIM_TEXT_BYTES_MAX, text_out);
    if (error == 0) {
        replace_lookalike_characters(text_out);
    }
    return error;
}

bool sim_text_is_database(const char *path)
{
    static const char head[] = "SQLite format 3"; /* the header includes the zero byte */
    char bytes[sizeof head] = "";
    FILE *file = fopen(path, "r");
    bool is_database = file != NULL && fread(bytes, 1, sizeof bytes, file) == sizeof bytes &&
                       memcmp(bytes, head, sizeof head) == 0;
    if (file != NULL) {
        (void)fclose(file);
    }
    return is_database;
}

bool sim_text_is_special_file(const char *path)
{
    struct stat about;
    return stat(path, &about) == 0 && !S_ISREG(about.st_mode) && !S_ISDIR(about.st_mode);
}

void sim_text_clear(struct sim_text *text)
{
    free(text->bytes);
    *text = (struct sim_text){.bytes = NULL};
}

/* ---- Characters that Lua rejects ------------------------------------------------------------- */

bool sim_text_explain(struct rp_view text, const char *lua_message, char *note_out,
                      size_t note_bytes)
{
    /* Lua's message looks like "name.lua:3: unexpected symbol near ...". */
    const char *colon = strstr(lua_message, ": ");
    int place = colon == NULL ? 0 : (int)(colon - lua_message);
    if (strstr(lua_message, "unexpected symbol near '{'") != NULL) {
        (void)snprintf(note_out, note_bytes,
                       "%.*s: a scenario must return its table: return { ... }", place,
                       lua_message);
        return true;
    }
    /* Lua's message quotes the offending character after "near", unless that character is a zero byte. */
    bool is_odd = strstr(lua_message, "near '<\\") != NULL || strstr(lua_message, " near ") == NULL;
    const char *at = (const char *)text.bytes, *end = at + text.length_bytes;
    for (size_t length = 0; is_odd && at < end; at += length) {
        uint32_t code = 0;
        const enum sign sign = classify_next(at, end, &length, &code);
        if (sign != SIGN_PLAIN) {
            (void)snprintf(note_out, note_bytes, "%.*s: '%.*s' (U+%04X) outside a string%s", place,
                           lua_message, (int)length, at, (unsigned)code,
                           sign == SIGN_QUOTE ? ": Lua's quotation marks are \" and '"
                                              : " or comment: Lua accepts only ASCII there");
            return true;
        }
    }
    return false;
}
