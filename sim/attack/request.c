#include "sim/attack/request.h"

#include "protocol/manifest/command.h"
#include "protocol/membership/alias.h"
#include "sim/base/memory.h"
#include "sim/cluster/world_state.h"

#define FRAME_BYTES_MAX (RP_FRAME_LENGTH_MAX + 4)

#define ROWS(table) (sizeof(table) / sizeof(table)[0])
/* Makes a view of a string literal that may contain NUL. */
#define TEXT(literal)                                                                              \
    {                                                                                              \
        (const uint8_t *)(literal), sizeof(literal) - 1                                            \
    }

static size_t random_below(struct sim_attack_request *request, size_t bound)
{
    return (size_t)sim_rng_below(&request->attacker->rng, bound);
}

static const struct rp_traits *target_release_traits(const struct sim_attack_request *request)
{
    return rp_release_traits(sim_pod_release(request->target));
}

/* Returns a random node of the target's cluster, possibly one that is gone. */
static struct sim_pod *random_pod(struct sim_attack_request *request)
{
    struct sim_world *world = request->target->world;
    return world->pods[random_below(request, world->pod_count)];
}

void sim_request_init(struct sim_attack_request *request, struct sim_attacker *attacker,
                      struct sim_pod *target)
{
    *request = (struct sim_attack_request){.attacker = attacker, .target = target};
    rp_buffer_init(&request->frame, &attacker->world->held.alloc, FRAME_BYTES_MAX);
    rp_buffer_init(&request->text, &attacker->world->held.alloc, FRAME_BYTES_MAX);
}

void sim_request_clear(struct sim_attack_request *request)
{
    rp_buffer_clear(&request->frame);
    rp_buffer_clear(&request->text);
}

/* ---- Authentication -------------------------------------------------------------------------- */

/* Returns true if this flaw makes every release refuse the request before it reads its content. */
static bool is_refused_by_every_release(enum sim_request_flaw flaw)
{
    return flaw < SIM_FLAW_FOR_ANOTHER;
}

static void sign_and_encode_request(struct sim_attack_request *request, enum sim_request_flaw flaw,
                                    struct rp_message *message)
{
    struct sim_pod *member = request->attacker->member;
    struct sim_attacker_signer signer = {0};
    struct sim_request_builder builder = {
        .choices = &request->attacker->rng,
        .addressee = sim_pod_goes_by(request->target),
        .timestamp_unix_s = sim_pod_wall_s(member != NULL ? member : request->target),
    };
    if (member != NULL) {
        sim_attacker_signer_init(&signer, request->attacker, request->target);
        builder.signer = &signer.base;
    }
    sim_request_authenticate(&builder, flaw, message);
    sim_signer_clear(&signer.base);
    rp_buffer_reset(&request->frame);
    /* Encode in the format of release `current`, even if the target's release does not know the type or some keys. */
    sim_must_succeed(
        rp_message_encode(rp_release_traits(RP_RELEASE_CURRENT), message, &request->frame));
}

/* Picks the sender id. An attacker that is a cluster member uses its own id in half of its requests. */
static struct rp_view random_sender_id(struct sim_attack_request *request)
{
    size_t choice = random_below(request, 8);
    if (choice == 0) {
        return rp_view_text(SIM_NO_NODE);
    }
    struct sim_pod *member = request->attacker->member;
    return sim_pod_goes_by(member != NULL && choice >= 4 ? member : random_pod(request));
}

/* ---- Paths and offsets of fetches ------------------------------------------------------------ */

#define LISTED_MAX 64

/* Returns a random registered file, or NULL if there is none. */
static const struct sim_truth_file *random_registered_file(struct sim_attack_request *request)
{
    struct sim_truth *truth = request->target->world->truth;
    const struct sim_truth_file *file = NULL;
    size_t count = sim_truth_registered_count(truth),
           place = sim_truth_place(truth, rp_view_text(""));
    for (size_t left = count == 0 ? 0 : 1 + random_below(request, count); left > 0; left -= 1) {
        file = sim_truth_registered(truth, &place);
    }
    return file;
}

/* Returns the path of a random file that is on the target's disk but not registered. Looks at up to LISTED_MAX files,
 * starting at random either at the first path or at `near`. */
static struct rp_view random_unregistered_path(struct sim_attack_request *request,
                                               struct rp_view near)
{
    struct rp_view paths[LISTED_MAX];
    struct rp_view cursor = random_below(request, 2) == 0 ? near : rp_view_text("");
    struct rp_view chosen = rp_view_text(SIM_NO_FILE);
    size_t listed_count = sim_pod_files(request->target, cursor, paths, LISTED_MAX);
    size_t count = 0;
    for (size_t row = 0; row < listed_count; row += 1) {
        const struct sim_truth_file *file =
            sim_truth_file(request->target->world->truth, paths[row]);
        if (file == NULL || !file->is_registered) {
            count += 1;
            chosen = random_below(request, count) == 0 ? paths[row] : chosen;
        }
    }
    return chosen;
}

static bool is_offset_within_file(int64_t offset, int64_t size_bytes)
{
    return offset == 0 || (offset > 0 && offset < size_bytes);
}

static int64_t random_boundary_offset(struct sim_attack_request *request, int64_t size_bytes,
                                      bool is_refused)
{
    /* A registered file size is untrusted, and may be negative or huge. */
    int64_t size = size_bytes > 0 && size_bytes < INT64_MAX ? size_bytes : 0;
    int64_t offset = sim_request_draw_offset(&request->attacker->rng, size);
    return is_refused && is_offset_within_file(offset, size) ? -1 : offset;
}

/* Picks at random what `fetch` asks for: a registered file at a boundary offset, a different spelling of its path, an
 * unregistered file on the target's disk, or a file that does not exist. `fetch` borrows from `request->text`.
 * Returns true if a node that has the file must serve it, and always false if `is_refused` is set. */
static bool choose_fetch_path_and_offset(struct sim_attack_request *request, bool is_refused,
                                         struct rp_fetch_file *fetch)
{
    const struct sim_truth_file *file = random_registered_file(request);
    struct rp_view path = file != NULL ? file->path : rp_view_text(SIM_NO_FILE);
    bool is_servable = false;
    rp_buffer_reset(&request->text);
    switch (random_below(request, 6)) {
    case 0:
        sim_must_succeed(rp_buffer_append(&request->text, random_unregistered_path(request, path)));
        break;
    case 1: sim_request_append_invalid_path(&request->attacker->rng, &request->text); break;
    case 2:
    case 3: sim_request_append_path_variant(&request->attacker->rng, path, &request->text); break;
    default: {
        int64_t size_bytes = file != NULL ? file->size_bytes : 0;
        sim_must_succeed(rp_buffer_append(&request->text, path));
        fetch->byte_offset = random_boundary_offset(request, size_bytes, is_refused);
        is_servable = file != NULL && is_offset_within_file(fetch->byte_offset, size_bytes);
    }
    }
    fetch->path = rp_buffer_view(&request->text);
    return is_servable;
}

/* ---- Forwarded commands ---------------------------------------------------------------------- */

#define ANY_SHA256 "5555555555555555555555555555555555555555555555555555555555555555"

/* Encodes a random command that changes a node. The target must refuse it: only a leader may propose such commands
 * (behaviour.md 3). */
static int encode_random_node_command(struct sim_attack_request *request)
{
    static const enum rp_command_type types[] = {RP_CMD_ADD_NODE,        RP_CMD_REMOVE_NODE,
                                                 RP_CMD_UPDATE_NODE,     RP_CMD_UPDATE_NODE_STATE,
                                                 RP_CMD_PROMOTE_WRITER,  RP_CMD_DEMOTE_WRITER,
                                                 RP_CMD_ASSIGN_COMPACTOR};
    enum rp_command_type type = types[random_below(request, ROWS(types))];
    struct rp_view id = sim_pod_goes_by(random_pod(request));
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

static struct rp_file_record make_fake_file_record(const struct sim_attack_request *request,
                                                   struct rp_view path, struct rp_view origin)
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

/* Encodes a command that registers or updates the file, either alone or batched before or after a valid operation. */
static int encode_register_or_update(struct sim_attack_request *request, struct rp_view sender,
                                     const struct rp_file_record *file)
{
    const struct rp_file_record good =
        make_fake_file_record(request, rp_view_text("db/cpu/beside-a-bad-one.parquet"), sender);
    enum rp_command_type type =
        random_below(request, 2) == 0 ? RP_CMD_REGISTER_FILE : RP_CMD_UPDATE_FILE;
    struct rp_batch_operation operations[] = {{.type = RP_CMD_REGISTER_FILE, .file = &good},
                                              {.type = RP_CMD_REGISTER_FILE, .file = &good}};
    size_t place = random_below(request, ROWS(operations) + 1);
    if (place == ROWS(operations)) {
        return rp_command_encode_register(&request->text, type, file);
    }
    operations[place] = (struct rp_batch_operation){.type = type, .file = file};
    return rp_command_encode_batch(&request->text, operations, ROWS(operations));
}

/* Encodes a command with an invalid file path. Every release that accepts forwarded commands refuses it (behaviour.md
 * 1.4). */
static int encode_command_with_bad_path(struct sim_attack_request *request, struct rp_view sender)
{
    static const struct rp_view paths[] = {
        TEXT(""),
        TEXT("/db/cpu/a.parquet"),
        TEXT("../db/a.parquet"),
        TEXT("db/../../a.parquet"),
        TEXT("db/..\\a.parquet"),
        TEXT("db/cpu\\..\\a.parquet"),
        TEXT("s3://db/a.parquet"),
        TEXT("file:/db/a.parquet"),
        TEXT("db/cpu/a.parquet\0/../../x"),
    };
    const struct rp_file_record file =
        make_fake_file_record(request, paths[random_below(request, ROWS(paths))], sender);
    return encode_register_or_update(request, sender, &file);
}

/* Encodes a file command whose origin node is not the sender: it is another node, an unknown node, or a name with the
 * same prefix as the sender's. */
static int encode_file_with_wrong_origin(struct sim_attack_request *request, struct rp_view sender)
{
    char longer[RP_ALIAS_BYTES_MAX + 2];
    (void)snprintf(longer, sizeof longer, "%.*s0", (int)sender.length_bytes, sender.bytes);
    struct rp_view other = sim_pod_id(random_pod(request));
    bool is_sender = rp_view_equal(sender, other) || rp_alias_is_of(sender, other);
    const struct rp_view origins[] = {
        is_sender ? rp_view_text("") : other,
        rp_view_text(""),
        rp_view_text(longer),
        rp_view_make(sender.bytes, sender.length_bytes - 1),
    };
    const struct rp_file_record file =
        make_fake_file_record(request, rp_view_text("db/cpu/in-another-name.parquet"),
                              origins[random_below(request, ROWS(origins))]);
    return encode_register_or_update(request, sender, &file);
}

static int encode_malformed_command(struct sim_attack_request *request)
{
    static const char *const commands[] = {
        "",
        "{\"type\":",
        "{\"type\":0}",
        "{\"type\":39}",  /* becomes type 7 if a parser truncates it to five bits */
        "{\"type\":263}", /* becomes type 7 if a parser truncates it to a byte */
        "{\"type\":8,\"payload\":\"W10=\"}",
        "{\"type\":10,\"payload\":\"eyJvcHMiOlt7InR5cGUiOjJ9XX0=\"}", /* {"ops":[{"type":2}]} */
    };
    return rp_buffer_append_text(&request->text, commands[random_below(request, ROWS(commands))]);
}

/* Encodes a random command that the node must refuse. */
static int encode_random_invalid_command(struct sim_attack_request *request, struct rp_view sender)
{
    bool is_origin_judged =
        target_release_traits(request)->forward_origin == RP_FORWARD_ORIGIN_SENDER;
    switch (random_below(request, is_origin_judged ? 4 : 3)) {
    case 0: return encode_random_node_command(request);
    case 1: return encode_command_with_bad_path(request, sender);
    case 2: return encode_malformed_command(request);
    default: return encode_file_with_wrong_origin(request, sender);
    }
}

/* ---- Requests by kind ------------------------------------------------------------------------- */

/* Builds a join request. A correctly signed one names a role that does not exist, so it is still refused. A join for
 * another node is forwarded to the leader. */
static void make_join(struct sim_attack_request *request, enum sim_request_flaw flaw)
{
    const struct rp_traits *traits = target_release_traits(request);
    bool is_binding = traits->join_binding == RP_JOIN_BINDING_STATEMENT;
    if (!is_refused_by_every_release(flaw) && traits->unknown_role != RP_UNKNOWN_ROLE_REFUSED) {
        flaw = SIM_FLAW_WRONG_MAC;
    }
    bool is_of_other_cluster = flaw == SIM_FLAW_WRONG_MAC && random_below(request, 2) == 0;
    struct rp_message message = {.type = RP_MSG_JOIN_REQUEST};
    message.as.join_request = (struct rp_join_request){
        .node_id = rp_view_text(SIM_NO_NODE),
        .role = rp_view_text(flaw == SIM_FLAW_FOR_ANOTHER && is_binding ? "reader" : "intruder"),
        .cluster_name =
            rp_view_text(is_of_other_cluster ? "elsewhere" : sim_pod_cluster_name(request->target)),
        .is_bound_fetch = is_binding,
    };
    sign_and_encode_request(request, flaw, &message);
}

/* Builds a heartbeat or a leave notice. One that could pass authentication names an unknown sender, so it is
 * harmless. */
static void make_heartbeat_or_leave(struct sim_attack_request *request, enum sim_request_flaw flaw,
                                    enum rp_message_type type)
{
    struct rp_message message = {.type = type};
    if (type == RP_MSG_HEARTBEAT) {
        message.as.heartbeat.state = rp_view_text("healthy");
        message.as.heartbeat.is_leaving = random_below(request, 4) == 0;
    }
    *sim_proof_fields_of(&message).node_id =
        is_refused_by_every_release(flaw) ? random_sender_id(request) : rp_view_text(SIM_NO_NODE);
    sign_and_encode_request(request, flaw, &message);
}

static void make_fetch(struct sim_attack_request *request, enum sim_request_flaw flaw,
                       bool is_refused)
{
    struct rp_message message = {.type = RP_MSG_FETCH_FILE};
    message.as.fetch_file.node_id = random_sender_id(request);
    bool is_servable = choose_fetch_path_and_offset(request, is_refused, &message.as.fetch_file);
    request->is_closed_by_node = !is_servable || is_refused_by_every_release(flaw);
    sign_and_encode_request(request, flaw, &message);
}

static void make_forwarded_command(struct sim_attack_request *request, enum sim_request_flaw flaw,
                                   bool is_idle)
{
    struct rp_message message = {.type = RP_MSG_FORWARD_APPLY};
    struct rp_forward_apply *forward = &message.as.forward_apply;
    forward->node_id = random_sender_id(request);
    rp_buffer_reset(&request->text);
    /* With `is_idle` the command is a no-op: it deletes a file that does not exist. */
    sim_must_succeed(is_idle ? rp_command_encode_delete(&request->text, rp_view_text(SIM_NO_FILE),
                                                        rp_view_text("retention"))
                             : encode_random_invalid_command(request, forward->node_id));
    forward->command_json = (struct rp_bytes){rp_buffer_view(&request->text), true};
    /* The node need not close after this request (wire.md 5.5). */
    request->is_closed_by_node = false;
    sign_and_encode_request(request, flaw, &message);
}

/* An attacker that is a cluster member authenticates half of its requests correctly. */
static enum sim_request_flaw random_auth_flaw(struct sim_attack_request *request)
{
    if (request->attacker->member == NULL) {
        return (enum sim_request_flaw)random_below(request, SIM_FLAW_FOR_ANOTHER);
    }
    return random_below(request, 2) == 0
               ? SIM_FLAW_NONE
               : (enum sim_request_flaw)random_below(request, SIM_FLAW_NONE);
}

static void make_invalid(struct sim_attack_request *request)
{
    size_t choice = random_below(request, 8);
    if (choice == 0 && request->attacker->member != NULL && request->frame.length_bytes > 0) {
        return; /* repeat the previous request */
    }
    if (choice <= 1) {
        rp_buffer_reset(&request->frame);
        request->is_closed_by_node =
            sim_request_append_bad_frame(&request->attacker->rng, &request->frame);
        return;
    }
    enum rp_message_type type = sim_request_draw_type(&request->attacker->rng);
    enum sim_request_flaw flaw = random_auth_flaw(request);
    request->is_closed_by_node = true;
    switch (type) {
    case RP_MSG_JOIN_REQUEST: make_join(request, flaw); break;
    case RP_MSG_FETCH_FILE: make_fetch(request, flaw, !is_refused_by_every_release(flaw)); break;
    case RP_MSG_FORWARD_APPLY: make_forwarded_command(request, flaw, flaw != SIM_FLAW_NONE); break;
    default: make_heartbeat_or_leave(request, flaw, type); break;
    }
}

void sim_request_build(struct sim_attack_request *request, enum sim_flood_kind kind)
{
    RP_ASSERT(kind == SIM_FLOOD_REFUSED || request->attacker->member != NULL);
    switch (kind) {
    case SIM_FLOOD_REFUSED: make_invalid(request); break;
    case SIM_FLOOD_FETCHES: make_fetch(request, SIM_FLAW_NONE, false); break;
    default: make_forwarded_command(request, SIM_FLAW_NONE, random_below(request, 8) == 0);
    }
}
