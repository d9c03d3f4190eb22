#include <stdlib.h>

#include "sim/live/conform/listen_internal.h"

#define CHECK_TIMEOUT_NS (10 * RP_NS_PER_S)

/* A fetch of a test file from the node under test, which verifies that the node stored the right bytes. */
struct verification_fetch {
    struct listen_probe *probe;
    struct rp_fetch_client *client;
    struct rp_hash *hash;
    enum rp_fetch_class class;
    bool is_over;
};

/* Performs an action of the fetch client. The body is not stored; the client only hashes it. */
static void perform_fetch_action(struct listen_link *link, const struct rp_fetch_action *action)
{
    struct verification_fetch *check = link->state;
    struct rp_fetch_event event = {.now_ns = listen_now(link->listener),
                                   .taken_bytes = action->chunk.length_bytes};
    if (action->kind == RP_FETCH_DO_SEND) {
        listen_link_send(link, rp_chunk_view(action->chunk));
        event.kind = RP_FETCH_EV_SENT;
        rp_fetch_client_step(check->client, &event);
    } else if (action->kind == RP_FETCH_DO_APPEND) {
        event.kind = RP_FETCH_EV_SUNK;
        rp_fetch_client_step(check->client, &event);
    } else if (action->kind == RP_FETCH_DO_FINISH) {
        check->class = action->class;
        check->is_over = true;
    }
}

static void step_fetch_client(struct listen_link *link, struct rp_fetch_event event)
{
    struct verification_fetch *check = link->state;
    struct rp_fetch_action action;
    event.now_ns = listen_now(link->listener);
    event.wall_unix_s = listen_unix_time_s(link->listener);
    rp_fetch_client_step(check->client, &event);
    while (rp_fetch_client_next(check->client, &action)) {
        perform_fetch_action(link, &action);
    }
}

/* Closes the connection and reports the result of the fetch to the probe. */
static void close_and_report_fetch_result(struct listen_link *link)
{
    struct verification_fetch *check = link->state;
    struct listen_probe *probe = check->probe;
    enum rp_fetch_class class = check->class;
    listen_link_close(link);
    listen_probe_on_file_verified(probe, class);
}

static void on_connected(struct listen_link *link)
{
    step_fetch_client(link, (struct rp_fetch_event){.kind = RP_FETCH_EV_CONNECTED});
}

static void on_received(struct listen_link *link, struct rp_chunk chunk)
{
    const struct verification_fetch *check = link->state;
    step_fetch_client(link, (struct rp_fetch_event){.kind = RP_FETCH_EV_RECEIVED, .chunk = chunk});
    if (check->is_over) {
        close_and_report_fetch_result(link);
    }
}

/* Handles a connection that the node closed, or a timeout. */
static void on_closed_or_timed_out(struct listen_link *link)
{
    step_fetch_client(link, (struct rp_fetch_event){.kind = RP_FETCH_EV_CANCEL});
    close_and_report_fetch_result(link);
}

static void clear_verification_fetch(void *state)
{
    struct verification_fetch *check = state;
    rp_fetch_client_free(check->client);
    rp_hash_close(check->hash);
}

static const struct listen_link_type CHECK = {on_connected, on_received, on_closed_or_timed_out,
                                              on_closed_or_timed_out, clear_verification_fetch};

void listen_verify_node_has_file(struct listen_probe *probe)
{
    struct conform_listener *listener = probe->listener;
    struct verification_fetch *check = sim_calloc(1, sizeof *check);
    char nonce[RP_NONCE_HEX];
    sim_must_succeed(listener->spec.hash.open(listener->spec.hash.state, &check->hash));
    const struct rp_fetch_request request = {
        .traits = listener->traits,
        .auth = listener->auth,
        .hash = check->hash,
        .node_id = rp_view_text(CONFORM_NODE_ID),
        .cluster = listener->spec.cluster,
        .path = rp_view_text(probe->path),
        .sha256 = rp_view_make(probe->sha256, RP_SHA256_HEX),
        .size_bytes = LISTEN_FILE_SIZE,
        .nonce = conform_generate_nonce(&listener->spec.random, nonce),
        .addressee = listen_peer_id(listener),
        .fetch_timeout_ns = CHECK_TIMEOUT_NS,
    };
    if (rp_fetch_client_new(&request, sim_libc_alloc(), &check->client) != 0) {
        clear_verification_fetch(check);
        free(check);
        listen_end_run(listener, RP_ERR_NOMEM);
        return;
    }
    check->probe = probe;
    check->class = RP_FETCH_CLASS_CANCELLED;
    struct listen_link *link = listen_link_dial(listener, &CHECK, check);
    step_fetch_client(link, (struct rp_fetch_event){.kind = RP_FETCH_EV_START});
    listen_link_arm_timer(link, CHECK_TIMEOUT_NS);
}
