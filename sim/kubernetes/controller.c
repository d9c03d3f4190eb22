/* Code that StatefulSets and Deployments share: revisions, and creating and deleting pods. */
#include <stdio.h>

#include "sim/base/memory.h"
#include "sim/base/json_value.h"
#include "sim/kubernetes/kubernetes_internal.h"

struct sim_controller_spec sim_controller_defaults(enum sim_controller_kind kind)
{
    const struct sim_kube_int_or_percent quarter = {25, true}, one = {1, false};
    return (struct sim_controller_spec){
        .kind = kind,
        .replicas = 1,
        .template = {.grace_ns = 30 * RP_NS_PER_S,
                     .toleration_ns = 300 * RP_NS_PER_S,
                     .crash_after_ns = RP_TIME_NEVER},
        .is_rolling = true,
        .has_rolling_update = true,
        .max_unavailable = kind == SIM_DEPLOYMENT ? quarter : one,
        .max_surge = quarter,
        .progress_deadline_ns = 600 * RP_NS_PER_S,
        .start_delay_ns = {RP_NS_PER_S, 10 * RP_NS_PER_S},
        .dns_delay_ns = {RP_NS_PER_S, 5 * RP_NS_PER_S},
    };
}

uint32_t kube_pod_count_round_up(struct sim_kube_int_or_percent amount, uint32_t replicas)
{
    return amount.is_percent ? (amount.value * replicas + 99) / 100 : amount.value;
}

uint32_t kube_pod_count_round_down(struct sim_kube_int_or_percent amount, uint32_t replicas)
{
    return amount.is_percent ? amount.value * replicas / 100 : amount.value;
}

/* ---- Members ---------------------------------------------------------------------------------- */

static void add_ordinal_slot(struct sim_controller *controller, const char *role,
                             enum rp_release release, rp_version version,
                             const struct rp_config *config)
{
    struct sim_world *world = controller->kube->world;
    struct kube_ordinal_slot *member = sim_world_hold(world, sizeof *member);
    member->ordinal = controller->member_count;
    member->role = role;
    member->release = release;
    member->version = version;
    member->config = sim_world_hold_config(world, config);
    *SIM_APPEND_IN(&world->held.alloc, controller->members, controller->member_count,
                   controller->member_max) = member;
}

/* ---- Pods ------------------------------------------------------------------------------------- */

struct kube_pod *kube_next_pod(const struct sim_controller *controller, const struct kube_pod *pod)
{
    struct kube_pod *next = pod == NULL ? controller->kube->pods : pod->next;
    while (next != NULL && (next->controller != controller || next->is_unlisted)) {
        next = next->next;
    }
    return next;
}

struct kube_pod *kube_pod_of_node(const struct sim_pod *node)
{
    struct kube_pod *pod = node->world->kubernetes == NULL ? NULL : node->world->kubernetes->pods;
    while (pod != NULL && pod->node != node) {
        pod = pod->next;
    }
    return pod;
}

bool kube_pod_is_available(const struct kube_pod *pod)
{
    if (pod == NULL || !pod->is_ready || pod->is_deleted) {
        return false;
    }
    return pod->ready_since_ns == 0 ||
           kube_is_due_or_schedule_sync(pod->kube,
                                        pod->ready_since_ns + pod->controller->spec.min_ready_ns);
}

static struct kube_pod *add_pod(struct sim_controller *controller, size_t ordinal,
                                struct kube_revision *revision, struct sim_pod *node)
{
    struct sim_kubernetes *kube = controller->kube;
    struct kube_pod *pod = sim_world_hold(kube->world, sizeof *pod), **link = &kube->pods;
    pod->kube = kube;
    pod->controller = controller;
    pod->member = controller->members[ordinal];
    pod->revision = revision;
    pod->node = node;
    if (controller->spec.kind == SIM_STATEFULSET) {
        (void)snprintf(pod->name, sizeof pod->name, "%.120s-%zu", controller->name, ordinal);
        pod->member->pod = pod;
        pod->member->node = node;
    } else {
        (void)snprintf(pod->name, sizeof pod->name, "%.120s-%.120s", controller->name, node->id);
    }
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = pod;
    sim_pod_keep(node, &kube->keeper);
    node->controller = controller->name;
    sim_service_name_pod(node, pod->name, controller->name);
    kube_kubelet_init(pod);
    return pod;
}

/* Finds or creates a new pod's node. A StatefulSet reuses the node id, even while a force-deleted pod still has it. */
static int find_or_create_node(struct sim_controller *controller,
                               const struct kube_ordinal_slot *member, struct sim_pod **node_out)
{
    struct sim_pod *former = controller->spec.kind == SIM_STATEFULSET ? member->node : NULL;
    if (former == NULL || former->is_gone) {
        const struct sim_add_spec add = {.role = member->role};
        return sim_world_new_pod(controller->kube->world, &add, node_out);
    }
    if (former->keeper != NULL) {
        return sim_pod_twin(former, &(struct sim_add_spec){0}, node_out);
    }
    *node_out = former;
    return 0;
}

struct kube_pod *kube_create_pod(struct sim_controller *controller, size_t ordinal,
                                 struct kube_revision *revision)
{
    const struct sim_cluster_spec *cluster = &controller->kube->world->spec.cluster;
    while (controller->member_count <= ordinal) { /* a Deployment has only ordinal 0 */
        add_ordinal_slot(controller, controller->role, cluster->release, cluster->version,
                         &cluster->config);
    }
    const struct kube_ordinal_slot *member = controller->members[ordinal];
    const struct sim_pod_template *template = &revision->template;
    struct sim_pod *node = NULL;
    if (find_or_create_node(controller, member, &node) != 0) {
        controller->is_out_of_nodes = true;
        return NULL;
    }
    sim_pod_set_release(node, template->has_release ? template->release : member->release,
                        template->has_release ? template->version : member->version);
    sim_pod_set_config(node, template->config != NULL ? template->config : member->config);
    struct kube_pod *pod = add_pod(controller, ordinal, revision, node);
    sim_effect_add(revision->effect);
    /* The pod also gets the changes of revisions that were superseded before they reached any. */
    for (const struct kube_revision *base = revision->base; base != NULL; base = base->base) {
        if (sim_json_get_count(base->effect, "count") == 0) {
            sim_effect_add(base->effect);
        }
    }
    kube_record_event(pod, "Created", "");
    return pod;
}

void kube_delete_pod(struct kube_pod *pod, const char *why)
{
    if (!pod->is_deleted) {
        pod->is_deleted = true;
        pod->grace_ns = pod->revision->template.grace_ns;
        kube_record_event(pod, "Terminating", why);
        /* A Deployment that rolls back may only have pods to remove. */
        const struct sim_controller *controller = pod->controller;
        if (controller->spec.kind == SIM_DEPLOYMENT && pod->revision != controller->update) {
            sim_effect_add(controller->update->effect);
        }
    }
}

void kube_remove_pod_from_api(struct kube_pod *pod)
{
    if (pod->is_unlisted) {
        return;
    }
    pod->is_unlisted = true;
    pod->is_ready = false;
    if (pod->member->pod == pod) {
        pod->member->pod = NULL;
    }
    kube_record_event(pod, "Deleted", "");
}

void sim_kube_pod_delete(struct sim_pod *node, rp_time_ns grace_ns)
{
    struct kube_pod *pod = kube_pod_of_node(node);
    RP_ASSERT(pod != NULL);
    bool was_deleted = pod->is_deleted;
    kube_delete_pod(pod, grace_ns == 0 ? "deleted by force" : "deleted");
    if (grace_ns != RP_TIME_NEVER && (!was_deleted || grace_ns < pod->grace_ns)) {
        pod->grace_ns = grace_ns; /* a second deletion can only shorten the grace period */
    }
    kube_sync(pod->kube);
}

/* ---- Revisions -------------------------------------------------------------------------------- */

static struct kube_revision *add_revision(struct sim_controller *controller,
                                          const struct sim_pod_template *template)
{
    struct kube_revision *revision = sim_world_hold(controller->kube->world, sizeof *revision);
    struct kube_revision **link = &controller->revisions;
    revision->base = controller->update;
    revision->template = *template;
    revision->template.config = sim_world_hold_config(controller->kube->world, template->config);
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = revision;
    return revision;
}

static void set_desired_revision(struct sim_controller *controller, struct kube_revision *revision)
{
    if (revision != controller->update) {
        if (controller->update != NULL) {
            revision->effect = sim_effects_expect(sim_world_reach(controller->kube->world),
                                                  "rollout", rp_view_text(""));
        }
        controller->previous = controller->update;
        controller->update = revision;
        controller->is_progressing = true;
        controller->progressed_ns = kube_now(controller->kube);
    }
    controller->spec.template = revision->template;
}

static void store_controller_spec(struct sim_controller *controller,
                                  const struct sim_controller_spec *spec, bool is_new_revision)
{
    struct kube_revision *revision =
        is_new_revision ? add_revision(controller, &spec->template) : controller->update;
    struct sim_machine **machines =
        sim_world_hold(controller->kube->world, (spec->machine_count + 1) * sizeof(void *));
    for (size_t row = 0; row < spec->machine_count; row += 1) {
        machines[row] = spec->machines[row];
    }
    controller->spec = *spec;
    controller->spec.machines = machines;
    controller->spec.placement = NULL;
    controller->spec.placement_count = 0;
    controller->kube->has_max_unavailable_gate |= spec->has_max_unavailable;
    set_desired_revision(controller, revision);
}

void sim_controller_apply(struct sim_controller *controller, const struct sim_controller_spec *spec,
                          bool is_new_revision)
{
    RP_ASSERT(spec->kind == controller->spec.kind);
    store_controller_spec(controller, spec, is_new_revision);
    kube_sync(controller->kube);
}

int sim_controller_undo_rollout(struct sim_controller *controller)
{
    if (controller->previous == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    set_desired_revision(controller, controller->previous);
    kube_sync(controller->kube);
    return 0;
}

/* ---- Creating -------------------------------------------------------------------------------- */

static bool has_enough_machines(const struct sim_controller_spec *spec, size_t node_count)
{
    size_t usable_count = 0;
    for (size_t row = 0; row < spec->machine_count; row += 1) {
        usable_count += kube_is_schedulable(spec->machines[row]);
    }
    size_t needed_count = spec->template.has_anti_affinity || node_count == 0 ? node_count : 1;
    return spec->machine_count == 0 || usable_count >= needed_count;
}

static void adopt_node_as_pod(struct sim_controller *controller, size_t place, struct sim_pod *node,
                              struct sim_machine *machine)
{
    size_t ordinal = controller->spec.kind == SIM_STATEFULSET ? place : 0;
    if (ordinal == controller->member_count) {
        add_ordinal_slot(controller, node->role, node->release, node->version, &node->config);
    }
    struct kube_pod *pod = add_pod(controller, ordinal, controller->update, node);
    for (struct sim_pod *next = node->successor; next != NULL; next = next->successor) {
        sim_pod_keep(next, &controller->kube->keeper);
    }
    kube_bind_pod(pod, machine != NULL ? machine : kube_pick_machine(pod));
    kube_kubelet_adopt_process(pod);
    kube_deployment_adopt_pod(controller);
}

int sim_controller_new(struct sim_kubernetes *kube, const char *name, const char *role,
                       const struct sim_controller_spec *spec, struct sim_pod *const *nodes,
                       size_t node_count, struct sim_controller **controller_out)
{
    RP_ASSERT(node_count <= spec->replicas);
    if (!has_enough_machines(spec, node_count)) {
        return RP_ERR_FULL;
    }
    struct sim_controller *controller = sim_world_hold(kube->world, sizeof *controller);
    struct sim_controller **link = &kube->controllers;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = controller;
    controller->kube = kube;
    controller->role = role;
    (void)snprintf(controller->name, sizeof controller->name, "%s", name);
    store_controller_spec(controller, spec, true);
    controller->current = controller->update;
    controller->last_replicas = spec->replicas;
    for (size_t place = 0; place < node_count; place += 1) {
        adopt_node_as_pod(controller, place, nodes[place],
                          place < spec->placement_count ? spec->placement[place] : NULL);
    }
    kube_sync(kube);
    *controller_out = controller;
    return 0;
}

/* ---- Access ----------------------------------------------------------------------------------- */

struct sim_controller *sim_controller_next(struct sim_kubernetes *kube,
                                           const struct sim_controller *controller)
{
    return controller == NULL ? kube->controllers : controller->next;
}

struct sim_controller *sim_controller_find(struct sim_kubernetes *kube, const char *name)
{
    struct sim_controller *controller = kube->controllers;
    while (controller != NULL && strcmp(controller->name, name) != 0) {
        controller = controller->next;
    }
    return controller;
}

const char *sim_controller_name(const struct sim_controller *controller)
{
    return controller->name;
}

bool sim_controller_has_role(const struct sim_controller *controller, const char *role)
{
    for (const struct kube_pod *pod = NULL; (pod = kube_next_pod(controller, pod)) != NULL;) {
        if (rp_view_is(sim_pod_role(pod->node), role)) {
            return true;
        }
    }
    return kube_next_pod(controller, NULL) == NULL && strcmp(controller->role, role) == 0;
}

const struct sim_controller_spec *sim_controller_spec(const struct sim_controller *controller)
{
    return &controller->spec;
}
