#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "protocol/wire/auth.h"
#include "sim/base/memory.h"
#include "sim/live/calibrate/measure.h"

bool calibrate_is_interrupted(void)
{
    sigset_t pending;
    return sigpending(&pending) == 0 &&
           (sigismember(&pending, SIGINT) == 1 || sigismember(&pending, SIGTERM) == 1 ||
            sigismember(&pending, SIGHUP) == 1);
}

/* ---- Samples ------------------------------------------------------------------------------------- */

void calibrate_sample(struct calibrate_samples *samples, double value)
{
    if (samples->count < CALIBRATE_SAMPLE_MAX) {
        samples->values[samples->count++] = value;
    }
}

void calibrate_round_end(struct calibrate_samples *samples)
{
    if (samples->round_count < CALIBRATE_ROUND_MAX) {
        samples->round_ends[samples->round_count++] = samples->count;
    }
}

static int compare(const void *left, const void *right)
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

static struct calibrate_spread spread(const double *values, size_t count)
{
    static const struct calibrate_spread none;
    double sorted[CALIBRATE_SAMPLE_MAX];
    if (count == 0) {
        return none;
    }
    memcpy(sorted, values, count * sizeof *sorted);
    qsort(sorted, count, sizeof *sorted, compare);
    return (struct calibrate_spread){
        .least = quantile(sorted, count, 0.05),
        .low = quantile(sorted, count, 0.25),
        .median = quantile(sorted, count, 0.5),
        .high = quantile(sorted, count, 0.75),
    };
}

struct calibrate_spread calibrate_spread_of(const struct calibrate_samples *samples)
{
    double medians[CALIBRATE_ROUND_MAX];
    size_t begin = 0, count = 0;
    for (size_t round = 0; round < samples->round_count; round += 1) {
        size_t end = samples->round_ends[round];
        if (end > begin) {
            medians[count++] = spread(samples->values + begin, end - begin).median;
        }
        begin = end;
    }
    struct calibrate_spread all = spread(samples->values, samples->count);
    struct calibrate_spread rounds = spread(medians, count);
    all.drift = all.median > 0 ? (rounds.high - rounds.low) / all.median : 0;
    all.round_count = samples->round_count;
    return all;
}

/* ---- Hashing --------------------------------------------------------------------------------- */

#define HASH_PIECE_BYTES 65536u /* Nodes hash a transfer in pieces. */
#define HASH_ROUND_S     0.03

/* Returns the CPU time of this thread, which other processes do not inflate. */
static double cpu_time_s(void)
{
    struct timespec used = {0};
    (void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return (double)used.tv_sec + (double)used.tv_nsec / 1e9;
}

void calibrate_hash(struct calibrate_samples *all)
{
    struct rp_sha256 *hash = NULL;
    uint8_t *piece = sim_calloc(1, HASH_PIECE_BYTES);
    char hex[RP_SHA256_HEX];
    sim_must_succeed(rp_sha256_new(sim_libc_alloc(), &hash));
    double began_s = cpu_time_s(), took_s = 0, bytes = 0;
    rp_sha256_begin(hash);
    while (took_s < HASH_ROUND_S) {
        rp_sha256_update(hash, rp_view_make(piece, HASH_PIECE_BYTES));
        bytes += HASH_PIECE_BYTES;
        took_s = cpu_time_s() - began_s;
    }
    rp_sha256_hex(hash, hex);
    rp_sha256_free(hash);
    free(piece);
    calibrate_sample(&all[CALIBRATE_HASH_RATE], bytes / took_s);
    calibrate_round_end(&all[CALIBRATE_HASH_RATE]);
}
