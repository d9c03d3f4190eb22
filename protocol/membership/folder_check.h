/* Decides whether a data folder may take part in the cluster that its seeds lead to (behaviour.md 17).
 *
 * Consensus messages name a random raft id, so two clusters exchange none until a leader admits a member of the other.
 * A join therefore carries a claim: the cluster id and some members that the folder knows, and the session of its
 * process. The peer answers with a verdict.
 *
 *   start with a log -> on hold --round of seeds without a verdict, or a join--> cleared
 *                          |
 *                          +--final verdicts for `patience_ns`--> refused
 *
 * Claim and cluster id travel in the `version` text of joins and node records. All earlier versions sign and store that
 * text without reading it, so the id survives their leadership and their snapshots. */
#ifndef REPLISIM_PROTOCOL_MEMBERSHIP_FOLDER_CHECK_H
#define REPLISIM_PROTOCOL_MEMBERSHIP_FOLDER_CHECK_H

#include "protocol/base/types.h"

#define RP_FOLDER_MEMBER_MAX        5u
#define RP_FOLDER_ADDRESS_BYTES_MAX 272u
#define RP_FOLDER_ADVICE_BYTES_MAX  320u
#define RP_FOLDER_VERSION           "replisim"
#define RP_FOLDER_VERSION_BYTES     (sizeof RP_FOLDER_VERSION + (size_t)17 * (1 + RP_FOLDER_MEMBER_MAX))

enum rp_folder_verdict {
    RP_FOLDER_ACCEPTED,
    RP_FOLDER_UNRELATED, /* node and peer share no history; either may be misplaced */
    RP_FOLDER_FOREIGN,   /* no shared history, and the peer's cluster takes precedence */
    RP_FOLDER_IN_USE,    /* an earlier process with this raft id still runs */
    RP_FOLDER_REPLACED,  /* a later process with this raft id has taken part in consensus */
    RP_FOLDER_VERDICT_COUNT
};

/* Unused numbers are 0. Of two cluster ids the higher one belongs to the cluster that was formed later. */
struct rp_data_folder_identity {
    uint64_t cluster_id, session;
    uint64_t raft_ids[RP_FOLDER_MEMBER_MAX - 1];
};

/* The fields of a node record that the check needs. */
struct rp_folder_node_record {
    uint64_t index, raft_id;
    struct rp_view address, version;
    bool is_own, is_applied;
};

/* The state of the data folder check. A zeroed struct is the initial state. */
struct rp_folder_check {
    uint64_t applied_id, applied_index; /* the cluster id of the latest applied record with one */
    uint64_t tentative_id; /* read from the stored log or drawn, so perhaps never committed */
    /* The node's own record comes first, followed by the latest records of others. */
    struct {
        uint64_t index, raft_id;
        char address[RP_FOLDER_ADDRESS_BYTES_MAX];
    } members[RP_FOLDER_MEMBER_MAX];
    bool has_records, is_cleared;
    /* A folder without a cluster id skips redirects in its first round of seeds, and then repeats the round. */
    enum {
        RP_FOLDER_REDIRECT_NONE,
        RP_FOLDER_REDIRECT_SKIPPED,
        RP_FOLDER_REDIRECT_FOLLOWED
    } redirects;
    uint32_t rounds_due;   /* join rounds without a rejection until the folder passes */
    rp_time_ns refusal_ns; /* when a final verdict refuses the folder; 0 if none came */
};

void rp_folder_check_add_node_record(struct rp_folder_check *check,
                                     const struct rp_folder_node_record *record);
/* Returns the cluster id, or 0 while the cluster has none. */
uint64_t rp_folder_check_id(const struct rp_folder_check *check);
/* Generates a cluster id unless there is one. A leader calls this before it writes a node record. */
void rp_folder_generate_cluster_id(struct rp_folder_check *check, int64_t wall_unix_ns,
                                   uint64_t raft_id);

/* Returns the `version` text in `text`: the whole claim for a join, or only the cluster id if `session` is 0. */
struct rp_view rp_folder_check_version(const struct rp_folder_check *check, uint64_t session,
                                       char text[RP_FOLDER_VERSION_BYTES]);
/* Parses the cluster id, session and member ids from the `version` text of a join. Any bytes are accepted. */
struct rp_data_folder_identity rp_folder_claim_parse(struct rp_view version);

/* Returns true if the folder is refused now. `is_active`: the node leads, or consensus has received a message since
 * the start, so the folder's own cluster is running. */
bool rp_folder_check_apply_verdict(struct rp_folder_check *check, enum rp_folder_verdict verdict,
                                   bool is_active, rp_time_ns now_ns, rp_time_ns patience_ns);
void rp_folder_check_round_ended(struct rp_folder_check *check);
/* Marks the data folder as accepted, because the node has joined or a member of its own cluster has asked to join. */
void rp_folder_check_clear(struct rp_folder_check *check);

/* These return a verdict's name on the wire (wire.md 5.1), and the advice to show to the operator. */
const char *rp_folder_verdict_name(enum rp_folder_verdict verdict);
const char *rp_folder_verdict_advice(enum rp_folder_verdict verdict);

#endif
