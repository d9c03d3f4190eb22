#include "sim/engine/meter.h"

#include <stdlib.h>

void sim_meters_init(struct sim_meters *meters, const struct rp_alloc *alloc,
                     struct sim_event_queue *queue)
{
    *meters = (struct sim_meters){.queue = queue};
    rp_arena_init(&meters->arena, alloc);
}

void sim_meters_clear(struct sim_meters *meters)
{
    rp_arena_clear(&meters->arena);
    free((void *)meters->all.items);
}

struct sim_meter *sim_meters_add(struct sim_meters *meters, enum sim_meter_kind kind,
                                 struct rp_view name, uint64_t size)
{
    if (meters == NULL) {
        return NULL;
    }
    struct sim_meter *meter = sim_arena_allocate(&meters->arena, sizeof *meter);
    *meter = (struct sim_meter){meters->queue, kind, meters->all.count,
                                sim_arena_copy(&meters->arena, name), .size = size};
    *SIM_APPEND(meters->all) = meter;
    return meter;
}

void sim_meter_set(struct sim_meter *meter, double level)
{
    if (meter != NULL) {
        const rp_time_ns now_ns = sim_event_queue_now(meter->queue);
        RP_ASSERT(now_ns >= meter->changed_ns);
        meter->area += meter->level * (double)(now_ns - meter->changed_ns);
        meter->changed_ns = now_ns;
        meter->level = level;
    }
}

void sim_meter_add_work(struct sim_meter *meter, rp_time_ns work_ns)
{
    if (meter != NULL) {
        const rp_time_ns now_ns = sim_event_queue_now(meter->queue);
        meter->work_end_ns = (meter->work_end_ns > now_ns ? meter->work_end_ns : now_ns) + work_ns;
        meter->area += (double)work_ns;
    }
}

void sim_meter_count(struct sim_meter *meter, double amount)
{
    if (meter != NULL) {
        meter->area += amount * (double)RP_NS_PER_S;
    }
}

double sim_meter_read(const struct sim_meter *meter, rp_time_ns now_ns)
{
    RP_ASSERT(now_ns >= meter->changed_ns);
    const rp_time_ns ahead_ns = meter->work_end_ns > now_ns ? meter->work_end_ns - now_ns : 0;
    return meter->area + meter->level * (double)(now_ns - meter->changed_ns) - (double)ahead_ns;
}
