/* Result files of comma-separated values: columns are found by their names, and columns that nobody asks for are
 * skipped. A file may come from anywhere: whatever is in it, the answer is its rows or an error with the place. */
#ifndef REPLISIM_REPORTS_RUN_CSV_H
#define REPLISIM_REPORTS_RUN_CSV_H

#include <stdbool.h>
#include <stddef.h>

#include "reports/run/report.h"

#define REPORT_CSV_COLUMNS_MAX 32

struct report_csv {
    char path[4400];
    char *text; /* owned; fields point into it, ended in place */
    size_t length;
    char *at;
    size_t row;          /* of the file, from 1 */
    size_t column_count; /* in the file */
    size_t places
        [REPORT_CSV_COLUMNS_MAX]; /* by column of the file: its place in `fields`, or SIZE_MAX */
    const char *fields
        [REPORT_CSV_COLUMNS_MAX]; /* of the present row, in the order asked for; NULL: no such column */
    size_t line_count;            /* no less than its rows */
};

/* Opens `folder`/`name`. `wanted` ends with NULL; the first `needed_count` columns must be there. Errors:
 * REPORT_ERR_READ. To be closed in any case. */
__attribute__((warn_unused_result)) int report_csv_open(struct report_csv *csv, const char *folder,
                                                        const char *name, const char *const *wanted,
                                                        size_t needed_count,
                                                        char note_out[REPORT_NOTE_BYTES]);
/* 1: `fields` are those of the next row; 0: there is none; else an error: REPORT_ERR_READ. */
__attribute__((warn_unused_result)) int report_csv_next(struct report_csv *csv,
                                                        char note_out[REPORT_NOTE_BYTES]);
/* Says which row is wrong; gives REPORT_ERR_READ. */
int report_csv_refuse(const struct report_csv *csv, char note_out[REPORT_NOTE_BYTES]);
void report_csv_close(struct report_csv *csv);

/* A finite number; one that is not negative. */
bool report_csv_moment(const char *text, double *seconds_out);
bool report_csv_number(const char *text, double *number_out);

#endif
