#include "sim/live/conform/listen.h"

#include <stdlib.h>

#include "sim/live/conform/listen_internal.h"

#define TICK_NS (100 * RP_NS_PER_MS)
/* wire.md 5.2: the default heartbeat interval of nodes. */
#define HEARTBEAT_PAUSE_NS (5 * RP_NS_PER_S)

/* ---- Time ---------------------------------------------------------------------------------------- */

rp_time_ns listen_now(const struct listener *listener)
{
    return listener->spec.clock.now_ns(listener->spec.clock.state);
}

int64_t listen_unix_time_s(const struct listener *listener)
{
    const struct rp_clock_port *clock = &listener->spec.clock;
    return clock->wall_unix_ns(clock->state) / (int64_t)RP_NS_PER_S;
}

void listen_arm(struct listener *listener, struct rp_timer *timer, rp_time_ns span_ns)
{
    listener->spec.clock.arm(listener->spec.clock.state, timer, listen_now(listener) + span_ns);
}

void listen_disarm(struct listener *listener, struct rp_timer *timer)
{
    listener->spec.clock.disarm(listener->spec.clock.state, timer);
}

void listen_record_lag(struct listener *listener, rp_time_ns since_ns)
{
    const rp_time_ns now_ns = listen_now(listener);
    if (now_ns > since_ns + listener->status.lag_ns) {
        listener->status.lag_ns = now_ns - since_ns;
    }
}

/* Measures the delays of this process, and sends the heartbeats of a member. */
static void on_tick(void *context)
{
    struct listener *listener = context;
    const rp_time_ns now_ns = listen_now(listener);
    listen_record_lag(listener, listener->tick_ns);
    if (now_ns >= listener->heartbeat_ns) {
        listener->heartbeat_ns = now_ns + HEARTBEAT_PAUSE_NS;
        listen_send_heartbeat(listener);
    }
    listener->tick_ns = now_ns + TICK_NS;
    listen_arm(listener, &listener->tick_timer, TICK_NS);
}

static void on_wait_over(void *context)
{
    const struct listener *listener = context;
    listener->spec.stop(listener->spec.loop);
}

bool listen_wait(struct listener *listener, rp_time_ns span_ns)
{
    if (!listener->status.is_cancelled) {
        listen_arm(listener, &listener->wait_timer, span_ns);
        listener->spec.run(listener->spec.loop);
        listen_disarm(listener, &listener->wait_timer);
    }
    return !listener->status.is_cancelled;
}

void listen_cancel(struct listener *listener)
{
    listener->status.is_cancelled = true;
    listener->spec.stop(listener->spec.loop);
}

/* ---- Life cycle ---------------------------------------------------------------------------------- */

struct listener *listen_new(const struct listen_spec *spec)
{
    const struct conform_spec *node = spec->node;
    struct sim_proof_texts texts;
    uint8_t key[32];
    struct listener *listener = sim_calloc(1, sizeof *listener);
    listener->spec = *spec;
    listener->traits = rp_release_traits(spec->node->release);
    RP_ASSERT(listener->traits->forwarded_commands != 0);
    rp_arena_init(&listener->arena, sim_libc_alloc());
    listen_links_init(listener);
    sim_signer_init(&listener->signer, node->release, node->secret, node->cluster);
    node->port->random.fill(node->port->random.state, RP_RANDOM_NONCE, key, sizeof key);
    sim_rng_init(&listener->nonce_source, 0, "nonces", rp_view_make(key, sizeof key), 0);
    memcpy(listener->run, sim_request_draw_nonce(&listener->nonce_source, &texts).bytes,
           sizeof listener->run - 1);
    listener->wait_timer = (struct rp_timer){.fire = on_wait_over, .context = listener};
    listener->tick_timer = (struct rp_timer){.fire = on_tick, .context = listener};
    listener->tick_ns = listen_now(listener);
    listener->heartbeat_ns = RP_TIME_NEVER;
    on_tick(listener);
    return listener;
}

int listen_delete_files(struct listener *listener)
{
    for (struct listen_probe *probe = listener->probes, *next; probe != NULL; probe = next) {
        next = probe->next;
        listen_withdraw(probe);
    }
    return listen_commit(listener);
}

void listen_free(struct listener *listener)
{
    listen_disarm(listener, &listener->tick_timer);
    while (listener->links != NULL) {
        listen_link_abort(listener->links);
    }
    while (listener->probes != NULL) {
        listen_probe_free(listener->probes);
    }
    sim_signer_clear(&listener->signer);
    rp_arena_clear(&listener->arena);
    free(listener);
}

const struct rp_net_events *listen_net_events(struct listener *listener)
{
    return &listener->events;
}

struct listen_status *listen_status(struct listener *listener)
{
    return &listener->status;
}
