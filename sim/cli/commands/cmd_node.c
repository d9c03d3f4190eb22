#include <signal.h>
#include <string.h>

#include "protocol/base/error.h"
#include "protocol/raft/generation.h"
#include "protocol/uv/ports/random.h"
#include "sim/cli/commands/commands.h"
#include "sim/tools/node/audit.h"
#include "sim/tools/node/node.h"

#define DATA_BYTES_MAX 4193

static struct {
    struct live_settings settings;
    enum rp_release release;
    enum rp_log_level log_least;
    const char *trace_path, *faults_path; /* NULL if not given */
    uint64_t faults_seed;
    bool has_faults_seed, has_generation, is_forced;
    uint32_t generation;
} given = {.release = RP_RELEASE_CURRENT,
           .log_least = RP_LOG_INFO,
           .generation = RP_GENERATION_FIRST_FORCED};

/* ---- Options ----------------------------------------------------------------------------------- */

static bool parse_data_option(const char *folder)
{
    if (strlen(folder) > DATA_BYTES_MAX) {
        return cli_refuse("--data: the name is too long");
    }
    return cli_take_setting(&given.settings, "storage.local_path",
                            cli_keep(sim_format("%s/files", folder))) &&
           cli_take_setting(&given.settings, "raft_data_dir",
                            cli_keep(sim_format("%s/raft", folder)));
}

/* Derives the consensus and control ports from the peer port. Port 0 selects any free port for all three. */
static bool parse_listen_option(const char *address)
{
    const char *colon = strrchr(address, ':');
    uint64_t port = 0;
    if (colon == NULL || colon - address > 255 || !cli_parse_u64(colon + 1, &port) ||
        port > UINT16_MAX - 200) {
        return cli_refuse(
            "--listen %s: expected an address such as 10.0.0.7:9100, with a port below 65336",
            address);
    }
    const char *raft = cli_keep(sim_format("%.*s:%u", (int)(colon - address), address,
                                           port == 0 ? 0 : (unsigned)port + 100));
    const char *control =
        cli_keep(sim_format("127.0.0.1:%u", port == 0 ? 0 : (unsigned)port + 200));
    return cli_take_setting(&given.settings, "coordinator_addr", address) &&
           cli_take_setting(&given.settings, "raft_bind_addr", raft) &&
           cli_take_setting(&given.settings, "control_addr", control);
}

static bool parse_log_level_option(const char *name)
{
    static const char *const LEVELS[] = {"debug", "info", "warn", "error"};
    for (int i = 0; i < 4; i++) {
        if (strcmp(LEVELS[i], name) == 0) {
            given.log_least = (enum rp_log_level)i;
            return true;
        }
    }
    return cli_refuse("--log %s: expected debug, info, warn or error", name);
}

/* ---- Running ----------------------------------------------------------------------------------- */

/* Enables clustering and replication, which a configuration may still disable. */
static bool enable_cluster_by_default(struct rp_config *config)
{
    char note[160];
    return rp_config_set_text(config, rp_view_text("enabled"), rp_view_text("true"), note) == 0 &&
           rp_config_set_text(config, rp_view_text("replication_enabled"), rp_view_text("true"),
                              note) == 0;
}

static uint32_t random_seed(void)
{
    uint32_t seed = 0;
    struct rp_random_port random = real_random_port();
    random.fill(random.state, RP_RANDOM_NONCE, (uint8_t *)&seed, sizeof seed);
    return seed;
}

static int run_real_node(struct rp_config *config)
{
    struct script_drill drill = {0};
    struct live_node_spec spec = {
        .host = {.alloc = sim_libc_alloc(),
                 .config = config,
                 .release = given.release,
                 .forced_generation = given.is_forced ? given.generation : 0,
                 .log_fd = 2,
                 .log_least = given.log_least},
        .trace_path = given.trace_path,
        .drill = given.faults_path != NULL ? &drill : NULL,
        .drill_seed = given.has_faults_seed ? given.faults_seed : random_seed(),
    };
    /* Read the --faults script first, so that no node starts if the script has an error. */
    char text[SCRIPT_TEXT_MAX] = "out of memory";
    if (spec.drill != NULL &&
        script_drill_read(given.faults_path, spec.drill_seed, stderr, &drill, text) != 0) {
        return cli_error("%s", text);
    }
    struct sim_builder message = {0};
    struct live_audit audit;
    if (getenv(LIVE_AUDIT_VARIABLE) != NULL) {
        live_audit_begin(&audit);
        spec.host.alloc = &audit.alloc;
    }
    int error = live_node_run(&spec, &message);
    if (spec.host.alloc == &audit.alloc) {
        live_audit_end(&audit);
    }
    script_drill_clear(&drill);
    if (error != 0) {
        cli_refuse_with(&message);
    }
    return error == 0 ? CLI_EXIT_PASS : error == RP_ERR_INVALID ? CLI_EXIT_WRONG : CLI_EXIT_BROKEN;
}

static int node_command(void)
{
    struct rp_config config;
    /* Ignore SIGHUP for now. The node installs its own handler once it has read its certificates. */
    (void)signal(SIGHUP, SIG_IGN);
    if (!cli_check_wire(given.release) ||
        (given.trace_path != NULL && !cli_report_check("--trace", given.trace_path, NULL))) {
        return CLI_EXIT_WRONG;
    }
    if (given.has_generation && !given.is_forced) {
        return cli_error("replisim node: --generation needs --force-new-cluster");
    }
    sim_must_succeed(rp_config_init(&config, sim_libc_alloc()));
    bool is_ready =
        enable_cluster_by_default(&config) && cli_settings_apply(&given.settings, &config);
    int code = is_ready ? run_real_node(&config) : CLI_EXIT_WRONG;
    rp_config_clear(&config);
    return code;
}

static const struct cli_option option_rows[] = {
    {"--config", "FILE", .settings = &given.settings,
     .help = "reads an Arc configuration file, such as arc.toml; repeatable"},
    {"--config", "KEY=VALUE",
     .help = "sets one key, overriding files and the environment; see `replisim list config`"},
    {"--data", "DIR", .take = parse_data_option, .complete = cli_complete_folders,
     .help = "data folder; files go to DIR/files and the consensus log to DIR/raft"},
    {"--listen", "HOST:PORT", .take = parse_listen_option,
     .help = "address for peers. Consensus listens on PORT+100, and the control endpoint (/readyz, "
             "/metrics, `replisim status`) on PORT+200 of loopback"},
    {"--seeds", "HOST:PORT,..", .settings = &given.settings, .key = "seeds",
     .help = "seed addresses of the cluster to join"},
    {"--bootstrap", .settings = &given.settings, .key = "raft_bootstrap",
     .help = "forms a new cluster if the data folder has none, and no seed address leads to one. "
             "Use it only for the first start of the first node"},
    {"--force-new-cluster", .flag = &given.is_forced,
     .help = "recovers from the permanent loss of the majority. The node continues from its own "
             "log as the only voter, so changes that only other nodes had are lost. Ignored once "
             "the cluster has been forced"},
    {"--generation", "N", .count = &given.generation, .flag = &given.has_generation,
     .min = RP_GENERATION_FIRST_FORCED, .max = RP_GENERATION_MAX,
     .help = "forces the same cluster again: 3 for the second time, up to 10; default 2"},
    {"--role", "ROLE", .settings = &given.settings, .key = "role",
     .suggestions = "writer reader compactor standalone",
     .help = "writer, reader, compactor or standalone"},
    {CLI_RELEASE, .release = &given.release,
     .help = "behaves like this Arc release, which must not be a preview; see `replisim list "
             "releases`"},
    {"--log", "LEVEL", .take = parse_log_level_option, .suggestions = "debug info warn error",
     .help = "debug, info, warn or error; default: info"},
    {"--trace", "FILE", .file = &given.trace_path, .is_output = true,
     .help =
         "appends the node's events to FILE as JSON lines, once a second, for `replisim report`. "
         "Each node needs its own file. The size is not limited; use logrotate with copytruncate"},
    {"--faults", "FILE.lua", .text = &given.faults_path, .complete = cli_complete_lua_files,
     .help = "runs a fault drill. The node injects the faults of a scenario (n:disk, n:clock, "
             "n:hostile) at the times that c:sleep, c:at and c:every give. The drill begins again "
             "at each start"},
    {"--faults-seed", "N", .number = &given.faults_seed, .flag = &given.has_faults_seed,
     .help = "random seed of the drill; default: a new one, which is logged"},
    {0},
};

const struct cli_command cli_node_command = {
    .name = "node",
    .group = "Run real nodes",
    .summary = "runs a node as a real process, over TCP and TLS",
    .usage = "[OPTION...]",
    .prose = "Runs one node as a real process, with the same protocol code as the simulations. It "
             "joins only other replisim nodes, because Arc uses a different consensus library.\n\n"
             "The log goes to standard error as JSON lines. SIGTERM or SIGINT stops the node "
             "gracefully, after it has handed over the files that only it has. A second signal, at "
             "least a second later, stops it immediately. SIGHUP reloads the TLS certificates.\n",
    .examples =
        "example, with each node in its own terminal and the same secret:\n"
        "  export ARC_CLUSTER_SHARED_SECRET=\"$(openssl rand -hex 32)\"\n"
        "  replisim node --data a --listen 127.0.0.1:9101 --role writer --bootstrap\n"
        "  replisim node --data b --listen 127.0.0.1:9102 --role reader --seeds 127.0.0.1:9101\n"
        "  replisim node --data c --listen 127.0.0.1:9103 --role reader --seeds 127.0.0.1:9101\n",
    .options = option_rows,
    .common_options = "--config --data --listen --seeds --bootstrap --role",
    .epilogue =
        "Each configuration key is also an environment variable, such as ARC_CLUSTER_SEEDS. The "
        "secret comes from ARC_CLUSTER_SHARED_SECRET, or from the keys shared_secret or "
        "shared_secret_file in a file. While you rotate it, ARC_CLUSTER_SECOND_SHARED_SECRET is "
        "accepted too. UV_THREADPOOL_SIZE sets the number of worker threads; the default is the "
        "number of cores (4 to 32) plus 2.\n\n"
        "exit codes:\n"
        "  0  the node stopped gracefully\n"
        "  2  invalid configuration or data folder, or the seeds are not replisim nodes\n"
        "  3  the node failed, or was stopped immediately\n",
    .complete = cli_complete_files,
    .run = node_command,
};
