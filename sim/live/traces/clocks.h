/* How far the clocks of real nodes are apart, from what they say of the same fetches.
 *
 * A reader dials, then the server begins to serve, then the reader has the answer: so the server's moment lies between the
 * two others, and each fetch limits the difference of two clocks from both sides. Servers do not say whom they serve: of
 * several readers of one file the first and the last moment are taken, which still holds. An eighth of the fetches may be
 * wrong, since killed nodes leave lines out. */
#ifndef REPLISIM_SIM_LIVE_TRACES_CLOCKS_H
#define REPLISIM_SIM_LIVE_TRACES_CLOCKS_H

#include "protocol/observe.h"

struct lag_clocks;

/* Every `stride`th file is looked at, so that memory stays bounded. Errors: RP_ERR_NOMEM; later, that is a panic. */
RP_MUST_USE int lag_clocks_new(const struct rp_alloc *alloc, uint64_t stride,
                               struct lag_clocks **clocks_out);
void lag_clocks_free(struct lag_clocks *clocks);

/* Nodes one after the other, each in the order of its trace. */
void lag_clocks_see(struct lag_clocks *clocks, struct rp_view node,
                    const struct rp_observation *seen, rp_time_ns time_ns);

/* A clock against the time on which most nodes may agree: ahead by something from `low_ns` to `high_ns`. */
struct lag_clock {
    bool is_known;
    int64_t low_ns, high_ns;
};
/* `clocks_out`: a row for each name. */
void lag_clocks_compare(const struct lag_clocks *clocks, const struct rp_view *names, size_t count,
                        struct lag_clock *clocks_out);

#endif
