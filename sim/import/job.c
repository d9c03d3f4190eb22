#include "sim/import/job.h"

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

bool import_check_memory(struct import_job *job, struct import_file_location place)
{
    return job->kept_bytes > IMPORT_MEMORY_BYTES ? import_fail(job, place, IMPORT_MEMORY_ADVICE)
                                                 : !import_has_failed(job);
}
