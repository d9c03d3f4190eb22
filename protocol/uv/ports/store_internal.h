/* Internals of the store port. store.c runs on the loop's thread, and store_trip.c on the threads of libuv's pool. A
 * file belongs to the thread that runs its job. */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_STORE_INTERNAL_H
#define REPLISIM_PROTOCOL_UV_PORTS_STORE_INTERNAL_H

#include "protocol/base/table.h"
#include "protocol/limits.h"
#include "protocol/uv/ports/disk.h"
#include "protocol/uv/ports/store.h"
#include "protocol/wire/hasher.h"

#define STORE_LANE_COUNT            1024u
#define STORE_HELD_BYTES_MAX        65536u /* files up to this size are buffered in memory */
#define STORE_LONG_BYTES            (4u << 20)
#define STORE_HASH_INLINE_BYTES_MAX 16384u /* larger chunks are hashed on a worker thread */
#define STORE_THREADS_MIN           4u
#define STORE_THREADS_MAX           32u
#define STORE_TRIP_JOBS_MIN         4u
#define STORE_TRIP_JOBS_MAX         64u

#define STAGE_OWNER_BYTES 32u /* the prefix that all staging file names of one path share */
#define STAGE_NAME_BYTES  (2 * STAGE_OWNER_BYTES + 2)

enum store_file_kind { STORE_FILE_READ, STORE_FILE_STAGE, STORE_FILE_PLAIN };

/* An open file that a handle refers to, or a staging file that no writer has open. */
struct store_file {
    const struct rp_alloc *alloc;
    enum store_file_kind kind;
    unsigned reference_count; /* held by its handle, its jobs and the staging list */
    rp_store_handle handle;   /* its key in `handles` */
    int fd;                   /* -1 while it is not open */
    uint64_t size_bytes;      /* the number of bytes already written to disk */
    uint64_t key;             /* selects the queue that orders calls on this file */
    struct rp_block *whole;   /* READ: owned; the whole of a small file, which then has no fd */
    char *name;               /* owned; STAGE: the name under which it will be published */
    /* The remaining members are for STAGE only. */
    char stage_name[STAGE_NAME_BYTES];
    bool has_file; /* the file exists in the staging folder */
    bool is_open;  /* a writer has the file open */
    uint8_t *held; /* owned; buffered bytes that are not written to disk yet */
    size_t held_bytes;
    struct store_file *previous, *next; /* the list of staging objects */
};

enum store_job_kind {
    STORE_JOB_STAT,
    STORE_JOB_STAGE_OPEN,
    STORE_JOB_WRITE,
    STORE_JOB_PUBLISH,
    STORE_JOB_DISCARD,
    STORE_JOB_SWEEP,
    STORE_JOB_FILE_OPEN,
    STORE_JOB_RENAME,
    STORE_JOB_READ_OPEN,
    STORE_JOB_READ,
    STORE_JOB_CLOSE, /* has no completion callback */
    STORE_JOB_REMOVE,
    STORE_JOB_LIST,
    STORE_JOB_SPACE,
    STORE_JOB_HASH /* only hashes `chunk` */
};

struct store_serial_queue {
    struct store_job *first, *last; /* the first job has started; the others wait for it */
};

struct store_job {
    struct real_store *store;
    enum store_job_kind kind;
    struct rp_store_request *request; /* may be NULL; unused once the store is closed */
    bool is_cancelled;
    bool is_refused;             /* its name is unusable, so it ends with `error` at once */
    rp_store_handle handle;      /* the call's handle, or 0 */
    struct store_file *file;     /* owned reference */
    struct rp_chunk chunk;       /* owned reference: bytes to write, or that were read */
    struct rp_hash_ahead *ahead; /* owned; NULL unless a worker thread is to hash `chunk` */
    enum rp_stage_mode mode;
    uint64_t offset_bytes;
    size_t length_bytes;
    uint64_t key;                 /* selects its queue, and that of the file that it opens */
    struct store_file *leftovers; /* owned; orphaned staging files to remove */
    /* The following members are results. */
    int error;        /* RP_ERR_* */
    int system_error; /* the errno behind `error` */
    struct rp_store_stat stat;
    size_t taken_bytes;
    uint64_t free_bytes;
    enum {
        STORE_LANDED_NO_UNDO,
        STORE_LANDED_NEW,
        STORE_LANDED_SWAPPED
    } landed; /* how a rename can be undone */
    struct disk_list list;
    struct store_serial_queue *lane; /* NULL if the job is not ordered after others */
    struct store_job *lane_next;
    struct store_job *previous, *next; /* links in the job's queue or batch */
    char *name, *second; /* in `text`: the on-disk name, and the call's second argument */
    size_t second_bytes;
    char text[];
};

struct store_queue {
    struct store_job *first, *last;
};

/* A folder into which files were renamed, and which is not synced yet. On a memory file system it stays open for the
 * next files, but only briefly, because another program may move it. */
struct store_publish_folder {
    int fd;                  /* -1 if no folder is open */
    struct store_job *first; /* the first job that renamed a file into this folder */
    uint64_t since_ms;
    size_t folder_bytes;
    char folder[RP_PATH_BYTES_MAX]; /* the folder's name, with a final slash */
};

struct store_job_batch {
    uv_work_t work;
    struct real_store *store;
    struct store_queue jobs;
};

struct real_store {
    const struct rp_alloc *alloc;
    uv_loop_t *loop;
    const struct rp_traits *traits;
    struct rp_log_port log;
    size_t
        folder_bytes; /* the length of the data folder's path, which counts toward the path length limit */
    struct disk disk;
    struct disk_list_cache list_cache;
    struct store_publish_folder landing; /* for jobs that run on the loop's thread */
    bool is_closed;
    unsigned part_count; /* job batches and libuv handles that are not freed yet */
    uv_idle_t idle;      /* `idle`, `told` and `dispatch` are active while a queue below has jobs */
    uv_check_t told;
    uv_prepare_t dispatch;
    struct store_queue ended; /* jobs whose callbacks are due */
    struct store_queue ready; /* jobs that wait for a worker thread */
    size_t ready_count;
    unsigned trip_count, trip_count_max; /* job batches in the thread pool */
    struct store_file *stages;           /* owned */
    struct rp_table handles;             /* the open files by handle; owned references */
    rp_store_handle last_handle;         /* numbers are never reused */
    struct store_serial_queue lanes[STORE_LANE_COUNT];
};

/* Returns a file with one reference, or NULL if memory is short. */
struct store_file *store_file_new(const struct rp_alloc *alloc, enum store_file_kind kind);
void store_file_release(struct store_file *file); /* NULL is fine */

/* ---- store_names.c ----------------------------------------------------------------------------- */

/* Returns true if a file system can hold this name below a folder. */
bool store_name_is_usable(struct rp_view name);
/* Appends the on-disk name of a path, and a NUL. Errors: RP_ERR_INVALID, RP_ERR_NOMEM. */
RP_MUST_USE int store_append_disk_name(const struct real_store *store, struct rp_view path,
                                       struct rp_buffer *text);
/* Writes the name of a staging file: a digest of `name`, followed by a digest of `name` and `sha256`. */
void store_staging_file_name(const char *name, struct rp_view sha256,
                             char text_out[STAGE_NAME_BYTES]);

/* ---- store.c ----------------------------------------------------------------------------------- */

void store_defer_job_completion(struct store_job *job,
                                int error); /* the loop runs the job's callback */
/* Runs the callbacks of ended jobs. Jobs that end meanwhile wait for the next round. */
void store_run_job_callbacks(struct real_store *store);
void store_job_complete(struct store_job *job);

/* ---- store_turns.c ----------------------------------------------------------------------------- */

/* Signals a new job, so that the loop does not block before it is dispatched. */
void store_schedule_dispatch(struct real_store *store);
void store_release_reference(struct real_store *store);

/* ---- store_trip.c ------------------------------------------------------------------------------ */

/* Runs all jobs of a batch, on a worker thread or on the loop's thread. The latter passes `store->landing`. */
void store_job_batch_run(struct store_job_batch *trip, struct store_publish_folder *landing);

#endif
