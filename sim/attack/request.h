/* Requests that an attacker makes up for a flood, drawn from its own random stream.
 *
 * None of them changes anything in a cluster that behaves as its releases should. So a flood fits into any story, and
 * whatever a checker finds after one is the node's doing. What an older release would take and be harmed by is not sent
 * to it: scenarios/reference/ shows that.
 *
 *   request.c          frames that are no request, flaws of the proof, and all kinds mixed
 *   request_fetch.c    paths and offsets
 *   request_command.c  forwarded commands */
#ifndef REPLISIM_SIM_ATTACK_REQUEST_H
#define REPLISIM_SIM_ATTACK_REQUEST_H

#include "protocol/base/buffer.h"
#include "sim/attack/attacker.h"

struct sim_request {
    struct sim_attacker *attacker; /* borrowed */
    struct sim_pod *target;        /* borrowed */
    struct rp_buffer frame;        /* the bytes to send */
    bool is_closed_by_node;        /* the node has to end the connection as soon as it has them */
    struct rp_buffer text;         /* the path or command of the request that is being made */
};

void sim_request_init(struct sim_request *request, struct sim_attacker *attacker,
                      struct sim_pod *target);
void sim_request_clear(struct sim_request *request);

/* Each of these makes the next `frame`. */

/* A frame that is no request, or a request of any kind with a flaw in its proof. Of a member also the last request once
 * more, and well signed ones that are refused for what they ask. */
void sim_request_refused(struct sim_request *request);
/* Of a member: a well signed fetch in any name, of any path and offset. Some are to be served. */
void sim_request_fetch(struct sim_request *request);
/* Of a member: a well signed command in any name. It is to be refused, or deletes a file that never was. */
void sim_request_command(struct sim_request *request);

#endif
