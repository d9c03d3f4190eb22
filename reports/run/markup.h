/* Elements of a page. Texts may hold anything: they are shown and never act. */
#ifndef REPLISIM_REPORTS_RUN_MARKUP_H
#define REPLISIM_REPORTS_RUN_MARKUP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

/* "<b>" text "</b>": what stands around the text is written as it is. */
void report_element(const char *before, const char *text, const char *after, FILE *page);
/* It may be broken behind each slash. */
void report_path(const char *path, FILE *page);

/* TEXT may be broken anywhere, and a PATH or a sentence too, which is long; a NAME nowhere. The first cell heads its row when it is one. */
enum report_column_kind {
    REPORT_COLUMN_TEXT,
    REPORT_COLUMN_PATH,
    REPORT_COLUMN_NAME,
    REPORT_COLUMN_NUMBER
};

struct report_column {
    const char *title; /* NULL ends a list */
    enum report_column_kind kind;
};

/* A table that can be scrolled where the window is narrow, by keyboard too. `label` tells a screen reader what it is.
 * Each row is begun, gets a cell a column, and is ended. */
struct report_table {
    FILE *page;
    const struct report_column *columns;
    size_t column; /* of the next cell */
};
struct report_table report_table_begin(const char *label, const struct report_column *columns,
                                       FILE *page);
void report_row_begin(struct report_table *table);
void report_cell(struct report_table *table, const char *text);
void report_cell_code(struct report_table *table, const char *text); /* paths and the like */
void report_cell_count(struct report_table *table, double count);
void report_cell_seconds(struct report_table *table, double seconds); /* NaN: none */
void report_cell_moment(struct report_table *table,
                        double time_s); /* to the millisecond; likewise */
void report_cell_bytes(struct report_table *table, double bytes);
/* For anything else: between them stands what the caller writes. */
void report_cell_begin(struct report_table *table);
void report_cell_end(struct report_table *table);
void report_row_end(struct report_table *table);
void report_table_end(struct report_table *table);

#endif
