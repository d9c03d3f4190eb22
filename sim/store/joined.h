/* Several chunks as one, for a read of a disk or a connection that returns them together. The block
 * refers to its parts and is lazy (lazy.h), so a part of a body is still known as one. */
#ifndef REPLISIM_SIM_STORE_JOINED_H
#define REPLISIM_SIM_STORE_JOINED_H

#include "protocol/base/chunk.h"

/* An empty block with one reference, the caller's. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int sim_joined_new(const struct rp_alloc *alloc, struct rp_block **block_out);
/* Appends by reference, before the block is shared or read. Errors: RP_ERR_NOMEM; the block is then
 * only good for releasing. */
RP_MUST_USE int sim_joined_add(struct rp_block *block, struct rp_chunk chunk);

/* Takes the first part off `rest`, which is not empty: a slice of the block that it had before any
 * joining. Of a chunk that was never joined, that is all of it. Takes no reference. */
struct rp_chunk sim_joined_take(struct rp_chunk *rest);

#endif
