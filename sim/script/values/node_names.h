/* Lists of node names for messages: "reader-1 to reader-50, writer-1". */
#ifndef REPLISIM_SIM_SCRIPT_VALUES_NODE_NAMES_H
#define REPLISIM_SIM_SCRIPT_VALUES_NODE_NAMES_H

#include "sim/script/sandbox/script_state.h"

struct script_node_names {
    char text[400];
    size_t run_count, left_out_count;
};

/* "role-1 to role-COUNT"; nothing when the count is 0. */
void script_node_names_add_role(struct script_node_names *names, const char *role, uint64_t first,
                                uint64_t last);
/* Raises "PROBLEM; there are ...", and says how numbers begin where `name`, which is no node, has an
 * ordinal of Kubernetes. */
int script_refuse_node(lua_State *lua, const char *problem, const char *name,
                       const struct script_node_names *names);
/* The same, with the nodes of a cluster that have not been replaced. */
int script_refuse_node_of(lua_State *lua, const char *problem, const char *name,
                          struct sim_world *world);

#endif
