/* Reads a file of trace lines in bounded memory. A killed node leaves a truncated line at the end of its file, or in
 * the middle once it has restarted. Such lines are skipped and counted. Any other invalid line is an error. */
#ifndef REPLISIM_SIM_LIVE_TRACES_TRACE_FILE_H
#define REPLISIM_SIM_LIVE_TRACES_TRACE_FILE_H

#include <stdio.h>

#include "sim/engine/trace_read.h"

#define SIM_TRACE_NOTE_BYTES 512

struct trace_file {
    const char *path; /* borrowed */
    FILE *file;
    char *buffer; /* owned */
    size_t begin, end;
    uint64_t left_bytes; /* bytes not read yet; bytes appended after opening are ignored */
    uint64_t size_bytes, line_number, truncated_count;
    struct rp_arena arena;
};

/* The caller must close the trace even after an error. Errors: RP_ERR_IO, with a message in `note_out`. */
RP_MUST_USE int trace_file_open(struct trace_file *trace, const char *path,
                                char note_out[SIM_TRACE_NOTE_BYTES]);
void trace_file_close(struct trace_file *trace);
/* Returns to the first line. Errors: RP_ERR_IO. */
RP_MUST_USE int trace_file_rewind(struct trace_file *trace, char note_out[SIM_TRACE_NOTE_BYTES]);

/* Returns 1 and the next line, which is valid until the next call, or 0 at the end. Errors: RP_ERR_IO, or
 * RP_ERR_TYPE if this is not a trace; `note_out` then names the file and line. */
RP_MUST_USE int trace_file_next(struct trace_file *trace, struct sim_trace_entry *entry_out,
                                char note_out[SIM_TRACE_NOTE_BYTES]);

#endif
