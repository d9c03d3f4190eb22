/* What many runs say of replication lag, as read from databases of `sweep --db` and folders of `run --out`
 * (docs/results.md).
 *
 * Runs of one scenario file with equal parameters are a *group*. Seconds are virtual. INFINITY is "never", NAN "not known":
 * older results do not say everything. */
#ifndef REPLISIM_REPORTS_LAG_MANY_H
#define REPLISIM_REPORTS_LAG_MANY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "reports/run/remarks.h"
#include "sim/base/limit.h"

#define MANY_NOTE_BYTES 512

enum many_error {
    MANY_OK = 0,
    MANY_ERR_NOMEM = -1,
    MANY_ERR_READ = -2, /* what the user named is missing, malformed, or does not fit */
    MANY_ERR_WRITE = -3
};

#define MANY_MUST_USE __attribute__((warn_unused_result))

#define MANY_QUANTILES 4 /* the first measures are quantiles of lag */

/* X(id, key) as in result.json; the ends of a copy, and the stages of its lag. */
#define MANY_END_TABLE(X)                                                                          \
    X(MANY_ARRIVED, "arrived")                                                                     \
    X(MANY_AFTER_STORY, "after_story")                                                             \
    X(MANY_SUPERSEDED, "superseded")                                                               \
    X(MANY_DELETED, "deleted")                                                                     \
    X(MANY_NEVER, "missing")                                                                       \
    X(MANY_RETIRED, "retired")
/* X(id, key, text) */
#define MANY_STAGE_TABLE(X)                                                                        \
    X(MANY_DOWN, "down", "node down")                                                              \
    X(MANY_UNHEARD, "unheard", "had not heard of the commit")                                      \
    X(MANY_QUEUED, "queued", "in the queue")                                                       \
    X(MANY_FAILED, "failed", "retrying")                                                           \
    X(MANY_TRANSFER, "transfer", "transfer")                                                       \
    X(MANY_VERIFY, "verify", "verify and publish")

#define MANY_END_ENUM(id, key)         id,
#define MANY_STAGE_ENUM(id, key, text) id,
enum many_end { MANY_END_TABLE(MANY_END_ENUM) MANY_END_COUNT };
enum many_stage { MANY_STAGE_TABLE(MANY_STAGE_ENUM) MANY_STAGE_COUNT };
#undef MANY_END_ENUM
#undef MANY_STAGE_ENUM
const char *many_end_key(enum many_end end);
const char *many_stage_key(enum many_stage stage);
const char *many_stage_text(enum many_stage stage);

/* Lags up to bound 0, 1, ...; 32 bounds an octave, the first one 1 ns. */
#define MANY_BUCKETS 1920
double many_bound_s(size_t bucket);
size_t many_bucket(double bound_s);

/* So many lags of one run are in one bucket. */
struct many_slot {
    uint32_t run; /* its `number` */
    uint16_t bucket;
    uint64_t count;
};

struct many_run {
    uint64_t seed;
    double values[SIM_MEASURE_COUNT];
    uint64_t copies; /* that the quantiles are of: they arrived, or are missing */
    double wall_s;
    char *repeat; /* owned; the command */
    char *loss;   /* owned; its first lost file, and how that was lost; NULL: none, or not known */
    char *reason; /* owned; why it failed; NULL: it did not, or the result does not say */
    size_t group;
    size_t file;
    int64_t id;           /* in its file */
    uint32_t number;      /* in the group; some may be missing */
    bool is_distributed;  /* its lags are in the group's slots */
    bool is_failed;       /* a property was violated */
    bool is_watched;      /* its results say whether nodes that were ready were behind */
    bool is_behind;       /* one was */
    char fingerprint[33]; /* "": it did not end by itself */
};

struct many_node {
    char *name; /* owned */
    uint64_t ends[MANY_END_COUNT];
    double max_s;
    size_t runs;
    double down_s, not_ready_s, behind_s; /* of all runs */
    double stalest_s, ready_stalest_s;    /* NAN: not known */
    uint64_t stalest_seed;
    double stages_s[MANY_STAGE_COUNT];
    uint64_t *lags; /* owned; MANY_BUCKETS counts; NULL: none known */
};

struct many_flow {
    char *server, *puller; /* owned; both "": all others */
    uint64_t files, bytes, wasted_bytes, refused, broken, retries;
};

#define MANY_SLOW_MAX 20
struct many_slow {
    char *node, *path, *server, *last_code; /* owned; the last two may be NULL */
    uint64_t seed, attempts;
    double committed_s, lag_s, stages_s[MANY_STAGE_COUNT];
};

/* In this order they are told. */
enum many_kind {
    MANY_PARAM,
    MANY_CONFIG, /* for all nodes */
    MANY_ORIGIN, /* release and program */
    MANY_FILE    /* the scenario's, with a digest of its text */
};
struct many_setting {
    char *name, *value; /* owned */
    enum many_kind kind;
};

struct many_group {
    char *scenario, *path; /* owned */
    char *params;          /* owned; "files=10 release=arc", without that of --by */
    char *value;           /* owned; of --by; NULL: not asked for */
    char *program;         /* owned; that ran it first */
    char *since;           /* owned; of --by label: when that was committed; NULL: not known */
    struct many_setting *settings; /* owned; of its first run */
    size_t setting_count, setting_capacity;
    size_t first_run, run_count; /* in the set's runs, by seed */
    uint32_t number_end;         /* numbers of runs are below */
    size_t unmeasured;           /* runs that ended without a result: crashes, time-outs, errors */
    uint64_t unmeasured_seed;    /* the least of them */
    char *unmeasured_repeat;     /* owned; NULL: not known */
    size_t place;                /* while reading */
    bool is_traced; /* its runs were computed from traces, and have names instead of seeds */
    char **notes;   /* owned; what else must be known of them */
    size_t note_count;
    struct report_remarks remarks;
    struct many_slot *slots; /* owned; without refills. None: the results have no distribution */
    size_t slot_count, slot_capacity;
    struct many_node *nodes; /* owned; by name */
    size_t node_count, node_capacity;
    struct many_flow *flows; /* owned; largest first */
    size_t flow_count, flow_capacity;
    struct many_slow slow[MANY_SLOW_MAX]; /* slowest first */
    size_t slow_count;
    uint64_t refills[MANY_BUCKETS], refill_missing; /* after lost disks */
};

struct many_set {
    struct many_run *runs; /* owned; by group and seed */
    size_t run_count, run_capacity;
    struct many_group *groups; /* owned; by path, parameters and value */
    size_t group_count, group_capacity;
    struct report_remarks remarks;  /* of all groups */
    size_t unfinished;              /* files whose sweep has not ended */
    bool is_traced;                 /* some runs are of traces, and have no seeds */
    char windows[256], params[256]; /* names that there are, for whoever asked for another */
};

struct sim_traces_progress;

struct many_query {
    const char *window; /* NULL: the whole story */
    const char *by;     /* a parameter; NULL: none */
    double fresh_s;     /* a ready node that is no staler counts as complete */
    const struct sim_traces_progress
        *progress; /* of reading traces; borrowed; NULL: nobody listens */
};

/* Reads all of them. A run that several hold counts once. Errors: NOMEM; READ, also for a window or parameter that
 * none has, and for two results of one run. The set is the caller's to clear in any case. */
MANY_MUST_USE int many_read(struct many_set *set, const char *const *paths, size_t path_count,
                            const struct many_query *query, char note_out[MANY_NOTE_BYTES]);
void many_clear(struct many_set *set);

#endif
