/* protocol/uv/store*.c and disk*.c. Tests that take _i run over the simulator's store (0) and the real one (1). */
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <time.h>

#include "tests/lib/test.h"
#include "tests/protocol/uv/store_world.h"

static const struct rp_traits *current_release_traits(void)
{
    return rp_release_traits(RP_RELEASE_CURRENT);
}

/* ---- Blocking wrappers ----------------------------------------------------------------------- */

static int await_store_call(struct store_world *world, const struct store_call *call)
{
    ck_assert_int_eq(call->done_count, 0); /* the callback must not run inside the store call */
    store_world_run_until_idle(world);
    ck_assert_int_eq(call->done_count, 1);
    return call->error;
}

static int open_staging_file(struct store_world *world, const char *path, enum rp_stage_mode mode,
                             struct store_call *call)
{
    world->port.stage_open(world->port.state, store_call_begin(call), rp_view_text(path),
                           rp_view_text("00"), mode);
    return await_store_call(world, call);
}

static struct rp_chunk new_repeated_text_chunk(const char *text, size_t length_bytes)
{
    struct rp_block *block;
    uint8_t *bytes;
    ck_assert_int_eq(rp_block_new(sim_libc_alloc(), length_bytes, &block, &bytes), 0);
    for (size_t i = 0; i < length_bytes; i++) {
        bytes[i] = (uint8_t)text[i % strlen(text)];
    }
    return rp_chunk_of(block);
}

static int try_staging_write(struct store_world *world, rp_store_handle writer, const char *text,
                             size_t length_bytes, struct store_call *call)
{
    struct rp_chunk chunk = new_repeated_text_chunk(text, length_bytes);
    world->port.stage_write(world->port.state, store_call_begin(call), writer, chunk);
    rp_block_release(chunk.block);
    return await_store_call(world, call);
}

static void write_all(struct store_world *world, rp_store_handle writer, const char *text,
                      size_t length_bytes)
{
    struct store_call call;
    ck_assert_int_eq(try_staging_write(world, writer, text, length_bytes, &call), 0);
    ck_assert_uint_eq(call.request.taken_bytes, length_bytes);
}

static int publish_staged_file(struct store_world *world, rp_store_handle writer,
                               struct store_call *call)
{
    world->port.stage_publish(world->port.state, store_call_begin(call), writer);
    return await_store_call(world, call);
}

static struct rp_store_stat put_object(struct store_world *world, const char *path,
                                       const char *text)
{
    struct store_call call;
    ck_assert_int_eq(open_staging_file(world, path, RP_STAGE_TRUNCATE, &call), 0);
    rp_store_handle writer = call.request.handle;
    write_all(world, writer, text, strlen(text));
    ck_assert_int_eq(publish_staged_file(world, writer, &call), 0);
    return call.request.stat;
}

static struct rp_store_stat stat_object(struct store_world *world, const char *path)
{
    struct store_call call;
    world->port.stat(world->port.state, store_call_begin(&call), rp_view_text(path));
    ck_assert_int_eq(await_store_call(world, &call), 0);
    return call.request.stat;
}

static int remove_path(struct store_world *world, const char *path)
{
    struct store_call call;
    world->port.remove(world->port.state, store_call_begin(&call), rp_view_text(path));
    return await_store_call(world, &call);
}

static int open_reader(struct store_world *world, const char *path, struct store_call *call)
{
    world->port.read_open(world->port.state, store_call_begin(call), rp_view_text(path));
    return await_store_call(world, call);
}

static void expect_reader_content(struct store_world *world, rp_store_handle reader,
                                  const char *text)
{
    struct store_call call;
    world->port.read(world->port.state, store_call_begin(&call), reader, 0, 1000);
    ck_assert_int_eq(await_store_call(world, &call), 0);
    ck_assert_str_eq(call.text, text);
}

static void expect_object_content(struct store_world *world, const char *path, const char *text)
{
    struct store_call call;
    ck_assert_int_eq(open_reader(world, path, &call), 0);
    ck_assert_uint_eq(call.request.size_bytes, strlen(text));
    expect_reader_content(world, call.request.handle, text);
    world->port.read_close(world->port.state, call.request.handle);
}

static void list_page(struct store_world *world, const char *prefix, const char *cursor,
                      size_t item_max, struct store_call *call)
{
    world->port.list(world->port.state, store_call_begin(call), rp_view_text(prefix),
                     rp_view_text(cursor), item_max);
    ck_assert_int_eq(await_store_call(world, call), 0);
}

/* ---- The contract of the port ---------------------------------------------------------------- */

/* Bytes written to a staging file are invisible until published. Then they all appear at once, with
 * a new object identity. A reader that is already open keeps the old object. */
TEST(object_is_replaced_in_one_step, .end = 2)
{
    struct store_world world;
    struct store_call call, reader;
    store_world_make(&world, _i, current_release_traits());
    struct rp_store_stat first = put_object(&world, "db/cpu/a.parquet", "first");
    ck_assert_int_eq(open_reader(&world, "db/cpu/a.parquet", &reader), 0);
    ck_assert_int_eq(open_staging_file(&world, "db/cpu/a.parquet", RP_STAGE_TRUNCATE, &call), 0);
    rp_store_handle writer = call.request.handle;
    ck_assert_int_eq(open_staging_file(&world, "db/cpu/a.parquet", RP_STAGE_TRUNCATE, &call),
                     RP_ERR_BUSY);
    write_all(&world, writer, "second", 6);
    ck_assert_uint_eq(stat_object(&world, "db/cpu/a.parquet").identity, first.identity);
    expect_object_content(&world, "db/cpu/a.parquet", "first");
    ck_assert_int_eq(publish_staged_file(&world, writer, &call), 0);
    struct rp_store_stat second = stat_object(&world, "db/cpu/a.parquet");
    ck_assert(second.is_present);
    ck_assert_uint_eq(second.size_bytes, 6);
    ck_assert_uint_eq(second.identity, call.request.stat.identity);
    ck_assert_int_eq(second.mtime_unix_ns, call.request.stat.mtime_unix_ns);
    ck_assert_uint_ne(second.identity, first.identity);
    expect_reader_content(&world, reader.request.handle, "first");
    expect_object_content(&world, "db/cpu/a.parquet", "second");
    ck_assert_int_eq(remove_path(&world, "db/cpu/a.parquet"), 0);
    ck_assert(!stat_object(&world, "db/cpu/a.parquet").is_present);
    ck_assert_int_eq(remove_path(&world, "db/cpu/a.parquet"), RP_ERR_NOT_FOUND);
    ck_assert_int_eq(open_reader(&world, "db/cpu/a.parquet", &call), RP_ERR_NOT_FOUND);
    expect_reader_content(&world, reader.request.handle, "first");
    world.port.read_close(world.port.state, reader.request.handle);
    ck_assert_int_eq(publish_staged_file(&world, writer, &call),
                     RP_ERR_IO); /* the writer is gone */
    store_world_clear(&world);
}

static const char *const SORTED[] = {"a!b/x", "a-b/x",   "a.parquet", "a/b!/c",
                                     "a/b/c", "a/b/d/e", "a/b0",      "b"};
#define SORTED_COUNT (sizeof SORTED / sizeof SORTED[0])

/* Concatenated pages of any size list all names in bytewise order, across folders. */
TEST(pages_join_to_the_sorted_list, .end = 2)
{
    struct store_world world;
    store_world_make(&world, _i, current_release_traits());
    for (size_t i = 0; i < SORTED_COUNT; i++) {
        (void)put_object(&world, SORTED[(i * 3 + 1) % SORTED_COUNT], "x");
    }
    for (size_t item_max = 1; item_max <= SORTED_COUNT + 1; item_max++) {
        char cursor[32] = "";
        struct store_call call;
        size_t at = 0;
        do {
            list_page(&world, "", cursor, item_max, &call);
            char *rest = call.text;
            for (size_t i = 0; i < call.request.item_count; i++) {
                const char *name = strtok_r(rest, " ", &rest);
                ck_assert_str_eq(name, SORTED[at++]);
                (void)snprintf(cursor, sizeof cursor, "%s", name);
            }
        } while (call.request.has_more);
        ck_assert_uint_eq(at, SORTED_COUNT);
    }
    store_world_clear(&world);
}

static const struct {
    const char *prefix, *cursor, *names;
} PAGES[] = {
    {"a/", "", "a/b!/c a/b/c a/b/d/e a/b0 "},
    {"a/b", "a/b/c", "a/b/d/e a/b0 "},
    {"a/b/", "a/b/c", "a/b/d/e "},
    {"a/b0", "", "a/b0 "},
    {"a/b/d/e", "a", "a/b/d/e "},
    {"a.", "", "a.parquet "},
    {"a/", "z", ""},
    {"no/such/", "", ""},
    {"../", "", ""},
    {"/", "", ""},
    {"", "a/zz", "b "},
};

/* A listing's prefix may end in the middle of a name, and its start-after cursor need not name an existing file. */
TEST(list_begins_behind_the_cursor, .end = 2 * ROWS(PAGES))
{
    struct store_world world;
    struct store_call call;
    store_world_make(&world, _i % 2, current_release_traits());
    for (size_t i = 0; i < SORTED_COUNT; i++) {
        (void)put_object(&world, SORTED[i], "x");
    }
    list_page(&world, PAGES[_i / 2].prefix, PAGES[_i / 2].cursor, 100, &call);
    ck_assert_str_eq(call.text, PAGES[_i / 2].names);
    ck_assert(!call.request.has_more);
    store_world_clear(&world);
}

/* Each call sees the effects of earlier calls, even if nobody waited for them to complete. */
TEST(calls_take_effect_in_order, .end = 2)
{
    struct store_world world;
    struct store_call calls[40], opened;
    size_t count = 0;
    store_world_make(&world, _i, current_release_traits());
    ck_assert_int_eq(open_staging_file(&world, "db/a", RP_STAGE_TRUNCATE, &opened), 0);
    struct rp_chunk chunk = new_repeated_text_chunk("0123456789", 30000);
    for (; count < 30; count++) {
        world.port.stage_write(world.port.state, store_call_begin(&calls[count]),
                               opened.request.handle, chunk);
    }
    rp_block_release(chunk.block);
    world.port.stage_publish(world.port.state, store_call_begin(&calls[count++]),
                             opened.request.handle);
    world.port.stat(world.port.state, store_call_begin(&calls[count++]), rp_view_text("db/a"));
    world.port.remove(world.port.state, store_call_begin(&calls[count++]), rp_view_text("db/a"));
    world.port.stat(world.port.state, store_call_begin(&calls[count++]), rp_view_text("db/a"));
    store_world_run_until_idle(&world);
    for (size_t i = 0; i < count; i++) {
        ck_assert_int_eq(calls[i].done_count, 1);
        ck_assert_int_eq(calls[i].error, 0);
    }
    ck_assert_uint_eq(calls[count - 3].request.stat.size_bytes, 900000);
    ck_assert(!calls[count - 1].request.stat.is_present);
    store_world_clear(&world);
}

/* Each store call completes exactly once, even if cancelled. A cancelled publish leaves no file. */
TEST(cancelled_call_ends_once, .end = 2)
{
    struct store_world world;
    struct store_call call, opened;
    store_world_make(&world, _i, current_release_traits());
    ck_assert_int_eq(open_staging_file(&world, "db/a", RP_STAGE_TRUNCATE, &opened), 0);
    write_all(&world, opened.request.handle, "x", 100000);
    world.port.stage_publish(world.port.state, store_call_begin(&call), opened.request.handle);
    world.port.cancel(world.port.state, &call.request);
    world.port.cancel(world.port.state, &call.request);
    ck_assert_int_eq(await_store_call(&world, &call), RP_ERR_CANCELLED);
    world.port.cancel(world.port.state, &call.request);
    ck_assert(!stat_object(&world, "db/a").is_present);
    ck_assert_int_eq(open_staging_file(&world, "db/a", RP_STAGE_APPEND, &opened), 0);
    ck_assert_uint_eq(opened.request.size_bytes, 0);
    store_world_clear(&world);
}

/* An empty path is refused. */
TEST(empty_path_is_refused, .end = 2)
{
    struct store_world world;
    struct store_call call;
    store_world_make(&world, _i, current_release_traits());
    ck_assert(!stat_object(&world, "").is_present);
    ck_assert_int_eq(open_staging_file(&world, "", RP_STAGE_TRUNCATE, &call), RP_ERR_INVALID);
    ck_assert_int_eq(open_reader(&world, "", &call), RP_ERR_NOT_FOUND);
    ck_assert_int_eq(remove_path(&world, ""), RP_ERR_NOT_FOUND);
    store_world_clear(&world);
}

/* An unstaged file is readable while it is being written, and a rename replaces the target file. */
TEST(plain_file_grows_and_is_renamed, .end = 2)
{
    struct store_world world;
    struct store_call call;
    store_world_make(&world, _i, rp_release_traits(RP_RELEASE_ARC));
    (void)put_object(&world, "db/a", "old");
    world.port.file_open(world.port.state, store_call_begin(&call), rp_view_text("db/a.part"),
                         RP_STAGE_APPEND);
    ck_assert_int_eq(await_store_call(&world, &call), RP_ERR_NOT_FOUND);
    for (int i = 0; i < 2; i++) {
        world.port.file_open(world.port.state, store_call_begin(&call), rp_view_text("db/a.part"),
                             i == 0 ? RP_STAGE_TRUNCATE : RP_STAGE_APPEND);
        ck_assert_int_eq(await_store_call(&world, &call), 0);
        ck_assert_uint_eq(call.request.size_bytes, i == 0 ? 0 : 5);
        rp_store_handle writer = call.request.handle;
        write_all(&world, writer, i == 0 ? "first" : "later", 5);
        world.port.file_close(world.port.state, writer);
    }
    expect_object_content(&world, "db/a.part", "firstlater");
    world.port.file_rename(world.port.state, store_call_begin(&call), rp_view_text("db/a.part"),
                           rp_view_text("db/a"));
    ck_assert_int_eq(await_store_call(&world, &call), 0);
    ck_assert_uint_eq(call.request.stat.size_bytes, 10);
    expect_object_content(&world, "db/a", "firstlater");
    ck_assert(!stat_object(&world, "db/a.part").is_present);
    store_world_clear(&world);
}

/* Arc stores `a..b` as `a_b`, and its listings skip hidden files. */
TEST(reference_s_names_are_kept, .end = 2)
{
    struct store_world world;
    struct store_call call;
    store_world_make(&world, _i, rp_release_traits(RP_RELEASE_ARC));
    (void)put_object(&world, "db/a..b", "x");
    (void)put_object(&world, "db/.hidden", "x");
    ck_assert(stat_object(&world, "db/a_b").is_present);
    ck_assert(stat_object(&world, "db/.hidden").is_present);
    list_page(&world, "", "", 100, &call);
    ck_assert_str_eq(call.text, "db/a_b ");
    store_world_clear(&world);
}

/* ---- On a real disk ------------------------------------------------------------------------------- */

static void build_store_path(const struct store_world *world, const char *name, char path_out[400])
{
    (void)snprintf(path_out, 400, "%s/%s", world->scratch.folder, name);
}

static void write_file(const struct store_world *world, const char *name, const char *text)
{
    char path[400];
    build_store_path(world, name, path);
    FILE *file = fopen(path, "w");
    ck_assert_ptr_nonnull(file);
    ck_assert_int_ge(fputs(text, file), 0);
    ck_assert_int_eq(fclose(file), 0);
}

/* Objects are ordinary files at their own paths, and files that other tools write there are objects too. */
TEST(files_lie_under_their_names)
{
    struct store_world world;
    struct store_call call;
    char path[400], text[8] = "";
    store_world_make(&world, true, current_release_traits());
    (void)put_object(&world, "db/cpu/2026/04/a.parquet", "PAR1");
    build_store_path(&world, "db/cpu/2026/04/a.parquet", path);
    FILE *file = fopen(path, "r");
    ck_assert_ptr_nonnull(file);
    ck_assert_ptr_nonnull(fgets(text, sizeof text, file));
    ck_assert_str_eq(text, "PAR1");
    (void)fclose(file);
    write_file(&world, "db/cpu/mine.parquet", "mine");
    expect_object_content(&world, "db/cpu/mine.parquet", "mine");
    struct rp_store_stat before = stat_object(&world, "db/cpu/mine.parquet");
    write_file(&world, "db/cpu/mine.parquet", "other");
    ck_assert_uint_ne(stat_object(&world, "db/cpu/mine.parquet").identity, before.identity);
    list_page(&world, "", "", 100, &call);
    ck_assert_str_eq(call.text, "db/cpu/2026/04/a.parquet db/cpu/mine.parquet ");
    /* Folders are removed with their last file. */
    ck_assert_int_eq(remove_path(&world, "db/cpu/2026/04/a.parquet"), 0);
    build_store_path(&world, "db/cpu/2026", path);
    ck_assert_int_ne(access(path, F_OK), 0);
    expect_object_content(&world, "db/cpu/mine.parquet", "other");
    store_world_clear(&world);
}

static char long_part[300], long_path[5000];

static const char *const REFUSED[] = {
    "../outside", "db/../../outside",    "/etc/x", "db//a",   "db/./a", "db/", ".",
    "..",         ".replisim/staging/x", "link/a", "db/link", "file/a", "db",  long_part,
    long_path,
};

/* No name or link can escape the folder or reach the store's internal files. Names that a file
 * system cannot hold are refused too. */
TEST(odd_names_are_refused, .end = ROWS(REFUSED))
{
    struct store_world world;
    struct store_call call;
    char path[400];
    memset(long_part, 'x', sizeof long_part - 1);
    for (size_t i = 0; i < sizeof long_path - 1; i++) {
        long_path[i] = i % 100 == 99 ? '/' : 'x';
    }
    store_world_make(&world, true, current_release_traits());
    (void)put_object(&world, "db/a", "x");
    write_file(&world, "file", "x");
    build_store_path(&world, "link", path);
    ck_assert_int_eq(symlink(world.scratch.folder, path), 0);
    build_store_path(&world, "db/link", path);
    ck_assert_int_eq(symlink("a", path), 0);
    ck_assert(!stat_object(&world, REFUSED[_i]).is_present);
    ck_assert_int_eq(open_reader(&world, REFUSED[_i], &call), RP_ERR_NOT_FOUND);
    ck_assert_int_eq(remove_path(&world, REFUSED[_i]), RP_ERR_NOT_FOUND);
    if (strcmp(REFUSED[_i], "db/link") != 0) { /* a link is replaced like a file */
        int error = open_staging_file(&world, REFUSED[_i], RP_STAGE_TRUNCATE, &call);
        ck_assert_int_eq(error != 0 ? error
                                    : publish_staged_file(&world, call.request.handle, &call),
                         RP_ERR_INVALID);
    }
    list_page(&world, "", "", 100, &call);
    ck_assert_str_eq(call.text, "db/a file ");
    store_world_clear(&world);
}

/* The next process resumes or deletes staged bytes. Published files leave no staging data. */
TEST(staged_bytes_outlive_the_process)
{
    struct store_world world;
    struct store_call call;
    char path[400];
    store_world_make(&world, true, current_release_traits());
    (void)put_object(&world, "db/done", "x");
    for (int i = 0; i < 2; i++) {
        ck_assert_int_eq(
            open_staging_file(&world, i == 0 ? "db/a" : "db/b", RP_STAGE_TRUNCATE, &call), 0);
        write_all(&world, call.request.handle, "0123456789", 200000);
    }
    store_world_close(&world);
    store_world_open(&world);
    ck_assert_int_eq(open_staging_file(&world, "db/a", RP_STAGE_APPEND, &call), 0);
    ck_assert_uint_eq(call.request.size_bytes, 200000);
    rp_store_handle writer = call.request.handle;
    world.port.stage_sweep(world.port.state, store_call_begin(&call));
    ck_assert_int_eq(await_store_call(&world, &call), 0);
    write_all(&world, writer, "end", 3);
    ck_assert_int_eq(publish_staged_file(&world, writer, &call), 0);
    ck_assert_uint_eq(call.request.stat.size_bytes, 200003);
    build_store_path(&world, ".replisim/staging", path);
    ck_assert_int_eq(rmdir(path), 0); /* succeeds only if the staging folder is empty */
    store_world_clear(&world);
}

/* Removing a path also removes what earlier processes staged for it. */
TEST(removal_takes_leftovers_along)
{
    struct store_world world;
    struct store_call call;
    store_world_make(&world, true, current_release_traits());
    ck_assert_int_eq(open_staging_file(&world, "db/a", RP_STAGE_TRUNCATE, &call), 0);
    write_all(&world, call.request.handle, "x", 100000);
    store_world_close(&world);
    store_world_open(&world);
    ck_assert_int_eq(remove_path(&world, "db/a"), RP_ERR_NOT_FOUND);
    ck_assert_int_eq(open_staging_file(&world, "db/a", RP_STAGE_APPEND, &call), 0);
    ck_assert_uint_eq(call.request.size_bytes, 0);
    store_world_clear(&world);
}

/* A full disk reports a short write, and then that there is no space. A partial file never becomes
 * visible. */
TEST(full_disk_is_told)
{
    struct store_world world;
    struct store_call call, opened;
    struct rlimit limit = {100000, 100000};
    store_world_make(&world, true, current_release_traits());
    (void)signal(SIGXFSZ, SIG_IGN);
    ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &limit), 0); /* imitates a full disk without root */
    ck_assert_int_eq(open_staging_file(&world, "db/a", RP_STAGE_TRUNCATE, &opened), 0);
    ck_assert_int_eq(try_staging_write(&world, opened.request.handle, "x", 150000, &call), 0);
    ck_assert_uint_eq(call.request.taken_bytes, 100000);
    ck_assert_int_eq(try_staging_write(&world, opened.request.handle, "x", 150000, &call),
                     RP_ERR_NO_SPACE);
    ck_assert_uint_eq(call.request.taken_bytes, 0);
    ck_assert_int_eq(try_staging_write(&world, opened.request.handle, "x", 10, &call), 0);
    ck_assert_int_eq(publish_staged_file(&world, opened.request.handle, &call), RP_ERR_NO_SPACE);
    ck_assert(!stat_object(&world, "db/a").is_present);
    world.port.space(world.port.state, store_call_begin(&call));
    ck_assert_int_eq(await_store_call(&world, &call), 0);
    ck_assert_uint_gt(call.request.free_bytes, 0);
    store_world_clear(&world);
}

/* A second process cannot open the store's folder, because the two would overwrite each other's files. */
TEST(folder_belongs_to_one_process)
{
    struct store_world world;
    struct real_store *second;
    char note[160];
    store_world_make(&world, true, current_release_traits());
    struct real_store_spec spec = {world.scratch.folder, current_release_traits(), {0}};
    ck_assert_int_eq(real_store_new(sim_libc_alloc(), &world.loop, &spec, &second, note),
                     RP_ERR_IO);
    ck_assert_ptr_nonnull(strstr(note, "another process uses this folder"));
    store_world_clear(&world);
}

/* No call completes after the store is closed, whatever state the call was in. */
TEST(nothing_completes_after_close)
{
    enum { COUNT = 200 };
    struct store_world world;
    static struct store_call calls[COUNT];
    store_world_make(&world, true, current_release_traits());
    (void)put_object(&world, "db/a", "x");
    for (int i = 0; i < COUNT; i++) {
        world.port.stat(world.port.state, store_call_begin(&calls[i]), rp_view_text("db/a"));
        if (i == COUNT / 2) {
            (void)uv_run(&world.loop, UV_RUN_NOWAIT);
        }
    }
    int done_count = 0;
    for (int i = 0; i < COUNT; i++) {
        done_count += calls[i].done_count;
    }
    store_world_close(&world);
    for (int i = 0; i < COUNT; i++) {
        done_count -= calls[i].done_count;
    }
    ck_assert_int_eq(done_count, 0);
    scratch_remove(&world.scratch);
}

/* ---- Speed ---------------------------------------------------------------------------------------- */

struct benchmark_writer {
    struct store_world *world;
    struct rp_store_request request;
    struct rp_chunk chunk;
    rp_store_handle writer;
    size_t at, step, end; /* file numbers */
    size_t written_bytes, file_bytes;
    int stage;
};

static void advance_benchmark_writer(struct rp_store_request *request, int error)
{
    struct benchmark_writer *chain = request->context;
    struct rp_store_port *port = &chain->world->port;
    char path[64];
    ck_assert_int_eq(error, 0);
    if (chain->stage == 1) {
        chain->writer = request->handle;
        chain->written_bytes = 0;
        chain->stage = 2;
    } else if (chain->stage == 2) {
        chain->written_bytes += request->taken_bytes;
    } else {
        chain->at += chain->step;
        chain->stage = 1;
        if (chain->at < chain->end) {
            (void)snprintf(path, sizeof path, "db/cpu/2026/04/%02zu/%zu.parquet", chain->at / 1000,
                           chain->at);
            port->stage_open(port->state, request, rp_view_text(path), rp_view_text("00"),
                             RP_STAGE_TRUNCATE);
        }
        return;
    }
    if (chain->written_bytes < chain->file_bytes) {
        port->stage_write(port->state, request, chain->writer, chain->chunk);
    } else {
        chain->stage = 3;
        port->stage_publish(port->state, request, chain->writer);
    }
}

/* Writes `count` files, `width` at a time. */
static void time_file_writes(struct store_world *world, size_t count, size_t file_bytes,
                             size_t width)
{
    struct benchmark_writer chains[64] = {0};
    size_t piece_bytes = file_bytes < 262144 ? file_bytes : 262144;
    uint64_t begin_ns = uv_hrtime();
    clock_t begin = clock();
    for (size_t i = 0; i < width; i++) {
        chains[i] =
            (struct benchmark_writer){.world = world,
                                      .chunk = new_repeated_text_chunk("0123456789", piece_bytes),
                                      .at = i,
                                      .step = width,
                                      .end = count,
                                      .file_bytes = file_bytes};
        chains[i].at -= width; /* the first step advances `at` to i */
        chains[i].request.done = advance_benchmark_writer;
        chains[i].request.context = &chains[i];
        advance_benchmark_writer(&chains[i].request, 0);
    }
    store_world_run_until_idle(world);
    double seconds = (double)(uv_hrtime() - begin_ns) / 1e9;
    double used = (double)(clock() - begin) / CLOCKS_PER_SEC;
    printf("%zu files of %zu bytes, %zu at a time: %.3f s, %.2f GB/s; processor %.3f s\n", count,
           file_bytes, width, seconds, (double)count * (double)file_bytes / seconds / 1e9, used);
    for (size_t i = 0; i < width; i++) {
        rp_block_release(chains[i].chunk.block);
    }
}

/* Run manually with: TMPDIR=/dev/shm test_uv_store speed */
static int benchmark_file_writes(void)
{
    static const size_t WIDTHS[] = {1, 4, 64};
    for (size_t i = 0; i < 3; i++) {
        struct store_world world;
        store_world_make(&world, true, current_release_traits());
        time_file_writes(&world, 10000, 4096, WIDTHS[i]);
        time_file_writes(&world, 1000, 1 << 20, WIDTHS[i]);
        store_world_clear(&world);
    }
    return EXIT_SUCCESS;
}

int test_prepare(int argument_count, char **arguments)
{
    return argument_count == 2 && strcmp(arguments[1], "speed") == 0 ? benchmark_file_writes()
                                                                     : TEST_RUN;
}
