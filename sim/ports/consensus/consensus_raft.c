#include "sim/ports/consensus/consensus_raft.h"

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "protocol/raft/bridge.h"
#include "sim/ports/consensus/consensus_raft_internal.h"

/* libraft sends a snapshot again for each heartbeat that its target rejects. The real transport drops it while its link
 * is busy. Here this many may be on their way to a member. */
#define SNAPSHOTS_IN_TRANSIT_MAX 8u

/* A message handed over whose completion the library still waits for. */
struct sent {
    struct sent *next, *previous;
    struct raft_io_send *request;
    raft_io_send_cb done;
};

/* A message that waits while the member is held up. */
struct held_message {
    struct held_message *next, *previous;
    struct sim_raft_message *message; /* owned reference */
    struct rp_view address;           /* where it goes, in `text`; empty if it came */
    uint8_t text[];
};

/* ---- Small helpers --------------------------------------------------------------------------- */

static rp_time_ns now_of(const struct sim_consensus_raft *member)
{
    return member->clock.now_ns(member->clock.state);
}

static void note(const struct sim_consensus_raft *member, enum sim_raft_note what, uint64_t first,
                 uint64_t second, uint64_t third, uint64_t fourth)
{
    member->params.note(member->params.note_context, what,
                        (const uint64_t[4]){first, second, third, fourth});
}

/* ---- References to commands (raft_loans.c) --------------------------------------------------- */

static void lend_proposed_command(void *context, uint64_t index, struct raft_buffer *command)
{
    struct sim_consensus_raft *member = context;
    struct rp_block *block = NULL;
    if (rp_block_copy(member->alloc, rp_view_make(command->base, command->len), &block) == 0) {
        raft_loans_lend(&member->loans, index, block, command);
        rp_block_release(block);
    }
}

/* `request` is libraft's copy of the message. */
static void lend_received_commands(struct sim_consensus_raft *member,
                                   const struct sim_raft_message *message,
                                   struct raft_append_entries *request)
{
    if (request->prev_log_index >= member->disk.next_index) {
        return; /* libraft rejects entries that would leave a gap in its log */
    }
    for (unsigned row = 0; row < request->n_entries; row += 1) {
        if (request->entries[row].type == RAFT_COMMAND) {
            raft_loans_lend(&member->loans, request->prev_log_index + 1 + row,
                            message->entries[row].block, &request->entries[row].buf);
        }
    }
}

static struct rp_view resolve_command(void *context, const struct raft_buffer *stored)
{
    const struct sim_consensus_raft *member = context;
    const struct rp_block *block = raft_loans_find(&member->loans, stored);
    return block != NULL ? rp_view_make(block->bytes, block->length_bytes)
                         : rp_view_make(stored->base, stored->len);
}

/* ---- Routes ---------------------------------------------------------------------------------- */

static void route_set(void *context, uint64_t raft_id, struct rp_view address)
{
    struct sim_consensus_raft *member = context;
    if (raft_id != member->folder->raft_id) {
        rp_raft_routes_set(&member->routes, raft_id, address);
    }
}

/* The node has learned an address, which the last heartbeats may not have used. */
static void route_learned(void *context, uint64_t raft_id, struct rp_view address)
{
    struct sim_consensus_raft *member = context;
    member->idle.answered = 0;
    route_set(member, raft_id, address);
}

/* ---- Sending --------------------------------------------------------------------------------- */

static struct sim_consensus_raft *member_of(const struct raft_io *io)
{
    return io->impl;
}

/* Completions of sends wait for the next step of this member (a tick at the latest) and cost no
 * event of their own. */
static void complete_sends(struct sim_consensus_raft *member, int status)
{
    struct sent *sent = member->sent_first;
    member->sent_first = NULL;
    member->sent_last = NULL;
    while (sent != NULL) {
        struct sent *next = sent->next;
        sent->done(sent->request, status);
        rp_release(member->alloc, sent);
        sent = next;
    }
}

/* Without memory it is lost, as a message may be. */
static void hold(struct sim_consensus_raft *member, struct held_messages *list,
                 struct sim_raft_message *message, struct rp_view address)
{
    struct held_message *held = rp_allocate(member->alloc, sizeof *held + address.length_bytes);
    if (held != NULL) {
        uint8_t *text = held->text;
        held->message = sim_raft_message_retain(message);
        held->address = rp_view_place(&text, address);
        RP_QUEUE_APPEND(list->first, list->last, held);
    }
}

static void drop_first_held(struct sim_consensus_raft *member, struct held_messages *list)
{
    struct held_message *held = list->first;
    RP_QUEUE_REMOVE(list->first, list->last, held);
    sim_raft_message_release(held->message);
    rp_release(member->alloc, held);
}

static void drop_held(struct sim_consensus_raft *member, struct held_messages *list)
{
    while (list->first != NULL) {
        drop_first_held(member, list);
    }
}

/* A snapshot is in transit while the network has a reference to it. */
static bool admit_snapshot(struct sim_consensus_raft *member, struct sim_raft_message *message)
{
    struct held_messages *list = &member->snapshots;
    while (list->first != NULL && list->first->message->reference_count == 1) {
        drop_first_held(member, list);
    }
    unsigned count = 0;
    for (const struct held_message *held = list->first; held != NULL; held = held->next) {
        count += held->message->wire.target == message->wire.target &&
                 held->message->reference_count > 1;
    }
    if (count < SNAPSHOTS_IN_TRANSIT_MAX) {
        hold(member, list, message, rp_view_text(NULL));
    }
    return count < SNAPSHOTS_IN_TRANSIT_MAX;
}

static void transport(struct sim_consensus_raft *member, struct sim_raft_message *message,
                      struct rp_view address)
{
    if (message->wire.kind == RP_RAFT_SNAPSHOT && !admit_snapshot(member, message)) {
        return;
    }
    note(member, SIM_RAFT_NOTE_SENT, message->wire.kind, message->wire.target,
         sim_raft_message_term(message), message->size_bytes);
    member->params.transport.send(member->params.transport.context, address, message,
                                  message->size_bytes);
}

static void post(struct sim_consensus_raft *member, struct sim_raft_message *message,
                 const char *configured_address)
{
    /* What we know, else what libraft's configuration says. */
    const struct rp_view known = rp_raft_routes_get(&member->routes, message->wire.target);
    const struct rp_view address =
        known.length_bytes > 0 ? known : rp_bridge_address_host(configured_address);
    if (member->disk.is_held_up) {
        hold(member, &member->unsent, message, address);
    } else {
        transport(member, message, address);
    }
}

static struct sim_raft_message *message_to(struct sim_consensus_raft *member, uint64_t target,
                                           enum rp_raft_kind kind)
{
    struct sim_raft_message *message =
        raft_message_new(member->alloc, kind, member->folder->raft_id, target,
                         member->params.raft_address, member->guard.cluster_name);
    if (message == NULL) {
        return NULL;
    }
    message->secrets = member->params.secrets;
    message->wire.source_session = member->guard.session;
    message->wire.number = rp_raft_guard_next(&member->guard, target, kind);
    if (message->wire.number == 0) {
        sim_raft_message_release(message);
        return NULL;
    }
    return message;
}

static int io_send(struct raft_io *io, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb done)
{
    struct sim_consensus_raft *member = member_of(io);
    if (member->is_io_closed) {
        return RAFT_CANCELED;
    }
    struct sim_raft_message *copy =
        message_to(member, message->server_id, rp_raft_kind_of(message));
    struct sent *sent = rp_allocate_zeroed(member->alloc, sizeof *sent);
    if (copy == NULL || sent == NULL ||
        raft_message_fill(copy, message, member->folder, &member->loans) != 0) {
        sim_raft_message_release(copy);
        rp_release(member->alloc, sent);
        return RAFT_NOMEM;
    }
    post(member, copy, message->server_address);
    sim_raft_message_release(copy);
    sent->request = request;
    sent->done = done;
    RP_QUEUE_APPEND(member->sent_first, member->sent_last, sent);
    return 0;
}

static void send_aux(void *context, uint64_t target_raft_id, struct rp_view bytes)
{
    struct sim_consensus_raft *member = context;
    struct sim_raft_message *message =
        message_to(member, target_raft_id, rp_raft_kind_of_aux(bytes));
    if (message != NULL && raft_message_fill_aux(message, bytes) == 0) {
        post(member, message, NULL);
    }
    sim_raft_message_release(message);
}

/* ---- Disk ------------------------------------------------------------------------------------ */

static void hear(struct sim_consensus_raft *member, struct sim_raft_message *message);

/* What it said goes out before it hears more, which may hold it up again. */
static void go_on(struct sim_consensus_raft *member)
{
    member->held_up_ns += now_of(member) - member->held_up_since_ns;
    member->disk.is_held_up = false;
    while (member->unsent.first != NULL) {
        const struct held_message *held = member->unsent.first;
        transport(member, held->message, held->address);
        drop_first_held(member, &member->unsent);
    }
    while (member->unheard.first != NULL && !member->disk.is_held_up) {
        struct sim_raft_message *message = sim_raft_message_retain(member->unheard.first->message);
        drop_first_held(member, &member->unheard);
        hear(member, message);
        sim_raft_message_release(message);
    }
}

static void on_disk(void *context)
{
    struct sim_consensus_raft *member = context;
    if (member->disk.is_held_up && !member->disk.is_metadata_waiting) {
        go_on(member);
    }
    if (!member->disk.is_held_up) {
        complete_sends(member, 0);
        raft_disk_finish_due(&member->disk);
        rp_bridge_stepped(member->bridge);
    }
}

/* Entries that came in a message share its bytes. NULL: no memory. */
static struct raft_shared_entry *share_entries(struct sim_consensus_raft *member,
                                               const struct raft_entry entries[], size_t count)
{
    const struct sim_raft_message *message = member->receiving;
    struct raft_entry_range received = {0};
    if (message != NULL && message->wire.kind == RP_RAFT_APPEND) {
        const struct raft_append_entries *append = &message->wire.body.append_entries;
        received = (struct raft_entry_range){message->entries, append->prev_log_index + 1,
                                             append->n_entries};
    }
    return raft_loans_share(&member->loans, entries, member->disk.next_index, count, received);
}

static int io_append(struct raft_io *io, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned count, raft_io_append_cb done)
{
    struct sim_consensus_raft *member = member_of(io);
    if (member->is_io_closed) {
        return RAFT_CANCELED;
    }
    struct raft_disk_op op = {.kind = RAFT_DISK_APPEND, .append = request, .append_done = done};
    op.entries = share_entries(member, entries, count);
    op.entry_count = count;
    return op.entries == NULL ? RAFT_NOMEM : raft_disk_submit(&member->disk, op);
}

static int io_truncate(struct raft_io *io, raft_index index)
{
    raft_disk_truncate(&member_of(io)->disk, index);
    return 0;
}

static int put_block(struct sim_consensus_raft *member, const struct raft_snapshot *snapshot,
                     struct rp_block **block_out)
{
    const struct sim_raft_message *message = member->receiving;
    if (message != NULL && message->wire.kind == RP_RAFT_SNAPSHOT &&
        message->wire.body.install_snapshot.last_index == snapshot->index &&
        message->wire.body.install_snapshot.last_term == snapshot->term) {
        *block_out = rp_block_retain(message->block);
        return 0;
    }
    RP_ASSERT(snapshot->n_bufs == 1);
    return rp_block_copy(member->alloc, rp_view_make(snapshot->bufs->base, snapshot->bufs->len),
                         block_out);
}

static int io_snapshot_put(struct raft_io *io, unsigned trailing,
                           struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb done)
{
    struct sim_consensus_raft *member = member_of(io);
    if (member->is_io_closed) {
        return RAFT_CANCELED;
    }
    raft_loans_end_compacted(&member->loans, io->data);
    struct raft_disk_op op = {.kind = RAFT_DISK_SNAPSHOT_PUT,
                              .put = request,
                              .put_done = done,
                              .trailing = trailing,
                              .snapshot = {snapshot->index, snapshot->term,
                                           .configuration_index = snapshot->configuration_index}};
    if (put_block(member, snapshot, &op.snapshot.block) != 0 ||
        raft_configuration_copy(&snapshot->configuration, &op.snapshot.configuration) != 0) {
        raft_stored_snapshot_clear(&op.snapshot);
        return RAFT_NOMEM;
    }
    return raft_disk_submit(&member->disk, op);
}

static int io_snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request,
                           raft_io_snapshot_get_cb done)
{
    struct sim_consensus_raft *member = member_of(io);
    const struct raft_disk_op op = {
        .kind = RAFT_DISK_SNAPSHOT_GET, .get = request, .get_done = done};
    return member->is_io_closed ? RAFT_CANCELED : raft_disk_submit(&member->disk, op);
}

/* The library takes both for durable when the call returns. So until they are, it gets nothing to work on,
 * and what it says stays here. */
static void set_metadata(struct sim_consensus_raft *member, uint64_t term, uint64_t vote)
{
    const bool was_held_up = member->disk.is_held_up;
    raft_disk_set_metadata(&member->disk, term, vote);
    if (member->disk.is_held_up && !was_held_up) {
        member->held_up_since_ns = now_of(member);
    }
}

static int io_set_term(struct raft_io *io, raft_term term)
{
    set_metadata(member_of(io), term, 0);
    return 0;
}

static int io_set_vote(struct raft_io *io, raft_id server_id)
{
    struct sim_consensus_raft *member = member_of(io);
    set_metadata(member, member->disk.term, server_id);
    return 0;
}

static int add_founder(struct raft_configuration *members, const struct sim_raft_founder *founder)
{
    char address[RP_BRIDGE_ADDRESS_BYTES];
    if (rp_bridge_address_make(founder->raft_address, founder->raft_id, address) != 0) {
        return RAFT_INVALID;
    }
    return raft_configuration_add(members, founder->raft_id, address, RAFT_STANDBY);
}

static int encode_with_founders(const struct sim_consensus_raft *member,
                                const struct raft_configuration *configuration,
                                struct raft_buffer *encoded_out)
{
    struct raft_configuration members;
    int status = raft_configuration_copy(configuration, &members);
    for (size_t row = 0; status == 0 && row < member->params.founder_count; row += 1) {
        status = add_founder(&members, &member->params.founders[row]);
    }
    if (status == 0) {
        status = raft_configuration_encode(&members, encoded_out);
    }
    raft_configuration_close(&members);
    return status;
}

static int io_bootstrap(struct raft_io *io, const struct raft_configuration *configuration)
{
    struct sim_consensus_raft *member = member_of(io);
    struct sim_raft_folder *folder = member->folder;
    if (!sim_raft_folder_is_empty(folder)) {
        return RAFT_CANTBOOTSTRAP;
    }
    struct raft_buffer encoded;
    int status = encode_with_founders(member, configuration, &encoded);
    if (status != 0) {
        return status;
    }
    struct raft_entry entry = {.term = 1, .type = RAFT_CHANGE, .buf = encoded};
    member->disk.next_index = 1;
    struct raft_shared_entry *shared = share_entries(member, &entry, 1);
    raft_free(encoded.base);
    if (shared == NULL || raft_folder_write(folder, 1, shared, 1) != 0) {
        raft_shared_entries_free(member->alloc, shared, shared == NULL ? 0 : 1);
        return RAFT_NOMEM;
    }
    rp_release(member->alloc, shared); /* the folder has the block now */
    raft_folder_synced(folder, 1);
    folder->term = 1;
    note(member, SIM_RAFT_NOTE_APPEND, 1, 1, 1, 0);
    return 0;
}

/* Never called: a new cluster is forced by a snapshot (protocol/raft/bridge_force.c). */
static int io_recover(struct raft_io *io, const struct raft_configuration *configuration)
{
    (void)io;
    (void)configuration;
    return RAFT_INVALID;
}

/* ---- Life of the io -------------------------------------------------------------------------- */

static int io_init(struct raft_io *io, raft_id id, const char *address)
{
    (void)address;
    return id == member_of(io)->folder->raft_id ? 0 : RAFT_INVALID;
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *voted_for,
                   struct raft_snapshot **snapshot, raft_index *start_index,
                   struct raft_entry *entries[], size_t *count)
{
    struct sim_consensus_raft *member = member_of(io);
    struct sim_raft_folder *folder = member->folder;
    *term = member->disk.term = folder->term;
    *voted_for = member->disk.vote = folder->vote;
    raft_folder_synced(folder,
                       sim_raft_folder_last_index(folder)); /* a start syncs what it finds */
    member->disk.next_index = sim_raft_folder_last_index(folder) + 1;
    struct rp_stored_log log;
    const int status = raft_folder_load(folder, &log);
    *snapshot = log.snapshot;
    *start_index = log.start_index;
    *entries = log.entries;
    *count = log.count;
    return status;
}

static void on_tick(void *context)
{
    struct sim_consensus_raft *member = context;
    rp_time_ns now_ns = now_of(member);
    member->tick_due_ns += member->tick_interval_ns;
    if (member->tick_due_ns <= now_ns) { /* it was paused: ticks missed are missed */
        member->tick_due_ns = now_ns + member->tick_interval_ns;
    }
    member->clock.arm(member->clock.state, &member->tick_timer, member->tick_due_ns);
    if (!member->disk.is_held_up) {
        complete_sends(member, 0);
        if (!raft_idle_repeat_tick(member)) {
            member->tick(&member->io);
            raft_idle_delay_tick(member);
        }
    }
}

static int io_start(struct raft_io *io, unsigned msecs, raft_io_tick_cb tick,
                    raft_io_recv_cb receive)
{
    struct sim_consensus_raft *member = member_of(io);
    member->tick = tick;
    member->receive = receive;
    member->tick_interval_ns = (rp_time_ns)msecs * RP_NS_PER_MS;
    /* Ticks of members are staggered, as those of real processes are. */
    member->tick_due_ns =
        now_of(member) + 1 + sim_rng_below(&member->tick_random, member->tick_interval_ns);
    member->clock.arm(member->clock.state, &member->tick_timer, member->tick_due_ns);
    return 0;
}

static void end_close(void *context)
{
    struct sim_consensus_raft *member = context;
    const raft_io_close_cb done = member->close_done;
    member->close_done = NULL;
    member->clock.disarm(member->clock.state, &member->close_timer);
    if (done != NULL) {
        done(&member->io);
    }
}

/* As a real one it lasts until the writes are over that the volume has taken. Messages go on arriving meanwhile. */
static void io_close(struct raft_io *io, raft_io_close_cb done)
{
    struct sim_consensus_raft *member = member_of(io);
    member->is_io_closed = true;
    member->receive = NULL;
    member->clock.disarm(member->clock.state, &member->tick_timer);
    complete_sends(member, RAFT_CANCELED);
    raft_disk_close(&member->disk);
    drop_held(member, &member->unsent);
    drop_held(member, &member->unheard);
    drop_held(member, &member->snapshots);
    member->close_done = done;
    if (member->disk.busy_until_ns > now_of(member)) {
        member->clock.arm(member->clock.state, &member->close_timer, member->disk.busy_until_ns);
    } else {
        end_close(member);
    }
}

/* Time stands still for the library while it is held up, as it would inside a call that waits. */
static raft_time io_time(struct raft_io *io)
{
    const struct sim_consensus_raft *member = member_of(io);
    const rp_time_ns now_ns = member->disk.is_held_up ? member->held_up_since_ns : now_of(member);
    return (now_ns - member->held_up_ns) / RP_NS_PER_MS;
}

static int io_random(struct raft_io *io, int low, int high)
{
    struct sim_consensus_raft *member = member_of(io);
    return low + (int)sim_rng_below(&member->election_random, (uint64_t)(high - low));
}

/* ---- Receiving ------------------------------------------------------------------------------- */

/* wire.md 9: nothing of a peer that cannot prove secret and cluster reaches the library. A link that duplicates sends
 * a message again under a number of its own. */
static bool is_welcome(struct sim_consensus_raft *member, const struct sim_raft_message *message,
                       const struct sim_raft_arrival *arrival)
{
    struct rp_raft_message envelope = message->wire;
    if (envelope.session == 0) {
        envelope.session = arrival->session;
    }
    return arrival->is_authentic && sim_secrets_agree(message->secrets, member->params.secrets) &&
           rp_raft_guard_is_meant(&member->guard, &envelope) &&
           (arrival->is_resent || rp_raft_guard_take(&member->guard, &envelope));
}

void sim_consensus_raft_delay_log(struct sim_consensus_raft *member, uint64_t term, rp_time_ns ns)
{
    member->delayed_term = term;
    member->delayed_until_ns = now_of(member) + ns;
}

static void withhold_delayed_log(const struct sim_consensus_raft *member,
                                 struct raft_append_entries *request)
{
    if (request->term == member->delayed_term && now_of(member) < member->delayed_until_ns) {
        raft_free(request->n_entries > 0 ? request->entries[0].batch : NULL);
        raft_free(request->entries);
        request->entries = NULL;
        request->leader_commit = request->n_entries = 0;
    }
}

static void hear(struct sim_consensus_raft *member, struct sim_raft_message *message)
{
    complete_sends(member, 0);
    route_set(member, message->wire.source, message->wire.source_address);
    if (rp_raft_kind_is_ours(message->wire.kind)) {
        rp_bridge_aux_received(member->bridge, message->wire.source,
                               rp_view_make(message->block->bytes, message->block->length_bytes));
        return;
    }
    struct raft_message copy;
    if (raft_message_copy_out(message, &copy) == 0) {
        if (message->wire.kind == RP_RAFT_SNAPSHOT) {
            raft_folder_damage_incoming(member->folder, &copy.install_snapshot.data);
        }
        if (message->wire.kind == RP_RAFT_APPEND) {
            withhold_delayed_log(member, &copy.append_entries);
            lend_received_commands(member, message, &copy.append_entries);
        }
        member->receiving = message;
        member->receive(&member->io, &copy);
        member->receiving = NULL;
        raft_idle_received(member, message);
    }
}

bool sim_consensus_raft_deliver(struct sim_consensus_raft *member, struct sim_raft_message *message,
                                const struct sim_raft_arrival *arrival, bool is_trusting)
{
    if (member->receive == NULL) {
        return false; /* not started yet, or stopping */
    }
    bool is_taken = is_welcome(member, message, arrival) || is_trusting;
    note(member, is_taken ? SIM_RAFT_NOTE_RECEIVED : SIM_RAFT_NOTE_REFUSED, message->wire.kind,
         message->wire.source, sim_raft_message_term(message), message->size_bytes);
    if (!is_taken) {
        return false;
    }
    if (member->disk.is_held_up) {
        hold(member, &member->unheard, message, rp_view_text(NULL));
    } else {
        hear(member, message);
    }
    return true;
}

/* ---- Birth and death ------------------------------------------------------------------------- */

static void seed_streams(struct sim_consensus_raft *member, uint64_t seed, uint64_t incarnation)
{
    char key[24];
    snprintf(key, sizeof key, "%llu", (unsigned long long)member->folder->raft_id);
    struct rp_view view = rp_view_text(key);
    sim_rng_init(&member->election_random, seed, "raft-election", view, incarnation);
    sim_rng_init(&member->tick_random, seed, "raft-tick", view, incarnation);
    sim_rng_init(&member->disk.random, seed, "raft-disk", view, incarnation);
}

static void on_failed(void *context, const char *reason)
{
    const struct sim_consensus_raft *member = context;
    if (member->params.failed != NULL) {
        member->params.failed(member->params.note_context, reason);
    }
}

static int create_bridge(struct sim_consensus_raft *member,
                         const struct sim_consensus_raft_params *params)
{
    struct rp_bridge_params bridge = {
        .alloc = params->alloc,
        .clock = params->clock,
        .io = &member->io,
        .world = {member, send_aux, route_learned, on_failed, lend_proposed_command,
                  resolve_command},
        .guard = &member->guard,
        .raft_id = params->folder->raft_id,
        .raft_address = params->raft_address,
        .is_log_empty = sim_raft_folder_is_empty(params->folder),
        .is_candidate_at_once = params->is_candidate_at_once,
        .force = {params->forced_generation, params->traits},
        .log = params->log,
    };
    rp_bridge_params_configure(&bridge, params->config, params->traits);
    int error = rp_bridge_new(&bridge, &member->bridge);
    if (error == 0) {
        /* With a tracer the library formats lines about each step, whether anybody reads them or not. */
        struct raft *raft = member->io.data;
        raft->tracer = NULL;
    }
    return error;
}

int sim_consensus_raft_new(const struct sim_consensus_raft_params *params,
                           struct sim_consensus_raft **member_out)
{
    struct sim_consensus_raft *member =
        rp_allocate_zeroed(params->alloc, sizeof *member + params->raft_address.length_bytes +
                                              params->cluster_name.length_bytes);
    if (member == NULL) {
        return RP_ERR_NOMEM;
    }
    member->alloc = params->alloc;
    member->loans.alloc = params->alloc;
    member->routes.alloc = params->alloc;
    member->guard.alloc = params->alloc;
    member->guard.raft_id = params->folder->raft_id;
    member->guard.session = params->session;
    member->clock = params->clock;
    member->folder = params->folder;
    member->params = *params;
    member->close_timer = (struct rp_timer){end_close, member, 0};
    member->tick_timer = (struct rp_timer){on_tick, member, 0};
    raft_disk_init(&member->disk, &member->params, (struct rp_timer){on_disk, member, 0});
    uint8_t *text = member->texts;
    member->params.raft_address = rp_view_place(&text, params->raft_address);
    member->params.cluster_name = rp_view_place(&text, params->cluster_name);
    member->guard.cluster_name = member->params.cluster_name;
    seed_streams(member, params->seed, params->incarnation);
    member->io = (struct raft_io){
        .version = 1,
        .impl = member,
        .init = io_init,
        .close = io_close,
        .load = io_load,
        .start = io_start,
        .bootstrap = io_bootstrap,
        .recover = io_recover,
        .set_term = io_set_term,
        .set_vote = io_set_vote,
        .send = io_send,
        .append = io_append,
        .truncate = io_truncate,
        .snapshot_put = io_snapshot_put,
        .snapshot_get = io_snapshot_get,
        .time = io_time,
        .random = io_random,
    };
    int error = create_bridge(member, params);
    if (error != 0) {
        sim_consensus_raft_free(member);
        return error;
    }
    *member_out = member;
    return 0;
}

void sim_consensus_raft_kill(struct sim_consensus_raft *member, bool is_power_loss)
{
    if (member == NULL) {
        return;
    }
    rp_bridge_abandon(member->bridge);
    end_close(member);
    if (is_power_loss) {
        raft_folder_lose_unsynced(member->folder);
    }
    sim_consensus_raft_free(member);
}

void sim_consensus_raft_free(struct sim_consensus_raft *member)
{
    if (member != NULL) {
        rp_bridge_free(member->bridge);
        raft_loans_clear(&member->loans);
        rp_raft_routes_clear(&member->routes);
        rp_raft_guard_clear(&member->guard);
        rp_release(member->alloc, member);
    }
}

struct rp_bridge *sim_consensus_raft_bridge(struct sim_consensus_raft *member)
{
    return member->bridge;
}
