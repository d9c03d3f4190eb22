/* Describes what each release does with a configuration key. */
#ifndef REPLISIM_SIM_BASE_CONFIG_USE_H
#define REPLISIM_SIM_BASE_CONFIG_USE_H

#include "protocol/release.h"

/* Returns a phrase for `replisim describe`, such as "ignored: has no catch-up". */
const char *sim_config_use(const char *key, enum rp_release release);
bool sim_config_is_ignored(const char *key, enum rp_release release);

#endif
