/* Event sequences in which a file manifest disagrees with its log, although all nodes may agree
 * with each other. */
#include "tests/sim/checkers/bad_story.h"

#define HASH "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
#define FILE_AT(path, more)                                                                        \
    "{\"file\":{\"path\":\"" path "\",\"sha256\":\"" HASH                                          \
    "\",\"created_at\":\"2026-04-11T16:00:00Z\"" more "}"

struct command {
    uint8_t type;
    const char *payload;
};

static const struct command REGISTER_A = {RP_CMD_REGISTER_FILE, FILE_AT("db/a", "") "}"};
static const struct command REGISTER_B = {RP_CMD_REGISTER_FILE, FILE_AT("db/b", "") "}"};
static const struct command DELETE_A = {RP_CMD_DELETE_FILE, "{\"path\":\"db/a\"}"};
static const struct command ADD_NODE = {RP_CMD_ADD_NODE, "{\"node\":{\"id\":\"n\"}}"};
static const struct command UNKNOWN = {99, "{}"};

static struct rp_view encode_command(struct rp_buffer *buffer, struct command command)
{
    rp_buffer_reset(buffer);
    ck_assert_int_eq(rp_command_encode_raw(buffer, command.type, rp_view_text(command.payload)), 0);
    return rp_buffer_view(buffer);
}

/* The log records one command, but the pod's manifest applies a different one. */
static void log_one_apply_another(struct sim_world *world, int pod, struct command logged,
                                  struct command done)
{
    struct rp_manifest *manifest = world->pods[pod].node.manifest;
    struct rp_observation seen = {.kind = RP_SEE_APPLIED,
                                  .value = rp_manifest_applied_index(manifest) + 1};
    struct rp_buffer in_log, in_manifest;
    rp_buffer_init(&in_log, &world->memory.alloc, 4096);
    rp_buffer_init(&in_manifest, &world->memory.alloc, 4096);
    SIM_CHECK_PORT.command(world->pods[pod].checked, seen.value, 1,
                           encode_command(&in_log, logged));
    seen.error = rp_manifest_apply(manifest, seen.value, 1, encode_command(&in_manifest, done));
    fake_see(world, pod, &seen);
    rp_buffer_clear(&in_log);
    rp_buffer_clear(&in_manifest);
}

static void log_and_apply_command(struct sim_world *world, int pod, struct command command)
{
    log_one_apply_another(world, pod, command, command);
}

/* ---- Commands --------------------------------------------------------------------------------- */

static void invalid_command_accepted(struct sim_world *world)
{
    log_one_apply_another(
        world, READER, (struct command){RP_CMD_REGISTER_FILE, FILE_AT("db//a", "") "}"}, DELETE_A);
}

static void valid_command_refused(struct sim_world *world)
{
    log_one_apply_another(world, READER, DELETE_A, UNKNOWN);
}

static void second_node_refuses_command(struct sim_world *world)
{
    log_and_apply_command(world, WRITER, DELETE_A);
    log_one_apply_another(world, READER, DELETE_A, UNKNOWN);
}

static void manifest_drops_tier_field(struct sim_world *world)
{
    log_one_apply_another(
        world, READER,
        (struct command){RP_CMD_REGISTER_FILE, FILE_AT("db/a", ",\"tier\":\"hot\"") "}"},
        REGISTER_A);
}

/* The logged and the applied `created_at` are the same instant in different time zones. */
static void manifest_drops_time_zone(struct sim_world *world)
{
    struct command west = {RP_CMD_REGISTER_FILE,
                           FILE_AT("db/a", ",\"created_at\":\"2026-04-11T11:00:00-05:00\"") "}"};
    log_and_apply_command(world, WRITER, west);
    ck_assert_uint_eq(fake_violations(world, SIM_PROPERTY_COUNT), 0);
    log_one_apply_another(world, WRITER, west, REGISTER_A);
}

static void manifest_misses_merge(struct sim_world *world)
{
    log_and_apply_command(world, READER, REGISTER_A);
    log_and_apply_command(
        world, READER,
        (struct command){RP_CMD_REGISTER_FILE, FILE_AT("db/b", "") ",\"replaces\":2}"});
    log_one_apply_another(
        world, READER,
        (struct command){RP_CMD_DELETE_FILE, "{\"path\":\"db/a\",\"replaced_by\":\"db/b\"}"},
        (struct command){RP_CMD_DELETE_FILE, "{\"path\":\"db/c\"}"});
}

static void manifest_loses_node_state(struct sim_world *world)
{
    log_one_apply_another(
        world, READER,
        (struct command){RP_CMD_ADD_NODE, "{\"node\":{\"id\":\"n\",\"state\":\"healthy\"}}"},
        ADD_NODE);
}

static void compactor_role_not_assigned(struct sim_world *world)
{
    log_and_apply_command(world, READER, ADD_NODE);
    log_one_apply_another(
        world, READER, (struct command){RP_CMD_ASSIGN_COMPACTOR, "{\"node_id\":\"n\"}"}, DELETE_A);
}

/* ---- Callbacks and snapshots ------------------------------------------------------------------ */

/* A rewrite, which leaves the file count unchanged, triggers no callback. */
static void rewrite_callback_missing(struct sim_world *world)
{
    log_and_apply_command(world, READER, REGISTER_A);
    world->extra_callbacks = -1;
    log_and_apply_command(world, READER, REGISTER_A);
}

/* A restored snapshot adds one file and removes another, but a callback is missing. */
static void snapshot_callback_missing(struct sim_world *world)
{
    log_and_apply_command(world, WRITER, REGISTER_A);
    log_and_apply_command(world, READER, REGISTER_A);
    log_and_apply_command(world, WRITER, DELETE_A);
    log_and_apply_command(world, WRITER, REGISTER_B);
    world->extra_callbacks = -1;
    story_restore_writer_snapshot(world);
}

static void snapshot_callback_duplicated(struct sim_world *world)
{
    log_and_apply_command(world, WRITER, REGISTER_A);
    world->extra_callbacks = 1;
    story_restore_writer_snapshot(world);
}

/* The writer's manifest is rebuilt without notifying the checkers. It has the same files but a
 * different history. */
static void snapshot_omits_deletion_history(struct sim_world *world)
{
    struct rp_buffer command;
    log_and_apply_command(world, WRITER, REGISTER_A);
    log_and_apply_command(world, WRITER, DELETE_A);
    fake_life_begins(world, WRITER);
    rp_buffer_init(&command, &world->memory.alloc, 4096);
    ck_assert_int_eq(rp_manifest_apply(world->pods[WRITER].node.manifest, 2, 1,
                                       encode_command(&command, DELETE_A)),
                     0);
    rp_buffer_clear(&command);
    story_restore_writer_snapshot(world);
}

const struct bad_story bad_of_model[] = {
    {"invalid command taken", SIM_PROP_MANIFEST_AGREEMENT, invalid_command_accepted},
    {"valid command refused", SIM_PROP_MANIFEST_AGREEMENT, valid_command_refused},
    {"refused by a later node", SIM_PROP_MANIFEST_AGREEMENT, second_node_refuses_command},
    {"field lost", SIM_PROP_MANIFEST_AGREEMENT, manifest_drops_tier_field},
    {"zone lost", SIM_PROP_MANIFEST_AGREEMENT, manifest_drops_time_zone},
    {"merge not noted", SIM_PROP_MANIFEST_AGREEMENT, manifest_misses_merge},
    {"state of a node lost", SIM_PROP_MANIFEST_AGREEMENT, manifest_loses_node_state},
    {"role not given", SIM_PROP_MANIFEST_AGREEMENT, compactor_role_not_assigned},
    {"rewrite not told", SIM_PROP_CALLBACK_ORDER, rewrite_callback_missing},
    {"exchange by snapshot not told", SIM_PROP_CALLBACK_ORDER, snapshot_callback_missing},
    {"snapshot told twice", SIM_PROP_CALLBACK_ORDER, snapshot_callback_duplicated},
    {"snapshot without a deletion", SIM_PROP_APPLY_DETERMINISTIC, snapshot_omits_deletion_history},
};
const size_t bad_of_model_count = sizeof bad_of_model / sizeof bad_of_model[0];
