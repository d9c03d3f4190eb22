/* Tests the space-time diagram: elements appear in the right place and order, and user text is
 * escaped. */
#include "sim/base/lua/host.h"
#include "tests/lib/test.h"

#include <stdlib.h>
#include <string.h>

/* Returns a diagram of three columns, with the members of `json` set. */
static json_t *new_diagram_from_json(const char *json)
{
    json_t *diagram =
        json_pack("{s[sss] s[] s[] s[] si ss}", "columns", "writer-1", "reader-1", "reader-2",
                  "arrows", "points", "bands", "violated_s", 2, "violation", "x");
    ck_assert_int_eq(json_object_update_new(diagram, json_loads(json, 0, NULL)), 0);
    return diagram;
}

static void add_point(json_t *diagram, int column, double time_s, const char *label)
{
    json_array_append_new(
        json_object_get(diagram, "points"),
        json_pack("{si sf ss}", "column", column, "time_s", time_s, "label", label));
}

/* Releases the diagram. The caller frees the result. */
static char *render_diagram_svg(json_t *diagram)
{
    struct sim_builder text = {0};
    ck_assert_msg(sim_lua_render("reports.run.spacetime", "draw", diagram, &text) == 0, "%s",
                  text.bytes);
    json_decref(diagram);
    return sim_builder_take(&text);
}

/* Returns the `y` of the element with that text. */
static double find_label_y(const char *svg, const char *words)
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

static size_t count_substrings(const char *text, const char *part)
{
    size_t count = 0;
    for (; (text = strstr(text, part)) != NULL; text += 1) {
        count += 1;
    }
    return count;
}

/* ---- Time --------------------------------------------------------------------------------------- */

/* Returns the `x` of the element whose text begins with these words. */
static double find_label_x(const char *svg, const char *words)
{
    const char *at = strstr(svg, words);
    ck_assert_msg(at != NULL, "\"%s\" is not drawn", words);
    while (strncmp(at, " x=\"", 4) != 0) {
        at -= 1;
    }
    return strtod(at + 4, NULL);
}

/* A time ends at its `x`, and a digit is up to 7.6 pixels wide. Other letters take about 6. */
TEST(late_times_and_long_labels_fit_into_the_picture)
{
    char label[160] = {0};
    memset(label, 'n', sizeof label - 1);
    json_t *diagram = new_diagram_from_json("{\"violated_s\":315360000}");
    add_point(diagram, 2, 1727, label);
    char *svg = render_diagram_svg(diagram);
    ck_assert_double_ge(find_label_x(svg, ">1727.000000 s<"), 10 * 7.6 + 14);
    ck_assert_double_ge(find_label_x(svg, ">315360000.000000 s<"), 15 * 7.6 + 14);
    const double width = strtod(strstr(svg, "viewBox=\"0 0 ") + strlen("viewBox=\"0 0 "), NULL);
    ck_assert_double_le(find_label_x(svg, label) + 6.0 * (double)strlen(label), width);
    free(svg);
}

/* Rows are sorted by time, whatever the input order. A long idle period is labelled with its
 * length. */
TEST(later_is_lower_and_quiet_time_is_named)
{
    json_t *diagram = new_diagram_from_json(
        "{\"violated_s\":601.003,\"violated_column\":2,\"violation\":\"converges\"}");
    add_point(diagram, 2, 601.002, "last");
    add_point(diagram, 1, 1, "first");
    add_point(diagram, 2, 1.001, "second");
    add_point(diagram, 3, 1.002, "third");
    add_point(diagram, 1, 601.001, "back");
    char *svg = render_diagram_svg(diagram);
    ck_assert_double_lt(find_label_y(svg, "first"), find_label_y(svg, "second"));
    ck_assert_double_lt(find_label_y(svg, "second"), find_label_y(svg, "third"));
    ck_assert_double_lt(find_label_y(svg, "third"), find_label_y(svg, "600.0 s later"));
    ck_assert_double_lt(find_label_y(svg, "600.0 s later"), find_label_y(svg, "back"));
    ck_assert_double_lt(find_label_y(svg, "back"), find_label_y(svg, "last"));
    ck_assert_double_lt(find_label_y(svg, "last"), find_label_y(svg, "converges"));
    ck_assert_uint_eq(count_substrings(svg, " later</text>"), 1);
    free(svg);
}

/* Labels with the same column and time are stacked. */
TEST(words_do_not_lie_on_each_other)
{
    json_t *diagram = new_diagram_from_json("{}");
    char words[20][16];
    for (size_t at = 0; at < 20; at += 1) {
        (void)snprintf(words[at], sizeof words[at], "event %zu", at);
        add_point(diagram, 1, 2, words[at]);
    }
    char *svg = render_diagram_svg(diagram);
    for (size_t at = 1; at < 20; at += 1) {
        ck_assert_double_ge(find_label_y(svg, words[at]) - find_label_y(svg, words[at - 1]), 14);
    }
    free(svg);
}

/* The text of a violation wraps so that it stays within the picture. */
TEST(a_long_violation_takes_several_lines)
{
    char violation[300] = "";
    for (int word = 0; word < 30; word += 1) {
        (void)snprintf(violation + strlen(violation), sizeof violation - strlen(violation),
                       "%sword-%02d", word == 0 ? "" : " ", word);
    }
    json_t *diagram = new_diagram_from_json("{\"violated_column\":1}");
    json_object_set_new(diagram, "violation", json_string(violation));
    char *svg = render_diagram_svg(json_incref(diagram));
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
    memset(violation, 'x', sizeof violation - 1); /* one unbreakable word */
    free(svg);
    json_object_set_new(diagram, "violation", json_string(violation));
    svg = render_diagram_svg(diagram);
    ck_assert_uint_eq(count_substrings(svg, "class=\"violated\""), 4);
    free(svg);
}

/* ---- Messages and faults -------------------------------------------------------------------------- */

TEST(a_lost_message_ends_in_a_cross)
{
    json_t *diagram = new_diagram_from_json(
        "{\"arrows\":[{\"from\":1,\"to\":2,\"sent_s\":1,\"arrived_s\":1.5,\"label\":\"here\"}],"
        "\"bands\":[{\"kind\":\"cut\",\"column\":3,\"begin_s\":0.5,\"end_s\":1.2,\"label\":\"cut "
        "off\"},"
        "{\"kind\":\"down\",\"column\":2,\"begin_s\":0.7,\"label\":\"killed\"}]}");
    char *svg = render_diagram_svg(json_incref(diagram));
    ck_assert_uint_eq(count_substrings(svg, "class=\"cross\""), 0);
    ck_assert_ptr_null(strstr(svg, "lost message"));
    ck_assert_ptr_nonnull(strstr(svg, "network fault"));
    ck_assert_ptr_nonnull(strstr(svg, "process is down"));
    ck_assert_ptr_null(strstr(svg, "wrong clock"));
    free(svg);
    json_array_append_new(
        json_object_get(diagram, "arrows"),
        json_pack("{si si sf ss}", "from", 2, "to", 3, "sent_s", 1.1, "label", "gone"));
    svg = render_diagram_svg(diagram);
    ck_assert_uint_eq(count_substrings(svg, "class=\"cross\""), 2); /* one is the legend's */
    ck_assert_ptr_nonnull(strstr(svg, "lost message"));
    free(svg);
}

/* ---- Texts ------------------------------------------------------------------------------------------ */

TEST(no_text_acts)
{
    static const char evil[] = "</text><script>alert('1')</script>\"&\x01";
    json_t *diagram = new_diagram_from_json("{}");
    json_object_update_new(diagram, json_pack("{s[s] s[{ss si si si ss}] ss}", "columns", evil,
                                              "bands", "kind", "disk", "column", 1, "begin_s", 0,
                                              "end_s", 2, "label", evil, "violation", evil));
    add_point(diagram, 1, 1, evil);
    char *svg = render_diagram_svg(diagram);
    ck_assert_ptr_null(strstr(svg, "<script"));
    ck_assert_ptr_null(strchr(svg, '\x01'));
    ck_assert_uint_eq(count_substrings(svg, "&lt;script&gt;alert(&#39;1&#39;)"), 5);
    free(svg);
}

TEST(nothing_is_drawn_of_nobody)
{
    char *svg = render_diagram_svg(new_diagram_from_json("{\"columns\":[]}"));
    ck_assert_str_eq(svg, "");
    free(svg);
}

/* A label that is wider than the picture would be cut off at the margin. */
TEST(long_label_of_a_fault_is_wrapped)
{
    char *svg = render_diagram_svg(new_diagram_from_json(
        "{\"bands\":[{\"kind\":\"disk\",\"column\":2,\"begin_s\":1,\"label\":\"its disk is bad: "
        "full = "
        "true, list_error = 0.1, read_error = 0.1, stat_error = 0.1, write_error = 0.1\"}]}"));
    ck_assert_double_lt(find_label_y(svg, "its disk is bad: full = true, list_error = 0.1,"),
                        find_label_y(svg, "read_error = 0.1, stat_error = 0.1, write_error = 0.1"));
    free(svg);
}
