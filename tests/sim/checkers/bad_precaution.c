/* Nodes that skip a precaution, although no harm follows in the scenario. test_property.c runs them. */
#include "protocol/maintenance/completion.h"
#include "protocol/replication/progress.h"
#include "sim/ports/consensus/consensus_raft.h"
#include "tests/lib/chunk_of.h"
#include "tests/sim/checkers/bad_story.h"

static void assert_quiet(const struct sim_world *world)
{
    ck_assert_msg(world->seen_count == 0, "too early: %s", world->seen[0].place);
}

/* ---- The barrier ------------------------------------------------------------------------------ */

static void barrier_misses_a_command(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    fake_see_value(world, READER, RP_SEE_BARRIER_BEGIN, 0, 0);
    fake_see_value(world, READER, RP_SEE_BARRIER_END, world->truth.last_index - 1, 0);
}

static void ready_without_barrier(struct sim_world *world)
{
    fake_see_value(world, READER, RP_SEE_READY, 1, 0);
}

static void removed_before_barrier(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    fake_delete(world, "db/cpu/a");
    fake_see(world, WRITER,
             &(struct rp_observation){.kind = RP_SEE_REMOVED,
                                      .path = file->version.path,
                                      .code = rp_view_text("deleted")});
}

static void replaced_before_barrier(struct sim_world *world)
{
    const struct fake_file *old = story_flushed(world, "db/cpu/a");
    (void)fake_version(world, "db/cpu/a");
    struct fake_file *newer = &world->truth.versions[1];
    newer->version.lsn = old->lsn + 1;
    fake_put(world, READER, newer);
    story_fetch(world, READER, old);
    assert_quiet(world);
    fake_see_file(world, READER, RP_SEE_PUBLISH_BEGIN, old, 0, 0);
}

/* ---- Forwarded commands ----------------------------------------------------------------------- */

/* writer-1 leads, and reader-2, which is on record as a writer, opens connection 1 to it. */
static void connect_to_leader(struct sim_world *world)
{
    const struct rp_node_record record = {.id = rp_view_text("reader-2"),
                                          .role = rp_view_text("writer")};
    fake_apply_node(world, WRITER, 1, &record);
    fake_see_value(world, WRITER, RP_SEE_LEADER, 1, 2);
    SIM_CHECK_PORT.conn_opened(world->pods[WRITER].checked, 1, true);
    fake_pass(world, RP_NS_PER_S);
}

static void propose_from(struct sim_world *world, uint64_t conn)
{
    const uint8_t head[6] = {0, 0, 0, 2, RP_MSG_FORWARD_APPLY, '{'};
    struct check_pod *leader = world->pods[WRITER].checked;
    assert_quiet(world);
    SIM_CHECK_PORT.call_begins(leader, conn, CHUNK_OF(rp_view_make(head, sizeof head)));
    fake_see_request(world, WRITER, "forward", (char)('a' + conn), FAKE_WALL_S);
    SIM_CHECK_PORT.proposes(leader, rp_view_text("{\"type\":8}"));
    SIM_CHECK_PORT.call_ends(leader);
}

static void command_of_an_earlier_term(struct sim_world *world)
{
    connect_to_leader(world);
    fake_see_value(world, WRITER, RP_SEE_LEADER, 1, 4);
    propose_from(world, 1);
}

static void command_of_an_earlier_process(struct sim_world *world)
{
    connect_to_leader(world);
    fake_see(world, WRITER,
             &(struct rp_observation){.kind = RP_SEE_PEER,
                                      .peer_id = rp_view_text("reader-2"),
                                      .value = RP_PEER_RESTARTED});
    propose_from(world, 1);
}

static void command_of_an_earlier_connection(struct sim_world *world)
{
    connect_to_leader(world);
    SIM_CHECK_PORT.conn_opened(world->pods[WRITER].checked, 2, true);
    propose_from(world, 2);
    propose_from(world, 1);
}

/* ---- Notes and stamps ------------------------------------------------------------------------- */

static void put_object(struct sim_world *world, struct rp_view name)
{
    ck_assert_int_eq(sim_store_put(world->pods[WRITER].store, name, 1, 1, 0), 0);
}

static void remove_by_node(struct sim_world *world, struct rp_view name)
{
    assert_quiet(world);
    world->is_by_node = true;
    ck_assert_int_eq(sim_store_remove(world->pods[WRITER].store, name), 0);
    world->is_by_node = false;
}

static void store_flush(struct sim_world *world, const struct fake_file *file)
{
    fake_publish(world, WRITER, file);
    fake_see_file(world, WRITER, RP_SEE_PUBLISHED, file, 1, 0);
}

static void early_flush_without_note(struct sim_world *world)
{
    store_flush(world, fake_version(world, "db/cpu/a"));
}

static void note_removed_before_registration(struct sim_world *world)
{
    char name[RP_FLUSH_NOTE_NAME_BYTES];
    const struct fake_file *file = fake_version(world, "db/cpu/a");
    struct rp_view note = story_write_note(world, file, name);
    store_flush(world, file);
    file->version.parts[0]->is_accepted = true;
    remove_by_node(world, note);
}

static void pass_barrier(struct sim_world *world)
{
    fake_see_value(world, WRITER, RP_SEE_BARRIER_END, world->truth.last_index, 0);
}

static void note_lacks_the_request_id(struct sim_world *world)
{
    char name[RP_FLUSH_NOTE_NAME_BYTES];
    for (uint64_t id = 0; id <= 1; id += 1) {
        assert_quiet(world);
        const struct fake_file *file = fake_version(world, id == 0 ? "db/cpu/a" : "db/cpu/b");
        (void)story_write_note(world, file, name);
        store_flush(world, file);
        world->pods[WRITER].node.unregistered = story_record(file);
        world->pods[WRITER].node.unregistered.request_id = id;
        SIM_CHECK_PORT.step(world->pods[WRITER].checked);
    }
}

static void new_file_without_note(struct sim_world *world)
{
    pass_barrier(world);
    store_flush(world, fake_version(world, "db/cpu/2026/01/01/00/a.parquet"));
}

static void note_of_a_rewrite_removed(struct sim_world *world)
{
    char name[RP_FLUSH_NOTE_NAME_BYTES];
    const struct fake_file *file =
        fake_made_from(world, "db/cpu/a", story_flushed(world, "db/cpu/a"));
    struct rp_view note = story_write_note(world, file, name);
    store_flush(world, file);
    remove_by_node(world, note);
}

static void write_completion_file(struct sim_world *world, const char *name,
                                  const struct fake_file *output)
{
    struct rp_file_record record = story_record(output);
    const struct rp_completion job = {
        .job_id = rp_view_text("job"), .outputs = &record, .output_count = 1};
    struct rp_buffer json;
    rp_buffer_init(&json, &world->memory.alloc, RP_FRAME_LENGTH_MAX);
    ck_assert_int_eq(rp_completion_encode(&json, &job), 0);
    story_publish_text(world, rp_view_text(name), rp_buffer_view(&json));
    rp_buffer_clear(&json);
}

/* The completion file of another job explains nothing. */
static void completion_file_removed_before_output(struct sim_world *world)
{
    const struct fake_file *source = story_flushed(world, "db/cpu/a");
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", source);
    write_completion_file(world, RP_COMPLETION_PREFIX "other",
                          fake_made_from(world, "db/cpu/other", source));
    write_completion_file(world, RP_COMPLETION_PREFIX "job", output);
    fake_see_file(world, WRITER, RP_SEE_COMPACTION, output, 1, 0);
    store_flush(world, output);
    remove_by_node(world, rp_view_text(RP_COMPLETION_PREFIX "job"));
}

static void output_stored_before_completion_file(struct sim_world *world)
{
    store_flush(world, fake_made_from(world, "db/cpu/merged", story_flushed(world, "db/cpu/a")));
}

static void progress_kept_when_ready(struct sim_world *world)
{
    put_object(world, rp_view_text(RP_PROGRESS_NAME));
    story_all_ready(world);
    story_rest(world);
}

static void registered_with_a_new_time(struct sim_world *world)
{
    const struct fake_file *file = fake_version(world, "db/cpu/a");
    world->truth.versions[0].version.flushed_ns = world->now_ns;
    ck_assert_int_eq(sim_store_put(world->pods[WRITER].store, file->version.path, file->version.key,
                                   file->version.length_bytes, 5),
                     0);
    fake_see_file(world, WRITER, RP_SEE_FLUSH_QUEUED, file, 1, 0);
    world->truth.versions[0].version.was_registered = true;
    fake_see(world, READER,
             &(struct rp_observation){.kind = RP_SEE_FILE_REGISTERED,
                                      .path = file->version.path,
                                      .sha256 = file->version.sha256,
                                      .peer_id = rp_view_text("writer-1"),
                                      .stamp_unix_ns = 6});
}

/* ---- Votes ------------------------------------------------------------------------------------ */

static void promise(struct sim_world *world, struct sim_raft_promise broken)
{
    const struct sim_raft_promise stored = {.term = 3, .vote = 1, .index = 7};
    SIM_CHECK_PORT.promised(world->pods[WRITER].checked, &stored, &stored);
    assert_quiet(world);
    SIM_CHECK_PORT.promised(world->pods[WRITER].checked, &broken, &stored);
}

static void term_sent_before_it_is_stored(struct sim_world *world)
{
    promise(world, (struct sim_raft_promise){.term = 4});
}

static void vote_sent_before_it_is_stored(struct sim_world *world)
{
    promise(world, (struct sim_raft_promise){.term = 3, .vote = 2});
}

static void entry_confirmed_before_it_is_synced(struct sim_world *world)
{
    promise(world, (struct sim_raft_promise){.term = 3, .index = 8});
}

/* ---- Rescans ---------------------------------------------------------------------------------- */

/* The file is refused after a rescan has passed it, and that rescan ends. */
static void miss_file_during_rescan(struct sim_world *world)
{
    story_become_ready(world, READER);
    fake_see_file(world, READER, RP_SEE_ANNOUNCED, story_flushed(world, "db/cpu/a"),
                  RP_ANNOUNCE_DROPPED, 0);
    fake_see_value(world, READER, RP_SEE_RESCAN, 0, 0);
    assert_quiet(world);
}

static void no_rescan_scheduled_after_a_rescan(struct sim_world *world)
{
    miss_file_during_rescan(world);
    fake_see_value(world, READER, RP_SEE_HEARTBEAT, 0, 0);
}

static void rescan_late_after_a_rescan(struct sim_world *world)
{
    miss_file_during_rescan(world);
    world->pods[READER].node.inspection.is_rescan_due = true;
    fake_see_value(world, READER, RP_SEE_HEARTBEAT, 0, 0);
    assert_quiet(world);
    fake_pass(world, 3 * RP_NS_PER_S);
    fake_see_value(world, READER, RP_SEE_HEARTBEAT, 0, 0);
}

/* ---- Pulls ------------------------------------------------------------------------------------ */

static void sender_of_wrong_bytes_asked_first(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_first_attempt(world, READER, file);
    fake_see_peer(world, READER, RP_SEE_DIAL, file, "writer-1", 1);
    fake_see_peer(world, READER, RP_SEE_FETCH_END, file, "writer-1", RP_FETCH_CHECKSUM_MISMATCH);
    fake_pass(world, RP_BACKOFF_FIRST_NS);
    story_attempt(world, READER, file, 2);
    assert_quiet(world);
    fake_see_peer(world, READER, RP_SEE_DIAL, file, "writer-1", 2);
}

static void given_up_without_waiting(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_list_peer(world, READER, "writer-1")->state = RP_PEER_DEAD;
    fake_pass(world, RP_ABSENT_NS / 2);
    fake_see_file(world, READER, RP_SEE_GIVEN_UP, file, 0, 0);
}

/* ---- Graceful stops --------------------------------------------------------------------------- */

static void ask_to_leave(struct sim_world *world)
{
    struct sim_pod *writer = &world->pods[WRITER];
    writer->config.shutdown_timeout_ns = 30 * RP_NS_PER_S;
    fake_pass(world, 10 * RP_NS_PER_S);
    SIM_CHECK_PORT.stop_begins(writer->checked);
    fake_see_value(world, WRITER, RP_SEE_STOP_BEGIN, 0, 0);
    fake_see_value(world, WRITER, RP_SEE_HANDOVER_BEGIN, writer->config.shutdown_timeout_ns, 0);
    fake_see_value(world, WRITER, RP_SEE_READY, 0, 0);
    assert_quiet(world);
    SIM_CHECK_PORT.effect(writer->checked, SIM_EFFECT_LEAVE);
}

static void handover_ends_with_the_only_copy(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    ask_to_leave(world);
}

static void second_of_three_voters_leaves(struct sim_world *world)
{
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        world->pods[pod].has_log = true;
        world->pods[pod].log = (struct sim_pod_log){.raft_id = 1 + (uint64_t)pod, .last_index = 1};
    }
    story_all_ready(world);
    story_crash(world, OTHER);
    ask_to_leave(world);
    assert_quiet(world);
    fake_see_value(world, WRITER, RP_SEE_HANDOVER_END, 0, 1);
}

const struct bad_story bad_of_precautions[] = {
    {"barrier misses a command", SIM_PROP_QUERY_COMPLETE, barrier_misses_a_command},
    {"ready without barrier", SIM_PROP_QUERY_COMPLETE, ready_without_barrier},
    {"removed before barrier", SIM_PROP_NO_WRONG_DELETE, removed_before_barrier},
    {"replaced before barrier", SIM_PROP_NO_WRONG_DELETE, replaced_before_barrier},
    {"command of an earlier term", SIM_PROP_NO_REPLAY, command_of_an_earlier_term},
    {"command of an earlier process", SIM_PROP_NO_REPLAY, command_of_an_earlier_process},
    {"command of an earlier connection", SIM_PROP_NO_REPLAY, command_of_an_earlier_connection},
    {"early flush without note", SIM_PROP_NOTHING_FORGOTTEN, early_flush_without_note},
    {"note removed before registration", SIM_PROP_NOTHING_FORGOTTEN,
     note_removed_before_registration},
    {"completion file removed before output", SIM_PROP_ROWS_STAY,
     completion_file_removed_before_output},
    {"note lacks the request id", SIM_PROP_NOTHING_FORGOTTEN, note_lacks_the_request_id},
    {"new file without note", SIM_PROP_NOTHING_FORGOTTEN, new_file_without_note},
    {"note of a rewrite removed", SIM_PROP_NOTHING_FORGOTTEN, note_of_a_rewrite_removed},
    {"output stored before completion file", SIM_PROP_ROWS_STAY,
     output_stored_before_completion_file},
    {"term sent before it is stored", SIM_PROP_CONSENSUS_SAFE, term_sent_before_it_is_stored},
    {"vote sent before it is stored", SIM_PROP_CONSENSUS_SAFE, vote_sent_before_it_is_stored},
    {"entry confirmed before it is synced", SIM_PROP_CONSENSUS_SAFE,
     entry_confirmed_before_it_is_synced},
    {"no rescan scheduled after a rescan", SIM_PROP_CONVERGES, no_rescan_scheduled_after_a_rescan},
    {"rescan late after a rescan", SIM_PROP_CONVERGES, rescan_late_after_a_rescan},
    {"progress kept when ready", SIM_PROP_NO_LEAKS, progress_kept_when_ready},
    {"registered with a new time", SIM_PROP_STAYS_DELETED, registered_with_a_new_time},
    {"sender of wrong bytes asked first", SIM_PROP_ASKS_EVERY_PEER,
     sender_of_wrong_bytes_asked_first},
    {"given up without waiting", SIM_PROP_QUERY_COMPLETE, given_up_without_waiting},
    {"handover ends with the only copy", SIM_PROP_LAST_COPY, handover_ends_with_the_only_copy},
    {"second of three voters leaves", SIM_PROP_KEEPS_MAJORITY, second_of_three_voters_leaves},
};
const size_t bad_of_precautions_count = sizeof bad_of_precautions / sizeof bad_of_precautions[0];
