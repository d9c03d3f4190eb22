#include "sim/tools/search/first_difference.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/arguments.h"
#include "sim/base/builder.h"
#include "sim/base/failure.h"
#include "sim/base/memory.h"
#include "sim/base/process/spawn.h"
#include "sim/base/process/temporary.h"
#include "sim/engine/trace_filter.h"
#include "sim/run/run.h"
#include "sim/script/script.h"

#define CONTEXT_LINES 5

struct search_parting {
    FILE *file; /* owned: the first side */
    struct sim_builder line;
    struct sim_world *world; /* borrowed: of the run that is heard */
    bool is_events_only, is_recording;
    char *first; /* owned: the line read last; NULL: none any more */
    size_t first_capacity;
    json_t *context; /* owned: the lines that both sides had last */
    json_t *sides;   /* owned: the difference, once it is found; null for a side that had ended */
};

struct search_parting *search_parting_of(FILE *trace, bool is_events_only)
{
    struct search_parting *parting = sim_calloc(1, sizeof *parting);
    parting->file = trace;
    parting->context = json_array();
    parting->is_events_only = is_events_only;
    return parting;
}

struct search_parting *search_parting_new(struct sim_builder *error_out)
{
    FILE *file = tmpfile();
    if (file == NULL) {
        sim_fail(error_out, "replisim: cannot create a temporary file to record the run; is the "
                            "temporary folder full?");
        return NULL;
    }
    struct search_parting *parting = search_parting_of(file, false);
    parting->is_recording = true;
    return parting;
}

void search_parting_free(struct search_parting *parting)
{
    if (parting == NULL) {
        return;
    }
    fclose(parting->file);
    sim_builder_clear(&parting->line);
    free(parting->first);
    json_decref(parting->context);
    json_decref(parting->sides);
    free(parting);
}

/* ---- Traces of other runs -------------------------------------------------------------------- */

FILE *search_trace_open(const char *path, struct sim_builder *error_out)
{
    FILE *file = fopen(path, "r");
    char first[64] = "";
    if (file == NULL || (fgets(first, sizeof first, file) == NULL && ferror(file))) {
        sim_fail(error_out, "%s: cannot be read: %s", path, strerror(errno));
    } else if (first[0] != '{') {
        sim_fail(error_out, "%s: not a trace; replisim run FILE.lua --trace %s writes one", path,
                 path);
    } else if (strstr(first, ",\"mark\":\"" SIM_TRACE_LIMITED_MARK "\",") != NULL) {
        sim_fail(error_out, "%s: " SIM_TRACE_LIMITED_ERROR, path);
    } else {
        rewind(file);
        return file;
    }
    if (file != NULL) {
        fclose(file);
    }
    return NULL;
}

/* Explains why a program that ended with this wait status wrote no trace. `errors` is its standard error. */
static void explain_no_trace(const char *program, const char *scenario, int status, int errors,
                             struct sim_builder *error_out)
{
    char line[512] = "";
    const int length = pread(errors, line, sizeof line - 1, 0) > 0 ? (int)strcspn(line, "\n") : 0;
    if (WIFSIGNALED(status)) {
        sim_fail(error_out, "%s: killed by signal %d before it wrote a trace", program,
                 WTERMSIG(status));
    } else if (WEXITSTATUS(status) == PROCESS_EXIT_EXEC_FAILED) {
        sim_fail(error_out, "%s: cannot be run: %.*s", program, length, line);
    } else {
        sim_fail(error_out, "%s run %s: exited with code %d and wrote no trace: %.*s", program,
                 scenario, WEXITSTATUS(status), length, line);
    }
}

FILE *search_trace_of_program(const char *program, const struct script_options *options,
                              const char *timeout, bool *is_broken_out,
                              struct sim_builder *error_out)
{
    char folder[PATH_MAX], path[PATH_MAX + 16];
    (void)snprintf(folder, sizeof folder, "%s/replisim-diff.XXXXXX", process_temporary_root());
    *is_broken_out = !process_temporary_folder(folder);
    if (*is_broken_out) {
        sim_fail(error_out, "%s: cannot create a folder for the other program's trace: %s",
                 process_temporary_root(), strerror(errno));
        return NULL;
    }
    (void)snprintf(path, sizeof path, "%s/errors", folder);
    const int errors = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    (void)snprintf(path, sizeof path, "%s/run.jsonl", folder);
    json_t *run = script_arguments(options);
    if (timeout != NULL) {
        sim_arguments_add(run, "--timeout", timeout);
    }
    sim_arguments_add(run, "--quiet", NULL);
    sim_arguments_add(run, "--trace", path);
    const char **arguments = sim_arguments_words(program, run);
    const struct process_spec spec = {.arguments = arguments,
                                      .output = PROCESS_DISCARD,
                                      .errors = errors,
                                      .prints_exec_error = true};
    const int status = errors < 0 ? -1 : process_run(&spec);
    FILE *trace = NULL;
    if (status < 0) {
        sim_fail(error_out, "%s: cannot be run: %s", program, strerror(errno));
    } else if (access(path, R_OK) != 0) {
        explain_no_trace(program, options->path, status, errors, error_out);
    } else {
        trace = search_trace_open(path, error_out);
    }
    if (errors >= 0) {
        close(errors);
    }
    free((void *)arguments);
    json_decref(run);
    process_temporary_remove(folder); /* An open trace stays readable. */
    return trace;
}

/* ---- Comparing ------------------------------------------------------------------------------- */

/* The kind stands behind the time: ,"name": or ,"note": or ,"mark": */
static bool is_event(const char *line)
{
    const char *comma = strchr(line, ',');
    return comma == NULL || strncmp(comma, ",\"name\":", 8) == 0;
}

/* Older traces have neither the mark `release`, nor `time_s` and the keys that follow it. These are ignored. */
#define STORY_TIME_KEY ",\"time_s\":"

/* Observations that are not in fingerprints are ignored too, since each version may add some. */
static bool is_informative(const char *line)
{
    const char *comma = strchr(line, ',');
    const char *name = comma != NULL && strncmp(comma, ",\"name\":\"", 9) == 0 ? comma + 9 : "";
    const struct rp_view view = rp_view_make(name, strcspn(name, "\""));
    bool is_found = false;
    for (unsigned kind = RP_OBSERVATION_INFORMATIVE_FIRST; kind < RP_OBSERVATION_KIND_COUNT;
         kind++) {
        is_found = is_found || rp_view_is(view, rp_observation_name(kind));
    }
    return is_found;
}

static bool is_compared(const char *line, bool is_events_only)
{
    return is_event(line) ? !is_informative(line)
                          : !is_events_only && strstr(line, ",\"mark\":\"release\",") == NULL;
}

static size_t compared_length(const char *line)
{
    const char *key = strstr(line, STORY_TIME_KEY), *brace = strrchr(line, '}');
    return key != NULL     ? (size_t)(key - line)
           : brace != NULL ? (size_t)(brace - line)
                           : strlen(line);
}

static bool is_same_line(const char *first, const char *second)
{
    return strcmp(first, second) == 0 || (compared_length(first) == compared_length(second) &&
                                          memcmp(first, second, compared_length(first)) == 0);
}

static bool read_line(FILE *file, bool is_events_only, char **line, size_t *capacity)
{
    for (ssize_t length; (length = getline(line, capacity, file)) > 0;) {
        (*line)[length - ((*line)[length - 1] == '\n')] = '\0';
        if (is_compared(*line, is_events_only)) {
            return true;
        }
    }
    return false;
}

/* One line of the second side; NULL: it ended. */
static void compare(struct search_parting *parting, const char *second)
{
    if (parting->sides != NULL) {
        return;
    }
    bool has_first = read_line(parting->file, parting->is_events_only, &parting->first,
                               &parting->first_capacity);
    const char *first = has_first ? parting->first : NULL;
    if (first != NULL && second != NULL && is_same_line(first, second)) {
        json_array_append_new(parting->context, json_string_nocheck(second));
        if (json_array_size(parting->context) > CONTEXT_LINES) {
            json_array_remove(parting->context, 0);
        }
    } else if (first != NULL || second != NULL) {
        parting->sides =
            json_pack("[o?o?]", json_string_nocheck(first), json_string_nocheck(second));
    }
}

static void on_record(void *context, const struct sim_trace_record *record)
{
    struct search_parting *parting = context;
    sim_trace_line_set(&parting->line, record);
    if (parting->is_recording) {
        fwrite(parting->line.bytes, 1, parting->line.length_bytes, parting->file);
        fputc('\n', parting->file);
    } else if (is_compared(parting->line.bytes, parting->is_events_only)) {
        compare(parting, parting->line.bytes);
    }
    if (parting->sides != NULL) {
        sim_world_interrupt(parting->world);
    }
}

void search_parting_attach(struct search_parting *parting, struct sim_world *world)
{
    parting->world = world;
    sim_trace_listen(sim_world_trace(world), &(struct sim_trace_listener){parting, on_record});
}

bool search_parting_detach(struct search_parting *parting, bool is_complete,
                           struct sim_builder *error_out)
{
    sim_trace_unlisten(sim_world_trace(parting->world), parting);
    if (parting->is_recording) {
        if (fflush(parting->file) != 0 || ferror(parting->file)) {
            return sim_fail(
                error_out, "replisim: the run could not be recorded: the temporary folder is full");
        }
        rewind(parting->file);
        parting->is_recording = false;
    } else if (is_complete) {
        compare(parting, NULL);
    }
    return true;
}

bool search_parting_compare_file(struct search_parting *parting, FILE *trace)
{
    char *line = NULL;
    size_t capacity = 0;
    while (parting->sides == NULL && read_line(trace, parting->is_events_only, &line, &capacity)) {
        compare(parting, line);
    }
    compare(parting, NULL);
    free(line);
    return !ferror(trace) && !ferror(parting->file);
}

bool search_parting_is_found(const struct search_parting *parting)
{
    return parting->sides != NULL;
}

json_t *search_parting_json(const struct search_parting *parting, const char *title,
                            const char *first_name, const char *second_name)
{
    return json_pack("{so sO s[oo] sO}", "title", json_string_nocheck(title), "context",
                     parting->context, "names", json_string_nocheck(first_name),
                     json_string_nocheck(second_name), "sides", parting->sides);
}
