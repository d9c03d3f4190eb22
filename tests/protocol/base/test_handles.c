#include "protocol/base/error.h"
#include "protocol/base/handles.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define ENTRY_COUNT 300

/* Adds and removes handles that differ only in their low or high bits, with occasional allocation
 * failures. Looks up every handle after each step. */
TEST(finds_what_a_plain_list_has)
{
    struct test_alloc memory;
    struct rp_handles handles;
    struct rp_handle entries[ENTRY_COUNT];
    bool is_in[ENTRY_COUNT] = {false};
    size_t refused_count = 0;
    uint64_t state = 1;
    test_alloc_init(&memory);
    rp_handles_init(&handles, &memory.alloc);
    for (uint64_t index = 0; index < ENTRY_COUNT; index += 1) {
        entries[index].number = index / 20 << 32 | index % 20;
    }
    for (size_t step = 0; step < 3000; step += 1) {
        state = state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
        size_t drawn = (size_t)(state >> 33) % ENTRY_COUNT;
        memory.fail_at = step % 4 == 3 ? 0 : memory.call_count + 1;
        if (is_in[drawn]) {
            rp_handles_remove(&handles, &entries[drawn]);
            is_in[drawn] = false;
        } else {
            is_in[drawn] = rp_handles_add(&handles, &entries[drawn]) == 0;
            refused_count += !is_in[drawn];
        }
        size_t count = 0, wrong_count = 0;
        for (size_t index = 0; index < ENTRY_COUNT; index += 1) {
            const struct rp_handle *wanted = is_in[index] ? &entries[index] : NULL;
            wrong_count += rp_handles_find(&handles, entries[index].number) != wanted;
            count += is_in[index];
        }
        ck_assert_msg(wrong_count == 0 && handles.count == count, "step %zu", step);
    }
    ck_assert_uint_gt(refused_count, 0);
    ck_assert_uint_gt(handles.count, ENTRY_COUNT / 3);
    for (size_t index = 0; index < ENTRY_COUNT; index += 1) {
        if (is_in[index]) {
            rp_handles_remove(&handles, &entries[index]);
        }
    }
    ck_assert_uint_eq(memory.live_count, 0); /* a large table is freed with its last entry */
    memory.fail_at = 0;
    ck_assert_int_eq(rp_handles_add(&handles, &entries[0]), 0);
    ck_assert_ptr_eq(rp_handles_find(&handles, entries[0].number), &entries[0]);
    rp_handles_clear(&handles);
    ck_assert_ptr_null(rp_handles_find(&handles, entries[0].number));
    ck_assert_uint_eq(memory.live_count, 0);
}
