#include "sim/tools/node/traces/clocks.h"

#include <stdlib.h>

/* Larger offsets are ignored, which keeps sums within 64 bits. */
#define OFFSET_MAX_NS (INT64_MAX / 8)

struct clock_link {
    struct trace_clock *server, *reader;
};

/* The first and the last time at which a node served a file, or fetched it from one server. */
struct transfer_key {
    struct clock_link link; /* `reader` is NULL for the server's span. */
    uint64_t file;
};
struct transfer_span {
    struct rp_view key;           /* a struct transfer_key */
    rp_time_ns first_ns, last_ns; /* 0 until observed */
};

/* Bounds on how far a server's clock is ahead of a fetching node's clock, from all fetches between the two. */
struct clock_pair {
    struct rp_view key;
    struct clock_link link;
    SIM_ARRAY(int64_t) lows, highs;
    int64_t low_ns, high_ns; /* the combined bounds */
};

void trace_clocks_init(struct trace_clocks *clocks, struct rp_arena *arena, uint64_t stride)
{
    RP_ASSERT(stride > 0);
    *clocks = (struct trace_clocks){.arena = arena, .stride = stride};
    rp_table_init(&clocks->by_node, arena->alloc);
    rp_table_init(&clocks->spans, arena->alloc);
    rp_table_init(&clocks->pairs, arena->alloc);
}

const struct trace_clock *trace_clocks_add_node(struct trace_clocks *clocks, const char *node)
{
    return sim_arena_record(clocks->arena, &clocks->by_node, rp_view_text(node),
                            sizeof(struct trace_clock));
}

void trace_clocks_add_observation(struct trace_clocks *clocks, const struct sim_trace_entry *entry)
{
    const struct rp_observation *seen = &entry->seen;
    const bool is_served = seen->kind == RP_SEE_SERVE_BEGIN;
    const bool is_answer = seen->kind == RP_SEE_ACK && seen->value2 != 0;
    if (!is_served && !is_answer && seen->kind != RP_SEE_DIAL) {
        return;
    }
    struct trace_clock *own = rp_table_get(&clocks->by_node, entry->node);
    const struct transfer_key key = {
        {is_served ? own : rp_table_get(&clocks->by_node, seen->peer_id), is_served ? NULL : own},
        rp_table_hash(seen->path)};
    if (key.link.server == NULL || key.file % clocks->stride != 0) {
        return;
    }
    struct transfer_span *span = sim_arena_record(clocks->arena, &clocks->spans,
                                                  rp_view_make(&key, sizeof key), sizeof *span);
    if (!is_answer && span->first_ns == 0) {
        span->first_ns = entry->time_ns;
    }
    if (is_served || is_answer) {
        span->last_ns = entry->time_ns;
    }
}

/* ---- Comparing --------------------------------------------------------------------------------- */

static void add_fetch_to_pair(struct trace_clocks *clocks, const struct transfer_span *fetch)
{
    const struct transfer_key *key = (const void *)fetch->key.bytes;
    const struct transfer_key served_key = {{key->link.server, NULL}, key->file};
    const struct transfer_span *served =
        rp_table_get(&clocks->spans, rp_view_make(&served_key, sizeof served_key));
    if (served == fetch || served == NULL || fetch->first_ns == 0 || fetch->last_ns == 0) {
        return;
    }
    const int64_t low_ns = (int64_t)(served->first_ns - fetch->last_ns);
    const int64_t high_ns = (int64_t)(served->last_ns - fetch->first_ns);
    if (low_ns > -OFFSET_MAX_NS && high_ns < OFFSET_MAX_NS && low_ns <= high_ns) {
        struct clock_pair *pair =
            sim_arena_record(clocks->arena, &clocks->pairs,
                             rp_view_make(&key->link, sizeof key->link), sizeof *pair);
        pair->link = key->link;
        *SIM_APPEND(pair->lows) = low_ns;
        *SIM_APPEND(pair->highs) = high_ns;
    }
}

static int compare_times(const void *left, const void *right)
{
    int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
    return (a > b) - (a < b);
}

/* Picks the offset bounds that seven eighths of the fetches satisfy. If the lower bound then exceeds the upper, a clock
 * has changed during the trace, and the bounds are widened to cover all fetches. */
static void combine_offset_bounds(struct clock_pair *pair)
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

/* Derives the offset of clock `to` from the known offset of `from` and the bounds on their difference. Returns true if
 * that narrows the bounds of `to`. */
static bool derive_offset(const struct trace_clock *from, struct trace_clock *to, int64_t low_ns,
                          int64_t high_ns)
{
    const int64_t width_ns = from->high_ns - from->low_ns + (high_ns - low_ns);
    if (!from->is_known || (to->is_known && width_ns >= to->high_ns - to->low_ns) ||
        llabs(from->low_ns) > OFFSET_MAX_NS || llabs(from->high_ns) > OFFSET_MAX_NS) {
        return false;
    }
    *to = (struct trace_clock){to->node, true, from->low_ns + low_ns, from->high_ns + high_ns};
    return true;
}

static size_t count_agreeing_clocks(const struct rp_table *by_node, int64_t offset_ns)
{
    size_t count = 0, cursor = 0;
    for (const struct trace_clock *clock; (clock = rp_table_next(by_node, &cursor)) != NULL;) {
        count += clock->is_known && clock->low_ns <= offset_ns && offset_ns <= clock->high_ns;
    }
    return count;
}

/* Makes the offsets relative to the majority of the clocks, so that a single wrong clock is the one that shows an
 * offset. */
static void rebase_offsets_on_majority(const struct rp_table *by_node)
{
    struct trace_clock *clock = NULL;
    int64_t best_ns = 0;
    size_t most = count_agreeing_clocks(by_node, 0);
    for (size_t cursor = 0; (clock = rp_table_next(by_node, &cursor)) != NULL;) {
        for (int side = 0; side < 2 && clock->is_known; side += 1) {
            int64_t offset_ns = side == 0 ? clock->low_ns : clock->high_ns;
            size_t agreeing = count_agreeing_clocks(by_node, offset_ns);
            if (agreeing > most || (agreeing == most && llabs(offset_ns) < llabs(best_ns))) {
                most = agreeing;
                best_ns = offset_ns;
            }
        }
    }
    for (size_t cursor = 0; (clock = rp_table_next(by_node, &cursor)) != NULL;) {
        clock->low_ns -= clock->is_known ? best_ns : 0;
        clock->high_ns -= clock->is_known ? best_ns : 0;
    }
}

void trace_clocks_estimate_offsets(struct trace_clocks *clocks)
{
    const struct transfer_span *span = NULL;
    struct clock_pair *pair = NULL;
    bool is_closer = false;
    for (size_t cursor = 0; (span = rp_table_next(&clocks->spans, &cursor)) != NULL;) {
        add_fetch_to_pair(clocks, span);
    }
    for (size_t cursor = 0; (pair = rp_table_next(&clocks->pairs, &cursor)) != NULL;) {
        combine_offset_bounds(pair);
        pair->link.server->is_known |= !is_closer; /* The first server is the reference. */
        is_closer = true;
    }
    for (size_t round = 0; is_closer && round < rp_table_count(&clocks->by_node); round += 1) {
        is_closer = false;
        for (size_t cursor = 0; (pair = rp_table_next(&clocks->pairs, &cursor)) != NULL;) {
            const struct clock_link link = pair->link;
            is_closer |= derive_offset(link.reader, link.server, pair->low_ns, pair->high_ns);
            is_closer |= derive_offset(link.server, link.reader, -pair->high_ns, -pair->low_ns);
        }
    }
    rebase_offsets_on_majority(&clocks->by_node);
}
