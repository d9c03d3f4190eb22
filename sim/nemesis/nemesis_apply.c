/* Carrying decisions out, and undoing them: each as the call of the scenario API does that
 * sim_decision_lua writes for it. */
#include <stdlib.h>

#include "sim/attack/flood.h"
#include "sim/base/memory.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/nemesis/nemesis_internal.h"
#include "sim/workload/consensus_control.h"

#define CHANCE_UNIT (SIM_CHANCE_ALWAYS / 1024)

static struct sim_pod *pod_of(struct sim_world *world, const struct sim_decision *decision)
{
    struct sim_pod *pod = nemesis_pod_at(world, decision, 0);
    return pod == NULL || pod->is_gone ? NULL : pod;
}

static sim_chance chance_of(const struct sim_decision *decision)
{
    return (uint64_t)decision->values[0] * CHANCE_UNIT;
}

static rp_time_ns value_ns(const struct sim_decision *decision)
{
    return (uint64_t)decision->values[0] * RP_NS_PER_MS;
}

/* ---- Partitions and links --------------------------------------------------------------------- */

/* Sites of the named nodes, from `from` to `end`; all nodes when that is none. */
static size_t sites_of(struct sim_world *world, const struct sim_decision *decision, uint32_t from,
                       uint32_t end, sim_site *sites)
{
    size_t count = 0;
    for (uint32_t row = from; row < end; row += 1) {
        const struct sim_pod *pod = nemesis_pod_at(world, decision, row);
        if (pod != NULL) {
            sites[count++] = pod->site;
        }
    }
    for (size_t index = 0; from >= end && index < world->pod_count; index += 1) {
        if (!world->pods[index]->is_gone) {
            sites[count++] = world->pods[index]->site;
        }
    }
    return count;
}

/* The two ends of what a decision sets between nodes. */
struct ends {
    sim_site *left, *right; /* one block, which begins at `left` */
    size_t left_count, right_count;
};

static struct ends take_ends(struct sim_world *world, const struct sim_decision *decision)
{
    size_t max = world->pod_count + decision->node_count + 1;
    uint32_t left = sim_decision_left(decision);
    struct ends ends;
    ends.left = sim_calloc(2 * max, sizeof *ends.left);
    ends.right = ends.left + max;
    ends.left_count = sites_of(world, decision, 0, left, ends.left);
    ends.right_count = sites_of(world, decision, left, decision->node_count, ends.right);
    return ends;
}

/* A decision that begins or ends. */
struct change {
    struct sim_world *world;
    const struct sim_decision *decision;
    struct sim_pod *pod; /* of the first node that it names */
    bool is_over;
};

static bool set_partition(const struct change *change)
{
    const struct sim_decision *decision = change->decision;
    if (decision->variant == SIM_CUT_ISOLATE) {
        sim_net_isolate(change->world->net, change->pod->site, decision->duration_ns);
        return true;
    }
    bool is_oneway = decision->variant != SIM_CUT_HALVES && decision->variant != SIM_CUT_PAIR;
    struct ends ends = take_ends(change->world, decision);
    bool is_possible = ends.left_count > 0 && ends.right_count > 0;
    if (is_possible && decision->variant == SIM_CUT_IN) {
        sim_net_partition(change->world->net, ends.right, ends.right_count, ends.left,
                          ends.left_count, true, decision->duration_ns);
    } else if (is_possible) {
        sim_net_partition(change->world->net, ends.left, ends.left_count, ends.right,
                          ends.right_count, is_oneway, decision->duration_ns);
    }
    free(ends.left);
    return is_possible;
}

#define LINK_CHANCE   chance_of(decision)
#define LINK_DURATION value_ns(decision)
#define LINK_CASE(name, key, value, member, ...)                                                   \
    case SIM_LINK_##name: faults.member = LINK_##value; break;

/* What one directed link is to be like; `is_over`: as before. */
static void set_link(struct sim_net *net, sim_site from, sim_site to,
                     const struct sim_decision *decision, bool is_over)
{
    struct sim_link_faults faults = {.late_ns = sim_net_link(net, from, to)->late_ns};
    if (is_over && decision->variant == SIM_LINK_STALL) {
        return; /* it ends by itself */
    }
    if (!is_over) {
        switch ((enum sim_link_variant)decision->variant) {
        case SIM_LINK_LATENCY:
            faults.has_latency = true;
            faults.latency_ns = (struct sim_range){value_ns(decision), value_ns(decision)};
            break;
        case SIM_LINK_JITTER: faults.jitter_ns.high = value_ns(decision); break;
        case SIM_LINK_LOSS:
            faults.has_loss = true;
            faults.loss = chance_of(decision);
            break;
        case SIM_LINK_BANDWIDTH:
            faults.bandwidth_bytes_per_s = (uint64_t)decision->values[0];
            break;
            FAULT_LINK_TABLE(LINK_CASE)
        case SIM_LINK_STALL: break;
        }
    }
    sim_net_set_link(net, from, to, &faults);
    if (decision->variant == SIM_LINK_STALL) {
        sim_net_stall(net, from, to, decision->duration_ns);
    }
}

static void set_segments(struct sim_net *net, sim_site from, sim_site to,
                         const struct sim_decision *decision, bool is_over)
{
    static const size_t one_byte[] = {1};
    const size_t drawn[] = {(size_t)decision->values[0], (size_t)decision->values[1]};
    bool is_coalesced = !is_over && decision->variant == SIM_SEGMENT_COALESCE;
    const size_t *sizes = decision->variant == SIM_SEGMENT_BYTES ? one_byte : drawn;
    size_t count = is_over || is_coalesced ? 0 : decision->variant == SIM_SEGMENT_BYTES ? 1 : 2;
    rp_ignore(sim_net_segment(net, from, to, sizes, count, is_coalesced));
}

static void set_late(struct sim_net *net, sim_site from, sim_site to,
                     const struct sim_decision *decision, bool is_over)
{
    struct sim_link_faults faults = *sim_net_link(net, from, to);
    faults.late_ns = is_over ? 0 : value_ns(decision);
    sim_net_set_link(net, from, to, &faults);
}

/* The directed links both ways between the ends. False: an end is not there any more. */
static bool set_links(const struct change *change)
{
    const struct sim_decision *decision = change->decision;
    void (*set)(struct sim_net *, sim_site, sim_site, const struct sim_decision *, bool) =
        decision->kind == SIM_TROUBLE_LINK      ? set_link
        : decision->kind == SIM_TROUBLE_SEGMENT ? set_segments
                                                : set_late;
    struct ends ends = take_ends(change->world, decision);
    for (size_t left = 0; left < ends.left_count; left += 1) {
        for (size_t right = 0; right < ends.right_count; right += 1) {
            if (ends.left[left] != ends.right[right]) {
                set(change->world->net, ends.left[left], ends.right[right], decision,
                    change->is_over);
                set(change->world->net, ends.right[right], ends.left[left], decision,
                    change->is_over);
            }
        }
    }
    bool is_possible = ends.left_count > 0 && ends.right_count > 0;
    free(ends.left);
    return is_possible;
}

/* ---- Lives ------------------------------------------------------------------------------------ */

static bool set_killed(const struct change *change)
{
    if (change->is_over) {
        sim_pod_start(change->pod);
        return true;
    }
    if (change->pod->state == SIM_POD_DOWN) {
        return false;
    }
    sim_pod_kill(change->pod, change->decision->variant == SIM_KILL_HOST);
    return true;
}

static void restart_at_once(struct sim_pod *pod)
{
    sim_pod_kill(pod, false);
    sim_pod_start(pod);
}

static bool set_replaced(const struct change *change)
{
    const struct sim_decision *decision = change->decision;
    bool is_rotation = decision->kind == SIM_TROUBLE_ROTATE;
    struct sim_replace_spec spec = {
        .grace_ns = value_ns(decision),
        .start_delay_ns = decision->duration_ns,
        .is_address_kept = !is_rotation,
        .is_new_identity = is_rotation && decision->variant >= SIM_ROTATE_NEW_KEEP,
        .is_volume_lost = is_rotation && nemesis_is_volume_lost(decision->variant),
    };
    struct sim_pod *successor = NULL;
    /* It fails when the run has all its nodes. */
    return change->pod->state != SIM_POD_DOWN &&
           sim_pod_replace(change->pod, &spec, &successor) == 0;
}

static bool set_paused(const struct change *change)
{
    sim_pod_pause(change->pod, change->decision->duration_ns);
    return change->pod->state != SIM_POD_DOWN;
}

/* A clock that was set stays so, until it is set back. */
static bool set_clock(const struct change *change)
{
    static const int64_t NONE = 0;
    const struct sim_decision *decision = change->decision;
    int64_t drift_ppm = decision->values[0];
    int64_t offset_ns = decision->values[0] * (int64_t)RP_NS_PER_MS;
    int64_t back_ns = -offset_ns;
    if (decision->variant == SIM_CLOCK_JUMP || decision->variant == SIM_CLOCK_JUMP_OUTSIDE) {
        sim_pod_clock(change->pod, NULL, NULL, change->is_over ? &back_ns : &offset_ns);
    } else if (change->is_over) {
        sim_pod_clock(change->pod, &NONE, &NONE, NULL);
    } else if (decision->variant == SIM_CLOCK_DRIFT || decision->variant == SIM_CLOCK_DRIFT_HARD) {
        sim_pod_clock(change->pod, NULL, &drift_ppm, NULL);
    } else {
        sim_pod_clock(change->pod, &offset_ns, NULL, NULL);
    }
    return true;
}

/* ---- Disks and what is on them ------------------------------------------------------------------ */

static uint64_t disk_value(const struct sim_decision *decision)
{
    switch (fault_disk_rows[decision->variant].value) {
    case FAULT_VALUE_FLAG: return true;
    case FAULT_VALUE_CHANCE: return chance_of(decision);
    case FAULT_VALUE_DURATION: return value_ns(decision);
    case FAULT_VALUE_PERIOD: return decision->duration_ns;
    case FAULT_VALUE_SIZE: return (uint64_t)decision->values[0];
    }
    return 0;
}

/* The one fault of the decision, set or ended, among those that are set. */
static bool set_disk(const struct change *change)
{
    struct fault_disk_spec faults = sim_store_faults(change->pod->store);
    fault_disk_change(&faults, (enum fault_disk_kind)change->decision->variant, !change->is_over,
                      disk_value(change->decision));
    sim_pod_set_disk(change->pod, &faults);
    return true;
}

static bool set_stat_errors(const struct change *change)
{
    struct fault_disk_spec faults = sim_store_faults(change->pod->store);
    fault_disk_change(&faults, FAULT_DISK_STAT_ERROR, !change->is_over,
                      chance_of(change->decision));
    sim_pod_set_disk(change->pod, &faults);
    if (!change->is_over && change->decision->variant == SIM_STAT_SCRUB) {
        sim_pod_scrub(change->pod);
    } else if (!change->is_over) {
        restart_at_once(change->pod);
    }
    return true;
}

static bool set_damaged(const struct change *change)
{
    const struct sim_decision *decision = change->decision;
    if (change->is_over) {
        sim_pod_scrub(change->pod);
        return true;
    }
    if (decision->path == NULL) {
        return false;
    }
    struct rp_view path = rp_view_text(decision->path);
    int error = decision->kind == SIM_TROUBLE_REMOVE
                    ? sim_pod_remove(change->pod, path)
                    : sim_pod_corrupt(change->pod, path, (enum sim_store_damage)decision->variant);
    return error == 0;
}

static bool set_hostile(const struct change *change)
{
    const struct sim_decision *decision = change->decision;
    struct fault_hostile_spec spec = {
        .kind = (enum fault_hostile_kind)(decision->variant + 1),
        .chance = chance_of(decision),
        .has_after_bytes = decision->values[1] >= 0,
        .after_bytes = decision->values[1] >= 0 ? (uint64_t)decision->values[1] : 0,
    };
    sim_pod_set_hostile(change->pod, &spec, decision->duration_ns);
    return true;
}

/* ---- Names, dials, consensus -------------------------------------------------------------------- */

static bool set_inbound(const struct change *change)
{
    enum sim_net_inbound inbound =
        change->decision->variant == SIM_REFUSE_DIALS ? SIM_NET_REFUSES : SIM_NET_BLACKHOLE;
    sim_net_set_inbound(change->world->net, change->pod->site,
                        change->is_over ? SIM_NET_ANSWERS : inbound);
    return true;
}

static bool set_handles(const struct change *change)
{
    sim_net_reuse_handles(change->world->net, !change->is_over);
    return true;
}

static bool set_stale_names(const struct change *change)
{
    sim_world_stale_names(change->world, change->is_over ? 0 : change->decision->duration_ns,
                          !change->is_over && change->decision->variant == SIM_STALE_REUSE);
    return true;
}

static bool set_snapshot(const struct change *change)
{
    uint64_t mark = 0;
    return (change->decision->variant == SIM_SNAPSHOT_TAKE
                ? sim_chosen_snapshot(change->pod, &mark)
                : sim_chosen_truncate(change->world, &mark)) == 0;
}

static bool set_bad_snapshot(const struct change *change)
{
    const uint32_t variant = change->decision->variant;
    const bool is_restarted = variant < FAULT_SNAPSHOT_COUNT;
    if (change->is_over) {
        sim_pod_mend_snapshot(change->pod);
        sim_pod_start(change->pod);
        return true;
    }
    if (!sim_pod_corrupt_snapshot(change->pod, is_restarted ? (enum fault_snapshot_kind)variant
                                                            : FAULT_SNAPSHOT_FLIP)) {
        return false;
    }
    if (is_restarted) {
        restart_at_once(change->pod);
    }
    return true;
}

static bool set_leader(const struct change *change)
{
    uint64_t mark = 0;
    return (change->decision->variant == SIM_LEADER_TRANSFER
                ? sim_chosen_transfer(change->pod)
                : sim_chosen_election(change->world, &mark)) == 0;
}

/* ---- Attackers ---------------------------------------------------------------------------------- */

static bool begin_flood(const struct change *change, struct sim_pod *member, struct sim_pod *target,
                        enum sim_flood_kind kind)
{
    const struct sim_decision *decision = change->decision;
    const struct sim_flood_spec spec = {.kind = kind,
                                        .connection_max = SIM_FLOOD_CONNECTIONS_DEFAULT,
                                        .rate_per_s = (uint64_t)decision->values[0],
                                        .duration_ns = decision->duration_ns};
    /* Decisions may come from a file. */
    if (target == NULL || spec.duration_ns == 0 || spec.rate_per_s == 0 ||
        spec.rate_per_s > SIM_FLOOD_RATE_MAX) {
        return false;
    }
    return sim_flood_begin(sim_attacker_new(change->world, member), target, &spec) == 0;
}

static bool set_flood(const struct change *change)
{
    static const enum sim_flood_kind kinds[] = {[SIM_STRANGER_REFUSED] = SIM_FLOOD_REFUSED,
                                                [SIM_STRANGER_CONNECT] = SIM_FLOOD_CONNECT,
                                                [SIM_STRANGER_GARBAGE] = SIM_FLOOD_GARBAGE,
                                                [SIM_STRANGER_SLOW_FRAME] = SIM_FLOOD_SLOW_FRAME};
    return begin_flood(change, NULL, change->pod, kinds[change->decision->variant]);
}

static bool set_rogue(const struct change *change)
{
    static const enum sim_flood_kind kinds[] = {[SIM_ROGUE_REFUSED] = SIM_FLOOD_REFUSED,
                                                [SIM_ROGUE_FETCHES] = SIM_FLOOD_FETCHES,
                                                [SIM_ROGUE_COMMANDS] = SIM_FLOOD_COMMANDS};
    const struct sim_decision *decision = change->decision;
    struct sim_pod *target = nemesis_pod_at(change->world, decision, 1);
    return begin_flood(change, change->pod, target, kinds[decision->variant]);
}

/* ---- Both ways ---------------------------------------------------------------------------------- */

#define SET_ROW(kind, text, about, variants, draw, set, is_undone) [kind] = {set, is_undone},
static const struct {
    bool (*set)(const struct change *change);
    bool is_undone;
} kinds[SIM_TROUBLE_COUNT] = {SIM_TROUBLE_TABLE(SET_ROW)};

/* Only links and the whole cluster need no node that is still there. */
static bool carry_out(const struct change *change)
{
    const struct sim_decision *decision = change->decision;
    enum sim_targets targets = sim_variant_at(decision->kind, decision->variant)->targets;
    return (change->pod != NULL || targets == SIM_TARGET_ENDS || targets == SIM_TARGET_ALL) &&
           kinds[decision->kind].set(change);
}

bool nemesis_apply(struct sim_world *world, const struct sim_decision *decision)
{
    return carry_out(&(struct change){world, decision, pod_of(world, decision), false});
}

/* Who has the volume now; NULL: it is lost. */
static struct sim_pod *pod_with(struct sim_world *world, uint64_t volume)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (sim_raft_folder_serial(world->pods[index]->folder) == volume) {
            return world->pods[index];
        }
    }
    return NULL;
}

void nemesis_undo(struct sim_world *world, const struct nemesis_trouble *trouble)
{
    const struct sim_decision *decision = &trouble->decision;
    bool is_of_volume =
        decision->kind == SIM_TROUBLE_DISK || decision->kind == SIM_TROUBLE_STAT_ERROR;
    const struct change change = {
        world, decision, is_of_volume ? pod_with(world, trouble->volume) : pod_of(world, decision),
        true};
    if (kinds[decision->kind].is_undone) {
        (void)carry_out(&change);
    }
}
