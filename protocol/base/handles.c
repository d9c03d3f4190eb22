#include "protocol/base/handles.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"

#define CHAIN_COUNT_MIN ((size_t)16)

void rp_handles_init(struct rp_handles *handles, const struct rp_alloc *alloc)
{
    *handles = (struct rp_handles){.alloc = alloc};
}

void rp_handles_clear(struct rp_handles *handles)
{
    rp_release(handles->alloc, handles->chains);
    rp_handles_init(handles, handles->alloc);
}

/* Uses the low bits of the handle as the hash. They are the connection's index in its port's array, so they seldom
 * collide, and the few buckets that are reused all the time stay in the CPU cache. */
static struct rp_handle **hash_bucket_for(const struct rp_handles *handles, uint64_t number)
{
    return &handles->chains[number & (handles->chain_count - 1)];
}

static void insert_into_bucket(struct rp_handles *handles, struct rp_handle *handle)
{
    struct rp_handle **chain = hash_bucket_for(handles, handle->number);
    handle->next = *chain;
    *chain = handle;
}

static int grow_hash_table(struct rp_handles *handles)
{
    struct rp_handles grown = *handles;
    grown.chain_count = handles->chain_count == 0 ? CHAIN_COUNT_MIN : 2 * handles->chain_count;
    grown.chains =
        rp_allocate_zeroed(handles->alloc, grown.chain_count * sizeof(struct rp_handle *));
    if (grown.chains == NULL) {
        return RP_ERR_NOMEM;
    }
    for (size_t index = 0; index < handles->chain_count; index += 1) {
        for (struct rp_handle *handle = handles->chains[index], *next; handle != NULL;
             handle = next) {
            next = handle->next;
            insert_into_bucket(&grown, handle);
        }
    }
    rp_release(handles->alloc, handles->chains);
    *handles = grown;
    return 0;
}

/* Keep twice as many hash buckets as entries, since each entry that a lookup passes may be a cache miss. */
int rp_handles_add(struct rp_handles *handles, struct rp_handle *handle)
{
    if (2 * handles->count >= handles->chain_count && grow_hash_table(handles) != 0) {
        return RP_ERR_NOMEM;
    }
    insert_into_bucket(handles, handle);
    handles->count += 1;
    return 0;
}

void rp_handles_remove(struct rp_handles *handles, struct rp_handle *handle)
{
    struct rp_handle **place = hash_bucket_for(handles, handle->number);
    while (*place != handle) {
        RP_ASSERT(*place != NULL);
        place = &(*place)->next;
    }
    *place = handle->next;
    handles->count -= 1;
    /* Shrink the table once it is empty, because a large, sparse table causes cache misses. */
    if (handles->count == 0 && handles->chain_count > CHAIN_COUNT_MIN) {
        rp_handles_clear(handles);
    }
}

struct rp_handle *rp_handles_find(const struct rp_handles *handles, uint64_t number)
{
    struct rp_handle *handle = handles->count == 0 ? NULL : *hash_bucket_for(handles, number);
    while (handle != NULL && handle->number != number) {
        handle = handle->next;
    }
    return handle;
}
