/* What runs ran with: parameters, configuration, release, program, and the text of their scenario. */
#ifndef REPLISIM_REPORTS_LAG_SETTINGS_H
#define REPLISIM_REPORTS_LAG_SETTINGS_H

#include "reports/lag/many.h"

/* More are counted, and not named. */
#define MANY_DIFFERENCES_MAX 32

/* Texts are borrowed. NULL: not known, or not set. */
struct many_difference {
    enum many_kind kind;
    const char *name, *before, *now;
};

/* Of a parameter, a key of the configuration (its default when nobody set it), "release" or "replisim"; NULL: not known. */
const char *many_setting(const struct many_group *group, const char *name);

/* All that differs between two groups of one scenario. */
size_t many_differences(const struct many_group *old, const struct many_group *new,
                        struct many_difference list_out[MANY_DIFFERENCES_MAX]);
/* "replication_pull_workers: 4 -> 8" */
void many_difference_text(const struct many_difference *difference, char text_out[256]);

#endif
