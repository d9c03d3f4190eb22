/* The subset of HTTP/1.1 that the control address speaks: one request per connection, with a body of known length.
 *
 * This module does no I/O. A server that closes the connection after its answer needs neither chunks nor keep-alive,
 * and clients such as curl, Prometheus and Kubernetes need no more. */
#ifndef REPLISIM_PROTOCOL_UV_CONTROL_HTTP_H
#define REPLISIM_PROTOCOL_UV_CONTROL_HTTP_H

#include "protocol/base/buffer.h"

#define REAL_HTTP_HEAD_BYTES_MAX 8192u

/* A parsed request head. Its views point into the received bytes. */
struct real_http_head {
    struct rp_view method, target, authorization;
    struct rp_view path;   /* the target without its query string and trailing slash */
    uint64_t length_bytes; /* the body's length */
    bool is_awaited;       /* the client waits for "100 Continue" before it sends the body */
    bool skips_barrier;    /* "Replisim-Barrier: skip" (request.h) */
    size_t head_bytes;     /* the offset of the body */
};

enum real_http_verdict {
    REAL_HTTP_MORE, /* the head is not complete */
    REAL_HTTP_READY,
    REAL_HTTP_BAD,       /* 400 */
    REAL_HTTP_TOO_LARGE, /* 431 */
    REAL_HTTP_NO_LENGTH  /* 411: the body is chunked */
};
/* Parses all bytes that have arrived so far. */
enum real_http_verdict real_http_parse_head(struct rp_view bytes, struct real_http_head *head_out);

/* Decodes percent-encoding such as "a%20b". Errors: RP_ERR_SYNTAX, RP_ERR_TOO_LARGE, RP_ERR_NOMEM. */
RP_MUST_USE int real_http_percent_decode(struct rp_view text, struct rp_buffer *out);
/* Percent-encodes all bytes but letters, digits and "-._~/". Errors: RP_ERR_TOO_LARGE, RP_ERR_NOMEM. */
RP_MUST_USE int real_http_percent_encode(struct rp_view text, struct rp_buffer *out);

/* Appends a whole response; the body is its last part. Errors: RP_ERR_TOO_LARGE, RP_ERR_NOMEM. */
RP_MUST_USE int real_http_write_response(struct rp_buffer *out, unsigned status, const char *type,
                                         struct rp_view body);
#define REAL_HTTP_CONTINUE "HTTP/1.1 100 Continue\r\n\r\n"

#endif
