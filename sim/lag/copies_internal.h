/* The state of the copy tracker (copies.h), which copies.c records and report.c reads. */
#ifndef REPLISIM_SIM_LAG_COPIES_INTERNAL_H
#define REPLISIM_SIM_LAG_COPIES_INTERNAL_H

#include "sim/base/arena.h"
#include "sim/lag/copies.h"

struct sim_lag_version {
    const struct sim_path *path; /* borrowed */
    rp_time_ns commit_ns;
    uint64_t size_bytes;
    uint64_t number; /* order of commit, from 0 */
    uint64_t index;  /* Raft log index of the entry that registered the file */
};

/* The times at which a file copy reached each replication stage, or RP_TIME_NEVER until then. They are measured in the
 * node's uptime, which does not advance while the node is down. */
struct lag_stage_times {
    rp_time_ns from_ns;    /* when the node began to need the file */
    rp_time_ns applied_ns; /* when the node applied the file's Raft log entry */
    rp_time_ns begun_ns;   /* when the first fetch attempt began */
    rp_time_ns dialled_ns; /* when the current or successful fetch attempt connected */
    rp_time_ns fetched_ns; /* when the last byte was received */
    /* A resumed attempt keeps the bytes of earlier ones, so their time counts as transfer too. */
    uint64_t offset_bytes; /* where the current attempt began */
    rp_time_ns kept_ns;    /* the time that those bytes took */
};

/* A node's attempts to fetch one file. */
struct lag_fetch_attempts {
    uint64_t count;
    const char *server;       /* the server of the last successful attempt, or NULL */
    struct rp_view last_code; /* error code of the last failed attempt; a string constant */
};

struct lag_node;

/* A file version that a node is still waiting for. */
struct lag_pending_copy {
    const struct sim_lag_version *version;
    rp_time_ns from_ns;
    enum sim_lag_kind kind;
    bool is_taken; /* a pull worker has picked up the file */
    struct lag_stage_times milestones;
    struct lag_fetch_attempts attempts;
};

/* A file copy that is no longer tracked; `end` (enum sim_lag_end) says whether it arrived, or why not. */
struct lag_ended_copy {
    const struct sim_lag_version *version;
    rp_time_ns from_ns;
    rp_time_ns lag_ns;                         /* RP_TIME_NEVER unless the file arrived */
    rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT]; /* zero unless the file arrived */
    const struct lag_node *node;
    uint8_t kind, end;
};

struct lag_node {
    struct rp_view label; /* the node's name in results; borrowed; empty until its first start */
    uint64_t number;
    size_t scope_bytes; /* length of the "cluster/" prefix in `label` */
    rp_time_ns first_start_ns;
    bool is_up, is_retired;
    bool has_lost;         /* the node lost files while it was down */
    rp_time_ns changed_ns; /* when the node last started or stopped */
    rp_time_ns uptime_ns;  /* the node's total uptime until `changed_ns` */
    struct sim_dense open; /* owns a struct lag_pending_copy for each path number */
    /* For each path number, the first struct lag_ended_copy that did not arrive, with its stages. The arena owns them. */
    struct sim_dense unfinished;
    uint32_t rank; /* the node's position when sorted by label; set by report.c */
};

struct lag_window {
    struct rp_view name;
    rp_time_ns from_ns;
};

struct lag_slow_copy {
    struct lag_ended_copy copy; /* with its stages, even if it is missing */
    struct lag_fetch_attempts attempts;
};
#define LAG_SLOW_MAX 20

struct sim_lag_copies {
    bool omits_stages;            /* see sim_lag_omit_stages */
    const struct rp_alloc *alloc; /* borrowed */
    struct sim_paths *paths;      /* borrowed */
    struct sim_usage *usage;      /* borrowed, or NULL */
    struct rp_arena arena;        /* owns the nodes, versions and names */
    bool is_begun, is_closed, is_assisted;
    rp_time_ns zero_ns,
        over_ns; /* the scenario's beginning and end; `over_ns` is RP_TIME_NEVER until then */
    SIM_ARRAY(struct lag_window) windows;               /* the first is the whole scenario */
    struct sim_dense nodes;                             /* struct lag_node by node number */
    SIM_ARRAY(const struct sim_lag_version *) versions; /* by their numbers */
    SIM_ARRAY(uint8_t) ended; /* each struct lag_ended_copy, packed by append_ended */
    struct rp_table servers;  /* interned names of the nodes that served files */
    struct lag_slow_copy slow[LAG_SLOW_MAX]; /* slowest first */
    size_t slow_count;
};

/* Iterates over the copies in the order in which they ended. Start with `*cursor` 0. Returns false at the end. */
bool lag_next_ended(const struct sim_lag_copies *copies, size_t *cursor,
                    struct lag_ended_copy *copy_out);
/* Compares copies by commit time, node, path and version number. */
int lag_compare_copies(const struct lag_ended_copy *left, const struct lag_ended_copy *right);

#endif
