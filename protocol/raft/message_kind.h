/* The kinds of consensus messages (docs/internals/wire.md, 9). */
#ifndef REPLISIM_PROTOCOL_RAFT_MESSAGE_KIND_H
#define REPLISIM_PROTOCOL_RAFT_MESSAGE_KIND_H

/* The kind is the first byte of each message. */
enum rp_raft_kind {
    RP_RAFT_APPEND = 1,
    RP_RAFT_APPEND_RESULT,
    RP_RAFT_VOTE,
    RP_RAFT_VOTE_RESULT,
    RP_RAFT_SNAPSHOT,
    RP_RAFT_TIMEOUT_NOW,
    RP_RAFT_AUX,  /* our extension to libraft: read-index messages */
    RP_RAFT_LEAVE /* our extension to libraft: sent before a member stops */
};

/* Returns the name that docs/internals/wire.md uses, such as "RequestVote" or "AppendEntries". */
const char *rp_raft_kind_name(enum rp_raft_kind kind);
bool rp_raft_kind_parse(const char *name, enum rp_raft_kind *kind_out);

#endif
