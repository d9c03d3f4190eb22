/* Warns about each key that acts differently in a simulation than in a cluster that has the same --config files.
 *
 * There are two causes. The simulation ignores a key that a file sets, because the key describes one node or a feature
 * that is not modelled. Or the files omit a key, and the scenario does not use its default. Credentials usually come
 * from the environment, so their absence is not reported. */
#ifndef REPLISIM_SIM_CLI_COMMON_CONFIG_GAPS_H
#define REPLISIM_SIM_CLI_COMMON_CONFIG_GAPS_H

#include "sim/base/builder.h"
#include "sim/cluster/world.h"

/* The struct starts zeroed. */
struct cli_config_gaps {
    const char *path;                     /* of the last file; borrowed */
    bool is_settled[SIM_CONFIG_KEYS_MAX]; /* by index: reported, or set by the caller as given */
    bool has_tls, has_failover;           /* as Arc reads the files */
    bool is_tls_reported, is_failover_reported;
    struct sim_builder ignored; /* the keys of the file that is being read */
};

/* Warns about the keys that the simulation ignores. The text must be valid TOML. */
void cli_config_gaps_add_file(struct cli_config_gaps *gaps, const char *path, const char *text);
/* Warns about the keys to which the cluster gives other values than the files do, once for each key. Call it after the
 * last file. */
void cli_config_gaps_compare(struct cli_config_gaps *gaps, const struct sim_cluster_spec *cluster);

#endif
