#include "sim/result/result.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/printable.h"
#include "tests/lib/test.h"

/* ---- Helpers --------------------------------------------------------------------------------- */

/* The text that a writer leaves in a file, owned by the caller. */
static char *written_json(const struct sim_result *result)
{
    char *text = NULL;
    size_t length = 0;
    FILE *file = open_memstream(&text, &length);
    ck_assert_ptr_nonnull(file);
    ck_assert_int_eq(sim_result_write_json(result, file), 0);
    fclose(file);
    return text;
}

static json_t *parsed_json(const struct sim_result *result)
{
    char *text = written_json(result);
    json_error_t error;
    json_t *root = json_loads(text, JSON_REJECT_DUPLICATES, &error);
    ck_assert_msg(root != NULL, "%s in %s", error.text, text);
    free(text);
    return root;
}

/* ---- result.json ----------------------------------------------------------------------------- */

/* A run without nodes, violations or parameters still gives every key of the contract. */
TEST(empty_result_has_every_key)
{
    static const char *const keys[] = {
        "scenario",     "seed",    "verdict", "fingerprint",  "virtual_seconds",
        "wall_seconds", "events",  "nodes",   "files",        "bytes_replicated",
        "violations",   "reached", "params",  "repeat",       "lag_seconds",
        "counters",     "metrics", "closing", "bytes_hashed", "version",
        "reach",        "without", "lost",    "config",       "release",
    };
    struct sim_result result = {.verdict = SIM_VERDICT_PASS};
    json_t *root = parsed_json(&result);
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        ck_assert_msg(json_object_get(root, keys[i]) != NULL, "key %s is missing", keys[i]);
    }
    ck_assert_ptr_null(json_object_get(root, "error"));
    ck_assert_str_eq(json_string_value(json_object_get(root, "fingerprint")),
                     "00000000000000000000000000000000");
    ck_assert_uint_eq(json_object_size(json_object_get(root, "params")), 0);
    json_decref(root);
}

/* A seed is 0 to 2^64-1, which a signed JSON reader cannot hold: it is written in full. */
TEST(largest_seed_is_written_in_full)
{
    struct sim_result result = {.seed = UINT64_MAX};
    char *text = written_json(&result);
    ck_assert_ptr_nonnull(strstr(text, "\"seed\":18446744073709551615,"));
    ck_assert_ptr_eq(strchr(text, '\n'), text + strlen(text) - 1);
    free(text);
}

/* Paths of a hostile world reach `detail`: quotes, control bytes and bytes that are no UTF-8. */
TEST(odd_bytes_become_valid_json)
{
    char property[] = "intact-bytes", node[] = "reader-1", place[] = "a/b";
    char detail[] = "\"\x01\xff\xc0\xaf\xed\xa0\x80 db/\xc3\xa9";
    struct sim_violation violation = {.property = property,
                                      .time_ns = 12500000000u,
                                      .node = node,
                                      .place = place,
                                      .detail = detail};
    struct sim_result result = {
        .verdict = SIM_VERDICT_FAIL, .violations = &violation, .violation_count = 1};
    json_t *root = parsed_json(&result);
    json_t *row = json_array_get(json_object_get(root, "violations"), 0);
    ck_assert_double_eq(json_real_value(json_object_get(row, "time_s")), 12.5);
    ck_assert_str_eq(json_string_value(json_object_get(row, "place")), "a/b");
    ck_assert_str_eq(json_string_value(json_object_get(row, "detail")),
                     "\"\\x01\\xff\\xc0\\xaf\\xed\\xa0\\x80 db/\xc3\xa9");
    json_decref(root);
}

/* Two texts that differ are shown as two, and none holds what a terminal would obey. */
TEST(printable_texts_differ_as_their_bytes_do)
{
    static const struct {
        const char *bytes, *shown;
    } rows[] = {
        {"plain \xc3\xbc \xf0\x9f\x98\x80\t\n", "plain \xc3\xbc \xf0\x9f\x98\x80\t\n"},
        {"gr\xfc", "gr\\xfc"},
        {"gr\\xfc", "gr\\x5cxfc"},
        {"\\\xfc", "\\\\xfc"},
        {"C:\\x", "C:\\x"},
        {"\x1b[31m\r\x7f", "\\x1b[31m\\x0d\\x7f"},
        {"\xc2\x9b", "\\xc2\\x9b"},
        {"a\xc0\x80z", "a\\x00z"},
        {"cut \xe2\x82", "cut \\xe2\\x82"},
    };
    for (size_t row = 0; row < sizeof rows / sizeof rows[0]; row += 1) {
        char *shown = sim_printable_copy(rows[row].bytes);
        ck_assert_str_eq(shown, rows[row].shown);
        free(shown);
    }
}

/* Parameters keep their types; text that is no object is left out, never copied through. */
TEST(params_are_values_not_text)
{
    char good[] = "{\"files\":100,\"mode\":\"x\"}", bad[] = "{\"files\":";
    struct sim_result result = {.params_json = good};
    json_t *root = parsed_json(&result);
    ck_assert_int_eq(json_integer_value(json_object_get(json_object_get(root, "params"), "files")),
                     100);
    json_decref(root);
    result.params_json = bad;
    root = parsed_json(&result);
    ck_assert_uint_eq(json_object_size(json_object_get(root, "params")), 0);
    json_decref(root);
}

/* A scenario may sample 0/0; JSON has no such number. */
TEST(metric_that_is_no_number_is_null)
{
    char name[] = "backlog";
    struct sim_metric_summary metric = {name, 3, 0.0 / 1.0, 1.0};
    metric.last = strtod("nan", NULL);
    struct sim_result result = {.metrics = &metric, .metric_count = 1};
    json_t *root = parsed_json(&result);
    json_t *row = json_object_get(json_object_get(root, "metrics"), "backlog");
    ck_assert(json_is_null(json_object_get(row, "last")));
    ck_assert_double_eq(json_real_value(json_object_get(row, "max")), 1.0);
    json_decref(root);
}

/* Counters stand under their node, by the names that the puller gives them. */
TEST(counters_are_grouped_by_node)
{
    char node[] = "reader-1";
    struct sim_node_counters counters = {.node = node, .counter_count = 2};
    counters.counters[0].name = "pulled";
    counters.counters[0].value = 100;
    counters.counters[1].name = "failed";
    struct sim_result result = {.counters = &counters, .counters_count = 1};
    json_t *root = parsed_json(&result);
    json_t *row = json_object_get(json_object_get(root, "counters"), "reader-1");
    ck_assert_int_eq(json_integer_value(json_object_get(row, "pulled")), 100);
    ck_assert_int_eq(json_integer_value(json_object_get(row, "failed")), 0);
    json_decref(root);
}

/* A disk that is full shows as an error, not as a short file that looks complete. */
TEST(full_disk_is_an_error)
{
    FILE *full = fopen("/dev/full", "w");
    if (full == NULL) {
        return;
    }
    struct sim_result result = {.seed = 1};
    ck_assert_int_ne(sim_result_write_json(&result, full), 0);
    fclose(full);
}
