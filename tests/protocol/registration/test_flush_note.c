/* protocol/registration/flush_note.c: the record that lets a flush survive a restart (properties.md, registers-all) */
#include "protocol/registration/flush_note.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

TEST(note_comes_back_as_it_was)
{
    struct test_alloc memory;
    struct rp_buffer json;
    struct rp_arena arena;
    struct rp_flush_note read;
    struct rp_flush_note note = {.known_index = UINT64_MAX};
    note.file =
        (struct rp_file_record){.path = rp_view_text("db/a \"b\""),
                                .sha256 = rp_view_text("00ff"),
                                .size_bytes = 7,
                                .database = rp_view_text("db"),
                                .partition_time = {1775923200, 0, 0},
                                .lineage = {rp_view_text("ee"), {rp_view_make("\0\xff", 2), true}}};
    test_alloc_init(&memory);
    rp_buffer_init(&json, &memory.alloc, 1 << 20);
    rp_arena_init(&arena, &memory.alloc);
    ck_assert_int_eq(rp_flush_note_encode(&note, &json), 0);
    ck_assert_int_eq(rp_flush_note_decode(rp_buffer_view(&json), &arena, &read), 0);
    rp_buffer_clear(&json); /* the decoded note must not point into the JSON */
    ck_assert(rp_view_equal(read.file.path, note.file.path));
    ck_assert(rp_view_equal(read.file.sha256, note.file.sha256));
    ck_assert(rp_view_equal(read.file.database, note.file.database));
    ck_assert_int_eq(read.file.size_bytes, 7);
    ck_assert_int_eq(read.file.partition_time.unix_s, 1775923200);
    ck_assert_uint_eq(read.known_index, UINT64_MAX);
    ck_assert(rp_view_equal(read.file.lineage.hashes, note.file.lineage.hashes));
    ck_assert(rp_view_equal(read.file.lineage.identities.view, note.file.lineage.identities.view));
    rp_arena_clear(&arena);
    ck_assert_uint_eq(memory.live_count, 0);
}

/* Each version of a path gets its own flush note name, and so do two paths with the same content. */
TEST(each_version_has_its_name)
{
    static const struct {
        const char *path, *sha256;
    } VERSIONS[] = {{"db/a", "00"}, {"db/a", "01"}, {"db/b", "00"}, {"db/a0", "0"}};
    char names[ROWS(VERSIONS)][RP_FLUSH_NOTE_NAME_BYTES];
    for (int row = 0; row < ROWS(VERSIONS); row += 1) {
        struct rp_file_record file = {.path = rp_view_text(VERSIONS[row].path),
                                      .sha256 = rp_view_text(VERSIONS[row].sha256)};
        rp_flush_note_name(&file, names[row]);
        ck_assert_int_eq(memcmp(names[row], "flush:", 6), 0);
        ck_assert_ptr_null(memchr(names[row], '/', RP_FLUSH_NOTE_NAME_BYTES));
        for (int other = 0; other < row; other += 1) {
            ck_assert_int_ne(memcmp(names[row], names[other], RP_FLUSH_NOTE_NAME_BYTES), 0);
        }
    }
}

static const struct {
    const char *json;
    int error;
} BAD[] = {
    {"", RP_ERR_SYNTAX},
    {"{\"path\":7}", RP_ERR_TYPE},
    {"{\"size_bytes\":1}", RP_ERR_INVALID},
    {"{\"path\":\"db/a\",\"size_bytes\":-1}", RP_ERR_INVALID},
};

/* A corrupt flush note on disk is rejected with an error. */
TEST(nonsense_is_refused, .end = ROWS(BAD))
{
    struct test_alloc memory;
    struct rp_arena arena;
    struct rp_flush_note note;
    test_alloc_init(&memory);
    rp_arena_init(&arena, &memory.alloc);
    int error = rp_flush_note_decode(rp_view_text(BAD[_i].json), &arena, &note);
    ck_assert_msg(error == BAD[_i].error, "row %d: %d", _i, error);
    rp_arena_clear(&arena);
}
