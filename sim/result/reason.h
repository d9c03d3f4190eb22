/* The first sentence of a verdict: why the run failed, or why it passed although something went wrong. */
#ifndef REPLISIM_SIM_RESULT_REASON_H
#define REPLISIM_SIM_RESULT_REASON_H

#include "sim/result/result.h"

#define SIM_REASON_BYTES 1024

/* Writes one line for a result that has been judged and made printable; "" for a pass that needs no explanation. */
void sim_result_reason(const struct sim_result *result, char text_out[SIM_REASON_BYTES]);

#endif
