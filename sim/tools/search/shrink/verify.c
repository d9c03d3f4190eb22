/* Runs scenario files in processes that share no state with the search: with this program, where the shrunk scenario
 * must fail, and with the program of --passes-with. */
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/arguments.h"
#include "sim/base/builder.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/base/process/spawn.h"
#include "sim/base/process/temporary.h"
#include "sim/script/script.h"
#include "sim/tools/search/shrink/trial.h"

static bool violation_matches_failure(json_t *violation, const json_t *failure)
{
    return !json_is_true(json_object_get(violation, "tolerated")) &&
           shrink_is_target(failure, sim_json_get_text(violation, "property"),
                            sim_json_get_text(violation, "place"), violation);
}

/* Closes the output of `run --json`, and returns its result or NULL. The caller owns it. */
static json_t *take_result(FILE *output)
{
    json_t *result =
        fseek(output, 0, SEEK_SET) == 0
            ? json_loadf(output, JSON_DECODE_INT_AS_REAL | JSON_DISABLE_EOF_CHECK, NULL)
            : NULL;
    (void)fclose(output);
    return result;
}

bool shrink_fails_alone(const struct shrink_request *request, const char *path,
                        const json_t *failure)
{
    FILE *output = tmpfile();
    if (output == NULL) {
        return false;
    }
    json_t *given = shrink_arguments(request, path);
    sim_arguments_add(given, "--json", NULL);
    const char **words = sim_arguments_words("replisim", given);
    char *program = process_own_program();
    int status = process_run(&(struct process_spec){.program = program,
                                                    .arguments = words,
                                                    .output = fileno(output),
                                                    .errors = PROCESS_DISCARD});
    free(program);
    free((void *)words);
    json_decref(given);
    json_t *result = take_result(output);
    const json_t *violations = json_object_get(result, "violations");
    bool has_violation = false;
    for (size_t index = 0; index < json_array_size(violations); index += 1) {
        has_violation |= violation_matches_failure(json_array_get(violations, index), failure);
    }
    json_decref(result);
    const int crash_signal = (int)sim_json_get_count(failure, "signal");
    if (crash_signal != 0) {
        return WIFSIGNALED(status) && WTERMSIG(status) == crash_signal;
    }
    int exit_code = status >= 0 && WIFEXITED(status) ? WEXITSTATUS(status) : SCRIPT_END_PASS;
    return json_is_true(json_object_get(failure, "is_crash"))
               ? exit_code >= SCRIPT_END_BROKEN
               : exit_code == SCRIPT_END_FAIL && has_violation;
}

static bool write_text(const char *path, const char *text)
{
    FILE *file = fopen(path, "w");
    const bool is_written = file != NULL && fputs(text, file) >= 0;
    return file != NULL && fclose(file) == 0 && is_written;
}

bool shrink_text_fails_alone(const struct shrink_request *request, const char *text,
                             const json_t *failure)
{
    char *path = sim_format("%s/replisim-small-XXXXXX", process_temporary_root());
    const int file = process_temporary_file(path);
    const bool is_alike =
        file >= 0 && write_text(path, text) && shrink_fails_alone(request, path, failure);
    if (file >= 0) {
        (void)close(file);
        process_temporary_remove(path);
    }
    free(path);
    return is_alike;
}

char *shrink_run_other_program(const struct shrink_system *system, const char *text)
{
    char *path =
        text != NULL && system->folder != NULL ? sim_format("%s/small.lua", system->folder) : NULL;
    if (text != NULL && (path == NULL || !write_text(path, text))) {
        free(path);
        return sim_copy_text("the scenario cannot be written to a temporary file");
    }
    FILE *output = tmpfile();
    if (output == NULL) {
        free(path);
        return sim_copy_text("its result cannot be written to a temporary file");
    }
    json_t *given = shrink_arguments(system->request, path);
    sim_arguments_add(given, "--json", NULL);
    const char **words = sim_arguments_words(system->request->passes_with, given);
    /* The manifests may be on standard input. */
    const int input = system->request->manifests != NULL ? PROCESS_INHERIT : PROCESS_DISCARD;
    const int status = process_run(&(struct process_spec){.arguments = words,
                                                          .input = input,
                                                          .output = fileno(output),
                                                          .errors = PROCESS_DISCARD,
                                                          .dies_with_parent = true});
    free((void *)words);
    free(path);
    json_decref(given);
    json_t *result = take_result(output);
    const bool has_passed = strcmp(sim_json_get_text(result, "verdict"), "pass") == 0;
    /* Without the bug, a fault may have no effect any more. The failure is gone all the same. */
    const bool is_undecided = strcmp(sim_json_get_text(result, "verdict"), "undecided") == 0;
    json_decref(result);
    if (status < 0 || (WIFEXITED(status) && WEXITSTATUS(status) >= PROCESS_EXIT_SETUP_FAILED &&
                       WEXITSTATUS(status) <= PROCESS_EXIT_EXEC_FAILED)) {
        return sim_copy_text("it cannot be started");
    }
    if (status == 0 && !has_passed) {
        return sim_copy_text("`run --json` prints no result with the verdict \"pass\"");
    }
    return status == 0 || is_undecided ? NULL
           : WIFEXITED(status)         ? sim_format("it exits with code %d", WEXITSTATUS(status))
                                       : sim_format("it is ended by signal %d", WTERMSIG(status));
}
