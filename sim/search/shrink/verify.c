/* Checks that the shrunk scenario file still fails, in a process that shares no state with the search. */
#include <inttypes.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/builder.h"
#include "sim/base/json_value.h"
#include "sim/base/process/spawn.h"
#include "sim/base/process/temporary.h"
#include "sim/script/script.h"
#include "sim/search/shrink/trial.h"

static bool violation_matches_failure(json_t *violation, const json_t *failure)
{
    return !json_is_true(json_object_get(violation, "tolerated")) &&
           shrink_is_target(failure, sim_json_get_text(violation, "property"),
                            sim_json_get_text(violation, "place"), violation);
}

bool shrink_fails_alone(const char *path, uint64_t seed, const json_t *failure)
{
    FILE *output = tmpfile();
    if (output == NULL) {
        return false;
    }
    char seed_text[32];
    (void)snprintf(seed_text, sizeof seed_text, "%" PRIu64, seed);
    const char *arguments[] = {"replisim", "run", "--seed", seed_text, "--json", "--", path, NULL};
    int status = process_run(&(struct process_spec){.program = "/proc/self/exe",
                                                    .arguments = arguments,
                                                    .output = fileno(output),
                                                    .errors = PROCESS_DISCARD});
    rewind(output);
    json_t *result = json_loadf(output, JSON_DECODE_INT_AS_REAL | JSON_DISABLE_EOF_CHECK, NULL);
    const json_t *violations = json_object_get(result, "violations");
    bool has_violation = false;
    for (size_t index = 0; index < json_array_size(violations); index += 1) {
        has_violation |= violation_matches_failure(json_array_get(violations, index), failure);
    }
    json_decref(result);
    (void)fclose(output);
    const int crash_signal = (int)sim_json_get_count(failure, "signal");
    if (crash_signal != 0) {
        return WIFSIGNALED(status) && WTERMSIG(status) == crash_signal;
    }
    int exit_code = status >= 0 && WIFEXITED(status) ? WEXITSTATUS(status) : SCRIPT_END_PASS;
    return json_is_true(json_object_get(failure, "is_crash"))
               ? exit_code >= SCRIPT_END_BROKEN
               : exit_code == SCRIPT_END_FAIL && has_violation;
}

bool shrink_text_fails_alone(const char *text, uint64_t seed, const json_t *failure)
{
    char *path = sim_format("%s/replisim-small-XXXXXX", process_temporary_root());
    const int file = process_temporary_file(path);
    const bool is_alike = file >= 0 && write(file, text, strlen(text)) == (ssize_t)strlen(text) &&
                          shrink_fails_alone(path, seed, failure);
    if (file >= 0) {
        (void)close(file);
        process_temporary_remove(path);
    }
    free(path);
    return is_alike;
}
