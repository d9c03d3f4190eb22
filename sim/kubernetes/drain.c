/* `kubectl drain` and the Eviction API, which respects disruption budgets
 * (https://kubernetes.io/docs/tasks/run-application/configure-pdb/). */
#include <stdio.h>

#include "sim/kubernetes/kubernetes_internal.h"

/* kubectl retries a refused eviction at this interval. The number comes from its source code. */
#define RETRY_NS (5 * RP_NS_PER_S)

static uint32_t count_healthy_pods(const struct sim_controller *controller)
{
    uint32_t count = 0;
    for (const struct kube_pod *pod = NULL; (pod = kube_next_pod(controller, pod)) != NULL;) {
        count += pod->is_ready && !pod->is_deleted;
    }
    return count;
}

/* Returns the budget's desiredHealthy. Percentages of both kinds are rounded up. */
static uint32_t budget_desired_healthy(const struct sim_controller_spec *spec)
{
    uint32_t amount = kube_pod_count_round_up(spec->budget.amount, spec->replicas);
    if (spec->budget.count == 0) {
        return 0;
    }
    if (spec->budget.is_min_available) {
        return amount;
    }
    return amount < spec->replicas ? spec->replicas - amount : 0;
}

uint32_t kube_disruptions_allowed(const struct sim_controller *controller)
{
    uint32_t healthy = count_healthy_pods(controller),
             required = budget_desired_healthy(&controller->spec);
    return healthy > required && controller->spec.budget.count <= 1 ? healthy - required : 0;
}

/* Evicting a pod that several disruption budgets select fails with an API error that kubectl does not retry. */
static bool has_multiple_budgets(const struct kube_pod *pod)
{
    return pod->controller->spec.budget.count > 1 && pod->has_run && !pod->is_deleted;
}

/* A pod that has never run can always be evicted. "Unhealthy Pod Eviction Policy": a pod that is not ready can be
 * evicted while the budget is met. If the budget requires no healthy pod, the API still demands one. */
static bool may_evict(const struct kube_pod *pod)
{
    const struct sim_controller *controller = pod->controller;
    const struct sim_disruption_budget *budget = &controller->spec.budget;
    if (budget->count == 0 || !pod->has_run) {
        return true;
    }
    if (budget->count > 1) {
        return false;
    }
    uint32_t healthy = count_healthy_pods(controller),
             required = budget_desired_healthy(&controller->spec);
    if (pod->is_ready) {
        return healthy > required;
    }
    return budget->always_evicts_unhealthy || (healthy >= required && healthy > 0);
}

static struct kube_pod *next_pod_on_machine(const struct sim_machine *machine,
                                            const struct kube_pod *pod)
{
    struct kube_pod *next = pod == NULL ? machine->kube->pods : pod->next;
    while (next != NULL && (next->machine != machine || next->is_unlisted)) {
        next = next->next;
    }
    return next;
}

static bool has_pod_to_wait_for(const struct sim_machine *machine)
{
    const struct kube_pod *pod = next_pod_on_machine(machine, NULL);
    while (pod != NULL && has_multiple_budgets(pod)) {
        pod = next_pod_on_machine(machine, pod);
    }
    return pod != NULL;
}

void kube_drain_sync(struct sim_machine *machine)
{
    struct sim_kubernetes *kube = machine->kube;
    machine->is_draining = machine->is_draining && !kube->is_over && has_pod_to_wait_for(machine) &&
                           !kube_is_due_or_schedule_sync(kube, machine->drain_until_ns);
    if (!machine->is_draining || !kube_is_due_or_schedule_sync(kube, machine->evict_at_ns)) {
        return;
    }
    for (struct kube_pod *pod = NULL; (pod = next_pod_on_machine(machine, pod)) != NULL;) {
        if (may_evict(pod)) {
            kube_delete_pod(pod, "its Node is being drained");
        }
    }
    machine->evict_at_ns = kube_now(kube) + RETRY_NS;
    kube->has_changed = true;
}

void sim_machine_cordon(struct sim_machine *machine, bool is_cordoned)
{
    machine->is_cordoned = is_cordoned;
    machine->is_draining = machine->is_draining && is_cordoned;
    kube_sync(machine->kube);
}

void sim_machine_drain(struct sim_machine *machine, rp_time_ns timeout_ns)
{
    machine->is_cordoned = machine->is_draining = true;
    machine->evict_at_ns = kube_now(machine->kube);
    machine->drain_until_ns = timeout_ns == 0 ? RP_TIME_NEVER : machine->evict_at_ns + timeout_ns;
    kube_sync(machine->kube);
}

bool sim_machine_is_draining(const struct sim_machine *machine)
{
    return machine->is_draining;
}

bool sim_machine_explain_drain_wait(const struct sim_machine *machine,
                                    char text_out[SIM_KUBE_NOTE_BYTES])
{
    const struct kube_pod *pod = next_pod_on_machine(machine, NULL);
    if (pod == NULL) {
        return false;
    }
    const char *why = "has not been evicted yet";
    if (pod->is_deleted) {
        why = "is still terminating";
    } else if (has_multiple_budgets(pod)) {
        why = "cannot be evicted: more than one disruption budget selects it";
    } else if (!may_evict(pod)) {
        why = "cannot be evicted within its disruption budget";
    }
    (void)snprintf(text_out, SIM_KUBE_NOTE_BYTES, "pod %s %s", pod->name, why);
    return true;
}
