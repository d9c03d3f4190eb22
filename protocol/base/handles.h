/* An intrusive hash table that finds structs by a number, such as the handle of a connection. Each struct embeds its
 * entry, so a lookup reads only one bucket pointer and the struct itself. There is no order and no iteration. */
#ifndef REPLISIM_PROTOCOL_BASE_HANDLES_H
#define REPLISIM_PROTOCOL_BASE_HANDLES_H

#include "protocol/base/types.h"

struct rp_handle {
    uint64_t number;        /* must not change while the entry is in a table */
    struct rp_handle *next; /* the next entry in its chain */
};

struct rp_handles {
    const struct rp_alloc *alloc; /* borrowed */
    struct rp_handle **chains;    /* owned; the entries are borrowed */
    size_t chain_count;           /* a power of two, or 0 */
    size_t count;
};

void rp_handles_init(struct rp_handles *handles, const struct rp_alloc *alloc);
void rp_handles_clear(struct rp_handles *handles); /* the table may be reused afterwards */

/* Adds an entry whose number is not in the table yet. Errors: RP_ERR_NOMEM, which changes nothing. */
RP_MUST_USE int rp_handles_add(struct rp_handles *handles, struct rp_handle *handle);
/* Removes an entry, which must be in the table. */
void rp_handles_remove(struct rp_handles *handles, struct rp_handle *handle);
/* Returns the entry with this number, or NULL. */
struct rp_handle *rp_handles_find(const struct rp_handles *handles, uint64_t number);

#endif
