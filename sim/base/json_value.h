/* Values of a run as JSON, which takes neither every byte nor every number. Each is the caller's; NULL: no memory. */
#ifndef REPLISIM_SIM_BASE_JSON_VALUE_H
#define REPLISIM_SIM_BASE_JSON_VALUE_H

#include <jansson.h>
#include <stdint.h>

/* Printable, as in sim/base/printable.h; NULL becomes null. */
json_t *sim_json_text(const char *text);
/* Jansson's integers are signed: above them it is the largest. */
json_t *sim_json_count(uint64_t count);
/* Infinity and NaN become null. */
json_t *sim_json_real(double value);

#endif
