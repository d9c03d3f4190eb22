#include "sim/live/traces/clocks.h"

#include <stdlib.h>

/* Larger offsets are ignored, which keeps sums within 64 bits. */
#define OFFSET_MAX_NS (INT64_MAX / 8)

/* The first and the last time at which a node served a file, or fetched it from one server. */
struct transfer_time_span {
    struct rp_view key;
    uint64_t file, server, reader; /* hashes of names; `reader` is 0 for the server's span */
    rp_time_ns first_ns, last_ns;  /* 0 until observed */
};

/* Bounds on how far a server's clock is ahead of a fetching node's clock, from all fetches between the two. */
struct clock_pair_bounds {
    size_t reader, server;
    SIM_ARRAY(int64_t) lows, highs;
    int64_t low_ns, high_ns; /* the combined bounds */
};
typedef SIM_ARRAY(struct clock_pair_bounds) pair_list;

void trace_clocks_init(struct trace_clocks *clocks, struct rp_arena *arena, uint64_t stride)
{
    RP_ASSERT(stride > 0);
    *clocks = (struct trace_clocks){.arena = arena, .stride = stride};
    rp_table_init(&clocks->spans, arena->alloc);
}

void trace_clocks_clear(struct trace_clocks *clocks)
{
    rp_table_clear(&clocks->spans);
}

/* ---- Observations ---------------------------------------------------------------------------- */

static uint64_t span_hash_key(uint64_t file, uint64_t server, uint64_t reader)
{
    uint64_t words[3] = {file, server, reader};
    return rp_table_hash(rp_view_make(words, sizeof words));
}

static struct transfer_time_span *find_or_add_span(struct trace_clocks *clocks, uint64_t file,
                                                   uint64_t server, uint64_t reader)
{
    uint64_t key = span_hash_key(file, server, reader);
    struct transfer_time_span *span = sim_arena_record(
        clocks->arena, &clocks->spans, rp_view_make(&key, sizeof key), sizeof *span);
    span->file = file;
    span->server = server;
    span->reader = reader;
    return span;
}

void trace_clocks_add_observation(struct trace_clocks *clocks, struct rp_view node,
                                  const struct rp_observation *seen, rp_time_ns time_ns)
{
    uint64_t file = rp_table_hash(seen->path);
    bool is_served = seen->kind == RP_SEE_SERVE_BEGIN;
    bool is_answer = seen->kind == RP_SEE_ACK && seen->value2 != 0;
    if ((!is_served && !is_answer && seen->kind != RP_SEE_DIAL) || file % clocks->stride != 0) {
        return;
    }
    struct transfer_time_span *span =
        is_served
            ? find_or_add_span(clocks, file, rp_table_hash(node), 0)
            : find_or_add_span(clocks, file, rp_table_hash(seen->peer_id), rp_table_hash(node));
    if (!is_answer && span->first_ns == 0) {
        span->first_ns = time_ns;
    }
    if (is_served || is_answer) {
        span->last_ns = time_ns;
    }
}

/* ---- Comparing --------------------------------------------------------------------------------- */

static size_t find_hash_index(const uint64_t *hashes, size_t count, uint64_t hash)
{
    size_t index = 0;
    while (index < count && hashes[index] != hash) {
        index += 1;
    }
    return index;
}

static struct clock_pair_bounds *find_or_add_clock_pair(pair_list *pairs, size_t reader,
                                                        size_t server)
{
    size_t row = 0;
    while (row < pairs->count &&
           (pairs->items[row].reader != reader || pairs->items[row].server != server)) {
        row += 1;
    }
    if (row == pairs->count) {
        *SIM_APPEND(*pairs) = (struct clock_pair_bounds){.reader = reader, .server = server};
    }
    return &pairs->items[row];
}

static int compare_times(const void *left, const void *right)
{
    int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
    return (a > b) - (a < b);
}

/* Picks the offset bounds that seven eighths of the fetches satisfy. If the lower bound then exceeds the upper, a clock
 * has changed during the trace, and the bounds are widened to cover all fetches. */
static void combine_offset_bounds(struct clock_pair_bounds *pair)
{
    int64_t *lows = pair->lows.items, *highs = pair->highs.items;
    size_t count = pair->lows.count, last = count - 1, outliers = count / 8;
    qsort(lows, count, sizeof *lows, compare_times);
    qsort(highs, count, sizeof *highs, compare_times);
    bool has_moved = lows[last - outliers] > highs[outliers];
    pair->low_ns = has_moved ? lows[0] : lows[last - outliers];
    pair->high_ns = has_moved ? highs[last] : highs[outliers];
    free(lows);
    free(highs);
}

static pair_list collect_clock_pairs(const struct trace_clocks *clocks, const uint64_t *hashes,
                                     size_t count)
{
    pair_list pairs = {0};
    size_t cursor = 0;
    for (struct transfer_time_span *fetch;
         (fetch = rp_table_next(&clocks->spans, &cursor)) != NULL;) {
        uint64_t key = span_hash_key(fetch->file, fetch->server, 0);
        const struct transfer_time_span *served =
            rp_table_get(&clocks->spans, rp_view_make(&key, sizeof key));
        if (fetch->reader == 0 || fetch->first_ns == 0 || fetch->last_ns == 0 || served == NULL) {
            continue;
        }
        size_t reader = find_hash_index(hashes, count, fetch->reader);
        size_t server = find_hash_index(hashes, count, fetch->server);
        int64_t low_ns = (int64_t)(served->first_ns - fetch->last_ns);
        int64_t high_ns = (int64_t)(served->last_ns - fetch->first_ns);
        bool is_sane = low_ns > -OFFSET_MAX_NS && high_ns < OFFSET_MAX_NS && low_ns <= high_ns;
        if (is_sane && reader < count && server < count) {
            struct clock_pair_bounds *pair = find_or_add_clock_pair(&pairs, reader, server);
            *SIM_APPEND(pair->lows) = low_ns;
            *SIM_APPEND(pair->highs) = high_ns;
        }
    }
    for (size_t row = 0; row < pairs.count; row += 1) {
        combine_offset_bounds(&pairs.items[row]);
    }
    return pairs;
}

static int64_t offset_uncertainty_ns(const struct clock_offset *clock)
{
    return clock->is_known ? clock->high_ns - clock->low_ns : INT64_MAX;
}

/* Derives the offset of clock `to` from the known offset of `from` and the bounds on their difference. Returns true if
 * that narrows the bounds of `to`. */
static bool derive_offset(const struct clock_offset *from, struct clock_offset *to, int64_t low_ns,
                          int64_t high_ns)
{
    if (!from->is_known ||
        offset_uncertainty_ns(from) + (high_ns - low_ns) >= offset_uncertainty_ns(to) ||
        llabs(from->low_ns) > OFFSET_MAX_NS || llabs(from->high_ns) > OFFSET_MAX_NS) {
        return false;
    }
    *to = (struct clock_offset){true, from->low_ns + low_ns, from->high_ns + high_ns};
    return true;
}

static size_t count_agreeing_clocks(const struct clock_offset *clocks, size_t count,
                                    int64_t time_ns)
{
    size_t agreeing = 0;
    for (size_t row = 0; row < count; row += 1) {
        agreeing +=
            clocks[row].is_known && clocks[row].low_ns <= time_ns && time_ns <= clocks[row].high_ns;
    }
    return agreeing;
}

/* Makes the offsets relative to the majority of the clocks, so that a single wrong clock is the one that shows an
 * offset. */
static void rebase_offsets_on_majority(struct clock_offset *clocks, size_t count)
{
    int64_t best_ns = 0;
    size_t most = count_agreeing_clocks(clocks, count, 0);
    for (size_t row = 0; row < count; row += 1) {
        for (int side = 0; side < 2 && clocks[row].is_known; side += 1) {
            int64_t time_ns = side == 0 ? clocks[row].low_ns : clocks[row].high_ns;
            size_t agreeing = count_agreeing_clocks(clocks, count, time_ns);
            if (agreeing > most || (agreeing == most && llabs(time_ns) < llabs(best_ns))) {
                most = agreeing;
                best_ns = time_ns;
            }
        }
    }
    for (size_t row = 0; row < count; row += 1) {
        clocks[row].low_ns -= clocks[row].is_known ? best_ns : 0;
        clocks[row].high_ns -= clocks[row].is_known ? best_ns : 0;
    }
}

void trace_clocks_estimate_offsets(const struct trace_clocks *clocks, const struct rp_view *names,
                                   size_t count, struct clock_offset *clocks_out)
{
    uint64_t *hashes = sim_calloc(count + 1, sizeof *hashes);
    memset(clocks_out, 0, count * sizeof *clocks_out);
    for (size_t row = 0; row < count; row += 1) {
        hashes[row] = rp_table_hash(names[row]);
    }
    pair_list pairs = collect_clock_pairs(clocks, hashes, count);
    bool is_closer = pairs.count > 0;
    if (is_closer) {
        clocks_out[pairs.items[0].server].is_known = true;
    }
    for (size_t round = 0; is_closer && round < count; round += 1) {
        is_closer = false;
        for (size_t row = 0; row < pairs.count; row += 1) {
            const struct clock_pair_bounds *pair = &pairs.items[row];
            struct clock_offset *reader = &clocks_out[pair->reader],
                                *server = &clocks_out[pair->server];
            is_closer |= derive_offset(reader, server, pair->low_ns, pair->high_ns);
            is_closer |= derive_offset(server, reader, -pair->high_ns, -pair->low_ns);
        }
    }
    rebase_offsets_on_majority(clocks_out, count);
    free(pairs.items);
    free(hashes);
}
