/* The model of a cluster that Kubernetes manifests describe. manifest_read and manifest_finish_cluster_model build it, and
 * rollout.c writes a scenario from it, and model.c a JSON document. Writing does not change the model.
 *
 * Each field that is read is marked as used, and all others are listed as ignored. That list therefore includes fields
 * that the importer does not know. */
#ifndef REPLISIM_SIM_IMPORT_MANIFEST_MANIFEST_H
#define REPLISIM_SIM_IMPORT_MANIFEST_MANIFEST_H

#include "sim/import/read/items.h"
#include "sim/import/workload/scenario.h"

/* One Kubernetes object. Its strings come from import_intern_printable. */
struct manifest_document {
    struct import_job *job;
    const char *kind, *name, *namespace_name;
    struct import_parsed_object item; /* holds only the file and line if the kind is not imported */
    struct rp_table marks;            /* maps the path of a field to its enum manifest_mark */
    bool is_replaced;                 /* a later object has the same kind, namespace and name */
    size_t object_number;             /* its position in the `objects` of model.c, from 1; or 0 */
};

/* A position in a document, with or without a value. */
struct manifest_field {
    struct manifest_document *document;
    const struct manifest_field *parent; /* NULL for the root */
    const char *key;                     /* NULL for the root and for an element of a list */
    const char *path;                    /* such as "spec.containers[db].env" */
    json_t *value;                       /* NULL if the field is missing or null */
};

/* The volume that holds the files of a controller's pods. */
struct manifest_volume {
    const char *kind, *name; /* NULL if there is no such volume */
    uint64_t size_bytes;     /* 0 if the manifests give no size */
    bool is_pinned;
};

/* A StatefulSet or a Deployment. */
struct manifest_controller {
    struct import_workload base;
    struct import_job *job;
    struct manifest_document *document;
    const struct manifest_field *spec, *pod_spec, *container;
    struct import_workload_setup *setup;
    struct import_node new_pod; /* a template that holds the role for pods added later */
    import_texts node_ids;
    int64_t replicas;
    int64_t replacement_s; /* how long replacing one pod may take, according to its fields */
    bool is_on_delete;
    bool is_held;       /* `paused` or `partition` keeps a rollout from replacing any pod */
    import_texts pairs; /* the arguments of c:statefulset or c:deployment, each "key = value" */
    struct manifest_volume volume;
    const struct manifest_document *headless_service; /* may be NULL */
    SIM_ARRAY(const struct manifest_document *) budgets;
};

struct manifests {
    struct import_job *job;
    SIM_ARRAY(struct manifest_document *) documents;
    struct rp_table by_name;                             /* the documents of imported kinds */
    SIM_ARRAY(struct manifest_controller *) controllers; /* the selected controllers */
    struct import_cluster cluster;
    bool keeps_config_sources; /* ConfigMaps and Secrets keep their values too */
};

/* Reads the files and the cluster's controllers. These functions return false if the job has failed. */
bool manifest_read(struct manifests *manifests, const struct import_file *files, size_t count);
/* Reads a list of objects that each have a `file`, a `line` and a parsed `value`, instead of files. */
bool manifest_read_objects(struct manifests *manifests, const json_t *objects);
/* Gives roles and ids to the pods, combines the setups, and notes what was ignored. */
bool manifest_finish_cluster_model(struct manifests *manifests);

/* ---- field.c: an invalid field fails the job, and then counts as missing --------------------- */

const struct manifest_field *manifest_root_field(struct manifest_document *document);
/* The path is a list of keys joined by dots. */
const struct manifest_field *manifest_field_at_path(const struct manifest_field *from,
                                                    const char *path);
const struct manifest_field *manifest_child_field(const struct manifest_field *object,
                                                  const char *key);
const struct manifest_field *manifest_list_element(const struct manifest_field *list, size_t index);
/* Returns the list element whose JSON value is `value`, or else a field without a value. */
const struct manifest_field *manifest_find_element(const struct manifest_field *list,
                                                   const json_t *value);
size_t manifest_list_length(const struct manifest_field *list);
void manifest_reject_field(const struct manifest_field *field, const char *cause);

enum manifest_mark { MANIFEST_UNUSED, MANIFEST_PARTLY_USED, MANIFEST_USED };
enum manifest_mark manifest_field_usage(const struct manifest_field *field);
void manifest_mark_used(const struct manifest_field *field);

/* These readers mark the field as used and return its value. A field that is present is also appended to `pairs` (may
 * be NULL) as a Lua "key = value". */
int64_t manifest_number(const struct manifest_field *field, int64_t missing, import_texts *pairs);
/* Reads a number of pods, or a percentage such as "25%". Returns the count or percent, or -1 if it is missing. */
int64_t manifest_read_int_or_percent(const struct manifest_field *field, import_texts *pairs);
/* Reads a field whose value must be `first` or `second`. Returns true if it is `second`. */
bool manifest_read_choice(const struct manifest_field *field, const char *first, const char *second,
                          import_texts *pairs);
/* Marks a quantity such as 10Gi as used and returns it as a Lua string, or NULL if it is missing or zero. */
const char *manifest_read_size(const struct manifest_field *field, uint64_t *size_bytes_out);

/* ---- Readers, each in the source file named after it --- -------------------------------------- */

void manifest_read_controller(struct manifest_controller *controller);
void manifest_read_volume(const struct manifests *manifests,
                          struct manifest_controller *controller);
void manifest_read_pod(struct manifest_controller *controller);
/* Reads the disruption budgets and the Services that select the controller's pods. */
void manifest_read_pdbs_and_services(const struct manifests *manifests,
                                     struct manifest_controller *controller);
/* Reports selectors, volumeMounts and advertised addresses that do not lead where they should. */
void manifest_check_references(const struct manifests *manifests,
                               const struct manifest_controller *controller);
void manifest_report_ignored_fields(const struct manifests *manifests, enum import_section section);
/* Returns true if a selector with matchLabels and matchExpressions selects the controller's pods. */
bool manifest_selector_matches(const json_t *selector,
                               const struct manifest_controller *controller);
/* Returns true if the document has this kind and is in the controller's namespace. */
bool manifest_is_kind_in_namespace(const struct manifest_document *document, const char *kind,
                                   const struct manifest_controller *controller);

#endif
