/* Property checkers (properties.md): they watch from outside and report to the world. A cluster tells them
 * what happens through a port, and sim/run calls the rest. They see pods only through sim/cluster/pod.h and
 * rp_node_inspect, and truth through sim/cluster/truth.h. All state is here, none in the nodes. O(1) per
 * observation; scans only at rest. */
#ifndef REPLISIM_SIM_CHECK_CHECK_H
#define REPLISIM_SIM_CHECK_CHECK_H

#include "sim/cluster/check_port.h"
#include "sim/cluster/pod.h"
#include "sim/result/property.h"
#include "sim/store/body.h"

struct sim_checks;

struct sim_checks *sim_checks_new(struct sim_world *world, const struct rp_alloc *alloc);
void sim_checks_free(struct sim_checks *checks);

/* A property switched off reports nothing (sim_world_spec; for tests of the checkers). */
void sim_checks_disable(struct sim_checks *checks, enum sim_property property);

/* For the cluster (sim/cluster/world_state.h): what happens in it. */
extern const struct sim_check_port SIM_CHECK_PORT;

/* Runs the checks at quiescence, or when it did not come. `await_idle`, which may be NULL, is called before each pod is
 * checked. It may advance the simulation, and returns false if that pod has not become idle in time. */
void sim_checks_rest(struct sim_checks *checks, enum sim_rest_end end,
                     bool (*await_idle)(struct sim_pod *pod));
/* Returns true if the scenario has damaged or removed the pod's copy, and a rescan would not notice that, since it
 * relies on an earlier verification. */
bool sim_checks_is_damage_unnoticed(const struct check_pod *pod, struct rp_view path);
/* After the stop of everything, while pods' resources can still be counted. */
void sim_checks_end(struct sim_checks *checks);
/* No node of the run is left, and so many blocks of their memory are. */
void sim_checks_memory(struct sim_checks *checks, uint64_t block_count);

#endif
