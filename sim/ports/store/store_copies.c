/* The journal of local copies on a volume (struct rp_copies_port). */
#include "sim/base/dense.h"
#include "sim/base/memory.h"
#include "sim/ports/store/store_internal.h"

/* Arc buffers its records, and flushes and syncs them at this interval. */
#define SYNC_INTERVAL_NS RP_NS_PER_S

static struct rp_copy copy_at(const struct sim_store *store, const struct store_record *record)
{
    const struct store_table *table = &store->table;
    struct rp_copy copy = {.stat = store_object_stat(store_table_get(table, record))};
    if (copy.stat.is_present && record->number < table->copy_max) {
        const struct rp_copy *kept = &table->copies[record->number].copy;
        if (kept->stat.identity == copy.stat.identity &&
            kept->stat.size_bytes == copy.stat.size_bytes &&
            kept->stat.mtime_unix_ns == copy.stat.mtime_unix_ns) {
            return *kept;
        }
    }
    return copy;
}

static struct rp_copy find(void *state, struct rp_view path)
{
    return copy_at(state, store_find(state, path));
}

static void put(void *state, struct rp_view path, uint64_t lsn, uint64_t checksum, bool is_synced)
{
    struct sim_store *store = state;
    struct store_table *table = &store->table;
    const struct store_record *record = store_find(store, path);
    RP_ASSERT(record != NULL);
    table->copies = sim_dense_reserve(store_alloc(store), table->copies, &table->copy_max,
                                      record->number + 1, sizeof *table->copies);
    /* The files that a cluster begins with were recorded long ago. */
    const rp_time_ns sync_ns = (store_now(store) / SYNC_INTERVAL_NS + 1) * SYNC_INTERVAL_NS;
    table->copies[record->number] =
        (struct store_copy){{store_object_stat(store_table_get(table, record)), lsn, checksum},
                            is_synced || store->is_instant ? 0 : sync_ns};
}

static size_t each(void *state, void (*visit)(void *context, struct rp_view path, uint64_t lsn),
                   void *context)
{
    const struct sim_store *store = state;
    size_t place = store_index_from(store->table.index, rp_view_text(NULL)), count = 0;
    for (const struct store_record *record;
         (record = store_table_next(&store->table, &place)) != NULL;) {
        const uint64_t lsn = copy_at(store, record).lsn;
        if (lsn != 0) {
            visit(context, record->name, lsn);
            count += 1;
        }
    }
    return count;
}

struct rp_copies_port sim_store_copies_port(struct sim_store *store)
{
    return (struct rp_copies_port){store, find, put, each};
}

void store_copies_lose_unsynced(struct store_table *table, rp_time_ns now_ns)
{
    for (size_t number = 0; number < table->copy_max; number += 1) {
        if (now_ns < table->copies[number].synced_ns) {
            table->copies[number] = (struct store_copy){0};
        }
    }
}

void store_copies_assign(struct store_table *target, const struct store_table *source)
{
    rp_release(target->index->alloc, target->copies);
    target->copies = NULL;
    target->copy_max = source->copy_max;
    if (source->copy_max != 0) {
        const size_t size_bytes = source->copy_max * sizeof *source->copies;
        target->copies =
            memcpy(sim_allocate(target->index->alloc, size_bytes), source->copies, size_bytes);
    }
}
