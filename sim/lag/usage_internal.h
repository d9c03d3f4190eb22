/* The state of the recorder of usage.h, which usage.c records and usage_report.c reads. */
#ifndef REPLISIM_SIM_LAG_USAGE_INTERNAL_H
#define REPLISIM_SIM_LAG_USAGE_INTERNAL_H

#include "sim/engine/paths.h"
#include "sim/lag/usage.h"

/* When the samples reach this number, every second one is dropped. Readings are cumulative, so means stay exact. */
#define USAGE_SAMPLE_COUNT_MAX 512

struct usage_sample {
    rp_time_ns at_ns;
    size_t count;     /* of the meters that existed */
    double *readings; /* owned; by meter index */
};

struct usage_node {
    bool is_up;
    rp_time_ns started_ns,
        stopped_ns;                  /* of the last process; `stopped_ns` is 0 if none has ended */
    uint64_t copy_count, size_bytes; /* that it is missing */
    /* `due` counts the bytes of the files that were committed while the node ran. The level of `deficit` is their sum,
     * less all bytes that the node has since received or no longer needs. It rises only if the node cannot keep up,
     * whereas the backlog also jumps at a restart or a loss. */
    struct sim_meter *due, *deficit;
    struct sim_meter *workers, *registrar;
    SIM_ARRAY(const uint8_t *) pulls; /* the interned paths that the workers have taken */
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
    bool is_recording;
    bool is_active; /* there was a backlog at some time since the last sample */
    rp_time_ns interval_ns;
    struct usage_sample samples[USAGE_SAMPLE_COUNT_MAX + 1];
    size_t sample_count;
    SIM_ARRAY(struct usage_window) windows; /* the first is the whole scenario */
    struct sim_meter *needed, *copied, *backlog_bytes, *backlog_copies, *uncommitted;
    struct sim_meter *offered, *running; /* files, and the number of nodes that are up */
    struct sim_usage_backlog backlog;
    uint64_t due_count; /* due files whose flush has not begun */
    uint64_t refill_count;
    struct usage_recovery recovery, longest_recovery;
};

#endif
