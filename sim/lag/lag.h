/* The replication lag that a run reports (docs/results.md, "Lag").
 *
 * A *copy* is one committed version of a file on one node that should have it. Its lag begins with the commit, or
 * with the node's first start if that is later. It ends when the node has the complete file, safe from a power loss.
 *
 * Times are virtual seconds since the scenario began. INFINITY means "never" and NAN "no value"; JSON has null for
 * both. */
#ifndef REPLISIM_SIM_LAG_LAG_H
#define REPLISIM_SIM_LAG_LAG_H

#include "protocol/base/buffer.h"
#include "sim/base/lag_format.h"

/* Counts and lag quantiles of a set of copies. */
struct sim_lag_statistics {
    uint64_t ends[SIM_LAG_END_COUNT];
    /* The quantiles cover copies that arrived and copies that are still missing, which count as infinite lag. The
     * quantiles are NAN if there are no copies of either sort. */
    double p50_s, p90_s, p99_s, max_s;
};

/* A part of the scenario, from one `c:window(name)` to the next. The first window is the whole scenario, named "". */
struct sim_lag_window {
    char *name;
    double from_s, to_s;
};

/* A histogram bucket: the lags up to `bound_s` and above the previous bound. */
struct sim_lag_bucket {
    double bound_s;
    uint64_t count;
};

/* Lag statistics for the file copies that share a node, a kind (enum sim_lag_kind) and a time window of commit. */
struct sim_lag_node_window_stats {
    size_t window; /* index into `windows` */
    char *node;
    enum sim_lag_kind kind;
    struct sim_lag_statistics sums;
    /* ascending, without empty buckets; copies that never arrived are not counted */
    struct sim_lag_bucket *buckets;
    size_t bucket_count;
};

/* How far one node was behind during the scenario (sim/lag/staleness.h). */
struct sim_lag_staleness {
    char *node;
    double max_s, max_at_s; /* peak staleness and its time (NAN if the node never missed a file) */
    /* The longest time for which the node was ready while it missed one file, or NAN if it was never ready. */
    double ready_max_s;
    double
        behind_s; /* total time ready while missing a file, without the first second of each period */
    double not_ready_s, down_s;
};

/* The transfers from one node to another (sim/lag/transfers.h). */
struct sim_lag_transfer {
    /* both are "" in the row that sums up all pairs too small to be listed */
    char *server, *puller;
    uint64_t files, bytes;
    uint64_t wasted_bytes; /* the part of `bytes` that was discarded instead of published */
    uint64_t refused;      /* attempts that the server refused */
    uint64_t broken;       /* attempts that failed for another reason */
    uint64_t retries;      /* attempts that followed a failed one for the same file */
};

struct sim_lag_stage_sum {
    size_t window;
    char *node;
    enum sim_lag_stage stage;
    uint64_t copies; /* copies that spent time in this stage */
    double seconds;  /* the total time that the copies spent in this stage */
};

struct sim_lag_slow_copy {
    char *node, *path;
    double committed_s, lag_s;
    char *server; /* the node that served the copy, or NULL if none did */
    uint64_t attempts;
    char *last_code; /* error code of the last failed attempt, or NULL */
    double stages_s[SIM_LAG_STAGE_COUNT];
};

/* The lag report of a run. A zeroed struct is an empty report. */
struct sim_lag_report {
    struct rp_arena arena; /* owns all rows and strings */
    /* all file copies except refetches of lost files; `lag_seconds` in JSON */
    struct sim_lag_statistics all;
    struct sim_lag_window *windows;
    size_t window_count;
    struct sim_lag_node_window_stats *parts;
    size_t part_count;
    struct sim_lag_staleness *staleness; /* one row per node */
    size_t staleness_count;
    struct sim_lag_transfer *transfers; /* largest first */
    size_t transfer_count;
    struct sim_lag_stage_sum *stages;
    size_t stage_count;
    struct sim_lag_slow_copy *slow_copies; /* slowest first */
    size_t slow_copy_count;
};

/* These functions return memory that lives until the report is cleared. The rows are zeroed. */
void *sim_lag_report_alloc_rows(struct sim_lag_report *report, size_t count, size_t row_bytes);
char *sim_lag_report_copy_text(struct sim_lag_report *report, struct rp_view text);
void sim_lag_report_clear(struct sim_lag_report *report);

/* Returns the total number of file copies, whatever their outcome. */
uint64_t sim_lag_count(const struct sim_lag_statistics *sums);
/* Returns the nearest-rank quantile of ascending lags, or NAN if there are none. */
double sim_lag_quantile(const double *lags_s, size_t count, unsigned percent);

struct json_t;
/* Returns an object with the keys `lag_seconds`, `windows`, `lag_parts`, `staleness`, `transfers`, `stages` and
 * `slow_copies`. The caller releases it. */
struct json_t *sim_lag_report_json(const struct sim_lag_report *report);

#endif
