/* Sets of hashes of 64 bits. A set of n members takes another value for one of them with a chance of n in 2^63. Out of
 * memory is a panic. */
#ifndef REPLISIM_SIM_CHECK_HASHES_H
#define REPLISIM_SIM_CHECK_HASHES_H

#include "protocol/base/types.h"

/* All zero: empty. */
struct check_hashes {
    uint64_t *slots; /* owned; 0: free */
    size_t slot_count, used_count;
};

/* False: it was there already. */
bool check_hashes_add(struct check_hashes *hashes, const struct rp_alloc *alloc, uint64_t hash);
bool check_hashes_contain(const struct check_hashes *hashes, uint64_t hash);
void check_hashes_clear(struct check_hashes *hashes, const struct rp_alloc *alloc);

#endif
