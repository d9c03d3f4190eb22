/* protocol/manifest*.c: deletions that are remembered, roles, and snapshots of both
 * (behaviour.md 1.1, 1.6; properties.md, no-resurrection) */
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/manifest/command_decode.h"
#include "protocol/manifest/manifest.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define HASH "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

/* ---- Fixture --------------------------------------------------------------------------------- */

static struct test_alloc memory;
static struct rp_entry_pool *pool;

static struct rp_manifest *manifest_new(enum rp_release release)
{
    struct rp_manifest *manifest = NULL;
    ck_assert_int_eq(
        rp_manifest_new(rp_release_traits(release), &memory.alloc, pool, NULL, &manifest), 0);
    return manifest;
}

static void setup(void)
{
    test_alloc_init(&memory);
    ck_assert_int_eq(rp_entry_pool_new(&memory.alloc, &pool), 0);
}

static void teardown(void)
{
    rp_entry_pool_free(pool);
    ck_assert_uint_eq(memory.live_count, 0);
}

/* ---- Helpers --------------------------------------------------------------------------------- */

static struct rp_file_record record_of(const char *path)
{
    struct rp_file_record file = {.path = rp_view_text(path),
                                  .sha256 = rp_view_text(HASH),
                                  .size_bytes = 10,
                                  .database = rp_view_text("db"),
                                  .measurement = rp_view_text("cpu"),
                                  .origin_node_id = rp_view_text("writer-1"),
                                  .tier = rp_view_text("hot"),
                                  .created_at = {1775923201, 500, 0}};
    return file;
}

static int apply_buffer(struct rp_manifest *manifest, uint64_t index, struct rp_buffer *command)
{
    int result = rp_manifest_apply(manifest, index, 1, rp_buffer_view(command));
    rp_buffer_clear(command);
    return result;
}

static int put(struct rp_manifest *manifest, uint64_t index, const char *path)
{
    struct rp_buffer command;
    struct rp_file_record file = record_of(path);
    rp_buffer_init(&command, &memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_command_encode_register(&command, RP_CMD_REGISTER_FILE, &file), 0);
    return apply_buffer(manifest, index, &command);
}

static int drop(struct rp_manifest *manifest, uint64_t index, const char *path)
{
    struct rp_buffer command;
    rp_buffer_init(&command, &memory.alloc, 1 << 20);
    ck_assert_int_eq(
        rp_command_encode_delete(&command, rp_view_text(path), rp_view_text("retention")), 0);
    return apply_buffer(manifest, index, &command);
}

static int add_node(struct rp_manifest *manifest, uint64_t index, const char *id, const char *role)
{
    struct rp_buffer command;
    struct rp_node_record node;
    memset(&node, 0, sizeof node);
    node.id = rp_view_text(id);
    node.role = rp_view_text(role);
    node.state = rp_view_text("healthy");
    rp_buffer_init(&command, &memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_command_encode_node(&command, RP_CMD_ADD_NODE, &node), 0);
    return apply_buffer(manifest, index, &command);
}

static int remove_node(struct rp_manifest *manifest, uint64_t index, const char *id)
{
    struct rp_buffer command;
    rp_buffer_init(&command, &memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_command_encode_remove_node(&command, rp_view_text(id)), 0);
    return apply_buffer(manifest, index, &command);
}

static int give_role(struct rp_manifest *manifest, uint64_t index, enum rp_command_type type,
                     const char *id, const char *former)
{
    struct rp_buffer command;
    rp_buffer_init(&command, &memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_command_encode_role(&command, type, rp_view_text(id), rp_view_text(former)),
                     0);
    return apply_buffer(manifest, index, &command);
}

static uint64_t deletion(const struct rp_manifest *manifest, const char *path)
{
    return rp_manifest_deletion(manifest, rp_view_text(path));
}

static void copy_by_snapshot(const struct rp_manifest *source, struct rp_manifest *target)
{
    struct rp_block *block = NULL;
    ck_assert_int_eq(rp_manifest_snapshot(source, &block), 0);
    ck_assert_int_eq(
        rp_manifest_restore(target, rp_view_make(block->bytes, block->length_bytes), 0), 0);
    rp_block_release(block);
}

static void assert_same(const struct rp_manifest *left, const struct rp_manifest *right)
{
    struct rp_digest a = rp_manifest_digest(left);
    struct rp_digest b = rp_manifest_digest(right);
    ck_assert_uint_eq(a.low, b.low);
    ck_assert_uint_eq(a.high, b.high);
}

static void assert_id(const struct rp_node_record *record, const char *id)
{
    ck_assert_ptr_nonnull(record);
    ck_assert(rp_view_equal(record->id, rp_view_text(id)));
}

/* ---- The pool -------------------------------------------------------------------------------- */

/* Nobody else would apply the same commands, so what they made goes with the next one. */
TEST(lone_manifest_keeps_no_former_states)
{
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    ck_assert_int_eq(put(manifest, 1, "db/a"), 0);
    size_t live_count = memory.live_count;
    for (uint64_t index = 2; index < 50; index += 1) {
        ck_assert_int_eq(put(manifest, index, "db/a"), 0);
        ck_assert_uint_eq(memory.live_count, live_count);
    }
    struct rp_manifest *other = manifest_new(RP_RELEASE_CURRENT);
    live_count = memory.live_count;
    ck_assert_int_eq(put(manifest, 50, "db/a"), 0);
    ck_assert_uint_gt(memory.live_count, live_count);
    rp_manifest_free(other);
    rp_manifest_free(manifest);
}

/* ---- Deletions ------------------------------------------------------------------------------- */

/* A deletion is known by its log index until the path is registered again; a delete of what was never
 * there leaves no trace. */
TEST(deletion_is_remembered_until_the_path_is_back)
{
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    ck_assert_int_eq(put(manifest, 1, "db/a"), 0);
    ck_assert_uint_eq(deletion(manifest, "db/a"), 0);
    ck_assert_int_eq(drop(manifest, 2, "db/a"), 0);
    ck_assert_int_eq(drop(manifest, 3, "db/never"), 0);
    ck_assert_int_eq(drop(manifest, 4, "db/a"), 0);
    ck_assert_uint_eq(deletion(manifest, "db/a"), 2);
    ck_assert_uint_eq(deletion(manifest, "db/never"), 0);
    ck_assert_int_eq(put(manifest, 5, "db/a"), 0);
    ck_assert_uint_eq(deletion(manifest, "db/a"), 0);
    ck_assert_uint_eq(rp_manifest_last_deletion(manifest, rp_view_text("db/a"))->lsn, 2);
    rp_manifest_free(manifest);
}

/* The reference forgets; its members and ours agree on everything else, digests included. */
TEST(releases_that_forget_agree_on_the_rest)
{
    struct rp_manifest *current = manifest_new(RP_RELEASE_CURRENT);
    struct rp_manifest *arc = manifest_new(RP_RELEASE_ARC);
    struct rp_manifest *both[] = {current, arc};
    for (int i = 0; i < 2; i++) {
        ck_assert_int_eq(put(both[i], 1, "db/a"), 0);
        ck_assert_int_eq(put(both[i], 2, "db/b"), 0);
        ck_assert_int_eq(drop(both[i], 3, "db/a"), 0);
    }
    ck_assert_uint_eq(rp_manifest_deletion_count(current), 1);
    ck_assert_uint_eq(rp_manifest_deletion_count(arc), 0);
    assert_same(current, arc);
    copy_by_snapshot(current, arc);
    ck_assert_uint_eq(rp_manifest_deletion_count(arc), 0);
    copy_by_snapshot(arc, current);
    ck_assert_uint_eq(rp_manifest_deletion_count(current), 0);
    assert_same(current, arc);
    rp_manifest_free(current);
    rp_manifest_free(arc);
}

/* A member that comes by snapshot knows what one that saw the log knows, bytes included. */
TEST(snapshot_carries_deletions)
{
    struct rp_manifest *source = manifest_new(RP_RELEASE_CURRENT);
    struct rp_manifest *target = manifest_new(RP_RELEASE_CURRENT);
    ck_assert_int_eq(put(source, 1, "db/a"), 0);
    ck_assert_int_eq(put(source, 2, "db/b"), 0);
    ck_assert_int_eq(drop(source, 3, "db/b"), 0);
    ck_assert_int_eq(drop(source, 4, "db/a"), 0);
    copy_by_snapshot(source, target);
    ck_assert_uint_eq(deletion(target, "db/b"), 3);
    ck_assert_uint_eq(deletion(target, "db/a"), 4);
    struct rp_block *first = NULL;
    struct rp_block *second = NULL;
    ck_assert_int_eq(rp_manifest_snapshot(source, &first), 0);
    ck_assert_int_eq(rp_manifest_snapshot(target, &second), 0);
    ck_assert_uint_eq(first->length_bytes, second->length_bytes);
    ck_assert_mem_eq(first->bytes, second->bytes, first->length_bytes);
    rp_block_release(first);
    rp_block_release(second);
    rp_manifest_free(source);
    rp_manifest_free(target);
}

/* Memory is bounded: with one deletion more than there is room for, the oldest is forgotten, on every
 * member the same. */
TEST(oldest_deletion_goes_first)
{
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    char path[32];
    uint64_t index = 0;
    for (unsigned i = 0; i <= RP_DELETION_MEMORY_MAX; i++) {
        snprintf(path, sizeof path, "db/%06u", (i * 7919u) % (RP_DELETION_MEMORY_MAX + 1));
        ck_assert_int_eq(put(manifest, ++index, path), 0);
        ck_assert_int_eq(drop(manifest, ++index, path), 0);
    }
    ck_assert_uint_eq(rp_manifest_deletion_count(manifest), RP_DELETION_MEMORY_MAX);
    ck_assert_uint_eq(deletion(manifest, "db/000000"), 0);
    ck_assert_uint_eq(deletion(manifest, "db/007919"), 4);
    ck_assert_uint_eq(rp_manifest_forgotten_index(manifest), 2);
    struct rp_manifest *copy = manifest_new(RP_RELEASE_CURRENT);
    copy_by_snapshot(manifest, copy);
    ck_assert_uint_eq(rp_manifest_forgotten_index(copy), 2);
    rp_manifest_free(copy);
    rp_manifest_free(manifest);
}

/* A snapshot of a release without that memory cannot tell what was deleted before it was made. What the log
 * says afterwards is remembered. */
TEST(nothing_is_known_from_before_an_older_snapshot)
{
    struct rp_manifest *arc = manifest_new(RP_RELEASE_ARC);
    struct rp_manifest *current = manifest_new(RP_RELEASE_CURRENT);
    ck_assert_int_eq(put(arc, 1, "db/a"), 0);
    ck_assert_int_eq(put(arc, 2, "db/b"), 0);
    ck_assert_int_eq(drop(arc, 3, "db/a"), 0);
    copy_by_snapshot(arc, current);
    ck_assert_uint_eq(rp_manifest_forgotten_index(current), 3);
    ck_assert_int_eq(drop(current, 4, "db/b"), 0);
    ck_assert_uint_eq(rp_manifest_forgotten_index(current), 3);
    rp_manifest_free(arc);
    rp_manifest_free(current);
}

/* Signed requests have a memory of their own. They neither displace deletions nor shorten how far back those reach. */
TEST(oldest_request_goes_first)
{
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    struct rp_manifest *copy = manifest_new(RP_RELEASE_CURRENT);
    const struct rp_file_record former = record_of("db/a");
    ck_assert_int_eq(put(manifest, 1, "db/a"), 0);
    ck_assert_int_eq(drop(manifest, 2, "db/a"), 0);
    for (uint64_t id = 1; id <= RP_DELETION_MEMORY_MAX + 1; id++) {
        const struct rp_batch_operation absent = {.type = RP_CMD_DELETE_FILE,
                                                  .delete_path = rp_view_text("db/b"),
                                                  .delete_request_id = UINT64_MAX - id};
        struct rp_buffer command;
        rp_buffer_init(&command, &memory.alloc, 1 << 20);
        if (rp_command_encode_batch(&command, &absent, 1) != 0 ||
            apply_buffer(manifest, 2 + id, &command) != 0) {
            ck_abort_msg("request %u is refused", (unsigned)id);
        }
    }
    copy_by_snapshot(manifest, copy);
    ck_assert(!rp_manifest_has_request(copy, UINT64_MAX - 1));
    ck_assert(rp_manifest_has_request(copy, UINT64_MAX - 2));
    ck_assert(rp_manifest_was_registered(copy, &former));
    ck_assert_uint_eq(rp_manifest_forgotten_index(copy), 0);
    rp_manifest_free(copy);
    rp_manifest_free(manifest);
}

/* ---- Former registrations --------------------------------------------------------------------- */

/* A version of "db/a"; 0: none of them, the path is deleted. */
static void set_version(struct rp_manifest *manifest, uint64_t index, int version)
{
    if (version == 0) {
        ck_assert_int_eq(drop(manifest, index, "db/a"), 0);
        return;
    }
    struct rp_file_record file = record_of("db/a");
    struct rp_buffer command;
    file.created_at.nsec = version;
    rp_buffer_init(&command, &memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_command_encode_register(&command, RP_CMD_REGISTER_FILE, &file), 0);
    ck_assert_int_eq(apply_buffer(manifest, index, &command), 0);
}

static bool is_repetition(const struct rp_manifest *manifest, struct rp_view bytes)
{
    const struct rp_command *command;
    ck_assert_int_eq(rp_command_decode(&memory.alloc, 0, bytes, &command), 0);
    const bool is_repeated = rp_manifest_is_repetition(manifest, command);
    rp_command_release(command);
    return is_repeated;
}

static bool had_version(const struct rp_manifest *manifest, int version)
{
    struct rp_file_record file = record_of("db/a");
    file.created_at.nsec = version;
    return rp_manifest_was_registered(manifest, &file);
}

/* Whatever took its place, and also by snapshot, which carries it byte by byte. Arc remembers none. */
TEST(former_registrations_are_known)
{
    struct rp_manifest *source = manifest_new(RP_RELEASE_CURRENT);
    struct rp_manifest *target = manifest_new(RP_RELEASE_CURRENT);
    struct rp_manifest *arc = manifest_new(RP_RELEASE_ARC);
    static const int VERSIONS[] = {1, 2, 2, 0, 3, 4};
    for (int i = 0; i < ROWS(VERSIONS); i++) {
        set_version(source, (uint64_t)i + 1, VERSIONS[i]);
        set_version(arc, (uint64_t)i + 1, VERSIONS[i]);
    }
    copy_by_snapshot(source, target);
    assert_same(source, target);
    for (int version = 1; version <= 5; version++) {
        ck_assert_int_eq(had_version(source, version), version <= 4);
        ck_assert_int_eq(had_version(target, version), version <= 4);
        ck_assert_int_eq(had_version(arc, version), version == 4);
    }
    assert_same(source, arc);
    copy_by_snapshot(source, arc);
    ck_assert(!had_version(arc, 1));
    struct rp_block *first = NULL;
    struct rp_block *second = NULL;
    ck_assert_int_eq(rp_manifest_snapshot(source, &first), 0);
    ck_assert_int_eq(rp_manifest_snapshot(target, &second), 0);
    ck_assert(rp_view_equal(rp_view_make(first->bytes, first->length_bytes),
                            rp_view_make(second->bytes, second->length_bytes)));
    rp_block_release(first);
    rp_block_release(second);
    rp_manifest_free(source);
    rp_manifest_free(target);
    rp_manifest_free(arc);
}

/* A batch is a repetition when all that it registers was registered before; a command that registers
 * nothing never is. */
TEST(repetition_is_told_by_what_it_registers)
{
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    struct rp_file_record files[] = {record_of("db/a"), record_of("db/b")};
    struct rp_batch_operation operations[] = {
        {.type = RP_CMD_DELETE_FILE, .delete_path = rp_view_text("db/c")},
        {.type = RP_CMD_REGISTER_FILE, .file = &files[0]},
        {.type = RP_CMD_REGISTER_FILE, .file = &files[1]},
    };
    struct rp_buffer command;
    rp_buffer_init(&command, &memory.alloc, 1 << 20);
    for (size_t count = 1; count <= 3; count++) {
        rp_buffer_reset(&command);
        ck_assert_int_eq(rp_command_encode_batch(&command, operations, count), 0);
        ck_assert(!is_repetition(manifest, rp_buffer_view(&command)));
        ck_assert_int_eq(rp_manifest_apply(manifest, count, 1, rp_buffer_view(&command)), 0);
        ck_assert_int_eq(is_repetition(manifest, rp_buffer_view(&command)), count > 1);
    }
    files[0].size_bytes += 1; /* the same registration says something else */
    rp_buffer_reset(&command);
    ck_assert_int_eq(rp_command_encode_batch(&command, operations, 3), 0);
    ck_assert(!is_repetition(manifest, rp_buffer_view(&command)));
    ck_assert_int_eq(drop(manifest, 4, "db/a"), 0);
    ck_assert(is_repetition(manifest, rp_buffer_view(&command)));
    ck_assert(!is_repetition(manifest, rp_view_text("{}")));
    rp_buffer_clear(&command);
    rp_manifest_free(manifest);
}

/* Arc's compactors register the output, hear nothing, and send it again with the deletions: those count as
 * long as they are of what the output was made of. */
TEST(batch_that_deletes_what_is_older_says_more)
{
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    struct rp_file_record output = record_of("db/output");
    struct rp_batch_operation operations[] = {
        {.type = RP_CMD_REGISTER_FILE, .file = &output},
        {.type = RP_CMD_DELETE_FILE, .delete_path = rp_view_text("db/source")},
    };
    struct rp_buffer command;
    rp_buffer_init(&command, &memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_command_encode_batch(&command, operations, 1), 0);
    ck_assert_int_eq(put(manifest, 1, "db/source"), 0);
    ck_assert_int_eq(rp_manifest_apply(manifest, 2, 1, rp_buffer_view(&command)), 0);
    rp_buffer_reset(&command);
    ck_assert_int_eq(rp_command_encode_batch(&command, operations, 2), 0);
    ck_assert(!is_repetition(manifest, rp_buffer_view(&command)));
    ck_assert_int_eq(put(manifest, 3, "db/source"), 0);
    ck_assert(is_repetition(manifest, rp_buffer_view(&command)));
    rp_buffer_clear(&command);
    rp_manifest_free(manifest);
}

/* ---- Roles ----------------------------------------------------------------------------------- */

/* PromoteWriter, DemoteWriter, AssignCompactor: at most one of each, carried by id through a new
 * record of the node, and empty when it goes. */
TEST(roles_follow_commands_and_nodes)
{
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    ck_assert_ptr_null(rp_manifest_primary_writer(manifest));
    ck_assert_int_eq(add_node(manifest, 1, "w1", "writer"), 0);
    ck_assert_int_eq(add_node(manifest, 2, "w2", "writer"), 0);
    ck_assert_int_eq(add_node(manifest, 3, "c1", "compactor"), 0);
    ck_assert_ptr_null(rp_manifest_active_compactor(manifest));
    ck_assert_int_eq(give_role(manifest, 4, RP_CMD_PROMOTE_WRITER, "w1", ""), 0);
    ck_assert_int_eq(give_role(manifest, 5, RP_CMD_ASSIGN_COMPACTOR, "c1", ""), 0);
    assert_id(rp_manifest_primary_writer(manifest), "w1");
    assert_id(rp_manifest_active_compactor(manifest), "c1");
    ck_assert_int_eq(give_role(manifest, 6, RP_CMD_PROMOTE_WRITER, "w2", "w1"), 0);
    assert_id(rp_manifest_primary_writer(manifest), "w2");
    const struct rp_node_record *w1 = rp_manifest_node(manifest, rp_view_text("w1"));
    ck_assert(rp_view_equal(w1->writer_state, rp_view_text("standby")));
    ck_assert_int_eq(add_node(manifest, 7, "c1", "compactor"), 0);
    assert_id(rp_manifest_active_compactor(manifest), "c1");
    ck_assert_int_eq(remove_node(manifest, 8, "c1"), 0);
    ck_assert_ptr_null(rp_manifest_active_compactor(manifest));
    ck_assert_int_eq(give_role(manifest, 9, RP_CMD_DEMOTE_WRITER, "w1", ""), 0);
    assert_id(rp_manifest_primary_writer(manifest), "w2");
    ck_assert_int_eq(give_role(manifest, 10, RP_CMD_DEMOTE_WRITER, "w2", ""), 0);
    ck_assert_ptr_null(rp_manifest_primary_writer(manifest));
    rp_manifest_free(manifest);
}

/* Nobody can have a role but a node that is known; an empty id takes the compactor's away. */
TEST(role_of_a_stranger_is_refused)
{
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    ck_assert_int_eq(add_node(manifest, 1, "c1", "compactor"), 0);
    ck_assert_int_eq(give_role(manifest, 2, RP_CMD_ASSIGN_COMPACTOR, "c1", ""), 0);
    struct rp_digest before = rp_manifest_digest(manifest);
    ck_assert_int_eq(give_role(manifest, 3, RP_CMD_ASSIGN_COMPACTOR, "c9", "c1"), RP_ERR_NOT_FOUND);
    ck_assert_int_eq(give_role(manifest, 4, RP_CMD_PROMOTE_WRITER, "w9", ""), RP_ERR_NOT_FOUND);
    struct rp_digest after = rp_manifest_digest(manifest);
    ck_assert_uint_eq(before.low, after.low);
    assert_id(rp_manifest_active_compactor(manifest), "c1");
    ck_assert_int_eq(give_role(manifest, 5, RP_CMD_ASSIGN_COMPACTOR, "", "c1"), 0);
    ck_assert_ptr_null(rp_manifest_active_compactor(manifest));
    rp_manifest_free(manifest);
}

/* The primary is part of what all members agree on. The first releases do not know AssignCompactor:
 * they refuse it, and agree with the others all the same. */
TEST(releases_agree_whatever_they_know_of_roles)
{
    struct rp_manifest *current = manifest_new(RP_RELEASE_CURRENT);
    struct rp_manifest *phase3 = manifest_new(RP_RELEASE_PHASE3);
    struct rp_manifest *both[] = {current, phase3};
    for (int i = 0; i < 2; i++) {
        ck_assert_int_eq(add_node(both[i], 1, "w1", "writer"), 0);
        ck_assert_int_eq(add_node(both[i], 2, "c1", "compactor"), 0);
        ck_assert_int_eq(give_role(both[i], 3, RP_CMD_ASSIGN_COMPACTOR, "c1", ""),
                         i == 0 ? 0 : RP_ERR_UNKNOWN_TYPE);
    }
    assert_same(current, phase3);
    struct rp_digest before = rp_manifest_digest(current);
    ck_assert_int_eq(give_role(current, 4, RP_CMD_PROMOTE_WRITER, "w1", ""), 0);
    ck_assert_int_eq(give_role(phase3, 4, RP_CMD_PROMOTE_WRITER, "w1", ""), 0);
    assert_same(current, phase3);
    ck_assert_uint_ne(before.low, rp_manifest_digest(current).low);
    rp_manifest_free(current);
    rp_manifest_free(phase3);
}

/* Roles survive our snapshot, and are read from Arc's form whatever the order of its keys. */
TEST(roles_survive_snapshots)
{
    static const char JSON[] =
        "{\"active_compactor_id\":\"c1\",\"primary_writer_id\":\"w1\",\"nodes\":{"
        "\"w1\":{\"id\":\"w1\",\"role\":\"writer\"},\"c1\":{\"id\":\"c1\"}},\"files\":null}";
    struct rp_manifest *source = manifest_new(RP_RELEASE_CURRENT);
    struct rp_manifest *target = manifest_new(RP_RELEASE_ARC);
    ck_assert_int_eq(rp_manifest_restore(source, rp_view_text(JSON), 7), 0);
    assert_id(rp_manifest_primary_writer(source), "w1");
    assert_id(rp_manifest_active_compactor(source), "c1");
    copy_by_snapshot(source, target);
    assert_id(rp_manifest_primary_writer(target), "w1");
    assert_id(rp_manifest_active_compactor(target), "c1");
    assert_same(source, target);
    rp_manifest_free(source);
    rp_manifest_free(target);
}

static const struct {
    const char *name;
    const char *value;
} ODD_ROLES[] = {
    {"a number", "7"},        {"null", "null"},
    {"a list", "[\"w1\"]"},   {"an object", "{\"id\":\"w1\"}"},
    {"a stranger", "\"w9\""}, {"an escape", "\"\\u0000\""},
};

/* What stands in a foreign snapshot where an id should be gives nobody a role, and no crash. */
TEST(odd_role_in_a_snapshot_is_nobody, .end = ROWS(ODD_ROLES))
{
    char json[256];
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    snprintf(json, sizeof json, "{\"nodes\":{\"w1\":{\"id\":\"w1\"}},\"primary_writer_id\":%s}",
             ODD_ROLES[_i].value);
    ck_assert_msg(rp_manifest_restore(manifest, rp_view_text(json), 7) == 0, "%s",
                  ODD_ROLES[_i].name);
    ck_assert_msg(rp_manifest_primary_writer(manifest) == NULL, "%s", ODD_ROLES[_i].name);
    ck_assert_ptr_nonnull(rp_manifest_node(manifest, rp_view_text("w1")));
    rp_manifest_free(manifest);
}

/* ---- Reads ----------------------------------------------------------------------------------- */

/* TestFSMGetNodesByRole, GetAllNodes, CloneIsolation: pages of nodes in id order, and records that
 * were taken stay what they were. */
TEST(nodes_are_read_as_copies)
{
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    const struct rp_node_record *page[4];
    ck_assert_int_eq(add_node(manifest, 1, "w2", "writer"), 0);
    ck_assert_int_eq(add_node(manifest, 2, "r1", "reader"), 0);
    ck_assert_int_eq(add_node(manifest, 3, "w1", "writer"), 0);
    ck_assert_uint_eq(rp_manifest_node_page(manifest, rp_view_text(""), page, 4), 3);
    assert_id(page[0], "r1");
    assert_id(page[2], "w2");
    ck_assert_int_eq(add_node(manifest, 4, "r1", "compactor"), 0);
    ck_assert_int_eq(remove_node(manifest, 5, "w2"), 0);
    ck_assert(rp_view_equal(page[0]->role, rp_view_text("reader")));
    ck_assert(rp_view_equal(page[2]->id, rp_view_text("w2")));
    for (int i = 0; i < 3; i++) {
        rp_node_record_release(page[i]);
    }
    ck_assert_uint_eq(rp_manifest_node_page(manifest, rp_view_text("r1"), page, 4), 1);
    assert_id(page[0], "w1");
    rp_node_record_release(page[0]);
    rp_manifest_free(manifest);
}

/* Pages of a manifest that changes between them: each entry that is there throughout comes exactly
 * once, in order, and the pages cost no more than their entries. bench_manifest has the size. */
TEST(pages_survive_mutations)
{
    enum { COUNT = 20000, PAGE = 1000 };
    static const struct rp_file_entry *page[PAGE];
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    char path[32];
    char last[32] = "";
    uint64_t index = 0;
    unsigned kept = 0;
    unsigned changes = 0;
    for (unsigned i = 0; i < COUNT; i++) {
        snprintf(path, sizeof path, "db/%06u", i);
        ck_assert_int_eq(put(manifest, ++index, path), 0);
    }
    for (size_t got = PAGE; got == PAGE;) {
        got = rp_manifest_page(manifest, rp_view_text(last), page, PAGE);
        for (size_t i = 0; i < got; i++) {
            char text[32];
            snprintf(text, sizeof text, "%.*s", (int)page[i]->path.length_bytes,
                     (const char *)page[i]->path.bytes);
            ck_assert_str_gt(text, last);
            memcpy(last, text, sizeof last);
            kept += strlen(text) == 9 && (text[8] - '0') % 2 == 1; /* odd ones are never touched */
            rp_file_entry_release(page[i]);
        }
        for (unsigned i = 0; i < 100; i++, changes++) {
            unsigned number = (changes * 7919u) % COUNT / 2 * 2;
            snprintf(path, sizeof path, i % 2 == 0 ? "db/%06u" : "db/%06u-new", number);
            int error = i % 2 == 0 ? drop(manifest, ++index, path) : put(manifest, ++index, path);
            ck_assert_int_eq(error, 0);
        }
    }
    ck_assert_uint_eq(kept, COUNT / 2);
    rp_manifest_free(manifest);
}

/* ---- Commands -------------------------------------------------------------------------------- */

static int apply_text(struct rp_manifest *manifest, uint64_t index, const char *text)
{
    return rp_manifest_apply(manifest, index, 1, rp_view_text(text));
}

static int update(struct rp_manifest *manifest, uint64_t index, const struct rp_file_record *file)
{
    struct rp_buffer command;
    rp_buffer_init(&command, &memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_command_encode_register(&command, RP_CMD_UPDATE_FILE, file), 0);
    return apply_buffer(manifest, index, &command);
}

/* TestApplyUpdateFile_RejectsMaliciousPath, RejectsZeroCreatedAt, BumpsLSN. */
TEST(update_is_judged_as_a_register, .end = 2)
{
    static const enum rp_release releases[] = {RP_RELEASE_ARC, RP_RELEASE_CURRENT};
    struct rp_manifest *manifest = manifest_new(releases[_i]);
    struct rp_file_record fine = record_of("db/a");
    struct rp_file_record evil = record_of("db/../../a");
    struct rp_file_record timeless = record_of("db/a");
    timeless.created_at = (struct rp_wall_time){RP_TIME_ZERO_UNIX_S, 0, 0};
    ck_assert_int_eq(update(manifest, 1, &fine), 0);
    ck_assert_int_eq(update(manifest, 2, &evil), RP_ERR_INVALID);
    ck_assert_int_eq(update(manifest, 3, &timeless), RP_ERR_INVALID);
    ck_assert_uint_eq(rp_manifest_file(manifest, fine.path)->lsn, 1);
    ck_assert_int_eq(update(manifest, 4, &fine), 0);
    ck_assert_uint_eq(rp_manifest_file(manifest, fine.path)->lsn, 4);
    ck_assert_uint_eq(rp_manifest_file_count(manifest), 1);
    ck_assert_uint_eq(rp_manifest_refused_count(manifest), 2);
    rp_manifest_free(manifest);
}

/* TestApplyRegisterFile_MixedBatchIsolatesMaliciousEntries: refused commands between others leave no
 * trace but the count. */
TEST(refused_commands_leave_the_others_alone)
{
    static const char *const paths[] = {"db/a",          "/etc/passwd", "db/b",
                                        "db\\..\\..\\x", "s3://b/c",    "db/c"};
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_ARC);
    for (int i = 0; i < ROWS(paths); i++) {
        rp_ignore(put(manifest, (uint64_t)i + 1, paths[i]));
    }
    ck_assert_uint_eq(rp_manifest_file_count(manifest), 3);
    ck_assert_uint_eq(rp_manifest_refused_count(manifest), 3);
    ck_assert_ptr_nonnull(rp_manifest_file(manifest, rp_view_text("db/c")));
    rp_manifest_free(manifest);
}

/* TestApplyBatchFileOps_RejectsMalformedDeletePayload: {"path":7} after a good register; the whole
 * batch is refused. */
TEST(batch_with_malformed_delete_changes_nothing)
{
    struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
    struct rp_file_record file = record_of("db/a");
    struct rp_batch_operation operation = {.type = RP_CMD_REGISTER_FILE, .file = &file};
    struct rp_buffer command;
    rp_buffer_init(&command, &memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_command_encode_batch(&command, &operation, 1), 0);
    ck_assert_int_eq(apply_buffer(manifest, 1, &command), 0);
    ck_assert_int_eq(drop(manifest, 2, "db/a"), 0);
    /* {"ops":[{"type":8,"payload":"eyJwYXRoIjoiZGIvYSJ9"},{"type":8,"payload":"eyJwYXRoIjo3fQ=="}]} */
    ck_assert_int_eq(put(manifest, 3, "db/a"), 0);
    ck_assert_int_eq(
        apply_text(
            manifest, 4,
            "{\"type\":10,\"payload\":\"eyJvcHMiOlt7InR5cGUiOjgsInBheWxvYWQiOiJleUp3WVhSb0lqb2"
            "laR0l2WVNKOSJ9LHsidHlwZSI6OCwicGF5bG9hZCI6ImV5SndZWFJvSWpvM2ZRPT0ifV19\"}"),
        RP_ERR_TYPE);
    ck_assert_uint_eq(rp_manifest_file_count(manifest), 1);
    rp_manifest_free(manifest);
}

/* ---- Lack of memory -------------------------------------------------------------------------- */

/* The k-th allocation fails while a file is deleted and a role is given: nothing changed, no leak. */
TEST(lack_of_memory_changes_nothing, .end = 2, .has_no_fixture = true)
{
    int error = RP_ERR_NOMEM;
    for (size_t k = 1; error != 0; k++) {
        ck_assert_uint_lt(k, 1000);
        setup();
        struct rp_buffer command;
        struct rp_manifest *manifest = manifest_new(RP_RELEASE_CURRENT);
        ck_assert_int_eq(add_node(manifest, 1, "c1", "compactor"), 0);
        ck_assert_int_eq(put(manifest, 2, "db/a"), 0);
        rp_buffer_init(&command, &memory.alloc, 1 << 20);
        ck_assert_int_eq(
            _i == 0 ? rp_command_encode_delete(&command, rp_view_text("db/a"), rp_view_text(""))
                    : rp_command_encode_role(&command, RP_CMD_ASSIGN_COMPACTOR, rp_view_text("c1"),
                                             rp_view_text("")),
            0);
        memory.call_count = 0;
        memory.fail_at = k;
        error = rp_manifest_apply(manifest, 3, 1, rp_buffer_view(&command));
        size_t call_count = memory.call_count;
        memory.fail_at = 0;
        ck_assert(error == 0 || error == RP_ERR_NOMEM);
        ck_assert_uint_eq(rp_manifest_file_count(manifest), error == 0 && _i == 0 ? 0 : 1);
        ck_assert_uint_eq(rp_manifest_deletion_count(manifest), error == 0 && _i == 0 ? 1 : 0);
        ck_assert_int_eq(rp_manifest_active_compactor(manifest) != NULL, error == 0 && _i == 1);
        rp_buffer_clear(&command);
        rp_manifest_free(manifest);
        teardown();
        if (error == 0 && call_count >= k) {
            error = RP_ERR_NOMEM; /* only the pool did not remember it */
        }
    }
}

/* ---- Receipts -------------------------------------------------------------------------------- */

/* A version differs from others in its creation time. */
static struct rp_file_record version_of(const char *origin, int32_t number)
{
    struct rp_file_record file = record_of("db/a");
    file.origin_node_id = rp_view_text(origin);
    file.created_at.nsec = number;
    return file;
}

static void put_versions(struct rp_manifest *manifest, const char *origin, int32_t first,
                         int32_t count)
{
    for (int32_t number = first; number < first + count; number += 1) {
        struct rp_buffer command;
        const struct rp_file_record file = version_of(origin, number);
        rp_buffer_init(&command, &memory.alloc, 1 << 20);
        ck_assert_int_eq(rp_command_encode_register(&command, RP_CMD_REGISTER_FILE, &file), 0);
        ck_assert_int_eq(apply_buffer(manifest, rp_manifest_applied_index(manifest) + 1, &command),
                         0);
    }
}

static bool knows_version(const struct rp_manifest *manifest, const char *origin, int32_t number)
{
    const struct rp_file_record file = version_of(origin, number);
    return rp_manifest_was_registered(manifest, &file);
}

TEST(receipts_are_displaced_only_by_their_origin_or_by_many_origins)
{
    struct rp_traits traits = *rp_release_traits(RP_RELEASE_CURRENT);
    traits.limits.deletion_memory = 8;
    ck_assert_uint_ge(traits.limits.receipts, traits.limits.registrar_queue);
    traits.limits.receipts = 20;
    struct rp_manifest *manifest = NULL;
    ck_assert_int_eq(rp_manifest_new(&traits, &memory.alloc, pool, NULL, &manifest), 0);
    put_versions(manifest, "absent", 1, 1);
    put_versions(manifest, "busy", 2, 20 + 2);
    struct rp_block *snapshot = NULL;
    ck_assert_int_eq(rp_manifest_snapshot(manifest, &snapshot), 0);
    ck_assert_int_eq(
        rp_manifest_restore(manifest, rp_view_make(snapshot->bytes, snapshot->length_bytes), 0), 0);
    rp_block_release(snapshot);
    ck_assert(knows_version(manifest, "renamed", 1));
    ck_assert(!knows_version(manifest, "absent", 0));
    ck_assert(!knows_version(manifest, "busy", 2));
    ck_assert(knows_version(manifest, "busy", 3));
    ck_assert_uint_eq(rp_manifest_deletion_count(manifest), 0);
    for (int count = 2; count <= RP_RECEIPT_ORIGINS_MAX; count += 1) {
        char origin[32];
        (void)snprintf(origin, sizeof origin, "writer-%d", count);
        ck_assert(knows_version(manifest, "absent", 1));
        put_versions(manifest, origin, 10000 + 2 * count, 2);
    }
    ck_assert(!knows_version(manifest, "absent", 1));
    ck_assert(knows_version(manifest, "busy", 4));
    rp_manifest_free(manifest);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
