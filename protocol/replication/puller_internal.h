/* What the two files of the puller share: puller.c holds the queue, the announcements and the life,
 * puller_worker.c what a worker does with the job that it took. */
#ifndef REPLISIM_PROTOCOL_REPLICATION_PULLER_INTERNAL_H
#define REPLISIM_PROTOCOL_REPLICATION_PULLER_INTERNAL_H

#include "protocol/base/buffer.h"
#include "protocol/base/error.h"
#include "protocol/base/table.h"
#include "protocol/replication/puller.h"
#include "protocol/replication/puller_demotion.h"

/* Class 0 has the files up to 64 KiB, and each further class those up to four times as large. */
#define SIZE_CLASS_COUNT 10u
/* Each spare worker has a file at least two classes below those of all earlier workers, so this many suffice. */
#define SPARE_WORKER_COUNT ((SIZE_CLASS_COUNT - 1) / 2)

/* The pause between attempts has this many different lengths. */
#define BACKOFF_STEP_COUNT 7u
_Static_assert(RP_BACKOFF_FIRST_NS << (BACKOFF_STEP_COUNT - 1) >= RP_BACKOFF_MAX_NS,
               "the last step is the longest pause");

/* One accepted announcement, until its DO_END was taken out. */
struct job {
    struct job *next, *previous;       /* in `list` */
    struct job_list *list;             /* NULL: with a worker, or a successor */
    const struct rp_file_entry *entry; /* owned reference */
    struct lane *lane;                 /* borrowed from the puller */
    struct job *successor;             /* owned: a newer version that waits for this one to end */
    uint32_t worker;                   /* RP_PULL_NO_WORKER while queued */
    uint32_t left_worker;              /* whose it was before its last pause */
    uint32_t attempt, size_class;
    bool is_suspect;   /* see rp_puller_announce_suspect */
    bool is_retry;     /* it came back from a pause */
    bool has_sunk;     /* bytes of it may wait at its worker */
    bool has_follower; /* see rp_pull_action */
    rp_time_ns due_ns; /* of the next attempt, in a pause or behind a backlog */
    enum rp_pull_outcome outcome;
    enum rp_announce_source source;
    enum rp_suspicion suspicion; /* valid if `is_suspect` */
};

struct job_list {
    struct job *first, *last;
    size_t count;
    size_t *total_count; /* of this list and its siblings; may be NULL */
};

/* The queues for the files of one origin. A file usually has no other source while that peer is slow. */
struct lane {
    struct lane *next; /* owned */
    uint64_t origin;   /* a hash of its node id */
    uint64_t turn;     /* when the lane last got a worker */
    size_t job_count;  /* in any state; a lane without jobs is free for another origin */
    uint32_t busy_count;
    struct job_list queues[SIZE_CLASS_COUNT];
};

enum worker_state {
    WORKER_IDLE,
    WORKER_CHECKING,
    WORKER_RESOLVING,
    WORKER_FETCHING,
    WORKER_BACKOFF
};

/* Why a job is given up before its time; a later, stronger reason replaces TIMEOUT. */
enum abandonment { ABANDON_NOT, ABANDON_TIMEOUT, ABANDON_OBSOLETE, ABANDON_STOP };

struct worker {
    enum worker_state state;
    struct job *job; /* owned; NULL: idle */
    enum abandonment abandonment;
    rp_time_ns deadline_ns;
    struct rp_pull_candidate *candidates; /* in `arena` */
    size_t candidate_count, candidate_index;
    uint32_t mismatch_count; /* in this attempt */
    bool has_resumed;        /* the try began at an offset */
    bool is_starting_over;   /* the try repeats a resumed one whose checksum was wrong */
    struct rp_arena arena;   /* of one attempt */
    /* What the node has not taken out yet. */
    bool has_begin, has_action, has_cancel;
    bool is_ready; /* in the list of workers with something to take out */
    uint32_t next_ready;
};

struct rp_puller {
    const struct rp_alloc *alloc; /* borrowed */
    const struct rp_traits *traits;
    const struct rp_observer *observer;              /* borrowed; may be NULL */
    struct rp_view self_id;                          /* owned bytes */
    uint32_t worker_count, spare_count, attempt_max; /* the workers include the spare ones */
    size_t queue_max;
    rp_time_ns fetch_timeout_ns;
    bool is_started, is_stopped;
    struct lane lane; /* the first one; Arc's releases use no other */
    size_t queued_count, paused_count;
    rp_time_ns taken_ns; /* when a worker other than a spare one last took a job */
    uint64_t turns[SIZE_CLASS_COUNT], turn_count; /* when each class last got a worker */
    struct job_list pausing;                      /* the node has not been told yet */
    struct job_list
        paused[BACKOFF_STEP_COUNT]; /* by the length of the pause, so each is sorted by due_ns */
    struct job_list ended;
    struct rp_pull_backlog backlog;
    bool was_retry;            /* the last job that a worker took */
    struct rp_table in_flight; /* path -> struct job; unused under RP_DEDUP_NONE */
    struct rp_demotions demotions;
    struct rp_demotions missed_refreshes; /* used as a set of paths; see rp_puller_miss_refresh */
    struct worker *workers;               /* owned */
    uint32_t busy_count;
    uint32_t busy_end;                /* all workers from this index on are idle */
    uint32_t ready_first, ready_last; /* RP_PULL_NO_WORKER: none */
    const struct rp_file_entry *lent; /* owned reference: of the DO_END taken out last */
    bool is_missing_any;
    bool has_rescan, is_rescanning, is_rescan_timed;
    bool is_rescan_wanted; /* a cause came while one is under way: it may have passed the file */
    bool has_missed;       /* something failed or was refused since the rescan began */
    bool has_refused;      /* the queue was full since the last rescan began */
    rp_time_ns rescan_deadline_ns, rescan_interval_ns, rescan_ended_ns;
    rp_time_ns peer_started_ns; /* a peer last started while a file was missing; or RP_TIME_NEVER */
    rp_time_ns rescan_period_ns; /* RP_RESCAN_INTERVAL only */
    struct rp_pull_counters counters;
};

/* ---- puller.c ---- */

void rp_puller_list_append(struct job_list *list, struct job *job);
void rp_puller_list_remove(struct job *job);
void rp_puller_job_free(struct rp_puller *puller, struct job *job);
/* Records that a suspect copy was not replaced, so that the next announcement of its path is suspect too. */
void rp_puller_miss_refresh(struct rp_puller *puller, struct rp_view path);
void rp_puller_end_job(struct rp_puller *puller, struct job *job, enum rp_pull_outcome outcome,
                       rp_time_ns now_ns);
void rp_puller_forget_in_flight(struct rp_puller *puller, struct job *job);
void rp_puller_begin_rescan(struct rp_puller *puller);
#define rp_puller_begin_rescan(puller)                                                             \
    (RP_DECIDE((puller)->observer, .text = "begins a rescan"), rp_puller_begin_rescan(puller))
/* Drops the paused job that has failed most often, if as many are paused as the queue could hold. */
void rp_puller_limit_retries(struct rp_puller *puller, rp_time_ns now_ns);
/* After jobs left the queue: files that it refused may have room now. */
void rp_puller_note_room(struct rp_puller *puller, rp_time_ns now_ns);

/* ---- puller_worker.c ---- */

bool rp_puller_is_versioned(const struct rp_puller *puller);
/* All jobs without a worker. */
size_t rp_puller_waiting_count(const struct rp_puller *puller);
/* Gives queued jobs to idle workers. */
void rp_puller_employ(struct rp_puller *puller, rp_time_ns now_ns);
/* The job ends as soon as what is under way can be cancelled. */
void rp_puller_abandon(struct rp_puller *puller, struct worker *worker, enum abandonment why,
                       rp_time_ns now_ns);
#define rp_puller_abandon(puller, worker, why, now_ns)                                             \
    (RP_DECIDE((puller)->observer, .path = (worker)->job->entry->path,                             \
               .text = "abandons its pull of $file",                                               \
               .error = (why) == ABANDON_TIMEOUT ? RP_ERR_TIMEOUT : RP_ERR_CANCELLED),             \
     rp_puller_abandon(puller, worker, why, now_ns))

#endif
