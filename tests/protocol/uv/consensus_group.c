#include "tests/protocol/uv/consensus_group.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "protocol/raft/bridge.h"

#define MEMBER_MAX  8u /* includes abandoned members */
#define JOIN_MS     50
#define COMMIT_MAX  100 /* concurrent proposals */
#define PATIENCE_MS 30000

/* ---- State machine ---------------------------------------------------------------------------- */

static int on_apply(void *context, uint64_t index, uint64_t term, struct rp_view command)
{
    struct peer *peer = context;
    struct peer_state *state = &peer->state;
    char text[64] = "";
    unsigned number = 0;
    unsigned long long raft_id = 0;
    ck_assert_uint_gt(term, 0);
    ck_assert_uint_lt(command.length_bytes, sizeof text);
    memcpy(text, command.bytes, command.length_bytes);
    state->count += 1;
    for (size_t at = 0; at < command.length_bytes; at += 1) {
        state->hash = (state->hash ^ command.bytes[at]) * UINT64_C(0x100000001b3) + index;
    }
    if (sscanf(text, "node %u %llx", &number, &raft_id) == 2) {
        ck_assert_uint_lt(number, GROUP_MAX);
        state->raft_ids[number] = raft_id;
        state->born_indexes[number] = index;
    }
    return 0;
}

static int on_snapshot(void *context, struct rp_block **block_out)
{
    struct peer *peer = context;
    uint8_t *bytes;
    int error = rp_block_new(&peer->group->test.alloc, sizeof peer->state + peer->ballast_bytes,
                             block_out, &bytes);
    if (error == 0) {
        memset(bytes, 'b', sizeof peer->state + peer->ballast_bytes);
        memcpy(bytes, &peer->state, sizeof peer->state);
    }
    return error;
}

static int on_restore(void *context, struct rp_view snapshot)
{
    struct peer *peer = context;
    if (peer->restore_error != 0) {
        return peer->restore_error;
    }
    ck_assert_uint_ge(snapshot.length_bytes, sizeof peer->state);
    memcpy(&peer->state, snapshot.bytes, sizeof peer->state);
    peer->restore_count += 1;
    return 0;
}

static void on_leader_changed(void *context)
{
    (void)context;
}

static struct rp_member peer_to_member(const struct peer *peer, uint64_t raft_id)
{
    return (struct rp_member){
        .node_id = rp_view_text(peer->id),
        .raft_address =
            rp_view_text(peer->consensus == NULL ? "" : real_consensus_address(peer->consensus)),
        .role = rp_view_text("writer"),
        .raft_id = raft_id,
        .is_reached = peer->consensus != NULL};
}

static bool on_describe(void *context, uint64_t raft_id, struct rp_member *member_out,
                        uint64_t *born_index_out)
{
    const struct peer *peer = context;
    for (unsigned number = 0; number < peer->group->count; number += 1) {
        if (peer->state.raft_ids[number] == raft_id) {
            *member_out = peer_to_member(&peer->group->peers[number], raft_id);
            *born_index_out = peer->state.born_indexes[number];
            return true;
        }
    }
    return false;
}

/* ---- Joining ---------------------------------------------------------------------------------- */

uint64_t peer_raft_id(struct peer *peer)
{
    return peer->port.status(peer->port.state).raft_id;
}

struct peer *group_leader(struct group *group)
{
    struct peer *leader = NULL;
    uint64_t term = 0;
    for (unsigned number = 0; number < group->count; number += 1) {
        struct peer *peer = &group->peers[number];
        if (peer->consensus != NULL) {
            struct rp_consensus_status status = peer->port.status(peer->port.state);
            if (status.is_leader && status.term > term) {
                leader = peer;
                term = status.term;
            }
        }
    }
    return leader;
}

void group_ignore_result(struct rp_consensus_request *request, int error)
{
    (void)request;
    (void)error;
}

static void propose_add_peer(struct peer *leader, struct peer *peer)
{
    char text[64];
    (void)snprintf(text, sizeof text, "node %u %016llx", peer->number,
                   (unsigned long long)peer_raft_id(peer));
    peer->add = (struct rp_consensus_request){.done = group_ignore_result};
    leader->port.propose(leader->port.state, &peer->add, rp_view_text(text));
}

static void on_admitted(struct rp_consensus_request *request, int error)
{
    struct peer *peer = request->context;
    struct peer *leader = group_leader(peer->group);
    if (error == 0 && leader != NULL && peer->consensus != NULL && peer->add.port_handle == 0) {
        propose_add_peer(leader, peer);
    }
}

static bool has_joined(const struct peer *leader, struct peer *peer)
{
    return leader->state.raft_ids[peer->number] == peer_raft_id(peer) &&
           leader->port.is_member(leader->port.state, peer_raft_id(peer));
}

static bool sees_peer_as_voter(const struct peer *leader, struct peer *peer)
{
    struct rp_member_view members[MEMBER_MAX];
    size_t count = rp_bridge_members(real_consensus_bridge(leader->consensus), members, MEMBER_MAX);
    for (size_t at = 0; at < count && at < MEMBER_MAX; at += 1) {
        if (members[at].raft_id == peer_raft_id(peer)) {
            return members[at].rank == RP_MEMBER_VOTER;
        }
    }
    return false;
}

static void advance_peer_join(struct peer *leader, struct peer *peer)
{
    if (has_joined(leader, peer) || peer->admit.port_handle != 0 || peer->add.port_handle != 0) {
        return;
    }
    if (leader == peer) {
        propose_add_peer(leader,
                         peer); /* already in Raft: only add it to the replicated node table */
        return;
    }
    struct rp_member member = peer_to_member(peer, peer_raft_id(peer));
    peer->admit = (struct rp_consensus_request){.done = on_admitted, .context = peer};
    leader->port.admit(leader->port.state, &peer->admit, &member, uv_hrtime() + 5 * RP_NS_PER_S);
}

static void on_join_timer(uv_timer_t *wake)
{
    struct group *group = wake->data;
    struct peer *leader = group_leader(group);
    for (unsigned to = 0; to < group->count; to += 1) {
        for (unsigned from = 0; from < group->count; from += 1) {
            struct peer *target = &group->peers[to];
            struct peer *source = &group->peers[from];
            if (to != from && target->consensus != NULL && source->consensus != NULL) {
                target->port.route(target->port.state, peer_raft_id(source),
                                   rp_view_text(real_consensus_address(source->consensus)));
            }
        }
    }
    for (unsigned number = 0; leader != NULL && number < group->count; number += 1) {
        struct peer *peer = &group->peers[number];
        if (peer->consensus != NULL &&
            strcmp(peer->config.shared_secret, leader->config.shared_secret) == 0) {
            advance_peer_join(leader, peer);
        }
    }
}

/* ---- Starting and stopping ------------------------------------------------------------------- */

static void on_log(void *state, enum rp_log_level level, struct rp_view text)
{
    struct group *group = state;
    const size_t length = strlen(group->errors);
    if (level == RP_LOG_ERROR) {
        (void)snprintf(group->errors + length, sizeof group->errors - length, "%.*s\n",
                       (int)text.length_bytes, (const char *)text.bytes);
    }
}

static void on_failed(void *context)
{
    struct peer *peer = context;
    peer->has_failed = true;
}

bool peer_start(struct peer *peer)
{
    struct group *group = peer->group;
    const struct rp_consensus_events events = {.context = peer,
                                               .apply = on_apply,
                                               .restore = on_restore,
                                               .snapshot = on_snapshot,
                                               .leader_changed = on_leader_changed,
                                               .describe_member = on_describe};
    const struct real_consensus_spec spec = {.config = &peer->config,
                                             .traits = rp_release_traits(RP_RELEASE_CURRENT),
                                             .tls = group->tls,
                                             .log = {group, on_log},
                                             .failed = on_failed,
                                             .context = peer};
    ck_assert_ptr_null(peer->consensus);
    memset(&peer->state, 0, sizeof peer->state);
    memset(&peer->admit, 0, sizeof peer->admit);
    memset(&peer->add, 0, sizeof peer->add);
    peer->has_failed = false;
    if (real_consensus_new(&group->test.alloc, &group->loop, &spec, &peer->consensus) != 0) {
        return false;
    }
    rp_bridge_bind(real_consensus_bridge(peer->consensus), &events);
    peer->port = rp_bridge_port(real_consensus_bridge(peer->consensus));
    ck_assert_int_eq(peer->port.start(peer->port.state, peer->config.is_raft_bootstrap), 0);
    return true;
}

void peer_kill(struct peer *peer)
{
    real_consensus_close(peer->consensus);
    peer->consensus = NULL;
    group_run(peer->group, 100); /* wait until its folder is unlocked */
}

static void on_stopped(struct rp_consensus_request *request, int error)
{
    struct peer *peer = request->context;
    ck_assert_int_eq(error, 0);
    peer->is_stopped = true;
}

void peer_stop(struct peer *peer)
{
    peer->is_stopped = false;
    peer->stop = (struct rp_consensus_request){.done = on_stopped, .context = peer};
    peer->port.stop(peer->port.state, &peer->stop);
    for (int turn = 0; turn < 1000 && !peer->is_stopped; turn += 1) {
        group_run(peer->group, 10);
    }
    ck_assert(peer->is_stopped);
    peer_kill(peer);
}

static void remove_folder(const char *folder)
{
    char command[256];
    (void)snprintf(command, sizeof command, "rm -rf '%s'", folder);
    ck_assert_int_eq(system(command), 0);
}

void peer_remove_folder(struct peer *peer)
{
    remove_folder(peer->folder);
}

/* ---- The group -------------------------------------------------------------------------------- */

static char no_text[] = "";
static char cluster_name[] = "test";
static char secret[] = "s3cret";

static void fill_config(struct peer *peer, const char *bind_address)
{
    peer->config = (struct rp_config){
        .raft_data_dir = peer->folder,
        .raft_bind_addr = (char *)(uintptr_t)bind_address,
        .raft_advertise_addr = no_text,
        .cluster_name = cluster_name,
        .shared_secret = secret,
        .is_raft_bootstrap = peer->number == 0,
        .raft_election_timeout_ns = 300 * RP_NS_PER_MS,
        .raft_heartbeat_timeout_ns = 100 * RP_NS_PER_MS,
        .raft_snapshot_threshold = 100000,
        .voter_max = GROUP_MAX,
    };
}

void group_open(struct group *group, unsigned count, const char *bind_address)
{
    memset(group, 0, sizeof *group);
    test_alloc_init(&group->test);
    ck_assert_int_eq(uv_loop_init(&group->loop), 0);
    ck_assert_int_eq(uv_timer_init(&group->loop, &group->wake), 0);
    group->wake.data = group;
    ck_assert_int_eq(uv_timer_start(&group->wake, on_join_timer, JOIN_MS, JOIN_MS), 0);
    (void)snprintf(group->folder, sizeof group->folder, "/tmp/replisim_consensus.XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(group->folder));
    group->count = count;
    for (unsigned number = 0; number < count; number += 1) {
        struct peer *peer = &group->peers[number];
        peer->group = group;
        peer->number = number;
        (void)snprintf(peer->id, sizeof peer->id, "node-%u", number);
        (void)snprintf(peer->folder, sizeof peer->folder, "%s/%u/raft", group->folder, number);
        fill_config(peer, bind_address);
    }
}

void group_close(struct group *group)
{
    for (unsigned number = 0; number < group->count; number += 1) {
        if (group->peers[number].consensus != NULL) {
            real_consensus_close(group->peers[number].consensus);
            group->peers[number].consensus = NULL;
        }
    }
    uv_close((uv_handle_t *)&group->wake, NULL);
    ck_assert_int_eq(uv_run(&group->loop, UV_RUN_DEFAULT), 0);
    ck_assert_int_eq(uv_loop_close(&group->loop), 0);
    remove_folder(group->folder);
    ck_assert_uint_eq(group->test.live_count, 0);
}

void group_run(struct group *group, uint64_t duration_ms)
{
    const uint64_t end_ns = uv_hrtime() + duration_ms * RP_NS_PER_MS;
    while (uv_hrtime() < end_ns) {
        (void)uv_run(&group->loop, UV_RUN_ONCE);
    }
}

void group_run_until(struct group *group, bool (*is_so)(struct group *group), uint64_t limit_ms)
{
    const uint64_t end_ns = uv_hrtime() + limit_ms * RP_NS_PER_MS;
    while (!is_so(group)) {
        ck_assert_msg(uv_hrtime() < end_ns, "not within %llu ms; errors: %s",
                      (unsigned long long)limit_ms, group->errors);
        (void)uv_run(&group->loop, UV_RUN_ONCE);
    }
}

/* Returns whether every running member knows that the peer votes. The leader counts a vote before
 * the others learn of it, and they may soon lose that leader. */
static bool all_see_peer_as_voter(struct group *group, struct peer *peer)
{
    for (unsigned number = 0; number < group->count; number += 1) {
        const struct peer *other = &group->peers[number];
        if (other->consensus != NULL && !sees_peer_as_voter(other, peer)) {
            return false;
        }
    }
    return true;
}

bool group_has_converged(struct group *group)
{
    struct peer *leader = group_leader(group);
    for (unsigned number = 0; number < group->count; number += 1) {
        struct peer *peer = &group->peers[number];
        if (leader == NULL || (peer->consensus != NULL &&
                               (!has_joined(leader, peer) || !all_see_peer_as_voter(group, peer) ||
                                memcmp(&peer->state, &leader->state, sizeof peer->state) != 0))) {
            return false;
        }
    }
    return leader != NULL;
}

/* ---- Commands --------------------------------------------------------------------------------- */

struct proposed_command {
    struct rp_consensus_request request;
    bool is_done, is_committed;
};

static void on_committed(struct rp_consensus_request *request, int error)
{
    struct proposed_command *command = request->context;
    command->is_done = true;
    command->is_committed = error == 0;
}

static void propose_numbered_command(struct group *group, struct proposed_command *command,
                                     unsigned number)
{
    struct peer *leader = group_leader(group);
    char text[64];
    if (leader == NULL) {
        return;
    }
    (void)snprintf(text, sizeof text, "command %u", number);
    command->request = (struct rp_consensus_request){.done = on_committed, .context = command};
    leader->port.propose(leader->port.state, &command->request, rp_view_text(text));
}

static bool all_commands_done(const struct proposed_command *commands, unsigned count)
{
    bool is_done = true;
    for (unsigned at = 0; at < count; at += 1) {
        is_done = is_done && (commands[at].is_done || commands[at].request.done == NULL);
    }
    return is_done;
}

void group_commit_commands(struct group *group, unsigned count)
{
    const uint64_t end_ns = uv_hrtime() + PATIENCE_MS * RP_NS_PER_MS;
    unsigned committed_count = 0;
    while (committed_count < count) {
        struct proposed_command commands[COMMIT_MAX] = {{.is_done = false}};
        unsigned batch =
            count - committed_count < COMMIT_MAX ? count - committed_count : COMMIT_MAX;
        for (unsigned at = 0; at < batch; at += 1) {
            propose_numbered_command(group, &commands[at], committed_count + at);
        }
        do {
            ck_assert_uint_lt(uv_hrtime(), end_ns);
            (void)uv_run(&group->loop, UV_RUN_ONCE);
        } while (!all_commands_done(commands, batch));
        for (unsigned at = 0; at < batch; at += 1) {
            committed_count += commands[at].is_committed;
        }
    }
}
