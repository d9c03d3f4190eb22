/* The state that the files of this folder share. runtime.lua stands between this C code and a driver: it catches the
 * driver's errors and checks its results, so C can rely on their shapes. */
#ifndef REPLISIM_SIM_LIVE_DRIVER_DRIVER_INTERNAL_H
#define REPLISIM_SIM_LIVE_DRIVER_DRIVER_INTERNAL_H

#include <lauxlib.h>

#include "sim/tools/live/driver/driver.h"
#include "sim/base/process/supervisor.h"

/* Between calls, the Lua stack holds only these tables. */
enum { RUNTIME_INDEX = 1, LOADED_INDEX };

struct live_driver {
    uv_loop_t *loop;
    lua_State *lua;
    char *error; /* owned; see live_driver_error */
    uint32_t releases;
    const char *files_folder; /* borrowed from the Lua state */
    struct folder_guard folder;
    char *faketime_library; /* owned; NULL unless clocks are enabled */
    bool has_certificate;
    size_t process_count;
    char secret_suffix[RP_SHA256_HEX + 1];
    rp_time_ns active_ns; /* when any process was last called, signalled or changed, by uv_hrtime */
};

/* Records the reason why the run cannot continue, unless it is NULL or there already is one. */
void driver_fail(struct live_driver *driver, const char *reason);
/* Calls a function of runtime.lua with the values above LOADED_INDEX, and leaves its results in their place. */
void driver_call_runtime(struct live_driver *driver, const char *function, int result_count);

/* Returns the fields of a driver's `node` table (node_settings.c), or NULL with the reason in `note_out`. */
json_t *driver_describe_node(struct live_driver *driver, struct sim_pod *pod,
                             const struct live_addresses *addresses, char note_out[160]);

#endif
