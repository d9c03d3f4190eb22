#include "protocol/uv/raft/consensus.h"

#include <stdio.h>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/raft/bridge.h"
#include "protocol/raft/routes.h"
#include "protocol/uv/ports/clock.h"
#include "protocol/uv/ports/log.h"
#include "protocol/uv/ports/net.h"
#include "protocol/uv/ports/random.h"
#include "protocol/uv/raft/raft_disk.h"
#include "protocol/uv/raft/raft_transport.h"

/* The timeout allows for a large snapshot on a slow link. A lost snapshot is still resent at once, because its target
 * refuses the entries that follow it. */
#define SNAPSHOT_TIMEOUT_MS 600000
#define SPACE_CHECK_MS      1000u
#define SPACE_WARNING_MS    60000u

/* A sent message whose libraft completion callback has not run yet. The release of the block runs it. So the block of a
 * snapshot can borrow its bytes from libraft until the last one is sent. */
struct pending_send {
    struct rp_block block; /* must be the first member */
    const struct rp_alloc *alloc;
    struct pending_send *next;
    struct raft_io_send *request;
    raft_io_send_cb done;
    bool is_snapshot;
    int status;
};

struct real_consensus {
    struct real_raft_disk disk; /* first, so a raft_io pointer casts to this struct */
    const struct rp_alloc *alloc;
    struct rp_log_port log;
    void (*failed)(void *context);
    void *context;
    char *path, *cluster_name, *address;   /* owned */
    struct real_clock *clock;              /* owned; a separate clock, which outlives the node's */
    struct real_net *net;                  /* owned */
    struct real_raft_transport *transport; /* owned */
    struct rp_raft_routes routes;
    struct rp_bridge *bridge; /* owned */
    raft_io_tick_cb tick;
    raft_io_recv_cb receive; /* NULL before the start and while closing */
    void (*close_disk)(struct raft_io *io, raft_io_close_cb done);
    struct pending_send *sent_first, *sent_last;
    uv_check_t turn; /* runs after each turn of the loop */
    bool is_closing; /* real_consensus_close was called */
    bool is_io_closed, is_failure_told;
    uint64_t space_check_ms; /* when to next check the free disk space, in libuv's loop time */
};

static struct real_consensus *consensus_of(struct raft_io *io)
{
    return (struct real_consensus *)(void *)io;
}

/* ---- Sending ---------------------------------------------------------------------------------- */

static void set_member_address(void *context, uint64_t raft_id, struct rp_view address)
{
    struct real_consensus *consensus = context;
    if (raft_id != consensus->disk.folder.raft_id) {
        rp_raft_routes_set(&consensus->routes, raft_id, address);
    }
}

/* Returns the member's known address, or else the one in libraft's configuration. */
static struct rp_view get_member_address(const struct real_consensus *consensus, uint64_t raft_id,
                                         const char *configured_address)
{
    struct rp_view known = rp_raft_routes_get(&consensus->routes, raft_id);
    return known.length_bytes > 0 ? known : rp_bridge_address_host(configured_address);
}

static void send_to_member(struct real_consensus *consensus, struct rp_raft_message *message,
                           uint64_t target, const char *configured_address,
                           struct rp_block *snapshot)
{
    if (!consensus->disk.is_failed && !consensus->disk.is_closing) {
        message->target = target;
        message->source_address = rp_view_text(consensus->address);
        real_raft_transport_send(consensus->transport,
                                 get_member_address(consensus, target, configured_address), message,
                                 snapshot);
    }
}

/* Runs libraft's send callbacks. They are deferred because libraft does not expect them from within io_send. */
static void run_pending_send_callbacks(struct real_consensus *consensus, int status)
{
    struct pending_send *sent = consensus->sent_first;
    consensus->sent_first = NULL;
    consensus->sent_last = NULL;
    while (sent != NULL) {
        struct pending_send *next = sent->next;
        sent->status = sent->is_snapshot ? 0 : status;
        rp_block_release(&sent->block);
        sent = next;
    }
}

static void on_send_released(struct rp_block_kind const *kind, void *block)
{
    struct pending_send *sent = block;
    (void)kind;
    sent->done(sent->request, sent->status);
    rp_release(sent->alloc, sent);
}

static const struct rp_block_kind SENT = {"consensus message", on_send_released, NULL};

static int io_send(struct raft_io *io, struct raft_io_send *request,
                   const struct raft_message *body, raft_io_send_cb done)
{
    struct real_consensus *consensus = consensus_of(io);
    struct rp_raft_message message = {.kind = rp_raft_kind_of(body), .body = *body};
    if (consensus->disk.is_closing) {
        return RAFT_CANCELED;
    }
    struct pending_send *sent = rp_allocate(consensus->alloc, sizeof *sent);
    if (sent == NULL) {
        return RAFT_NOMEM;
    }
    const bool is_snapshot = message.kind == RP_RAFT_SNAPSHOT;
    if (is_snapshot) {
        message.data =
            rp_view_make(body->install_snapshot.data.base, body->install_snapshot.data.len);
    }
    *sent =
        (struct pending_send){.block = {&SENT, 1, message.data.bytes, message.data.length_bytes},
                              .alloc = consensus->alloc,
                              .request = request,
                              .done = done,
                              .is_snapshot = is_snapshot};
    send_to_member(consensus, &message, body->server_id, body->server_address,
                   is_snapshot ? &sent->block : NULL);
    *(consensus->sent_last == NULL ? &consensus->sent_first : &consensus->sent_last->next) = sent;
    consensus->sent_last = sent;
    return 0;
}

static void send_auxiliary_message(void *context, uint64_t target_raft_id, struct rp_view bytes)
{
    struct rp_raft_message message = {.kind = rp_raft_kind_of_aux(bytes), .data = bytes};
    send_to_member(context, &message, target_raft_id, NULL, NULL);
}

/* ---- Receiving -------------------------------------------------------------------------------- */

/* A follower that waits for a snapshot rejects each heartbeat, since it lacks the snapshot's last entry, and libraft
 * would resend the snapshot each time. So while a snapshot is in transit, this replaces the rejected index with one
 * that libraft ignores. */
static void mask_rejection_during_snapshot(const struct real_consensus *consensus, uint64_t source,
                                           struct raft_append_entries_result *result)
{
    if (result->rejected != 0 && result->rejected == consensus->disk.snapshot_index &&
        (real_raft_disk_is_reading_snapshot(&consensus->disk) ||
         real_raft_transport_is_sending_snapshot(consensus->transport, source))) {
        result->rejected = UINT64_MAX;
    }
}

static void deliver_to_libraft(struct real_consensus *consensus,
                               const struct rp_raft_message *message)
{
    struct raft_message body = message->body;
    if (message->kind == RP_RAFT_APPEND_RESULT) {
        mask_rejection_during_snapshot(consensus, message->source, &body.append_entries_result);
    }
    char *address = rp_view_duplicate(consensus->alloc, message->source_address);
    body.server_id = message->source;
    body.server_address = address == NULL ? "" : address;
    consensus->receive(&consensus->disk.io, &body);
    rp_release(consensus->alloc, address);
}

static void on_message(void *context, struct rp_raft_message *message)
{
    struct real_consensus *consensus = context;
    if (consensus->receive == NULL || consensus->disk.is_failed) {
        if (message->kind == RP_RAFT_SNAPSHOT) {
            raft_free(message->body.install_snapshot.data.base);
        }
        rp_raft_message_clear(message);
        return;
    }
    set_member_address(consensus, message->source, message->source_address);
    if (rp_raft_kind_is_ours(message->kind)) {
        rp_bridge_aux_received(consensus->bridge, message->source, message->data);
    } else {
        deliver_to_libraft(consensus, message);
    }
}

/* ---- Turns ------------------------------------------------------------------------------------ */

/* Warns of a full volume, because libraft silently retries a write that fails for lack of space. */
static void warn_if_volume_full(struct real_consensus *consensus)
{
    const struct real_raft_folder *folder = &consensus->disk.folder;
    const uint64_t now_ms = uv_now(consensus->turn.loop);
    if (now_ms < consensus->space_check_ms) {
        return;
    }
    const bool is_full =
        (consensus->space_check_ms == 0 && folder->was_full) || real_raft_folder_is_full(folder);
    consensus->space_check_ms = now_ms + (is_full ? SPACE_WARNING_MS : SPACE_CHECK_MS);
    if (is_full) {
        real_log_printf(&consensus->log, RP_LOG_WARN,
                        "%s: the volume is full: when the log has no space left, it waits until 8 "
                        "MiB are free. Enlarge the volume or free space on it; `replisim delete` "
                        "works only while most voters can write their logs",
                        folder->path);
    }
}

static void on_tick(struct raft_io *io)
{
    struct real_consensus *consensus = consensus_of(io);
    if (!consensus->disk.is_failed && !consensus->disk.is_closing) {
        warn_if_volume_full(consensus);
        consensus->tick(io);
    }
}

static void ignore_libraft_message(struct raft_io *io, struct raft_message *message)
{
    (void)io;
    (void)message; /* never called: this transport carries nothing */
}

static int io_start(struct raft_io *io, unsigned tick_ms, raft_io_tick_cb tick,
                    raft_io_recv_cb receive)
{
    struct real_consensus *consensus = consensus_of(io);
    consensus->tick = tick;
    consensus->receive = receive;
    const int status = consensus->disk.library.start(io, tick_ms, on_tick, ignore_libraft_message);
    real_raft_folder_reserve_space(&consensus->disk.folder, REAL_RAFT_RESERVE_BYTES);
    return status;
}

/* Cancels pending sends first: libraft must release its sent messages before it releases its log. */
static void io_close(struct raft_io *io, raft_io_close_cb done)
{
    struct real_consensus *consensus = consensus_of(io);
    consensus->receive = NULL;
    run_pending_send_callbacks(consensus, RAFT_CANCELED);
    consensus->close_disk(io, done);
}

static void on_bridge_failed(void *context, const char *reason)
{
    struct real_consensus *consensus = context;
    real_raft_disk_fail_as_corrupt(&consensus->disk, reason);
}

static void report_disk_failure(struct real_consensus *consensus)
{
    consensus->is_failure_told = true;
    real_log_printf(&consensus->log, RP_LOG_ERROR, "%s", consensus->disk.folder.note);
    if (consensus->failed != NULL) {
        consensus->failed(consensus->context); /* this may close `consensus` */
    }
}

/* Runs after each loop iteration, since disk callbacks may have changed libraft's state meanwhile. */
static void on_loop_iteration(uv_check_t *turn)
{
    struct real_consensus *consensus = turn->data;
    if (consensus->is_closing) {
        return;
    }
    run_pending_send_callbacks(consensus, 0);
    if (consensus->disk.is_failed) {
        if (!consensus->is_failure_told) {
            report_disk_failure(consensus);
        }
    } else if (consensus->receive != NULL) {
        rp_bridge_stepped(consensus->bridge);
    }
}

/* ---- Shutdown --------------------------------------------------------------------------------- */

static void free_consensus(struct real_consensus *consensus)
{
    if (consensus->clock != NULL) {
        real_clock_close(consensus->clock);
    }
    rp_raft_routes_clear(&consensus->routes);
    rp_release(consensus->alloc, consensus->path);
    rp_release(consensus->alloc, consensus->cluster_name);
    rp_release(consensus->alloc, consensus->address);
    rp_release(consensus->alloc, consensus);
}

/* Closes whichever parts exist. The loop frees the net port and the clock. */
static void close_transport_and_net(struct real_consensus *consensus)
{
    real_raft_transport_free(consensus->transport);
    consensus->transport = NULL;
    if (consensus->net != NULL) {
        real_net_close(consensus->net);
    }
    consensus->net = NULL;
}

static void on_check_handle_closed(uv_handle_t *handle)
{
    struct real_consensus *consensus = handle->data;
    rp_bridge_free(consensus->bridge);
    real_raft_disk_clear(&consensus->disk);
    free_consensus(consensus);
}

/* `consensus` is freed once its io is closed and real_consensus_close has run. A graceful stop closes the io first. */
static void on_io_closed(void *context)
{
    struct real_consensus *consensus = context;
    consensus->is_io_closed = true;
    if (consensus->is_closing) {
        uv_close((uv_handle_t *)&consensus->turn, on_check_handle_closed);
    }
}

void real_consensus_close(struct real_consensus *consensus)
{
    consensus->is_closing = true;
    const bool was_io_closed = consensus->is_io_closed;
    rp_bridge_abandon(consensus->bridge);
    close_transport_and_net(consensus);
    if (was_io_closed) {
        uv_close((uv_handle_t *)&consensus->turn, on_check_handle_closed);
    }
}

/* ---- Start ------------------------------------------------------------------------------------ */

/* Returns NULL if memory is short. */
static char *advertised_raft_address(const struct real_consensus *consensus,
                                     const struct rp_config *config)
{
    char text[320];
    const char *setting =
        config->raft_advertise_addr[0] != 0 ? config->raft_advertise_addr : config->raft_bind_addr;
    const size_t length = strlen(setting);
    if (length < 2 || strcmp(setting + length - 2, ":0") != 0) {
        return rp_view_duplicate(consensus->alloc, rp_view_text(setting));
    }
    (void)snprintf(text, sizeof text, "%.*s%u", (int)(length - 1 < 300 ? length - 1 : 300), setting,
                   real_net_listen_port(consensus->net));
    return rp_view_duplicate(consensus->alloc, rp_view_text(text));
}

static int open_net(struct real_consensus *consensus, uv_loop_t *loop,
                    const struct real_consensus_spec *spec)
{
    const struct rp_config *config = spec->config;
    const struct real_net_spec net = {rp_view_text(config->raft_bind_addr), spec->tls, spec->log};
    int error = real_net_new(consensus->alloc, loop, &net, &consensus->net);
    if (error != 0) {
        return error;
    }
    const struct rp_net_port port = real_net_port(consensus->net);
    const struct real_raft_transport_spec transport = {
        .clock = real_clock_port(consensus->clock),
        .random = real_random_port(),
        .net = port,
        .log = spec->log,
        .raft_id = consensus->disk.folder.raft_id,
        .session = consensus->disk.folder.session,
        .cluster_name = rp_view_text(consensus->cluster_name),
        .secret = rp_view_text(config->shared_secret),
        .second_secret = spec->second_secret,
        .received = on_message,
        .context = consensus,
    };
    error = real_raft_transport_new(consensus->alloc, &transport, &consensus->transport);
    if (error != 0) {
        return error;
    }
    const struct rp_net_events events = real_raft_transport_events(consensus->transport);
    real_net_set_event_handlers(consensus->net, &events);
    error = port.listen(port.state);
    if (error == 0) {
        consensus->address = advertised_raft_address(consensus, config);
        error = consensus->address == NULL ? RP_ERR_NOMEM : 0;
    }
    return error;
}

static int open_bridge(struct real_consensus *consensus, const struct real_consensus_spec *spec)
{
    struct rp_bridge_params params = {
        .alloc = consensus->alloc,
        .clock = real_clock_port(consensus->clock),
        .io = &consensus->disk.io,
        .world = {consensus, send_auxiliary_message, set_member_address, on_bridge_failed, NULL,
                  NULL},
        .guard = real_raft_transport_replay_guard(consensus->transport),
        .raft_id = consensus->disk.folder.raft_id,
        .raft_address = rp_view_text(consensus->address),
        .is_log_empty = real_raft_folder_is_empty(&consensus->disk.folder),
        .snapshot_timeout_ms = SNAPSHOT_TIMEOUT_MS,
        .force = {spec->forced_generation, spec->traits},
        .log = spec->log,
    };
    rp_bridge_params_configure(&params, spec->config, spec->traits);
    consensus->disk.io.send = io_send;
    consensus->disk.io.start = io_start;
    consensus->close_disk = consensus->disk.io.close;
    consensus->disk.io.close = io_close;
    consensus->disk.closed = on_io_closed;
    consensus->disk.context = consensus;
    int error = rp_bridge_new(&params, &consensus->bridge);
    if (error == RP_ERR_IO) {
        real_log_printf(&consensus->log, RP_LOG_ERROR, "%s", consensus->disk.folder.note);
    }
    return error;
}

static int open_disk_net_and_bridge(struct real_consensus *consensus, uv_loop_t *loop,
                                    const struct real_consensus_spec *spec)
{
    int error = real_raft_disk_open(&consensus->disk, consensus->alloc, loop, consensus->path,
                                    real_random_port());
    if (error != 0) {
        real_log_printf(&consensus->log, RP_LOG_ERROR, "%s", consensus->disk.folder.note);
        return error;
    }
    error = open_net(consensus, loop, spec);
    if (error == 0) {
        error = open_bridge(consensus, spec);
    }
    if (error != 0) {
        close_transport_and_net(consensus);
        real_raft_disk_clear(&consensus->disk);
    }
    return error;
}

int real_consensus_new(const struct rp_alloc *alloc, uv_loop_t *loop,
                       const struct real_consensus_spec *spec,
                       struct real_consensus **consensus_out)
{
    struct real_consensus *consensus = rp_allocate_zeroed(alloc, sizeof *consensus);
    if (consensus == NULL) {
        return RP_ERR_NOMEM;
    }
    consensus->alloc = alloc;
    consensus->routes.alloc = alloc;
    consensus->log = spec->log;
    consensus->failed = spec->failed;
    consensus->context = spec->context;
    consensus->path = rp_view_duplicate(alloc, rp_view_text(spec->config->raft_data_dir));
    consensus->cluster_name = rp_view_duplicate(alloc, rp_view_text(spec->config->cluster_name));
    int error = consensus->path == NULL || consensus->cluster_name == NULL
                    ? RP_ERR_NOMEM
                    : real_clock_new(alloc, loop, &consensus->clock);
    if (error == 0) {
        error = open_disk_net_and_bridge(consensus, loop, spec);
    }
    if (error != 0) {
        free_consensus(consensus);
        return error;
    }
    consensus->turn.data = consensus;
    (void)uv_check_init(loop, &consensus->turn);
    (void)uv_check_start(&consensus->turn, on_loop_iteration);
    *consensus_out = consensus;
    return 0;
}

const char *real_consensus_address(const struct real_consensus *consensus)
{
    return consensus->address;
}

struct rp_bridge *real_consensus_bridge(struct real_consensus *consensus)
{
    return consensus->bridge;
}
