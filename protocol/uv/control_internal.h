/* Private to the control address: a connection, and the body that comes over it. */
#ifndef REPLISIM_PROTOCOL_UV_CONTROL_INTERNAL_H
#define REPLISIM_PROTOCOL_UV_CONTROL_INTERNAL_H

#include "protocol/uv/control.h"
#include "protocol/uv/http.h"
#include "protocol/uv/net.h"
#include "protocol/wire/nonce_cache.h"

struct control_upload;

struct control_conn {
    struct real_control *control;
    rp_conn id;
    struct rp_buffer head;         /* what came of the request's head */
    struct rp_buffer text;         /* the answer, which `answer` lends */
    struct rp_chunk answer;        /* what is still to be sent */
    struct control_upload *upload; /* owned by itself; NULL: none, or it is over */
    rp_time_ns active_ns;          /* when something moved last */
    struct control_conn *next;
};

struct real_control {
    const struct rp_alloc *alloc;
    uv_loop_t *loop;
    struct real_control_spec spec; /* its texts are owned */
    char *folder, *secret, *second_secret, *cluster_name;
    struct real_net *net;
    struct rp_net_port port;
    struct rp_nonce_cache *nonces;
    struct rp_timer timer;
    struct control_conn *conns;
    struct control_upload *uploads;
    bool is_closed; /* it goes with its last upload */
};

/* Sends the answer and closes. */
void control_answer(struct control_conn *conn, unsigned status, const char *type,
                    struct rp_view body);
/* {"error":"..."} */
void control_refuse(struct control_conn *conn, unsigned status, const char *text);
void control_free_if_over(struct real_control *control);

/* ---- Bodies (control_flush.c) ------------------------------------------------------------------- */

/* A file on its way: from the connection into a file without a name, and from there into the node, which reads a body
 * more than once. */
struct control_upload {
    struct real_control *control;
    struct control_conn *conn; /* NULL: it is gone */
    struct control_upload *next;
    int fd;
    uint64_t length_bytes, written_bytes;
    char claimed[RP_SHA256_HEX]; /* the signed hash */
    struct rp_hash *hash;
    struct rp_chunk chunk; /* being written; owned reference */
    uv_fs_t write;
    bool is_writing, is_with_host;
    struct rp_flush_request request;
    char path[]; /* which the request lends */
};

/* Begins to take the body of a signed order. The answer comes when the host has it, or refuses it. False: no body is
 * awaited, and the connection may be gone. */
RP_MUST_USE bool control_upload_begin(struct control_conn *conn, struct rp_view path,
                                      const struct real_control_order *order);
/* A piece of the body; the connection is paused until it is written. */
void control_upload_take(struct control_upload *upload, struct rp_chunk chunk);
/* The connection is gone: what the host has not got yet is dropped. */
void control_upload_leave(struct control_upload *upload);
/* The host has forgotten it. */
void control_upload_abandon(struct control_upload *upload);

#endif
