#include "reports/lag/table.h"

#include <stdlib.h>
#include <string.h>

#include "reports/lag/many_internal.h"
#include "reports/lag/report.h"
#include "reports/run/markup.h"

/* ---- Filling ----------------------------------------------------------------------------------- */

void many_table_begin(struct many_table *table, const char *title)
{
    *table = (struct many_table){.title = title};
}

void many_table_column(struct many_table *table, const char *title, bool is_number, bool is_name)
{
    if (table->column_count == MANY_COLUMNS_MAX) {
        table->is_broken = true;
        return;
    }
    table->is_number[table->column_count] = is_number;
    table->heads[table->column_count++] =
        (struct many_cell){.text = strdup(title), .is_name = is_name};
}

/* Takes the texts. */
static void add(struct many_table *table, struct many_cell cell)
{
    struct many_cell *cells = cell.text == NULL ? NULL
                                                : many_grow(table->cells, table->cell_count,
                                                            &table->cell_capacity, sizeof *cells);
    if (cells == NULL) {
        free(cell.text);
        free(cell.link);
        table->is_broken = true;
        return;
    }
    table->cells = cells;
    cells[table->cell_count++] = cell;
}

void many_table_name(struct many_table *table, const char *text, const char *link)
{
    add(table, (struct many_cell){.text = strdup(text),
                                  .link = link != NULL ? strdup(link) : NULL,
                                  .is_name = true});
}

void many_table_cell(struct many_table *table, enum many_tone tone, const char *text)
{
    add(table, (struct many_cell){.text = strdup(text), .tone = tone});
}

void many_table_count(struct many_table *table, enum many_tone tone, uint64_t count)
{
    char text[32];
    many_count(count, text);
    many_table_cell(table, tone, text);
}

size_t many_table_rows(const struct many_table *table)
{
    return table->column_count > 0 ? table->cell_count / table->column_count : 0;
}

void many_table_clear(struct many_table *table)
{
    for (size_t i = 0; i < table->column_count; i++) {
        free(table->heads[i].text);
    }
    for (size_t i = 0; i < table->cell_count; i++) {
        free(table->cells[i].text);
        free(table->cells[i].link);
    }
    free(table->cells);
    *table = (struct many_table){0};
}

/* ---- On a terminal ----------------------------------------------------------------------------- */

/* Letters, not bytes. */
static size_t width_of(const char *text)
{
    size_t width = 0;
    for (; *text != '\0'; text++) {
        width += ((unsigned char)*text & 0xC0) != 0x80;
    }
    return width;
}

static void print_cell(const struct many_table *table, size_t column, const struct many_cell *cell,
                       size_t width, const char *const colours[MANY_TONE_COUNT], FILE *file)
{
    int blank = (int)(width - width_of(cell->text));
    bool is_last = column + 1 == table->column_count;
    fprintf(file, "%s%*s%s%s%s%*s", column > 0 ? "  " : "", table->is_number[column] ? blank : 0,
            "", cell->tone != MANY_PLAIN ? colours[cell->tone] : "", cell->text,
            cell->tone != MANY_PLAIN ? colours[MANY_PLAIN] : "",
            table->is_number[column] || is_last ? 0 : blank, "");
}

void many_table_print(const struct many_table *table, const char *const colours[MANY_TONE_COUNT],
                      FILE *file)
{
    size_t widths[MANY_COLUMNS_MAX] = {0}, rows = many_table_rows(table);
    for (size_t row = 0; row <= rows; row++) {
        const struct many_cell *cells =
            row == 0 ? table->heads : table->cells + (row - 1) * table->column_count;
        for (size_t i = 0; i < table->column_count; i++) {
            size_t width = width_of(cells[i].text);
            widths[i] = width > widths[i] ? width : widths[i];
        }
    }
    for (size_t row = 0; row <= rows; row++) {
        const struct many_cell *cells =
            row == 0 ? table->heads : table->cells + (row - 1) * table->column_count;
        for (size_t i = 0; i < table->column_count; i++) {
            print_cell(table, i, &cells[i], widths[i], colours, file);
        }
        fputc('\n', file);
    }
}

/* ---- In Markdown ------------------------------------------------------------------------------- */

/* The marks around code are longer than any row of such marks inside. A table's borders count even there. */
void many_markdown_name(const char *text, bool is_in_table, FILE *file)
{
    size_t longest = 0, here = 0;
    for (const char *at = text; *at != '\0'; at++) {
        here = *at == '`' ? here + 1 : 0;
        longest = here > longest ? here : longest;
    }
    for (size_t i = 0; i <= longest; i++) {
        fputc('`', file);
    }
    fputs(longest > 0 || *text == '\0' ? " " : "", file);
    for (; *text != '\0'; text++) {
        if (*text == '|' && is_in_table) {
            fputc('\\', file);
        }
        fputc(*text == '\n' || *text == '\r' ? ' ' : *text, file);
    }
    fputs(longest > 0 ? " " : "", file);
    for (size_t i = 0; i <= longest; i++) {
        fputc('`', file);
    }
}

static void write_markdown(const struct many_cell *cell, FILE *file)
{
    static const char *const marks[MANY_TONE_COUNT] = {"", "", "**", ""};
    if (cell->is_name) {
        many_markdown_name(cell->text, true, file);
    } else {
        fprintf(file, "%s%s%s", marks[cell->tone], cell->text, marks[cell->tone]);
    }
}

void many_table_markdown(const struct many_table *table, size_t row_count, FILE *file)
{
    size_t rows = many_table_rows(table);
    for (size_t i = 0; i < table->column_count; i++) {
        fputs(i == 0 ? "| " : " | ", file);
        write_markdown(&table->heads[i], file);
    }
    fputs(" |\n|", file);
    for (size_t i = 0; i < table->column_count; i++) {
        fputs(table->is_number[i] ? " ---: |" : " --- |", file);
    }
    fputc('\n', file);
    for (size_t row = 0; row < rows && row < row_count; row++) {
        for (size_t i = 0; i < table->column_count; i++) {
            fputs(i == 0 ? "| " : " | ", file);
            write_markdown(&table->cells[row * table->column_count + i], file);
        }
        fputs(" |\n", file);
    }
    if (row_count < rows) {
        fprintf(file, "\nThe first %zu of %zu rows.\n", row_count, rows);
    }
}

/* ---- On a page --------------------------------------------------------------------------------- */

/* "9.1 s (8.8..9.5)" may break before the bracket, where a column is narrow, and nowhere else. */
static void write_text(const char *text, FILE *page)
{
    const char *range = strstr(text, " (");
    if (range == NULL) {
        report_element("", text, "", page);
        return;
    }
    char value[128];
    snprintf(value, sizeof value, "%.*s", (int)(range - text), text);
    report_element("", value, "<span class=\"gap\"> </span>", page);
    report_element("", range + 1, "", page);
}

void many_table_html(const struct many_table *table, FILE *page)
{
    static const char *const classes[MANY_TONE_COUNT] = {"", "good", "bad", "warn"};
    struct report_column columns[MANY_COLUMNS_MAX + 1] = {{NULL, REPORT_COLUMN_TEXT}};
    for (size_t i = 0; i < table->column_count; i++) {
        columns[i] =
            (struct report_column){table->heads[i].text, table->is_number[i] ? REPORT_COLUMN_NUMBER
                                                         : i == 0            ? REPORT_COLUMN_NAME
                                                                             : REPORT_COLUMN_TEXT};
    }
    if (table->column_count == 0) {
        return;
    }
    struct report_table html = report_table_begin(table->title, columns, page);
    for (size_t at = 0; at < table->cell_count; at++) {
        const struct many_cell *cell = &table->cells[at];
        if (at % table->column_count == 0) {
            report_row_begin(&html);
        }
        report_cell_begin(&html);
        if (cell->link != NULL) {
            report_element("<a href=\"", cell->link, "\">", page);
        }
        fprintf(page, cell->tone != MANY_PLAIN ? "<span class=\"%s\">" : "%s", classes[cell->tone]);
        if (columns[at % table->column_count].kind == REPORT_COLUMN_NUMBER) {
            write_text(cell->text, page);
        } else {
            report_path(cell->text, page);
        }
        fputs(cell->tone != MANY_PLAIN ? "</span>" : "", page);
        fputs(cell->link != NULL ? "</a>" : "", page);
        report_cell_end(&html);
        if ((at + 1) % table->column_count == 0) {
            report_row_end(&html);
        }
    }
    report_table_end(&html);
}
