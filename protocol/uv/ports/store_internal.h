/* Parts of the store port: store.c on the loop's thread, store_trip.c on threads of libuv's pool. A file belongs to the
 * one whose job it is in. */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_STORE_INTERNAL_H
#define REPLISIM_PROTOCOL_UV_PORTS_STORE_INTERNAL_H

#include "protocol/limits.h"
#include "protocol/uv/ports/disk.h"
#include "protocol/uv/ports/store.h"

#define STORE_LANE_COUNT 1024u
#define STORE_HELD_BYTES_MAX                                                                       \
    65536u /* of a file that is written or read without a trip of its own */
#define STORE_LONG_BYTES (4u << 20)
/* At a time; half of libuv's threads may be busy with names. */
#define STORE_TRIP_MAX      4u
#define STORE_TRIP_JOBS_MIN 4u
#define STORE_TRIP_JOBS_MAX 64u

#define STAGE_OWNER_BYTES 32u /* the part of the name that all objects of a path share */
#define STAGE_NAME_BYTES  (2 * STAGE_OWNER_BYTES + 2)

enum store_file_kind { STORE_FILE_READ, STORE_FILE_STAGE, STORE_FILE_PLAIN };

/* What a handle names; and a staging object without one. */
struct store_file {
    const struct rp_alloc *alloc;
    enum store_file_kind kind;
    unsigned reference_count; /* its handle, its jobs, the list of staging objects */
    int fd;                   /* -1: not open (yet) */
    uint64_t size_bytes;      /* on the disk */
    uint64_t key;             /* of its lane */
    struct rp_block *whole;   /* READ: owned; all of a small file, which then has no fd */
    char *name;               /* owned; STAGE: under which it will be published */
    /* STAGE: */
    char stage_name[STAGE_NAME_BYTES];
    bool has_file; /* below the staging folder */
    bool is_open;  /* has a writer */
    uint8_t *held; /* owned; bytes that come behind those on the disk */
    size_t held_bytes;
    struct store_file *previous, *next; /* of the staging objects */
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
    STORE_JOB_CLOSE, /* nobody waits for it */
    STORE_JOB_REMOVE,
    STORE_JOB_LIST,
    STORE_JOB_SPACE
};

struct store_lane {
    struct store_job *first, *last; /* the first has begun */
};

struct store_job {
    struct real_store *store;
    enum store_job_kind kind;
    struct rp_store_request *request; /* not touched once the store is closed; NULL: none */
    bool is_cancelled;
    rp_store_handle handle;  /* of the call; 0: none */
    struct store_file *file; /* owned reference */
    struct rp_chunk chunk;   /* owned reference: to write; what was read */
    enum rp_stage_mode mode;
    uint64_t offset_bytes;
    size_t length_bytes;
    uint64_t key;                 /* of the lane, for the file that it opens */
    struct store_file *leftovers; /* owned; to be removed */
    /* Results: */
    int error;        /* RP_ERR_* */
    int system_error; /* its errno */
    struct rp_store_stat stat;
    size_t taken_bytes;
    uint64_t free_bytes;
    enum {
        STORE_LANDED_NO_UNDO,
        STORE_LANDED_NEW,
        STORE_LANDED_SWAPPED
    } landed; /* how a rename can be undone */
    struct disk_list list;
    struct store_lane *lane; /* NULL: it waits for nobody */
    struct store_job *lane_next;
    struct store_job *previous, *next; /* of the queue or trip that it is in */
    char *name, *second; /* within `text`; the name on the disk, then what the call has besides */
    size_t second_bytes;
    char text[];
};

struct store_queue {
    struct store_job *first, *last;
};

/* A folder with new names in it that are not durable yet. In memory it stays open for the next files, but not for long:
 * somebody may move it. */
struct store_landing {
    int fd;                  /* -1: none */
    struct store_job *first; /* whose name is in it */
    uint64_t since_ms;
    size_t folder_bytes;
    char folder[RP_PATH_BYTES_MAX]; /* its name, with the slash behind it */
};

struct store_trip {
    uv_work_t work;
    struct real_store *store;
    struct store_queue jobs;
};

struct store_slot {
    struct store_file *file;
    uint32_t generation;
    uint32_t next_free; /* 1 + its place; 0: the last */
};

struct real_store {
    const struct rp_alloc *alloc;
    uv_loop_t *loop;
    const struct rp_traits *traits;
    struct rp_log_port log;
    size_t folder_bytes; /* length of the data folder's name: it counts toward the longest */
    struct disk disk;
    struct store_landing landing; /* of work that needs no thread */
    bool is_closed;
    unsigned part_count; /* trips, and handles of libuv, that are not gone */
    uv_idle_t idle;      /* these three run while jobs are ended or ready */
    uv_check_t told;
    uv_prepare_t dispatch;
    struct store_queue ended; /* their callers are to be told */
    struct store_queue ready; /* for a trip */
    size_t ready_count;
    unsigned trip_count;
    struct store_file *stages; /* owned */
    struct store_slot *slots;  /* owned */
    uint32_t slot_count, first_free;
    struct store_lane lanes[STORE_LANE_COUNT];
};

/* NULL: out of memory. One reference. */
struct store_file *store_file_new(const struct rp_alloc *alloc, enum store_file_kind kind);
void store_file_release(struct store_file *file); /* NULL is fine */

/* ---- store_names.c ----------------------------------------------------------------------------- */

/* Can a file system have it below a folder? */
bool store_name_is_usable(struct rp_view name);
/* The name on the disk, appended with its end. Errors: RP_ERR_INVALID, RP_ERR_NOMEM. */
RP_MUST_USE int store_append_name(const struct real_store *store, struct rp_view path,
                                  struct rp_buffer *text);
/* What is staged lies under digests: of its name, and of name and hash. */
void store_stage_name(const char *name, struct rp_view sha256, char text_out[STAGE_NAME_BYTES]);

/* ---- store.c ----------------------------------------------------------------------------------- */

void store_end_soon(struct store_job *job, int error); /* its caller is told from the loop */
/* Those that end meanwhile wait for the next round. */
void store_end_jobs(struct real_store *store);
void store_job_end(struct store_job *job);

/* ---- store_turns.c ----------------------------------------------------------------------------- */

/* There is a job. The loop does not wait before it has been looked at. */
void store_wake(struct real_store *store);
void store_part_gone(struct real_store *store);

/* ---- store_trip.c ------------------------------------------------------------------------------ */

/* Does all jobs of the trip, on a thread of the pool, or on the loop's with the store's landing. */
void store_trip_run(struct store_trip *trip, struct store_landing *landing);
void store_landing_close(struct store_landing *landing);

#endif
