/* A set of 64-bit hashes. A set of n members reports a false positive with a probability of n in 2^63. */
#ifndef REPLISIM_SIM_BASE_HASH_SET_H
#define REPLISIM_SIM_BASE_HASH_SET_H

#include "protocol/base/types.h"

/* A set that is all zero is empty. */
struct sim_hash_set {
    uint64_t *slots; /* owned; a free slot is 0 */
    size_t slot_count, used_count;
};

/* Returns false if the hash was already a member. */
bool sim_hash_set_add(struct sim_hash_set *set, const struct rp_alloc *alloc, uint64_t hash);
bool sim_hash_set_contains(const struct sim_hash_set *set, uint64_t hash);
void sim_hash_set_clear(struct sim_hash_set *set, const struct rp_alloc *alloc);

#endif
