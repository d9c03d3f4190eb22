/* The module "replisim.tables": a copy of the program's tables, from which a scenario can draw calls, faults, keys and
 * limits without naming them (docs/reference/simulation.md). Apart from `parse`, it holds only data. */
#include "fault/catalog.h"
#include "protocol/base/quantity.h"
#include "protocol/release_description.h"
#include "sim/base/lua/host.h"
#include "sim/base/release_facts.h"
#include "sim/result/decision.h"
#include "sim/script/api.h"
#include "sim/script/values/script_fields.h"

static json_t *default_json(const struct rp_config_key *key)
{
    double number = 0;
    if (key->kind == RP_CONFIG_TEXT) {
        return json_string(key->default_text);
    }
    if (key->kind == RP_CONFIG_BOOL) {
        return json_boolean(strcmp(key->default_text, "true") == 0);
    }
    sim_must_succeed(rp_quantity_number(rp_view_text(key->default_text), &number));
    return key->kind == RP_CONFIG_NUMBER ? json_real(number) : json_integer((json_int_t)number);
}

/* Returns values that the key accepts, in ascending order. Zero stands for the default, or switches something off. */
static json_t *integer_edges(json_int_t usual, json_int_t max)
{
    const json_int_t candidates[] = {0, 1, 2, usual / 10, usual * 10, max};
    json_t *edges = json_array();
    json_int_t last = -1;
    for (size_t row = 0; row < sizeof candidates / sizeof candidates[0]; row += 1) {
        if (candidates[row] > last && (max == 0 || candidates[row] <= max)) {
            last = candidates[row];
            json_array_append_new(edges, json_integer(last));
        }
    }
    return edges;
}

static json_t *edges_json(size_t index, json_t *usual)
{
    const struct rp_config_key *key = rp_config_key_at(index);
    switch (key->kind) {
    case RP_CONFIG_BOOL: return json_pack("[bb]", false, true);
    case RP_CONFIG_NUMBER: return json_pack("[fff]", 0.000001, 0.5, 0.999999);
    case RP_CONFIG_INTEGER:
        return integer_edges(json_integer_value(usual), (json_int_t)rp_config_key_max(index));
    default:
        return strcmp(key->name, "reconciliation.schedule") == 0
                   ? json_pack("[ss]", "", "* * * * *")
                   : json_array();
    }
}

static json_t *config_key_json(size_t index)
{
    static const char *const types[] = {"boolean", "integer", "number", "string"};
    const struct rp_config_key *key = rp_config_key_at(index);
    json_t *usual = default_json(key), *releases = json_array();
    RP_FOR_EACH_RELEASE (release) {
        if (!rp_release_key_use(release, key->name).is_ignored) {
            json_array_append_new(releases, json_string(rp_release_name(release)));
        }
    }
    return json_pack("{ss ss ss so so so sb sb sb}", "name", key->name, "type", types[key->kind],
                     "unit", key->unit, "default", usual, "edges", edges_json(index, usual),
                     "releases", releases, "settable", script_config_key_refusal(key->name) == NULL,
                     "per_node", rp_config_is_of_one_node(rp_view_text(key->name)), "for_clients",
                     rp_config_is_of_ingest(index));
}

#define APPEND_LIMIT(member, usual, min, about)                                                    \
    json_array_append_new(limits, json_pack("{ss si si ss}", "name", #member, "default",           \
                                            (int)(usual), "min", (min), "about", (about)));

/* Adds the list `key` to `tables`. `item` is an expression in `row`. */
#define ADD_LIST(tables, key, count, item)                                                         \
    do {                                                                                           \
        json_t *list = json_array();                                                               \
        for (unsigned row = 0; row < (count); row += 1) {                                          \
            json_array_append_new(list, (item));                                                   \
        }                                                                                          \
        json_object_set_new((tables), (key), list);                                                \
    } while (0)

static int release_document(lua_State *lua)
{
    json_decref(*(json_t **)lua_touserdata(lua, 1));
    return 0;
}

/* parse(kind, value, name) returns a quantity as a number of bytes, seconds, or bytes or events a second. */
static int parse_quantity(lua_State *lua)
{
    enum { SIZE, DURATION, RATE, FREQUENCY };
    static const char *const kinds[] = {"size", "duration", "rate", "frequency", NULL};
    const size_t kind = script_take_word(lua, 1, "parse: kind", kinds);
    const char *what = luaL_optstring(lua, 3, "parse: value");
    if (kind == RATE) {
        lua_pushnumber(lua, (double)script_take_rate(lua, 2, what));
    } else if (kind == FREQUENCY) {
        lua_pushnumber(lua, 1e9 / (double)script_take_frequency(lua, 2, what));
    } else {
        const struct sim_range range = kind == SIZE ? script_take_size_range(lua, 2, what)
                                                    : script_take_duration_range(lua, 2, what);
        lua_pushnumber(lua, ((double)range.low + (double)range.high) / (kind == SIZE ? 2 : 2e9));
    }
    return 1;
}

static json_t *lists_json(void)
{
    json_t *tables = script_api_json();
    ADD_LIST(tables, "config", rp_config_key_count(), config_key_json(row));
    ADD_LIST(tables, "faults", fault_catalog_count(), json_string(fault_catalog_at(row)->name));
    ADD_LIST(tables, "nemesis", SIM_TROUBLE_COUNT, json_string(sim_trouble_name(row)));
    json_t *names = json_array();
    RP_FOR_EACH_RELEASE (release) {
        json_array_append_new(names, json_string(rp_release_name(release)));
    }
    json_object_set_new(tables, "releases", names);
    ADD_LIST(tables, "properties", SIM_PROPERTY_COUNT, json_string(sim_property_name(row)));
    json_t *limits = json_array();
    RP_SIZE_LIMIT_TABLE(APPEND_LIMIT)
    json_object_set_new(tables, "limits", limits);
    limits = json_array();
    RP_TIME_LIMIT_TABLE(APPEND_LIMIT)
    json_object_set_new(tables, "time_limits", limits);
    return tables;
}

int script_push_tables(lua_State *lua)
{
    const bool has_lists = strcmp(luaL_optstring(lua, 1, ""), SCRIPT_FACTS_MODULE) != 0;
    /* Lua owns the document, since the sandbox may run out of memory while it is copied. */
    json_t **owner = script_push_block(lua, sizeof(json_t *), release_document);
    json_t *tables = *owner = has_lists ? lists_json() : json_object();
    json_object_set_new(tables, "release_facts", sim_release_facts());
    sim_lua_push_json(lua, tables);
    lua_pushcfunction(lua, parse_quantity);
    lua_setfield(lua, -2, "parse");
    return 1;
}
