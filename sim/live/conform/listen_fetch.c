#include "sim/live/conform/listen_internal.h"

#define VERIFY_TIMEOUT_NS (10 * RP_NS_PER_S)

/* ---- The fetch client ---------------------------------------------------------------------------- */

/* The body is not stored, but compared with the file. */
static void take_body(struct listen_fetch *fetch, struct rp_view bytes)
{
    const uint8_t *correct = fetch->probe->content->bytes + fetch->end_bytes;
    RP_ASSERT(bytes.length_bytes <= fetch->probe->test.size_bytes - fetch->end_bytes);
    for (size_t at = 0; at < bytes.length_bytes && fetch->clean_bytes == SIZE_MAX; at++) {
        if (bytes.bytes[at] != correct[at]) {
            fetch->clean_bytes = fetch->end_bytes + at;
        }
    }
    fetch->end_bytes += bytes.length_bytes;
}

static void perform_action(struct listen_fetch *fetch, const struct rp_fetch_action *action)
{
    struct rp_fetch_event event = {.now_ns = listen_now(fetch->probe->listener),
                                   .taken_bytes = action->chunk.length_bytes};
    if (action->kind == RP_FETCH_DO_SEND) {
        if (fetch->link != NULL) {
            listen_link_send(fetch->link, rp_chunk_view(action->chunk));
        }
        event.kind = RP_FETCH_EV_SENT;
        rp_fetch_client_step(fetch->client, &event);
    } else if (action->kind == RP_FETCH_DO_APPEND) {
        take_body(fetch, rp_chunk_view(action->chunk));
        event.kind = RP_FETCH_EV_SUNK;
        rp_fetch_client_step(fetch->client, &event);
    } else if (action->kind == RP_FETCH_DO_FINISH) {
        fetch->class = action->class;
        fetch->is_over = true;
    }
}

void listen_fetch_step(struct listen_fetch *fetch, struct rp_fetch_event event)
{
    struct rp_fetch_action action;
    event.now_ns = listen_now(fetch->probe->listener);
    event.wall_unix_s = listen_unix_time_s(fetch->probe->listener);
    rp_fetch_client_step(fetch->client, &event);
    while (rp_fetch_client_next(fetch->client, &action)) {
        perform_action(fetch, &action);
    }
}

void listen_fetch_init(struct listen_fetch *fetch, const struct listen_probe *probe, size_t offset)
{
    struct listener *listener = probe->listener;
    struct sim_proof_texts texts;
    *fetch = (struct listen_fetch){.probe = probe,
                                   .began_ns = listen_now(listener),
                                   .end_bytes = offset,
                                   .clean_bytes = SIZE_MAX};
    sim_must_succeed(listener->spec.hash.open(listener->spec.hash.state, &fetch->hash));
    if (offset > 0) {
        rp_hash_begin(fetch->hash);
        rp_hash_update(fetch->hash, rp_chunk_slice(rp_chunk_of(probe->content), 0, offset));
    }
    const struct rp_fetch_request request = {
        .traits = listener->traits,
        .auth = listener->signer.auth,
        .hash = fetch->hash,
        .node_id = rp_view_text(CONFORM_NODE_ID),
        .cluster = listener->spec.node->cluster,
        .path = rp_view_text(probe->path),
        .sha256 = rp_view_make(probe->sha256, RP_SHA256_HEX),
        .size_bytes = (int64_t)probe->test.size_bytes,
        .nonce = sim_request_draw_nonce(&listener->nonce_source, &texts),
        .addressee = listen_peer_id(listener),
        .byte_offset = (int64_t)offset,
        .is_prefix_hashed = offset > 0,
        .fetch_timeout_ns = LISTEN_FETCH_LIMIT_NS,
    };
    sim_must_succeed(rp_fetch_client_new(&request, sim_libc_alloc(), &fetch->client));
    listen_fetch_step(fetch, (struct rp_fetch_event){.kind = RP_FETCH_EV_START});
}

void listen_fetch_clear(struct listen_fetch *fetch)
{
    rp_fetch_client_free(fetch->client);
    rp_hash_close(fetch->hash);
}

/* ---- Does the node have the file? ---------------------------------------------------------------- */

static void step_verification(struct listen_link *link, struct rp_fetch_event event)
{
    struct listen_fetch *fetch = link->state;
    listen_fetch_step(fetch, event);
    if (fetch->is_over) {
        listen_probe_on_verified(link->probe, fetch);
        listen_link_close(link);
    }
}

static void on_connected(struct listen_link *link)
{
    step_verification(link, (struct rp_fetch_event){.kind = RP_FETCH_EV_CONNECTED});
}

static void on_received(struct listen_link *link, struct rp_chunk chunk)
{
    step_verification(link, (struct rp_fetch_event){.kind = RP_FETCH_EV_RECEIVED, .chunk = chunk});
}

static void on_closed_or_timed_out(struct listen_link *link)
{
    step_verification(link, (struct rp_fetch_event){.kind = RP_FETCH_EV_CANCEL});
}

static void clear_verification(void *state)
{
    listen_fetch_clear(state);
}

void listen_verify(struct listen_probe *probe)
{
    static const struct listen_link_type VERIFY = {on_connected, on_received,
                                                   on_closed_or_timed_out, on_closed_or_timed_out,
                                                   clear_verification};
    struct listen_fetch *fetch = sim_calloc(1, sizeof *fetch);
    listen_fetch_init(fetch, probe, 0);
    fetch->link = listen_link_dial(probe->listener, &VERIFY, fetch);
    fetch->link->probe = probe;
    listen_arm(probe->listener, &fetch->link->timer, VERIFY_TIMEOUT_NS);
}
