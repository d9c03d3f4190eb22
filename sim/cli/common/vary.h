/* Reads the options `--vary KEY=A,B,C` of a sweep into combinations of sets. */
#ifndef REPLISIM_SIM_CLI_COMMON_VARY_H
#define REPLISIM_SIM_CLI_COMMON_VARY_H

#include "sim/cli/common/options.h"

/* Returns an array with an array of sets (sim/script/script.h) for each combination of values, in the order in which
 * they were typed. The first key changes slowest. Without options, the only member is null. Call it before
 * cli_sets_resolve. Returns NULL after printing an error. */
json_t *cli_vary_combine(const struct cli_words *options, const struct path_list *scenarios,
                         struct cli_sets *sets);

#endif
