/* An alias is the name of a process whose own name another process has taken (behaviour.md 16). It is derived from
 * that name and the raft id, so all nodes compute the same one. */
#ifndef REPLISIM_PROTOCOL_MEMBERSHIP_ALIAS_H
#define REPLISIM_PROTOCOL_MEMBERSHIP_ALIAS_H

#include "protocol/base/types.h"

/* Consensus does not accept longer names. */
#define RP_ALIAS_BYTES_MAX 256

/* Returns an alias such as "reader-2~5f3a09c1" in `text`, without a NUL. A long name is cut between characters. */
struct rp_view rp_alias_of(struct rp_view name, uint64_t raft_id, char text[RP_ALIAS_BYTES_MAX]);
/* Returns true if `alias` could be the alias of a process with that name. */
bool rp_alias_is_of(struct rp_view alias, struct rp_view name);

#endif
