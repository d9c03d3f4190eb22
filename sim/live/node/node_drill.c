#include "sim/live/node/node_drill.h"

#include <inttypes.h>
#include <string.h>
#include <sys/statvfs.h>

#include "fault/clock.h"
#include "protocol/base/error.h"
#include "sim/base/alloc.h"
#include "sim/engine/rng.h"

struct node_drill {
    struct node_drill_spec spec;
    struct rp_ports ports; /* borrowed: those of the process */
    struct fault_disk *disk;
    struct fault_clock *clock;
    struct fault_hostile *hostile;
    struct sim_rng disk_random, hostile_random;
    struct rp_timer timer;
    rp_time_ns begin_ns;
    size_t next_step;
    bool is_over, is_clock_wrong;
    enum fault_hostile_kind misdeed;
    rp_time_ns stuck_until_ns, hostile_until_ns; /* since the beginning; RP_TIME_NEVER: no limit */
};

/* ---- Telling ----------------------------------------------------------------------------------- */

static void tell(const struct node_drill *drill, enum rp_log_level level, const char *text)
{
    drill->ports.log.write(drill->ports.log.state, level, rp_view_text(text));
}

/* A fault begins or ends: in the log, and for readers of the trace. */
static void note(const struct node_drill *drill, const char *mark, bool is_begin, const char *what)
{
    char text[400];
    (void)snprintf(text, sizeof text, "fault %s: %.350s", is_begin ? "begins" : "ends", what);
    tell(drill, RP_LOG_WARN, text);
    if (drill->spec.trace != NULL) {
        node_trace_mark(drill->spec.trace, mark, rp_view_text(what));
    }
}

/* ---- Disk -------------------------------------------------------------------------------------- */

static uint64_t medium_free_bytes(const struct node_drill *drill)
{
    struct statvfs found;
    return statvfs(drill->spec.config->storage_local_path, &found) == 0
               ? (uint64_t)found.f_bavail * found.f_frsize
               : UINT64_MAX;
}

static void change_disk(struct node_drill *drill, enum fault_disk_kind kind, bool is_set,
                        uint64_t value, const char *what)
{
    struct fault_disk_spec spec = *fault_disk_spec(drill->disk);
    uint64_t free_bytes = medium_free_bytes(drill);
    bool was_set = fault_disk_has(&spec, kind);
    if (spec.has_free_bytes) {
        spec.free_bytes = fault_disk_left(drill->disk, free_bytes);
    }
    if (kind ==
        FAULT_DISK_STUCK) { /* it counts from now, also when it is as long as the last one */
        spec.stuck_ns = 0;
        fault_disk_set(drill->disk, &spec, free_bytes);
    }
    fault_disk_change(&spec, kind, is_set, value);
    fault_disk_set(drill->disk, &spec, free_bytes);
    if (fault_disk_has(&spec, kind) || was_set) {
        note(drill, fault_disk_is_healthy(&spec) ? "disk-right" : "disk",
             fault_disk_has(&spec, kind), what);
    }
}

static void end_disk_fault(struct node_drill *drill, enum fault_disk_kind kind)
{
    char what[40];
    (void)snprintf(what, sizeof what, "disk %s", fault_disk_rows[kind].key);
    change_disk(drill, kind, false, 0, what);
}

static void set_disk_right(struct node_drill *drill)
{
    for (int kind = 0; kind < FAULT_DISK_COUNT; kind += 1) {
        if (fault_disk_has(fault_disk_spec(drill->disk), (enum fault_disk_kind)kind)) {
            end_disk_fault(drill, (enum fault_disk_kind)kind);
        }
    }
    drill->stuck_until_ns = RP_TIME_NEVER;
}

static void step_disk(struct node_drill *drill, const struct script_drill_step *step)
{
    if (step->is_right) {
        set_disk_right(drill);
        return;
    }
    if (step->disk.kind == FAULT_DISK_STUCK) {
        bool is_stuck = step->disk.is_set && step->disk.value != 0;
        drill->stuck_until_ns = is_stuck ? step->at_ns + step->disk.value : RP_TIME_NEVER;
    }
    change_disk(drill, step->disk.kind, step->disk.is_set, step->disk.value, step->text);
}

/* ---- Clock ------------------------------------------------------------------------------------- */

/* What drift has left stays in the monotonic clock, which never steps, and goes out of the wall clock. */
static void set_clock_right(struct node_drill *drill)
{
    const struct rp_clock_port *own = fault_clock_port(drill->clock), *sound = &drill->ports.clock;
    if (drill->is_clock_wrong) {
        fault_clock_set_drift(drill->clock, 0);
        fault_clock_set_skew(drill->clock, 0);
        fault_clock_jump(drill->clock,
                         sound->wall_unix_ns(sound->state) - own->wall_unix_ns(own->state));
        note(drill, "clock-right", false, "clock");
    }
    drill->is_clock_wrong = false;
}

static void step_clock(struct node_drill *drill, const struct script_drill_step *step)
{
    if (step->is_right) {
        set_clock_right(drill);
        return;
    }
    if (step->clock.has_skew) {
        fault_clock_set_skew(drill->clock, step->clock.skew_ns);
    }
    if (step->clock.has_drift) {
        fault_clock_set_drift(drill->clock, step->clock.drift_ppm);
    }
    fault_clock_jump(drill->clock, step->clock.jump_ns);
    drill->is_clock_wrong = true;
    note(drill, "clock", true, step->text);
}

/* ---- Answers ----------------------------------------------------------------------------------- */

static void set_honest(struct node_drill *drill)
{
    if (drill->misdeed != FAULT_HOSTILE_NONE) {
        char what[80];
        (void)snprintf(what, sizeof what, "hostile %s", fault_hostile_name(drill->misdeed));
        fault_hostile_set(drill->hostile, NULL);
        note(drill, "hostile-right", false, what);
    }
    drill->misdeed = FAULT_HOSTILE_NONE;
    drill->hostile_until_ns = RP_TIME_NEVER;
}

static bool is_meant(void *context, struct rp_view path)
{
    const struct script_drill_step *step = context;
    for (size_t row = 0; row < step->path_count; row += 1) {
        if (rp_view_equal(path, rp_view_text(step->paths[row]))) {
            return true;
        }
    }
    return false;
}

static void step_hostile(struct node_drill *drill, const struct script_drill_step *step)
{
    set_honest(drill);
    if (step->is_right) {
        return;
    }
    struct fault_hostile_spec spec = step->hostile;
    if (step->paths != NULL) {
        spec.context = (void *)(uintptr_t)step;
        spec.matches = is_meant;
    }
    fault_hostile_set(drill->hostile, &spec);
    drill->misdeed = spec.kind;
    if (step->hostile_ns != 0) {
        drill->hostile_until_ns = step->at_ns + step->hostile_ns;
    }
    note(drill, "hostile", true, step->text);
}

/* ---- Time -------------------------------------------------------------------------------------- */

static bool is_for(const struct node_drill *drill, const struct script_drill_step *step)
{
    return step->node == NULL || strcmp(step->node, drill->spec.config->node_id) == 0;
}

static void do_step(struct node_drill *drill, const struct script_drill_step *step)
{
    switch (step->kind) {
    case SCRIPT_DRILL_DISK: step_disk(drill, step); break;
    case SCRIPT_DRILL_CLOCK: step_clock(drill, step); break;
    case SCRIPT_DRILL_HOSTILE: step_hostile(drill, step); break;
    }
}

static rp_time_ns step_due(const struct node_drill *drill)
{
    const struct script_drill *script = drill->spec.drill;
    return drill->next_step < script->step_count ? script->steps[drill->next_step].at_ns
                                                 : script->end_ns;
}

static rp_time_ns next_due(const struct node_drill *drill)
{
    rp_time_ns due_ns = step_due(drill);
    due_ns = drill->stuck_until_ns < due_ns ? drill->stuck_until_ns : due_ns;
    return drill->hostile_until_ns < due_ns ? drill->hostile_until_ns : due_ns;
}

/* The earliest that is due: what ends by itself does so before the next step. */
static void go_on(struct node_drill *drill)
{
    const struct script_drill *script = drill->spec.drill;
    rp_time_ns due_ns = next_due(drill);
    if (drill->stuck_until_ns == due_ns) {
        drill->stuck_until_ns = RP_TIME_NEVER;
        end_disk_fault(drill, FAULT_DISK_STUCK);
    } else if (drill->hostile_until_ns == due_ns) {
        set_honest(drill);
    } else if (drill->next_step < script->step_count) {
        const struct script_drill_step *step = &script->steps[drill->next_step];
        drill->next_step += 1;
        if (is_for(drill, step)) {
            do_step(drill, step);
        }
    } else {
        drill->is_over = true;
        set_disk_right(drill);
        set_clock_right(drill);
        set_honest(drill);
        tell(drill, RP_LOG_INFO, "the drill is over");
    }
}

static void on_due(void *context)
{
    struct node_drill *drill = context;
    const struct rp_clock_port *clock = &drill->ports.clock;
    while (!drill->is_over && next_due(drill) <= clock->now_ns(clock->state) - drill->begin_ns) {
        go_on(drill);
    }
    if (!drill->is_over) {
        clock->arm(clock->state, &drill->timer, drill->begin_ns + next_due(drill));
    }
}

/* ---- Life -------------------------------------------------------------------------------------- */

static uint64_t draw(void *state)
{
    return sim_rng_next(state);
}

static int decorate(struct node_drill *drill, struct rp_ports *ports)
{
    const struct rp_alloc *alloc = sim_libc_alloc();
    const struct fault_disk_params disk = {
        .alloc = alloc,
        .store = ports->store,
        .clock = ports->clock,
        .random = {&drill->disk_random, draw},
    };
    const struct fault_hostile_params hostile = {
        .alloc = alloc,
        .net = ports->net,
        .clock = ports->clock,
        .random = {&drill->hostile_random, draw},
        .traits = rp_release_traits(drill->spec.release),
    };
    int error = fault_disk_new(&disk, &drill->disk);
    error = error != 0 ? error : fault_hostile_new(&hostile, &drill->hostile);
    error = error != 0 ? error : fault_clock_new(alloc, &ports->clock, &drill->clock);
    if (error == 0) {
        ports->store = *fault_disk_port(drill->disk);
        ports->net = *fault_hostile_port(drill->hostile);
        ports->clock = *fault_clock_port(drill->clock);
    }
    return error;
}

#define NAMES_MAX 8 /* of those that are told */

/* A misspelt name looks like that of another node, so whoever wrote the file gets to see both. */
static void tell_names(const struct node_drill *drill)
{
    const struct script_drill *script = drill->spec.drill;
    const char *names[NAMES_MAX];
    char text[NAMES_MAX * 80], *end = text;
    size_t count = 0, room = sizeof text;
    for (size_t index = 0; index < script->step_count && count < NAMES_MAX; index += 1) {
        const char *node = script->steps[index].node;
        size_t at = 0;
        while (at < count && strcmp(names[at], node) != 0) {
            at += 1;
        }
        if (at == count) {
            names[count] = node;
            count += 1;
            int length = snprintf(end, room, "%s%.70s", at == 0 ? "" : ", ", node);
            end += length;
            room -= (size_t)length;
        }
    }
    char whole[sizeof text + 400];
    (void)snprintf(whole, sizeof whole,
                   "the drill does nothing here: it is for %s%s, and this node is %.300s", text,
                   count == NAMES_MAX ? ", ..." : "", drill->spec.config->node_id);
    tell(drill, RP_LOG_WARN, whole);
}

static void tell_beginning(const struct node_drill *drill)
{
    const struct script_drill *script = drill->spec.drill;
    char text[200];
    size_t count = 0;
    for (size_t index = 0; index < script->step_count; index += 1) {
        count += is_for(drill, &script->steps[index]);
    }
    (void)snprintf(text, sizeof text,
                   "a drill begins: %zu changes for this node in %.6g s, --faults-seed %" PRIu64,
                   count, (double)script->end_ns / (double)RP_NS_PER_S, drill->spec.seed);
    tell(drill, RP_LOG_WARN, text);
    if (count == 0 && script->step_count > 0) {
        tell_names(drill);
    }
}

int node_drill_begin(const struct node_drill_spec *spec, struct rp_ports *ports,
                     struct node_drill **drill_out)
{
    struct node_drill *drill = rp_allocate_zeroed(sim_libc_alloc(), sizeof *drill);
    if (drill == NULL) {
        return RP_ERR_NOMEM;
    }
    struct rp_view node_id = rp_view_text(spec->config->node_id);
    drill->spec = *spec;
    drill->ports = *ports;
    drill->stuck_until_ns = drill->hostile_until_ns = RP_TIME_NEVER;
    drill->timer = (struct rp_timer){.fire = on_due, .context = drill};
    drill->begin_ns = ports->clock.now_ns(ports->clock.state);
    sim_rng_init(&drill->disk_random, spec->seed, "disk", node_id, 0);
    sim_rng_init(&drill->hostile_random, spec->seed, "hostile", node_id, 0);
    int error = decorate(drill, ports);
    if (error != 0) {
        node_drill_end(drill);
        return error;
    }
    tell_beginning(drill);
    on_due(drill);
    *drill_out = drill;
    return 0;
}

const struct rp_net_events *node_drill_net_events(struct node_drill *drill,
                                                  const struct rp_net_events *node_events)
{
    return fault_hostile_events(drill->hostile, node_events);
}

void node_drill_end(struct node_drill *drill)
{
    if (drill == NULL) {
        return;
    }
    drill->ports.clock.disarm(drill->ports.clock.state, &drill->timer);
    fault_disk_free(drill->disk);
    fault_hostile_free(drill->hostile);
    fault_clock_free(drill->clock);
    rp_release(sim_libc_alloc(), drill);
}
