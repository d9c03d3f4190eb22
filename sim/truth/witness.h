/* Fills a cluster's account (sim/guarantees/account.h) with what can be seen from outside its nodes: the requests of
 * clients and their answers, the changes on the disks, and the list of files. That list is probed after each command,
 * on the first node that applies it. No observation of a node is used. */
#ifndef REPLISIM_SIM_TRUTH_WITNESS_H
#define REPLISIM_SIM_TRUTH_WITNESS_H

#include "sim/truth/truth.h"

/* Records a request to store this version, which may be a repeated one. */
void sim_witness_sent(const struct sim_flushed *request, struct sim_version *version);
/* These two functions record a command that the scenario has sent, and the answer that it has succeeded. */
void sim_witness_proposed(struct sim_world *world, struct rp_view command);
void sim_witness_accepted(struct sim_pod *pod, struct rp_view command, rp_time_ns sent_ns);

/* Probes the paths that the command names, if the pod is the first to have applied it. */
void sim_witness_applied(struct sim_pod *pod, uint64_t index, struct rp_view command);
/* Takes a change of the list from the true state instead. That is for live runs, and for a cluster that continues from
 * another log. No guarantee is judged in either, but lost files are listed. */
void sim_witness_follow(struct sim_world *world, const struct sim_truth_file *file);

/* Records what the pod's disk now has under the path. `content` may be NULL. */
void sim_witness_disk(struct sim_pod *pod, struct rp_view path, const struct sim_content *content,
                      bool is_by_node);
/* Records that the pod's volume has been wiped. */
void sim_witness_volume_lost(struct sim_pod *pod);
/* Records that no process will use the pod's volume again. Its copies count as gone since the last one ended. */
void sim_witness_volume_abandoned(struct sim_pod *pod);

#endif
