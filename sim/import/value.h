/* Reads values as Kubernetes writes them. A path is a list of keys joined by dots. A value that is missing, null or of
 * another type counts as absent. All results are borrowed. */
#ifndef REPLISIM_SIM_IMPORT_VALUE_H
#define REPLISIM_SIM_IMPORT_VALUE_H

#include <jansson.h>

#include "sim/import/import.h"

#define IMPORT_TIME_BYTES 96

/* Returns NULL if the value is absent. */
json_t *import_get(const json_t *object, const char *path);
/* Returns "" if the value is absent. */
const char *import_text(const json_t *object, const char *path);
/* Returns the first element of a list that has this `name`, or NULL. */
json_t *import_named(const json_t *list, const char *name);
bool import_begins(const char *text, const char *beginning);

/* Parses a quantity such as "10Gi", "1.5G", "12e6" or "1288490188800m", rounded up to whole bytes. Returns false if the
 * text is not a quantity, is negative, or is 8Ei or more. */
bool import_parse_quantity(const char *text, uint64_t *size_bytes_out);
/* Writes a time such as "2026-03-14T09:30:00Z", and returns `text_out`. */
const char *import_format_time(int64_t unix_s, char text_out[IMPORT_TIME_BYTES]);

#endif
