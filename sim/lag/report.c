#include "sim/base/arena.h"
#include "sim/lag/lag.h"

#include <math.h>

uint64_t sim_lag_count(const struct sim_lag_statistics *sums)
{
    uint64_t count = 0;
    for (size_t end = 0; end < SIM_LAG_END_COUNT; end += 1) {
        count += sums->ends[end];
    }
    return count;
}

double sim_lag_quantile(const double *lags_s, size_t count, unsigned percent)
{
    if (count == 0) {
        return NAN;
    }
    size_t rank = (count / 100) * percent + ((count % 100) * percent + 99) / 100;
    return lags_s[rank - 1];
}

void *sim_lag_report_alloc_rows(struct sim_lag_report *report, size_t count, size_t row_bytes)
{
    if (report->arena.alloc == NULL) {
        rp_arena_init(&report->arena, sim_libc_alloc());
    }
    return sim_arena_allocate(&report->arena, (count + 1) * row_bytes);
}

char *sim_lag_report_copy_text(struct sim_lag_report *report, struct rp_view text)
{
    char *copy = sim_lag_report_alloc_rows(report, text.length_bytes, 1);
    return text.length_bytes == 0 ? copy : memcpy(copy, text.bytes, text.length_bytes);
}

void sim_lag_report_clear(struct sim_lag_report *report)
{
    rp_arena_clear(&report->arena);
    *report = (struct sim_lag_report){0};
}
