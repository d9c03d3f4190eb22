/* Time-outs and interrupts. Their state is global, because a signal handler can reach nothing else. */
#include <signal.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "sim/base/printable.h"
#include "sim/base/process/temporary.h"
#include "sim/cli/common/cli.h"
#include "sim/run/run.h"
#include "sim/tools/search/sweep/worker.h"

/* After a time-out or an interrupt, a run that does not end within RUN_GRACE_S ends the process.
 * Writing the results of a run that timed out may take until OUTPUT_GRACE_S. */
#define RUN_GRACE_S    2
#define OUTPUT_GRACE_S 5
#define SAME_SIGNAL_S  0.1

/* A time-out is counted in ticks of a timer. A suspended process gets one tick, however long it was suspended. */
#define TIMEOUT_TICKS 20

/* A script that goes on for so long, of processor time, without an event of its run is stuck: in a text pattern,
 * which no count of instructions ends. */
#define STUCK_S 60

static struct {
    struct sim_world *volatile world;
    const char *script;               /* the escaped path of the scenario that is loaded and run */
    uint64_t progress;                /* at the last look; UINT64_MAX: there was none */
    volatile sig_atomic_t has_script; /* it is loaded or runs */
    volatile sig_atomic_t ticks_left; /* until the time-out */
    volatile sig_atomic_t overdue_s;  /* since the time-out */
    volatile sig_atomic_t is_timed_out;
    volatile sig_atomic_t is_interrupted;
    double interrupted_s;
} watch;

double cli_watch_now(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void say(const char *text)
{
    ssize_t ignored = write(STDERR_FILENO, text, strlen(text));
    (void)ignored;
}

static void end_process(enum cli_exit code)
{
    process_temporary_remove_all();
    _exit((int)code);
}

static void start_ticks(double interval_s)
{
    const int64_t interval_us = (int64_t)(interval_s * 1e6) + 1; /* Zero would disarm the timer. */
    const struct timeval interval = {interval_us / 1000000, interval_us % 1000000};
    setitimer(ITIMER_REAL, &(struct itimerval){interval, interval}, NULL);
}

/* Runs at each tick until the time-out, every RUN_GRACE_S from then on, and after an interrupt. */
static void on_alarm(int signal_number)
{
    (void)signal_number;
    if (watch.is_interrupted && watch.has_script) {
        end_process(CLI_EXIT_INTERRUPTED);
    } else if (watch.is_interrupted) {
        return;
    } else if (watch.ticks_left > 1) {
        watch.ticks_left -= 1;
    } else if (!watch.is_timed_out) {
        watch.is_timed_out = 1;
        start_ticks(RUN_GRACE_S);
        if (watch.world != NULL) {
            sim_world_abandon(watch.world);
        }
    } else if (watch.has_script || (watch.overdue_s += RUN_GRACE_S) >= OUTPUT_GRACE_S) {
        say("replisim: the run exceeded --timeout and did not respond; exiting\n");
        end_process(CLI_EXIT_BROKEN);
    }
}

static void look_each(time_t seconds)
{
    struct itimerval timer = {.it_interval = {.tv_sec = seconds}, .it_value = {.tv_sec = seconds}};
    watch.progress = UINT64_MAX;
    setitimer(ITIMER_VIRTUAL, &timer, NULL);
}

static void on_look(int signal_number)
{
    (void)signal_number;
    uint64_t progress = watch.world != NULL ? sim_world_progress(watch.world) : 0;
    if (progress == watch.progress) {
        if (watch.is_interrupted) {
            end_process(CLI_EXIT_INTERRUPTED);
        }
        say("replisim: ");
        say(watch.script);
        say(": the script did not yield for a minute; check it for a string pattern that "
            "backtracks excessively\n");
        end_process(CLI_EXIT_WRONG);
    }
    watch.progress = progress;
}

static void on_interrupt(int signal_number)
{
    (void)signal_number;
    /* timeout(1) sends its signal to the process and then to the group, which is one request. */
    if (watch.is_interrupted && cli_watch_now() > watch.interrupted_s + SAME_SIGNAL_S) {
        end_process(CLI_EXIT_INTERRUPTED);
    }
    watch.interrupted_s = watch.is_interrupted ? watch.interrupted_s : cli_watch_now();
    watch.is_interrupted = 1;
    if (watch.world != NULL) {
        sim_world_abandon(watch.world);
    }
    if (watch.has_script) {
        alarm(RUN_GRACE_S); /* The run may be stuck in one event. */
    }
}

static void handle(int signal_number, void (*handler)(int))
{
    struct sigaction action = {.sa_handler = handler, .sa_flags = SA_RESTART};
    sigemptyset(&action.sa_mask);
    sigaction(signal_number, &action, NULL);
}

void cli_watch_alarm(double timeout_s)
{
    watch.is_timed_out = 0;
    watch.overdue_s = 0;
    if (timeout_s > 0) {
        watch.ticks_left = TIMEOUT_TICKS;
        handle(SIGALRM, on_alarm);
        start_ticks(timeout_s / TIMEOUT_TICKS);
    }
}

static void handle_interrupts(void (*handler)(int))
{
    handle(SIGINT, handler);
    handle(SIGTERM, handler);
    if (signal(SIGHUP, SIG_IGN) != SIG_IGN) { /* nohup(1) stays in effect. */
        handle(SIGHUP, handler);
    }
}

void cli_watch_begin(double timeout_s)
{
    handle(SIGALRM, on_alarm);
    handle_interrupts(on_interrupt);
    cli_watch_alarm(timeout_s);
}

static void exit_at_once(int)
{
    end_process(CLI_EXIT_INTERRUPTED);
}

void cli_watch_exit_on_interrupt(void)
{
    handle_interrupts(exit_at_once);
}

void cli_watch_script(const char *path)
{
    watch.script = cli_keep(sim_escape_to_one_line(path));
    watch.has_script = 1;
    handle(SIGVTALRM, on_look);
    look_each(STUCK_S);
}

/* A signal that came before there was a world is passed on to it now. */
void cli_watch_world(struct sim_world *world)
{
    watch.world = world;
    if (world == NULL) {
        watch.has_script = 0;
        look_each(0);
    } else if (watch.is_timed_out || watch.is_interrupted) {
        sim_world_abandon(world);
    }
}

void cli_watch_end(void)
{
    setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL);
    cli_watch_world(NULL);
}

bool cli_watch_is_timed_out(void)
{
    return watch.is_timed_out != 0;
}

bool cli_watch_is_interrupted(void)
{
    return watch.is_interrupted != 0;
}

const struct sweep_clockwork cli_clockwork = {cli_watch_now, cli_watch_alarm, cli_watch_world,
                                              cli_watch_is_timed_out, cli_watch_is_interrupted};
