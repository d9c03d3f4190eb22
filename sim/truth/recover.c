#include "sim/truth/recover.h"

#include "protocol/limits.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_internal.h"

/* More voters than any configuration of a run has. */
#define VOTERS_MAX 512

/* ---- Who runs -------------------------------------------------------------------------------- */

static bool is_outside(const struct sim_pod *pod)
{
    return pod->judgement == RP_CONFIG_STANDALONE || sim_pod_is_foreign(pod);
}

/* A process runs, or is about to without anybody's doing. */
static bool is_up(const struct sim_pod *pod)
{
    return !pod->is_gone && (sim_pod_is_up(pod) || pod->boot_event != 0);
}

/* ---- The log --------------------------------------------------------------------------------- */

struct voters {
    uint64_t ids[VOTERS_MAX];
    size_t count;
};

static bool is_fresher(struct sim_raft_end left, struct sim_raft_end right)
{
    return left.term != right.term ? left.term > right.term : left.index > right.index;
}

/* Raft would not elect a log that is less fresh than a majority's, so the freshest tells who votes. */
static void find_voters(const struct sim_world *world, struct voters *voters)
{
    struct sim_raft_end freshest = {0, 0};
    voters->count = 0;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (pod->is_gone || sim_pod_is_foreign(pod)) {
            continue;
        }
        struct sim_raft_end end = sim_raft_folder_end(pod->folder);
        if (voters->count == 0 || is_fresher(end, freshest)) {
            size_t count = sim_raft_folder_voters(pod->folder, voters->ids, VOTERS_MAX);
            if (count > 0) {
                voters->count = count < VOTERS_MAX ? count : VOTERS_MAX;
                freshest = end;
            }
        }
    }
}

/* A running copy of a volume takes precedence. */
static const struct sim_pod *pod_of_log(const struct sim_world *world, uint64_t raft_id)
{
    const struct sim_pod *found = NULL;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (!pod->is_gone && sim_raft_folder_raft_id(pod->folder) == raft_id) {
            found = pod;
            if (is_up(pod)) {
                break;
            }
        }
    }
    return found;
}

static bool has_vote(const struct voters *voters, const struct sim_pod *pod)
{
    uint64_t raft_id = sim_raft_folder_raft_id(pod->folder);
    size_t row = 0;
    while (row < voters->count && voters->ids[row] != raft_id) {
        row += 1;
    }
    return row < voters->count;
}

/* Whose disks are gone or whose processes are down, in a question of what would be. */
struct absence {
    const struct sim_pod *const *pods;
    size_t pod_count;
    enum sim_recover_loss loss;
};

static bool is_absent(const struct absence *absence, const struct sim_pod *pod)
{
    for (size_t row = 0; row < absence->pod_count; row += 1) {
        if (absence->pods[row] == pod) {
            return true;
        }
    }
    return false;
}

static bool has_lost_volume(const struct absence *absence, const struct sim_pod *pod)
{
    return absence->loss == SIM_RECOVER_LOSS_VOLUME && is_absent(absence, pod);
}

/* Of `pods` the largest group that `is_alike` puts together; of equal ones that of the first pod. */
struct group {
    const struct sim_pod *pod; /* one of it; NULL: there are no pods */
    size_t count;
};

typedef bool (*is_alike_fn)(const struct sim_pod *left, const struct sim_pod *right);

static struct group largest_group(const struct sim_pod *const *pods, size_t pod_count,
                                  is_alike_fn is_alike)
{
    struct group largest = {NULL, 0};
    for (size_t row = 0; row < pod_count && 2 * largest.count < pod_count; row += 1) {
        size_t count = 0;
        for (size_t other = 0; other < pod_count; other += 1) {
            count += is_alike(pods[row], pods[other]);
        }
        largest = count > largest.count ? (struct group){pods[row], count} : largest;
    }
    return largest;
}

static struct sim_recover_log judge_raft(const struct sim_world *world,
                                         const struct absence *absence)
{
    struct voters voters;
    const struct sim_pod *up[VOTERS_MAX];
    size_t up_count = 0, empty_count = 0;
    find_voters(world, &voters);
    struct sim_recover_log log = {.voter_count = voters.count};
    for (size_t row = 0; row < voters.count; row += 1) {
        const struct sim_pod *pod = pod_of_log(world, voters.ids[row]);
        if (pod == NULL || has_lost_volume(absence, pod)) {
            log.lost_count += 1;
        } else if (is_up(pod) && !is_absent(absence, pod)) {
            up[up_count++] = pod;
            empty_count += sim_raft_folder_last_index(pod->folder) == 0;
        } else {
            log.down_count += 1;
        }
    }
    if (empty_count == up_count) { /* a voter without a log can vote, but cannot lead */
        log.lost_count += log.down_count == 0 ? up_count : 0;
        log.down_count += log.down_count == 0 ? 0 : up_count;
        up_count = 0;
    }
    log.up_count = largest_group(up, up_count, sim_world_agree_on_secrets).count;
    log.apart_count = up_count - log.up_count;
    return log;
}

/* Any member that lives leads; they count as one voter together. */
static struct sim_recover_log judge_ideal(const struct sim_world *world,
                                          const struct absence *absence)
{
    bool has_up = false, has_down = false;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        bool is_lost = pod->is_gone || has_lost_volume(absence, pod);
        if (!is_lost && sim_ideal_log_is_member(world->ideal_log, pod->ideal_raft_id)) {
            bool runs = is_up(pod) && !is_absent(absence, pod) && !is_outside(pod);
            has_up = has_up || runs;
            has_down = has_down || !runs;
        }
    }
    return (struct sim_recover_log){.voter_count = 1,
                                    .up_count = has_up,
                                    .down_count = !has_up && has_down,
                                    .lost_count = !has_up && !has_down};
}

/* The logs of real processes are unknown. So a leader always counts as possible now, and a question about absent pods
 * gets the answer for the worst case, in which all pods that do not run are voters. */
static struct sim_recover_log judge_live(const struct sim_world *world,
                                         const struct absence *absence)
{
    if (absence->pod_count == 0) {
        return (struct sim_recover_log){.voter_count = 1, .up_count = 1};
    }
    size_t member_count = 0, down_count = 0;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (!pod->is_gone && !is_outside(pod)) {
            member_count += 1;
            down_count += !is_up(pod) || is_absent(absence, pod);
        }
    }
    const size_t voter_max = world->spec.cluster.voter_max;
    const size_t voter_count = member_count < voter_max ? member_count : voter_max;
    down_count = down_count < voter_count ? down_count : voter_count;
    return (struct sim_recover_log){voter_count, voter_count - down_count,
                                    .down_count = down_count};
}

static struct sim_recover_log judge_log(const struct sim_world *world,
                                        const struct absence *absence)
{
    if (world->run->live != NULL) {
        return judge_live(world, absence);
    }
    return world->spec.cluster.consensus == SIM_CONSENSUS_IDEAL ? judge_ideal(world, absence)
                                                                : judge_raft(world, absence);
}

static enum sim_recover_leader judge_leader(struct sim_recover_log log)
{
    if (2 * log.up_count > log.voter_count) {
        return SIM_RECOVER_LEADER_POSSIBLE;
    }
    return 2 * (log.voter_count - log.lost_count) > log.voter_count ? SIM_RECOVER_LEADER_STOPPED
                                                                    : SIM_RECOVER_LEADER_LOST;
}

static const struct absence NOBODY = {NULL, 0, SIM_RECOVER_LOSS_PROCESS};

struct sim_recover_log sim_recover_log(struct sim_world *world)
{
    return judge_log(world, &NOBODY);
}

enum sim_recover_leader sim_recover_leader(struct sim_world *world)
{
    return judge_leader(judge_log(world, &NOBODY));
}

bool sim_recover_is_standalone_neighbour(const struct sim_world *world)
{
    size_t index = 0;
    while (index < world->pod_count && world->pods[index]->judgement == RP_CONFIG_STANDALONE) {
        index += 1;
    }
    return index == world->pod_count && !sim_world_is_first(world);
}

bool sim_recover_is_voter(struct sim_world *world, const struct sim_pod *pod)
{
    if (world->spec.cluster.consensus == SIM_CONSENSUS_IDEAL) {
        struct absence absence = {&pod, 1, SIM_RECOVER_LOSS_PROCESS};
        return judge_log(world, &absence).up_count < sim_recover_log(world).up_count;
    }
    struct voters voters;
    find_voters(world, &voters);
    return world->run->live != NULL || has_vote(&voters, pod);
}

size_t sim_recover_voters(struct sim_world *world, uint64_t *ids_out, size_t max)
{
    struct voters voters;
    find_voters(world, &voters);
    size_t count = voters.count < max ? voters.count : max;
    memcpy(ids_out, voters.ids, count * sizeof *ids_out);
    return count;
}

/* With ideal consensus, and in a live run, every member counts as a voter. */
const struct sim_pod *sim_recover_core(const struct sim_world *world)
{
    struct voters voters;
    const struct sim_pod *up[VOTERS_MAX];
    size_t up_count = 0;
    bool are_all_voters =
        world->spec.cluster.consensus == SIM_CONSENSUS_IDEAL || world->run->live != NULL;
    find_voters(world, &voters);
    for (size_t index = 0; index < world->pod_count && up_count < VOTERS_MAX; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (is_up(pod) && !is_outside(pod) && (are_all_voters || has_vote(&voters, pod))) {
            up[up_count++] = pod;
        }
    }
    return largest_group(up, up_count, sim_world_can_talk).pod;
}

/* ---- Files ----------------------------------------------------------------------------------- */

static bool is_reachable(const struct sim_pod *asker, const struct sim_pod *pod)
{
    return asker == NULL || (asker != pod && !is_outside(pod) && sim_world_can_talk(asker, pod));
}

/* `asker` NULL: nobody in particular. */
enum sim_recover_file sim_recover_file_for(struct sim_world *world, const struct sim_pod *asker,
                                           const struct sim_truth_file *file)
{
    bool is_on_disk = false;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (pod->is_gone || !sim_truth_holds(world->truth, pod, file)) {
            continue;
        }
        if (is_up(pod) && !pod->is_hostile && is_reachable(asker, pod)) {
            return SIM_RECOVER_FILE_HELD;
        }
        is_on_disk = is_on_disk || pod != asker;
    }
    return is_on_disk ? SIM_RECOVER_FILE_DOWN : SIM_RECOVER_FILE_LOST;
}

enum sim_recover_file sim_recover_file(struct sim_world *world, const struct sim_truth_file *file)
{
    return sim_recover_file_for(world, NULL, file);
}

/* Requests of a clock that is further off are refused. */
static bool has_same_clock(const struct sim_pod *left, const struct sim_pod *right)
{
    int64_t apart_s = sim_pod_wall_s(left) - sim_pod_wall_s(right);
    int64_t tolerance_s = sim_world_traits(left->world, left->release)->limits.freshness_s;
    return apart_s < tolerance_s && apart_s > -tolerance_s;
}

/* A process whose clock was set back refuses all requests until the time comes that it has seen before. */
static bool is_set_back(const struct sim_pod *pod)
{
    return pod->wall_changed_life == pod->life && sim_clock_wall(pod->clock) < pod->wall_before_ns;
}

/* Torn writes and missing timestamps do not hinder a running process. */
static bool has_working_disk(const struct sim_pod *pod)
{
    struct fault_disk_spec faults = sim_store_faults(pod->store);
    faults.torn = faults.has_no_timestamps = 0;
    return fault_disk_is_healthy(&faults);
}

static bool is_sound(const struct sim_pod *pod)
{
    return pod->state == SIM_POD_UP && !pod->is_frozen && !pod->is_hostile && !is_set_back(pod) &&
           has_working_disk(pod);
}

bool sim_recover_has_fault(const struct sim_world *world, enum sim_net_distance distance)
{
    const struct sim_pod *first = NULL;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (!sim_pod_is_up(pod)) {
            continue;
        }
        first = first == NULL ? pod : first;
        if (!is_sound(pod) || !has_same_clock(first, pod) || pod->memory_fault.chance != 0) {
            return true;
        }
    }
    return sim_net_has_fault(world->net, distance);
}

/* The final checks set every clock to the latest one. They do not help a process that waits until its correct clock has
 * made up for an earlier skew. */
static bool is_delayed_by_clock(const struct sim_pod *pod)
{
    const int64_t latest_ns = sim_run_furthest_wall(pod->world->run);
    const int64_t behind_s = latest_ns / (int64_t)RP_NS_PER_S - sim_pod_wall_s(pod);
    return sim_clock_face(pod->clock)->drift_ppm != 0 ||
           behind_s >= sim_world_traits(pod->world, pod->release)->limits.freshness_s ||
           (sim_clock_wall(pod->clock) < latest_ns && is_set_back(pod));
}

bool sim_recover_is_delayed(const struct sim_pod *pod)
{
    const bool has_start_fault =
        sim_raft_folder_is_damaged(pod->folder) || sim_dns_is_stale(pod->world->run->dns);
    return pod->is_frozen || pod->is_hostile || pod->memory_fault.chance != 0 ||
           sim_store_is_hindered(pod->store) || is_delayed_by_clock(pod) ||
           (!sim_pod_is_up(pod) && has_start_fault);
}

/* With nothing in the way between the two. */
static bool is_partner(struct sim_world *world, const struct sim_pod *pod,
                       const struct sim_pod *other)
{
    return is_reachable(pod, other) && is_sound(other) && has_same_clock(pod, other) &&
           sim_net_is_clear(world->net, pod->site, other->site) &&
           sim_net_is_clear(world->net, other->site, pod->site) &&
           !sim_net_is_attacked(world->net, pod->site, other->site);
}

bool sim_recover_is_cut_off(struct sim_world *world, const struct sim_pod *pod,
                            const struct sim_pod *other)
{
    const struct fault_disk_spec disk = sim_store_faults(other->store);
    const bool is_serving = other->state == SIM_POD_UP && !other->is_frozen && !other->is_hostile &&
                            disk.stuck_ns == 0 && disk.read_error < FAULT_CHANCE_ALWAYS;
    const bool is_accepted =
        is_reachable(pod, other) && has_same_clock(pod, other) && !is_set_back(other);
    return !is_serving || !is_accepted || sim_net_is_blocked(world->net, pod->site, other->site) ||
           sim_net_is_blocked(world->net, other->site, pod->site) ||
           sim_net_is_attacked(world->net, pod->site, other->site);
}

bool sim_recover_is_within_reach(struct sim_world *world, struct sim_pod *pod,
                                 const struct sim_truth_file *file, uint64_t *rate_out)
{
    for (size_t index = 0; is_sound(pod) && index < world->pod_count; index += 1) {
        const struct sim_pod *other = world->pods[index];
        if (is_partner(world, pod, other) && sim_truth_holds(world->truth, other, file)) {
            *rate_out = sim_net_bandwidth(world->net, other->site, pod->site);
            return true;
        }
    }
    return false;
}

/* A leader has admitted it, and recorded it before. Until then nobody knows that it is there. */
static bool has_joined(const struct sim_world *world, const struct sim_pod *pod)
{
    if (world->run->live != NULL) {
        return pod->report != NULL && pod->report->leader_id.length_bytes != 0;
    }
    if (world->spec.cluster.consensus == SIM_CONSENSUS_IDEAL) {
        return sim_ideal_log_is_member(world->ideal_log, pod->ideal_raft_id);
    }
    return sim_raft_folder_end(pod->folder).index != 0;
}

static bool has_taker(struct sim_world *world, struct sim_pod *pod, bool is_newcomer_one)
{
    if (pod->judgement == RP_CONFIG_STANDALONE) {
        return false; /* behaviour.md 13.1: a standalone node opens no port */
    }
    size_t index = 0;
    while (index < world->pod_count &&
           !(is_partner(world, pod, world->pods[index]) &&
             sim_pod_config(world->pods[index])->is_replication_enabled &&
             (is_newcomer_one || has_joined(world, world->pods[index])))) {
        index += 1;
    }
    return index < world->pod_count && has_working_disk(pod) && !is_set_back(pod) &&
           !pod->is_name_withdrawn && sim_recover_leader(world) == SIM_RECOVER_LEADER_POSSIBLE;
}

bool sim_recover_has_taker(struct sim_world *world, struct sim_pod *pod)
{
    return has_taker(world, pod, true);
}

bool sim_recover_has_joined_taker(struct sim_world *world, struct sim_pod *pod)
{
    return has_taker(world, pod, false);
}

bool sim_recover_could_serve(struct sim_world *world, const struct sim_pod *pod,
                             const struct sim_pod *other)
{
    return is_partner(world, pod, other) && has_working_disk(pod) && !is_set_back(pod);
}

bool sim_recover_reaches_leader(struct sim_world *world, const struct sim_pod *pod)
{
    const struct sim_pod *leader = sim_world_leader(world);
    return leader == NULL || leader == pod || is_partner(world, pod, leader);
}

bool sim_recover_has_substitute(struct sim_world *world, const struct sim_pod *pod,
                                struct rp_view role)
{
    struct absence absence = {&pod, 1, SIM_RECOVER_LOSS_PROCESS};
    bool is_found = false;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *other = world->pods[index];
        if (other == pod || !sim_pod_is_up(other)) {
            continue;
        }
        if (!rp_release_chooses_fittest(sim_world_traits(world, other->life_release)) ||
            !is_partner(world, pod, other)) {
            return false;
        }
        is_found =
            is_found || (sim_pod_is_ready(other) &&
                         (role.length_bytes == 0 || rp_view_equal(sim_pod_role(other), role)));
    }
    return is_found && judge_leader(judge_log(world, &absence)) == SIM_RECOVER_LEADER_POSSIBLE;
}

/* ---- What if --------------------------------------------------------------------------------- */

/* It runs and is to go on so, or will run by itself. */
static bool is_staying(const struct sim_pod *pod)
{
    return is_up(pod) && pod->state != SIM_POD_STOPPING;
}

/* Would it take a copy of the file along? */
static bool is_taken(const struct sim_world *world, const struct sim_pod *pod,
                     const struct sim_truth_file *file, enum sim_recover_loss loss)
{
    if (pod->is_gone || !sim_truth_holds(world->truth, pod, file)) {
        return false;
    }
    return loss == SIM_RECOVER_LOSS_PROCESS
               ? is_up(pod)
               : loss == SIM_RECOVER_LOSS_VOLUME || !sim_store_is_durable(pod->store, file->path);
}

static bool is_kept(const struct sim_world *world, const struct absence *absence,
                    const struct sim_pod *asker, const struct sim_truth_file *file)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (is_staying(pod) && !pod->is_hostile && is_reachable(asker, pod) &&
            sim_truth_holds(world->truth, pod, file) &&
            !(is_absent(absence, pod) && is_taken(world, pod, file, absence->loss))) {
            return true;
        }
    }
    return false;
}

bool sim_recover_can_spare(struct sim_world *world, struct sim_pod *const *pods, size_t pod_count,
                           enum sim_recover_loss loss)
{
    struct absence absence = {(const struct sim_pod *const *)pods, pod_count, loss};
    bool is_leader_possible =
        loss == SIM_RECOVER_LOSS_UNSYNCED ||
        judge_leader(judge_log(world, &absence)) == SIM_RECOVER_LEADER_POSSIBLE;
    size_t place = 0;
    const struct sim_truth_file *file;
    while (is_leader_possible && (file = sim_truth_registered(world->truth, &place)) != NULL) {
        bool is_any_taken = false;
        for (size_t row = 0; row < pod_count; row += 1) {
            is_any_taken = is_any_taken || is_taken(world, pods[row], file, loss);
        }
        if (is_any_taken && !is_kept(world, &absence, NULL, file)) {
            return false;
        }
    }
    return is_leader_possible;
}

bool sim_recover_can_spare_copy(struct sim_world *world, const struct sim_pod *pod,
                                const struct sim_truth_file *file)
{
    return is_kept(world, &NOBODY, pod, file);
}

bool sim_recover_keeps_logs(struct sim_world *world, const struct sim_pod *const *pods,
                            size_t pod_count)
{
    const struct absence absence = {pods, pod_count, SIM_RECOVER_LOSS_VOLUME};
    return judge_leader(judge_log(world, &absence)) != SIM_RECOVER_LEADER_LOST;
}
