/* The state of one import: its memory, its first error, its notes, and the texts that it writes.
 *
 * Everything that an import allocates belongs to the job and is released with it. Allocation does not fail. Instead,
 * every loop whose length the input decides calls import_check_memory. */
#ifndef REPLISIM_SIM_IMPORT_JOB_H
#define REPLISIM_SIM_IMPORT_JOB_H

#include <jansson.h>

#include "sim/base/arena.h"
#include "sim/base/builder.h"
#include "sim/import/import.h"

#define IMPORT_PRINTF(at)   __attribute__((format(printf, at, (at) + 1)))
#define IMPORT_ROWS(table)  (sizeof(table) / sizeof((table)[0]))
#define IMPORT_KEPT_MIB_MAX 128
#define IMPORT_NODES_MAX    1000

/* The sections of the summary, in order. Warnings are whole sentences, and also appear in every verdict. */
enum import_section {
    IMPORT_SEVERE, /* a warning that the deployment would not work as it is simulated */
    IMPORT_WARNING,
    IMPORT_SIMULATED,
    IMPORT_ASSUMED,
    IMPORT_IGNORED,
    IMPORT_UNKNOWN,
    IMPORT_DETAIL, /* ignored, and without effect on the verdict; shown only with --verbose */
    IMPORT_SECTION_COUNT
};

typedef SIM_ARRAY(const char *) import_texts;

struct import_note {
    const char *text;
    import_texts subjects;
};

/* The details of a severe note, for `replisim check`. Only `remedy` and `text` are always set. */
struct import_problem {
    const char *remedy; /* one sentence that says what to change */
    const char
        *field; /* the path of the mistake: from the container, unless it begins with "spec." */
    const char *value;    /* the value that the field should have */
    size_t object_number; /* the object that has the field, if that is not the workload */
    bool is_doubtful;     /* the input does not prove the mistake, so the note is only a warning */
    const char *workload, *text; /* those of the note */
};

struct import_file_location {
    const char *file;
    size_t line; /* 0 stands for the file as a whole */
};

/* A job must not move after import_job_begin. */
struct import_job {
    const struct import_options *options; /* borrowed */
    struct import_result *result;         /* borrowed */
    const char *input_name;        /* names the file of events, or the manifests, in messages */
    struct sim_alloc_scope scope;  /* owns the arena, the arrays and the tables */
    struct sim_alloc_watch arrays; /* counts the memory of arrays */
    struct rp_arena arena;
    size_t kept_bytes; /* an estimate of all other memory in use */
    json_t *values;    /* owned; the JSON values passed to import_own_json */
    json_t *sources;   /* the ConfigMaps and Secrets; see workload/container.c */
    struct rp_table names, notes_by_text;
    SIM_ARRAY(struct import_note *) notes[IMPORT_SECTION_COUNT];
    SIM_ARRAY(struct import_problem) problems;
    struct sim_builder scenario, summary;
};

void import_job_begin(struct import_job *job, const struct import_options *options,
                      struct import_result *result);
/* Moves the texts into the result and releases all memory. Returns false if the job has failed. */
bool import_job_end(struct import_job *job);

/* ---- Errors ---------------------------------------------------------------------------------- */

/* Both calls record the job's first error and return false. IMPORT_REFUSE names the whole input instead of a line. */
bool import_fail(struct import_job *job, struct import_file_location place, const char *format, ...)
    IMPORT_PRINTF(3);
#define IMPORT_REFUSE(job, ...)                                                                    \
    import_fail(job, (struct import_file_location){(job)->input_name, 0}, __VA_ARGS__)
bool import_has_failed(const struct import_job *job);
/* Fails the job if it exceeds IMPORT_KEPT_MIB_MAX. Returns false if the job has failed for any reason. */
bool import_check_memory(struct import_job *job, struct import_file_location place);

/* ---- Memory ---------------------------------------------------------------------------------- */

/* Returns zeroed memory. */
void *import_allocate(struct import_job *job, size_t size_bytes);
#define IMPORT_COPY(job, value) memcpy(import_allocate(job, sizeof(value)), &(value), sizeof(value))
/* Works like SIM_APPEND, in the memory of the job. */
#define IMPORT_APPEND(job, array)                                                                  \
    SIM_APPEND_IN(&(job)->arrays.alloc, (array).items, (array).count, (array).capacity)
/* Sorts a SIM_ARRAY of pointers. `compare` gets the addresses of two of them. */
void import_sort(void *pointers, size_t count, int (*compare)(const void *left, const void *right));
struct rp_table import_new_table(struct import_job *job);
/* Returns the table's record for the key, and creates a zeroed one if there is none. */
void *import_table_get_or_create(struct import_job *job, struct rp_table *table, struct rp_view key,
                                 size_t size_bytes);
/* Takes over a reference to the value, which may be NULL, and returns the value. */
json_t *import_own_json(struct import_job *job, json_t *value);

/* ---- Texts ----------------------------------------------------------------------------------- */

char *import_format(struct import_job *job, const char *format, ...) IMPORT_PRINTF(2);
/* Returns a copy of the beginning of the text. */
char *import_copy_prefix(struct import_job *job, const void *text, size_t length_bytes);
/* Makes a text from the input safe to show: one printable line, no longer than a Kubernetes name. Equal texts give the
 * same pointer. NULL counts as "". */
const char *import_intern_printable(struct import_job *job, const char *text);
/* Joins the first `count_max` texts with commas, and says how many more there are. */
const char *import_join(struct import_job *job, const import_texts *texts, size_t count_max);
/* Returns "1 pod" or "2 pods". */
const char *import_format_count(struct import_job *job, size_t count, const char *noun);
/* Appends the text unless the array contains it or has `count_max` texts. */
void import_append_unique(struct import_job *job, import_texts *texts, const char *text,
                          size_t count_max);

/* ---- Notes: texts from the input must have passed import_intern_printable -------------------------------- */

/* Adds a line to a section of the import's summary. A warning is added only once. */
void import_note(struct import_job *job, enum import_section section, const char *format, ...)
    IMPORT_PRINTF(3);
/* Adds "SUBJECT: TEXT". Subjects with the same text share one line. */
void import_note_with_subject(struct import_job *job, enum import_section section,
                              const char *subject, const char *text);
const char *import_get_summary_note(struct import_job *job, enum import_section section,
                                    size_t index);
/* Writes the notes to `output`. The summary gets all sections; the scenario gets all but the warnings, as a Lua
 * comment. */
void import_write_notes(struct import_job *job, struct sim_builder *output);

static inline int import_compare_int64(int64_t left, int64_t right)
{
    return (left > right) - (left < right);
}

static inline int64_t import_min(int64_t left, int64_t right)
{
    return left < right ? left : right;
}

static inline int64_t import_max(int64_t left, int64_t right)
{
    return left > right ? left : right;
}

#endif
