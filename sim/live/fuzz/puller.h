/* `fuzz --listen`: feeds hostile answers to the puller of a live node (docs/fuzzing.md).
 *
 * Many cases run concurrently, so a fault is only a suspicion at first: the case may have waited for a worker, or the
 * host may be overloaded. The search then stops, and the case is repeated alone. Correctly served control files
 * accompany each repetition, which counts only if the node fetches all of them promptly. */
#ifndef REPLISIM_SIM_LIVE_FUZZ_PULLER_H
#define REPLISIM_SIM_LIVE_FUZZ_PULLER_H

#include "sim/live/conform/sockets/listener.h"
#include "sim/live/fuzz/run.h"

/* Joins the node's cluster, runs the cases and leaves. Errors: those of conform_listen_on_socket and
 * conform_listen_run_items; and, with a reason in `run->error`, RP_ERR_INVALID (no case was tried) or RP_ERR_TIMEOUT
 * (the node could not be judged). */
RP_MUST_USE int live_fuzz_puller(struct live_fuzz_run *run, const struct conform_spec *spec,
                                 const struct conform_listen_options *options);

#endif
