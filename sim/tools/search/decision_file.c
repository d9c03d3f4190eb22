/* What a file says is checked before a run sees it: whatever passes here may be carried out. */
#include "sim/tools/search/decision_file.h"

#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/error.h"
#include "sim/base/failure.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"

#define FILE_BYTES_MAX ((size_t)1 << 30)
#define TIME_MAX_NS    (INT64_C(100) * 365 * 86400 * INT64_C(1000000000))
#define TIME_MAX_MS    (TIME_MAX_NS / (int64_t)RP_NS_PER_MS)
#define SIZE_MAX_B     (INT64_C(1) << 50)
#define NODES_MAX      2000
#define NODE_TEXT_MAX  200

/* Only the first error is kept, so the readers below go on after one. They return values within their bounds. */
struct reading {
    const char *path;
    size_t row;
    struct sim_builder *error;
    bool has_failed;
};

/* Records an error about `key` unless `is_valid`. Returns `is_valid`. */
__attribute__((format(printf, 4, 5))) static bool require(struct reading *reading, bool is_valid,
                                                          const char *key, const char *format, ...)
{
    if (!is_valid && !reading->has_failed) {
        va_list arguments;
        sim_builder_format(reading->error, "%s: decisions[%zu]%s%s: ", reading->path, reading->row,
                           key[0] == '\0' ? "" : ".", key);
        va_start(arguments, format);
        sim_builder_vformat(reading->error, format, arguments);
        va_end(arguments);
        reading->has_failed = true;
    }
    return is_valid;
}

/* Returns `low` for a number that is absent or invalid. */
static int64_t take_number(struct reading *reading, const json_t *object, const char *key,
                           int64_t low, int64_t high)
{
    const json_t *value = json_object_get(object, key);
    const double number = json_number_value(value);
    const bool is_valid = json_is_number(value) && number >= (double)low &&
                          number <= (double)high && number == (double)(int64_t)number;
    require(reading, is_valid || value == NULL, key,
            "is not a whole number from %" PRId64 " to %" PRId64, low, high);
    return is_valid ? (int64_t)number : low;
}

static bool take_kind(struct reading *reading, const json_t *object, struct sim_decision *decision)
{
    const char *name = sim_json_get_text(object, "kind"),
               *variant = sim_json_get_text(object, "variant");
    if (!sim_trouble_parse(rp_view_text(name), &decision->kind)) {
        return require(reading, false, "kind", "unknown kind; see replisim describe nemesis");
    }
    for (uint32_t row = 0; row < sim_variant_count(decision->kind); row += 1) {
        if (strcmp(sim_variant_at(decision->kind, row)->name, variant) == 0) {
            decision->variant = row;
            return true;
        }
    }
    return require(reading, false, "variant",
                   "%s has no such variant; see replisim describe nemesis", name);
}

/* What a number may be, by the unit that its name ends in. */
static void bounds_of(const char *name, int64_t *low_out, int64_t *high_out)
{
    size_t length = strlen(name);
    bool is_clock = strcmp(name, "skew_ms") == 0 || strcmp(name, "jump_ms") == 0;
    *low_out = 0;
    *high_out = SIZE_MAX_B;
    if (strcmp(name, "per_1024") == 0) {
        *high_out = 1024;
    } else if (strcmp(name, "drift_ppm") == 0) {
        *low_out = -500000;
        *high_out = 500000;
    } else if (length > 3 && strcmp(name + length - 3, "_ms") == 0) {
        *low_out = is_clock ? -TIME_MAX_MS : 0;
        *high_out = TIME_MAX_MS;
    } else if (strcmp(name, "after_bytes") == 0) {
        *low_out = -1; /* from the beginning */
    } else if (strcmp(name, "free_bytes") != 0) {
        *low_out = 1;
    }
}

static void take_values(struct reading *reading, const json_t *values,
                        struct sim_decision *decision)
{
    const char *const *names = sim_variant_at(decision->kind, decision->variant)->values;
    require(reading, values == NULL || json_is_object(values), "values", "is not an object");
    for (size_t i = 0; i < SIM_DECISION_VALUE_MAX && names[i] != NULL; i += 1) {
        int64_t low = 0, high = 0;
        bounds_of(names[i], &low, &high);
        require(reading,
                strcmp(names[i], "after_bytes") == 0 || json_object_get(values, names[i]) != NULL,
                "values", "%s is missing", names[i]);
        decision->values[i] = take_number(reading, values, names[i], low, high);
    }
}

/* How many nodes a decision names, at least and at most. */
static const uint32_t node_bounds[][2] = {
    [SIM_TARGET_NODE] = {1, 1}, [SIM_TARGET_PAIR] = {2, 2}, [SIM_TARGET_SIDES] = {2, NODES_MAX},
    [SIM_TARGET_ENDS] = {0, 2}, [SIM_TARGET_ALL] = {0, 0},
};

static void take_nodes(struct reading *reading, const json_t *object, struct sim_decision *decision)
{
    const json_t *nodes = json_object_get(object, "nodes");
    const uint32_t *bounds =
        node_bounds[sim_variant_at(decision->kind, decision->variant)->targets];
    const size_t count = json_array_size(nodes);
    require(reading,
            (nodes == NULL || json_is_array(nodes)) && count >= bounds[0] && count <= bounds[1],
            "nodes", "is not a list of %" PRIu32 " to %" PRIu32 " names", bounds[0], bounds[1]);
    for (size_t row = 0; row < count && !reading->has_failed; row += 1) {
        const char *name = json_string_value(json_array_get(nodes, row));
        const bool is_name = name != NULL && name[0] != '\0' && strlen(name) <= NODE_TEXT_MAX;
        require(reading, is_name, "nodes", "item %zu is not a node name", row);
        sim_decision_add_node(decision, rp_view_text(is_name ? name : ""));
    }
    const uint32_t left = (uint32_t)take_number(reading, object, "left", 0, decision->node_count);
    const bool is_cut =
        decision->kind == SIM_TROUBLE_PARTITION && decision->variant == SIM_CUT_HALVES;
    require(reading, !is_cut || (left > 0 && left < decision->node_count), "left",
            "one side of the partition is empty");
    decision->left_count = left;
}

/* A decision that was not applied needs only its kind and its time. */
static void take_decision(struct reading *reading, const json_t *object,
                          struct sim_decision *decision)
{
    const json_t *applied = json_object_get(object, "applied");
    require(reading, json_is_object(object), "", "is not an object");
    require(reading, json_object_get(object, "at_ns") != NULL, "at_ns", "is missing");
    require(reading, applied == NULL || json_is_boolean(applied), "applied",
            "is neither true nor false");
    const bool has_kind = take_kind(reading, object, decision);
    decision->index = (uint32_t)reading->row;
    decision->is_applied = !json_is_false(applied);
    decision->source = (uint32_t)take_number(reading, object, "nemesis", 0, UINT32_MAX);
    decision->at_ns = (uint64_t)take_number(reading, object, "at_ns", 0, TIME_MAX_NS);
    decision->duration_ns = (uint64_t)take_number(reading, object, "for_ns", 0, TIME_MAX_NS);
    if (!has_kind || !decision->is_applied) {
        return;
    }
    take_values(reading, json_object_get(object, "values"), decision);
    take_nodes(reading, object, decision);
    if (sim_variant_at(decision->kind, decision->variant)->has_path) {
        require(reading, json_is_string(json_object_get(object, "path")), "path", "is missing");
        decision->path = sim_copy_text(sim_json_get_text(object, "path"));
    }
}

static int order_of_decisions(const void *left_pointer, const void *right_pointer)
{
    const struct sim_decision *left = left_pointer, *right = right_pointer;
    if (left->at_ns != right->at_ns) {
        return left->at_ns < right->at_ns ? -1 : 1;
    }
    return (left->index > right->index) - (left->index < right->index);
}

static bool take_all(struct search_decisions *decisions, const char *path, const json_t *list,
                     struct sim_builder *error_out)
{
    size_t count = json_array_size(list);
    if (!json_is_array(list) || count > SEARCH_DECISIONS_MAX) {
        return sim_fail(error_out, "%s: contains no list of decisions (at most %d)", path,
                        SEARCH_DECISIONS_MAX);
    }
    decisions->rows = sim_calloc(count + 1, sizeof *decisions->rows);
    decisions->count = count;
    struct reading reading = {.path = path, .error = error_out};
    for (; reading.row < count && !reading.has_failed; reading.row += 1) {
        take_decision(&reading, json_array_get(list, reading.row), &decisions->rows[reading.row]);
    }
    qsort(decisions->rows, count, sizeof *decisions->rows, order_of_decisions);
    return !reading.has_failed;
}

bool search_decisions_read(struct search_decisions *decisions, const char *path,
                           struct sim_builder *error_out)
{
    json_error_t error;
    struct sim_text file;
    int status = sim_text_read_any(path, FILE_BYTES_MAX, &file);
    if (status != 0) {
        return sim_fail(error_out, "%s: cannot be read: %s", path,
                        status == RP_ERR_IO ? strerror(errno) : rp_strerror(status));
    }
    /* A seed of a result may lie beyond the signed integers of this reader. Whole milliseconds stay
     * exact in a double for 285,000 years, whole nanoseconds for 104 days. */
    json_t *text = json_loadb(file.bytes, file.length_bytes, JSON_DECODE_INT_AS_REAL, &error);
    sim_text_clear(&file);
    if (text == NULL) {
        return sim_fail(error_out, "%s:%d:%d: %s", path, error.line, error.column, error.text);
    }
    const json_t *list = json_is_object(text) ? json_object_get(text, "decisions") : text;
    bool is_read = take_all(decisions, path, list, error_out);
    json_decref(text);
    return is_read;
}
