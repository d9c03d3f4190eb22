/* The status of a real node, as Prometheus metrics and as JSON for people and scripts. */
#ifndef REPLISIM_PROTOCOL_UV_CONTROL_METRICS_H
#define REPLISIM_PROTOCOL_UV_CONTROL_METRICS_H

#include "protocol/node/node.h"
#include "protocol/uv/control/lag.h"

struct real_status_source {
    struct rp_node *node;           /* borrowed, like all pointers here */
    const struct rp_config *config; /* secrets are never output */
    enum rp_release release;
    const struct real_lag_metrics *lag;
    const struct rp_bridge *consensus;
    struct rp_consensus_status consensus_status;
};

/* Writes Prometheus's text format 0.0.4. Errors: RP_ERR_NOMEM, RP_ERR_TOO_LARGE. */
RP_MUST_USE int real_metrics_write(const struct real_status_source *subject, struct rp_buffer *out);
/* Writes the JSON of /status (docs/reference/node.md, "Monitor a node"). */
RP_MUST_USE int real_status_write(const struct real_status_source *subject, struct rp_buffer *out);
/* Writes the JSON of /manifest: one page of the entries that follow `after_path`, which is empty for the first page. */
RP_MUST_USE int real_manifest_write(const struct rp_manifest *manifest, struct rp_view after_path,
                                    struct rp_buffer *out);

#endif
