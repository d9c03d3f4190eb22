/* The limits of a scenario, and the prefixes of the settings that the command line passes to it. */
#ifndef REPLISIM_SIM_SCRIPT_SANDBOX_CONSTANTS_H
#define REPLISIM_SIM_SCRIPT_SANDBOX_CONSTANTS_H

#include <stdint.h>

#define SCRIPT_TEXT_MAX 1024 /* bytes of an error message */

#define SCRIPT_SET_CONFIG "--config "  /* "--config key=value" configures all nodes. */
#define SCRIPT_SET_LIMIT  "--at-most " /* "--at-most stale.max=10s" limits a metric. */

/* `replisim describe limits` prints these limits. */
#define SCRIPT_INSTRUCTIONS_MAX UINT64_C(50000000) /* Lua instructions between two sleeps */
#define SCRIPT_CALLS_MAX        10000              /* nested function calls */
#define SCRIPT_MEMORY_BYTES_MAX (UINT64_C(256) << 20)
#define SCRIPT_FILE_COUNT_MAX   1000000u
#define SCRIPT_BODY_BYTES_MAX   (UINT64_C(1) << 40) /* per file, since receivers hash every byte */
#define SCRIPT_STEP_COUNT_MAX   5000                /* of `sweep --each-step` */
#define SCRIPT_NODE_COUNT_MAX   SIM_NODE_COUNT_MAX
#define SCRIPT_NAME_BYTES_MAX   100u /* Names of nodes and clusters become parts of addresses. */
#define SCRIPT_STRING_BYTES_MAX (UINT64_C(64) << 20) /* one result of the string library */

#endif
