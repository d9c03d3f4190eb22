#include "sim/base/lag_format.h"

#include <math.h>

#define KEY(name, key)                       key,
#define STAGE(name, key, label, description) {key, label, description},
const char *const sim_lag_end_keys[] = {SIM_LAG_OUTCOME_TABLE(KEY)};
const char *const sim_lag_kind_keys[] = {SIM_LAG_KIND_TABLE(KEY)};
const struct sim_lag_stage_names sim_lag_stages[] = {SIM_LAG_STAGE_TABLE(STAGE)};
const struct sim_lag_stage_names sim_visible_stages[] = {SIM_WRITE_STAGE_TABLE(STAGE)
                                                             SIM_LAG_STAGE_TABLE(STAGE)};

double sim_lag_bucket_upper_bound_s(size_t bucket)
{
    /* The powers of 2^(1/32) are constants, because exp2 differs between C libraries. */
    static const double roots[SIM_LAG_BUCKETS_PER_OCTAVE] = {
        1.0000000000000000000, 1.0218971486541166782, 1.0442737824274138403, 1.0671404006768236182,
        1.0905077326652576592, 1.1143867425958925363, 1.1387886347566916537, 1.1637248587775775138,
        1.1892071150027210667, 1.2152473599804688781, 1.2418578120734840486, 1.2690509571917332226,
        1.2968395546510096659, 1.3252366431597412946, 1.3542555469368927283, 1.3839098819638319549,
        1.4142135623730950488, 1.4451808069770466200, 1.4768261459394993114, 1.5091644275934227398,
        1.5422108254079408236, 1.5759808451078864865, 1.6104903319492543082, 1.6457554781539648445,
        1.6817928305074290861, 1.7186192981224779156, 1.7562521603732994831, 1.7947090750031071864,
        1.8340080864093424635, 1.8741676341102999013, 1.9152065613971472939, 1.9571441241754002690,
    };
    int octave = (int)(bucket / SIM_LAG_BUCKETS_PER_OCTAVE);
    return ldexp(roots[bucket % SIM_LAG_BUCKETS_PER_OCTAVE], octave) * 1e-6;
}

double sim_lag_merged_bound_s(size_t bucket)
{
    return exp2((double)bucket / SIM_LAG_BUCKETS_PER_OCTAVE) * 1e-9;
}

size_t sim_lag_nearest_merged_bucket(double bound_s)
{
    double bucket = round(log2(bound_s * 1e9) * SIM_LAG_BUCKETS_PER_OCTAVE);
    return bucket > 0 ? (size_t)fmin(bucket, SIM_LAG_MERGED_BUCKET_COUNT - 1) : 0;
}
