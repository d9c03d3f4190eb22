/* What the files of sim/lag that follow copies share with each other only. */
#ifndef REPLISIM_SIM_LAG_COPIES_INTERNAL_H
#define REPLISIM_SIM_LAG_COPIES_INTERNAL_H

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/base/table.h"
#include "sim/base/dense.h"
#include "sim/lag/copies.h"

struct sim_lag_version {
    struct sim_lag_version *next; /* all of them, to free them */
    const struct sim_path *path;  /* borrowed */
    rp_time_ns commit_ns;
    uint64_t number; /* order of commit, from 0 */
    uint64_t index;  /* of the command */
};

/* Moments of the way of a copy, in running time of its node: what passed while it was down is in none of them.
 * RP_TIME_NEVER: not yet. */
struct lag_marks {
    rp_time_ns from_ns;    /* it is owed */
    rp_time_ns heard_ns;   /* the node applied the registration */
    rp_time_ns begun_ns;   /* of the first attempt */
    rp_time_ns dialled_ns; /* the attempt under way, or the one that succeeded */
    rp_time_ns fetched_ns; /* all bytes are here */
};

/* Who was asked for a copy, and how that went. */
struct lag_attempts {
    uint64_t count;
    const char *server; /* of the last one that succeeded; owned by the record; NULL: none did */
    struct rp_view last_code; /* of the last one that failed; constant memory */
};

struct lag_node;

/* One that a node owes now. */
struct lag_open {
    const struct sim_lag_version *version;
    rp_time_ns from_ns;
    enum sim_lag_kind kind;
    bool is_taken; /* by a worker of the node */
    struct lag_marks marks;
    struct lag_attempts attempts;
};

/* One that ended. */
struct lag_ended {
    const struct sim_lag_version *version;
    rp_time_ns from_ns;
    rp_time_ns lag_ns;                         /* RP_TIME_NEVER: it did not arrive */
    rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT]; /* of one that arrived */
    const struct lag_node *node;
    uint8_t kind, end;
};

struct lag_node {
    struct rp_view label; /* borrowed; empty: never born */
    size_t scope_bytes;   /* of the label: what stands before the id */
    rp_time_ns born_ns;
    bool is_up, is_retired;
    bool has_lost;         /* files, while it was down */
    rp_time_ns changed_ns; /* since when it is up or down */
    rp_time_ns ran_ns;     /* its running time, up to then */
    struct sim_dense open; /* by number of the path: lag_open, owned */
    uint32_t rank;         /* among the labels of all nodes, once the record is closed */
};

struct lag_window {
    char *name; /* owned */
    rp_time_ns from_ns;
};

struct lag_slow {
    const struct sim_lag_version *version;
    const struct lag_node *node;
    rp_time_ns lag_ns;
    rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT];
    struct lag_attempts attempts;
};
#define LAG_SLOW_MAX 20

struct sim_lag_copies {
    const struct rp_alloc *alloc; /* borrowed */
    struct sim_paths *paths;      /* borrowed */
    bool is_begun, is_closed;
    rp_time_ns zero_ns, over_ns; /* the story's beginning and end; RP_TIME_NEVER: not yet */
    struct lag_window *windows;  /* owned; the first is the whole story */
    size_t window_count;
    struct sim_dense nodes;           /* by number: lag_node, owned */
    struct sim_lag_version *versions; /* owned */
    uint64_t version_count;
    struct lag_ended *ended; /* owned */
    size_t ended_count, ended_max;
    struct rp_table servers;            /* name -> owned text */
    struct lag_slow slow[LAG_SLOW_MAX]; /* slowest first */
    size_t slow_count;
};

/* Of a span or moment, against the beginning of the story. */
double lag_seconds(rp_time_ns span_ns);
double lag_moment(const struct sim_lag_copies *copies, rp_time_ns time_ns);
/* By commit, node and path; versions of one instant by their numbers. */
int lag_order(const struct sim_lag_version *left, const struct lag_node *left_node,
              const struct sim_lag_version *right, const struct lag_node *right_node);
/* The named window in which a copy fell due; 0: before the first one. */
size_t lag_window_of(const struct sim_lag_copies *copies, rp_time_ns from_ns);

/* ---- stages.c */
rp_time_ns lag_running_time(const struct lag_node *node, rp_time_ns now_ns);
/* Where the time of a copy went until now, which adds up to all that passed since it was owed. */
void lag_stages(const struct lag_node *node, const struct lag_open *open, rp_time_ns now_ns,
                rp_time_ns stages_ns_out[SIM_LAG_STAGE_COUNT]);
/* Keeps the copy if it is among the slowest. */
void lag_note_slow(struct sim_lag_copies *copies, const struct lag_slow *slow);
void lag_report_slow(const struct sim_lag_copies *copies, struct sim_lag_report *report);

/* ---- sums.c */
void lag_report_sums(const struct sim_lag_copies *copies, struct sim_lag_report *report);

/* ---- copies_report.c: memory of a report. */
void *lag_report_rows(size_t count, size_t size_bytes);
char *lag_report_text(struct rp_view text);

#endif
