#include "protocol/uv/control/lag.h"

const double REAL_LAG_BOUNDS_S[REAL_LAG_BOUND_COUNT] = {0.01, 0.025, 0.05, 0.1, 0.25, 0.5,
                                                        1,    2.5,   5,    10,  60,   600};

/* A version of a file that was registered while this process ran, and has not arrived yet. */
struct awaited_file {
    int64_t made_unix_ns;
    uint64_t version;
    char path[];
};

static void record_lag_sample(struct real_lag_metrics *metrics, uint64_t lag_ns)
{
    metrics->count += 1;
    metrics->sum_ns += lag_ns;
    metrics->last_ns = lag_ns;
    metrics->worst_ns = lag_ns > metrics->worst_ns ? lag_ns : metrics->worst_ns;
    for (size_t row = 0; row < REAL_LAG_BOUND_COUNT; row += 1) {
        metrics->counts[row] += (double)lag_ns <= REAL_LAG_BOUNDS_S[row] * (double)RP_NS_PER_S;
    }
}

static void stop_awaiting_file(struct real_lag *lag, struct rp_view path)
{
    rp_release(lag->owed.alloc, rp_table_remove(&lag->owed, path));
}

/* Starts to measure the lag of a registered file. If memory is short, the file's arrival is later counted in
 * `refill_count` and gives no lag sample. */
static void start_awaiting_file(struct real_lag *lag, const struct rp_observation *seen)
{
    stop_awaiting_file(lag, seen->path);
    if (seen->stamp_unix_ns < lag->born_unix_ns || rp_view_equal(seen->peer_id, lag->node_id)) {
        return;
    }
    struct awaited_file *owed =
        rp_allocate(lag->owed.alloc, sizeof *owed + seen->path.length_bytes);
    if (owed == NULL) {
        return;
    }
    owed->made_unix_ns = seen->stamp_unix_ns;
    owed->version = rp_table_hash(seen->sha256);
    memcpy(owed->path, seen->path.bytes, seen->path.length_bytes);
    if (rp_table_put(&lag->owed, rp_view_make(owed->path, seen->path.length_bytes), owed, NULL) !=
        0) {
        rp_release(lag->owed.alloc, owed);
    }
}

static void record_copy_arrival(struct real_lag *lag, const struct rp_observation *seen)
{
    const struct awaited_file *owed = rp_table_get(&lag->owed, seen->path);
    if (owed == NULL) {
        lag->metrics.refill_count += 1;
    } else if (owed->version == rp_table_hash(seen->sha256)) {
        int64_t now_unix_ns = lag->clock.wall_unix_ns(lag->clock.state);
        record_lag_sample(&lag->metrics, now_unix_ns > owed->made_unix_ns
                                             ? (uint64_t)now_unix_ns - (uint64_t)owed->made_unix_ns
                                             : 0);
        stop_awaiting_file(lag, seen->path);
    }
}

void real_lag_observe(struct real_lag *lag, const struct rp_observation *seen)
{
    bool is_own = seen->kind == RP_SEE_PUBLISHED && seen->value != 0;
    if ((seen->kind == RP_SEE_FILE_REGISTERED && seen->value2 == 0) ||
        seen->kind == RP_SEE_FILE_WAITS) {
        start_awaiting_file(lag, seen);
    } else if (seen->kind == RP_SEE_FILE_DELETED || seen->kind == RP_SEE_PRESENT || is_own) {
        stop_awaiting_file(lag, seen->path);
    } else if (seen->kind == RP_SEE_PUBLISHED && seen->error == 0) {
        record_copy_arrival(lag, seen);
    }
}

void real_lag_init(struct real_lag *lag, const struct rp_alloc *alloc,
                   const struct rp_clock_port *clock, struct rp_view node_id)
{
    *lag = (struct real_lag){
        .clock = *clock, .node_id = node_id, .born_unix_ns = clock->wall_unix_ns(clock->state)};
    rp_table_init(&lag->owed, alloc);
}

void real_lag_clear(struct real_lag *lag)
{
    size_t cursor = 0;
    for (void *owed; (owed = rp_table_next(&lag->owed, &cursor)) != NULL;) {
        rp_release(lag->owed.alloc, owed);
    }
    if (lag->owed.alloc != NULL) {
        rp_table_clear(&lag->owed);
    }
}
