/* The output of the fetch targets: the exchange in words, and the values that a broken rule has read. `replisim fuzz`
 * shows the lines that begin with "exchange: ", "expected: " and "observed: ". */
#ifndef REPLISIM_TESTS_FUZZ_EXCHANGE_H
#define REPLISIM_TESTS_FUZZ_EXCHANGE_H

#include <inttypes.h>
#include <stdarg.h>

#include "tests/fuzz/input.h"

#define FUZZ_LINE_BYTES  384
#define FUZZ_CYCLE_LINES 4

/* Prints a line of the exchange during a replay. A search does not even evaluate the arguments. */
#define FUZZ_NARRATE(...) (fuzz_is_replay ? print_exchange_line(__VA_ARGS__) : (void)0)

/* Prints a cycle of lines only once, because bytes may arrive one at a time. */
__attribute__((format(printf, 1, 2))) static void print_exchange_line(const char *format, ...)
{
    static char recent[FUZZ_CYCLE_LINES][FUZZ_LINE_BYTES];
    static size_t line_count, repeat_count;
    char line[FUZZ_LINE_BYTES], *earlier = recent[line_count++ % FUZZ_CYCLE_LINES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    repeat_count = strcmp(line, earlier) == 0 ? repeat_count + 1 : 0;
    memcpy(earlier, line, sizeof line);
    if (repeat_count <= FUZZ_CYCLE_LINES) {
        (void)fprintf(stderr, "exchange: %s\n",
                      repeat_count < FUZZ_CYCLE_LINES ? line : "(and so on)");
    }
}

/* Returns the bytes as text that lives until the end of the block, with a dot for each unprintable one. */
#define FUZZ_TEXT(view) printable_text((char[FUZZ_LINE_BYTES]){0}, view)

static const char *printable_text(char *text, struct rp_view view)
{
    for (size_t i = 0; i < view.length_bytes && i < FUZZ_LINE_BYTES - 1; i++) {
        text[i] = (char)(view.bytes[i] >= ' ' && view.bytes[i] <= '~' ? view.bytes[i] : '.');
    }
    return text;
}

static const char *fuzz_release_name(const struct rp_traits *traits)
{
    int position = 0;
    while (rp_release_traits(test_release_at(position)) != traits) {
        position++;
    }
    return rp_release_name(test_release_at(position));
}

/* Checks a rule about two views. */
#define FUZZ_CHECK_TEXT(condition, actual, expected, rule)                                         \
    ((condition) ? (void)0                                                                         \
                 : FUZZ_FAIL(rule, "expected: \"%s\"\nobserved: \"%s\"\n", FUZZ_TEXT(expected),    \
                             FUZZ_TEXT(actual)))
#define FUZZ_EXPECT_TEXT(actual, expected, rule)                                                   \
    FUZZ_CHECK_TEXT(rp_view_equal(actual, expected), actual, expected, rule)

/* In a fetch target, FUZZ_CHECK also prints the members of `session` that its condition names. The target lists them
 * with FUZZ_PRINT_MEMBER in print_members. */
struct session;
static void print_members(const struct session *session, const char *condition);
#define FUZZ_PRINT_MEMBER(name)                                                                    \
    (void)(strstr(condition, "session->" #name) != NULL &&                                         \
           fprintf(stderr, ", " #name " = %d", (int)session->name))
#undef FUZZ_CHECK
#define FUZZ_CHECK(condition, rule)                                                                \
    ((condition) ? (void)0                                                                         \
                 : ((void)fprintf(stderr, "expected: %s\nobserved: false", #condition),            \
                    print_members(session, #condition), FUZZ_FAIL(rule, "\n")))

#endif
