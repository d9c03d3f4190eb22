#include "sim/tools/node/traces/trace_file.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "protocol/limits.h"
#include "sim/base/memory.h"

/* Fits the longest trace line: its path takes up to four characters per byte, and all other fields together take less
 * than that. */
#define BUFFER_BYTES   (UINT64_C(16) * RP_PATH_BYTES_MAX)
#define NODE_BYTES_MAX 512u

static void fail_with_errno(const struct trace_file *trace)
{
    if (trace->error[0] == '\0') {
        snprintf(trace->error, SIM_TRACE_NOTE_BYTES, "%.300s: %s", trace->path, strerror(errno));
    }
}

void trace_file_fail(const struct trace_file *trace, const char *cause)
{
    if (trace->error[0] == '\0') {
        snprintf(trace->error, SIM_TRACE_NOTE_BYTES, "%.300s:%llu: %.180s", trace->path,
                 (unsigned long long)trace->line_number, cause);
    }
}

void trace_file_open(struct trace_file *trace, const char *path, char error[SIM_TRACE_NOTE_BYTES])
{
    struct stat status;
    *trace = (struct trace_file){.path = path, .file = fopen(path, "r")};
    trace->error = error;
    rp_arena_init(&trace->arena, sim_libc_alloc());
    if (trace->file == NULL || fstat(fileno(trace->file), &status) != 0) {
        fail_with_errno(trace);
        return;
    }
    (void)setvbuf(trace->file, NULL, _IONBF, 0);
    trace->size_bytes = trace->left_bytes = (uint64_t)status.st_size;
    trace->buffer = sim_must(malloc(BUFFER_BYTES));
}

void trace_file_close(struct trace_file *trace)
{
    if (trace->file != NULL) {
        (void)fclose(trace->file);
    }
    free(trace->buffer);
    rp_arena_clear(&trace->arena);
}

void trace_file_rewind(struct trace_file *trace)
{
    trace->begin = trace->end = 0;
    trace->left_bytes = trace->size_bytes;
    trace->line_number = trace->truncated_count = 0;
    if (fseek(trace->file, 0, SEEK_SET) != 0) {
        fail_with_errno(trace);
    }
}

static void refill_read_buffer(struct trace_file *trace)
{
    memmove(trace->buffer, trace->buffer + trace->begin, trace->end - trace->begin);
    trace->end -= trace->begin;
    trace->begin = 0;
    size_t room = BUFFER_BYTES - trace->end;
    size_t wanted = trace->left_bytes < room ? (size_t)trace->left_bytes : room;
    size_t count = fread(trace->buffer + trace->end, 1, wanted, trace->file);
    if (ferror(trace->file)) {
        fail_with_errno(trace);
    }
    trace->end += count;
    /* The file may have shrunk. */
    trace->left_bytes = count < wanted ? 0 : trace->left_bytes - count;
}

/* Reads the next line without its newline, which the last line may lack. Returns false at the end. */
static bool next_line(struct trace_file *trace, struct rp_view *line_out)
{
    char *end = memchr(trace->buffer + trace->begin, '\n', trace->end - trace->begin);
    if (end == NULL && trace->left_bytes > 0) {
        refill_read_buffer(trace);
        end = memchr(trace->buffer, '\n', trace->end);
    }
    size_t length =
        end != NULL ? (size_t)(end - trace->buffer) - trace->begin : trace->end - trace->begin;
    *line_out = rp_view_make(trace->buffer + trace->begin, length);
    trace->begin += length + (end != NULL);
    trace->line_number += 1;
    return end != NULL || length > 0;
}

static bool starts_like_trace_line(struct rp_view line)
{
    const struct rp_view prefix = rp_view_text("{\"time_ns\":");
    return rp_view_starts_with(line, prefix) || rp_view_starts_with(prefix, line);
}

bool trace_file_next(struct trace_file *trace, struct sim_trace_entry *entry_out)
{
    struct rp_view line;
    while (trace->error[0] == '\0' && next_line(trace, &line)) {
        /* After a power loss, a file may have zero bytes in place of a line. */
        while (line.length_bytes > 0 && line.bytes[0] == '\0') {
            line = rp_view_make(line.bytes + 1, line.length_bytes - 1);
        }
        if (line.length_bytes == 0) {
            continue;
        }
        rp_arena_reset(&trace->arena);
        int error = sim_trace_line_read(line, &trace->arena, entry_out);
        if (error == 0 && entry_out->node.length_bytes <= NODE_BYTES_MAX) {
            return true;
        }
        if (error == RP_ERR_NOMEM) {
            sim_out_of_memory();
        }
        if (error != RP_ERR_SYNTAX || !starts_like_trace_line(line)) {
            trace_file_fail(trace, "not a line of a `replisim node --trace` file");
        }
        trace->truncated_count += 1;
    }
    return false;
}
