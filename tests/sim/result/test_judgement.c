/* The texts that are made from the fields of a scenario's own failures. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/result/failure.h"
#include "tests/lib/test.h"

/* A wait that is `missing` something also misses "b". */
static const struct {
    enum sim_wait_kind kind;
    const char *awaited, *missing, *detail, *message, *cause;
} waits[] = {
    {SIM_WAIT_CONDITION, "x timed out: y", NULL, "x timed out: y; n", "x timed out: y",
     "x timed out: y; n"},
    {SIM_WAIT_UNNAMED, "", NULL, "a wait timed out; n", "a wait timed out", "a wait timed out; n"},
    {SIM_WAIT_CALL, "settle", "a; a", "settle timed out: a; a; b; n", "settle timed out: a; a",
     "settle timed out"},
    {SIM_WAIT_ROLLOUT, "db", "a", "the rollout of db timed out: a; b; n",
     "the rollout of db timed out: a", "the rollout of db timed out"},
    {SIM_WAIT_ROTATE, "r", "a", "rotate: r was not ready by ready_timeout (a; b); n",
     "rotate: r was not ready by ready_timeout (a)",
     "rotate: r was not ready by ready_timeout (a; b); n"},
};

static void expect_text(char *text, const char *expected)
{
    ck_assert_str_eq(text, expected);
    free(text);
}

TEST(the_texts_of_a_wait_follow_from_its_fields, .end = ROWS(waits))
{
    json_t *fields = sim_failure_of_wait(waits[_i].kind, waits[_i].awaited);
    if (waits[_i].missing != NULL) {
        sim_failure_add_missing(fields, "%s", waits[_i].missing);
        sim_failure_add_missing(fields, "b");
    }
    sim_failure_set(fields, "notes", "; n");
    sim_failure_summarize(fields);
    expect_text(sim_failure_detail(fields), waits[_i].detail);
    ck_assert_str_eq(sim_json_get_text(fields, "message"), waits[_i].message);
    expect_text(sim_failure_cause(fields), waits[_i].cause);
    json_decref(fields);
}

TEST(the_cause_of_a_check_omits_its_position)
{
    json_t *fields = sim_failure_of_check("b:9: late", "a:1: b.lua", 10);
    expect_text(sim_failure_detail(fields), "a:1: b.lua:10: b:9: late");
    expect_text(sim_failure_cause(fields), "b:9: late");
    json_decref(fields);
    expect_text(sim_failure_cause(NULL), "");
}

TEST(a_long_text_is_cut_before_the_failing_properties)
{
    char text[3000] = "";
    memset(text, 'x', sizeof text - 1);
    json_t *fields = sim_failure_of_wait(SIM_WAIT_CONDITION, text);
    json_array_append_new(json_object_get(fields, "failing"), json_string("converges"));
    sim_failure_set(fields, "notes", text);
    char *detail = sim_failure_detail(fields);
    ck_assert_uint_eq(strlen(detail), 2047);
    ck_assert_ptr_eq(strstr(detail, "; failing properties: converges"), detail + 767);
    free(detail);
    expect_text(sim_failure_cause(fields), text);
    json_decref(fields);
}
