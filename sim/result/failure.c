#include "sim/result/failure.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/base/printable.h"

#define WAIT_BYTES_MAX   767
#define DETAIL_BYTES_MAX 2047

/* The text of a wait is `before`, what it awaited, `after`, and what it was missing between `open` and `close`. */
static const struct wording {
    const char *code, *before, *after, *open, *close;
    bool is_cause_brief; /* The cause omits the field `missing`. */
} WORDINGS[SIM_WAIT_KIND_COUNT] = {
    [SIM_WAIT_CONDITION] = {"condition", "", "", "", "", false},
    [SIM_WAIT_UNNAMED] = {"unnamed", "a wait timed out", "", "", "", false},
    [SIM_WAIT_CALL] = {"call", "", " timed out", ": ", "", true},
    [SIM_WAIT_ROLLOUT] = {"rollout", "the rollout of ", " timed out", ": ", "", true},
    [SIM_WAIT_DEADLINE] = {"deadline", "the rollout of ", " exceeded its progress deadline", ": ",
                           "", false},
    [SIM_WAIT_ROTATE] = {"rotate", "rotate: ", " was not ready by ready_timeout", " (", ")", false},
    [SIM_WAIT_SUCCESSOR] = {"successor",
                            "rotate: ", " has no successor: the run has reached its limit of nodes",
                            "", "", false},
    [SIM_WAIT_LIMIT] = {"limit", "the scenario did not finish within its `limit` of ",
                        " s of virtual time", "", "", false},
};

bool sim_failure_is_own(const char *place)
{
    return strncmp(place, "story/", strlen("story/")) == 0;
}

static json_t *printable_json(const char *text)
{
    char *printable = sim_printable_copy(text);
    json_t *value = json_string(printable);
    free(printable);
    return value;
}

void sim_failure_set(json_t *fields, const char *key, const char *text)
{
    if (text != NULL) {
        json_object_set_new(fields, key, printable_json(text));
    }
}

json_t *sim_failure_of_check(const char *message, const char *file, int line)
{
    return file == NULL ? json_pack("{so}", "message", printable_json(message))
                        : json_pack("{so so si}", "message", printable_json(message), "file",
                                    printable_json(file), "line", line);
}

json_t *sim_failure_of_wait(enum sim_wait_kind kind, const char *awaited)
{
    return json_pack("{ss so s[] s[]}", "wait", WORDINGS[kind].code, "awaited",
                     printable_json(awaited), "missing", "failing");
}

void sim_failure_add_missing(json_t *fields, const char *format, ...)
{
    struct sim_builder text = {0};
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(&text, format, arguments);
    va_end(arguments);
    json_array_append_new(json_object_get(fields, "missing"), printable_json(text.bytes));
    sim_builder_clear(&text);
}

/* Returns NULL if the failure is not a wait of a known kind. */
static const struct wording *wording_of(const json_t *fields)
{
    for (size_t kind = 0; kind < SIM_WAIT_KIND_COUNT; kind++) {
        if (strcmp(WORDINGS[kind].code, sim_json_get_text(fields, "wait")) == 0) {
            return &WORDINGS[kind];
        }
    }
    return NULL;
}

static void append_list(struct sim_builder *text, const json_t *list, size_t count_max,
                        const char *separator)
{
    for (size_t index = 0; index < json_array_size(list) && index < count_max; index++) {
        const char *item = json_string_value(json_array_get(list, index));
        sim_builder_format(text, "%s%s", index == 0 ? "" : separator, item != NULL ? item : "");
    }
}

/* Returns the message of a check, or the text of a wait with up to `missing_max` things that it was missing. */
static struct sim_builder describe(const json_t *fields, size_t missing_max)
{
    const struct wording *wording = wording_of(fields);
    struct sim_builder text = {0};
    if (wording == NULL) {
        sim_builder_text(&text, sim_json_get_text(fields, "message"));
        return text;
    }
    const char *key = json_object_get(fields, "awaited_pod") != NULL ? "awaited_pod" : "awaited";
    sim_builder_format(&text, "%s%s%s", wording->before, sim_json_get_text(fields, key),
                       wording->after);
    if (missing_max > 0) {
        sim_builder_text(&text, wording->open);
        append_list(&text, json_object_get(fields, "missing"), missing_max, "; ");
        sim_builder_text(&text, wording->close);
    }
    return text;
}

void sim_failure_append_failing(const json_t *fields, struct sim_builder *text)
{
    const json_t *failing = json_object_get(fields, "failing");
    sim_builder_text(text, json_array_size(failing) > 0 ? "; failing properties: " : "");
    append_list(text, failing, SIZE_MAX, ", ");
}

char *sim_failure_detail(const json_t *fields)
{
    if (json_object_get(fields, "file") != NULL) {
        return sim_format("%s:%d: %s", sim_json_get_text(fields, "file"),
                          (int)sim_json_get_count(fields, "line"),
                          sim_json_get_text(fields, "message"));
    }
    struct sim_builder text = describe(fields, SIZE_MAX);
    if (text.length_bytes > WAIT_BYTES_MAX) {
        sim_builder_truncate(&text, WAIT_BYTES_MAX);
    }
    sim_failure_append_failing(fields, &text);
    sim_builder_format(&text, "%.*s", (int)(DETAIL_BYTES_MAX - text.length_bytes),
                       sim_json_get_text(fields, "notes"));
    return sim_builder_take(&text);
}

void sim_failure_summarize(json_t *fields)
{
    struct sim_builder text = describe(fields, 1);
    json_object_set_new(fields, "message", json_string(text.bytes));
    sim_builder_clear(&text);
}

char *sim_failure_cause(const json_t *fields)
{
    const struct wording *wording = wording_of(fields);
    const bool is_brief = wording != NULL && wording->is_cause_brief;
    struct sim_builder text = describe(fields, is_brief ? 0 : SIZE_MAX);
    if (!is_brief && json_array_size(json_object_get(fields, "failing")) == 0) {
        sim_builder_text(&text, sim_json_get_text(fields, "notes"));
    }
    return sim_builder_take(&text);
}
