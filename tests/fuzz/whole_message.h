/* Builds fully signed messages (wire.md 8.9) from the fuzz input, and computes their signed bytes
 * with a second, simple implementation. */
#ifndef REPLISIM_TESTS_FUZZ_WHOLE_MESSAGE_H
#define REPLISIM_TESTS_FUZZ_WHOLE_MESSAGE_H

#include <inttypes.h>
#include <stdio.h>

#include "protocol/base/buffer.h"
#include "protocol/wire/auth.h"
#include "tests/fuzz/input.h"

static inline bool is_whole(const struct rp_traits *traits, enum rp_auth_kind kind)
{
    return traits->mac_scope == RP_MAC_SIGNS_MESSAGE &&
           (kind == RP_AUTH_JOIN || kind == RP_AUTH_HEARTBEAT || kind == RP_AUTH_LEAVE ||
            kind == RP_AUTH_ANSWER);
}

/* Builds a message from the fuzz input. `node` is the storage for the single node that a join response lists. */
static inline struct rp_message take_whole(struct fuzz_input *input, enum rp_auth_kind kind,
                                           struct rp_node_info *node)
{
    static const enum rp_message_type ANSWERS[] = {RP_MSG_JOIN_RESPONSE, RP_MSG_LEADER_INFO,
                                                   RP_MSG_FORWARD_APPLY_ACK};
    struct rp_message message;
    memset(&message, 0, sizeof message);
    message.type = kind == RP_AUTH_JOIN        ? RP_MSG_JOIN_REQUEST
                   : kind == RP_AUTH_HEARTBEAT ? RP_MSG_HEARTBEAT
                   : kind == RP_AUTH_LEAVE     ? RP_MSG_LEAVE_NOTIFY
                                               : ANSWERS[fuzz_below(input, 3)];
    if (message.type == RP_MSG_JOIN_REQUEST) {
        message.as.join_request.role = fuzz_view(input, 16);
        message.as.join_request.coord_addr = fuzz_view(input, 16);
        message.as.join_request.core_count = fuzz_integer(input);
    } else if (message.type == RP_MSG_HEARTBEAT) {
        message.as.heartbeat.state = fuzz_view(input, 16);
        message.as.heartbeat.is_leader = fuzz_flag(input);
        message.as.heartbeat.timestamp.unix_s = (int64_t)fuzz_byte(input) - 128;
    } else if (message.type == RP_MSG_LEAVE_NOTIFY) {
        message.as.leave_notify.reason = fuzz_view(input, 16);
    } else if (message.type == RP_MSG_JOIN_RESPONSE) {
        node->id = fuzz_view(input, 16);
        node->core_count = fuzz_integer(input);
        message.as.join_response.error = fuzz_view(input, 16);
        message.as.join_response.nodes = node;
        message.as.join_response.node_count = fuzz_below(input, 2);
    } else if (message.type == RP_MSG_LEADER_INFO) {
        message.as.leader_info.leader_id = fuzz_view(input, 16);
    } else {
        message.as.forward_apply_ack.code = fuzz_view(input, 16);
    }
    return message;
}

static inline void append_length_prefixed_view(struct rp_buffer *out, struct rp_view view)
{
    char length[32];
    (void)snprintf(length, sizeof length, "%zu:", view.length_bytes);
    RP_ASSERT(rp_buffer_append_text(out, length) == 0 && rp_buffer_append(out, view) == 0);
}

static inline void append_length_prefixed_int(struct rp_buffer *out, int64_t number)
{
    char text[32];
    (void)snprintf(text, sizeof text, "%" PRId64, number);
    append_length_prefixed_view(out, rp_view_text(text));
}

/* Appends the bytes that the message's MAC covers. Fields that the fuzz input does not set are empty: "0:". */
static inline void join_whole(struct rp_buffer *out, const struct rp_auth_tuple *tuple)
{
    const struct rp_message *message = tuple->message;
    static const char *const LABELS[] = {
        [RP_MSG_JOIN_REQUEST] = "4:join",        [RP_MSG_JOIN_RESPONSE] = "9:join-resp",
        [RP_MSG_LEADER_INFO] = "11:leader-info", [RP_MSG_HEARTBEAT] = "9:heartbeat",
        [RP_MSG_LEAVE_NOTIFY] = "5:leave",       [RP_MSG_FORWARD_APPLY_ACK] = "11:forward-ack",
    };
    RP_ASSERT(rp_buffer_append_text(out, LABELS[message->type]) == 0);
    append_length_prefixed_view(out, tuple->nonce);
    switch (message->type) {
    case RP_MSG_JOIN_REQUEST:
        append_length_prefixed_view(out, tuple->node_id);
        RP_ASSERT(rp_buffer_append_text(out, "0:") == 0);
        append_length_prefixed_view(out, message->as.join_request.role);
        append_length_prefixed_view(out, tuple->cluster);
        RP_ASSERT(rp_buffer_append_text(out, "0:0:") == 0);
        append_length_prefixed_view(out, message->as.join_request.coord_addr);
        RP_ASSERT(rp_buffer_append_text(out, "0:") == 0);
        append_length_prefixed_int(out, message->as.join_request.core_count);
        break;
    case RP_MSG_HEARTBEAT:
        append_length_prefixed_view(out, tuple->node_id);
        append_length_prefixed_view(out, tuple->cluster);
        append_length_prefixed_view(out, message->as.heartbeat.state);
        append_length_prefixed_view(
            out, rp_view_text(message->as.heartbeat.is_leader ? "true" : "false"));
        append_length_prefixed_int(out, message->as.heartbeat.timestamp.unix_s * 1000000000);
        break;
    case RP_MSG_LEAVE_NOTIFY:
        append_length_prefixed_view(out, tuple->node_id);
        append_length_prefixed_view(out, tuple->cluster);
        append_length_prefixed_view(out, message->as.leave_notify.reason);
        break;
    case RP_MSG_JOIN_RESPONSE:
        RP_ASSERT(rp_buffer_append_text(out, "5:false0:0:0:") == 0);
        append_length_prefixed_view(out, message->as.join_response.error);
        append_length_prefixed_int(out, (int64_t)message->as.join_response.node_count);
        if (message->as.join_response.node_count == 1) {
            append_length_prefixed_view(out, message->as.join_response.nodes[0].id);
            RP_ASSERT(rp_buffer_append_text(out, "0:0:0:0:0:0:") == 0);
            append_length_prefixed_int(out, message->as.join_response.nodes[0].core_count);
        }
        break;
    case RP_MSG_LEADER_INFO:
        append_length_prefixed_view(out, message->as.leader_info.leader_id);
        RP_ASSERT(rp_buffer_append_text(out, "0:0:") == 0);
        break;
    default:
        RP_ASSERT(rp_buffer_append_text(out, "0:") == 0);
        append_length_prefixed_view(out, message->as.forward_apply_ack.code);
        RP_ASSERT(rp_buffer_append_text(out, "0:") == 0);
        break;
    }
    append_length_prefixed_int(out, tuple->timestamp);
}

#endif
