/* The setup of a workload's pods: the release of their image and their configuration, read as that program reads
 * it. Manifests and incidents share this. Only switches and numbers reach the scenario, never a text.
 *
 * Call import_keep_source for every object of the input, import_read_setup for each workload, import_add_node for each
 * of its nodes, and then import_write_setups, before import_write_notes. */
#ifndef REPLISIM_SIM_IMPORT_WORKLOAD_SETUP_H
#define REPLISIM_SIM_IMPORT_WORKLOAD_SETUP_H

#include "protocol/release.h"
#include "sim/import/workload/container.h"

enum import_program { IMPORT_OTHER_PROGRAM, IMPORT_ARC, IMPORT_REPLISIM };

/* The effective value of one key. */
struct import_setting {
    const char *variable; /* the key spelled as a variable, even if a file sets it */
    const char
        *key; /* the name in protocol/config.h; NULL if the simulation does not use the value */
    const char *text;    /* may be a secret, and may contain the marks of container.h */
    const char *warning; /* NULL unless Arc reads another value than the one that was written */
    bool is_variable;    /* the value overrides any file */
    bool is_in_command;  /* a shell command sets it, so `text` is a guess */
};

struct import_node {
    const char *id, *pod_name;
    enum import_role role;
};

struct import_setup {
    struct import_container container;
    enum import_program program;
    enum rp_release release;
    struct import_list settings; /* of struct import_setting */
    bool is_standalone;          /* clustering is off */
    enum import_role role;       /* from the configuration, or IMPORT_NO_ROLE */
    struct import_list nodes;    /* of struct import_node */
    struct import_list
        services; /* names of the Services that select the pods; the caller fills it */
    /* Set by import_write_setups: Lua for the `config` of a new pod, or NULL if the cluster's is enough. */
    const char *lua_config;
};

/* ---- image.c ---- */

enum import_program import_program_of(const char *image);
/* Returns true if a container of the pod or pod template has the image of Arc or of replisim. */
bool import_has_node_image(const json_t *pod);
/* Sets `program` and `release` from the image and --release. Fails the job for an Arc without peer replication. */
void import_read_image(struct import_setup *setup, bool has_arc_settings);

/* ---- setup.c ---- */

/* `pod` is a pod or a pod template. If it is NULL, the configuration is unknown and the simulator's defaults apply;
 * `container` is then NULL or has only an image. Both are borrowed for as long as the setup is used. Fails the job for
 * shared storage. Never returns NULL. */
struct import_setup *import_read_setup(struct import_job *job,
                                       const struct import_workload *workload, const json_t *pod,
                                       const json_t *container, struct import_place place);
/* Returns NULL if the key is unset. */
const struct import_setting *import_setting(const struct import_setup *setup, const char *variable);
/* Returns the text of the key, or `unset` if it is unset or not fully known. */
const char *import_setting_text(const struct import_setup *setup, const char *variable,
                                const char *unset);
/* A switch that is unset or unknown is neither on nor off. */
bool import_is_on(const struct import_setup *setup, const char *variable);
bool import_is_off(const struct import_setup *setup, const char *variable);
/* Returns true if Arc reads another value than the one that was written. */
bool import_is_misread(const struct import_setup *setup, const char *variable);
/* Returns the absolute form of a path that the program's configuration names. */
const char *import_setup_path(const struct import_setup *setup, const char *path);
/* Returns the directory in which Arc stores its files. */
const char *import_files_path(const struct import_setup *setup);
/* Returns false if the program is not Arc, or the input does not show the directory. */
bool import_knows_files_path(const struct import_setup *setup);
/* As import_data_volume, but if the directory is known, it is the volume that is mounted at that directory. */
json_t *import_files_volume(const struct import_setup *setup, const json_t *claims,
                            json_t **mount_out);

/* ---- setup_checks.c ---- */

/* Refuses shared storage, and warns if the program would not start or would not join a cluster. */
void import_check_setup(const struct import_setup *setup);

/* ---- probe.c ---- */

/* Returns the `path` that simulates a probe of the container, such as "readinessProbe", without quotation marks. */
const char *import_probe_path(const struct import_setup *setup, const char *probe_name);
/* Returns how many seconds the container's preStop hook sleeps, or -1 if it has none or does something else. */
int64_t import_pre_stop_s(struct import_job *job, const json_t *container);

/* ---- setup_write.c ---- */

/* Adds a node with which the run begins, in the order of ordinals. The texts are borrowed for the job. */
void import_add_node(struct import_setup *setup, const char *id, const char *pod_name,
                     enum import_role role);
/* Fills `cluster_keys` and `configs` of the declaration: release, configuration, seeds and bootstrap. Adds notes. */
struct import_declaration;
void import_write_setups(struct import_job *job, const struct import_list *setups,
                         struct import_declaration *declaration);

#endif
