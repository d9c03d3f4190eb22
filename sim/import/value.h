/* Reads values as Kubernetes writes them. A path is a list of keys joined by dots. A value that is missing, null or of
 * another type counts as absent. All results are borrowed. */
#ifndef REPLISIM_SIM_IMPORT_VALUE_H
#define REPLISIM_SIM_IMPORT_VALUE_H

#include "sim/import/job.h"

#define IMPORT_DIGITS "0123456789"

/* Getters for the value at `path`. If it is absent, import_json_at_path returns NULL, import_json_has_path false, and
 * the string getters "". import_json_printable passes its result through import_intern_printable. */
json_t *import_json_at_path(const json_t *object, const char *path);
bool import_json_has_path(const json_t *object, const char *path);
const char *import_json_string(const json_t *object, const char *path);
const char *import_json_printable(struct import_job *job, const json_t *object, const char *path);
bool import_json_string_equals(const json_t *object, const char *path, const char *text);
/* Returns the first element of the list that has this text at the path, or NULL. */
json_t *import_json_find_element(const json_t *list, const char *path, const char *text);

bool import_starts_with(const char *text, const char *beginning);
/* Returns true if the text is one of the words, which are separated by spaces. */
bool import_is_in_word_list(const char *text, const char *words);

/* Parses a quantity such as "10Gi", "1.5G", "12e6" or "1288490188800m", rounded up to whole bytes. Returns false if the
 * text is not a quantity, is negative, or is 8Ei or more. */
bool import_parse_quantity(const char *text, uint64_t *size_bytes_out);
/* Returns a time such as "2026-03-14T09:30:00Z". */
const char *import_format_timestamp(struct import_job *job, int64_t unix_s);

#endif
