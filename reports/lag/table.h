/* A table that is told in several forms: on a terminal, in Markdown, on a page. Users' text is shown in each of them, and
 * never acts. */
#ifndef REPLISIM_REPORTS_LAG_TABLE_H
#define REPLISIM_REPORTS_LAG_TABLE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#define MANY_COLUMNS_MAX 24

enum many_tone { MANY_PLAIN, MANY_GOOD, MANY_BAD, MANY_DOUBT, MANY_TONE_COUNT };

struct many_cell {
    char *text; /* owned */
    char *link; /* owned; a page beside this one; NULL: none */
    enum many_tone tone;
    bool is_name; /* users' text */
};

struct many_table {
    const char *title;
    struct many_cell heads[MANY_COLUMNS_MAX];
    bool is_number[MANY_COLUMNS_MAX];
    size_t column_count;
    struct many_cell *cells; /* owned; row by row */
    size_t cell_count, cell_capacity;
    bool is_broken; /* out of memory: cells are missing */
};

/* Columns first, then cells from left to right. `title` is borrowed. */
void many_table_begin(struct many_table *table, const char *title);
void many_table_column(struct many_table *table, const char *title, bool is_number, bool is_name);
void many_table_name(struct many_table *table, const char *text, const char *link);
void many_table_cell(struct many_table *table, enum many_tone tone, const char *text);
void many_table_count(struct many_table *table, enum many_tone tone, uint64_t count);
size_t many_table_rows(const struct many_table *table);
void many_table_clear(struct many_table *table);

/* `colours` begin a tone, and that of MANY_PLAIN ends it; each may be "". */
void many_table_print(const struct many_table *table, const char *const colours[MANY_TONE_COUNT],
                      FILE *file);
/* The first rows, and how many there are if that is not all. */
void many_table_markdown(const struct many_table *table, size_t row_count, FILE *file);
void many_table_html(const struct many_table *table, FILE *page);

/* In Markdown, as code: nothing in it is markup, a link or a mention. */
void many_markdown_name(const char *text, bool is_in_table, FILE *file);

#endif
