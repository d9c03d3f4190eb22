#include "sim/workload/clients.h"

#include "protocol/base/list.h"
#include "sim/base/memory.h"
#include "sim/cluster/world_state.h"
#include "sim/workload/ingest.h"
#include "sim/workload/workload.h"

#define WRITE_COUNT_MAX 1000000u
#define ANY_SERVICE     SIZE_MAX

struct sim_clients {
    struct sim_world *world;
    struct sim_clients_spec spec; /* its arrays and texts are held by the world */
    struct sim_clients_status status;
    struct sim_rng rng;
    size_t turn; /* the index of the pod that is asked first for the next write */
    bool is_stopped;
    struct direct_write *oldest, *newest; /* the writes that wait for an answer */
    bool is_kept_waiting;                 /* the oldest of them is overdue */
    struct sim_clients *next;
};

/* A write to a node without a buffer, which acknowledges it after the flush. */
struct direct_write {
    struct sim_clients *clients;
    struct sim_pod *pod;
    uint64_t life;
    rp_time_ns overdue_ns; /* true time at which a client would stop waiting */
    struct direct_write *previous, *next;
};

/* ---- Routing ----------------------------------------------------------------------------------- */

/* Without a Service, the default pods take the place of one. */
static size_t service_count(const struct sim_selector *selector)
{
    return selector->count == 0 ? 1 : selector->backends[selector->count - 1].service_index + 1;
}

static bool selects(const struct sim_selector *selector, size_t service_index,
                    const struct sim_pod *pod)
{
    const char *name = sim_service_pod_name(pod);
    for (size_t row = 0; pod->controller != NULL && row < selector->count; row += 1) {
        const struct sim_backend *backend = &selector->backends[row];
        if ((service_index == ANY_SERVICE || service_index == backend->service_index) &&
            strcmp(backend->controller, pod->controller) == 0 &&
            (backend->pod == NULL || (name != NULL && strcmp(backend->pod, name) == 0))) {
            return true;
        }
    }
    return false;
}

static bool is_writer(const struct sim_pod *pod)
{
    return strcmp(pod->role, "writer") == 0;
}

/* A node without a buffer closes its connections at SIGTERM. */
static bool is_listening(const struct sim_pod *pod)
{
    return !pod->is_frozen && !pod->is_http_closed &&
           (pod->state == SIM_POD_UP || (pod->state == SIM_POD_STOPPING && pod->is_draining &&
                                         sim_pod_ingest_rules(pod)->has_buffer));
}

/* Returns the writer that gets a write which is sent to this pod, or NULL. Standby and isolated writers take it
 * themselves, and other roles forward it to the primary. */
static struct sim_pod *route(const struct sim_clients *clients, size_t service_index,
                             struct sim_pod *pod)
{
    const struct sim_selector *service = &clients->spec.writes;
    const bool is_selected =
        service->count == 0 ? is_writer(pod) : selects(service, service_index, pod);
    const bool is_connected =
        pod->is_draining ? !clients->spec.leaves_at_sigterm : sim_pod_is_in_service(pod);
    if (!is_selected || !is_connected || !is_listening(pod)) {
        return NULL;
    }
    if (is_writer(pod)) {
        return pod;
    }
    struct sim_pod *primary = sim_world_primary_writer(clients->world);
    const bool is_reachable = primary != NULL && is_listening(primary) &&
                              !sim_net_is_cut(clients->world->net, pod->site, primary->site);
    return is_reachable ? primary : NULL;
}

static struct sim_pod *next_writer(struct sim_clients *clients)
{
    const struct sim_world *world = clients->world;
    for (size_t step = 0; step < world->pod_count; step += 1) {
        const size_t index = (clients->turn + step) % world->pod_count;
        struct sim_pod *writer = route(clients, ANY_SERVICE, world->pods[index]);
        if (writer != NULL) {
            clients->turn = index + 1;
            return writer;
        }
    }
    return NULL;
}

/* ---- What the ledger asks ---------------------------------------------------------------------- */

static bool is_queried(void *context, size_t set_index, const struct sim_pod *pod)
{
    const struct sim_clients *clients = ((const struct sim_world *)context)->clients;
    for (; set_index >= service_count(&clients->spec.queries); clients = clients->next) {
        set_index -= service_count(&clients->spec.queries);
    }
    const struct sim_selector *service = &clients->spec.queries;
    return service->count == 0 ? strcmp(pod->role, "compactor") != 0
                               : selects(service, set_index, pod);
}

static bool has_accepting_writer(const struct sim_clients *clients, size_t service_index)
{
    for (size_t index = 0; index < clients->world->pod_count; index += 1) {
        const struct sim_pod *writer = route(clients, service_index, clients->world->pods[index]);
        if (writer != NULL && !writer->is_refusing_writes) {
            return true;
        }
    }
    return false;
}

static bool is_each_service_accepting(const struct sim_clients *clients)
{
    const size_t count = service_count(&clients->spec.writes);
    size_t index = 0;
    while (index < count && has_accepting_writer(clients, index)) {
        index += 1;
    }
    return index == count;
}

/* Clients that have stopped are not refused, but may still wait for an answer. */
static bool accepts_writes(void *context)
{
    const struct sim_world *world = context;
    const struct sim_clients *each = world->clients;
    while (each != NULL && !each->is_kept_waiting &&
           (each->is_stopped || is_each_service_accepting(each))) {
        each = each->next;
    }
    return each == NULL;
}

/* ---- Writing ----------------------------------------------------------------------------------- */

static void update_waiting(void *context, uint64_t argument)
{
    struct sim_clients *clients = context;
    struct sim_world *world = clients->world;
    const bool is_overdue =
        clients->oldest != NULL && clients->oldest->overdue_ns <= sim_world_true_now(world);
    (void)argument;
    if (is_overdue == clients->is_kept_waiting || world->run->phase != SIM_PHASE_STORY) {
        return;
    }
    clients->is_kept_waiting = is_overdue;
    sim_service_changed(world);
    if (is_overdue) {
        sim_world_warn(world, "Writes waited for an answer for longer than expect.lag_tolerance. "
                              "That time counts as no_writer. It is not part of visible, which "
                              "begins at the acknowledgement.");
    }
}

static void on_direct_write_done(void *context, int error, const struct sim_flush_result *result)
{
    struct direct_write *write = context;
    struct sim_clients *clients = write->clients;
    clients->status.acknowledged_count += result->path_count;
    clients->status.file_count += result->path_count;
    clients->status.refused_count += error != 0;
    if (write->pod->life == write->life && write->pod->state == SIM_POD_UP &&
        write->pod->is_refusing_writes != (error != 0)) {
        write->pod->is_refusing_writes = error != 0;
        sim_service_changed(clients->world);
    }
    RP_QUEUE_REMOVE(clients->oldest, clients->newest, write);
    update_waiting(clients, 0);
    sim_world_let_go(clients->world, write);
}

static void write_directly(struct sim_clients *clients, struct sim_pod *pod, uint64_t size_bytes)
{
    struct direct_write *write = sim_world_hold(clients->world, sizeof *write);
    const rp_time_ns tolerance_ns = clients->world->spec.lag_tolerance_ns;
    *write = (struct direct_write){clients, pod, pod->life,
                                   .overdue_ns = sim_world_true_now(clients->world) + tolerance_ns};
    RP_QUEUE_APPEND(clients->oldest, clients->newest, write);
    (void)sim_world_after(clients->world, tolerance_ns, SIM_EVENT_WORKLOAD, update_waiting, clients,
                          0);
    const struct sim_flush_spec spec = {.file_count = 1,
                                        .size_bytes = {size_bytes, size_bytes},
                                        .measurement = clients->spec.measurement};
    char note[160];
    sim_must_succeed(sim_workload_flush(
        pod, &spec, &(struct sim_flush_wait){on_direct_write_done, write}, note));
}

void sim_clients_write(struct sim_clients *clients)
{
    const struct sim_clients_spec *spec = &clients->spec;
    const uint64_t size_bytes = sim_rng_range(&clients->rng, spec->size_bytes);
    struct sim_pod *writer = next_writer(clients);
    clients->status.write_count += 1;
    if (writer == NULL) {
        clients->status.refused_count += 1;
        sim_ledger_refused(clients->world, NULL);
    } else if (sim_pod_ingest_rules(writer)->has_buffer) {
        clients->status.acknowledged_count += 1;
        sim_ingest_accept(writer,
                          &(struct sim_ingest_write){spec->measurement, size_bytes, spec->row_count,
                                                     &clients->status.file_count});
    } else {
        write_directly(clients, writer, size_bytes);
    }
}

static void on_write_due(void *context, uint64_t argument)
{
    struct sim_clients *clients = context;
    const struct sim_clients_spec *spec = &clients->spec;
    (void)argument;
    if (clients->is_stopped || clients->world->run->phase != SIM_PHASE_STORY) {
        return;
    }
    if (clients->status.write_count >= WRITE_COUNT_MAX) {
        sim_world_warn(clients->world, "The clients stopped after a million writes, so the rest of "
                                       "the run had none. Use fewer and larger writes.");
        sim_clients_stop(clients);
        return;
    }
    sim_clients_write(clients);
    (void)sim_world_after(clients->world,
                          sim_arrivals_gap(spec->arrivals, spec->interval_ns, &clients->rng),
                          SIM_EVENT_WORKLOAD, on_write_due, clients, 0);
}

/* ---- Starting and stopping --------------------------------------------------------------------- */

static struct sim_selector hold_selector(struct sim_world *world, struct sim_selector selector)
{
    struct sim_backend *backends = sim_world_hold(world, (selector.count + 1) * sizeof *backends);
    for (size_t row = 0; row < selector.count; row += 1) {
        backends[row] = selector.backends[row];
        RP_ASSERT(backends[row].service_index <=
                  (row == 0 ? 0 : backends[row - 1].service_index + 1));
        if (backends[row].pod != NULL) {
            backends[row].pod = sim_world_format(world, "%s", backends[row].pod);
        }
    }
    return (struct sim_selector){backends, selector.count};
}

void sim_clients_move(struct sim_clients *clients, struct sim_selector writes,
                      struct sim_selector queries)
{
    struct sim_world *world = clients->world;
    size_t set_count = 0;
    clients->spec.writes = hold_selector(world, writes);
    clients->spec.queries = hold_selector(world, queries);
    for (const struct sim_clients *each = world->clients; each != NULL; each = each->next) {
        set_count += service_count(&each->spec.queries);
    }
    sim_service_set_clients(
        world, &(struct sim_service_clients){world, set_count, is_queried, accepts_writes});
}

struct sim_clients *sim_clients_start(struct sim_world *world, const struct sim_clients_spec *spec)
{
    RP_ASSERT(world == world->run->worlds[0] && world->run->live == NULL);
    RP_ASSERT(spec->interval_ns > 0);
    struct sim_clients *clients = sim_world_hold(world, sizeof *clients);
    *clients = (struct sim_clients){world, *spec, .next = world->clients};
    clients->spec.measurement = sim_world_format(world, "%s", spec->measurement);
    uint64_t number = 0;
    for (const struct sim_clients *each = world->clients; each != NULL; each = each->next) {
        number += 1;
    }
    sim_rng_init(&clients->rng, world->spec.seed, "clients", rp_view_text(""), number);
    world->clients = clients;
    sim_ingest_enable(world);
    sim_clients_move(clients, spec->writes, spec->queries);
    /* The first write comes at a random phase, so that seeds differ in where the scenario's steps meet a buffer. */
    (void)sim_world_after(world, sim_rng_below(&clients->rng, spec->interval_ns),
                          SIM_EVENT_WORKLOAD, on_write_due, clients, 0);
    return clients;
}

void sim_clients_stop(struct sim_clients *clients)
{
    clients->is_stopped = true;
    sim_service_changed(clients->world);
}

struct sim_clients_status sim_clients_status(const struct sim_clients *clients)
{
    return clients->status;
}

void sim_clients_end(struct sim_world *world)
{
    for (const struct sim_clients *each = world->clients; each != NULL; each = each->next) {
        for (const struct direct_write *write = each->oldest; write != NULL; write = write->next) {
            sim_ledger_unanswered(world);
        }
    }
}

bool sim_clients_await_last_flush(const struct sim_world *world)
{
    const struct sim_clients *each = world->clients;
    while (each != NULL && each->is_stopped) {
        each = each->next;
    }
    return each == NULL && world->buffered_count > 0;
}
