#include "sim/tools/node/node_trace.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocol/base/buffer.h"
#include "protocol/base/digits.h"
#include "sim/base/failure.h"
#include "sim/base/memory.h"
#include "sim/engine/trace.h"

#define PENDING_BYTES_MAX (UINT32_C(1) << 20)
/* The buffer is flushed without waiting for the timer once it holds this many bytes. */
#define WRITE_BYTES (UINT32_C(1) << 16)
#define WRITE_NS    RP_NS_PER_S
#define ALIVE_NS    (10 * RP_NS_PER_S)

struct node_trace {
    const char *path;      /* borrowed */
    char *node_id;         /* owned */
    struct rp_ports ports; /* borrowed from the process */
    int file;
    uint64_t number;
    struct sim_builder line; /* scratch */
    struct rp_buffer pending;
    uint64_t lost_count; /* lines dropped since the buffer became full */
    bool is_failing;     /* The last write failed, and that was logged. */
    struct rp_timer write_timer, alive_timer;
};

/* Ignores observations that are too frequent or that contain nonces. */
static bool is_ignored(enum rp_observation_kind kind)
{
    switch (kind) {
    case RP_SEE_SERVE_BYTES:
    case RP_SEE_HEARTBEAT:
    case RP_SEE_SIGNED:
    case RP_SEE_REQUEST_ACCEPTED:
    case RP_SEE_JOIN_SAID:
    case RP_SEE_JOIN_BELIEVED: return true;
    default: return false;
    }
}

/* ---- Writing ----------------------------------------------------------------------------------- */

static void write_log(const struct node_trace *trace, enum rp_log_level level, const char *what,
                      const char *effect)
{
    char text[400];
    (void)snprintf(text, sizeof text, "trace %.250s: %s%s", trace->path, what, effect);
    trace->ports.log.write(trace->ports.log.state, level, rp_view_text(text));
}

static void arm_timer_after(struct node_trace *trace, struct rp_timer *timer, rp_time_ns span_ns)
{
    const struct rp_clock_port *clock = &trace->ports.clock;
    clock->arm(clock->state, timer, clock->now_ns(clock->state) + span_ns);
}

/* After a partial write, the next call continues in the middle of the line. */
static void flush_pending_lines(struct node_trace *trace)
{
    struct rp_buffer *pending = &trace->pending;
    size_t done = 0;
    int error = 0;
    while (done < pending->length_bytes && error == 0) {
        ssize_t written = write(trace->file, pending->bytes + done, pending->length_bytes - done);
        done += written > 0 ? (size_t)written : 0;
        error = written < 0 && errno != EINTR ? errno : 0;
    }
    if (done > 0) {
        memmove(pending->bytes, pending->bytes + done, pending->length_bytes - done);
        pending->length_bytes -= done;
    }
    if (error != 0 && !trace->is_failing) {
        write_log(trace, RP_LOG_WARN, strerror(error), "; lines will be missing");
    } else if (error == 0 && trace->is_failing) {
        write_log(trace, RP_LOG_INFO, "writable again", "");
    }
    trace->is_failing = error != 0;
}

static void on_flush_timer(void *context)
{
    struct node_trace *trace = context;
    flush_pending_lines(trace);
    if (trace->pending.length_bytes > 0) {
        arm_timer_after(trace, &trace->write_timer, WRITE_NS);
    }
}

/* Appends a record to the write buffer. Returns false if the buffer is full. */
static bool buffer_record(struct node_trace *trace, struct sim_trace_record record)
{
    const struct rp_clock_port *clock = &trace->ports.clock;
    record.time_ns = (rp_time_ns)clock->wall_unix_ns(clock->state);
    record.number = trace->number;
    record.node_id = rp_view_text(trace->node_id);
    sim_trace_line_set(&trace->line, &record);
    trace->line.bytes[trace->line.length_bytes] = '\n'; /* replaces the terminating zero */
    if (rp_buffer_append(&trace->pending,
                         rp_view_make(trace->line.bytes, trace->line.length_bytes + 1)) != 0) {
        return false;
    }
    trace->number += 1;
    return true;
}

static void append_trace_record(struct node_trace *trace, struct sim_trace_record record)
{
    if (trace == NULL) {
        return;
    }
    if (trace->lost_count > 0) {
        char digits[RP_DECIMAL_MAX];
        const struct sim_trace_record lost = {.sort = SIM_TRACE_MARK,
                                              .name = "lost",
                                              .data =
                                                  rp_decimal_unsigned(trace->lost_count, digits)};
        trace->lost_count = buffer_record(trace, lost) ? 0 : trace->lost_count;
    }
    if (trace->lost_count > 0 || !buffer_record(trace, record)) {
        trace->lost_count += 1;
    }
    if (trace->pending.length_bytes >= WRITE_BYTES && !trace->is_failing) {
        flush_pending_lines(trace);
    }
    if (trace->pending.length_bytes > 0 && !rp_timer_is_armed(&trace->write_timer)) {
        arm_timer_after(trace, &trace->write_timer, WRITE_NS);
    }
}

void node_trace_add_observation(struct node_trace *trace, const struct rp_observation *observation)
{
    if (!is_ignored(observation->kind)) {
        append_trace_record(trace, (struct sim_trace_record){.sort = SIM_TRACE_OBSERVATION,
                                                             .observation = *observation});
    }
}

static void add_mark(struct node_trace *trace, const char *name, const char *text)
{
    append_trace_record(trace, (struct sim_trace_record){.sort = SIM_TRACE_MARK,
                                                         .name = name,
                                                         .data = rp_view_text(text)});
}

void node_trace_add_fault(struct node_trace *trace, const struct sim_fault_record *fault)
{
    append_trace_record(
        trace, (struct sim_trace_record){.sort = SIM_TRACE_MARK,
                                         .name = sim_fault_mark(fault->kind, fault->is_end),
                                         .data = fault->text,
                                         .fault = fault});
}

/* An idle node writes no lines, so a periodic "alive" line shows how long a killed process was running. */
static void on_keepalive_timer(void *context)
{
    struct node_trace *trace = context;
    add_mark(trace, "alive", "");
    arm_timer_after(trace, &trace->alive_timer, ALIVE_NS);
}

/* ---- Opening and closing --------------------------------------------------------------------- */

/* Returns true if an earlier process was killed in the middle of a line. */
static bool has_partial_line(int file)
{
    struct stat status;
    char last = '\n';
    return fstat(file, &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0 &&
           pread(file, &last, 1, status.st_size - 1) == 1 && last != '\n';
}

struct node_trace *node_trace_open(const char *path, const struct rp_config *config,
                                   enum rp_release release, const struct rp_ports *ports,
                                   struct sim_builder *error_out)
{
    /* The file is non-blocking, so that a pipe with a slow reader cannot stall the node. */
    int file = open(path, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC | O_NONBLOCK, 0644);
    if (file < 0) {
        sim_fail(error_out, "--trace %s: %s", path, strerror(errno));
        return NULL;
    }
    if (flock(file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        sim_fail(error_out,
                 "--trace %s: another process is writing to it; each node needs its own file",
                 path);
        (void)close(file);
        return NULL;
    }
    struct node_trace *trace = sim_calloc(1, sizeof *trace);
    trace->path = path;
    trace->node_id = sim_copy_text(config->node_id);
    trace->ports = *ports;
    trace->file = file;
    rp_buffer_init(&trace->pending, sim_libc_alloc(), PENDING_BYTES_MAX);
    trace->write_timer = (struct rp_timer){.fire = on_flush_timer, .context = trace};
    trace->alive_timer = (struct rp_timer){.fire = on_keepalive_timer, .context = trace};
    if (has_partial_line(file)) {
        sim_must_succeed(rp_buffer_append_byte(&trace->pending, '\n'));
    }
    add_mark(trace, "process", config->role);
    add_mark(trace, "release", rp_release_name(release));
    arm_timer_after(trace, &trace->alive_timer, ALIVE_NS);
    return trace;
}

void node_trace_close(struct node_trace *trace)
{
    if (trace == NULL) {
        return;
    }
    flush_pending_lines(trace);
    (void)close(trace->file);
    sim_builder_clear(&trace->line);
    rp_buffer_clear(&trace->pending);
    free(trace->node_id);
    free(trace);
}
