/* Loopback, between two processes, through the network port of a real node. The other process answers each question
 * with as many bytes as it asks for. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif

#include "protocol/base/error.h"
#include "protocol/uv/ports/net.h"
#include "sim/live/calibrate/measure.h"
#include "sim/base/alloc.h"

#define QUESTION_BYTES                                                                             \
    256u /* as long as a request for a file; it begins with the length of its answer */
#define PIECE_BYTES 65536u
#define RATE_BYTES  (UINT64_C(64) << 20)
#define TURN_COUNT  200u
#define ROUND_NS    UINT64_C(100000000)
#define PATIENCE_MS 5000u

/* One process's end. */
struct end {
    uv_loop_t loop;
    struct real_net *net;
    struct rp_net_port port;
    struct rp_block *block; /* owned; of PIECE_BYTES */
    rp_conn conn;           /* that is in use; 0: none */
    /* Who asks: */
    bool is_connected;
    uint64_t received_bytes;
    int error; /* RP_ERR_*: the connection is lost */
    /* Who answers: */
    uint8_t question[QUESTION_BYTES];
    size_t question_bytes;
    uint64_t owed_bytes;
};

struct cli_line {
    struct end end;
    uv_timer_t guard;
    bool is_late;
    pid_t other;
    char address[32];
};

/* ---- Both ------------------------------------------------------------------------------------------- */

static bool end_open(struct end *end, const char *address, const struct rp_net_events *events)
{
    uint8_t *bytes = NULL;
    const struct real_net_spec spec = {.listen_address = rp_view_text(address)};
    if (uv_loop_init(&end->loop) != 0 ||
        rp_block_new(sim_libc_alloc(), PIECE_BYTES, &end->block, &bytes) != 0 ||
        real_net_new(sim_libc_alloc(), &end->loop, &spec, &end->net) != 0) {
        return false;
    }
    memset(bytes, 0, PIECE_BYTES);
    real_net_attach(end->net, events);
    end->port = real_net_port(end->net);
    return end->port.listen(end->port.state) == 0;
}

/* ---- Who answers ------------------------------------------------------------------------------------- */

static void answer(struct end *end)
{
    while (end->owed_bytes > 0) {
        size_t offered = end->owed_bytes < PIECE_BYTES ? (size_t)end->owed_bytes : PIECE_BYTES;
        struct rp_chunk chunk = rp_chunk_slice(rp_chunk_of(end->block), 0, offered);
        size_t taken = end->port.send(end->port.state, end->conn, chunk);
        end->owed_bytes -= taken;
        if (taken < offered) {
            return; /* `writable` follows */
        }
    }
}

static void on_accepted(void *context, rp_conn conn)
{
    struct end *end = context;
    end->conn = conn;
    end->question_bytes = 0;
    end->owed_bytes = 0;
}

static void on_question(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct end *end = context;
    size_t room = QUESTION_BYTES - end->question_bytes;
    size_t taken = chunk.length_bytes < room ? chunk.length_bytes : room;
    if (conn != end->conn) {
        return;
    }
    memcpy(end->question + end->question_bytes, rp_chunk_view(chunk).bytes, taken);
    end->question_bytes += taken;
    if (end->question_bytes == QUESTION_BYTES) {
        end->question_bytes = 0;
        memcpy(&end->owed_bytes, end->question, sizeof end->owed_bytes);
        answer(end);
    }
}

static void on_writable(void *context, rp_conn conn)
{
    struct end *end = context;
    if (conn == end->conn) {
        answer(end);
    }
}

static void on_asker_ended(void *context, rp_conn conn, int error)
{
    struct end *end = context;
    if (error == 0) {
        end->port.close(end->port.state, conn);
    }
}

/* Until it is killed. Says its port through the pipe. */
static void serve(int pipe_fd)
{
    struct end end = {.conn = 0};
    const struct rp_net_events events = {&end,        on_accepted, NULL,
                                         on_question, on_writable, on_asker_ended};
    unsigned port = end_open(&end, "127.0.0.1:0", &events) ? real_net_listen_port(end.net) : 0;
    ssize_t written = write(pipe_fd, &port, sizeof port);
    (void)close(pipe_fd);
    if (written == (ssize_t)sizeof port && port != 0) {
        (void)uv_run(&end.loop, UV_RUN_DEFAULT);
    }
}

/* ---- Who asks ---------------------------------------------------------------------------------------- */

static void on_connected(void *context, rp_conn conn, int error)
{
    struct end *end = context;
    (void)conn;
    end->is_connected = error == 0;
    end->error = error;
}

static void on_answer(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct end *end = context;
    (void)conn;
    end->received_bytes += chunk.length_bytes;
}

static void on_nothing(void *context, rp_conn conn)
{
    (void)context;
    (void)conn;
}

static void on_ended(void *context, rp_conn conn, int error)
{
    struct end *end = context;
    (void)conn;
    end->error = error != 0 ? error : RP_ERR_RESET;
}

static void on_guard(uv_timer_t *guard)
{
    struct cli_line *line = guard->data;
    line->is_late = true;
}

static bool is_going(const struct cli_line *line)
{
    return line->end.error == 0 && !line->is_late;
}

static bool dial(struct cli_line *line)
{
    struct end *end = &line->end;
    end->is_connected = false;
    end->error = end->port.dial(end->port.state, rp_view_text(line->address), &end->conn);
    while (is_going(line) && !end->is_connected) {
        (void)uv_run(&end->loop, UV_RUN_ONCE);
    }
    return is_going(line);
}

static bool ask(struct cli_line *line, uint64_t answer_bytes)
{
    struct end *end = &line->end;
    struct rp_block *block = NULL;
    uint8_t *question = NULL;
    if (rp_block_new(sim_libc_alloc(), QUESTION_BYTES, &block, &question) != 0) {
        end->error = RP_ERR_NOMEM;
        return false;
    }
    memset(question, 0, QUESTION_BYTES);
    memcpy(question, &answer_bytes, sizeof answer_bytes);
    end->received_bytes = 0;
    (void)end->port.send(end->port.state, end->conn, rp_chunk_of(block));
    rp_block_release(block);
    while (is_going(line) && end->received_bytes < answer_bytes) {
        (void)uv_run(&end->loop, UV_RUN_ONCE);
    }
    return is_going(line);
}

/* As for a file: a connection of its own, a request, an answer. These are four ways. */
static bool time_turn(struct cli_line *line, struct cli_samples *latency)
{
    struct end *end = &line->end;
    uint64_t began_ns = uv_hrtime();
    bool is_answered = dial(line) && ask(line, QUESTION_BYTES);
    double taken_s = (double)(uv_hrtime() - began_ns) / 1e9;
    end->port.close(end->port.state, end->conn);
    if (is_answered) {
        cli_sample(latency, taken_s / 4);
    }
    return is_answered;
}

static bool time_rate(struct cli_line *line, struct cli_samples *rate)
{
    struct end *end = &line->end;
    if (!dial(line)) {
        return false;
    }
    uint64_t began_ns = uv_hrtime();
    bool is_answered = ask(line, RATE_BYTES);
    double taken_s = (double)(uv_hrtime() - began_ns) / 1e9;
    end->port.close(end->port.state, end->conn);
    if (is_answered) {
        cli_sample(rate, (double)RATE_BYTES / taken_s);
    }
    return is_answered;
}

bool cli_measure_line(struct cli_line *line, struct cli_samples all[CLI_QUANTITY_COUNT],
                      char note_out[CLI_NOTE_BYTES])
{
    uint64_t began_ns = uv_hrtime();
    (void)uv_timer_start(&line->guard, on_guard, PATIENCE_MS, 0);
    bool is_good = true;
    for (unsigned i = 0; is_good && i < TURN_COUNT && uv_hrtime() - began_ns < ROUND_NS; i += 1) {
        is_good = time_turn(line, &all[CLI_NET_LATENCY]);
    }
    is_good = is_good && time_rate(line, &all[CLI_NET_RATE]);
    (void)uv_timer_stop(&line->guard);
    if (!is_good) {
        (void)snprintf(note_out, CLI_NOTE_BYTES, "loopback (%s): %s", line->address,
                       line->is_late ? "no answer" : rp_strerror(line->end.error));
    }
    cli_round_end(&all[CLI_NET_LATENCY]);
    cli_round_end(&all[CLI_NET_RATE]);
    return is_good;
}

/* ---- Life --------------------------------------------------------------------------------------------- */

/* In the child: never returns. */
static void become_other(int pipe_fd, pid_t parent)
{
#ifdef __linux__
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
    if (getppid() == parent) {
        serve(pipe_fd);
    }
    _exit(EXIT_FAILURE);
}

/* Gives the port at which the other process listens; 0: there is none. */
static unsigned start_other(struct cli_line *line)
{
    int fds[2];
    unsigned port = 0;
    pid_t parent = getpid();
    if (pipe(fds) != 0) {
        return 0;
    }
    line->other = fork();
    if (line->other == 0) {
        (void)close(fds[0]);
        become_other(fds[1], parent);
    }
    (void)close(fds[1]);
    if (line->other < 0 || read(fds[0], &port, sizeof port) != (ssize_t)sizeof port) {
        port = 0;
    }
    (void)close(fds[0]);
    return port;
}

bool cli_line_open(struct cli_line **line_out, char note_out[CLI_NOTE_BYTES])
{
    struct cli_line *line = calloc(1, sizeof *line);
    *line_out = line;
    unsigned port = line == NULL ? 0 : start_other(line);
    if (port != 0) {
        const struct rp_net_events events = {&line->end, NULL,       on_connected,
                                             on_answer,  on_nothing, on_ended};
        (void)snprintf(line->address, sizeof line->address, "127.0.0.1:%u", port);
        if (end_open(&line->end, "", &events) &&
            uv_timer_init(&line->end.loop, &line->guard) == 0) {
            line->guard.data = line;
            return true;
        }
    }
    (void)snprintf(note_out, CLI_NOTE_BYTES, "loopback: no process listens at 127.0.0.1: %s",
                   strerror(errno));
    return false;
}

void cli_line_close(struct cli_line *line)
{
    if (line == NULL) {
        return;
    }
    if (line->other > 0) {
        (void)kill(line->other, SIGKILL);
        (void)waitpid(line->other, NULL, 0);
    }
    if (line->end.net != NULL) {
        real_net_close(line->end.net);
    }
    if (line->guard.data != NULL) {
        uv_close((uv_handle_t *)&line->guard, NULL);
        (void)uv_run(&line->end.loop, UV_RUN_DEFAULT);
        (void)uv_loop_close(&line->end.loop);
    }
    rp_block_release(line->end.block);
    free(line);
}
