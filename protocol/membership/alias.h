/* The name of a process whose own name another one has taken (behaviour.md 16). It follows from that name and
 * the raft id, so all nodes arrive at the same. */
#ifndef REPLISIM_PROTOCOL_MEMBERSHIP_ALIAS_H
#define REPLISIM_PROTOCOL_MEMBERSHIP_ALIAS_H

#include "protocol/base/types.h"

/* Consensus takes no longer name. */
#define RP_ALIAS_BYTES_MAX 256

/* "reader-2~5f3a09c1", written into `text` and not terminated. A long name is cut between two characters. */
struct rp_view rp_alias_of(struct rp_view name, uint64_t raft_id, char text[RP_ALIAS_BYTES_MAX]);
/* Is `alias` what some process of that name would go by? */
bool rp_alias_is_of(struct rp_view alias, struct rp_view name);

#endif
