/* Runs several members of protocol/uv/raft/consensus.h in one process, on one loop and on loopback.
 * Each has its own folder, and a state machine that counts and hashes commands. They join as nodes
 * do: each asks the leader until it is admitted and in the replicated table. */
#ifndef REPLISIM_TESTS_PROTOCOL_UV_CONSENSUS_GROUP_H
#define REPLISIM_TESTS_PROTOCOL_UV_CONSENSUS_GROUP_H

#include "protocol/config.h"
#include "protocol/uv/raft/consensus.h"
#include "tests/lib/test_alloc.h"

#define GROUP_MAX 4

struct group;

struct peer_state {
    uint64_t count, hash;
    uint64_t raft_ids[GROUP_MAX], born_indexes[GROUP_MAX]; /* the replicated table */
};

struct peer {
    struct group *group;
    unsigned number;
    char folder[128], id[16];
    struct rp_config config;
    struct real_consensus *consensus; /* NULL while the peer is down */
    struct rp_consensus_port port;
    struct peer_state state;
    size_t ballast_bytes; /* padding added to its snapshots */
    int restore_error;    /* the error for refusing snapshots, or 0 to accept them */
    uint64_t restore_count;
    struct rp_consensus_request admit, add, stop;
    bool is_stopped;
    bool has_failed;
};

struct group {
    struct test_alloc test;
    uv_loop_t loop;
    uv_timer_t wake;
    char folder[64];
    const struct real_tls_context *tls; /* borrowed; NULL for plain TCP */
    struct peer peers[GROUP_MAX];
    unsigned count;
    char errors[2048]; /* what members logged as errors */
};

void group_open(struct group *group, unsigned count, const char *bind_address);
void group_close(struct group *group); /* removes the folders */
/* Starts the peer from the contents of its folder. Returns false if it could not be created. */
bool peer_start(struct peer *peer);
void peer_kill(struct peer *peer);
void peer_stop(struct peer *peer); /* stops gracefully */
void peer_remove_folder(struct peer *peer);

/* Runs the loop until the predicate holds; fails the test after `limit_ms`. */
void group_run_until(struct group *group, bool (*is_so)(struct group *group), uint64_t limit_ms);
void group_run(struct group *group, uint64_t duration_ms);
struct peer *group_leader(struct group *group); /* returns NULL without a leader */
bool group_has_converged(
    struct group *group); /* all running peers are voters with the leader's state */
/* Commits `count` commands through the leader, many of them concurrently. */
void group_commit_commands(struct group *group, unsigned count);
/* A `done` callback for requests whose result does not matter. */
void group_ignore_result(struct rp_consensus_request *request, int error);
uint64_t peer_raft_id(struct peer *peer);

#endif
