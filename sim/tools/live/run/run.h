/* Runs a scenario with real processes (docs/reference/live.md). sim/cluster/live_port.h describes how. */
#ifndef REPLISIM_SIM_LIVE_RUN_RUN_H
#define REPLISIM_SIM_LIVE_RUN_RUN_H

#include "sim/script/script.h"

/* Works like script_run_file, but with real processes if `options->driver` is set. The scenario is then simulated first.
 * This rehearsal finds what cannot work live before any process starts, and is the other side of --compare. No process
 * or temporary file is left when the function returns. */
RP_MUST_USE int live_or_simulated_run(const struct script_options *options,
                                      struct script_outcome *outcome_out);

#endif
