/* The calls that other checkers may make to the checkers of messages, signatures and connections. */
#ifndef REPLISIM_SIM_CHECKERS_WIRE_WIRE_H
#define REPLISIM_SIM_CHECKERS_WIRE_WIRE_H

#include "sim/checkers/common/checker.h"
#include "sim/checkers/model/macs.h"

/* Records that the leave notice being validated comes from an earlier process of a member that has rejoined. */
void check_message_late_leave(struct check_pod *pod);
/* Checks the open connections of an idle node. */
void check_message_idle(struct check_pod *pod);
/* Returns the frame of the request that the node has just validated, or NULL unless it arrived alone and whole. */
const struct check_frame *check_message_judged(struct check_pod *pod);
/* Returns the check_clock() time at which the connection was opened whose bytes the node is processing, or
 * RP_TIME_NEVER. */
rp_time_ns check_message_opened_ns(struct check_pod *pod);

/* Counts of the node's open network connections, by kind. */
struct check_census {
    size_t open_count, inbound_count;
    size_t fetch_count;    /* inbound connections whose fetch request was accepted or refused */
    size_t forward_count;  /* inbound connections that have brought a forwarded command */
    size_t awaiting_count; /* inbound connections that have not brought a request yet */
    size_t exchange_count; /* outbound connections that carry a join, heartbeat or leave notice */
    size_t silent_count;   /* outbound connections on which no frame has been sent yet */
};
struct check_census check_message_census(const struct check_pod *pod);

/* The state of the frames that a node sends on one connection. */
struct check_stream {
    struct rp_buffer begun; /* the bytes of an incomplete frame */
    bool is_answer;         /* the peer opened the connection */
    uint8_t request;        /* the type of the peer's first frame, or 0 */
    uint8_t last_type;      /* the type of the last frame sent, or 0 */
    /* The checker ignores further bytes: they are a file body, or follow a violation. */
    bool is_unread;
};
void check_sent_bytes(struct check_pod *pod, struct check_stream *stream, struct rp_chunk bytes);

/* Returns the secret and cluster name of the current process, without an addressee. */
struct check_signer check_auth_signer(const struct check_pod *pod);
/* wire.md 8.5: returns true if the node may refuse a valid request, because its nonce cache may be full or its clock
 * was set back. */
bool check_nonce_may_refuse(const struct check_pod *pod, bool is_fetch);
/* Returns true if the node may still have this request's nonce. */
bool check_nonce_may_know(const struct check_pod *pod, uint64_t hash);
/* Returns the hash that identifies a request. `kind` is its type as in rp_observation.code, such as "forward". */
uint64_t check_wire_request_hash(struct rp_view kind, struct rp_view sender, struct rp_view nonce);
/* Returns true if the current process has recently accepted this request. */
bool check_wire_was_accepted(const struct check_pod *pod, uint64_t hash);
/* Returns true if the nonce has the number of a process of this cluster (wire.md 8.14). */
bool check_order_is_numbered(const struct check_pod *pod, struct rp_view nonce);
/* Returns true if a release without MACs on heartbeats has run. Only then are heartbeats recorded. */
bool check_wire_keeps_heartbeats(const struct sim_checks *checks);
/* Records a heartbeat that a member sends. `said` is the hash of the bytes sent so far. */
void check_wire_heartbeat(struct check_pod *pod, uint64_t said);
/* Returns true if a member sent a heartbeat with the hash `said`, or if the cluster is too large to record
 * heartbeats. */
bool check_wire_is_heartbeat(const struct check_pod *pod, uint64_t said);

#endif
