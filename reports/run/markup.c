#include "reports/run/markup.h"

#include <math.h>
#include <string.h>

#include "reports/run/format.h"
#include "reports/run/spacetime.h"

void report_element(const char *before, const char *text, const char *after, FILE *page)
{
    (void)fputs(before, page);
    spacetime_write_text(text, page);
    (void)fputs(after, page);
}

static const char *const classes[] = {
    [REPORT_COLUMN_TEXT] = "",
    [REPORT_COLUMN_PATH] = " class=\"path\"",
    [REPORT_COLUMN_NAME] = " class=\"name\"",
    [REPORT_COLUMN_NUMBER] = " class=\"number\"",
};

struct report_table report_table_begin(const char *label, const struct report_column *columns,
                                       FILE *page)
{
    report_element("<div class=\"scroll\" role=\"region\" tabindex=\"0\" aria-label=\"", label,
                   "\"><table>\n<thead><tr>", page);
    for (const struct report_column *column = columns; column->title != NULL; column += 1) {
        (void)fprintf(page, "<th scope=\"col\"%s>", classes[column->kind]);
        report_element("", column->title, "</th>", page);
    }
    (void)fputs("</tr></thead>\n<tbody>\n", page);
    return (struct report_table){page, columns, 0};
}

void report_path(const char *path, FILE *page)
{
    char part[256];
    while (*path != '\0') {
        size_t length = strcspn(path, "/");
        length += path[length] == '/';
        length = length < sizeof part ? length : sizeof part - 1;
        memcpy(part, path, length);
        part[length] = '\0';
        path += length;
        report_element("", part, part[length - 1] == '/' && *path != '\0' ? "<wbr>" : "", page);
    }
}

void report_row_begin(struct report_table *table)
{
    table->column = 0;
    (void)fputs("<tr>", table->page);
}

static const char *cell_element(const struct report_table *table)
{
    return table->column == 0 && table->columns[0].kind == REPORT_COLUMN_NAME ? "th" : "td";
}

void report_cell_begin(struct report_table *table)
{
    const char *element = cell_element(table);
    (void)fprintf(table->page, "<%s%s%s>", element, element[1] == 'h' ? " scope=\"row\"" : "",
                  classes[table->columns[table->column].kind]);
}

void report_cell_end(struct report_table *table)
{
    (void)fprintf(table->page, "</%s>", cell_element(table));
    table->column += 1;
}

void report_cell(struct report_table *table, const char *text)
{
    report_cell_begin(table);
    report_element("", text, "", table->page);
    report_cell_end(table);
}

void report_cell_code(struct report_table *table, const char *text)
{
    report_cell_begin(table);
    (void)fputs("<code>", table->page);
    report_path(text, table->page);
    (void)fputs("</code>", table->page);
    report_cell_end(table);
}

void report_cell_count(struct report_table *table, double count)
{
    char text[64];
    (void)snprintf(text, sizeof text, "%.0f", count);
    report_cell(table, text);
}

void report_cell_seconds(struct report_table *table, double seconds)
{
    char text[REPORT_QUANTITY_BYTES] = "";
    if (!isnan(seconds)) {
        report_format_seconds(seconds, text);
    }
    report_cell(table, text);
}

void report_cell_moment(struct report_table *table, double time_s)
{
    char text[64] = "";
    if (!isnan(time_s)) {
        (void)snprintf(text, sizeof text, "%.3f s", time_s);
    }
    report_cell(table, text);
}

void report_cell_bytes(struct report_table *table, double bytes)
{
    char text[REPORT_QUANTITY_BYTES];
    report_format_bytes(bytes, text);
    report_cell(table, text);
}

void report_row_end(struct report_table *table)
{
    (void)fputs("</tr>\n", table->page);
}

void report_table_end(struct report_table *table)
{
    (void)fputs("</tbody>\n</table></div>\n", table->page);
}
