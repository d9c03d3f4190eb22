/* Measures `visible`, which has one sample for each write (docs/reference/results.md, "Visibility").
 *
 * The wait ends when some pod answers with the write, and no node that existed at its acknowledgement will still answer
 * before it first has it. For a deletion of rows, it ends with the last answer that has them. A write that no writer
 * ever acknowledged counts as never visible, so that a limit cannot pass because the worst writes have no samples. */
#include "sim/run/run_visible.h"

/* The node that decides when a write is visible. */
struct wait_end {
    const struct sim_pod *pod; /* NULL if no answer lacked the write */
    rp_time_ns at_ns;
    bool is_delivered; /* each node that lacked the write until then answered with it then */
};

static rp_time_ns earlier(rp_time_ns left_ns, rp_time_ns right_ns)
{
    return left_ns < right_ns ? left_ns : right_ns;
}

static rp_time_ns later(rp_time_ns left_ns, rp_time_ns right_ns)
{
    return left_ns > right_ns ? left_ns : right_ns;
}

/* Finds the last answer that lacked the write. Answers after `removed_ns` need not have it. */
static struct wait_end find_last_lack(const struct sim_ledger *ledger,
                                      const struct sim_write *write, rp_time_ns removed_ns)
{
    struct wait_end last = {.at_ns = write->acknowledged_ns};
    for (size_t index = 0; index < write->world->pod_count; index += 1) {
        const struct sim_pod *pod = write->world->pods[index];
        const struct ledger_node *node = sim_dense_get(&ledger->nodes, pod->number);
        if (!node->is_queried || node->first_start_ns >= write->acknowledged_ns ||
            (pod == write->writer && write->is_plain)) {
            continue;
        }
        const rp_time_ns seen_ns = earlier(sim_visible_sighting_ns(ledger, write, pod), removed_ns);
        const rp_time_ns lacked_ns = sim_visible_last_answer_ns(pod, seen_ns);
        if (lacked_ns > last.at_ns) {
            last = (struct wait_end){pod, lacked_ns, .is_delivered = true};
        }
        if (lacked_ns == last.at_ns && last.is_delivered) {
            last.is_delivered = sim_visible_is_first_answer(ledger, write, pod, lacked_ns);
        }
    }
    return last;
}

/* Returns when the node first answers with the write after the last lack. A scenario may stop a node at the very instant
 * at which the write arrives, as after `c:settle`. That instant counts as an answer, unless some node still lacked it. */
static rp_time_ns find_answer_ns(const struct sim_ledger *ledger, const struct sim_write *write,
                                 const struct sim_pod *pod, const struct wait_end *last)
{
    const rp_time_ns seen_ns = later(last->at_ns, sim_visible_sighting_ns(ledger, write, pod));
    const bool ends_a_lack = last->pod != NULL && seen_ns == last->at_ns;
    const bool is_arrival =
        ends_a_lack ? last->is_delivered : sim_visible_is_first_answer(ledger, write, pod, seen_ns);
    return later(seen_ns, sim_visible_next_answer_ns(pod, is_arrival ? seen_ns - 1 : seen_ns));
}

/* Finds the first answer that had the write, from the last one that lacked it on. */
static struct wait_end find_end(const struct sim_ledger *ledger, const struct sim_write *write,
                                rp_time_ns removed_ns)
{
    const struct wait_end last = find_last_lack(ledger, write, removed_ns);
    const struct sim_pod *intended = sim_visible_intended(ledger, write);
    const bool needs_reader = strcmp(intended->role, "reader") == 0;
    struct wait_end first = {last.pod != NULL ? last.pod : intended, .at_ns = RP_TIME_NEVER};
    for (size_t index = 0; index < write->world->pod_count && first.at_ns > last.at_ns;
         index += 1) {
        const struct sim_pod *pod = write->world->pods[index];
        const rp_time_ns answered_ns = find_answer_ns(ledger, write, pod, &last);
        if (answered_ns < first.at_ns && (!needs_reader || strcmp(pod->role, "reader") == 0)) {
            first = (struct wait_end){pod, .at_ns = answered_ns};
        }
    }
    RP_ASSERT(first.at_ns >= last.at_ns);
    return first.at_ns == last.at_ns && last.pod != NULL ? last : first;
}

static struct wait_end find_last_deleted_rows(const struct sim_ledger *ledger,
                                              const struct sim_write *write)
{
    struct wait_end last = {write->writer, .at_ns = write->acknowledged_ns};
    for (size_t index = 0; index < write->world->pod_count; index += 1) {
        const struct sim_pod *pod = write->world->pods[index];
        const struct ledger_node *node = sim_dense_get(&ledger->nodes, pod->number);
        const rp_time_ns until_ns = sim_visible_sighting_ns(ledger, write, pod);
        if (node->is_queried && until_ns > last.at_ns) {
            last = (struct wait_end){pod, .at_ns = until_ns};
        }
    }
    return last;
}

static void take_sample(const struct sim_ledger *ledger, const struct sim_write *write,
                        struct sim_visible_sample *sample_out)
{
    const rp_time_ns removed_ns = sim_visible_removal_ns(ledger, write);
    const struct wait_end end = write->deletion != NULL ? find_last_deleted_rows(ledger, write)
                                                        : find_end(ledger, write, removed_ns);
    const rp_time_ns end_ns = later(earlier(end.at_ns, removed_ns), write->acknowledged_ns);
    const rp_time_ns wait_ns = end_ns - write->acknowledged_ns;
    const bool is_removed = removed_ns <= end.at_ns;
    *sample_out = (struct sim_visible_sample){.wait_ns = RP_TIME_NEVER};
    if (end_ns == RP_TIME_NEVER) {
        sample_out->end = SIM_LAG_MISSING;
    } else if (is_removed && wait_ns <= ledger->ignored_wait_max_ns) {
        sample_out->end = SIM_LAG_DELETED;
    } else {
        const bool is_after_story = end_ns > ledger->run->story_end_ns && !is_removed;
        sample_out->end = is_after_story ? SIM_LAG_AFTER_STORY : SIM_LAG_ARRIVED;
        sample_out->wait_ns = wait_ns;
        sample_out->is_cut_short = is_removed;
    }
    sim_visible_describe(ledger, write, end.pod, earlier(end_ns, ledger->closed_ns), sample_out);
}

/* The writes of the set-up have no sample, unless they never become visible. */
static bool next_sample(void *context, size_t *cursor, struct sim_visible_sample *sample_out)
{
    struct sim_ledger *ledger = context;
    /* A ledger that was never closed, as in a live run, has no samples. */
    while (ledger->closed_ns != 0 && *cursor < ledger->writes.count) {
        const struct sim_write *write = ledger->writes.items[(*cursor)++];
        if (write->is_void) {
            continue;
        }
        take_sample(ledger, write, sample_out);
        ledger->has_wait_after_story |= sample_out->end == SIM_LAG_AFTER_STORY;
        if (*cursor > ledger->setup_write_count || sample_out->end == SIM_LAG_MISSING) {
            return true;
        }
    }
    return false;
}

static struct sim_visible_source source_of(struct sim_ledger *ledger)
{
    return (struct sim_visible_source){ledger, ledger->run->worlds[0]->spec.lag_tolerance_ns,
                                       next_sample};
}

/* Returns how many writes precede the scenario's clients, or 0 if none follows them. */
static size_t count_setup_writes(const struct sim_ledger *ledger)
{
    for (size_t index = 0; index < ledger->writes.count; index += 1) {
        if (ledger->writes.items[index]->has_clients) {
            return index;
        }
    }
    return 0;
}

/* A wait that a removal ended has no known length. It counts as a lower bound if it had exceeded the tolerance or all
 * other waits by then, and is ignored otherwise. */
static void report_samples(struct sim_ledger *ledger, struct sim_visible_report *report_out)
{
    const struct sim_visible_source source = source_of(ledger);
    ledger->ignored_wait_max_ns = source.tolerance_ns;
    sim_visible_report(ledger->run->copies, &source, report_out);
    if (report_out->all.ends[SIM_LAG_DELETED] > 0 && report_out->slowest_ns < source.tolerance_ns) {
        ledger->ignored_wait_max_ns = report_out->slowest_ns;
        sim_visible_report_clear(report_out);
        sim_visible_report(ledger->run->copies, &source, report_out);
    }
}

void sim_run_note_visible(struct sim_run *run)
{
    struct sim_ledger *ledger = run->ledger;
    struct sim_visible_report *report = &run->result.visible;
    sim_visible_close(ledger);
    ledger->setup_write_count = count_setup_writes(ledger);
    report_samples(ledger, report);
    if (report->counts.late_count > 0) {
        const struct sim_visible_sample *longest = &report->counts.longest;
        json_t *limit =
            longest->is_ended_by_copy
                ? sim_usage_limit_json(run->usage, longest->node_number, longest->acknowledged_ns,
                                       longest->acknowledged_ns + longest->wait_ns)
                : NULL;
        run->result.held_up = limit != NULL ? limit : json_object();
    }
}

/* A plain write or a rewrite is the one that its file added to the account. */
bool sim_run_is_lost_in_account(const struct sim_write *write)
{
    const struct sim_version *version = write->is_plain ? write->places->rows->holders[0] : NULL;
    if (write->deletion != NULL) {
        version = write->deletion->result;
    }
    const struct sim_account_write *account =
        version != NULL ? version->account->own : write->account;
    return account != NULL && sim_run_is_lost(account, &(struct sim_account_loss){0});
}

static bool is_lost(const struct sim_write *write)
{
    return sim_run_is_lost_in_account(write) ||
           (write->deletion != NULL && sim_ledger_find_reverted(write) != NULL);
}

void sim_run_count_invisible(struct sim_run *run)
{
    const struct sim_ledger *ledger = run->ledger;
    if (run->result.visible.all.ends[SIM_LAG_MISSING] == 0) {
        return;
    }
    for (size_t index = 0; index < ledger->writes.count; index += 1) {
        const struct sim_write *write = ledger->writes.items[index];
        struct sim_visible_sample sample;
        if (write->is_void || write->writer == NULL) {
            continue;
        }
        take_sample(ledger, write, &sample);
        if (sample.end == SIM_LAG_MISSING) {
            run->result.invisible_write_count += !is_lost(write);
            run->result.invisible_deletion_count += write->deletion != NULL;
        }
    }
    RP_ASSERT(run->result.invisible_write_count <= run->result.visible.all.ends[SIM_LAG_MISSING]);
}

int sim_world_write_visible_csv(struct sim_world *world, FILE *file)
{
    const struct sim_visible_source source = source_of(world->run->ledger);
    return sim_visible_write_csv(world->run->copies, &source, file);
}
