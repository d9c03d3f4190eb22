/* `kubectl drain` and the Eviction API, which respects disruption budgets
 * (https://kubernetes.io/docs/tasks/run-application/configure-pdb/). */
#include <stdio.h>

#include "sim/kubernetes/kubernetes_internal.h"

/* kubectl retries a refused eviction at this interval. The number comes from its source code. */
#define RETRY_NS (5 * RP_NS_PER_S)

/* The status of a PodDisruptionBudget, as the disruption controller computes it. */
struct budget_status {
    uint32_t current_healthy, desired_healthy, disruptions_allowed;
};

static bool shares_budget(const struct sim_controller *left, const struct sim_controller *right)
{
    const char *name = left->spec.budget.name;
    return left == right || (name[0] != '\0' && strcmp(name, right->spec.budget.name) == 0);
}

/* Percentages of both kinds are rounded up. A budget without a limit expects no pods, and so allows nothing. */
static struct budget_status compute_budget_status(const struct sim_controller *controller)
{
    const struct sim_disruption_budget *budget = &controller->spec.budget;
    uint32_t expected = budget->other_pod_count, healthy = budget->other_pod_count, desired = 0;
    for (const struct sim_controller *each = controller->kube->controllers; each != NULL;
         each = each->next) {
        expected += shares_budget(controller, each) ? each->spec.replicas : 0;
    }
    for (const struct kube_pod *pod = controller->kube->pods; pod != NULL; pod = pod->next) {
        healthy += pod->is_ready && !pod->is_deleted && !pod->is_unlisted &&
                   shares_budget(controller, pod->controller);
    }
    const uint32_t amount = kube_pod_count_round_up(budget->amount, expected);
    if (budget->limit == SIM_BUDGET_MIN_AVAILABLE) {
        desired = amount;
    } else if (budget->limit == SIM_BUDGET_MAX_UNAVAILABLE && amount < expected) {
        desired = expected - amount;
    }
    const bool allows_any =
        budget->count == 0 || (budget->count == 1 && budget->limit != SIM_BUDGET_NO_LIMIT);
    return (struct budget_status){healthy, desired,
                                  allows_any && healthy > desired ? healthy - desired : 0};
}

uint32_t kube_disruptions_allowed(const struct sim_controller *controller)
{
    return compute_budget_status(controller).disruptions_allowed;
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
    const struct budget_status status = compute_budget_status(controller);
    const bool is_met =
        status.desired_healthy > 0 && status.current_healthy >= status.desired_healthy;
    return status.disruptions_allowed > 0 ||
           (!pod->is_ready && (budget->always_evicts_unhealthy || is_met));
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
            if (!pod->is_deleted) {
                sim_effect_add(machine->drain_effect);
            }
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
    machine->drain_effect =
        sim_effects_expect(sim_world_reach(machine->kube->world), "machine", rp_view_text(""));
    sim_effect_explain(machine->drain_effect, "no pod was evicted", false);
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
