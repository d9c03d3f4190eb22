#include "sim/script/values/options.h"

#include <limits.h>

#include "sim/script/sandbox/script_live.h"

#define KEY_COUNT_MAX   40
#define LABEL_BYTES_MAX 160

const char *script_call_text(enum script_call_kind kind)
{
    static const char *const texts[] = {"fault", "work", "wait",   "time",
                                        "judge", "look", "random", "unknown"};
    static_assert(sizeof texts / sizeof texts[0] == SCRIPT_CALL_UNKNOWN + 1, "one text per kind");
    return texts[kind];
}

const char *script_call_method(const struct script_call *call)
{
    return strchr(call->name, ':') + 1;
}

const struct script_call *script_running_call(lua_State *lua)
{
    const struct script_binding *binding = lua_touserdata(lua, lua_upvalueindex(1));
    RP_ASSERT(binding != NULL);
    return binding->call;
}

const char *script_call_name(lua_State *lua)
{
    return script_running_call(lua)->name;
}

void script_check_receiver(lua_State *lua)
{
    const struct script_binding *binding = lua_touserdata(lua, lua_upvalueindex(1));
    if (script_to_handle(lua, 1, binding->object) == NULL) {
        luaL_error(lua, "%s: call it with a colon, as in %s:%s(...)", binding->call->name,
                   script_objects[binding->object].variable, script_call_method(binding->call));
    }
}

/* ---- Values ------------------------------------------------------------------------------------ */

bool script_is_false(lua_State *lua, int index)
{
    return lua_isboolean(lua, index) && !lua_toboolean(lua, index);
}

static size_t read_enum_word(const struct script_value *value)
{
    lua_State *lua = value->lua;
    const int index = lua_gettop(lua);
    const char *what =
        value->table->has_dotted_keys ? lua_pushfstring(lua, "%s:", value->what) : value->what;
    const size_t word = script_take_word(lua, index, what, value->option->words);
    lua_settop(lua, index);
    return word;
}

static bool read_two_word_choice(const struct script_value *value)
{
    lua_State *lua = value->lua;
    const bool is_choice = value->option->type == SCRIPT_CHOICE;
    const char *first = value->option->words[0], *second = value->option->words[1];
    const char *text = script_take_text(lua, -1, is_choice ? value->table->what : value->what);
    const bool is_known = strcmp(text, first) == 0 || strcmp(text, second) == 0;
    if (!is_known && is_choice) {
        luaL_error(lua, "%s must be \"%s\" or \"%s\"", value->what, first, second);
    } else if (!is_known) {
        luaL_error(lua, "%s: '%s' is neither \"%s\" nor \"%s\"", value->what, text, first, second);
    }
    return strcmp(text, second) == 0;
}

static uint64_t read_number_by_option_type(const struct script_value *value)
{
    lua_State *lua = value->lua;
    const char *what = value->what;
    const uint64_t max = value->option->max == 0 ? UINT64_MAX : value->option->max;
    switch (value->option->type) {
    case SCRIPT_FLAG: return script_take_bool(lua, -1, what);
    case SCRIPT_WORD: return read_enum_word(value);
    case SCRIPT_EITHER: return read_two_word_choice(value);
    case SCRIPT_CHOICE: return !read_two_word_choice(value);
    case SCRIPT_RELEASE: return script_take_release(lua, -1, what);
    case SCRIPT_COUNT: return script_take_count(lua, -1, what, max);
    case SCRIPT_DRAWN_COUNT: return script_draw_count(lua, -1, what, max);
    case SCRIPT_DURATION: return script_draw_duration(lua, -1, what);
    case SCRIPT_SIGNED_DURATION: return (uint64_t)script_draw_signed_duration(lua, -1, what);
    case SCRIPT_SIZE: return script_draw_size(lua, -1, what);
    case SCRIPT_RATE: return script_take_rate(lua, -1, what);
    case SCRIPT_FREQUENCY: return script_take_frequency(lua, -1, what);
    default: RP_ASSERT(value->option->type == SCRIPT_CHANCE);
    }
    return script_take_chance(lua, -1, what);
}

static uint64_t check_option_minimum(const struct script_value *value, uint64_t number)
{
    const struct script_option *option = value->option;
    if (option->if_smaller != NULL && (number == 0 || number < option->min)) {
        luaL_error(value->lua, "%s%s", value->what, option->if_smaller);
    }
    return number;
}

uint64_t script_read_number(const struct script_value *value)
{
    return check_option_minimum(value, read_number_by_option_type(value));
}

void script_read_fault_duration(const struct script_value *value)
{
    if (script_of(value->lua)->world == NULL) {
        luaL_error(value->lua, "%s: in a drill, end this fault with a second call", value->what);
    }
    const rp_time_ns duration_ns = script_read_number(value);
    *(rp_time_ns *)value->target = duration_ns > 0 ? duration_ns : 1;
}

/* Stores a number in a bool, an enum or an integer. */
static void store_number(const struct script_value *value, uint64_t number)
{
    const size_t size_bytes = value->option->to.size_bytes;
    if (size_bytes == sizeof(bool)) {
        *(bool *)value->target = number != 0;
    } else if (size_bytes == sizeof(uint32_t)) {
        RP_ASSERT(number <= UINT32_MAX);
        *(uint32_t *)value->target = (uint32_t)number;
    } else {
        RP_ASSERT(size_bytes == sizeof number);
        *(uint64_t *)value->target = number;
    }
}

void script_read_value(const struct script_value *value)
{
    lua_State *lua = value->lua;
    const char *what = value->what;
    union {
        struct sim_range range;
        struct rp_view view;
        const void *pointer;
    } read;
    switch (value->option->type) {
    case SCRIPT_DURATION_RANGE:
        read.range = script_take_duration_range(lua, -1, what);
        (void)check_option_minimum(value, read.range.low);
        break;
    case SCRIPT_INTERVAL: read.range = script_take_interval(lua, -1, what); break;
    case SCRIPT_FILE_SIZE: read.range = script_take_body_range(lua, -1, what); break;
    case SCRIPT_TEXT: read.pointer = script_take_text(lua, -1, what); break;
    case SCRIPT_NAME: read.pointer = script_take_name(lua, -1, what); break;
    case SCRIPT_PATH: read.view = script_take_path(lua, -1, what); break;
    case SCRIPT_CONFIG: read.pointer = script_take_scratch_config(lua, what); break;
    case SCRIPT_NODE: read.pointer = script_take_node(lua, -1, what); break;
    case SCRIPT_TABLE: {
        const struct script_table nested = script_open_nested(value);
        script_read_table(&nested);
        return;
    }
    default: store_number(value, script_read_number(value)); return;
    }
    RP_ASSERT(value->option->to.size_bytes > 0 && value->option->to.size_bytes <= sizeof read);
    memcpy(value->target, &read, value->option->to.size_bytes);
}

/* ---- Tables ------------------------------------------------------------------------------------ */

/* Returns how error messages name an option. It avoids snprintf, since polled predicates read options very often. */
static const char *option_error_label(const struct script_table *table,
                                      const struct script_option *option,
                                      char label[LABEL_BYTES_MAX])
{
    if (option->label != SCRIPT_LABEL_BOTH) {
        return option->label == SCRIPT_LABEL_KEY ? option->key : table->what;
    }
    const size_t table_bytes = strlen(table->what), key_bytes = strlen(option->key) + 1;
    const size_t separator_bytes = table->has_dotted_keys ? 1 : 2;
    RP_ASSERT(table_bytes + separator_bytes + key_bytes <= LABEL_BYTES_MAX);
    memcpy(label, table->what, table_bytes + 1);
    memcpy(label + table_bytes, table->has_dotted_keys ? "." : ": ", separator_bytes);
    memcpy(label + table_bytes + separator_bytes, option->key, key_bytes);
    return label;
}

static void read_option(const struct script_table *table, const struct script_option *option)
{
    lua_State *lua = table->lua;
    char label[LABEL_BYTES_MAX], *target = table->target;
    const bool is_given = option->may_be_function
                              ? script_get_computed(lua, table->index, option->key, table->params)
                              : script_get(lua, table->index, option->key);
    const int top = lua_gettop(lua);
    if (!is_given && option->if_missing != NULL) {
        luaL_error(lua, "%s: %s%s", table->what, option->key, option->if_missing);
    }
    if (is_given || option->is_required) {
        const struct script_value value = {lua, option_error_label(table, option, label), option,
                                           table, target + option->to.offset};
        luaL_checkstack(lua, LUA_MINSTACK, NULL);
        (option->read != NULL ? option->read : script_read_value)(&value);
        if (option->given.size_bytes > 0) {
            *(bool *)(target + option->given.offset) = true;
        }
        if (option->version.size_bytes > 0) {
            script_check_node_release(lua, value.what, *(enum rp_release *)value.target);
            *(rp_version *)(target + option->version.offset) =
                rp_version_parse(script_view(lua, top));
        }
    }
    lua_pop(lua, lua_gettop(lua) == top ? 1 : 0);
}

void script_read_passes(const struct script_table *table, int first, int last)
{
    for (int pass = first, highest = first; pass <= last && pass <= highest; pass += 1) {
        for (const struct script_option *option = table->options; option->key != NULL;
             option += 1) {
            highest = option->pass > highest ? option->pass : highest;
            if (option->pass == pass && !option->is_manual &&
                script_option_applies(option, table->variant)) {
                read_option(table, option);
            }
        }
    }
}

void script_read_table(const struct script_table *table)
{
    script_read_passes(table, 0, INT_MAX);
}

void script_check_live(lua_State *lua, const char *name, const char *key)
{
    struct script *script = script_of(lua);
    const struct script_live *live = script->live;
    const char *reason = live == NULL ? NULL : live->obstacle(live->context, name, key);
    if (reason == NULL) {
        return;
    }
    luaL_where(lua, 1);
    lua_pushfstring(lua, "%s%s%s: cannot be used in a live run: %s", name, key == NULL ? "" : ".",
                    key == NULL ? "" : key, reason);
    lua_concat(lua, 2);
    if (script->live_refusal == NULL) {
        script->live_refusal = sim_copy_text(lua_tostring(lua, -1));
    }
    (void)lua_error(lua);
}

void script_check_table(const struct script_table *table)
{
    const char *keys[KEY_COUNT_MAX + 1];
    size_t count = 0;
    for (const struct script_option *option = table->options; option->key != NULL; option += 1) {
        if (script_option_applies(option, table->variant)) {
            RP_ASSERT(count < KEY_COUNT_MAX);
            keys[count++] = option->key;
        }
    }
    keys[count] = NULL;
    script_check_keys(table->lua, table->index, table->what, keys);
    for (size_t row = 0; script_of(table->lua)->live != NULL && row < count; row += 1) {
        if (script_get(table->lua, table->index, keys[row])) {
            script_check_live(table->lua, table->what, keys[row]);
        }
        lua_pop(table->lua, 1);
    }
}

struct script_table script_open_nested(const struct script_value *value)
{
    const struct script_table nested = {value->lua,    lua_gettop(value->lua),
                                        value->what,   value->option->options,
                                        value->target, .has_dotted_keys = true};
    script_check_table(&nested);
    return nested;
}

struct script_table script_locate_option_table(lua_State *lua, void *target)
{
    const struct script_call *call = script_running_call(lua);
    RP_ASSERT(call->options != NULL);
    int count = 0;
    while (count < SCRIPT_PARAMETER_MAX && call->parameters[count].name != NULL) {
        count += 1;
    }
    return (struct script_table){
        lua,           2 + count, call->label != NULL ? call->label : call->name,
        call->options, target,    .variant = call->variant};
}

struct script_table script_open_options(lua_State *lua, void *target)
{
    const struct script_table table = script_locate_option_table(lua, target);
    if (script_running_call(lua)->needs_options || !lua_isnoneornil(lua, table.index)) {
        script_check_table(&table);
    }
    lua_settop(lua, table.index);
    return table;
}

void script_read_options(lua_State *lua, void *target)
{
    const struct script_table table = script_open_options(lua, target);
    script_read_table(&table);
}
