/* The clock port of a real process: CLOCK_MONOTONIC and CLOCK_REALTIME, and many timers on one libuv timer.
 *
 * libuv counts milliseconds, so a timer fires up to 2 ms late, and never early. Armed timers are kept in a heap:
 * arming and disarming take about a microsecond with 100,000 timers, and no allocation per timer. */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_CLOCK_H
#define REPLISIM_PROTOCOL_UV_PORTS_CLOCK_H

#include <uv.h>

#include "protocol/ports.h"

struct real_clock;

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int real_clock_new(const struct rp_alloc *alloc, uv_loop_t *loop,
                               struct real_clock **clock_out);
/* The port is valid until the loop runs again after real_clock_close. */
struct rp_clock_port real_clock_port(struct real_clock *clock);
/* Disarms all timers permanently, so their owners may be freed. The clock is freed later, by the event loop. */
void real_clock_close(struct real_clock *clock);

#endif
