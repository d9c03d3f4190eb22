/* What incidents and manifests have in common: which controllers are the cluster, which role their pods have, which
 * container of a pod is the node, and which volume holds its files. */
#ifndef REPLISIM_SIM_IMPORT_WORKLOAD_WORKLOAD_H
#define REPLISIM_SIM_IMPORT_WORKLOAD_WORKLOAD_H

#include "sim/import/value.h"

enum import_role {
    IMPORT_NO_ROLE,
    IMPORT_WRITER,
    IMPORT_COMPACTOR,
    IMPORT_READER,
    IMPORT_ROLE_COUNT
};
enum import_kind { IMPORT_STATEFULSET, IMPORT_DEPLOYMENT, IMPORT_OTHER_KIND };

/* The pods of one controller. Texts have passed import_name. */
struct import_workload {
    const char *name, *namespace_name;
    enum import_kind kind;
    bool has_selected_label;
    bool has_node_image; /* its pods run Arc or replisim */
    bool is_selected;
};

/* Has one of the labels the value that --select asks for? */
bool import_has_selected_label(const struct import_job *job, const json_t *labels);
/* Sets `is_selected` of each, and notes the others as left out. False: none is, or it takes --select to know. */
bool import_select(struct import_job *job, const struct import_list *workloads, const char *file);
/* The name without the role in it: "arc" of "arc-reader", and "cluster" of "reader". */
const char *import_application(struct import_job *job, const char *name);

const char *import_role_name(enum import_role role);
/* By the last --role that matches the name. */
enum import_role import_role_by_option(const struct import_job *job, const char *name);
/* False: a --role matches none of the names, and the job has failed. */
bool import_check_roles(struct import_job *job, const struct import_list *names, const char *file);
/* By a word of the name. */
enum import_role import_role_by_name(const char *name);
/* By the environment of the container, or the labels of its pod. */
enum import_role import_role_by_pod(const json_t *pod, const json_t *container);

/* The number in a rule of --replicas, if the rule is for that name; else 0. */
int64_t import_replicas_by_rule(const char *rule, const char *name);

/* How likely a container of this name is the node; below 0 it is a sidecar. */
int import_container_score(const struct import_job *job, const char *name, const char *workload);
/* `pod` is a pod or a template. NULL: it has no container, or not that of --container. */
json_t *import_main_container(const struct import_job *job, const json_t *pod,
                              const char *workload);
/* The entry of `volumes` or of `claims` (volumeClaimTemplates; may be NULL) with the files, and where the container
 * mounts it. NULL: it mounts none that it could write to. */
json_t *import_data_volume(const json_t *pod, const json_t *container, const json_t *claims,
                           json_t **mount_out);
/* Returns the entry of `claims` or of `volumes` that a mount refers to, or NULL. */
json_t *import_mounted_volume(const json_t *pod, const json_t *claims, const json_t *mount);

#endif
