/* protocol/registration/registrar.c: behaviour.md 2, properties.md registers-all */
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/manifest/command_decode.h"
#include "protocol/registration/registrar.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define HASH "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
#define WALL INT64_C(1775923200000000123)

/* ---- Fixture --------------------------------------------------------------------------------- */

static struct test_alloc memory;
static struct rp_registrar *registrar;
static rp_time_ns now_ns;
static char story[8192]; /* "propose path#try ", "done path ", "stopped " ... */
static uint64_t last_ticket;
static struct rp_file_record last_record; /* of the last proposal, texts not to be used later */

static const char *const OUTCOMES[] = {"done", "refused", "lost", "superseded", "abandoned"};

static void narrate(void)
{
    struct rp_registrar_action action;
    while (rp_registrar_next(registrar, &action)) {
        size_t used = strlen(story);
        char *at = story + used;
        size_t room = sizeof story - used;
        if (action.kind == RP_REGISTRAR_DO_STOPPED) {
            snprintf(at, room, "stopped ");
            continue;
        }
        int length = (int)action.record->path.length_bytes;
        const char *path = (const char *)action.record->path.bytes;
        if (action.kind == RP_REGISTRAR_DO_PROPOSE) {
            snprintf(at, room, "propose %.*s#%d ", length, path, (int)action.try_number);
            last_ticket = action.ticket;
            last_record = *action.record;
            ck_assert_uint_gt(action.command.length_bytes, 0);
        } else {
            snprintf(at, room, "%s %.*s ", OUTCOMES[action.outcome], length, path);
        }
    }
}

static void setup_traits(const struct rp_traits *traits)
{
    test_alloc_init(&memory);
    story[0] = '\0';
    now_ns = RP_NS_PER_S;
    ck_assert_int_eq(rp_registrar_new(traits, &memory.alloc, NULL, &registrar), 0);
}

static void setup(void)
{
    setup_traits(rp_release_traits(RP_RELEASE_CURRENT));
}

static void setup_once(void)
{
    setup_traits(rp_release_traits(RP_RELEASE_ARC));
}

static void teardown(void)
{
    rp_registrar_free(registrar);
    ck_assert_uint_eq(memory.live_count, 0);
}

/* ---- Helpers --------------------------------------------------------------------------------- */

static int64_t wall_unix_ns = WALL;

static struct rp_registrar_event event_of(enum rp_registrar_event_kind kind)
{
    struct rp_registrar_event event = {
        .kind = kind, .now_ns = now_ns, .wall_unix_ns = wall_unix_ns};
    return event;
}

static int flush_type(const char *path, enum rp_command_type type)
{
    struct rp_file_record file = {.path = rp_view_text(path),
                                  .sha256 = rp_view_text(HASH),
                                  .size_bytes = 3,
                                  .origin_node_id = rp_view_text("w1"),
                                  .tier = rp_view_text("hot")};
    struct rp_registrar_event event = event_of(RP_REGISTRAR_EV_FLUSHED);
    event.command_type = type;
    event.file = &file;
    int error = rp_registrar_step(registrar, &event);
    return error;
}

static void flush(const char *path)
{
    ck_assert_int_eq(flush_type(path, RP_CMD_REGISTER_FILE), 0);
    narrate();
}

static void step(struct rp_registrar_event event)
{
    ck_assert_int_eq(rp_registrar_step(registrar, &event), 0);
    narrate();
}

static void answer(uint64_t ticket, int error, bool is_proven)
{
    struct rp_registrar_event event = event_of(RP_REGISTRAR_EV_ANSWERED);
    event.ticket = ticket;
    event.error = error;
    event.is_proven = is_proven;
    step(event);
}

static void see(const char *path, int64_t created_unix_s, int32_t nsec)
{
    struct rp_file_record file = {.path = rp_view_text(path),
                                  .sha256 = rp_view_text(HASH),
                                  .origin_node_id = rp_view_text("w1"),
                                  .created_at = {created_unix_s, nsec, 0}};
    const struct rp_file_entry *entry;
    struct rp_registrar_event event = event_of(RP_REGISTRAR_EV_SEEN);
    ck_assert_int_eq(rp_file_entry_new(&memory.alloc, &file, 1, &entry), 0);
    event.entry = entry;
    step(event);
    rp_file_entry_release(entry);
}

static void see_ours(const char *path)
{
    see(path, 1775923200, 123);
}

/* Lets the clock run to the deadline and no further. */
static void wait_deadline(void)
{
    ck_assert_uint_ne(rp_registrar_deadline(registrar), RP_TIME_NEVER);
    now_ns = rp_registrar_deadline(registrar);
    step(event_of(RP_REGISTRAR_EV_TIMER));
}

/* The timer may come for nothing, since what it was for has ended meanwhile. */
static void wait_for_proposal(void)
{
    uint64_t former = last_ticket;
    for (int i = 0; last_ticket == former; i++) {
        ck_assert_int_lt(i, 5);
        wait_deadline();
    }
}

/* ---- Until seen ------------------------------------------------------------------------------ */

/* An ok answer is a hint; the own manifest decides. */
TEST(record_is_kept_until_seen)
{
    flush("db/a");
    answer(last_ticket, 0, false);
    ck_assert(!rp_registrar_is_idle(registrar));
    see_ours("db/a");
    ck_assert_str_eq(story, "propose db/a#1 done db/a ");
    ck_assert(rp_registrar_is_idle(registrar));
    ck_assert_uint_eq(rp_registrar_deadline(registrar), RP_TIME_NEVER);
    ck_assert_uint_eq(rp_registrar_counters(registrar).applied, 1);
}

/* Another registration of the same path is not ours: other creation time, so go on. */
TEST(other_registration_of_path_does_not_count)
{
    flush("db/a");
    see("db/a", 1775923200, 124);
    ck_assert_str_eq(story, "propose db/a#1 ");
}

/* A forged ok, and nothing in the manifest: proposed again after silence and a rest. */
TEST(answered_but_never_seen_is_proposed_again)
{
    flush("db/a");
    answer(last_ticket, 0, false);
    wait_deadline(); /* silence */
    wait_deadline(); /* rest */
    ck_assert_str_eq(story, "propose db/a#1 propose db/a#2 ");
    ck_assert_int_eq(last_record.created_at.unix_s, 1775923200);
}

/* The leader remembers a registration that this manifest has never heard of: after the third answer in vain
 * it becomes one of its own. */
TEST(answered_in_vain_becomes_another_registration)
{
    flush("db/a");
    wall_unix_ns = WALL + 1;
    for (int i = 0; i < 3; i++) {
        ck_assert_int_eq(last_record.created_at.nsec, 123);
        answer(last_ticket, 0, false);
        wait_for_proposal();
    }
    ck_assert_int_eq(last_record.created_at.nsec, 124);
    see("db/a", 1775923200, 124);
    ck_assert(rp_registrar_is_idle(registrar));
}

/* 500 ms, doubling to 10 s, for ever; the creation time stays that of the first try. */
TEST(failed_proposals_back_off_to_ten_seconds)
{
    static const rp_time_ns RESTS_MS[] = {500, 1000, 2000, 4000, 8000, 10000, 10000};
    flush("db/a");
    for (size_t i = 0; i < sizeof RESTS_MS / sizeof RESTS_MS[0]; i++) {
        answer(last_ticket, RP_ERR_NO_LEADER, false);
        rp_time_ns failed_ns = now_ns;
        wait_for_proposal();
        ck_assert_uint_eq(now_ns - failed_ns, RESTS_MS[i] * RP_NS_PER_MS);
        ck_assert_int_eq(last_record.created_at.nsec, 123);
    }
    see_ours("db/a");
    ck_assert_uint_eq(rp_registrar_counters(registrar).applied, 1);
    ck_assert_uint_eq(rp_registrar_counters(registrar).apply_errs, 7);
}

/* A new leader is worth a try at once. */
TEST(leader_change_ends_the_rest)
{
    flush("db/a");
    answer(last_ticket, RP_ERR_NO_LEADER, false);
    step(event_of(RP_REGISTRAR_EV_LEADER_CHANGED));
    ck_assert_str_eq(story, "propose db/a#1 propose db/a#2 ");
}

/* Silence counts as failure, and the late answer to the old ticket as nothing. */
/* While nobody leads one record asks for all: the others are not worth their proposals. */
TEST(without_a_leader_one_record_asks)
{
    flush("db/a");
    answer(last_ticket, RP_ERR_NO_LEADER, false);
    flush("db/b");
    flush("db/c");
    ck_assert_str_eq(story, "propose db/a#1 ");
    wait_deadline();
    ck_assert_str_eq(story, "propose db/a#1 propose db/a#2 ");
    answer(last_ticket, RP_ERR_NO_LEADER, false);
    story[0] = '\0';
    step(event_of(RP_REGISTRAR_EV_LEADER_CHANGED));
    ck_assert_str_eq(story, "propose db/a#3 ");
    answer(last_ticket, 0, false);
    ck_assert_str_eq(story, "propose db/a#3 propose db/b#1 ");
}

/* The one that asks for all may be gone before its turn: an earlier try was committed, or a newer record
 * took its place. */
TEST(others_go_on_when_the_one_that_asked_is_gone, .end = 2)
{
    flush("db/a");
    answer(last_ticket, RP_ERR_NO_LEADER, false);
    flush("db/b");
    if (_i == 0) {
        see_ours("db/a");
        ck_assert_str_eq(story, "propose db/a#1 done db/a propose db/b#1 ");
        return;
    }
    flush("db/a");
    ck_assert_str_eq(story, "propose db/a#1 superseded db/a ");
    wait_deadline();
    ck_assert_str_eq(story, "propose db/a#1 superseded db/a propose db/b#1 ");
}

TEST(late_answer_of_former_try_is_ignored)
{
    flush("db/a");
    uint64_t former = last_ticket;
    wait_deadline();
    wait_deadline();
    answer(former, RP_ERR_INVALID, true);
    ck_assert_str_eq(story, "propose db/a#1 propose db/a#2 ");
    ck_assert(!rp_registrar_is_idle(registrar));
}

/* Only the own state machine's refusal is final; a peer's may be forged. */
TEST(only_a_proven_refusal_is_final)
{
    flush("db/a");
    answer(last_ticket, RP_ERR_INVALID, false);
    wait_deadline();
    answer(last_ticket, RP_ERR_INVALID, true);
    ck_assert_str_eq(story, "propose db/a#1 propose db/a#2 refused db/a ");
    ck_assert(rp_registrar_is_idle(registrar));
}

/* Sixty-four under way, in the order of the flushes; one out, one in. */
TEST(window_bounds_proposals_under_way)
{
    char path[16];
    for (int i = 0; i < 70; i++) {
        snprintf(path, sizeof path, "db/%02d", i);
        flush(path);
    }
    ck_assert_uint_eq(rp_registrar_counters(registrar).under_way_count, 64);
    ck_assert_uint_eq(rp_registrar_counters(registrar).queue_depth, 6);
    ck_assert_ptr_nonnull(strstr(story, "propose db/63#1 "));
    ck_assert_ptr_null(strstr(story, "propose db/64#1 "));
    see_ours("db/05");
    ck_assert_ptr_nonnull(strstr(story, "done db/05 propose db/64#1 "));
}

/* An old version must not come back over a new one: the newer waits for the older's answer, and the
 * older is not repeated. */
TEST(newer_record_of_path_ends_the_older)
{
    flush("db/a");
    uint64_t older = last_ticket;
    flush("db/a");
    ck_assert_str_eq(story, "propose db/a#1 ");
    answer(older, RP_ERR_NO_LEADER, false);
    ck_assert_str_eq(story, "propose db/a#1 superseded db/a propose db/a#1 ");
}

/* The limit of the queue is an outcome, counted. */
TEST(full_queue_drops_and_counts)
{
    char path[16];
    int error = 0;
    for (int i = 0; i < RP_REGISTRAR_QUEUE_MAX + 65; i++) {
        snprintf(path, sizeof path, "db/%d", i);
        error = flush_type(path, RP_CMD_REGISTER_FILE);
        story[0] = '\0';
        narrate();
    }
    ck_assert_int_eq(error, RP_ERR_FULL);
    ck_assert_uint_eq(rp_registrar_counters(registrar).dropped, 1);
    ck_assert_uint_eq(rp_registrar_counters(registrar).enqueued, RP_REGISTRAR_QUEUE_MAX + 64);
}

/* An orderly stop goes on with what there is, until it is told to end; nothing new is taken. */
TEST(stop_drains_and_then_abandons)
{
    flush("db/a");
    flush("db/b");
    step(event_of(RP_REGISTRAR_EV_STOP));
    ck_assert_int_eq(flush_type("db/c", RP_CMD_REGISTER_FILE), RP_ERR_STOPPED);
    see_ours("db/a");
    wait_deadline();
    wait_deadline();
    ck_assert_str_eq(story, "propose db/a#1 propose db/b#1 done db/a propose db/b#2 ");
    step(event_of(RP_REGISTRAR_EV_STOP_NOW));
    ck_assert_str_eq(
        story, "propose db/a#1 propose db/b#1 done db/a propose db/b#2 abandoned db/b stopped ");
    step(event_of(RP_REGISTRAR_EV_TIMER));
    ck_assert_ptr_null(strstr(story, "stopped stopped"));
}

static struct rp_registrar_event recovered(const struct rp_file_record *file, uint64_t known_index)
{
    struct rp_registrar_event event = event_of(RP_REGISTRAR_EV_RECOVERED);
    event.file = file;
    event.known_index = known_index;
    return event;
}

static struct rp_manifest *manifest_of(struct rp_entry_pool **pool_out)
{
    static const struct rp_manifest_events none = {0};
    struct rp_manifest *manifest;
    ck_assert_int_eq(rp_entry_pool_new(&memory.alloc, pool_out), 0);
    ck_assert_int_eq(rp_manifest_new(rp_release_traits(RP_RELEASE_CURRENT), &memory.alloc,
                                     *pool_out, &none, &manifest),
                     0);
    return manifest;
}

static void apply(struct rp_manifest *manifest, uint64_t index, const struct rp_file_record *file)
{
    struct rp_buffer command;
    rp_buffer_init(&command, &memory.alloc, RP_FRAME_LENGTH_MAX);
    int error = file->size_bytes < 0
                    ? rp_command_encode_delete(&command, file->path, rp_view_text("old"))
                    : rp_command_encode_register(&command, RP_CMD_REGISTER_FILE, file);
    ck_assert_int_eq(error, 0);
    ck_assert_int_eq(rp_manifest_apply(manifest, index, 1, rp_buffer_view(&command)), 0);
    rp_buffer_clear(&command);
}

/* What an earlier life left is proposed when the manifest is current, and only what is still open then: not
 * what was registered, whatever became of it. */
TEST(recovered_records_wait_for_a_current_manifest)
{
    struct rp_entry_pool *pool;
    struct rp_manifest *manifest = manifest_of(&pool);
    struct rp_file_record file = {.sha256 = rp_view_text(HASH),
                                  .origin_node_id = rp_view_text("w1"),
                                  .tier = rp_view_text("hot"),
                                  .created_at = {1775923200, 5, 0}};
    static const char *const paths[] = {"db/here", "db/gone", "db/other", "db/open", "db/flushed"};
    for (size_t row = 0; row < 5; row += 1) {
        file.path = rp_view_text(paths[row]);
        step(recovered(&file, 1));
    }
    flush("db/flushed");
    ck_assert_str_eq(story, "superseded db/flushed propose db/flushed#1 ");
    story[0] = '\0';
    file.path = rp_view_text("db/here");
    apply(manifest, 2, &file);
    file.path = rp_view_text("db/gone");
    apply(manifest, 3, &file);
    file.size_bytes = -1;
    apply(manifest, 4, &file);
    file.size_bytes = 7;
    file.created_at.nsec = 4;
    file.path = rp_view_text("db/other");
    apply(manifest, 5, &file);
    rp_registrar_compare(registrar, manifest, false);
    narrate();
    ck_assert_str_eq(story, "done db/here done db/gone ");
    ck_assert_uint_eq(rp_registrar_counters(registrar).held_count, 2);
    rp_registrar_compare(registrar, manifest, true);
    narrate();
    ck_assert_str_eq(story, "done db/here done db/gone propose db/other#1 propose db/open#1 ");
    rp_manifest_free(manifest);
    rp_entry_pool_free(pool);
}

/* The manifest came by a snapshot of an older release, which tells nothing of what is gone. What was flushed before it
 * may have been registered and deleted, but its rows are kept. */
TEST(recovered_record_of_unknown_fate_is_proposed)
{
    struct rp_entry_pool *pool;
    struct rp_manifest *manifest = manifest_of(&pool);
    struct rp_manifest *arc;
    struct rp_block *block;
    struct rp_file_record file = {.path = rp_view_text("db/x"),
                                  .sha256 = rp_view_text(HASH),
                                  .origin_node_id = rp_view_text("w1"),
                                  .created_at = {1775923200, 5, 0}};
    ck_assert_int_eq(
        rp_manifest_new(rp_release_traits(RP_RELEASE_ARC), &memory.alloc, pool, NULL, &arc), 0);
    apply(arc, 7, &file);
    ck_assert_int_eq(rp_manifest_snapshot(arc, &block), 0);
    ck_assert_int_eq(
        rp_manifest_restore(manifest, rp_view_make(block->bytes, block->length_bytes), 0), 0);
    rp_block_release(block);
    rp_manifest_free(arc);
    file.path = rp_view_text("db/before");
    step(recovered(&file, 6));
    file.path = rp_view_text("db/after");
    step(recovered(&file, 7));
    rp_registrar_compare(registrar, manifest, true);
    narrate();
    ck_assert_str_eq(story, "propose db/before#1 propose db/after#1 ");
    rp_manifest_free(manifest);
    rp_entry_pool_free(pool);
}

/* Whoever carries proposals looks at the disk first if the file has waited. */
TEST(file_that_is_gone_is_not_proposed_again)
{
    flush("db/a");
    answer(last_ticket, RP_ERR_NO_LEADER, false);
    wait_for_proposal();
    answer(last_ticket, RP_ERR_NOT_FOUND, true);
    ck_assert_str_eq(story, "propose db/a#1 propose db/a#2 refused db/a ");
    ck_assert(rp_registrar_is_idle(registrar));
}

/* Without catch-up there is no barrier to wait for, so the manifest may come after what was recovered has
 * begun to wait for its proposal: what was deleted since is not registered again. */
TEST(recovered_record_is_compared_until_it_is_proposed, .end = 2)
{
    struct rp_entry_pool *pool;
    struct rp_manifest *manifest = manifest_of(&pool);
    struct rp_file_record file = {.path = rp_view_text("db/a"),
                                  .sha256 = rp_view_text(HASH),
                                  .origin_node_id = rp_view_text("w1"),
                                  .tier = rp_view_text("hot"),
                                  .created_at = {1775923200, 5, 0}};
    step(recovered(&file, 0));
    rp_registrar_compare(registrar, manifest, true);
    apply(manifest, 1, &file);
    if (_i == 1) {
        file.size_bytes = -1;
        apply(manifest, 2, &file);
    }
    rp_registrar_compare(registrar, manifest, false);
    narrate();
    ck_assert_str_eq(story, "done db/a ");
    rp_manifest_free(manifest);
    rp_entry_pool_free(pool);
}

/* Registered and deleted while this node was cut off, and the log that told of it is gone: it is not
 * brought back. The deletion of another writer's file at that path does not end the record. */
TEST(only_its_own_deletion_ends_the_record, .end = 2)
{
    struct rp_entry_pool *pool;
    struct rp_manifest *manifest = manifest_of(&pool);
    struct rp_file_record file = {.path = rp_view_text("db/a"),
                                  .sha256 = rp_view_text(HASH),
                                  .origin_node_id = rp_view_text("w2"),
                                  .tier = rp_view_text("hot"),
                                  .created_at = {1775923200, 5, 0}};
    flush("db/a");
    if (_i == 0) {
        file.origin_node_id = rp_view_text("w1");
        file.created_at = last_record.created_at;
    }
    apply(manifest, 1, &file);
    file.size_bytes = -1;
    apply(manifest, 2, &file);
    rp_registrar_compare(registrar, manifest, false);
    narrate();
    ck_assert_int_eq(strstr(story, "done db/a") != NULL, _i == 0);
    ck_assert_int_eq(rp_registrar_is_idle(registrar), _i == 0);
    rp_manifest_free(manifest);
    rp_entry_pool_free(pool);
}

/* Registered unheard, then rewritten by another node or deleted, and a snapshot is all that tells of it:
 * proposed again, it would undo that. The path has several versions, so its deletion alone tells nothing. */
TEST(former_registration_ends_the_record, .end = 2)
{
    struct rp_entry_pool *pool;
    struct rp_manifest *manifest = manifest_of(&pool);
    flush("db/a");
    flush("db/a");
    answer(last_ticket, RP_ERR_NO_LEADER, false);
    struct rp_file_record file = {.path = rp_view_text("db/a"),
                                  .sha256 = rp_view_text(HASH),
                                  .origin_node_id = rp_view_text("w1"),
                                  .tier = rp_view_text("hot"),
                                  .created_at = last_record.created_at};
    apply(manifest, 1, &file);
    file.origin_node_id = rp_view_text("w9");
    file.size_bytes = _i == 0 ? 3 : -1;
    apply(manifest, 2, &file);
    rp_registrar_compare(registrar, manifest, false);
    narrate();
    ck_assert_ptr_nonnull(strstr(story, "done db/a"));
    ck_assert(rp_registrar_is_idle(registrar));
    rp_manifest_free(manifest);
    rp_entry_pool_free(pool);
}

/* The leader of another release does not take updates: asked as a register, which does the same. */
TEST(update_refused_as_unknown_becomes_register)
{
    struct rp_registrar_action action;
    ck_assert_int_eq(flush_type("db/a", RP_CMD_UPDATE_FILE), 0);
    ck_assert(rp_registrar_next(registrar, &action));
    struct rp_registrar_event event = event_of(RP_REGISTRAR_EV_ANSWERED);
    event.ticket = action.ticket;
    event.error = RP_ERR_INVALID;
    event.is_unknown_command = true;
    ck_assert_int_eq(rp_registrar_step(registrar, &event), 0);
    now_ns = rp_registrar_deadline(registrar);
    event = event_of(RP_REGISTRAR_EV_TIMER);
    ck_assert_int_eq(rp_registrar_step(registrar, &event), 0);
    ck_assert(rp_registrar_next(registrar, &action));
    ck_assert_mem_eq(action.command.bytes, "{\"type\":7,", 10);
}

/* The k-th allocation fails: the flush is refused, or the proposal waits; nothing is lost or leaks. */
TEST(lack_of_memory_loses_no_accepted_record)
{
    bool is_done = false;
    for (size_t k = 1; !is_done; k++) {
        ck_assert_uint_lt(k, 100);
        memory.call_count = 0;
        memory.fail_at = k;
        int error = flush_type("db/a", RP_CMD_REGISTER_FILE);
        narrate();
        is_done = memory.call_count < k;
        memory.fail_at = 0;
        if (error != 0) {
            ck_assert_int_eq(error, RP_ERR_NOMEM);
            continue;
        }
        if (strstr(story, "propose") == NULL) {
            wait_deadline();
        }
        see_ours("db/a");
        ck_assert(rp_registrar_is_idle(registrar));
        story[0] = '\0';
    }
}

/* ---- Once ------------------------------------------------------------------------------------ */

/* behaviour.md 2: one worker; a failure is counted and not retried, an ok counts as applied. */
TEST(once_proposes_one_at_a_time_and_never_again, .setup = setup_once, .teardown = teardown)
{
    flush("db/a");
    flush("db/b");
    ck_assert_str_eq(story, "propose db/a#1 ");
    answer(last_ticket, RP_ERR_NO_LEADER, false);
    answer(last_ticket, 0, false);
    ck_assert_str_eq(story, "propose db/a#1 lost db/a propose db/b#1 done db/b ");
    ck_assert_uint_eq(rp_registrar_counters(registrar).apply_errs, 1);
    ck_assert_uint_eq(rp_registrar_counters(registrar).applied, 1);
    ck_assert_uint_eq(rp_registrar_counters(registrar).enqueued, 2);
}

/* The drain time is looked at between entries: the one on its way may take its five seconds. */
TEST(once_drain_waits_for_the_one_on_its_way, .setup = setup_once, .teardown = teardown)
{
    flush("db/a");
    flush("db/b");
    step(event_of(RP_REGISTRAR_EV_STOP));
    wait_deadline();
    ck_assert_str_eq(story, "propose db/a#1 abandoned db/b ");
    wait_deadline();
    ck_assert_str_eq(story, "propose db/a#1 abandoned db/b lost db/a stopped ");
}

/* A stop that registers the last flush waits for the one on its way, then proposes the others together. */
TEST(last_act_registers_the_rest_in_one_batch, .setup = setup_once, .teardown = teardown)
{
    flush("db/a");
    flush("db/b");
    flush("db/c");
    step(event_of(RP_REGISTRAR_EV_STOP_BATCHED));
    ck_assert_int_eq(flush_type("db/d", RP_CMD_REGISTER_FILE), RP_ERR_STOPPED);
    ck_assert_uint_eq(rp_registrar_counters(registrar).dropped, 1);
    ck_assert_str_eq(story, "propose db/a#1 ");
    answer(last_ticket, 0, false);
    answer(last_ticket, 0, false);
    ck_assert_str_eq(story, "propose db/a#1 done db/a propose db/b#1 done db/b done db/c stopped ");
}

/* Two seconds for the one on its way, and two for the batch, whose answer never comes. */
TEST(last_act_ends_in_time, .setup = setup_once, .teardown = teardown)
{
    flush("db/a");
    flush("db/b");
    step(event_of(RP_REGISTRAR_EV_STOP_BATCHED));
    wait_deadline();
    ck_assert_str_eq(story, "propose db/a#1 lost db/a propose db/b#1 ");
    wait_deadline();
    ck_assert_str_eq(story, "propose db/a#1 lost db/a propose db/b#1 abandoned db/b stopped ");
    ck_assert_uint_eq(now_ns, 5 * RP_NS_PER_S);
}

/* A release can retry registrations and keep Arc's order of stopping, with its limit of two seconds. */
TEST(retries_end_with_a_limited_stop, .has_no_fixture = true)
{
    struct rp_traits traits = *rp_release_traits(RP_RELEASE_ARC_26_09);
    traits.registration = RP_REGISTER_UNTIL_SEEN;
    setup_traits(&traits);
    flush("db/a");
    answer(last_ticket, RP_ERR_NO_LEADER, false);
    step(event_of(RP_REGISTRAR_EV_STOP_BATCHED));
    wait_deadline(); /* the pause before the retry, which the stop has skipped */
    wait_deadline();
    ck_assert_str_eq(story, "propose db/a#1 propose db/a#2 abandoned db/a stopped ");
    ck_assert_uint_eq(now_ns, 3 * RP_NS_PER_S);
    teardown();
}

/* A batch that found no leader is proposed again; any other error ends the act. */
TEST(last_act_waits_for_a_leader_alone, .setup = setup_once, .teardown = teardown)
{
    char path[16];
    for (int i = 0; i < 1102; i += 1) {
        (void)snprintf(path, sizeof path, "db/%d", i);
        ck_assert_int_eq(flush_type(path, RP_CMD_REGISTER_FILE), 0);
    }
    step(event_of(RP_REGISTRAR_EV_STOP_BATCHED));
    story[0] = '\0';
    answer(last_ticket, RP_ERR_NO_LEADER, false);
    wait_deadline();
    ck_assert_str_eq(story, "propose db/0#2 ");
    ck_assert_uint_eq(now_ns, RP_NS_PER_S + 100 * RP_NS_PER_MS);
    answer(last_ticket, RP_ERR_INVALID, false);
    ck_assert_ptr_nonnull(strstr(story, "lost db/0 "));
    ck_assert(rp_registrar_is_idle(registrar));
    ck_assert_uint_eq(rp_registrar_counters(registrar).applied, 0);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
