/* Sends and receives a connection's bytes. Plain TCP passes buffers by reference; TLS copies them once. */
#include <errno.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"
#include "protocol/uv/ports/net_internal.h"

#define BLOCK_BYTES     262144u
#define BLOCK_LEAST     65536u /* a receive block with less free space than this is replaced */
#define TLS_PIECE_BYTES 65536u /* bytes per TLS write; keeps OpenSSL's buffers small */
#define GATHER_BYTES    16384u /* bytes that may be batched until the next loop iteration */
#define PIECES_MAX      16u    /* the most chunks sent in one system call */
#define READS_MAX       8u /* reads per connection and loop iteration, so that no connection starves */
#define DISCARD_BYTES_MAX                                                                          \
    RP_FRAME_LENGTH_MAX /* Input discarded after we close; any more resets the connection. */

/* ---- Receive buffer ----------------------------------------------------------------------------- */

/* Returns the room for received bytes, or 0 if memory is short. */
static size_t reserve_receive_space(struct real_net *net)
{
    if (net->block != NULL && BLOCK_BYTES - net->block_used < BLOCK_LEAST) {
        rp_block_release(net->block);
        net->block = NULL;
    }
    if (net->block == NULL) {
        net->block_used = 0;
        if (rp_block_new(net->alloc, BLOCK_BYTES, &net->block, &net->block_bytes) != 0) {
            return 0;
        }
    }
    return BLOCK_BYTES - net->block_used;
}

/* Passes newly received bytes to the node. The receive block is reused unless the node holds a reference to it. */
static void deliver_received_bytes(struct net_conn *conn, size_t length_bytes)
{
    struct real_net *net = conn->net;
    struct rp_chunk chunk = {net->block, net->block_used, length_bytes};
    net->block_used += length_bytes;
    net->events.received(net->events.context, conn->handle.number, chunk);
    if (net->block->reference_count == 1) {
        net->block_used = 0;
    }
}

/* ---- Failures --------------------------------------------------------------------------------- */

void net_stream_fail(struct net_conn *conn, int error)
{
    const struct rp_net_events *events = &conn->net->events;
    rp_conn handle = conn->handle.number;
    bool is_dialing = conn->phase == NET_DIALING;
    net_conn_destroy(conn);
    if (handle != 0 && is_dialing) {
        events->connected(events->context, handle, error);
    } else if (handle != 0) {
        events->ended(events->context, handle, error);
    }
}

/* Records a connection failure that occurred while the node was calling the port. The loop reports it later. */
static void defer_reset_error(struct net_conn *conn)
{
    conn->error = RP_ERR_RESET;
    net_conn_schedule_work(conn);
}

static void report_peer_eof(struct net_conn *conn)
{
    const struct rp_net_events *events = &conn->net->events;
    conn->is_peer_ended = true;
    events->ended(events->context, conn->handle.number, 0);
}

/* ---- Writing ---------------------------------------------------------------------------------- */

static void report_writable(struct net_conn *conn)
{
    const struct rp_net_events *events = &conn->net->events;
    if (conn->wants_room && conn->handle.number != 0 && conn->phase == NET_OPEN &&
        conn->queued_bytes <= REAL_NET_SEND_BYTES_MAX / 2) {
        conn->wants_room = false;
        events->writable(events->context, conn->handle.number);
    }
}

static void drop_first_queued_chunk(struct net_conn *conn)
{
    struct net_piece *piece = conn->first_piece;
    conn->first_piece = piece->next;
    rp_block_release(piece->chunk.block);
    rp_release(conn->net->alloc, piece);
}

void net_stream_clear(struct net_conn *conn)
{
    while (conn->first_piece != NULL) {
        drop_first_queued_chunk(conn);
    }
    real_tls_free(conn->tls);
}

static bool enqueue_chunk(struct net_conn *conn, struct rp_chunk chunk)
{
    struct net_piece *piece = rp_allocate(conn->net->alloc, sizeof *piece);
    if (piece == NULL) {
        return false;
    }
    (void)rp_block_retain(chunk.block);
    *piece = (struct net_piece){NULL, chunk};
    *(conn->first_piece == NULL ? &conn->first_piece : &conn->last_piece->next) = piece;
    conn->last_piece = piece;
    conn->queued_bytes += chunk.length_bytes;
    return true;
}

/* Drops queued bytes that the kernel has accepted. */
static void dequeue_sent_bytes(struct net_conn *conn, size_t length_bytes)
{
    conn->queued_bytes -= length_bytes;
    while (length_bytes > 0) {
        struct rp_chunk *chunk = &conn->first_piece->chunk;
        size_t part = length_bytes < chunk->length_bytes ? length_bytes : chunk->length_bytes;
        *chunk = rp_chunk_slice(*chunk, part, chunk->length_bytes - part);
        length_bytes -= part;
        if (chunk->length_bytes == 0) {
            drop_first_queued_chunk(conn);
        }
    }
}

/* Disables Nagle's algorithm at the second write. The first write is sent at once anyway, but a later one would wait
 * until the first is acknowledged. */
static void disable_nagle_on_second_write(struct net_conn *conn)
{
    int on = 1;
    if (conn->dial != NULL && conn->push_count == 1) {
        (void)setsockopt(conn->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    }
    conn->push_count += conn->push_count < 2;
}

static ssize_t send_queued_chunks(const struct net_conn *conn)
{
    struct iovec parts[PIECES_MAX];
    struct msghdr message = {.msg_iov = parts};
    for (const struct net_piece *piece = conn->first_piece;
         piece != NULL && message.msg_iovlen < PIECES_MAX; piece = piece->next) {
        parts[message.msg_iovlen] = (struct iovec){
            (void *)(uintptr_t)rp_chunk_view(piece->chunk).bytes, piece->chunk.length_bytes};
        message.msg_iovlen += 1;
    }
    /* While closing, MSG_MORE lets the kernel send the FIN in the same packet as the last bytes. */
    return sendmsg(conn->fd, &message, conn->phase == NET_LINGERING ? MSG_MORE : 0);
}

/* Writes as much of the queue as the kernel accepts. The kernel signals when there is room for more. */
static void flush_send_queue(struct net_conn *conn)
{
    while (conn->first_piece != NULL && conn->fd >= 0 && conn->error == 0) {
        disable_nagle_on_second_write(conn);
        ssize_t sent = send_queued_chunks(conn);
        if (sent < 0 && errno == EAGAIN) {
            return;
        }
        if (sent >= 0) {
            dequeue_sent_bytes(conn, (size_t)sent);
        } else if (errno != EINTR) {
            defer_reset_error(conn);
        }
    }
}

/* Ends the stream once the kernel has all bytes. Closing with unread bytes would reset the connection, and the peer
 * might lose what it was sent. So input is read until the peer has closed too. */
static void shut_down_writes_if_drained(struct net_conn *conn)
{
    if (conn->phase != NET_LINGERING || conn->first_piece != NULL || conn->is_shut) {
        return;
    }
    conn->is_shut = true;
    if (conn->is_peer_ended || conn->is_at_end || shutdown(conn->fd, SHUT_WR) != 0) {
        net_conn_destroy(conn);
    }
}

/* Returns false if memory is short. */
static bool write_chunk(struct net_conn *conn, struct rp_chunk chunk)
{
    if (!enqueue_chunk(conn, chunk)) {
        return false;
    }
    if (conn->queued_bytes > GATHER_BYTES) {
        flush_send_queue(conn);
    } else {
        net_conn_schedule_work(conn);
    }
    return true;
}

/* Sends the pending output of TLS. */
static bool flush_tls(struct net_conn *conn)
{
    size_t length_bytes = real_tls_output_bytes(conn->tls);
    struct rp_block *block = NULL;
    uint8_t *bytes = NULL;
    if (length_bytes == 0) {
        return true;
    }
    if (rp_block_new(conn->net->alloc, length_bytes, &block, &bytes) != 0) {
        return false;
    }
    real_tls_read_output(conn->tls, bytes, length_bytes);
    conn->has_sent = true;
    bool is_written = write_chunk(conn, rp_chunk_of(block));
    rp_block_release(block);
    return is_written;
}

static size_t send_tls(struct net_conn *conn, struct rp_chunk chunk)
{
    size_t taken = 0;
    while (taken < chunk.length_bytes && conn->queued_bytes < REAL_NET_SEND_BYTES_MAX) {
        size_t rest = chunk.length_bytes - taken;
        size_t part = rest < TLS_PIECE_BYTES ? rest : TLS_PIECE_BYTES;
        if (real_tls_write(conn->tls, rp_view_make(rp_chunk_view(chunk).bytes + taken, part)) !=
                0 ||
            !flush_tls(conn)) {
            defer_reset_error(conn);
            return chunk.length_bytes;
        }
        taken += part;
    }
    return taken;
}

static size_t send_plain(struct net_conn *conn, struct rp_chunk chunk)
{
    size_t taken = 0;
    while (taken < chunk.length_bytes && conn->queued_bytes < REAL_NET_SEND_BYTES_MAX) {
        size_t rest = chunk.length_bytes - taken;
        size_t room = REAL_NET_SEND_BYTES_MAX - conn->queued_bytes;
        size_t part = rest < room ? rest : room;
        if (!write_chunk(conn, rp_chunk_slice(chunk, taken, part))) {
            return taken;
        }
        taken += part;
    }
    return taken;
}

size_t net_stream_send(struct net_conn *conn, struct rp_chunk chunk)
{
    if (conn->error != 0 || chunk.length_bytes == 0) {
        return chunk.length_bytes;
    }
    if (conn->phase != NET_OPEN) {
        conn->wants_room = true;
        return 0;
    }
    conn->has_sent = conn->is_claimed = true;
    size_t taken = conn->tls != NULL ? send_tls(conn, chunk) : send_plain(conn, chunk);
    conn->wants_room = taken < chunk.length_bytes;
    if (conn->wants_room && conn->queued_bytes == 0) {
        net_conn_schedule_work(conn); /* no epoll event will report this connection as writable */
    }
    return taken;
}

size_t net_stream_unsent_bytes(struct net_conn *conn)
{
    int system_bytes = 0;
    if (conn->fd < 0 || ioctl(conn->fd, SIOCOUTQ, &system_bytes) != 0) {
        system_bytes = 0;
    }
    return conn->queued_bytes + (size_t)system_bytes;
}

/* ---- Reading ---------------------------------------------------------------------------------- */

static void report_conn_open(struct net_conn *conn)
{
    const struct rp_net_events *events = &conn->net->events;
    net_conn_set_phase(conn, NET_OPEN);
    if (conn->dial != NULL) {
        events->connected(events->context, conn->handle.number, 0);
    } else if (net_conn_assign_handle(conn)) {
        events->accepted(events->context, conn->handle.number);
    } else {
        net_conn_reset(conn);
    }
    if (conn->handle.number != 0) {
        report_writable(conn);
    }
}

/* Decrypts and delivers everything that has arrived and may be delivered now. */
static void read_tls(struct net_conn *conn)
{
    while (conn->handle.number != 0 && !conn->is_paused && !conn->is_peer_ended) {
        size_t room = reserve_receive_space(conn->net);
        size_t length = 0;
        int error = room == 0
                        ? RP_ERR_NOMEM
                        : real_tls_read(conn->tls, conn->net->block_bytes + conn->net->block_used,
                                        room, &length);
        if (!flush_tls(conn) || (error != 0 && error != RP_ERR_CLOSED)) {
            net_stream_fail(conn, RP_ERR_RESET);
        } else if (error == RP_ERR_CLOSED) {
            report_peer_eof(conn);
        } else if (length > 0) {
            deliver_received_bytes(conn, length);
        } else {
            return;
        }
    }
}

static void advance_tls_handshake(struct net_conn *conn)
{
    bool is_done = false;
    int error = real_tls_handshake(conn->tls, &is_done);
    bool is_told = flush_tls(conn); /* after a failed handshake, this sends the TLS alert */
    if (error != 0) {
        const char *host = conn->dial == NULL ? NULL : conn->dial->address.host;
        net_log_conn_failure(conn->net, host, real_tls_failure_reason(conn->tls));
    }
    if (error != 0 || !is_told) {
        net_stream_fail(conn, RP_ERR_RESET);
    } else if (is_done) {
        report_conn_open(conn);
        read_tls(conn);
    }
}

static void process_tls_input(struct net_conn *conn, size_t length_bytes)
{
    struct real_net *net = conn->net;
    if ((conn->tls == NULL && real_tls_new(net->tls, NULL, &conn->tls) != 0) ||
        real_tls_feed_received(conn->tls, rp_view_make(net->raw, length_bytes)) != 0) {
        net_stream_fail(conn, RP_ERR_RESET);
    } else if (conn->phase == NET_OPEN) {
        read_tls(conn);
    } else {
        advance_tls_handshake(conn);
    }
}

/* Discards input after our close, when we only wait to see that the peer got our bytes. */
static void discard_input_after_close(struct net_conn *conn, ssize_t length)
{
    if (length > 0) {
        conn->discarded_bytes += (size_t)length;
        if (conn->discarded_bytes > DISCARD_BYTES_MAX) {
            net_conn_reset(conn);
        }
    } else if (length == 0 && !conn->is_shut) {
        conn->is_peer_ended = true;
    } else {
        net_conn_destroy(conn);
    }
}

/* Handles the result of a read: 0 is the end of the stream, and a negative length is a broken connection. */
static void handle_read_result(struct net_conn *conn, ssize_t length)
{
    bool is_plain = conn->phase == NET_OPEN && conn->tls == NULL;
    if (conn->phase == NET_LINGERING) {
        discard_input_after_close(conn, length);
    } else if (length == 0 && is_plain) {
        report_peer_eof(conn);
    } else if (length <= 0) { /* an error, or EOF without TLS's close notice */
        net_stream_fail(conn, RP_ERR_RESET);
    } else if (is_plain) {
        deliver_received_bytes(conn, (size_t)length);
    } else {
        process_tls_input(conn, (size_t)length);
    }
}

static bool should_read_more(const struct net_conn *conn)
{
    return conn->may_have_more && conn->fd >= 0 && !conn->is_peer_ended &&
           (conn->phase == NET_LINGERING || !conn->is_paused);
}

/* Reads from the socket once. A short read means that it is drained; further bytes cause another epoll event. */
static void read_once(struct net_conn *conn)
{
    struct real_net *net = conn->net;
    bool is_plain = conn->phase == NET_OPEN && conn->tls == NULL;
    size_t room = is_plain ? reserve_receive_space(net) : NET_RAW_BYTES;
    ssize_t length = -1;
    if (conn->is_at_end) {
        length = 0;
    } else if (room > 0) {
        length = recv(conn->fd, is_plain ? net->block_bytes + net->block_used : net->raw, room, 0);
        if (length < 0 && (errno == EAGAIN || errno == EINTR)) {
            conn->may_have_more = errno == EINTR;
            return;
        }
    }
    if (length > 0 && (size_t)length < room) {
        conn->may_have_more = conn->is_end_near;
        conn->is_at_end = conn->is_end_near;
    }
    handle_read_result(conn, length);
}

static void read_all(struct net_conn *conn)
{
    for (unsigned count = 0; count < READS_MAX && should_read_more(conn); count += 1) {
        read_once(conn);
    }
    if (should_read_more(conn)) {
        net_conn_schedule_work(conn);
    }
}

void net_stream_handle_events(struct net_conn *conn, uint32_t events)
{
    if (conn->phase == NET_CLOSED || (conn->dial != NULL && net_dial_handle_events(conn, events))) {
        return;
    }
    if ((events & ~(uint32_t)EPOLLOUT) != 0) {
        conn->may_have_more = true;
        conn->is_end_near = conn->is_end_near || (events & EPOLLRDHUP) != 0;
    }
    if (conn->first_piece != NULL) {
        flush_send_queue(conn);
        report_writable(conn);
        shut_down_writes_if_drained(conn);
    }
    read_all(conn);
}

void net_stream_begin(struct net_conn *conn)
{
    struct real_net *net = conn->net;
    if (net->tls == NULL) {
        report_conn_open(conn);
    } else if (conn->dial != NULL) {
        const char *host = net->tls_host != NULL ? net->tls_host : conn->dial->address.host;
        if (real_tls_new(net->tls, host, &conn->tls) != 0) {
            net_stream_fail(conn, RP_ERR_RESET);
        } else {
            advance_tls_handshake(conn);
        }
    }
}

void net_stream_pause(struct net_conn *conn, bool is_paused)
{
    conn->is_paused = is_paused;
    conn->is_claimed = true;
    if (!is_paused && conn->phase == NET_OPEN && (conn->may_have_more || conn->tls != NULL)) {
        net_conn_schedule_work(conn); /* for bytes that came during the pause */
    }
}

void net_stream_run_pending_work(struct net_conn *conn)
{
    if (conn->error != 0) {
        net_stream_fail(conn, conn->error);
        return;
    }
    if (conn->phase == NET_DIALING && net_dial_try_next_address(conn)) {
        return;
    }
    flush_send_queue(conn);
    if (conn->phase == NET_OPEN && conn->tls != NULL && !conn->is_paused) {
        read_tls(conn);
    }
    read_all(conn);
    report_writable(conn);
    shut_down_writes_if_drained(conn);
}

/* ---- Graceful close --------------------------------------------------------------------------- */

void net_stream_close_gracefully(struct net_conn *conn)
{
    net_conn_set_phase(conn, NET_LINGERING);
    if (conn->tls != NULL) {
        real_tls_shutdown(conn->tls);
        (void)flush_tls(conn); /* if out of memory, the peer gets no close notice */
    }
    conn->left_bytes = SIZE_MAX;
    flush_send_queue(conn);
    shut_down_writes_if_drained(conn);
    if (should_read_more(conn)) {
        net_conn_schedule_work(conn);
    }
}
