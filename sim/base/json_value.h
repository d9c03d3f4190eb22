/* Converts C values to JSON, which cannot hold every byte or number. The caller owns each result. */
#ifndef REPLISIM_SIM_BASE_JSON_VALUE_H
#define REPLISIM_SIM_BASE_JSON_VALUE_H

#include <jansson.h>
#include <stdint.h>

/* Makes Jansson follow the policy of sim/base/memory.h, so that no JSON call fails for lack of memory. The program
 * calls this once, before it creates any JSON value. */
void sim_json_set_allocator(void);

/* Escapes invalid UTF-8 as sim/base/printable.h describes. NULL becomes null. */
json_t *sim_json_text(const char *text);
/* Clamps the count to INT64_MAX, because Jansson's integers are signed. */
json_t *sim_json_count(uint64_t count);
/* Returns a random seed as a JSON integer, or as a string of digits if it exceeds INT64_MAX. */
json_t *sim_json_seed(uint64_t seed);
/* Returns a JSON number, or JSON null for infinity and NaN. */
json_t *sim_json_real(double value);

struct sim_json_member {
    const char *key;
    json_t *value;
};
/* Adds `members`, an array that ends at a NULL key, to `object`, which takes ownership of their values. Skips NULL
 * values. Returns the object. */
json_t *sim_json_set(json_t *object, const struct sim_json_member *members);

/* These functions read a member of an object. They return "" or 0 if it is missing, of another type or negative. */
const char *sim_json_get_text(const json_t *object, const char *key);
uint64_t sim_json_get_count(const json_t *object, const char *key);

#endif
