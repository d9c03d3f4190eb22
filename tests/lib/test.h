/* Tests that register themselves. tests/lib/test_main.c runs them in the order of the file.
 *
 *     TEST_DEFAULTS(.setup = setup, .teardown = teardown)
 *
 *     TEST(empty_frame_is_refused) { ... }
 *     TEST(each_row_is_parsed, .end = ROWS(rows)) { ... rows[_i] ... }
 *
 * Each test is a libcheck test case of its own, so CK_RUN_CASE=NAME selects it. */
#ifndef REPLISIM_TESTS_LIB_TEST_H
#define REPLISIM_TESTS_LIB_TEST_H

#include <check.h>

#define ROWS(table) ((int)(sizeof(table) / sizeof(table)[0]))

struct test_options {
    int first, end;      /* The test runs for _i in [first, end), or once if both are zero. */
    void (*setup)(void); /* The fixture runs in the process of the test. */
    void (*teardown)(void);
    bool has_no_fixture;   /* The fixture of TEST_DEFAULTS does not apply. */
    int signal;            /* The test passes only if this signal ends it. */
    bool is_left_out;      /* The test does not run with these program arguments. */
    const TTest *function; /* TEST sets this member. */
};

struct test_entry {
    int line;
    struct test_options (*options)(void); /* Called after test_prepare. */
    struct test_entry *next;
};
void test_register(struct test_entry *entry);

/* A file may define this function to read the program's arguments. It returns TEST_RUN, or the exit code with which
 * the program ends without running a test. */
int test_prepare(int argument_count, char **arguments);
#define TEST_RUN     (-1)
#define TEST_SKIPPED 77

/* Sets the fixture for all tests of the file that do not name their own. */
struct test_options test_defaults(void);
#define TEST_DEFAULTS(...)                                                                         \
    struct test_options test_defaults(void)                                                        \
    {                                                                                              \
        return (struct test_options){__VA_ARGS__};                                                 \
    }

/* TEST(name, option...) precedes the body of a test. The options initialize a struct test_options. */
#define TEST(...) TEST_DEFINE(__VA_ARGS__, .function = &test_definition)
#define TEST_DEFINE(name, ...)                                                                     \
    static void name(int _i);                                                                      \
    static struct test_options name##_options(void)                                                \
    {                                                                                              \
        static const TTest test_definition = {#name, name, __FILE__, __LINE__};                    \
        return (struct test_options){__VA_ARGS__};                                                 \
    }                                                                                              \
    __attribute__((constructor)) static void name##_register(void)                                 \
    {                                                                                              \
        static struct test_entry test_entry = {__LINE__, name##_options, NULL};                    \
        test_register(&test_entry);                                                                \
    }                                                                                              \
    static void name(int _i __attribute__((unused)))

#endif
