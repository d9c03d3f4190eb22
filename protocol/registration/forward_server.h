/* The leader's side of a forward connection, from its first frame on (behaviour.md 3, wire.md 5.5).
 *
 * Each request is checked in the order of the verdicts below. The session takes
 * bytes, proposes as many requests at once as the release allows, answers them in order, waits up to RP_FORWARD_IDLE_NS for each next frame, and
 * closes on anything that is no ForwardApply. A machine without ports: `step`, then `next`. */
#ifndef REPLISIM_PROTOCOL_REGISTRATION_FORWARD_SERVER_H
#define REPLISIM_PROTOCOL_REGISTRATION_FORWARD_SERVER_H

#include "protocol/membership/request_order.h"
#include "protocol/release.h"
#include "protocol/wire/auth.h"
#include "protocol/wire/message.h"

/* In the order of the checks. */
enum rp_forward_verdict {
    RP_FORWARD_PROPOSE, /* all held */
    RP_FORWARD_NO_SECRET,
    RP_FORWARD_NOT_AUTHENTIC, /* stale, wrong MAC, meant for another: one answer for all */
    RP_FORWARD_REPLAY,
    RP_FORWARD_NO_CONSENSUS,
    RP_FORWARD_UNKNOWN_SENDER,
    RP_FORWARD_NOT_LEADER,
    RP_FORWARD_BAD_COMMAND,
    RP_FORWARD_TYPE_REFUSED,
    RP_FORWARD_ROLE_REFUSED,
    RP_FORWARD_APPLY_FAILED,   /* not of the checks: what came of the proposal */
    RP_FORWARD_OVERTAKEN,      /* after WRONG_TERM: given up by its sender; answered, then closed */
    RP_FORWARD_ORIGIN_REFUSED, /* after ROLE_REFUSED: it registers a file in another's name */
    RP_FORWARD_WRONG_PROCESS, /* before REPLAY: it names another process, so its nonce is not used up */
    RP_FORWARD_WRONG_TERM, /* after NOT_LEADER: it or its connection is of another Raft term; answered, then closed */
    RP_FORWARD_VERDICT_COUNT
};
/* Code and error text of the ack, constants; both empty for RP_FORWARD_PROPOSE. */
void rp_forward_verdict_texts(enum rp_forward_verdict verdict, struct rp_view *code_out,
                              struct rp_view *error_out);

/* What the checks ask of the node, at the moment they ask it. */
struct rp_forward_host {
    const struct rp_traits *traits;
    const struct rp_auth *auth; /* NULL: no secret */
    struct rp_view cluster;     /* borrowed while the host is in use */
    struct rp_view self_id;     /* likewise: the addressee of the second MAC */
    uint64_t process;           /* wire.md 8.13; 0: neither process nor term is checked */
    const struct rp_alloc *alloc;
    void *context;
    int64_t (*now_unix_s)(void *context); /* wall clock, whole seconds */
    /* Remembers the nonce (after the MAC held, so a forgery takes no slot). False: seen before, or
     * not to be accepted. */
    bool (*track_nonce)(void *context, struct rp_view node_id, struct rp_view nonce,
                        int64_t timestamp);
    bool (*has_consensus)(void *context);
    /* False: not in the registry. The role is borrowed until the next call. */
    bool (*find_sender)(void *context, struct rp_view node_id, struct rp_view *role_out);
    bool (*is_leader)(void *context);
    uint64_t (*term)(void *context); /* may be NULL if `process` is 0 */
    /* Does the registry know this sender as one that signs the second MAC? NULL: no. */
    bool (*is_bound_sender)(void *context, struct rp_view node_id);
    /* Judges the request's number (request_order.h). NULL means that no request has one. */
    enum rp_order_verdict (*judge_order)(void *context, struct rp_view node_id,
                                         struct rp_view nonce, uint64_t stated_session);
    /* Judges a request without a number by its connection. Returns RP_FORWARD_WRONG_TERM if that is older than the
     * leadership, and RP_FORWARD_OVERTAKEN if the sender has used a later one. Otherwise it becomes the sender's latest,
     * and the result is RP_FORWARD_PROPOSE. NULL accepts every connection. */
    enum rp_forward_verdict (*judge_connection)(void *context, struct rp_view node_id,
                                                uint64_t connection);
    uint64_t connection; /* of this session, in the order of acceptance */
};

/* The last check of a request, which a leader also applies to its own commands. `is_bound`: the sender signs the second
 * MAC. Returns RP_FORWARD_PROPOSE, RP_FORWARD_ORIGIN_REFUSED, or RP_FORWARD_BAD_COMMAND when memory is short. */
enum rp_forward_verdict rp_forward_judge_origins(const struct rp_traits *traits,
                                                 const struct rp_alloc *alloc,
                                                 struct rp_view sender, bool is_bound,
                                                 struct rp_view bytes);

struct rp_forward_server;

enum rp_forward_server_event_kind {
    RP_FORWARD_SERVER_EV_FIRST,    /* payload: JSON of the 0x30 frame that opened the session */
    RP_FORWARD_SERVER_EV_RECEIVED, /* payload: bytes after that frame, any split */
    RP_FORWARD_SERVER_EV_PROPOSED, /* answers DO_PROPOSE: error */
    RP_FORWARD_SERVER_EV_ENDED,    /* the peer sends no more, or reset: close */
    RP_FORWARD_SERVER_EV_TIMER
};
struct rp_forward_server_event {
    enum rp_forward_server_event_kind kind;
    rp_time_ns now_ns;
    struct rp_view payload; /* borrowed for the call */
    uint64_t ticket;        /* PROPOSED: one that is no longer waited for is ignored */
    int error;              /* PROPOSED: of the consensus port, or a refusal by the state machine */
};

enum rp_forward_server_action_kind {
    RP_FORWARD_SERVER_DO_JUDGED,  /* verdict, sender, for observers; before its ack or proposal */
    RP_FORWARD_SERVER_DO_PROPOSE, /* ticket, data: the command */
    RP_FORWARD_SERVER_DO_SEND,    /* data: an ack frame */
    RP_FORWARD_SERVER_DO_CLOSE    /* last action */
};
struct rp_forward_server_action {
    enum rp_forward_server_action_kind kind;
    struct rp_view data; /* borrowed until the next call of the server */
    uint64_t ticket;
    enum rp_forward_verdict verdict;
    struct rp_view sender, nonce; /* DO_JUDGED: borrowed likewise; the sender is unproven before
                                     the MAC held (verdict up to RP_FORWARD_NOT_AUTHENTIC) */
    int64_t timestamp;
};

/* `host` is copied; what it points to is borrowed. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_forward_server_new(const struct rp_forward_host *host,
                                      struct rp_forward_server **server_out);
void rp_forward_server_free(struct rp_forward_server *server);
/* Never fails: lack of memory and misconduct alike end in DO_CLOSE. */
void rp_forward_server_step(struct rp_forward_server *server,
                            const struct rp_forward_server_event *event);
bool rp_forward_server_next(struct rp_forward_server *server,
                            struct rp_forward_server_action *action_out);
rp_time_ns rp_forward_server_deadline(const struct rp_forward_server *server);

#endif
