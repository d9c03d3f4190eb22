/* The calls that other checkers may make to the checkers of pulls and served fetches. */
#ifndef REPLISIM_SIM_CHECK_TRANSFER_TRANSFER_H
#define REPLISIM_SIM_CHECK_TRANSFER_TRANSFER_H

#include "sim/check/common/checker.h"

/* Hooks that check_pull.c calls: before a pull takes or releases a worker, when a path is queued, and when the
 * path's pull begins. */
void check_queue_changes(struct check_pod *pod);
void check_queue_accepted(struct check_pod *pod, struct check_path *record);
void check_queue_begins(struct check_pod *pod, struct check_path *record);

/* Returns true if the current attempt of the pull has dialled this peer. */
bool check_pull_has_dialed(const struct check_pull *pull, struct rp_view peer_id);

/* Returns true while the node serves the transfer with this number. */
bool check_wait_is_served(const struct check_pod *pod, uint64_t number);

/* Returns how many bytes the connection that is being opened may receive from a hostile peer, or 0 for an honest one. */
uint64_t check_hostile_limit(struct check_pod *pod);
void check_hostile_received(struct check_pod *pod, uint64_t received_bytes, uint64_t limit_bytes);

#endif
