/* Summarizes a sweep from its database, so that neither --resume nor --jobs changes the summary. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_SUMMARY_H
#define REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_SUMMARY_H

#include "sim/tools/search/sweep/db.h"
#include "sim/tools/search/sweep/plan.h"
#include "sim/tools/search/sweep/scenario_file.h"

/* Reads every run of the plan, and returns a summary.Result (tally.lua), which the caller owns. `sources` has an item
 * for each scenario. Returns NULL if the database cannot be read; the note says why. */
json_t *sweep_summarize(const struct sweep_plan *plan, const struct sweep_source *sources,
                        struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES]);

#endif
