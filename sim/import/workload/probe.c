/* Maps the probes and the preStop hook of a container to those of a simulated pod. */
#include <fnmatch.h>
#include <stdlib.h>

#include "sim/import/workload/setup.h"

/* Maps Arc's HTTP routes (`pattern`) to the simulated probe paths (`path`). */
static const struct {
    const char *pattern, *path, *warning;
} ARC_ROUTES[] = {
    {"/ready", "/ready", NULL},
    {"/health", "/health", NULL},
    {"/metrics", "/health", NULL},
    {"/api/v1/metrics*", "/health", NULL},
    {"/ready/write", "/ready", "succeeds only on the primary writer"},
    {"/api/*", "/health",
     "requests a route of Arc's API, which may need a token or refuse queries"},
};

static const char *command_argument_at(struct import_job *job, const json_t *command, size_t index)
{
    const json_t *word = json_array_get(command, index);
    if (json_is_integer(word)) {
        return import_format(job, "%" JSON_INTEGER_FORMAT, json_integer_value(word));
    }
    return json_is_string(word) ? json_string_value(word) : "";
}

/* Returns the path of `httpGet`, or that of the first URL in `exec`, without its query. Returns NULL if there is none. */
static const char *probe_request_path(struct import_job *job, const json_t *probe)
{
    const json_t *command = import_json_at_path(probe, "exec.command");
    const char *path =
        import_json_has_path(probe, "httpGet") ? import_json_string(probe, "httpGet.path") : NULL;
    for (size_t index = 0; path == NULL && index < json_array_size(command); index += 1) {
        const char *word = command_argument_at(job, command, index);
        const char *host = strstr(word, "://");
        host = host != NULL ? host + strlen("://") : strstr(word, "localhost:");
        host = host != NULL ? host : strstr(word, "127.0.0.1:");
        path = host == NULL ? NULL : host + strcspn(host, "/ ");
    }
    return path == NULL ? NULL
                        : import_clean_path(
                              job, "", import_copy_prefix(job, path, strcspn(path, "? \n\"';|&)")));
}

/* Returns the port in a setting such as "8000" or ":9100", or 0 if it is unknown or secret. */
static long configured_port(const struct import_workload_setup *setup, const char *variable,
                            long unset)
{
    const char *text = setup_setting_value(setup, variable, NULL);
    if (text == NULL || setup_find_setting(setup, variable)->is_secret) {
        return setup_is_definitely_unset(setup, variable) ? unset : 0;
    }
    return strtol(strchr(text, ':') == NULL ? text : strrchr(text, ':') + 1, NULL, 10);
}

/* Returns the number of the port that a probe's handler names, or 0. */
static json_int_t handler_port(const struct import_workload_setup *setup, const json_t *handler)
{
    const json_t *given = import_json_at_path(handler, "port");
    const json_t *named = import_json_find_element(import_json_at_path(setup->container, "ports"),
                                                   "name", import_json_string(handler, "port"));
    return json_integer_value(json_is_string(given) ? import_json_at_path(named, "containerPort")
                                                    : given);
}

/* Returns true if the probe may reach something other than the node: a sidecar, or another host. */
static bool may_reach_other_server(const struct import_workload_setup *setup, const json_t *handler)
{
    const json_int_t port = handler_port(setup, handler);
    if (port != 0 && port == configured_port(setup, "ARC_CLUSTER_CONTROL_ADDR", 9300) &&
        setup->program == IMPORT_REPLISIM) {
        return import_json_has_path(handler, "host");
    }
    return json_array_size(import_json_at_path(setup->pod, "spec.containers")) > 1 ||
           import_json_find_element(import_json_at_path(setup->pod, "spec.initContainers"),
                                    "restartPolicy", "Always") != NULL ||
           json_is_true(import_json_at_path(setup->pod, "spec.hostNetwork")) ||
           import_json_has_path(handler, "host");
}

static void check_probe_scheme(const struct import_workload_setup *setup, const char *name,
                               const json_t *handler)
{
    static const char variable[] = "ARC_SERVER_TLS_ENABLED";
    const bool has_tls = setup_flag_is_on(setup, variable);
    const char *scheme = has_tls ? "HTTPS" : "HTTP";
    if (import_json_string_equals(handler, "scheme", "HTTPS") != has_tls &&
        (has_tls || setup_flag_is_off(setup, variable) ||
         setup_is_definitely_unset(setup, variable))) {
        setup_add_problem(
            setup,
            IMPORT_REMEDY(import_format(setup->job, "Set scheme: %s in the %s.", scheme, name),
                          .field = import_format(setup->job, "%s.httpGet.scheme", name),
                          .value = scheme, .is_doubtful = setup_may_differ(setup)),
            "the %s has the wrong scheme: Arc serves only %s, because server.tls_enabled is "
            "%s." IMPORT_ANYWAY,
            name, scheme, has_tls ? "on" : "off");
    }
}

/* The kubelet connects to the pod's address, so it cannot reach a node that listens on loopback, as is the default. */
static void check_control_address(const struct import_workload_setup *setup, const json_t *handler)
{
    static const char variable[] = "ARC_CLUSTER_CONTROL_ADDR";
    const char *address = setup_setting_value(setup, variable, "");
    if (setup_is_definitely_unset(setup, variable) || import_starts_with(address, "127.") ||
        import_starts_with(address, "localhost:")) {
        setup_add_problem(
            setup,
            IMPORT_REMEDY("Set ARC_CLUSTER_CONTROL_ADDR=:9300. If the command has --listen, add "
                          "--config control_addr=:9300 after it instead.",
                          .is_doubtful =
                              setup_may_differ(setup) || may_reach_other_server(setup, handler)),
            "the kubelet's probes cannot reach the node, because control_addr is on "
            "loopback." IMPORT_ANYWAY);
    }
}

static void check_probe_address(const struct import_workload_setup *setup, const char *name,
                                const json_t *probe)
{
    struct import_job *job = setup->job;
    const bool is_http = import_json_has_path(probe, "httpGet"),
               is_arc = setup->program == IMPORT_ARC;
    const char *kind = is_http ? "httpGet" : "tcpSocket";
    const json_t *handler = import_json_at_path(probe, kind),
                 *given = import_json_at_path(handler, "port");
    const json_int_t port = handler_port(setup, handler);
    const long own_port = is_arc ? configured_port(setup, "ARC_SERVER_PORT", 8000)
                                 : configured_port(setup, "ARC_CLUSTER_CONTROL_ADDR", 0);
    const long peer_port = configured_port(setup, "ARC_CLUSTER_COORDINATOR_ADDR", 9100),
               raft_port = configured_port(setup, "ARC_CLUSTER_RAFT_BIND_ADDR", 9200);
    const bool may_be_peer_port =
        !is_http && (port == peer_port || port == raft_port || peer_port == 0 || raft_port == 0);
    struct import_problem problem = {
        .remedy = import_format(job, "Give the %s the number of the node's HTTP port.", name),
        .field = import_format(job, "%s.%s.port", name, kind),
        .value = own_port == 0 ? NULL : import_format(job, "%ld", own_port)};
    if (json_is_string(given) &&
        json_string_value(given)[strspn(json_string_value(given), IMPORT_DIGITS)] == '\0') {
        setup_add_problem(setup, problem,
                          "the port of the %s is a number in quotes, so Kubernetes refuses the "
                          "pods." IMPORT_ANYWAY,
                          name);
    } else if (json_is_string(given) && port == 0) {
        /* The kubelet discards the result of such a probe, so a livenessProbe kills nothing. */
        problem.is_doubtful = strcmp(name, "livenessProbe") == 0;
        setup_add_problem(
            setup, problem,
            "the %s never succeeds, because the container declares no port named %s." IMPORT_ANYWAY,
            name, import_json_printable(job, handler, "port"));
    } else if (port != 0 && own_port != 0 && port != own_port && !may_be_peer_port) {
        problem.is_doubtful = setup_may_differ(setup) || may_reach_other_server(setup, handler);
        setup_add_problem(setup, problem,
                          "the %s does not use %s HTTP port, %ld, so it %s." IMPORT_ANYWAY, name,
                          is_arc ? "Arc's" : "the node's", own_port,
                          problem.is_doubtful ? "may fail" : "would always fail");
    } else if (is_arc && is_http && port == own_port) {
        check_probe_scheme(setup, name, handler);
    } else if (handler != NULL && !may_be_peer_port && setup_runs_replisim_node(setup)) {
        check_control_address(setup, handler);
    }
}

/* Maps an Arc probe to a simulated path. The result is never /readyz, because no Arc route waits for catch-up. */
static const char *simulated_arc_probe_path(const struct import_workload_setup *setup,
                                            const char *name, const json_t *probe, const char *path)
{
    if (path == NULL && !import_json_has_path(probe, "grpc")) {
        setup_add_summary_note(setup, IMPORT_ASSUMED,
                               "the %s succeeds while the process runs, like /health", name);
        return "/health";
    }
    for (size_t row = 0; path != NULL && row < IMPORT_ROWS(ARC_ROUTES); row += 1) {
        if (fnmatch(ARC_ROUTES[row].pattern, path, 0) != 0) {
            continue;
        }
        if (ARC_ROUTES[row].warning != NULL) {
            setup_add_summary_note(setup, IMPORT_WARNING, "the %s %s. It is simulated as %s.", name,
                                   ARC_ROUTES[row].warning, ARC_ROUTES[row].path);
        }
        return ARC_ROUTES[row].path;
    }
    const char *meant = strcmp(name, "readinessProbe") == 0 ? "/ready" : "/health";
    setup_add_problem(setup,
                      IMPORT_REMEDY(import_format(setup->job, "Let the %s request %s with httpGet.",
                                                  name, meant)),
                      "the %s would always fail, because Arc does not serve what it requests. It "
                      "is simulated as %s.",
                      name, meant);
    return meant;
}

const char *setup_probe_path(const struct import_workload_setup *setup, const char *probe_name)
{
    const json_t *probe = import_json_at_path(setup->container, probe_name);
    const char *path = probe_request_path(setup->job, probe);
    if (setup->pod == NULL) {
        return setup->release == RP_RELEASE_CURRENT ? "/readyz" : "/ready";
    }
    check_probe_address(setup, probe_name, probe);
    if (setup->program == IMPORT_ARC) {
        return simulated_arc_probe_path(setup, probe_name, probe, path);
    }
    const bool is_readiness = strcmp(probe_name, "readinessProbe") == 0;
    const bool has_query = strchr(import_json_string(probe, "httpGet.path"), '?') != NULL;
    if (path != NULL && !has_query &&
        import_is_in_word_list(path, "/readyz /healthz /ready /health")) {
        return !is_readiness && strcmp(path, "/health") == 0 ? "/healthz" : path;
    }
    if (path != NULL && !has_query && setup->program == IMPORT_REPLISIM) {
        if (import_is_in_word_list(path, "/metrics /status")) {
            return "/healthz";
        }
        const char *meant = is_readiness ? "/readyz" : "/healthz";
        setup_add_problem(
            setup,
            IMPORT_REMEDY(import_format(setup->job, "Let the %s request %s.", probe_name, meant),
                          .is_doubtful =
                              may_reach_other_server(setup, import_json_at_path(probe, "httpGet"))),
            "the %s requests a path that the node does not serve. It is simulated as %s.",
            probe_name, meant);
        return meant;
    }
    const bool needs_ready = !import_json_has_path(probe, "tcpSocket") &&
                             (is_readiness || (path != NULL && strstr(path, "ready") != NULL));
    setup_add_summary_note(setup, IMPORT_ASSUMED, "the %s succeeds %s", probe_name,
                           needs_ready ? "once the node has caught up, like /readyz"
                                       : "while the process runs, like /healthz");
    return needs_ready ? "/readyz" : "/healthz";
}

/* Parses "5" or "5s". Returns -1 for anything else. */
static int64_t parse_sleep_seconds(const char *text)
{
    const size_t length = strspn(text, IMPORT_DIGITS);
    const char *rest = text + length + (text[length] == 's');
    return length == 0 || length > 6 || rest[strspn(rest, "; \n")] != '\0' ? -1
                                                                           : strtol(text, NULL, 10);
}

int64_t import_pre_stop_sleep_s(struct import_job *job, const json_t *container)
{
    const json_t *seconds = import_json_at_path(container, "lifecycle.preStop.sleep.seconds");
    const json_t *command = import_json_at_path(container, "lifecycle.preStop.exec.command");
    if (json_is_integer(seconds) && json_integer_value(seconds) >= 0 &&
        json_integer_value(seconds) <= INT32_MAX) {
        return json_integer_value(seconds);
    }
    const char *program = command_argument_at(job, command, 0),
               *script = command_argument_at(job, command, 2);
    program = strrchr(program, '/') == NULL ? program : strrchr(program, '/') + 1;
    if (json_array_size(command) == 2 && strcmp(program, "sleep") == 0) {
        return parse_sleep_seconds(command_argument_at(job, command, 1));
    }
    const bool is_shell =
        json_array_size(command) == 3 && strcmp(command_argument_at(job, command, 1), "-c") == 0;
    return is_shell && import_starts_with(script, "sleep ")
               ? parse_sleep_seconds(script + strlen("sleep "))
               : -1;
}
