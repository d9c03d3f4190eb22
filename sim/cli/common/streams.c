/* Keeps workflow commands out of standard output and standard error.
 *
 * The runner of GitHub Actions obeys a line that has "::" after leading white space, or "##[" anywhere. Both streams
 * pass through a filter that escapes the last byte of these markers, so it never holds output back. The escape is
 * that of JSON, in which it stands for the same text.
 *
 * The log of a real node and the messages of signal handlers bypass these streams, and escape their own text. */
#define _GNU_SOURCE /* fopencookie */
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/cli/common/cli.h"

/* The part of a marker that ends the text so far. */
struct scanner {
    bool has_text;       /* the line has a visible character */
    bool has_colon;      /* the line ends with its first visible character, a colon */
    unsigned hash_count; /* at most 2 */
};

struct filter {
    FILE *target; /* the stream of the C library */
    struct scanner scanner;
    bool allows_annotations;
};

static struct filter output_filter, error_filter;

/* Advances by one byte, and returns true if it completes a marker. */
static bool completes_marker(struct scanner *scanner, unsigned char byte)
{
    const bool is_marker =
        (byte == '[' && scanner->hash_count == 2) || (byte == ':' && scanner->has_colon);
    /* The runner also trims the white space of Unicode, so any byte beyond ASCII counts as such. */
    const bool is_visible = byte > ' ' && byte < 0x7F;
    scanner->has_colon = byte == ':' && !scanner->has_text;
    scanner->has_text = byte != '\n' && byte != '\r' && (scanner->has_text || is_visible);
    scanner->hash_count = byte != '#' ? 0 : scanner->hash_count == 0 ? 1 : 2;
    return is_marker;
}

static ssize_t write_filtered(void *context, const char *bytes, size_t length)
{
    struct filter *filter = context;
    size_t done = 0;
    for (size_t at = 0; at < length; at += 1) {
        if (completes_marker(&filter->scanner, (unsigned char)bytes[at]) &&
            !(filter->allows_annotations && bytes[at] == ':')) {
            (void)fwrite(bytes + done, 1, at - done, filter->target);
            (void)fprintf(filter->target, "\\u%04x", (unsigned)bytes[at]);
            done = at + 1;
        }
    }
    (void)fwrite(bytes + done, 1, length - done, filter->target);
    return fflush(filter->target) == 0 && !ferror(filter->target) ? (ssize_t)length : 0;
}

static FILE *open_filter(struct filter *filter, FILE *target, int buffering)
{
    filter->target = target;
    FILE *file =
        sim_must(fopencookie(filter, "w", (cookie_io_functions_t){.write = write_filtered}));
    (void)setvbuf(file, NULL, buffering, 0);
    return file;
}

void cli_streams_filter(void)
{
    stdout = open_filter(&output_filter, stdout, isatty(STDOUT_FILENO) ? _IOLBF : _IOFBF);
    stderr = open_filter(&error_filter, stderr, _IONBF);
}

int cli_stream_descriptor(FILE *file)
{
    return file == stdout ? STDOUT_FILENO : file == stderr ? STDERR_FILENO : fileno(file);
}

void cli_print_annotations(const char *view, json_t *document)
{
    (void)fflush(stdout);
    error_filter.allows_annotations = true;
    (void)cli_view(stderr, view, json_incref(document));
    error_filter.allows_annotations = false;
}

void cli_print_lua(const char *source)
{
    struct scanner scanner = {0};
    for (const char *at = source; *at != '\0'; at += 1) {
        const bool is_marker = completes_marker(&scanner, (unsigned char)*at);
        if (scanner.has_colon && at[1] == ':') {
            (void)putchar(';'); /* An empty statement may precede a label. */
        }
        (void)(is_marker && *at == '[' ? fputs("\\x5b", stdout) : putchar(*at));
    }
}
