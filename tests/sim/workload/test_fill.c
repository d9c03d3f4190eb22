/* sim/workload/fill.c: a cluster that begins with files is in the state that a flush leads to. Each row runs
 * tests/sim/stories/fill.lua in both ways. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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
    {"{ count = 3, bytes = '1MiB' }", "cluster.files: the disks are too small for them"},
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

/* For large files only a few bodies are hashed, but adjacent files still differ. */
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

TEST_DEFAULTS(.timeout_s = 120)
