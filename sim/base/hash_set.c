#include "sim/base/hash_set.h"

#include "sim/base/memory.h"

#define SLOT_COUNT_MIN 64u
/* This bit is set in each used slot. */
#define USED (UINT64_C(1) << 63)

/* Returns the slot that holds the hash, or the free slot where it belongs. */
static uint64_t *find_slot(const struct sim_hash_set *set, uint64_t hash)
{
    size_t mask = set->slot_count - 1;
    size_t at = (size_t)hash & mask;
    while (set->slots[at] != 0 && set->slots[at] != (hash | USED)) {
        at = (at + 1) & mask;
    }
    return &set->slots[at];
}

static void grow_and_rehash(struct sim_hash_set *set, const struct rp_alloc *alloc)
{
    struct sim_hash_set larger = {
        .slot_count = set->slot_count == 0 ? SLOT_COUNT_MIN : set->slot_count * 2,
        .used_count = set->used_count,
    };
    larger.slots = sim_allocate(alloc, larger.slot_count * sizeof *larger.slots);
    for (size_t at = 0; at < set->slot_count; at += 1) {
        if (set->slots[at] != 0) {
            *find_slot(&larger, set->slots[at]) = set->slots[at];
        }
    }
    rp_release(alloc, set->slots);
    *set = larger;
}

bool sim_hash_set_add(struct sim_hash_set *set, const struct rp_alloc *alloc, uint64_t hash)
{
    if (set->used_count * 4 >= set->slot_count * 3) {
        grow_and_rehash(set, alloc);
    }
    uint64_t *slot = find_slot(set, hash);
    bool is_new = *slot == 0;
    *slot = hash | USED;
    set->used_count += is_new;
    return is_new;
}

bool sim_hash_set_contains(const struct sim_hash_set *set, uint64_t hash)
{
    return set->slot_count != 0 && *find_slot(set, hash) != 0;
}

void sim_hash_set_clear(struct sim_hash_set *set, const struct rp_alloc *alloc)
{
    rp_release(alloc, set->slots);
    *set = (struct sim_hash_set){0};
}
