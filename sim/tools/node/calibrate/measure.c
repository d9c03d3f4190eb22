#include "sim/tools/node/calibrate/measure.h"

#include <errno.h>
#include <math.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

#include "protocol/uv/raft/raft_transport.h"
#include "protocol/wire/sha256.h"
#include "sim/base/memory.h"
#include "sim/base/process/temporary.h"

void calibrate_block_signals(void)
{
    sigset_t blocked;
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGINT);
    sigaddset(&blocked, SIGTERM);
    sigaddset(&blocked, SIGHUP);
    sigprocmask(SIG_BLOCK, &blocked, NULL);
    (void)signal(SIGPIPE, SIG_IGN);
}

bool calibrate_is_interrupted(void)
{
    sigset_t pending;
    return sigpending(&pending) == 0 &&
           (sigismember(&pending, SIGINT) == 1 || sigismember(&pending, SIGTERM) == 1 ||
            sigismember(&pending, SIGHUP) == 1);
}

/* ---- Samples ------------------------------------------------------------------------------------- */

void calibrate_add_sample(struct calibrate_samples *samples, double value)
{
    if (samples->count < CALIBRATE_SAMPLE_MAX) {
        samples->values[samples->count++] = value;
    }
}

double calibrate_seconds_since(uint64_t began_ns)
{
    return (double)(uv_hrtime() - began_ns) / 1e9;
}

static int compare_doubles(const void *left, const void *right)
{
    double a = *(const double *)left, b = *(const double *)right;
    return (a > b) - (a < b);
}

/* Interpolates a quantile of a sorted list. */
static double quantile(const double *sorted, size_t count, double share)
{
    double place = share * (double)(count - 1);
    size_t below = (size_t)place;
    size_t above = below + 1 < count ? below + 1 : below;
    return sorted[below] + (sorted[above] - sorted[below]) * (place - (double)below);
}

static struct calibrate_statistics compute_percentiles(const double *values, size_t count)
{
    double sorted[CALIBRATE_SAMPLE_MAX];
    if (count == 0) {
        return (struct calibrate_statistics){0};
    }
    memcpy(sorted, values, count * sizeof *sorted);
    qsort(sorted, count, sizeof *sorted, compare_doubles);
    return (struct calibrate_statistics){
        .least = quantile(sorted, count, 0.05),
        .low = quantile(sorted, count, 0.25),
        .median = quantile(sorted, count, 0.5),
        .high = quantile(sorted, count, 0.75),
    };
}

static void record_round_median(struct calibrate_samples *samples)
{
    const size_t first = samples->round_first;
    if (samples->count > first) {
        RP_ASSERT(samples->round_count < CALIBRATE_ROUND_COUNT);
        samples->medians[samples->round_count++] =
            compute_percentiles(samples->values + first, samples->count - first).median;
        samples->round_first = samples->count;
    }
}

struct calibrate_statistics calibrate_compute_statistics(const struct calibrate_samples *samples)
{
    struct calibrate_statistics all = compute_percentiles(samples->values, samples->count);
    struct calibrate_statistics rounds =
        compute_percentiles(samples->medians, samples->round_count);
    all.drift = all.median > 0 ? (rounds.high - rounds.low) / all.median : 0;
    all.round_count = samples->round_count;
    return all;
}

/* ---- Hashing --------------------------------------------------------------------------------- */

#define HASH_PIECE_BYTES 65536u /* Nodes hash a transfer in chunks. */
#define HASH_ROUND_S     0.03

/* Returns the CPU time of this thread, which other processes do not inflate. */
static double cpu_time_s(void)
{
    struct timespec used = {0};
    (void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return (double)used.tv_sec + (double)used.tv_nsec / 1e9;
}

static void measure_sha256_rate(struct calibrate_samples *all)
{
    struct rp_sha256 *hash = NULL;
    uint8_t *piece = sim_calloc(1, HASH_PIECE_BYTES);
    sim_must_succeed(rp_sha256_new(sim_libc_alloc(), &hash));
    double began_s = cpu_time_s(), took_s = 0, bytes = 0;
    while (took_s < HASH_ROUND_S) {
        rp_sha256_update(hash, rp_view_make(piece, HASH_PIECE_BYTES));
        bytes += HASH_PIECE_BYTES;
        took_s = cpu_time_s() - began_s;
    }
    rp_sha256_free(hash);
    free(piece);
    calibrate_add_sample(&all[CALIBRATE_HASH_RATE], bytes / took_s);
}

/* ---- Other processes ------------------------------------------------------------------------- */

static double timeval_to_seconds(struct timeval time)
{
    return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}

static double used_cpu_s(int who)
{
    struct rusage usage = {0};
    (void)getrusage(who, &usage);
    return timeval_to_seconds(usage.ru_utime) + timeval_to_seconds(usage.ru_stime);
}

/* Returns the CPU time that all processes have used, except for this one and its children. */
static double other_processes_cpu_s(void)
{
    double user = 0, nice = 0, system = 0, hard = 0, soft = 0, stolen = 0;
    FILE *file = fopen("/proc/stat", "r");
    if (file != NULL) {
        (void)!fscanf(file, "cpu %lf %lf %lf %*f %*f %lf %lf %lf", &user, &nice, &system, &hard,
                      &soft, &stolen);
        fclose(file);
    }
    return (user + nice + system + hard + soft + stolen) / (double)sysconf(_SC_CLK_TCK) -
           used_cpu_s(RUSAGE_SELF) - used_cpu_s(RUSAGE_CHILDREN);
}

/* ---- Rounds ---------------------------------------------------------------------------------- */

static enum calibrate_result run_measurement_rounds(const char *folder,
                                                    struct calibrate_samples *all,
                                                    struct sim_builder *error_out)
{
    struct calibrate_loopback *loopback = calibrate_loopback_open(error_out);
    if (loopback == NULL) {
        return CALIBRATE_FAILED;
    }
    bool is_good = true;
    for (int round = 0; is_good && round < CALIBRATE_ROUND_COUNT && !calibrate_is_interrupted();
         round += 1) {
        measure_sha256_rate(all);
        is_good = calibrate_measure_disk(folder, all, error_out) &&
                  calibrate_measure_loopback(loopback, all, error_out) &&
                  calibrate_measure_node_restart(folder, all, error_out);
        for (size_t i = 0; i < CALIBRATE_QUANTITY_COUNT; i += 1) {
            record_round_median(&all[i]);
        }
    }
    calibrate_loopback_close(loopback);
    return is_good ? CALIBRATE_DONE : CALIBRATE_UNUSABLE;
}

enum calibrate_result calibrate_measure_host(const char *data,
                                             void (*on_measuring)(bool is_measuring),
                                             struct calibration *calibration_out,
                                             struct sim_builder *error_out)
{
    char folder[4096];
    (void)snprintf(folder, sizeof folder, "%.4000s/.replisim-XXXXXX", data);
    if (!process_temporary_folder(folder)) {
        sim_fail(error_out, "--data %s: cannot be written: %s", data, strerror(errno));
        return CALIBRATE_UNUSABLE;
    }
    struct calibrate_samples *all = sim_calloc(CALIBRATE_QUANTITY_COUNT, sizeof *all);
    const double others_before_s = other_processes_cpu_s();
    const uint64_t began_ns = uv_hrtime();
    on_measuring(true);
    enum calibrate_result result = run_measurement_rounds(folder, all, error_out);
    on_measuring(false);
    const double others_s = fmax(other_processes_cpu_s() - others_before_s, 0);
    calibration_out->others_busy =
        others_s / calibrate_seconds_since(began_ns) / (double)sysconf(_SC_NPROCESSORS_ONLN);
    calibrate_add_sample(&all[CALIBRATE_NET_REDIAL], (double)RP_RAFT_RETRY_NS / RP_NS_PER_S);
    for (size_t i = 0; i < CALIBRATE_QUANTITY_COUNT; i += 1) {
        calibration_out->spreads[i] = calibrate_compute_statistics(&all[i]);
    }
    process_temporary_remove(folder);
    free(all);
    return calibrate_is_interrupted() ? CALIBRATE_INTERRUPTED : result;
}
