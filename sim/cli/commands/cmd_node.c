#include <signal.h>
#include <string.h>

#include "protocol/base/error.h"
#include "protocol/raft/generation.h"
#include "protocol/uv/host.h"
#include "protocol/uv/ports/random.h"
#include "sim/cli/common/cli.h"
#include "sim/live/node/node_drill.h"
#include "sim/live/node/node_trace.h"
#include "sim/live/node/real_config.h"
#include "sim/base/alloc.h"

const char cli_help_node[] =
    "usage: replisim node [OPTION...]\n"
    "\n"
    "Runs one node as a real process, with the protocol code that simulations run. Three on one\n"
    "machine, of which the first forms the cluster and the others join it:\n"
    "\n"
    "  export ARC_CLUSTER_SHARED_SECRET=\"$(openssl rand -hex 32)\"\n"
    "  replisim node --data a --listen 127.0.0.1:9101 --role writer --bootstrap\n"
    "  replisim node --data b --listen 127.0.0.1:9102 --role reader --seeds 127.0.0.1:9101\n"
    "  replisim node --data c --listen 127.0.0.1:9103 --role reader --seeds 127.0.0.1:9101\n"
    "\n"
    "It joins only other replisim nodes. Arc uses another consensus library, so the node probes\n"
    "each peer before it joins, and ends with exit code 2 if its seeds lead to Arc.\n"
    "\n"
    "It logs to standard error, one JSON object a line. SIGTERM and SIGINT stop it gracefully: it\n"
    "hands over what only it has. A second one, at least a second later, stops it at once. SIGHUP\n"
    "reloads the TLS certificates.\n"
    "\n"
    "options:\n"
    "  --config FILE        a configuration file of Arc, such as arc.toml; may be given again\n"
    "  --config KEY=VALUE   one key, over files and environment. `replisim list config` lists "
    "them\n"
    "  --data DIR           the files are in DIR/files, the log of consensus in DIR/raft\n"
    "  --listen HOST:PORT   where peers connect. Consensus listens at PORT+100, and the control\n"
    "                       address (/readyz, /metrics, replisim status) at PORT+200 of loopback\n"
    "  --seeds HOST:PORT,.. nodes of the cluster that is to be joined\n"
    "  --bootstrap          forms a new cluster, if the node has none yet\n"
    "  --force-new-cluster  after the majority is lost for good: goes on from this node's log, as\n"
    "                       the only voter. What only others knew may be lost. Ignored once the\n"
    "                       cluster was forced\n"
    "  --generation N       with it, forces a cluster again: 3 the second time; default: 2\n"
    "  --role ROLE          writer, reader, compactor or standalone\n"
    "  --release NAME       behaves as an older release (`replisim list releases`)\n"
    "  --log LEVEL          debug, info, warn or error; default: info\n"
    "  --trace FILE         appends what the node observes, one JSON object a line\n"
    "  --faults FILE.lua    a drill: gives the node the faults of a scenario (n:disk, n:clock,\n"
    "                       n:hostile) at the story's times, counted from the start\n"
    "  --faults-seed N      seed of what the drill leaves to chance; default: any, the log says "
    "which\n"
    "  --help\n"
    "\n"
    "Each key of the configuration is also a variable: ARC_CLUSTER_SEEDS, "
    "ARC_CLUSTER_TLS_ENABLED.\n"
    "The secret comes from ARC_CLUSTER_SHARED_SECRET or a file (shared_secret, "
    "shared_secret_file).\n"
    "While it is changed, ARC_CLUSTER_SECOND_SHARED_SECRET names one that is accepted too.\n"
    "\n"
    "exit codes: 0 stopped gracefully; 2 the configuration is wrong, or the seeds are not "
    "replisim\n"
    "nodes; 3 the node failed, or was stopped at once\n";

enum {
    OPTION_CONFIG,
    OPTION_DATA,
    OPTION_LISTEN,
    OPTION_SEEDS,
    OPTION_BOOTSTRAP,
    OPTION_FORCE,
    OPTION_GENERATION,
    OPTION_ROLE,
    OPTION_RELEASE,
    OPTION_LOG,
    OPTION_TRACE,
    OPTION_FAULTS,
    OPTION_FAULTS_SEED
};

static const struct cli_option options_known[] = {
    [OPTION_CONFIG] = {"--config", NULL, true},
    [OPTION_DATA] = {"--data", NULL, true},
    [OPTION_LISTEN] = {"--listen", NULL, true},
    [OPTION_SEEDS] = {"--seeds", NULL, true},
    [OPTION_BOOTSTRAP] = {"--bootstrap", NULL, false},
    [OPTION_FORCE] = {"--force-new-cluster", NULL, false},
    [OPTION_GENERATION] = {"--generation", NULL, true},
    [OPTION_ROLE] = {"--role", NULL, true},
    [OPTION_RELEASE] = {"--release", NULL, true},
    [OPTION_LOG] = {"--log", NULL, true},
    [OPTION_TRACE] = {"--trace", NULL, true},
    [OPTION_FAULTS] = {"--faults", NULL, true},
    [OPTION_FAULTS_SEED] = {"--faults-seed", NULL, true},
};

#define TEXT_BYTES 4200

struct node_options {
    struct cli_settings settings;
    enum rp_release release;
    enum rp_log_level log_least;
    char files[TEXT_BYTES], raft[TEXT_BYTES]; /* folders */
    char raft_address[300], control_address[32];
    const char *trace_path, *faults_path; /* borrowed; NULL: none */
    uint64_t faults_seed;
    bool has_faults_seed;
    bool is_forced;
    uint64_t generation; /* 0: not given */
};

/* What is put around the node. */
struct surroundings {
    const struct node_options *options;
    struct script_drill script; /* owned */
    uint64_t seed;              /* of the drill */
    struct node_drill *drill;   /* owned; NULL: none */
    struct node_trace *trace;   /* owned; NULL: none */
    bool is_told;               /* why the run could not begin */
};

/* ---- Options ----------------------------------------------------------------------------------- */

static bool take_data(struct node_options *options, const char *folder)
{
    if (snprintf(options->files, TEXT_BYTES, "%s/files", folder) >= TEXT_BYTES) {
        cli_error("replisim node: --data: the name is too long");
        return false;
    }
    (void)snprintf(options->raft, TEXT_BYTES, "%s/raft", folder);
    return cli_settings_add(&options->settings, "storage.local_path", options->files) &&
           cli_settings_add(&options->settings, "raft_data_dir", options->raft);
}

/* Three ports from one. Port 0 is any, for all of them. */
static bool take_listen(struct node_options *options, const char *address)
{
    const char *colon = strrchr(address, ':');
    uint64_t port = 0;
    if (colon == NULL || colon - address > 255 || !cli_parse_u64(colon + 1, &port) ||
        port > UINT16_MAX - 200) {
        cli_error(
            "replisim node: --listen %s: is no address as in 10.0.0.7:9100, with a port below "
            "65336",
            address);
        return false;
    }
    (void)snprintf(options->raft_address, sizeof options->raft_address, "%.*s:%u",
                   (int)(colon - address), address, port == 0 ? 0 : (unsigned)port + 100);
    (void)snprintf(options->control_address, sizeof options->control_address, "127.0.0.1:%u",
                   port == 0 ? 0 : (unsigned)port + 200);
    return cli_settings_add(&options->settings, "coordinator_addr", address) &&
           cli_settings_add(&options->settings, "raft_bind_addr", options->raft_address) &&
           cli_settings_add(&options->settings, "control_addr", options->control_address);
}

static bool take_log(struct node_options *options, const char *name)
{
    static const char *const LEVELS[] = {"debug", "info", "warn", "error"};
    for (int i = 0; i < 4; i++) {
        if (strcmp(LEVELS[i], name) == 0) {
            options->log_least = (enum rp_log_level)i;
            return true;
        }
    }
    cli_error("replisim node: --log %s: is none of debug, info, warn, error", name);
    return false;
}

static bool take_option(void *context, size_t option, const char *value)
{
    struct node_options *options = context;
    switch (option) {
    case OPTION_CONFIG: return cli_settings_take(&options->settings, value);
    case OPTION_DATA: return take_data(options, value);
    case OPTION_LISTEN: return take_listen(options, value);
    case OPTION_SEEDS: return cli_settings_add(&options->settings, "seeds", value);
    case OPTION_BOOTSTRAP: return cli_settings_add(&options->settings, "raft_bootstrap", "true");
    case OPTION_FORCE: options->is_forced = true; return true;
    case OPTION_GENERATION:
        return cli_take_number("node", "--generation", value, RP_GENERATION_FIRST_FORCED,
                               RP_GENERATION_MAX, &options->generation);
    case OPTION_ROLE: return cli_settings_add(&options->settings, "role", value);
    case OPTION_RELEASE: return cli_take_release("node", value, &options->release);
    case OPTION_TRACE: options->trace_path = value; return true;
    case OPTION_FAULTS: options->faults_path = value; return true;
    case OPTION_FAULTS_SEED:
        options->has_faults_seed = true;
        return cli_take_number("node", "--faults-seed", value, 0, UINT64_MAX,
                               &options->faults_seed);
    default: return take_log(options, value);
    }
}

static bool take_word(void *context, const char *word)
{
    (void)context;
    cli_error("replisim node: %s: takes options only; see replisim node --help", word);
    return false;
}

/* ---- Running ----------------------------------------------------------------------------------- */

/* Who starts a node wants it in a cluster; a configuration may still say no. */
static bool set_defaults(struct rp_config *config)
{
    char note[160];
    return rp_config_set_text(config, rp_view_text("enabled"), rp_view_text("true"), note) == 0 &&
           rp_config_set_text(config, rp_view_text("replication_enabled"), rp_view_text("true"),
                              note) == 0;
}

static int on_opened(void *context, const struct rp_config *config, struct rp_ports *ports)
{
    struct surroundings *around = context;
    const struct node_options *options = around->options;
    if (options->trace_path != NULL) {
        around->trace = node_trace_open(options->trace_path, config, ports);
        around->is_told = around->trace == NULL;
    }
    if (around->trace != NULL) {
        node_trace_mark(around->trace, "release", rp_view_text(rp_release_name(options->release)));
    }
    if (around->is_told || options->faults_path == NULL) {
        return around->is_told ? RP_ERR_INVALID : 0;
    }
    const struct node_drill_spec spec = {&around->script, around->seed, config, options->release,
                                         around->trace};
    return node_drill_begin(&spec, ports, &around->drill);
}

static const struct rp_net_events *net_events_of(void *context,
                                                 const struct rp_net_events *node_events)
{
    const struct surroundings *around = context;
    return around->drill == NULL ? node_events : node_drill_net_events(around->drill, node_events);
}

static void on_seen(void *context, const struct rp_observation *seen)
{
    const struct surroundings *around = context;
    if (around->trace != NULL) {
        node_trace_see(around->trace, seen);
    }
}

static void on_closed(void *context)
{
    struct surroundings *around = context;
    node_drill_end(around->drill);
    node_trace_close(around->trace);
}

/* Before there is a node, so that a mistake in the file costs nothing. */
static bool read_drill(struct surroundings *around)
{
    const struct node_options *options = around->options;
    char text[SCRIPT_TEXT_MAX] = "out of memory";
    uint32_t any = 0;
    if (options->faults_path == NULL) {
        return true;
    }
    struct rp_random_port random = real_random_port();
    random.fill(random.state, RP_RANDOM_NONCE, (uint8_t *)&any, sizeof any);
    around->seed = options->has_faults_seed ? options->faults_seed : any;
    if (script_drill_read(options->faults_path, around->seed, stderr, &around->script, text) != 0) {
        cli_error("%s", text);
        return false;
    }
    return true;
}

static uint32_t forced_generation(const struct node_options *options)
{
    if (!options->is_forced) {
        return 0;
    }
    return options->generation != 0 ? (uint32_t)options->generation : RP_GENERATION_FIRST_FORCED;
}

static int run(const struct node_options *options, struct rp_config *config)
{
    char note[REAL_HOST_NOTE_BYTES] = "";
    struct surroundings around = {.options = options};
    const struct real_host_spec spec = {
        .alloc = sim_libc_alloc(),
        .config = config,
        .release = options->release,
        .forced_generation = forced_generation(options),
        .log_fd = 2,
        .log_least = options->log_least,
        .around = {&around, on_opened, net_events_of, on_seen, on_closed},
    };
    if (!read_drill(&around)) {
        return CLI_EXIT_WRONG;
    }
    int error = real_host_run(&spec, note);
    script_drill_clear(&around.script);
    if (error == 0) {
        return CLI_EXIT_PASS;
    }
    if (around.is_told) {
        return CLI_EXIT_WRONG;
    }
    cli_error("replisim node: %s%s", note[0] == '\0' ? rp_strerror(error) : note,
              note[0] == '\0' ? "; the log says more" : "");
    return error == RP_ERR_INVALID ? CLI_EXIT_WRONG : CLI_EXIT_BROKEN;
}

int cli_node(int argc, char **argv)
{
    static struct node_options options; /* too large for some stacks */
    struct rp_config config;
    (void)signal(SIGHUP,
                 SIG_IGN); /* until the node handles it; it has not read its certificates yet */
    options = (struct node_options){
        .settings = {.command = "node"}, .release = RP_RELEASE_CURRENT, .log_least = RP_LOG_INFO};
    const struct cli_reader reader = {
        .command = "node",
        .options = options_known,
        .option_count = sizeof options_known / sizeof options_known[0],
        .context = &options,
        .take_option = take_option,
        .take_word = take_word,
    };
    if (!cli_read(&reader, argc, argv)) {
        return CLI_EXIT_WRONG;
    }
    if (options.generation != 0 && !options.is_forced) {
        cli_error("replisim node: --generation goes with --force-new-cluster");
        return CLI_EXIT_WRONG;
    }
    if (rp_config_init(&config, sim_libc_alloc()) != 0) {
        cli_error("replisim node: out of memory");
        return CLI_EXIT_BROKEN;
    }
    int code = CLI_EXIT_WRONG;
    if (set_defaults(&config) && cli_settings_apply(&options.settings, &config)) {
        code = run(&options, &config);
    }
    rp_config_clear(&config);
    return code;
}
