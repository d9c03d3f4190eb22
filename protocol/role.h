/* The roles of nodes (behaviour.md 4). */
#ifndef REPLISIM_PROTOCOL_ROLE_H
#define REPLISIM_PROTOCOL_ROLE_H

#include "protocol/base/types.h"
#include "protocol/release.h"

#define RP_ROLE_NAMES "standalone, writer, reader, compactor"

/* Returns the role of a node that declares the role `text`. The result points to a constant or into `text`. Returns an
 * empty view if the release does not accept such a node. */
struct rp_view rp_role_of(const struct rp_traits *traits, struct rp_view text);

#endif
