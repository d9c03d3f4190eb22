/* Event sequences that violate the properties of the catch-up walk (a node's pass over the manifest
 * to find missing files): concurrent manifest changes, pacing, and pull order. */
#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "tests/sim/checkers/bad_story.h"

static void announce_file_from_walk(struct sim_world *world, const struct fake_file *file,
                                    enum rp_announce_result result)
{
    fake_see_file(world, READER, RP_SEE_ANNOUNCED, file, result, RP_ANNOUNCE_WALK);
}

/* ---- Changes that overtake the walk ----------------------------------------------------------- */

/* The catch-up walk over the manifest skips a file that was rewritten meanwhile and announced from
 * the Raft log. Another file is deleted, so the walk's file counts still match. */
static void walk_skips_rewritten_file(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    const struct fake_file *other = story_flushed(world, "db/cpu/b");
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 2, 2);
    announce_file_from_walk(world, other, RP_ANNOUNCE_DUPLICATE);
    fake_delete(world, "db/cpu/b");
    story_announce(world, READER, story_flushed(world, "db/cpu/a"));
    fake_see_value(world, READER, RP_SEE_WALK_END, 1, 1);
}

static void new_file_never_announced(struct sim_world *world)
{
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 0, 0);
    (void)story_flushed(world, "db/cpu/a");
    fake_see_value(world, READER, RP_SEE_WALK_END, 0, 1);
}

static void only_old_version_announced(struct sim_world *world)
{
    const struct fake_file *old = story_flushed(world, "db/cpu/a");
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 1, 1);
    (void)story_flushed(world, "db/cpu/a");
    announce_file_from_walk(world, old, RP_ANNOUNCE_DUPLICATE);
    fake_see_value(world, READER, RP_SEE_WALK_END, 1, 1);
}

/* ---- Start and progress of the walk ---------------------------------------------------------- */

static void walk_begins_before_raft_barrier(struct sim_world *world)
{
    fake_see_value(world, READER, RP_SEE_STARTED, 0, 0);
    fake_see_value(world, READER, RP_SEE_LEADER, 1, 0);
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 0, 0);
}

static void walk_without_waiting_for_a_leader(struct sim_world *world)
{
    struct rp_observation failed = {.kind = RP_SEE_BARRIER_END, .error = RP_ERR_NOT_LEADER};
    fake_see_value(world, READER, RP_SEE_STARTED, 0, 0);
    fake_pass(world, RP_WALK_LEADER_WAIT_NS - 1);
    fake_see(world, READER, &failed);
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 0, 0);
}

static void walk_exceeds_queue_high_water(struct sim_world *world)
{
    static const char *const PATHS[] = {"db/cpu/a", "db/cpu/b", "db/cpu/c", "db/cpu/d"};
    world->pods[READER].config.replication_queue_size = 4;
    world->pods[READER].config.replication_catchup_queue_high_water_ppm = 500000;
    for (size_t row = 0; row < 4; row += 1) {
        world->pods[READER].node.inspection.catchup.queue_depth += 1;
        announce_file_from_walk(world, story_flushed(world, PATHS[row]), RP_ANNOUNCE_QUEUED);
    }
}

static void manifest_copied_for_each_page(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    const uint64_t count = UINT64_C(2) * RP_WALK_PAGE_MAX + 1;
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 1, count);
    for (uint64_t row = 0; row < count; row += 1) {
        world->asked_bytes += row % RP_WALK_PAGE_MAX == 0 ? count * sizeof(void *) : 0;
        announce_file_from_walk(world, file, RP_ANNOUNCE_DUPLICATE);
    }
    fake_see_value(world, READER, RP_SEE_WALK_END, count, 1);
}

/* ---- Pulls ------------------------------------------------------------------------------------ */

/* Newer files are pulled before the oldest one, although the pull queue is far from full. */
static void newer_pulls_starve_oldest(struct sim_world *world)
{
    static const char *const LATER[] = {"db/cpu/b", "db/cpu/c", "db/cpu/d"};
    world->pods[READER].config.replication_pull_workers = 1;
    const struct fake_file *first = story_flushed(world, "db/cpu/a");
    story_announce(world, READER, first);
    for (size_t row = 0; row < 3; row += 1) {
        story_pull(world, READER, story_flushed(world, LATER[row]));
    }
    story_pull_begin(world, READER, first);
}

static void see_sized(struct sim_world *world, enum rp_observation_kind kind, const char *path,
                      int64_t size_bytes)
{
    const struct fake_file *file = story_flushed(world, path);
    struct rp_observation seen = {.kind = RP_SEE_ANNOUNCED,
                                  .path = file->version.path,
                                  .sha256 = rp_view_make(file->sha256, RP_SHA256_HEX),
                                  .lsn = file->lsn,
                                  .size_bytes = size_bytes};
    fake_see(world, READER, &seen);
    if (kind == RP_SEE_PULL_BEGIN) {
        seen.kind = kind;
        fake_see(world, READER, &seen);
    }
}

static void small_file_waits_behind_bulk(struct sim_world *world)
{
    world->pods[READER].config.replication_pull_workers = 1;
    see_sized(world, RP_SEE_PULL_BEGIN, "db/cpu/large", 1 << 30);
    see_sized(world, RP_SEE_ANNOUNCED, "db/cpu/a", 100);
    fake_pass(world, RP_NS_PER_S);
    see_sized(world, RP_SEE_ANNOUNCED, "db/cpu/b", 100);
}

static void fetch_from(struct sim_world *world, const struct fake_file *file, const char *peer,
                       rp_time_ns took_ns)
{
    story_first_attempt(world, READER, file);
    fake_see_peer(world, READER, RP_SEE_DIAL, file, peer, 1);
    fake_pass(world, took_ns);
    fake_see(world, READER,
             &(struct rp_observation){.kind = RP_SEE_FETCH_END,
                                      .path = file->version.path,
                                      .peer_id = rp_view_text(peer),
                                      .value = RP_FETCH_OK,
                                      .value2 = FAKE_LENGTH_BYTES});
    story_pull_end(world, READER, file, RP_PULL_CANCELLED, 1);
}

/* Returns a file that is an hour old, and that reader-2 has too. */
static const struct fake_file *old_file_with_two_holders(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, OTHER, file);
    story_list_peer(world, READER, "reader-2")->is_reached = true;
    world->pods[READER].wall_s += 3600;
    return file;
}

static void busy_origin_asked_alone(struct sim_world *world)
{
    const struct fake_file *file = old_file_with_two_holders(world);
    const struct fake_file *running = story_flushed(world, "db/cpu/b");
    story_first_attempt(world, READER, running);
    fake_see_peer(world, READER, RP_SEE_DIAL, running, "writer-1", 1);
    for (int row = 0; row < 20; row += 1) {
        fetch_from(world, file, "writer-1", RP_NS_PER_MS);
    }
}

static void slow_origin_preferred(struct sim_world *world)
{
    const struct fake_file *file = old_file_with_two_holders(world);
    fetch_from(world, file, "reader-2", RP_NS_PER_MS);
    for (int row = 0; row < 20; row += 1) {
        fetch_from(world, file, "writer-1", RP_NS_PER_S);
    }
}

static void another_peer_tried_after_success(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_fetch(world, READER, file);
    fake_see_file(world, READER, RP_SEE_PUBLISH_BEGIN, file, 0, 0);
    fake_publish(world, READER, file);
    fake_see_file(world, READER, RP_SEE_PUBLISHED, file, 0, 0);
    story_try_peer(world, READER, file, "reader-2", 1, RP_FETCH_OK);
}

static void outdated_version_pulled(struct sim_world *world)
{
    const struct fake_file *old = story_flushed(world, "db/cpu/a");
    (void)story_flushed(world, "db/cpu/a");
    story_announce(world, READER, old);
    story_pull_begin(world, READER, old);
}

static void peer_asked_for_a_deleted_file(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_first_attempt(world, READER, file);
    fake_delete(world, "db/cpu/a");
    story_try_peer(world, READER, file, "writer-1", 1, RP_FETCH_FAILED);
}

static void recreated_file_seen_as_duplicate(struct sim_world *world)
{
    story_first_attempt(world, READER, story_flushed(world, "db/cpu/a"));
    fake_delete(world, "db/cpu/a");
    fake_see_file(world, READER, RP_SEE_ANNOUNCED, story_flushed(world, "db/cpu/a"),
                  RP_ANNOUNCE_DUPLICATE, RP_ANNOUNCE_APPLIED);
}

const struct bad_story bad_of_catchup[] = {
    {"rewritten file passed over", SIM_PROP_WALK_COMPLETE, walk_skips_rewritten_file},
    {"new file announced by nobody", SIM_PROP_WALK_COMPLETE, new_file_never_announced},
    {"old version announced alone", SIM_PROP_WALK_COMPLETE, only_old_version_announced},
    {"walk before the barrier", SIM_PROP_WALK_COMPLETE, walk_begins_before_raft_barrier},
    {"walk without waiting for a leader", SIM_PROP_WALK_COMPLETE,
     walk_without_waiting_for_a_leader},
    {"walk beyond the mark", SIM_PROP_BOUNDED_STATE, walk_exceeds_queue_high_water},
    {"manifest copied for each page", SIM_PROP_STEP_BUDGET, manifest_copied_for_each_page},
    {"newest first", SIM_PROP_NO_STARVATION, newer_pulls_starve_oldest},
    {"small file behind bulk", SIM_PROP_NO_STARVATION, small_file_waits_behind_bulk},
    {"busy origin asked alone", SIM_PROP_BEST_SOURCE, busy_origin_asked_alone},
    {"slow origin preferred", SIM_PROP_BEST_SOURCE, slow_origin_preferred},
    {"next peer after a success", SIM_PROP_TRANSFER_BUDGET, another_peer_tried_after_success},
    {"former version pulled", SIM_PROP_CANCEL_STOPS_WORK, outdated_version_pulled},
    {"peer asked for a deleted file", SIM_PROP_CANCEL_STOPS_WORK, peer_asked_for_a_deleted_file},
    {"left to a deleted pull", SIM_PROP_OUTCOME_ACCOUNTING, recreated_file_seen_as_duplicate},
};
const size_t bad_of_catchup_count = sizeof bad_of_catchup / sizeof bad_of_catchup[0];
