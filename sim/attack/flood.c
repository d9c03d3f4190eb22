#include "sim/attack/flood.h"

#include "sim/attack/request.h"
#include "sim/base/memory.h"
#include "sim/cluster/world_state.h"

#define GARBAGE_BYTES_MAX 1024
#define SLOW_INTERVAL_NS  RP_NS_PER_S
/* The attacker reads at most this many bytes of a response body. */
#define ANSWER_BYTES_MAX ((size_t)1 << 20)

/* The attacker's behaviour after it has sent a request. */
enum manner {
    MANNER_HANGS_UP, /* closes at once */
    MANNER_RESETS,   /* resets at once */
    MANNER_REPEATS,  /* sends the request again, then acts as MANNER_ORDINARY */
    MANNER_LINGERS,  /* never closes first */
    /* Half of all requests: closes when the response begins, unless the node has to close. */
    MANNER_ORDINARY
};

struct connection {
    rp_conn conn;
    bool is_left_to_node; /* the node must close the connection */
    bool ends_with_answer;
    size_t received_bytes;
};

struct sim_flood {
    struct sim_flood *next;
    struct sim_attacker *attacker;
    struct sim_pod *target;
    struct sim_endpoint *endpoint; /* owned by the network */
    const struct rp_net_port *port;
    struct sim_flood_spec spec;
    struct sim_attack_request request; /* the most recent request */
    struct json_t *effect;             /* borrowed */
    struct fault_csv_row *row;         /* borrowed */
    rp_time_ns until_ns, drip_ns;
    sim_event event;
    bool is_stopped;
    size_t connection_count;
    struct connection connections[]; /* in order of dialling */
};

/* ---- Connections and stopping ---------------------------------------------------------------- */

static struct connection *find_connection(struct sim_flood *flood, rp_conn conn)
{
    size_t index = 0;
    while (index < flood->connection_count && flood->connections[index].conn != conn) {
        index += 1;
    }
    RP_ASSERT(index < flood->connection_count);
    return &flood->connections[index];
}

static void free_flood(struct sim_flood *flood)
{
    sim_net_detach(flood->endpoint, SIM_NET_PROCESS_ENDED);
    sim_request_clear(&flood->request);
    sim_world_let_go(flood->attacker->world, flood);
}

/* Forgets a connection. A stopped flood is freed with its last connection. */
static void remove_connection(struct sim_flood *flood, struct connection *connection)
{
    flood->connection_count -= 1;
    size_t later_count = flood->connection_count - (size_t)(connection - flood->connections);
    memmove(connection, connection + 1, later_count * sizeof *connection);
    if (flood->is_stopped && flood->connection_count == 0) {
        free_flood(flood);
    }
}

static void close_and_remove_connection(struct sim_flood *flood, struct connection *connection)
{
    flood->port->close(flood->port->state, connection->conn);
    remove_connection(flood, connection);
}

static void stop_flood(struct sim_flood *flood)
{
    struct sim_flood **link = &flood->attacker->floods;
    while (*link != flood) {
        link = &(*link)->next;
    }
    *link = flood->next;
    sim_world_cancel(flood->attacker->world, flood->event);
    sim_faults_end_attack(flood->row, "", sim_world_now(flood->attacker->world));
    for (size_t index = flood->connection_count; index > 0; index -= 1) {
        if (!flood->connections[index - 1].is_left_to_node) {
            close_and_remove_connection(flood, &flood->connections[index - 1]);
        }
    }
    flood->is_stopped = true;
    if (flood->connection_count == 0) {
        free_flood(flood);
    }
}

void sim_flood_stop_all(struct sim_attacker *attacker)
{
    for (struct sim_flood *flood = attacker->floods, *next; flood != NULL; flood = next) {
        next = flood->next;
        stop_flood(flood);
    }
}

/* ---- Sending --------------------------------------------------------------------------------- */

/* The send cannot block: the bytes always fit into the send window of a new connection. */
static void send_bytes(struct sim_flood *flood, rp_conn conn, struct rp_view bytes)
{
    struct rp_block *block = NULL;
    sim_must_succeed(rp_block_copy(sim_libc_alloc(), bytes, &block));
    (void)flood->port->send(flood->port->state, conn, rp_chunk_of(block));
    rp_block_release(block);
}

static void send_garbage(struct sim_flood *flood, rp_conn conn)
{
    uint8_t bytes[GARBAGE_BYTES_MAX];
    size_t length = 1 + (size_t)sim_rng_below(&flood->attacker->rng, sizeof bytes);
    sim_rng_fill(&flood->attacker->rng, bytes, length);
    send_bytes(flood, conn, rp_view_make(bytes, length));
}

static void send_request(struct sim_flood *flood, struct connection *connection)
{
    sim_request_build(&flood->request, flood->spec.kind);
    struct rp_view frame = rp_buffer_view(&flood->request.frame);
    uint64_t manner = sim_rng_below(&flood->attacker->rng, UINT64_C(2) * MANNER_ORDINARY);
    connection->is_left_to_node = flood->request.is_closed_by_node;
    connection->ends_with_answer = !connection->is_left_to_node && manner != MANNER_LINGERS;
    send_bytes(flood, connection->conn, frame);
    if (manner == MANNER_HANGS_UP) {
        close_and_remove_connection(flood, connection);
    } else if (manner == MANNER_RESETS) {
        flood->port->abort(flood->port->state, connection->conn);
        remove_connection(flood, connection);
    } else if (manner == MANNER_REPEATS) {
        send_bytes(flood, connection->conn, frame);
    }
}

/* ---- Network events -------------------------------------------------------------------------- */

static void on_accepted(void *context, rp_conn conn)
{
    struct sim_flood *flood = context;
    flood->port->abort(flood->port->state, conn); /* an attacker accepts no inbound connections */
}

static void on_connected(void *context, rp_conn conn, int error)
{
    static const uint8_t slow_header[] = {0, 0, 4, 0, RP_MSG_FETCH_FILE};
    struct sim_flood *flood = context;
    if (error != 0) {
        remove_connection(flood, find_connection(flood, conn));
        return;
    }
    sim_effect_add(flood->effect);
    switch (flood->spec.kind) {
    case SIM_FLOOD_CONNECT: break;
    case SIM_FLOOD_GARBAGE: send_garbage(flood, conn); break;
    case SIM_FLOOD_SLOW_FRAME:
        send_bytes(flood, conn, rp_view_make(slow_header, sizeof slow_header));
        break;
    default: send_request(flood, find_connection(flood, conn));
    }
}

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct connection *connection = find_connection(context, conn);
    connection->received_bytes += chunk.length_bytes;
    if (connection->ends_with_answer || connection->received_bytes > ANSWER_BYTES_MAX) {
        close_and_remove_connection(context, connection);
    }
}

static void on_writable(void *context, rp_conn conn)
{
    (void)context;
    (void)conn;
}

static void on_ended(void *context, rp_conn conn, int error)
{
    if (error == 0) {
        close_and_remove_connection(context, find_connection(context, conn));
    } else {
        remove_connection(context, find_connection(context, conn));
    }
}

/* ---- Ticks ------------------------------------------------------------------------------------ */

static void dial_if_below_limit(struct sim_flood *flood)
{
    rp_conn conn = 0;
    if (flood->connection_count < flood->spec.connection_max &&
        flood->port->dial(flood->port->state, sim_pod_address(flood->target), &conn) == 0) {
        flood->connections[flood->connection_count++] = (struct connection){.conn = conn};
        sim_reach_fault(sim_world_reach(flood->target->world), "flood");
    }
}

static void send_next_slow_frame_byte(struct sim_flood *flood, rp_time_ns now_ns)
{
    if (flood->spec.kind != SIM_FLOOD_SLOW_FRAME || now_ns < flood->drip_ns) {
        return;
    }
    flood->drip_ns = now_ns + SLOW_INTERVAL_NS;
    for (size_t index = 0; index < flood->connection_count; index += 1) {
        send_bytes(flood, flood->connections[index].conn, rp_view_text("{"));
    }
}

static void on_flood_tick(void *context, uint64_t argument)
{
    struct sim_flood *flood = context;
    struct sim_world *world = flood->attacker->world;
    rp_time_ns now_ns = sim_world_now(world);
    flood->event = 0;
    if (now_ns >= flood->until_ns || world->run->phase != SIM_PHASE_STORY) {
        stop_flood(flood);
        return;
    }
    dial_if_below_limit(flood);
    send_next_slow_frame_byte(flood, now_ns);
    rp_time_ns next_ns = now_ns + RP_NS_PER_S / flood->spec.rate_per_s;
    next_ns = next_ns < flood->until_ns ? next_ns : flood->until_ns;
    flood->event = sim_world_at(world, next_ns, on_flood_tick, flood, argument);
}

int sim_flood_begin(struct sim_attacker *attacker, struct sim_pod *target,
                    const struct sim_flood_spec *spec)
{
    RP_ASSERT(spec->connection_max > 0);
    RP_ASSERT(spec->rate_per_s > 0 && spec->rate_per_s <= SIM_FLOOD_RATE_MAX);
    struct sim_world *world = attacker->world;
    struct sim_flood *flood =
        sim_world_hold(world, sizeof *flood + spec->connection_max * sizeof flood->connections[0]);
    int error = sim_attacker_attach(attacker, &flood->endpoint);
    if (error != 0) {
        sim_world_let_go(world, flood);
        return error;
    }
    const struct rp_net_events events = {flood,       on_accepted, on_connected,
                                         on_received, on_writable, on_ended};
    sim_endpoint_events(flood->endpoint, &events);
    flood->port = sim_endpoint_port(flood->endpoint);
    flood->attacker = attacker;
    flood->target = target;
    flood->spec = *spec;
    flood->effect = sim_effects_expect(sim_world_reach(world), "flood", sim_pod_label(target));
    flood->until_ns = spec->duration_ns == 0 ? RP_TIME_NEVER
                                             : rp_time_add(sim_world_now(world), spec->duration_ns);
    flood->row = sim_attacker_record(attacker, "flood", sim_pod_label(target), flood->until_ns);
    sim_request_init(&flood->request, attacker, target);
    flood->next = attacker->floods;
    attacker->floods = flood;
    on_flood_tick(flood, 0);
    return 0;
}
