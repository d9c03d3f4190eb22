/* Checks last-copy: committed rows stay on at least one disk. Also checks registers-all for the files that a stop
 * leaves unregistered. */
#include "protocol/registration/flush_note.h"
#include "protocol/limits.h"
#include "protocol/arc_models/manifest_staging.h"
#include "sim/checkers/files/files.h"
#include "sim/checkers/log/log.h"
#include "sim/cluster/fault_model.h"
#include "sim/truth/recover.h"

#define PAGE_MAX    256u
#define IDLE_MAX_NS (20 * RP_NS_PER_S)
/* Peers learn within this time that a process is stopping or has ended. */
#define NOTICE_NS (10 * RP_NS_PER_S)
/* A node waits for a second copy before it frees disk space. The checker demands only five sixths of that time,
 * because the node's clock may run fast. */
#define ROOM_WAIT_NS(pod) (check_traits(pod)->limits.second_copy_s * RP_NS_PER_S * 5 / 6)

static bool disk_has_version(struct check_pod *pod, const struct sim_version *version)
{
    return check_store_holds(pod, version->path, version->sha256);
}

static bool release_hands_over_files(const struct check_pod *pod)
{
    return check_traits(pod)->stop_order == RP_STOP_DRAINS_FIRST;
}

/* Returns true if a rewrite has replaced the version. */
static bool is_rewritten(const struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, version->path);
    const struct sim_version *later = file == NULL ? NULL : file->version;
    if (later == version || (later != NULL && later->undoing.cause != SIM_LOSS_NONE)) {
        return false;
    }
    const struct sim_rows *rows = version->parts[0];
    for (size_t row = rows->holder_count - 1; rows->holders[row] != version; row -= 1) {
        later = rows->holders[row];
        if (later->was_registered && !later->was_undone &&
            rp_view_equal(later->path, version->path)) {
            return true;
        }
    }
    return false;
}

/* In `current`, no pull can restore committed rows from the output of a merge that is not in force yet, or from a version
 * that a rewrite has replaced. */
static bool counts_as_copy(const struct check_pod *pod, const struct sim_version *version)
{
    return !release_hands_over_files(pod) ||
           !((sim_version_is_merge(version) && !version->was_registered) ||
             is_rewritten(pod, version));
}

/* The committed output of a merge keeps its staged name until the node has renamed it. */
static bool disk_has_staged_copy(struct check_pod *pod, const struct sim_version *version)
{
    if (!rp_release_can_stage(check_traits(pod)) || !sim_version_is_merge(version) ||
        !version->was_registered) {
        return false;
    }
    struct rp_buffer name;
    rp_buffer_init(&name, pod->checks->alloc, RP_FRAME_LENGTH_MAX);
    const bool is_stored = rp_staged_name(&name, version->path, version->sha256) == 0 &&
                           sim_store_verify(sim_pod_store(pod->pod), rp_buffer_view(&name),
                                            version->key, version->length_bytes);
    rp_buffer_clear(&name);
    return is_stored;
}

static bool disk_has_rows(struct check_pod *pod, const struct sim_rows *rows)
{
    size_t row = 0;
    while (
        row < rows->holder_count && !disk_has_staged_copy(pod, rows->holders[row]) &&
        !(disk_has_version(pod, rows->holders[row]) && counts_as_copy(pod, rows->holders[row]))) {
        row += 1;
    }
    return row < rows->holder_count;
}

/* Returns true if the disk of any pod except `excluded`, which may be NULL, has the rows. The pod need not be running. */
static bool exists_on_any_disk(const struct sim_checks *checks, const struct sim_rows *rows,
                               const struct check_pod *excluded)
{
    struct check_pod *pod = checks->pods;
    while (pod != NULL &&
           (pod == excluded || sim_pod_is_gone(pod->pod) || !disk_has_rows(pod, rows))) {
        pod = pod->next;
    }
    return pod != NULL;
}

/* ---- Graceful stops ------------------------------------------------------------------------------- */

/* State for one process. Times are true virtual time, unless noted otherwise. */
struct graceful_stop_state {
    /* `busy_ns` is the last time when the file handover was sending data or was blocked. `free_ns` is the last time
     * when peers could have fetched files at once. */
    rp_time_ns busy_ns, free_ns;
    bool has_used_its_time;
    /* The process's last copies were judged when its handover ended, since it learns nothing later. */
    bool has_decided;
    /* At the handover deadline, a successor could not join for lack of a quorum. */
    bool was_stranded;
    bool had_taker; /* when the stop began, a peer could take the files */
    /* The paths whose removal began while a merged file was damaged unnoticed. */
    struct check_marks misled;
    /* The paths of which a fault has damaged or removed a running peer's copy during this stop. */
    struct check_marks damaged_meanwhile;
};

/* Rows that a process could confirm when it ended. The state for the cluster is a table of them, by their address. */
struct confirmable_rows {
    struct rp_view key;
    rp_time_ns until_ns; /* a stop that began before this time may rely on that copy */
};

/* State for a pod's volume. */
struct volume_state {
    /* A last copy that the stop could not hand over, because no successor could join; or NULL. The next process resets it. */
    const struct sim_version *version;
    rp_time_ns
        changed_ns; /* when a fault last damaged it, or it was replaced; kept across processes */
};

static rp_time_ns started_ns(const struct check_pod *pod)
{
    return pod->process.observed[RP_SEE_STARTED].at_ns;
}

static rp_time_ns stop_began_ns(const struct check_pod *pod)
{
    return pod->process.observed[RP_SEE_STOP_BEGIN].at_ns;
}

/* Returns true if `other` was already stopping when the stop of `pod` began. */
static bool began_stopping_earlier(const struct check_pod *other, const struct check_pod *pod)
{
    return other->process.is_open && other->process.is_stopping &&
           stop_began_ns(other) <= stop_began_ns(pod);
}

/* behaviour.md 13.4: returns true if the stopping `pod` may rely on what `peer` says of its copies. */
static bool can_confirm_copies(const struct check_pod *peer, const struct check_pod *pod)
{
    return peer != pod && peer->process.is_open && release_hands_over_files(peer) &&
           peer->config->is_replication_enabled && !began_stopping_earlier(peer, pod);
}

static void record_volume_change(struct check_pod *pod)
{
    ((struct volume_state *)pod->state[CHECK_COPIES])->changed_ns = check_now(pod->checks);
}

/* No verification can foresee this damage. The peer may notice it too late for its last answer, so the mark outlasts that. */
static void on_damaged(struct check_pod *holder, struct rp_view path)
{
    record_volume_change(holder);
    for (struct check_pod *pod = holder->checks->pods; pod != NULL; pod = pod->next) {
        if (pod->process.is_open && pod->process.is_stopping && can_confirm_copies(holder, pod)) {
            struct graceful_stop_state *stop = pod->process_state[CHECK_COPIES];
            check_marks_set(pod, &stop->damaged_meanwhile, path, 1);
        }
    }
}

static void on_put(struct check_pod *holder, struct rp_view path)
{
    if (check_stored_version(holder, path) == NULL) {
        on_damaged(holder, path);
    }
}

static bool was_copy_damaged_meanwhile(const struct check_pod *pod, const struct sim_rows *rows)
{
    const struct graceful_stop_state *stop = pod->process_state[CHECK_COPIES];
    size_t row = 0;
    while (row < rows->holder_count &&
           check_marks_get(pod, &stop->damaged_meanwhile, rows->holders[row]->path) == 0) {
        row += 1;
    }
    return row < rows->holder_count;
}

/* Returns true if a running process would report a copy of the rows, because it has not noticed the damage. */
static bool claims_damaged_copy(const struct check_pod *pod, const struct sim_rows *rows)
{
    for (size_t row = 0; pod->process.is_open && row < rows->holder_count; row += 1) {
        struct rp_view path = rows->holders[row]->path;
        if (check_store_is_exempt(pod, path) &&
            check_store_damage(pod, path)->at_ns >= started_ns(pod)) {
            return true;
        }
    }
    return false;
}

/* Returns true if a client has flushed other rows over the copy on `other` since the stop began. That flush is about to
 * replace the file in force, or the stand-in that `pod` holds. */
static bool was_copy_flushed_over(struct check_pod *pod, struct check_pod *other,
                                  const struct sim_rows *rows)
{
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        struct rp_view path = rows->holders[row]->path;
        const struct sim_version *shown = check_stored_version(other, path);
        if (shown != NULL && shown->source_count == 0 && !shown->was_registered &&
            shown->parts[0]->promised_ns >= stop_began_ns(pod) &&
            (check_is_committed(pod, rows->holders[row]) ||
             disk_has_version(pod, rows->holders[row]))) {
            return true;
        }
    }
    return false;
}

/* Returns the node with the oldest running stop that may have relied on the pod's copies, or NULL. */
static struct check_pod *find_relying_node(const struct check_pod *peer)
{
    struct check_pod *first = NULL;
    for (struct check_pod *pod = peer->checks->pods; pod != NULL; pod = pod->next) {
        if (pod->process.is_open && pod->process.is_stopping && can_confirm_copies(peer, pod) &&
            (first == NULL || stop_began_ns(pod) < stop_began_ns(first))) {
            first = pod;
        }
    }
    return first;
}

/* Records the rows that an ending process may have confirmed to a stopping node, since its volume may go with it. */
static void record_confirmable_rows(struct check_pod *ended)
{
    struct sim_checks *checks = ended->checks;
    struct check_pod *pod = find_relying_node(ended);
    const rp_time_ns until_ns =
        ended->process.is_stopping ? stop_began_ns(ended) : check_now(checks) + 1;
    const struct sim_version *version;
    size_t cursor = 0;
    while (pod != NULL && (version = sim_truth_next_version(CHECK_TRUTH(pod), &cursor)) != NULL) {
        for (size_t part = 0; part < version->part_count; part += 1) {
            const struct sim_rows *rows = version->parts[part];
            uintptr_t key = (uintptr_t)rows;
            if (rows->holders[0] == version &&
                (disk_has_rows(ended, rows) || claims_damaged_copy(ended, rows) ||
                 was_copy_flushed_over(pod, ended, rows))) {
                struct confirmable_rows *known = check_record(
                    checks->state[CHECK_COPIES], checks->alloc, CHECK_KEY(key), sizeof *known);
                known->until_ns = until_ns > known->until_ns ? until_ns : known->until_ns;
            }
        }
    }
}

/* Returns true if a peer that had the rows has exited during this stop. */
static bool has_holder_exited(const struct check_pod *pod, const struct sim_rows *rows)
{
    uintptr_t key = (uintptr_t)rows;
    const struct confirmable_rows *known =
        rp_table_get(pod->checks->state[CHECK_COPIES], CHECK_KEY(key));
    return known != NULL && known->until_ns > stop_began_ns(pod);
}

/* Returns true if the node may stop although it holds these rows. A node that hands over its files must not rely on
 * a copy on a peer that began to stop earlier. After the verification period it may trust two unverified copies
 * (behaviour.md 13.4). */
static bool may_stop_while_holding_rows(struct check_pod *pod, const struct sim_rows *rows)
{
    unsigned claim_count = 0;
    if (!release_hands_over_files(pod)) {
        return exists_on_any_disk(pod->checks, rows, pod);
    }
    for (struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if (other == pod || sim_pod_is_gone(other->pod) || began_stopping_earlier(other, pod)) {
            continue;
        }
        if (disk_has_rows(other, rows) || was_copy_flushed_over(pod, other, rows)) {
            return true;
        }
        claim_count += can_confirm_copies(other, pod) && claims_damaged_copy(other, rows);
    }
    return (claim_count >= 2 && sim_model_has_awaited_verification(pod->pod)) ||
           has_holder_exited(pod, rows) || was_copy_damaged_meanwhile(pod, rows);
}

/* Nobody fetches a version that a rewrite has replaced, or a merge source that the manifest has forgotten. If such
 * a source is the last copy, the result lists the merged file as lost. */
static bool is_fetchable(struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, version->path);
    return file != NULL && file->version == version &&
           (file->is_registered ||
            (file->departure == SIM_MERGED && !check_delete_is_forgotten(pod, file)));
}

static bool holds_last_copy(struct check_pod *pod, const struct sim_version *version)
{
    if (version == NULL || (release_hands_over_files(pod) && !is_fetchable(pod, version))) {
        return false;
    }
    size_t part = 0;
    while (part < version->part_count && (!sim_rows_must_be_retained(version->parts[part]) ||
                                          may_stop_while_holding_rows(pod, version->parts[part]))) {
        part += 1;
    }
    return part < version->part_count;
}

/* Only its note tells a flush under a reused name from an outdated copy (behaviour.md 2). */
static bool is_owed_with_note(struct check_pod *pod, const struct sim_version *version)
{
    char bytes[RP_FLUSH_NOTE_NAME_BYTES];
    if (!check_forgotten_is_owed(pod, version)) {
        return false;
    }
    rp_flush_note_name(&(struct rp_file_record){.path = version->path, .sha256 = version->sha256},
                       bytes);
    const struct rp_view name = rp_view_make(bytes, sizeof bytes);
    return check_stored(pod, name) != NULL && check_store_damage(pod, name) == NULL;
}

static bool is_flushed_but_unregistered(struct check_pod *pod, const struct sim_version *version)
{
    return version != NULL && version->source_count == 0 && version->part_count == 1 &&
           !version->parts[0]->is_committed &&
           (!version->has_others || is_owed_with_note(pod, version)) &&
           !rp_view_is(sim_pod_role(pod->pod), "reader") &&
           !check_store_is_exempt(pod, version->path) && !check_forgotten_is_excused(pod, version);
}

static void on_stop_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct graceful_stop_state *stop = pod->process_state[CHECK_COPIES];
    (void)seen;
    stop->busy_ns = check_now(pod->checks);
    stop->had_taker = sim_recover_has_taker(pod->checks->world, pod->pod);
}

/* Returns true if all nodes would fetch any file at once: they run `current`, reach a leader, and are idle.
 * A hostile node that has run during this stop may have misled the handover. */
static bool can_peers_fetch_at_once(struct check_pod *pod)
{
    struct sim_world *world = pod->checks->world;
    for (struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if (sim_pod_was_hostile(other->pod) &&
            (other->process.is_open || other->ended_ns >= stop_began_ns(pod))) {
            return false;
        }
        if (other->process.is_open &&
            (other->process.active_count > 0 || !release_hands_over_files(other) ||
             !check_has_catchup(other) ||
             !(sim_world_leader(world) == pod->pod ||
               sim_recover_reaches_leader(world, other->pod)))) {
            return false;
        }
    }
    return sim_world_leader(world) != NULL && sim_recover_has_joined_taker(world, pod->pod);
}

/* Samples at each heartbeat whether the handover is blocked. A fault between two samples only delays a fetch. */
static void on_heartbeat(struct check_pod *pod, const struct rp_observation *seen)
{
    struct graceful_stop_state *stop = pod->process_state[CHECK_COPIES];
    (void)seen;
    if (pod->process.is_handing_over && !can_peers_fetch_at_once(pod)) {
        stop->busy_ns = check_now(pod->checks);
    } else if (pod->process.is_handing_over) {
        stop->free_ns = check_now(pod->checks);
    }
}

static void on_serve_bytes(struct check_pod *pod, const struct rp_observation *seen)
{
    struct graceful_stop_state *stop = pod->process_state[CHECK_COPIES];
    stop->busy_ns = seen->value > 0 ? check_now(pod->checks) : stop->busy_ns;
}

/* Returns true if reaching the handover deadline does not excuse a loss: the handover had long been idle although
 * nothing blocked it, or a successor lacked a quorum. */
static bool reached_deadline_needlessly(const struct check_pod *pod)
{
    const struct graceful_stop_state *stop = pod->process_state[CHECK_COPIES];
    return stop->was_stranded ||
           (stop->has_used_its_time && stop->free_ns >= stop->busy_ns + IDLE_MAX_NS);
}

/* Returns true if a replacement pod started in time, but cannot join because graceful stops have left Raft without a
 * quorum. */
static bool is_successor_without_quorum(struct check_pod *pod)
{
    for (struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if (other->process.is_open && !other->process.is_stopping &&
            release_hands_over_files(other) && check_has_catchup(other) &&
            started_ns(other) + IDLE_MAX_NS <= check_now(pod->checks) &&
            sim_recover_could_serve(pod->checks->world, pod->pod, other->pod)) {
            return check_consensus_is_lost_gracefully(pod->checks);
        }
    }
    return false;
}

/* Reports a violation and returns true if the file's rows would be lost when the pod's disk is deleted with the pod. */
static bool report_if_file_left_behind(struct check_pod *pod, struct rp_view path)
{
    const struct sim_version *version = check_stored_version(pod, path);
    const struct graceful_stop_state *stop = pod->process_state[CHECK_COPIES];
    if (reached_deadline_needlessly(pod)) {
        if (!holds_last_copy(pod, version)) {
            return false;
        }
        if (stop->was_stranded) {
            ((struct volume_state *)pod->state[CHECK_COPIES])->version = version;
        } else {
            check_violate(
                pod, SIM_PROP_LAST_COPY, "stopped/idle",
                "the node stopped with the only copy of %.*s, although its peers were idle",
                CHECK_TEXT(path));
        }
        return true;
    }
    if (!stop->has_decided && holds_last_copy(pod, version)) {
        check_violate(pod, SIM_PROP_LAST_COPY, "stopped",
                      "the node stopped gracefully with the only copy of %.*s", CHECK_TEXT(path));
        return true;
    }
    if (check_flush_is_unheard_of(pod, path)) {
        check_violate(pod, SIM_PROP_REGISTERS_ALL, "stopped",
                      "the node stopped before its deadline without registering %.*s",
                      CHECK_TEXT(path));
        return true;
    }
    if (release_hands_over_files(pod) && is_flushed_but_unregistered(pod, version)) {
        check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "stopped",
                      "the node stopped before its deadline without registering %.*s, which an "
                      "earlier process flushed",
                      CHECK_TEXT(path));
        return true;
    }
    return false;
}

/* Returns true if the node stopped while it could still have handed over its files. Arc's releases have no handover
 * deadline, so for them this is true only if a peer could take the files. */
static bool stopped_before_deadline(struct check_pod *pod)
{
    const struct graceful_stop_state *stop = pod->process_state[CHECK_COPIES];
    return pod->process.handover_deadline_ns != 0
               ? !stop->has_used_its_time && pod->config->is_replication_enabled
               : stop->had_taker && sim_recover_has_taker(pod->checks->world, pod->pod);
}

static void check_files_left_behind(struct check_pod *pod)
{
    struct rp_view names[PAGE_MAX];
    struct rp_view cursor = rp_view_make(NULL, 0);
    for (size_t count = PAGE_MAX; count == PAGE_MAX;) {
        count = sim_store_names(sim_pod_store(pod->pod), cursor, names, PAGE_MAX);
        for (size_t row = 0; row < count; row += 1) {
            cursor = names[row];
            if (report_if_file_left_behind(pod, names[row])) {
                return;
            }
        }
    }
}

/* The files must be safe when the node decides so, even if a peer happens to fetch them before the node exits. */
static void judge_decision(struct check_pod *pod)
{
    struct graceful_stop_state *stop = pod->process_state[CHECK_COPIES];
    if (sim_pod_clock_ns(pod->pod) < pod->process.handover_deadline_ns &&
        pod->config->is_replication_enabled) {
        check_files_left_behind(pod);
        stop->has_decided = true;
    }
}

static void on_handover_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct graceful_stop_state *stop = pod->process_state[CHECK_COPIES];
    (void)seen;
    stop->has_used_its_time = sim_pod_clock_ns(pod->pod) >= pod->process.handover_deadline_ns;
    stop->was_stranded = stop->has_used_its_time &&
                         pod->config->shutdown_timeout_ns >= IDLE_MAX_NS &&
                         is_successor_without_quorum(pod);
    judge_decision(pod);
}

/* A node that asks to leave has ended its handover, whatever it reports. */
static void on_effect(struct check_pod *pod, enum sim_effect effect)
{
    if (effect == SIM_EFFECT_LEAVE) {
        judge_decision(pod);
    }
}

static void process_ends(struct check_pod *pod, bool is_crash)
{
    record_confirmable_rows(pod);
    if (!is_crash && pod->process.is_stopped &&
        (stopped_before_deadline(pod) || reached_deadline_needlessly(pod))) {
        check_files_left_behind(pod);
    }
}

static void process_begins(struct check_pod *pod)
{
    ((struct volume_state *)pod->state[CHECK_COPIES])->version = NULL;
}

/* A node that has waited in vain for a majority could do no more, so its rows count only if its volume then goes. */
static void on_disk_moved(struct check_pod *pod, struct check_pod *successor)
{
    struct volume_state *stranded = pod->state[CHECK_COPIES];
    if (stranded->version != NULL && successor == NULL &&
        !disk_has_version(pod, stranded->version)) {
        check_violate(pod, SIM_PROP_LAST_COPY, "stopped/no-majority",
                      "graceful stops left no majority to admit the node's replacement, and the "
                      "only copy of %.*s was lost with its volume",
                      CHECK_TEXT(stranded->version->path));
    }
    stranded->version = NULL;
    record_volume_change(pod);
}

/* ---- Removals ------------------------------------------------------------------------------------- */

/* Returns true if other nodes may believe that this pod has the rows. That includes a damaged copy of a running process,
 * and the former contents of a volume whose process has only just ended, because no node can know of either. */
static bool may_have_copy(struct check_pod *pod, const struct sim_rows *rows)
{
    const struct volume_state *volume = pod->state[CHECK_COPIES];
    const bool has_just_ended =
        pod->ended_ns != 0 && check_now(pod->checks) < pod->ended_ns + NOTICE_NS;
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        if ((pod->process.is_open || has_just_ended) &&
            check_store_is_exempt(pod, rows->holders[row]->path)) {
            return true;
        }
    }
    if (sim_pod_is_gone(pod->pod)) {
        return has_just_ended;
    }
    return (has_just_ended && volume->changed_ns >= pod->ended_ns) || disk_has_rows(pod, rows);
}

static bool do_peers_know_it_is_stopping(const struct check_pod *pod)
{
    return pod->process.is_open && pod->process.is_handing_over &&
           check_now(pod->checks) > stop_began_ns(pod) + NOTICE_NS;
}

/* Returns the version from which a chain of unregistered rewrites began, or `version` if it is not such a rewrite. */
static const struct sim_version *skip_unregistered_rewrites(const struct sim_version *version)
{
    while (!version->was_registered && version->source_count > 0 &&
           !sim_version_is_merge(version)) {
        version = version->sources[0];
    }
    return version;
}

/* Returns true if the pod has any version of a registered merged file with the rows. That includes a version that a
 * rewrite has just replaced, and the pod's own rewrite, which may lose to another. */
static bool has_merged_file(struct check_pod *pod, const struct sim_rows *rows, struct rp_view path)
{
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        const struct sim_version *holder = rows->holders[row];
        if (holder->source_count > 0 && skip_unregistered_rewrites(holder)->was_registered &&
            !rp_view_equal(holder->path, path) && disk_has_version(pod, holder)) {
            return true;
        }
    }
    return false;
}

/* behaviour.md 12.1: checks that a node was allowed to remove a merge source to free disk space. The source was
 * merged at `merged_ns`. */
static void check_merge_source_removal(struct check_pod *pod, const struct sim_rows *rows,
                                       struct rp_view path, rp_time_ns merged_ns)
{
    size_t peer_count = 0, holder_count = 0;
    /* Arc's compactors delete their inputs without naming the merge output, so this rule does not apply. */
    if (!release_hands_over_files(pod) ||
        rp_manifest_replaced(check_manifest_of(pod), path) == NULL ||
        !sim_rows_must_be_retained(rows) || may_have_copy(pod, rows) ||
        has_merged_file(pod, rows, path)) {
        return;
    }
    for (struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        peer_count += other != pod && other->process.has_caught_up;
        holder_count +=
            other != pod && !do_peers_know_it_is_stopping(other) && may_have_copy(other, rows);
    }
    if (holder_count == 0) {
        check_violate(pod, SIM_PROP_LAST_COPY, "room/stopping",
                      "the node removes %.*s although only stopping nodes have its rows",
                      CHECK_TEXT(path));
    } else if (holder_count == 1 && peer_count > 1 &&
               check_now(pod->checks) < merged_ns + ROOM_WAIT_NS(pod)) {
        check_violate(pod, SIM_PROP_LAST_COPY, "room/alone",
                      "the node removes %.*s without waiting, although only one node has its rows",
                      CHECK_TEXT(path));
    }
}

/* Returns true if a fault has damaged or removed a file that took the place of the one at `path`, and its node runs and
 * has not noticed yet. An unregistered rewrite has the successors of the version that it read, which may be older than
 * the rewrite. */
static bool is_successor_damaged_unnoticed(struct check_pod *pod, struct rp_view path,
                                           const struct sim_version *source)
{
    source = skip_unregistered_rewrites(source);
    const struct sim_rows *rows = source->parts[0];
    for (const struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        for (size_t row = rows->holder_count - 1; rows->holders[row] != source; row -= 1) {
            const struct sim_version *later = rows->holders[row];
            if (other->process.is_open && later->was_registered &&
                !rp_view_equal(later->path, path) && check_store_is_exempt(other, later->path)) {
                return true;
            }
        }
    }
    return false;
}

/* A slow disk may carry out a removal after the damage has been noticed. */
static void on_removal_requested(struct check_pod *pod, const struct rp_observation *seen)
{
    struct graceful_stop_state *state = pod->process_state[CHECK_COPIES];
    const struct sim_version *version = check_stored_version(pod, seen->path);
    bool is_misled = version != NULL && is_successor_damaged_unnoticed(pod, seen->path, version);
    check_marks_set(pod, &state->misled, seen->path, is_misled);
}

/* Returns true if a rollback has made the output of a merge wait again, and the merge was then given up. */
static bool is_output_taken_back(struct check_pod *pod, const struct sim_truth_file *file)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    return file != NULL && !file->is_registered && file->departure == SIM_UNDONE &&
           file->version != NULL && sim_version_is_merge(file->version) && manifest != NULL &&
           rp_manifest_deletion(manifest, file->path) != 0;
}

static void on_removed(struct check_pod *pod, struct rp_view path,
                       const struct sim_content *content)
{
    const struct sim_version *version = CHECK_SHOWN(pod, path, content);
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, path);
    const bool is_source = file != NULL && file->version == version && !file->is_registered &&
                           file->departure == SIM_MERGED;
    if (version == NULL || !counts_as_copy(pod, version) ||
        check_delete_is_untraced(pod, version) || is_output_taken_back(pod, file)) {
        return;
    }
    struct graceful_stop_state *state = pod->process_state[CHECK_COPIES];
    const bool was_misled = check_marks_get(pod, &state->misled, path) != 0;
    check_marks_set(pod, &state->misled, path, 0);
    for (size_t part = 0; part < version->part_count; part += 1) {
        const struct sim_rows *rows = version->parts[part];
        check_reached(pod, SIM_PROP_LAST_COPY);
        if (sim_rows_must_be_retained(rows) && !exists_on_any_disk(pod->checks, rows, NULL) &&
            !check_reconcile_has_written_off(pod, rows) && !was_misled &&
            !is_successor_damaged_unnoticed(pod, path, version)) {
            check_violate(pod, SIM_PROP_LAST_COPY, "vanished",
                          "the node removes %.*s although no other node has its rows",
                          CHECK_TEXT(path));
            return;
        }
        if (is_source) {
            check_merge_source_removal(pod, rows, path, file->delete_ns);
        }
    }
}

const struct checker checker_copies = {
    .process_bytes = sizeof(struct graceful_stop_state),
    .cluster_bytes = sizeof(struct rp_table),
    .pod_bytes = sizeof(struct volume_state),
    .on[RP_SEE_STOP_BEGIN] = on_stop_begin,
    .on[RP_SEE_REMOVED] = on_removal_requested,
    .on[RP_SEE_HEARTBEAT] = on_heartbeat,
    .on[RP_SEE_SERVE_BYTES] = on_serve_bytes,
    .on[RP_SEE_HANDOVER_END] = on_handover_end,
    .effect = on_effect,
    .process_begins = process_begins,
    .process_ends = process_ends,
    .disk_restored = record_volume_change,
    .disk_moved = on_disk_moved,
    .damaged = on_damaged,
    .put = on_put,
    .removed = on_removed,
};
