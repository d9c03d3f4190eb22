/* A node on the real ports that has not been started: it serves and fetches, but does nothing by
 * itself. Its wall clock is frozen, its random bytes come from the golden data, and consensus is a
 * stub whose leader never changes. */
#ifndef REPLISIM_TESTS_PROTOCOL_UV_GOLDEN_NODE_H
#define REPLISIM_TESTS_PROTOCOL_UV_GOLDEN_NODE_H

#include "protocol/node/node_context.h"
#include "protocol/uv/ports/clock.h"
#include "protocol/uv/ports/net.h"
#include "protocol/uv/ports/store.h"
#include "protocol/wire/hasher.h"
#include "tests/lib/scratch.h"

struct golden_node_spec {
    enum rp_release release;
    struct rp_view node_id, cluster, secret;
    int64_t wall_unix_s;
    const char *folder; /* holds the node's files */
};

struct golden_node {
    uv_loop_t loop;
    struct real_clock *clock;
    struct rp_clock_port time; /* the real clock, which the node's clock wraps */
    rp_time_ns ahead_ns;       /* offset from the real clock; does not affect armed timers */
    int64_t wall_unix_s;
    struct real_net *net;
    struct real_store *store;
    struct rp_config config;
    struct rp_ports ports;
    struct rp_hasher *hasher;
    struct rp_entry_pool *pool;
    struct rp_observer observer;
    struct rp_node *node;
    const char *refusal; /* why the last fetch was refused, or NULL */
};

void golden_node_open(struct golden_node *golden, const struct golden_node_spec *spec);
/* Must not be called from within the loop. */
void golden_node_close(struct golden_node *golden);
/* Returns false if the node's release rejects the entry. */
bool golden_node_register_file(struct golden_node *golden, uint64_t index,
                               const struct rp_file_entry *entry);
/* Resets the nonce cache and the last refusal, because the recorded requests share a nonce. */
void golden_node_reset_nonces(struct golden_node *golden);
unsigned golden_node_listen_port(const struct golden_node *golden);

#endif
