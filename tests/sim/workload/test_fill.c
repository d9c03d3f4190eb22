/* sim/workload/fill.c: a cluster that begins with files is in the state that a flush leads to. Each row runs
 * tests/sim/stories/fill.lua in both ways. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/truth/truth.h"
#include "sim/cluster/world.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

#define SETS_MAX 4

/* Returns what the scenario reports. The caller frees it. */
static char *run_fill_and_capture_log(const char *full, const char *const *sets,
                                      struct script_outcome *outcome)
{
    const char *all[SETS_MAX + 1] = {full};
    char *text = NULL;
    size_t length = 0, count = 1;
    FILE *log = open_memstream(&text, &length);
    ck_assert_ptr_nonnull(log);
    for (; count <= SETS_MAX && sets[count - 1] != NULL; count += 1) {
        all[count] = sets[count - 1];
    }
    const struct script_options options = {
        .path = REPLISIM_SOURCE_DIR "/tests/sim/stories/fill.lua",
        .sets = all,
        .set_count = count,
        .seed = 7,
        .log = log,
    };
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
    ck_assert_int_eq(fclose(log), 0);
    return text;
}

static const char *const rows[][SETS_MAX] = {
    {NULL},
    {"release=arc", NULL},
    {"release=phase3", NULL},
    {"release=phase2", NULL},
    {"files=600", "bytes=100", "compactors=1", NULL}, /* several batches */
};

TEST(begins_as_if_files_had_been_flushed, .end = ROWS(rows))
{
    struct script_outcome full, flushed;
    char *begun = run_fill_and_capture_log("full=true", rows[_i], &full),
         *got = run_fill_and_capture_log("full=false", rows[_i], &flushed);
    ck_assert_msg(full.end == SCRIPT_END_PASS, "%s%s", full.error,
                  full.result != NULL && full.result->violation_count > 0
                      ? full.result->violations[0].detail
                      : "");
    ck_assert_int_eq(flushed.end, SCRIPT_END_PASS);
    ck_assert_uint_gt(strlen(begun), 1000);
    ck_assert_str_eq(begun, got);
    ck_assert_uint_lt(full.result->bytes_replicated, flushed.result->bytes_replicated);
    script_outcome_clear(&full);
    script_outcome_clear(&flushed);
    free(begun);
    free(got);
}

static const struct {
    const char *files, *error;
} wrong[] = {
    {"{ bytes = '1KiB' }", "cluster.files: count: is missing"},
    {"{ count = 3, size = 1 }", "cluster.files.size: unknown key"},
    {"{ count = -1 }", "cluster.files.count"},
    {"{ count = 2000000 }", "cluster.files.count"},
    {"{ count = 3, bytes = 'much' }", "cluster.files.bytes"},
    {"3", "cluster.files: expected a table, got number"},
    {"{ count = 3, bytes = '1MiB' }",
     "cluster.files: the disks are too small for them; each node needs a storage.capacity of 1GiB"},
};

TEST(wrong_files_are_told, .end = ROWS(wrong))
{
    struct script_outcome outcome;
    char text[512];
    (void)snprintf(text, sizeof text,
                   "return { name = 'x', about = 'x', storage = { capacity = '2MiB' },\n"
                   "cluster = { files = %s }, run = function() end }",
                   wrong[_i].files);
    const struct script_options options = {.path = "x.lua", .text = text, .seed = 1};
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_int_eq(outcome.end, SCRIPT_END_ERROR);
    ck_assert_msg(strstr(outcome.error, wrong[_i].error) != NULL, "%s", outcome.error);
    script_outcome_clear(&outcome);
}

#define MISSING_MAX 64

struct cursor_probe {
    struct sim_world *world;
    size_t cursor;
    size_t answer_counts[2]; /* of false and of true, for pods that lack some file */
};

static void compare_with_missing_files(void *context, uint64_t round)
{
    struct cursor_probe *probe = context;
    struct sim_truth *truth = sim_world_truth(probe->world);
    const struct sim_pod *pod =
        sim_world_pod_at(probe->world, round % sim_world_pod_count(probe->world));
    const struct sim_truth_file *files[MISSING_MAX];
    size_t count = 0, place = 0;
    while (count < MISSING_MAX &&
           (files[count] = sim_truth_next_missing(truth, pod, &place)) != NULL) {
        count += 1;
    }
    const rp_time_ns by_ns =
        count == 0 ? RP_TIME_NEVER : files[round % count]->commit_ns - round % 2;
    bool is_lacking = false;
    for (size_t row = 0; row < count; row += 1) {
        is_lacking = is_lacking || (files[row]->copies.count > 0 && files[row]->commit_ns <= by_ns);
    }
    ck_assert_int_eq(sim_truth_lacks_before(truth, pod, by_ns, &probe->cursor), is_lacking);
    probe->answer_counts[is_lacking] += count > 0;
}

static void schedule_comparisons(void *context, struct sim_world *world)
{
    ((struct cursor_probe *)context)->world = world;
    for (uint64_t round = 1; round <= 500; round += 1) {
        (void)sim_world_at(world, round * RP_NS_PER_MS / 5, compare_with_missing_files, context,
                           round);
    }
}

/* While files are copied, one cursor is carried from pod to pod. The answers agree with the list of missing files. */
TEST(search_for_an_old_missing_file_does_not_depend_on_its_cursor)
{
    struct cursor_probe probe = {0};
    struct script_outcome outcome;
    const char *sets[] = {"files=40", "flushed=true"};
    const struct script_options options = {.path =
                                               REPLISIM_SOURCE_DIR "/tests/bench/many_files.lua",
                                           .sets = sets,
                                           .set_count = 2,
                                           .seed = 1,
                                           .watch_context = &probe,
                                           .world_begins = schedule_comparisons};
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_int_eq(outcome.end, SCRIPT_END_PASS);
    ck_assert_uint_gt(probe.answer_counts[false], 0);
    ck_assert_uint_gt(probe.answer_counts[true], 0);
    script_outcome_clear(&outcome);
}

/* Large files share a prefix, but their digests differ. */
TEST(large_files_differ_from_their_neighbours)
{
    static const char text[] =
        "return { name = 'x', about = 'x', closing = 'short', params = { bytes = '128MiB' },\n"
        "cluster = { readers = 1, files = { count = 5, bytes = '128MiB' } }, run = function(c)\n"
        "  local files = c:manifest()\n"
        "  c:check(#files == 5 and c:node('reader-1'):holds_all(), 'it is full')\n"
        "  for row = 2, 5 do c:check(files[row].sha256 ~= files[row - 1].sha256, 'alike') end\n"
        "end }";
    struct script_outcome outcome;
    const struct script_options options = {.path = "x.lua", .text = text, .seed = 1};
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s", outcome.error);
    ck_assert_uint_lt(outcome.result->bytes_hashed, 1000);
    script_outcome_clear(&outcome);
}
