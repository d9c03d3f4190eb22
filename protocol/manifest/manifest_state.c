#include "protocol/manifest/manifest_state.h"

#include "protocol/base/bytes.h"
#include "protocol/base/digest.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"
#include "protocol/manifest/manifest_receipts.h"
#include "protocol/wire/json.h"
#include "protocol/wire/path.h"

/* ---- States ---------------------------------------------------------------------------------- */

int rp_state_new(const struct rp_alloc *alloc, struct rp_state **state_out)
{
    struct rp_state *state = rp_allocate_zeroed(alloc, sizeof *state);
    if (state == NULL) {
        return RP_ERR_NOMEM;
    }
    state->reference_count = 1;
    state->alloc = alloc;
    *state_out = state;
    return 0;
}

struct rp_state *rp_state_retain(struct rp_state *state)
{
    state->reference_count += 1;
    return state;
}

void rp_state_release(struct rp_state *state)
{
    if (state == NULL) {
        return;
    }
    RP_ASSERT(state->reference_count > 0);
    state->reference_count -= 1;
    if (state->reference_count > 0) {
        return;
    }
    rp_tree_release(state->alloc, state->files);
    rp_tree_release(state->alloc, state->by_database);
    rp_tree_release(state->alloc, state->deleted);
    rp_tree_release(state->alloc, state->deleted_by_age);
    rp_tree_release(state->alloc, state->former);
    rp_tree_release(state->alloc, state->former_by_age);
    rp_tree_release(state->alloc, state->requests);
    rp_tree_release(state->alloc, state->requests_by_age);
    rp_tree_release(state->alloc, state->receipts);
    rp_tree_release(state->alloc, state->receipts_by_identity);
    rp_tree_release(state->alloc, state->merging);
    rp_tree_release(state->alloc, state->staged);
    rp_node_table_release(state->alloc, state->nodes);
    rp_release(state->alloc, state);
}

int rp_state_copy(const struct rp_state *source, struct rp_state **copy_out)
{
    int error = rp_state_new(source->alloc, copy_out);
    if (error == 0) {
        (*copy_out)->files = rp_tree_retain(source->files);
        (*copy_out)->by_database = rp_tree_retain(source->by_database);
        (*copy_out)->deleted = rp_tree_retain(source->deleted);
        (*copy_out)->deleted_by_age = rp_tree_retain(source->deleted_by_age);
        (*copy_out)->former = rp_tree_retain(source->former);
        (*copy_out)->former_by_age = rp_tree_retain(source->former_by_age);
        (*copy_out)->requests = rp_tree_retain(source->requests);
        (*copy_out)->requests_by_age = rp_tree_retain(source->requests_by_age);
        (*copy_out)->receipts = rp_tree_retain(source->receipts);
        (*copy_out)->receipts_by_identity = rp_tree_retain(source->receipts_by_identity);
        (*copy_out)->forgotten_index = source->forgotten_index;
        (*copy_out)->merging = rp_tree_retain(source->merging);
        (*copy_out)->staged = rp_tree_retain(source->staged);
        (*copy_out)->is_staging = source->is_staging;
        (*copy_out)->nodes = rp_node_table_retain(source->nodes);
    }
    return error;
}

const struct rp_file_entry *rp_state_share_entry(const struct rp_state *known,
                                                 const struct rp_file_entry *entry)
{
    const struct rp_file_entry *twin =
        known == NULL ? NULL : rp_tree_find(known->files, entry->path);
    if (twin == NULL || !rp_file_entry_equal(twin, entry)) {
        return entry;
    }
    rp_file_entry_retain(twin);
    rp_file_entry_release(entry);
    return twin;
}

struct rp_digest rp_state_digest(const struct rp_state *state)
{
    struct rp_digest digest = rp_tree_digest(state->files);
    if (state->nodes != NULL) {
        digest.low += state->nodes->digest.low;
        digest.high += state->nodes->digest.high;
    }
    return digest;
}

static bool same_roles(const struct rp_node_table *left, const struct rp_node_table *right)
{
    return rp_view_equal(rp_node_table_primary_writer(left), rp_node_table_primary_writer(right)) &&
           rp_view_equal(rp_node_table_active_compactor(left),
                         rp_node_table_active_compactor(right));
}

static bool same_nodes(const struct rp_node_table *left, const struct rp_node_table *right)
{
    size_t count = left == NULL ? 0 : left->count;
    if (count != (right == NULL ? 0 : right->count)) {
        return false;
    }
    for (size_t i = 0; left != right && i < count; i++) {
        if (!rp_node_record_equal(left->records[i], right->records[i])) {
            return false;
        }
    }
    return same_roles(left, right);
}

/* The files come last: of states with one digest they are the least likely to differ. */
bool rp_state_equal(const struct rp_state *left, const struct rp_state *right)
{
    return left->forgotten_index == right->forgotten_index &&
           left->is_staging == right->is_staging && rp_tree_equal(left->staged, right->staged) &&
           rp_tree_equal(left->merging, right->merging) &&
           rp_tree_equal(left->deleted, right->deleted) &&
           rp_tree_equal(left->receipts, right->receipts) &&
           rp_tree_equal(left->requests, right->requests) &&
           rp_tree_equal(left->former, right->former) && same_nodes(left->nodes, right->nodes) &&
           rp_tree_equal(left->files, right->files);
}

const struct rp_node_record *rp_state_node(const struct rp_state *state, struct rp_view id)
{
    return rp_node_table_find(state->nodes, id);
}

/* ---- Changes of a state that nobody else holds ----------------------------------------------- */

/* The same entries by path and in another order. */
struct pair {
    const struct rp_alloc *alloc;
    enum rp_tree_order order;            /* of the second */
    const struct rp_tree_node **by_path; /* in the state */
    const struct rp_tree_node **in_order;
};

/* Are both orders the same, and are they still with `entry` (NULL: nothing new) in the place of
 * `before` (likewise)? Mostly they are, since a path begins with its database. */
static bool is_one_order(const struct pair *pair, const struct rp_file_entry *before,
                         const struct rp_file_entry *entry)
{
    if (pair->order != RP_TREE_BY_DATABASE || *pair->in_order != *pair->by_path) {
        return false;
    }
    if (entry == NULL || before != NULL) {
        return entry == NULL || rp_view_equal(entry->database, before->database);
    }
    struct rp_tree_neighbours next_to = rp_tree_neighbours(*pair->by_path, entry->path);
    return (next_to.before == NULL ||
            rp_view_compare(next_to.before->database, entry->database) <= 0) &&
           (next_to.after == NULL ||
            rp_view_compare(entry->database, next_to.after->database) <= 0);
}

/* Puts `entry` in the place of `before` in both trees. One of them may be NULL. */
static int pair_replace(const struct pair *pair, const struct rp_file_entry *before,
                        const struct rp_file_entry *entry)
{
    const struct rp_tree first = {pair->alloc, RP_TREE_BY_PATH},
                         second = {pair->alloc, pair->order};
    bool is_one_tree = is_one_order(pair, before, entry);
    int error = entry != NULL ? rp_tree_put(&first, pair->by_path, entry)
                              : rp_tree_remove(&first, pair->by_path, before);
    if (is_one_tree) {
        rp_tree_release(pair->alloc, *pair->in_order);
        *pair->in_order = rp_tree_retain(*pair->by_path);
        return error;
    }
    if (error == 0 && before != NULL) {
        error = rp_tree_remove(&second, pair->in_order, before);
    }
    return error == 0 && entry != NULL ? rp_tree_put(&second, pair->in_order, entry) : error;
}

/* ---- What is remembered of files that went --------------------------------------------------- */

static int remember(struct rp_state *state, const struct pair *memory,
                    const struct rp_traits *traits, const struct rp_file_record *record,
                    uint64_t index)
{
    if (traits->deletion_memory == RP_DELETIONS_FORGOTTEN) {
        return 0;
    }
    const struct rp_file_entry *entry;
    int error = rp_file_entry_new(memory->alloc, record, index, &entry);
    if (error != 0) {
        return error;
    }
    error = pair_replace(memory, rp_tree_find(*memory->by_path, entry->path), entry);
    rp_file_entry_release(entry);
    while (error == 0 && rp_tree_count(*memory->by_path) > traits->limits.deletion_memory) {
        struct rp_tree_walk walk;
        rp_tree_walk_first(&walk, *memory->in_order);
        const struct rp_file_entry *oldest = rp_tree_walk_next(&walk);
        if (memory->by_path != &state->requests && oldest->lsn > state->forgotten_index) {
            state->forgotten_index = oldest->lsn;
        }
        error = pair_replace(memory, oldest, NULL);
    }
    return error;
}

int rp_state_remember(struct rp_state *state, const struct rp_traits *traits,
                      const struct rp_file_record *file, uint64_t index)
{
    struct pair deleted = {state->alloc, RP_TREE_BY_AGE, &state->deleted, &state->deleted_by_age};
    return remember(state, &deleted, traits, file, index);
}

/* The key of a request is this text and its id. The digest of a registration has the same beginning with a
 * probability of 2^-64. */
#define REQUEST_PREFIX       "request:"
#define REQUEST_PREFIX_BYTES 8u

int rp_state_remember_former(struct rp_state *state, const struct rp_traits *traits,
                             struct rp_view identity, uint64_t index)
{
    struct pair former = {state->alloc, RP_TREE_BY_AGE, &state->former, &state->former_by_age};
    struct pair requests = {state->alloc, RP_TREE_BY_AGE, &state->requests,
                            &state->requests_by_age};
    struct rp_file_record record = {.path = identity};
    bool is_request = memcmp(identity.bytes, REQUEST_PREFIX, REQUEST_PREFIX_BYTES) == 0;
    return remember(state, is_request ? &requests : &former, traits, &record, index);
}

static struct rp_view request_key(uint64_t request_id, uint8_t bytes_out[RP_STATE_IDENTITY_BYTES])
{
    rp_view_copy(bytes_out, rp_view_text(REQUEST_PREFIX));
    rp_store_big_endian(bytes_out + REQUEST_PREFIX_BYTES, 8, request_id);
    return rp_view_make(bytes_out, RP_STATE_IDENTITY_BYTES);
}

int rp_state_remember_request(struct rp_state *state, const struct rp_traits *traits,
                              uint64_t request_id, uint64_t index)
{
    uint8_t bytes[RP_STATE_IDENTITY_BYTES];
    return rp_state_remember_former(state, traits, request_key(request_id, bytes), index);
}

bool rp_state_has_request(const struct rp_state *state, uint64_t request_id)
{
    uint8_t bytes[RP_STATE_IDENTITY_BYTES];
    return request_id != 0 && rp_tree_find(state->requests, request_key(request_id, bytes)) != NULL;
}

void rp_file_record_identify(const struct rp_file_record *file,
                             uint8_t bytes_out[RP_STATE_IDENTITY_BYTES])
{
    struct rp_digest digest = rp_file_record_identity(file);
    rp_store_big_endian(bytes_out, 8, digest.high);
    rp_store_big_endian(bytes_out + 8, 8, digest.low);
}

int rp_state_remember_version(struct rp_state *state, const struct rp_traits *traits,
                              const struct rp_file_entry *entry, uint64_t index)
{
    uint8_t identity[RP_STATE_IDENTITY_BYTES];
    struct rp_file_record file = rp_file_entry_record(entry);
    rp_file_record_identify(&file, identity);
    int error =
        rp_state_remember_former(state, traits, rp_view_make(identity, sizeof identity), index);
    return error != 0 || traits->deletion_memory == RP_DELETIONS_FORGOTTEN
               ? error
               : rp_receipts_add(state, traits, entry);
}

static bool is_former(const struct rp_state *state, const uint8_t identity[RP_STATE_IDENTITY_BYTES])
{
    return rp_tree_find(state->former, rp_view_make(identity, RP_STATE_IDENTITY_BYTES)) != NULL;
}

bool rp_state_had(const struct rp_state *state, const struct rp_file_record *file)
{
    if (state->former == NULL) {
        return false;
    }
    uint8_t identity[RP_STATE_IDENTITY_BYTES];
    rp_file_record_identify(file, identity);
    return is_former(state, identity);
}

/* ---- Files ----------------------------------------------------------------------------------- */

int rp_state_put_file(struct rp_state *state, const struct rp_file_entry *entry)
{
    struct pair files = {state->alloc, RP_TREE_BY_DATABASE, &state->files, &state->by_database};
    return pair_replace(&files, rp_tree_find(state->files, entry->path), entry);
}

int rp_state_drop_file(struct rp_state *state, const struct rp_file_entry *entry)
{
    struct pair files = {state->alloc, RP_TREE_BY_DATABASE, &state->files, &state->by_database};
    return pair_replace(&files, entry, NULL);
}

struct rp_view rp_lineage_since(struct rp_view hashes, const struct rp_file_entry *entry)
{
    for (size_t at = 0; entry != NULL && at + RP_SHA256_HEX <= hashes.length_bytes;
         at += RP_SHA256_HEX) {
        if (rp_view_equal(rp_view_make(hashes.bytes + at, RP_SHA256_HEX), entry->sha256)) {
            return rp_view_make(hashes.bytes + at, hashes.length_bytes - at);
        }
    }
    return rp_view_make(NULL, 0);
}

/* A plain flush replaces whatever the path holds. Its rewrite inherits that right until one of them is registered. */
bool rp_state_is_overtaken(const struct rp_state *state, struct rp_view path,
                           const struct rp_lineage *lineage)
{
    if (lineage->hashes.length_bytes == 0 ||
        rp_lineage_since(lineage->hashes, rp_tree_find(state->files, path)).length_bytes != 0) {
        return false;
    }
    struct rp_view identities = lineage->identities.view;
    for (size_t at = 0; at + RP_STATE_IDENTITY_BYTES <= identities.length_bytes;
         at += RP_STATE_IDENTITY_BYTES) {
        if (is_former(state, identities.bytes + at)) {
            return true;
        }
    }
    return identities.length_bytes == 0;
}

/* ---- Admission ------------------------------------------------------------------------------- */

static bool is_hash(struct rp_view text)
{
    if (text.length_bytes != RP_SHA256_HEX) {
        return false;
    }
    uint8_t other_count = 0; /* without a branch, which digits and letters would take by chance */
    for (size_t i = 0; i < RP_SHA256_HEX; i++) {
        uint8_t c = text.bytes[i];
        other_count += (uint8_t)(((uint8_t)(c - '0') > 9) & ((uint8_t)(c - 'a') > 5));
    }
    return other_count == 0;
}

static bool admits(const struct rp_traits *traits, const struct rp_file_entry *entry,
                   bool is_restored)
{
    bool is_strict = traits->admission == RP_ADMIT_STRICT;
    if (rp_path_admit(traits, entry->path) != RP_PATH_OK) {
        return false;
    }
    if ((is_strict || !is_restored) && entry->created_at.unix_s == RP_TIME_ZERO_UNIX_S &&
        entry->created_at.nsec == 0) {
        return false;
    }
    return !is_strict || (is_hash(entry->sha256) && entry->size_bytes >= 0);
}

bool rp_state_admits(const struct rp_traits *traits, const struct rp_file_entry *entry)
{
    return admits(traits, entry, false);
}

bool rp_state_admits_restored(const struct rp_traits *traits, const struct rp_file_entry *entry)
{
    return admits(traits, entry, true);
}
