#include "sim/tools/live/proxy/proxy.h"

#include <linux/netlink.h>
#include <stdlib.h>
#include <unistd.h>

#include "protocol/base/list.h"
#include "sim/cluster/live_port.h"
#include "sim/cluster/world_state.h"
#include "sim/tools/live/proxy/proxy_internal.h"

/* The ports lie below Linux's ephemeral range, so no other program gets one by binding to port 0. */
#define PORT_FIRST 20000
#define PORT_END   32768
/* Small buffers let the back-pressure of a slow link reach the sender. */
#define SOCKET_BUFFER_BYTES (128 * 1024)
/* Linux sizes the send buffer of a process by the segment size. With that of loopback it would hold megabytes. */
#define SEGMENT_BYTES 1460

void proxy_fail(struct live_proxy *proxy, const char *action, const char *reason)
{
    if (proxy->error[0] == '\0') {
        (void)snprintf(proxy->error, sizeof proxy->error, "the proxy cannot %s: %s", action,
                       reason);
    }
}

const char *live_proxy_error(const struct live_proxy *proxy)
{
    return proxy->error[0] == '\0' ? NULL : proxy->error;
}

/* ---- Sockets ----------------------------------------------------------------------------------- */

static void set_option(int fd, int level, int name, int value)
{
    (void)setsockopt(fd, level, name, &value, sizeof value);
}

int proxy_open_socket(struct live_proxy *proxy)
{
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        proxy_fail(proxy, "open a socket", strerror(errno));
        return -1;
    }
    set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
    set_option(fd, IPPROTO_TCP, TCP_MAXSEG, SEGMENT_BYTES);
    set_option(fd, SOL_SOCKET, SO_RCVBUF, SOCKET_BUFFER_BYTES);
    set_option(fd, SOL_SOCKET, SO_SNDBUF, SOCKET_BUFFER_BYTES);
    return fd;
}

int proxy_bind_socket(struct live_proxy *proxy, struct proxy_address *address_out)
{
    int fd = proxy_open_socket(proxy);
    if (fd < 0) {
        return -1;
    }
    int error = EADDRINUSE;
    while (error == EADDRINUSE && proxy->next_port < PORT_END) {
        const uint16_t port = proxy->next_port++;
        const struct sockaddr_in address = {AF_INET, htons(port), .sin_addr = proxy->host};
        if (bind(fd, (const struct sockaddr *)&address, sizeof address) == 0) {
            address_out->socket = address;
            (void)snprintf(address_out->text, sizeof address_out->text, "%s:%u",
                           inet_ntoa(proxy->host), port);
            /* A listener needs this option to listen again while its connections exist. */
            set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1);
            return fd;
        }
        error = errno;
    }
    proxy_fail(proxy, "bind a loopback port", strerror(error));
    (void)close(fd);
    return -1;
}

void proxy_reset_socket(int fd)
{
    const struct linger at_once = {.l_onoff = 1};
    (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
    (void)close(fd);
}

/* ---- Processes --------------------------------------------------------------------------------- */

/* An endpoint listens while its process does. That can change only during start-up and shutdown. */
static void update_listening(struct proxy_process *process)
{
    for (int channel = PROXY_PEER; channel <= PROXY_RAFT; channel += 1) {
        bool *is_listening = &process->is_listening[channel];
        if (!*is_listening || process->pod->state == SIM_POD_STOPPING) {
            *is_listening = proxy_is_listening(process->proxy, &process->addresses[channel].socket);
            sim_endpoint_set_listening(process->endpoint, channel == PROXY_RAFT, *is_listening);
        }
    }
}

void live_proxy_update(struct live_proxy *proxy)
{
    proxy->sources.count = 0;
    for (struct proxy_process *process = proxy->processes; process != NULL;
         process = process->next) {
        update_listening(process);
        proxy_bridges_update(process);
        *SIM_APPEND(proxy->sources) = process->pod->site;
    }
    proxy_listeners_update(proxy);
}

static struct proxy_process *find_process(const struct live_proxy *proxy, const struct sim_pod *pod)
{
    struct proxy_process *process = proxy->processes;
    while (process != NULL && process->pod != pod) {
        process = process->next;
    }
    return process;
}

static struct live_addresses assign_addresses(struct proxy_process *process)
{
    struct live_proxy *proxy = process->proxy;
    const struct rp_config *config = &process->pod->config;
    for (int channel = 0; channel < PROXY_CHANNEL_COUNT; channel += 1) {
        int fd = proxy_bind_socket(proxy, &process->addresses[channel]);
        if (fd >= 0) {
            (void)close(fd);
        }
    }
    sim_builder_text(&process->seeds, "");
    for (const char *seed = config->seeds; *seed != '\0'; seed += *seed == ',') {
        const size_t length = strcspn(seed, ",");
        sim_builder_format(&process->seeds, "%s%s", seed == config->seeds ? "" : ",",
                           live_proxy_translate(proxy, rp_view_make(seed, length)));
        seed += length;
    }
    struct live_addresses addresses = {.peer = process->addresses[PROXY_PEER].text,
                                       .raft = process->addresses[PROXY_RAFT].text,
                                       .control = process->addresses[PROXY_CONTROL].text,
                                       .seeds = process->seeds.bytes};
    addresses.advertised_peer = live_proxy_translate(proxy, rp_view_text(config->advertise_addr));
    addresses.advertised_raft =
        live_proxy_translate(proxy, rp_view_text(config->raft_advertise_addr));
    return addresses;
}

bool live_proxy_attach(struct live_proxy *proxy, struct sim_pod *pod,
                       struct live_addresses *addresses_out, char note_out[160])
{
    struct sim_endpoint *endpoint;
    if (sim_net_attach(sim_world_net(proxy->world), pod->site, sim_pod_address(pod), NULL,
                       &endpoint) != 0) {
        (void)snprintf(note_out, 160, "the address %s is in use", pod->address);
        return false;
    }
    struct proxy_process *process = sim_calloc(1, sizeof *process);
    *process = (struct proxy_process){.proxy = proxy, .pod = pod, .endpoint = endpoint};
    rp_table_init(&process->bridges, sim_libc_alloc());
    RP_LIST_ADD(proxy->processes, process);
    struct rp_net_events events = proxy_bridge_events(process);
    struct rp_net_port port = *sim_endpoint_port(endpoint);
    port.abort = sim_endpoint_reset;
    process->port = sim_pod_connect_live(pod, &port, &events);
    sim_endpoint_events(endpoint, &events);
    *addresses_out = assign_addresses(process);
    if (live_proxy_error(proxy) != NULL) {
        memcpy(note_out, proxy->error, sizeof proxy->error);
        live_proxy_detach(proxy, pod, false);
        return false;
    }
    live_proxy_update(proxy);
    return true;
}

void live_proxy_set_process(struct live_proxy *proxy, struct sim_pod *pod, pid_t process)
{
    struct proxy_process *attached = find_process(proxy, pod);
    RP_ASSERT(attached != NULL);
    attached->root = attached->dialer = process;
}

static void end_process(struct proxy_process *process, bool is_host_lost)
{
    if (!is_host_lost) {
        proxy_listeners_accept(process->proxy); /* A leave notice may be waiting. */
    }
    proxy_bridges_end(process, is_host_lost);
    sim_net_detach(process->endpoint, is_host_lost ? SIM_NET_HOST_LOST : SIM_NET_PROCESS_ENDED);
    RP_LIST_REMOVE(process->proxy->processes, process);
    rp_table_clear(&process->bridges);
    sim_builder_clear(&process->seeds);
    free(process);
}

void live_proxy_detach(struct live_proxy *proxy, struct sim_pod *pod, bool is_host_lost)
{
    struct proxy_process *process = find_process(proxy, pod);
    if (process != NULL) {
        end_process(process, is_host_lost);
    }
}

/* ---- The proxy --------------------------------------------------------------------------------- */

struct live_proxy *live_proxy_new(uv_loop_t *loop, struct sim_world *world)
{
    struct live_proxy *proxy = sim_calloc(1, sizeof *proxy);
    uint8_t random[3] = {0};
    (void)uv_random(NULL, NULL, random, sizeof random, 0, NULL);
    const uint8_t host[4] = {127, (uint8_t)(1 + random[0] % 254), random[1],
                             (uint8_t)(1 + random[2] % 254)};
    memcpy(&proxy->host, host, sizeof host);
    proxy->loop = loop;
    proxy->world = world;
    proxy->next_port = PORT_FIRST;
    proxy->diag_fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
    return proxy;
}

void live_proxy_free(struct live_proxy *proxy)
{
    if (proxy == NULL) {
        return;
    }
    for (struct proxy_process *process = proxy->processes, *next; process != NULL; process = next) {
        next = process->next;
        end_process(process, true);
    }
    proxy_listeners_free(proxy);
    (void)close(proxy->diag_fd);
    free(proxy->sources.items);
    free(proxy);
}
