/* Decides whether a data folder may take part in the cluster that its seeds lead to (behaviour.md 17).
 *
 * Raft messages are addressed to a random raft id, so two clusters can mix only if a leader admits a member of the
 * other cluster.
 * A join therefore carries a claim: the cluster id and some members that the folder knows, and the session of its
 * process. The peer answers with a verdict.
 *
 *   start with a log -> on hold --round of seeds without a verdict, or a join--> cleared
 *                          |
 *                          +--final verdicts for `patience_ns`--> refused
 *
 * Claim and cluster id travel in the `version` text of joins and node records. */
#ifndef REPLISIM_PROTOCOL_MEMBERSHIP_FOLDER_CHECK_H
#define REPLISIM_PROTOCOL_MEMBERSHIP_FOLDER_CHECK_H

#include "protocol/base/types.h"

#define RP_FOLDER_MEMBER_MAX        5u
#define RP_FOLDER_ADDRESS_BYTES_MAX 272u
#define RP_FOLDER_ADVICE_BYTES_MAX  320u
#define RP_FOLDER_VERSION           "replisim"
#define RP_FOLDER_VERSION_BYTES     (sizeof RP_FOLDER_VERSION + (size_t)17 * (2 + RP_FOLDER_MEMBER_MAX))

enum rp_folder_verdict {
    RP_FOLDER_ACCEPTED,
    RP_FOLDER_UNRELATED, /* node and peer share no history; either may be misplaced */
    RP_FOLDER_FOREIGN,   /* no shared history, and the peer's cluster takes precedence */
    RP_FOLDER_IN_USE,    /* an earlier process with this raft id still runs */
    RP_FOLDER_REPLACED, /* a later process with this raft id has joined or taken part in consensus */
    RP_FOLDER_OUTDATED, /* such a process has joined from another address, and there is no leader */
    RP_FOLDER_VERDICT_COUNT
};

/* Identifies a data folder in a join. Unused fields are 0. A higher cluster id means a cluster that was formed
 * later. */
struct rp_data_folder_identity {
    uint64_t cluster_id, session;
    uint64_t raft_ids[RP_FOLDER_MEMBER_MAX - 1];
    uint64_t recorded_index; /* of the folder's own node record; 0 rules out RP_FOLDER_OUTDATED */
};

/* The fields of a node record that the check needs. */
struct rp_folder_node_record {
    uint64_t index, raft_id;
    struct rp_view address, version;
    bool is_own, is_applied;
};

/* The state of the data folder check. A zeroed struct is the initial state. */
struct rp_folder_check {
    uint64_t applied_id, applied_index; /* from the latest applied node record with a cluster id */
    /* A cluster id from the stored log or newly generated; maybe uncommitted. */
    uint64_t tentative_id;
    /* The node's own record comes first, followed by the latest records of others. */
    struct {
        uint64_t index, raft_id;
        char address[RP_FOLDER_ADDRESS_BYTES_MAX];
    } members[RP_FOLDER_MEMBER_MAX];
    bool has_records, is_cleared;
    bool has_asked_all; /* the node has joined, or a pass over the seed addresses has ended */
    /* The passes that must still end without a report of another process with this raft id. */
    uint32_t duplicate_rounds_due;
    bool has_met_original; /* a reporting peer, or this node, has the folder's recorded address */
    uint32_t rounds_due;   /* passes over the seed addresses left before the folder is accepted */
    rp_time_ns refusal_ns; /* when a peer's rejection takes effect; 0 if none came */
    rp_time_ns verdict_ns; /* when the latest rejection came */
};

/* Returns the index in `members` of another node with that raft id, or else the index of the oldest record. */
size_t rp_folder_check_member_row(const struct rp_folder_check *check, uint64_t raft_id);
void rp_folder_check_add_node_record(struct rp_folder_check *check,
                                     const struct rp_folder_node_record *record);
/* Notes a member of the cluster that has admitted this node. Its joins name such members until it has a log. */
void rp_folder_check_add_admitting_member(struct rp_folder_check *check, uint64_t raft_id);
/* Returns true if both ids were drawn when a cluster was formed, and differ. */
bool rp_folder_ids_conflict(uint64_t first, uint64_t second);
/* Returns the cluster id, or 0 while the cluster has none. */
uint64_t rp_folder_check_id(const struct rp_folder_check *check);
/* Generates a cluster id unless there is one. A leader calls this before it writes a node record. */
void rp_folder_generate_cluster_id(struct rp_folder_check *check, int64_t wall_unix_ns,
                                   uint64_t raft_id);

/* Writes the `version` text into `text`: the cluster id, session, member ids and a `recorded_index` other than 0, or
 * only the cluster id if `session` is 0. */
struct rp_view rp_folder_check_version(const struct rp_folder_check *check, uint64_t session,
                                       uint64_t recorded_index, char text[RP_FOLDER_VERSION_BYTES]);
/* Parses the `version` text of a join. Any bytes are accepted. */
struct rp_data_folder_identity rp_folder_identity_parse(struct rp_view version);

/* Applies a peer's verdict, and returns true if the data folder is now refused. `is_active` means that the folder's own
 * cluster is running: this node leads, or has received a Raft message since it started. */
bool rp_folder_check_apply_verdict(struct rp_folder_check *check, enum rp_folder_verdict verdict,
                                   bool is_active, rp_time_ns now_ns, rp_time_ns patience_ns);
void rp_folder_check_round_ended(struct rp_folder_check *check);
/* Marks the data folder as accepted, because the node has joined or leads. */
void rp_folder_check_clear(struct rp_folder_check *check);
/* Notes that a member of the folder's own cluster has asked to join. That rules out a foreign folder, but not a copy. */
void rp_folder_check_member_asked(struct rp_folder_check *check);

/* These return a verdict's name on the wire (wire.md 5.1), and the advice to show to the operator. */
const char *rp_folder_verdict_name(enum rp_folder_verdict verdict);
const char *rp_folder_verdict_advice(enum rp_folder_verdict verdict);

#endif
