/* Finds the process that opened a connection. The kernel reports the inode of the dialer's socket (sock_diag(7)), and
 * /proc shows which process holds it. */
#include <dirent.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/attack/attacker.h"
#include "sim/cluster/world_state.h"
#include "sim/tools/live/proxy/proxy_internal.h"

/* Returns the inode of the socket with these addresses, or 0 if no process holds such a socket. */
static uint32_t find_inode(struct live_proxy *proxy, const struct sockaddr_in *local,
                           const struct sockaddr_in *remote)
{
    const struct {
        struct nlmsghdr header;
        struct inet_diag_req_v2 body;
    } request = {{sizeof request, SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST},
                 {AF_INET, IPPROTO_TCP,
                  .id = {.idiag_sport = local->sin_port,
                         .idiag_dport = remote->sin_port,
                         .idiag_src = {local->sin_addr.s_addr},
                         .idiag_dst = {remote->sin_addr.s_addr},
                         .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}}};
    struct {
        struct nlmsghdr header;
        struct inet_diag_msg body;
    } answer;
    if (send(proxy->diag_fd, &request, sizeof request, 0) < 0 ||
        recv(proxy->diag_fd, &answer, sizeof answer, 0) < 0) {
        proxy_fail(proxy, "query sockets with sock_diag", strerror(errno));
        return 0;
    }
    return answer.header.nlmsg_type == SOCK_DIAG_BY_FAMILY ? answer.body.idiag_inode : 0;
}

bool proxy_is_listening(struct live_proxy *proxy, const struct sockaddr_in *address)
{
    return find_inode(proxy, address, &(struct sockaddr_in){0}) != 0;
}

static bool holds_socket(pid_t pid, uint32_t inode)
{
    char path[32], wanted[32], target[32];
    (void)snprintf(path, sizeof path, "/proc/%d/fd", (int)pid);
    const int length = snprintf(wanted, sizeof wanted, "socket:[%u]", inode);
    DIR *folder = opendir(path);
    if (folder == NULL) {
        return false;
    }
    bool is_found = false;
    for (struct dirent *entry; !is_found && (entry = readdir(folder)) != NULL;) {
        is_found = readlinkat(dirfd(folder), entry->d_name, target, sizeof target) == length &&
                   memcmp(target, wanted, (size_t)length) == 0;
    }
    (void)closedir(folder);
    return is_found;
}

/* Returns 0 if the process does not exist. */
static pid_t parent_of(pid_t pid)
{
    char path[32], line[128] = "";
    (void)snprintf(path, sizeof path, "/proc/%d/stat", (int)pid);
    FILE *file = fopen(path, "re");
    if (file != NULL) {
        line[fread(line, 1, sizeof line - 1, file)] = '\0';
        (void)fclose(file);
    }
    const char *fields = strrchr(line, ')'); /* The line is "PID (NAME) STATE PARENT ...". */
    return fields == NULL ? 0 : (pid_t)strtol(fields + strlen(") S"), NULL, 10);
}

static struct proxy_process *find_ancestor(const struct live_proxy *proxy, pid_t pid)
{
    for (; pid > 1; pid = parent_of(pid)) {
        for (struct proxy_process *process = proxy->processes; process != NULL;
             process = process->next) {
            if (process->root == pid) {
                return process;
            }
        }
    }
    return NULL;
}

/* This search reads all of /proc, so its result is remembered. */
static struct proxy_process *find_among_descendants(const struct live_proxy *proxy, uint32_t inode)
{
    struct proxy_process *process = NULL;
    DIR *folder = opendir("/proc");
    if (folder == NULL) {
        return NULL;
    }
    for (struct dirent *entry; process == NULL && (entry = readdir(folder)) != NULL;) {
        const pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);
        struct proxy_process *ancestor = find_ancestor(proxy, pid);
        if (ancestor != NULL && holds_socket(pid, inode)) {
            process = ancestor;
            process->dialer = pid;
        }
    }
    (void)closedir(folder);
    return process;
}

/* Returns NULL unless exactly one process can have sent the request. */
static struct proxy_process *find_sender(const struct live_proxy *proxy, struct rp_message *request)
{
    const struct rp_view *name = sim_proof_fields_of(request).node_id;
    struct proxy_process *sender = NULL;
    size_t count = 0;
    for (struct proxy_process *process = proxy->processes; name != NULL && process != NULL;
         process = process->next) {
        const struct sim_pod *pod = process->pod;
        if (sim_pod_went_by(pod, *name).length_bytes > 0 &&
            (request->type != RP_MSG_LEAVE_NOTIFY || pod->state == SIM_POD_STOPPING)) {
            sender = process;
            count += 1;
        }
    }
    return count == 1 ? sender : NULL;
}

/* A closed socket has no owner. Its bytes matter only if they need no answer, and such requests name their sender. */
static struct proxy_process *find_by_first_frame(const struct live_proxy *proxy, int fd)
{
    enum { HEADER_BYTES = 5 };
    uint8_t bytes[65536];
    const ssize_t count = recv(fd, bytes, sizeof bytes, MSG_PEEK);
    if (count <= HEADER_BYTES) {
        return NULL;
    }
    struct rp_arena arena;
    struct rp_message request;
    rp_arena_init(&arena, sim_libc_alloc());
    const int error = rp_message_decode(
        rp_release_traits(RP_RELEASE_CURRENT), bytes[HEADER_BYTES - 1],
        rp_view_make(bytes + HEADER_BYTES, (size_t)count - HEADER_BYTES), &arena, &request);
    struct proxy_process *sender = error == 0 ? find_sender(proxy, &request) : NULL;
    rp_arena_clear(&arena);
    return sender;
}

struct proxy_process *proxy_find_dialer(struct live_proxy *proxy, int fd)
{
    struct sockaddr_in listener, dialer;
    socklen_t length = sizeof dialer;
    if (getsockname(fd, (struct sockaddr *)&listener, &length) != 0 ||
        getpeername(fd, (struct sockaddr *)&dialer, &length) != 0) {
        return find_by_first_frame(proxy, fd);
    }
    const uint32_t inode = find_inode(proxy, &dialer, &listener);
    struct proxy_process *process = inode == 0 ? NULL : proxy->processes;
    while (process != NULL && !holds_socket(process->dialer, inode)) {
        process = process->next;
    }
    if (process == NULL && find_inode(proxy, &dialer, &listener) != 0) {
        process = find_among_descendants(proxy, inode);
    }
    return process != NULL ? process : find_by_first_frame(proxy, fd);
}
