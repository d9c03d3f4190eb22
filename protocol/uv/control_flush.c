#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "protocol/base/error.h"
#include "protocol/registration/partition.h"
#include "protocol/uv/control_internal.h"

/* ---- Ends -------------------------------------------------------------------------------------- */

static void free_upload(struct control_upload *upload)
{
    struct real_control *control = upload->control;
    struct control_upload **link = &control->uploads;
    while (*link != upload) {
        link = &(*link)->next;
    }
    *link = upload->next;
    if (upload->fd >= 0) {
        (void)close(upload->fd);
    }
    rp_block_release(upload->chunk.block);
    rp_hash_close(upload->hash);
    rp_release(control->alloc, upload);
    control_free_if_over(control);
}

/* `text` says what went wrong; NULL: nothing did. */
static void finish(struct control_upload *upload, unsigned status, const char *text)
{
    struct control_conn *conn = upload->conn;
    char body[160];
    int length =
        snprintf(body, sizeof body, "{\"sha256\":\"%.*s\",\"size_bytes\":%llu}\n", RP_SHA256_HEX,
                 upload->request.sha256, (unsigned long long)upload->length_bytes);
    free_upload(upload);
    if (conn == NULL) {
        return;
    }
    conn->upload = NULL;
    if (text == NULL) {
        control_answer(conn, status, "application/json", rp_view_make(body, (size_t)length));
    } else {
        control_refuse(conn, status, text);
    }
}

static unsigned status_of(int error)
{
    switch (error) {
    case 0: return 200;
    case RP_ERR_INVALID: return 400;
    case RP_ERR_UNSUPPORTED: return 403;
    case RP_ERR_NO_SPACE: return 507;
    case RP_ERR_FULL:
    case RP_ERR_STOPPED:
    case RP_ERR_NO_LEADER: return 503;
    default: return 500;
    }
}

static const char *reason_of(int error)
{
    switch (error) {
    case RP_ERR_UNSUPPORTED: return "a reader registers no files: give them to a writer";
    case RP_ERR_INVALID: return "the path is too long, or has parts that no path may have";
    default: return rp_strerror(error);
    }
}

/* ---- Into the node ------------------------------------------------------------------------------- */

static void on_flushed(struct rp_flush_request *request, int error)
{
    struct control_upload *upload = request->context;
    upload->is_with_host = false;
    finish(upload, status_of(error), error == 0 ? NULL : reason_of(error));
}

/* Bytes that were written a moment ago: the system has them in memory. */
static bool read_body(void *context, uint64_t offset, size_t max_bytes, struct rp_chunk *chunk_out)
{
    struct control_upload *upload = context;
    uint64_t left = upload->length_bytes - offset;
    size_t length = left < max_bytes ? (size_t)left : max_bytes, got = 0;
    struct rp_block *block = NULL;
    uint8_t *bytes = NULL;
    if (rp_block_new(upload->control->alloc, length, &block, &bytes) != 0) {
        return false;
    }
    while (got < length) {
        ssize_t more = pread(upload->fd, bytes + got, length - got, (off_t)(offset + got));
        if (more <= 0) {
            rp_block_release(block);
            return false;
        }
        got += (size_t)more;
    }
    *chunk_out = rp_chunk_of(block);
    return true;
}

static void give_to_host(struct control_upload *upload)
{
    const struct real_control_host *host = &upload->control->spec.host;
    rp_hash_finish(upload->hash, upload->request.sha256);
    if (memcmp(upload->request.sha256, upload->claimed, RP_SHA256_HEX) != 0) {
        finish(upload, 400, "the body is not the one that was signed");
        return;
    }
    upload->is_with_host = true;
    host->flush(host->context, &upload->request);
}

/* ---- Into the file ------------------------------------------------------------------------------- */

static void write_more(struct control_upload *upload);

static void on_written(uv_fs_t *write)
{
    struct control_upload *upload = write->data;
    struct control_conn *conn = upload->conn;
    ssize_t result = write->result;
    uv_fs_req_cleanup(write);
    upload->is_writing = false;
    if (conn == NULL) {
        free_upload(upload);
        return;
    }
    if (result <= 0) {
        finish(upload, result == UV_ENOSPC ? 507 : 500,
               result == UV_ENOSPC ? "no space left" : "the body cannot be kept");
        return;
    }
    upload->written_bytes += (uint64_t)result;
    upload->chunk =
        rp_chunk_slice(upload->chunk, (size_t)result, upload->chunk.length_bytes - (size_t)result);
    if (upload->chunk.length_bytes > 0) {
        write_more(upload);
        return;
    }
    rp_block_release(upload->chunk.block);
    upload->chunk = (struct rp_chunk){.block = NULL};
    conn->active_ns = conn->control->spec.clock.now_ns(conn->control->spec.clock.state);
    if (upload->written_bytes == upload->length_bytes) {
        give_to_host(upload);
    } else {
        conn->control->port.pause(conn->control->port.state, conn->id, false);
    }
}

static void write_more(struct control_upload *upload)
{
    union {
        const uint8_t *bytes;
        char *base; /* libuv only reads it */
    } view = {rp_chunk_view(upload->chunk).bytes};
    uv_buf_t buffer = uv_buf_init(view.base, (unsigned)upload->chunk.length_bytes);
    upload->write.data = upload;
    upload->is_writing = true;
    int error = uv_fs_write(upload->control->loop, &upload->write, upload->fd, &buffer, 1,
                            (int64_t)upload->written_bytes, on_written);
    if (error != 0) {
        upload->is_writing = false;
        finish(upload, 500, "the body cannot be kept");
    }
}

void control_upload_take(struct control_upload *upload, struct rp_chunk chunk)
{
    struct control_conn *conn = upload->conn;
    uint64_t left = upload->length_bytes - upload->written_bytes;
    if (upload->is_writing || upload->is_with_host || left == 0) {
        return; /* what stands behind the body */
    }
    upload->chunk =
        rp_chunk_slice(chunk, 0, chunk.length_bytes < left ? chunk.length_bytes : (size_t)left);
    (void)rp_block_retain(chunk.block);
    rp_hash_update(upload->hash, upload->chunk);
    conn->control->port.pause(conn->control->port.state, conn->id, true);
    write_more(upload);
}

/* ---- Life -------------------------------------------------------------------------------------- */

/* Without a name from the first moment: whatever happens, nothing of it stays. */
static int open_unnamed(const struct real_control *control)
{
    char name[4096];
    int length = snprintf(name, sizeof name, "%s/.flush-XXXXXX", control->folder);
    int fd = length < (int)sizeof name ? mkstemp(name) : -1;
    if (fd >= 0) {
        (void)unlink(name);
    }
    return fd;
}

static bool fill_request(struct control_upload *upload, struct rp_view path)
{
    struct rp_partition partition;
    memcpy(upload->path, path.bytes, path.length_bytes);
    path = rp_view_make(upload->path, path.length_bytes);
    if (!rp_partition_of(path, &partition)) {
        return false;
    }
    upload->request = (struct rp_flush_request){.done = on_flushed,
                                                .context = upload,
                                                .path = path,
                                                .database = partition.database,
                                                .measurement = partition.measurement,
                                                .partition_time = partition.time,
                                                .size_bytes = upload->length_bytes,
                                                .read = read_body,
                                                .has_sha256 = true};
    return true;
}

bool control_upload_begin(struct control_conn *conn, struct rp_view path,
                          const struct real_control_order *order)
{
    struct real_control *control = conn->control;
    const struct rp_hash_port *hash = &control->spec.hash;
    struct control_upload *upload =
        rp_allocate_zeroed(control->alloc, sizeof *upload + path.length_bytes);
    if (upload == NULL) {
        control_refuse(conn, 500, rp_strerror(RP_ERR_NOMEM));
        return false;
    }
    upload->control = control;
    upload->conn = conn;
    upload->length_bytes = order->length_bytes;
    memcpy(upload->claimed, order->sha256.bytes, RP_SHA256_HEX);
    upload->next = control->uploads;
    control->uploads = upload;
    conn->upload = upload;
    upload->fd = open_unnamed(control);
    if (!fill_request(upload, path)) {
        finish(upload, 400, "expected database/measurement/year/month/day/hour/name.parquet");
    } else if (upload->fd < 0 || hash->open(hash->state, &upload->hash) != 0) {
        finish(upload, 500, "the body cannot be kept");
    } else {
        rp_hash_begin(upload->hash);
        if (order->length_bytes > 0) {
            return true;
        }
        give_to_host(upload);
    }
    return false;
}

void control_upload_leave(struct control_upload *upload)
{
    upload->conn = NULL;
    if (!upload->is_writing && !upload->is_with_host) {
        free_upload(upload);
    }
}

void control_upload_abandon(struct control_upload *upload)
{
    upload->conn = NULL;
    if (!upload->is_writing) {
        free_upload(upload);
    }
}
