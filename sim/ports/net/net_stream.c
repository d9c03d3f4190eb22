/* Connections: two sides, each with the stream it sends. A side has one event at most, at the next
 * time when something is to be told to its process; pieces, ends, room and resets all come by it. */
#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "sim/base/memory.h"
#include "sim/ports/net/net_internal.h"
#include "sim/ports/store/body.h"
#include "sim/ports/store/joined.h"
#include "sim/ports/store/lazy.h"

/* ---- Rings ------------------------------------------------------------------------------------- */

static struct net_ack *ack_at(const struct net_stream *stream, uint32_t index)
{
    return &stream->acks[(stream->ack_first + index) & (stream->ack_max - 1)];
}

/* A ring that is not the stream's first one is owned. */
static void ring_free(const struct sim_net *net, void *ring, uint32_t place_count)
{
    if (place_count > NET_RING_FIRST) {
        rp_release(net->spec.alloc, ring);
    }
}

/* Doubles a full ring and returns the new one, whose items start at place 0. */
static void *ring_grow(const struct sim_net *net, void *ring, size_t item_bytes, uint32_t *first,
                       uint32_t *place_count)
{
    const size_t size_bytes = *place_count * item_bytes, wrapped_bytes = *first * item_bytes;
    uint8_t *larger = sim_allocate(net->spec.alloc, 2 * size_bytes);
    memcpy(larger, (uint8_t *)ring + wrapped_bytes, size_bytes - wrapped_bytes);
    memcpy(larger + size_bytes - wrapped_bytes, ring, wrapped_bytes);
    ring_free(net, ring, *place_count);
    *first = 0;
    *place_count *= 2;
    return larger;
}

static struct net_piece *piece_push(struct sim_net *net, struct net_stream *stream)
{
    if (stream->piece_count == stream->piece_max) {
        stream->pieces = ring_grow(net, stream->pieces, sizeof *stream->pieces,
                                   &stream->piece_first, &stream->piece_max);
    }
    stream->piece_count += 1;
    return net_piece_at(stream, stream->piece_count - 1);
}

static void piece_clear(struct net_piece *piece)
{
    net_transit_free(piece->transit);
    rp_block_release(piece->chunk.block);
}

static void piece_pop(struct net_stream *stream)
{
    piece_clear(net_piece_at(stream, 0));
    stream->piece_first = (stream->piece_first + 1) & (stream->piece_max - 1);
    stream->first_piece_number += 1;
    stream->piece_count -= 1;
}

static void ack_push(struct sim_net *net, struct net_stream *stream, rp_time_ns at_ns, size_t bytes)
{
    if (stream->ack_count == stream->ack_max) {
        stream->acks = ring_grow(net, stream->acks, sizeof *stream->acks, &stream->ack_first,
                                 &stream->ack_max);
    }
    *ack_at(stream, stream->ack_count) = (struct net_ack){at_ns, bytes};
    stream->ack_count += 1;
}

/* Acknowledgements are not events: whoever asks takes those that have come. */
static void acks_take(const struct sim_net *net, struct net_stream *stream)
{
    while (stream->ack_count > 0 && stream->acks[stream->ack_first].at_ns <= net_now(net)) {
        stream->unacked_bytes -= stream->acks[stream->ack_first].bytes;
        stream->ack_first = (stream->ack_first + 1) & (stream->ack_max - 1);
        stream->ack_count -= 1;
    }
}

static void stream_clear(struct sim_net *net, struct net_stream *stream)
{
    while (stream->piece_count > 0) {
        piece_pop(stream);
    }
    ring_free(net, stream->pieces, stream->piece_max);
    ring_free(net, stream->acks, stream->ack_max);
    rp_release(&net->memory.alloc, stream->flows);
}

/* ---- Handles ----------------------------------------------------------------------------------- */

struct net_handle net_handle_find(const struct sim_endpoint *endpoint, rp_conn handle)
{
    uint32_t place = (uint32_t)handle - 1u;
    bool is_current = place < endpoint->handle_max &&
                      endpoint->handles[place].generation == (uint32_t)(handle >> 32);
    return is_current ? endpoint->handles[place] : (struct net_handle){0};
}

void net_side_open(struct sim_endpoint *endpoint, struct net_conn *conn, unsigned index)
{
    uint32_t place = endpoint->handle_next;
    while (place < endpoint->handle_max && endpoint->handles[place].conn != NULL) {
        place += 1;
    }
    endpoint->handles =
        sim_dense_reserve(&endpoint->net->memory.alloc, endpoint->handles, &endpoint->handle_max,
                          (size_t)place + 1, sizeof *endpoint->handles);
    struct net_handle *handle = &endpoint->handles[place];
    handle->conn = conn;
    handle->side = (uint8_t)index;
    endpoint->handle_count += 1;
    endpoint->handle_next = place + 1;
    struct net_side *side = &conn->sides[index];
    side->out.pieces = side->out.first_pieces;
    side->out.acks = side->out.first_acks;
    side->out.piece_max = side->out.ack_max = NET_RING_FIRST;
    side->endpoint = endpoint;
    side->host = endpoint->host;
    side->is_open = true;
    side->handle = (uint64_t)handle->generation << 32 | (place + 1u);
}

static void side_unschedule(struct net_conn *conn, unsigned index)
{
    if (conn->sides[index].event != 0) {
        sim_event_queue_cancel(conn->net->spec.queue, conn->sides[index].event);
        conn->sides[index].event = 0;
    }
}

/* The process has the handle no more. */
static void side_shut(struct net_conn *conn, unsigned index)
{
    struct net_side *side = &conn->sides[index];
    if (!side->is_open) {
        return;
    }
    sim_coarse_interrupt(conn->sides[0].out.coarse);
    sim_coarse_interrupt(conn->sides[1].out.coarse);
    struct sim_endpoint *endpoint = side->endpoint;
    const uint32_t place = (uint32_t)side->handle - 1u;
    struct net_handle *handle = &endpoint->handles[place];
    handle->conn = NULL;
    endpoint->handle_next = place < endpoint->handle_next ? place : endpoint->handle_next;
    if (conn->net->is_handle_reused) {
        sim_reach_fault(conn->net->spec.reach, "reuse_handles");
        sim_effects_count(conn->net->spec.reach, "reuse_handles", 0);
    } else {
        handle->generation += 1;
    }
    endpoint->handle_count -= 1;
    side->is_open = false;
    side->endpoint = NULL;
    side_unschedule(conn, index);
}

void net_conn_free(struct net_conn *conn)
{
    struct sim_net *net = conn->net;
    for (unsigned index = 0; index < 2; index += 1) {
        side_shut(conn, index);
        stream_clear(net, &conn->sides[index].out);
    }
    sim_event_queue_cancel(net->spec.queue, conn->syn_event);
    RP_QUEUE_REMOVE(net->first, net->last, conn);
    net->conn_count -= 1;
    rp_release(net->spec.alloc, conn);
}

static void conn_settle(struct net_conn *conn)
{
    if (conn->hold_count == 0 && !conn->sides[0].is_open && !conn->sides[1].is_open) {
        net_conn_free(conn);
    }
}

/* ---- When something is due at a side ------------------------------------------------------------ */

static rp_time_ns stream_due(const struct net_conn *conn, unsigned receiver)
{
    const struct net_stream *stream = &conn->sides[1 - receiver].out;
    if (stream->piece_count == 0 || stream->stalled_ns != 0 || conn->sides[receiver].is_paused) {
        return RP_TIME_NEVER;
    }
    const struct net_piece *head = &stream->pieces[stream->piece_first];
    if (head->arrive_ns == RP_TIME_NEVER) {
        return RP_TIME_NEVER;
    }
    bool is_waiting = conn->links[1 - receiver]->trouble->segment.is_coalesced && !head->is_end;
    return head->arrive_ns + (is_waiting ? NET_COALESCE_NS : 0);
}

static rp_time_ns side_due(const struct net_conn *conn, unsigned index)
{
    const struct net_side *side = &conn->sides[index];
    rp_time_ns due_ns = side->reset_ns != 0 ? side->reset_ns : RP_TIME_NEVER;
    if (!side->is_told) {
        rp_time_ns told_ns = side->has_outcome ? side->outcome_ns : RP_TIME_NEVER;
        return told_ns < due_ns ? told_ns : due_ns;
    }
    rp_time_ns stream_ns = stream_due(conn, index);
    due_ns = stream_ns < due_ns ? stream_ns : due_ns;
    if (side->wants_room) {
        rp_time_ns room_ns = side->out.unacked_bytes < conn->net->spec.window_bytes
                                 ? net_now(conn->net)
                             : side->out.ack_count > 0 ? side->out.acks[side->out.ack_first].at_ns
                                                       : RP_TIME_NEVER;
        due_ns = room_ns < due_ns ? room_ns : due_ns;
    }
    return due_ns;
}

static void side_event(void *context, uint64_t argument);

void net_side_schedule(struct net_conn *conn, unsigned index)
{
    struct net_side *side = &conn->sides[index];
    rp_time_ns due_ns = side->is_open && !side->is_held ? side_due(conn, index) : RP_TIME_NEVER;
    if (side->event != 0 && side->event_ns == due_ns) {
        return;
    }
    side_unschedule(conn, index);
    if (due_ns != RP_TIME_NEVER) {
        due_ns = net_later(due_ns, net_now(conn->net));
        side->event_ns = due_ns;
        side->event = sim_event_queue_add(conn->net->spec.queue, due_ns, SIM_EVENT_NET, side_event,
                                          conn, conn->serial << 1 | index);
    }
}

static void side_reset(struct net_conn *conn, unsigned index, rp_time_ns at_ns)
{
    struct net_side *side = &conn->sides[index];
    if (side->is_open && (side->reset_ns == 0 || at_ns < side->reset_ns)) {
        side->reset_ns = at_ns;
        net_side_schedule(conn, index);
    }
}

static void send_reset(struct net_conn *conn, unsigned index, rp_time_ns at_ns)
{
    if (conn->forgotten_ns == 0) { /* a reset is a packet too */
        side_reset(conn, index, at_ns);
    }
}

/* The firewall answers, half-way, what that side sends then. */
static void reject(struct net_conn *conn, unsigned sender, rp_time_ns sent_ns)
{
    side_reset(conn, sender, sent_ns + net_latency_middle(conn->net, conn->links[sender]));
}

/* ---- Sending ----------------------------------------------------------------------------------- */

static void note_piece(const struct net_conn *conn, unsigned index, struct rp_chunk chunk,
                       bool is_end)
{
    uint64_t note[5] = {conn->serial << 1 | index, chunk.length_bytes, is_end ? 1u : 0u, 0, 0};
    if (chunk.length_bytes > 0 && !sim_body_identify(chunk, &note[3], &note[4])) {
        note[2] += 2;
        note[3] = sim_chunk_xxh3(chunk);
    }
    sim_trace_note_words(conn->net->spec.trace, "net", note, 5);
}

bool net_tap_matches(const struct sim_net_tap *tap, sim_site from, sim_site to)
{
    bool is_forth = (tap->left == SIM_SITE_NONE || tap->left == from) &&
                    (tap->right == SIM_SITE_NONE || tap->right == to);
    bool is_back = (tap->left == SIM_SITE_NONE || tap->left == to) &&
                   (tap->right == SIM_SITE_NONE || tap->right == from);
    return is_forth || is_back;
}

void net_run_taps(const struct sim_net *net, struct sim_net_passage passage, struct rp_chunk *chunk)
{
    for (struct sim_net_tap *tap = net->taps, *next; tap != NULL; tap = next) {
        next = tap->next;
        if (net_tap_matches(tap, passage.from, passage.to) &&
            (!passage.is_consensus || tap->sees_consensus)) {
            struct rp_block *before = chunk->block;
            tap->passes(tap->context, &passage, chunk);
            if (before != NULL && (chunk->block != before || chunk->length_bytes == 0)) {
                tap->has_interfered = passage.is_changed = true;
                rp_block_release(before);
            }
            chunk->block = chunk->length_bytes == 0 ? NULL : chunk->block;
        }
    }
}

/* Flips one drawn bit of a chunk that is not empty. The caller's reference passes over to a block of the damaged
 * bytes. */
static void corrupt(const struct sim_net *net, struct net_link *link, struct rp_chunk *chunk)
{
    struct rp_block *block = NULL;
    uint8_t *bytes = NULL;
    sim_must_succeed(rp_block_new(net->spec.alloc, chunk->length_bytes, &block, &bytes));
    rp_view_copy(bytes, rp_chunk_view(*chunk));
    uint64_t bit = sim_rng_next(&link->rng) % ((uint64_t)chunk->length_bytes * 8);
    bytes[bit / 8] ^= (uint8_t)(1u << (bit % 8));
    rp_block_release(chunk->block);
    *chunk = rp_chunk_of(block);
}

/* What a stream lost is sent again, and only streams can be late. */
static rp_time_ns stream_passage(const struct net_conn *conn, struct net_link *link,
                                 size_t size_bytes)
{
    rp_time_ns rest_ns = net_passage(conn->net, link, size_bytes) +
                         (conn->is_consensus ? 0 : link->trouble->faults.late_ns);
    if (!conn->is_consensus && link->trouble->faults.late_ns != 0) {
        net_count_effect(conn->net, "late", link);
    }
    /* At a certain loss nothing ever passes: an hour of waiting stands for ever. */
    for (rp_time_ns wait_ns = SIM_NET_RTO_NS;
         net_draw_fault(conn->net, link, net_loss(conn->net, link)) &&
         wait_ns < SIM_NET_RTO_MAX_NS * 16;
         wait_ns *= 2) {
        rest_ns += wait_ns;
    }
    return rest_ns;
}

bool net_is_answering(struct net_conn *conn, unsigned index)
{
    const struct net_host *host = index == 1 ? net_dialed_host(conn) : NULL;
    return !conn->sides[index].is_silent || (host != NULL && host->is_present);
}

/* Also moves on when the stream's next piece can arrive. */
static rp_time_ns arrival(struct net_stream *stream, const struct net_link *link,
                          rp_time_ns rest_ns, rp_time_ns now_ns)
{
    rp_time_ns arrive_ns = net_later(now_ns + rest_ns, link->trouble->stalled_until_ns);
    stream->last_arrive_ns = net_later(arrive_ns, stream->last_arrive_ns);
    return stream->last_arrive_ns;
}

/* Bytes find nobody at the other side. */
static void refuse_bytes(struct net_conn *conn, unsigned sender, rp_time_ns arrive_ns)
{
    if (net_is_answering(conn, 1 - sender)) {
        send_reset(conn, sender, arrive_ns + net_latency(conn->net, conn->links[1 - sender]));
    }
}

/* It has passed the lines, and only the rest of the way is left. */
static void piece_passed(struct net_conn *conn, unsigned sender, struct net_piece *piece,
                         rp_time_ns rest_ns)
{
    piece->arrive_ns =
        arrival(&conn->sides[sender].out, conn->links[sender], rest_ns, net_now(conn->net));
    if (piece->is_reset) {
        send_reset(conn, sender, piece->arrive_ns);
        send_reset(conn, 1 - sender, piece->arrive_ns);
    }
    net_side_schedule(conn, 1 - sender);
}

static void transit_passed(struct net_transit *transit)
{
    struct net_conn *conn = transit->owner;
    unsigned sender = transit->sender;
    struct net_stream *stream = &conn->sides[sender].out;
    struct net_piece *piece =
        net_piece_at(stream, transit->piece_number - stream->first_piece_number);
    RP_ASSERT(piece->transit == transit);
    rp_time_ns rest_ns = transit->rest_ns;
    net_transit_free(transit);
    piece->transit = NULL;
    piece_passed(conn, sender, piece, rest_ns);
    if (!conn->sides[1 - sender].is_open && !conn->is_dialing && !piece->is_end) {
        refuse_bytes(conn, sender, piece->arrive_ns);
    }
}

/* The chunk's reference passes to the connection. */
static void send_taken(struct net_conn *conn, unsigned index, struct rp_chunk chunk,
                       size_t unacked_bytes, bool is_end)
{
    struct sim_net *net = conn->net;
    struct net_stream *stream = &conn->sides[index].out;
    struct net_link *link = conn->links[index];
    size_t sent_bytes = chunk.length_bytes;
    /* A coarse piece has spent its time on the link already, before any fault that is set now. */
    const bool is_fine = sim_piece_kind_of(chunk) != SIM_PIECE_PASSED;
    if (is_fine && net->taps != NULL) {
        const struct sim_net_passage passage = {.connection = conn->serial,
                                                .from = link->from,
                                                .to = link->to,
                                                .is_from_dialer = index == 0,
                                                .offset_bytes = stream->sent_bytes,
                                                .is_end = is_end,
                                                .is_consensus = conn->is_consensus};
        net_run_taps(net, passage, &chunk);
    }
    stream->sent_bytes += sent_bytes;
    stream->unacked_bytes += unacked_bytes;
    if (is_fine && !conn->is_consensus && chunk.length_bytes > 0 &&
        net_draw_fault(net, link, link->trouble->faults.corrupt)) {
        corrupt(net, link, &chunk);
    }
    note_piece(conn, index, chunk, is_end);
    net_firewall_judge(conn);
    if (conn->is_rejected) {
        rp_block_release(chunk.block);
        reject(conn, index, net_now(net));
        return;
    }
    rp_time_ns rest_ns = is_fine ? stream_passage(conn, link, chunk.length_bytes) : 0;
    if (!conn->sides[1 - index].is_open && !conn->is_dialing) {
        rp_block_release(chunk.block);
        if (!is_end) {
            refuse_bytes(conn, index, arrival(stream, link, rest_ns, net_now(net)));
        }
        return;
    }
    struct net_piece *piece = piece_push(net, stream);
    piece->chunk = chunk;
    piece->unacked_bytes = (uint32_t)unacked_bytes;
    piece->arrive_ns = RP_TIME_NEVER;
    piece->is_end = is_end;
    piece->is_reset = is_fine && !is_end && !conn->is_consensus &&
                      net_draw_fault(net, link, link->trouble->faults.reset);
    piece->transit =
        is_fine ? net_transit_new(net, link, &stream->flows, chunk.length_bytes) : NULL;
    if (piece->transit == NULL) {
        piece_passed(conn, index, piece, rest_ns);
        return;
    }
    piece->transit->rest_ns = rest_ns;
    piece->transit->passed = transit_passed;
    piece->transit->owner = conn;
    piece->transit->sender = index;
    piece->transit->piece_number = stream->first_piece_number + stream->piece_count - 1;
}

static size_t port_send(void *state, rp_conn handle, struct rp_chunk chunk)
{
    const struct net_handle found = net_handle_find(state, handle);
    struct net_conn *conn = found.conn;
    const unsigned index = found.side;
    if (conn == NULL || conn->sides[index].out.is_ended) {
        return chunk.length_bytes;
    }
    struct net_side *side = &conn->sides[index];
    acks_take(conn->net, &side->out);
    size_t room = side->is_told && side->out.unacked_bytes < conn->net->spec.window_bytes
                      ? conn->net->spec.window_bytes - side->out.unacked_bytes
                      : 0;
    if (room > 0 && sim_piece_kind_of(chunk) == SIM_PIECE_PASSED) {
        /* The window holds as many coarse pieces as fine ones. */
        rp_block_retain(chunk.block);
        send_taken(conn, index, chunk, SIM_NET_PIECE_BYTES, false);
        return chunk.length_bytes;
    }
    size_t taken = chunk.length_bytes < room ? chunk.length_bytes : room;
    size_t piece_bytes = taken == 0 ? 0 : net_piece_max(conn->net, conn->links[index]);
    for (size_t at = 0; at < taken;) {
        size_t part = taken - at < piece_bytes ? taken - at : piece_bytes;
        struct rp_chunk piece = rp_chunk_slice(chunk, at, part);
        rp_block_retain(piece.block);
        send_taken(conn, index, piece, part, false);
        at += part;
    }
    if (taken < chunk.length_bytes) {
        side->wants_room = true;
        net_side_schedule(conn, index);
    }
    return taken;
}

static size_t port_unsent_bytes(void *state, rp_conn handle)
{
    const struct net_handle found = net_handle_find(state, handle);
    if (found.conn == NULL) {
        return 0;
    }
    struct net_stream *stream = &found.conn->sides[found.side].out;
    acks_take(found.conn->net, stream);
    return stream->unacked_bytes;
}

static void port_pause(void *state, rp_conn handle, bool is_paused)
{
    const struct net_handle found = net_handle_find(state, handle);
    if (found.conn != NULL) {
        found.conn->sides[found.side].is_paused = is_paused;
        net_side_schedule(found.conn, found.side);
    }
}

/* ---- Ends -------------------------------------------------------------------------------------- */

void net_send_end(struct net_conn *conn, unsigned index)
{
    struct net_stream *stream = &conn->sides[index].out;
    if (!stream->is_ended) {
        stream->is_ended = true;
        send_taken(conn, index, (struct rp_chunk){0}, 0, true);
    }
}

/* Bytes on their way to a side that has closed find nobody: their sender is reset. */
static void incoming_refused(struct net_conn *conn, unsigned index)
{
    const struct net_stream *incoming = &conn->sides[1 - index].out;
    const struct net_piece *head = net_piece_at(incoming, 0);
    if (incoming->piece_count > 0 && !head->is_end &&
        head->arrive_ns != RP_TIME_NEVER) { /* else when it has passed */
        rp_time_ns back_ns = net_latency(conn->net, conn->links[index]);
        send_reset(conn, 1 - index, net_later(head->arrive_ns, net_now(conn->net)) + back_ns);
    }
}

/* What would have to be sent again is gone with the kernel that would have done it; what left in time
 * is on its way. */
static void forget_unsent(struct net_conn *conn, unsigned index)
{
    struct net_stream *stream = &conn->sides[index].out;
    struct net_link *link = conn->links[index];
    rp_time_ns late_ns = net_now(conn->net) + SIM_NET_RTO_NS + link->trouble->faults.late_ns;
    bool is_cut = stream->stalled_ns != 0 || net_is_cut(conn->net, link);
    while (stream->piece_count > 0) {
        struct net_piece *last = net_piece_at(stream, stream->piece_count - 1);
        if (!is_cut && last->arrive_ns <= late_ns) {
            return;
        }
        piece_clear(last);
        stream->piece_count -= 1;
    }
    stream->stalled_ns = 0;
}

void net_drop_queued(struct net_stream *stream)
{
    while (stream->piece_count > 1 &&
           net_piece_at(stream, stream->piece_count - 2)->transit != NULL) {
        piece_clear(net_piece_at(stream, stream->piece_count - 1));
        stream->piece_count -= 1;
    }
}

void net_host_gone(struct sim_net *net, const struct net_host *host)
{
    for (struct net_conn *conn = net->first; conn != NULL; conn = conn->next) {
        for (unsigned index = 0; index < 2; index += 1) {
            if (conn->sides[index].host == host && !conn->is_dialing) {
                conn->sides[index].is_silent = true;
                forget_unsent(conn, index);
                net_side_schedule(conn, 1 - index);
            }
        }
    }
}

void net_side_end(struct net_conn *conn, unsigned index, bool is_silent)
{
    conn->hold_count += 1;
    /* What had not left the card of a silent host is gone; what had is on its way. */
    conn->sides[index].is_silent = conn->sides[index].is_silent || is_silent;
    if (!conn->is_dialing && !is_silent) {
        net_send_end(conn, index);
        incoming_refused(conn, index);
    }
    side_shut(conn, index);
    conn->hold_count -= 1;
    conn_settle(conn);
}

static void port_close(void *state, rp_conn handle)
{
    const struct net_handle found = net_handle_find(state, handle);
    if (found.conn != NULL) {
        net_side_end(found.conn, found.side, false);
    }
}

static void port_abort(void *state, rp_conn handle)
{
    const struct net_handle found = net_handle_find(state, handle);
    struct net_conn *conn = found.conn;
    const unsigned index = found.side;
    if (conn == NULL) {
        return;
    }
    net_firewall_judge(conn);
    if (!conn->is_dialing) {
        send_reset(conn, 1 - index,
                   net_now(conn->net) + net_latency(conn->net, conn->links[index]));
    }
    side_shut(conn, index);
    conn_settle(conn);
}

/* ---- Telling a process ------------------------------------------------------------------------- */

static void tell_outcome(struct net_conn *conn, unsigned index, const struct rp_net_events *events)
{
    struct net_side *side = &conn->sides[index];
    side->is_told = true;
    if (index == 1) {
        events->accepted(events->context, side->handle);
        return;
    }
    if (side->outcome != 0) {
        side_shut(conn, index);
    }
    events->connected(events->context, side->handle, side->outcome);
}

static void tell_ended(struct net_conn *conn, unsigned index, const struct rp_net_events *events,
                       int error)
{
    const struct net_side *side = &conn->sides[index];
    if (error != 0) {
        side_shut(conn, index);
    }
    if (side->is_told) {
        events->ended(events->context, side->handle, error);
    } else if (index == 0) {
        events->connected(events->context, side->handle, error);
    }
}

/* Pieces that have come are made one, as one read of a process would see them; no more than that read
 * takes, or every byte of a stream that is read byte by byte would be copied as often. */
static void join_arrived(struct net_conn *conn, struct net_stream *stream, size_t wanted_bytes)
{
    size_t length_bytes = 0;
    size_t unacked_bytes = 0;
    uint32_t count = 0;
    while (length_bytes < wanted_bytes && count < stream->piece_count &&
           !net_piece_at(stream, count)->is_end &&
           net_piece_at(stream, count)->arrive_ns <= net_now(conn->net)) {
        length_bytes += net_piece_at(stream, count)->chunk.length_bytes;
        unacked_bytes += net_piece_at(stream, count)->unacked_bytes;
        count += 1;
    }
    if (count < 2) {
        return;
    }
    struct rp_block *block = NULL;
    sim_must_succeed(sim_joined_new(conn->net->spec.alloc, &block));
    for (uint32_t number = 0; number < count; number += 1) {
        sim_must_succeed(sim_joined_add(block, net_piece_at(stream, number)->chunk));
    }
    for (uint32_t number = 1; number < count; number += 1) {
        piece_pop(stream);
    }
    struct net_piece *head = net_piece_at(stream, 0);
    rp_block_release(head->chunk.block);
    head->chunk = rp_chunk_of(block);
    head->unacked_bytes = (uint32_t)unacked_bytes;
}

/* The next bytes of the head piece, cut as the link says; a reference of their own. */
static struct rp_chunk take_bytes(struct net_conn *conn, unsigned sender)
{
    struct sim_net *net = conn->net;
    struct net_stream *stream = &conn->sides[sender].out;
    const struct net_segment *segment = &conn->links[sender]->trouble->segment;
    const size_t size = segment->size_count == 0
                            ? SIZE_MAX
                            : segment->sizes_bytes[stream->size_next++ % segment->size_count];
    if (segment->is_coalesced) {
        join_arrived(conn, stream, size);
    }
    if (segment->size_count > 0 || segment->is_coalesced) {
        sim_reach_fault(net->spec.reach, "segment");
        net_count_effect(net, "segment", conn->links[sender]);
    }
    struct net_piece *head = net_piece_at(stream, 0);
    size_t part = head->chunk.length_bytes < size ? head->chunk.length_bytes : size;
    struct rp_chunk chunk = rp_chunk_slice(head->chunk, 0, part);
    rp_block_retain(chunk.block);
    head->chunk = rp_chunk_slice(head->chunk, part, head->chunk.length_bytes - part);
    bool is_last = head->chunk.length_bytes == 0;
    size_t acked_bytes = is_last || head->unacked_bytes < part ? head->unacked_bytes : part;
    head->unacked_bytes -= (uint32_t)acked_bytes;
    if (acked_bytes > 0) {
        rp_time_ns back_ns = net_latency_middle(net, conn->links[1 - sender]);
        ack_push(net, stream, net_now(net) + back_ns, acked_bytes);
    }
    if (is_last) {
        piece_pop(stream);
    }
    return chunk;
}

static void tell_stream(struct net_conn *conn, unsigned index, const struct rp_net_events *events)
{
    struct net_stream *incoming = &conn->sides[1 - index].out;
    if (net_piece_at(incoming, 0)->is_end) {
        piece_pop(incoming);
        tell_ended(conn, index, events, incoming->ends_with_reset ? RP_ERR_RESET : 0);
        return;
    }
    struct rp_chunk chunk = take_bytes(conn, 1 - index);
    if (conn->sides[1 - index].wants_room) {
        net_side_schedule(conn, 1 - index);
    }
    if (chunk.length_bytes > 0) {
        events->received(events->context, conn->sides[index].handle, chunk);
    }
    rp_block_release(chunk.block);
}

enum due { DUE_NOTHING, DUE_RESET, DUE_OUTCOME, DUE_STREAM, DUE_ROOM };

/* What is cut off from a side shows nothing there: it waits for its retransmission. */
static bool is_held_up(struct net_conn *conn, unsigned index)
{
    struct net_stream *incoming = &conn->sides[1 - index].out;
    const bool is_dropped =
        conn->forgotten_ns != 0 && net_piece_at(incoming, 0)->arrive_ns >= conn->forgotten_ns;
    if (!net_is_cut(conn->net, conn->links[1 - index]) && !is_dropped) {
        return false;
    }
    if (incoming->stalled_ns == 0) {
        incoming->stalled_ns = net_now(conn->net);
        (void)net_drops(conn->net, conn->links[1 - index]);
    }
    return true;
}

static enum due what_is_due(struct net_conn *conn, unsigned index)
{
    struct net_side *side = &conn->sides[index];
    rp_time_ns now_ns = net_now(conn->net);
    if (side->reset_ns != 0 && side->reset_ns <= now_ns) {
        return DUE_RESET;
    }
    if (!side->is_told) {
        return side->has_outcome && side->outcome_ns <= now_ns ? DUE_OUTCOME : DUE_NOTHING;
    }
    if (stream_due(conn, index) <= now_ns && !is_held_up(conn, index)) {
        return DUE_STREAM;
    }
    acks_take(conn->net, &side->out);
    if (side->wants_room && side->out.unacked_bytes < conn->net->spec.window_bytes) {
        return DUE_ROOM;
    }
    return DUE_NOTHING;
}

static void tell(struct net_conn *conn, unsigned index, enum due due)
{
    struct net_side *side = &conn->sides[index];
    const struct rp_net_events events = side->endpoint->events;
    switch (due) {
    case DUE_RESET: tell_ended(conn, index, &events, RP_ERR_RESET); break;
    case DUE_OUTCOME: tell_outcome(conn, index, &events); break;
    case DUE_STREAM: tell_stream(conn, index, &events); break;
    case DUE_ROOM:
        side->wants_room = false;
        events.writable(events.context, side->handle);
        break;
    case DUE_NOTHING: break;
    }
}

static void side_event(void *context, uint64_t argument)
{
    struct net_conn *conn = context;
    unsigned index = (unsigned)(argument & 1);
    struct net_side *side = &conn->sides[index];
    side->event = 0;
    conn->hold_count += 1;
    while (side->is_open) {
        enum due due = what_is_due(conn, index);
        if (due == DUE_NOTHING) {
            break;
        }
        struct sim_gate gate = side->endpoint->gate;
        if (!sim_gate_enter(&gate)) {
            side->is_held = true;
            break;
        }
        tell(conn, index, due);
        sim_gate_leave(&gate);
    }
    net_side_schedule(conn, index);
    conn->hold_count -= 1;
    conn_settle(conn);
}

void net_kick(struct sim_net *net)
{
    for (struct net_conn *conn = net->first; conn != NULL; conn = conn->next) {
        if (conn->is_dialing) {
            net_dial_again(conn);
            continue;
        }
        for (unsigned index = 0; index < 2; index += 1) {
            struct net_stream *stream = &conn->sides[index].out;
            if (stream->stalled_ns == 0 || net_is_cut(net, conn->links[index])) {
                continue;
            }
            rp_time_ns retry_ns = net_retry_ns(net, stream->stalled_ns, SIM_NET_RTO_NS);
            net_firewall_judge(conn); /* a cut is silence too */
            if (conn->is_rejected) {
                reject(conn, index, retry_ns);
            }
            if (conn->forgotten_ns != 0) {
                continue;
            }
            stream->stalled_ns = 0;
            for (uint32_t at = 0; at < stream->piece_count; at += 1) {
                struct net_piece *piece = net_piece_at(stream, at);
                piece->arrive_ns = net_later(piece->arrive_ns, retry_ns);
            }
            stream->last_arrive_ns = net_later(stream->last_arrive_ns, retry_ns);
            net_side_schedule(conn, 1 - index);
        }
    }
}

/* ---- The port ---------------------------------------------------------------------------------- */

static int port_listen(void *state)
{
    struct sim_endpoint *endpoint = state;
    endpoint->is_listening = true;
    return 0;
}

static void port_listen_stop(void *state)
{
    struct sim_endpoint *endpoint = state;
    endpoint->is_listening = false;
}

void net_port_init(struct sim_endpoint *endpoint)
{
    struct rp_net_port *port = &endpoint->port;
    port->state = endpoint;
    port->listen = port_listen;
    port->listen_stop = port_listen_stop;
    port->dial = net_dial;
    port->send = port_send;
    port->pause = port_pause;
    port->close = port_close;
    port->abort = port_abort;
    port->unsent_bytes = port_unsent_bytes;
}
