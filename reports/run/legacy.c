/* Converts a stored result to the current version. The names and words here are those of stored files, and must not
 * follow later changes. */
#include <stdlib.h>
#include <string.h>

#include "reports/run/read.h"
#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/base/reservation.h"

/* ---- Violations, whose fields are recovered from `detail`. No other code parses that text ------ */

/* The text of a built-in wait is `before`, the one word that it awaited, `after`, and what it was missing. */
static const struct {
    const char *code, *before, *after;
} WAITS[] = {
    {"unnamed", "a wait timed out", ""},
    {"rollout", "the rollout of ", " timed out: "},
    {"deadline", "the rollout of ", " exceeded its progress deadline: "},
    {"limit", "the scenario did not finish within its `limit` of ", " s of virtual time"},
    {"limit", "the story did not return within its limit of ",
     " s of virtual time (`limit` in its file)"},
    {"call", "", " timed out: "},
};
static const char *const BEFORE_FAILING[] = {"; failing properties: ", "; not held: "};

/* Returns the text after the prefix, or NULL if the text is NULL or begins otherwise. */
static const char *skip(const char *text, const char *prefix)
{
    return text != NULL && strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix)
                                                                      : NULL;
}

/* Lua puts "FILE:LINE: " before the message of a check. */
static json_t *read_check(const char *detail)
{
    for (const char *at = strchr(detail, ':'); at != NULL; at = strchr(at + 1, ':')) {
        const size_t digit_count = strspn(at + 1, "0123456789");
        const char *message = skip(at + 1 + digit_count, ": ");
        if (digit_count > 0 && message != NULL) {
            return json_pack("{ss ss% sI}", "message", message, "file", detail,
                             (size_t)(at - detail), "line", strtoll(at + 1, NULL, 10));
        }
    }
    return json_pack("{ss}", "message", detail);
}

static json_t *read_awaited(const char *text)
{
    for (size_t row = 0; row < sizeof WAITS / sizeof WAITS[0]; row++) {
        const char *word = skip(text, WAITS[row].before);
        const size_t length = word != NULL ? strcspn(word, " ;") : 0;
        const char *missing = word != NULL ? skip(word + length, WAITS[row].after) : NULL;
        const bool is_call = skip(text, "settle ") != NULL || strcspn(text, ":") < length;
        if (missing != NULL && (word != text || is_call)) {
            return json_pack("{ss ss% s[s]}", "wait", WAITS[row].code, "awaited", word, length,
                             "missing", missing);
        }
    }
    return json_pack("{ss ss}", "wait", "condition", "awaited", text);
}

static json_t *read_wait(const char *detail)
{
    char *text = sim_copy_text(detail);
    json_t *failing = json_array();
    for (size_t row = 0; row < sizeof BEFORE_FAILING / sizeof BEFORE_FAILING[0]; row++) {
        char *end = strstr(text, BEFORE_FAILING[row]);
        for (const char *name = skip(end, BEFORE_FAILING[row]); name != NULL;) {
            const size_t length = strcspn(name, ",;");
            json_array_append_new(failing, json_stringn(name, length));
            name = skip(name + length, ", ");
            *end = '\0';
        }
    }
    json_t *fields = read_awaited(text);
    json_object_set_new(fields, "failing", failing);
    free(text);
    return fields;
}

static void upgrade_violations(json_t *result)
{
    const json_t *violations = json_object_get(result, "violations");
    for (size_t index = 0; index < json_array_size(violations); index++) {
        json_t *violation = json_array_get(violations, index);
        const char *kind = skip(sim_json_get_text(violation, "place"), "story/");
        const char *detail = sim_json_get_text(violation, "detail");
        if (kind != NULL && json_object_get(violation, "message") == NULL) {
            json_object_update_new(violation, strcmp(kind, "check") == 0 ? read_check(detail)
                                              : strcmp(kind, "always") == 0
                                                  ? json_pack("{ss}", "message", detail)
                                                  : read_wait(detail));
        }
    }
}

/* Version 0.4.0 gave the mistakes in the manifests the place of checks, which they precede. */
static void place_mistakes(json_t *result)
{
    size_t index;
    size_t count =
        json_array_size(json_object_get(json_object_get(result, "manifests"), "mistakes"));
    json_t *violation;
    json_array_foreach(json_object_get(result, "violations"), index, violation)
    {
        const char *place = sim_json_get_text(violation, "place");
        if (count > 0 &&
            (strcmp(place, "story/check") == 0 || strcmp(place, "manifests/mistake") == 0)) {
            json_object_set_new(violation, "place", json_string("manifests/mistake"));
            count -= 1;
        }
    }
}

/* ---- The meanings of `visible` in version 1 ---------------------------------------------------- */

/* Each table ends with a NULL name. Its rows apply in their order. */
struct renaming {
    const char *before, *after;
};

/* Version 1 used the name `visible` for a sample of each write on each node. The wait_* members came with 0.5.0. */
static const struct renaming MEMBERS[] = {
    {"visible_seconds", "per_node_seconds"},
    {"wait_seconds", "visible_seconds"},
    {"visible_parts", "per_node_parts"},
    {"wait_parts", "visible_parts"},
    {"visible_stages", "per_node_stages"},
    {"wait_stages", "visible_stages"},
    {"slowest_write", "per_node_slowest"},
    {"slowest_wait", "slowest_write"},
    {NULL, NULL},
};
/* Before 0.5.0, the course and the lower bounds described those samples, and the outcome had a third definition. */
static const struct renaming METRICS[] = {
    {"visible", "per_node"},         {"visible.p50", "per_node.p50"},
    {"visible.p90", "per_node.p90"}, {"visible.p99", "per_node.p99"},
    {"visible.max", "per_node.max"}, {NULL, NULL},
};
static const struct renaming FIGURES[] = {
    {"p50_s", "former_p50_s"}, {"p90_s", "former_p90_s"},         {"max_s", "former_max_s"},
    {"late", "former_late"},   {"slowest_s", "former_slowest_s"}, {NULL, NULL},
};

/* Renames the keys of an object, or the strings in an array. */
static void rename_all(json_t *value, const struct renaming *table)
{
    for (const struct renaming *row = table; row->before != NULL; row++) {
        if (json_object_get(value, row->before) != NULL) {
            json_object_set(value, row->after, json_object_get(value, row->before));
            json_object_del(value, row->before);
        }
        for (size_t index = 0; index < json_array_size(value); index++) {
            const char *name = json_string_value(json_array_get(value, index));
            if (name != NULL && strcmp(name, row->before) == 0) {
                json_array_set_new(value, index, json_string(row->after));
            }
        }
    }
}

static void rename_visible(json_t *result)
{
    if (json_object_get(result, "wait_seconds") == NULL) {
        json_t *outcome = json_object_get(result, "outcome");
        rename_all(json_object_get(result, "course"), METRICS);
        rename_all(json_object_get(result, "lower_bounds"), METRICS);
        rename_all(outcome, FIGURES);
        rename_all(json_object_get(outcome, "lower_bounds"), FIGURES);
    }
    rename_all(result, MEMBERS);
}

/* ---- Members that older results lack ----------------------------------------------------------- */

/* The keys of --config were stored only among the parameters. */
static json_t *derive_config(json_t *result)
{
    json_t *config = json_object(), *value;
    const char *key;
    json_object_foreach(json_object_get(result, "params"), key, value)
    {
        if (skip(key, "config.") != NULL) {
            json_object_set(config, skip(key, "config."), value);
        }
    }
    return config;
}

static json_t *derive_reason(json_t *result)
{
    size_t index;
    json_t *violation;
    json_array_foreach(json_object_get(result, "violations"), index, violation)
    {
        if (strcmp(sim_json_get_text(result, "verdict"), "fail") == 0 &&
            !json_is_true(json_object_get(violation, "tolerated"))) {
            return json_sprintf("%s: %s", sim_json_get_text(violation, "property"),
                                sim_json_get_text(violation, "detail"));
        }
    }
    return NULL;
}

/* An outage was measured only until the scenario returned. */
static json_t *derive_lower_bounds(json_t *result)
{
    json_t *bounds = json_object(), *outage;
    json_t *groups[] = {json_object_get(result, "service"),
                        json_object_get(result, "availability")};
    const char *name;
    for (size_t index = 0; index < 2; index++) {
        json_object_foreach(groups[index], name, outage)
        {
            if (json_is_true(json_object_get(outage, "at_end"))) {
                json_object_set_new(bounds, name, json_object());
            }
        }
    }
    return bounds;
}

/* `at_most` has the limits of both the scenario and the command line. */
static bool is_limited_by_scenario(const json_t *result, const char *metric)
{
    json_t *arguments = sim_arguments_of(result), *option;
    bool is_limited = json_object_get(json_object_get(result, "at_most"), metric) != NULL;
    size_t index;
    json_array_foreach(json_object_get(arguments, "options"), index, option)
    {
        is_limited &= skip(json_string_value(json_array_get(option, 0)), "--at-most") == NULL ||
                      skip(skip(json_string_value(json_array_get(option, 1)), metric), "=") == NULL;
    }
    json_decref(arguments);
    return is_limited;
}

/* Without an outcome, files and samples are counted. No result says which of its lost writes had been visible. */
static json_t *derive_default_limits(json_t *result)
{
    const json_t *outcome = json_object_get(result, "outcome");
    const json_t *stated = json_object_get(result, "at_most");
    double lost = report_number(outcome, "lost");
    double invisible = report_number(outcome, "never_visible");
    if (!json_is_number(json_object_get(outcome, "lost"))) {
        lost = report_number(json_object_get(result, "lost"), "count") +
               report_number(json_object_get(result, "writes"), "lost");
        invisible = report_number(json_object_get(result, "per_node_seconds"), "missing");
    }
    const bool allows_lost = json_object_get(stated, "lost") != NULL ||
                             json_object_get(stated, "lost_files") != NULL ||
                             is_limited_by_scenario(result, "avoidable_loss");
    const bool allows_invisible = json_object_get(stated, "never_visible") != NULL ||
                                  is_limited_by_scenario(result, "unregistered");
    return json_pack("{so* so*}", "lost", allows_lost ? NULL : json_real(lost), "never_visible",
                     allows_invisible ? NULL : json_real(invisible > lost ? invisible - lost : 0));
}

/* A stored run keeps its verdict. It does not say whether its load was reduced. */
static json_t *derive_reservations(json_t *result)
{
    json_t *list = json_array();
    if (strcmp(sim_json_get_text(result, "verdict"), "undecided") == 0) {
        (void)sim_reservation_add(&list, SIM_RESERVATION_OTHER,
                                  sim_json_get_text(result, "reason"));
    }
    sim_reservations_derive(&list, json_object_get(result, "load"),
                            json_object_get(result, "manifests"));
    return list;
}

/* A function returns NULL if the member stays absent. */
static const struct {
    const char *key;
    json_t *(*derive)(json_t *result);
} ADDED_MEMBERS[] = {
    {"config", derive_config},
    {"reason", derive_reason},
    {"lower_bounds", derive_lower_bounds},
    {"default_limits", derive_default_limits},
    {"reservations", derive_reservations},
};

void report_legacy_upgrade(json_t *result)
{
    upgrade_violations(result);
    place_mistakes(result);
    if (report_number(result, "version") == 1) {
        rename_visible(result);
        json_object_set_new(result, "version", json_integer(REPORT_RESULT_VERSION));
    }
    for (size_t row = 0; row < sizeof ADDED_MEMBERS / sizeof ADDED_MEMBERS[0]; row++) {
        if (json_object_get(result, ADDED_MEMBERS[row].key) == NULL) {
            json_object_set_new(result, ADDED_MEMBERS[row].key, ADDED_MEMBERS[row].derive(result));
        }
    }
}
