/* Damaged copies of a snapshot, as libraft keeps and sends it (protocol/raft/stored_log.h).
 *
 * Not modelled: damage to what libraft keeps beside a snapshot (index, term and members), which has a checksum of the
 * library's own. */
#ifndef REPLISIM_SIM_CONSENSUS_SNAPSHOT_DAMAGE_H
#define REPLISIM_SIM_CONSENSUS_SNAPSHOT_DAMAGE_H

#include "fault/snapshot.h"
#include "protocol/base/chunk.h"
#include "protocol/release.h"

struct sim_snapshot_damage {
    enum fault_snapshot_kind kind;
    uint64_t drawn; /* a random number that selects where the damage goes */
    const struct rp_traits
        *traits;           /* borrowed; the behavior of the release that reads the snapshot */
    struct json_t *effect; /* borrowed, or NULL; counts the damaged snapshots */
};

/* Makes a damaged copy, whose one reference the caller owns. Returns an error if `sound` is not a manifest snapshot. */
RP_MUST_USE int sim_snapshot_damage(const struct rp_alloc *alloc, struct rp_view sound,
                                    const struct sim_snapshot_damage *damage,
                                    struct rp_block **damaged_out);

#endif
