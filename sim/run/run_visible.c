/* Turns the records of the ledger into the samples of `visible`: one for each write on each node that
 * counts for it.
 *
 * A node counts if queries are meant for it, and it had started when the write was acknowledged. Without clients the
 * writer does not count, as in lag. If no such node stays long enough, the first queried node that returned the write
 * counts instead. If there is none either, the write is missing on its writer. So no write goes unreported. */
#include "sim/cluster/ledger_state.h"
#include "sim/run/run_internal.h"

/* How a write first became visible on a node. */
struct sighting {
    rp_time_ns at_ns;                /* RP_TIME_NEVER if it did not */
    const struct write_place *place; /* if it did not, the write's first file, or NULL */
    const struct first_read *read;   /* NULL unless the node read a file */
};

static const struct ledger_node *node_of(const struct sim_ledger *ledger, const struct sim_pod *pod)
{
    return sim_dense_get(&ledger->nodes, pod->number);
}

static struct sighting find_sighting(const struct sim_ledger *ledger, const struct sim_write *write,
                                     const struct sim_pod *pod)
{
    const struct ledger_node *node = node_of(ledger, pod);
    struct sighting first = {RP_TIME_NEVER, NULL, NULL};
    for (const struct write_place *place = write->places; place != NULL; place = place->older) {
        const size_t number = place->rows == NULL ? 0 : place->rows->number;
        const struct first_read *read =
            number < node->read_max && node->reads[number].at_ns != 0 ? &node->reads[number] : NULL;
        const bool is_private = place->reader == pod && place->stored_ns <= ledger->closed_ns;
        const rp_time_ns at_ns = read != NULL ? read->at_ns
                                 : is_private ? place->stored_ns
                                              : RP_TIME_NEVER;
        if (at_ns <= first.at_ns && (is_private || place->rows != NULL)) {
            first = (struct sighting){at_ns, place, read};
        }
    }
    return first;
}

/* Returns when the rows were removed on purpose, or RP_TIME_NEVER. */
static rp_time_ns removal_ns(const struct sim_ledger *ledger, const struct sim_write *write,
                             const struct write_place *place)
{
    const struct sim_rows *rows = place == NULL ? NULL : place->rows;
    if (rows == NULL) {
        return RP_TIME_NEVER;
    }
    if (rows->deleted_ns != 0 && rows->deleted_ns <= ledger->closed_ns) {
        return rows->deleted_ns;
    }
    /* A file that was written again before its registration is replaced on purpose (run_lost.c). */
    const struct sim_version *first = rows->holders[0], *newer = NULL;
    const struct sim_truth *truth = write->writer->world->truth;
    for (const struct sim_version *version = sim_truth_older(truth, first->path, NULL);
         !rows->is_committed && version != first; version = version->older) {
        newer = version;
    }
    return newer != NULL ? newer->flushed_ns : RP_TIME_NEVER;
}

static rp_time_ns clamp(rp_time_ns time_ns, rp_time_ns from_ns, rp_time_ns to_ns)
{
    return time_ns < from_ns ? from_ns : time_ns > to_ns ? to_ns : time_ns;
}

/* Divides the time from the acknowledgement until `to_ns` into stages. */
static void split_into_stages(const struct sim_ledger *ledger, const struct sim_pod *pod,
                              const struct sighting *seen, rp_time_ns to_ns,
                              struct sim_visible_sample *sample)
{
    const struct sim_rows *rows = seen->place == NULL ? NULL : seen->place->rows;
    const rp_time_ns stored_ns =
        rows == NULL ? to_ns : clamp(seen->place->stored_ns, sample->acknowledged_ns, to_ns);
    const rp_time_ns committed_ns = rows == NULL || rows->committed_ns == 0
                                        ? to_ns
                                        : clamp(rows->committed_ns, stored_ns, to_ns);
    rp_time_ns *lag_ns = sample->stages_ns + SIM_VISIBLE_LAG_FIRST, rest_ns = to_ns - committed_ns;
    sample->stages_ns[SIM_VISIBLE_BUFFERED] = stored_ns - sample->acknowledged_ns;
    sample->stages_ns[SIM_VISIBLE_UNCOMMITTED] = committed_ns - stored_ns;
    /* Files with the rows may have been merged or deleted before they arrived. */
    for (size_t row = 0; rows != NULL && row < rows->holder_count; row += 1) {
        rest_ns -= sim_lag_add_unfinished_stages(ledger->run->copies, rows->holders[row]->path,
                                                 pod->number, to_ns - rest_ns, to_ns, lag_ns);
    }
    if (seen->read == NULL) { /* No copy accounts for the rest of the wait. */
        lag_ns[SIM_LAG_QUEUED] += rest_ns;
        return;
    }
    if (seen->read->arrival != 0) {
        rest_ns -= sim_lag_add_stages(ledger->run->copies, seen->read->arrival, to_ns - rest_ns,
                                      to_ns, lag_ns);
    }
    /* The file was on the disk, and the node answered no queries or did not know it yet. */
    lag_ns[seen->read->was_refused ? SIM_LAG_DOWN : SIM_LAG_UNHEARD] += rest_ns;
}

/* Sets the outcome of a write that the node never returned, and returns when the wait ended. A wait that a removal
 * ends has no known length. It counts as a lower bound if it had exceeded the tolerance by then. */
static rp_time_ns end_unseen(const struct sim_ledger *ledger, const struct sim_write *write,
                             const struct sighting *seen, rp_time_ns retired_ns,
                             struct sim_visible_sample *sample)
{
    const rp_time_ns removed_ns = removal_ns(ledger, write, seen->place);
    const rp_time_ns end_ns = removed_ns < retired_ns ? removed_ns : retired_ns;
    if (end_ns == RP_TIME_NEVER) {
        sample->end = SIM_LAG_MISSING;
        return ledger->closed_ns;
    }
    if (end_ns > write->acknowledged_ns + write->writer->world->spec.lag_tolerance_ns) {
        sample->end = SIM_LAG_ARRIVED;
        sample->is_cut_short = true;
        sample->wait_ns = end_ns - write->acknowledged_ns;
        return end_ns;
    }
    sample->end = end_ns == removed_ns ? SIM_LAG_DELETED : SIM_LAG_RETIRED;
    return write->acknowledged_ns;
}

static void take_sample(const struct sim_ledger *ledger, const struct sim_write *write,
                        const struct sim_pod *pod, struct sim_visible_sample *sample_out)
{
    const struct sighting seen = find_sighting(ledger, write, pod);
    rp_time_ns to_ns = seen.at_ns > write->acknowledged_ns ? seen.at_ns : write->acknowledged_ns;
    *sample_out = (struct sim_visible_sample){.writer = sim_pod_label(write->writer),
                                              .acknowledged_ns = write->acknowledged_ns,
                                              .wait_ns = RP_TIME_NEVER};
    if (seen.place != NULL && seen.place->rows != NULL) {
        sample_out->path = seen.place->rows->holders[0]->path;
    }
    if (seen.at_ns == RP_TIME_NEVER) {
        const rp_time_ns retired_ns =
            pod == write->substitute ? RP_TIME_NEVER : node_of(ledger, pod)->retired_ns;
        to_ns = end_unseen(ledger, write, &seen, retired_ns, sample_out);
    } else {
        sample_out->wait_ns = to_ns - write->acknowledged_ns;
        sample_out->end = to_ns > ledger->run->story_end_ns ? SIM_LAG_AFTER_STORY : SIM_LAG_ARRIVED;
    }
    split_into_stages(ledger, pod, &seen, to_ns, sample_out);
}

/* ---- The nodes that count --------------------------------------------------------------------- */

static bool is_due(const struct sim_ledger *ledger, const struct sim_write *write,
                   const struct sim_pod *pod)
{
    const struct ledger_node *node = node_of(ledger, pod);
    return node->is_queried && pod->world == write->writer->world &&
           node->first_start_ns <= write->acknowledged_ns &&
           write->acknowledged_ns < node->retired_ns &&
           (pod != write->writer || sim_service_has_clients(pod->world));
}

/* Returns the node that counts because no other gives the write a lasting outcome, or NULL. */
static const struct sim_pod *find_substitute(const struct sim_ledger *ledger,
                                             const struct sim_write *write)
{
    const struct sim_world *world = write->writer->world;
    const struct sim_pod *first = write->writer;
    rp_time_ns first_ns = RP_TIME_NEVER;
    for (size_t index = world->pod_count; index-- > 0;) {
        const struct sim_pod *pod = world->pods[index];
        const struct ledger_node *node = node_of(ledger, pod);
        const rp_time_ns seen_ns = find_sighting(ledger, write, pod).at_ns;
        if (is_due(ledger, write, pod) &&
            (node->retired_ns == RP_TIME_NEVER || seen_ns != RP_TIME_NEVER)) {
            return NULL;
        }
        if (node->is_queried && seen_ns < first_ns) {
            first = pod;
            first_ns = seen_ns;
        }
    }
    return first;
}

static bool next_sample(void *context, size_t number, size_t *cursor,
                        struct sim_visible_sample *sample_out)
{
    const struct sim_ledger *ledger = context;
    const struct sim_pod *pod = ledger->run->pods[number];
    while (*cursor < ledger->writes.count) {
        const struct sim_write *write = ledger->writes.items[(*cursor)++];
        if (!write->is_void && (pod == write->substitute || is_due(ledger, write, pod))) {
            take_sample(ledger, write, pod, sample_out);
            return true;
        }
    }
    return false;
}

static struct sim_visible_source source_of(struct sim_ledger *ledger)
{
    return (struct sim_visible_source){ledger, ledger->labels, ledger->label_count, next_sample};
}

void sim_run_note_visible(struct sim_run *run)
{
    struct sim_ledger *ledger = run->ledger;
    RP_ASSERT(ledger->closed_ns == 0);
    sim_ledger_advance(ledger, RP_TIME_NEVER);
    ledger->closed_ns = sim_event_queue_now(run->queue);
    ledger->label_count = run->pod_count;
    ledger->labels =
        sim_arena_allocate(&ledger->arena, (run->pod_count + 1) * sizeof *ledger->labels);
    for (size_t number = 0; number < run->pod_count; number += 1) {
        struct sim_pod *pod = run->pods[number];
        struct ledger_node *node = sim_ledger_node(ledger, pod);
        ledger->labels[number] = sim_pod_label(pod);
        node->is_queried = sim_service_is_queried(pod);
        node->retired_ns = sim_pod_stays_down(pod) ? pod->life_ended_ns : RP_TIME_NEVER;
    }
    for (size_t index = 0; index < ledger->writes.count; index += 1) {
        ledger->writes.items[index]->substitute =
            find_substitute(ledger, ledger->writes.items[index]);
    }
    const struct sim_visible_source source = source_of(ledger);
    sim_visible_report(run->copies, &source, &run->result.visible);
}

int sim_world_write_visible_csv(struct sim_world *world, FILE *file)
{
    struct sim_ledger *ledger = world->run->ledger;
    const struct sim_visible_source source = source_of(ledger);
    return sim_visible_write_csv(ledger->run->copies, &source, file);
}
