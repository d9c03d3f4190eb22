/* A set of 64-bit hashes. A set of n members reports a false positive with a probability of n in 2^63. */
#ifndef REPLISIM_SIM_BASE_HASH_SET_H
#define REPLISIM_SIM_BASE_HASH_SET_H

#include "protocol/base/types.h"

/* A set that is all zero is empty. */
struct check_hashes {
    uint64_t *slots; /* owned; a free slot is 0 */
    size_t slot_count, used_count;
};

/* Returns false if the hash was already a member. */
bool check_hashes_add(struct check_hashes *hashes, const struct rp_alloc *alloc, uint64_t hash);
bool check_hashes_contain(const struct check_hashes *hashes, uint64_t hash);
void check_hashes_clear(struct check_hashes *hashes, const struct rp_alloc *alloc);

#endif
