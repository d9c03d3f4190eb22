/* Announcements and what becomes of them: single-flight, outcome-accounting, retry-budget,
 * mismatch-stops-attempt; of transfer-budget and cancel-stops-work, that no pull goes on when nothing is left to fetch. */
#include "protocol/limits.h"
#include "protocol/replication/fetch_client.h"
#include "protocol/replication/puller.h"
#include "protocol/wire/path.h"
#include "sim/checkers/files/files.h"
#include "sim/checkers/transfer/transfer.h"

/* State for a life of a pod. */
struct history {
    uint64_t announced[RP_ANNOUNCE_STOPPED + 1];
    uint64_t ended[RP_PULL_OUTCOME_COUNT];
};

/* ---- Paths and pulls -------------------------------------------------------------------------- */

static struct check_path *path_open(struct check_pod *pod, struct rp_view text)
{
    const struct sim_path *path = sim_paths_get(pod->checks->paths, text);
    struct check_path *record = sim_dense_get(&pod->process.paths, path->number);
    if (record == NULL) {
        record = sim_allocate(&pod->memory.alloc, sizeof *record);
        record->path = path->text;
        sim_dense_put(&pod->memory.alloc, &pod->process.paths, path->number, record);
    }
    return record;
}

/* Older releases register hashes that are none: of those, as much as there is room for. */
static void copy_hash(char hash_out[RP_SHA256_HEX], struct rp_view sha256)
{
    memset(hash_out, 0, RP_SHA256_HEX);
    sha256.length_bytes = sha256.length_bytes < RP_SHA256_HEX ? sha256.length_bytes : RP_SHA256_HEX;
    rp_view_copy(hash_out, sha256);
}

static bool has_hash(const struct check_pull *pull, struct rp_view sha256)
{
    char copy[RP_SHA256_HEX];
    copy_hash(copy, sha256);
    return memcmp(pull->sha256, copy, RP_SHA256_HEX) == 0;
}

static struct check_pull *pull_of_version(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pulls(pod, seen->path);
    while (pull != NULL && !(pull->lsn == seen->lsn && has_hash(pull, seen->sha256))) {
        pull = pull->next;
    }
    return pull;
}

/* How many of the path wait in the queue: a successor of a pull under way does not. */
static uint64_t waiting_of(const struct check_path *record)
{
    return record->pulls == NULL ? record->owed_count : 0;
}

static void recount(struct check_pod *pod, struct check_path *record, uint64_t waited)
{
    uint64_t waiting = waiting_of(record);
    check_queue_recount(pod, record, waited, waiting);
    pod->process.waiting_count += waiting - waited;
}

/* ---- Announcements and outcomes --------------------------------------------------------------- */

static void on_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull != NULL && check_traits(pod)->pull_membership == RP_PULL_MEMBERSHIP_HEARD) {
        pull->is_deleted = true;
    }
}

static void on_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value > RP_ANNOUNCE_STOPPED) {
        check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "announced/unknown-result",
                      "the announcement of %.*s has an unknown result", CHECK_TEXT(seen->path));
        return;
    }
    struct history *history = pod->process_state[CHECK_PULL];
    history->announced[seen->value] += 1;
    if (seen->value == RP_ANNOUNCE_QUEUED || seen->value == RP_ANNOUNCE_REPLACED) {
        struct check_path *record = path_open(pod, seen->path);
        uint64_t waited = waiting_of(record);
        check_queue_resized(pod, record, seen->size_bytes, waited);
        record->owed_count += 1;
        pod->process.owed_count += 1;
        recount(pod, record, waited);
    } else if (seen->value == RP_ANNOUNCE_DUPLICATE) {
        /* behaviour.md 7.8: a deletion ends the pull, so that one does not fetch what is registered under the name
         * again. */
        const struct check_path *record = check_path_find(pod, seen->path);
        if (record != NULL && record->owed_count == 1 && record->pulls != NULL &&
            record->pulls->is_deleted) {
            check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "announced/duplicate-of-nothing",
                          "%.*s is skipped as a duplicate of a cancelled download",
                          CHECK_TEXT(seen->path));
        }
    }
}

static void on_unchanged(struct check_pod *pod, const struct rp_observation *seen)
{
    struct history *history = pod->process_state[CHECK_PULL];
    history->announced[RP_ANNOUNCE_QUEUED] += seen->value;
    history->ended[RP_PULL_PRESENT] += seen->value;
}

static void on_pull_paused(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = pull_of_version(pod, seen);
    if (pull == NULL || pull->is_paused) {
        check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "pull-paused/not-active",
                      "a download of %.*s pauses, but none is in progress", CHECK_TEXT(seen->path));
        return;
    }
    check_queue_changes(pod, pull, -1);
    pod->process.active_count -= 1;
    pod->process.retry_count -= pull->is_retry;
    /* The backoff begins once the partial file is discarded. */
    pull->try_ended_clock_ns = check_clock(pod);
    pull->is_paused = true;
    pull->is_retry = false;
}

static void on_pull_goes_on(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = pull_of_version(pod, seen);
    check_reached(pod, SIM_PROP_SINGLE_FLIGHT);
    if (pull == NULL || !pull->is_paused) {
        check_violate(pod, SIM_PROP_SINGLE_FLIGHT, "pull-begin/not-paused",
                      "a download of %.*s resumes without having paused", CHECK_TEXT(seen->path));
        return;
    }
    check_queue_changes(pod, pull, 1);
    pod->process.active_count += 1;
    pod->process.retry_count += 1;
    pull->is_paused = false;
    pull->is_retry = true;
}

/* behaviour.md 7.8: nothing is begun for a version that the node's manifest has lost. */
static void check_wanted(struct check_pod *pod, const struct check_pull *pull, struct rp_view path)
{
    if (check_traits(pod)->pull_membership != RP_PULL_MEMBERSHIP_HEARD) {
        return;
    }
    /* behaviour.md 12.1: a pull of a merged source carries the index of the merge. No callback ends it when the
     * manifest forgets that merge. */
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (rp_manifest_forgotten_index(manifest) >= pull->lsn && check_entry(pod, path) == NULL &&
        rp_manifest_last_deletion(manifest, path) == NULL) {
        return;
    }
    const struct rp_file_entry *source = rp_manifest_replaced(manifest, path);
    const struct rp_file_entry *entry =
        source != NULL && source->lsn == pull->lsn ? source : check_entry(pod, path);
    if (entry == NULL || !has_hash(pull, entry->sha256)) {
        check_violate(pod, SIM_PROP_CANCEL_STOPS_WORK, "pull/obsolete",
                      "the node downloads a version of %.*s that is no longer in the manifest",
                      CHECK_TEXT(path));
    }
}

static void on_pull_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value2 > 0) {
        on_pull_goes_on(pod, seen);
        return;
    }
    struct check_path *record = path_open(pod, seen->path);
    check_require(pod, SIM_PROP_SINGLE_FLIGHT, record->pulls == NULL, "pull-begin",
                  "a second download of %.*s begins while one is in progress",
                  CHECK_TEXT(seen->path));
    if (record->owed_count == 0) {
        check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "pull-begin/not-announced",
                      "a download of %.*s begins without an announcement", CHECK_TEXT(seen->path));
    }
    struct check_pull *pull = sim_allocate(&pod->memory.alloc, sizeof *pull);
    pull->lsn = seen->lsn;
    copy_hash(pull->sha256, seen->sha256);
    check_wanted(pod, pull, seen->path);
    pull->began_ns = check_now(pod->checks);
    pull->size_bytes = seen->size_bytes < 0 ? 0 : (uint64_t)seen->size_bytes;
    pull->is_doubtful = check_has_disk_fault(pod);
    uint64_t waited = waiting_of(record);
    const bool has_turn =
        !record->has_successor; /* A successor continues the turn of its predecessor. */
    record->has_successor = false;
    if (has_turn) {
        check_queue_begins(pod, record, waited != 0);
    }
    pull->next = record->pulls;
    record->pulls = pull;
    check_queue_changes(pod, pull, 1);
    pod->process.begun_count += has_turn;
    pod->process.active_count += 1;
    recount(pod, record, waited);
}

static void pull_unlink(struct check_pod *pod, struct check_path *record, struct check_pull *pull)
{
    struct check_pull **link = &record->pulls;
    while (*link != pull) {
        link = &(*link)->next;
    }
    *link = pull->next;
    check_queue_changes(pod, pull, pull->is_paused ? 0 : -1);
    pod->process.active_count -= !pull->is_paused;
    pod->process.retry_count -= pull->is_retry;
    rp_release(&pod->memory.alloc, pull->dialed);
    rp_release(&pod->memory.alloc, pull);
}

static uint32_t attempt_max(struct check_pod *pod)
{
    uint32_t max = pod->config->replication_retry_max_attempts;
    return max == 0 ? 3 : max;
}

/* properties.md, retry-budget: exactly the configured attempts. A name that no store accepts may be given up
 * before, and so may a copy that cannot be hashed. */
static void check_attempts_used(struct check_pod *pod, const struct rp_observation *seen)
{
    uint64_t max = attempt_max(pod);
    const struct check_pull *pull = pull_of_version(pod, seen);
    bool may_be_unreadable = check_traits(pod)->copy_journal != RP_COPY_JOURNAL_NONE &&
                             pull != NULL && pull->attempt < seen->value2;
    bool is_early = seen->value == RP_PULL_FAILED && seen->value2 != max &&
                    rp_path_storable(seen->path) == RP_PATH_OK && !may_be_unreadable;
    if (is_early || seen->value2 > max) {
        check_violate(pod, SIM_PROP_RETRY_BUDGET, "pull-end/attempts",
                      "the download of %.*s ended after %llu attempts; the limit is %llu",
                      CHECK_TEXT(seen->path), (unsigned long long)seen->value2,
                      (unsigned long long)max);
    }
}

static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct history *history = pod->process_state[CHECK_PULL];
    check_require(pod, SIM_PROP_OUTCOME_ACCOUNTING,
                  seen->value < RP_PULL_OUTCOME_COUNT && seen->value != RP_PULL_NO_PEERS,
                  "pull-end/no-outcome",
                  "the download of %.*s ended with an outcome that is not counted",
                  CHECK_TEXT(seen->path));
    if (seen->value < RP_PULL_OUTCOME_COUNT) {
        history->ended[seen->value] += 1;
    }
    check_attempts_used(pod, seen);
    struct check_path *record = check_path_find(pod, seen->path);
    uint64_t waited = record == NULL ? 0 : waiting_of(record);
    if (record == NULL || record->owed_count == 0) {
        check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "pull-end/not-owed",
                      "%.*s has more download outcomes than announcements", CHECK_TEXT(seen->path));
    } else {
        record->owed_count -= 1;
        pod->process.owed_count -= 1;
    }
    if (record == NULL) {
        return;
    }
    struct check_pull *pull = pull_of_version(pod, seen);
    if (pull != NULL && seen->value2 > 0) {
        pull_unlink(pod, record, pull);
        record->has_successor =
            check_traits(pod)->dedup == RP_DEDUP_SUCCESSOR && record->owed_count > 0;
    }
    recount(pod, record, waited);
    if (record->owed_count == 0 && record->pulls == NULL) {
        rp_release(&pod->memory.alloc,
                   sim_dense_take(&pod->process.paths, check_path_number(pod, seen->path)));
    }
}

/* ---- Attempts and dials ----------------------------------------------------------------------- */

/* behaviour.md 7.3: first * 2^(k-1), capped, after attempt k. */
static rp_time_ns backoff_after(uint64_t attempt)
{
    rp_time_ns wait_ns = RP_BACKOFF_FIRST_NS;
    for (uint64_t k = 1; k < attempt && wait_ns < RP_BACKOFF_MAX_NS; k += 1) {
        wait_ns *= 2;
    }
    return wait_ns < RP_BACKOFF_MAX_NS ? wait_ns : RP_BACKOFF_MAX_NS;
}

/* Nine tenths: the node waits by its own clock, which may drift. */
static bool is_too_soon(const struct check_pod *pod, const struct check_pull *pull)
{
    rp_time_ns since_ns = check_now(pod->checks) - pull->try_ended_ns;
    return since_ns < backoff_after(pull->attempt) / 10 * 9;
}

/* Before each attempt the node looks whether the file is here by now, which takes as long as the disk
 * takes. */
static void on_called(struct check_pod *pod, enum sim_store_call call, struct rp_view path)
{
    struct check_pull *pull = call == SIM_STORE_CALL_STAT ? check_pull_of(pod, path) : NULL;
    if (pull != NULL && pull->attempt != 0 && pull->look_began_ns == 0 && !is_too_soon(pod, pull)) {
        pull->look_began_ns = check_clock(pod);
    }
}

static void on_absent(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = pull_of_version(pod, seen);
    if (pull != NULL && pull->look_began_ns != 0) {
        pull->look_took_ns = check_clock(pod) - pull->look_began_ns;
    }
}

/* And no longer: the delay doubles, so a wrong power of two shows. Answers of new peers may be waited
 * for, and the disk; and a worker, by a pull that gave its own back. */
#define LATE_NS (RP_GREETING_TIMEOUT_NS + 200 * RP_NS_PER_MS)

static bool is_too_late(struct check_pod *pod, const struct check_pull *pull)
{
    rp_time_ns now_ns = check_clock(pod);
    bool is_held_up = sim_store_held_up_until(sim_pod_store(pod->pod)) >= pull->try_ended_ns;
    rp_time_ns due_ns = pull->try_ended_clock_ns + backoff_after(pull->attempt);
    /* The backoff begins after the last write has ended and the staged file is closed or removed. In `current`, that
     * write may still have to replace an earlier staged file. */
    due_ns += (check_traits(pod)->dedup == RP_DEDUP_VERSION ? 4 : 2) *
              sim_store_longest_call(sim_pod_store(pod->pod));
    /* behaviour.md 7.6: before that, the node may sample each of the other peers. */
    for (size_t cursor = 0;
         pull->may_sample && rp_node_next_listed(sim_pod_node(pod->pod), &cursor) != NULL;) {
        due_ns += RP_SOURCE_SAMPLE_NS;
    }
    if (pull->is_retry && pod->process.taken_ns > due_ns) {
        due_ns = pod->process.taken_ns;
    }
    /* A look that times out has no verdict, and the attempt follows at once. */
    rp_time_ns look_ns = pull->look_took_ns;
    if (look_ns == 0 && pull->look_began_ns != 0 &&
        now_ns - pull->look_began_ns >= pod->config->replication_fetch_timeout_ns) {
        look_ns = now_ns - pull->look_began_ns;
    }
    /* behaviour.md 7.3: a try can wait for its turn, and then yield to partial downloads without a dial (7.6). */
    is_held_up |= check_traits(pod)->source_choice == RP_SOURCE_FASTEST_FIRST &&
                  pull->dial_count < pull->candidate_count &&
                  sim_store_staged_count(sim_pod_store(pod->pod)) > 0;
    return !is_held_up && !pod->process.is_stopping && now_ns > due_ns + look_ns + LATE_NS;
}

static void on_attempt(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = pull_of_version(pod, seen);
    if (pull == NULL) {
        return;
    }
    if (seen->value <= pull->attempt || seen->value > attempt_max(pod)) {
        check_violate(pod, SIM_PROP_RETRY_BUDGET, "attempt/number",
                      "attempt %llu of %.*s follows attempt %llu; the limit is %u",
                      (unsigned long long)seen->value, CHECK_TEXT(seen->path),
                      (unsigned long long)pull->attempt, attempt_max(pod));
    } else if (pull->attempt != 0 && is_too_soon(pod, pull)) {
        check_violate(pod, SIM_PROP_RETRY_BUDGET, "attempt/too-soon",
                      "attempt %llu of %.*s begins before the backoff has expired",
                      (unsigned long long)seen->value, CHECK_TEXT(seen->path));
    } else if (pull->attempt != 0 && is_too_late(pod, pull)) {
        check_violate(pod, SIM_PROP_RETRY_BUDGET, "attempt/too-late",
                      "attempt %llu of %.*s waits longer than the backoff",
                      (unsigned long long)seen->value, CHECK_TEXT(seen->path));
    }
    pull->attempt = seen->value;
    pull->peer_changes = pod->process.observed[RP_SEE_PEER].count;
    pull->alias_count = pod->process.observed[RP_SEE_ALIAS].count;
    pull->candidate_count = seen->value2;
    pull->dial_count = 0;
    pull->mismatch_count = 0;
    pull->is_verified = pull->may_sample = false;
    pull->try_ended_ns = check_now(pod->checks);
    pull->try_ended_clock_ns = check_clock(pod);
    pull->look_began_ns = pull->look_took_ns = 0;
}

bool check_pull_has_dialed(const struct check_pull *pull, struct rp_view peer_id)
{
    uint64_t peer = rp_table_hash(peer_id);
    for (uint64_t row = 0; row < pull->dial_count; row += 1) {
        if (pull->dialed[row] == peer) {
            return true;
        }
    }
    return false;
}

static void check_budget(struct check_pod *pod, struct check_pull *pull,
                         const struct rp_observation *seen)
{
    if (check_pull_has_dialed(pull, seen->peer_id)) {
        check_violate(pod, SIM_PROP_RETRY_BUDGET, "dial/twice",
                      "%.*s is asked twice in one attempt for %.*s", CHECK_TEXT(seen->peer_id),
                      CHECK_TEXT(seen->path));
    }
    *SIM_APPEND_IN(&pod->memory.alloc, pull->dialed, pull->dial_count, pull->dialed_max) =
        rp_table_hash(seen->peer_id);
    if (pull->dial_count > pull->candidate_count) {
        check_violate(pod, SIM_PROP_RETRY_BUDGET, "dial/over-candidates",
                      "%zu connections are opened to %llu possible sources of %.*s",
                      pull->dial_count, (unsigned long long)pull->candidate_count,
                      CHECK_TEXT(seen->path));
    }
}

/* properties.md, retry-budget: nobody whom the registry does not hold healthy, but the origin, and who
 * sent the beginning that the try goes on with. The candidates are those of the attempt's beginning; after
 * a change since then nothing is said. */
static void check_health(struct check_pod *pod, const struct check_pull *pull,
                         const struct rp_observation *seen)
{
    const struct rp_node *node = sim_pod_node(pod->pod);
    if (seen->value2 != 0 || node == NULL ||
        pod->process.observed[RP_SEE_PEER].count != pull->peer_changes ||
        rp_node_lists(node, seen->peer_id) == RP_PEER_HEALTHY) {
        return;
    }
    const struct rp_file_entry *entry = check_entry(pod, seen->path);
    /* Arc goes on pulling a replaced version, whose origin the manifest no longer has. */
    if (entry != NULL && entry->lsn != pull->lsn && check_traits(pod)->dedup != RP_DEDUP_VERSION) {
        return;
    }
    if (entry != NULL && !rp_view_equal(entry->origin_node_id, seen->peer_id)) {
        check_violate(pod, SIM_PROP_RETRY_BUDGET, "dial/unhealthy",
                      "%.*s is asked for %.*s but is neither its origin nor healthy",
                      CHECK_TEXT(seen->peer_id), CHECK_TEXT(seen->path));
    }
}

/* behaviour.md 7.4 */
static uint32_t mismatch_max(const struct check_pod *pod)
{
    return check_traits(pod)->after_mismatch == RP_MISMATCH_ASKS_THREE ? 3 : 1;
}

static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    /* The candidates are chosen when the attempt begins. An alias that the node takes later was a peer's name then. */
    const bool is_renamed =
        pull != NULL && pull->alias_count != pod->process.observed[RP_SEE_ALIAS].count;
    if (!is_renamed && rp_view_equal(seen->peer_id, sim_pod_goes_by(pod->pod))) {
        check_violate(pod, SIM_PROP_RETRY_BUDGET, "dial/self", "the node asks itself for %.*s",
                      CHECK_TEXT(seen->path));
    }
    if (pull == NULL) {
        return;
    }
    check_reached(pod, SIM_PROP_RETRY_BUDGET);
    check_health(pod, pull, seen);
    check_wanted(pod, pull, seen->path);
    if (pull->is_verified && pull->is_published) {
        check_violate(pod, SIM_PROP_TRANSFER_BUDGET, "dial/after-success",
                      "%.*s is asked for %.*s after the download has succeeded",
                      CHECK_TEXT(seen->peer_id), CHECK_TEXT(seen->path));
    }
    pull->is_verified = false;
    pull->has_resumed = seen->value2 != 0;
    if (pull->mismatch_count >= mismatch_max(pod) && seen->value == pull->attempt) {
        check_violate(pod, SIM_PROP_MISMATCH_STOPS_ATTEMPT, "dial/after-mismatch",
                      "%.*s is asked for %.*s after a checksum mismatch in the same attempt",
                      CHECK_TEXT(seen->peer_id), CHECK_TEXT(seen->path));
    }
    check_budget(pod, pull, seen);
}

static void on_fetch_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull == NULL) {
        return;
    }
    pull->try_ended_ns = check_now(pod->checks);
    pull->try_ended_clock_ns = check_clock(pod);
    pull->is_verified = seen->value == RP_FETCH_OK;
    pull->may_sample = check_traits(pod)->source_choice == RP_SOURCE_FASTEST_FIRST &&
                       seen->value2 > 0 && seen->value != RP_FETCH_CHECKSUM_MISMATCH;
    if (seen->value == RP_FETCH_CHECKSUM_MISMATCH && pull->has_resumed &&
        check_traits(pod)->resume == RP_RESUME_PART_AT_ONCE) {
        pull->dial_count -=
            1; /* The partial file is blamed, so the same peer is asked once more. */
    } else if (seen->value == RP_FETCH_CHECKSUM_MISMATCH) {
        check_reached(pod, SIM_PROP_MISMATCH_STOPS_ATTEMPT);
        pull->mismatch_count += 1;
    }
}

/* ---- At rest ---------------------------------------------------------------------------------- */

static void compare(struct check_pod *pod, const char *counter, uint64_t counted, uint64_t seen)
{
    if (counted != seen) {
        check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "rest/counters",
                      "the counter %s is %llu; expected %llu", counter, (unsigned long long)counted,
                      (unsigned long long)seen);
    }
}

/* The counters of an idle node against the history. */
static void rest(struct check_pod *pod, struct check_idle *rest)
{
    const struct history *history = pod->process_state[CHECK_PULL];
    const struct rp_pull_counters *counters = &rest->inspection.puller;
    if (!rest->inspection.is_idle) {
        return;
    }
    if (pod->process.owed_count != 0) {
        check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "rest/owed",
                      "%llu accepted announcements have no outcome",
                      (unsigned long long)pod->process.owed_count);
    }
    compare(pod, "enqueued", counters->enqueued,
            history->announced[RP_ANNOUNCE_QUEUED] + history->announced[RP_ANNOUNCE_REPLACED]);
    compare(pod, "skipped_self", counters->skipped_self, history->announced[RP_ANNOUNCE_SELF]);
    compare(pod, "skipped_dup", counters->skipped_dup, history->announced[RP_ANNOUNCE_DUPLICATE]);
    compare(pod, "dropped", counters->dropped,
            history->announced[RP_ANNOUNCE_DROPPED] + history->ended[RP_PULL_DROPPED]);
    compare(pod, "pulled", counters->pulled, history->ended[RP_PULL_PULLED]);
    compare(pod, "skipped_local", counters->skipped_local, history->ended[RP_PULL_PRESENT]);
    compare(pod, "failed", counters->failed, history->ended[RP_PULL_FAILED]);
    compare(pod, "cancelled", counters->cancelled, history->ended[RP_PULL_CANCELLED]);
    compare(pod, "obsolete", counters->obsolete, history->ended[RP_PULL_OBSOLETE]);
    compare(pod, "inflight_count", counters->inflight_count, 0);
    compare(pod, "queue_depth", counters->queue_depth, 0);
}

const struct checker checker_pull = {
    .process_bytes = sizeof(struct history),
    .on[RP_SEE_ANNOUNCED] = on_announced,
    .on[RP_SEE_UNCHANGED] = on_unchanged,
    .on[RP_SEE_FILE_DELETED] = on_deleted,
    .on[RP_SEE_PULL_BEGIN] = on_pull_begin,
    .on[RP_SEE_PULL_PAUSED] = on_pull_paused,
    .on[RP_SEE_ATTEMPT_BEGIN] = on_attempt,
    .on[RP_SEE_ABSENT] = on_absent,
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_FETCH_END] = on_fetch_end,
    .on[RP_SEE_PULL_END] = on_pull_end,
    .idle = rest,
    .called = on_called,
};
