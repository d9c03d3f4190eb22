#include "protocol/uv/control/request.h"

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/registration/partition.h"
#include "protocol/wire/path.h"

#define POLL_NS  (2 * RP_NS_PER_MS)
#define LIMIT_NS (3 * RP_NS_PER_S)
/* A new file waits this long for the barrier. A deletion waits this long for a file that is not in the manifest,
 * since another writer may be registering it. */
#define NEW_FILE_NS    RP_NS_PER_S
#define NAME_BYTES_MAX 255u

static void advance_request(void *context);

static void schedule_next_poll(struct real_request *request)
{
    const struct rp_clock_port *clock = &request->ports->clock;
    clock->arm(clock->state, &request->timer, clock->now_ns(clock->state) + POLL_NS);
}

static void on_flushed(struct rp_flush_request *file, int error)
{
    struct real_request *request = file->context;
    request->done(request, error);
}

static void on_proposed(struct rp_node_proposal *proposal, int error)
{
    struct real_request *request = proposal->context;
    if (error != 0) {
        request->done(request, error == RP_ERR_NO_LEADER ? error : RP_ERR_TIMEOUT);
        return;
    }
    request->is_proposed = true;
    request->begun_ns = request->ports->clock.now_ns(request->ports->clock.state);
    advance_request(request);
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
    int error = rp_command_encode_batch(&command, &deletion, 1);
    if (error == 0) {
        rp_node_propose(request->node, &request->proposal, rp_buffer_view(&command));
    } else {
        request->done(request, error);
    }
    rp_buffer_clear(&command);
}

static void start_flush_or_deletion(struct real_request *request)
{
    request->has_found_file =
        rp_manifest_file(rp_node_manifest(request->node), request->file.path) != NULL;
    if (request->is_delete) {
        propose_deletion(request);
    } else {
        rp_node_flush(request->node, &request->file);
    }
}

static void on_read_barrier_done(struct rp_consensus_request *barrier, int error)
{
    struct real_request *request = barrier->context;
    request->is_current = error == 0;
    if (error == 0) {
        advance_request(request);
    } else {
        schedule_next_poll(request);
    }
}

static void advance_request(void *context)
{
    struct real_request *request = context;
    const struct rp_consensus_port *consensus = &request->ports->consensus;
    const struct rp_manifest *manifest = rp_node_manifest(request->node);
    const uint64_t id = request->file.request_id;
    const rp_time_ns waited_ns =
        request->ports->clock.now_ns(request->ports->clock.state) - request->begun_ns;
    const bool is_registered = rp_manifest_file(manifest, request->file.path) != NULL;
    /* Wait for an earlier flush of this path. Replacing that flush would keep its request id out of the Raft log. */
    const bool is_idle =
        !request->is_proposed && !rp_node_is_flushing(request->node, request->file.path);
    const bool is_new_file =
        !request->is_delete && is_idle && !is_registered && !request->stat.stat.is_present;
    const bool is_awaited = request->is_delete && !is_registered && waited_ns < NEW_FILE_NS;
    const bool has_leader = consensus->status(consensus->state).has_leader;
    const rp_time_ns new_file_ns = request->skips_barrier ? 0 : NEW_FILE_NS;
    const rp_time_ns limit_ns = is_new_file ? new_file_ns : LIMIT_NS;

    if (id != 0 ? rp_manifest_has_request(manifest, id) : request->is_proposed && !is_registered) {
        int outcome = request->has_found_file ? 0 : RP_ERR_NOT_FOUND;
        request->done(request, request->is_proposed ? outcome : RP_ERR_OVERTAKEN);
    } else if (!request->is_current && has_leader && waited_ns < limit_ns) {
        consensus->read_index(consensus->state, &request->barrier, request->begun_ns + limit_ns);
    } else if (is_new_file || (request->is_current && is_idle && !is_awaited)) {
        start_flush_or_deletion(request);
    } else if (waited_ns >= LIMIT_NS) {
        request->done(request, request->is_current ? RP_ERR_TIMEOUT : RP_ERR_NO_LEADER);
    } else {
        schedule_next_poll(request);
    }
}

/* The manifest of a node that has just started may lack files that are on its disk. */
static void on_stat(struct rp_store_request *stat, int error)
{
    stat->stat.is_present = stat->stat.is_present || error != 0;
    advance_request(stat->context);
}

void real_request_run(struct real_request *request, struct rp_node *node,
                      const struct rp_ports *ports, const struct rp_traits *traits)
{
    request->node = node;
    request->ports = ports;
    request->begun_ns = ports->clock.now_ns(ports->clock.state);
    request->timer = (struct rp_timer){.fire = advance_request, .context = request};
    request->stat = (struct rp_store_request){.done = on_stat, .context = request};
    request->barrier =
        (struct rp_consensus_request){.done = on_read_barrier_done, .context = request};
    request->proposal = (struct rp_node_proposal){.done = on_proposed, .context = request};
    request->file.done = on_flushed;
    request->file.context = request;
    if (traits->deletion_memory == RP_DELETIONS_FORGOTTEN) {
        request->file.request_id = 0;
    }
    if (request->is_delete) {
        advance_request(request);
    } else if (request->file.request_id == 0) {
        start_flush_or_deletion(request);
    } else {
        ports->store.stat(ports->store.state, &request->stat, request->file.path);
    }
}

const char *real_request_check_path(struct rp_view path)
{
    struct rp_partition partition;
    if (!rp_path_is_utf8(path)) {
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
            return "the path is too long: a name may have 255 bytes";
        }
    }
    if (rp_path_admit(rp_release_traits(RP_RELEASE_CURRENT), path) == RP_PATH_TRAVERSAL) {
        return "a name must not have two dots as a part between backslashes";
    }
    if (rp_path_admit(rp_release_traits(RP_RELEASE_CURRENT), path) != RP_PATH_OK ||
        !rp_partition_parse_path(path, &partition)) {
        return "expected database/measurement/year/month/day/hour/name.parquet, with a name that "
               "ends in .parquet in lower case";
    }
    return NULL;
}
