#include <string.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "sim/cluster/pod.h"
#include "sim/cluster/world.h"
#include "sim/consensus/raft_wire.h"
#include "sim/search/explain/matters.h"
#include "sim/search/explain/witness_internal.h"

#define LATE_S 0.25 /* what is on its way for so long at the end is told as lost */

/* ---- Messages ------------------------------------------------------------------------------------ */

static void forget(struct shrink_witness *witness, size_t index)
{
    rp_block_release(witness->pending[index].block);
    witness->pending_count -= 1;
    memmove(&witness->pending[index], &witness->pending[index + 1],
            (witness->pending_count - index) * sizeof *witness->pending);
}

static struct pending *send(struct shrink_witness *witness, double now_s)
{
    if (witness->pending_count == WITNESS_PENDING_MAX) {
        forget(witness, 0);
    }
    struct pending *pending = &witness->pending[witness->pending_count++];
    memset(pending, 0, sizeof *pending);
    pending->event.time_s = now_s;
    pending->event.is_message = true;
    return pending;
}

static void arrive(struct shrink_witness *witness, const struct pending *pending, double arrived_s,
                   bool is_lost)
{
    struct shrink_event event = pending->event;
    event.arrived_s = arrived_s;
    event.is_lost = is_lost;
    event.is_trouble = event.path[0] != '\0' && (is_lost || event.is_trouble);
    bool is_raised = event.is_trouble && pending->rank == SHRINK_OF_REST &&
                     (witness->subjects & SHRINK_FILES) != 0;
    witness_add(witness, is_raised ? SHRINK_OF_PROPERTY : pending->rank, &event);
}

static const char *request_words(struct rp_view code)
{
    static const char *const words[][2] = {
        {"fetch", "asks for the file"},   {"forward", "asks the leader to register"},
        {"heartbeat", "heartbeat"},       {"join", "asks to join"},
        {"leave", "says that it leaves"}, {"reconcile", "asks what it holds"}};
    for (size_t row = 0; row < sizeof words / sizeof words[0]; row += 1) {
        if (rp_view_equal(code, rp_view_text(words[row][0]))) {
            return words[row][1];
        }
    }
    return "request";
}

void witness_signed(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    struct pending *pending = send(witness, sim_world_seconds(witness->world, record->time_ns));
    struct shrink_event *event = &pending->event;
    witness_copy(event->node, sizeof event->node, record->node_id);
    witness_copy(event->peer, sizeof event->peer, seen->peer_id);
    witness_copy(event->path, sizeof event->path, seen->path);
    /* A command that goes to the leader names no file here: it is that of the flush in the same instant. */
    if (rp_view_equal(seen->code, rp_view_text("forward")) &&
        witness->flushed.time_s == event->time_s &&
        strcmp(witness->flushed.node, event->node) == 0) {
        memcpy(event->path, witness->flushed.path, sizeof event->path);
    }
    (void)snprintf(event->words, sizeof event->words, "%s", request_words(seen->code));
    event->request = witness_digest(seen->sha256);
    pending->stamp = seen->value;
    pending->rank = witness_rank(witness, event->path, shrink_subjects_seen(seen));
}

/* Frames are JSON, and each has a nonce of its own. */
static void note_sent(struct shrink_witness *witness, const struct sim_net_passage *passage,
                      struct rp_chunk chunk)
{
    static const char key[] = "\"nonce\":\"";
    size_t key_bytes = sizeof key - 1;
    struct rp_view sent = rp_chunk_view(chunk);
    for (size_t at = 0; at + key_bytes + RP_NONCE_HEX <= sent.length_bytes && at < 4096; at += 1) {
        if (memcmp(sent.bytes + at, key, key_bytes) == 0) {
            struct rp_view nonce = rp_view_make(sent.bytes + at + key_bytes, RP_NONCE_HEX);
            double now_s = sim_world_seconds(witness->world, sim_world_true_now(witness->world));
            witness->sent[witness->sent_count % WITNESS_SENT_MAX] =
                (struct sent){witness_digest(nonce), now_s, passage->from};
            witness->sent_count += 1;
            return;
        }
    }
}

/* The latest time that this request went out, whoever sent it. */
static const struct sent *find_sent(const struct shrink_witness *witness, uint64_t request)
{
    for (uint64_t back = 1; back <= WITNESS_SENT_MAX && back <= witness->sent_count; back += 1) {
        const struct sent *sent = &witness->sent[(witness->sent_count - back) % WITNESS_SENT_MAX];
        if (sent->request == request) {
            return sent;
        }
    }
    return NULL;
}

/* A refused request is known by its sender's name and stamp alone. */
static struct pending *find_request(struct shrink_witness *witness,
                                    const struct rp_observation *seen)
{
    bool is_refused = seen->kind == RP_SEE_REQUEST_REFUSED;
    uint64_t request = witness_digest(seen->sha256);
    for (size_t at = witness->pending_count; at > 0; at -= 1) {
        struct pending *pending = &witness->pending[at - 1];
        if (pending->event.request != 0 &&
            (is_refused ? pending->stamp == seen->lsn &&
                              rp_view_equal(seen->peer_id, rp_view_text(pending->event.node))
                        : pending->event.request == request)) {
            return pending;
        }
    }
    return NULL;
}

/* The second time it was somebody else who sent it. */
void witness_judged(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    struct pending *pending = find_request(witness, seen);
    double now_s = sim_world_seconds(witness->world, record->time_ns);
    if (pending == NULL) {
        witness_see(witness, record);
        return;
    }
    if (pending->is_accepted && pending->judged_s == now_s) {
        return; /* known to be genuine, and refused for another reason: the asker will hear it */
    }
    struct pending judged = *pending;
    witness_copy(judged.event.peer, sizeof judged.event.peer, record->node_id);
    if (seen->kind == RP_SEE_REQUEST_REFUSED) {
        judged.event.is_trouble = true;
        (void)snprintf(judged.event.words, sizeof judged.event.words, "%.40s: refused%s",
                       pending->event.words, seen->error == RP_ERR_TIME ? ", its time is off" : "");
    }
    if (pending->is_accepted) {
        const struct sent *sent = find_sent(witness, pending->event.request);
        judged.event.is_message = sent != NULL;
        judged.event.time_s = sent != NULL ? sent->time_s : now_s;
        if (sent != NULL) {
            witness_copy(judged.event.node, sizeof judged.event.node,
                         sim_net_site_id(sim_world_net(witness->world), sent->from));
        } else {
            memcpy(judged.event.node, judged.event.peer, sizeof judged.event.node);
        }
        (void)snprintf(judged.event.words, sizeof judged.event.words,
                       "%s %.30s's request of %.3f s%s", sent != NULL ? "repeats" : "gets again",
                       pending->event.node, pending->event.time_s,
                       seen->kind == RP_SEE_REQUEST_REFUSED ? ": refused" : "");
    }
    arrive(witness, &judged, now_s, false);
    memcpy(pending->event.peer, judged.event.peer, sizeof judged.event.peer);
    pending->is_accepted = true;
    pending->judged_s = now_s;
}

/* ---- Answers: told by what both ends see of one transfer --------------------------------------------- */

/* To whom will be known when the answer is there. */
void witness_offered(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    struct pending *pending = send(witness, sim_world_seconds(witness->world, record->time_ns));
    struct shrink_event *event = &pending->event;
    witness_copy(event->node, sizeof event->node, record->node_id);
    witness_copy(event->path, sizeof event->path, seen->path);
    (void)snprintf(event->words, sizeof event->words, "sends the file");
    pending->rank = witness_rank(witness, event->path, SHRINK_FILES);
    event->version =
        pending->rank == SHRINK_OF_FILE ? witness_version(witness, event->path, seen->sha256) : 0;
}

/* The request that this answers: the latest of the asker's for that file that the other end accepted. */
static bool find_question(const struct shrink_witness *witness,
                          const struct sim_trace_record *record, size_t *index_out)
{
    for (size_t at = witness->pending_count; at > 0; at -= 1) {
        const struct pending *pending = &witness->pending[at - 1];
        if (pending->is_accepted &&
            rp_view_equal(record->node_id, rp_view_text(pending->event.node)) &&
            rp_view_equal(record->observation.peer_id, rp_view_text(pending->event.peer)) &&
            rp_view_equal(record->observation.path, rp_view_text(pending->event.path))) {
            *index_out = at - 1;
            return true;
        }
    }
    return false;
}

void witness_answered(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    size_t from = 0;
    if (find_question(witness, record, &from)) {
        for (size_t at = from; at < witness->pending_count; at += 1) {
            struct pending *pending = &witness->pending[at];
            if (pending->event.request == 0 && pending->block == NULL &&
                rp_view_equal(seen->path, rp_view_text(pending->event.path)) &&
                rp_view_equal(seen->peer_id, rp_view_text(pending->event.node))) {
                witness_copy(pending->event.peer, SHRINK_ID_MAX, record->node_id);
                arrive(witness, pending, sim_world_seconds(witness->world, record->time_ns), false);
                forget(witness, at);
                return;
            }
        }
    }
    witness_see(witness, record);
}

/* ---- Consensus messages ------------------------------------------------------------------------------- */

static bool is_within(struct rp_view bytes, const char *text)
{
    size_t length = strlen(text);
    for (size_t at = 0; length > 0 && at + length <= bytes.length_bytes; at += 1) {
        if (bytes.bytes[at] == (uint8_t)text[0] && memcmp(bytes.bytes + at, text, length) == 0) {
            return true;
        }
    }
    return false;
}

/* The first path in the failure's words that the entries hold. */
static bool names_file(const struct shrink_witness *witness, const struct sim_raft_message *message,
                       char path_out[SHRINK_PATH_MAX])
{
    const char *detail = witness->known.detail;
    while (*detail != '\0') {
        size_t length = strcspn(detail, " ,;()");
        path_out[0] = '\0';
        if (length > 0 && length < SHRINK_PATH_MAX && memchr(detail, '/', length) != NULL) {
            memcpy(path_out, detail, length);
            path_out[length] = '\0';
        }
        for (size_t entry = 0; path_out[0] != '\0' && entry < sim_raft_entry_count(message);
             entry += 1) {
            if (is_within(sim_raft_entry_at(message, entry).bytes, path_out)) {
                return true;
            }
        }
        detail += length + (detail[length] != '\0');
    }
    path_out[0] = '\0';
    return false;
}

/* What goes on while nothing happens is routine. */
static unsigned subjects_sent(const struct sim_raft_message *message, char *words,
                              size_t words_bytes)
{
    size_t count = sim_raft_entry_count(message);
    switch (sim_raft_message_kind(message)) {
    case RP_RAFT_APPEND:
        (void)snprintf(words, words_bytes, "sends %zu log entr%s", count, count == 1 ? "y" : "ies");
        return count == 0 ? SHRINK_ROUTINE : SHRINK_CONSENSUS | SHRINK_CATCH_UP;
    case RP_RAFT_VOTE: (void)snprintf(words, words_bytes, "asks for a vote"); break;
    case RP_RAFT_VOTE_RESULT: (void)snprintf(words, words_bytes, "answers with a vote"); break;
    case RP_RAFT_SNAPSHOT:
        (void)snprintf(words, words_bytes, "sends a snapshot");
        return SHRINK_CONSENSUS | SHRINK_CATCH_UP;
    case RP_RAFT_TIMEOUT_NOW: (void)snprintf(words, words_bytes, "hands over the lead"); break;
    case RP_RAFT_APPEND_RESULT:
    case RP_RAFT_AUX:
    case RP_RAFT_LEAVE: return SHRINK_ROUTINE;
    }
    return SHRINK_CONSENSUS;
}

void witness_passes(void *context, const struct sim_net_passage *passage, struct rp_chunk *chunk)
{
    struct shrink_witness *witness = context;
    if (passage->connection != 0) {
        note_sent(witness, passage, *chunk);
        return;
    }
    const struct sim_raft_message *message = sim_pod_raft_message(*chunk);
    char words[64] = "", path[SHRINK_PATH_MAX] = "";
    unsigned subjects =
        message == NULL ? SHRINK_ROUTINE : subjects_sent(message, words, sizeof words);
    if (subjects == SHRINK_ROUTINE) {
        return;
    }
    struct sim_net *net = sim_world_net(witness->world);
    bool is_of_file = names_file(witness, message, path);
    struct pending *pending =
        send(witness, sim_world_seconds(witness->world, sim_world_true_now(witness->world)));
    witness_copy(pending->event.node, SHRINK_ID_MAX, sim_net_site_id(net, passage->from));
    witness_copy(pending->event.peer, SHRINK_ID_MAX, sim_net_site_id(net, passage->to));
    memcpy(pending->event.path, path, sizeof path);
    (void)snprintf(pending->event.words, sizeof pending->event.words, "%s",
                   is_of_file ? "log entry about the file" : words);
    /* A scenario's own check says nothing of the log: what is replicated all the time is routine for it. */
    bool is_judgement = witness->known.failure.what[0] != '\0';
    bool is_of_property = (subjects & witness->subjects) != 0 &&
                          !(is_judgement && sim_raft_message_kind(message) == RP_RAFT_APPEND);
    pending->rank = is_of_file       ? SHRINK_OF_FILE
                    : is_of_property ? SHRINK_OF_PROPERTY
                                     : SHRINK_OF_ROUTINE;
    pending->block = rp_block_retain(chunk->block);
    pending->to = passage->to;
}

/* The network lets go of a message when it delivers it, and when it loses it. */
void witness_settle(struct shrink_witness *witness)
{
    for (size_t at = 0; at < witness->pending_count;) {
        struct pending *pending = &witness->pending[at];
        if (pending->block == NULL || pending->block->reference_count > 1) {
            at += 1;
            continue;
        }
        bool is_here =
            witness->message_site == pending->to && witness->event_s > pending->event.time_s;
        arrive(witness, pending, witness->event_s, !is_here);
        forget(witness, at);
    }
}

void witness_lose_late(struct shrink_witness *witness)
{
    for (size_t at = 0; at < witness->pending_count; at += 1) {
        const struct pending *pending = &witness->pending[at];
        bool is_awaited = !pending->is_accepted && pending->event.peer[0] != '\0';
        if (is_awaited && witness->event_s - pending->event.time_s > LATE_S) {
            arrive(witness, pending, witness->event_s, true);
        }
    }
}
