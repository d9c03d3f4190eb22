/* Counts what became of each write, for the outcome of a run (docs/reference/results.md, "The outcome").
 *
 * run_visible.c takes a sample for each write on each node. Here a write counts once: its wait ends when some pod gets
 * queries, and all that do have the write. */
#include <stdlib.h>

#include "sim/lag/distribution.h"
#include "sim/run/run_visible.h"

static rp_time_ns earlier(rp_time_ns left_ns, rp_time_ns right_ns)
{
    return left_ns < right_ns ? left_ns : right_ns;
}

static rp_time_ns later(rp_time_ns left_ns, rp_time_ns right_ns)
{
    return left_ns > right_ns ? left_ns : right_ns;
}

/* Returns `at_ns` if the write was visible then, and otherwise the next time at which it could be. */
static rp_time_ns next_chance_ns(const struct sim_ledger *ledger, const struct sim_write *write,
                                 bool is_removed, rp_time_ns at_ns)
{
    const bool needs_reader = sim_visible_needs_reader(ledger, write);
    rp_time_ns answered_ns = RP_TIME_NEVER, lacked_ns = at_ns;
    for (size_t index = 0; index < write->world->pod_count; index += 1) {
        const struct sim_pod *pod = write->world->pods[index];
        const struct ledger_node *node = sim_dense_get(&ledger->nodes, pod->number);
        const rp_time_ns seen_ns = later(at_ns, sim_visible_sighting_ns(ledger, write, pod));
        if (!needs_reader || strcmp(pod->role, "reader") == 0) {
            answered_ns = earlier(answered_ns, sim_visible_next_ns(pod, true, seen_ns));
        }
        if (!node->is_queried || (pod == write->writer && write->is_plain)) {
            continue;
        }
        /* A restart of a pod that never gets the write must not make it visible. */
        if (seen_ns == RP_TIME_NEVER && !is_removed && node->first_start_ns <= at_ns &&
            sim_visible_next_ns(pod, false, ledger->closed_ns) == RP_TIME_NEVER) {
            return RP_TIME_NEVER;
        }
        lacked_ns = later(lacked_ns, earlier(seen_ns, sim_visible_next_ns(pod, false, at_ns)));
    }
    return later(answered_ns, lacked_ns);
}

/* Returns when the write became visible, or `removed_ns` if it had not by then. */
static rp_time_ns find_visible_ns(const struct sim_ledger *ledger, const struct sim_write *write,
                                  rp_time_ns removed_ns)
{
    rp_time_ns at_ns = RP_TIME_NEVER, next_ns = write->acknowledged_ns;
    while (next_ns != at_ns && next_ns < removed_ns) {
        at_ns = next_ns;
        next_ns = next_chance_ns(ledger, write, removed_ns != RP_TIME_NEVER, at_ns);
        RP_ASSERT(next_ns >= at_ns);
    }
    return earlier(next_ns, removed_ns);
}

/* Returns false if the write's rows were removed on purpose before its wait says anything. */
static bool measure_wait(const struct sim_ledger *ledger, const struct sim_write *write,
                         struct lag_entry *wait_out)
{
    const rp_time_ns removed_ns = sim_visible_removal_ns(ledger, write, write->places);
    const rp_time_ns end_ns = find_visible_ns(ledger, write, removed_ns);
    if (end_ns == RP_TIME_NEVER) {
        *wait_out = (struct lag_entry){RP_TIME_NEVER, false};
        return true;
    }
    const rp_time_ns wait_ns = end_ns - earlier(end_ns, write->acknowledged_ns);
    const bool was_helped = ledger->run->result.is_assisted && end_ns > ledger->run->story_end_ns;
    *wait_out = (struct lag_entry){wait_ns, was_helped || end_ns == removed_ns};
    return end_ns != removed_ns || wait_ns > ledger->ignored_wait_max_ns;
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

/* Returns what limited the node whose copy ended the write's wait, or NULL if no copy did. */
static json_t *find_limit(const struct sim_ledger *ledger, const struct sim_write *write,
                          rp_time_ns wait_ns)
{
    const rp_time_ns end_ns = write->acknowledged_ns + wait_ns;
    for (size_t index = 0; index < write->world->pod_count; index += 1) {
        const struct sim_pod *pod = write->world->pods[index];
        if (sim_visible_sighting_ns(ledger, write, pod) == end_ns) {
            return sim_usage_limit_json(ledger->run->usage, pod->number, write->acknowledged_ns,
                                        end_ns);
        }
    }
    return NULL;
}

void sim_run_note_waits(struct sim_run *run)
{
    const struct sim_ledger *ledger = run->ledger;
    struct sim_write_waits *totals = &run->result.waits;
    struct lag_entry *waits = sim_calloc(ledger->writes.count + 1, sizeof *waits), wait;
    const size_t setup_count = count_setup_writes(ledger);
    const struct sim_write *slowest = NULL;
    size_t count = 0;
    RP_ASSERT(ledger->closed_ns == sim_run_now(run));
    totals->tolerance_ns = run->worlds[0]->spec.lag_tolerance_ns;
    for (size_t index = 0; index < ledger->writes.count; index += 1) {
        const struct sim_write *write = ledger->writes.items[index];
        if (write->writer == NULL || write->is_void || !measure_wait(ledger, write, &wait)) {
            continue;
        }
        if (wait.lag_ns == RP_TIME_NEVER) {
            totals->all.ends[SIM_LAG_MISSING] += 1;
            waits[count++] = wait;
        } else if (index >= setup_count) {
            totals->all.ends[SIM_LAG_ARRIVED] += 1;
            totals->late_count += wait.lag_ns > totals->tolerance_ns;
            totals->maybe_late_count += wait.is_lower_bound && wait.lag_ns <= totals->tolerance_ns;
            totals->has_lower_bound |= wait.is_lower_bound;
            slowest = wait.lag_ns > totals->slowest_ns ? write : slowest;
            totals->slowest_ns = later(wait.lag_ns, totals->slowest_ns);
            waits[count++] = wait;
        }
    }
    if (slowest != NULL && totals->late_count > 0) {
        json_t *limit = find_limit(ledger, slowest, totals->slowest_ns);
        totals->limit = limit != NULL ? limit : json_object();
    }
    waits = lag_sort(waits, count);
    lag_find_quantiles(&totals->all, waits);
    free(waits);
}
