/* Tests how the fuzzer judges a peer that dies, hangs or is slow (sim/tools/peer/fuzz/server.lua), on virtual time. */
#include <errno.h>
#include <stdio.h>

#include "sim/base/json_value.h"
#include "sim/tools/peer/host.h"
#include "tests/lib/test.h"

#define NOW_UNIX_S    1800000000
#define HEARTBEAT_ACK "{\"node_id\":\"mock\",\"timestamp\":\"2027-01-15T08:00:00Z\"}"
#define SECOND        RP_NS_PER_S

/* A peer without files. It misbehaves when it receives the path "a/trigger". */
static const struct behaviour {
    const char *name;
    rp_time_ns freeze_ns; /* after the first trigger it answers nothing for this long */
    rp_time_ns delay_ns;  /* after the first trigger each answer takes this long */
    rp_time_ns down_ns;   /* after each trigger it refuses connections for this long */
    const char *code;     /* after the first trigger it refuses all fetches with this code */
    int wrong_count;      /* it closes on this many triggers */
    int dial_error;       /* the errno of a refused connection, if not ECONNREFUSED */
    bool ignores_trigger; /* it never answers the trigger */

    bool is_reproduced; /* this member and those below are the expected result */
    bool is_incomplete;
    int unconfirmed_count;
    const char *kind; /* NULL for no finding */
} BEHAVIOURS[] = {
    {.name = "correct"},
    {"one request hangs", .ignores_trigger = true, .kind = "hang", .is_reproduced = true},
    {"frozen for 25 s", .freeze_ns = 25 * SECOND, .unconfirmed_count = 1},
    {"slow host", .ignores_trigger = true, .delay_ns = SECOND, .unconfirmed_count = 1},
    {"frozen for good", .freeze_ns = 3600 * SECOND, .kind = "hang", .is_reproduced = true},
    {"dead", .down_ns = 3600 * SECOND, .kind = "died", .is_reproduced = true},
    {"restarted", .down_ns = SECOND, .kind = "died", .is_reproduced = true},
    {"wrong twice", .wrong_count = 2, .kind = "differs", .is_reproduced = true},
    {"wrong once", .wrong_count = 1, .unconfirmed_count = 1},
    {"out of descriptors", .code = "backend", .kind = "differs", .is_reproduced = true},
    {"nonce memory full", .code = "auth", .is_incomplete = true},
    {"no local port", .down_ns = 3600 * SECOND, .dial_error = EADDRNOTAVAIL, .is_incomplete = true},
};

struct mock {
    const struct behaviour *behaviour;
    const char *trigger;
    rp_time_ns now_ns, frozen_until_ns, down_until_ns;
    int trigger_count;
    char answer[256]; /* the type and the JSON; empty to close */
    bool is_silent;
};

static int dial(void *state)
{
    const struct mock *mock = state;
    errno = mock->behaviour->dial_error != 0 ? mock->behaviour->dial_error : ECONNREFUSED;
    return mock->now_ns < mock->down_until_ns ? -1 : 1;
}

static void hang_up(void *state, int connection)
{
    (void)state;
    (void)connection;
}

static bool take_request(void *state, int connection, struct rp_view bytes)
{
    struct mock *mock = state;
    const struct behaviour *behaviour = mock->behaviour;
    char json[1024];
    (void)connection;
    (void)snprintf(json, sizeof json, "%.*s", (int)bytes.length_bytes - 5, bytes.bytes + 5);
    const bool is_trigger = strstr(json, mock->trigger) != NULL;
    if (is_trigger) {
        mock->trigger_count++;
        mock->down_until_ns = mock->now_ns + behaviour->down_ns;
        mock->frozen_until_ns =
            mock->now_ns + (mock->trigger_count == 1 ? behaviour->freeze_ns : 0);
    }
    mock->is_silent = is_trigger && behaviour->ignores_trigger;
    if (is_trigger && (behaviour->down_ns > 0 || mock->trigger_count <= behaviour->wrong_count)) {
        mock->answer[0] = '\0';
    } else if (bytes.bytes[4] == 0x04) {
        (void)snprintf(mock->answer, sizeof mock->answer, "\x05" HEARTBEAT_ACK);
    } else {
        (void)snprintf(
            mock->answer, sizeof mock->answer, "\x21{\"status\":\"error\",\"code\":\"%s\"}",
            mock->trigger_count > 0 && behaviour->code != NULL ? behaviour->code : "manifest");
    }
    return true;
}

static enum peer_received give_answer(void *state, int connection, rp_time_ns patience_ns,
                                      uint8_t *room, size_t room_bytes, size_t *length_out)
{
    struct mock *mock = state;
    const size_t length = strlen(mock->answer);
    (void)connection;
    *length_out = 0;
    if (mock->is_silent || mock->now_ns < mock->frozen_until_ns) {
        mock->now_ns += patience_ns;
        return PEER_SILENT;
    }
    if (length == 0) {
        return PEER_ENDED;
    }
    mock->now_ns += mock->trigger_count > 0 ? mock->behaviour->delay_ns : 0;
    *length_out = (size_t)snprintf((char *)room, room_bytes, "%c%c%c%c%s", 0, 0, 0, (int)length,
                                   mock->answer);
    mock->answer[0] = '\0';
    return PEER_RECEIVED;
}

static void advance_time(void *state, rp_time_ns span_ns)
{
    ((struct mock *)state)->now_ns += span_ns;
}

static rp_time_ns now_ns(void *state)
{
    return ((struct mock *)state)->now_ns;
}

static int64_t wall_unix_s(void *state)
{
    (void)state;
    return NOW_UNIX_S;
}

static void fill_zeros(void *state, enum rp_random_purpose purpose, uint8_t *bytes,
                       size_t length_bytes)
{
    (void)state;
    (void)purpose;
    memset(bytes, 0, length_bytes);
}

static char warning[256];

static bool __attribute__((format(printf, 1, 2))) keep_warning(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(warning, sizeof warning, format, arguments);
    va_end(arguments);
    return false;
}

/* Replays one fetch of the trigger, and checks the status. Returns the report, which the caller releases. */
static json_t *fuzz_mock(struct mock *mock, enum rp_release release, const char *file,
                         bool is_incomplete)
{
    const struct peer_port port = {mock,         dial,        hang_up,
                                   take_request, give_answer, advance_time,
                                   now_ns,       wall_unix_s, {NULL, fill_zeros},
                                   dial,         NULL};
    const struct peer_spec spec = {.ports = &port,
                                   .release = release,
                                   .secret = rp_view_text("secret"),
                                   .cluster = rp_view_text("cluster"),
                                   .warn = keep_warning};
    struct sim_builder error = {0};
    json_t *options = json_pack("{si s{ss?} sb s[{ss sb s[ss]}]}", "seed", 1, "file", "path", file,
                                "is_replay", true, "replays", "file", "case.json", "needs_file",
                                false, "steps", "fetch", "set path a/trigger");
    json_t *result = peer_run(&spec, "fuzz.server", "run", options, &error);
    ck_assert_msg(result != NULL, "%s", error.bytes);
    json_t *report = json_incref(json_object_get(result, "report"));
    const char *ended = sim_json_get_count(report, "unconfirmed") > 0 ? "undecided" : "ok";
    ck_assert_str_eq(sim_json_get_text(result, "status"), is_incomplete ? "incomplete" : ended);
    json_decref(result);
    json_decref(options);
    return report;
}

TEST(only_a_broken_peer_is_a_finding, .end = ROWS(BEHAVIOURS))
{
    const struct behaviour *row = &BEHAVIOURS[_i];
    struct mock mock = {.behaviour = row, .trigger = "a/trigger"};
    json_t *report = fuzz_mock(&mock, RP_RELEASE_CURRENT, NULL, row->is_incomplete);
    const json_t *finding = json_array_get(json_object_get(report, "findings"), 0);
    ck_assert_msg(strcmp(sim_json_get_text(finding, "kind"), row->kind != NULL ? row->kind : "") ==
                      0,
                  "%s: observed %s", row->name, sim_json_get_text(finding, "observed"));
    ck_assert_int_eq(json_is_true(json_object_get(finding, "reproduced")), row->is_reproduced);
    ck_assert_int_eq((int)sim_json_get_count(report, "unconfirmed"), row->unconfirmed_count);
    json_decref(report);
}

/* behaviour.md 5.1: the first fetch of a file can end a node of `phase2`. In `current` that would be a bug. */
TEST(a_known_crash_is_no_finding_and_is_not_repeated, .end = 2)
{
    const struct behaviour dies = {.down_ns = 3600 * SECOND};
    const bool is_known = _i == 0;
    struct mock mock = {.behaviour = &dies, .trigger = "db/a.parquet"};
    json_t *report =
        fuzz_mock(&mock, is_known ? RP_RELEASE_PHASE2 : RP_RELEASE_CURRENT, mock.trigger, is_known);
    ck_assert_uint_eq(json_array_size(json_object_get(report, "findings")), is_known ? 0 : 1);
    ck_assert(!is_known || strstr(warning, "known defect") != NULL);
    ck_assert_int_eq(mock.trigger_count, 1);
    json_decref(report);
}
