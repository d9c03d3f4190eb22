/* Maps Arc's version numbers to the releases that replisim simulates. */
#ifndef REPLISIM_PROTOCOL_RELEASE_VERSION_H
#define REPLISIM_PROTOCOL_RELEASE_VERSION_H

#include "protocol/release.h"

#define RP_RELEASE_NOTE_BYTES 160

/* Accepts a release name, or a version such as "26.09.4", "v26.06.3-fips" or "26.09" (that month's last patch).
 * On success `note_out` is empty, or warns that the release only approximates the version. On failure it says why the
 * version cannot be simulated, or is empty if the text is neither a name nor a version. */
bool rp_release_resolve(struct rp_view text, enum rp_release *release_out,
                        char note_out[RP_RELEASE_NOTE_BYTES]);

/* A number that orders Arc's versions. The versions of one release differ in features and in rules of ingest. */
typedef uint32_t rp_version;
#define RP_VERSION_LAST 0 /* what the name of a release stands for */

/* Returns RP_VERSION_LAST if the text is not a version. */
rp_version rp_version_parse(struct rp_view text);
/* Never returns NULL. release_description.h defines the struct. */
const struct rp_ingest_rules *rp_release_ingest(enum rp_release release, rp_version version);

/* The features that a release models, although its first versions lack them. Each has defects of its own. */
enum rp_feature {
    RP_FEATURE_QUERY_GATE = 1,
    RP_FEATURE_PAGED_WALK = 2,
    RP_FEATURE_RAFT_HANDSHAKE = 4,
};

struct rp_arc_version {
    const char *name;
    bool refuses_predecessors; /* its nodes and older ones cannot authenticate each other */
    unsigned added_features;
};

/* Lists Arc's versions with peer replication, the oldest first. Returns NULL after the last. */
const struct rp_arc_version *rp_arc_version_at(size_t index);
/* Returns true if any of the features came after the version. RP_VERSION_LAST precedes none. */
bool rp_version_precedes(rp_version version, unsigned features);
/* Removes what came after the version from a copy of its release's traits. */
void rp_version_limit_traits(rp_version version, struct rp_traits *traits);

#endif
