/* Records the load, the backlog and the use of every resource during the scenario (docs/reference/results.md, "Load"). The
 * recorder samples the meters of the run (sim/engine/meter.h), and owns those of workers and backlogs. It only listens.
 *
 * Nodes are identified by their number in the run. Every function takes effect at the current time. */
#ifndef REPLISIM_SIM_LAG_USAGE_H
#define REPLISIM_SIM_LAG_USAGE_H

#include <stdio.h>

#include "protocol/observe.h"
#include "sim/engine/meter.h"

struct sim_usage;

/* The hardware behind the meters, each of which may be NULL. The level of `waits` is the number of open disk calls,
 * and that of `read_waits` the number of reads that the cache could not answer. */
#define SIM_USAGE_LINK_COUNT 6
struct sim_usage_host {
    const struct sim_meter *disk, *operations, *hash, *waits, *read_waits;
};
struct sim_usage_route {
    const struct sim_meter *links[SIM_USAGE_LINK_COUNT];
    rp_time_ns round_trip_ns;
    uint64_t window_bytes;
};
struct sim_usage_hardware {
    void *context;
    struct sim_usage_host (*host)(void *context, uint64_t number);
    struct sim_usage_route (*route)(void *context, uint64_t from_number, uint64_t to_number);
};

/* The recorder borrows `meters`. */
struct sim_usage *sim_usage_new(const struct rp_alloc *alloc, struct sim_meters *meters);
void sim_usage_free(struct sim_usage *usage);

/* ---- The scenario. Nothing is reported unless it has begun. */
void sim_usage_begin(struct sim_usage *usage, const struct sim_usage_hardware *hardware);
void sim_usage_window_begins(struct sim_usage *usage, const char *name);
/* Takes a sample and returns true if one is due. Call it whenever time has advanced. */
bool sim_usage_advance(struct sim_usage *usage);
/* Records whether a fault is active. Call it after each sample. */
void sim_usage_set_faulty(struct sim_usage *usage, bool is_faulty);
void sim_usage_end(struct sim_usage *usage);

/* ---- Nodes */
struct sim_usage_node {
    struct rp_view label;
    uint32_t worker_count;
    uint32_t registration_count_max; /* that the process proposes concurrently */
};
void sim_usage_life_begins(struct sim_usage *usage, uint64_t number, struct sim_usage_node process);
void sim_usage_life_ends(struct sim_usage *usage, uint64_t number);
/* The path of the observation must be interned, and its peer must be named by its label. */
void sim_usage_sees(struct sim_usage *usage, uint64_t number, const struct rp_observation *seen);

/* ---- Files on their way to the commit */
/* Records a file that a schedule has made due. The next flush that begins counts as this file. */
void sim_usage_file_due(struct sim_usage *usage);
/* Withdraws due files whose flush will never begin. */
void sim_usage_files_withdrawn(struct sim_usage *usage, uint64_t count);
/* Withdraws a due file that a client could not write. It counts as load that was not carried. */
void sim_usage_file_refused(struct sim_usage *usage);
/* Records that a flush begins. If this returns true, call sim_usage_committed at the file's first commit. */
bool sim_usage_flush_begins(struct sim_usage *usage, uint64_t size_bytes);
/* Records that such a flush has failed instead. Its file is due again. */
void sim_usage_flush_failed(struct sim_usage *usage);
void sim_usage_committed(struct sim_usage *usage);
/* Records a merge. It is not part of the offered load, but it can make a burst. */
void sim_usage_merge_begins(struct sim_usage *usage, uint64_t input_count);

/* ---- Copies (copies.h). A refill is a copy of an older file, on a node that is new or has lost it. */
struct sim_usage_copy {
    uint64_t node_number, size_bytes;
    bool is_refill;
};
void sim_usage_copy_begins(struct sim_usage *usage, struct sim_usage_copy copy);
void sim_usage_copy_ends(struct sim_usage *usage, struct sim_usage_copy copy, bool has_arrived);

/* ---- Reading */
struct sim_usage_backlog {
    uint64_t copy_count, size_bytes; /* that running nodes are missing */
    uint64_t uncommitted_count;
    bool is_recovering;
};
struct sim_usage_backlog sim_usage_backlog(const struct sim_usage *usage);

/* Returns the longest mean round trip of a route over which a node has fetched. */
rp_time_ns sim_usage_longest_round_trip(const struct sim_usage *usage);
/* These functions return the members `load` and `recovery` of result.json, or NULL. The caller releases them. */
struct json_t *sim_usage_load_json(const struct sim_usage *usage);
struct json_t *sim_usage_recovery_json(const struct sim_usage *usage);
/* Returns what limited a node's copies in a period, as in `load`, or NULL if that was not recorded. */
struct json_t *sim_usage_limit_json(const struct sim_usage *usage, uint64_t number,
                                    rp_time_ns from_ns, rp_time_ns to_ns);
/* Writes usage.csv. Errors: RP_ERR_IO. */
RP_MUST_USE int sim_usage_write_csv(const struct sim_usage *usage, FILE *file);

#endif
