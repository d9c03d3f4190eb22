/* One import: its memory, its first error, and what it tells beside the scenario. */
#ifndef REPLISIM_SIM_IMPORT_JOB_H
#define REPLISIM_SIM_IMPORT_JOB_H

#include <jansson.h>

#include "protocol/base/buffer.h"
#include "protocol/base/table.h"
#include "sim/import/import.h"

#define IMPORT_PRINTF(at)   __attribute__((format(printf, at, (at) + 1)))
#define IMPORT_ROWS(table)  (sizeof(table) / sizeof((table)[0]))
#define IMPORT_KEPT_MIB_MAX 128
#define IMPORT_NODES_MAX    1000

/* The sections of the summary, in order. Warnings are whole sentences, and also appear in every verdict. */
enum import_section {
    IMPORT_FIRST_WARNING, /* precedes other warnings, because the deployment would not work as it is simulated */
    IMPORT_WARNING,
    IMPORT_SIMULATED,
    IMPORT_ASSUMED,
    IMPORT_LEFT_OUT,
    IMPORT_UNKNOWN,
    IMPORT_DETAIL, /* ignored, and without effect on the verdict; shown only with --verbose */
    IMPORT_SECTION_COUNT
};

/* Pointers in the memory of a job. Zeroed: empty. */
struct import_list {
    void **items;
    size_t count, room;
};

struct import_place {
    const char *file;
    size_t line; /* 0: the file as a whole */
};

struct import_job {
    const struct import_options *options; /* borrowed */
    struct import_result *result;         /* borrowed */
    struct rp_arena arena;
    size_t kept_bytes;
    struct rp_table names;
    struct import_list notes[IMPORT_SECTION_COUNT];
    struct rp_table notes_by_text;
    json_t *sources;          /* owned; ConfigMaps and Secrets, see container.c */
    FILE *scenario, *summary; /* owned; they write into the result */
    size_t scenario_bytes, summary_bytes;
};

void import_job_begin(struct import_job *job, const struct import_options *options,
                      struct import_result *result);
/* False: it has failed. */
bool import_job_end(struct import_job *job);

/* The first error stays. Gives false. */
bool import_fail(struct import_job *job, struct import_place place, const char *format, ...)
    IMPORT_PRINTF(3);
bool import_has_failed(const struct import_job *job);
/* After each object that was read. False: too much is kept, and the job has failed. */
bool import_check_memory(struct import_job *job, struct import_place place);

/* These live as long as the job. */
void *import_allocate(struct import_job *job, size_t size_bytes); /* zeroed */
char *import_format(struct import_job *job, const char *format, ...) IMPORT_PRINTF(2);
/* A text from outside as it may be shown: one line, printable, and no longer than a name of Kubernetes. Equal texts
 * give the same pointer. NULL counts as "". */
const char *import_name(struct import_job *job, const char *text);
void import_append(struct import_job *job, struct import_list *list, void *item);
void import_append_text(struct import_job *job, struct import_list *list, const char *text);
/* `compare` gets pointers to the items, as from qsort. */
void import_sort(struct import_list *list, int (*compare)(const void *left, const void *right));
/* The texts of a list with commas between them; those behind `count_max` are only counted. */
const char *import_join(struct import_job *job, const struct import_list *texts, size_t count_max);
void import_put(struct rp_table *table, struct rp_view key, void *value);

/* A line of a section. Texts from outside have passed import_name. */
void import_note(struct import_job *job, enum import_section section, const char *format, ...)
    IMPORT_PRINTF(3);
/* Adds "SUBJECT: TEXT". Subjects with the same text share one line. */
void import_note_about(struct import_job *job, enum import_section section, const char *subject,
                       const char *text);
const char *import_note_text(struct import_job *job, enum import_section section, size_t index);
/* Writes all sections into the summary, or all but the warnings as a comment into the scenario. */
void import_write_notes(struct import_job *job, FILE *stream);
void import_print(FILE *stream, const char *format, ...) IMPORT_PRINTF(2);

static inline const char *import_plural(size_t count)
{
    return count == 1 ? "" : "s";
}

static inline int import_order(int64_t left, int64_t right)
{
    return (left > right) - (left < right);
}

#endif
