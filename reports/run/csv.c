#include "reports/run/csv.h"

#include <lauxlib.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

/* Returns the closing quote of a field whose content begins at `at`, or the NUL that ends the text. */
static const char *find_closing_quote(const char *at)
{
    at += strcspn(at, "\"");
    while (at[0] == '"' && at[1] == '"') {
        at += 2 + strcspn(at + 2, "\"");
    }
    return at;
}

/* Pushes the content of a field. The byte at `end` is a delimiter, which also ends each scan. */
static void push_field(lua_State *lua, const char *begin, const char *end, bool is_number)
{
    /* The writer puts an apostrophe before text that a spreadsheet would take for a formula (docs/reference/results.md). */
    const char *first = begin + strspn(begin, "'");
    begin += first > begin && first < end && strchr("=+-@\t", *first) != NULL;
    if (is_number && begin < end && begin + strspn(begin, "0123456789.eE+-") == end) {
        char *parsed_end = NULL;
        const double number = strtod(begin, &parsed_end);
        if (parsed_end == end && isfinite(number)) {
            lua_pushnumber(lua, number);
            return;
        }
    }
    const char *text = lua_pushlstring(lua, begin, (size_t)(end - begin));
    if (strchr(text, '"') != NULL) {
        (void)luaL_gsub(lua, text, "\"\"", "\"");
        lua_remove(lua, -2);
    }
}

int report_csv_split_record(lua_State *lua)
{
    size_t length_bytes = 0;
    const char *text = luaL_checklstring(lua, 1, &length_bytes);
    const lua_Unsigned offset = (lua_Unsigned)luaL_checkinteger(lua, 2);
    luaL_argcheck(lua, offset <= length_bytes, 2, "beyond the text");
    const char *at = text + offset;
    if (*at == '\0') {
        return 0;
    }
    lua_Integer count = 0;
    for (bool is_last = false; !is_last; at += !is_last) {
        const bool is_quoted = *at == '"';
        const char *end = is_quoted ? find_closing_quote(at + 1) : at + strcspn(at, ",\r\n\"");
        if (is_quoted && *end != '"') {
            return 0;
        }
        (void)lua_geti(lua, 3, ++count);
        push_field(lua, at + is_quoted, end, lua_toboolean(lua, -1));
        lua_seti(lua, 4, count);
        lua_pop(lua, 1);
        at = end + is_quoted;
        is_last = *at != ',';
    }
    at += *at == '\r';
    lua_pushinteger(lua, count);
    lua_pushinteger(lua, at - text + (*at == '\n'));
    return *at == '\n' || *at == '\0' ? 2 : 0;
}
