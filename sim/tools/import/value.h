/* Reads values as Kubernetes writes them, for the readers; value.lua does the same for the rest of the import. A path
 * is a list of keys joined by dots. A value that is missing, null or of another type counts as absent. */
#ifndef REPLISIM_SIM_IMPORT_VALUE_H
#define REPLISIM_SIM_IMPORT_VALUE_H

#include "sim/base/printable.h"
#include "sim/tools/import/job.h"

#define IMPORT_DIGITS          "0123456789"
#define IMPORT_NAME_BYTES_MAX  253
#define IMPORT_SHOWN_BYTES     (IMPORT_NAME_BYTES_MAX * SIM_PRINTABLE_GROWTH + 1)
#define IMPORT_TIMESTAMP_BYTES 96

/* These functions borrow the value at `path`. If it is absent, they return NULL and "". */
json_t *import_json_at_path(const json_t *object, const char *path);
const char *import_json_string(const json_t *object, const char *path);

bool import_starts_with(const char *text, const char *beginning);
/* Returns true if the text is one of the words, which are separated by spaces. */
bool import_is_in_word_list(const char *text, const char *words);
/* Makes a text from the input safe to show: one printable line, no longer than a Kubernetes name. */
const char *import_printable(const char *text, char shown_out[IMPORT_SHOWN_BYTES]);
/* Returns a time such as "2026-03-14T09:30:00Z". */
const char *import_format_timestamp(int64_t unix_s, char text_out[IMPORT_TIMESTAMP_BYTES]);

#endif
