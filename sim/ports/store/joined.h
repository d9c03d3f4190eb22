/* Joins several chunks into one block, for a disk or network read that returns them together. The block refers to its
 * parts instead of copying them (lazy.h), so a part of a generated file body can still be recognized as one. */
#ifndef REPLISIM_SIM_STORE_JOINED_H
#define REPLISIM_SIM_STORE_JOINED_H

#include "protocol/base/chunk.h"

/* Creates an empty block, whose one reference the caller owns. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int sim_joined_new(const struct rp_alloc *alloc, struct rp_block **block_out);
/* Appends by reference, before the block is shared or read. Errors: RP_ERR_NOMEM; the block is then
 * only good for releasing. */
RP_MUST_USE int sim_joined_add(struct rp_block *block, struct rp_chunk chunk);

/* Removes the first part from the non-empty `rest` and returns it as a slice of its original block. A chunk that was
 * never joined has only one part. No reference is taken. */
struct rp_chunk sim_joined_take(struct rp_chunk *rest);

#endif
