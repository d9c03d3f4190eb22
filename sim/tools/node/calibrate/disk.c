/* Measures a disk through the file store of a real node. Small files measure the latency of a store call and of a sync,
 * and a large file measures the throughput. */
#include <openssl/rand.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/store.h"
#include "sim/base/memory.h"
#include "sim/tools/node/calibrate/measure.h"

#define SMALL_BYTES      16384u
#define SMALL_COUNT_MAX  40u
#define SMALL_CALL_COUNT 5 /* two opens, a write, a stat and a read */
#define SMALL_ROUND_NS   UINT64_C(150000000)
#define PIECE_BYTES      262144u
#define LARGE_BYTES      (UINT64_C(16) << 20)

struct calibrate_disk {
    uv_loop_t loop;
    struct rp_store_port port;
    struct rp_store_request request; /* the call in progress */
    bool is_done;
    int error;
    uint64_t called_ns;
    double taken_s;
    struct rp_block *block; /* owned; a buffer of PIECE_BYTES bytes */
    char log[256];          /* why the disk failed */
};

/* ---- Blocking calls -------------------------------------------------------------------------- */

static void on_store_request_done(struct rp_store_request *request, int error)
{
    struct calibrate_disk *disk = request->context;
    disk->taken_s = calibrate_seconds_since(disk->called_ns);
    disk->error = error;
    disk->is_done = true;
}

static struct rp_store_request *begin_store_request(struct calibrate_disk *disk)
{
    disk->request = (struct rp_store_request){.done = on_store_request_done, .context = disk};
    disk->is_done = false;
    disk->called_ns = uv_hrtime();
    return &disk->request;
}

static double await_request_duration_s(struct calibrate_disk *disk)
{
    while (!disk->is_done) {
        (void)uv_run(&disk->loop, UV_RUN_ONCE);
    }
    return disk->taken_s;
}

/* Calls a function of the store port, and evaluates to its duration in seconds. Does nothing once a call has failed. */
#define TIME_CALL(disk, call, ...)                                                                 \
    ((disk)->error != 0                                                                            \
         ? 0                                                                                       \
         : ((disk)->port.call((disk)->port.state, begin_store_request(disk), __VA_ARGS__),         \
            await_request_duration_s(disk)))

/* ---- Files ------------------------------------------------------------------------------------------- */

/* Stages and publishes a file. Returns the time of the calls before the publish call, which alone syncs to disk. */
static double write_file(struct calibrate_disk *disk, struct rp_view path, uint64_t size_bytes,
                         double *publish_s_out)
{
    const size_t piece_bytes = size_bytes < PIECE_BYTES ? (size_t)size_bytes : PIECE_BYTES;
    const struct rp_chunk piece = rp_chunk_slice(rp_chunk_of(disk->block), 0, piece_bytes);
    double taken_s = TIME_CALL(disk, stage_open, path, rp_view_text("00"), RP_STAGE_TRUNCATE);
    const rp_store_handle writer = disk->request.handle;
    for (uint64_t at = 0; disk->error == 0 && at < size_bytes; at += disk->request.taken_bytes) {
        taken_s += TIME_CALL(disk, stage_write, writer, piece);
    }
    *publish_s_out = TIME_CALL(disk, stage_publish, writer);
    return taken_s;
}

static double read_file(struct calibrate_disk *disk, struct rp_view path, uint64_t size_bytes)
{
    const size_t piece_bytes = size_bytes < PIECE_BYTES ? (size_t)size_bytes : PIECE_BYTES;
    double taken_s = TIME_CALL(disk, read_open, path);
    const rp_store_handle reader = disk->request.handle;
    if (disk->error == 0) {
        for (uint64_t at = 0; at < size_bytes; at += piece_bytes) {
            taken_s += TIME_CALL(disk, read, reader, at, piece_bytes);
        }
        disk->port.read_close(disk->port.state, reader);
    }
    return taken_s;
}

/* Times the store calls that write a small file and read it for a peer. */
static void measure_small_file(struct calibrate_disk *disk, struct calibrate_samples *all)
{
    char name[64];
    (void)snprintf(name, sizeof name, "db/cpu/small/%zu.parquet", all[CALIBRATE_DISK_SYNC].count);
    const struct rp_view path = rp_view_text(name);
    double publish_s = 0, taken_s = write_file(disk, path, SMALL_BYTES, &publish_s);
    taken_s += TIME_CALL(disk, stat, path);
    const double latency_s = (taken_s + read_file(disk, path, SMALL_BYTES)) / SMALL_CALL_COUNT;
    calibrate_add_sample(&all[CALIBRATE_DISK_LATENCY], latency_s);
    calibrate_add_sample(&all[CALIBRATE_DISK_SYNC],
                         publish_s > latency_s ? publish_s - latency_s : 0);
}

/* The write rate excludes the fixed cost of publishing, which the small files have shown. */
static void measure_large_file(struct calibrate_disk *disk, struct calibrate_samples *all)
{
    const struct rp_view path = rp_view_text("db/cpu/large.parquet");
    const double sync_s = calibrate_compute_statistics(&all[CALIBRATE_DISK_SYNC]).median;
    double publish_s = 0, write_s = write_file(disk, path, LARGE_BYTES, &publish_s);
    write_s += publish_s;
    write_s = write_s > 2 * sync_s ? write_s - sync_s : write_s / 2;
    const double read_s = read_file(disk, path, LARGE_BYTES);
    (void)TIME_CALL(disk, remove, path);
    if (disk->error == 0) {
        calibrate_add_sample(&all[CALIBRATE_DISK_WRITE], (double)LARGE_BYTES / write_s);
        calibrate_add_sample(&all[CALIBRATE_DISK_READ], (double)LARGE_BYTES / read_s);
    }
}

static void measure_files(struct calibrate_disk *disk, struct calibrate_samples *all)
{
    uint64_t began_ns = uv_hrtime();
    for (unsigned i = 0; i < SMALL_COUNT_MAX && uv_hrtime() - began_ns < SMALL_ROUND_NS; i += 1) {
        if (calibrate_is_interrupted()) {
            return;
        }
        measure_small_file(disk, all);
    }
    measure_large_file(disk, all);
}

/* ---- Opening and closing --------------------------------------------------------------------- */

static void on_log(void *state, enum rp_log_level level, struct rp_view text)
{
    struct calibrate_disk *disk = state;
    (void)level;
    (void)snprintf(disk->log, sizeof disk->log, "%.*s", (int)text.length_bytes,
                   (const char *)text.bytes);
}

bool calibrate_measure_disk(const char *folder, struct calibrate_samples *all,
                            struct sim_builder *error_out)
{
    char note[160] = "out of memory";
    struct calibrate_disk disk = {.error = 0};
    struct real_store *store = NULL;
    uint8_t *bytes = NULL;
    const struct real_store_spec spec = {
        .folder = folder, .traits = rp_release_traits(RP_RELEASE_CURRENT), .log = {&disk, on_log}};
    if (uv_loop_init(&disk.loop) != 0) {
        return sim_fail(error_out, "%s", note);
    }
    if (real_store_new(sim_libc_alloc(), &disk.loop, &spec, &store, note) != 0) {
        (void)uv_loop_close(&disk.loop);
        return sim_fail(error_out, "%s", note);
    }
    disk.port = real_store_port(store);
    sim_must_succeed(rp_block_new(sim_libc_alloc(), PIECE_BYTES, &disk.block, &bytes));
    (void)RAND_bytes(bytes, PIECE_BYTES); /* Random bytes defeat compression. */
    measure_files(&disk, all);
    real_store_close(store);
    (void)uv_run(&disk.loop, UV_RUN_DEFAULT);
    (void)uv_loop_close(&disk.loop);
    rp_block_release(disk.block);
    return disk.error == 0 || sim_fail(error_out, "%.100s: %.140s", folder,
                                       disk.log[0] != '\0' ? disk.log : rp_strerror(disk.error));
}
