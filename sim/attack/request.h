/* Requests that an attacker generates for a flood, drawn from its own random stream.
 *
 * None of them changes a cluster that behaves as its releases should. So a flood fits into any scenario, and any
 * violation after one is the node's fault. Requests that would damage an older release are not sent to it;
 * scenarios/reference/ covers those. */
#ifndef REPLISIM_SIM_ATTACK_REQUEST_H
#define REPLISIM_SIM_ATTACK_REQUEST_H

#include "protocol/base/buffer.h"
#include "sim/attack/flood.h"

struct sim_attack_request {
    struct sim_attacker *attacker; /* borrowed */
    struct sim_pod *target;        /* borrowed */
    struct rp_buffer frame;        /* the bytes to send */
    bool is_closed_by_node; /* the node must close the connection when it receives the frame */
    struct rp_buffer text;  /* the path or command of the request that is being made */
};

void sim_request_init(struct sim_attack_request *request, struct sim_attacker *attacker,
                      struct sim_pod *target);
void sim_request_clear(struct sim_attack_request *request);

/* Builds the next request of a flood, and stores its bytes in `request->frame`. By the kind of flood, it is one of these:
 * - An invalid frame, or a request of any kind with flawed authentication. A member attacker may also repeat its last
 *   request, or send a correctly signed one that is refused for its content.
 * - A correctly signed fetch with a random sender, path and offset. Some are valid, and the target must serve those.
 * - A correctly signed command with a random sender. The target must refuse it, or it deletes a file that never
 *   existed. */
void sim_request_build(struct sim_attack_request *request, enum sim_flood_kind kind);

#endif
