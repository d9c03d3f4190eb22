/* Event sequences in which a file manifest disagrees with its log, although all nodes may agree
 * with each other. */
#include "tests/sim/check/bad_story.h"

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

static struct rp_view encoded(struct rp_buffer *buffer, struct command command)
{
    rp_buffer_reset(buffer);
    ck_assert_int_eq(rp_command_encode_raw(buffer, command.type, rp_view_text(command.payload)), 0);
    return rp_buffer_view(buffer);
}

/* The log records one command, but the pod's manifest applies a different one. */
static void apply_as(struct sim_world *world, int pod, struct command logged, struct command done)
{
    struct rp_manifest *manifest = world->pods[pod].node.manifest;
    struct rp_observation seen = {.kind = RP_SEE_APPLIED,
                                  .value = rp_manifest_applied_index(manifest) + 1};
    struct rp_buffer in_log, in_manifest;
    rp_buffer_init(&in_log, &world->memory.alloc, 4096);
    rp_buffer_init(&in_manifest, &world->memory.alloc, 4096);
    SIM_CHECK_PORT.command(world->pods[pod].checked, seen.value, 1, encoded(&in_log, logged));
    seen.error = rp_manifest_apply(manifest, seen.value, 1, encoded(&in_manifest, done));
    fake_see(world, pod, &seen);
    rp_buffer_clear(&in_log);
    rp_buffer_clear(&in_manifest);
}

static void apply(struct sim_world *world, int pod, struct command command)
{
    apply_as(world, pod, command, command);
}

/* The reader restores the manifest of the writer. */
static void restore(struct sim_world *world)
{
    struct rp_manifest *manifest = world->pods[READER].node.manifest;
    struct rp_block *block = NULL;
    ck_assert_int_eq(rp_manifest_snapshot(world->pods[WRITER].node.manifest, &block), 0);
    ck_assert_int_eq(
        rp_manifest_restore(manifest, rp_view_make(block->bytes, block->length_bytes), 0), 0);
    rp_block_release(block);
    fake_see_value(world, READER, RP_SEE_RESTORED, rp_manifest_applied_index(manifest), 0);
}

/* ---- Commands --------------------------------------------------------------------------------- */

static void invalid_command_taken(struct sim_world *world)
{
    apply_as(world, READER, (struct command){RP_CMD_REGISTER_FILE, FILE_AT("db//a", "") "}"},
             DELETE_A);
}

static void valid_command_refused(struct sim_world *world)
{
    apply_as(world, READER, DELETE_A, UNKNOWN);
}

static void refused_by_a_later_node(struct sim_world *world)
{
    apply(world, WRITER, DELETE_A);
    apply_as(world, READER, DELETE_A, UNKNOWN);
}

static void field_lost(struct sim_world *world)
{
    apply_as(world, READER,
             (struct command){RP_CMD_REGISTER_FILE, FILE_AT("db/a", ",\"tier\":\"hot\"") "}"},
             REGISTER_A);
}

/* The logged and the applied `created_at` are the same instant in different time zones. */
static void zone_lost(struct sim_world *world)
{
    struct command west = {RP_CMD_REGISTER_FILE,
                           FILE_AT("db/a", ",\"created_at\":\"2026-04-11T11:00:00-05:00\"") "}"};
    apply(world, WRITER, west);
    ck_assert_uint_eq(fake_violations(world, SIM_PROPERTY_COUNT), 0);
    apply_as(world, WRITER, west, REGISTER_A);
}

static void merge_not_noted(struct sim_world *world)
{
    apply(world, READER, REGISTER_A);
    apply(world, READER,
          (struct command){RP_CMD_REGISTER_FILE, FILE_AT("db/b", "") ",\"replaces\":2}"});
    apply_as(world, READER,
             (struct command){RP_CMD_DELETE_FILE, "{\"path\":\"db/a\",\"replaced_by\":\"db/b\"}"},
             (struct command){RP_CMD_DELETE_FILE, "{\"path\":\"db/c\"}"});
}

static void state_of_a_node_lost(struct sim_world *world)
{
    apply_as(world, READER,
             (struct command){RP_CMD_ADD_NODE, "{\"node\":{\"id\":\"n\",\"state\":\"healthy\"}}"},
             ADD_NODE);
}

static void role_not_given(struct sim_world *world)
{
    apply(world, READER, ADD_NODE);
    apply_as(world, READER, (struct command){RP_CMD_ASSIGN_COMPACTOR, "{\"node_id\":\"n\"}"},
             DELETE_A);
}

/* ---- Callbacks and snapshots ------------------------------------------------------------------ */

/* A rewrite, which leaves the file count unchanged, triggers no callback. */
static void rewrite_not_told(struct sim_world *world)
{
    apply(world, READER, REGISTER_A);
    world->extra_callbacks = -1;
    apply(world, READER, REGISTER_A);
}

/* A restored snapshot adds one file and removes another, but a callback is missing. */
static void exchange_by_snapshot_not_told(struct sim_world *world)
{
    apply(world, WRITER, REGISTER_A);
    apply(world, READER, REGISTER_A);
    apply(world, WRITER, DELETE_A);
    apply(world, WRITER, REGISTER_B);
    world->extra_callbacks = -1;
    restore(world);
}

static void snapshot_told_twice(struct sim_world *world)
{
    apply(world, WRITER, REGISTER_A);
    world->extra_callbacks = 1;
    restore(world);
}

/* The writer's manifest is rebuilt without notifying the checkers. It has the same files but a
 * different history. */
static void snapshot_without_a_deletion(struct sim_world *world)
{
    struct rp_buffer command;
    apply(world, WRITER, REGISTER_A);
    apply(world, WRITER, DELETE_A);
    fake_life_begins(world, WRITER);
    rp_buffer_init(&command, &world->memory.alloc, 4096);
    ck_assert_int_eq(
        rp_manifest_apply(world->pods[WRITER].node.manifest, 2, 1, encoded(&command, DELETE_A)), 0);
    rp_buffer_clear(&command);
    restore(world);
}

const struct bad_story bad_of_model[] = {
    {"invalid command taken", SIM_PROP_MANIFEST_AGREEMENT, invalid_command_taken},
    {"valid command refused", SIM_PROP_MANIFEST_AGREEMENT, valid_command_refused},
    {"refused by a later node", SIM_PROP_MANIFEST_AGREEMENT, refused_by_a_later_node},
    {"field lost", SIM_PROP_MANIFEST_AGREEMENT, field_lost},
    {"zone lost", SIM_PROP_MANIFEST_AGREEMENT, zone_lost},
    {"merge not noted", SIM_PROP_MANIFEST_AGREEMENT, merge_not_noted},
    {"state of a node lost", SIM_PROP_MANIFEST_AGREEMENT, state_of_a_node_lost},
    {"role not given", SIM_PROP_MANIFEST_AGREEMENT, role_not_given},
    {"rewrite not told", SIM_PROP_CALLBACK_ORDER, rewrite_not_told},
    {"exchange by snapshot not told", SIM_PROP_CALLBACK_ORDER, exchange_by_snapshot_not_told},
    {"snapshot told twice", SIM_PROP_CALLBACK_ORDER, snapshot_told_twice},
    {"snapshot without a deletion", SIM_PROP_APPLY_DETERMINISTIC, snapshot_without_a_deletion},
};
const size_t bad_of_model_count = sizeof bad_of_model / sizeof bad_of_model[0];
