/* Shows that each rule of monitor.h fires, and that correct sequences of calls pass. */
#define _GNU_SOURCE /* renameat2, syncfs, sync_file_range, O_PATH */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/lib/test.h"
#include "tests/protocol/uv/durability/monitor.h"

#define OK(call)                    ck_assert_int_ge(call, 0)
#define EXPECT_STATES(path, states) ck_assert_uint_eq(monitor_crash_states(path), states)

static int fd; /* of tmp/new, which has a durable name and unsynced data */

static void setup(void)
{
    monitor_begin((struct monitor_options){.not_final = {"tmp/*"}});
    monitor_create_file("a/old", "old");
    monitor_create_file("tmp/new", "");
    fd = open("tmp/new", O_WRONLY);
    OK(write(fd, "new", 3));
}

static void sync_path(const char *path)
{
    const int path_fd = open(path, O_RDONLY);
    OK(fsync(path_fd));
    OK(close(path_fd));
}

TEST(only_fsync_and_fdatasync_make_data_durable, .end = 2)
{
    OK(sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER));
    OK(syncfs(fd));
    sync_path("tmp");
    ck_assert_int_eq(fsync(open("tmp/new", O_PATH)), -1);
    monitor_expect("tmp/new", CRASH_CURRENT);
    ck_assert(monitor_take_violation());
    OK(_i == 0 ? fsync(fd) : fdatasync(fd));
    EXPECT_STATES("tmp/new", CRASH_CURRENT);
    OK(write(open("tmp/new", O_WRONLY | O_DSYNC), "x", 1));
    EXPECT_STATES("tmp/new", CRASH_CURRENT);
}

TEST(each_change_of_data_is_recorded, .end = 6)
{
    OK(fsync(fd));
    switch (_i) {
    case 0: OK(pwrite(fd, "all", 3, 0)); break;
    case 1: OK(pwrite(fd, "x", 1, 1)); break;
    case 2: OK(ftruncate(fd, 1)); break;
    case 3: OK(open("tmp/new", O_WRONLY | O_TRUNC)); break;
    case 4: OK(posix_fallocate(fd, 0, 9)); break;
    default: OK(dprintf(fd, "not wrapped")); break;
    }
    EXPECT_STATES("tmp/new", CRASH_CURRENT | (_i == 0 ? CRASH_OLDER : CRASH_TORN));
}

TEST(new_file_needs_every_ancestor_synced, .end = 3)
{
    static const char *const FOLDERS[] = {"tmp", "tmp/b", "tmp/b/c"};
    OK(mkdir("tmp/b", 0700));
    OK(mkdir("tmp/b/c", 0700));
    OK(fsync(open("tmp/b/c/file", O_WRONLY | O_CREAT, 0600)));
    sync_path(FOLDERS[(_i + 1) % 3]);
    sync_path(FOLDERS[(_i + 2) % 3]);
    EXPECT_STATES("tmp/b/c/file", CRASH_CURRENT | CRASH_ABSENT);
    sync_path(FOLDERS[_i]);
    EXPECT_STATES("tmp/b/c/file", CRASH_CURRENT);
}

TEST(rename_changes_both_folders)
{
    monitor_guard("a/old", CRASH_COMPLETE);
    OK(fsync(fd));
    OK(rename("tmp/new", "a/old"));
    EXPECT_STATES("a/old", CRASH_CURRENT | CRASH_OLDER);
    sync_path("a");
    EXPECT_STATES("a/old", CRASH_CURRENT);
    EXPECT_STATES("tmp/new", CRASH_ABSENT | CRASH_OLDER);
    OK(syncfs(fd));
    EXPECT_STATES("tmp/new", CRASH_ABSENT);
}

TEST(file_may_return_with_its_removed_folder)
{
    OK(unlink("a/old"));
    OK(rmdir("a"));
    OK(mkdir("a", 0700));
    sync_path("a");
    monitor_expect("a/old", CRASH_ABSENT);
    ck_assert(monitor_take_violation());
    sync_path(".");
    EXPECT_STATES("a/old", CRASH_ABSENT);
}

TEST(unsynced_data_under_a_final_name_is_a_violation, .end = 5)
{
    switch (_i) {
    case 0: OK(rename("tmp/new", "a/new")); break;
    case 1: OK(link("tmp/new", "a/new")); break;
    case 2: OK(renameat2(AT_FDCWD, "tmp/new", AT_FDCWD, "a/old", RENAME_EXCHANGE)); break;
    case 3: OK(open("a/new", O_WRONLY | O_CREAT, 0600)); break;
    default: OK(write(open("a/old", O_WRONLY), "new", 3)); break;
    }
    ck_assert(monitor_take_violation());
}

TEST(unlink_before_the_replacement_violates_a_guard)
{
    monitor_guard("a/old", CRASH_COMPLETE);
    OK(fsync(fd));
    OK(unlink("a/old"));
    OK(rename("tmp/new", "a/old"));
    sync_path("a");
    ck_assert(monitor_take_violation());
}

TEST(data_is_lost_after_a_failed_writeback_until_it_is_rewritten, .end = 3)
{
    monitor_inject((struct fault){CALL_ANY, .error = EIO});
    switch (_i) {
    case 0: ck_assert_int_eq(fsync(fd), -1); break;
    case 1: ck_assert_int_eq(close(dup(fd)), -1); break;
    default: ck_assert_int_eq(sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WAIT_AFTER), -1); break;
    }
    ck_assert_int_eq(errno, EIO);
    monitor_error_reported();
    OK(fsync(fd));
    EXPECT_STATES("tmp/new", CRASH_CURRENT | CRASH_TORN);
    OK(pwrite(fd, "new", 3, 0));
    OK(fsync(fd));
    EXPECT_STATES("tmp/new", CRASH_CURRENT);
}

TEST(only_an_interrupted_sync_may_be_retried_silently, .end = 2)
{
    OK(unlink("a/old"));
    monitor_inject((struct fault){CALL_SYNC, .error = _i == 0 ? EINTR : EIO});
    ck_assert_int_eq(fsync(open("a", O_RDONLY)), -1);
    sync_path("a");
    ck_assert_int_eq(monitor_take_violation(), _i == 1);
}

TEST(short_write_may_precede_an_error)
{
    monitor_inject(
        (struct fault){CALL_WRITE, .is_short = true, .error = ENOSPC, .later_kinds = CALL_WRITE});
    ck_assert_int_eq(write(fd, "1234", 4), 2);
    ck_assert(write(fd, "34", 2) == -1 && errno == ENOSPC);
}

static unsigned run_count;

static void write_three_times(struct fault fault)
{
    monitor_inject(fault);
    for (unsigned index = 0; index < 3; index += 1) {
        ck_assert_int_eq(write(fd, "x", 1), index == run_count ? -1 : 1);
    }
    run_count += 1;
}

TEST(each_call_fails_in_turn)
{
    monitor_fail_each_call(FAULTS[0], write_three_times);
    ck_assert_uint_eq(run_count, 4);
}

TEST_DEFAULTS(.setup = setup, .teardown = monitor_end)
