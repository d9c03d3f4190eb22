/* Applies settings such as "--set storage.write=300MiB/s" to the tables `cluster`, `network` and `storage`. They
 * override the scenario, so that the measurements of `replisim calibrate` fit any scenario without an edit. */
#include "sim/script/declare/script_declare.h"

#include "protocol/base/quantity.h"

static const char *const sections[] = {"cluster", "network", "storage"};
#define SECTION_COUNT (sizeof sections / sizeof sections[0])

/* Returns the part of `key` after "SECTION.", or NULL if the key is not in that section. */
static const char *strip_section_prefix(const char *key, const char *section)
{
    size_t length = strlen(section);
    return strncmp(key, section, length) == 0 && key[length] == '.' && key[length + 1] != '\0'
               ? key + length + 1
               : NULL;
}

/* Pushes the table of all stored settings, by their full keys. It does not allocate, since it also runs after errors. */
static bool push_settings(lua_State *lua)
{
    return lua_rawgetp(lua, LUA_REGISTRYINDEX, sections) == LUA_TTABLE;
}

static bool is_list_key(const char *key)
{
    return strcmp(key, "cluster.seeds") == 0 || strcmp(key, "cluster.bootstrap") == 0;
}

/* Returns true for keys whose value stays a string even if it looks like a number or a boolean. */
static bool is_string_valued_key(const char *key)
{
    return strcmp(key, "cluster.name") == 0 || strcmp(key, "cluster.release") == 0 ||
           strip_section_prefix(key, "cluster.releases") != NULL ||
           strip_section_prefix(key, "cluster.zones") != NULL || is_list_key(key);
}

static bool is_boolean_key(const char *key)
{
    return strcmp(key, "cluster.tls") == 0 || strcmp(key, "cluster.license.clustering") == 0;
}

static void push_setting_value(lua_State *lua, const char *key, const char *value)
{
    bool is_true = false;
    if (is_boolean_key(key) && rp_quantity_flag(rp_view_text(value), &is_true) == 0) {
        lua_pushboolean(lua, is_true);
    } else if (is_string_valued_key(key) || lua_stringtonumber(lua, value) == 0) {
        lua_pushstring(lua, value);
    }
}

bool script_keep_section_key(lua_State *lua, const char *key, const char *value)
{
    size_t section = 0;
    while (section < SECTION_COUNT && strip_section_prefix(key, sections[section]) == NULL) {
        section += 1;
    }
    if (section == SECTION_COUNT) {
        return false;
    }
    if (!push_settings(lua)) {
        lua_newtable(lua);
        lua_copy(lua, -1, -2);
        lua_rawsetp(lua, LUA_REGISTRYINDEX, sections);
    }
    push_setting_value(lua, key, value);
    lua_setfield(lua, -2, key);
    lua_pop(lua, 1);
    return true;
}

bool script_is_section_key(lua_State *lua, struct rp_view key)
{
    int base = lua_gettop(lua);
    bool is_set = false;
    if (push_settings(lua)) {
        for (lua_pushnil(lua); !is_set && lua_next(lua, base + 1) != 0; lua_settop(lua, base + 2)) {
            is_set = rp_view_equal(key, rp_view_text(lua_tostring(lua, -2)));
        }
    }
    lua_settop(lua, base);
    return is_set;
}

void script_add_section_keys(lua_State *lua)
{
    (void)push_settings(lua);
    script_push_merged(lua, -2, -1);
    lua_replace(lua, -3);
    lua_pop(lua, 1);
}

/* Replaces the table or nil on top of the Lua stack with a copy, since the scenario may use its table elsewhere. */
static void copy_table(lua_State *lua)
{
    script_push_merged(lua, -1, -1);
    lua_replace(lua, -2);
}

/* Replaces the comma-separated text on top of the Lua stack with a list. */
static void split_list(lua_State *lua)
{
    const char *at = lua_tostring(lua, -1);
    lua_newtable(lua);
    for (lua_Integer count = 1; *(at += strspn(at, ", ")) != '\0'; count += 1) {
        size_t length = strcspn(at, ", ");
        lua_pushlstring(lua, at, length);
        lua_rawseti(lua, -2, count);
        at += length;
    }
    lua_replace(lua, -2);
}

/* Returns the length of the first part of `path` if that part names a table, else 0. A key of a
 * configuration may contain dots itself. */
static size_t table_name_prefix_length(const char *key, const char *path)
{
    static const struct {
        const char *name;
        size_t depth;
    } tables[] = {
        {"cluster.capacities", 1}, {"cluster.config", 1},   {"cluster.configs", 2},
        {"cluster.consensus", 1},  {"cluster.env", 1},      {"cluster.files", 1},
        {"cluster.license", 1},    {"cluster.releases", 1}, {"cluster.zones", 1},
        {"cluster.limits", 1},
    };
    size_t depth = 0, length = strcspn(path, ".");
    for (const char *at = key; at < path; at += 1) {
        depth += *at == '.';
    }
    for (size_t row = 0; row < sizeof tables / sizeof tables[0] && path[length] == '.'; row += 1) {
        if (strip_section_prefix(key, tables[row].name) != NULL && depth <= tables[row].depth) {
            return length;
        }
    }
    return 0;
}

/* Assigns the value on top of the Lua stack to the dotted `path`, a suffix of `key`, in the table at `target`.
 * Intermediate tables are copied or created. */
static void assign_nested_key(lua_State *lua, int target, int params, const char *key,
                              const char *path)
{
    int value = lua_gettop(lua);
    for (size_t length; (length = table_name_prefix_length(key, path)) > 0; path += length + 1) {
        const char *name = lua_pushlstring(lua, path, length);
        (void)script_get_computed(lua, target, name, params);
        if (lua_type(lua, -1) == LUA_TSTRING && strcmp(name, "consensus") == 0) {
            lua_newtable(lua); /* "ideal" is short for { kind = "ideal" } */
            lua_insert(lua, -2);
            lua_setfield(lua, -2, "kind");
        } else if (!lua_isnil(lua, -1) && !lua_istable(lua, -1)) {
            return; /* The error is raised where the table is read. */
        }
        copy_table(lua);
        lua_pushvalue(lua, -1);
        lua_setfield(lua, target, name);
        target = lua_gettop(lua);
    }
    lua_pushvalue(lua, value);
    if (is_list_key(key)) {
        split_list(lua);
    }
    lua_setfield(lua, target, path);
}

void script_join_section(lua_State *lua, const char *section, int params)
{
    int given = lua_gettop(lua), settings = given + 1;
    /* A section that is not a table is an error, which is raised where it is read. */
    bool has_keys = (lua_isnil(lua, given) || lua_istable(lua, given)) && push_settings(lua);
    /* script_next yields a table's setting before the settings of the keys inside that table. */
    for (lua_pushnil(lua); has_keys && script_next(lua, settings); lua_settop(lua, settings + 1)) {
        const char *key = lua_tostring(lua, -2);
        const char *path = strip_section_prefix(key, section);
        if (path != NULL) {
            lua_pushvalue(lua, given);
            copy_table(lua);
            lua_replace(lua, given);
            assign_nested_key(lua, given, params, key, path);
        }
    }
    lua_settop(lua, given);
}
