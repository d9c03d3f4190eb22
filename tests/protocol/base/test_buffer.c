/* protocol/base/buffer.c */
#include <stdlib.h>

#include "protocol/base/buffer.h"
#include "protocol/base/error.h"
#include "tests/lib/poisoned.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

/* Bytes appended in pieces come out in order, whatever the growth. */
TEST(appended_pieces_come_out_in_order)
{
    struct test_alloc test;
    struct rp_buffer buffer;
    test_alloc_init(&test);
    rp_buffer_init(&buffer, &test.alloc, 1000);
    for (int i = 0; i < 300; i++) {
        ck_assert_int_eq(rp_buffer_append_byte(&buffer, (uint8_t)i), RP_OK);
    }
    ck_assert_int_eq(rp_buffer_append_text(&buffer, "end"), RP_OK);
    ck_assert_uint_eq(buffer.length_bytes, 303);
    for (size_t i = 0; i < 300; i++) {
        ck_assert_uint_eq(buffer.bytes[i], (uint8_t)i);
    }
    ck_assert_mem_eq(buffer.bytes + 300, "end", 3);
    rp_buffer_clear(&buffer);
    ck_assert_uint_eq(test.live_count, 0);
}

/* The bound may be met exactly; one byte more is refused and changes nothing. */
TEST(bound_is_met_exactly_and_never_passed)
{
    struct test_alloc test;
    struct rp_buffer buffer;
    uint8_t *room;
    test_alloc_init(&test);
    rp_buffer_init(&buffer, &test.alloc, 100);
    ck_assert_int_eq(rp_buffer_extend(&buffer, 99, &room), RP_OK);
    ck_assert_int_eq(rp_buffer_append_text(&buffer, "ab"), RP_ERR_TOO_LARGE);
    ck_assert_uint_eq(buffer.length_bytes, 99);
    ck_assert_int_eq(rp_buffer_append_text(&buffer, "a"), RP_OK);
    ck_assert_int_eq(rp_buffer_extend(&buffer, SIZE_MAX, &room), RP_ERR_TOO_LARGE);
    ck_assert_uint_eq(buffer.length_bytes, 100);
    ck_assert_uint_le(buffer.capacity_bytes, 100);
    rp_buffer_clear(&buffer);
}

/* Out of memory appends nothing, and the buffer goes on afterwards. */
TEST(append_without_memory_changes_nothing)
{
    struct test_alloc test;
    struct rp_buffer buffer;
    uint8_t *room;
    test_alloc_init(&test);
    rp_buffer_init(&buffer, &test.alloc, 10000);
    ck_assert_int_eq(rp_buffer_append_text(&buffer, "kept"), RP_OK);
    test.fail_at = test.call_count + 1;
    ck_assert_int_eq(rp_buffer_extend(&buffer, 5000, &room), RP_ERR_NOMEM);
    ck_assert(rp_view_equal(rp_buffer_view(&buffer), rp_view_text("kept")));
    ck_assert_int_eq(rp_buffer_extend(&buffer, 5000, &room), RP_OK);
    ck_assert_uint_eq(buffer.length_bytes, 5004);
    rp_buffer_clear(&buffer);
    ck_assert_uint_eq(test.live_count, 0);
}

/* Reset keeps the memory: a second message of the same size allocates nothing. */
TEST(reset_buffer_allocates_no_more)
{
    struct test_alloc test;
    struct rp_buffer buffer;
    uint8_t *room;
    test_alloc_init(&test);
    rp_buffer_init(&buffer, &test.alloc, 10000);
    ck_assert_int_eq(rp_buffer_extend(&buffer, 700, &room), RP_OK);
    size_t calls = test.call_count;
    rp_buffer_reset(&buffer);
    ck_assert_int_eq(rp_buffer_extend(&buffer, 700, &room), RP_OK);
    ck_assert_uint_eq(test.call_count, calls);
    rp_buffer_clear(&buffer);
}

/* Arena memory is aligned for any type, distinct, and all freed in one go. */
TEST(arena_gives_aligned_memory_of_its_own)
{
    struct test_alloc test;
    struct rp_arena arena;
    uint8_t *pieces[200];
    test_alloc_init(&test);
    rp_arena_init(&arena, &test.alloc);
    for (size_t i = 0; i < 200; i++) {
        pieces[i] = rp_arena_allocate(&arena, i);
        ck_assert_ptr_nonnull(pieces[i]);
        ck_assert_uint_eq((uintptr_t)pieces[i] % _Alignof(max_align_t), 0);
        memset(pieces[i], (int)i, i);
    }
    for (size_t i = 0; i < 200; i++) {
        for (size_t at = 0; at < i; at++) {
            ck_assert_uint_eq(pieces[i][at], (uint8_t)i);
        }
    }
    rp_arena_clear(&arena);
    ck_assert_uint_eq(test.live_count, 0);
}

/* After a reset one block stays, and a huge one does not. */
TEST(reset_arena_keeps_one_modest_block)
{
    struct test_alloc test;
    struct rp_arena arena;
    test_alloc_init(&test);
    rp_arena_init(&arena, &test.alloc);
    for (size_t i = 0; i < 100; i++) {
        ck_assert_ptr_nonnull(rp_arena_allocate(&arena, 1000));
    }
    rp_arena_reset(&arena);
    ck_assert_uint_eq(test.live_count, 1);
    size_t calls = test.call_count;
    ck_assert_ptr_nonnull(rp_arena_allocate(&arena, 1000));
    ck_assert_uint_eq(test.call_count, calls);
    rp_arena_clear(&arena);
    ck_assert_ptr_nonnull(rp_arena_allocate(&arena, 1000000));
    rp_arena_reset(&arena);
    ck_assert_uint_eq(test.live_count, 0);
    rp_arena_clear(&arena);
}

/* Copies are copies, empty ones need no memory, and running out is told. */
TEST(arena_copies_or_tells_that_it_cannot)
{
    struct test_alloc test;
    struct rp_arena arena;
    struct rp_view copy;
    char text[] = "text";
    test_alloc_init(&test);
    rp_arena_init(&arena, &test.alloc);
    ck_assert_int_eq(rp_arena_copy(&arena, rp_view_text(""), &copy), RP_OK);
    ck_assert_uint_eq(test.call_count, 0);
    test.fail_at = 1;
    ck_assert_int_eq(rp_arena_copy(&arena, rp_view_text(text), &copy), RP_ERR_NOMEM);
    ck_assert_int_eq(rp_arena_copy(&arena, rp_view_text(text), &copy), RP_OK);
    text[0] = 'n';
    ck_assert(rp_view_equal(copy, rp_view_text("text")));
    ck_assert_ptr_null(rp_arena_allocate(&arena, SIZE_MAX));
    rp_arena_clear(&arena);
    ck_assert_uint_eq(test.live_count, 0);
}

/* The smallest allocation of a buffer or an arena. */
#define CHECKED_BYTES 512

static void release_unpoisoned(void *state, void *pointer)
{
    check_poisoned_after(pointer, CHECKED_BYTES, CHECKED_BYTES);
    test_alloc_release(state, pointer);
}

static void *resize_unpoisoned(void *state, void *pointer, size_t size_bytes)
{
    if (pointer != NULL) {
        check_poisoned_after(pointer, CHECKED_BYTES, CHECKED_BYTES);
    }
    return test_alloc_resize(state, pointer, size_bytes);
}

/* The poison follows the length, survives a failed resize, and never reaches the allocator. */
TEST(unused_capacity_is_poisoned)
{
    struct test_alloc test;
    struct rp_buffer buffer;
    test_alloc_init(&test);
    test.alloc.release = release_unpoisoned;
    test.alloc.resize = resize_unpoisoned;
    rp_buffer_init(&buffer, &test.alloc, 1001);
    ck_assert_int_eq(rp_buffer_append_text(&buffer, "eleven long"), RP_OK);
    check_poisoned_after(buffer.bytes, 11, buffer.capacity_bytes);
    test.fail_at = test.call_count + 1;
    ck_assert_int_eq(rp_buffer_reserve(&buffer, 900), RP_ERR_NOMEM);
    check_poisoned_after(buffer.bytes, 11, buffer.capacity_bytes);
    ck_assert_int_eq(rp_buffer_reserve(&buffer, 900), RP_OK);
    check_poisoned_after(buffer.bytes, 11, buffer.capacity_bytes);
    rp_buffer_truncate(&buffer, 3);
    ck_assert(rp_view_is(rp_buffer_view(&buffer), "ele"));
    check_poisoned_after(buffer.bytes, 3, buffer.capacity_bytes);
    rp_buffer_reset(&buffer);
    check_poisoned_after(buffer.bytes, 0, buffer.capacity_bytes);
    rp_buffer_clear(&buffer);
}

/* Padding and free space are poisoned, and the layout is the same in every build. */
TEST(unused_arena_memory_is_poisoned)
{
    struct test_alloc test;
    struct rp_arena arena;
    test_alloc_init(&test);
    test.alloc.release = release_unpoisoned;
    rp_arena_init(&arena, &test.alloc);
    uint8_t *first = rp_arena_allocate(&arena, 10);
    uint8_t *second = rp_arena_allocate(&arena, 32);
    ck_assert_ptr_eq(second, first + 16);
    check_poisoned_after(first, 10, 16);
    check_poisoned_after(second, 32, CHECKED_BYTES);
    rp_arena_reset(&arena);
    check_poisoned_after(first, 0, CHECKED_BYTES);
    rp_arena_clear(&arena);
}
