/* The settings of a group's runs: parameters, configuration, release, program, and the text of the scenario. */
#ifndef REPLISIM_REPORTS_LAG_SETTINGS_H
#define REPLISIM_REPORTS_LAG_SETTINGS_H

#include "reports/lag/many.h"

/* At most this many differing settings are listed. */
#define MANY_DIFFERENCES_MAX 32

struct many_setting_difference {
    enum many_setting_kind kind;
    const char *name, *before, *now; /* borrowed; a value that is unknown or unset is NULL */
};

/* Returns the value of a parameter, of a configuration key (its default if unset), or of "release", "nodes" or
 * "replisim". Returns NULL if it is unknown. */
const char *many_setting(const struct many_run_group *group, const char *name);

/* Lists the settings in which two groups of one scenario differ, and returns their number. */
size_t many_list_changed_settings(const struct many_run_group *old,
                                  const struct many_run_group *new,
                                  struct many_setting_difference list_out[MANY_DIFFERENCES_MAX]);
/* Formats a difference as text, such as "replication_pull_workers: 4 -> 8". */
void many_difference_text(const struct many_setting_difference *difference, char text_out[256]);

#endif
