/* The environment and the mounted files of a container, resolved as the kubelet resolves them from the ConfigMaps and
 * Secrets of the input. Texts live as long as the job. */
#ifndef REPLISIM_SIM_IMPORT_WORKLOAD_CONTAINER_H
#define REPLISIM_SIM_IMPORT_WORKLOAD_CONTAINER_H

#include "sim/import/read/items.h"
#include "sim/import/workload/workload.h"

/* Marks within a value. They stand for the parts that the input does not spell out. */
#define IMPORT_MARK_POD     "\001" /* the name or index of the pod */
#define IMPORT_MARK_UNKNOWN "\002" /* a non-empty text that only the cluster knows */
#define IMPORT_MARK_SECRET  "\003" /* nothing; the value comes from a Secret and must not be shown */

struct import_container {
    struct import_job *job;
    const struct import_workload *workload;
    const json_t *pod, *spec; /* borrowed; a pod or template, and the container in it */
    struct import_place place;
    bool has_unread_source; /* the configuration may hold more than the input shows */
};

struct import_variable {
    const char *name, *text;
};

/* Keeps the data of a ConfigMap or Secret, replacing an earlier one of its name. Returns false for other kinds. */
bool import_keep_source(struct import_job *job, const struct import_item *item);
/* Returns true if a container has referred to the object. */
bool import_is_source_used(struct import_job *job, const char *kind, const char *name);

/* Returns the struct import_variable of `envFrom` and `env`, each name once, with $(NAME) expanded. */
struct import_list import_container_variables(struct import_container *container);
/* Returns `command` and `args`, joined into one text for searching. */
const char *import_container_command(const struct import_container *container);
/* Returns the entry of `volumeMounts` that holds an absolute path, or NULL. */
json_t *import_container_mount(const struct import_container *container, const char *path);
/* Returns the text of a mounted file, which may be IMPORT_MARK_UNKNOWN, or NULL if no mount provides the file. */
const char *import_container_file(const struct import_container *container, const char *path);
/* Joins a path to a directory unless it is absolute, and resolves ".", ".." and repeated slashes. */
const char *import_clean_path(struct import_job *job, const char *directory, const char *path);

/* Adds a note that begins with the name of the workload. */
void import_container_note(const struct import_container *container, enum import_section section,
                           const char *format, ...) IMPORT_PRINTF(3);

#endif
