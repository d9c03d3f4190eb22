/* The first sentence of a verdict: why the run failed, or why it passed although something went wrong. */
#ifndef REPLISIM_SIM_RESULT_REASON_H
#define REPLISIM_SIM_RESULT_REASON_H

#include "sim/result/result.h"

#define SIM_REASON_BYTES 1024

/* Writes the one-line reason for the run's verdict, or "" for a pass that needs no explanation. The result must already
 * have its verdict, and its strings must be printable. */
void sim_result_reason(const struct sim_result *result, char text_out[SIM_REASON_BYTES]);
/* Returns why no leader could be elected when a wait timed out or in the final checks, or NULL. The result owns it. */
const char *sim_result_no_leader(const struct sim_result *result);

#endif
