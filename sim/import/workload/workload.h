/* Decides which controllers form the cluster, and which roles their pods have. Incidents and manifests share this. */
#ifndef REPLISIM_SIM_IMPORT_WORKLOAD_WORKLOAD_H
#define REPLISIM_SIM_IMPORT_WORKLOAD_WORKLOAD_H

#include "sim/import/value.h"

#define IMPORT_NAMES_SHOWN_MAX 10

enum import_role {
    IMPORT_NO_ROLE,
    IMPORT_WRITER,
    IMPORT_COMPACTOR,
    IMPORT_READER,
    IMPORT_ROLE_COUNT
};
/* Controller kinds, ordered from the most to the least likely to store files. */
enum import_kind { IMPORT_STATEFULSET, IMPORT_DEPLOYMENT, IMPORT_OTHER_KIND };

/* A workload is the set of pods of one controller. Its strings come from import_intern_printable. */
struct import_workload {
    const char *name, *namespace_name;
    enum import_kind kind;
    bool has_selected_label;
    bool has_node_image; /* its pods run Arc or replisim */
    bool is_selected;
};
typedef SIM_ARRAY(struct import_workload *) import_workloads;

/* The name of a pod, and the node that simulates the pods of this name. */
struct import_node {
    const char *name, *id;
    const struct import_workload *workload;
    enum import_role role;
    bool is_simulated; /* the node occurs in the scenario */
    bool is_initial;   /* the node runs when the scenario begins */
};
typedef SIM_ARRAY(struct import_node *) import_nodes;

/* Returns true if the object has a label that --select LABEL=VALUE asks for. */
bool import_has_selected_label(const struct import_job *job, const json_t *object);
/* Sets `is_selected` of the cluster's workloads, and notes the others as ignored. Fails the job and returns false if the
 * choice is empty or ambiguous. */
bool import_select_workloads(struct import_job *job, const import_workloads *workloads);
/* Returns true if the namespaces of two objects may be the same one. */
bool import_namespaces_may_match(const char *left, const char *right);
/* Returns the name without its role: "arc" for "arc-reader", and "cluster" for "reader". */
const char *import_application_name(struct import_job *job, const char *name);

const char *import_role_name(enum import_role role);
/* Returns the role that the container's environment or the pod's labels name. */
enum import_role import_role_from_pod(const json_t *pod, const json_t *container);
/* Returns the first role that is set, in this order: --role for the pod, --role for the workload, the arguments `first`
 * and `second`, and a role word in the workload's name. */
enum import_role import_choose_role(const struct import_job *job, const char *pod_name,
                                    const char *workload_name, enum import_role first,
                                    enum import_role second);
/* Gives a role to each node that has none. Returns true if a writer runs when the scenario begins. */
bool import_assign_default_roles(struct import_job *job, const import_nodes *nodes);
/* Fails the job and returns false if a --role matches none of the names. */
bool import_check_role_options(struct import_job *job, const import_texts *names);
/* Increments the count of the node's role, and sets the id that the simulator will use, such as "reader-2". */
void import_assign_node_id(struct import_job *job, struct import_node *node,
                           size_t counts[IMPORT_ROLE_COUNT]);

/* Returns the number in a rule of --replicas if the rule applies to the name, or else 0. */
int64_t import_replicas_from_option(const char *rule, const char *name);

#endif
