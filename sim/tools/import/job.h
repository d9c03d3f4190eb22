/* The part of an import's state that is kept in C: its options, its first error, and the memory that it uses. */
#ifndef REPLISIM_SIM_IMPORT_JOB_H
#define REPLISIM_SIM_IMPORT_JOB_H

#include "sim/base/arena.h"
#include "sim/tools/import/import.h"

/* The memory limits. An incident needs about 300 bytes for each event and 2 KiB for each pod. */
#define IMPORT_MANIFESTS_MIB_MAX 256u
#define IMPORT_INCIDENT_MIB_MAX  2048u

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
    size_t memory_bytes_max;              /* for the readers and Lua together */
};

/* Records the job's first error and returns false. */
bool import_fail(struct import_job *job, struct import_file_location place, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
bool import_has_failed(const struct import_job *job);
bool import_fail_for_memory(struct import_job *job, struct import_file_location place);
bool import_fail_for_helm(struct import_job *job, struct import_file_location place);
/* Returns what follows an error that mentions --events, since only import-k8s has that option. */
const char *import_events_hint(const struct import_job *job);
/* Fails the job if the readers hold too much memory. Returns false if the job has failed for any reason. */
bool import_check_memory(struct import_job *job, struct import_file_location place);

#endif
