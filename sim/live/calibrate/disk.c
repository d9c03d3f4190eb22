/* Measures a disk through the file store of a real node. Small files measure the latency of a store call and of a sync,
 * and a large file measures the throughput. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/store.h"
#include "sim/base/memory.h"
#include "sim/live/calibrate/measure.h"

#define SMALL_BYTES     16384u
#define SMALL_COUNT_MAX 40u
#define SMALL_ROUND_NS  UINT64_C(150000000)
#define PIECE_BYTES     262144u
#define LARGE_BYTES     (UINT64_C(16) << 20)

struct calibrate_disk {
    const char *folder; /* borrowed */
    uv_loop_t loop;
    struct real_store *store;
    struct rp_store_port port;
    struct rp_store_request request; /* the call in progress */
    bool is_done;
    int error;
    uint64_t called_ns, done_ns;
    struct rp_block *block; /* owned; a buffer of PIECE_BYTES bytes */
    unsigned file_count;
    char log[256]; /* why the disk failed */
};

/* ---- Blocking calls -------------------------------------------------------------------------- */

static void on_store_request_done(struct rp_store_request *request, int error)
{
    struct calibrate_disk *disk = request->context;
    disk->done_ns = uv_hrtime();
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

/* Waits for the pending store request and returns its duration in seconds, or -1 with disk->error set. */
static double await_request_duration_s(struct calibrate_disk *disk)
{
    while (!disk->is_done) {
        (void)uv_run(&disk->loop, UV_RUN_ONCE);
    }
    return disk->error != 0 ? -1 : (double)(disk->done_ns - disk->called_ns) / 1e9;
}

static double time_staging_file_open(struct calibrate_disk *disk, struct rp_view path)
{
    disk->port.stage_open(disk->port.state, begin_store_request(disk), path, rp_view_text("00"),
                          RP_STAGE_TRUNCATE);
    return await_request_duration_s(disk);
}

static double time_chunk_write(struct calibrate_disk *disk, rp_store_handle writer,
                               size_t length_bytes)
{
    struct rp_chunk chunk = rp_chunk_slice(rp_chunk_of(disk->block), 0, length_bytes);
    disk->port.stage_write(disk->port.state, begin_store_request(disk), writer, chunk);
    return await_request_duration_s(disk);
}

static double time_file_publish(struct calibrate_disk *disk, rp_store_handle writer)
{
    disk->port.stage_publish(disk->port.state, begin_store_request(disk), writer);
    return await_request_duration_s(disk);
}

static double time_stat(struct calibrate_disk *disk, struct rp_view path)
{
    disk->port.stat(disk->port.state, begin_store_request(disk), path);
    return await_request_duration_s(disk);
}

static double time_read_open(struct calibrate_disk *disk, struct rp_view path)
{
    disk->port.read_open(disk->port.state, begin_store_request(disk), path);
    return await_request_duration_s(disk);
}

static double time_chunk_read(struct calibrate_disk *disk, rp_store_handle reader,
                              uint64_t offset_bytes, size_t length_bytes)
{
    disk->port.read(disk->port.state, begin_store_request(disk), reader, offset_bytes,
                    length_bytes);
    return await_request_duration_s(disk);
}

/* ---- Files ------------------------------------------------------------------------------------------- */

/* Times the store calls that write a small file and read it for a peer. Only the publish call syncs to disk. */
static bool measure_small_file(struct calibrate_disk *disk, struct calibrate_samples *all)
{
    char name[64];
    (void)snprintf(name, sizeof name, "db/cpu/small/%u.parquet", disk->file_count++);
    struct rp_view path = rp_view_text(name);
    double taken_s[5];
    if ((taken_s[0] = time_staging_file_open(disk, path)) < 0) {
        return false;
    }
    rp_store_handle writer = disk->request.handle;
    if ((taken_s[1] = time_chunk_write(disk, writer, SMALL_BYTES)) < 0) {
        return false;
    }
    double publish_s = time_file_publish(disk, writer);
    if (publish_s < 0 || (taken_s[2] = time_stat(disk, path)) < 0 ||
        (taken_s[3] = time_read_open(disk, path)) < 0) {
        return false;
    }
    rp_store_handle reader = disk->request.handle;
    taken_s[4] = time_chunk_read(disk, reader, 0, SMALL_BYTES);
    disk->port.read_close(disk->port.state, reader);
    if (taken_s[4] < 0) {
        return false;
    }
    double latency_s = 0;
    for (size_t i = 0; i < 5; i += 1) {
        latency_s += taken_s[i] / 5;
    }
    calibrate_add_sample(&all[CALIBRATE_DISK_LATENCY], latency_s);
    calibrate_add_sample(&all[CALIBRATE_DISK_SYNC],
                         publish_s > latency_s ? publish_s - latency_s : 0);
    return true;
}

static bool write_large_file(struct calibrate_disk *disk, struct rp_view path)
{
    if (time_staging_file_open(disk, path) < 0) {
        return false;
    }
    rp_store_handle writer = disk->request.handle;
    for (uint64_t written = 0; written < LARGE_BYTES; written += disk->request.taken_bytes) {
        if (time_chunk_write(disk, writer, PIECE_BYTES) < 0) {
            return false;
        }
    }
    return time_file_publish(disk, writer) >= 0;
}

static bool read_large_file(struct calibrate_disk *disk, struct rp_view path)
{
    bool is_read = time_read_open(disk, path) >= 0;
    rp_store_handle reader = disk->request.handle;
    for (uint64_t at = 0; is_read && at < LARGE_BYTES; at += PIECE_BYTES) {
        is_read = time_chunk_read(disk, reader, at, PIECE_BYTES) >= 0;
    }
    if (reader != 0) {
        disk->port.read_close(disk->port.state, reader);
    }
    return is_read;
}

/* `sync_s` is the fixed cost of publishing, which the write rate excludes. */
static bool measure_large_file(struct calibrate_disk *disk, double sync_s,
                               struct calibrate_samples *all)
{
    struct rp_view path = rp_view_text("db/cpu/large.parquet");
    uint64_t began_ns = uv_hrtime();
    if (!write_large_file(disk, path)) {
        return false;
    }
    double write_s = (double)(uv_hrtime() - began_ns) / 1e9;
    began_ns = uv_hrtime();
    if (!read_large_file(disk, path)) {
        return false;
    }
    double read_s = (double)(uv_hrtime() - began_ns) / 1e9;
    write_s = write_s > 2 * sync_s ? write_s - sync_s : write_s / 2;
    calibrate_add_sample(&all[CALIBRATE_DISK_WRITE], (double)LARGE_BYTES / write_s);
    calibrate_add_sample(&all[CALIBRATE_DISK_READ], (double)LARGE_BYTES / read_s);
    disk->port.remove(disk->port.state, begin_store_request(disk), path);
    return await_request_duration_s(disk) >= 0;
}

static bool report_disk_error(const struct calibrate_disk *disk, struct sim_builder *error_out)
{
    const char *why = disk->log[0] != '\0' ? disk->log : rp_strerror(disk->error);
    return sim_fail(error_out, "%.100s: %.140s", disk->folder, why);
}

bool calibrate_measure_disk(struct calibrate_disk *disk, struct calibrate_samples *all,
                            struct sim_builder *error_out)
{
    uint64_t began_ns = uv_hrtime();
    for (unsigned i = 0; i < SMALL_COUNT_MAX && uv_hrtime() - began_ns < SMALL_ROUND_NS; i += 1) {
        if (calibrate_is_interrupted()) {
            return false;
        }
        if (!measure_small_file(disk, all)) {
            return report_disk_error(disk, error_out);
        }
    }
    return measure_large_file(disk, calibrate_compute_statistics(&all[CALIBRATE_DISK_SYNC]).median,
                              all) ||
           report_disk_error(disk, error_out);
}

/* ---- Opening and closing --------------------------------------------------------------------- */

static void on_log(void *state, enum rp_log_level level, struct rp_view text)
{
    struct calibrate_disk *disk = state;
    (void)level;
    (void)snprintf(disk->log, sizeof disk->log, "%.*s", (int)text.length_bytes,
                   (const char *)text.bytes);
}

static void create_random_block(struct calibrate_disk *disk)
{
    uint8_t *bytes = NULL;
    sim_must_succeed(rp_block_new(sim_libc_alloc(), PIECE_BYTES, &disk->block, &bytes));
    uint64_t state = 1;
    for (size_t i = 0; i < PIECE_BYTES; i += 1) {
        state = state * UINT64_C(6364136223846793005) + 1;
        bytes[i] = (uint8_t)(state >> 56); /* Random bytes defeat compression. */
    }
}

bool calibrate_disk_open(const char *folder, struct calibrate_disk **disk_out,
                         struct sim_builder *error_out)
{
    char note[160] = "out of memory";
    struct calibrate_disk *disk = sim_calloc(1, sizeof *disk);
    if (uv_loop_init(&disk->loop) != 0) {
        free(disk);
        return sim_fail(error_out, "%s", note);
    }
    *disk_out = disk;
    disk->folder = folder;
    const struct real_store_spec spec = {
        .folder = folder,
        .traits = rp_release_traits(RP_RELEASE_CURRENT),
        .log = {disk, on_log},
    };
    create_random_block(disk);
    if (real_store_new(sim_libc_alloc(), &disk->loop, &spec, &disk->store, note) != 0) {
        return sim_fail(error_out, "%s", note);
    }
    disk->port = real_store_port(disk->store);
    return true;
}

void calibrate_disk_close(struct calibrate_disk *disk)
{
    if (disk == NULL) {
        return;
    }
    if (disk->store != NULL) {
        real_store_close(disk->store);
    }
    (void)uv_run(&disk->loop, UV_RUN_DEFAULT);
    (void)uv_loop_close(&disk->loop);
    rp_block_release(disk->block);
    free(disk);
}
