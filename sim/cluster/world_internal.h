/* Functions that the files of sim/cluster and sim/truth share with each other only. */
#ifndef REPLISIM_SIM_CLUSTER_WORLD_INTERNAL_H
#define REPLISIM_SIM_CLUSTER_WORLD_INTERNAL_H

#include "sim/cluster/world_state.h"

/* world_setup.c: deep; cleared by sim_world_spec_clear */
void sim_world_spec_copy(const struct sim_world_spec *source, struct sim_world_spec *target);

/* pod_datagram.c */
struct sim_secrets sim_pod_secrets(const struct sim_pod *pod); /* of the next life */
/* struct sim_consensus_transport */
void sim_pod_send_message(void *pod, struct rp_view address, struct sim_raft_message *message,
                          size_t size_bytes);
/* sim_datagram_fn */
void sim_pod_receive_message(void *pod, const struct sim_net_arrival *arrival,
                             struct rp_chunk chunk);

/* world.c */
bool sim_world_is_first(const struct sim_world *world);
void sim_world_see(struct sim_world *world, struct sim_pod *pod,
                   const struct rp_observation *observation);

/* world_cut_off.c: when a pod is born, or is to come back as another release */
void sim_world_note_macs(struct sim_world *world, const struct sim_pod *pod);
void sim_world_cut_off_see(struct sim_world *world, struct sim_pod *pod,
                           const struct rp_observation *observation);

/* world.c: Returns what the true wall clock showed when the run was created. */
int64_t sim_run_epoch_unix_ns(const struct sim_run *run);

/* pod_names.c */
void sim_pod_took_alias(struct sim_pod *pod, struct rp_view name); /* in this life; copied */
/* The peer of an observation for traces and reports: the server of a fetch and the origin of a file are told by
 * their labels within the cluster. */
struct rp_view sim_pod_peer_label(struct sim_pod *pod, const struct rp_observation *seen);

/* pod_still.c */
bool sim_pod_is_still(const struct sim_pod *pod); /* no event reaches the process */
/* Just before it stands still, for whatever reason. */
void sim_pod_hold(struct sim_pod *pod);
/* A reason is over: what has waited comes, unless there is another. */
void sim_pod_go_on(struct sim_pod *pod);
void sim_pod_hashed(void *context, size_t length_bytes); /* struct sim_hasher */
rp_time_ns sim_pod_free_at(void *context);               /* struct sim_gate */

/* discovery.c */
void sim_world_mark_formed(struct sim_world *world);
/* Writes the address that the pod advertises for a port, which is given as ":9100". */
void sim_pod_advertised(const struct sim_pod *pod, const char *port,
                        char address_out[SIM_ADDRESS_BYTES_MAX]);
/* Returns the value of `seeds` for the next start of the pod. The caller frees it. */
char *sim_pod_seed_addresses(const struct sim_pod *pod);
/* Returns the value of `raft_bootstrap` for a start of the pod at this moment. */
bool sim_pod_bootstraps(struct sim_pod *pod);

/* port_watch.c */
/* Wraps the pod's ports for the network, consensus and memory, so that the checkers see what the node does. */
void sim_pod_watch_ports(struct sim_pod *pod);
/* Connects the new node to the network and to consensus, through the watch. */
void sim_pod_watch_node(struct sim_pod *pod);

/* pod_member.c */
/* Called at each start, before the ports are made. */
void sim_pod_prepare_member(struct sim_pod *pod);
/* Returns false if the message needs a new connection whose handshake exceeds the release's limit, or if the pod closes
 * the connection because it does not know the type of the request. */
bool sim_pod_accepts_connection(struct sim_pod *pod, const struct sim_raft_message *message,
                                sim_site from);
/* Called before a message is delivered. The first AppendEntries of a process decides when it gets the log. */
void sim_pod_delay_log(struct sim_pod *pod, const struct sim_raft_message *message, sim_site from);

/* Returns zeros unless the scenario has `shortcuts`. */
struct sim_raft_shortcut sim_pod_raft_shortcut(const struct sim_pod *pod);

/* Implements struct rp_neighbour_port. The context is a pod. */
struct rp_node *sim_pod_find_neighbour(void *context, struct rp_view address);

/* Returns the IP address and port of the message's target if a connection to it is open, else `address`. */
struct rp_view sim_pod_connected_address(const struct sim_pod *pod,
                                         const struct sim_raft_message *message,
                                         struct rp_view address);

/* pod.c, pod_life.c, address.c */
void sim_pod_count_effect(const struct sim_pod *pod, const char *kind); /* of the running call */
/* Counts a fault under `name` in the result, and publishes it in the trace. */
void sim_pod_record_fault(const struct sim_pod *pod, const char *name, enum sim_fault_kind kind,
                          struct rp_view text);
void sim_pod_place_config(struct sim_pod *pod);
void sim_pod_keep_leases(struct sim_pod *pod); /* at the address of its new life */
void sim_pod_new_address(struct sim_pod *pod);
void sim_pod_vacate(struct sim_pod *pod); /* its host answers no more */
void sim_pod_new_folder(struct sim_pod *pod);
/* Call this after anything that may change the state or the readiness of the process. */
void sim_pod_note_state(struct sim_pod *pod);
void sim_pod_notify_keeper(const struct sim_pod *pod);
void sim_pod_keep_counters(struct sim_pod *pod);
void sim_pod_thaw(struct sim_pod *pod);

/* pod_walk_cost.c: implements rp_walk_cost_port.find; `state` is the pod. */
struct rp_walk_cost sim_pod_find_walk_cost(void *state, size_t high_water);

/* pod_unchanged.c: implements rp_unchanged_port; `state` is the pod. */
bool sim_pod_has_believed_files(void *state);
bool sim_pod_find_unchanged(void *state, struct rp_view cursor, struct rp_unchanged *unchanged_out);

/* Has staged compaction enabled during set-up, unless the cluster has older nodes, which must all get in. */
void sim_pod_set_up_staging(struct sim_pod *pod);

#endif
