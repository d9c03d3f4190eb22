/* The record of a run: a rolling fingerprint of every event and observation in order, which becomes
 * text only when somebody listens (architecture.md, Determinism).
 *
 * Only values go in, never addresses: numbers and bytes, little-endian, length-prefixed. */
#ifndef REPLISIM_SIM_ENGINE_TRACE_H
#define REPLISIM_SIM_ENGINE_TRACE_H

#include <stdio.h>

#include "protocol/observe.h"
#include "sim/engine/event_queue.h"

struct sim_trace;
struct sim_fault_record;
struct sim_trace_filter;

struct sim_fingerprint {
    uint64_t low, high;
};

enum sim_trace_sort {
    SIM_TRACE_EVENT,
    SIM_TRACE_OBSERVATION,
    /* The rest have no number of their own, and only listeners hear of them: */
    SIM_TRACE_NOTE, /* bytes in the fingerprint */
    SIM_TRACE_MARK  /* for readers: a fault set, a phase begun. Not in the fingerprint */
};

/* One line of the record, decoded; views borrowed until the next record is written. */
struct sim_trace_record {
    enum sim_trace_sort sort;
    uint64_t number; /* of the event or observation since the start, from 0; else of the next one */
    rp_time_ns time_ns; /* of a note: when the one before it was */
    rp_time_ns zero_ns; /* when the story begins; 0: there is no story, as on a real node */
    enum sim_event_kind event_kind;
    uint64_t argument;
    struct rp_view node_id; /* of an observation or a mark */
    struct rp_observation observation;
    const char *name;                     /* of a note or a mark; constant texts only */
    struct rp_view data;                  /* of a note: its bytes; of a mark: its text */
    bool is_words;                        /* of a note: numbers of 8 bytes, little-endian */
    const struct sim_fault_record *fault; /* the fault that a mark derives from, or NULL */
};

struct sim_trace *sim_trace_new(const struct rp_alloc *alloc);
void sim_trace_free(struct sim_trace *trace);
/* Sets when the story begins. Summaries count time from there, and so does `time_s` in the text of a trace. */
void sim_trace_set_zero(struct sim_trace *trace, rp_time_ns zero_ns);

void sim_trace_event(struct sim_trace *trace, rp_time_ns now_ns, enum sim_event_kind kind,
                     uint64_t argument);
void sim_trace_observation(struct sim_trace *trace, rp_time_ns now_ns, struct rp_view node_id,
                           const struct rp_observation *observation);
/* Anything else that must be the same in every run (bytes sent, a decision drawn). */
void sim_trace_note(struct sim_trace *trace, const char *what, const void *bytes,
                    size_t length_bytes);
/* The same of numbers, at most 8 of them, little-endian. */
void sim_trace_note_words(struct sim_trace *trace, const char *what, const uint64_t *words,
                          size_t word_count);

struct sim_fingerprint sim_trace_fingerprint(const struct sim_trace *trace);
void sim_fingerprint_text(struct sim_fingerprint fingerprint, char text_out[33]);
uint64_t sim_trace_count(const struct sim_trace *trace);

/* ---- Who listens: without anybody, a note costs what it did and a mark a branch ----------------- */

struct sim_trace_listener {
    void *context;
    void (*record)(void *context, const struct sim_trace_record *record);
};
#define SIM_TRACE_LISTENER_MAX 4
/* Each record from now on, in order. One more than the maximum is a bug. */
void sim_trace_listen(struct sim_trace *trace, const struct sim_trace_listener *listener);
void sim_trace_unlisten(struct sim_trace *trace, const void *context);
/* One more, who hears of marks only, for the whole run. Others pay nothing for it. */
void sim_trace_listen_marks(struct sim_trace *trace, const struct sim_trace_listener *listener);
/* Something that people who read a trace look for. `node_id` and `text` may be empty. */
void sim_trace_mark(struct sim_trace *trace, rp_time_ns now_ns, const char *name,
                    struct rp_view node_id, struct rp_view text);
/* Publishes a fault (fault_record.h) as a mark that carries the record. */
void sim_trace_fault(struct sim_trace *trace, rp_time_ns now_ns,
                     const struct sim_fault_record *fault);

/* Replaces the contents of `line` with the record as one JSON object (docs/reference/results.md, Traces), without a newline. */
struct sim_builder;
void sim_trace_line_set(struct sim_builder *line, const struct sim_trace_record *record);

/* Writes every record from now on, as text: Chrome trace JSON that Perfetto opens (trace_chrome.c
 * tells what is in it), or one JSON object a line. The file is the caller's; sim_trace_sink_end completes
 * the text, and what is open then is closed, so that an interrupted run leaves a whole one too. `filter` is
 * borrowed until then; NULL selects every record. */
enum sim_trace_format { SIM_TRACE_CHROME, SIM_TRACE_LINES };
void sim_trace_sink(struct sim_trace *trace, FILE *file, enum sim_trace_format format,
                    struct sim_trace_filter *filter);
RP_MUST_USE int sim_trace_sink_end(struct sim_trace *trace); /* RP_ERR_IO: the file is short */

#endif
