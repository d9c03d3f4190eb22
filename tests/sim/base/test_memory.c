/* Tests of sim/base/memory.c, builder.c and literal.c. */
#include "sim/base/memory.h"

#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/builder.h"
#include "sim/base/literal.h"
#include "tests/lib/test.h"

TEST(refused_memory_ends_the_process_with_code_3)
{
    const pid_t child = fork();
    if (child == 0) {
        (void)sim_must(NULL);
        _exit(0);
    }
    int status = 0;
    ck_assert_int_eq(waitpid(child, &status, 0), child);
    ck_assert(WIFEXITED(status));
    ck_assert_int_eq(WEXITSTATUS(status), 3);
}

TEST(array_keeps_its_items_and_zeroes_a_reused_slot)
{
    SIM_ARRAY(size_t) numbers = {0};
    for (size_t number = 0; number < 1000; number++) {
        *SIM_APPEND(numbers) = number;
    }
    for (size_t number = 0; number < 1000; number++) {
        ck_assert_uint_eq(numbers.items[number], number);
    }
    numbers.count = 5;
    const size_t *reused = SIM_APPEND(numbers);
    ck_assert_uint_eq(*reused, 0);
    ck_assert_uint_eq(numbers.count, 6);
    free(numbers.items);
}

TEST(builder_is_terminated_at_every_length)
{
    struct sim_builder builder = {0};
    for (size_t length = 1; length < 600; length++) {
        sim_builder_format(&builder, "%zu", length % 10);
        ck_assert_uint_eq(strlen(builder.bytes), length);
    }
    sim_builder_truncate(&builder, 3);
    sim_builder_append(&builder, rp_view_make("\0x", 2));
    ck_assert_mem_eq(builder.bytes, "123\0x", 6);
    sim_builder_clear(&builder);

    char *empty = sim_builder_take(&builder);
    ck_assert_str_eq(empty, "");
    free(empty);
}

TEST(literals_are_ascii_and_use_the_largest_exact_unit)
{
    const int64_t durations_ns[] = {0, 7, 1500000, -5000000, 540000000000, 600000000000};
    struct sim_builder builder = {0};
    sim_literal_string(&builder, rp_view_make("a\"\\\n\0\xff", 6));
    for (int row = 0; row < ROWS(durations_ns); row++) {
        sim_literal_duration(&builder, durations_ns[row]);
    }
    ck_assert_str_eq(builder.bytes, "\"a\\034\\092\\010\\000\\255\""
                                    "\"0s\"\"7ns\"\"1500us\"\"-5ms\"\"540s\"\"10m\"");
    sim_builder_clear(&builder);
}
