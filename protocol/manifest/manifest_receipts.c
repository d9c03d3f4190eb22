#include "protocol/manifest/manifest_receipts.h"

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"

/* The path of a receipt is its key: one byte for the length of the origin, the origin up to 255 bytes, the log index
 * of the registration, and its identity. So the receipts of an origin are adjacent, oldest first. The identity is also the
 * entry's database, by which the second tree finds it. */
#define INDEX_BYTES   8u
#define SUFFIX_BYTES  (INDEX_BYTES + RP_STATE_IDENTITY_BYTES)
#define KEY_BYTES_MAX (1u + UINT8_MAX + SUFFIX_BYTES)

/* These are positions in rp_state.receipts; `end` is exclusive. */
struct range {
    size_t begin, end;
};

static struct rp_view origin_of(struct rp_view key)
{
    return rp_view_make(key.bytes + 1, key.bytes[0]);
}

/* Returns the receipts that have the same origin as `key`. */
static struct range range_of(const struct rp_state *state, struct rp_view key)
{
    const size_t prefix_bytes = key.length_bytes - SUFFIX_BYTES;
    uint8_t last[KEY_BYTES_MAX];
    memcpy(last, key.bytes, prefix_bytes);
    memset(last + prefix_bytes, UINT8_MAX, SUFFIX_BYTES);
    return (struct range){rp_tree_rank(state->receipts, rp_view_make(last, prefix_bytes)),
                          rp_tree_rank(state->receipts, rp_view_make(last, key.length_bytes))};
}

/* Advances to the receipts of the next origin, and returns the latest one, or NULL at the end. */
static const struct rp_file_entry *next_origin(const struct rp_state *state, struct range *range)
{
    if (range->end == rp_tree_count(state->receipts)) {
        return NULL;
    }
    *range = range_of(state, rp_tree_at(state->receipts, range->end)->path);
    RP_ASSERT(range->end > range->begin);
    return rp_tree_at(state->receipts, range->end - 1);
}

static int remove_range(struct rp_state *state, struct range range)
{
    int error = 0;
    for (; error == 0 && range.end > range.begin; range.end -= 1) {
        const struct rp_file_entry *receipt = rp_tree_at(state->receipts, range.begin);
        error = rp_tree_remove(&(struct rp_tree){state->alloc, RP_TREE_BY_DATABASE},
                               &state->receipts_by_identity, receipt);
        if (error == 0) {
            error = rp_tree_remove(&(struct rp_tree){state->alloc, RP_TREE_BY_PATH},
                                   &state->receipts, receipt);
        }
    }
    return error;
}

/* If there are too many origins, forgets the one whose latest receipt is the oldest. */
static int limit_origins(struct rp_state *state)
{
    struct range range = {0}, oldest = {0};
    uint64_t oldest_index = UINT64_MAX;
    size_t count = 0;
    for (const struct rp_file_entry *latest; (latest = next_origin(state, &range)) != NULL;) {
        const uint64_t index = rp_load_big_endian(
            latest->path.bytes + latest->path.length_bytes - SUFFIX_BYTES, INDEX_BYTES);
        if (index <= oldest_index) {
            oldest_index = index;
            oldest = range;
        }
        count += 1;
    }
    return count > RP_RECEIPT_ORIGINS_MAX ? remove_range(state, oldest) : 0;
}

int rp_receipts_restore(struct rp_state *state, const struct rp_traits *traits, struct rp_view key)
{
    if (key.length_bytes == 0 || key.length_bytes != 1u + key.bytes[0] + SUFFIX_BYTES) {
        return RP_ERR_SYNTAX;
    }
    const struct rp_file_record record = {
        .path = key, .database = rp_view_skip(key, key.length_bytes - RP_STATE_IDENTITY_BYTES)};
    const struct rp_file_entry *receipt = NULL;
    int error = rp_file_entry_new(state->alloc, &record, 0, &receipt);
    if (error == 0) {
        error = rp_tree_put(&(struct rp_tree){state->alloc, RP_TREE_BY_PATH}, &state->receipts,
                            receipt);
    }
    if (error == 0) {
        error = rp_tree_put(&(struct rp_tree){state->alloc, RP_TREE_BY_DATABASE},
                            &state->receipts_by_identity, receipt);
    }
    rp_file_entry_release(receipt);
    if (error != 0) {
        return error;
    }
    const struct range range = range_of(state, key);
    if (range.end - range.begin > traits->limits.receipts) {
        return remove_range(state, (struct range){range.begin, range.begin + 1});
    }
    return range.end - range.begin == 1 ? limit_origins(state) : 0;
}

int rp_receipts_add(struct rp_state *state, const struct rp_traits *traits,
                    const struct rp_file_entry *entry)
{
    const struct rp_file_record file = rp_file_entry_record(entry);
    const struct rp_view origin = file.origin_node_id;
    const size_t origin_bytes = origin.length_bytes < UINT8_MAX ? origin.length_bytes : UINT8_MAX;
    uint8_t key[KEY_BYTES_MAX];
    key[0] = (uint8_t)origin_bytes;
    rp_view_copy(key + 1, rp_view_make(origin.bytes, origin_bytes));
    rp_store_big_endian(key + 1 + origin_bytes, INDEX_BYTES, entry->lsn);
    rp_file_record_identify(&file, key + 1 + origin_bytes + INDEX_BYTES);
    return rp_receipts_restore(state, traits, rp_view_make(key, 1 + origin_bytes + SUFFIX_BYTES));
}

static bool has_identity(const struct rp_state *state, const uint8_t bytes[RP_STATE_IDENTITY_BYTES])
{
    const struct rp_view identity = rp_view_make(bytes, RP_STATE_IDENTITY_BYTES);
    struct rp_tree_walk walk;
    rp_tree_walk_after(&walk, RP_TREE_BY_DATABASE, state->receipts_by_identity,
                       (struct rp_tree_key){.database = identity});
    const struct rp_file_entry *receipt = rp_tree_walk_next(&walk);
    return receipt != NULL && rp_view_equal(receipt->database, identity);
}

bool rp_receipts_have_flush(const struct rp_state *state, const struct rp_file_record *file)
{
    struct rp_file_record renamed = *file;
    struct range range = {0};
    for (;;) {
        uint8_t identity[RP_STATE_IDENTITY_BYTES];
        rp_file_record_identify(&renamed, identity);
        if (has_identity(state, identity)) {
            return true;
        }
        const struct rp_file_entry *latest = next_origin(state, &range);
        if (latest == NULL) {
            return false;
        }
        renamed.origin_node_id = origin_of(latest->path);
    }
}

bool rp_receipts_overtake(const struct rp_state *state, struct rp_view path,
                          const struct rp_lineage *lineage)
{
    const struct rp_view identities = lineage->identities.view;
    for (size_t at = 0; at + RP_STATE_IDENTITY_BYTES <= identities.length_bytes;
         at += RP_STATE_IDENTITY_BYTES) {
        if (has_identity(state, identities.bytes + at)) {
            return rp_lineage_since(lineage->hashes, rp_tree_find(state->files, path))
                       .length_bytes == 0;
        }
    }
    return false;
}
