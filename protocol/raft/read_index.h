/* An index that is not below the cluster's commit index of now, for any member.
 *
 * The leader commits a barrier and answers the index of the last command it has applied by then;
 * entries after that one change no state, so whoever has applied as far sees all that was committed
 * when it asked. Another member asks the leader by a message of our own and waits until it has
 * applied that index itself. A question is asked again when the leader changes and once in an
 * election timeout, since messages may be lost. Questions that meet while a barrier is under way
 * share the next one: a barrier answers only what was asked before it was proposed. */
#ifndef REPLISIM_PROTOCOL_RAFT_READ_INDEX_H
#define REPLISIM_PROTOCOL_RAFT_READ_INDEX_H

#include "protocol/ports.h"

struct rp_bridge;
struct rp_read_index;

/* Returns NULL if memory is short. */
struct rp_read_index *rp_read_index_new(struct rp_bridge *bridge);
/* After the library was closed. NULL is fine. */
void rp_read_index_free(struct rp_read_index *read_index);

void rp_read_index_ask(struct rp_read_index *read_index, struct rp_consensus_request *request,
                       rp_time_ns deadline_ns);
/* Has the leader append an entry that changes no state. */
void rp_read_index_append_barrier(struct rp_read_index *read_index);
/* A message of a member; anything malformed is dropped. */
void rp_read_index_received(struct rp_read_index *read_index, uint64_t source_raft_id,
                            struct rp_view bytes);
/* Something was applied. */
void rp_read_index_applied(struct rp_read_index *read_index);
void rp_read_index_leader_changed(struct rp_read_index *read_index);
/* Ends every request with RP_ERR_STOPPED; nothing comes after it. */
void rp_read_index_stop(struct rp_read_index *read_index);
bool rp_read_index_is_waiting(const struct rp_read_index *read_index);

#endif
