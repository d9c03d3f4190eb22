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

/* Maps an Arc probe to a simulated path. The result is never /readyz, because no Arc route waits for catch-up. */
static const char *simulated_arc_probe_path(const struct import_workload_setup *setup,
                                            const char *name, const json_t *probe, const char *path)
{
    if (path == NULL && !import_json_has_path(probe, "grpc")) {
        setup_add_summary_note(setup, IMPORT_ASSUMED,
                               "the %s succeeds while the process runs, like /health", name);
        return "/health";
    }
    const json_t *given = import_json_at_path(probe, "httpGet.port");
    const json_t *named =
        import_json_find_element(import_json_at_path(setup->container, "ports"), "name",
                                 import_json_string(probe, "httpGet.port"));
    const json_int_t port = json_integer_value(
        json_is_string(given) ? import_json_at_path(named, "containerPort") : given);
    const long own_port =
        setup_is_definitely_unset(setup, "ARC_SERVER_PORT")
            ? 8000
            : strtol(setup_setting_value(setup, "ARC_SERVER_PORT", "0"), NULL, 10);
    if (port != 0 && own_port != 0 && port != own_port && !setup->has_unread_source) {
        setup_add_summary_note(
            setup, IMPORT_WARNING,
            "the %s does not use Arc's HTTP port. The simulation assumes that it "
            "reaches Arc.",
            name);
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
    setup_add_summary_note(
        setup, IMPORT_SEVERE,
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
    if (setup->program == IMPORT_ARC) {
        return simulated_arc_probe_path(setup, probe_name, probe, path);
    }
    const bool is_readiness = strcmp(probe_name, "readinessProbe") == 0;
    const bool has_query = strchr(import_json_string(probe, "httpGet.path"), '?') != NULL;
    if (path != NULL && !has_query &&
        import_is_in_word_list(path, "/readyz /healthz /ready /health")) {
        return !is_readiness && strcmp(path, "/health") == 0 ? "/healthz" : path;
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
