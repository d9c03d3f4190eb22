
#include "sim/base/memory.h"
#include "sim/run/run_internal.h"
#include "sim/result/cut_off.h"

/* The numbers of a run: lag, counters, sizes. */

/* Trouble that did not come about, or found nothing to disturb, proves nothing. */
static void note_vacuous(struct sim_run *run)
{
    struct sim_result *result = &run->result;
    bool has_acted = run->has_nemesis_acted;
    for (size_t row = 0; row < result->decision_count; row += 1) {
        has_acted = has_acted || result->decisions[row].is_applied;
    }
    result->is_vacuous = run->nemesis_count != 0 && (!has_acted || run->pull_end_count == 0);
}

/* The story left some nodes stopped: nothing starts them any more. */
static void close_copies(struct sim_run *run)
{
    for (size_t number = 0; number < run->pod_count; number += 1) {
        if (sim_pod_stays_down(run->pods[number])) {
            sim_lag_retires(run->copies, number);
        }
    }
    sim_lag_closes(run->copies, sim_event_queue_now(run->queue));
    sim_lag_copies_report(run->copies, &run->result.lag);
    if (run->live ==
        NULL) { /* Polling tells neither when a real node answers, nor what it reads. */
        sim_run_note_visible(run);
    }
}

const struct sim_lag_copies *sim_world_copies(const struct sim_world *world)
{
    return world->run->copies;
}

int sim_world_write_lag_csv(struct sim_world *world, FILE *file)
{
    return sim_lag_write_csv(world->run->copies, file);
}

int sim_world_write_usage_csv(struct sim_world *world, FILE *file)
{
    return sim_usage_write_csv(world->run->usage, file);
}

void sim_run_sum_up(struct sim_run *run)
{
    struct sim_result *result = &run->result;
    close_copies(run);
    sim_run_note_staleness(run);
    result->nodes = run->pod_count;
    result->counters = sim_calloc(run->pod_count + 1, sizeof *result->counters);
    result->counters_count = run->pod_count;
    for (size_t index = 0; index < run->pod_count; index += 1) {
        result->counters[index] = sim_pod_counters(run->pods[index]);
        result->counters[index].node = sim_copy_text(run->pods[index]->label);
    }
    note_vacuous(run);
    struct sim_cut_off_list cut_offs = {0};
    for (size_t row = 0; row < run->world_count; row += 1) {
        result->files += sim_truth_registered_count(run->worlds[row]->truth);
        sim_world_list_cut_offs(run->worlds[row], &cut_offs);
    }
    result->cut_offs = cut_offs.rows;
    result->cut_off_count = cut_offs.count;
}
