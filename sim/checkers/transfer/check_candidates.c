/* Checks asks-every-peer: the last attempt of a failed pull has asked each peer that the node lists as healthy.
 *
 * The check counts dials, and ignores the node's own list of candidates. lists-members judges the registry. */
#include "protocol/base/error.h"
#include "protocol/replication/fetch_client.h"
#include "sim/checkers/files/files.h"
#include "sim/checkers/transfer/transfer.h"
#include "sim/cluster/world_state.h"
#include "sim/cluster/pod_memory.h"

/* State for one process. */
struct candidates_state {
    bool is_short_of_space; /* the disk was full, or the node removed a file that others replace */
    bool has_timed_out;     /* a fetch has run out of time */
    rp_time_ns io_error_ns; /* when the disk last reported an I/O error */
    struct rp_table mismatches; /* by path -> struct mismatch */
};

/* The last peer that sent wrong bytes for a version which has not arrived yet. */
struct mismatch {
    struct rp_view path;
    uint64_t lsn, sender;
    rp_time_ns at_ns;
};

/* ---- Reasons to skip a peer ------------------------------------------------------------------- */

static bool has_flushed(const struct check_pod *pod, struct rp_view path)
{
    const struct sim_version *version = sim_truth_older(CHECK_TRUTH(pod), path, NULL);
    while (version != NULL && version->origin_pod != sim_pod_number(pod->pod)) {
        version = sim_truth_older(CHECK_TRUTH(pod), path, version);
    }
    return version != NULL;
}

/* A node without catch-up has no barrier, so only a leader's commit index shows that it has replayed its log. */
static bool is_manifest_current(const struct check_pod *pod)
{
    if (pod->process.has_barrier || pod->config->is_replication_catchup_enabled ||
        check_traits(pod)->barrier != RP_BARRIER_READ_INDEX) {
        return pod->process.has_barrier || pod->process.has_caught_up;
    }
    const struct rp_consensus_status status = sim_pod_consensus_status(pod->pod);
    return pod->process.has_caught_up && status.has_leader && status.commit_index != 0 &&
           status.applied_index >= status.commit_index;
}

/* Returns true if the node may be unable to store the file now. It reserves space for another file (behaviour.md 12.1),
 * its copy may be newer than the version in its manifest (1.9, 7.3), or Arc cannot append to its part file (7.6). */
static bool is_fetch_deferred(const struct check_pod *pod, struct rp_view path,
                              bool may_have_seen_copy)
{
    const struct candidates_state *state = pod->process_state[CHECK_CANDIDATES];
    if (state->is_short_of_space && !pod->process.is_ready) {
        return true;
    }
    /* behaviour.md 7.6: the node could not keep the bytes of another slow download. */
    if (state->has_timed_out && check_traits(pod)->resume == RP_RESUME_SAME_PEER &&
        sim_store_staged_count(sim_pod_store(pod->pod)) >=
            check_traits(pod)->limits.partial_files) {
        return true;
    }
    if (check_traits(pod)->staging == RP_STAGING_PART_FILE &&
        check_disk_faults(pod).has_no_append) {
        return true;
    }
    bool may_have_copy =
        may_have_seen_copy || check_stored(pod, path) != NULL || check_store_is_exempt(pod, path);
    return may_have_copy && (!is_manifest_current(pod) || has_flushed(pod, path));
}

/* The fetch timeout also runs while the node opens its staging file, so a try can end before its dial. */
static bool may_have_lost_a_try(const struct check_pod *pod, const struct check_pull *pull)
{
    return check_now(pod->checks) - pull->try_ended_ns >=
           pod->config->replication_fetch_timeout_ns / 2;
}

/* A removal may end between the node's look at the file and its attempt. */
static void on_called(struct check_pod *pod, enum sim_store_call call, struct rp_view path)
{
    struct check_pull *pull = call == SIM_STORE_CALL_STAT ? check_pull_of(pod, path) : NULL;
    if (pull != NULL) {
        pull->may_have_seen_copy |= check_stored(pod, path) != NULL;
    }
}

/* A check that fails reports the file as absent at the moment of the error. */
static void on_absent(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct candidates_state *state = pod->process_state[CHECK_CANDIDATES];
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull != NULL) {
        pull->may_have_seen_copy |= state->io_error_ns == check_now(pod->checks);
    }
}

static void on_attempt(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull != NULL) {
        pull->may_skip_peers = seen->value >= pod->config->replication_retry_max_attempts &&
                               is_fetch_deferred(pod, seen->path, pull->may_have_seen_copy);
        pull->may_have_seen_copy = false;
    }
}

static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull == NULL) {
        return;
    }
    pull->may_skip_peers |= may_have_lost_a_try(pod, pull);
    /* behaviour.md 7.4: a peer that keeps sending wrong bytes would end every attempt that begins with it. */
    const struct candidates_state *state = pod->process_state[CHECK_CANDIDATES];
    const struct mismatch *last = rp_table_get(&state->mismatches, seen->path);
    if (last != NULL && pull->dial_count == 0 && pull->candidate_count > 1 &&
        !pull->may_skip_peers && last->lsn == pull->lsn &&
        last->sender == rp_table_hash(seen->peer_id) &&
        !sim_pod_lacked_memory_since(pod->pod, last->at_ns)) {
        check_violate(pod, SIM_PROP_ASKS_EVERY_PEER, "dial/mismatch-first",
                      "the download of %.*s first asks %.*s, which last sent corrupt data",
                      CHECK_TEXT(seen->path), CHECK_TEXT(seen->peer_id));
    }
}

/* A wrong checksum ends the attempt, but `current` asks that peer last from then on (behaviour.md 7.4). A download
 * that ran out of time, here or at the peer, ends it too, because it will be resumed at the same peer (7.6). */
static void on_fetch_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull == NULL || seen->value == RP_FETCH_OK) {
        return;
    }
    const struct rp_traits *traits = check_traits(pod);
    uint64_t peer = rp_table_hash(seen->peer_id);
    struct candidates_state *state = pod->process_state[CHECK_CANDIDATES];
    state->has_timed_out |= seen->error == RP_ERR_TIMEOUT || seen->error == RP_ERR_CANCELLED;
    if (seen->value == RP_FETCH_CHECKSUM_MISMATCH) {
        pull->may_skip_peers |=
            traits->after_mismatch != RP_MISMATCH_DEMOTES_PEER || peer != pull->mismatch_sender;
        pull->mismatch_sender = peer;
        if (traits->after_mismatch == RP_MISMATCH_DEMOTES_PEER) {
            struct mismatch *last =
                check_record(&state->mismatches, &pod->memory.alloc, seen->path, sizeof *last);
            last->lsn = pull->lsn;
            last->sender = peer;
            last->at_ns = check_now(pod->checks);
        }
    } else if (seen->error == RP_ERR_TIMEOUT || seen->error == RP_ERR_CANCELLED ||
               (seen->value2 > 0 &&
                rp_view_is(seen->code, rp_fetch_class_name(RP_FETCH_CLASS_BODY_STREAM)))) {
        pull->may_skip_peers |= traits->resume == RP_RESUME_SAME_PEER && peer == pull->sender;
    }
}

static void on_store_failed(struct check_pod *pod, const struct rp_observation *seen)
{
    struct candidates_state *state = pod->process_state[CHECK_CANDIDATES];
    state->is_short_of_space |= seen->error == RP_ERR_NO_SPACE;
    if (seen->error == RP_ERR_IO) {
        state->io_error_ns = check_now(pod->checks);
    }
}

static void on_removed(struct check_pod *pod, const struct rp_observation *seen)
{
    struct candidates_state *state = pod->process_state[CHECK_CANDIDATES];
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, seen->path);
    state->is_short_of_space |= rp_view_is(seen->code, "no room") ||
                                (!pod->process.is_ready && file != NULL &&
                                 (file->is_registered || file->departure == SIM_MERGED));
}

/* ---- The verdict ------------------------------------------------------------------------------ */

/* A request without a second MAC has no addressee, so one dial asks every name at that address. */
static bool was_asked(struct check_pod *pod, const struct check_pull *pull,
                      const struct rp_peer *peer)
{
    bool is_asked = check_pull_has_dialed(pull, peer->id);
    size_t cursor = 0;
    const struct rp_peer *other;
    while (!is_asked && check_traits(pod)->fetch_binding == RP_FETCH_BINDING_NONE &&
           (other = rp_node_next_listed(sim_pod_node(pod->pod), &cursor)) != NULL) {
        is_asked =
            rp_view_equal(other->address, peer->address) && check_pull_has_dialed(pull, other->id);
    }
    return is_asked;
}

static bool is_judged(struct check_pod *pod, const struct check_pull *pull, struct rp_view path)
{
    return pull != NULL && pull->attempt != 0 && !pull->may_skip_peers &&
           check_traits(pod)->candidates != RP_CANDIDATES_ORIGIN &&
           pull->peer_changes == pod->process.observed[RP_SEE_PEER].count &&
           sim_store_held_up_until(sim_pod_store(pod->pod)) < pull->began_ns &&
           !sim_pod_lacked_memory_since(pod->pod, pull->began_ns) &&
           !may_have_lost_a_try(pod, pull) && !is_fetch_deferred(pod, path, false);
}

static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct candidates_state *state = pod->process_state[CHECK_CANDIDATES];
    if (seen->value != RP_PULL_FAILED) {
        check_forget(&state->mismatches, seen->path);
        return;
    }
    const struct check_pull *pull = check_pull_of(pod, seen->path);
    if (!is_judged(pod, pull, seen->path)) {
        return;
    }
    check_reached(pod, SIM_PROP_ASKS_EVERY_PEER);
    size_t cursor = 0;
    const struct rp_peer *peer;
    while ((peer = rp_node_next_listed(sim_pod_node(pod->pod), &cursor)) != NULL) {
        if (peer->state == RP_PEER_HEALTHY && peer->address.length_bytes != 0 &&
            !rp_view_equal(peer->id, sim_pod_goes_by(pod->pod)) && !was_asked(pod, pull, peer)) {
            check_violate(pod, SIM_PROP_ASKS_EVERY_PEER, "pull-end/unasked",
                          "the download of %.*s failed without asking the healthy peer %.*s in its "
                          "last attempt",
                          CHECK_TEXT(seen->path), CHECK_TEXT(peer->id));
            return;
        }
    }
}

const struct checker checker_candidates = {
    .process_bytes = sizeof(struct candidates_state),
    .called = on_called,
    .on[RP_SEE_ABSENT] = on_absent,
    .on[RP_SEE_ATTEMPT_BEGIN] = on_attempt,
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_FETCH_END] = on_fetch_end,
    .on[RP_SEE_STORE_FAILED] = on_store_failed,
    .on[RP_SEE_REMOVED] = on_removed,
    .on[RP_SEE_PULL_END] = on_pull_end,
};
