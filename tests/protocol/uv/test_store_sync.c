/* protocol/uv/ports/disk.c and store_trip.c when fsync fails. The linker routes fsync to this file. */
#include <errno.h>

#include "protocol/uv/ports/disk.h"
#include "tests/lib/test.h"
#include "tests/protocol/uv/store_world.h"

#define PATH "db/cpu/2026/a.parquet"

/* ---- Fixture ----------------------------------------------------------------------------------- */

static struct store_world world;
static const char *failing; /* fsync fails for this folder (relative to the store) unless NULL */
static unsigned sync_count;

static const char *build_store_path(const char *name, char text[400])
{
    (void)snprintf(text, 400, "%s/%s", world.scratch.folder, name);
    return text;
}

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
int __wrap_fsync(int fd);
int __wrap_fsync(int fd)
{
    char text[400];
    struct stat synced, named;
    sync_count += 1;
    if (failing != NULL && fstat(fd, &synced) == 0 &&
        stat(build_store_path(failing, text), &named) == 0 && synced.st_ino == named.st_ino) {
        errno = EIO;
        return -1;
    }
    return 0;
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static void setup(void)
{
    store_world_make(&world, true, rp_release_traits(RP_RELEASE_CURRENT));
}

static void teardown(void)
{
    store_world_clear(&world);
}

static int write_and_publish_file(const char *content)
{
    struct store_call call;
    struct rp_block *block = NULL;
    uint8_t *bytes = NULL;
    const struct rp_view text = rp_view_text(content);
    ck_assert_int_eq(rp_block_new(sim_libc_alloc(), text.length_bytes, &block, &bytes), 0);
    memcpy(bytes, text.bytes, text.length_bytes);
    world.port.stage_open(world.port.state, store_call_begin(&call), rp_view_text(PATH), text,
                          RP_STAGE_TRUNCATE);
    store_world_run_until_idle(&world);
    rp_store_handle writer = call.request.handle;
    world.port.stage_write(world.port.state, store_call_begin(&call), writer, rp_chunk_of(block));
    store_world_run_until_idle(&world);
    rp_block_release(block);
    world.port.stage_publish(world.port.state, store_call_begin(&call), writer);
    store_world_run_until_idle(&world);
    return call.error;
}

static void expect_content(const char *expected)
{
    char text[400], content[16] = "";
    int fd = open(build_store_path(PATH, text), O_RDONLY);
    ck_assert(fd < 0 || (read(fd, content, sizeof content - 1) > 0 && close(fd) == 0));
    ck_assert_str_eq(content, expected);
}

/* The store skips the syncs of files and of their own folder on tmpfs. */
static bool is_store_on_tmpfs(void)
{
    char text[400];
    struct disk disk;
    ck_assert_int_eq(disk_open(build_store_path("other", text), &disk), 0);
    disk_close(&disk);
    return disk.is_memory;
}

/* ---- Tests ------------------------------------------------------------------------------------- */

static const char *const ANCESTORS[] = {"db", "db/cpu", "."};

/* After a failed fsync, the new folder exists. Neither a retry nor the next process may assume it is durable. */
TEST(file_below_an_unsynced_folder_is_not_published, .end = ROWS(ANCESTORS))
{
    failing = ANCESTORS[_i];
    ck_assert_int_eq(write_and_publish_file("rows"), RP_ERR_IO);
    ck_assert_int_eq(write_and_publish_file("rows"), RP_ERR_IO);
    store_world_close(&world);
    failing = NULL;
    store_world_open(&world);
    failing = ANCESTORS[_i];
    ck_assert_int_eq(write_and_publish_file("rows"), RP_ERR_IO);
    expect_content("");
    failing = NULL;
    ck_assert_int_eq(write_and_publish_file("rows"), 0);
    sync_count = 0;
    ck_assert_int_eq(write_and_publish_file("more"), 0);
    ck_assert_uint_le(sync_count, 2); /* the file and its own folder */
}

TEST(folder_that_is_made_again_is_synced_again)
{
    struct store_call call;
    ck_assert_int_eq(write_and_publish_file("rows"), 0);
    world.port.remove(world.port.state, store_call_begin(&call), rp_view_text(PATH));
    store_world_run_until_idle(&world);
    failing = "db";
    ck_assert_int_eq(write_and_publish_file("rows"), RP_ERR_IO);
}

/* If the renamed file stayed after the failed fsync, the next check would take it for a durable copy. */
TEST(rename_is_undone_when_its_folder_cannot_be_synced)
{
    if (is_store_on_tmpfs()) {
        return;
    }
    failing = "db/cpu/2026";
    ck_assert_int_eq(write_and_publish_file("first"), RP_ERR_IO);
    expect_content("");
    failing = NULL;
    ck_assert_int_eq(write_and_publish_file("confirmed"), 0);
    failing = "db/cpu/2026";
    ck_assert_int_eq(write_and_publish_file("refused"), RP_ERR_IO);
    expect_content("confirmed");
}

TEST(new_data_folder_is_synced)
{
    char text[400];
    failing = ".";
    ck_assert_int_eq(disk_make_folders(build_store_path("data/raft", text)), EIO);
    ck_assert_int_eq(disk_make_folders(text), EIO);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
