/* A pod: one node id with its volume, address, clock and lives (process lives of a protocol node).
 *
 * A pod's address is new with each rescheduling; its raft id lives in its volume. Probes, scheduling and
 * back-off are in sim/kubernetes, for pods that a controller has taken over. */
#ifndef REPLISIM_SIM_CLUSTER_POD_H
#define REPLISIM_SIM_CLUSTER_POD_H

#include "sim/cluster/world.h"
#include "sim/result/result.h"
#include "sim/ports/store/store.h"

enum sim_pod_state { SIM_POD_DOWN, SIM_POD_BOOTING, SIM_POD_UP, SIM_POD_STOPPING, SIM_POD_PAUSED };

struct rp_node;

struct rp_view sim_pod_id(const struct sim_pod *pod);
/* Its id, unique in the run: in a further cluster it stands behind that one's name ("other/reader-1"), and a
 * twin has its number behind it ("reader-2#2"). */
struct rp_view sim_pod_label(const struct sim_pod *pod);
/* What names this pod alone in its cluster: its id, with its number once it has a twin ("reader-2#1"). */
struct rp_view sim_pod_name(const struct sim_pod *pod);
/* Returns the name for messages: that of its latest Kubernetes pod, or else its label. */
const char *sim_pod_display_name(const struct sim_pod *pod);
bool sim_pod_has_twin(const struct sim_pod *pod); /* another pod has its id, or had it */
/* Returns true if a running twin advertises the same DNS name, so that each connection may reach either (behaviour.md 16). */
bool sim_pod_shares_address(const struct sim_pod *pod);
/* The name that its node uses, or used in its last life: the id, or an alias (behaviour.md 16). */
struct rp_view sim_pod_goes_by(const struct sim_pod *pod);
/* That name, lent as long as the world, if it is the pod's id or was ever its alias; else empty. */
struct rp_view sim_pod_went_by(const struct sim_pod *pod, struct rp_view name);
/* The pod that this one's node means by a name: of twins the one in its node table. NULL: none. */
struct sim_pod *sim_pod_means(struct sim_pod *pod, struct rp_view name);
uint32_t sim_pod_site(const struct sim_pod *pod); /* its place in the network (sim/ports/net) */
struct rp_view sim_pod_role(const struct sim_pod *pod);
struct rp_view sim_pod_zone(const struct sim_pod *pod);
struct rp_view sim_pod_address(const struct sim_pod *pod); /* of the present or last life */
enum rp_release
sim_pod_release(const struct sim_pod *pod); /* of this life; when down, of the next */
enum sim_pod_state sim_pod_state(const struct sim_pod *pod);
bool sim_pod_is_up(const struct sim_pod *pod); /* a process runs: booting, up, paused, stopping */
bool sim_pod_is_ready(const struct sim_pod *pod);
uint64_t sim_pod_life(const struct sim_pod *pod);         /* 1 for the first */
uint64_t sim_pod_number(const struct sim_pod *pod);       /* order of birth, from 0 */
rp_time_ns sim_pod_life_began(const struct sim_pod *pod); /* true virtual time of this life */
/* Returns the grace period of the current or last stop. */
rp_time_ns sim_pod_grace_ns(const struct sim_pod *pod);
/* Truth about its disk, and what this life holds of the world (0 when down). */
struct sim_store *sim_pod_store(struct sim_pod *pod);
size_t sim_pod_armed_timers(const struct sim_pod *pod);
size_t sim_pod_connections(const struct sim_pod *pod);
struct rp_node *sim_pod_node(struct sim_pod *pod); /* NULL when down */
/* The node's monotonic clock now, and for how much of this life it was frozen or hashed, by that clock. */
rp_time_ns sim_pod_clock_ns(const struct sim_pod *pod);
rp_time_ns sim_pod_frozen_ns(const struct sim_pod *pod);
/* Returns the true time at which the latest pause ended, or the present during one. Returns 0 if there was none. */
rp_time_ns sim_pod_frozen_until(const struct sim_pod *pod);
/* The node's wall clock now, in whole seconds since 1970, rounded down. */
int64_t sim_pod_wall_s(const struct sim_pod *pod);
/* Of the present or last life; of the next one before the first. */
const struct rp_config *sim_pod_config(const struct sim_pod *pod);
/* The configuration has this only once the pod has started with it. */
const char *sim_pod_cluster_name(const struct sim_pod *pod);
struct sim_world *sim_pod_world(struct sim_pod *pod);
bool sim_pod_is_gone(
    const struct sim_pod *pod); /* replaced by a new identity: never starts again */

/* Completion of something that takes virtual time. It is an event with the argument 0, unless the run ends first. */
struct sim_wait {
    sim_event_fn done;
    void *context;
};

/* SIGTERM, ordered shutdown, SIGKILL after the grace. Down already: done at once (as an event). */
void sim_pod_stop(struct sim_pod *pod, rp_time_ns grace_ns, const struct sim_wait *wait);
/* host: power loss, unsynced writes may be lost; else SIGKILL, its writes stay. At once. */
void sim_pod_kill(struct sim_pod *pod, bool is_host);
/* Boots from its disk; returns at once. Up already, or kept: nothing. */
void sim_pod_start(struct sim_pod *pod);
bool sim_pod_is_kept(const struct sim_pod *pod); /* a kubelet decides when it starts */
/* Selects the program of the next process. */
void sim_pod_set_release(struct sim_pod *pod, enum rp_release release, rp_version version);
void sim_pod_set_config(struct sim_pod *pod, const struct rp_config *config);
/* Freezes the process for at least this long. */
void sim_pod_pause(struct sim_pod *pod, rp_time_ns duration_ns);
/* Returns false if the process is not frozen. Otherwise `run` is called from an event when it thaws or ends, before its
 * overdue timers, like a request that has waited in a socket. */
bool sim_pod_defer_if_frozen(struct sim_pod *pod, sim_event_fn run, void *context);

struct sim_replace_spec {
    bool is_new_identity;
    bool is_volume_lost;
    bool is_address_kept;
    rp_time_ns grace_ns;       /* 0: killed */
    rp_time_ns start_delay_ns; /* RP_TIME_NEVER: the successor stays down */
    bool has_release;
    enum rp_release release;
    rp_version version;
    const struct rp_config *config; /* or NULL */
};
/* Stops the pod and schedules its successor; gives the successor (the same pod, or a new one for a
 * new identity) at once, before it has booted. */
RP_MUST_USE int sim_pod_replace(struct sim_pod *pod, const struct sim_replace_spec *spec,
                                struct sim_pod **successor_out);

/* A second pod with the id, role, zone, release and configuration of `pod`, which may be up or down, except for what
 * `changes` sets. It has an empty volume and a new address, and does not boot before sim_pod_start. Errors: RP_ERR_FULL
 * (SIM_NODE_COUNT_MAX), RP_ERR_INVALID (a name such as "reader-2#2" is another pod's id). */
RP_MUST_USE int sim_pod_twin(struct sim_pod *pod, const struct sim_add_spec *changes,
                             struct sim_pod **twin_out);

/* Fetches are answered badly from now on, in later lives too, until another call, `duration_ns` (0:
 * no end) or the end of the story. NULL: honest again. The spec is copied; what its `context` points
 * to must stay valid while the fault can apply (timed_fault.h). */
struct fault_hostile_spec;
void sim_pod_set_hostile(struct sim_pod *pod, const struct fault_hostile_spec *spec,
                         rp_time_ns duration_ns);
bool sim_pod_is_hostile(const struct sim_pod *pod);  /* now */
bool sim_pod_was_hostile(const struct sim_pod *pod); /* now or ever before in this run */

/* From now on, on this volume (sim/ports/store/store.h). What is set now: sim_store_faults. */
struct fault_disk_spec;
void sim_pod_set_disk(struct sim_pod *pod, const struct fault_disk_spec *faults);
/* The size of its volume from now on; below what is used, the volume is full. A kept volume takes its size along,
 * unless the successor was given one before it had the volume. A new volume is as large as the one that was lost. */
void sim_pod_set_capacity(struct sim_pod *pod, uint64_t capacity_bytes);
/* Marks in the trace whether its disk is healthy, as it is now. */
void sim_pod_mark_disk(struct sim_pod *pod);

/* How far the node's wall clock is off; drift bends its monotonic clock as well. */
void sim_pod_clock(struct sim_pod *pod, const int64_t *skew_ns, const int64_t *drift_ppm,
                   const int64_t *jump_ns);
/* Sets it right: no skew, no drift, and true time on the wall, whatever was before. */
void sim_pod_clock_right(struct sim_pod *pod);

/* Truth about its disk, verified by content. */
bool sim_pod_has(struct sim_pod *pod, struct rp_view path);
bool sim_pod_holds_all(const struct sim_pod *pod);
/* Visible names in order, after `cursor`; borrowed until the next event. */
size_t sim_pod_files(struct sim_pod *pod, struct rp_view cursor, struct rp_view *paths_out,
                     size_t max);
/* The hash of the bytes that its disk holds now under a visible name, as 64 hex digits. Errors:
 * RP_ERR_NOT_FOUND. */
RP_MUST_USE int sim_pod_sha256(struct sim_pod *pod, struct rp_view path, char hex_out[64]);
/* Behind the node's back. Errors: RP_ERR_NOT_FOUND. */
RP_MUST_USE int sim_pod_remove(struct sim_pod *pod, struct rp_view path);
/* Its files are looked through now, by the node itself: who is down does so at its start. */
void sim_pod_scrub(struct sim_pod *pod);
RP_MUST_USE int sim_pod_corrupt(struct sim_pod *pod, struct rp_view path,
                                enum sim_store_damage kind);
/* A file that nobody registered, put on its disk (off-manifest tests). */
RP_MUST_USE int sim_pod_put(struct sim_pod *pod, struct rp_view path, uint64_t size_bytes);

/* ---- Consensus messages in the hands of attackers (sim/ports/consensus/raft_wire.h) */
struct rp_buffer;
struct rp_chunk;
struct sim_endpoint;
struct sim_raft_message;
/* The message that a datagram carries, borrowed; NULL: it carries none. */
const struct sim_raft_message *sim_pod_raft_message(struct rp_chunk chunk);
/* Encodes the message for that session, signed by its sender. A datagram that an attacker made keeps its MAC. */
void sim_pod_raft_bytes(const struct sim_pod *sender, struct rp_chunk chunk, uint64_t session,
                        struct rp_buffer *bytes_out);
/* The checkers are told that somebody keeps them. */
void sim_pod_note_recording(struct sim_pod *sender, const struct sim_raft_message *message);
/* A datagram of these bytes for that receiver; the reference is the caller's. Errors: RP_ERR_INVALID
 * (they are no message), RP_ERR_NOMEM. */
RP_MUST_USE int sim_pod_raft_chunk(struct sim_pod *receiver, struct rp_view bytes,
                                   struct rp_chunk *chunk_out);
/* Such a datagram goes from that endpoint to the pod's consensus address. Errors likewise. */
RP_MUST_USE int sim_pod_send_raft(struct sim_pod *pod, struct sim_endpoint *from,
                                  struct rp_view bytes);
/* A message that nobody made (enum rp_raft_kind), to the pod in the name of `source`. */
struct sim_raft_message *sim_pod_forge_raft(struct sim_pod *pod, const struct sim_pod *source,
                                            const struct rp_alloc *alloc, int kind);

/* What lies on its disk of the replicated log. False: nothing (another kind of consensus). */
struct sim_pod_log {
    uint64_t raft_id, last_index, durable_index;
};
bool sim_pod_log(const struct sim_pod *pod, struct sim_pod_log *log_out);
/* Raft ids of the voters in the latest configuration there; returns the whole count. */
size_t sim_pod_voters(const struct sim_pod *pod, uint64_t *ids_out, size_t max);
/* Likewise, of those by which its process counts: a change is in force before any disk has it. 0: none runs. */
size_t sim_pod_counted_voters(const struct sim_pod *pod, uint64_t *ids_out, size_t max);

/* The puller's counters, by the names of behaviour.md 7.7; all lives added up. `node` stays NULL. */
struct sim_node_counters sim_pod_counters(struct sim_pod *pod);
/* Events of the present life, start-up included; and a stop or kill at the k-th. */
uint64_t sim_pod_event_count(const struct sim_pod *pod);
void sim_pod_at_event(struct sim_pod *pod, uint64_t event_number, bool is_kill);

#endif
