/* Tests the durability of the real store while each of its system calls fails in turn. */
#include <errno.h>
#include <linux/magic.h>
#include <stdio.h>
#include <sys/stat.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/store_internal.h"
#include "sim/base/alloc.h"
#include "tests/lib/test.h"
#include "tests/protocol/uv/durability/store_client.h"

#define PATH         "db/cpu/2026/a.parquet"
#define OLD_BYTES    30u
#define SMALL_BYTES  20u
#define MEDIUM_BYTES (STORE_HELD_BYTES_MAX + 5000u) /* too large for the store's buffer */
#define BATCH_JOBS   ((int)STORE_TRIP_JOBS_MIN)

/* ---- Batches ---------------------------------------------------------------------------------- */

enum initial_state { ABSENT, STORED, REMOVED, PARTLY_STAGED, FULLY_STAGED };
enum action { PUBLISH, RESUME, DISCARD, CANCEL, REMOVE, CANCEL_REMOVE, SWEEP, STAT, READ };

struct job {
    const char *name;
    enum initial_state state;
    enum action action;
    size_t size_bytes;
};

static const struct batch {
    struct job jobs[BATCH_JOBS];
    bool is_old_kernel;
} BATCHES[] = {
    {.jobs = {{PATH, ABSENT, PUBLISH, SMALL_BYTES}}},
    {.jobs = {{"a/1", STORED, PUBLISH, MEDIUM_BYTES}}},
    {.jobs = {{"a/b/1", REMOVED, PUBLISH, 0}}},
    {.jobs = {{"flush:1", ABSENT, PUBLISH, SMALL_BYTES}, {"recovery:clean", STORED, PUBLISH, 1}}},
    {.jobs = {{"a/1", PARTLY_STAGED, RESUME, MEDIUM_BYTES}}},
    {.jobs = {{"a/1", FULLY_STAGED, RESUME, MEDIUM_BYTES}}},
    {.jobs = {{"a/1", FULLY_STAGED, PUBLISH, SMALL_BYTES}}},
    {.jobs = {{PATH, STORED, REMOVE, 0}}},
    {.jobs = {{"flush:1", STORED, REMOVE, 0}}},
    {.jobs = {{"a/1", STORED, REMOVE, 0},
              {"a/2", STORED, REMOVE, 0},
              {"a/3", STORED, READ, 0},
              {"b/1", STORED, CANCEL_REMOVE, 0}}},
    /* One folder, with another kind of job between its files. */
    {.jobs = {{"a/1", STORED, PUBLISH, 1},
              {"a/2", STORED, STAT, 0},
              {"a/3", ABSENT, PUBLISH, 3},
              {"a/4", STORED, PUBLISH, 4}}},
    /* Several folders with the same file name, and a return to the first folder. */
    {.jobs = {{"a/1", ABSENT, PUBLISH, 1},
              {"b/1", STORED, PUBLISH, 2},
              {"1", ABSENT, PUBLISH, 3},
              {"a/2", ABSENT, PUBLISH, 4}}},
    /* Nested folders with the same name, and a last job that publishes nothing. */
    {.jobs = {{"a/a/1", ABSENT, PUBLISH, 1},
              {"a/1", ABSENT, PUBLISH, 2},
              {"b/1", STORED, REMOVE, 0}}},
    /* The removal deletes the folder that the next file needs. */
    {.jobs = {{"a/1", STORED, REMOVE, 0}, {"a/2", ABSENT, PUBLISH, 2}}},
    {.jobs = {{"1", STORED, DISCARD, MEDIUM_BYTES},
              {"2", STORED, CANCEL, 2},
              {"3", FULLY_STAGED, REMOVE, 0}}},
    {.jobs = {{"1", ABSENT, PUBLISH, MEDIUM_BYTES}, {"2", FULLY_STAGED, SWEEP, 0}}},
    {.jobs = {{"a/1", STORED, PUBLISH, 1}, {"b/1", ABSENT, PUBLISH, 2}, {"c/1", STORED, REMOVE, 0}},
     .is_old_kernel = true},
};

static const struct batch *batch;
static struct object objects[BATCH_JOBS];

static void for_each_job(void (*visit)(const struct job *job, struct object *object))
{
    for (int index = 0; index < BATCH_JOBS && batch->jobs[index].name != NULL; index += 1) {
        visit(&batch->jobs[index], &objects[index]);
    }
    client_wait();
}

static void create_initial_state(const struct job *job, struct object *object)
{
    object_init(object, job->name);
    if (job->state == STORED || job->state == REMOVED) {
        ck_assert_int_eq(object_put(object, OLD_BYTES), 0);
    } else if (job->state != ABSENT) {
        const size_t end_bytes = MEDIUM_BYTES - (job->state == PARTLY_STAGED ? 100 : 0);
        object_stage(object, MEDIUM_BYTES, end_bytes, RP_STAGE_TRUNCATE);
        ck_assert(client_restart());
    }
    if (job->state == REMOVED) {
        object_begin_remove(object);
    }
}

static void prepare_job(const struct job *job, struct object *object)
{
    if (job->action == SWEEP) {
        client.port.stage_sweep(client.port.state, object_request(object));
    } else if (job->action == RESUME) {
        object_stage(object, job->size_bytes, job->size_bytes, RP_STAGE_APPEND);
    } else if (job->action == PUBLISH || job->action == DISCARD || job->action == CANCEL) {
        object_stage(object, job->size_bytes, job->size_bytes, RP_STAGE_TRUNCATE);
    }
}

static void begin_job(const struct job *job, struct object *object)
{
    switch (job->action) {
    case PUBLISH:
    case RESUME:
    case CANCEL: object_begin_publish(object); break;
    case DISCARD:
        client.port.stage_discard(client.port.state, object_request(object), object->writer);
        break;
    case REMOVE:
    case CANCEL_REMOVE: object_begin_remove(object); break;
    case STAT: object_begin_stat(object); break;
    case READ: object_begin_read(object); break;
    case SWEEP: break;
    }
    if (job->action == CANCEL || job->action == CANCEL_REMOVE) {
        client.port.cancel(client.port.state, &object->request);
    }
}

static void begin_stat(const struct job *job, struct object *object)
{
    (void)job;
    object_begin_stat(object);
}

static void expect_success(const struct job *job, struct object *object)
{
    EXPECT(object->error == (job->action == CANCEL ? RP_ERR_CANCELLED : 0));
}

static void run_batch_and_retry(struct fault fault)
{
    client_begin((struct monitor_options){.is_old_kernel = batch->is_old_kernel});
    ck_assert(client_restart());
    for_each_job(create_initial_state);
    /* Undoing a replacement needs a running process, and a successful exchange of names. */
    const bool may_fail_exchange = (fault.kinds & CALL_RENAME) != 0 && fault.later_kinds != 0;
    client.can_undo = !fault.is_kill && !batch->is_old_kernel && !may_fail_exchange;
    monitor_inject(fault);
    for_each_job(prepare_job);
    for_each_job(begin_job);
    if (fault.later_kinds == CALL_SYNC && monitor_hit()->kind == CALL_SYNC) {
        for_each_job(prepare_job); /* the first retry fails too */
        for_each_job(begin_job);
    }
    monitor_stop_faults();
    if (fault.is_kill || batch->jobs[0].action == RESUME) {
        EXPECT(client_restart());
        for_each_job(begin_stat);
    }
    for_each_job(prepare_job);
    for_each_job(begin_job);
    for_each_job(expect_success);
    client_end();
}

static void run_with_all_faults(void (*run)(struct fault fault))
{
    for (int index = 0; index < FAULT_COUNT; index += 1) {
        monitor_fail_each_call(FAULTS[index], run);
    }
}

TEST(results_of_a_batch_and_its_retry_are_durable, .end = ROWS(BATCHES))
{
    batch = &BATCHES[_i];
    run_with_all_faults(run_batch_and_retry);
}

/* ---- Other operations with each fault --------------------------------------------------------- */

static struct object file;

static void open_store(struct monitor_options options)
{
    client_begin(options);
    ck_assert(client_restart());
    object_init(&file, PATH);
}

static void create_store_and_publish(struct fault fault)
{
    client_begin((struct monitor_options){0});
    monitor_inject(fault);
    const bool is_open = client_restart();
    monitor_stop_faults();
    EXPECT(is_open || client_restart());
    object_init(&file, "1");
    EXPECT(object_put(&file, SMALL_BYTES) == 0);
    client_end();
}

TEST(new_data_folder_is_synced)
{
    run_with_all_faults(create_store_and_publish);
}

static void restart_after_unsynced_rename(struct fault fault)
{
    open_store((struct monitor_options){0});
    client.can_undo = false;
    monitor_inject((struct fault){CALL_SYNC, .pattern = "*/2026*", .error = EIO,
                                  .later_kinds = CALL_ANY, .is_kill = true});
    ck_assert_int_ne(object_put(&file, SMALL_BYTES), 0);
    object_expect_content(&file, SMALL_BYTES);
    monitor_inject(fault);
    if (client_restart()) {
        object_begin_stat(&file);
        client_wait();
    }
    client_end();
}

TEST(file_of_a_killed_process_is_synced_before_it_is_found)
{
    run_with_all_faults(restart_after_unsynced_rename);
}

static void replace_plain_file(struct fault fault)
{
    open_store((struct monitor_options){0});
    const struct rp_view part = rp_view_text("plain/parts/1");
    object_init(&file, "plain/1");
    ck_assert_int_eq(object_put(&file, OLD_BYTES), 0);
    monitor_guard(file.path, CRASH_COMPLETE | CRASH_TORN);
    monitor_create_file(DATA_FOLDER "/plain/parts/1", "a leftover");
    monitor_inject(fault);
    client.port.file_open(client.port.state, object_request(&file), part, RP_STAGE_TRUNCATE);
    client_wait();
    file.writer = file.request.handle;
    file.size_bytes = SMALL_BYTES;
    if (file.error == 0 && object_write(&file, 0, SMALL_BYTES)) {
        client.port.file_close(client.port.state, file.writer);
        client.port.file_rename(client.port.state, object_request(&file), part,
                                rp_view_text(file.name));
        client_wait();
    }
    if (file.error == 0 || monitor_hit()->kind == 0) {
        object_expect_content(&file, SMALL_BYTES);
    }
    client_end();
}

/* Plain files are never synced, but their errors are reported, and their rename is atomic. */
TEST(plain_file_is_complete_or_fails)
{
    run_with_all_faults(replace_plain_file);
}

static void list_files(struct fault fault)
{
    open_store((struct monitor_options){0});
    monitor_create_file(DATA_FOLDER "/flush:1", "note");
    monitor_create_file(DATA_FOLDER "/a/1", "rows");
    monitor_inject(fault);
    client.port.list(client.port.state, object_request(&file), rp_view_text(""), rp_view_text(""),
                     10);
    client_wait();
    EXPECT(file.error != 0 || file.request.item_count == 2);
    client_end();
}

/* A flush whose note is missing from the list would never be registered. */
TEST(list_is_complete_or_fails)
{
    run_with_all_faults(list_files);
}

/* ---- Sizes and file systems ------------------------------------------------------------------- */

static void publish_large_file(struct fault fault)
{
    struct rp_hasher *hasher = NULL;
    open_store((struct monitor_options){0});
    ck_assert_int_eq(rp_hasher_new(sim_libc_alloc(), &hasher), 0);
    ck_assert_int_eq(rp_hasher_port(hasher).open(hasher, &client.hash), 0);
    rp_hash_begin(client.hash);
    object_init(&file, "1");
    monitor_inject(fault);
    EXPECT(object_put(&file, STORE_LONG_BYTES + MEDIUM_BYTES) == 0 || monitor_hit()->kind != 0);
    object_begin_remove(&file);
    client_wait();
    rp_hash_close(client.hash);
    client_end();
    rp_hasher_free(hasher);
}

TEST(large_hashed_file_is_durable)
{
    const struct fault fault = {CALL_WRITE | CALL_WRITEBACK | CALL_SYNC, .error = EIO};
    monitor_fail_each_call(fault, publish_large_file);
}

static void create_unsynced_folders(int number)
{
    char path[64];
    (void)snprintf(path, sizeof path, DATA_FOLDER "/%d", number);
    ck_assert_int_eq(mkdir(path, 0700), 0);
    (void)snprintf(path, sizeof path, DATA_FOLDER "/%d/a", number);
    ck_assert_int_eq(mkdir(path, 0700), 0);
}

/* The batches run concurrently, and the folders collide in the cache of synced folders. */
TEST(large_batches_are_durable, .end = 3)
{
    static struct object many[300];
    open_store((struct monitor_options){0});
    client.has_guards = false;
    for (int index = 0; index < ROWS(many); index += 1) {
        char name[32];
        const int folder = _i == 0 ? index / 100 : index;
        if (_i == 2) {
            create_unsynced_folders(folder);
        }
        (void)snprintf(name, sizeof name, "%d/a/%d", folder, index);
        object_init(&many[index], name);
        object_stage(&many[index], (size_t)index, (size_t)index, RP_STAGE_TRUNCATE);
    }
    for (int index = 0; index < ROWS(many); index += 1) {
        object_begin_publish(&many[index]);
    }
    client_wait();
    for (int index = 0; index < ROWS(many); index += 1) {
        object_begin_remove(&many[index]);
    }
    client_wait();
    ck_assert_uint_eq(client.error_count, 0);
    client_end();
}

static const long FILE_SYSTEMS[] = {
    XFS_SUPER_MAGIC, BTRFS_SUPER_MAGIC,    OVERLAYFS_SUPER_MAGIC, NFS_SUPER_MAGIC,
    V9FS_MAGIC,      0x2fc12fc1 /* ZFS */, 0x65735546 /* FUSE */, 0x00c36400 /* Ceph */,
};

TEST(every_persistent_file_system_is_synced, .end = ROWS(FILE_SYSTEMS))
{
    open_store((struct monitor_options){.file_system = FILE_SYSTEMS[_i]});
    ck_assert_int_eq(object_put(&file, OLD_BYTES), 0);
    ck_assert_int_eq(object_put(&file, OLD_BYTES), 0);
    object_begin_remove(&file);
    client_wait();
    client_end();
}

/* On tmpfs, small jobs run on the loop's thread. */
TEST(failed_write_in_memory_is_reported)
{
    open_store((struct monitor_options){.file_system = TMPFS_MAGIC});
    monitor_inject((struct fault){CALL_WRITE, .error = ENOSPC});
    ck_assert_int_eq(object_put(&file, SMALL_BYTES), RP_ERR_NO_SPACE);
    client_end();
}

TEST(interrupted_or_short_write_is_continued, .end = 2)
{
    open_store((struct monitor_options){0});
    monitor_inject((struct fault){CALL_WRITE, .error = EINTR, .is_short = _i == 1});
    ck_assert_int_eq(object_put(&file, SMALL_BYTES), 0);
    client_end();
}

/* ---- A folder whose sync keeps failing -------------------------------------------------------- */

static void fail_syncs_of(const char *pattern)
{
    monitor_inject(
        (struct fault){CALL_SYNC, .pattern = pattern, .error = EIO, .later_kinds = CALL_SYNC});
}

static const char *const ANCESTORS[] = {DATA_FOLDER, "*/db", "*/cpu"};

/* After a failed fsync, the new folder exists. Neither a retry nor the next process may assume it is durable. */
TEST(file_below_an_unsynced_folder_is_not_published, .end = ROWS(ANCESTORS))
{
    open_store((struct monitor_options){0});
    fail_syncs_of(ANCESTORS[_i]);
    ck_assert_int_eq(object_put(&file, SMALL_BYTES), RP_ERR_IO);
    ck_assert_int_eq(object_put(&file, SMALL_BYTES), RP_ERR_IO);
    monitor_stop_faults();
    ck_assert(client_restart());
    fail_syncs_of(ANCESTORS[_i]);
    ck_assert_int_eq(object_put(&file, SMALL_BYTES), RP_ERR_IO);
    monitor_stop_faults();
    ck_assert_int_eq(object_put(&file, SMALL_BYTES), 0);
    /* From now on two syncs suffice: those of the file and of its own folder. */
    monitor_inject((struct fault){CALL_SYNC, .skip_count = 2, .error = EIO});
    ck_assert_int_eq(object_put(&file, OLD_BYTES), 0);
    ck_assert_uint_eq(monitor_hit()->kind, 0);
    client_end();
}

/* If the renamed file stayed after the failed fsync, the next check would take it for a durable copy. */
TEST(rename_is_undone_when_its_folder_cannot_be_synced)
{
    open_store((struct monitor_options){0});
    fail_syncs_of("*/2026");
    ck_assert_int_eq(object_put(&file, SMALL_BYTES), RP_ERR_IO);
    object_expect_content(&file, -1);
    monitor_stop_faults();
    ck_assert_int_eq(object_put(&file, OLD_BYTES), 0);
    fail_syncs_of("*/2026");
    ck_assert_int_eq(object_put(&file, SMALL_BYTES), RP_ERR_IO);
    object_expect_content(&file, OLD_BYTES);
    client_end();
}

TEST(folder_is_refused_until_its_parent_is_synced)
{
    monitor_begin((struct monitor_options){0});
    fail_syncs_of(".");
    ck_assert_int_eq(disk_make_folders("data/raft"), EIO);
    ck_assert_int_eq(disk_make_folders("data/raft"), EIO);
    monitor_error_reported();
    monitor_end();
}

/* A container's root file system may be read-only, and may not support fsync. */
TEST(volume_may_be_mounted_on_a_read_only_file_system, .end = 2)
{
    monitor_begin((struct monitor_options){0});
    monitor_create_file("volume/other", "");
    monitor_inject((struct fault){CALL_SYNC, .pattern = ".", .error = _i == 0 ? EROFS : EINVAL});
    ck_assert_int_eq(disk_make_folders(DATA_FOLDER), 0);
    monitor_expect(DATA_FOLDER, CRASH_CURRENT);
    monitor_end();
}
