#include "sim/cluster/fault_model.h"

#include <stdlib.h>

#include "protocol/stop_budget.h"
#include "sim/base/builder.h"
#include "sim/cluster/world_internal.h"

void sim_model_leave(struct sim_world *world, enum sim_unjudged reason)
{
    RP_ASSERT(reason >= SIM_UNJUDGED_LOGS);
    if (world->outside_reason == SIM_JUDGED) {
        world->outside_reason = reason;
        world->outside_since_ns = sim_world_true_now(world);
    }
}

void sim_model_judge_start(struct sim_pod *pod)
{
    struct sim_world *world = pod->world;
    if (pod->judgement == RP_CONFIG_STANDALONE || !pod->config.is_replication_enabled ||
        !pod->config.is_replication_catchup_enabled) {
        sim_model_leave(world, SIM_UNJUDGED_TURNED_OFF);
    }
    for (size_t index = 0; (pod->has_twin || world->has_mixed_macs) && index < world->pod_count;
         index += 1) {
        const struct sim_pod *other = world->pods[index];
        if (other == pod || !sim_pod_is_up(other)) {
            continue;
        }
        if (strcmp(other->id, pod->id) == 0) {
            sim_model_leave(world, SIM_UNJUDGED_TWINS);
        } else if (other->state == SIM_POD_UP && !sim_world_can_talk(pod, other)) {
            /* A stopping pod is skipped, because it may have the settings of its next process. */
            sim_model_leave(world, SIM_UNJUDGED_REFUSED);
        }
    }
}

const struct sim_pod *sim_model_last_user(const struct sim_pod *pod)
{
    return pod->life == 0 && pod->former_user != NULL ? pod->former_user : pod;
}

bool sim_model_is_volume_fault(const struct sim_pod *pod)
{
    return !pod->was_stopped || pod->has_stop_run_out;
}

bool sim_model_is_out_of_time(const struct sim_pod *pod)
{
    const bool is_grace_over = pod->life_ended_ns >= rp_time_add(pod->stop_began_ns, pod->grace_ns);
    return pod->has_stop_run_out || (!pod->was_stopped && pod->crashed_ns == 0 && is_grace_over);
}

bool sim_model_has_awaited_verification(const struct sim_pod *pod)
{
    if (pod->stop_due_ns == RP_TIME_NEVER) {
        return false;
    }
    const rp_time_ns wait_ns =
        rp_stop_verification_ns(pod->stop_due_ns - pod->stop_clock_ns, sim_store_count(pod->store),
                                sim_store_used_bytes(pod->store));
    return sim_clock_now(pod->clock) >= pod->stop_clock_ns + wait_ns;
}

static void add_violation(struct sim_pod *pod, const struct sim_breach *breach, const char *detail)
{
    struct sim_run *run = pod->world->run;
    const size_t row = run->result.violation_count;
    const enum sim_property property = sim_guarantee_property(sim_breach_guarantee(breach->kind));
    char *place = sim_format("guarantee/%s", sim_breach_code(breach->kind));
    sim_world_violate(pod->world, sim_property_name(property), pod, place, detail,
                      &(struct sim_mentions){.texts = {breach->path}, .count = 1});
    free(place);
    /* A loss is reported late, because a download in progress could still have restored the file. */
    if (row < run->result.violation_count && breach->final_ns >= run->zero_ns) {
        run->result.violations[row].time_ns = breach->final_ns - run->zero_ns;
        run->result.violations[row].is_in_final_checks &= breach->final_ns > run->story_end_ns;
    }
}

void sim_model_report(struct sim_world *world, const struct sim_breach *breach,
                      bool has_time_passed)
{
    struct sim_result *result = &world->run->result;
    if (result->is_judged_from_outside) {
        return;
    }
    const enum sim_guarantee guarantee = sim_breach_guarantee(breach->kind);
    const bool is_inside = world->outside_reason == SIM_JUDGED;
    const bool counts = breach->final_ns == 0
                            ? is_inside && has_time_passed
                            : is_inside || breach->final_ns < world->outside_since_ns;
    struct sim_pod *pod = world->run->pods[breach->node];
    char *detail = sim_breach_describe(breach);
    if (counts) {
        add_violation(pod, breach, detail);
    } else if (result->guarantees.unmet[guarantee] == NULL) {
        result->guarantees.unmet[guarantee] =
            sim_format("%s: %s", sim_pod_display_name(pod), detail);
    }
    free(detail);
}
