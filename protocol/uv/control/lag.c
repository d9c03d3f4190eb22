#include "protocol/uv/control/lag.h"

#include "protocol/base/error.h"
#include "protocol/base/table.h"

const double REAL_LAG_BOUNDS_S[REAL_LAG_BOUND_COUNT] = {0.01, 0.025, 0.05, 0.1, 0.25, 0.5,
                                                        1,    2.5,   5,    10,  60,   600};

/* A version of a file that was registered while this process ran, and has not arrived yet. */
struct awaited_file {
    int64_t made_unix_ns;
    uint64_t version;
    size_t path_bytes;
    char path[];
};

struct real_lag {
    const struct rp_alloc *alloc;
    struct rp_clock_port clock;
    struct rp_observer observer;
    struct rp_view node_id; /* borrowed */
    int64_t born_unix_ns;
    struct rp_table owed; /* awaited files (struct awaited_file, owned), keyed by path */
    struct real_lag_metrics figures;
};

static void record_lag_sample(struct real_lag_metrics *figures, uint64_t lag_ns)
{
    figures->count += 1;
    figures->sum_ns += lag_ns;
    figures->last_ns = lag_ns;
    figures->worst_ns = lag_ns > figures->worst_ns ? lag_ns : figures->worst_ns;
    for (size_t row = 0; row < REAL_LAG_BOUND_COUNT; row += 1) {
        figures->counts[row] += (double)lag_ns <= REAL_LAG_BOUNDS_S[row] * (double)RP_NS_PER_S;
    }
}

static void stop_awaiting_file(struct real_lag *lag, struct rp_view path)
{
    rp_release(lag->alloc, rp_table_remove(&lag->owed, path));
}

/* Starts to measure the lag of a registered file. If memory is short, the file's arrival is later counted in
 * `refill_count` and gives no lag sample. */
static void start_awaiting_file(struct real_lag *lag, const struct rp_observation *seen)
{
    stop_awaiting_file(lag, seen->path);
    if (seen->stamp_unix_ns < lag->born_unix_ns || rp_view_equal(seen->peer_id, lag->node_id)) {
        return;
    }
    struct awaited_file *owed = rp_allocate(lag->alloc, sizeof *owed + seen->path.length_bytes);
    if (owed == NULL) {
        return;
    }
    owed->made_unix_ns = seen->stamp_unix_ns;
    owed->version = rp_table_hash(seen->sha256);
    owed->path_bytes = seen->path.length_bytes;
    memcpy(owed->path, seen->path.bytes, owed->path_bytes);
    if (rp_table_put(&lag->owed, rp_view_make(owed->path, owed->path_bytes), owed, NULL) != 0) {
        rp_release(lag->alloc, owed);
    }
}

static void record_copy_arrival(struct real_lag *lag, const struct rp_observation *seen)
{
    const struct awaited_file *owed = rp_table_get(&lag->owed, seen->path);
    if (owed == NULL) {
        lag->figures.refill_count += 1;
    } else if (owed->version == rp_table_hash(seen->sha256)) {
        int64_t now_unix_ns = lag->clock.wall_unix_ns(lag->clock.state);
        record_lag_sample(&lag->figures, now_unix_ns > owed->made_unix_ns
                                             ? (uint64_t)now_unix_ns - (uint64_t)owed->made_unix_ns
                                             : 0);
        stop_awaiting_file(lag, seen->path);
    }
}

static void on_node_observation(void *context, const struct rp_observation *seen)
{
    struct real_lag *lag = context;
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

int real_lag_new(const struct rp_alloc *alloc, const struct rp_clock_port *clock,
                 struct rp_view node_id, struct real_lag **lag_out)
{
    struct real_lag *lag = rp_allocate_zeroed(alloc, sizeof *lag);
    if (lag == NULL) {
        return RP_ERR_NOMEM;
    }
    lag->alloc = alloc;
    lag->clock = *clock;
    lag->observer = (struct rp_observer){lag, on_node_observation};
    lag->node_id = node_id;
    lag->born_unix_ns = clock->wall_unix_ns(clock->state);
    rp_table_init(&lag->owed, alloc);
    *lag_out = lag;
    return 0;
}

const struct rp_observer *real_lag_observer(const struct real_lag *lag)
{
    return &lag->observer;
}

const struct real_lag_metrics *real_lag_metrics(const struct real_lag *lag)
{
    return &lag->figures;
}

void real_lag_free(struct real_lag *lag)
{
    size_t cursor = 0;
    if (lag == NULL) {
        return;
    }
    for (void *owed; (owed = rp_table_next(&lag->owed, &cursor)) != NULL;) {
        rp_release(lag->alloc, owed);
    }
    rp_table_clear(&lag->owed);
    rp_release(lag->alloc, lag);
}
