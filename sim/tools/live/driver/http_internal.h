/* One exchange with an HTTP/1.0 server on loopback: sends a request, and receives until the server closes the
 * connection. runtime.lua formats and parses the messages. */
#ifndef REPLISIM_SIM_LIVE_DRIVER_HTTP_INTERNAL_H
#define REPLISIM_SIM_LIVE_DRIVER_HTTP_INTERNAL_H

#include <uv.h>

#include "sim/base/builder.h"

struct http_exchange {
    struct sim_builder response;
    const char *error; /* NULL, or a constant text that says why there is no response */

    /* The remaining members are private. */
    int socket;
    struct rp_view unsent;
    uv_poll_t poll;
    void (*done)(void *context);
    void *context;
};

/* Begins an exchange, which borrows `request`. Unless `error` is set at once, `done` is called from the loop. */
struct http_exchange *http_begin(uv_loop_t *loop, const char *address, struct rp_view request,
                                 void (*done)(void *context), void *context);
/* Blocks until the exchange is over, without running the loop or calling `done`. The deadline is a uv_hrtime. */
void http_wait(struct http_exchange *exchange, rp_time_ns deadline_ns);
/* Cancels the exchange if it is not over. Accepts NULL. */
void http_free(struct http_exchange *exchange);

#endif
