/* Adds to a run's result the list of files that its clusters have lost. The account of each cluster decides which
 * writes are lost (sim/guarantees/account.h), and the true state explains how. */
#include <math.h>
#include <stdlib.h>

#include "sim/base/builder.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/run/run_internal.h"
#include "sim/truth/ledger_state.h"

#define TIMES_LISTED_MAX 100

struct lost_file {
    struct sim_world *world;
    const struct sim_copies *copies;
    struct rp_view path;
    uint64_t size_bytes;
    const struct sim_truth_file
        *file; /* NULL if it was never registered, or if that was rolled back */
    const struct sim_version *version;    /* NULL if no flush made the file */
    const struct sim_lost_buffer *buffer; /* set if the rows never reached a file */
    const struct sim_write *deletion;     /* set if deleted rows are back */
    bool is_on_claim; /* the retained claim of a pod that was scaled in has the rows */
};

struct lost_file_list {
    struct lost_file *items; /* owned */
    size_t count, capacity;
};

static bool is_version_on_any_disk(const struct sim_world *world, const struct sim_version *version)
{
    size_t index = 0;
    while (index < world->pod_count && !sim_pod_stores(world->pods[index], version)) {
        index += 1;
    }
    return index < world->pod_count;
}

/* Returns true if a version was flushed and accepted but never registered. If its path was written again, the rows may
 * have been replaced on purpose. */
static bool is_unregistered(const struct sim_version *version)
{
    const struct sim_rows *rows = version->part_count == 0 ? NULL : version->parts[0];
    return version->source_count == 0 && !version->has_others && rows != NULL &&
           rows->is_accepted && !rows->is_committed && !rows->is_deleted &&
           !sim_account_is_provisional(version->account);
}

static void add_lost_file(struct lost_file_list *losses, struct sim_world *world,
                          const struct sim_account_loss *loss)
{
    const struct sim_version *version = loss->file->handle;
    const struct sim_truth_file *file = sim_truth_file(world->truth, version->path);
    struct lost_file lost = {world, &version->copies, version->path, version->length_bytes,
                             .version = version};
    if (loss->removal.is_stranded) {
        const struct sim_pod *pod = world->run->pods[loss->removal.node];
        struct sim_copies *copies = sim_world_hold(world, sizeof *copies);
        *copies = (struct sim_copies){.cause = SIM_LOSS_STRANDED,
                                      .lost_ns = loss->removal.at_ns,
                                      .pod = pod,
                                      .handover = pod->handover,
                                      .fault_ns = pod->crashed_ns};
        lost.copies = copies;
        lost.is_on_claim = true;
    } else if (file != NULL && file->version == version && file->copies.cause != SIM_LOSS_NONE) {
        lost.file = file;
        lost.copies = &file->copies;
    } else if (version->undoing.cause != SIM_LOSS_NONE) {
        lost.copies = &version->undoing;
    } else if (loss->file->copy_count > 0) {
        size_t index = 0;
        while (!sim_account_is_stored(loss->file, sim_store_number(world->pods[index]->store))) {
            index += 1;
            RP_ASSERT(index < world->pod_count);
        }
        struct sim_copies *copies = sim_world_hold(world, sizeof *copies);
        *copies = (struct sim_copies){.cause = SIM_LOSS_STRANDED,
                                      .lost_ns = world->run->story_end_ns,
                                      .pod = world->pods[index]};
        /* Arc can store two paths as one file, so a change of the other path may have taken the copy. */
        copies->cause = sim_pod_stores(copies->pod, version) ? copies->cause : SIM_LOSS_DELETED;
        lost.copies = copies;
    }
    *SIM_APPEND(*losses) = lost;
}

/* An unregistered rewrite is left to collect_lost_deletions. */
bool sim_run_is_lost(const struct sim_account_write *write, struct sim_account_loss *loss_out)
{
    return (write->origin == NULL || write->origin->kind == SIM_ACCOUNT_FLUSH ||
            write->registered_ns != 0) &&
           sim_account_is_lost(write, loss_out);
}

/* Returns true if the file is the newest one that held a lost write. */
static bool has_lost_rows(const struct sim_account_file *file, struct sim_account_loss *loss_out)
{
    for (size_t row = 0; row < file->write_count; row += 1) {
        if (sim_run_is_lost(file->writes[row], loss_out) && loss_out->file == file) {
            return true;
        }
    }
    return false;
}

static void collect_lost_files(struct lost_file_list *losses, struct sim_world *world)
{
    const struct sim_version *version;
    for (size_t cursor = 0; (version = sim_truth_next_version(world->truth, &cursor)) != NULL;) {
        struct sim_account_loss loss;
        if (has_lost_rows(version->account, &loss)) {
            add_lost_file(losses, world, &loss);
        }
    }
    for (size_t index = 0; index < world->account.write_count; index += 1) {
        struct sim_account_loss loss;
        world->run->result.lost_write_count +=
            sim_run_is_lost(sim_dense_get(&world->account.writes, index), &loss);
    }
}

static void add_lost_deletion(struct lost_file_list *losses, const struct sim_write *write,
                              const struct sim_truth_file *listed)
{
    struct sim_world *world = write->writer->world;
    const struct sim_version *result = write->deletion->result;
    struct sim_copies *copies = sim_world_hold(world, sizeof *copies);
    *copies = result != NULL
                  ? result->copies
                  : (struct sim_copies){.lost_ns = listed->commit_ns, .pod = write->writer};
    copies->cause = SIM_LOSS_REVERTED;
    *SIM_APPEND(*losses) = (struct lost_file){world, copies, write->deletion->source->path,
                                              write->size_bytes, .deletion = write};
}

static void collect_lost_deletions(struct lost_file_list *losses, struct sim_run *run)
{
    for (size_t index = 0; index < run->ledger->deletions.count; index += 1) {
        const struct sim_write *write = run->ledger->deletions.items[index];
        const struct sim_truth_file *listed = sim_ledger_find_reverted(write);
        if (listed == NULL || sim_run_is_lost_in_account(write)) {
            continue;
        }
        run->result.lost_write_count += 1;
        /* If the listed file is lost itself, its own entry says why. */
        if (!has_lost_rows(listed->version->account, &(struct sim_account_loss){0})) {
            add_lost_deletion(losses, write, listed);
        }
    }
}

static void collect_lost_buffers(struct lost_file_list *losses, const struct sim_ledger *ledger)
{
    const struct sim_lost_buffer *buffer;
    for (size_t index = 0; (buffer = sim_ledger_lost_buffer(ledger, index)) != NULL; index += 1) {
        *SIM_APPEND(*losses) = (struct lost_file){
            buffer->loss.pod->world,    &buffer->loss,
            rp_view_text(buffer->name), buffer->size_bytes,
            .buffer = buffer,           .is_on_claim = buffer->loss.cause == SIM_LOSS_WAL_STRANDED};
    }
}

/* Orders lost files by time, path, hash and cluster name. The names of buffers are not unique, so
 * those keep their order in the ledger's array. */
static int compare_losses(const void *left_pointer, const void *right_pointer)
{
    const struct lost_file *left = left_pointer, *right = right_pointer;
    rp_time_ns left_ns = left->copies->lost_ns, right_ns = right->copies->lost_ns;
    if (left_ns != right_ns) {
        return left_ns < right_ns ? -1 : 1;
    }
    int order = rp_view_compare(left->path, right->path);
    if (order == 0 && left->buffer != NULL && right->buffer != NULL) {
        return (left->buffer > right->buffer) - (left->buffer < right->buffer);
    }
    if (order == 0 && left->deletion != NULL && right->deletion != NULL) {
        left_ns = left->deletion->acknowledged_ns;
        right_ns = right->deletion->acknowledged_ns;
        return (left_ns > right_ns) - (left_ns < right_ns);
    }
    if (order == 0 && left->version != NULL && right->version != NULL) {
        order = rp_view_compare(left->version->sha256, right->version->sha256);
    }
    return order != 0 ? order
                      : strcmp(left->world->spec.cluster.name, right->world->spec.cluster.name);
}

/* A `fault_ns` of 0 means that no crash or disk fault caused the loss. */
static bool had_time_before(const struct lost_file *lost, rp_time_ns fault_ns,
                            rp_time_ns acknowledged_ns)
{
    return fault_ns == 0 || fault_ns > acknowledged_ns + lost->world->spec.lag_tolerance_ns;
}

/* results.md, "Time to be copied". The rows of a merge or a rewrite are older than their file. */
static bool had_time_to_be_copied(const struct lost_file *lost)
{
    const struct sim_version *version = lost->version;
    if (lost->buffer != NULL) {
        return had_time_before(lost, lost->copies->fault_ns, lost->buffer->acknowledged_ns);
    }
    if (lost->deletion != NULL) {
        return had_time_before(lost, lost->copies->fault_ns, lost->deletion->acknowledged_ns);
    }
    if (version == NULL || version->source_count > 0 || lost->copies->count_max > 1) {
        return true;
    }
    /* If the file was gone before its commit, only the version knows why. */
    rp_time_ns fault_ns =
        lost->copies->cause == SIM_LOSS_ABSENT ? version->copies.fault_ns : lost->copies->fault_ns;
    return had_time_before(lost, fault_ns, sim_ledger_acknowledged_ns(version->parts[0]));
}

/* A number of files, and the first of them. */
struct file_tally {
    uint64_t count, bytes;
    const struct sim_pod *pod;
    struct rp_view path;
    uint64_t buffer_count, write_count; /* the buffers among them, and their writes */
};

static void count_file(struct file_tally *tally, const struct sim_pod *pod, struct rp_view path)
{
    *tally = tally->count == 0 ? (struct file_tally){.pod = pod, .path = path} : *tally;
    tally->count += 1;
}

static json_t *tally_json(const struct file_tally *tally)
{
    char *path = tally->count == 0 ? NULL : sim_copy_view(tally->path);
    json_t *object =
        json_pack("{so so so so}", "count", sim_json_count(tally->count), "bytes",
                  sim_json_count(tally->bytes), "pod",
                  sim_json_text(sim_service_pod_name(tally->pod)), "path", sim_json_text(path));
    if (tally->buffer_count != 0) {
        json_object_set_new(object, "buffers", sim_json_count(tally->buffer_count));
        json_object_set_new(object, "writes", sim_json_count(tally->write_count));
    }
    free(path);
    return object;
}

static void list_file(json_t *list, const struct sim_pod *pod, double at_s)
{
    if (json_array_size(list) < TIMES_LISTED_MAX) {
        json_array_append_new(list, json_pack("{so so}", "at_s", sim_json_real(at_s), "pod",
                                              sim_json_text(sim_service_pod_name(pod))));
    }
}

/* A writer with a journal and a write-ahead log registers the rows of an interrupted flush in another file. */
static bool is_flushed_again(const struct sim_run *run, const struct sim_version *version)
{
    return run->pods[version->origin_pod]->life_ingest.journals_flushes &&
           sim_ledger_is_replayed(run->worlds[0], version, true);
}

/* Completes the result's `service` with what only the end of the run shows. */
static void add_files_to_service(struct sim_run *run, const struct lost_file_list *losses)
{
    struct sim_world *world = run->worlds[0];
    struct file_tally avoidable = {0}, unregistered = {0};
    json_t *lost_times = json_array(), *unregistered_times = json_array();
    for (size_t row = 0; row < losses->count; row += 1) {
        const struct lost_file *lost = &losses->items[row];
        if (lost->world == world && !lost->is_on_claim) {
            list_file(lost_times, lost->copies->pod,
                      sim_world_seconds(world, lost->copies->lost_ns));
        }
        if (lost->world == world && had_time_to_be_copied(lost)) {
            count_file(&avoidable, lost->copies->pod, lost->path);
            avoidable.bytes += lost->size_bytes;
            avoidable.buffer_count += lost->buffer != NULL;
            avoidable.write_count += lost->buffer != NULL ? lost->buffer->write_count : 0;
        }
    }
    const struct sim_version *version;
    for (size_t cursor = 0; (version = sim_truth_next_version(world->truth, &cursor)) != NULL;) {
        if (is_unregistered(version) && is_version_on_any_disk(world, version) &&
            !is_flushed_again(run, version)) {
            count_file(&unregistered, run->pods[version->origin_pod], version->path);
            unregistered.bytes += version->length_bytes;
            list_file(unregistered_times, run->pods[version->origin_pod],
                      sim_world_seconds(world, version->parts[0]->promised_ns));
        }
    }
    json_object_set_new(run->result.service, "lost_times", lost_times);
    json_object_set_new(run->result.service, "unregistered_times", unregistered_times);
    json_object_set_new(run->result.service, "unregistered", tally_json(&unregistered));
    json_object_set_new(run->result.service, "avoidable_loss", tally_json(&avoidable));
}

static struct sim_lost describe_loss(const struct lost_file *lost)
{
    const struct sim_copies *copies = lost->copies;
    const char *pod_name = sim_service_pod_name(copies->pod);
    struct sim_lost described = {
        .path = sim_copy_view(lost->path),
        .cluster = sim_copy_text(sim_world_prefix(lost->world)),
        .size_bytes = lost->size_bytes,
        .committed_s = NAN,
        .time_s = sim_world_seconds(lost->world, copies->lost_ns),
        .node = sim_copy_text(copies->pod == NULL ? "" : copies->pod->label),
        .cause = sim_loss_cause_name(copies->cause),
        .pod = pod_name == NULL ? NULL : sim_copy_text(pod_name),
        .is_on_claim = lost->is_on_claim,
        .had_time = had_time_to_be_copied(lost),
        .is_timed_out = copies->handover.was_reached,
        .shutdown_timeout_s = (double)copies->handover.timeout_ns / 1e9,
    };
    if (lost->version != NULL && lost->version->account->listed_ns != 0) {
        described.committed_s = sim_world_seconds(lost->world, lost->version->account->listed_ns);
    }
    if (lost->buffer != NULL) {
        described.write_count = lost->buffer->write_count;
        described.reason = sim_loss_explain_buffer(copies, described.write_count);
    } else if (lost->deletion != NULL) {
        described.reason = sim_format("%s acknowledged a deletion of rows, but no disk has that "
                                      "change, and the cluster still lists the deleted rows",
                                      sim_pod_display_name(lost->deletion->writer));
    } else if (lost->file != NULL) {
        described.committed_s = sim_world_seconds(lost->world, lost->file->commit_ns);
        described.reason = sim_loss_explain(lost->file);
    } else if (copies->cause == SIM_LOSS_UNDONE) {
        described.committed_s = sim_world_seconds(lost->world, lost->version->undone_commit_ns);
        described.reason = sim_format(
            "the cluster continued from the log of %s, which lacked its registration; %s",
            described.node,
            is_version_on_any_disk(lost->world, lost->version)
                ? "a disk still has the file, but no query reads it"
                : "no disk has it any more");
    } else if (lost->is_on_claim) {
        described.reason = sim_format(
            "%s was scaled in; its claim has the file, but no query will return it%s",
            described.node, described.is_timed_out ? "; shutdown_timeout ended the handover" : "");
    } else if (copies->cause == SIM_LOSS_STRANDED) {
        described.reason =
            sim_format("the disk of %s has the file, but no query will return it", described.node);
    } else if (lost->version->was_registered) {
        described.reason = sim_loss_explain_unlisted(copies);
    } else {
        described.cause = sim_loss_cause_name(SIM_LOSS_UNREGISTERED);
        described.reason = sim_loss_explain_unregistered(copies);
    }
    return described;
}

void sim_run_note_lost(struct sim_run *run)
{
    struct sim_result *result = &run->result;
    struct lost_file_list losses = {0};
    for (size_t row = 0; row < run->world_count; row += 1) {
        collect_lost_files(&losses, run->worlds[row]);
    }
    collect_lost_deletions(&losses, run);
    collect_lost_buffers(&losses, run->ledger);
    if (losses.count > 0) {
        qsort(losses.items, losses.count, sizeof *losses.items, compare_losses);
    }
    if (result->service != NULL) {
        add_files_to_service(run, &losses);
    }
    if (losses.count == 0) {
        return;
    }
    size_t listed = losses.count < SIM_LOST_LISTED_MAX ? losses.count : SIM_LOST_LISTED_MAX;
    result->lost = sim_calloc(listed, sizeof *result->lost);
    for (size_t row = 0; row < losses.count; row += 1) {
        result->lost_bytes += losses.items[row].size_bytes;
        if (losses.items[row].is_on_claim) {
            result->on_claim_count += 1;
            result->on_claim_bytes += losses.items[row].size_bytes;
        }
        if (row < listed) {
            result->lost[row] = describe_loss(&losses.items[row]);
        }
    }
    result->lost_count = losses.count;
    result->lost_listed_count = listed;
    free(losses.items);
}
