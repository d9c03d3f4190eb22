/* A `sim_line` is a link whose bandwidth flows share as TCP connections do: each busy flow gets the same part of the
 * rate, so one that sends little is not held up by one that sends much. Loads of one flow pass in the order in which
 * they were added, and all together never pass faster than the rate.
 *
 * This is exact processor sharing. `served_ns` is the work that every busy flow has been given since the
 * line was made, counted in nanoseconds at the full rate; the first load of a flow has passed when it
 * reaches the flow's `end_ns`. A change of the number of flows changes how fast `served_ns` grows, and
 * no flow has to be looked at. Each load costs one event. */
#ifndef REPLISIM_SIM_NET_LINE_H
#define REPLISIM_SIM_NET_LINE_H

#include "sim/engine/event_queue.h"

/* A load: bytes in transit on a shared link. The caller owns the memory. */
struct sim_load {
    struct sim_load *next; /* the next load of the same flow */
    struct sim_flow *flow; /* NULL if the load is not queued on a link */
    size_t size_bytes;
    void (*passed)(void *context); /* must not add or remove loads on this link */
    void *context;
};

/* The traffic of one connection on one shared link. The caller owns the memory, which starts zeroed. */
struct sim_flow {
    struct sim_line *line;
    struct sim_flow *next, *previous; /* the busy flows, ordered by end_ns */
    struct sim_load *first, *last;
    uint64_t end_ns;
};

struct sim_line {
    struct sim_event_queue *queue; /* borrowed */
    uint64_t number;               /* identifies the link's events */
    uint64_t bytes_per_s;          /* 0 means unlimited */
    rp_time_ns now_ns;             /* when served_ns was last updated */
    uint64_t served_ns;
    uint32_t flow_count; /* busy flows */
    struct sim_flow *first, *last;
    sim_event event; /* fires when the earliest transfer is complete */
    rp_time_ns event_ns;
};

rp_time_ns sim_line_transfer_ns(uint64_t size_bytes, uint64_t bytes_per_s);

/* Queues a load whose `passed` and `context` are set. A flow stays on the link of its first load. */
void sim_line_add(struct sim_line *line, struct sim_flow *flow, struct sim_load *load,
                  size_t size_bytes);
/* Cancels the rest of a transfer. Does nothing if the transfer is not queued on a link. */
void sim_line_remove(struct sim_load *load);
/* Changes the link's bandwidth, also for transfers in progress. */
void sim_line_set_rate(struct sim_line *line, uint64_t bytes_per_s);

#endif
