/* The calls that other checkers may make to the checkers of pulls and served fetches. */
#ifndef REPLISIM_SIM_CHECKERS_TRANSFER_TRANSFER_H
#define REPLISIM_SIM_CHECKERS_TRANSFER_TRANSFER_H

#include "sim/checkers/common/checker.h"

/* Hooks that check_pull.c calls: before a pull takes (1) or releases (-1) a worker or ends without one (0), when a
 * version of a path is accepted, when the number of its waiting announcements changes, and when its pull begins. */
void check_queue_changes(struct check_pod *pod, const struct check_pull *pull, int change);
void check_queue_resized(struct check_pod *pod, struct check_path *record, int64_t size_bytes,
                         uint64_t waiting);
void check_queue_recount(struct check_pod *pod, struct check_path *record, uint64_t waited,
                         uint64_t waiting);
void check_queue_begins(struct check_pod *pod, struct check_path *record, bool has_waited);
/* Returns how many pulls the node may run at once, including those of spare workers. */
uint64_t check_pull_count_max(const struct check_pod *pod);

/* Returns true if the current attempt of the pull has dialled this peer. */
bool check_pull_has_dialed(const struct check_pull *pull, struct rp_view peer_id);

#endif
