/* Coarse pieces move a large file in a few events, at the times at which fine pieces would move it.
 *
 * Real nodes move files in fine pieces of 256 KiB. Each passes up to three stages, which work on successive pieces at
 * the same time: the sender's disk, the network and the receiver's disk. A coarse transfer takes every fine piece through
 * the real queues of these stages, but in steps (steps.h) and without the nodes:
 *
 * - The sender reads a piece when the connection has taken the previous one.
 * - The connection takes as much as its window has room for. Bytes leave the window one latency after the receiver has
 *   taken them. So a header that is still in the window splits every second piece into two segments.
 * - The receiver takes a segment when it has written the previous one.
 *
 * From time to time the transfer reports the bytes that have been written. These are a coarse piece, which the nodes
 * then hand through their ports in no time, while the transfer goes on. So the size of coarse pieces decides when the
 * nodes see progress, but not when a copy ends. No rate is estimated, because near saturation an error of 1 % in a rate
 * changes the lag by tens of percent.
 *
 * A route with a fault on it takes fine pieces only, since faults act on single pieces. When a fault begins, transfers
 * are interrupted: each reports what has been written, and drops the pieces that are on their way. */
#ifndef REPLISIM_SIM_ENGINE_COARSE_H
#define REPLISIM_SIM_ENGINE_COARSE_H

#include "protocol/limits.h"
#include "sim/engine/line.h"

#define SIM_FINE_BYTES ((size_t)RP_BODY_CHUNK_BYTES)
/* Files up to this size always move in fine pieces. */
#define SIM_FINE_FILE_BYTES_MAX (UINT64_C(1) << 20)
#define SIM_COARSE_LINES_MAX    6

/* The coarse transfers of a run that are under way. The struct starts zeroed, apart from its first two members. */
struct sim_coarse_list {
    struct sim_event_queue *queue; /* borrowed */
    size_t window_bytes;           /* of a connection */
    struct sim_coarse *first, *last;
    uint64_t refused_count; /* how often a route took a fine piece of a large file instead */
};

struct sim_coarse_disk {
    /* Queues work on the disk now, and returns when that call completes. */
    rp_time_ns (*occupy)(void *store, rp_time_ns work_ns, size_t size_bytes);
    void *store;
    rp_time_ns piece_ns; /* the work for a whole fine piece */
};

struct sim_coarse_network {
    /* Sends bytes now, and returns how long they need to arrive once they have passed the lines. */
    rp_time_ns (*send)(void *net, void *link, size_t size_bytes);
    void *net, *link;
    rp_time_ns ack_ns;    /* the latency of the way back */
    size_t former_bytes;  /* what the connection has in its window at the start */
    rp_time_ns former_ns; /* when these bytes leave it */
    uint32_t line_count;
    struct sim_line *lines[SIM_COARSE_LINES_MAX]; /* borrowed */
    struct sim_flow *flows[SIM_COARSE_LINES_MAX]; /* borrowed: the connection's, on each line */
};

/* A fine piece in the window, or a part of one. */
struct sim_coarse_segment {
    struct sim_coarse *transfer;
    size_t size_bytes;
    uint32_t line_count;  /* the lines that it has yet to pass */
    rp_time_ns arrive_ns; /* while it is on a line, the time that it needs afterwards */
    rp_time_ns free_ns;   /* when the sender learns that the receiver has taken it */
    struct sim_load loads[SIM_COARSE_LINES_MAX];
};

/* The caller owns the memory, which starts zeroed, and describes the route before sim_coarse_start. A local read or
 * write has only a `target`, and ends with its first report. */
struct sim_coarse {
    uint64_t size_bytes;
    uint64_t asked_bytes; /* how much the sender asks of its disk, which may exceed the file */
    struct sim_coarse_disk source, target;
    struct sim_coarse_segment *segments; /* the caller owns these too */
    uint32_t segment_count;
    struct sim_coarse_network network;
    rp_time_ns passage_ns;      /* about how long a fine piece now needs for the whole route */
    rp_time_ns duration_max_ns; /* no wait for a report lasts longer, apart from its last write */
    rp_time_ns interval_ns;     /* if not 0, a wait ends after this time if there is any progress */
    bool reports_rarely; /* a copy reports its first piece, and then only after `interval_ns` */
    struct sim_coarse **reference; /* if not NULL, points to this transfer while it is under way */
    /* Ends a wait: `size_bytes` more are written at `at_ns`. These may be none after an interruption. The function must
     * only schedule work. */
    void (*report)(void *context, uint64_t size_bytes, rp_time_ns at_ns);
    void *context;

    struct sim_coarse_list *list; /* borrowed */
    struct sim_coarse *previous, *next;
    struct sim_steps *steps; /* borrowed; NULL unless the transfer is under way */
    uint64_t sent_count, taken_count, acked_count; /* of segments */
    uint64_t sent_bytes, taken_bytes;
    size_t window_bytes;                    /* in use */
    uint64_t written_bytes, reported_bytes; /* whole fine pieces, until the end */
    uint64_t awaited_bytes;         /* the next report is due at this total; 0 if nobody waits */
    rp_time_ns read_ns, written_ns; /* when the latest call on each disk completes */
    rp_time_ns wait_end_ns;
    struct sim_step send, take, deadline;
};

/* Returns the number of segments that a copy needs, which is a power of two. A local transfer needs one. */
uint32_t sim_coarse_segment_count(const struct sim_coarse_list *list);
/* Starts the transfer. Returns false, and starts nothing, if it is too short or too slow to save events. */
bool sim_coarse_start(struct sim_coarse_list *list, struct sim_coarse *transfer);
/* Returns true if the transfer is under way, or has written bytes that it has not reported. */
bool sim_coarse_has_more(const struct sim_coarse *transfer);
/* Asks a transfer that has more for one report, when `size_bytes` more are written or all are. The report comes
 * earlier after `interval_ns`, `duration_max_ns` or an interruption, and may come during this call. */
void sim_coarse_wait(struct sim_coarse *transfer, uint64_t size_bytes);
/* Ends the transfer without a report. Does nothing unless it is under way. */
void sim_coarse_cancel(struct sim_coarse *transfer);
/* These functions end transfers early, with a report if one is awaited. Their argument may be NULL. */
void sim_coarse_interrupt(struct sim_coarse *transfer);
void sim_coarse_interrupt_all(struct sim_coarse_list *list);

#endif
