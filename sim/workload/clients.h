/* Clients that write at their own pace, whatever the cluster does, and say which pods they query.
 *
 * Writes take turns among the pods of a Service, and skip those that cannot take a connection. A write is refused if
 * no pod is left, if a node without a buffer cannot store it, or by a fence (fence.h). The ledger
 * (sim/truth/ledger.h) records each one. The cluster also counts as having no writer while a write to any pod of a
 * Service would fail at a fence or on its way to the primary, and while a write has waited for its answer for longer
 * than the lag tolerance.
 * A deletion of rows goes directly to the primary writer, as Arc requires, and rewrites one of its files.
 * Queries are not sent: the ledger knows at every instant what each pod would return.
 *
 * Not modelled: the network between clients and pods, timeouts, and retries of refused writes. */
#ifndef REPLISIM_SIM_WORKLOAD_CLIENTS_H
#define REPLISIM_SIM_WORKLOAD_CLIENTS_H

#include "sim/cluster/pod.h"
#include "sim/engine/arrivals.h"

struct sim_clients;

/* A write of this many rows fills any buffer, so it is a file. Such writes wait while 256 flushes are in progress. */
#define SIM_CLIENTS_FILE_ROWS UINT32_MAX

/* All pods of a controller, or one of them. */
struct sim_backend {
    const char *controller; /* lives as long as the world */
    const char *pod;        /* is copied; NULL: all pods */
    size_t service_index;
};

/* The pods that one or more Services select. Clients use them all, and an outage of any one Service counts. */
struct sim_selector {
    const struct sim_backend *backends; /* the array is copied; service_index counts up from 0 */
    size_t count;                       /* 0: there is no such Service */
};

struct sim_clients_spec {
    rp_time_ns interval_ns; /* the mean time between two writes */
    enum sim_arrivals arrivals;
    struct sim_range
        every_ns; /* unless it is zero, each time between two writes is drawn from it */
    struct sim_range size_bytes;
    uint64_t row_count;
    sim_chance deletion_chance; /* that a regular write deletes rows instead of adding some */
    const char *measurement;    /* is copied */
    uint64_t
        measurement_count; /* each write is divided among this many, whose names are numbered */
    rp_time_ns buffer_age_min_ns; /* overrides any shorter `ingest.max_buffer_age_ms` */
    /* Without a Service, writes go to all writers, and queries to all nodes but compactors. */
    struct sim_selector writes, queries;
    bool
        leaves_at_sigterm; /* otherwise clients use a terminating pod for as long as it takes writes */
};

struct sim_clients_status {
    /* A write that is neither acknowledged nor refused is still being flushed or forwarded. */
    uint64_t write_count, acknowledged_count, refused_count;
    uint64_t file_count;
    uint64_t deletion_count; /* the acknowledged writes that have deleted rows */
};

/* Starts clients in the scenario's own cluster. They live as long as the world, and write until the scenario ends. */
struct sim_clients *sim_clients_start(struct sim_world *world, const struct sim_clients_spec *spec);
/* Sends one additional write. */
void sim_clients_write(struct sim_clients *clients);
/* Replaces the Services of the clients. */
void sim_clients_move(struct sim_clients *clients, struct sim_selector writes,
                      struct sim_selector queries);
/* From now on, sends this many regular writes as one, to a single measurement. 1 restores the load of the spec.
 * Returns false, and changes nothing, if a write would exceed 1 TiB or come less than once an hour. */
bool sim_clients_combine(struct sim_clients *clients, uint64_t count);
void sim_clients_stop(struct sim_clients *clients);
struct sim_clients_status sim_clients_status(const struct sim_clients *clients);

/* Records the writes that still wait for an answer, or to be sent. Call it once, when the scenario ends. */
void sim_clients_end(struct sim_world *world);

/* Returns true if all clients have stopped, and a running node has yet to flush some of their writes. */
bool sim_clients_await_last_flush(const struct sim_world *world);

#endif
