#include "reports/run/html_plot.h"

#include <stdlib.h>
#include <string.h>

#include "reports/run/markup.h"
#include "reports/run/read.h"

/* Parts of a file that mean nothing, or something else, when several are in one page. X(begin, end) */
static const struct {
    const char *begin, *end;
} left_out[] = {
    {"<defs>", "</defs>"},
    {"<title>", "</title>"},
    {"<desc>", "</desc>"},
    {" id=\"", "\""},
};

/* Behind the part that begins here; NULL: none does. */
static const char *skip(const char *at)
{
    for (size_t row = 0; row < sizeof left_out / sizeof left_out[0]; row += 1) {
        size_t length = strlen(left_out[row].begin);
        if (strncmp(at, left_out[row].begin, length) == 0) {
            const char *end = strstr(at + length, left_out[row].end);
            return end == NULL ? NULL : end + strlen(left_out[row].end);
        }
    }
    return NULL;
}

static void write_svg(const char *folder, const char *name, const char *ending, const char *words,
                      FILE *page)
{
    char path[4400], note[REPORT_NOTE_BYTES];
    size_t length = 0;
    snprintf(path, sizeof path, "%.4096s/%s%s.svg", folder, name, ending);
    char *text = report_read_text(path, &length, note);
    /* The XML declaration in front has no place inside a page. */
    const char *at = text == NULL ? NULL : strstr(text, "<svg");
    if (at != NULL) {
        fprintf(page, "<svg class=\"%s\" role=\"img\"",
                ending[0] == '\0' ? "plot" : "plot plot-narrow");
        report_element(" aria-label=\"", words, "\"", page);
        for (at += strlen("<svg"); *at != '\0';) {
            const char *behind = *at == '<' || *at == ' ' ? skip(at) : NULL;
            if (behind == NULL) {
                fputc(*at, page);
            }
            at = behind == NULL ? at + 1 : behind;
        }
    }
    free(text);
}

static int has_plot(const char *folder, const char *name)
{
    char path[4400];
    snprintf(path, sizeof path, "%.4096s/%s.svg", folder, name);
    FILE *file = fopen(path, "r");
    return file != NULL && fclose(file) == 0;
}

void report_write_plot(const char *folder, const char *name, const char *words, FILE *page)
{
    if (has_plot(folder, name)) {
        fputs("<figure>\n", page);
        write_svg(folder, name, "", words, page);
        write_svg(folder, name, "-narrow", words, page);
        fputs("</figure>\n", page);
    }
}
