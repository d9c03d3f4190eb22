/* The calls that other checkers may make to the checkers of pulls and served fetches. */
#ifndef REPLISIM_SIM_CHECKERS_TRANSFER_TRANSFER_H
#define REPLISIM_SIM_CHECKERS_TRANSFER_TRANSFER_H

#include "sim/checkers/common/checker.h"

/* Hooks that check_pull.c calls: before a pull takes or releases a worker, when a path is queued, and when the
 * path's pull begins. */
void check_queue_changes(struct check_pod *pod);
void check_queue_accepted(struct check_pod *pod, struct check_path *record);
void check_queue_begins(struct check_pod *pod, struct check_path *record);

/* Returns true if the current attempt of the pull has dialled this peer. */
bool check_pull_has_dialed(const struct check_pull *pull, struct rp_view peer_id);

#endif
