#include "reports/run/remarks.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

/* Result files are untrusted input, so control characters become spaces. */
static char *copy_without_control_chars(const char *text)
{
    char *copy = sim_copy_text(text);
    for (char *at = copy; *at != '\0'; at++) {
        *at = (char)((unsigned char)*at < 0x20 || *at == 0x7F ? ' ' : *at);
    }
    return copy;
}

static void add_release(struct report_remarks *remarks, const char *name)
{
    if (name == NULL || remarks->release_count == REPORT_RELEASES_MAX) {
        return;
    }
    char *added = remarks->releases[remarks->release_count];
    int length = (int)strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789.-");
    (void)snprintf(added, sizeof remarks->releases[0], "%.*s", length, name);
    size_t index = 0;
    while (strcmp(remarks->releases[index], added) != 0) {
        index += 1;
    }
    remarks->release_count += index == remarks->release_count;
}

static void clear_warning(struct report_warning *warning)
{
    free(warning->text);
    free(warning->scenario);
}

/* Takes ownership of `warning`. In a full list, a warning with `is_first` displaces the last of the others. */
static void insert_warning(struct report_remarks *remarks, struct report_warning warning)
{
    size_t index = warning.is_first ? 0 : remarks->warning_count;
    while (index < remarks->warning_count && remarks->warnings[index].is_first) {
        index += 1;
    }
    if (index == REPORT_WARNINGS_MAX) {
        remarks->has_dropped_warnings = true;
        clear_warning(&warning);
        return;
    }
    if (remarks->warning_count == REPORT_WARNINGS_MAX) {
        remarks->has_dropped_warnings = true;
        clear_warning(&remarks->warnings[--remarks->warning_count]);
    }
    memmove(&remarks->warnings[index + 1], &remarks->warnings[index],
            (remarks->warning_count - index) * sizeof warning);
    remarks->warnings[index] = warning;
    remarks->warning_count += 1;
}

static void add_warning(struct report_remarks *remarks, const char *scenario, const char *text,
                        bool is_first)
{
    struct report_warning added = {copy_without_control_chars(text),
                                   copy_without_control_chars(scenario), 1, is_first};
    for (size_t i = 0; i < remarks->warning_count; i++) {
        struct report_warning *known = &remarks->warnings[i];
        if (known->is_first == is_first && strcmp(known->text, added.text) == 0) {
            known->run_count += 1;
            if (known->scenario != NULL && strcmp(known->scenario, scenario) != 0) {
                free(known->scenario);
                known->scenario = NULL;
            }
            clear_warning(&added);
            return;
        }
    }
    insert_warning(remarks, added);
}

void report_remarks_add(struct report_remarks *remarks, const char *scenario, const json_t *result)
{
    const json_t *releases = json_object_get(result, "releases");
    const json_t *warnings = json_object_get(result, "warnings");
    double first_count = json_number_value(json_object_get(result, "warnings_first"));
    remarks->run_count += 1;
    /* Older results have only `release`, the cluster's initial release. Its value is wrong if the run had an error. */
    if (releases == NULL && json_object_get(result, "error") == NULL) {
        add_release(remarks, json_string_value(json_object_get(result, "release")));
    }
    for (size_t i = 0; i < json_array_size(releases); i++) {
        add_release(remarks, json_string_value(json_array_get(releases, i)));
    }
    for (size_t i = 0; i < json_array_size(warnings); i++) {
        const char *text = json_string_value(json_array_get(warnings, i));
        if (text != NULL) {
            add_warning(remarks, scenario, text, (double)i < first_count);
        }
    }
}

void report_remarks_clear(struct report_remarks *remarks)
{
    for (size_t i = 0; i < remarks->warning_count; i++) {
        clear_warning(&remarks->warnings[i]);
    }
    *remarks = (struct report_remarks){.run_count = 0};
}

void report_remarks_json(const struct report_remarks *remarks, json_t *object)
{
    json_t *releases = json_array(), *warnings = json_array();
    for (size_t i = 0; i < remarks->release_count; i++) {
        (void)json_array_append_new(releases, json_string(remarks->releases[i]));
    }
    for (size_t i = 0; i < remarks->warning_count; i++) {
        const struct report_warning *warning = &remarks->warnings[i];
        (void)json_array_append_new(warnings, json_pack("{ss sb sI ss?}", "text", warning->text,
                                                        "first", (int)warning->is_first, "runs",
                                                        (json_int_t)warning->run_count, "scenario",
                                                        warning->scenario));
    }
    (void)json_object_set_new(object, "releases", releases);
    (void)json_object_set_new(object, "warnings", warnings);
}

json_t *report_remarks_document(const struct report_remarks *remarks)
{
    json_t *document = json_pack("{sI sb}", "runs", (json_int_t)remarks->run_count,
                                 "has_dropped_warnings", remarks->has_dropped_warnings);
    report_remarks_json(remarks, document);
    return document;
}
