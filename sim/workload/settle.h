/* What c:settle waits for (docs/calls.md): every node that is up has every file of the committed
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
/* What keeps that pod from having everything, for a message: "reader-1: 2 missing (...)". */
void sim_unsettled_text(struct sim_pod *pod, char *text_out, size_t text_bytes);
/* The same of everybody that is waited for. */
void sim_settling_text(const struct sim_settling *settling, char *text_out, size_t text_bytes);

/* Returns true if a real process has no work left, as far as that can be seen from outside. */
bool sim_pod_looks_idle(const struct sim_pod *pod);

#endif
