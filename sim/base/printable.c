#include "sim/base/printable.h"

#include <stdlib.h>

#include "protocol/wire/json.h"
#include "sim/base/memory.h"

static bool is_hex(uint8_t byte)
{
    return (byte >= '0' && byte <= '9') || (byte >= 'a' && byte <= 'f');
}

/* Returns the length of the character at `at` if it needs no escape, or 0 if its first byte must be escaped. */
static size_t printable_char_length(const uint8_t *at, const uint8_t *end)
{
    if (*at >= 0x20 && *at < 0x7F && *at != '\\') {
        return 1;
    }
    size_t length = rp_utf8_length(at, end);
    if (length == 1) {
        bool is_control = (*at < 0x20 && *at != '\t' && *at != '\n') || *at == 0x7F;
        bool is_escape =
            end - at >= 4 && at[0] == '\\' && at[1] == 'x' && is_hex(at[2]) && is_hex(at[3]);
        return !is_control && !is_escape;
    }
    /* U+0080 to U+009F are control characters too. */
    return length == 2 && at[0] == 0xC2 && at[1] < 0xA0 ? 0 : length;
}

static char *write_hex_escape(char *to, uint8_t byte)
{
    static const char hex[] = "0123456789abcdef";
    *to++ = '\\';
    *to++ = 'x';
    *to++ = hex[byte >> 4];
    *to++ = hex[byte & 15];
    return to;
}

size_t sim_printable(struct rp_view text, char *printable_out)
{
    const uint8_t *at = text.bytes;
    const uint8_t *end = text.length_bytes == 0 ? at : at + text.length_bytes;
    char *to = printable_out;
    while (at != end) {
        size_t length = printable_char_length(at, end);
        if (length != 0) {
            memcpy(to, at, length);
            to += length;
            at += length;
        } else if (end - at >= 2 && at[0] == 0xC0 && at[1] == 0x80) {
            to = write_hex_escape(to, 0);
            at += 2;
        } else {
            to = write_hex_escape(to, *at);
            at += 1;
        }
    }
    return (size_t)(to - printable_out);
}

char *sim_printable_view(struct rp_view text)
{
    char *copy = sim_must(malloc(text.length_bytes * SIM_PRINTABLE_GROWTH + 1));
    copy[sim_printable(text, copy)] = '\0';
    return copy;
}

char *sim_printable_copy(const char *text)
{
    return sim_printable_view(rp_view_text(text));
}

void sim_make_printable(char **text)
{
    if (*text != NULL) {
        char *printable = sim_printable_copy(*text);
        free(*text);
        *text = printable;
    }
}

/* Returns the length of the character at `at` if it is safe in single-line output, else 0. */
static size_t one_line_safe_char_length(const char *text, const char *at, const char *end)
{
    bool is_command = strncmp(at, "##[", 3) == 0 ||
                      (strncmp(at, "::", 2) == 0 && at == text + strspn(text, " \t"));
    if (*at == '\n' || is_command) {
        return 0;
    }
    return *at == '\\' ? 1 : printable_char_length((const uint8_t *)at, (const uint8_t *)end);
}

char *sim_escape_to_one_line(const char *text)
{
    const char *end = text + strlen(text);
    char *copy = sim_must(malloc((size_t)(end - text) * SIM_PRINTABLE_GROWTH + 1)), *to = copy;
    for (const char *at = text; at != end;) {
        size_t length = one_line_safe_char_length(text, at, end);
        memcpy(to, at, length);
        to = length == 0 ? write_hex_escape(to, (uint8_t)*at) : to + length;
        at += length == 0 ? 1 : length;
    }
    *to = '\0';
    return copy;
}

void sim_one_line_write(const char *text, FILE *file)
{
    char *line = sim_escape_to_one_line(text);
    (void)fputs(line, file);
    free(line);
}

void sim_lines_write(const char *before, const char *text, FILE *file)
{
    for (bool has_more = true; has_more;) {
        size_t length = strcspn(text, "\n");
        char *line = sim_copy_view(rp_view_make(text, length));
        (void)fputs(before, file);
        sim_one_line_write(line, file);
        (void)fputc('\n', file);
        free(line);
        has_more = text[length] != '\0';
        text += length + 1;
    }
}
