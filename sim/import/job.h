/* The C side of one import: its memory, which is limited, and its first error. */
#ifndef REPLISIM_SIM_IMPORT_JOB_H
#define REPLISIM_SIM_IMPORT_JOB_H

#include "protocol/base/buffer.h"
#include "sim/base/memory.h"
#include "sim/base/printable.h"
#include "sim/import/import.h"

#define IMPORT_PRINTF(at)       __attribute__((format(printf, at, (at) + 1)))
#define IMPORT_ROWS(table)      (sizeof(table) / sizeof((table)[0]))
#define IMPORT_KEPT_BYTES_MAX   ((size_t)128 << 20)
#define IMPORT_TABLE_PAIR_BYTES 64  /* the cost of one pair in an rp_table, with spare capacity */
#define IMPORT_NAME_BYTES_MAX   253 /* the longest name in Kubernetes */
#define IMPORT_ESCAPED_BYTES    (IMPORT_NAME_BYTES_MAX * SIM_PRINTABLE_GROWTH + 1)

struct import_place {
    const char *file;
    size_t line; /* 0 stands for the whole file */
};

struct import_job {
    const struct import_options *options; /* borrowed */
    struct import_result *result;         /* borrowed */
    struct rp_arena arena;
    size_t kept_bytes; /* an estimate of what C and Lua keep of the input */
    struct rp_table names;
};

void import_job_init(struct import_job *job, const struct import_options *options,
                     struct import_result *result);
void import_job_clear(struct import_job *job);

/* These record an error unless the job has one already, and return false. */
bool import_fail(struct import_job *job, struct import_place place, const char *format, ...)
    IMPORT_PRINTF(3);
bool import_fail_too_large(struct import_job *job, struct import_place place);

bool import_has_failed(const struct import_job *job);
/* Fails the job and returns false if it keeps more than IMPORT_KEPT_BYTES_MAX. */
bool import_check_memory(struct import_job *job, struct import_place place);

/* Makes untrusted text safe to print: one line, without control characters, and no longer than a name. */
void import_escape(const char *text, char escaped_out[IMPORT_ESCAPED_BYTES]);

/* The results of these functions live as long as the job, and count towards its limit. */
void *import_copy(struct import_job *job, const void *bytes, size_t size_bytes);
char *import_format(struct import_job *job, const char *format, ...) IMPORT_PRINTF(2);
/* Returns the escaped text. Equal texts give the same pointer. */
const char *import_name(struct import_job *job, const char *text);

#endif
