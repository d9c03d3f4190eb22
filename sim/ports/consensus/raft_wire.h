/* Consensus messages for those who look at them on the wire: names, fields, bytes. Between members they
 * travel as structs; an attacker on the path sees what is made of them here (docs/internals/wire.md, 9).
 *
 * The bytes are those of protocol/raft/message.h. */
#ifndef REPLISIM_SIM_CONSENSUS_RAFT_WIRE_H
#define REPLISIM_SIM_CONSENSUS_RAFT_WIRE_H

#include "protocol/raft/message.h"
#include "sim/ports/consensus/consensus_raft.h"

struct sim_raft_message {
    const struct rp_alloc *alloc;
    uint32_t reference_count;
    /* Its payload is in the members below, and its texts are these. The session is that of a recording: whom it
     * was sent to; 0: the arrival's. */
    struct rp_raft_message wire;
    size_t size_bytes;
    struct sim_secrets secrets;                       /* of its sender; all 0: no member made it */
    struct raft_shared_entry *entries;                /* owned; NULL but for RP_RAFT_APPEND */
    struct raft_configuration snapshot_configuration; /* RP_RAFT_SNAPSHOT */
    struct rp_block *block;                           /* its bytes, or those of our own messages */
    char texts[]; /* the sender's address, then the cluster's name; each ends with NUL */
};

/* Returns what the recipient of the message may rely on. */
struct sim_raft_promise sim_raft_message_promise(const struct sim_raft_message *message);

/* A well-formed message that no member made: zeroes, but for the term 1 and, of a vote, the candidate
 * or the grant. */
struct sim_raft_message *sim_raft_message_forge(const struct rp_alloc *alloc,
                                                enum rp_raft_kind kind, uint64_t source,
                                                uint64_t target, const char *source_address,
                                                const char *cluster_name);

/* To change a message, it must be one's own: just forged or decoded. */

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
