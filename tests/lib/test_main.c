/* The main function of every libcheck test program. */
#define _DEFAULT_SOURCE /* madvise */

#include "tests/lib/test.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

/* This limit only guards against hangs. It is below ctest's, so that libcheck can name the test that hangs. */
#define TIMEOUT_S "600"

static struct test_entry *entries; /* sorted by line */

void test_register(struct test_entry *entry)
{
    struct test_entry **link = &entries;
    while (*link != NULL && (*link)->line < entry->line) {
        link = &(*link)->next;
    }
    entry->next = *link;
    *link = entry;
}

__attribute__((weak)) struct test_options test_defaults(void)
{
    return (struct test_options){0};
}

__attribute__((weak)) int test_prepare(int argument_count, char **arguments)
{
    (void)argument_count;
    (void)arguments;
    return TEST_RUN;
}

static TCase *create_libcheck_case(const struct test_options *test)
{
    const struct test_options defaults = test_defaults();
    const bool has_own_fixture = test->has_no_fixture || test->setup != NULL;
    const struct test_options *fixture = has_own_fixture ? test : &defaults;
    const int end = test->first == 0 && test->end == 0 ? 1 : test->end;

    TCase *test_case = tcase_create(test->function->name);
    tcase_add_checked_fixture(test_case, fixture->setup, fixture->teardown);
    tcase_add_loop_test_raise_signal(test_case, test->function, test->signal, test->first, end);
    return test_case;
}

/* LeakSanitizer reads 10 MB of mostly unused global variables when a test's process exits. Mapping them before the
 * first fork saves those page faults in each test. */
static void map_global_variables(void)
{
#if defined(IS_SANITIZED) && defined(MADV_POPULATE_READ)
    extern char edata[], end[];
    const uintptr_t start = (uintptr_t)edata & -(uintptr_t)getpagesize();
    (void)madvise((void *)start, (uintptr_t)end - start, MADV_POPULATE_READ);
#endif
}

int main(int argument_count, char **arguments)
{
    const int code = test_prepare(argument_count, arguments);
    if (code != TEST_RUN) {
        return code;
    }
    (void)setenv("CK_DEFAULT_TIMEOUT", TIMEOUT_S, 0);
    Suite *suite = suite_create(arguments[0]);
    for (const struct test_entry *entry = entries; entry != NULL; entry = entry->next) {
        const struct test_options test = entry->options();
        if (!test.is_left_out) {
            suite_add_tcase(suite, create_libcheck_case(&test));
        }
    }
    SRunner *runner = srunner_create(suite);
    map_global_variables();
    srunner_run_all(runner, CK_ENV);
    const int run_count = srunner_ntests_run(runner);
    const int failed_count = srunner_ntests_failed(runner);
    srunner_free(runner);
    if (run_count == 0) {
        (void)fputs("error: no test was run\n", stderr);
    }
    return run_count > 0 && failed_count == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
