/* An incident on its way to a scenario:
 *
 *   read     events and pods      -> records about objects, as Kubernetes folded them
 *   members  objects              -> the pods of the cluster by name; each name becomes a node
 *   setups   workloads            -> their release, configuration and readiness probe
 *   unfold   the records of a pod -> steps, each at one time
 *   cast     members              -> their roles and volumes, and which run at first
 *   decide   steps of a member    -> what each does to the node, by the state that it is in
 *   write    all steps            -> Lua
 *
 * Times are seconds since 1970; 0 is none. Texts have passed import_name, so equal ones are one pointer. */
#ifndef REPLISIM_SIM_IMPORT_INCIDENT_INCIDENT_H
#define REPLISIM_SIM_IMPORT_INCIDENT_INCIDENT_H

#include "sim/import/workload/setup.h"

#define INCIDENT_LEAD_S         30 /* of the story before the first event */
#define INCIDENT_BACK_OFF_S     10
#define INCIDENT_BACK_OFF_MAX_S 300
#define INCIDENT_PROBE_PERIOD_S 10
#define INCIDENT_GRACE_S        30
#define INCIDENT_HOOK_FAILED    "FailedPreStopHook"

/* Within one second and one pod they happen in this order. */
enum incident_what {
    INCIDENT_SCHEDULED,
    INCIDENT_MACHINE_LOST,
    INCIDENT_REBOOTED,
    INCIDENT_MACHINE_BACK,
    INCIDENT_NOT_ALIVE,    /* a liveness or start-up probe failed */
    INCIDENT_PROBE_KILLED, /* the kubelet stops the container, to start it again */
    INCIDENT_EXITED,
    INCIDENT_BACK_OFF, /* the container has exited by now */
    INCIDENT_STARTED,
    INCIDENT_READY,
    INCIDENT_NOT_READY,
    INCIDENT_EVICTED,
    INCIDENT_STOPPED, /* the pod is deleted */
    INCIDENT_MENDED,  /* no event: it is down when they end, and comes back */
    INCIDENT_TOLD,    /* it explains others, and does nothing */
    INCIDENT_QUIET,   /* known, and not worth a line */
    INCIDENT_UNKNOWN
};

enum incident_storage {
    INCIDENT_STORAGE_UNKNOWN,
    INCIDENT_CLAIM,
    INCIDENT_HOST_PATH,
    INCIDENT_OF_POD
};

/* What the file of pods says of one. */
struct incident_facts {
    const char *container; /* the node's; NULL: it has not that of --container */
    enum import_role role;
    const char *json; /* the pod without its status */
    struct import_place place;
    int64_t created_s, grace_s, restart_count;
    int64_t pre_stop_s; /* -1: it has no hook that only sleeps */
    int64_t readiness_period_s, liveness_period_s;
    bool has_selected_label, has_pre_stop, is_finished;
};

struct incident_image {
    const char *name;
    const char *container; /* NULL: not known */
    int64_t time_s;
    size_t line;
};

/* A pod with its uid, a machine, or whatever else an event is about. */
struct incident_object {
    const char *kind, *namespace_name, *name, *uid;
    const char *machine;          /* of a pod; NULL: not known */
    struct incident_facts *facts; /* NULL: it is not in the file of pods */
    struct incident_member *member;
    struct import_list records, images;
    bool is_used;      /* a machine that has a pod of the cluster */
    size_t fact_count; /* records that come from its status */
    size_t quiet_count;
    int64_t first_s; /* the earliest time at which it is known to exist */
    int64_t born_s;
    size_t number; /* in the order of the files */
    size_t rank;   /* among the pods of its name, by age */
};

struct incident_record {
    enum incident_what what;
    const char *reason;
    const char *container; /* NULL: it is about the whole pod */
    bool is_of_init, is_of_pods;
    uint64_t series; /* equal in the versions of one event */
    int64_t first_s, last_s, count;
    size_t line;
};

struct incident_workload {
    struct import_workload base;
    struct import_list members;
    const struct incident_facts *facts; /* of its newest pod; NULL: none has any */
    struct import_setup *setup;
    const char *probe_path; /* of its readiness probe, as n:ready takes it */
    const char *container;  /* NULL: only sidecars were seen */
    enum incident_storage storage;
    const struct incident_member *claim_holder; /* a deleted pod whose claim the next one takes */
};

struct incident_member {
    struct incident_workload *workload;
    const char *name;
    int64_t ordinal; /* -1: it has none */
    struct import_list pods, steps;
    enum import_role role;
    bool is_cast;    /* it is a node of the scenario */
    bool is_initial; /* it runs when the story begins */
    const char *node_id;
};

enum incident_action {
    INCIDENT_DO_NOTHING, /* a comment */
    INCIDENT_DO_OMIT,
    INCIDENT_DO_ADD,
    INCIDENT_DO_SUCCEED, /* a pod with a new name takes the volume of `predecessor` */
    INCIDENT_DO_REPLACE,
    INCIDENT_DO_START,
    INCIDENT_DO_RESTART, /* as START, after a stop that may not be over */
    INCIDENT_DO_STOP,
    INCIDENT_DO_RETIRE, /* a stop for good, with the loss of the volume */
    INCIDENT_DO_CRASH,
    INCIDENT_DO_POWER_OFF,
    INCIDENT_DO_ISOLATE,
    INCIDENT_DO_COMPARE
};

struct incident_step {
    int64_t time_s;
    enum incident_what what;
    const char *reason;
    const struct incident_object *object;
    size_t number; /* in the order of their making */
    bool is_estimated, is_of_pods;
    bool is_late; /* a BackOff that may have been reported before, for the same crash */
    /* Decided: */
    enum incident_action action;
    int64_t delay_ms; /* keeps the order of what happens to a node within a second */
    int64_t span_s;   /* the grace of a stop; how long a node is cut off, or 0 for ever */
    bool is_volume_lost;
    const struct incident_member *predecessor;
    const char *remark; /* follows the reason in the scenario; NULL: none */
};

struct incident {
    struct import_job *job;
    const char *events_file, *pods_file; /* the second is NULL without one */
    struct import_source source;         /* of the events */
    json_t *kept;                        /* owned; the values that setups borrow */
    struct rp_table objects;
    struct import_list setups; /* of the selected workloads */
    struct import_list workloads;
    struct import_list members;  /* of the selected workloads */
    struct import_list machines; /* objects: those of the members */
    struct import_list steps;
    struct import_list nodes; /* members, in the order in which they come */
    size_t initial_counts[IMPORT_ROLE_COUNT];
    bool has_own_writer; /* writer-1 is no pod */
    size_t event_count;
    int64_t unfolded_count;
    int64_t since_s, until_s; /* steps lie between them */
    int64_t begin_s, end_s;   /* time 0 of the story; its last event */
};

/* Each gives false when the job has failed. */
bool incident_read(struct incident *incident, const struct import_file *events,
                   const struct import_file *pods);
bool incident_find_members(struct incident *incident);
bool incident_read_setups(struct incident *incident);
bool incident_unfold(struct incident *incident);
bool incident_cast(struct incident *incident);
void incident_decide(struct incident *incident);
void incident_tell_rest(struct incident *incident);
void incident_write(struct incident *incident);

/* Is it about the pod as a whole, or about the node's container? */
bool incident_is_of_node(const struct incident_object *pod, const struct incident_record *record);
/* A copy, at the end of the incident's steps, and of those of the object's member. */
struct incident_step *incident_add_step(struct incident *incident, struct incident_step step);

/* The container ends, and the pod stays. */
static inline bool incident_is_exit(enum incident_what what)
{
    return what == INCIDENT_EXITED || what == INCIDENT_PROBE_KILLED || what == INCIDENT_BACK_OFF;
}

static inline bool incident_is_of_machine(enum incident_what what)
{
    return what == INCIDENT_MACHINE_LOST || what == INCIDENT_REBOOTED ||
           what == INCIDENT_MACHINE_BACK;
}

static inline int64_t incident_step_ms(const struct incident_step *step)
{
    return step->time_s * 1000 + step->delay_ms;
}

/* "arc" of "arc-2" and of "arc-7d9f8c6b5-x2x4k", with what the name says of its controller. */
const char *incident_workload_name(struct import_job *job, const char *pod_name,
                                   enum import_kind *kind_out, int64_t *ordinal_out);

#endif
