/* The log port of a real process: one JSON object a line, for example
 *
 *     {"time":"2026-04-11T14:03:22.123456789Z","level":"warn","node":"reader-1","text":"no peer has db/a.parquet"}
 *
 * A reader that is slow or stopped never holds the node up: lines wait in a bounded buffer. When that is full, newer
 * lines are dropped, and the next one that is written says how many. */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_LOG_H
#define REPLISIM_PROTOCOL_UV_PORTS_LOG_H

#include <uv.h>

#include "protocol/ports.h"

#define REAL_LOG_WAITING_BYTES_MAX 262144u
#define REAL_LOG_BURST_COUNT       10u
#define REAL_LOG_REPEAT_MS         30000u

struct real_log;

struct real_log_spec {
    int fd;                  /* borrowed and maybe shared, so its flags are not changed */
    struct rp_view node_id;  /* borrowed */
    enum rp_log_level least; /* lower levels are not written */
};

/* Errors: RP_ERR_NOMEM. The host must ignore SIGPIPE. */
RP_MUST_USE int real_log_new(const struct rp_alloc *alloc, uv_loop_t *loop,
                             const struct real_log_spec *spec, struct real_log **log_out);
/* The port is valid until the loop runs again after real_log_close. */
struct rp_log_port real_log_port(struct real_log *log);
/* Like real_log_port, but limits the warnings and errors of each kind to REAL_LOG_BURST_COUNT, and then to one per
 * REAL_LOG_REPEAT_MS. The next line of the kind counts the omitted ones in the field "suppressed". A kind is the first
 * two words of the text and its cause: what follows the last ": ", without digits. So one fault does not hide another. */
struct rp_log_port real_log_rate_limited_port(struct real_log *log);
/* Writes the buffered lines that fit without blocking. The log is freed later, by the event loop. */
void real_log_close(struct real_log *log);

/* Formats a line for any log port, whose `write` may be NULL. */
__attribute__((format(printf, 3, 4))) void
real_log_printf(const struct rp_log_port *port, enum rp_log_level level, const char *format, ...);
/* The arguments of "%.*s" for a view. A long one is cut, so that the cause at the end of the line fits. */
#define REAL_LOG_VIEW(view)                                                                        \
    (int)((view).length_bytes < 300 ? (view).length_bytes : 300),                                  \
        (view).length_bytes == 0 ? "" : (const char *)(view).bytes

#endif
