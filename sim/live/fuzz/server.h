/* Fuzzes the server side of a running node, as a client that knows the secret and is not a member.
 *
  *     server_peer.c       learns the node's id, its clock and one of its files
 *     server_generate.c   draws a case: a list of steps
 *     server_steps.c      turns the steps into bytes, with new nonces, timestamps and MACs
 *     server_model.c      predicts the answers to these bytes with the code of our own node
 *     server_exchange.c   sends the bytes, and compares the answers with the prediction
 *     server.c            confirms and reduces a case that went wrong
 *
 * Only fetches are signed with the cluster's secret, so no case changes the cluster. */
#ifndef REPLISIM_SIM_LIVE_FUZZ_SERVER_H
#define REPLISIM_SIM_LIVE_FUZZ_SERVER_H

#include "sim/live/conform/conform.h"
#include "sim/live/fuzz/run.h"

/* Runs until `run` is over, or the peer cannot be tested any longer. `unregistered` is a path that the peer stores and
 * must not serve, or NULL.
 * Errors, explained in `run->error`: RP_ERR_INVALID (the options or the steps to replay are wrong), RP_ERR_IO (the
 * state of the peer prevents a verdict). */
RP_MUST_USE int live_fuzz_server(const struct conform_spec *spec, const char *unregistered,
                                 struct live_fuzz_run *run);

#endif
