#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "protocol/wire/auth.h"
#include "sim/live/calibrate/measure.h"
#include "sim/base/alloc.h"

bool cli_calibrate_is_interrupted(void)
{
    sigset_t pending;
    return sigpending(&pending) == 0 &&
           (sigismember(&pending, SIGINT) == 1 || sigismember(&pending, SIGTERM) == 1 ||
            sigismember(&pending, SIGHUP) == 1);
}

/* ---- Samples ------------------------------------------------------------------------------------- */

void cli_sample(struct cli_samples *samples, double value)
{
    if (samples->count < CLI_SAMPLE_MAX) {
        samples->values[samples->count++] = value;
    }
}

void cli_round_end(struct cli_samples *samples)
{
    if (samples->round_count < CLI_ROUND_MAX) {
        samples->round_ends[samples->round_count++] = samples->count;
    }
}

static int compare(const void *left, const void *right)
{
    double a = *(const double *)left, b = *(const double *)right;
    return (a > b) - (a < b);
}

/* The value at that share of a sorted list, between its neighbours. */
static double quantile(const double *sorted, size_t count, double share)
{
    double place = share * (double)(count - 1);
    size_t below = (size_t)place;
    size_t above = below + 1 < count ? below + 1 : below;
    return sorted[below] + (sorted[above] - sorted[below]) * (place - (double)below);
}

static struct cli_spread spread(const double *values, size_t count)
{
    static const struct cli_spread none;
    double sorted[CLI_SAMPLE_MAX];
    if (count == 0) {
        return none;
    }
    memcpy(sorted, values, count * sizeof *sorted);
    qsort(sorted, count, sizeof *sorted, compare);
    return (struct cli_spread){
        .least = quantile(sorted, count, 0.05),
        .low = quantile(sorted, count, 0.25),
        .median = quantile(sorted, count, 0.5),
        .high = quantile(sorted, count, 0.75),
    };
}

struct cli_spread cli_spread_of(const struct cli_samples *samples)
{
    double medians[CLI_ROUND_MAX];
    size_t begin = 0, count = 0;
    for (size_t round = 0; round < samples->round_count; round += 1) {
        size_t end = samples->round_ends[round];
        if (end > begin) {
            medians[count++] = spread(samples->values + begin, end - begin).median;
        }
        begin = end;
    }
    struct cli_spread all = spread(samples->values, samples->count);
    struct cli_spread rounds = spread(medians, count);
    all.drift = all.median > 0 ? (rounds.high - rounds.low) / all.median : 0;
    return all;
}

/* ---- The processor --------------------------------------------------------------------------------- */

#define HASH_PIECE_BYTES 65536u /* nodes hash pieces of a transfer */
#define HASH_ROUND_S     0.03

/* That this thread had the processor: others may have it now and then. */
static double used_s(void)
{
    struct timespec used = {0};
    (void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return (double)used.tv_sec + (double)used.tv_nsec / 1e9;
}

bool cli_measure_hash(struct cli_samples all[CLI_QUANTITY_COUNT], char note_out[CLI_NOTE_BYTES])
{
    struct rp_sha256 *hash = NULL;
    uint8_t *piece = calloc(1, HASH_PIECE_BYTES);
    char hex[RP_SHA256_HEX];
    if (piece == NULL || rp_sha256_new(sim_libc_alloc(), &hash) != 0) {
        free(piece);
        (void)snprintf(note_out, CLI_NOTE_BYTES, "out of memory");
        return false;
    }
    double began_s = used_s(), took_s = 0, bytes = 0;
    rp_sha256_begin(hash);
    while (took_s < HASH_ROUND_S) {
        rp_sha256_update(hash, rp_view_make(piece, HASH_PIECE_BYTES));
        bytes += HASH_PIECE_BYTES;
        took_s = used_s() - began_s;
    }
    rp_sha256_hex(hash, hex);
    rp_sha256_free(hash);
    free(piece);
    cli_sample(&all[CLI_HASH_RATE], bytes / took_s);
    cli_round_end(&all[CLI_HASH_RATE]);
    return true;
}
