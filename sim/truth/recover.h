/* Can this world come right again by itself, once its faults are over? Told from truth - disks, logs,
 * who runs - and never from what nodes believe. Liveness is demanded of what is recoverable only
 * (invariants.md, Recoverability); safety always. The nemesis asks the same before it takes something away.
 *
 * Pods that are down and not about to boot count as staying so: a story's end restarts nobody. Pods
 * that are booting, frozen or stopping by an order to restart count as up. */
#ifndef REPLISIM_SIM_TRUTH_RECOVER_H
#define REPLISIM_SIM_TRUTH_RECOVER_H

#include "sim/truth/truth.h"
#include "sim/ports/net/net.h"

/* ---- The log --------------------------------------------------------------------------------- */

enum sim_recover_leader {
    SIM_RECOVER_LEADER_POSSIBLE, /* a majority of the voters run, each with its log */
    SIM_RECOVER_LEADER_STOPPED,  /* the logs of a majority exist, but too few of them run */
    SIM_RECOVER_LEADER_LOST /* the logs of a majority exist no more: for ever without a leader */
};

/* The voters of the configuration in the freshest log that any disk has. Ideal consensus has one
 * voter that is up while any member is. All 0: no log has a configuration. */
struct sim_recover_log {
    size_t voter_count;
    size_t up_count; /* voters that run and have one secret: of several such groups the largest */
    size_t apart_count; /* other voters that run: their secret is another one */
    size_t down_count;  /* voters that are down, their logs on their disks */
    size_t lost_count;  /* voters whose log exists no more */
};

struct sim_recover_log sim_recover_log(struct sim_world *world);
enum sim_recover_leader sim_recover_leader(struct sim_world *world);
/* Returns true for a cluster besides the scenario's own whose nodes all run standalone. They need no leader. */
bool sim_recover_is_standalone_neighbour(const struct sim_world *world);
/* A pod of the group that the cluster goes on with: of the voters that run and accept each other's
 * requests the most; of equal groups the one of the oldest pod. NULL: no voter runs. */
const struct sim_pod *sim_recover_core(const struct sim_world *world);
/* Does the pod's volume hold the log of a voter? Of ideal consensus: is it the only member up? */
bool sim_recover_is_voter(struct sim_world *world, const struct sim_pod *pod);

/* Writes up to `max` raft ids of the voters in the freshest log, and returns how many it wrote. */
size_t sim_recover_voters(struct sim_world *world, uint64_t *ids_out, size_t max);
/* Returns true if another running pod has that role (empty: any), and could take over from this one: the others are
 * sound, give roles to the fittest node, reach each other and have a majority. */
bool sim_recover_has_substitute(struct sim_world *world, const struct sim_pod *pod,
                                struct rp_view role);

/* ---- Files ----------------------------------------------------------------------------------- */

enum sim_recover_file {
    SIM_RECOVER_FILE_HELD, /* an honest pod that is up shows the version, intact */
    SIM_RECOVER_FILE_DOWN, /* only disks of pods that are down do */
    SIM_RECOVER_FILE_LOST  /* no honest copy exists any more */
};

enum sim_recover_file sim_recover_file(struct sim_world *world, const struct sim_truth_file *file);
/* Likewise, but only pods that `asker` can exchange requests with, and not itself. */
enum sim_recover_file sim_recover_file_for(struct sim_world *world, const struct sim_pod *asker,
                                           const struct sim_truth_file *file);

/* Could the pod fetch the file now with nothing in its way: from a pod that is up, honest and by the same clock, over a
 * sound network, and with sound disks? Slow is sound: `rate_out` is the link's, or the sites' where it has none. */
bool sim_recover_is_within_reach(struct sim_world *world, struct sim_pod *pod,
                                 const struct sim_truth_file *file, uint64_t *rate_out);

/* Is there another such pod that replicates, and could take its files now? Without a leader nobody may know of them. */
bool sim_recover_has_taker(struct sim_world *world, struct sim_pod *pod);
/* Likewise, one that has joined, so that the pod can know of it. */
bool sim_recover_has_joined_taker(struct sim_world *world, struct sim_pod *pod);

/* Returns true if no fault keeps `other` from fetching files from the pod, which may be stopping. */
bool sim_recover_could_serve(struct sim_world *world, const struct sim_pod *pod,
                             const struct sim_pod *other);

/* Returns true if `other` is not running, or if a fault can make all of the pod's fetches from it fail. */
bool sim_recover_is_cut_off(struct sim_world *world, const struct sim_pod *pod,
                            const struct sim_pod *other);

/* Returns true if a fault is active on the network or on a running node. A limit on bandwidth does not count. */
bool sim_recover_has_fault(const struct sim_world *world, enum sim_net_distance distance);
/* Returns true if the pod has a fault that can delay it or its start, and that the final checks end. */
bool sim_recover_is_delayed(const struct sim_pod *pod);

/* False: a fault keeps the pod from the node that leads now. */
bool sim_recover_reaches_leader(struct sim_world *world, const struct sim_pod *pod);

/* ---- What if --------------------------------------------------------------------------------- */

enum sim_recover_loss {
    SIM_RECOVER_LOSS_PROCESS,  /* they go down and stay so, their disks whole */
    SIM_RECOVER_LOSS_UNSYNCED, /* they come back, without what a power loss takes from their disks */
    SIM_RECOVER_LOSS_VOLUME    /* they go down and stay so, and their disks are gone */
};

/* Would the world still be recoverable if this happened to these pods now? That is: a leader would be
 * possible, and of every registered file that they would take along an honest pod would still show a
 * copy. One that is on its way down counts as no such pod: its disk may go with it. Costs a look at
 * each registered file. */
bool sim_recover_can_spare(struct sim_world *world, struct sim_pod *const *pods, size_t pod_count,
                           enum sim_recover_loss loss);
/* Likewise, of one copy: would another such pod still show the file, one that this pod can ask? */
bool sim_recover_can_spare_copy(struct sim_world *world, const struct sim_pod *pod,
                                const struct sim_truth_file *file);

/* Returns true if a majority of the voters would have their logs without the volumes of these pods. */
bool sim_recover_keeps_logs(struct sim_world *world, const struct sim_pod *const *pods,
                            size_t pod_count);

/* ---- What a run says of it ------------------------------------------------------------------- */

/* Notes in the result (field `unrecoverable`) what cannot come right, each thing once: the log, and
 * files by name up to a bound. From the phases of closing, and when a wait of the story timed out. */
void sim_recover_note(struct sim_world *world);
/* Returns why no leader can be elected, as the field `no_leader` of a violation (docs/reference/fields.md), or NULL if one can.
 * The caller releases it. */
struct json_t *sim_recover_no_leader(struct sim_world *world);

#endif
