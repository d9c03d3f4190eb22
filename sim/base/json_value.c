#include "sim/base/json_value.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/base/printable.h"

static void *malloc_or_exit(size_t size_bytes)
{
    return sim_must(malloc(size_bytes));
}

void sim_json_set_allocator(void)
{
    json_set_alloc_funcs(malloc_or_exit, free);
}

json_t *sim_json_text(const char *text)
{
    json_t *value = text == NULL ? json_null() : json_string(text);
    if (value == NULL) { /* The text is not valid UTF-8. */
        char *printable = sim_printable_copy(text);
        value = json_string(printable);
        free(printable);
    }
    return sim_must(value);
}

json_t *sim_json_count(uint64_t count)
{
    return json_integer(count > INT64_MAX ? INT64_MAX : (json_int_t)count);
}

json_t *sim_json_seed(uint64_t seed)
{
    return seed > INT64_MAX ? json_sprintf("%" PRIu64, seed) : json_integer((json_int_t)seed);
}

json_t *sim_json_real(double value)
{
    return isfinite(value) ? json_real(value) : json_null();
}

json_t *sim_json_set(json_t *object, const struct sim_json_member *members)
{
    for (; members->key != NULL; members++) {
        json_object_set_new(object, members->key, members->value);
    }
    return object;
}

const char *sim_json_get_text(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

uint64_t sim_json_get_count(const json_t *object, const char *key)
{
    const json_int_t count = json_integer_value(json_object_get(object, key));
    return count < 0 ? 0 : (uint64_t)count;
}
