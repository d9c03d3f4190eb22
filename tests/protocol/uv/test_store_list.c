/* protocol/uv/ports/disk_list.c: listings of folders that span several pages. */
#include <dirent.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "protocol/uv/ports/disk.h"
#include "tests/lib/test.h"
#include "tests/protocol/uv/store_world.h"

#define FILE_COUNT 200
#define PAGE_SIZE  10

static struct store_world world;
static atomic_uint read_count; /* how often a folder was read */

DIR *__real_fdopendir(int fd);
DIR *__wrap_fdopendir(int fd);
DIR *__wrap_fdopendir(int fd)
{
    read_count += 1;
    return __real_fdopendir(fd);
}

/* ---- Helpers ----------------------------------------------------------------------------------- */

static void create_file(const char *path)
{
    FILE *file = fopen(path, "w");
    ck_assert(file != NULL && fclose(file) == 0);
}

/* Creates the files 000 to 199, and waits until the folder is old enough to be cached. */
static void create_folder(const char *name)
{
    ck_assert_int_eq(mkdir(name, 0777), 0);
    for (int number = 0; number < FILE_COUNT; number++) {
        char path[32];
        (void)snprintf(path, sizeof path, "%s/%03d", name, number);
        create_file(path);
    }
    (void)nanosleep(&(struct timespec){.tv_nsec = 30 * RP_NS_PER_MS}, NULL);
}

static void begin_page(struct store_call *call, const char *prefix, const char *cursor,
                       size_t item_max)
{
    world.port.list(world.port.state, store_call_begin(call), rp_view_text(prefix),
                    rp_view_text(cursor), item_max);
}

static void expect_page(const char *prefix, const char *cursor, const char *names)
{
    struct store_call call;
    begin_page(&call, prefix, cursor, 2);
    store_world_run_until_idle(&world);
    ck_assert_int_eq(call.error, 0);
    ck_assert_str_eq(call.text, names);
}

static void setup(void)
{
    store_world_make(&world, true, rp_release_traits(RP_RELEASE_CURRENT));
    ck_assert_int_eq(chdir(world.scratch.folder), 0);
    create_folder("a");
    read_count = 0;
}

static void teardown(void)
{
    store_world_clear(&world);
}

/* ---- Tests ------------------------------------------------------------------------------------- */

/* Three listings run concurrently, two of them in the same folder. */
TEST(each_listing_reads_its_folder_once)
{
    static const char *const folders[] = {"a/", "b/", "a/"};
    struct store_call calls[3];
    char name[32];
    create_folder("b");
    for (int first = 0; first < FILE_COUNT; first += PAGE_SIZE) {
        for (size_t i = 0; i < 3; i++) {
            (void)snprintf(name, sizeof name, "%s%03d", folders[i], first - 1);
            begin_page(&calls[i], folders[i], first == 0 ? "" : name, PAGE_SIZE);
        }
        store_world_run_until_idle(&world);
        for (size_t i = 0; i < 3; i++) {
            (void)snprintf(name, sizeof name, "%s%03d ", folders[i], first);
            ck_assert_mem_eq(calls[i].text, name, strlen(name));
            ck_assert_uint_eq(calls[i].request.item_count, PAGE_SIZE);
            ck_assert(calls[i].request.has_more == (first + PAGE_SIZE < FILE_COUNT));
        }
        /* A listing that finds the cached folder in use reads the rest, which is not cached if it is short. */
        if ((unsigned)(FILE_COUNT - first) >= DISK_CACHED_ENTRIES_MIN) {
            ck_assert_uint_le(read_count, 3);
        }
    }
}

/* Another program changes the folder between pages, also twice within a tick of the clock. */
TEST(a_page_shows_changes_since_the_previous_page)
{
    expect_page("", "", "a/000 a/001 ");
    create_file("a/001x");
    expect_page("", "a/001", "a/001x a/002 ");
    create_file("a/002x");
    ck_assert_int_eq(unlink("a/003"), 0);
    expect_page("", "a/002", "a/002x a/004 ");
}

TEST(a_replaced_folder_is_read_again)
{
    create_folder("b");
    create_file("b/001x");
    expect_page("a/", "", "a/000 a/001 ");
    ck_assert(rename("a", "c") == 0 && rename("b", "a") == 0);
    expect_page("a/", "a/001", "a/001x a/002 ");
}

/* The cached entries lack those before their cursor and outside their prefix. */
TEST(another_cursor_or_prefix_gets_all_its_files)
{
    expect_page("a/1", "", "a/100 a/101 ");
    expect_page("a/", "a/049", "a/050 a/051 ");
    expect_page("a/", "a/009", "a/010 a/011 ");
    expect_page("a/", "a/150", "a/151 a/152 ");
}

/* More listings are abandoned than the cache can hold. A sanitizer reports any folder that is not freed. */
TEST(a_full_cache_keeps_the_newest_folder)
{
    char cursor[32], names[32];
    for (int number = DISK_CACHED_FOLDERS_MAX; number >= 0; number--) {
        (void)snprintf(cursor, sizeof cursor, "a/%03d", number);
        (void)snprintf(names, sizeof names, "a/%03d a/%03d ", number + 1, number + 2);
        expect_page("a/", cursor, names);
    }
    expect_page("a/", "a/100", "a/101 a/102 ");
    ck_assert_uint_eq(read_count, DISK_CACHED_FOLDERS_MAX + 1);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
