/* Fetches, the puller's side: transfer-budget, exact-stream, ack-code-fixed; of resumed tries also retry-budget and
 * staging-discipline, of mismatches outcome-accounting.
 *
 * Under RP_DEDUP_NONE several pulls of a path may be under way; then nothing tells whose try it is,
 * and nothing is said. */
#include "protocol/base/error.h"
#include "protocol/replication/fetch_client.h"
#include "sim/checkers/files/files.h"

/* A peer that is too slow may be left for another one, and the disk may be slow besides. */
#define COST_FACTOR 4

/* The cost of all pulls of one missing file. */
struct cost {
    struct rp_view path;
    uint64_t came_bytes;
    rp_time_ns full_ns; /* transfer_state.full_ns when the count began */
    char sha256[RP_SHA256_HEX];
};

/* State for one process. */
struct transfer_state {
    struct rp_table costs;
    /* The step in which the disk last refused a call, by its number in check_process.step_count. */
    uint64_t refused_step;
    rp_time_ns full_ns; /* when the disk last had no space */
};

static void on_store_failed(struct check_pod *pod, const struct rp_observation *seen)
{
    struct transfer_state *state = pod->process_state[CHECK_TRANSFER];
    state->full_ns = seen->error == RP_ERR_NO_SPACE ? check_now(pod->checks) : state->full_ns;
    state->refused_step = pod->process.step_count;
}

/* ---- What must not be asked for --------------------------------------------------------------- */

/* The disk may be well again before the peers are asked, or even before a failed call returns. */
static void on_absent(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct transfer_state *state = pod->process_state[CHECK_TRANSFER];
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull != NULL) {
        pull->was_found_absent = true;
        pull->is_doubtful =
            pull->is_doubtful || check_has_disk_fault(pod) ||
            (state->refused_step != 0 && state->refused_step == pod->process.step_count);
    }
}

/* The node's own flush may store the file between the check of the disk and the attempt. */
static void on_visible(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                       const struct sim_content *content)
{
    (void)sha256;
    (void)content;
    struct check_pull *pull = check_pull_of(pod, path);
    if (pull != NULL && !pull->is_verified && !pull->is_paused) {
        pull->is_doubtful = true;
    }
}

/* properties.md, transfer-budget: present files cost nothing. Of what a hand did to the file, the
 * node may not know. */
static void on_attempt(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull == NULL) {
        return;
    }
    /* A node gives up the check of its copy when one disk call takes longer than a fetch may. */
    const struct sim_store *store = sim_pod_store(pod->pod);
    const rp_time_ns timeout_ns = pod->config->replication_fetch_timeout_ns;
    bool has_timed_out = !pull->was_found_absent &&
                         check_now(pod->checks) - pull->began_ns >= timeout_ns &&
                         (sim_store_longest_call(store) >= timeout_ns ||
                          sim_store_held_up_until(store) >= pull->began_ns);
    bool was_doubtful = pull->is_doubtful || has_timed_out;
    pull->is_doubtful = pull->was_found_absent = false; /* the next attempt looks again */
    const struct sim_content *content = check_stored(pod, seen->path);
    if (!was_doubtful && content != NULL &&
        sim_content_is_version(content, CHECK_VERSION(pod, seen->path, seen->sha256)) &&
        !check_store_is_exempt(pod, seen->path) && !check_has_disk_fault(pod)) {
        check_violate(pod, SIM_PROP_TRANSFER_BUDGET, "attempt/present",
                      "the node asks peers for %.*s although its own copy is intact",
                      CHECK_TEXT(seen->path));
    }
}

/* NULL: nothing is staged for the pull's version, or the release stages in plain files. */
static const struct sim_content *staged_for(struct check_pod *pod, const struct check_pull *pull,
                                            struct rp_view path)
{
    return sim_store_staged(sim_pod_store(pod->pod), path,
                            rp_view_make(pull->sha256, RP_SHA256_HEX));
}

/* behaviour.md 7.6. check_access.c says whether the path has a partial file at all. */
static void check_resumable(struct check_pod *pod, const struct check_pull *pull,
                            const struct rp_observation *seen)
{
    struct rp_view path = seen->path;
    if (pull->sender != 0 && pull->sender != rp_table_hash(seen->peer_id)) {
        check_violate(pod, SIM_PROP_STAGING_DISCIPLINE, "dial/other-peer",
                      "%.*s is resumed from %.*s, but another peer sent the first part",
                      CHECK_TEXT(path), CHECK_TEXT(seen->peer_id));
    }
    if (pull->is_offset_refused) {
        check_violate(pod, SIM_PROP_RETRY_BUDGET, "dial/refused-offset",
                      "%.*s is resumed again after its offset was refused", CHECK_TEXT(path));
    }
    if (pull->is_write_refused) {
        check_violate(pod, SIM_PROP_STAGING_DISCIPLINE, "dial/refused-write",
                      "%.*s is resumed from a partial file after a write to it failed",
                      CHECK_TEXT(path));
    }
    if (staged_for(pod, pull, path) == NULL && sim_store_is_staged(sim_pod_store(pod->pod), path)) {
        check_violate(pod, SIM_PROP_STAGING_DISCIPLINE, "dial/other-version",
                      "%.*s is resumed from the partial file of another version", CHECK_TEXT(path));
    }
}

/* A resumed try goes on where the last one of this pull broke off. */
static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull == NULL) {
        return;
    }
    if (seen->value2 != 0 && pull->has_tried && seen->value2 < pull->end_bytes) {
        check_violate(pod, SIM_PROP_TRANSFER_BUDGET, "dial/repeats",
                      "%.*s is resumed at offset %llu, although the node has %llu bytes",
                      CHECK_TEXT(seen->path), (unsigned long long)seen->value2,
                      (unsigned long long)pull->end_bytes);
    }
    if (seen->value2 != 0 && check_traits(pod)->resume == RP_RESUME_SAME_PEER) {
        check_resumable(pod, pull, seen);
    }
    pull->offset_bytes = seen->value2;
    pull->ack_says = CHECK_ACK_UNREAD;
    pull->has_ack = false;
    pull->has_tried = true;
}

/* ---- What came -------------------------------------------------------------------------------- */

static void on_ack(struct check_pod *pod, const struct rp_observation *seen)
{
    enum rp_ack_code code = rp_ack_code_parse(seen->code);
    check_require(pod, SIM_PROP_ACK_CODE_FIXED,
                  code != RP_ACK_CODE_OTHER || rp_view_is(seen->code, "other"), "ack/code",
                  "an ack has an unknown code");
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull != NULL) {
        pull->has_ack = true;
        pull->is_ack_ok = seen->value2 != 0;
        pull->ack_bytes = seen->value;
        pull->ack_code = (uint32_t)code;
    }
    if (pull != NULL && pull->is_ack_ok) { /* what is staged from here on is this peer's */
        pull->is_offset_refused = false;
        pull->sender = rp_table_hash(seen->peer_id);
    }
}

/* wire.md 7. A code that a release does not know is a plain failure. */
static bool is_meant(const struct check_pull *pull, enum rp_fetch_outcome outcome)
{
    if (outcome == RP_FETCH_CANCELLED) {
        return true;
    }
    switch ((enum rp_ack_code)pull->ack_code) {
    case RP_ACK_CODE_NONE:
        return (outcome == RP_FETCH_NOT_ON_PEER && pull->ack_says != CHECK_ACK_REFUSED) ||
               (outcome == RP_FETCH_FAILED && pull->ack_says != CHECK_ACK_ABSENT);
    case RP_ACK_CODE_MANIFEST:
    case RP_ACK_CODE_NOT_FOUND: return outcome == RP_FETCH_NOT_ON_PEER;
    case RP_ACK_CODE_BAD_OFFSET:
        return outcome == RP_FETCH_BAD_OFFSET || outcome == RP_FETCH_FAILED;
    default: return outcome == RP_FETCH_FAILED;
    }
}

static void check_meaning(struct check_pod *pod, const struct check_pull *pull,
                          const struct rp_observation *seen)
{
    bool is_refused = pull->has_ack && !pull->is_ack_ok;
    bool is_of_refusal = seen->value == RP_FETCH_NOT_ON_PEER || seen->value == RP_FETCH_BAD_OFFSET;
    bool is_wrong =
        is_refused ? !is_meant(pull, (enum rp_fetch_outcome)seen->value) : is_of_refusal;
    if (is_wrong) {
        check_violate(pod, SIM_PROP_ACK_CODE_FIXED, "fetch-end/meaning",
                      "the outcome of the fetch of %.*s contradicts its ack",
                      CHECK_TEXT(seen->path));
    }
}

static void check_bytes(struct check_pod *pod, const struct check_pull *pull,
                        const struct rp_observation *seen)
{
    uint64_t tail_bytes =
        pull->size_bytes > pull->offset_bytes ? pull->size_bytes - pull->offset_bytes : 0;
    check_require(pod, SIM_PROP_TRANSFER_BUDGET, seen->value2 <= tail_bytes, "fetch-end/beyond",
                  "%llu bytes of %.*s were accepted, but only %llu remained",
                  (unsigned long long)seen->value2, CHECK_TEXT(seen->path),
                  (unsigned long long)tail_bytes);
    bool is_exact = seen->value2 == tail_bytes && (!pull->has_ack || pull->ack_bytes == tail_bytes);
    check_require(pod, SIM_PROP_EXACT_STREAM,
                  seen->value != RP_FETCH_OK || is_exact || seen->value2 > tail_bytes,
                  "fetch-end/size", "the fetch of %.*s succeeded with %llu of %llu bytes",
                  CHECK_TEXT(seen->path), (unsigned long long)seen->value2,
                  (unsigned long long)tail_bytes);
}

/* behaviour.md 6.2: an ack that is not about what was asked for ends the fetch. */
static void check_announced(struct check_pod *pod, const struct check_pull *pull,
                            const struct rp_observation *seen)
{
    bool is_believed = seen->value2 != 0 || seen->value == RP_FETCH_OK;
    if (is_believed && pull->ack_says == CHECK_ACK_OTHERWISE) {
        check_violate(pod, SIM_PROP_EXACT_STREAM, "fetch-end/other-ack",
                      "data of %.*s is accepted after an ack with a wrong offset, size or hash",
                      CHECK_TEXT(seen->path));
    }
}

/* A false mismatch costs the whole file once more, and an honest peer its place among the candidates. */
static void check_mismatch(struct check_pod *pod, const struct check_pull *pull,
                           const struct rp_observation *seen)
{
    if (seen->value != RP_FETCH_CHECKSUM_MISMATCH || seen->value2 == 0) {
        return;
    }
    const struct sim_content *staged = staged_for(pod, pull, seen->path);
    const struct sim_version *version =
        CHECK_VERSION(pod, seen->path, rp_view_make(pull->sha256, RP_SHA256_HEX));
    if (sim_content_is_version(staged, version)) {
        check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "fetch-end/false-mismatch",
                      "%.*s arrived intact but is counted as a checksum mismatch",
                      CHECK_TEXT(seen->path));
    }
}

static void check_try(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull == NULL || !pull->has_tried) {
        return;
    }
    check_meaning(pod, pull, seen);
    check_bytes(pod, pull, seen);
    check_announced(pod, pull, seen);
    check_mismatch(pod, pull, seen);
    const struct transfer_state *state = pod->process_state[CHECK_TRANSFER];
    pull->is_write_refused =
        pod->process.observed[RP_SEE_STORE_FAILED].at_ns == check_now(pod->checks) &&
        state->refused_step == pod->process.step_count;
    pull->is_offset_refused |= seen->value == RP_FETCH_BAD_OFFSET && pull->offset_bytes != 0;
    bool is_kept = seen->value == RP_FETCH_FAILED || seen->value == RP_FETCH_NOT_ON_PEER;
    pull->end_bytes = is_kept ? pull->offset_bytes + seen->value2 : 0;
    pull->has_ack = false;
}

/* ---- Over all pulls of a file ------------------------------------------------------------------- */

/* A try whose time is over leaves bytes behind. A node that asks for them again, each time, receives
 * gigabytes for a file that never comes, and no single fetch or pull shows it. Bytes that a broken
 * connection, a full disk or a lie cost are not counted: they were truly lost. Nor are those for which the limit on
 * partial files leaves no place (behaviour.md 7.6). The older releases begin
 * anew as the reference does; a member that lies costs what hostile-contained admits. */
static bool is_counted(const struct check_pod *pod, const struct rp_observation *seen)
{
    bool is_out_of_time = seen->error == RP_ERR_TIMEOUT || seen->error == RP_ERR_CANCELLED;
    return is_out_of_time && seen->value2 != 0 && !pod->checks->has_hostile &&
           check_traits(pod)->resume == RP_RESUME_SAME_PEER &&
           sim_store_staged_count(sim_pod_store(pod->pod)) <=
               check_traits(pod)->limits.partial_files;
}

/* Returns true if the try has lost the pull's partial file by no fault of the node: the disk refused a write, the peer's
 * copy is damaged, or the peer does not let the node resume. No other peer can continue it (behaviour.md 7.6). */
static bool has_lost_partial(const struct check_pod *pod, const struct check_pull *pull,
                             const struct rp_observation *seen)
{
    if (seen->value != RP_FETCH_CHECKSUM_MISMATCH) {
        const bool is_refused =
            (seen->value == RP_FETCH_FAILED || seen->value == RP_FETCH_NOT_ON_PEER) &&
            pull->offset_bytes != 0 && seen->value2 == 0 && seen->error != RP_ERR_TIMEOUT;
        return is_refused || rp_view_is(seen->code, rp_fetch_class_name(RP_FETCH_CLASS_SINK));
    }
    struct sim_pod *peer = sim_pod_means(pod->pod, seen->peer_id);
    return peer != NULL && !check_store_holds(check_pod_of(pod, peer), seen->path,
                                              rp_view_make(pull->sha256, RP_SHA256_HEX));
}

static void check_cost(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct check_pull *pull = check_pulls(pod, seen->path);
    const bool is_lost = pull != NULL && has_lost_partial(pod, pull, seen);
    if (pull == NULL || !(is_lost || is_counted(pod, seen))) {
        return;
    }
    struct transfer_state *state = pod->process_state[CHECK_TRANSFER];
    struct cost *cost = check_record(&state->costs, &pod->memory.alloc, seen->path, sizeof *cost);
    /* A full disk costs the partial files of all pulls. */
    if (memcmp(cost->sha256, pull->sha256, RP_SHA256_HEX) != 0 || cost->full_ns != state->full_ns ||
        is_lost) {
        cost->full_ns = state->full_ns;
        memcpy(cost->sha256, pull->sha256, RP_SHA256_HEX);
        cost->came_bytes = 0;
    }
    cost->came_bytes += is_lost ? 0 : seen->value2;
    check_reached(pod, SIM_PROP_TRANSFER_BUDGET);
    if (cost->came_bytes / COST_FACTOR > pull->size_bytes) {
        check_violate(pod, SIM_PROP_TRANSFER_BUDGET, "fetch-end/again-and-again",
                      "%llu bytes were received for %.*s (%llu bytes), but it is still missing",
                      (unsigned long long)cost->came_bytes, CHECK_TEXT(seen->path),
                      (unsigned long long)pull->size_bytes);
        cost->came_bytes = 0;
    }
}

static void on_fetch_end(struct check_pod *pod, const struct rp_observation *seen)
{
    check_try(pod, seen);
    check_cost(pod, seen);
}

static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value != RP_PULL_FAILED) {
        struct transfer_state *state = pod->process_state[CHECK_TRANSFER];
        check_forget(&state->costs, seen->path);
    }
}

const struct checker checker_transfer = {
    .process_bytes = sizeof(struct transfer_state),
    .on[RP_SEE_STORE_FAILED] = on_store_failed,
    .on[RP_SEE_ABSENT] = on_absent,
    .on[RP_SEE_ATTEMPT_BEGIN] = on_attempt,
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_ACK] = on_ack,
    .on[RP_SEE_FETCH_END] = on_fetch_end,
    .on[RP_SEE_PULL_END] = on_pull_end,
    .published = on_visible,
};
