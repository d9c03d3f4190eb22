#include "protocol/manifest/manifest_nodes.h"

#include "protocol/base/digest.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"

struct rp_node_table *rp_node_table_retain(struct rp_node_table *table)
{
    if (table != NULL) {
        table->reference_count += 1;
    }
    return table;
}

void rp_node_table_release(const struct rp_alloc *alloc, struct rp_node_table *table)
{
    if (table == NULL) {
        return;
    }
    RP_ASSERT(table->reference_count > 0);
    table->reference_count -= 1;
    if (table->reference_count > 0) {
        return;
    }
    for (size_t i = 0; i < table->count; i++) {
        rp_node_record_release(table->records[i]);
    }
    rp_release(alloc, table);
}

/* Where `id` is, or where it belongs. */
static size_t position_of(const struct rp_node_table *table, struct rp_view id,
                          bool *is_present_out)
{
    size_t low = 0;
    size_t high = table == NULL ? 0 : table->count;
    *is_present_out = false;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        int order = rp_view_compare(table->records[middle]->id, id);
        if (order == 0) {
            *is_present_out = true;
            return middle;
        }
        if (order < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static void append(struct rp_node_table *table, const struct rp_node_record *record)
{
    table->digest.low += record->digest.low;
    table->digest.high += record->digest.high;
    table->records[table->count] = rp_node_record_retain(record);
    table->count += 1;
}

const struct rp_node_record *rp_node_table_find(const struct rp_node_table *table,
                                                struct rp_view id)
{
    bool is_present;
    size_t position = position_of(table, id, &is_present);
    return is_present ? table->records[position] : NULL;
}

size_t rp_node_table_after(const struct rp_node_table *table, struct rp_view id)
{
    bool is_present;
    size_t position = position_of(table, id, &is_present);
    return is_present ? position + 1 : position;
}

/* ---- By raft id ------------------------------------------------------------------------------ */

static int raft_order(const struct rp_node_record *left, const struct rp_node_record *right)
{
    if (left->raft_id != right->raft_id) {
        return left->raft_id < right->raft_id ? -1 : 1;
    }
    if (left->index != right->index) {
        return left->index < right->index ? -1 : 1;
    }
    return rp_view_compare(left->id, right->id);
}

/* As in `table`, without `before` and with `record`; each may be NULL. */
static void index_raft_ids(struct rp_node_table *copy, const struct rp_node_table *table,
                           const struct rp_node_record *before, const struct rp_node_record *record)
{
    size_t count = 0;
    for (size_t i = 0; table != NULL && i < table->count; i++) {
        const struct rp_node_record *next = table->by_raft_id[i];
        if (record != NULL && raft_order(record, next) < 0) {
            copy->by_raft_id[count++] = record;
            record = NULL;
        }
        if (next != before) {
            copy->by_raft_id[count++] = next;
        }
    }
    if (record != NULL) {
        copy->by_raft_id[count++] = record;
    }
    RP_ASSERT(count == copy->count);
}

const struct rp_node_record *rp_node_table_find_raft_id(const struct rp_node_table *table,
                                                        uint64_t raft_id)
{
    size_t low = 0; /* where the next greater raft id begins */
    size_t high = table == NULL ? 0 : table->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (table->by_raft_id[middle]->raft_id <= raft_id) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    bool is_found = raft_id != 0 && low > 0 && table->by_raft_id[low - 1]->raft_id == raft_id;
    return is_found ? table->by_raft_id[low - 1] : NULL;
}

/* ---- Roles ----------------------------------------------------------------------------------- */

struct rp_view rp_node_table_primary_writer(const struct rp_node_table *table)
{
    return table == NULL || table->primary_writer == NULL ? rp_view_make(NULL, 0)
                                                          : table->primary_writer->id;
}

struct rp_view rp_node_table_active_compactor(const struct rp_node_table *table)
{
    return table == NULL || table->active_compactor == NULL ? rp_view_make(NULL, 0)
                                                            : table->active_compactor->id;
}

/* The primary counts in the digest. The active compactor does not: the first releases refuse the
 * command that names it, and agree with the others on all else. */
static void set_roles(struct rp_node_table *table, struct rp_view primary_writer,
                      struct rp_view active_compactor)
{
    table->primary_writer = rp_node_table_find(table, primary_writer);
    table->active_compactor = rp_node_table_find(table, active_compactor);
    if (table->primary_writer == NULL) {
        return;
    }
    struct rp_mixer mixer;
    rp_mixer_begin(&mixer);
    rp_mixer_view(&mixer, table->primary_writer->id);
    rp_mixer_finish(&mixer);
    table->digest.low += mixer.low;
    table->digest.high += mixer.high;
}

/* ---- Copies ---------------------------------------------------------------------------------- */

/* Exchanges `*table` for a copy with these roles, and with `record` in the place of the one with that id. */
static int rebuild(const struct rp_alloc *alloc, struct rp_node_table **table, struct rp_view id,
                   const struct rp_node_record *record, struct rp_view primary_writer,
                   struct rp_view active_compactor)
{
    bool is_present;
    struct rp_node_table *old = *table;
    size_t position = position_of(old, id, &is_present);
    size_t count = old == NULL ? 0 : old->count;
    struct rp_node_table *copy =
        rp_allocate_zeroed(alloc, sizeof *copy + 2 * (count + 1) * sizeof copy->records[0]);
    if (copy == NULL) {
        return RP_ERR_NOMEM;
    }
    copy->reference_count = 1;
    copy->by_raft_id = copy->records + count + 1;
    for (size_t i = 0; i < position; i++) {
        append(copy, old->records[i]);
    }
    if (record != NULL) {
        append(copy, record);
    }
    for (size_t i = position + (is_present ? 1 : 0); i < count; i++) {
        append(copy, old->records[i]);
    }
    index_raft_ids(copy, old, is_present ? old->records[position] : NULL, record);
    set_roles(copy, primary_writer, active_compactor);
    rp_node_table_release(alloc, old);
    *table = copy;
    return 0;
}

int rp_node_table_replace(const struct rp_alloc *alloc, struct rp_node_table **table,
                          struct rp_view id, const struct rp_node_record *record)
{
    return rebuild(alloc, table, id, record, rp_node_table_primary_writer(*table),
                   rp_node_table_active_compactor(*table));
}

/* No node has the empty id, so all records stay. */
int rp_node_table_set_roles(const struct rp_alloc *alloc, struct rp_node_table **table,
                            struct rp_view primary_writer, struct rp_view active_compactor)
{
    return rebuild(alloc, table, rp_view_text(""), NULL, primary_writer, active_compactor);
}
