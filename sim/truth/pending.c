#include "sim/truth/pending.h"

#include "sim/truth/ledger_state.h"
#include "sim/truth/reads.h"

static bool is_pending(struct sim_world *world, const struct sim_write *write)
{
    const struct write_place *file = write->places;
    while (file != NULL && file->rows == NULL) {
        file = file->older;
    }
    bool is_missing = file == NULL;
    for (size_t index = 0; !is_missing && index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        is_missing = !file->rows->is_deleted && sim_service_is_queried(pod) &&
                     pod->config.is_replication_enabled && sim_pod_answers_queries(pod) &&
                     sim_ledger_answer(pod, file->rows) == SIM_ANSWER_MISSING;
    }
    return is_missing;
}

enum sim_write_stage sim_earliest_write_stage(struct sim_world *world, rp_time_ns until_ns)
{
    const struct sim_ledger *ledger = world->run->ledger;
    bool has_pending = false;
    /* The newest writes come first, because they are the most likely to end the search. */
    for (size_t index = ledger->writes.count; index-- > 0;) {
        const struct sim_write *write = ledger->writes.items[index];
        if (write->acknowledged_ns > world->run->zero_ns + until_ns || write->world != world ||
            write->is_lost || write->is_void || write->deletion != NULL) {
            continue;
        }
        const rp_time_ns age_ns = sim_world_true_now(world) - write->acknowledged_ns;
        if (write->places == NULL && (age_ns <= write->writer->config.buffer_age_max_ns ||
                                      age_ns <= world->buffer_age_min_ns)) {
            return SIM_STAGE_BUFFERED;
        }
        has_pending = has_pending || is_pending(world, write);
    }
    return has_pending ? SIM_STAGE_PENDING : SIM_STAGE_VISIBLE;
}
