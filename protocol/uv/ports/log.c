#include "protocol/uv/ports/log.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdarg.h>
#include <time.h>
#include <unistd.h>

#include "protocol/base/buffer.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/wire/json.h"

#define RETRY_MS   100
#define KIND_COUNT 64

struct rate_limit_bucket {
    uint64_t key;
    uint64_t rested_ms; /* the time at which the rate limit allows a full burst again */
    uint64_t suppressed_count;
};

struct real_log {
    const struct rp_alloc *alloc;
    uv_timer_t retry; /* does not keep the loop running */
    int fd;
    enum rp_log_level least;
    struct rp_view node_id;   /* borrowed */
    struct rp_buffer line;    /* scratch */
    struct rp_buffer waiting; /* lines not yet written to `fd` */
    uint64_t lost_count;
    struct rate_limit_bucket kinds[KIND_COUNT];
};

/* ---- Lines ------------------------------------------------------------------------------------ */

/* Escapes the bracket of each "##[" in a line of JSON, which a CI system would take for a command. */
static int escape_workflow_commands(struct rp_buffer *line)
{
    static const char ESCAPE[] = "\\u005b";
    for (size_t at = 2; at < line->length_bytes; at += 1) {
        if (memcmp(line->bytes + at - 2, "##[", 3) == 0) {
            const size_t rest_bytes = line->length_bytes - at - 1;
            const int error = rp_buffer_append_text(line, &ESCAPE[1]); /* makes room */
            if (error != 0) {
                return error;
            }
            memmove(line->bytes + at + strlen(ESCAPE), line->bytes + at + 1, rest_bytes);
            memcpy(line->bytes + at, ESCAPE, strlen(ESCAPE));
        }
    }
    return 0;
}

static int format_json_line(struct real_log *log, enum rp_log_level level, struct rp_view text,
                            uint64_t suppressed_count)
{
    static const char *const LEVELS[] = {"debug", "info", "warn", "error"};
    struct timespec now;
    char end[48];
    RP_ASSERT(clock_gettime(CLOCK_REALTIME, &now) == 0);
    const struct rp_wall_time time = {now.tv_sec, (int32_t)now.tv_nsec, 0};
    (void)snprintf(end, sizeof end, ",\"suppressed\":%llu}\n",
                   (unsigned long long)suppressed_count);
    struct rp_buffer *line = &log->line;
    rp_buffer_reset(line);
    int error = rp_buffer_append_text(line, "{\"time\":\"");
    error = error != 0 ? error : rp_wall_time_append(line, time);
    error = error != 0 ? error : rp_buffer_append_text(line, "\",\"level\":\"");
    error = error != 0 ? error : rp_buffer_append_text(line, LEVELS[level]);
    error = error != 0 ? error : rp_buffer_append_text(line, "\",\"node\":");
    error = error != 0 ? error : rp_json_append_text(line, log->node_id);
    error = error != 0 ? error : rp_buffer_append_text(line, ",\"text\":");
    error = error != 0 ? error : rp_json_append_text(line, text);
    error = error != 0 ? error : escape_workflow_commands(line);
    return error != 0 ? error : rp_buffer_append_text(line, suppressed_count == 0 ? "}\n" : end);
}

/* After one dropped line, all are dropped until their count is written, so that it marks the gap. */
static void enqueue_line(struct real_log *log, enum rp_log_level level, struct rp_view text,
                         uint64_t suppressed_count)
{
    if (log->lost_count > 0 || format_json_line(log, level, text, suppressed_count) != 0 ||
        rp_buffer_append(&log->waiting, rp_buffer_view(&log->line)) != 0) {
        log->lost_count += 1;
    }
}

static void log_dropped_line_count(struct real_log *log)
{
    char text[96];
    uint64_t lost_count = log->lost_count;
    log->lost_count = 0;
    int length =
        snprintf(text, sizeof text, "%llu log lines were dropped: their reader was too slow",
                 (unsigned long long)lost_count);
    enqueue_line(log, RP_LOG_WARN, rp_view_make(text, (size_t)length), 0);
}

/* ---- Writing ---------------------------------------------------------------------------------- */

/* Returns true if a write of PIPE_BUF bytes will not block, as holds for a writable pipe, file or terminal. */
static bool is_fd_writable(const struct real_log *log)
{
    struct pollfd ready = {.fd = log->fd, .events = POLLOUT};
    return poll(&ready, 1, 0) == 1;
}

/* Returns how many bytes were written, or discarded because the reader is gone. */
static size_t write_up_to_pipe_buf(const struct real_log *log, struct rp_view bytes)
{
    size_t length = bytes.length_bytes < PIPE_BUF ? bytes.length_bytes : PIPE_BUF;
    ssize_t written = write(log->fd, bytes.bytes, length);
    if (written >= 0) {
        return (size_t)written;
    }
    return errno == EAGAIN || errno == EINTR ? 0 : bytes.length_bytes;
}

static void write_buffered_lines(struct real_log *log)
{
    struct rp_buffer *waiting = &log->waiting;
    size_t done = 0;
    while (done < waiting->length_bytes && is_fd_writable(log)) {
        size_t written = write_up_to_pipe_buf(
            log, rp_view_make(waiting->bytes + done, waiting->length_bytes - done));
        if (written == 0) {
            break;
        }
        done += written;
    }
    if (done > 0) {
        memmove(waiting->bytes, waiting->bytes + done, waiting->length_bytes - done);
        rp_buffer_truncate(waiting, waiting->length_bytes - done);
    }
}

static void on_write_retry_timer(uv_timer_t *retry);

static void flush_or_retry_later(struct real_log *log)
{
    write_buffered_lines(log);
    if (log->waiting.length_bytes == 0 && log->lost_count > 0) {
        log_dropped_line_count(log);
        write_buffered_lines(log);
    }
    bool is_blocked = log->waiting.length_bytes > 0;
    if (is_blocked && !uv_is_closing((uv_handle_t *)&log->retry)) {
        RP_ASSERT(uv_timer_start(&log->retry, on_write_retry_timer, RETRY_MS, 0) == 0);
    }
}

static void on_write_retry_timer(uv_timer_t *retry)
{
    flush_or_retry_later(retry->data);
}

static void port_write(void *state, enum rp_log_level level, struct rp_view text)
{
    struct real_log *log = state;
    if (level >= log->least) {
        enqueue_line(log, level, text, 0);
        flush_or_retry_later(log);
    }
}

/* ---- Rate limit ------------------------------------------------------------------------------- */

static uint64_t rate_limit_key(struct rp_view text)
{
    uint64_t words = 0, cause = 0;
    unsigned blank_count = 0;
    bool has_cause = false;
    for (size_t at = 0; at < text.length_bytes; at += 1) {
        uint8_t byte = text.bytes[at];
        blank_count += byte == ' ';
        words = blank_count < 2 ? words * 31 + byte : words;
        if (byte == ' ' && at > 0 && text.bytes[at - 1] == ':') {
            has_cause = true;
            cause = 0;
        } else if (has_cause && (byte < '0' || byte > '9')) {
            cause = cause * 131 + byte;
        }
    }
    return words ^ cause;
}

/* Finds the rate limit state for a kind of log line. A new kind evicts the one that has been quiet longest. */
static struct rate_limit_bucket *find_rate_limit_bucket(struct real_log *log, uint64_t key)
{
    struct rate_limit_bucket *quietest = log->kinds;
    for (struct rate_limit_bucket *kind = log->kinds; kind < log->kinds + KIND_COUNT; kind += 1) {
        if (kind->key == key) {
            return kind;
        }
        quietest = kind->rested_ms < quietest->rested_ms ? kind : quietest;
    }
    *quietest = (struct rate_limit_bucket){.key = key};
    return quietest;
}

static void port_write_rate_limited(void *state, enum rp_log_level level, struct rp_view text)
{
    struct real_log *log = state;
    if (level < RP_LOG_WARN || level < log->least) {
        port_write(log, level, text);
        return;
    }
    uint64_t now_ms = uv_now(log->retry.loop);
    struct rate_limit_bucket *kind = find_rate_limit_bucket(log, rate_limit_key(text));
    if (kind->rested_ms > now_ms + (uint64_t)(REAL_LOG_BURST_COUNT - 1) * REAL_LOG_REPEAT_MS) {
        kind->suppressed_count += 1;
        return;
    }
    kind->rested_ms = (kind->rested_ms > now_ms ? kind->rested_ms : now_ms) + REAL_LOG_REPEAT_MS;
    enqueue_line(log, level, text, kind->suppressed_count);
    kind->suppressed_count = 0;
    flush_or_retry_later(log);
}

struct rp_log_port real_log_rate_limited_port(struct real_log *log)
{
    return (struct rp_log_port){log, port_write_rate_limited};
}

void real_log_printf(const struct rp_log_port *port, enum rp_log_level level, const char *format,
                     ...)
{
    char text[1024];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (port->write != NULL) {
        port->write(port->state, level, rp_view_text(text));
    }
}

/* ---- Creation and shutdown -------------------------------------------------------------------- */

int real_log_new(const struct rp_alloc *alloc, uv_loop_t *loop, const struct real_log_spec *spec,
                 struct real_log **log_out)
{
    struct real_log *log = rp_allocate_zeroed(alloc, sizeof *log);
    if (log == NULL) {
        return RP_ERR_NOMEM;
    }
    log->alloc = alloc;
    log->fd = spec->fd;
    log->least = spec->least;
    log->node_id = spec->node_id;
    rp_buffer_init(&log->line, alloc, REAL_LOG_WAITING_BYTES_MAX);
    rp_buffer_init(&log->waiting, alloc, REAL_LOG_WAITING_BYTES_MAX);
    RP_ASSERT(uv_timer_init(loop, &log->retry) == 0);
    uv_unref((uv_handle_t *)&log->retry);
    log->retry.data = log;
    *log_out = log;
    return 0;
}

struct rp_log_port real_log_port(struct real_log *log)
{
    struct rp_log_port port = {log, port_write};
    return port;
}

static void on_closed(uv_handle_t *handle)
{
    struct real_log *log = handle->data;
    rp_buffer_clear(&log->line);
    rp_buffer_clear(&log->waiting);
    rp_release(log->alloc, log);
}

void real_log_close(struct real_log *log)
{
    uv_close((uv_handle_t *)&log->retry, on_closed);
    flush_or_retry_later(log);
}
