#include "sim/import/job.h"

#include <stdarg.h>
#include <stdlib.h>

#include "protocol/base/panic.h"
#include "sim/base/alloc.h"
#include "sim/base/printable.h"

#define NAME_BYTES_MAX     253
#define TABLE_PAIR_BYTES   64 /* with its slots, and room to grow */
#define NOTE_COLUMNS       110
#define SUBJECTS_SHOWN_MAX 4

void import_job_begin(struct import_job *job, const struct import_options *options,
                      struct import_result *result)
{
    *result = (struct import_result){.scenario = NULL};
    *job = (struct import_job){.options = options, .result = result};
    rp_arena_init(&job->arena, sim_libc_alloc());
    rp_table_init(&job->names, sim_libc_alloc());
    rp_table_init(&job->notes_by_text, sim_libc_alloc());
    job->sources = json_object();
    RP_ASSERT(job->sources != NULL);
    job->scenario = open_memstream(&result->scenario, &job->scenario_bytes);
    job->summary = open_memstream(&result->summary, &job->summary_bytes);
    RP_ASSERT(job->scenario != NULL);
    RP_ASSERT(job->summary != NULL);
}

bool import_job_end(struct import_job *job)
{
    RP_ASSERT(fclose(job->scenario) == 0);
    RP_ASSERT(fclose(job->summary) == 0);
    rp_table_clear(&job->names);
    rp_table_clear(&job->notes_by_text);
    json_decref(job->sources);
    rp_arena_clear(&job->arena);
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

bool import_fail(struct import_job *job, struct import_place place, const char *format, ...)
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

bool import_check_memory(struct import_job *job, struct import_place place)
{
    return job->kept_bytes <= (size_t)IMPORT_KEPT_MIB_MAX << 20 ||
           import_fail(job, place,
                       "too many objects: what is needed of them takes more than %d MiB; ask "
                       "kubectl for one namespace",
                       IMPORT_KEPT_MIB_MAX);
}

/* ---- Memory ---------------------------------------------------------------------------------- */

void *import_allocate(struct import_job *job, size_t size_bytes)
{
    void *memory = rp_arena_allocate(&job->arena, size_bytes);
    RP_ASSERT(memory != NULL);
    job->kept_bytes += size_bytes;
    return memset(memory, 0, size_bytes);
}

__attribute__((format(printf, 2, 0))) static char *
format_list(struct import_job *job, const char *format, va_list arguments)
{
    va_list again;
    va_copy(again, arguments);
    int length = vsnprintf(NULL, 0, format, again);
    va_end(again);
    RP_ASSERT(length >= 0);
    char *text = import_allocate(job, (size_t)length + 1);
    (void)vsnprintf(text, (size_t)length + 1, format, arguments);
    return text;
}

char *import_format(struct import_job *job, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    char *text = format_list(job, format, arguments);
    va_end(arguments);
    return text;
}

void import_put(struct rp_table *table, struct rp_view key, void *value)
{
    RP_ASSERT(rp_table_put(table, key, value, NULL) == 0);
}

const char *import_name(struct import_job *job, const char *text)
{
    char shown[NAME_BYTES_MAX * SIM_PRINTABLE_GROWTH + 1];
    struct rp_view view = rp_view_make(text, text == NULL ? 0 : strnlen(text, NAME_BYTES_MAX));
    shown[view.length_bytes == 0 ? 0 : sim_printable(view, shown)] = '\0';
    for (char *at = shown; (at = strpbrk(at, "\t\n\r")) != NULL;) {
        *at = ' ';
    }
    char *name = rp_table_get(&job->names, rp_view_text(shown));
    if (name == NULL) {
        name = import_format(job, "%s", shown);
        import_put(&job->names, rp_view_text(name), name);
        job->kept_bytes += TABLE_PAIR_BYTES;
    }
    return name;
}

void import_append(struct import_job *job, struct import_list *list, void *item)
{
    if (list->count == list->room) {
        list->room = list->room == 0 ? 2 : 2 * list->room;
        void **items = import_allocate(job, list->room * sizeof *items);
        for (size_t index = 0; index < list->count; index += 1) {
            items[index] = list->items[index];
        }
        list->items = items;
    }
    list->items[list->count++] = item;
}

void import_append_text(struct import_job *job, struct import_list *list, const char *text)
{
    import_append(job, list, import_format(job, "%s", text));
}

void import_sort(struct import_list *list, int (*compare)(const void *left, const void *right))
{
    if (list->count > 1) {
        qsort(list->items, list->count, sizeof *list->items, compare);
    }
}

const char *import_join(struct import_job *job, const struct import_list *texts, size_t count_max)
{
    size_t count = texts->count < count_max ? texts->count : count_max, size_bytes = 1;
    for (size_t index = 0; index < count; index += 1) {
        size_bytes += strlen(texts->items[index]) + 2;
    }
    char *joined = import_allocate(job, size_bytes), *end = joined;
    for (size_t index = 0; index < count; index += 1) {
        end = stpcpy(stpcpy(end, index == 0 ? "" : ", "), texts->items[index]);
    }
    return count == texts->count
               ? joined
               : import_format(job, "%s and %zu more", joined, texts->count - count);
}

/* ---- Notes ----------------------------------------------------------------------------------- */

void import_print(FILE *stream, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    RP_ASSERT(vfprintf(stream, format, arguments) >= 0);
    va_end(arguments);
}

struct note {
    struct import_list subjects;
    const char *text;
};

static struct note *add_note(struct import_job *job, enum import_section section, const char *text,
                             bool is_unique)
{
    const char *key = import_format(job, "%d %s", (int)section, text);
    struct note *note = is_unique ? rp_table_get(&job->notes_by_text, rp_view_text(key)) : NULL;
    if (note == NULL) {
        note = import_allocate(job, sizeof *note);
        note->text = strchr(key, ' ') + 1;
        import_append(job, &job->notes[section], note);
        import_put(&job->notes_by_text, rp_view_text(key), note);
    }
    return note;
}

void import_note(struct import_job *job, enum import_section section, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)add_note(job, section, format_list(job, format, arguments), section <= IMPORT_WARNING);
    va_end(arguments);
}

void import_note_about(struct import_job *job, enum import_section section, const char *subject,
                       const char *text)
{
    struct import_list *subjects = &add_note(job, section, text, true)->subjects;
    if (subjects->count == 0 || strcmp(subjects->items[subjects->count - 1], subject) != 0) {
        import_append_text(job, subjects, subject);
    }
}

const char *import_note_text(struct import_job *job, enum import_section section, size_t index)
{
    const struct note *note = job->notes[section].items[index];
    return note->subjects.count == 0
               ? note->text
               : import_format(job, "%s: %s", import_join(job, &note->subjects, SUBJECTS_SHOWN_MAX),
                               note->text);
}

/* Up to the last blank that lets the line fit, or else the first one. */
static size_t line_length(const char *text, size_t columns)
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

static void write_note(FILE *stream, const char *margin, const char *note)
{
    size_t own_indent = strspn(note, " ") < 2 ? 0 : 2, indent = 2 + own_indent;
    for (const char *at = note + own_indent; *at != '\0'; indent = 6 + own_indent) {
        size_t length = line_length(at, NOTE_COLUMNS - indent);
        import_print(stream, "%s%*s%.*s\n", margin, (int)indent, "", (int)length, at);
        at += length + (at[length] == ' ');
    }
}

void import_write_notes(struct import_job *job, FILE *stream)
{
    static const char *const titles[IMPORT_SECTION_COUNT] = {
        [IMPORT_FIRST_WARNING] = "Warnings",
        [IMPORT_WARNING] = "Warnings",
        [IMPORT_SIMULATED] = "Simulated",
        [IMPORT_ASSUMED] = "Assumed",
        [IMPORT_LEFT_OUT] = "Ignored",
        [IMPORT_UNKNOWN] = "Events that replisim does not know, and does not replay",
        [IMPORT_DETAIL] = "Ignored, without effect on the verdict",
    };
    const bool is_comment = stream == job->scenario;
    const char *margin = is_comment ? "-- " : "", *title = "";
    const enum import_section end = job->options->is_verbose ? IMPORT_SECTION_COUNT : IMPORT_DETAIL;
    for (enum import_section section = is_comment ? IMPORT_SIMULATED : IMPORT_FIRST_WARNING;
         section < end; section += 1) {
        const size_t count = job->notes[section].count;
        if (count > 0 && strcmp(title, titles[section]) != 0) {
            title = titles[section];
            import_print(stream, "%.2s\n%s%s:\n", margin, margin, title);
        }
        for (size_t index = 0; index < count; index += 1) {
            write_note(stream, margin, import_note_text(job, section, index));
        }
    }
    if (!is_comment && !job->options->is_verbose && job->notes[IMPORT_DETAIL].count > 0) {
        import_print(stream, "\n--verbose also lists what has no effect on the verdict.\n");
    }
}
