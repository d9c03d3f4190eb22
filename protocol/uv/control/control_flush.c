/* Signed requests of the control address. The body of a flush goes straight into a staging object of the store, which
 * the node publishes, so a file needs its size on the disk once. A deletion has no body and writes no file. */
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/registration/partition.h"
#include "protocol/uv/control/control_internal.h"

/* ---- Responses --------------------------------------------------------------------------------- */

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
    {RP_ERR_TIMEOUT, 503, "the leader has not confirmed a change of this path in time"},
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
    control_send_error(conn, status, text != NULL ? text : rp_strerror(error));
}

void control_upload_free(struct control_upload *upload)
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
    control_upload_free(upload);
    if (conn != NULL && error != 0) {
        respond_with_error(conn, error);
    } else if (conn != NULL) {
        control_send_response(conn, 200, "application/json", rp_view_text(body));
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

/* ---- The body ---------------------------------------------------------------------------------- */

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

void control_upload_receive_chunk(struct control_upload *upload, struct rp_chunk chunk)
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

void control_upload_on_disconnect(struct control_upload *upload)
{
    upload->conn = NULL;
    if (!upload->is_writing && !upload->is_with_host) {
        discard_staged_and_respond(upload, RP_ERR_CLOSED);
    }
}

/* ---- The head ---------------------------------------------------------------------------------- */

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

bool control_upload_begin(struct control_conn *conn, struct rp_view path,
                          const struct real_control_signed_fields *order, bool is_delete)
{
    const struct rp_store_port *store = &conn->control->spec.store;
    if (conn->control->spec
            .is_reader) { /* behaviour.md 3: the leader refuses a reader's commands */
        control_send_error(conn, 403,
                           is_delete ? "this node is a reader: send the deletion to a writer"
                                     : "this node is a reader: send the file to a writer");
        return false;
    }
    const char *defect = !is_delete                ? real_request_check_path(path)
                         : order->length_bytes > 0 ? "a deletion must not have a body"
                                                   : NULL;
    if (defect != NULL) {
        control_send_error(conn, 400, defect);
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
