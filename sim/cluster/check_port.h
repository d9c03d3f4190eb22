/* The port through which a cluster tells its checkers what happens, beyond what they can ask it. sim/check
 * implements it and sim/run connects the two, so that a cluster needs no checker's name. */
#ifndef REPLISIM_SIM_CLUSTER_CHECK_PORT_H
#define REPLISIM_SIM_CLUSTER_CHECK_PORT_H

#include "protocol/observe.h"
#include "protocol/ports.h"
#include "sim/store/store.h"

struct sim_checks; /* those of a cluster */
struct check_pod;  /* what they keep of one pod */
struct sim_pod;
struct rp_manifest;

/* What a node asks of the world beyond its disk that others can see. */
enum sim_effect { SIM_EFFECT_PROPOSAL, SIM_EFFECT_MEMBERSHIP };

/* Truth about a consensus message that the pod's library was given. */
struct sim_check_consensus {
    const char *kind;
    uint64_t term;
    uint64_t source;        /* raft id */
    bool is_pre_vote;       /* it asks only whether the pod would vote for it */
    bool is_call;           /* a leader tells the pod to stand for election */
    bool is_authentic;      /* a member made its bytes as they are */
    bool has_other_secret;  /* signed with none of the pod's secrets */
    bool is_of_cluster;     /* of the pod's own */
    bool is_across_folders; /* exactly one of sender and pod has another cluster's volume */
    bool is_addressed_here; /* to the pod's raft id */
    bool is_of_session;     /* sent to the life that got it */
    bool is_resent;         /* by the transport of its sender */
    uint64_t bytes_hash;    /* of what an attacker handed in; 0: it came untouched */
    uint64_t identity[3];   /* session of the sender, addressee, number: of one message alone */
};

struct sim_check_port {
    /* A pod was made. What is returned stands for it in the other calls. */
    struct check_pod *(*pod_added)(struct sim_checks *checks, struct sim_pod *pod);

    /* ---- Its lives ---- */
    void (*life_begins)(struct check_pod *pod);
    void (*stop_begins)(struct check_pod *pod); /* an orderly stop was asked for */
    /* is_crash: killed; else an orderly stop completed, or its grace ran out. */
    void (*life_ends)(struct check_pod *pod, bool is_crash);
    void (*turns_hostile)(struct check_pod *pod); /* for the first time in this run or again */
    void (*step)(struct check_pod *pod);          /* something is about to call into the node */
    void (*observe)(struct check_pod *pod, const struct rp_observation *seen);
    /* An attacker has signed a request with this secret of the pod, in the name of `signer`. The pod may be down.
     * `seen` is as of RP_SEE_SIGNED, and names an addressee only if a second MAC binds that. */
    void (*signed_as)(struct check_pod *pod, struct rp_view signer, uint64_t secret,
                      const struct rp_observation *seen);
    void (*query)(struct check_pod *pod); /* the node admits a query now */

    /* ---- Its disk ---- */
    /* A final name shows this content now; `sha256` is what it was staged for. */
    void (*visible)(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                    const struct sim_content *content, bool is_by_node);
    /* A final name shows nothing any more; `content` is what it showed. */
    void (*vanished)(struct check_pod *pod, struct rp_view path, const struct sim_content *content,
                     bool is_by_node);
    /* Damaged behind the node's back: exempt until the node next judges it. */
    void (*damaged)(struct check_pod *pod, struct rp_view path);
    /* The node calls its store for the object of that name. */
    void (*called)(struct check_pod *pod, enum sim_store_call call, struct rp_view path);
    /* A staging object grew (sim_store_watch). */
    void (*staged)(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                   const struct sim_content *content, uint64_t from_bytes);
    /* The disk went to another pod; NULL: it is lost, and the log on it. */
    void (*disk_moved)(struct check_pod *pod, struct check_pod *successor);
    /* Its files and its log are those of a snapshot again. */
    void (*disk_restored)(struct check_pod *pod);

    /* ---- Its network and memory (port_watch.h) ---- */
    void (*conn_opened)(struct check_pod *pod, uint64_t conn, bool is_inbound);
    /* The node is given bytes; until call_ends it works on them. */
    void (*call_begins)(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes);
    void (*call_ends)(struct check_pod *pod);
    void (*conn_sent)(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes);
    /* is_by_node: the node closed or aborted it; else it is dead. */
    void (*conn_closed)(struct check_pod *pod, uint64_t conn, bool is_by_node);
    void (*effect)(struct check_pod *pod, enum sim_effect effect);
    void (*proposes)(struct check_pod *pod, struct rp_view command);
    /* The node asks for so much memory while it takes in bytes from outside. */
    void (*allocated)(struct check_pod *pod, size_t size_bytes);

    /* ---- Consensus ---- */
    /* The cluster goes on from this manifest, whatever was committed before (history.h). */
    void (*history_changed)(struct check_pod *pod, const struct rp_manifest *manifest);
    /* The identity on the pod's disk has voted, as it is kept there; vote 0: for nobody yet. */
    /* The pod starts under its former raft id on another volume, which does not record that id's votes. */
    void (*votes_forgotten)(struct check_pod *pod);
    void (*voted)(struct check_pod *pod, uint64_t raft_id, uint64_t term, uint64_t vote);
    /* The node is about to apply this command. */
    void (*command)(struct check_pod *pod, uint64_t index, uint64_t term, struct rp_view command);
    void (*consensus)(struct check_pod *pod, const struct sim_check_consensus *seen);
    /* Somebody on the path has the bytes of this message of the pod: it may be taken once, with or without
     * their doing. */
    void (*consensus_recorded)(struct check_pod *pod, const uint64_t identity[3]);
    /* The pod has signed a message whose bytes have this hash, and somebody on the path sees them. */
    void (*consensus_shown)(struct check_pod *pod, uint64_t bytes_hash);
};

#endif
