/* Drawing one decision: the variant, whom it is done to, and its numbers. All that a decision needs
 * is written into it; what is possible is asked of the world as it is now. What may be taken away
 * is bounded by the nemesis' own limit, and by what would come back by itself (sim/truth/recover.h). */
#include "sim/base/memory.h"
#include "sim/truth/recover.h"
#include "sim/nemesis/nemesis_internal.h"
#include "sim/workload/compact.h"
#include "sim/workload/workload.h"
#include "sim/nemesis/within_model.h"

static uint64_t below(struct sim_nemesis *nemesis, uint64_t bound)
{
    return sim_rng_below(&nemesis->rng, bound);
}

static int64_t between(struct sim_nemesis *nemesis, uint64_t low, uint64_t high)
{
    return (int64_t)sim_rng_range(&nemesis->rng, (struct sim_range){low, high});
}

/* The variant, and of its numbers those that its row has bounds for. */
static void draw_variant(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    decision->variant = (uint32_t)below(nemesis, sim_variant_count(decision->kind));
    const struct sim_variant *variant = sim_variant_at(decision->kind, decision->variant);
    for (size_t row = 0; row < SIM_DECISION_VALUE_MAX && variant->drawn[row].step != 0; row += 1) {
        decision->values[row] =
            between(nemesis, variant->drawn[row].low, variant->drawn[row].high) *
            (int64_t)variant->drawn[row].step;
    }
}

static bool takes_down(const struct sim_decision *decision)
{
    return sim_variant_at(decision->kind, decision->variant)->takes_down;
}

static void name(struct sim_decision *decision, const struct sim_pod *pod)
{
    sim_decision_add_node(decision, sim_pod_name(pod));
}

/* ---- What lasts ------------------------------------------------------------------------------ */

static bool names(const struct sim_decision *decision, const struct sim_pod *pod)
{
    for (uint32_t row = 0; row < decision->node_count; row += 1) {
        if (nemesis_pod_at(pod->world, decision, row) == pod) {
            return true;
        }
    }
    return false;
}

/* A link of one end to all others is the link of any other to that one. */
static bool is_for_all(const struct sim_decision *decision)
{
    return decision->node_count == 0 ||
           (decision->node_count == 1 &&
            sim_variant_at(decision->kind, decision->variant)->targets == SIM_TARGET_ENDS);
}

/* Is there trouble of this kind that lasts for the pod (NULL: for anything)? Of links it counts for both ends; what is
 * set for one end and all others counts for all. */
static bool is_troubled(const struct sim_world *world, enum sim_trouble kind,
                        const struct sim_pod *pod)
{
    for (const struct nemesis_trouble *each = world->troubles; each != NULL; each = each->next) {
        const struct sim_decision *decision = &each->decision;
        if (decision->kind == kind &&
            (pod == NULL || is_for_all(decision) || names(decision, pod))) {
            return true;
        }
    }
    return false;
}

/* ---- How much at a time ----------------------------------------------------------------------- */

static bool is_cut_alone(const struct sim_pod *pod)
{
    for (const struct nemesis_trouble *each = pod->world->troubles; each != NULL;
         each = each->next) {
        if (each->decision.node_count == 1 && names(&each->decision, pod) &&
            takes_down(&each->decision)) {
            return true;
        }
    }
    return false;
}

/* Down, frozen, not ready (again), or cut off alone. */
static bool is_down(struct sim_world *world, const struct sim_pod *pod)
{
    /* A successor that waits for the end of its predecessor: one pod between them. */
    const bool is_unborn = pod->life == 0 && pod->boot_event == 0;
    return !pod->is_gone && !is_unborn && !sim_world_is_outside(world, pod) &&
           (is_cut_alone(pod) || pod->is_frozen || !sim_pod_is_ready(pod));
}

static uint32_t down_count(struct sim_world *world)
{
    uint32_t count = 0;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        count += is_down(world, world->pods[index]);
    }
    return count;
}

static bool is_cut_in_halves(const struct sim_world *world)
{
    for (const struct nemesis_trouble *each = world->troubles; each != NULL; each = each->next) {
        if (each->decision.kind == SIM_TROUBLE_PARTITION &&
            each->decision.variant == SIM_CUT_HALVES) {
            return true;
        }
    }
    return false;
}

bool sim_nemesis_may_take_down(const struct sim_nemesis *nemesis, const struct sim_pod *pod)
{
    struct sim_world *world = nemesis->world;
    if (nemesis->spec.down_max == 0 || is_cut_in_halves(world)) {
        return false;
    }
    return is_down(world, pod) || down_count(world) < nemesis->spec.down_max;
}

/* ---- What would come back --------------------------------------------------------------------- */

/* What it made itself and has not got registered may be registered after it is gone. */
static bool has_unregistered(const struct sim_pod *pod)
{
    return pod->node == NULL || sim_workload_is_busy(pod) || sim_compact_is_busy(pod) ||
           sim_workload_has_registrations(pod);
}

/* The last one that lost its log must have it back: so only while nobody is down. */
static bool could_recover_volume(const struct sim_nemesis *nemesis, struct sim_pod *pod)
{
    struct sim_world *world = nemesis->world;
    return nemesis->spec.may_destroy ||
           (down_count(world) == 0 && sim_world_leader(world) != NULL && !has_unregistered(pod) &&
            sim_recover_can_spare(world, &pod, 1, SIM_RECOVER_LOSS_VOLUME));
}

bool sim_nemesis_may_lose_volume(const struct sim_nemesis *nemesis, struct sim_pod *pod)
{
    return could_recover_volume(nemesis, pod) &&
           (!nemesis->spec.is_within_model ||
            (sim_model_spares_log(pod) && sim_model_spares_files(pod)));
}

/* A graceful stop may begin with last copies, which it must hand over, unless a crash is about to end it. */
static bool may_hand_over(struct sim_pod *pod)
{
    const bool may_crash =
        pod->state != SIM_POD_UP || pod->stop_at_event != 0 || pod->memory_fault.chance != 0;
    return sim_model_spares_log(pod) && (!may_crash || sim_model_spares_files(pod));
}

/* behaviour.md 15.3: volumes that do not outlive their pods need three nodes to survive a crash. */
bool sim_nemesis_may_discard_volume(const struct sim_nemesis *nemesis, struct sim_pod *pod)
{
    size_t member_count = 0;
    for (size_t index = 0; index < nemesis->world->pod_count; index += 1) {
        const struct sim_pod *each = nemesis->world->pods[index];
        struct sim_pod_log log;
        member_count += !each->is_gone && sim_pod_log(each, &log) && log.last_index != 0;
    }
    return (!nemesis->spec.may_destroy || member_count >= 3) &&
           could_recover_volume(nemesis, pod) &&
           (!nemesis->spec.is_within_model || may_hand_over(pod));
}

static bool may_lose_power(const struct sim_nemesis *nemesis, struct sim_pod *pod)
{
    return nemesis->spec.may_destroy || sim_store_is_all_durable(pod->store) ||
           (!has_unregistered(pod) &&
            sim_recover_can_spare(nemesis->world, &pod, 1, SIM_RECOVER_LOSS_UNSYNCED));
}

/* ---- Whom ------------------------------------------------------------------------------------- */

/* Its process runs, and neither a stop nor a freeze is on its way already. */
static bool is_running(const struct sim_pod *pod)
{
    return !pod->is_gone && pod->state == SIM_POD_UP && !pod->is_frozen;
}

/* Kinds that begin or end a life, or hold it up: one at a time on a pod. */
static bool has_troubled_life(const struct sim_world *world, const struct sim_pod *pod)
{
    return is_troubled(world, SIM_TROUBLE_KILL, pod) || is_troubled(world, SIM_TROUBLE_STOP, pod) ||
           is_troubled(world, SIM_TROUBLE_ROTATE, pod) ||
           is_troubled(world, SIM_TROUBLE_PAUSE, pod) ||
           is_troubled(world, SIM_TROUBLE_BAD_SNAPSHOT, pod);
}

static bool has_troubled_disk(const struct sim_world *world, const struct sim_pod *pod)
{
    return is_troubled(world, SIM_TROUBLE_DISK, pod) ||
           is_troubled(world, SIM_TROUBLE_STAT_ERROR, pod);
}

/* Nothing may follow a pod to its successor, or stay with a volume that is somebody else's now. */
static bool has_any_trouble(const struct sim_world *world, const struct sim_pod *pod)
{
    return has_troubled_life(world, pod) || has_troubled_disk(world, pod) ||
           is_troubled(world, SIM_TROUBLE_CLOCK, pod) ||
           is_troubled(world, SIM_TROUBLE_HOSTILE, pod) ||
           is_troubled(world, SIM_TROUBLE_REFUSE, pod) ||
           is_troubled(world, SIM_TROUBLE_PARTITION, pod);
}

static bool may_be_rotated(struct sim_nemesis *nemesis, struct sim_pod *pod, uint32_t variant)
{
    return !has_any_trouble(nemesis->world, pod) &&
           (!nemesis_is_volume_lost(variant) || sim_nemesis_may_discard_volume(nemesis, pod));
}

static bool may_be_hostile(const struct sim_nemesis *nemesis, const struct sim_pod *pod)
{
    uint32_t count = 0;
    for (size_t index = 0; index < pod->world->pod_count; index += 1) {
        count += !pod->world->pods[index]->is_gone && pod->world->pods[index]->is_hostile;
    }
    return !pod->is_hostile && (count == 0 || count < nemesis->spec.down_max);
}

static bool may_be_killed(const struct sim_nemesis *nemesis, struct sim_pod *pod, bool is_host)
{
    const bool is_power_lost = is_host || sim_store_faults(pod->store).loses_unsynced;
    return !has_troubled_life(nemesis->world, pod) &&
           (!is_power_lost || may_lose_power(nemesis, pod));
}

/* A release that admits bad entries would keep another manifest than the rest for good. */
static bool may_read_bad_snapshot(const struct sim_nemesis *nemesis, struct sim_pod *pod)
{
    return sim_raft_folder_snapshot_index(pod->folder) != 0 &&
           rp_release_traits(pod->release)->admission == RP_ADMIT_STRICT &&
           may_be_killed(nemesis, pod, false);
}

static bool is_victim(struct sim_nemesis *nemesis, const struct sim_decision *decision,
                      struct sim_pod *pod)
{
    struct sim_world *world = nemesis->world;
    if (!is_running(pod) || (takes_down(decision) && !sim_nemesis_may_take_down(nemesis, pod))) {
        return false;
    }
    switch (decision->kind) {
    case SIM_TROUBLE_KILL: return may_be_killed(nemesis, pod, decision->variant == SIM_KILL_HOST);
    case SIM_TROUBLE_BAD_SNAPSHOT: return may_read_bad_snapshot(nemesis, pod);
    case SIM_TROUBLE_DISK: return !has_troubled_disk(world, pod);
    case SIM_TROUBLE_STAT_ERROR:
        return !has_troubled_disk(world, pod) &&
               (decision->variant == SIM_STAT_SCRUB || may_be_killed(nemesis, pod, false));
    case SIM_TROUBLE_STOP:
    case SIM_TROUBLE_PAUSE: return !has_troubled_life(world, pod);
    case SIM_TROUBLE_ROTATE: return may_be_rotated(nemesis, pod, decision->variant);
    case SIM_TROUBLE_HOSTILE: return may_be_hostile(nemesis, pod);
    default: return !is_troubled(world, decision->kind, pod);
    }
}

/* One of those that it can be done to, each as likely. NULL: there is none. */
static struct sim_pod *draw_victim(struct sim_nemesis *nemesis, const struct sim_decision *decision)
{
    struct sim_world *world = nemesis->world;
    struct sim_pod *chosen = NULL;
    uint64_t count = 0;
    if (nemesis->target != NULL && decision->node_count == 0 &&
        is_victim(nemesis, decision, nemesis->target)) {
        return nemesis->target;
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (is_victim(nemesis, decision, world->pods[index]) && below(nemesis, ++count) == 0) {
            chosen = world->pods[index];
        }
    }
    return chosen;
}

static struct sim_pod *name_victim(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    struct sim_pod *pod = draw_victim(nemesis, decision);
    if (pod != NULL) {
        name(decision, pod);
    }
    return pod;
}

/* Two different ones that run. */
static bool name_pair(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    struct sim_pod *first = name_victim(nemesis, decision);
    for (int try = 0; first != NULL && try < NEMESIS_TRIES; try += 1) {
        struct sim_pod *second = draw_victim(nemesis, decision);
        if (second != NULL && second != first) {
            name(decision, second);
            return true;
        }
    }
    return false;
}

/* Each pod on one side or the other, half of them on the left. */
static bool name_halves(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    struct sim_world *world = nemesis->world;
    if (nemesis->spec.down_max == 0 || down_count(world) > 0 ||
        is_troubled(world, SIM_TROUBLE_PARTITION, NULL)) {
        return false;
    }
    size_t count = 0;
    struct sim_pod **pods = sim_world_hold(world, world->pod_count * sizeof *pods);
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (is_running(world->pods[index])) {
            pods[count++] = world->pods[index];
        }
    }
    for (size_t left = count; left > 1; left -= 1) {
        size_t other = (size_t)below(nemesis, left);
        struct sim_pod *moved = pods[left - 1];
        pods[left - 1] = pods[other];
        pods[other] = moved;
    }
    for (size_t row = 0; row < count; row += 1) {
        name(decision, pods[row]);
    }
    sim_world_let_go(world, pods);
    decision->left_count = (uint32_t)(count / 2);
    return count >= 2;
}

/* Everything, one node's links, or one link. */
static bool name_ends(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    uint64_t share = below(nemesis, 4);
    bool is_free = !is_troubled(nemesis->world, decision->kind, NULL);
    if (share == 0) {
        return is_free;
    }
    if (share == 1) {
        return is_free && name_victim(nemesis, decision) != NULL;
    }
    return name_pair(nemesis, decision);
}

static bool name_targets(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    switch (sim_variant_at(decision->kind, decision->variant)->targets) {
    case SIM_TARGET_NODE: return name_victim(nemesis, decision) != NULL;
    case SIM_TARGET_PAIR: return name_pair(nemesis, decision);
    case SIM_TARGET_SIDES: return name_halves(nemesis, decision);
    case SIM_TARGET_ENDS: return name_ends(nemesis, decision);
    case SIM_TARGET_ALL: return !is_troubled(nemesis->world, decision->kind, NULL);
    }
    return false;
}

/* ---- What a variant's row does not say --------------------------------------------------------- */

/* An event a byte: of one link, it is enough to be seen and little enough to be paid for. */
static bool draw_segment(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    return decision->variant == SIM_SEGMENT_BYTES ? name_pair(nemesis, decision)
                                                  : name_targets(nemesis, decision);
}

/* Who makes files may make one more while it shuts down, which then nobody else has: so with its
 * volume it is killed. */
static bool draw_rotation(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    const struct sim_pod *pod = name_victim(nemesis, decision);
    bool is_lost = nemesis_is_volume_lost(decision->variant);
    bool is_polite = below(nemesis, 4) != 0;
    int64_t grace_s = between(nemesis, 5, 30);
    if (is_polite && pod != NULL &&
        (!is_lost || nemesis->spec.may_destroy || strcmp(pod->role, "reader") == 0)) {
        decision->values[0] = grace_s * 1000;
    }
    const bool is_destructive = is_lost && decision->values[0] == 0;
    return pod != NULL &&
           !(nemesis->spec.is_within_model && is_destructive && !sim_model_spares_files(pod));
}

static bool draw_clock(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    bool is_behind = below(nemesis, 2) != 0;
    decision->values[0] = is_behind ? -decision->values[0] : decision->values[0];
    return name_targets(nemesis, decision);
}

static bool may_damage(const struct sim_nemesis *nemesis, const struct sim_pod *pod,
                       const struct sim_decision *decision, const struct sim_truth_file *file)
{
    bool has_bytes = file->size_bytes > 1 || decision->kind == SIM_TROUBLE_REMOVE;
    return has_bytes && memchr(file->path.bytes, 0, file->path.length_bytes) == NULL &&
           sim_truth_holds(nemesis->world->truth, pod, file) &&
           (!nemesis->spec.is_within_model || sim_model_spares_file(pod, file->path)) &&
           (nemesis->spec.may_destroy || sim_recover_can_spare_copy(nemesis->world, pod, file));
}

static bool draw_file(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    struct sim_truth *truth = nemesis->world->truth;
    const struct sim_truth_file *file, *chosen = NULL;
    const struct sim_pod *pod = name_victim(nemesis, decision);
    size_t place = 0;
    uint64_t count = 0;
    while (pod != NULL && (file = sim_truth_registered(truth, &place)) != NULL) {
        if (may_damage(nemesis, pod, decision, file) && below(nemesis, ++count) == 0) {
            chosen = file;
        }
    }
    if (chosen == NULL) {
        return false;
    }
    decision->path = sim_copy_view(chosen->path);
    return true;
}

static bool draw_hostile(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    static const int64_t chances[] = {256, 512, 1024};
    enum fault_hostile_kind kind = (enum fault_hostile_kind)(decision->variant + 1);
    decision->values[0] = chances[below(nemesis, 3)];
    bool is_behind = fault_hostile_has_place(kind) && below(nemesis, 2) == 0;
    int64_t after_bytes = between(nemesis, 1, 100000);
    decision->values[1] = is_behind ? after_bytes : -1;
    return name_targets(nemesis, decision);
}

/* Some of them are asked of the leader, whoever that is. */
static bool draw_consensus(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    bool is_of_all = sim_variant_at(decision->kind, decision->variant)->targets == SIM_TARGET_ALL;
    return is_of_all ? sim_world_leader(nemesis->world) != NULL : name_targets(nemesis, decision);
}

/* The member, then its target. Only a leader looks at what a command says. */
static bool draw_rogue(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    const struct sim_pod *leader = sim_world_leader(nemesis->world);
    if (decision->variant == SIM_ROGUE_FETCHES || leader == NULL || below(nemesis, 4) == 0) {
        return name_pair(nemesis, decision);
    }
    const struct sim_pod *member = name_victim(nemesis, decision);
    if (member == NULL || member == leader) {
        return false;
    }
    name(decision, leader);
    return true;
}

static bool is_outside_model(const struct sim_decision *decision)
{
    return (decision->kind == SIM_TROUBLE_DISK && decision->variant == FAULT_DISK_LIE_ABOUT_SYNC) ||
           (decision->kind == SIM_TROUBLE_ROGUE && decision->variant != SIM_ROGUE_FETCHES);
}

#define DRAW_ROW(kind, text, about, variants, draw, set, is_undone) [kind] = draw,

bool nemesis_draw(struct sim_nemesis *nemesis, struct sim_decision *decision)
{
    static bool (*const draw[SIM_TROUBLE_COUNT])(struct sim_nemesis *, struct sim_decision *) = {
        SIM_TROUBLE_TABLE(DRAW_ROW)};
    draw_variant(nemesis, decision);
    return !(nemesis->spec.is_within_model && is_outside_model(decision)) &&
           draw[decision->kind](nemesis, decision);
}
