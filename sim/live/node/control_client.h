/* One request to the control address of a node (protocol/uv/control/control.h), and its answer.
 *
 * The server ends the connection after each answer, so a request is a connection: nothing is kept open, no redirect is
 * followed and no proxy asked. */
#ifndef REPLISIM_SIM_LIVE_NODE_CONTROL_CLIENT_H
#define REPLISIM_SIM_LIVE_NODE_CONTROL_CLIENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define LIVE_CONTROL_ADDRESS "127.0.0.1:9300"
#define LIVE_REASON_BYTES    256

struct cli_request {
    const char *node; /* "host:port" */
    const char *method, *target;
    const char *authorization; /* NULL: not signed */
    bool skips_barrier;        /* protocol/uv/control/request.h */
    int body_fd;               /* -1: none */
    uint64_t body_bytes;
    unsigned patience_s; /* for each step */
    unsigned startup_s;  /* how long a refused connection is retried */
};

struct cli_response {
    unsigned status;
    char *text, *body; /* owned; the body is the end of the text, terminated */
};
void cli_response_clear(struct cli_response *response);

/* Returns true if `node` has the form "host:port". */
bool cli_control_is_address(const char *node);

/* False: `note_out` says why there is no answer. */
bool cli_control_ask(const struct cli_request *request, struct cli_response *response_out,
                     char note_out[256]);

#endif
