#include "sim/check/numbered.h"

#include "protocol/base/list.h"
#include "protocol/base/panic.h"

#define BUCKET_COUNT_MIN 16u

/* Numbers may differ in their upper or in their lower half alone. */
static struct check_link **bucket_of(const struct check_numbered *table, uint64_t number)
{
    uint64_t hash = ((number ^ (number >> 32)) * UINT64_C(0x9e3779b97f4a7c15)) >> 32;
    return &table->buckets[hash & (table->bucket_count - 1)];
}

static void put_in_bucket(const struct check_numbered *table, struct check_link *link)
{
    struct check_link **bucket = bucket_of(table, link->number);
    link->chain = *bucket;
    *bucket = link;
}

static void grow(struct check_numbered *table, const struct rp_alloc *alloc)
{
    rp_release(alloc, (void *)table->buckets);
    table->bucket_count = table->bucket_count == 0 ? BUCKET_COUNT_MIN : table->bucket_count * 2;
    table->buckets = (struct check_link **)rp_allocate_zeroed(
        alloc, table->bucket_count * sizeof(struct check_link *));
    RP_ASSERT(table->buckets != NULL);
    for (struct check_link *link = table->first; link != NULL; link = link->next) {
        put_in_bucket(table, link);
    }
}

void *check_numbered_find(const struct check_numbered *table, uint64_t number)
{
    struct check_link *link = table->count == 0 ? NULL : *bucket_of(table, number);
    while (link != NULL && link->number != number) {
        link = link->chain;
    }
    return link;
}

void *check_numbered_add(struct check_numbered *table, const struct rp_alloc *alloc,
                         uint64_t number, size_t size_bytes)
{
    RP_ASSERT(size_bytes >= sizeof(struct check_link));
    if (table->count == table->bucket_count) {
        grow(table, alloc);
    }
    struct check_link *link = rp_allocate_zeroed(alloc, size_bytes);
    RP_ASSERT(link != NULL);
    link->number = number;
    put_in_bucket(table, link);
    RP_QUEUE_APPEND(table->first, table->last, link);
    table->count += 1;
    return link;
}

void check_numbered_remove(struct check_numbered *table, const struct rp_alloc *alloc,
                           struct check_link *link)
{
    struct check_link **place = bucket_of(table, link->number);
    while (*place != link) {
        place = &(*place)->chain;
    }
    *place = link->chain;
    RP_QUEUE_REMOVE(table->first, table->last, link);
    table->count -= 1;
    rp_release(alloc, link);
}
