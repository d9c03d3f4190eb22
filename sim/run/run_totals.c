
#include "sim/base/memory.h"
#include "sim/run/run_internal.h"
#include "sim/nemesis/nemesis.h"

/* The numbers of a run: lag, counters, sizes. */

/* Trouble that did not come about, or found nothing to disturb, proves nothing. */
static void note_vacuous(struct sim_run *run)
{
    struct sim_result *result = &run->result;
    uint64_t counts[SIM_TROUBLE_COUNT], applied_count = 0;
    sim_nemesis_count(result->decisions, result->decision_count, counts);
    for (size_t kind = 0; kind < SIM_TROUBLE_COUNT; kind += 1) {
        applied_count += counts[kind];
    }
    for (size_t row = 0; row < run->world_count; row += 1) {
        applied_count += sim_nemesis_has_acted(run->worlds[row]);
    }
    result->is_vacuous =
        run->nemesis_count != 0 && (applied_count == 0 || run->pull_end_count == 0);
}

/* The story left some nodes stopped: nothing starts them any more. */
static void close_copies(struct sim_run *run)
{
    for (size_t number = 0; number < run->pod_count; number += 1) {
        const struct sim_pod *pod = run->pods[number];
        if (pod->state == SIM_POD_DOWN && pod->boot_event == 0) {
            sim_lag_retires(run->copies, number);
        }
    }
    sim_lag_closes(run->copies, sim_event_queue_now(run->queue));
    sim_lag_copies_report(run->copies, &run->result.lag);
}

const struct sim_lag_copies *sim_world_copies(const struct sim_world *world)
{
    return world->run->copies;
}

int sim_world_write_lag_csv(struct sim_world *world, FILE *file)
{
    return sim_lag_write_csv(world->run->copies, file);
}

void sim_run_sum_up(struct sim_run *run)
{
    struct sim_result *result = &run->result;
    close_copies(run);
    result->nodes = run->pod_count;
    result->files = 0;
    result->counters = sim_calloc(run->pod_count + 1, sizeof *result->counters);
    result->counters_count = run->pod_count;
    for (size_t index = 0; index < run->pod_count; index += 1) {
        result->counters[index] = sim_pod_counters(run->pods[index]);
        result->counters[index].node = sim_copy_text(run->pods[index]->label);
    }
    note_vacuous(run);
    for (size_t row = 0; row < run->world_count; row += 1) {
        result->files += sim_truth_registered_count(run->worlds[row]->truth);
        sim_world_sum_up_cut_offs(run->worlds[row]);
    }
}
