#include "reports/run/remarks.h"

#include <stdlib.h>
#include <string.h>

#include "reports/run/markup.h"

/* A result may come from anywhere, so control characters become spaces. Returns NULL if there is no memory. */
static char *copy_line(const char *text)
{
    char *copy = strdup(text);
    for (char *at = copy; at != NULL && *at != '\0'; at++) {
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

/* Takes `warning`. In a full list a first warning displaces the last of the others. */
static void insert_warning(struct report_remarks *remarks, struct report_warning warning)
{
    size_t index = warning.is_first ? 0 : remarks->warning_count;
    while (index < remarks->warning_count && remarks->warnings[index].is_first) {
        index += 1;
    }
    if (warning.text == NULL || index == REPORT_WARNINGS_MAX) {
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
    struct report_warning added = {copy_line(text), copy_line(scenario), 1, is_first};
    for (size_t i = 0; added.text != NULL && i < remarks->warning_count; i++) {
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
    /* Older results name only the release with which the cluster began, and a wrong one after an error. */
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

void report_remarks_release(const struct report_remarks *remarks,
                            char text_out[REPORT_REMARK_BYTES])
{
    size_t used = 0;
    (void)snprintf(text_out, REPORT_REMARK_BYTES, "not recorded");
    for (size_t i = 0; i < remarks->release_count; i++) {
        const char *name = remarks->releases[i];
        used += (size_t)snprintf(
            text_out + used, REPORT_REMARK_BYTES - used, "%s%s (%s)", i > 0 ? ", " : "", name,
            strcmp(name, "current") == 0 ? "replisim's own implementation, not Arc"
                                         : "a model of Arc");
    }
}

bool report_remarks_next(const struct report_remarks *remarks, bool is_first, size_t *index,
                         char text_out[REPORT_REMARK_BYTES])
{
    while (!is_first && *index < remarks->warning_count && remarks->warnings[*index].is_first) {
        *index += 1;
    }
    if (*index == remarks->warning_count && remarks->has_dropped_warnings && !is_first) {
        (void)snprintf(text_out, REPORT_REMARK_BYTES,
                       "Further warnings are only in the results of the runs.");
        *index += 1;
        return true;
    }
    if (*index >= remarks->warning_count || remarks->warnings[*index].is_first != is_first) {
        return false;
    }
    const struct report_warning *warning = &remarks->warnings[(*index)++];
    size_t used = (size_t)snprintf(text_out, REPORT_REMARK_BYTES, "%.4200s", warning->text);
    if (warning->run_count < remarks->run_count) {
        (void)snprintf(text_out + used, REPORT_REMARK_BYTES - used, " (%.200s%s%zu of %zu runs)",
                       warning->scenario != NULL ? warning->scenario : "",
                       warning->scenario != NULL ? "; " : "", warning->run_count,
                       remarks->run_count);
    }
    return true;
}

void report_remarks_print(const struct report_remarks *remarks, bool is_first, const char *before,
                          FILE *file)
{
    char text[REPORT_REMARK_BYTES];
    for (size_t index = 0; report_remarks_next(remarks, is_first, &index, text);) {
        (void)fprintf(file, "%s%s\n", before, text);
    }
}

void report_remarks_html(const struct report_remarks *remarks, bool is_first, FILE *page)
{
    char text[REPORT_REMARK_BYTES];
    for (size_t index = 0; report_remarks_next(remarks, is_first, &index, text);) {
        report_element(is_first ? "<p class=\"answer warn\">"
                                : "<p><span class=\"warn\">Warning:</span> ",
                       text, "</p>\n", page);
    }
}

void report_remarks_html_release(const struct report_remarks *remarks, FILE *page)
{
    char text[REPORT_REMARK_BYTES];
    report_remarks_release(remarks, text);
    report_element("<p class=\"soft\">release ", text, "</p>\n", page);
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
