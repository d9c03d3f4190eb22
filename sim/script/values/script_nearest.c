/* What a misspelt word was probably meant to be. */
#include "sim/script/values/script_fields.h"

const struct script_helper script_node_names = {"sim.script.values.node_names", NULL};

const char *script_push_release_names(lua_State *lua, const char *suffix)
{
    luaL_Buffer list;
    luaL_buffinit(lua, &list);
    RP_FOR_EACH_RELEASE (release) {
        luaL_addstring(&list, rp_release_name(release));
        luaL_addstring(&list, release == RP_RELEASE_CURRENT ? suffix : ", ");
    }
    luaL_pushresult(&list);
    return lua_tostring(lua, -1);
}

const char *script_kubernetes_hint(lua_State *lua, const char *name, bool is_call)
{
    static const struct script_helper hints = {"sim.script.values.kubernetes_hints", NULL};
    luaL_checkstack(lua, LUA_MINSTACK, NULL);
    lua_pushstring(lua, name);
    lua_pushboolean(lua, is_call);
    (void)script_push_release_names(lua, "");
    script_call_helper(lua, &hints, "find", 3, 1);
    return lua_tostring(lua, -1);
}

const char *script_nearest_text(lua_State *lua, const struct rp_nearest *nearest)
{
    const char *hint = script_kubernetes_hint(lua, nearest->word, false);
    if (hint != NULL) {
        return lua_pushfstring(lua, " (%s)", hint);
    }
    return nearest->best == NULL ? ""
                                 : lua_pushfstring(lua, " (did you mean '%s'?)", nearest->best);
}

/* "a, b and c". */
static const char *push_list(lua_State *lua, const char *const *words)
{
    luaL_Buffer list;
    luaL_buffinit(lua, &list);
    for (size_t row = 0; words[row] != NULL; row += 1) {
        const char *separator = row == 0 ? "" : words[row + 1] == NULL ? " and " : ", ";
        luaL_addstring(&list, separator);
        luaL_addstring(&list, words[row]);
    }
    luaL_pushresult(&list);
    return lua_tostring(lua, -1);
}

static const char *nearest_of(lua_State *lua, const char *word, const char *const *words)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, word);
    for (size_t row = 0; words[row] != NULL; row += 1) {
        rp_nearest_try(&nearest, words[row]);
    }
    return script_nearest_text(lua, &nearest);
}

const char *script_known_text(lua_State *lua, const char *word, const char *const *words)
{
    const char *meant = nearest_of(lua, word, words);
    return meant[0] != '\0' || words[0] == NULL
               ? meant
               : lua_pushfstring(lua, "; the choices are %s", push_list(lua, words));
}

int script_refuse_word(lua_State *lua, const char *what, const char *word, const char *const *words)
{
    const char *meant = nearest_of(lua, word, words);
    return luaL_error(lua, "%s '%s' is unknown%s; the choices are %s", what, word, meant,
                      push_list(lua, words));
}

size_t script_find_word(const char *const *words, const char *word)
{
    size_t row = 0;
    while (words[row] != NULL && strcmp(words[row], word) != 0) {
        row += 1;
    }
    return row;
}

size_t script_take_word(lua_State *lua, int index, const char *what, const char *const *words)
{
    const char *word = script_take_text(lua, index, what);
    const size_t row = script_find_word(words, word);
    return words[row] != NULL ? row : (size_t)script_refuse_word(lua, what, word, words);
}
