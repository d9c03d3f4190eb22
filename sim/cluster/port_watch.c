/* The ports of one life, watched from outside: what the node asks of the network, of consensus and of
 * memory passes through here on its way, unchanged, and the checkers hear of it.
 *
 *   node <--- port watch ---> whatever decorates or implements the ports
 *
 * It lies next to the node, so it sees what the node itself does, not what faults make of it. */
#include "protocol/decision.h"
#include "protocol/raft/bridge.h"
#include "sim/truth/history.h"
#include "sim/cluster/world_internal.h"
#include "sim/truth/witness.h"

struct sim_port_watch {
    struct sim_alloc_watch *memory;     /* borrowed */
    const struct sim_check_port *check; /* borrowed */
    struct check_pod *pod;
    struct sim_pod *owner; /* borrowed */
    struct rp_net_port net;
    struct rp_consensus_port consensus;
    struct rp_net_events node_events;
    struct rp_consensus_events node_log;
};

/* ---- Calls of the node ------------------------------------------------------------------------- */

static int net_listen(void *state)
{
    struct sim_port_watch *watch = state;
    return watch->net.listen(watch->net.state);
}

static void net_listen_stop(void *state)
{
    struct sim_port_watch *watch = state;
    watch->net.listen_stop(watch->net.state);
}

static int net_dial(void *state, struct rp_view address, rp_conn *conn_out)
{
    struct sim_port_watch *watch = state;
    int error = watch->net.dial(watch->net.state, address, conn_out);
    if (error == 0) {
        watch->check->conn_opened(watch->pod, *conn_out, false);
    }
    return error;
}

static size_t net_send(void *state, rp_conn conn, struct rp_chunk chunk)
{
    struct sim_port_watch *watch = state;
    size_t taken = watch->net.send(watch->net.state, conn, chunk);
    watch->check->conn_sent(watch->pod, conn, rp_chunk_slice(chunk, 0, taken));
    return taken;
}

static void net_pause(void *state, rp_conn conn, bool is_paused)
{
    struct sim_port_watch *watch = state;
    watch->net.pause(watch->net.state, conn, is_paused);
}

static void net_close(void *state, rp_conn conn)
{
    struct sim_port_watch *watch = state;
    watch->net.close(watch->net.state, conn);
    watch->check->conn_closed(watch->pod, conn, true);
}

static void net_abort(void *state, rp_conn conn)
{
    struct sim_port_watch *watch = state;
    watch->net.abort(watch->net.state, conn);
    watch->check->conn_closed(watch->pod, conn, true);
}

static size_t net_unsent(void *state, rp_conn conn)
{
    struct sim_port_watch *watch = state;
    return watch->net.unsent_bytes(watch->net.state, conn);
}

static void propose(void *state, struct rp_consensus_request *request, struct rp_view command)
{
    struct sim_port_watch *watch = state;
    watch->check->effect(watch->pod, SIM_EFFECT_PROPOSAL);
    watch->check->proposes(watch->pod, command);
    watch->consensus.propose(watch->consensus.state, request, command);
}

static void admit(void *state, struct rp_consensus_request *request, const struct rp_member *member,
                  rp_time_ns deadline_ns)
{
    struct sim_port_watch *watch = state;
    watch->check->effect(watch->pod, SIM_EFFECT_MEMBERSHIP);
    watch->consensus.admit(watch->consensus.state, request, member, deadline_ns);
}

static bool is_member(void *state, uint64_t raft_id)
{
    struct sim_port_watch *watch = state;
    return watch->consensus.is_member(watch->consensus.state, raft_id);
}

static bool awaits_vote(void *state)
{
    struct sim_port_watch *watch = state;
    return watch->consensus.awaits_vote(watch->consensus.state);
}

static uint64_t peer_session(void *state, uint64_t raft_id, bool *is_active_out)
{
    struct sim_port_watch *watch = state;
    return watch->consensus.peer_session(watch->consensus.state, raft_id, is_active_out);
}

static rp_time_ns peer_silence(void *state, uint64_t raft_id)
{
    struct sim_port_watch *watch = state;
    return watch->consensus.peer_silence(watch->consensus.state, raft_id);
}

static bool is_refused_by_majority(void *state)
{
    struct sim_port_watch *watch = state;
    return watch->consensus.is_refused_by_majority(watch->consensus.state);
}

static void ask_heard(void *state, uint64_t raft_id)
{
    struct sim_port_watch *watch = state;
    watch->consensus.ask_heard(watch->consensus.state, raft_id);
}

static void fence(void *state, uint64_t raft_id, uint64_t session)
{
    struct sim_port_watch *watch = state;
    watch->consensus.fence(watch->consensus.state, raft_id, session);
}

static void expel(void *state, struct rp_consensus_request *request, uint64_t raft_id)
{
    struct sim_port_watch *watch = state;
    watch->check->effect(watch->pod, SIM_EFFECT_MEMBERSHIP);
    watch->consensus.expel(watch->consensus.state, request, raft_id);
}

static void departed(void *state, uint64_t raft_id)
{
    struct sim_port_watch *watch = state;
    watch->check->effect(watch->pod, SIM_EFFECT_MEMBERSHIP);
    watch->consensus.departed(watch->consensus.state, raft_id);
}

static void route(void *state, uint64_t raft_id, struct rp_view raft_address)
{
    struct sim_port_watch *watch = state;
    watch->consensus.route(watch->consensus.state, raft_id, raft_address);
}

static void warn_of_second_cluster(const struct sim_pod *pod)
{
    if (pod->world->is_formed && pod->raft != NULL && sim_raft_folder_is_empty(pod->folder)) {
        pod->world->run->result.has_warned_of_cause = true;
        sim_warnings_add_named(&pod->world->run->result.warnings, "", sim_pod_display_name(pod),
                               " founded a second cluster, because it started on an empty volume "
                               "with raft_bootstrap (ARC_CLUSTER_RAFT_BOOTSTRAP). Turn that off "
                               "once the cluster has formed.",
                               true);
    }
}

static int start(void *state, bool is_bootstrap)
{
    struct sim_port_watch *watch = state;
    if (is_bootstrap) {
        warn_of_second_cluster(watch->owner);
    }
    return watch->consensus.start(watch->consensus.state, is_bootstrap);
}

static struct rp_consensus_status status(void *state)
{
    struct sim_port_watch *watch = state;
    return watch->consensus.status(watch->consensus.state);
}

static void read_index(void *state, struct rp_consensus_request *request, rp_time_ns deadline_ns)
{
    struct sim_port_watch *watch = state;
    watch->consensus.read_index(watch->consensus.state, request, deadline_ns);
}

static void transfer(void *state, struct rp_consensus_request *request, rp_time_ns deadline_ns)
{
    struct sim_port_watch *watch = state;
    watch->consensus.transfer(watch->consensus.state, request, deadline_ns);
}

static void leave(void *state, struct rp_consensus_request *request, rp_time_ns deadline_ns)
{
    struct sim_port_watch *watch = state;
    watch->check->effect(watch->pod, SIM_EFFECT_LEAVE);
    watch->consensus.leave(watch->consensus.state, request, deadline_ns);
}

static void stop(void *state, struct rp_consensus_request *request)
{
    struct sim_port_watch *watch = state;
    watch->consensus.stop(watch->consensus.state, request);
}

/* ---- Calls into the node ------------------------------------------------------------------------ */

static void on_accepted(void *context, rp_conn conn)
{
    struct sim_port_watch *watch = context;
    watch->check->conn_opened(watch->pod, conn, true);
    watch->node_events.accepted(watch->node_events.context, conn);
}

static void on_connected(void *context, rp_conn conn, int error)
{
    struct sim_port_watch *watch = context;
    if (error != 0) {
        watch->check->conn_closed(watch->pod, conn, false);
    } else {
        watch->check->conn_established(watch->pod, conn);
    }
    watch->node_events.connected(watch->node_events.context, conn, error);
}

static void on_asked(void *context, size_t size_bytes)
{
    struct sim_port_watch *watch = context;
    watch->check->allocated(watch->pod, size_bytes);
}

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct sim_port_watch *watch = context;
    watch->check->call_begins(watch->pod, conn, chunk);
    watch->memory->context = watch;
    watch->memory->asked = on_asked;
    watch->node_events.received(watch->node_events.context, conn, chunk);
    watch->memory->asked = NULL;
    watch->check->call_ends(watch->pod);
}

static void on_writable(void *context, rp_conn conn)
{
    struct sim_port_watch *watch = context;
    watch->node_events.writable(watch->node_events.context, conn);
}

static void on_ended(void *context, rp_conn conn, int error)
{
    struct sim_port_watch *watch = context;
    if (error != 0) {
        watch->check->conn_closed(watch->pod, conn, false);
    }
    watch->node_events.ended(watch->node_events.context, conn, error);
}

static int on_apply(void *context, uint64_t index, uint64_t term, struct rp_view command)
{
    struct sim_port_watch *watch = context;
    RP_DECIDE(watch->node_log.observer, .explains = RP_SEE_APPLIED, .number = index,
              .command = command);
    sim_history_before_apply(watch->owner, (struct sim_raft_end){term, index});
    watch->check->command(watch->pod, index, term, command);
    sim_truth_command(watch->owner->world->truth, command);
    int error = watch->node_log.apply(watch->node_log.context, index, term, command);
    sim_truth_command(watch->owner->world->truth, rp_view_make(NULL, 0));
    if (error != RP_ERR_NOMEM) {
        sim_witness_applied(watch->owner, index, command);
    }
    return error;
}

static int on_restore(void *context, struct rp_view snapshot)
{
    struct sim_port_watch *watch = context;
    RP_DECIDE(watch->node_log.observer, .explains = RP_SEE_RESTORED);
    return watch->node_log.restore(watch->node_log.context, snapshot);
}

static int on_snapshot(void *context, struct rp_block **block_out)
{
    struct sim_port_watch *watch = context;
    return watch->node_log.snapshot(watch->node_log.context, block_out);
}

static void on_leader_changed(void *context)
{
    struct sim_port_watch *watch = context;
    watch->node_log.leader_changed(watch->node_log.context);
}

static void on_vote_settled(void *context)
{
    struct sim_port_watch *watch = context;
    watch->node_log.vote_settled(watch->node_log.context);
}

static void on_member_heard(void *context, uint64_t raft_id)
{
    struct sim_port_watch *watch = context;
    watch->node_log.member_heard(watch->node_log.context, raft_id);
}

static void on_preview(void *context, uint64_t index, struct rp_view command)
{
    struct sim_port_watch *watch = context;
    if (watch->node_log.preview != NULL) {
        watch->node_log.preview(watch->node_log.context, index, command);
    }
}

static enum rp_hold on_hold(void *context)
{
    struct sim_port_watch *watch = context;
    return watch->node_log.hold == NULL ? RP_HOLD_NONE
                                        : watch->node_log.hold(watch->node_log.context);
}

static bool on_describe(void *context, uint64_t raft_id, struct rp_member *member_out,
                        uint64_t *born_index_out)
{
    struct sim_port_watch *watch = context;
    return watch->node_log.describe_member(watch->node_log.context, raft_id, member_out,
                                           born_index_out);
}

static bool on_expects_member(void *context)
{
    struct sim_port_watch *watch = context;
    return watch->node_log.expects_member(watch->node_log.context);
}

/* ---- Birth and death ----------------------------------------------------------------------------- */

void sim_pod_watch_ports(struct sim_pod *pod)
{
    struct sim_world *world = pod->world;
    struct rp_ports *ports = &pod->ports;
    struct sim_port_watch *watch =
        pod->watch != NULL ? pod->watch : sim_world_hold(world, sizeof *watch);
    *watch = (struct sim_port_watch){&world->run->memory, world->check,
                                     pod->checked,        pod,
                                     ports->net,          .consensus = ports->consensus};
    pod->watch = watch;
    ports->alloc = &watch->memory->alloc;
    ports->net = (struct rp_net_port){watch,     net_listen, net_listen_stop, net_dial,  net_send,
                                      net_pause, net_close,  net_abort,       net_unsent};
    ports->consensus = (struct rp_consensus_port){
        watch,      start, status,       is_member, awaits_vote,  propose,
        read_index, admit, expel,        route,     departed,     transfer,
        leave,      stop,  peer_session, fence,     peer_silence, is_refused_by_majority,
        ask_heard};
}

void sim_pod_watch_node(struct sim_pod *pod)
{
    struct sim_port_watch *watch = pod->watch;
    const struct rp_net_events net = {watch,       on_accepted, on_connected,
                                      on_received, on_writable, on_ended};
    const struct rp_consensus_events log = {watch,           on_apply,          on_restore,
                                            on_snapshot,     on_leader_changed, on_describe,
                                            on_vote_settled, on_expects_member, on_preview,
                                            on_hold,         &pod->observer,    on_member_heard};
    watch->node_events = *rp_node_net_events(pod->node);
    watch->node_log = *rp_node_consensus_events(pod->node);
    sim_endpoint_events(pod->endpoint, fault_hostile_events(pod->hostile, &net));
    if (pod->raft != NULL) {
        rp_bridge_bind(sim_consensus_raft_bridge(pod->raft), &log);
    } else {
        sim_consensus_ideal_bind(pod->ideal, &log);
    }
}
