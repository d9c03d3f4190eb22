#include "reports/run/explanation.h"

#include <stdlib.h>
#include <string.h>

#include "reports/run/read.h"
#include "reports/run/spacetime.h"

/* The text beside the picture, below it where the window is narrow. */
static const char style[] =
    "<style>main{max-width:none}.beside{display:flex;flex-wrap:wrap;gap:1rem;align-items:flex-"
    "start}"
    ".beside>section{margin:0}.picture{width:min-content;max-width:100%}.told{flex:1 1 24rem}"
    ".told pre{border:0;padding:0;background:none}"
    "@media print{.beside{display:block}.picture{width:auto}}</style>\n";

static void write_body(const struct report_explanation *explanation, FILE *page)
{
    (void)fputs(style, page);
    (void)fputs("<h1>", page);
    spacetime_write_text(explanation->title, page);
    (void)fputs("</h1>\n<p class=\"soft\">", page);
    spacetime_write_text(explanation->subtitle, page);
    (void)fputs("</p>\n<div class=\"beside\">\n", page);
    if (explanation->picture[0] != '\0') {
        (void)fprintf(page, "<section class=\"picture\">\n%s</section>\n", explanation->picture);
    }
    (void)fputs("<section class=\"told\"><pre>", page);
    spacetime_write_text(explanation->text, page);
    (void)fputs("</pre></section>\n</div>\n", page);
}

int report_explanation_write(const struct report_explanation *explanation,
                             const char *template_path, FILE *page,
                             char note_out[REPORT_NOTE_BYTES])
{
    static const char title[] = "@TITLE@", body[] = "@BODY@";
    size_t length = 0;
    char *template = report_read_text(template_path, &length, note_out);
    if (template == NULL) {
        return REPORT_ERR_READ;
    }
    for (const char *at = template; *at != '\0';) {
        if (strncmp(at, title, sizeof title - 1) == 0) {
            spacetime_write_text(explanation->title, page);
            at += sizeof title - 1;
        } else if (strncmp(at, body, sizeof body - 1) == 0) {
            write_body(explanation, page);
            at += sizeof body - 1;
        } else {
            (void)fputc(*at, page);
            at += 1;
        }
    }
    free(template);
    return 0;
}
