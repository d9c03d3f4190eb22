/* The replication lag of many runs, as read from databases of results (docs/results.md).
 *
 * The runs of one scenario file with equal parameters form a *group*. Seconds are virtual. INFINITY means "never", and
 * NAN means "unknown", since older results do not record everything. All strings are printable single lines,
 * and live in the arena of their set. */
#ifndef REPLISIM_REPORTS_LAG_MANY_H
#define REPLISIM_REPORTS_LAG_MANY_H

#include "protocol/base/buffer.h"
#include "protocol/base/table.h"
#include "reports/run/remarks.h"
#include "reports/run/report.h"
#include "sim/base/lag_format.h"
#include "sim/base/limit.h"

#define MANY_QUANTILES 4 /* the first four values of enum sim_measure are lag quantiles */

/* The number of one run's copies whose lag falls into one histogram bucket. */
struct many_histogram_bin {
    uint32_t run; /* the run's `number` */
    uint16_t bucket;
    uint64_t count;
};

struct many_run {
    uint64_t seed;
    double values[SIM_MEASURE_COUNT];
    uint64_t copies; /* the number of file copies behind the lag quantiles, arrived or missing */
    double wall_s;
    const char *repeat;   /* the command that reproduces the run, or NULL */
    const char *loss;     /* the first lost file and how it was lost, or NULL */
    const char *reason;   /* why the run failed, or NULL */
    const char *violated; /* "property=rank,..." of a failed run, or NULL */
    size_t group;
    size_t source;           /* the index of the run's database, in the order of reading */
    const char *source_path; /* borrowed */
    int64_t id;              /* the row id in the run's database */
    uint32_t number;         /* identifies the run within its group; numbers may have gaps */
    bool is_distributed;     /* The group's histogram (`bins`) includes this run's lags. */
    bool is_failed;          /* A property was violated. */
    bool is_watched;         /* The run recorded whether ready nodes were too stale. */
    bool is_behind;          /* A ready node was staler than the query's `fresh_s`. */
    char fingerprint[33];    /* the run's hash; empty if the run was interrupted */
};

/* Sums and maxima for one node over all runs of a group. */
struct many_node_totals {
    const char *name;
    uint64_t ends[SIM_LAG_END_COUNT];
    double max_s;
    size_t runs; /* the number of runs that recorded this node's states */
    double down_s, not_ready_s, behind_s;
    double stalest_s, ready_stalest_s;
    double stages_s[SIM_LAG_STAGE_COUNT];
    uint64_t *lags; /* the lag histogram: a count per merged bucket, or NULL if unknown */
};

struct many_transfer_totals {
    const char *server, *puller; /* both are empty in the row that sums up all other pairs */
    uint64_t files, bytes, wasted_bytes, refused, broken, retries;
};

#define MANY_SLOW_MAX 20
struct many_slow_copy {
    const char *node, *path, *server, *last_code; /* `server` and `last_code` may be NULL */
    uint64_t seed, attempts;
    double committed_s, lag_s, stages_s[SIM_LAG_STAGE_COUNT];
};

/* Settings are listed in this order. */
enum many_setting_kind {
    MANY_PARAM,
    MANY_CONFIG, /* a configuration key of all nodes */
    MANY_ORIGIN, /* the release, the program, or the kind of nodes */
    MANY_FILE    /* the scenario file, whose value is a digest of its text */
};
struct many_setting {
    const char *name, *value;
    enum many_setting_kind kind;
};

struct many_run_group {
    const char *scenario, *path;
    const char *params;            /* "files=10 release=arc", without the parameter of --by */
    const char *value;             /* the value of the parameter that --by names, or NULL */
    const char *program;           /* the replisim version that produced the group's first run */
    const char *commit_time;       /* orders the groups of `--by label`; may be NULL */
    struct many_setting *settings; /* owned; the settings of the first run */
    size_t setting_count, setting_capacity;
    size_t first_run, run_count; /* a range of the set's runs */
    uint32_t number_end;         /* Every run's `number` is below this. */
    size_t unmeasured;           /* Counts runs without a result: crashes, timeouts, errors. */
    uint64_t unmeasured_seed;    /* the lowest random seed among the runs without a result */
    const char
        *unmeasured_repeat; /* the command that reproduces the run of `unmeasured_seed`, or NULL */
    size_t unsorted_index;  /* the group's index before many_sort_and_validate sorted the groups */
    bool has_namesake; /* Another scenario file (both simulated or both traced) has this name. */
    bool is_also_simulated; /* The group is traced, and a simulated scenario has the same name. */
    bool is_traced;     /* The runs were computed from traces, and have names instead of seeds. */
    const char **notes; /* owned; caveats about the traces */
    size_t note_count, note_capacity;
    struct report_remarks remarks;
    struct many_histogram_bin
        *bins; /* owned; the lag histogram without refetched copies; may be empty */
    size_t bin_count, bin_capacity;
    struct many_node_totals *nodes; /* owned; sorted by name */
    size_t node_count, node_capacity;
    struct many_transfer_totals *transfers; /* owned; largest first */
    size_t transfer_count, transfer_capacity;
    struct many_slow_copy slow[MANY_SLOW_MAX]; /* slowest first */
    size_t slow_count;
    /* These count the copies that nodes fetched again after losing a disk. */
    uint64_t refills[SIM_LAG_MERGED_BUCKET_COUNT], refill_missing;
};

/* A zeroed set is empty. */
struct many_result_set {
    struct rp_arena arena;
    struct rp_table
        group_indices; /* Finds a group by path, parameters and value, until the set is sorted. */
    struct many_run *runs; /* owned; sorted by group and seed */
    size_t run_count, run_capacity;
    struct many_run_group *groups; /* owned; sorted by path, parameters and value */
    size_t group_count, group_capacity;
    struct report_remarks remarks; /* the remarks of all groups */
    size_t source_count;
    const char *first_source_path;  /* borrowed */
    bool is_unfinished;             /* Some runs come from a sweep that has not ended. */
    bool is_traced;                 /* Some runs come from traces, and have no seeds. */
    char windows[256], params[256]; /* The valid values of --window and --by, for error messages. */
};

struct many_query {
    const char *window; /* the time window to report on; NULL selects the whole run */
    const char *by;     /* a parameter whose values are compared, or NULL */
    double fresh_s;     /* A ready node counts as behind if it is staler than this. */
};

/* An open database of results. */
struct many_results_database {
    struct sqlite3 *handle;
    const char *path; /* Names the source in errors, and must outlive the set. */
    bool is_traced;   /* The results were computed from traces. */
};

/* Adds the runs of one source to the set. A run that several sources hold counts once.
 * Errors: REPORT_ERR_READ, also for two different results of one run. */
RP_MUST_USE int many_read_database(struct many_result_set *set,
                                   const struct many_results_database *source,
                                   const struct many_query *query,
                                   char note_out[REPORT_NOTE_BYTES]);
/* Sorts the set after its last source, so that the order of the sources does not matter.
 * Errors: REPORT_ERR_READ if there is no run, or none has the window or parameter of the query. */
RP_MUST_USE int many_sort_and_validate(struct many_result_set *set, const struct many_query *query,
                                       char note_out[REPORT_NOTE_BYTES]);
void many_clear(struct many_result_set *set);

#endif
