/* Finds the line on which a scenario's text gives a key its value: Lua keeps no lines for values. */
#ifndef REPLISIM_SIM_SCRIPT_DECLARE_KEY_LINE_H
#define REPLISIM_SIM_SCRIPT_DECLARE_KEY_LINE_H

#include "protocol/base/types.h"

/* `path` is as errors name it: "network.latency", "cluster.releases.reader-1". 0: the text does not
 * tell, because the key is nowhere or in several places. */
size_t script_key_line(struct rp_view text, struct rp_view path);

#endif
