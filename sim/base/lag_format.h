/* The vocabulary of replication lag in results (docs/reference/results.md, "Lag"). The code that measures lag and the code that
 * reads result files and databases share these tables. */
#ifndef REPLISIM_SIM_BASE_LAG_FORMAT_H
#define REPLISIM_SIM_BASE_LAG_FORMAT_H

#include <stddef.h>

/* X(name, key): the possible outcomes of a copy, which is the replication of one file to one node. */
#define SIM_LAG_OUTCOME_TABLE(X)                                                                   \
    X(SIM_LAG_ARRIVED, "arrived")                                                                  \
    X(SIM_LAG_AFTER_STORY, "after_story") /* arrived only during the final checks */               \
    X(SIM_LAG_SUPERSEDED, "superseded")   /* the file was replaced before the copy arrived */      \
    X(SIM_LAG_DELETED, "deleted")         /* the file was deleted before it arrived */             \
    X(SIM_LAG_MISSING, "missing")         /* never arrived */                                      \
    X(SIM_LAG_RETIRED, "retired")         /* the node stopped for good before the copy arrived */

/* X(name, key): the reasons why a node needs a copy. */
#define SIM_LAG_KIND_TABLE(X)                                                                      \
    X(SIM_LAG_ORDINARY, "lag")                                                                     \
    X(SIM_LAG_FILL, "fill")     /* the file was committed before the node first started */         \
    X(SIM_LAG_REFILL, "refill") /* the node had the file and lost it */

/* X(name, key, label, description): the stages of a copy in their order, which add up to its lag. Reports of one run
 * print the label, and reports of many runs the description. */
#define SIM_LAG_STAGE_TABLE(X)                                                                     \
    X(SIM_LAG_DOWN, "down", "node down", "node down")                                              \
    X(SIM_LAG_UNHEARD, "unheard", "propagation", "commit propagation")                             \
    X(SIM_LAG_QUEUED, "queued", "queued", "queued")                                                \
    X(SIM_LAG_FAILED, "failed", "retrying", "retrying")                                            \
    X(SIM_LAG_TRANSFER, "transfer", "transfer", "transfer")                                        \
    X(SIM_LAG_VERIFY, "verify", "verify", "verify and store")

/* The stages between the acknowledgement of a write and its commit. With those of lag, they add up to `visible`. */
#define SIM_WRITE_STAGE_TABLE(X)                                                                   \
    X(SIM_VISIBLE_BUFFERED, "buffered", "buffered", "buffered")                                    \
    X(SIM_VISIBLE_FLUSHING, "flushing", "flushing", "flushing")                                    \
    X(SIM_VISIBLE_UNCOMMITTED, "uncommitted", "waiting for commit", "waiting for commit")

#define SIM_LAG_ENUM(name, ...) name,
enum sim_lag_end { SIM_LAG_OUTCOME_TABLE(SIM_LAG_ENUM) SIM_LAG_END_COUNT };
enum sim_lag_kind { SIM_LAG_KIND_TABLE(SIM_LAG_ENUM) SIM_LAG_KIND_COUNT };
enum sim_lag_stage { SIM_LAG_STAGE_TABLE(SIM_LAG_ENUM) SIM_LAG_STAGE_COUNT };
enum sim_visible_stage {
    SIM_WRITE_STAGE_TABLE(SIM_LAG_ENUM) SIM_VISIBLE_LAG_FIRST, /* the stages of lag follow */
    SIM_VISIBLE_STAGE_COUNT = SIM_VISIBLE_LAG_FIRST + SIM_LAG_STAGE_COUNT
};
#undef SIM_LAG_ENUM

struct sim_lag_stage_names {
    const char *key, *label, *description;
};
extern const char *const sim_lag_end_keys[SIM_LAG_END_COUNT];
extern const char *const sim_lag_kind_keys[SIM_LAG_KIND_COUNT];
extern const struct sim_lag_stage_names sim_lag_stages[SIM_LAG_STAGE_COUNT];
extern const struct sim_lag_stage_names sim_visible_stages[SIM_VISIBLE_STAGE_COUNT];

/* A histogram bucket holds the lags up to its bound and above the previous bound. Bounds double every 32 buckets. */
#define SIM_LAG_BUCKETS_PER_OCTAVE 32

/* Returns the upper bound of a bucket of the lag histograms in `lag_parts`. The first bound is 1 us. The bounds are
 * bit-identical on every host. */
double sim_lag_bucket_upper_bound_s(size_t bucket);

/* The database's table `lag` keeps every eighth bucket bound. Its last bucket also holds all longer lags. */
#define SIM_LAG_COARSE_STEP         8
#define SIM_LAG_COARSE_BUCKET_COUNT 161

/* Reports merge stored histograms on a scale that starts at 1 ns, which fits the bounds of any replisim version. */
#define SIM_LAG_MERGED_BUCKET_COUNT 1920
double sim_lag_merged_bound_s(size_t bucket);
/* Returns the bucket of the merged histogram whose upper bound is nearest to `bound_s`. */
size_t sim_lag_nearest_merged_bucket(double bound_s);

#endif
