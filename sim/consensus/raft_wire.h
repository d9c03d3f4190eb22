/* Consensus messages for those who look at them on the wire: names, fields, bytes. Between members they
 * travel as structs; an attacker on the path sees what is made of them here (docs/wire.md, 9).
 *
 * The bytes are those of protocol/raft/message.h. */
#ifndef REPLISIM_SIM_CONSENSUS_RAFT_WIRE_H
#define REPLISIM_SIM_CONSENSUS_RAFT_WIRE_H

#include "protocol/base/buffer.h"
#include "sim/consensus/consensus_raft.h"

/* A well-formed message that no member made: zeroes, but for the term 1 and, of a vote, the candidate
 * or the grant. */
struct sim_raft_message *sim_raft_message_forge(const struct rp_alloc *alloc,
                                                enum rp_raft_kind kind, uint64_t source,
                                                uint64_t target, const char *source_address,
                                                const char *cluster_name);

/* As it passes in this session, signed with the sender's secret. */
void sim_raft_message_encode(const struct sim_raft_message *message, uint64_t session,
                             struct rp_view secret, struct rp_buffer *bytes_out);
struct sim_raft_receiver {
    struct rp_view secret, second_secret; /* the second may be empty */
    struct sim_secrets secrets;
};
/* What the bytes say, whoever made them. `*is_authentic_out`: their MAC verifies with a secret of the
 * receiver (NULL: nobody), whose secrets the message then has. Errors: RP_ERR_INVALID, RP_ERR_NOMEM. */
RP_MUST_USE int sim_raft_message_decode(const struct rp_alloc *alloc, struct rp_view bytes,
                                        const struct sim_raft_receiver *receiver,
                                        struct sim_raft_message **message_out,
                                        bool *is_authentic_out);

/* The numbers and flags of a message, envelope first. To set them, the message must be one's own: just
 * forged or decoded. */
size_t sim_raft_field_count(const struct sim_raft_message *message);
const char *sim_raft_field_name(const struct sim_raft_message *message, size_t field);
bool sim_raft_field_is_flag(const struct sim_raft_message *message, size_t field);
uint64_t sim_raft_field_get(const struct sim_raft_message *message, size_t field);
void sim_raft_field_set(struct sim_raft_message *message, size_t field, uint64_t value);

/* The sender, the addressee and the numbering of a message. The texts are borrowed from the message. */
struct sim_raft_envelope {
    uint64_t source, target; /* raft ids */
    uint64_t number, source_session;
    uint64_t session; /* of the addressee; 0: that of its arrival */
    const char *source_address, *cluster_name;
    struct sim_secrets secrets; /* of the sender */
    bool is_pre_vote;
};
struct sim_raft_envelope sim_raft_envelope_of(const struct sim_raft_message *message);

/* AppendEntries: its entries. Bytes are borrowed. */
struct sim_raft_entry_view {
    uint64_t term;
    uint64_t type; /* libraft's: 1 command, 2 barrier, 3 configuration */
    struct rp_view bytes;
};
size_t sim_raft_entry_count(const struct sim_raft_message *message);
struct sim_raft_entry_view sim_raft_entry_at(const struct sim_raft_message *message, size_t at);
/* All others are gone then. */
void sim_raft_entries_set(struct sim_raft_message *message,
                          const struct sim_raft_entry_view *entries, size_t count);
/* InstallSnapshot and ReadIndex: the payload; empty for others. */
struct rp_view sim_raft_message_data(const struct sim_raft_message *message);
void sim_raft_message_set_data(struct sim_raft_message *message, struct rp_view data);

#endif
