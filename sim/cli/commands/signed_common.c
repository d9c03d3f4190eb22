#include "sim/cli/commands/signed_common.h"

struct cli_signed_options cli_signed = {.node = LIVE_CONTROL_ADDRESS};

bool cli_signed_load_options(const char *noun)
{
    if (cli_signed.words.count == 0) {
        return cli_refuse("name at least one %s; see replisim %s --help", noun, cli_command_name());
    }
    if (!live_control_is_address(cli_signed.node)) {
        return cli_refuse("--node: %s is not an address such as " LIVE_CONTROL_ADDRESS,
                          cli_signed.node);
    }
    sim_must_succeed(rp_config_init(&cli_signed.config, sim_libc_alloc()));
    return cli_settings_apply(&cli_signed.settings, &cli_signed.config) &&
           (cli_signed.config.shared_secret[0] != '\0' ||
            cli_refuse("the cluster's secret is missing; set ARC_CLUSTER_SHARED_SECRET, or give "
                       "the node's configuration with --config arc.toml"));
}

static void print_retry(const struct live_signed_request *request, const char *reason)
{
    cli_refuse("%s: %s; retrying for %u s", request->subject, reason, request->retry_s);
}

enum live_signed_result cli_signed_send(struct live_signed_request request)
{
    char reason[LIVE_REASON_BYTES];
    request.node = cli_signed.node;
    request.config = &cli_signed.config;
    request.route = cli_command_name();
    request.on_retry = print_retry;
    enum live_signed_result result = live_signed_send(&request, reason);
    if (result == LIVE_SIGNED_NOT_FOUND || result == LIVE_SIGNED_FAILED) {
        cli_refuse("%s: %s", request.subject, reason);
    }
    return result;
}
