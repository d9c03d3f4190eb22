/* Follows every copy of a run from the moment when a node owes it: when it arrived, or why it never did, and where its
 * time went. It only listens: no event and no random number comes from here.
 *
 * Nodes are known by their number in the run. `paths` and names are borrowed, and outlive the record. Times are true
 * virtual time, and never go back. Out of memory is a panic. */
#ifndef REPLISIM_SIM_LAG_COPIES_H
#define REPLISIM_SIM_LAG_COPIES_H

#include <stdio.h>

#include "protocol/observe.h"
#include "sim/engine/paths.h"
#include "sim/lag/lag.h"

struct sim_lag_copies;

RP_MUST_USE int sim_lag_copies_new(const struct rp_alloc *alloc, struct sim_paths *paths,
                                   struct sim_lag_copies **copies_out);
void sim_lag_copies_free(struct sim_lag_copies *copies);

/* ---- The story. Nothing is owed before it begins. */
void sim_lag_story_begins(struct sim_lag_copies *copies, rp_time_ns now_ns);
/* What follows is a window of that name, until the next one. */
void sim_lag_window_begins(struct sim_lag_copies *copies, const char *name, rp_time_ns now_ns);
void sim_lag_story_ends(struct sim_lag_copies *copies, rp_time_ns now_ns);

/* ---- Nodes. A life begins; true: `sim_lag_lacks` is to be told of each committed file that the node lacks. `id` is the
 * end of `label`, by which other nodes know it. */
bool sim_lag_life_begins(struct sim_lag_copies *copies, uint64_t number, struct rp_view label,
                         struct rp_view id, rp_time_ns now_ns);
void sim_lag_life_ends(struct sim_lag_copies *copies, uint64_t number, rp_time_ns now_ns);
/* It will never start again: from the end of its last life on it owes nothing. */
void sim_lag_retires(struct sim_lag_copies *copies, uint64_t number);

/* ---- Files. A version is committed, by the command of that index. */
struct sim_lag_version;
const struct sim_lag_version *sim_lag_commits(struct sim_lag_copies *copies, struct rp_view path,
                                              uint64_t index, rp_time_ns now_ns);
/* From now on the node owes it. For each node but its maker, at the commit. */
void sim_lag_owes(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                  uint64_t number, rp_time_ns now_ns);
/* The node lacks what was committed before: it is new, or had it. */
void sim_lag_lacks(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                   uint64_t number, rp_time_ns now_ns);
void sim_lag_arrives(struct sim_lag_copies *copies, struct rp_view path, uint64_t number,
                     rp_time_ns now_ns);
/* The node owes the present version no more: it was superseded or deleted. */
void sim_lag_lapses(struct sim_lag_copies *copies, struct rp_view path, uint64_t number,
                    enum sim_lag_end end);

/* What nodes report of themselves. */
void sim_lag_sees(struct sim_lag_copies *copies, uint64_t number,
                  const struct rp_observation *observation, rp_time_ns now_ns);

/* ---- The end. What has not arrived by now never does; nothing is heard any more. */
void sim_lag_closes(struct sim_lag_copies *copies, rp_time_ns now_ns);

/* After it: fills what the report says of copies, windows and stages, and leaves the rest. */
void sim_lag_copies_report(const struct sim_lag_copies *copies, struct sim_lag_report *report);

/* After it: one copy, borrowed. */
struct sim_lag_copy {
    struct rp_view node, path;
    double committed_s, from_s; /* its lag begins at the later of commit and the node's birth */
    double lag_s;               /* INFINITY: missing; NAN: it was owed no more */
    enum sim_lag_kind kind;
    enum sim_lag_end end;
    double stages_s[SIM_LAG_STAGE_COUNT]; /* of one that arrived */
};
/* Every copy once, so without refills, in the order in which they ended. Start with `*cursor` 0; false: no more. */
bool sim_lag_next_copy(const struct sim_lag_copies *copies, size_t *cursor,
                       struct sim_lag_copy *copy_out);
/* lag.csv (docs/results.md): the same in the order of commit, node and path. Errors: RP_ERR_IO, RP_ERR_NOMEM. */
RP_MUST_USE int sim_lag_write_csv(const struct sim_lag_copies *copies, FILE *file);

#endif
