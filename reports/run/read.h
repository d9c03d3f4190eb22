/* Reading of result files (docs/results.md). A file may come from anywhere: whatever is in it, the
 * answer is a result or an error with the place. */
#ifndef REPLISIM_REPORTS_RUN_READ_H
#define REPLISIM_REPORTS_RUN_READ_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "reports/run/report.h"
#include "sim/base/lag_format.h"

/* Larger files are refused. */
#define REPORT_FILE_BYTES_MAX (UINT64_C(1) << 30)
/* The version of result.json that is understood; newer ones only add keys. */
#define REPORT_RESULT_VERSION 1

/* A copy that arrived or is missing. Those that were owed no more are left out. */
struct report_sample {
    const char *node, *path; /* borrowed from the run */
    double committed_s;
    double lag_s; /* < 0: never held by the end */
    double stages_s[SIM_LAG_STAGE_COUNT];
};

/* A corner of a node's staleness. */
struct report_corner {
    const char *node; /* borrowed likewise */
    double time_s, staleness_s;
};

/* X(name, text in lanes.csv), the more remarkable the later */
#define REPORT_STATE_TABLE(X)                                                                      \
    X(REPORT_ABSENT, "")                                                                           \
    X(REPORT_READY, "ready")                                                                       \
    X(REPORT_NOT_READY, "not-ready")                                                               \
    X(REPORT_DOWN, "down")                                                                         \
    X(REPORT_BEHIND, "behind")

#define REPORT_STATE_ENUM(name, text) name,
enum report_state { REPORT_STATE_TABLE(REPORT_STATE_ENUM) REPORT_STATE_COUNT };
#undef REPORT_STATE_ENUM

struct report_lane {
    const char *node; /* borrowed likewise */
    double from_s, to_s;
    enum report_state state;
};

struct report_fault {
    const char *kind, *node, *detail; /* borrowed likewise */
    double from_s, to_s;
};

#define REPORT_TABLE_COUNT 4 /* the CSV files of a result */

struct report_run {
    json_t *root;                    /* owned; an object */
    char *texts[REPORT_TABLE_COUNT]; /* owned; what the rows point into */
    struct report_sample *samples;   /* owned; in the order of the file, as all rows */
    size_t sample_count, sample_capacity, unbounded_count;
    struct report_corner
        *corners; /* owned; those of one node follow each other. None: of an older program */
    size_t corner_count, corner_capacity;
    struct report_lane *lanes; /* owned; likewise */
    size_t lane_count, lane_capacity;
    struct report_fault *faults; /* owned; likewise */
    size_t fault_count, fault_capacity;
    char seed[24]; /* decimal; a seed may exceed what the JSON reader holds */
};

/* Errors: REPORT_ERR_READ. The run is the caller's to clear in any case. */
__attribute__((warn_unused_result)) int report_read(const char *folder, struct report_run *run_out,
                                                    char note_out[REPORT_NOTE_BYTES]);
void report_read_clear(struct report_run *run);

/* All bytes of a file and a NUL after them; owned by the caller, NULL on failure (with a note). */
char *report_read_text(const char *path, size_t *length_out, char note_out[REPORT_NOTE_BYTES]);

/* A member of an object, or a substitute when it is absent or of another kind. */
const char *report_text(const json_t *object, const char *key, const char *otherwise);
double report_number(const json_t *object, const char *key);

#endif
