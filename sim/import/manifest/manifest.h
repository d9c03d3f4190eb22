/* Manifests on their way to a scenario. Each field that is imported is marked as taken, and all others are listed as
 * left out. So a field that nobody thought of is in the list, too. */
#ifndef REPLISIM_SIM_IMPORT_MANIFEST_MANIFEST_H
#define REPLISIM_SIM_IMPORT_MANIFEST_MANIFEST_H

#include "sim/import/workload/scenario.h"
#include "sim/import/workload/setup.h"

/* One object of Kubernetes. Texts have passed import_name. */
struct manifest_document {
    struct import_job *job;
    const char *kind, *name, *namespace_name;
    struct import_item item; /* owns its values; they are NULL of a kind that is not imported */
    struct rp_table marks;   /* by path: what is taken, and what holds something that is */
    bool is_replaced;        /* by a later one of its name */
};

/* A place in a document; it has a value or not. It lives as long as the job. */
struct manifest_field {
    struct manifest_document *document;
    const struct manifest_field *parent; /* NULL: it is the document */
    const char *key;                     /* NULL: it is an element of a list */
    const char *path;                    /* as people read it: spec.containers[db].env */
    json_t *value;                       /* borrowed; NULL: it is missing or null */
};

struct manifest_controller {
    struct import_workload base;
    struct manifest_document *document;
    const json_t *pod, *container; /* its template, and the node in it */
    int64_t replicas;
    int64_t turn_s; /* what one pod may take to go and come back, as far as its fields say */
    bool is_on_delete;
    bool is_held;              /* `paused` or `partition` keeps a rollout from replacing any pod */
    struct import_list fields; /* of c:statefulset or c:deployment, each "key = value" in Lua */
    struct import_setup *setup;
    enum import_role *roles; /* by ordinal; then that of new pods */
};

struct manifests {
    struct import_job *job;
    const char *file_names;
    struct import_list documents;
    struct rp_table by_name;        /* the documents */
    struct import_list controllers; /* at last only those that are imported */
    bool has_own_writer;            /* writer-1 has no controller */
};

/* ---- manifest_fields.c: a field that is wrong fails the job, and then counts as missing ---- */

const struct manifest_field *manifest_root(struct manifest_document *document);
/* `path`: keys with dots between them. */
const struct manifest_field *manifest_at(const struct manifest_field *from, const char *path);
const struct manifest_field *manifest_member(const struct manifest_field *object, const char *key);
const struct manifest_field *manifest_element(const struct manifest_field *list, size_t index);
/* The element that is this value. */
const struct manifest_field *manifest_find(const struct manifest_field *list, const json_t *value);
size_t manifest_length(const struct manifest_field *list);

enum manifest_mark { MANIFEST_UNTOUCHED, MANIFEST_OPENED, MANIFEST_TAKEN };
void manifest_take(const struct manifest_field *field);
enum manifest_mark manifest_mark_of(const struct manifest_field *field);
void manifest_refuse(const struct manifest_field *field, const char *cause);

/* These take the field. */
int64_t manifest_number(const struct manifest_field *field, int64_t missing);
/* And these give it as Lua, or NULL when it is missing. */
const char *manifest_lua_number(const struct manifest_field *field);
const char *manifest_lua_amount(const struct manifest_field *field); /* 2 or "25%" */
const char *manifest_lua_size(const struct manifest_field *field);
const char *manifest_lua_word(const struct manifest_field *field, const char *first,
                              const char *second);

/* ---- The others ---- */

/* The fields of the pod template. */
void manifest_import_pod(const struct manifests *manifests, struct manifest_controller *controller);
void manifest_import_volume(const struct manifests *manifests,
                            struct manifest_controller *controller);
/* Imports the disruption budgets and the Services that select its pods. */
void manifest_import_related(const struct manifests *manifests,
                             struct manifest_controller *controller);
/* Does a selector with matchLabels and matchExpressions select the controller's pods? */
bool manifest_selects(const json_t *selector, const struct manifest_controller *controller);
/* Has the document that kind, and is it in the controller's namespace? */
bool manifest_is_near(const struct manifest_document *document, const char *kind,
                      const struct manifest_controller *controller);
/* False: the job has failed. */
bool manifest_give_roles(struct manifests *manifests);
void manifest_list_ignored(const struct manifests *manifests);
void manifest_write(const struct manifests *manifests);

#endif
