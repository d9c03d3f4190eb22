/* Checks the final state of every node against the properties `converges`, `becomes-ready` and, for files with the
 * wrong content, `intact-bytes`. */
#include "protocol/limits.h"
#include "sim/checkers/files/files.h"
#include "sim/checkers/common/converge.h"

/* Extra time, beyond `absent_peer_s`, that a node gets to ask its peers for lost files before it must be ready. */
#define SLACK_NS (60 * RP_NS_PER_S)

/* What a node knows about a corrupt local file: nothing, that a peer reported it, that it has yet to verify the file, or
 * that it found the damage itself. */
enum damage_state { DAMAGE_UNKNOWN, DAMAGE_REPORTED, DAMAGE_UNVERIFIED, DAMAGE_FOUND };

/* This checker's state for one process of a node. */
struct converge_process_state {
    struct check_marks damages; /* enum damage_state */
    struct check_marks
        displaced; /* files whose pull was dropped from a full queue between two attempts */
    rp_time_ns published_ns; /* when it last received a file */
    rp_time_ns barrier_ns;   /* when it first passed a read barrier, or 0 */
    uint64_t credit_bytes;   /* what it has sent, less the files that peers have reported since */
};

static enum damage_state damage_state_of_path(const struct check_pod *pod, struct rp_view path)
{
    const struct converge_process_state *state = pod->process_state[CHECK_CONVERGE];
    return (enum damage_state)check_marks_get(pod, &state->damages, path);
}

static void set_damage_state(struct check_pod *pod, struct rp_view path, enum damage_state damage)
{
    struct converge_process_state *state = pod->process_state[CHECK_CONVERGE];
    check_marks_set(pod, &state->damages, path, (uint8_t)damage);
}

static void on_serve_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct converge_process_state *state = pod->process_state[CHECK_CONVERGE];
    state->credit_bytes += seen->value;
}

/* behaviour.md 7.4: a peer reports that our copy has a wrong checksum by sending a fetch whose offset is the file
 * size. A node need not hash more bytes for such reports than it has sent. */
static void on_request_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct converge_process_state *state = pod->process_state[CHECK_CONVERGE];
    const struct rp_file_entry *entry = seen->value2 == 0 ? NULL : check_entry(pod, seen->path);
    if (entry == NULL || seen->value2 != (uint64_t)entry->size_bytes) {
        return;
    }
    const bool has_credit = state->credit_bytes >= seen->value2;
    state->credit_bytes = has_credit ? state->credit_bytes - seen->value2 : 0;
    if (has_credit && check_traits(pod)->presence == RP_PRESENT_VERIFIED &&
        pod->config->is_replication_enabled && check_stored(pod, entry->path) != NULL &&
        !check_store_holds(pod, entry->path, entry->sha256) &&
        damage_state_of_path(pod, entry->path) == DAMAGE_UNKNOWN) {
        set_damage_state(pod, entry->path, DAMAGE_REPORTED);
    }
}

static void on_file_absent(struct check_pod *pod, const struct rp_observation *seen)
{
    bool has_copy = check_stored(pod, seen->path) != NULL;
    set_damage_state(pod, seen->path, has_copy ? DAMAGE_FOUND : DAMAGE_UNKNOWN);
}

/* A file that found no place in the queue counts as missing until a rescan has verified it (behaviour.md 11). */
static void on_file_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value == RP_ANNOUNCE_DROPPED && check_traits(pod)->presence == RP_PRESENT_VERIFIED &&
        damage_state_of_path(pod, seen->path) == DAMAGE_UNKNOWN) {
        set_damage_state(pod, seen->path, DAMAGE_UNVERIFIED);
    }
}

static void on_file_present(struct check_pod *pod, const struct rp_observation *seen)
{
    if (damage_state_of_path(pod, seen->path) >= DAMAGE_UNVERIFIED) {
        set_damage_state(pod, seen->path, DAMAGE_UNKNOWN);
    }
}

static void on_file_published(struct check_pod *pod, const struct rp_observation *seen)
{
    struct converge_process_state *state = pod->process_state[CHECK_CONVERGE];
    if (seen->error == 0) {
        state->published_ns = check_now(pod->checks);
        set_damage_state(pod, seen->path, DAMAGE_UNKNOWN);
    }
}

static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct converge_process_state *state = pod->process_state[CHECK_CONVERGE];
    if (seen->value == RP_PULL_DROPPED) {
        check_marks_set(pod, &state->displaced, seen->path, 1);
    }
}

/* With `is_leaderless`, only a peer counts that needs no leader to serve the file: it has been in contact with one, and
 * has applied the registration. */
static bool peer_has_file(struct check_pod *pod, const struct sim_truth_file *file,
                          bool is_leaderless)
{
    for (const struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if (other != pod && sim_pod_state(other->pod) == SIM_POD_UP &&
            sim_world_can_talk(pod->pod, other->pod) &&
            sim_truth_holds(CHECK_TRUTH(pod), other->pod, file) &&
            (!is_leaderless ||
             (other->process.has_barrier && other->process.applied_index >= file->lsn))) {
            return true;
        }
    }
    return false;
}

/* Returns true if `origin_pod`, which wrote a file, is this pod, or is gone and so may have left its volume to this
 * pod. */
static bool pod_may_have_written_file(struct check_pod *pod, uint64_t origin_pod)
{
    const struct check_pod *origin = check_pod_by_number(pod->checks, origin_pod);
    return origin == pod || (origin != NULL && sim_pod_is_gone(origin->pod));
}

/* Returns true if the node overwrote the only copy and died before registering the new version. The version in the
 * manifest no longer exists then, and the file on the disk is not damaged. */
static bool is_only_copy_overwritten(struct check_pod *pod, const struct sim_truth_file *file,
                                     const struct sim_content *content)
{
    char sha256[RP_SHA256_HEX];
    if (peer_has_file(pod, file, false)) {
        return false;
    }
    sim_content_sha256(content, sha256);
    const struct sim_version *written =
        CHECK_VERSION(pod, file->path, rp_view_make(sha256, sizeof sha256));
    return written != NULL && pod_may_have_written_file(pod, written->origin_pod);
}

/* Returns true if the node found its copy corrupt or outdated, and cannot replace it: no reachable peer has the file,
 * or no leader can end the barrier (behaviour.md 7.3) or admit or update the peer that has it. The node then keeps the copy, and counts the file as missing. */
static bool is_known_damage_beyond_repair(struct check_pod *pod, const struct check_idle *idle,
                                          const struct sim_truth_file *file)
{
    bool awaits_leader = !idle->is_live && !pod->process.has_barrier && !pod->process.is_ready;
    return damage_state_of_path(pod, file->path) >= DAMAGE_UNVERIFIED &&
           (awaits_leader || !peer_has_file(pod, file, !idle->is_live));
}

/* Returns true if the disk has another version of the file for lack of a leader: an earlier one, because the node cannot
 * catch up, or its own newer one, which it cannot register. */
static bool differs_for_lack_of_leader(struct check_pod *pod, const struct check_idle *idle,
                                       const struct sim_truth_file *file,
                                       const struct sim_content *content)
{
    const struct sim_version *shown = idle->is_live ? NULL : CHECK_SHOWN(pod, file->path, content);
    if (!idle->is_live && pod->process.applied_index < file->lsn) {
        /* The node cannot learn which bytes are right, but a ready one must not take damage for its listed version. */
        return shown != NULL || !pod->process.is_ready || check_entry(pod, file->path) == NULL ||
               !check_has_catchup(pod) || damage_state_of_path(pod, file->path) == DAMAGE_FOUND;
    }
    if (shown == NULL) {
        return false;
    }
    return shown->was_registered ? !pod->process.has_barrier
                                 : pod_may_have_written_file(pod, shown->origin_pod);
}

static void check_missing_file(struct check_pod *pod, const struct check_idle *idle,
                               const struct sim_truth_file *file)
{
    if (damage_state_of_path(pod, file->path) == DAMAGE_REPORTED) {
        check_violate(pod, SIM_PROP_INTACT_BYTES, "rest/reported",
                      "the node has not verified %.*s after a peer reported a checksum mismatch",
                      CHECK_TEXT(file->path));
    }
    if (check_store_is_exempt(pod, file->path)) {
        return;
    }
    const struct sim_content *content = check_stored(pod, file->path);
    const struct sim_version *version = file->version;
    if (content != NULL && version != NULL && !sim_content_is_version(content, version) &&
        !is_only_copy_overwritten(pod, file, content) &&
        !is_known_damage_beyond_repair(pod, idle, file) &&
        !differs_for_lack_of_leader(pod, idle, file, content)) {
        check_violate(pod, SIM_PROP_INTACT_BYTES, "rest/visible",
                      "the content of %.*s does not match the manifest", CHECK_TEXT(file->path));
    }
    if (idle->is_live && peer_has_file(pod, file, false)) {
        check_violate(pod, SIM_PROP_CONVERGES, "rest/missing",
                      "%.*s is missing, although a running peer has it", CHECK_TEXT(file->path));
    }
}

static void check_log_caught_up(struct check_pod *pod, const struct rp_node_inspection *inspection)
{
    uint64_t last_index = sim_truth_last_index(CHECK_TRUTH(pod));
    if (!inspection->has_leader) {
        check_violate(pod, SIM_PROP_CONVERGES, "rest/no-leader",
                      "the node has no leader, although a majority of the voters is running");
    } else if (pod->process.applied_index < last_index) {
        check_violate(pod, SIM_PROP_CONVERGES, "rest/log-behind",
                      "the node has applied only %llu of %llu committed log entries",
                      (unsigned long long)pod->process.applied_index,
                      (unsigned long long)last_index);
    }
}

/* A node gives up a file only when every peer has denied having it, which a peer with an ambiguous address may not do. */
static bool may_any_pod_have_file(const struct check_pod *pod, const struct sim_truth_file *file)
{
    for (const struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if ((!sim_pod_is_gone(other->pod) && sim_truth_holds(CHECK_TRUTH(pod), other->pod, file)) ||
            (other != pod && sim_pod_is_up(other->pod) && sim_pod_shares_address(other->pod))) {
            return true;
        }
    }
    return false;
}

static void on_barrier_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct converge_process_state *state = pod->process_state[CHECK_CONVERGE];
    if (seen->error == 0 && state->barrier_ns == 0) {
        state->barrier_ns = check_now(pod->checks);
    }
}

/* Returns when the node began to wait for absent peers (behaviour.md 11): at its first barrier, its last change of
 * leader, or the end of a process, whichever came last. For a new node, only peers that are still down count. */
static rp_time_ns absent_peer_wait_start_ns(const struct check_pod *pod)
{
    bool is_new = !pod->process.has_caught_up;
    rp_time_ns since_ns = pod->process.observed[RP_SEE_LEADER].count > 0
                              ? pod->process.observed[RP_SEE_LEADER].at_ns
                              : sim_pod_life_began(pod->pod);
    for (const struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if (other->ended_ns > since_ns && !(is_new && sim_pod_is_up(other->pod))) {
            since_ns = other->ended_ns;
        }
    }
    const struct converge_process_state *state = pod->process_state[CHECK_CONVERGE];
    return state->barrier_ns > since_ns ? state->barrier_ns : since_ns;
}

/* properties.md, becomes-ready: a node waits only a limited time for files that no node has. It asks for them
 * when it has all others, and a failed pull of a merged file is followed by pulls of its sources. A pull that was
 * dropped from a full queue begins its attempts again. */
static bool has_all_existing_files(struct check_pod *pod, const struct check_idle *idle)
{
    const struct converge_process_state *state = pod->process_state[CHECK_CONVERGE];
    const struct sim_truth_file *file;
    rp_time_ns age_ns = check_now(pod->checks) - absent_peer_wait_start_ns(pod);
    if (idle->missing_count == 0) {
        return true;
    }
    uint64_t pull_count = 1, repeat_count = 0;
    for (size_t place = 0; (file = check_next_missing(pod, &place)) != NULL;) {
        if (may_any_pod_have_file(pod, file)) {
            return false;
        }
        if (rp_manifest_has_replaced_any(check_manifest_of(pod), file->path)) {
            pull_count = 2;
        }
        repeat_count += check_marks_get(pod, &state->displaced, file->path);
    }
    struct sim_converge converge;
    sim_world_converge(pod->checks->world, &converge);
    const rp_time_ns absent_ns = check_traits(pod)->limits.absent_peer_s * RP_NS_PER_S;
    return age_ns > absent_ns + SLACK_NS + (pull_count + repeat_count) * converge.backoffs_ns &&
           check_now(pod->checks) - state->published_ns > SLACK_NS &&
           check_traits(pod)->ready_rule == RP_READY_BARRIER_SETTLED;
}

static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    const struct rp_node_inspection *inspection = &idle->inspection;
    const struct sim_truth_file *file;
    for (size_t place = 0; (file = check_next_missing(pod, &place)) != NULL;) {
        check_missing_file(pod, idle, file);
    }
    if (!idle->is_live) {
        return;
    }
    check_log_caught_up(pod, inspection);
    check_require(pod, SIM_PROP_BECOMES_READY,
                  inspection->is_ready || !has_all_existing_files(pod, idle), "rest/not-ready",
                  "the node has every available file but is not ready");
    check_require(pod, SIM_PROP_CONVERGES, inspection->is_idle || !idle->is_late, "rest/not-idle",
                  "the node is still busy after the time allowed for convergence: %s",
                  inspection->pending_work != NULL ? inspection->pending_work : "periodic work");
}

const struct checker checker_converge = {
    .process_bytes = sizeof(struct converge_process_state),
    .on[RP_SEE_REQUEST_ACCEPTED] = on_request_accepted,
    .on[RP_SEE_SERVE_END] = on_serve_end,
    .on[RP_SEE_ANNOUNCED] = on_file_announced,
    .on[RP_SEE_ABSENT] = on_file_absent,
    .on[RP_SEE_PRESENT] = on_file_present,
    .on[RP_SEE_PUBLISHED] = on_file_published,
    .on[RP_SEE_PULL_END] = on_pull_end,
    .on[RP_SEE_BARRIER_END] = on_barrier_end,
    .idle = on_idle,
};
