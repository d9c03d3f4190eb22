#include "protocol/node/files/node_files.h"
#include "protocol/node/transfer/node_pull_internal.h"

/* ---- The end of a try --------------------------------------------------------------------------- */

static void answer(struct node_worker *worker, enum rp_pull_try result)
{
    struct rp_node *node = worker->node;
    node->pulls->transfer->end(worker);
    node_source_count(worker, false);
    rp_file_entry_release(worker->entry);
    worker->entry = NULL;
    worker->state = NODE_WORKER_IDLE;
    rp_puller_sunk(node->pulls->puller, worker->index, worker->byte_offset, worker->sunk_bytes);
    /* A time-out during the clean-up does not change what the try has shown of its peer. */
    bool is_cancelled =
        worker->is_cancelled && result != RP_TRY_UNFINISHED && result != RP_TRY_CHECKSUM_MISMATCH;
    rp_puller_fetched(node->pulls->puller, worker->index, is_cancelled ? RP_TRY_CANCELLED : result,
                      node_now(node));
    if (worker->is_yielding) {
        worker->is_yielding = false;
        node_partial_freed(node);
    }
    node_settle(node);
}

static void on_removed(void *owner, int error)
{
    (void)error; /* the next check shows what is there */
    struct node_worker *worker = owner;
    answer(worker, worker->verdict);
}

/* behaviour.md 7.5: what a wrong checksum or offset removes: the file under the final name, whatever it holds, or
 * the part file. Empty: nothing is left to remove. */
static struct rp_view doubted_name(const struct node_worker *worker)
{
    struct rp_node *node = worker->node;
    enum rp_pull_try verdict = worker->verdict;
    bool is_doubted = verdict == RP_TRY_CHECKSUM_MISMATCH || verdict == RP_TRY_BAD_OFFSET ||
                      verdict == RP_TRY_BAD_OFFSET_BACKEND;
    if (!is_doubted || node->is_dead) {
        return rp_view_make(NULL, 0);
    }
    bool is_final = node->traits->mismatch_removes == RP_MISMATCH_REMOVES_FINAL;
    return is_final ? worker->entry->path : node_part_file_name(node, worker->entry->path);
}

static void on_dropped(void *owner, int error)
{
    (void)error; /* a staging object that could not go is the store's to tidy */
    struct node_worker *worker = owner;
    /* behaviour.md 7.6: a download without staged bytes must not count as a partial file. */
    if (worker->sink.writer == 0) {
        node_partial_free(worker->partial);
        worker->partial = NULL;
    }
    struct rp_view doubted = doubted_name(worker);
    if (doubted.length_bytes > 0) {
        node_file_remove(&worker->call, on_removed, doubted, NULL);
    } else {
        answer(worker, worker->verdict);
    }
}

/* ---- What stays for another try ------------------------------------------------------------------ */

/* Returns true if resuming at this peer is better than starting again at the next candidate, unsampled. The peer that
 * was left before is better if it needs less than half as long. If none was, any peer is better than one that needs
 * more tries than a pull has. The bytes of the whole try count, because links pause. */
static bool is_promising(const struct node_worker *worker)
{
    uint64_t size_bytes = (uint64_t)worker->entry->size_bytes;
    uint64_t attempts = worker->node->config.replication_retry_max_attempts;
    uint64_t rival_bytes = worker->progress.rival_bytes;
    uint64_t tries_anew = rival_bytes == 0 ? attempts : 2 * (size_bytes / rival_bytes + 1);
    return worker->has_run_out && worker->sunk_bytes > 0 &&
           (size_bytes - worker->sink.size_bytes) / worker->sunk_bytes < tries_anew;
}

/* After this many tries without a byte, the next pull waits for a rescan. Immediate retries by all nodes would keep an
 * overloaded peer too slow to serve any of them. */
#define EMPTY_TRIES_MAX 8u

static void keep_for_peer(struct node_worker *worker)
{
    struct node_download *progress = &worker->progress;
    memcpy(progress->peer_id, worker->peer_id, worker->peer_id_bytes);
    progress->peer_id_bytes = worker->peer_id_bytes;
    progress->kept_bytes = worker->sink.size_bytes;
    progress->is_promising = is_promising(worker) || progress->faster_peer != 0;
    progress->empty_try_count = worker->sunk_bytes > 0 ? 0 : progress->empty_try_count + 1;
    progress->has_moved |= worker->has_run_out && progress->empty_try_count < EMPTY_TRIES_MAX;
    if (progress->is_promising) {
        worker->verdict = RP_TRY_UNFINISHED;
    } else if (worker->has_run_out) {
        progress->rival_bytes = worker->sunk_bytes;
    }
}

/* Without a name, or with one too long to be stored, a peer cannot be recognised later. */
static bool is_peer_known(const struct node_worker *worker)
{
    size_t length_bytes = worker->candidate.node_id.length_bytes;
    return length_bytes > 0 && length_bytes <= sizeof worker->peer_id;
}

static bool is_transport(enum rp_fetch_class class)
{
    return class == RP_FETCH_CLASS_DIAL || class == RP_FETCH_CLASS_SEND ||
           class == RP_FETCH_CLASS_RECEIVE_HEADER || class == RP_FETCH_CLASS_BODY_STREAM ||
           class == RP_FETCH_CLASS_CANCELLED;
}

/* The try brought nothing, so what was staged before it may stay. A peer that cannot be reached, or that refuses the
 * request as such, may be back in a moment. Any other peer begins anew, which is left to the last attempt. */
static bool keeps_former(struct node_worker *worker)
{
    bool is_last = worker->attempt >= worker->node->config.replication_retry_max_attempts;
    bool is_passing = is_transport(worker->class) || worker->class == RP_FETCH_CLASS_REJECTED;
    if (worker->progress.kept_bytes == 0 || (worker->byte_offset > 0 && !is_passing)) {
        return false;
    }
    if (worker->byte_offset > 0 && worker->progress.is_promising && !is_last) {
        worker->verdict = RP_TRY_UNFINISHED;
    }
    return true;
}

/* A partial download goes on only at the peer that sent it, so that a wrong hash shows who sent
 * wrong bytes. Every byte of it must be in the hash. A try that brought nothing leaves it as it
 * is. */
static bool keeps_staged(struct node_worker *worker)
{
    if (worker->resume != RP_RESUME_SAME_PEER || worker->node->is_dead || worker->is_yielding ||
        worker->verdict == RP_TRY_OBSOLETE || worker->verdict == RP_TRY_CHECKSUM_MISMATCH) {
        return false;
    }
    if (!worker->is_body_begun) {
        return keeps_former(worker);
    }
    bool is_hashed = worker->sink.size_bytes == worker->byte_offset + worker->sunk_bytes;
    if (worker->sink.size_bytes == 0 || !is_hashed || !is_transport(worker->class) ||
        !is_peer_known(worker) || !node_partial_prepare(worker)) {
        return false;
    }
    keep_for_peer(worker);
    return true;
}

/* behaviour.md 7.5: a time-out interrupts no call of the store, or a slow disk would never get the file. */
static void cancel_sink(struct node_worker *worker, bool may_be_late)
{
    if (!may_be_late || !rp_puller_is_wanted(worker->node->pulls->puller, worker->index)) {
        node_sink_cancel(&worker->sink);
    }
}

/* The staging object is removed before the next try for this path begins. */
static void end_try(struct node_worker *worker)
{
    const bool has_compared = worker->state == NODE_WORKER_COMPARING;
    worker->state = NODE_WORKER_ENDING;
    if (node_sink_is_busy(&worker->sink)) {
        cancel_sink(worker, worker->has_run_out); /* its answer comes back here */
        return;
    }
    /* behaviour.md 7.6: the download stays with its peer only if no other holder proves faster. */
    if (!has_compared && is_promising(worker) && node_source_may_compare(worker)) {
        worker->state = NODE_WORKER_COMPARING;
        node_ask_begin(&worker->ask, worker->entry); /* its answer comes back here */
        return;
    }
    if (keeps_staged(worker)) {
        answer(worker, worker->verdict);
        return;
    }
    worker->progress.kept_bytes = 0;
    if (worker->class == RP_FETCH_CLASS_SINK && !worker->has_io_error) {
        node_partial_drop_all(worker->node); /* the disk may be full of them */
    }
    if (!node_sink_drop(&worker->sink, on_dropped)) {
        on_dropped(worker, 0);
    }
}

static void on_holders_sampled(void *owner, enum node_ask_answer answer)
{
    (void)answer; /* node_source_sampled has recorded a faster holder */
    struct node_worker *worker = owner;
    if (worker->state == NODE_WORKER_COMPARING) {
        end_try(worker);
    }
}

static void fail(struct node_worker *worker, enum rp_pull_try verdict)
{
    worker->verdict = verdict;
    end_try(worker);
}
#define fail(worker, verdict)                                                                      \
    (RP_DECIDE((worker)->node->observer, .path = (worker)->entry->path,                            \
               .text = (verdict) == RP_TRY_OBSOLETE    ? "drops its download of $file as obsolete" \
                       : (verdict) == RP_TRY_CANCELLED ? "drops its cancelled download of $file"   \
                                                       : "fails to get $file from this peer"),     \
     fail(worker, verdict))

void node_try_yield(struct node_worker *worker)
{
    if (worker->is_yielding) {
        return;
    }
    worker->is_yielding = true;
    worker->node->freeing_count += 1;
    if (worker->state == NODE_WORKER_FETCHING) {
        node_fetch_break(&worker->fetch);
    }
}

/* ---- Publishing ---------------------------------------------------------------------------------- */

static bool is_whole(const struct node_worker *worker)
{
    return worker->byte_offset + worker->sunk_bytes == (uint64_t)worker->entry->size_bytes;
}

bool node_try_is_unlisted(const struct rp_node *node, const struct rp_file_entry *entry)
{
    return node->traits->pull_membership == RP_PULL_MEMBERSHIP_ASKED &&
           rp_manifest_file(node->manifest, entry->path) == NULL;
}

/* The download has succeeded, so a time-out during the removal must not send the pull to another peer. */
static void on_unlisted_removed(void *owner, int error)
{
    struct node_worker *worker = owner;
    worker->is_cancelled = false;
    on_removed(worker, error);
}

static void on_published(void *owner, int error)
{
    struct node_worker *worker = owner;
    struct rp_node *node = worker->node;
    worker->progress.kept_bytes = 0;
    node_see_entry(node, RP_SEE_PUBLISHED, worker->entry, 0, 0, error);
    if (error != 0 || !is_whole(worker)) {
        fail(worker, RP_TRY_FAILED); /* behaviour.md 7.5: byte count != expected */
        return;
    }
    rp_node_has_stored(node, worker->entry, &worker->sink.published);
    worker->is_cancelled = false; /* too late: the file is published */
    if (node_try_is_unlisted(node, worker->entry) && !node->is_dead) {
        worker->verdict = RP_TRY_OBSOLETE;
        node_file_remove(&worker->call, on_unlisted_removed, worker->entry->path, "deleted");
    } else {
        answer(worker, RP_TRY_OK);
    }
}

/* properties.md, publish-current: the manifest is asked again right before the rename. */
static void publish(struct node_worker *worker)
{
    struct rp_node *node = worker->node;
    enum node_file_answer turn = node_file_ask(node, NODE_USE_PUBLISH, worker->entry->path);
    if (turn == NODE_FILE_LATER) {
        fail(worker, RP_TRY_FAILED);
        return;
    }
    const struct rp_file_entry *now =
        turn == NODE_FILE_NEVER ? NULL : node_file_wanted(node, worker->entry->path);
    if (worker->is_cancelled || !rp_puller_may_publish(node->pulls->puller, worker->index, now)) {
        fail(worker, RP_TRY_OBSOLETE);
        return;
    }
    worker->state = NODE_WORKER_PUBLISHING;
    node_partial_begin_release(worker->partial);
    node_delete_cancel(node, worker->entry->path);
    node_see_entry(node, RP_SEE_PUBLISH_BEGIN, worker->entry, 0, 0, 0);
    int error = node_sink_publish(&worker->sink, is_whole(worker), on_published);
    if (error != 0) {
        node_see_entry(node, RP_SEE_PUBLISHED, worker->entry, 0, 0, error);
        fail(worker, RP_TRY_FAILED);
    }
}

/* ---- For the transfer ----------------------------------------------------------------------------- */

void node_try_sunk(void *owner, int error)
{
    struct node_worker *worker = owner;
    size_t taken_bytes = error == 0 ? worker->sink.taken_bytes : 0;
    worker->sunk_bytes += taken_bytes;
    worker->has_io_error = error == RP_ERR_IO;
    if (worker->state != NODE_WORKER_FETCHING) {
        /* The transfer is over, which would have hashed these bytes. */
        rp_hash_update(worker->hash, rp_chunk_slice(worker->sink.written, 0, taken_bytes));
        end_try(worker);
        return;
    }
    worker->node->pulls->transfer->sunk(worker, error, taken_bytes);
}

static const enum rp_pull_try TRIES[] = {
    [RP_FETCH_NOT_ON_PEER] = RP_TRY_NOT_ON_PEER,
    [RP_FETCH_BAD_OFFSET] = RP_TRY_BAD_OFFSET,
    [RP_FETCH_CHECKSUM_MISMATCH] = RP_TRY_CHECKSUM_MISMATCH,
    [RP_FETCH_FAILED] = RP_TRY_FAILED,
    [RP_FETCH_CANCELLED] = RP_TRY_CANCELLED,
};

void node_try_finished(struct node_worker *worker, enum rp_fetch_outcome outcome,
                       enum rp_fetch_class class, bool is_body_begun)
{
    RP_ASSERT(worker->state == NODE_WORKER_FETCHING);
    node_disarm(worker->node, &worker->watch_timer);
    worker->ended_ns = node_now(worker->node);
    worker->class = class;
    worker->was_denied = worker->was_denied || outcome == RP_FETCH_NOT_ON_PEER;
    worker->is_body_begun = is_body_begun;
    if (outcome == RP_FETCH_OK) {
        publish(worker);
    } else {
        (fail)(worker, TRIES[outcome]);
    }
}

/* ---- A peer whose process has ended (behaviour.md 7.5) -------------------------------------------- */

/* A power loss closes no connection, nor does a pod whose address is gone. But nodes also join again while they go on
 * sending, and bytes may follow a goodbye. */
void node_try_watch(struct node_worker *worker)
{
    if (node_transfers_hear_cancel(worker->node, false)) {
        worker->watched_bytes = worker->sunk_bytes;
        node_arm_after(worker->node, &worker->watch_timer, RP_FETCH_SILENCE_NS);
    }
}

static void watch_if_peer_has_left(struct node_worker *worker)
{
    const struct rp_peer *peer = rp_peers_get(worker->node->peers, node_try_peer(worker));
    if (peer != NULL && peer->state == RP_PEER_LEAVING) {
        node_try_watch(worker);
    }
}

static void on_watch_timer(void *context)
{
    struct node_worker *worker = context;
    if (worker->state != NODE_WORKER_FETCHING) {
        return;
    }
    if (worker->progress.faster_peer != 0 || worker->is_restarting ||
        worker->sunk_bytes == worker->watched_bytes) {
        node_fetch_break(&worker->fetch);
        node_work(worker->node);
    } else {
        watch_if_peer_has_left(worker);
    }
}

/* ---- The beginning -------------------------------------------------------------------------------- */

/* behaviour.md 7.6: bytes that cannot be kept would only take time from the downloads that can. */
static bool waits_for_place(const struct node_worker *worker)
{
    const struct rp_node *node = worker->node;
    const struct rp_peer *peer = rp_peers_get(node->peers, node_try_peer(worker));
    const rp_time_ns try_ns = node->config.replication_fetch_timeout_ns + RP_NS_PER_S;
    const rp_time_ns idle_ns = node_now(node) - node->pulls->moved_ns;
    return node->pulls->refused_bytes > 0 && peer != NULL && peer->source.stalled_ns != 0 &&
           worker->partial == NULL && worker->entry->size_bytes >= node->pulls->refused_bytes &&
           idle_ns / try_ns <= node->config.replication_retry_max_attempts;
}

static bool may_fetch(const struct node_worker *worker)
{
    if (rp_readiness_is_room_reserved(worker->node->readiness, worker->entry->path)) {
        return false;
    }
    /* A failed check does not show that the name is free. */
    return (!worker->check.stat.is_present && !worker->check.has_failed) ||
           node_file_ask(worker->node, NODE_USE_FETCH, worker->entry->path) == NODE_FILE_FREE;
}

/* If the staging could not be opened, it refuses every byte. The peer is asked all the same. */
static void start_transfer(void *owner, int error)
{
    (void)error;
    struct node_worker *worker = owner;
    if (worker->is_cancelled || worker->node->is_dead) {
        fail(worker, RP_TRY_CANCELLED);
    } else if (worker->sink.open_error == RP_ERR_UNSUPPORTED && worker->byte_offset > 0) {
        fail(worker, RP_TRY_BAD_OFFSET_BACKEND);
    } else if (!may_fetch(worker) || waits_for_place(worker)) {
        fail(worker, RP_TRY_FAILED); /* again, later */
    } else {
        worker->state = NODE_WORKER_FETCHING;
        worker->node->pulls->transfer->begin(worker);
    }
}

static void open_sink(struct node_worker *worker)
{
    if (!node_sink_begin(&worker->sink, worker->entry, worker->byte_offset, start_transfer)) {
        start_transfer(worker, 0);
    }
}

static void on_doubted_removed(void *owner, int error)
{
    (void)error; /* the staging shows whether the store works */
    open_sink(owner);
}

/* behaviour.md 7.6: a prefix that cannot be read is removed, and the fetch starts at 0. Where only the part
 * file can be one, opening it anew empties it. */
static void on_prefix(void *owner, enum node_prefix_verdict verdict)
{
    struct node_worker *worker = owner;
    if (worker->is_cancelled || worker->node->is_dead) {
        fail(worker, RP_TRY_CANCELLED);
    } else if (verdict == NODE_PREFIX_FAILED && worker->resume == RP_RESUME_PART) {
        node_file_remove(&worker->call, on_doubted_removed, worker->entry->path, NULL);
    } else {
        worker->byte_offset = verdict == NODE_PREFIX_HASHED ? worker->prefix.hashed_bytes : 0;
        open_sink(worker);
    }
}

void node_try_begin(struct node_worker *worker, const struct rp_pull_action *action)
{
    worker->state = NODE_WORKER_WAITING;
    worker->entry = rp_file_entry_retain(action->entry);
    worker->attempt = action->attempt;
    worker->candidate = action->candidate;
    worker->resume = action->resume;
    worker->byte_offset = 0;
    worker->sunk_bytes = 0;
    worker->class = RP_FETCH_CLASS_CANCELLED;
    worker->is_body_begun = false;
    worker->is_cancelled = false;
    worker->has_run_out = worker->is_restarting = false;
    worker->progress.faster_peer = 0;
    struct rp_view peer_id = action->candidate.node_id;
    worker->peer_id_bytes = peer_id.length_bytes < sizeof worker->peer_id ? peer_id.length_bytes
                                                                          : sizeof worker->peer_id;
    rp_view_copy(worker->peer_id, rp_view_make(peer_id.bytes, worker->peer_id_bytes));
    struct rp_node *node = worker->node;
    const struct rp_peer_source *source = rp_peers_source(node->peers, node_try_peer(worker));
    worker->began_ns = node_now(node);
    node->pulls->waiting_count += 1;
    if (source == NULL || source->fetch_limit == 0) {
        node_try_start(worker);
    } else {
        rp_puller_set_waiting(node->pulls->puller, worker->index, true, worker->began_ns);
    }
}

static void end_wait(struct node_worker *worker)
{
    RP_ASSERT(worker->state == NODE_WORKER_WAITING);
    worker->state = NODE_WORKER_PREPARING;
    worker->node->pulls->waiting_count -= 1;
    node_source_count(worker, true);
}

void node_try_start(struct node_worker *worker)
{
    const struct rp_view peer_id = worker->candidate.node_id;
    end_wait(worker);
    if (worker->resume != RP_RESUME_NEVER && worker->resume != RP_RESUME_SAME_PEER) {
        node_prefix_begin(&worker->prefix, worker->entry, worker->resume == RP_RESUME_PART);
        return;
    }
    if (worker->resume == RP_RESUME_SAME_PEER && worker->progress.kept_bytes > 0 &&
        rp_view_equal(peer_id,
                      rp_view_make(worker->progress.peer_id, worker->progress.peer_id_bytes))) {
        worker->byte_offset = worker->progress.kept_bytes;
    }
    open_sink(worker);
}

void node_worker_cancel(struct node_worker *worker)
{
    switch (worker->state) {
    case NODE_WORKER_CHECKING: node_check_cancel(&worker->check); break;
    case NODE_WORKER_WAITING:
        end_wait(worker);
        worker->is_cancelled = true;
        fail(worker, RP_TRY_CANCELLED);
        break;
    case NODE_WORKER_PREPARING:
        worker->is_cancelled = true;
        node_prefix_cancel(&worker->prefix);
        node_call_cancel(&worker->call);
        node_sink_cancel(&worker->sink);
        break;
    case NODE_WORKER_FETCHING:
        if (node_transfers_hear_cancel(worker->node, worker->node->phase == NODE_STOPPING)) {
            worker->is_cancelled = true;
            worker->node->pulls->transfer->cancel(worker);
        }
        break;
    case NODE_WORKER_COMPARING:
        worker->is_cancelled = true;
        if (!rp_puller_is_wanted(worker->node->pulls->puller, worker->index)) {
            node_ask_end(&worker->ask);
            end_try(worker);
        }
        break;
    case NODE_WORKER_ENDING:
    case NODE_WORKER_PUBLISHING:
        worker->is_cancelled = true;
        cancel_sink(worker, true);
        break;
    default: break;
    }
}

/* ---- Bytes from the network (behaviour.md 6) ----------------------------------------------------- */

static void see_ack(struct node_worker *worker)
{
    const struct rp_fetch_ack *ack = rp_fetch_client_ack(worker->fetch.client);
    NODE_SEE(worker->node, .kind = RP_SEE_ACK, .path = worker->entry->path,
             .peer_id = node_try_peer(worker), .code = rp_view_text(rp_ack_code_name(ack->code)),
             .value = (uint64_t)ack->size_bytes, .value2 = ack->is_ok ? 1 : 0);
    worker->acked_ns = node_now(worker->node);
    worker->review_ns = worker->disk_ns = 0;
    if (ack->is_version_asked) {
        rp_readiness_offered(worker->node->readiness, worker->entry->path);
    }
}

/* The client's timer and the puller's are due at the same instant. */
static bool is_out_of_time(const struct node_worker *worker, const struct rp_fetch_action *action)
{
    return action->error == RP_ERR_TIMEOUT ||
           (action->class == RP_FETCH_CLASS_CANCELLED &&
            node_now(worker->node) - worker->began_ns >=
                worker->node->config.replication_fetch_timeout_ns);
}

/* The registry remembers how the peer did; the next choice of candidates looks at that. A slow peer is
 * asked last like one that stalls, but goes on with what it has begun (behaviour.md 7.6). Only a whole body
 * within one try shows that it is neither. */
static void judge_peer(struct node_worker *worker, const struct rp_fetch_action *action)
{
    struct rp_peers *peers = worker->node->peers;
    struct rp_peer_source *source = rp_peers_source(peers, node_try_peer(worker));
    if (action->class == RP_FETCH_CLASS_DIAL) {
        rp_peers_reached(peers, node_try_peer(worker), worker->candidate.address, false);
    }
    if (source == NULL) {
        return;
    }
    node_source_measure(worker, source, action->outcome);
    if (action->outcome == RP_FETCH_OK && worker->byte_offset == 0) {
        source->stalled_ns = 0;
        node_source_adjust_limit(worker, source, false);
    } else if (is_out_of_time(worker, action)) {
        source->stalled_ns = node_now(worker->node);
        source->stalled_bytes = worker->sunk_bytes;
        source->is_slow = worker->sunk_bytes > 0 || node_sink_is_busy(&worker->sink);
        node_source_adjust_limit(worker, source, true);
    }
}

/* behaviour.md 7.6: one body that breaks off suggests a failed peer, so the next one is asked. From the second on, the
 * likely cause is the peers' replication_serve_timeout_ms, and starting again at each peer would never finish. */
static bool is_broken_off_again(struct node_worker *worker, const struct rp_fetch_action *action)
{
    bool is_broken_off = action->class == RP_FETCH_CLASS_BODY_STREAM && action->sunk_bytes > 0;
    bool is_again = is_broken_off && worker->progress.was_broken_off;
    worker->progress.was_broken_off = worker->progress.was_broken_off || is_broken_off;
    return is_again;
}

static void on_client_finish(struct node_worker *worker, const struct rp_fetch_action *action)
{
    NODE_SEE(worker->node, .kind = RP_SEE_FETCH_END, .error = action->error,
             .path = worker->entry->path, .peer_id = node_try_peer(worker),
             .code = rp_view_text(rp_fetch_class_name(action->class)),
             .value = (uint64_t)action->outcome, .value2 = action->sunk_bytes);
    judge_peer(worker, action);
    if (!worker->ask.is_reporting) {
        node_ask_end(&worker->ask);
    }
    if (action->class == RP_FETCH_CLASS_CHECKSUM && action->sunk_bytes > 0 &&
        worker->node->traits->mismatch_report == RP_MISMATCH_REPORTED &&
        !worker->node->is_stopping) {
        node_ask_report(&worker->ask, worker->entry, node_try_peer(worker));
    }
    worker->has_run_out = worker->progress.faster_peer != 0 || is_out_of_time(worker, action) ||
                          is_broken_off_again(worker, action);
    node_disarm(worker->node, &worker->fetch.timer);
    const struct rp_fetch_ack *ack = rp_fetch_client_ack(worker->fetch.client);
    node_try_finished(worker, action->outcome, action->class, ack != NULL && ack->is_ok);
}

/* Called from the loop over the client's actions, which carries out what follows from a refusal. */
static void append(struct node_worker *worker, struct rp_chunk chunk)
{
    node_link_pause(&worker->fetch.link, true);
    worker->write_ns = node_now(worker->node);
    int error = node_sink_write(&worker->sink, chunk, node_try_sunk);
    if (error != 0) {
        struct rp_fetch_event event = {
            .kind = RP_FETCH_EV_SUNK, .now_ns = node_now(worker->node), .error = error};
        rp_fetch_client_step(worker->fetch.client, &event);
    }
}

static bool on_action(void *owner, const struct rp_fetch_action *action)
{
    struct node_worker *worker = owner;
    switch (action->kind) {
    case RP_FETCH_DO_REPORT_ACK: see_ack(worker); break;
    case RP_FETCH_DO_APPEND: append(worker, action->chunk); break;
    default: on_client_finish(worker, action); return false;
    }
    return true;
}

static void on_sunk(struct node_worker *worker, int error, size_t taken_bytes)
{
    struct rp_fetch_event event = {
        .kind = RP_FETCH_EV_SUNK, .error = error, .taken_bytes = taken_bytes};
    worker->disk_ns += node_now(worker->node) - worker->write_ns;
    node_source_review(worker);
    node_fetch_step(&worker->fetch, &event);
}

/* The attempt may have begun long ago, and the peer's pod have been replaced since. Out of memory: the former
 * address has to do. */
static void look_up_address(struct node_worker *worker)
{
    struct rp_node *node = worker->node;
    const struct rp_peer *peer = rp_peers_get(node->peers, worker->candidate.node_id);
    if (!node_pull_minds_peers(node) || peer == NULL || peer->address.length_bytes == 0) {
        return;
    }
    if (rp_buffer_set(&worker->address, peer->address) == 0) {
        worker->candidate.address = rp_buffer_view(&worker->address);
    }
}

static void begin(struct node_worker *worker)
{
    static const struct node_fetch_owner OWNER = {.act = on_action};
    struct rp_fetch_request request = {
        .hash = worker->hash,
        /* Always: the peer may demand the second MAC before we learn that it does. */
        .addressee = worker->candidate.node_id,
        .path = worker->entry->path,
        .sha256 = worker->entry->sha256,
        .size_bytes = worker->entry->size_bytes,
        .byte_offset = (int64_t)worker->byte_offset,
        .is_prefix_hashed = worker->byte_offset > 0,
    };
    /* The last write of a try may end after its deadline. */
    request.is_prefix_whole = request.is_prefix_hashed && is_whole(worker);
    worker->began_ns = worker->acked_ns = node_now(worker->node);
    node_fetch_init(&worker->fetch, worker->node, &OWNER, worker);
    if (node_fetch_prepare(&worker->fetch, &request, worker->candidate.node_id) != 0) {
        node_try_finished(worker, RP_FETCH_FAILED, RP_FETCH_CLASS_DIAL, false);
        return;
    }
    look_up_address(worker);
    watch_if_peer_has_left(worker);
    NODE_SEE(worker->node, .kind = RP_SEE_DIAL, .path = worker->entry->path,
             .peer_id = node_try_peer(worker), .peer_address = worker->candidate.address,
             .value = worker->attempt, .value2 = worker->byte_offset);
    node_fetch_begin(&worker->fetch, worker->candidate.address);
}

static void cancel(struct node_worker *worker)
{
    struct rp_fetch_event event = {.kind = RP_FETCH_EV_CANCEL};
    node_fetch_step(&worker->fetch, &event);
}

static void end(struct node_worker *worker)
{
    node_fetch_end(&worker->fetch);
}

const struct node_transfer_ops NODE_TRANSFER_NETWORK = {
    .begin = begin,
    .sunk = on_sunk,
    .cancel = cancel,
    .end = end,
};

/* ---- Birth and death ------------------------------------------------------------------------------ */

struct rp_hash *node_worker_swap_hash(struct node_worker *worker, struct rp_hash *hash)
{
    struct rp_hash *former = worker->hash;
    worker->hash = worker->prefix.hash = worker->sink.hash = hash;
    return former;
}

int node_worker_init(struct node_worker *worker, struct rp_node *node, uint32_t index)
{
    worker->node = node;
    worker->index = index;
    node_call_init(&worker->call, node, worker);
    node_timer_init(&worker->watch_timer, on_watch_timer, worker);
    node_sink_init(&worker->sink, node, worker);
    node_ask_init(&worker->ask, node, on_holders_sampled, worker);
    worker->ask.is_verifying = true;
    worker->ask.may_ask = node_source_may_sample;
    worker->ask.sampled = node_source_sampled;
    rp_buffer_init(&worker->address, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    int error = node_hash_open(node, &worker->hash);
    node_prefix_init(&worker->prefix, node, worker->hash, on_prefix, worker);
    worker->sink.hash = worker->hash;
    return error;
}

void node_worker_clear(struct node_worker *worker)
{
    node_disarm(worker->node, &worker->watch_timer);
    worker->node->pulls->transfer->end(worker);
    node_sink_clear(&worker->sink);
    node_ask_clear(&worker->ask);
    node_partial_free(worker->partial);
    rp_buffer_clear(&worker->address);
    node_check_clear(&worker->check);
    rp_file_entry_release(worker->entry);
    rp_hash_close(worker->hash);
}
