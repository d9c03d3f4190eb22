/* Lets tests call the shrinker's Lua modules. */
#ifndef REPLISIM_TESTS_SIM_SEARCH_SHRINK_LUA_H
#define REPLISIM_TESTS_SIM_SEARCH_SHRINK_LUA_H

#include <stdio.h>

/* Runs a chunk of Lua, and returns its result converted by `tostring`, which the caller frees. The chunk sees `text`,
 * its analyzed `tree`, and each module of sim/tools/search/shrink under its own name. A Lua error fails the test. */
char *shrink_evaluate(const char *text, const char *chunk_format, ...)
    __attribute__((format(printf, 2, 3)));
/* Fails the test unless the chunk returns `expected`. */
void shrink_expect(const char *text, const char *chunk, const char *expected);

/* Closes the record of a run and returns its text, which the caller frees. */
char *shrink_take_record(FILE *record);

#endif
