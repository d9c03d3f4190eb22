/* What the files of sim/lag that replay traces share with each other only. */
#ifndef REPLISIM_SIM_LIVE_TRACES_REPLAY_INTERNAL_H
#define REPLISIM_SIM_LIVE_TRACES_REPLAY_INTERNAL_H

#include "protocol/base/table.h"
#include "sim/lag/copies.h"
#include "sim/lag/faults.h"
#include "sim/live/traces/replay.h"
#include "sim/lag/staleness.h"
#include "sim/lag/transfers.h"

struct replay_node {
    struct rp_view label,
        id; /* "green/reader-1" and "reader-1" in a further cluster of a simulated run, else equal */
    uint64_t number, life;
    rp_time_ns born_ns, ended_ns;
    bool is_up, is_ready, is_frozen, is_gone;
    enum sim_serving serving;
    char text[];
};

/* A path of one cluster. Versions are numbered from 1 in the order in which they were first seen. */
struct replay_file {
    struct rp_view scope, path;
    uint32_t number;
    uint64_t *versions; /* owned; their names */
    uint32_t version_count;
    uint32_t current; /* the committed one; 0: none was yet */
    bool is_registered;
    const struct sim_lag_version *committed; /* borrowed */
    rp_time_ns commit_ns;
    /* The last command about it, and who told of it in which life: a restart applies the log again. */
    uint64_t index, teller, teller_life;
    uint32_t *held; /* owned; by number of the node: the version on its disk, 0: none */
    size_t held_count;
    char text[]; /* scope, NUL, path */
};

/* Something that a disk does not show any more. What goes with the end of a life is told before that end. */
struct replay_loss {
    struct replay_node *node;
    struct replay_file *file;
};

struct sim_replay {
    const struct rp_alloc *alloc;  /* borrowed */
    struct sim_replay_disks disks; /* of real nodes */
    bool is_real;
    uint32_t releases; /* one bit for each release that a mark named */
    struct sim_paths paths;
    struct sim_lag_copies *copies;
    struct sim_staleness *staleness;
    struct sim_transfers *transfers;
    struct sim_faults *faults;
    struct rp_table nodes, files, codes; /* owned values */
    struct replay_loss *losses;          /* owned */
    size_t loss_count, loss_max;
    struct rp_view *names; /* owned; by number; once it has ended */
    rp_time_ns zero_ns, now_ns, over_ns;
    uint64_t bytes;
    bool is_begun, is_over, is_closed;
};

/* Since the beginning of the story. */
rp_time_ns replay_story_time(const struct sim_replay *replay);
/* Made when it is new; NULL: without a name. */
struct replay_node *replay_node_of(struct sim_replay *replay, struct rp_view label);
/* The next node of the cluster that has this file. Start with `*cursor` 0. */
struct replay_node *replay_next_node(const struct sim_replay *replay,
                                     const struct replay_file *file, size_t *cursor);

void replay_begin_life(struct sim_replay *replay, struct replay_node *node);
void replay_end_life(struct sim_replay *replay, struct replay_node *node);
/* After whatever may change whether the node is ready. */
void replay_note_state(struct sim_replay *replay, const struct replay_node *node);

/* What a node says of a file. */
void replay_see_file(struct sim_replay *replay, const struct replay_node *node,
                     const struct rp_observation *seen);
/* A disk does not show the file any more: known at once, and told when time goes on or the node's life ends. */
void replay_add_loss(struct sim_replay *replay, struct replay_node *node, struct rp_view path);
void replay_take_losses(struct sim_replay *replay);
/* The disks of two nodes change places. */
void replay_swap_disks(struct sim_replay *replay, struct replay_node *left,
                       struct replay_node *right);

#endif
