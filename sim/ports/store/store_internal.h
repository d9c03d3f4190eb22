/* What the files of the store share; nobody else includes it. */
#ifndef REPLISIM_SIM_STORE_STORE_INTERNAL_H
#define REPLISIM_SIM_STORE_STORE_INTERNAL_H

#include "protocol/base/buffer.h"
#include "protocol/base/table.h"
#include "sim/ports/store/store.h"

/* Bytes that a name, or a reader after the name is gone, refers to. */
struct store_object {
    uint32_t reference_count;
    bool is_named;         /* under a name: its bytes count as used */
    bool is_plain;         /* a plain file that was not renamed, under a name that is listed */
    bool is_shared;        /* several disks may hold it, so it never changes: see store_own */
    rp_time_ns durable_ns; /* power loss takes it before that; RP_TIME_NEVER: a disk that lies */
    uint64_t identity;
    int64_t mtime_unix_ns;
    struct sim_content content;
};

/* A final name, for all disks of a run. It outlives its last holder until another name is added. */
struct store_record {
    struct rp_view name;           /* in `text` */
    uint32_t number;               /* its place in the `objects` of every table */
    uint32_t holder_count;         /* tables that have an object under it, and its writers */
    struct store_object *last_put; /* owned reference, or NULL: what sim_store_put made last */
    bool is_plain;                 /* every release stores the path `name` under this name */
    uint8_t text[];
};

struct store_index {
    const struct rp_alloc *alloc;
    struct rp_table by_name;     /* -> struct store_record */
    struct store_record **order; /* owned, with the records; the first ordered_count are sorted */
    uint32_t *spare_numbers;     /* owned */
    size_t count, ordered_count, spare_count;
    size_t room; /* of both arrays; above every number */
};

/* A record in the journal of local copies. It is void unless its stat is that of the object under the name. */
struct store_copy {
    struct rp_copy copy;
    rp_time_ns synced_ns;
};

/* The final objects of one disk or image. */
struct store_table {
    struct store_index *index;     /* borrowed */
    struct store_object **objects; /* owned references, by the number of a record; NULL: absent */
    size_t room, count;
    struct store_copy *copies; /* owned; by the number of a record */
    size_t copy_max;
};

struct store_stage {
    struct store_stage *next, *previous;
    struct sim_content content;
    bool is_open;
    struct rp_view path, sha256; /* in `text` */
    uint8_t text[];
};

struct store_op {
    struct store_op *next, *previous; /* of the store, in order of calls */
    struct sim_store *store;
    struct fault_call
        call; /* its views point into `text`; its chunk, to write or read, is an owned reference */
    sim_event event;
    rp_time_ns finish_ns;
    bool is_cancelled, is_applied;
    int error;
    struct rp_store_request *request; /* the node's */
    struct store_transfer *transfer;  /* borrowed: the coarse transfer that it waits for, or NULL */
    uint64_t passed_bytes;            /* how much of its coarse piece has passed the route */
    uint8_t text[];
};

struct store_handle {
    uint32_t generation;
    struct store_stage *stage;       /* a writer */
    struct store_object *object;     /* a reader, or a plain file's writer: owned reference */
    struct store_transfer *transfer; /* owned, or NULL */
    struct store_record *written;    /* the name under which a plain file was opened, or NULL */
    bool is_cached;         /* a reader whose file was in the page cache when it was opened */
    bool is_filling;        /* a reader that has yet to bring the end of its file into the cache */
    uint32_t record_number; /* of a reader */
};

struct store_cache {
    uint64_t *expiries; /* owned; by the number of a record */
    size_t room;
    uint64_t entered_bytes;
};

struct sim_disks {
    struct sim_disks_spec spec;
    struct store_index index;
    struct rp_buffer scratch; /* holds the latest name that was mapped from a path */
};

struct sim_store {
    struct sim_disks *disks;
    struct sim_store_spec spec; /* the name's view is not kept */
    struct sim_rng rng;
    struct sim_gate gate;
    const struct rp_clock_port *clock;
    bool is_attached;
    const struct rp_traits *names; /* NULL: exact */
    struct store_table table;
    struct store_stage *stages; /* owned; newest first */
    struct store_handle *handles;
    uint32_t handle_max, handle_count;
    struct store_op *first, *last;
    uint64_t identity_next;
    uint64_t used_bytes;
    size_t plain_count;
    rp_time_ns busy_until_ns, last_finish_ns, longest_call_ns;
    rp_time_ns throttled_until_ns; /* by the limit on operations */
    struct store_cache cache;
    struct sim_store_meters meters;
    bool is_instant;               /* its calls have no latency */
    struct fault_disk_spec faults; /* those of calls are in `fault` */
    rp_time_ns held_up_until_ns;   /* 0: it never was slow or stuck */
    struct fault_disk *fault;      /* owned; between the node and the store */
    struct sim_rng fault_rng;
};

static inline const struct rp_alloc *store_alloc(const struct sim_store *store)
{
    return store->disks->spec.alloc;
}

static inline rp_time_ns store_now(const struct sim_store *store)
{
    return sim_event_queue_now(store->disks->spec.queue);
}

/* store_coarse.c */
/* These functions try to move a coarse piece for the call; store_op_continue then follows. `handle` may be NULL. */
bool store_coarse_read(struct store_op *op, struct store_handle *handle);
bool store_coarse_write(struct store_op *op, struct store_handle *handle);
/* Ends the transfer that the call waits for, if any, without continuing the call. */
void store_coarse_cancel(struct store_op *op);
/* Interrupts and frees the handle's transfer, if it has one. */
void store_coarse_end(struct sim_store *store, struct store_handle *handle);

/* store_copies.c */
void store_copies_lose_unsynced(struct store_table *table, rp_time_ns now_ns);
void store_copies_assign(struct store_table *target, const struct store_table *source);

/* store_port.c */
int64_t store_stamp(const struct sim_store *store);
void store_port_init(struct sim_store *store);
/* Drops the operations in flight and closes all handles. */
void store_port_drop(struct sim_store *store);
/* Schedules a read or write of which `passed_bytes` are complete at `at_ns`. With 0, it moves a fine piece. */
void store_op_continue(struct store_op *op, uint64_t passed_bytes, rp_time_ns at_ns);

/* store_time.c. The cache identifies a file by the number of its record. */
bool store_cache_has(const struct sim_store *store, uint32_t number);
void store_cache_add(struct sim_store *store, uint32_t number, uint64_t size_bytes);
void store_cache_remove(struct sim_store *store, uint32_t number);
void store_cache_clear(struct sim_store *store);
/* These functions return how long the bytes occupy the disk. */
rp_time_ns store_read_ns(const struct sim_store *store, uint64_t bytes);
rp_time_ns store_write_ns(const struct sim_store *store, uint64_t bytes);
/* Queues work on the disk at `now_ns`, and returns when that call completes. Calls complete in order. `counted_bytes`
 * are charged to the limit on operations. */
rp_time_ns store_occupy(struct sim_store *store, rp_time_ns now_ns, rp_time_ns work_ns,
                        uint64_t counted_bytes);
/* These functions return when a read completes. */
rp_time_ns store_read_uncached(struct sim_store *store, rp_time_ns now_ns, rp_time_ns work_ns,
                               uint64_t size_bytes);
rp_time_ns store_read_cached(struct sim_store *store, rp_time_ns now_ns);

/* store_index.c */
void store_index_init(struct store_index *index, const struct rp_alloc *alloc);
void store_index_clear(struct store_index *index); /* after its tables */
/* The record of that name, which is not empty; made if there is none. NULL: no memory. */
struct store_record *store_index_add(struct store_index *index, struct rp_view name);
/* These sort the index. The place in `order` of the first name from `name` on, and of the first after it. */
size_t store_index_from(struct store_index *index, struct rp_view name);
size_t store_index_after(struct store_index *index, struct rp_view name);

static inline struct store_object *store_table_get(const struct store_table *table,
                                                   const struct store_record *record)
{
    return record != NULL && record->number < table->room ? table->objects[record->number] : NULL;
}
void store_table_clear(struct store_table *table);
/* Takes the object's reference over, also on failure; an object that was there is released. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int store_table_put(struct store_table *table, struct store_record *record,
                                struct store_object *object);
void store_table_remove(struct store_table *table, struct store_record *record);
/* Walks the table's own records along the index's order: the next from `*place` on, or the next before
 * it; NULL at the end. Records may be removed meanwhile, but no name added. */
struct store_record *store_table_next(const struct store_table *table, size_t *place);
struct store_record *store_table_previous(const struct store_table *table, size_t *place);
/* Sorts the index. The place from which to walk backwards. */
size_t store_table_end(const struct store_table *table);
/* NULL: no memory. A copy is unnamed, durable and not shared. */
struct store_object *store_object_new(const struct sim_store *store);
struct store_object *store_object_copy(const struct sim_store *store,
                                       const struct store_object *object);
void store_object_release(const struct rp_alloc *alloc, struct store_object *object);

/* store.c */
uint64_t store_free_bytes(const struct sim_store *store);
void store_unuse(struct sim_store *store, uint64_t bytes);
/* The object becomes visible under the name; takes its reference over. */
RP_MUST_USE int store_show(struct sim_store *store, struct rp_view path, struct rp_view sha256_hex,
                           struct store_object *object, bool is_by_node);
/* The object under a name that the store has, fit to be changed: a shared one gives way to a copy, also
 * for its readers. NULL: no memory. */
struct store_object *store_own(struct sim_store *store, struct store_record *record);
/* The object is under no name any more, or about to get another. */
void store_unname(struct sim_store *store, struct store_object *object);
/* `path`: as it is told to the watcher. */
void store_hide(struct sim_store *store, struct store_record *record, struct rp_view path,
                bool is_by_node);
struct rp_store_stat store_object_stat(const struct store_object *object /* NULL: absent */);
/* Returns the staging object of that version, or NULL. */
struct store_stage *store_stage_find(const struct sim_store *store, struct rp_view path,
                                     struct rp_view sha256);
void store_stage_free(struct sim_store *store, struct store_stage *stage);
/* Frees the staging objects without a writer: those of that path, or all if it is NULL. */
void store_drop_left_stages(struct sim_store *store, const struct rp_view *path);
/* Hides every object whose name `kept` lacks, and drops all staging objects. Detached only. */
void store_keep_only(struct sim_store *store, const struct store_table *kept);

/* store_names.c */
/* NULL: the store has nothing there. */
struct store_record *store_find(const struct sim_store *store, struct rp_view path);
struct store_object *store_object_at(const struct sim_store *store, struct rp_view path);
/* For an object that is about to be put there. Errors: RP_ERR_INVALID (refused), RP_ERR_NOMEM. */
RP_MUST_USE int store_record_of(struct sim_store *store, struct rp_view path,
                                struct store_record **record_out);
bool store_name_is_storable(const struct sim_store *store, struct rp_view path);
bool store_name_is_hidden(struct rp_view name);

/* Counts that the disk fault of this name has acted. */
void store_count_fault(const struct sim_store *store, const char *name);

#endif
