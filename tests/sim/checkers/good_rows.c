/* Merges, stops and deletions that lose nothing, for test_property_quiet.c. */
#include "tests/sim/checkers/good_story.h"

/* The output reaches every node before the sources are removed. No node is ready yet, so no query
 * reads both. */
static void merged_and_rewritten(struct sim_world *world)
{
    const struct fake_file *first = story_flushed(world, "db/cpu/a");
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", first);
    fake_publish(world, WRITER, output);
    fake_commit(world, output);
    story_pull(world, READER, output);
    fake_merge_away(world, "db/cpu/a");
    fake_remove_by_node(world, WRITER, first);
    story_become_ready(world, READER);
    const struct fake_file *rewritten = fake_made_from(world, "db/cpu/merged", output);
    fake_publish(world, WRITER, rewritten);
    fake_commit(world, rewritten);
    story_pull(world, READER, rewritten);
    story_stop(world, WRITER, RP_NS_PER_S);
}

static void file_deleted_on_purpose(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_pull(world, READER, file);
    story_become_ready(world, READER);
    fake_delete(world, "db/cpu/a");
    fake_remove_by_node(world, READER, file);
    fake_remove_by_node(world, WRITER, file);
    story_stop(world, WRITER, RP_NS_PER_S);
}

/* The writer stops with the last copy of a file, which is allowed because no peer is left to take it. */
static void last_running_node_stops(struct sim_world *world)
{
    story_stop(world, OTHER, RP_NS_PER_S);
    story_crash(world, READER);
    (void)story_flushed(world, "db/cpu/a");
    story_stop(world, WRITER, RP_NS_PER_S);
}

/* A delay of one minute is allowed, and a node that has the file is no longer behind. */
static void new_files_arrive_after_delay(struct sim_world *world)
{
    story_become_ready(world, READER);
    for (int minute = 0; minute < 20; minute += 1) {
        const struct fake_file *file = story_flushed(world, "db/cpu/a");
        fake_pass(world, 61 * RP_NS_PER_S);
        SIM_CHECK_PORT.step(world->pods[READER].checked);
        story_pull(world, READER, file);
    }
}

/* A merge is abandoned, because a source file changed while the output's registration was in
 * flight. No node has to pull an output that is still pending. */
static void merge_abandoned(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", file);
    fake_publish(world, WRITER, output);
    fake_apply_output(world, WRITER, output);
    fake_remove_by_node(world, WRITER, output);
}

/* The writer removes its rewrite of a merge source, and cannot know that the only copy of the output is damaged. The
 * rewrite is newer than the output. */
static void refused_rewrite_removed_after_damage(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    const struct fake_file *output = fake_made_from(world, "db/cpu/merged", file);
    const struct fake_file *rewrite = fake_made_from(world, "db/cpu/a", file);
    fake_publish(world, WRITER, output);
    fake_publish(world, WRITER, rewrite);
    fake_commit(world, output);
    fake_merge_away(world, "db/cpu/a");
    ck_assert_int_eq(
        sim_store_damage(world->pods[WRITER].store, output->version.path, SIM_STORE_FLIP), 0);
    fake_remove_by_node(world, WRITER, rewrite);
}

/* A node must report a file as missing until it has the file, and may go on doing so until it has verified the file. */
static void missing_file_counted(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_says_missing(world, READER, 1, false);
    story_pull(world, READER, file);
    story_says_missing(world, READER, 1, false);
    story_become_ready(world, READER);
    story_says_missing(world, READER, 0, true);
}

const struct good_story good_of_rows[] = {
    {"missing file counted", missing_file_counted},
    {"merged and rewritten", merged_and_rewritten},
    {"deleted on purpose", file_deleted_on_purpose},
    {"stopped last", last_running_node_stops},
    {"new files on their way", new_files_arrive_after_delay},
    {"merge given up", merge_abandoned},
    {"refused rewrite removed after damage", refused_rewrite_removed_after_damage},
};
const size_t good_of_rows_count = sizeof good_of_rows / sizeof good_of_rows[0];
