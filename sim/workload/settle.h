/* What c:settle waits for (docs/reference/calls.md): every node that is up has every file of the committed
 * manifest, intact, but for those that no disk has any more, and has nothing left to do. While the story goes on flushing there is no such moment; then it
 * is enough that everybody has all that was flushed before the wait began.
 *
 * A wait begins by having nodes look through files that were damaged behind their backs. */
#ifndef REPLISIM_SIM_WORKLOAD_SETTLE_H
#define REPLISIM_SIM_WORKLOAD_SETTLE_H

#include "sim/cluster/world.h"

/* Repeats a delete command once a second, until the file is out of the manifest or the story is over. c:settle waits
 * for that. Nothing when the file is not registered. */
void sim_retention_insist(struct sim_world *world, struct rp_view path);

struct sim_settling;

struct sim_settling *sim_settling_new(struct sim_world *world);
void sim_settling_free(struct sim_settling *settling); /* To be asked after each instant. */
bool sim_settling_is_over(struct sim_settling *settling);
/* Adds what the node lacks, such as "reader-1: 2 missing (...)", to the fields of a wait (sim/result/failure.h). */
void sim_unsettled_describe(struct sim_pod *pod, json_t *fields);
/* Does the same for the nodes that are awaited. */
void sim_settling_describe(const struct sim_settling *settling, json_t *fields);

/* Returns true if a real process has no work left, as far as that can be seen from outside. */
bool sim_pod_looks_idle(const struct sim_pod *pod);

#endif
