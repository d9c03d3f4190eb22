/* Arc's sweep of missed deletions. It removes the copies that the journal has on record (node_copies.h), and that
 * the manifest has not listed for ten minutes. A pass runs every five minutes, so a copy goes 15 to 20 minutes after
 * the start of a node that missed its deletion.
 *
 * Arc passes a barrier before every pass. The model does so only if a recorded copy is unlisted, so a node
 * that lags can begin one pass later.
 *
 * Not modelled: Arc also keeps the inputs of a staged job, and a file whose rewrite has not arrived, so it can keep a
 * deleted file for longer. */
#ifndef REPLISIM_PROTOCOL_ARC_MODELS_NODE_SWEEP_H
#define REPLISIM_PROTOCOL_ARC_MODELS_NODE_SWEEP_H

#include "protocol/node/node_context.h"

extern const struct node_part NODE_SWEEP_PART;
void node_sweep_start(struct rp_node *node);
void node_sweep_stop(struct rp_node *node);
/* Returns true between passes. */
bool node_sweep_is_idle(const struct rp_node *node);

#endif
