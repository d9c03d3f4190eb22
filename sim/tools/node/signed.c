#include "sim/tools/node/signed.h"

#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "protocol/uv/control/control_auth.h"
#include "protocol/uv/control/http.h"
#include "protocol/uv/control/request.h"
#include "protocol/uv/ports/random.h"
#include "protocol/wire/sha256.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"

#define TIMEOUT_S 600 /* a node stores a large file before it answers */
#define STARTUP_S 3   /* a node that was just started may not listen yet */

struct request_attempt {
    char nonce[REAL_CONTROL_NONCE_HEX + 1];
    unsigned status; /* zero if there was no response */
    bool has_replaced;
    char *reason;
};

static void generate_nonce(struct request_attempt *attempt)
{
    uint8_t bytes[REAL_CONTROL_NONCE_HEX / 2];
    struct rp_random_port random = real_random_port();
    random.fill(random.state, RP_RANDOM_NONCE, bytes, sizeof bytes);
    for (size_t i = 0; i < sizeof bytes; i++) {
        (void)snprintf(attempt->nonce + 2 * i, 3, "%02x", bytes[i]);
    }
}

static void send_once(const struct live_signed_request *request, const char *target,
                      struct request_attempt *attempt)
{
    char authorization[REAL_CONTROL_AUTH_BYTES];
    const struct real_control_key key = {rp_view_text(request->config->shared_secret),
                                         rp_view_text(request->config->cluster_name)};
    const struct real_control_signed_fields order = {.method = rp_view_text("POST"),
                                                     .target = rp_view_text(target),
                                                     .length_bytes = request->body_bytes,
                                                     .sha256 = rp_view_text(request->body_sha256),
                                                     .nonce = rp_view_text(attempt->nonce),
                                                     .time_unix_s = (int64_t)time(NULL)};
    const struct live_request http = {.node = request->node,
                                      .method = "POST",
                                      .target = target,
                                      .authorization = authorization,
                                      .skips_barrier = request->skips_barrier,
                                      .body_fd = request->body_fd,
                                      .body_bytes = request->body_bytes,
                                      .timeout_s = TIMEOUT_S,
                                      .startup_s = STARTUP_S};
    attempt->status = 0;
    if (real_control_sign_request(&key, &order, authorization) != 0) {
        (void)snprintf(attempt->reason, LIVE_REASON_BYTES, "the request cannot be signed");
        return;
    }
    char *text = live_control_send_request(&http, &attempt->status, attempt->reason);
    if (text != NULL) {
        json_t *body = json_loads(text, 0, NULL);
        const char *reason = json_string_value(json_object_get(body, "error"));
        attempt->has_replaced = json_is_true(json_object_get(body, "replaced"));
        (void)snprintf(attempt->reason, LIVE_REASON_BYTES, "%s",
                       reason == NULL ? "the node refused the request without a reason" : reason);
        json_decref(body);
        free(text);
    }
}

/* A retry reuses the nonce with a later timestamp. The cluster therefore treats all attempts as one request, and a
 * refused attempt cannot be replayed after a later one has succeeded. */
static void send_with_retries(const struct live_signed_request *request, const char *target,
                              struct request_attempt *attempt)
{
    generate_nonce(attempt);
    send_once(request, target, attempt);
    const time_t last = time(NULL) + (time_t)request->retry_s;
    for (unsigned count = 0;
         attempt->status == 503 && count < request->retry_s && time(NULL) < last; count += 1) {
        if (count == 0) {
            request->on_retry(request, attempt->reason);
        }
        /* Sleep slightly over a second, because time() may lag by one clock tick. */
        (void)nanosleep(&(struct timespec){.tv_sec = 1, .tv_nsec = 20000000}, NULL);
        send_once(request, target, attempt);
        if (attempt->status == 409) {
            attempt->status = 200; /* an earlier attempt has taken effect */
        }
    }
}

enum live_signed_result live_signed_send(const struct live_signed_request *request,
                                         char reason_out[LIVE_REASON_BYTES])
{
    struct request_attempt attempt = {.status = 0};
    attempt.reason = reason_out;
    struct rp_buffer path;
    rp_buffer_init(&path, sim_libc_alloc(), SIZE_MAX / 2);
    sim_must_succeed(real_http_percent_encode(rp_view_text(request->path), &path));
    char *target = sim_format("/%s/%.*s", request->route, (int)path.length_bytes, path.bytes);
    send_with_retries(request, target, &attempt);
    free(target);
    rp_buffer_clear(&path);
    if (attempt.status == 200) {
        return attempt.has_replaced ? LIVE_SIGNED_REPLACED : LIVE_SIGNED_DONE;
    }
    return attempt.status == 404 ? LIVE_SIGNED_NOT_FOUND : LIVE_SIGNED_FAILED;
}

/* ---- Files --------------------------------------------------------------------------------------- */

const char *live_file_open(struct live_file *file, const char *database, const char *measurement)
{
    char hour[32];
    struct stat about;
    struct tm parts;
    const time_t now = time(NULL);
    /* Without O_NONBLOCK, opening a named pipe would wait for a writer. */
    file->fd = open(file->name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file->fd < 0 || fstat(file->fd, &about) != 0) {
        return strerror(errno);
    }
    if (!S_ISREG(about.st_mode)) {
        return "is not a regular file";
    }
    if (gmtime_r(&now, &parts) == NULL || strftime(hour, sizeof hour, "%Y/%m/%d/%H", &parts) == 0) {
        return "the clock cannot be read";
    }
    const char *slash = strrchr(file->name, '/');
    (void)snprintf(file->path, sizeof file->path, "%s/%s/%s/%s", database, measurement, hour,
                   slash == NULL ? file->name : slash + 1);
    return real_request_check_path(rp_view_text(file->path));
}

const char *live_file_hash(struct live_file *file)
{
    static char piece[262144];
    struct rp_sha256 *sha256 = NULL;
    ssize_t length;
    sim_must_succeed(rp_sha256_new(sim_libc_alloc(), &sha256));
    while ((length = read(file->fd, piece, sizeof piece)) > 0) {
        rp_sha256_update(sha256, rp_view_make(piece, (size_t)length));
        file->size_bytes += (uint64_t)length;
    }
    const char *reason = length == 0 ? NULL : strerror(errno);
    rp_sha256_hex(sha256, file->sha256);
    rp_sha256_free(sha256);
    return reason;
}

void live_file_close(const struct live_file *file)
{
    if (file->fd >= 0) {
        (void)close(file->fd);
    }
}
