#include "sim/import/job.h"

#include <stdlib.h>

#include "sim/base/printable.h"

#define NAME_BYTES_MAX     253
#define TABLE_PAIR_BYTES   64 /* estimated memory per hash table entry, including spare capacity */
#define NOTE_COLUMNS       110
#define SUBJECTS_SHOWN_MAX 4

void import_job_begin(struct import_job *job, const struct import_options *options,
                      struct import_result *result)
{
    *result = (struct import_result){.scenario = NULL};
    *job = (struct import_job){.options = options, .result = result, .values = json_array()};
    sim_alloc_scope_init(&job->scope, sim_libc_alloc());
    sim_alloc_watch_init(&job->arrays, &job->scope.alloc);
    rp_arena_init(&job->arena, &job->scope.alloc);
    job->names = import_new_table(job);
    job->notes_by_text = import_new_table(job);
    job->sources = import_own_json(job, json_object());
}

bool import_job_end(struct import_job *job)
{
    json_decref(job->values);
    sim_alloc_scope_clear(&job->scope);
    job->result->scenario = sim_builder_take(&job->scenario);
    job->result->summary = sim_builder_take(&job->summary);
    if (import_has_failed(job)) {
        import_result_clear(job->result);
    }
    return !import_has_failed(job);
}

void import_result_clear(struct import_result *result)
{
    free(result->scenario);
    free(result->summary);
    result->scenario = result->summary = NULL;
}

/* ---- Errors ---------------------------------------------------------------------------------- */

bool import_has_failed(const struct import_job *job)
{
    return job->result->error[0] != '\0';
}

bool import_fail(struct import_job *job, struct import_file_location place, const char *format, ...)
{
    if (import_has_failed(job)) {
        return false;
    }
    char *error = job->result->error;
    int length = place.line == 0
                     ? snprintf(error, IMPORT_ERROR_BYTES, "%.300s: ", place.file)
                     : snprintf(error, IMPORT_ERROR_BYTES, "%.300s:%zu: ", place.file, place.line);
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(error + length, IMPORT_ERROR_BYTES - (size_t)length, format, arguments);
    va_end(arguments);
    return false;
}

bool import_check_memory(struct import_job *job, struct import_file_location place)
{
    if (job->kept_bytes + job->arrays.asked_bytes > (size_t)IMPORT_KEPT_MIB_MAX << 20) {
        return import_fail(job, place,
                           "too many objects: their relevant fields take more than %d MiB; export "
                           "only one namespace",
                           IMPORT_KEPT_MIB_MAX);
    }
    return !import_has_failed(job);
}

/* ---- Memory ---------------------------------------------------------------------------------- */

void *import_allocate(struct import_job *job, size_t size_bytes)
{
    job->kept_bytes += size_bytes;
    return sim_arena_allocate(&job->arena, size_bytes);
}

void import_sort(void *pointers, size_t count, int (*compare)(const void *left, const void *right))
{
    if (count > 1) {
        qsort(pointers, count, sizeof(void *), compare);
    }
}

struct rp_table import_new_table(struct import_job *job)
{
    struct rp_table table;
    rp_table_init(&table, &job->scope.alloc);
    return table;
}

void *import_table_get_or_create(struct import_job *job, struct rp_table *table, struct rp_view key,
                                 size_t size_bytes)
{
    void *record = rp_table_get(table, key);
    if (record == NULL) {
        record = import_allocate(job, size_bytes + key.length_bytes);
        uint8_t *key_copy = (uint8_t *)record + size_bytes;
        sim_table_put(table, rp_view_place(&key_copy, key), record);
    }
    return record;
}

json_t *import_own_json(struct import_job *job, json_t *value)
{
    (void)json_array_append_new(job->values, value);
    return value;
}

/* ---- Texts ----------------------------------------------------------------------------------- */

/* Moves the builder's text into the job. */
static char *move_text_into_job(struct import_job *job, struct sim_builder *builder)
{
    char *text = sim_builder_take(builder);
    char *copy = import_copy_prefix(job, text, strlen(text));
    free(text);
    return copy;
}

char *import_format(struct import_job *job, const char *format, ...)
{
    struct sim_builder builder = {0};
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(&builder, format, arguments);
    va_end(arguments);
    return move_text_into_job(job, &builder);
}

char *import_copy_prefix(struct import_job *job, const void *text, size_t length_bytes)
{
    const size_t length = length_bytes == 0 ? 0 : strnlen(text, length_bytes);
    char *copy = import_allocate(job, length + 1);
    return length == 0 ? copy : memcpy(copy, text, length);
}

const char *import_intern_printable(struct import_job *job, const char *text)
{
    char shown[NAME_BYTES_MAX * SIM_PRINTABLE_GROWTH + 1];
    struct rp_view view = rp_view_make(text, text == NULL ? 0 : strnlen(text, NAME_BYTES_MAX));
    shown[view.length_bytes == 0 ? 0 : sim_printable(view, shown)] = '\0';
    for (char *at = shown; (at = strpbrk(at, "\t\n\r")) != NULL;) {
        *at = ' ';
    }
    char *name = rp_table_get(&job->names, rp_view_text(shown));
    if (name == NULL) {
        name = import_copy_prefix(job, shown, sizeof shown);
        sim_table_put(&job->names, rp_view_text(name), name);
        job->kept_bytes += TABLE_PAIR_BYTES;
    }
    return name;
}

const char *import_join(struct import_job *job, const import_texts *texts, size_t count_max)
{
    struct sim_builder joined = {0};
    for (size_t index = 0; index < texts->count && index < count_max; index += 1) {
        sim_builder_format(&joined, "%s%s", index == 0 ? "" : ", ", texts->items[index]);
    }
    if (texts->count > count_max) {
        sim_builder_format(&joined, " and %zu more", texts->count - count_max);
    }
    return move_text_into_job(job, &joined);
}

const char *import_format_count(struct import_job *job, size_t count, const char *noun)
{
    return import_format(job, "%zu %s%s", count, noun, count == 1 ? "" : "s");
}

void import_append_unique(struct import_job *job, import_texts *texts, const char *text,
                          size_t count_max)
{
    size_t index = 0;
    while (index < texts->count && strcmp(texts->items[index], text) != 0) {
        index += 1;
    }
    if (index == texts->count && index < count_max) {
        *IMPORT_APPEND(job, *texts) = text;
    }
}

/* ---- Notes ----------------------------------------------------------------------------------- */

static struct import_note *add_note(struct import_job *job, enum import_section section,
                                    const char *text, bool is_unique)
{
    const char *key = import_format(job, "%d %s", (int)section, text);
    struct import_note *note =
        is_unique ? rp_table_get(&job->notes_by_text, rp_view_text(key)) : NULL;
    if (note == NULL) {
        note = import_allocate(job, sizeof *note);
        note->text = strchr(key, ' ') + 1;
        *IMPORT_APPEND(job, job->notes[section]) = note;
        sim_table_put(&job->notes_by_text, rp_view_text(key), note);
    }
    return note;
}

void import_note(struct import_job *job, enum import_section section, const char *format, ...)
{
    struct sim_builder text = {0};
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(&text, format, arguments);
    va_end(arguments);
    (void)add_note(job, section, move_text_into_job(job, &text), section <= IMPORT_WARNING);
}

void import_note_with_subject(struct import_job *job, enum import_section section,
                              const char *subject, const char *text)
{
    import_texts *subjects = &add_note(job, section, text, true)->subjects;
    if (subjects->count == 0 || strcmp(subjects->items[subjects->count - 1], subject) != 0) {
        *IMPORT_APPEND(job, *subjects) = subject;
    }
}

const char *import_get_summary_note(struct import_job *job, enum import_section section,
                                    size_t index)
{
    const struct import_note *note = job->notes[section].items[index];
    const char *subjects = import_join(job, &note->subjects, SUBJECTS_SHOWN_MAX);
    return note->subjects.count == 0 ? note->text
                                     : import_format(job, "%s: %s", subjects, note->text);
}

/* Returns the length of as many words as fit on a line, but of at least one. */
static size_t wrapped_line_length(const char *text, size_t columns)
{
    size_t length = strcspn(text, " ");
    while (text[length] != '\0') {
        size_t longer = length + 1 + strcspn(text + length + 1, " ");
        if (longer > columns) {
            break;
        }
        length = longer;
    }
    return length;
}

static void write_note(struct sim_builder *output, const char *margin, const char *note)
{
    size_t own_indent = strspn(note, " ") < 2 ? 0 : 2, indent = 2 + own_indent;
    for (const char *at = note + own_indent; *at != '\0'; indent = 6 + own_indent) {
        size_t length = wrapped_line_length(at, NOTE_COLUMNS - indent);
        sim_builder_format(output, "%s%*s%.*s\n", margin, (int)indent, "", (int)length, at);
        at += length + (at[length] == ' ');
    }
}

void import_write_notes(struct import_job *job, struct sim_builder *output)
{
    static const char *const titles[IMPORT_SECTION_COUNT] = {
        [IMPORT_SEVERE] = "Warnings",
        [IMPORT_WARNING] = "Warnings",
        [IMPORT_SIMULATED] = "Simulated",
        [IMPORT_ASSUMED] = "Assumed",
        [IMPORT_IGNORED] = "Ignored",
        [IMPORT_UNKNOWN] = "Unknown events, which are not replayed",
        [IMPORT_DETAIL] = "Ignored, without effect on the verdict",
    };
    const bool is_comment = output == &job->scenario;
    const char *margin = is_comment ? "-- " : "", *title = "";
    const enum import_section end = job->options->is_verbose ? IMPORT_SECTION_COUNT : IMPORT_DETAIL;
    for (enum import_section section = is_comment ? IMPORT_SIMULATED : IMPORT_SEVERE; section < end;
         section += 1) {
        for (size_t index = 0; index < job->notes[section].count; index += 1) {
            if (strcmp(title, titles[section]) != 0) {
                title = titles[section];
                sim_builder_format(output, "%.2s\n%s%s:\n", margin, margin, title);
            }
            write_note(output, margin, import_get_summary_note(job, section, index));
        }
    }
    if (!is_comment && !job->options->is_verbose && job->notes[IMPORT_DETAIL].count > 0) {
        sim_builder_text(output, "\n--verbose also lists what has no effect on the verdict.\n");
    }
}
