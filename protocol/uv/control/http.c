#include "protocol/uv/control/http.h"

#include <stdio.h>
#include <strings.h>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"

/* ---- Requests ---------------------------------------------------------------------------------- */

/* Consumes the next word of a line, and the blanks after it. */
static struct rp_view consume_word(struct rp_view *rest)
{
    const uint8_t *blank =
        rest->length_bytes == 0 ? NULL : memchr(rest->bytes, ' ', rest->length_bytes);
    size_t length = blank == NULL ? rest->length_bytes : (size_t)(blank - rest->bytes);
    struct rp_view word = rp_view_make(rest->bytes, length);
    length += blank == NULL ? 0 : 1;
    *rest = rp_view_skip(*rest, length);
    return word;
}

static bool equals_ignoring_case(struct rp_view text, const char *name)
{
    return text.length_bytes == strlen(name) &&
           strncasecmp((const char *)text.bytes, name, text.length_bytes) == 0;
}

static struct rp_view trim_whitespace(struct rp_view text)
{
    while (text.length_bytes > 0 && (text.bytes[0] == ' ' || text.bytes[0] == '\t')) {
        text = rp_view_skip(text, 1);
    }
    while (text.length_bytes > 0 && (text.bytes[text.length_bytes - 1] == ' ' ||
                                     text.bytes[text.length_bytes - 1] == '\t')) {
        text.length_bytes -= 1;
    }
    return text;
}

static bool parse_content_length(struct rp_view text, uint64_t *length_out)
{
    uint64_t length = 0;
    for (size_t index = 0; index < text.length_bytes; index += 1) {
        unsigned digit = (unsigned)text.bytes[index] - '0';
        if (digit > 9 || length > (uint64_t)INT64_MAX / 10 - 1) {
            return false;
        }
        length = length * 10 + digit;
    }
    *length_out = length;
    return text.length_bytes > 0;
}

static enum real_http_verdict parse_header_field(struct rp_view line, struct real_http_head *head,
                                                 bool *has_length)
{
    const uint8_t *colon = memchr(line.bytes, ':', line.length_bytes);
    if (colon == NULL || colon == line.bytes || line.bytes[0] == ' ' || line.bytes[0] == '\t') {
        return REAL_HTTP_BAD;
    }
    struct rp_view name = rp_view_make(line.bytes, (size_t)(colon - line.bytes));
    struct rp_view value = trim_whitespace(rp_view_skip(line, name.length_bytes + 1));
    if (equals_ignoring_case(name, "content-length")) {
        uint64_t former = head->length_bytes;
        bool is_read = parse_content_length(value, &head->length_bytes);
        if (!is_read || (*has_length && former != head->length_bytes)) {
            return REAL_HTTP_BAD;
        }
        *has_length = true;
    } else if (equals_ignoring_case(name, "transfer-encoding")) {
        return REAL_HTTP_NO_LENGTH;
    } else if (equals_ignoring_case(name, "expect")) {
        head->is_awaited = equals_ignoring_case(value, "100-continue");
    } else if (equals_ignoring_case(name, "replisim-barrier")) {
        head->skips_barrier = equals_ignoring_case(value, "skip");
    } else if (equals_ignoring_case(name, "authorization")) {
        head->authorization = value;
    }
    return REAL_HTTP_READY;
}

/* Consumes a line and returns it without its line end. Returns false if no line is complete. */
static bool consume_line(struct rp_view bytes, size_t *at, struct rp_view *line_out)
{
    if (*at == bytes.length_bytes) {
        return false;
    }
    const uint8_t *begin = bytes.bytes + *at;
    const uint8_t *end = memchr(begin, '\n', bytes.length_bytes - *at);
    if (end == NULL) {
        return false;
    }
    *at += (size_t)(end - begin) + 1;
    *line_out = rp_view_make(begin, (size_t)(end - begin));
    if (line_out->length_bytes > 0 && begin[line_out->length_bytes - 1] == '\r') {
        line_out->length_bytes -= 1;
    }
    return true;
}

/* RFC 9112 3.2.2: a client that is configured for a proxy sends "http://host/path". */
static struct rp_view strip_scheme_and_host(struct rp_view target)
{
    const size_t scheme_bytes = strlen("http://");
    const uint8_t *slash = NULL;
    if (target.length_bytes > scheme_bytes &&
        equals_ignoring_case(rp_view_make(target.bytes, scheme_bytes), "http://")) {
        slash = memchr(target.bytes + scheme_bytes, '/', target.length_bytes - scheme_bytes);
    }
    return slash == NULL ? target : rp_view_skip(target, (size_t)(slash - target.bytes));
}

static struct rp_view path_without_query(struct rp_view target)
{
    const uint8_t *query = memchr(target.bytes, '?', target.length_bytes);
    size_t length = query == NULL ? target.length_bytes : (size_t)(query - target.bytes);
    return rp_view_make(target.bytes, length - (length > 1 && target.bytes[length - 1] == '/'));
}

static enum real_http_verdict parse_request_line(struct rp_view line, struct real_http_head *head)
{
    static const char VERSION[] = "HTTP/1.";
    head->method = consume_word(&line);
    head->target = strip_scheme_and_host(consume_word(&line));
    head->path = path_without_query(head->target);
    bool is_right = head->method.length_bytes > 0 && head->target.length_bytes > 0 &&
                    head->target.bytes[0] == '/' && line.length_bytes == sizeof VERSION &&
                    memcmp(line.bytes, VERSION, sizeof VERSION - 1) == 0;
    return is_right ? REAL_HTTP_READY : REAL_HTTP_BAD;
}

enum real_http_verdict real_http_parse_head(struct rp_view bytes, struct real_http_head *head_out)
{
    struct rp_view line;
    bool has_length = false;
    *head_out = (struct real_http_head){.head_bytes = 0};
    for (bool is_first = true; consume_line(bytes, &head_out->head_bytes, &line);
         is_first = false) {
        if (!is_first && line.length_bytes == 0) {
            return REAL_HTTP_READY;
        }
        enum real_http_verdict verdict = is_first ? parse_request_line(line, head_out)
                                                  : parse_header_field(line, head_out, &has_length);
        if (verdict != REAL_HTTP_READY) {
            return verdict;
        }
    }
    return bytes.length_bytes >= REAL_HTTP_HEAD_BYTES_MAX ? REAL_HTTP_TOO_LARGE : REAL_HTTP_MORE;
}

/* ---- Texts ------------------------------------------------------------------------------------- */

int real_http_percent_decode(struct rp_view text, struct rp_buffer *out)
{
    int error = 0;
    for (size_t index = 0; index < text.length_bytes && error == 0; index += 1) {
        uint8_t byte = text.bytes[index];
        if (byte == '%') {
            if (index + 2 >= text.length_bytes || rp_hex_value(text.bytes[index + 1]) > 15 ||
                rp_hex_value(text.bytes[index + 2]) > 15) {
                return RP_ERR_SYNTAX;
            }
            byte = (uint8_t)(rp_hex_value(text.bytes[index + 1]) << 4 |
                             rp_hex_value(text.bytes[index + 2]));
            index += 2;
        }
        error = rp_buffer_append_byte(out, byte);
    }
    return error;
}

int real_http_percent_encode(struct rp_view text, struct rp_buffer *out)
{
    static const char HEX[] = "0123456789ABCDEF";
    int error = 0;
    for (size_t index = 0; index < text.length_bytes && error == 0; index += 1) {
        uint8_t byte = text.bytes[index], lower = byte | 0x20;
        bool is_plain = (lower >= 'a' && lower <= 'z') || (byte >= '0' && byte <= '9') ||
                        (byte != 0 && strchr("-._~/", byte) != NULL);
        const uint8_t escape[3] = {'%', (uint8_t)HEX[byte >> 4], (uint8_t)HEX[byte & 15]};
        error = is_plain ? rp_buffer_append_byte(out, byte)
                         : rp_buffer_append(out, rp_view_make(escape, sizeof escape));
    }
    return error;
}

/* ---- Answers ----------------------------------------------------------------------------------- */

static const char *status_text(unsigned status)
{
    static const struct {
        unsigned status;
        const char *text;
    } rows[] = {{200, "OK"},
                {400, "Bad Request"},
                {403, "Forbidden"},
                {404, "Not Found"},
                {405, "Method Not Allowed"},
                {409, "Conflict"},
                {411, "Length Required"},
                {431, "Request Header Fields Too Large"},
                {500, "Internal Server Error"},
                {503, "Service Unavailable"},
                {507, "Insufficient Storage"}};
    for (size_t row = 0; row < sizeof rows / sizeof rows[0]; row += 1) {
        if (rows[row].status == status) {
            return rows[row].text;
        }
    }
    return "Other";
}

int real_http_write_response(struct rp_buffer *out, unsigned status, const char *type,
                             struct rp_view body)
{
    char head[256];
    (void)snprintf(head, sizeof head,
                   "HTTP/1.1 %u %s\r\nContent-Type: %s\r\nContent-Length: %zu\r\n%sConnection: "
                   "close\r\n\r\n",
                   status, status_text(status), type, body.length_bytes,
                   status == 503   ? "Retry-After: 5\r\n"
                   : status == 405 ? "Allow: GET, HEAD, OPTIONS\r\n"
                                   : "");
    int error = rp_buffer_append_text(out, head);
    return error != 0 ? error : rp_buffer_append(out, body);
}
