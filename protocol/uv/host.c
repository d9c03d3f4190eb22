#include "protocol/uv/host.h"

#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "protocol/base/error.h"
#include "protocol/node/node.h"
#include "protocol/raft/bridge.h"
#include "protocol/uv/control/control.h"
#include "protocol/uv/control/lag.h"
#include "protocol/uv/control/metrics.h"
#include "protocol/uv/milestones.h"
#include "protocol/uv/ports/address.h"
#include "protocol/uv/ports/clock.h"
#include "protocol/uv/ports/log.h"
#include "protocol/uv/ports/net.h"
#include "protocol/uv/ports/random.h"
#include "protocol/uv/ports/store.h"
#include "protocol/uv/raft/consensus.h"
#include "protocol/uv/raft/raft_folder.h"
#include "protocol/uv/refusals.h"
#include "protocol/wire/hasher.h"

#define ADDRESS_BYTES (REAL_HOST_BYTES + 16)
#define ORDER_NS      RP_NS_PER_S /* stop signals this close together count as one */
/* A new node whose seed turns out to be Arc has this long to join a cluster through another seed address. */
#define OTHER_SEEDS_NS     RP_NS_PER_S
#define SIGNAL_COUNT       3
#define EXTRA_THREAD_COUNT 2u

struct host {
    const struct real_host_spec *spec;
    struct rp_config config;
    uv_loop_t loop;
    uv_signal_t signals[SIGNAL_COUNT];
    struct real_clock *clock;
    struct real_log *log;
    struct rp_log_port unlimited_log; /* `write` is NULL until the log is open */
    struct real_tls_context *tls;     /* NULL for plain TCP */
    struct real_net *net;
    struct real_store *store;
    struct rp_hasher *hasher;
    struct real_consensus *consensus;
    struct real_lag lag;
    struct real_failure_log refusals;
    struct real_join_progress_log milestones;
    struct rp_observer
        observer; /* the node's observer; forwards its events to the three fields above */
    struct rp_entry_pool *pool;
    struct rp_node *node;
    struct real_control *control; /* NULL if there is no control address */
    struct rp_ports ports;
    struct rp_ports node_ports; /* the same ports, as the caller has wrapped them */
    bool is_surrounded;         /* the hook `opened` was called */
    struct real_random_pool random;
    struct rp_timer end; /* runs the shutdown from the event loop, outside any call into the node */
    bool is_stopping, is_closed;
    rp_time_ns stopping_ns; /* when the stop began */
    int error;              /* the result of the run */
    bool has_met_foreign_peer;
    rp_time_ns foreign_peer_ns; /* when a non-replisim peer was last logged */
    char *note;
    char last_error[160]; /* the last error that any component has logged */
};

/* ---- The log ----------------------------------------------------------------------------------- */

/* Logs a line and saves the last error text, because components log why they failed but do not return it. */
static void write_log(void *state, enum rp_log_level level, struct rp_view text)
{
    struct host *host = state;
    const struct rp_log_port log = real_log_rate_limited_port(host->log);
    if (level == RP_LOG_ERROR) {
        (void)snprintf(host->last_error, sizeof host->last_error, "%.*s", (int)text.length_bytes,
                       (const char *)text.bytes);
    }
    log.write(log.state, level, text);
}

/* ---- Addresses --------------------------------------------------------------------------------- */

/* Names the setting that is wrong after an address could not be opened. */
static int report_invalid_address(const struct host *host, const char *key, const char *address,
                                  int error)
{
    if (error == RP_ERR_INVALID) {
        (void)snprintf(host->note, 160, "%s: %.100s is not an address like 10.0.0.7:9100", key,
                       address);
    }
    return error;
}

/* Sets the address that peers use to reach `listen_address`, with the host's name in place of a wildcard. `port` is
 * 0 if the address already has the right one. */
static int set_advertised_address(struct host *host, const char *key, const char *listen_address,
                                  unsigned port)
{
    struct real_address address;
    char text[ADDRESS_BYTES], number[8], note[160];
    size_t name_bytes = sizeof address.host;
    if (real_address_parse(rp_view_text(listen_address), &address) != 0) {
        return RP_ERR_INVALID;
    }
    bool is_any = address.host[0] == '\0' || strcmp(address.host, "0.0.0.0") == 0 ||
                  strcmp(address.host, "::") == 0;
    if (is_any && uv_os_gethostname(address.host, &name_bytes) != 0) {
        return RP_ERR_IO;
    }
    (void)snprintf(number, sizeof number, "%u", port);
    bool is_bare = strchr(address.host, ':') == NULL;
    (void)snprintf(text, sizeof text, "%s%s%s:%s", is_bare ? "" : "[", address.host,
                   is_bare ? "" : "]", port == 0 ? address.port : number);
    return rp_config_set_text(&host->config, rp_view_text(key), rp_view_text(text), note);
}

/* Derives a default node id from the host name and the coordinator port, so that it survives restarts. */
static int set_default_node_id(struct host *host)
{
    char name[REAL_HOST_BYTES], text[REAL_HOST_BYTES + 16], note[160];
    size_t name_bytes = sizeof name;
    const char *port = strrchr(host->config.coordinator_addr, ':');
    if (host->config.node_id[0] != '\0') {
        return 0;
    }
    if (uv_os_gethostname(name, &name_bytes) != 0) {
        return RP_ERR_IO;
    }
    (void)snprintf(text, sizeof text, "%s-%s", name, port == NULL ? "0" : port + 1);
    return rp_config_set_text(&host->config, rp_view_text("node_id"), rp_view_text(text), note);
}

/* ---- Shutdown ---------------------------------------------------------------------------------- */

/* Closes everything that was opened, after which the event loop exits. The clock is closed first, because a freed node
 * does not disarm its timers. */
static void close_all_components(struct host *host)
{
    if (host->is_closed) {
        return;
    }
    host->is_closed = true;
    if (host->clock != NULL) {
        real_clock_close(host->clock);
    }
    rp_node_free(host->node);
    real_lag_clear(&host->lag);
    if (host->is_surrounded && host->spec->around.closed != NULL) {
        host->spec->around.closed(host->spec->around.context);
    }
    if (host->control != NULL) {
        real_control_close(host->control);
    }
    if (host->consensus != NULL) {
        real_consensus_close(host->consensus);
    }
    if (host->net != NULL) {
        real_net_close(host->net);
    }
    if (host->store != NULL) {
        real_store_close(host->store);
    }
    if (host->log != NULL) {
        real_log_close(host->log);
    }
    for (size_t row = 0; row < SIGNAL_COUNT; row += 1) {
        uv_close((uv_handle_t *)&host->signals[row], NULL);
    }
    (void)signal(SIGHUP, SIG_IGN); /* libuv has restored the default action, which would exit */
}

static void on_shutdown_timer(void *context)
{
    close_all_components(context);
}

/* Ends the run from the loop. The caller may be inside the node, whose memory must outlive that call. */
static void schedule_shutdown(struct host *host)
{
    struct rp_clock_port *clock = &host->ports.clock;
    clock->arm(clock->state, &host->end, clock->now_ns(clock->state));
}

static void on_node_stopped(void *context)
{
    struct host *host = context;
    real_log_printf(&host->unlimited_log, RP_LOG_INFO, "stopped");
    schedule_shutdown(host);
}

static void on_consensus_failed(void *context)
{
    struct host *host = context;
    host->error = RP_ERR_IO;
    real_log_printf(&host->unlimited_log, RP_LOG_ERROR, "consensus failed: exiting");
    schedule_shutdown(host);
}

static void on_signal(uv_signal_t *handle, int number)
{
    struct host *host = handle->data;
    rp_time_ns now_ns = host->ports.clock.now_ns(host->ports.clock.state);
    (void)number;
    if (host->is_stopping && now_ns - host->stopping_ns < ORDER_NS) {
        return; /* ignore the duplicate: timeout(1) signals the process and then its group */
    }
    if (host->is_stopping) {
        host->error = RP_ERR_CANCELLED;
        (void)snprintf(host->note, 160, "stopped immediately by a second signal");
        real_log_printf(&host->unlimited_log, RP_LOG_WARN, "second signal: stopping immediately");
        close_all_components(host);
        return;
    }
    host->is_stopping = true;
    host->stopping_ns = now_ns;
    real_log_printf(&host->unlimited_log, RP_LOG_INFO, "stopping");
    if (rp_node_stop(host->node, on_node_stopped, host) != 0) {
        schedule_shutdown(host);
    }
}

/* ---- Certificates ------------------------------------------------------------------------------ */

static struct real_tls_files tls_files(const struct rp_config *config)
{
    return (struct real_tls_files){config->tls_cert_file, config->tls_key_file,
                                   config->tls_ca_file};
}

static void on_sighup_reload_certs(uv_signal_t *handle, int number)
{
    struct host *host = handle->data;
    const struct real_tls_files files = tls_files(&host->config);
    char note[160] = "out of memory";
    (void)number;
    if (host->tls == NULL) {
        real_log_printf(&host->unlimited_log, RP_LOG_INFO,
                        "SIGHUP: no certificates to reload, since TLS is off");
    } else if (real_tls_context_reload(host->tls, &files, note) != 0) {
        real_log_printf(&host->unlimited_log, RP_LOG_ERROR,
                        "SIGHUP: reload failed, the previous certificates stay in use: %s", note);
    } else {
        real_log_printf(&host->unlimited_log, RP_LOG_INFO, "SIGHUP: reloaded the certificates");
        real_tls_check_cert_dates(&files, &host->unlimited_log);
    }
}

/* ---- The control address ----------------------------------------------------------------------- */

static struct real_status_source status_source_of(const struct host *host)
{
    const struct rp_consensus_port *port = &host->ports.consensus;
    return (struct real_status_source){host->node,
                                       &host->config,
                                       host->spec->release,
                                       &host->lag.metrics,
                                       real_consensus_bridge(host->consensus),
                                       port->status(port->state)};
}

static bool is_ready(void *context)
{
    const struct host *host = context;
    return !host->is_stopping && rp_node_is_ready(host->node);
}

static bool is_stopping(void *context)
{
    const struct host *host = context;
    return host->is_stopping;
}

static int write_metrics(void *context, struct rp_buffer *out)
{
    struct real_status_source subject = status_source_of(context);
    return real_metrics_write(&subject, out);
}

static int write_status(void *context, struct rp_buffer *out)
{
    struct real_status_source subject = status_source_of(context);
    return real_status_write(&subject, out);
}

static int write_manifest(void *context, struct rp_view after_path, struct rp_buffer *out)
{
    const struct host *host = context;
    return real_manifest_write(rp_node_manifest(host->node), after_path, out);
}

static void scrub(void *context)
{
    const struct host *host = context;
    rp_node_scrub(host->node);
}

static void run_request(void *context, struct real_request *request)
{
    struct host *host = context;
    real_request_run(request, host->node, &host->node_ports,
                     rp_release_traits(host->spec->release));
}

static bool report_write_failure(void *context, int error, uint64_t size_bytes)
{
    const struct host *host = context;
    return rp_node_write_failed(host->node, error, size_bytes);
}

static struct rp_view secondary_shared_secret(const struct host *host)
{
    return rp_config_second_secret(&host->config, rp_release_traits(host->spec->release));
}

static int open_control_server(struct host *host)
{
    const struct rp_config *config = &host->config;
    if (config->control_addr[0] == '\0') {
        return 0;
    }
    const struct real_control_options spec = {
        .address = rp_view_text(config->control_addr),
        .secret = rp_view_text(config->shared_secret),
        .second_secret = secondary_shared_secret(host),
        .cluster_name = rp_view_text(config->cluster_name),
        .host = {host, is_ready, is_stopping, write_metrics, write_status, run_request,
                 report_write_failure, write_manifest, scrub},
        .is_reader = strcmp(config->role, "reader") == 0,
        .store = host->node_ports.store,
        .clock = host->ports.clock,
        .hash = host->ports.hash,
        .log = host->ports.log,
    };
    return report_invalid_address(
        host, "control_addr", config->control_addr,
        real_control_new(host->spec->alloc, &host->loop, &spec, &host->control));
}

/* ---- Start ------------------------------------------------------------------------------------- */

/* Call this before the loop runs, so that no signal is missed. */
static void install_signal_handlers(struct host *host)
{
    static const int NUMBERS[SIGNAL_COUNT] = {SIGTERM, SIGINT, SIGHUP};
    for (size_t row = 0; row < SIGNAL_COUNT; row += 1) {
        (void)uv_signal_init(&host->loop, &host->signals[row]);
        host->signals[row].data = host;
        (void)uv_signal_start(&host->signals[row],
                              NUMBERS[row] == SIGHUP ? on_sighup_reload_certs : on_signal,
                              NUMBERS[row]);
    }
}

/* Makes malloc keep freed memory. Otherwise each file buffer would return to the kernel, which must zero the next. */
static void disable_malloc_trimming(void)
{
#ifdef __GLIBC__
    (void)mallopt(M_MMAP_THRESHOLD, 4 << 20);
    (void)mallopt(M_TRIM_THRESHOLD, 16 << 20);
#endif
}

/* Sizes libuv's thread pool, which reads this variable at its first use. The extra threads keep the consensus log and
 * name lookups from waiting behind the store's hashing. A value that the user has set is kept. */
static void set_thread_pool_size(void)
{
    char count[16];
    (void)snprintf(count, sizeof count, "%u", real_store_thread_count() + EXTRA_THREAD_COUNT);
    (void)setenv("UV_THREADPOOL_SIZE", count, 0);
}

/* Raises the limit on open files, since every peer and every file in transfer needs one. */
static void raise_open_file_limit(void)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        limit.rlim_cur = limit.rlim_max;
        (void)setrlimit(RLIMIT_NOFILE, &limit);
    }
}

static int open_clock_and_log(struct host *host)
{
    const struct real_host_spec *spec = host->spec;
    int error = real_clock_new(spec->alloc, &host->loop, &host->clock);
    const struct real_log_spec log = {spec->log_fd, rp_view_text(host->config.node_id),
                                      spec->log_least};
    if (error == 0) {
        host->ports.clock = real_clock_port(host->clock);
        error = real_log_new(spec->alloc, &host->loop, &log, &host->log);
    }
    if (error == 0) {
        host->unlimited_log = real_log_port(host->log);
        host->ports.log = (struct rp_log_port){host, write_log};
    }
    return error;
}

static int open_tls(struct host *host)
{
    const struct real_tls_files files = tls_files(&host->config);
    if (!host->config.is_tls_enabled) {
        return 0;
    }
    real_tls_check_cert_dates(&files, &host->ports.log);
    return real_tls_context_new(host->spec->alloc, &files, &host->tls, host->note);
}

static int listen_noop(void *state)
{
    (void)state;
    return 0;
}

/* Listens first, because creating the node needs the bound address. Nothing is accepted until the loop runs. */
static int open_net(struct host *host)
{
    const char *address = host->config.coordinator_addr;
    const struct real_net_spec spec = {rp_view_text(address), host->tls, host->ports.log};
    int error =
        report_invalid_address(host, "coordinator_addr", address,
                               real_net_new(host->spec->alloc, &host->loop, &spec, &host->net));
    if (error != 0) {
        return error;
    }
    host->ports.net = real_net_port(host->net);
    if (address[0] == '\0') {
        return 0;
    }
    error = host->ports.net.listen(host->ports.net.state);
    host->ports.net.listen = listen_noop;
    return error != 0 || host->config.advertise_addr[0] != '\0'
               ? error
               : set_advertised_address(host, "advertise_addr", address,
                                        real_net_listen_port(host->net));
}

static int open_store(struct host *host)
{
    const struct real_store_spec spec = {host->config.storage_local_path,
                                         rp_release_traits(host->spec->release), host->ports.log};
    int error = real_store_new(host->spec->alloc, &host->loop, &spec, &host->store, host->note);
    if (error == 0) {
        host->ports.store = real_store_port(host->store);
    }
    return error;
}

static int open_hasher(struct host *host)
{
    int error = rp_hasher_new(host->spec->alloc, &host->hasher);
    host->ports.hash = rp_hasher_port(host->hasher);
    return error;
}

static int open_consensus(struct host *host)
{
    char note[160];
    const struct real_consensus_spec spec = {.config = &host->config,
                                             .tls = host->tls,
                                             .log = host->ports.log,
                                             .failed = on_consensus_failed,
                                             .context = host,
                                             .second_secret = secondary_shared_secret(host),
                                             .forced_generation = host->spec->forced_generation,
                                             .traits = rp_release_traits(host->spec->release)};
    int error =
        host->config.raft_advertise_addr[0] != '\0'
            ? 0
            : set_advertised_address(host, "raft_advertise_addr", host->config.raft_bind_addr, 0);
    if (error == 0) {
        error = real_consensus_new(host->spec->alloc, &host->loop, &spec, &host->consensus);
    }
    if (error != 0) {
        return report_invalid_address(host, "raft_bind_addr", host->config.raft_bind_addr, error);
    }
    host->ports.consensus = rp_bridge_port(real_consensus_bridge(host->consensus));
    return rp_config_set_text(&host->config, rp_view_text("raft_advertise_addr"),
                              rp_view_text(real_consensus_address(host->consensus)), note);
}

/* wire.md 5.6: handles a peer that is not a replisim node. A cluster member skips it. A new node exits, since waiting
 * would not correct its seed addresses. */
static void on_non_replisim_peer(struct host *host, struct rp_view address)
{
    int address_bytes =
        address.length_bytes < ADDRESS_BYTES ? (int)address.length_bytes : ADDRESS_BYTES;
    rp_time_ns now_ns = host->ports.clock.now_ns(host->ports.clock.state);
    rp_time_ns since_ns = now_ns - host->foreign_peer_ns;
    bool is_new = !host->milestones.is_member &&
                  rp_bridge_log_end(real_consensus_bridge(host->consensus)).index == 0;
    if (is_new && host->has_met_foreign_peer && since_ns >= OTHER_SEEDS_NS) {
        host->error = RP_ERR_INVALID;
        (void)snprintf(host->note, 160,
                       "%.*s is not a replisim node, and replisim cannot join Arc's consensus; "
                       "correct the seeds",
                       address_bytes < 70 ? address_bytes : 70, (const char *)address.bytes);
        real_log_printf(&host->unlimited_log, RP_LOG_ERROR,
                        "no seed address leads to a replisim cluster: exiting");
        schedule_shutdown(host);
    } else if (!host->has_met_foreign_peer || since_ns >= REAL_MILESTONES_PAUSE_NS) {
        host->has_met_foreign_peer = true;
        host->foreign_peer_ns = now_ns;
        real_log_printf(
            &host->unlimited_log, RP_LOG_WARN,
            "not joining %.*s: it runs Arc or another program whose consensus replisim "
            "cannot speak, and a vote for this node could cost that cluster its majority",
            address_bytes, (const char *)address.bytes);
    }
}

/* Exits because a peer refused this node's data folder (behaviour.md 17). The stop is not graceful, since peers would
 * mistake our leave notice for a member's. */
static void on_data_folder_refused_by_peer(struct host *host, const struct rp_observation *seen)
{
    host->error = RP_ERR_INVALID;
    (void)snprintf(host->note, REAL_HOST_NOTE_BYTES, "refused by %.*s: %.*s",
                   (int)seen->peer_address.length_bytes, (const char *)seen->peer_address.bytes,
                   (int)seen->code.length_bytes, (const char *)seen->code.bytes);
    real_log_printf(&host->unlimited_log, RP_LOG_ERROR, "%s", host->note);
    schedule_shutdown(host);
}

static void dispatch_observation(void *context, const struct rp_observation *seen)
{
    struct host *host = context;
    real_lag_observe(&host->lag, seen);
    real_failure_log_observe(&host->refusals, seen);
    real_join_progress_log_observe(&host->milestones, seen);
    if (seen->kind == RP_SEE_JOIN_END && seen->error == RP_ERR_UNSUPPORTED) {
        on_non_replisim_peer(host, seen->peer_address);
    }
    if (seen->kind == RP_SEE_FOLDER_REFUSED) {
        on_data_folder_refused_by_peer(host, seen);
    }
    if (host->spec->around.see != NULL) {
        host->spec->around.see(host->spec->around.context, seen);
    }
    if (seen->kind == RP_SEE_CRASHED) {
        abort(); /* The modelled release panics here. */
    }
}

static int wrap_ports_with_hooks(struct host *host)
{
    const struct real_host_hooks *around = &host->spec->around;
    host->node_ports = host->ports;
    host->is_surrounded = true;
    host->node_ports.log =
        host->unlimited_log; /* no rate limit: a hook that injects faults logs each one */
    int error = around->opened == NULL
                    ? 0
                    : around->opened(around->context, &host->config, &host->node_ports);
    host->node_ports.log = host->ports.log;
    return error;
}

static const struct rp_net_events *net_events_of(const struct host *host)
{
    const struct real_host_hooks *around = &host->spec->around;
    const struct rp_net_events *events = rp_node_net_events(host->node);
    return around->net_events == NULL ? events : around->net_events(around->context, events);
}

static int refuse_force_new_cluster(const char *reason, char note_out[160])
{
    (void)snprintf(note_out, 160, "--force-new-cluster: %s", reason);
    return RP_ERR_INVALID;
}

static int start_node(struct host *host)
{
    int error = rp_node_start(host->node);
    return error == RP_ERR_NOT_FOUND && host->spec->forced_generation != 0
               ? refuse_force_new_cluster(RP_FORCE_NO_LOG_TEXT, host->note)
               : error;
}

static int open_node(struct host *host)
{
    const struct real_host_spec *spec = host->spec;
    int error = rp_entry_pool_new(spec->alloc, &host->pool);
    if (error != 0) {
        return error;
    }
    real_lag_init(&host->lag, spec->alloc, &host->node_ports.clock,
                  rp_view_text(host->config.node_id));
    host->refusals =
        (struct real_failure_log){.clock = host->node_ports.clock, .log = host->node_ports.log};
    host->observer = (struct rp_observer){.context = host, .see = dispatch_observation};
    const struct rp_node_options options = {.config = &host->config,
                                            .ports = &host->node_ports,
                                            .observer = &host->observer,
                                            .pool = host->pool,
                                            .release = spec->release,
                                            .has_clustering_license = true};
    error = rp_node_new(&options, &host->node, host->note);
    if (error == 0) {
        real_join_progress_log_begin(&host->milestones, host->node, host->config.advertise_addr,
                                     &host->ports.clock, &host->ports.consensus, host->ports.log);
        rp_node_guard_joins(host->node);
        real_net_set_event_handlers(host->net, net_events_of(host));
        rp_bridge_bind(real_consensus_bridge(host->consensus),
                       rp_node_consensus_events(host->node));
        error = start_node(host);
    }
    return error;
}

static void log_listen_addresses(const struct host *host)
{
    real_log_printf(&host->unlimited_log, RP_LOG_INFO,
                    "started: peers %s, consensus %s, control port %u", host->config.advertise_addr,
                    host->config.raft_advertise_addr,
                    host->control == NULL ? 0 : real_control_listen_port(host->control));
}

static int open_all_components(struct host *host)
{
    static int (*const STEPS[])(struct host *) = {
        set_default_node_id, open_clock_and_log, open_tls,       open_net,
        open_store,          open_hasher,        open_consensus, wrap_ports_with_hooks,
        open_node,           open_control_server};
    int error = 0;
    for (size_t row = 0; row < sizeof STEPS / sizeof STEPS[0] && error == 0; row += 1) {
        error = STEPS[row](host);
    }
    return error;
}

/* A cluster is formed only on request. If a node formed one whenever it knows no peers, a node that has lost its
 * disk would start a second cluster and accept files for it. */
static int check_can_join_or_bootstrap(const struct rp_config *config, char note_out[160])
{
    if (config->is_raft_bootstrap || config->seeds[0] != '\0' ||
        real_raft_folder_was_ever_used(config->raft_data_dir)) {
        return 0;
    }
    (void)snprintf(
        note_out, 160,
        "this node has no cluster: join one with --seeds HOST:PORT, or form one with --bootstrap");
    return RP_ERR_INVALID;
}

/* This check runs before anything is written, so that a wrong --data leaves no folder behind. */
static int check_force_new_cluster(const struct real_host_spec *spec, char note_out[160])
{
    if (!rp_release_can_force(rp_release_traits(spec->release))) {
        return refuse_force_new_cluster(RP_FORCE_NO_ABILITY_TEXT, note_out);
    }
    if (!real_raft_folder_was_ever_used(spec->config->raft_data_dir)) {
        (void)snprintf(note_out, 160, "--force-new-cluster: %.70s: " RP_FORCE_NO_LOG_TEXT,
                       spec->config->raft_data_dir);
        return RP_ERR_INVALID;
    }
    return 0;
}

/* Validates the configuration (behaviour.md 13.1, 13.2). Standalone mode is refused: without a cluster the process
 * would have nothing to do. */
static int validate_host_spec(const struct real_host_spec *spec, char note_out[160])
{
    const struct rp_traits *traits = rp_release_traits(spec->release);
    switch (rp_config_judge(spec->config, traits, true, note_out)) {
    case RP_CONFIG_RUN:
        return spec->forced_generation != 0 ? check_force_new_cluster(spec, note_out)
                                            : check_can_join_or_bootstrap(spec->config, note_out);
    case RP_CONFIG_FATAL: return RP_ERR_INVALID;
    case RP_CONFIG_STANDALONE: break;
    }
    size_t reason_bytes = strcspn(note_out, ":");
    (void)snprintf(note_out + reason_bytes, 160 - reason_bytes, ": a node cannot run standalone");
    return RP_ERR_INVALID;
}

int real_host_run(const struct real_host_spec *spec, char note_out[REAL_HOST_NOTE_BYTES])
{
    struct host host = {.spec = spec, .note = note_out};
    int error = validate_host_spec(spec, note_out);
    if (error == 0) {
        error = rp_config_copy(spec->config, &host.config);
    }
    if (error != 0) {
        return error;
    }
    (void)signal(SIGPIPE, SIG_IGN);
    raise_open_file_limit();
    disable_malloc_trimming();
    set_thread_pool_size();
    if (uv_loop_init(&host.loop) != 0) {
        rp_config_clear(&host.config);
        return RP_ERR_IO;
    }
    host.ports.alloc = spec->alloc;
    host.ports.random = real_random_pooled_port(&host.random);
    host.end = (struct rp_timer){.fire = on_shutdown_timer, .context = &host};
    install_signal_handlers(&host);
    host.error = open_all_components(&host);
    if (host.error == 0) {
        log_listen_addresses(&host);
    } else {
        close_all_components(&host);
    }
    (void)uv_run(&host.loop, UV_RUN_DEFAULT);
    (void)uv_loop_close(&host.loop);
    if (host.error == RP_ERR_IO && note_out[0] == '\0') {
        (void)snprintf(note_out, 160, "%s", host.last_error);
    }
    real_tls_context_free(host.tls);
    rp_hasher_free(host.hasher);
    rp_entry_pool_free(host.pool);
    rp_config_clear(&host.config);
    return host.error;
}
