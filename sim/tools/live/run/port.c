/* Implements sim/cluster/live_port.h: paces the event queue by the real clock, and connects pods to processes. */
#define _GNU_SOURCE /* ppoll */

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "sim/tools/live/run/run_internal.h"
#include "sim/run/run.h"

/* ---- Time ---------------------------------------------------------------------------------------- */

/* Overdue events come before sockets, whose input would add to the backlog. Sockets wait for this long at most. */
#define POLL_INTERVAL_NS (100 * RP_NS_PER_MS)
/* An idle run wakes this often, so that it notices an interrupt and measures stalls. */
#define SLEEP_MAX_NS (50 * RP_NS_PER_MS)

static rp_time_ns earlier(rp_time_ns left_ns, rp_time_ns right_ns)
{
    return left_ns < right_ns ? left_ns : right_ns;
}

static rp_time_ns real_now(const struct live_run *live)
{
    return uv_hrtime() - live->began_ns;
}

/* Sleeps until `due_ns`, a timer of the loop or a ready socket. Returns the time at which it should have woken. */
static rp_time_ns sleep_until(struct live_run *live, rp_time_ns due_ns)
{
    const rp_time_ns now_ns = real_now(live);
    if (due_ns <= now_ns) {
        return due_ns;
    }
    uv_update_time(&live->loop);
    const int timer_ms = uv_loop_alive(&live->loop) ? uv_backend_timeout(&live->loop) : -1;
    rp_time_ns sleep_ns = earlier(due_ns - now_ns, SLEEP_MAX_NS);
    sleep_ns = timer_ms < 0 ? sleep_ns : earlier(sleep_ns, (rp_time_ns)timer_ms * RP_NS_PER_MS);
    struct pollfd backend = {uv_backend_fd(&live->loop), .events = POLLIN};
    (void)ppoll(&backend, 1, &(struct timespec){.tv_nsec = (long)sleep_ns}, NULL);
    live->blocked_ns = 0;
    return now_ns + sleep_ns;
}

static void wake_conditions(void *context, uint64_t argument)
{
    (void)context;
    (void)argument;
}

static void wait_for_event(struct sim_world *world, rp_time_ns until_ns)
{
    struct live_run *live = world->run->live_run;
    const rp_time_ns began_ns = real_now(live);
    if (began_ns < earlier(until_ns, sim_event_queue_next_time(world->queue)) ||
        began_ns >= live->polled_ns + POLL_INTERVAL_NS) {
        live_proxy_update(live->proxy); /* This may add events. */
    }
    const rp_time_ns due_ns = earlier(until_ns, sim_event_queue_next_time(world->queue));
    const rp_time_ns expected_ns = sleep_until(live, due_ns) + live->blocked_ns;
    const rp_time_ns now_ns = real_now(live);
    if (now_ns > expected_ns + live->stall_ns) {
        live->stall_ns = now_ns - expected_ns;
    }
    if (now_ns >= due_ns && now_ns < live->polled_ns + POLL_INTERVAL_NS) {
        return;
    }
    if (earlier(now_ns, due_ns) > sim_world_true_now(world)) {
        sim_event_queue_advance(world->queue, earlier(now_ns, due_ns));
    }
    (void)uv_run(&live->loop, UV_RUN_NOWAIT);
    live->polled_ns = real_now(live);
    if (live_driver_error(live->driver) != NULL || live_proxy_error(live->proxy) != NULL) {
        sim_world_interrupt(world);
    }
    if (now_ns < due_ns) { /* The scenario's conditions are evaluated only after events. */
        (void)sim_world_after(world, 0, SIM_EVENT_WORLD, wake_conditions, NULL, 0);
    }
}

static void refresh(struct sim_world *world)
{
    struct live_run *live = world->run->live_run;
    const rp_time_ns began_ns = real_now(live);
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        if (pod->process != NULL) {
            live_process_refresh(pod->process);
            live_volume_refresh(live->volumes, pod);
        }
    }
    live->blocked_ns += real_now(live) - began_ns;
}

/* ---- Processes ----------------------------------------------------------------------------------- */

char *live_scratch_folder(const struct live_run *live, const struct sim_pod *pod)
{
    return sim_format("%s/node-%llu", live->folder, (unsigned long long)pod->number);
}

static void configure(struct sim_pod *pod)
{
    live_driver_protect_secrets(pod->world->run->live_run->driver, &pod->config);
}

static bool start_process(struct sim_pod *pod, char note_out[160])
{
    struct live_run *live = pod->world->run->live_run;
    struct live_addresses addresses;
    char *scratch = live_scratch_folder(live, pod);
    if (mkdir(scratch, S_IRWXU) != 0 && errno != EEXIST) {
        (void)snprintf(note_out, 160, "%.100s: %s", scratch, strerror(errno));
    } else if (live_proxy_attach(live->proxy, pod, &addresses, note_out)) {
        pod->process =
            live_process_start(live->driver, pod, &addresses,
                               live_volume_folder(live->volumes, pod), scratch, note_out);
        if (pod->process == NULL) {
            live_proxy_detach(live->proxy, pod, false);
        }
    }
    free(scratch);
    if (pod->process == NULL) {
        sim_world_story_error(pod->world, note_out);
        return false;
    }
    live_proxy_set_process(live->proxy, pod, live_process_id(pod->process));
    return true;
}

static void signal_process(struct sim_pod *pod, enum sim_live_signal signal)
{
    live_process_signal(pod->process, signal);
}

static void end_process(struct sim_pod *pod, bool is_host_lost)
{
    struct live_run *live = pod->world->run->live_run;
    struct live_process *process = pod->process;
    if (process != NULL) {
        pod->process = NULL;
        live_process_free(process);
        live_proxy_detach(live->proxy, pod, is_host_lost);
        live_volume_refresh(live->volumes, pod);
    }
}

static const char *real_address(const struct sim_pod *pod)
{
    return live_proxy_translate(pod->world->run->live_run->proxy, sim_pod_address(pod));
}

static void set_clock(struct sim_pod *pod)
{
    char note[160];
    if (pod->world->run->live_run->uses_clocks && !live_process_set_clock(pod->process, note)) {
        sim_world_story_error(pod->world, note);
    }
}

/* A program that cannot be asked to scrub finds damage in its own time. */
static void scrub(struct sim_pod *pod)
{
    if (live_driver_has(pod->world->run->live_run->driver, "scrub")) {
        live_process_call(pod->process, "scrub", json_object(), NULL, NULL);
    }
}

/* ---- The port ------------------------------------------------------------------------------------ */

void live_connect(void *context, struct sim_world *world)
{
    static const struct sim_live_port port = {
        .wait = wait_for_event,
        .refresh = refresh,
        .configure = configure,
        .start = start_process,
        .signal = signal_process,
        .end = end_process,
        .clock_changed = set_clock,
        .scrub = scrub,
        .address = real_address,
        .volumes = &live_volume_port,
    };
    struct live_run *live = context;
    struct sim_run *run = world->run;
    struct timespec wall;
    (void)clock_gettime(CLOCK_REALTIME, &wall);
    live->began_ns = uv_hrtime();
    run->live_epoch_unix_ns = wall.tv_sec * (int64_t)RP_NS_PER_S + wall.tv_nsec;
    run->live_rest_ns = live->rest_ns;
    run->live = &port;
    run->live_run = live;
    live->proxy = live_proxy_new(&live->loop, world);
    live->volumes = live_volumes_new(&live->loop, world, live->driver, live->folder);
    run->live_volumes = live->volumes;
}

void live_disconnect(struct live_run *live, struct sim_world *world)
{
    sim_world_end_lives(world);
    (void)uv_run(&live->loop, UV_RUN_NOWAIT); /* fails the calls that were pending */
    live_volumes_free(live->volumes);
    live_proxy_free(live->proxy);
    world->run->live = NULL;
    world->run->live_run = NULL;
    world->run->live_volumes = NULL;
}
