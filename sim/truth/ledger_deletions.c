/* The part of the ledger that knows until when each node returned the rows that a write had deleted.
 *
 * A rewrite may have deleted rows of any flush in its file. So every version that has one of these flushes has the
 * deleted rows, unless it was made from the rewrite's result. */
#include "sim/truth/ledger_state.h"
#include "sim/truth/reads.h"

/* A NULL `result` stands for the deletion of a whole file, which no version reflects. */
static bool is_made_from(const struct sim_version *version, const struct sim_version *result)
{
    if (result == NULL || version->flushed_ns < result->flushed_ns) {
        return false;
    }
    bool is_made = version == result;
    for (size_t row = 0; !is_made && row < version->source_count; row += 1) {
        is_made = is_made_from(version->sources[row], result);
    }
    return is_made;
}

/* Returns false if the rows cannot be recognised, or if a client has written them again. */
static bool must_be_gone(const struct sim_write *write, const struct sim_rows *rows)
{
    return !rows->is_untraceable && rows->holders[0]->account->sent_ns <= write->acknowledged_ns;
}

static bool reads_deleted_rows(struct sim_pod *pod, const struct sim_rows *rows,
                               const struct sim_version *result)
{
    const struct sim_content *content = NULL;
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        const struct sim_version *version = rows->holders[row];
        if (row == 0 || version->path.bytes != rows->holders[row - 1]->path.bytes) {
            content = sim_store_content(pod->store, version->path);
        }
        if (sim_content_is_version(content, version) && !is_made_from(version, result) &&
            sim_pod_reads(pod, version->path)) {
            return true;
        }
    }
    return sim_ledger_has_private_copy(pod, rows);
}

static bool returns_deleted_rows(struct sim_pod *pod, const struct sim_write *write)
{
    const struct row_deletion *deletion = write->deletion;
    const bool gets_queries = pod->readiness_changes.count % 2 == 1;
    for (size_t part = 0; gets_queries && part < deletion->source->part_count; part += 1) {
        const struct sim_rows *rows = deletion->source->parts[part];
        if (must_be_gone(write, rows) && reads_deleted_rows(pod, rows, deletion->result)) {
            return true;
        }
    }
    return false;
}

static void examine(struct sim_ledger *ledger, const struct ledger_change *change,
                    const struct sim_write *write)
{
    struct row_deletion *deletion = write->deletion;
    struct sim_pod *pod = change->pod;
    if (write->world != pod->world || deletion->examined_number == ledger->examined_count) {
        return;
    }
    deletion->examined_number = ledger->examined_count;
    deletion->reads =
        sim_dense_reserve(&pod->world->held.alloc, deletion->reads, &deletion->read_max,
                          pod->number + 1, sizeof *deletion->reads);
    struct first_read *read = &deletion->reads[pod->number];
    if (returns_deleted_rows(pod, write)) {
        read->at_ns = RP_TIME_NEVER;
    } else if (read->at_ns == RP_TIME_NEVER) {
        *read = (struct first_read){.at_ns = ledger->changed_ns, .arrival = change->arrival};
    }
}

void sim_ledger_examine_deletions(struct sim_ledger *ledger, const struct ledger_change *change)
{
    ledger->examined_count += 1;
    if (change->kind != CHANGED_PATH) {
        for (size_t index = 0; index < ledger->deletions.count; index += 1) {
            examine(ledger, change, ledger->deletions.items[index]);
        }
        return;
    }
    const struct sim_version *version = NULL;
    while ((version = sim_truth_older(change->world->truth, change->path, version)) != NULL) {
        /* A rewrite has the same flushes as an older version of its path. */
        const bool is_rewrite = version->source_count > 0 && !sim_version_is_merge(version);
        for (size_t part = 0; !is_rewrite && part < version->part_count; part += 1) {
            const struct sim_deleting_write *each = version->parts[part]->deletions;
            for (; each != NULL; each = each->next) {
                examine(ledger, change, each->write);
            }
        }
    }
}

rp_time_ns sim_ledger_age_of_deleted_rows(const struct sim_ledger *ledger)
{
    for (size_t index = 0; ledger->closed_ns == 0 && index < ledger->deletions.count; index += 1) {
        const struct sim_write *write = ledger->deletions.items[index];
        for (size_t number = 0; number < write->world->pod_count; number += 1) {
            const struct sim_pod *pod = write->world->pods[number];
            if (pod->number < write->deletion->read_max && !pod->is_frozen &&
                write->deletion->reads[pod->number].at_ns == RP_TIME_NEVER) {
                return sim_world_true_now(write->world) - write->acknowledged_ns;
            }
        }
    }
    return 0;
}

/* ---- Loss ------------------------------------------------------------------------------------- */

static bool is_result_on_any_disk(const struct sim_write *write)
{
    const struct sim_rows *rows = write->deletion->source->parts[0];
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        for (size_t index = 0; index < write->world->pod_count; index += 1) {
            if (sim_pod_stores(write->world->pods[index], rows->holders[row]) &&
                is_made_from(rows->holders[row], write->deletion->result)) {
                return true;
            }
        }
    }
    return false;
}

static const struct sim_truth_file *find_listed(const struct sim_write *write,
                                                const struct sim_rows *rows)
{
    for (size_t row = 0; must_be_gone(write, rows) && row < rows->holder_count; row += 1) {
        const struct sim_version *version = rows->holders[row];
        const struct sim_truth_file *file = sim_truth_file(write->world->truth, version->path);
        if (file != NULL && file->is_registered && file->version == version) {
            return file;
        }
    }
    return NULL;
}

const struct sim_truth_file *sim_ledger_find_reverted(const struct sim_write *write)
{
    const struct sim_version *source = write->deletion->source;
    const struct sim_truth_file *file = NULL;
    for (size_t part = 0; file == NULL && part < source->part_count; part += 1) {
        file = find_listed(write, source->parts[part]);
    }
    return file == NULL || is_result_on_any_disk(write) ? NULL : file;
}
