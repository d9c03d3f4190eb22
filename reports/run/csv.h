/* Reads the CSV files of a result. Columns are found by name, and others are skipped. A file may come from anywhere:
 * whatever it holds gives either rows or an error with the row's number. */
#ifndef REPLISIM_REPORTS_RUN_CSV_H
#define REPLISIM_REPORTS_RUN_CSV_H

#include <stdbool.h>
#include <stddef.h>

#include "reports/run/report.h"

#define REPORT_CSV_COLUMNS_MAX 32

struct report_csv {
    char path[4400];
    char *text; /* The caller frees it. Fields point into it, and are terminated in place. */
    size_t length;
    char *at;
    size_t row; /* The header is row 1. */
    size_t column_count;
    /* Maps a column of the file to its index in `fields`, or to SIZE_MAX. */
    size_t indices[REPORT_CSV_COLUMNS_MAX];
    /* The current row, in the order of `wanted`. A column that the file lacks is NULL. */
    const char *fields[REPORT_CSV_COLUMNS_MAX];
};

/* Opens `folder`/`name`. `wanted` ends with NULL, and its first `needed_count` columns are required.
 * Errors: REPORT_ERR_READ. */
__attribute__((warn_unused_result)) int report_csv_open(struct report_csv *csv, const char *folder,
                                                        const char *name, const char *const *wanted,
                                                        size_t needed_count,
                                                        char note_out[REPORT_NOTE_BYTES]);
/* Reads the next row into `fields`. Returns 1, or 0 at the end of the file. Errors: REPORT_ERR_READ. */
__attribute__((warn_unused_result)) int report_csv_next(struct report_csv *csv,
                                                        char note_out[REPORT_NOTE_BYTES]);
/* Reports the current row as malformed, and returns REPORT_ERR_READ. */
int report_csv_refuse(const struct report_csv *csv, char note_out[REPORT_NOTE_BYTES]);

/* These functions parse a finite number. Only report_csv_moment, which reads a point in time, accepts a negative
 * one. */
bool report_csv_moment(const char *text, double *seconds_out);
bool report_csv_number(const char *text, double *number_out);

#endif
