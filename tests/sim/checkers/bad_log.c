/* Stories that break what is said of the replicated log, of walks over it, and of waits that connections
 * show. */
#include "protocol/wire/message.h"
#include "tests/lib/chunk_of.h"
#include "tests/sim/checkers/bad_story.h"

/* ---- Votes and logs ------------------------------------------------------------------------------ */

static void two_votes_in_a_term(struct sim_world *world)
{
    SIM_CHECK_PORT.voted(world->pods[READER].checked, 12, 3, 11);
    story_crash(world, READER);
    fake_life_begins(world, READER);
    SIM_CHECK_PORT.voted(world->pods[READER].checked, 12, 3, 13);
}

static void vote_in_a_former_term(struct sim_world *world)
{
    SIM_CHECK_PORT.voted(world->pods[READER].checked, 12, 4, 11);
    SIM_CHECK_PORT.voted(world->pods[READER].checked, 12, 3, 11);
}

/* Its terms go up, and nobody else has heard of any. */
static void candidate_whom_nobody_hears(struct sim_world *world)
{
    for (uint64_t term = 3; term <= 6; term += 1) {
        SIM_CHECK_PORT.voted(world->pods[READER].checked, 12, term, 12);
    }
}

static void see(struct sim_world *world, enum rp_observation_kind kind)
{
    const struct rp_observation seen = {.kind = kind, .value = 1, .code = rp_view_text("")};
    SIM_CHECK_PORT.observe(world->pods[READER].checked, &seen);
}

static void ready_on_a_foreign_volume(struct sim_world *world)
{
    world->pods[READER].is_foreign = true;
    see(world, RP_SEE_STARTED);
    see(world, RP_SEE_READY);
}

static void ready_on_a_copy(struct sim_world *world)
{
    world->pods[READER].original = &world->pods[0];
    world->pods[0].has_leader = true;
    see(world, RP_SEE_STARTED);
    story_all_ready(world);
}

static void own_volume_refused(struct sim_world *world)
{
    see(world, RP_SEE_FOLDER_REFUSED);
}

static void give_logs(struct sim_world *world, uint64_t reader_index)
{
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        uint64_t index = pod == READER ? reader_index : 9;
        world->pods[pod].has_log = true;
        world->pods[pod].log = (struct sim_pod_log){(uint64_t)pod + 1, index, index};
    }
}

/* The only voter stops at once, though the other nodes could take its vote. */
static void needed_voter_leaves(struct sim_world *world)
{
    give_logs(world, 9);
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        world->pods[pod].is_standby = pod != WRITER;
    }
    story_stop(world, WRITER, RP_NS_PER_S);
    SIM_CHECK_PORT.rest(world->checks, SIM_REST_EXCUSED, NULL);
}

static void leader_on_a_full_volume(struct sim_world *world)
{
    sim_store_set_faults(world->pods[WRITER].store, &(struct fault_disk_spec){.is_full = true});
    fake_see_value(world, WRITER, RP_SEE_STORE_FAILED, 0, 0);
    for (int beat = 0; beat < 30; beat += 1) {
        fake_pass(world, 5 * RP_NS_PER_S);
        fake_see_value(world, WRITER, RP_SEE_HEARTBEAT, 0, 0);
    }
}

static void leader_without_a_committed_entry(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    give_logs(world, 0);
    fake_see_value(world, READER, RP_SEE_LEADER, 2, 5);
}

static void applied_before_it_was_durable(struct sim_world *world)
{
    give_logs(world, 0);
    world->pods[OTHER].log.durable_index = 0;
    (void)story_flushed(world, "db/cpu/a");
}

/* The volume is lost before the entry exists, so it cannot have confirmed it. */
static void applied_too_early_after_a_lost_volume(struct sim_world *world)
{
    SIM_CHECK_PORT.disk_moved(world->pods[OTHER].checked, NULL);
    applied_before_it_was_durable(world);
}

/* What the first node was told to apply is not what all of them applied. */
static void state_that_the_log_does_not_give(struct sim_world *world)
{
    SIM_CHECK_PORT.command(world->pods[WRITER].checked, 1, 1, rp_view_text("{}"));
    story_pull(world, OTHER, story_flushed(world, "db/cpu/a"));
    story_stop_all(world);
}

/* ---- The walk ------------------------------------------------------------------------------------ */

/* As many visits as entries, and one entry twice. */
static void one_entry_visited_for_another(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    (void)story_flushed(world, "db/cpu/b");
    fake_see_value(world, WRITER, RP_SEE_WALK_BEGIN, 2, 2);
    for (int time = 0; time < 2; time += 1) {
        fake_see_file(world, WRITER, RP_SEE_ANNOUNCED, file, RP_ANNOUNCE_SELF, RP_ANNOUNCE_WALK);
    }
    fake_see_value(world, WRITER, RP_SEE_WALK_END, 2, 1);
}

/* ---- Waits --------------------------------------------------------------------------------------- */

static void attempted_too_late(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_first_attempt(world, READER, file);
    story_try_peer(world, READER, file, "writer-1", 1, RP_FETCH_FAILED);
    fake_pass(world, 2 * RP_NS_PER_S); /* where half a second was to be waited */
    story_attempt(world, READER, file, 2);
}

static const struct fake_file *fail_and_pause(struct sim_world *world, const char *path)
{
    const struct fake_file *file = story_flushed(world, path);
    story_first_attempt(world, READER, file);
    story_try_peer(world, READER, file, "writer-1", 1, RP_FETCH_FAILED);
    fake_see_file(world, READER, RP_SEE_PULL_PAUSED, file, 0, 0);
    return file;
}

/* No other pull had a worker meanwhile. */
static void went_on_too_late(struct sim_world *world)
{
    const struct fake_file *file = fail_and_pause(world, "db/cpu/a");
    fake_pass(world, 4 * RP_NS_PER_S);
    fake_see_file(world, READER, RP_SEE_PULL_BEGIN, file, 0, 1);
    story_attempt(world, READER, file, 2);
}

/* A slow disk excuses the time that the look at it takes, and not what was waited before. */
static void waited_before_a_slow_look(struct sim_world *world)
{
    const struct fake_file *file = fail_and_pause(world, "db/cpu/a");
    fake_pass(world, 4 * RP_NS_PER_S);
    fake_see_file(world, READER, RP_SEE_PULL_BEGIN, file, 0, 1);
    story_slow_look(world, READER, file);
    story_attempt(world, READER, file, 2);
}

static void went_on_without_a_pause(struct sim_world *world)
{
    const struct fake_file *file = fail_and_pause(world, "db/cpu/a");
    fake_see_file(world, READER, RP_SEE_PULL_BEGIN, file, 0, 1);
    fake_see_file(world, READER, RP_SEE_PULL_BEGIN, file, 1, 1);
}

/* Four workers, and nobody has one. */
static void waited_for_pulls_that_pause(struct sim_world *world)
{
    static const char *const PATHS[] = {"db/cpu/a", "db/cpu/b", "db/cpu/c", "db/cpu/d"};
    for (size_t row = 0; row < 4; row += 1) {
        (void)fail_and_pause(world, PATHS[row]);
    }
    story_announce(world, READER, story_flushed(world, "db/cpu/e"));
    fake_pass(world, RP_NS_PER_S);
    fake_see_value(world, READER, RP_SEE_HEARTBEAT, 0, 0);
}

static void ask(struct sim_world *world, uint8_t type, rp_time_ns duration_ns)
{
    const uint8_t head[5] = {0, 0, 0, 3, type};
    struct sim_pod *pod = &world->pods[READER];
    SIM_CHECK_PORT.conn_opened(pod->checked, 5, false);
    SIM_CHECK_PORT.conn_sent(pod->checked, 5, CHUNK_OF(rp_view_make(head, sizeof head)));
    fake_pass(world, duration_ns);
    SIM_CHECK_PORT.conn_closed(pod->checked, 5, true);
}

static void heartbeat_without_an_end(struct sim_world *world)
{
    ask(world, RP_MSG_HEARTBEAT, 7 * RP_NS_PER_S);
}

static void leave_without_an_end(struct sim_world *world)
{
    ask(world, RP_MSG_LEAVE_NOTIFY, 3 * RP_NS_PER_S);
}

static void silent_caller_is_kept(struct sim_world *world)
{
    SIM_CHECK_PORT.conn_opened(world->pods[READER].checked, 5, true);
    fake_pass(world, 11 * RP_NS_PER_S);
    SIM_CHECK_PORT.conn_closed(world->pods[READER].checked, 5, true);
}

static void dial_without_an_end_at_rest(struct sim_world *world)
{
    story_all_ready(world);
    SIM_CHECK_PORT.conn_opened(world->pods[READER].checked, 5, false);
    fake_pass(world, 11 * RP_NS_PER_S);
    story_rest(world);
}

static void deleted_registration_committed_again(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    fake_delete(world, "db/cpu/a");
    fake_commit(world, file);
}

static void replaced_registration_committed_again(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    (void)story_flushed(world, "db/cpu/a");
    fake_commit(world, file);
}

static void registration_repeated_in_a_restored_cluster(struct sim_world *world)
{
    SIM_CHECK_PORT.history_changed(world->pods[WRITER].checked, world->pods[WRITER].node.manifest);
    deleted_registration_committed_again(world);
}

static void two_requests_open_for_one_join(struct sim_world *world)
{
    const struct rp_join_request join = story_join(true);
    story_all_ready(world);
    fake_see_value(world, WRITER, RP_SEE_LEADER, 1, 2);
    story_join_said(world, &join, "writer-1");
    story_join_believed(world, WRITER, &join, true);
    world->pods[WRITER].node.inspection.request_count = 2;
    story_rest(world);
}

const struct bad_story bad_of_logs[] = {
    {"applied too early after a lost volume", SIM_PROP_CONSENSUS_SAFE,
     applied_too_early_after_a_lost_volume},
    {"registration repeated in a restored cluster", SIM_PROP_STAYS_DELETED,
     registration_repeated_in_a_restored_cluster},
    {"two requests open for one join", SIM_PROP_NO_LEAKS, two_requests_open_for_one_join},
    {"deleted registration committed again", SIM_PROP_STAYS_DELETED,
     deleted_registration_committed_again},
    {"replaced registration committed again", SIM_PROP_STAYS_DELETED,
     replaced_registration_committed_again},
    {"two votes in a term", SIM_PROP_CONSENSUS_SAFE, two_votes_in_a_term},
    {"vote in a former term", SIM_PROP_CONSENSUS_SAFE, vote_in_a_former_term},
    {"needed voter leaves", SIM_PROP_KEEPS_MAJORITY, needed_voter_leaves},
    {"leader on a full volume", SIM_PROP_FAILS_OVER, leader_on_a_full_volume},
    {"candidate whom nobody hears", SIM_PROP_NO_VAIN_ELECTION, candidate_whom_nobody_hears},
    {"ready on a foreign volume", SIM_PROP_OWN_FOLDER, ready_on_a_foreign_volume},
    {"ready on a copy", SIM_PROP_OWN_FOLDER, ready_on_a_copy},
    {"own volume refused", SIM_PROP_OWN_FOLDER, own_volume_refused},
    {"leader without a committed entry", SIM_PROP_CONSENSUS_SAFE, leader_without_a_committed_entry},
    {"applied before it was durable", SIM_PROP_CONSENSUS_SAFE, applied_before_it_was_durable},
    {"state that the log does not give", SIM_PROP_APPLY_DETERMINISTIC,
     state_that_the_log_does_not_give},
    {"one entry visited for another", SIM_PROP_WALK_COMPLETE, one_entry_visited_for_another},
    {"attempted too late", SIM_PROP_RETRY_BUDGET, attempted_too_late},
    {"went on too late", SIM_PROP_RETRY_BUDGET, went_on_too_late},
    {"waited before a slow look", SIM_PROP_RETRY_BUDGET, waited_before_a_slow_look},
    {"went on without a pause", SIM_PROP_SINGLE_FLIGHT, went_on_without_a_pause},
    {"waited for pulls that pause", SIM_PROP_USES_WORKERS, waited_for_pulls_that_pause},
    {"heartbeat without an end", SIM_PROP_EVERY_WAIT_BOUNDED, heartbeat_without_an_end},
    {"leave without an end", SIM_PROP_EVERY_WAIT_BOUNDED, leave_without_an_end},
    {"silent caller is kept", SIM_PROP_EVERY_WAIT_BOUNDED, silent_caller_is_kept},
    {"dial without an end at rest", SIM_PROP_EVERY_WAIT_BOUNDED, dial_without_an_end_at_rest},
};
const size_t bad_of_logs_count = sizeof bad_of_logs / sizeof bad_of_logs[0];
