/* Carries out a signed request, a flush or a deletion, on the node of this process (behaviour.md 1.10).
 *
 *   admission (rp_node_admit_request) -> flush
 *                                     -> propose the deletion -> see it applied */
#ifndef REPLISIM_PROTOCOL_UV_CONTROL_REQUEST_H
#define REPLISIM_PROTOCOL_UV_CONTROL_REQUEST_H

#include "protocol/node/node.h"

/* The caller owns the request until `done`, which is called once, unless the process closes its ports first. */
struct real_request {
    /* Errors: those of rp_node_flush; RP_ERR_OVERTAKEN (the request has taken effect before), RP_ERR_NO_LEADER,
     * RP_ERR_NOT_FOUND (the path to delete is not in the manifest), RP_ERR_TIMEOUT (a deletion may still commit). */
    void (*done)(struct real_request *request, int error);
    void *context;
    bool is_delete;
    /* If set, a new file does not wait for a read barrier. That saves time, but the answer may be based on a stale file
     * manifest. */
    bool skips_barrier;
    struct rp_flush_request file; /* a deletion uses only `path` and `request_id` */
    bool has_found_file;          /* result: the path held a file */

    /* The remaining members are private. */
    struct rp_node *node;
    const struct rp_ports *ports;
    rp_time_ns proposed_ns;
    struct rp_timer timer;
    struct rp_signed_request admission;
    struct rp_node_proposal proposal;
};

/* Starts the request on the node's `ports`. Releases that do not remember request ids flush at once. */
void real_request_run(struct real_request *request, struct rp_node *node,
                      const struct rp_ports *ports, const struct rp_traits *traits);

/* Returns why a file cannot be flushed under `path`, or NULL if it can. */
const char *real_request_check_path(struct rp_view path);

#endif
