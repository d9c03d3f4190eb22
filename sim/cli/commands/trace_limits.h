/* The options of `run` that limit its trace. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_TRACE_LIMITS_H
#define REPLISIM_SIM_CLI_COMMANDS_TRACE_LIMITS_H

#include "sim/engine/trace_filter.h"

/* Returns NULL if no limit was given. */
struct sim_trace_filter *cli_trace_filter(void);
/* Returns false after printing an error if a node or the path did not occur in the run. */
bool cli_trace_limits_check(void);

bool cli_take_trace_nodes(const char *value);
bool cli_take_trace_path(const char *value);
bool cli_take_trace_kinds(const char *value);
bool cli_take_trace_time(const char *value);

#endif
