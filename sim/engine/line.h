/* A `sim_line` is a network link with limited bandwidth. Each flow (connection) with queued data gets an equal share, as
 * in TCP, so a small sender is not held up by a large one. The loads (blocks of bytes) of one flow are transmitted in
 * order, and the total never exceeds the link's rate.
 *
 * The model is exact processor sharing. `served_ns` is the transmission time, at the full rate, that each busy flow has
 * received since the link was created. A flow's first load is complete when `served_ns` reaches the flow's `end_ns`.
 * When the flows change, only the growth rate of `served_ns` changes, so no flow needs an update. Each load costs one
 * event, or one step (steps.h) if it belongs to a coarse transfer. */
#ifndef REPLISIM_SIM_ENGINE_LINE_H
#define REPLISIM_SIM_ENGINE_LINE_H

#include "sim/engine/meter.h"

/* A load: bytes in transit on a shared link. The caller owns the memory. */
struct sim_load {
    struct sim_load *next, *previous; /* the loads of the same flow */
    struct sim_flow *flow;            /* NULL if the load is not queued on a link */
    size_t size_bytes;
    bool is_coarse; /* it belongs to a coarse transfer (coarse.h) */
    /* called once transmitted; must not add or remove loads on this link */
    void (*passed)(void *context);
    void *context;
};

/* The traffic of one connection on one shared link. The caller owns the memory, which starts zeroed. */
struct sim_flow {
    struct sim_line *line;
    struct sim_flow *next, *previous; /* the link's flows with queued data, ordered by end_ns */
    struct sim_load *first, *last;
    uint64_t end_ns;
};

struct sim_line {
    struct sim_event_queue *queue; /* borrowed */
    uint64_t number;               /* identifies the link in its simulator events */
    uint64_t bytes_per_s;          /* 0 means unlimited */
    rp_time_ns now_ns;             /* when served_ns was last updated */
    uint64_t served_ns;
    uint32_t flow_count; /* the number of flows with queued data */
    struct sim_flow *first, *last;
    sim_event event; /* fires when the earliest transfer is complete */
    rp_time_ns event_ns;
    struct sim_step step;    /* replaces the event if that transfer is coarse */
    struct sim_meter *meter; /* borrowed, or NULL; it is 1 while the link transmits */
};

rp_time_ns sim_line_transfer_ns(uint64_t size_bytes, uint64_t bytes_per_s);

/* Queues bytes for transmission. The caller sets `load->passed` and `load->context` first. All loads of a flow must use
 * the same link. */
void sim_line_add(struct sim_line *line, struct sim_flow *flow, struct sim_load *load,
                  size_t size_bytes);
/* Cancels the rest of a transfer. Does nothing if the transfer is not queued on a link. */
void sim_line_remove(struct sim_load *load);
/* Moves the loads of a busy flow to another line, in order. The first one shrinks to the bytes that it has left. */
void sim_line_move(struct sim_flow *flow, struct sim_line *target);
/* Changes the link's bandwidth, also for transfers in progress. */
void sim_line_set_rate(struct sim_line *line, uint64_t bytes_per_s);

#endif
