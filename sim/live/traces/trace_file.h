/* A file of trace lines, read in bounded memory. Nodes that are killed leave lines that were cut off, at the end or, when
 * they start again, in the middle: these are skipped and counted. Whatever else is no line of a trace is an error. */
#ifndef REPLISIM_SIM_LIVE_TRACES_TRACE_FILE_H
#define REPLISIM_SIM_LIVE_TRACES_TRACE_FILE_H

#include <stdio.h>

#include "sim/engine/trace_read.h"

#define SIM_TRACE_NOTE_BYTES 512

struct lag_trace_file {
    const char *path; /* borrowed */
    FILE *file;
    char *buffer; /* owned */
    size_t begin, end;
    uint64_t left_bytes; /* not read yet; what is appended after the opening does not count */
    uint64_t size_bytes, line_number, cut_count;
    struct rp_arena arena;
};

/* Errors: RP_ERR_NOMEM, RP_ERR_IO (`note_out` says why). To be closed in any case. */
RP_MUST_USE int lag_trace_open(struct lag_trace_file *trace, const char *path,
                               const struct rp_alloc *alloc, char note_out[SIM_TRACE_NOTE_BYTES]);
void lag_trace_close(struct lag_trace_file *trace);
/* Back to the first line. Errors: RP_ERR_IO. */
RP_MUST_USE int lag_trace_rewind(struct lag_trace_file *trace, char note_out[SIM_TRACE_NOTE_BYTES]);

/* 1: the next line, borrowed until the next call; 0: there is none. Errors: RP_ERR_NOMEM, RP_ERR_IO, RP_ERR_TYPE: this is no
 * trace; `note_out` names file and line. */
RP_MUST_USE int lag_trace_next(struct lag_trace_file *trace, struct sim_trace_entry *entry_out,
                               char note_out[SIM_TRACE_NOTE_BYTES]);

#endif
