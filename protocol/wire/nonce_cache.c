#include "protocol/wire/nonce_cache.h"

#include "protocol/base/bytes.h"
#include "protocol/base/digest.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"

#define SWEEP_NS           (RP_NONCE_SWEEP_S * RP_NS_PER_S)
#define SLOT_COUNT_MIN     ((size_t)32)
#define GROUP_CAPACITY_MIN ((size_t)16)
#define RESERVE_COUNT_MAX  ((size_t)30000) /* 100 heartbeats a second, for five minutes */

/* An expiry is monotonic ns, or a timestamp made unsigned, by the release's rule. */
struct nonce {
    uint64_t key; /* 0: the slot is empty */
    uint64_t expiry;
};

/* The nonces that have one expiry. */
struct group {
    uint64_t expiry;
    size_t count;
};

/* Nonces are forgotten in the order of their expiry, so the highest forgotten expiry tells which slots are dead.
 * Forgetting touches the groups only; dead slots go when the table is built anew. */
struct rp_nonce_cache {
    const struct rp_alloc *alloc; /* borrowed */
    const struct rp_traits *traits;
    size_t count, count_max, fetch_count_max;
    struct nonce *slots; /* owned; open addressing, at most three quarters in use */
    size_t slot_count;
    size_t used_slot_count; /* dead ones included */
    struct group *groups;   /* owned; the earliest expiry first */
    size_t group_count, group_capacity;
    bool has_swept;
    rp_time_ns swept_ns;
    bool has_forgotten;
    uint64_t forgotten_expiry; /* highest ever forgotten */
};

int rp_nonce_cache_new(const struct rp_traits *traits, const struct rp_alloc *alloc,
                       size_t count_max, struct rp_nonce_cache **cache_out)
{
    RP_ASSERT(count_max <= UINT32_MAX / 2);
    struct rp_nonce_cache *cache = rp_allocate_zeroed(alloc, sizeof *cache);
    *cache_out = cache;
    if (cache == NULL) {
        return RP_ERR_NOMEM;
    }
    cache->alloc = alloc;
    cache->traits = traits;
    cache->count_max = count_max;
    cache->fetch_count_max =
        count_max - (count_max / 4 < RESERVE_COUNT_MAX ? count_max / 4 : RESERVE_COUNT_MAX);
    return 0;
}

void rp_nonce_cache_free(struct rp_nonce_cache *cache)
{
    if (cache != NULL) {
        rp_release(cache->alloc, cache->slots);
        rp_release(cache->alloc, cache->groups);
        rp_release(cache->alloc, cache);
    }
}

size_t rp_nonce_cache_count(const struct rp_nonce_cache *cache)
{
    return cache->count;
}

/* ---- Slots ----------------------------------------------------------------------------------- */

static bool is_forgotten(const struct rp_nonce_cache *cache, uint64_t expiry)
{
    return cache->has_forgotten && expiry <= cache->forgotten_expiry;
}

static bool is_live(const struct rp_nonce_cache *cache, const struct nonce *slot)
{
    return slot->key != 0 && !is_forgotten(cache, slot->expiry);
}

/* The slot with that key, or the empty one where it belongs. */
static struct nonce *find_slot(struct nonce *slots, size_t slot_count, uint64_t key)
{
    size_t index = (size_t)((key >> 32) * slot_count >> 32);
    while (slots[index].key != 0 && slots[index].key != key) {
        index = index + 1 == slot_count ? 0 : index + 1;
    }
    return &slots[index];
}

/* NULL: not remembered. */
static struct nonce *find(const struct rp_nonce_cache *cache, uint64_t key)
{
    struct nonce *slot = cache->count == 0 ? NULL : find_slot(cache->slots, cache->slot_count, key);
    return slot != NULL && is_live(cache, slot) ? slot : NULL;
}

/* Makes room for `more_count` further nonces, if need be in a new table that will be half full. */
static bool reserve_slots(struct rp_nonce_cache *cache, size_t more_count)
{
    if (cache->used_slot_count + more_count <= cache->slot_count / 4 * 3) {
        return true;
    }
    size_t slot_count = 2 * (cache->count + more_count - 1) + SLOT_COUNT_MIN;
    struct nonce *slots = rp_allocate_zeroed(cache->alloc, slot_count * sizeof *slots);
    if (slots == NULL) {
        return false;
    }
    cache->used_slot_count = 0;
    for (size_t index = 0; index < cache->slot_count; index += 1) {
        if (is_live(cache, &cache->slots[index])) {
            *find_slot(slots, slot_count, cache->slots[index].key) = cache->slots[index];
            cache->used_slot_count += 1;
        }
    }
    RP_ASSERT(cache->used_slot_count == cache->count);
    rp_release(cache->alloc, cache->slots);
    cache->slots = slots;
    cache->slot_count = slot_count;
    return true;
}

/* ---- Groups ---------------------------------------------------------------------------------- */

/* How many groups expire before that. */
static size_t groups_below(const struct rp_nonce_cache *cache, uint64_t expiry)
{
    size_t low = 0, high = cache->group_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (cache->groups[middle].expiry < expiry) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool reserve_group(struct rp_nonce_cache *cache)
{
    if (cache->group_count < cache->group_capacity) {
        return true;
    }
    size_t capacity = cache->group_capacity == 0 ? GROUP_CAPACITY_MIN : cache->group_capacity * 2;
    struct group *groups = rp_resize(cache->alloc, cache->groups, capacity * sizeof *groups);
    if (groups == NULL) {
        return false;
    }
    cache->groups = groups;
    cache->group_capacity = capacity;
    return true;
}

/* After reserve_group. */
static void join_group(struct rp_nonce_cache *cache, uint64_t expiry)
{
    size_t index = groups_below(cache, expiry);
    struct group *group = &cache->groups[index];
    if (index == cache->group_count || group->expiry != expiry) {
        memmove(group + 1, group, (cache->group_count - index) * sizeof *group);
        *group = (struct group){.expiry = expiry};
        cache->group_count += 1;
    }
    group->count += 1;
}

/* ---- Remembering and forgetting -------------------------------------------------------------- */

static void forget_below(struct rp_nonce_cache *cache, uint64_t limit)
{
    size_t gone = 0;
    for (; gone < cache->group_count && cache->groups[gone].expiry < limit; gone += 1) {
        cache->count -= cache->groups[gone].count;
        cache->has_forgotten = true;
        cache->forgotten_expiry = cache->groups[gone].expiry;
    }
    if (gone > 0) {
        cache->group_count -= gone;
        memmove(cache->groups, cache->groups + gone, cache->group_count * sizeof *cache->groups);
    }
}

/* Returns false if memory is short. */
static bool insert(struct rp_nonce_cache *cache, uint64_t key, uint64_t expiry)
{
    RP_ASSERT(!is_forgotten(cache, expiry));
    if (!reserve_slots(cache, 1) || !reserve_group(cache)) {
        return false;
    }
    struct nonce *slot = find_slot(cache->slots, cache->slot_count, key);
    cache->used_slot_count += slot->key == 0;
    *slot = (struct nonce){key, expiry};
    join_group(cache, expiry);
    cache->count += 1;
    return true;
}

static enum rp_nonce_verdict remember(struct rp_nonce_cache *cache, uint64_t key, uint64_t expiry)
{
    if (cache->count >= cache->count_max || !insert(cache, key, expiry)) {
        return RP_NONCE_FULL;
    }
    return RP_NONCE_FRESH;
}

static enum rp_nonce_verdict renew(struct rp_nonce_cache *cache, struct nonce *nonce,
                                   uint64_t expiry)
{
    if (!reserve_group(cache)) {
        return RP_NONCE_FULL;
    }
    cache->groups[groups_below(cache, nonce->expiry)].count -= 1;
    nonce->expiry = expiry;
    join_group(cache, expiry);
    return RP_NONCE_FRESH;
}

/* ---- Keys ------------------------------------------------------------------------------------ */

/* Which messages may not share a nonce. */
static uint8_t label_of(const struct rp_nonce_cache *cache, enum rp_auth_kind kind)
{
    if (cache->traits->replay_memory == RP_REPLAY_ALL_BUT_FETCHES) {
        return 0;
    }
    return (uint8_t)(kind == RP_AUTH_BOUND_FETCH     ? RP_AUTH_FETCH
                     : kind == RP_AUTH_BOUND_FORWARD ? RP_AUTH_FORWARD
                     : kind == RP_AUTH_BOUND_JOIN    ? RP_AUTH_JOIN
                                                     : kind);
}

/* Never 0. Keys are saved to disk, so a change to them needs a new FILE_MAGIC. */
static uint64_t key_of(const struct rp_nonce_cache *cache, enum rp_auth_kind kind,
                       struct rp_view node_id, struct rp_view nonce)
{
    struct rp_mixer mixer;
    rp_mixer_begin(&mixer);
    rp_mixer_number(&mixer, label_of(cache, kind));
    rp_mixer_view(&mixer, node_id);
    rp_mixer_view(&mixer, nonce);
    rp_mixer_finish(&mixer);
    return mixer.low == 0 ? 1 : mixer.low;
}

/* ---- The two rules --------------------------------------------------------------------------- */

/* wire.md 8.5: 300 s or 601 s from first sight. What is past that but not swept is as good as gone. */
static enum rp_nonce_verdict track_first_sight(struct rp_nonce_cache *cache, uint64_t key,
                                               rp_time_ns now_ns)
{
    bool is_long = cache->traits->replay_memory == RP_REPLAY_ALL_BUT_FETCHES;
    rp_time_ns lifetime_ns =
        (is_long ? RP_NONCE_LIFETIME_LONG_S : RP_NONCE_LIFETIME_S) * RP_NS_PER_S;
    if (!cache->has_swept || now_ns - cache->swept_ns >= SWEEP_NS) {
        cache->has_swept = true;
        cache->swept_ns = now_ns;
        forget_below(cache, now_ns + 1);
    }
    struct nonce *known = find(cache, key);
    if (known == NULL) {
        return remember(cache, key, now_ns + lifetime_ns);
    }
    return known->expiry > now_ns ? RP_NONCE_REPLAY : renew(cache, known, now_ns + lifetime_ns);
}

/* Order of signed seconds kept among unsigned numbers. */
static uint64_t ordered_second(int64_t second)
{
    return (uint64_t)second ^ (UINT64_C(1) << 63);
}

/* For as long as the timestamp could be accepted; the expiry is the timestamp itself, to be compared
 * with the oldest acceptable second. A stamp that may have been forgotten is stale even when the
 * wall clock was set back since. */
static enum rp_nonce_verdict track_timestamp(struct rp_nonce_cache *cache, uint64_t key,
                                             int64_t timestamp, int64_t now_unix_s, bool is_fetch)
{
    uint64_t expiry = ordered_second(timestamp);
    if (now_unix_s >= INT64_MIN + RP_MAC_TOLERANCE_S) {
        forget_below(cache, ordered_second(now_unix_s - cache->traits->limits.freshness_s));
    }
    if (find(cache, key) != NULL) {
        return RP_NONCE_REPLAY;
    }
    if (is_forgotten(cache, expiry)) {
        return RP_NONCE_STALE;
    }
    /* wire.md 8.5: a burst of fetches must not lock out heartbeats, joins and writes. */
    return is_fetch && cache->count >= cache->fetch_count_max ? RP_NONCE_FULL
                                                              : remember(cache, key, expiry);
}

static bool is_remembered(enum rp_replay_memory memory, enum rp_auth_kind kind)
{
    switch (memory) {
    case RP_REPLAY_NONE: return false;
    case RP_REPLAY_FORWARD_ONLY: return kind == RP_AUTH_FORWARD;
    case RP_REPLAY_ALL_BUT_FETCHES: return kind != RP_AUTH_FETCH;
    case RP_REPLAY_EVERY_KIND: break;
    }
    return true;
}

enum rp_nonce_verdict rp_nonce_cache_track(struct rp_nonce_cache *cache, enum rp_auth_kind kind,
                                           struct rp_view node_id, struct rp_view nonce,
                                           int64_t timestamp, rp_time_ns now_ns, int64_t now_unix_s)
{
    enum rp_replay_memory memory = cache->traits->replay_memory;
    if (!is_remembered(memory, kind)) {
        return RP_NONCE_FRESH;
    }
    uint64_t key = key_of(cache, kind, node_id, nonce);
    return memory == RP_REPLAY_EVERY_KIND ? track_timestamp(cache, key, timestamp, now_unix_s,
                                                            label_of(cache, kind) == RP_AUTH_FETCH)
                                          : track_first_sight(cache, key, now_ns);
}
