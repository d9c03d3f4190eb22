#include "sim/base/csv.h"

#include <stdlib.h>

#include "sim/base/printable.h"

/* Returns true if a spreadsheet would take the text for a formula, so that it needs a leading apostrophe. Existing
 * leading apostrophes are skipped, so that a reader can always undo the escape by removing exactly one. */
static bool needs_formula_escape(const char *text)
{
    char first = text[strspn(text, "'")];
    return first != '\0' && strchr("=+-@\t", first) != NULL;
}

void sim_csv_text(const char *text, FILE *file)
{
    /* Spreadsheets also split at semicolons and tabs. */
    const char *quote = strpbrk(text, "\",;\t\r\n") != NULL ? "\"" : "";
    (void)fprintf(file, "%s%s", quote, needs_formula_escape(text) ? "'" : "");
    for (; *text != '\0'; text += 1) {
        if (*text == '"') {
            (void)fputc('"', file);
        }
        (void)fputc(*text, file);
    }
    (void)fputs(quote, file);
}

void sim_csv_write_escaped_bytes(struct rp_view name, FILE *file)
{
    char *text = sim_printable_view(name);
    sim_csv_text(text, file);
    if (name.length_bytes == 0) {
        (void)fputs("\"\"", file);
    }
    free(text);
}
