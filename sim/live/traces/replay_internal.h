/* Private declarations of the replay (replay.h). */
#ifndef REPLISIM_SIM_LIVE_TRACES_REPLAY_INTERNAL_H
#define REPLISIM_SIM_LIVE_TRACES_REPLAY_INTERNAL_H

#include "sim/base/arena.h"
#include "sim/base/builder.h"
#include "sim/lag/copies.h"
#include "sim/lag/faults.h"
#include "sim/live/traces/replay.h"
#include "sim/lag/staleness.h"
#include "sim/lag/transfers.h"

struct replay_node {
    struct rp_view label; /* such as "green/reader-1" outside the first simulated cluster */
    struct rp_view id;    /* the label without that prefix */
    uint64_t number, incarnation;
    rp_time_ns first_start_ns, ended_ns;
    bool is_up, is_ready, is_frozen, is_gone;
    enum sim_serving serving;
};

/* A path in one cluster. Its versions are numbered from 1, in the order in which they first appear. */
struct replay_file {
    struct rp_view key; /* scope, a zero byte, and path */
    struct rp_view scope, path;
    uint32_t number;
    SIM_ARRAY(uint64_t) versions; /* results of sim_replay_version */
    uint32_t current;             /* the committed version, or 0 before the first commit */
    bool is_registered;
    const struct sim_lag_version *committed; /* borrowed */
    rp_time_ns commit_ns;
    /* The index of the last command about the file, and the process that reported it. A restart applies the log again. */
    uint64_t index, reporter, reporter_incarnation;
    uint32_t *held; /* owned; the version on each node's disk by node number, or 0 */
    size_t held_max;
};

/* A file that has vanished from a disk. The trace lists the losses of a crash before the crash itself. */
struct replay_loss {
    struct replay_node *node;
    struct replay_file *file;
};

struct sim_replay {
    struct rp_arena arena;         /* owns the records of the tables, and `names` */
    struct sim_replay_disks disks; /* set for real nodes */
    bool is_real;
    uint32_t releases; /* one bit for each release that a mark named */
    struct sim_paths paths;
    struct sim_lag_copies *copies;
    struct sim_staleness *staleness;
    struct sim_transfers *transfers;
    struct sim_faults *faults;
    struct rp_table nodes, files, codes;
    struct sim_builder key; /* scratch space for the key of a file */
    SIM_ARRAY(struct replay_loss) losses;
    struct rp_view *names; /* labels by node number; set at the end */
    rp_time_ns zero_ns, now_ns, over_ns;
    uint64_t bytes;
    bool is_begun, is_over, is_closed;
};

/* Returns the time since the scenario began. */
rp_time_ns replay_elapsed(const struct sim_replay *replay);
/* Returns the node with this label and creates it if needed. Returns NULL for an empty label. */
struct replay_node *replay_node_of(struct sim_replay *replay, struct rp_view label);
/* Iterates over the nodes of the file's cluster. `*cursor` must start at 0. */
struct replay_node *replay_next_node(const struct sim_replay *replay,
                                     const struct replay_file *file, size_t *cursor);

void replay_begin_process(struct sim_replay *replay, struct replay_node *node);
void replay_end_process(struct sim_replay *replay, struct replay_node *node);
/* Must be called after anything that may change the node's readiness. */
void replay_update_state(struct sim_replay *replay, const struct replay_node *node);

/* Takes a node's observation about a file. */
void replay_see_file(struct sim_replay *replay, const struct replay_node *node,
                     const struct rp_observation *seen);
/* Queues a loss. replay_take_losses applies it when time advances or a process ends. */
void replay_add_loss(struct sim_replay *replay, struct replay_node *node, struct rp_view path);
void replay_take_losses(struct sim_replay *replay);
/* Swaps the disks of two nodes. */
void replay_swap_disks(struct sim_replay *replay, struct replay_node *left,
                       struct replay_node *right);

#endif
