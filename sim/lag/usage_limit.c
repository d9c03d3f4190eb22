/* Names the limit behind a backlog, by one rule: follow the queue to what its workers spend their time on
 * (docs/reference/results.md, "Load").
 *
 *   queue                  workers                their hardware
 *   files to flush         one for each file      the writer's disk
 *   files to register      the registrar          none; they wait for the log
 *   files to copy          the pull workers       the node's disk, the links from its peers, and their disks */
#include <math.h>

#include "sim/lag/usage_internal.h"

#define FULL_SHARE 0.9
/* A peer or its disk counts if the workers spent at least this share of their fetches' time on it. */
#define PEER_SHARE_MIN 0.1
#define PILE_COUNT_MIN 2

/* The activity of one queue's workers in a period. */
struct work {
    const struct sim_usage *usage;
    struct usage_period period;
    struct usage_use workers, hardware; /* the busiest of their hardware */
    double failing_share;               /* of the workers' time */
    double moving_share;                /* of their time, in fetches and not in round trips */
    bool is_piling_up;                  /* ever more registrations wait for the log */
    const struct sim_meter
        *awaited_disk; /* the one whose calls took most of the workers' time, or NULL */
};

static void consider(struct work *work, const struct sim_meter *meter)
{
    const struct usage_use use = usage_use_of(work->usage, meter, work->period);
    const struct sim_meter *other = work->hardware.meter;
    /* The thinner of two links that are never idle would remain a limit. */
    const bool is_tie = meter != NULL && other != NULL &&
                        fmin(use.busy, work->hardware.busy) >= USAGE_NEVER_IDLE_SHARE &&
                        meter->kind < SIM_METER_DISK && other->kind < SIM_METER_DISK;
    if (is_tie ? meter->size < other->size : use.busy > work->hardware.busy) {
        work->hardware = use;
    }
}

/* `caller_count` is the mean number of busy workers that call this disk. */
static void consider_host(struct work *work, const struct sim_usage_host *host, bool is_peer,
                          double caller_count)
{
    /* A peer's disk may be full of flushes, and delay no fetch because the cache has the files. */
    if (!is_peer ||
        usage_mean(work->usage, host->read_waits, work->period) >= PEER_SHARE_MIN * caller_count) {
        consider(work, host->disk);
        consider(work, host->operations);
    }
    consider(work, host->hash);
    if (work->awaited_disk == NULL && work->workers.busy >= 0.5 &&
        usage_mean(work->usage, host->waits, work->period) > caller_count / 2) {
        work->awaited_disk = host->disk;
    }
}

static double count_busy_workers(const struct work *work, const struct usage_node *node)
{
    return usage_mean(work->usage, node->workers, work->period) * (double)node->workers->size;
}

/* Returns the share of a node's fetch time that it spent on this peer. */
static double share_of_peer(const struct usage_node *node, const struct usage_node *peer)
{
    for (size_t row = 0; row < node->peers.count; row += 1) {
        if (node->peers.items[row].node == peer) {
            return (double)node->peers.items[row].fetch_ns / (double)node->fetch_ns;
        }
    }
    return 0;
}

double usage_share_of_link(const struct usage_node *node, const struct sim_meter *link)
{
    double share = 0;
    for (size_t row = 0; row < node->peers.count; row += 1) {
        const struct usage_peer *peer = &node->peers.items[row];
        for (size_t each = 0; each < SIM_USAGE_LINK_COUNT; each += 1) {
            share +=
                peer->links[each] == link ? (double)peer->fetch_ns / (double)node->fetch_ns : 0;
        }
    }
    return share;
}

static double count_callers(const struct work *work, const struct usage_node *peer)
{
    double count = count_busy_workers(work, peer);
    size_t cursor = 0;
    for (const struct usage_node *node;
         (node = sim_dense_next(&work->usage->nodes, &cursor)) != NULL;) {
        count += share_of_peer(node, peer) * count_busy_workers(work, node);
    }
    return count;
}

static void follow_copies(struct work *work, const struct usage_node *node)
{
    const struct sim_usage_hardware *hardware = &work->usage->hardware;
    const struct sim_usage_host own = hardware->host(hardware->context, node->number);
    const double busy_count = count_busy_workers(work, node);
    work->workers = usage_use_of(work->usage, node->workers, work->period);
    work->failing_share =
        busy_count > 0 ? usage_mean(work->usage, node->failing, work->period) / busy_count : 0;
    work->moving_share =
        busy_count > 0 ? usage_mean(work->usage, node->moving, work->period) / busy_count : 0;
    consider_host(work, &own, false, busy_count);
    for (size_t row = 0; row < node->peers.count; row += 1) {
        const struct usage_node *peer = node->peers.items[row].node;
        if (share_of_peer(node, peer) >= PEER_SHARE_MIN) {
            const struct sim_usage_host host = hardware->host(hardware->context, peer->number);
            for (size_t link = 0; link < SIM_USAGE_LINK_COUNT; link += 1) {
                consider(work, node->peers.items[row].links[link]);
            }
            consider_host(work, &host, true, count_callers(work, peer));
        }
    }
    /* Fetches also time out because the hardware is full. That costs only the bytes which are discarded. */
    if (work->hardware.busy >= FULL_SHARE && node->received_bytes > 0) {
        work->failing_share =
            fmin(work->failing_share,
                 fmax(1 - (double)node->arrived_bytes / (double)node->received_bytes, 0));
    }
}

/* A registrar accepts more files than it has in the log at one time, so it can be the limit before it is full. */
static bool is_piling_up(const struct work *work, const struct sim_meter *registrar)
{
    const struct usage_period all = work->period,
                              late = {all.from_ns + (all.to_ns - all.from_ns) / 2, all.to_ns};
    const double rise =
        usage_mean(work->usage, registrar, late) - usage_mean(work->usage, registrar, all);
    return registrar != NULL && rise * (double)registrar->size >= PILE_COUNT_MIN;
}

/* Registrations come after flushes, so a full registrar is the tighter limit. */
static void follow_commits(struct work *work)
{
    const struct sim_usage_hardware *hardware = &work->usage->hardware;
    size_t cursor = 0;
    for (const struct usage_node *node;
         (node = sim_dense_next(&work->usage->nodes, &cursor)) != NULL;) {
        const struct usage_use use = usage_use_of(work->usage, node->registrar, work->period);
        const struct sim_usage_host host = hardware->host(hardware->context, node->number);
        work->workers = use.busy > work->workers.busy ? use : work->workers;
        if (node->registrar != NULL) {
            consider_host(work, &host, false, INFINITY);
        }
    }
    work->is_piling_up = is_piling_up(work, work->workers.meter);
    if (work->workers.busy >= USAGE_NEVER_IDLE_SHARE) {
        work->hardware = (struct usage_use){0};
    }
}

/* More workers gain at most the hardware's idle time. Hardware that is twice as fast saves half of the time in which
 * the workers move bytes. */
static bool gains_more_from_hardware(const struct work *work)
{
    return fmin(work->moving_share, 1) / 2 > 1 - work->hardware.busy;
}

struct usage_limit usage_find_limit(const struct sim_usage *usage, const struct usage_node *node,
                                    struct usage_period period, double carried)
{
    struct work work = {usage, period, .awaited_disk = NULL};
    if (node != NULL) {
        follow_copies(&work, node);
    } else {
        follow_commits(&work);
    }
    struct usage_limit limit = {USAGE_CAUSE_STALL, .awaited_disk = work.awaited_disk,
                                .failing_share = fmin(work.failing_share, 1)};
    /* Failures explain a backlog if they take most of the time, or if that time would have carried the rest. */
    if (work.failing_share >= fmax(fmin(1 - carried, 0.5), 1 - FULL_SHARE)) {
        limit.cause = USAGE_CAUSE_FAILURES;
    } else if (work.hardware.busy >= FULL_SHARE) {
        limit =
            (struct usage_limit){USAGE_CAUSE_CAPACITY, work.hardware, NULL, limit.failing_share};
    } else if (usage_mean(usage, usage->faulty, period) > 1 - FULL_SHARE) {
        limit.cause = USAGE_CAUSE_FAULT;
    } else if (work.workers.busy >= FULL_SHARE || work.is_piling_up) {
        limit.cause = USAGE_CAUSE_CAPACITY;
        limit.use = gains_more_from_hardware(&work) ? work.hardware : work.workers;
    }
    return limit;
}
