/* What a node says about itself when it is asked from outside. In a live run a driver asks the process. In a simulated
 * run with the outside judge, the node's state is read at the same intervals.
 *
 * The ground truth follows from the reports. A file is committed as soon as any node lists it. If it leaves the manifest
 * without c:delete, it is lost with the cause `undone`, once a leader has lacked it after leading for 3 s. */
#ifndef REPLISIM_SIM_CLUSTER_REPORT_H
#define REPLISIM_SIM_CLUSTER_REPORT_H

#include "sim/cluster/pod.h"

struct json_t;
struct sim_version;

#define SIM_REPORT_INTERVAL_NS (50 * RP_NS_PER_MS)

struct sim_reported_file {
    struct rp_view path, sha256, origin_node_id;
    int64_t size_bytes;
    uint64_t lsn; /* 0 if unknown */
};

struct sim_reported_member {
    struct rp_view id;
    struct rp_view state; /* one of the states of n:members */
};

/* A report may be assembled from several requests. Readiness is asked first, so the other members are no older. */
struct sim_report {
    rp_time_ns asked_ns, answered_ns; /* true times; each member held at some moment between them */
    bool is_ready;                    /* as n:ready() */
    bool is_query_gated;
    bool
        is_busy; /* The node has registrations or pulls to finish. False if the driver cannot tell. */
    bool
        has_registrations; /* The node has registrations to finish. False if the driver cannot tell. */
    bool is_leader;
    uint64_t term, applied_index; /* 0 if unknown */
    struct rp_view leader_id;     /* empty if the node knows no leader */
    struct rp_view primary_id; /* the primary writer; empty if there is none, or if it is unknown */
    struct rp_view alias;      /* empty unless the node uses another name than its id */
    /* The node's manifest, in path order. The version changes whenever the list does. */
    const struct sim_reported_file *files;
    size_t file_count;
    uint64_t files_version;
    const struct sim_reported_member *members; /* NULL if unknown */
    size_t member_count;
    struct json_t *status, *stats; /* the results of n:status and n:stats; NULL if unknown */
};

/* The facts that report.c keeps between the reports of a pod in a live run. */
struct sim_report_history {
    rp_time_ns asked_ns;         /* of the previous report */
    rp_time_ns leading_since_ns; /* 0 unless the node is the sole leader */
    rp_time_ns compared_ns;      /* when the manifest was last compared with the ground truth */
    uint64_t files_version;      /* of that manifest */
    const struct sim_version *flushed; /* the last acknowledged flush, or NULL */
    rp_time_ns flushed_ns;
};

/* Returns the latest report of the pod's running process, or NULL if there is none. It is valid until the next one. */
const struct sim_report *sim_pod_report(const struct sim_pod *pod);
/* Delivers a report, which stays borrowed until the next one or the end of the process. */
void sim_pod_reported(struct sim_pod *pod, const struct sim_report *report);

/* Records that the pod's real process has acknowledged the flush of this version. */
void sim_report_expect_registration(struct sim_pod *pod, const struct sim_version *version);
/* Returns true if the pod's real process may have registrations that the ground truth does not show yet. */
bool sim_report_has_registrations(const struct sim_pod *pod);

#endif
