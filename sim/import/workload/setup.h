/* A setup describes what runs in the pods of a workload: the release of their image, and their configuration, read as
 * that program reads it. Both importers use it. Only booleans and numbers reach the scenario, never a string.
 *
 * Call import_keep_configmap_or_secret for every object of the input and setup_read_workload for each workload,
 * fill in the `nodes` of each setup, and then call import_combine_setups. */
#ifndef REPLISIM_SIM_IMPORT_WORKLOAD_SETUP_H
#define REPLISIM_SIM_IMPORT_WORKLOAD_SETUP_H

#include "protocol/release.h"
#include "sim/import/workload/workload.h"

/* Placeholder bytes within a setting's value. They stand for the parts that the input does not contain. */
#define IMPORT_MARK_POD     "\001" /* the name or index of the pod */
#define IMPORT_MARK_UNKNOWN "\002" /* a non-empty text that only the cluster knows */
#define IMPORT_MARK_SECRET  "\003" /* flags a value that comes from a Secret and must not be shown */

#define IMPORT_ANYWAY " The simulation assumes that this is fixed."
/* The first argument is the remedy; any others are designated members of struct import_problem. */
#define IMPORT_REMEDY(...) ((struct import_problem){.remedy = __VA_ARGS__})

enum import_program { IMPORT_OTHER_PROGRAM, IMPORT_ARC, IMPORT_REPLISIM };

/* The effective value of one configuration key. */
struct import_setting {
    const char *variable; /* the environment variable's name, even if a file sets the value */
    const char *key;      /* the name in protocol/config.h; NULL if it is not simulated */
    const char *text;     /* the value; may be secret, and may contain IMPORT_MARK_* bytes */
    const char *warning;  /* set if Arc interprets the value differently than written; else NULL */
    bool is_variable;     /* set by an environment variable, which overrides any file */
    bool is_in_command;   /* a shell command sets it, so `text` is a guess */
    bool is_option;       /* set by --config KEY=VALUE */
    bool is_secret;       /* a part of `text` comes from a Secret */
};

struct import_workload_setup {
    struct import_job *job;
    const struct import_workload *workload;
    const json_t *pod, *container; /* a pod or pod template, and the container that is the node */
    struct import_file_location place;
    bool has_unread_source; /* the configuration may hold more than the input shows */
    enum import_program program;
    enum rp_release release;
    const char *version; /* the value of --release, or else the tag of an Arc image; may be NULL */
    SIM_ARRAY(struct import_setting) settings;
    import_texts ignored;  /* the names of settings that are not simulated */
    bool is_standalone;    /* clustering is off */
    enum import_role role; /* the role in the configuration, or IMPORT_NO_ROLE */
    import_nodes nodes;    /* the nodes that run at the beginning, in the order of ordinals */
    import_texts services; /* the names of the Services that select the pods */
    const char
        *lua_config; /* the Lua `config` for a new pod; NULL if the cluster's config applies */
};
typedef SIM_ARRAY(struct import_workload_setup *) import_setups;

/* ---- container.c: resolves a container's environment and files as the kubelet does ----------- */

/* Rates how likely a container of this name is to be the node. A sidecar has a negative score. */
int import_db_container_likelihood(const struct import_job *job, const char *name,
                                   const char *workload);
/* Returns the database container, or NULL if the pod has no containers or none that matches --container. */
json_t *import_main_container(const struct import_job *job, const json_t *pod,
                              const char *workload);
/* Keeps the data of a ConfigMap or Secret, replacing an earlier one of its name. Returns false for other kinds. */
bool import_keep_configmap_or_secret(struct import_job *job, const json_t *object);
/* Returns true if import_keep_configmap_or_secret has kept an object of this kind and name. */
bool import_is_config_source_kept(struct import_job *job, const char *kind, const char *name);
/* Returns true if a container has referred to the ConfigMap or Secret. */
bool import_is_config_source_used(struct import_job *job, const char *kind, const char *name);
/* Joins a path to a directory unless it is absolute, and resolves ".", ".." and repeated slashes. */
const char *import_clean_path(struct import_job *job, const char *directory, const char *path);
/* Returns an object that maps the variables of `envFrom` and `env` to their texts, with $(NAME) expanded. */
json_t *setup_resolve_env(struct import_workload_setup *setup);
/* Returns true if a key of the object begins with ARC_. */
bool import_has_arc_variable(json_t *data);
/* Returns `command` and `args`, joined into one text for searching. */
const char *setup_command_line(const struct import_workload_setup *setup);
/* Returns the entry of `volumeMounts` that holds an absolute path, or NULL. */
json_t *setup_find_volume_mount(const struct import_workload_setup *setup, const char *path);
/* Returns the path of a key in an entry of the container's `volumeMounts`, such as "volumeMounts.1.name". */
const char *setup_mount_field(const struct import_workload_setup *setup, const json_t *mount,
                              const char *key);
/* Returns the mount that is the most likely to hold the node's files, or NULL. */
json_t *setup_guess_data_mount(const struct import_workload_setup *setup, const json_t *claims);
/* Returns the text of a mounted file, which may be IMPORT_MARK_UNKNOWN, or NULL if no mount provides the file. */
const char *setup_read_mounted_file(const struct import_workload_setup *setup, const char *path);
/* Returns the entry of `volumes` or of `claims` (volumeClaimTemplates; may be NULL) that holds the node's files, and its
 * entry of `volumeMounts`. Both are NULL if the container mounts no such volume. */
json_t *setup_find_data_volume(const struct import_workload_setup *setup, const json_t *claims,
                               json_t **mount_out);

/* ---- image.c --------------------------------------------------------------------------------- */

enum import_program import_program_of_image(const char *image);
/* Returns true if a container of the pod or pod template has the image of Arc or of replisim. */
bool import_has_database_image(const json_t *pod);
/* Sets `program` and `release` from the image and --release. Fails the job for an Arc without peer replication. */
void setup_read_image(struct import_workload_setup *setup, bool has_arc_settings);

/* ---- setup.c --------------------------------------------------------------------------------- */

/* If `pod` is NULL, the configuration is unknown and the simulator's defaults apply; `container` is then NULL or has
 * only an image. Both must live as long as the job. Returns a setup even if it fails the job. */
struct import_workload_setup *setup_read_workload(struct import_job *job,
                                                  const struct import_workload *workload,
                                                  const json_t *pod, const json_t *container,
                                                  struct import_file_location place);
/* Adds a note that begins with the name of the workload. */
void setup_add_summary_note(const struct import_workload_setup *setup, enum import_section section,
                            const char *format, ...) IMPORT_PRINTF(3);
/* Adds a severe note with its details, or a warning if the problem is doubtful. */
void setup_add_problem(const struct import_workload_setup *setup, struct import_problem problem,
                       const char *format, ...) IMPORT_PRINTF(3);
/* Returns true if a missing source, an unknown image or the command may change the settings that the input shows. */
bool setup_may_differ(const struct import_workload_setup *setup);
/* Returns true if the container's command or arguments run `replisim node`, so that its options are in the input. */
bool setup_runs_replisim_node(const struct import_workload_setup *setup);
/* Both lookups return NULL if the key is unset. For setup_nonempty_setting, an empty value counts as unset too. */
struct import_setting *setup_find_setting(const struct import_workload_setup *setup,
                                          const char *variable);
const struct import_setting *setup_nonempty_setting(const struct import_workload_setup *setup,
                                                    const char *variable);
/* Returns the text of the key, or `unset` if it is unset or not fully known. */
const char *setup_setting_value(const struct import_workload_setup *setup, const char *variable,
                                const char *unset);
/* Returns true if the key is unset, and no ConfigMap, Secret or file missing from the input could set it. */
bool setup_is_definitely_unset(const struct import_workload_setup *setup, const char *variable);
/* A boolean setting that is unset or unknown is neither on nor off. */
bool setup_flag_is_on(const struct import_workload_setup *setup, const char *variable);
bool setup_flag_is_off(const struct import_workload_setup *setup, const char *variable);
/* Returns the absolute form of a path that the program's configuration names. */
const char *setup_absolute_path(const struct import_workload_setup *setup, const char *path);
/* Returns the directory in which the node stores its files. */
const char *setup_data_directory(const struct import_workload_setup *setup);
/* Returns false if the input does not show where the node stores its files. */
bool setup_knows_data_directory(const struct import_workload_setup *setup);

/* ---- checks.c and probe.c -------------------------------------------------------------------- */

/* Refuses shared storage, and warns if the program would not start or would not join a cluster. */
void setup_check_configuration(const struct import_workload_setup *setup);
/* Returns the simulated HTTP path, unquoted, for the container's probe `probe_name`, such as "readinessProbe". */
const char *setup_probe_path(const struct import_workload_setup *setup, const char *probe_name);
/* Returns how many seconds the container's preStop hook sleeps, or -1 if it has none or does something else. */
int64_t import_pre_stop_sleep_s(struct import_job *job, const json_t *container);

#endif
