/* The control address of a real process: how an operator, a probe or a database talks with a node.
 *
 *     GET  /healthz      200 while the process answers
 *     GET  /readyz       200 when the node is ready, else 503
 *     GET  /health       as /healthz, under Arc's name
 *     GET  /ready        as in Arc: 200 until the node is asked to stop, even during catch-up
 *     GET  /metrics      for Prometheus
 *     GET  /status       the metrics and the peers, as JSON
 *     GET  /manifest     a page of the file manifest, as JSON; signed, since paths are not public
 *     POST /scrub        verifies all local files now; signed
 *     POST /flush/PATH   a file that the database produced; signed (control_auth.h)
 *     POST /delete/PATH  deletes a file from the cluster; signed, without a body
 *
 * HEAD and OPTIONS are answered like GET, and query strings are ignored. Idle connections never keep a request out
 * (net.h). The protocol is plain HTTP, on loopback unless the configuration says otherwise. The host's callbacks
 * provide the responses; this module does not access the node. */
#ifndef REPLISIM_PROTOCOL_UV_CONTROL_CONTROL_H
#define REPLISIM_PROTOCOL_UV_CONTROL_CONTROL_H

#include <uv.h>

#include "protocol/ports.h"
#include "protocol/uv/control/control_auth.h"
#include "protocol/uv/control/request.h"

/* Concurrent uploads; fewer if the process may open few files. Further ones get 503. */
#define REAL_CONTROL_UPLOADS_MAX 64u
/* A client that neither sends nor receives anything for this long is disconnected. */
#define REAL_CONTROL_IDLE_NS (30 * RP_NS_PER_S)

struct real_control_callbacks {
    void *context;
    bool (*is_ready)(void *context);
    bool (*is_stopping)(void *context);
    /* Errors: RP_ERR_NOMEM, RP_ERR_TOO_LARGE. */
    int (*write_metrics)(void *context, struct rp_buffer *out);
    int (*write_status)(void *context, struct rp_buffer *out);
    /* Works like real_request_run. The body of a flush is staged in the store, and `has_sha256` is set. */
    void (*run)(void *context, struct real_request *request);
    /* Works like rp_node_write_failed. */
    bool (*write_failed)(void *context, int error, uint64_t size_bytes);
    /* Works like real_manifest_write. */
    int (*write_manifest)(void *context, struct rp_view after_path, struct rp_buffer *out);
    /* Works like rp_node_scrub. */
    void (*scrub)(void *context);
};

struct real_control_options {
    struct rp_view address;              /* "host:port", copied; port 0: any */
    struct rp_view secret, cluster_name; /* borrowed */
    struct rp_view second_secret;        /* borrowed; also accepted; may be empty */
    struct real_control_callbacks host;  /* copied */
    bool is_reader;                      /* a reader refuses flushes and deletions */
    struct rp_store_port store;          /* the node's store */
    struct rp_clock_port clock;
    struct rp_hash_port hash;
    struct rp_log_port log;
};

struct real_control;

/* Starts to listen. Errors: RP_ERR_NOMEM, RP_ERR_INVALID (the address), RP_ERR_IO (it is taken; the log says more). */
RP_MUST_USE int real_control_new(const struct rp_alloc *alloc, uv_loop_t *loop,
                                 const struct real_control_options *spec,
                                 struct real_control **control_out);
unsigned real_control_listen_port(const struct real_control *control);
/* Frees the object and its open requests. The host must close its node, clock, store and consensus before the loop runs
 * again. The next start removes bodies that are still staged. */
void real_control_close(struct real_control *control);

#endif
