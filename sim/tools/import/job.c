#include "sim/tools/import/job.h"

#include <stdarg.h>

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

bool import_fail_for_memory(struct import_job *job, struct import_file_location place)
{
    return import_fail(
        job, place,
        "too many objects: their relevant fields take more than %zu MiB; export only one namespace",
        job->memory_bytes_max >> 20);
}

bool import_fail_for_helm(struct import_job *job, struct import_file_location place)
{
    return import_fail(job, place,
                       "this is a template of Helm; render the chart first: helm template NAME "
                       "CHART | replisim %s -",
                       job->options->command == NULL ? "import-k8s" : job->options->command);
}

const char *import_events_hint(const struct import_job *job)
{
    return job->options->command == NULL ? "" : " (see replisim import-k8s --help)";
}

bool import_check_memory(struct import_job *job, struct import_file_location place)
{
    return job->kept_bytes > job->memory_bytes_max ? import_fail_for_memory(job, place)
                                                   : !import_has_failed(job);
}
