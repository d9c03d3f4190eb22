/* Reconstructs the messages between nodes from what their two ends observe, and from a tap on the network. */
#define _GNU_SOURCE /* memmem */
#include <string.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "sim/cluster/pod.h"
#include "sim/cluster/world.h"
#include "sim/consensus/raft_wire.h"
#include "sim/search/explain/topics.h"
#include "sim/search/explain/witness_internal.h"

#define OVERDUE_S 0.25 /* A message that is in flight this long at the end counts as lost. */

/* ---- Messages ------------------------------------------------------------------------------------ */

static void remove_pending_message(struct witness *witness, size_t index)
{
    rp_block_release(witness->pending[index].block);
    witness->pending_count -= 1;
    memmove(&witness->pending[index], &witness->pending[index + 1],
            (witness->pending_count - index) * sizeof *witness->pending);
}

static struct pending *add_pending_message(struct witness *witness, struct witness_event event)
{
    if (witness->pending_count == WITNESS_PENDING_MAX) {
        remove_pending_message(witness, 0);
    }
    struct pending *pending = &witness->pending[witness->pending_count++];
    *pending = (struct pending){.event = event};
    pending->event.is_message = true;
    return pending;
}

static void record_message_event(struct witness *witness, const struct pending *pending,
                                 double arrived_s, bool is_lost)
{
    struct witness_event event = pending->event;
    event.arrived_s = arrived_s;
    event.is_lost = is_lost;
    event.is_failure = event.path[0] != '\0' && (is_lost || event.is_failure);
    bool is_promoted = event.is_failure && pending->relevance == RELEVANCE_OTHER &&
                       (witness->topics & TOPIC_FILES) != 0;
    witness_add_event(witness, is_promoted ? RELEVANCE_PROPERTY : pending->relevance, &event);
}

static const char *describe_request(struct rp_view code)
{
    static const char *const description[][2] = {
        {"fetch", "asks for the file"},    {"forward", "asks the leader to register"},
        {"heartbeat", "heartbeat"},        {"join", "asks to join"},
        {"leave", "sends a leave notice"}, {"reconcile", "asks which files it has"}};
    for (size_t row = 0; row < sizeof description / sizeof description[0]; row += 1) {
        if (rp_view_is(code, description[row][0])) {
            return description[row][1];
        }
    }
    return "request";
}

void witness_request_sent(struct witness *witness, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    struct pending *pending =
        add_pending_message(witness, witness_event_from_record(witness, record));
    struct witness_event *event = &pending->event;
    witness_copy_text(event->peer, sizeof event->peer, seen->peer_id);
    /* A forwarded command names no file, so take the file that the node flushed at the same instant. */
    if (rp_view_is(seen->code, "forward") && witness->last_flush.time_s == event->time_s &&
        strcmp(witness->last_flush.node, event->node) == 0) {
        memcpy(event->path, witness->last_flush.path, sizeof event->path);
    }
    (void)snprintf(event->description, sizeof event->description, "%s",
                   describe_request(seen->code));
    event->request = witness_hash_text(seen->sha256);
    pending->stamp = seen->value;
    pending->relevance = witness_event_relevance(witness, event->path, observation_topics(seen));
}

/* Records who put a request on the wire. A request is a JSON frame with a unique nonce. */
static void record_sent_request_frame(struct witness *witness,
                                      const struct sim_net_passage *passage, struct rp_chunk chunk)
{
    static const char key[] = "\"nonce\":\"";
    size_t key_bytes = sizeof key - 1;
    struct rp_view sent = rp_chunk_view(chunk);
    for (size_t at = 0; at + key_bytes + RP_NONCE_HEX <= sent.length_bytes && at < 4096; at += 1) {
        if (memcmp(sent.bytes + at, key, key_bytes) == 0) {
            struct rp_view nonce = rp_view_make(sent.bytes + at + key_bytes, RP_NONCE_HEX);
            double now_s = sim_world_seconds(witness->world, sim_world_true_now(witness->world));
            witness->frames[witness->frame_count % WITNESS_FRAMES_MAX] =
                (struct sent_request_frame){witness_hash_text(nonce), now_s, passage->from};
            witness->frame_count += 1;
            return;
        }
    }
}

/* Returns the latest transmission of a request by any sender, or NULL. */
static const struct sent_request_frame *find_latest_sent_frame(const struct witness *witness,
                                                               uint64_t request)
{
    for (uint64_t age = 1; age <= WITNESS_FRAMES_MAX && age <= witness->frame_count; age += 1) {
        const struct sent_request_frame *sent =
            &witness->frames[(witness->frame_count - age) % WITNESS_FRAMES_MAX];
        if (sent->request == request) {
            return sent;
        }
    }
    return NULL;
}

/* Finds an accepted request by its nonce, and a refused one by its sender and timestamp. */
static struct pending *find_request(struct witness *witness, const struct rp_observation *seen)
{
    bool is_refused = seen->kind == RP_SEE_REQUEST_REFUSED;
    uint64_t request = witness_hash_text(seen->sha256);
    for (size_t at = witness->pending_count; at > 0; at -= 1) {
        struct pending *pending = &witness->pending[at - 1];
        if (pending->event.request != 0 &&
            (is_refused
                 ? pending->stamp == seen->lsn && rp_view_is(seen->peer_id, pending->event.node)
                 : pending->event.request == request)) {
            return pending;
        }
    }
    return NULL;
}

/* Records the arrival of a request. A second arrival of the same request is a replay, perhaps by another sender. */
void witness_request_received(struct witness *witness, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    struct pending *pending = find_request(witness, seen);
    double now_s = sim_world_seconds(witness->world, record->time_ns);
    if (pending == NULL) {
        witness_add_observation(witness, record);
        return;
    }
    if (pending->has_arrived && pending->arrived_s == now_s) {
        return; /* The request was authentic and then refused. Its response shows why. */
    }
    struct pending received = *pending;
    witness_copy_text(received.event.peer, sizeof received.event.peer, record->node_id);
    if (seen->kind == RP_SEE_REQUEST_REFUSED) {
        received.event.is_failure = true;
        (void)snprintf(received.event.description, sizeof received.event.description,
                       "%.40s: refused%s", pending->event.description,
                       seen->error == RP_ERR_TIME ? ", timestamp out of range" : "");
    }
    if (pending->has_arrived) {
        const struct sent_request_frame *sent =
            find_latest_sent_frame(witness, pending->event.request);
        received.event.is_message = sent != NULL;
        received.event.time_s = sent != NULL ? sent->time_s : now_s;
        if (sent != NULL) {
            witness_copy_text(received.event.node, sizeof received.event.node,
                              sim_net_site_id(sim_world_net(witness->world), sent->from));
        } else {
            memcpy(received.event.node, received.event.peer, sizeof received.event.node);
        }
        (void)snprintf(received.event.description, sizeof received.event.description,
                       "%s %.30s's request of %.3f s%s",
                       sent != NULL ? "repeats" : "receives a replay of", pending->event.node,
                       pending->event.time_s,
                       seen->kind == RP_SEE_REQUEST_REFUSED ? ": refused" : "");
    }
    record_message_event(witness, &received, now_s, false);
    memcpy(pending->event.peer, received.event.peer, sizeof received.event.peer);
    pending->has_arrived = true;
    pending->arrived_s = now_s;
}

/* ---- Responses to fetches ------------------------------------------------------------------------ */

/* Records a fetch response as pending. Its recipient is unknown until the response arrives. */
void witness_response_sent(struct witness *witness, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    struct pending *pending =
        add_pending_message(witness, witness_event_from_record(witness, record));
    struct witness_event *event = &pending->event;
    (void)snprintf(event->description, sizeof event->description, "sends the file");
    pending->relevance = witness_event_relevance(witness, event->path, TOPIC_FILES);
    event->version = pending->relevance == RELEVANCE_FILE
                         ? witness_file_version_number(witness, event->path, seen->sha256)
                         : 0;
}

/* Returns the index of the node's latest request for the file that reached the responding peer, or else pending_count. */
static size_t find_answered_request(const struct witness *witness,
                                    const struct sim_trace_record *record)
{
    for (size_t at = witness->pending_count; at > 0; at -= 1) {
        const struct pending *pending = &witness->pending[at - 1];
        if (pending->has_arrived && rp_view_is(record->node_id, pending->event.node) &&
            rp_view_is(record->observation.peer_id, pending->event.peer) &&
            rp_view_is(record->observation.path, pending->event.path)) {
            return at - 1;
        }
    }
    return witness->pending_count;
}

void witness_response_received(struct witness *witness, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    for (size_t at = find_answered_request(witness, record); at < witness->pending_count; at += 1) {
        struct pending *pending = &witness->pending[at];
        if (pending->event.request == 0 && pending->block == NULL &&
            rp_view_is(seen->path, pending->event.path) &&
            rp_view_is(seen->peer_id, pending->event.node)) {
            witness_copy_text(pending->event.peer, WITNESS_ID_BYTES, record->node_id);
            record_message_event(witness, pending,
                                 sim_world_seconds(witness->world, record->time_ns), false);
            remove_pending_message(witness, at);
            return;
        }
    }
    witness_add_observation(witness, record);
}

/* ---- Consensus messages ------------------------------------------------------------------------------- */

/* Finds the first path in the failure's message that occurs in one of the log entries. */
static bool find_failure_path_in_entries(const struct witness *witness,
                                         const struct sim_raft_message *message,
                                         char path_out[WITNESS_PATH_BYTES])
{
    for (const char *word = witness->known.detail; *word != '\0';) {
        const size_t length = strcspn(word, " ,;()");
        const bool is_path = length < WITNESS_PATH_BYTES && memchr(word, '/', length) != NULL;
        for (size_t entry = 0; is_path && entry < sim_raft_entry_count(message); entry += 1) {
            const struct rp_view bytes = sim_raft_entry_at(message, entry).bytes;
            if (bytes.length_bytes > 0 &&
                memmem(bytes.bytes, bytes.length_bytes, word, length) != NULL) {
                witness_copy_text(path_out, WITNESS_PATH_BYTES, rp_view_make(word, length));
                return true;
            }
        }
        word += length + (word[length] != '\0');
    }
    return false;
}

/* Describes a Raft message and returns its topic bits (topics.h). Messages that an idle cluster sends too are
 * routine. */
static unsigned describe_raft_message(const struct sim_raft_message *message, char *description,
                                      size_t description_bytes)
{
    size_t count = sim_raft_entry_count(message);
    switch (sim_raft_message_kind(message)) {
    case RP_RAFT_APPEND:
        (void)snprintf(description, description_bytes, "sends %zu log entr%s", count,
                       count == 1 ? "y" : "ies");
        return count == 0 ? TOPIC_ROUTINE : TOPIC_CONSENSUS | TOPIC_CATCH_UP;
    case RP_RAFT_VOTE: (void)snprintf(description, description_bytes, "asks for a vote"); break;
    case RP_RAFT_VOTE_RESULT:
        (void)snprintf(description, description_bytes, "sends its vote");
        break;
    case RP_RAFT_SNAPSHOT:
        (void)snprintf(description, description_bytes, "sends a snapshot");
        return TOPIC_CONSENSUS | TOPIC_CATCH_UP;
    case RP_RAFT_TIMEOUT_NOW:
        (void)snprintf(description, description_bytes, "transfers leadership");
        break;
    case RP_RAFT_APPEND_RESULT:
    case RP_RAFT_AUX:
    case RP_RAFT_LEAVE: return TOPIC_ROUTINE;
    }
    return TOPIC_CONSENSUS;
}

void witness_on_network_send(void *context, const struct sim_net_passage *passage,
                             struct rp_chunk *chunk)
{
    struct witness *witness = context;
    if (passage->connection != 0) {
        record_sent_request_frame(witness, passage, *chunk);
        return;
    }
    const struct sim_raft_message *message = sim_pod_raft_message(*chunk);
    char description[64] = "", path[WITNESS_PATH_BYTES] = "";
    unsigned topics = message == NULL
                          ? TOPIC_ROUTINE
                          : describe_raft_message(message, description, sizeof description);
    if (topics == TOPIC_ROUTINE) {
        return;
    }
    struct sim_net *net = sim_world_net(witness->world);
    bool is_about_file = find_failure_path_in_entries(witness, message, path);
    double now_s = sim_world_seconds(witness->world, sim_world_true_now(witness->world));
    struct pending *pending = add_pending_message(witness, (struct witness_event){.time_s = now_s});
    witness_copy_text(pending->event.node, WITNESS_ID_BYTES, sim_net_site_id(net, passage->from));
    witness_copy_text(pending->event.peer, WITNESS_ID_BYTES, sim_net_site_id(net, passage->to));
    memcpy(pending->event.path, path, sizeof path);
    (void)snprintf(pending->event.description, sizeof pending->event.description, "%s",
                   is_about_file ? "log entry about the file" : description);
    /* Log replication is routine when the failure is a check of the script, which cannot see the log. */
    bool is_script_check = witness->known.failure.what[0] != '\0';
    bool is_about_property = (topics & witness->topics) != 0 &&
                             !(is_script_check && sim_raft_message_kind(message) == RP_RAFT_APPEND);
    pending->relevance = is_about_file       ? RELEVANCE_FILE
                         : is_about_property ? RELEVANCE_PROPERTY
                                             : RELEVANCE_ROUTINE;
    pending->block = rp_block_retain(chunk->block);
    pending->to = passage->to;
}

/* Detects that a Raft message was delivered or lost by the network having released its reference to the message. */
void witness_record_raft_deliveries(struct witness *witness)
{
    for (size_t at = 0; at < witness->pending_count;) {
        struct pending *pending = &witness->pending[at];
        if (pending->block == NULL || pending->block->reference_count > 1) {
            at += 1;
            continue;
        }
        bool is_delivered =
            witness->message_site == pending->to && witness->event_s > pending->event.time_s;
        record_message_event(witness, pending, witness->event_s, !is_delivered);
        remove_pending_message(witness, at);
    }
}

void witness_add_overdue_messages(struct witness *witness)
{
    for (size_t at = 0; at < witness->pending_count; at += 1) {
        const struct pending *pending = &witness->pending[at];
        bool is_awaited = !pending->has_arrived && pending->event.peer[0] != '\0';
        if (is_awaited && witness->event_s - pending->event.time_s > OVERDUE_S) {
            record_message_event(witness, pending, witness->event_s, true);
        }
    }
}
