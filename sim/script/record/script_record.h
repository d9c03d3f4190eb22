/* What a story did, call by call, in words that do the same again: read by `replisim shrink`.
 *
 * While a run is recorded, each call of the API that acts on the world is written as the Lua of that
 * call, with its receiver by name, its arguments as literals, and draws from ranges as what was drawn.
 * A line is whole before the call begins, so that what led to a crash is there. Recording draws
 * nothing and changes no event: the run stays the same.
 *
 * Lines, fields separated by tabs, times in virtual nanoseconds:
 *   D section lua             a section of the returned table, functions in it called
 *                             (`fault_at`: the first call stands for `--set fault_at=`)
 *   C number time task class lua   a call begins; task "0" is the story's own coroutine
 *   R number lua              the same call, once more of it is drawn
 *   E number time name        it returned; name: of what it returned, else ""
 *   P number index lua        a path among its results; index 0: the result is that path
 *   X number                  it raised an error instead
 *   N time lua                random trouble decided and did this
 *   V time property place voters why  a violation; the voters and the reason if no leader could be elected, else 0 ""
 *   T time                    the story ended */
#ifndef REPLISIM_SIM_SCRIPT_RECORD_SCRIPT_RECORD_H
#define REPLISIM_SIM_SCRIPT_RECORD_SCRIPT_RECORD_H

#include "sim/script/values/options.h"

/* Starts to record. The file is the caller's; each line is flushed. */
void script_record_begin(struct script *script, FILE *file);
void script_record_free(struct script_record *record);

/* Replaces the method on top of the stack by one that records its calls, if the call acts on the cluster. */
void script_record_wrap(lua_State *lua, const struct script_call *call);
/* The value on top is that section. Nothing when the script is not recorded; so with all below. */
void script_record_section(lua_State *lua, const char *section);
/* The running coroutine sleeps or ended: what is drawn next belongs to no call. */
void script_record_rest(struct script *script);
void script_record_end(struct script *script);
/* Has violations and decisions of this world, and of those that join it, written too. */
void script_record_world(struct script *script, struct sim_world *world);

#endif
