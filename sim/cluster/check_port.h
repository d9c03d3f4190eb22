/* The port through which a cluster reports events to its checkers. sim/checkers and sim/checkers/outside implement it and sim/run
 * connects the two sides, so that the cluster does not depend on any checker. */
#ifndef REPLISIM_SIM_CLUSTER_CHECK_PORT_H
#define REPLISIM_SIM_CLUSTER_CHECK_PORT_H

#include "protocol/observe.h"
#include "protocol/ports.h"
#include "sim/result/property.h"
#include "sim/ports/store/store.h"

struct sim_checks; /* all checkers of one cluster */
struct check_pod;  /* the checkers' state for one pod */
struct sim_pod;
struct sim_raft_promise;
struct sim_report;
struct sim_world;
struct rp_manifest;

/* The kinds of request by a node whose effect other nodes can see. */
enum sim_effect { SIM_EFFECT_PROPOSAL, SIM_EFFECT_MEMBERSHIP, SIM_EFFECT_LEAVE };

/* The simulator's ground truth about a consensus message that the pod's Raft library received. */
struct sim_check_consensus {
    const char *kind;
    uint64_t term;
    uint64_t source; /* raft id */
    bool is_pre_vote;
    bool is_call;          /* a leader asks the pod to start an election */
    bool is_authentic;     /* a member produced exactly these bytes */
    bool has_other_secret; /* signed with none of the pod's secrets */
    bool is_of_cluster;    /* the message comes from the pod's own cluster */
    /* Either the sender or the pod, but not both, runs on another cluster's volume. */
    bool is_across_folders;
    bool is_addressed_here; /* the message is addressed to the pod's raft id */
    /* The message was addressed to this process, not to another one of the pod. */
    bool is_of_session;
    bool is_resent; /* the sender's transport retransmitted it */
    /* Hash of the bytes that an attacker delivered; 0 if the message arrived untouched. */
    uint64_t bytes_hash;
    /* Identifies the message: sender's session, recipient and message number. */
    uint64_t identity[3];
};

/* How the wait for quiescence ended. */
enum sim_rest_end {
    SIM_REST_LATE,   /* the cluster did not become quiescent in time */
    SIM_REST_QUIET,  /* the cluster is quiescent */
    SIM_REST_EXCUSED /* no leader is possible (sim/truth/recover.h), so only safety is required */
};

struct sim_check_port {
    /* ---- The run; sim/checkers/check.c describes these members ---- */
    struct sim_checks *(*create)(struct sim_world *world, const struct rp_alloc *alloc);
    void (*destroy)(struct sim_checks *checks);
    void (*disable)(struct sim_checks *checks, enum sim_property property);
    void (*keep_last_copy_only)(struct sim_checks *checks); /* may be NULL */
    void (*rest)(struct sim_checks *checks, enum sim_rest_end end,
                 bool (*await_idle)(struct sim_pod *pod));
    bool (*is_damage_unnoticed)(const struct check_pod *pod, struct rp_view path);
    void (*end)(struct sim_checks *checks);
    void (*memory)(struct sim_checks *checks, uint64_t block_count);

    /* Reports a new pod. The returned handle identifies it in the other calls. */
    struct check_pod *(*pod_added)(struct sim_checks *checks, struct sim_pod *pod);

    /* ---- Processes ---- */
    void (*life_begins)(struct check_pod *pod);
    void (*stop_begins)(struct check_pod *pod); /* a graceful stop was requested */
    /* The process has ended. It was killed if `is_crash`; otherwise a graceful stop completed or its grace period
     * ran out. */
    void (*life_ends)(struct check_pod *pod, bool is_crash);
    /* sim_pod_config is about to return the configuration of the next process, even if one still runs. */
    void (*config_changes)(struct check_pod *pod);
    void (*turns_hostile)(struct check_pod *pod); /* may be called more than once */
    void (*step)(struct check_pod *pod);          /* the simulator is about to call into the node */
    void (*observe)(struct check_pod *pod, const struct rp_observation *seen);
    /* An attacker has signed a request with this secret of the pod, in the name of `signer`. The pod may be down.
     * `seen` is filled as for RP_SEE_SIGNED; it names a recipient only if a second MAC covers the recipient. */
    void (*signed_as)(struct check_pod *pod, struct rp_view signer, uint64_t secret,
                      const struct rp_observation *seen);
    void (*query)(struct check_pod *pod); /* the node admits a query now */
    void (*flush_offered)(struct check_pod *pod, struct rp_view path); /* by a client */
    void (*flush_refused)(struct check_pod *pod, int error); /* a client's flush has failed */
    void (*request_received)(struct check_pod *pod, struct rp_view path); /* a signed flush */

    /* The process has answered a poll (report.h). This member and the next may be NULL. */
    void (*reported)(struct check_pod *pod, const struct sim_report *report);
    /* The process has died of a signal that the run did not send, or of a panic. life_ends follows. */
    void (*crashed)(struct check_pod *pod, struct rp_view reason);

    /* ---- Disks ---- */
    /* A file has become visible with this content. `sha256` is the hash for which it was staged. */
    void (*visible)(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                    const struct sim_content *content, bool is_by_node);
    /* A file has disappeared. `content` is what it contained. */
    void (*vanished)(struct check_pod *pod, struct rp_view path, const struct sim_content *content,
                     bool is_by_node);
    /* A file was damaged without the node's knowledge. It is exempt from checks until the node next verifies it. */
    void (*damaged)(struct check_pod *pod, struct rp_view path);
    /* The node makes a storage call for the file at `path`. */
    void (*called)(struct check_pod *pod, enum sim_store_call call, struct rp_view path);
    /* A staging object has grown (see sim_store_watch). */
    void (*staged)(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                   const struct sim_content *content, uint64_t from_bytes);
    /* The disk has moved to another pod. If `successor` is NULL, the disk and its log are lost. */
    void (*disk_moved)(struct check_pod *pod, struct check_pod *successor);
    /* The pod's files and log were restored from a snapshot. */
    void (*disk_restored)(struct check_pod *pod);

    /* ---- Network and memory (port_watch.c) ---- */
    void (*conn_opened)(struct check_pod *pod, uint64_t conn, bool is_inbound);
    void (*conn_established)(struct check_pod *pod, uint64_t conn); /* a dial has succeeded */
    /* The node receives bytes, and processes them until call_ends. */
    void (*call_begins)(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes);
    void (*call_ends)(struct check_pod *pod);
    void (*conn_sent)(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes);
    /* A connection has ended: the node closed or aborted it if `is_by_node`, and otherwise it died. */
    void (*conn_closed)(struct check_pod *pod, uint64_t conn, bool is_by_node);
    void (*effect)(struct check_pod *pod, enum sim_effect effect);
    void (*proposes)(struct check_pod *pod, struct rp_view command);
    /* The node allocates this much memory while it processes received bytes. */
    void (*allocated)(struct check_pod *pod, size_t size_bytes);

    /* ---- Consensus ---- */
    /* The cluster continues from this manifest, whatever was committed before (history.h). */
    void (*history_changed)(struct check_pod *pod, const struct rp_manifest *manifest);
    /* The pod starts with its former Raft id but on another volume, so it has forgotten the votes that it cast. */
    void (*votes_forgotten)(struct check_pod *pod);
    /* The pod's raft identity has stored a vote on its disk. A vote of 0 means that it has not voted yet. */
    void (*voted)(struct check_pod *pod, uint64_t raft_id, uint64_t term, uint64_t vote);
    /* The pod sends a Raft message. `stored` is what its log folder would have after a power loss. */
    void (*promised)(struct check_pod *pod, const struct sim_raft_promise *promise,
                     const struct sim_raft_promise *stored);
    /* The node is about to apply this command. */
    void (*command)(struct check_pod *pod, uint64_t index, uint64_t term, struct rp_view command);
    void (*consensus)(struct check_pod *pod, const struct sim_check_consensus *seen);
    /* A man-in-the-middle has recorded this Raft message of the pod. The recipient may accept it once, whether the
     * pod or the attacker delivers it. */
    void (*consensus_recorded)(struct check_pod *pod, const uint64_t identity[3]);
    /* The pod has signed a Raft message whose bytes have this hash, and a man-in-the-middle sees those bytes. */
    void (*consensus_shown)(struct check_pod *pod, uint64_t bytes_hash);
};

#endif
