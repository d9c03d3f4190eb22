/* What users of the cluster do: flushes, rewrites, deletes, compactions. The node under it hashes
 * the body it was given, stores it, and queues the registration, as the flush path of the reference
 * does; bodies are made from the seed (sim/ports/store/body.h) or read from real files. */
#ifndef REPLISIM_SIM_WORKLOAD_WORKLOAD_H
#define REPLISIM_SIM_WORKLOAD_WORKLOAD_H

#include "protocol/maintenance/reconcile.h"
#include "sim/cluster/pod.h"

#define SIM_FLUSH_RETRY_NS (100 * RP_NS_PER_MS) /* the pause after a file could not be stored */

struct sim_flush_spec {
    uint64_t file_count;         /* ignored with `from_paths` */
    struct sim_range size_bytes; /* drawn for each file */
    struct sim_range every_ns;   /* low == high == 0: one after another at once */
    const char *database, *measurement;
    struct rp_view path; /* empty: named from database, measurement, time and number */
    uint64_t
        request_id; /* of a signed request; flushes with the same id have the same body. 0: none */
    bool is_sparse;
    bool is_update; /* UpdateFile: the file changes under its name */
    /* For how long the flush goes on while nothing can be stored: the node is down, or its disk full.
     * 0: it ends with the first file that cannot. */
    rp_time_ns patience_ns;
    bool is_for_any_writer; /* the load follows the primary writer */
    /* Real files: names on the real disk, in order, with the base name each is flushed under. */
    const char *const *from_paths;
    const char *const *from_names;
    size_t from_count;
    bool is_retry; /* an earlier flush of the same file was refused */
};

/* The schedule of paced load, for comparison with what it achieved. */
struct sim_flush_pace {
    rp_time_ns start_ns;   /* in true time */
    rp_time_ns mean_ns;    /* the interval that was asked for; 0 if the load has no pace */
    rp_time_ns gap_sum_ns; /* of the intervals that were drawn */
    uint64_t gap_count;
    bool is_open_loop;
};

/* Paths that were stored and queued for registration, in order. */
struct sim_flush_result {
    struct rp_view *paths;
    size_t path_count;
    struct sim_flush_pace pace;
};

struct sim_flush_wait {
    /* Exactly once, from an event; the result is borrowed for the call. error: 0, RP_ERR_STOPPED
     * when the node died first (with what was stored), RP_ERR_IO, RP_ERR_NO_SPACE;
     * RP_ERR_TIMEOUT when its patience ended. */
    void (*done)(void *context, int error, const struct sim_flush_result *result);
    void *context;
};

/* Errors, at once: RP_ERR_INVALID, RP_ERR_IO (a real file cannot be read; `note_out`). */
RP_MUST_USE int sim_workload_flush(struct sim_pod *pod, const struct sim_flush_spec *spec,
                                   const struct sim_flush_wait *wait, char note_out[160]);

/* Returns false, with the reason, if no release could register a name in the spec. sim_workload_flush checks this. */
bool sim_workload_is_registrable(const struct sim_flush_spec *spec, char note_out[160]);

/* Returns the pod that takes the next file of load for any writer, which has used `pod` so far. `has_failed` says that
 * the last file could not be stored there. */
struct sim_pod *sim_workload_follow_primary(struct sim_pod *pod, bool has_failed);

/* "db/cpu/2026/04/11/16/writer-1-000042.parquet", of the file of that number, flushed at that time. Its length. */
size_t sim_workload_name(const struct sim_pod *pod, const char *database, const char *measurement,
                         int64_t wall_s, uint64_t number, char *path_out, size_t path_bytes);

/* Of the flush whose wait has that context, in any cluster of the run: how many files nodes have taken, the
 * one that is being stored included, and how many it wants to flush. False: there is no such flush. */
bool sim_workload_progress(const struct sim_world *world, const void *context, uint64_t *taken_out,
                           uint64_t *wanted_out);

/* A proposal from somebody who knows the secret, with the answer that a peer would get. */
struct sim_propose_result {
    int error;          /* 0: ok */
    const char *status; /* "ok" or "error" */
    const char *code;   /* wire.md 7, "" when ok */
    const char *text;
};
struct sim_propose_wait {
    void (*done)(void *context, const struct sim_propose_result *result);
    void *context;
};
/* Any command, as that node would send it: applied when it leads, else forwarded. */
void sim_workload_propose(struct sim_pod *pod, struct rp_view command,
                          const struct sim_propose_wait *wait);
/* What the node flushed is not all registered yet. */
bool sim_workload_has_registrations(const struct sim_pod *pod);
/* The path was never committed, but a node that is up stores it and has registrations on the way. */
bool sim_workload_is_on_its_way(struct sim_world *world, struct rp_view path);
/* DeleteFile through consensus, proposed by whichever node leads or forwards. `wait` may be NULL. */
void sim_workload_delete(struct sim_world *world, struct rp_view path, struct rp_view reason,
                         const struct sim_propose_wait *wait);

/* What a run of anti-entropy came to; borrowed for the call. */
struct sim_reconcile_wait {
    void (*done)(void *context, const struct rp_reconcile_report *report);
    void *context;
};
/* A run on that node now, act or dry; a node that is down gives a cancelled report. */
void sim_workload_reconcile(struct sim_pod *pod, bool is_act,
                            const struct sim_reconcile_wait *wait);

/* Enters the writes that have no acknowledgement into the ledger. Call it when the scenario ends. */
void sim_workload_end(struct sim_world *world);

/* Returns true if a flush or rewrite that names this path has not ended. */
bool sim_workload_is_changing(const struct sim_world *world, struct rp_view path);
/* Is a file of a flush or rewrite with the node right now? */
bool sim_workload_is_busy(const struct sim_pod *pod);

#endif
