#include "sim/checkers/common/numbered.h"

#include "protocol/base/list.h"
#include "sim/base/memory.h"

void *check_numbered_add(struct check_numbered *table, const struct rp_alloc *alloc,
                         uint64_t number, size_t size_bytes)
{
    RP_ASSERT(size_bytes >= sizeof(struct check_link));
    struct check_link *link = sim_allocate(alloc, size_bytes);
    link->handle.number = number;
    table->handles.alloc = alloc;
    sim_must_succeed(rp_handles_add(&table->handles, &link->handle));
    RP_QUEUE_APPEND(table->first, table->last, link);
    return link;
}

void check_numbered_remove(struct check_numbered *table, struct check_link *link)
{
    rp_handles_remove(&table->handles, &link->handle);
    RP_QUEUE_REMOVE(table->first, table->last, link);
    rp_release(table->handles.alloc, link);
}
