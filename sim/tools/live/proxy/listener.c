/* A listener stands for one simulated address. The kernel completes a handshake before the proxy learns who dials, so
 * a listener refuses or ignores connections only if the simulated address does so for every process. */
#define _GNU_SOURCE /* accept4 */

#include <stdlib.h>
#include <unistd.h>

#include "sim/tools/live/proxy/proxy_internal.h"

struct proxy_listener {
    uv_poll_t poll;
    struct proxy_listener *next;
    struct live_proxy *proxy;
    int fd;
    int plug_fd; /* a connection that fills the accept queue of a silent listener, or -1 */
    enum sim_net_inbound mode;
    struct proxy_address real;
    struct sim_builder simulated; /* may contain any bytes */
};

static void accept_waiting(struct proxy_listener *listener)
{
    while (listener->mode == SIM_NET_ANSWERS) {
        int fd = accept4(listener->fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
        if (fd < 0) {
            if (errno != EAGAIN && errno != ECONNABORTED) {
                proxy_fail(listener->proxy, "accept a connection", strerror(errno));
            }
            return;
        }
        struct proxy_process *dialer = proxy_find_dialer(listener->proxy, fd);
        if (dialer == NULL) {
            proxy_reset_socket(fd); /* The dial might cross a partition. */
        } else {
            proxy_bridge_dial(dialer, fd, sim_builder_view(&listener->simulated));
        }
    }
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    accept_waiting(poll->data);
}

void proxy_listeners_accept(struct live_proxy *proxy)
{
    for (struct proxy_listener *listener = proxy->listeners; listener != NULL;
         listener = listener->next) {
        accept_waiting(listener);
    }
}

static void unplug(struct proxy_listener *listener)
{
    if (listener->plug_fd >= 0) {
        proxy_reset_socket(listener->plug_fd);
        listener->plug_fd = -1;
    }
}

/* Linux drops SYNs while the accept queue is full, and a backlog of 0 holds one connection. A listening socket that is
 * shut down refuses connections but keeps its port. */
static void set_mode(struct proxy_listener *listener, enum sim_net_inbound mode)
{
    accept_waiting(listener);
    unplug(listener);
    (void)uv_poll_stop(&listener->poll);
    listener->mode = mode;
    if (mode == SIM_NET_REFUSES) {
        (void)shutdown(listener->fd, SHUT_RD);
    } else if (listen(listener->fd, mode == SIM_NET_ANSWERS ? SOMAXCONN : 0) != 0) {
        proxy_fail(listener->proxy, "listen", strerror(errno));
    } else if (mode == SIM_NET_ANSWERS) {
        (void)uv_poll_start(&listener->poll, UV_READABLE, on_readable);
    } else if ((listener->plug_fd = proxy_open_socket(listener->proxy)) >= 0) {
        /* NOLINTNEXTLINE(bugprone-unused-return-value): the connection only has to fill the backlog. */
        (void)connect(listener->plug_fd, (const struct sockaddr *)&listener->real.socket,
                      sizeof listener->real.socket);
    }
}

void proxy_listeners_update(struct live_proxy *proxy)
{
    for (struct proxy_listener *listener = proxy->listeners; listener != NULL;
         listener = listener->next) {
        enum sim_net_inbound mode =
            sim_net_predict_dial(sim_world_net(proxy->world), proxy->sources.items,
                                 proxy->sources.count, sim_builder_view(&listener->simulated));
        if (mode != listener->mode) {
            set_mode(listener, mode);
        }
    }
}

const char *live_proxy_translate(struct live_proxy *proxy, struct rp_view address)
{
    if (address.length_bytes == 0) {
        return "";
    }
    struct proxy_listener *listener = proxy->listeners;
    for (; listener != NULL; listener = listener->next) {
        if (rp_view_equal(address, sim_builder_view(&listener->simulated)) ||
            rp_view_is(address, listener->real.text)) {
            return listener->real.text;
        }
    }
    struct proxy_address real;
    int fd = proxy_bind_socket(proxy, &real);
    if (fd < 0) {
        return "";
    }
    listener = sim_calloc(1, sizeof *listener);
    *listener = (struct proxy_listener){.next = proxy->listeners,
                                        .proxy = proxy,
                                        .fd = fd,
                                        .plug_fd = -1,
                                        .mode = SIM_NET_REFUSES,
                                        .real = real};
    sim_builder_append(&listener->simulated, address);
    proxy->listeners = listener;
    RP_ASSERT(uv_poll_init_socket(proxy->loop, &listener->poll, fd) == 0);
    listener->poll.data = listener;
    return listener->real.text;
}

static void on_closed(uv_handle_t *poll)
{
    struct proxy_listener *listener = poll->data;
    unplug(listener);
    (void)close(listener->fd);
    sim_builder_clear(&listener->simulated);
    free(listener);
}

void proxy_listeners_free(struct live_proxy *proxy)
{
    for (; proxy->listeners != NULL; proxy->listeners = proxy->listeners->next) {
        uv_close((uv_handle_t *)&proxy->listeners->poll, on_closed);
    }
}
