/* Finds scenario files in a given folder, or by name: first in ./scenarios, then in the folder of bundled scenarios. */
#ifndef REPLISIM_SIM_SEARCH_SCENARIOS_H
#define REPLISIM_SIM_SEARCH_SCENARIOS_H

#include "sim/base/builder.h"
#include "sim/base/process/path.h"

/* Adds all *.lua below a folder in bytewise order, except names that start with "_" or ".". Without `error_out`, it skips
 * folders that cannot be read. */
bool search_scenarios_add_folder(struct path_list *scenarios, const char *folder,
                                 struct sim_builder *error_out);
/* Adds the files or the folder that `word` matches: a scenario name, or a path within ./scenarios or `bundled`. */
void search_scenarios_match(const char *word, const char *bundled, struct path_list *matches);
/* Returns the name or path that a misspelled word resembles, which the caller frees, or NULL. */
char *search_scenarios_nearest(const char *word, const char *bundled);

bool search_is_missing(const char *path);
/* Returns true if the path is longer than `ending` and ends with it. */
bool search_has_ending(const char *path, const char *ending);

#endif
