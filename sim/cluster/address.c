/* Addresses of pods: drawn in order, used again only if the scenario asks for it. An address that is
 * used again belongs to a pod of another cluster at once, if there is one; else it waits for the next
 * other pod that needs an address. */
#include <stdio.h>

#include "sim/cluster/world_internal.h"

static void remove_host(struct sim_released_hosts *hosts, size_t row)
{
    hosts->count -= 1;
    memmove(&hosts->rows[row], &hosts->rows[row + 1], (hosts->count - row) * sizeof hosts->rows[0]);
}

static void add_host(struct sim_released_hosts *hosts, const struct sim_pod *pod, const char *host)
{
    if (hosts->count == SIM_RELEASED_HOST_MAX) {
        remove_host(hosts, 0);
    }
    hosts->rows[hosts->count].pod = pod;
    memcpy(hosts->rows[hosts->count++].host, host, SIM_ADDRESS_BYTES_MAX);
}

static bool may_hold(const struct sim_pod *pod, const struct sim_pod *former)
{
    return pod->world != former->world && pod->state == SIM_POD_UP;
}

/* In turns, so that no pod of the others is spared. */
static struct sim_pod *pick_holder(struct sim_run *run, const struct sim_pod *former)
{
    size_t count = 0;
    for (size_t number = 0; number < run->pod_count; number += 1) {
        count += may_hold(run->pods[number], former);
    }
    size_t turn = count == 0 ? 0 : (size_t)(run->lease_total % count);
    for (size_t number = 0; number < run->pod_count; number += 1) {
        if (may_hold(run->pods[number], former) && turn-- == 0) {
            return run->pods[number];
        }
    }
    return NULL;
}

/* A NULL `target` ends the forwarding. */
static void forward_lease(struct sim_run *run, size_t row, const char *target)
{
    sim_net_forward(run->net, rp_view_text(run->leases.rows[row].host), rp_view_text(target));
}

/* A pod that moves takes along what it holds. */
void sim_pod_keep_leases(struct sim_pod *pod)
{
    struct sim_run *run = pod->world->run;
    for (size_t row = 0; row < run->leases.count; row += 1) {
        if (run->leases.rows[row].pod == pod) {
            forward_lease(run, row, pod->host);
        }
    }
}

void sim_pod_vacate(struct sim_pod *pod)
{
    struct sim_run *run = pod->world->run;
    sim_net_vacate(run->net, sim_pod_address(pod));
    if (!run->is_address_reused) {
        return;
    }
    const struct sim_pod *holder = pick_holder(run, pod);
    if (holder == NULL) {
        add_host(&run->vacancies, pod, pod->host);
        return;
    }
    if (run->leases.count == SIM_RELEASED_HOST_MAX) {
        forward_lease(run, 0, NULL);
    }
    add_host(&run->leases, holder, pod->host);
    forward_lease(run, run->leases.count - 1, holder->host);
    run->lease_total += 1;
}

/* Takes the oldest address that another pod has released, or else a new one. */
void sim_pod_new_address(struct sim_pod *pod)
{
    struct sim_released_hosts *vacancies = &pod->world->run->vacancies;
    size_t row = 0;
    while (row < vacancies->count && vacancies->rows[row].pod == pod) {
        row += 1;
    }
    if (row < vacancies->count) {
        memcpy(pod->host, vacancies->rows[row].host, sizeof pod->host);
        remove_host(vacancies, row);
    } else {
        uint64_t number = ++pod->world->run->address_count;
        (void)snprintf(pod->host, sizeof pod->host, "10.%u.%u.%u", (unsigned)(number >> 16 & 255),
                       (unsigned)(number >> 8 & 255), (unsigned)(number & 255));
    }
    (void)snprintf(pod->address, sizeof pod->address, "%.100s:9100", pod->host);
    sim_pod_advertised(pod, ":9200", pod->raft_address);
}

void sim_world_stale_names(struct sim_world *world, rp_time_ns stale_ns, bool is_address_reused)
{
    struct sim_run *run = world->run;
    struct sim_reach *reach = stale_ns != 0 ? sim_world_reach(world) : NULL;
    sim_dns_set_stale(run->dns, stale_ns, sim_effects_expect(reach, "stale_dns", rp_view_text("")));
    run->is_address_reused = is_address_reused;
    if (is_address_reused) {
        return;
    }
    run->vacancies.count = 0;
    while (run->leases.count > 0) {
        forward_lease(run, --run->leases.count, NULL);
    }
}
