#include "protocol/uv/control/control.h"

#include <openssl/crypto.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/limits.h"
#include "protocol/uv/control/control_internal.h"
#include "protocol/uv/ports/log.h"

#define ANSWER_BYTES_MAX (UINT32_C(16) << 20)
#define NONCES_MAX       100000u
#define WATCH_NS         (5 * RP_NS_PER_S)
#define FLUSH_PATH       "/flush/"
#define DELETE_PATH      "/delete/"
#define NEXT_PAGE        "/manifest?after="

/* ---- Connections ------------------------------------------------------------------------------- */

static struct control_conn *find_connection(struct real_control *control, rp_conn id)
{
    struct control_conn *conn = control->conns;
    while (conn != NULL && conn->id != id) {
        conn = conn->next;
    }
    return conn;
}

/* Forgets a connection that the network has closed, or is about to close. */
static void free_connection(struct control_conn *conn)
{
    struct real_control *control = conn->control;
    RP_LIST_REMOVE(control->conns, conn);
    if (conn->upload != NULL) {
        control_upload_on_disconnect(conn->upload);
    }
    rp_block_release(conn->answer.block);
    rp_buffer_clear(&conn->head);
    rp_buffer_clear(&conn->text);
    rp_release(control->alloc, conn);
}

static void abort_connection(struct control_conn *conn)
{
    conn->control->port.abort(conn->control->port.state, conn->id);
    free_connection(conn);
}

static void on_idle_check_timer(void *context)
{
    struct real_control *control = context;
    const struct rp_clock_port *clock = &control->spec.clock;
    rp_time_ns now_ns = clock->now_ns(clock->state);
    for (struct control_conn *conn = control->conns, *next; conn != NULL; conn = next) {
        next = conn->next;
        /* While a body is being written or the host is working on it, the client is waiting and is not idle. */
        bool is_busy =
            conn->upload != NULL && (conn->upload->is_writing || conn->upload->is_with_host);
        if (!is_busy && now_ns - conn->active_ns > REAL_CONTROL_IDLE_NS) {
            abort_connection(conn);
        }
    }
    if (control->conns != NULL) {
        clock->arm(clock->state, &control->timer, now_ns + WATCH_NS);
    }
}

static void on_accepted(void *context, rp_conn id)
{
    struct real_control *control = context;
    const struct rp_clock_port *clock = &control->spec.clock;
    struct control_conn *conn = rp_allocate_zeroed(control->alloc, sizeof *conn);
    if (conn == NULL) {
        control->port.abort(control->port.state, id);
        return;
    }
    conn->control = control;
    conn->id = id;
    conn->active_ns = clock->now_ns(clock->state);
    rp_buffer_init(&conn->head, control->alloc, REAL_HTTP_HEAD_BYTES_MAX);
    rp_buffer_init(&conn->text, control->alloc, ANSWER_BYTES_MAX);
    RP_LIST_ADD(control->conns, conn);
    if (!rp_timer_is_armed(&control->timer)) {
        clock->arm(clock->state, &control->timer, conn->active_ns + WATCH_NS);
    }
}

/* ---- Answers ----------------------------------------------------------------------------------- */

static bool begins_with(struct rp_view text, const char *beginning)
{
    size_t length = strlen(beginning);
    return text.length_bytes > length && memcmp(text.bytes, beginning, length) == 0;
}

/* HAProxy's health checks use OPTIONS by default. */
static bool is_read_only(const struct real_http_head *head)
{
    return rp_view_is(head->method, "GET") || rp_view_is(head->method, "HEAD") ||
           rp_view_is(head->method, "OPTIONS");
}

static void send_rest_of_response(struct control_conn *conn)
{
    struct rp_net_port *port = &conn->control->port;
    size_t taken = port->send(port->state, conn->id, conn->answer);
    conn->answer = rp_chunk_slice(conn->answer, taken, conn->answer.length_bytes - taken);
    if (conn->answer.length_bytes == 0) {
        port->close(port->state, conn->id);
        free_connection(conn);
    }
}

void control_send_response(struct control_conn *conn, unsigned status, const char *type,
                           struct rp_view body)
{
    struct rp_buffer text;
    rp_buffer_init(&text, conn->control->alloc, ANSWER_BYTES_MAX + 256);
    int error = real_http_write_response(&text, status, type, body);
    if (error == 0) {
        text.length_bytes -=
            begins_with(rp_buffer_view(&conn->head), "HEAD ") ? body.length_bytes : 0;
        error = rp_block_copy(conn->control->alloc, rp_buffer_view(&text), &conn->answer.block);
    }
    rp_buffer_clear(&text);
    if (error != 0) {
        abort_connection(conn);
        return;
    }
    conn->answer = rp_chunk_of(conn->answer.block);
    send_rest_of_response(conn);
}

/* Logs why a request was refused, because the client may be a script that discards the response. */
static void log_refusal(const struct control_conn *conn, const char *cause)
{
    struct real_http_head head;
    if (real_http_parse_head(rp_buffer_view(&conn->head), &head) == REAL_HTTP_READY &&
        !is_read_only(&head)) {
        real_log_printf(&conn->control->spec.log, RP_LOG_WARN,
                        "control request %.*s %.*s failed: %s", REAL_LOG_VIEW(head.method),
                        REAL_LOG_VIEW(head.path), cause);
    }
}

void control_send_error(struct control_conn *conn, unsigned status, const char *text)
{
    char body[256];
    log_refusal(conn, text);
    int length = snprintf(body, sizeof body, "{\"error\":\"%s\"}\n", text);
    control_send_response(conn, status, "application/json", rp_view_make(body, (size_t)length));
}

/* ---- Requests ---------------------------------------------------------------------------------- */

static void respond_with_callback_output(struct control_conn *conn,
                                         int (*write)(void *context, struct rp_buffer *out),
                                         const char *type)
{
    int error = write(conn->control->spec.host.context, &conn->text);
    if (error != 0) {
        control_send_error(conn, 500, rp_strerror(error));
        return;
    }
    control_send_response(conn, 200, type, rp_buffer_view(&conn->text));
}

static void answer_readiness(struct control_conn *conn, bool is_ready)
{
    control_send_response(conn, is_ready ? 200 : 503, "text/plain",
                          rp_view_text(is_ready ? "ready\n" : "not ready\n"));
}

static void handle_get_request(struct control_conn *conn, struct rp_view target)
{
    const struct real_control_callbacks *host = &conn->control->spec.host;
    if (rp_view_is(target, "/healthz") || rp_view_is(target, "/health")) {
        control_send_response(conn, 200, "text/plain", rp_view_text("ok\n"));
    } else if (rp_view_is(target, "/readyz")) {
        answer_readiness(conn, host->is_ready(host->context));
    } else if (rp_view_is(target, "/ready")) {
        answer_readiness(conn, !host->is_stopping(host->context));
    } else if (rp_view_is(target, "/metrics")) {
        respond_with_callback_output(conn, host->write_metrics, "text/plain; version=0.0.4");
    } else if (rp_view_is(target, "/status")) {
        respond_with_callback_output(conn, host->write_status, "application/json");
    } else {
        control_send_error(
            conn, 404, "not found: use /healthz, /readyz, /health, /ready, /metrics or /status");
    }
}

/* wire.md 8.10: checks the signature with both secrets, whichever signed. Errors: as real_control_verify_signature. */
static int verify_request_signature(const struct real_control *control, struct rp_view header,
                                    int64_t now_unix_s, struct real_control_signed_fields *order)
{
    const struct real_control_key first = {control->spec.secret, control->spec.cluster_name};
    const struct real_control_key second = {control->spec.second_secret,
                                            control->spec.cluster_name};
    const int first_error = real_control_verify_signature(&first, header, now_unix_s, order);
    const int second_error = real_control_verify_signature(&second, header, now_unix_s, order);
    return first_error == RP_ERR_AUTH ? second_error : first_error;
}

/* Returns why the request is refused, or NULL if its signature is valid and it is not a replay. */
static const char *authorization_error(struct control_conn *conn, const struct real_http_head *head,
                                       struct real_control_signed_fields *order)
{
    struct real_control *control = conn->control;
    const struct rp_clock_port *clock = &control->spec.clock;
    int64_t now_unix_s = clock->wall_unix_ns(clock->state) / (int64_t)RP_NS_PER_S;
    *order = (struct real_control_signed_fields){
        .method = head->method, .target = head->target, .length_bytes = head->length_bytes};
    int error = verify_request_signature(control, head->authorization, now_unix_s, order);
    if (error == RP_ERR_TIME) {
        return "the clocks are more than five minutes apart";
    }
    if (error != 0) {
        return "not signed with the secret of this cluster";
    }
    if (is_read_only(head)) {
        return NULL; /* A replay changes nothing, and frequent polls must not fill the nonce cache. */
    }
    /* A retry may reuse its nonce with a new timestamp. The manifest lets only one of those requests take effect. */
    char time[24];
    (void)snprintf(time, sizeof time, "%lld", (long long)order->time_unix_s);
    const enum rp_nonce_verdict verdict =
        rp_nonce_cache_track(control->nonces, RP_AUTH_FORWARD, rp_view_text(time), order->nonce,
                             order->time_unix_s, clock->now_ns(clock->state), now_unix_s);
    return verdict == RP_NONCE_FRESH ? NULL
           : verdict == RP_NONCE_STALE
               ? "this node's clock was set back, so it cannot rule out that this is a replay"
               : "this request was sent before";
}

static void send_100_continue(struct control_conn *conn)
{
    struct rp_net_port *port = &conn->control->port;
    struct rp_block *block = NULL;
    if (rp_block_copy(conn->control->alloc, rp_view_text(REAL_HTTP_CONTINUE), &block) == 0) {
        (void)port->send(port->state, conn->id,
                         rp_chunk_of(block)); /* the send buffer is still empty, so this fits */
        rp_block_release(block);
    }
}

static void handle_signed_request(struct control_conn *conn, const struct real_http_head *head)
{
    struct real_control_signed_fields order;
    bool is_delete = begins_with(head->target, DELETE_PATH);
    size_t prefix = strlen(is_delete ? DELETE_PATH : FLUSH_PATH);
    const char *reason = authorization_error(conn, head, &order);
    if (reason != NULL) {
        control_send_error(conn, 403, reason);
        return;
    }
    struct rp_view target =
        rp_view_make(head->target.bytes + prefix, head->target.length_bytes - prefix);
    if (real_http_percent_decode(target, &conn->text) != 0) {
        control_send_error(conn, 400, "invalid percent-encoding in the path");
        return;
    }
    if (control_upload_begin(conn, rp_buffer_view(&conn->text), &order, is_delete)) {
        conn->upload->request.skips_barrier = head->skips_barrier;
        if (head->is_awaited) {
            send_100_continue(conn);
        }
    }
}

/* An upload holds up to three file descriptors, and must leave some for probes and for consensus. */
static bool is_upload_limit_reached(const struct real_control *control)
{
    size_t count = 0;
    for (const struct control_upload *upload = control->uploads; upload != NULL;
         upload = upload->next) {
        count += 1;
    }
    return count >= REAL_CONTROL_UPLOADS_MAX ||
           count >= real_net_idle_connections_max(control->net);
}

static void send_manifest_page(struct control_conn *conn, struct rp_view target)
{
    const struct real_control_callbacks *host = &conn->control->spec.host;
    const size_t prefix = begins_with(target, NEXT_PAGE) ? strlen(NEXT_PAGE) : target.length_bytes;
    struct rp_buffer after;
    rp_buffer_init(&after, conn->control->alloc, REAL_HTTP_HEAD_BYTES_MAX);
    if (real_http_percent_decode(rp_view_make(target.bytes + prefix, target.length_bytes - prefix),
                                 &after) != 0) {
        control_send_error(conn, 400, "invalid percent-encoding in the path");
    } else if (host->write_manifest(host->context, rp_buffer_view(&after), &conn->text) != 0) {
        control_send_error(conn, 500, "out of memory");
    } else {
        control_send_response(conn, 200, "application/json", rp_buffer_view(&conn->text));
    }
    rp_buffer_clear(&after);
}

static void handle_manifest_or_scrub(struct control_conn *conn, const struct real_http_head *head)
{
    const struct real_control_callbacks *host = &conn->control->spec.host;
    struct real_control_signed_fields order;
    const char *reason = authorization_error(conn, head, &order);
    if (reason != NULL) {
        control_send_error(conn, 403, reason);
    } else if (is_read_only(head)) {
        send_manifest_page(conn, head->target);
    } else {
        host->scrub(host->context);
        control_send_response(conn, 200, "application/json", rp_view_text("{}\n"));
    }
}

static void dispatch_request(struct control_conn *conn, const struct real_http_head *head)
{
    if ((is_read_only(head) && rp_view_is(head->path, "/manifest")) ||
        (rp_view_is(head->method, "POST") && rp_view_is(head->path, "/scrub"))) {
        handle_manifest_or_scrub(conn, head);
    } else if (is_read_only(head)) {
        handle_get_request(conn, head->path);
    } else if (is_upload_limit_reached(conn->control)) {
        control_send_error(conn, 503, "too many concurrent uploads");
    } else if (rp_view_is(head->method, "POST") &&
               (begins_with(head->target, FLUSH_PATH) || begins_with(head->target, DELETE_PATH))) {
        handle_signed_request(conn, head);
    } else {
        control_send_error(conn, 405, "use GET, or POST to /flush/PATH, /delete/PATH or /scrub");
    }
}

/* Consumes the request's head, which may end in the middle of the chunk. */
static void receive_request_head(struct control_conn *conn, struct rp_chunk chunk)
{
    struct real_http_head head;
    struct real_control *control = conn->control;
    size_t former = conn->head.length_bytes, room = REAL_HTTP_HEAD_BYTES_MAX - former;
    size_t taken = chunk.length_bytes < room ? chunk.length_bytes : room;
    if (rp_buffer_append(&conn->head, rp_view_make(rp_chunk_view(chunk).bytes, taken)) != 0) {
        abort_connection(conn);
        return;
    }
    rp_conn id = conn->id;
    switch (real_http_parse_head(rp_buffer_view(&conn->head), &head)) {
    case REAL_HTTP_MORE: return;
    case REAL_HTTP_READY: dispatch_request(conn, &head); break;
    case REAL_HTTP_BAD: control_send_error(conn, 400, "this is not an HTTP/1.x request"); return;
    case REAL_HTTP_TOO_LARGE: control_send_error(conn, 431, "the header is too long"); return;
    case REAL_HTTP_NO_LENGTH:
        control_send_error(conn, 411, "the body needs a Content-Length");
        return;
    }
    conn = find_connection(control, id); /* the connection may have been closed by now */
    size_t begun = head.head_bytes - former;
    if (conn != NULL && conn->upload != NULL && chunk.length_bytes > begun) {
        control_upload_receive_chunk(conn->upload,
                                     rp_chunk_slice(chunk, begun, chunk.length_bytes - begun));
    }
}

static void on_received(void *context, rp_conn id, struct rp_chunk chunk)
{
    struct real_control *control = context;
    struct control_conn *conn = find_connection(control, id);
    if (conn == NULL) {
        return;
    }
    conn->active_ns = control->spec.clock.now_ns(control->spec.clock.state);
    if (conn->upload != NULL) {
        control_upload_receive_chunk(conn->upload, chunk);
    } else if (conn->answer.length_bytes == 0) {
        receive_request_head(conn, chunk);
    }
}

static void on_writable(void *context, rp_conn id)
{
    struct real_control *control = context;
    struct control_conn *conn = find_connection(control, id);
    if (conn != NULL && conn->answer.length_bytes > 0) {
        conn->active_ns = control->spec.clock.now_ns(control->spec.clock.state);
        send_rest_of_response(conn);
    }
}

/* A client may half-close the connection after sending its request, and still gets the response. */
static void on_connection_ended(void *context, rp_conn id, int error)
{
    struct control_conn *conn = find_connection(context, id);
    if (conn == NULL) {
        return;
    }
    if (error != 0) {
        free_connection(conn);
    } else if (conn->answer.length_bytes == 0 &&
               (conn->upload == NULL || conn->upload->written_bytes < conn->upload->length_bytes)) {
        abort_connection(conn);
    }
}

/* ---- Creation and shutdown --------------------------------------------------------------------- */

static void free_control(struct real_control *control)
{
    if (control->secret != NULL) {
        OPENSSL_cleanse(control->secret, control->spec.secret.length_bytes);
    }
    if (control->second_secret != NULL) {
        OPENSSL_cleanse(control->second_secret, control->spec.second_secret.length_bytes);
    }
    rp_nonce_cache_free(control->nonces);
    rp_release(control->alloc, control->second_secret);
    rp_release(control->alloc, control->secret);
    rp_release(control->alloc, control->cluster_name);
    rp_release(control->alloc, control);
}

static char *copy_to_owned_string(const struct rp_alloc *alloc, struct rp_view *text)
{
    char *bytes = rp_allocate(alloc, text->length_bytes + 1);
    if (bytes != NULL) {
        rp_view_copy(bytes, *text);
        bytes[text->length_bytes] = '\0';
        *text = rp_view_make(bytes, text->length_bytes);
    }
    return bytes;
}

static int init_secrets_and_network(struct real_control *control)
{
    struct real_control_options *spec = &control->spec;
    control->secret = copy_to_owned_string(control->alloc, &spec->secret);
    control->second_secret = copy_to_owned_string(control->alloc, &spec->second_secret);
    control->cluster_name = copy_to_owned_string(control->alloc, &spec->cluster_name);
    if (control->secret == NULL || control->second_secret == NULL ||
        control->cluster_name == NULL) {
        return RP_ERR_NOMEM;
    }
    const struct real_net_spec net = {.listen_address = spec->address, .log = spec->log};
    int error = rp_nonce_cache_new(rp_release_traits(RP_RELEASE_CURRENT), control->alloc,
                                   NONCES_MAX, &control->nonces);
    return error != 0 ? error : real_net_new(control->alloc, control->loop, &net, &control->net);
}

int real_control_new(const struct rp_alloc *alloc, uv_loop_t *loop,
                     const struct real_control_options *spec, struct real_control **control_out)
{
    struct real_control *control = rp_allocate_zeroed(alloc, sizeof *control);
    if (control == NULL) {
        return RP_ERR_NOMEM;
    }
    control->alloc = alloc;
    control->loop = loop;
    control->spec = *spec;
    control->timer.fire = on_idle_check_timer;
    control->timer.context = control;
    int error = init_secrets_and_network(control);
    if (error == 0) {
        const struct rp_net_events events = {.context = control,
                                             .accepted = on_accepted,
                                             .received = on_received,
                                             .writable = on_writable,
                                             .ended = on_connection_ended};
        real_net_set_event_handlers(control->net, &events);
        control->port = real_net_port(control->net);
        error = control->port.listen(control->port.state);
    }
    if (error != 0) {
        real_control_close(control);
        return error;
    }
    *control_out = control;
    return 0;
}

unsigned real_control_listen_port(const struct real_control *control)
{
    return real_net_listen_port(control->net);
}

void real_control_close(struct real_control *control)
{
    while (control->uploads != NULL) {
        control_upload_free(control->uploads);
    }
    while (control->conns != NULL) {
        abort_connection(control->conns);
    }
    if (control->net != NULL) {
        real_net_close(control->net);
    }
    control->spec.clock.disarm(control->spec.clock.state, &control->timer);
    free_control(control);
}
