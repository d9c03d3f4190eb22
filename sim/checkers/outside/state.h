/* The state and the functions that the files of sim/checkers/outside share. All times are true times of the run. */
#ifndef REPLISIM_SIM_JUDGE_STATE_H
#define REPLISIM_SIM_JUDGE_STATE_H

#include "sim/base/hash_set.h"
#include "sim/checkers/common/checker.h"
#include "sim/cluster/report.h"
#include "sim/ports/net/net.h"

/* A busy machine may take this long for something that a node does at once, such as a rename. */
#define JUDGE_SLACK_NS (2 * RP_NS_PER_S)
/* A report confirms a suspicion if it was requested this long afterwards. The disks' mirrors are current by then. */
#define JUDGE_CONFIRM_NS (200 * RP_NS_PER_MS)

/* The history of one path on one volume. */
struct judge_copy {
    struct rp_view path;
    rp_time_ns written_ns;   /* when the node last wrote the file; 0 if it never did */
    enum rp_release release; /* the release that wrote it */
    rp_time_ns tampered_ns;  /* when the scenario damaged, removed or put it since; otherwise 0 */
    uint64_t tampered_life;  /* the process that ran then; 0 if none did */
};

/* The history of one path in the manifest that one process reports. */
struct judge_entry {
    struct rp_view path;
    uint64_t listing; /* the number of the last manifest that had the path */
    uint64_t lsn;
    const struct sim_version *version; /* as last listed; NULL if no flush made it */
    const struct sim_version *former;  /* the last version that was deleted or replaced, or NULL */
    bool is_listed;
    rp_time_ns changed_ns; /* when a report first showed the present state */
};

/* The state for one process. It is all zero while the pod is down. */
struct judge_process {
    bool is_running;
    rp_time_ns began_ns;
    uint64_t known_lsn;      /* the judge's `lsn_max` at that time */
    struct rp_config config; /* owned; the configuration with which it started */
    struct rp_table entries; /* path -> struct judge_entry */
    struct rp_table members; /* node id -> the state of nodes.c */

    /* These members describe the latest report. */
    rp_time_ns answered_ns; /* 0 before the first one */
    bool is_ready, is_leader, has_members;
    const struct sim_pod *primary;
    uint64_t files_version, applied_index, term;
    uint64_t listing_count;   /* how many different manifests the process has reported */
    uint64_t digest;          /* of the manifest */
    rp_time_ns unchanged_ns;  /* since when manifest and applied index are the same */
    rp_time_ns leaderless_ns; /* since when it knows no leader; 0 if it knows one */
    bool was_ready, is_compared;

    rp_time_ns stop_ns;        /* when a graceful stop was requested, or 0 */
    rp_time_ns stop_frozen_ns; /* sim_pod_frozen_ns at that time */
    rp_time_ns hindered_ns;    /* when the stop last had a reason to wait */
    bool had_taker;            /* a peer could have fetched its files at that time */

    struct sim_hash_set received, accepted; /* requests */
    struct rp_table refusals;               /* frame type -> the first refusal of a wrong MAC */
};

struct judge_pod {
    struct judge *judge;
    struct sim_pod *pod;
    struct judge_pod *next;
    struct sim_alloc_scope memory; /* for the process */
    struct judge_process process;
    struct rp_table copies; /* path -> struct judge_copy; moves with the volume */
    rp_time_ns killed_ns;   /* when a process on this volume was last killed, or 0 */
    rp_time_ns ended_ns;    /* when the last process ended, or 0 */
    int64_t skew_s;         /* of its wall clock at the last report, plus a constant */
    bool was_clock_set_back, had_disk_fault;
    bool has_lost_log; /* a volume of this pod was lost or restored */
};

/* A finding that the delay of a report or of a disk's mirror could explain. */
struct judge_suspicion {
    enum sim_property property;
    const char *what, *predicate; /* the violation's place, and the words after its path */
    /* Returns true if the finding still holds. It is called once, JUDGE_CONFIRM_NS later. */
    bool (*is_confirmed)(const struct judge_suspicion *suspicion);
    const struct sim_version *version;
    bool outlives_process; /* a report of any pod decides it */
    /* judge_suspect sets the remaining members. */
    struct judge_pod *pod;
    struct rp_view path;
    rp_time_ns raised_ns;
    enum rp_release release;
    const char *state;
    struct judge_suspicion *next;
};

struct judge {
    struct sim_world *world;
    struct sim_alloc_scope memory;
    struct judge_pod *pods, **pods_end;
    struct sim_dense pod_by_site;
    struct judge_suspicion *suspicions;
    bool is_disabled[SIM_PROPERTY_COUNT];
    bool is_dry_run, has_finding; /* for sim_judge_is_satisfied */

    bool was_forced;            /* a process was killed, or used up the time for its stop */
    bool was_rolled_back;       /* a volume was restored, or the cluster was forced */
    bool has_accepted_attacker; /* a node has accepted a request that no pod sent */
    uint64_t lsn_max;           /* the highest LSN that any report has shown */
    struct rp_table leaders;    /* term -> the pod that led in it */
    /* The requests that nodes of `current` have accepted from each other. */
    struct sim_hash_set accepted;
    struct sim_net_tap tap;
    struct rp_table exchanges; /* connection number -> the state of wire.c */
};

/* ---- judge.c ---- */

static inline rp_time_ns judge_now(const struct judge_pod *pod)
{
    return sim_world_true_now(pod->judge->world);
}

static inline struct sim_truth *judge_truth(const struct judge_pod *pod)
{
    return sim_world_truth(pod->judge->world);
}

static inline const struct rp_traits *judge_traits(const struct judge_pod *pod)
{
    return sim_world_traits(pod->judge->world, sim_pod_release(pod->pod));
}

/* Counts a check of the property, and reports a violation at "ROLE/STATE/`what`" unless it `holds`. */
void judge_check(struct judge_pod *pod, enum sim_property property, bool holds, const char *what,
                 const char *format, ...) __attribute__((format(printf, 5, 6)));
/* Reports the violation "PATH PREDICATE" of a process that may have ended. */
void judge_violate_as(const struct judge_suspicion *finding);
/* Queues a suspicion. A later report of the same process decides it. */
void judge_suspect(struct judge_pod *pod, struct rp_view path, struct judge_suspicion suspicion);

/* ---- nodes.c ---- */

/* Returns true if the process runs, is not stopping or paused, and can take part in the cluster. */
bool judge_is_member(const struct judge_pod *pod);
/* Returns true if `other` is another member, and the two accept each other's requests. */
bool judge_are_peers(const struct judge_pod *pod, const struct judge_pod *other);
/* Returns true if no fault or attacker is between the two. The link may be slow. */
bool judge_is_link_sound(const struct judge_pod *pod, const struct judge_pod *other);
/* Returns true if the process last reported the other pod as a member that is not leaving. */
bool judge_lists_member(const struct judge_pod *pod, const struct judge_pod *other);
void judge_node_reported(struct judge_pod *pod, const struct sim_report *report);
void judge_stop_begins(struct check_pod *handle);
void judge_stop_ends(struct judge_pod *pod, bool is_killed);
void judge_rest(struct judge *judge);

/* ---- manifests.c ---- */

/* Returns true if the process last reported the path in this version. NULL stands for any version. */
bool judge_lists(const struct judge_pod *pod, struct rp_view path,
                 const struct sim_version *version);
/* Returns true if the pod's manifest may have forgotten deletions (behaviour.md 1.7). */
bool judge_may_have_forgotten(const struct judge_pod *pod);
void judge_manifest_reported(struct judge_pod *pod, const struct sim_report *report);

/* ---- files.c ---- */

struct judge_copy *judge_copy_of(struct judge_pod *pod, struct rp_view path);
/* Returns NULL if the disk has no file of that name, or one that no flush made. */
const struct sim_version *judge_version_on_disk(const struct judge_pod *pod, struct rp_view path);
/* Confirms a suspicion if the process has listed its version without a change. */
bool judge_is_still_listed(const struct judge_suspicion *suspicion);
void judge_files_at_ready(struct judge_pod *pod);
void judge_files_after_stop(struct judge_pod *pod);
void judge_files_at_rest(struct judge_pod *pod); /* requires that the cluster has a leader */
/* These functions are members of the port. */
void judge_visible(struct check_pod *handle, struct rp_view path, struct rp_view sha256,
                   const struct sim_content *content, bool is_by_node);
void judge_vanished(struct check_pod *handle, struct rp_view path,
                    const struct sim_content *content, bool is_by_node);
void judge_tampered(struct check_pod *handle, struct rp_view path);
bool judge_is_damage_unnoticed(const struct check_pod *handle, struct rp_view path);

/* ---- wire.c ---- */

/* The callback of `judge->tap`. */
void judge_passes(void *context, const struct sim_net_passage *passage, struct rp_chunk *chunk);

#endif
