/* Runs a real node with its default configuration on a thread, and sends it flushes and deletions over loopback. */
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

#include "protocol/base/error.h"
#include "protocol/registration/flush_note.h"
#include "protocol/uv/control/control_auth.h"
#include "protocol/uv/host.h"
#include "sim/base/alloc.h"
#include "tests/lib/test.h"
#include "tests/protocol/uv/durability/monitor.h"

#define BODY         "abc"
#define BODY_SHA256  "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
#define EMPTY_SHA256 "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
#define SECRET       "a secret that only this test uses"
#define STORE        "data/arc"

struct flush {
    char name[64], path[96], note_path[96];
    _Atomic bool is_registered;
};

static struct flush flushes[512];
static struct flush *_Atomic current;
static struct rp_config config;
static uv_thread_t host_thread;
static FILE *log_file;
static uint16_t control_port;
static _Atomic bool is_ready, may_exit;
static int host_error;

/* ---- The rules -------------------------------------------------------------------------------- */

/* behaviour.md 2: a file has a durable note from its rename until its registration. */
static void check_note(void)
{
    const struct flush *flush = current;
    if (flush != NULL && !flush->is_registered &&
        (monitor_crash_states(flush->path) & CRASH_CURRENT) != 0) {
        monitor_expect(flush->note_path, CRASH_CURRENT);
    }
}

static void observe(void *context, const struct rp_observation *seen)
{
    struct flush *flush = current;
    (void)context;
    if (seen->kind == RP_SEE_READY && seen->value != 0) {
        is_ready = true;
    } else if (seen->kind == RP_SEE_PUBLISHED) {
        monitor_expect(flush->path, CRASH_CURRENT);
        monitor_stop_faults(); /* a failed removal of the note would be retried only after a second */
    } else if (seen->kind == RP_SEE_FILE_REGISTERED && rp_view_is(seen->path, flush->name)) {
        flush->is_registered = true;
    }
}

/* A real node has no journals. If it gets one, that journal needs tests in this folder. */
static int check_ports(void *context, const struct rp_config *node_config, struct rp_ports *ports)
{
    (void)context;
    (void)node_config;
    ck_assert(ports->journal.append == NULL && ports->copies.put == NULL);
    return 0;
}

/* ---- The node --------------------------------------------------------------------------------- */

static void run_host(void *context)
{
    char note[REAL_HOST_NOTE_BYTES] = "";
    const struct real_host_spec spec = {.alloc = sim_libc_alloc(),
                                        .config = &config,
                                        .release = RP_RELEASE_CURRENT,
                                        .log_fd = fileno(log_file),
                                        .log_least = RP_LOG_INFO,
                                        .around = {.opened = check_ports, .see = observe}};
    (void)context;
    host_error = real_host_run(&spec, note);
    ck_assert_msg(may_exit, "the node exited: %s", note);
}

static uint16_t read_control_port(void)
{
    static const char LABEL[] = "control port ";
    char text[4096] = "";
    ck_assert_int_ge(pread(fileno(log_file), text, sizeof text - 1, 0), 0);
    const char *label = strstr(text, LABEL);
    return label == NULL ? 0 : (uint16_t)strtoul(label + strlen(LABEL), NULL, 10);
}

static void start_host(void)
{
    static const char *const SETTINGS[][2] = {
        {"enabled", "true"},
        {"replication_enabled", "true"},
        {"role", "writer"},
        {"raft_bootstrap", "true"},
        {"shared_secret", SECRET},
        {"coordinator_addr", "127.0.0.1:0"},
        {"raft_bind_addr", "127.0.0.1:0"},
        {"control_addr", "127.0.0.1:0"},
    };
    char note[160];
    ck_assert_int_eq(rp_config_init(&config, sim_libc_alloc()), 0);
    for (int row = 0; row < ROWS(SETTINGS); row += 1) {
        const int error = rp_config_set_text(&config, rp_view_text(SETTINGS[row][0]),
                                             rp_view_text(SETTINGS[row][1]), note);
        ck_assert_msg(error == 0, "%s", note);
    }
    log_file = tmpfile();
    ck_assert_ptr_nonnull(log_file);
    ck_assert_int_eq(uv_thread_create(&host_thread, run_host, NULL), 0);
    while (!is_ready || control_port == 0) {
        uv_sleep(1);
        control_port = read_control_port();
    }
}

/* ---- The client ------------------------------------------------------------------------------- */

/* Returns the HTTP status, or 0 if the node does not answer. */
static long post(const char *verb, const char *name, const char *body, const char *sha256)
{
    static unsigned request_count;
    char target[96], nonce[REAL_CONTROL_NONCE_HEX + 1], header[REAL_CONTROL_AUTH_BYTES];
    (void)snprintf(target, sizeof target, "/%s/%s", verb, name);
    (void)snprintf(nonce, sizeof nonce, "%032x", ++request_count);
    const struct real_control_key key = {rp_view_text(SECRET), rp_view_text(config.cluster_name)};
    const struct real_control_signed_fields fields = {.method = rp_view_text("POST"),
                                                      .target = rp_view_text(target),
                                                      .length_bytes = strlen(body),
                                                      .sha256 = rp_view_text(sha256),
                                                      .nonce = rp_view_text(nonce),
                                                      .time_unix_s = time(NULL)};
    ck_assert_int_eq(real_control_sign_request(&key, &fields, header), 0);

    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons(control_port),
                                        .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    char answer[sizeof "HTTP/1.1 200"] = "";
    ck_assert_int_ge(fd, 0);
    if (connect(fd, (const struct sockaddr *)&address, sizeof address) == 0) {
        (void)dprintf(fd, "POST %s HTTP/1.1\r\nContent-Length: %zu\r\nAuthorization: %s\r\n\r\n%s",
                      target, strlen(body), header, body);
        (void)recv(fd, answer, sizeof answer - 1, MSG_WAITALL);
    }
    (void)close(fd);
    return strtol(answer + strlen("HTTP/1.1 "), NULL, 10);
}

static void await_durable_removal(const char *path)
{
    while (monitor_crash_states(path) != CRASH_ABSENT) {
        uv_sleep(1);
    }
}

static void begin_next_flush(void)
{
    char note[RP_FLUSH_NOTE_NAME_BYTES + 1] = "", name[sizeof current->name];
    struct flush *flush = current == NULL ? flushes : current + 1;
    ck_assert(flush < flushes + ROWS(flushes));
    (void)snprintf(name, sizeof name, "db/cpu/2026/04/11/16/%td.parquet", flush - flushes);
    const struct rp_file_record record = {.path = rp_view_text(name),
                                          .sha256 = rp_view_text(BODY_SHA256)};
    rp_flush_note_name(&record, note);
    memcpy(flush->name, name, sizeof name);
    (void)snprintf(flush->path, sizeof flush->path, STORE "/%s", name);
    (void)snprintf(flush->note_path, sizeof flush->note_path, STORE "/%s", note);
    current = flush;
}

static void flush_new_file(struct fault fault)
{
    char text[16];
    long status;
    begin_next_flush();
    fault.pattern = STORE "*";
    monitor_inject(fault);
    do {
        status = post("flush", current->name, BODY, BODY_SHA256);
    } while (status == 503 && monitor_hit()->kind == 0);
    if (status == 200) {
        monitor_expect(current->path, CRASH_CURRENT);
        EXPECT(monitor_read_file(current->path, text, sizeof text) > 0 && strcmp(text, BODY) == 0);
    } else {
        EXPECT(status >= 500 && monitor_hit()->kind != 0);
    }
    monitor_stop_faults();
    monitor_error_reported(); /* the node may handle an error by writing a new file */
    await_durable_removal(current->note_path);
    EXPECT(current->is_registered == (status == 200));
}

/* ---- Tests ------------------------------------------------------------------------------------ */

TEST(node_acknowledges_only_what_is_durable)
{
    monitor_begin((struct monitor_options){
        .not_final = {STORE "/.replisim/staging/*", "data/raft/*"}, .after_change = check_note});
    start_host();
    monitor_expect("data/raft/member", CRASH_CURRENT);
    char reserved[2];
    ck_assert_int_gt(monitor_read_file("data/raft/reserve", reserved, sizeof reserved), 0);
    flush_new_file((struct fault){0});
    for (int index = 0; index < FAULT_BASIC_COUNT; index += 1) {
        monitor_fail_each_call(FAULTS[index], flush_new_file);
    }
    while (post("delete", flushes[0].name, "", EMPTY_SHA256) == 503) {
    }
    await_durable_removal(flushes[0].path);

    /* The receipt of a request is in the Raft log. If the node cannot write that, it exits without acknowledging. */
    may_exit = true;
    monitor_inject((struct fault){CALL_WRITE, .pattern = "data/raft/synced", .error = EIO});
    while (monitor_hit()->kind == 0) {
        ck_assert_int_ne(post("delete", current->name, "", EMPTY_SHA256), 200);
    }
    ck_assert_int_eq(uv_thread_join(&host_thread), 0);
    ck_assert_int_eq(host_error, RP_ERR_IO);
    monitor_expect(current->path, CRASH_CURRENT);
    (void)fclose(log_file);
    rp_config_clear(&config);
    monitor_end();
}
