/* Summarizes the runs of a sweep in the order of their paths and seeds, so that neither --resume nor --jobs changes the summary. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_SUMMARY_H
#define REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_SUMMARY_H

#include "sim/tools/search/sweep/db.h"
#include "sim/tools/search/sweep/plan.h"
#include "sim/tools/search/sweep/scenario_file.h"

/* Reads every run of the plan, and returns a summary.Result (tally.lua), which the caller owns. `sources` has an item
 * for each scenario. Returns NULL if the database cannot be read; the note says why. */
json_t *sweep_summarize(const struct sweep_plan *plan, const struct sweep_source *sources,
                        struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES]);

struct sweep_summary;

/* Returns the same without reading the results again. It needs a plan of one scenario and an empty database. `drive`
 * must run the plan, and pass each stored run to sweep_summary_add. Returns NULL if too many runs ended out of order. */
json_t *sweep_summarize_as_runs_end(const struct sweep_plan *plan,
                                    const struct sweep_source *sources, struct sweep_db *db,
                                    void (*drive)(struct sweep_summary *summary));
void sweep_summary_add(struct sweep_summary *summary, const struct sweep_run *run);

#endif
