/* Drivers and their processes. The pod is only a configuration and a clock, and the linker redirects its callbacks. */
#include "sim/tools/live/driver/driver.h"

#include <errno.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "sim/base/memory.h"
#include "sim/base/process/spawn.h"
#include "sim/base/text.h"
#include "sim/cluster/report.h"
#include "sim/cluster/world_state.h"
#include "tests/lib/releases.h"
#include "tests/lib/scratch.h"
#include "tests/lib/test.h"

#define SECRET "a secret of more than 16 bytes"
#define FILE_A "db/cpu/2026/04/11/16/a b.parquet"

static struct scratch scratch;
static uv_loop_t loop;
static struct sim_world world;
static struct sim_pod pod;
static struct live_driver *driver;
static struct live_process *process;
static struct sim_builder error;
static const char *folder;
static char note[160], addresses[3][32];

static const struct sim_report *report;
static unsigned report_count;
static bool has_exited, has_crashed, is_answered;
static char exit_reason[320], answer[256];

/* NOLINTBEGIN(bugprone-reserved-identifier) */
void __wrap_sim_pod_reported(struct sim_pod *reporter, const struct sim_report *latest);
void __wrap_sim_pod_exited(struct sim_pod *exited, const char *reason);
/* NOLINTEND(bugprone-reserved-identifier) */

void __wrap_sim_pod_reported(struct sim_pod *reporter, const struct sim_report *latest)
{
    ck_assert_ptr_eq(reporter, &pod);
    report = latest;
    report_count += 1;
}

void __wrap_sim_pod_exited(struct sim_pod *exited, const char *reason)
{
    ck_assert_ptr_eq(exited, &pod);
    has_exited = true;
    (void)snprintf(exit_reason, sizeof exit_reason, "%s", reason != NULL ? reason : "none");
    live_process_free(process);
    process = NULL;
}

/* ---- Fixture ----------------------------------------------------------------------------------- */

static void set(const char *key, const char *value)
{
    ck_assert_int_eq(rp_config_set_text(&pod.config, rp_view_text(key), rp_view_text(value), note),
                     0);
}

static void on_crash(struct check_pod *crashed, struct rp_view reason)
{
    (void)crashed;
    (void)reason;
    has_crashed = true;
}

static void setup(void)
{
    static const struct sim_check_port CHECK = {.crashed = on_crash};
    world.check = &CHECK;
    scratch_make(&scratch);
    ck_assert_int_eq(chdir(scratch.folder), 0);
    ck_assert_int_eq(setenv("TMPDIR", scratch.folder, 1), 0);
    ck_assert_int_eq(uv_loop_init(&loop), 0);
    world.queue = sim_event_queue_new(sim_libc_alloc());
    pod = (struct sim_pod){.world = &world,
                           .release = RP_RELEASE_CURRENT,
                           .life_release = RP_RELEASE_CURRENT,
                           .clock = sim_clock_new(sim_libc_alloc(), world.queue, 0)};
    ck_assert_int_eq(rp_config_init(&pod.config, sim_libc_alloc()), 0);
    set("enabled", "true");
    set("replication_enabled", "true");
    set("node_id", "writer-1");
    set("role", "writer");
    set("raft_bootstrap", "true");
    set("raft_election_timeout", "100");
    set("raft_heartbeat_timeout", "20");
    set("shutdown_timeout", "0");
    set("shared_secret", SECRET);
    for (int index = 0; index < 3; index += 1) { /* Each test has a loopback host of its own. */
        (void)snprintf(addresses[index], sizeof addresses[index], "127.%d.%d.%d:%d",
                       128 + (getpid() >> 16), getpid() >> 8 & 255, getpid() & 255, 29100 + index);
    }
}

static void teardown(void)
{
    live_process_free(process);
    live_driver_free(driver);
    ck_assert_int_eq(uv_run(&loop, UV_RUN_DEFAULT), 0);
    ck_assert_int_eq(uv_loop_close(&loop), 0);
    rp_config_clear(&pod.config);
    sim_clock_free(pod.clock);
    sim_event_queue_free(world.queue);
    sim_builder_clear(&error);
    scratch_remove(&scratch);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)

/* ---- Helpers ----------------------------------------------------------------------------------- */

#define RUN_UNTIL(condition)                                                                       \
    while (!(condition)) {                                                                         \
        ck_assert_int_ne(uv_run(&loop, UV_RUN_ONCE) || (condition), 0);                            \
    }
#define ASSERT_CONTAINS(text, part)                                                                \
    ck_assert_msg((text) != NULL && strstr(text, part) != NULL, "no `%s` in `%s`", part, text)

static void load(const char *name)
{
    driver = live_driver_load(name, &loop, &error);
    folder = driver != NULL ? live_driver_create_folder(driver, &error) : NULL;
}

/* Loads the driver `replisim`, which would otherwise start this test program as its node. */
static void load_bundled(void)
{
    struct sim_text source = {0};
    ck_assert_int_eq(
        sim_text_read(REPLISIM_SOURCE_DIR "/sim/tools/live/drivers/replisim.lua", &source), 0);
    FILE *file = fopen("d.lua", "w");
    ck_assert_ptr_nonnull(file);
    (void)fprintf(file, "(...).program = '%s' %s", REPLISIM_PROGRAM, source.bytes);
    ck_assert_int_eq(fclose(file), 0);
    sim_text_clear(&source);
    load("d.lua");
}

/* Loads a driver that starts `replisim node`. `change` is its line 3, and may alter the table `d`. */
static void load_changed(const char *change)
{
    FILE *file = fopen("d.lua", "w");
    ck_assert_ptr_nonnull(file);
    (void)fprintf(
        file,
        "local host = ...\n"
        "local d = { releases = { 'arc' }, files = 'files', flush = function() return true end, "
        "report = function(n) return { ready = n:request('GET', '/readyz') == 200 } end, "
        "manifest = function() return {} end, start = function(n) "
        "n.environment.ARC_CLUSTER_CONTROL_ADDR = n.control "
        "return { '" REPLISIM_PROGRAM "', 'node' }, n.environment end }\n"
        "%s\nreturn d\n",
        change);
    ck_assert_int_eq(fclose(file), 0);
    load("d.lua");
}

static void start(void)
{
    const struct live_addresses all = {addresses[0], addresses[1], addresses[2],
                                       addresses[0], addresses[1], ""};
    ck_assert_msg(folder != NULL, "%s", error.bytes);
    process = live_process_start(driver, &pod, &all, folder, folder, note);
}

static void start_shell(const char *script)
{
    char *change = sim_format(
        "d.start = function(n) return { 'sh', '-c', [[%s]] }, n.environment end", script);
    load_changed(change);
    free(change);
    start();
    ck_assert_msg(process != NULL, "%s", note);
}

static void start_node(void)
{
    start();
    ck_assert_msg(process != NULL, "%s", note);
    RUN_UNTIL(has_exited || live_driver_error(driver) != NULL ||
              (report != NULL && report->is_ready && report->is_leader));
    ck_assert_msg(!has_exited, "%s", exit_reason);
    ck_assert_pstr_eq(live_driver_error(driver), NULL);
}

static void on_answer(void *context, json_t *result, const char *reason)
{
    (void)context;
    is_answered = true;
    (void)snprintf(answer, sizeof answer, "%s",
                   reason != NULL         ? reason
                   : json_is_true(result) ? "true"
                                          : json_string_value(result));
}

static void begin_call(const char *function, const char *path, int request_id)
{
    is_answered = false;
    live_process_call(process, function,
                      json_pack("{s:s,s:s*,s:o*}", "path", path, "bytes",
                                strcmp(function, "flush") == 0 ? "abc" : NULL, "request_id",
                                request_id != 0 ? json_integer(request_id) : NULL),
                      on_answer, NULL);
    ck_assert(!is_answered);
}

static const char *call(const char *function, const char *path, int request_id)
{
    begin_call(function, path, request_id);
    RUN_UNTIL(is_answered);
    return answer;
}

static void pause_briefly(void)
{
    (void)nanosleep(&(struct timespec){.tv_nsec = 5000000}, NULL);
}

/* Waits for a file that a process renames into place, and returns its text. */
static const char *await_file(const char *path)
{
    static char text[4096];
    while (access(path, F_OK) != 0) {
        pause_briefly();
    }
    FILE *file = fopen(path, "r");
    ck_assert_ptr_nonnull(file);
    text[fread(text, 1, sizeof text - 1, file)] = '\0';
    (void)fclose(file);
    return text;
}

/* ---- Wrong drivers ----------------------------------------------------------------------------- */

static const struct {
    const char *change, *error;
} WRONG[] = {
    {"d.start = = 1", "d.lua:3: unexpected symbol near '='"},
    {"io.open('x')", "d.lua:3: attempt to index a nil value (global 'io')"},
    {"d = nil", "d.lua: a driver must return a table"},
    {"d.flush = nil", "d.lua: the field `flush` must be a function"},
    {"d.scrubb = d.flush", "d.lua: unknown field `scrubb`"},
    {"d.files = 'a/../..'", "d.lua: `files` must be a folder below the volume"},
    {"d.releases = { 'arc-99' }", "d.lua: unknown release `arc-99`"},
    {"d.start = function() return 'x' end", "d.lua:3: start must return a list of arguments"},
    {"d.start = function() return { 'x', {} } end", "d.lua:3: start has returned a table for"},
    {"d.start = function(n) return { 'x', '-s' .. n.secret } end", "d.lua:3: start passes the"},
    {"d.start = function() return nil, 'set LICENCE' end", "d.lua: set LICENCE"},
    {"d.start = function(n) n:request('GET', '/') end", "d.lua: start cannot send a request"},
    {"d.start = function(n) n:write('../x', '') end", "d.lua:3: a file name may have only"},
    {"d.start = function() return { './absent' } end", "d.lua: cannot run ./absent: No such file"},
    {"d.report = function() error({}) end", "d.lua:3: error without a message"},
    {"d.report = function() end", "d.lua:3: report must return a result, or nil and a reason"},
    {"d.report = function() return {} end", "d.lua:3: report has returned nil for `ready`"},
    {"d.report = function() return { ready = true, leader = 'a' } end",
     "d.lua:3: report has an unknown field `leader`"},
    {"d.report = function() return { ready = true, members = { 'a' } } end",
     "d.lua:3: report must return `members` as"},
    {"d.report = function(n) n:request('GET', '/ x') end", "d.lua:3: a method or target contains"},
    {"d.report = function() return host.sha256() end", "bad argument #1"},
    {"d.manifest = function() return { { path = 'a', sha256 = 'b', size_bytes = '1' } } end",
     "d.lua:3: manifest has returned string for `size_bytes`, expected integer"},
    {"d.manifest = function() return { a = {} } end", "d.lua:3: manifest must return a list"},
};

TEST(a_wrong_driver_gets_one_error, .end = ROWS(WRONG))
{
    load_changed(WRONG[_i].change);
    if (driver != NULL) {
        start();
        RUN_UNTIL(live_driver_error(driver) != NULL);
    }
    ASSERT_CONTAINS(driver == NULL ? error.bytes : live_driver_error(driver), WRONG[_i].error);
    ck_assert_uint_eq(report_count, 0);
}

TEST(reports_that_keep_failing_are_an_error)
{
    load_changed("d.start = function() return { 'sleep', '100' } end");
    start();
    for (int count = 0; count < 600; count += 1) {
        ck_assert_pstr_eq(live_driver_error(driver), NULL);
        live_process_refresh(process);
    }
    ck_assert_pstr_eq(live_driver_error(driver),
                      "d.lua:2: report has failed 600 times in a row for writer-1: no "
                      "answer: connection refused");
}

TEST(hex_takes_more_bytes_than_fit_on_the_lua_stack)
{
    load_changed("assert(host.hex(('\\0\\255'):rep(600000)) == ('00ff'):rep(600000))");
    ck_assert_msg(driver != NULL, "%s", error.bytes);
}

TEST(a_missing_driver_is_named)
{
    load("absent");
    ASSERT_CONTAINS(error.bytes, "no bundled driver absent");
    load("absent.lua");
    ASSERT_CONTAINS(error.bytes, "absent.lua: No such file");
}

TEST(notes_and_partial_files_are_not_data_files)
{
    load("replisim");
    ck_assert(live_driver_is_data_file(driver, FILE_A));
    ck_assert(!live_driver_is_data_file(driver, FILE_A ".part"));
    ck_assert(!live_driver_is_data_file(driver, ".staging/a.parquet"));
    ck_assert(live_driver_has(driver, "scrub") && !live_driver_has(driver, "is_data_file"));
    ck_assert_uint_eq(live_driver_releases(driver),
                      ((1U << (test_release_count() - 1)) - 1) | 1U << RP_RELEASE_CURRENT);
}

/* ---- Processes --------------------------------------------------------------------------------- */

TEST(an_exit_has_the_last_line_without_the_secret)
{
    start_shell("echo first; echo bad $ARC_CLUSTER_SHARED_SECRET >&2; exit 7");
    RUN_UNTIL(has_exited);
    ck_assert_str_eq(exit_reason, "exit code 7: bad SECRET");
    ck_assert(!has_crashed);
}

TEST(only_a_foreign_signal_is_a_crash, .end = 2)
{
    start_shell(_i == 0 ? "kill -TERM $$" : "exec sleep 100");
    if (_i == 1) {
        live_process_signal(process, SIM_LIVE_TERMINATE);
    }
    RUN_UNTIL(has_exited);
    ck_assert_str_eq(exit_reason, _i == 0 ? "exit code 143" : "none");
    ck_assert(has_crashed == (_i == 0));
}

#define EXITS_ON_REQUEST                                                                           \
    "d.report = function() return { ready = true, is_leader = true } end "                         \
    "d.start = function() return { 'sh', '-c', "                                                   \
    "'until [ -d ../exit ]; do sleep 0.01; done; exit ' .. code } end"

/* A Go program that panics exits with code 2. */
TEST(an_exit_of_a_ready_process_is_a_crash, .end = 2)
{
    load_changed(_i == 0 ? "local code = 2 " EXITS_ON_REQUEST : "local code = 0 " EXITS_ON_REQUEST);
    start_node();
    ck_assert_int_eq(mkdir("exit", 0700), 0);
    RUN_UNTIL(has_exited);
    ck_assert(has_crashed);
}

TEST(secrets_get_one_random_suffix)
{
    load("replisim");
    set("second_shared_secret", " ");
    live_driver_protect_secrets(driver, &pod.config);
    ck_assert_uint_eq(strlen(pod.config.shared_secret), strlen(SECRET) + RP_SHA256_HEX);
    ck_assert_str_eq(pod.config.second_shared_secret, " ");
    set("second_shared_secret", SECRET);
    live_driver_protect_secrets(driver, &pod.config);
    ck_assert_str_eq(pod.config.second_shared_secret, pod.config.shared_secret);
}

TEST(files_and_addresses_of_a_scenario_do_not_reach_the_process)
{
    static const char *const KEYS[] = {
        "raft_data_dir", "storage.local_path", "shared_secret_file", "second_shared_secret_file",
        "tls_cert_file", "tls_key_file",       "tls_ca_file",        "control_addr",
        "seeds",         "coordinator_addr",   "advertise_addr",     "raft_bind_addr"};
    for (int index = 0; index < ROWS(KEYS); index += 1) {
        set(KEYS[index], "forbidden");
    }
    ck_assert_int_eq(setenv("ARC_CLUSTER_TLS_CA_FILE", "forbidden", 1), 0);
    set("replication_enabled", "false");
    set("health_check_interval", "1500ms");
    set("reconciliation.batch_size", "7");
    start_shell("env | grep ARC >../new && mv ../new ../variables");
    const char *variables = await_file("variables");
    ck_assert_ptr_null(strstr(variables, "forbidden"));
    ck_assert_ptr_null(strstr(variables, "PULL_WORKERS"));
    ASSERT_CONTAINS(variables, "ARC_CLUSTER_REPLICATION_ENABLED=false\n");
    ASSERT_CONTAINS(variables, "ARC_CLUSTER_HEALTH_CHECK_INTERVAL=1500000000ns\n");
    ASSERT_CONTAINS(variables, "ARC_RECONCILIATION_BATCH_SIZE=7\n");
}

/* A shell, its child, and a daemon that has left both its parent and its session. */
#define FAMILY                                                                                     \
    "sleep 100 & (setsid sh -c 'echo $$ >daemon; exec sleep 100' &); "                             \
    "until [ -s daemon ]; do sleep 0.01; done; "                                                   \
    "echo $$ $! $(cat daemon) $PWD >../new; mv ../new ../family; wait"

[[noreturn]] static void run_family_and_die(bool is_paused)
{
    ck_assert_int_eq(uv_loop_fork(&loop), 0);
    ck_assert_int_eq(setpgid(0, 0), 0);
    start_shell(FAMILY);
    (void)await_file("family");
    if (is_paused) {
        live_process_signal(process, SIM_LIVE_PAUSE);
    }
    (void)kill(0, SIGKILL);
    abort();
}

/* The owner frees the process (0), or is killed with its whole group while the process runs (1) or is paused (2). */
TEST(nothing_outlives_its_owner, .end = 3)
{
    if (_i == 0) {
        start_shell(FAMILY);
    } else if (fork() == 0) {
        run_family_and_die(_i == 2);
    }
    char *rest = sim_copy_text(await_file("family")), *text = rest;
    live_process_free(process);
    live_driver_free(driver);
    process = NULL;
    driver = NULL;
    ck_assert(_i == 0 || wait(NULL) > 0);
    pid_t family[3];
    for (int index = 0; index < 3; index += 1) {
        family[index] = (pid_t)strtol(rest, &rest, 10);
    }
    rest[strlen(rest) - 1] = '\0';
    while (_i != 0 && access(rest + 1, F_OK) == 0) {
        pause_briefly();
    }
    ASSERT_CONTAINS(rest, "/replisim-live-");
    ck_assert_int_ne(access(rest + 1, F_OK), 0);
    for (int index = 0; index < 3; index += 1) {
        ck_assert(family[index] > 0 && kill(family[index], 0) != 0 && errno == ESRCH);
    }
    free(text);
}

static bool is_stopped(pid_t id)
{
    char *path = sim_format("/proc/%d/status", id);
    const bool has_state = strstr(await_file(path), "State:\tT") != NULL;
    free(path);
    return has_state;
}

TEST(a_pause_reaches_all_descendants)
{
    start_shell(FAMILY);
    char *text = sim_copy_text(await_file("family")), *rest = text;
    for (int index = 0; index < 3; index += 1) {
        const pid_t member = (pid_t)strtol(rest, &rest, 10);
        live_process_signal(process, SIM_LIVE_PAUSE);
        for (int count = 0; count < 60000 && !is_stopped(member); count += 1) {
            pause_briefly();
        }
        ck_assert(is_stopped(member));
        live_process_signal(process, SIM_LIVE_RESUME);
        ck_assert(!is_stopped(member));
    }
    free(text);
}

/* ---- The bundled driver ------------------------------------------------------------------------ */

TEST(a_node_takes_reports_and_deletes_a_file)
{
    world.spec.cluster.is_tls = true;
    load_bundled();
    start_node();
    ck_assert(rp_view_is(report->leader_id, "writer-1") && report->term > 0);
    ck_assert_str_eq(call("flush", FILE_A, 1), FILE_A);
    ASSERT_CONTAINS(call("flush", FILE_A, 1), LIVE_REPEATED);
    RUN_UNTIL(report->file_count == 1 && !report->is_busy);
    const struct sim_reported_file *file = &report->files[0];
    ck_assert(rp_view_is(file->path, FILE_A) && rp_view_is(file->origin_node_id, "writer-1"));
    ck_assert(rp_view_is(file->sha256,
                         "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"));
    ck_assert(file->size_bytes == 3 && file->lsn > 0 && file->lsn <= report->applied_index);
    ck_assert(report->member_count == 1 && rp_view_is(report->members[0].state, "healthy"));
    ck_assert(json_is_true(json_object_get(report->status, "ready")));
    ck_assert(json_is_integer(json_object_get(report->stats, "catchup_entries_walked")));

    const uint64_t version = report->files_version;
    ASSERT_CONTAINS(call("delete", "db/absent", 0), LIVE_NOT_FOUND);
    live_process_refresh(process);
    ck_assert_uint_eq(report->files_version, version);
    ck_assert_str_eq(call("scrub", "", 0), "true");
    ck_assert_str_eq(call("delete", FILE_A, 0), "true");
    live_process_refresh(process);
    ck_assert(report->file_count == 0 && report->files_version != version);

    live_process_signal(process, SIM_LIVE_TERMINATE);
    RUN_UNTIL(has_exited);
    ck_assert_str_eq(exit_reason, "none");
}

TEST(a_paused_process_is_not_asked_and_its_calls_wait)
{
    load_bundled();
    start_node();
    live_process_signal(process, SIM_LIVE_PAUSE);
    report_count = 0;
    begin_call("flush", FILE_A, 0);
    live_process_refresh(process);
    const uint64_t until_ns = uv_hrtime() + 3 * SIM_REPORT_INTERVAL_NS;
    RUN_UNTIL(uv_hrtime() > until_ns);
    ck_assert(report_count == 0 && !is_answered);
    live_process_signal(process, SIM_LIVE_RESUME);
    RUN_UNTIL(is_answered && report_count > 0);
    ck_assert_str_eq(answer, FILE_A);

    begin_call("scrub", "", 0);
    live_process_free(process);
    process = NULL;
    RUN_UNTIL(is_answered);
    ASSERT_CONTAINS(answer, LIVE_NO_ANSWER);
}

/* ---- The driver for Arc ------------------------------------------------------------------------ */

static const struct {
    const char *program, *licence, *key, *value, *error;
} ARC_REFUSALS[] = {
    {"", "key", "role", "writer", "arc.lua: set ARC_BINARY"},
    {"true", "", "role", "writer", "arc.lua: clustering needs a licence"},
    {"true", "key", "health_check_interval", "1500ms", "arc.lua: health_check_interval must be a"},
    {"true", "key", "raft_trailing_logs", "10", "arc.lua: Arc has no key raft_trailing_logs"},
};

static void start_arc(const char *program, const char *licence)
{
    ck_assert_int_eq(setenv("ARC_BINARY", program, 1), 0);
    ck_assert_int_eq(setenv("ARC_LICENSE_KEY", licence, 1), 0);
    ck_assert_int_eq(unsetenv("ARC_LICENSE_FILE_PATH"), 0);
    load("arc");
    start();
}

TEST(arc_is_not_started_with_wrong_settings, .end = ROWS(ARC_REFUSALS))
{
    set(ARC_REFUSALS[_i].key, ARC_REFUSALS[_i].value);
    start_arc(ARC_REFUSALS[_i].program, ARC_REFUSALS[_i].licence);
    ck_assert_ptr_null(process);
    ASSERT_CONTAINS(live_driver_error(driver), ARC_REFUSALS[_i].error);
}

/* A script that records its variables stands in for Arc. */
TEST(arc_listens_on_loopback_without_telemetry)
{
    FILE *file = fopen("arc", "w");
    ck_assert_ptr_nonnull(file);
    (void)fputs("#!/bin/sh\nenv | grep ARC >../new && mv ../new ../variables\n", file);
    ck_assert(fclose(file) == 0 && chmod("arc", 0700) == 0);
    start_arc("../arc", "key");
    const char *variables = await_file("variables");
    ASSERT_CONTAINS(variables, "ARC_TELEMETRY_ENABLED=false\n");
    ASSERT_CONTAINS(variables, "ARC_LICENSE_KEY=key\n");
    ASSERT_CONTAINS(variables, "ARC_SERVER_HOST=127.");
    ASSERT_CONTAINS(variables, "ARC_SERVER_PORT=29102\n");
    ASSERT_CONTAINS(variables, "ARC_CLUSTER_COORDINATOR_ADDR=127.");
    ASSERT_CONTAINS(variables, "ARC_CLUSTER_RAFT_BIND_ADDR=127.");
}

/* ---- Clocks ------------------------------------------------------------------------------------ */

/* The node refuses a signature whose time is more than five minutes from its own, so each success proves its clock. */
TEST(the_wall_clock_follows_the_pod)
{
    load_bundled();
    ck_assert_msg(live_driver_enable_clocks(driver, note), "%s", note);
    sim_clock_set_skew(pod.clock, 3600 * (int64_t)RP_NS_PER_S);
    start_node();
    const int64_t started_s = json_integer_value(json_object_get(report->status, "started_at"));
    ck_assert_int_gt(started_s, time(NULL) + 3500);

    /* The first jump makes the node forget a nonce, and the second leads to a time before that nonce's. */
    static const int64_t JUMPS_S[] = {0, 400, -500};
    for (int index = 0; index < ROWS(JUMPS_S); index += 1) {
        sim_clock_jump(pod.clock, JUMPS_S[index] * (int64_t)RP_NS_PER_S);
        ck_assert(live_process_set_clock(process, note));
        ck_assert_str_eq(call("flush", FILE_A, 0), FILE_A);
    }
    sim_clock_jump(pod.clock, -7200 * (int64_t)RP_NS_PER_S);
    ck_assert(live_process_set_clock(process, note));
    ASSERT_CONTAINS(call("scrub", "", 0), "clock was set back");

    char shared_memory[64];
    (void)snprintf(shared_memory, sizeof shared_memory, "/dev/shm/faketime_shm_%d",
                   live_process_id(process));
    live_process_free(process);
    process = NULL;
    ck_assert_int_ne(access(shared_memory, F_OK), 0);
}

/* The first program drops LD_PRELOAD. The second is a copy of `sleep` with a section that Go's linker writes. */
TEST(a_program_that_ignores_libfaketime_is_refused, .end = 2)
{
    static const char *const COPY[] = {
        "sh", "-c",
        "objcopy --add-section .go.buildinfo=d.lua \"$(command -v sleep)\" sleep && chmod +x sleep",
        NULL};
    load_changed(_i == 0 ? "d.start = function() return { 'env', '-i', 'sleep', '100' } end "
                           "d.report = function() return { ready = true } end"
                         : "d.start = function() return { '../sleep', '100' } end "
                           "d.report = function() return { ready = true } end");
    ck_assert(_i == 0 || process_run(&(struct process_spec){.arguments = COPY}) == 0);
    ck_assert(live_driver_enable_clocks(driver, note));
    start();
    char program[256] = "", link[64];
    (void)snprintf(link, sizeof link, "/proc/%d/exe", live_process_id(process));
    while (readlink(link, program, sizeof program - 1) < 0 || strstr(program, "/sleep") == NULL) {
        pause_briefly();
    }
    RUN_UNTIL(live_driver_error(driver) != NULL);
    ASSERT_CONTAINS(live_driver_error(driver), _i == 0 ? "LD_PRELOAD" : "written in Go");
}

TEST(a_clock_cannot_move_without_libfaketime)
{
    start_shell("exec sleep 100");
    sim_clock_jump(pod.clock, RP_NS_PER_S);
    ck_assert(!live_process_set_clock(process, note));
    ASSERT_CONTAINS(note, "without libfaketime");
}
