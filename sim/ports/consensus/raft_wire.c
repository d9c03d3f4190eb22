#include "sim/ports/consensus/raft_wire.h"

#include "protocol/base/panic.h"
#include "sim/base/memory.h"
#include "sim/ports/consensus/consensus_raft_internal.h"

#define COUNT_MAX UINT32_C(1000000)

/* ---- Payloads ---------------------------------------------------------------------------------- */

size_t sim_raft_entry_count(const struct sim_raft_message *message)
{
    return message->wire.kind == RP_RAFT_APPEND ? message->wire.body.append_entries.n_entries : 0;
}

struct sim_raft_entry_view sim_raft_entry_at(const struct sim_raft_message *message, size_t at)
{
    const struct raft_shared_entry *entry = &message->entries[at];
    return (struct sim_raft_entry_view){
        entry->term, entry->type, rp_view_make(entry->block->bytes, entry->block->length_bytes)};
}

static struct rp_block *block_of(const struct rp_alloc *alloc, struct rp_view view)
{
    struct rp_block *block = NULL;
    sim_must_succeed(rp_block_copy(alloc, view, &block));
    return block;
}

void sim_raft_entries_set(struct sim_raft_message *message,
                          const struct sim_raft_entry_view *entries, size_t count)
{
    RP_ASSERT(message->wire.kind == RP_RAFT_APPEND && count <= COUNT_MAX);
    raft_message_drop_entries(message);
    if (count == 0) {
        return;
    }
    message->entries = sim_allocate(message->alloc, count * sizeof *message->entries);
    for (size_t at = 0; at < count; at += 1) {
        message->entries[at].term = entries[at].term;
        message->entries[at].type = (enum raft_entry_type)entries[at].type;
        message->entries[at].block = block_of(message->alloc, entries[at].bytes);
        message->wire.body.append_entries.n_entries += 1;
    }
}

static bool has_data(const struct sim_raft_message *message)
{
    return message->wire.kind == RP_RAFT_SNAPSHOT || rp_raft_kind_is_ours(message->wire.kind);
}

struct rp_view sim_raft_message_data(const struct sim_raft_message *message)
{
    return has_data(message) && message->block != NULL
               ? rp_view_make(message->block->bytes, message->block->length_bytes)
               : rp_view_make(NULL, 0);
}

void sim_raft_message_set_data(struct sim_raft_message *message, struct rp_view data)
{
    RP_ASSERT(has_data(message));
    struct rp_block *block = block_of(message->alloc, data);
    rp_block_release(message->block);
    message->block = block;
}

/* A pre-vote and a refusal promise nothing. */
struct sim_raft_promise sim_raft_message_promise(const struct sim_raft_message *message)
{
    const struct raft_message *body = &message->wire.body;
    const enum rp_raft_kind kind = message->wire.kind;
    const uint64_t term = sim_raft_message_term(message);
    if (kind == RP_RAFT_VOTE && !body->request_vote.pre_vote) {
        return (struct sim_raft_promise){.term = term, .vote = message->wire.source};
    }
    if (kind == RP_RAFT_VOTE_RESULT && body->request_vote_result.vote_granted &&
        !body->request_vote_result.pre_vote) {
        return (struct sim_raft_promise){.term = term, .vote = message->wire.target};
    }
    if (kind == RP_RAFT_APPEND_RESULT && body->append_entries_result.rejected == 0) {
        return (struct sim_raft_promise){.term = term,
                                         .index = body->append_entries_result.last_log_index};
    }
    return (struct sim_raft_promise){
        .term = kind == RP_RAFT_APPEND || kind == RP_RAFT_SNAPSHOT ? term : 0};
}

/* ---- Forged ------------------------------------------------------------------------------------ */

struct sim_raft_message *sim_raft_message_forge(const struct rp_alloc *alloc,
                                                enum rp_raft_kind kind, uint64_t source,
                                                uint64_t target, const char *source_address,
                                                const char *cluster_name)
{
    struct sim_raft_message *message = sim_must(raft_message_new(
        alloc, kind, source, target, rp_view_text(source_address), rp_view_text(cluster_name)));
    if (has_data(message)) {
        sim_raft_message_set_data(message, rp_view_make(NULL, 0));
    }
    for (size_t field = 0; field < rp_raft_field_count(&message->wire); field += 1) {
        if (strcmp(rp_raft_field_name(&message->wire, field), "term") == 0) {
            rp_raft_field_set(&message->wire, field, 1);
        }
    }
    if (kind == RP_RAFT_VOTE) {
        message->wire.body.request_vote.candidate_id = source;
    } else if (kind == RP_RAFT_VOTE_RESULT) {
        message->wire.body.request_vote_result.vote_granted = true;
    }
    return message;
}

/* ---- Bytes, both ways -------------------------------------------------------------------------- */

/* The library's form of the entries, which borrows their bytes. */
static struct raft_entry *lend_entries(const struct sim_raft_message *message)
{
    size_t count = sim_raft_entry_count(message);
    struct raft_entry *entries = sim_allocate(message->alloc, (count + 1) * sizeof *entries);
    for (size_t at = 0; at < count; at += 1) {
        const struct raft_shared_entry *shared = &message->entries[at];
        entries[at].term = shared->term;
        entries[at].type = shared->type;
        entries[at].buf = (struct raft_buffer){(void *)(uintptr_t)shared->block->bytes,
                                               shared->block->length_bytes};
    }
    return entries;
}

void sim_raft_message_encode(const struct sim_raft_message *message, uint64_t session,
                             struct rp_view secret, struct rp_buffer *bytes_out)
{
    const uint64_t meant_session = message->wire.session != 0 ? message->wire.session : session;
    struct rp_raft_signer *signer = NULL;
    struct raft_entry *entries = lend_entries(message);
    struct rp_raft_message wire = message->wire;
    if (wire.kind == RP_RAFT_APPEND) {
        wire.body.append_entries.entries = entries;
    } else if (wire.kind == RP_RAFT_SNAPSHOT) {
        wire.body.install_snapshot.conf = message->snapshot_configuration;
    }
    wire.data = sim_raft_message_data(message);
    sim_must_succeed(rp_raft_signer_new(message->alloc, secret, &signer));
    sim_must_succeed(rp_raft_message_encode(&wire, bytes_out));
    const size_t head_bytes = bytes_out->length_bytes - RP_SHA256_HEX;
    rp_raft_message_seal(bytes_out->bytes, head_bytes, rp_view_text(""), meant_session, signer,
                         (char *)bytes_out->bytes + head_bytes);
    rp_raft_signer_free(signer);
    rp_release(message->alloc, entries);
}

static struct sim_raft_message *message_of(const struct rp_alloc *alloc,
                                           const struct rp_raft_message *wire)
{
    struct sim_raft_message *message = sim_must(raft_message_new(
        alloc, wire->kind, wire->source, wire->target, wire->source_address, wire->cluster_name));
    /* A forged text may contain a NUL, which ends it. */
    message->wire.source_address = rp_view_text((const char *)message->wire.source_address.bytes);
    message->wire.cluster_name = rp_view_text((const char *)message->wire.cluster_name.bytes);
    message->wire.number = wire->number;
    message->wire.source_session = wire->source_session;
    message->wire.session = wire->session;
    struct raft_message body = wire->body;
    if (wire->kind == RP_RAFT_SNAPSHOT) {
        body.install_snapshot.data =
            (struct raft_buffer){(void *)(uintptr_t)wire->data.bytes, wire->data.length_bytes};
    }
    sim_must_succeed(rp_raft_kind_is_ours(wire->kind)
                         ? raft_message_fill_aux(message, wire->data)
                         : raft_message_fill(message, &body, &(struct sim_raft_folder){0},
                                             &(struct raft_loans){.alloc = alloc}));
    return message;
}

int sim_raft_message_decode(const struct rp_alloc *alloc, struct rp_view bytes,
                            const struct sim_raft_receiver *receiver,
                            struct sim_raft_message **message_out, bool *is_authentic_out)
{
    struct rp_raft_message wire;
    int error = rp_raft_message_decode(bytes, &wire);
    if (error != 0) {
        return error;
    }
    *is_authentic_out = false;
    if (receiver != NULL) {
        struct rp_raft_signer *signer = NULL;
        sim_must_succeed(rp_raft_signer_new(alloc, receiver->secret, &signer));
        rp_raft_signer_accept_second(signer, receiver->second_secret);
        *is_authentic_out = rp_raft_is_authentic(signer, bytes);
        rp_raft_signer_free(signer);
    }
    *message_out = message_of(alloc, &wire);
    (*message_out)->secrets = *is_authentic_out ? receiver->secrets : (struct sim_secrets){0, 0};
    (*message_out)->size_bytes = bytes.length_bytes;
    rp_raft_message_clear(&wire);
    return 0;
}
