/* Private declarations of the control HTTP server: its connections and their uploads. */
#ifndef REPLISIM_PROTOCOL_UV_CONTROL_CONTROL_INTERNAL_H
#define REPLISIM_PROTOCOL_UV_CONTROL_CONTROL_INTERNAL_H

#include "protocol/uv/control/control.h"
#include "protocol/uv/control/http.h"
#include "protocol/uv/ports/net.h"
#include "protocol/wire/nonce_cache.h"

struct control_upload;

struct control_conn {
    struct real_control *control;
    rp_conn id;
    struct rp_buffer head;         /* the received part of the request's head */
    struct rp_buffer text;         /* the response, which `answer` points into */
    struct rp_chunk answer;        /* the unsent part of the response */
    struct control_upload *upload; /* frees itself; NULL if there is none */
    rp_time_ns active_ns;          /* when bytes last moved */
    struct control_conn *previous, *next;
};

struct real_control {
    const struct rp_alloc *alloc;
    uv_loop_t *loop;
    struct real_control_options spec; /* its texts are owned */
    char *secret, *second_secret, *cluster_name;
    struct real_net *net;
    struct rp_net_port port;
    struct rp_nonce_cache *nonces;
    struct rp_timer timer;
    struct control_conn *conns;
    struct control_upload *uploads;
};

/* Sends the HTTP response and closes the connection. */
void control_send_response(struct control_conn *conn, unsigned status, const char *type,
                           struct rp_view body);
/* Answers with the body {"error":"..."}. */
void control_send_error(struct control_conn *conn, unsigned status, const char *text);

/* ---- Signed requests (control_flush.c) ---------------------------------------------------------- */

/* A signed flush or delete request, from its HTTP header until its response. */
struct control_upload {
    struct real_control *control;
    struct control_conn *conn; /* NULL once it has closed */
    struct control_upload *previous, *next;
    uint64_t length_bytes, written_bytes;
    struct rp_hash *hash;
    struct rp_chunk chunk; /* being written; owned reference */
    struct rp_store_request call;
    bool is_writing; /* `call` is in flight */
    bool is_with_host;
    int error; /* the error to report in the response */
    struct real_request request;
    char path[]; /* the request points to this copy */
};

/* Begins a request whose signature is valid. Returns false if no body is expected; the connection may be gone then. */
RP_MUST_USE bool control_upload_begin(struct control_conn *conn, struct rp_view path,
                                      const struct real_control_signed_fields *order,
                                      bool is_delete);
/* Takes a piece of the body; the connection is paused until it is written. */
void control_upload_receive_chunk(struct control_upload *upload, struct rp_chunk chunk);
/* Reports that the connection is gone. An upload that was not yet submitted to the node is dropped. */
void control_upload_on_disconnect(struct control_upload *upload);
/* Frees the upload without calling a port. */
void control_upload_free(struct control_upload *upload);

#endif
