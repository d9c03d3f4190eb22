/* Which nodes cannot talk to each other, and why: for set-up, for what a run may ask of such nodes, and for
 * the result. Nodes refuse requests of another secret, cluster name or kind of MAC (wire.md 8.1), requests
 * whose time is too far from their own clock (wire.md 8.2), and those of nodes that they do not know. */
#include <stdlib.h>

#include "protocol/limits.h"
#include "protocol/registration/forward_server.h"
#include "sim/base/memory.h"
#include "sim/truth/recover.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_internal.h"
#include "sim/result/cut_off.h"

/* Releases with the same number make the same MACs; in the order in which they came out. */
static int macs_of(enum rp_release release)
{
    const struct rp_traits *traits = rp_release_traits(release);
    return traits->mac_delimiter == RP_MAC_COLON       ? 0
           : traits->mac_scope == RP_MAC_SIGNS_MESSAGE ? 2
                                                       : 1;
}

static bool sign_alike(const struct sim_pod *left, const struct sim_pod *right)
{
    return strcmp(left->config.shared_secret, right->config.shared_secret) == 0;
}

bool sim_world_agree_on_secrets(const struct sim_pod *left, const struct sim_pod *right)
{
    return sign_alike(left, right) ||
           sim_secrets_agree(sim_pod_secrets(left), sim_pod_secrets(right));
}

/* Names are set when a pod boots. */
static bool is_of_one_cluster(const struct sim_pod *left, const struct sim_pod *right)
{
    return left->life == 0 || right->life == 0 ||
           strcmp(left->config.cluster_name, right->config.cluster_name) == 0;
}

bool sim_world_can_talk(const struct sim_pod *left, const struct sim_pod *right)
{
    return macs_of(left->release) == macs_of(right->release) &&
           sim_world_agree_on_secrets(left, right) && is_of_one_cluster(left, right);
}

bool sim_world_is_cut(struct sim_world *world, const struct sim_pod *from, const struct sim_pod *to)
{
    return sim_net_is_cut(sim_world_net(world), from->site, to->site);
}

/* A node of another release may still follow the leader: consensus messages of all releases are alike.
 * Then it may have files from nodes of its own release. */
bool sim_world_is_outside(struct sim_world *world, const struct sim_pod *pod)
{
    if (pod->state != SIM_POD_UP) {
        return false;
    }
    if (pod->judgement == RP_CONFIG_STANDALONE || sim_pod_is_foreign(pod)) {
        return true;
    }
    if (!world->has_mixed_macs) {
        return false;
    }
    const struct sim_pod *leader = sim_world_leader(world);
    const struct sim_pod *core = leader != NULL ? leader : sim_recover_core(world);
    if (core == NULL || sim_world_can_talk(pod, core)) {
        return false;
    }
    return !sim_pod_consensus_status(pod).has_leader || !sim_world_agree_on_secrets(pod, core) ||
           !is_of_one_cluster(pod, core);
}

/* All were alike until now, or it is known that they are not: so the first pod is compared with any other
 * one, and each other pod with the first. A second secret makes no two pods alike: a third may agree with one only.
 * A new configuration has the default cluster name until the next boot, so the names of that boot are compared. */
void sim_world_note_macs(struct sim_world *world, const struct sim_pod *pod)
{
    const struct sim_pod *first = world->pods[0];
    const struct sim_pod *other = pod == first && world->pod_count > 1 ? world->pods[1] : first;
    world->has_mixed_macs = world->has_mixed_macs ||
                            macs_of(pod->release) != macs_of(other->release) ||
                            !sign_alike(pod, other) ||
                            strcmp(sim_pod_cluster_name(pod), sim_pod_cluster_name(other)) != 0;
}

/* ---- Refusals ---------------------------------------------------------------------------------- */

/* The two sides of a pair, as in struct sim_cut_off. */
enum { COLON, NUL, SIDE_COUNT };

struct cut_off {
    /* Releases are part of it: a pod may come back as another. */
    struct cut_off_key {
        uint64_t numbers[SIDE_COUNT], releases[SIDE_COUNT], cause;
    } key;
    uint64_t refused_count;
    uint64_t asker;             /* number of the pod that was refused last */
    int64_t off_ns[SIDE_COUNT]; /* of the clocks, when they were furthest apart */
    bool is_odd[SIDE_COUNT];
};

static struct cut_off *find_cut_off(struct sim_world *world, const struct cut_off_key *key)
{
    struct cut_off *pair = rp_table_get(&world->cut_offs, rp_view_make(key, sizeof *key));
    if (pair == NULL) {
        pair = sim_world_hold(world, sizeof *pair);
        pair->key = *key;
        sim_table_put(&world->cut_offs, rp_view_make(&pair->key, sizeof pair->key), pair);
    }
    return pair;
}

static int64_t distance(int64_t left_ns, int64_t right_ns)
{
    return left_ns < right_ns ? right_ns - left_ns : left_ns - right_ns;
}

/* Whom the cluster goes on without: of two clocks the one that is further off, of a leader and a node that
 * it does not know the node, else who differs from the core of the cluster. */
static void judge_odd(struct cut_off *pair, const struct sim_pod *colon, const struct sim_pod *nul,
                      const struct sim_pod *core)
{
    if (pair->key.cause == SIM_CUT_OFF_CLOCK) {
        pair->is_odd[NUL] = distance(pair->off_ns[NUL], 0) > distance(pair->off_ns[COLON], 0);
        pair->is_odd[COLON] = !pair->is_odd[NUL];
    } else if (pair->key.cause == SIM_CUT_OFF_UNKNOWN) {
        pair->is_odd[NUL] = pair->asker == pair->key.numbers[NUL];
        pair->is_odd[COLON] = !pair->is_odd[NUL];
    } else if (!sim_world_can_talk(colon, nul)) { /* else: as it was while they could not */
        pair->is_odd[COLON] = core != NULL && !sim_world_can_talk(colon, core);
        pair->is_odd[NUL] = core == NULL || !sim_world_can_talk(nul, core);
    }
}

static void count_refusal(struct sim_world *world, const struct sim_pod *pod,
                          const struct sim_pod *peer, enum sim_cut_off_cause cause)
{
    int macs = macs_of(pod->release), peer_macs = macs_of(peer->release);
    bool is_colon = macs == peer_macs ? pod->number < peer->number : macs < peer_macs;
    const struct sim_pod *colon = is_colon ? pod : peer, *nul = is_colon ? peer : pod;
    struct cut_off_key key = {{colon->number, nul->number}, {colon->release, nul->release}, cause};
    struct cut_off *pair = find_cut_off(world, &key);
    int64_t colon_off_ns = sim_clock_off(colon->clock), nul_off_ns = sim_clock_off(nul->clock);
    pair->refused_count += 1;
    pair->asker = peer->number;
    if (distance(colon_off_ns, nul_off_ns) >= distance(pair->off_ns[COLON], pair->off_ns[NUL])) {
        pair->off_ns[COLON] = colon_off_ns;
        pair->off_ns[NUL] = nul_off_ns;
    }
    /* They may agree by the end. Rollouts of a release to many nodes make too many pairs for this. */
    if (pair->refused_count == 1 && cause != SIM_CUT_OFF_RELEASE) {
        judge_odd(pair, colon, nul, sim_recover_core(world));
    }
}

static bool is_forwarded(const struct rp_observation *seen)
{
    return rp_view_is(seen->code, "forward");
}

/* Was it the clocks that made the request stale? Not when it was on its way, or held back, for longer than a
 * request may be old. The leader does not say why it believes no forwarded one. */
static bool is_stale_by_clocks(const struct sim_pod *pod, const struct sim_pod *peer,
                               const struct rp_observation *seen)
{
    const int64_t tolerance_s = sim_world_traits(pod->world, pod->release)->limits.freshness_s;
    if (seen->error == RP_ERR_TIME) {
        int64_t signed_s = (int64_t)seen->lsn; /* any number that a stranger sends */
        int64_t peer_s = sim_clock_wall(peer->clock) / (int64_t)RP_NS_PER_S;
        return signed_s >= peer_s - tolerance_s && signed_s <= peer_s + tolerance_s;
    }
    return is_forwarded(seen) && seen->value == RP_FORWARD_NOT_AUTHENTIC &&
           distance(sim_clock_off(pod->clock), sim_clock_off(peer->clock)) >
               tolerance_s * (int64_t)RP_NS_PER_S;
}

static void see_refused(struct sim_world *world, const struct sim_pod *pod,
                        const struct sim_pod *peer, const struct rp_observation *seen)
{
    if (is_stale_by_clocks(pod, peer, seen)) {
        count_refusal(world, pod, peer, SIM_CUT_OFF_CLOCK);
    } else if (macs_of(pod->release) != macs_of(peer->release)) {
        count_refusal(world, pod, peer, SIM_CUT_OFF_RELEASE);
    } else if (!sim_secrets_accept(pod->life_secrets, peer->life_secrets)) {
        count_refusal(world, pod, peer, SIM_CUT_OFF_SECRET);
    } else if (!is_of_one_cluster(pod, peer)) {
        count_refusal(world, pod, peer, SIM_CUT_OFF_NAME);
    }
}

/* The MAC of a forwarded request held, and the leader refuses it all the same when it does not know the
 * sender: one that left, or was removed. */
static void see_accepted(struct sim_world *world, const struct sim_pod *pod,
                         const struct sim_pod *peer, const struct rp_observation *seen)
{
    const struct rp_manifest *manifest = sim_pod_manifest(pod);
    if (manifest != NULL && rp_manifest_node(manifest, seen->peer_id) == NULL) {
        count_refusal(world, pod, peer, SIM_CUT_OFF_UNKNOWN);
    }
}

/* The id is what the request claims: attackers lie, so this explains and judges nothing. Most accepted
 * requests are heartbeats, and there are many of them: they are left out before the sender is looked up. */
void sim_world_cut_off_see(struct sim_world *world, struct sim_pod *pod,
                           const struct rp_observation *observation)
{
    bool is_refused = observation->kind == RP_SEE_REQUEST_REFUSED;
    bool is_accepted = observation->kind == RP_SEE_REQUEST_ACCEPTED && is_forwarded(observation);
    if (!is_refused && !is_accepted) {
        return;
    }
    const struct sim_pod *peer = sim_pod_means(pod, observation->peer_id);
    if (peer == NULL || peer == pod) {
        return;
    }
    if (is_refused) {
        see_refused(world, pod, peer, observation);
    } else {
        see_accepted(world, pod, peer, observation);
    }
}

/* ---- The result --------------------------------------------------------------------------------- */

static int order_of_keys(const void *left_pointer, const void *right_pointer)
{
    uint64_t left[sizeof(struct cut_off_key) / sizeof(uint64_t)], right[sizeof left / sizeof *left];
    memcpy(left, &(*(struct cut_off *const *)left_pointer)->key, sizeof left);
    memcpy(right, &(*(struct cut_off *const *)right_pointer)->key, sizeof right);
    for (size_t row = 0; row < sizeof left / sizeof *left; row += 1) {
        if (left[row] != right[row]) {
            return left[row] < right[row] ? -1 : 1;
        }
    }
    return 0;
}

static struct sim_cut_off_side side_of(const struct sim_run *run, const struct cut_off *pair,
                                       int side)
{
    return (struct sim_cut_off_side){sim_copy_text(run->pods[pair->key.numbers[side]]->label),
                                     rp_release_name((enum rp_release)pair->key.releases[side]),
                                     pair->is_odd[side], (double)pair->off_ns[side] / 1e9};
}

static void list_pairs(struct sim_world *world, struct sim_cut_off_list *list)
{
    size_t count = rp_table_count(&world->cut_offs), cursor = 0, used = 0;
    struct cut_off **pairs = sim_calloc(count + 1, sizeof(struct cut_off *));
    const struct sim_pod *core = count == 0 ? NULL : sim_recover_core(world);
    for (struct cut_off *pair; (pair = rp_table_next(&world->cut_offs, &cursor)) != NULL;) {
        pairs[used++] = pair;
    }
    qsort(pairs, used, sizeof(struct cut_off *), order_of_keys);
    for (size_t row = 0; row < used; row += 1) {
        struct cut_off *pair = pairs[row];
        struct sim_pod **pods = world->run->pods;
        judge_odd(pair, pods[pair->key.numbers[COLON]], pods[pair->key.numbers[NUL]], core);
        *SIM_APPEND_IN(sim_libc_alloc(), list->rows, list->count, list->capacity) =
            (struct sim_cut_off){
                side_of(world->run, pair, COLON), side_of(world->run, pair, NUL),
                (enum sim_cut_off_cause)pair->key.cause, .refused_count = pair->refused_count,
                .tolerance_s = sim_world_traits(world, RP_RELEASE_CURRENT)->limits.freshness_s};
    }
    free(pairs);
}

/* Nodes whose configuration lets them take part in no cluster. */
static void list_alone(const struct sim_world *world, struct sim_cut_off_list *list)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (pod->is_gone || pod->life == 0 || pod->judgement == RP_CONFIG_RUN) {
            continue;
        }
        struct sim_cut_off *told =
            SIM_APPEND_IN(sim_libc_alloc(), list->rows, list->count, list->capacity);
        told->colon = (struct sim_cut_off_side){sim_copy_text(pod->label),
                                                rp_release_name(pod->life_release), .is_odd = true};
        told->cause = pod->judgement == RP_CONFIG_STANDALONE ? SIM_CUT_OFF_STANDALONE
                                                             : SIM_CUT_OFF_NOT_STARTED;
        (void)rp_config_judge(&pod->config, sim_world_traits(pod->world, pod->life_release),
                              world->spec.cluster.has_clustering_license, told->note);
    }
}

void sim_world_list_cut_offs(struct sim_world *world, struct sim_cut_off_list *list)
{
    list_pairs(world, list);
    list_alone(world, list);
}
