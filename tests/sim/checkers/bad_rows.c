/* Event sequences in which rows are lost, duplicated, resurrected or forgotten. test_property.c
 * runs them. */
#include "tests/sim/checkers/bad_story.h"

/* Merges the only file into an output file that only the writer has. */
static const struct fake_file *merge_file_on_writer(struct sim_world *world,
                                                    const struct fake_file *source)
{
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", source);
    fake_publish(world, WRITER, output);
    fake_commit(world, output);
    fake_merge_away(world, "db/cpu/a");
    return output;
}

/* ---- What a query shows ------------------------------------------------------------------------ */

static void source_removed_before_output(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    story_become_ready(world, READER);
    (void)merge_file_on_writer(world, file);
    fake_remove_by_node(world, READER, file);
}

static void output_and_source_both_visible(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    story_become_ready(world, READER);
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", file);
    fake_publish(world, WRITER, output);
    fake_commit(world, output);
    story_pull(world, READER, output);
}

/* No file or entry changes after the node becomes ready, so only the scan of all its files can find the rows. */
static void ready_with_output_and_source(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", file);
    fake_publish(world, WRITER, output);
    fake_commit(world, output);
    story_pull(world, READER, output);
    ck_assert_uint_eq(world->seen_count, 0);
    story_become_ready(world, READER);
}

/* The scenario adds the output and the snapshot changes no entry, so only the scan can find the rows. */
static void snapshot_shows_output_and_source(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    story_become_ready(world, READER);
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", file);
    fake_publish(world, WRITER, output);
    fake_commit(world, output);
    fake_put(world, READER, output);
    ck_assert_uint_eq(world->seen_count, 0);
    story_restore_writer_snapshot(world);
}

/* The writer stores a merged source again, over a newer file. Its rows count as new until the manifest refuses it. */
static void refused_repetition_beside_output(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_become_ready(world, WRITER);
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", file);
    fake_merge_into(world, "db/cpu/a", output);
    const struct fake_file *newer = story_flushed(world, "db/cpu/a");
    fake_publish(world, WRITER, output);
    world->truth.versions[0].version.repeat_count = 1;
    world->truth.versions[0].version.listed_lsn = newer->lsn;
    fake_publish(world, WRITER, file);
    ck_assert_uint_eq(world->seen_count, 0);
    fake_see(world, WRITER,
             &(struct rp_observation){.kind = RP_SEE_REGISTER_DONE,
                                      .path = file->version.path,
                                      .sha256 = file->version.sha256,
                                      .error = RP_ERR_OVERTAKEN});
}

/* ---- What a merge replaces --------------------------------------------------------------------- */

static void merged_an_older_version(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", file);
    (void)story_flushed(world, "db/cpu/a");
    fake_commit(world, output);
}

static void rewrote_an_older_version(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    const struct fake_file *rewrite = fake_made_from(world, "db/cpu/a", file);
    (void)story_flushed(world, "db/cpu/a");
    fake_commit(world, rewrite);
}

static void deleted_rows_back_under_a_reused_name(struct sim_world *world)
{
    story_pull(world, READER, story_flushed(world, "db/cpu/a"));
    story_become_ready(world, READER);
    fake_delete(world, "db/cpu/a");
    (void)story_flushed(world, "db/cpu/a");
}

static void merged_a_deleted_file(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", file);
    fake_delete(world, "db/cpu/a");
    fake_commit(world, output);
}

static void merge_replaced_unread_file(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    fake_commit(world, fake_made_from(world, "db/cpu/merged", file));
    (void)story_flushed(world, "db/cpu/b");
    fake_merge_away(world, "db/cpu/b");
}

/* ---- Copies ------------------------------------------------------------------------------------ */

static void last_copy_removed(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    fake_commit(world, fake_made_from(world, "db/cpu/merged", file));
    fake_merge_away(world, "db/cpu/a");
    fake_remove_by_node(world, WRITER, file);
}

/* The damaged file is older than the version that was rewritten, so it has not misled the node. */
static void rewrite_removed_after_damage_to_an_older_file(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", file);
    fake_commit(world, output);
    fake_merge_away(world, "db/cpu/a");
    fake_commit(world, fake_made_from(world, "db/cpu/merged-again", output));
    const struct fake_file *rewrite = fake_made_from(world, "db/cpu/merged", output);
    fake_publish(world, WRITER, rewrite);
    fake_merge_away(world, "db/cpu/merged");
    ck_assert_int_eq(
        sim_store_damage(world->pods[WRITER].store, file->version.path, SIM_STORE_FLIP), 0);
    fake_remove_by_node(world, WRITER, rewrite);
}

static void stopped_with_the_last_copy(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    story_stop(world, WRITER, RP_NS_PER_S);
}

static void begin_handover(struct sim_world *world, int number)
{
    fake_see_value(world, number, RP_SEE_STOP_BEGIN, 0, 0);
    fake_see_value(world, number, RP_SEE_HANDOVER_BEGIN, 25 * RP_NS_PER_S, 0);
}

static void end_handover(struct sim_world *world, int number)
{
    fake_see_value(world, number, RP_SEE_HANDOVER_END, 0, 0);
    story_end_stop(world, number, RP_NS_PER_MS);
}

static void handover_ended_without_a_peer(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    story_crash(world, READER);
    story_crash(world, OTHER);
    begin_handover(world, WRITER);
    end_handover(world, WRITER);
}

static void handed_over_to_stopping_peer(struct sim_world *world)
{
    story_pull(world, READER, story_flushed(world, "db/cpu/a"));
    begin_handover(world, READER);
    begin_handover(world, WRITER);
    end_handover(world, WRITER);
}

static void peer_without_the_file_exits(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    begin_handover(world, WRITER);
    story_crash(world, OTHER);
    end_handover(world, WRITER);
}

static void relied_on_a_peer_that_does_not_replicate(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    world->pods[READER].config.is_replication_enabled = false;
    begin_handover(world, WRITER);
    ck_assert_int_eq(sim_store_remove(world->pods[READER].store, file->version.path), 0);
    end_handover(world, WRITER);
}

/* Returns a source that reader-1 has. Its merged file is only on the writer, which is known to be stopping. */
static const struct fake_file *merge_on_stopping_writer(struct sim_world *world,
                                                        const struct fake_file *file)
{
    story_pull(world, READER, file);
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", file);
    fake_publish(world, WRITER, output);
    fake_merge_into(world, "db/cpu/a", output);
    begin_handover(world, WRITER);
    fake_pass(world, 11 * RP_NS_PER_S);
    return file;
}

static void source_removed_after_a_peer_without_it_exits(struct sim_world *world)
{
    const struct fake_file *file =
        merge_on_stopping_writer(world, story_flushed(world, "db/cpu/a"));
    story_crash(world, OTHER);
    fake_remove_by_node(world, READER, file);
}

static void source_removed_long_after_a_peer_lost_it(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, OTHER, file);
    story_crash(world, OTHER);
    ck_assert_int_eq(sim_store_remove(world->pods[OTHER].store, file->version.path), 0);
    fake_remove_by_node(world, READER, merge_on_stopping_writer(world, file));
}

static void stopped_before_the_recovery_of_a_reused_name(struct sim_world *world)
{
    char name[RP_FLUSH_NOTE_NAME_BYTES];
    story_pull(world, READER, story_flushed(world, "db/cpu/a"));
    const struct fake_file *file = story_flush(world, "db/cpu/a");
    world->truth.versions[1].version.has_others = true;
    file->version.parts[0]->is_accepted = true;
    (void)story_write_note(world, file, name);
    story_crash(world, WRITER);
    fake_life_begins(world, WRITER);
    begin_handover(world, WRITER);
    end_handover(world, WRITER);
}

static void idle_handover_after_a_hostile_peer_is_gone(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    world->pods[OTHER].is_hostile = true;
    SIM_CHECK_PORT.turns_hostile(world->pods[OTHER].checked);
    story_crash(world, OTHER);
    fake_pass(world, RP_NS_PER_S);
    begin_handover(world, WRITER);
    fake_pass(world, 25 * RP_NS_PER_S);
    fake_see_value(world, WRITER, RP_SEE_HEARTBEAT, 0, 0);
    end_handover(world, WRITER);
}

/* Returns a new version, and records the present time as that of its flush. */
static const struct fake_file *flush_now(struct sim_world *world, const char *path)
{
    const struct fake_file *file = story_flush(world, path);
    world->truth.versions[world->truth.version_count - 1].version.flushed_ns = world->now_ns;
    file->version.parts[0]->is_accepted = true;
    return file;
}

static void on_stored(struct rp_store_request *request, int error)
{
    (void)request;
    ck_assert_int_eq(error, 0);
}

static void run_disks(struct sim_world *world)
{
    while (sim_event_queue_step(world->queue)) {
    }
}

/* The writer stores the file again, and its disk ignores the sync. */
static void publish_without_sync(struct sim_world *world, const struct sim_version *version)
{
    struct sim_store *store = world->pods[WRITER].store;
    const struct rp_store_port *port = sim_store_attach(store, NULL, NULL);
    struct rp_store_request request = {.done = on_stored};
    struct rp_chunk chunk;
    sim_store_set_faults(store, &(struct fault_disk_spec){.lies_about_sync = true});
    port->stage_open(port->state, &request, version->path, version->sha256, RP_STAGE_TRUNCATE);
    run_disks(world);
    const rp_store_handle writer = request.handle;
    ck_assert_int_eq(sim_body_chunk(world->bodies, version->key, 0, FAKE_LENGTH_BYTES, &chunk), 0);
    port->stage_write(port->state, &request, writer, chunk);
    run_disks(world);
    rp_block_release(chunk.block);
    port->stage_publish(port->state, &request, writer);
    run_disks(world);
    ck_assert(!sim_store_is_durable(store, version->path));
    sim_store_set_faults(store, &(struct fault_disk_spec){0});
    sim_store_detach(store);
}

static void flush_overwritten_after_an_earlier_ignored_sync(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    publish_without_sync(world, &story_flushed(world, "db/cpu/b")->version);
    fake_pass(world, RP_NS_PER_S);
    (void)flush_now(world, "db/cpu/a");
    story_crash(world, WRITER);
    fake_life_begins(world, WRITER);
    fake_apply(world, WRITER, file->lsn, file);
    story_first_attempt(world, WRITER, file);
    story_try_peer(world, WRITER, file, "reader-1", 1, RP_FETCH_OK);
    fake_see_file(world, WRITER, RP_SEE_PUBLISH_BEGIN, file, 0, 0);
}

static void stale_for_a_new_file_under_a_given_up_name(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    world->pods[READER].config.max_staleness_ns = 30 * RP_NS_PER_S;
    fake_see_value(world, READER, RP_SEE_LEADER, 1, 0);
    ck_assert_int_eq(sim_store_remove(world->pods[WRITER].store, file->version.path), 0);
    fake_see_file(world, READER, RP_SEE_GIVEN_UP, file, 0, 0);
    story_become_ready(world, READER);
    fake_pass(world, RP_NS_PER_S);
    fake_commit(world, flush_now(world, "db/cpu/a"));
    for (int second = 0; second < 42; second += 1) {
        SIM_CHECK_PORT.step(world->pods[READER].checked);
        fake_pass(world, RP_NS_PER_S);
    }
}

static void partial_file_leaked_after_an_inherited_one(struct sim_world *world)
{
    struct sim_store *store = world->pods[READER].store;
    struct rp_store_request request = {.done = on_stored};
    story_stage_one(world, READER);
    story_crash(world, READER);
    fake_life_begins(world, READER);
    const struct rp_store_port *port = sim_store_attach(store, NULL, NULL);
    port->stage_sweep(port->state, &request);
    run_disks(world);
    sim_store_detach(store);
    ck_assert_uint_eq(sim_store_staged_count(store), 0);
    story_all_ready(world);
    fake_see_value(world, READER, RP_SEE_HEARTBEAT, 0, 0);
    story_stage_one(world, READER);
    story_rest(world);
}

static void stopped_before_the_recovery(struct sim_world *world)
{
    (void)story_flush(world, "db/cpu/a");
    story_crash(world, WRITER);
    fake_life_begins(world, WRITER);
    begin_handover(world, WRITER);
    end_handover(world, WRITER);
}

static void unregistered_file_removed(struct sim_world *world)
{
    const struct fake_file *file = story_flush(world, "db/cpu/a");
    story_crash(world, WRITER);
    fake_life_begins(world, WRITER);
    fake_remove_by_node(world, WRITER, file);
}

static void unregistered_file_when_idle(struct sim_world *world)
{
    (void)story_flush(world, "db/cpu/a");
    story_crash(world, WRITER);
    fake_life_begins(world, WRITER);
    story_all_ready(world);
    story_rest(world);
}

/* ---- Time -------------------------------------------------------------------------------------- */

static void ready_too_long_with_missing_file(struct sim_world *world)
{
    story_become_ready(world, READER);
    (void)story_flushed(world, "db/cpu/a");
    for (int minute = 0; minute < 14; minute += 1) {
        fake_pass(world, 60 * RP_NS_PER_S);
        SIM_CHECK_PORT.step(world->pods[READER].checked);
    }
}

/* ---- Missing files that a node reports ------------------------------------------------------- */

static void missing_file_not_counted(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    story_says_missing(world, READER, 0, true);
}

static void present_file_counted_missing(struct sim_world *world)
{
    story_pull(world, READER, story_flushed(world, "db/cpu/a"));
    story_become_ready(world, READER);
    story_says_missing(world, READER, 1, false);
}

static void query_complete_despite_missing(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    story_says_missing(world, READER, 1, true);
}

const struct bad_story bad_of_rows[] = {
    {"missing file not counted", SIM_PROP_QUERY_COMPLETE, missing_file_not_counted},
    {"present file counted", SIM_PROP_QUERY_COMPLETE, present_file_counted_missing},
    {"complete with a missing file", SIM_PROP_QUERY_COMPLETE, query_complete_despite_missing},
    {"source gone before the merged file came", SIM_PROP_ROWS_STAY, source_removed_before_output},
    {"merged file beside its source", SIM_PROP_ROWS_STAY, output_and_source_both_visible},
    {"ready with duplicate rows", SIM_PROP_ROWS_STAY, ready_with_output_and_source},
    {"duplicate rows after a snapshot", SIM_PROP_ROWS_STAY, snapshot_shows_output_and_source},
    {"refused repetition beside the merged file", SIM_PROP_ROWS_STAY,
     refused_repetition_beside_output},
    {"merged an older version", SIM_PROP_MERGE_IS_CURRENT, merged_an_older_version},
    {"rewrote an older version", SIM_PROP_MERGE_IS_CURRENT, rewrote_an_older_version},
    {"deleted rows back under a reused name", SIM_PROP_ROWS_STAY,
     deleted_rows_back_under_a_reused_name},
    {"merged what was deleted", SIM_PROP_MERGE_IS_CURRENT, merged_a_deleted_file},
    {"replaced what it had not read", SIM_PROP_MERGE_IS_CURRENT, merge_replaced_unread_file},
    {"last copy removed", SIM_PROP_LAST_COPY, last_copy_removed},
    {"rewrite removed after damage to an older file", SIM_PROP_LAST_COPY,
     rewrite_removed_after_damage_to_an_older_file},
    {"stopped with the last copy", SIM_PROP_LAST_COPY, stopped_with_the_last_copy},
    {"left early without a peer", SIM_PROP_LAST_COPY, handover_ended_without_a_peer},
    {"relied on a stopping peer", SIM_PROP_LAST_COPY, handed_over_to_stopping_peer},
    {"peer without the file exits", SIM_PROP_LAST_COPY, peer_without_the_file_exits},
    {"relied on a peer that does not replicate", SIM_PROP_LAST_COPY,
     relied_on_a_peer_that_does_not_replicate},
    {"source removed after a peer without it exits", SIM_PROP_LAST_COPY,
     source_removed_after_a_peer_without_it_exits},
    {"source removed long after a peer lost it", SIM_PROP_LAST_COPY,
     source_removed_long_after_a_peer_lost_it},
    {"stopped before the recovery of a reused name", SIM_PROP_NOTHING_FORGOTTEN,
     stopped_before_the_recovery_of_a_reused_name},
    {"idle handover after a hostile peer is gone", SIM_PROP_LAST_COPY,
     idle_handover_after_a_hostile_peer_is_gone},
    {"flush overwritten after an earlier ignored sync", SIM_PROP_NOTHING_FORGOTTEN,
     flush_overwritten_after_an_earlier_ignored_sync},
    {"stale for a new file under a given-up name", SIM_PROP_STAYS_COMPLETE,
     stale_for_a_new_file_under_a_given_up_name},
    {"partial file leaked after an inherited one", SIM_PROP_NO_LEAKS,
     partial_file_leaked_after_an_inherited_one},
    {"stopped before the recovery", SIM_PROP_NOTHING_FORGOTTEN, stopped_before_the_recovery},
    {"unregistered file removed", SIM_PROP_NOTHING_FORGOTTEN, unregistered_file_removed},
    {"unregistered file at rest", SIM_PROP_NOTHING_FORGOTTEN, unregistered_file_when_idle},
    {"ready without a file for long", SIM_PROP_STAYS_COMPLETE, ready_too_long_with_missing_file},
};
const size_t bad_of_rows_count = sizeof bad_of_rows / sizeof bad_of_rows[0];
