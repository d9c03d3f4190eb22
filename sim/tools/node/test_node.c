#include "sim/tools/node/test_node.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "protocol/uv/ports/random.h"
#include "sim/base/failure.h"
#include "sim/base/process/spawn.h"
#include "sim/tools/node/audit.h"

#define SECRET_VARIABLE "ARC_CLUSTER_SHARED_SECRET"
#define FILE_LINE_COUNT 200000 /* about 1.3 MB, which exceeds the buffers of a slow connection */
#define WAIT_S          30
#define POLL_MS         50

extern char **environ;

/* The socket stays open, which keeps other programs from getting the port while the node restarts. */
static bool reserve_address(char address_out[32])
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t length = sizeof address;
    const int holder = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
    const bool is_reserved = holder >= 0 &&
                             bind(holder, (struct sockaddr *)&address, length) == 0 &&
                             setsockopt(holder, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
                             getsockname(holder, (struct sockaddr *)&address, &length) == 0;
    (void)snprintf(address_out, 32, "127.0.0.1:%u", (unsigned)ntohs(address.sin_port));
    return is_reserved;
}

/* The user's variables could name the peers, the secret or the folders of a real cluster. */
static void replace_environment(void)
{
    size_t kept_count = 0;
    for (size_t index = 0; environ[index] != NULL; index += 1) {
        if (strncmp(environ[index], "ARC_", strlen("ARC_")) != 0) {
            environ[kept_count++] = environ[index];
        }
    }
    environ[kept_count] = NULL;
    unsigned long long words[2];
    char secret[40];
    const struct rp_random_port random = real_random_port();
    random.fill(random.state, RP_RANDOM_NONCE, (uint8_t *)words, sizeof words);
    (void)snprintf(secret, sizeof secret, "%016llx%016llx", words[0], words[1]);
    sim_must_succeed(setenv(SECRET_VARIABLE, secret, 1));
    sim_must_succeed(setenv(LIVE_AUDIT_VARIABLE, "1", 1));
    /* glibc then overwrites new and freed memory, so that reading it has visible effects. */
    sim_must_succeed(
        setenv("GLIBC_TUNABLES", "glibc.malloc.perturb=165:glibc.malloc.tcache_count=0", 1));
}

bool live_test_node_prepare(struct live_test_node *node_out, const char *folder, bool is_pulling,
                            struct sim_builder *error_out)
{
    static const char *const words[] = {"node",
                                        "--bootstrap",
                                        "--role=writer",
                                        "--listen=127.0.0.1:0",
                                        "--config=node_id=fuzzed",
                                        "--config=shutdown_timeout=0"};
    *node_out = (struct live_test_node){.folder = folder};
    if (!reserve_address(node_out->address) || !reserve_address(node_out->control)) {
        return sim_fail(error_out, "cannot get a port on 127.0.0.1: %s", strerror(errno));
    }
    replace_environment();
    *SIM_APPEND(node_out->command) = process_own_program();
    for (size_t index = 0; index < sizeof words / sizeof words[0]; index += 1) {
        *SIM_APPEND(node_out->command) = sim_copy_text(words[index]);
    }
    *SIM_APPEND(node_out->command) = sim_format("--data=%s", folder);
    *SIM_APPEND(node_out->command) = sim_format("--config=coordinator_addr=%s", node_out->address);
    *SIM_APPEND(node_out->command) = sim_format("--config=control_addr=%s", node_out->control);
    if (is_pulling) {
        *SIM_APPEND(node_out->command) = sim_copy_text("--config=replication_pull_workers=64");
        *SIM_APPEND(node_out->command) = sim_format("--config=replication_fetch_timeout_ms=%d",
                                                    1000 * LIVE_TEST_FETCH_TIMEOUT_S);
    }
    return true;
}

/* No two lines are equal, so bytes from a wrong offset are noticed. */
static bool write_numbers(const char *path)
{
    FILE *file = fopen(path, "we");
    if (file == NULL) {
        return false;
    }
    for (unsigned number = 0; number < FILE_LINE_COUNT; number += 1) {
        fprintf(file, "%u\n", number);
    }
    return fclose(file) == 0;
}

bool live_test_node_store_files(struct live_test_node *node, struct sim_builder *error_out)
{
    struct live_file *file = &node->file;
    file->name = sim_format("%s/files/" LIVE_TEST_UNREGISTERED, node->folder);
    const char *problem =
        write_numbers(file->name) ? live_file_open(file, "db", "cpu") : strerror(errno);
    problem = problem != NULL ? problem : live_file_hash(file);
    if (problem != NULL) {
        return sim_fail(error_out, "%s: %s", file->name, problem);
    }
    /* The path has no time in it, so that a seed always gives the same cases. */
    (void)snprintf(file->path, sizeof file->path, "db/cpu/2026/04/11/16/listed.parquet");
    char reason[LIVE_REASON_BYTES] = "it was not registered";
    char cluster[] = "arc-cluster";
    const struct rp_config config = {.cluster_name = cluster,
                                     .shared_secret = getenv(SECRET_VARIABLE)};
    const struct live_signed_request request = {.node = node->control,
                                                .config = &config,
                                                .route = "flush",
                                                .subject = file->name,
                                                .path = file->path,
                                                .body_fd = file->fd,
                                                .body_bytes = file->size_bytes,
                                                .body_sha256 = file->sha256};
    const bool is_stored = live_signed_send(&request, reason) == LIVE_SIGNED_DONE &&
                           live_test_node_await(node, "manifest_files", 1) == 1;
    live_file_close(file);
    return is_stored || sim_fail(error_out, "the node did not take its file: %s", reason);
}

static long read_gauge(const struct live_test_node *node, const char *gauge)
{
    char reason[LIVE_REASON_BYTES], name[64];
    unsigned status = 0;
    const struct live_request request = {.node = node->control,
                                         .method = "GET",
                                         .target = "/metrics",
                                         .body_fd = -1,
                                         .timeout_s = WAIT_S};
    char *body = live_control_send_request(&request, &status, reason);
    (void)snprintf(name, sizeof name, "\nreplisim_%s ", gauge);
    const char *line = body != NULL ? strstr(body, name) : NULL;
    const long value = line != NULL ? strtol(line + strlen(name), NULL, 10) : -1;
    free(body);
    return value;
}

long live_test_node_await(const struct live_test_node *node, const char *gauge, long value)
{
    long found = read_gauge(node, gauge);
    for (int waited_ms = 0; found >= 0 && found != value && waited_ms < 1000 * WAIT_S;
         waited_ms += POLL_MS) {
        (void)poll(NULL, 0, POLL_MS);
        found = read_gauge(node, gauge);
    }
    return found;
}
