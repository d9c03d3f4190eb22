/* Decides how long the calls of a store take: the queues of the disk, and the page cache in front of it (store.h). */
#include "sim/base/memory.h"
#include "sim/ports/store/store_internal.h"

static uint64_t larger(uint64_t left, uint64_t right)
{
    return left > right ? left : right;
}

/* ---- The page cache ---------------------------------------------------------------------------- */

/* Files leave the cache in the order in which they entered it. So a count of the bytes that have entered is enough: a file
 * is cached until that count passes its own expiry. */
bool store_cache_has(const struct sim_store *store, uint32_t number)
{
    return number < store->cache.room && store->cache.expiries[number] > store->cache.entered_bytes;
}

void store_cache_add(struct sim_store *store, uint32_t number, uint64_t size_bytes)
{
    struct store_cache *cache = &store->cache;
    if (store->spec.cache_bytes == 0) {
        return;
    }
    if (number >= cache->room) {
        const size_t room = 2 * (size_t)number + 16;
        cache->expiries = sim_must(
            rp_resize(store_alloc(store), cache->expiries, room * sizeof *cache->expiries));
        memset(cache->expiries + cache->room, 0, (room - cache->room) * sizeof *cache->expiries);
        cache->room = room;
    }
    cache->expiries[number] = cache->entered_bytes + store->spec.cache_bytes + 1;
    cache->entered_bytes += size_bytes;
}

void store_cache_remove(struct sim_store *store, uint32_t number)
{
    if (number < store->cache.room) {
        store->cache.expiries[number] = 0;
    }
}

void store_cache_clear(struct sim_store *store)
{
    rp_release(store_alloc(store), store->cache.expiries);
    store->cache = (struct store_cache){0};
}

/* ---- The disk ---------------------------------------------------------------------------------- */

static uint64_t time_of(uint64_t bytes, uint64_t bytes_per_s)
{
    if (bytes_per_s == 0) {
        return 0;
    }
    uint64_t seconds = bytes / bytes_per_s;
    uint64_t rest = bytes % bytes_per_s;
    /* Above 18 GB/s the rest could overflow: microseconds are fine enough there. */
    uint64_t part = bytes_per_s < RP_TIME_NEVER / RP_NS_PER_S ? rest * RP_NS_PER_S / bytes_per_s
                                                              : rest / (bytes_per_s / RP_NS_PER_S);
    return seconds * RP_NS_PER_S + part;
}

rp_time_ns store_read_ns(const struct sim_store *store, uint64_t bytes)
{
    return time_of(bytes, store->spec.read_bytes_per_s);
}

/* With a cache, the node hashes the next piece while the disk writes the last one. */
rp_time_ns store_write_ns(const struct sim_store *store, uint64_t bytes)
{
    const rp_time_ns write_ns = time_of(bytes, store->spec.write_bytes_per_s);
    const rp_time_ns hash_ns = time_of(bytes, store->spec.hash_bytes_per_s);
    return store->spec.cache_bytes == 0 ? write_ns + hash_ns : larger(write_ns, hash_ns);
}

/* Counts the time for which a caller waits, including the delay of a slow disk before the call arrived here. */
static void count_wait(const struct sim_store *store, rp_time_ns wait_ns)
{
    sim_meter_count(store->meters.waits,
                    (double)(wait_ns + store->faults.slow_ns) / (double)RP_NS_PER_S);
}

static rp_time_ns draw_latency(struct sim_store *store)
{
    const rp_time_ns latency_ns = sim_rng_range(&store->rng, store->spec.latency_ns);
    return store->is_instant ? 0 : latency_ns;
}

rp_time_ns store_occupy(struct sim_store *store, rp_time_ns now_ns, rp_time_ns work_ns,
                        uint64_t counted_bytes)
{
    store->busy_until_ns = larger(store->busy_until_ns, now_ns) + work_ns;
    sim_meter_add_work(store->meters.bytes, work_ns);
    if (store->spec.operations_per_s != 0 && !store->is_instant) {
        const rp_time_ns turn_ns = counted_bytes * RP_NS_PER_S /
                                   (SIM_STORE_OPERATION_BYTES * store->spec.operations_per_s);
        store->throttled_until_ns = larger(store->throttled_until_ns, now_ns) + turn_ns;
        sim_meter_add_work(store->meters.operations, turn_ns);
    }
    const rp_time_ns done_ns =
        larger(store->busy_until_ns, store->throttled_until_ns) + draw_latency(store);
    store->last_finish_ns = larger(store->last_finish_ns, done_ns);
    store->longest_call_ns = larger(store->longest_call_ns, store->last_finish_ns - now_ns);
    count_wait(store, store->last_finish_ns - now_ns);
    return store->last_finish_ns;
}

rp_time_ns store_read_uncached(struct sim_store *store, rp_time_ns now_ns, rp_time_ns work_ns,
                               uint64_t size_bytes)
{
    const rp_time_ns done_ns = store_occupy(store, now_ns, work_ns, size_bytes);
    sim_meter_count(store->meters.read_waits, (double)(done_ns - now_ns) / (double)RP_NS_PER_S);
    return done_ns;
}

rp_time_ns store_read_cached(struct sim_store *store, rp_time_ns now_ns)
{
    const rp_time_ns latency_ns = draw_latency(store);
    count_wait(store, latency_ns);
    return now_ns + latency_ns;
}

/* Calls complete in order, so the slower ones of those in flight set the pace. */
rp_time_ns sim_store_stat_ns(const struct sim_store *store)
{
    const struct sim_range latency_ns =
        store->is_instant ? (struct sim_range){0} : store->spec.latency_ns;
    const rp_time_ns free_ns = larger(store->busy_until_ns, store->throttled_until_ns);
    return larger(free_ns, store_now(store)) - store_now(store) +
           (latency_ns.low + 2 * latency_ns.high) / 3;
}
