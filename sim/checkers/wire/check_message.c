/* What a message causes before it is known to be a member's: auth-before-effect, uniform-refusal.
 *
 * A node takes a message in, judges it and answers it within one call; what happens in between is its
 * effect. Bytes of a connection that no request was accepted on may cause nothing but a refusal; and
 * refusals of one kind are the same work in the same order, byte by byte. Until its first frame is whole, a
 * connection causes nothing and costs what has come: exact-stream, bounded-allocation. */
#include <xxhash.h>

#include "protocol/limits.h"
#include "protocol/registration/forward_server.h"
#include "protocol/release.h"
#include "protocol/replication/fetch_server.h"
#include "protocol/wire/message.h"
#include "sim/checkers/wire/wire.h"
#include "sim/cluster/pod_memory.h"

#define FIRST_BUFFER_BYTES 4096u

enum request_kind { JOIN, LEAVE, HEARTBEAT, FETCH, FORWARD, REQUEST_KINDS };

/* A connection of the node, as its ports see it. Times are true ones. */
struct conn {
    struct check_link link;
    uint64_t received_bytes;
    rp_time_ns opened_clock_ns, active_clock_ns; /* by check_clock */
    bool is_inbound, is_established, has_accepted, has_request;
    uint8_t head_count, head[5]; /* of its first frame, of whoever opened it */
    uint64_t said;               /* a hash of what that one said, while it may be a heartbeat */
    struct check_stream sent;
};

/* The first frame of an inbound connection, with the bytes of a call. */
enum first_frame {
    FIRST_OTHER,   /* an earlier call had it, or the connection is the node's own */
    FIRST_PARTIAL, /* more is to come, and it may be a request */
    FIRST_DOOMED,  /* more is to come, and its type is no request's */
    FIRST_DUE      /* it is whole, or has a length that no frame has */
};

/* Bytes of a connection that the node works on right now. */
struct call {
    bool is_open, is_inbound;
    bool is_trusted; /* no authentication is called for, or a request of the connection had one */
    bool is_refused, is_closed;
    bool is_late_goodbye;         /* of a former life, and another one is registered */
    uint32_t kind, request_count; /* of what was judged in it */
    uint64_t conn, work;          /* work: a hash of what it did, in order */
    size_t nonce_count;           /* when it began */
    uint64_t heard_count;         /* likewise: heartbeats that the registry took */
    bool is_frame;                /* its bytes are exactly this one: */
    struct check_frame frame;
    enum first_frame first;
    uint64_t received_bytes; /* on its connection, these included */
};

/* State for a life of a pod. */
struct messages {
    struct check_numbered conns; /* struct conn */
    uint64_t received_bytes;     /* on all connections */
    struct call call;
    struct {
        bool is_known;
        uint64_t work;
    } refusals[REQUEST_KINDS];
};

static struct conn *conn_find(const struct check_pod *pod, uint64_t number)
{
    const struct messages *messages = pod->process_state[CHECK_MESSAGE];
    return check_numbered_find(&messages->conns, number);
}

static struct call *call_of(struct check_pod *pod)
{
    struct messages *messages = pod->process_state[CHECK_MESSAGE];
    return &messages->call;
}

/* Returns the type of the first frame of whoever opened the connection, or -1 while it is unknown. */
static int first_type(const struct conn *conn)
{
    return conn->head_count == sizeof conn->head ? conn->head[4] : -1;
}

/* ---- Connections ------------------------------------------------------------------------------ */

static void conn_remove(struct check_pod *pod, struct conn *conn)
{
    struct messages *messages = pod->process_state[CHECK_MESSAGE];
    if (conn->sent.begun.bytes != NULL) {
        rp_buffer_clear(&conn->sent.begun);
    }
    check_numbered_remove(&messages->conns, &conn->link);
}

static void on_conn_opened(struct check_pod *pod, uint64_t number, bool is_inbound)
{
    struct messages *messages = pod->process_state[CHECK_MESSAGE];
    struct conn *conn = conn_find(pod, number);
    if (conn != NULL) { /* a handle that is used again */
        conn_remove(pod, conn);
    }
    conn = check_numbered_add(&messages->conns, &pod->memory.alloc, number, sizeof *conn);
    conn->is_inbound = conn->sent.is_answer = is_inbound;
    rp_buffer_init(&conn->sent.begun, &pod->memory.alloc, SIZE_MAX);
    conn->opened_clock_ns = conn->active_clock_ns = check_clock(pod);
}

/* ---- How long they may last --------------------------------------------------------------------- */

/* wire.md 6. What is asked by a connection of the node's own tells how long it may wait; fetches and
 * sessions of forwarded commands have checks of their own. RP_TIME_NEVER: no limit here. */
static rp_time_ns limit_of(const struct conn *conn)
{
    if (conn->is_inbound) {
        return conn->has_request ? RP_TIME_NEVER : RP_FIRST_FRAME_TIMEOUT_NS;
    }
    switch (first_type(conn)) {
    case -1:
        return conn->is_established ? RP_TIME_NEVER : RP_FETCH_DIAL_TIMEOUT_NS; /* the longest */
    case RP_MSG_HEARTBEAT: return 2 * RP_HEARTBEAT_TIMEOUT_NS;
    case RP_MSG_LEAVE_NOTIFY: return RP_LEAVE_TIMEOUT_NS;
    case RP_MSG_JOIN_REQUEST: return RP_JOIN_DIAL_TIMEOUT_NS + RP_JOIN_REPLY_TIMEOUT_NS;
    default: return RP_TIME_NEVER;
    }
}

static void check_age(struct check_pod *pod, const struct conn *conn, const char *what)
{
    rp_time_ns limit_ns = limit_of(conn);
    if (limit_ns != RP_TIME_NEVER) {
        rp_time_ns age_ns = check_elapsed(pod, conn->opened_clock_ns);
        check_require(pod, SIM_PROP_EVERY_WAIT_BOUNDED, age_ns <= limit_ns + CHECK_TIMER_SLACK_NS,
                      what, "%s lasted %llu ms; the limit is %llu",
                      conn->is_inbound ? "a connection without a request" : "an outbound request",
                      CHECK_MS(age_ns), CHECK_MS(limit_ns));
    }
}

static void on_conn_established(struct check_pod *pod, uint64_t number)
{
    struct conn *conn = conn_find(pod, number);
    if (conn != NULL) {
        check_age(pod, conn, "dial");
        conn->is_established = true;
    }
}

/* What never ends is not seen to end. */
static void rest(struct check_pod *pod, struct check_idle *rest)
{
    const struct messages *messages = pod->process_state[CHECK_MESSAGE];
    (void)rest;
    for (const struct check_link *link = messages->conns.first; link != NULL; link = link->next) {
        check_age(pod, (const struct conn *)link, "rest/connection");
    }
}

/* One session of forwarded commands is a node's own, for as long as it likes: a leader whose host fell
 * silent is not heard closing it. */
static bool is_own_session(const struct conn *conn)
{
    return !conn->is_inbound && first_type(conn) == RP_MSG_FORWARD_APPLY;
}

static void check_idle_one(struct check_pod *pod, const struct conn *conn)
{
    rp_time_ns idle_ns = check_elapsed(pod, conn->active_clock_ns);
    bool has_begun = conn->is_inbound ? conn->has_request : first_type(conn) >= 0;
    if (has_begun && idle_ns > RP_FORWARD_IDLE_NS + CHECK_TIMER_SLACK_NS) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "rest/idle-connection",
                      "%s connection (first frame type 0x%02x) has been idle for %llu ms",
                      conn->is_inbound ? "an inbound" : "an outbound", conn->head[4],
                      CHECK_MS(idle_ns));
    }
}

void check_message_idle(struct check_pod *pod)
{
    const struct messages *messages = pod->process_state[CHECK_MESSAGE];
    size_t session_count = 0;
    for (const struct check_link *link = messages->conns.first; link != NULL; link = link->next) {
        const struct conn *conn = (const struct conn *)link;
        if (is_own_session(conn) || (conn->is_established && first_type(conn) < 0)) {
            session_count += 1;
        } else {
            check_idle_one(pod, conn);
        }
    }
    if (session_count > 1) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "rest/sessions",
                      "%zu sessions of forwarded commands are open at once", session_count);
    }
}

struct check_census check_message_census(const struct check_pod *pod)
{
    const struct messages *messages = pod->process_state[CHECK_MESSAGE];
    struct check_census census = {0};
    for (const struct check_link *link = messages->conns.first; link != NULL; link = link->next) {
        const struct conn *conn = (const struct conn *)link;
        census.open_count += 1;
        if (conn->is_inbound) {
            census.inbound_count += 1;
            census.awaiting_count += !conn->has_request;
            census.forward_count += conn->has_request && conn->head[4] == RP_MSG_FORWARD_APPLY;
            census.fetch_count += conn->has_request && conn->head[4] == RP_MSG_FETCH_FILE;
        } else if (conn->head_count < sizeof conn->head) {
            census.silent_count += 1;
        } else {
            census.exchange_count += conn->head[4] != RP_MSG_FETCH_FILE && !is_own_session(conn);
        }
    }
    return census;
}

/* ---- What the node works on ------------------------------------------------------------------- */

static bool is_other_than_heartbeat(const struct conn *conn)
{
    return first_type(conn) >= 0 && first_type(conn) != RP_MSG_HEARTBEAT;
}

/* Byte by byte (FNV-1a): the pieces that arrive are not those that were sent. */
static void note_said(const struct check_pod *pod, struct conn *conn, struct rp_chunk chunk)
{
    if (is_other_than_heartbeat(conn)) {
        return;
    }
    struct rp_view bytes = rp_chunk_view(chunk);
    for (size_t at = 0; at < bytes.length_bytes && conn->head_count < sizeof conn->head; at += 1) {
        conn->head[conn->head_count++] = bytes.bytes[at];
    }
    if (is_other_than_heartbeat(conn) || !check_wire_keeps_heartbeats(pod->checks)) {
        return;
    }
    for (size_t at = 0; at < bytes.length_bytes; at += 1) {
        conn->said = (conn->said ^ bytes.bytes[at]) * UINT64_C(0x100000001b3);
    }
}

/* wire.md 8.6: without a secret nothing is looked at; wire.md 8.1: before `arc` heartbeats carry no
 * MAC, and those that members made are as good as if they had one. */
static bool needs_no_mac(const struct check_pod *pod, const struct conn *conn)
{
    bool has_secret = pod->config->shared_secret != NULL && pod->config->shared_secret[0] != '\0';
    return !has_secret || (first_type(conn) == RP_MSG_HEARTBEAT &&
                           check_traits(pod)->heartbeat_auth == RP_HEARTBEAT_OPEN &&
                           check_wire_is_heartbeat(pod, conn->said));
}

static bool is_request(uint8_t type)
{
    return type == CHECK_JOIN || type == CHECK_HEARTBEAT || type == CHECK_LEAVE ||
           type == CHECK_FETCH || type == CHECK_FORWARD;
}

static enum first_frame first_frame_of(const struct conn *conn, size_t new_bytes)
{
    if (conn->head_count < CHECK_PREFIX_BYTES) {
        return FIRST_PARTIAL;
    }
    size_t size_bytes = check_frame_size(conn->head);
    size_t due_bytes = size_bytes == 0 ? CHECK_PREFIX_BYTES : size_bytes;
    if (conn->received_bytes >= due_bytes) {
        return conn->received_bytes - new_bytes < due_bytes ? FIRST_DUE : FIRST_OTHER;
    }
    return first_type(conn) >= 0 && !is_request(conn->head[4]) ? FIRST_DOOMED : FIRST_PARTIAL;
}

static void on_call_begins(struct check_pod *pod, uint64_t number, struct rp_chunk bytes)
{
    struct messages *messages = pod->process_state[CHECK_MESSAGE];
    struct conn *conn = conn_find(pod, number);
    messages->received_bytes += bytes.length_bytes;
    messages->call = (struct call){.is_open = conn != NULL, .conn = number};
    if (conn == NULL) {
        return;
    }
    conn->received_bytes += bytes.length_bytes;
    conn->active_clock_ns = check_clock(pod);
    messages->call.is_inbound = conn->is_inbound;
    if (conn->is_inbound) {
        const struct rp_node *node = sim_pod_node(pod->pod);
        note_said(pod, conn, bytes);
        conn->sent.request = conn->head[4];
        messages->call.first = first_frame_of(conn, bytes.length_bytes);
        messages->call.received_bytes = conn->received_bytes;
        messages->call.is_frame = check_frame_of(rp_chunk_view(bytes), &messages->call.frame);
        messages->call.is_trusted = conn->has_accepted || needs_no_mac(pod, conn);
        messages->call.nonce_count = node == NULL ? 0 : rp_node_nonce_count(node);
        messages->call.heard_count = node == NULL ? 0 : rp_node_heard_count(node);
    }
}

static void check_uniform(struct check_pod *pod, const struct call *call)
{
    struct messages *messages = pod->process_state[CHECK_MESSAGE];
    check_require(pod, SIM_PROP_UNIFORM_REFUSAL,
                  !messages->refusals[call->kind].is_known ||
                      messages->refusals[call->kind].work == call->work,
                  "refused", "unauthenticated messages of one type get different responses");
    messages->refusals[call->kind].is_known = true;
    messages->refusals[call->kind].work = call->work;
}

static void check_traces(struct check_pod *pod, const struct call *call)
{
    const struct rp_node *node = sim_pod_node(pod->pod);
    check_require(pod, SIM_PROP_AUTH_BEFORE_EFFECT,
                  node == NULL || rp_node_nonce_count(node) <= call->nonce_count, "refused/nonce",
                  "the nonce of a refused message is remembered");
    /* A session of forwarded requests goes on after a refusal; all else is over with it. */
    if (!call->is_closed && call->kind != FORWARD) {
        check_violate(pod, SIM_PROP_AUTH_BEFORE_EFFECT, "refused/slot",
                      "a connection stays open after its request was refused");
    }
}

/* wire.md 1.2: a frame is awaited in any pieces, and then judged as a request or answered by closing. Without a secret
 * no request is judged. A node that has no memory for the frame closes the connection. */
static void check_first_frame(struct check_pod *pod, const struct call *call)
{
    bool has_acted = call->is_closed || call->request_count != 0;
    if (call->first == FIRST_PARTIAL && has_acted && !sim_pod_lacked_memory(pod->pod)) {
        check_violate(pod, SIM_PROP_EXACT_STREAM, "received/partial",
                      "the node acts on an incomplete frame after %llu bytes",
                      (unsigned long long)call->received_bytes);
    } else if (call->first == FIRST_DUE && !has_acted && !call->is_trusted) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "received/no-request",
                      "a connection stays open although its first frame is not a request");
    }
}

static void on_call_ends(struct check_pod *pod)
{
    struct call *call = call_of(pod);
    if (!call->is_open) {
        return;
    }
    const struct rp_node *node = sim_pod_node(pod->pod);
    bool was_heard =
        call->is_inbound && node != NULL && rp_node_heard_count(node) > call->heard_count;
    /* A heartbeat that says nothing new is an effect, too: whoever is dead stays healthy by it. */
    if (was_heard && !call->is_trusted) {
        check_violate(pod, SIM_PROP_AUTH_BEFORE_EFFECT, "effect/heartbeat",
                      "an unauthenticated heartbeat is accepted");
    }
    check_first_frame(pod, call);
    /* Older releases remove whoever is said to leave, by and by; `current` notes it at once, or does not. */
    if (call->is_late_goodbye && (was_heard || check_traits(pod)->leave_rule == RP_LEAVE_REMOVES)) {
        check_violate(pod, SIM_PROP_MAC_BINDS_ALL, "accepted/former-life",
                      "a leave notice from before the restart of its sender is accepted");
    }
    if (call->is_inbound && call->is_refused && call->request_count == 1 && !call->is_trusted) {
        if (!sim_pod_lacked_memory(pod->pod)) { /* An answer needs memory. */
            check_uniform(pod, call);
        }
        check_traces(pod, call);
    }
    call->is_open = false;
}

/* ---- What it does meanwhile --------------------------------------------------------------------- */

static void add_work(struct call *call, uint64_t what, struct rp_view bytes)
{
    call->work =
        XXH3_64bits_withSeed(bytes.length_bytes == 0 ? "" : (const void *)bytes.bytes,
                             bytes.length_bytes, call->work * UINT64_C(0x9e3779b97f4a7c15) + what);
}

/* A signed answer ends with its time and MAC, which tell nothing of why it refuses. */
static struct rp_view without_proof(struct rp_view bytes)
{
    static const char key[] = "\"auth_timestamp\"";
    size_t length = sizeof key - 1;
    for (size_t at = 0; at + length <= bytes.length_bytes; at += 1) {
        if (memcmp(bytes.bytes + at, key, length) == 0) {
            return rp_view_make(bytes.bytes, at);
        }
    }
    return bytes;
}

static void on_conn_sent(struct check_pod *pod, uint64_t number, struct rp_chunk bytes)
{
    struct call *call = call_of(pod);
    if (call->is_open && call->conn == number && call->is_inbound && !call->is_trusted) {
        add_work(call, 1, without_proof(rp_chunk_view(bytes)));
    }
    struct conn *conn = conn_find(pod, number);
    if (conn == NULL) {
        return;
    }
    if (bytes.length_bytes > 0) {
        conn->active_clock_ns = check_clock(pod);
    }
    check_sent_bytes(pod, &conn->sent, bytes);
    if (!conn->is_inbound) {
        note_said(pod, conn, bytes);
    }
    if (!conn->is_inbound && first_type(conn) == RP_MSG_HEARTBEAT) {
        check_wire_heartbeat(pod, conn->said);
    }
}

static void on_conn_closed(struct check_pod *pod, uint64_t number, bool is_by_node)
{
    struct call *call = call_of(pod);
    if (call->is_open && call->conn == number && is_by_node) {
        add_work(call, 2, rp_view_make(NULL, 0));
        call->is_closed = true;
    }
    struct conn *conn = conn_find(pod, number);
    if (conn != NULL) {
        check_age(pod, conn, "connection");
        conn_remove(pod, conn);
    } else if (is_by_node) {
        /* Where handles are reused, such a close would end another connection. */
        check_violate(pod, SIM_PROP_NO_LEAKS, "close/not-open",
                      "the node closes a connection that is already closed");
    }
}

/* properties.md, auth-before-effect: a refusal, and nothing else. */
static void take_effect(struct check_pod *pod, const char *what, const char *effect, uint64_t work)
{
    struct call *call = call_of(pod);
    if (!call->is_open || !call->is_inbound || call->is_trusted) {
        return;
    }
    add_work(call, work, rp_view_make(NULL, 0));
    check_violate(pod, SIM_PROP_AUTH_BEFORE_EFFECT, what,
                  "%s in response to an unauthenticated message", effect);
}

static void on_effect(struct check_pod *pod, enum sim_effect effect)
{
    if (effect == SIM_EFFECT_PROPOSAL) {
        take_effect(pod, "effect/proposal", "a command is proposed", 3);
    } else if (effect == SIM_EFFECT_MEMBERSHIP) {
        take_effect(pod, "effect/membership", "a membership change is requested", 4);
    }
}

static void on_called(struct check_pod *pod, enum sim_store_call call, struct rp_view path)
{
    (void)path;
    take_effect(pod, "effect/store", "the store is accessed", 8 + (uint64_t)call);
}

/* While bytes from outside are taken in, nothing larger is asked for than a frame (twice, as buffers
 * grow), or what has truly come in, or is known from the log. */
static uint64_t allocation_bound(struct check_pod *pod, uint64_t received_bytes)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    uint64_t files = manifest == NULL ? 0 : rp_manifest_file_count(manifest);
    return UINT64_C(2) * RP_FRAME_LENGTH_MAX + 4 * received_bytes + 64 * files;
}

static void on_allocated(struct check_pod *pod, size_t size_bytes)
{
    const struct messages *messages = pod->process_state[CHECK_MESSAGE];
    sim_reach_checked(pod->checks->reach, SIM_PROP_BOUNDED_ALLOCATION);
    if (size_bytes > 2 * (size_t)RP_FRAME_LENGTH_MAX &&
        size_bytes > allocation_bound(pod, messages->received_bytes)) {
        check_violate(pod, SIM_PROP_BOUNDED_ALLOCATION, "received",
                      "the node allocates %zu bytes after receiving only %llu", size_bytes,
                      (unsigned long long)messages->received_bytes);
    }
    /* An unfinished first frame has a buffer that grows by doubling, from a small one. */
    const struct call *call = call_of(pod);
    bool is_unfinished = call->first == FIRST_PARTIAL || call->first == FIRST_DOOMED;
    if (call->is_open && is_unfinished &&
        size_bytes > FIRST_BUFFER_BYTES + 2 * call->received_bytes) {
        check_violate(pod, SIM_PROP_BOUNDED_ALLOCATION, "received/partial",
                      "the node allocates %zu bytes for a frame after receiving only %llu",
                      size_bytes, (unsigned long long)call->received_bytes);
    }
}

void check_message_late_leave(struct check_pod *pod)
{
    call_of(pod)->is_late_goodbye = true;
}

/* ---- What is judged ----------------------------------------------------------------------------- */

static uint32_t kind_of(struct rp_view code)
{
    static const char *const KINDS[REQUEST_KINDS] = {"join", "leave", "heartbeat", "fetch",
                                                     "forward"};
    uint32_t kind = 0;
    while (kind + 1 < REQUEST_KINDS && !rp_view_is(code, KINDS[kind])) {
        kind += 1;
    }
    return kind;
}

/* Refusals of a member's request are told apart on purpose; so is a command that is replayed, whose
 * MAC held and which has words of its own (behaviour.md 3). A replayed fetch has not. */
static bool is_unauthenticated(const struct rp_observation *seen, uint32_t kind)
{
    if (kind == FETCH) {
        return seen->value <= RP_SERVE_REFUSED_REPLAY;
    }
    return kind != FORWARD || seen->value < RP_FORWARD_REPLAY;
}

static void on_judged(struct check_pod *pod, const struct rp_observation *seen)
{
    struct call *call = call_of(pod);
    if (!call->is_open) {
        return;
    }
    call->request_count += 1;
    struct conn *conn = conn_find(pod, call->conn);
    if (conn != NULL) {
        conn->has_request = true;
    }
    if (seen->kind == RP_SEE_WRONG_PROCESS) {
        return; /* It may have no effect, but its refusal differs on purpose (wire.md 8.13). */
    }
    if (seen->kind == RP_SEE_REQUEST_ACCEPTED) {
        call->is_trusted = true;
        if (conn != NULL) {
            conn->has_accepted = true;
        }
    } else if (is_unauthenticated(seen, kind_of(seen->code))) {
        call->is_refused = true;
        call->kind = kind_of(seen->code);
    }
}

const struct check_frame *check_message_judged(struct check_pod *pod)
{
    const struct call *call = call_of(pod);
    return call->is_open && call->is_frame && call->request_count == 1 ? &call->frame : NULL;
}

rp_time_ns check_message_opened_ns(struct check_pod *pod)
{
    const struct call *call = call_of(pod);
    const struct conn *conn = call->is_open ? conn_find(pod, call->conn) : NULL;
    return conn == NULL ? RP_TIME_NEVER : conn->opened_clock_ns;
}

static void on_peer(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    take_effect(pod, "effect/registry", "the registry is changed", 5);
}

static void on_proposed(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    take_effect(pod, "effect/proposed", "a proposal is started", 6);
}

const struct checker checker_message = {
    .process_bytes = sizeof(struct messages),
    .on[RP_SEE_REQUEST_ACCEPTED] = on_judged,
    .on[RP_SEE_REQUEST_REFUSED] = on_judged,
    .on[RP_SEE_WRONG_PROCESS] = on_judged,
    .on[RP_SEE_PEER] = on_peer,
    .on[RP_SEE_PROPOSED] = on_proposed,
    .idle = rest,
    .called = on_called,
    .conn_established = on_conn_established,
    .conn_opened = on_conn_opened,
    .call_begins = on_call_begins,
    .call_ends = on_call_ends,
    .conn_sent = on_conn_sent,
    .conn_closed = on_conn_closed,
    .effect = on_effect,
    .allocated = on_allocated,
};
