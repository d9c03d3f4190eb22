/* The state of the ground truth (truth.h), and the functions that truth_versions.c offers to truth.c. */
#ifndef REPLISIM_SIM_TRUTH_TRUTH_INTERNAL_H
#define REPLISIM_SIM_TRUTH_TRUTH_INTERNAL_H

#include "protocol/base/buffer.h"
#include "sim/cluster/world_internal.h"

struct sim_truth {
    struct sim_world *world;
    const struct rp_alloc *alloc; /* frees everything with the world */
    struct rp_arena records;      /* holds versions, files and puts */
    struct sim_paths *paths;      /* borrowed from the run */

    /* These members belong to truth_versions.c. */
    struct sim_dense versions; /* in order of creation */
    size_t version_count;
    struct sim_dense latest_of, puts; /* the latest version and put_file, by path number */
    bool has_sources;                 /* some version was made from others */

    /* These members belong to truth.c. */
    struct sim_dense files, file_of; /* file_record in order of first commit, and by path number */
    size_t file_count, registered_count;
    uint64_t size_max_bytes;     /* no registered file is larger */
    bool is_size_max_loose;      /* the largest file may have been deleted or replaced since */
    size_t gone_count;           /* registered files that are on no disk */
    struct file_record **sorted; /* the first `sorted_count` of `files`, in path order */
    size_t sorted_count, sorted_max;
    struct rp_view command;           /* the command that is being applied, or empty */
    const struct rp_command *decoded; /* that command, decoded on demand */
    size_t operation_next;            /* its first operation that has had no callback */
    uint64_t last_index;              /* of the last recorded command */
    uint64_t removal_index;           /* of the last one that deleted or replaced a file */
    bool is_rewritten;                /* another history has replaced the first */
    bool is_following;                /* sim_truth_follow is running */
    /* The process whose callbacks for that index count. A restarted process replays the log. */
    uint64_t last_pod, last_life;
};

/* Returns NULL if no flush made this version. */
struct sim_version *truth_version_find(const struct sim_truth *truth, struct rp_view path,
                                       struct rp_view sha256);
/* Makes a version of a file that the scenario has put on the disk and that the node recovers (behaviour.md 2). */
void truth_version_adopt_put(struct sim_truth *truth, struct sim_pod *pod, struct rp_view path);
/* Records that clients may rely on the version's rows from now on. The version may be NULL. */
void truth_version_promise_rows(struct sim_truth *truth, const struct sim_version *version);
/* Includes a newly registered version in `size_max_bytes`. The version may be NULL. */
void truth_version_raise_size_max(struct sim_truth *truth, const struct sim_version *version);
/* These functions handle RP_SEE_FLUSH_QUEUED, RP_SEE_COMPACTION and sim_truth_visible. */
void truth_version_queued(struct sim_truth *truth, struct sim_pod *pod,
                          const struct rp_observation *seen);
void truth_version_job_noted(struct sim_truth *truth, struct sim_pod *pod,
                             const struct rp_observation *seen);
void truth_version_visible(struct sim_truth *truth, const struct sim_pod *pod, struct rp_view path,
                           const struct sim_content *content, enum sim_loss_cause cause);

#endif
