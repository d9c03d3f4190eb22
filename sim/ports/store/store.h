/* Disks: one store is one volume, which outlives the lives of the node that uses it.
 *
 * Timing: bytes pass one after another at the read or write rate, a write after the CPU time of
 * hashing, since whoever stages bytes hashes them; then each operation takes a latency drawn from
 * the disk's range, which overlaps with others. Completions of one disk come in the order of calls. What is
 * synced takes longer by a time of its own, for which only calls for the same name wait.
 *
 * A disk can also limit its operations a second. Each 256 KiB count as one, and so do the creation, renaming and removal
 * of a file, and the opening of one that is not cached. The page cache has the files that the running process has last
 * written or read whole. Opening or reading one of them takes only the latency, and may overtake earlier calls.
 *
 * Durability: a published object and its name are durable at once (sync, rename, sync of the
 * folder). Staged bytes are not, until published: SIGKILL keeps them, power loss may not. A removal
 * is durable at once. A plain file (file_open) is durable SIM_STORE_WRITEBACK_NS after its last write
 * or rename, when the system has written it back by itself; a store that keeps the reference's names
 * never syncs (behaviour.md 8), so there that holds for published objects too. With the trait RP_FILES_SYNCED such a
 * store syncs each file that it publishes or renames.
 *
 * Not modelled: buffered writes, burst credits, elevator and queue depth, fragmentation, block sizes, metadata
 * space, time to truncate or unlink, the journal of the file system, folders and their modes. */
#ifndef REPLISIM_SIM_STORE_STORE_H
#define REPLISIM_SIM_STORE_STORE_H

#include "fault/disk.h"
#include "protocol/ports.h"
#include "protocol/release.h"
#include "sim/engine/coarse.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/gate.h"
#include "sim/engine/meter.h"
#include "sim/engine/rng.h"
#include "sim/result/reach.h"
#include "sim/ports/store/body.h"

#define SIM_STORE_WRITEBACK_NS    (30 * RP_NS_PER_S)
#define SIM_STORE_OPERATION_BYTES UINT64_C(262144)

struct sim_disks; /* of a world: what all its stores share */
struct sim_store; /* one volume */

enum sim_store_call {
    SIM_STORE_CALL_STAT,
    SIM_STORE_CALL_READ,
    SIM_STORE_CALL_REMOVE,
    SIM_STORE_CALL_SECOND_WRITER /* of a staging object; refused */
};

/* What an observer of truth may hear; any member may be NULL. Views are borrowed for the call. */
struct sim_store_watch {
    void *context;
    /* A final name now shows this content, in one step; `is_by_node`: through stage_publish.
     * `sha256_hex` is what it was staged for (empty otherwise). */
    void (*visible)(void *context, struct sim_store *store, struct rp_view path,
                    struct rp_view sha256_hex, const struct sim_content *content, bool is_by_node);
    /* A final name shows nothing any more; `content` is what it showed until now. */
    void (*vanished)(void *context, struct sim_store *store, struct rp_view path,
                     const struct sim_content *content, bool is_by_node);
    /* The node calls for the object of that name. */
    void (*called)(void *context, struct sim_store *store, enum sim_store_call call,
                   struct rp_view path);
    /* The content under a name was damaged behind the node's back. */
    void (*damaged)(void *context, struct sim_store *store, struct rp_view path);
    /* A staging object for that version grew: what is behind its byte `from_bytes` is new. */
    void (*staged)(void *context, struct sim_store *store, struct rp_view path,
                   struct rp_view sha256, const struct sim_content *content, uint64_t from_bytes);
    /* A plain file of that name was opened for writing, written to, or renamed to another name. */
    void (*written)(void *context, struct sim_store *store, struct rp_view path);
};

struct sim_disks_spec {
    const struct rp_alloc *alloc;
    struct sim_event_queue *queue;
    struct sim_bodies *bodies;
    struct sim_reach *reach; /* may be NULL: nobody counts faults */
    uint64_t seed;
    struct sim_store_watch watch;
    struct sim_coarse_list *coarse; /* borrowed; NULL means that all pieces are fine */
    /* Adds the rest of the route, from the owner of a store to `destination` if that is not 0, and sets the transfer's
     * longest duration. Returns false if the route needs fine pieces. */
    bool (*complete_route)(void *owner, rp_conn destination, struct sim_coarse *transfer);
};

struct sim_store_spec {
    struct rp_view name;       /* names its random stream */
    uint64_t number;           /* in the fingerprint */
    void *owner;               /* for the watcher: sim_store_owner */
    uint64_t read_bytes_per_s; /* 0: no time */
    uint64_t write_bytes_per_s;
    uint64_t hash_bytes_per_s; /* of stage_write; 0: no time */
    struct sim_range latency_ns;
    struct sim_range sync_ns; /* of stage_publish and remove, besides */
    uint64_t capacity_bytes;
    uint64_t cache_bytes;      /* 0: there is no page cache */
    uint64_t operations_per_s; /* 0: no limit */
};

/* Each of these meters is borrowed, or NULL. */
struct sim_store_meters {
    struct sim_meter *bytes, *operations;
    struct sim_meter *waits, *read_waits; /* open calls; those that read from the disk itself */
};

struct sim_disks *sim_disks_new(const struct sim_disks_spec *spec);
void sim_disks_free(struct sim_disks *disks); /* after its stores */
struct sim_store *sim_store_new(struct sim_disks *disks, const struct sim_store_spec *spec);
void sim_store_free(struct sim_store *store);             /* detaches */
uint64_t sim_store_number(const struct sim_store *store); /* stays with the volume */
void *sim_store_owner(const struct sim_store *store);
void sim_store_set_owner(struct sim_store *store, void *owner); /* the volume moves to another */

/* Calls have no latency while this is set. It is drawn all the same, so later calls take what they would have. */
void sim_store_set_instant(struct sim_store *store, bool is_instant);
bool sim_store_is_instant(const struct sim_store *store);
/* The size of the volume, which a wipe leaves as it is. Below what is used it is full, and loses nothing. */
void sim_store_set_capacity(struct sim_store *store, uint64_t capacity_bytes);
uint64_t sim_store_capacity(const struct sim_store *store);

/* ---- Lives ------------------------------------------------------------------------------------ */

/* Begins a life. The port is borrowed until sim_store_detach; the gate is copied; `clock` gives the
 * stamps of files and is borrowed (NULL: stamps are true virtual time). */
const struct rp_store_port *sim_store_attach(struct sim_store *store, const struct sim_gate *gate,
                                             const struct rp_clock_port *clock);
/* Records the use of the disk in these meters from now on. */
void sim_store_set_meters(struct sim_store *store, struct sim_store_meters meters);
/* The journal of local copies is part of the volume. A kill loses the records of the last second. */
struct rp_copies_port sim_store_copies_port(struct sim_store *store);
/* Names on the disk are from now on those of this release (trait `store_names`); at first, exact.
 * Truth is asked by path all the same; sim_store_names tells what is on the disk. */
void sim_store_set_names(struct sim_store *store, const struct rp_traits *traits);
/* The name that the object of that path has on the disk: the path itself, or a text that is valid until the
 * next call on any store. False: it can have none. */
bool sim_store_object_name(const struct sim_store *store, struct rp_view path,
                           struct rp_view *name_out);
/* Ends it: calls in flight never complete (those that had reached the disk did their work or not at
 * all), handles are closed, requests in the node's memory are not touched. */
void sim_store_detach(struct sim_store *store);
/* After sim_store_detach: the life ended by a kill, with or without its host. Staged bytes that were not synced are
 * lost with the power, or with the `torn` chance kept in part. */
void sim_store_killed(struct sim_store *store, bool is_power_lost);
void sim_store_thaw(struct sim_store *store);
/* A new volume: an empty, healthy disk. Detached only. */
void sim_store_wipe(struct sim_store *store);

/* ---- Coarse pieces ---------------------------------------------------------------------------- */

/* Returns the largest coarse piece of a file, or 0 if the file moves in fine pieces. */
uint64_t sim_coarse_bytes_of_file(uint64_t file_bytes);
/* Makes this disk the one to which a coarse transfer writes. */
void sim_store_add_target(struct sim_store *store, struct sim_coarse *transfer);

/* ---- Snapshots -------------------------------------------------------------------------------- */

struct sim_store_image;

/* The final objects as they are now; of an attached store those that are durable. */
struct sim_store_image *sim_store_image_new(const struct sim_store *store);
void sim_store_image_free(struct sim_store_image *image); /* before its disks; NULL is fine */
/* The store has exactly those objects, durable, and no staged ones. The watcher hears of each. Detached only; out of
 * memory is a panic. */
void sim_store_restore(struct sim_store *store, struct sim_store_image *image);

/* ---- Faults ----------------------------------------------------------------------------------- */

/* What goes wrong with calls is a decorator of the port (fault/disk.h), under which the medium works on
 * with its own faults: torn, loses_unsynced, lies_about_sync, has_no_timestamps. */

/* From now on, until another call or sim_store_wipe. */
void sim_store_set_faults(struct sim_store *store, const struct fault_disk_spec *faults);
/* As they are now: free_bytes is what is left of it. */
struct fault_disk_spec sim_store_faults(const struct sim_store *store);
bool sim_store_is_healthy(const struct sim_store *store);  /* none is set */
bool sim_store_is_hindered(const struct sim_store *store); /* see fault_disk_is_hindered */
/* When it was last slow or stuck, by the queue's time. RP_TIME_NEVER: it is now; 0: never. */
rp_time_ns sim_store_held_up_until(const struct sim_store *store);
/* Returns the longest time that a call has queued and worked so far, without injected delays. */
rp_time_ns sim_store_longest_call(const struct sim_store *store);
/* Estimates how long a stat takes under the present load, if several are in flight. */
rp_time_ns sim_store_stat_ns(const struct sim_store *store);

/* ---- The Raft log and Arc's WAL, on the same volume ---------------------------------------------- */

/* `come` runs when a call of the port made now would go on to the medium, maybe inside this call; never
 * after a detach. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int sim_store_wait_turn(struct sim_store *store, void (*come)(void *context),
                                    void *context);
/* Does a write with its sync succeed now that needs so many more bytes on the volume? They are not counted as
 * used. And does a read? Both draw. */
bool sim_store_log_write(struct sim_store *store, uint64_t more_bytes);
bool sim_store_log_read(struct sim_store *store);
/* Draws whether a fault that is given as a probability acts now. */
bool sim_store_draw_fault(struct sim_store *store, enum fault_disk_kind kind);
/* Returns the free space that the faults leave. */
uint64_t sim_store_room_bytes(const struct sim_store *store);
/* Returns whether there is room for a write. A refusal because of a fault counts as its effect. */
bool sim_store_admits_write(const struct sim_store *store, uint64_t size_bytes);

/* ---- Truth, and hands behind the node's back; take no time -------------------------------------- */

/* Borrowed until the next change of the store; NULL: no such name. */
const struct sim_content *sim_store_content(const struct sim_store *store, struct rp_view path);
/* What the node would hear of it. */
struct rp_store_stat sim_store_stat(const struct sim_store *store, struct rp_view path);
/* Present, and its bytes are those of the body. */
bool sim_store_verify(const struct sim_store *store, struct rp_view path, sim_body_key key,
                      uint64_t length_bytes);
/* Would a power loss leave the object under that name; each visible object? */
bool sim_store_is_durable(const struct sim_store *store, struct rp_view path);
bool sim_store_is_all_durable(const struct sim_store *store);
size_t sim_store_count(const struct sim_store *store);
uint64_t sim_store_used_bytes(const struct sim_store *store);
/* Final names after `cursor` (empty: from the first) in bytewise order; borrowed until the next
 * change. */
size_t sim_store_names(struct sim_store *store, struct rp_view cursor, struct rp_view *paths_out,
                       size_t path_max);
/* Staging objects now on the disk: leftovers count too. */
size_t sim_store_staged_count(const struct sim_store *store);
/* Plain files that the node opened and never renamed, and that List shows (no leading "."). */
size_t sim_store_plain_count(const struct sim_store *store);
/* Does one of them stand for this path? */
bool sim_store_is_staged(const struct sim_store *store, struct rp_view path);
/* And hold exactly so many bytes? */
bool sim_store_is_staged_up_to(const struct sim_store *store, struct rp_view path,
                               uint64_t size_bytes);
/* The content of the staging object of that version. Borrowed until the next change; NULL: there is none. */
const struct sim_content *sim_store_staged(const struct sim_store *store, struct rp_view path,
                                           struct rp_view sha256);
/* Readers and writers that are open. */
size_t sim_store_handle_count(const struct sim_store *store);

/* Puts or replaces a final object, durable. Errors: RP_ERR_NOMEM, RP_ERR_NO_SPACE. */
RP_MUST_USE int sim_store_put(struct sim_store *store, struct rp_view path, sim_body_key key,
                              uint64_t length_bytes, int64_t mtime_unix_ns);
/* Errors: RP_ERR_NOT_FOUND. */
RP_MUST_USE int sim_store_remove(struct sim_store *store, struct rp_view path);
/* Records that the node of a live run has stored a copy of `content`, or has removed the file if that is NULL. The
 * file's modification time is the queue's time. */
void sim_store_mirror(struct sim_store *store, struct rp_view path, struct rp_view sha256_hex,
                      const struct sim_content *content);
enum sim_store_damage {
    SIM_STORE_FLIP,     /* one bit, at a drawn place */
    SIM_STORE_TRUNCATE, /* the last part is gone, a drawn length >= 1 */
    SIM_STORE_ZERO,     /* a drawn range reads as zeros */
    SIM_STORE_SWAP      /* two ranges change places */
};
/* Errors: RP_ERR_NOT_FOUND, RP_ERR_INVALID (an empty file cannot be damaged). */
RP_MUST_USE int sim_store_damage(struct sim_store *store, struct rp_view path,
                                 enum sim_store_damage damage);

#endif
