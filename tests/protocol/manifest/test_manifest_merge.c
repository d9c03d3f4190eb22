/* protocol/manifest/manifest_merge.c, manifest_apply.c: merges change files, not rows
 * (behaviour.md 12.2) */
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/manifest/manifest.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

/* ---- Fixture --------------------------------------------------------------------------------- */

static struct test_alloc memory;
static struct rp_entry_pool *pool;
static struct rp_manifest *manifest;
static uint64_t log_index;
static char told[512]; /* log of callbacks since the last reset */

static void log_callback(const char *what, const struct rp_file_entry *entry)
{
    size_t used = strlen(told);
    snprintf(told + used, sizeof told - used, "%s%.*s ", what, (int)entry->path.length_bytes,
             (const char *)entry->path.bytes);
}

static void on_registered(void *context, const struct rp_file_entry *entry,
                          const struct rp_file_entry *replaced)
{
    (void)context;
    log_callback(replaced == entry ? "=" : "+", entry);
}

static void on_merge_output_pending(void *context, const struct rp_file_entry *entry,
                                    const struct rp_file_entry *replaced)
{
    (void)replaced;
    (void)context;
    log_callback("?", entry);
}

static void on_deleted(void *context, const struct rp_file_entry *removed, struct rp_view reason)
{
    (void)context;
    (void)reason;
    log_callback("-", removed);
}

static struct rp_manifest *manifest_new(enum rp_release release)
{
    static const struct rp_manifest_events events = {.file_registered = on_registered,
                                                     .file_waits = on_merge_output_pending,
                                                     .file_deleted = on_deleted};
    struct rp_manifest *fresh = NULL;
    ck_assert_int_eq(
        rp_manifest_new(rp_release_traits(release), &memory.alloc, pool, &events, &fresh), 0);
    return fresh;
}

static void setup(void)
{
    test_alloc_init(&memory);
    ck_assert_int_eq(rp_entry_pool_new(&memory.alloc, &pool), 0);
    manifest = manifest_new(RP_RELEASE_CURRENT);
    log_index = 0;
    told[0] = '\0';
}

static void teardown(void)
{
    rp_manifest_free(manifest);
    rp_entry_pool_free(pool);
    ck_assert_uint_eq(memory.live_count, 0);
}

/* ---- Helpers --------------------------------------------------------------------------------- */

/* Returns a fake file hash that encodes the bit set `rows`, so that a manifest entry shows which
 * rows its file holds. */
static struct rp_view fake_hash_from_rows(uint64_t rows)
{
    static char texts[8][RP_SHA256_HEX + 1];
    static int next;
    next = (next + 1) % 8;
    snprintf(texts[next], sizeof texts[next], "%064llx", (unsigned long long)rows);
    return rp_view_text(texts[next]);
}

static uint64_t rows_in_entry(const struct rp_file_entry *entry)
{
    char text[17] = "";
    memcpy(text, entry->sha256.bytes + RP_SHA256_HEX - 16, 16);
    return strtoull(text, NULL, 16);
}

static struct rp_file_record make_file_record(const char *path, uint64_t rows, int64_t created_s)
{
    struct rp_file_record file = {.path = rp_view_text(path),
                                  .sha256 = fake_hash_from_rows(rows),
                                  .size_bytes = 10,
                                  .origin_node_id = rp_view_text("writer-1"),
                                  .created_at = {1775923201 + created_s, 0, 0}};
    return file;
}

static struct rp_batch_operation make_register_operation(const struct rp_file_record *file,
                                                         uint64_t replaces)
{
    struct rp_batch_operation operation = {
        .type = RP_CMD_REGISTER_FILE, .file = file, .replaces = replaces};
    return operation;
}

static struct rp_batch_operation make_replace_operation(const char *path, uint64_t rows,
                                                        const char *output)
{
    struct rp_batch_operation operation = {.type = RP_CMD_DELETE_FILE,
                                           .delete_path = rp_view_text(path),
                                           .delete_sha256 = fake_hash_from_rows(rows),
                                           .replaced_by = rp_view_text(output)};
    return operation;
}

static void encode_batch(const struct rp_batch_operation *operations, size_t count,
                         struct rp_buffer *command)
{
    rp_buffer_init(command, &memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_command_encode_batch(command, operations, count), 0);
}

static int apply_batch(const struct rp_batch_operation *operations, size_t count)
{
    struct rp_buffer command;
    encode_batch(operations, count, &command);
    int error = rp_manifest_apply(manifest, ++log_index, 1, rp_buffer_view(&command));
    rp_buffer_clear(&command);
    return error;
}

static int register_file(const char *path, uint64_t rows, uint64_t replaces)
{
    struct rp_file_record file = make_file_record(path, rows, (int64_t)rows);
    struct rp_batch_operation operation = make_register_operation(&file, replaces);
    return apply_batch(&operation, 1);
}

static int replace_source_by_output(const char *path, uint64_t rows, const char *output)
{
    struct rp_batch_operation operation = make_replace_operation(path, rows, output);
    return apply_batch(&operation, 1);
}

static int delete_file(const char *path, bool takes_back)
{
    struct rp_batch_operation operation = {
        .type = RP_CMD_DELETE_FILE, .delete_path = rp_view_text(path), .takes_back = takes_back};
    return apply_batch(&operation, 1);
}

static bool manifest_has_file(const char *path)
{
    return rp_manifest_file(manifest, rp_view_text(path)) != NULL;
}

static bool is_pending_merge_output(const char *path)
{
    return rp_manifest_is_waiting(manifest, rp_view_text(path));
}

static bool was_merged_into(const char *path, const char *output)
{
    return rp_view_equal(rp_manifest_successor(manifest, rp_view_text(path)), rp_view_text(output));
}

static void assert_callback_log(const char *expected)
{
    ck_assert_str_eq(told, expected);
    told[0] = '\0';
}

/* ---- One merge ------------------------------------------------------------------------------- */

/* The output of a merge is pending at first, and then replaces its sources with one command. */
TEST(output_takes_the_place_of_its_sources)
{
    ck_assert_int_eq(register_file("d/a", 1, 0), 0);
    ck_assert_int_eq(register_file("d/b", 2, 0), 0);
    ck_assert_int_eq(register_file("d/o", 3, 2), 0);
    assert_callback_log("+d/a +d/b ?d/o ");
    ck_assert(is_pending_merge_output("d/o") && manifest_has_file("d/a") &&
              manifest_has_file("d/b"));
    struct rp_batch_operation both[] = {make_replace_operation("d/a", 1, "d/o"),
                                        make_replace_operation("d/b", 2, "d/o")};
    ck_assert_int_eq(apply_batch(both, 2), 0);
    assert_callback_log("=d/o -d/a -d/b ");
    ck_assert(!is_pending_merge_output("d/o") && manifest_has_file("d/o") &&
              !manifest_has_file("d/a") && !manifest_has_file("d/b"));
    ck_assert(was_merged_into("d/a", "d/o") && was_merged_into("d/o", ""));
    const struct rp_file_entry *replaced = rp_manifest_replaced(manifest, rp_view_text("d/a"));
    ck_assert(rows_in_entry(replaced) == 1 && replaced->size_bytes == 10);
}

/* When a merge is split over several commands, all source files stay in the manifest until the last command. */
TEST(cut_merge_comes_into_force_with_its_last_command)
{
    ck_assert_int_eq(register_file("d/a", 1, 0), 0);
    ck_assert_int_eq(register_file("d/b", 2, 0), 0);
    ck_assert_int_eq(register_file("d/o", 3, 2), 0);
    told[0] = '\0';
    ck_assert_int_eq(replace_source_by_output("d/a", 1, "d/o"), 0);
    ck_assert_int_eq(replace_source_by_output("d/a", 1, "d/o"),
                     0); /* a retry after a lost answer */
    assert_callback_log("");
    ck_assert(manifest_has_file("d/a") && is_pending_merge_output("d/o") &&
              was_merged_into("d/a", "d/o"));
    ck_assert_int_eq(replace_source_by_output("d/b", 2, "d/o"), 0);
    assert_callback_log("=d/o -d/a -d/b ");
}

/* A merge command has no effect if the files that it was planned for have changed. */
TEST(merge_of_what_has_changed_is_refused)
{
    ck_assert_int_eq(register_file("d/a", 1, 0), 0);
    ck_assert_int_eq(register_file("d/b", 2, 0), 0);
    ck_assert_int_eq(register_file("d/o", 3, 2), 0);
    ck_assert_int_eq(register_file("d/b", 4, 0), 0);
    struct rp_batch_operation both[] = {make_replace_operation("d/a", 1, "d/o"),
                                        make_replace_operation("d/b", 2, "d/o")};
    ck_assert_int_eq(apply_batch(both, 2), RP_ERR_NOT_FOUND);
    ck_assert(was_merged_into("d/a", "") && manifest_has_file("d/a") && manifest_has_file("d/b"));
    ck_assert_int_eq(replace_source_by_output("d/c", 8, "d/o"), RP_ERR_NOT_FOUND);
    ck_assert_int_eq(replace_source_by_output("d/a", 1, "d/nothing"), RP_ERR_NOT_FOUND);
    ck_assert_int_eq(replace_source_by_output("d/a", 1, "d/b"),
                     RP_ERR_NOT_FOUND); /* already in effect */
    ck_assert_int_eq(replace_source_by_output("d/o", 3, "d/o"), RP_ERR_NOT_FOUND);
    struct rp_batch_operation other = make_replace_operation("d/a", 1, "d/o");
    other.replaced_by_sha256 = fake_hash_from_rows(5);
    ck_assert_int_eq(apply_batch(&other, 1), RP_ERR_NOT_FOUND);
}

/* A source file changes after a command has assigned it to the merge output, so the merge can no longer take effect. */
TEST(source_that_changes_leaves_the_merge, .end = 2)
{
    ck_assert_int_eq(register_file("d/a", 1, 0), 0);
    ck_assert_int_eq(register_file("d/b", 2, 0), 0);
    ck_assert_int_eq(register_file("d/o", 3, 2), 0);
    ck_assert_int_eq(replace_source_by_output("d/a", 1, "d/o"), 0);
    ck_assert_int_eq(_i == 0 ? register_file("d/a", 4, 0) : delete_file("d/a", false), 0);
    ck_assert_int_eq(replace_source_by_output("d/b", 2, "d/o"), 0);
    ck_assert(is_pending_merge_output("d/o") && manifest_has_file("d/b") &&
              manifest_has_file("d/a") == (_i == 0));
    told[0] = '\0';
    ck_assert_int_eq(delete_file("d/o", true), 0);
    assert_callback_log("-d/o ");
    ck_assert(was_merged_into("d/b", ""));
}

/* A merge output can be withdrawn only while it is pending. Otherwise a delayed withdrawal,
 * arriving after the merge took effect, would delete the only copy of the merged rows. */
TEST(output_in_force_is_not_taken_back)
{
    ck_assert_int_eq(register_file("d/a", 1, 0), 0);
    ck_assert_int_eq(register_file("d/o", 1, 1), 0);
    ck_assert_int_eq(replace_source_by_output("d/a", 1, "d/o"), 0);
    ck_assert_int_eq(delete_file("d/o", true), RP_ERR_NOT_FOUND);
    ck_assert(manifest_has_file("d/o"));
    ck_assert_int_eq(delete_file("d/o", false), 0);
    ck_assert(!manifest_has_file("d/o") && !is_pending_merge_output("d/o"));
}

/* The network may redeliver the registration of an output at any time. */
TEST(repeated_registration_hides_no_rows)
{
    ck_assert_int_eq(register_file("d/a", 1, 0), 0);
    ck_assert_int_eq(register_file("d/o", 1, 1), 0);
    ck_assert_int_eq(register_file("d/o", 1, 1), 0);
    ck_assert(is_pending_merge_output("d/o"));
    ck_assert_int_eq(replace_source_by_output("d/a", 1, "d/o"), 0);
    ck_assert_int_eq(register_file("d/o", 1, 1), 0);
    ck_assert(!is_pending_merge_output("d/o"));
    ck_assert_int_eq(register_file("d/o", 9, 0), 0); /* the file is written again */
    ck_assert_int_eq(register_file("d/o", 1, 1), RP_ERR_INVALID);
    ck_assert_int_eq(delete_file("d/o", false), 0);
    ck_assert_int_eq(register_file("d/o", 1, 1), RP_ERR_INVALID); /* every copy may be gone */
}

/* Arc's releases add and remove files by the same commands, and agree once the merge is
 * complete. */
TEST(releases_agree_on_a_merge)
{
    struct rp_manifest *own = manifest;
    struct rp_digest digests[2];
    for (int row = 0; row < 2; row++) {
        manifest = row == 0 ? own : manifest_new(RP_RELEASE_ARC);
        log_index = 0;
        ck_assert_int_eq(register_file("d/a", 1, 0), 0);
        ck_assert_int_eq(register_file("d/o", 1, 1), 0);
        ck_assert_int_eq(is_pending_merge_output("d/o"), row == 0);
        ck_assert_int_eq(replace_source_by_output("d/a", 1, "d/o"), 0);
        digests[row] = rp_manifest_digest(manifest);
    }
    ck_assert_uint_eq(digests[0].low, digests[1].low);
    ck_assert_uint_eq(digests[0].high, digests[1].high);
    rp_manifest_free(manifest);
    manifest = own;
}

static struct rp_block *take_snapshot(const struct rp_manifest *source)
{
    struct rp_block *block = NULL;
    ck_assert_int_eq(rp_manifest_snapshot(source, &block), 0);
    return block;
}

static void copy_manifest_by_snapshot(const struct rp_manifest *source, struct rp_manifest *target)
{
    struct rp_block *block = take_snapshot(source);
    ck_assert_int_eq(
        rp_manifest_restore(target, rp_view_make(block->bytes, block->length_bytes), 0), 0);
    rp_block_release(block);
}

/* A node that gets a snapshot during a merge continues as if it had applied all commands, and gets
 * callbacks for the merges that took effect meanwhile. */
TEST(snapshot_carries_merges)
{
    struct rp_manifest *own = manifest;
    struct rp_manifest *other = manifest_new(RP_RELEASE_CURRENT);
    ck_assert_int_eq(register_file("d/a", 1, 0), 0);
    ck_assert_int_eq(register_file("d/b", 2, 0), 0);
    ck_assert_int_eq(register_file("d/o", 3, 2), 0);
    ck_assert_int_eq(replace_source_by_output("d/a", 1, "d/o"), 0);
    told[0] = '\0';
    copy_manifest_by_snapshot(own, other);
    assert_callback_log("+d/a +d/b ?d/o ");
    manifest = other;
    ck_assert(is_pending_merge_output("d/o") && was_merged_into("d/a", "d/o"));
    manifest = own;
    ck_assert_int_eq(replace_source_by_output("d/b", 2, "d/o"), 0);
    told[0] = '\0';
    copy_manifest_by_snapshot(own, other);
    assert_callback_log("-d/a -d/b =d/o ");
    ck_assert_uint_eq(rows_in_entry(rp_manifest_replaced(other, rp_view_text("d/b"))), 2);
    rp_manifest_free(other);
}

/* ---- Readable files -------------------------------------------------------------------------- */

/* `context` lists the files on disk: "a b o" means "d/a", "d/b" and "d/o". */
static bool is_on_disk(const void *context, const struct rp_file_entry *version)
{
    const char *names = context;
    return strchr(names, version->path.bytes[2]) != NULL;
}

/* "d/a" and "d/b" were merged into "d/o". Then "d/o" and "d/c" were merged into "d/p", and that
 * merge has taken effect. */
static const struct {
    const char *name, *disk;
    const char *stand_ins; /* source files that are read in place of "d/p" */
    bool is_covered;       /* the stand-ins hold all rows of "d/p" */
} DISKS[] = {
    {"nothing", "", "", false},
    {"all sources", "a b c", "a b c", true},
    {"a source is missing", "a c", "a c", false},
    {"the first merge came", "a b o c", "o c", true},
    {"only merged files", "o c", "o c", true},
    {"the last merge came", "a b c p", "", false}, /* "d/p" itself is on disk */
};

TEST(copies_stand_in_until_the_merged_file_is_here, .end = ROWS(DISKS))
{
    const char *disk = DISKS[_i].disk;
    ck_assert_int_eq(register_file("d/a", 1, 0), 0);
    ck_assert_int_eq(register_file("d/b", 2, 0), 0);
    ck_assert_int_eq(register_file("d/c", 4, 0), 0);
    ck_assert_int_eq(register_file("d/o", 3, 2), 0);
    ck_assert_int_eq(replace_source_by_output("d/a", 1, "d/o"), 0);
    ck_assert_int_eq(replace_source_by_output("d/b", 2, "d/o"), 0);
    ck_assert_int_eq(register_file("d/p", 7, 2), 0);
    ck_assert_int_eq(replace_source_by_output("d/o", 3, "d/p"), 0);
    ck_assert_int_eq(replace_source_by_output("d/c", 4, "d/p"), 0);
    for (const char *name = disk; *name != '\0'; name++) {
        char path[] = "d/?";
        path[2] = *name;
        struct rp_view merged =
            rp_manifest_stands_in_for(manifest, rp_view_text(path), is_on_disk, disk);
        bool is_read = *name != ' ' && strchr(DISKS[_i].stand_ins, *name) != NULL;
        ck_assert_msg(rp_view_equal(merged, rp_view_text(is_read ? "d/p" : "")), "%s: %s",
                      DISKS[_i].name, path);
    }
    struct rp_table covered;
    rp_table_init(&covered, &memory.alloc);
    ck_assert_int_eq(rp_manifest_covered(manifest, is_on_disk, disk, &covered), 0);
    bool is_covered = rp_table_get(&covered, rp_view_text("d/p")) != NULL;
    ck_assert_msg(strchr(disk, 'p') != NULL || is_covered == DISKS[_i].is_covered, "%s",
                  DISKS[_i].name);
    rp_table_clear(&covered);
    ck_assert_int_eq(delete_file("d/p", false), 0); /* all rows are deleted, wherever they are */
    ck_assert(
        rp_manifest_stands_in_for(manifest, rp_view_text("d/a"), is_on_disk, disk).length_bytes ==
        0);
}

/* ---- Any order of events --------------------------------------------------------------------- */

#define FILE_COUNT 8
#define JOB_COUNT  4
#define KEPT_COUNT 16

struct merge_job {
    char output[8];
    char sources[3][8];
    uint64_t rows[3];
    int source_count;
    int64_t created_s;
};

/* The rows that users have written and not deleted, and the commands that may still be in
 * flight. */
struct model {
    uint64_t random, rows;
    struct merge_job jobs[JOB_COUNT];
    struct rp_buffer kept[KEPT_COUNT];
    int step;
};

static unsigned random_below(struct model *model, unsigned below)
{
    model->random = model->random * UINT64_C(6364136223846793005) + 1442695040888963407u;
    return (unsigned)(model->random >> 33) % below;
}

static int apply_and_keep_for_replay(struct model *model,
                                     const struct rp_batch_operation *operations, size_t count)
{
    struct rp_buffer *kept = &model->kept[random_below(model, KEPT_COUNT)];
    rp_buffer_clear(kept);
    encode_batch(operations, count, kept);
    return rp_manifest_apply(manifest, ++log_index, 1, rp_buffer_view(kept));
}

static const struct rp_file_entry *pick_random_visible_file(struct model *model)
{
    const struct rp_file_entry *page[64];
    size_t count = rp_manifest_page(manifest, rp_view_text(""), page, 64);
    const struct rp_file_entry *chosen =
        count == 0 ? NULL : page[random_below(model, (unsigned)count)];
    for (size_t row = 0; row < count; row++) {
        rp_file_entry_release(page[row]);
    }
    return chosen == NULL || rp_manifest_is_waiting(manifest, chosen->path) ? NULL : chosen;
}

/* Writes new rows under a new name, or overwrites a file with them. */
static void write_file(struct model *model, const struct rp_file_entry *former)
{
    char path[8];
    snprintf(path, sizeof path, "d/f%u", random_below(model, FILE_COUNT));
    if (former != NULL) {
        snprintf(path, sizeof path, "%.*s", (int)former->path.length_bytes,
                 (const char *)former->path.bytes);
    }
    const struct rp_file_entry *here = rp_manifest_file(manifest, rp_view_text(path));
    uint64_t fresh = UINT64_C(1) << random_below(model, 64);
    if ((model->rows & fresh) != 0) {
        return;
    }
    model->rows &= here == NULL ? UINT64_MAX : ~rows_in_entry(here);
    model->rows |= fresh;
    struct rp_file_record file = make_file_record(path, fresh, model->step);
    struct rp_batch_operation operation = make_register_operation(&file, 0);
    ck_assert_int_eq(apply_batch(&operation, 1), 0);
}

static void delete_random_file(struct model *model)
{
    const struct rp_file_entry *file = pick_random_visible_file(model);
    if (file != NULL) {
        model->rows &= ~rows_in_entry(file);
        struct rp_batch_operation operation = {.type = RP_CMD_DELETE_FILE,
                                               .delete_path = file->path};
        ck_assert_int_eq(apply_batch(&operation, 1), 0);
    }
}

static void begin_merge_job(struct model *model, struct merge_job *job)
{
    uint64_t rows = 0;
    memset(job, 0, sizeof *job);
    for (int tried = 0; tried < 3; tried++) {
        const struct rp_file_entry *file = pick_random_visible_file(model);
        if (file == NULL || (rows & rows_in_entry(file)) != 0) {
            continue;
        }
        snprintf(job->sources[job->source_count], 8, "%.*s", (int)file->path.length_bytes,
                 (const char *)file->path.bytes);
        job->rows[job->source_count++] = rows_in_entry(file);
        rows |= rows_in_entry(file);
    }
    snprintf(job->output, sizeof job->output, "d/o%u", random_below(model, 12));
    struct rp_file_record file = make_file_record(job->output, rows, model->step);
    struct rp_batch_operation operation =
        make_register_operation(&file, (uint64_t)job->source_count);
    if (job->source_count > 0) {
        (void)apply_and_keep_for_replay(model, &operation, 1);
    }
}

/* Advances a merge by one command, which marks some of its source files as replaced by the output. */
static void advance_merge_job(struct model *model, const struct merge_job *job)
{
    struct rp_batch_operation operations[3];
    uint64_t rows = job->rows[0] | job->rows[1] | job->rows[2];
    size_t count = 0;
    for (int row = 0; row < job->source_count; row++) {
        if (random_below(model, 4) > 0) {
            operations[count] =
                make_replace_operation(job->sources[row], job->rows[row], job->output);
            operations[count++].replaced_by_sha256 = fake_hash_from_rows(rows);
        }
    }
    (void)apply_and_keep_for_replay(model, operations, count);
}

static void withdraw_merge_output(struct model *model, const struct merge_job *job)
{
    struct rp_batch_operation operation = {
        .type = RP_CMD_DELETE_FILE, .delete_path = rp_view_text(job->output), .takes_back = true};
    if (job->source_count > 0) {
        (void)apply_and_keep_for_replay(model, &operation, 1);
    }
}

static void run_random_operation(struct model *model)
{
    struct merge_job *job = &model->jobs[random_below(model, JOB_COUNT)];
    struct rp_buffer *kept = &model->kept[random_below(model, KEPT_COUNT)];
    switch (random_below(model, 12)) {
    case 0:
    case 1: write_file(model, NULL); break;
    case 2: write_file(model, pick_random_visible_file(model)); break;
    case 3: delete_random_file(model); break;
    case 4:
    case 5: begin_merge_job(model, job); break;
    case 6: withdraw_merge_output(model, job); break;
    case 7:
        if (kept->length_bytes > 0) { /* a command that came late, or twice */
            rp_ignore(rp_manifest_apply(manifest, ++log_index, 1, rp_buffer_view(kept)));
        }
        break;
    default: advance_merge_job(model, job); break;
    }
}

/* Returns the rows of the visible files, and checks that no row is in two of them. */
static uint64_t rows_in_visible_files(void)
{
    const struct rp_file_entry *page[64];
    uint64_t rows = 0;
    size_t count = rp_manifest_page(manifest, rp_view_text(""), page, 64);
    ck_assert_uint_lt(count, 64);
    for (size_t row = 0; row < count; row++) {
        if (!rp_manifest_is_waiting(manifest, page[row]->path)) {
            ck_assert_uint_eq(rows & rows_in_entry(page[row]), 0);
            rows |= rows_in_entry(page[row]);
        }
        rp_file_entry_release(page[row]);
    }
    return rows;
}

/* Writers, retention and several compactors run concurrently, and merge commands arrive late or
 * twice. After each command, the visible files hold every row exactly once. */
TEST(rows_stay_whatever_is_merged, .end = 8)
{
    struct model model = {.random = (uint64_t)_i * 7919 + 1};
    int merged_count = 0;
    for (int kept = 0; kept < KEPT_COUNT; kept++) {
        rp_buffer_init(&model.kept[kept], &memory.alloc, 1 << 20);
    }
    for (model.step = 1; model.step <= 2000; model.step++) {
        told[0] = '\0';
        run_random_operation(&model);
        merged_count += strchr(told, '=') != NULL;
        ck_assert_msg(rows_in_visible_files() == model.rows, "after step %d: %s", model.step, told);
        if (model.step % 100 == 0) { /* a restart from a snapshot changes nothing */
            struct rp_manifest *next = manifest_new(RP_RELEASE_CURRENT);
            copy_manifest_by_snapshot(manifest, next);
            rp_manifest_free(manifest);
            manifest = next;
        }
    }
    ck_assert_int_gt(merged_count, 20);
    for (int kept = 0; kept < KEPT_COUNT; kept++) {
        rp_buffer_clear(&model.kept[kept]);
    }
}

/* ---- Rewrites that come late ------------------------------------------------------------------- */

static int apply_file_rewrite(const char *path, uint64_t rows, uint64_t read_rows)
{
    char read[RP_SHA256_HEX];
    memcpy(read, make_file_record(path, read_rows, 0).sha256.bytes, sizeof read);
    struct rp_file_record file = make_file_record(path, rows, (int64_t)rows);
    file.lineage.hashes = rp_view_make(read, sizeof read);
    struct rp_batch_operation operation = {.type = RP_CMD_UPDATE_FILE, .file = &file};
    return apply_batch(&operation, 1);
}

/* A rewrite of a version that was replaced, deleted or merged would undo that change. */
TEST(late_rewrite_is_refused)
{
    ck_assert_int_eq(register_file("d/a", 1, 0), 0);
    ck_assert_int_eq(register_file("d/b", 2, 0), 0);
    ck_assert_int_eq(apply_file_rewrite("d/a", 3, 1), 0);
    ck_assert_int_eq(apply_file_rewrite("d/a", 4, 1), RP_ERR_OVERTAKEN);
    ck_assert_int_eq(register_file("d/o", 6, 1), 0);
    ck_assert_int_eq(replace_source_by_output("d/b", 2, "d/o"), 0);
    ck_assert_int_eq(delete_file("d/a", false), 0);
    told[0] = '\0';
    ck_assert_int_eq(apply_file_rewrite("d/a", 7, 3), RP_ERR_OVERTAKEN);
    ck_assert_int_eq(apply_file_rewrite("d/b", 8, 2), RP_ERR_OVERTAKEN);
    ck_assert(!manifest_has_file("d/a") && !manifest_has_file("d/b"));
    assert_callback_log("");
    ck_assert_int_eq(register_file("d/b", 9, 0), 0); /* a new file under that name */
    ck_assert_int_eq(apply_file_rewrite("d/b", 8, 2), RP_ERR_OVERTAKEN);
    ck_assert_int_eq(apply_file_rewrite("d/b", 10, 9), 0);
}

/* ---- Lack of memory ---------------------------------------------------------------------------- */

TEST(lack_of_memory_changes_nothing, .has_no_fixture = true)
{
    int error = RP_ERR_NOMEM;
    for (size_t k = 1; error != 0; k++) {
        ck_assert_uint_lt(k, 1000);
        setup();
        ck_assert_int_eq(register_file("d/a", 1, 0), 0);
        ck_assert_int_eq(register_file("d/b", 2, 0), 0);
        ck_assert_int_eq(register_file("d/o", 3, 2), 0);
        struct rp_buffer command;
        struct rp_batch_operation both[] = {make_replace_operation("d/a", 1, "d/o"),
                                            make_replace_operation("d/b", 2, "d/o")};
        encode_batch(both, 2, &command);
        memory.call_count = 0;
        memory.fail_at = k;
        error = rp_manifest_apply(manifest, 9, 1, rp_buffer_view(&command));
        bool is_failed = memory.call_count >= k;
        memory.fail_at = 0;
        ck_assert(error == 0 || error == RP_ERR_NOMEM);
        ck_assert_int_eq(is_pending_merge_output("d/o"), error != 0);
        ck_assert_int_eq(manifest_has_file("d/a"), error != 0);
        rp_buffer_clear(&command);
        teardown();
        error = is_failed ? RP_ERR_NOMEM : error; /* the entry pool tolerates a failed allocation */
    }
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
