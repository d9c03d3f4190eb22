/* Delays the acknowledgement of a stored flush until the cluster will keep it (behaviour.md 1.9, 2). The flush path
 * begins such a confirmation through node->confirm, and reports registrations through node->registration_ended.
 *
 *   stored --> the log accepts its registration --> a peer has the file --> success
 *                                                  (only with `flush_needs_second_copy`)
 *
 * A confirmation fails at once if the log refuses the registration. Otherwise it ends with RP_ERR_TIMEOUT after
 * RP_CONFIRM_TIMEOUT_NS. The node keeps registering and serving the file, so the flush may still take effect. */
#ifndef REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_CONFIRM_H
#define REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_CONFIRM_H

#include "protocol/node/node.h"

extern const struct node_part NODE_CONFIRM_PART;
bool node_confirm_is_idle(const struct rp_node *node);
/* Ends every confirmation with RP_ERR_STOPPED. */
void node_confirm_cancel(struct rp_node *node);

#endif
