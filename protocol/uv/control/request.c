#include "protocol/uv/control/request.h"

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/registration/partition.h"
#include "protocol/wire/json.h"
#include "protocol/wire/path.h"

#define POLL_NS          (2 * RP_NS_PER_MS)
#define APPLY_TIMEOUT_NS (3 * RP_NS_PER_S)
#define NAME_BYTES_MAX   255u

static void on_flushed(struct rp_flush_request *file, int error)
{
    struct real_request *request = file->context;
    request->done(request, error);
}

/* Polls until this node has applied the deletion. */
static void await_deletion(void *context)
{
    struct real_request *request = context;
    const struct rp_clock_port *clock = &request->ports->clock;
    const struct rp_manifest *manifest = rp_node_manifest(request->node);
    const uint64_t id = request->file.request_id;
    const rp_time_ns now_ns = clock->now_ns(clock->state);
    if (id != 0 ? rp_manifest_has_request(manifest, id)
                : rp_manifest_file(manifest, request->file.path) == NULL) {
        request->done(request, request->has_found_file ? 0 : RP_ERR_NOT_FOUND);
    } else if (now_ns - request->proposed_ns >= APPLY_TIMEOUT_NS) {
        request->done(request, RP_ERR_TIMEOUT);
    } else {
        clock->arm(clock->state, &request->timer, now_ns + POLL_NS);
    }
}

static void on_proposed(struct rp_node_proposal *proposal, int error)
{
    struct real_request *request = proposal->context;
    if (error != 0) {
        request->done(request, error == RP_ERR_NO_LEADER ? error : RP_ERR_TIMEOUT);
        return;
    }
    request->proposed_ns = request->ports->clock.now_ns(request->ports->clock.state);
    await_deletion(request);
}

/* Proposes the deletion. If no file was found, it still enters the Raft log, with the invalid path ":", so that its
 * request id is recorded. Otherwise a retry could delete a file that was created later. */
static void propose_deletion(struct real_request *request)
{
    const struct rp_batch_operation deletion = {
        .type = RP_CMD_DELETE_FILE,
        .delete_path = request->has_found_file ? request->file.path : rp_view_text(":"),
        .delete_reason = rp_view_text("request"),
        .delete_request_id = request->file.request_id,
    };
    struct rp_buffer command;
    rp_buffer_init(&command, request->ports->alloc, RP_FRAME_LENGTH_MAX);
    /* Only a batch carries a request id, and the first releases know no batches. */
    int error =
        request->file.request_id == 0 && request->has_found_file
            ? rp_command_encode_delete(&command, deletion.delete_path, deletion.delete_reason)
            : rp_command_encode_batch(&command, &deletion, 1);
    if (error == 0) {
        rp_node_propose(request->node, &request->proposal, rp_buffer_view(&command));
    } else {
        request->done(request, error);
    }
    rp_buffer_clear(&command);
}

static void on_admitted(struct rp_signed_request *admission, int error)
{
    struct real_request *request = admission->context;
    if (error != 0) {
        request->done(request, error);
        return;
    }
    request->has_found_file =
        rp_manifest_file(rp_node_manifest(request->node), request->file.path) != NULL;
    if (request->is_delete) {
        propose_deletion(request);
    } else {
        rp_node_flush(request->node, &request->file);
    }
}

void real_request_run(struct real_request *request, struct rp_node *node,
                      const struct rp_ports *ports, const struct rp_traits *traits)
{
    request->node = node;
    request->ports = ports;
    request->timer = (struct rp_timer){.fire = await_deletion, .context = request};
    request->proposal = (struct rp_node_proposal){.done = on_proposed, .context = request};
    request->file.done = on_flushed;
    request->file.context = request;
    if (traits->deletion_memory == RP_DELETIONS_FORGOTTEN) {
        request->file.request_id = 0;
    }
    request->admission = (struct rp_signed_request){
        .done = on_admitted,
        .context = request,
        .path = request->file.path,
        .request_id = request->file.request_id,
        .is_delete = request->is_delete,
        .skips_barrier = request->skips_barrier,
    };
    rp_node_admit_request(node, &request->admission);
}

const char *real_request_check_path(struct rp_view path)
{
    struct rp_partition partition;
    if (!rp_utf8_is_valid(path)) {
        return "a name is not valid UTF-8";
    }
    for (size_t at = 0, name_bytes = 0; at < path.length_bytes; at += 1) {
        const uint8_t byte = path.bytes[at];
        name_bytes = byte == '/' ? 0 : name_bytes + 1;
        if (name_bytes == 1 && (byte == '.' || byte == '_')) {
            return "a name must not begin with a dot or an underscore";
        }
        if (byte == ':') {
            return "a name must not contain a colon";
        }
        if (name_bytes > NAME_BYTES_MAX) {
            return "the path is too long: a name may have at most 255 bytes";
        }
    }
    if (rp_path_admit(rp_release_traits(RP_RELEASE_CURRENT), path) == RP_PATH_TRAVERSAL) {
        return "a name must not contain .. between backslashes";
    }
    if (rp_path_admit(rp_release_traits(RP_RELEASE_CURRENT), path) != RP_PATH_OK ||
        !rp_partition_parse_path(path, &partition)) {
        return "expected database/measurement/year/month/day/hour/name.parquet, with a name that "
               "ends in .parquet in lower case";
    }
    return NULL;
}
