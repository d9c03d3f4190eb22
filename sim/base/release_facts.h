/* What Lua modules and scenarios may ask about a release. sim/base/lua/releases.lua documents each fact. */
#ifndef REPLISIM_SIM_BASE_RELEASE_FACTS_H
#define REPLISIM_SIM_BASE_RELEASE_FACTS_H

#include <jansson.h>

/* Returns an object with a member for each release, in their order. The caller owns it. */
json_t *sim_release_facts(void);

#endif
