/* Stories that break what is said of the manifest, of the walk, and of crashes. */
#include "protocol/base/error.h"
#include "protocol/manifest/manifest_state.h"
#include "tests/sim/checkers/bad_story.h"

/* ---- Entries ---------------------------------------------------------------------------------- */

/* A reader of an older release, which takes almost anything. */
static void make_old(struct sim_world *world, enum rp_release release)
{
    world->pods[READER].release = release;
    fake_life_begins(world, READER);
}

static void negative_size(struct sim_world *world)
{
    make_old(world, RP_RELEASE_ARC);
    struct fake_file file = *fake_version(world, "db/cpu/a");
    file.version.length_bytes = UINT64_MAX;
    fake_apply(world, READER, 1, &file);
}

static void hash_that_is_none(struct sim_world *world)
{
    make_old(world, RP_RELEASE_ARC);
    struct fake_file file = *fake_version(world, "db/cpu/a");
    file.version.sha256 = rp_view_text("abc");
    fake_apply(world, READER, 1, &file);
}

static void path_that_leads_out(struct sim_world *world)
{
    make_old(world, RP_RELEASE_PHASE2);
    fake_apply(world, READER, 1, fake_version(world, "db\\..\\a"));
}

static void refusal_that_nobody_counts(struct sim_world *world)
{
    struct rp_observation seen = {.kind = RP_SEE_APPLIED, .value = 5, .error = RP_ERR_INVALID};
    fake_see(world, READER, &seen);
}

static void refusal_with_an_effect(struct sim_world *world)
{
    fake_apply(world, READER, 1, fake_version(world, "db/cpu/a"));
    world->applied_error = RP_ERR_NOMEM;
    fake_apply(world, READER, 2, fake_version(world, "db/cpu/b"));
}

/* ---- Callbacks -------------------------------------------------------------------------------- */

static void change_told_twice(struct sim_world *world)
{
    world->extra_callbacks = 1;
    fake_apply(world, READER, 1, fake_version(world, "db/cpu/a"));
}

static void change_not_told(struct sim_world *world)
{
    world->extra_callbacks = -1;
    fake_apply(world, READER, 1, fake_version(world, "db/cpu/a"));
}

static void told_out_of_order(struct sim_world *world)
{
    struct rp_observation seen = {
        .kind = RP_SEE_FILE_DELETED, .path = rp_view_text("db/cpu/a"), .value = 9};
    fake_see(world, READER, &seen);
    seen.path = rp_view_text("db/cpu/b");
    seen.value = 8;
    fake_see(world, READER, &seen);
}

static void told_of_what_is_not(struct sim_world *world)
{
    struct rp_observation seen = {
        .kind = RP_SEE_FILE_REGISTERED, .path = rp_view_text("db/cpu/a"), .lsn = 9, .value = 9};
    fake_see(world, READER, &seen);
    fake_see_value(world, READER, RP_SEE_APPLIED, 9, 1);
}

/* ---- States ----------------------------------------------------------------------------------- */

/* Entries are immutable; a stray write is what these stories are of. */
static struct rp_file_entry *entry_of(struct sim_world *world)
{
    const struct rp_file_entry *entry =
        rp_manifest_file(world->pods[READER].node.manifest, rp_view_text("db/cpu/a"));
    return (struct rp_file_entry *)(uintptr_t)entry;
}

static void all_have_a_file(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    story_pull(world, OTHER, file);
    story_all_ready(world);
}

static void index_differs_from_entry(struct sim_world *world)
{
    all_have_a_file(world);
    const struct fake_file *other = story_flushed(world, "db/cpu/b");
    story_pull(world, READER, other);
    story_pull(world, OTHER, other);
    entry_of(world)->path = rp_view_text("db/cpu/c");
    story_rest(world);
}

/* The cluster never comes to rest. */
static void index_differs_between_two_commands(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    (void)story_flushed(world, "db/cpu/b");
    entry_of(world)->path = rp_view_text("db/cpu/c");
    SIM_CHECK_PORT.disable(world->checks,
                           SIM_PROP_APPLY_DETERMINISTIC); /* it breaks snapshots too */
    fake_apply_node(world, READER, 100, &(struct rp_node_record){.id = rp_view_text("reader-2")});
}

static void snapshot_of_another_state(struct sim_world *world)
{
    all_have_a_file(world);
    entry_of(world)->size_bytes += 1;
    story_rest(world);
}

/* ---- The walk --------------------------------------------------------------------------------- */

static void second_walk(struct sim_world *world)
{
    story_all_ready(world);
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 0, 0);
}

static void walk_that_skips(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    (void)story_flushed(world, "db/cpu/b");
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 2, 2);
    fake_see_file(world, READER, RP_SEE_ANNOUNCED, file, RP_ANNOUNCE_DUPLICATE, RP_ANNOUNCE_WALK);
    fake_see_value(world, READER, RP_SEE_WALK_END, 2, 1);
}

static void walk_complete_in_the_stop(struct sim_world *world)
{
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 0, 0);
    fake_see_value(world, READER, RP_SEE_STOP_BEGIN, 0, 0);
    fake_see_value(world, READER, RP_SEE_WALK_END, 0, 1);
}

static void walk_without_end(struct sim_world *world)
{
    story_become_ready(world, WRITER);
    story_become_ready(world, OTHER);
    fake_see_value(world, READER, RP_SEE_BARRIER_END, 0, 0);
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 0, 0);
    fake_see_value(world, READER, RP_SEE_READY, 1, 0);
    world->pods[READER].node.inspection.is_ready = true;
    story_rest(world);
}

/* ---- Crashes ---------------------------------------------------------------------------------- */

static void loss_that_nobody_noticed(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    story_crash(world, WRITER);
    story_crash(world, READER);
    ck_assert_int_eq(sim_store_remove(world->pods[READER].store, file->version.path), 0);
    fake_pass(world, 1);
    fake_life_begins(world, READER);
    fake_apply(world, READER, 1, file);
    story_rest(world);
}

static void pulled_though_the_sync_failed(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_fetch(world, READER, file);
    fake_see_file(world, READER, RP_SEE_PUBLISH_BEGIN, file, 0, 0);
    fake_publish(world, READER, file);
    struct rp_observation seen = {
        .kind = RP_SEE_PUBLISHED, .path = file->version.path, .error = RP_ERR_IO};
    fake_see(world, READER, &seen);
    story_pull_end(world, READER, file, RP_PULL_PULLED, 1);
}

/* The store says that all went well, and the medium has got nothing. */
static void stored_by_the_word_of_the_port(struct sim_world *world)
{
    fake_see_file(world, WRITER, RP_SEE_PUBLISHED, fake_version(world, "db/cpu/a"), 1, 0);
}

/* The version before lies under the name, durably. */
static void rewrite_whose_sync_failed(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    stored_by_the_word_of_the_port(world);
}

static void rewrite_undone_after_a_crash(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    const struct fake_file *rewrite = fake_made_from(world, "db/cpu/a", file);
    fake_publish(world, WRITER, rewrite);
    story_crash(world, WRITER);
    fake_life_begins(world, WRITER);
    fake_apply(world, WRITER, 1, file);
    story_first_attempt(world, WRITER, file);
    story_try_peer(world, WRITER, file, "reader-1", 1, RP_FETCH_OK);
    story_finish_pull(world, WRITER, file, 1);
}

static void flush_undone_after_a_crash(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_flush(world, "db/cpu/a")->version.parts[0]->is_accepted = true;
    story_crash(world, WRITER);
    fake_life_begins(world, WRITER);
    fake_apply(world, WRITER, 1, file);
    story_first_attempt(world, WRITER, file);
    story_try_peer(world, WRITER, file, "reader-1", 1, RP_FETCH_OK);
    story_finish_pull(world, WRITER, file, 1);
}

static void report_forgotten(struct sim_world *world, int pod, const struct fake_file *file)
{
    fake_see(world, pod,
             &(struct rp_observation){.kind = RP_SEE_REGISTER_DONE,
                                      .error = RP_ERR_FORGOTTEN,
                                      .path = file->version.path,
                                      .value = RP_REGISTER_REFUSED});
}

/* The manifest has forgotten nothing, so the report excuses nothing. */
static void flush_given_up_without_cause(struct sim_world *world)
{
    const struct fake_file *file = story_flush(world, "db/cpu/a");
    story_crash(world, WRITER);
    fake_life_begins(world, WRITER);
    report_forgotten(world, WRITER, file);
    story_all_ready(world);
    story_rest(world);
}

/* Two writers have flushed equal bytes. Both flushes have a note, so forgotten deletions excuse neither. */
static void give_up_equal_flushes(struct sim_world *world, int reporter)
{
    const struct fake_file *file = story_flush(world, "db/cpu/a");
    world->truth.versions[0].version.repeat_count = 1;
    world->truth.versions[0].version.origin_pod = world->pods[reporter].number;
    story_crash(world, WRITER);
    fake_life_begins(world, WRITER);
    fake_publish(world, reporter, file);
    struct rp_state *state =
        (struct rp_state *)(uintptr_t)rp_manifest_state(world->pods[reporter].node.manifest);
    state->forgotten_index = 5;
    report_forgotten(world, reporter, file);
    state->forgotten_index = 0;
    story_all_ready(world);
    story_rest(world);
}

static void flush_given_up_for_forgotten_deletions(struct sim_world *world)
{
    give_up_equal_flushes(world, WRITER);
}

static void flush_left_after_another_writers_report(struct sim_world *world)
{
    give_up_equal_flushes(world, OTHER);
}

/* ---- What catch-up owes ----------------------------------------------------------------------- */

/* Announced to a reader whose barrier has not passed. */
static const struct fake_file *announce_early(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    fake_see_value(world, READER, RP_SEE_STARTED, 0, 0);
    story_announce(world, READER, file);
    return file;
}

static void announced_and_not_owed(struct sim_world *world)
{
    (void)announce_early(world);
    story_says_owed(world, READER, 0, 0);
}

static void failure_that_is_forgotten(struct sim_world *world)
{
    const struct fake_file *file = announce_early(world);
    story_says_owed(world, READER, 1, 0);
    fake_see_file(world, READER, RP_SEE_PULL_END, file, RP_PULL_FAILED, 3);
    story_says_owed(world, READER, 0, 0);
}

static void deleted_and_still_owed(struct sim_world *world)
{
    (void)announce_early(world);
    fake_delete(world, "db/cpu/a");
    story_says_owed(world, READER, 1, 0);
}

static void found_where_it_is_not(struct sim_world *world)
{
    const struct fake_file *file = announce_early(world);
    fake_see_file(world, READER, RP_SEE_OWED_FOUND, file, 0, 0);
}

/* ---- Lists of members -------------------------------------------------------------------------- */

static void running_node_is_not_listed(struct sim_world *world)
{
    story_all_ready(world);
    world->pods[READER].node.odd_id = "reader-2";
    world->pods[READER].node.odd_state = RP_PEER_UNKNOWN;
    story_rest(world);
}

static void recorded_node_is_left_out(struct sim_world *world)
{
    story_all_ready(world);
    story_recorded(world, READER);
    world->pods[READER].node.inspection.peer_count = 0;
    story_rest(world);
}

static void running_node_counts_as_dead(struct sim_world *world)
{
    story_all_ready(world);
    world->pods[READER].node.odd_id = "reader-2";
    world->pods[READER].node.odd_state = RP_PEER_DEAD;
    story_rest(world);
}

static void silent_node_counts_as_healthy(struct sim_world *world)
{
    struct rp_observation seen = {
        .kind = RP_SEE_HEARTBEAT, .error = RP_ERR_TIMEOUT, .peer_id = rp_view_text("reader-2")};
    fake_see(world, READER, &seen);
    fake_pass(world, 36 * RP_NS_PER_S);
    fake_see(world, READER, &seen);
}

static void departed_node_is_listed(struct sim_world *world)
{
    story_all_ready(world);
    fake_see_request(world, WRITER, "leave", 'a', FAKE_WALL_S);
    story_stop(world, OTHER, RP_NS_PER_S);
    fake_pass(world, 60 * RP_NS_PER_S);
    story_rest(world);
}

const struct bad_story bad_of_state[] = {
    {"running node is not listed", SIM_PROP_LISTS_MEMBERS, running_node_is_not_listed},
    {"recorded node is left out", SIM_PROP_LISTS_MEMBERS, recorded_node_is_left_out},
    {"running node counts as dead", SIM_PROP_LISTS_MEMBERS, running_node_counts_as_dead},
    {"silent node counts as healthy", SIM_PROP_LISTS_MEMBERS, silent_node_counts_as_healthy},
    {"departed node is listed", SIM_PROP_LISTS_MEMBERS, departed_node_is_listed},
    {"negative size", SIM_PROP_MANIFEST_CLEAN, negative_size},
    {"hash that is none", SIM_PROP_MANIFEST_CLEAN, hash_that_is_none},
    {"path that leads out", SIM_PROP_MANIFEST_CLEAN, path_that_leads_out},
    {"refusal that nobody counts", SIM_PROP_MANIFEST_CLEAN, refusal_that_nobody_counts},
    {"refusal with an effect", SIM_PROP_ALL_OR_NOTHING, refusal_with_an_effect},
    {"change told twice", SIM_PROP_CALLBACK_ORDER, change_told_twice},
    {"change not told", SIM_PROP_CALLBACK_ORDER, change_not_told},
    {"told out of order", SIM_PROP_CALLBACK_ORDER, told_out_of_order},
    {"told of what is not", SIM_PROP_CALLBACK_ORDER, told_of_what_is_not},
    {"index differs from entry", SIM_PROP_INDEX_CONSISTENT, index_differs_from_entry},
    {"index differs between two commands", SIM_PROP_INDEX_CONSISTENT,
     index_differs_between_two_commands},
    {"snapshot of another state", SIM_PROP_APPLY_DETERMINISTIC, snapshot_of_another_state},
    {"second walk", SIM_PROP_WALK_COMPLETE, second_walk},
    {"walk that skips", SIM_PROP_WALK_COMPLETE, walk_that_skips},
    {"walk complete in the stop", SIM_PROP_WALK_COMPLETE, walk_complete_in_the_stop},
    {"walk without end", SIM_PROP_WALK_ENDS, walk_without_end},
    {"loss that nobody noticed", SIM_PROP_CRASH_DURABLE, loss_that_nobody_noticed},
    {"pulled though the sync failed", SIM_PROP_CRASH_DURABLE, pulled_though_the_sync_failed},
    {"stored by the word of the port", SIM_PROP_CRASH_DURABLE, stored_by_the_word_of_the_port},
    {"rewrite whose sync failed", SIM_PROP_CRASH_DURABLE, rewrite_whose_sync_failed},
    {"rewrite undone after a crash", SIM_PROP_NOTHING_FORGOTTEN, rewrite_undone_after_a_crash},
    {"flush undone after a crash", SIM_PROP_NOTHING_FORGOTTEN, flush_undone_after_a_crash},
    {"flush given up without cause", SIM_PROP_NOTHING_FORGOTTEN, flush_given_up_without_cause},
    {"flush given up for forgotten deletions", SIM_PROP_NOTHING_FORGOTTEN,
     flush_given_up_for_forgotten_deletions},
    {"flush left after another writer's report", SIM_PROP_NOTHING_FORGOTTEN,
     flush_left_after_another_writers_report},
    {"announced and not owed", SIM_PROP_OUTCOME_ACCOUNTING, announced_and_not_owed},
    {"failure that is forgotten", SIM_PROP_OUTCOME_ACCOUNTING, failure_that_is_forgotten},
    {"deleted and still owed", SIM_PROP_OUTCOME_ACCOUNTING, deleted_and_still_owed},
    {"found where it is not", SIM_PROP_OUTCOME_ACCOUNTING, found_where_it_is_not},
};
const size_t bad_of_state_count = sizeof bad_of_state / sizeof bad_of_state[0];
