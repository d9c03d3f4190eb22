#include "sim/cluster/timed_fault.h"

#include "protocol/base/list.h"
#include "sim/cluster/pod_memory.h"
#include "sim/cluster/world_internal.h"

struct setting_value {
    bool is_fault;
    union {
        int64_t number;
        struct fault_hostile_spec hostile;
        struct sim_link_faults link;
    };
};

struct sim_timed_fault {
    struct sim_timed_fault *previous, *next; /* `previous` is newer. */
    struct sim_pod *pod;
    enum sim_setting setting;
    uint32_t key;
    struct setting_value covered; /* applies again when this fault ends */
    sim_event end_event;
};

static struct setting_value read_setting(struct sim_pod *pod, enum sim_setting setting,
                                         uint32_t key)
{
    struct sim_net *net = pod->world->net;
    const struct fault_disk_spec disk = sim_store_faults(pod->store);
    int64_t number = 0;
    switch (setting) {
    case SIM_SETTING_DISK:
        return (struct setting_value){fault_disk_has(&disk, key),
                                      .number = (int64_t)disk.values[key]};
    case SIM_SETTING_HOSTILE:
        return (struct setting_value){pod->is_hostile, .hostile = pod->hostile_spec};
    case SIM_SETTING_LINK: {
        const struct sim_link_faults *link = sim_net_link(net, pod->site, key);
        return (struct setting_value){sim_link_is_impaired(link) && !link->is_lasting,
                                      .link = *link};
    }
    case SIM_SETTING_SKEW: number = sim_clock_face(pod->clock)->skew_ns; break;
    case SIM_SETTING_DRIFT: number = sim_clock_face(pod->clock)->drift_ppm; break;
    case SIM_SETTING_MEMORY: number = (int64_t)pod->memory_fault.chance; break;
    case SIM_SETTING_INBOUND: number = sim_net_inbound(net, pod->site); break;
    case SIM_SETTING_LATE: number = (int64_t)sim_net_link(net, pod->site, key)->late_ns; break;
    }
    return (struct setting_value){number != 0, .number = number};
}

static void write_setting(struct sim_pod *pod, enum sim_setting setting, uint32_t key,
                          struct setting_value value)
{
    struct sim_net *net = pod->world->net;
    struct fault_disk_spec disk = sim_store_faults(pod->store);
    struct sim_link_faults link;
    switch (setting) {
    case SIM_SETTING_DISK:
        fault_disk_change(&disk, key, value.is_fault, (uint64_t)value.number);
        sim_pod_set_disk(pod, &disk);
        break;
    case SIM_SETTING_SKEW: sim_pod_clock(pod, &value.number, NULL, NULL); break;
    case SIM_SETTING_DRIFT: sim_pod_clock(pod, NULL, &value.number, NULL); break;
    case SIM_SETTING_MEMORY: sim_pod_set_memory_fault(pod, (sim_chance)value.number, 0); break;
    case SIM_SETTING_HOSTILE:
        sim_pod_set_hostile(pod, value.is_fault ? &value.hostile : NULL, 0);
        break;
    case SIM_SETTING_INBOUND:
        sim_net_set_inbound(net, pod->site, (enum sim_net_inbound)value.number);
        break;
    case SIM_SETTING_LINK:
        value.link.late_ns = sim_net_link(net, pod->site, key)->late_ns;
        sim_net_set_link(net, pod->site, key, &value.link);
        break;
    case SIM_SETTING_LATE:
        link = *sim_net_link(net, pod->site, key);
        link.late_ns = (rp_time_ns)value.number;
        sim_net_set_link(net, pod->site, key, &link);
        break;
    }
}

static void end_fault(void *context, uint64_t argument)
{
    (void)argument;
    struct sim_timed_fault *fault = context, *newer = fault->previous;
    struct sim_pod *pod = fault->pod;
    while (newer != NULL && (newer->setting != fault->setting || newer->key != fault->key)) {
        newer = newer->previous;
    }
    RP_LIST_REMOVE(pod->timed_faults, fault);
    if (newer != NULL) {
        newer->covered = fault->covered;
    } else if (read_setting(pod, fault->setting, fault->key).is_fault) {
        /* A setting that the scenario has healed meanwhile stays healed. */
        /* Some setters call sim_timed_fault_begin, which must not drop the remaining faults. */
        struct sim_timed_fault *remaining = pod->timed_faults;
        pod->timed_faults = NULL;
        write_setting(pod, fault->setting, fault->key, fault->covered);
        pod->timed_faults = remaining;
    }
    sim_world_let_go(pod->world, fault);
}

void sim_timed_fault_begin(struct sim_pod *pod, enum sim_setting setting, uint32_t key,
                           rp_time_ns duration_ns)
{
    const struct setting_value covered = read_setting(pod, setting, key);
    const bool replaces_all = duration_ns == 0 || !covered.is_fault;
    for (struct sim_timed_fault *each = pod->timed_faults, *next; each != NULL; each = next) {
        next = each->next;
        if (replaces_all && each->setting == setting && each->key == key) {
            RP_LIST_REMOVE(pod->timed_faults, each);
            sim_world_cancel(pod->world, each->end_event);
            sim_world_let_go(pod->world, each);
        }
    }
    if (duration_ns != 0) {
        struct sim_timed_fault *fault = sim_world_hold(pod->world, sizeof *fault);
        *fault = (struct sim_timed_fault){
            .pod = pod, .setting = setting, .key = key, .covered = covered};
        fault->end_event = sim_world_after(pod->world, duration_ns, SIM_EVENT_FAULT, end_fault,
                                           fault, pod->number);
        RP_LIST_ADD(pod->timed_faults, fault);
    }
}

void sim_timed_faults_hand_on(struct sim_pod *old, struct sim_pod *successor)
{
    struct sim_timed_fault *last = successor->timed_faults;
    while (last != NULL && last->next != NULL) {
        last = last->next;
    }
    for (struct sim_timed_fault *each = old->timed_faults, *next; each != NULL; each = next) {
        next = each->next;
        if (each->setting == SIM_SETTING_DISK) {
            RP_LIST_REMOVE(old->timed_faults, each);
            each->pod = successor;
            RP_QUEUE_APPEND(successor->timed_faults, last, each);
        }
    }
}
