/* Tests of the space-time diagram: what is drawn is there, in its place and order, and no text of a user acts
 * in the page. */
#include "reports/run/spacetime.h"
#include "tests/lib/test.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

static const char *const three[] = {"writer-1", "reader-1", "reader-2"};

/* Owned by the caller. */
static char *draw(const struct spacetime *diagram)
{
    char *text = NULL;
    size_t length = 0;
    FILE *file = open_memstream(&text, &length);
    ck_assert_ptr_nonnull(file);
    ck_assert(spacetime_write(diagram, file));
    ck_assert_int_eq(fclose(file), 0);
    return text;
}

/* The `y` of the element with that text. */
static double y_of(const char *svg, const char *words)
{
    char wanted[128];
    (void)snprintf(wanted, sizeof wanted, ">%s</text>", words);
    const char *at = strstr(svg, wanted);
    ck_assert_msg(at != NULL, "\"%s\" is not drawn", words);
    while (strncmp(at, " y=\"", 4) != 0) {
        at -= 1;
    }
    return strtod(at + 4, NULL);
}

static size_t count_of(const char *text, const char *part)
{
    size_t count = 0;
    for (; (text = strstr(text, part)) != NULL; text += 1) {
        count += 1;
    }
    return count;
}

/* ---- Time --------------------------------------------------------------------------------------- */

/* Rows go down with time, whatever the order in which they are given; a long quiet stretch says how long. */
TEST(later_is_lower_and_quiet_time_is_named)
{
    const struct spacetime_point points[] = {
        {1, 601.002, "last", false}, {0, 1, "first", false},      {1, 1.001, "second", false},
        {2, 1.002, "third", false},  {0, 601.001, "back", false},
    };
    const struct spacetime diagram = {.columns = three,
                                      .column_count = 3,
                                      .points = points,
                                      .point_count = 5,
                                      .violated_s = 601.003,
                                      .violated_column = 1,
                                      .violation = "converges"};
    char *svg = draw(&diagram);
    ck_assert_double_lt(y_of(svg, "first"), y_of(svg, "second"));
    ck_assert_double_lt(y_of(svg, "second"), y_of(svg, "third"));
    ck_assert_double_lt(y_of(svg, "third"), y_of(svg, "600.0 s pass"));
    ck_assert_double_lt(y_of(svg, "600.0 s pass"), y_of(svg, "back"));
    ck_assert_double_lt(y_of(svg, "back"), y_of(svg, "last"));
    ck_assert_double_lt(y_of(svg, "last"), y_of(svg, "converges"));
    ck_assert_uint_eq(count_of(svg, " pass</text>"), 1);
    free(svg);
}

/* Words of one column at one time stand below each other. */
TEST(words_do_not_lie_on_each_other)
{
    struct spacetime_point points[20];
    char words[20][16];
    for (size_t at = 0; at < 20; at += 1) {
        (void)snprintf(words[at], sizeof words[at], "event %zu", at);
        points[at] = (struct spacetime_point){.column = 0, .time_s = 2, .label = words[at]};
    }
    const struct spacetime diagram = {.columns = three,
                                      .column_count = 3,
                                      .points = points,
                                      .point_count = 20,
                                      .violated_s = 2,
                                      .violated_column = SPACETIME_NO_COLUMN,
                                      .violation = "x"};
    char *svg = draw(&diagram);
    for (size_t at = 1; at < 20; at += 1) {
        ck_assert_double_ge(y_of(svg, words[at]) - y_of(svg, words[at - 1]), 14);
    }
    free(svg);
}

/* The words of a violation stay within the picture: no line is longer than the others leave room for. */
TEST(a_long_violation_takes_several_lines)
{
    char violation[300] = "";
    for (int word = 0; word < 30; word += 1) {
        (void)snprintf(violation + strlen(violation), sizeof violation - strlen(violation),
                       "%sword-%02d", word == 0 ? "" : " ", word);
    }
    struct spacetime diagram = {.columns = three,
                                .column_count = 3,
                                .violated_s = 2,
                                .violated_column = 0,
                                .violation = violation};
    char *svg = draw(&diagram);
    const char *at = svg;
    size_t lines = 0;
    while ((at = strstr(at, "class=\"violated\"")) != NULL) {
        at = strchr(at, '>') + 1;
        ck_assert_uint_le(strcspn(at, "<"), 92);
        ck_assert_int_eq(strncmp(at, "word-", 5), 0);
        lines += 1;
    }
    ck_assert_uint_eq(lines, 3);
    ck_assert_ptr_nonnull(strstr(svg, "word-29</text>"));
    memset(violation, 'x', sizeof violation - 1); /* one word without an end */
    free(svg);
    svg = draw(&diagram);
    ck_assert_uint_eq(count_of(svg, "class=\"violated\""), 4);
    free(svg);
}

/* ---- Messages and faults -------------------------------------------------------------------------- */

TEST(a_lost_message_ends_in_a_cross)
{
    const struct spacetime_arrow arrows[] = {
        {.from = 0, .to = 1, .sent_s = 1, .arrived_s = 1.5, .label = "here"},
        {.from = 1, .to = 2, .sent_s = 1.1, .is_lost = true, .label = "gone"},
    };
    const struct spacetime_band bands[] = {
        {SPACETIME_CUT, 2, 0.5, 1.2, "cut off"},
        {SPACETIME_DOWN, 1, 0.7, HUGE_VAL, "killed"},
    };
    struct spacetime diagram = {.columns = three,
                                .column_count = 3,
                                .arrows = arrows,
                                .arrow_count = 1,
                                .bands = bands,
                                .band_count = 2,
                                .violated_s = 2,
                                .violated_column = 0,
                                .violation = "x"};
    char *svg = draw(&diagram);
    ck_assert_uint_eq(count_of(svg, "class=\"cross\""), 0);
    ck_assert_ptr_null(strstr(svg, "lost message"));
    ck_assert_ptr_nonnull(strstr(svg, "network fault"));
    ck_assert_ptr_nonnull(strstr(svg, "process is down"));
    ck_assert_ptr_null(strstr(svg, "wrong clock"));
    free(svg);
    diagram.arrow_count = 2;
    svg = draw(&diagram);
    ck_assert_uint_eq(count_of(svg, "class=\"cross\""), 2); /* its own, and the legend's */
    ck_assert_ptr_nonnull(strstr(svg, "lost message"));
    free(svg);
}

/* ---- Texts ------------------------------------------------------------------------------------------ */

TEST(no_text_acts)
{
    static const char evil[] = "</text><script>alert('1')</script>\"&\x01";
    const char *const columns[] = {evil};
    const struct spacetime_point points[] = {{0, 1, evil, true}};
    const struct spacetime_band bands[] = {{SPACETIME_DISK, 0, 0, 2, evil}};
    const struct spacetime diagram = {.columns = columns,
                                      .column_count = 1,
                                      .points = points,
                                      .point_count = 1,
                                      .bands = bands,
                                      .band_count = 1,
                                      .violated_s = 2,
                                      .violated_column = 0,
                                      .violation = evil};
    char *svg = draw(&diagram);
    ck_assert_ptr_null(strstr(svg, "<script"));
    ck_assert_ptr_null(strchr(svg, '\x01'));
    ck_assert_uint_eq(count_of(svg, "&lt;script&gt;alert(&#39;1&#39;)"), 5);
    free(svg);
}

TEST(nothing_is_drawn_of_nobody)
{
    const struct spacetime diagram = {.columns = three, .violation = "x"};
    ck_assert(!spacetime_write(&diagram, stderr));
}
