/* Tests protocol/uv/ports/log.c, which writes JSON log lines without blocking. */
#include <fcntl.h>
#include <jansson.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/log.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

struct fixture {
    struct test_alloc test;
    uv_loop_t loop;
    int ends[2]; /* a pipe; the test reads from ends[0] */
    struct real_log *log;
    struct rp_log_port port;
    char text[2 * REAL_LOG_WAITING_BYTES_MAX]; /* all bytes read from the pipe */
    size_t length;
};

static void set_up_fixture(struct fixture *fixture)
{
    memset(fixture, 0, sizeof *fixture);
    test_alloc_init(&fixture->test);
    (void)signal(SIGPIPE, SIG_IGN);
    ck_assert_int_eq(uv_loop_init(&fixture->loop), 0);
    ck_assert_int_eq(pipe(fixture->ends), 0);
    ck_assert_int_eq(fcntl(fixture->ends[0], F_SETFL, O_NONBLOCK), 0);
    struct real_log_spec spec = {fixture->ends[1], rp_view_text("reader-1"), RP_LOG_INFO};
    ck_assert_int_eq(real_log_new(&fixture->test.alloc, &fixture->loop, &spec, &fixture->log), 0);
    fixture->port = real_log_port(fixture->log);
}

static void tear_down_fixture(struct fixture *fixture)
{
    real_log_close(fixture->log);
    ck_assert_int_eq(uv_run(&fixture->loop, UV_RUN_DEFAULT), 0);
    ck_assert_int_eq(uv_loop_close(&fixture->loop), 0);
    ck_assert_uint_eq(fixture->test.live_count, 0);
    (void)close(fixture->ends[1]);
}

static void drain_log_pipe(struct fixture *fixture)
{
    ssize_t got;
    do {
        got = read(fixture->ends[0], fixture->text + fixture->length,
                   sizeof fixture->text - fixture->length);
        fixture->length += got > 0 ? (size_t)got : 0;
    } while (got > 0);
}

/* Returns the next line as JSON, or NULL at the end. */
static json_t *parse_next_log_line(struct fixture *fixture, size_t *at)
{
    const char *begin = fixture->text + *at;
    const char *stop = memchr(begin, '\n', fixture->length - *at);
    if (stop == NULL) {
        return NULL;
    }
    json_t *line = json_loadb(begin, (size_t)(stop - begin), 0, NULL);
    ck_assert_ptr_nonnull(line);
    *at += (size_t)(stop - begin) + 1;
    return line;
}

static const char *json_member_text(json_t *line, const char *key)
{
    return json_string_value(json_object_get(line, key));
}

static void write_line(struct fixture *fixture, enum rp_log_level level, const char *text)
{
    fixture->port.write(fixture->port.state, level, rp_view_text(text));
}

/* The runner of GitHub Actions obeys "##[NAME]" anywhere in a line. */
TEST(a_line_has_no_workflow_command_and_keeps_its_text)
{
    struct fixture *fixture = malloc(sizeof *fixture);
    size_t at = 0;
    set_up_fixture(fixture);
    write_line(fixture, RP_LOG_WARN, "##[error]a \\###[group]b ##[");
    drain_log_pipe(fixture);
    ck_assert_ptr_null(strstr(fixture->text, "##["));
    json_t *line = parse_next_log_line(fixture, &at);
    ck_assert_str_eq(json_member_text(line, "text"), "##[error]a \\###[group]b ##[");
    json_decref(line);
    tear_down_fixture(fixture);
    free(fixture);
}

/* Each line is one JSON object with time, level and node, whatever the message contains. */
TEST(each_event_is_one_line_of_json)
{
    struct fixture *fixture = malloc(sizeof *fixture);
    size_t at = 0;
    set_up_fixture(fixture);
    write_line(fixture, RP_LOG_DEBUG, "below the level");
    write_line(fixture, RP_LOG_WARN, "a \"path\"\nwith \x01 and \xff bytes");
    write_line(fixture, RP_LOG_ERROR, "second");
    drain_log_pipe(fixture);
    json_t *line = parse_next_log_line(fixture, &at);
    ck_assert_str_eq(json_member_text(line, "level"), "warn");
    ck_assert_str_eq(json_member_text(line, "node"), "reader-1");
    ck_assert_str_eq(json_member_text(line, "text"),
                     "a \"path\"\nwith \x01 and \xef\xbf\xbd bytes");
    ck_assert_str_eq(json_member_text(line, "time") + strlen(json_member_text(line, "time")) - 1,
                     "Z");
    json_decref(line);
    line = parse_next_log_line(fixture, &at);
    ck_assert_str_eq(json_member_text(line, "level"), "error");
    json_decref(line);
    ck_assert_uint_eq(at, fixture->length);
    tear_down_fixture(fixture);
    free(fixture);
}

static void close_timer(uv_timer_t *timer)
{
    uv_close((uv_handle_t *)timer, NULL);
}

static void run_for_a_moment(struct fixture *fixture)
{
    uv_timer_t moment;
    ck_assert_int_eq(uv_timer_init(&fixture->loop, &moment), 0);
    ck_assert_int_eq(uv_timer_start(&moment, close_timer, 150, 0), 0);
    ck_assert_int_eq(uv_run(&fixture->loop, UV_RUN_DEFAULT), 0);
}

/* Logging does not block while nobody reads. Once reading resumes, the first lines arrive complete
 * and in order, followed by the number of dropped lines. */
TEST(blocked_reader_costs_lines_and_no_time)
{
    enum { COUNT = 20000 };
    struct fixture *fixture = malloc(sizeof *fixture);
    char text[32];
    size_t at = 0;
    set_up_fixture(fixture);
    for (int i = 0; i < COUNT; i++) {
        (void)snprintf(text, sizeof text, "%d", i);
        write_line(fixture, RP_LOG_INFO, text);
    }
    for (int turn = 0; turn < 8; turn++) {
        drain_log_pipe(fixture);
        run_for_a_moment(fixture);
    }
    int number = 0;
    json_t *line = parse_next_log_line(fixture, &at);
    while (strcmp(json_member_text(line, "level"), "info") == 0) {
        (void)snprintf(text, sizeof text, "%d", number++);
        ck_assert_str_eq(json_member_text(line, "text"), text);
        json_decref(line);
        line = parse_next_log_line(fixture, &at);
        ck_assert_ptr_nonnull(line);
    }
    ck_assert_int_gt(number, 2000);
    ck_assert_int_eq(atoi(json_member_text(line, "text")), COUNT - number);
    json_decref(line);
    ck_assert_ptr_null(parse_next_log_line(fixture, &at));
    tear_down_fixture(fixture);
    free(fixture);
}

/* A short line that would still fit is not written between dropped lines and their count. */
TEST(count_of_dropped_lines_marks_the_gap)
{
    enum { LONG_COUNT = 5 };
    struct fixture *fixture = malloc(sizeof *fixture);
    static char long_text[REAL_LOG_WAITING_BYTES_MAX / 2];
    size_t at = 0;
    memset(long_text, 'x', sizeof long_text - 1);
    set_up_fixture(fixture);
    for (int i = 0; i < LONG_COUNT; i++) {
        write_line(fixture, RP_LOG_INFO, long_text);
    }
    write_line(fixture, RP_LOG_INFO, "short");
    for (int turn = 0; turn < 5; turn++) {
        drain_log_pipe(fixture);
        run_for_a_moment(fixture);
    }
    int written_count = 0;
    json_t *line = parse_next_log_line(fixture, &at);
    while (strcmp(json_member_text(line, "level"), "info") == 0) {
        ck_assert_uint_eq(strlen(json_member_text(line, "text")), sizeof long_text - 1);
        written_count += 1;
        json_decref(line);
        line = parse_next_log_line(fixture, &at);
        ck_assert_ptr_nonnull(line);
    }
    ck_assert_int_eq(atoi(json_member_text(line, "text")), LONG_COUNT + 1 - written_count);
    json_decref(line);
    tear_down_fixture(fixture);
    free(fixture);
}

/* After the reader closes the pipe, lines are discarded and do not accumulate. */
TEST(lost_reader_is_no_error)
{
    struct fixture *fixture = malloc(sizeof *fixture);
    set_up_fixture(fixture);
    (void)close(fixture->ends[0]);
    for (int i = 0; i < 10000; i++) {
        write_line(fixture, RP_LOG_INFO, "nobody hears it");
    }
    tear_down_fixture(fixture);
    free(fixture);
}

/* A repeated error is rate-limited after a burst. Other errors and info lines are still logged. */
TEST(each_kind_of_warning_has_its_own_limit)
{
    struct fixture *fixture = malloc(sizeof *fixture);
    size_t at = 0;
    unsigned count = 0;
    set_up_fixture(fixture);
    fixture->port = real_log_rate_limited_port(fixture->log);
    for (int i = 0; i < 40; i++) {
        real_log_printf(&fixture->port, RP_LOG_ERROR,
                        "cannot write %c.parquet: %d bytes are missing", 'A' + i, i);
        write_line(fixture, RP_LOG_INFO, "ready");
    }
    write_line(fixture, RP_LOG_ERROR, "cannot write a.parquet: Input/output error");
    write_line(fixture, RP_LOG_ERROR, "cannot read a.parquet: 1 bytes are missing");
    fixture->loop.time += REAL_LOG_REPEAT_MS;
    write_line(fixture, RP_LOG_ERROR, "cannot write b.parquet: 1 bytes are missing");
    write_line(fixture, RP_LOG_ERROR, "cannot write c.parquet: 1 bytes are missing");
    drain_log_pipe(fixture);
    json_int_t suppressed_count = 0;
    for (json_t *line; (line = parse_next_log_line(fixture, &at)) != NULL; json_decref(line)) {
        suppressed_count += json_integer_value(json_object_get(line, "suppressed"));
        count += 1;
    }
    ck_assert_uint_eq(count, REAL_LOG_BURST_COUNT + 40 + 3);
    ck_assert_int_eq(suppressed_count, 40 - REAL_LOG_BURST_COUNT);
    tear_down_fixture(fixture);
    free(fixture);
}
