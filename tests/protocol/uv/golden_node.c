#include "tests/protocol/uv/golden_node.h"

#include <signal.h>

#include "protocol/manifest/command.h"
#include "protocol/node/transfer/node_serve.h"
#include "protocol/replication/fetch_server.h"
#include "sim/base/alloc.h"
#include "tests/lib/outcome_names.h"

/* ---- Ports -------------------------------------------------------------------------------------- */

static rp_time_ns clock_now(void *state)
{
    const struct golden_node *golden = state;
    return golden->time.now_ns(golden->time.state) + golden->ahead_ns;
}

static int64_t clock_wall(void *state)
{
    const struct golden_node *golden = state;
    return golden->wall_unix_s * (int64_t)RP_NS_PER_S;
}

static void clock_arm(void *state, struct rp_timer *timer, rp_time_ns deadline_ns)
{
    const struct golden_node *golden = state;
    golden->time.arm(golden->time.state, timer,
                     deadline_ns > golden->ahead_ns ? deadline_ns - golden->ahead_ns : 0);
}

static void clock_disarm(void *state, struct rp_timer *timer)
{
    const struct golden_node *golden = state;
    golden->time.disarm(golden->time.state, timer);
}

static void fill_fixed_random_bytes(void *state, enum rp_random_purpose purpose, uint8_t *bytes,
                                    size_t length_bytes)
{
    (void)state;
    (void)purpose;
    memset(bytes, 0x5c, length_bytes);
}

static struct rp_consensus_status consensus_status(void *state)
{
    (void)state;
    return (struct rp_consensus_status){
        .has_leader = true, .leader_raft_id = 8, .term = 1, .raft_id = 7};
}

static void record_fetch_refusal(void *context, const struct rp_observation *seen)
{
    struct golden_node *golden = context;
    if (seen->kind == RP_SEE_REQUEST_REFUSED && rp_view_equal(seen->code, rp_view_text("fetch"))) {
        golden->refusal = serve_refusal_name((enum rp_serve_refusal)seen->value);
    }
}

static void open_ports(struct golden_node *golden, const struct golden_node_spec *spec)
{
    char note[160] = "";
    const struct real_net_spec net = {.listen_address = rp_view_text("127.0.0.1:0")};
    const struct real_store_spec store = {.folder = spec->folder,
                                          .traits = rp_release_traits(spec->release)};
    struct rp_ports *ports = &golden->ports;
    ports->alloc = sim_libc_alloc();
    ck_assert_int_eq(real_clock_new(ports->alloc, &golden->loop, &golden->clock), 0);
    golden->time = real_clock_port(golden->clock);
    ports->clock = (struct rp_clock_port){golden, clock_now, clock_wall, clock_arm, clock_disarm};
    ports->random = (struct rp_random_port){golden, fill_fixed_random_bytes};
    ck_assert_int_eq(real_net_new(ports->alloc, &golden->loop, &net, &golden->net), 0);
    ports->net = real_net_port(golden->net);
    ck_assert_msg(real_store_new(ports->alloc, &golden->loop, &store, &golden->store, note) == 0,
                  "%s", note);
    ports->store = real_store_port(golden->store);
    ck_assert_int_eq(rp_hasher_new(ports->alloc, &golden->hasher), 0);
    ports->hash = rp_hasher_port(golden->hasher);
    ports->consensus = (struct rp_consensus_port){.state = golden, .status = consensus_status};
}

/* ---- Opening and closing --------------------------------------------------------------------- */

static void set_config_text(struct golden_node *golden, const char *key, struct rp_view value)
{
    char note[160] = "";
    ck_assert_msg(rp_config_set_text(&golden->config, rp_view_text(key), value, note) == 0, "%s",
                  note);
}

static void create_listening_node(struct golden_node *golden, const struct golden_node_spec *spec)
{
    char note[160] = "";
    const struct rp_node_options options = {.config = &golden->config,
                                            .ports = &golden->ports,
                                            .observer = &golden->observer,
                                            .pool = golden->pool,
                                            .release = spec->release,
                                            .has_clustering_license = true};
    ck_assert_msg(rp_node_new(&options, &golden->node, note) == 0, "%s", note);
    golden->node->phase = NODE_RUNNING;
    golden->node->is_accepting = true;
    golden->node->is_joined = true;
    node_serve_check_stream(golden->node);
    real_net_set_event_handlers(golden->net, rp_node_net_events(golden->node));
    ck_assert_int_eq(golden->ports.net.listen(golden->ports.net.state), 0);
}

void golden_node_open(struct golden_node *golden, const struct golden_node_spec *spec)
{
    memset(golden, 0, sizeof *golden);
    golden->wall_unix_s = spec->wall_unix_s;
    golden->observer = (struct rp_observer){.context = golden, .see = record_fetch_refusal};
    (void)signal(SIGPIPE, SIG_IGN);
    ck_assert_int_eq(uv_loop_init(&golden->loop), 0);
    open_ports(golden, spec);
    ck_assert_int_eq(rp_entry_pool_new(golden->ports.alloc, &golden->pool), 0);
    ck_assert_int_eq(rp_config_init(&golden->config, golden->ports.alloc), 0);
    golden->config.is_enabled = true;
    golden->config.is_replication_enabled = true;
    set_config_text(golden, "node_id", spec->node_id);
    set_config_text(golden, "cluster_name", spec->cluster);
    set_config_text(golden, "shared_secret", spec->secret);
    create_listening_node(golden, spec);
}

void golden_node_close(struct golden_node *golden)
{
    real_clock_close(golden->clock);
    rp_node_free(golden->node);
    real_net_close(golden->net);
    real_store_close(golden->store);
    ck_assert_int_eq(uv_run(&golden->loop, UV_RUN_DEFAULT), 0);
    ck_assert_int_eq(uv_loop_close(&golden->loop), 0);
    rp_hasher_free(golden->hasher);
    rp_entry_pool_free(golden->pool);
    rp_config_clear(&golden->config);
}

/* ---- Operations ------------------------------------------------------------------------------ */

bool golden_node_register_file(struct golden_node *golden, uint64_t index,
                               const struct rp_file_entry *entry)
{
    const struct rp_file_record record = {
        .path = entry->path,
        .sha256 = entry->sha256,
        .size_bytes = entry->size_bytes,
        .origin_node_id = node_id(golden->node),
        .tier = rp_view_text("hot"),
        .partition_time = {.unix_s = golden->wall_unix_s},
        .created_at = {.unix_s = golden->wall_unix_s},
    };
    struct rp_buffer command;
    rp_buffer_init(&command, golden->ports.alloc, RP_FRAME_LENGTH_MAX);
    ck_assert_int_eq(rp_command_encode_register(&command, RP_CMD_REGISTER_FILE, &record), 0);
    const struct rp_consensus_events *events = rp_node_consensus_events(golden->node);
    int error = events->apply(events->context, index, 1, rp_buffer_view(&command));
    rp_buffer_clear(&command);
    return error == 0;
}

void golden_node_reset_nonces(struct golden_node *golden)
{
    struct rp_node *node = golden->node;
    rp_nonce_cache_free(node->nonces);
    ck_assert_int_eq(
        rp_nonce_cache_new(node->traits, node->ports.alloc, RP_NONCE_COUNT_MAX, &node->nonces), 0);
    golden->refusal = NULL;
}

unsigned golden_node_listen_port(const struct golden_node *golden)
{
    return real_net_listen_port(golden->net);
}
