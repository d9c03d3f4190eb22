/* Tests the order between our files in the Raft folder and libraft's log. A mock replaces libraft's disk backend, so
 * that the test decides when its writes complete and whether they fail. */
#include <sys/stat.h>

#include "protocol/raft/stored_log.h"
#include "protocol/uv/ports/random.h"
#include "protocol/uv/raft/raft_disk.h"
#include "sim/base/alloc.h"
#include "tests/lib/test.h"
#include "tests/protocol/uv/durability/raft_files.h"

#define SNAPSHOT_INDEX  10 /* the loaded log has only this snapshot */
#define WRITE_COUNT_MAX 8

/* ---- The mock backend ------------------------------------------------------------------------- */

/* An append or a snapshot. */
struct log_write {
    struct raft_io_append append, *backend_append;
    struct raft_io_snapshot_put put, *backend_put;
    uint64_t last_index; /* the log is durable up to here once the write completes */
    bool is_stored, is_acknowledged;
};

static struct {
    struct log_write writes[WRITE_COUNT_MAX];
    int write_count;
    uint64_t last_index, durable_index;
    size_t entry_count; /* in the loaded log */
    uint64_t term_or_vote;
    uint64_t claimed_index; /* the highest value of `synced` that a power loss could leave */
    unsigned failing_steps; /* bit N makes the Nth call or completion from now on fail */
    bool has_failed;        /* the last step failed */
} backend;

static uv_loop_t loop;
static struct real_raft_disk disk;
static struct raft_io real_backend;
static struct fault injected;
static int failure_status = RAFT_IOERR;

static int next_status(void)
{
    backend.has_failed = (backend.failing_steps & 1) != 0;
    backend.failing_steps >>= 1;
    return backend.has_failed ? failure_status : 0;
}

/* If `synced` were ahead of the log after a power loss, the next start would refuse the folder. */
static void check_synced_is_not_ahead(void)
{
    const uint64_t index = read_synced_index();
    if (index > backend.claimed_index || monitor_crash_states(SYNCED) == CRASH_CURRENT) {
        backend.claimed_index = index;
    }
    EXPECT(backend.claimed_index <= backend.durable_index);
}

static void lower_to(uint64_t *index, uint64_t index_max)
{
    *index = *index < index_max ? *index : index_max;
}

static void drop_entries_after(uint64_t index)
{
    backend.last_index = index;
    lower_to(&backend.durable_index, index);
    for (int at = 0; at < backend.write_count; at += 1) {
        lower_to(&backend.writes[at].last_index, index);
    }
    check_synced_is_not_ahead();
}

static int mock_truncate(struct raft_io *io, raft_index index)
{
    (void)io;
    EXPECT(!disk.is_failed);
    drop_entries_after(index - 1);
    return next_status();
}

static int mock_append(struct raft_io *io, struct raft_io_append *request,
                       const struct raft_entry entries[], unsigned count, raft_io_append_cb done)
{
    struct log_write *write = &backend.writes[backend.write_count - 1];
    (void)io;
    (void)entries;
    EXPECT(!disk.is_failed);
    const int status = next_status();
    backend.last_index += count;
    write->last_index = backend.last_index;
    write->backend_append = status == 0 ? request : NULL;
    request->cb = done;
    return status;
}

static int mock_snapshot_put(struct raft_io *io, unsigned trailing,
                             struct raft_io_snapshot_put *request,
                             const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb done)
{
    struct log_write *write = &backend.writes[backend.write_count - 1];
    (void)io;
    EXPECT(!disk.is_failed);
    if (trailing == 0) {
        drop_entries_after(snapshot->index);
        write->last_index = snapshot->index;
    }
    const int status = next_status();
    write->backend_put = status == 0 ? request : NULL;
    request->cb = done;
    return status;
}

static void complete_oldest_write(int status)
{
    for (int at = 0; at < backend.write_count; at += 1) {
        struct log_write *write = &backend.writes[at];
        struct raft_io_append *append = write->backend_append;
        struct raft_io_snapshot_put *put = write->backend_put;
        if (append == NULL && put == NULL) {
            continue;
        }
        write->backend_append = NULL;
        write->backend_put = NULL;
        write->is_stored = status == 0;
        if (write->is_stored && write->last_index > backend.durable_index) {
            backend.durable_index = write->last_index;
        }
        if (append != NULL) {
            append->cb(append, status);
        } else {
            put->cb(put, status);
        }
        return;
    }
}

static int mock_load(struct raft_io *io, raft_term *term, raft_id *vote,
                     struct raft_snapshot **snapshot, raft_index *start_index,
                     struct raft_entry *entries[], size_t *count)
{
    (void)io;
    *term = *vote = 1;
    *snapshot = NULL;
    *count = backend.entry_count;
    *start_index = backend.last_index + 1 - *count;
    *entries = NULL;
    if (*start_index > 1) {
        *snapshot = raft_calloc(1, sizeof **snapshot);
        (*snapshot)->index = *start_index - 1;
        (*snapshot)->bufs = raft_calloc(1, sizeof(struct raft_buffer));
        (*snapshot)->n_bufs = 1;
    }
    if (*count > 0) {
        *entries = raft_calloc(*count, sizeof **entries);
    }
    return 0;
}

static int mock_set_term_or_vote(struct raft_io *io, unsigned long long value)
{
    (void)io;
    const int status = next_status();
    backend.term_or_vote = status == 0 ? value : backend.term_or_vote;
    return status;
}

static int mock_init(struct raft_io *io, raft_id id, const char *address)
{
    (void)io;
    (void)id;
    (void)address;
    return next_status();
}

static int mock_bootstrap(struct raft_io *io, const struct raft_configuration *configuration)
{
    (void)io;
    (void)configuration;
    return next_status();
}

static void mock_close(struct raft_io *io, raft_io_close_cb done)
{
    complete_oldest_write(RAFT_CANCELED);
    done(io);
}

/* ---- Fixture ---------------------------------------------------------------------------------- */

static void on_closed(void *context)
{
    (void)context;
}

static void open_disk(void)
{
    ck_assert_int_eq(
        real_raft_disk_open(&disk, sim_libc_alloc(), &loop, RAFT_FOLDER, real_random_port()), 0);
    disk.closed = on_closed;
    real_backend = disk.library;
    disk.library = (struct raft_io){.init = mock_init,
                                    .close = mock_close,
                                    .load = mock_load,
                                    .bootstrap = mock_bootstrap,
                                    .set_term = mock_set_term_or_vote,
                                    .set_vote = mock_set_term_or_vote,
                                    .append = mock_append,
                                    .truncate = mock_truncate,
                                    .snapshot_put = mock_snapshot_put};
}

static void close_disk(void)
{
    monitor_stop_faults();
    if (disk.is_failed) {
        monitor_error_reported();
    }
    disk.io.close(&disk.io, NULL);
    ck_assert_int_eq(uv_run(&loop, UV_RUN_DEFAULT), 0);
    real_raft_disk_clear(&disk);
}

static void begin(bool is_full)
{
    memset(&backend, 0, sizeof backend);
    backend.last_index = backend.durable_index = SNAPSHOT_INDEX;
    monitor_begin((struct monitor_options){
        .not_final = {"*"}, .after_change = check_synced_is_not_ahead, .is_full = is_full});
    monitor_create_file(SYNCED, "00000000000000000008\n");
    ck_assert_int_eq(uv_loop_init(&loop), 0);
    open_disk();
}

static void end(void)
{
    close_disk();
    ck_assert_int_eq(uv_loop_close(&loop), 0);
    monitor_end();
}

static bool load(void)
{
    struct rp_stored_log log = {0};
    raft_term term;
    raft_id vote;
    const int status = disk.io.load(&disk.io, &term, &vote, &log.snapshot, &log.start_index,
                                    &log.entries, &log.count);
    rp_stored_log_clear(&log);
    EXPECT(disk.is_failed == (status != 0));
    return status == 0;
}

/* ---- Writing the log -------------------------------------------------------------------------- */

static void on_result(struct log_write *write, int status)
{
    write->is_acknowledged = status == 0;
    if (write->is_acknowledged) {
        EXPECT(write->is_stored && !disk.is_failed);
        EXPECT(read_synced_index() >= write->last_index || has_run_out_of_space(injected));
    } else {
        EXPECT(disk.is_closing); /* raft_disk.h: libraft never sees a failed write */
    }
}

static void on_appended(struct raft_io_append *request, int status)
{
    on_result(request->data, status);
}

static void on_snapshot_put(struct raft_io_snapshot_put *request, int status)
{
    on_result(request->data, status);
}

static void append(unsigned count)
{
    static char command[] = "command";
    const struct raft_entry entry = {.term = 1, .type = RAFT_COMMAND, .buf = {command, 7}};
    const struct raft_entry entries[] = {entry, entry, entry};
    struct log_write *write = &backend.writes[backend.write_count++];
    write->append.data = write;
    EXPECT(disk.io.append(&disk.io, &write->append, entries, count, on_appended) == 0);
}

static void put_snapshot(unsigned index, unsigned trailing)
{
    const struct raft_snapshot snapshot = {.index = index};
    struct log_write *write = &backend.writes[backend.write_count++];
    write->put.data = write;
    EXPECT(disk.io.snapshot_put(&disk.io, trailing, &write->put, &snapshot, on_snapshot_put) == 0);
}

static void take_snapshot(unsigned index)
{
    put_snapshot(index, 100);
}

static void install_snapshot(unsigned index)
{
    put_snapshot(index, 0);
}

static void truncate_from(unsigned index)
{
    EXPECT(disk.io.truncate(&disk.io, index) == 0);
    EXPECT(disk.is_failed || backend.last_index < index);
}

static void complete(unsigned count)
{
    for (unsigned at = 0; at < count; at += 1) {
        complete_oldest_write(next_status());
        EXPECT(disk.is_failed || !backend.has_failed);
    }
}

static const struct step {
    void (*run)(unsigned argument);
    unsigned argument;
} HISTORIES[][8] = {
    {{append, 1}, {append, 3}, {complete, 2}, {truncate_from, 12}, {append, 1}, {complete, 1}},
    {{append, 3}, {complete, 1}, {truncate_from, 13}, {truncate_from, 12}, {truncate_from, 12}},
    /* Entries are replaced while they are being written. */
    {{append, 2}, {append, 2}, {truncate_from, 12}, {append, 1}, {complete, 3}},
    {{append, 3}, {complete, 1}, {take_snapshot, 12}, {append, 1}, {complete, 2}},
    /* The leader's snapshot replaces a longer log. */
    {{append, 3}, {complete, 1}, {append, 1}, {install_snapshot, 12}, {append, 1}, {complete, 3}},
    /* A snapshot is far ahead of the log, as with --force-new-cluster. */
    {{install_snapshot, 1000}, {complete, 1}, {append, 2}, {complete, 1}},
};
static const struct step *history;

static void run_history(struct fault fault, unsigned failing_steps, bool is_full)
{
    begin(is_full);
    ck_assert(load());
    injected = fault;
    monitor_inject(fault);
    backend.failing_steps = failing_steps;
    for (const struct step *step = history; step->run != NULL; step += 1) {
        step->run(step->argument);
        EXPECT(disk.is_failed || !backend.has_failed);
        EXPECT(disk.is_failed || has_run_out_of_space(fault) ||
               read_synced_index() == backend.durable_index);
    }
    EXPECT(!disk.is_failed || failing_steps != 0 || monitor_hit()->kind != 0);
    for (int at = 0; at < backend.write_count; at += 1) {
        EXPECT(disk.is_failed || backend.writes[at].is_acknowledged);
    }
    /* Closing the disk must not acknowledge these writes. */
    append(1);
    append(1);
    take_snapshot(SNAPSHOT_INDEX);
    end();
}

static void run_history_with_fault(struct fault fault)
{
    run_history(fault, 0, fault.error == ENOSPC);
}

TEST(synced_index_follows_the_durable_log, .end = ROWS(HISTORIES))
{
    history = HISTORIES[_i];
    for (int index = 0; index < FAULT_COUNT; index += 1) {
        monitor_fail_each_call(FAULTS[index], run_history_with_fault);
    }
}

TEST(nothing_is_acknowledged_after_a_failed_write, .end = ROWS(HISTORIES))
{
    history = HISTORIES[_i];
    for (int step = 0; step < WRITE_COUNT_MAX; step += 1) {
        failure_status = RAFT_IOERR;
        run_history((struct fault){0}, 1u << step, false);
        failure_status = RAFT_NOSPACE;
        run_history((struct fault){0}, 1u << step, true);
    }
}

/* Only a full volume justifies a second attempt. */
TEST(term_and_vote_are_stored_or_the_disk_fails, .end = 16)
{
    const bool is_full = (_i & 4) != 0, is_vote = (_i & 8) != 0;
    const unsigned failing_steps = (unsigned)_i & 3;
    const bool must_fail = failing_steps == 3 || (failing_steps == 1 && !is_full);
    begin(is_full);
    backend.failing_steps = failing_steps;
    const int status = is_vote ? disk.io.set_vote(&disk.io, 5) : disk.io.set_term(&disk.io, 5);
    ck_assert_int_eq(status != 0, must_fail);
    ck_assert_int_eq(disk.is_failed, must_fail);
    ck_assert(must_fail || backend.term_or_vote == 5);
    backend.failing_steps = 0;
    ck_assert_int_eq(disk.io.set_term(&disk.io, 6) != 0, must_fail);
    ck_assert_int_eq(disk.io.set_vote(&disk.io, disk.folder.raft_id) != 0, must_fail);
    ck_assert(must_fail || backend.term_or_vote == disk.folder.raft_id);
    end();
}

/* ---- Starting --------------------------------------------------------------------------------- */

static const char *const OLD_SEGMENTS[] = {RAFT_FOLDER "/0000000000000001-0000000000000004",
                                           RAFT_FOLDER "/0000000000000005-0000000000000009"};
static const char *const KEPT_FILES[] = {RAFT_FOLDER "/0000000000000009-0000000000000010",
                                         RAFT_FOLDER "/snapshot-1-10-7", RAFT_FOLDER "/open-1"};

static void create_log_files(void)
{
    for (int index = 0; index < ROWS(OLD_SEGMENTS); index += 1) {
        monitor_create_file(OLD_SEGMENTS[index], "entries");
    }
    for (int index = 0; index < ROWS(KEPT_FILES); index += 1) {
        monitor_create_file(KEPT_FILES[index], "entries");
        monitor_guard(KEPT_FILES[index], CRASH_CURRENT);
    }
}

static void load_with_old_segments(struct fault fault)
{
    begin(false);
    create_log_files();
    monitor_inject(fault);
    if (!load()) {
        close_disk();
        open_disk();
        EXPECT(load());
    }
    EXPECT(read_synced_index() == SNAPSHOT_INDEX || has_run_out_of_space(fault));
    for (int index = 0; index < ROWS(OLD_SEGMENTS); index += 1) {
        monitor_expect(OLD_SEGMENTS[index], CRASH_ABSENT);
    }
    end();
}

TEST(replaced_segments_are_durably_removed)
{
    for (int index = 0; index < FAULT_COUNT; index += 1) {
        monitor_fail_each_call(FAULTS[index], load_with_old_segments);
    }
}

static const struct {
    uint64_t last_index;
    size_t entry_count;
} SHORT_LOGS[] = {{0, 0}, {7, 0}, {7, 2}, {7, 7}};

TEST(log_that_lacks_durable_entries_is_refused_and_kept, .end = 2 * ROWS(SHORT_LOGS))
{
    begin(_i % 2 == 1);
    create_log_files();
    monitor_guard(OLD_SEGMENTS[0], CRASH_CURRENT);
    monitor_guard(SYNCED, CRASH_CURRENT);
    backend.last_index = SHORT_LOGS[_i / 2].last_index;
    backend.entry_count = SHORT_LOGS[_i / 2].entry_count;
    ck_assert_int_eq(disk.io.init(&disk.io, 1, ""), 0);
    ck_assert(!load());
    end();
}

TEST(synced_is_emptied_only_to_start_on_a_full_volume, .end = 2)
{
    const bool is_full = _i == 1;
    begin(is_full);
    backend.failing_steps = 1;
    ck_assert_int_eq(disk.io.init(&disk.io, 1, "") == 0, is_full);
    ck_assert_uint_eq(read_synced_index(), is_full ? 0 : 8);
    monitor_expect(SYNCED, CRASH_CURRENT);
    ck_assert_int_ne(real_raft_folder_check_last_index(&disk.folder, 7), 0);
    ck_assert_int_eq(real_raft_folder_check_last_index(&disk.folder, 8), 0);
    ck_assert_uint_eq(read_synced_index(), 8);
    end();
}

TEST(failed_bootstrap_fails_the_disk)
{
    begin(false);
    backend.failing_steps = 1;
    ck_assert_int_ne(disk.io.bootstrap(&disk.io, NULL), 0);
    ck_assert(disk.is_failed);
    end();
}

TEST(segments_are_kept_while_the_log_has_entries)
{
    begin(false);
    create_log_files();
    monitor_guard(OLD_SEGMENTS[0], CRASH_CURRENT);
    backend.entry_count = 1;
    ck_assert(load());
    ck_assert_uint_eq(read_synced_index(), SNAPSHOT_INDEX);
    end();
}

/* By default, libraft would set the segment aside and continue without its entries. */
TEST(real_backend_refuses_and_keeps_a_damaged_segment)
{
    begin(false);
    disk.library = real_backend;
    monitor_create_file(OLD_SEGMENTS[0], "this is not a segment of a log");
    ck_assert_int_eq(disk.io.init(&disk.io, 1, ""), 0);
    ck_assert(!load());
    monitor_expect(OLD_SEGMENTS[0], CRASH_CURRENT);
    end();
}

TEST(closed_disk_reserves_space_for_the_next_start)
{
    struct stat found;
    begin(false);
    close_disk();
    ck_assert_int_eq(stat(RAFT_FOLDER "/reserve", &found), 0);
    ck_assert_int_gt(found.st_size, 2 * REAL_RAFT_SEGMENT_BYTES);
    open_disk();
    end();
}
