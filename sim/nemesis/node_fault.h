/* The single faults of c:fault_at and `sweep --each-step`. Each strikes one node and heals by itself. */
#ifndef REPLISIM_SIM_NEMESIS_NODE_FAULT_H
#define REPLISIM_SIM_NEMESIS_NODE_FAULT_H

#include "sim/cluster/pod.h"

enum sim_node_fault {
    SIM_NODE_CRASH,
    SIM_NODE_POWER_CUT,
    SIM_NODE_STOP,
    SIM_NODE_PARTITION,
    SIM_NODE_PAUSE,
    SIM_NODE_FAULT_COUNT
};
/* The names of the faults, then "kill", which is the name of a crash in c:nemesis, and NULL. */
extern const char *const sim_node_fault_names[SIM_NODE_FAULT_COUNT + 2];

/* The pod must be up. A process that the fault ends starts again after the duration, unless it was stopping anyway or a
 * kubelet decides that. */
void sim_node_fault_inject(struct sim_pod *pod, enum sim_node_fault fault, rp_time_ns duration_ns);

#endif
