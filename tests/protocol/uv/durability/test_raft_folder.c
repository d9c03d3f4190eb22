/* Opens a Raft folder in each of its states while each system call fails in turn. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>

#include "protocol/uv/ports/random.h"
#include "protocol/uv/raft/raft_folder.h"
#include "tests/lib/test.h"
#include "tests/protocol/uv/durability/raft_files.h"

#define OLD_ID      0xabu
#define OLD_SESSION UINT64_C(9000000000000000) /* ahead of the wall clock */
#define OLD_ID_LINE "raft_id 00000000000000ab\n"
#define OLD_MEMBER  OLD_ID_LINE "session 9000000000000000\n"

static const char *const METADATA[] = {RAFT_FOLDER "/metadata1", RAFT_FOLDER "/metadata2"};

static const struct folder_state {
    const char *log_file;
    uint64_t synced_index;
    bool is_new, is_full, keeps_id;
} STATES[] = {
    {.is_new = true},
    {.is_new = true, .is_full = true},
    {.keeps_id = false},
    {.is_full = true, .keeps_id = true},
    {.synced_index = 7, .keeps_id = true},
    {RAFT_FOLDER "/open-1", .keeps_id = true},
    {RAFT_FOLDER "/snapshot-1-9-7", .keeps_id = true},
    {RAFT_FOLDER "/0000000000000001-0000000000000007", .keeps_id = true},
    {RAFT_FOLDER "/open-1", .synced_index = 7, .is_full = true, .keeps_id = true},
};
static const struct folder_state *state;

static bool has_old_id(void)
{
    char text[sizeof OLD_ID_LINE];
    return monitor_read_file(MEMBER, text, sizeof text) > 0 && strcmp(text, OLD_ID_LINE) == 0;
}

static void check_new_id_has_no_old_vote(void)
{
    for (int index = 0; index < ROWS(METADATA) && !has_old_id(); index += 1) {
        monitor_expect(METADATA[index], CRASH_ABSENT | CRASH_OLDER);
    }
}

static void create_used_folder(void)
{
    char text[32];
    (void)snprintf(text, sizeof text, "%020" PRIu64 "\n", state->synced_index);
    monitor_create_file(SYNCED, text);
    monitor_guard(SYNCED, CRASH_COMPLETE);
    monitor_create_file(MEMBER, OLD_MEMBER);
    monitor_guard(MEMBER, CRASH_COMPLETE);
    for (int index = 0; index < ROWS(METADATA); index += 1) {
        monitor_create_file(METADATA[index], "term and vote");
        monitor_guard(METADATA[index], state->keeps_id ? CRASH_CURRENT : CRASH_ANY);
    }
    if (state->log_file != NULL) {
        monitor_create_file(state->log_file, "entries");
        monitor_guard(state->log_file, CRASH_CURRENT);
    }
}

static void expect_durable_member(const struct real_raft_folder *folder)
{
    char expected[80], stored[80];
    (void)snprintf(expected, sizeof expected, "raft_id %016" PRIx64 "\nsession %" PRIu64 "\n",
                   folder->raft_id, folder->session);
    EXPECT(monitor_read_file(MEMBER, stored, sizeof stored) > 0 && strcmp(stored, expected) == 0);
    monitor_expect(MEMBER, CRASH_CURRENT);
}

/* Returns false if the folder could not be opened. */
static bool open_and_check(struct fault fault)
{
    struct real_raft_folder folder;
    if (real_raft_folder_open(&folder, RAFT_FOLDER, real_random_port()) != 0) {
        monitor_error_reported();
        return false;
    }
    EXPECT(folder.synced_index == state->synced_index);
    EXPECT(folder.raft_id == OLD_ID || !state->keeps_id);
    EXPECT(folder.session > OLD_SESSION || state->is_new);
    char text[32];
    EXPECT(monitor_read_file(SYNCED, text, sizeof text) > 0 || has_run_out_of_space(fault));
    monitor_expect(SYNCED, CRASH_COMPLETE | CRASH_TORN);
    if (folder.raft_id == OLD_ID && has_run_out_of_space(fault)) {
        /* behaviour.md 18: a member starts on a full volume, even if it cannot store its session number. */
        EXPECT(has_old_id());
        monitor_error_reported();
    } else {
        expect_durable_member(&folder);
    }
    for (int index = 0; index < ROWS(METADATA); index += 1) {
        monitor_expect(METADATA[index], folder.raft_id == OLD_ID ? CRASH_CURRENT : CRASH_ABSENT);
    }
    real_raft_folder_close(&folder);
    return true;
}

static void open_twice(struct fault fault)
{
    /* These files are overwritten in place, so guards state what is allowed for each. */
    monitor_begin((struct monitor_options){.not_final = {"*"},
                                           .after_change = check_new_id_has_no_old_vote,
                                           .is_full = state->is_full});
    monitor_guard(MEMBER, CRASH_COMPLETE | CRASH_ABSENT);
    if (!state->is_new) {
        create_used_folder();
    }
    monitor_inject(fault);
    const bool was_opened = open_and_check(fault);
    monitor_stop_faults();
    const struct fault_hit *hit = monitor_hit();
    if (hit->kind == CALL_CLOSE && fault.error == EIO && strstr(hit->path, "member") != NULL) {
        EXPECT(!was_opened);
    }
    if (hit->kind == CALL_WRITE && !fault.is_short && has_run_out_of_space(fault)) {
        EXPECT(was_opened || !state->keeps_id);
    }
    /* A short write leaves half an index in a new `synced`. The next start then refuses the empty folder. */
    const bool is_damaged = fault.is_short && strcmp(hit->path, SYNCED) == 0;
    EXPECT(open_and_check((struct fault){0}) == !is_damaged);
    monitor_end();
}

TEST(id_and_session_are_durable_before_they_are_used, .end = ROWS(STATES))
{
    state = &STATES[_i];
    for (int index = 0; index < FAULT_COUNT; index += 1) {
        monitor_fail_each_call(FAULTS[index], open_twice);
    }
}

static const struct {
    const char *member, *synced;
} DAMAGED[] = {{"", ""},
               {OLD_ID_LINE, ""},
               {NULL, ""},
               {OLD_MEMBER, "0000000"},
               {OLD_MEMBER, "0000000000?000000007\n"}};

TEST(damaged_file_is_refused, .end = ROWS(DAMAGED) * ROWS(METADATA))
{
    struct real_raft_folder folder;
    const int row = _i / ROWS(METADATA);
    monitor_begin((struct monitor_options){.not_final = {"*"}});
    monitor_create_file(METADATA[_i % ROWS(METADATA)], "term and vote");
    monitor_create_file(SYNCED, DAMAGED[row].synced);
    if (DAMAGED[row].member != NULL) {
        monitor_create_file(MEMBER, DAMAGED[row].member);
    }
    ck_assert_int_ne(real_raft_folder_open(&folder, RAFT_FOLDER, real_random_port()), 0);
    monitor_end();
}

TEST(reserve_is_released_at_the_next_start)
{
    struct real_raft_folder folder;
    struct stat found;
    monitor_begin((struct monitor_options){.not_final = {"*"}});
    for (int start = 0; start < 2; start += 1) {
        ck_assert_int_eq(real_raft_folder_open(&folder, RAFT_FOLDER, real_random_port()), 0);
        ck_assert(stat(RAFT_FOLDER "/reserve", &found) == 0 && found.st_size == 0);
        real_raft_folder_reserve_space(&folder, REAL_RAFT_SEGMENT_BYTES);
        ck_assert(stat(RAFT_FOLDER "/reserve", &found) == 0 &&
                  found.st_size == REAL_RAFT_SEGMENT_BYTES);
        real_raft_folder_close(&folder);
    }
    monitor_end();
}
