/* The state that ingest.c (starts and stops) and ingest_buffer.c (writes and flushes) share. */
#ifndef REPLISIM_SIM_WORKLOAD_INGEST_INTERNAL_H
#define REPLISIM_SIM_WORKLOAD_INGEST_INTERNAL_H

#include "protocol/wire/path.h"
#include "sim/cluster/world_state.h"
#include "sim/workload/ingest.h"

/* An acknowledged write that a process has taken, from a client or from the WAL. */
struct entry {
    struct sim_ingest_write write;
    struct sim_write *record; /* borrowed from the ledger */
    rp_time_ns taken_ns;      /* by the pod's clock */
    /* Why the WAL cannot bring the write back; SIM_LOSS_NONE if it can. */
    enum sim_loss_cause unlogged;
    uint64_t
        append_number; /* its place in the WAL's queue, from 1; 0 if no crash can find it there */
    bool is_sync_lost; /* the disk failed or ignored its sync */
    bool is_replayed;
    bool is_done;        /* it has left the buffer, and no flush of it is in progress */
    bool is_only_logged; /* its flush failed, and this process will not replay it */
};

struct entries {
    struct entry *rows; /* held by the world */
    size_t count, max;
};

/* One measurement on one volume. */
struct buffer {
    struct sim_ingest *ingest;
    const char *measurement;
    struct entries taken;  /* all that the running process has taken, oldest first */
    size_t first_buffered; /* the entries from this one on are in the buffer */
    uint64_t row_count;    /* of those entries */
    struct entries logged; /* what earlier processes have left in the WAL */
    struct rp_timer age_timer;
    struct buffer *next;
};

/* A range of a buffer's entries that the node is storing. */
struct flush {
    struct buffer *buffer;
    size_t first, end;
    struct rp_flush_request request;
    sim_body_key key;
    char path[RP_PATH_BYTES_MAX + 1];
    struct flush *next;
};

/* The state of one process. Times are by the pod's clock. */
struct process {
    const struct rp_ingest_rules *rules; /* NULL unless a process with a buffer runs */
    /* The settings are copies, because the pod's configuration may already be that of its next process. */
    rp_time_ns age_max_ns, shutdown_timeout_ns, stop_delay_ns;
    uint64_t row_count_max;
    bool has_wal, syncs_wal, awaits_sync, streams_wal;

    bool is_starting, is_signalled, is_exiting;
    rp_time_ns started_ns, signalled_ns;
    bool is_wal_unlinked, has_last_flush_failed;
    rp_time_ns wal_file_began_ns;
    uint64_t wal_file_bytes;
    uint64_t wal_unflushed_bytes;
    uint64_t queued_count, appended_count; /* entries that have entered and left the WAL's queue */
    const struct sim_pod *followed; /* the writer whose WAL is streamed to this node, or NULL */
    struct rp_timer http_timer;
    struct flush *flushes;
};

/* This struct belongs to the volume, and moves with it. */
struct sim_ingest {
    struct sim_pod *pod;
    struct buffer *buffers;
    struct process process;
};

static inline rp_time_ns now_of(const struct sim_ingest *ingest)
{
    return sim_clock_now(ingest->pod->clock);
}

/* The timers run on the pod's clock, so they wait while the process is paused and end with it. */
static inline void arm(struct sim_ingest *ingest, struct rp_timer *timer, rp_time_ns delay_ns)
{
    const struct rp_clock_port *clock = &ingest->pod->ports.clock;
    clock->arm(clock->state, timer, now_of(ingest) + delay_ns);
}

static inline void disarm(struct sim_ingest *ingest, struct rp_timer *timer)
{
    ingest->pod->ports.clock.disarm(ingest->pod->ports.clock.state, timer);
}

/* Draws whether a write that bypasses the node succeeds. */
bool ingest_can_write(const struct sim_pod *pod, uint64_t size_bytes);
/* Adds a warning if the pod has a WAL, and the model cannot follow Arc exactly on its disk. */
void ingest_warn_about_disk(const struct sim_pod *pod);
void ingest_append(struct sim_world *world, struct entries *entries, struct entry entry);
void ingest_report_loss(const struct buffer *buffer, const struct entry *entries, size_t count,
                        enum sim_loss_cause cause);
/* Reports each entry as lost for the cause in its `unlogged`. */
void ingest_report_unlogged(const struct buffer *buffer, const struct entry *entries, size_t count);
void ingest_mark_done(struct buffer *buffer, struct entry *entry);
/* Records the file if the disk has it. Otherwise returns false, and changes nothing. */
bool ingest_record_file(const struct flush *flush);
void ingest_free_flush(struct flush *flush);
/* Without a registrar the node has no part in the flush: the file appears on the disk, and nobody learns of it. */
void ingest_flush_buffer(struct buffer *buffer);
void ingest_take(struct buffer *buffer, struct entry entry);

#endif
