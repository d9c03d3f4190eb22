#include "sim/base/hash_set.h"

#include "sim/base/memory.h"

#define SLOT_COUNT_MIN 64u
/* This bit is set in each used slot. */
#define USED (UINT64_C(1) << 63)

/* Returns the slot that holds the hash, or the free slot where it belongs. */
static uint64_t *find(const struct check_hashes *hashes, uint64_t hash)
{
    size_t mask = hashes->slot_count - 1;
    size_t at = (size_t)hash & mask;
    while (hashes->slots[at] != 0 && hashes->slots[at] != (hash | USED)) {
        at = (at + 1) & mask;
    }
    return &hashes->slots[at];
}

static void grow(struct check_hashes *hashes, const struct rp_alloc *alloc)
{
    struct check_hashes larger = {
        .slot_count = hashes->slot_count == 0 ? SLOT_COUNT_MIN : hashes->slot_count * 2,
        .used_count = hashes->used_count,
    };
    larger.slots = sim_allocate(alloc, larger.slot_count * sizeof *larger.slots);
    for (size_t at = 0; at < hashes->slot_count; at += 1) {
        if (hashes->slots[at] != 0) {
            *find(&larger, hashes->slots[at]) = hashes->slots[at];
        }
    }
    rp_release(alloc, hashes->slots);
    *hashes = larger;
}

bool check_hashes_add(struct check_hashes *hashes, const struct rp_alloc *alloc, uint64_t hash)
{
    if (hashes->used_count * 4 >= hashes->slot_count * 3) {
        grow(hashes, alloc);
    }
    uint64_t *slot = find(hashes, hash);
    bool is_new = *slot == 0;
    *slot = hash | USED;
    hashes->used_count += is_new;
    return is_new;
}

bool check_hashes_contain(const struct check_hashes *hashes, uint64_t hash)
{
    return hashes->slot_count != 0 && *find(hashes, hash) != 0;
}

void check_hashes_clear(struct check_hashes *hashes, const struct rp_alloc *alloc)
{
    rp_release(alloc, hashes->slots);
    *hashes = (struct check_hashes){0};
}
