/* Coarse pieces make the cost of moving a large file independent of its size.
 *
 * Real nodes move files in fine pieces of 256 KiB. Each passes up to three stages, which work on successive pieces at
 * the same time: the sender's disk, the network and the receiver's disk. A coarse piece stands for many fine ones. It
 * passes all of its stages in one wait, and is then handed through the ports at no further cost. The wait ends when
 * both of these conditions hold:
 *
 * - Every shared resource on the route has done its work. Each is a line (line.h), so concurrent transfers share it.
 * - The time has passed that the fine pieces would need because of latencies and the network's window.
 *
 * A route with a fault on it takes fine pieces only, since faults act on single pieces. When a fault begins, coarse
 * pieces are interrupted: each ends at once with the fine pieces that it has completed. */
#ifndef REPLISIM_SIM_ENGINE_COARSE_H
#define REPLISIM_SIM_ENGINE_COARSE_H

#include "protocol/limits.h"
#include "sim/engine/line.h"
#include "sim/engine/rng.h"

#define SIM_FINE_BYTES ((size_t)RP_BODY_CHUNK_BYTES)
/* Files up to this size always move in fine pieces. */
#define SIM_FINE_FILE_BYTES_MAX (UINT64_C(1) << 20)

enum sim_stage { SIM_STAGE_READ, SIM_STAGE_NETWORK, SIM_STAGE_WRITE, SIM_STAGE_COUNT };

/* Two disks, six network lines, and the line that stands for the latencies. */
#define SIM_COARSE_LINES_MAX 9

struct sim_coarse_share {
    struct sim_line *line; /* borrowed */
    struct sim_flow *flow; /* borrowed, or `own_flow` */
    size_t fine_size;      /* the load of one fine piece on this line */
    uint64_t demand;       /* this piece's part of the line's `demand` */
    enum sim_stage stage;
    struct sim_load load;
    struct sim_flow own_flow;
};

/* The coarse pieces of a run that are under way. The struct starts zeroed, apart from `queue`. */
struct sim_coarse_list {
    struct sim_event_queue *queue; /* borrowed */
    struct sim_coarse *first, *last;
    uint64_t refused_count; /* how often a route took a fine piece of a large file instead */
};

/* The caller owns the memory, which starts zeroed, and describes the route before sim_coarse_start. */
struct sim_coarse {
    uint64_t fine_count; /* how many fine pieces it stands for; sim_coarse_start may lower this */
    struct sim_range latency_ns[SIM_STAGE_COUNT]; /* of a fine piece in each stage */
    rp_time_ns
        ack_ns; /* from the receiver's taking a piece until the window has room for another */
    rp_time_ns duration_max_ns; /* the receiver sees progress about this often, or more often */
    bool
        follows_first; /* the copy's first, fine piece is still on its way, and this one waits for its turn */
    struct sim_coarse **reference; /* if not NULL, points to this piece while it is under way */
    /* Reports how many fine pieces have passed, which may be none after an interruption. It must only schedule work. */
    void (*done)(void *context, uint64_t fine_count);
    void *context;

    struct sim_coarse_list *list; /* NULL unless the piece is under way */
    struct sim_coarse *previous, *next;
    uint32_t share_count, waiting_count;
    sim_event deadline;
    struct sim_line pace; /* this piece's private line for the latencies */
    struct sim_coarse_share shares[SIM_COARSE_LINES_MAX];
};

/* Adds a shared resource to the route. With a `flow`, the piece queues behind that flow's other loads. */
void sim_coarse_add_line(struct sim_coarse *piece, enum sim_stage stage, struct sim_line *line,
                         struct sim_flow *flow, size_t fine_size);
/* Starts the piece. Returns false, and starts nothing, if it would be too short to save events. */
bool sim_coarse_start(struct sim_coarse_list *list, struct sim_coarse *piece, struct sim_rng *rng);
/* Ends the piece without calling `done`. Does nothing unless it is under way. */
void sim_coarse_cancel(struct sim_coarse *piece);
/* These functions end pieces early, and call `done`. Their argument may be NULL. */
void sim_coarse_interrupt(struct sim_coarse *piece);
void sim_coarse_interrupt_all(struct sim_coarse_list *list);

#endif
