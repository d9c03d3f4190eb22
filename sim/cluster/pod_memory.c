#include "sim/cluster/pod_memory.h"

#include "sim/base/memory.h"
#include "sim/cluster/timed_fault.h"
#include "sim/cluster/world_internal.h"

void sim_pod_set_memory_fault(struct sim_pod *pod, sim_chance chance, rp_time_ns duration_ns)
{
    struct sim_memory_fault *fault = &pod->memory_fault;
    struct sim_world *world = pod->world;
    if (chance == 0 && fault->chance == 0) {
        return;
    }
    if (!fault->was_set) {
        sim_rng_init(&fault->random, world->spec.seed, "memory", sim_pod_label(pod), 0);
    }
    fault->was_set = true;
    sim_timed_fault_begin(pod, SIM_SETTING_MEMORY, 0, duration_ns);
    fault->chance = chance;
    sim_trace_note_words(world->trace, "memory", (uint64_t[]){pod->number, chance, duration_ns}, 3);
    struct sim_fault_record record = {SIM_FAULT_MEMORY, .is_end = chance == 0};
    struct sim_fault_settings storage;
    if (chance != 0) {
        sim_fault_set_value(&record, &storage, "fail", FAULT_VALUE_CHANCE, chance);
        sim_effects_arm(sim_world_reach(world), "memory", sim_pod_label(pod), pod->number);
    }
    sim_pod_publish_fault(pod, record);
}

bool sim_pod_lacked_memory(const struct sim_pod *pod)
{
    const struct sim_memory_fault *fault = &pod->memory_fault;
    return fault->failed_life == pod->life && fault->failed_event == pod->event_count;
}

bool sim_pod_lacked_memory_since(const struct sim_pod *pod, rp_time_ns since_ns)
{
    const struct sim_memory_fault *fault = &pod->memory_fault;
    return fault->failed_life == pod->life && fault->failed_ns >= since_ns;
}

static bool draw_failure(void *context)
{
    struct sim_pod *pod = context;
    const bool fails = sim_rng_chance(&pod->memory_fault.random, pod->memory_fault.chance);
    if (fails) {
        pod->memory_fault.failed_life = pod->life;
        pod->memory_fault.failed_event = pod->event_count;
        pod->memory_fault.failed_ns = sim_world_true_now(pod->world);
        sim_reach_fault(sim_world_reach(pod->world), "memory");
        sim_effects_count(sim_world_reach(pod->world), "memory", pod->number);
    }
    return fails;
}

struct sim_pod *sim_run_fail_allocations(struct sim_run *run, struct sim_pod *pod)
{
    struct sim_pod *before = run->memory.fault_context;
    run->memory.fault_context = run->pool_memory.fault_context = pod;
    run->memory.fails = run->pool_memory.fails = pod == NULL ? NULL : draw_failure;
    return before;
}

struct rp_entry_pool *sim_pod_failing_pool(struct sim_pod *pod)
{
    if (pod->memory_fault.pool == NULL) {
        sim_must_succeed(
            rp_entry_pool_new(&pod->world->run->pool_memory.alloc, &pod->memory_fault.pool));
    }
    return pod->memory_fault.pool;
}
