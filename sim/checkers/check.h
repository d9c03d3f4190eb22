/* Property checkers (properties.md): they watch from outside and report to the world. A cluster tells them
 * what happens through a port. They see pods only through sim/cluster/pod.h and
 * rp_node_inspect, and truth through sim/truth/truth.h. All state is here, none in the nodes. O(1) per
 * observation; scans only at rest. */
#ifndef REPLISIM_SIM_CHECKERS_CHECK_H
#define REPLISIM_SIM_CHECKERS_CHECK_H

#include "sim/cluster/check_port.h"

/* For the cluster (sim/cluster/world_state.h): what happens in it. */
extern const struct sim_check_port SIM_CHECK_PORT;

#endif
