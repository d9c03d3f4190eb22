/* The little of HTTP/1.1 that the control address speaks: one request a connection, and its body with a length.
 *
 * Pure: bytes in, bytes out. Who closes the connection after the answer needs neither chunks nor keep-alive, and
 * clients such as curl, Prometheus and Kubernetes ask for no more. */
#ifndef REPLISIM_PROTOCOL_UV_CONTROL_HTTP_H
#define REPLISIM_PROTOCOL_UV_CONTROL_HTTP_H

#include "protocol/base/buffer.h"

#define REAL_HTTP_HEAD_BYTES_MAX 8192u

/* Views into the bytes that were read. */
struct real_http_head {
    struct rp_view method, target, authorization;
    struct rp_view path;   /* the target without its query string and trailing slash */
    uint64_t length_bytes; /* of the body */
    bool is_awaited;       /* the client waits for "100 Continue" before it sends the body */
    bool skips_barrier;    /* "Replisim-Barrier: skip" (request.h) */
    size_t head_bytes;     /* behind which the body begins */
};

enum real_http_verdict {
    REAL_HTTP_MORE, /* the head is not complete */
    REAL_HTTP_READY,
    REAL_HTTP_BAD,       /* 400 */
    REAL_HTTP_TOO_LARGE, /* 431 */
    REAL_HTTP_NO_LENGTH  /* 411: a body in chunks */
};
/* Of all bytes that came so far. */
enum real_http_verdict real_http_read(struct rp_view bytes, struct real_http_head *head_out);

/* "a%20b" as it is meant. Errors: RP_ERR_SYNTAX, RP_ERR_TOO_LARGE, RP_ERR_NOMEM. */
RP_MUST_USE int real_http_decode(struct rp_view text, struct rp_buffer *out);
/* All but letters, digits and "-._~/" as "%20". Errors: RP_ERR_TOO_LARGE, RP_ERR_NOMEM. */
RP_MUST_USE int real_http_encode(struct rp_view text, struct rp_buffer *out);

/* Appends a whole response; the body is its last part. Errors: RP_ERR_TOO_LARGE, RP_ERR_NOMEM. */
RP_MUST_USE int real_http_answer(struct rp_buffer *out, unsigned status, const char *type,
                                 struct rp_view body);
#define REAL_HTTP_CONTINUE "HTTP/1.1 100 Continue\r\n\r\n"

#endif
