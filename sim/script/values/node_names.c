#include "sim/script/values/node_names.h"

#include <stdlib.h>

#include "sim/cluster/pod.h"

#define RANGE_COUNT_MAX 8

static void append_range_text(struct script_node_names *names, const char *text,
                              uint64_t node_count)
{
    size_t used = strlen(names->text);
    if (names->range_count == RANGE_COUNT_MAX || used + strlen(text) + 2 >= sizeof names->text) {
        names->omitted_count += node_count;
        return;
    }
    (void)snprintf(names->text + used, sizeof names->text - used, "%s%s", used == 0 ? "" : ", ",
                   text);
    names->range_count += 1;
}

void script_node_names_add_role(struct script_node_names *names, const char *role, uint64_t first,
                                uint64_t last)
{
    char text[2 * SCRIPT_NAME_BYTES_MAX + 64];
    if (first > last) {
        return;
    }
    if (first == last) {
        (void)snprintf(text, sizeof text, "%s-%llu", role, (unsigned long long)first);
    } else {
        (void)snprintf(text, sizeof text, "%s-%llu%s%s-%llu", role, (unsigned long long)first,
                       last == first + 1 ? ", " : " to ", role, (unsigned long long)last);
    }
    append_range_text(names, text, last - first + 1);
}

static bool name_ends_with_ordinal_0(const char *name)
{
    const char *dash = strrchr(name, '-');
    return dash != NULL && strcmp(dash, "-0") == 0;
}

int script_refuse_node(lua_State *lua, const char *problem, const char *name,
                       const struct script_node_names *names)
{
    const char *more = "";
    if (names->omitted_count > 0) {
        more = lua_pushfstring(lua, " and %I more", (LUAI_UACINT)names->omitted_count);
    }
    return luaL_error(lua, "%s; known names: %s%s%s", problem,
                      names->text[0] == '\0' ? "none" : names->text, more,
                      name_ends_with_ordinal_0(name)
                          ? " (node ids count from 1, StatefulSet ordinals from 0)"
                          : "");
}

/* ---- Nodes of a running cluster -------------------------------------------------------------- */

bool script_split_node_name(const char *name, char role_out[SCRIPT_NAME_BYTES_MAX + 1],
                            uint64_t *number_out)
{
    const char *dash = strrchr(name, '-');
    size_t digit_count = dash == NULL ? 0 : strspn(dash + 1, "0123456789");
    if (digit_count == 0 || digit_count > 9 || dash[1] == '0' || dash[1 + digit_count] != '\0') {
        return false;
    }
    (void)snprintf(role_out, SCRIPT_NAME_BYTES_MAX + 1, "%.*s", (int)(dash - name), name);
    *number_out = strtoull(dash + 1, NULL, 10);
    return true;
}

static int compare_names(const void *left, const void *right)
{
    return script_compare_ids(rp_view_text(*(const char *const *)left),
                              rp_view_text(*(const char *const *)right));
}

/* Adds sorted names, and merges those with consecutive numbers into ranges. */
static void add_sorted_names_as_ranges(struct script_node_names *names, const char *const *sorted,
                                       size_t count)
{
    char role[SCRIPT_NAME_BYTES_MAX + 1] = "", next_role[SCRIPT_NAME_BYTES_MAX + 1];
    uint64_t first = 1, last = 0, number = 0;
    for (size_t index = 0; index < count; index += 1) {
        bool is_numbered = script_split_node_name(sorted[index], next_role, &number);
        if (is_numbered && first <= last && number == last + 1 && strcmp(role, next_role) == 0) {
            last = number;
            continue;
        }
        script_node_names_add_role(names, role, first, last);
        first = 1;
        last = 0;
        if (is_numbered) {
            (void)snprintf(role, sizeof role, "%s", next_role);
            first = last = number;
        } else {
            append_range_text(names, sorted[index], 1);
        }
    }
    script_node_names_add_role(names, role, first, last);
}

int script_raise_unknown_cluster_node(lua_State *lua, const char *problem, const char *name,
                                      struct sim_world *world)
{
    struct script_node_names names = {.range_count = 0};
    size_t pod_count = sim_world_pod_count(world), count = 0;
    const char **sorted = lua_newuserdatauv(lua, (pod_count + 1) * sizeof *sorted, 0);
    lua_createtable(lua, (int)pod_count, 0); /* This table keeps the strings alive. */
    for (size_t index = 0; index < pod_count; index += 1) {
        const struct sim_pod *pod = sim_world_pod_at(world, index);
        if (!sim_pod_is_gone(pod)) {
            sorted[count++] = script_push_view(lua, sim_pod_name(pod));
            lua_rawseti(lua, -2, (lua_Integer)count);
        }
    }
    qsort(sorted, count, sizeof *sorted, compare_names);
    add_sorted_names_as_ranges(&names, sorted, count);
    return script_refuse_node(lua, problem, name, &names);
}
