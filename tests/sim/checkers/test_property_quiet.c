/* Honest stories, in which all checkers must be silent. */
#include "protocol/base/error.h"
#include "tests/lib/chunk_of.h"
#include "tests/lib/test.h"
#include "tests/sim/checkers/good_story.h"

static void close_down(struct sim_world *world)
{
    story_all_ready(world);
    story_rest(world);
    story_stop_all(world);
}

static void frozen_while_it_waits_for_a_leader(struct sim_world *world)
{
    fake_see_value(world, READER, RP_SEE_STARTED, 0, 0);
    fake_pass(world, RP_WALK_LEADER_WAIT_NS);
    world->pods[READER].frozen_ns = RP_WALK_LEADER_WAIT_NS / 2;
    fake_see_value(world, READER, RP_SEE_BARRIER_BEGIN, 0, 0);
    const struct rp_observation failed = {.kind = RP_SEE_BARRIER_END, .error = RP_ERR_NO_LEADER};
    fake_see(world, READER, &failed);
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 0, 0);
}

static void one_file_everywhere(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    fake_see_request(world, WRITER, "fetch", 'a', FAKE_WALL_S);
    story_serve(world, WRITER, file, 1);
    fake_see_file(world, WRITER, RP_SEE_SERVE_BYTES, file, FAKE_LENGTH_BYTES, 1);
    fake_see_file(world, WRITER, RP_SEE_SERVE_END, file, FAKE_LENGTH_BYTES, 1);
    story_pull(world, READER, file);
    story_pull(world, OTHER, file);
    close_down(world);
}

static void retries_and_fallback(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, OTHER, file);
    story_first_attempt(world, READER, file);
    story_try_peer(world, READER, file, "writer-1", 1, RP_FETCH_FAILED);
    story_try_peer(world, READER, file, "reader-2", 1, RP_FETCH_CHECKSUM_MISMATCH);
    fake_pass(world, 500 * RP_NS_PER_MS);
    story_attempt(world, READER, file, 2);
    story_try_peer(world, READER, file, "writer-1", 2, RP_FETCH_FAILED);
    fake_pass(world, RP_NS_PER_S);
    story_attempt(world, READER, file, 3);
    story_try_peer(world, READER, file, "reader-2", 3, RP_FETCH_OK);
    story_finish_pull(world, READER, file, 3);
    close_down(world);
}

static void retry_after_a_slow_look(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, OTHER, file);
    story_first_attempt(world, READER, file);
    story_try_peer(world, READER, file, "writer-1", 1, RP_FETCH_FAILED);
    fake_pass(world, 600 * RP_NS_PER_MS);
    story_slow_look(world, READER, file);
    story_attempt(world, READER, file, 2);
    story_try_peer(world, READER, file, "writer-1", 2, RP_FETCH_OK);
    story_finish_pull(world, READER, file, 2);
    close_down(world);
}

static void failed_pull_and_rescan(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, OTHER, file);
    story_announce(world, READER, file);
    story_pull_begin(world, READER, file);
    for (uint64_t number = 1; number <= 3; number += 1) {
        story_attempt(world, READER, file, number);
        story_try_peer(world, READER, file, "writer-1", number, RP_FETCH_NOT_ON_PEER);
        fake_pass(world, RP_BACKOFF_FIRST_NS << (number - 1));
    }
    story_pull_end(world, READER, file, RP_PULL_FAILED, 3);
    fake_pass(world, 60 * RP_NS_PER_S);
    story_pull(world, READER, file);
    close_down(world);
}

/* The older job is under way, a successor waits and is itself replaced; then the last one is pulled. */
static void replaced_while_under_way(struct sim_world *world)
{
    const struct fake_file *first = story_flushed(world, "db/cpu/a");
    story_pull(world, OTHER, first);
    story_first_attempt(world, READER, first);
    const struct fake_file *second = story_flushed(world, "db/cpu/a");
    story_announce(world, READER, second);
    const struct fake_file *third = story_flushed(world, "db/cpu/a");
    story_announce(world, READER, third);
    story_pull_end(world, READER, second, RP_PULL_OBSOLETE, 0);
    story_pull_end(world, READER, first, RP_PULL_OBSOLETE, 1);
    story_pull_begin(world, READER, third);
    story_attempt(world, READER, third, 1);
    story_try_peer(world, READER, third, "writer-1", 1, RP_FETCH_OK);
    story_finish_pull(world, READER, third, 1);
    story_pull(world, OTHER, third);
    close_down(world);
}

/* Exempt while nobody looked; found and pulled again when the node did. */
static void damage_is_repaired(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    story_pull(world, OTHER, file);
    story_all_ready(world);
    ck_assert_int_eq(
        sim_store_damage(world->pods[READER].store, file->version.path, SIM_STORE_SWAP), 0);
    ck_assert_int_eq(sim_store_remove(world->pods[OTHER].store, file->version.path), 0);
    story_rest(world);
    fake_pass(world, RP_NS_PER_S);
    story_pull(world, READER, file);
    story_pull(world, OTHER, file);
    story_rest(world);
    story_stop_all(world);
}

/* Its disk fails when the node looks for the file, and is well again before any peer is asked. */
static void misjudged_by_a_bad_disk(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    struct sim_store *store = world->pods[READER].store;
    struct fault_disk_spec faults = {.stat_error = 1};
    story_pull(world, OTHER, file);
    story_pull(world, READER, file);
    fake_pass(world, RP_NS_PER_S);
    sim_store_set_faults(store, &faults);
    story_announce(world, READER, file);
    story_pull_begin(world, READER, file);
    memset(&faults, 0, sizeof faults);
    sim_store_set_faults(store, &faults);
    story_attempt(world, READER, file, 1);
    story_try_peer(world, READER, file, "writer-1", 1, RP_FETCH_OK);
    story_finish_pull(world, READER, file, 1);
    close_down(world);
}

/* A compaction is given up before its record was ever touched again: nobody heard of the output. */
static void output_taken_back(struct sim_world *world)
{
    struct rp_view output = rp_view_text("db/cpu/compacted");
    fake_see(world, WRITER,
             &(struct rp_observation){.kind = RP_SEE_COMPACTION,
                                      .path = output,
                                      .code = rp_view_text("writing_output")});
    SIM_CHECK_PORT.called(world->pods[WRITER].checked, SIM_STORE_CALL_REMOVE, output);
    close_down(world);
}

static void file_that_nobody_has_any_more(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_crash(world, WRITER);
    ck_assert_int_eq(sim_store_remove(world->pods[WRITER].store, file->version.path), 0);
    story_rest(world);
}

static void flush_lost_by_a_crash(struct sim_world *world)
{
    (void)story_flush(world, "db/cpu/a");
    story_crash(world, WRITER);
    story_become_ready(world, READER);
    story_become_ready(world, OTHER);
    story_rest(world);
}

/* Its new version stands under the name, and its registration is on the way (behaviour.md 7.8). */
static void rewritten_before_it_is_ready(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    const struct fake_file *file = story_flush(world, "db/cpu/a");
    story_become_ready(world, WRITER);
    fake_commit(world, file);
    story_pull(world, READER, file);
    story_pull(world, OTHER, file);
    story_become_ready(world, READER);
    story_become_ready(world, OTHER);
    story_rest(world);
}

/* The time of the stop was over. The next life of that disk owes it. */
static void flush_left_for_the_next_life(struct sim_world *world)
{
    const struct fake_file *file = story_flush(world, "db/cpu/a");
    fake_see_value(world, WRITER, RP_SEE_STOP_BEGIN, 0, 0);
    fake_see_value(world, WRITER, RP_SEE_HANDOVER_BEGIN, RP_NS_PER_S, 0);
    fake_pass(world, RP_REGISTRAR_DRAIN_NS);
    fake_see_file(world, WRITER, RP_SEE_REGISTER_DONE, file, RP_REGISTER_ABANDONED, 0);
    fake_see_value(world, WRITER, RP_SEE_HANDOVER_END, 0, 0);
    fake_see_value(world, WRITER, RP_SEE_STOPPED, 0, 0);
    SIM_CHECK_PORT.life_ends(world->pods[WRITER].checked, false);
    world->pods[WRITER].state = SIM_POD_DOWN;
    story_become_ready(world, READER);
    story_become_ready(world, OTHER);
    story_rest(world);
}

static void deleted_while_queued(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_announce(world, READER, file);
    story_announce(world, OTHER, file);
    story_pull_begin(world, OTHER, file);
    fake_delete(world, "db/cpu/a");
    story_pull_end(world, READER, file, RP_PULL_OBSOLETE, 0);
    story_pull_end(world, OTHER, file, RP_PULL_OBSOLETE, 1);
    close_down(world);
}

static void same_nonce_in_another_life(struct sim_world *world)
{
    fake_see_request(world, WRITER, "fetch", 'a', FAKE_WALL_S - 300);
    fake_see_request(world, READER, "fetch", 'a', FAKE_WALL_S + 300);
    fake_see_request(world, WRITER, "fetch", 'b', FAKE_WALL_S);
    story_crash(world, WRITER);
    fake_life_begins(world, WRITER);
    fake_see_request(world, WRITER, "fetch", 'a', FAKE_WALL_S);
}

static void leaders_in_turn(struct sim_world *world)
{
    fake_see_value(world, WRITER, RP_SEE_LEADER, 11, 3);
    fake_see_value(world, READER, RP_SEE_LEADER, 11, 0);
    fake_see_value(world, READER, RP_SEE_LEADER, 12, 4);
    fake_see_value(world, WRITER, RP_SEE_LEADER, 11, 3);
}

static void leftovers_of_a_crash(struct sim_world *world)
{
    story_stage_one(world, READER);
    story_crash(world, READER);
    fake_life_begins(world, READER);
    close_down(world);
}

static void heartbeats_come_and_go(struct sim_world *world)
{
    story_all_ready(world);
    for (int beat = 0; beat < 3; beat += 1) {
        world->pods[READER].node.inspection.connection_count = 9;
        fake_see_value(world, READER, RP_SEE_HEARTBEAT, 0, 0);
        world->pods[READER].node.inspection.connection_count = 1;
        fake_see_value(world, READER, RP_SEE_HEARTBEAT, 0, 0);
        fake_pass(world, 5 * RP_NS_PER_S);
    }
    world->pods[READER].node.inspection.connection_count = 9;
    story_rest(world);
}

/* Everybody takes the file away after the grace; a hand puts it back on one disk, for nobody. */
static void deleted_and_put_back_by_a_hand(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    story_pull(world, OTHER, file);
    fake_delete(world, "db/cpu/a");
    fake_pass(world, RP_NS_PER_S);
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        fake_remove_by_node(world, pod, file);
    }
    fake_pass(world, 60 * RP_NS_PER_S);
    fake_put(world, READER, file);
    close_down(world);
}

static void damaged_file_is_removed(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    story_pull(world, OTHER, file);
    ck_assert_int_eq(
        sim_store_damage(world->pods[READER].store, file->version.path, SIM_STORE_FLIP), 0);
    fake_remove_by_node(world, READER, file);
    fake_pass(world, RP_NS_PER_S);
    story_pull(world, READER, file);
    close_down(world);
}

/* Transfers end before the stop goes on; own flushes may still appear. */
static void stopped_in_the_middle(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, OTHER, file);
    story_first_attempt(world, READER, file);
    fake_see_peer(world, READER, RP_SEE_DIAL, file, "writer-1", 1);
    story_serve(world, WRITER, file, 1);
    fake_see_file(world, WRITER, RP_SEE_SERVE_BYTES, file, 100, 1);
    fake_see_value(world, READER, RP_SEE_STOP_BEGIN, 0, 0);
    fake_see_peer(world, READER, RP_SEE_FETCH_END, file, "writer-1", RP_FETCH_CANCELLED);
    story_pull_end(world, READER, file, RP_PULL_CANCELLED, 1);
    story_end_stop(world, READER, RP_NS_PER_S);
    fake_see_value(world, WRITER, RP_SEE_STOP_BEGIN, 0, 0);
    fake_see_file(world, WRITER, RP_SEE_SERVE_END, file, 100, 1);
    const struct fake_file *last = story_flush(world, "db/cpu/b");
    fake_commit(world, last);
    fake_see_file(world, WRITER, RP_SEE_REGISTER_DONE, last, RP_REGISTER_DONE, 0);
    story_pull(world, OTHER, last);
    story_end_stop(world, WRITER, RP_NS_PER_S);
    story_become_ready(world, OTHER);
    story_rest(world);
}

static void end_fetch(struct sim_world *world, const struct fake_file *file, int error,
                      const char *class)
{
    struct rp_observation seen = {
        .kind = RP_SEE_FETCH_END,
        .path = file->version.path,
        .peer_id = rp_view_text("writer-1"),
        .value = RP_FETCH_FAILED,
        .error = error,
        .code = rp_view_text(class),
    };
    fake_see(world, READER, &seen);
}

/* Each limit used up to the last, one of them by a process that was frozen meanwhile. */
static void waits_to_the_limit(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, OTHER, file);
    story_first_attempt(world, READER, file);
    fake_see_peer(world, READER, RP_SEE_DIAL, file, "writer-1", 1);
    fake_pass(world, RP_FETCH_DIAL_TIMEOUT_NS);
    end_fetch(world, file, RP_ERR_TIMEOUT, "dial");
    fake_see_peer(world, READER, RP_SEE_DIAL, file, "reader-2", 1);
    fake_pass(world, 100 * RP_NS_PER_S);
    world->pods[READER].frozen_ns = 40 * RP_NS_PER_S;
    end_fetch(world, file, RP_ERR_TIMEOUT, "body_stream");
    fake_pass(world, RP_NS_PER_S);
    story_attempt(world, READER, file, 2);
    story_try_peer(world, READER, file, "writer-1", 2, RP_FETCH_OK);
    story_finish_pull(world, READER, file, 2);
    fake_see_value(world, READER, RP_SEE_PROPOSED, 7, 1);
    fake_see_value(world, READER, RP_SEE_JOIN_BEGIN, 0, 0);
    fake_pass(world, RP_PROPOSE_TIMEOUT_NS);
    fake_see_value(world, READER, RP_SEE_PROPOSE_END, 7, 0);
    fake_pass(world, RP_PROPOSE_TIMEOUT_NS);
    fake_see_value(world, READER, RP_SEE_JOIN_END, 0, 0);
    fake_see_value(world, READER, RP_SEE_PROPOSE_END, 7, 0); /* of a request before */
    close_down(world);
}

/* A process that is frozen does not hear of its stop before it goes on; the time is not its own. */
static void frozen_through_its_stop(struct sim_world *world)
{
    SIM_CHECK_PORT.stop_begins(world->pods[READER].checked);
    world->pods[READER].frozen_ns = 40 * RP_NS_PER_S;
    fake_pass(world, 40 * RP_NS_PER_S);
    SIM_CHECK_PORT.life_ends(world->pods[READER].checked, true); /* its grace ran out */
}

/* A resumed fetch goes on where it broke off; another peer begins anew; codes mean what they say. */
static void resumed_and_refused(struct sim_world *world)
{
    world->pods[READER].release = RP_RELEASE_ARC; /* whose part files are not staging objects */
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, OTHER, file);
    story_first_attempt(world, READER, file);
    fake_see_peer(world, READER, RP_SEE_DIAL, file, "writer-1", 1);
    story_ack(world, READER, file, "", true);
    story_fetch_end(world, READER, file, RP_FETCH_FAILED, 2000);
    fake_see_peer(world, READER, RP_SEE_DIAL, file, "reader-2", 1);
    story_ack(world, READER, file, "auth", false);
    story_fetch_end(world, READER, file, RP_FETCH_FAILED, 0);
    fake_pass(world, RP_NS_PER_S);
    story_attempt(world, READER, file, 2);
    struct rp_observation seen = {
        .kind = RP_SEE_DIAL,
        .path = file->version.path,
        .peer_id = rp_view_text("writer-1"),
        .value = 2,
        .value2 = 2000,
    };
    fake_see(world, READER, &seen);
    story_fetch_end(world, READER, file, RP_FETCH_OK, FAKE_LENGTH_BYTES - 2000);
    story_finish_pull(world, READER, file, 2);
    close_down(world);
}

/* Where the store's last byte is, a fetch may go on. */
static void resumed_where_it_was_staged(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_first_attempt(world, READER, file);
    fake_see_peer(world, READER, RP_SEE_DIAL, file, "writer-1", 1);
    story_ack(world, READER, file, "", true);
    story_fetch_end(world, READER, file, RP_FETCH_FAILED, 2000);
    story_stage(world, READER, file, 2000);
    fake_pass(world, RP_NS_PER_S);
    story_attempt(world, READER, file, 2);
    struct rp_observation seen = {
        .kind = RP_SEE_DIAL,
        .path = file->version.path,
        .peer_id = rp_view_text("writer-1"),
        .value = 2,
        .value2 = 2000,
    };
    fake_see(world, READER, &seen);
}

/* Lost in a crash, found missing by the next life, pulled again. */
static void lost_in_a_crash_and_pulled_again(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    story_pull(world, OTHER, file);
    story_crash(world, READER);
    ck_assert_int_eq(sim_store_remove(world->pods[READER].store, file->version.path), 0);
    fake_life_begins(world, READER);
    fake_apply(world, READER, 1, file);
    fake_see_value(world, READER, RP_SEE_BARRIER_END, 1, 0);
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 1, 1);
    fake_see_file(world, READER, RP_SEE_ANNOUNCED, file, RP_ANNOUNCE_DUPLICATE, RP_ANNOUNCE_WALK);
    fake_pass(world, RP_NS_PER_S);
    story_pull(world, READER, file);
    world->pods[READER].node.inspection.puller.skipped_dup = 1;
    fake_see_value(world, READER, RP_SEE_WALK_END, 1, 1);
    fake_see_value(world, READER, RP_SEE_READY, 1, 0);
    world->pods[READER].node.inspection.is_ready = true;
    story_become_ready(world, WRITER);
    story_become_ready(world, OTHER);
    story_rest(world);
    story_stop_all(world);
}

/* One worker, a backlog, and refusals by an attacker between. */
static void backlog_of_one_worker(struct sim_world *world)
{
    static const char *const PATHS[] = {"db/cpu/a", "db/cpu/b", "db/cpu/c"};
    const struct fake_file *files[3];
    world->pods[READER].config.replication_pull_workers = 1;
    for (size_t row = 0; row < 3; row += 1) {
        files[row] = story_flushed(world, PATHS[row]);
        story_pull(world, OTHER, files[row]);
        story_announce(world, READER, files[row]);
    }
    for (size_t row = 0; row < 3; row += 1) {
        story_pull_begin(world, READER, files[row]);
        story_attempt(world, READER, files[row], 1);
        story_try_peer(world, READER, files[row], "writer-1", 1, RP_FETCH_FAILED);
        fake_pass(world, RP_NS_PER_S);
        fake_see_value(world, READER, RP_SEE_REQUEST_REFUSED, 3, 0);
        story_attempt(world, READER, files[row], 2);
        story_try_peer(world, READER, files[row], "writer-1", 2, RP_FETCH_OK);
        story_finish_pull(world, READER, files[row], 2);
    }
    fake_see_request(world, READER, "heartbeat", 'h', FAKE_WALL_S);
    close_down(world);
}

static void refused_command(struct sim_world *world)
{
    struct rp_manifest *manifest = world->pods[READER].node.manifest;
    int error = rp_manifest_apply(manifest, 1, 1, rp_view_text("{}"));
    ck_assert_int_ne(error, 0);
    struct rp_observation seen = {.kind = RP_SEE_APPLIED, .value = 1, .error = error};
    fake_see(world, READER, &seen);
}

/* Sent again by its own transport, and recorded by somebody who holds it back: it is taken once. */
static void consensus_messages_of_members(struct sim_world *world)
{
    struct sim_check_consensus seen = {
        .kind = "AppendEntries",
        .is_authentic = true,
        .is_of_cluster = true,
        .is_addressed_here = true,
        .is_of_session = true,
        .identity = {1, 2, 3},
    };
    SIM_CHECK_PORT.consensus_recorded(world->pods[READER].checked, seen.identity);
    SIM_CHECK_PORT.consensus_recorded(world->pods[READER].checked, seen.identity);
    SIM_CHECK_PORT.consensus(world->pods[READER].checked, &seen);
    seen.is_resent = true;
    SIM_CHECK_PORT.consensus(world->pods[READER].checked, &seen);
    seen.is_resent = false;
    seen.identity[2] = 4;
    SIM_CHECK_PORT.consensus(world->pods[READER].checked, &seen);
    SIM_CHECK_PORT.consensus(world->pods[READER].checked, &seen);
    close_down(world);
}

/* A peer receives the node's pre-vote request before each election, but none of its vote requests. */
static void new_candidate_that_asked_first(struct sim_world *world)
{
    struct sim_check_consensus seen = {
        .kind = "RequestVote",
        .source = 12,
        .is_pre_vote = true,
        .is_authentic = true,
        .is_of_cluster = true,
        .is_addressed_here = true,
        .is_of_session = true,
    };
    for (uint64_t term = 4; term <= 9; term += 1) {
        SIM_CHECK_PORT.consensus(world->pods[WRITER].checked, &seen);
        SIM_CHECK_PORT.voted(world->pods[READER].checked, 12, term, 12);
    }
    close_down(world);
}

static void candidate_that_asked_first(struct sim_world *world)
{
    SIM_CHECK_PORT.voted(world->pods[READER].checked, 12, 3, 12);
    new_candidate_that_asked_first(world);
}

/* What a member asks for may have effects, in its call and in later ones of its connection. */
static void effects_of_a_member(struct sim_world *world)
{
    struct sim_pod *pod = &world->pods[WRITER];
    story_message(world, WRITER, 1, 0x30);
    fake_see_request(world, WRITER, "forward", 'f', FAKE_WALL_S);
    SIM_CHECK_PORT.effect(pod->checked, SIM_EFFECT_PROPOSAL);
    SIM_CHECK_PORT.call_ends(pod->checked);
    SIM_CHECK_PORT.call_begins(pod->checked, 1, CHUNK_OF(rp_view_text("more")));
    SIM_CHECK_PORT.effect(pod->checked, SIM_EFFECT_PROPOSAL);
    SIM_CHECK_PORT.call_ends(pod->checked);
    SIM_CHECK_PORT.effect(pod->checked, SIM_EFFECT_MEMBERSHIP); /* of nobody's message */
    SIM_CHECK_PORT.conn_closed(pod->checked, 1, false);
    story_message(world, WRITER, 1, 0x01); /* the handle is used again */
    SIM_CHECK_PORT.conn_closed(pod->checked, 1, true);
    SIM_CHECK_PORT.call_ends(pod->checked);
    close_down(world);
}

/* A reader may ask for a barrier, which changes nothing; what the leader wants by itself is its own affair. */
static void barrier_of_a_reader(struct sim_world *world)
{
    struct sim_pod *pod = &world->pods[WRITER];
    const struct rp_node_record record = {.id = rp_view_text("reader-2"),
                                          .role = rp_view_text("reader")};
    fake_apply_node(world, WRITER, 1, &record);
    story_message(world, WRITER, 1, RP_MSG_FORWARD_APPLY);
    fake_see_request(world, WRITER, "forward", 'f', FAKE_WALL_S);
    SIM_CHECK_PORT.proposes(pod->checked, rp_view_text("{\"type\":30}"));
    SIM_CHECK_PORT.call_ends(pod->checked);
    SIM_CHECK_PORT.proposes(pod->checked, rp_view_text("{\"type\":8}"));
    SIM_CHECK_PORT.conn_closed(pod->checked, 1, false);
}

/* Others hear of each try, or it is won. */
static void elections_that_are_heard(struct sim_world *world)
{
    world->pods[READER].has_log = true;
    world->pods[READER].log = (struct sim_pod_log){12, 9, 9};
    for (uint64_t term = 3; term <= 12; term += 1) {
        SIM_CHECK_PORT.voted(world->pods[READER].checked, 12, term, 12);
        if (term < 8) {
            SIM_CHECK_PORT.voted(world->pods[OTHER].checked, 13, term, 13);
        } else {
            fake_see_value(world, READER, RP_SEE_LEADER, 12, term);
        }
    }
}

/* Its time without a leader begins anew with each. */
static void taken_in_with_a_leader(struct sim_world *world)
{
    world->pods[WRITER].config.flush_leader_timeout_ns = 30 * RP_NS_PER_S;
    fake_see_value(world, WRITER, RP_SEE_LEADER, 1, 0);
    fake_pass(world, 60 * RP_NS_PER_S);
    (void)story_flushed(world, "db/cpu/a");
    fake_see_value(world, WRITER, RP_SEE_LEADER, 0, 0);
    fake_pass(world, 29 * RP_NS_PER_S);
    (void)story_flushed(world, "db/cpu/b");
}

/* Alike within a kind; kinds differ, and so do refusals of members' requests. */
static void refused_alike(struct sim_world *world)
{
    struct sim_pod *pod = &world->pods[READER];
    for (uint64_t why = 2; why <= 5; why += 1) {
        story_refusal(world, READER, "fetch", why, "authentication failed");
    }
    story_refusal(world, READER, "join", 0, "invalid shared secret");
    story_refusal(world, READER, "join", 0, "invalid shared secret");
    story_refusal(world, READER, "heartbeat", 0, "");
    story_message(world, READER, 1, 0x20);
    fake_see_request(world, READER, "fetch", 'f', FAKE_WALL_S);
    world->pods[READER].node.inspection.nonce_count = 1;
    story_refused(world, READER, "fetch", 9);
    story_send_error(world, READER, 1, "not in the manifest");
    SIM_CHECK_PORT.call_ends(pod->checked);
}

/* The whole file, an ack as long as a frame may be, and the fetch time-out to its end. */
static void hostile_to_the_limit(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    world->pods[WRITER].is_hostile = true;
    SIM_CHECK_PORT.turns_hostile(world->pods[READER].checked);
    story_dial(world, READER, file, 7);
    story_receive(world, READER, 7, FAKE_LENGTH_BYTES + (1 << 20) + 4);
    fake_pass(world, 60 * RP_NS_PER_S);
    story_fetch_end(world, READER, file, RP_FETCH_FAILED, 0);
}

/* A frame at its limit, and tables that grow with what has come in. */
static void memory_for_what_came(struct sim_world *world)
{
    struct sim_pod *pod = &world->pods[READER];
    story_message(world, READER, 1, 0x20);
    SIM_CHECK_PORT.allocated(pod->checked, 2u << 20);
    fake_see_request(world, READER, "fetch", 'f', FAKE_WALL_S);
    SIM_CHECK_PORT.call_ends(pod->checked);
    story_receive(world, READER, 1, 1 << 20);
    SIM_CHECK_PORT.call_begins(pod->checked, 1, CHUNK_OF(rp_view_text("more")));
    SIM_CHECK_PORT.allocated(pod->checked, 5u << 20);
    SIM_CHECK_PORT.call_ends(pod->checked);
}

/* Up to the bound, second after second; and beyond it where the network drives. */
static void busy_seconds(struct sim_world *world)
{
    struct sim_pod *pod = &world->pods[READER];
    SIM_CHECK_PORT.conn_opened(pod->checked, 7, false);
    for (int second = 0; second < 3; second += 1) {
        SIM_CHECK_PORT.step(pod->checked);
        for (int piece = 0; piece < 1000 * second; piece += 1) {
            SIM_CHECK_PORT.call_begins(pod->checked, 7, CHUNK_OF(rp_view_text("x")));
            SIM_CHECK_PORT.call_ends(pod->checked);
        }
        for (int step = 0; step < 99999 + 8000 * second; step += 1) {
            SIM_CHECK_PORT.step(pod->checked);
        }
        fake_pass(world, RP_NS_PER_S);
    }
    SIM_CHECK_PORT.step(pod->checked);
}

/* Votes go on from term to term, leaders have what is committed, and a majority has it on its disks;
 * what is asked and heard on connections ends at the last moment. */
static void logs_and_waits_to_the_limit(struct sim_world *world)
{
    const uint8_t head[5] = {0, 0, 0, 3, 0x04};
    struct sim_pod *pod = &world->pods[READER];
    for (int row = 0; row < FAKE_POD_COUNT; row += 1) {
        world->pods[row].has_log = true;
        world->pods[row].log = (struct sim_pod_log){(uint64_t)row + 1, 9, row == OTHER ? 0 : 9};
    }
    SIM_CHECK_PORT.voted(pod->checked, 2, 3, 0);
    SIM_CHECK_PORT.voted(pod->checked, 2, 3, 1);
    SIM_CHECK_PORT.voted(pod->checked, 2, 3, 1);
    SIM_CHECK_PORT.voted(pod->checked, 2, 4, 3);
    (void)story_flushed(world, "db/cpu/a");
    fake_see_value(world, READER, RP_SEE_LEADER, 2, 4);
    SIM_CHECK_PORT.conn_opened(pod->checked, 5, false);
    SIM_CHECK_PORT.conn_sent(pod->checked, 5, CHUNK_OF(rp_view_make(head, 3)));
    SIM_CHECK_PORT.conn_sent(pod->checked, 5, CHUNK_OF(rp_view_make(head + 3, 2)));
    SIM_CHECK_PORT.conn_opened(pod->checked, 6, true);
    fake_pass(world, 6 * RP_NS_PER_S);
    SIM_CHECK_PORT.conn_closed(pod->checked, 5, true);
    fake_pass(world, 4 * RP_NS_PER_S);
    SIM_CHECK_PORT.conn_closed(pod->checked, 6, true);
}

/* A leader's session is kept for half a minute after the last command, a node's own for longer: the host
 * that fell silent is not heard closing it. */
static void sessions_at_rest(struct sim_world *world)
{
    const uint8_t head[5] = {0, 0, 0, 3, RP_MSG_FORWARD_APPLY};
    struct sim_pod *pod = &world->pods[READER];
    story_all_ready(world);
    SIM_CHECK_PORT.conn_opened(pod->checked, 2, false);
    SIM_CHECK_PORT.conn_sent(pod->checked, 2, CHUNK_OF(rp_view_make(head, sizeof head)));
    fake_pass(world, 60 * RP_NS_PER_S);
    story_message(world, READER, 1, RP_MSG_FORWARD_APPLY);
    fake_see_request(world, READER, "forward", 'F', FAKE_WALL_S);
    SIM_CHECK_PORT.call_ends(pod->checked);
    fake_pass(world, 20 * RP_NS_PER_S);
    story_send(world, READER, 1, RP_MSG_FORWARD_APPLY_ACK, "{\"status\":\"ok\"}");
    fake_pass(world, 30 * RP_NS_PER_S);
    story_rest(world);
}

/* The version's own bytes; and others, once a member was hostile. */
static void staged_as_it_came(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_staged(world, READER, file, file->version.key, 900);
    story_staged(world, READER, file, file->version.key, FAKE_LENGTH_BYTES);
    world->pods[WRITER].is_hostile = true;
    SIM_CHECK_PORT.turns_hostile(world->pods[READER].checked);
    story_staged(world, READER, file, file->version.key + 1, FAKE_LENGTH_BYTES + 7);
}

/* Two of the three voters have the entry. The first of them has not heard yet that a fourth one left. */
static void committed_by_the_new_voters(struct sim_world *world)
{
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        uint64_t index = pod == FAKE_POD_COUNT - 1 ? 0 : 9;
        world->pods[pod].has_log = true;
        world->pods[pod].log = (struct sim_pod_log){(uint64_t)pod + 1, index, index};
    }
    world->pods[0].former_voter_count = 1;
    (void)story_flushed(world, "db/cpu/a");
}

/* Only the memory of the leader has that change so far. */
static void committed_by_voters_on_no_disk(struct sim_world *world)
{
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        world->pods[pod].former_voter_count = 1;
    }
    committed_by_the_new_voters(world);
}

/* Votes that were long on their way make a leader of term 4 when one of term 5 has gone ahead. */
static void leader_of_a_former_term(struct sim_world *world)
{
    for (int row = 0; row < FAKE_POD_COUNT; row += 1) {
        uint64_t index = row == READER ? 0 : 9;
        world->pods[row].has_log = true;
        world->pods[row].log = (struct sim_pod_log){(uint64_t)row + 1, index, index};
    }
    fake_see_value(world, WRITER, RP_SEE_LEADER, 1, 5);
    (void)story_flushed(world, "db/cpu/a");
    fake_see_value(world, READER, RP_SEE_LEADER, 2, 4);
}

/* First to whoever answers, then to the leader by name. Later reader-2 says goodbye and comes back as
 * an older release, which makes no second MAC. */
static void joins_of_a_member(struct sim_world *world)
{
    struct rp_join_request join = story_join(true);
    story_join_said(world, &join, "");
    story_join_believed(world, READER, &join, false);
    story_join_said(world, &join, "writer-1");
    story_join_believed(world, WRITER, &join, true);
    story_recorded(world, WRITER);
    struct rp_observation goodbye = {
        .kind = RP_SEE_SIGNED, .code = rp_view_text("leave"), .value = FAKE_WALL_S + 5};
    fake_see(world, OTHER, &goodbye);
    world->pods[OTHER].release = RP_RELEASE_ARC;
    join = story_join(false);
    join.auth_timestamp += 10;
    story_join_said(world, &join, "");
    story_join_believed(world, WRITER, &join, true);
}

/* wire.md 8.7 leaves it open: nobody can know that reader-2 makes second MACs. */
static void first_join_that_was_stripped(struct sim_world *world)
{
    struct rp_join_request join = story_join(false);
    join.role = rp_view_text("writer");
    story_join_believed(world, WRITER, &join, true);
}

/* The checkers do not receive the changes of leader of a node on another cluster's volume. */
static void unbound_fetch_at_a_foreign_node_with_a_leader(struct sim_world *world)
{
    world->pods[READER].is_foreign = true;
    world->pods[OTHER].release = RP_RELEASE_ARC;
    fake_see_value(world, READER, RP_SEE_LEADER, 11, 0);
    fake_see_request(world, READER, "fetch", 'a', FAKE_WALL_S);
}

/* The name of the only holder stands for another pod by now. */
static void ready_without_what_an_unlisted_twin_has(struct sim_world *world)
{
    const struct rp_node_record record = {.id = rp_view_text("writer-1"),
                                          .address = rp_view_text("elsewhere")};
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    world->pods[WRITER].has_twin = true;
    fake_apply_node(world, READER, ++world->truth.last_index, &record);
    fake_see_file(world, READER, RP_SEE_GIVEN_UP, file, 0, 0);
    story_become_ready(world, READER);
}

/* The last copy goes while its node is down. */
static void ready_without_what_nobody_has(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_crash(world, WRITER);
    ck_assert_int_eq(sim_store_remove(world->pods[WRITER].store, file->version.path), 0);
    fake_pass(world, 1);
    fake_life_begins(world, WRITER);
    fake_apply(world, WRITER, 1, file);
    fake_see_file(world, WRITER, RP_SEE_GIVEN_UP, file, 0, 0);
    story_become_ready(world, WRITER);
    SIM_CHECK_PORT.query(world->pods[WRITER].checked);
}

/* One file comes, one fails and is found by a rescan, one is refused and then deleted; what is announced
 * behind the barrier is no business of catch-up. */
static void owed_until_settled(struct sim_world *world)
{
    static const char *const PATHS[] = {"db/cpu/a", "db/cpu/b", "db/cpu/c", "db/cpu/d"};
    const struct fake_file *files[4];
    struct rp_catchup_status *status = &world->pods[READER].node.inspection.catchup;
    for (size_t row = 0; row < 4; row += 1) {
        files[row] = story_flushed(world, PATHS[row]);
    }
    fake_see_value(world, READER, RP_SEE_STARTED, 0, 0);
    story_announce(world, READER, files[0]);
    story_announce(world, READER, files[1]);
    fake_see_file(world, READER, RP_SEE_ANNOUNCED, files[2], RP_ANNOUNCE_DROPPED, RP_ANNOUNCE_WALK);
    status->catchup_dropped = 1;
    story_says_owed(world, READER, 2, 0);
    fake_see_value(world, READER, RP_SEE_BARRIER_END, 4, 0);
    story_announce(world, READER, files[3]);
    story_pull_end(world, READER, files[1], RP_PULL_FAILED, 3);
    story_says_owed(world, READER, 1, 1);
    fake_put(world, READER, files[1]);
    fake_see_file(world, READER, RP_SEE_OWED_FOUND, files[1], 0, 0);
    story_says_owed(world, READER, 1, 0);
    fake_delete(world, "db/cpu/c");
    status->catchup_dropped = 0;
    story_says_owed(world, READER, 1, 0);
    story_pull_begin(world, READER, files[0]);
    story_attempt(world, READER, files[0], 1);
    story_try_peer(world, READER, files[0], "writer-1", 1, RP_FETCH_OK);
    story_finish_pull(world, READER, files[0], 1);
    story_says_owed(world, READER, 0, 0);
}

/* Its goodbye is in the lists; who crashed may stay in them. */
static void one_left_and_one_crashed(struct sim_world *world)
{
    story_all_ready(world);
    fake_see_request(world, WRITER, "leave", 'a', FAKE_WALL_S);
    story_stop(world, OTHER, RP_NS_PER_S);
    world->pods[WRITER].node.odd_id = "reader-2";
    world->pods[WRITER].node.odd_state = RP_PEER_LEAVING;
    story_crash(world, READER);
    fake_pass(world, 60 * RP_NS_PER_S);
    story_rest(world);
}

/* The goodbye of one life arrives when the next has begun, and that one stops unheard. */
static void goodbye_of_the_life_before(struct sim_world *world)
{
    char nonce[RP_NONCE_HEX];
    memset(nonce, 'a', sizeof nonce);
    struct rp_observation goodbye = {.kind = RP_SEE_SIGNED,
                                     .code = rp_view_text("leave"),
                                     .sha256 = rp_view_make(nonce, sizeof nonce),
                                     .value = FAKE_WALL_S};
    story_all_ready(world);
    fake_see(world, OTHER, &goodbye);
    story_stop(world, OTHER, RP_NS_PER_MS);
    fake_life_begins(world, OTHER);
    world->is_unsigned = true;
    fake_see_request(world, WRITER, "leave", 'a', FAKE_WALL_S);
    story_stop(world, OTHER, RP_NS_PER_S);
    fake_pass(world, 60 * RP_NS_PER_S);
    story_rest(world);
}

static void failed_after_one_wrong_checksum(struct sim_world *world)
{
    story_fail_at_writer(world, story_flushed(world, "db/cpu/a"), RP_FETCH_CHECKSUM_MISMATCH, 1);
}

static void failed_pull_rescanned_without_catchup(struct sim_world *world)
{
    world->pods[READER].config.is_replication_catchup_enabled = false;
    failed_after_one_wrong_checksum(world);
    fake_see_value(world, READER, RP_SEE_RESCAN, 1, 0);
}

static void verified_for_a_stopping_peer(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    world->pods[READER].config.scrub_interval_ns = 0;
    fake_see_value(world, WRITER, RP_SEE_HANDOVER_BEGIN, RP_SHUTDOWN_TIMEOUT_NS, 0);
    fake_see_file(world, READER, RP_SEE_PRESENT, file, 0, FAKE_LENGTH_BYTES);
}

static const struct good_story good[] = {
    {"goodbye of the life before", goodbye_of_the_life_before},
    {"one left and one crashed", one_left_and_one_crashed},
    {"frozen while it waits for a leader", frozen_while_it_waits_for_a_leader},
    {"one file everywhere", one_file_everywhere},
    {"retries and fallback", retries_and_fallback},
    {"retry after a slow look", retry_after_a_slow_look},
    {"failed pull and rescan", failed_pull_and_rescan},
    {"replaced while under way", replaced_while_under_way},
    {"damage is repaired", damage_is_repaired},
    {"misjudged by a bad disk", misjudged_by_a_bad_disk},
    {"output taken back", output_taken_back},
    {"file that nobody has any more", file_that_nobody_has_any_more},
    {"candidate that asked first", candidate_that_asked_first},
    {"new candidate that asked first", new_candidate_that_asked_first},
    {"flush lost by a crash", flush_lost_by_a_crash},
    {"rewritten before it is ready", rewritten_before_it_is_ready},
    {"flush left for the next life", flush_left_for_the_next_life},
    {"deleted while queued", deleted_while_queued},
    {"same nonce in another life", same_nonce_in_another_life},
    {"leaders in turn", leaders_in_turn},
    {"leftovers of a crash", leftovers_of_a_crash},
    {"heartbeats come and go", heartbeats_come_and_go},
    {"deleted and put back by a hand", deleted_and_put_back_by_a_hand},
    {"damaged file is removed", damaged_file_is_removed},
    {"stopped in the middle", stopped_in_the_middle},
    {"waits to the limit", waits_to_the_limit},
    {"frozen through its stop", frozen_through_its_stop},
    {"resumed and refused", resumed_and_refused},
    {"resumed where it was staged", resumed_where_it_was_staged},
    {"lost in a crash and pulled again", lost_in_a_crash_and_pulled_again},
    {"backlog of one worker", backlog_of_one_worker},
    {"refused command", refused_command},
    {"consensus messages of members", consensus_messages_of_members},
    {"effects of a member", effects_of_a_member},
    {"barrier of a reader", barrier_of_a_reader},
    {"taken in with a leader", taken_in_with_a_leader},
    {"elections that are heard", elections_that_are_heard},
    {"refused alike", refused_alike},
    {"hostile to the limit", hostile_to_the_limit},
    {"memory for what came", memory_for_what_came},
    {"busy seconds", busy_seconds},
    {"logs and waits to the limit", logs_and_waits_to_the_limit},
    {"sessions at rest", sessions_at_rest},
    {"staged as it came", staged_as_it_came},
    {"leader of a former term", leader_of_a_former_term},
    {"committed by the new voters", committed_by_the_new_voters},
    {"committed by voters on no disk", committed_by_voters_on_no_disk},
    {"unbound fetch at a foreign node with a leader",
     unbound_fetch_at_a_foreign_node_with_a_leader},
    {"joins of a member", joins_of_a_member},
    {"first join that was stripped", first_join_that_was_stripped},
    {"failed after one wrong checksum", failed_after_one_wrong_checksum},
    {"failed pull rescanned without catch-up", failed_pull_rescanned_without_catchup},
    {"verified for a stopping peer", verified_for_a_stopping_peer},
    {"owed until settled", owed_until_settled},
    {"ready without what an unlisted twin has", ready_without_what_an_unlisted_twin_has},
    {"ready without what nobody has", ready_without_what_nobody_has},
};

#define GOOD_COUNT (sizeof good / sizeof good[0])

/* What an honest node does is reported by no checker. */
TEST(honest_story_breaks_nothing, .end = (int)(GOOD_COUNT + good_of_rows_count))
{
    size_t row = (size_t)_i;
    const struct good_story *story =
        row < GOOD_COUNT ? &good[row] : &good_of_rows[row - GOOD_COUNT];
    struct sim_world *world = fake_cluster_new();
    story->run(world);
    ck_assert_msg(world->seen_count == 0, "%s: %s at %s", story->name, world->seen[0].property,
                  world->seen[0].place);
    fake_cluster_free(world);
}
