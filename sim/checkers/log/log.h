/* Functions that the checkers of the Raft log and the manifest offer to other checkers. */
#ifndef REPLISIM_SIM_CHECKERS_LOG_LOG_H
#define REPLISIM_SIM_CHECKERS_LOG_LOG_H

#include "sim/checkers/common/checker.h"

/* The Raft ids of a cluster's voters. A cluster with too many is not judged. */
#define CHECK_VOTERS_MAX 64u
struct check_voters {
    uint64_t ids[CHECK_VOTERS_MAX];
    size_t count;
};
/* Returns the voters in the freshest log. */
struct check_voters check_find_voters(const struct sim_checks *checks);
bool check_has_vote(const struct check_voters *voters, uint64_t raft_id);

/* The digest of the manifest at a log index, and the pod that reached the index first. */
struct check_digest {
    uint64_t index; /* 0 in an unused slot */
    struct rp_digest digest;
    struct check_pod *by;
};
/* Returns the manifest's digest at this log index, or NULL if no node has applied the index or it is too old. */
const struct check_digest *check_manifest_digest(const struct sim_checks *checks, uint64_t index);
/* Returns true if an honest node has the file, and has not been down or silent for five minutes. */
bool check_manifest_is_to_be_had(struct check_pod *pod, const struct rp_file_entry *entry);
/* Checks that a snapshot of the pod's manifest, however large, restores it and is written again with the same bytes. */
void check_snapshot_whole(struct check_pod *pod);
/* Checks that a ready node, which is about to become unready without stopping, has a valid reason. */
void check_stale_unready(struct check_pod *pod);
/* Records that a member may stand for election, because it won a pre-vote or the leader asked it to. */
void check_log_called(struct check_pod *pod, uint64_t raft_id);
/* Returns true if the logs of a majority are gone, and every absent voter stopped gracefully before its deadline. */
bool check_consensus_is_lost_gracefully(const struct sim_checks *checks);
/* Checks an event observed on a pod whose volume comes from another cluster. Returns true if the other checkers must
 * not see the event. */
bool check_folder_takes_foreign(struct check_pod *pod, const struct rp_observation *seen);
/* Checks a Raft message that a pod on another cluster's volume has accepted from a member of this cluster. */
void check_folder_crossed(struct check_pod *pod, const struct sim_check_consensus *seen);

/* Records that a term has two leaders, or that two clusters have merged. Each leader lacks the other's commands. */
void check_barrier_record_two_leaders(struct check_pod *pod);
/* Returns true if a leader was elected whose log lacked a committed command, or there were two leaders. */
bool check_barrier_was_log_lost(const struct check_pod *pod);

#endif
