#include "sim/live/conform/sockets/listener.h"

#include <signal.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/address.h"
#include "protocol/uv/ports/clock.h"
#include "protocol/uv/ports/net.h"
#include "protocol/uv/ports/random.h"
#include "protocol/wire/hasher.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"

#define ADDRESS_BYTES   (REAL_HOST_BYTES + 16)
#define VOTER_COUNT_MAX 64

static const int SIGNALS[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
#define SIGNAL_COUNT (sizeof SIGNALS / sizeof SIGNALS[0])

/* The node under test, or one of --voters. */
struct cluster_member {
    char address[ADDRESS_BYTES];
    struct conform_peer peer;
    struct conform_port port;
    struct conform_spec spec;
    struct conform_session *session;  /* owned */
    char node_id[CONFORM_NOTE_BYTES]; /* empty if the member is down */
};

struct listener_run {
    const struct conform_listen_options *options;
    struct cluster_member members[1 + VOTER_COUNT_MAX]; /* the first is the node under test */
    size_t member_count;
    uv_loop_t loop;
    uv_signal_t signals[SIGNAL_COUNT];
    struct real_clock *clock;
    struct real_net *net;
    struct rp_hasher *hasher;
    struct listener *listener; /* NULL before and after the test */
    int (*test)(struct listener *listener, void *context);
    void *context;
};

/* ---- The majority --------------------------------------------------------------------------------- */

/* Errors: RP_ERR_NOMEM, or RP_ERR_IO after printing an error. */
static int add_member(struct listener_run *run, const struct conform_spec *spec,
                      struct rp_view address, bool is_own)
{
    char note[CONFORM_NOTE_BYTES];
    if (run->member_count > VOTER_COUNT_MAX || address.length_bytes >= ADDRESS_BYTES) {
        run->options->on_message("--voters: takes at most %d addresses of %d characters",
                                 VOTER_COUNT_MAX, (int)ADDRESS_BYTES - 1);
        return RP_ERR_IO;
    }
    struct cluster_member *member = &run->members[run->member_count++];
    (void)snprintf(member->address, sizeof member->address, "%.*s", (int)address.length_bytes,
                   (const char *)address.bytes);
    if (conform_peer_resolve(member->address, is_own, getaddrinfo, &member->peer, note) !=
        CONFORM_PEER_FOUND) {
        run->options->on_message("--voters \"%s\": %s", member->address, note);
        return RP_ERR_IO;
    }
    member->peer.tls = run->options->peer->tls;
    if (run->member_count == 1) {
        /* The certificate is for the host that the user named, not for its numeric address. */
        memcpy(member->peer.host, run->options->peer->host, sizeof member->peer.host);
    }
    member->port = conform_peer_io_interface(&member->peer);
    member->spec = *spec;
    member->spec.port = &member->port;
    member->session = conform_session_new(&member->spec);
    return conform_query_node_id(member->session, member->node_id);
}

static bool is_voters_option_none(const struct conform_listen_options *options)
{
    return options->voters != NULL && strcmp(options->voters, "none") == 0;
}

static int add_members(struct listener_run *run, const struct conform_spec *spec,
                       const struct conform_listen_options *options)
{
    int error = add_member(run, spec, rp_view_text(options->peer_address), options->is_own);
    const char *rest = is_voters_option_none(options) ? NULL : options->voters;
    while (error == 0 && rest != NULL) {
        rest += strspn(rest, " ");
        size_t length = strcspn(rest, ",");
        error = add_member(run, spec, rp_view_make(rest, length), options->is_own);
        rest = rest[length] == '\0' ? NULL : rest + length + 1;
    }
    return error;
}

/* Detects a node that is listed twice, since several addresses may lead to the same node. */
static bool is_duplicate_member(const struct listener_run *run, size_t index)
{
    const struct cluster_member *member = &run->members[index];
    for (size_t i = 0; i < index; i++) {
        if (strcmp(run->members[i].address, member->address) == 0 ||
            (member->node_id[0] != '\0' && strcmp(run->members[i].node_id, member->node_id) == 0)) {
            return true;
        }
    }
    return false;
}

/* Checks that the healthy voters keep a quorum after the suite joins. Returns false after printing an error. */
static bool keeps_quorum_after_join(const struct listener_run *run)
{
    size_t voter_count = 0, up_count = 0;
    for (size_t i = 0; i < run->member_count; i++) {
        if (!is_duplicate_member(run, i)) {
            voter_count += 1;
            up_count += run->members[i].node_id[0] != '\0';
        }
    }
    size_t majority_count = (voter_count + 1) / 2 + 1;
    if (up_count >= majority_count) {
        return true;
    }
    struct sim_builder text = {0};
    sim_builder_format(&text,
                       "--listen: not joining, since the cluster would lose its majority: "
                       "with the suite it has %zu voters and needs %zu healthy ones, but has %zu",
                       voter_count + 1, majority_count, up_count);
    for (size_t i = 0; i < run->member_count; i++) {
        if (run->members[i].node_id[0] == '\0') {
            sim_builder_format(&text,
                               "\n  %s does not answer a heartbeat; if it is up, check --release",
                               run->members[i].address);
        }
    }
    run->options->on_message("%s", text.bytes);
    sim_builder_clear(&text);
    return false;
}

/* Checks that joining cannot cost the cluster its quorum. The user must name the voters with --voters, because only a
 * node that has already joined can list the members. Errors: RP_ERR_NOMEM, or RP_ERR_IO after printing an error. */
static int check_join_is_safe(struct listener_run *run,
                              const struct conform_listen_options *options)
{
    enum conform_vote vote = CONFORM_VOTE_UNKNOWN;
    int error = conform_query_voter_status(run->members[0].session, &vote);
    if (error != 0 || vote == CONFORM_VOTE_NONE ||
        (vote == CONFORM_VOTE_UNKNOWN && is_voters_option_none(options))) {
        return error;
    }
    if (run->member_count > 1) {
        return keeps_quorum_after_join(run) ? 0 : RP_ERR_IO;
    }
    bool is_arc = vote == CONFORM_VOTE_GIVEN;
    run->options->on_message(
        "--listen: not joining, since the cluster could lose its majority: "
        "%s %s the suite a vote, which it never casts. One of these is needed:\n"
        "  - at least 2 healthy voters, and --voters with the addresses of all voters\n"
        "  - Arc 26.09.2 or later, where only writers vote, and --release arc-26.09%s",
        options->peer_name, is_arc ? "is an Arc before 26.09.2, and would give" : "may give",
        is_arc ? "" : "\n  - a node that gives a compactor no vote, and --voters none");
    return RP_ERR_IO;
}

/* Only the leader removes a member, and leadership may have moved, so every voter gets the leave notice. */
static void send_leave_notices(const struct listener_run *run)
{
    for (size_t i = 0; i < run->member_count; i++) {
        const struct cluster_member *member = &run->members[i];
        if (!is_duplicate_member(run, i) && !conform_send_leave_notice(member->session) &&
            member->node_id[0] != '\0') {
            run->options->on_message("%s did not take the leave notice. If its cluster still "
                                     "lists " CONFORM_NODE_ID ", remove that member (Arc: DELETE "
                                     "/api/v1/cluster/nodes/" CONFORM_NODE_ID ")",
                                     member->address);
        }
    }
}

/* ---- Events --------------------------------------------------------------------------------------- */

static void run_events(void *loop)
{
    (void)uv_run(loop, UV_RUN_DEFAULT);
}

static void stop_events(void *loop)
{
    uv_stop(loop);
}

/* Further signals are ignored: every step of the clean-up has a time limit. */
static void on_signal(uv_signal_t *handle, int number)
{
    struct listener_run *run = handle->data;
    (void)number;
    if (run->listener != NULL && !listen_status(run->listener)->is_cancelled) {
        run->options->on_message("interrupted; leaving the cluster");
        listen_cancel(run->listener);
    }
}

/* The network layer logs why it cannot listen, or why a TLS handshake failed. */
static void on_log(void *state, enum rp_log_level level, struct rp_view text)
{
    const struct listener_run *run = state;
    (void)level;
    run->options->on_message("--listen: %.*s", (int)text.length_bytes, (const char *)text.bytes);
}

/* ---- The run -------------------------------------------------------------------------------------- */

/* Does not handle SIGHUP if it is already ignored, as under nohup. */
static void install_signal_handlers(struct listener_run *run)
{
    for (size_t i = 0; i < SIGNAL_COUNT; i++) {
        struct sigaction former;
        (void)uv_signal_init(&run->loop, &run->signals[i]);
        run->signals[i].data = run;
        if (SIGNALS[i] != SIGHUP || sigaction(SIGHUP, NULL, &former) != 0 ||
            former.sa_handler != SIG_IGN) {
            (void)uv_signal_start(&run->signals[i], on_signal, SIGNALS[i]);
        }
    }
}

/* Blocks signals while leaving the cluster, since they would interrupt the waits for the leave notices. */
static void leave_cluster_and_close_signals(struct listener_run *run)
{
    sigset_t blocked, former;
    (void)sigemptyset(&blocked);
    for (size_t i = 0; i < SIGNAL_COUNT; i++) {
        (void)sigaddset(&blocked, SIGNALS[i]);
    }
    (void)pthread_sigmask(SIG_BLOCK, &blocked, &former);
    send_leave_notices(run);
    (void)pthread_sigmask(SIG_SETMASK, &former, NULL);
    for (size_t i = 0; i < SIGNAL_COUNT; i++) {
        uv_close((uv_handle_t *)&run->signals[i], NULL);
    }
}

static int run_test(struct listener_run *run, const struct listen_spec *spec)
{
    run->listener = listen_new(spec);
    install_signal_handlers(run);
    real_net_set_event_handlers(run->net, listen_net_events(run->listener));
    int error = run->test(run->listener, run->context);
    if (error == RP_ERR_NOT_LEADER) {
        run->options->on_message("--listen needs the node that leads the cluster: name %s instead",
                                 listen_status(run->listener)->note);
        error = RP_ERR_IO;
    }
    if (listen_delete_files(run->listener) != 0) {
        run->options->on_message("%s did not delete the test files. Its manifest may still list "
                                 "files below replisim_conform/",
                                 run->options->peer_name);
    }
    listen_free(run->listener);
    run->listener = NULL;
    leave_cluster_and_close_signals(run);
    return error;
}

static int listen_and_check(struct listener_run *run, const struct conform_spec *spec)
{
    const struct conform_listen_options *options = run->options;
    struct listen_spec listen_spec = {
        .node = spec,
        .peer_address = rp_view_text(options->peer_address),
        .net = real_net_port(run->net),
        .clock = real_clock_port(run->clock),
        .hash = rp_hasher_port(run->hasher),
        .loop = &run->loop,
        .run = run_events,
        .stop = stop_events,
    };
    int error = listen_spec.net.listen(listen_spec.net.state);
    if (error == 0) {
        error = check_join_is_safe(run, options);
    }
    if (error == 0) {
        /* Advertise the host that the user gave, with the port that was actually bound. */
        const char *given = options->own_address;
        char address[ADDRESS_BYTES];
        (void)snprintf(address, sizeof address, "%.*s:%u", (int)(strrchr(given, ':') - given),
                       given, real_net_listen_port(run->net));
        listen_spec.own_address = rp_view_text(address);
        error = run_test(run, &listen_spec);
    }
    return error;
}

static int run_loop(struct listener_run *run, const struct conform_spec *spec)
{
    const struct rp_alloc *alloc = sim_libc_alloc();
    const struct real_net_spec net = {.listen_address = rp_view_text(run->options->own_address),
                                      .tls = run->options->peer->tls,
                                      .log = {run, on_log}};
    (void)signal(SIGPIPE, SIG_IGN);
    if (uv_loop_init(&run->loop) != 0) {
        return RP_ERR_NOMEM;
    }
    sim_must_succeed(rp_hasher_new(alloc, &run->hasher));
    sim_must_succeed(real_clock_new(alloc, &run->loop, &run->clock));
    int error = real_net_new(alloc, &run->loop, &net, &run->net);
    if (error == 0) {
        real_net_set_tls_host(run->net, run->options->peer->host);
        error = listen_and_check(run, spec);
        real_net_close(run->net);
    }
    real_clock_close(run->clock);
    (void)uv_run(&run->loop, UV_RUN_DEFAULT);
    (void)uv_loop_close(&run->loop);
    rp_hasher_free(run->hasher);
    return error;
}

int conform_listen_on_socket(const struct conform_spec *spec,
                             const struct conform_listen_options *options,
                             int (*test)(struct listener *listener, void *context), void *context)
{
    struct listener_run run = {.options = options, .test = test, .context = context};
    int error = add_members(&run, spec, options);
    if (error == 0) {
        error = run_loop(&run, spec);
    }
    for (size_t i = 0; i < run.member_count; i++) {
        conform_session_free(run.members[i].session);
        conform_peer_clear(&run.members[i].peer);
    }
    return error;
}
