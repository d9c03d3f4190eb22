/* The arguments that reproduce a run: the member `arguments` of its result, from which `repeat` is printed.
 *
 *     {"command": "run", "path": "a b.lua", "options": [["--seed", "1"], ["--no-loss"]],
 *      "text": "'a b.lua' --seed 1 --no-loss"}
 *
 * `text` is the path and the options, quoted for a POSIX shell. Strings may hold any bytes but zero. The caller owns
 * whatever these functions return. */
#ifndef REPLISIM_SIM_BASE_ARGUMENTS_H
#define REPLISIM_SIM_BASE_ARGUMENTS_H

#include <jansson.h>

#include "sim/base/builder.h"

/* Appends a word, quoted for a POSIX shell if it needs that. */
void sim_shell_quote(struct sim_builder *text, struct rp_view word);

json_t *sim_arguments_new(const char *command, const char *path);
/* Appends an option. `value` is NULL for an option that takes none. */
void sim_arguments_add(json_t *arguments, const char *option, const char *value);
/* Returns the whole command line, "replisim run ...". */
char *sim_arguments_line(const json_t *arguments);
/* Returns the same as borrowed words for exec, ending with "--", the path and NULL. The caller frees the array. */
const char **sim_arguments_words(const char *program, const json_t *arguments);
/* Sets the members `repeat` and `arguments` of a result. Bytes that JSON cannot hold are escaped. */
void sim_arguments_store(const json_t *arguments, json_t *result);

/* Returns the arguments of a stored result, or NULL if it names no command. If the member is absent or malformed,
 * they are recovered from `repeat`. */
json_t *sim_arguments_of(const json_t *result);
/* Parses the command line `repeat` into arguments, since results of earlier replisim versions store only that line.
 * No other code parses it. Returns NULL if the line is not a replisim command. Omits `path` and `options` if a shell
 * would do more with the line than remove quotes. */
json_t *sim_arguments_parse(const char *repeat);
/* Returns true for an option without a value that defines a simulated run. */
bool sim_arguments_is_flag(const char *name);

#endif
