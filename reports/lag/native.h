/* Gives the Lua modules of this folder access to databases of results. native.lua declares the functions. */
#ifndef REPLISIM_REPORTS_LAG_NATIVE_H
#define REPLISIM_REPORTS_LAG_NATIVE_H

#include "reports/run/report.h"
#include "sim/base/builder.h"
#include "sim/base/limit.h"

struct lua_State;

struct many_database {
    struct sqlite3 *handle; /* borrowed */
    bool is_traced;         /* The results were computed from traces. */
};

/* Opens the results at `path`, and may close the database that it opened before. Errors: those of enum report_error. */
typedef int many_open_fn(const char *path, struct many_database *database_out,
                         char note_out[REPORT_NOTE_BYTES]);

/* Calls `body` like sim_lua_run, in a Lua state that has the module reports.lag.native. `open` may be NULL if no
 * database is read.
 * Errors: REPORT_ERR_READ for bad input, those of `open`, and REPORT_ERR_WRITE for any other Lua error. */
RP_MUST_USE int many_run_lua(many_open_fn *open, void (*body)(struct lua_State *lua, void *context),
                             void *context, struct sim_builder *error_out);

/* Adds to a histogram, which is the table of counts by merged bucket at the absolute stack index `table`. */
void many_add_to_bucket(struct lua_State *lua, int table, double bound_s, uint64_t count);

#endif
