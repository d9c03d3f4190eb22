/* A meter integrates a level over virtual time, such as "the link is transmitting" or "bytes that nodes are missing".
 * Two readings give the mean level between them. Meters only listen: they create no event, and no simulated code reads
 * them. sim/lag/usage.h samples them. */
#ifndef REPLISIM_SIM_ENGINE_METER_H
#define REPLISIM_SIM_ENGINE_METER_H

#include "sim/base/arena.h"
#include "sim/engine/event_queue.h"

/* X(name, key). The level of a resource is the share of it that is in use. Hardware comes first. */
#define SIM_RESOURCE_TABLE(X)                                                                      \
    X(SIM_METER_LINK_OUT, "link-out")                                                              \
    X(SIM_METER_LINK_IN, "link-in")                                                                \
    X(SIM_METER_LINK, "link")                                                                      \
    X(SIM_METER_SHARED_LINK, "shared-link")                                                        \
    X(SIM_METER_ZONE_OUT, "zone-out")                                                              \
    X(SIM_METER_ZONE_IN, "zone-in")                                                                \
    X(SIM_METER_DISK, "disk")                                                                      \
    X(SIM_METER_DISK_OPERATIONS, "disk-operations")                                                \
    X(SIM_METER_HASH, "hash")                                                                      \
    X(SIM_METER_WORKERS, "workers")                                                                \
    X(SIM_METER_REGISTRAR, "registrar")                                                            \
    X(SIM_METER_LOG, "log")

#define SIM_METER_ENUM(name, key) name,
enum sim_meter_kind { SIM_RESOURCE_TABLE(SIM_METER_ENUM) SIM_METER_AMOUNT /* not a resource */ };
#undef SIM_METER_ENUM

struct sim_meter {
    struct sim_event_queue *queue; /* borrowed */
    enum sim_meter_kind kind;
    size_t index;        /* in the list */
    struct rp_view name; /* of the node, zone or link; owned by the list */
    uint64_t size;       /* bytes or operations a second, or a number of workers; 0 for others */
    double level,
        area; /* `area` is the integral in nanoseconds until `changed_ns`, with all work */
    rp_time_ns changed_ns, work_end_ns;
};

/* The meters of a run, in order of creation. */
struct sim_meters {
    struct sim_event_queue *queue; /* borrowed */
    struct rp_arena arena;         /* owns the meters */
    SIM_ARRAY(struct sim_meter *) all;
};

void sim_meters_init(struct sim_meters *meters, const struct rp_alloc *alloc,
                     struct sim_event_queue *queue);
void sim_meters_clear(struct sim_meters *meters);
/* Returns a new meter, which lives as long as the list. Returns NULL if `meters` is NULL. */
struct sim_meter *sim_meters_add(struct sim_meters *meters, enum sim_meter_kind kind,
                                 struct rp_view name, uint64_t size);

/* These functions act at the current time, and do nothing if `meter` is NULL. */
void sim_meter_set(struct sim_meter *meter, double level);
/* Queues work for a resource that serves in order. It is in use until all its work is done. */
void sim_meter_add_work(struct sim_meter *meter, rp_time_ns work_ns);
/* Counts an amount, so that the mean level is the amount per second. */
void sim_meter_count(struct sim_meter *meter, double amount);

/* Returns the integral of the level, in nanoseconds, until now. */
double sim_meter_read(const struct sim_meter *meter, rp_time_ns now_ns);

#endif
