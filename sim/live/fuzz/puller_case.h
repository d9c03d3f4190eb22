/* The cases of `fuzz --listen`, as steps of text (docs/fuzzing.md):
 *
 *   "file 20000"          begins a case, whose file has this size
 *   "answer reset"        begins the answer to the next fetch, which ends in this way
 *   "omitted_bytes 500"   sets a member of that answer (struct listen_answer)
 *
 * Any step may be left out, so that a case can be reduced step by step. */
#ifndef REPLISIM_SIM_LIVE_FUZZ_PULLER_CASE_H
#define REPLISIM_SIM_LIVE_FUZZ_PULLER_CASE_H

#include <jansson.h>

#include "sim/live/conform/listen.h"

/* Returns the steps of a random case, which the caller owns. A slow case keeps the node waiting until one of its
 * timeouts expires. Slow cases are numbered separately. */
json_t *puller_case_generate(uint64_t seed, uint64_t number, bool is_slow);

/* Splits steps before each that begins with `word`. Returns an array of arrays, which the caller owns. */
json_t *puller_case_split(const json_t *steps, const char *word);

/* Converts the steps of one case. The result borrows from them. Returns NULL, or why the step with the index
 * `index_out` is invalid. */
const char *puller_case_parse(const json_t *steps, struct listen_case *test_out, size_t *index_out);

#endif
