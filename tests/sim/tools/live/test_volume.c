/* The test plays the driver and the processes: it changes real folders, delivers reports and answers calls. */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/base/process/temporary.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_state.h"
#include "sim/tools/live/volume/folder.h"
#include "sim/tools/live/volume/volume.h"
#include "sim/run/run.h"
#include "sim/workload/workload.h"
#include "tests/lib/test.h"

#define MS   RP_NS_PER_MS
#define PATH "db/cpu/a.parquet"

static uv_loop_t loop;
static char *folder;
static struct sim_world *world;
static struct sim_pod *writer, *reader;
static struct live_volumes *volumes;
static struct sim_check_port checks;
static int removal_count; /* by nodes */

/* ---- The fake driver --------------------------------------------------------------------------- */

static struct {
    char bytes[101]; /* of the last flush */
    void (*done)(void *context, json_t *result, const char *error);
    void *context;
} call;

const char *live_driver_files_folder(const struct live_driver *driver)
{
    (void)driver;
    return "data/files";
}

bool live_driver_is_data_file(struct live_driver *driver, const char *path)
{
    (void)driver;
    return strstr(path, ".part") == NULL;
}

void live_process_signal(struct live_process *process, enum sim_live_signal signal)
{
    (void)process;
    (void)signal;
}

void live_process_call(struct live_process *process, const char *function, json_t *arguments,
                       void (*done)(void *context, json_t *result, const char *error),
                       void *context)
{
    (void)process;
    if (strcmp(function, "flush") == 0) {
        memcpy(call.bytes, json_string_value(json_object_get(arguments, "bytes")), 100);
    }
    call.done = done;
    call.context = context;
    json_decref(arguments);
}

/* ---- Fixture ----------------------------------------------------------------------------------- */

static void on_visible(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                       const struct sim_content *content, bool is_by_node)
{
    (void)pod, (void)path, (void)sha256, (void)content, (void)is_by_node;
}

static void on_vanished(struct check_pod *pod, struct rp_view path,
                        const struct sim_content *content, bool is_by_node)
{
    (void)pod, (void)path, (void)content;
    removal_count += is_by_node;
}

static void run_for(rp_time_ns duration_ns)
{
    const rp_time_ns end_ns = sim_world_true_now(world) + duration_ns;
    (void)uv_run(&loop, UV_RUN_NOWAIT);
    while (sim_event_queue_next_time(world->queue) <= end_ns) {
        (void)sim_event_queue_step(world->queue);
    }
    sim_event_queue_advance(world->queue, end_ns);
}

/* Delivers a report whose manifest has `version` at index 5, or nothing. */
static void report(struct sim_pod *pod, bool is_leader, uint64_t applied_index,
                   const struct sim_version *version)
{
    static struct sim_report reports[2];
    static struct sim_reported_file files[2];
    struct sim_report *sent = &reports[pod->number];
    run_for(50 * MS);
    if (version != NULL) {
        files[pod->number] = (struct sim_reported_file){version->path, version->sha256, .lsn = 5};
    }
    *sent = (struct sim_report){.asked_ns = sim_world_true_now(world),
                                .answered_ns = sim_world_true_now(world),
                                .is_leader = is_leader,
                                .applied_index = applied_index,
                                .files = &files[pod->number],
                                .file_count = version != NULL,
                                .files_version = sent->files_version + 1};
    sim_pod_reported(pod, sent);
}

static void setup(void)
{
    static const struct sim_live_port port = {.volumes = &live_volume_port};
    struct sim_world_spec spec;
    char note[160];
    sim_world_spec_init(&spec);
    spec.cluster.reader_count = 1;
    spec.is_judged_from_outside = true;
    world = sim_world_new(&spec);
    sim_world_spec_clear(&spec);
    checks = *world->check;
    checks.visible = on_visible;
    checks.vanished = on_vanished;
    checks.reported = NULL;
    world->check = &checks;
    ck_assert_int_eq(sim_world_make_nodes(world, note), 0);
    world->run->live = &port;
    folder = sim_format("%s/replisim-test-XXXXXX", process_temporary_root());
    ck_assert(process_temporary_folder(folder) && uv_loop_init(&loop) == 0);
    volumes = world->run->live_volumes = live_volumes_new(&loop, world, NULL, folder);
    writer = world->pods[0];
    reader = world->pods[1];
    writer->process = (struct live_process *)&call;
    writer->state = SIM_POD_UP;
    report(writer, false, 1, NULL);
    report(reader, false, 1, NULL);
}

static void teardown(void)
{
    writer->process = NULL;
    writer->state = SIM_POD_DOWN;
    live_volumes_free(volumes);
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    ck_assert_int_eq(uv_loop_close(&loop), 0);
    world->run->live = NULL;
    sim_world_free(world);
    process_temporary_remove(folder);
    free(folder);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)

/* ---- Helpers ----------------------------------------------------------------------------------- */

/* Returns the real name of a path below the pod's volume. It is valid until the next call. */
static const char *real(struct sim_pod *pod, const char *path)
{
    static char name[4096];
    (void)snprintf(name, sizeof name, "%s/%s", live_volume_folder(volumes, pod), path);
    return name;
}

/* Writes a file in place, as the node. */
static void write_file(struct sim_pod *pod, const char *path, const char *bytes, size_t size_bytes)
{
    const int fd = live_folder_open(real(pod, "data/files"), path, O_WRONLY | O_CREAT | O_TRUNC);
    ck_assert_int_eq(write(fd, bytes, size_bytes), (ssize_t)size_bytes);
    ck_assert_int_eq(close(fd), 0);
    run_for(MS);
}

static void answer(json_t *result)
{
    call.done(call.context, result, NULL);
    json_decref(result);
    run_for(MS);
}

static void on_flushed(void *context, int error, const struct sim_flush_result *result)
{
    ck_assert_int_eq(error, 0);
    ck_assert_uint_eq(result->path_count, 1);
    *(const struct sim_version **)context = sim_truth_older(world->truth, result->paths[0], NULL);
}

static void begin_flush(const struct sim_version **version_out)
{
    const struct sim_flush_spec spec = {1, {100, 100}, .path = rp_view_text(PATH)};
    const struct sim_flush_wait wait = {on_flushed, (void *)version_out};
    char note[160];
    ck_assert_int_eq(sim_workload_flush(writer, &spec, &wait, note), 0);
    run_for(MS);
}

static const struct sim_version *flush(void)
{
    const struct sim_version *version = NULL;
    begin_flush(&version);
    write_file(writer, PATH, call.bytes, 100);
    answer(json_string(PATH));
    ck_assert_ptr_nonnull(version);
    return version;
}

static const struct sim_truth_file *commit(void)
{
    report(writer, true, 5, flush());
    return sim_truth_file(world->truth, rp_view_text(PATH));
}

static bool has(struct sim_pod *pod)
{
    return sim_pod_has(pod, rp_view_text(PATH));
}

/* ---- The mirror -------------------------------------------------------------------------------- */

TEST(only_the_right_bytes_under_the_final_name_are_a_copy)
{
    (void)commit();
    write_file(reader, PATH ".part", call.bytes, 100);
    ck_assert_uint_eq(sim_store_count(reader->store), 0);
    write_file(reader, PATH, call.bytes, 60);
    ck_assert_uint_eq(sim_store_stat(reader->store, rp_view_text(PATH)).size_bytes, 60);
    ck_assert(!has(reader));
    write_file(reader, PATH, call.bytes, 100);
    ck_assert(has(reader));
    call.bytes[7] ^= 1;
    write_file(reader, PATH, call.bytes, 100);
    ck_assert(!has(reader));
}

TEST(paths_and_links_do_not_lead_out_of_the_volume)
{
    char *outside = sim_copy_text(real(writer, "data/files/db"));
    (void)commit();
    ck_assert_int_eq(symlink(outside, real(reader, "data/files/db")), 0);
    live_volume_refresh(volumes, reader);
    ck_assert(!has(reader));
    ck_assert_int_eq(sim_pod_put(reader, rp_view_text("db/b.parquet"), 1), RP_ERR_IO);
    ck_assert_int_ne(access(real(writer, "data/files/db/b.parquet"), F_OK), 0);
    ck_assert_int_eq(sim_pod_put(reader, rp_view_text("../b.parquet"), 1), RP_ERR_INVALID);
    ck_assert_int_ne(access(real(reader, "data/b.parquet"), F_OK), 0);
    free(outside);
}

TEST(damage_and_removal_reach_the_real_file)
{
    struct stat before, after;
    const struct sim_truth_file *file = commit();
    ck_assert_int_eq(stat(real(writer, "data/files/" PATH), &before), 0);
    ck_assert_int_eq(sim_pod_corrupt(writer, file->path, SIM_STORE_TRUNCATE), 0);
    ck_assert_int_eq(stat(real(writer, "data/files/" PATH), &after), 0);
    ck_assert(after.st_size < before.st_size && after.st_ino == before.st_ino);
    ck_assert_int_eq(after.st_mtim.tv_nsec, before.st_mtim.tv_nsec);
    ck_assert_int_eq(file->copies.cause, SIM_LOSS_DAMAGED);
    ck_assert_int_eq(sim_pod_remove(writer, file->path), 0);
    ck_assert_int_ne(access(real(writer, "data/files/" PATH), F_OK), 0);
    ck_assert_int_eq(removal_count, 0);
}

TEST(lost_volume_is_restored_with_its_log)
{
    (void)commit();
    write_file(reader, PATH, call.bytes, 100);
    ck_assert_int_eq(mkdir(real(reader, "raft"), 0700), 0);
    ck_assert_int_eq(sim_pod_snapshot_volume(reader, rp_view_text("s")), 0);
    sim_pod_lose_volume(reader);
    ck_assert(!has(reader) && access(real(reader, "raft"), F_OK) != 0);
    ck_assert_int_eq(sim_pod_restore_volume(reader, reader, rp_view_text("s")), 0);
    live_volume_refresh(volumes, reader);
    ck_assert(has(reader) && access(real(reader, "raft"), F_OK) == 0);
    ck_assert_int_eq(removal_count, 0);
    write_file(reader, PATH, "x", 1); /* The restored folders are watched. */
    ck_assert(!has(reader));
}

/* ---- Manifests --------------------------------------------------------------------------------- */

TEST(commit_is_not_later_than_the_first_copy)
{
    const struct sim_version *version = flush();
    const rp_time_ns copied_ns = sim_world_true_now(world);
    write_file(reader, PATH, call.bytes, 100);
    report(reader, false, 4, NULL);
    ck_assert(sim_workload_is_on_its_way(world, version->path));
    report(reader, false, 5, version);
    ck_assert_uint_eq(sim_truth_file(world->truth, version->path)->commit_ns, copied_ns);
}

TEST(lagging_node_and_new_leader_take_nothing_back)
{
    const struct sim_truth_file *file = commit();
    for (int round = 0; round < 100; round += 1) {
        report(writer, false, 5, file->version);
        report(reader, round >= 80, 3, NULL);
    }
    ck_assert(file->is_registered);
}

TEST(file_that_the_leader_drops_is_lost)
{
    const struct sim_truth_file *file = commit();
    for (int round = 0; round < 70; round += 1) {
        report(writer, true, 9, NULL);
    }
    ck_assert(!file->is_registered);
    ck_assert_int_eq(file->version->undoing.cause, SIM_LOSS_UNDONE);
}

/* The node removes its copy before the run has polled its manifest. A node that lags still lists the file. */
TEST(requested_deletion_is_no_loss_and_is_final)
{
    const struct sim_truth_file *file = commit();
    sim_workload_delete(world, file->path, rp_view_text(""), NULL);
    ck_assert_int_eq(unlink(real(writer, "data/files/" PATH)), 0);
    answer(json_true());
    report(writer, true, 6, NULL);
    report(reader, false, 5, file->version);
    ck_assert(!file->is_registered && file->departure == SIM_DELETED);
    ck_assert_int_eq(file->copies.cause, SIM_LOSS_NONE);
    ck_assert_int_eq(removal_count, 1);
}

static void on_flush_failed(void *context, int error, const struct sim_flush_result *result)
{
    (void)result;
    *(int *)context = error;
}

static const struct {
    bool is_replacement;
    const char *reason, *error;
} refusals[] = {
    {false, "refused: too long", "writer-1 could not flush " PATH ": refused: too long"},
    {true, "no leader",
     "writer-1 could not flush " PATH ": a real node needs a leader to replace a file"},
};

TEST(refusal_without_a_simulated_cause_ends_the_run, .end = ROWS(refusals))
{
    int error = 0;
    char note[160];
    const struct sim_flush_spec spec = {1, {100, 100}, .path = rp_view_text(PATH)};
    const struct sim_flush_wait wait = {on_flush_failed, &error};
    if (refusals[_i].is_replacement) {
        (void)commit();
    }
    ck_assert_int_eq(sim_workload_flush(writer, &spec, &wait, note), 0);
    run_for(MS);
    call.done(call.context, NULL, refusals[_i].reason);
    run_for(MS);
    ck_assert_int_ne(error, 0);
    ck_assert_str_eq(world->run->result.error, refusals[_i].error);
}

/* The driver confirms a flush, but nothing is stored. The run must not pass with a file that is merely lost. In the
 * second round the file is registered, as when the driver names the wrong folder. */
TEST(confirmed_flush_without_a_file_ends_the_run, .end = 2)
{
    int error = 0;
    char note[160];
    const struct sim_flush_spec spec = {1, {100, 100}, .path = rp_view_text(PATH)};
    const struct sim_flush_wait wait = {on_flush_failed, &error};
    ck_assert_int_eq(sim_workload_flush(writer, &spec, &wait, note), 0);
    run_for(MS);
    if (_i == 1) {
        report(writer, true, 5, sim_truth_older(world->truth, rp_view_text(PATH), NULL));
    }
    answer(json_string(PATH));
    run_for(31000 * MS);
    ck_assert_int_ne(error, 0);
    ck_assert_ptr_nonnull(strstr(world->run->result.error, "no new file appeared"));
}

/* A program that chooses its own paths builds them from these names. */
TEST(database_and_measurement_do_not_lead_out_of_the_volume, .end = 2)
{
    int error = 0;
    char note[160];
    const struct sim_flush_spec spec = {1,
                                        {100, 100},
                                        .path = rp_view_text(PATH),
                                        .database = _i == 0 ? "../.." : "db",
                                        .measurement = _i == 1 ? "../.." : "cpu"};
    const struct sim_flush_wait wait = {on_flush_failed, &error};
    ck_assert_int_eq(sim_workload_flush(writer, &spec, &wait, note), 0);
    run_for(MS);
    ck_assert_int_ne(error, 0);
    ck_assert(call.done == NULL);
}

TEST(program_may_choose_names_and_contents)
{
    const struct sim_version *version = NULL;
    begin_flush(&version);
    answer(json_true());
    ck_assert_ptr_null(version);
    write_file(writer, "db/own.parquet", "rows", 4);
    run_for(20 * MS);
    ck_assert(version != NULL && rp_view_is(version->path, "db/own.parquet"));
    report(writer, true, 5, version);
    ck_assert(sim_pod_holds_all(writer) && !sim_pod_holds_all(reader));
    write_file(reader, "db/own.parquet", "rows", 4);
    ck_assert(sim_pod_holds_all(reader));
}
