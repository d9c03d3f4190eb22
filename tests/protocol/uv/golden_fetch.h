/* Runs a node with the real ports, which fetches from a scripted server to a disk. */
#ifndef REPLISIM_TESTS_PROTOCOL_UV_GOLDEN_FETCH_H
#define REPLISIM_TESTS_PROTOCOL_UV_GOLDEN_FETCH_H

#include "protocol/node/transfer/node_fetch.h"
#include "tests/lib/recorded_fetches.h"
#include "tests/protocol/uv/golden_node.h"

struct golden_fetching {
    struct scratch scratch;
    struct golden_node golden;
    const struct rp_traits *traits;  /* NULL until a node exists */
    struct rp_traits unbound_traits; /* the node's traits */
    uv_tcp_t listener, socket;
    uv_write_t writing;
    bool is_listening, is_socket_open;
    char room[65536];
    char address[32];
    /* The members below describe the current fetch. */
    const struct recorded_fetch *recorded;
    struct fetched *fetched;
    struct rp_hash *hash;
    struct node_fetch fetch;
    struct rp_store_request call;
    rp_store_handle writer;
    bool is_call_over, is_written, is_over;
};

/* The caller must zero `fetching` first. */
void golden_fetch_begin(struct golden_fetching *fetching);
void golden_fetch_end(struct golden_fetching *fetching);
/* Implements struct fetcher. The context is a golden_fetching. */
void golden_fetch(void *context, const struct recorded_fetch *recorded,
                  struct fetched *fetched_out);

#endif
