#include "sim/live/traces/clocks.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/base/table.h"

/* Beyond this nobody's clock is off; it keeps sums within 64 bits. */
#define APART_MAX (INT64_MAX / 8)

/* When a file was served by one node, or fetched by one from another: the first and the last moment. */
struct span {
    uint64_t key;
    uint64_t file, server, reader; /* hashes of their names; `reader` 0: it was served */
    rp_time_ns first_ns, last_ns;  /* 0: not yet */
};

struct lag_clocks {
    const struct rp_alloc *alloc; /* borrowed */
    uint64_t stride;
    struct rp_table spans; /* owned */
};

/* The fetches of one reader from one server: each limits how far the server's clock is ahead. */
struct pair {
    size_t reader, server;
    int64_t *lows, *highs; /* owned */
    size_t count;
    int64_t low_ns, high_ns; /* of all of them */
};

int lag_clocks_new(const struct rp_alloc *alloc, uint64_t stride, struct lag_clocks **clocks_out)
{
    *clocks_out = rp_allocate_zeroed(alloc, sizeof **clocks_out);
    if (*clocks_out == NULL) {
        return RP_ERR_NOMEM;
    }
    (*clocks_out)->alloc = alloc;
    (*clocks_out)->stride = stride;
    rp_table_init(&(*clocks_out)->spans, alloc);
    return 0;
}

void lag_clocks_free(struct lag_clocks *clocks)
{
    size_t cursor = 0;
    if (clocks == NULL) {
        return;
    }
    for (void *span; (span = rp_table_next(&clocks->spans, &cursor)) != NULL;) {
        rp_release(clocks->alloc, span);
    }
    rp_table_clear(&clocks->spans);
    rp_release(clocks->alloc, clocks);
}

/* ---- Watching ---------------------------------------------------------------------------------- */

static uint64_t key_of(uint64_t file, uint64_t server, uint64_t reader)
{
    uint64_t words[3] = {file, server, reader};
    return rp_table_hash(rp_view_make(words, sizeof words));
}

static struct span *span_of(struct lag_clocks *clocks, uint64_t file, uint64_t server,
                            uint64_t reader)
{
    uint64_t key = key_of(file, server, reader);
    struct span *span = rp_table_get(&clocks->spans, rp_view_make(&key, sizeof key));
    if (span == NULL) {
        span = rp_allocate_zeroed(clocks->alloc, sizeof *span);
        RP_ASSERT(span != NULL);
        *span = (struct span){.key = key, .file = file, .server = server, .reader = reader};
        RP_ASSERT(rp_table_put(&clocks->spans, rp_view_make(&span->key, sizeof span->key), span,
                               NULL) == 0);
    }
    return span;
}

void lag_clocks_see(struct lag_clocks *clocks, struct rp_view node,
                    const struct rp_observation *seen, rp_time_ns time_ns)
{
    uint64_t file = rp_table_hash(seen->path);
    bool is_served = seen->kind == RP_SEE_SERVE_BEGIN;
    bool is_answer = seen->kind == RP_SEE_ACK && seen->value2 != 0;
    if ((!is_served && !is_answer && seen->kind != RP_SEE_DIAL) || file % clocks->stride != 0) {
        return;
    }
    struct span *span =
        is_served ? span_of(clocks, file, rp_table_hash(node), 0)
                  : span_of(clocks, file, rp_table_hash(seen->peer_id), rp_table_hash(node));
    if (!is_answer && span->first_ns == 0) {
        span->first_ns = time_ns;
    }
    if (is_served || is_answer) {
        span->last_ns = time_ns;
    }
}

/* ---- Comparing --------------------------------------------------------------------------------- */

static size_t place_of(const uint64_t *hashes, size_t count, uint64_t hash)
{
    size_t place = 0;
    while (place < count && hashes[place] != hash) {
        place += 1;
    }
    return place;
}

static struct pair *pair_of(struct pair **pairs, size_t *pair_count, size_t reader, size_t server)
{
    size_t row = 0;
    while (row < *pair_count &&
           ((*pairs)[row].reader != reader || (*pairs)[row].server != server)) {
        row += 1;
    }
    if (row == *pair_count) {
        *pairs = realloc(*pairs, (*pair_count + 1) * sizeof **pairs);
        RP_ASSERT(*pairs != NULL);
        (*pairs)[(*pair_count)++] = (struct pair){.reader = reader, .server = server};
    }
    return &(*pairs)[row];
}

static void add_limits(struct pair *pair, int64_t low_ns, int64_t high_ns)
{
    if ((pair->count & (pair->count - 1)) == 0) { /* full: a power of two */
        size_t room = pair->count == 0 ? 1 : pair->count * 2;
        pair->lows = realloc(pair->lows, room * sizeof *pair->lows);
        pair->highs = realloc(pair->highs, room * sizeof *pair->highs);
        RP_ASSERT(pair->lows != NULL && pair->highs != NULL);
    }
    pair->lows[pair->count] = low_ns;
    pair->highs[pair->count++] = high_ns;
}

static int order_of_times(const void *left, const void *right)
{
    int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
    return (a > b) - (a < b);
}

/* What seven of eight fetches agree to. Where they contradict one another, a clock moved meanwhile: then all are right. */
static void sum_up(struct pair *pair)
{
    size_t last = pair->count - 1, wrong = pair->count / 8;
    qsort(pair->lows, pair->count, sizeof *pair->lows, order_of_times);
    qsort(pair->highs, pair->count, sizeof *pair->highs, order_of_times);
    bool has_moved = pair->lows[last - wrong] > pair->highs[wrong];
    pair->low_ns = has_moved ? pair->lows[0] : pair->lows[last - wrong];
    pair->high_ns = has_moved ? pair->highs[last] : pair->highs[wrong];
    free(pair->lows);
    free(pair->highs);
    pair->lows = pair->highs = NULL;
}

static struct pair *find_pairs(const struct lag_clocks *clocks, const uint64_t *hashes,
                               size_t count, size_t *pair_count_out)
{
    struct pair *pairs = NULL;
    size_t cursor = 0;
    *pair_count_out = 0;
    for (struct span *fetch; (fetch = rp_table_next(&clocks->spans, &cursor)) != NULL;) {
        uint64_t key = key_of(fetch->file, fetch->server, 0);
        const struct span *served = rp_table_get(&clocks->spans, rp_view_make(&key, sizeof key));
        if (fetch->reader == 0 || fetch->first_ns == 0 || fetch->last_ns == 0 || served == NULL) {
            continue;
        }
        size_t reader = place_of(hashes, count, fetch->reader);
        size_t server = place_of(hashes, count, fetch->server);
        int64_t low_ns = (int64_t)(served->first_ns - fetch->last_ns);
        int64_t high_ns = (int64_t)(served->last_ns - fetch->first_ns);
        bool is_sane = low_ns > -APART_MAX && high_ns < APART_MAX && low_ns <= high_ns;
        if (is_sane && reader < count && server < count) {
            add_limits(pair_of(&pairs, pair_count_out, reader, server), low_ns, high_ns);
        }
    }
    for (size_t row = 0; row < *pair_count_out; row += 1) {
        sum_up(&pairs[row]);
    }
    return pairs;
}

static int64_t width(const struct lag_clock *clock)
{
    return clock->is_known ? clock->high_ns - clock->low_ns : INT64_MAX;
}

/* The other clock of a pair, when one is known. True: it is known more closely now. */
static bool follow(const struct lag_clock *from, struct lag_clock *to, int64_t low_ns,
                   int64_t high_ns)
{
    if (!from->is_known || width(from) + (high_ns - low_ns) >= width(to) ||
        llabs(from->low_ns) > APART_MAX || llabs(from->high_ns) > APART_MAX) {
        return false;
    }
    *to = (struct lag_clock){true, from->low_ns + low_ns, from->high_ns + high_ns};
    return true;
}

static size_t count_around(const struct lag_clock *clocks, size_t count, int64_t time_ns)
{
    size_t around = 0;
    for (size_t row = 0; row < count; row += 1) {
        around +=
            clocks[row].is_known && clocks[row].low_ns <= time_ns && time_ns <= clocks[row].high_ns;
    }
    return around;
}

/* Counts from the moment that the most clocks may show at once, so that one wrong clock is the one that is wrong. */
static void count_from_most(struct lag_clock *clocks, size_t count)
{
    int64_t best_ns = 0;
    size_t most = count_around(clocks, count, 0);
    for (size_t row = 0; row < count; row += 1) {
        for (int side = 0; side < 2 && clocks[row].is_known; side += 1) {
            int64_t time_ns = side == 0 ? clocks[row].low_ns : clocks[row].high_ns;
            size_t around = count_around(clocks, count, time_ns);
            if (around > most || (around == most && llabs(time_ns) < llabs(best_ns))) {
                most = around;
                best_ns = time_ns;
            }
        }
    }
    for (size_t row = 0; row < count; row += 1) {
        clocks[row].low_ns -= clocks[row].is_known ? best_ns : 0;
        clocks[row].high_ns -= clocks[row].is_known ? best_ns : 0;
    }
}

void lag_clocks_compare(const struct lag_clocks *clocks, const struct rp_view *names, size_t count,
                        struct lag_clock *clocks_out)
{
    size_t pair_count = 0;
    uint64_t *hashes = calloc(count + 1, sizeof *hashes);
    RP_ASSERT(hashes != NULL);
    memset(clocks_out, 0, count * sizeof *clocks_out);
    for (size_t row = 0; row < count; row += 1) {
        hashes[row] = rp_table_hash(names[row]);
    }
    struct pair *pairs = find_pairs(clocks, hashes, count, &pair_count);
    bool is_closer = pair_count > 0;
    if (is_closer) {
        clocks_out[pairs[0].server].is_known = true;
    }
    for (size_t round = 0; is_closer && round < count; round += 1) {
        is_closer = false;
        for (size_t row = 0; row < pair_count; row += 1) {
            const struct pair *pair = &pairs[row];
            struct lag_clock *reader = &clocks_out[pair->reader],
                             *server = &clocks_out[pair->server];
            is_closer |= follow(reader, server, pair->low_ns, pair->high_ns);
            is_closer |= follow(server, reader, -pair->high_ns, -pair->low_ns);
        }
    }
    count_from_most(clocks_out, count);
    free(pairs);
    free(hashes);
}
