#include "protocol/base/error.h"
#include "sim/ports/consensus/consensus_raft_internal.h"

/* What a message costs on the wire besides its payload: framing, term, indexes; and an entry. */
#define HEADER_BYTES 64
#define ENTRY_BYTES  16
#define SERVER_BYTES 48

struct sim_raft_message *raft_message_new(const struct rp_alloc *alloc, enum rp_raft_kind kind,
                                          uint64_t source, uint64_t target,
                                          struct rp_view source_address,
                                          struct rp_view cluster_name)
{
    struct sim_raft_message *message = rp_allocate_zeroed(
        alloc, sizeof *message + source_address.length_bytes + cluster_name.length_bytes + 2);
    if (message == NULL) {
        return NULL;
    }
    message->alloc = alloc;
    message->reference_count = 1;
    message->size_bytes = HEADER_BYTES;
    rp_raft_message_init(&message->wire, kind);
    message->wire.source = source;
    message->wire.target = target;
    uint8_t *text = (uint8_t *)message->texts;
    message->wire.source_address = rp_view_place(&text, source_address);
    text += 1;
    message->wire.cluster_name = rp_view_place(&text, cluster_name);
    return message;
}

struct sim_raft_message *sim_raft_message_retain(struct sim_raft_message *message)
{
    message->reference_count += 1;
    return message;
}

void raft_message_drop_entries(struct sim_raft_message *message)
{
    if (message->entries != NULL) {
        raft_shared_entries_free(message->alloc, message->entries,
                                 message->wire.body.append_entries.n_entries);
        message->entries = NULL;
        message->wire.body.append_entries.n_entries = 0;
    }
}

void sim_raft_message_release(struct sim_raft_message *message)
{
    if (message == NULL) {
        return;
    }
    message->reference_count -= 1;
    if (message->reference_count > 0) {
        return;
    }
    raft_message_drop_entries(message);
    raft_configuration_close(&message->snapshot_configuration);
    rp_block_release(message->block);
    rp_release(message->alloc, message);
}

/* The leader's folder has what it sends, except what a snapshot has just swept away. */
static int fill_append(struct sim_raft_message *message, const struct raft_append_entries *append,
                       const struct sim_raft_folder *folder, const struct raft_loans *loans)
{
    if (append->n_entries == 0) {
        return 0;
    }
    const struct raft_entry_range stored = {folder->entries, folder->first_index,
                                            folder->entry_count};
    message->entries = raft_loans_share(loans, append->entries, append->prev_log_index + 1,
                                        append->n_entries, stored);
    for (unsigned i = 0; message->entries != NULL && i < append->n_entries; i++) {
        message->size_bytes += ENTRY_BYTES + message->entries[i].block->length_bytes;
    }
    return message->entries == NULL ? RP_ERR_NOMEM : 0;
}

static int fill_snapshot(struct sim_raft_message *message, const struct raft_message *source,
                         const struct sim_raft_folder *folder)
{
    const struct raft_install_snapshot *install = &source->install_snapshot;
    if (raft_configuration_copy(&install->conf, &message->snapshot_configuration) != 0) {
        return RP_ERR_NOMEM;
    }
    message->size_bytes += install->data.len + SERVER_BYTES * (size_t)install->conf.n;
    const struct raft_stored_snapshot *stored = &folder->snapshot;
    if (stored->block != NULL && stored->index == install->last_index &&
        stored->term == install->last_term) {
        message->block = rp_block_retain(raft_snapshot_bytes(stored));
        return 0;
    }
    return rp_block_copy(message->alloc, rp_view_make(install->data.base, install->data.len),
                         &message->block);
}

int raft_message_fill(struct sim_raft_message *message, const struct raft_message *source,
                      const struct sim_raft_folder *folder, const struct raft_loans *loans)
{
    struct raft_message *body = &message->wire.body;
    *body = *source;
    body->server_address = NULL;
    if (source->type == RAFT_APPEND_ENTRIES) {
        body->append_entries.entries = NULL;
        return fill_append(message, &source->append_entries, folder, loans);
    }
    if (source->type == RAFT_INSTALL_SNAPSHOT) {
        raft_configuration_init(&body->install_snapshot.conf);
        body->install_snapshot.data = (struct raft_buffer){NULL, 0};
        return fill_snapshot(message, source, folder);
    }
    return 0;
}

int raft_message_fill_aux(struct sim_raft_message *message, struct rp_view bytes)
{
    message->size_bytes += bytes.length_bytes;
    return rp_block_copy(message->alloc, bytes, &message->block);
}

static int copy_snapshot_out(const struct sim_raft_message *message, struct raft_message *target)
{
    struct raft_install_snapshot *install = &target->install_snapshot;
    install->data = raft_block_copy_out(message->block);
    if (install->data.base == NULL ||
        raft_configuration_copy(&message->snapshot_configuration, &install->conf) != 0) {
        raft_free(install->data.base);
        return RAFT_NOMEM;
    }
    return 0;
}

int raft_message_copy_out(const struct sim_raft_message *message, struct raft_message *target)
{
    *target = message->wire.body;
    target->server_id = message->wire.source;
    target->server_address = message->texts;
    if (message->wire.kind == RP_RAFT_APPEND) {
        return raft_entries_copy_out(message->entries, message->wire.body.append_entries.n_entries,
                                     &target->append_entries.entries);
    }
    return message->wire.kind == RP_RAFT_SNAPSHOT ? copy_snapshot_out(message, target) : 0;
}

enum rp_raft_kind sim_raft_message_kind(const struct sim_raft_message *message)
{
    return message->wire.kind;
}

uint64_t sim_raft_message_term(const struct sim_raft_message *message)
{
    switch (message->wire.kind) {
    case RP_RAFT_APPEND: return message->wire.body.append_entries.term;
    case RP_RAFT_APPEND_RESULT: return message->wire.body.append_entries_result.term;
    case RP_RAFT_VOTE: return message->wire.body.request_vote.term;
    case RP_RAFT_VOTE_RESULT: return message->wire.body.request_vote_result.term;
    case RP_RAFT_SNAPSHOT: return message->wire.body.install_snapshot.term;
    case RP_RAFT_TIMEOUT_NOW: return message->wire.body.timeout_now.term;
    default: return 0;
    }
}
