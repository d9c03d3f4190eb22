/* Reading of result files (docs/reference/results.md). A file may come from anywhere: whatever is in it, the
 * answer is a result or an error with the place. */
#ifndef REPLISIM_REPORTS_RUN_READ_H
#define REPLISIM_REPORTS_RUN_READ_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "reports/run/report.h"

/* Larger files are refused. */
#define REPORT_FILE_BYTES_MAX (UINT64_C(1) << 30)
/* The version of result.json that readers get. A newer one is refused. */
#define REPORT_RESULT_VERSION 2

struct report_run {
    json_t *root;  /* owned; an object */
    char seed[24]; /* decimal; a seed may exceed what the JSON reader holds */
};

/* Reads `folder`/result.json. Errors: REPORT_ERR_READ. The run is the caller's to clear in any case. */
__attribute__((warn_unused_result)) int report_read(const char *folder, struct report_run *run_out,
                                                    char note_out[REPORT_NOTE_BYTES]);
void report_read_clear(struct report_run *run);
/* Converts a stored result to REPORT_RESULT_VERSION in place. Accepts any value, and NULL. */
void report_legacy_upgrade(json_t *result);

/* All bytes of a file and a NUL after them; owned by the caller, NULL on failure (with a note). */
char *report_read_text(const char *path, size_t *length_out, char note_out[REPORT_NOTE_BYTES]);

/* A member of an object, or a substitute when it is absent or of another kind. */
const char *report_text(const json_t *object, const char *key, const char *otherwise);
double report_number(const json_t *object, const char *key);

#endif
