/* Abbreviates lists of node names for error messages: "reader-1 to reader-50, writer-1". */
#ifndef REPLISIM_SIM_SCRIPT_VALUES_NODE_NAMES_H
#define REPLISIM_SIM_SCRIPT_VALUES_NODE_NAMES_H

#include "sim/script/values/script_fields.h"

struct script_node_names {
    char text[400];
    size_t range_count, omitted_count;
};

/* Splits "reader-12" into "reader" and 12. Returns false if the name does not end with a number. */
bool script_split_node_name(const char *name, char role_out[SCRIPT_NAME_BYTES_MAX + 1],
                            uint64_t *number_out);
/* Adds "role-FIRST to role-LAST", or nothing if that range is empty. */
void script_node_names_add_role(struct script_node_names *names, const char *role, uint64_t first,
                                uint64_t last);
/* Raises "PROBLEM; there are ...". If the unknown `name` ends with "-0", adds that node numbers begin with 1. */
int script_refuse_node(lua_State *lua, const char *problem, const char *name,
                       const struct script_node_names *names);
/* Raises the error of script_refuse_node, listing all nodes of the cluster that have not been replaced. */
int script_raise_unknown_cluster_node(lua_State *lua, const char *problem, const char *name,
                                      struct sim_world *world);

#endif
