/* Passes what happens in a run to events.lua, messages.lua and faults.lua, which record the events before its failure.
 *
 * The run has a process of its own, which inherits a copy of the Lua state. */
#ifndef REPLISIM_SIM_SEARCH_EXPLAIN_WITNESS_H
#define REPLISIM_SIM_SEARCH_EXPLAIN_WITNESS_H

#include <lua.h>

#include "sim/search/shrink/shrink.h"

/* Runs the small scenario up to its failure. The first value on the stack must be an explain.Witness. Pushes the text
 * that `finish` of witness.lua returned, which is empty or incomplete if the run did not end. */
void witness_run(lua_State *lua, const struct shrink_trials *trials,
                 const struct shrink_small *small, struct shrink_report *report_out);

#endif
