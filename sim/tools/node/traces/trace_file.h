/* Reads a file of trace lines in bounded memory. A killed node leaves a truncated line at the end of its file, or in
 * the middle once it has restarted. Such lines are skipped and counted. Any other invalid line is an error. */
#ifndef REPLISIM_SIM_NODE_TRACES_TRACE_FILE_H
#define REPLISIM_SIM_NODE_TRACES_TRACE_FILE_H

#include <stdio.h>

#include "sim/engine/trace_read.h"

#define SIM_TRACE_NOTE_BYTES 512

struct trace_file {
    const char *path; /* borrowed */
    char *error;      /* borrowed; "" until the first error of any file that shares it */
    FILE *file;
    char *buffer; /* owned */
    size_t begin, end;
    uint64_t left_bytes; /* bytes not read yet; bytes appended after opening are ignored */
    uint64_t size_bytes, line_number, truncated_count;
    struct rp_arena arena;
};

/* The caller must close the trace even after an error. */
void trace_file_open(struct trace_file *trace, const char *path, char error[SIM_TRACE_NOTE_BYTES]);
void trace_file_close(struct trace_file *trace);
void trace_file_rewind(struct trace_file *trace);

/* Reads the next line, which is valid until the next call. Returns false at the end, and after any error. */
bool trace_file_next(struct trace_file *trace, struct sim_trace_entry *entry_out);
/* Records an error in the current line, unless there is an earlier error. */
void trace_file_fail(const struct trace_file *trace, const char *cause);

#endif
