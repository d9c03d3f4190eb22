/* The facts about a release for Lua modules and scenarios. sim/base/lua/releases.lua documents each fact. */
#ifndef REPLISIM_SIM_BASE_RELEASE_FACTS_H
#define REPLISIM_SIM_BASE_RELEASE_FACTS_H

#include <jansson.h>

#include "protocol/base/types.h"

/* Returns an object with a member for each release, in their order. The caller owns it. */
json_t *sim_release_facts(void);
/* Returns the rules of ingest for a release name or a version of Arc, or NULL if the text is neither. */
json_t *sim_release_ingest_facts(struct rp_view text);
/* Returns the array of the named defects that a release or a version has, or NULL if the text is neither. */
json_t *sim_release_defects(struct rp_view text);

#endif
