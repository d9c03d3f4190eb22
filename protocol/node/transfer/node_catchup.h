/* Catch-up: the walk through the manifest after a start, the rescans for files that are still
 * missing, and what both say about the node's readiness (behaviour.md 10, 11). */
#ifndef REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_CATCHUP_H
#define REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_CATCHUP_H

#include "protocol/replication/catchup.h"

struct rp_node;

RP_MUST_USE int node_walk_init(struct rp_node *node);
void node_walk_clear(struct rp_node *node);
void node_walk_start(struct rp_node *node);
void node_walk_run(struct rp_node *node);
void node_walk_stop(struct rp_node *node);
bool node_walk_is_wanted(const struct rp_node *node); /* by the configuration */
bool node_walk_is_done(const struct rp_node *node);   /* rescans may follow */
bool node_walk_is_idle(const struct rp_node *node);
/* From within apply. */
void node_walk_applied(struct rp_node *node, uint64_t index, struct rp_view command);
/* A file was registered. From within apply. */
void node_walk_registered(struct rp_node *node);
/* Below the high-water mark of the puller's queue. Whoever announces many files waits otherwise. */
bool node_walk_has_room(const struct rp_node *node);
/* For the walk and its tests: the event that gives it the next page. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int node_walk_page(struct rp_node *node, struct rp_view cursor,
                               struct rp_catchup_event *page);

void node_vote_check(struct rp_node *node);
void node_ready_check(struct rp_node *node); /* tells observers when readiness changes */

/* Files that nobody has (node_lost.c). */
RP_MUST_USE int node_lost_init(struct rp_node *node);
void node_lost_clear(struct rp_node *node);
void node_lost_run(struct rp_node *node); /* before node_ready_check */
void node_lost_stop(struct rp_node *node);
bool node_lost_is_idle(const struct rp_node *node);
uint64_t node_query_refused_count(const struct rp_node *node);

#endif
