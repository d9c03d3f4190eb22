/* The configuration of a real node, or of a client of one. */
#ifndef REPLISIM_SIM_NODE_SETTINGS_H
#define REPLISIM_SIM_NODE_SETTINGS_H

#include "protocol/config.h"
#include "sim/base/builder.h"

#define LIVE_SETTINGS_MAX 64

/* The sources of a node's configuration. All strings are borrowed. A key string ends at its first "=", if it has
 * one. */
struct live_settings {
    const char *files[LIVE_SETTINGS_MAX];
    size_t file_count;
    const char *keys[LIVE_SETTINGS_MAX], *values[LIVE_SETTINGS_MAX];
    size_t key_count;
};

/* Applies the configuration files, then the environment, then the keys given on the command line. A later value
 * overrides an earlier one. Secrets are refused on the command line, because every user of a host can read it. */
bool live_settings_apply(const struct live_settings *settings, struct rp_config *config,
                         struct sim_builder *error_out);

/* Sets each secret that is still empty to the first line of its file, if the configuration names one. */
bool live_secrets_read(struct rp_config *config, struct sim_builder *error_out);

#endif
