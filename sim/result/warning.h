/* Warnings: what the reader of a verdict must know about the run, such as an assumption that it rests on.
 * A warning changes neither the verdict nor the fingerprint. */
#ifndef REPLISIM_SIM_RESULT_WARNING_H
#define REPLISIM_SIM_RESULT_WARNING_H

#include <stddef.h>

#define SIM_WARNING_COUNT_MAX 32
#define SIM_WARNING_BYTES_MAX 1000

/* A zeroed struct is an empty list. */
struct sim_warnings {
    char *texts[SIM_WARNING_COUNT_MAX + 1]; /* owned; printable, one line each */
    size_t count;
    size_t first_count; /* how many leading warnings are printed before the rest of the verdict */
    struct json_t
        *parts; /* owned; [before, name, after] by the text of each named warning, or NULL */
};

/* Returns the text as a warning stores it, which the caller frees. Line breaks become spaces, so that a long string in a
 * scenario reads as one sentence. */
char *sim_warning_copy(const char *text);
/* Adds a copy of the text, truncated to SIM_WARNING_BYTES_MAX, unless it is a duplicate. If the list is full, a warning
 * with `is_first` replaces the last warning, and an extra entry says that warnings were dropped. */
void sim_warnings_add(struct sim_warnings *warnings, const char *text, bool is_first);
/* Adds a warning that consists of three parts. Summaries fold the warnings that differ only in `name`. */
void sim_warnings_add_named(struct sim_warnings *warnings, const char *before, const char *name,
                            const char *after, bool is_first);
/* Adds a warning in front of the others that are not `is_first`. Returns a copy of the stored text, which the caller
 * frees. */
char *sim_warnings_add_leading(struct sim_warnings *warnings, const char *text);
void sim_warnings_clear(struct sim_warnings *warnings);

#endif
