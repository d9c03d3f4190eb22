/* Turns the events of an incident into a scenario. Each file is one stage:
 *
 *   read     events and pods      -> records about objects, aggregated as Kubernetes reports them
 *   members  objects              -> the pods of the cluster by name; each name becomes a node
 *   setups   workloads            -> their release, configuration and readiness probe
 *   unfold   the records of a pod -> steps, each at one time
 *   roles    members              -> their roles and volumes, and which of them run at the beginning
 *   actions  steps of a member    -> what each step does to the node, given the node's state
 *   ignored  the other records    -> notes
 *   write    all steps            -> Lua
 *
 * A "host" is a Kubernetes Node. Times are seconds since 1970, and 0 stands for none. Strings are interned by
 * import_intern_printable, so equal strings have the same address. */
#ifndef REPLISIM_SIM_IMPORT_INCIDENT_INCIDENT_H
#define REPLISIM_SIM_IMPORT_INCIDENT_INCIDENT_H

#include "sim/import/read/items.h"
#include "sim/import/workload/scenario.h"

#define INCIDENT_LEAD_S         30 /* how long the scenario runs before the first event */
#define INCIDENT_BACK_OFF_S     10
#define INCIDENT_BACK_OFF_MAX_S 300
#define INCIDENT_PROBE_PERIOD_S 10
#define INCIDENT_GRACE_S        30
#define INCIDENT_HOOK_FAILED    "FailedPreStopHook"

/* The order of this enum breaks ties between a pod's events that have the same second. */
enum incident_type {
    INCIDENT_SCHEDULED,
    INCIDENT_HOST_LOST,
    INCIDENT_REBOOTED,
    INCIDENT_HOST_BACK,
    INCIDENT_NOT_ALIVE,    /* a liveness or startup probe failed */
    INCIDENT_PROBE_KILLED, /* the kubelet stops the container in order to restart it */
    INCIDENT_EXITED,
    INCIDENT_BACK_OFF, /* a BackOff event: the container exited at or before this time */
    INCIDENT_STARTED,
    INCIDENT_READY,
    INCIDENT_NOT_READY,
    INCIDENT_EVICTED,
    INCIDENT_STOPPED,   /* the pod is deleted */
    INCIDENT_RECOVERED, /* the importer restarts a pod that is still down after the last event */
    INCIDENT_CONTEXT,   /* the event only gives context, and becomes a comment in the scenario */
    INCIDENT_ROUTINE,   /* a routine event, which is counted but not replayed */
    INCIDENT_UNKNOWN
};

enum incident_storage { INCIDENT_CLAIM, INCIDENT_HOST_PATH, INCIDENT_EPHEMERAL };

/* The facts that a Pod object gives and events do not. */
struct incident_pod_facts {
    const char *container; /* the database container; NULL if --container names none in this pod */
    enum import_role role;
    const char *json; /* the pod without its status */
    struct import_file_location place;
    int64_t created_s, grace_s, restart_count;
    int64_t pre_stop_s; /* how long the preStop hook sleeps; -1 unless the hook is a plain sleep */
    int64_t readiness_period_s, liveness_period_s; /* 0 stands for the default */
    bool has_selected_label, has_pre_stop, is_finished;
};

struct incident_image {
    const char *name;
    const char *container; /* NULL if unknown */
    int64_t time_s;
    size_t line;
};

/* An event, which Kubernetes may have aggregated from `count` occurrences, or a time in the status of a pod. */
struct incident_event_record {
    enum incident_type type;
    bool is_init_container, is_from_status;
    const char *reason;
    const char *container; /* NULL if the record concerns the whole pod */
    uint64_t series;       /* a hash of the event's name; identifies updates of the same event */
    int64_t first_s, last_s, count;
    size_t line;
};
typedef SIM_ARRAY(struct incident_event_record *) incident_records;

/* A Kubernetes object that events refer to: a pod (identified by uid), a Node, or any other kind. */
struct incident_object {
    const char *kind, *namespace_name, *name, *uid; /* the key in `objects`; must come first */
    const char *host;                               /* where a pod runs; NULL if unknown */
    struct incident_pod_facts *facts;               /* NULL if the input has no Pod object for it */
    struct incident_member *member;
    incident_records records;
    SIM_ARRAY(struct incident_image *) images;
    bool is_used;      /* the object is a host that runs a pod of the cluster */
    bool is_ambiguous; /* some events have no uid, and may belong to a later pod of the same name */
    uint32_t status_record_count;
    size_t routine_event_count;
    int64_t first_s; /* the earliest time at which it is known to exist */
    int64_t born_s;  /* when a pod was created or scheduled */
    size_t number;   /* the object's position in the input files */
    size_t rank;     /* the pod's index among the pods with the same name, oldest first */
};
typedef SIM_ARRAY(struct incident_object *) incident_objects;

enum incident_action {
    INCIDENT_DO_COMMENT,
    INCIDENT_DO_OMIT,
    INCIDENT_DO_ADD,
    INCIDENT_DO_SUCCEED, /* a pod with a new name takes the volume of `predecessor` */
    INCIDENT_DO_REPLACE,
    INCIDENT_DO_REPLACE_EMPTY, /* the new pod has an empty volume */
    INCIDENT_DO_START,
    INCIDENT_DO_RESTART, /* restarts a container whose graceful stop may still be in progress */
    INCIDENT_DO_STOP,
    INCIDENT_DO_RETIRE, /* a permanent stop that loses the volume */
    INCIDENT_DO_CRASH,
    INCIDENT_DO_POWER_OFF,
    INCIDENT_DO_ISOLATE,
    INCIDENT_DO_COMPARE,
    INCIDENT_ACTION_COUNT
};

struct incident_step {
    int64_t time_s;
    enum incident_type type;
    const char *reason;
    const struct incident_object *object;
    size_t number; /* the step's position in the order of creation */
    bool is_estimated, is_from_status;
    bool is_late; /* a repeated BackOff event, whose crash may have been reported already */
    /* actions.c sets the remaining members. */
    enum incident_action action;
    int64_t delay_ms; /* an offset that orders one node's steps within the same second */
    int64_t span_s;   /* a stop's grace period, or an isolation's duration (0: it never ends) */
    const struct incident_member *predecessor;
    const char *remark; /* extra text for the step's comment in the scenario; may be NULL */
};
typedef SIM_ARRAY(struct incident_step *) incident_steps;

/* A cluster member: all successive pods that have the same name, such as every incarnation of "arc-0". */
struct incident_member {
    struct import_node node;
    struct incident_workload *workload;
    int64_t ordinal; /* -1 unless the pods belong to a StatefulSet */
    incident_objects pods;
    incident_steps steps;
};
typedef SIM_ARRAY(struct incident_member *) incident_members;

struct incident_workload {
    struct import_workload base;
    incident_members members;
    incident_objects pods; /* the pods of all members, if the workload is selected */
    const struct incident_pod_facts
        *facts; /* the facts of its newest pod; NULL if no pod has any */
    struct import_workload_setup *setup;
    const char *probe_path; /* the readiness probe's HTTP path, as passed to the Lua call n:ready */
    const char *container;  /* the node's container; NULL if only sidecars were seen */
    enum incident_storage storage;
    const struct incident_member
        *claim_holder; /* a deleted pod whose PVC the next new pod takes over */
};

struct incident {
    struct import_job *job;
    const char *pods_file;                /* the file that has Pod objects, or NULL */
    struct import_event_file_info source; /* describes the file of events */
    struct rp_table objects;
    /* Workloads and pods of the database cluster; other applications are excluded. */
    SIM_ARRAY(struct incident_workload *) workloads;
    incident_members members;
    incident_members nodes; /* the simulated members, in the order in which they start */
    incident_objects pods, hosts;
    incident_steps steps;
    struct import_cluster cluster;
    size_t event_count;
    int64_t unfolded_count;
    int64_t since_s, until_s; /* all steps lie between these times */
    int64_t begin_s, end_s;   /* the Unix times of the scenario's start and of its last event */
};

/* The stages of the import, in order. Those that return bool return false if the import has failed. */
bool incident_read(struct incident *incident, const struct import_file *events,
                   const struct import_file *pods);
bool incident_find_members(struct incident *incident);
bool incident_read_workload_configs(struct incident *incident);
bool incident_expand_to_steps(struct incident *incident);
bool incident_assign_roles(struct incident *incident);
void incident_decide_actions(struct incident *incident);
void incident_report_ignored_events(struct incident *incident);
void incident_write_scenario(struct incident *incident);

/* Returns true if the record concerns the whole pod or the node's container. */
bool incident_is_about_db_container(const struct incident_object *pod,
                                    const struct incident_event_record *record);
/* Appends a copy to the steps of the incident and of the object's member, and returns it. */
struct incident_step *incident_add_step(struct incident *incident, struct incident_step step);
void incident_sort_steps(incident_steps *steps);

/* What the name of a pod reveals: "arc-2" and "arc-7d9f8c6b5-x2x4k" both belong to the workload "arc". */
struct incident_pod_owner {
    const char *name;
    enum import_kind kind;
    int64_t ordinal; /* -1 unless the owner is a StatefulSet */
};
struct incident_pod_owner incident_owner_from_pod_name(struct import_job *job,
                                                       const char *pod_name);

/* Lowers `first_s` to this time, unless the time is 0. */
static inline void incident_update_first_seen(struct incident_object *object, int64_t time_s)
{
    if (time_s != 0 && (object->first_s == 0 || time_s < object->first_s)) {
        object->first_s = time_s;
    }
}

/* Returns true if the container ends and the pod stays. */
static inline bool incident_is_container_exit(enum incident_type type)
{
    return type == INCIDENT_EXITED || type == INCIDENT_PROBE_KILLED || type == INCIDENT_BACK_OFF;
}

static inline int64_t incident_step_time_ms(const struct incident_step *step)
{
    return step->time_s * 1000 + step->delay_ms;
}

#endif
