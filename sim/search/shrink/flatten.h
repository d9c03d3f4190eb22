/* The file's own text as a scenario that needs no other file and no parameter: what it requires stands
 * in it, its parameters are set, and random trouble is what it decided. For failures that only the
 * script's own judgement sees. */
#ifndef REPLISIM_SIM_SEARCH_SHRINK_FLATTEN_H
#define REPLISIM_SIM_SEARCH_SHRINK_FLATTEN_H

#include "sim/search/shrink/retell.h"

/* NULL: a file cannot be read, or is no Lua. `is_decided`: with the decisions in place of c:nemesis.
 * Owned by the caller. */
char *shrink_source_tell(const struct shrink_story *story, const char *path, bool is_decided);

#endif
