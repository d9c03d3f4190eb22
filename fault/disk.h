/* A disk that gives trouble: a decorator of a store port.
 *
 *   store port <--- fault_disk ---> node        calls go left, completions right
 *
 * Without a fault each call passes as it is: one branch, no memory, no event. With one, a call waits
 * here for its time (slow, stuck) in the order of calls, unless `reorder` is set, then its fate is drawn:
 *
 *   HELD --due--> (free: ASKED for space) --> PASSED on, as it is or as something harmless that takes
 *                                             the port's time and whose end is turned into the error
 *
 * A read that fails is asked for all the same and its result thrown away. A write that fails never
 * reaches the port; the port is asked for its space in its place. A publish that fails is a discard,
 * since the writer is gone whatever the result. A call that is cancelled while it is held is passed on
 * and cancelled there, so that the port's own rules for it hold. One that began on an `uninterruptible`
 * disk goes on as if nobody had cancelled it, as one does that a real store has given to the kernel.
 *
 * What was passed on before a fault was set completes as if there were none. Out of memory here, a
 * call passes without its fault.
 *
 * Not here, but in the medium that is under the port: what survives a loss of power (`torn`,
 * `lose_unsynced`, `lie_about_sync`), `no_timestamps` and damage to files at rest. No port call shows them when they
 * happen (docs/internals/architecture.md, Faults). */
#ifndef REPLISIM_FAULT_DISK_H
#define REPLISIM_FAULT_DISK_H

#include "fault/random.h"
#include "protocol/ports.h"

/* How a fault is given: on or off, by chance, a time, a time that counts from the call, or bytes. */
enum fault_value {
    FAULT_VALUE_FLAG,
    FAULT_VALUE_CHANCE,
    FAULT_VALUE_DURATION,
    FAULT_VALUE_PERIOD,
    FAULT_VALUE_SIZE
};

/* X(name, key, kind of value, member, about, explanation, example): every fault of a disk. Scenarios,
 * the catalog, random faults, their records and the trace go by this table. Append only: the trace and
 * random draws hold the numbers. */
#define FAULT_DISK_TABLE(X)                                                                        \
    X(FULL, "full", FLAG, is_full, "every write fails for lack of space",                          \
      "A download fails and is retried.", "n:disk{ full = true }")                                 \
    X(FREE, "free", SIZE, free_bytes, "only the given number of bytes can still be written",       \
      "Writes reduce the number, and removals increase it.", "n:disk{ free = \"1MiB\" }")          \
    X(SLOW, "slow", DURATION, slow_ns, "each operation takes longer",                              \
      "Throughput falls, and timeouts become more likely.", "n:disk{ slow = \"50ms\" }")           \
    X(STUCK, "stuck", PERIOD, stuck_ns, "no operation completes for the given time",               \
      "All waiting operations complete afterwards.", "n:disk{ stuck = \"30s\" }")                  \
    X(READ_ERROR, "read_error", CHANCE, read_error,                                                \
      "reads and opens fail with the given probability", "A transfer to a peer is aborted.",       \
      "n:disk{ read_error = 0.1 }")                                                                \
    X(WRITE_ERROR, "write_error", CHANCE, write_error,                                             \
      "writes and removals fail with the given probability", "A download fails and is retried.",   \
      "n:disk{ write_error = 0.1 }")                                                               \
    X(SHORT_WRITE, "short_write", CHANCE, short_write,                                             \
      "a write may store only a part of its bytes", "The node then writes the rest.",              \
      "n:disk{ short_write = 0.5 }")                                                               \
    X(SYNC_ERROR, "sync_error", CHANCE, sync_error,                                                \
      "syncing a file fails with the given probability",                                           \
      "The file does not appear under its name.", "n:disk{ sync_error = 0.1 }")                    \
    X(STAT_ERROR, "stat_error", CHANCE, stat_error,                                                \
      "existence checks fail with the given probability",                                          \
      "The node does not know whether it has the file.", "n:disk{ stat_error = 0.1 }")             \
    X(LIST_ERROR, "list_error", CHANCE, list_error, "listings fail with the given probability",    \
      "The node concludes nothing from an incomplete listing.", "n:disk{ list_error = 0.1 }")      \
    X(TORN, "torn", CHANCE, torn, "a kill may leave half of a write that was not synced",          \
      "A resumed download continues from what is left.", "n:disk{ torn = 0.5 }")                   \
    X(LOSE_UNSYNCED, "lose_unsynced", FLAG, loses_unsynced,                                        \
      "the next kill loses all writes that were not synced, as a power cut does",                  \
      "Acts once. A graceful stop loses nothing.", "n:disk{ lose_unsynced = true }")               \
    X(LIE_ABOUT_SYNC, "lie_about_sync", FLAG, lies_about_sync,                                     \
      "the disk acknowledges syncs but loses the data in a power failure",                         \
      "The next start finds files missing and fetches them again.",                                \
      "n:disk{ lie_about_sync = true }")                                                           \
    X(NO_APPEND, "no_append", FLAG, has_no_append, "partial files cannot be appended to",          \
      "An interrupted download starts again from its beginning.", "n:disk{ no_append = true }")    \
    X(UNINTERRUPTIBLE, "uninterruptible", DURATION, uninterruptible_ns,                            \
      "each operation takes longer, and cannot be cancelled",                                      \
      "A write, rename or removal takes effect after the node has abandoned it.",                  \
      "n:disk{ uninterruptible = \"200ms\" }")                                                     \
    X(REORDER, "reorder", DURATION, reorder_ns,                                                    \
      "each operation takes up to this much longer, and others overtake it",                       \
      "Operations on one path keep their order, as in the thread pool of a real node.",            \
      "n:disk{ reorder = \"20ms\" }")                                                              \
    X(NO_TIMESTAMPS, "no_timestamps", FLAG, has_no_timestamps,                                     \
      "files that are written get the modification time 0",                                        \
      "The node cannot determine their age. They keep that time after the fault ends.",            \
      "n:disk{ no_timestamps = true }")

#define FAULT_DISK_ENUM(name, key, value, member, about, explanation, example)   FAULT_DISK_##name,
#define FAULT_DISK_MEMBER(name, key, value, member, about, explanation, example) uint64_t member;
enum fault_disk_kind { FAULT_DISK_TABLE(FAULT_DISK_ENUM) FAULT_DISK_COUNT };

struct fault_disk_row {
    const char *key;
    enum fault_value value;
    const char *name; /* in the catalog */
};
extern const struct fault_disk_row fault_disk_rows[FAULT_DISK_COUNT];

/* A zeroed struct is a healthy disk. The members are the faults by name, `values` the same by kind. */
struct fault_disk_spec {
    bool has_free_bytes; /* free_bytes is set, maybe to 0 */
    union {
        struct {
            FAULT_DISK_TABLE(FAULT_DISK_MEMBER)
        };
        uint64_t values[FAULT_DISK_COUNT];
    };
};
#undef FAULT_DISK_ENUM
#undef FAULT_DISK_MEMBER

bool fault_disk_has(const struct fault_disk_spec *spec, enum fault_disk_kind kind);
/* Sets one fault, or ends it; the others stay. */
void fault_disk_change(struct fault_disk_spec *spec, enum fault_disk_kind kind, bool is_set,
                       uint64_t value);
/* Nothing is set: calls pass as they are. */
bool fault_disk_is_healthy(const struct fault_disk_spec *spec);
/* Calls may take longer than the port needs. */
bool fault_disk_is_delayed(const struct fault_disk_spec *spec);

/* The numbers are part of the fingerprint. */
enum fault_call_kind {
    FAULT_CALL_STAT,
    FAULT_CALL_STAGE_OPEN,
    FAULT_CALL_STAGE_WRITE,
    FAULT_CALL_STAGE_PUBLISH,
    FAULT_CALL_STAGE_DISCARD,
    FAULT_CALL_READ_OPEN,
    FAULT_CALL_READ,
    FAULT_CALL_REMOVE,
    FAULT_CALL_LIST,
    FAULT_CALL_SPACE,
    FAULT_CALL_FILE_OPEN = 11,
    FAULT_CALL_FILE_RENAME,
    FAULT_CALL_STAGE_SWEEP
};

/* A call of the store port with its arguments. Each kind uses only some of the members. */
struct fault_call {
    enum fault_call_kind kind;
    enum rp_stage_mode mode;
    struct rp_view path;   /* or the prefix of a listing */
    struct rp_view second; /* the hash, the cursor or the new path */
    rp_store_handle handle;
    struct rp_chunk chunk;
    uint64_t offset_bytes;
    size_t count; /* bytes to read, or items to list */
};

struct fault_disk_params {
    const struct rp_alloc *alloc; /* borrowed, as all ports */
    struct rp_store_port store;   /* the one to decorate */
    /* If this is set, it takes the calls with the store's state, and `store` needs only to close and to cancel. */
    void (*submit)(void *state, struct rp_store_request *request, const struct fault_call *call);
    struct rp_clock_port clock; /* the disk's own: a process that is frozen does not stop it */
    struct fault_random random;
    /* A fault acts, by its name in the catalog; may be NULL. */
    void *context;
    void (*acted)(void *context, const char *name);
};

struct fault_disk;

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int fault_disk_new(const struct fault_disk_params *params,
                               struct fault_disk **disk_out);
void fault_disk_free(struct fault_disk *disk); /* drops; NULL is fine */
/* For the node. Borrowed. */
const struct rp_store_port *fault_disk_port(const struct fault_disk *disk);
/* The node's life is over, and the port has dropped its calls or is about to: what is held or on its
 * way never completes, and no request is touched any more. Faults stay, and time goes on for them. */
void fault_disk_drop(struct fault_disk *disk);

/* From now on; a copy is kept. `medium_free_bytes`: what the port's store has free at this moment,
 * from which free_bytes is counted. `stuck_ns` counts from here unless it is what was set already, and never
 * shortens an earlier one; 0 lets go at once what is stuck, and a smaller delay what has waited so long. */
void fault_disk_set(struct fault_disk *disk, const struct fault_disk_spec *spec,
                    uint64_t medium_free_bytes);
const struct fault_disk_spec *fault_disk_spec(const struct fault_disk *disk); /* as it was set */
/* Returns true if a fault can fail or delay a call now. Those of the medium cannot, nor can `stuck` after its time. */
bool fault_disk_is_hindered(const struct fault_disk *disk);
/* What of so much free space of the medium the faults leave. */
uint64_t fault_disk_room(const struct fault_disk *disk, uint64_t medium_free_bytes);
/* The same, but for is_full: what free_bytes has become. */
uint64_t fault_disk_left(const struct fault_disk *disk, uint64_t medium_free_bytes);

/* ---- Beside the port ---------------------------------------------------------------------------- */

/* For whoever writes to the same medium without the port, as a storage engine that flushes does:
 * `come` runs when a call made now would be passed on, maybe inside this call; never after a drop.
 * Errors: RP_ERR_NOMEM. */
RP_MUST_USE int fault_disk_wait_turn(struct fault_disk *disk, void (*come)(void *context),
                                     void *context);
/* Does a write and sync of its own fail; a read? Draws. */
bool fault_disk_write_fails(struct fault_disk *disk);
bool fault_disk_read_fails(struct fault_disk *disk);
/* Draws whether a fault that is given as a probability acts now. */
bool fault_disk_draw(struct fault_disk *disk, enum fault_disk_kind kind);

#endif
