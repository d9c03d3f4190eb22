#include "protocol/wire/probe.h"

#include "protocol/base/panic.h"

#define PROBE_CLUSTER "(none: replisim only probes this node)"
#define PROBE_NODE_ID "replisim-probe"
#define LAST_STEP     3u

static bool step_sends_invalid_raft_id(unsigned step)
{
    return step != 0 && step != LAST_STEP;
}

int rp_probe_encode(unsigned step, int64_t now_unix_s, struct rp_buffer *frame_out)
{
    static const char ENDING[] = "\"raft_id\":11}";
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
    int error = rp_message_encode(rp_release_traits(RP_RELEASE_CURRENT), &message, frame_out);
    if (error == 0 && step_sends_invalid_raft_id(step)) {
        /* The encoder cannot write an invalid raft_id, so the encoded "11" is patched to "-1". */
        uint8_t *end = frame_out->bytes + frame_out->length_bytes;
        RP_ASSERT(memcmp(end - (sizeof ENDING - 1), ENDING, sizeof ENDING - 1) == 0);
        end[-3] = '-';
    }
    return error;
}

enum rp_probe_verdict rp_probe_judge(unsigned step, const struct rp_message *answer, bool is_closed)
{
    RP_ASSERT(step <= LAST_STEP);
    if (answer == NULL) {
        return is_closed && step_sends_invalid_raft_id(step) ? RP_PROBE_NEXT_STEP
                                                             : RP_PROBE_UNKNOWN;
    }
    if (step_sends_invalid_raft_id(step) || answer->type != RP_MSG_JOIN_RESPONSE ||
        answer->as.join_response.is_success) {
        return RP_PROBE_FOREIGN;
    }
    bool has_marker = rp_view_is(answer->as.join_response.error, RP_PROBE_MARKER);
    return has_marker || step == LAST_STEP ? RP_PROBE_REPLISIM : RP_PROBE_NEXT_STEP;
}

bool rp_probe_is_request(const struct rp_join_request *request)
{
    return rp_view_is(request->cluster_name, PROBE_CLUSTER);
}
