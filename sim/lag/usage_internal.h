/* The state of the recorder of usage.h, which usage.c records and the other files of the same name read. */
#ifndef REPLISIM_SIM_LAG_USAGE_INTERNAL_H
#define REPLISIM_SIM_LAG_USAGE_INTERNAL_H

#include "protocol/base/table.h"
#include "sim/engine/paths.h"
#include "sim/lag/usage.h"

/* When the samples reach this number, every second one is dropped. Readings are cumulative, so means stay exact. */
#define USAGE_SAMPLE_COUNT_MAX 512

struct usage_sample {
    rp_time_ns at_ns;
    size_t count;     /* of the meters that existed */
    double *readings; /* owned; by meter index */
};

struct usage_period {
    rp_time_ns from_ns, to_ns;
};

struct usage_times {
    rp_time_ns *items; /* owned, ascending */
    size_t count, capacity;
};

/* A file that a worker has taken. */
struct usage_pull {
    const uint8_t *path; /* interned */
    rp_time_ns step_ns;  /* when it was taken, or its last fetch began or ended */
    bool has_failed;     /* its last fetch has ended without the file */
};

struct usage_peer {
    const struct usage_node *node;
    rp_time_ns fetch_ns; /* the time that workers have spent on this peer */
    const struct sim_meter *links[SIM_USAGE_LINK_COUNT];
};

struct usage_node {
    uint64_t number;
    bool is_up;
    rp_time_ns started_ns,
        stopped_ns;                  /* of the last process; `stopped_ns` is 0 if none has ended */
    uint64_t copy_count, size_bytes; /* that it is missing */
    /* `due` counts the bytes of the files that were committed while the node ran. The level of `deficit` is their sum,
     * less all bytes that the node has since received or no longer needs. It rises only if the node cannot keep up,
     * whereas the backlog also jumps at a restart or a loss. */
    struct sim_meter *due, *deficit;
    struct sim_meter *workers, *registrar;
    struct sim_meter
        *failing; /* the workers that are in a fetch that will fail, or wait after one */
    struct sim_meter
        *moving; /* the workers that are in a fetch, and do not wait for a round trip */
    SIM_ARRAY(struct usage_pull) pulls;
    SIM_ARRAY(struct usage_peer) peers;
    rp_time_ns fetch_ns; /* the sum over `peers` */
    uint64_t received_bytes,
        arrived_bytes; /* of all fetches, and of the files that they completed */
    uint64_t registration_count;
    struct sim_usage_node process;
};

/* The files that were offered in a window. */
struct usage_window {
    struct rp_view name;
    rp_time_ns first_ns, last_ns;
    uint64_t file_count;
    uint64_t flush_count, flushed_bytes; /* their size is known only when their flush begins */
};

/* The time from a loss of files until the backlog is back at its earlier level. */
struct usage_recovery {
    const struct usage_node *node; /* NULL if there was no loss */
    rp_time_ns from_ns, to_ns;     /* `to_ns` is RP_TIME_NEVER while it lasts */
    uint64_t size_bytes;           /* of the refills */
    double copy_count_max;         /* the backlog that counts as recovered */
};

struct sim_usage {
    const struct rp_alloc *alloc; /* borrowed */
    struct sim_meters *meters;    /* borrowed */
    struct sim_dense nodes;       /* struct usage_node by number; the meters' arena owns them */
    struct rp_table nodes_by_label;
    struct sim_usage_hardware hardware;
    rp_time_ns round_trip_ns; /* the longest of any fetch */
    bool is_recording;
    bool is_active; /* there was a backlog at some time since the last sample */
    rp_time_ns interval_ns;
    struct usage_sample samples[USAGE_SAMPLE_COUNT_MAX + 1];
    size_t sample_count;
    SIM_ARRAY(struct usage_window) windows; /* the first is the whole scenario */
    struct sim_meter *needed, *copied, *backlog_bytes, *backlog_copies, *uncommitted;
    struct sim_meter *running, *faulty; /* the number of nodes that are up; 1 during a fault */
    struct sim_meter *refused;          /* its level is the number of files so far */
    struct usage_times offers, work;    /* of each file; `work` also has each input of a merge */
    struct usage_times stops;           /* of each process that ended */
    struct sim_usage_backlog backlog;
    uint64_t due_count; /* due files whose flush has not begun */
    uint64_t refill_count;
    struct usage_recovery recovery, longest_recovery;
};

/* ---- usage_report.c */
#define USAGE_NEVER_IDLE_SHARE 0.99

struct usage_use {
    const struct sim_meter *meter;
    double busy;
};

/* These functions take a meter that is NULL for idle. */
double usage_mean(const struct sim_usage *usage, const struct sim_meter *meter,
                  struct usage_period period);
struct usage_use usage_use_of(const struct sim_usage *usage, const struct sim_meter *meter,
                              struct usage_period period);

/* ---- usage_limit.c */
enum usage_cause {
    USAGE_CAUSE_CAPACITY,
    USAGE_CAUSE_FAILURES,
    USAGE_CAUSE_FAULT,
    USAGE_CAUSE_STALL
};

struct usage_limit {
    enum usage_cause cause;
    struct usage_use use; /* the full resource; without a meter unless the cause is capacity */
    const struct sim_meter *
        awaited_disk; /* a disk with room on whose calls the workers spent most of their time, or NULL */
    double failing_share; /* of the workers' time */
};

/* Explains the backlog of a node, or with NULL that of the files which wait for their commit. `carried` is the share of
 * its arrivals that this queue passed on. */
struct usage_limit usage_find_limit(const struct sim_usage *usage, const struct usage_node *node,
                                    struct usage_period period, double carried);

/* Returns the share of a node's fetch time that it spent on routes with this link. */
double usage_share_of_link(const struct usage_node *node, const struct sim_meter *link);

/* ---- usage_bursts.c */
struct usage_bursts {
    struct usage_period *items;
    size_t count, capacity;
};

/* `load` begins and ends with one of the times. The caller frees `items`. */
struct usage_bursts usage_find_bursts(const struct usage_times *times, struct usage_period load);
size_t usage_count_before(const struct usage_times *times, rp_time_ns at_ns);

#endif
