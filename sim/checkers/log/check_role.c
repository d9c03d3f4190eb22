/* Checks roles-hold. If a leader proposes a command after accepting a forwarded request and before sending any
 * answer, the command belongs to the request's sender. A command that follows the leader's own proposal belongs to
 * the leader.
 *
 * The sender is the node that the request names. A leader cannot know whether another member signed in that name
 * (wire.md 8.11), so that case is ignored here. */
#include "protocol/limits.h"
#include "protocol/manifest/command_decode.h"
#include "protocol/membership/alias.h"
#include "sim/checkers/common/checker.h"

/* State for one process. */
struct forwarded_request_state {
    /* A forwarded request was accepted, and has not been proposed or answered yet. */
    bool is_open;
    /* The leader has begun a command of its own, and has not proposed it yet. */
    bool is_own;
    rp_time_ns held_until_ns; /* until then the leader may still propose a deferred request */
    size_t sender_bytes;
    char sender[RP_ALIAS_BYTES_MAX]; /* the sender's name; large enough for any node name */
};

static bool role_may_change_manifest(struct rp_view role)
{
    return rp_view_is(role, "writer") || rp_view_is(role, "compactor") ||
           rp_view_is(role, "standalone");
}

static bool is_file_command(uint8_t type)
{
    return type == RP_CMD_REGISTER_FILE || type == RP_CMD_UPDATE_FILE ||
           type == RP_CMD_DELETE_FILE || type == RP_CMD_BATCH_FILE_OPS ||
           rp_command_is_about_staged_output(type);
}

/* Returns true if a pod with this id uses the alias, or has used it. */
static bool is_alias_of(const struct sim_checks *checks, struct rp_view alias, struct rp_view id)
{
    for (const struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        if (rp_view_equal(sim_pod_id(pod->pod), id) &&
            sim_pod_went_by(pod->pod, alias).length_bytes != 0) {
            return true;
        }
    }
    return false;
}

/* behaviour.md 1.2: a rewrite by an older release may keep the origin of the file. */
static void check_sender_is_file_origin(struct check_pod *pod, struct rp_view sender, bool is_older,
                                        const struct rp_command *command, const char *what)
{
    const bool is_origin_free =
        command->type == RP_CMD_ABORT_OUTPUT || command->type == RP_CMD_HOLD_OUTPUT;
    for (size_t row = 0; !is_origin_free && row < command->operation_count; row += 1) {
        const struct rp_command_operation *operation = &command->operations[row];
        const struct rp_file_entry *entry = operation->entry;
        if (entry == NULL || (is_older && operation->type == RP_CMD_UPDATE_FILE)) {
            continue;
        }
        if (!rp_view_equal(sender, entry->origin_node_id) &&
            !is_alias_of(pod->checks, sender, entry->origin_node_id)) {
            check_violate(pod, SIM_PROP_ROLES_HOLD, what,
                          "%.*s registers %.*s on behalf of \"%.*s\"", CHECK_TEXT(sender),
                          CHECK_TEXT(entry->path), CHECK_TEXT(entry->origin_node_id));
        }
    }
}

static void check_forwarded_command(struct check_pod *pod, struct rp_view sender,
                                    const struct rp_command *command)
{
    const struct rp_node_record *record = rp_manifest_node(check_manifest_of(pod), sender);
    check_raise_forward_proposed(pod, sender);
    if (record != NULL && !role_may_change_manifest(record->role)) {
        check_violate(pod, SIM_PROP_ROLES_HOLD, "forwarded",
                      "%.*s changes the manifest, although its role \"%.*s\" does not permit that",
                      CHECK_TEXT(sender), CHECK_TEXT(record->role));
    } else if (record == NULL && sim_pod_means(pod->pod, sender) == NULL) {
        check_violate(pod, SIM_PROP_ROLES_HOLD, "forwarded/sender",
                      "%.*s changes the manifest, although no node ever had that name",
                      CHECK_TEXT(sender));
    } else if (!is_file_command(command->type)) {
        check_violate(pod, SIM_PROP_ROLES_HOLD, "forwarded/type",
                      "%.*s forwards a command of type %u, which is not a file command",
                      CHECK_TEXT(sender), command->type);
    } else {
        check_sender_is_file_origin(pod, sender, record == NULL || !record->is_bound_fetch, command,
                                    "forwarded/origin");
    }
}

static void on_proposes(struct check_pod *pod, struct rp_view bytes)
{
    struct forwarded_request_state *forwarded = pod->process_state[CHECK_ROLE];
    bool is_own = forwarded->is_own;
    if (!forwarded->is_open && !is_own) {
        return;
    }
    forwarded->is_open = forwarded->is_own = false;
    const struct rp_command *command = NULL;
    sim_must_succeed(rp_command_decode(pod->checks->alloc, 0, bytes, &command));
    if (is_own) {
        check_sender_is_file_origin(pod, sim_pod_goes_by(pod->pod), false, command, "own/origin");
    } else if (command->type != RP_CMD_BARRIER && command->type != RP_CMD_HOLD_OUTPUT) {
        /* Any member may ask for a barrier, or report a staged copy. */
        check_forwarded_command(pod, rp_view_make(forwarded->sender, forwarded->sender_bytes),
                                command);
    }
    rp_command_release(command);
}

/* Sending a response ends the forwarded request. */
static void on_conn_sent(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes)
{
    (void)conn, (void)bytes;
    struct forwarded_request_state *forwarded = pod->process_state[CHECK_ROLE];
    forwarded->is_open = forwarded->is_own = false;
}

static void on_call_ends(struct check_pod *pod)
{
    struct forwarded_request_state *forwarded = pod->process_state[CHECK_ROLE];
    if (forwarded->is_open) {
        forwarded->held_until_ns = check_now(pod->checks) + 2 * RP_PROPOSE_TIMEOUT_NS;
    }
    forwarded->is_open = forwarded->is_own = false;
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    if (!rp_view_is(seen->code, "forward") || check_manifest_of(pod) == NULL) {
        return;
    }
    struct forwarded_request_state *forwarded = pod->process_state[CHECK_ROLE];
    size_t length_bytes = seen->peer_id.length_bytes;
    check_reached(pod, SIM_PROP_ROLES_HOLD);
    on_call_ends(pod);
    forwarded->is_open = true;
    forwarded->sender_bytes =
        length_bytes < sizeof forwarded->sender ? length_bytes : sizeof forwarded->sender;
    rp_view_copy(forwarded->sender, rp_view_make(seen->peer_id.bytes, forwarded->sender_bytes));
}

static void on_own_proposal(struct check_pod *pod, const struct rp_observation *seen)
{
    struct forwarded_request_state *forwarded = pod->process_state[CHECK_ROLE];
    on_call_ends(pod);
    forwarded->is_own = seen->value2 == 0 && check_now(pod->checks) >= forwarded->held_until_ns &&
                        check_is_current(pod);
}

const struct checker checker_role = {
    .process_bytes = sizeof(struct forwarded_request_state),
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .on[RP_SEE_PROPOSED] = on_own_proposal,
    .proposes = on_proposes,
    .call_ends = on_call_ends,
    .conn_sent = on_conn_sent,
};
