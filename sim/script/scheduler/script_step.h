/* Faults at protocol steps: c:fault_at, `--set fault_at=`, and the list of steps for `sweep --each-step`.
 *
 * A step is a turn of a node in which it reports a protocol event. Its name is NODE:EVENT:COUNT, after the first event
 * of that turn; COUNT counts that node's events of that name since the scenario began. */
#ifndef REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_STEP_H
#define REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_STEP_H

#include "sim/script/scheduler/script_story.h"

/* Lists the steps if `script->steps` is set, and arms `script->fault_at`. Returns false after setting the error. */
bool script_steps_begin(struct script *script);
/* Returns false, with an error, if the node of a c:fault_at never existed. */
bool script_steps_check_nodes(const struct script *script, char *error_out, size_t error_bytes);

extern const struct script_call script_step_calls[];

#endif
