#include "protocol/registration/forward_server.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"
#include "protocol/manifest/command_decode.h"
#include "protocol/membership/alias.h"
#include "protocol/role.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/nonce.h"

/* ---- The order of checks (behaviour.md 3) ---------------------------------------------------- */

static const struct {
    const char *code;
    const char *error;
} TEXTS[RP_FORWARD_VERDICT_COUNT] = {
    [RP_FORWARD_PROPOSE] = {"", ""},
    [RP_FORWARD_NO_SECRET] = {"auth", "leader has no shared_secret configured"},
    [RP_FORWARD_NOT_AUTHENTIC] = {"auth", "authentication failed"},
    [RP_FORWARD_REPLAY] = {"auth", "nonce replay"},
    [RP_FORWARD_NO_CONSENSUS] = {"raft_unavailable", "raft not initialized"},
    [RP_FORWARD_UNKNOWN_SENDER] = {"auth", "unknown node"},
    [RP_FORWARD_NOT_LEADER] = {"not_leader", "not the current leader"},
    [RP_FORWARD_OVERTAKEN] = {"apply_failed", "overtaken by a later request"},
    [RP_FORWARD_BAD_COMMAND] = {"invalid_command", "invalid command"},
    [RP_FORWARD_TYPE_REFUSED] = {"invalid_command", "command type not allowed via forwarding"},
    [RP_FORWARD_ROLE_REFUSED] = {"auth", "unauthorized role"},
    [RP_FORWARD_ORIGIN_REFUSED] = {"auth", "file of another origin"},
    [RP_FORWARD_APPLY_FAILED] = {"apply_failed", "raft apply failed"},
    [RP_FORWARD_WRONG_PROCESS] = {"auth", "signed for another process"},
    [RP_FORWARD_WRONG_TERM] = {"apply_failed", "signed in another term"},
};

void rp_forward_verdict_texts(enum rp_forward_verdict verdict, struct rp_view *code_out,
                              struct rp_view *error_out)
{
    RP_ASSERT(verdict < RP_FORWARD_VERDICT_COUNT);
    *code_out = rp_view_text(TEXTS[verdict].code);
    *error_out = rp_view_text(TEXTS[verdict].error);
}

/* As for a fetch: the second MAC is needed from whom the registry knows to sign it, and must hold
 * wherever it is present, so that nobody can strip it. */
static bool needs_binding(const struct rp_forward_host *host,
                          const struct rp_forward_apply *request)
{
    if (host->traits->forward_binding != RP_FORWARD_BINDING_ADDRESSEE) {
        return false;
    }
    return request->bound_hmac.length_bytes > 0 || rp_nonce_is_marked(request->nonce) ||
           (host->is_bound_sender != NULL &&
            host->is_bound_sender(host->context, request->node_id));
}

static bool is_authentic(const struct rp_forward_host *host, const struct rp_forward_apply *request)
{
    struct rp_auth_tuple tuple = {.kind = RP_AUTH_FORWARD,
                                  .nonce = request->nonce,
                                  .node_id = request->node_id,
                                  .cluster = host->cluster,
                                  .timestamp = request->timestamp,
                                  .addressee = host->self_id,
                                  .command = request->command_json.view};
    int64_t now_unix_s = host->now_unix_s(host->context);
    if (rp_auth_check(host->auth, &tuple, request->hmac, now_unix_s, RP_MAC_TOLERANCE_S) !=
        RP_AUTH_OK) {
        return false;
    }
    tuple.kind = RP_AUTH_BOUND_FORWARD;
    return !needs_binding(host, request) ||
           rp_auth_check(host->auth, &tuple, request->bound_hmac, now_unix_s, RP_MAC_TOLERANCE_S) ==
               RP_AUTH_OK;
}

/* behaviour.md 3: a command that was held back over an election could undo what another leader has committed. */
static bool is_of_other_term(const struct rp_forward_host *host,
                             const struct rp_forward_apply *request)
{
    return host->process != 0 && rp_nonce_process(request->nonce) != 0 &&
           rp_nonce_position(request->nonce) != host->term(host->context);
}

/* Returns the session that the request proves for its sender, or 0. A session is not a time, so it is always fresh. */
static uint64_t proven_session(const struct rp_forward_host *host,
                               const struct rp_forward_apply *request)
{
    const struct rp_auth_tuple tuple = {.kind = RP_AUTH_SESSION,
                                        .nonce = request->nonce,
                                        .node_id = request->node_id,
                                        .cluster = host->cluster,
                                        .timestamp = (int64_t)request->session};
    const bool is_proven =
        request->session != 0 && rp_auth_check(host->auth, &tuple, request->session_hmac,
                                               tuple.timestamp, RP_MAC_TOLERANCE_S) == RP_AUTH_OK;
    return is_proven ? request->session : 0;
}

/* A late command must not undo what came since. Without a number, the connection shows the order: a sender has only one,
 * and leaves it when a request on it fails. */
static enum rp_forward_verdict judge_lateness(const struct rp_forward_host *host,
                                              const struct rp_forward_apply *request)
{
    if (is_of_other_term(host, request)) {
        return RP_FORWARD_WRONG_TERM;
    }
    const enum rp_order_verdict order =
        host->judge_order == NULL
            ? RP_ORDER_UNNUMBERED
            : host->judge_order(host->context, request->node_id, request->nonce,
                                proven_session(host, request));
    if (order != RP_ORDER_UNNUMBERED) {
        return order == RP_ORDER_OVERTAKEN ? RP_FORWARD_OVERTAKEN : RP_FORWARD_PROPOSE;
    }
    const bool is_judged = host->traits->forward_order == RP_FORWARD_ORDER_LATEST_CONNECTION &&
                           host->judge_connection != NULL;
    return is_judged ? host->judge_connection(host->context, request->node_id, host->connection)
                     : RP_FORWARD_PROPOSE;
}

/* behaviour.md 4: readers may not. */
static bool may_propose(const struct rp_traits *traits, struct rp_view text)
{
    struct rp_view role = rp_role_of(traits, text);
    return role.length_bytes > 0 && !rp_view_is(role, "reader");
}

/* What a node queued before it took an alias has its former name. Releases without a second MAC leave a rewritten file
 * the origin that it had (behaviour.md 1.2). */
static bool is_senders_own(const struct rp_traits *traits, struct rp_view sender, bool is_bound,
                           const struct rp_command_operation *operation)
{
    struct rp_view origin = operation->entry->origin_node_id;
    if (traits->forward_origin == RP_FORWARD_ORIGIN_SENDER_IF_FORWARDED) {
        return rp_view_equal(sender, origin) || operation->type != RP_CMD_REGISTER_FILE;
    }
    return rp_view_equal(sender, origin) || rp_alias_is_of(sender, origin) ||
           (operation->type == RP_CMD_UPDATE_FILE && !is_bound);
}

/* A command that cannot be read has no operations; each member refuses it when it applies it. */
enum rp_forward_verdict rp_forward_judge_origins(const struct rp_traits *traits,
                                                 const struct rp_alloc *alloc,
                                                 struct rp_view sender, bool is_bound,
                                                 struct rp_view bytes)
{
    const struct rp_command *command = NULL;
    if (traits->forward_origin == RP_FORWARD_ORIGIN_ANY) {
        return RP_FORWARD_PROPOSE;
    }
    if (rp_command_decode(alloc, 0, bytes, &command) != 0) {
        return RP_FORWARD_BAD_COMMAND;
    }
    enum rp_forward_verdict verdict = RP_FORWARD_PROPOSE;
    for (size_t row = 0; row < command->operation_count; row += 1) {
        const struct rp_command_operation *operation = &command->operations[row];
        if (operation->entry != NULL && !is_senders_own(traits, sender, is_bound, operation)) {
            verdict = RP_FORWARD_ORIGIN_REFUSED;
        }
    }
    rp_command_release(command);
    return verdict;
}

static enum rp_forward_verdict judge_command(const struct rp_forward_host *host,
                                             const struct rp_forward_apply *request,
                                             struct rp_view role, struct rp_arena *arena)
{
    uint8_t type = 0;
    if (rp_command_peek_type(request->command_json.view, arena, &type) != 0) {
        return RP_FORWARD_BAD_COMMAND;
    }
    if (rp_command_is_about_staged_output(type) && rp_release_can_stage(host->traits)) {
        return type == RP_CMD_HOLD_OUTPUT || may_propose(host->traits, role)
                   ? RP_FORWARD_PROPOSE
                   : RP_FORWARD_ROLE_REFUSED;
    }
    if (type >= 32 || (host->traits->forwarded_commands & RP_FORWARDED(type)) == 0) {
        return RP_FORWARD_TYPE_REFUSED;
    }
    if (type != RP_CMD_BARRIER && !may_propose(host->traits, role)) {
        return RP_FORWARD_ROLE_REFUSED;
    }
    return rp_forward_judge_origins(host->traits, host->alloc, request->node_id,
                                    request->bound_hmac.length_bytes > 0,
                                    request->command_json.view);
}

/* The arena is scratch. Errors of memory show as RP_FORWARD_BAD_COMMAND. */
static enum rp_forward_verdict judge_request(const struct rp_forward_host *host,
                                             const struct rp_forward_apply *request,
                                             struct rp_arena *arena)
{
    struct rp_view role;
    if (host->auth == NULL) {
        return RP_FORWARD_NO_SECRET;
    }
    if (!is_authentic(host, request)) {
        return RP_FORWARD_NOT_AUTHENTIC;
    }
    if (rp_nonce_is_misaddressed(request->nonce, host->process)) {
        return RP_FORWARD_WRONG_PROCESS;
    }
    /* Remembered here, before the checks that may still refuse. */
    if (!host->track_nonce(host->context, request->node_id, request->nonce, request->timestamp)) {
        return RP_FORWARD_REPLAY;
    }
    if (!host->has_consensus(host->context)) {
        return RP_FORWARD_NO_CONSENSUS;
    }
    if (!host->find_sender(host->context, request->node_id, &role)) {
        return RP_FORWARD_UNKNOWN_SENDER;
    }
    if (!host->is_leader(host->context)) {
        return RP_FORWARD_NOT_LEADER;
    }
    const enum rp_forward_verdict lateness = judge_lateness(host, request);
    return lateness != RP_FORWARD_PROPOSE ? lateness : judge_command(host, request, role, arena);
}

/* ---- The session ----------------------------------------------------------------------------- */

/* Bytes that may come while the window is full: one more request, whole. */
#define PENDING_BYTES_MAX (RP_FRAME_LENGTH_MAX + 4u)

/* A request that is not answered yet. */
struct open_request {
    rp_time_ns deadline_ns;
    uint64_t count; /* from its nonce, for the answer */
    enum rp_forward_verdict verdict;
    const char *error_text; /* constant; NULL until the outcome is known */
};

struct rp_forward_server {
    struct rp_forward_host host;
    struct rp_arena arena; /* of the request that is being handled */
    struct rp_frame_reader reader;
    struct rp_buffer pending; /* came while the window was full */
    struct rp_buffer frame;   /* the ack on its way out */
    struct rp_view command, sender, nonce;
    int64_t timestamp;
    enum rp_forward_verdict verdict;
    /* The requests with the tickets from `answered_ticket` + 1 to `last_ticket`, by ticket modulo the length. */
    struct open_request requests[RP_FORWARD_WINDOW_MAX];
    uint64_t answered_ticket, last_ticket;
    rp_time_ns now_ns, deadline_ns;
    bool is_closed;
    bool wants_judged, wants_propose, wants_send, wants_close;
};

int rp_forward_server_new(const struct rp_forward_host *host, struct rp_forward_server **server_out)
{
    struct rp_forward_server *server = rp_allocate_zeroed(host->alloc, sizeof *server);
    if (server == NULL) {
        return RP_ERR_NOMEM;
    }
    server->host = *host;
    server->deadline_ns = RP_TIME_NEVER;
    rp_arena_init(&server->arena, host->alloc);
    rp_frame_reader_init(&server->reader, host->alloc);
    rp_buffer_init(&server->pending, host->alloc, PENDING_BYTES_MAX);
    rp_buffer_init(&server->frame, host->alloc, RP_FRAME_LENGTH_MAX + 4u);
    *server_out = server;
    return 0;
}

void rp_forward_server_free(struct rp_forward_server *server)
{
    if (server != NULL) {
        rp_arena_clear(&server->arena);
        rp_frame_reader_clear(&server->reader);
        rp_buffer_clear(&server->pending);
        rp_buffer_clear(&server->frame);
        rp_release(server->host.alloc, server);
    }
}

static void close_session(struct rp_forward_server *server)
{
    server->is_closed = true;
    server->wants_propose = false;
    server->wants_close = true;
    server->deadline_ns = RP_TIME_NEVER;
}

static struct open_request *request_of(struct rp_forward_server *server, uint64_t ticket)
{
    RP_ASSERT(ticket > server->answered_ticket && ticket <= server->last_ticket);
    return &server->requests[ticket % RP_FORWARD_WINDOW_MAX];
}

static bool is_window_full(const struct rp_forward_server *server)
{
    return server->last_ticket - server->answered_ticket >=
           rp_release_forward_window(server->host.traits);
}

/* A release that signs its answers has one request at a time, so `server->nonce` is that of this one. */
static void answer(struct rp_forward_server *server, const struct open_request *request)
{
    struct rp_message message = {.type = RP_MSG_FORWARD_APPLY_ACK};
    message.as.forward_apply_ack = (struct rp_forward_apply_ack){
        .status = rp_view_text(request->verdict == RP_FORWARD_PROPOSE ? "ok" : "error"),
        .code = rp_view_text(TEXTS[request->verdict].code),
        .error = rp_view_text(request->error_text),
        .process = request->verdict == RP_FORWARD_WRONG_PROCESS ? server->host.process : 0,
        .count = request->count,
    };
    char mac[RP_SHA256_HEX];
    /* Only one ack is on its way at a time unless requests came together: they are appended. */
    if (!server->wants_send) {
        rp_buffer_reset(&server->frame);
    }
    if (rp_auth_sign_answer(server->host.auth, server->nonce,
                            server->host.now_unix_s(server->host.context), &message, mac) != 0 ||
        rp_message_encode(server->host.traits, &message, &server->frame) != 0) {
        close_session(server);
        return;
    }
    server->wants_send = true;
}

/* Answers, in order, the requests whose outcome is known, and waits for the next outcome or the next request. */
static void answer_in_order(struct rp_forward_server *server)
{
    while (!server->is_closed && server->answered_ticket < server->last_ticket) {
        const struct open_request *request = request_of(server, server->answered_ticket + 1);
        if (request->error_text == NULL) {
            server->deadline_ns = request->deadline_ns;
            return;
        }
        server->answered_ticket += 1;
        server->deadline_ns = server->now_ns + RP_FORWARD_IDLE_NS;
        answer(server, request);
    }
}

static void decide(struct rp_forward_server *server, uint64_t ticket,
                   enum rp_forward_verdict verdict, const char *error_text)
{
    struct open_request *request = request_of(server, ticket);
    request->verdict = verdict;
    request->error_text = error_text != NULL ? error_text : TEXTS[verdict].error;
    server->wants_propose = server->wants_propose && ticket != server->last_ticket;
    answer_in_order(server);
}

/* wire.md 5.5: anything that is no ForwardApply ends the loop without a word. */
static void take_request(struct rp_forward_server *server, uint8_t type, struct rp_view payload)
{
    struct rp_message message;
    rp_arena_reset(&server->arena);
    if (type != RP_MSG_FORWARD_APPLY ||
        rp_message_decode(server->host.traits, type, payload, &server->arena, &message) != 0) {
        close_session(server);
        return;
    }
    const struct rp_forward_apply *request = &message.as.forward_apply;
    if (rp_arena_copy(&server->arena, request->command_json.view, &server->command) != 0 ||
        rp_arena_copy(&server->arena, request->node_id, &server->sender) != 0 ||
        rp_arena_copy(&server->arena, request->nonce, &server->nonce) != 0) {
        close_session(server);
        return;
    }
    server->timestamp = request->timestamp;
    server->verdict = judge_request(&server->host, request, &server->arena);
    server->wants_judged = true;
    server->last_ticket += 1;
    /* Refusals state no count, so that all unauthenticated requests get the same answer. */
    const bool repeats_count = server->verdict == RP_FORWARD_PROPOSE &&
                               server->host.traits->forward_window == RP_FORWARD_PIPELINED;
    *request_of(server, server->last_ticket) = (struct open_request){
        .deadline_ns = server->now_ns + RP_PROPOSE_TIMEOUT_NS,
        .count = repeats_count ? rp_nonce_number(request->nonce).count : 0,
    };
    if (server->verdict == RP_FORWARD_PROPOSE) {
        server->wants_propose = true;
        answer_in_order(server);
        return;
    }
    decide(server, server->last_ticket, server->verdict, NULL);
    if (server->verdict == RP_FORWARD_OVERTAKEN || server->verdict == RP_FORWARD_WRONG_TERM) {
        close_session(server); /* should the sender be there after all, it dials anew */
    }
}

/* Further bytes wait while the window is full, or the node has not seen the last request. */
static void take_bytes(struct rp_forward_server *server, struct rp_view input)
{
    while (!server->is_closed && input.length_bytes > 0) {
        if (is_window_full(server) || server->wants_judged || server->wants_propose) {
            if (rp_buffer_append(&server->pending, input) != 0) {
                close_session(server);
            }
            return;
        }
        struct rp_frame frame;
        bool is_out_of_memory = false;
        enum rp_frame_progress progress =
            rp_frame_reader_take(&server->reader, &input, &frame, &is_out_of_memory);
        if (progress == RP_FRAME_READY) {
            take_request(server, frame.type, frame.payload);
        } else if (progress == RP_FRAME_FAILED) {
            close_session(server);
        } else {
            return;
        }
    }
}

static void take_pending(struct rp_forward_server *server)
{
    if (is_window_full(server) || server->is_closed || server->pending.length_bytes == 0) {
        return;
    }
    struct rp_buffer pending = server->pending;
    rp_buffer_init(&server->pending, server->host.alloc, PENDING_BYTES_MAX);
    take_bytes(server, rp_buffer_view(&pending));
    rp_buffer_clear(&pending);
}

static void proposed(struct rp_forward_server *server, const struct rp_forward_server_event *event)
{
    if (server->is_closed || event->ticket <= server->answered_ticket ||
        event->ticket > server->last_ticket ||
        request_of(server, event->ticket)->error_text != NULL) {
        return;
    }
    if (event->error == 0) {
        decide(server, event->ticket, RP_FORWARD_PROPOSE, NULL);
    } else if (event->error == RP_ERR_NOT_LEADER) {
        decide(server, event->ticket, RP_FORWARD_NOT_LEADER, NULL);
    } else {
        /* behaviour.md 3, later: the apply error's own text. */
        decide(server, event->ticket, RP_FORWARD_APPLY_FAILED, rp_strerror(event->error));
    }
}

static void look_at_clock(struct rp_forward_server *server)
{
    while (!server->is_closed && server->now_ns >= server->deadline_ns) {
        if (server->answered_ticket < server->last_ticket) {
            decide(server, server->answered_ticket + 1, RP_FORWARD_APPLY_FAILED, NULL);
        } else {
            close_session(server);
        }
    }
}

void rp_forward_server_step(struct rp_forward_server *server,
                            const struct rp_forward_server_event *event)
{
    RP_ASSERT(event->now_ns >= server->now_ns);
    server->now_ns = event->now_ns;
    if (server->is_closed) {
        return;
    }
    look_at_clock(server);
    switch (event->kind) {
    case RP_FORWARD_SERVER_EV_FIRST:
        take_request(server, RP_MSG_FORWARD_APPLY, event->payload);
        break;
    case RP_FORWARD_SERVER_EV_RECEIVED: take_bytes(server, event->payload); break;
    case RP_FORWARD_SERVER_EV_PROPOSED: proposed(server, event); break;
    case RP_FORWARD_SERVER_EV_ENDED: close_session(server); break;
    case RP_FORWARD_SERVER_EV_TIMER: break;
    }
}

static bool has_action(const struct rp_forward_server *server)
{
    return server->wants_judged || server->wants_propose || server->wants_send ||
           server->wants_close;
}

bool rp_forward_server_next(struct rp_forward_server *server,
                            struct rp_forward_server_action *action_out)
{
    memset(action_out, 0, sizeof *action_out);
    if (!has_action(server)) {
        take_pending(server);
    }
    if (server->wants_judged) {
        server->wants_judged = false;
        action_out->kind = RP_FORWARD_SERVER_DO_JUDGED;
        action_out->verdict = server->verdict;
        action_out->sender = server->sender;
        action_out->nonce = server->nonce;
        action_out->timestamp = server->timestamp;
    } else if (server->wants_propose) {
        server->wants_propose = false;
        action_out->kind = RP_FORWARD_SERVER_DO_PROPOSE;
        action_out->ticket = server->last_ticket;
        action_out->data = server->command;
    } else if (server->wants_send) {
        server->wants_send = false;
        action_out->kind = RP_FORWARD_SERVER_DO_SEND;
        action_out->data = rp_buffer_view(&server->frame);
    } else if (server->wants_close) {
        server->wants_close = false;
        action_out->kind = RP_FORWARD_SERVER_DO_CLOSE;
    } else {
        return false;
    }
    return true;
}

rp_time_ns rp_forward_server_deadline(const struct rp_forward_server *server)
{
    return server->deadline_ns;
}
