#include "protocol/base/table.h"

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"

/* 2^31 pairs: a slot's 32 bits hold an index plus one. */
#define PAIR_COUNT_MAX     ((size_t)1 << 31)
#define PAIR_CAPACITY_MIN  ((size_t)8)
#define SLOT_EMPTY         0u
#define SLOTS_PER_PAIR     2u
#define HASH_START         UINT64_C(0x9ae16a3b2f90404f)
#define HASH_FACTOR        UINT64_C(0xff51afd7ed558ccd)
#define HASH_FINISH_FACTOR UINT64_C(0xc4ceb9fe1a85ec53)

static uint64_t hash_mix(uint64_t hash, uint64_t word)
{
    hash = (hash ^ word) * HASH_FACTOR;
    return hash ^ (hash >> 32);
}

uint64_t rp_table_hash(struct rp_view key)
{
    uint64_t hash = HASH_START ^ key.length_bytes;
    size_t rest_bytes = key.length_bytes % sizeof(uint64_t);
    for (size_t at = 0; at < key.length_bytes - rest_bytes; at += sizeof(uint64_t)) {
        hash = hash_mix(hash, rp_load_little_endian(key.bytes + at));
    }
    if (rest_bytes > 0) {
        hash = hash_mix(hash, rp_load_tail(key, rest_bytes));
    }
    hash *= HASH_FINISH_FACTOR;
    return hash ^ (hash >> 29);
}

/* Multiplies to 128 bits and folds the halves together. */
static uint64_t fold_product(uint64_t left, uint64_t right)
{
    __extension__ const unsigned __int128 product = (unsigned __int128)left * right;
    return (uint64_t)product ^ (uint64_t)(product >> 64);
}

/* As in wyhash, one multiplication takes two words. The last two may overlap earlier ones. */
uint64_t rp_table_slot_hash(struct rp_view key)
{
    const size_t length = key.length_bytes;
    uint64_t hash = HASH_START ^ length;
    for (size_t at = 0; at + 16 < length; at += 16) {
        hash = fold_product(rp_load_little_endian(key.bytes + at) ^ HASH_FACTOR,
                            rp_load_little_endian(key.bytes + at + 8) ^ hash);
    }
    const uint64_t first =
        length < 8 ? 0 : rp_load_little_endian(key.bytes + (length < 16 ? 0 : length - 16));
    const uint64_t last =
        length < 8 ? rp_load_tail(key, length) : rp_load_little_endian(key.bytes + length - 8);
    return fold_product(fold_product(first ^ HASH_FACTOR, last ^ hash), HASH_FINISH_FACTOR);
}

void rp_table_init(struct rp_table *table, const struct rp_alloc *alloc)
{
    memset(table, 0, sizeof *table);
    table->alloc = alloc;
}

void rp_table_clear(struct rp_table *table)
{
    rp_release(table->alloc, table->pairs);
    rp_release(table->alloc, table->slots);
    rp_table_init(table, table->alloc);
}

/* The low bits of a hash say where the search begins. In a slot these bits are the pair's index plus
 * one, and the others are the hash's, so that a search passes other keys without reading their pairs. */
static uint32_t slot_mask(const struct rp_table *table)
{
    return (uint32_t)(table->slot_count - 1);
}

/* NULL: absent. A removed pair keeps its slot until the next rebuild, so no search is cut short.
 * There is always an empty slot. */
static inline struct rp_table_pair *find_pair(const struct rp_table *table, struct rp_view key,
                                              uint32_t hash)
{
    uint32_t mask = slot_mask(table);
    for (uint32_t at = hash & mask; table->slots[at] != SLOT_EMPTY; at = (at + 1) & mask) {
        uint32_t slot = table->slots[at];
        if (((slot ^ hash) & ~mask) != 0) {
            continue;
        }
        struct rp_table_pair *pair = &table->pairs[(slot & mask) - 1];
        if (pair->value != NULL && rp_view_equal(rp_view_make(pair->key, pair->key_bytes), key)) {
            return pair;
        }
    }
    return NULL;
}

static struct rp_table_pair *look_up(const struct rp_table *table, struct rp_view key)
{
    return table->live_count == 0 ? NULL : find_pair(table, key, (uint32_t)rp_table_slot_hash(key));
}

void *rp_table_get(const struct rp_table *table, struct rp_view key)
{
    const struct rp_table_pair *pair = look_up(table, key);
    return pair == NULL ? NULL : pair->value;
}

static void give_slot(struct rp_table *table, size_t index)
{
    uint32_t mask = slot_mask(table);
    uint32_t hash = table->pairs[index].hash;
    uint32_t at = hash & mask;
    while (table->slots[at] != SLOT_EMPTY) {
        at = (at + 1) & mask;
    }
    table->slots[at] = (hash & ~mask) | (uint32_t)(index + 1);
}

/* Moves the live pairs together, in order, into `pairs`, which may be where they are. */
static void pack_pairs(struct rp_table *table, struct rp_table_pair *pairs)
{
    size_t kept = 0;
    for (size_t index = 0; index < table->pair_count; index += 1) {
        if (table->pairs[index].value != NULL) {
            pairs[kept] = table->pairs[index];
            kept += 1;
        }
    }
    RP_ASSERT(kept == table->live_count);
    table->pair_count = kept;
}

static void fill_slots(struct rp_table *table)
{
    memset(table->slots, 0, table->slot_count * sizeof *table->slots);
    for (size_t index = 0; index < table->pair_count; index += 1) {
        give_slot(table, index);
    }
}

/* Room for one more pair: in place when half are holes, else twice as large. */
static int make_room(struct rp_table *table)
{
    if (table->pair_count < table->pair_capacity) {
        return 0;
    }
    if (table->pair_capacity > 0 && table->live_count <= table->pair_capacity / 2) {
        pack_pairs(table, table->pairs);
        fill_slots(table);
        return 0;
    }
    if (table->pair_capacity >= PAIR_COUNT_MAX) {
        return RP_ERR_FULL;
    }
    size_t capacity = table->pair_capacity == 0 ? PAIR_CAPACITY_MIN : table->pair_capacity * 2;
    size_t slot_count = capacity * SLOTS_PER_PAIR;
    struct rp_table_pair *pairs = rp_allocate(table->alloc, capacity * sizeof *pairs);
    uint32_t *slots = rp_allocate(table->alloc, slot_count * sizeof *slots);
    if (pairs == NULL || slots == NULL) {
        rp_release(table->alloc, pairs);
        rp_release(table->alloc, slots);
        return RP_ERR_NOMEM;
    }
    pack_pairs(table, pairs);
    rp_release(table->alloc, table->pairs);
    rp_release(table->alloc, table->slots);
    table->pairs = pairs;
    table->slots = slots;
    table->pair_capacity = capacity;
    table->slot_count = slot_count;
    fill_slots(table);
    return 0;
}

int rp_table_put(struct rp_table *table, struct rp_view key, void *value, void **replaced_out)
{
    RP_ASSERT(value != NULL);
    if (key.length_bytes > UINT32_MAX) {
        return RP_ERR_FULL;
    }
    uint32_t hash = (uint32_t)rp_table_slot_hash(key);
    struct rp_table_pair *pair = table->live_count == 0 ? NULL : find_pair(table, key, hash);
    void *replaced = pair == NULL ? NULL : pair->value;
    if (pair == NULL) {
        int error = make_room(table);
        if (error != 0) {
            return error;
        }
        pair = &table->pairs[table->pair_count];
        pair->hash = hash;
        pair->key_bytes = (uint32_t)key.length_bytes;
        give_slot(table, table->pair_count);
        table->pair_count += 1;
        table->live_count += 1;
    }
    pair->key = key.bytes;
    pair->value = value;
    if (replaced_out != NULL) {
        *replaced_out = replaced;
    }
    return 0;
}

void *rp_table_remove(struct rp_table *table, struct rp_view key)
{
    struct rp_table_pair *pair = look_up(table, key);
    if (pair == NULL) {
        return NULL;
    }
    void *value = pair->value;
    pair->value = NULL;
    pair->key = NULL;
    table->live_count -= 1;
    return value;
}

void *rp_table_next(const struct rp_table *table, size_t *cursor)
{
    while (*cursor < table->pair_count) {
        void *value = table->pairs[*cursor].value;
        *cursor += 1;
        if (value != NULL) {
            return value;
        }
    }
    return NULL;
}
