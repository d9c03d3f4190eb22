/* Runs the Lua modules that test a running node: those of `replisim conform` and `replisim fuzz --peer`.
 *
 * Lua decides what is sent and judges the answers. C provides the I/O and the protocol's own code (native.lua).
 *
 *   to test a server                           to test a fetch client
 *     request.lua   builds requests from steps   catalogue.lua   the fixed cases
 *     client.lua    sends them, reads answers    origin.lua      receives and checks requests
 *     setup.lua     detects wrong options        answer.lua      builds answers from steps
 *     disclosure.lua finds secrets in refusals   serving.lua     sends one answer, and runs the model on it
 *                                                probe.lua       judges one file, with the faults of faults.lua
 *   for both                                     events.lua      connections and timers
 *     steps.lua     parses steps                 launcher.lua    --client: starts it, and inspects its folder
 *     process.lua   starts the node              membership.lua  --listen: joins if that is safe, and always leaves
 *                                                listener.lua    --listen: registers files
 *                                                inspection.lua  --listen: fetches them back */
#ifndef REPLISIM_SIM_PEER_HOST_H
#define REPLISIM_SIM_PEER_HOST_H

#include <jansson.h>

#include "protocol/ports.h"
#include "protocol/release.h"
#include "protocol/uv/ports/tls.h"
#include "sim/base/builder.h"

enum peer_received { PEER_RECEIVED, PEER_ENDED, PEER_SILENT };

/* Connections to one node, time and randomness. All calls block. */
struct peer_port {
    void *state;
    int (*dial)(void *state); /* returns a connection, or a negative number with errno set */
    void (*hang_up)(void *state, int connection);
    /* Returns false if the node accepts no more bytes. */
    bool (*send)(void *state, int connection, struct rp_view bytes);
    /* ENDED means that the node closed the connection, and SILENT that `timeout_ns` expired. */
    enum peer_received (*receive)(void *state, int connection, rp_time_ns timeout_ns,
                                  uint8_t *buffer, size_t buffer_bytes, size_t *length_out);
    void (*pause)(void *state, rp_time_ns span_ns);
    rp_time_ns (*now_ns)(void *state);
    int64_t (*wall_unix_s)(void *state);
    struct rp_random_port random;
    int (*dial_narrow)(void *state); /* like `dial`, with small buffers */
    /* Makes `hang_up` reset the connection. May be NULL. */
    void (*prepare_reset)(void *state, int connection);
};

/* All pointers are borrowed. */
struct peer_spec {
    const struct peer_port *ports; /* to the node under test, and then to each of --voters */
    enum rp_release release;
    struct rp_view secret, cluster;     /* Lua never sees the secret */
    const struct real_tls_context *tls; /* for the listener; NULL for plain TCP */
    const char *tls_host;               /* the node's certificate must be for this host */
    struct peer_process *process;       /* NULL without --pid or a command */

    /* Prints an error or a notice at once, since leaving the cluster may delay the result by seconds. */
    bool (*warn)(const char *format, ...) __attribute__((format(printf, 1, 2)));
    void (*on_progress)(json_t *progress); /* may be NULL */
    bool (*is_interrupted)(void);          /* may be NULL */
};

/* Calls `function` of the module sim.tools.peer.MODULE, and returns its result, which the caller owns. `options` becomes
 * native.options. Returns NULL, with a message in `error_out`, if the module has a bug. */
json_t *peer_run(const struct peer_spec *spec, const char *module, const char *function,
                 json_t *options, struct sim_builder *error_out);

#endif
