#include "protocol/uv/control/control.h"

#include <stdio.h>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/limits.h"
#include "protocol/registration/partition.h"
#include "protocol/uv/control/http.h"
#include "protocol/uv/ports/log.h"
#include "protocol/uv/ports/net.h"
#include "protocol/wire/nonce_cache.h"

#define ANSWER_BYTES_MAX (UINT32_C(16) << 20)
#define NONCES_MAX       100000u
#define WATCH_NS         (5 * RP_NS_PER_S)
#define FLUSH_PATH       "/flush/"
#define DELETE_PATH      "/delete/"
#define NEXT_PAGE        "/manifest?after="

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

struct real_control {
    const struct rp_alloc *alloc;
    struct real_control_options spec;
    struct real_net *net;
    struct rp_net_port port;
    struct rp_nonce_cache *nonces;
    struct rp_timer timer;
    struct control_conn *conns;
    struct control_upload *uploads;
};

static void abandon_upload(struct control_upload *upload);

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
        abandon_upload(conn->upload);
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

/* Sends the HTTP response and closes the connection. */
static void send_response(struct control_conn *conn, unsigned status, const char *type,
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

/* Answers with the body {"error":"..."}. */
static void send_error(struct control_conn *conn, unsigned status, const char *text)
{
    char body[256];
    log_refusal(conn, text);
    int length = snprintf(body, sizeof body, "{\"error\":\"%s\"}\n", text);
    send_response(conn, status, "application/json", rp_view_make(body, (size_t)length));
}

/* ---- Uploads ------------------------------------------------------------------------------------ */

/* The body of a flush goes straight into a staging object of the store, which the node publishes, so a file needs its
 * size on the disk once. A deletion has no body and writes no file. */

/* The HTTP status for each error. A client may repeat a request after 503. */
static const struct {
    int error;
    unsigned status;
    const char *text; /* NULL selects the error's own text */
} REFUSALS[] = {
    {RP_ERR_AUTH, 400, "the body does not match the signature"},
    {RP_ERR_INVALID, 400, "the path is too long, or cannot be stored on this disk"},
    {RP_ERR_NOT_FOUND, 404, "the path is not in the manifest"},
    {RP_ERR_OVERTAKEN, 409, "this request was sent before, and has taken effect"},
    {RP_ERR_NO_LEADER, 503, "the node has no leader, or the leader does not answer"},
    {RP_ERR_TIMEOUT, 503,
     "the leader has not confirmed a change of this path in time, or no peer has a second copy"},
    {RP_ERR_FULL, 503,
     "the node is checking its data folder, or too many files are waiting to be registered"},
    {RP_ERR_BUSY, 503, "the node is freeing space, or is receiving the same request"},
    {RP_ERR_STOPPED, 503, "the node is stopping"},
    {RP_ERR_IO, 500, "I/O error on the node's volume: its log names the file and the cause"},
    {RP_ERR_NO_SPACE, 507, NULL},
};

static void respond_with_error(struct control_conn *conn, int error)
{
    unsigned status = 500;
    const char *text = NULL;
    for (size_t row = 0; row < sizeof REFUSALS / sizeof REFUSALS[0]; row += 1) {
        if (REFUSALS[row].error == error) {
            status = REFUSALS[row].status;
            text = REFUSALS[row].text;
        }
    }
    send_error(conn, status, text != NULL ? text : rp_strerror(error));
}

/* Frees the upload without calling a port. */
static void free_upload(struct control_upload *upload)
{
    struct real_control *control = upload->control;
    RP_LIST_REMOVE(control->uploads, upload);
    if (upload->conn != NULL) {
        upload->conn->upload = NULL;
    }
    rp_block_release(upload->chunk.block);
    rp_hash_close(upload->hash);
    rp_release(control->alloc, upload);
}

static void respond_and_free_upload(struct control_upload *upload)
{
    struct control_conn *conn = upload->conn;
    const struct real_request *request = &upload->request;
    const int error = upload->error;
    char body[160] = "{\"deleted\":true}\n";
    if (!request->is_delete) {
        (void)snprintf(body, sizeof body,
                       "{\"sha256\":\"%.*s\",\"size_bytes\":%llu,\"replaced\":%s}\n", RP_SHA256_HEX,
                       request->file.sha256, (unsigned long long)upload->length_bytes,
                       request->has_found_file ? "true" : "false");
    }
    free_upload(upload);
    if (conn != NULL && error != 0) {
        respond_with_error(conn, error);
    } else if (conn != NULL) {
        send_response(conn, 200, "application/json", rp_view_text(body));
    }
}

static struct rp_store_request *begin_store_request(struct control_upload *upload,
                                                    void (*done)(struct rp_store_request *call,
                                                                 int error))
{
    upload->is_writing = true;
    upload->call = (struct rp_store_request){.done = done, .context = upload, .hash = upload->hash};
    return &upload->call;
}

static void on_staging_file_discarded(struct rp_store_request *call, int error)
{
    (void)error;
    respond_and_free_upload(call->context);
}

/* Responds, after removing from the disk any body that the node has not taken. */
static void discard_staged_and_respond(struct control_upload *upload, int error)
{
    const struct rp_store_port *store = &upload->control->spec.store;
    upload->error = error;
    if (upload->request.file.staged == 0) {
        respond_and_free_upload(upload);
        return;
    }
    store->stage_discard(store->state, begin_store_request(upload, on_staging_file_discarded),
                         upload->request.file.staged);
}

/* ---- The body of an upload ---------------------------------------------------------------------- */

static void on_request_done(struct real_request *request, int error)
{
    discard_staged_and_respond(request->context, error);
}

static void verify_hash_and_submit(struct control_upload *upload)
{
    const struct real_control_callbacks *host = &upload->control->spec.host;
    char sha256[RP_SHA256_HEX];
    rp_hash_finish(upload->hash, sha256);
    if (memcmp(upload->request.file.sha256, sha256, RP_SHA256_HEX) != 0) {
        discard_staged_and_respond(upload, RP_ERR_AUTH);
        return;
    }
    upload->is_with_host = true;
    host->run(host->context, &upload->request);
}

static void on_body_chunk_written(struct rp_store_request *call, int error);

/* Continues after a store call: writes more, submits the complete body, resumes reading, or fails the upload. */
static void continue_upload(struct control_upload *upload, int error)
{
    struct real_control *control = upload->control;
    const struct rp_store_port *store = &control->spec.store;
    upload->is_writing = false;
    if ((error == RP_ERR_NO_SPACE || error == RP_ERR_IO) &&
        control->spec.host.write_failed(control->spec.host.context, error, upload->length_bytes)) {
        discard_staged_and_respond(upload, RP_ERR_BUSY);
    } else if (error != 0 || upload->conn == NULL) {
        discard_staged_and_respond(upload, error);
    } else if (upload->chunk.length_bytes > 0) {
        store->stage_write(store->state, begin_store_request(upload, on_body_chunk_written),
                           upload->request.file.staged, upload->chunk);
    } else if (upload->written_bytes == upload->length_bytes) {
        verify_hash_and_submit(upload);
    } else {
        rp_block_release(upload->chunk.block);
        upload->chunk = (struct rp_chunk){.block = NULL};
        upload->conn->active_ns = control->spec.clock.now_ns(control->spec.clock.state);
        control->port.pause(control->port.state, upload->conn->id, false);
    }
}

static void on_body_chunk_written(struct rp_store_request *call, int error)
{
    struct control_upload *upload = call->context;
    size_t taken_bytes = error == 0 ? call->taken_bytes : 0;
    rp_hash_update(upload->hash, rp_chunk_slice(upload->chunk, 0, taken_bytes));
    upload->written_bytes += taken_bytes;
    upload->chunk =
        rp_chunk_slice(upload->chunk, taken_bytes, upload->chunk.length_bytes - taken_bytes);
    continue_upload(upload, error);
}

static void on_staging_file_opened(struct rp_store_request *call, int error)
{
    struct control_upload *upload = call->context;
    upload->request.file.staged = error == 0 ? call->handle : 0;
    continue_upload(upload, error);
}

/* Takes a piece of the body; the connection is paused until it is written. */
static void receive_body(struct control_upload *upload, struct rp_chunk chunk)
{
    struct control_conn *conn = upload->conn;
    uint64_t left = upload->length_bytes - upload->written_bytes;
    if (upload->chunk.block != NULL || upload->error != 0 || left == 0) {
        return; /* bytes after the body, or after a failure */
    }
    upload->chunk =
        rp_chunk_slice(chunk, 0, chunk.length_bytes < left ? chunk.length_bytes : (size_t)left);
    (void)rp_block_retain(chunk.block);
    conn->control->port.pause(conn->control->port.state, conn->id, true);
    if (!upload->is_writing) {
        continue_upload(upload, 0);
    }
}

/* Drops an upload whose connection is gone, unless it was already submitted to the node. */
static void abandon_upload(struct control_upload *upload)
{
    upload->conn = NULL;
    if (!upload->is_writing && !upload->is_with_host) {
        discard_staged_and_respond(upload, RP_ERR_CLOSED);
    }
}

/* ---- The head of an upload ---------------------------------------------------------------------- */

static struct control_upload *new_upload(struct control_conn *conn, struct rp_view path,
                                         const struct real_control_signed_fields *order,
                                         bool is_delete)
{
    struct real_control *control = conn->control;
    const struct rp_hash_port *hash = &control->spec.hash;
    struct rp_partition partition = {0};
    struct control_upload *upload =
        rp_allocate_zeroed(control->alloc, sizeof *upload + path.length_bytes);
    if (upload == NULL || hash->open(hash->state, &upload->hash) != 0) {
        rp_release(control->alloc, upload);
        return NULL;
    }
    rp_hash_begin(upload->hash);
    memcpy(upload->path, path.bytes, path.length_bytes);
    path = rp_view_make(upload->path, path.length_bytes);
    (void)rp_partition_parse_path(path, &partition);
    upload->request = (struct real_request){.done = on_request_done,
                                            .context = upload,
                                            .is_delete = is_delete,
                                            .file = {.path = path,
                                                     .database = partition.database,
                                                     .measurement = partition.measurement,
                                                     .partition_time = partition.time,
                                                     .size_bytes = order->length_bytes,
                                                     .has_sha256 = true,
                                                     .request_id = real_control_request_id(order)}};
    memcpy(upload->request.file.sha256, order->sha256.bytes, RP_SHA256_HEX);
    upload->control = control;
    upload->conn = conn;
    upload->length_bytes = order->length_bytes;
    RP_LIST_ADD(control->uploads, upload);
    conn->upload = upload;
    return upload;
}

/* Begins a request whose signature is valid. Returns false if no body is expected; the connection may be gone then. */
static bool begin_upload(struct control_conn *conn, struct rp_view path,
                         const struct real_control_signed_fields *order, bool is_delete)
{
    const struct rp_store_port *store = &conn->control->spec.store;
    /* behaviour.md 3: the leader refuses a reader's commands. */
    if (conn->control->spec.is_reader) {
        send_error(conn, 403,
                   is_delete ? "this node is a reader: send the deletion to a writer"
                             : "this node is a reader: send the file to a writer");
        return false;
    }
    const char *defect = !is_delete                ? real_request_check_path(path)
                         : order->length_bytes > 0 ? "a deletion must not have a body"
                                                   : NULL;
    if (defect != NULL) {
        send_error(conn, 400, defect);
        return false;
    }
    struct control_upload *upload = new_upload(conn, path, order, is_delete);
    if (upload == NULL) {
        respond_with_error(conn, RP_ERR_NOMEM);
        return false;
    }
    if (is_delete) {
        verify_hash_and_submit(upload);
        return false;
    }
    /* Name the staging file after the request's nonce, not the file's hash: a pull of the same version may be using the
     * staging file that is named after the hash. */
    store->stage_open(store->state, begin_store_request(upload, on_staging_file_opened), path,
                      order->nonce, RP_STAGE_TRUNCATE);
    return order->length_bytes > 0;
}

/* ---- Requests ---------------------------------------------------------------------------------- */

static void respond_with_callback_output(struct control_conn *conn,
                                         int (*write)(void *context, struct rp_buffer *out),
                                         const char *type)
{
    int error = write(conn->control->spec.host.context, &conn->text);
    if (error != 0) {
        send_error(conn, 500, rp_strerror(error));
        return;
    }
    send_response(conn, 200, type, rp_buffer_view(&conn->text));
}

static void answer_readiness(struct control_conn *conn, bool is_ready)
{
    send_response(conn, is_ready ? 200 : 503, "text/plain",
                  rp_view_text(is_ready ? "ready\n" : "not ready\n"));
}

static void handle_get_request(struct control_conn *conn, struct rp_view target)
{
    const struct real_control_callbacks *host = &conn->control->spec.host;
    if (rp_view_is(target, "/healthz") || rp_view_is(target, "/health")) {
        send_response(conn, 200, "text/plain", rp_view_text("ok\n"));
    } else if (rp_view_is(target, "/readyz")) {
        answer_readiness(conn, host->is_ready(host->context));
    } else if (rp_view_is(target, "/ready")) {
        answer_readiness(conn, !host->is_stopping(host->context));
    } else if (rp_view_is(target, "/metrics")) {
        respond_with_callback_output(conn, host->write_metrics, "text/plain; version=0.0.4");
    } else if (rp_view_is(target, "/status")) {
        respond_with_callback_output(conn, host->write_status, "application/json");
    } else {
        send_error(conn, 404,
                   "not found: use /healthz, /readyz, /health, /ready, /metrics or /status");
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

static void handle_signed_request(struct control_conn *conn, const struct real_http_head *head)
{
    struct real_control_signed_fields order;
    bool is_delete = begins_with(head->target, DELETE_PATH);
    size_t prefix = strlen(is_delete ? DELETE_PATH : FLUSH_PATH);
    const char *reason = authorization_error(conn, head, &order);
    if (reason != NULL) {
        send_error(conn, 403, reason);
        return;
    }
    if (real_http_percent_decode(rp_view_skip(head->target, prefix), &conn->text) != 0) {
        send_error(conn, 400, "invalid percent-encoding in the path");
        return;
    }
    if (begin_upload(conn, rp_buffer_view(&conn->text), &order, is_delete)) {
        conn->upload->request.skips_barrier = head->skips_barrier;
        if (head->is_awaited) {
            /* The send buffer is still empty, so this fits. */
            (void)real_net_send_copy(conn->control->alloc, &conn->control->port, conn->id,
                                     rp_view_text(REAL_HTTP_CONTINUE));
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
    if (real_http_percent_decode(rp_view_skip(target, prefix), &after) != 0) {
        send_error(conn, 400, "invalid percent-encoding in the path");
    } else if (host->write_manifest(host->context, rp_buffer_view(&after), &conn->text) != 0) {
        send_error(conn, 500, "out of memory");
    } else {
        send_response(conn, 200, "application/json", rp_buffer_view(&conn->text));
    }
    rp_buffer_clear(&after);
}

static void handle_manifest_or_scrub(struct control_conn *conn, const struct real_http_head *head)
{
    const struct real_control_callbacks *host = &conn->control->spec.host;
    struct real_control_signed_fields order;
    const char *reason = authorization_error(conn, head, &order);
    if (reason != NULL) {
        send_error(conn, 403, reason);
    } else if (is_read_only(head)) {
        send_manifest_page(conn, head->target);
    } else {
        host->scrub(host->context);
        send_response(conn, 200, "application/json", rp_view_text("{}\n"));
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
        send_error(conn, 503, "too many concurrent uploads");
    } else if (rp_view_is(head->method, "POST") &&
               (begins_with(head->target, FLUSH_PATH) || begins_with(head->target, DELETE_PATH))) {
        handle_signed_request(conn, head);
    } else {
        send_error(conn, 405, "use GET, or POST to /flush/PATH, /delete/PATH or /scrub");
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
    case REAL_HTTP_BAD: send_error(conn, 400, "this is not an HTTP/1.x request"); return;
    case REAL_HTTP_TOO_LARGE: send_error(conn, 431, "the header is too long"); return;
    case REAL_HTTP_NO_LENGTH: send_error(conn, 411, "the body needs a Content-Length"); return;
    }
    conn = find_connection(control, id); /* the connection may have been closed by now */
    size_t begun = head.head_bytes - former;
    if (conn != NULL && conn->upload != NULL && chunk.length_bytes > begun) {
        receive_body(conn->upload, rp_chunk_slice(chunk, begun, chunk.length_bytes - begun));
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
        receive_body(conn->upload, chunk);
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

int real_control_new(const struct rp_alloc *alloc, uv_loop_t *loop,
                     const struct real_control_options *spec, struct real_control **control_out)
{
    struct real_control *control = rp_allocate_zeroed(alloc, sizeof *control);
    if (control == NULL) {
        return RP_ERR_NOMEM;
    }
    control->alloc = alloc;
    control->spec = *spec;
    control->timer = (struct rp_timer){.fire = on_idle_check_timer, .context = control};
    const struct real_net_spec net = {.listen_address = spec->address, .log = spec->log};
    int error = rp_nonce_cache_new(rp_release_traits(RP_RELEASE_CURRENT), alloc, NONCES_MAX,
                                   &control->nonces);
    error = error != 0 ? error : real_net_new(alloc, loop, &net, &control->net);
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
        free_upload(control->uploads);
    }
    while (control->conns != NULL) {
        abort_connection(control->conns);
    }
    if (control->net != NULL) {
        real_net_close(control->net);
    }
    control->spec.clock.disarm(control->spec.clock.state, &control->timer);
    rp_nonce_cache_free(control->nonces);
    rp_release(control->alloc, control);
}
