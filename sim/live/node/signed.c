#include "sim/live/node/signed.h"

#include <jansson.h>
#include <stdlib.h>
#include <time.h>

#include "protocol/limits.h"
#include "protocol/uv/control/control_auth.h"
#include "protocol/uv/control/http.h"
#include "protocol/uv/ports/random.h"
#include "sim/cli/common/cli.h"
#include "sim/base/alloc.h"

#define PATIENCE_S 600 /* a node stores a large file before it answers */
#define STARTUP_S  3   /* a node that was just started may not listen yet */

/* ---- Requests ---------------------------------------------------------------------------------- */

struct attempt {
    char nonce[REAL_CONTROL_NONCE_HEX + 1];
    unsigned status; /* 0: no response */
    bool has_replaced;
    char reason[256];
};

static void draw_nonce(struct attempt *attempt)
{
    uint8_t bytes[REAL_CONTROL_NONCE_HEX / 2];
    struct rp_random_port random = real_random_port();
    random.fill(random.state, RP_RANDOM_NONCE, bytes, sizeof bytes);
    for (size_t i = 0; i < sizeof bytes; i++) {
        (void)snprintf(attempt->nonce + 2 * i, 3, "%02x", bytes[i]);
    }
}

static void send_once(const struct cli_signed_options *options,
                      const struct cli_signed_request *request, const char *target,
                      struct attempt *attempt)
{
    char authorization[REAL_CONTROL_AUTH_BYTES];
    struct cli_response response;
    const struct real_control_key key = {rp_view_text(options->config.shared_secret),
                                         rp_view_text(options->config.cluster_name)};
    const struct real_control_order order = {.method = rp_view_text("POST"),
                                             .target = rp_view_text(target),
                                             .length_bytes = request->body_bytes,
                                             .sha256 = rp_view_text(request->sha256),
                                             .nonce = rp_view_text(attempt->nonce),
                                             .time_unix_s = (int64_t)time(NULL)};
    const struct cli_request http = {.node = options->node,
                                     .method = "POST",
                                     .target = target,
                                     .authorization = authorization,
                                     .skips_barrier = request->skips_barrier,
                                     .body_fd = request->body_fd,
                                     .body_bytes = request->body_bytes,
                                     .patience_s = PATIENCE_S,
                                     .startup_s = STARTUP_S};
    attempt->status = 0;
    if (real_control_sign(&key, &order, authorization) != 0) {
        (void)snprintf(attempt->reason, sizeof attempt->reason, "the request cannot be signed");
    } else if (cli_control_ask(&http, &response, attempt->reason)) {
        json_t *body = json_loads(response.body, 0, NULL);
        const char *reason = json_string_value(json_object_get(body, "error"));
        attempt->status = response.status;
        attempt->has_replaced = json_is_true(json_object_get(body, "replaced"));
        (void)snprintf(attempt->reason, sizeof attempt->reason, "%s",
                       response.status == 405 ? "the node does not know this command: upgrade it"
                       : reason == NULL       ? "the node refused it without a reason"
                                              : reason);
        json_decref(body);
        cli_response_clear(&response);
    }
}

/* A retry keeps its nonce and gets a later time. So all attempts are one request to the cluster, and a refused one
 * cannot be replayed after a later one has succeeded. Earlier versions of the node refuse a known nonce with 403. */
static void send_with_retries(const struct cli_signed_options *options,
                              const struct cli_signed_request *request, const char *target,
                              struct attempt *attempt)
{
    draw_nonce(attempt);
    send_once(options, request, target, attempt);
    const time_t last = time(NULL) + (time_t)request->retry_s;
    for (unsigned count = 0;
         attempt->status == 503 && count < request->retry_s && time(NULL) < last; count += 1) {
        if (count == 0) {
            cli_error("replisim %s: %s: %s; retrying for %u s", options->settings.command,
                      request->subject, attempt->reason, request->retry_s);
        }
        /* time() may lag by a tick of the system's clock. */
        (void)nanosleep(&(struct timespec){.tv_sec = 1, .tv_nsec = 20000000}, NULL);
        send_once(options, request, target, attempt);
        if (attempt->status == 403) {
            draw_nonce(attempt);
            send_once(options, request, target, attempt);
        } else if (attempt->status == 409) {
            attempt->status = 200; /* an earlier attempt has taken effect */
        }
    }
}

enum cli_signed_result cli_signed_send(const struct cli_signed_options *options,
                                       const struct cli_signed_request *request)
{
    struct attempt attempt = {.reason = "out of memory"};
    struct rp_buffer target;
    rp_buffer_init(&target, sim_libc_alloc(), (size_t)4 * RP_PATH_BYTES_MAX);
    if (rp_buffer_append_byte(&target, '/') == 0 &&
        rp_buffer_append_text(&target, options->settings.command) == 0 &&
        rp_buffer_append_byte(&target, '/') == 0 &&
        real_http_encode(rp_view_text(request->path), &target) == 0 &&
        rp_buffer_append_byte(&target, 0) == 0) {
        send_with_retries(options, request, (const char *)target.bytes, &attempt);
    }
    rp_buffer_clear(&target);
    if (attempt.status == 200) {
        return attempt.has_replaced ? CLI_SIGNED_REPLACED : CLI_SIGNED_DONE;
    }
    cli_error("replisim %s: %s: %s", options->settings.command, request->subject, attempt.reason);
    return attempt.status == 404 ? CLI_SIGNED_NOT_FOUND : CLI_SIGNED_FAILED;
}

/* ---- Options ----------------------------------------------------------------------------------- */

enum { OPTION_NODE, OPTION_CONFIG, OPTION_DATABASE, OPTION_MEASUREMENT, OPTION_COUNT };

static const struct cli_option OPTIONS[OPTION_COUNT] = {
    [OPTION_NODE] = {"--node", NULL, true},
    [OPTION_CONFIG] = {"--config", NULL, true},
    [OPTION_DATABASE] = {"--database", NULL, true},
    [OPTION_MEASUREMENT] = {"--measurement", NULL, true},
};

static bool take_option(void *context, size_t option, const char *value)
{
    struct cli_signed_options *options = context;
    switch (option) {
    case OPTION_NODE: options->node = value; return true;
    case OPTION_CONFIG: return cli_settings_take(&options->settings, value);
    case OPTION_DATABASE: options->database = value; return true;
    default: options->measurement = value; return true;
    }
}

static bool take_word(void *context, const char *word)
{
    struct cli_signed_options *options = context;
    options->words[options->word_count++] = word;
    return true;
}

static int check_and_run(const struct cli_signed_command *command,
                         struct cli_signed_options *options)
{
    if (options->word_count == 0) {
        return cli_error("replisim %s: name at least one %s; see replisim %s --help", command->name,
                         command->noun, command->name);
    }
    if (!cli_control_is_address(options->node)) {
        return cli_error("replisim %s: --node: %s is not an address such as " CLI_CONTROL_ADDRESS,
                         command->name, options->node);
    }
    if (!cli_settings_apply(&options->settings, &options->config)) {
        return CLI_EXIT_WRONG;
    }
    if (options->config.shared_secret[0] == '\0') {
        return cli_error("replisim %s: the secret of the cluster is needed: set "
                         "ARC_CLUSTER_SHARED_SECRET, or name its file with --config arc.toml",
                         command->name);
    }
    return command->run(options);
}

int cli_signed_main(const struct cli_signed_command *command, int argc, char **argv)
{
    struct cli_signed_options options = {
        .settings = {.command = command->name},
        .node = CLI_CONTROL_ADDRESS,
        .database = "default",
        .measurement = "files",
        .words = (const char **)calloc((size_t)argc + 1, sizeof(const char *))};
    const struct cli_reader reader = {
        .command = command->name,
        .options = OPTIONS,
        .option_count = command->has_partition_options ? OPTION_COUNT : OPTION_DATABASE,
        .context = &options,
        .take_option = take_option,
        .take_word = take_word,
    };
    if (options.words == NULL || rp_config_init(&options.config, sim_libc_alloc()) != 0) {
        free((void *)options.words);
        cli_error("replisim %s: out of memory", command->name);
        return CLI_EXIT_BROKEN;
    }
    int code = cli_read(&reader, argc, argv) ? check_and_run(command, &options) : CLI_EXIT_WRONG;
    rp_config_clear(&options.config);
    free((void *)options.words);
    return code;
}
