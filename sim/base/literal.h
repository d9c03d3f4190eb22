/* Writes C values as Lua source text that reads back as exactly the same value. */
#ifndef REPLISIM_SIM_BASE_LITERAL_H
#define REPLISIM_SIM_BASE_LITERAL_H

#include "sim/base/builder.h"

/* Appends a quoted string that consists of printable ASCII only. */
void sim_literal_string(struct sim_builder *builder, struct rp_view string);

/* Appends a quoted duration in the largest unit that is exact, such as "5s" or "1500us". Minutes are used from ten
 * minutes on. */
void sim_literal_duration(struct sim_builder *builder, int64_t duration_ns);

#endif
