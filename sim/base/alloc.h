/* Memory behind the port: libc's, and layers over any other (a run has a heap, heap.h). Not modelled: limits, fragmentation. */
#ifndef REPLISIM_SIM_BASE_ALLOC_H
#define REPLISIM_SIM_BASE_ALLOC_H

#include "protocol/base/types.h"

/* Constant; any number of worlds share it. */
const struct rp_alloc *sim_libc_alloc(void);

/* Memory of nodes, with somebody who hears how much is asked for. One for a whole run: blocks outlive
 * the node that made them. */
struct sim_alloc_watch {
    struct rp_alloc alloc;        /* for the nodes; borrowed from here */
    const struct rp_alloc *below; /* borrowed */
    uint64_t asked_bytes;         /* in all, whoever listened */
    uint64_t block_count;         /* that are not released */
    void *context;
    void (*asked)(void *context, size_t size_bytes); /* NULL: nobody listens now */
    /* Decides whether an allocation fails. NULL: none does. */
    void *fault_context;
    bool (*fails)(void *fault_context);
};
void sim_alloc_watch_init(struct sim_alloc_watch *watch, const struct rp_alloc *below);

/* Memory that ends together: what is not released before goes with the scope. It may not move. */
struct sim_alloc_scope {
    struct rp_alloc alloc;        /* borrowed from here */
    const struct rp_alloc *below; /* borrowed */
    struct sim_scope_block *blocks;
};
void sim_alloc_scope_init(struct sim_alloc_scope *scope, const struct rp_alloc *below);
void sim_alloc_scope_clear(struct sim_alloc_scope *scope); /* it may be used again */

#endif
