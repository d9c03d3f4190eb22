/* The part of an import's state that is kept in C: its options, its first error, and the memory that it uses. */
#ifndef REPLISIM_SIM_IMPORT_JOB_H
#define REPLISIM_SIM_IMPORT_JOB_H

#include "sim/base/arena.h"
#include "sim/import/import.h"

#define IMPORT_MEMORY_BYTES ((size_t)128 << 20)
#define IMPORT_MEMORY_ADVICE                                                                       \
    "too many objects: their relevant fields take more than 128 MiB; export only one namespace"

struct import_file_location {
    const char *file;
    size_t line; /* 0 stands for the file as a whole */
};

struct import_job {
    const struct import_options *options; /* borrowed */
    struct import_result *result;         /* borrowed */
    struct sim_alloc_scope scope;         /* owns memory that is released when the import ends */
    struct rp_arena arena;                /* allocates from `scope` */
    size_t kept_bytes;                    /* an estimate of the memory that the readers hold */
};

/* Records the job's first error and returns false. */
bool import_fail(struct import_job *job, struct import_file_location place, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
bool import_has_failed(const struct import_job *job);
/* Fails the job if the readers hold too much memory. Returns false if the job has failed for any reason. */
bool import_check_memory(struct import_job *job, struct import_file_location place);

#endif
