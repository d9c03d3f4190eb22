/* Draws the content of a forged forwarded command: a change to other nodes, a file in another node's name, a file
 * with an invalid path, or unreadable bytes. */
#include "protocol/manifest/command.h"
#include "protocol/membership/alias.h"
#include "sim/attack/request_internal.h"
#include "sim/base/memory.h"

#define ANY_SHA256 "5555555555555555555555555555555555555555555555555555555555555555"

/* ---- About nodes: only a leader proposes these (behaviour.md 3) -------------------------------- */

static int encode_about_node(struct sim_request *request)
{
    static const enum rp_command_type types[] = {RP_CMD_ADD_NODE,        RP_CMD_REMOVE_NODE,
                                                 RP_CMD_UPDATE_NODE,     RP_CMD_UPDATE_NODE_STATE,
                                                 RP_CMD_PROMOTE_WRITER,  RP_CMD_DEMOTE_WRITER,
                                                 RP_CMD_ASSIGN_COMPACTOR};
    enum rp_command_type type = types[request_below(request, REQUEST_ROWS(types))];
    struct rp_view id = sim_pod_goes_by(request_any_pod(request));
    const struct rp_node_record record = {.id = id, .role = rp_view_text("reader")};
    switch (type) {
    case RP_CMD_ADD_NODE:
    case RP_CMD_UPDATE_NODE: return rp_command_encode_node(&request->text, type, &record);
    case RP_CMD_REMOVE_NODE: return rp_command_encode_remove_node(&request->text, id);
    case RP_CMD_UPDATE_NODE_STATE:
        return rp_command_encode_node_state(&request->text, id, rp_view_text("dead"));
    default: return rp_command_encode_role(&request->text, type, id, rp_view_text(""));
    }
}

/* ---- About files ------------------------------------------------------------------------------ */

static struct rp_file_record file_of(const struct sim_request *request, struct rp_view path,
                                     struct rp_view origin)
{
    const struct rp_wall_time now = {.unix_s = sim_pod_wall_s(request->target)};
    return (struct rp_file_record){.path = path,
                                   .sha256 = rp_view_text(ANY_SHA256),
                                   .size_bytes = 1,
                                   .database = rp_view_text("db"),
                                   .measurement = rp_view_text("cpu"),
                                   .partition_time = now,
                                   .origin_node_id = origin,
                                   .tier = rp_view_text("hot"),
                                   .created_at = now};
}

/* Registers or updates the file, either alone or in a batch before or after a valid operation. */
static int encode_about_file(struct sim_request *request, struct rp_view sender,
                             const struct rp_file_record *file)
{
    const struct rp_file_record good =
        file_of(request, rp_view_text("db/cpu/beside-a-bad-one.parquet"), sender);
    enum rp_command_type type =
        request_below(request, 2) == 0 ? RP_CMD_REGISTER_FILE : RP_CMD_UPDATE_FILE;
    struct rp_batch_operation operations[] = {{.type = RP_CMD_REGISTER_FILE, .file = &good},
                                              {.type = RP_CMD_REGISTER_FILE, .file = &good}};
    size_t place = request_below(request, REQUEST_ROWS(operations) + 1);
    if (place == REQUEST_ROWS(operations)) {
        return rp_command_encode_register(&request->text, type, file);
    }
    operations[place] = (struct rp_batch_operation){.type = type, .file = file};
    return rp_command_encode_batch(&request->text, operations, REQUEST_ROWS(operations));
}

/* Every release that takes forwarded commands refuses these (behaviour.md 1.4). */
static int encode_bad_path(struct sim_request *request, struct rp_view sender)
{
    static const struct rp_view paths[] = {
        REQUEST_TEXT(""),
        REQUEST_TEXT("/db/cpu/a.parquet"),
        REQUEST_TEXT("../db/a.parquet"),
        REQUEST_TEXT("db/../../a.parquet"),
        REQUEST_TEXT("db/..\\a.parquet"),
        REQUEST_TEXT("db/cpu\\..\\a.parquet"),
        REQUEST_TEXT("s3://db/a.parquet"),
        REQUEST_TEXT("file:/db/a.parquet"),
        REQUEST_TEXT("db/cpu/a.parquet\0/../../x"),
    };
    const struct rp_file_record file =
        file_of(request, paths[request_below(request, REQUEST_ROWS(paths))], sender);
    return encode_about_file(request, sender, &file);
}

/* The origin is another node, an unknown node, or a name with the same prefix as the sender's. */
static int encode_foreign_file(struct sim_request *request, struct rp_view sender)
{
    char longer[RP_ALIAS_BYTES_MAX + 2];
    (void)snprintf(longer, sizeof longer, "%.*s0", (int)sender.length_bytes, sender.bytes);
    struct rp_view other = sim_pod_id(request_any_pod(request));
    bool is_sender = rp_view_equal(sender, other) || rp_alias_is_of(sender, other);
    const struct rp_view origins[] = {
        is_sender ? rp_view_text("") : other,
        rp_view_text(""),
        rp_view_text(longer),
        rp_view_make(sender.bytes, sender.length_bytes - 1),
    };
    const struct rp_file_record file =
        file_of(request, rp_view_text("db/cpu/in-another-name.parquet"),
                origins[request_below(request, REQUEST_ROWS(origins))]);
    return encode_about_file(request, sender, &file);
}

/* ---- Unreadable ------------------------------------------------------------------------------- */

static int encode_nonsense(struct sim_request *request)
{
    static const char *const commands[] = {
        "",
        "{\"type\":",
        "{\"type\":0}",
        "{\"type\":39}",  /* truncated to five bits, this is 7 */
        "{\"type\":263}", /* truncated to a byte, this is 7 */
        "{\"type\":8,\"payload\":\"W10=\"}",
        "{\"type\":10,\"payload\":\"eyJvcHMiOlt7InR5cGUiOjJ9XX0=\"}", /* {"ops":[{"type":2}]} */
    };
    return rp_buffer_append_text(&request->text,
                                 commands[request_below(request, REQUEST_ROWS(commands))]);
}

/* ---- The choice ------------------------------------------------------------------------------- */

static int encode_any(struct sim_request *request, struct rp_view sender)
{
    bool is_origin_judged = request_traits(request)->forward_origin == RP_FORWARD_ORIGIN_SENDER;
    switch (request_below(request, is_origin_judged ? 4 : 3)) {
    case 0: return encode_about_node(request);
    case 1: return encode_bad_path(request, sender);
    case 2: return encode_nonsense(request);
    default: return encode_foreign_file(request, sender);
    }
}

void request_draw_command(struct sim_request *request, struct rp_forward_apply *forward)
{
    rp_buffer_reset(&request->text);
    sim_must_succeed(encode_any(request, forward->node_id));
    forward->command_json = (struct rp_bytes){rp_buffer_view(&request->text), true};
}

void request_idle_command(struct sim_request *request, struct rp_forward_apply *forward)
{
    rp_buffer_reset(&request->text);
    sim_must_succeed(rp_command_encode_delete(&request->text, rp_view_text(REQUEST_NO_FILE),
                                              rp_view_text("retention")));
    forward->command_json = (struct rp_bytes){rp_buffer_view(&request->text), true};
}
