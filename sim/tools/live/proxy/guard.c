/* Keeps processes from learning any address but the proxy's. Attackers and corrupting links can put any text into the
 * messages that carry addresses, and a process might dial it. Such a text is treated as a simulated address. */
#include "protocol/limits.h"
#include "protocol/manifest/command_decode.h"
#include "protocol/uv/ports/address.h"
#include "protocol/wire/message.h"
#include "sim/tools/live/proxy/proxy_internal.h"

enum verdict { UNCHANGED, TRANSLATED, UNTRANSLATABLE };

/* Returns true if the address has changed. */
static bool translate(struct live_proxy *proxy, struct rp_view *address)
{
    const struct rp_view before = *address;
    *address = rp_view_text(live_proxy_translate(proxy, before));
    return !rp_view_equal(before, *address);
}

/* Processes advertise their HTTP API without the proxy, so such an address may stay if it is local. */
static bool translate_api(struct live_proxy *proxy, struct rp_view *address)
{
    struct real_address parsed;
    const bool is_local = real_address_parse(*address, &parsed) == 0 && parsed.is_numeric &&
                          (parsed.host[0] == '\0' || strcmp(parsed.host, "0.0.0.0") == 0 ||
                           strncmp(parsed.host, "127.", 4) == 0);
    return !is_local && translate(proxy, address);
}

/* `api` may be NULL. */
static bool translate_node(struct live_proxy *proxy, struct rp_view *peer, struct rp_view *raft,
                           struct rp_view *api)
{
    bool has_changed = translate(proxy, peer);
    has_changed |= translate(proxy, raft);
    return (api != NULL && translate_api(proxy, api)) || has_changed;
}

static bool has_foreign_address(struct live_proxy *proxy, struct rp_view command_json)
{
    const struct rp_command *command;
    sim_must_succeed(rp_command_decode(sim_libc_alloc(), 1, command_json, &command));
    struct rp_node_record node =
        command->node == NULL ? (struct rp_node_record){0} : *command->node;
    const bool is_foreign =
        translate_node(proxy, &node.address, &node.raft_address, &node.api_address);
    rp_command_release(command);
    return is_foreign;
}

static enum verdict translate_message(struct live_proxy *proxy, struct rp_message *message)
{
    struct rp_join_request *join = &message->as.join_request;
    struct rp_join_response *response = &message->as.join_response;
    struct rp_leader_info *leader = &message->as.leader_info;
    bool has_changed = false;
    switch (message->type) {
    case RP_MSG_JOIN_REQUEST:
        has_changed = translate_node(proxy, &join->coord_addr, &join->raft_addr, &join->api_addr);
        break;
    case RP_MSG_JOIN_RESPONSE:
        has_changed = translate_node(proxy, &response->leader_addr, &response->raft_leader, NULL);
        for (size_t index = 0; index < response->node_count; index += 1) {
            struct rp_node_info *node = &response->nodes[index];
            has_changed |=
                translate_node(proxy, &node->coord_addr, &node->raft_addr, &node->api_addr);
        }
        break;
    case RP_MSG_LEADER_INFO:
        has_changed =
            translate_node(proxy, &leader->leader_coord_addr, &leader->leader_raft_addr, NULL);
        break;
    case RP_MSG_FORWARD_APPLY: /* A translation would invalidate the MAC of the command. */
        return has_foreign_address(proxy, message->as.forward_apply.command_json.view)
                   ? UNTRANSLATABLE
                   : UNCHANGED;
    default: break;
    }
    return has_changed ? TRANSLATED : UNCHANGED;
}

/* Writes the new frame to `translated` if the verdict is TRANSLATED. */
static enum verdict translate_frame(struct proxy_process *process, const struct rp_frame *frame,
                                    struct rp_buffer *translated)
{
    const struct rp_traits *traits = rp_release_traits(sim_pod_release(process->pod));
    struct rp_arena arena;
    struct rp_message message;
    rp_arena_init(&arena, sim_libc_alloc());
    enum verdict verdict = UNCHANGED;
    if (rp_message_decode(traits, frame->type, frame->payload, &arena, &message) == 0) {
        verdict = translate_message(process->proxy, &message);
    }
    if (verdict == TRANSLATED && rp_message_encode(traits, &message, translated) != 0) {
        verdict = UNTRANSLATABLE;
    }
    rp_arena_clear(&arena);
    return verdict;
}

/* `bytes` complete the frame. It can be replaced only if none of it has been delivered yet. */
static bool pass_frame(struct proxy_guard *guard, struct proxy_process *process,
                       const struct rp_frame *frame, struct rp_view bytes,
                       struct sim_builder *output)
{
    struct rp_buffer translated;
    rp_buffer_init(&translated, sim_libc_alloc(), RP_FRAME_LENGTH_MAX);
    const enum verdict verdict = translate_frame(process, frame, &translated);
    const bool is_safe = verdict == UNCHANGED || (verdict == TRANSLATED && !guard->is_within_frame);
    if (is_safe) {
        sim_builder_append(output, verdict == UNCHANGED ? bytes : rp_buffer_view(&translated));
    } else {
        proxy_fail(process->proxy, "translate a forged address in a command or in a split message",
                   rp_message_type_name(frame->type));
    }
    rp_buffer_clear(&translated);
    guard->is_off = guard->is_dialer && frame->type == RP_MSG_FETCH_FILE_ACK;
    guard->is_within_frame = false;
    return is_safe;
}

bool proxy_guard_pass(struct proxy_guard *guard, struct proxy_process *process,
                      struct rp_view input, struct sim_builder *output)
{
    while (!guard->is_off && input.length_bytes > 0) {
        struct rp_view rest = input;
        struct rp_frame frame;
        bool is_out_of_memory;
        const enum rp_frame_progress progress =
            rp_frame_reader_take(&guard->reader, &rest, &frame, &is_out_of_memory);
        sim_must_succeed(is_out_of_memory ? RP_ERR_NOMEM : 0);
        if (progress != RP_FRAME_READY) {
            /* An invalid length makes the process close the connection, unless it begins a TLS record. */
            guard->is_off = progress == RP_FRAME_FAILED;
            guard->is_within_frame = true;
            break;
        }
        const struct rp_view bytes =
            rp_view_make(input.bytes, input.length_bytes - rest.length_bytes);
        if (!pass_frame(guard, process, &frame, bytes, output)) {
            return false;
        }
        input = rest;
    }
    sim_builder_append(output, input);
    return true;
}
