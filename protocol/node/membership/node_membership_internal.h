/* Declarations shared by the files of this folder. */
#ifndef REPLISIM_PROTOCOL_NODE_MEMBERSHIP_NODE_MEMBERSHIP_INTERNAL_H
#define REPLISIM_PROTOCOL_NODE_MEMBERSHIP_NODE_MEMBERSHIP_INTERNAL_H

#include "protocol/membership/alias.h"
#include "protocol/membership/folder_check.h"
#include "protocol/membership/role_watch.h"
#include "protocol/node/files/node_files.h"
#include "protocol/node/membership/node_membership.h"
#include "protocol/node/node_context.h"
#include "protocol/node/node_inbound.h"
#include "protocol/arc_models/node_barrier.h"

/* A command that this node proposes. Its success is seen in the manifest, not reported. One command at a time. */
struct membership_proposal {
    struct rp_node_proposal proposal;
    bool is_pending;
    bool has_succeeded; /* at least once in this process */
};

struct node_failover {
    struct rp_timer timer;
    struct rp_node_proposal proposal;
    bool is_pending;
    bool is_replacing; /* the proposal replaces a primary that has failed */
    uint32_t failed_check_count;
    rp_time_ns cooldown_end_ns;
    struct node_barrier barrier;
    uint64_t barrier_round, passed_round; /* see rp_node_pass_barrier; 0 means none */
};

struct node_founding {
    struct rp_timer timer;  /* the pause between two rounds */
    rp_time_ns deadline_ns; /* from then on, silence means that there is no cluster */
    uint32_t open_count;    /* the questions of this round that have not ended */
    bool is_asking;
    bool is_in_doubt; /* some address of this round may still lead to a cluster */
    bool was_refused;
};

struct node_membership {
    /* node_join.c */
    struct rp_timer discovery_timer;
    rp_time_ns discovery_pause_ns; /* delay before the next join attempt */
    struct rp_buffer asked_address;
    struct rp_buffer asked_id; /* the join's addressee; empty if it is for anybody */
    uint64_t asked_process;    /* the number that the join names; 0 if it is unknown */
    size_t next_seed;
    bool is_join_repeat;             /* the join under way follows a WrongProcess */
    struct membership_proposal self; /* proposes this node's own record */
    rp_time_ns began_ns;
    char asked_nonce[RP_NONCE_HEX];
    bool is_asking;    /* a join is under way */
    bool has_joined;   /* a leader has confirmed the join of this process */
    bool has_proposed; /* this process has proposed its own record */
    bool guards_joins; /* set by rp_node_guard_joins */
    uint32_t redirect_count;
    /* node_capability.c */
    struct rp_timer staging_timer;
    rp_time_ns staging_delay_ns; /* set by rp_node_set_staging_delay, or 0 */
    struct membership_proposal staging;
    uint32_t older_join_count; /* joins under way of nodes that cannot stage */
    bool was_staging;          /* as last reported to observers */
    /* node_folder.c */
    struct rp_folder_check folder;
    /* node_founding.c */
    struct node_founding founding;
    /* node_health.c */
    struct rp_timer health_timer;
    bool has_new_peer;
    /* Whether a peer has answered our heartbeat since the last health check, and whether a peer has sent us a
     * heartbeat. */
    bool is_dial_answered, is_dialled;
    /* Consecutive health checks in which this node led, but no peer reached it or peers refused its heartbeats. */
    uint32_t shut_out_count;
    uint32_t undialled_count;    /* likewise, whether or not it led */
    enum rp_unfitness unfitness; /* as this node reports it */
    struct node_consensus_call hand_over_call;
    struct node_note probe;
    struct node_call probe_call;  /* store calls before and after the disk's write probe */
    uint32_t failed_probe_count;  /* consecutive failures */
    uint32_t unread_probe_count;  /* consecutive probes that were written and could not be read */
    uint32_t stalled_check_count; /* checks in a row without progress of log or store */
    uint64_t unstored_index;
    bool was_unwritable; /* the disk was unwritable at the last health check */
    /* node_registry.c */
    bool has_unregistered; /* the node table has records that do not fit into the peer registry */
    bool has_new_unregistered; /* more records failed to fit since the last node_registry_run */
    bool tells_departures;     /* as leader, this node still has departures to record in the log */
    uint64_t removal_term;     /* our term as leader at the last health check, or 0 */
    struct membership_proposal removal;
    struct membership_proposal departure;
    /* roles: node_membership.c */
    struct rp_role_watch role_watch;
    struct rp_role_vacancy writer, compactor;
    struct membership_proposal role;
    struct node_failover failover; /* node_failover.c */
    /* aliases: node_registry.c */
    char alias_text[RP_ALIAS_BYTES_MAX];
    uint64_t held_raft_id; /* our raft id, once it is recorded under our name; else 0 */
    bool is_name_held; /* we still owned our name at the last check; reset by a new node record */
    /* node_leave.c */
    bool is_leaving;      /* the leave notices were begun */
    size_t leave_count;   /* leave notices in transit */
    size_t removal_count; /* removals that this node has begun as the leader, and not finished */
    /* node_admit.c */
    struct node_join *waiting_joins; /* owned; these joins wait for the removals, oldest first */
};

/* Proposes the command that is encoded in node->command. */
void node_membership_propose(struct rp_node *node, struct membership_proposal *proposal);
#define node_membership_propose(node, proposal)                                                    \
    (RP_DECIDE((node)->observer, .text = "proposes to $command",                                   \
               .command = rp_buffer_view(&(node)->command)),                                       \
     node_membership_propose(node, proposal))

/* node_admit.c */
void node_join_handle_request(struct node_inbound *inbound, const struct rp_message *message);
/* Continues the joins that wait for removals, if no removal is left. */
void node_join_resume_waiting(struct rp_node *node);

/* node_capability.c */
void node_capability_start(struct rp_node *node);
/* Returns the reason why a leader must refuse this join, or NULL. */
const char *node_capability_refusal(const struct rp_node *node,
                                    const struct rp_join_request *request);

/* node_failover.c */
void node_failover_start(struct rp_node *node);
void node_failover_barrier_ended(void *owner, int error);
/* Reports that a peer has become unhealthy. For the primary writer this counts as a failed check. */
void node_failover_peer_failed(struct rp_node *node, const struct rp_peer *peer);

/* node_folder.c */
bool node_folder_is_checked(const struct rp_node *node);
/* Lets a node without catch-up become ready once its data folder is no longer in doubt. */
void node_folder_release_readiness(struct rp_node *node);
/* Checks the data folder that a join request describes; the request's second MAC must be valid. Returns true after
 * writing a signed rejection into `info`, which `mac` must outlive. */
bool node_folder_refuse_if_invalid(struct rp_node *node, const struct rp_join_request *request,
                                   const struct rp_consensus_status *status,
                                   struct rp_leader_info *info, char mac[RP_SHA256_HEX]);
/* Handles the answer to the join with that nonce. Returns false if it has no signed verdict on the data folder. */
bool node_folder_take_verdict(struct rp_node *node, struct rp_view nonce,
                              const struct rp_leader_info *info);
/* Returns the `version` text with the cluster id and that session, for the record of a replisim node. */
struct rp_view node_folder_version(struct rp_node *node, uint64_t session,
                                   char text[RP_FOLDER_VERSION_BYTES]);

/* node_join.c */
/* Returns the seed address with that index, or an empty view after the last. */
struct rp_view node_seed_at(const struct rp_node *node, size_t index);
/* Reports to observers a join that was sent or accepted. */
void node_join_see(struct rp_node *node, enum rp_observation_kind kind,
                   const struct rp_join_request *request, struct rp_view peer_id, bool is_for_us);
/* Proposes this node's own record if it leads and the record needs an update. */
void node_self_record_check(struct rp_node *node);
/* Returns true if this node's record in the node table matches its raft id, its addresses, and whether it adds the
 * addressee's MAC to joins (wire.md 8.7). */
bool node_own_record_holds(const struct rp_node *node);

/* Joins again at once, with short pauses, because this node's record has to change. */
void node_discovery_again(struct rp_node *node);

/* The result of checking a join's second MAC, which binds the request to its addressee (wire.md 8.7). */
enum node_join_proof {
    NODE_JOIN_FOR_US,      /* signed for this node, or its sender needs no second MAC */
    NODE_JOIN_FOR_ANYBODY, /* signed by a node that did not know its addressee */
    NODE_JOIN_UNPROVEN     /* the MAC is wrong, missing, or signed for another node */
};
enum node_join_proof node_join_prove(struct rp_node *node, const struct rp_join_request *request);
/* Adds the second MAC, which binds a join to its addressee, if this release uses one. All other fields must be set
 * already. `mac` must outlive the request. Errors: as rp_auth_sign. */
RP_MUST_USE int node_join_bind(const struct rp_node *node, struct rp_join_request *request,
                               struct rp_view addressee, char mac[RP_SHA256_HEX]);

/* node_registry.c: switches this node to its alias if another process has taken its name. */
void node_alias_check(struct rp_node *node);
/* Returns the name to record for a joining node: the requested name, or an alias written to `text`. If the joiner gets
 * the leader's own name, the leader switches to its alias, which overwrites node->command. */
struct rp_view node_alias_settle(struct rp_node *node, const struct rp_join_request *request,
                                 char text[RP_ALIAS_BYTES_MAX]);
/* Returns true if the process with that raft id is known to have had the name. */
bool node_had_name(const struct rp_node *node, struct rp_view name, uint64_t raft_id);
/* Returns true if the node table has the alias of that name and raft id. */
bool node_alias_is_recorded(const struct rp_node *node, struct rp_view name, uint64_t raft_id);

/* node_leave.c */
void node_leave_received(struct node_inbound *inbound, const struct rp_message *message);

/* node_peer_request.c */
/* The owner of an exchange with a known peer. It lives as long as the exchange. */
struct node_peer_request {
    struct rp_node *node;
    struct rp_view id, address; /* in `bytes` */
    bool is_repeat;             /* it follows a WrongProcess, and is not repeated again */
    uint8_t bytes[];
};
/* Begins the exchange; `spec` needs neither address nor owner. Returns false if memory is short. */
bool node_peer_request_begin(struct rp_node *node, const struct rp_peer *peer,
                             struct node_exchange_spec spec, bool is_repeat);
/* Learns the peer's process number if the reply, which may be NULL, is a WrongProcess. Returns the peer if the request
 * is to be repeated, and otherwise NULL. */
const struct rp_peer *node_peer_request_readdress(const struct node_peer_request *request,
                                                  const struct rp_frame *reply);
/* Returns true if the reply, which may be NULL, is a valid WrongProcess. Decodes as node_decode does. */
bool node_wrong_process_read(struct rp_node *node, const struct rp_frame *reply,
                             struct rp_wrong_process *refusal_out);
void node_wrong_process_answer(struct node_inbound *inbound);

/* node_health.c */
/* Encodes into node->frame. `question` has the fields of a stopping node (node_handover.c), or is zeroed.
 * Errors: as node_sign and node_encode. */
RP_MUST_USE int node_heartbeat_encode(struct rp_node *node, const struct rp_heartbeat *question,
                                      uint64_t process, struct rp_view *frame_out);
void node_heartbeat_received(struct node_inbound *inbound, const struct rp_message *request);
/* Sends a heartbeat at once to newly discovered peers. */
void node_health_greet(struct rp_node *node);

/* node_handover.c and node_vouch.c */
#define HANDOVER_PAUSE_MAX_NS (500 * RP_NS_PER_MS) /* longest pause between handover query rounds */
/* Limits the total size of the paths in one message, which must fit a frame even if JSON escapes each byte to six. */
#define HANDOVER_PATHS_BYTES_MAX (RP_FRAME_LENGTH_MAX / 8)

/* node_vouch.c */
/* Checks the MAC of a peer's heartbeat ack. Overwrites node->command, which serves as a scratch buffer. */
bool node_handover_ack_is_authentic(struct rp_node *node, const struct rp_heartbeat_ack *ack);
void node_handover_verifier_stop(
    struct rp_node *node); /* cancels the verification that is under way */
/* Empties the verification queue after a peer has left. Any other stopping peer will request its files again. */
void node_vouch_peer_left(struct rp_node *node);
/* Fills the answer to a stopping peer, in memory of node->scratch. */
void node_vouch_answer(struct rp_node *node, const struct rp_heartbeat *question,
                       struct rp_heartbeat_ack *ack);

/* node_registry.c: returns true if the record marks the node as having left. If the node has only just rejoined, the
 * mark may refer to its previous process. */
bool node_record_has_left(const struct rp_node_record *record);
/* Runs the periodic checks of the peer registry, once per health check. */
void node_registry_check(struct rp_node *node);
/* A leader writes the leave notices that it has received into the node table. */
void node_registry_record_departures(struct rp_node *node);
void node_roles_check(struct rp_node *node);

#endif
