/* Tests protocol/uv/raft/consensus.c, with several members in one process, on loopback and in temporary folders. */
#include "protocol/uv/raft/consensus.h"

#include <errno.h>
#include <glob.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "protocol/raft/bridge.h"
#include "protocol/uv/raft/raft_transport.h"
#include "tests/lib/certificates.h"
#include "tests/lib/test.h"
#include "tests/protocol/uv/consensus_group.h"

#define LIMIT_MS 20000

static struct group group;

static void start_group_members(unsigned count, const char *address)
{
    group_open(&group, count, address);
    for (unsigned number = 0; number < count; number += 1) {
        ck_assert(peer_start(&group.peers[number]));
    }
    group_run_until(&group, group_has_converged, LIMIT_MS);
}

static void copy_folder(const char *source, const char *target)
{
    char command[512];
    (void)snprintf(command, sizeof command, "rm -rf '%s' && cp -r '%s' '%s'", target, source,
                   target);
    ck_assert_int_eq(system(command), 0);
}

/* Flips a bit in the middle of the written bytes of the first file that matches `pattern`. */
static void flip_bit_in_file(const char *folder, const char *pattern)
{
    char path[256];
    char bytes[65536];
    glob_t found;
    (void)snprintf(path, sizeof path, "%s/%s", folder, pattern);
    ck_assert_int_eq(glob(path, 0, NULL, &found), 0);
    FILE *file = fopen(found.gl_pathv[0], "r+b");
    ck_assert_ptr_nonnull(file);
    size_t length = fread(bytes, 1, sizeof bytes, file);
    while (length > 0 && bytes[length - 1] == 0) {
        length -= 1;
    }
    ck_assert_int_eq(fseek(file, (long)(length / 2), SEEK_SET), 0);
    ck_assert_int_ne(fputc(bytes[length / 2] ^ 1, file), EOF);
    ck_assert_int_eq(fclose(file), 0);
    globfree(&found);
}

static bool has_first_member_failed(struct group *all)
{
    return all->peers[0].has_failed;
}

/* Three members agree, with certificates from one CA. */
TEST(members_agree_over_tls)
{
    char paths[3][160];
    char note[160];
    struct real_tls_context *tls = NULL;
    group_open(&group, 3, "127.0.0.1:0");
    struct certificate authority = certificate_make(group.folder, "ca", NULL, NULL);
    struct certificate node = certificate_make(group.folder, "node", "IP:127.0.0.1", &authority);
    (void)snprintf(paths[0], sizeof paths[0], "%s/node.crt", group.folder);
    (void)snprintf(paths[1], sizeof paths[1], "%s/node.key", group.folder);
    (void)snprintf(paths[2], sizeof paths[2], "%s/ca.crt", group.folder);
    const struct real_tls_files files = {paths[0], paths[1], paths[2]};
    ck_assert_int_eq(real_tls_context_new(&group.test.alloc, &files, &tls, note), 0);
    group.tls = tls;
    for (unsigned number = 0; number < 3; number += 1) {
        ck_assert(peer_start(&group.peers[number]));
    }
    group_run_until(&group, group_has_converged, LIMIT_MS);
    group_commit_commands(&group, 100);
    group_run_until(&group, group_has_converged, LIMIT_MS);
    certificate_clear(&node);
    certificate_clear(&authority);
    real_tls_context_free(tls);
    group_close(&group);
}

/* Three members elect a leader, and each applies a thousand commands; over IPv4 and over IPv6. */
TEST(members_agree, .end = 2)
{
    start_group_members(3, _i == 0 ? "127.0.0.1:0" : "[::1]:0");
    group_commit_commands(&group, 1000);
    group_run_until(&group, group_has_converged, LIMIT_MS);
    ck_assert_uint_ge(group.peers[2].state.count, 1003);
    group_close(&group);
}

/* Committed commands survive killing each member in turn, including the leader, and then all at once. */
TEST(commands_outlive_processes)
{
    start_group_members(3, "127.0.0.1:0");
    for (unsigned number = 0; number < 3; number += 1) {
        struct peer *peer = &group.peers[number];
        const uint64_t raft_id = peer_raft_id(peer);
        peer_kill(peer);
        group_run_until(&group, group_has_converged, LIMIT_MS);
        group_commit_commands(&group, 50);
        ck_assert(peer_start(peer));
        ck_assert_uint_eq(peer_raft_id(peer), raft_id);
        group_run_until(&group, group_has_converged, LIMIT_MS);
    }
    const uint64_t count = group.peers[0].state.count;
    for (unsigned number = 0; number < 3; number += 1) {
        peer_kill(&group.peers[number]);
    }
    for (unsigned number = 0; number < 3; number += 1) {
        ck_assert(peer_start(&group.peers[number]));
    }
    group_run_until(&group, group_has_converged, LIMIT_MS);
    ck_assert_uint_ge(group.peers[0].state.count,
                      count); /* members may have added themselves again */
    group_close(&group);
}

/* A member with an empty folder needs a new id. Under its old one, it could vote twice in a
 * term. */
TEST(empty_folder_is_a_new_member)
{
    start_group_members(3, "127.0.0.1:0");
    group_commit_commands(&group, 10);
    const uint64_t raft_id = peer_raft_id(&group.peers[1]);
    peer_stop(&group.peers[1]);
    peer_remove_folder(&group.peers[1]);
    ck_assert(peer_start(&group.peers[1]));
    ck_assert_uint_ne(peer_raft_id(&group.peers[1]), raft_id);
    group_run_until(&group, group_has_converged, LIMIT_MS);
    group_close(&group);
}

/* Each start draws a raft id until a log is stored, and the last one stays with the log. */
TEST(folder_without_a_log_draws_a_new_id)
{
    struct peer *peer = &group.peers[1];
    group_open(&group, 2, "127.0.0.1:0");
    ck_assert(peer_start(peer));
    const uint64_t first_id = peer_raft_id(peer);
    peer_stop(peer);
    char metadata[256]; /* libraft stores a term before the first entry */
    (void)snprintf(metadata, sizeof metadata, "%s/metadata1", peer->folder);
    FILE *file = fopen(metadata, "a");
    ck_assert(file != NULL && fclose(file) == 0);
    ck_assert(peer_start(&group.peers[0]) && peer_start(peer));
    const uint64_t second_id = peer_raft_id(peer);
    ck_assert_uint_ne(second_id, first_id);
    group_run_until(&group, group_has_converged, LIMIT_MS);
    peer_stop(peer);
    ck_assert(peer_start(peer));
    ck_assert_uint_eq(peer_raft_id(peer), second_id);
    group_close(&group);
}

/* A member with the wrong secret can neither receive nor deliver messages. */
TEST(wrong_secret_gets_nowhere)
{
    static char guess[] = "guessed";
    group_open(&group, 3, "127.0.0.1:0");
    group.peers[2].config.shared_secret = guess;
    for (unsigned number = 0; number < 3; number += 1) {
        ck_assert(peer_start(&group.peers[number]));
    }
    struct rp_consensus_port port = group.peers[2].port;
    group_run(&group, 1000);
    ck_assert_ptr_nonnull(group_leader(&group));
    struct peer *leader = group_leader(&group);
    const struct rp_member member = {
        .node_id = rp_view_text("node-2"),
        .raft_address = rp_view_text(real_consensus_address(group.peers[2].consensus)),
        .role = rp_view_text("writer"),
        .raft_id = peer_raft_id(&group.peers[2]),
        .is_reached = true};
    group.peers[2].admit = (struct rp_consensus_request){.done = group_ignore_result};
    leader->port.admit(leader->port.state, &group.peers[2].admit, &member,
                       uv_hrtime() + RP_NS_PER_S);
    group_run(&group, 1500);
    ck_assert(!port.status(port.state).has_leader);
    ck_assert_uint_eq(port.status(port.state).term, 0);
    ck_assert_uint_eq(group.peers[2].state.count, 0);
    group_close(&group);
}

static bool third_member_restored_snapshot(struct group *all)
{
    return all->peers[2].restore_count > 0;
}

/* The other members have truncated their logs, so the third needs a snapshot of several
 * megabytes. */
TEST(late_member_gets_a_snapshot)
{
    group_open(&group, 3, "127.0.0.1:0");
    for (unsigned number = 0; number < 2; number += 1) {
        group.peers[number].ballast_bytes = 4u << 20;
        ck_assert(peer_start(&group.peers[number]));
    }
    group_run_until(&group, group_has_converged, LIMIT_MS);
    for (unsigned number = 0; number < 2; number += 1) {
        rp_bridge_snapshot_soon(real_consensus_bridge(group.peers[number].consensus), 1);
    }
    group_commit_commands(&group, 10);
    group_run(&group, 500);
    ck_assert(peer_start(&group.peers[2]));
    group_run_until(&group, third_member_restored_snapshot, LIMIT_MS);
    group_run_until(&group, group_has_converged, LIMIT_MS);
    ck_assert_uint_eq(group.peers[2].restore_count, 1);
    group_close(&group);
}

/* ---- Unauthenticated peers ------------------------------------------------------------------- */

#define GREETING_BYTES 60u
#define PROOF_BYTES    64u

static int connect_to_member(const struct peer *peer)
{
    const char *address = real_consensus_address(peer->consensus);
    struct sockaddr_in target;
    int connection = socket(AF_INET, SOCK_STREAM, 0);
    ck_assert_int_eq(uv_ip4_addr("127.0.0.1", atoi(strchr(address, ':') + 1), &target), 0);
    ck_assert_int_eq(connect(connection, (struct sockaddr *)&target, sizeof target), 0);
    return connection;
}

/* Returns whether the peer closed the connection. Discards any received bytes. */
static bool was_closed_by_peer(int connection)
{
    char bytes[512];
    ssize_t length;
    do {
        length = recv(connection, bytes, sizeof bytes, MSG_DONTWAIT);
    } while (length > 0);
    return length == 0 || errno != EAGAIN;
}

static const struct {
    const char *name;
    const char *magic;
    size_t length_bytes;
    bool is_for_member;
    bool is_closed;
} strangers[] = {
    {"half a greeting may still come", "rpr1", GREETING_BYTES / 2, true, false},
    {"a greeting is answered", "rpr1", GREETING_BYTES, true, false},
    {"another protocol", "GET ", GREETING_BYTES, true, true},
    {"a greeting for another member", "rpr1", GREETING_BYTES, false, true},
    {"a proof without the secret", "rpr1", GREETING_BYTES + PROOF_BYTES, true, true},
};

TEST(stranger_is_dropped, .end = ROWS(strangers))
{
    uint8_t bytes[GREETING_BYTES + PROOF_BYTES] = {0};
    start_group_members(1, "127.0.0.1:0");
    const uint64_t raft_id = peer_raft_id(&group.peers[0]) + (strangers[_i].is_for_member ? 0 : 1);
    memcpy(bytes, strangers[_i].magic, 4);
    for (unsigned at = 0; at < 8; at += 1) {
        bytes[4 + at] = (uint8_t)(raft_id >> (56 - 8 * at));
    }
    int connection = connect_to_member(&group.peers[0]);
    ck_assert_int_eq(send(connection, bytes, strangers[_i].length_bytes, 0),
                     (ssize_t)strangers[_i].length_bytes);
    group_run(&group, 300);
    ck_assert_msg(was_closed_by_peer(connection) == strangers[_i].is_closed, "%s",
                  strangers[_i].name);
    ck_assert_int_eq(close(connection), 0);
    group_close(&group);
}

/* Unauthenticated connections exceed the limit. The oldest are closed, and the members keep
 * working. */
TEST(crowd_of_strangers_is_bounded)
{
    int connections[REAL_RAFT_STRANGER_MAX + 10];
    const size_t count = sizeof connections / sizeof connections[0];
    start_group_members(2, "127.0.0.1:0");
    for (size_t at = 0; at < count; at += 1) {
        connections[at] = connect_to_member(&group.peers[0]);
        group_run(&group, 5);
    }
    group_run(&group, 100);
    ck_assert(was_closed_by_peer(connections[0]));
    ck_assert(!was_closed_by_peer(connections[count - 1]));
    group_commit_commands(&group, 10);
    for (size_t at = 0; at < count; at += 1) {
        ck_assert_int_eq(close(connections[at]), 0);
    }
    group_close(&group);
}

/* ---- Disks ------------------------------------------------------------------------------------ */

static bool has_second_member_failed(struct group *all)
{
    return all->peers[1].has_failed;
}

/* The folder of a member is gone when it has to persist a new term. It must not vote, and its process must end. */
TEST(failed_write_ends_the_member)
{
    start_group_members(3, "127.0.0.1:0");
    peer_remove_folder(&group.peers[1]);
    peer_kill(&group.peers[0]);
    group_run_until(&group, has_second_member_failed, LIMIT_MS);
    ck_assert_ptr_nonnull(strstr(group.errors, "cannot write the"));
    ck_assert_ptr_null(group_leader(&group));
    group_close(&group);
}

static const struct {
    const char *name;
    bool is_killed; /* false for a graceful stop, which closes the newest log file */
    const char *file;
} damages[] = {
    {"the newest file, after a kill", true, "open-1"},
    {"a closed file", false, "0000000000000002-*"},
};

/* One bit of the Raft log is flipped. The member refuses to start, now and later, and logs the
 * folder and the remedy. */
TEST(damaged_log_is_refused, .end = ROWS(damages))
{
    char copy[160];
    group_open(&group, 1, "127.0.0.1:0");
    struct peer *peer = &group.peers[0];
    (void)snprintf(copy, sizeof copy, "%s/copy", group.folder);
    ck_assert(peer_start(peer));
    group_run_until(&group, group_has_converged, LIMIT_MS);
    group_commit_commands(&group, 200);
    copy_folder(peer->folder, copy);
    peer_stop(peer);
    if (damages[_i].is_killed) {
        copy_folder(copy, peer->folder);
    }
    flip_bit_in_file(peer->folder, damages[_i].file);
    for (int start = 0; start < 2; start += 1) {
        group.errors[0] = 0;
        ck_assert(peer_start(peer));
        group_run_until(&group, has_first_member_failed, LIMIT_MS);
        ck_assert_msg(strstr(group.errors, peer->folder) != NULL &&
                          strstr(group.errors, "emove the folder") != NULL,
                      "%s: %s", damages[_i].name, group.errors);
        ck_assert_uint_eq(peer->state.count, 0);
        peer_kill(peer);
    }
    group_close(&group);
}

static bool has_stored_snapshot(struct group *all)
{
    char path[256];
    glob_t found;
    (void)snprintf(path, sizeof path, "%s/snapshot-*", all->peers[0].folder);
    const bool has_both = glob(path, 0, NULL, &found) == 0 && found.gl_pathc == 2; /* with .meta */
    globfree(&found);
    return has_both;
}

/* The state machine refuses the stored snapshot. The member must fail rather than run without its state. */
TEST(snapshot_that_cannot_be_restored_ends_the_member)
{
    group_open(&group, 1, "127.0.0.1:0");
    struct peer *peer = &group.peers[0];
    ck_assert(peer_start(peer));
    group_run_until(&group, group_has_converged, LIMIT_MS);
    rp_bridge_snapshot_soon(real_consensus_bridge(peer->consensus), 1);
    group_commit_commands(&group, 10);
    group_run_until(&group, has_stored_snapshot, LIMIT_MS);
    peer_stop(peer);
    peer->restore_error = RP_ERR_SYNTAX;
    ck_assert(peer_start(peer));
    group_run_until(&group, has_first_member_failed, LIMIT_MS);
    ck_assert_msg(strstr(group.errors, "snapshot of the manifest is damaged") != NULL &&
                      strstr(group.errors, "emove the folder") != NULL,
                  "%s", group.errors);
    ck_assert_uint_eq(peer->state.count, 0);
    peer_kill(peer);
    group_close(&group);
}

/* An undamaged log is read to the end after a kill. */
TEST(killed_log_is_read)
{
    char copy[160];
    group_open(&group, 1, "127.0.0.1:0");
    struct peer *peer = &group.peers[0];
    (void)snprintf(copy, sizeof copy, "%s/copy", group.folder);
    ck_assert(peer_start(peer));
    group_run_until(&group, group_has_converged, LIMIT_MS);
    group_commit_commands(&group, 200);
    const struct peer_state before = peer->state;
    copy_folder(peer->folder, copy);
    peer_kill(peer);
    copy_folder(copy, peer->folder);
    ck_assert(peer_start(peer));
    group_run_until(&group, group_has_converged, LIMIT_MS);
    ck_assert_int_eq(memcmp(&before, &peer->state, sizeof before), 0);
    group_close(&group);
}

/* A Raft log without its member id is refused: the member would vote under a new id, with a log that is not its own. */
TEST(log_without_identity_is_refused, .end = 2)
{
    char path[160];
    start_group_members(1, "127.0.0.1:0");
    struct peer *peer = &group.peers[0];
    peer_stop(peer);
    (void)snprintf(path, sizeof path, "%s/member", peer->folder);
    ck_assert_int_eq(_i == 0 ? truncate(path, 0) : unlink(path), 0);
    ck_assert(!peer_start(peer));
    ck_assert_msg(strstr(group.errors, path) != NULL && strstr(group.errors, "emove the folder"),
                  "%s", group.errors);
    group_close(&group);
}

/* A folder that is in use is refused, because two processes would overwrite each other's Raft log. */
TEST(folder_in_use_is_refused)
{
    group_open(&group, 2, "127.0.0.1:0");
    group.peers[1].config.raft_data_dir = group.peers[0].folder;
    ck_assert(peer_start(&group.peers[0]));
    ck_assert(!peer_start(&group.peers[1]));
    ck_assert_ptr_nonnull(strstr(group.errors, "in use"));
    group_close(&group);
}
