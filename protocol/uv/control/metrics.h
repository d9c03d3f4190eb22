/* What a real node tells of itself: for Prometheus, and as JSON for people and scripts. */
#ifndef REPLISIM_PROTOCOL_UV_CONTROL_METRICS_H
#define REPLISIM_PROTOCOL_UV_CONTROL_METRICS_H

#include "protocol/node/node.h"
#include "protocol/uv/control/lag.h"

struct real_subject {
    struct rp_node *node;           /* borrowed, as all others */
    const struct rp_config *config; /* no secret of it is told */
    enum rp_release release;
    const struct real_lag *lag;
    const struct rp_bridge *consensus;
};

/* Text format 0.0.4. Errors: RP_ERR_NOMEM, RP_ERR_TOO_LARGE. */
RP_MUST_USE int real_metrics_write(const struct real_subject *subject, struct rp_buffer *out);
/* One object: node_id, cluster_name, role, release, ready, leader, voters, manifest, peers, lag_seconds, catchup, pulls. */
RP_MUST_USE int real_status_write(const struct real_subject *subject, struct rp_buffer *out);

#endif
