#include "sim/import/job.h"

#include <stdlib.h>

#include "sim/base/builder.h"

void import_job_init(struct import_job *job, const struct import_options *options,
                     struct import_result *result)
{
    *result = (struct import_result){.scenario = NULL};
    *job = (struct import_job){.options = options, .result = result};
    rp_arena_init(&job->arena, sim_libc_alloc());
    rp_table_init(&job->names, sim_libc_alloc());
}

void import_job_clear(struct import_job *job)
{
    rp_table_clear(&job->names);
    rp_arena_clear(&job->arena);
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

bool import_fail_too_large(struct import_job *job, struct import_place place)
{
    return import_fail(job, place,
                       "too many objects: what is needed of them takes more than %zu MiB; ask "
                       "kubectl for one namespace",
                       IMPORT_KEPT_BYTES_MAX >> 20);
}

bool import_check_memory(struct import_job *job, struct import_place place)
{
    return job->kept_bytes <= IMPORT_KEPT_BYTES_MAX || import_fail_too_large(job, place);
}

/* ---- Memory ---------------------------------------------------------------------------------- */

void *import_copy(struct import_job *job, const void *bytes, size_t size_bytes)
{
    job->kept_bytes += size_bytes;
    return memcpy(sim_must(rp_arena_allocate(&job->arena, size_bytes)), bytes, size_bytes);
}

char *import_format(struct import_job *job, const char *format, ...)
{
    struct sim_builder text = {NULL, 0, 0};
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(&text, format, arguments);
    va_end(arguments);
    char *copy = import_copy(job, text.bytes, text.length_bytes + 1);
    sim_builder_clear(&text);
    return copy;
}

void import_escape(const char *text, char escaped_out[IMPORT_ESCAPED_BYTES])
{
    const struct rp_view view = rp_view_make(text, strnlen(text, IMPORT_NAME_BYTES_MAX));
    escaped_out[sim_printable(view, escaped_out)] = '\0';
    for (char *at = escaped_out; (at = strpbrk(at, "\t\n\r")) != NULL;) {
        *at = ' ';
    }
}

const char *import_name(struct import_job *job, const char *text)
{
    char escaped[IMPORT_ESCAPED_BYTES];
    import_escape(text, escaped);
    char *name = rp_table_get(&job->names, rp_view_text(escaped));
    if (name == NULL) {
        name = import_copy(job, escaped, strlen(escaped) + 1);
        sim_table_put(&job->names, rp_view_text(name), name);
        job->kept_bytes += IMPORT_TABLE_PAIR_BYTES;
    }
    return name;
}
