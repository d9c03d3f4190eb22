/* Values as Kubernetes writes them. A path is keys with dots between them; a value that is missing, null or of another
 * type counts as absent. All results are borrowed. */
#ifndef REPLISIM_SIM_IMPORT_VALUE_H
#define REPLISIM_SIM_IMPORT_VALUE_H

#include <jansson.h>

#include "sim/import/job.h"

/* NULL: absent. */
json_t *import_get(const json_t *object, const char *path);
/* "": absent. */
const char *import_text(const json_t *object, const char *path);
/* The element of a list that has this `name`. NULL: none. */
json_t *import_named(const json_t *list, const char *name);
bool import_begins(const char *text, const char *beginning);

/* A quantity such as "10Gi", "1.5G", "12e6" or "1288490188800m", rounded up to whole bytes. False: it is none, is
 * negative, or has more than 2^63. */
bool import_parse_quantity(const char *text, uint64_t *size_bytes_out);
/* "2026-03-14T09:30:00Z". */
const char *import_time_text(struct import_job *job, int64_t unix_s);

#endif
