/* The objects that a scenario holds, such as clusters, nodes and controllers. Each is a userdata that begins with a
 * struct script_handle. */
#ifndef REPLISIM_SIM_SCRIPT_VALUES_HANDLES_H
#define REPLISIM_SIM_SCRIPT_VALUES_HANDLES_H

#include "sim/cluster/pod.h"
#include "sim/script/values/script_fields.h"

enum script_object {
    SCRIPT_OBJECT_CLUSTER,
    SCRIPT_OBJECT_NODE,
    SCRIPT_OBJECT_NET,
    SCRIPT_OBJECT_RNG,
    SCRIPT_OBJECT_ATTACKER,
    SCRIPT_OBJECT_CONTROLLER,
    SCRIPT_OBJECT_MACHINE,
    SCRIPT_OBJECT_CLIENTS,
    SCRIPT_OBJECT_COUNT
};

struct script_object_names {
    const char *prefix;   /* precedes the colon in the names of its calls: "net" */
    const char *variable; /* how the manual writes the object: "c.net" */
    const char *type;     /* the name of its metatable */
};
extern const struct script_object_names script_objects[SCRIPT_OBJECT_COUNT];

#define SCRIPT_OBJECT_MARK 1 /* This key is set in the metatables of objects, and in no others. */

/* Ends an error about a missing controller. */
#define SCRIPT_CONTROLLER_ADVICE "run with --manifests FILE, or create one with c:statefulset"

struct script_handle {
    enum script_object object;
    struct sim_world *world; /* NULL stands for the scenario's own cluster. */
    void *subject;           /* the pod, controller, machine, clients or random stream */
};

/* Returns the handle at `index`, or NULL if the value is not an object of that kind. */
struct script_handle *script_to_handle(lua_State *lua, int index, enum script_object object);
/* Returns the pod, controller or Kubernetes Node behind the Lua `self` argument, whose type is already checked. */
void *script_self(lua_State *lua);
/* Returns the pod of the receiver, or raises an error if the receiver is not a node. */
struct sim_pod *script_self_node(lua_State *lua);
/* Returns the name of the receiver if it is a controller or a machine, and NULL otherwise. */
const char *script_self_name(lua_State *lua);
/* Returns the cluster that the Lua `self` belongs to, or else the scenario's main cluster. */
struct sim_world *script_world(lua_State *lua);
/* Returns true if that cluster comes from --manifests, and the running call is one of the scenario. */
bool script_has_manifests(lua_State *lua);
/* Raises "WHAT: the manifests supply the SUBJECT" if script_has_manifests. */
void script_refuse_with_manifests(lua_State *lua, const char *what, const char *subject);
/* Refuses to give a single node a release that reads the manifests differently from that of their image. */
void script_check_node_release(lua_State *lua, const char *what, enum rp_release release);

/* Pushes a new object of `size_bytes`, which is zero beyond its handle. */
void *script_push_object(lua_State *lua, struct script_handle handle, size_t size_bytes);
/* Pushes the cached Lua object of a pod, controller or Kubernetes Node, so that references to it compare equal. */
void script_push_cached_object(lua_State *lua, struct script_handle handle);
void script_push_node(lua_State *lua, struct sim_pod *pod); /* Pushes nil for NULL. */
/* Pushes the successor that n:replace has ordered. If that is the same pod and its process still runs, the object is a
 * new one, which equals the pod's own but does not stand for that process. */
void script_push_successor(lua_State *lua, struct sim_pod *successor);
/* Returns true if the value at `index` is such an object, and the replaced process has not ended. */
bool script_awaits_predecessor(lua_State *lua, int index);
/* Replaces the table of parameters on top of the stack by a cluster object. */
void script_push_cluster(lua_State *lua, struct sim_world *world);
/* Pushes the field of the Lua `self` whose key is at stack index 2. Returns false if there is no such field. */
bool script_push_field(lua_State *lua);
/* Pushes the label of a pod for an error message, and returns it. */
const char *script_push_label(lua_State *lua, const struct sim_pod *pod);

/* Reads a node, given as an object, an id or a label ("other/reader-1"). A cluster's calls accept only its nodes. */
struct sim_pod *script_take_node(lua_State *lua, int index, const char *what);
/* Reads a node, a list of nodes or "all", like script_take_node. With `is_any_cluster`, nodes of other clusters are
 * accepted too. The returned array lives on the Lua stack. */
struct sim_pod **script_take_nodes(lua_State *lua, int index, const char *what, bool is_any_cluster,
                                   size_t *count_out);

#endif
