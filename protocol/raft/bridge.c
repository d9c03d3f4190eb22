#include "protocol/raft/bridge.h"

#include <limits.h>
#include <stdio.h>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/raft/bridge_internal.h"
#include "protocol/raft/generation.h"

/* A configured address: host:port, '#', 16 hex digits, NUL. */
#define ID_HEX 16

/* Port handles: a request in flight is odd; when finished it is a link of the delivery list. */
#define HANDLE_IN_FLIGHT UINT64_C(1)
#define HANDLE_FAILED    UINT64_C(2)
#define HANDLE_FLAGS     UINT64_C(3)

/* ---- Small helpers --------------------------------------------------------------------------- */

rp_time_ns rp_bridge_now(const struct rp_bridge *bridge)
{
    return bridge->clock.now_ns(bridge->clock.state);
}

void rp_bridge_drain_soon(struct rp_bridge *bridge)
{
    if (!bridge->is_abandoned && !rp_timer_is_armed(&bridge->drain)) {
        bridge->clock.arm(bridge->clock.state, &bridge->drain, rp_bridge_now(bridge));
    }
}

void rp_bridge_tell(const struct rp_bridge *bridge, enum rp_log_level level, const char *text)
{
    const struct rp_log_port *log = &bridge->params.log;
    if (log->write != NULL) {
        log->write(log->state, level, rp_view_text(text));
    }
}

void rp_bridge_fail(struct rp_bridge *bridge, const char *reason)
{
    if (!bridge->is_failed) {
        bridge->is_failed = true;
        bridge->params.world.failed(bridge->params.world.context, reason);
    }
}

int rp_bridge_error_of(const struct rp_bridge *bridge, int status)
{
    if (status != 0 && bridge->is_stopping) {
        return RP_ERR_STOPPED;
    }
    switch (status) {
    case 0: return 0;
    case RAFT_NOMEM: return RP_ERR_NOMEM;
    case RAFT_NOTLEADER: return RP_ERR_NOT_LEADER;
    case RAFT_LEADERSHIPLOST:
    case RAFT_SHUTDOWN:
    case RAFT_CANCELED: return RP_ERR_LEADERSHIP_LOST;
    default: return RP_ERR_IO;
    }
}

bool rp_bridge_begin(struct rp_bridge *bridge, struct rp_consensus_request *request)
{
    RP_ASSERT(request->done != NULL && request->port_handle == 0);
    request->port_handle = HANDLE_IN_FLIGHT;
    request->index = 0;
    request->apply_error = 0;
    if (bridge->is_stopping) {
        rp_bridge_finish(bridge, request, RP_ERR_STOPPED);
    }
    return !bridge->is_stopping;
}

/* Queues the completion without memory of its own: the request's handle links the list, and a
 * failed request keeps its error where the index would be. */
void rp_bridge_finish(struct rp_bridge *bridge, struct rp_consensus_request *request, int error)
{
    if (bridge->is_abandoned) {
        return; /* whoever asked died with the process */
    }
    RP_ASSERT(request->port_handle == HANDLE_IN_FLIGHT);
    if (error != 0) {
        request->port_handle |= HANDLE_FAILED;
        request->index = (uint64_t)(-(int64_t)error);
    }
    if (bridge->finished_last == NULL) {
        bridge->finished_first = request;
    } else {
        bridge->finished_last->port_handle |= (uint64_t)(uintptr_t)request;
    }
    bridge->finished_last = request;
    rp_bridge_drain_soon(bridge);
}

static void deliver_one(struct rp_consensus_request *request)
{
    int error = 0;
    if ((request->port_handle & HANDLE_FAILED) != 0) {
        error = (int)(-(int64_t)request->index);
        request->index = 0;
    }
    request->port_handle = 0;
    request->done(request, error);
}

bool rp_bridge_is_leader(const struct rp_bridge *bridge)
{
    return bridge->is_started && bridge->raft.state == RAFT_LEADER;
}

/* behaviour.md 17: a member is kept out of consensus while its node checks the data folder. */
enum rp_hold rp_bridge_hold(const struct rp_bridge *bridge)
{
    if (bridge->is_abandoned) {
        return RP_HOLD_NONE; /* the node is gone, but the closing library may still send */
    }
    const enum rp_hold hold =
        bridge->events.hold == NULL ? RP_HOLD_NONE : bridge->events.hold(bridge->events.context);
    return bridge->has_contact && hold != RP_HOLD_ISOLATED ? RP_HOLD_NONE : hold;
}

void rp_bridge_send_aux(struct rp_bridge *bridge, uint64_t target_raft_id, struct rp_view bytes)
{
    if (rp_bridge_hold(bridge) != RP_HOLD_ISOLATED) {
        bridge->params.world.send_aux(bridge->params.world.context, target_raft_id, bytes);
    }
}

/* libraft's standbys believe in a leader for ever; ours only while it speaks. */
uint64_t rp_bridge_leader(struct rp_bridge *bridge)
{
    if (!bridge->is_started || bridge->is_close_called) {
        return 0;
    }
    if (bridge->raft.state == RAFT_LEADER) {
        return rp_bridge_hold(bridge) == RP_HOLD_NONE ? bridge->raft.id : 0;
    }
    raft_id id = 0;
    const char *address = NULL;
    raft_leader(&bridge->raft, &id, &address);
    if (id == 0) {
        return 0;
    }
    rp_time_ns heard = rp_members_last_heard(bridge->members, id);
    rp_time_ns patience = 3 * bridge->election_timeout_ns;
    return heard != RP_TIME_NEVER && rp_bridge_now(bridge) - heard <= patience ? id : 0;
}

uint64_t rp_bridge_applied(struct rp_bridge *bridge)
{
    uint64_t applied = bridge->is_started ? raft_last_applied(&bridge->raft) : 0;
    return applied > bridge->restored_index ? applied : bridge->restored_index;
}

/* The leader gives votes as long as there are too few (voters.h), and that takes it a moment. */
static bool awaits_vote(const struct rp_bridge *bridge)
{
    const struct raft_server *own = rp_guards_server(&bridge->raft, bridge->raft.id);
    struct rp_member self = {.vote = RP_VOTE_NEVER};
    uint64_t born_index = 0;
    return own != NULL && own->role != RAFT_VOTER &&
           rp_members_voter_count(bridge->members) < bridge->params.voter_max &&
           bridge->events.describe_member != NULL &&
           bridge->events.describe_member(bridge->events.context, bridge->raft.id, &self,
                                          &born_index) &&
           self.vote != RP_VOTE_NEVER;
}

/* After anything that may have moved the library on. */
static void look_around(struct rp_bridge *bridge)
{
    if (bridge->is_stopping || bridge->is_abandoned || bridge->is_failed) {
        return;
    }
    uint64_t leader = rp_bridge_leader(bridge);
    if (leader != bridge->known_leader || rp_bridge_is_leader(bridge) != bridge->was_leader) {
        bridge->known_leader = leader;
        bridge->was_leader = rp_bridge_is_leader(bridge);
        bridge->is_leader_news = true;
        rp_members_leader_changed(bridge->members);
        rp_read_index_leader_changed(bridge->read_index);
        rp_bridge_drain_soon(bridge);
    }
    if (bridge->has_said_awaits_vote && !awaits_vote(bridge)) {
        bridge->has_said_awaits_vote = false;
        bridge->is_vote_news = true;
        rp_bridge_drain_soon(bridge);
    }
    uint64_t applied = rp_bridge_applied(bridge);
    if (applied != bridge->applied_seen) {
        bridge->applied_seen = applied;
        rp_read_index_applied(bridge->read_index);
    }
}

void rp_bridge_stepped(struct rp_bridge *bridge)
{
    if (bridge->is_started && !bridge->is_close_called) {
        rp_guards_call_back(&bridge->guards);
    }
    look_around(bridge);
}

/* ---- Between io and library ------------------------------------------------------------------ */

static struct rp_bridge *bridge_of(struct raft_io *io)
{
    struct raft *raft = io->data;
    return raft->data;
}

/* behaviour.md 15.5: a member that has heard of a later generation does not stand for election with its old log. It waits
 * for the snapshot of the new one. */
static bool is_superseded(struct raft *raft)
{
    return rp_generation_of_index(raft_last_index(raft)) <
           rp_generation_of_term(raft->current_term);
}

static void on_tick(struct raft_io *io)
{
    struct rp_bridge *bridge = bridge_of(io);
    if (bridge->is_close_called) {
        return;
    }
    if (!is_superseded(&bridge->raft)) {
        rp_guards_tick(&bridge->guards, rp_bridge_hold(bridge) != RP_HOLD_NONE);
    }
    rp_bridge_stepped(bridge);
}

/* behaviour.md 15.6: the member stays as it is, since it may be the only one that knows what was committed. */
static bool is_contradicted(struct rp_bridge *bridge, const struct raft_message *message)
{
    const bool is_found = rp_guards_is_contradiction(&bridge->guards, message);
    const bool is_replication = message->type == RAFT_APPEND_ENTRIES_RESULT ||
                                (message->type == RAFT_APPEND_ENTRIES &&
                                 message->append_entries.term >= bridge->raft.current_term);
    if (is_found && bridge->contradicted_index == 0) {
        bridge->is_leader_news = true;
        rp_bridge_drain_soon(bridge);
        rp_bridge_tell(bridge, RP_LOG_ERROR,
                       "the leader lacks entries that are committed here: this node does not "
                       "follow it. Check that this data folder belongs to the cluster. Only if it "
                       "does, and most volumes were restored, restart the node with the longest "
                       "log with --force-new-cluster");
    }
    if (is_found) {
        bridge->contradicted_index = bridge->raft.commit_index;
    } else if (is_replication && bridge->contradicted_index != 0 &&
               bridge->raft.commit_index > bridge->contradicted_index) {
        bridge->contradicted_index = 0; /* it commits with other members again */
        bridge->is_leader_news = true;
        rp_bridge_drain_soon(bridge);
    }
    return is_found;
}

/* A leader of an earlier history may reach our term: as an only voter it leads for a moment at its start. One of a lower
 * term gets the library's refusal, from which it learns ours. */
static bool is_of_earlier_history(struct raft *raft, const struct raft_message *message)
{
    const uint64_t own = rp_history_of(raft_last_index(raft));
    if (message->type == RAFT_APPEND_ENTRIES) {
        const struct raft_append_entries *request = &message->append_entries;
        return request->term >= raft->current_term && rp_history_of(request->prev_log_index) < own;
    }
    const struct raft_install_snapshot *snapshot = &message->install_snapshot;
    return message->type == RAFT_INSTALL_SNAPSHOT && snapshot->term >= raft->current_term &&
           rp_history_of(snapshot->last_index) < own;
}

static void on_receive(struct raft_io *io, struct raft_message *message)
{
    struct rp_bridge *bridge = bridge_of(io);
    RP_ASSERT(!bridge->is_close_called); /* the library may have freed its log */
    const bool is_isolated = rp_bridge_hold(bridge) == RP_HOLD_ISOLATED;
    bridge->has_contact |= !is_isolated;
    if (is_isolated || is_of_earlier_history(&bridge->raft, message) ||
        is_contradicted(bridge, message)) {
        rp_guards_drop(message);
        return;
    }
    if (message->server_id != 0) {
        rp_members_heard(bridge->members, message->server_id);
    }
    if (message->type == RAFT_APPEND_ENTRIES_RESULT &&
        rp_bridge_is_empty_again(bridge, message->server_id, &message->append_entries_result) &&
        rp_members_renew(bridge->members, message->server_id)) {
        return; /* after such a refusal the library would send that member nothing more */
    }
    if (message->type == RAFT_APPEND_ENTRIES_RESULT) {
        rp_members_answered(bridge->members, message->server_id,
                            message->append_entries_result.term);
        rp_bridge_watch_answer(bridge, message->server_id, &message->append_entries_result);
    }
    if (message->type == RAFT_APPEND_ENTRIES &&
        message->append_entries.term >= bridge->raft.current_term) {
        bridge->leader_commit_index = message->append_entries.leader_commit;
        bridge->leader_sent_index =
            message->append_entries.prev_log_index + message->append_entries.n_entries;
        bridge->leader_commit_until_ns = rp_bridge_now(bridge) + 3 * bridge->election_timeout_ns;
    }
    rp_guards_receive(&bridge->guards, message);
    rp_bridge_stepped(bridge);
}

static int send_between(struct raft_io *io, struct raft_io_send *request,
                        const struct raft_message *message, raft_io_send_cb done)
{
    struct rp_bridge *bridge = bridge_of(io);
    if (message->type == RAFT_INSTALL_SNAPSHOT &&
        !rp_bridge_may_send_snapshot(bridge, &message->install_snapshot.data)) {
        return RAFT_CORRUPT;
    }
    struct raft_message copy = *message;
    /* Closing may complete the read of a snapshot that is to be sent, when the node is gone already. */
    if (bridge->is_close_called || rp_bridge_hold(bridge) >= RP_HOLD_MESSAGES ||
        !rp_members_prepare_send(bridge->members, message->server_id)) {
        copy.server_id = 0; /* the io completes a message without an address, and drops it */
        copy.server_address = "";
    }
    return rp_guards_send(&bridge->guards, request, &copy, done);
}

static int start_between(struct raft_io *io, unsigned msecs, raft_io_tick_cb tick,
                         raft_io_recv_cb recv)
{
    struct rp_bridge *bridge = bridge_of(io);
    bridge->guards.tick = tick;
    bridge->guards.receive = recv;
    return bridge->io_start(io, msecs, on_tick, on_receive);
}

/* The library applies a stored log only once it knows what is committed, and a misplaced folder never learns that. So the
 * node is shown the stored commands while they are loaded. */
static int load_between(struct raft_io *io, raft_term *term, raft_id *vote,
                        struct raft_snapshot **snapshot, raft_index *start_index,
                        struct raft_entry *entries[], size_t *count)
{
    const struct rp_bridge *bridge = bridge_of(io);
    const int status = bridge->io_load(io, term, vote, snapshot, start_index, entries, count);
    for (size_t at = 0; status == 0 && bridge->events.preview != NULL && at < *count; at += 1) {
        const struct raft_entry *entry = &(*entries)[at];
        if (entry->type == RAFT_COMMAND) {
            bridge->events.preview(bridge->events.context, *start_index + at,
                                   rp_view_make(entry->buf.base, entry->buf.len));
        }
    }
    return status;
}

/* ---- Start and stop -------------------------------------------------------------------------- */

int rp_bridge_address_make(struct rp_view host, uint64_t raft_id,
                           char text_out[RP_BRIDGE_ADDRESS_BYTES])
{
    if (host.length_bytes + 1 + ID_HEX + 1 > RP_BRIDGE_ADDRESS_BYTES ||
        rp_view_has_byte(host, '#') || rp_view_has_byte(host, 0)) {
        return RP_ERR_INVALID;
    }
    rp_view_copy(text_out, host);
    snprintf(text_out + host.length_bytes, RP_BRIDGE_ADDRESS_BYTES - host.length_bytes, "#%016llx",
             (unsigned long long)raft_id);
    return 0;
}

struct rp_view rp_bridge_address_host(const char *configured_address)
{
    struct rp_view view = rp_view_text(configured_address);
    const uint8_t *end = view.length_bytes == 0 ? NULL : memchr(view.bytes, '#', view.length_bytes);
    return end == NULL ? view : rp_view_make(view.bytes, (size_t)(end - view.bytes));
}

static int bootstrap(struct rp_bridge *bridge)
{
    struct raft_configuration configuration;
    raft_configuration_init(&configuration);
    int status =
        raft_configuration_add(&configuration, bridge->raft.id, bridge->raft.address, RAFT_VOTER);
    if (status == 0) {
        status = raft_bootstrap(&bridge->raft, &configuration);
    }
    raft_configuration_close(&configuration);
    return status == RAFT_CANTBOOTSTRAP ? 0 : status; /* something is stored: go on from there */
}

void rp_bridge_start_soon(struct rp_bridge *bridge)
{
    bridge->is_start_due = true;
    rp_bridge_drain_soon(bridge);
}

static int port_start(void *state, bool is_bootstrap)
{
    struct rp_bridge *bridge = state;
    RP_ASSERT(bridge->events.apply != NULL && !bridge->is_started && !bridge->is_start_due);
    if (bridge->params.force.generation != 0) {
        return rp_bridge_force(bridge);
    }
    if (is_bootstrap && bootstrap(bridge) != 0) {
        return RP_ERR_IO;
    }
    rp_bridge_start_soon(bridge);
    return 0;
}

static void start_library(struct rp_bridge *bridge)
{
    bridge->is_start_due = false;
    bridge->snapshot_last_ns = rp_bridge_now(bridge);
    raft_set_snapshot_threshold(&bridge->raft, UINT_MAX); /* until the first command */
    bridge->is_started = true;
    bridge->is_starting = true;
    const int status = raft_start(&bridge->raft);
    bridge->is_starting = false;
    if (status != 0 || rp_guards_started(&bridge->guards, bridge->forcing.is_stored) != 0) {
        bridge->is_started = false;
        rp_bridge_fail(bridge, "consensus cannot start from this log");
    } else if (bridge->restored_index != bridge->raft.trail.snapshot.index) {
        bridge->is_started = false;
        rp_bridge_fail(bridge, "the manifest snapshot does not match its log index");
    } else if (rp_bridge_is_leader(bridge) && is_superseded(&bridge->raft)) {
        rp_guards_step_down(&bridge->guards); /* an only voter leads without an election */
    } else if (rp_bridge_is_leader(bridge) && bridge->raft.configuration.n > 1 &&
               bridge->params.voter_max > 1 && !bridge->params.is_vote_by_join &&
               raft_last_index(&bridge->raft) % RP_HISTORY_INDEXES > 1) {
        /* behaviour.md 15.6: the log may be restored from before other members got their votes. A cluster that has
         * only just been formed or forced announces itself at once. */
        rp_guards_listen_first(&bridge->guards);
    }
    look_around(bridge);
}

static void on_closed(struct raft *raft)
{
    struct rp_bridge *bridge = raft->data;
    bridge->is_closed = true;
    rp_bridge_drain_soon(bridge);
}

static void close_library(struct rp_bridge *bridge)
{
    if (!bridge->is_close_called) {
        bridge->is_close_called = true;
        raft_close(&bridge->raft, on_closed);
    }
}

static void port_stop(void *state, struct rp_consensus_request *request)
{
    struct rp_bridge *bridge = state;
    RP_ASSERT(!bridge->is_stopping);
    (void)rp_bridge_begin(bridge, request);
    bridge->is_stopping = true;
    bridge->is_start_due = false;
    bridge->stop_request = request;
    rp_members_stop(bridge->members);
    rp_read_index_stop(bridge->read_index);
    rp_bridge_submit_deferred(bridge);
    rp_bridge_drain_soon(bridge);
}

void rp_bridge_abandon(struct rp_bridge *bridge)
{
    RP_ASSERT(!bridge->is_in_event);
    bridge->is_abandoned = true;
    bridge->is_stopping = true;
    bridge->clock.disarm(bridge->clock.state, &bridge->drain);
    rp_members_stop(bridge->members);
    rp_read_index_stop(bridge->read_index);
    rp_bridge_submit_deferred(bridge);
    close_library(bridge);
}

/* ---- Delivery -------------------------------------------------------------------------------- */

static void deliver_finished(struct rp_bridge *bridge)
{
    struct rp_consensus_request *request = bridge->finished_first;
    struct rp_consensus_request *last = bridge->finished_last;
    bridge->finished_first = NULL;
    bridge->finished_last = NULL;
    while (request != NULL) {
        struct rp_consensus_request *next =
            request == last
                ? NULL
                : (struct rp_consensus_request *)(uintptr_t)(request->port_handle & ~HANDLE_FLAGS);
        deliver_one(request);
        request = next;
    }
}

/* Everything that must not happen inside a call or inside the library. What a callback adds is
 * delivered by the next timer, so a node that asks in vain for ever does not stop the world. */
static void on_drain(void *context)
{
    struct rp_bridge *bridge = context;
    if (bridge->is_start_due) {
        start_library(bridge);
    }
    if (bridge->is_stopping) {
        close_library(bridge);
    } else {
        rp_bridge_submit_deferred(bridge);
        rp_bridge_renew_snapshot(bridge);
        rp_bridge_stepped(bridge);
    }
    if (bridge->is_leader_news && !bridge->is_stopping) {
        bridge->is_leader_news = false;
        bridge->events.leader_changed(bridge->events.context);
    }
    if (bridge->is_vote_news && !bridge->is_stopping) {
        bridge->is_vote_news = false;
        bridge->events.vote_settled(bridge->events.context);
    }
    deliver_finished(bridge);
    if (bridge->is_closed && bridge->finished_first == NULL && bridge->stop_request != NULL) {
        struct rp_consensus_request *request = bridge->stop_request;
        bridge->stop_request = NULL;
        bridge->clock.disarm(bridge->clock.state, &bridge->drain);
        deliver_one(request); /* last of all: the bridge may be gone now */
    }
}

/* Returns the leader's commit index, or 0 if that is unknown or may be too low. A new leader does not know whether the
 * entries of earlier terms are committed until it has committed one of its own. */
static uint64_t known_commit_index(struct rp_bridge *bridge, bool is_leader)
{
    struct raft *raft = &bridge->raft;
    if (!is_leader && rp_bridge_now(bridge) > bridge->leader_commit_until_ns) {
        return 0;
    }
    const uint64_t index = is_leader ? raft->commit_index : bridge->leader_commit_index;
    const bool has_next = index < (is_leader ? raft_last_index(raft) : bridge->leader_sent_index);
    const raft_term next_term = has_next ? rp_guards_term_of(raft, index + 1) : 0;
    return next_term != 0 && next_term < raft->current_term ? 0 : index;
}

/* ---- The rest of the port -------------------------------------------------------------------- */

static struct rp_consensus_status port_status(void *state)
{
    struct rp_bridge *bridge = state;
    struct rp_consensus_status status = {.raft_id = bridge->params.raft_id};
    status.is_loading = !bridge->is_started;
    status.began_without_log = bridge->params.is_log_empty;
    status.has_contact = bridge->has_contact;
    status.is_contradicted = bridge->contradicted_index != 0;
    status.session = bridge->is_stopping ? 0 : bridge->params.guard->session;
    status.applied_index = rp_bridge_applied(bridge);
    if (bridge->is_started && !bridge->is_close_called) {
        status.leader_raft_id = rp_bridge_leader(bridge);
        status.is_leader = rp_bridge_is_leader(bridge) && status.leader_raft_id != 0;
        status.has_leader = status.leader_raft_id != 0;
        status.term = bridge->raft.current_term;
        status.commit_index = known_commit_index(bridge, status.is_leader);
        if (bridge->raft.last_stored < raft_last_index(&bridge->raft)) {
            status.unstored_index = bridge->raft.last_stored + 1;
        }
    }
    return status;
}

static bool port_awaits_vote(void *state)
{
    struct rp_bridge *bridge = state;
    bridge->has_said_awaits_vote =
        bridge->is_started && !bridge->is_close_called && awaits_vote(bridge);
    return bridge->has_said_awaits_vote;
}

static void port_read_index(void *state, struct rp_consensus_request *request,
                            rp_time_ns deadline_ns)
{
    struct rp_bridge *bridge = state;
    if (rp_bridge_begin(bridge, request)) {
        look_around(bridge); /* a hold may have ended, and a stuck disk delays the next tick */
        rp_read_index_ask(bridge->read_index, request, deadline_ns);
    }
}

static void port_admit(void *state, struct rp_consensus_request *request,
                       const struct rp_member *member, rp_time_ns deadline_ns)
{
    struct rp_bridge *bridge = state;
    if (rp_bridge_begin(bridge, request)) {
        rp_members_admit(bridge->members, request, member, deadline_ns);
    }
}

static bool port_is_member(void *state, uint64_t raft_id)
{
    const struct rp_bridge *bridge = state;
    return bridge->is_started && !bridge->is_close_called &&
           rp_guards_server(&bridge->raft, raft_id) != NULL;
}

static void port_expel(void *state, struct rp_consensus_request *request, uint64_t raft_id)
{
    struct rp_bridge *bridge = state;
    if (rp_bridge_begin(bridge, request)) {
        rp_members_expel(bridge->members, request, raft_id);
    }
}

void rp_bridge_route(void *state, uint64_t raft_id, struct rp_view raft_address)
{
    struct rp_bridge *bridge = state;
    bridge->params.world.route(bridge->params.world.context, raft_id, raft_address);
    rp_members_returned(bridge->members, raft_id);
}

static void port_departed(void *state, uint64_t raft_id)
{
    struct rp_bridge *bridge = state;
    if (!bridge->is_stopping) {
        rp_members_departed(bridge->members, raft_id);
    }
}

static void port_transfer(void *state, struct rp_consensus_request *request, rp_time_ns deadline_ns)
{
    struct rp_bridge *bridge = state;
    if (rp_bridge_begin(bridge, request)) {
        rp_members_transfer(bridge->members, request, deadline_ns);
    }
}

static void port_leave(void *state, struct rp_consensus_request *request, rp_time_ns deadline_ns)
{
    struct rp_bridge *bridge = state;
    if (rp_bridge_begin(bridge, request)) {
        rp_members_leave(bridge->members, request, deadline_ns);
    }
}

static rp_time_ns port_peer_silence(void *state, uint64_t raft_id)
{
    const struct rp_bridge *bridge = state;
    const rp_time_ns heard_ns = rp_members_last_heard(bridge->members, raft_id);
    return heard_ns == RP_TIME_NEVER ? RP_TIME_NEVER : rp_bridge_now(bridge) - heard_ns;
}

static uint64_t port_peer_session(void *state, uint64_t raft_id, bool *is_active_out)
{
    const struct rp_bridge *bridge = state;
    *is_active_out = port_peer_silence(state, raft_id) < bridge->election_timeout_ns;
    return rp_raft_guard_peer_session(bridge->params.guard, raft_id);
}

static bool port_is_refused_by_majority(void *state)
{
    const struct rp_bridge *bridge = state;
    return bridge->is_started && !bridge->is_close_called &&
           rp_members_is_refused_by_majority(bridge->members);
}

static void port_fence(void *state, uint64_t raft_id, uint64_t session)
{
    const struct rp_bridge *bridge = state;
    (void)rp_raft_guard_fence(bridge->params.guard, raft_id, session);
}

struct rp_consensus_port rp_bridge_port(struct rp_bridge *bridge)
{
    return (struct rp_consensus_port){
        .state = bridge,
        .start = port_start,
        .status = port_status,
        .awaits_vote = port_awaits_vote,
        .is_member = port_is_member,
        .propose = rp_bridge_propose,
        .read_index = port_read_index,
        .admit = port_admit,
        .expel = port_expel,
        .route = rp_bridge_route,
        .departed = port_departed,
        .transfer = port_transfer,
        .leave = port_leave,
        .stop = port_stop,
        .peer_session = port_peer_session,
        .fence = port_fence,
        .peer_silence = port_peer_silence,
        .is_refused_by_majority = port_is_refused_by_majority,
        .ask_heard = rp_bridge_ask_heard,
    };
}

void rp_bridge_aux_received(struct rp_bridge *bridge, uint64_t source_raft_id, struct rp_view bytes)
{
    if (!bridge->is_stopping && bridge->is_started) {
        rp_members_heard(bridge->members, source_raft_id);
        rp_members_received(bridge->members, source_raft_id, bytes);
        rp_read_index_received(bridge->read_index, source_raft_id, bytes);
        rp_bridge_hearing_received(bridge, source_raft_id, bytes);
    }
}

/* ---- Birth and death ------------------------------------------------------------------------- */

static int create_library(struct rp_bridge *bridge)
{
    const struct rp_bridge_params *params = &bridge->params;
    char address[RP_BRIDGE_ADDRESS_BYTES];
    int error = rp_bridge_address_make(params->raft_address, params->raft_id, address);
    if (error != 0) {
        return error;
    }
    rp_bridge_fsm_init(bridge);
    int status = raft_init(&bridge->raft, params->io, &bridge->fsm, params->raft_id, address);
    if (status != 0) {
        return status == RAFT_NOMEM ? RP_ERR_NOMEM : RP_ERR_IO;
    }
    bridge->raft.data = bridge;
    bridge->io_start = params->io->start;
    params->io->start = start_between;
    bridge->io_load = params->io->load;
    params->io->load = load_between;
    bridge->guards.send = params->io->send;
    params->io->send = send_between;
    raft_set_election_timeout(&bridge->raft, params->election_timeout_ms);
    raft_set_heartbeat_timeout(&bridge->raft, params->heartbeat_interval_ms);
    raft_set_pre_vote(&bridge->raft, !params->is_candidate_at_once);
    raft_set_max_catch_up_round_duration(&bridge->raft, 2 * params->election_timeout_ms);
    rp_guards_init(&bridge->guards, &bridge->raft);
    bridge->guards.votes_without_log = params->is_vote_by_join;
    if (params->snapshot_timeout_ms != 0) {
        raft_set_install_snapshot_timeout(&bridge->raft, params->snapshot_timeout_ms);
    }
    return 0;
}

static void discard(struct rp_bridge *bridge)
{
    rp_members_free(bridge->members);
    rp_read_index_free(bridge->read_index);
    rp_release(bridge->alloc, bridge);
}

int rp_bridge_new(const struct rp_bridge_params *params, struct rp_bridge **bridge_out)
{
    if (params->raft_id == 0 || params->heartbeat_interval_ms == 0 ||
        params->heartbeat_interval_ms >= params->election_timeout_ms) {
        return RP_ERR_INVALID;
    }
    struct rp_bridge *bridge = rp_allocate_zeroed(params->alloc, sizeof *bridge);
    if (bridge == NULL) {
        return RP_ERR_NOMEM;
    }
    bridge->alloc = params->alloc;
    bridge->clock = params->clock;
    bridge->params = *params;
    bridge->election_timeout_ns = params->election_timeout_ms * RP_NS_PER_MS;
    bridge->drain = (struct rp_timer){.fire = on_drain, .context = bridge};
    bridge->members = rp_members_new(bridge);
    bridge->read_index = rp_read_index_new(bridge);
    int error = bridge->members == NULL || bridge->read_index == NULL ? RP_ERR_NOMEM
                                                                      : create_library(bridge);
    bridge->params.raft_address = rp_view_make(NULL, 0); /* the library has its copy */
    if (error != 0) {
        discard(bridge);
        return error;
    }
    *bridge_out = bridge;
    return 0;
}

void rp_bridge_bind(struct rp_bridge *bridge, const struct rp_consensus_events *events)
{
    bridge->events = *events;
}

void rp_bridge_free(struct rp_bridge *bridge)
{
    if (bridge == NULL) {
        return;
    }
    bridge->clock.disarm(bridge->clock.state, &bridge->drain);
    if (!bridge->is_started && !bridge->is_close_called) {
        bridge->is_abandoned = true;
        close_library(bridge);
    }
    RP_ASSERT(bridge->is_closed);
    bridge->params.io->start = bridge->io_start;
    bridge->params.io->load = bridge->io_load;
    bridge->params.io->send = bridge->guards.send;
    discard(bridge);
}
