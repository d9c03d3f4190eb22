#include "protocol/wire/probe.h"

#define PROBE_CLUSTER "(none: replisim only probes this node)"
#define PROBE_NODE_ID "replisim-probe"

int rp_probe_encode(int64_t now_unix_s, struct rp_buffer *frame_out)
{
    struct rp_message message = {.type = RP_MSG_JOIN_REQUEST};
    message.as.join_request = (struct rp_join_request){
        .node_id = rp_view_text(PROBE_NODE_ID),
        .node_name = rp_view_text(PROBE_NODE_ID),
        .role = rp_view_text("reader"),
        .cluster_name = rp_view_text(PROBE_CLUSTER),
        .auth_nonce = rp_view_text(RP_PROBE_NONCE),
        .auth_timestamp = now_unix_s,
        .auth_hmac = rp_view_text(RP_PROBE_NONCE),
        .raft_id = 11,
    };
    return rp_message_encode(rp_release_traits(RP_RELEASE_CURRENT), &message, frame_out);
}

bool rp_probe_is_from_replisim(const struct rp_message *answer)
{
    return answer->type == RP_MSG_JOIN_RESPONSE && !answer->as.join_response.is_success &&
           rp_view_is(answer->as.join_response.error, RP_PROBE_MARKER);
}

bool rp_probe_is_request(const struct rp_join_request *request)
{
    return rp_view_is(request->cluster_name, PROBE_CLUSTER);
}
