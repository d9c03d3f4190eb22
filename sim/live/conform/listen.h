/* The server side of the suite: it plays a peer, and judges how a live node fetches files from it (wire.md).
 *
 *   listener                          node under test, which leads its cluster
 *     join, heartbeats ------------>    knows the listener as a node
 *     registrations --------------->    lacks these files; the listener is their origin
 *     <------------------------ fetch   gets a right or wrong answer, by item
 *     fetch ----------------------->    does it have the right file now?
 *     deletions ------------------->    has none of the files
 *
 * The caller makes sure that the join is safe, and sends the leave notice afterwards (conform.h).
 *
 * Each item has a file of its own, and all of them run at once; those that wait for time limits come last. Nothing
 * blocks: everything happens in the events of the ports. */
#ifndef REPLISIM_SIM_LIVE_CONFORM_LISTEN_H
#define REPLISIM_SIM_LIVE_CONFORM_LISTEN_H

#include "sim/live/conform/conform.h"

struct conform_listener;

/* The configuration of the conformance suite's listener. All pointers are borrowed. */
struct conform_listen_spec {
    struct rp_net_port net; /* listens at `own_address` */
    struct rp_clock_port clock;
    struct rp_random_port random;
    struct rp_hash_port hash;
    /* the release of the node under test; its leader must accept forwarded commands */
    enum rp_release release;
    struct rp_view secret, cluster;
    struct rp_view peer_address; /* the node's address */
    struct rp_view own_address;  /* where the node dials the listener */
    bool is_quick;               /* skips the checks that wait for a timeout */
    void *context;
    /* Receives the result of each conformance check, in catalogue order. */
    void (*judged)(void *context, size_t index, const struct conform_result *result);
    /* Called when all items are judged and their files deleted. After an error some items have no verdict:
     * RP_ERR_NOMEM, RP_ERR_NOT_LEADER (the node names the leader), RP_ERR_NO_LEADER, RP_ERR_CANCELLED. */
    void (*done)(void *context, int error);
};

#define CONFORM_LISTEN_MAX 40
size_t conform_listen_item_count(void); /* at most CONFORM_LISTEN_MAX */
const struct conform_item *conform_listen_item_at(size_t index);

/* The secret must not be empty. */
struct conform_listener *conform_listener_new(const struct conform_listen_spec *spec);
/* Frees the listener. Call it before the ports are closed. */
void conform_listener_free(struct conform_listener *listener);
const struct rp_net_events *conform_listener_net_events(struct conform_listener *listener);
void conform_listener_start(struct conform_listener *listener);
/* Skips the remaining checks and deletes the test files; `done` then reports RP_ERR_CANCELLED. */
void conform_listener_cancel(struct conform_listener *listener);
/* Returns the leader's address as the node reported it. Valid after RP_ERR_NOT_LEADER. */
const char *conform_listener_leader_address(const struct conform_listener *listener);

#endif
