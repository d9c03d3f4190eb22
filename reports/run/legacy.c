/* Recovers the fields of violations from the `detail` of stored results. No other code parses that text. The words here
 * are those of stored files, and must not follow later changes to messages. */
#include <stdlib.h>
#include <string.h>

#include "reports/run/read.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"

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

void report_legacy_upgrade(json_t *result)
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
