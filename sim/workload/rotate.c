#include "sim/workload/rotate.h"

#include "sim/cluster/world_state.h"

struct slot {
    struct sim_pod *successor; /* borrowed; NULL: free */
    uint64_t life_before;      /* the successor counts as new above this life */
    rp_time_ns late_ns;
};

struct sim_rotation {
    struct sim_world *world;
    struct sim_rng *rng; /* borrowed */
    struct sim_pod **pods;
    size_t next_index;
    struct slot *slots;
    size_t slot_count;
    struct sim_rotation_spec spec; /* its `pods` are not used */
    struct sim_pod *late;          /* borrowed */
};

/* Who is down anyway comes first, as with Kubernetes: until it is back it is one of those that may be
 * unavailable. */
static void take_pods(struct sim_rotation *rotation, const struct sim_rotation_spec *spec)
{
    size_t count = 0;
    for (int is_up = 0; is_up <= 1; is_up += 1) {
        for (size_t index = 0; index < spec->pod_count; index += 1) {
            if (sim_pod_is_up(spec->pods[index]) == (is_up == 1)) {
                rotation->pods[count++] = spec->pods[index];
            }
        }
    }
}

struct sim_rotation *sim_rotation_new(struct sim_world *world, const struct sim_rotation_spec *spec,
                                      struct sim_rng *rng)
{
    RP_ASSERT(spec->unavailable_max > 0);
    struct sim_rotation *rotation = sim_world_hold(world, sizeof *rotation);
    sim_reach_fault(sim_world_reach(world), "rotate");
    /* More slots than pods are never used. */
    rotation->slot_count =
        spec->unavailable_max < spec->pod_count ? spec->unavailable_max : spec->pod_count;
    rotation->world = world;
    rotation->rng = rng;
    rotation->spec = *spec;
    rotation->spec.each.config = sim_world_hold_config(world, spec->each.config);
    rotation->pods = sim_world_hold(world, spec->pod_count * sizeof *rotation->pods);
    rotation->slots = sim_world_hold(world, rotation->slot_count * sizeof *rotation->slots);
    take_pods(rotation, spec);
    return rotation;
}

/* False: no successor can be made. */
static bool replace_next(struct sim_rotation *rotation, struct slot *slot)
{
    struct sim_pod *pod = rotation->pods[rotation->next_index++];
    if (sim_pod_is_gone(pod)) {
        return true; /* replaced by someone else meanwhile */
    }
    struct sim_replace_spec each = rotation->spec.each;
    each.start_delay_ns = sim_rng_range(rotation->rng, rotation->spec.start_delay_ns);
    uint64_t life = sim_pod_life(pod);
    struct sim_pod *successor = NULL;
    if (sim_pod_replace(pod, &each, &successor) != 0) {
        rotation->late = pod;
        return false;
    }
    slot->successor = successor;
    slot->life_before = successor == pod ? life : 0;
    slot->late_ns = sim_world_now(rotation->world) + each.grace_ns + each.start_delay_ns +
                    rotation->spec.ready_timeout_ns;
    return true;
}

/* Somebody else may have replaced the pod in the meantime: then it is the turn of who took its place,
 * and time counts anew. */
static void follow(struct sim_rotation *rotation, struct slot *slot)
{
    while (slot->successor->successor != NULL) {
        slot->successor = slot->successor->successor;
        slot->life_before = 0;
        slot->late_ns = sim_world_now(rotation->world) + rotation->spec.each.grace_ns +
                        rotation->spec.ready_timeout_ns;
    }
}

static bool is_slot_ready(const struct slot *slot)
{
    return sim_pod_life(slot->successor) > slot->life_before && sim_pod_is_ready(slot->successor);
}

enum sim_rotation_state sim_rotation_step(struct sim_rotation *rotation)
{
    bool is_busy = false;
    for (size_t index = 0; index < rotation->slot_count; index += 1) {
        struct slot *slot = &rotation->slots[index];
        if (slot->successor != NULL) {
            follow(rotation, slot);
        }
        if (slot->successor != NULL && is_slot_ready(slot)) {
            slot->successor = NULL;
        }
        if (slot->successor != NULL && slot->late_ns <= sim_world_now(rotation->world)) {
            rotation->late = slot->successor;
            return SIM_ROTATION_LATE;
        }
        while (slot->successor == NULL && rotation->next_index < rotation->spec.pod_count) {
            if (!replace_next(rotation, slot)) {
                return SIM_ROTATION_FULL;
            }
        }
        is_busy = is_busy || slot->successor != NULL;
    }
    return is_busy ? SIM_ROTATION_GOES_ON : SIM_ROTATION_DONE;
}

struct sim_pod *sim_rotation_late(const struct sim_rotation *rotation)
{
    return rotation->late;
}
