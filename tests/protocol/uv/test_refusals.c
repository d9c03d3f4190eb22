/* Tests protocol/uv/refusals.c, which logs refused requests and failed pulls with their causes. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/error.h"
#include "protocol/replication/fetch_client.h"
#include "protocol/replication/puller.h"
#include "protocol/uv/refusals.h"
#include "tests/lib/test.h"

#define NOW_S INT64_C(1700000000)

struct fixture {
    rp_time_ns now_ns;
    char line[512]; /* the last logged line */
    int line_count;
    struct real_failure_log refusals;
};

static rp_time_ns now_ns(void *state)
{
    return ((struct fixture *)state)->now_ns;
}

static int64_t wall_unix_ns(void *state)
{
    (void)state;
    return NOW_S * (int64_t)RP_NS_PER_S;
}

static void capture_log_line(void *state, enum rp_log_level level, struct rp_view text)
{
    struct fixture *fixture = state;
    (void)level;
    ck_assert_uint_lt(text.length_bytes, sizeof fixture->line);
    memcpy(fixture->line, text.bytes, text.length_bytes);
    fixture->line[text.length_bytes] = '\0';
    fixture->line_count += 1;
}

static void set_up_fixture(struct fixture *fixture)
{
    memset(fixture, 0, sizeof *fixture);
    fixture->now_ns = RP_NS_PER_S;
    fixture->refusals.clock =
        (struct rp_clock_port){.state = fixture, .now_ns = now_ns, .wall_unix_ns = wall_unix_ns};
    fixture->refusals.log = (struct rp_log_port){.state = fixture, .write = capture_log_line};
}

static void observe_refused_join(struct fixture *fixture, int error, int64_t stamp_unix_s)
{
    const struct rp_observation seen = {.kind = RP_SEE_REQUEST_REFUSED,
                                        .error = error,
                                        .code = rp_view_text("join"),
                                        .peer_id = rp_view_text("reader-1"),
                                        .lsn = (uint64_t)stamp_unix_s};
    real_failure_log_observe(&fixture->refusals, &seen);
}

static const struct {
    const char *name;
    int error;
    int64_t stamp_unix_s;
    const char *reason;
} REASONS[] = {
    {"ahead", RP_ERR_TIME, NOW_S + 302, "its clock is 302 s ahead of this one; the limit is 300 s"},
    {"behind", RP_ERR_TIME, NOW_S - 301, "its clock is 301 s behind this one; the limit is 300 s"},
    {"no time at all", RP_ERR_TIME, INT64_MIN,
     "its clock is 9223372038554775808 s behind this one; the limit is 300 s"},
    {"MAC", RP_ERR_AUTH, NOW_S,
     "its MAC is wrong or was used before (compare shared_secret and cluster_name)"},
};

TEST(a_refusal_is_told_with_its_reason, .end = ROWS(REASONS))
{
    struct fixture fixture;
    char expected[512];
    set_up_fixture(&fixture);
    observe_refused_join(&fixture, REASONS[_i].error, REASONS[_i].stamp_unix_s);
    (void)snprintf(expected, sizeof expected, "refused a request (join) from reader-1: %s",
                   REASONS[_i].reason);
    ck_assert_msg(strcmp(fixture.line, expected) == 0, "%s: %s", REASONS[_i].name, fixture.line);
}

/* A fetch of a missing file is refused too, but that is not an authentication failure. */
TEST(other_events_are_passed_over)
{
    struct fixture fixture;
    const struct rp_observation accepted = {.kind = RP_SEE_REQUEST_ACCEPTED};
    set_up_fixture(&fixture);
    observe_refused_join(&fixture, 0, NOW_S);
    real_failure_log_observe(&fixture.refusals, &accepted);
    ck_assert_int_eq(fixture.line_count, 0);
}

struct pull_event {
    enum rp_observation_kind kind;
    int error;
    const char *code;
    uint64_t value;
};

static void observe_pull_event(struct fixture *fixture, const char *path, const char *peer,
                               struct pull_event event)
{
    const struct rp_observation seen = {.kind = event.kind,
                                        .error = event.error,
                                        .path = rp_view_text(path),
                                        .peer_id = rp_view_text(peer),
                                        .code = rp_view_text(event.code),
                                        .value = event.value,
                                        .value2 = event.kind == RP_SEE_PULL_END ? 3 : 0};
    real_failure_log_observe(&fixture->refusals, &seen);
}

static const struct pull_event GIVEN_UP = {RP_SEE_PULL_END, 0, "", RP_PULL_FAILED};
static const struct pull_event PULLED = {RP_SEE_PULL_END, 0, "", RP_PULL_PULLED};

static const struct {
    struct pull_event event;
    const char *cause;
} CAUSES[] = {
    {{RP_SEE_FETCH_END, RP_ERR_REFUSED, "dial", RP_FETCH_FAILED}, "w: connection refused"},
    {{RP_SEE_ACK, 0, "not_found", 0}, "w: does not have the file"},
    {{RP_SEE_FETCH_END, RP_ERR_NO_SPACE, "sink", RP_FETCH_FAILED}, "local disk: no space left"},
    {{RP_SEE_FETCH_END, 0, "checksum_mismatch", RP_FETCH_CHECKSUM_MISMATCH},
     "w: sent a damaged copy (checksum mismatch)"},
    {{RP_SEE_FETCH_END, 0, "cancelled", RP_FETCH_CANCELLED}, "w: timed out"},
    {{RP_SEE_PUBLISHED, RP_ERR_IO, "", 0}, "local disk: input/output error"},
    {{RP_SEE_PUBLISHED, RP_ERR_INVALID, "", 0},
     "local disk: a symbolic link, file or folder is in the way"},
    {{RP_SEE_ATTEMPT_BEGIN, 0, "", 3}, "no peer is reachable, or the file is in use here"},
};

TEST(a_failed_pull_names_its_cause, .end = ROWS(CAUSES))
{
    struct fixture fixture;
    char expected[512];
    set_up_fixture(&fixture);
    observe_pull_event(&fixture, "a", "w", CAUSES[_i].event);
    observe_pull_event(&fixture, "a", "", GIVEN_UP);
    (void)snprintf(expected, sizeof expected, "gave up fetching a after 3 attempts: %s",
                   CAUSES[_i].cause);
    ck_assert_str_eq(fixture.line, expected);
}

/* Failure causes are kept per file and peer, because pulls run concurrently, ask several peers
 * several times, and are repeated later. */
TEST(causes_are_kept_by_file_and_peer)
{
    struct fixture fixture;
    set_up_fixture(&fixture);
    for (int attempt = 0; attempt < 3; attempt += 1) {
        observe_pull_event(&fixture, "a", "w", CAUSES[0].event);
        observe_pull_event(&fixture, "b", "w", CAUSES[2].event);
        observe_pull_event(&fixture, "a", "r", CAUSES[1].event);
    }
    observe_pull_event(&fixture, "b", "", PULLED);
    observe_pull_event(&fixture, "a", "", GIVEN_UP);
    ck_assert_int_eq(fixture.line_count, 1);
    ck_assert_str_eq(
        fixture.line,
        "gave up fetching a after 3 attempts: w: connection refused; r: does not have the file");
    observe_pull_event(&fixture, "a", "r", CAUSES[1].event);
    observe_pull_event(&fixture, "a", "", GIVEN_UP);
    ck_assert_str_eq(fixture.line,
                     "gave up fetching a after 3 attempts: r: does not have the file");
}

TEST(damage_and_repair_are_logged_once)
{
    const struct pull_event missing = {RP_SEE_ABSENT, 0, "", 0},
                            damaged = {RP_SEE_ABSENT, 0, "", 1};
    struct fixture fixture;
    set_up_fixture(&fixture);
    observe_pull_event(&fixture, "b", "", missing);
    observe_pull_event(&fixture, "a", "", damaged);
    observe_pull_event(&fixture, "a", "", damaged);
    ck_assert_ptr_nonnull(strstr(fixture.line, "copy of a is damaged"));
    observe_pull_event(&fixture, "a", "", PULLED);
    observe_pull_event(&fixture, "a", "", PULLED);
    observe_pull_event(&fixture, "b", "", PULLED);
    ck_assert_str_eq(fixture.line, "repaired the damaged copy of a from a peer");
    ck_assert_int_eq(fixture.line_count, 2);
}
