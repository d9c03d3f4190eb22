/* The configuration of real processes on the command line: `node`, and who talks with one. */
#ifndef REPLISIM_SIM_LIVE_NODE_REAL_CONFIG_H
#define REPLISIM_SIM_LIVE_NODE_REAL_CONFIG_H

#include "protocol/config.h"

#define CLI_SETTINGS_MAX 64

/* One after the other, the later above the earlier: files, the environment, single keys. */
struct cli_settings {
    const char *command;
    const char *files[CLI_SETTINGS_MAX]; /* borrowed, as the others */
    size_t file_count;
    const char *keys[CLI_SETTINGS_MAX], *values[CLI_SETTINGS_MAX];
    size_t key_count;
};
/* --config: KEY=VALUE, or a file. No secret: arguments can be read by all users of a machine. False: told. */
bool cli_settings_take(struct cli_settings *settings, const char *value);
/* Another option that stands for a key; `value` is borrowed. False: told. */
bool cli_settings_add(struct cli_settings *settings, const char *key, const char *value);
/* On top of what `config` has; reads the file of the secret. False: told. */
bool cli_settings_apply(const struct cli_settings *settings, struct rp_config *config);
/* The first line of `shared_secret_file`, unless there is a secret or no such file is named; likewise of the
 * second secret. False: told. */
bool cli_secret_read(const char *command, struct rp_config *config);

#endif
