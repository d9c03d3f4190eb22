/* A judge that looks at a cluster only from outside (docs/reference/live.md, "What is judged"). It replaces the checkers of
 * sim/checkers, which read a node's memory, in live runs and with `--set judge=outside`.
 *
 * It knows the starts and ends of processes, their configuration and clocks, their disks, their reports
 * (sim/cluster/report.h), the faults that the scenario set, and the frames of the peer channel. Disks and reports
 * arrive late, so a finding that a delay could explain counts only if a later report confirms it.
 *
 * Not judged: the Raft log and its messages, a node's queues and memory, and any state that lasts for less than a
 * poll. Damage by the scenario counts only after the node's next start. MACs are computed for `current` and `arc`, and
 * for the fetches and commands of `arc-26.09`. */
#ifndef REPLISIM_SIM_JUDGE_JUDGE_H
#define REPLISIM_SIM_JUDGE_JUDGE_H

#include "sim/cluster/check_port.h"
#include "sim/cluster/world.h"

/* `rest` treats all kinds of enum sim_rest_end alike, and decides from the reports whether liveness is required. */
extern const struct sim_check_port SIM_JUDGE_PORT;

/* Returns true if the judge judges this property in a cluster with this spec. */
bool sim_judge_judges(const struct sim_world_spec *spec, enum sim_property property);

/* Returns true if `rest` would find nothing now, and no finding awaits its confirmation. A live run should wait for
 * this, up to its time limit, before it calls `rest`. `checks` comes from SIM_JUDGE_PORT. */
bool sim_judge_is_satisfied(struct sim_checks *checks);

#endif
