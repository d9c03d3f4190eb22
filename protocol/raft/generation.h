/* Generations of a cluster (behaviour.md 15.5). The first is formed by a bootstrap, and each further one is forced
 * from the log of a survivor.
 *
 * A forced cluster goes on with terms and indexes far above all earlier ones. So it needs no message of its own: its
 * leader wins against every former one, and its snapshot replaces every former log.
 *
 *   history = (generation - 1) * 100 + branch      first term = history * 10^5      first index = history * 10^9
 *
 * The branch number separates two nodes that force a cluster at the same time: the higher branch wins.
 * The numbers cannot be larger:
 * libraft aborts at a start when a term and an index have more than 20 digits together (libraft_guards.c, 16). */
#ifndef REPLISIM_PROTOCOL_RAFT_GENERATION_H
#define REPLISIM_PROTOCOL_RAFT_GENERATION_H

#include <stdint.h>

#define RP_GENERATION_FIRST_FORCED 2u
#define RP_GENERATION_MAX          10u

#define RP_GENERATION_HISTORIES 100u
/* Branch numbers in use, out of 100. The rest is headroom: each generation has at least a million terms and 10^10
 * entries. */
#define RP_BRANCH_COUNT    90u
#define RP_HISTORY_TERMS   UINT64_C(100000)
#define RP_HISTORY_INDEXES UINT64_C(1000000000)

static inline uint64_t rp_generation_of_term(uint64_t term)
{
    return term / RP_HISTORY_TERMS / RP_GENERATION_HISTORIES + 1;
}

static inline uint64_t rp_generation_of_index(uint64_t index)
{
    return index / RP_HISTORY_INDEXES / RP_GENERATION_HISTORIES + 1;
}

/* Returns the latest generation that a member has learned of. */
static inline uint64_t rp_generation_latest_known(uint64_t term, uint64_t last_index)
{
    const uint64_t of_term = rp_generation_of_term(term);
    const uint64_t of_log = rp_generation_of_index(last_index);
    return of_term > of_log ? of_term : of_log;
}

/* Returns the history number (see above) that a log index belongs to. The whole first generation is history 0. */
static inline uint64_t rp_history_of(uint64_t index)
{
    return rp_generation_of_index(index) == 1 ? 0 : index / RP_HISTORY_INDEXES;
}

#endif
