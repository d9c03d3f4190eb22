/* The facts about a release for Lua modules and scenarios. sim/base/lua/releases.lua documents each fact. */
#ifndef REPLISIM_SIM_BASE_RELEASE_FACTS_H
#define REPLISIM_SIM_BASE_RELEASE_FACTS_H

#include <jansson.h>

#include "protocol/release.h"
#include "sim/base/builder.h"

/* Returns an object with a member for each release, in their order. The caller owns it. */
json_t *sim_release_facts(void);
/* Returns the array of Arc's versions up to a release or a version, or JSON's false if no model of Arc matches. */
json_t *sim_release_history(struct rp_view text);
/* Returns the rules of ingest for a release name or a version of Arc, or NULL if the text is neither. */
json_t *sim_release_ingest_facts(struct rp_view text);
/* Returns the array of the named defects that a release or a version has, or NULL if the text is neither. */
json_t *sim_release_defects(struct rp_view text);

/* Returns an array with `{release, version, commit, text}` for each preview in a set, which has one bit for each release.
 * `text` is the notice that accompanies every verdict about the release. The caller owns the array. */
json_t *sim_release_previews(uint32_t releases);
/* Returns false and appends the reason if the wire protocol of the release is not modelled. Such a release must not
 * speak to a real peer, nor write a real data folder. */
bool sim_release_check_wire(enum rp_release release, struct sim_builder *reason_out);

#endif
