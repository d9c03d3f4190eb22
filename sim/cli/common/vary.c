#include "sim/cli/common/vary.h"

#include <string.h>

#include "protocol/base/nearest.h"
#include "sim/script/script.h"
#include "sim/tools/search/sweep/plan.h"

#define COMBINATIONS_MAX 100

/* Returns an object with the keys that --set takes without a section. Returns NULL after printing an error. */
static json_t *read_parameters(const struct path_list *scenarios)
{
    json_t *all =
        json_pack("{sn sn sn sn sn}", "release", "shortcuts", "closing", "fault_at", "judge");
    for (size_t index = 0; all != NULL && index < scenarios->count; index++) {
        struct script_about about;
        if (script_read_about(scenarios->items[index], &about) == 0) {
            json_object_update_new(all, json_loads(about.params_json, 0, NULL));
        } else {
            cli_error("%s", about.error);
            json_decref(all);
            all = NULL;
        }
        script_about_clear(&about);
    }
    if (json_is_true(
            json_object_get(all, "check_load"))) { /* The other load options are parameters too. */
        json_object_update_missing_new(
            all, json_pack("{sn sn sn sn}", "writes", "data", "ingest", "file-size"));
    }
    return all;
}

static void refuse_unknown_key(const char *key, json_t *parameters)
{
    struct rp_nearest nearest;
    struct sim_builder names = {0};
    const char *name;
    const json_t *value;
    rp_nearest_init(&nearest, key);
    json_object_foreach(parameters, name, value)
    {
        rp_nearest_try(&nearest, name);
        sim_builder_format(&names, json_is_null(value) ? "%.0s" : "%s, ", name);
    }
    for (size_t index = 0; index < rp_config_key_count(); index++) {
        rp_nearest_try(&nearest, rp_config_key_at(index)->name);
    }
    cli_refuse("--vary %.100s: is neither a parameter nor a configuration key; %s", key,
               cli_keep(nearest.best != NULL
                            ? sim_format("did you mean '%s'?", nearest.best)
                            : sim_format("you can vary %.500srelease, a key of cluster, network or "
                                         "storage such as network.latency, or one of `replisim "
                                         "list config`",
                                         names.bytes)));
    sim_builder_clear(&names);
}

static bool has_prefix(const char *key, const char *prefix)
{
    return strncmp(key, prefix, strlen(prefix)) == 0;
}

/* Returns the text that precedes the key in a set, or NULL after printing an error. */
static const char *find_prefix(const char *key, json_t *parameters)
{
    const bool is_of_cluster = has_prefix(key, "cluster.");
    const struct rp_view name = rp_view_text(is_of_cluster ? key + strlen("cluster.") : key);
    if (cli_is_secret_key(rp_view_text(key))) {
        cli_refuse("--vary %s: " CLI_SECRET_REFUSAL, key);
        return NULL;
    }
    /* The section `cluster` has its own key `seeds`, which replaces that of the configuration. */
    if (json_object_get(parameters, key) != NULL || strcmp(key, "cluster.seeds") == 0) {
        return "";
    }
    if (rp_config_key_find(name) != NULL) {
        return SCRIPT_SET_CONFIG;
    }
    if (is_of_cluster || has_prefix(key, "network.") || has_prefix(key, "storage.")) {
        return "";
    }
    refuse_unknown_key(key, parameters);
    return NULL;
}

/* Appends a set for each value of the list. Returns false after printing an error. */
static bool split_values(const char *prefix, const char *key, const char *list, json_t *sets)
{
    for (const char *at = list; at != NULL;) {
        const char *value = at + strspn(at, " "), *comma = strchr(value, ',');
        int length = (int)strcspn(value, ",");
        while (length > 0 && value[length - 1] == ' ') {
            length -= 1;
        }
        if (length == 0) {
            return cli_refuse("--vary %s: a value is empty", key);
        }
        const char *set = cli_keep(sim_format("%s%s=%.*s", prefix, key, length, value));
        for (size_t index = 0; index < json_array_size(sets); index++) {
            if (strcmp(json_string_value(json_array_get(sets, index)), set) == 0) {
                return cli_refuse("--vary %s: the value %.*s is listed twice", key, length, value);
            }
        }
        if (json_array_append_new(sets, json_string(set)) != 0) {
            return cli_refuse("--vary %s: a value is not valid UTF-8", key);
        }
        at = comma != NULL ? comma + 1 : NULL;
    }
    return json_array_size(sets) > 1 ||
           cli_refuse("--vary %s: needs two or more values, separated by commas; for one, use %s",
                      key, prefix[0] == '\0' ? "--set" : "--config");
}

/* Appends the sets of one option to `values`. Returns false after printing an error. */
static bool read_option(const char *option, json_t *parameters, struct cli_sets *sets,
                        json_t *values)
{
    if (!cli_is_pair(option)) {
        return cli_refuse("--vary %.100s: expected KEY=A,B,C, as in --vary cluster.readers=2,4,8",
                          option);
    }
    const char *list = strchr(option, '=') + 1;
    const char *key = cli_keep(sim_format("%.*s", (int)(list - 1 - option), option));
    const char *prefix = find_prefix(key, parameters);
    return prefix != NULL && split_values(prefix, key, list, values) &&
           cli_sets_vary(sets, key, values);
}

static bool check_size(const struct cli_words *options)
{
    size_t count = 1;
    if (options->count > SWEEP_VARIED_MAX) {
        return cli_refuse("--vary can be given at most twice; set the other keys with --set");
    }
    for (size_t index = 0; index < options->count; index++) {
        size_t value_count = 1;
        for (const char *at = options->items[index]; *at != '\0'; at++) {
            value_count += *at == ',';
        }
        count *= value_count;
    }
    return count <= COMBINATIONS_MAX ||
           cli_refuse("--vary: %zu combinations are too many; the limit is %d", count,
                      COMBINATIONS_MAX);
}

/* Returns each combination extended by each value. Releases both arguments. */
static json_t *multiply(json_t *combinations, json_t *values)
{
    json_t *product = json_array();
    for (size_t row = 0; row < json_array_size(combinations); row++) {
        for (size_t column = 0; column < json_array_size(values); column++) {
            json_t *sets = json_array();
            json_array_extend(sets, json_array_get(combinations, row));
            json_array_append(sets, json_array_get(values, column));
            json_array_append_new(product, sets);
        }
    }
    json_decref(combinations);
    json_decref(values);
    return product;
}

json_t *cli_vary_combine(const struct cli_words *options, const struct path_list *scenarios,
                         struct cli_sets *sets)
{
    json_t *combinations = json_pack("[n]");
    json_t *parameters =
        options->count > 0 && check_size(options) ? read_parameters(scenarios) : NULL;
    bool is_valid = options->count == 0 || parameters != NULL;
    for (size_t index = 0; is_valid && index < options->count; index++) {
        json_t *values = json_array();
        is_valid = read_option(options->items[index], parameters, sets, values);
        combinations = multiply(combinations, values);
    }
    json_decref(parameters);
    if (!is_valid) {
        json_decref(combinations);
    }
    return is_valid ? combinations : NULL;
}
