#include "reports/run/remarks.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/builder.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/base/release_facts.h"

#define WARNINGS_MAX      100
#define NAMES_SHOWN       3
#define RELEASES_MAX      16
#define RELEASE_BYTES_MAX 31

/* Result files are untrusted input, so control characters become spaces. */
static json_t *without_control_chars(const char *text)
{
    char *copy = sim_copy_text(text);
    for (char *at = copy; *at != '\0'; at++) {
        *at = (char)((unsigned char)*at < 0x20 || *at == 0x7F ? ' ' : *at);
    }
    json_t *json = json_string(copy);
    free(copy);
    return json;
}

static void add_release(json_t *releases, const char *name)
{
    if (name == NULL || json_array_size(releases) == RELEASES_MAX) {
        return;
    }
    const size_t length = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789.-");
    json_t *added = json_stringn(name, length < RELEASE_BYTES_MAX ? length : RELEASE_BYTES_MAX);
    for (size_t i = 0; i < json_array_size(releases); i++) {
        if (json_equal(json_array_get(releases, i), added)) {
            json_decref(added);
            return;
        }
    }
    (void)json_array_append_new(releases, added);
}

/* Returns the text of a warning without its name, as [before, after]. A warning without a name is all `before`. */
static json_t *make_frame(const char *text, const json_t *parts)
{
    const char *before = json_string_value(json_array_get(parts, 0));
    const char *after = json_string_value(json_array_get(parts, 2));
    return before != NULL && after != NULL && json_is_string(json_array_get(parts, 1))
               ? json_pack("[oo]", without_control_chars(before), without_control_chars(after))
               : json_pack("[o]", without_control_chars(text));
}

/* Adds a name to a warning, and writes its text anew, as in "the volume of a, b, c or 2 others has no room". */
static void add_name(json_t *warning, const char *name)
{
    json_t *names = json_object_get(warning, "names"), *clean = without_control_chars(name), *value;
    const json_t *frame = json_object_get(warning, "frame");
    json_object_set_new(names, json_string_value(clean), json_true());
    json_decref(clean);
    const size_t count = json_object_size(names);
    size_t index = 0;
    struct sim_builder text = {0};
    sim_builder_text(&text, json_string_value(json_array_get(frame, 0)));
    json_object_foreach(names, name, value)
    {
        sim_builder_text(&text, index == 0                                   ? ""
                                : index == NAMES_SHOWN || index + 1 == count ? " or "
                                                                             : ", ");
        if (index++ == NAMES_SHOWN && count > index) {
            sim_builder_format(&text, "%zu others", count - NAMES_SHOWN);
            break;
        }
        sim_builder_text(&text, name);
    }
    sim_builder_text(&text, json_string_value(json_array_get(frame, 1)));
    json_object_set_new(warning, "text", json_string(text.bytes));
    sim_builder_clear(&text);
}

/* Warnings with `is_first` precede the others, and displace the last of them from a full list. `parts` may be NULL. */
static void add_warning(struct report_remarks *remarks, const char *scenario, const char *text,
                        const json_t *parts, bool is_first)
{
    json_t *added = json_pack("{so sb si so? so s{}}", "text", without_control_chars(text), "first",
                              is_first, "runs", 0, "scenario", without_control_chars(scenario),
                              "frame", make_frame(text, parts), "names");
    const json_t *frame = json_object_get(added, "frame");
    const size_t end = is_first ? remarks->first_count : json_array_size(remarks->warnings);
    size_t index = is_first ? 0 : remarks->first_count;
    while (index < end &&
           !json_equal(json_object_get(json_array_get(remarks->warnings, index), "frame"), frame)) {
        index++;
    }
    if (index == end) {
        (void)json_array_insert(remarks->warnings, end, added);
        remarks->first_count += is_first && end < WARNINGS_MAX;
    }
    json_t *known = json_array_get(remarks->warnings, index),
           *runs = json_object_get(known, "runs");
    if (sim_json_get_count(known, "last_run") != remarks->run_count) {
        (void)json_integer_set(runs, json_integer_value(runs) + 1);
        (void)json_object_set_new(known, "last_run", sim_json_count(remarks->run_count));
    }
    if (!json_equal(json_object_get(known, "scenario"), json_object_get(added, "scenario"))) {
        (void)json_object_set_new(known, "scenario", json_null());
    }
    if (json_array_size(frame) == 2) {
        add_name(known, json_string_value(json_array_get(parts, 1)));
    }
    json_decref(added);
    remarks->has_dropped_warnings |= json_array_remove(remarks->warnings, WARNINGS_MAX) == 0;
}

/* Adds the records of a run, and returns the set of their warnings. */
static json_t *add_effects(struct report_remarks *remarks, const json_t *records)
{
    json_t *texts = json_object();
    for (size_t i = 0; remarks->group != NULL && i < json_array_size(records); i++) {
        const json_t *record = json_array_get(records, i);
        char *key =
            sim_format("%s %s:%d %s %s", remarks->group, sim_json_get_text(record, "file"),
                       (int)sim_json_get_count(record, "line"), sim_json_get_text(record, "call"),
                       sim_json_get_text(record, "kind"));
        const json_t *known = json_object_get(remarks->effects, key);
        const char *text = sim_json_get_text(record, "warning");
        json_object_set_new(texts, text, json_true());
        if (sim_json_get_count(record, "count") > 0) {
            json_object_set_new(remarks->effects, key, json_true());
        } else if (text[0] != '\0' && !json_is_true(known)) {
            json_t *warning =
                json_pack("{so sb so so}", "text", without_control_chars(text), "first", false,
                          "runs", sim_json_count(sim_json_get_count(known, "runs") + 1), "scenario",
                          without_control_chars(remarks->group));
            json_object_set_new(remarks->effects, key, warning);
        }
        free(key);
    }
    return texts;
}

/* Puts the warnings of calls that never had an effect before the other ordinary ones. Equal texts become one. */
static void insert_effect_warnings(const struct report_remarks *remarks, json_t *warnings)
{
    json_t *by_text = json_object(), *warning;
    const char *key;
    json_object_foreach(remarks->effects, key, warning)
    {
        const char *text = sim_json_get_text(warning, "text");
        json_t *known = json_object_get(by_text, text);
        if (known != NULL) {
            const uint64_t count =
                sim_json_get_count(known, "runs") + sim_json_get_count(warning, "runs");
            json_object_update_new(known,
                                   json_pack("{so sn}", "runs", sim_json_count(count), "scenario"));
        } else if (json_is_object(warning)) {
            known = json_copy(warning);
            json_array_insert(warnings, remarks->first_count + json_object_size(by_text), known);
            json_object_set_new(by_text, text, known);
        }
    }
    json_decref(by_text);
}

void report_remarks_add(struct report_remarks *remarks, const char *scenario, const json_t *result)
{
    const json_t *releases = json_object_get(result, "releases");
    const json_t *warnings = json_object_get(result, "warnings");
    double first_count = json_number_value(json_object_get(result, "warnings_first"));
    if (remarks->run_count++ == 0) {
        remarks->releases = json_array();
        remarks->warnings = json_array();
        remarks->effects = json_object();
    }
    /* Older results have only `release`, the cluster's initial release. Its value is wrong if the run had an error. */
    if (releases == NULL && json_object_get(result, "error") == NULL) {
        add_release(remarks->releases, json_string_value(json_object_get(result, "release")));
    }
    for (size_t i = 0; i < json_array_size(releases); i++) {
        add_release(remarks->releases, json_string_value(json_array_get(releases, i)));
    }
    const json_t *items = json_object_get(json_object_get(result, "manifests"), "not_simulated");
    remarks->has_manifests |= items != NULL;
    remarks->unsimulated_count =
        items != NULL ? json_array_size(items) : remarks->unsimulated_count;
    remarks->has_backlog |=
        json_number_value(json_object_get(json_object_get(result, "params"), "unmerged")) > 0;
    json_t *effect_texts = add_effects(remarks, json_object_get(result, "effects"));
    for (size_t i = 0; i < json_array_size(warnings); i++) {
        const char *text = json_string_value(json_array_get(warnings, i));
        if (text != NULL && json_object_get(effect_texts, text) == NULL) {
            add_warning(remarks, scenario, text,
                        json_object_get(json_object_get(result, "warning_parts"), text),
                        (double)i < first_count);
        }
    }
    json_decref(effect_texts);
}

void report_remarks_clear(struct report_remarks *remarks)
{
    json_decref(remarks->releases);
    json_decref(remarks->warnings);
    json_decref(remarks->effects);
    *remarks = (struct report_remarks){.run_count = 0};
}

static json_t *list_previews(const json_t *names)
{
    uint32_t releases = 0;
    for (size_t i = 0; i < json_array_size(names); i++) {
        enum rp_release release;
        if (rp_release_parse(rp_view_text(json_string_value(json_array_get(names, i))), &release)) {
            releases |= 1U << release;
        }
    }
    return sim_release_previews(releases);
}

json_t *report_remarks_document(const struct report_remarks *remarks)
{
    const bool is_empty = remarks->run_count == 0;
    json_t *warnings = is_empty ? json_array() : json_deep_copy(remarks->warnings);
    for (size_t i = 0; i < json_array_size(warnings); i++) { /* Only add_warning needs these. */
        (void)json_object_del(json_array_get(warnings, i), "frame");
        (void)json_object_del(json_array_get(warnings, i), "names");
        (void)json_object_del(json_array_get(warnings, i), "last_run");
    }
    insert_effect_warnings(remarks, warnings);
    return json_pack("{sI so sb so so sb so*}", "runs", (json_int_t)remarks->run_count, "previews",
                     list_previews(remarks->releases), "has_dropped_warnings",
                     remarks->has_dropped_warnings, "releases",
                     is_empty ? json_array() : json_deep_copy(remarks->releases), "warnings",
                     warnings, "has_backlog", remarks->has_backlog, "not_simulated",
                     remarks->has_manifests ? sim_json_count(remarks->unsimulated_count) : NULL);
}
