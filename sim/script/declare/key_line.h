/* Finds the line on which a scenario assigns a key, for error messages. Lua keeps no line numbers for values. */
#ifndef REPLISIM_SIM_SCRIPT_DECLARE_KEY_LINE_H
#define REPLISIM_SIM_SCRIPT_DECLARE_KEY_LINE_H

#include "protocol/base/types.h"

/* Returns the line of a key such as "network.latency", or 0 if the text assigns it nowhere or in several places. */
size_t script_key_line(struct rp_view text, struct rp_view path);

#endif
