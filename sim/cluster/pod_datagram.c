/* Consensus messages between pods, and what attackers do with them. */
#include <xxhash.h>

#include "sim/base/memory.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_internal.h"
#include "sim/ports/consensus/raft_wire.h"

/* They cross the network as chunks whose block is the message itself. */
struct message_block {
    struct rp_block block; /* first */
    struct sim_raft_message *message;
    const struct rp_alloc *alloc;
    bool is_authentic;
    bool is_from_foreign; /* the sender ran on another cluster's volume, which may be gone by now */
    uint64_t bytes_hash;  /* 0: it never was bytes */
    char mac[RP_SHA256_HEX]; /* the MAC that those bytes ended with */
};

static void destroy_message_block(const struct rp_block_kind *kind, void *block)
{
    (void)kind;
    struct message_block *holder = block;
    sim_raft_message_release(holder->message);
    rp_release(holder->alloc, holder);
}

static const struct rp_block_kind MESSAGE_BLOCK = {"raft-message", destroy_message_block, NULL};

static const struct message_block *holder_of(struct rp_chunk chunk)
{
    return chunk.block != NULL && chunk.block->kind == &MESSAGE_BLOCK
               ? (const struct message_block *)(const void *)chunk.block
               : NULL;
}

/* The caller gets the only reference. */
static struct message_block *block_new(struct sim_world *world, struct sim_raft_message *message,
                                       bool is_authentic, uint64_t bytes_hash)
{
    struct message_block *holder = sim_must(rp_allocate(&world->alloc, sizeof *holder));
    holder->block = (struct rp_block){&MESSAGE_BLOCK, 1, (const uint8_t *)"", 1};
    holder->alloc = &world->alloc;
    holder->message = sim_raft_message_retain(message);
    holder->is_authentic = is_authentic;
    holder->is_from_foreign = false;
    holder->bytes_hash = bytes_hash;
    return holder;
}

void sim_world_trust_consensus(struct sim_world *world)
{
    world->run->is_consensus_trusting = true;
}

/* ---- Members ----------------------------------------------------------------------------------- */

struct sim_secrets sim_pod_secrets(const struct sim_pod *pod)
{
    return sim_secrets_of(&pod->config, pod->release);
}

void sim_pod_send_message(void *context, struct rp_view address, struct sim_raft_message *message,
                          size_t size_bytes)
{
    struct sim_pod *pod = context;
    if (pod->endpoint == NULL || address.length_bytes == 0) {
        return;
    }
    const struct sim_raft_promise promise = sim_raft_message_promise(message),
                                  stored = sim_raft_folder_promise(pod->folder);
    pod->world->check->promised(pod->checked, &promise, &stored);
    struct message_block *holder = block_new(pod->world, message, true, 0);
    holder->is_from_foreign = sim_pod_is_foreign(pod);
    struct rp_block *block = &holder->block;
    address = sim_pod_connected_address(pod, message, address);
    sim_net_datagram(pod->endpoint, address, rp_chunk_of(block), size_bytes);
    rp_block_release(block);
}

/* Returns the pod of this cluster that has another cluster's volume with this raft id, or NULL. */
static const struct sim_pod *find_foreign_pod(const struct sim_world *world, uint64_t raft_id)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (sim_pod_is_foreign(pod) && sim_raft_folder_raft_id(pod->folder) == raft_id) {
            return pod;
        }
    }
    return NULL;
}

/* A leader speaks first to a member that it admits, so it is enough to look at what foreign pods receive. A Leave
 * also goes to nodes that were recorded and never admitted, and changes no log, term or vote. */
static bool is_across_folders(const struct sim_pod *pod, uint64_t source, enum rp_raft_kind kind)
{
    return kind != RP_RAFT_LEAVE && sim_pod_is_foreign(pod) &&
           find_foreign_pod(pod->world, source) == NULL;
}

/* A new node belongs to the cluster that admits it, which may be that of a pod on a foreign volume. */
static void follow_foreign_leader(struct sim_pod *pod, const struct sim_raft_message *message)
{
    if (pod->world->run->world_count == 1 || sim_raft_folder_end(pod->folder).index != 0) {
        return;
    }
    const struct sim_pod *leader = find_foreign_pod(pod->world, message->wire.source);
    if (leader != NULL && message->wire.target == sim_raft_folder_raft_id(pod->folder)) {
        sim_raft_folder_set_cluster(pod->folder, sim_raft_folder_cluster(leader->folder));
    }
}

/* Snapshots are numbered separately from other messages (message_guard.h). */
static uint64_t unique_number(const struct sim_raft_message *message)
{
    return 2 * message->wire.number + (sim_raft_message_kind(message) == RP_RAFT_SNAPSHOT);
}

/* Truth about a message that the library was given. */
static void tell_checks(struct sim_pod *pod, const struct message_block *holder,
                        const struct sim_net_arrival *arrival)
{
    const struct sim_raft_message *message = holder->message;
    struct sim_check_consensus seen = {
        .kind = rp_raft_kind_name(sim_raft_message_kind(message)),
        .term = sim_raft_message_term(message),
        .source = message->wire.source,
        .is_pre_vote =
            message->wire.kind == RP_RAFT_VOTE && message->wire.body.request_vote.pre_vote,
        .is_call = sim_raft_message_kind(message) == RP_RAFT_TIMEOUT_NOW,
        .is_authentic = holder->is_authentic,
        .has_other_secret = !sim_secrets_accept(pod->life_secrets, message->secrets),
        .is_of_cluster = rp_view_is(message->wire.cluster_name, pod->world->spec.cluster.name),
        .is_across_folders =
            !holder->is_from_foreign &&
            is_across_folders(pod, message->wire.source, sim_raft_message_kind(message)),
        .is_addressed_here = message->wire.target == sim_raft_folder_raft_id(pod->folder),
        .is_of_session = (message->wire.session == 0 ? arrival->session : message->wire.session) ==
                         sim_endpoint_session(pod->endpoint),
        .is_resent = arrival->is_resent,
        .bytes_hash = holder->bytes_hash,
        .identity = {message->wire.source_session, message->wire.target, unique_number(message)},
    };
    pod->world->check->consensus(pod->checked, &seen);
}

void sim_pod_receive_message(void *context, const struct sim_net_arrival *arrival,
                             struct rp_chunk chunk)
{
    struct sim_pod *pod = context;
    const struct message_block *holder = holder_of(chunk);
    if (pod->raft == NULL || holder == NULL || pod->is_deaf ||
        !sim_pod_accepts_connection(pod, holder->message, arrival->from)) {
        return;
    }
    follow_foreign_leader(pod, holder->message);
    sim_pod_delay_log(pod, holder->message, arrival->from);
    struct sim_raft_arrival told = {holder->is_authentic, arrival->is_resent, arrival->session};
    if (sim_consensus_raft_deliver(pod->raft, holder->message, &told,
                                   pod->world->run->is_consensus_trusting)) {
        tell_checks(pod, holder, arrival);
    }
}

/* ---- Attackers --------------------------------------------------------------------------------- */

/* A message to a stopped node is sealed with this session. With 0, a recording of it would be valid for every later
 * process (struct sim_raft_message), which the real transport does not allow. */
#define SESSION_OF_NO_PROCESS UINT32_MAX

/* Never 0. */
static uint64_t hash_of(struct rp_view bytes)
{
    return XXH3_64bits(bytes.bytes, bytes.length_bytes) | 1;
}

const struct sim_raft_message *sim_pod_raft_message(struct rp_chunk chunk)
{
    const struct message_block *holder = holder_of(chunk);
    return holder == NULL ? NULL : holder->message;
}

void sim_pod_note_recording(struct sim_pod *sender, const struct sim_raft_message *message)
{
    const uint64_t identity[3] = {message->wire.source_session, message->wire.target,
                                  unique_number(message)};
    sender->world->check->consensus_recorded(sender->checked, identity);
}

void sim_pod_raft_bytes(const struct sim_pod *sender, struct rp_chunk chunk, uint64_t session,
                        struct rp_buffer *bytes_out)
{
    const struct message_block *holder = holder_of(chunk);
    sim_raft_message_encode(holder->message, session == 0 ? SESSION_OF_NO_PROCESS : session,
                            rp_view_text(sender->config.shared_secret), bytes_out);
    if (holder->bytes_hash != 0) {
        memcpy(bytes_out->bytes + bytes_out->length_bytes - RP_SHA256_HEX, holder->mac,
               RP_SHA256_HEX);
    } else {
        sender->world->check->consensus_shown(sender->checked, hash_of(rp_buffer_view(bytes_out)));
    }
}

int sim_pod_raft_chunk(struct sim_pod *receiver, struct rp_view bytes, struct rp_chunk *chunk_out)
{
    struct sim_world *world = receiver->world;
    struct sim_raft_message *message = NULL;
    bool is_authentic = false;
    const struct sim_raft_receiver keys = {
        rp_view_text(receiver->config.shared_secret),
        rp_config_second_secret(&receiver->config,
                                sim_world_traits(receiver->world, receiver->release)),
        sim_pod_secrets(receiver)};
    int error = sim_raft_message_decode(&world->alloc, bytes, &keys, &message, &is_authentic);
    if (error != 0) {
        return error;
    }
    struct message_block *holder = block_new(world, message, is_authentic, hash_of(bytes));
    memcpy(holder->mac, bytes.bytes + bytes.length_bytes - RP_SHA256_HEX, RP_SHA256_HEX);
    sim_raft_message_release(message);
    *chunk_out = rp_chunk_of(&holder->block);
    return 0;
}

struct sim_raft_message *sim_pod_forge_raft(struct sim_pod *pod, const struct sim_pod *source,
                                            const struct rp_alloc *alloc, int kind)
{
    return sim_raft_message_forge(
        alloc, (enum rp_raft_kind)kind, sim_raft_folder_raft_id(source->folder),
        sim_raft_folder_raft_id(pod->folder), source->raft_address, pod->world->spec.cluster.name);
}

int sim_pod_send_raft(struct sim_pod *pod, struct sim_endpoint *from, struct rp_view bytes)
{
    struct rp_chunk chunk;
    int error = sim_pod_raft_chunk(pod, bytes, &chunk);
    if (error == 0) {
        sim_net_datagram(from, rp_view_text(pod->raft_address), chunk, bytes.length_bytes);
        rp_block_release(chunk.block);
    }
    return error;
}
