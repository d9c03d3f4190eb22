/* The state of the ledger (ledger.h). ledger.c records the writes, ledger_reads.c and ledger_deletions.c what nodes
 * return, and sim/run/run_writes.c computes `visible` from both. All times are true virtual time. */
#ifndef REPLISIM_SIM_TRUTH_LEDGER_STATE_H
#define REPLISIM_SIM_TRUTH_LEDGER_STATE_H

#include "sim/base/arena.h"
#include "sim/cluster/world_state.h"

/* A place that has the rows of a write: a flushed file, or a node's private copy. */
struct write_place {
    struct sim_rows *rows;         /* NULL for a private copy */
    const struct sim_store *store; /* the volume of a private copy */
    const struct sim_pod *reader;  /* the node that could return a private copy at once, or NULL */
    rp_time_ns stored_ns;
    struct write_place *older;
};

struct sim_write {
    const struct sim_world *world;
    const struct sim_pod *writer; /* NULL if no node acknowledged the write */
    rp_time_ns acknowledged_ns;   /* without a writer, when it was sent */
    uint64_t size_bytes;
    struct sim_account_write *account; /* borrowed; NULL for a plain write */
    struct write_place *places;        /* newest first */
    struct row_deletion *deletion;     /* NULL if the write adds rows */
    bool is_plain;
    bool has_clients; /* the cluster had clients at the acknowledgement */
    bool is_void;     /* a plain write whose file turned out to be the flush of a buffer */
    bool is_lost;
};

/* When one node could first return the rows of one flush. */
struct first_read {
    rp_time_ns at_ns; /* 0 until then */
    uint32_t arrival; /* the copy that brought the rows (sim_lag_arrives), or 0 */
    bool is_waiting;  /* the rows have reached the node's disk, and it has not returned them yet */
    bool was_refused; /* the node answered no queries at some time while they waited */
    bool got_queries; /* the node got queries when it first had them, even if it stopped at once */
};

/* What a rewrite or the deletion of a file has changed. */
struct row_deletion {
    const struct sim_version *source; /* has the deleted rows */
    const struct sim_version *result; /* NULL if the whole file was deleted */
    /* Held by the world; by pod number. `at_ns` is when the node last ceased to return the deleted rows. It is
     * RP_TIME_NEVER while the node returns them, and 0 if it never did. */
    struct first_read *reads;
    size_t read_max;
    uint64_t examined_number; /* the ledger's `examined_count` at the last examination */
};

struct ledger_node {
    rp_time_ns first_start_ns; /* RP_TIME_NEVER until then */
    bool is_queried;           /* set at the end */
    struct first_read *reads;  /* owned; by `sim_rows.number` */
    size_t read_max;
    SIM_ARRAY(const struct sim_rows *) waiting; /* may still list rows that no longer wait */
    size_t waiting_count;
};

enum change_kind { CHANGED_PATH, CHANGED_POD, CHANGED_VOLUME };

struct ledger_change {
    enum change_kind kind;
    uint32_t arrival;
    struct sim_world *world;
    struct sim_pod *pod;
    struct rp_view path;
};

struct sim_ledger {
    struct sim_run *run;
    struct rp_arena arena; /* owns writes, places, nodes, names, and the arrays in rows */
    SIM_ARRAY(struct sim_write *) writes;          /* in order of acknowledgement */
    SIM_ARRAY(const struct sim_write *) deletions; /* those of them that delete rows */
    uint64_t examined_count;                       /* changes for which these were examined */
    uint64_t refused_count, unanswered_count;
    /* The number of places that are private copies. */
    uint64_t private_count;
    SIM_ARRAY(rp_time_ns) waiting_since; /* sim_ledger_waiting, since the last acknowledgement */
    rp_time_ns waiting_until_ns;         /* the latest of those calls */
    SIM_ARRAY(struct sim_lost_buffer) lost_buffers;
    SIM_ARRAY(const struct sim_rows *) rows;     /* by `number` - 1 */
    SIM_ARRAY(const struct sim_rows *) repeated; /* those with `is_repeated` */
    struct sim_dense nodes;                      /* struct ledger_node by pod number */
    SIM_ARRAY(struct ledger_change) changes;     /* all reported at `changed_ns` */
    rp_time_ns changed_ns;                       /* RP_TIME_NEVER if there are none */
    rp_time_ns closed_ns;                        /* when `visible` was computed; 0 before that */
    rp_time_ns ignored_wait_max_ns;              /* see report_samples in run_writes.c */
    size_t setup_write_count; /* the first writes, which precede the scenario's clients */
    bool
        has_wait_after_story; /* some write, even of the set-up, became visible in the final checks */
};

/* Returns the pod's record, and creates it if it is new. */
struct ledger_node *sim_ledger_node(struct sim_ledger *ledger, const struct sim_pod *pod);
/* Returns true if the node returns any write in the rows from a private copy. */
bool sim_ledger_has_private_copy(const struct sim_pod *pod, const struct sim_rows *rows);
/* Updates the `reads` of the deletions that a change on a pod can affect. */
void sim_ledger_examine_deletions(struct sim_ledger *ledger, const struct ledger_change *change);
/* Returns the age of the oldest deletion whose rows a ready node returns now, or 0 if there is none. */
rp_time_ns sim_ledger_age_of_deleted_rows(const struct sim_ledger *ledger);
/* Returns NULL unless a deletion of rows is lost: no disk has its result, and the cluster lists a file that has the
 * flushes from which it deleted. The function then returns that file. */
const struct sim_truth_file *sim_ledger_find_reverted(const struct sim_write *write);

#endif
