#include "reports/run/csv.h"

#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "reports/run/read.h"

/* Reads one field and the comma or line end after it. Returns false at a stray quote. */
static bool parse_next_field(struct report_csv *csv, const char **field_out, bool *is_last_out)
{
    char *from = csv->at, *to = csv->at;
    *field_out = from;
    if (*from == '"') {
        from += 1;
        while (*from != '\0' && (*from != '"' || from[1] == '"')) {
            from += *from == '"';
            *to++ = *from++;
        }
        if (*from++ != '"') {
            return false;
        }
    } else {
        while (*from != '\0' && strchr(",\r\n\"", *from) == NULL) {
            *to++ = *from++;
        }
    }
    *is_last_out = *from != ',';
    if (*from == '\r') {
        from += 1;
    }
    bool is_end = *from == '\0' || *from == '\n' || !*is_last_out;
    csv->at = *from == '\0' ? from : from + 1;
    *to = '\0';
    return is_end;
}

/* The writer puts an apostrophe before text that a spreadsheet would take for a formula (docs/results.md). */
static const char *strip_formula_escape(const char *field)
{
    size_t count = strspn(field, "'");
    bool is_guarded = count > 0 && field[count] != '\0' && strchr("=+-@\t", field[count]) != NULL;
    return is_guarded ? field + 1 : field;
}

/* Finds the columns in the first line. */
static bool read_header(struct report_csv *csv, const char *const *wanted, size_t needed_count)
{
    bool is_good = true, is_last = false;
    size_t found_count = 0;
    while (is_good && !is_last) {
        const char *name = NULL;
        is_good =
            csv->column_count < REPORT_CSV_COLUMNS_MAX && parse_next_field(csv, &name, &is_last);
        if (is_good) {
            size_t index = 0;
            while (wanted[index] != NULL && strcmp(wanted[index], name) != 0) {
                index += 1;
            }
            found_count += wanted[index] != NULL && index < needed_count;
            csv->indices[csv->column_count++] = wanted[index] == NULL ? SIZE_MAX : index;
        }
    }
    return is_good && found_count == needed_count;
}

int report_csv_refuse(const struct report_csv *csv, char note_out[REPORT_NOTE_BYTES])
{
    (void)snprintf(note_out, REPORT_NOTE_BYTES, "%.300s: row %zu is malformed", csv->path,
                   csv->row);
    return REPORT_ERR_READ;
}

int report_csv_open(struct report_csv *csv, const char *folder, const char *name,
                    const char *const *wanted, size_t needed_count,
                    char note_out[REPORT_NOTE_BYTES])
{
    memset(csv, 0, sizeof *csv);
    (void)snprintf(csv->path, sizeof csv->path, "%.4096s/%s", folder, name);
    csv->text = report_read_text(csv->path, &csv->length, note_out);
    if (csv->text == NULL) {
        return REPORT_ERR_READ;
    }
    csv->at = csv->text;
    csv->row = 1;
    return read_header(csv, wanted, needed_count) ? 0 : report_csv_refuse(csv, note_out);
}

int report_csv_next(struct report_csv *csv, char note_out[REPORT_NOTE_BYTES])
{
    if (csv->at == csv->text + csv->length) {
        return 0;
    }
    csv->row += 1;
    bool is_good = *csv->at != '\0'; /* A NUL would end the text early. */
    for (size_t column = 0; column < csv->column_count && is_good; column += 1) {
        const char *field = NULL;
        bool is_last = false;
        is_good =
            parse_next_field(csv, &field, &is_last) && is_last == (column + 1 == csv->column_count);
        if (is_good && csv->indices[column] != SIZE_MAX) {
            csv->fields[csv->indices[column]] = strip_formula_escape(field);
        }
    }
    return is_good ? 1 : report_csv_refuse(csv, note_out);
}

bool report_csv_moment(const char *text, double *seconds_out)
{
    char *end = NULL;
    if (*text == '\0' || strspn(text, "0123456789.eE+-") != strlen(text)) {
        return false;
    }
    *seconds_out = strtod(text, &end);
    return *end == '\0' && isfinite(*seconds_out);
}

bool report_csv_number(const char *text, double *number_out)
{
    return report_csv_moment(text, number_out) && *number_out >= 0;
}
