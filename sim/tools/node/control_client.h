/* One request to the control address of a node (protocol/uv/control/control.h), and its answer.
 *
 * The server ends the connection after each answer, so each request has its own connection. Redirects are not followed,
 * and proxies are not used. */
#ifndef REPLISIM_SIM_NODE_CONTROL_CLIENT_H
#define REPLISIM_SIM_NODE_CONTROL_CLIENT_H

#include <stdint.h>

#define LIVE_CONTROL_ADDRESS "127.0.0.1:9300"
#define LIVE_REASON_BYTES    256

struct live_request {
    const char *node; /* "host:port" */
    const char *method, *target;
    const char *authorization; /* NULL if the request is not signed */
    /* skip the Raft barrier for a new file; see protocol/uv/control/request.h */
    bool skips_barrier;
    int body_fd; /* -1 if there is no body */
    uint64_t body_bytes;
    unsigned timeout_s; /* for connecting, and for each send or receive */
    unsigned startup_s; /* how long a refused connection is retried */
};

/* Returns true if `node` has the form "host:port". */
bool live_control_is_address(const char *node);

/* Returns the body of the response, which the caller frees. Without a response it returns NULL, and writes why to
 * `reason_out`. */
char *live_control_send_request(const struct live_request *request, unsigned *status_out,
                                char reason_out[LIVE_REASON_BYTES]);

#endif
